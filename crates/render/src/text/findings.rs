//! The findings in the text report.

use crate::Look;
use crate::columns::truncated;
use crate::grouping::{Group, groups, stated_faults};
use crate::numbers::moment;
use crate::style::{BAD, DIM, GOOD, HEAD, ODD};
use causet_report::outcome::{Analysis, Finding, Report, ServerFault, Severity};
use causet_report::units::{counted, show_count as count};
use std::collections::BTreeSet;
use unicode_width::UnicodeWidthStr;

/// The findings of an analysis, in rows of one or two lines.
pub(super) struct Findings<'a> {
    analysis: &'a Analysis,
    groups: Vec<Group>,
    /// The faults that stand at the top of the report. They have a row only to head their symptoms.
    stated: &'a [ServerFault],
    /// The position of the finding whose title the report has opened with.
    opened: Option<usize>,
}

impl<'a> Findings<'a> {
    pub(super) fn new(report: &'a Report, look: &Look) -> Self {
        let analysis = &report.analysis;
        let stated = stated_faults(analysis, look);
        let mut groups = groups(analysis, look.limit.is_some() && look.verbosity <= 0);
        groups.retain(|group| !group.explained.is_empty() || !is_stated(analysis, stated, group));

        let is_short = look.is_brief(report) || look.verbosity < 0;
        let cause = analysis
            .root_causes
            .first()
            .filter(|cause| is_short && analysis.compared.is_some() && analysis.fault_of(cause).is_none());
        let opened = cause.and_then(|cause| {
            analysis.finding_of(cause).filter(|at| analysis.findings[*at].title.ends_with(&cause.reason))
        });
        Self { analysis, groups, stated, opened }
    }

    pub(super) fn rows(&self) -> usize {
        self.groups.iter().map(|group| 1 + group.explained.len()).sum()
    }

    /// Symptoms only get the rows that the other findings leave, and at least a third.
    pub(super) fn print(&self, out: &mut String, look: &Look, rows: usize) {
        if self.groups.is_empty() && !self.analysis.findings.is_empty() {
            return;
        }

        put!(out, "\n{HEAD}Findings{HEAD:#}");
        if self.groups.is_empty() && self.analysis.root_causes.is_empty() {
            put!(out, " {GOOD}✓{GOOD:#} none");
        } else if self.groups.is_empty() {
            put!(out, " none");
        }
        let tops = self.groups.len().min(rows - (self.rows() - self.groups.len()).min(rows / 3));
        let mut symptoms = rows - tops;
        let mut omitted: Vec<&Group> = Vec::new();
        for group in &self.groups[..tops] {
            self.head(out, look, group);
            let (shown, others) = group.explained.split_at(symptoms.min(group.explained.len()));
            for symptom in shown {
                self.line(out, look, symptom, "   ↳ ");
            }
            symptoms -= shown.len();
            omitted.extend(others);
        }
        omitted.extend(&self.groups[tops..]);
        self.count_omitted(out, look, &omitted);
    }

    /// Names their rules, so that no kind of problem goes unnoticed.
    fn count_omitted(&self, out: &mut String, look: &Look, omitted: &[&Group]) {
        let groups = omitted.iter().flat_map(|group| std::iter::once(*group).chain(&group.explained));
        let findings = groups.flat_map(|group| &group.findings);
        let rules: BTreeSet<&str> = findings.map(|at| &*self.analysis.findings[*at].rule).collect();
        if rules.is_empty() {
            return;
        }

        let number = count(omitted.iter().map(|group| group.len() as u64).sum());
        let line = format!(" … and {number} more (--limit 0 shows all): {}", Vec::from_iter(rules).join(", "));
        put!(out, "{DIM}{}{DIM:#}", truncated(&line, look.width));
    }

    fn head(&self, out: &mut String, look: &Look, group: &Group) {
        if is_stated(self.analysis, self.stated, group) {
            let symptoms = counted((group.len() - group.findings.len()) as u64, "finding");
            return put!(out, " F-{} (above) explains {symptoms}", group.findings[0] + 1);
        }

        self.line(out, look, group, " ");
        let Finding { since_ns, span, .. } = &self.analysis.findings[group.findings[0]];
        let since = since_ns.map_or_else(String::new, |since| format!("since {} UTC; ", moment(since)));
        // A node that is down has no span.
        if !span.span_id.is_empty() {
            let mut example = format!("     {since}for example span {} of trace {}", span.span_id, span.trace_id);
            if look.height.is_some() && example.len() > look.width {
                example = format!("     {since}trace {}", span.trace_id);
            }
            put!(out, "{DIM}{example}{DIM:#}");
        }
    }

    fn line(&self, out: &mut String, look: &Look, group: &Group, indent: &str) {
        let number = group.findings[0] + 1;
        let Finding { severity, rule, title, span, .. } = &self.analysis.findings[number - 1];
        let style = if *severity >= Severity::High { BAD } else { ODD };
        let others = group.others(self.analysis).map_or_else(String::new, |others| format!(" (and {others})"));
        let title = if self.opened == Some(number - 1) { "see above" } else { title.as_str() };
        let text = format!("{rule}: {}: {title}", format!("{} {}", span.service, span.operation).trim());
        let room = look.width.saturating_sub(format!("{indent}F-{number} {severity} {others}").width());
        let text = if look.height.is_some() { truncated(&text, room) } else { text };
        put!(out, "{indent}F-{number} {style}{severity}{style:#} {text}{DIM}{others}{DIM:#}");
    }
}

fn is_stated(analysis: &Analysis, stated: &[ServerFault], group: &Group) -> bool {
    group.findings.iter().all(|at| stated.iter().any(|fault| fault.is_stated_by(&analysis.findings[*at])))
}
