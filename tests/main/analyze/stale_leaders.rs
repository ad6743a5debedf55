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
fn a_server_that_only_delivers_what_the_leader_has_looked_up_is_not_accused() {
    let client = [
        exact("invoke", 2000, 31, None),
        exact("send", 2000, 32, None),
        exact("receive", 2003, 33, Some(12)),
        exact("send", 2003, 34, None),
        exact("receive", 2010, 35, Some(22)),
        exact("complete", 2010, 36, None),
    ];
    let new = [exact("receive", 2001, 11, Some(32)), exact("send", 2002, 12, None)];
    let old = [exact("receive", 2005, 21, Some(34)), exact("send", 2008, 22, None)];

    // A first request of the same kind was only redirected.
    for (first_request, expected) in [("\"open\"", false), ("\"read\"", true)] {
        let read = [
            span("c1", READ, CLIENT, 2000..2010, &client),
            span(NEW_LEADER, 4, SERVER, 2001..2002, &new).replace("\"read\"", first_request),
            span(OLD_LEADER, 5, SERVER, 2005..2008, &old),
        ];
        assert_eq!(is_accused(&read), expected, "{first_request}");
    }
}

#[test]
fn a_leader_of_paxos_is_not_superseded_by_the_late_election_of_an_earlier_ballot() {
    let desk = Desk::new();
    desk.run("simulate multi-paxos --seed 240 --ops 60 --duration 2s --out run").exits(0).says("elected round=1");
    desk.run("analyze run/traces.otlp.jsonl").exits(0).omits("stale-leader-reads");
}

#[test]
fn a_server_that_answers_reads_as_a_follower_too_does_not_answer_them_as_the_leader() {
    let read = span("c1", READ, CLIENT, 2000..2210, &[]) + &span(OLD_LEADER, 5, SERVER, 2205..2208, &[]);
    let later_read = span("c1", READ, CLIENT, 3000..3210, &[]) + &span(OLD_LEADER, 5, SERVER, 3205..3208, &[]);
    let later_read = later_read.replace(&format!("{READ:032x}"), &format!("{:032x}", 99));
    let step_down = span(OLD_LEADER, 6, 1, 2500..2501, &[event("step-down", 2500, &[])]);

    assert!(is_accused(&[read.clone(), step_down.clone()]));
    assert!(!is_accused(&[read, step_down, later_read]));
}

#[test]
fn the_leader_of_a_part_answers_only_for_the_reads_of_that_part() {
    let elected = |node, term, ms| {
        span(node, term, 1, ms..ms + 1, &[event("elected", ms, &[("term", json!(term)), ("part", json!("1"))])])
    };
    for (part, expected) in [(Some("1"), true), (Some("2"), false), (None, false)] {
        let events = Vec::from_iter(part.map(|part| event("lookup", 2206, &[("part", json!(part))])));
        let spans = [
            elected(OLD_LEADER, 1, 100),
            elected(NEW_LEADER, 2, 1000),
            span("c1", READ, CLIENT, 2000..2210, &[]),
            span(OLD_LEADER, 5, SERVER, 2205..2208, &events),
        ];
        let ran = Desk::with(&[("spans.jsonl", spans.concat())]).run("analyze spans.jsonl --json").exits(0);
        assert_eq!(ran.stdout.contains("as the leader up to"), expected, "{part:?}");
    }
}

#[test]
fn the_tail_of_a_chain_may_be_a_superseded_master() {
    let desk = Desk::new();
    desk.run("simulate chain --seed 1465 --faults all --ops 60 --duration 2s --out run").omits("violated");
    desk.run("analyze run/traces.otlp.jsonl --limit 0").exits(0).omits("stale-leader-reads");
}

#[test]
fn without_terms_a_commit_shows_that_an_election_counts() {
    let note = |node, id, name, ms| span(node, id, 1, ms..ms + 1, &[event(name, ms, &[("slot", json!(1))])]);
    for (committer, expected) in [(NEW_LEADER, true), (OLD_LEADER, false)] {
        let spans = [
            note(OLD_LEADER, 1, "elected", 100),
            note(NEW_LEADER, 2, "elected", 1000),
            note(committer, 6, "chosen", 1500).replace("parentSpanId", "ignored"),
            span("c1", READ, CLIENT, 2000..2210, &[]),
            span(OLD_LEADER, 5, SERVER, 2205..2208, &[]),
        ];
        let ran = Desk::with(&[("spans.jsonl", spans.concat())]).run("analyze spans.jsonl --json").exits(0);
        assert_eq!(ran.stdout.contains("as the leader up to"), expected, "{committer}");
    }
}

#[test]
fn without_exact_events_no_other_server_may_have_answered() {
    for (old, new, expected) in
        [(2205, None, true), (2205, Some(4000), true), (4000, Some(2201), false), (2205, Some(2201), false)]
    {
        let mut read = vec![span("c1", READ, CLIENT, 2000..2210, &[])];
        read.push(span(OLD_LEADER, 5, SERVER, old..old + 2, &[]));
        read.extend(new.map(|new| span(NEW_LEADER, 4, SERVER, new..new + 2, &[])));
        assert_eq!(is_accused(&read), expected, "{old} and {new:?}");
    }
}
