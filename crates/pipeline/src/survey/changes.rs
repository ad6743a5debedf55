//! What has changed from a reference to the surveyed traces.

use super::policy::{GENERAL_SLOWDOWN, Policy, Purpose};
use crate::Filter;
use causet_analyses::compare::pace::{GeneralSlowdown, Pace};
use causet_analyses::compare::structure::{Structure, StructureChanges};
use causet_analyses::compare::{Calls, covered_changes};
use causet_analyses::detect::{Availability, Outage};
use causet_analyses::root_cause;
use causet_report::outcome::{Analysis, Changes, Doubt, RemarkKind, Report, Severity, Tables, Unknown};
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};

/// Adds the changed calls to an analysis, with the coverage of those that the filter shows.
pub(crate) fn compare_calls(base: &Calls, head: &Calls, policy: &Policy<'_>, analysis: &mut Analysis) {
    let filter = policy.filter;
    let (mut changes, coverage) =
        covered_changes(base, head, policy.fail_on, &|call| filter.has(&call.service, &call.operation));
    if policy.purpose == Purpose::Diff {
        changes.calls.retain(|call| filter.has(&call.service, &call.operation));
        changes.significant = changes.calls.iter().filter(|call| !call.changed.is_empty()).count() as u64;
    }
    analysis.changes = Some(changes);
    analysis.cover(coverage);
}

/// What only `diff` counts of one side.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Profile {
    structure: Structure,
    pace: Pace,
    pub availability: Availability,
}

impl Profile {
    pub(super) fn new(store: &SpanStore, family: &Family, is_whole: bool) -> Self {
        let availability = Availability::of(store, family, is_whole);
        Self { structure: Structure::new(store, family), pace: Pace::new(store, family), availability }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.structure.merge(other.structure);
        self.pace.merge(other.pace);
        self.availability.merge(other.availability);
    }
}

/// Blames nobody for durations. If they would have failed the run, it is inconclusive: a busy machine is no way to pass.
fn set_timing_aside(slowdown: GeneralSlowdown, changes: &mut Changes, report: &mut Report) {
    let findings = report.analysis.root_causes.iter().map(|cause| root_cause::finding_of(&report.analysis, cause));
    let of_causes = findings.map(|finding| finding.map_or(Severity::Low, |finding| finding.severity));
    let Some(worst) = changes.calls.iter().filter_map(|call| call.severity).chain(of_causes).max() else { return };
    GeneralSlowdown::acquit(changes, &mut report.analysis.root_causes);
    report.analysis.findings.retain(|finding| finding.rule != root_cause::PASSING.id);

    report.remark(Changes::TIMING, RemarkKind::Warning, [format!("{slowdown}, so no service is blamed for durations")]);
    if report.fail_on.is_some_and(|limit| worst >= limit) {
        let detail = "the timing can't be compared; run again, or accept that with `--inconclusive pass`";
        report.cause.get_or_insert_with(|| Unknown::new(GENERAL_SLOWDOWN, detail));
    }
}

/// Turns the analysis of the head, with its root causes and changed calls, into the report of `diff`.
pub(super) fn conclude_diff(base: &Profile, head: &Profile, outages: &[Outage], filter: &Filter, report: &mut Report) {
    let Tables { distinctions, timeline, .. } = report.analysis.tables.take().unwrap_or_default();
    let mut changes = Changes { distinctions, timeline, ..report.analysis.changes.take().unwrap_or_default() };
    report.analysis.summary = None;

    if let Some(slowdown) = base.pace.general_slowdown(&head.pace)
        && !report.analysis.root_causes.first().is_some_and(GeneralSlowdown::is_explained_by)
    {
        set_timing_aside(slowdown, &mut changes, report);
    }

    let unvisited = base.structure.unvisited(&head.structure);
    let unvisited = (!unvisited.is_empty()).then(|| format!("not visited, so not compared: {}", unvisited.join(", ")));
    report.remark("HEAD", RemarkKind::Warning, unvisited);

    let names_tests = base.structure.names_tests() && head.structure.names_tests();
    let hint = "the spans name their tests; --by-test compares each test with itself, and also finds lost conditions and locks";
    report.remark("HEAD", RemarkKind::Warning, names_tests.then(|| hint.to_owned()));

    // A cause can be proven where no single kind of call is; then it is a finding, for the verdict.
    let shown = changes.calls.iter().filter_map(|call| call.severity).max();
    let causes =
        root_cause::take_findings(&mut report.analysis).into_iter().filter(|cause| Some(cause.severity) > shown);
    let StructureChanges { mut certain, doubtful } = base.structure.changes_by_certainty(&head.structure);
    let (failing, harmless): (Vec<_>, Vec<_>) =
        doubtful.into_iter().partition(|change| report.fail_on.is_some_and(|limit| change.severity >= limit));
    if let Some(change) = failing.iter().find(|change| filter.shows(change)) {
        let advice = Doubt::PossibleIds.answer().unwrap_or_default();
        let detail =
            format!("`{}` {}, but the other side has a similar call; {advice}", change.span.operation, change.title);
        report.cause.get_or_insert(Unknown::missing_data(detail));
    }
    certain.extend(harmless);
    let outages = outages.iter().map(|outage| outage.finding.clone());
    report.analysis.findings.splice(..0, outages.chain(certain).chain(causes));
    report.analysis.findings.retain(|finding| filter.shows(finding));
    report.diff = Some(changes);

    // A change that fails on any machine decides the run, so the advice to run it again would mislead.
    if report.reaches_threshold() {
        report.cause.take_if(|cause| cause.kind == GENERAL_SLOWDOWN);
    }
}
