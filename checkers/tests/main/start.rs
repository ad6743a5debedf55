//! Histories that do not state the initial values: a first read of an unknown value is no violation, but all other
//! violations are still reported.

use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::verdict::{CauseKind, Verdict};
use causet_checkers::{Outcome, Query, check};

/// Sequential operations: function, key, input, output.
fn history(rows: &[(&str, &str, Value, Value)]) -> History {
    let mut builder = HistoryBuilder::new();
    for (call, (function, key, input, output)) in (0..).step_by(2).zip(rows) {
        let (key, input, completion) = (Value::str(key), input.clone(), Completion::Ok(output.clone()));
        builder
            .operation(Complete { process: "a", function, key, input, call, ret: Some(call + 1), completion })
            .unwrap();
    }
    builder.finish()
}

fn ask(model: &str, history: &History) -> Outcome {
    check(history, &Query { model: Some(model), ..Query::default() }).unwrap()
}

/// Expects an unknown verdict that names the option which would settle it.
fn unstated(model: &str, rows: &[(&str, &str, Value, Value)], option: &str) {
    let outcome = ask(model, &history(rows));
    let Verdict::Unknown(cause) = &outcome.verdict else { panic!("{model}: {outcome:?}") };
    assert_eq!(cause.kind, CauseKind::MissingData);
    assert!(cause.detail.contains(option), "{}", cause.detail);
}

const NIL: Value = Value::Nil;

fn int(value: i64) -> Value {
    Value::Int(value)
}

fn accounts(x: i64, y: i64) -> Value {
    Value::map([(Value::str("x"), int(x)), (Value::str("y"), int(y))])
}

#[test]
fn a_start_that_explains_the_first_reads_is_named() {
    unstated("register", &[("read", "x", NIL, int(0)), ("write", "x", int(1), NIL)], "`initial=0`");
    unstated("kv", &[("get", "x", NIL, int(0)), ("get", "y", NIL, int(0))], "`initial=0`");
    unstated("counter", &[("add", "x", int(2), NIL), ("read", "x", NIL, int(12))], "`initial=10`");
    unstated("append-log", &[("append", "x", int(7), int(5)), ("append", "x", int(8), int(6))], "`first=5`");
    let transfer =
        Value::map([("from", "x".into()), ("to", "y".into()), ("amount", int(5))].map(|(k, v)| (Value::str(k), v)));
    let bank = [("transfer", "", transfer, NIL), ("read", "", NIL, accounts(95, 105))];
    unstated("bank", &bank, r#"`balances={"x": 100, "y": 100}`"#);
}

#[test]
fn what_no_start_explains_is_violated() {
    // A stale read for any initial value.
    let stale = [("read", "x", NIL, int(0)), ("write", "x", int(1), NIL), ("read", "x", NIL, int(0))];
    assert_eq!(ask("register", &history(&stale)).verdict.id(), "violated");
    // A store that was not emptied explains different initial values.
    let keys = [("read", "x", NIL, int(0)), ("read", "y", NIL, NIL)];
    assert_eq!(ask("register", &history(&keys)).unknown, [Value::str("x")]);
    // Only violations that no initial value explains are reported.
    let mixed = [
        ("read", "x", NIL, int(0)),
        ("read", "y", NIL, int(0)),
        ("write", "y", int(1), NIL),
        ("read", "y", NIL, int(0)),
    ];
    assert_eq!(ask("register", &history(&mixed)).violated, [Value::str("y")]);
}

#[test]
fn a_start_that_is_stated_counts() {
    let history = history(&[("read", "x", NIL, int(0))]);
    let options = [("initial".to_owned(), NIL)];
    let stated = Query { model: Some("register"), options: &options, ..Query::default() };
    assert_eq!(check(&history, &stated).unwrap().verdict.id(), "violated");
    let known = Query { model: Some("register"), start_is_known: true, ..Query::default() };
    assert_eq!(check(&history, &known).unwrap().verdict.id(), "violated");
}

/// A counterexample includes the write that the wrong read missed, for every model.
#[test]
fn a_value_that_nobody_wrote_is_explained() {
    for (model, write, read) in [("register", "write", "read"), ("kv", "put", "get")] {
        let outcome = ask(model, &history(&[(write, "x", int(1), NIL), (read, "x", NIL, int(7))]));
        let Verdict::Violated(found) = &outcome.verdict else { panic!("{outcome:?}") };
        assert_eq!(found[0].operations, [0, 1], "{model}");
        let texts: Vec<&str> = found[0].because.iter().map(|step| &*step.text).collect();
        assert!(texts.contains(&&*format!("`{read}` returned 7, but the value was 1")), "{texts:?}");
    }
}

/// A read that returned before the value was written saw the initial one, although another read of it was called first.
#[test]
fn a_value_that_was_written_later_can_be_the_initial_one() {
    let mut builder = HistoryBuilder::new();
    for (process, function, input, output, call, ret) in
        [("c", "read", NIL, int(2), 0, 4), ("b", "read", NIL, int(2), 1, 2), ("b", "write", int(2), NIL, 3, 5)]
    {
        let completion = Completion::Ok(output);
        let operation = Complete { process, function, key: NIL, input, call, ret: Some(ret), completion };
        builder.operation(operation).unwrap();
    }
    let Verdict::Unknown(cause) = ask("register", &builder.finish()).verdict else { panic!("2 may have been there") };
    assert!(cause.detail.contains("`initial=2`"), "{}", cause.detail);
}

#[test]
fn operations_of_another_model_are_unsupported() {
    let outcome = ask("kv", &history(&[("write", "x", int(1), NIL), ("read", "x", NIL, int(7))]));
    let Verdict::Unknown(cause) = &outcome.verdict else { panic!("{outcome:?}") };
    assert_eq!(cause.kind, CauseKind::Unsupported);
}
