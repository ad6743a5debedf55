//! Histories that are hard for some of the searches: together, they decide each within a few steps.

use crate::registry::read;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, HistoryBuilder, Value};
use causet_checkers::models::{Register, Stack};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check, check_model};

/// Generated histories. In the queue and the stack, values repeat.
const HARD: [(&str, &str, &str); 3] = [
    ("fifo-queue", include_str!("../data/queue.jsonl"), "holds"),
    ("stack", include_str!("../data/stack.jsonl"), "holds"),
    ("cas-register", include_str!("../data/cas-register.jsonl"), "violated"),
];

#[test]
fn a_few_steps_decide() {
    for (model, text, verdict) in HARD {
        let budget = Budget { steps: Some(100_000), ..Budget::default() };
        let outcome = check(&read(text), &Query { model: Some(model), budget, ..Query::default() }).expect(model);
        assert_eq!(outcome.verdict.id(), verdict, "{model}: {:?}", outcome.verdict);
        if let Verdict::Violated(found) = outcome.verdict {
            assert!(found[0].operations.len() <= 12, "{model}: {:#?}", found[0]);
        }
    }
}

/// A writer and a reader of different values. At some moments, both return and call again.
fn touching(last_read: i64) -> causet_checkers::history::History {
    const ROUNDS: i64 = 2000;
    let mut builder = HistoryBuilder::new();
    for round in 0..ROUNDS {
        let seen = if round == ROUNDS - 1 { last_read } else { round - round % 2 };
        let both =
            [("writer", "write", Value::Int(round), Value::Nil), ("reader", "read", Value::Nil, Value::Int(seen))];
        for (process, function, input, output) in both {
            // Reads of an even round see its write, and the next ones still do.
            let (call, touch) = (3 * round, i64::from(round % 500 == 0));
            let (key, completion) = (Value::Nil, Completion::Ok(output));
            let complete = Complete { process, function, key, input, call, ret: Some(call + 2 + touch), completion };
            builder.operation(complete).expect("operations return after their call");
        }
    }
    builder.finish()
}

#[test]
fn equal_times_of_several_processes_do_not_stop_exact_methods() {
    let judge = |last_read| check_model(&touching(last_read), &Register::default(), &Budget::default());
    let Verdict::Holds(witness) = judge(1999) else { panic!("the reads are right") };
    assert_eq!(witness.engine, "zones");
    let Verdict::Violated(found) = judge(3) else { panic!("3 was overwritten") };
    assert_eq!(found[0].engine, "zones");
}

/// The last few operations show what is wrong, whatever the stack held before.
#[test]
fn a_long_history_of_a_stack_is_explained_by_a_few_operations() {
    const ROUNDS: i64 = 200;
    let mut builder = HistoryBuilder::new();
    for round in 0..ROUNDS {
        let (first, second) = (Value::Int(round % 5), Value::Int((round + 1) % 5));
        // The two pushes overlap, and then one of their values is removed.
        let popped = if round == ROUNDS - 1 { Value::Int((round + 3) % 5) } else { second.clone() };
        let (start, nil) = (6 * round, || Value::Nil);
        let rows = [
            ("a", "push", first, nil(), start, start + 3),
            ("b", "push", second, nil(), start + 1, start + 4),
            ("c", "pop", nil(), popped, start + 5, start + 5),
        ];
        for (process, function, input, output, call, ret) in rows {
            let completion = Completion::Ok(output);
            let complete = Complete { process, function, key: nil(), input, call, ret: Some(ret), completion };
            builder.operation(complete).expect("operations return after their call");
        }
    }
    let Verdict::Violated(found) = check_model(&builder.finish(), &Stack, &Budget::default()) else {
        panic!("the last pop is wrong")
    };
    assert!(found[0].operations.len() <= 5, "{:#?}", found[0]);
}

/// Ten clients of a linearizable store with ten keys; then one read returns an earlier value. Without `values`, all differ.
fn with_a_stale_read(seed: u64, operations: usize, values: Option<usize>) -> causet_checkers::history::History {
    let (mut random, mut rows) = (crate::generate::Random(seed), Vec::new());
    let (mut written, mut free) = (vec![vec![Value::Nil]; 10], [0; 10]);
    let names = ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j"];
    for (at, moment) in (0..operations).zip((0..).step_by(10)) {
        let idle: Vec<usize> = (0..10).filter(|client| free[*client] < moment - 1).collect();
        let Some(&client) = idle.get(random.below(idle.len().max(1))) else { continue };
        let call = (moment - random.below(40) as i64).max(free[client] + 1);
        free[client] = moment + random.below(40) as i64;
        let (key, is_stale) = (random.below(10), at == operations * 3 / 4);
        let (function, input, output) = if is_stale || random.chance(50) {
            ("get", Value::Nil, written[key].iter().rev().nth(2 * usize::from(is_stale)).cloned().unwrap_or_default())
        } else {
            written[key].push(Value::Int(values.map_or(at, |values| random.below(values)) as i64));
            ("put", written[key].last().unwrap().clone(), Value::Nil)
        };
        let (key, ret, completion) = (Value::Int(key as i64), Some(free[client]), Completion::Ok(output));
        rows.push(Complete { process: names[client], function, key, input, call, ret, completion });
    }
    let mut builder = HistoryBuilder::new();
    rows.into_iter().for_each(|row| builder.operation(row).unwrap());
    builder.finish()
}

#[test]
fn one_stale_read_does_not_make_a_long_history_undecidable() {
    // With repeated values, the write that the stale read returned is a guess.
    for (values, most_unknown) in [(None, 0), (Some(5), crate::sized(0, 2))] {
        let verdicts: Vec<&str> = (1..=crate::sized(2, 20))
            .map(|seed| {
                let budget = Budget { steps: Some(1 << 20), ..Budget::default() };
                let query = Query { model: Some("kv"), property: "sequential", budget, ..Query::default() };
                check(&with_a_stale_read(seed, 5000, values), &query).unwrap().verdict.id()
            })
            .collect();
        let unknown = verdicts.iter().filter(|verdict| **verdict == "unknown").count();
        assert!(unknown <= most_unknown, "{values:?}: {verdicts:?}");
    }
}

/// A clock for each operation, with a counter for each of 2,000 processes, would take 32 MB.
#[test]
fn causal_consistency_of_many_processes_follows_from_real_time_if_it_can() {
    let judge = |last_read: i64, bytes: Option<u64>| {
        let mut builder = HistoryBuilder::new();
        let mut call = |process: &str, function: &str, input: Value, output: Value| {
            builder.invoke(process, function, Value::Nil, input, None).unwrap();
            builder.complete(process, function, Completion::Ok(output), None).unwrap();
        };
        for value in 0..2000 {
            call(&value.to_string(), "write", Value::Int(value), Value::Nil);
            call("reader", "read", Value::Nil, Value::Int(value));
        }
        call("0", "write", Value::Int(-1), Value::Nil);
        call("0", "read", Value::Nil, Value::Int(last_read));
        let budget = Budget { bytes, ..Budget::default() };
        check(&builder.finish(), &Query { property: "causal", budget, ..Query::default() }).unwrap().verdict.id()
    };
    // A concurrent write is stale, but causal; the process's own earlier one is neither.
    assert_eq!([judge(-1, Some(4 << 20)), judge(7, None), judge(0, None)], ["holds", "holds", "violated"]);
}
