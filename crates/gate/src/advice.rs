//! The suppressions that accept a bug whose keys, or whose anomaly, differ from run to run. A baseline can't do that.

use crate::baseline::anomaly_of;
use causet_checkers::explain::AnomalyName;
use causet_report::outcome::{Issue, Report, Violation};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// A read that finds nothing is stale if a later read happens to find the value, and else the write counts as lost.
const BY_CHANCE: [AnomalyName<'static>; 2] = [AnomalyName::StaleRead, AnomalyName::LostWrite];

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Scope<'a> {
    property: &'a str,
    input: &'a str,
}

/// What to tell a user who adds these entries of a report to the baseline; `None` if none has a named anomaly.
pub fn for_new_entries(entries: &[Issue], report: &Report) -> Option<String> {
    let mut anomalies: BTreeMap<Scope<'_>, BTreeSet<&str>> = BTreeMap::new();
    for entry in entries {
        // Unrelated faults would share a suppression of what has no name.
        let Some(anomaly) = anomaly_of(entry).filter(|id| *id != AnomalyName::NoValidOrder.id()) else { continue };
        for result in &report.results {
            let scope = Scope { property: &result.property, input: &result.known_as };
            let own =
                result.counterexamples.iter().filter(|example| entry.fingerprint.starts_with(&example.fingerprint));
            let mut own = own.map(Violation::anomaly).filter(|ids| ids.current == anomaly);

            // If an anomaly that is certain explains it too, one bug is likelier than two.
            let is_certain = |id: &str| result.counterexamples.iter().any(|example| example.anomaly().current == id);
            if own.any(|ids| !ids.alternative.is_some_and(is_certain)) {
                anomalies.entry(scope).or_default().insert(anomaly);
            }
        }
    }
    if anomalies.is_empty() {
        return None;
    }

    let by_chance = BY_CHANCE.map(AnomalyName::id);
    let mut text = "An entry accepts one anomaly on one key.".to_owned();
    if anomalies.values().flatten().any(|id| by_chance.contains(id)) {
        text += &format!(" Chance decides whether a bug shows as {}.", by_chance.join(" or as "));
    }
    text += "\nIf reruns of the test differ, accept the bug in causet.toml instead:\n";

    for (Scope { property, input }, mut ids) in anomalies {
        if by_chance.iter().any(|id| ids.contains(id)) {
            ids.extend(by_chance);
        }
        let (input, ids) = (toml::Value::from(globset::escape(input)), toml::Value::from(Vec::from_iter(ids)));
        write!(
            text,
            "\n[[suppress]]\nrule = \"{property}\"\ninput = {input}\nanomaly = {ids}\nreason = \"known bug\"\n"
        )
        .expect("a String takes everything");
    }
    Some(text)
}
