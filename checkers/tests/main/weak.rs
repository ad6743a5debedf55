//! The consistency models of reads and writes agree with judges that enumerate orders, and stronger ones imply weaker
//! ones.
//!
//! The judges follow the definitions of A. Bouajjani et al., "On Verifying Causal Consistency" (POPL 2017).

use crate::agree::{NIL, SHAPES, Use, answers, calls, cases, int, or_nil, puts_and_takes, values};
use crate::generate::{self, Random};
use crate::{oracle, sized};
use causet_checkers::explain::{self, AnomalyName, Style};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use causet_checkers::models::{CasRegister, Counter, FifoQueue, Kv, Model};
use causet_checkers::properties::{Standing, implies};
use causet_checkers::verdict::{Cause, CauseKind, Verdict};
use causet_checkers::{Query, prepare};
use std::collections::BTreeSet;

/// A read or write.
#[derive(Clone, Debug)]
pub struct Act {
    pub process: u32,
    pub key: Value,
    pub is_write: bool,
    pub value: Value,
    pub returned: bool,
    must: bool,
}

/// By session, in order.
pub fn acts(history: &History) -> Vec<Act> {
    let mut order: Vec<usize> = (0..history.len()).collect();
    order.sort_by_key(|&i| (history.operations()[i].process, history.operations()[i].call, i));
    let act = |i: usize| {
        let op = &history.operations()[i];
        let (is_write, must) = (history.function(i) == "put", op.status == Status::Ok);
        let value = if is_write { op.input.clone() } else { op.output.clone() };
        let returned = must && op.ret != OPEN;
        (is_write || must).then(|| Act { process: op.process, key: op.key.clone(), is_write, value, returned, must })
    };
    order.into_iter().filter_map(act).collect()
}

/// Which acts come before which.
type Relation = Vec<Vec<bool>>;

fn session_order(acts: &[Act]) -> Relation {
    let before = |a: usize, b: usize| a < b && acts[a].process == acts[b].process && acts[a].returned;
    (0..acts.len()).map(|a| (0..acts.len()).map(|b| before(a, b)).collect()).collect()
}

/// Adds what follows by transitivity; fails if the relation has a cycle.
fn close(order: &mut [Vec<bool>]) -> bool {
    (0..order.len()).for_each(|via| {
        let next = order[via].clone();
        for row in order.iter_mut().filter(|row| row[via]) {
            row.iter_mut().zip(&next).for_each(|(to, next)| *to |= next);
        }
    });
    (0..order.len()).all(|a| !order[a][a])
}

/// Whether some order of these acts follows the relation, in which the reads of `shown` return the latest value.
fn fits(acts: &[Act], order: &Relation, which: &[usize], shown: &dyn Fn(usize) -> bool, done: &mut Vec<usize>) -> bool {
    if which.iter().all(|&a| done.contains(&a) || !acts[a].must && acts[a].is_write) {
        return true;
    }
    which.iter().any(|&a| {
        let waits = which.iter().any(|&b| order[b][a] && !done.contains(&b));
        if done.contains(&a) || waits {
            return false;
        }
        let latest = done.iter().rev().find(|&&b| acts[b].is_write && acts[b].key == acts[a].key);
        if shown(a) && !acts[a].is_write && latest.map_or(&NIL, |&b| &acts[b].value) != &acts[a].value {
            return false;
        }
        done.push(a);
        let found = fits(acts, order, which, shown, done);
        done.pop();
        found
    })
}

/// Every way in which reads can be matched with writes, as the resulting causal orders.
fn causal_orders(acts: &[Act], at: usize, order: &Relation, found: &mut Vec<Relation>) {
    let Some(act) = acts.get(at) else {
        let mut order = order.clone();
        if close(&mut order) {
            found.push(order);
        }
        return;
    };
    if act.is_write {
        return causal_orders(acts, at + 1, order, found);
    }
    if act.value.is_nil() {
        causal_orders(acts, at + 1, order, found);
    }
    for write in (0..acts.len()).filter(|&b| acts[b].is_write && acts[b].key == act.key && acts[b].value == act.value) {
        let mut order = order.clone();
        order[write][at] = true;
        causal_orders(acts, at + 1, &order, found);
    }
}

/// An order of all writes for which every read returns the latest one that happened before it.
fn converges(acts: &[Act], order: &Relation, writes: &mut Vec<usize>) -> bool {
    let next: Vec<usize> = (0..acts.len()).filter(|a| acts[*a].is_write && !writes.contains(a)).collect();
    if next.is_empty() {
        return (0..acts.len()).filter(|&read| !acts[read].is_write).all(|read| {
            let seen = writes.iter().rev().find(|&&write| order[write][read] && acts[write].key == acts[read].key);
            seen.map_or(&NIL, |&write| &acts[write].value) == &acts[read].value
        });
    }
    next.iter().any(|&a| {
        let free = !next.iter().any(|&b| order[b][a]);
        free && {
            writes.push(a);
            let found = converges(acts, order, writes);
            writes.pop();
            found
        }
    })
}

/// The ends of sessions: for each process its last act that returned, and each act that did not.
fn ends(acts: &[Act]) -> Vec<usize> {
    let later = |a: usize| (a + 1..acts.len()).any(|b| acts[b].process == acts[a].process && acts[b].returned);
    (0..acts.len()).filter(|&a| !acts[a].returned || !later(a)).collect()
}

fn holds(acts: &[Act], property: &str) -> bool {
    let session = session_order(acts);
    let all: Vec<usize> = (0..acts.len()).collect();
    let own = |end: usize| {
        let session = &session;
        move |a: usize| a == end || session[a][end]
    };
    let past = |order: &Relation, end: usize| -> Vec<usize> {
        all.iter().copied().filter(|&a| a == end || order[a][end]).collect()
    };
    match property {
        "sequential" => fits(acts, &session, &all, &|_| true, &mut Vec::new()),
        "pram" => ends(acts).into_iter().all(|end| {
            let own = own(end);
            let which: Vec<usize> = all.iter().copied().filter(|&a| acts[a].is_write || own(a)).collect();
            fits(acts, &session, &which, &own, &mut Vec::new())
        }),
        _ => {
            let mut orders = Vec::new();
            causal_orders(acts, 0, &session, &mut orders);
            orders.iter().any(|order| match property {
                "causal" => all.iter().all(|&end| fits(acts, order, &past(order, end), &|a| a == end, &mut Vec::new())),
                "causal-memory" => {
                    ends(acts).into_iter().all(|end| fits(acts, order, &past(order, end), &own(end), &mut Vec::new()))
                }
                _ => converges(acts, order, &mut Vec::new()),
            })
        }
    }
}

/// Clients of replicas that may lag behind and reorder writes.
fn history(random: &mut Random, distinct: bool) -> History {
    let mut builder = HistoryBuilder::new();
    let keys = 1 + random.below(2);
    let mut written = vec![vec![NIL]; keys];
    let writes = 30 + random.below(30) as u64;
    let processes: Vec<usize> = (0..3 + random.below(5)).map(|_| random.below(3)).collect();
    for (i, &process) in processes.iter().enumerate() {
        let (key, is_write) = (random.below(keys), random.chance(writes));
        let known = written[key].len();
        let value = match is_write {
            true => int(if distinct { i as i64 } else { random.below(2) as i64 }),
            // Perhaps the value of the next operation, which may be concurrent.
            false if random.chance(5) => int(i as i64 + 1),
            // Mostly one of the last two.
            false if random.chance(70) => written[key][known - 1 - random.below(known.min(2))].clone(),
            false => written[key][random.below(known)].clone(),
        };
        let (function, input, output) =
            if is_write { ("put", value.clone(), NIL) } else { ("get", NIL, value.clone()) };
        if is_write {
            written[key].push(value);
        }
        // An operation may take until its process calls the next one.
        let next = processes[i + 1..].iter().position(|&other| other == process).unwrap_or(processes.len() - 1 - i);
        let (call, longer) = (2 * i as i64, 2 * random.below(next + 1) as i64);
        let (ret, completion) = match random.below(16) {
            0 => (None, Completion::Info),
            1 => (None, Completion::Ok(output)),
            _ => (Some(call + 1 + longer), Completion::Ok(output)),
        };
        let (process, key) = (["a", "b", "c"][process], Value::str(["x", "y"][key]));
        builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

const MODELS: [&str; 5] = ["sequential", "causal-memory", "causal-convergence", "causal", "pram"];

#[test]
fn consistency_models_agree_with_every_order() {
    let mut counts = [[0; 2]; MODELS.len()];
    for seed in 0..cases() as u64 / 50 {
        let distinct = seed % 4 > 0;
        let history = history(&mut Random(seed ^ 0xCA05), distinct);
        let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        let acts = acts(&history);
        for (at, property) in MODELS.into_iter().enumerate() {
            let outcome = prepared.check(property).unwrap();
            let expected = holds(&acts, property);
            let context = || format!("{property}, case {seed}: {expected}, {:?}\n{acts:#?}", outcome.verdict);
            match &outcome.verdict {
                Verdict::Holds(_) => assert!(expected, "{}", context()),
                Verdict::Violated(found) => {
                    assert!(!expected, "{}", context());
                    judge_counterexample(
                        &history,
                        &found[0].operations,
                        found[0].minimal && distinct,
                        property,
                        &context,
                    );
                }
                Verdict::Unknown(_) => panic!("{}", context()),
            }
            counts[at][usize::from(expected)] += 1;
        }
    }
    assert!(counts.iter().flatten().all(|&count| count > cases() / 5000), "too little is tested: {counts:?}");
}

/// Compares the results that a violation lists with those that a judge allows. Returns whether there is a list.
pub fn judge_legal_results(history: &History, property: &str, holds: &dyn Fn(&[Act]) -> bool) -> bool {
    let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
    let Verdict::Violated(found) = prepare(history, &query).unwrap().check(property).unwrap().verdict else {
        return false;
    };
    let (example, operations) = (&found[0], history.operations());
    let conclusion = example.conclusion.clone().unwrap();
    let blamed = conclusion.operation as usize;
    let listed = example.because.iter().find_map(|step| step.text.split_once("could have returned "));
    let listed = listed.map(|(_, list)| list.replace(" or ", ", "));

    // The history with another result of a read, or without that read.
    let allows = |failed: usize, result: Option<&Value>| {
        let mut builder = HistoryBuilder::new();
        for (index, op) in operations.iter().enumerate() {
            let (process, function) = (history.process(index), history.function(index));
            let is_kept =
                function == "put" || op.ret <= operations[failed].ret || example.operations.contains(&(index as u32));
            let Some(output) = (if index == failed { result } else { is_kept.then_some(&op.output) }) else { continue };

            let completion = if op.status == Status::Ok { Completion::Ok(output.clone()) } else { Completion::Info };
            let (key, input, ret) = (op.key.clone(), op.input.clone(), (op.ret != OPEN).then_some(op.ret));
            builder.operation(Complete { process, function, key, input, call: op.call, ret, completion }).unwrap();
        }
        holds(&acts(&builder.finish()))
    };
    let is_at_fault = |&read: &usize| history.function(read) == "get" && allows(read, None);
    let expected_for = |read: usize| {
        let is_candidate = |&(index, op): &(usize, &Operation)| {
            op.key == operations[read].key && !oracle::precedes((read, &operations[read]), (index, op))
        };
        let written = operations.iter().enumerate().filter(is_candidate).map(|(_, op)| op.input.clone());
        let legal = BTreeSet::from_iter(written.chain([NIL]).filter(|result| allows(read, Some(result))));
        (legal.len() > 1).then(|| Vec::from_iter(legal.iter().map(Value::to_string)).join(", "))
    };

    // A conclusion without a name may be about any read of the counterexample.
    let mut reads = vec![blamed];
    if listed.is_none() && conclusion.anomaly == AnomalyName::NoValidOrder.id() {
        reads.extend(example.operations.iter().map(|&index| index as usize));
    }
    reads.retain(is_at_fault);
    if reads.is_empty() {
        return false;
    }

    assert_eq!(listed, reads.into_iter().find_map(expected_for), "{property}: {example:#?}\n{:#?}", acts(history));
    listed.is_some()
}

#[test]
fn legal_results_agree_with_every_order() {
    for property in MODELS {
        let histories = (0..sized(1_000, 20_000)).map(|seed| history(&mut Random(seed ^ 0x1E6A1), seed % 4 > 0));
        let listed = histories.filter(|history| judge_legal_results(history, property, &|acts| holds(acts, property)));
        let listed = listed.count();
        assert!(listed > 20, "{property}: {listed}");
    }
}

#[test]
fn a_read_of_its_own_later_write_has_legal_results() {
    for is_acknowledged in [false, true] {
        let mut builder = HistoryBuilder::new();
        for (call, (process, function, value)) in (0..).zip([("ann", "put", 1), ("bob", "get", 6), ("bob", "put", 6)]) {
            let (input, completion) = match function {
                "get" => (NIL, Completion::Ok(int(value))),
                _ => (int(value), if is_acknowledged { Completion::Ok(NIL) } else { Completion::Info }),
            };
            let (key, call, ret) = (Value::str("x"), 2 * call, Some(2 * call + 1));
            builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
        }

        let history = builder.finish();
        let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
        for property in MODELS.into_iter().chain(["read-your-writes", "bounded-staleness"]) {
            let Verdict::Violated(found) = prepare(&history, &query).unwrap().check(property).unwrap().verdict else {
                panic!("{property}");
            };
            let text = explain::text(&history, &found[0], Style::default());
            assert!(text.lines().next().unwrap().ends_with("could have returned null or 1"), "{property}: {text}");
        }
    }
}

#[test]
fn an_unwritten_element_of_a_set_is_named() {
    let mut builder = HistoryBuilder::new();
    let completion = Completion::Ok(Value::list([int(2)]));
    let read = Complete { process: "ann", function: "read", key: NIL, input: NIL, call: 0, ret: Some(1), completion };
    builder.operation(read).unwrap();

    let query = Query { model: Some("set"), start_is_known: true, ..Query::default() };
    let history = builder.finish();
    let Verdict::Violated(found) = prepare(&history, &query).unwrap().check("causal").unwrap().verdict else {
        panic!()
    };
    let text = explain::text(&history, &found[0], Style::default());
    assert!(!text.contains("true") && text.contains('2'), "{text}");
}

#[test]
fn another_wrong_read_does_not_hide_the_legal_results() {
    let mut builder = HistoryBuilder::new();
    let rows = [("cyd", "put", 3), ("dan", "put", 4), ("dan", "get", 0), ("ann", "put", 1), ("ann", "get", 0)];
    for (call, (process, function, value)) in (0..).zip(rows) {
        let (key, input) = (Value::str("x"), if function == "put" { int(value) } else { NIL });
        let (call, ret, completion) = (2 * call, Some(2 * call + 1), Completion::Ok(NIL));
        builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
    }

    let history = builder.finish();
    let query = Query { model: Some("kv"), ..Query::default() };
    for property in MODELS.into_iter().chain(["read-your-writes"]) {
        let Verdict::Violated(found) = prepare(&history, &query).unwrap().check(property).unwrap().verdict else {
            panic!("{property}");
        };
        let expected = if found[0].failed_at == Some(4) { "1, 3 or 4" } else { "3 or 4" };
        let text = explain::text(&history, &found[0], Style::default());
        assert!(text.lines().next().unwrap().ends_with(&format!("could have returned {expected}")), "{text}");
    }
}

/// The operations of a counterexample violate the property alone, and without any one of them they do not.
fn judge_counterexample(history: &History, shown: &[u32], minimal: bool, property: &str, context: &dyn Fn() -> String) {
    let part = |left_out: Option<u32>| {
        let mut part = acts(history);
        let mut order: Vec<usize> = (0..history.len()).collect();
        order.sort_by_key(|&i| (history.operations()[i].process, history.operations()[i].call, i));
        order.retain(|&i| history.function(i) == "put" || history.operations()[i].status == Status::Ok);
        let mut keep = order.iter().map(|&i| shown.contains(&(i as u32)) && Some(i as u32) != left_out);
        part.retain(|_| keep.next().unwrap());
        part
    };
    assert!(!holds(&part(None), property), "{}", context());
    if minimal {
        for &one in shown {
            let mut part = part(Some(one));
            // A read of a write that was left out says nothing.
            let writes: Vec<Act> = part.iter().filter(|act| act.is_write).cloned().collect();
            let known = |act: &Act| writes.iter().any(|write| write.key == act.key && write.value == act.value);
            part.retain(|act| act.is_write || act.value.is_nil() || known(act));
            assert!(holds(&part, property), "{one} can be left out: {}", context());
        }
    }
}

/// Sequential consistency is linearizability without time, except for the order of each process.
pub fn untimed(history: &History) -> History {
    let mut untimed = HistoryBuilder::new();
    let mut order: Vec<usize> = (0..history.len()).collect();
    order.sort_by_key(|&i| (history.operations()[i].call, i));
    for i in order {
        let op = &history.operations()[i];
        let (process, function) = (history.process(i), history.function(i));
        let completion = if op.status == Status::Ok { Completion::Ok(op.output.clone()) } else { Completion::Info };
        let (key, input, ret) = (op.key.clone(), op.input.clone(), (op.ret != OPEN).then_some(0));
        untimed.operation(Complete { process, function, key, input, call: 0, ret, completion }).unwrap();
    }
    untimed.finish()
}

fn judge_sequential<M: Model>(id: &str, model: &M, domain: &dyn Fn(usize, usize) -> Vec<Use>) {
    let mut counts = [0; 2];
    for seed in 0..cases() as u64 / 60 {
        let history = generate::history(&mut Random(seed ^ 0x5E9), model, SHAPES[seed as usize % SHAPES.len()], domain);
        let query = Query { model: Some(id), start_is_known: true, ..Query::default() };
        let verdict = prepare(&history, &query).unwrap().check("sequential").unwrap().verdict;
        let expected = oracle::holds(&untimed(&history), model);
        match &verdict {
            // Operations of one process overlap.
            Verdict::Unknown(cause) => assert!(cause.detail.contains("overlap"), "{id}, case {seed}: {cause}"),
            verdict => {
                let found = matches!(verdict, Verdict::Holds(_));
                assert_eq!(found, expected, "{id}, case {seed}: {verdict:#?}\n{history:#?}");
                counts[usize::from(expected)] += 1;
            }
        }
    }
    assert!(counts.iter().all(|&count| count > (cases() / 20_000).max(1)), "{id}: too little is tested: {counts:?}");
}

#[test]
fn sequential_consistency_is_judged_for_every_model() {
    let letter = |i: usize| char::from(b'a' + i as u8);
    judge_sequential("kv", &Kv::default(), &|i, n| {
        let text = |set: u32| (0..n).filter(|i| set >> i & 1 != 0).map(letter).collect::<String>();
        let texts = (0..1 << i.min(5)).flat_map(|set| [text(set), text(set).chars().rev().collect()]);
        let values = texts.map(|text| if text.is_empty() { NIL } else { Value::str(&text) });
        let own = Value::str(&letter(i).to_string());
        answers("get", values).chain(calls("append", [own.clone()])).chain(calls("put", [own])).collect()
    });
    judge_sequential("cas-register", &CasRegister::default(), &|i, n| {
        let cas = values(n).into_iter().flat_map(|old| {
            [true, false].map(|done| ("cas", Value::list([old.clone(), int(i as i64)]), Value::Bool(done)))
        });
        answers("read", or_nil(values(n))).chain(cas).chain(calls("write", [int(i as i64)])).collect()
    });
    judge_sequential("fifo-queue", &FifoQueue, &|i, n| puts_and_takes("enqueue", "dequeue", i, n, true));
    judge_sequential("counter", &Counter::default(), &|_, _| {
        answers("read", values(3)).chain(calls("add", values(3))).collect()
    });
}

/// The levels that a history may have, without those of transactions.
const LEVELS: [&str; 13] = [
    "linearizable",
    "sequential",
    "causal-memory",
    "causal-convergence",
    "causal",
    "pram",
    "read-your-writes",
    "monotonic-reads",
    "monotonic-writes",
    "writes-follow-reads",
    "regular",
    "safe",
    "bounded-staleness",
];

/// One level never finishes: it uses up its steps in the first round, and all the time in the next.
#[test]
fn a_hard_level_takes_no_verdict_from_the_others() {
    for seed in 0..cases() as u64 / 500 {
        let history = history(&mut Random(seed ^ 0x7E57), seed % 4 > 0);
        let hard = LEVELS[seed as usize % LEVELS.len()];
        let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        let expected = prepared.levels();

        let answers = |levels: &[Standing]| Vec::from_iter(levels.iter().map(|level| level.holds));
        let undisturbed = prepared.levels_in_turns(u64::MAX, |prepared, level| prepared.check(level).unwrap());
        assert_eq!(answers(&undisturbed.unwrap()), answers(&expected), "case {seed}");

        let turns = std::cell::Cell::new(0);
        let levels = prepared.levels_in_turns(u64::MAX, |prepared, level| {
            let mut outcome = prepared.check(level).unwrap();
            if level == hard {
                let kind = if turns.replace(turns.get() + 1) == 0 { CauseKind::Steps } else { CauseKind::Timeout };
                if kind == CauseKind::Timeout {
                    query.budget.stop.raise(kind);
                }
                outcome.verdict = Verdict::Unknown(Cause { kind, detail: String::new() });
            }
            outcome
        });

        for (found, expected) in levels.unwrap().iter().zip(&expected).filter(|(found, _)| found.level != hard) {
            // What follows only from the hard level has no verdict of its own.
            let is_checked = expected.outcome.is_some() && expected.holds.is_some();
            let is_open = found.holds.is_none() || expected.holds.is_none();
            assert!(
                found.holds == expected.holds || is_open && !is_checked,
                "{} beside {hard}, case {seed}",
                found.level
            );
        }
    }
}

#[test]
fn a_timeout_between_two_rounds_is_no_lack_of_steps() {
    let history = history(&mut Random(1), true);
    let query = Query { model: Some("kv"), ..Query::default() };
    let levels = prepare(&history, &query).unwrap().levels_in_turns(u64::MAX, |prepared, level| {
        query.budget.stop.raise(CauseKind::Timeout);
        let verdict = Verdict::Unknown(Cause { kind: CauseKind::Steps, detail: String::new() });
        let mut outcome = prepared.check(level).unwrap();
        outcome.verdict = verdict;
        outcome
    });

    let verdict = causet_checkers::properties::overall(&levels.unwrap());
    assert!(matches!(verdict, Verdict::Unknown(Cause { kind: CauseKind::Timeout, .. })), "{verdict:?}");
}

#[test]
fn stronger_levels_imply_weaker_ones() {
    let mut counts = [0; LEVELS.len()];
    for seed in 0..cases() as u64 / 50 {
        let history = history(&mut Random(seed ^ 0x1A77), seed % 4 > 0);
        let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        let verdicts = LEVELS.map(|level| prepared.check(level).unwrap().verdict);
        for (at, stronger) in verdicts.iter().enumerate() {
            if !matches!(stronger, Verdict::Holds(_)) {
                continue;
            }
            counts[at] += 1;
            for (other, weaker) in
                verdicts.iter().enumerate().filter(|(_, weaker)| matches!(weaker, Verdict::Violated(_)))
            {
                let (a, b) = (LEVELS[at], LEVELS[other]);
                assert!(!implies(a, b), "{a} but not {b}, case {seed}: {weaker:#?}\n{history:#?}");
            }
        }
        if seed % 16 == 0 {
            for standing in prepared.levels() {
                let at = LEVELS.iter().position(|level| *level == standing.level).unwrap();
                let known = match verdicts[at] {
                    Verdict::Holds(_) => Some(true),
                    Verdict::Violated(_) => Some(false),
                    Verdict::Unknown(_) => continue,
                };
                assert_eq!(standing.holds, known, "{}, case {seed}: {history:#?}", standing.level);
            }
        }
    }
    assert!(counts.iter().all(|&count| count > cases() / 5000), "too little is tested: {counts:?}");
}

/// The examples of the paper's figure 2: which of the models hold (CM, CCv, CC and SC).
#[test]
fn published_examples_are_told_apart() {
    /// Processes with their reads and writes: key, value, whether it is a write.
    type Example<'a> = (&'a str, &'a [&'a [(&'a str, i64, bool)]], [bool; 4]);
    const W: bool = true;
    const R: bool = false;
    let examples: [Example<'_>; 5] = [
        ("a: CM but not CCv", &[&[("x", 1, W), ("x", 2, R)], &[("x", 2, W), ("x", 1, R)]], [true, false, true, false]),
        (
            "b: CCv but not CM",
            &[&[("z", 1, W), ("x", 1, W), ("y", 1, W)], &[("x", 2, W), ("z", 0, R), ("y", 1, R), ("x", 2, R)]],
            [false, true, true, false],
        ),
        (
            "c: CC but not CM nor CCv",
            &[&[("x", 1, W)], &[("x", 2, W), ("x", 1, R), ("x", 2, R)]],
            [false, false, true, false],
        ),
        (
            "d: CC, CM and CCv but not SC",
            &[
                &[("x", 1, W), ("y", 0, R), ("y", 1, W), ("x", 1, R)],
                &[("x", 2, W), ("y", 0, R), ("y", 2, W), ("x", 2, R)],
            ],
            [true, true, true, false],
        ),
        (
            "e: not CC",
            &[&[("x", 1, W), ("y", 1, W)], &[("y", 1, R), ("x", 2, W)], &[("x", 2, R), ("x", 1, R)]],
            [false; 4],
        ),
    ];
    for (name, processes, expected) in examples {
        let mut builder = HistoryBuilder::new();
        for (process, acts) in ["a", "b", "c"].iter().zip(processes) {
            for &(key, value, is_write) in *acts {
                let value = if value == 0 { NIL } else { int(value) };
                let (function, input, output) = if is_write { ("put", value, NIL) } else { ("get", NIL, value) };
                builder.invoke(process, function, Value::str(key), input, None).unwrap();
                builder.complete(process, function, Completion::Ok(output), None).unwrap();
            }
        }
        let history = builder.finish();
        let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        let models = ["causal-memory", "causal-convergence", "causal", "sequential"];
        let found = models.map(|id| matches!(prepared.check(id).unwrap().verdict, Verdict::Holds(_)));
        assert_eq!(found, expected, "{name}");
    }
}
