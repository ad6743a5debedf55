//! `VectorClock`, and the order that only recorded clocks show.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, Sketch, attributes, decoded, otlp_line};
use causet_systems::node::{NodeId, codec};
use causet_traces::causal::{At, Comparer, VectorClock};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const PROCESSES: [&str; 4] = ["shop", "bank", "stock", "audit"];

/// An event of a generated run.
struct Step {
    process: &'static str,
    clock: VectorClock<&'static str>,
    /// The positions of all steps that happen before it.
    past: BTreeSet<usize>,
}

fn random_run(seed: u64) -> Vec<Step> {
    let mut random = Random::new(seed);
    let mut steps: Vec<Step> = Vec::new();
    for _ in 0..14 {
        let process = PROCESSES[random.index(PROCESSES.len())];
        let previous = steps.iter().rposition(|step| step.process == process);
        let send = (!steps.is_empty() && random.chance(0.5)).then(|| random.index(steps.len()));

        let mut step = Step { process, clock: VectorClock::new(), past: BTreeSet::new() };
        for cause in previous.into_iter().chain(send) {
            step.clock.merge(&steps[cause].clock);
            step.past.extend(steps[cause].past.iter().chain([&cause]));
        }
        step.clock.tick(process);
        steps.push(step);
    }
    steps
}

#[test]
fn a_clock_is_smaller_exactly_if_its_event_happens_before() {
    for seed in 0..50 {
        let steps = random_run(seed);
        for (first, earlier) in steps.iter().enumerate() {
            for (second, later) in steps.iter().enumerate() {
                assert_eq!(earlier.clock < later.clock, later.past.contains(&first), "seed {seed}");
                assert_eq!(earlier.clock == later.clock, first == second, "seed {seed}");
            }
        }
    }
}

#[test]
fn a_clock_is_stored_as_a_map_and_a_zero_does_not_count() {
    let map = BTreeMap::from([(NodeId(300), 7_u64), (NodeId(1), 1 << 40), (NodeId(2), 0)]);
    let clock = VectorClock::from_iter(map.clone());
    assert_eq!(codec::encode(&clock), codec::encode(&map));
    assert_eq!(format!("{clock:?}"), format!("{map:?}"));
    assert_eq!(codec::decode::<VectorClock<NodeId>>(&codec::encode(&map)).unwrap().0, clock);

    let parsed: VectorClock<String> = serde_json::from_str(r#"{"b": 0, "a": 2}"#).unwrap();
    assert_eq!(serde_json::to_string(&parsed).unwrap(), r#"{"a":2,"b":0}"#);
    assert_eq!(parsed, VectorClock::from_iter([("a".to_owned(), 2)]));
}

#[test]
fn spans_without_any_link_have_the_order_of_their_run() {
    for seed in 0..20 {
        let steps = random_run(seed);
        let span = |(id, step): (u64, &Step)| {
            let span = Sketch::new(id, "step", id * 10 * MS + 7, (id * 10 + 5) * MS + 7).of(step.process, 1);
            span.with("causet.clock.vector", serde_json::to_string(&step.clock).unwrap()).line()
        };
        let store = decoded("otlp-json", (1..).zip(&steps).map(span).collect::<String>()).spans.finish();
        let whole = |step: usize| (store.iter().position(|span| span.id() == step as u64 + 1).unwrap(), At::Whole);
        let comparer = Comparer::new(&store);

        for (first, step) in steps.iter().enumerate() {
            for (second, other) in steps.iter().enumerate().filter(|(second, _)| *second != first) {
                let expected = match (other.past.contains(&first), step.past.contains(&second)) {
                    (true, _) => "before",
                    (_, true) => "after",
                    _ => "concurrent",
                };
                let (pair, _) = comparer.pair(whole(first), whole(second)).unwrap();
                assert_eq!(pair.relation, expected, "seed {seed}: {first} and {second}");
            }

            let (found, _) = comparer.concurrent(whole(first)).unwrap();
            let later = steps.iter().filter(|other| other.past.contains(&first)).count();
            assert_eq!([found.before, found.after], [step.past.len() as u64, later as u64], "seed {seed}: {first}");
        }
    }
}

fn send() -> Sketch {
    Sketch::new(0xa1, "send", MS + 7, 5 * MS + 7).of("shop", 1).with("vc.shop", 2)
}

fn receive() -> Sketch {
    Sketch::new(0xb1, "receive", 20 * MS + 7, 25 * MS + 7).of("bank", 1).with("vc.shop", "2").with("vc.bank", 1)
}

#[test]
fn order_says_that_the_answer_comes_from_the_recorded_clocks() {
    let desk = Desk::new();
    desk.record(&[send(), receive()]);
    desk.run("order spans.jsonl --from a1 --to b1 -q").exits(0).says("before all of B, by the recorded vector clocks");
    desk.run("order spans.jsonl --concurrent-with a1").exits(0).says("only the recorded vector clocks");

    let report = desk.run("order spans.jsonl --from b1 --to a1 --json").exits(0).json();
    let order = report["order"].to_string();
    for part in [r#""relation":"after""#, r#""edge":"recorded-clock""#] {
        assert!(order.contains(part), "{order}");
    }
    assert!(!order.contains(r#""certain":true"#), "{order}");
    assert_eq!(report["vector_clocks"]["events"][1]["vector"], json!([{"lane": "shop", "seq": 2}]));
}

#[test]
fn a_path_may_lead_to_and_from_the_spans_with_clocks() {
    let checkout = Sketch::new(0xc1, "checkout", 7, 9 * MS + 7).of("shop", 1);
    let query = Sketch::new(0xd1, "query", 21 * MS + 7, 22 * MS + 7).of("bank", CLIENT).below(&receive());
    let desk = Desk::new();
    desk.record(&[send().below(&checkout), checkout, receive(), query]);

    // The checkout goes on after its send.
    let order = |from: &str, to: &str| desk.run(&format!("order spans.jsonl --from {from} --to {to}")).exits(0);
    order("c1", "d1").says_all(&[
        "overlapping",
        "start of A is before start of B",
        "successor of A",
        "predecessor of B",
    ]);
    order("a1", "d1").says("all of A is before all of B");
    order("c1@end", "b1").says("concurrent");
}

#[test]
fn clocks_do_not_overrule_the_traces_and_equal_ones_order_nothing() {
    let desk = Desk::new();
    desk.record(&[receive(), send().below(&receive())]);
    desk.run("order spans.jsonl --from b1@start --to a1@start").exits(0).says("A is before B").omits("recorded");

    desk.record(&[send(), Sketch::new(0xb1, "copy", 20 * MS + 7, 25 * MS + 7).of("bank", 1).with("vc.shop", 2)]);
    desk.run("order spans.jsonl --from a1 --to b1").exits(0).says("concurrent");
}

#[test]
fn among_exact_events_the_clocks_only_bridge_missing_ones() {
    let span = |process: &str, id: u64, mut pairs: Vec<(&str, Value)>| {
        pairs.extend([("causet.event.id", json!(id)), ("causet.seq", json!(1))]);
        let event = json!({"name": "step", "timeUnixNano": id * MS, "attributes": attributes(&pairs)});
        let span = json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": "step",
            "startTimeUnixNano": id * MS, "endTimeUnixNano": id * MS + 9, "events": [event],
        });
        otlp_line(&[("service.name", json!(process))], &[span])
    };

    for (peer, expected) in [(Some(99), "by the recorded vector clocks"), (None, "concurrent")] {
        let mut pairs = vec![("vc.shop", json!(2)), ("vc.bank", json!(1))];
        pairs.extend(peer.map(|peer| ("causet.peer", json!(peer))));
        let spans = span("shop", 1, vec![("vc.shop", json!(1))]) + &span("bank", 2, pairs);
        Desk::with(&[("spans.jsonl", spans)]).run("order spans.jsonl --from 1 --to 2").exits(0).says(expected);
    }
}
