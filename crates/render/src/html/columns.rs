//! A history as the script gets it: one list for each field of its operations, which compresses best.

use super::cards::Card;
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{
    OperationStatus, ShownHistory, ShownMoment, ShownOperation, ShownStep, ViolatingOperation, nearest_to_marks,
};
use serde::Serialize;
use serde_json::{Value, json};

/// Maximum number of faults, of counterexamples, and of the operations of each.
const MAX_ITEMS: usize = 1_000;
/// Stands for a return, a line or a step that an operation lacks.
const ABSENT: i64 = -1;

/// Calls and returns are ranks.
#[derive(Default, Serialize)]
pub(super) struct Columns<'a> {
    #[serde(flatten)]
    about: Value,
    /// The differences between the times of neighboring ranks; empty unless all are known.
    times: Vec<i64>,
    /// These three have the difference from the operation before.
    index: Vec<i64>,
    call: Vec<i64>,
    line: Vec<i64>,
    /// The number of ranks to the return.
    length: Vec<i64>,
    process: Vec<u32>,
    key: Vec<u32>,
    status: Vec<u8>,
    label: Vec<&'a str>,
    span: Vec<String>,
    step: Vec<i64>,
    state: Vec<&'a str>,
}

/// At most `most` operations of a history, around its counterexamples.
pub(super) fn columns<'a>(history: &'a ShownHistory, cards: &[Card<'_>], most: usize) -> Columns<'a> {
    let marked: Vec<bool> = history.operations.iter().map(|operation| operation.is_marked).collect();
    let kept = nearest_to_marks(&marked, most);

    let (mut columns, mut shown) = (Columns::default(), Vec::new());
    for (at, operation) in history.operations.iter().enumerate().filter(|(at, _)| kept[*at]) {
        columns.push(operation, history.steps.get(at).copied().flatten(), history);
        shown.push(operation);
    }

    let Ranking { moments, calls, returns } = Ranking::of(&shown);
    columns.length = calls.iter().zip(returns).map(|(call, ret)| ret.map_or(ABSENT, |ret| ret - call)).collect();
    columns.call = calls;
    columns.times = moments.iter().map(|moment| moment.time_ns).collect::<Option<_>>().unwrap_or_default();
    let origin = columns.times.first().copied().unwrap_or(0);

    to_differences(&mut columns.times, origin);
    for column in [&mut columns.index, &mut columns.call, &mut columns.line] {
        to_differences(column, 0);
    }

    columns.about = json!({
        "name": format!("{} {}", history.check, history.input).trim(), "total": history.total, "origin": origin,
        "processes": history.processes, "keys": history.keys, "faults": faults(history, &moments),
        "marks": marks(history, cards),
    });
    columns
}

impl<'a> Columns<'a> {
    /// Adds all but the ranks.
    fn push(&mut self, operation: &ShownOperation, step: Option<ShownStep>, history: &'a ShownHistory) {
        self.index.push(operation.index.into());
        self.line.push(operation.line.and_then(|line| line.try_into().ok()).unwrap_or(ABSENT));
        self.process.push(operation.process);
        self.key.push(operation.key);
        self.status.push(match operation.status {
            OperationStatus::Ok => 0,
            OperationStatus::Info => 1,
            OperationStatus::Fail => 2,
        });
        self.label.push(history.texts.get(operation.label));
        self.span.push(operation.span.map_or_else(String::new, |span| format!("{span:016x}")));
        self.step.push(step.map_or(ABSENT, |step| step.number.into()));
        self.state.push(step.map_or("", |step| history.texts.get(step.state)));
    }
}

fn to_differences(numbers: &mut [i64], mut previous: i64) {
    for number in numbers {
        let difference = number.saturating_sub(previous);
        previous = *number;
        *number = difference;
    }
}

/// The calls and returns of some operations in order.
#[derive(Default)]
struct Ranking {
    /// Each position once. The rank of a moment is its index.
    moments: Vec<ShownMoment>,
    /// By operation: the ranks of its call and of its return.
    calls: Vec<i64>,
    returns: Vec<Option<i64>>,
}

impl Ranking {
    /// The operations are in order of their calls, so only the returns need sorting.
    fn of(operations: &[&ShownOperation]) -> Self {
        let mut returns = Vec::with_capacity(operations.len());
        for (at, operation) in operations.iter().enumerate() {
            returns.extend(operation.ret.map(|moment| Return { operation: at, moment }));
        }
        returns.order_by_number(|ret| ret.moment.position);

        let mut ranking = Self { returns: vec![None; operations.len()], ..Self::default() };
        let mut returns = returns.into_iter().peekable();
        for operation in operations {
            while let Some(ret) = returns.next_if(|ret| ret.moment.position < operation.call.position) {
                ranking.add_return(ret);
            }
            let rank = ranking.add(operation.call);
            ranking.calls.push(rank);
        }
        returns.for_each(|ret| ranking.add_return(ret));
        ranking
    }

    /// Returns the rank of the next moment.
    fn add(&mut self, moment: ShownMoment) -> i64 {
        match self.moments.last_mut() {
            Some(last) if last.position == moment.position => *last = moment.min(*last),
            _ => self.moments.push(moment),
        }
        self.moments.len() as i64 - 1
    }

    fn add_return(&mut self, ret: Return) {
        self.returns[ret.operation] = Some(self.add(ret.moment));
    }
}

#[derive(Clone, Copy)]
struct Return {
    operation: usize,
    moment: ShownMoment,
}

fn faults(history: &ShownHistory, moments: &[ShownMoment]) -> Vec<Value> {
    let rank = |position: i64| moments.partition_point(|moment| moment.position < position);
    let edge = |edge: Option<(i64, f64)>| edge.map_or(-1.0, |(position, share)| rank(position) as f64 + share);
    let faults = history.faults.iter().take(MAX_ITEMS).map(|fault| {
        json!({"kind": fault.window.kind, "nodes": fault.window.nodes, "from": edge(fault.edges[0]), "to": edge(fault.edges[1])})
    });
    faults.collect()
}

/// The counterexamples in a history.
fn marks(history: &ShownHistory, cards: &[Card<'_>]) -> Vec<Value> {
    let is_of_it =
        |card: &&Card<'_>| card.result.is_some_and(|of| of.input == history.input && of.check == history.check);
    let index = |operation: &ViolatingOperation| history.indices.get(&(operation.index, operation.call));

    let marks = cards.iter().filter(is_of_it).take(MAX_ITEMS).filter_map(|card| {
        let (example, result) = card.case.counterexample.zip(card.result)?;
        let operations: Vec<&u32> = example.operations.iter().take(MAX_ITEMS).filter_map(index).collect();
        let failed = example.operations.iter().find(|op| Some(op.index) == example.failed_at).and_then(index);

        let key = example.partition.as_ref().map_or_else(String::new, |key| format!(", key {key}"));
        let title = shorten(&format!("{}{key}", result.property), 100);
        Some(json!({"card": card.id, "title": title, "operations": operations, "failed": failed}))
    });
    marks.collect()
}
