//! The vector clocks of `order`, `causal-jsonl` and the space-time diagrams agree with a search of the causal graph.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, SERVER, Sketch, decoded, run};
use causet_traces::causal::TraceDiagrams;
use causet_traces::causal::{At, CausalGraph, Comparer, Relation, RestsOn};
use causet_traces::store::SpanStore;
use serde_json::Value;

/// One trace with many equal timestamps, children outside their parents, and sometimes a missing span.
fn tangled(seed: u64) -> Vec<Sketch> {
    let mut random = Random::new(seed);
    let mut spans = vec![Sketch::new(1, "root", MS, 9 * MS)];
    for id in 2..9 {
        let start = random.between(1, 6) * MS;
        let span = Sketch::new(id, "work", start, start + random.below(4) * MS);
        let span = span.below(&spans[random.index(spans.len())]);
        spans.push(span.of(["app", "app#2", "bank"][random.index(3)], [CLIENT, SERVER][random.index(2)]));
    }
    if random.chance(0.3) {
        spans.remove(1);
    }
    spans
}

fn stored(spans: &[Sketch]) -> SpanStore {
    decoded("otlp-json", Vec::from_iter(spans.iter().map(Sketch::line)).join("\n")).spans.finish()
}

#[test]
fn clocks_and_diagrams_agree_with_the_relation_of_any_two_events() {
    for seed in 0..40 {
        let store = stored(&tangled(seed));
        let comparer = Comparer::new(&store);
        let diagram = TraceDiagrams::new(&store).of_trace(0).unwrap();
        let events = Vec::from_iter(diagram.excerpt.events.iter().map(|event| {
            let span = store.iter().position(|span| Some(format!("{:016x}", span.id())) == event.span_id);
            (span.unwrap(), if event.label.starts_with("start") { At::Start } else { At::End })
        }));
        assert_eq!(events.len(), 2 * store.len());

        for (second, &to) in events.iter().enumerate() {
            for (first, &from) in events[..second].iter().enumerate() {
                let (pair, _) = comparer.pair(from, to).unwrap();
                let drawn = match diagram.causality.reaches(first, second) {
                    true => "before",
                    false if diagram.causality.unknown[second].contains(&first) => "unknown",
                    false => "concurrent",
                };
                assert_eq!(drawn, pair.relation, "seed {seed}: {from:?} and {to:?}");

                let clocks = comparer.clocks(from, to, &pair).unwrap();
                let answers = Vec::from_iter(clocks.comparisons.iter().map(|comparison| comparison.before));
                assert_eq!(answers, if drawn == "before" { vec![true] } else { vec![false, false] }, "seed {seed}");
            }
        }
    }
}

#[test]
fn a_process_has_only_as_many_lanes_as_it_has_simultaneous_events() {
    let root = Sketch::new(1, "root", MS, 900 * MS);
    for (width, lanes) in [(1, &["app"][..]), (3, &["app", "app#2", "app#3"])] {
        let mut spans = vec![root.clone()];
        for call in 0..30 {
            let start = (2 + call / width * 10) * MS;
            spans.push(Sketch::new(call + 2, "call", start, start + (1 + call % width) * MS).below(&root));
        }
        assert_eq!(TraceDiagrams::new(&stored(&spans)).of_trace(0).unwrap().causality.lanes, lanes);
    }
}

#[test]
fn exported_events_name_their_spans_and_keep_the_certain_order() {
    let desk = Desk::new();
    for seed in 0..5 {
        let spans = tangled(seed);
        desk.record(&spans);
        let store = stored(&spans);
        let graph = CausalGraph::new(&store);
        let written = desk.run("convert spans.jsonl --to causal-jsonl").exits(0).stdout;
        let mut lines: Vec<Value> = written.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        lines.sort_by_key(|line| line["event"].as_u64());
        assert_eq!(lines.len(), graph.len());

        for (event, line) in graph.events().zip(&lines) {
            let span = store.span(graph.span_of(event));
            assert_eq!(line["trace_id"], format!("{:032x}", span.trace_id()));
            assert_eq!(line["span_id"], format!("{:016x}", span.id()));
            assert_eq!(line["name"], span.name_text());
            assert_eq!(line["node"].as_str().unwrap().split('/').next(), Some(span.service_text()));

            let key = format!("{}.{}", line["node"].as_str().unwrap(), line["incarnation"]);
            for (other, later) in graph.events().zip(&lines).filter(|(other, _)| *other != event) {
                let answer = graph.relation(event, other);
                let is_before = answer.relation == Relation::Before && answer.rests_on == RestsOn::Certain;
                assert_eq!(later["vector"][&key].as_u64() >= line["seq"].as_u64(), is_before, "seed {seed}");
            }
        }
    }
}

#[test]
fn order_reports_the_exported_clocks_of_exact_events() {
    let exported = run("convert testdata/traces/exact-events/restart.jsonl --to causal-jsonl").stdout;
    let exported: Vec<Value> = exported.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let report = run("order testdata/traces/exact-events/restart.jsonl --from 1 --to 4 --report json").json();

    let clocks = report["vector_clocks"]["events"].as_array().unwrap();
    assert!(clocks.len() >= 2);
    for clock in clocks {
        let name = clock["event"].as_str().unwrap();
        let line = exported.iter().find(|line| name.ends_with(&format!(" {}", line["event"]))).unwrap();
        let entries = clock["vector"].as_array().unwrap().iter();
        let vector: Value = entries.map(|entry| (entry["lane"].as_str().unwrap(), entry["seq"].clone())).collect();
        assert_eq!(vector, line["vector"]);
    }
}

#[test]
fn a_diagram_of_exact_events_has_the_messages_from_other_traces() {
    let desk = Desk::new();
    desk.run("simulate raft --faults none --nodes 3 --ops 5 --seed 1 --out run").exits(0);
    let store = decoded("otlp-json", desk.read("run/traces.otlp.jsonl")).spans.finish();
    let server = store.iter().find(|span| span.name_text() == "heartbeat").unwrap();
    let excerpt = TraceDiagrams::new(&store).of_trace(server.trace()).unwrap().excerpt;

    let mut ends = excerpt.messages.iter().map(|message| [message.from, message.to.unwrap()].map(|at| at as usize));
    assert!(ends.clone().all(|[from, to]| from < to));
    assert!(ends.any(|[from, to]| excerpt.events[from].trace_id != excerpt.events[to].trace_id));
}
