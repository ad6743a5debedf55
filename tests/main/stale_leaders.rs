//! `stale-leader-reads` accuses only a server whose response the client received.

use crate::kit::{CLIENT, Desk, MS, SERVER, attributes, otlp_line};
use serde_json::{Value, json};
use std::ops::Range;

const OLD_LEADER: &str = "n2";
const NEW_LEADER: &str = "n1";
/// The id of the client's span.
const READ: u64 = 3;

fn nanoseconds(ms: u64) -> u64 {
    (1_800_000_000_000 + ms) * MS + 7
}

fn event(name: &str, ms: u64, pairs: &[(&str, Value)]) -> Value {
    json!({"name": name, "timeUnixNano": nanoseconds(ms), "attributes": attributes(pairs)})
}

fn exact(kind: &str, ms: u64, id: u64, peer: Option<u64>) -> Value {
    let mut pairs = vec![("causet.event.kind", json!(kind)), ("causet.event.id", json!(id))];
    pairs.push(("causet.seq", json!(id % 10)));
    pairs.extend(peer.map(|peer| ("causet.peer", json!(peer))));
    event(kind, ms, &pairs)
}

fn span(node: &str, id: u64, kind: u8, ms: Range<u64>, events: &[Value]) -> String {
    let mut span = json!({
        "traceId": format!("{:032x}", id.min(READ)), "spanId": format!("{id:016x}"), "name": "read", "kind": kind,
        "startTimeUnixNano": nanoseconds(ms.start), "endTimeUnixNano": nanoseconds(ms.end), "events": events,
    });
    if id == READ {
        span["attributes"] = attributes(&[("causet.op.f", json!("get")), ("causet.op.status", json!("ok"))]);
    } else if id > READ {
        span["parentSpanId"] = json!(format!("{READ:016x}"));
    }
    let service = if id == READ { "raft-client" } else { "raft" };
    otlp_line(&[("service.name", json!(service)), ("service.instance.id", json!(node))], &[span])
}

fn is_accused(read: &[String]) -> bool {
    let elected = |node, term, ms| span(node, term, 1, ms..ms + 1, &[event("elected", ms, &[("term", json!(term))])]);
    let spans = elected(OLD_LEADER, 1, 100) + &elected(NEW_LEADER, 2, 1000) + &read.concat();
    Desk::with(&[("spans.jsonl", spans)])
        .run("analyze spans.jsonl --json")
        .exits(0)
        .stdout
        .contains("as the leader up to")
}

#[test]
fn exact_events_tell_whose_response_ended_the_read() {
    // Both leaders handle the read in time, the old one last. 99 is a send that is missing.
    for (response, expected) in [(22, true), (12, false), (99, false)] {
        let client = [
            exact("invoke", 2000, 31, None),
            exact("send", 2000, 32, None),
            exact("send", 2200, 33, None),
            exact("receive", 2210, 34, Some(response)),
            exact("complete", 2210, 35, None),
        ];
        let new = [exact("receive", 2201, 11, Some(33)), exact("send", 2207, 12, None)];
        let old = [exact("receive", 2205, 21, Some(32)), exact("send", 2208, 22, None)];
        let read = [
            span("c1", READ, CLIENT, 2000..2210, &client),
            span(NEW_LEADER, 4, SERVER, 2201..2207, &new),
            span(OLD_LEADER, 5, SERVER, 2205..2208, &old),
        ];
        assert_eq!(is_accused(&read), expected, "{response}");
    }
}

#[test]
fn without_them_no_other_server_may_have_answered() {
    for (old, new, expected) in
        [(2205, None, true), (2205, Some(4000), true), (4000, Some(2201), false), (2205, Some(2201), false)]
    {
        let mut read = vec![span("c1", READ, CLIENT, 2000..2210, &[])];
        read.push(span(OLD_LEADER, 5, SERVER, old..old + 2, &[]));
        read.extend(new.map(|new| span(NEW_LEADER, 4, SERVER, new..new + 2, &[])));
        assert_eq!(is_accused(&read), expected, "{old} and {new:?}");
    }
}
