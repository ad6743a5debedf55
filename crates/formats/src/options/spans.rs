//! The names of a table of spans, and the traces that are wanted.

use super::history::OneOrMore;
use crate::text::dates::DateStyle;
use crate::text::times::TimeUnit;
use causet_traces::store::repair::is_route;
use foldhash::HashSet;
use serde::{Deserialize, Deserializer, Serialize, de};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// The traces to read.
#[derive(Debug)]
pub struct WantedTraces {
    pub(crate) keys: HashSet<u64>,
    /// Of the keys, ascending.
    pub(crate) hashes: Vec<u64>,
    /// Whether the spans of other traces that link to these are wanted too.
    pub(crate) has_linking_spans: bool,
    /// Files that are read whole whether or not they have an index, such as those in which damage was found.
    pub(crate) unindexed: BTreeSet<PathBuf>,
}

/// How the records of a table of spans in JSON, CSV or Parquet become spans. Fields are paths such as `span.duration.us`; those that
/// it does not name are found by their usual names.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct SpanMapping {
    /// The names of the columns of CSV without a header.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) columns: Vec<String>,
    /// The field of a trace that lists its spans, if that is not `spans`.
    pub(crate) list: Option<String>,
    pub(crate) trace_id: Option<String>,
    pub(crate) span_id: Option<String>,
    pub(crate) parent: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) service: Option<String>,
    pub(crate) kind: Option<String>,
    pub(crate) start: Option<String>,
    pub(crate) end: Option<String>,
    pub(crate) duration: Option<String>,
    pub(crate) time_unit: Option<TimeUnit>,
    pub(crate) duration_unit: Option<TimeUnit>,
    pub(crate) dates: Option<DateStyle>,
    pub(crate) status: Option<String>,
    /// The values of the status that mean failure, and those that do not.
    pub(crate) failed: Option<OneOrMore>,
    pub(crate) ok: Option<OneOrMore>,
    /// Fields that are true or have a text if the span failed.
    pub(crate) error: Option<OneOrMore>,
    pub(crate) success: Option<String>,
    pub(crate) message: Option<String>,
    pub(crate) attributes: Option<String>,
    /// Fields that are only attributes, whatever their names suggest.
    pub(crate) ignore: Option<OneOrMore>,
    /// Which of two fields that contradict each other is right, in traces of any format.
    pub(crate) trust: Option<TrustedField>,
    /// Templates such as `/articles/{slug}`, which group the span names with a matching path, in traces of any format.
    #[serde(skip_serializing_if = "Vec::is_empty", deserialize_with = "routes")]
    pub(crate) routes: Vec<String>,
}

fn routes<'de, D: Deserializer<'de>>(list: D) -> Result<Vec<String>, D::Error> {
    let routes = Vec::<String>::deserialize(list)?;
    match routes.iter().find(|route| !is_route(route)) {
        Some(route) => Err(de::Error::custom(format!(
            "`{route}` is not a route: expected a path such as `/articles/{{slug}}`, without a method or a wildcard"
        ))),
        None => Ok(routes),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TrustedField {
    Failure,
    Success,
}
