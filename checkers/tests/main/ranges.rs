//! Listings, deletions of ranges, operations on several keys and lists that are read whole, against the enumeration of all
//! orders. The oracle executes them on a plain map or list of its own.

use crate::generate::Random;
use crate::oracle;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::{Call, Model, Unsupported};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check};
use std::collections::BTreeMap;

const KEYS: [&str; 4] = ["a/1", "a/2", "b/1", "b/2"];

/// By key: the value and its version. The list is under the key "".
type State = BTreeMap<String, (Value, i64)>;

/// Operations on one key have it in their input, as `[key, input]`.
struct Reference {
    has_versions: bool,
}

impl Reference {
    fn run(&self, state: &mut State, function: &str, input: &Value) -> Value {
        let items = input.as_list().unwrap_or_default();
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let field = |name: &str| match input {
            Value::Map(pairs) => pairs.iter().find(|pair| pair.0.as_str() == Some(name)).map(|pair| pair.1.clone()),
            _ => None,
        };
        let is_selected = |key: &String| {
            field("prefix").is_none_or(|prefix| key.starts_with(&text(&prefix)))
                && field("from").is_none_or(|from| *key >= text(&from))
                && field("after").is_none_or(|after| *key > text(&after))
                && field("to").is_none_or(|to| *key < text(&to))
        };
        let shown = |(value, version): &(Value, i64)| match self.has_versions {
            true => Value::map([("value".into(), value.clone()), ("version".into(), Value::Int(*version))]),
            false => value.clone(),
        };
        let put = |state: &mut State, pair: &[Value]| {
            let version = state.get(&text(&pair[0])).map_or(1, |old| old.1 + 1);
            state.insert(text(&pair[0]), (pair[1].clone(), version));
        };
        let before = state.len();
        match function {
            "get" => return state.get(&text(&items[0])).map(shown).unwrap_or_default(),
            "multi-get" => {
                return Value::list(items.iter().map(|key| state.get(&text(key)).map(shown).unwrap_or_default()));
            }
            "list" => {
                let mut found: Vec<_> = state.iter().filter(|(key, _)| is_selected(key)).collect();
                if field("reverse").is_some() {
                    found.reverse();
                }
                found.truncate(field("limit").map_or(usize::MAX, |limit| limit.as_int().unwrap() as usize));
                let entry = |(key, stored): (&String, _)| match field("prefix") {
                    Some(_) => Value::str(key),
                    None => Value::list([Value::str(key), shown(stored)]),
                };
                return Value::list(found.into_iter().map(entry));
            }
            "put" => put(state, items),
            "multi-put" => items.iter().for_each(|pair| put(state, pair.as_list().unwrap())),
            "delete" => drop(state.remove(&text(&items[0]))),
            "delete-range" => state.retain(|key, _| !is_selected(key)),
            "multi-delete" => state.retain(|key, _| !items.contains(&Value::str(key))),
            "read" => return state.get("").map_or(Value::list([]), |list| list.0.clone()),
            _ => {
                let old = state.remove("").unwrap_or_default().0;
                state.insert(
                    String::new(),
                    (Value::list(old.as_list().into_iter().flatten().chain([input]).cloned()), 0),
                );
            }
        }
        let is_counted = function == "multi-delete" || function == "delete-range" && field("prefix").is_none();
        if is_counted { Value::Int((before - state.len()) as i64) } else { Value::Nil }
    }
}

impl Model for Reference {
    type State = State;
    type Op = (String, Value, Option<Value>);

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        Ok((call.function.to_owned(), call.input.clone(), call.output.cloned()))
    }

    fn initial(&self) -> State {
        State::new()
    }

    fn step(&self, state: &State, (function, input, output): &Self::Op, next: &mut Vec<State>) {
        let mut after = state.clone();
        let result = self.run(&mut after, function, input);
        next.extend(output.as_ref().is_none_or(|output| *output == result).then_some(after));
    }
}

fn on_keys(random: &mut Random, deletes: bool) -> (&'static str, Value) {
    let [key, other] = [(); 2].map(|()| Value::str(KEYS[random.below(KEYS.len())]));
    let mut pair = |key: &Value| Value::list([key.clone(), Value::Int(1 + random.below(3) as i64)]);
    let (first, second) = (pair(&key), pair(&other));
    let mut selectors: Vec<(Value, Value)> = match random.below(5) {
        0 => vec![("prefix".into(), ["a/", "b/", ""][random.below(3)].into())],
        1 => vec![("from".into(), key.clone().min(other.clone())), ("to".into(), key.clone().max(other.clone()))],
        2 => vec![("after".into(), key.clone())],
        _ => Vec::new(),
    };
    match random.below(if deletes { 14 } else { 11 }) {
        0..4 => ("put", first),
        4..6 => ("get", Value::list([key, Value::Nil])),
        6..9 => {
            selectors.extend(random.chance(30).then(|| ("limit".into(), Value::Int(1 + random.below(2) as i64))));
            selectors.extend(random.chance(20).then(|| ("reverse".into(), true.into())));
            ("list", Value::map(selectors))
        }
        9 => ("multi-get", Value::list([key, other])),
        10 => ("multi-put", Value::list([first].into_iter().chain((key != other).then_some(second)))),
        11 => ("delete", Value::list([key, Value::Nil])),
        12 => ("delete-range", Value::map(selectors)),
        _ => ("multi-delete", Value::list([key, other])),
    }
}

/// The same history for the oracle and for the checkers. Operations take effect in their order, but some return what they
/// would have at another time.
fn histories(
    random: &mut Random,
    reference: &Reference,
    choose: &dyn Fn(&mut Random) -> (&'static str, Value),
) -> [History; 2] {
    let (mut builders, mut states) = ([HistoryBuilder::new(), HistoryBuilder::new()], vec![State::new()]);
    let (mut free, spread) = ([0; 4], 1 + random.below(5));
    for now in 0..2 + random.below(8) as i64 {
        let (function, input) = choose(random);
        let mut state = states[states.len() - 1].clone();
        let mut output = reference.run(&mut state, function, &input);
        if random.chance(35) {
            let mut mixed = states[random.below(states.len())].clone();
            mixed.extend(state.clone().into_iter().filter(|_| random.chance(30)));
            output = reference.run(&mut mixed, function, &input);
        }
        let is_lost = random.chance(15);
        if !is_lost || random.chance(60) {
            states.push(state);
        }
        let process = random.below(free.len());
        let call = (now - random.below(spread) as i64).max(free[process]);
        free[process] = call.max(now + random.below(spread) as i64);
        let (completion, ret) =
            if is_lost { (Completion::Info, None) } else { (Completion::Ok(output), Some(free[process])) };
        let apart = input.as_pair().filter(|_| matches!(function, "get" | "put" | "delete"));
        let apart = apart.map_or((Value::Nil, input.clone()), |(key, input)| (key.clone(), input.clone()));
        for (builder, (key, input)) in builders.iter_mut().zip([(Value::Nil, input), apart]) {
            let (process, completion) = (["p", "q", "r", "s"][process], completion.clone());
            builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
        }
    }
    builders.map(HistoryBuilder::finish)
}

fn agrees(model: &str, choose: &dyn Fn(&mut Random) -> (&'static str, Value)) {
    let reference = Reference { has_versions: model == "versioned-kv" };
    let options = Vec::from_iter(reference.has_versions.then(|| ("versions".to_owned(), "counted".into())));
    let query = Query { model: Some(model), options: &options, start_is_known: true, ..Query::default() };
    let (seeds, mut violated) = (crate::agree::cases() as u64 * 3 / 100, 0);
    for seed in 0..seeds {
        let [plain, history] = histories(&mut Random(seed), &reference, choose);
        let verdict = check(&history, &query).unwrap().verdict;
        let expected = if oracle::holds(&plain, &reference) { "holds" } else { "violated" };
        assert_eq!(verdict.id(), expected, "seed {seed}: {verdict:?}\n{:?}", plain.operations());
        let Verdict::Violated(examples) = verdict else { continue };
        violated += 1;
        for example in examples.iter().filter(|it| it.because.first().is_some_and(|step| step.kind == "core")) {
            let is_shown = |index: usize| example.operations.contains(&(index as u32));
            assert!(!oracle::holds_for(&plain, &reference, &is_shown), "seed {seed}: {example:?}");
        }
    }
    assert!((seeds / 25..seeds * 9 / 10).contains(&violated), "{violated} of {seeds} are violated");
}

#[test]
fn operations_on_several_keys_agree_with_the_enumeration() {
    agrees("kv", &|random| on_keys(random, true));
    agrees("map", &|random| on_keys(random, true));
}

#[test]
fn listings_with_versions_agree_with_the_enumeration() {
    // Stores differ in how versions go on after a delete.
    agrees("versioned-kv", &|random| on_keys(random, false));
}

#[test]
fn lists_agree_with_the_enumeration() {
    for values in [3, 1000] {
        agrees("list", &|random| match random.chance(55) {
            true => ("append", Value::Int(random.below(values) as i64)),
            false => ("read", Value::Nil),
        });
    }
}

/// Operations one after the other, each as `function key input output`.
fn in_sequence(operations: &[[&str; 4]]) -> History {
    let line = |(at, [f, key, input, output]): (usize, &[&str; 4])| {
        let times = format!(r#""call":{},"return":{},"status":"ok""#, 2 * at, 2 * at + 1);
        format!(r#"{{"process":"p{at}","f":"{f}","key":{key},"input":{input},"output":{output},{times}}}"#)
    };
    crate::registry::read(&operations.iter().enumerate().map(line).collect::<Vec<_>>().join("\n"))
}

#[test]
fn a_missed_key_is_named_and_other_keys_are_checked_apart() {
    let put = |key| ["put", key, "1", "null"];
    let history =
        in_sequence(&[put(r#""p/1""#), put(r#""p/2""#), put(r#""q""#), ["list", r#""p/""#, "null", r#"["p/1"]"#]]);
    let outcome = check(&history, &Query::default()).unwrap();
    assert_eq!((outcome.partitions, &outcome.violated[..]), (2, &["p/1 … p/2".into()][..]));
    let Verdict::Violated(examples) = outcome.verdict else { panic!("{outcome:?}") };
    assert_eq!((&examples[0].operations[..], examples[0].minimal), (&[1, 3][..], true));
    assert!(examples[0].because.iter().any(|step| step.text.ends_with(r#"but "p/2" was present"#)), "{examples:?}");
}

#[test]
fn a_form_that_stores_understand_differently_has_no_verdict() {
    let [a, ab, b] = [r#""a""#, r#""ab""#, r#""b""#].map(|key| ["put", key, "1", "null"]);
    let gone = ["get", r#""ab""#, "null", "null"];
    let unlimited = |output| ["list", "null", r#"{"max_keys":0}"#, output];
    for (last, expected) in [
        (vec![["delete-range", r#""a""#, "null", "null"], gone], "unknown"),
        (vec![["delete-range", "null", r#""a""#, "null"], gone], "unknown"),
        (vec![["delete-range", "null", r#"{"prefix":"a"}"#, "null"], gone], "holds"),
        (vec![["list", r#""a""#, r#"{"to":""}"#, r#"["a"]"#]], "unknown"),
        (vec![["list", "null", r#"["a",2]"#, r#"["a","ab"]"#]], "unknown"),
        (vec![["list", "null", r#"["a","b"]"#, r#"["a","ab","b"]"#]], "unknown"),
        (vec![["list", "null", r#"{"from":"a","to":"b"}"#, r#"["a","ab","b"]"#]], "violated"),
        (vec![["list", "null", r#"["a","b"]"#, r#"["a"]"#]], "violated"),
        (vec![["multi-get", "null", r#"["a","b"]"#, r#"[["a",1],["b",1]]"#]], "unknown"),
        (vec![["multi-get", "null", r#"["a"]"#, r#"[{"key":"a","value":1}]"#]], "unknown"),
        (vec![["multi-get", "null", r#"["a","b"]"#, "[1,2]"]], "violated"),
        (vec![unlimited("[]")], "unknown"),
        (vec![["list", "null", r#"["a","b",0]"#, "[]"]], "unknown"),
        (vec![unlimited(r#"["a","ab","b"]"#)], "holds"),
        (vec![unlimited(r#"["a","ab","b"]"#), unlimited("[]")], "violated"),
    ] {
        let history = in_sequence(&[&[a, ab, b][..], &last].concat());
        assert_eq!(check(&history, &Query::default()).unwrap().verdict.id(), expected, "{last:?}");
    }
}

#[test]
fn a_number_is_the_same_key_as_its_name_in_a_map() {
    let listed = [["multi-put", "null", r#"{"1":"a"}"#, "null"], ["list", "null", "null", "[1]"]];
    let selected = [
        ["init", "null", r#"{"1":10}"#, "null"],
        ["txn", "null", r#"[["rp",true,null]]"#, r#"[["rp",true,[[1,10]]]]"#],
    ];
    for operations in [listed, selected] {
        assert_eq!(check(&in_sequence(&operations), &Query::default()).unwrap().verdict.id(), "holds");
    }
}

#[test]
fn a_key_from_before_the_recording_needs_the_option_contents() {
    let history = in_sequence(&[["put", r#""a""#, "1", "null"], ["list", "null", "null", r#"{"a":1,"old":7}"#]]);
    let Verdict::Unknown(cause) = check(&history, &Query::default()).unwrap().verdict else { panic!() };
    assert!(cause.detail.contains(r#"`contents={"old": 7}`"#), "{cause}");
    for (value, expected) in [(7, "holds"), (8, "violated")] {
        let options = [("contents".to_owned(), Value::map([("old".into(), Value::Int(value))]))];
        assert_eq!(check(&history, &Query { options: &options, ..Query::default() }).unwrap().verdict.id(), expected);
    }
}
