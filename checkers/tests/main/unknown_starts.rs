//! The verdict on an object that was in use agrees with trying each concrete start, as operations before the recording.

use crate::generate::Random;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check};

/// A function, its input and its output.
type Call = (&'static str, Value, Value);

struct Case {
    model: &'static str,
    options: &'static [(&'static str, &'static str)],
    /// The `n`-th operation of a recording, with a random result.
    call: fn(&mut Random, i64) -> Call,
    /// Operations that lead to each state that the recording can tell from the others.
    starts: fn() -> Vec<Vec<Call>>,
}

fn pick<T: Clone>(random: &mut Random, choices: &[T]) -> T {
    choices[random.below(choices.len())].clone()
}

fn small(random: &mut Random) -> Value {
    Value::Int(random.below(3) as i64)
}

fn or_null(random: &mut Random) -> Value {
    if random.below(4) == 0 { Value::Nil } else { small(random) }
}

fn flag(random: &mut Random) -> Value {
    Value::Bool(random.below(2) == 0)
}

fn change(function: &'static str, input: impl Into<Value>) -> Call {
    (function, input.into(), Value::Nil)
}

fn single_values(write: &'static str) -> Vec<Vec<Call>> {
    (0..4_i64).map(|value| vec![change(write, value)]).chain([Vec::new()]).collect()
}

/// Each recorded insertion has an element of its own. A removal returns one of them, an older one or nothing.
fn element_call(random: &mut Random, at: i64, insert: &'static str, remove: &'static str) -> Call {
    match random.below(5) {
        0 | 1 => change(insert, at),
        _ => (remove, Value::Nil, pick(random, &[Value::Nil, 0.into(), 1.into(), 2.into(), 8.into(), 9.into()])),
    }
}

fn steps(steps: &[(&str, i64, Value)]) -> Value {
    Value::list(
        steps.iter().map(|(action, key, value)| Value::list([Value::str(action), Value::Int(*key), value.clone()])),
    )
}

fn transaction(action: &str, key: i64, value: Value) -> Call {
    let input = if action == "r" { Value::Nil } else { value.clone() };
    ("txn", steps(&[(action, key, input)]), steps(&[(action, key, value)]))
}

fn versioned(value: Value, name: &str, version: i64) -> Value {
    Value::map([(Value::str("value"), value), (Value::str(name), Value::Int(version))])
}

/// Each of the keys `a`, `b` and `c` is missing, or has one of two values.
fn entries(choices: usize) -> Value {
    let chosen = [("a", choices % 3), ("b", choices / 3 % 3), ("c", choices / 9)];
    let present = chosen.into_iter().filter(|(_, value)| *value > 0);
    Value::list(present.map(|(key, value)| Value::list([Value::str(key), Value::Int(value as i64)])))
}

const CASES: &[Case] = &[
    Case {
        model: "kv",
        options: &[],
        call: |random, _| {
            let up_to_c = Value::map([(Value::str("from"), Value::str("a")), (Value::str("to"), Value::str("c"))]);
            match random.below(6) {
                0 | 1 => change("multi-put", entries(pick(random, &[1, 2, 3, 4, 9]))),
                2 => change("multi-delete", Value::list([Value::str(pick(random, &["a", "b"]))])),
                3 => ("list", Value::Nil, entries(pick(random, &[0, 1, 4, 10, 13]))),
                _ => ("list", up_to_c, entries(pick(random, &[0, 1, 2, 3, 4]))),
            }
        },
        starts: || (1..27).map(|choices| vec![change("multi-put", entries(choices))]).chain([Vec::new()]).collect(),
    },
    Case {
        model: "cas-register",
        options: &[],
        call: |random, _| match random.below(4) {
            0 => change("write", small(random)),
            1 => ("read", Value::Nil, or_null(random)),
            _ => ("cas", Value::list([or_null(random), small(random)]), flag(random)),
        },
        starts: || single_values("write"),
    },
    Case {
        model: "map",
        options: &[("deletes", "found")],
        call: |random, _| match random.below(6) {
            0 => ("get", Value::Nil, or_null(random)),
            1 => ("contains", Value::Nil, flag(random)),
            2 => ("setnx", small(random), flag(random)),
            3 => ("delete", Value::Nil, flag(random)),
            4 => ("compare-and-delete", small(random), flag(random)),
            _ => ("cas", Value::list([small(random), small(random)]), flag(random)),
        },
        starts: || single_values("put"),
    },
    Case {
        model: "versioned-kv",
        options: &[("versions", "increasing")],
        call: |random, at| {
            let version = 2 + random.below(3) as i64;
            match random.below(4) {
                0 => ("put", small(random), Value::Int(5 + at)),
                1 => (
                    "put",
                    versioned(small(random), "if-version", version),
                    pick(random, &[false.into(), Value::Int(5 + at)]),
                ),
                2 => ("get", Value::Nil, Value::Nil),
                _ => ("get", Value::Nil, versioned(small(random), "version", version + 3 * random.below(2) as i64)),
            }
        },
        starts: || {
            let put = |value: i64| (1..8).map(move |version| vec![("put", Value::Int(value), Value::Int(version))]);
            (0..4).flat_map(put).chain([Vec::new()]).collect()
        },
    },
    Case {
        model: "set",
        options: &[],
        call: |random, _| match random.below(4) {
            0 => ("read", Value::Nil, Value::list((0..3).filter(|_| random.below(2) == 0).map(Value::Int))),
            function => (["add", "remove", "contains"][function - 1], small(random), flag(random)),
        },
        starts: || {
            (0..8).map(|set| (0..3_i64).filter(|it| set >> it & 1 == 1).map(|it| change("add", it)).collect()).collect()
        },
    },
    Case {
        model: "counter",
        options: &[],
        call: |random, _| match random.below(2) {
            0 => change("add", 1 + random.below(2) as i64),
            _ => ("read", Value::Nil, Value::Int(3 + random.below(4) as i64)),
        },
        starts: || (-8..8_i64).map(|sum| vec![change("add", sum)]).collect(),
    },
    Case {
        model: "mutex",
        options: &[],
        call: |random, _| change(pick(random, &["acquire", "release"]), Value::Nil),
        starts: || vec![Vec::new(), vec![change("acquire", Value::Nil)]],
    },
    Case {
        model: "fifo-queue",
        options: &[],
        call: |random, at| element_call(random, at, "enqueue", "dequeue"),
        starts: Vec::new,
    },
    Case {
        model: "unordered-queue",
        options: &[],
        call: |random, at| element_call(random, at, "enqueue", "dequeue"),
        starts: Vec::new,
    },
    Case { model: "stack", options: &[], call: |random, at| element_call(random, at, "push", "pop"), starts: Vec::new },
    Case {
        model: "list",
        options: &[],
        call: |random, at| match at {
            0 | 2 => change("append", at),
            _ => (
                "read",
                Value::Nil,
                Value::list([8, 9, 0, 2].into_iter().filter(|_| random.below(3) > 0).map(Value::Int)),
            ),
        },
        starts: || {
            [&[][..], &[8_i64], &[9], &[8, 9]].map(|list| list.iter().map(|it| change("append", *it)).collect()).into()
        },
    },
    Case {
        model: "semaphore",
        options: &[],
        call: |random, _| change(pick(random, &["acquire", "release"]), Value::Nil),
        starts: || vec![Vec::new(), vec![change("acquire", Value::Nil)]],
    },
    Case {
        model: "multi-register",
        options: &[],
        call: |random, at| match (random.below(2) as i64, random.below(3)) {
            (key, 0) => transaction("w", key, Value::Int(10 + at)),
            (key, _) => transaction("r", key, pick(random, &[Value::Nil, 1.into(), 2.into(), 30.into()])),
        },
        starts: || {
            let row = |key: i64| {
                [1, 2, 30].map(|value| Some(transaction("w", key, Value::Int(value)))).into_iter().chain([None])
            };
            row(0).flat_map(|one| row(1).map(move |other| one.clone().into_iter().chain(other).collect())).collect()
        },
    },
    Case {
        model: "list-append",
        options: &[],
        call: |random, at| match at {
            0 | 2 => transaction("append", 0, Value::Int(at)),
            _ => transaction(
                "r",
                0,
                Value::list([8, 9, 0, 2].into_iter().filter(|_| random.below(3) > 0).map(Value::Int)),
            ),
        },
        starts: || {
            let append = |value: &i64| transaction("append", 0, Value::Int(*value));
            [&[][..], &[8], &[9], &[8, 9]].map(|list| list.iter().map(append).collect()).into()
        },
    },
];

/// Each order of some of the elements that were removed, although nobody had inserted them.
fn older_elements(recorded: &[Recorded], insert: &'static str) -> Vec<Vec<Call>> {
    let is_inserted = |element: &Value| recorded.iter().any(|it| it.call.0 == insert && it.call.1 == *element);
    let mut starts = vec![Vec::new()];
    for element in [0, 1, 2, 8, 9].map(Value::Int).into_iter().filter(|element| !is_inserted(element)) {
        if recorded.iter().any(|it| it.call.2 == element && it.has_returned) {
            let with = |start: &Vec<Call>, at: usize| {
                [&start[..at], &[change(insert, element.clone())], &start[at..]].concat()
            };
            let longer =
                Vec::from_iter(starts.iter().flat_map(|start| (0..=start.len()).map(move |at| with(start, at))));
            starts.extend(longer);
        }
    }
    starts
}

#[derive(Debug)]
struct Recorded {
    call: Call,
    start: i64,
    end: i64,
    has_returned: bool,
}

fn history(earlier: &[Call], recorded: &[Recorded]) -> History {
    let earlier = (0..).zip(earlier).map(|(at, call)| Recorded {
        call: call.clone(),
        start: 2 * at,
        end: 2 * at + 1,
        has_returned: true,
    });
    let earlier = Vec::from_iter(earlier);

    let mut builder = HistoryBuilder::new();
    for (process, Recorded { call: (function, input, output), start, end, has_returned }) in
        earlier.iter().chain(recorded).enumerate()
    {
        let completion = if *has_returned { Completion::Ok(output.clone()) } else { Completion::Info };
        let (process, key, input) = (&process.to_string(), Value::Nil, input.clone());
        builder
            .operation(Complete { process, function, key, input, call: *start, ret: Some(*end), completion })
            .unwrap();
    }
    builder.finish()
}

#[test]
fn verdicts_agree_with_trying_every_start() {
    for case in CASES {
        let options = Vec::from_iter(case.options.iter().map(|(name, value)| ((*name).to_owned(), Value::str(value))));
        let query = Query { model: Some(case.model), options: &options, ..Query::default() };
        let known = Query { start_is_known: true, ..query.clone() };

        let (mut warm, mut violated) = (0, 0);
        for seed in 0..crate::sized(250, 20_000) {
            let mut random = Random(seed);
            let record = |at: i64| {
                let start = 100 + 3 * at + random.below(4) as i64;
                let (call, end) = ((case.call)(&mut random, at), start + random.below(4) as i64);
                Recorded { call, start, end, has_returned: random.below(10) > 0 }
            };
            let recorded = Vec::from_iter((0..3 + seed as i64 % 3).map(record));

            let mut starts = (case.starts)();
            if starts.is_empty() {
                starts = older_elements(&recorded, if case.model == "stack" { "push" } else { "enqueue" });
            }
            let holds_after =
                |start: &[Call]| check(&history(start, &recorded), &known).unwrap().verdict.id() == "holds";
            let has_start = starts.iter().any(|start| holds_after(start));

            let verdict = check(&history(&[], &recorded).beginning_late(), &query).unwrap().verdict;
            let about = format!("{}, seed {seed}: {recorded:#?}\n{verdict:?}", case.model);
            match &verdict {
                Verdict::Holds(_) => assert!(has_start, "{about}"),
                Verdict::Violated(_) => assert!(!has_start, "{about}"),
                // A counter has no state for an unknown sum, so only a guess acquits it.
                Verdict::Unknown(_) => assert!(has_start && case.model == "counter", "{about}"),
            }
            warm += u32::from(verdict.id() == "holds" && !holds_after(&[]));
            violated += u32::from(verdict.id() == "violated");
        }
        assert!(warm > 5 && violated > 5, "{}: {warm} hold only from another start, {violated} violated", case.model);
    }
}
