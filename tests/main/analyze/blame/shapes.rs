//! All parts of an analysis see the same calls, and mean the same by "slower".

use super::calls::differences;
use super::rewrites::Rewrite;
use super::{CLIENT, INTERNAL, Request, SERVER, analyzed, record};
use causet_pipeline::{Context, Data, diff};
use causet_report::outcome::{Confidence, Severity};

/// Each route has the pattern of one detector.
fn patterns(request: &mut Request) {
    let routes = ["/loop", "/steps", "/wide", "/pool", "/retry", "/late", "/chain"];
    let route = routes[request.number as usize % routes.len()];
    request.span(0, "web", route, SERVER, [0, 2000]);
    let mut query = |name: &'static str, times: [u64; 2]| {
        _ = request.span(1, "web", name, CLIENT, times).with("db.system", "mysql");
    };
    match route {
        "/loop" => (0..12).for_each(|at| query("SELECT", [at * 100, at * 100 + 99])),
        "/steps" => ["a", "b", "c"].into_iter().zip(0..).for_each(|(name, at)| query(name, [at * 600, at * 600 + 599])),
        "/wide" => (0..60).for_each(|at| query("SCAN", [at, 500])),
        "/pool" => (0..12).for_each(|at| query("READ", [at / 2 * 300, at / 2 * 300 + 299])),
        "/retry" => {
            for at in 0..4 {
                request
                    .call(1, "tax", [at * 100, at * 100 + 20])
                    .into_iter()
                    .for_each(|end| end.error = (at < 3).then_some("busy"));
            }
        }
        "/late" => {
            let [client, server] = request.call(1, "ads", [1, 1900]);
            client.fails("timed out").times[1] = 1000;
            let server = server.id;
            request.span(server, "ads", "INSERT", CLIENT, [1500, 1800]).with("db.system", "mysql");
        }
        _ => {
            let server = request.call(1, "cart", [1, 100])[1].id;
            request.call(server, "stock", [10, 50]);
            request.spans.iter_mut().for_each(|span| span.error = Some("broken"));
        }
    }
}

#[test]
fn each_pattern_of_calls_is_found_through_inner_spans_and_at_either_end() {
    let data = record(70, patterns);
    let rules: Vec<String> = analyzed(&data, None).analysis.findings.into_iter().map(|finding| finding.rule).collect();
    let expected = "n-plus-one sequential-calls fan-out concurrency-limit retry-storm timeout wasted-work exception-cascade error-status";
    assert!(expected.split(' ').all(|rule| rules.iter().any(|found| found == rule)), "{rules:?}");
    for seed in 0..5 {
        for other in [Rewrite::InsertInnerSpans, Rewrite::OutcomeAtClient, Rewrite::OutcomeAtServer] {
            let found = differences([Rewrite::Nothing, other], [&data.spans; 2], seed);
            assert!(found.iter().all(Vec::is_empty), "{other:?} {seed}: {found:#?}");
        }
    }
}

fn worst_change(base: &Data, head: &Data) -> Option<Severity> {
    let report = diff(base, head, None, &Context::default());
    report.diff.unwrap().calls.iter().filter_map(|call| call.severity).max()
}

#[test]
fn other_instrumentation_is_no_change_but_a_slower_inner_span_is_named() {
    let recorded = |inner: &'static str, ms: u64| {
        record(60, |request| {
            let ms = ms + request.noise(3);
            request.root(ms + 30);
            request.span(1, "web", inner, INTERNAL, [1, ms]);
            request.call(1, "stock", [ms + 1, ms + 20]);
        })
    };
    assert_eq!(worst_change(&recorded("render", 10), &recorded("template", 10)), None);
    let changes = diff(&recorded("render", 10), &recorded("render", 200), None, &Context::default()).diff.unwrap();
    assert_eq!(changes.calls[0].operation, "render");
}

#[test]
fn more_calls_to_the_slower_port_of_a_host_are_no_slowdown() {
    let recorded = |slow_share: u64| {
        record(200, |request| {
            let (port, ms) = if request.noise(10) < slow_share { (9000, 400) } else { (80, 10) };
            request
                .span(0, "web", "GET", CLIENT, [0, ms + request.number % 3])
                .with("server.address", "partner")
                .with("server.port", port);
        })
    };
    assert_eq!(worst_change(&recorded(2), &recorded(8)), None);
    assert_eq!(analyzed(&recorded(8), Some(&recorded(2))).analysis.findings, []);
}

#[test]
fn diff_root_causes_and_high_latency_grade_a_slowdown_alike() {
    let recorded = |ms: u64| record(60, |request| _ = request.root(ms));
    let normal = recorded(100);
    // A detector reports from a factor of 3 on, and up to `high`.
    for (ms, severity, of_detector) in [
        (105, None, None),
        (140, Some(Severity::Low), None),
        (160, Some(Severity::Medium), None),
        (300, Some(Severity::Medium), None),
        (310, Some(Severity::High), Some(Severity::High)),
        (1100, Some(Severity::Critical), Some(Severity::High)),
    ] {
        let findings = analyzed(&recorded(ms), Some(&normal)).analysis.findings;
        let of = |rule: &str| findings.iter().find(|finding| finding.rule == rule).map(|finding| finding.severity);
        assert_eq!(
            [worst_change(&normal, &recorded(ms)), of(causet_report::outcome::Finding::CAUSE), of("high-latency")],
            [severity, severity, of_detector],
            "{ms}"
        );
    }
}

#[test]
fn an_idle_worker_leads_no_table() {
    let data = record(90, |request| match request.number % 3 {
        0 => _ = request.root(100),
        1 => _ = request.span(0, "worker", "BRPOP", CLIENT, [0, 5000]).with("db.system", "redis"),
        _ => {
            request.span(0, "worker", "next", INTERNAL, [0, 4020]);
            request.span(1, "worker", "BRPOP", CLIENT, [0, 4000]).with("db.system", "redis");
            request.span(1, "worker", "job", INTERNAL, [4000, 4020]);
        }
    });
    let tables = analyzed(&data, None).analysis.tables.unwrap();
    let polls = tables.operations.iter().find(|row| row.operation == "BRPOP").unwrap();
    assert_eq!((&*tables.operations[0].operation, polls.count, polls.self_total_ns), ("GET /", 60, 0));
    let on_path: Vec<&str> = tables.critical_path.iter().map(|row| &*row.operation).collect();
    assert_eq!(on_path, ["GET /", "job"]);
    assert!(tables.slowest.iter().all(|trace| trace.root.operation == "GET /"), "{:?}", tables.slowest);
    let intervals = tables.timeline.unwrap().intervals;
    assert_eq!(intervals.iter().map(|interval| interval.traces).sum::<u64>(), 60);
    assert_eq!(intervals.iter().filter_map(|interval| interval.p95_ns).max(), Some(100_000_000));
}

fn confidence(write: impl Fn(&mut Request, bool)) -> (String, Confidence) {
    let [normal, now] = [false, true].map(|is_hit| record(100, |request| write(request, is_hit)));
    let first = analyzed(&now, Some(&normal)).analysis.root_causes.remove(0);
    (first.service, first.confidence)
}

#[test]
fn an_error_after_a_long_wait_without_a_span_is_no_chain_of_evidence() {
    for (ms, expected) in [(20, Confidence::High), (3000, Confidence::Medium)] {
        let found = confidence(|request, is_hit| {
            request.root(if is_hit { ms } else { 20 }).error = is_hit.then_some("gave up");
        });
        assert_eq!(found, ("web".to_owned(), expected));
    }
}

#[test]
fn a_slow_call_below_the_suspect_lowers_the_confidence() {
    for (gap, expected) in [(0, Confidence::High), (60, Confidence::Medium)] {
        let found = confidence(|request, is_hit| {
            let gap = if is_hit { gap } else { 0 } + request.noise(2);
            // Half of the requests fail at once.
            if is_hit && request.number % 2 == 0 {
                request.root(20).fails("nil pointer");
                request.call(1, "stock", [1, 15]);
            } else {
                request.root(20 + gap);
                request.call(1, "stock", [1, 15 + gap])[1].times[0] += gap;
            }
        });
        assert_eq!(found, ("web".to_owned(), expected));
    }
}

#[test]
fn a_caller_that_is_held_up_itself_proves_nothing_against_a_peer_without_spans() {
    for (queue, expected) in [(0, Confidence::High), (100, Confidence::Medium)] {
        let found = confidence(|request, is_hit| {
            let [queue, get] = if is_hit { [queue, 230] } else { [0, 40] }.map(|ms| ms + request.noise(2));
            request.root(queue + get + 12);
            let [_, server] = request.call(1, "fares", [1, queue + get + 11]);
            server.times[0] += queue;
            let parent = server.id;
            request.span(parent, "fares", "GET", CLIENT, [queue + 3, queue + 3 + get]).with("server.address", "maps");
        });
        assert_eq!(found, ("maps".to_owned(), expected));
    }
}
