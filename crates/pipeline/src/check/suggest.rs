//! Operations with names that no model knows, such as `set` for `put`: suggests the names that are not certain.

use causet_checkers::history::History;
use causet_checkers::models::{self, ModelEntry};
use causet_checkers::names::{best_model, has, meant, spelled};
use causet_formats::HistoryMapping;

/// A suggestion for operations that the model (or, without one, every model) does not know; `None` if their names are
/// not similar to known ones.
pub(crate) fn suggestion(history: &History, model: Option<&str>, mapping: &HistoryMapping) -> Option<String> {
    let functions: Vec<&str> = history.functions().iter().collect();
    let entry = best_model(&functions, model)?;
    let (name, meant) =
        functions.iter().find_map(|name| Some((name, meant(entry, name).filter(|meant| meant != name)?)))?;
    let all: Vec<&str> = entry.functions.iter().map(|function| function.name).collect();
    let name = mapping.recorded_names(name).join("`, `");
    Some(format!("`{name}`: did you mean `{meant}`? The model `{}` has {}", entry.id, all.join(", ")))
}

/// The line of causet.toml that gives the operations a model's names. Where none is similar, the user has to fill it in.
pub(crate) fn renaming_advice(history: &History, model: Option<&str>, mapping: &HistoryMapping) -> String {
    const MAX_NAMES: usize = 8;

    let functions: Vec<&str> = history.functions().iter().collect();
    let candidates = models::all().iter().filter(|entry| model.is_none_or(|id| id == entry.id));
    let entry = best_model(&functions, model).or_else(|| {
        candidates
            .rev()
            .max_by_key(|entry| functions.iter().filter(|name| guessed(entry, name).is_some()).count())
            .copied()
    });

    let mut pairs = Vec::new();
    for name in functions.iter().filter(|name| !entry.is_some_and(|entry| has(entry, name))).take(MAX_NAMES) {
        let guess = entry.and_then(|entry| guessed(entry, name)).unwrap_or("…");
        for recorded in mapping.recorded_names(name) {
            pairs.push(format!("{} = \"{guess}\"", serde_json::Value::from(recorded)));
        }
    }
    format!(
        "if only the names differ from a model's (`causet list models`), set `operations = {{ {} }}` in [history], \
         which applies to JSON, CSV and Parquet (`causet convert FILE --to jsonl`)",
        pairs.join(", ")
    )
}

/// Like [`meant`], but also for a method such as `Store.Write` and an abbreviation such as `enq`. That is only fit for advice.
fn guessed<'a>(entry: &ModelEntry, name: &'a str) -> Option<&'a str> {
    let method = name.rsplit(['.', '/', ':']).next().filter(|method| !method.is_empty())?;
    let mut names = entry.functions.iter().map(|function| function.name);
    meant(entry, method).or_else(|| names.find(|known| known.starts_with(&spelled(method))))
}
