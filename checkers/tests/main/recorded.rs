//! Everything around the search: invariants, results of changes, initial values and the lattice never contradict the oracle,
//! and they give the verdict that the recording supports.

use crate::agree::{NIL, SHAPES, Use, answers, calls, cases, int, or_nil, set_uses, values};
use crate::generate::{Random, history};
use crate::oracle;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::{Bank, Counter, FifoQueue, Model, Set};
use causet_checkers::verdict::{Verdict, case_depths};
use causet_checkers::{Outcome, Query, check, prepare};

/// The whole check agrees with the oracle, and a linearizable history violates none of the `implied` properties.
fn agree<M: Model>(
    id: &str,
    model: &M,
    options: &[(String, Value)],
    implied: &[&str],
    domain: &dyn Fn(usize, usize) -> Vec<Use>,
) {
    let (count, mut held) = (cases() as u64 / 40, 0);
    for seed in 0..count {
        let history = history(&mut Random(seed), model, SHAPES[seed as usize % SHAPES.len()], domain);
        let query = Query { model: Some(id), options, start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        let verdict = |property: &str| prepared.check(property).unwrap().verdict;
        let holds = oracle::holds(&history, model);
        let found = verdict("linearizable");
        assert_eq!(found.id(), if holds { "holds" } else { "violated" }, "{id} {seed}: {found:?}\n{history:#?}");
        for property in implied.iter().filter(|_| holds) {
            assert_ne!(verdict(property).id(), "violated", "{id} {seed} {property}: {history:#?}");
        }
        held += u64::from(holds);
    }
    assert!(held > count / 10 && held < count - count / 20, "{id}: {held} of {count} hold, which tests too little");
}

#[test]
fn invariants_follow_from_linearizability() {
    let implied = ["durable", "counter-bounds", "eventual", "sequential", "monotonic-reads"];
    for amounts in [1..4, -2..3] {
        let domain = |_, _| answers("read", (-2..7).map(int)).chain(calls("add", amounts.clone().map(int))).collect();
        agree("counter", &Counter::default(), &[], &implied, &domain);
    }
    agree("set", &Set::default(), &[], &implied, &|i, n| set_uses(i, n, false, true));
    agree("g-set", &Set { grow_only: true }, &[], &implied, &|i, _| {
        let subsets = (0..8).map(|bits: i64| Value::list((0..3).filter(|at| bits >> at & 1 == 1).map(int)));
        answers("read", subsets).chain(calls("add", vec![int(i as i64 % 3); 4])).collect()
    });
    agree("fifo-queue", &FifoQueue, &[], &implied, &|i, n| {
        answers("dequeue", or_nil(values(n))).chain(calls("enqueue", vec![int(i as i64); n])).collect()
    });
    let accounts = |x: i64, y: i64| Value::map([("x".into(), int(x)), ("y".into(), int(y))]);
    let bank = Bank { balances: [("x".to_owned(), 2)].into(), negative: true };
    agree("bank", &bank, &[("balances".into(), accounts(2, 0))], &["constant-total", "snapshot-isolation"], &|_, _| {
        let transfer = Value::map([("from".into(), "x".into()), ("to".into(), "y".into()), ("amount".into(), int(1))]);
        let reads = (0..4).flat_map(|y| [accounts(2 - y, y), accounts(2, y)]);
        answers("read", reads).chain(calls("transfer", vec![transfer; 4])).collect()
    });
}

/// Operations of different processes, one after the other: function, input and output, or `None` after a timeout.
fn sequence(rows: &[(&str, Value, Option<Value>)]) -> History {
    let mut builder = HistoryBuilder::new();
    for (at, (function, input, output)) in (0..).zip(rows.iter().cloned()) {
        let completion = output.map_or(Completion::Info, Completion::Ok);
        let process = &format!("p{at}");
        builder
            .operation(Complete { process, function, key: NIL, input, call: 2 * at, ret: Some(2 * at + 1), completion })
            .unwrap();
    }
    builder.finish()
}

fn ok(
    function: &'static str,
    input: impl Into<Value>,
    output: impl Into<Value>,
) -> (&'static str, Value, Option<Value>) {
    (function, input.into(), Some(output.into()))
}

fn ask(history: &History, model: &str, property: &str, options: &[(&str, Value)]) -> Outcome {
    let options: Vec<_> = options.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
    check(history, &Query { model: Some(model), property, options: &options, ..Query::default() }).unwrap()
}

fn verdict(model: &str, rows: &[(&str, Value, Option<Value>)]) -> &'static str {
    ask(&sequence(rows), model, "linearizable", &[]).verdict.id()
}

fn warnings(model: &str, rows: &[(&str, Value, Option<Value>)]) -> Vec<String> {
    let history = sequence(rows);
    let query = Query { model: Some(model), ..Query::default() };
    let prepared = prepare(&history, &query).unwrap();
    prepared.warnings("linearizable").into_iter().map(|caveat| caveat.text).collect()
}

#[test]
fn a_change_that_returned_false_did_not_happen() {
    assert_eq!(verdict("stack", &[ok("push", 1, false), ok("pop", NIL, NIL)]), "holds");
    assert_eq!(verdict("stack", &[ok("push", 1, false), ok("pop", NIL, 1)]), "violated");
    // Of a put, false may also say that the key was not new.
    let seen = [ok("put", 1, true), ok("put", 2, false), ok("get", NIL, 2)];
    assert_eq!(verdict("kv", &seen), "unknown");
    assert_eq!(ask(&sequence(&seen), "kv", "linearizable", &[("results", "refused".into())]).verdict.id(), "violated");
    assert_eq!(verdict("mutex", &[ok("acquire", NIL, true), ok("acquire", NIL, false)]), "holds");
    assert_eq!(verdict("kv", &[ok("put", 1, NIL), ok("delete", NIL, false), ok("get", NIL, 1)]), "violated");
    // This result repeats the input, and that of a set has a meaning of its own.
    assert_eq!(verdict("register", &[ok("write", false, false), ok("read", NIL, false)]), "holds");
    assert_eq!(verdict("register", &[ok("write", true, false), ok("read", NIL, true)]), "holds");
    assert_eq!(verdict("set", &[ok("add", 1, false)]), "violated");
}

#[test]
fn results_of_writes_count() {
    let wrong = [ok("put", 1, NIL), ok("put", 2, 1), ok("put", 3, 1)];
    assert_eq!(verdict("kv", &[ok("put", 1, NIL), ok("put", 2, 1), ok("put", 3, 2)]), "holds");
    for (results, expected) in [("auto", "unknown"), ("previous", "violated"), ("ignored", "holds")] {
        assert_eq!(ask(&sequence(&wrong), "kv", "linearizable", &[("results", results.into())]).verdict.id(), expected);
    }
    // Sums after the addition, sums before it, and neither.
    for ((first, second), expected) in [((7, 12), "holds"), ((0, 7), "holds"), ((7, 8), "unknown")] {
        assert_eq!(verdict("counter", &[ok("add", 7, first), ok("add", 5, second)]), expected);
    }
    assert_eq!(
        verdict("register", &[ok("write", 1, 7), ok("read", NIL, 7), ok("write", 2, 7), ok("read", NIL, 7)]),
        "unknown"
    );
    let revisions = [ok("put", "a", 17), ok("put", "b", 18), ok("get", NIL, "b")];
    assert_eq!(verdict("kv", &revisions), "holds");
    assert_eq!(verdict("kv", &[ok("put", "a", 18), ok("put", "b", 17), ok("get", NIL, "b")]), "unknown");
    let stored = [ok("put", "a", "STORED"), ok("put", "b", "STORED"), ok("get", NIL, "b")];
    assert_eq!(verdict("kv", &stored), "holds");
    assert!(warnings("kv", &stored)[0].contains("does not check the results of `put`"));
    assert_eq!(warnings("kv", &[ok("put", "a", "OK"), ok("get", NIL, "a")]), [""; 0]);
}

#[test]
fn a_value_that_was_never_recorded_accuses_nobody() {
    let rows = |last| [ok("write", 1, NIL), ("write", NIL, None), ok("read", NIL, last)];
    assert_eq!([1, 9].map(|last| verdict("register", &rows(last))), ["holds", "unknown"]);
    let rows = [ok("add", 1, NIL), ("add", NIL, None), ok("read", NIL, Value::list([1, 2].map(int)))];
    assert_eq!(verdict("set", &rows), "unknown");
}

#[test]
fn an_initial_value_excuses_no_lost_update() {
    for (rows, expected) in [
        (vec![ok("add", 6, NIL), ok("add", 4, NIL), ok("read", NIL, 4)], "violated"),
        (vec![ok("add", -3, NIL), ok("add", 1, NIL), ok("read", NIL, 1)], "violated"),
        (vec![ok("add", -3, NIL), ok("read", NIL, 7)], "unknown"),
    ] {
        assert_eq!(verdict("counter", &rows), expected, "{rows:?}");
    }
    let stale = sequence(&[ok("read", NIL, 0), ok("write", 1, NIL), ok("read", NIL, 0)]);
    let Verdict::Violated(found) = ask(&stale, "register", "linearizable", &[]).verdict else { panic!("it is stale") };
    assert_eq!(found[0].failed_at, Some(2));
}

#[test]
fn each_key_may_have_a_start_of_its_own() {
    let mut builder = HistoryBuilder::new();
    for (call, (key, seen)) in (0..).step_by(2).zip([("j", 7), ("k", 8), ("l", 9), ("l", 5)]) {
        let (key, completion) = (key.into(), Completion::Ok(int(seen)));
        builder
            .operation(Complete {
                process: "a",
                function: "get",
                key,
                input: NIL,
                call,
                ret: Some(call + 1),
                completion,
            })
            .unwrap();
    }
    let history = builder.finish();
    assert_eq!(ask(&history, "kv", "linearizable", &[]).violated, ["l".into()]);
    let late = ask(&history.beginning_late(), "kv", "linearizable", &[]);
    assert_eq!((late.violated, late.unknown), (vec!["l".into()], vec![]));
}

#[test]
fn queues_can_be_drained() {
    let rows = |drained: [i64; 2]| {
        [ok("enqueue", 1, NIL), ok("enqueue", 2, NIL), ok("drain", NIL, Value::list(drained.map(int)))]
    };
    assert_eq!([[1, 2], [2, 1]].map(|drained| verdict("fifo-queue", &rows(drained))), ["holds", "violated"]);
    assert_eq!([[2, 1], [2, 2]].map(|drained| verdict("unordered-queue", &rows(drained))), ["holds", "violated"]);
    // A drain that timed out runs beside all later operations.
    for (last, expected) in [(NIL, "holds"), (int(2), "holds"), (int(3), "violated")] {
        let rows = [ok("enqueue", 1, NIL), ok("enqueue", 2, NIL), ("drain", NIL, None), ok("dequeue", NIL, last)];
        assert_eq!(["fifo-queue", "unordered-queue"].map(|model| verdict(model, &rows)), [expected; 2]);
    }
}

#[test]
fn a_drain_beside_other_operations_only_excuses_their_order() {
    let rows = [ok("enqueue", 1, NIL), ok("enqueue", 2, NIL), ("drain", NIL, None), ok("enqueue", 3, NIL)];
    let with = |last: [i64; 2]| [&rows[..], &last.map(|value| ok("dequeue", NIL, value))].concat();
    assert_eq!(verdict("fifo-queue", &with([3, 1])), "unknown");
    let outcome = ask(&sequence(&with([1, 1])), "fifo-queue", "sequential", &[]);
    assert!(format!("{outcome:?}").contains("1 is dequeued twice, but enqueued once"), "{outcome:?}");
}

#[test]
fn the_total_of_a_bank_is_that_of_most_reads() {
    let read = |first: i64, second: Value| ok("read", NIL, Value::list([int(first), second]));
    let text = |rows: &[_], property| format!("{:?}", ask(&sequence(rows), "bank", property, &[]).verdict);
    for property in ["constant-total", "linearizable"] {
        let found = text(&[read(100, int(5)), read(95, int(5)), read(95, int(5))], property);
        assert!(found.contains("the total is 105, not 100") && !found.contains("initial"), "{found}");
    }
    assert!(text(&[read(95, int(5)), read(95, NIL)], "constant-total").contains("an account has no balance"));
}

#[test]
fn a_set_whose_final_read_timed_out_is_undecided() {
    let rows = [ok("add", 1, NIL), ok("read", NIL, Value::list([int(1)])), ok("add", 2, NIL), ("read", NIL, None)];
    assert_eq!(
        [3, 4].map(|end| ask(&sequence(&rows[..end]), "set", "durable", &[]).verdict.id()),
        ["holds", "unknown"]
    );
}

#[test]
fn reads_that_found_nothing_need_no_model() {
    assert_eq!(check(&sequence(&[ok("read", NIL, NIL)]), &Query::default()).unwrap().model, "register");
}

#[test]
fn levels_settle_each_other() {
    // Only the search knows counters.
    let counter = sequence(&[ok("add", 1, NIL), ok("read", NIL, 1)]);
    assert_eq!(ask(&counter, "counter", "causal", &[]).verdict.id(), "holds");
    // The search gives up, and a cheaper level finds the stale read.
    let mut builder = HistoryBuilder::new();
    let mut add = |process: &str, function, input, output, call, ret| {
        let completion = Completion::Ok(output);
        builder.operation(Complete { process, function, key: NIL, input, call, ret: Some(ret), completion }).unwrap();
    };
    (0..40).for_each(|at| add(&at.to_string(), "write", int(at % 20), NIL, at, 50 + at));
    add("a", "write", int(99), NIL, 100, 101);
    add("b", "read", NIL, int(3), 102, 103);
    let history = builder.finish();
    let budget = Budget { steps: Some(100), ..Budget::default() };
    let outcome = check(&history, &Query { budget, start_is_known: true, ..Query::default() }).unwrap();
    let Verdict::Violated(found) = outcome.verdict else { panic!("{outcome:?}") };
    assert_eq!(found[0].because[0].kind, "weaker-level");
}

/// Each process writes one key and then misses the write of the other one, all within two ticks of the clock.
#[test]
fn linearizable_keys_need_not_keep_the_order_of_a_process_that_touches() {
    let mut builder = HistoryBuilder::new();
    for (process, own, other) in [("p", "x", "y"), ("q", "y", "x")] {
        for (function, key, input, call) in [("write", own, int(1), 0), ("read", other, NIL, 1)] {
            let (key, completion) = (key.into(), Completion::Ok(NIL));
            builder
                .operation(Complete { process, function, key, input, call, ret: Some(call + 1), completion })
                .unwrap();
        }
    }
    let history = builder.finish();
    for property in ["sequential", "strong-session-serializable"] {
        assert_eq!(ask(&history, "register", property, &[]).verdict.id(), "violated", "{property}");
    }
}

#[test]
fn the_last_reads_of_a_register_must_not_lose_the_write() {
    let lost = sequence(&[ok("write", 1, NIL), ok("read", NIL, NIL), ok("read", NIL, NIL)]);
    assert_eq!(ask(&lost, "register", "eventual", &[]).verdict.id(), "violated");
}

#[test]
fn cases_are_nested() {
    let kinds = ["anomaly", "case", "ww", "rw", "case", "case", "ww", "clocks"];
    assert_eq!(case_depths(kinds).collect::<Vec<_>>(), [0, 0, 1, 1, 0, 1, 2, 0]);
}
