//! Explains a violation: the mechanism, the node, the fault, and the steps that show them.
//!
//! Nothing here knows a protocol or what a message means. Happens-before alone explains little, because any message
//! carries it, so the method follows data:
//!
//! 1. `anomaly` names the result that is wrong, and the value that it missed, doubled or invented. `probe` asks the checker.
//! 2. `execution` is the run as events and messages on one clock, from spans, from a journal or from the history alone.
//! 3. `route` finds who answered an operation, `trail` which servers had the value, and `shared_state` what they stored in
//!    a service. `disturbances` finds crashes, pauses, and lost, late and duplicated messages.
//! 4. `ending`, `replicas` and `sums` find where the way of the value ended, which gives the mechanism and the node; `blame`
//!    chooses the fault. These are judgments, with a confidence.
//! 5. `story` and `wording` tell what the records show, and `excerpt` cuts it out for a diagram. These are observations.
//! 6. `misstep` names the step at which the way ended, and the earlier one that it contradicts.
//!
//! A node is a `service.instance.id`, or else a host or a service. A new `causet.incarnation` is a restart, and so is a
//! new `process.pid` if exactly one other process ended before it began. Messages are remote parents and links, and
//! they align the servers' clocks with the clients'. A gateway that calls on behalf of a client counts as that client.
//! Without `:node`, Jepsen's thread i is assumed to talk to node i. Maelstrom's services are never blamed.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

mod accesses;
mod anomaly;
mod blame;
mod clues;
mod content;
mod ending;
mod excerpt;
mod from_history;
mod from_journal;
mod matching;
mod misstep;
mod place;
mod probe;
mod replicas;
mod route;
mod shared_state;
mod story;
mod succession;
mod sums;
mod trail;
mod unreadable;
mod values;
mod wording;

use anomaly::Anomaly;
use causet_checkers::Query;
use causet_checkers::budget::Stop;
use causet_checkers::history::History;
use causet_execution::disturbances::Disturbances;
use causet_execution::execution::Execution;
use causet_execution::{from_spans, go_on};
use causet_formats::journal::JournalEvent;
use causet_formats::sidenotes::Sidenotes;
use causet_report::outcome::{CheckResult, Violation, Why};
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;
use clues::Clues;
pub use unreadable::unreadable_values;

/// What is known about a run, beside its operations.
#[derive(Clone, Copy, Default)]
pub enum RunRecords<'a> {
    /// Nothing.
    #[default]
    Nothing,
    /// Its spans, and the operations in them, whose positions are the indexes of their spans.
    Spans(&'a SpanStore, &'a History),
    /// Its messages.
    Journal(&'a [JournalEvent]),
}

/// A history with the run that produced it.
pub struct Inquiry<'a> {
    history: &'a History,
    notes: &'a Sidenotes,
    run: Option<(Execution<'a>, Disturbances)>,
    stop: Stop,
}

impl<'a> Inquiry<'a> {
    /// Relates a history to the records. If they have none of its operations, the history stands alone.
    /// O(events × log events), or until `stop` is raised; after that, nothing is explained.
    pub fn new(history: &'a History, notes: &'a Sidenotes, records: RunRecords<'a>, stop: &Stop) -> Self {
        let execution = match records {
            RunRecords::Nothing => None,
            RunRecords::Spans(spans, operations) => matching::spans_of(history, notes, spans, operations, stop)
                .and_then(|(operations, shift)| from_spans::of_operations(spans, operations, shift, stop)),
            RunRecords::Journal(events) => from_journal::execution(history, events, stop),
        };
        let with_disturbances = |execution| {
            let disturbances = Disturbances::of(&execution, stop)?;
            Some((execution, disturbances))
        };
        Self { history, notes, run: execution.and_then(with_disturbances), stop: stop.clone() }
    }

    /// Explains a counterexample that a check found in the history. The caller fills in the input.
    pub fn explain(&self, violation: &Violation, how: &CheckedAs<'_>) -> Option<Why> {
        self.explain_redacted(violation, how, &Privacy::new(true))
    }

    /// Also redacts recorded names before it shortens them, since a part of a private value can't be recognized later.
    pub fn explain_redacted(&self, violation: &Violation, how: &CheckedAs<'_>, privacy: &Privacy) -> Option<Why> {
        if is_about_availability(violation) {
            return None;
        }
        let mut how = how.clone();
        how.query.budget.stop = self.stop.clone();
        // Checks that were stopped say nothing, and an anomaly from them would be another one.
        go_on(&self.stop)?;
        let anomaly = Anomaly::of(self.history, violation, &how)?;
        go_on(&self.stop)?;
        let explain = |execution: &Execution<'_>, disturbances: &Disturbances| {
            let clues = Clues::new(self.history, execution, disturbances, &anomaly, privacy)?;
            let ending = place::Ending::of(&clues);
            let blame = blame::blame(&clues, &ending, self.notes);
            let why = story::tell(&clues, &ending, &blame, self.notes);
            let keys = violation.partition.iter().map(ToString::to_string).collect();
            Some(Why { fingerprint: violation.fingerprint.clone(), keys, ..why })
        };
        let alone = || from_history::execution(self.history, self.notes, &anomaly.operations());
        let found = self.run.as_ref().and_then(|(execution, disturbances)| explain(execution, disturbances));
        found.or_else(|| explain(&alone()?, &Disturbances::default()))
    }
}

/// Whether a counterexample only counts calls that did not succeed. Each refusal may be right, so no result is wrong.
pub fn is_about_availability(violation: &Violation) -> bool {
    violation.because.iter().any(|reason| reason.kind == "unavailable")
}

/// How a history was checked, so that changed ones can be checked alike.
#[derive(Clone, Debug, Default)]
pub struct CheckedAs<'a> {
    /// The model, its options, and the property.
    pub query: Query<'a>,
    /// Whether operations before the history may be missing.
    pub begins_late: bool,
    /// Whether the check used another order than that of the history. Only the counterexample is examined then.
    pub has_other_order: bool,
}

impl<'a> CheckedAs<'a> {
    /// With the default options of the model, whose initial state is certain.
    pub fn from_known_start() -> Self {
        Self { query: Query { start_is_known: true, ..Query::default() }, ..Self::default() }
    }

    /// The same with the model and the property of a result.
    pub fn of(&self, result: &'a CheckResult) -> Self {
        let query = Query { model: Some(&result.model), property: &result.property, ..self.query.clone() };
        Self { query, ..*self }
    }
}

/// When the first wrong result of a counterexample's object returned, or when it was called if it never did.
pub fn onset(history: &History, violation: &Violation, how: &CheckedAs<'_>) -> Option<i64> {
    let (call, ret) = from_history::interval(history, anomaly::first_wrong(history, violation, how)?);
    Some(ret.unwrap_or(call))
}
