//! What the recorders of release 0.1.4 would have made of a run. Files of versions 1 and 2 can hold no more than that.

use super::names::{EARLIER_ROUTE, Spelling};
use super::snapshot::deviation;
use super::{Structure, StructureSnapshot};
use causet_traces::calls::Family;
use causet_traces::private::is_route_pattern;
use causet_traces::store::SpanStore;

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
#[derive(Default)]
pub struct HandlerRun {
    present: Structure,
    earlier: Structure,
}

impl HandlerRun {
    /// Adds whole traces.
    pub fn add(&mut self, store: &SpanStore, family: &Family) {
        let present = Structure::new(store, family);
        let differs = [RECORDED_SINCE, EARLIER_ROUTE].iter().any(|name| store.key(name).is_some())
            || present.handlers.keys().any(|name| name.split(' ').any(is_route_pattern));

        self.earlier.merge(if differs {
            let visible = store.select(&Vec::from_iter(newly_visible(store, family).iter().map(|is_new| !is_new)));
            Structure::spelled(&visible, &Family::new(&visible), Spelling::Earlier)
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
