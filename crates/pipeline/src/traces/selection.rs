//! Compares the traces that conditions select with the other traces.
//!
//! Slow traces alone show no cause, because nothing in them is normal. The comparison explains the selection, and does not judge
//! it: the slowest traces of a healthy system have a cause too. So it adds no finding, and leaves the exit code as it is.

use crate::Context;
use crate::Filter;
use crate::survey::Purpose;
use causet_analyses::compare::selection_values;
use causet_analyses::root_cause::{self, Explained, Traffic};
use causet_checkers::order::Sort;
use causet_report::outcome::{Analysis, Confidence, Footprint, RootCause, SelectionValue};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::semconv;
use causet_traces::store::SpanStore;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};

/// A larger side is sampled, which bounds the cost of a selection.
const MAX_SPANS_OF_SIDE: usize = 50_000;
/// A sample has about this many traces at least, however large they are.
const MIN_SAMPLED_TRACES: usize = 500;
/// These mostly have the port that a client happened to get.
const CONNECTION_KEYS: &[&str] = semconv::CLIENT_PORT;
const INSTANCE_KEYS: [&[&str]; 2] = [semconv::INSTANCE, semconv::HOST_NAME];

#[derive(Serialize, Deserialize)]
pub(crate) struct SelectionContrast {
    causes: Analysis,
    values: Vec<SelectionValue>,
    is_by_symptom: bool,
}

impl SelectionContrast {
    /// `in_scope` and `is_selected` are by span. `None` if all traces in the scope are selected, or none.
    pub(crate) fn of(store: &SpanStore, in_scope: &[bool], is_selected: &[bool]) -> Option<Self> {
        let is_other: Vec<bool> = in_scope.iter().zip(is_selected).map(|(within, own)| *within && !own).collect();
        let (selected, others) = (sample(store, is_selected)?, sample(store, &is_other)?);
        let matching = trace_ids(store, &selected);
        let (selected, others) = (with_consumers(store, selected), with_consumers(store, others));
        let suspect = trace_ids(store, &selected);

        let both = store.select(&selected.iter().zip(others).map(|(own, other)| *own || other).collect::<Vec<_>>());
        let selected = store.select(&selected);
        let is_selected: Vec<bool> = both.traces().iter().map(|id| matching.contains(id)).collect();
        let family = Family::new(&both);
        let [normal] = Traffic::split(&both, &family, |trace| (!suspect.contains(&both.traces()[trace])).then_some(0));

        let mut causes = Analysis::default();
        let explained = Explained::SelectionAmongOthers;
        root_cause::compare_with_findings(&selected, &Family::new(&selected), Some(&normal), explained, &mut causes);
        let mut values = selection_values(&both, &family, &is_selected);
        values.retain(|each| !CONNECTION_KEYS.contains(&&*each.attribute));
        Some(Self { causes, values, is_by_symptom: is_by_symptom(&both, &is_selected) })
    }

    /// Adds the cause to the analysis of the selected traces, and returns the values.
    ///
    /// A selection such as one tenant has normal traces too, so a cause
    /// that was found within it stays. In a selection by symptom, such a cause only tells bad traces from worse ones, unless it began at some time.
    pub(crate) fn explain(mut self, analysis: &mut Analysis, context: &Context) -> Vec<SelectionValue> {
        let public = self.values.iter().filter(|each| context.privacy().is_public(&each.attribute));
        self.causes.root_causes.iter_mut().for_each(|cause| name_instance(cause, public.clone()));

        let has_cause = |of: &Analysis| of.root_causes.first().is_some_and(|cause| cause.confidence > Confidence::Low);
        let has_reference = analysis.compared.as_ref().is_some_and(|compared| !compared.searched);
        let has_onset = analysis.root_causes.first().is_some_and(|cause| cause.onset_ns.is_some());
        let keeps_own = has_cause(analysis) && (has_onset || !self.is_by_symptom);
        if !has_reference && has_cause(&self.causes) && !keeps_own {
            // A difference between traces is no incident.
            analysis.incidents.clear();
            analysis.root_causes = self.causes.root_causes;
            analysis.root_causes.iter_mut().for_each(|cause| cause.footprint = Footprint::default());
            analysis.affected = self.causes.affected;
            analysis.compared = self.causes.compared;
            analysis.steady = false;
        }
        self.values
    }
}

/// What an analysis compares with its reference. `diff` selects on both sides.
pub(crate) fn explained(purpose: Purpose, filter: &Filter) -> Explained {
    if purpose == Purpose::Diff || filter.conditions.is_empty() { Explained::Input } else { Explained::Selection }
}

/// Whether the selection lacks normal traces: each of its traces has an error, or takes longer than half of the others.
/// The traces decide this, and not the words of the condition, so that two searches for the same traces give the same cause.
fn is_by_symptom(store: &SpanStore, is_selected: &[bool]) -> bool {
    let mut durations = vec![0; is_selected.len()];
    let mut has_error = vec![false; is_selected.len()];
    for span in store.iter() {
        durations[span.trace()] = span.duration().max(durations[span.trace()]);
        has_error[span.trace()] |= span.has_failed();
    }

    let (selected, mut others): (Vec<usize>, Vec<usize>) = (0..is_selected.len()).partition(|at| is_selected[*at]);
    others.order_by_number(|trace| durations[*trace]);
    let usual = others.get(others.len() / 2).map_or(u64::MAX, |median| durations[*median]);
    selected.into_iter().all(|trace| has_error[trace] || durations[trace] > usual)
}

fn trace_ids(store: &SpanStore, is_marked: &[bool]) -> HashSet<u128> {
    store.iter().filter(|span| is_marked[span.index()]).map(|span| span.trace_id()).collect()
}

/// Also marks the traces that link to marked ones. Without them, it would seem that nothing handles the messages of a side.
fn with_consumers(store: &SpanStore, is_marked: Vec<bool>) -> Vec<bool> {
    if !store.has_links() {
        return is_marked;
    }
    let mut consumers: HashMap<u128, Vec<u128>> = HashMap::default();
    for span in store.iter() {
        span.links_with_context().for_each(|link| consumers.entry(link.trace_id).or_default().push(span.trace_id()));
    }

    let mut ids = trace_ids(store, &is_marked);
    let mut pending: Vec<u128> = ids.iter().copied().collect();
    while let Some(id) = pending.pop() {
        pending.extend(consumers.remove(&id).into_iter().flatten().filter(|consumer| ids.insert(*consumer)));
    }
    store.iter().map(|span| ids.contains(&span.trace_id())).collect()
}

/// The search for causes names an instance that differs from its peers, but a selection may have no trace of those.
fn name_instance<'a>(cause: &mut RootCause, mut values: impl Iterator<Item = &'a SelectionValue>) {
    let only = values.find(|each| {
        each.service.as_ref() == Some(&cause.service)
            && INSTANCE_KEYS.iter().any(|keys| keys.contains(&&*each.attribute))
            && each.selected_with == each.selected
    });
    cause.instance = cause.instance.take().or_else(|| only.map(|each| each.value.clone()));
}

/// Some whole traces among the marked spans; `None` if there are none. Their ids decide, so the order of the input does not.
fn sample(store: &SpanStore, is_marked: &[bool]) -> Option<Vec<bool>> {
    let mut sizes = vec![0; store.traces().len()];
    store.iter().for_each(|span| sizes[span.trace()] += usize::from(is_marked[span.index()]));
    let (spans, traces) = (sizes.iter().sum::<usize>(), sizes.iter().filter(|size| **size > 0).count());

    let one_in = spans.div_ceil(MAX_SPANS_OF_SIDE).min(traces / MIN_SAMPLED_TRACES).max(1) as u64;
    let is_drawn = |id: u128| mixed(id as u64 ^ mixed((id >> 64) as u64)).is_multiple_of(one_in);
    (spans > 0).then(|| store.iter().map(|span| is_marked[span.index()] && is_drawn(span.trace_id())).collect())
}
