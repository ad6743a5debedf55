//! What the page shows of all traces at a glance: their durations over time, and their exceptions.

use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use causet_report::outcome::{Analysis, DurationPlot, ExceptionGroup, Glance, PlotCell, PlotDot};
use causet_traces::causal::span_ref;
use causet_traces::conditions::{ExceptionField, attribute_keys, trace_periods};
use causet_traces::private::Privacy;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

const MIN_PLOTTED_TRACES: usize = 5;
/// Smaller timestamps are positions in a log, and not times.
const SECOND: u64 = 1_000_000_000;
/// Shorter traces are drawn at the bottom.
const MIN_DURATION_NS: u64 = 1000;

pub fn exhibit_glance(store: &SpanStore, analysis: &Analysis, privacy: &Privacy, glance: &mut Glance) {
    glance.plot = plot(&plotted_traces(store, |_| true, |_| true), analysis);
    glance.exceptions = exceptions(store, privacy);

    let events = store.iter().flat_map(StoredSpan::events);
    let of_events = events.flat_map(|event| store.attributes().pairs(event.attributes)).map(|(key, _)| store.text(key));
    let keys: BTreeSet<&str> = of_events.chain(attribute_keys(store)).collect();
    glance.private_keys =
        keys.into_iter().filter(|key| !privacy.is_public(key)).map(|key| privacy.message(key)).collect();
}

/// A trace with times.
pub(crate) struct PlottedTrace {
    id: u128,
    start: u64,
    duration: u64,
    is_selected: bool,
    has_failed: bool,
}

/// Both tests take the position of a span.
pub(crate) fn plotted_traces(
    store: &SpanStore,
    in_scope: impl Fn(usize) -> bool,
    is_selected: impl Fn(usize) -> bool,
) -> Vec<PlottedTrace> {
    let periods = trace_periods(store);
    let mut traces: Vec<Option<PlottedTrace>> = periods.iter().map(|_| None).collect();
    for span in store.iter().filter(|span| in_scope(span.index())) {
        let Some(period) = &periods[span.trace()] else { continue };
        let trace = traces[span.trace()].get_or_insert_with(|| PlottedTrace {
            id: span.trace_id(),
            start: period.start,
            duration: (period.end - period.start).max(MIN_DURATION_NS),
            is_selected: is_selected(span.index()),
            has_failed: false,
        });
        trace.has_failed |= span.has_failed();
    }
    traces.into_iter().flatten().collect()
}

/// `None` if there is too little to draw.
pub(crate) fn plot(all: &[PlottedTrace], analysis: &Analysis) -> Option<DurationPlot> {
    let starts = all.iter().map(|trace| trace.start);
    let durations = all.iter().map(|trace| trace.duration);
    let starts_ns = starts.clone().min()?..starts.max()?;
    // The margins leave room to begin a drag beside the outermost dots.
    let durations_ns = durations.clone().min()? / 3 * 2..(durations.max()? / 2).saturating_mul(3);
    if all.len() < MIN_PLOTTED_TRACES || starts_ns.is_empty() || starts_ns.end < SECOND {
        return None;
    }

    let affected = analysis.affected_traces();
    let height = |nanos: u64| (nanos as f64 / durations_ns.start as f64).ln();
    let mut traces = BTreeMap::new();
    for &PlottedTrace { id, start, duration, is_selected, has_failed } in all {
        let across = (start - starts_ns.start) as f64 / (starts_ns.end - starts_ns.start) as f64;
        let column = (across * f64::from(DurationPlot::COLUMNS)).round() as u32;
        let row = (height(duration) / height(durations_ns.end) * f64::from(DurationPlot::ROWS)).round() as u32;
        let is_affected = affected.binary_search(&id).is_ok();

        let cell = PlotCell { is_selected, has_failed, is_affected, column, row };
        let dot = traces.entry(cell).or_insert(PlotDot { traces: 0, trace_id: id });
        dot.traces += 1;
        dot.trace_id = dot.trace_id.min(id);
    }
    Some(DurationPlot { starts_ns, durations_ns, traces })
}

/// Notes which spans of the exhibited traces match the search. `matching` has the trace id and the id of each that does.
pub(crate) fn exhibit_matches(matching: &[(u128, u64)], exhibited: &BTreeSet<u128>, glance: &mut Glance) {
    let matches = glance.matches.get_or_insert_default();
    for (trace, span) in matching.iter().filter(|(trace, _)| exhibited.contains(trace)) {
        matches.entry(format!("{trace:032x}")).or_default().insert(format!("{span:016x}"));
    }
}

/// The exceptions by service, type and place, the most frequent first.
fn exceptions(store: &SpanStore, privacy: &Privacy) -> Vec<ExceptionGroup> {
    let [type_key, stack_key] = [ExceptionField::Type, ExceptionField::Stack].map(|field| store.key(field.key()));
    let Some(type_key) = type_key else { return Vec::new() };

    // Stacks repeat, and finding the place in one takes longer than a look-up.
    let mut places = HashMap::default();
    let mut groups: BTreeMap<_, ExceptionGroup> = BTreeMap::new();
    for span in store.iter() {
        let Some(type_name) = ExceptionField::Type.of(span, type_key) else { continue };
        let stack = stack_key.and_then(|key| ExceptionField::Stack.of(span, key));
        let place = places.entry(stack).or_insert_with(|| ExceptionField::Place.of(span, stack_key?)).clone();
        groups.entry((span.service_text(), type_name, place)).or_insert_with(|| example(span, privacy)).spans += 1;
    }

    let mut groups: Vec<_> = groups.into_values().collect();
    groups.order_by_number(|group| std::cmp::Reverse(group.spans));
    groups
}

fn example(span: StoredSpan<'_>, privacy: &Privacy) -> ExceptionGroup {
    let shown = |field: ExceptionField| {
        let value = span.store().key(field.key()).and_then(|key| field.of(span, key));
        privacy.attribute(field.key(), &value.unwrap_or_default(), Some(span))
    };
    let [service, operation] = [span.service_text(), span.name_text()].map(|name| privacy.text(name));

    ExceptionGroup {
        type_name: shown(ExceptionField::Type),
        place: shown(ExceptionField::Place),
        spans: 0,
        example: SpanRef { service, operation, ..span_ref(span.store(), span.index()) },
        message: shown(ExceptionField::Message),
        stack: ExceptionGroup::bounded(shown(ExceptionField::Stack)),
    }
}
