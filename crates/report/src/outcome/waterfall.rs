//! One trace, span by span.

use super::SpanRef;
use causet_checkers::order::Sort;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The part of the critical path that one operation contributes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PathStep {
    /// The first span of the operation on the path.
    pub span: SpanRef,
    /// Time on the critical path.
    pub self_ns: u64,
    /// Share of the root's duration, from 0 to 1.
    pub share: f64,
}

/// One trace, span by span.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Waterfall {
    /// The trace id.
    pub trace_id: String,
    /// The earliest recorded time, in nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// The latest recorded time.
    pub end_ns: u64,
    /// From the earliest to the latest, asynchronous parts included.
    pub duration_ns: u64,
    /// The duration of the longest root span.
    #[serde(default)]
    pub root_ns: u64,
    /// Number of spans in the trace, including those omitted by `--limit`.
    pub spans_total: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// The spans: parents before their children, siblings by start.
    #[serde(rename = "spans")]
    pub rows: Vec<WaterfallRow>,
    /// The critical path of the longest root, by operation, the longest share first.
    pub critical_path: Vec<PathStep>,
    /// What the root span waited for, in the same form; only if later work makes that another path.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub response_path: Vec<PathStep>,
}

impl Waterfall {
    /// By row: the row of its parent.
    fn parents(&self) -> Vec<Option<usize>> {
        let mut parents = Vec::with_capacity(self.rows.len());
        let mut path = Vec::<usize>::new();
        for (at, row) in self.rows.iter().enumerate() {
            path.truncate(usize::try_from(row.depth).unwrap_or(usize::MAX));
            parents.push(path.last().copied());
            path.push(at);
        }
        parents
    }

    /// By row: whether it failed although none of its children did.
    pub fn error_origins(&self) -> Vec<bool> {
        let mut is_origin: Vec<bool> = self.rows.iter().map(|row| row.error).collect();
        for (row, parent) in self.rows.iter().zip(self.parents()) {
            if let Some(parent) = parent.filter(|_| row.error) {
                is_origin[parent] = false;
            }
        }
        is_origin
    }

    /// By row: whether it is among `limit` rows that tell most. These are the spans in which errors began and those that take
    /// a tenth of the critical path, with their ancestors; then those with as much self time beside the path; then the first ones.
    pub fn telling_rows(&self, limit: usize) -> Vec<bool> {
        let rows = &self.rows;
        let parents = self.parents();
        let is_origin = self.error_origins();
        let is_long = |at: usize| rows[at].critical_ns > self.root_ns / 10;
        let mut wanted: Vec<usize> = (0..rows.len()).filter(|at| is_origin[*at] || is_long(*at)).collect();
        // The longest error, then the longest spans, then other errors.
        let worst = wanted.iter().copied().filter(|at| is_origin[*at]).rev().max_by_key(|at| rows[*at].duration_ns);
        wanted.order_by_number(|at| {
            std::cmp::Reverse((Some(*at) == worst, rows[*at].critical_ns * u64::from(is_long(*at))))
        });

        // A span may overlap its siblings because it waits for them, so leaves come first.
        let is_leaf = |at: usize| parents.get(at + 1) != Some(&Some(at));
        let mut busy: Vec<usize> = (0..rows.len()).filter(|at| rows[*at].self_ns > self.root_ns / 10).collect();
        busy.order_by_number(|at| std::cmp::Reverse((is_leaf(*at), rows[*at].self_ns)));

        let (mut shown, mut left) = (vec![false; rows.len()], limit);
        // A busy span whose ancestors do not fit is shown alone.
        let with_ancestors = |row: usize| (row, usize::MAX);
        let alone = busy.iter().map(|row| (*row, 1));
        let first = wanted.iter().chain(&busy).copied().map(with_ancestors);
        for (row, levels) in first.chain(alone).chain((0..rows.len()).map(with_ancestors)) {
            let missing = std::iter::successors(Some(row), |at| parents[*at]).take_while(|at| !shown[*at]);
            let missing: Vec<usize> = missing.take(levels.min(left.saturating_add(1))).collect();
            // The error gets as many ancestors as fit.
            if missing.len() <= left || Some(row) == worst {
                missing.iter().take(left).for_each(|at| shown[*at] = true);
                left = left.saturating_sub(missing.len());
            }
        }
        shown
    }
}

/// A span of a waterfall.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct WaterfallRow {
    /// The span.
    #[serde(flatten)]
    pub span: SpanRef,
    /// Id of the parent; null for a root.
    pub parent_id: Option<String>,
    /// Whether the parent is known and the span is shown below it.
    pub has_parent: bool,
    /// Whether the parent was ignored because the span would be its own ancestor.
    pub in_cycle: bool,
    /// Number of ancestors; 0 for a root.
    pub depth: u64,
    /// The span's kind: `unspecified`, `internal`, `server`, `client`, `producer` or `consumer`.
    pub kind: String,
    /// Start in nanoseconds since the Unix epoch; 0 if it was not recorded.
    pub start_ns: u64,
    /// End in nanoseconds since the Unix epoch; null if the span never ended.
    pub end_ns: Option<u64>,
    /// What to add to the times of this span to get those of the root span's clock; 0 without clock skew.
    #[serde(default)]
    pub offset_ns: i64,
    /// Duration; 0 if the span never ended.
    pub duration_ns: u64,
    /// The time in which the span waited for no child.
    pub self_ns: u64,
    /// Time on the critical path.
    pub critical_ns: u64,
    /// The intervals of the span that are on the critical path: start and end.
    pub critical: Vec<(u64, u64)>,
    /// The intervals on the critical path of the response time. They differ from `critical` if work outlasts the root span.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_critical: Option<Vec<(u64, u64)>>,
    /// Whether the span failed.
    pub error: bool,
    /// The status message; for a span that failed, also its exception.
    pub message: String,
    /// Number of span events.
    pub events: u64,
    /// Links from and to other spans.
    pub links: Vec<WaterfallLink>,
}

/// A link from or to a span of a waterfall.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct WaterfallLink {
    /// Which of the two spans has the link.
    pub direction: LinkDirection,
    /// The trace id of the other span.
    pub trace_id: String,
    /// The other span.
    #[serde(rename = "span")]
    pub other: SpanRef,
    /// Whether the other span is in the data.
    pub present: bool,
}

/// Which of two linked spans has the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LinkDirection {
    /// This span links to the other one.
    To,
    /// The other span links to this one.
    From,
}
