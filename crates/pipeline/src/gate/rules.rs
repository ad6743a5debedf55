//! What the configuration and the baseline of a gate say about findings.

use super::earlier_names::InnerNames;
use super::paths::RoutedPaths;
use crate::Context;
use crate::plan::Plan;
use crate::survey::{Rules, Survey};
use causet_analyses::detect;
use causet_gate::config::DetectorConfig;
use causet_report::outcome::{Finding, Gate, Report};

pub(super) struct ConfiguredRules<'a> {
    pub plan: &'a Plan,
    pub inner_names: &'a InnerNames,
    pub paths: &'a RoutedPaths,
    pub context: &'a Context,
}

impl ConfiguredRules<'_> {
    fn setting(&self, rule: &str) -> Option<&DetectorConfig> {
        let detectors = &self.plan.loaded.config.analyze.as_ref()?.detectors;
        detectors.iter().find(|(id, _)| id.as_ref() == rule).map(|(_, setting)| setting)
    }

    fn is_known(&self, finding: &Finding) -> bool {
        let mut entries = self.plan.baseline.iter().flat_map(|known| &known.entries);
        entries.any(|entry| entry.fingerprint == finding.fingerprint)
            || self.plan.suppressions.iter().any(|suppression| suppression.covers(&finding.rule, &finding.span))
    }
}

impl Rules for ConfiguredRules<'_> {
    fn is_enabled(&self, rule: &str) -> bool {
        self.setting(rule).is_none_or(|setting| setting.enabled)
    }

    fn is_counted(&self, rule: &str) -> bool {
        // An informational finding only counts for an expectation that names its rule.
        let is_informational = rule == Finding::FAULTY_SERVER && self.plan.thresholds.fault_severity().is_none();
        self.plan.expectations.iter().any(|expectation| expectation.that.counts_findings(rule, is_informational))
    }

    fn follows_messages(&self) -> bool {
        self.plan.expectations.iter().any(|planned| planned.that.follows_messages())
    }

    fn rests_on_unread_fields(&self, survey: &Survey) -> bool {
        let plan = self.plan;
        let judges_more = plan.fail_on.is_some()
            || !plan.checks.is_empty()
            || plan.loaded.config.races.is_some()
            || plan.structure_path().exists();
        judges_more
            || plan.expectations.is_empty()
            || plan.expectations.iter().any(|planned| survey.unread_for(&planned.that, self.context).is_some())
    }

    fn add_recorded(&self, findings: &mut Vec<Finding>, recorded: Vec<Finding>) {
        self.paths.add_hidden(findings, recorded, self.plan);
    }

    fn adjust(&self, findings: &mut [Finding]) {
        let current = findings.iter().map(|finding| finding.fingerprint.clone()).collect();
        for finding in &mut *findings {
            self.inner_names.restore(finding, &current, |finding| self.is_known(finding));
            match self.setting(&finding.rule).and_then(|setting| setting.severity) {
                Some(severity) => finding.severity = severity,
                // Tests stop services on purpose, as they do servers.
                None => finding.is_informational |= finding.rule == Finding::OUTAGE,
            }
        }
        detect::rank(findings);
    }

    fn unexcused(&self, findings: Vec<Finding>) -> Vec<Finding> {
        let mut report = Report { fail_on: self.plan.fail_on, gate: Some(Gate::default()), ..Report::new("gate") };
        report.analysis.findings = findings;
        self.plan.excuse(&mut report, self.context);

        let mut findings = std::mem::take(&mut report.analysis.findings);
        findings.retain(|finding| report.excuse(&finding.fingerprint).is_none());
        findings
    }
}
