//! Proposes the mapping of a history or of a table of spans.

use crate::histories::is_operation;
use crate::histories::propose::section;
use crate::syntax::parquet_rows;
use crate::syntax::records::{self, Notation, SAMPLE};
use crate::text::names::{field, fields};
use crate::{HEAD, Source};
use causet_checkers::history::Value;
use std::io;
use std::io::Read;
use std::path::Path;

/// The section for a file, with comments on what is left to do.
#[doc(hidden)]
pub fn proposed_mapping(path: &Path) -> Result<String, String> {
    let records = first_records(path).map_err(|error| error.to_string())?;
    if records.is_empty() {
        return Err("expected a history or spans in JSON, CSV or Parquet; other formats need no mapping, and `causet check --unknown-fields deny` names their further fields".to_owned());
    }
    let spans = crate::traces::records::propose::proposed(&records);
    if let Some(section) = spans.filter(|_| !records.iter().any(is_operation)) {
        return Ok(section);
    }
    Ok(section(&records))
}

pub(super) fn first_records(path: &Path) -> io::Result<Vec<Value>> {
    let mut source = Source::open(path)?;
    if source.peek(4)? == b"PAR1" {
        let (mut bytes, mut first) = (Vec::new(), Vec::new());
        source.read_to_end(&mut bytes)?;
        let take = |_, rows: Result<Vec<Value>, _>| first.extend(rows.into_iter().flatten().take(SAMPLE - first.len()));
        parquet_rows::read(&bytes, take).map_err(io::Error::other)?;
        return Ok(first);
    }
    let head = crate::input::first_text(&mut source, 16 * HEAD)?;
    let is_record =
        |record: &Value| is_operation(record) || fields(record).count() > 2 && field(record, "data").is_none();
    let found = records::leading(&head, Notation::Json, 10 * SAMPLE, &is_record);
    Ok(if found.is_empty() { crate::histories::csv::sample(&head) } else { found })
}
