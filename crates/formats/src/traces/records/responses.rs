//! The spans in the response of a vendor's API, and what the response says that it lacks.
//!
//! An export is incomplete if a response is marked partial, if an object without spans (such as an API error) occurs
//! among its pages, or if every page has a next-page token. Elasticsearch and OpenSearch responses are incomplete if
//! all inputs together contain fewer distinct hits than `hits.total`. If that is only a lower bound (`gte`), they also
//! need a last page that is shorter than the others or empty.

use super::roles::{Found, Role, may_be_span};
use super::values::is_raised;
use super::{nested, vendors};
use crate::stream::at::At;
use crate::stream::hits::HitsPage;
use crate::stream::source::PageShape;
use crate::syntax::records::unwrapped;
use crate::text::names::{field, fields, leaves};
use crate::{Reading, Source, json_text, json_value};
use causet_checkers::beginning;
use causet_checkers::history::Value;
use causet_report::units::counted;
use std::collections::BTreeSet;

/// Responses have their spans within so many lists and maps.
const MAX_DEPTH: usize = 8;

#[derive(Default)]
pub(super) struct Contents {
    pub(super) records: Vec<Value>,
    pub(super) gaps: Vec<String>,
    /// Whether the response says that another follows it.
    pub(super) has_next_page: bool,
    /// Whether the records were inside the document.
    pub(super) is_page: bool,
}

impl Contents {
    /// The records in a document, or the document if it has none. A trace may have its spans in the field `list`.
    pub(super) fn of(document: &Value, list: nested::SpanList<'_>, is_span: &dyn Fn(&Value) -> bool) -> Self {
        if is_span(document) {
            return Self { records: vec![document.clone()], ..Self::default() };
        }
        let mut contents = Self::default();
        match unwrapped(document, is_span)[..] {
            [only] if std::ptr::eq(only, document) => contents.search(document, list, is_span, 0),
            ref records => contents.records.extend(records.iter().copied().cloned()),
        }
        contents.note_gaps(document);
        contents.is_page = !contents.records.is_empty() && field(document, "_source").is_none();
        if contents.records.is_empty() {
            contents.records.push(document.clone());
        }
        contents
    }

    fn search(&mut self, value: &Value, list: nested::SpanList<'_>, is_span: &dyn Fn(&Value) -> bool, depth: usize) {
        if let Some(segment) = field(value, "Document").filter(|_| field(value, "Id").is_some()) {
            // X-Ray's API has the segment as text, and its console as an object.
            match segment.as_str().map_or_else(|| Some(segment.clone()), json_value).filter(is_span) {
                Some(segment) => self.records.push(segment),
                None => self.gaps.push("`Document` is not a segment of X-Ray in JSON".to_owned()),
            }
        } else if let Some(records) = vendors::cloud_trace(value).or_else(|| rows(value, is_span)) {
            self.records.extend(records);
        } else if let Some(record) = signoz(value).or_else(|| vendors::is_record(value).then(|| value.clone())) {
            self.records.push(record);
        } else if let Some(spans) =
            nested::spans(value, list).filter(|spans| spans.iter().any(|span| is_span(span) || may_be_span(span)))
        {
            self.records.extend(spans);
        } else if depth < MAX_DEPTH {
            if field(value, "LimitExceeded") == Some(&true.into()) {
                self.gaps.push("X-Ray cut a trace at its limit of size (`LimitExceeded`)".to_owned());
            }
            let inner = value.as_list().unwrap_or_default().iter().chain(fields(value).map(|(_, inner)| inner));
            inner.filter(|inner| is_container(inner)).for_each(|inner| self.search(inner, list, is_span, depth + 1));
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
        if field(document, "timed_out") == Some(&true.into())
            || field(document, "_shards.failed").is_some_and(is_raised)
        {
            self.gaps.push("Elasticsearch says that the result is partial".to_owned());
        }
        let errors = ["error", "errors", "exception"].into_iter().filter_map(|name| field(document, name));
        for error in errors.filter(|error| !self.records.is_empty() && error.as_int().is_none() && is_raised(error)) {
            self.gaps.push(format!("the response has an error, so it may be partial: {}", excerpt(error)));
        }
    }
}

impl PageShape {
    /// A page without spans has the fields of the others, or one of their lists, and no more. Protobuf's JSON omits empty lists.
    fn is_empty_page(&self, document: &Value) -> bool {
        let common = || self.common.iter().map(|name| field(document, name));
        let is_known = |(name, value): (&str, &Value)| self.usual.contains(name) || !is_raised(value);
        let has_all = common().all(|value| value.is_some_and(is_container));
        let has_empty_list = common().flatten().any(|value| value.as_list().is_some_and(<[Value]>::is_empty));
        (has_all || has_empty_list) && fields(document).all(is_known)
            || fields(document).all(|(name, _)| name == "nextPageToken")
    }

    /// If a text is a page without spans: whether it says that another follows it.
    pub(crate) fn empty_page(&self, text: &[u8]) -> Option<bool> {
        let document = json_value(str::from_utf8(text).ok()?).filter(|document| matches!(document, Value::Map(_)))?;
        let contents = Contents::of(&document, nested::USUAL_LIST, &|_| false);
        (contents.gaps.is_empty() && self.is_empty_page(&document) && !has_records(&document, &self.common))
            .then_some(contents.has_next_page)
    }
}

/// Whether a text is the response to a search that found nothing. Any message, flag or count in it may stand for an error or
/// for omitted spans, so it must have none.
pub(crate) fn is_empty_export(text: &[u8]) -> bool {
    let Some(document) = str::from_utf8(text).ok().and_then(json_value) else { return false };

    // Elasticsearch always adds statistics, and has its own fields for a partial result.
    if let Some(page) = HitsPage::of(&document) {
        let is_whole = !page.is_part() && Contents::of(&document, nested::USUAL_LIST, &|_| false).gaps.is_empty();
        return is_whole && field(&document, "hits.hits").is_some_and(is_empty_list);
    }

    let parts = leaves(fields(&document).filter(|(name, _)| *name != "limit"));
    let has_list = is_empty_list(&document) || parts.iter().any(|(_, value)| is_empty_list(value));
    let is_blank = |value: &Value| {
        value.is_nil() || is_empty_list(value) || value.as_int() == Some(0) || value.as_str() == Some("")
    };
    // Go writes an empty list as null.
    (has_list || field(&document, "total").is_some()) && parts.iter().all(|(_, value)| is_blank(value))
}

/// Zipkin has a list for each trace, so a list of empty lists is empty too.
fn is_empty_list(value: &Value) -> bool {
    value.as_list().is_some_and(|items| items.iter().all(|item| item.as_list().is_some_and(<[Value]>::is_empty)))
}

/// Whether one of these fields has a list that is not empty, at any depth.
fn has_records(document: &Value, names: &BTreeSet<String>) -> bool {
    let parts = fields(document).filter(|(name, _)| names.contains(*name));
    leaves(parts).iter().any(|(_, value)| value.as_list().is_some_and(|list| !list.is_empty()))
}

/// The objects and lines of an input that have no spans. A console has the output of the program too. In an export, each may be
/// an error in the place of spans.
#[derive(Default)]
pub(super) struct OtherDocuments {
    is_console: Option<bool>,
    /// `None` without pages.
    pub(super) pages: Option<PageShape>,
    /// The first ones, except for the records of a log.
    suspects: Vec<(At, Value)>,
    count: u64,
    omitted: u64,
}

impl OtherDocuments {
    const MAX_SUSPECTS: usize = 10_000;

    pub(super) fn see_span(&mut self, document: &Value, span: &Value, is_page: bool) {
        self.is_console.get_or_insert_with(|| !is_page && Found::of(span).is_of_sdk());
        if is_page {
            let own = || fields(document).filter(|(_, value)| is_container(value)).map(|(name, _)| name.to_owned());
            let pages = self.pages.get_or_insert_with(|| PageShape { common: own().collect(), ..PageShape::default() });
            pages.common.retain(|name| field(document, name).is_some());
            pages.usual.extend(fields(document).map(|(name, _)| name.to_owned()));
        }
    }

    pub(super) fn add(&mut self, at: At, record: &Value) {
        self.count += 1;
        let found = Found::of(record);
        // An error may have a time or the id of its own trace, but it has a code too.
        let is_log = found.get(Role::SpanId).is_some() && found.get(Role::TraceId).is_some()
            || field(record, "level").is_some() && field(record, "code").is_none();
        let is_bulk_header = matches!(fields(record).collect::<Vec<_>>()[..], [("index" | "create", Value::Map(_))]);
        match self.suspects.len() {
            _ if is_log && self.pages.is_none() || is_bulk_header || self.is_console == Some(true) => {}
            Self::MAX_SUSPECTS => self.omitted += 1,
            _ => self.suspects.push((at, record.clone())),
        }
    }

    pub(super) fn is_empty_page(&self, document: &Value) -> bool {
        self.pages.as_ref().is_some_and(|pages| pages.is_empty_page(document))
    }

    pub(super) fn report(self, source: &mut Source, into: &mut Reading) {
        let (lines, first) = source.dropped_lines();
        into.ignored.logs += self.count + lines;
        // What begins with plain text is a log.
        let is_log = first.as_ref().is_some_and(|(line, text)| *line == 1 && !text.starts_with(['{', '<']));
        if self.is_console != Some(false) || is_log && self.pages.is_none() {
            return;
        }
        let reason = |text: &str| format!("expected spans, found what may be an error in their place: {text}");
        for (at, document) in self.suspects.iter().filter(|(_, document)| !self.is_empty_page(document)) {
            into.ignored.logs -= 1;
            into.skipped.push(*at, reason(&excerpt(document)));
        }
        if self.omitted > 0 {
            into.skipped.push("the rest", format!("{} without spans", counted(self.omitted, "further object")));
        }
        if let Some((line, text)) = first {
            into.ignored.logs -= 1;
            into.skipped.push(format!("line {line}"), reason(&text));
        }
    }
}

fn excerpt(value: &Value) -> String {
    beginning(&json_text(value), 100).to_owned()
}

fn is_container(value: &Value) -> bool {
    matches!(value, Value::List(_) | Value::Map(_))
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
