//! One incident is one finding, however much healthy traffic surrounds it.

use super::{CLIENT, INTERNAL, Request, SERVER, analyzed, brief, causes, record, services};
use crate::kit::run_in;
use causet_pipeline::Data;
use causet_render::{Look, by_id};
use causet_report::outcome::{Confidence, Report, Severity};
use std::ops::Range;

const ROUTES: [&str; 12] = ["/a", "/b", "/c", "/d", "/e", "/f", "/g", "/h", "/i", "/j", "/k", "/l"];

/// During the incident, `stock` is twelve times slower, and fails in three of ten calls.
fn shop(requests: u64, incident: Range<u64>) -> Report {
    let write = |request: &mut Request| {
        let is_hit = incident.contains(&request.number);
        let (ms, fails) = ((20 + request.noise(7)) * if is_hit { 12 } else { 1 }, is_hit && request.noise(10) < 3);
        request.span(0, "web", ROUTES[request.noise(12) as usize], SERVER, [0, ms + 20]).error = fails.then_some("");
        request.call(1, "users", [1, 10]);
        for span in request.call(1, "stock", [11, ms + 13]) {
            span.error = fails.then_some("no connection to the warehouse");
        }
    };
    analyzed(&record(requests, write), None)
}

#[test]
fn a_short_incident_is_found_in_any_amount_of_traffic() {
    for requests in [200, 2_000, 8_000].into_iter().take(crate::sized(2, 3)) {
        let report = shop(requests, requests / 2..requests / 2 + 60);
        assert_eq!(services(&report.analysis.root_causes).first(), Some(&"stock"), "{requests}");
    }
}

#[test]
fn findings_that_the_cause_explains_stand_below_it() {
    let report = shop(1200, 600..900);
    let (findings, text) = (&report.analysis.findings, brief(&report));
    assert!(findings.len() > ROUTES.len(), "{findings:?}");
    let mut rows = text.lines().filter(|line| line.contains(" F-"));
    assert!(rows.next().is_some_and(|row| row.contains(causet_report::outcome::Finding::CAUSE)), "{text}");
    assert!(rows.all(|row| row.contains('↳')) && text.lines().count() <= 24, "{text}");
    let page = by_id("html").unwrap().render(&report, &Look::default());
    assert!(page.contains(">stock is the possible cause</h1>"));
}

#[test]
fn errors_of_another_operation_do_not_stand_below_a_slowdown() {
    let data = record(400, |request| {
        let is_upload = request.number % 2 == 0;
        let ms = (20 + request.noise(7)) * if request.number >= 200 && !is_upload { 12 } else { 1 };
        let (name, error) =
            if is_upload { ("/upload", (request.number % 10 == 0).then_some("no space")) } else { ("/list", None) };
        request.span(0, "web", name, SERVER, [0, ms]).error = error;
    });
    let text = brief(&analyzed(&data, None));
    let errors = text.lines().find(|line| line.contains(" F-") && line.contains("error-status"));
    assert!(errors.is_some_and(|row| !row.contains('↳')), "{text}");
}

#[test]
fn a_severe_slowdown_that_began_comes_before_errors_that_were_always_there() {
    let data = record(400, |request| {
        let ms = (20 + request.noise(7)) * if request.number >= 200 { 12 } else { 1 };
        if request.number % 2 == 0 {
            request.span(0, "upload", "PUT", SERVER, [0, 5]).fails("no space");
        } else {
            request.root(ms + 5);
            request.call(1, "stock", [1, ms]);
        }
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes), ["stock", "upload"]);
}

#[test]
fn the_wait_for_a_pool_is_not_the_time_of_the_database() {
    let data = record(200, |request| {
        let wait = 2 + request.noise(2) + if request.number >= 100 { 300 } else { 0 };
        request.root(wait + 20);
        let inner = request.span(1, "web", "handler", INTERNAL, [1, wait + 19]).id;
        request.span(inner, "web", "pg-pool.connect", CLIENT, [1, wait]).with("db.system", "postgresql");
        let query = request.span(inner, "web", "SELECT", CLIENT, [wait + 1, wait + 15]);
        query.with("db.system", "postgresql").with("db.statement", "SELECT * FROM books");
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes), ["web"]);
}

#[test]
fn blocked_statements_that_hold_a_pool_are_the_cause_of_the_wait_for_it() {
    // The last request comes just before the lock is released, so that it is hardly slower than usual.
    for (connections, last_wait) in [(2, 30), (4, 30), (4, 400), (8, 60)] {
        let locked = 100..130;
        let data = record(240, |request| {
            let is_hit = locked.contains(&request.number);
            let held_up = if is_hit { (locked.end - 1 - request.number) * 500 + last_wait } else { 0 };
            let connected = 2 + if request.number < locked.start + connections { 0 } else { held_up };
            let answered = held_up + 4 + request.noise(2);

            request.root(answered + 12 + request.noise(3));
            request.span(1, "web", "connect", CLIENT, [1, connected]).with("db.system", "postgresql");
            let query = request.span(1, "web", "SELECT", CLIENT, [connected, answered]);
            query.with("db.system", "postgresql").with("db.statement", "SELECT * FROM books");
        });

        let found = causes(&data);
        assert_eq!(found[0].service, "postgresql", "{connections}, {last_wait}: {found:?}");
    }
}

#[test]
fn calls_queue_in_front_of_a_service_whose_cache_hangs() {
    let data = record(200, |request| {
        let (is_hit, noise) = (request.number >= 100, request.noise(3));
        let [queue, get] = if is_hit { [900 + noise, 250] } else { [2 + noise, 2] };
        request.root(queue + get + 12);
        let [_, server] = request.call(1, "stock", [1, queue + get + 11]);
        server.times[0] = queue;
        let parent = server.id;
        let call =
            request.span(parent, "stock", "get", CLIENT, [queue + 1, queue + 1 + get]).with("db.system", "memcached");
        call.error = is_hit.then_some("timed out");
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes).first(), Some(&"memcached"));
}

#[test]
fn a_database_on_another_port_than_in_the_reference_is_the_same_database() {
    let recorded = |port: u16, is_read_only: bool| {
        record(100, |request| {
            let fails = is_read_only && request.number >= 50;
            request.root(20).error = fails.then_some("");
            let insert = request.span(1, "web", "INSERT", CLIENT, [1, 10]).with("db.system", "postgresql");
            insert.with("db.statement", "INSERT INTO books").with("server.address", "db").with("server.port", port);
            insert.error = fails.then_some("read-only transaction");
        })
    };
    let first =
        |port| analyzed(&recorded(port, true), Some(&recorded(5432, false))).analysis.root_causes.remove(0).service;
    assert_eq!(first(6543), first(5432));
    assert_ne!(first(6543), "web");
}

/// From request 100 on, `web` fails after a response of `stock`. The service `released` has a new version from some request on.
fn after_a_release(released: &str, from: u64) -> Data {
    record(200, |request| {
        let (fails, is_new) = (request.number >= 100, request.number >= from);
        request.root(30).error = fails.then_some("KeyError: 'zone'");
        request.call(1, "stock", [1, 20]);
        for span in &mut request.spans {
            let version = if is_new && span.resource[0].1 == released { "2" } else { "1" };
            span.resource.push(("service.version", version.to_owned()));
        }
    })
}

#[test]
fn the_neighbor_whose_release_began_with_the_errors_is_the_cause() {
    let healthy = record(100, |request| {
        request.root(30);
        request.call(1, "stock", [1, 20]);
    });
    for reference in [None, Some(&healthy)] {
        let first = |data: Data| analyzed(&data, reference).analysis.root_causes.remove(0);
        let cause = first(after_a_release("stock", 100));
        assert_eq!((&*cause.service, cause.confidence), ("stock", Confidence::Medium));
        assert!(cause.reason.starts_with("its version 2 appeared when the problem in web began: "), "{}", cause.reason);
        assert!(first(after_a_release("web", 100)).reason.ends_with("; it began with version 2"));
        for other_time in [0, 40, 160, 200] {
            assert_eq!(first(after_a_release("stock", other_time)).service, "web", "{other_time}");
        }
    }
}

#[test]
fn an_error_passes_through_a_producer_without_a_status() {
    let data = record(200, |request| {
        let fails = request.number >= 100;
        request.root(20).error = fails.then_some("can't queue the task");
        let producer = request.span(1, "web", "send", 4, [1, 10]).id;
        request.span(producer, "web", "LPUSH", CLIENT, [2, 9]).with("db.system", "redis").error =
            fails.then_some("out of memory");
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes), ["redis"]);
}

#[test]
fn a_poll_that_takes_two_milliseconds_longer_is_no_incident() {
    let data = record(400, |request| {
        let (poll_ms, request_ms) = (if request.number >= 200 { 3 } else { 1 }, 100 + request.noise(20));
        if request.number % 2 == 0 {
            request.span(0, "worker", "ZREM", CLIENT, [0, poll_ms]).with("db.system", "redis");
        } else {
            request.root(request_ms);
        }
    });
    let causes = analyzed(&data, None).analysis.root_causes;
    assert!(causes.iter().all(|cause| cause.confidence == Confidence::Low), "{causes:?}");
}

#[test]
fn a_new_statement_that_fails_with_the_known_ones_is_the_fault_of_the_database() {
    let data = record(200, |request| {
        let fails = request.number >= 100;
        let statement = if fails && request.number % 4 > 0 { "SELECT 1" } else { "SELECT * FROM books" };
        request.root(20).error = fails.then_some("");
        let query = request.span(1, "web", "SELECT", CLIENT, [1, 10]).with("db.system", "postgresql");
        query.with("db.statement", statement);
        if fails {
            query.with("db.response.status_code", "53100").fails("no space left");
        }
    });
    let causes = analyzed(&data, None).analysis.root_causes;
    assert_eq!(services(&causes), ["postgresql"]);
    assert!(causes[0].reason.contains("with database status 53100"), "{}", causes[0].reason);
}

#[test]
fn all_callers_of_a_cause_and_its_repetitions_stand_below_it() {
    for name in ["slow-dns", "n-plus-one"] {
        let text = run_in(
            "testdata/recordings/bookshop",
            &format!("analyze -q --reference reference.otlp.zst {name}.otlp.zst"),
        )
        .stdout;
        let tops: Vec<&str> = text.lines().filter(|line| line.starts_with(" F-")).collect();
        assert!(matches!(tops[..], [only] if only.contains("root-cause")) && text.contains("↳ F-2"), "{text}");
    }
}

#[test]
fn a_queue_is_no_cause_if_the_calls_that_block_its_workers_began_earlier() {
    // A lock holds the two workers of `cart` for some requests of each cycle. The later ones wait in front of it.
    let write = |request: &mut Request, left_ms: u64, is_first: bool| {
        let (queued, end) = (if is_first { 0 } else { left_ms }, 10 + request.noise(3) + left_ms);
        request.root(end + 4);
        request.call(1, "cart", [1, end + 3])[1].times[0] += queued;
        let statement = request.span(3, "cart", "SELECT", CLIENT, [3 + queued, end]);
        statement.with("db.system", "postgresql").with("db.query.text", "SELECT * FROM carts");
    };
    let normal = record(400, |request| write(request, 0, false));

    for (cycle, held) in [(20, 10u64), (25, 20), (30, 16), (40, 22), (50, 30)] {
        let data = record(400, |request| {
            let at = request.number % cycle;
            write(request, if request.number >= 200 { 500 * held.saturating_sub(at) } else { 0 }, at < 2);
        });
        let mut causes = analyzed(&data, Some(&normal)).analysis.root_causes;
        causes.retain(|cause| cause.confidence > Confidence::Low);
        assert_eq!(services(&causes), ["postgresql"], "{causes:?}");
        assert!(!causes[0].reason.contains("is over"), "the recording ends in a pause: {causes:?}");
    }

    // A queue that is over long before the lock is an incident of its own.
    let data = record(400, |request| {
        let is_hit = (60..140).contains(&request.number) || request.number >= 300;
        write(request, if is_hit { 400 } else { 0 }, request.number >= 300);
    });
    let mut causes = analyzed(&data, Some(&normal)).analysis.root_causes;
    causes.retain(|cause| cause.confidence > Confidence::Low);
    assert!(["cart", "postgresql"].iter().all(|service| services(&causes).contains(service)), "{causes:?}");
}

#[test]
fn beside_a_reference_a_stall_is_no_cause_but_a_regression_in_a_short_test_is() {
    // The requests begin 20 ms apart, and `cart` takes 2 or 3 ms.
    let recorded = |added_ms: &dyn Fn(u64) -> u64| {
        record(400, |request| {
            let (start, ms) = (480 * (400 - request.number), 2 + request.noise(2) + added_ms(request.number));
            request.root(0).times = [start, start + ms + 4];
            request.call(1, "cart", [start + 1, start + ms + 3]);
        })
    };
    let normal = recorded(&|_| 0);

    for (first, held) in [(100, 25), (200, 30), (250, 45)] {
        let hit = first..first + held;
        let stall = recorded(&|number| if hit.contains(&number) { 20 * (hit.end - number) } else { 0 });
        let report = analyzed(&stall, Some(&normal));
        assert_eq!(services(&report.analysis.root_causes), [""; 0], "{held}");
        assert!(brief(&report).contains("in cart, a brief slowdown"), "{}", brief(&report));

        for ms in [40, 120, 400] {
            let regression = recorded(&|number| if hit.contains(&number) { ms } else { 0 });
            assert_eq!(services(&analyzed(&regression, Some(&normal)).analysis.root_causes), ["cart"], "{held} {ms}");
        }
    }
}

#[test]
fn a_service_that_stalls_itself_does_not_pass_its_queue_to_the_database() {
    for cycle in [25, 50] {
        // `cart` stops for 6 s of each cycle. One request is in its statement then, and one in its own work.
        let write = |request: &mut Request, is_hit: bool| {
            let at = request.number % cycle;
            let left_ms = if is_hit { 500 * 12u64.saturating_sub(at) } else { 0 };
            let end = 10 + request.noise(3) + left_ms;
            request.root(end + 4);
            request.call(1, "cart", [1, end + 3])[1].times[0] += if at < 2 { 0 } else { left_ms };
            let statement = request.span(3, "cart", "SELECT", CLIENT, [3 + if at == 0 { 0 } else { left_ms }, end]);
            statement.with("db.system", "postgresql").with("db.query.text", "SELECT * FROM carts");
        };
        let normal = record(400, |request| write(request, false));
        let data = record(400, |request| write(request, request.number >= 200));

        let causes = analyzed(&data, Some(&normal)).analysis.root_causes;
        assert_eq!(services(&causes).first(), Some(&"cart"), "{causes:?}");
    }
}

#[test]
fn a_service_that_stalls_is_not_excused_by_the_callee_that_its_bursts_slow_down() {
    for (stall_ms, burst_ms) in [(700, 60), (700, 150), (2000, 100)] {
        // `shop` is slow to accept requests and to read the answers of both its callees, of which `cart` gets slower too.
        let write = |request: &mut Request, is_hit: bool| {
            let [queued, unread, burst] = if is_hit { [stall_ms, stall_ms / 3, burst_ms] } else { [0; 3] };
            let (callee, work) = if request.number.is_multiple_of(3) { ("stock", 20) } else { ("cart", 20 + burst) };
            let answered = queued + 5 + work + request.noise(5) + unread;

            request.root(answered + 4);
            request.call(1, "shop", [1, answered + 3])[1].times[0] += queued;
            request.call(3, callee, [queued + 3, answered])[1].times[1] -= unread;
        };
        let normal = record(200, |request| write(request, false));
        let data = record(200, |request| write(request, request.number >= 100));

        for reference in [None, Some(&normal)] {
            let causes = analyzed(&data, reference).analysis.root_causes;
            assert_eq!(causes[0].service, "shop", "{stall_ms}, {burst_ms}: {causes:?}");
        }
    }
}

#[test]
fn a_command_that_only_follows_the_failure_of_a_peer_is_not_the_callers_fault() {
    // Once its broker refuses a message, the client only tries to connect again.
    let recorded = |full_from: u64| {
        record(200, |request| {
            let (fails, has_given_up) = (request.number >= full_from, request.number >= full_from + 5);
            request.root(20).error = fails.then_some("");
            let name = if has_given_up { "LLEN" } else { "LPUSH" };
            let command = request.span(1, "web", name, CLIENT, [1, 10]).with("db.system", "redis");
            command.with("db.statement", format!("{name} ?")).error = fails.then_some("out of memory");
        })
    };

    let normal = recorded(200);
    for full_from in [60, 100, 150] {
        assert_eq!(services(&analyzed(&recorded(full_from), Some(&normal)).analysis.root_causes), ["redis"]);
    }
}

#[test]
fn statements_that_were_always_slow_do_not_explain_a_queue() {
    // One of these statements runs at any time.
    let recorded = |queue_from: u64| {
        record(300, |request| {
            let queued = if request.number >= queue_from { 300 } else { 2 };
            let end = queued + if request.number.is_multiple_of(10) { 6000 } else { 10 + request.noise(3) };
            request.root(end + 4);
            request.call(1, "cart", [1, end + 3])[1].times[0] += queued;
            let statement = request.span(3, "cart", "SELECT", CLIENT, [3 + queued, end]);
            statement.with("db.system", "postgresql").with("db.query.text", "SELECT * FROM carts");
        })
    };

    let causes = analyzed(&recorded(150), Some(&recorded(300))).analysis.root_causes;
    assert_eq!(services(&causes).first(), Some(&"cart"), "{causes:?}");
}

#[test]
fn a_brief_queue_ranks_below_a_fault_that_lasts_with_and_without_a_reference() {
    let recorded = |queue: Range<u64>, fault: Range<u64>| {
        record(600, |request| {
            let noise = request.noise(3);
            if request.number.is_multiple_of(2) {
                let queued = if queue.contains(&request.number) { 700 } else { 2 };
                request.root(queued + 20 + noise);
                request.call(1, "labels", [1, queued + 15 + noise])[1].times[0] += queued;
            } else {
                let work = if fault.contains(&request.number) { 200 } else { 20 };
                request.root(work + 5 + noise).name = "GET /stock";
                request.call(1, "stock", [1, work + noise]);
            }
        })
    };
    let normal = recorded(0..0, 0..0);

    for start in [100, 300, 420, 560] {
        let data = recorded(start..start + 40, 300..600);
        for reference in [None, Some(&normal)] {
            let text = brief(&analyzed(&data, reference));
            assert!(text.contains("stock is the") && text.contains("\n2. labels (possible)"), "{start}: {text}");
        }
    }
}

enum Fault {
    FailsOneIn(u64),
    Slow,
}

struct Incident {
    service: &'static str,
    requests: Range<u64>,
    fault: Fault,
}

/// Each of 600 requests calls four services.
fn with_incidents(incidents: &[Incident]) -> Data {
    record(600, |request| {
        request.root(1);
        for service in ["cache", "stock", "search", "pay"] {
            let incident = incidents.iter().find(|of| of.service == service && of.requests.contains(&request.number));
            let (ms, error) = match incident.map(|incident| &incident.fault) {
                Some(Fault::FailsOneIn(calls)) if request.noise(*calls) == 0 => (10, Some("unavailable")),
                Some(Fault::Slow) => (400, None),
                _ => (10, None),
            };

            let start = request.spans[0].times[1];
            request.call(1, service, [start, start + ms]).into_iter().for_each(|span| span.error = error);
            let root = &mut request.spans[0];
            root.times[1] += ms + 1;
            root.error = root.error.or(error);
        }
    })
}

fn severity_of_cause(report: &Report, service: &str) -> Option<Severity> {
    let mut findings = report.analysis.findings.iter();
    findings
        .find(|of| of.rule == causet_report::outcome::Finding::CAUSE && of.span.service == service)
        .map(|finding| finding.severity)
}

#[test]
fn an_outage_stays_critical_if_another_service_fails_at_another_time() {
    let normal = with_incidents(&[]);
    let periods = [0..100, 0..280, 60..120, 200..300, 300..540, 320..600, 500..600];

    let mut wrong = Vec::new();
    for outage in periods.iter().skip(crate::sized(4, 0)).step_by(crate::stride()) {
        for other in periods.iter().filter(|other| other.end <= outage.start || outage.end <= other.start) {
            let data = with_incidents(&[
                Incident { service: "pay", requests: outage.clone(), fault: Fault::FailsOneIn(1) },
                Incident { service: "search", requests: other.clone(), fault: Fault::FailsOneIn(4) },
            ]);
            let found = [None, Some(&normal)].map(|reference| severity_of_cause(&analyzed(&data, reference), "pay"));
            if found != [Some(Severity::Critical); 2] {
                wrong.push(format!("{outage:?} beside {other:?}: {found:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn errors_before_and_during_a_slowdown_do_not_hide_it() {
    for calls in [4, 10, 30] {
        let data = with_incidents(&[
            Incident { service: "search", requests: 0..300, fault: Fault::FailsOneIn(3) },
            Incident { service: "pay", requests: 300..600, fault: Fault::FailsOneIn(calls) },
            Incident { service: "stock", requests: 300..600, fault: Fault::Slow },
        ]);
        assert_eq!(severity_of_cause(&analyzed(&data, None), "stock"), Some(Severity::Critical), "{calls}");
    }
}

#[test]
fn a_handful_of_slow_calls_counts_against_a_reference_that_shows_its_tail() {
    let recording = |requests, slow: std::ops::Range<u64>| {
        record(requests, |request| {
            let end = 10 + request.noise(3) + if slow.contains(&request.number) { 5_000 } else { 0 };
            request.root(end + 1);
            request.call(1, "stock", [1, end]);
        })
    };
    for (normal, slow, is_cause) in [(300, 150..154, true), (20, 150..180, true), (20, 150..154, false)] {
        let causes = analyzed(&recording(300, slow), Some(&recording(normal, 0..0))).analysis.root_causes;
        assert_eq!(!causes.is_empty(), is_cause, "{normal}: {causes:?}");
    }
}

fn likely_services(data: &Data) -> Vec<String> {
    causes(data).into_iter().filter(|cause| cause.confidence > Confidence::Low).map(|cause| cause.service).collect()
}

#[test]
fn a_caller_whose_workers_all_wait_for_a_hanging_service_is_no_second_cause() {
    // From request 100 on, the calls of `shop` to `stock` time out. Later it has no worker left, so that calls to it time out too.
    let data = record(400, |request| {
        let noise = request.noise(3);
        if request.number >= 250 && request.number.is_multiple_of(2) {
            request.root(3003).fails("");
            request.span(1, "web", "GET", CLIENT, [1, 3001]).with("server.address", "shop").fails("timed out");
            return;
        }

        let hangs = request.number >= 100;
        let end = if hangs { 2005 } else { 20 + noise };
        request.root(end + 4).error = hangs.then_some("");
        request.call(1, "shop", [1, end + 3]).into_iter().for_each(|span| span.error = hangs.then_some(""));
        let [client, server] = request.call(3, "stock", [3, end]);
        if hangs {
            client.fails("timed out");
            server.times[1] += 8000;
        }
    });
    assert_eq!(likely_services(&data), ["stock"]);
}

#[test]
fn the_healthy_time_before_requests_fail_fast_is_no_warm_up() {
    for down_from in [60, 100, 160] {
        let data = record(400, |request| {
            if request.number >= down_from {
                request.root(3).fails("");
                request
                    .span(1, "web", "GET", CLIENT, [1, 2])
                    .with("server.address", "stock")
                    .fails("connection refused");
                return;
            }
            let end = 200 + request.noise(9);
            request.root(end + 100);
            request.call(1, "stock", [1, end]);
        });

        let report = analyzed(&data, None);
        assert_eq!(services(&report.analysis.root_causes).first(), Some(&"stock"), "{down_from}");
        assert!(!brief(&report).contains("warm-up"), "{down_from}: {}", brief(&report));
    }
}
