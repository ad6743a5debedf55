//! Formats with one record for each span: console exporters, rows of databases, CSV, and Jaeger's storage documents.
//!
//! Each of them only splits its text into records. `roles.rs` finds the fields of a span in any of them.

mod collector_debug;
mod dotnet;
pub(crate) mod known;
mod legacy;
mod listed;
pub(crate) mod mapping;
pub(crate) mod nested;
mod outcome;
mod parents;
pub(crate) mod propose;
mod responses;
pub(crate) mod roles;
pub(crate) mod span;
mod timing;
mod values;
mod vendors;

use crate::options::spans::SpanMapping;
use crate::stream::hits::HitsPage;
use crate::syntax::records::{self, Notation, Records, SAMPLE};
use crate::syntax::table;
use crate::syntax::table::{Header, TableForm, TableRows};
use crate::text::dates::DateStyle;
use crate::text::names::field;
use crate::{Format, HEAD, Layout, Reading, Source};
use causet_checkers::history::Value;
use responses::{Contents, OtherDocuments};
use roles::has_usual_fields;
use span::SpanRecords;
use std::io;

pub(crate) use collector_debug::FORMAT as COLLECTOR_DEBUG;
pub(crate) use dotnet::FORMAT as DOTNET;
pub(crate) use responses::is_empty_export;

pub(crate) const JSON: Format = Format {
    layout: Layout::PrintedRecords,
    fields: &["trace_id", "span_id", "parent_span_id", "name", "start_time", "end_time"],
    ..Format::traces(
        "span-json",
        include_str!("../../docs/span-json.md"),
        |head| has_spans(head, Notation::Json),
        |source, into| read_objects(source, Notation::Json, into),
    )
};

pub(crate) const NODE: Format = Format {
    layout: Layout::PrintedRecords,
    ..Format::traces(
        "node-console",
        include_str!("../../docs/node-console.md"),
        |head| memchr::memmem::find(head, b" traceId: '").is_some() && has_spans(head, Notation::Printed),
        |source, into| read_objects(source, Notation::Printed, into),
    )
};

pub(crate) const CSV: Format = Format {
    layout: Layout::Lines,
    ..Format::traces(
        "span-csv",
        include_str!("../../docs/span-csv.md"),
        |head| Header::find(head, &is_span).is_some(),
        read_csv,
    )
};

fn has_spans(head: &[u8], notation: Notation) -> bool {
    let begins = crate::stream::lines::begins_with_bracket(head);
    let has = |name: &&str| memchr::memmem::find(head, format!("\"{name}\"").as_bytes()).is_some();
    begins
        && (leads_to(head, notation, nested::USUAL_LIST, &is_span)
            || head.len() >= HEAD && LARGE.iter().any(|names| names.iter().all(has)))
}

/// The fields by which a response is recognized whose first span ends beyond the first bytes, or has its names elsewhere.
const LARGE: [&[&str]; 4] = [
    &["projectId", "traceId", "spanId", "startTime"],
    &["tables", "columns", "operation_Id", "duration"],
    &["tables", "columns", "OperationId", "DurationMs"],
    &["root_id", "span_id", "resource"],
];

fn leads_to(head: &[u8], notation: Notation, list: nested::SpanList<'_>, is_span: &dyn Fn(&Value) -> bool) -> bool {
    let has_span = |document: &Value| Contents::of(document, list, is_span).records.iter().any(is_span);
    records::leading(head, notation, 3, &has_span).iter().any(has_span)
}

/// Whether a record or a header is that of a span, perhaps under the names of a mapping.
pub(crate) fn is_mapped_span(record: &Value, mapping: &SpanMapping) -> bool {
    is_span(record)
        || !mapping.is_empty()
            && (is_span(&mapping.apply(record)) || is_span(&mapping.apply(&mapping.with_embedded_names(record))))
}

/// The format of a table that only the mapping makes one of spans.
pub(crate) fn mapped(head: &[u8], mapping: &SpanMapping) -> Option<&'static Format> {
    // Zipkin's reader takes no mapping.
    let is_own_zipkin = |record: &Value| field(record, "localEndpoint").is_some() && mapping.names_outcome_of(record);
    let needs_mapping = |record: &Value| (!is_span(record) || is_own_zipkin(record)) && is_mapped_span(record, mapping);
    if mapping.is_empty() {
        None
    } else if Header::given(head, TableForm::whole_rows(&mapping.columns)).is_some() && crate::recognise(head).is_none()
    {
        crate::by_id(CSV.entry.id)
    } else if leads_to(head, Notation::Json, mapping.list(), &needs_mapping)
        || mapping.list.is_some()
            && leads_to(head, Notation::Json, mapping.list(), &is_span)
            && crate::recognise(head).is_none()
    {
        crate::by_id(JSON.entry.id)
    } else {
        Header::find(head, &needs_mapping).and_then(|_| crate::by_id(CSV.entry.id))
    }
}

fn read_objects(source: &mut Source, notation: Notation, into: &mut Reading) -> io::Result<()> {
    let options = source.options().clone();
    let is_span = |record: &Value| is_mapped_span(record, &options.spans);
    let (mut spans, mut objects) = (SpanRecords::new(source), Records::new(source, notation));
    let (mut is_legacy, mut has_next_page, mut others) = (false, false, OtherDocuments::default());
    let mut hits = Vec::new();
    while let Some((at, document)) = objects.next()? {
        let document = match document {
            Ok(document) => document,
            Err(reason) => {
                into.skipped.push(at, reason);
                continue;
            }
        };
        let contents = Contents::of(&document, options.spans.list(), &is_span);
        contents.gaps.iter().for_each(|gap| into.skipped.push(at, gap.clone()));
        if contents.is_page || others.is_empty_page(&document) {
            has_next_page = contents.has_next_page;
        }
        hits.extend(HitsPage::of(&document));
        let mut has_span = false;
        for record in &contents.records {
            if !is_span(record) && !roles::may_be_span(&options.spans.apply(record)) {
                others.add(at, record);
                continue;
            }
            if !std::mem::replace(&mut has_span, true) {
                others.see_span(&document, record, contents.is_page);
            }
            if let Some(parts) = legacy::spans(record) {
                is_legacy = true;
                parts.iter().for_each(|part| spans.add(at.into(), part, None, into));
            } else {
                spans.add(at.into(), record, field(&document, "process"), into);
            }
        }
    }
    source.pages = others.pages.clone().map(|shape| (shape, has_next_page));
    source.hits = hits;
    others.report(source, into);
    spans.finish(source, into, is_legacy);
    Ok(())
}

fn read_csv(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let options = source.options().clone();
    let Some((header, head)) = table::open(source, TableForm::whole_rows(&options.spans.columns), &|columns| {
        is_mapped_span(columns, &options.spans)
    })?
    else {
        into.skipped.push(source.at(), "expected a header with the columns trace_id, span_id, name and start_time");
        return Ok(());
    };
    let start = source.at();
    let first_rows = TableRows::new(&*head, &header, start)?;
    let mut spans = SpanRecords::of_table(source, &first_rows.columns(), into);

    let mut dates = options.spans.dates;
    let sample =
        first_rows.first(SAMPLE).into_iter().filter_map(|row| span::typed(&options.spans.apply(&row), &header).ok());
    if dates.is_none() && timing::are_serial_dates(sample) {
        source.assume("times are a spreadsheet's serial dates; `time-unit` in [spans] sets another unit".to_owned());
        dates = Some(DateStyle::Serial);
    }

    let header = header.with_dates(dates);
    let mut rows = TableRows::new(&mut *source, &header, start)?;
    while let Some((at, row)) = rows.next()? {
        match row {
            Ok(row) => spans.add_row(at, &row, &header, into),
            Err(reason) => into.skipped.push(at, reason),
        }
    }
    spans.finish(source, into, false);
    Ok(())
}

/// A record that is built line by line.
#[derive(Clone, Default)]
pub(super) struct Draft(Vec<(Value, Value)>);

impl Draft {
    pub(super) fn set(&mut self, name: &str, value: Value) {
        self.0.push((Value::str(name), value));
    }

    /// Extends the last value, which a program printed with its line feeds.
    fn append(&mut self, more: &str) {
        if let Some((_, Value::Str(text))) =
            self.0.last_mut().filter(|(_, text)| text.as_str().is_some_and(|text| text.len() < 1 << 16))
        {
            *text = format!("{text}{more}").into();
        }
    }

    /// Removes a field.
    fn take(&mut self, name: &str) -> Option<Value> {
        let at = self.0.iter().position(|(known, _)| known.as_str() == Some(name))?;
        Some(self.0.remove(at).1)
    }

    pub(super) fn into_value(self) -> Value {
        Value::Map(self.0.into())
    }
}

/// Events or links from the fields and the attributes of each.
fn with_attributes(items: Vec<(Draft, Draft)>) -> Value {
    Value::list(items.into_iter().map(|(mut item, attributes)| {
        item.set("attributes", attributes.into_value());
        item.into_value()
    }))
}

/// Whether a record, or the header of a table, has the ids, the name and the time of a span. A line of a log has ids too.
pub(crate) fn is_span(record: &Value) -> bool {
    has_usual_fields(record) || legacy::is_legacy(record) || vendors::is_record(record)
}
