//! The result of a query: one row for each group of spans.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The spans that have the same value in each field of a query. Percentiles are the nearest rank among the spans with a known
/// duration, and null if there is none.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct QueryRow {
    /// The value of each field and of each of the report's `measures` by its name; null for an attribute that the spans do not have.
    #[serde(flatten)]
    pub fields: Map<String, Value>,
    /// Number of spans.
    pub count: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// Median duration.
    pub p50_ns: Option<u64>,
    /// 90th percentile of the duration.
    pub p90_ns: Option<u64>,
    /// 99th percentile of the duration.
    pub p99_ns: Option<u64>,
}

impl QueryRow {
    /// The key in [`Filtered::rows`](super::Filtered::rows) for the rows that a limit omitted.
    pub const TABLE: &str = "groups";

    /// The values of these fields.
    pub fn values<'a>(&'a self, names: &'a [String]) -> impl Iterator<Item = &'a Value> {
        names.iter().map(|name| self.fields.get(name).unwrap_or(&Value::Null))
    }
}

/// A trace with a span that a query matches.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MatchingTrace {
    /// The trace id: 32 hexadecimal digits.
    pub trace_id: String,
    /// The service of the root span, or of the handler behind it if that is a proxy's. Among several roots, or without any, the
    /// longest span is the root.
    pub service: String,
    /// The name of that span.
    pub operation: String,
    /// That name with the route, the task or the GraphQL operation of the span, if it does not say what the span does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The earliest recorded start, in nanoseconds since the Unix epoch; 0 if there is none.
    pub start_ns: u64,
    /// The time from there to the latest recorded end.
    pub duration_ns: u64,
    /// Number of spans.
    pub spans: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// Number of spans that match.
    pub matches: u64,
}

impl MatchingTrace {
    /// The key in [`Filtered::rows`](super::Filtered::rows) for the traces that a limit omitted.
    pub const TABLE: &str = "traces";

    /// The service with the title, or else with the operation.
    pub fn heading(&self) -> String {
        format!("{} {}", self.service, self.title.as_ref().unwrap_or(&self.operation))
    }
}

/// The value of an attribute that is much more frequent in the selected traces than in the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SelectionValue {
    /// The service whose spans have the attribute; null for the root span.
    pub service: Option<String>,
    /// The key of the attribute.
    pub attribute: String,
    /// Its value.
    pub value: String,
    /// The selected traces with the value.
    pub selected_with: u64,
    /// The selected traces that were compared.
    pub selected: u64,
    /// The other traces with the value.
    pub others_with: u64,
    /// The other traces that were compared.
    pub others: u64,
}
