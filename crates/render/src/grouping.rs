//! One incident is one finding: those that a cause explains stand below it, and equal ones of several operations stand together.
//! Only the text and the page group findings. Gates, baselines and the other formats see each of them.

use crate::Look;
use causet_report::outcome::{Analysis, Finding, RootCause, ServerFault};
use causet_report::statistics::grouped;
use causet_report::units::counted;
use std::collections::BTreeSet;

/// Findings that say the same, by their positions.
pub(super) struct Group {
    /// The worst first.
    pub findings: Vec<usize>,
    /// For the finding of a cause: those that it explains, a group for each rule.
    pub explained: Vec<Group>,
}

impl Group {
    /// `12 more operations of 5 services`, or the finding of the fault that a cause reports; nothing for a single finding.
    pub(super) fn others(&self, analysis: &Analysis) -> Option<String> {
        let others = self.findings.get(1..).filter(|others| !others.is_empty())?;
        if let Some(fault) = others.iter().find(|at| analysis.findings[**at].rule == Finding::FAULTY_SERVER) {
            return Some(format!("F-{} {} {}", fault + 1, analysis.findings[*fault].severity, Finding::FAULTY_SERVER));
        }
        let services: BTreeSet<&str> = others.iter().map(|at| &*analysis.findings[*at].span.service).collect();
        let whose = match services.first() {
            Some(only) if services.len() == 1 => (*only).to_owned(),
            _ => counted(services.len() as u64, "service"),
        };
        Some(format!("{} of {whose}", counted(others.len() as u64, "more operation")))
    }

    /// With those that it explains.
    pub(super) fn len(&self) -> usize {
        self.findings.len() + self.explained.iter().map(Self::len).sum::<usize>()
    }
}

/// The faults of servers with which the report begins. Its list of findings does not repeat them.
pub(super) fn stated_faults<'a>(analysis: &'a Analysis, look: &Look) -> &'a [ServerFault] {
    let faults = analysis.server_faults();
    // Two lines for each, on a quarter of the screen.
    let room = look.height.map_or(usize::MAX, |height| usize::from(height) / 8);
    let most = look.limit.unwrap_or(usize::MAX).min(room).max(1);
    &faults[..most.min(faults.len())]
}

/// What makes findings one group.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Key<'a> {
    /// The position of the finding of a cause.
    Cause(usize),
    Equal(&'a str, causet_report::outcome::Severity, &'a str),
    Alone(usize),
}

/// The findings of an analysis: causes first, and then in the order of the worst of each group. Unless they are `merged`, equal ones stay apart.
pub(super) fn groups(analysis: &Analysis, merged: bool) -> Vec<Group> {
    let findings = &analysis.findings;
    let causes = analysis.root_causes.iter();
    let causes: Vec<_> = causes.filter_map(|cause| Some((cause, analysis.finding_of(cause)?))).collect();
    let wordings: Vec<String> = findings.iter().map(Finding::wording).collect();
    let key = |(at, finding): (usize, &Finding)| {
        let is_symptom_of = |cause: &RootCause| {
            let mut incidents = analysis.incidents_of(cause);
            finding.rule != Finding::OUTAGE && incidents.any(|of| of.symptoms.findings.contains(&finding.fingerprint))
        };
        let own_cause = causes.iter().find(|(_, own)| *own == at || finding.is_restated_by(&findings[*own]));
        match own_cause.or_else(|| causes.iter().find(|(cause, _)| is_symptom_of(cause))) {
            Some((_, cause)) => (Key::Cause(*cause), at),
            None if merged && finding.rule != Finding::FAULTY_SERVER => {
                (Key::Equal(&findings[at].rule, finding.severity, &wordings[at]), at)
            }
            None => (Key::Alone(at), at),
        }
    };
    let plain = |(_, findings): (_, Vec<usize>)| Group { findings, explained: Vec::new() };
    let group = |(key, members): (Key<'_>, Vec<usize>)| match key {
        Key::Cause(cause) => {
            let fault = members.iter().copied().find(|at| findings[*at].is_restated_by(&findings[cause]));
            let symptoms = members.into_iter().filter(|at| *at != cause && Some(*at) != fault);
            let by_rule = grouped(symptoms.map(|at| ((&findings[at].rule, if merged { 0 } else { at }), at)));
            Group {
                findings: [cause].into_iter().chain(fault).collect(),
                explained: by_rule.into_iter().map(plain).collect(),
            }
        }
        _ => Group { findings: members, explained: Vec::new() },
    };
    let all = grouped(findings.iter().enumerate().map(key)).into_iter();
    let (of_causes, others): (Vec<_>, Vec<_>) = all.partition(|(key, _)| matches!(key, Key::Cause(_)));
    of_causes.into_iter().chain(others).map(group).collect()
}
