//! Spans and their positions, as reports refer to them.

use crate::store::{PositionUnit, SpanStore};
use causet_report::outcome::{Place, Position, SpanRef};

/// A position in an input for a report.
pub fn place(input: &str, unit: PositionUnit, number: u64) -> Place {
    let position = match unit {
        PositionUnit::Line => Position::Line(number),
        PositionUnit::Byte => Position::Byte(number),
        PositionUnit::Row => Position::Row(number),
    };
    Place { input: input.to_owned(), position }
}

/// A span of a store for a report.
pub fn span_ref(store: &SpanStore, span: usize) -> SpanRef {
    let span = store.span(span);
    let place = store.place(span.position()).map(|(input, unit, number)| place(input, unit, number));
    SpanRef {
        trace_id: format!("{:032x}", span.trace_id()),
        span_id: format!("{:016x}", span.id()),
        service: span.service_text().to_owned(),
        operation: span.name_text().to_owned(),
        place,
    }
}
