//! What the servers of a run add to the verdict on its history: their logs around a violation, and the races in their spans.

use crate::{Context, Inputs, RaceOptions};
use causet_harness::runner::TRACES_FILE;
use causet_harness::runner::{Disruption, ServerLogs, TrialPlan};
use causet_report::outcome::{Answer, Coverage, LiveRun, RemarkKind, Report, ViolationPeriod};
use causet_report::units::counted;

/// The cause of a violation often precedes its operations. Lines are dated when they are seen, which is a little late.
const LEAD_NS: u64 = 2_000_000_000;
const LAG_NS: u64 = 100_000_000;

/// The period of the first counterexample. One without operations, such as a failed restart, is at the end of the run.
pub(super) fn around_violation(report: &Report, run: &LiveRun, logs: &ServerLogs) -> Option<ViolationPeriod> {
    let result = report.results.iter().find(|result| result.answer == Answer::Violated)?;
    let operations = result.counterexamples.iter().take(1).flat_map(|example| &example.operations);
    let times = operations.flat_map(|of| [of.call_ns, of.return_ns]).flatten().map(|time_ns| time_ns as u64);
    let last_fault_ns = run.faults.last().map_or(0, |fault| fault.start_ns as u64);

    let start_ns = times.clone().min().unwrap_or(last_fault_ns).saturating_sub(LEAD_NS);
    let end_ns = times.max().unwrap_or(run.elapsed_ns).saturating_add(LAG_NS);
    Some(ViolationPeriod { start_ns, end_ns, logs: logs.during(&(start_ns..=end_ns)) })
}

/// What a violation after a power loss rests on.
pub(super) fn disk_assumption(run: &LiveRun) -> Option<String> {
    let end_ns = run.around_violation.as_ref()?.end_ns;
    run.disk_changes.iter().find(|change| change.fault == Disruption::PowerLoss.id() && change.at_ns <= end_ns)?;
    Some(
        "no `sync` or `syncfs` went unseen; Causet sees them only with a cluster file and seccomp (`causet explain power-loss`)"
            .to_owned(),
    )
}

/// Adds the races in the spans of the nodes. In a cluster without roles, only the observed ones count.
pub(super) fn add_races(trial: &TrialPlan, run: &LiveRun, context: &Context, report: &mut Report) {
    // The search orders statements by the clocks of the nodes.
    if trial.faults.contains(&Disruption::ClockJump) {
        return;
    }

    let traces = trial.out.join(TRACES_FILE).display().to_string();
    let search = crate::races(&Inputs::new([&traces]), &RaceOptions::default(), context);
    let errors = search.errors.iter().map(|error| format!("not searched for races: {error}"));
    report.remark(&traces, RemarkKind::Warning, errors);
    if !run.roles.is_empty() {
        report.cause = report.cause.take().or(context.stopped());
    }
    let (Some(found), Some(coverage)) = (search.races, search.race_coverage) else { return };

    if run.roles.is_empty() {
        let text = format!("the spans show {}; `causet races` lists them", counted(found.len() as u64, "race"));
        report.remark(&traces, RemarkKind::Warning, (!found.is_empty()).then_some(text));
        report.add_observed_races(found);
    } else if coverage.statements > 0 {
        report.set_races(found, coverage);
        // Nobody has asked for this search, so statements that it can't read do not withhold the pass.
        let gate = report.gate.get_or_insert_default();
        gate.coverage.iter_mut().for_each(Coverage::accept_omissions);
        let gaps = gate.gaps.drain(..).map(|gap| gap.message);
        let warnings: Vec<String> = gaps.chain(gate.warnings.drain(..).map(|warning| warning.message)).collect();
        report.remark(&traces, RemarkKind::Warning, warnings.iter().map(|warning| format!("races: {warning}")));
    }
}
