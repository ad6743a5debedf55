//! What is judged while spans arrive, and the page that shows it. What depends on when they arrive is tested in simulated
//! time, in `crates/collect/src/live/tests.rs`.

use super::{Collector, request};
use crate::kit::{Desk, causet, until};
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value};
use opentelemetry_proto::tonic::trace::v1::TracesData;
use prost::Message;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;

/// A request with operations on one object, as spans: function, input or output, start and end.
pub(super) fn operations(first_id: u64, operations: &[(&str, i64, u64, u64)]) -> Vec<u8> {
    let mut data = TracesData::decode(&request(first_id..first_id + operations.len() as u64)[..]).unwrap();
    let spans = &mut data.resource_spans[0].scope_spans[0].spans;
    for (span, (function, value, start, end)) in spans.iter_mut().zip(operations) {
        let attribute = |key: &str, value| KeyValue {
            key: format!("causet.op.{key}"),
            value: Some(AnyValue { value: Some(value) }),
            ..KeyValue::default()
        };
        let value_of = if matches!(*function, "read" | "dequeue" | "pop") { "output" } else { "input" };
        span.attributes = vec![
            attribute("f", any_value::Value::StringValue((*function).to_owned())),
            attribute("key", any_value::Value::StringValue("x".to_owned())),
            attribute("process", any_value::Value::StringValue(format!("client {}", span.span_id[7]))),
            attribute(value_of, any_value::Value::IntValue(*value)),
        ];
        (span.start_time_unix_nano, span.end_time_unix_nano) = (*start, *end);
    }
    data.encode_to_vec()
}

/// The next line of the standard output, as JSON.
fn next_line(lines: &mut impl BufRead) -> serde_json::Value {
    let mut line = String::new();
    lines.read_line(&mut line).unwrap();
    serde_json::from_str(&line).unwrap()
}

#[test]
fn a_violation_is_reported_with_the_span_that_proves_it_and_corrected_by_a_late_one() {
    let arguments = ["--property", "linearizable", "--model", "register", "--report", "ndjson"];
    let mut command = causet("collect --max-delay 2s");
    command.args(arguments).stdout(Stdio::piped());
    let mut collector = Collector::run(command);
    let mut lines = BufReader::new(collector.process.stdout.take().unwrap());
    // The write of 3 is missing, and may be late: no violation yet.
    assert!(collector.send(&operations(1, &[("write", 1, 10, 20), ("write", 2, 30, 40), ("read", 3, 50, 60)])));
    // 1 was overwritten before this read.
    assert!(collector.send(&operations(11, &[("read", 1, 70, 80)])));
    let violated = next_line(&mut lines);
    assert_eq!((&violated["type"], &violated["verdict"]), (&"result".into(), &"violated".into()), "{violated}");
    let example = &violated["counterexamples"][0];
    assert_eq!(example["partition"], "x");
    let spans: Vec<_> = example["operations"].as_array().unwrap().iter().map(|each| each["span_id"].clone()).collect();
    assert!(spans.contains(&"000000000000000b".into()), "{spans:?}");
    // A second write of 1 that was still running explains it.
    assert!(collector.send(&operations(21, &[("write", 1, 35, 75), ("write", 3, 45, 55)])));
    let corrected = next_line(&mut lines);
    assert_eq!((&corrected["verdict"], &corrected["input"]), (&"holds".into(), &"live/x".into()), "{corrected}");
    collector.stop();
}

#[test]
fn sampled_operations_are_not_judged() {
    let mut command = causet("collect --max-delay 1h --property linearizable --json");
    command.stdout(Stdio::piped());
    let mut collector = Collector::run(command);
    let mut lines = BufReader::new(collector.process.stdout.take().unwrap());

    // A second write of 1 may have been sampled away.
    let stale = operations(1, &[("write", 1, 10, 20), ("write", 2, 30, 40), ("read", 1, 50, 60)]);
    let mut data = TracesData::decode(&stale[..]).unwrap();
    data.resource_spans[0].scope_spans[0].spans.iter_mut().for_each(|span| span.trace_state = "ot=th:8".to_owned());
    assert!(collector.send(&data.encode_to_vec()));

    let notice = next_line(&mut lines).to_string();
    assert!(notice.contains("their traces are sampled"), "{notice}");
    collector.stop();
    assert!(lines.lines().all(|line| !line.unwrap().contains("counterexamples")));
}

#[test]
fn the_page_shows_what_arrives() {
    let mut command = causet("collect --max-delay 100ms");
    command.stdout(Stdio::null());
    let collector = Collector::run(command);
    let get = |path: &str, headers: &str| collector.get(path, headers);
    let host = "host: localhost:4319\r\n";
    assert_eq!(get("/healthz", host), (200, "ok\n".to_owned()));
    assert!(collector.send(&request(1..=3)));
    let page = || get("/", host).1;
    until("the traces are shown", || page().contains("Latest traces"));
    let page = page();
    assert!(page.contains("GET /cart") && page.contains("/trace/00000000000000000000000000000003"), "{page}");
    assert!(!page.contains("src=") && !page.contains("http-equiv"), "it loads nothing");
    assert!(get("/trace/00000000000000000000000000000003", host).1.contains("GET /cart"));
    assert_eq!(get("/trace/77", host).0, 404);
    assert!(get("/metrics", host).1.contains("\ncauset_spans_total 3\n"));
    // The name of a foreign site that leads to this computer.
    assert_eq!(get("/", "host: attacker.example\r\n").0, 403);
    collector.stop();
}

#[test]
fn the_page_shows_the_violations_of_an_earlier_run() {
    for (read, is_stale) in [(1, true), (2, false)] {
        let store = Desk::new();
        let arguments = ["--property", "linearizable", "--model", "register"];
        let collector = Collector::start(&store, &arguments);
        assert!(collector.send(&operations(1, &[("write", 1, 10, 20), ("write", 2, 30, 40), ("read", read, 50, 60)])));
        collector.stop();

        let collector = Collector::start(&store, &arguments);
        let page = |path: &str| collector.get(path, "host: localhost\r\n").1;
        until("the store is checked", || page("/").contains("1 violation") == is_stale);
        assert_eq!(page("/analysis").contains("class=\"violated\""), is_stale);
        collector.stop();
    }
}

#[test]
fn analyses_take_turns_and_have_the_warnings_of_a_search() {
    let store = Desk::new();
    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request(1..=3000)));

    let page = |path: &str| collector.get(path, "host: localhost\r\n").1;
    std::thread::scope(|scope| {
        let analyses = [(); 3].map(|()| scope.spawn(|| page("/analysis")));
        for analysis in analyses.map(|analysis| analysis.join().unwrap()) {
            assert!(analysis.contains("3,000") && !analysis.contains("interrupted"));
        }
    });
    for path in ["/search", "/analysis"] {
        assert!(page(&format!("{path}?where=http.rout%3Dx+or+cart")).contains("no span has"), "{path}");
    }
    collector.stop();
}

#[test]
fn keys_that_fail_together_get_one_summary_after_their_violations() {
    // 14:28:05 UTC.
    const FAILOVER: u64 = 1_799_072_885_000_000_000;
    let mut command = causet("collect --property linearizable --model register --max-delay 500ms");
    command.stdout(Stdio::piped());
    let mut collector = Collector::run(command);
    let mut lines = BufReader::new(collector.process.stdout.take().unwrap()).lines().map(Result::unwrap);

    let mut all = TracesData::default();
    for key in 0..4 {
        let at = |function, value, time: u64| (function, value, time, time + 1_001);
        let steps = [at("write", 1, FAILOVER - 9_000), at("write", 2, FAILOVER - 5_000), at("read", 1, FAILOVER + key)];
        let mut data = TracesData::decode(&operations(1 + 3 * key, &steps)[..]).unwrap();
        for span in &mut data.resource_spans[0].scope_spans[0].spans {
            span.attributes[1].value = Some(AnyValue { value: Some(any_value::Value::StringValue(format!("k{key}"))) });
        }
        all.resource_spans.extend(data.resource_spans);
    }
    assert!(collector.send(&all.encode_to_vec()));

    until("all keys are reported", || collector.metric("causet_violations_total") == 4);
    assert!(lines.by_ref().take(4).all(|line| line.starts_with("violated")));
    assert_eq!(lines.next().unwrap(), "summary    4 keys had stale reads at 14:28:05 UTC");
    collector.stop();
    assert_eq!(lines.next(), None);
}

#[test]
fn the_unknown_for_a_silent_client_shows_its_counterexample() {
    let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/cases/check/redis-deployments");
    let mut command = causet("collect --property linearizable --model kv --max-delay 500ms");
    command.arg("--config").arg(cases.join("redis-rules.toml")).stdout(Stdio::piped());
    let mut collector = Collector::run(command);
    let mut lines = BufReader::new(collector.process.stdout.take().unwrap()).lines().map(Result::unwrap);

    let spans = std::fs::read(cases.join("client-silent-for-a-minute.json")).unwrap();
    assert_eq!(collector.post("/v1/traces", "content-type: application/json\r\n", &spans).unwrap().0, 200);

    let line = lines.next().unwrap();
    for part in ["recorded no end", "model option `silence`", "the counterexample: lost write to \"menu\"", "put \"‹"]
    {
        assert!(line.contains(part), "{line}");
    }
    assert_eq!(collector.metric("causet_violations_total"), 0);
    collector.stop();
}
