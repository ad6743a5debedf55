//! Invariants of data types that are checked without a search: no element is lost, a counter stays within its bounds, the
//! total of a bank is constant.
//!
//! They serve twice. They are what Jepsen's workloads promise, so they are properties of their own. And most levels imply
//! them, so they are checked before the search of a level: they decide at once, and they name the anomaly.

mod bank;
mod counter;
mod kafka;
mod queue;
mod set;

use super::{Decide, Object, PropertyEntry, Subject, TimeUse, implies};
use crate::budget::Budget;
use crate::explain::{AnomalyName, Sentence, brief, words};
use crate::history::{History, Operation, Status, Value};
use crate::isolation::{Anomaly, Level};
use crate::models::{Bank, Counter, FifoQueue, Kafka, Set, UnorderedQueue};
use crate::order::Sort;
use crate::verdict::{Because, Cause, CauseKind, Conclusion, Counterexample, Verdict, Witness};
use counter::Bounds;
use std::collections::BTreeMap;

pub(crate) const ENGINE: &str = "invariants";

/// The maximum number of values that a sentence names, and of operations that are shown for them.
const MAX_NAMED: usize = 8;

pub(super) static DURABLE: PropertyEntry = PropertyEntry {
    id: "durable",
    summary: "in the end, no acknowledged update is lost, and nothing appears that was never attempted",
    documentation: "What Jepsen's checkers `set`, `set-full` and `total-queue` and Maelstrom's counters require; earlier \
        reads may be stale. A set: the read that was called last has every element that was acknowledged or read before \
        it, and no read has one before it is added. A queue: every acknowledged value is dequeued once the queue is \
        drained, in any order and at least once, and no other value is. A counter: each process whose last operation is \
        a read after all additions reads the sum of the acknowledged ones, plus any of those that timed out, and \
        no read goes beyond the additions that had been called when it returned. Duplicates, \
        and elements whose addition was reported as failed, cause a warning. So do additions to a set after its last read. \
        The result is unknown if a set was never read, a final read is missing or did not return, or a queue was not drained.",
    time: TimeUse::Order,
    weaker: None,
    decide: Decide::EachObject(durable),
};

pub(super) static COUNTER_BOUNDS: PropertyEntry = PropertyEntry {
    id: "counter-bounds",
    summary: "every read of a counter lies between the acknowledged and the attempted additions",
    documentation: "What Jepsen's checker `counter` requires. A read includes every addition that returned before it was \
        called, and none that failed or was called after it had returned; each of the others may count in whole or in \
        part. Every read is judged alone, so this is weaker than linearizability, and it needs no search.",
    time: TimeUse::Order,
    weaker: None,
    decide: Decide::EachObject(|subject, object, _| match subject.model.as_any().downcast_ref::<Counter>() {
        Some(model) => on(subject, object, |ops| counter::out_of_bounds(ops, model.initial, Bounds::Sufficient)),
        None => only_for("counter-bounds", "counters"),
    }),
};

pub(super) static CONSTANT_TOTAL: PropertyEntry = PropertyEntry {
    id: "constant-total",
    summary: "every read of a bank shows the same total",
    documentation: "What Jepsen's bank test requires, and what snapshot isolation guarantees for it. The total is that of \
        the model option `balances`; without it, the one that most reads show. No balance may be null, and with the \
        option `negative=false`, none may be negative. Transfers and other operations are only counted, so it needs no search.",
    time: TimeUse::None,
    weaker: None,
    decide: Decide::EachObject(|subject, object, _| match subject.model.as_any().downcast_ref::<Bank>() {
        Some(model) => {
            verdict(subject, object, |ops| bank::constant_total(ops, model).and_then(|()| bank::complete(ops)))
        }
        None => only_for("constant-total", "the model bank"),
    }),
};

pub(super) static ORDERED_DELIVERY: PropertyEntry = PropertyEntry {
    id: "ordered-delivery",
    summary: "each message of a log has one offset, and consumers receive the messages in that order, skipping none",
    documentation: "What Jepsen's and Maelstrom's kafka workloads require. For each key: an offset has one message and a \
        message one offset; the sends of a process get increasing offsets; the polls of a process skip no message and \
        repeat none while the key stays assigned to it; a poll returns no message whose send failed or had not been \
        called; and no acknowledged message is passed over by all consumers. Messages that \
        no consumer has reached cause a warning. If consumers subscribe, their positions may change between \
        polls. Cycles between transactions of several steps are not searched, so such a history never holds. `crash` and \
        `debug-topic-partitions` are only counted.",
    time: TimeUse::Order,
    weaker: None,
    decide: Decide::EachObject(|subject, object, _| match subject.model.as_any().is::<Kafka>() {
        true => on(subject, object, kafka::ordered_delivery),
        false => only_for("ordered-delivery", "the model kafka"),
    }),
};

/// Why an invariant does not hold, or is undecided.
enum Breach {
    Violated(Box<Counterexample>),
    Unknown(Cause),
}

type Checked = Result<(), Breach>;

impl Breach {
    fn missing(detail: impl Into<String>) -> Self {
        Self::Unknown(Cause { kind: CauseKind::MissingData, detail: detail.into() })
    }

    fn unsupported(detail: impl Into<String>) -> Self {
        Self::Unknown(Cause { kind: CauseKind::Unsupported, detail: detail.into() })
    }

    /// Adds a step to the argument, and its operation to those that are shown.
    fn and(mut self, kind: &'static str, other: u32, text: String) -> Self {
        if let Self::Violated(example) = &mut self {
            example.because.push(Because { kind, from: example.because[0].from, to: Some(other), text });
            example.operations.push(other);
        }
        self
    }

    /// Lists the results that the blamed operation could have returned.
    fn listing(mut self, legal: Option<String>) -> Self {
        if let Self::Violated(example) = &mut self
            && legal.is_some()
        {
            let Because { kind, from, ref text, .. } = example.because[0];
            let conclusion = Conclusion::new(AnomalyName::with_id(kind), from, None, Sentence::about(from, text));
            example.conclusion = Some(Conclusion { legal, ..conclusion });
        }
        self
    }

    /// Adds the argument of a second violation. Its operations are shown only later, so that they do not rename the first.
    fn besides(mut self, other: Checked) -> Self {
        if let (Self::Violated(example), Err(Self::Violated(other))) = (&mut self, other) {
            example.because.extend(other.because);
        }
        self
    }

    /// Shows operations that need no sentence of their own.
    fn showing(mut self, others: impl IntoIterator<Item = u32>) -> Self {
        if let Self::Violated(example) = &mut self {
            example.operations.extend(others);
        }
        self
    }
}

/// The operations on one object.
#[derive(Clone, Copy)]
struct Operations<'a> {
    history: &'a History,
    key: &'a Value,
    indices: &'a [u32],
}

impl<'a> Operations<'a> {
    /// Those with one of these functions that happened or may have happened.
    fn of(self, names: &[&str]) -> impl Iterator<Item = (u32, &'a Operation)> + use<'a> {
        let functions = self.functions(names);
        let all = self.indices.iter().map(move |&index| (index, self.history.operation(index)));
        all.filter(move |(_, op)| functions[op.function as usize])
    }

    /// Those with one of these functions that returned.
    fn returned(self, names: &[&str]) -> impl Iterator<Item = (u32, &'a Operation)> + use<'a> {
        self.of(names).filter(|(_, op)| op.status == Status::Ok)
    }

    /// Those with one of these functions that failed.
    fn failed(self, names: &[&str]) -> impl Iterator<Item = (u32, &'a Operation)> + use<'a> {
        let functions = self.functions(names);
        let all = (self.history.len() as u32..).zip(self.history.failures());
        all.filter(move |(_, op)| functions[op.function as usize] && (self.key.is_nil() || op.key == *self.key))
    }

    fn functions(self, names: &[&str]) -> Vec<bool> {
        self.history.functions().iter().map(|name| names.contains(&name)).collect()
    }

    /// "`add 3` of process 1".
    fn name(self, index: u32) -> String {
        format!("`{}` of process {}", words(self.history, index), self.history.process(index as usize))
    }

    /// A violation for which an operation is to blame.
    fn blame(self, kind: &'static str, guilty: u32, text: String) -> Breach {
        Breach::Violated(Box::new(Counterexample {
            partition: self.key.clone(),
            operations: vec![guilty],
            failed_at: Some(guilty),
            because: vec![Because { kind, from: guilty, to: None, text }],
            engine: ENGINE,
            ..Counterexample::default()
        }))
    }
}

/// "77 is", "77 and 121 are", "1, 2, 3 and 40 more are".
fn values_are<'v>(values: impl ExactSizeIterator<Item = &'v Value>) -> String {
    let count = values.len();
    let mut named: Vec<String> = values.take(MAX_NAMED).map(brief).collect();
    let last = if count > MAX_NAMED { Some(format!("{} more", count - MAX_NAMED)) } else { named.pop() };
    match (&named[..], last.unwrap_or_default()) {
        ([], only) => format!("{only} is"),
        (others, last) => format!("{} and {last} are", others.join(", ")),
    }
}

fn only_for(property: &str, models: &str) -> Verdict {
    Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail: format!("{property} is defined for {models}") })
}

/// The verdict of an invariant on an object whose operations the model supports.
fn on(subject: &Subject<'_>, object: &Object, invariant: impl FnOnce(Operations<'_>) -> Checked) -> Verdict {
    unsupported(subject, object).map_or_else(|| verdict(subject, object, invariant), Verdict::Unknown)
}

/// The same only if it is a violation. An operation that the model does not know may explain any result.
fn violation(
    subject: &Subject<'_>,
    object: &Object,
    invariant: impl FnOnce(Operations<'_>) -> Checked,
) -> Option<Verdict> {
    let verdict = verdict(subject, object, invariant);
    (matches!(verdict, Verdict::Violated(_)) && unsupported(subject, object).is_none()).then_some(verdict)
}

/// The first operation that the model does not support.
pub(super) fn unsupported(subject: &Subject<'_>, object: &Object) -> Option<Cause> {
    let Subject { history, model, .. } = *subject;
    let refusal = |index: u32| match model.as_any().is::<Kafka>() {
        true => Kafka::refusal(history.function(index as usize)),
        false => model.only_reads(history, index).err(),
    };
    let (index, refusal) = object.1.iter().find_map(|&index| Some((index, refusal(index)?)))?;
    let detail = format!("operation {index}, `{}`: {refusal}", words(history, index));
    Some(Cause { kind: CauseKind::Unsupported, detail })
}

fn verdict(
    subject: &Subject<'_>,
    (key, indices): &Object,
    invariant: impl FnOnce(Operations<'_>) -> Checked,
) -> Verdict {
    let history = subject.history;
    match invariant(Operations { history, key, indices }) {
        Ok(()) => Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() }),
        Err(Breach::Unknown(cause)) => Verdict::Unknown(cause),
        Err(Breach::Violated(mut example)) => {
            example.operations.order_by_number(|&index| (history.operation(index).call, index));
            example.operations.dedup();
            Verdict::Violated(vec![*example])
        }
    }
}

fn is_queue(subject: &Subject<'_>) -> bool {
    subject.model.as_any().is::<FifoQueue>() || subject.model.as_any().is::<UnorderedQueue>()
}

fn durable(subject: &Subject<'_>, object: &Object, _: &Budget) -> Verdict {
    let model = subject.model.as_any();
    if let Some(counter) = model.downcast_ref::<Counter>() {
        on(subject, object, |ops| counter::durable(ops, counter.initial))
    } else if model.is::<Set>() {
        on(subject, object, set::durable)
    } else if is_queue(subject) {
        on(subject, object, queue::durable)
    } else {
        only_for("durable", "sets, queues and counters")
    }
}

/// Counts and names the operations that are irrelevant to a property by its definition.
pub(crate) fn unchecked(history: &History, property: &str) -> Option<String> {
    let is_irrelevant: fn(&str) -> bool = match property {
        "constant-total" | "strong-eventual" => |function| function != "read",
        "ordered-delivery" => |function| Kafka::CONTROLS.contains(&function),
        _ => return None,
    };

    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for function in (0..history.len()).map(|index| history.function(index)).filter(|name| is_irrelevant(name)) {
        *counts.entry(function).or_default() += 1;
    }
    let named = Vec::from_iter(counts.iter().map(|(function, count)| format!("{count} `{function}`")));
    (!named.is_empty()).then(|| format!("{property} does not check these operations: {}", named.join(", ")))
}

/// Anomalies that a property allows, one sentence each: those of the first object that has any.
pub(crate) fn tolerated(subject: &Subject<'_>, property: &str) -> Vec<String> {
    let of_object = |(key, indices): &Object| {
        let ops = Operations { history: subject.history, key, indices };
        let mut found = match property {
            "durable" if subject.model.as_any().is::<Set>() => set::tolerated(ops),
            "durable" if is_queue(subject) => queue::tolerated(ops),
            "ordered-delivery" => kafka::tolerated(ops),
            _ => Vec::new(),
        };
        found.iter_mut().filter(|_| !key.is_nil()).for_each(|text| text.insert_str(0, &format!("key {key}: ")));
        found
    };
    subject.objects.iter().map(of_object).find(|found| !found.is_empty()).unwrap_or_default()
}

/// The violation of an invariant that a property implies, if there is one.
pub(crate) fn broken(subject: &Subject<'_>, object: &Object, property: &str) -> Option<Verdict> {
    let level = Level::find(property);
    // Each operation is a transaction of its own.
    let is_linearizable = matches!(property, "linearizable" | "strict-serializable");
    let is_sequential = is_linearizable || matches!(property, "sequential" | "strong-session-serializable");
    let has_snapshots = is_sequential || level.is_some_and(|level| level.forbids.has(Anomaly::GSingle));
    let model = subject.model.as_any();
    if is_sequential && is_queue(subject) {
        return Some(on(subject, object, queue::plausible)).filter(|verdict| matches!(verdict, Verdict::Violated(_)));
    }
    let invariant = |ops: Operations<'_>| {
        if let Some(counter) = model.downcast_ref::<Counter>() {
            if is_sequential || implies(property, "monotonic-reads") {
                counter::monotonic(ops, is_linearizable)?;
            }
            return if is_linearizable {
                counter::out_of_bounds(ops, counter.initial, Bounds::Necessary)
            } else {
                Ok(())
            };
        }
        if model.is::<Set>() && property != DURABLE.id {
            return set::plausible(ops, is_linearizable);
        }
        match model.downcast_ref::<Bank>() {
            Some(bank) if has_snapshots => bank::constant_total(ops, bank),
            _ if is_linearizable && model.is::<Kafka>() => kafka::ordered_delivery(ops),
            _ => Ok(()),
        }
    };
    violation(subject, object, invariant)
}

/// The violation if one of these reads, all called after the last change had returned, lacks an acknowledged update.
pub(crate) fn lost_by(subject: &Subject<'_>, object: &Object, reads: &[u32]) -> Option<Verdict> {
    let model = subject.model.as_any();
    let invariant = |ops: Operations<'_>| match model.downcast_ref::<Counter>() {
        Some(counter) => counter::final_sums(ops, counter.initial, reads),
        None if model.is::<Set>() => set::complete(ops, reads),
        None => Ok(()),
    };
    violation(subject, object, invariant)
}
