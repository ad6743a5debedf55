//! What the gate needs to know of traces. It is gathered from groups of whole traces: all at once, or partition by partition.

use super::earlier_names::InnerNames;
use crate::plan::Plan;
use causet_analyses::detect::{Tallies, View};
use causet_gate::Evidence;
use causet_gate::complete::{self, IncompleteTraces};
use causet_gate::config::Incomplete;
use causet_gate::judge::{Observed, SyntaxError};
use causet_traces::calls::undecided::Undecided;
use causet_traces::causal::{CausalGraph, CausalOutline};
use causet_traces::store::SpanStore;
use std::collections::BTreeSet;

pub(super) struct Survey {
    pub incomplete: IncompleteTraces,
    /// The numbers of spans that are missing although a child is there, and that have no known duration.
    pub missing: usize,
    pub open: usize,
    /// The requests that failed below a root without a status.
    pub hidden_failures: usize,
    pub undecided: Undecided,
    /// The fields of tables that nothing has read.
    pub unread: BTreeSet<String>,
    pub inner_names: InnerNames,
    pub tallies: Tallies,
    /// The same if all undecided spans have failed; `None` if there are none.
    pub worst: Option<Tallies>,
    /// By expectation.
    pub evidence: Vec<Result<Evidence, SyntaxError>>,
}

impl Survey {
    /// Of a store that is repaired. With `is_final`, it has all traces, and nothing can be merged.
    pub(super) fn of(plan: &Plan, store: &SpanStore, graph: &CausalOutline, is_final: bool) -> Self {
        let tallies = |store: &SpanStore, graph: &CausalOutline| {
            Tallies::new(&View::new(store, graph, &plan.thresholds).of_all_traces(is_final), &plan.thresholds)
        };
        let family = graph.family();
        let missing = complete::missing_parents(store, family);
        let counts_missing = plan.loaded.config.traces.incomplete == Incomplete::Fail;
        let order = std::cell::LazyCell::new(|| CausalGraph::new(store));
        let knows_findings = plan.baseline.is_some() || !plan.suppressions.is_empty();
        let subject =
            Observed { store, family: graph.family(), graph: &order, missing: counts_missing.then_some(&missing) };
        Self {
            incomplete: IncompleteTraces::of(store),
            missing: missing.len(),
            open: store.iter().filter(|span| !span.is_timed()).count(),
            hidden_failures: family
                .requests(store)
                .filter(|root| !root.has_failed() && family.has_failed_request(*root))
                .count(),
            undecided: Undecided::among(store, 0..store.len()),
            unread: store.unread_fields().into_iter().map(str::to_owned).collect(),
            inner_names: if knows_findings { InnerNames::of(store, graph.family()) } else { InnerNames::default() },
            tallies: tallies(store, graph),
            worst: store.with_undecided_failed().map(|store| tallies(&store, &CausalOutline::new(&store))),
            evidence: plan.expectations.iter().map(|planned| planned.that.evidence(&subject)).collect(),
        }
    }

    /// Adds what other traces have shown.
    pub(super) fn merge(&mut self, other: Self) {
        self.incomplete.merge(&other.incomplete);
        self.missing += other.missing;
        self.hidden_failures += other.hidden_failures;
        self.open += other.open;
        self.undecided.merge(other.undecided);
        self.inner_names.merge(other.inner_names);
        self.unread.extend(other.unread);
        if self.worst.is_some() || other.worst.is_some() {
            let worst = self.worst.get_or_insert_with(|| self.tallies.clone());
            worst.merge(other.worst.unwrap_or_else(|| other.tallies.clone()));
        }
        self.tallies.merge(other.tallies);
        self.evidence.resize_with(other.evidence.len(), || Ok(Evidence::default()));
        for (ours, theirs) in self.evidence.iter_mut().zip(other.evidence) {
            match (&mut *ours, theirs) {
                (Ok(ours), Ok(theirs)) => ours.merge(theirs),
                (Ok(_), error) => *ours = error,
                (Err(_), _) => {}
            }
        }
    }
}
