//! Gives operations the names that a model has for them, such as `put` for `set`. The command and the recorder both do.

use crate::history::History;
use crate::models::{self, ModelEntry};
use crate::vocabulary::operations::{COLLECTIONS, DOUBTFUL, SYNONYMS};

/// The model whose names are closest to these; only the given one, if there is one.
pub fn best_model(functions: &[&str], model: Option<&str>) -> Option<&'static ModelEntry> {
    // `versioned-kv` has the names of several models, and only values tell it from those.
    let is_candidate = |entry: &&&ModelEntry| model.map_or(entry.id != "versioned-kv", |model| model == entry.id);
    let candidates = models::all().iter().filter(is_candidate);
    // Choose the model that knows most of the operations.
    let known = |entry: &&&ModelEntry| functions.iter().filter(|name| has(entry, name)).count();
    // With a given model, the others are named as unsupported.
    let fits = |entry: &&&ModelEntry| model.is_some() || functions.iter().all(|name| meant(entry, name).is_some());
    let is_certain = |entry: &ModelEntry| {
        functions.iter().map(|name| spelled(name)).all(|name| !DOUBTFUL.contains(&&*name) || has(entry, &name))
    };
    candidates.filter(fits).rev().max_by_key(|entry| (known(entry), is_certain(entry))).copied()
}

/// The history with a model's names for its operations, and a sentence that says so; `None` if it needs none or they are not
/// certain.
pub fn renamed(history: &History, model: Option<&str>) -> Option<(History, String)> {
    let functions: Vec<&str> = history.functions().iter().collect();
    let entry = best_model(&functions, model.map(|id| models::find(id).map_or(id, |entry| entry.id)))?;
    let changes: Vec<(&str, &str)> =
        functions.iter().filter_map(|name| Some((*name, meant(entry, name).filter(|meant| meant != name)?))).collect();
    // Only the model says whether `offer` and `poll` are those of a queue or of a stack.
    let is_of_collection = |meant: &str| COLLECTIONS.iter().any(|names| names.contains(&meant));
    let is_doubtful = |(name, meant): &(&str, &str)| {
        meant.replace('-', "") != spelled(name).replace('-', "")
            && (DOUBTFUL.contains(&&*spelled(name)) || model.is_none() && is_of_collection(meant))
    };
    if changes.is_empty() || changes.iter().any(is_doubtful) {
        return None;
    }
    let said: Vec<String> = changes.iter().map(|(name, meant)| format!("`{name}` is `{meant}`")).collect();
    Some((history.with_function_names(|name| meant(entry, name).unwrap_or(name)), said.join(", ")))
}

/// A name as models spell it: `CompareAndSet` and `COMPARE_AND_SET` are `compare-and-set`.
pub fn spelled(name: &str) -> String {
    let mut text = String::new();
    for (before, letter) in " ".chars().chain(name.chars()).zip(name.trim_end().chars()) {
        text.extend((before.is_lowercase() && letter.is_uppercase()).then_some('-'));
        text.extend(if letter == '_' { '-' } else { letter }.to_lowercase());
    }
    text.trim_start_matches([':', ' ']).to_owned()
}

/// Whether a model has an operation with exactly this name.
pub fn has(entry: &ModelEntry, name: &str) -> bool {
    entry.functions.iter().any(|function| function.name == name)
}

/// The model's own name for an operation.
pub fn meant<'a>(entry: &ModelEntry, name: &'a str) -> Option<&'a str>
where
    'static: 'a,
{
    if has(entry, name) {
        return Some(name);
    }
    let name = spelled(name);
    // `SETNX` and `putifabsent` do not show where their words end.
    let is_same = |other: &&str| other.replace('-', "") == name.replace('-', "");
    let synonym =
        || SYNONYMS.iter().find(|names| names.iter().any(is_same))?.iter().copied().find(|other| has(entry, other));
    entry.functions.iter().map(|function| function.name).find(is_same).or_else(synonym)
}
