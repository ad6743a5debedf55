//! Steps say no more than their records prove, also if these are incomplete or their processes hard to tell apart.

use super::{texts, violated};
use crate::kit::{Desk, span_of};
use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use causet_pipeline::{CheckOptions, Context, Done, Inputs, Progress};
use causet_report::outcome::{Answer, Confidence, Mechanism, Why, WhyBasis};
use serde_json::{Value, json};
use std::sync::Arc;

const MILLISECOND: u64 = 1_000_000;
/// The function, the value and the call of each operation. It takes 10 ms, and its span has its number, from 1.
const STALE_READ: [(&str, u64, u64); 3] = [("write", 1, 10), ("write", 2, 30), ("read", 1, 100)];

pub(super) fn attributes(pairs: &Value) -> Vec<Value> {
    let typed =
        |value: &Value| if value.is_string() { json!({"stringValue": value}) } else { json!({"intValue": value}) };
    pairs.as_object().unwrap().iter().map(|(key, value)| json!({"key": key, "value": typed(value)})).collect()
}

/// A span in the trace of an operation, as a line of OTLP. Times are in milliseconds, and its events follow its start.
pub(super) fn span(
    resource: &Value,
    [trace, id, parent]: [u64; 3],
    kind: u8,
    [start, end]: [u64; 2],
    events: &[Value],
) -> Value {
    let event = |(at, pairs): (u64, &Value)| json!({"name": "event", "timeUnixNano": start * MILLISECOND + at * 1000, "attributes": attributes(pairs)});
    let span = json!({
        "traceId": format!("{trace:032x}"), "spanId": format!("{id:016x}"), "name": "work", "kind": kind,
        "parentSpanId": if parent == 0 { String::new() } else { format!("{parent:016x}") },
        "startTimeUnixNano": start * MILLISECOND, "endTimeUnixNano": end * MILLISECOND,
        "events": (0..).zip(events).map(event).collect::<Vec<_>>(),
    });
    json!({"resourceSpans": [{"resource": {"attributes": attributes(resource)}, "scopeSpans": [{"spans": [span]}]}]})
}

pub(super) fn node(name: &str) -> Value {
    json!({"service.name": if name == "c" { "client" } else { "store" }, "service.instance.id": name})
}

fn write_run(spans: &[Value]) -> Desk {
    let line = |(id, (function, value, call)): (u64, (&str, u64, u64))| {
        let (call, ret, span) = (call * MILLISECOND, (call + 10) * MILLISECOND, format!("{id:016x}"));
        format!(
            "{}\n",
            json!({"process": 0, "f": function, "value": value, "call": call, "return": ret, "span_id": span})
        )
    };
    let folder = Desk::new();
    folder.write("history.jsonl", (1..).zip(STALE_READ).map(line).collect::<String>());
    folder.write("traces.otlp.jsonl", spans.iter().map(|span| format!("{span}\n")).collect::<String>());
    folder
}

fn explained(spans: &[Value]) -> Why {
    violated(&write_run(spans), "why history.jsonl").why.remove(0)
}

/// Ordinary spans, in which these processes serve the three operations.
fn served_by(processes: [Value; 3]) -> Vec<Value> {
    let both = |((id, (.., call)), process): ((u64, (&str, u64, u64)), Value)| {
        [
            span(&node("c"), [id, id, 0], 3, [call, call + 10], &[]),
            span(&process, [id, 10 + id, id], 2, [call + 1, call + 9], &[]),
        ]
    };
    (1..).zip(STALE_READ).zip(processes).flat_map(both).collect()
}

#[test]
fn processes_at_the_same_time_are_nodes_of_their_own() {
    for (key, home) in [("service.instance.id", "n"), ("host.name", "h"), ("unrelated", "store")] {
        let process = |pid: u64| json!({"service.name": "store", key: home, "process.pid": pid});
        let why = explained(&served_by([7, 8, 7].map(process)));
        let step = |at: usize| {
            let step = &why.steps[at];
            (step.node.clone().unwrap(), step.time_ns.unwrap() as u64 / MILLISECOND, step.trace_id.clone().unwrap())
        };
        assert_eq!(step(0), (format!("{home}:8"), 39, format!("{:032x}", 2)), "{}", texts(&why));
        assert_eq!(step(1), (format!("{home}:7"), 109, format!("{:032x}", 3)), "{}", texts(&why));
        assert_eq!(why.fault, None);
    }
}

#[test]
fn a_process_that_follows_another_is_a_restart() {
    for (key, home) in [("service.instance.id", "n"), ("host.name", "h"), ("unrelated", "store")] {
        let process = |pid: u64| json!({"service.name": "store", key: home, "process.pid": pid});
        let why = explained(&served_by([7, 7, 8].map(process)));
        assert_eq!((why.mechanism, why.node.as_deref()), (Mechanism::LostInRestart, Some(home)), "{}", texts(&why));
        let step = format!("{home} went on as a new process, 62.0 ms after the last record of the old one");
        assert!(texts(&why).contains(&step), "{}", texts(&why));
    }
}

#[test]
fn ordinary_spans_prove_no_absence() {
    let why = explained(&served_by(["n2", "n2", "n1"].map(node)));
    let step = "n1 handled `read → 1` of process 0; as far as the traces show, no other server confirmed it";
    assert!(texts(&why).contains(step) && why.confidence < Confidence::High, "{}", texts(&why));
}

fn failed(mut span: Value) -> Value {
    span_of(&mut span, 0)["status"] = json!({"code": 2});
    span
}

#[test]
fn a_retry_within_one_span_is_no_late_message() {
    let mut spans = served_by(["n1", "n1", "n3"].map(node));
    spans[3] = span(&node("n1"), [2, 12, 2], 2, [38, 39], &[]);
    spans.push(failed(span(&node("n2"), [2, 22, 2], 2, [30, 31], &[])));
    let why = explained(&spans);
    assert!(texts(&why).contains("n1 handled `write 2`") && !texts(&why).contains("late"), "{}", texts(&why));
    assert_eq!(why.fault, None);
}

#[test]
fn a_failed_call_between_servers_does_not_rule_out_a_fault() {
    let mut spans = served_by(["n1", "n1", "n3"].map(node));
    assert!(explained(&spans).undisturbed);
    spans.push(failed(span(&node("n1"), [2, 22, 12], 3, [32, 38], &[])));
    let why = explained(&spans);
    assert_eq!((why.undisturbed, why.fault), (false, None));
    *spans.last_mut().unwrap() = span(&node("n1"), [2, 22, 12], 3, [32, 38], &[]);
    let why = explained(&spans);
    assert_eq!((why.undisturbed, why.fault), (false, None));
}

#[test]
fn values_that_cannot_be_read_give_one_warning() {
    let warnings = |value: &Value| {
        let mut spans = served_by(["n1", "n1", "n3"].map(node));
        for span in &mut spans {
            span_of(span, 0)["attributes"] = json!([{"key": "causet.values", "value": value}]);
        }
        let remarks = violated(&write_run(&spans), "why history.jsonl").remarks;
        remarks.into_iter().map(|remark| remark.text).filter(|text| text.contains("causet.values")).collect::<Vec<_>>()
    };
    let text = |text: &str| json!({"stringValue": text});
    for (value, flaw) in [(text("2,5"), "commas"), (text("{\"v\": 2"), "JSON"), (json!({"doubleValue": 2}), "integer")]
    {
        let found = warnings(&value);
        assert!(matches!(&found[..], [only] if only.contains(flaw) && only.contains("5 more")), "{found:?}");
    }
    for value in [text("2 3..5 a,b *"), text("[2, 5]"), json!({"intValue": 2})] {
        assert_eq!(warnings(&value), [""; 0]);
    }
}

#[test]
fn a_server_that_recorded_nothing_has_no_times_of_its_own() {
    let call = |(id, (.., call)): (u64, (&str, u64, u64))| {
        let mut span = span(&node("c"), [id, id, 0], 3, [call, call + 10], &[]);
        span_of(&mut span, 0)["attributes"] = attributes(&json!({"server.address": "db"})).into();
        span
    };
    let why = explained(&(1..).zip(STALE_READ).map(call).collect::<Vec<_>>());
    let times: Vec<u64> = why.steps.iter().map(|step| step.time_ns.unwrap() as u64 / MILLISECOND).collect();
    assert_eq!(times, [40, 110, 110], "{}", texts(&why));
}

/// An exact event. Its id is 100 times the number of its node, and its position.
fn event(kind: &str, id: u64, peer: u64, other: &str) -> Value {
    json!({
        "causet.event.kind": kind, "causet.event.id": id, "causet.seq": id % 100, "causet.peer": peer,
        "to": other, "from": other, "message": "m",
    })
}

/// Exact events: n2 takes the writes, and n1 the read. If it `asks`, the last two spans are the round trip through n2.
fn with_events(asks: bool) -> Vec<Value> {
    let (send, receive) = (|id, to| event("send", id, 0, to), |id, peer, from| event("receive", id, peer, from));
    let mut spans = Vec::new();
    let answer = if asks { 104 } else { 102 };
    for ((id, (.., call)), (server, reply)) in (1..).zip(STALE_READ).zip([("n2", 202), ("n2", 204), ("n1", answer)]) {
        let request = 299 + 2 * id;
        spans.push(span(&node("c"), [id, id, 0], 3, [call, call + 10], &[send(request, server)]));
        spans.push(span(
            &node("c"),
            [id, 20 + id, id],
            1,
            [call + 9, call + 9],
            &[receive(request + 1, reply, server)],
        ));
        let first = if server == "n1" { 101 } else { reply - 1 };
        let mut events = vec![receive(first, request, "c")];
        events.extend((asks && server == "n1").then(|| send(102, "n2")));
        spans.push(span(&node(server), [id, 10 + id, id], 2, [call + 2, call + 7], &events));
        let mut events = vec![send(reply, "c")];
        events.splice(..0, (asks && server == "n1").then(|| receive(103, 206, "n2")));
        spans.push(span(&node(server), [id, 30 + id, 10 + id], 1, [call + 7, call + 7], &events));
    }
    if asks {
        spans.push(span(&node("n2"), [3, 41, 13], 5, [105, 105], &[send(206, "n1")]));
        spans.push(span(&node("n2"), [3, 40, 13], 5, [104, 104], &[receive(205, 102, "n1")]));
    }
    spans
}

#[test]
fn only_complete_events_prove_that_nobody_confirmed() {
    let told = |asks: bool, lost: usize| {
        let spans = with_events(asks);
        let why = explained(&spans[..spans.len() - lost]);
        let step = why.steps.iter().find_map(|step| step.text.strip_prefix("n1 answered `read → 1` of process 0; "));
        step.unwrap_or_else(|| panic!("{}", texts(&why))).to_owned()
    };
    assert_eq!(told(false, 0), "no other server confirmed it");
    assert_eq!(told(true, 0), "it heard from n2 before it answered");
    assert_eq!(told(true, 1), "as far as the traces show, no other server confirmed it");
    assert_eq!(told(true, 2), "it heard from n2 before it answered");
}

/// As in `causet run SYSTEM`: the caller asks n1, in whose process a client finds the server.
#[test]
fn a_client_inside_a_server_is_followed_to_the_server_that_answered() {
    let mut spans = Vec::new();
    for ((id, (.., call)), server) in (1..).zip(STALE_READ).zip(["n3", "n3", "n2"]) {
        let (own, theirs) = (97 + 4 * id, if server == "n3" { 299 + 2 * id } else { 201 });
        let asked = [event("invoke", own, 0, ""), event("send", own + 1, 0, server)];
        let answered = [event("receive", own + 2, theirs + 1, server), event("complete", own + 3, 0, "")];
        let served = [event("receive", theirs, own + 1, "c9"), event("send", theirs + 1, 0, "c9")];
        spans.push(span(&node("c"), [id, id, 0], 3, [call, call + 10], &[]));
        spans.push(span(&node("n1"), [id, 10 + id, id], 2, [call + 1, call + 9], &[asked, answered].concat()));
        spans.push(span(&node(server), [id, 20 + id, 10 + id], 2, [call + 1, call + 1], &served));
    }
    let why = explained(&spans);
    let nodes: Vec<_> = why.steps.iter().filter_map(|step| step.node.as_deref()).collect();
    assert_eq!((why.basis, nodes), (WhyBasis::ExactEvents, vec!["n3", "n2", "n1's client"]), "{}", texts(&why));
    assert!(
        texts(&why).contains("n2 answered `read → 1` of process 0; no other server confirmed it"),
        "{}",
        texts(&why)
    );
}

struct StopsExplaining(Stop);

impl Progress for StopsExplaining {
    fn at(&self, stage: &str, _: Done) {
        if stage == "explaining" {
            self.0.raise(CauseKind::Cancelled);
        }
    }
}

#[test]
fn an_explanation_that_is_stopped_is_left_out_and_the_verdict_stays() {
    let folder = write_run(&with_events(true));
    let history = folder.path("history.jsonl");
    let context = Context::default();
    let context = context.clone().with_progress(Arc::new(StopsExplaining(context.stop().clone())));
    let report = causet_pipeline::check_each(&Inputs::new([history]), &CheckOptions::default(), &context, |_| {});
    assert_eq!((report.results[0].answer, &report.why), (Answer::Violated, &Vec::new()));
    assert!(report.remarks.iter().any(|remark| remark.text == "not fully explained: interrupted"));
}
