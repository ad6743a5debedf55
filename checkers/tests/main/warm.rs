//! Keys of a running system: a key is violated exactly if no start state explains it.

use crate::generate::Random;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Loss, Recording, Value};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check, prepare};

#[derive(Clone, Debug)]
struct Row {
    function: &'static str,
    input: Value,
    /// `None` after a timeout.
    output: Option<Value>,
    call: i64,
    ret: i64,
}

fn history(rows: &[Row]) -> History {
    let mut builder = HistoryBuilder::new();
    for (at, Row { function, input, output, call, ret }) in rows.iter().cloned().enumerate() {
        let (process, completion) = (&at.to_string(), output.map_or(Completion::Info, Completion::Ok));
        builder
            .operation(Complete { process, function, key: "k".into(), input, call, ret: Some(ret), completion })
            .unwrap();
    }
    builder.finish()
}

fn random_row(random: &mut Random, functions: &[&'static str]) -> Row {
    let function = functions[random.below(functions.len())];
    let [one, other] = [(); 2].map(|()| Value::str(["a", "b", "ab"][random.below(3)]));
    let flag = Value::Bool(random.below(2) == 0);
    let (input, output) = match function {
        "get" => (Value::Nil, if random.below(3) == 0 { Value::Nil } else { one }),
        "cas" => (Value::list([one, other]), flag),
        "delete" => (Value::Nil, if functions.contains(&"cas") { flag } else { Value::Nil }),
        _ => (one, Value::Nil),
    };
    let call = random.below(10) as i64;
    Row { function, input, output: (random.below(8) > 0).then_some(output), call, ret: call + random.below(4) as i64 }
}

/// Tries every order.
fn is_valid(state: &Value, rows: &[Row]) -> bool {
    let Some(first_return) = rows.iter().filter(|row| row.output.is_some()).map(|row| row.ret).min() else {
        return true;
    };
    rows.iter().enumerate().filter(|(_, row)| row.call <= first_return).any(|(at, row)| {
        let (next, result) = match (row.function, row.input.as_pair()) {
            ("get", _) => (state.clone(), state.clone()),
            ("cas", Some((old, new))) => (if old == state { new } else { state }.clone(), Value::Bool(old == state)),
            ("delete", _) if row.output != Some(Value::Nil) => (Value::Nil, Value::Bool(!state.is_nil())),
            ("append", _) => {
                (Value::str(&[state, &row.input].map(|text| text.as_str().unwrap_or("")).concat()), Value::Nil)
            }
            _ => (row.input.clone(), Value::Nil),
        };
        row.output.as_ref().is_none_or(|output| *output == result)
            && is_valid(&next, &[&rows[..at], &rows[at + 1..]].concat())
    })
}

fn has_valid_start(rows: &[Row]) -> bool {
    [Value::Nil, "a".into(), "b".into(), "ab".into(), "other".into()].iter().any(|start| is_valid(start, rows))
}

fn has_unwritten_read(rows: &[Row]) -> bool {
    let may_write = |row: &Row, value: &Value| {
        row.function == "append" || row.input.as_pair().map_or(&row.input, |pair| pair.1) == value
    };
    let mut reads =
        rows.iter().filter(|row| row.function == "get").filter_map(|row| Some((row.ret, row.output.as_ref()?)));
    reads.any(|(ret, value)| !value.is_nil() && !rows.iter().any(|row| row.call <= ret && may_write(row, value)))
}

#[test]
fn verdicts_and_proofs_agree_with_trying_every_start() {
    let mixes: [&[&str]; 3] =
        [&["get", "get", "put", "delete"], &["get", "put", "cas", "delete"], &["get", "get", "append", "put"]];
    let mut warm = 0;
    for seed in 0..crate::sized(2000, 100_000) {
        let mut random = Random(seed);
        let functions = mixes[random.below(3)];
        let rows: Vec<Row> = (0..2 + random.below(5)).map(|_| random_row(&mut random, functions)).collect();
        let options = Vec::from_iter(functions.contains(&"cas").then(|| ("deletes".to_owned(), "found".into())));
        let query = Query { model: Some("kv"), options: &options, ..Query::default() };

        let mut expected = match (is_valid(&Value::Nil, &rows), has_valid_start(&rows)) {
            (true, _) => ["holds", "holds"],
            (false, true) => ["unknown", "holds"],
            (false, false) => ["violated", "violated"],
        };
        let [of_file, of_traces] =
            [history(&rows), history(&rows).beginning_late()].map(|it| check(&it, &query).unwrap().verdict);
        // A file is expected to start empty, unless a read suggests otherwise.
        if expected[0] == "unknown" && of_file.id() == "violated" && !has_unwritten_read(&rows) {
            expected[0] = "violated";
        }
        assert_eq!([of_file.id(), of_traces.id()], expected, "seed {seed}: {rows:?}\n{of_file:?}\n{of_traces:?}");
        warm += u32::from(expected[0] == "unknown");

        let Verdict::Violated(found) = of_traces else {
            for property in ["sequential", "causal", "regular", "monotonic-reads"] {
                let weaker = check(&history(&rows).beginning_late(), &Query { property, ..query.clone() }).unwrap();
                assert_ne!(weaker.verdict.id(), "violated", "seed {seed}, {property}: {rows:?}");
            }
            continue;
        };
        let shown: Vec<Row> = found[0].operations.iter().map(|&index| rows[index as usize].clone()).collect();
        assert!(!has_valid_start(&shown), "seed {seed}: {rows:?}\n{found:?}");
        let proof = format!("{found:?}");
        assert!(!proof.contains("unobserved") && !proof.contains("written-later"), "seed {seed}: {proof}");
    }
    assert!(warm > 200, "{warm}");
}

/// `put 1, get 2, …`, one after the other at the times 10, 20, …
fn sequence(text: &str) -> History {
    let row = |(at, text): (i64, &str)| {
        let (function, value) = text.split_once(' ').unwrap();
        let value = value.parse().map_or(Value::Nil, Value::Int);
        let (function, input, output) =
            if function == "put" { ("put", value, Value::Nil) } else { ("get", Value::Nil, value) };
        Row { function, input, output: Some(output), call: 10 * at, ret: 10 * at + 1 }
    };
    history(&(1..).zip(text.split(", ")).map(row).collect::<Vec<_>>())
}

#[test]
fn a_loss_excuses_only_the_violations_that_it_overlaps() {
    for (text, time, expected) in [
        ("put 1, put 2, get 1", 15, "violated"),
        ("put 1, put 2, get 1", 25, "unknown"),
        ("put 1, put 2, get 1", 35, "violated"),
        ("put 1, put 2, get 2", 25, "holds"),
        ("put 1, get 2, put 3, get 2", 15, "violated"),
        ("put 1, get 1, get 2", 15, "violated"),
        ("get 1, get 2", 15, "unknown"),
        // The lost command may have set a TTL.
        ("put 1, get 1, get null", 15, "unknown"),
        ("put 1, get 1, get null, get 1", 15, "violated"),
    ] {
        let losses = vec![Loss::new(time, time, "a span is missing")];
        let history = sequence(text).recorded(Recording { losses, is_cache: true, ..Recording::default() });
        assert_eq!(check(&history, &Query::default()).unwrap().verdict.id(), expected, "{text}, lost at {time}");
    }
}

#[test]
fn a_stated_start_applies_unless_the_beginning_is_cut_off() {
    let options = [("initial".to_owned(), Value::Nil)];
    let query = Query { options: &options, ..Query::default() };
    for (is_excerpt, expected) in [(false, "violated"), (true, "holds")] {
        let history = sequence("get 1, get 1").recorded(Recording { is_excerpt, ..Recording::default() });
        assert_eq!(check(&history, &query).unwrap().verdict.id(), expected);
    }
}

#[test]
fn a_read_that_only_resolves_the_start_tests_nothing() {
    for (text, is_untested) in [("get 1, put 2", true), ("get 1, get 1", false)] {
        let (history, query) = (sequence(text).beginning_late(), Query::default());
        let prepared = prepare(&history, &query).unwrap();
        let assumptions = Vec::from_iter(prepared.assumptions().into_iter().map(|caveat| caveat.text));
        assert_eq!(assumptions, ["each key starts in an unknown state; 1 read only resolved a start"]);
        assert_eq!(prepared.open_question("linearizable").is_some(), is_untested, "{text}");
    }
}

#[test]
fn a_history_without_values_tests_nothing() {
    let (history, query) = (sequence("put null, get null"), Query::default());
    let question = prepare(&history, &query).unwrap().open_question("linearizable").unwrap();
    assert_eq!(question.text, "no write and no read has a value, so nothing was tested");
}
