//! The numbers and names of a headline, counted again from the spans by what the sentence says.

use super::{CLIENT, Request, SERVER, analyzed, record};
use causet_pipeline::{Context, Data, Inputs, read};
use causet_report::outcome::{Analysis, Confidence};
use causet_report::statistics::mixed;
use causet_traces::store::{Any, SpanKind, SpanStore, StatusCode, StoredSpan};
use regex::Regex;
use std::collections::BTreeSet;

fn attribute(span: StoredSpan<'_>, key: &str) -> Option<String> {
    match span.attribute(span.store().key(key)?)? {
        Any::Str(text) => Some(span.store().text(text).to_owned()),
        Any::Int(number) => Some(number.to_string()),
        _ => None,
    }
}

/// The spans of the traces that the report says it has looked at.
fn compared<'a>(store: &'a SpanStore, analysis: &Analysis) -> Vec<StoredSpan<'a>> {
    let window = analysis.compared.as_ref().unwrap().suspect;
    let roots =
        store.iter().filter(|span| span.parent() == 0 && (window.start_ns..=window.end_ns).contains(&span.start()));
    let traces: BTreeSet<usize> = roots.map(StoredSpan::trace).collect();
    // Failed requests lie among the others, and their headline counts all calls.
    let is_period = traces.len() as u64 == window.traces;
    store.iter().filter(|span| !is_period || traces.contains(&span.trace())).collect()
}

fn recount_failures(store: &SpanStore, analysis: &Analysis) {
    let cause = &analysis.root_causes[0];
    let sentence = r"^`(?<name>.+?)`( of (?<caller>\S+))?( to (?<peer>\S+))? fails in (?<some>\d+) of (?<all>\d+) calls \((?<percent>\d+) %\)";
    let said = Regex::new(sentence).unwrap().captures(&cause.reason).expect(&cause.reason);

    let mut calls = compared(store, analysis);
    calls.retain(|span| span.name_text() == &said["name"]);
    calls.retain(|span| span.service_text() == said.name("caller").map_or(&*cause.service, |caller| caller.as_str()));
    if let Some(peer) = said.name("peer").map(|peer| peer.as_str()).or(said.name("caller").map(|_| &*cause.service)) {
        calls.retain(|span| attribute(*span, "server.address").as_deref() == Some(peer));
    }
    if let Some(instance) = &cause.instance {
        calls.retain(|span| store.text(span.process().1) == instance);
    }

    let failed: Vec<_> = calls.iter().filter(|span| span.status() == StatusCode::Error).collect();
    let percent = (100.0 * failed.len() as f64 / calls.len() as f64).round() as usize;
    let numbers = ["some", "all", "percent"].map(|name| said[name].parse::<usize>().unwrap());
    assert_eq!(numbers, [failed.len(), calls.len(), percent], "{}", cause.reason);

    assert!(cause.reason.contains(store.text(failed[0].status_message())), "{}", cause.reason);
    if let Some(code) = attribute(*failed[0], "http.response.status_code") {
        assert!(cause.reason.contains(&format!("HTTP {code}")), "{}", cause.reason);
    }
}

fn recount_statement(store: &SpanStore, analysis: &Analysis) {
    let cause = &analysis.root_causes[0];
    let sentence = r"^`(?<text>[^`?]+).*` calls from (?<caller>\S+) rose from .* to (?<ms>[\d.]+) ms \(median";
    let said = Regex::new(sentence).unwrap().captures(&cause.reason).expect(&cause.reason);

    let spans = compared(store, analysis);
    let mut calls = spans.clone();
    calls.retain(|span| {
        let text = attribute(*span, "db.query.text").or_else(|| attribute(*span, "db.statement"));
        span.service_text() == &said["caller"] && text.is_some_and(|text| text.starts_with(&said["text"]))
    });
    calls.sort_by_key(|span| span.duration());
    let median_ms = calls[(calls.len() - 1) / 2].duration() as f64 / 1e6;
    assert!((median_ms - said["ms"].parse::<f64>().unwrap()).abs() <= 0.5, "{median_ms}: {}", cause.reason);

    let impact = cause.impact.as_ref().unwrap();
    let requests = spans.iter().filter(|span| span.kind() == SpanKind::Server && span.name_text() == impact.operation);
    let requests: BTreeSet<usize> = requests.map(|span| span.trace()).collect();
    let running = calls.iter().filter(|call| requests.contains(&call.trace())).count() as u64;
    assert!(impact.explained <= running && impact.traces <= requests.len() as u64, "{running}: {impact:?}");
}

#[derive(Clone, Copy, PartialEq)]
enum Fault {
    Server,
    Replica,
    Address,
    InnerSpan,
    Database,
}

/// A proxy forwards two routes to `shop`. Each runs a statement of its own, and calls one of three replicas of `stock`.
fn shop(request: &mut Request, fault: Option<Fault>, fails: bool) {
    let (route, statement, delay) =
        [("GET /cart", "SELECT * FROM carts", 800), ("GET /items", "SELECT * FROM items", 200)]
            [usize::from(request.noise(7) > 1)];
    let replica = ["stock-a", "stock-b", "stock-c"][request.noise(3) as usize];
    let queried = 8 + request.noise(11) + if fault == Some(Fault::Database) { delay } else { 0 };

    request.span(0, "proxy", "GET", SERVER, [0, queried + 34]).with("url.path", &route[4..]);
    request
        .span(1, "proxy", "forward", CLIENT, [1, queried + 33])
        .with("url.full", format!("http://shop{}", &route[4..]));
    request.span(2, "shop", route, SERVER, [2, queried + 32]).with("http.route", &route[4..]);
    request.span(3, "shop", "SELECT", CLIENT, [3, queried]).with("db.system", "mysql").with("db.query.text", statement);
    request.span(3, "shop", "render", 0, [queried + 21, queried + 30]);
    request.span(3, "shop", "GET", CLIENT, [queried, queried + 20]).with("server.address", replica);
    request
        .span(6, "stock", "count", SERVER, [queried + 1, queried + 19])
        .resource
        .push(("service.instance.id", replica.to_owned()));

    let failed: &[usize] = match fault.filter(|_| fails) {
        Some(Fault::Server) => &[5, 6],
        Some(Fault::Replica) if replica == "stock-b" => &[5, 6],
        Some(Fault::Address) => {
            request.spans.pop();
            &[5]
        }
        Some(Fault::InnerSpan) => &[4],
        _ => return,
    };
    for span in [0, 1, 2].iter().chain(failed) {
        request.spans[*span].fails("out of order").with("http.response.status_code", 503);
    }
}

#[test]
fn the_spans_confirm_the_headline_of_any_fault() {
    let healthy = record(150, |request| shop(request, None, false));
    for (fault, seed) in [Fault::Server, Fault::Replica, Fault::Address, Fault::InnerSpan, Fault::Database]
        .repeat(crate::sized(1, 4))
        .into_iter()
        .zip(0..)
    {
        let (onset, percent) = (60 + mixed(seed) % 40, 60 + mixed(!seed) % 35);
        let recount = if fault == Fault::Database { recount_statement } else { recount_failures };

        // Beside a reference, a report states the window of the whole input, and not that of an incident within it.
        for (onset, reference) in [(onset, None), (0, Some(&healthy))] {
            let data = record(200, |request| {
                let (has_begun, fails) =
                    (request.number >= onset, mixed(request.number ^ (seed + 1) << 20) % 100 < percent);
                shop(request, has_begun.then_some(fault), fails);
            });
            recount(&data.spans, &analyzed(&data, reference).analysis);
        }
    }
}

/// What the sentences about `cart` and its statements may say of a recording.
struct Recount {
    own_ms: f64,
    gap_ms: f64,
    visit_ms: f64,
    statements_per_visit: f64,
    visits: f64,
    failed: f64,
    without_calls: f64,
}

fn median_ms(durations: impl Iterator<Item = u64>) -> f64 {
    let mut durations: Vec<u64> = durations.collect();
    durations.sort_unstable();
    durations[(durations.len() - 1) / 2] as f64 / 1e6
}

impl Recount {
    fn of(store: &SpanStore) -> Self {
        let below = |parent: StoredSpan<'_>| -> Vec<u64> {
            store
                .iter()
                .filter(|span| span.trace() == parent.trace() && span.parent() == parent.id())
                .map(StoredSpan::duration)
                .collect()
        };
        let own_ns = |span: StoredSpan<'_>| span.duration() - below(span).iter().sum::<u64>();
        let named = |name| store.iter().filter(move |span| span.name_text() == name);

        let visits = named("list").count() as f64;
        Self {
            own_ms: median_ms(named("list").map(own_ns)),
            gap_ms: median_ms(named("fetch").map(own_ns)),
            visit_ms: median_ms(named("list").map(StoredSpan::duration)),
            statements_per_visit: named("SELECT").count() as f64 / visits,
            visits,
            failed: named("list").filter(|span| span.status() == StatusCode::Error).count() as f64,
            without_calls: named("list").filter(|span| below(*span).is_empty()).count() as f64,
        }
    }
}

/// `web` calls `cart`, which runs statements. The fault is named by the words of its headline.
fn cart(request: &mut Request, fault: &str, seed: u64) {
    let noise = mixed(request.number ^ (seed + 1) << 20);
    let is_hit = noise % 100 < 60;
    let wait = 2 + noise % 3 + if fault == "network and queue time" { 150 + noise % 41 } else { 0 };
    let work = 9 + noise % 7 + if fault == "own time" { 200 + noise % 53 } else { 0 };
    let statements = match fault {
        "times on average" => 9 + noise % 11,
        "makes no calls" if is_hit => 0,
        _ => 1 + noise % 13 / 9,
    };
    let error = (fault == "fails in" && is_hit || noise % 100 >= 96).then_some("out of order");

    let end = wait + work + 8 * statements;
    request.root(end + 2).error = error;
    request.span(1, "web", "fetch", CLIENT, [1, end + 1]).error = error;
    request.span(2, "cart", "list", SERVER, [wait, end]).error = error;
    for start in (0..statements).map(|at| wait + 8 * at) {
        request
            .span(3, "cart", "SELECT", CLIENT, [start, start + 8])
            .with("db.system", "mysql")
            .with("db.query.text", "SELECT * FROM carts");
    }
}

#[test]
fn the_spans_confirm_each_number_of_both_sides() {
    let number = Regex::new(r"\d+(\.(\d+))?").unwrap();
    let faults = ["own time", "network and queue time", "times on average", "makes no calls", "fails in"];
    for (fault, seed) in faults.repeat(3).into_iter().zip(0..) {
        let [normal, input] = [("", seed + 100), (fault, seed)].map(|(name, seed)| {
            record(150, |request| {
                cart(request, name, seed);
                // The times of failed calls do not count.
                if fault != "fails in" {
                    request.spans.iter_mut().for_each(|span| span.error = None);
                }
            })
        });
        let [before, now] = [&normal, &input].map(|data| Recount::of(&data.spans));
        let rise = |usual: f64, present: f64| vec![usual, present, present / usual];
        let share = |usual: f64, present: f64| {
            vec![present, now.visits, 100.0 * present / now.visits, 100.0 * usual / before.visits]
        };
        let expected = match fault {
            "own time" => rise(before.own_ms, now.own_ms),
            "network and queue time" => rise(before.gap_ms, now.gap_ms),
            "times on average" => {
                [vec![now.statements_per_visit, before.statements_per_visit], rise(before.visit_ms, now.visit_ms)]
                    .concat()
            }
            "makes no calls" => share(before.without_calls, now.without_calls),
            _ => share(before.failed, now.failed),
        };

        let cause = analyzed(&input, Some(&normal)).analysis.root_causes.remove(0);
        let reason = &cause.reason;
        assert!(cause.service == "cart" && reason.contains(fault) && reason.contains("`list`"), "{fault}: {reason}");
        assert_eq!(number.find_iter(reason).count(), expected.len(), "{reason}");
        for (said, counted) in number.captures_iter(reason).zip(expected) {
            let last_digit = 0.1f64.powi(said.get(2).map_or(0, |decimals| decimals.len() as i32));
            assert!((said[0].parse::<f64>().unwrap() - counted).abs() <= 0.501 * last_digit, "{counted}: {reason}");
        }
    }
}

/// Whether a duration of a headline, such as `1.25 s`, is a counted one to its last digit.
fn is_shown_as(counted_ms: f64, said: &str) -> bool {
    let (number, unit) = said.split_once(' ').unwrap();
    let unit_ms = if unit == "s" { 1000.0 } else { 1.0 };
    let last_digit = 0.1f64.powi(number.split_once('.').map_or(0, |(_, decimals)| decimals.len() as i32));
    ["s", "ms"].contains(&unit) && (number.parse::<f64>().unwrap() - counted_ms / unit_ms).abs() <= 0.501 * last_digit
}

fn durations(store: &SpanStore, name: &str) -> Vec<u64> {
    store.iter().filter(|span| span.name_text() == name).map(StoredSpan::duration).collect()
}

#[test]
fn a_headline_tells_slow_and_normal_stretches_in_their_order() {
    let sentence = r"(?<verb>rose from|fell from|alternated between) (?<first>\S+ m?s) (to|and) (?<then>\S+ m?s)";
    let shapes: [(&str, &[u64]); 5] = [
        ("rose from", &[150]),
        ("rose from", &[70, 140, 210]),
        ("fell from", &[0, 150]),
        ("alternated between", &[0, 70, 180]),
        ("alternated between", &[0, 50, 110, 170, 230]),
    ];
    for ((verb, changes), seed) in shapes.repeat(3).into_iter().zip(0..) {
        let data = record(300, |request| {
            let number = request.number + mixed(seed) % 12;
            let is_slow = changes.iter().filter(|change| **change <= number).count() % 2 == 1;
            cart(request, if is_slow { "own time" } else { "" }, seed);
            request.spans.iter_mut().for_each(|span| span.error = None);
            request.spans.truncate(3);
        });
        let analysis = analyzed(&data, None).analysis;
        let reason = match analysis.findings.iter().find(|finding| finding.title.starts_with("a speed-up")) {
            Some(speed_up) if verb == "fell from" => speed_up.title.clone(),
            _ => analysis.root_causes[0].reason.clone(),
        };
        let said = Regex::new(sentence).unwrap().captures(&reason).expect(&reason);
        assert_eq!(&said["verb"], verb, "{changes:?}: {reason}");

        let visits = durations(&data.spans, "list");
        let is_slow = |ns: u64| ns > 100_000_000;
        let (first, then): (Vec<u64>, Vec<u64>) = visits.iter().partition(|ns| is_slow(**ns) == is_slow(visits[0]));
        assert!(is_shown_as(median_ms(first.into_iter()), &said["first"]), "{changes:?}: {reason}");
        assert!(is_shown_as(median_ms(then.into_iter()), &said["then"]), "{changes:?}: {reason}");
    }
}

#[test]
fn a_rise_from_no_time_at_all_has_no_factor() {
    let data = record(200, |request| {
        let queued = if request.number >= 100 { 300 } else { 0 };
        let end = queued + 20 + request.noise(9);
        request.root(end + 1);
        request.call(1, "cart", [1, end])[1].times = [1 + queued, end];
    });
    let reason = analyzed(&data, None).analysis.root_causes.remove(0).reason;
    assert!(reason.contains("rose from 0 ns to 300 ms (median)"), "{reason}");
}

#[test]
fn the_spans_confirm_a_timeout_and_the_work_that_outlasts_it() {
    let sentence = r"^`handle` takes (?<work>.+?) on average, so that callers time out, in (?<some>\d+) of (?<all>\d+) calls .*; the timeout comes after (?<timeout>\S+ m?s)";
    let write = |request: &mut Request, timeout_ms: u64, percent: u64| {
        let is_late = mixed(request.number ^ timeout_ms << 20) % 100 < percent;
        let end = if is_late { 2 * timeout_ms + request.noise(timeout_ms) } else { 20 + request.noise(9) };
        let (waited, error) = if is_late { (timeout_ms + request.noise(4), Some("timed out")) } else { (end, None) };

        request.root(waited + 2).error = error;
        let [client, _] = request.call(1, "cart", [1, end + 1]);
        (client.times[1], client.error) = (waited + 1, error);
    };

    for (timeout_ms, percent) in [(250, 40), (800, 90), (1500, 25), (5000, 60)] {
        let data = record(150, |request| write(request, timeout_ms, percent));
        let reason = analyzed(&data, None).analysis.root_causes.remove(0).reason;
        let said = Regex::new(sentence).unwrap().captures(&reason).expect(&reason);

        let failed = data.spans.iter().filter(|span| span.name_text() == "GET" && span.status() == StatusCode::Error);
        let failed: Vec<_> = failed.collect();
        let below = |call: &StoredSpan<'_>| {
            data.spans.iter().find(|span| span.trace() == call.trace() && span.parent() == call.id()).unwrap()
        };
        let work_ms = failed.iter().map(|call| below(call).duration() as f64 / 1e6).sum::<f64>() / failed.len() as f64;

        let counts = ["some", "all"].map(|name| said[name].parse::<usize>().unwrap());
        assert_eq!(counts, [failed.len(), durations(&data.spans, "handle").len()], "{reason}");
        assert!(is_shown_as(work_ms, &said["work"]), "{work_ms}: {reason}");
        assert!(is_shown_as(median_ms(failed.iter().map(|call| call.duration())), &said["timeout"]), "{reason}");
    }
}

/// A lock blocks the statements of two requests in each cycle. The next ones wait for a connection or a worker of `cart`.
fn locked_cart(request: &mut Request, scarce: &str, held: u64) {
    let at = request.number % 50;
    let left_ms = if request.number >= 200 { 500 * held.saturating_sub(at) } else { 0 };
    let (waited, end) = (if at < 2 { 0 } else { left_ms }, 10 + request.noise(7) + left_ms);

    request.root(end + 4);
    let [_, server] = request.call(1, "cart", [1, end + 3]);
    if scarce == "workers" {
        server.times[0] += waited;
    }
    let statement = request.span(3, "cart", "SELECT", CLIENT, [4 + waited, end]);
    statement.with("db.system", "postgresql").with("db.query.text", "SELECT * FROM carts");
    if scarce == "connections" {
        request.span(3, "cart", "connect", CLIENT, [3, 4 + waited]).with("db.system", "postgresql");
    }
}

#[test]
fn the_spans_confirm_the_calls_that_hold_workers_or_connections() {
    for scarce in ["workers", "connections"] {
        let sentence = format!(
            r"^`SELECT \* FROM carts` takes up to (?<longest>.+?), normally (?<usual>.+?), and holds the {scarce} of cart"
        );
        let normal = record(400, |request| locked_cart(request, scarce, 0));

        for held in [22, 30, 41] {
            let data = record(400, |request| locked_cart(request, scarce, held));
            let cause = analyzed(&data, Some(&normal)).analysis.root_causes.remove(0);
            let said = Regex::new(&sentence).unwrap().captures(&cause.reason).expect(&cause.reason);

            let longest_ms = durations(&data.spans, "SELECT").into_iter().max().unwrap() as f64 / 1e6;
            let usual_ms = median_ms(durations(&normal.spans, "SELECT").into_iter());
            assert_eq!(cause.service, "postgresql");
            assert!(is_shown_as(longest_ms, &said["longest"]), "{longest_ms}: {}", cause.reason);
            assert!(is_shown_as(usual_ms, &said["usual"]), "{usual_ms}: {}", cause.reason);
        }
    }
}

#[test]
fn the_spans_confirm_who_brought_new_load() {
    let sentence =
        Regex::new(r"new load from tenant=(?<tenant>\w+)(: `(?<name>.+?)`)? takes (?<percent>\d+) % of its time")
            .unwrap();
    for (seed, export) in (0..6).zip(["list", "export"].repeat(3)) {
        let data = record(240, |request| {
            let noise = mixed(request.number ^ (seed + 1) << 20);
            let is_since = request.number >= 120;
            let is_new = is_since && noise % 100 < 40 + 5 * seed;
            let (tenant, name) = if is_new { ("bulk", export) } else { (["a", "b"][noise as usize % 2], "list") };
            let end = 10 + noise % 7 + if is_since { 200 + noise % 53 } else { 0 };

            request.root(end + 2);
            request.span(1, "web", "fetch", CLIENT, [1, end + 1]);
            request.span(2, "cart", name, SERVER, [2, end]).with("tenant", tenant);
        });
        let cause = analyzed(&data, None).analysis.root_causes.remove(0);
        let said = sentence.captures(&cause.reason).expect(&cause.reason);

        let onset_ns = cause.onset_ns.unwrap();
        let roots = data.spans.iter().filter(|span| span.parent() == 0 && span.start() >= onset_ns);
        let since: BTreeSet<usize> = roots.map(StoredSpan::trace).collect();
        let visits = data.spans.iter().filter(|span| span.service_text() == "cart" && since.contains(&span.trace()));
        let visits: Vec<_> = visits.collect();
        let theirs = visits.iter().filter(|span| attribute(**span, "tenant").as_deref() == Some(&said["tenant"]));
        let ns =
            |spans: &mut dyn Iterator<Item = &StoredSpan<'_>>| spans.map(|span| span.duration() as f64).sum::<f64>();
        let percent = 100.0 * ns(&mut theirs.clone()) / ns(&mut visits.iter());

        assert_eq!((&said["tenant"], said.name("name").map_or("list", |name| name.as_str())), ("bulk", export));
        assert_eq!(said["percent"], format!("{percent:.0}"), "{}", cause.reason);
    }
}

#[test]
fn only_services_that_fail_are_said_to_fail() {
    // `web` lowers its timeout. `cart` and `stock` below it succeed as ever.
    let data = record(200, |request| {
        let end = 100 + request.noise(60);
        let error = (request.number >= 100 && end > 120).then_some("deadline exceeded");
        let waited = if error.is_some() { 120 } else { end + 3 };
        request.root(waited + 1).error = error;
        request.span(1, "web", "GET", CLIENT, [1, waited]).error = error;
        request.span(2, "cart", "list", SERVER, [2, end + 2]);
        request.call(3, "stock", [3, end]);
    });

    let cause = analyzed(&data, None).analysis.root_causes.remove(0);
    let impact = cause.impact.as_ref().unwrap();
    assert_eq!((&*cause.service, cause.waiting.len(), impact.explained), ("web", 0, impact.traces), "{cause:?}");
}

#[test]
fn a_headline_says_if_it_omits_failed_calls() {
    for is_mixed in [false, true] {
        let data = record(200, |request| {
            let passes_on = is_mixed && request.number % 20 == 1;
            let fault = if passes_on { Fault::Server } else { Fault::Address };
            shop(request, Some(fault), passes_on || request.number >= 100);
        });
        let reason = analyzed(&data, None).analysis.root_causes.remove(0).reason;
        assert_eq!(reason.contains("are not counted"), is_mixed, "{reason}");
    }
}

fn recording(file: &str) -> Data {
    read(&Inputs::new([format!("testdata/{file}")]), &Context::default())
}

#[test]
fn the_spans_confirm_the_headlines_of_recordings() {
    let locked = recording("rides/locked-table.jsonl.zst");
    recount_statement(&locked.spans, &analyzed(&locked, None).analysis);

    for file in [
        "some-fail.json.gz",
        "production-untraced-middle-fails.json.zst",
        "production-canary-version.json.zst",
        "production-graphql-hides-errors.json.zst",
    ] {
        let data = recording(&format!("cases/analyze/proxies/{file}"));
        recount_failures(&data.spans, &analyzed(&data, None).analysis);
    }
}

#[test]
fn wrong_requests_and_a_warm_up_after_a_release_are_no_causes() {
    let normal = recording("recordings/clinic/reference.otlp.zst");
    for name in ["healthy-background", "healthy-deploy"] {
        let data = recording(&format!("recordings/clinic/{name}.otlp.zst"));
        for reference in [None, Some(&normal)] {
            let causes = analyzed(&data, reference).analysis.root_causes;
            assert!(causes.iter().all(|cause| cause.confidence == Confidence::Low), "{name}: {causes:?}");
        }
    }
}

#[test]
fn a_second_run_without_an_error_is_called_a_retry_unless_a_batch_was_sent() {
    const PRODUCER: i32 = 4;
    for is_batch in [false, true] {
        let data = record(200, |request| {
            request.root(9);
            let send = request.span(1, "web", "add", PRODUCER, [1, 4]);
            if is_batch {
                send.with("messaging.batch.message_count", 3);
            }
            for later in 0..if request.number >= 100 { 3 } else { 1 } {
                let start = 5 + request.noise(4) + 200 * later;
                request.span(2, "worker", "process", super::CONSUMER, [start, start + 20]);
            }
        });
        let causes = analyzed(&data, None).analysis.root_causes;
        assert_eq!(
            (&*causes[0].service, causes[0].reason.contains("like retries")),
            ("worker", !is_batch),
            "{causes:?}"
        );
    }
}

#[test]
fn a_new_client_that_is_refused_is_no_cause_unless_others_are_refused_more_often_too() {
    for (before, since) in [(0, 0), (10, 10), (10, 60)] {
        let data = record(400, |request| {
            let has_begun = request.number >= 200;
            let is_new = has_begun && request.number % 4 == 0;
            let is_refused = is_new || request.noise(100) < if has_begun { since } else { before };
            let (code, agent) = (if is_refused { 401 } else { 200 }, if is_new { "bot" } else { "browser" });

            request.root(20).with("user_agent.original", agent);
            request.call(1, "identity", [1, 19])[0].error = is_refused.then_some("");
            request.spans.iter_mut().for_each(|span| _ = span.with("http.response.status_code", code));
        });
        let causes = analyzed(&data, None).analysis.root_causes;
        assert_eq!(causes.is_empty(), before == since, "{before} %, then {since} %: {causes:?}");
    }
}
