//! The findings in the text report.

use super::more;
use crate::Look;
use crate::grouping::{Group, groups, stated_faults};
use crate::markup::shorten;
use crate::numbers::{counted, moment};
use crate::outcome::{Analysis, Finding, ServerFault, Severity};
use crate::style::{BAD, DIM, GOOD, HEAD, ODD};

/// The findings of an analysis, in rows of one or two lines.
pub(super) struct Findings<'a> {
    analysis: &'a Analysis,
    groups: Vec<Group>,
    /// The faults that stand at the top of the report. They have a row only to head their symptoms.
    stated: &'a [ServerFault],
}

impl<'a> Findings<'a> {
    pub(super) fn new(analysis: &'a Analysis, look: &Look) -> Self {
        let stated = stated_faults(analysis, look);
        let mut groups = groups(analysis, look.limit.is_some() && look.verbosity <= 0);
        groups.retain(|group| !group.explained.is_empty() || !is_stated(analysis, stated, group));
        Self { analysis, groups, stated }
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
        let (mut symptoms, mut shown) = (rows - tops, 0);
        for group in &self.groups[..tops] {
            self.head(out, look, group);
            shown += group.findings.len();
            for symptom in group.explained.iter().take(symptoms) {
                self.line(out, look, symptom, "   ↳ ");
                shown += symptom.len();
                symptoms -= 1;
            }
        }
        more(out, (self.groups.iter().map(Group::len).sum::<usize>() - shown) as u64);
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
            put!(out, "     {DIM}{since}for example span {} of trace {}{DIM:#}", span.span_id, span.trace_id);
        }
    }

    fn line(&self, out: &mut String, look: &Look, group: &Group, indent: &str) {
        let number = group.findings[0] + 1;
        let Finding { severity, rule, title, span, .. } = &self.analysis.findings[number - 1];
        let style = if *severity >= Severity::High { BAD } else { ODD };
        let others = group.others(self.analysis).map_or_else(String::new, |others| format!(" (and {others})"));
        let text = format!("{rule}: {}: {title}", format!("{} {}", span.service, span.operation).trim());
        let room = look.width.saturating_sub(format!("{indent}F-{number} {severity} {others}").chars().count());
        let text = if look.height.is_some() { shorten(&text, room) } else { text };
        put!(out, "{indent}F-{number} {style}{severity}{style:#} {text}{DIM}{others}{DIM:#}");
    }
}

fn is_stated(analysis: &Analysis, stated: &[ServerFault], group: &Group) -> bool {
    group.findings.iter().all(|at| stated.iter().any(|fault| fault.is_stated_by(&analysis.findings[*at])))
}
