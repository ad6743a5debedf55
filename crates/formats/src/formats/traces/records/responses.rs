//! The spans in the response of a vendor's API, and what the response says that it lacks.

use super::roles::may_be_span;
use super::vendors;
use crate::formats::json_value;
use crate::formats::syntax::names::{field, fields};
use crate::formats::syntax::records::unwrapped;
use causet_checkers::history::Value;

/// Responses have their spans within so many lists and maps.
const MAX_DEPTH: usize = 8;

#[derive(Default)]
pub(super) struct Contents {
    pub(super) records: Vec<Value>,
    pub(super) gaps: Vec<String>,
    /// Whether the response says that another follows it.
    pub(super) has_next_page: bool,
}

impl Contents {
    /// The records in a document, or the document if it has none.
    pub(super) fn of(document: &Value, is_span: &dyn Fn(&Value) -> bool) -> Self {
        if is_span(document) {
            return Self { records: vec![document.clone()], ..Self::default() };
        }
        let mut contents = Self::default();
        match unwrapped(document, is_span)[..] {
            [only] if std::ptr::eq(only, document) => contents.search(document, is_span, 0),
            ref records => contents.records.extend(records.iter().copied().cloned()),
        }
        contents.note_gaps(document);
        if contents.records.is_empty() {
            contents.records.push(document.clone());
        }
        contents
    }

    fn search(&mut self, value: &Value, is_span: &dyn Fn(&Value) -> bool, depth: usize) {
        if let Some(text) = field(value, "Document").and_then(Value::as_str).filter(|_| field(value, "Id").is_some()) {
            match json_value(text).filter(is_span) {
                Some(segment) => self.records.push(segment),
                None => self.gaps.push("`Document` is not a segment of X-Ray in JSON".to_owned()),
            }
        } else if let Some(records) = vendors::cloud_trace(value).or_else(|| rows(value, is_span)) {
            self.records.extend(records);
        } else if let Some(record) = signoz(value).or_else(|| vendors::is_record(value).then(|| value.clone())) {
            self.records.push(record);
        } else if depth < MAX_DEPTH {
            if field(value, "LimitExceeded") == Some(&true.into()) {
                self.gaps.push("X-Ray cut a trace at its limit of size (`LimitExceeded`)".to_owned());
            }
            let inner = value.as_list().unwrap_or_default().iter().chain(fields(value).map(|(_, inner)| inner));
            inner
                .filter(|inner| matches!(inner, Value::List(_) | Value::Map(_)))
                .for_each(|inner| self.search(inner, is_span, depth + 1));
        }
    }

    fn note_gaps(&mut self, document: &Value) {
        let text = |path: &str| field(document, path).and_then(Value::as_str).filter(|text| !text.is_empty());
        let count = |path: &str| field(document, path).and_then(Value::as_list).map_or(0, <[Value]>::len);
        self.has_next_page = ["NextToken", "nextPageToken", "meta.page.after"].iter().any(|path| text(path).is_some());
        if let unprocessed @ 1.. = count("UnprocessedTraceIds") {
            self.gaps.push(format!("X-Ray did not return {unprocessed} of the traces (`UnprocessedTraceIds`)"));
        }
        if text("meta.status") == Some("timeout") || count("meta.warnings") > 0 {
            self.gaps.push("Datadog says that the result may be partial (`meta`)".to_owned());
        }
        if let Some(code) = text("error.code").filter(|_| count("tables") > 0) {
            self.gaps.push(format!("Azure says that the result is partial ({code})"));
        }
    }
}

/// A table of spans with the names in one list and a list for each row, as Azure, ClickHouse and pandas write it.
fn rows(table: &Value, is_span: &dyn Fn(&Value) -> bool) -> Option<Vec<Value>> {
    let list = |names: [&str; 2]| names.into_iter().find_map(|name| field(table, name)?.as_list());
    let name = |column: &Value| field(column, "name").or_else(|| field(column, "columnName")).unwrap_or(column).clone();
    let names: Vec<Value> = list(["columns", "meta"])?.iter().map(name).collect();
    let record = |row: &Value| match row.as_list() {
        Some(cells) => Value::Map(names.iter().cloned().zip(cells.iter().cloned()).collect()),
        None => row.clone(),
    };
    let header = Value::Map(names.iter().map(|name| (name.clone(), Value::Nil)).collect());
    is_span(&header).then(|| Some(list(["rows", "data"])?.iter().map(record).collect()))?
}

/// A row of SigNoz's query API, which has the time beside the other fields.
fn signoz(row: &Value) -> Option<Value> {
    let (time, data) = (field(row, "timestamp")?, field(row, "data").filter(|data| may_be_span(data))?);
    let others =
        fields(data).filter(|(name, _)| *name != "timestamp").map(|(name, value)| (Value::str(name), value.clone()));
    Some(Value::Map(others.chain([("timestamp".into(), time.clone())]).collect()))
}
