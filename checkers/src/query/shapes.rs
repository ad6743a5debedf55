//! Reads that never have the shape of a write. A store that returns only values of another type has hardly lost every write:
//! the recorder has wrapped or converted them. And a word that nobody wrote may be the recorder's own, such as "timeout".

use super::results::Question;
use super::spelling::{values_read, values_written};
use crate::history::{History, Value, is_joint};
use crate::models::flagged;
use crate::vocabulary::is_unset;
use crate::vocabulary::operations::is_observation;
use crate::vocabulary::outcomes::looks_like_error;
use std::collections::{BTreeMap, BTreeSet};

/// The models whose reads return what changes were called with.
const MODELS: [&str; 9] = [
    "register",
    "cas-register",
    "kv",
    "map",
    "fifo-queue",
    "unordered-queue",
    "stack",
    "priority-queue",
    "multi-register",
];

/// The type of a value, with the names of its fields.
fn shape(value: &Value) -> (&'static str, Vec<&Value>) {
    match value {
        Value::Map(pairs) => ("a map", pairs.iter().map(|(name, _)| name).collect()),
        Value::List(_) => ("a list", Vec::new()),
        Value::Str(_) => ("text", Vec::new()),
        Value::Bool(_) => ("a boolean", Vec::new()),
        _ => ("a number", Vec::new()),
    }
}

/// The path to a part of a value that is one of the written values.
fn path_to_written(value: &Value, written: &BTreeSet<&Value>) -> Option<String> {
    let step = |name: String, part: &Value| {
        Some(format!(".{name}{}", if written.contains(part) { String::new() } else { path_to_written(part, written)? }))
    };
    match value {
        Value::Map(pairs) => pairs.iter().find_map(|(name, part)| step(name.as_str()?.to_owned(), part)),
        Value::List(parts) => parts.iter().enumerate().find_map(|(at, part)| step(at.to_string(), part)),
        _ => None,
    }
}

/// Says so if no read of a model of plain values has the shape of any write, or of the start of its key.
pub(super) fn mismatch<'v>(
    history: &History,
    model: &str,
    start: &dyn Fn(&Value) -> &'v Value,
    checks_results: bool,
) -> Option<Question> {
    if !MODELS.contains(&model) {
        return None;
    }

    let mut written: BTreeSet<&Value> = BTreeSet::new();
    // A recorder may convert the results of one function and not those of another.
    let mut reads: BTreeMap<&str, Vec<Read<'_>>> = BTreeMap::new();
    let keys: BTreeSet<&Value> =
        history.operations().iter().map(|op| &op.key).filter(|key| key.as_pair().is_some()).collect();
    for (index, op) in (0..).zip(history.operations().iter().chain(history.failures())) {
        let function = history.functions().get(op.function);
        written.extend(values_written(function, op));
        // A priority queue may return the value without its priority.
        written.extend(op.input.as_pair().filter(|_| model == "priority-queue").map(|(_, value)| value));
        written.extend((checks_results && !is_observation(function) && !is_joint(function)).then_some(&op.output));

        // A listing of compound keys looks like one of pairs.
        if function != "list" || !op.output.as_list().unwrap_or_default().iter().any(|entry| keys.contains(entry)) {
            let values =
                values_read(function, op).into_iter().filter(|value| !value.is_nil() && *value != start(&op.key));
            reads.entry(function).or_default().extend(values.map(|value| Read { index, value }));
        }
    }
    written.remove(&Value::Nil);

    reads.values().find_map(|reads| mismatch_of_function(history, model, reads, &written))
}

/// A value that an operation returned.
struct Read<'h> {
    index: u32,
    value: &'h Value,
}

fn mismatch_of_function(
    history: &History,
    model: &str,
    reads: &[Read<'_>],
    written: &BTreeSet<&Value>,
) -> Option<Question> {
    let first = reads.first()?;
    let is_listing = history.function(first.index as usize) == "list";
    if is_listing && reads.iter().all(|read| is_unset(read.value) && !written.contains(read.value)) {
        let text = "every listed value is empty, and nobody wrote that. If the listing has only keys, record only those; if the \
                    store did return it, set the model option `results=unchecked`";
        return Some(Question::new(history, first.index, text));
    }

    let shapes: BTreeSet<_> = written.iter().map(|value| shape(value)).collect();
    if reads.iter().any(|read| shapes.contains(&shape(read.value)) || model == "map" && flagged(read.value).is_some()) {
        let has_texts = shapes.contains(&shape(&"".into()));
        // Appended texts are read in one piece.
        let has_appends = history.functions().find("append").is_some();
        let word = reads.iter().find(|Read { value, .. }| {
            let is_word = value.as_str().is_some_and(|text| text.contains(char::is_alphabetic));
            is_word && !written.contains(value) && (!has_texts || !has_appends && looks_like_error(value))
        });
        return word.map(|read| marker(history, read));
    }

    // A mapping can only take a part of a whole output.
    let mut whole = reads.iter().filter(|read| *read.value == history.operation(read.index).output);
    let part = whole.find_map(|read| Some((read.index, path_to_written(read.value, written)?)));
    let example = part.as_ref().map_or(first.index, |part| part.0);
    let write = written.first()?;
    let function = history.function(example as usize);
    let advice = match part {
        Some((_, path)) => format!(
            "`operations.{function} = {{ f = \"{function}\", output = \"output{path}\" }}` in [history] takes the value out of \
             the field `output`"
        ),
        None => "Record both in the same way".to_owned(),
    };
    let text = format!(
        "no read returns a value of the shape that writes have, such as {}. {advice}; if the store did return that, set the \
         model option `results=unchecked`",
        crate::explain::brief(write)
    );
    Some(Question::new(history, example, &text))
}

fn marker(history: &History, read: &Read<'_>) -> Question {
    let word = read.value;
    let text = format!(
        "nobody wrote that. If it says that the read gave up, set `status = \"output\"`, `output = \"output\"` and \
         `words = {{ info = {word}, ok = \"*\" }}` in [history]; if it stands for no value, set `null = {word}` in its entry \
         of `operations`; if the store did return it, set the model option `results=unchecked`"
    );
    Question::new(history, read.index, &text)
}
