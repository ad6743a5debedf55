//! What the checks report depends on when spans arrive, so these tests run in simulated time.

use super::CHECK_PERIOD;
use super::consistency::Consistency;
use crate::counters::Counters;
use causet_pipeline::CheckOptions;
use causet_report::outcome::{Answer, CheckResult};
use causet_traces::store::{Any, NewSpan, SpanStore, StoreBuilder};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

/// Function, input or output, start and end.
type Operation = (&'static str, i64, u64, u64);

const DELAY: Duration = Duration::from_secs(1);
/// Rounds of judging between two requests: more than twice the delay, after which anything may be forgotten.
const ROUNDS: u32 = 25;

fn spans(first_id: u64, operations: &[Operation]) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for (id, &(function, value, start, end)) in (first_id..).zip(operations) {
        let value_key =
            if ["read", "get", "dequeue"].contains(&function) { "causet.op.output" } else { "causet.op.input" };
        let pairs = [
            (builder.string("causet.op.f"), Any::Str(builder.string(function))),
            (builder.string("causet.op.key"), Any::Str(builder.string("x"))),
            (builder.string("causet.op.process"), Any::Str(builder.string(&format!("client {id}")))),
            (builder.string(value_key), Any::Int(value)),
        ];
        let attributes = builder.rows(&pairs);
        builder.span(NewSpan { trace_id: id.into(), id, start, end, attributes, ..NewSpan::default() });
    }
    builder.finish()
}

/// The results if each request arrives `copies` times, the first one right at the start.
fn judge(model: &str, copies: usize, requests: &[&[Operation]]) -> (Vec<CheckResult>, Arc<Counters>) {
    let options = CheckOptions { model: Some(model.to_owned()), ..CheckOptions::default() };
    let (counters, mut now, mut results) = (Arc::default(), Instant::now(), Vec::new());
    let mut checks = Consistency::new(&options, DELAY, &counters, now);
    for (number, operations) in (1..).zip(requests) {
        (0..copies).for_each(|_| checks.add(&spans(number * 1000, operations).into(), now));
        for _ in 0..ROUNDS {
            now += CHECK_PERIOD;
            for report in checks.judge(now) {
                assert!(report.errors.is_empty(), "{:?}", report.errors);
                results.extend(report.results);
            }
        }
    }
    (results, counters)
}

fn assert_one_violation(results: &[CheckResult], because: &str) {
    let json = serde_json::to_value(results).unwrap();
    assert!(results.len() == 1 && results[0].answer == Answer::Violated, "{json}");
    assert!(json[0]["counterexamples"][0]["because"].to_string().contains(because), "{json}");
}

#[test]
fn each_model_of_values_is_checked_from_the_start() {
    for (model, write, read) in [("register", "write", "read"), ("cas-register", "write", "read"), ("kv", "put", "get")]
    {
        let (results, _) = judge(model, 1, &[&[(write, 1, 10, 20), (write, 2, 30, 40), (read, 1, 50, 60)]]);
        assert_one_violation(&results, "returned 1");
    }
}

#[test]
fn a_read_whose_write_is_missing_accuses_nobody() {
    let (results, _) = judge("register", 1, &[&[("write", 1, 10, 20), ("write", 2, 30, 40), ("read", 3, 50, 60)]]);
    assert!(results.is_empty(), "{results:?}");
}

#[test]
fn operations_that_come_too_late_accuse_nobody() {
    let pair = |value: i64| {
        let at = value as u64 * 10;
        [("write", value, at, at + 2), ("read", value, at + 4, at + 6)]
    };
    let pairs: Vec<_> = (1..=150).flat_map(pair).collect();
    let requests = [
        &pairs[..],
        &[("write", 1000, 2000, 2002), ("read", 1000, 2004, 2006)],
        // Right at its time, long before.
        &[("read", 50, 507, 508)],
        &[("write", 1001, 2010, 2012), ("read", 1000, 2020, 2022)],
    ];
    let (results, counters) = judge("register", 1, &requests);
    assert_eq!(counters.late_operations.load(Ordering::Relaxed), 1);
    assert_one_violation(&results, "returned 1000, but the value was 1001");
}

#[test]
fn elements_from_before_the_start_accuse_nobody() {
    // An exporter that waited too long for an answer sends the same spans again.
    let run = |model, requests: &[&[Operation]]| judge(model, 2, requests).0;
    // 3 may have been removed before; 5 was added before. 7 overtakes 6.
    let early = [("enqueue", 3, 10, 20)];
    let right = [("dequeue", 5, 30, 40), ("enqueue", 6, 50, 60), ("enqueue", 7, 70, 80)];
    assert!(run("fifo-queue", &[&early, &right, &[("dequeue", 6, 90, 100)]]).is_empty());
    let wrong = [("dequeue", 7, 90, 100), ("dequeue", 6, 110, 120)];
    let results = run("fifo-queue", &[&early, &right, &wrong, &[("enqueue", 8, 130, 140)]]);
    assert!(results.iter().map(|result| result.answer).eq([Answer::Violated]), "{results:?}");
    // The sum at the start is unknown, and then 101.
    let start = [("add", 1, 10, 20), ("read", 100, 30, 40)];
    let sums = |last| [("add", 1, 50, 60), ("read", 101, 70, 80), ("add", 2, 90, 100), ("read", last, 110, 120)];
    let end = [("read", 103, 130, 140)];
    assert!(run("counter", &[&start, &start, &sums(103), &end, &end]).is_empty());
    let results = run("counter", &[&start, &start, &sums(102), &end, &end]);
    assert_one_violation(&results, "`read` returned 102, but the state was 103");
}

/// A call of 5 ms from a host, and the span of its server. The clock of the host `fast` is 30 ms ahead.
fn served(id: u64, host: &str, function: &str, value: i64, millisecond: u64) -> [SpanStore; 2] {
    let time = |milliseconds: u64| milliseconds * 1_000_000 + id;
    let (mut client, mut server) = (StoreBuilder::new(), StoreBuilder::new());

    let side = if function == "put" || function == "add" { "causet.op.input" } else { "causet.op.output" };
    let pairs = [
        (client.string("causet.op.f"), Any::Str(client.string(function))),
        (client.string("causet.op.key"), Any::Str(client.string("x"))),
        (client.string(side), Any::Int(value)),
    ];
    let (attributes, resource) =
        (client.rows(&pairs), client.resource_of(&[("service.name", host), ("host.name", host)]));
    let start = time(millisecond + if host == "fast" { 30 } else { 0 });
    let call = NewSpan { trace_id: id.into(), id, kind: 3, start, end: start + 5_000_000, ..NewSpan::default() };
    client.span(NewSpan { attributes, resource, ..call });

    let resource = server.resource_of(&[("service.name", "store"), ("host.name", "store")]);
    let (start, end) = (time(millisecond + 1), time(millisecond + 4));
    server.span(NewSpan {
        trace_id: id.into(),
        id: id + 100,
        parent: id,
        kind: 2,
        resource,
        start,
        end,
        ..NewSpan::default()
    });
    [client.finish(), server.finish()]
}

#[test]
fn a_clock_that_calls_prove_to_be_ahead_makes_no_read_stale() {
    for (model, change, read, changed) in [("kv", "put", "get", 2), ("counter", "add", "read", 3)] {
        // The host `fast` reads the old value, 10 ms before it is changed or long after.
        for (read_at, expected) in [(8_990, 0), (9_500, 1)] {
            let calls = [
                ("exact", change, 1, 5_000),
                ("fast", read, 1, 6_000),
                ("exact", read, 1, 8_000),
                ("fast", read, 1, read_at),
                ("exact", change, 2, 9_000),
                ("exact", read, changed, 12_000),
            ];

            let options = CheckOptions { model: Some(model.to_owned()), ..CheckOptions::default() };
            let (began, mut violations) = (Instant::now(), 0);
            let mut checks = Consistency::new(&options, DELAY, &Arc::default(), began);
            for millisecond in (0..20_000).step_by(10) {
                let now = began + Duration::from_millis(millisecond);
                for (id, (host, function, value, _)) in (1..).zip(calls).filter(|(_, call)| call.3 == millisecond) {
                    served(id, host, function, value, millisecond)
                        .into_iter()
                        .for_each(|it| checks.add(&it.into(), now));
                }
                let results = checks.judge(now).into_iter().flat_map(|report| report.results);
                violations += results.filter(|result| result.answer == Answer::Violated).count();
            }
            assert_eq!(violations, expected, "{model}, read at {read_at}");
        }
    }
}
