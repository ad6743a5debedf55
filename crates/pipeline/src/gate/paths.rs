//! Findings about a single path of a route.
//!
//! A finding names a route, whose healthy paths may dilute a broken one. So the detectors also judge the recorded names, and a
//! path gets a finding of its own if that is more severe. Baselines and suppressions can name either.

use crate::plan::Plan;
use causet_report::outcome::Finding;
use causet_report::outcome::SpanRef;
use causet_traces::ids::templates;
use causet_traces::store::SpanStore;
use causet_traces::store::repair::RoutedName;
use std::collections::{BTreeMap, BTreeSet};

/// The rules that a baseline accepts, by place.
struct KnownRules<'a>(BTreeMap<&'a str, BTreeSet<&'a str>>);

impl<'a> KnownRules<'a> {
    fn new(plan: &'a Plan) -> Self {
        let mut rules: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for entry in plan.baseline.iter().flat_map(|known| &known.entries) {
            rules.entry(&entry.place).or_default().insert(&entry.rule);
        }
        Self(rules)
    }

    fn at(&self, service: &str, operation: &str) -> impl Iterator<Item = &'a str> {
        self.0.get(&*format!("{service} {operation}")).into_iter().flatten().copied()
    }

    fn has(&self, rule: &str, service: &str, operation: &str) -> bool {
        self.at(service, operation).any(|known| known == rule)
    }
}

/// Whether the baseline or a suppression accepts a finding under the recorded or guessed name of a path, and not for its route.
/// Such a path stays an operation of its own: what is accepted for it must not excuse the rest of its route.
pub(super) fn is_accepted_path(plan: &Plan) -> impl Fn(RoutedName<'_>) -> bool {
    let known = KnownRules::new(plan);

    move |name| {
        let RoutedName { service, recorded, routed } = name;
        let is_singled_out = |alias: String| known.at(service, &alias).any(|rule| !known.has(rule, service, routed));
        !known.0.is_empty() && templates(recorded).chain([recorded.to_owned()]).any(is_singled_out)
            || plan.suppressions.iter().any(|suppression| suppression.singles_out(name))
    }
}

/// The names by route, by service and recorded name.
#[derive(Default)]
pub(super) struct RoutedPaths(BTreeMap<[String; 2], String>);

impl RoutedPaths {
    /// Both stores have the same spans.
    pub(super) fn add(&mut self, recorded: &SpanStore, routed: &SpanStore) {
        let mut seen = foldhash::HashSet::default();
        for (path, route) in recorded.iter().zip(routed.iter()) {
            if seen.insert([path.service(), path.name(), route.name()]) && path.name_text() != route.name_text() {
                let key = [path.service_text(), path.name_text()].map(str::to_owned);
                self.0.insert(key, route.name_text().to_owned());
            }
        }
    }

    /// Adds the findings by `recorded` names that the others would hide, and those that the baseline asks about.
    pub(super) fn add_hidden(&self, findings: &mut Vec<Finding>, recorded: Vec<Finding>, plan: &Plan) {
        let known = KnownRules::new(plan);
        let by_route = findings.len();

        for finding in recorded {
            if let Some(same) = findings[..by_route].iter_mut().find(|other| other.fingerprint == finding.fingerprint) {
                if same.severity < finding.severity {
                    *same = finding;
                }
                continue;
            }

            let Finding { rule, span: path, .. } = &finding;
            let operation = self.0.get(&[path.service.clone(), path.operation.clone()]).unwrap_or(&path.operation);
            let route = SpanRef { operation: operation.clone(), ..path.clone() };
            let is_shown = findings[..by_route].iter().any(|other| {
                other.rule == *rule
                    && other.span.service == route.service
                    && other.span.operation == route.operation
                    && other.severity >= finding.severity
            });

            // The next run has other ids, so a baseline can only accept them by their route.
            let has_id = templates(&path.operation).next().is_some();
            let is_accepted = has_id && known.has(rule, &route.service, &route.operation)
                || plan.suppressions.iter().any(|suppression| suppression.covers(rule, &route));
            if !is_shown && !is_accepted || known.has(rule, &path.service, &path.operation) {
                findings.push(finding);
            }
        }
    }
}
