//! Formats with one record for each span: console exporters, rows of databases, CSV, and Jaeger's storage documents.
//!
//! Each of them only splits its text into records. `span.rs` finds the fields of a span in any of them.

mod collector_debug;
mod dotnet;
mod legacy;
pub(crate) mod span;
mod values;

use crate::formats::syntax::names::{field, fields};
use crate::formats::syntax::records::{self, Notation, Records};
use crate::formats::syntax::table::{self, Header, TableRows};
use crate::formats::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use span::{SpanRecords, is_span};
use std::io;

pub(crate) use collector_debug::FORMAT as COLLECTOR_DEBUG;
pub(crate) use dotnet::FORMAT as DOTNET;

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
    let begins = head.trim_ascii_start().first().is_some_and(|byte| b"{[\xef".contains(byte));
    begins && records::leading(head, notation, 3, &is_span).iter().any(is_span)
}

fn read_objects(source: &mut Source, notation: Notation, into: &mut Reading) -> io::Result<()> {
    let (mut spans, mut objects) = (SpanRecords::default(), Records::new(source, notation));
    let mut is_legacy = false;
    while let Some((at, document)) = objects.next()? {
        let document = match document {
            Ok(document) => document,
            Err(reason) => {
                into.skipped.push(at, reason);
                continue;
            }
        };
        for record in records::unwrapped(&document, &is_span) {
            // The same console has the logs and metrics of the SDK, the program's own objects, and the headers of a bulk request.
            if !is_span(record) && !span::may_be_span(record) {
                into.ignored.logs += 1;
            } else if let Some(parts) = legacy::spans(record) {
                is_legacy = true;
                parts.iter().for_each(|part| spans.add(at.into(), part, None, into));
            } else {
                spans.add(at.into(), record, field(&document, "process"), into);
            }
        }
    }
    spans.finish(source, into, is_legacy);
    Ok(())
}

fn read_csv(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let Some((header, _)) = table::open(source, &is_span)? else {
        into.skipped.push(source.at(), "expected a header with the columns trace_id, span_id, name and start_time");
        return Ok(());
    };
    let (mut spans, start) = (SpanRecords::of_table(), source.at());
    let mut rows = TableRows::new(&mut *source, &header, start)?;
    while let Some((at, row)) = rows.next()? {
        // Ids and names stay text, also if they look like numbers.
        let cell = |(name, cell): (&str, &Value)| match cell.as_str().filter(|_| !span::is_text(name)) {
            Some(text) if span::is_time(name) => Ok((Value::str(name), header.typed(text)?)),
            Some(text) => Ok((Value::str(name), header.typed(text).unwrap_or_else(|_| cell.clone()))),
            None => Ok((Value::str(name), cell.clone())),
        };
        match row.and_then(|row| fields(&row).map(cell).collect::<Result<_, String>>()) {
            Ok(row) => spans.add(at.into(), &Value::Map(row), None, into),
            Err(reason) => into.skipped.push(at, reason),
        }
    }
    spans.finish(source, into, false);
    Ok(())
}

/// A record that is built line by line.
#[derive(Clone, Default)]
struct Draft(Vec<(Value, Value)>);

impl Draft {
    fn set(&mut self, name: &str, value: Value) {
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

    fn into_value(self) -> Value {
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
