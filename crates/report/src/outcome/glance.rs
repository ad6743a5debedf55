//! What the page shows of all traces at a glance. Like the exhibits, it is no part of the JSON report.

use super::{Diagrams, Impact, QueryRow, Race, SpanRef};
use std::collections::{BTreeMap, BTreeSet};

/// It has no private values.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Glance {
    /// By the id of an exhibited trace: the service and the title of the span that handles its request.
    pub requests: BTreeMap<String, [String; 2]>,
    /// By the id of an exhibited trace: the ids of its spans that match the search. `None` if they are not known.
    pub matches: Option<BTreeMap<String, BTreeSet<String>>>,
    /// The starts of the spans that a query has found.
    pub matching_starts_ns: Option<std::ops::RangeInclusive<u64>>,
    pub plot: Option<DurationPlot>,
    pub diagrams: Diagrams,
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
pub struct DurationPlot {
    pub starts_ns: std::ops::Range<u64>,
    /// This axis is logarithmic.
    pub durations_ns: std::ops::Range<u64>,
    pub traces: BTreeMap<PlotCell, PlotDot>,
}

impl DurationPlot {
    pub const COLUMNS: u32 = 200;
    pub const ROWS: u32 = 80;
}

/// A place in a plot, counted from the earliest and the shortest trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PlotCell {
    pub is_selected: bool,
    pub has_failed: bool,
    /// Whether the first cause explains these traces.
    pub is_affected: bool,
    pub column: u32,
    pub row: u32,
}

/// The traces in a cell of a plot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlotDot {
    pub traces: u64,
    /// The lowest of their ids, which a click opens.
    pub trace_id: u128,
}

/// The slow or failed traces that a cause explains, whatever their root operation.
#[derive(Clone, Debug, PartialEq)]
pub struct AffectedTraces {
    /// That of the cause, by which it is recognized.
    pub impact: Impact,
    /// Ascending.
    pub ids: Vec<u128>,
}

/// The first groups of a query over time.
#[derive(Clone, Debug, PartialEq)]
pub struct Breakdown {
    /// From the start of the first interval to the end of the last.
    pub period_ns: std::ops::Range<u64>,
    pub step_ns: u64,
    pub lines: Vec<BreakdownLine>,
    /// Whether the query has further groups.
    pub omits_groups: bool,
}

/// One group over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BreakdownLine {
    /// The values of its fields, without those of time.
    pub values: Vec<serde_json::Value>,
    /// The positions of its rows in the report.
    pub rows: Vec<usize>,
    /// Its spans in each interval.
    pub intervals: Vec<QueryRow>,
}

/// The exceptions of one type that were raised at one place of a service.
#[derive(Clone, Debug, Default, PartialEq)]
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
    pub fn bounded(stack: String) -> String {
        const END_BYTES: usize = 16_000;
        if stack.len() <= 2 * END_BYTES {
            return stack;
        }
        let (head, tail) = (stack.floor_char_boundary(END_BYTES), stack.ceil_char_boundary(stack.len() - END_BYTES));
        format!("{}\n… {} bytes omitted …\n{}", &stack[..head], tail - head, &stack[tail..])
    }
}
