//! Makes one change of all differences that have one cause.

use super::Visit;
use super::rules::Difference;
use causet_checkers::order::Sort;
use causet_report::outcome::{TestChange, TestChangeKind, fingerprint};
use causet_report::units::counted;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A difference in one visit.
pub(super) struct Sighting<'a> {
    pub test: &'a String,
    pub handler: &'a str,
    pub visit: &'a Visit,
    pub difference: Difference<'a>,
}

impl Sighting<'_> {
    fn code(&self) -> Option<&String> {
        self.difference.statement.and_then(|statement| self.visit.codes.get(statement)).or(self.visit.code.as_ref())
    }

    /// A line of code may serve many handlers. Without a line, each handler is a cause of its own.
    fn key(&self) -> String {
        let Difference { kind, subject, .. } = &self.difference;
        let place = if *kind == TestChangeKind::Other { "" } else { self.code().map_or(self.handler, |code| code) };
        format!("{kind:?} {subject} {place}")
    }
}

struct Cause<'a> {
    /// The plainest first.
    sightings: Vec<Sighting<'a>>,
    handlers: BTreeSet<&'a str>,
    /// The names of further statements that are repeated in the same visits.
    also: BTreeSet<String>,
}

impl<'a> Cause<'a> {
    fn new(mut sightings: Vec<Sighting<'a>>) -> Self {
        sightings.order_by_key(|sighting| Reverse(sighting.difference.rise));
        Self { handlers: sightings.iter().map(|sighting| sighting.handler).collect(), sightings, also: BTreeSet::new() }
    }

    fn first(&self) -> &Difference<'a> {
        &self.sightings[0].difference
    }

    fn explains(&self, other: &Self) -> bool {
        use TestChangeKind::{LostLock, LostTransaction, Other, Repeated};
        let shares_handler = !other.handlers.is_disjoint(&self.handlers);
        let shares_subject = self.first().subject == other.first().subject;

        match (self.first().kind, other.first().kind) {
            // One lost prefetch repeats several statements. In a test with one row, it only adds one.
            (Repeated, Repeated) => other.handlers.is_subset(&self.handlers),
            (Repeated, Other) => shares_handler && shares_subject,
            // Each branch of a handler had other statements under its lock, or in its transaction.
            (LostLock, LostLock) => shares_handler && shares_subject,
            (LostTransaction, LostTransaction) => shares_handler,
            _ => false,
        }
    }

    fn absorb(&mut self, mut other: Self) {
        if self.first().kind == TestChangeKind::Repeated && other.first().subject != self.first().subject {
            self.also.insert(other.first().subject.clone());
        }
        self.handlers.append(&mut other.handlers);
        self.sightings.append(&mut other.sightings);
    }

    fn change(&self) -> TestChange {
        let example = &self.sightings[0];
        let Difference { kind, subject, text, .. } = &example.difference;
        let span = &example.visit.span;

        let route = example.handler.strip_prefix(&span.service).unwrap_or(example.handler).trim();
        let mut title = format!("{route} {text}");
        if !self.also.is_empty() {
            title += &format!(", and repeats {}", super::rules::list(&self.also));
        }
        if self.handlers.len() > 1 {
            title += &format!(" (and {})", counted(self.handlers.len() as u64 - 1, "other route"));
        }

        let mut others: BTreeSet<&String> = self.sightings.iter().map(|sighting| sighting.test).collect();
        others.remove(example.test);
        TestChange {
            kind: *kind,
            title,
            code: example.code().cloned(),
            tests: [example.test].into_iter().chain(others).cloned().collect(),
            example: span.clone(),
            fingerprint: fingerprint(&["test-change", &format!("{kind:?}"), example.handler, subject]),
            ..TestChange::default()
        }
    }
}

/// The worst first.
pub(super) fn changes(sightings: Vec<Sighting<'_>>) -> Vec<TestChange> {
    let mut by_key: BTreeMap<String, Vec<Sighting<'_>>> = BTreeMap::new();
    for sighting in sightings {
        by_key.entry(sighting.key()).or_default().push(sighting);
    }
    let mut candidates: Vec<Cause<'_>> = by_key.into_values().map(Cause::new).collect();
    candidates.order_by_key(|cause| (cause.first().kind, Reverse((cause.handlers.len(), cause.sightings.len()))));

    let mut causes: Vec<Cause<'_>> = Vec::new();
    for candidate in candidates {
        match causes.iter_mut().find(|cause| cause.explains(&candidate)) {
            Some(cause) => cause.absorb(candidate),
            None => causes.push(candidate),
        }
    }
    causes.iter().map(Cause::change).collect()
}
