//! The coverage of the judges whose results count what they were given.
//!
//! It is derived from those results, so it stays right when reports are merged, excused or read back. The other judges hand
//! theirs to [`Gate::cover`](super::Gate::cover) or [`Analysis::cover`](super::Analysis::cover).

use super::OmissionEffect::{self, Accepted, Empty, Named};
use super::{
    Answer, CheckResult, Completeness, Coverage, Doubt, EMPTY_FOLDER, EMPTY_RUN, Expectation, ExpectationKind, Finding,
    InputAccount, InputState, Judge, LabReport, Remark, RemarkKind, Report, Unknown,
};
use crate::units::counted;
use std::collections::{BTreeMap, BTreeSet};

impl Report {
    /// The coverage of each judge that has run, and last what all of them lack.
    pub(super) fn coverage(&self) -> Vec<Coverage> {
        let derived = [
            self.of_runs().or_else(|| self.of_checks()),
            self.of_expectations(),
            self.of_findings(),
            self.of_changes(),
        ];
        let handed = self.gate.iter().flat_map(|gate| gate.coverage.iter().cloned());
        let (lacks, mut all): (Vec<Coverage>, Vec<Coverage>) =
            handed.partition(|coverage| coverage.judge() == Judge::Inputs);
        all.extend(derived.into_iter().flatten());

        let mut inputs = self.of_inputs();
        for omission in lacks.iter().flat_map(Coverage::omissions) {
            inputs.stress(|inputs| inputs.note(omission.reason, omission.effect));
        }
        if all.is_empty() && inputs.is_sufficient() && !self.has_content() {
            let verb = match &*self.command {
                "why" => "explain",
                "" | "races" | "mutants" => "check",
                command => command,
            };
            inputs.note(format!("nothing to {verb}"), Empty);
        }

        all.extend((!inputs.omissions().is_empty()).then_some(inputs));
        all
    }

    /// Whether the report says anything although no judge has run.
    fn has_content(&self) -> bool {
        let has_rows = match &self.lab {
            Some(LabReport::Mutants(rows)) => !rows.is_empty(),
            Some(LabReport::Sweep(sweep)) => !sweep.rows.is_empty(),
            _ => self.queried_spans() > Some(0),
        };
        let has_failed = !self.errors.is_empty() || self.gate.as_ref().is_some_and(|gate| !gate.gaps.is_empty());
        has_rows || has_failed || self.order.is_some() || self.diff.is_some() || self.analysis.spans() > 0
    }

    fn of_checks(&self) -> Option<Coverage> {
        self.results.first()?;
        let is_accepted = |result: &CheckResult| result.suspects_skew() && self.effect_of(result) == Answer::Holds;
        let (decided, undecided): (Vec<&CheckResult>, Vec<&CheckResult>) =
            self.results.iter().partition(|result| is_definite(result.answer) || is_accepted(result));

        // A history counts once, however many of its properties were checked.
        let mut histories: BTreeMap<&str, &CheckResult> = BTreeMap::new();
        for &result in &decided {
            let largest = histories.entry(&result.input).or_insert(result);
            *largest = std::cmp::max_by_key(*largest, result, |result| result.operations);
        }
        let mut coverage = Coverage::given(Judge::Checks, self.results.len() as u64).decided(decided.len() as u64);
        if let operations @ 1.. = histories.values().map(|result| result.operations).sum() {
            coverage = coverage.with_extent(counted(operations, "operation"));
        }

        let open_doubt = |result: &CheckResult| result.doubt.filter(|_| self.effect_of(result) == Answer::Unknown);
        for &doubt in Doubt::ALL {
            if let checks @ 1.. = undecided.iter().filter(|result| open_doubt(result) == Some(doubt)).count() as u64 {
                coverage.ask(doubt, checks, &format!("{} unknown", counted(checks, "check")));
            }
        }

        let states = undecided.iter().filter(|result| open_doubt(result).is_none()).map(|result| {
            let state = match (result.answer, &result.cause) {
                (Answer::Empty, _) if result.has_only_timeouts() => {
                    "in which every operation timed out or has no result".to_owned()
                }
                (Answer::Empty, _) => "without operations".to_owned(),
                (Answer::Error, _) => "with an error".to_owned(),
                (_, Some(cause)) => format!("unknown ({})", cause.kind),
                (_, None) => "unknown".to_owned(),
            };
            (state, OmissionEffect::of(self.effect_of(result)))
        });
        omit_each(&mut coverage, states);

        // While its violations fail the run, it does not matter what they hide.
        let is_pardoned =
            |result: &CheckResult| result.counts && result.undecided_counts && self.effect_of(result) == Answer::Holds;
        for result in decided.iter().filter(|result| is_pardoned(result)) {
            if let Some(doubt) = result.doubt {
                let state =
                    if doubt == Doubt::UntestedFault { "not tested under a fault" } else { "not fully searched" };
                coverage.ask(doubt, 0, &format!("{} in {} {state}", result.property, result.input));
            }
        }

        let levels = decided.iter().flat_map(|result| &result.levels).filter(|level| level.answer == Answer::Unknown);
        coverage.name(decided.iter().map(|result| result.undecided).sum(), "key", "undecided");
        coverage.name(levels.count() as u64, "level", "undecided");
        coverage.name(histories.values().map(|result| result.pending).sum(), "operation", "pending");
        coverage.stress(|coverage| self.name_unjudged(coverage, decided));
        Some(coverage)
    }

    /// What no check has judged although it is decided.
    fn name_unjudged(&self, coverage: &mut Coverage, decided: Vec<&CheckResult>) {
        let mut named = BTreeSet::new();
        let is_repeated = |remark: &&Remark| remark.cause.is_some_and(Doubt::leaves_operations_unjudged);
        for remark in self.remarks.iter().filter(is_repeated).filter(|remark| named.insert(&remark.text)) {
            coverage.note(&remark.text, Named);
        }
        if let Some(fields) = self.condition(decided) {
            coverage.note(format!("only {fields}"), Named);
        }
        let servers =
            self.run.iter().filter(|run| run.coverage.unattributed == 0).flat_map(|run| &run.coverage.servers);
        let silent: Vec<&str> = servers.filter(|server| server.ok == 0).map(|server| &*server.name).collect();
        if !silent.is_empty() {
            coverage.note(format!("no operation succeeded at {}", silent.join(", ")), Named);
        }
        if self.simulation().is_some_and(|simulation| simulation.unjudged.is_some()) {
            coverage.note("the history was not checked", Named);
        }
    }

    /// A search has a single result, which says nothing of its size.
    fn of_runs(&self) -> Option<Coverage> {
        let mut coverage = match self.lab.as_ref()? {
            LabReport::Search(search) => {
                let unknown = search.unknown.len() as u64;
                let mut coverage = Coverage::given(Judge::Runs, search.seeds)
                    .decided(search.seeds.saturating_sub(unknown))
                    .with_extent(counted(search.operations, "operation"));
                coverage.omit(unknown, "undecided", OmissionEffect::Unknown);
                let unjudged = search.unjudged.as_ref().map_or(0, |unjudged| unjudged.seeds);
                coverage.stress(|coverage| coverage.name(unjudged, "run", "without a check of the history"));
                coverage
            }
            LabReport::Exhaustive(search) if search.found.is_none() => {
                let mut coverage = all_decided(Judge::Runs, search.runs).with_extent(counted(search.states, "state"));
                if !search.complete {
                    let bound = format!("none longer than {}", counted(search.steps, "step"));
                    coverage.stress(|coverage| coverage.note(bound, Named));
                }
                coverage
            }
            // A sweep measures, and has a verdict only if a run fails.
            LabReport::Sweep(sweep) if sweep.rows.iter().any(|row| row.failed > 0) => {
                all_decided(Judge::Runs, sweep.rows.iter().map(|row| row.seeds).sum())
            }
            _ => return None,
        };

        for result in &self.results {
            match (&result.cause, result.doubt) {
                (Some(cause), Some(doubt)) => coverage.ask(doubt, 0, &cause.detail),
                (Some(cause), None) => coverage.note(&cause.detail, OmissionEffect::Unknown),
                (None, _) => {}
            }
        }
        if self.results.iter().any(|result| !result.counts) {
            coverage.accept_omissions();
        }
        Some(coverage)
    }

    fn of_expectations(&self) -> Option<Coverage> {
        // The other kinds have the coverage of their judges, except in the stored reports of earlier releases.
        let has_other_judges = !self.gate.as_ref()?.coverage.is_empty();
        let is_own = |each: &&Expectation| each.kind == ExpectationKind::Configured || !has_other_judges;
        let all: Vec<&Expectation> = self.expectations().iter().filter(is_own).collect();
        all.first()?;

        let undecided = all.iter().filter(|each| each.answer != Answer::Holds && !each.is_excusable());
        let decided = all.len() - undecided.clone().count();
        let mut coverage = Coverage::given(Judge::Expectations, all.len() as u64).decided(decided as u64);
        let states = undecided.map(|each| {
            let state = if each.answer == Answer::Empty { "without data" } else { "unknown" };
            (state.to_owned(), OmissionEffect::of(each.answer))
        });
        omit_each(&mut coverage, states);

        for condition in BTreeSet::from_iter(all.iter().filter_map(|each| each.condition.as_ref())) {
            coverage.stress(|coverage| coverage.note(format!("only {condition}"), Named));
        }
        Some(coverage)
    }

    /// Traces alone have no verdict, but a gate always has one.
    fn of_findings(&self) -> Option<Coverage> {
        let summary = self.analysis.summary.filter(|summary| summary.spans > 0)?;
        if self.fail_on.is_none() && self.gate.is_none() {
            return None;
        }
        let judge = if self.fail_on.is_some() { Judge::Findings } else { Judge::Traces };
        // Nobody has counted in an earlier release's report, or if a limit stopped the detectors. Its traces were only read,
        // and its cause and gaps say what withholds the pass.
        let counted_by_judge = self.analysis.coverage_of(judge).cloned();
        let mut coverage = counted_by_judge
            .unwrap_or_else(|| all_decided(Judge::Traces, summary.traces))
            .with_extent(counted(summary.spans, "span"));

        let orphans = self.analysis.findings.iter().filter(|finding| finding.rule == Finding::ORPHANS);
        coverage.name(orphans.map(|finding| finding.count).sum(), "span", "with a missing parent");
        if self.fail_on.is_none() && self.results.is_empty() && self.expectations().is_empty() {
            coverage.note("no finding can fail the gate", Accepted);
        }
        Some(coverage)
    }

    fn of_changes(&self) -> Option<Coverage> {
        self.fail_on?;
        // As with findings, an earlier release's report only says what was read.
        let read = self.diff.as_ref().map(|diff| all_decided(Judge::Traces, diff.base.traces + diff.head.traces));
        // A route that became slower may hide among the new operations, under other ids.
        let compared = self.analysis.coverage_of(Judge::Changes).cloned();
        compared.map(|coverage| coverage.stressing(Coverage::ONLY_IN_HEAD)).or(read)
    }

    fn of_inputs(&self) -> Coverage {
        let mut coverage = Coverage::given(Judge::Inputs, 0);
        if self.errors.is_empty() && self.analysis.summary.is_some_and(|summary| summary.spans == 0) {
            coverage.note("nothing to analyze", Empty);
        }

        let (vacant, others): (Vec<&InputAccount>, Vec<&InputAccount>) =
            self.inputs.iter().partition(|input| matches!(input.ignored_by.as_deref(), Some(EMPTY_FOLDER | EMPTY_RUN)));
        if !vacant.is_empty() {
            coverage.note(format!("{} without data", counted(vacant.len() as u64, "input")), Empty);
        }
        coverage.stress(|coverage| self.name_unread(coverage, &others));

        let gaps = self.gate.iter().flat_map(|gate| &gate.gaps).filter(|gap| gap.judge.is_none());
        for (answer, state) in [(Answer::Unknown, "missing data in"), (Answer::Empty, "no data from")] {
            let places = BTreeSet::from_iter(gaps.clone().filter(|gap| gap.answer == answer).map(|gap| &gap.place));
            let Some(first) = places.first() else { continue };
            let more = if places.len() > 1 { format!(" and {} more", places.len() - 1) } else { String::new() };
            coverage.note(format!("{state} {first}{more}"), OmissionEffect::of(answer));
        }
        coverage.name(gaps.filter(|gap| gap.answer == Answer::Violated).count() as u64, "command", "failed");

        // Warnings say what a verdict does not, such as that a property allows an anomaly.
        let warnings = self.remarks.iter().filter(|remark| remark.kind == RemarkKind::Warning).count();
        if warnings > 0 {
            coverage.note(format!("see {}", counted(warnings as u64, "warning")), Named);
        }
        if let Some(Unknown { kind, detail }) = &self.cause {
            coverage.note(format!("{kind}: {detail}"), OmissionEffect::Unknown);
        }
        coverage
    }

    /// A judge that can't do without these parts has a gap, a cause or an unknown result for them.
    fn name_unread(&self, coverage: &mut Coverage, inputs: &[&InputAccount]) {
        let read = inputs.iter().filter(|input| input.state == InputState::Read);
        coverage.name(read.clone().map(|input| input.skipped.total()).sum(), "piece", "of the input skipped");
        if self.cause.is_none() {
            coverage.name(read.clone().filter(|input| input.is_barren()).count() as u64, "input", "without data");
        }
        if read.count() > 0 {
            let unreadable = inputs.iter().filter(|input| input.state == InputState::Unreadable);
            coverage.name(unreadable.count() as u64, "input", "unreadable");
        }
        coverage.name(inputs.iter().filter(|input| input.is_passed_over()).count() as u64, "file", "ignored");
        if self.repairs.iter().any(|repair| repair.id == Completeness::SAMPLING) {
            coverage.note("the traces are sampled", Named);
        }
        if let Some(filtered) = &self.filtered {
            let unselected = filtered.read.spans.saturating_sub(filtered.matching.spans);
            coverage.name(unselected, "span", "not selected");
        }
    }
}

fn is_definite(answer: Answer) -> bool {
    matches!(answer, Answer::Holds | Answer::Violated)
}

fn all_decided(judge: Judge, units: u64) -> Coverage {
    Coverage::given(judge, units).decided(units)
}

/// Omits one unit for each state, and counts equal ones together.
fn omit_each(coverage: &mut Coverage, states: impl Iterator<Item = (String, OmissionEffect)>) {
    let mut counts = BTreeMap::new();
    for state in states {
        *counts.entry(state).or_default() += 1;
    }
    for ((state, effect), count) in counts {
        coverage.omit(count, &state, effect);
    }
}
