//! The first lines of `analyze` on one trace, on steady traffic and on an incident.

use super::{CLIENT, INTERNAL, SERVER, causes, record};
use crate::kit::{Desk, run};
use causet_pipeline::Data;
use causet_report::statistics::mixed;

pub(super) fn saved(data: &Data) -> Desk {
    let desk = Desk::new();
    desk.save("spans.json", "otlp-json", &data.spans);
    desk
}

#[test]
fn the_life_of_a_simulated_process_is_no_request() {
    let desk = Desk::new();
    desk.run("simulate raft --seed 1 --ops 40 --faults none --out run").exits(0);
    desk.run("analyze run -q").exits(0).says("of all request time").omits("`incarnation`");
}

#[test]
fn one_trace_opens_with_its_time_and_its_first_error() {
    let desk = saved(&record(1, |request| {
        request.root(1_000).fails("bad gateway");
        request.span(1, "web", "charge", INTERNAL, [0, 700]).fails("declined");
        request.span(1, "web", "reserve", INTERNAL, [10, 50]).fails("sold out");
    }));
    let time = "web `GET /` took 1.00 s; critical path: 70 % web charge (700 ms), 30 % web GET / (300 ms)";
    let error = "first error, after 50.0 ms: web `reserve`: sold out";

    let ran =
        desk.run("analyze spans.json").exits(0).says_all(&["3 spans in 1 trace", "web reserve ✗", "error-status"]);
    assert_eq!(Vec::from_iter(ran.stdout.lines().take(2)), [time, error]);
    ran.omits("p50").omits("p95").omits("per s");

    desk.run(&format!("analyze spans.json --trace-id 0x{:032x}", mixed(1))).exits(0).says(time).says(error);
    desk.run("analyze spans.json -v").says(time).says("Operations by self time");
    desk.run("analyze spans.json --report markdown").says("took 1.00 s").says("first error");
    desk.run("analyze spans.json --json").exits(0).omits("only_trace").omits("time_share");
}

#[test]
fn a_slow_trace_without_findings_is_titled_by_its_time() {
    let desk = saved(&record(1, |request| {
        request.root(900);
    }));
    let ran = desk.run("analyze spans.json --report markdown").exits(0);
    assert!(ran.stdout.lines().next().unwrap().contains("took 900 ms"), "{ran}");
}

#[test]
fn steady_traffic_opens_with_the_requests_that_take_most_time_in_all() {
    for seed in 0..4 {
        // The costliest request is neither the slowest nor the most frequent.
        let query_ms = 110 + mixed(seed) % 80;
        let desk = saved(&record(100, |request| match request.number % 10 {
            0 => {
                request.span(0, "web", "GET /export", SERVER, [0, 330]);
            }
            1..=3 => {
                request.span(0, "web", "GET /cart", SERVER, [0, query_ms + 40]);
                request.span(1, "web", "SELECT", CLIENT, [10, 10 + query_ms]).with("db.system", "mysql");
            }
            _ => {
                request.root(5);
            }
        }));

        let cart_ms = (query_ms + 40) as f64;
        let expected = format!(
            "web `GET /cart` takes {:.0} % of all request time (30 % of requests, mean {cart_ms} ms); critical path: {:.0} % web SELECT",
            300.0 * cart_ms / (3.0 * cart_ms + 330.0 + 6.0 * 5.0),
            100.0 * query_ms as f64 / cart_ms,
        );
        let ran = desk.run("analyze spans.json").exits(0);
        assert!(ran.stdout.starts_with(&expected), "{expected}\n{ran}");
    }
}

#[test]
fn an_incident_is_stated_once_on_one_screen_and_flags_show_the_tables() {
    let input = "testdata/recordings/bookshop/missing-index.otlp.zst";
    let ran = run(&["analyze", input]).exits(0).says_all(&["2,394 spans", "root-cause: postgresql", "Critical path"]);
    assert!(ran.stdout.starts_with("postgresql is the") && ran.stdout.lines().count() <= 40, "{ran}");
    assert_eq!(ran.stdout.matches("rose from").count(), 1, "{ran}");

    for flag in ["-v", "--limit=15", "--limit=60"] {
        run(&["analyze", input, flag]).says_all(&["Operations by self time", "Calls between services", "Causal order"]);
    }
}

#[test]
fn the_cause_names_the_innermost_span_that_changed() {
    // `lookup` fills its server span, shares it, or stays shorter than a sibling that has not changed.
    for render_ms in [1, 40, 220] {
        let data = record(160, |request| {
            let found = request.noise(5) + if request.number < 80 { 40 } else { 215 };
            let end = found + render_ms;
            request.span(0, "stock", "GET /level", SERVER, [0, end + 1]);
            request.span(1, "stock", "middleware", INTERNAL, [0, end]);
            request.span(2, "stock", "lookup", INTERNAL, [0, found]);
            request.span(2, "stock", "render", INTERNAL, [found, end]);
        });
        let found = causes(&data);
        assert!(
            found.first().is_some_and(|cause| cause.reason.contains("mostly in `lookup`")),
            "{render_ms}: {found:?}"
        );
    }
}

#[test]
fn a_folded_waterfall_keeps_long_work_beside_the_critical_path() {
    let desk = saved(&record(1, |request| {
        request.root(1_000);
        request.span(1, "web", "send", INTERNAL, [0, 1_000]);
        for parent in std::iter::once(1).chain(3..60) {
            request.span(parent, "web", "wrapper", INTERNAL, [300, 800]);
        }
        request.span(60, "web", "tool", INTERNAL, [300, 800]);
    }));
    desk.run("analyze spans.json").exits(0).says("   web tool ").says("…");
}

#[test]
fn an_error_without_a_message_is_told_by_its_code() {
    let desk = saved(&record(1, |request| {
        request.span(0, "web", "GET /", SERVER, [0, 10]).with("http.status_code", "503");
    }));
    desk.run("analyze spans.json").says("web `GET /`: HTTP 503");
}

#[test]
fn an_incident_names_the_inner_span_that_fails() {
    let desk = saved(&record(160, |request| {
        if request.number < 100 {
            request.root(30);
            request.span(1, "web", "load", INTERNAL, [1, 29]);
            request.span(2, "web", "decode", INTERNAL, [2, 28]);
        } else {
            request.root(30).fails("disk full");
            request.span(1, "web", "load", INTERNAL, [1, 29]).fails("disk full");
            request.span(2, "web", "decode", INTERNAL, [2, 28]).fails("disk full");
        }
    }));
    desk.run("analyze spans.json").says("with `disk full`, starting in `decode`");
}
