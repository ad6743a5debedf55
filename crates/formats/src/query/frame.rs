//! Spans as a `DataFrame` of polars.

use super::field::{FieldValues, SpanField};
use causet_traces::calls::Failures;
use causet_traces::semconv::EXACT;
use causet_traces::store::{SpanStore, StoredSpan};
use polars::prelude::{Column, DataFrame, PolarsResult};
use serde_json::Value;
use std::borrow::Cow;

pub use polars;

/// The spans as a data frame, one row each, in the order of the store.
///
/// | column | type | |
/// |---|---|---|
/// | `trace_id`, `span_id`, `parent_span_id` | `String` | hexadecimal; the parent of a root is null |
/// | `service`, `operation`, `kind`, `status` | `String` | as in conditions |
/// | `start_ns`, `end_ns`, `duration_ns` | `UInt64` | null if not recorded; a span that ends before it starts has no duration |
/// | `failed` | `Boolean` | whether the span counts as an error in reports |
///
/// Each of `attributes` adds a column with the attribute of the span, or else of its resource, or else null;
/// [`attribute_keys`](causet_traces::conditions::attribute_keys) lists all. Its type is `Boolean`, `Int64` or `Float64` if that holds all values
/// exactly, and otherwise `String`, with lists and maps as JSON. An attribute with the name of a column above is named
/// `attribute("status")`.
///
/// # Errors
/// If an attribute is named twice.
pub fn span_frame(store: &SpanStore, attributes: &[&str]) -> PolarsResult<DataFrame> {
    let ids = |name: &str, id: fn(StoredSpan<'_>) -> Option<String>| {
        Column::new(name.into(), store.iter().map(id).collect::<Vec<_>>())
    };
    let times = |name: &str, time: fn(StoredSpan<'_>) -> Option<u64>| {
        Column::new(name.into(), store.iter().map(time).collect::<Vec<_>>())
    };
    let spans: Vec<u32> = (0..store.len() as u32).collect();
    let failures = Failures::new(store);
    let mut columns = vec![
        ids("trace_id", |span| Some(format!("{:032x}", span.trace_id()))),
        ids("span_id", |span| Some(format!("{:016x}", span.id()))),
        ids("parent_span_id", |span| (span.parent() != 0).then(|| format!("{:016x}", span.parent()))),
    ];
    columns.extend(SpanField::BUILT_IN.map(|(name, field)| decoded(name, &field.values(store, &spans))));
    columns.extend([
        times("start_ns", |span| Some(span.start()).filter(|time| *time > 0)),
        times("end_ns", |span| Some(span.end()).filter(|time| *time > 0)),
        times("duration_ns", |span| span.is_timed().then(|| span.duration())),
        Column::new("failed".into(), store.iter().map(|span| failures.has_failed(store, span)).collect::<Vec<_>>()),
    ]);
    let taken: Vec<&str> = columns.iter().map(|column| column.name().as_str()).collect();
    let column = |key: &&str| {
        let as_recorded = SpanField::Attribute(format!("{EXACT}{key}"));
        decoded(&SpanField::Attribute((*key).to_owned()).column(&taken), &as_recorded.values(store, &spans))
    };
    let added: Vec<Column> = attributes.iter().map(column).collect();
    columns.extend(added);
    DataFrame::new(store.len(), columns)
}

/// A column of the narrowest type that holds all values.
fn decoded(name: &str, values: &FieldValues) -> Column {
    fn each<'a, T>(values: &'a FieldValues, get: impl Fn(&'a Value) -> Option<T>) -> Vec<Option<T>> {
        values.codes.iter().map(|code| get(&values.distinct[*code as usize])).collect()
    }
    fn text(value: &Value) -> Option<Cow<'_, str>> {
        (!value.is_null()).then(|| value.as_str().map_or_else(|| value.to_string().into(), Cow::Borrowed))
    }
    let present = || values.distinct.iter().filter(|value| !value.is_null());
    let all = |is: fn(&Value) -> bool| present().next().is_some() && present().all(is);
    let name = name.into();
    if all(Value::is_boolean) {
        Column::new(name, each(values, Value::as_bool))
    } else if all(Value::is_i64) {
        Column::new(name, each(values, Value::as_i64))
    } else if all(|value| value.is_f64() || value.as_i64().is_some_and(|number| number.unsigned_abs() <= 1 << 53)) {
        Column::new(name, each(values, Value::as_f64))
    } else {
        Column::new(name, each(values, text))
    }
}
