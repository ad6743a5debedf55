//! What the expectations and the baseline of a gate need to know of traces, besides their survey. It merges as that does.

use super::earlier_names::InnerNames;
use crate::plan::Plan;
use causet_gate::complete::{self, IncompleteTraces};
use causet_gate::config::Incomplete;
use causet_gate::judge::Observed;
use causet_gate::{Evidence, RecordedTimes};
use causet_traces::calls::Family;
use causet_traces::causal::CausalGraph;
use causet_traces::conditions::syntax::SyntaxError;
use causet_traces::store::SpanStore;

pub(super) struct Observations<'a> {
    /// Known before the first group is added.
    pub times: &'a RecordedTimes,
    /// The requests that began at this time or later are left out.
    pub until_ns: u64,
    /// The start of the first span.
    pub earliest_ns: Option<u64>,
    pub incomplete: IncompleteTraces,
    /// The requests that failed below a root without a status.
    pub hidden_failures: usize,
    pub inner_names: InnerNames,
    /// By expectation.
    pub evidence: Vec<Result<Evidence, SyntaxError>>,
}

impl<'a> Observations<'a> {
    pub(super) fn until(until_ns: u64, times: &'a RecordedTimes) -> Self {
        Self {
            times,
            until_ns,
            earliest_ns: None,
            incomplete: IncompleteTraces::default(),
            hidden_failures: 0,
            inner_names: InnerNames::default(),
            evidence: Vec::new(),
        }
    }

    /// Adds a group of whole traces, as the detectors see it.
    pub(super) fn add_inner_names(&mut self, plan: &Plan, store: &SpanStore, family: &Family) {
        if plan.baseline.is_some() || !plan.suppressions.is_empty() {
            self.inner_names.merge(InnerNames::of(store, family));
        }
    }

    /// Adds a group of whole, repaired traces with their recorded names.
    pub(super) fn add(&mut self, plan: &Plan, store: &SpanStore, family: &Family) {
        self.earliest_ns = self.earliest_ns.into_iter().chain(store.earliest_start()).min();
        self.incomplete.merge(&IncompleteTraces::of(store));
        self.hidden_failures +=
            family.requests(store).filter(|root| !root.has_failed() && family.has_failed_request(*root)).count();

        let counts_missing = plan.loaded.config.traces.incomplete == Incomplete::Fail;
        let order = std::cell::LazyCell::new(|| CausalGraph::new(store));
        let routes = plan.loaded.config.spans.routes();
        let missing = counts_missing.then(|| complete::missing_parents(store, family));
        let subject =
            Observed { store, family, graph: &order, missing, routes, times: self.times, until_ns: self.until_ns };
        for (at, planned) in plan.expectations.iter().enumerate() {
            match (self.evidence.get_mut(at), planned.that.evidence(&subject)) {
                (None, first) => self.evidence.push(first),
                (Some(Ok(ours)), Ok(theirs)) => ours.merge(theirs),
                (Some(Err(_)), _) => {}
                (Some(ours), error) => *ours = error,
            }
        }
    }
}
