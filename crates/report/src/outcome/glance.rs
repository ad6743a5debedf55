//! What the page shows of all traces at a glance. Like the exhibits, it is no part of the JSON report.

use super::{Race, SpanRef};
use std::collections::BTreeMap;

/// It has no private values.
#[derive(Clone, Debug, Default, PartialEq)]
#[doc(hidden)]
pub struct Glance {
    /// By the id of an exhibited trace: the first letter of the status of each span, for which the released `ShownSpan` has no field.
    pub statuses: BTreeMap<String, String>,
    pub plot: Option<DurationPlot>,
    /// The most frequent first.
    pub exceptions: Vec<ExceptionGroup>,
    /// The races in the traces of an analysis. They are no part of its verdict.
    pub races: Vec<Race>,
    /// Whether the traces were too many to be searched for races, although writes overlap.
    pub omits_races: bool,
    /// The attributes that a server refuses to search.
    pub private_keys: Vec<String>,
}

/// The starts and durations of traces, counted in a grid, so that its size does not depend on their number.
#[derive(Clone, Debug, PartialEq)]
#[doc(hidden)]
pub struct DurationPlot {
    pub starts_ns: std::ops::Range<u64>,
    /// This axis is logarithmic.
    pub durations_ns: std::ops::Range<u64>,
    pub traces: BTreeMap<PlotCell, u64>,
}

impl DurationPlot {
    #[doc(hidden)]
    pub const COLUMNS: u32 = 200;
    #[doc(hidden)]
    pub const ROWS: u32 = 80;
}

/// A place in a plot, counted from the earliest and the shortest trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub struct PlotCell {
    pub is_selected: bool,
    pub has_failed: bool,
    pub column: u32,
    pub row: u32,
}

/// The exceptions of one type that were raised at one place of a service.
#[derive(Clone, Debug, Default, PartialEq)]
#[doc(hidden)]
pub struct ExceptionGroup {
    pub type_name: String,
    /// Empty if no stack was recorded.
    pub place: String,
    pub spans: u64,
    /// The span that the message and the stack are from.
    pub example: SpanRef,
    pub message: String,
    pub stack: String,
}

impl ExceptionGroup {
    /// A stack stays whole unless it is huge. Then it loses its middle, because the line that raised is at one of its ends.
    #[doc(hidden)]
    pub fn bounded(stack: String) -> String {
        const END_BYTES: usize = 16_000;
        if stack.len() <= 2 * END_BYTES {
            return stack;
        }
        let (head, tail) = (stack.floor_char_boundary(END_BYTES), stack.ceil_char_boundary(stack.len() - END_BYTES));
        format!("{}\n… {} bytes omitted …\n{}", &stack[..head], tail - head, &stack[tail..])
    }
}
