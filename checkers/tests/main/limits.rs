//! A limit ends a check and is reported as the cause; the result does not depend on the number of threads.

use causet_checkers::budget::{Budget, Stop};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::verdict::{CauseKind, Verdict};
use causet_checkers::{Outcome, Query, check};

/// Concurrent additions of even amounts, and a read of an odd sum beside them, on each of several keys. No valid order
/// exists, but the sum is within its bounds, and the search space is large.
fn hard(keys: i64) -> HistoryBuilder {
    let mut builder = HistoryBuilder::new();
    for key in 0..keys {
        let names: Vec<String> = (0..40).map(|i| format!("{key}-{i}")).collect();
        builder.invoke("reader", "read", Value::Int(key), Value::Nil, None).unwrap();
        for (i, name) in names.iter().enumerate() {
            // Every subset is a different state, and very many come close to the sum that is read.
            builder.invoke(name, "add", Value::Int(key), Value::Int((1 << 50) + (2 << i)), None).unwrap();
        }
        for name in &names {
            builder.complete(name, "add", Completion::Ok(Value::Nil), None).unwrap();
        }
        builder.complete("reader", "read", Completion::Ok(Value::Int((20 << 50) + (1 << 40) + 1)), None).unwrap();
    }
    builder
}

/// The hard keys, followed by one that is violated immediately.
fn hard_and_easy(keys: i64) -> History {
    let mut builder = hard(keys);
    for sum in [5, 6] {
        builder.invoke("reader", "read", Value::Int(keys), Value::Nil, None).unwrap();
        builder.complete("reader", "read", Completion::Ok(Value::Int(sum)), None).unwrap();
    }
    builder.finish()
}

fn ask(history: &History, budget: Budget) -> Outcome {
    check(history, &Query { model: Some("counter"), budget, ..Query::default() }).unwrap()
}

fn cause(budget: Budget) -> CauseKind {
    match ask(&hard(1).finish(), budget).verdict {
        Verdict::Unknown(cause) => cause.kind,
        other => panic!("{other:?}"),
    }
}

#[test]
fn limits_are_obeyed_and_named() {
    assert_eq!(cause(Budget { steps: Some(100_000), ..Budget::default() }), CauseKind::Steps);
    let stop = Stop::new();
    stop.raise(CauseKind::Timeout);
    assert_eq!(cause(Budget { stop, ..Budget::default() }), CauseKind::Timeout);
}

/// Without a limit on steps, the search for a subset with the sum first takes all the steps that it may.
#[test]
#[ignore = "slow"]
fn the_limit_on_memory_is_obeyed_and_named() {
    assert_eq!(cause(Budget { bytes: Some(1 << 20), ..Budget::default() }), CauseKind::Memory);
    assert_eq!(cause(Budget { bytes: Some(16), ..Budget::default() }), CauseKind::Memory);
}

#[test]
fn threads_change_nothing() {
    let keys = crate::sized(4, 12);
    let history = hard(keys as i64).finish();
    let budget = || Budget { steps: Some(50_000), ..Budget::default() };
    let with = |threads: usize| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        pool.install(|| ask(&history, budget()))
    };
    let one = with(1);
    assert_eq!((one.partitions, one.unknown.len()), (keys, keys));
    assert_eq!(one, with(4));
}

#[test]
fn the_first_violation_may_be_enough() {
    let mut builder = HistoryBuilder::new();
    for key in [5, 3, 8, 1, 7] {
        let output = Completion::Ok(Value::Int(key % 2));
        let (key, input) = (Value::Int(key), Value::Nil);
        let read = Complete { process: "a", function: "read", key, input, call: 0, ret: Some(1), completion: output };
        builder.operation(read).unwrap();
    }
    let history = builder.finish();
    let ask = |initial: i64, fail_fast| {
        let options = [("initial".to_owned(), Value::Int(initial))];
        let query = Query { model: Some("register"), options: &options, fail_fast, ..Query::default() };
        check(&history, &query).unwrap()
    };
    assert_eq!(ask(0, false).violated, [1, 3, 5, 7].map(Value::Int));
    let first = ask(1, true);
    assert_eq!((first.violated, first.partitions, first.operations), (vec![Value::Int(8)], 5, 5));
    let first = ask(0, true);
    assert_eq!((first.violated, first.partitions), (vec![Value::Int(1)], 1));
}

/// Without any limit from the caller.
#[test]
#[ignore = "slow"]
fn an_easy_violation_is_found_beside_hard_keys() {
    let history = hard_and_easy(3);
    let with = |threads: usize| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        pool.install(|| ask(&history, Budget::default()))
    };
    let outcome = with(1);
    assert_eq!((&outcome.violated[..], &outcome.unknown[..]), (&[Value::Int(3)][..], &[0, 1, 2].map(Value::Int)[..]));
    assert_eq!(outcome, with(3));
}
