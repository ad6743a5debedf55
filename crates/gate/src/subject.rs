//! What an expectation is evaluated on, and its result.

use crate::replaced::answer_of_all;
use crate::times::RecordedTimes;
use causet_report::outcome::{Answer, FailingValue, FailingValues, SpanRef};
use causet_traces::calls::Family;
use causet_traces::calls::{RequestForest, Summaries};
use causet_traces::causal::CausalGraph;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use causet_traces::conditions::{Condition, Name, Names, condition};
use causet_traces::store::{SpanStore, StoredSpan};
use std::ops::Deref;

/// The spans that expectations are evaluated on.
#[derive(Clone, Copy)]
pub struct Observed<'a> {
    pub store: &'a SpanStore,
    pub family: &'a Family,
    /// Only claims about order ask for it. To build it takes longer than all else that a gate does.
    pub graph: &'a dyn Deref<Target = CausalGraph>,
    /// The number of spans that are known to be missing; `None` if incomplete traces are accepted as they are.
    pub missing: Option<usize>,
    /// The routes that the user has listed.
    pub routes: &'a [String],
    /// What all traces prove about clocks, also those of other partitions.
    pub times: &'a RecordedTimes,
    /// Requests that began at this time or later were left out, so that nothing is overdue after it.
    pub until_ns: u64,
}

impl<'a> Observed<'a> {
    pub(super) fn forest(&self) -> &'a RequestForest {
        self.family.forest(self.store)
    }

    pub(super) fn summaries(&self) -> &'a Summaries {
        self.family.summaries(self.store)
    }

    /// Whether what the traces lack can make a verdict unknown.
    pub(super) fn counts_gaps(&self) -> bool {
        self.missing.is_some()
    }

    /// How many spans may meet a condition although they are not counted: missing ones, those that lack the data, and
    /// those that a summary has replaced.
    pub(super) fn unseen(&self, condition: &Condition) -> usize {
        let Some(missing) = self.missing else {
            // A summary whose recorded durations are on both sides of a limit is no gap that could be accepted.
            let is_open = |span: usize| condition.answer(self.store, self.store.span(span)).is_none();
            return self.summaries().all().filter(|(span, _)| is_open(*span)).count();
        };

        // Every span has a name and a service.
        if matches!(condition, Condition::Named(_)) {
            return missing;
        }
        let is_open = |span: usize| answer_of_all(condition, self.store.span(span)).is_none();
        let replaced = self.summaries().all().filter(|(span, _)| is_open(*span)).map(|(_, summary)| summary.count - 1);
        missing
            + replaced.sum::<usize>()
            + self.store.iter().filter(|span| condition.answer(self.store, *span).is_none()).count()
    }

    /// How many spans have not ended, if that matters.
    pub(super) fn count_open<'s>(&self, open: impl Iterator<Item = StoredSpan<'s>>) -> usize {
        if self.counts_gaps() { open.count() } else { 0 }
    }
}

/// The result of an expectation.
pub struct Evaluation {
    pub answer: Answer,
    pub detail: String,
    pub exemplars: Vec<SpanRef>,
    /// The spans of a key that violates a rule by key, as rows.
    pub timeline: Vec<String>,
    /// The number of cases that break a claim.
    pub offenders: usize,
    /// What the verdict rests on.
    pub condition: Option<String>,
    /// How badly it fails, if it does.
    pub values: FailingValues,
}

impl Evaluation {
    pub(super) fn new(answer: Answer, detail: String, exemplars: Vec<SpanRef>) -> Self {
        Self {
            answer,
            detail,
            exemplars,
            timeline: Vec::new(),
            offenders: 0,
            condition: None,
            values: FailingValues::new(),
        }
    }

    /// Baselines store the name of the value. A name may recur in an expression, so a later part also has its offset.
    pub(super) fn with_value(self, call: &Node, value: FailingValue) -> Self {
        let part = if call.at == 0 { name_of(call).to_owned() } else { format!("{} at {}", name_of(call), call.at) };
        Self { values: FailingValues::from([(part, value)]), ..self }
    }
}

pub(super) fn name_of(call: &Node) -> &str {
    if let NodeKind::Call(name, _) = &call.kind { name } else { "" }
}

/// The arguments of a metric or a claim.
pub(super) fn arguments(call: &Node) -> &[Node] {
    if let NodeKind::Call(_, arguments) = &call.kind { arguments } else { &[] }
}

/// The spans that the arguments of a metric select.
pub(super) fn selection(node: &Node, arguments: &[Node], names: &Names<'_>) -> Result<Condition, SyntaxError> {
    Ok(match arguments {
        [] => Condition::All(Vec::new()),
        [Node { kind: NodeKind::Text(text), at }] => names.either(text, *at)?,
        [
            Node { kind: NodeKind::Text(service), at: service_at },
            Node { kind: NodeKind::Text(operation), at: operation_at },
        ] => Condition::All(vec![
            Condition::Named(Name::Service(names.service(service, *service_at)?)),
            names.operation(operation, *operation_at)?,
        ]),
        [one] => condition(one, names)?,
        _ => return Err((node.at, "expected a service, an operation, both, or a condition".to_owned())),
    })
}
