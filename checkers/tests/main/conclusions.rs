//! The name of each anomaly is compared with its definition on random violated histories. The definitions here use only the
//! names and values of operations, and legal results come from the enumeration of all orders.

use crate::generate::{self, Random, Shape, Use};
use crate::weak::untimed;
use crate::{oracle, sized};
use causet_checkers::budget::Shrink;
use causet_checkers::history::Recording;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use causet_checkers::models::{
    AppendLog, Bank, Call, CasRegister, Consensus, Counter, Etcd, FifoQueue, Kv, Lease, Model, Mutex, Options,
    Register, Set, Stack, Unsupported, VersionedKv,
};
use causet_checkers::verdict::{Conclusion, Counterexample, Verdict};
use causet_checkers::{CustomModel, Query, check};
use std::collections::{BTreeMap, BTreeSet};

const NIL: Value = Value::Nil;

/// A violated history with its conclusion.
struct Concluded {
    history: History,
    example: Counterexample,
    anomaly: String,
    line: String,
    /// The operations that the conclusion cites.
    from: u32,
    to: Option<u32>,
}

impl Concluded {
    fn of(history: History, query: &Query<'_>) -> Option<Self> {
        let verdict = check(&history, query).unwrap().verdict;
        Self::with_verdict(history, verdict)
    }

    fn with_verdict(history: History, verdict: Verdict) -> Option<Self> {
        let Verdict::Violated(mut examples) = verdict else { return None };
        let example = examples.remove(0);
        let conclusion = example.conclusion.clone().unwrap();
        let line = conclusion.line(&example.partition, |_| None);
        let Conclusion { anomaly, operation: from, other: to, .. } = conclusion;
        Some(Self { history, example, anomaly, line, from, to })
    }

    fn op(&self, index: u32) -> &Operation {
        self.history.operation(index)
    }

    fn function(&self, index: u32) -> &str {
        self.history.function(index as usize)
    }

    fn all(&self, wanted: impl Fn(u32) -> bool) -> Vec<u32> {
        (0..self.history.len() as u32).filter(|&index| wanted(index)).collect()
    }

    fn any(&self, wanted: impl Fn(u32) -> bool) -> bool {
        !self.all(wanted).is_empty()
    }

    fn before(&self, a: u32, b: u32) -> bool {
        oracle::precedes((a as usize, self.op(a)), (b as usize, self.op(b)))
    }

    fn is_ok(&self, index: u32) -> bool {
        self.op(index).status == Status::Ok
    }

    fn written(&self, index: u32) -> Option<&Value> {
        let op = self.op(index);
        match self.function(index) {
            "write" | "put" | "delete" => Some(&op.input),
            "cas" if op.output != Value::Bool(false) => Some(op.input.as_pair().filter(|(old, new)| old != new)?.1),
            _ => None,
        }
    }

    fn seen(&self, index: u32) -> Option<&Value> {
        let op = self.op(index);
        match self.function(index) {
            "read" | "get" if self.is_ok(index) => Some(&op.output),
            "cas" if op.output == Value::Bool(true) => Some(op.input.as_pair()?.0),
            _ => None,
        }
    }

    fn sources(&self, read: u32) -> Vec<u32> {
        self.all(|it| it != read && self.written(it) == self.seen(read) && !self.before(read, it))
    }

    /// Whether `newer` shows that the value of the read was gone for good when the read was called.
    fn is_replaced(&self, read: u32, newer: u32) -> bool {
        let Some(value) = self.seen(read) else { return false };
        let sources = self.sources(read);
        let is_seen_before = |later| self.any(|it| self.seen(it) == Some(value) && self.before(it, later));
        let is_spent = !value.is_nil() && sources.len() == 1 && sources != [newer] && is_seen_before(newer);

        (value.is_nil() || !sources.is_empty() || is_seen_before(read))
            && self.written(newer).into_iter().chain(self.seen(newer)).any(|other| other != value)
            && self.before(newer, read)
            && (is_spent || sources.iter().all(|&source| self.before(source, newer)))
    }
}

/// The same operations, each with the outcome that `outcome` gives it, or left out.
fn rewritten(history: &History, mut outcome: impl FnMut(u32, Completion) -> Option<Completion>) -> History {
    let mut builder = HistoryBuilder::new();
    for (index, op) in history.operations().iter().enumerate() {
        let recorded = if op.status == Status::Ok { Completion::Ok(op.output.clone()) } else { Completion::Info };
        let Some(completion) = outcome(index as u32, recorded) else { continue };
        let (process, function, ret) =
            (history.process(index), history.function(index), (op.ret != OPEN).then_some(op.ret));
        builder
            .operation(Complete {
                process,
                function,
                key: NIL,
                input: op.input.clone(),
                call: op.call,
                ret,
                completion,
            })
            .unwrap();
    }
    builder.finish()
}

/// Random violations of linearizability, among which each of the `anomalies` is frequent.
fn violations<M: Model>(id: &str, model: &M, uses: &[Use], anomalies: &[&str]) -> Vec<Concluded> {
    violations_among(sized(3_000, 60_000), id, model, uses, anomalies)
}

fn violations_among<M: Model>(seeds: u64, id: &str, model: &M, uses: &[Use], anomalies: &[&str]) -> Vec<Concluded> {
    let query = Query { model: Some(id), start_is_known: true, ..Query::default() };
    let mut all = Vec::new();
    for seed in 0..seeds {
        let random = &mut Random(seed);
        let shape = Shape { operations: 8, moments: [6, 40][seed as usize % 2], crash: 8, open: 0, wrong: 25 };
        let history = generate::history(random, model, shape, &|_, _| uses.to_vec());
        let history =
            rewritten(&history, |_, recorded| Some(if random.chance(4) { Completion::Fail } else { recorded }));
        all.extend(Concluded::of(history, &query));
    }

    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for found in &all {
        *counts.entry(&found.anomaly).or_default() += 1;
        assert_true(found, found.to.is_none_or(|to| !found.before(found.from, to)));
        let mut pending = found
            .example
            .because
            .iter()
            .filter(|step| step.text.contains("pending") || step.text.contains("never returned"));
        assert_true(found, pending.all(|step| !found.is_ok(step.to.unwrap())));
    }
    println!("{id}: {counts:?}");
    assert!(anomalies.iter().all(|anomaly| counts.get(anomaly) >= Some(&3)), "{id}: {counts:?}");
    all
}

#[track_caller]
fn assert_true(found: &Concluded, is_true: bool) {
    let history = &found.history;
    let rows =
        history.by_call().map(|index| format!("{index} {} {:?}\n", history.function(index), found.op(index as u32)));
    assert!(is_true, "{}\n{}{:#?}", found.line, rows.collect::<String>(), found.example);
}

fn register_uses() -> Vec<Use> {
    let mut uses = vec![("read", NIL, NIL), ("cas", Value::list([1.into(), 1.into()]), true.into())];
    for value in 1..4 {
        let swap = Value::list([value.into(), (value % 3 + 1).into()]);
        uses.extend([("write", value.into(), NIL), ("read", NIL, value.into()), ("cas", swap, (value != 2).into())]);
    }
    uses
}

/// Whether the operations up to the wrong one have a valid order if each `cas` that was not refused may be a plain write.
fn holds_without_conditions(found: &Concluded) -> bool {
    let failed = found.example.failed_at.unwrap();
    let mut builder = HistoryBuilder::new();
    for (index, op) in (0..).zip(found.history.operations()) {
        let is_shown = found.example.operations.contains(&index);
        let is_write = found.function(index) == "cas" && op.output != Value::Bool(false);
        let has_returned = found.is_ok(index) && !is_write && (is_shown || op.ret < found.op(failed).ret);
        if !is_shown && found.before(failed, index) {
            continue;
        }

        let complete = Complete {
            process: &index.to_string(),
            function: if is_write { "write" } else { found.function(index) },
            key: NIL,
            input: if is_write { op.input.as_pair().unwrap().1.clone() } else { op.input.clone() },
            call: op.call,
            ret: has_returned.then_some(op.ret),
            completion: if has_returned { Completion::Ok(op.output.clone()) } else { Completion::Info },
        };
        builder.operation(complete).unwrap();
    }
    oracle::holds(&builder.finish(), &CasRegister::default())
}

#[test]
fn names_of_registers_meet_their_definitions() {
    let names = ["stale-read", "lost-write", "unwritten-read", "aborted-read", "no-valid-order"];
    for found in violations("cas-register", &CasRegister::default(), &register_uses(), &names) {
        let Concluded { from, to, .. } = found;
        let has_value = |read| found.seen(read).is_some_and(|value| !value.is_nil());
        let is_unwritten = |read| has_value(read) && found.sources(read).is_empty();
        let is_lost = !found.any(|it| has_value(it) && !found.before(it, from))
            && found.any(|it| found.written(it).is_some() && found.is_ok(it) && !found.before(from, it));

        assert_true(
            &found,
            match &*found.anomaly {
                "lost-update" => {
                    let replaced = |write| found.written(write).and(found.seen(write));
                    replaced(from).is_some()
                        && to != Some(from)
                        && (replaced(from) == replaced(to.unwrap()) || found.is_replaced(from, to.unwrap()))
                        || found.function(from) == "cas" && holds_without_conditions(&found)
                }
                "stale-read" if found.example.because.iter().any(|step| step.kind == Conclusion::FORMERLY_UNNAMED) => {
                    let newer = to.unwrap();
                    !is_unwritten(from)
                        && found.before(newer, from)
                        && found.written(newer).or(found.seen(newer)) != found.seen(from)
                }
                "stale-read" => found.is_replaced(from, to.unwrap()) && !is_lost,
                "lost-write" => found.is_replaced(from, to.unwrap()) && is_lost,
                "unwritten-read" => is_unwritten(from),
                "aborted-read" => {
                    is_unwritten(from)
                        && to.is_some_and(|to| {
                            found.op(to).status == Status::Fail && found.written(to) == found.seen(from)
                        })
                }
                _ => !is_unwritten(from) && !found.any(|newer| found.is_replaced(from, newer)),
            },
        );
    }
}

#[test]
fn all_legal_results_are_listed() {
    let mut listed = 0;
    for found in violations("cas-register", &CasRegister::default(), &register_uses(), &[]) {
        let read = found.example.failed_at.unwrap();
        let is_legal = |result: &Value| {
            let history = rewritten(&found.history, |index, recorded| match found.op(index).ret > found.op(read).ret {
                _ if index == read => Some(Completion::Ok(result.clone())),
                _ if found.before(read, index) => None,
                true => found.written(index).map(|_| Completion::Info),
                false => Some(recorded),
            });
            oracle::holds(&history, &CasRegister::default())
        };
        if found.function(read) != "read" || found.from != read || is_legal(&found.op(read).output) {
            continue;
        }

        let legal: Vec<String> =
            [NIL, 1.into(), 2.into(), 3.into()].into_iter().filter(is_legal).map(|it| it.to_string()).collect();
        match legal.split_last() {
            Some((last, others @ [_, ..])) => {
                let list = format!("{} or {last}", others.join(", "));
                assert_true(
                    &found,
                    ["could have returned", "the value was"]
                        .iter()
                        .any(|it| found.line.ends_with(&format!("{it} {list}"))),
                );
                listed += 1;
            }
            _ => assert_true(&found, !found.line.contains("could have")),
        }
    }
    assert!(listed > 50, "{listed}");
}

/// Compares the results that are listed for a function with those of a `domain` that the enumeration of all orders allows.
fn assert_lists<M: Model>(id: &str, model: &M, uses: &[Use], function: &str, domain: &[Value]) {
    assert_lists_among(sized(3_000, 60_000), id, model, uses, function, domain);
}

fn assert_lists_among<M: Model>(seeds: u64, id: &str, model: &M, uses: &[Use], function: &str, domain: &[Value]) {
    let mut listed = 0;
    for found in violations_among(seeds, id, model, uses, &[]) {
        let read = found.example.failed_at.unwrap();
        let is_legal = |result: &&Value| found.allows(model, result);
        if found.function(read) != function || found.from != read || is_legal(&&found.op(read).output) {
            continue;
        }

        let mut legal: Vec<&Value> = domain.iter().filter(is_legal).collect();
        legal.sort();
        let legal = Vec::from_iter(legal.into_iter().map(Value::to_string));
        match (legal.split_last(), found.line.split_once("could have returned ")) {
            (Some((last, others @ [_, ..])), Some((_, list))) => {
                assert_true(&found, list == format!("{} or {last}", others.join(", ")));
                listed += 1;
            }
            (_, list) => assert_true(&found, list.is_none() && legal.len() < 2),
        }
    }
    assert!(listed > 10, "{id}: {listed}");
}

#[test]
fn legal_results_of_removals_are_listed() {
    let domain = [NIL, 1.into(), 2.into()];
    let uses = |put, take| -> Vec<Use> {
        let removals = domain.iter().map(|value| (take, NIL, value.clone()));
        removals.chain((1..3).map(|value| (put, value.into(), NIL))).collect()
    };
    assert_lists("fifo-queue", &FifoQueue, &uses("enqueue", "dequeue"), "dequeue", &domain);
    assert_lists("stack", &Stack, &uses("push", "pop"), "pop", &domain);
}

#[test]
fn legal_sums_sets_and_texts_are_listed() {
    let uses = |changes: &[(&'static str, Value)], read, results: &[Value]| -> Vec<Use> {
        let changes = changes.iter().map(|(function, input)| (*function, input.clone(), NIL));
        changes.chain(results.iter().map(|result| (read, NIL, result.clone()))).collect()
    };

    let sums = Vec::from_iter((0..25).map(Value::Int));
    let additions = [("add", 1.into()), ("add", 3.into())];
    assert_lists("counter", &Counter::default(), &uses(&additions, "read", &sums[..6]), "read", &sums);

    let sets = [&[][..], &[1], &[2], &[1, 2]].map(|set| Value::list(set.iter().copied().map(Value::Int)));
    let changes = [("add", 1.into()), ("add", 2.into()), ("remove", 1.into())];
    assert_lists("set", &Set::default(), &uses(&changes, "read", &sets), "read", &sets);

    let appended = (0..8).flat_map(|count| ["a", "b"].map(|stem| Value::str(&format!("{stem}{}", "a".repeat(count)))));
    let texts = Vec::from_iter([NIL].into_iter().chain(appended));
    let changes = [("append", "a".into()), ("put", "b".into())];
    assert_lists("kv", &Kv::default(), &uses(&changes, "get", &texts[..5]), "get", &texts);
}

#[test]
fn legal_decisions_offsets_and_balances_are_listed() {
    let seeds = sized(500, 20_000);
    let decisions = [NIL, 1.into(), 2.into()];
    let mut uses = Vec::from_iter([NIL, 1.into(), 3.into()].map(|value| ("learn", NIL, value)));
    uses.extend((1..3).map(|value| ("propose", value.into(), value.into())));
    assert_lists_among(seeds, "consensus", &Consensus, &uses, "learn", &decisions);

    let offsets = Vec::from_iter((0..9).map(Value::Int));
    let uses = Vec::from_iter(offsets.iter().map(|offset| ("append", "x".into(), offset.clone())));
    assert_lists_among(seeds, "append-log", &AppendLog { first: 0 }, &uses, "append", &offsets);

    let moved = |sum: i64| [("x", -sum), ("y", sum)].into_iter().filter(|account| account.1 != 0);
    let balances = Vec::from_iter((0..8).map(|sum| Value::map(moved(sum).map(|(name, it)| (name.into(), it.into())))));
    let transfer = Value::map([("from".into(), "x".into()), ("to".into(), "y".into()), ("amount".into(), 1.into())]);
    let mut uses = Vec::from_iter(balances[..4].iter().map(|it| ("read", NIL, it.clone())));
    uses.push(("transfer", transfer, NIL));
    assert_lists_among(seeds, "bank", &Bank::default(), &uses, "read", &balances);
}

/// The results that a conclusion lists.
struct Listed {
    values: BTreeSet<Value>,
    is_complete: bool,
}

impl Concluded {
    /// `None` if there is no list, or if it is abbreviated.
    fn listed(&self) -> Option<Listed> {
        let (_, list) = self.line.split_once("could have returned ").filter(|(_, list)| !list.contains('…'))?;
        let examples = list.strip_prefix("for example ");
        let json = format!("[{}]", examples.unwrap_or(list).replace(" or ", ", "));
        let values: Vec<serde_json::Value> = serde_json::from_str(&json).expect(&self.line);
        Some(Listed { values: values.iter().map(crate::etcd::value).collect(), is_complete: examples.is_none() })
    }

    /// Whether the oracle finds an order up to the response of the failed operation, if that has this result.
    fn allows<M: Model>(&self, model: &M, result: &Value) -> bool {
        let failed = self.example.failed_at.unwrap();
        let has_no_effect = |index: u32| {
            let Operation { input, output, process, .. } = self.op(index);
            let output = self.is_ok(index).then_some(output);
            let call = Call { function: self.function(index), input, output, process: *process };
            model.is_pure(&model.parse(&call).unwrap())
        };

        let history = rewritten(&self.history, |index, recorded| match self.op(index).ret > self.op(failed).ret {
            _ if index == failed => Some(Completion::Ok(result.clone())),
            _ if self.before(failed, index) => None,
            true => (!has_no_effect(index)).then_some(Completion::Info),
            false => Some(recorded),
        });
        oracle::holds(&history, model)
    }
}

/// How many lists of each kind were compared with the oracle.
#[derive(Debug, Default)]
struct ListCounts {
    complete: usize,
    examples: usize,
}

/// Every listed result is legal, and a complete list contains each legal result of the `domain`.
fn assert_only_legal(
    violations: impl Iterator<Item = Concluded>,
    domain: &[Value],
    is_legal: impl Fn(&Concluded, &Value) -> bool,
) -> ListCounts {
    let mut counts = ListCounts::default();
    for found in violations {
        let Some(Listed { values, is_complete }) = found.listed() else { continue };
        assert_true(&found, values.len() > 1 && values.iter().all(|result| is_legal(&found, result)));

        if is_complete {
            assert_true(&found, domain.iter().all(|result| values.contains(result) || !is_legal(&found, result)));
            counts.complete += 1;
        } else {
            counts.examples += 1;
        }
    }
    println!("{counts:?}");
    counts
}

fn random_histories<M: Model>(model: &M, uses: &[Use]) -> impl Iterator<Item = History> {
    (0..sized(2_000, 40_000)).map(move |seed| {
        let shape = Shape { operations: 8, moments: [6, 40][seed as usize % 2], crash: 8, open: 0, wrong: 25 };
        generate::history(&mut Random(seed), model, shape, &|_, _| uses.to_vec())
    })
}

/// Judges the lists in random violations of linearizability. Complete lists are about the values null, 1 and 2.
fn assert_only_linearizable<M: Model>(query: &Query<'_>, model: &M, uses: &[Use]) -> ListCounts {
    let violations = random_histories(model, uses).filter_map(|history| Concluded::of(history, query));
    assert_only_legal(violations, &[NIL, 1.into(), 2.into()], |found, result| found.allows(model, result))
}

#[test]
fn legal_results_of_leases_are_listed() {
    let mut uses = vec![("read", NIL, NIL), ("acquire", NIL, false.into())];
    uses.extend((1..6).map(|token| ("acquire", NIL, token.into())));
    for number in 1..3 {
        let write = Value::list([(number + 2).into(), number.into()]);
        uses.extend([("write", write.clone(), true.into()), ("write", write, false.into())]);
        uses.extend([("read", NIL, number.into()), ("release", number.into(), true.into())]);
    }

    let query = Query { model: Some("lease"), start_is_known: true, ..Query::default() };
    let counts = assert_only_linearizable(&query, &Lease::default(), &uses);
    assert!(counts.complete > 10 && counts.examples > 10, "{counts:?}");
}

#[test]
fn legal_results_of_versioned_keys_are_listed() {
    let (mut plain, mut versioned) = (vec![("get", NIL, NIL), ("delete", NIL, NIL)], vec![("get", NIL, NIL)]);
    for (value, version) in (1..3).flat_map(|value| (1..4).map(move |version| (value, version))) {
        let with_version = |name: &str| Value::map([("value".into(), value.into()), (name.into(), version.into())]);
        let put = ("put", value.into(), version.into());
        plain.extend([put.clone(), ("get", NIL, value.into()), ("put", with_version("if-version"), false.into())]);
        versioned.extend([
            put,
            ("get", NIL, with_version("version")),
            ("put", with_version("if-version"), true.into()),
        ]);
    }

    for scheme in ["counted", "increasing", "opaque"] {
        // Without a table of etags, one is inferred, which the oracle's model would lack.
        let options = [("versions".to_owned(), scheme.into()), ("etags".to_owned(), Value::map([]))];
        let model = VersionedKv::new(&Options(&options)).unwrap();
        let query = Query { model: Some("versioned-kv"), options: &options, start_is_known: true, ..Query::default() };

        assert!(assert_only_linearizable(&query, &model, &plain).complete > 10, "{scheme}");
        assert!(assert_only_linearizable(&query, &model, &versioned).examples > 10, "{scheme}");
    }
}

#[test]
fn legal_results_of_custom_models_are_examples() {
    let (model, query) = (CasRegister::default(), Query { start_is_known: true, ..Query::default() });
    let (custom, uses) = (CustomModel::new(model.clone()), register_uses());
    let violations = random_histories(&model, &uses).filter_map(|history| {
        let verdict = custom.prepare(&history, &query).check("linearizable").unwrap().verdict;
        Concluded::with_verdict(history, verdict)
    });

    let counts = assert_only_legal(violations, &[], |found, result| found.allows(&model, result));
    assert!(counts.complete == 0 && counts.examples > 10, "{counts:?}");
}

/// A register whose operations also carry the time of their call, if it `uses_times`.
#[derive(Clone)]
struct TimedRegister {
    register: Register,
    uses_times: bool,
}

impl Model for TimedRegister {
    type State = <Register as Model>::State;
    type Op = (<Register as Model>::Op, Option<i64>);

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        Ok((self.register.parse(call)?, None))
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Self::Op, Unsupported> {
        let time = history.time_ns(index as usize).filter(|_| self.uses_times).map(|(call, _)| call);
        Ok((self.register.parse_recorded(history, index)?, time))
    }

    fn initial(&self) -> Self::State {
        self.register.initial()
    }

    fn step(&self, state: &Self::State, (op, _): &Self::Op, next: &mut Vec<Self::State>) {
        self.register.step(state, op, next);
    }
}

#[test]
fn legal_results_of_a_model_that_needs_more_than_calls_are_not_listed() {
    let mut builder = HistoryBuilder::new();
    for (process, function, input, output) in
        [("a", "write", 1.into(), NIL), ("b", "write", 2.into(), NIL), ("c", "read", NIL, 3.into())]
    {
        let completion = Completion::Ok(output);
        builder.operation(Complete { process, function, key: NIL, input, call: 0, ret: Some(1), completion }).unwrap();
    }
    let (history, query) = (builder.finish(), Query { start_is_known: true, ..Query::default() });

    for (uses_times, expected) in [(false, Some("for example 1 or 2")), (true, None)] {
        let custom = CustomModel::new(TimedRegister { register: Register::default(), uses_times });
        let verdict = custom.prepare(&history, &query).check("linearizable").unwrap().verdict;
        let line = Concluded::with_verdict(history.clone(), verdict).unwrap().line;
        assert_eq!(line.split_once("could have returned ").map(|(_, list)| list), expected, "{line}");
    }
}

#[test]
fn legal_results_of_etcd_are_examples() {
    let query = Query { model: Some("etcd"), start_is_known: true, ..Query::default() };
    let histories = (0..sized(3_000, 60_000)).map(|seed| crate::etcd::with_corrupt_response(&mut Random(seed)));
    let violations = histories.filter_map(|history| Concluded::of(history, &query));

    let counts = assert_only_legal(violations, &[], |found, result| found.allows(&Etcd, result));
    assert!(counts.complete == 0 && counts.examples > 10, "{counts:?}");
}

#[test]
fn legal_results_of_weak_registers_are_listed() {
    let (model, domain) = (Register::default(), [NIL, 1.into(), 2.into(), 3.into()]);
    let mut uses = Vec::from_iter(domain.iter().map(|value| ("read", NIL, value.clone())));
    uses.extend((1..4).map(|value| ("write", value.into(), NIL)));

    // A read is regular if it is linearizable with the writes alone. One that violates `safe` overlaps no write, and then the
    // two levels agree.
    let is_regular = |found: &Concluded, result: &Value| {
        let history = rewritten(&found.history, |index, recorded| match found.function(index) {
            _ if found.example.failed_at == Some(index) => Some(Completion::Ok(result.clone())),
            function => (function == "write").then_some(recorded),
        });
        oracle::holds(&history, &model)
    };
    for property in ["regular", "safe"] {
        let query = Query { model: Some("register"), property, start_is_known: true, ..Query::default() };
        let violations = random_histories(&model, &uses).filter_map(|history| Concluded::of(history, &query));

        let counts = assert_only_legal(violations, &domain, is_regular);
        assert!(counts.complete > 5 && counts.examples == 0, "{property}: {counts:?}");
    }
}

#[test]
fn legal_results_of_bounded_staleness_are_all_earlier_values() {
    let (model, domain) = (Register::default(), [NIL, 1.into(), 2.into(), 3.into()]);
    let mut uses = Vec::from_iter(domain.iter().map(|value| ("read", NIL, value.clone())));
    uses.extend((1..4).map(|value| ("write", value.into(), NIL)));

    let query =
        Query { model: Some("register"), property: "bounded-staleness", start_is_known: true, ..Query::default() };
    let mut lists = 0;
    for found in random_histories(&model, &uses).filter_map(|history| Concluded::of(history, &query)) {
        let is_written = |value| found.any(|it| found.written(it) == Some(value) && !found.before(found.from, it));
        let legal = BTreeSet::from_iter(domain.iter().filter(|value| value.is_nil() || is_written(value)).cloned());

        let listed = found.listed().filter(|listed| listed.is_complete).map(|listed| listed.values);
        lists += usize::from(listed.is_some());
        assert_true(&found, listed == (legal.len() > 1).then_some(legal));
    }
    assert!(lists > 20, "{lists}");
}

/// Under sequential consistency, each listed result is legal, and none is missing that the earlier changes allow.
fn assert_sequential_lists<M: Model>(id: &str, model: &M, changes: &[Use], function: &'static str, domain: &[Value]) {
    let uses = Vec::from_iter(domain.iter().map(|result| (function, NIL, result.clone())).chain(changes.to_vec()));
    let query = Query { model: Some(id), property: "sequential", start_is_known: true, ..Query::default() };

    // Later removals change the queue, so unlike later reads they keep their results.
    let is_removal = function != "read";

    let mut lists = 0;
    for found in random_histories(model, &uses).filter_map(|history| Concluded::of(history, &query)) {
        let (read, shown) = (found.from, &found.example.operations);
        let allows = |result: Completion, has_later_changes: bool| {
            let history = rewritten(&found.history, |index, recorded| match index {
                _ if index == read => Some(result.clone()),
                _ if is_removal || shown.contains(&index) || found.op(index).ret <= found.op(read).ret => {
                    Some(recorded)
                }
                _ if found.before(read, index) && !has_later_changes => None,
                _ => Some(if found.function(index) == function { Completion::Info } else { recorded }),
            });
            oracle::holds(&untimed(&history), model)
        };
        let overlaps_own = |a| {
            found.any(|b| {
                a < b && found.op(a).process == found.op(b).process && !found.before(a, b) && !found.before(b, a)
            })
        };
        if found.function(read) != function || found.any(overlaps_own) || !allows(Completion::Info, true) {
            continue;
        }

        let listed = found.listed().map_or_else(BTreeSet::new, |listed| listed.values);
        assert_true(&found, listed.iter().all(|result| allows(Completion::Ok(result.clone()), true)));
        lists += usize::from(found.listed().is_some_and(|listed| listed.is_complete));

        if shown.iter().all(|&index| !found.before(read, index)) {
            let was_inserted =
                |result: &Value| found.any(|it| found.op(it).input == *result && !found.before(read, it));
            let possible = domain.iter().filter(|&result| !is_removal || was_inserted(result));
            let legal = Vec::from_iter(possible.filter(|&result| allows(Completion::Ok(result.clone()), false)));
            assert_true(&found, legal.len() < 2 || legal.into_iter().all(|result| listed.contains(result)));
        }
    }
    assert!(lists > 10, "{id}: {lists}");
}

#[test]
fn old_sums_sets_and_elements_are_legal_under_sequential_consistency() {
    let changes =
        |calls: &[(&'static str, i64)]| Vec::from_iter(calls.iter().map(|&(name, it)| (name, it.into(), NIL)));

    let sums = Vec::from_iter((0..6).map(Value::Int));
    assert_sequential_lists("counter", &Counter::default(), &changes(&[("add", 1), ("add", 3)]), "read", &sums);

    let sets = [&[][..], &[1], &[2], &[1, 2]].map(|set| Value::list(set.iter().copied().map(Value::Int)));
    assert_sequential_lists("set", &Set::default(), &changes(&[("add", 1), ("add", 2), ("remove", 1)]), "read", &sets);

    let elements = [NIL, 1.into(), 2.into()];
    assert_sequential_lists(
        "fifo-queue",
        &FifoQueue,
        &changes(&[("enqueue", 1), ("enqueue", 2)]),
        "dequeue",
        &elements,
    );
}

/// The results that are listed for the last of some concurrent operations. Each has the key "a", unless it acts on several.
fn listed_for_last(model: &str, property: &str, uses: impl IntoIterator<Item = Use>) -> String {
    let mut builder = HistoryBuilder::new();
    for (number, (function, input, output)) in uses.into_iter().enumerate() {
        let key = if function == "list" || function.starts_with("multi-") { NIL } else { "a".into() };
        let (process, completion) = (&*number.to_string(), Completion::Ok(output));
        builder.operation(Complete { process, function, key, input, call: 0, ret: Some(1), completion }).unwrap();
    }

    let query = Query { model: Some(model), property, start_is_known: true, ..Query::default() };
    let line = Concluded::of(builder.finish(), &query).unwrap().line;
    line.split_once("could have returned ").expect(&line).1.to_owned()
}

#[test]
fn legal_results_of_lists_and_joined_keys_are_listed() {
    let uses = [("append", 1.into(), NIL), ("append", 2.into(), NIL), ("read", NIL, Value::list([3.into()]))];
    assert_eq!(listed_for_last("list", "linearizable", uses), "[], [1], [1, 2], [2] or [2, 1]");

    let uses = [("put", 1.into(), NIL), ("put", 2.into(), NIL), ("swap", 4.into(), 3.into())];
    assert_eq!(listed_for_last("map", "linearizable", uses), "null, 1 or 2");

    let rows = |a: i64, b: i64| Value::map([("a".into(), a.into()), ("b".into(), b.into())]);
    let keys = Value::list(["a".into(), "b".into()]);
    for (read, expected) in [
        (("get", NIL, 3.into()), "null, 1 or 2"),
        (("list", NIL, Value::list(["a".into()])), r#"[] or ["a", "b"]"#),
        (("list", NIL, rows(1, 2)), r#"{}, {"a": 1, "b": 1} or {"a": 2, "b": 2}"#),
        (("multi-get", keys, rows(1, 2)), r#"{"a": null, "b": null}, {"a": 1, "b": 1} or {"a": 2, "b": 2}"#),
    ] {
        let uses = [("multi-put", rows(1, 1), NIL), ("multi-put", rows(2, 2), NIL), read];
        assert_eq!(listed_for_last("kv", "linearizable", uses), expected);
    }
}

#[test]
fn a_long_list_is_complete_or_says_that_it_is_not() {
    let sums = |property, powers: std::ops::Range<u32>| {
        let additions = powers.map(|power| ("add", Value::Int(1 << power), NIL));
        listed_for_last("counter", property, additions.chain([("read", NIL, Value::Int(-1))]))
    };

    assert_eq!(sums("linearizable", 0..7), "0 to 127");
    assert!(sums("linearizable", 1..8).ends_with("124, 126 or others that are not listed"));
    assert!(sums("linearizable", 0..12).starts_with("for example 0"));
    assert_eq!(sums("counter-bounds", 1..8), "0 to 254");
}

/// Counterexamples that are not marked as excerpts have no valid order by themselves.
fn assert_stand_alone<M: Model>(id: &str, model: &M, uses: &[Use]) {
    let mut confirmed = 0;
    for seed in 0..sized(400, 20_000) {
        let shape = Shape { operations: 8, moments: 30, crash: 8, open: 0, wrong: 25 };
        let history = generate::history(&mut Random(seed), model, shape, &|_, _| uses.to_vec());
        let query = Query { model: Some(id), start_is_known: true, shrink: Shrink::Off, ..Query::default() };
        let Some(found) = Concluded::of(history, &query) else { continue };

        if found.example.because.iter().all(|step| step.kind != "excerpt") {
            let shown = rewritten(&found.history, |index, it| found.example.operations.contains(&index).then_some(it));
            assert_true(&found, !oracle::holds(&shown, model));
            confirmed += 1;
        }
    }
    assert!(confirmed > 20, "{id}: {confirmed}");
}

#[test]
fn invariants_and_unminimized_counterexamples_are_rechecked() {
    assert_stand_alone("cas-register", &CasRegister::default(), &register_uses());

    let reads = (0..3).map(|sum| ("read", NIL, Value::Int(sum)));
    assert_stand_alone("counter", &Counter::default(), &Vec::from_iter(reads.chain([("add", 1.into(), NIL)])));

    let uses = [("add", 1.into(), NIL), ("read", NIL, Value::list([])), ("read", NIL, Value::list([1.into()]))];
    assert_stand_alone("set", &Set::default(), &uses);
}

#[test]
fn a_lost_write_is_named_even_if_only_a_read_shows_it() {
    for found in violations("cas-register", &CasRegister::default(), &register_uses(), &["lost-write"]) {
        let is_named = |it| found.line.contains(&causet_checkers::explain::words(&found.history, it));
        let names_write = found.any(|it| found.written(it).is_some() && found.is_ok(it) && is_named(it));
        assert_true(&found, found.anomaly != "lost-write" || names_write);
    }
}

#[test]
fn an_expired_read_is_not_called_a_delete() {
    let mut builder = HistoryBuilder::new();
    for (function, input, output) in [("put", 1.into(), NIL), ("get", NIL, NIL), ("get", NIL, 1.into())] {
        builder.invoke("ann", function, "a".into(), input, None).unwrap();
        builder.complete("ann", function, Completion::Ok(output), None).unwrap();
    }

    let history = builder.finish().recorded(Recording { is_cache: true, evicts: true, ..Recording::default() });
    let line = Concluded::of(history, &Query::default()).unwrap().line;
    assert_eq!(line, r#"stale read of "a": get returned 1, but get → null had completed earlier"#);
}

#[test]
fn a_missed_append_is_lost_unless_a_later_read_has_it() {
    let mut uses = Vec::from(["a", "b"].map(|text| ("append", text.into(), NIL)));
    uses.extend([NIL, "a".into(), "b".into(), "ab".into(), "ba".into()].map(|text| ("get", NIL, text)));
    uses.push(("append", "b".into(), NIL));

    for found in violations("kv", &Kv::default(), &uses, &["stale-read", "lost-write", "unwritten-read"]) {
        let Concluded { from, to, .. } = found;
        let text = |index| found.op(index).output.as_str().or(found.op(index).input.as_str()).unwrap_or("");
        let is_read_later =
            |part| found.any(|it| found.seen(it).is_some() && !found.before(it, from) && text(it).contains(part));
        assert_true(
            &found,
            match (&*found.anomaly, to) {
                ("lost-write", Some(to)) => found.before(to, from) && !is_read_later(text(to)),
                ("stale-read", Some(to)) => {
                    found.before(to, from)
                        && !text(from).contains(text(to))
                        && (found.function(to) == "get" || is_read_later(text(to)))
                }
                ("unwritten-read" | "aborted-read", _) => !found.any(|it| {
                    found.function(it) == "append" && !found.before(from, it) && text(from).ends_with(text(it))
                }),
                (other, _) => other == "no-valid-order",
            },
        );
    }
}

#[test]
fn names_of_sets_meet_their_definitions() {
    let one = || Value::Int(1);
    let uses = [
        ("add", one(), NIL),
        ("contains", one(), false.into()),
        ("read", NIL, Value::list([one()])),
        ("remove", one(), NIL),
        ("read", NIL, Value::list([])),
        ("contains", one(), true.into()),
    ];
    for found in violations("set", &Set::default(), &uses, &["stale-read", "lost-write", "unwritten-read"]) {
        let read = found.from;
        let shows = |it| found.op(it).output == true.into() || found.op(it).output == Value::list([one()]);
        let has = |it| shows(it) || found.function(it) == "add";
        let sources =
            found.all(|it| found.function(it) == if has(read) { "add" } else { "remove" } && !found.before(read, it));
        let is_contradicted = found.any(|it| {
            let is_spent = sources.len() == 1 && found.any(|seen| has(read) && has(seen) && found.before(seen, it));
            has(it) != has(read)
                && found.before(it, read)
                && (is_spent || sources.iter().all(|&source| found.before(source, it)))
        });

        assert_true(
            &found,
            match &*found.anomaly {
                "stale-read" => is_contradicted,
                "lost-write" => is_contradicted && !has(read) && !found.any(|it| shows(it) && found.before(read, it)),
                "unwritten-read" | "aborted-read" => has(read) && sources.is_empty(),
                other => other == "no-valid-order",
            },
        );
    }
}

#[test]
fn names_of_queues_and_stacks_meet_their_definitions() {
    let uses = |put, take| -> Vec<Use> {
        (1..3)
            .flat_map(|value| [(put, value.into(), NIL), (take, NIL, value.into())])
            .chain([(take, NIL, NIL)])
            .collect()
    };
    let names = ["duplicate-delivery", "lost-write", "unwritten-read", "aborted-read", "no-valid-order"];
    let mut all = violations("fifo-queue", &FifoQueue, &uses("enqueue", "dequeue"), &names);
    all.extend(violations("stack", &Stack, &uses("push", "pop"), &names));

    for found in all {
        let Concluded { from, to, .. } = found;
        let value = &found.op(from).output;
        let insertions = found.all(|it| found.op(it).input == *value);
        let is_unwritten = insertions.iter().all(|&it| found.before(from, it));
        assert_true(
            &found,
            match &*found.anomaly {
                "duplicate-delivery" => found.all(|it| found.op(it).output == *value).len() > insertions.len().max(1),
                "unwritten-read" => is_unwritten,
                "aborted-read" => is_unwritten && found.history.failures().iter().any(|op| op.input == *value),
                "lost-write" => {
                    let may_remove = |it| !found.is_ok(it) && found.op(it).input.is_nil() && !found.before(from, it);
                    value.is_nil()
                        && found.before(to.unwrap(), from)
                        && !found.any(|it| may_remove(it) || found.op(it).output == found.op(to.unwrap()).input)
                }
                other => other == "no-valid-order",
            },
        );
    }
}

#[test]
fn two_holders_held_the_lock_at_one_time() {
    let uses = [("acquire", NIL, NIL), ("release", NIL, NIL)];
    for id in ["mutex", "owner-mutex", "reentrant-mutex"] {
        for found in violations(id, &Mutex::default(), &uses, &["two-lock-holders", "no-valid-order"]) {
            let Some(other) = found.to.filter(|_| found.anomaly == "two-lock-holders") else { continue };
            let holds = |acquisition| {
                let is_own = |it, function| {
                    found.function(it) == function && found.op(it).process == found.op(acquisition).process
                };
                found.all(|it| is_own(it, "acquire") && found.op(it).ret <= found.op(found.from).ret).len()
                    > found.all(|it| is_own(it, "release") && !found.before(found.from, it)).len()
            };
            assert_true(
                &found,
                holds(found.from) && holds(other) && found.op(other).process != found.op(found.from).process,
            );
        }
    }
}

/// Operations of one client on the key "a", 3 ms apart.
fn serial(operations: &[(&str, i64)]) -> History {
    let mut builder = HistoryBuilder::new();
    for (&(function, value), call) in operations.iter().zip((0..).step_by(4_000_000)) {
        let (input, output) = if function == "put" { (value.into(), NIL) } else { (NIL, value.into()) };
        let (ret, completion) = (Some(call + 1_000_000), Completion::Ok(output));
        builder
            .operation(Complete { process: "ann", function, key: "a".into(), input, call, ret, completion })
            .unwrap();
    }
    builder.finish()
}

#[test]
fn a_value_from_before_the_recording_can_be_stale() {
    let operations = [("get", 1), ("put", 2), ("get", 1), ("put", 1)];
    for history in [serial(&operations[..3]), serial(&operations)] {
        for history in [history.clone().beginning_late(), history] {
            let found = Concluded::of(history, &Query::default()).unwrap();
            assert_eq!(found.line, r#"stale read of "a": get returned 1, but put 2 had completed 3 ms earlier"#);
        }
    }
}

#[test]
fn weaker_levels_name_a_stale_read_too() {
    for property in ["sequential", "causal", "read-your-writes", "regular"] {
        let found =
            Concluded::of(serial(&[("put", 1), ("put", 2), ("get", 1)]), &Query { property, ..Query::default() });
        assert_eq!(found.unwrap().anomaly, "stale-read", "{property}");
    }
}
