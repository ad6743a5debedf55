//! What the page shows of all traces at a glance: their durations over time, and their exceptions.

use crate::causal::span_ref;
use crate::conditions::{ExceptionField, attribute_keys, trace_periods};
use crate::store::{SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use causet_report::outcome::{DurationPlot, ExceptionGroup, Glance, PlotCell};
use causet_traces::private::Privacy;
use foldhash::HashMap;
use std::collections::BTreeMap;

const MIN_PLOTTED_TRACES: usize = 5;
/// Smaller timestamps are positions in a log, and not times.
const SECOND: u64 = 1_000_000_000;
/// Shorter traces are drawn at the bottom.
const MIN_DURATION_NS: u64 = 1000;

pub(crate) fn exhibit_glance(store: &SpanStore, privacy: &Privacy, glance: &mut Glance) {
    glance.plot = plot(store, |_| true, |_| true);
    glance.exceptions = exceptions(store, privacy);
    glance.private_keys =
        attribute_keys(store).into_iter().filter(|key| !privacy.is_public(key)).map(str::to_owned).collect();
}

/// Both tests take the position of a span. `None` if there is too little to draw.
pub(in crate::pipeline) fn plot(
    store: &SpanStore,
    in_scope: impl Fn(usize) -> bool,
    is_selected: impl Fn(usize) -> bool,
) -> Option<DurationPlot> {
    let mut cells: Vec<Option<PlotCell>> = vec![None; store.traces().len()];
    for span in store.iter().filter(|span| in_scope(span.index())) {
        let unplaced = PlotCell { is_selected: is_selected(span.index()), has_failed: false, column: 0, row: 0 };
        cells[span.trace()].get_or_insert(unplaced).has_failed |= span.has_failed();
    }
    let timed: Vec<_> =
        cells.into_iter().zip(trace_periods(store)).filter_map(|(cell, period)| cell.zip(period)).collect();

    let starts = timed.iter().map(|(_, period)| period.start);
    let durations = timed.iter().map(|(_, period)| (period.end - period.start).max(MIN_DURATION_NS));
    let starts_ns = starts.clone().min()?..starts.max()?;
    // The margins leave room to begin a drag beside the outermost dots.
    let durations_ns = durations.clone().min()? / 3 * 2..(durations.clone().max()? / 2).saturating_mul(3);
    if timed.len() < MIN_PLOTTED_TRACES || starts_ns.is_empty() || starts_ns.end < SECOND {
        return None;
    }

    let height = |nanos: u64| (nanos as f64 / durations_ns.start as f64).ln();
    let mut traces = BTreeMap::new();
    for ((cell, period), duration) in timed.iter().zip(durations) {
        let across = (period.start - starts_ns.start) as f64 / (starts_ns.end - starts_ns.start) as f64;
        let column = (across * f64::from(DurationPlot::COLUMNS)).round() as u32;
        let row = (height(duration) / height(durations_ns.end) * f64::from(DurationPlot::ROWS)).round() as u32;
        *traces.entry(PlotCell { column, row, ..*cell }).or_default() += 1;
    }
    Some(DurationPlot { starts_ns, durations_ns, traces })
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
