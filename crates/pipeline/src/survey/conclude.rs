//! From the survey of all traces to findings, their coverage, and the reasons to withhold a pass.

use super::Survey;
use super::changes::{Profile, conclude_diff};
use super::policy::{Policy, Purpose};
use crate::Context;
use causet_analyses::detect::{self, Outage, Tallies, Unexamined};
use causet_analyses::root_cause;
use causet_report::outcome::{
    Analysis, Coverage, Finding, Judge, OmissionEffect, RemarkKind, Report, ServerAccount, Unknown,
};
use causet_traces::store::Watermark;

/// What the traces are compared with. The default is nothing.
#[derive(Clone, Copy, Default)]
pub(crate) struct Baseline<'a> {
    tallies: Option<&'a Tallies>,
    profile: Option<&'a Profile>,
}

impl<'a> Baseline<'a> {
    pub(crate) fn of(reference: &'a Survey) -> Self {
        Self { tallies: Some(&reference.tallies), profile: Some(&reference.profile) }
    }

    /// A reference that a program has counted beforehand.
    pub(crate) fn of_tallies(tallies: Option<&'a Tallies>) -> Self {
        Self { tallies, profile: None }
    }
}

/// What a configuration says about findings. The provided methods are those without one.
pub(crate) trait Rules {
    fn is_enabled(&self, _rule: &str) -> bool {
        true
    }

    /// Whether an expectation may count the findings of a rule.
    fn is_counted(&self, _rule: &str) -> bool {
        false
    }

    /// Whether an expectation rests on the jobs that continue a trace.
    fn follows_messages(&self) -> bool {
        false
    }

    /// Whether anything that decides the run rests on the fields of tables that nothing has read.
    fn rests_on_unread_fields(&self, _survey: &Survey) -> bool {
        true
    }

    /// Adds those findings by recorded names that the findings by route would hide.
    fn add_recorded(&self, _findings: &mut Vec<Finding>, _recorded: Vec<Finding>) {}

    /// Gives ranked findings their configured names and severities, and leaves them ranked.
    fn adjust(&self, _findings: &mut [Finding]) {}

    /// The findings that are neither known nor suppressed.
    fn unexcused(&self, findings: Vec<Finding>) -> Vec<Finding> {
        findings
    }
}

pub(crate) struct Unconfigured;

impl Rules for Unconfigured {}

impl Survey {
    /// Completes a report that has the overview, the root causes and the changed calls, as far as the subcommand has these.
    /// Returns the findings that would count if all undecided spans have failed.
    pub(crate) fn conclude(
        &self,
        baseline: Baseline<'_>,
        policy: &Policy<'_>,
        rules: &dyn Rules,
        context: &Context,
        report: &mut Report,
    ) -> Option<Vec<Finding>> {
        let conclusion = Conclusion { survey: self, baseline, policy, rules, context };
        report.add_repairs(self.leaked_contexts.iter().cloned());
        self.add_findings(baseline, policy, rules, report);

        // A gate has accounted for its inputs while it read them.
        if policy.purpose != Purpose::Gate {
            report.note_completeness();
        }
        conclusion.weigh_limits(report);
        conclusion.weigh_comparison(report);
        conclusion.weigh_incomplete_traces(report);
        conclusion.cover_detectors(report);
        let worst_case = conclusion.weigh_undecided_spans(report);
        conclusion.weigh_unread_fields(report);
        conclusion.mention_loose_ends(report);
        worst_case
    }

    /// The first step of a conclusion, which is all that the choice of example traces needs.
    pub(crate) fn add_findings(
        &self,
        baseline: Baseline<'_>,
        policy: &Policy<'_>,
        rules: &dyn Rules,
        report: &mut Report,
    ) {
        // One trace says nothing about its servers.
        report.analysis.servers = self.tallies.servers().filter(|_| policy.filter.trace.is_none()).cloned();
        if policy.finds_causes {
            detect::blame_servers(&mut report.analysis, baseline.tallies.map(Tallies::leaders));
        }
        // Without the messages of a cluster, nothing shows which causes are symptoms of a dead member.
        report.analysis.servers = all_servers(&self.tallies, policy);

        let outages = if let Some(base) = baseline.profile.filter(|_| policy.purpose == Purpose::Diff) {
            let mut outages = self.profile.availability.outages_since(&base.availability, &report.analysis.root_causes);
            outages.retain(|_| shows_outages(&self.tallies, policy));
            conclude_diff(base, &self.profile, &outages, policy.filter, report);
            outages
        } else {
            let recorded = self.as_recorded.as_ref().map(|survey| &survey.tallies);
            join_with_causes(detected(&self.tallies, recorded, baseline, policy, rules), &mut report.analysis);
            policy.filter.hide_findings(report);
            report.analysis.outages().next().map_or_else(Vec::new, |_| self.tallies.availability().outages())
        };
        if policy.finds_causes {
            outages.iter().for_each(|outage| outage.rank_in(&mut report.analysis));
            report.analysis.put_current_cause_first();
        }

        let reported = outages.iter().filter(|outage| outage.is_reported_in(&report.analysis));
        let periods = reported.flat_map(Outage::periods).collect();
        report.analysis.list_incidents(periods);
        report.analysis.watermark_ns = self.tallies.ragged_end().map(Watermark::ns);
    }
}

/// A selection may omit the calls that succeeded, and the messages of a cluster tell more than its clients.
fn shows_outages(tallies: &Tallies, policy: &Policy<'_>) -> bool {
    policy.filter.conditions.is_empty() && policy.filter.trace.is_none() && tallies.servers().is_none()
}

fn all_servers(tallies: &Tallies, policy: &Policy<'_>) -> Option<ServerAccount> {
    tallies.all_servers().filter(|_| policy.filter.trace.is_none())
}

/// The findings of the detectors, ranked.
fn detected(
    tallies: &Tallies,
    recorded: Option<&Tallies>,
    baseline: Baseline<'_>,
    policy: &Policy<'_>,
    rules: &dyn Rules,
) -> Vec<Finding> {
    let mut findings = tallies.judge(baseline.tallies, policy.thresholds);
    if let Some(recorded) = recorded {
        rules.add_recorded(&mut findings, recorded.judge(baseline.tallies, policy.thresholds));
    }
    if shows_outages(tallies, policy) {
        for Outage { finding, .. } in tallies.availability().outages() {
            detect::insert_ranked(&mut findings, finding);
        }
    }
    findings.retain(|finding| rules.is_enabled(&finding.rule));
    rules.adjust(&mut findings);
    findings.extend(tallies.short_faults(policy.thresholds).into_iter().filter(|short| rules.is_enabled(&short.rule)));

    let servers = all_servers(tallies, policy).filter(|_| rules.is_enabled(Finding::FAULTY_SERVER));
    detect::add_server_findings(servers.as_ref(), policy.thresholds, &mut findings);
    findings
}

/// A cause comes before its symptoms of the same severity.
fn join_with_causes(mut findings: Vec<Finding>, analysis: &mut Analysis) {
    let causes = root_cause::take_findings(analysis);
    findings.append(&mut analysis.findings);
    for cause in causes.into_iter().rev() {
        detect::insert_ranked(&mut findings, cause);
    }
    analysis.findings = findings;
}

/// Weighs what the findings of a survey leave open.
struct Conclusion<'a> {
    survey: &'a Survey,
    baseline: Baseline<'a>,
    policy: &'a Policy<'a>,
    rules: &'a dyn Rules,
    context: &'a Context,
}

impl Conclusion<'_> {
    fn weigh_limits(&self, report: &mut Report) {
        if self.survey.tallies.is_cut_short() {
            // A partition may have had a limit of its own.
            let cause =
                self.context.stopped().unwrap_or_else(|| Unknown::missing_data("a limit was reached".to_owned()));
            report.cause = Some(Unknown::new(cause.kind, format!("{} before the servers were examined", cause.detail)));
        }
    }

    fn weigh_comparison(&self, report: &mut Report) {
        if report.analysis.has_compared_nothing() {
            let reason = "nothing could be compared, because no operation has enough completed calls on both sides";
            self.policy.withhold_pass(reason.to_owned(), report);
        }
    }

    fn weigh_incomplete_traces(&self, report: &mut Report) {
        let Some(severity) = self.policy.fail_on.filter(|_| self.policy.requires_complete_traces) else { return };
        let missing = spans_that(self.survey.missing_spans, "is missing", "are missing");
        let untimed = spans_that(self.survey.untimed_spans, "has no known duration", "have no known duration");

        if let Some(spans) = missing.into_iter().chain(untimed).reduce(|first, second| format!("{first} and {second}"))
        {
            let reason = format!("{spans}, so that a finding of severity {severity} or above may be missing too");
            self.policy.withhold_pass(reason, report);
        }
    }

    /// Says what the detectors have examined, and what they have not.
    fn cover_detectors(&self, report: &mut Report) {
        let Self { survey, policy, .. } = self;
        let given = report.analysis.summary.map_or(0, |summary| summary.traces);
        let judge = if policy.fail_on.is_some() { Judge::Findings } else { Judge::Traces };
        let mut coverage = Coverage::given(judge, given).decided(survey.extent.traces);
        if policy.fail_on.is_some() {
            coverage.name(survey.untimed_spans, "span", "without a duration");
            coverage.name(survey.undecided.count(), "span", "with an undecided outcome");
        }

        let wants_faults = policy.thresholds.fault_severity().is_some() || self.can_fail(Finding::FAULTY_SERVER);
        let servers = survey.tallies.unexamined_servers(wants_faults);
        for Unexamined { rule, part, suspicion } in
            survey.tallies.unexamined().chain(&servers).filter(|of| self.rules.is_enabled(&of.rule))
        {
            let reason = format!("not examined: {part}");
            match suspicion {
                Some(suspicion) if self.can_fail(rule) => {
                    coverage.doubt(reason, suspicion.clone());
                    policy.withhold_pass(suspicion.clone(), report);
                }
                // These reports have no coverage of detectors that could name it.
                Some(suspicion) if !policy.has_verdict() || policy.purpose == Purpose::Diff => {
                    let text = format!("{reason}; {suspicion}");
                    self.context.warn(&text);
                    report.remark(rule, RemarkKind::Assumption, [text]);
                }
                _ => coverage.note(reason, OmissionEffect::Named),
            }
        }

        if policy.has_verdict() && given > 0 {
            report.analysis.cover(coverage);
        }
    }

    /// Whether a finding of a rule could fail the run.
    fn can_fail(&self, rule: &str) -> bool {
        let reaches_threshold = self.policy.fail_on.is_some_and(|limit| {
            // Faults of servers are informational unless they have a configured severity.
            rule != Finding::FAULTY_SERVER || self.policy.thresholds.fault_severity() >= Some(limit)
        });
        reaches_threshold || self.rules.is_counted(rule)
    }

    /// Undecided spans withhold the pass if their failures could fail the run. Returns the findings that would count then.
    fn weigh_undecided_spans(&self, report: &mut Report) -> Option<Vec<Finding>> {
        let undecided = self.survey.undecided.describe()?;
        // The survey covers whole traces, and the totals only the selected spans.
        if let Some(tables) = report.analysis.tables.as_mut().filter(|_| !self.policy.filter.selects_spans()) {
            tables.undecided_spans = Some(self.survey.undecided.count());
        }

        let worst_case = self.survey.worst_case.as_ref().map(|tallies| {
            let recorded = self.survey.as_recorded.as_ref().and_then(|survey| survey.worst_case.as_ref());
            let mut findings = detected(tallies, recorded, self.baseline, self.policy, self.rules);
            findings.retain(|finding| self.policy.filter.shows(finding));
            self.rules.unexcused(findings)
        });

        let reason = self.policy.fail_on.and_then(|limit| {
            // `diff` has no worst case, so any failure may be a change.
            let Some(worst_case) = &worst_case else { return Some(undecided.clone()) };
            let found = report.analysis.findings.iter().filter(|finding| finding.reaches(limit));
            let Finding { severity, rule, .. } = worst_case.iter().find(|finding| {
                finding.reaches(limit) && found.clone().all(|known| known.fingerprint != finding.fingerprint)
            })?;
            Some(format!("there may be a finding `{rule}` of severity {severity}; {undecided}"))
        });
        match reason {
            Some(reason) => self.policy.withhold_pass(reason, report),
            // The expectations of a gate name the spans that matter to them.
            None if self.policy.purpose == Purpose::Gate => {}
            None => self.context.note(&undecided),
        }
        worst_case
    }

    fn mention_loose_ends(&self, report: &mut Report) {
        let loose_ends = self.survey.loose_ends;
        let is_relevant = match self.policy.purpose {
            Purpose::Gate => self.rules.follows_messages(),
            // A selection of traces cuts links by itself.
            Purpose::Analyze | Purpose::Diff => loose_ends.has_links() && report.filtered.is_none(),
        };
        if let Some(message) = loose_ends.describe().filter(|_| is_relevant) {
            self.policy.mention(message, self.context, report);
        }
    }

    fn weigh_unread_fields(&self, report: &mut Report) {
        if !self.rules.rests_on_unread_fields(self.survey) {
            return;
        }
        match self.survey.unread(self.context) {
            Some(unread) if self.policy.purpose != Purpose::Gate && !self.policy.has_verdict() => {
                self.context.note(&unread.brief_message());
            }
            Some(unread) if unread.is_denied => self.policy.withhold_pass(unread.message(), report),
            Some(unread) => self.policy.mention(unread.message(), self.context, report),
            None => {}
        }
    }
}

fn spans_that(count: u64, singular: &str, plural: &str) -> Option<String> {
    match count {
        0 => None,
        1 => Some(format!("1 span {singular}")),
        _ => Some(format!("{count} spans {plural}")),
    }
}
