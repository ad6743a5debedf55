//! Finds the unread fields whose values behave like a condition, an outcome or a part of the key. They make a verdict unknown
//! also with `unknown-fields = "warn"`.

use crate::stream::at::At;
use crate::text::names::{plain_name, word};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::operations::{RENEWALS, is_acquire, is_observation, is_put};
use causet_checkers::vocabulary::resemblance::{
    Class, class, demands_absence, is_error_text, is_http_error, is_mode, is_permission, is_success_text, name_has,
    tells_presence,
};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

const MAX_FIELDS: usize = 1000;
const MAX_FUNCTIONS: usize = 64;
const MAX_VALUES: usize = 8;
const MAX_KEYS: usize = 100_000;
const MAX_RESULTS: usize = 256;

/// Whether a value may be an id, a counter or a time.
fn may_be_id(value: &Value) -> bool {
    match value {
        Value::Int(number) => *number > 1,
        Value::Str(text) => text.contains(|letter: char| letter.is_ascii_digit()),
        other => other.as_bool().is_none(),
    }
}

fn is_zero(value: &Value) -> bool {
    matches!(value, Value::Int(0) | Value::Bool(false))
}

/// A function, and whether the record is only its return.
pub(super) type Group<'a> = (&'a str, bool);

/// What the records have shown of a field.
#[derive(Default)]
struct Suspect {
    class: Class,
    /// The first record that has it, and the first in which it is remarkable.
    first: Option<At>,
    remarkable: Option<At>,
    values: BTreeSet<Value>,
    /// By the number of a group: how many of its records have the field, and the first value.
    groups: BTreeMap<usize, (u64, Value)>,
    /// Whether it varies within a group, and whether one key has had two values.
    varies: bool,
    splits_keys: bool,
    by_key: HashMap<Value, Value>,
    /// Whether its values may be ids, and none has occurred twice in a group on one key.
    is_unique: bool,
    seen: BTreeSet<(usize, Option<Value>, Value)>,
    /// Whether two operations have had the same value, which is then no name or id of an operation.
    recurs: bool,
    used: BTreeSet<(bool, Value)>,
    /// Whether changes have only had values that earlier changes returned; `None` before the first.
    echoes: Option<bool>,
    is_in_reads: bool,
    is_in_changes: bool,
    has_failure: bool,
    /// Whether a put has had a value such as `NX`.
    has_mode: bool,
}

/// The unread fields of the operations that succeeded.
#[derive(Default)]
pub(super) struct Suspects {
    fields: BTreeMap<String, Suspect>,
    /// Each with the number of its records.
    groups: Vec<(String, bool, u64)>,
    /// The first results of changes.
    results: BTreeSet<Value>,
    /// Whether a read has returned a value, so that not every operation can have failed.
    has_read_value: bool,
}

impl Suspects {
    /// Counts a record, and returns the number of its group.
    #[inline]
    pub(super) fn count(&mut self, (function, is_return): Group<'_>) -> usize {
        let found = self.groups.iter().position(|group| group.1 == is_return && group.0 == function);
        let number = found.unwrap_or_else(|| self.groups.len().min(MAX_FUNCTIONS));
        if number == self.groups.len() {
            self.groups.push((function.to_owned(), is_return, 0));
        }
        self.groups[number].2 += 1;
        number
    }

    /// Notes what an operation returned, after its fields.
    #[inline]
    pub(super) fn note_result(&mut self, function: &str, result: &Value) {
        if result.is_nil() || self.has_read_value && self.results.len() >= MAX_RESULTS {
            return;
        }
        if is_observation(function) {
            self.has_read_value = true;
        } else if self.results.len() < MAX_RESULTS && matches!(result, Value::Int(_) | Value::Str(_)) {
            self.results.insert(result.clone());
        }
    }

    pub(super) fn note(&mut self, at: At, group: Group<'_>, key: Option<&Value>, leftovers: &[(String, &Value)]) {
        let (number, is_read) = (self.count(group), is_observation(group.0));
        for &(ref path, value) in leftovers {
            if !self.fields.contains_key(path) && self.fields.len() < MAX_FIELDS {
                self.fields.insert(
                    path.clone(),
                    Suspect { class: class(path, value), first: Some(at), is_unique: true, ..Suspect::default() },
                );
            }
            let Some(suspect) = self.fields.get_mut(path).filter(|suspect| suspect.class != Class::Harmless) else {
                continue;
            };
            // All of these say that a request succeeded.
            let value = if matches!(value, Value::Int(200..=204)) && suspect.class >= Class::Success {
                &Value::Int(200)
            } else {
                value
            };
            let (count, first) = suspect.groups.entry(number).or_insert_with(|| (0, value.clone()));
            *count += 1;
            let differs = first != value;
            let is_failure = suspect.is_failure(path, value, is_read);
            let is_mode = suspect.class == Class::Other && is_mode(value) && is_put(&plain_name(group.0));
            suspect.has_mode |= is_mode;
            if suspect.class == Class::Sequence && !is_read && !is_zero(value) && self.results.len() < MAX_RESULTS {
                suspect.echoes = Some(suspect.echoes != Some(false) && self.results.contains(value));
            }
            if suspect.class == Class::Object && !suspect.recurs && suspect.used.len() < MAX_KEYS {
                suspect.recurs = !suspect.used.insert((group.1, value.clone()));
            }
            if suspect.class == Class::Object && (key.is_some() || !group.1) && suspect.by_key.len() < MAX_KEYS {
                let known = suspect.by_key.entry(key.cloned().unwrap_or_default()).or_insert_with(|| value.clone());
                suspect.splits_keys |= known != value;
            }
            let is_remarkable = differs && suspect.class != Class::Note || is_failure || is_mode || suspect.splits_keys;
            suspect.remarkable = suspect.remarkable.or(is_remarkable.then_some(at));
            suspect.varies |= differs;
            if suspect.is_unique && suspect.class >= Class::Object && suspect.seen.len() < MAX_KEYS {
                suspect.is_unique = may_be_id(value) && suspect.seen.insert((number, key.cloned(), value.clone()));
            }
            suspect.has_failure |= is_failure;
            suspect.is_in_reads |= is_read && !is_zero(value);
            suspect.is_in_changes |= !is_read && !is_zero(value);
            suspect.values.extend((suspect.values.len() < MAX_VALUES).then(|| value.clone()));
        }
    }

    /// Whether a field has one value, in all calls or all returns, so that it describes the run.
    fn is_constant(&self, suspect: &Suspect) -> bool {
        let has_side = |is_return: bool| suspect.groups.keys().any(|number| self.groups[*number].1 == is_return);
        let mut groups = self.groups.iter().enumerate().filter(|(_, group)| has_side(group.1));
        suspect.values.len() == 1
            && groups.all(|(number, group)| suspect.groups.get(&number).is_some_and(|own| own.0 == group.2))
    }

    /// Whether a field is only in the grants of a lease, which the model lets expire at any moment. A mere lock never does.
    fn is_of_lease(&self, suspect: &Suspect) -> bool {
        let names: Vec<String> = self.groups.iter().map(|group| plain_name(&group.0)).collect();
        let is_grant = |name: &str| is_acquire(name) || RENEWALS.contains(&name);
        names.iter().any(|name| is_acquire(name))
            && names.iter().any(|name| !is_acquire(name) && !matches!(&**name, "release" | "unlock"))
            && suspect.groups.keys().all(|number| is_grant(&names[*number]))
    }

    fn matters(&self, path: &str, suspect: &Suspect) -> bool {
        let has_reads = self.groups.iter().any(|group| is_observation(&group.0));
        let is_partial =
            suspect.groups.iter().any(|(number, (count, first))| *count < self.groups[*number].2 && !is_zero(first));
        let is_of_changes = suspect.is_in_changes && !suspect.is_in_reads && (has_reads || is_partial);
        let are_flags = suspect.values.iter().all(|value| value.as_bool().is_some());
        let are_codes = suspect.values.iter().all(|value| is_http_error(value) || *value == Value::Int(200));
        // What reads that succeeded have as well is neither a condition nor a failure.
        let is_of_run =
            self.is_constant(suspect) && suspect.is_in_reads && suspect.is_in_changes && self.has_read_value;
        match suspect.class {
            Class::Condition | Class::Note => suspect.has_failure && !is_of_run,
            Class::Lifetime => suspect.is_in_changes && !self.is_of_lease(suspect),
            Class::Past => suspect.is_in_reads && !suspect.is_in_changes,
            Class::Version => {
                // The version of a program or a schema is in every record.
                let is_of_data = !self.is_constant(suspect) || name_has(path, "etag");
                let is_stuck = suspect.groups.values().any(|(count, first)| *count > 1 && !is_zero(first));
                suspect.values.len() > 1 || is_of_changes && is_partial || is_of_data && is_stuck && !are_flags
            }
            Class::Parent => is_of_changes,
            Class::Sequence => suspect.echoes == Some(true),
            Class::Success | Class::Failure | Class::Outcome => suspect.has_failure || suspect.varies,
            // Operations have names and ids too.
            Class::Object => {
                let may_be_of_operation = path.eq_ignore_ascii_case("name") || name_has(path, "id uuid");
                suspect.splits_keys && (suspect.recurs || !suspect.is_unique || !may_be_of_operation)
            }
            Class::Other => {
                let is_id = suspect.is_unique && !is_partial;
                let has_success = suspect.values.iter().any(is_success_text);
                let is_notable =
                    are_flags || are_codes || has_success || is_of_changes && !is_id || is_in_operation(path);
                (suspect.has_failure || suspect.has_mode) && !is_of_run || is_notable && (suspect.varies || is_partial)
            }
            Class::Harmless => false,
        }
    }

    /// If a field may change the verdict: what it resembles, and where it shows that.
    pub(super) fn doubt(&self, path: &str) -> Option<(Class, At)> {
        let suspect = self.fields.get(path).filter(|suspect| self.matters(path, suspect))?;
        Some((suspect.class, suspect.remarkable.or(suspect.first)?))
    }
}

/// Whether a field that nothing reads may have the result of its operation.
pub(super) fn may_be_result(path: &str, value: &Value) -> bool {
    matches!(class(path, value), Class::Version | Class::Success | Class::Outcome | Class::Other)
}

/// Whether a field is part of a request or a response.
fn is_in_operation(path: &str) -> bool {
    let root = path.split_once('.').map(|(root, _)| root.to_lowercase()).unwrap_or_default();
    matches!(&*root, "input" | "output" | "value" | "request" | "response" | "args")
}

impl Suspect {
    /// Whether a value says that its operation failed, or had a condition.
    fn is_failure(&self, path: &str, value: &Value, is_read: bool) -> bool {
        // Go's structs have every field in every operation.
        let is_set = !is_zero(value) || !path.contains('.');
        match self.class {
            Class::Success => is_zero(value) && !is_read && (is_set || !path.to_lowercase().ends_with(".ok")),
            Class::Failure => {
                !is_zero(value)
                    && word(value)
                        .is_none_or(|word| !matches!(&*word.to_lowercase(), "ok" | "none" | "<nil>" | "nil" | "null"))
            }
            Class::Outcome => {
                is_error_text(value)
                    || is_http_error(value)
                    || *value == Value::Bool(false) && is_set
                    || is_zero(value) && !is_read && is_set && tells_presence(path)
            }
            Class::Condition if is_permission(path) => !is_read && demands_absence(path, value) != Some(false),
            Class::Condition => is_set && *value != Value::Bool(false),
            // A random id may have any letters.
            Class::Other => !may_be_id(value) && is_error_text(value),
            // A sentence may be about anything, such as an earlier attempt.
            Class::Note => {
                let is_refusal = |text: &str| {
                    matches!(&*text.to_lowercase(), "rejected" | "refused" | "denied" | "aborted" | "failed")
                };
                !is_read && value.as_str().is_some_and(is_refusal)
            }
            _ => false,
        }
    }
}

/// Whether a field is part of what was asked for, so that it matters also if no response came.
pub(super) fn is_of_call((path, value): &(String, &Value)) -> bool {
    matches!(class(path, value), Class::Condition | Class::Lifetime | Class::Object)
}
