//! Repairs of what instrumentation and exporters commonly get wrong, before traces are analyzed.
//!
//! Each repair first looks for its defect in the borrowed store, so that sound traces are not copied.

mod ids;
mod names;
mod parts;
mod regenerated;
mod route_list;
mod routes;

pub use super::synopsis::Name;
pub use ids::shared_ids;
pub use names::{Renamed, Renaming, store_of_names, telling_names};
pub use route_list::{has_parameter, is_route, is_same_route, matches as fits_route};
pub use routes::RoutedName;

pub(crate) use names::unread_names;

use super::{SpanStore, Synopsis};
use std::borrow::Cow;
use std::sync::Arc;

/// What can be wrong with spans.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defect {
    CutTraceId,
    SpanInParts,
    SharedSpanId,
    OnlyLinked,
    MissingStart,
    PathInName,
    IdInName,
    SameServiceName,
}

/// A store with its repairs so far.
pub struct Repaired<'a> {
    pub store: Cow<'a, SpanStore>,
    /// Each defect that was found, with the number of spans that had it.
    pub defects: Vec<(Defect, usize)>,
}

/// Times below this (12 days after 1970) are no wall-clock times.
const EPOCH_NS: u64 = 1_000_000_000_000_000;

impl SpanStore {
    /// The spans of the application, without those by which the Redis hooks mark the life of a process.
    pub fn without_marks(&self) -> Cow<'_, Self> {
        match self.marks().next() {
            None => Cow::Borrowed(self),
            Some(_) => {
                let mut keep = vec![true; self.len()];
                self.marks().for_each(|span| keep[span] = false);
                Cow::Owned(self.select(&keep))
            }
        }
    }

    /// The positions of those marks.
    pub fn marks(&self) -> impl Iterator<Item = usize> {
        self.marks_from(0)
    }

    pub(super) fn marks_from(&self, first: usize) -> impl Iterator<Item = usize> {
        let key = self.key(crate::semconv::REDIS_MARK);
        key.into_iter()
            .flat_map(move |key| (first..self.len()).filter(move |&at| self.span(at).attribute(key).is_some()))
    }

    /// Repairs ids, parents and times. O(spans) if nothing is wrong.
    pub fn repaired(&self) -> Repaired<'_> {
        let mut repaired = Repaired { store: self.without_marks(), defects: Vec::new() };
        repaired.apply(Defect::CutTraceId, ids::join_cut_traces);
        repaired.apply(Defect::SpanInParts, parts::merge);
        repaired.apply(Defect::SharedSpanId, ids::separate_shared);
        repaired.apply(Defect::OnlyLinked, ids::adopt_linked);
        repaired.apply(Defect::MissingStart, forget_lone_durations);
        repaired
    }

    /// The same spans, at the same positions and with the same outcomes, named as in [`Renaming::declared`].
    pub fn routed(&self, listed: &[String], keeps: impl Fn(RoutedName<'_>) -> bool) -> Repaired<'_> {
        let renaming = Renaming::declared(self, listed, keeps);
        let recorded = Repaired { store: Cow::Borrowed(self), defects: Vec::new() };
        if renaming.routes.is_empty() {
            return recorded;
        }

        let mut routed = recorded.with_names(&renaming);
        if let Cow::Owned(store) = &mut routed.store {
            // A gate may have excused some errors.
            store.failed.clone_from(&self.failed);
            store.undecided.clone_from(&self.undecided);
        }
        routed
    }
}

impl Repaired<'_> {
    fn apply(&mut self, defect: Defect, repair: impl FnOnce(&mut Cow<'_, SpanStore>) -> usize) {
        let contradiction_fails = self.store.contradiction_fails;
        let spans = repair(&mut self.store);
        if let Cow::Owned(store) = &mut self.store {
            store.classes.take();
            store.settle_contradictions(contradiction_fails);
        }
        self.defects.extend((spans > 0).then_some((defect, spans)));
    }

    /// Also repairs names: spans with a declared route, or else a guessed template, get it as their name, and services
    /// of one name in several namespaces are told apart.
    pub fn with_names(mut self, renaming: &Renaming) -> Self {
        let routed = routes::RoutedNames::new(&self.store, &renaming.routes);
        self.apply(Defect::PathInName, |store| routed.apply(store));
        self.apply(Defect::IdInName, |store| names::apply_templates(store, &renaming.templates, &routed.all()));
        self.apply(Defect::SameServiceName, |store| names::qualify_services(store, &renaming.services));
        if !renaming.scattered.is_empty() {
            self.store.to_mut().scatter(&renaming.scattered);
        }
        if let Some(synopsis) = self.store.synopsis() {
            let recorded = store_of_names(synopsis.names.iter());
            let all = recorded.repaired().with_names(renaming).store;
            let (names, scattered) = (telling_names(&all), all.scattered());
            if names != synopsis.names || !scattered.is_empty() {
                let renamed = Arc::new(Synopsis { names, ..synopsis.clone() });
                self.store.to_mut().set_synopsis(&renamed);
                self.store.to_mut().scatter(&scattered);
            }
        }
        self
    }
}

/// Formats with a start and a duration make a span without a start end in 1970.
fn forget_lone_durations(store: &mut Cow<'_, SpanStore>) -> usize {
    let lone = store.iter().filter(|span| span.start() == 0 && (1..EPOCH_NS).contains(&span.end()));
    let lone: Vec<usize> = lone.map(|span| span.index()).collect();
    if lone.is_empty() || store.latest_start() < EPOCH_NS {
        return 0;
    }
    lone.iter().for_each(|span| store.to_mut().spans.end[*span] = 0);
    lone.len()
}

#[cfg(test)]
mod tests;
