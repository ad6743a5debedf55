//! Proposes the mapping of a history or of a table of spans.

use crate::column_names::ColumnNames;
use crate::histories::propose::section;
use crate::histories::{csv, is_operation};
use crate::syntax::records::{self, Notation, SAMPLE};
use crate::syntax::{parquet_rows, table};
use crate::text::embedded;
use crate::text::names::{field, fields};
use crate::traces::records::propose::{names_its_trace, proposed};
use crate::traces::records::{is_span, nested};
use crate::{HEAD, Source};
use causet_checkers::history::Value;
use std::io;
use std::io::Read;
use std::path::Path;

const REVIEW: &str = "# To do: the table has no header, so these names are guesses from its values. Correct them";

/// Whether a file has traces in a format that defines its own fields, such as OTLP.
pub fn has_standard_traces(path: &Path) -> bool {
    const MAPPED: [&str; 3] = ["span-json", "span-csv", "parquet"];

    let head = Source::open(path).and_then(|mut source| source.peek(HEAD));
    let format = head.ok().and_then(|head| crate::recognise(&head));
    format.is_some_and(|format| format.has_traces() && !MAPPED.contains(&format.entry.id))
}

/// The section for a file, with comments on what is left to do.
pub fn proposed_mapping(path: &Path) -> Result<String, String> {
    let records = match beginning(path).map_err(|error| error.to_string())? {
        Beginning::Records(records) => records,
        Beginning::Headerless { head, advice } => return proposed_columns(&head).ok_or(advice),
        Beginning::Spaced { section } => return Ok(section),
    };
    if records.is_empty() {
        return Err("expected a history or spans in JSON, CSV or Parquet; other formats need no mapping, and `causet check --unknown-fields deny` names their further fields".to_owned());
    }
    let records: Vec<Value> = records.iter().map(with_json_parsed).collect();

    let spans = proposed_for_list(&records).or_else(|| proposed(&records));
    if let Some(section) = spans.filter(|_| !records.iter().any(is_operation)) {
        return Ok(section);
    }
    Ok(section(&records))
}

/// A record that can't be read as it is may have its fields as JSON in a text.
fn with_json_parsed(record: &Value) -> Value {
    if is_operation(record) || is_span(record) {
        return record.clone();
    }
    embedded::opened(record, &fields(record).map(|(name, _)| name).collect::<Vec<_>>()).into_owned()
}

/// The section for records that are traces, with their spans in a list.
fn proposed_for_list(traces: &[Value]) -> Option<String> {
    let first = traces.first().filter(|first| !is_span(first))?;
    fields(first).find_map(|(list, value)| {
        let spans: Vec<Value> = traces
            .iter()
            .filter_map(|trace| nested::spans(trace, nested::SpanList { name: list, span_id: None }))
            .flatten()
            .collect();
        // A span without others inside is no root of a trace, but the payload of its record.
        if value.as_list().is_none() && spans.len() <= traces.len() {
            return None;
        }
        let section = proposed(&spans).filter(|section| !section.contains("span-id = \"trace."))?;
        Some(section.replacen("[spans]\n", &format!("[spans]\nlist = {}\n", toml::Value::from(list)), 1))
    })
}

/// Whether a record has the id of a trace for the spans that it lists. A response may have such an id too, but its spans have their own.
fn is_trace(record: &Value) -> bool {
    let mut items = fields(record).filter_map(|(_, value)| value.as_list()?.first());
    names_its_trace(record) && !items.any(names_its_trace) && proposed_for_list(std::slice::from_ref(record)).is_some()
}

/// The section for CSV without a header; `None` if its values resemble neither spans nor operations.
fn proposed_columns(head: &[u8]) -> Option<String> {
    let columns = ColumnNames::numbered(head, false)?;

    if let Some(spans) = columns.clone().for_spans() {
        let section = proposed(&csv::sample(head, &spans.names, &is_span)).unwrap_or_else(|| {
            "# To do: name a column that tells the rows of a trace apart `span_id`.\n[spans]\n".to_owned()
        });
        let section = section.replacen("[spans]\n", &format!("[spans]\ncolumns = {:?}\n", spans.names), 1);
        return Some(format!("{REVIEW}.\n{}{section}", spans.legend()));
    }

    proposed_history_columns(columns)
}

/// The section for a history without a header whose columns are separated by spaces.
fn proposed_for_spaces(head: &[u8]) -> Option<String> {
    Some(proposed_history_columns(ColumnNames::numbered(head, true)?)? + "separator = \"spaces\"\n")
}

/// With the key and the value swapped, a violated history may hold. So a person has to confirm the names.
fn proposed_history_columns(columns: ColumnNames) -> Option<String> {
    let history = columns.for_history()?;
    Some(format!(
        "{REVIEW}, and uncomment `columns`.\n{}[history]\n# columns = {:?}\n",
        history.legend(),
        history.names
    ))
}

/// The list of objects that has the most data.
fn largest_list(document: &Value) -> Option<&[Value]> {
    let size = |items: &&[Value]| items.iter().flat_map(fields).count();
    fields(document).filter_map(|(_, value)| value.as_list()).filter(|items| size(items) > 0).max_by_key(size)
}

/// What a proposal is made from.
enum Beginning {
    Records(Vec<Value>),
    Headerless { head: Vec<u8>, advice: String },
    Spaced { section: String },
}

fn beginning(path: &Path) -> io::Result<Beginning> {
    let mut source = Source::open(path)?;
    if source.peek(4)? == b"PAR1" {
        let (mut bytes, mut first) = (Vec::new(), Vec::new());
        source.read_to_end(&mut bytes)?;
        let take = |_, rows: Result<Vec<Value>, _>| first.extend(rows.into_iter().flatten().take(SAMPLE - first.len()));
        parquet_rows::read(&bytes, take).map_err(io::Error::other)?;
        return Ok(Beginning::Records(first));
    }
    let head = crate::input::first_text(&mut source, 16 * HEAD)?;
    let is_record = |record: &Value| {
        is_operation(record)
            || is_trace(record)
            || (fields(record).count() > 2 || ["id", "trace_id"].iter().any(|id| field(record, id).is_some()))
                && field(record, "data").is_none()
    };
    // A document may list its nodes or its faults too.
    let operations = records::leading(&head, Notation::Json, 10 * SAMPLE, &is_operation);
    if operations.first().is_some_and(is_operation) {
        return Ok(Beginning::Records(operations));
    }

    let documents = operations;
    if let [document] = &documents[..]
        && let Some(items) = largest_list(document).filter(|_| !is_span(document) && !is_trace(document))
        && items.iter().all(is_record)
    {
        return Ok(Beginning::Records(items.iter().take(10 * SAMPLE).cloned().collect()));
    }

    let found = records::leading(&head, Notation::Json, 10 * SAMPLE, &is_record);
    if !found.is_empty() {
        return Ok(Beginning::Records(found));
    }

    if crate::recognise(&head).is_none() {
        if let Some(advice) = table::missing_header(&head) {
            return Ok(Beginning::Headerless { head, advice });
        }
        if let Some(section) = proposed_for_spaces(&head) {
            return Ok(Beginning::Spaced { section });
        }
    }
    Ok(Beginning::Records(csv::sample(&head, &[], &|row| is_operation(row) || is_span(row))))
}
