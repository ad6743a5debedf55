//! Judges the transactions of a counterexample as a history of their own.
//!
//! Leaving out a writer would turn each read of its values into a violation. So each such write gets a *stand-in*: a
//! transaction with that one write, which may take effect at any time or never. What the rest still violates does not depend
//! on the transactions that were left out.

use super::analysis::{IsolationAnalysis, Judgement};
use super::levels::{Anomaly, Level};
use super::shrink::shrink;
use super::table::Table;
use super::words::SHOWS_ORDER;
use crate::budget::Budget;
use crate::history::{Action, History, LIST, Status, Step};
use crate::verdict::{CauseKind, Counterexample, Verdict};
use std::collections::BTreeMap;

/// The steps for one recheck. A verdict on transactions has only one counterexample.
const STEPS: u64 = 1 << 23;

/// The attempts to do with less evidence. Each one scans the history for stand-ins.
const MAX_ATTEMPTS: u32 = 24;

/// With more evidence than this, the cycle would be hard to find in the report, so it stays an excerpt.
const MAX_EVIDENCE: usize = 8;

impl IsolationAnalysis<'_> {
    /// Whether the transactions of a counterexample show its violation; `None` if that is undecided. A cycle gains the
    /// transactions that its order of versions follows from.
    pub(crate) fn confirms(&self, level: &Level, example: &mut Counterexample, budget: &Budget) -> Option<bool> {
        if let Some(table) = &self.table {
            return self.confirms_with_predicates(table, level, example, budget);
        }

        let all = &self.transactions;
        let last = example.because.last()?;
        let wrong_read =
            all.findings.iter().find(|it| it.transaction == last.from && it.oddity.anomaly().id() == last.kind);
        if let Some(wrong_read) = wrong_read {
            let mut shown = example.operations.clone();
            shown.sort_unstable();
            let history = with_stand_ins(all.history, &shown, level, Lists::Whole);
            let findings = IsolationAnalysis::new(&history, self.initial).ok()?.transactions.findings;
            let mut same = findings.iter().filter(|it| it.oddity.anomaly() == wrong_read.oddity.anomaly());
            return Some(same.any(|it| history.operation(it.transaction) == all.history.operation(last.from)));
        }

        let is_violated_with =
            |others: &[u32]| self.is_violated_by([&example.operations, others].concat(), level, budget);
        if is_violated_with(&[]) == Some(true) {
            return Some(true);
        }

        let mut evidence = all.with_evidence(example.operations.clone());
        evidence.retain(|transaction| !example.operations.contains(transaction));
        if !is_violated_with(&evidence)? {
            return Some(false);
        }

        let mut attempts = 0..MAX_ATTEMPTS;
        shrink(&mut evidence, |others| attempts.next().and_then(|_| is_violated_with(others)));
        if evidence.len() > MAX_EVIDENCE {
            return Some(false);
        }
        all.add_evidence(example, &evidence, SHOWS_ORDER);
        Some(true)
    }

    fn is_violated_by(&self, mut part: Vec<u32>, level: &Level, budget: &Budget) -> Option<bool> {
        part.sort_unstable();
        part.dedup();

        let lists = if level.forbids.has(Anomaly::G1c) { Lists::Shortened } else { Lists::Whole };
        let history = with_stand_ins(self.transactions.history, &part, level, lists);
        let part = IsolationAnalysis::new(&history, self.initial).ok()?;
        let budget = Budget { steps: Some(STEPS), ..budget.clone() };
        match part.decide(level, &mut budget.meter()) {
            Judgement::Holds => Some(false),
            Judgement::Odd(_) | Judgement::Circular(_) | Judgement::Disordered(_) => Some(true),
            Judgement::Unknown(cause) if cause.kind == CauseKind::Unsupported => {
                part.despite_repeats(level, &budget).as_ref().and_then(Verdict::is_violation)
            }
            Judgement::Unknown(_) => None,
        }
    }

    fn confirms_with_predicates(
        &self,
        table: &Table<'_>,
        level: &Level,
        example: &mut Counterexample,
        budget: &Budget,
    ) -> Option<bool> {
        if table.wrong_result().is_none() {
            let lowered = table.lowered(level).ok()?;
            return IsolationAnalysis::new(&lowered, self.initial).ok()?.confirms(level, example, budget);
        }

        // The initial rows are a premise, as an initial value is.
        let history = self.transactions.history;
        let init = (0..history.len() as u32).find(|&index| history.function(index as usize) == "init");
        let shown = history.only(example.operations.iter().copied().chain(init));
        let again = Table::new(&shown, self.initial.or(history.initial())).ok()?.wrong_result();
        Some(again?.because.last()?.kind == example.because.last()?.kind)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Lists {
    Whole,
    /// Without the inner elements that one other transaction appended. They may be thousands, and no cycle needs them.
    Shortened,
}

/// A value of a key that the part has read.
#[derive(Default)]
struct Observed {
    reads: usize,
    /// Whether a read ended with it, or the part wrote it.
    is_needed: bool,
    /// Its writes outside of the part. More than one for each read would add no possibility.
    stand_ins: Vec<Step>,
}

/// The transactions of a `part` (in ascending order), after stand-ins for the other writes that they may have read.
fn with_stand_ins(history: &History, part: &[u32], level: &Level, lists: Lists) -> History {
    let steps = history.steps();
    let steps_of = |index: u32| steps.of(index as usize).unwrap_or_default();

    let mut observed: BTreeMap<(u32, u32), Observed> = BTreeMap::new();
    let committed = part.iter().copied().filter(|&index| history.operation(index).status == Status::Ok);
    for read in committed.flat_map(steps_of).filter(|step| step.action == Action::Read) {
        let values = if read.value & LIST == 0 { &[read.value] } else { steps.lists.get(read.value & !LIST) };
        for value in values {
            let entry = observed.entry((read.key, *value)).or_default();
            entry.reads += 1;
            entry.is_needed |= values.last() == Some(value);
        }
    }

    let aborted = if level.forbids.has(Anomaly::G1a) { 0 } else { history.failed() };
    for writer in 0..(history.len() + aborted) as u32 {
        for write in steps_of(writer).iter().filter(|step| step.action != Action::Read) {
            let Some(entry) = observed.get_mut(&(write.key, write.value)) else { continue };
            if part.binary_search(&writer).is_ok() {
                entry.is_needed = true;
            } else if entry.stand_ins.len() < entry.reads {
                entry.stand_ins.push(*write);
            }
        }
    }
    observed.retain(|_, entry| lists == Lists::Whole || entry.is_needed || entry.stand_ins.len() != 1);

    let stand_ins: Vec<&[Step]> = observed.values().flat_map(|entry| entry.stand_ins.chunks(1)).collect();
    let rows = stand_ins.iter().copied().chain(part.iter().copied().map(steps_of));
    let selected = steps.select(rows, |key, element| observed.contains_key(&(key, element)));
    history.only(part.iter().copied()).after_pending(stand_ins.len()).with_steps(selected)
}
