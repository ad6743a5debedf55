//! Proposes `[history]` for a file, for `causet init --from`. What the names of fields say is set; a guess is a comment, which a
//! person has to confirm.

use super::advice::quoted;
use super::assemble::Assembly;
use super::cells::brief;
use super::infer::{Inferred, Sample, flag, infer};
use super::mapper::meaning_of_code;
use super::refusal::Refusal;
use crate::options::history::{HistoryMapping, Meaning, OneOrMore, OperationMapping};
use crate::stream::at::At;
use crate::text::names::{field, fields, leaves, word};
use crate::{KeyMode, ReadOptions, Reading, Source};
use causet_checkers::history::Value;
use causet_report::outcome::UnreadField;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const MAX_SAMPLES: usize = 3;

/// The first values of a field, for a comment.
fn samples(records: &[Value], path: &str) -> String {
    let mut values: Vec<String> = Vec::new();
    for value in records.iter().filter_map(|record| field(record, path)).map(brief) {
        if values.len() <= MAX_SAMPLES && !values.contains(&value) {
            values.push(value);
        }
    }
    values.iter_mut().skip(MAX_SAMPLES).for_each(|more| "…".clone_into(more));
    values.join(", ")
}

/// What a check of these records with this mapping would not understand.
fn unread_fields(mapping: &HistoryMapping, records: &[Value]) -> Vec<UnreadField> {
    let options = ReadOptions { mapping: mapping.clone(), ..ReadOptions::default() };
    let mut source = Source::plain([]).with_options(Arc::new(options));
    let mut assembly = Assembly::new(&source, records, KeyMode::Auto);
    assembly.mapper.unused.inventory.recognize(records);
    for record in records {
        // The rows of a table end with all its columns.
        let is_first = |(name, value): &(&str, &Value)| {
            fields(record).find(|own| own.0 == *name).is_some_and(|own| std::ptr::eq(own.1, *value))
        };
        let pairs = fields(record).filter(is_first).map(|(name, value)| (Value::str(name), value.clone()));
        assembly.record(At::START, Ok(&Value::Map(pairs.collect())));
    }
    assembly.finish(&mut source, &mut Reading::default());
    source.unread_fields
}

/// What [`infer`] finds without guessing, also in calls and returns that are variants of enums; and all words with a guess of
/// their meaning.
fn propose(records: &[Value]) -> (HistoryMapping, BTreeMap<Meaning, OneOrMore>) {
    let Inferred { mut mapping, guesses, .. } = infer(&HistoryMapping::default(), &[], records);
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
        (mapping.f, mapping.status) = (Some(OneOrMore::One(call)), Some(ret));
    }
    let words = |path: &Option<String>| {
        path.iter().flat_map(|path| sample.values(path)).filter_map(word).collect::<BTreeSet<_>>()
    };
    let is_known = |word: &str| {
        let is_flag = mapping.status.as_ref().zip(word.parse().ok()).and_then(|(path, it)| flag(path, &Value::Int(it)));
        let refusal = Refusal::of(word).or(Refusal::of_code(word));
        mapping.meaning(word).or(meaning_of_code(word)).is_some() || refusal.is_some() || is_flag.is_some()
    };
    let mut guessed = mapping.words.clone();
    for word in words(&mapping.status).into_iter().filter(|word| !is_known(word)) {
        let lower = word.to_lowercase();
        // An unknown outcome accuses nobody.
        let meaning = match () {
            () if lower.contains("success") && !lower.contains("unsuccess") => Meaning::Ok,
            () if lower.contains("definitefail") && !lower.contains("indefinite") => Meaning::Fail,
            () => Meaning::Info,
        };
        let earlier = guessed.remove(&meaning).map(|words| words.all().to_vec()).unwrap_or_default();
        guessed.insert(meaning, OneOrMore::More([earlier, vec![word]].concat()));
    }
    for name in words(&mapping.name_paths().first().cloned()) {
        mapping.operations.entry(name.clone()).or_insert_with(|| OperationMapping::Name(name.to_lowercase()));
    }
    let mut mapping = infer(&mapping, &[], records).mapping;
    let has_digits = |value: &Value| value.as_str().is_none_or(|text| text.contains(|it: char| it.is_ascii_digit()));
    mapping.call.take_if(|path| !sample.values(path).all(has_digits));
    // Reading infers these again, and then proposes them.
    for (_, line) in guesses {
        match line.split(' ').next() {
            Some("key") => mapping.key = None,
            Some("call") => mapping.call = None,
            Some("operations") => mapping.operations.clear(),
            _ => mapping.time_unit = None,
        }
    }
    (mapping, guessed)
}

/// The section for the records of a history.
pub(crate) fn section(records: &[Value]) -> String {
    let (mut mapping, words) = propose(records);
    let unread = unread_fields(&HistoryMapping { words: words.clone(), ..mapping.clone() }, records);
    let has_order = mapping.kind.is_some() || mapping.call.is_some() || mapping.duration.is_some();
    let needed =
        [("`process`", mapping.process.is_some()), ("`f`", mapping.f.is_some()), ("`type` or `call`", has_order)];
    let mut text = String::new();
    for (missing, _) in needed.iter().filter(|(_, is_there)| !is_there) {
        text += &format!("# To do: no field looks like {missing}; name it.\n");
    }
    if mapping.process.is_none() && mapping.f.is_none() {
        text += "# If these are spans, write [spans] instead, with `trace-id`, `span-id`, `name`, `start`, and `end` or `duration`.\n";
    }
    if mapping.process.is_none() {
        text += "# A client can be several fields, or have a default: process = [\"host\", \"thread|=main\"]\n";
    }
    if mapping.f.is_none() {
        text += "# If all records are the same operation, give its name as a constant: f = \"=txn\"\n";
    }
    // Without these, no record can be read, and so none has shown its fields.
    if !text.is_empty() {
        let paths: BTreeSet<String> =
            records.iter().flat_map(|record| leaves(fields(record))).map(|(path, _)| path).collect();
        let others = paths.iter().filter(|path| mapping.paths().all(|known| known != *path));
        text.extend(others.map(|path| format!("## {}: {}\n", quoted(path), samples(records, path))));
    }
    for (missing, own) in [("input", &mapping.input), ("output", &mapping.output)] {
        if own.is_none() && mapping.value.is_none() && !unread.is_empty() {
            text += &format!("# To do: no field looks like `{missing}`; name it, here or for each of `operations`.\n");
        }
    }
    let mut choices = Vec::new();
    for (meaning, words) in words.iter().filter(|(meaning, _)| !mapping.words.contains_key(meaning)) {
        let meaning =
            toml::Value::try_from(meaning).ok().and_then(|it| it.as_str().map(str::to_owned)).unwrap_or_default();
        let words: Vec<String> = words.all().iter().map(|word| quoted(word)).collect();
        choices.push(format!(
            "words.{meaning} = [{}]  # if that is what they mean; the lists are ok, fail, info, mismatch and no-key",
            words.join(", ")
        ));
    }
    let describe = |field: &UnreadField| format!("{}: {}", quoted(&field.field), samples(records, &field.field));
    choices.extend(UnreadField::choices(&Vec::from_iter(&unread), unread.len(), describe));
    // A table may have each key only once.
    mapping.key.take_if(|_| choices.iter().any(|line| line.starts_with("key = ")));
    text += "[history]\n";
    // With dotted keys, a further line fits anywhere.
    let mut table = String::new();
    for line in mapping.to_toml().lines() {
        if let Some(name) = line.strip_prefix("[history.") {
            table = name.replace(']', ".");
        } else if let Some(path) = mapping.paths().find(|path| table.is_empty() && line.ends_with(&quoted(path))) {
            text += &format!("{line:<30}  # {}\n", samples(records, path));
        } else if line.contains(" = ") {
            text += &format!("{table}{line}\n");
        }
    }
    if !choices.is_empty() {
        text += "\n# To do: these are unrecognized. Uncomment the lines that are true.\n";
        text.extend(choices.iter().map(|line| format!("#{}{line}\n", if line.starts_with('#') { "" } else { " " })));
    }
    text
}
