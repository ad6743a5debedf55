//! What a reader of a counterexample can rely on, on random histories and by the enumeration of all orders.

use crate::agree::{NIL, SHAPES, answers, calls, int, or_nil, pair, values};
use crate::generate::{self, Random, Shape, Use};
use crate::{oracle, sized};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use causet_checkers::models::{Call, CasRegister, Counter, FifoQueue, Model, Register, Stack, Unsupported};
use causet_checkers::verdict::{Conclusion, Counterexample, Verdict};
use causet_checkers::{Query, prepare};

/// A queue that delivers in any order.
struct Bag;

impl Model for Bag {
    type State = Vec<Value>;
    /// The input, and the output if it is known.
    type Op = (Value, Option<Value>);

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        Ok((call.input.clone(), call.output.cloned()))
    }

    fn initial(&self) -> Self::State {
        Vec::new()
    }

    fn step(&self, bag: &Self::State, (input, output): &Self::Op, next: &mut Vec<Self::State>) {
        let fits = |value: &Value| output.as_ref().is_none_or(|output| output == value);
        if input.is_nil() {
            next.extend((0..bag.len()).filter(|&at| fits(&bag[at])).map(|at| [&bag[..at], &bag[at + 1..]].concat()));
            next.extend((bag.is_empty() && fits(&NIL)).then(Vec::new));
        } else {
            next.push(bag.iter().chain([input]).cloned().collect());
        }
    }
}

fn counterexample(history: &History, query: &Query<'_>) -> Option<Counterexample> {
    match prepare(history, query).unwrap().check(query.property).unwrap().verdict {
        Verdict::Violated(mut examples) => examples.pop(),
        _ => None,
    }
}

/// The operations that `edit` returns.
fn edited(history: &History, mut edit: impl FnMut(u32, Operation) -> Option<Operation>) -> History {
    let mut builder = HistoryBuilder::new();
    for (index, operation) in history.operations().iter().enumerate() {
        let Some(Operation { key, input, output, call, ret, status, .. }) = edit(index as u32, operation.clone())
        else {
            continue;
        };
        let completion = if status == Status::Ok { Completion::Ok(output) } else { Completion::Info };
        let (process, function) = (history.process(index), history.function(index));
        builder
            .operation(Complete { process, function, key, input, call, ret: (ret != OPEN).then_some(ret), completion })
            .unwrap();
    }
    builder.finish()
}

/// Whether the history up to the response of `read` is linearizable with another result.
fn is_legal<M: Model>(history: &History, model: &M, read: u32, result: &Value) -> bool {
    let own = history.operation(read);
    let variant = edited(history, |index, operation| {
        let found_nothing =
            operation.input.is_nil() && operation.output.is_nil() || operation.output == Value::Bool(false);
        if index == read {
            Some(Operation { output: result.clone(), ..operation })
        } else if oracle::precedes((read as usize, own), (index as usize, &operation)) {
            None
        } else if operation.status != Status::Ok || operation.ret <= own.ret {
            Some(operation)
        } else {
            (!found_nothing).then_some(Operation { status: Status::Info, ..operation })
        }
    });
    oracle::holds(&variant, model)
}

fn assert_proofs<M: Model>(id: &str, model: &M, uses: &[Use], properties: &[&str]) {
    let (mut proofs, mut excerpts, mut lists) = (0, 0, 0);
    for seed in 0..sized(1_500, 40_000) {
        let random = &mut Random(seed);
        let shape = Shape { wrong: 30, open: 0, ..SHAPES[random.below(SHAPES.len())] };
        let history = generate::history(random, model, shape, &|_, _| uses.to_vec());
        let property = if random.chance(50) { "linearizable" } else { properties[random.below(properties.len())] };
        let query = Query { model: Some(id), property, start_is_known: random.chance(50), ..Query::default() };
        let Some(example) = counterexample(&history, &query) else { continue };
        let case = || format!("{id}, {property}, seed {seed}: {example:#?}\n{:?}", history.operations());
        let steps = |kind| example.because.iter().filter(move |step| step.kind == kind);

        let mut mentioned = example.because.iter().flat_map(|step| step.to.into_iter().chain([step.from]));
        assert!(mentioned.all(|index| example.operations.contains(&index)), "{}", case());

        if steps("excerpt").next().is_some() {
            excerpts += 1;
        } else {
            let is_core =
                |index| example.operations.contains(&index) && steps("context").all(|step| step.from != index);
            let core = edited(&history, |index, operation| is_core(index).then_some(operation));
            assert!(counterexample(&core, &query).is_some() && !oracle::holds(&core, model), "{}", case());
            proofs += 1;
        }

        let conclusion = example.conclusion.as_ref().unwrap();
        let mut cited = conclusion.clauses.iter().filter_map(|clause| clause.operation).chain(conclusion.other);
        assert!(cited.all(|index| example.operations.contains(&index)), "{}", case());

        for list in conclusion.legal.iter().filter(|_| property == "linearizable" && query.start_is_known) {
            for result in list.trim_start_matches("for example ").replace(" or ", ", ").split(", ") {
                let result = if result == "null" { NIL } else { int(result.parse().unwrap()) };
                assert!(is_legal(&history, model, conclusion.operation, &result), "{result} in {}", case());
            }
            lists += 1;
        }
    }
    assert!(
        proofs > 100 && proofs > 4 * excerpts && lists > 5,
        "{id}: {proofs} proofs, {excerpts} excerpts, {lists} lists"
    );
}

#[test]
fn counterexamples_are_proofs() {
    let uses = |read, write| Vec::from_iter(answers(read, or_nil(values(3))).chain(calls(write, values(3))));
    let swaps =
        [(pair(0, 1), true), (pair(1, 2), true), (pair(1, 0), false)].map(|(pair, ok)| ("cas", pair, ok.into()));
    let sums = Vec::from_iter(answers("read", values(9)).chain(calls("add", [int(1), int(2)])));

    assert_proofs(
        "register",
        &Register::default(),
        &uses("read", "write"),
        &["sequential", "causal", "regular", "monotonic-reads"],
    );
    assert_proofs(
        "cas-register",
        &CasRegister::default(),
        &[uses("read", "write"), swaps.to_vec()].concat(),
        &["sequential"],
    );
    assert_proofs("fifo-queue", &FifoQueue, &uses("dequeue", "enqueue"), &["sequential"]);
    assert_proofs("unordered-queue", &Bag, &uses("dequeue", "enqueue"), &["sequential"]);
    assert_proofs("stack", &Stack, &uses("pop", "push"), &["sequential"]);
    assert_proofs("counter", &Counter::default(), &sums, &["counter-bounds"]);
}

#[test]
fn a_read_from_the_past_has_a_name_however_reads_overlap() {
    let query = Query { model: Some("register"), start_is_known: true, ..Query::default() };
    let mut entangled = 0;
    for seed in 0..sized(8_000, 200_000) {
        let random = &mut Random(seed);
        let mut moments = Vec::from_iter((0..7).map(|_| random.below(20) as i64));
        moments.sort_unstable();

        // A replica may lag by one write, once two have been made.
        let mut builder = HistoryBuilder::new();
        let mut latest = 0;
        for (process, moment) in moments.into_iter().enumerate() {
            let is_write = latest < 2 || random.chance(10);
            latest += i64::from(is_write);
            let (function, input, output) = if is_write {
                ("write", int(latest), NIL)
            } else {
                ("read", NIL, int(latest - random.below(2) as i64))
            };
            let call = moment - random.below(3) as i64;
            let ret = Some(moment + random.below(if is_write { 30 } else { 8 }) as i64);
            let completion = Completion::Ok(output);
            builder
                .operation(Complete { process: &process.to_string(), function, key: NIL, input, call, ret, completion })
                .unwrap();
        }

        let history = builder.finish();
        let Some(example) = counterexample(&history, &query) else { continue };
        assert_eq!(
            example.conclusion.clone().unwrap().anomaly,
            "stale-read",
            "{example:#?}\n{:?}",
            history.operations()
        );
        entangled += example.because.iter().filter(|step| step.kind == Conclusion::FORMERLY_UNNAMED).count();
    }
    assert!(entangled > 10, "{entangled}");
}

/// Operations of one client, one after the other.
fn serial(operations: &[(&str, Value, Value)]) -> History {
    let mut builder = HistoryBuilder::new();
    for ((function, input, output), call) in operations.iter().cloned().zip((0..).step_by(2)) {
        let (key, ret, completion) = ("k".into(), Some(call + 1), Completion::Ok(output));
        builder.operation(Complete { process: "ann", function, key, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

#[test]
fn the_contradicted_write_is_shown_as_context() {
    let changes = [(("put", int(2)), int(2)), (("delete", NIL), NIL)];
    for ((function, input), newer) in changes {
        // The valid reads make the history too long for an explanation by search.
        for padding in [0, 3_000] {
            let mut operations = vec![("put", int(1), NIL), (function, input.clone(), NIL)];
            operations.extend(std::iter::repeat_n(("get", NIL, newer.clone()), padding + 1));
            operations.push(("get", NIL, int(1)));

            let example = counterexample(&serial(&operations), &Query::default()).unwrap();
            assert!(example.operations.contains(&1) && example.operations.len() <= 4, "{example:#?}");
            let is_context = example.because.iter().any(|step| step.kind == "context" && step.from == 1);
            assert_eq!(is_context, example.operations.len() == 4, "{example:#?}");
        }
    }
}

#[test]
fn a_replay_begins_as_the_verdict_does() {
    for (read, write, start) in [("read", "write", int(5)), ("get", "put", int(5)), ("get", "put", "".into())] {
        let operations = [(read, NIL, start.clone()), (write, int(1), NIL), (write, int(2), NIL), (read, NIL, int(1))];
        let (history, query) = (serial(&operations), Query::default());
        let prepared = prepare(&history, &query).unwrap();
        let Verdict::Violated(examples) = prepared.check("linearizable").unwrap().verdict else { panic!("{start}") };
        assert_eq!(examples[0].failed_at, Some(3));

        let replay = prepared.replay(&examples[0].partition, &mut query.budget.meter()).unwrap();
        assert_eq!((replay.initial, replay.stuck, replay.steps.len()), (start.to_string(), Some(3), 3));
    }
}
