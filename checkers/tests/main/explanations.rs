//! Every step of an explanation is true: each one is compared, as data, with an enumeration of all orders.

use crate::oracle::{self, precedes};
use causet_checkers::explain::words;
use causet_checkers::history::{History, Operation, Status, Value};
use causet_checkers::models::{Access, Call, Model};
use causet_checkers::verdict::{Because, Counterexample};

/// Checks a counterexample of a small history with one object.
pub fn judge<M: Model>(model: &M, history: &History, found: &Counterexample) -> Result<(), String> {
    let shown = |i: usize| found.operations.contains(&(i as u32));
    if oracle::holds_for(history, model, &shown) {
        return Err("the operations shown have a valid order".into());
    }
    if !found.failed_at.is_some_and(|failed| shown(failed as usize)) {
        return Err("the failure is not shown".into());
    }
    if !found.states.is_empty() {
        states(model, history, found)?;
    }
    let texts: Vec<&str> = found.because.iter().map(|step| step.text.as_str()).collect();
    if (1..texts.len()).any(|i| texts[..i].contains(&texts[i])) {
        return Err("a step is repeated".into());
    }
    found.because.iter().try_for_each(|step| judge_step(model, history, found, step))
}

/// The operations that the violation depends on, without those that are shown only because they wrote some value.
pub fn core(found: &Counterexample) -> Vec<u32> {
    let is_context = |step: &Because| step.kind.contains("written") || step.kind.starts_with("removed");
    let writes = |index: u32| found.because.iter().any(|step| is_context(step) && step.to == Some(index));
    let is_evidence = |index: u32| found.because.iter().any(|step| step.kind == "evidence" && step.from == index);
    found.operations.iter().copied().filter(|&index| !writes(index) && !is_evidence(index)).collect()
}

fn judge_step<M: Model>(model: &M, history: &History, found: &Counterexample, step: &Because) -> Result<(), String> {
    let op = |index: u32| (index as usize, history.operation(index));
    let (from, to) = (op(step.from), step.to.map(op));
    let quote = |index: u32| format!("`{}`", words(history, index));
    let says = |part: &str| step.text.contains(part);
    let about_value = judge_move(history, found, step);
    let is_true = match (step.kind, to) {
        // `conclusions` compares it with the definition of its anomaly.
        ("anomaly", _) => to.is_none_or(|to| !precedes(from, to)),
        _ if about_value.is_some() => about_value == Some(true),
        ("core", None) => {
            // The context of a lone operation is not counted.
            let count = if says("this operation") { 1 } else { found.operations.len() };
            let shown = |i: usize| if count == 1 { i == from.0 } else { found.operations.contains(&(i as u32)) };
            let others = history.len() - count;
            let counts = (count == 1 || says(&format!("these {count} ")))
                && (others < 2 || says(&format!("the other {others} ")))
                && (others != 1 || says("the other one"));
            counts && !oracle::holds_for(history, model, &shown)
        }
        ("limit", None) => !found.minimal,
        // Only what claims to be no core may stay unconfirmed.
        ("excerpt", None) => says("may also depend") && found.because.iter().all(|step| step.kind != "core"),
        ("context", None) => {
            let is_context = |i: usize| found.because.iter().any(|it| it.kind == "context" && it.from as usize == i);
            shown(found, from.0) && !oracle::holds_for(history, model, &|i| shown(found, i) && !is_context(i))
        }
        ("returned-before", Some(to)) => {
            precedes(from, to) && says(&quote(step.from)) && says(&quote(to.0 as u32)) && shown(found, to.0)
        }
        ("refused", None) if obstacle(&step.text).is_some() => {
            // Whatever the others did, and also if there were no others.
            let all = oracle::states_at(history, model, from.0, true);
            let alone = oracle::states_among(history, model, from.0, &|i| shown(found, i));
            all.iter().chain(&alone).all(|state| is_obstacle(&step.text, &model.describe(state), from.1))
        }
        ("refused", None) if says(&format!(", but {} had already been given out", from.1.output)) => {
            let id = format!("{:?}", from.1.output);
            let has_id =
                |state: &M::State| format!("{state:?}").trim_matches(['[', ']']).split(", ").any(|it| it == id);
            oracle::states_at(history, model, from.0, true).iter().all(has_id)
        }
        // Checked above: these are the states that were possible.
        ("refused", None) if !found.states.is_empty() => {
            found.states.len() > 5 || found.states.iter().all(|state| state.len() > 79 || says(state))
        }
        ("state-written-by", Some(to)) => {
            let writes = |access: &Access| match access {
                Access::Write { value, .. } => found.states.contains(&value.to_string()),
                _ => false,
            };
            accesses(model, history, to).iter().any(writes)
                && !precedes(from, to)
                && says(history.process(to.0))
                && shown(found, to.0)
        }
        ("also-written-by", Some(to)) => {
            writers(model, history, from).contains(&(to.0 as u32))
                && !precedes(from, to)
                && says(history.process(to.0))
                && shown(found, from.0)
                && shown(found, to.0)
        }
        ("evidence", Some(to)) => {
            let is_source = writers(model, history, to).contains(&step.from)
                || history.function(from.0) == "append"
                || accesses(model, history, to).iter().any(|access| matches!(access, Access::Members(_)));
            is_source && !precedes(to, from) && says(&quote(step.from)) && shown(found, from.0) && shown(found, to.0)
        }
        ("written-by", Some(to)) => {
            let writers = writers(model, history, from);
            let last = writers.iter().copied().filter(|&at| !precedes(from, op(at))).map(|at| op(at).1.call).max();
            let count = writers.iter().filter(|&&at| !precedes(from, op(at))).count();
            last == Some(to.1.call)
                && writers.contains(&(to.0 as u32))
                && (count == 1 || says(&format!("{count} times")))
                && says(history.process(to.0))
                && shown(found, to.0)
        }
        ("written-later", Some(to)) => {
            let writers = writers(model, history, from);
            writers.contains(&(to.0 as u32))
                && writers.iter().all(|&at| precedes(from, op(at)) && op(at).1.call >= to.1.call)
        }
        ("never-written", None) => writers(model, history, from).is_empty(),
        // The arguments of exact methods are about the operations shown, which were checked.
        ("refused" | "order-by-answers", _) => true,
        _ => return Err(format!("an unknown step: {step:?}")),
    };
    if is_true { Ok(()) } else { Err(format!("not true: {step:?}")) }
}

/// Whether a step truly says who inserted or removed a value; `None` if it is about something else.
fn judge_move(history: &History, found: &Counterexample, step: &Because) -> Option<bool> {
    let op = |index: usize| (index, history.operation(index as u32));
    let (from, says) = (op(step.from as usize), |part: &str| step.text.contains(part));
    if step.kind == "never-removed" {
        let value = step.text.rsplit_once(" returned ").map(|(_, value)| value.to_owned());
        let is_other = |i: usize| moved(history, i).is_none_or(|(it, is_in)| is_in || Some(it.to_string()) != value);
        return Some((0..history.len()).all(is_other));
    }
    let to = op(step.to? as usize);
    let (value, is_in) = moved(history, to.0)?;
    let same = (0..history.len()).filter(|&i| moved(history, i) == Some((value, is_in)) && i != from.0);
    let (later, before): (Vec<usize>, Vec<usize>) = same.partition(|&i| precedes(from, op(i)));
    let call = |i: &usize| op(*i).1.call;
    let is_named = step.text.starts_with(&format!("{value} was ")) && says(history.process(to.0)) && shown(found, to.0);
    match step.kind {
        "written-by" | "removed-by" => {
            let is_last = before.contains(&to.0) && before.iter().all(|i| call(i) <= to.1.call);
            Some(is_named && is_last && (before.len() == 1 || says(&format!(" {} times", before.len()))))
        }
        "removed-later" => Some(is_named && !is_in && before.is_empty() && later.iter().all(|i| call(i) >= to.1.call)),
        _ => None,
    }
}

/// The value that an operation inserted (`true`) or removed, without its priority.
fn moved(history: &History, index: usize) -> Option<(&Value, bool)> {
    let op = history.operation(index as u32);
    let (value, is_in) = match history.function(index) {
        "enqueue" | "push" | "insert" => (&op.input, true),
        "dequeue" | "pop" | "delete-min" => (&op.output, false),
        "add" if op.output != Value::Bool(false) => return Some((&op.input, true)),
        "remove" if op.output != Value::Bool(false) => return Some((&op.input, false)),
        _ => return None,
    };
    (!value.is_nil()).then(|| (value.as_pair().map_or(value, |(_, value)| value), is_in))
}

/// What a sentence says about values that prevented an operation.
fn obstacle(text: &str) -> Option<&str> {
    let (_, was) = text.split_once(", but ").or(text.split_once(" was not possible: "))?;
    [" in the queue", " on the stack", " in the set", " on top of the stack"]
        .iter()
        .any(|place| was.contains(place))
        .then_some(was)
}

/// Whether a state, as text, has what a sentence says: "3 or 4 was in the queue before it, or 5 was not in the queue".
fn is_obstacle(text: &str, state: &str, failed: &Operation) -> bool {
    let items: Vec<&str> = state[1..state.len() - 1].split(", ").filter(|item| !item.is_empty()).collect();
    let places = |value: &str| -> Vec<usize> {
        let is_it = |item: &str| item == value || item.ends_with(&format!(": {value}"));
        (0..items.len()).filter(|&at| is_it(items[at])).collect()
    };
    let own = places(&failed.output.as_pair().map_or(&failed.output, |(_, value)| value).to_string());
    let holds = |value: &str, was: &str| {
        let at = places(value);
        match was.split_once(" with priority ") {
            Some((place, priority)) => items.contains(&&*format!("{priority}: {value}")) != place.starts_with("not "),
            None if was.starts_with("not ") => at.is_empty(),
            None if was.ends_with("before it") => !at.is_empty() && (own.is_empty() || at[0] < own[0]),
            None if was.ends_with("above it") => !own.is_empty() && at.last() > own.last(),
            None if was.starts_with("on top") => at.last() == Some(&(items.len() - 1)),
            None => !at.is_empty(),
        }
    };
    obstacle(text).unwrap_or_default().split(", or ").any(|part| {
        let (values, was) = part.split_once(" was ").expect("a subject and what it was");
        values.split(", ").flat_map(|values| values.split(" or ")).any(|value| holds(value, was))
    })
}

fn shown(found: &Counterexample, index: usize) -> bool {
    found.operations.contains(&(index as u32))
}

/// Whether a text describes a state; "[…, 3, 4]" describes every list that ends with 3 and 4.
fn is_shown(state: &str, shown: &str) -> bool {
    let items = |text: &str| text.trim_matches(['[', ']']).split(", ").map(String::from).collect::<Vec<_>>();
    match shown.strip_prefix("[…") {
        Some("]") => true,
        Some(end) => items(state).ends_with(&items(&end[2..])),
        None => state == shown,
    }
}

/// The states named are those that were possible when the failing operation returned, and none allows it.
fn states<M: Model>(model: &M, history: &History, found: &Counterexample) -> Result<(), String> {
    let failed = found.failed_at.ok_or("nothing failed")? as usize;
    let describe =
        |states: Vec<M::State>| -> Vec<String> { states.iter().map(|state| model.describe(state)).collect() };
    // Of operations that returned at the same time, either may have been first.
    let most = describe(oracle::states_at(history, model, failed, false));
    let least = describe(oracle::states_at(history, model, failed, true));
    if let Some(wrong) = found.states.iter().find(|shown| !most.iter().any(|state| is_shown(state, shown))) {
        return Err(format!("{wrong} was not possible, only {most:?}"));
    }
    match least.iter().find(|state| !found.states.iter().any(|shown| is_shown(state, shown))) {
        Some(missing) if found.states.len() < 8 => Err(format!("{missing} was possible, too")),
        _ => Ok(()),
    }
}

fn accesses<M: Model>(model: &M, history: &History, (index, op): (usize, &Operation)) -> Vec<Access> {
    let output = (op.status == Status::Ok).then_some(&op.output);
    let call = Call { function: history.function(index), input: &op.input, output, process: op.process };
    model.parse(&call).ok().and_then(|op| model.accesses(&op)).unwrap_or_default()
}

/// The operations that wrote what another one saw, by the accesses that the model declares.
fn writers<M: Model>(model: &M, history: &History, seen: (usize, &Operation)) -> Vec<u32> {
    if let (Some((value, false)), "dequeue" | "pop" | "delete-min") = (moved(history, seen.0), history.function(seen.0))
    {
        return (0..history.len() as u32).filter(|&i| moved(history, i as usize) == Some((value, true))).collect();
    }
    let read = accesses(model, history, seen).into_iter().find_map(|access| match access {
        Access::Read { place, value } => Some(Access::Write { place, value }),
        _ => None,
    });
    let Some(write) = read else { return Vec::new() };
    let ops = history.operations().iter().enumerate();
    ops.filter(|&op| op.0 != seen.0 && accesses(model, history, op).contains(&write)).map(|(i, _)| i as u32).collect()
}

/// The example of a history in which each of the sentences that used to be wrong appears.
#[test]
fn the_value_at_the_failure_comes_from_all_operations() {
    use causet_checkers::history::{Complete, Completion, HistoryBuilder};
    use causet_checkers::models::FifoQueue;
    let mut history = HistoryBuilder::new();
    let rows = [
        ("a", "enqueue", Value::Int(1), Value::Nil),
        ("a", "enqueue", Value::Int(2), Value::Nil),
        ("b", "dequeue", Value::Nil, Value::Int(2)),
        ("b", "dequeue", Value::Nil, Value::Int(1)),
    ];
    for (at, (process, function, input, output)) in (0..).zip(rows) {
        let (call, ret, completion) = (2 * at, Some(2 * at + 1), Completion::Ok(output));
        history.operation(Complete { process, function, key: Value::Nil, input, call, ret, completion }).unwrap();
    }
    let verdict = causet_checkers::check_model(&history.finish(), &FifoQueue, &Default::default());
    let causet_checkers::verdict::Verdict::Violated(found) = verdict else { panic!("{verdict:?}") };
    let texts: Vec<&str> = found[0].because.iter().map(|step| step.text.as_str()).collect();
    let expected = [
        "no valid order exists for these 4 operations",
        "`enqueue 1` returned before `enqueue 2` was called",
        "`enqueue 2` returned before `dequeue → 2` was called",
        "`dequeue` returned 2, but 1 was in the queue before it",
        "1 was enqueued by process a",
        "1 was dequeued after `dequeue → 2` had returned, by process b",
        "2 was enqueued by process a",
    ];
    assert_eq!(texts, expected);
}
