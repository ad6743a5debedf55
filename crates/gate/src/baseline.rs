//! `causet-baseline.json`: known violations and findings. They are still shown but do not fail the gate, unless their
//! severity rises, or the value of an expectation is worse by more than half.
//!
//! The entry of a violation has its anomaly after the fingerprint, as in `3f2a…/stale-read`, and accepts no other anomaly. Entries of
//! 0.1.5 and earlier have only the fingerprint, and accept any. Up to 0.1.7, lost updates had the ids of wrong reads, so a later
//! entry for such a read ends in `/only`. Up to 0.1.9, an entry stood for all keys that listings or transactions join; such an entry
//! is [narrowed](KnownIssues::narrowed) before it is used.

use causet_checkers::explain::AnomalyName;
use causet_report::outcome::{
    AnomalyIds, Difference, Excuse, ExcuseKind, InputError, Issue, Report, Violation, Warning, distinct,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Name of the file, which is beside the configuration.
pub const FILE_NAME: &str = "causet-baseline.json";
const VERSION: &str = "1";

/// The anomalies whose ids once included lost updates.
const NARROWED: [AnomalyName<'static>; 2] = [AnomalyName::StaleRead, AnomalyName::LostWrite];
const NARROW_SUFFIX: &str = "/only";

/// The content of the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct KnownIssues {
    schema_version: String,
    /// The known violations and findings.
    pub entries: Vec<Issue>,
}

/// An entry for a group of joined keys, and the entries for those of its keys whose results are wrong now.
#[derive(Clone, Debug)]
pub struct Narrowing {
    /// The stored entry.
    pub group: Issue,
    /// What replaces it.
    pub kept: Vec<Issue>,
}

/// Parses the file.
pub fn parse(path: &str, text: &str) -> Result<KnownIssues, InputError> {
    let fail = |position, message| InputError { path: path.to_owned(), position, message };
    let baseline: KnownIssues = serde_json::from_str(text).map_err(|error| {
        let position = format!("line {}, column {}", error.line(), error.column());
        let message = error.to_string();
        fail(Some(position), message.split(" at line").next().unwrap_or_default().to_owned())
    })?;
    if baseline.schema_version != VERSION {
        let message = format!("schema_version is {:?}, this causet reads {VERSION:?}", baseline.schema_version);
        return Err(fail(None, message));
    }
    Ok(baseline)
}

impl KnownIssues {
    /// A baseline with these issues.
    pub fn new(entries: Vec<Issue>) -> Self {
        Self { schema_version: VERSION.to_owned(), entries: distinct(entries) }
    }

    /// The text of the file.
    pub fn text(&self) -> String {
        serde_json::to_string_pretty(self).expect("texts alone") + "\n"
    }

    /// Whether an entry accepts only one anomaly.
    pub fn names_anomalies(&self) -> bool {
        self.entries.iter().any(|entry| problem_of(entry) != entry.fingerprint)
    }

    /// The problems of a report as entries of this baseline.
    pub fn entries_for(&self, report: &Report) -> Vec<Issue> {
        let mut anomalies = report.anomalies();
        for entry in &self.entries {
            anomalies.remove(entry.fingerprint.as_str());
        }

        let stored = BTreeSet::from_iter(self.entries.iter().map(|entry| entry.fingerprint.as_str()));
        let mut entries = Vec::new();
        for issue in report.issues() {
            match anomalies.get(issue.fingerprint.as_str()) {
                None => entries.push(issue),
                Some(found) => entries.extend(ids_of(found, &issue, &stored).iter().map(|anomaly| Issue {
                    place: format!("{} ({})", issue.place, anomaly.trim_end_matches(NARROW_SUFFIX)),
                    fingerprint: format!("{}/{anomaly}", issue.fingerprint),
                    ..issue.clone()
                })),
            }
        }
        entries
    }

    /// The entries for groups of keys that match violations of a report.
    pub fn group_entries(&self, report: &Report) -> Vec<Narrowing> {
        let examples = report.results.iter().flat_map(|result| &result.counterexamples);
        let examples = Vec::from_iter(examples.filter(|example| example.group_fingerprint.is_some()));
        if examples.is_empty() {
            return Vec::new();
        }

        let now = Self::default().entries_for(report);
        let mut all = Vec::new();
        for group in &self.entries {
            let accepts = |example: &Violation| {
                example.group_fingerprint.as_deref() == Some(problem_of(group))
                    && anomaly_of(group).is_none_or(|id| example.anomaly().include(id))
            };
            let is_kept = |entry: &&Issue| {
                examples.iter().any(|example| {
                    example.fingerprint == problem_of(entry)
                        && anomaly_of(entry) == Some(&example.anomaly().current)
                        && accepts(example)
                })
            };
            if examples.iter().any(|example| accepts(example)) {
                all.push(Narrowing { group: group.clone(), kept: now.iter().filter(is_kept).cloned().collect() });
            }
        }
        all
    }

    /// The same baseline with entries for single keys in place of those for groups.
    #[must_use]
    pub fn narrowed(&self, narrowings: &[Narrowing]) -> Self {
        let others = self.entries.iter().filter(|entry| narrowings.iter().all(|it| it.group != **entry));
        Self::new(others.chain(narrowings.iter().flat_map(|it| &it.kept)).cloned().collect())
    }

    /// Excuses known problems in a report. Returns the entries that match nothing in it. What only an entry for a group
    /// excuses is [in doubt](Self::group_entries).
    pub fn excuse(&self, report: &mut Report) -> Vec<Issue> {
        let narrowed = self.narrowed(&self.group_entries(report));
        let now = narrowed.entries_for(report);
        let difference = Difference::between(&narrowed.entries, &now);
        let worse: BTreeSet<&str> = difference.worse().map(problem_of).collect();
        if let Some(gate) = &mut report.gate {
            for known in now.iter().filter(|issue| !worse.contains(problem_of(issue))) {
                let (key, reason) = (problem_of(known).to_owned(), "known problem".to_owned());
                gate.accept(Excuse { key, kind: ExcuseKind::Baseline, reason });
            }
            for (known, _) in difference.changed.iter().filter(|(known, issue)| issue.has_worse_values(known)) {
                let message = format!("{} is known, but worse by more than half, or in another part", known.show());
                gate.warnings.push(Warning { place: FILE_NAME.to_owned(), message });
            }
        }
        difference.gone.into_iter().cloned().collect()
    }

    /// The entries that accept an expectation of the report without saying which value.
    pub fn without_values(&self, report: &Report) -> Vec<&Issue> {
        let failing = BTreeSet::from_iter(report.issues().into_iter().map(|issue| issue.fingerprint));
        self.entries.iter().filter(|entry| entry.lacks_values() && failing.contains(&entry.fingerprint)).collect()
    }
}

/// An anomaly keeps the id that an earlier release has stored for it, unless the current one is stored too.
fn ids_of(anomalies: &BTreeSet<AnomalyIds>, issue: &Issue, stored: &BTreeSet<&str>) -> BTreeSet<String> {
    let is_stored = |id: &&str| stored.contains(&*format!("{}/{id}", issue.fingerprint));
    let mut ids = BTreeSet::new();
    for anomaly in anomalies {
        let current = anomaly.current.as_str();
        let is_narrowed = NARROWED.iter().any(|name| name.id() == current);
        let new = if is_narrowed { format!("{current}{NARROW_SUFFIX}") } else { current.to_owned() };

        let known =
            [new.as_str(), current].into_iter().chain(anomaly.former).chain(anomaly.alternative).find(is_stored);
        ids.insert(known.unwrap_or(&new).to_owned());
    }
    ids
}

/// The fingerprint that the problem of an entry has in reports.
fn problem_of(entry: &Issue) -> &str {
    entry.fingerprint.split_once('/').map_or(&entry.fingerprint, |(fingerprint, _)| fingerprint)
}

/// The id of the anomaly that an entry accepts; `None` if it accepts any.
pub fn anomaly_of(entry: &Issue) -> Option<&str> {
    Some(entry.fingerprint.split_once('/')?.1.trim_end_matches(NARROW_SUFFIX))
}

/// Warnings about entries that match nothing. `prune` is the command that removes them.
pub fn stale_warnings(path: &str, stale: &[Issue], prune: &str) -> Vec<Warning> {
    let warning = |entry: &Issue| Warning {
        place: path.to_owned(),
        message: format!("{} no longer occurs; {prune} removes the entry", entry.show()),
    };
    stale.iter().filter(|entry| !entry.is_race()).map(warning).collect()
}
