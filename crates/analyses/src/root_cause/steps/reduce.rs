//! Builds the table of steps from a store.

use super::walk::Reduction;
use super::{Actor, Note, Root, Steps, Trace};
use crate::root_cause::calls::Calls;
use causet_report::statistics::sorted;
use causet_traces::calls::in_chunks;
use causet_traces::store::{StoredSpan, Sym};
use foldhash::fast::RandomState;
use indexmap::IndexSet;
use std::cell::RefCell;
use std::sync::Arc;

impl Steps {
    /// Of the traces that are not wanted, it has only the roots. O(spans).
    pub(in crate::root_cause) fn new(calls: &Calls<'_>, is_wanted: impl Fn(usize) -> bool) -> Self {
        let traces = traces(calls);
        let wanted: Vec<usize> = (0..traces.len()).filter(|trace| is_wanted(*trace)).collect();
        let chunks = in_chunks(wanted.len(), |chunk| Reduction::new(calls, &wanted[chunk]));
        let Reduction { mut facts, notes } =
            chunks.into_iter().reduce(Reduction::followed_by).expect("there is a chunk");
        facts.finish();

        let mut steps = Self {
            traces,
            facts: Arc::new(facts),
            notes: notes.into_iter().collect(),
            texts: Vec::new(),
            clusters: calls.parties.clusters.clone(),
            locations: calls.parties.locations.clone(),
            has_peers: calls.parties.has_peers(),
            has_weights: calls.has_weights(),
        };
        steps.texts = steps.symbols().into_iter().map(|sym| (sym, calls.names.text(sym).to_owned())).collect();
        steps
    }

    /// All that occur, ascending.
    fn symbols(&self) -> Vec<Sym> {
        let all = RefCell::new(self.clusters.iter().copied().chain([Sym::EMPTY]).collect::<IndexSet<_, RandomState>>());
        let add = |sym: Sym| _ = all.borrow_mut().insert(sym);
        self.roots().flat_map(|(_, _, root)| [root.service, root.name]).for_each(add);
        self.locations.iter().flat_map(|((party, _), name)| [party.service, party.instance, *name]).for_each(add);
        for note in &self.notes {
            match *note {
                Note::Step(Actor { operation, span_name, party, version, worker, .. }) => {
                    operation.map(add);
                    [span_name, party.instance, worker.service, worker.instance]
                        .into_iter()
                        .chain(version)
                        .for_each(add);
                }
                Note::Measured(gauge) => gauge.parts().into_iter().flatten().for_each(|(place, _, name)| {
                    place.map(add);
                    add(name);
                }),
                Note::Reached(arrival) => _ = arrival.point.map(add),
                Note::Failed { failure, .. } => failure.waiter.into_iter().for_each(add),
                Note::Awaited { callee: name, .. } | Note::Succeeded(name, _) => add(name),
                Note::Arrived | Note::Called(..) | Note::PassedDown(_) => {}
            }
        }
        sorted(all.into_inner().into_iter())
    }
}

fn traces(calls: &Calls<'_>) -> Vec<Trace> {
    let root = |root: StoredSpan<'_>| Root {
        service: root.service(),
        name: calls.request_name(root),
        kind: calls.request(root).kind,
        sampled_as: calls.kinds.of(root),
        busy_ns: calls.account.busy(root),
        weight: calls.sampling.weight(root),
        is_fragment: root.parent() != 0,
        has_failed: calls.all_spans.has_failed_request(root),
        has_error: false,
    };
    let roots = calls.family.roots().iter().map(|at| at.map(|at| root(calls.store.span(at as usize))));
    let traces = calls.store.traces().iter().zip(calls.starts()).zip(roots);
    let mut traces: Vec<Trace> = traces.map(|((&id, start), root)| Trace { id, start, root }).collect();
    for origin in calls.account.origins().map(|span| calls.store.span(span)) {
        if let Some(root) = traces[origin.trace()].root.as_mut().filter(|root| !(root.has_error && root.has_failed))
            && !calls.is_handled(origin)
            && !calls.failures.is_rejection(calls.account.first_error(origin))
        {
            root.has_error = true;
            // GraphQL answers 200, and lists the errors of its resolvers in the response.
            root.has_failed |= calls.fails_resolver(origin);
        }
    }
    traces
}
