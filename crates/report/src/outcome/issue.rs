//! The problems in a report as a flat list, which can be saved and compared with that of another report.

use super::{Answer, ExpectationKind, FailingValues, Finding, PairOutcome, Problem, Report, Severity, Source};
use causet_checkers::order::Sort;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One problem in a report. Comparisons use only fingerprint, severity and values; the other fields describe it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Issue {
    /// `finding`, `violation`, `expectation` or `race`.
    pub kind: String,
    /// Id of the detector or property, or the name of the expectation.
    pub rule: String,
    /// The name of the `[[check]]`; empty for findings and expectations.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub check: String,
    /// Service and operation of a finding; model, input and key of a violation; expression of an expectation.
    pub place: String,
    /// The severity of a finding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// The values of an expectation. Entries of 0.1.8 and earlier have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub values: FailingValues,
    /// Identifies the problem across runs.
    pub fingerprint: String,
}

impl Issue {
    /// `None` if a baseline can't accept the problem.
    fn of(problem: Problem<'_>) -> Option<Self> {
        let kind = match problem.source {
            // It only sums up errors that have findings of their own.
            Source::Finding(finding) if finding.is_informational && finding.rule == Finding::OUTAGE => return None,
            Source::Finding(_) => "finding",
            Source::Violation(..) => "violation",
            Source::Check(_) if problem.answer == Answer::Violated => "violation",
            _ => match problem.entry.filter(|entry| entry.is_excusable())?.kind {
                ExpectationKind::Configured => "expectation",
                ExpectationKind::Race | ExpectationKind::Provoked => "race",
                // A change of structure is accepted in its own file.
                ExpectationKind::Handler | ExpectationKind::Tests => return None,
            },
        };

        Some(Self {
            kind: kind.to_owned(),
            rule: problem.rule().to_owned(),
            check: problem.result().map(|result| result.check.clone()).unwrap_or_default(),
            place: problem.place(),
            severity: matches!(problem.source, Source::Finding(_)).then(|| problem.severity()),
            values: problem.entry.map(|entry| entry.values.clone()).unwrap_or_default(),
            fingerprint: problem.fingerprint(),
        })
    }

    /// Whether it is an expectation whose entry does not say how badly it failed.
    pub fn lacks_values(&self) -> bool {
        self.kind == "expectation" && self.values.is_empty()
    }

    /// Whether another part of the expectation fails now, or a value is worse by more than half.
    pub fn has_worse_values(&self, known: &Self) -> bool {
        !known.lacks_values()
            && self
                .values
                .iter()
                .any(|(part, value)| known.values.get(part).is_none_or(|old| value.is_much_worse(*old)))
    }

    /// Whether it depends on timing, so that a run without it does not show that it is fixed.
    pub fn is_race(&self) -> bool {
        self.kind == "race"
    }

    /// Whether it is a race that only `provoke` can find again.
    pub fn is_provoked(&self) -> bool {
        self.is_race() && PairOutcome::RACES.iter().any(|outcome| outcome.id() == self.rule)
    }

    /// The issue in one line.
    pub fn show(&self) -> String {
        let severity = self.severity.map_or_else(String::new, |severity| format!(" ({severity})"));
        format!("{} {}: {}{severity}", self.kind, self.rule, self.place)
    }
}

/// The differences between two reports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Difference<'a> {
    /// Issues that only the second report has.
    pub new: Vec<&'a Issue>,
    /// Issues that only the first report has.
    pub gone: Vec<&'a Issue>,
    /// Issues of both reports whose severity changed, or whose values are worse: before and after.
    pub changed: Vec<(&'a Issue, &'a Issue)>,
}

impl<'a> Difference<'a> {
    /// Compares the issues of two reports by fingerprint.
    pub fn between(before: &'a [Issue], after: &'a [Issue]) -> Self {
        let known: BTreeMap<&str, &Issue> = before.iter().map(|issue| (&*issue.fingerprint, issue)).collect();
        let found: BTreeMap<&str, &Issue> = after.iter().map(|issue| (&*issue.fingerprint, issue)).collect();
        let mut difference = Self::default();
        difference.gone.extend(before.iter().filter(|issue| !found.contains_key(&*issue.fingerprint)));
        for issue in after {
            match known.get(&*issue.fingerprint) {
                None => difference.new.push(issue),
                Some(old) if old.severity != issue.severity || issue.has_worse_values(old) => {
                    difference.changed.push((old, issue));
                }
                Some(_) => {}
            }
        }
        difference
    }

    /// New issues, and those whose severity rose or whose values are worse.
    pub fn worse(&self) -> impl Iterator<Item = &'a Issue> + '_ {
        let worse = self
            .changed
            .iter()
            .filter(|(before, after)| after.severity > before.severity || after.has_worse_values(before));
        self.new.iter().copied().chain(worse.map(|(_, after)| *after))
    }
}

/// Sorts issues and removes duplicates. Of several issues with the same fingerprint, the most severe is kept, so that
/// accepting a minor one does not hide a severe one.
pub fn distinct(mut issues: Vec<Issue>) -> Vec<Issue> {
    issues.order_by(|a, b| (&a.fingerprint, b.severity, a).cmp(&(&b.fingerprint, a.severity, b)));
    issues.dedup_by(|later, first| later.fingerprint == first.fingerprint);
    issues.sort();
    issues
}

impl Report {
    /// All problems that are not suppressed.
    pub fn issues(&self) -> Vec<Issue> {
        distinct(self.problems().filter(|problem| !problem.weight.is_suppressed()).filter_map(Issue::of).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn issue(fingerprint: &str, severity: Severity) -> Issue {
        Issue {
            kind: "finding".to_owned(),
            rule: "clock-skew".to_owned(),
            check: String::new(),
            place: "cart".to_owned(),
            severity: Some(severity),
            values: FailingValues::new(),
            fingerprint: fingerprint.to_owned(),
        }
    }

    #[test]
    fn of_several_with_one_fingerprint_the_worst_stays() {
        use Severity::{High, Low, Medium};
        for severities in [vec![Low, High], vec![High, Low], vec![Medium, High, Low], vec![High]] {
            let issues = distinct(severities.into_iter().map(|severity| issue("0", severity)).collect());
            assert_eq!(issues, [issue("0", High)]);
        }
    }

    #[test]
    fn reports_differ_in_what_is_new_gone_or_changed() {
        use Severity::{High, Low, Medium};
        let before = [issue("a", High), issue("b", Medium), issue("c", Medium), issue("d", Low)];
        let after = [issue("b", Low), issue("c", High), issue("d", Low), issue("e", Low)];
        let difference = Difference::between(&before, &after);
        assert_eq!(difference.new, [&after[3]]);
        assert_eq!(difference.gone, [&before[0]]);
        assert_eq!(difference.changed, [(&before[1], &after[0]), (&before[2], &after[1])]);
        assert_eq!(difference.worse().collect::<Vec<_>>(), [&after[3], &after[1]]);
    }
}
