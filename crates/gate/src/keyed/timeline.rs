//! Draws the spans of one key:
//!
//! ```text
//!   ├────────────────────────┤                ✗ worker-1 run, at 0 ns for 50 ms
//!                  ├───────────────────────┤  ✗ worker-2 run, at 30 ms for 48 ms
//! ```

use super::decide::{Breach, KeySpans, chronological};
use super::packed::Sighting;
use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use causet_report::units::{counted, show_duration};

const MAX_ROWS: usize = 8;
const COLUMNS: usize = 40;

pub(super) struct KeyTimeline<'a> {
    breach: Breach<'a>,
    rows: Vec<&'a Sighting>,
    omitted: usize,
}

impl<'a> KeyTimeline<'a> {
    /// The spans of a breach, and those nearest to it.
    pub(super) fn new(spans: &KeySpans<'a>, breach: Breach<'a>) -> Self {
        let mut rows: Vec<&Sighting> = spans.subjects.iter().chain(spans.partners).collect();
        let center = breach.span.moments.start.earliest;
        rows.order_by_key(|span| (!is_blamed(&breach, span), span.moments.start.earliest.abs_diff(center), span.id()));
        rows.dedup_by_key(|span| span.id());

        let omitted = rows.len().saturating_sub(MAX_ROWS);
        rows.truncate(MAX_ROWS);
        rows.order_by_key(|span| chronological(span));
        Self { breach, rows, omitted }
    }

    pub(super) fn has_several_clocks(&self) -> bool {
        self.rows.iter().any(|span| span.moments.start.clock != self.breach.span.moments.start.clock)
    }

    /// Indented lines. `show` makes a value fit for a report.
    pub(super) fn draw(&self, show: &dyn Fn(&str) -> String) -> Vec<String> {
        let origin = self.rows[0].moments.start.earliest;
        let extent = self.rows.iter().map(|span| span.moments.end.earliest - origin).fold(1, u64::max);

        let mut rows = Vec::new();
        for span in &self.rows {
            let [start, end] = [span.moments.start, span.moments.end].map(|moment| moment.earliest - origin);
            let [left, right] = [start, end].map(|time| (time as f64 / extent as f64 * (COLUMNS - 1) as f64) as usize);
            let bar =
                if left == right { "│".to_owned() } else { format!("├{}┤", "─".repeat(right - left - 1)) };
            let bar = " ".repeat(left) + &bar;

            let mark = if is_blamed(&self.breach, span) { '✗' } else { ' ' };
            let name = format!("{} {}", span.service, span.operation);
            let value =
                if span.value.is_nil() { String::new() } else { format!(" with {}", show(&span.value.to_string())) };
            let length = match span.moments.end.is_recorded() {
                true => format!("for {}", show_duration(end - start)),
                false => "without an end".to_owned(),
            };
            rows.push(format!("  {bar:COLUMNS$}  {mark} {name}{value}, at {} {length}", show_duration(start)));
        }
        if self.omitted > 0 {
            rows.push(format!("  {} not shown", counted(self.omitted as u64, "other span")));
        }
        rows
    }

    pub(super) fn spans(&self) -> Vec<SpanRef> {
        let references = self.rows.iter().map(|span| SpanRef {
            trace_id: format!("{:032x}", span.moments.trace_id),
            span_id: format!("{:016x}", span.span_id),
            service: span.service.to_string(),
            operation: span.operation.to_string(),
            place: None,
        });
        references.collect()
    }
}

fn is_blamed(breach: &Breach<'_>, span: &Sighting) -> bool {
    span.id() == breach.span.id() || breach.other.is_some_and(|other| other.id() == span.id())
}
