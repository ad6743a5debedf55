//! A part is not the whole. Parts of a correct execution are never violated, and a fault that no missing part explains stays one.

use crate::kit::{Desk, MS, Random, Sketch};
use std::collections::VecDeque;

fn operation(id: u64, function: &'static str, key: u64) -> Sketch {
    Sketch::new(id, function, id * MS + 1, id * MS + 9).with("causet.op.f", function).with("causet.op.key", key)
}

/// A correct execution of one client on three objects.
fn execution(model: &str, random: &mut Random) -> Vec<Sketch> {
    const INPUT: &str = "causet.op.input";
    const OUTPUT: &str = "causet.op.output";

    let mut objects: [VecDeque<u64>; 3] = Default::default();
    let spans = (1..=48).map(|id| {
        let key = random.below(3);
        let state = &mut objects[key as usize];
        let changes = state.is_empty() || model != "mutex" && random.chance(0.5);
        state.extend(changes.then_some(id));
        match (model, changes) {
            ("kv", true) => operation(id, "put", key).with(INPUT, id),
            ("kv", false) => operation(id, "get", key).with(OUTPUT, state[state.len() - 1]),
            ("map", _) => {
                operation(id, "put-if-absent", key).with(INPUT, id).with(OUTPUT, (state[0] == id).to_string())
            }
            ("set", true) => operation(id, "add", key).with(INPUT, id),
            ("set", false) => operation(id, "read", key).with(OUTPUT, format!("{state:?}")),
            ("fifo-queue", true) => operation(id, "enqueue", key).with(INPUT, id),
            ("fifo-queue", false) => operation(id, "dequeue", key).with(OUTPUT, state.pop_front()),
            ("stack", true) => operation(id, "push", key).with(INPUT, id),
            ("stack", false) => operation(id, "pop", key).with(OUTPUT, state.pop_back()),
            (_, true) => operation(id, "acquire", key),
            (_, false) => {
                state.clear();
                operation(id, "release", key)
            }
        }
    });
    spans.collect()
}

#[track_caller]
fn assert_verdict(desk: &Desk, spans: &[Sketch], model: &str, codes: &[i32], seed: u64) {
    desk.record(spans);
    desk.run(&format!("check spans.jsonl --model {model}")).assert_exit(codes, seed);
    desk.gate(&format!("[[check]]\nmodel = '{model}'")).assert_exit(codes, seed);
}

const MODELS: [&str; 6] = ["kv", "map", "set", "fifo-queue", "stack", "mutex"];

#[test]
fn a_sample_of_a_correct_execution_is_not_violated() {
    let desk = Desk::new();
    for (seed, model) in (0..).zip(MODELS) {
        let mut random = Random::new(seed);
        let whole = execution(model, &mut random);
        assert_verdict(&desk, &whole, model, &[0], seed);

        let sample = whole.into_iter().filter(|_| random.chance(0.5)).map(|span| Sketch { state: "ot=th:8", ..span });
        assert_verdict(&desk, &sample.collect::<Vec<_>>(), model, &[0, 3], seed);
        desk.expect("traces.count >= 48").assert_exit(&[3], seed);
        desk.run("analyze spans.jsonl --fail-on high").says("a rare failure may not be among them");
        desk.expect("traces.count < 5").assert_exit(&[1], seed);
    }
}

#[test]
fn a_recording_may_begin_at_any_time() {
    let desk = Desk::new();
    for (seed, model) in (0..crate::sized(MODELS.len() as u64, 18)).zip(MODELS.into_iter().cycle()) {
        let mut random = Random::new(seed);
        let mut late = execution(model, &mut random).split_off(random.between(5, 25) as usize);
        assert_verdict(&desk, &late, model, &[0, 3], seed);

        // No earlier operation explains that something was taken twice.
        if let Some(taken) = late.iter().rfind(|span| ["dequeue", "pop", "release"].contains(&span.name)).cloned() {
            late.push(Sketch { trace: 99, start: taken.start + 20, end: taken.end + 20, ..taken });
            assert_verdict(&desk, &late, model, &[1], seed);
        }
    }
}

#[test]
fn a_store_that_was_not_emptied_has_a_value_for_each_key() {
    let desk = Desk::new();
    for seed in 0..6 {
        let mut random = Random::new(seed);
        let mut operations = Vec::new();
        for key in 0..random.between(2, 5) {
            operations.extend([("get", "output", key, 100 + key), ("put", "input", key, 1), ("get", "output", key, 1)]);
        }
        let is_stale = seed % 2 == 1;
        operations.extend(is_stale.then_some(("get", "output", 1, 101)));
        let lines = (1..).zip(operations).map(|(at, (f, field, key, value))| {
            format!(
                "{{\"process\":1,\"f\":\"{f}\",\"key\":{key},\"{field}\":{value},\"call\":{at}0,\"return\":{at}5}}\n"
            )
        });
        desk.write("history.jsonl", lines.collect::<String>());
        desk.write("causet.toml", "[[check]]\ninputs = 'history.jsonl'");

        for verb in ["check history.jsonl", "gate"] {
            desk.run(verb).assert_exit(&[if is_stale { 1 } else { 3 }], seed);
        }
        desk.run("check history.jsonl --property sequential").assert_exit(if is_stale { &[1, 3] } else { &[3] }, seed);
        desk.run("check history.jsonl --model kv --model-option initial=null").assert_exit(&[1], seed);
    }
}

#[test]
fn a_lost_root_makes_no_request_look_fast() {
    let desk = Desk::new();
    for seed in 0..4 {
        let calls = Random::new(seed).between(3, 9);
        let root = Sketch::new(99, "request", 0, 0);
        let children = (1..=calls).map(|id| Sketch::new(id, "query", id * 100 * MS, (id + 1) * 100 * MS).below(&root));
        desk.record(&children.collect::<Vec<_>>());

        for (operator, expected) in [("<", 1), ("<=", 0)] {
            let configuration = format!("incomplete = 'warn'\n[[expect]]\nthat = 'latency.max {operator} {calls}00ms'");
            desk.gate(&configuration).assert_exit(&[expected], seed);
        }
    }
}

#[test]
fn reads_without_any_output_prove_nothing() {
    let desk = Desk::new();
    for (output, read_key, expected) in
        [("", 1, 3), ("", 2, 3), ("output = '{rows?}'", 2, 3), ("output = '{value}'", 1, 0)]
    {
        let spans = [(1, "put", 1), (2, "get", read_key)];
        desk.record(
            &spans.map(|(id, name, key)| Sketch::new(id, name, id * MS, id * MS + 9).with("id", key).with("value", 7)),
        );
        let rules = format!(
            "[[check]]\n[[extract.rule]]\nspan = 'put'\nf = 'put'\nkey = '{{id}}'\ninput = '{{value}}'\n\
             [[extract.rule]]\nspan = 'get'\nf = 'get'\nkey = '{{id}}'\n{output}"
        );
        desk.gate(&rules).assert_exit(&[expected], output);
        desk.run("check spans.jsonl --config gate.toml").assert_exit(&[expected], output);
    }
}

#[test]
fn prefetch_excuses_only_the_order_between_consumers() {
    let desk = Desk::new();
    for (handled, expected) in
        [([("a", 2), ("b", 1), ("b", 3)], 0), ([("a", 2), ("b", 3), ("b", 1)], 1), ([("a", 1), ("b", 1), ("b", 2)], 1)]
    {
        let mut spans: Vec<Sketch> =
            (1..=3).map(|id| Sketch::new(id, "send", id * MS + 1, id * MS + 9).of("app", 4)).collect();
        for (id, (consumer, message)) in (4..).zip(handled) {
            spans.push(Sketch::new(id, "receive", id * MS + 1, id * MS + 9).of(consumer, 5).below(&spans[message - 1]));
        }
        for span in &mut spans {
            *span = (span.clone().with("messaging.operation.type", span.name))
                .with("messaging.destination.name", "jobs")
                .with("messaging.message.id", span.trace);
        }
        desk.record(&spans);
        desk.gate("[[check]]\n[extract]\nrule-sets = 'messaging'").assert_exit(&[expected], handled);
    }
}
