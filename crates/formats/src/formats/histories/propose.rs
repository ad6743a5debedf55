//! Proposes `[history]` for a file, for `causet init --from`. Reading infers only what is certain; this also guesses, because
//! a person reviews the result.

use super::infer::{Sample, infer, is_operation};
use super::mapping::{HistoryMapping, Meaning, OneOrMore, OperationMapping};
use crate::formats::syntax::names::{field, fields, word};
use crate::formats::syntax::parquet_rows;
use crate::formats::syntax::records::{self, Notation, SAMPLE};
use crate::formats::{HEAD, Source};
use causet_checkers::history::Value;
use std::collections::BTreeSet;
use std::io::{self, Read};
use std::path::Path;

/// The section for a file, with comments on what is left to do.
#[doc(hidden)]
pub fn proposed_mapping(path: &Path) -> Result<String, String> {
    let records = first_records(path).map_err(|error| error.to_string())?;
    if records.is_empty() {
        return Err("expected a history or spans in JSON, CSV or Parquet; other formats need no mapping".to_owned());
    }
    let spans = crate::formats::traces::records::propose::proposed(&records);
    if let Some(section) = spans.filter(|_| !records.iter().any(is_operation)) {
        return Ok(section);
    }
    let mapping = propose(&records);
    let is_used = |name: &&str| mapping.paths().any(|path| path.split('.').next() == Some(name) || path == name);
    let unused: BTreeSet<&str> =
        records.iter().flat_map(fields).map(|(name, _)| name).filter(|name| !is_used(name)).collect();
    let has_order = mapping.kind.is_some() || mapping.call.is_some();
    let needed =
        [("`process`", mapping.process.is_some()), ("`f`", mapping.f.is_some()), ("`type` or `call`", has_order)];
    let mut text = String::new();
    for (missing, _) in needed.iter().filter(|(_, is_there)| !is_there) {
        text += &format!("# To do: no field looks like {missing}; name it.\n");
    }
    if !unused.is_empty() {
        text += &format!("# Fields without a meaning: {:?}\n", Vec::from_iter(unused));
    }
    Ok(text
        + &Some(mapping.to_toml()).filter(|section| !section.is_empty()).unwrap_or_else(|| "[history]\n".to_owned()))
}

fn first_records(path: &Path) -> io::Result<Vec<Value>> {
    let mut source = Source::open(path)?;
    if source.peek(4)? == b"PAR1" {
        let (mut bytes, mut first) = (Vec::new(), Vec::new());
        source.read_to_end(&mut bytes)?;
        let take = |_, rows: Result<Vec<Value>, _>| first.extend(rows.into_iter().flatten().take(SAMPLE - first.len()));
        parquet_rows::read(&bytes, take).map_err(io::Error::other)?;
        return Ok(first);
    }
    let head = crate::formats::input::first_text(&mut source, 16 * HEAD)?;
    let is_record =
        |record: &Value| is_operation(record) || fields(record).count() > 2 && field(record, "data").is_none();
    let found = records::leading(&head, Notation::Json, 10 * SAMPLE, &is_record);
    Ok(if found.is_empty() { super::csv::sample(&head) } else { found })
}

/// What [`infer`] finds, and guesses for calls and returns that are variants of enums.
fn propose(records: &[Value]) -> HistoryMapping {
    let mut mapping = infer(&HistoryMapping::default(), records).mapping;
    let sample = Sample { records, taken: Vec::new() };
    let variants = mapping.kind.clone().map(|kind| sample.paths(Some(&kind))).unwrap_or_default();
    let of = |meaning| {
        variants
            .iter()
            .find(|path| mapping.meaning(path.rsplit('.').next().unwrap_or_default()) == Some(meaning))
            .cloned()
    };
    let (call, ret) = (of(Meaning::Invoke), of(Meaning::Return));
    let first_number = |variant: &String| {
        let within = format!("{variant}.*");
        let is_number = |path: &String| sample.values(path).all(|value| value.as_int().is_some());
        let counted = |path: &String| std::cmp::Reverse(sample.values(path).count());
        sample.paths(Some(&within)).into_iter().filter(is_number).min_by_key(counted).map(OneOrMore::One)
    };
    if let (None, Some(call), Some(ret)) = (&mapping.f, call, ret) {
        (mapping.input, mapping.output) = (first_number(&call), first_number(&ret));
        (mapping.f, mapping.status) = (Some(call), Some(ret));
    }
    let words = |path: &Option<String>| {
        path.iter().flat_map(|path| sample.values(path)).filter_map(word).collect::<BTreeSet<_>>()
    };
    for word in words(&mapping.status).into_iter().filter(|word| HistoryMapping::default().meaning(word).is_none()) {
        let lower = word.to_lowercase();
        // An unknown outcome accuses nobody.
        let meaning = match () {
            () if lower.contains("success") && !lower.contains("unsuccess") => Meaning::Ok,
            () if lower.contains("definitefail") && !lower.contains("indefinite") => Meaning::Fail,
            () => Meaning::Info,
        };
        let earlier = mapping.words.remove(&meaning).map(|words| words.all().to_vec()).unwrap_or_default();
        mapping.words.insert(meaning, OneOrMore::More([earlier, vec![word]].concat()));
    }
    for name in words(&mapping.f) {
        mapping.operations.entry(name.clone()).or_insert_with(|| OperationMapping::Name(name.to_lowercase()));
    }
    infer(&mapping, records).mapping
}
