//! Finds problems of single spans and of traces.

use crate::calls::Family;
use crate::causal::diagnose::{Diagnoses, TraceProblem};
use crate::causal::recorded_clocks::Reader;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use crate::trace_context::MalformedHeader;
use causet_checkers::beginning;
use foldhash::{HashMap, HashMapExt};

/// Maximum number of characters of malformed text in a message.
const SHOWN: usize = 80;

/// Notes all of them.
pub(super) fn look_at_all(store: &SpanStore, family: &Family, problems: &mut Diagnoses) {
    look_at_spans(store, family, problems);
    look_at_trace_states(store, problems);
    look_at_clocks(store, problems);
}

/// Notes each invalid `tracestate`; distinct values are parsed once.
fn look_at_trace_states(store: &SpanStore, problems: &mut Diagnoses) {
    if !store.has_trace_states() && !store.has_links() {
        return;
    }
    let mut known: HashMap<Sym, Option<MalformedHeader>> = HashMap::new();
    for span in store.iter() {
        let states = std::iter::once(span.trace_state()).chain(span.links().map(|link| link.trace_state));
        for state in states.filter(|state| *state != Sym::EMPTY) {
            let wrong = *known.entry(state).or_insert_with(|| store.read_trace_state(state).err());
            if let Some(wrong) = wrong {
                let detail = || Some(format!("{wrong}, in {}", quoted(store.text(state))));
                problems.note_that(TraceProblem::InvalidTraceState, span.index(), detail);
            }
        }
    }
}

/// Notes each malformed logical clock.
fn look_at_clocks(store: &SpanStore, problems: &mut Diagnoses) {
    let Some(mut reader) = Reader::new(store) else { return };
    for span in store.iter() {
        let recorded = span.events().map(|event| event.attributes);
        for rows in std::iter::once(span.attributes()).chain(recorded) {
            for (name, expected, value) in reader.unreadable(rows) {
                let detail = || Some(format!("expected {name} to be a {expected}, found {}", described(store, value)));
                problems.note_that(TraceProblem::UnreadableClock, span.index(), detail);
            }
        }
    }
}

/// A short description of an attribute's value, for messages.
fn described(store: &SpanStore, value: Any) -> String {
    match value {
        Any::Str(sym) => quoted(store.text(sym)),
        Any::Int(number) => number.to_string(),
        Any::Map(rows) => {
            let pair = |(key, value)| match value {
                // Counts are no deeper.
                Any::Map(_) => format!("{}: a map", quoted(store.text(key))),
                value => format!("{}: {}", quoted(store.text(key)), described(store, value)),
            };
            let mut pairs: Vec<String> = store.attributes().pairs(rows).take(9).map(pair).collect();
            pairs.extend((pairs.len() == 9).then(|| "…".to_owned()));
            format!("{{{}}}", pairs.join(", "))
        }
        _ => "another type".to_owned(),
    }
}

/// The beginning of a text.
fn quoted(text: &str) -> String {
    let shown = beginning(text, SHOWN);
    let more = if shown.len() < text.len() { "…" } else { "" };
    format!("{shown:?}{more}")
}

/// Notes problems of single spans and of traces.
fn look_at_spans(store: &SpanStore, family: &Family, problems: &mut Diagnoses) {
    let mut roots = vec![0u32; store.traces().len()];
    let devices = family.devices(store);
    let mut first_span = vec![None; store.traces().len()];
    // A log with vector clocks has no spans of its own, so each of its hosts is read as one.
    let clock = store.key("causet.clock.vector");
    let is_host_of_log = |span: StoredSpan<'_>| {
        let has_clock = |rows| store.attributes().pairs(rows).any(|(key, _)| Some(key) == clock);
        span.name() == span.service() && span.events().next().is_some_and(|event| has_clock(event.attributes))
    };

    for span in store.iter() {
        let at = span.index();
        first_span[span.trace()].get_or_insert(at);
        if span.parent() == 0 && !(roots[span.trace()] > 0 && is_host_of_log(span)) {
            roots[span.trace()] += 1;
        }
        if span.end() == 0 {
            problems.note(TraceProblem::Unended, at);
        } else if span.end() < span.start() {
            problems.note(TraceProblem::NegativeDuration, at);
        }
        let is_later = |parent| devices.are_comparable(parent, span) && family.arrival(parent, span) < parent.start();
        if span.start() > 0 && family.parent(at).is_some_and(|parent| is_later(store.span(parent))) {
            problems.note(TraceProblem::StartsBeforeParent, at);
        }
        let outside = |time: u64| time < span.start() || (span.end() >= span.start() && time > span.end());
        for event in span.events() {
            if outside(event.time) {
                problems.note(TraceProblem::EventOutsideSpan, at);
            }
        }
    }
    for (trace, &count) in roots.iter().enumerate() {
        let Some(span) = first_span[trace] else { continue };
        match count {
            0 => problems.note(TraceProblem::NoRoot, span),
            1 => {}
            _ => problems.note(TraceProblem::SeveralRoots, span),
        }
    }
}
