//! What the recorders of release 0.1.4 would have made of a run. Files of versions 1 and 2 can hold no more than that.

use super::aliases::FileNames;
use super::names::{EARLIER_ROUTE, Spelling, Vocabulary};
use super::snapshot::deviation;
use super::{Structure, StructureSnapshot};
use causet_traces::calls::Family;
use causet_traces::private::is_route_pattern;
use causet_traces::store::SpanStore;
use causet_traces::store::repair::Renaming;
use std::collections::BTreeSet;

/// Marks a request or a statement that they did not record.
const RECORDED_SINCE: &str = "causet.recorded_since";
/// Marks a request inside of its test's transaction, which they took for the request's own.
pub(super) const IN_TEST_TRANSACTION: &str = "causet.in_test_transaction";

/// By span: whether they would have omitted it, or its request.
pub fn newly_visible(store: &SpanStore, family: &Family) -> Vec<bool> {
    let mut is_new = vec![false; store.len()];
    let Some(key) = store.key(RECORDED_SINCE) else { return is_new };

    let mut pending: Vec<_> = store.iter().filter(|span| span.attribute(key).is_some()).collect();
    while let Some(span) = pending.pop() {
        if !std::mem::replace(&mut is_new[span.index()], true) {
            pending.extend(family.children_of(span));
        }
    }
    is_new
}

/// A run for a file of version 1, which does not say which recorder it is from.
pub struct HandlerRun {
    file: FileNames,
    routes: Vec<String>,
    present: Structure,
    earlier: Structure,
}

impl HandlerRun {
    /// An empty run. `routes` are those that the user has listed.
    pub fn new(file: &StructureSnapshot, routes: &[String]) -> Self {
        let file = file.names();
        Self { file, routes: routes.to_vec(), present: Structure::default(), earlier: Structure::default() }
    }

    /// Adds whole traces with their recorded names.
    pub fn add(&mut self, store: &SpanStore, family: &Family) {
        let renaming = &Renaming::declared(store, &self.routes, |_| false);
        let vocabulary = Some(Vocabulary { renaming, file: &self.file });
        let present = Structure::spelled(store, family, Spelling::Present, vocabulary);
        let differs = [RECORDED_SINCE, EARLIER_ROUTE].iter().any(|name| store.key(name).is_some())
            || present.handlers.keys().any(|name| name.split(' ').any(is_route_pattern));

        self.earlier.merge(if differs {
            let visible = store.select(&Vec::from_iter(newly_visible(store, family).iter().map(|is_new| !is_new)));
            Structure::spelled(&visible, &Family::new(&visible), Spelling::Earlier, vocabulary)
        } else {
            present.clone()
        });
        self.present.merge(present);
    }

    /// The run, also with the handlers that the file knows by their earlier names.
    pub fn named_as_in(&self, file: &StructureSnapshot) -> Structure {
        let mut run = self.present.clone();
        for (name, handler) in self.earlier.handlers.iter().filter(|(name, _)| file.handlers.contains_key(*name)) {
            run.handlers.entry(name.clone()).or_insert_with(|| handler.clone());
        }
        run
    }

    /// Lets the visits of a route stand in for the unvisited handlers that the file has with a path of it. Otherwise, new paths
    /// or renamed spans would take them out of the comparison.
    pub fn stand_in_for_paths(&self, run: &mut Structure) {
        let Structure { handlers, incomplete, doubled, .. } = run;
        let visited = BTreeSet::from_iter(handlers.keys().cloned());
        for handlers in [handlers, incomplete].into_iter().chain(doubled) {
            for (route, mut handler) in std::mem::take(handlers) {
                let mut names = self.file.paths_of(&route);
                names.retain(|name| !visited.contains(*name));
                if names.is_empty() {
                    names.push(&route);
                } else {
                    // What the file says about one path need not be true of each new one.
                    handler.paths.clear();
                }
                for name in names {
                    handlers.entry(name.to_owned()).or_default().merge(handler.clone());
                }
            }
        }
    }

    /// Takes the newly visible calls out of the handlers that the file has without them, and returns these handlers.
    pub fn omit_newly_visible(&self, run: &mut Structure, file: &StructureSnapshot) -> Vec<String> {
        let mut reduced = Vec::new();
        for (name, known) in &file.handlers {
            if let Some((present, earlier)) = run.handlers.get_mut(name).zip(self.earlier.handlers.get(name))
                && deviation(known, earlier) < deviation(known, present)
            {
                present.clone_from(earlier);
                reduced.push(name.clone());
            }
        }
        reduced
    }
}
