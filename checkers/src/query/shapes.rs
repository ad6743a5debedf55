//! Reads that never have the shape of a write. A store that returns only values of another type has hardly lost every write:
//! the recorder has wrapped or converted them. And a word that nobody wrote may be the recorder's own, such as "timeout".

use super::results::Doubt;
use crate::history::{History, Operation, Status, Value, is_joint};
use crate::models::flagged;
use crate::models::store::entries;
use crate::vocabulary::operations::is_observation;
use crate::vocabulary::outcomes::looks_like_error;
use std::collections::BTreeSet;

/// The models whose reads return what changes were called with.
const MODELS: [&str; 8] =
    ["register", "cas-register", "kv", "map", "fifo-queue", "unordered-queue", "stack", "priority-queue"];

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

/// Says so if no read of a model of plain values has the shape of any write, or of the initial value.
pub(super) fn mismatch(history: &History, model: &str, initial: &Value, checks_results: bool) -> Option<Doubt> {
    let name = |op: &Operation| history.functions().get(op.function);
    if !MODELS.contains(&model) {
        return None;
    }
    let changes = history.operations().iter().chain(history.failures()).filter(|op| !is_observation(name(op)));
    let mut written = BTreeSet::new();
    for op in changes {
        if is_joint(name(op)) {
            let puts = entries(&op.input, |_| false).filter(|_| name(op) == "multi-put");
            written.extend(puts.into_iter().flatten().filter_map(|(_, value, _)| value));
            continue;
        }
        written.insert(op.input.as_pair().filter(|_| name(op) == "cas").map_or(&op.input, |(_, new)| new));
        // A priority queue may return the value without its priority.
        written.extend(op.input.as_pair().filter(|_| model == "priority-queue").map(|(_, value)| value));
        written.extend(checks_results.then_some(&op.output));
    }
    written.remove(&Value::Nil);
    let shapes: BTreeSet<_> = written.iter().map(|value| shape(value)).collect();
    // A drain returns a list of the written values.
    let is_read = |op: &Operation| is_observation(name(op)) && name(op) != "drain" && op.status == Status::Ok;
    let reads = || {
        (0..).zip(history.operations()).filter(|(_, op)| is_read(op) && !op.output.is_nil() && op.output != *initial)
    };
    if reads().any(|(_, op)| shapes.contains(&shape(&op.output)) || model == "map" && flagged(&op.output).is_some()) {
        // Appended texts are read in one piece.
        let (has_texts, has_appends) =
            (shapes.contains(&shape(&"".into())), history.functions().find("append").is_some());
        let is_marker = |output: &Value| {
            let is_word = output.as_str().is_some_and(|text| text.contains(char::is_alphabetic));
            is_word && !written.contains(output) && (!has_texts || !has_appends && looks_like_error(output))
        };
        return reads().find(|(_, op)| is_marker(&op.output)).map(|(index, _)| marker(history, index));
    }
    let part = reads().find_map(|(index, op)| Some((index, path_to_written(&op.output, &written)?)));
    let (example, write) = (part.as_ref().map(|part| part.0).or(reads().next().map(|read| read.0))?, written.first()?);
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
    Some(Doubt::new(history, example, &text))
}

fn marker(history: &History, read: u32) -> Doubt {
    let word = &history.operation(read).output;
    let text = format!(
        "nobody wrote that. If it says that the read gave up, set `status = \"output\"`, `output = \"output\"` and \
         `words = {{ info = {word}, ok = \"*\" }}` in [history]; if it stands for no value, set `null = {word}` in its entry \
         of `operations`; if the store did return it, set the model option `results=unchecked`"
    );
    Doubt::new(history, read, &text)
}
