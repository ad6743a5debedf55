//! Every field of a history that nothing reads, and every meaning that is only a guess.
//!
//! Only the format and the user can excuse a field. Its name and its values decide what is proposed for it, and whether the
//! default policy asks about it.
//!
//! Recorded histories may have `attempts`, `span_id` and `level`. Jepsen's operations may have `index`, and `error` or
//! `exception` in a `fail` or `info`; of `[history]`, only `ignore` and `key` apply to EDN. Guesses include roles that
//! follow from names, the meaning of an error, `ts` as the call time, time units, version 0 as an absent key, and
//! Porcupine's operation numbers.

use super::advice::{self, Guess, Sighting};
use super::kind::Kind;
use super::recorders::is_statement;
use super::suspects::Suspects;
use crate::stream::at::At;
use crate::text::names::{covers, field, word};
use causet_checkers::Promised;
use causet_checkers::history::{Declaration, Value};
use causet_checkers::order::Sort;
use causet_checkers::vocabulary::fields::HARMLESS;
use causet_checkers::vocabulary::is_among;
use causet_checkers::vocabulary::ranges::{LISTS, RANGE_DELETES};
use causet_report::outcome::{UnreadField, UnreadKind};
use std::collections::BTreeMap;

const MAX_FIELDS: usize = 1000;
const MAX_VALUES: usize = 8;
/// Stands for the fields beyond [`MAX_FIELDS`].
const OTHERS: &str = "*";

#[derive(Default)]
pub(super) struct Inventory {
    /// The paths that are ignored, or belong to the format.
    excused: Vec<String>,
    /// Whether Jepsen wrote the history, so that an error only describes a `fail` or an `info`.
    pub(super) is_jepsen: bool,
    fields: BTreeMap<String, Sighting>,
    /// Whether any record has a valid `promise`, which gives `level` and `final` a meaning in all of them.
    has_promises: bool,
    /// Whether the present record has one.
    is_promised: bool,
}

impl Inventory {
    pub(super) fn new(ignored: impl IntoIterator<Item = String>) -> Self {
        Self { excused: ignored.into_iter().collect(), ..Self::default() }
    }

    /// Excuses the further fields of causet's recorders or of Jepsen, if one of them wrote the first lines of JSON.
    pub(super) fn recognize(&mut self, sample: &[Value]) {
        let all = |names: [&str; 3]| sample.iter().all(|record| names.iter().all(|name| field(record, name).is_some()));
        let lists_attempts = |record: &Value| field(record, "attempts").is_some_and(|list| list.as_list().is_some());
        let indices: Option<Vec<i64>> = sample.iter().map(|record| field(record, "index")?.as_int()).collect();
        let own: &[&str] = match indices {
            _ if sample.is_empty() => &[],
            _ if all(["process", "f", "call"]) && sample.iter().all(lists_attempts) => {
                &["attempts", "span_id", "level"]
            }
            // Jepsen numbers its events, whereas a call and its return have the same index of an array.
            Some(indices) if all(["process", "f", "type"]) && indices.is_sorted_by(|a, b| a < b) => &["index"],
            _ => &[],
        };
        self.excused.extend(own.iter().map(|name| (*name).to_owned()));
        self.is_jepsen = own == ["index"];
    }

    /// The fields of the next record that declare its level. A `promise` that names no property remains unread.
    #[inline]
    pub(super) fn read_declaration(&mut self, at: At, record: &[(Value, Value)]) -> Value {
        let declaration = Declaration::in_record(record);
        let listed = declaration.promise.is_none().then(|| listed_promise(record)).flatten();
        let text = declaration.promise.or(listed.as_deref()).filter(|_| !self.is_ignored(Declaration::PROMISE));
        let parsed = text.map(Promised::parse);

        self.is_promised = matches!(parsed, Some(Ok(_)));
        self.has_promises |= self.is_promised;
        if let Some(Err(error)) = parsed {
            self.advise(at, Declaration::PROMISE, || format!("# {error}"));
        }
        Declaration { promise: text.filter(|_| self.is_promised), ..declaration }.to_fields()
    }

    pub(super) fn is_excused(&self, path: &str) -> bool {
        self.is_promised && path == Declaration::PROMISE || self.is_ignored(path)
    }

    fn is_ignored(&self, path: &str) -> bool {
        self.excused.iter().any(|entry| covers(entry, path))
    }

    fn sighting(&mut self, at: At, path: &str) -> Option<&mut Sighting> {
        let mut path = path;
        if !self.fields.contains_key(path) {
            if self.is_excused(path) {
                return None;
            }
            path = if self.fields.len() < MAX_FIELDS { path } else { OTHERS };
            let (values, unset_in, guess) = Default::default();
            self.fields.entry(path.to_owned()).or_insert(Sighting {
                first: at,
                values,
                unset_in,
                is_of_ranges: true,
                guess,
                advice: None,
            });
        }
        self.fields.get_mut(path)
    }

    /// Notes a field of an operation that nothing has read.
    pub(super) fn note(&mut self, at: At, function: &str, (path, value): (&str, &Value)) {
        if is_statement(path, value) {
            return;
        }
        let Some(sighting) = self.sighting(at, path) else { return };
        sighting.is_of_ranges = sighting.is_of_ranges && has_range(function);
        if sighting.values.len() < MAX_VALUES && !value.is_nil() {
            sighting.values.insert(value.clone());
        }
        if sighting.unset_in.len() < MAX_VALUES && matches!(value, Value::Int(0) | Value::Bool(false)) {
            sighting.unset_in.insert(function.to_lowercase());
        }
    }

    /// Notes that a field was read by a guess.
    pub(super) fn guess(&mut self, at: At, (path, value): (&str, &Value), guess: Guess) {
        self.note(at, "", (path, value));
        if let Some(sighting) = self.sighting(at, path) {
            sighting.guess.get_or_insert(guess);
        }
    }

    /// Notes a field whose role does not fit here, with the line that may be meant.
    pub(super) fn advise(&mut self, at: At, path: &str, line: impl FnOnce() -> String) {
        if let Some(sighting) = self.sighting(at, path) {
            sighting.advice.get_or_insert_with(line);
        }
    }

    /// Notes the fields of one of Jepsen's operation maps that Jepsen does not define.
    #[inline]
    pub(super) fn note_jepsen(&mut self, at: At, pairs: &[(Value, Value)]) {
        let name = |name: &Value| {
            name.as_str().map_or_else(|| name.to_string(), |name| name.trim_start_matches(':').to_owned())
        };
        let own = |wanted: &str| word(&pairs.iter().find(|pair| name(&pair.0) == wanted)?.1);
        for (key, value) in pairs {
            let is_defined = match key.as_str().map(|name| name.strip_prefix(':').unwrap_or(name)) {
                Some("process" | "type" | "f" | "key" | "value" | "time" | "index") => true,
                Some("error" | "exception") => {
                    value.is_nil() || own("type").and_then(|it| Kind::of(&it)) != Some(Kind::Ok)
                }
                _ => false,
            };
            if !is_defined
                && !self.fields.contains_key(&name(key))
                && own("process").is_none_or(|it| !it.contains("nemesis"))
            {
                self.note(at, "", (&name(key), value));
            }
        }
    }

    /// The fields, the most alarming first. `key` are the paths of the key; `None` for Jepsen's operation maps.
    pub(super) fn finish(&self, suspects: &Suspects, key: Option<&[String]>, has_rows: bool) -> Vec<UnreadField> {
        let is_declared = |path: &str| self.has_promises && matches!(path, Declaration::LEVEL | Declaration::FINAL);
        let unread = self.fields.iter().filter(|(path, _)| !is_declared(path));
        let mut fields: Vec<_> = unread.map(|(path, sighting)| (suspects.doubt(path), path, sighting)).collect();
        fields.order_by_key(|(doubt, ..)| (doubt.is_none(), doubt.map(|(class, _)| class)));
        let field = |(doubt, path, sighting): (Option<(_, At)>, &String, &Sighting)| {
            let kind = match (doubt, &sighting.guess) {
                (Some(_), _) => UnreadKind::Suspect,
                // Beside valid promises, this one is misspelled, and its operation may be a weak one.
                _ if self.has_promises && path == Declaration::PROMISE => UnreadKind::Suspect,
                (None, Some(_)) => UnreadKind::Guessed,
                (None, None) if key.is_none() || is_among(path, HARMLESS) => UnreadKind::Harmless,
                (None, None) => UnreadKind::Plain,
            };
            let line = doubt.map_or(sighting.first, |(_, at)| at).line;
            let position = format!("{} {line}", if has_rows { "row" } else { "line" });
            let settings = key.map_or_else(|| advice::for_jepsen(path), |key| advice::settings(path, sighting, key));
            UnreadField { field: path.clone(), position, kind, settings, ..UnreadField::default() }
        };
        fields.into_iter().map(field).collect()
    }
}

/// A `promise` that is a list of names, as one text.
fn listed_promise(record: &[(Value, Value)]) -> Option<String> {
    let is_named = |name: &Value| name.as_str().map(|name| name.trim_start_matches(':')) == Some(Declaration::PROMISE);
    let (_, list) = record.iter().find(|(name, value)| value.as_list().is_some() && is_named(name))?;
    let names = list.as_list()?.iter().map(|name| Some(name.as_str()?.trim_start_matches(':')));
    Some(names.collect::<Option<Vec<_>>>()?.join(","))
}

/// Whether an operation selects a range of keys.
pub(super) fn has_range(function: &str) -> bool {
    is_among(function, LISTS) || is_among(function, RANGE_DELETES)
}
