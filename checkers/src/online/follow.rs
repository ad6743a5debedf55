//! Checks the operations on one object in order of time, from an unknown state on, for any model.
//!
//! Operations are checked once all that were called before are known. Only those that run are then kept, and the possible
//! states; what is too much for that is counted, and the state is unknown again.
//!
//! If clocks may differ, a second follower lets each operation return that much later. Only its violations are real. What fails only
//! by the recorded times counts as not checked.

use super::operation::LiveOperation;
use crate::history::{History, HistoryBuilder, OPEN, Value};
use crate::models::{Call, ModelEntry, Options, Unsupported};
use crate::properties::linearizability::refused;
use crate::search::{AnyStream, Settled, Ticket};
use crate::verdict::{Counterexample, Verdict};
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

/// Possible orders of concurrent operations.
const ORDERS: usize = 2000;
/// Bytes of the possible states of one object.
const STATES: usize = 256 << 10;
/// Operations that are kept to show them with a violation.
const SHOWN: usize = 8;

/// The operations on one object that were checked last.
pub(super) struct Follower {
    pub(super) model: &'static ModelEntry,
    stream: Box<dyn AnyStream>,
    pub(super) begin: i64,
    /// The time up to which operations were checked.
    until: i64,
    /// Operations that run or returned a short time ago.
    recent: BTreeMap<Ticket, LiveOperation>,
    skipped: u64,
    pub(super) size: usize,
    /// How much later than recorded its operations return.
    slack: i64,
    lenient: Option<Box<Self>>,
}

impl Follower {
    /// Begins at a time after which every return is known. Clocks may differ by `skew`.
    pub(super) fn new(
        model: &'static ModelEntry,
        options: &[(String, Value)],
        begin: i64,
        skew: i64,
    ) -> Result<Self, String> {
        let with_slack = |slack: i64| {
            let stream = model.stream(&Options(options), ORDERS);
            let stream = stream.map_err(|(name, expected)| format!("option `{name}` must be {expected}"))?;
            let (until, recent) = (begin.saturating_add(slack), BTreeMap::new());
            Ok::<_, String>(Self { model, stream, begin, until, recent, skipped: 0, size: 0, slack, lenient: None })
        };
        Ok(Self { lenient: (skew > 0).then(|| with_slack(skew)).transpose()?.map(Box::new), ..with_slack(0)? })
    }

    /// The difference between clocks that it allows for.
    pub(super) fn skew(&self) -> i64 {
        self.lenient.as_ref().map_or(0, |lenient| lenient.slack)
    }

    /// Whether an operation should have been checked already.
    pub(super) fn is_late(&self, operation: &LiveOperation) -> bool {
        operation.call <= self.until
    }

    /// Checks what happened up to `end`, with all further operations that were called by then. Returns a violation.
    pub(super) fn follow(
        &mut self,
        key: &Value,
        mut operations: Vec<LiveOperation>,
        end: i64,
    ) -> Result<Option<(History, Verdict)>, Unsupported> {
        if let Some(lenient) = &mut self.lenient
            && let Some(violation) = lenient.follow(key, operations.clone(), end)?
        {
            return Ok(Some(violation));
        }

        operations.retain(|operation| !operation.has_failed(self.model));
        for operation in operations.iter_mut().filter(|operation| operation.has_returned()) {
            operation.ret = operation.ret.saturating_add(self.slack).min(OPEN - 1);
        }
        let (late, mut new): (Vec<_>, Vec<_>) = operations.into_iter().partition(|operation| self.is_late(operation));
        let has_late = !late.is_empty();
        for operation in late {
            // Others took effect before.
            if operation.ret > self.until {
                self.call(operation)?;
            }
        }
        if has_late {
            self.stream.forget();
        }
        new.sort_by_key(|operation| operation.call);
        let running = self.recent.iter().filter(|(_, one)| self.runs(one));
        let mut returns: BTreeSet<(i64, Ticket)> = running.map(|(ticket, one)| (one.ret, *ticket)).collect();
        for operation in new {
            // A call at the time of a return is concurrent with it.
            self.settle(&mut returns, operation.call)?;
            let ret = operation.has_returned().then_some(operation.ret);
            let ticket = self.call(operation)?;
            returns.extend(ret.map(|ret| (ret, ticket)));
        }
        self.settle(&mut returns, end.saturating_add(1))?;
        self.until = self.until.max(end);
        match self.stream.settled() {
            Settled::Violated(..) if self.lenient.is_some() => self.stream.forget(),
            Settled::Violated(ticket, states) => return Ok(Some(self.violation(key, ticket, states))),
            Settled::Holds(_) => {}
        }
        self.tidy();
        Ok(None)
    }

    /// Whether an operation had not returned by the time up to which operations were checked.
    fn runs(&self, operation: &LiveOperation) -> bool {
        operation.has_returned() && operation.ret > self.until
    }

    fn call(&mut self, operation: LiveOperation) -> Result<Ticket, Unsupported> {
        // Equal numbers of two processes could only hide a violation.
        let process = FixedState::default().hash_one(&operation.process) as u32;
        let ticket = self.stream.call(process, &operation.function, operation.input.clone());
        if !operation.has_returned() {
            self.stream.crash(ticket)?;
        }
        self.recent.insert(ticket, operation);
        Ok(ticket)
    }

    /// Adds the returns before a time.
    fn settle(&mut self, returns: &mut BTreeSet<(i64, Ticket)>, before: i64) -> Result<(), Unsupported> {
        while let Some((_, ticket)) = returns.first().copied().filter(|(ret, _)| *ret < before) {
            returns.pop_first();
            self.stream.ok(ticket, &self.recent[&ticket].output)?;
        }
        Ok(())
    }

    /// Forgets what can't matter any more.
    fn tidy(&mut self) {
        if self.stream.size() > STATES {
            self.stream.forget();
        }
        // An operation is checked when all that were called before its return have returned.
        let running = self.recent.values().filter(|operation| self.runs(operation));
        let oldest = running.map(|operation| operation.call).min().unwrap_or(i64::MAX);
        let mut spare = self.recent.len().saturating_sub(SHOWN);
        self.recent.retain(|_, operation| {
            let is_kept = spare == 0 || operation.has_returned() && operation.ret >= oldest;
            spare -= usize::from(!is_kept);
            is_kept
        });
        self.size = self.stream.size() + self.recent.values().map(LiveOperation::size).sum::<usize>();
        self.size += self.lenient.as_ref().map_or(0, |lenient| lenient.size);
    }

    /// How many operations were too many to check, since the last call.
    pub(super) fn skipped(&mut self) -> u64 {
        let skipped = self.stream.skipped();
        skipped - std::mem::replace(&mut self.skipped, skipped)
    }

    /// The violation, with the operations around it.
    fn violation(&self, key: &Value, failed: Ticket, states: Vec<String>) -> (History, Verdict) {
        let end = self.recent.get(&failed).map_or(i64::MAX, |operation| operation.ret);
        let before = self.recent.range(..failed).filter(|(_, one)| one.call <= end).rev().take(SHOWN);
        let after = self.recent.range(failed..).filter(|(_, one)| one.call <= end);
        let shown: BTreeMap<&Ticket, &LiveOperation> = before.chain(after).collect();
        let mut builder = HistoryBuilder::new();
        for &operation in shown.values() {
            let ret = operation.ret - if operation.has_returned() { self.slack } else { 0 };
            LiveOperation { ret, ..operation.clone() }.record(&mut builder, key, false);
        }
        let history = builder.finish();
        let failed_at = shown.keys().position(|ticket| **ticket == failed).map(|at| at as u32);
        let was = match &states[..] {
            [] => "no state allows it".to_owned(),
            states => format!("the {} was {}", self.stream.noun(), states.join(" or ")),
        };
        let only_reads = |at: u32| {
            let wrong = history.operation(at);
            let (function, output) = (history.function(at as usize), Some(&wrong.output));
            self.model.only_reads(&Call { function, input: &wrong.input, output, process: wrong.process })
        };
        let because = failed_at.map(|at| refused(&history, at, only_reads(at), &was));
        let mut example = Counterexample {
            partition: key.clone(),
            operations: (0..history.len() as u32).collect(),
            failed_at,
            states,
            because: because.into_iter().collect(),
            engine: "stream",
            ..Counterexample::default()
        };
        example.conclusion = example.stated_conclusion(&history, only_reads);
        (history, Verdict::Violated(vec![example]))
    }
}
