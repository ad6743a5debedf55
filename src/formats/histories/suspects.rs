//! Decides by its name and its values whether a field that nothing reads may change a verdict.
//!
//! A name is a list of words, of which the last says most: `server_version` and `failed_attempts` describe the recording,
//! `expected_version` and `write_failed` the operation. A field whose name says nothing matters only if its values behave like a
//! condition or an outcome.

use super::events::is_observation;
use crate::formats::input::lines::At;
use crate::formats::syntax::names::word;
use causet_checkers::history::Value;
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// Words for where, when, how long and how large, and for ids.
const HARMLESS: &str = "id ids uuid index idx seq sequence line n no num number count attempt attempts tries try retry retries \
    retried redirected redirects hops node nodes host hostname server served endpoint addr address url ip port peer replica \
    replicas leader follower primary coordinator gateway region zone az dc datacenter rack pod container instance machine \
    cluster thread goroutine worker pid client conn connection session user agent sdk driver schema api app protocol build \
    term time timestamp ts at date clock duration latency elapsed took wait rtt deadline ms us ns t s sec secs seconds millis \
    micros nanos note notes comment description label labels tag tags metadata level logger msg message trace span sampled \
    size bytes len length hash hashes checksum crc run test seed phase cached cache slow warmup auth unnamed cpu mem memory";
const CONDITIONS: &str = "if unless when expected expect cond condition conditional precondition cas compare match nx xx guard \
    only require requires must";
const LIFETIMES: &str = "ttl expire expires expiry expiration";
const VERSIONS: &str =
    "version ver revision rev etag generation token fence old prev previous overwrite upsert exclusive";
const SUCCESSES: &str = "ok success succeeded successful applied committed acked ack acknowledged accepted stored written \
    done swapped acquired granted affected matched modified changed updated inserted rows";
const FAILURES: &str = "err error errno exception fail failed failure rejected refused denied aborted conflict dropped \
    skipped unknown timeout timedout timed indeterminate maybe ambiguous uncertain missing";
const OUTCOMES: &str = "status code rc exit sqlstate result outcome state reason reply response found exists existed loaded present hit deleted";
const OBJECTS: &str = "db database table keyspace namespace ns bucket collection queue topic stream partition lock account \
    name path resource tenant column field slot row";
/// How the words of errors begin.
const ERRORS: &str = "err fail conflict mismatch reject refus denied abort timeout timed deadline unknown maybe unavailable \
    exception cancel invalid dropped notfound precondition";
const MAX_FIELDS: usize = 1000;
const MAX_FUNCTIONS: usize = 64;
const MAX_VALUES: usize = 8;
const MAX_KEYS: usize = 100_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    Condition,
    Lifetime,
    Version,
    /// An outcome for which `true` is success, one for which it is failure, and any other.
    Success,
    Failure,
    Outcome,
    Object,
    Other,
    Harmless,
}

/// The words of a name or a text, in lower case.
fn words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    for (before, letter) in " ".chars().chain(text.chars()).zip(text.chars()) {
        spaced.extend((before.is_lowercase() && letter.is_uppercase()).then_some(' '));
        spaced.extend(if letter.is_alphabetic() { letter } else { ' ' }.to_lowercase());
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

fn class(path: &str, value: &Value) -> Class {
    let words = words(path.rsplit('.').next().unwrap_or(path));
    let is_in = |list: &str, word: &String| list.split_whitespace().any(|known| known == word);
    let has = |list: &str| words.iter().any(|word| is_in(list, word));
    let ends = |list: &str| words.last().is_some_and(|word| is_in(list, word));
    match () {
        () if words.is_empty() && !path.contains('.') => Class::Harmless,
        () if has(LIFETIMES) => Class::Lifetime,
        () if has(CONDITIONS) && (words[0] == "if" || !ends(HARMLESS) || ends("index id seq num hash")) => {
            Class::Condition
        }
        () if has("prev previous") && ends("index hash") => Class::Version,
        () if words.len() == 1 && ends(OBJECTS) => Class::Object,
        () if has("err error exception failure") && ends("msg message description") => Class::Failure,
        () if ends(HARMLESS) && !(ends("count") && has(SUCCESSES)) => Class::Harmless,
        () if ends("timeout") && value.as_bool().is_none() => Class::Harmless,
        () if has(FAILURES) => Class::Failure,
        () if has(SUCCESSES) => Class::Success,
        () if has(HARMLESS) && !ends("status code result") => Class::Harmless,
        () if has(OUTCOMES) => Class::Outcome,
        () if has(VERSIONS) && value.as_str().is_some_and(|text| text.contains('.')) => Class::Harmless,
        () if has(VERSIONS) => Class::Version,
        () if has(OBJECTS) => Class::Object,
        () => Class::Other,
    }
}

fn is_zero(value: &Value) -> bool {
    matches!(value, Value::Int(0) | Value::Bool(false))
}

fn is_error_text(value: &Value) -> bool {
    let is_error = |word: &String| word == "not" || ERRORS.split_whitespace().any(|start| word.starts_with(start));
    value.as_str().is_some_and(|text| text.len() < 200 && words(text).iter().any(is_error))
}

fn is_success_text(value: &Value) -> bool {
    value.as_str().is_some_and(|text| SUCCESSES.split_whitespace().any(|word| word.eq_ignore_ascii_case(text)))
}

/// Whether a value may be an id, a counter or a time.
fn may_be_id(value: &Value) -> bool {
    match value {
        Value::Int(number) => *number > 1,
        Value::Str(text) => text.contains(|letter: char| letter.is_ascii_digit()),
        other => other.as_bool().is_none(),
    }
}

fn is_http_error(value: &Value) -> bool {
    matches!(value, Value::Int(400 | 403 | 404 | 408 | 409 | 412 | 429 | 500 | 502..=504))
}

/// A function, and whether the record is only its return.
pub(super) type Group<'a> = (&'a str, bool);

/// What the records have shown of a field.
struct Suspect {
    class: Class,
    /// The first record that has it, and the first in which it is remarkable.
    first: At,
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
    is_in_reads: bool,
    is_in_changes: bool,
    has_failure: bool,
}

/// The unread fields of the operations that succeeded.
#[derive(Default)]
pub(super) struct Suspects {
    fields: BTreeMap<String, Suspect>,
    /// Each with the number of its records.
    groups: Vec<(String, bool, u64)>,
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

    pub(super) fn note(&mut self, at: At, group: Group<'_>, key: Option<&Value>, leftovers: &[(String, &Value)]) {
        let (number, is_read) = (self.count(group), is_observation(group.0));
        for &(ref path, value) in leftovers {
            if !self.fields.contains_key(path) && self.fields.len() < MAX_FIELDS {
                self.fields.insert(path.clone(), Suspect::new(class(path, value), at));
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
            // Go's structs have every field in every operation.
            let is_set = !is_zero(value) || !path.contains('.');
            let is_failure = match suspect.class {
                Class::Success => is_zero(value) && !is_read && (is_set || !path.to_lowercase().ends_with(".ok")),
                Class::Failure => {
                    !is_zero(value)
                        && word(value)
                            .is_none_or(|word| !["ok", "none", "<nil>", "nil", "null"].contains(&&*word.to_lowercase()))
                }
                Class::Outcome => {
                    is_error_text(value) || is_http_error(value) || *value == Value::Bool(false) && is_set
                }
                Class::Condition => is_set && *value != Value::Bool(false),
                Class::Other => {
                    // A random id may have any letters.
                    !may_be_id(value) && is_error_text(value)
                }
                _ => false,
            };
            if suspect.class == Class::Object && (key.is_some() || !group.1) && suspect.by_key.len() < MAX_KEYS {
                let known = suspect.by_key.entry(key.cloned().unwrap_or_default()).or_insert_with(|| value.clone());
                suspect.splits_keys |= known != value;
            }
            suspect.remarkable = suspect.remarkable.or((differs || is_failure || suspect.splits_keys).then_some(at));
            suspect.varies |= differs;
            if suspect.is_unique && suspect.seen.len() < MAX_KEYS {
                suspect.is_unique = may_be_id(value) && suspect.seen.insert((number, key.cloned(), value.clone()));
            }
            suspect.has_failure |= is_failure;
            suspect.is_in_reads |= is_read && !is_zero(value);
            suspect.is_in_changes |= !is_read && !is_zero(value);
            suspect.values.extend((suspect.values.len() < MAX_VALUES).then(|| value.clone()));
        }
    }

    /// The first field that may change the verdict: where it shows that, and what settles it. `key` are the paths of the key.
    pub(super) fn doubt(&self, key: &[String]) -> Option<(At, String)> {
        let has_reads = self.groups.iter().any(|group| is_observation(&group.0));
        let matters = |(path, suspect): &(&String, &Suspect)| {
            let is_partial = suspect
                .groups
                .iter()
                .any(|(number, (count, first))| *count < self.groups[*number].2 && !is_zero(first));
            let is_of_changes = suspect.is_in_changes && !suspect.is_in_reads && (has_reads || is_partial);
            let are_flags = suspect.values.iter().all(|value| value.as_bool().is_some());
            let are_codes = suspect.values.iter().all(|value| is_http_error(value) || *value == Value::Int(200));
            match suspect.class {
                Class::Condition => suspect.has_failure,
                Class::Lifetime => suspect.is_in_changes,
                Class::Version => suspect.values.len() > 1 || is_of_changes && is_partial,
                Class::Success | Class::Failure | Class::Outcome => suspect.has_failure || suspect.varies,
                // Operations have names too.
                Class::Object => suspect.splits_keys && !(suspect.is_unique && path.eq_ignore_ascii_case("name")),
                Class::Other => {
                    let is_id = suspect.is_unique && !is_partial;
                    let has_success = suspect.values.iter().any(is_success_text);
                    let is_notable =
                        are_flags || are_codes || has_success || is_of_changes && !is_id || is_in_operation(path);
                    suspect.has_failure || is_notable && (suspect.varies || is_partial)
                }
                Class::Harmless => false,
            }
        };
        let (path, suspect) = self.fields.iter().filter(matters).min_by_key(|(_, suspect)| suspect.class)?;
        let advice = match suspect.class {
            Class::Lifetime => "Only a model of your own can check times; in [history], set".to_owned(),
            _ => format!("In [history], set {}; or", suspect.advice(path, key)),
        };
        let text = format!(
            "the field `{path}` is not understood, and may change the verdict. {advice} `ignore = [\"{path}\"]` if it \
             does not matter"
        );
        Some((suspect.remarkable.unwrap_or(suspect.first), text))
    }
}

/// Whether a field is part of a request or a response.
fn is_in_operation(path: &str) -> bool {
    let root = path.split_once('.').map(|(root, _)| root.to_lowercase()).unwrap_or_default();
    matches!(&*root, "input" | "output" | "value" | "request" | "response" | "args")
}

impl Suspect {
    fn new(class: Class, first: At) -> Self {
        let (values, groups, by_key, seen) = Default::default();
        let (varies, splits_keys, is_in_reads, is_in_changes, has_failure) = Default::default();
        Self {
            class,
            first,
            remarkable: None,
            values,
            groups,
            varies,
            splits_keys,
            by_key,
            is_unique: true,
            seen,
            is_in_reads,
            is_in_changes,
            has_failure,
        }
    }

    fn advice(&self, path: &str, key: &[String]) -> String {
        let role = |name: &str| format!("`roles.\"{path}\" = \"{name}\"`");
        let are_flags = self.values.iter().all(|value| value.as_bool().is_some())
            || self.class == Class::Success && self.values.iter().all(|value| matches!(value, Value::Int(0..=1)));
        let are_outcomes = self.has_failure || self.values.iter().any(|it| is_http_error(it) || is_success_text(it));
        let is_vague = [
            "unknown",
            "time",
            "indeterminate",
            "maybe",
            "ambiguous",
            "uncertain",
            "err",
            "deadline",
            "unavailable",
            "cancel",
        ];
        let is_vague = |text: &str| is_vague.iter().any(|part| text.to_lowercase().contains(part));
        match self.class {
            Class::Object => format!("`key = {:?}` if it is part of the key", [&[path.to_owned()][..], key].concat()),
            Class::Condition | Class::Version if are_flags => {
                format!("{} if true means that the key must be absent", role("if-absent"))
            }
            Class::Success if are_flags => format!("{} if it says whether a change took effect", role("applied")),
            Class::Failure if are_flags && is_vague(path) => {
                format!("{} if true means that the outcome is unknown", role("unknown"))
            }
            Class::Failure if are_flags => format!("{} if true means that a change had no effect", role("refused")),
            _ if are_flags => format!(
                "{}, \"refused\", \"unknown\" or \"found\" if true means that a change took effect, had none, may have had one, or \
                 that the key was there",
                role("applied")
            ),
            Class::Condition => format!(
                "{} if a change needs the key to have this version, or \"if-value\" if it needs this value",
                role("if-version")
            ),
            Class::Version | Class::Other if !are_outcomes => format!(
                "{} if a change needs the key to have this version, \"if-value\" if it needs this value, \"version\" if it is \
                 the version that an operation returned, or \"outcome\" if it says how it ended",
                role("if-version")
            ),
            _ => {
                let listed = |fits: &dyn Fn(&Value) -> bool| {
                    self.values.iter().filter(|it| fits(it)).filter_map(word).collect::<Vec<_>>()
                };
                let is_open = |value: &Value| {
                    matches!(value, Value::Int(408 | 500..))
                        || value.as_str().is_some_and(|text| !text.starts_with("Err") && is_vague(text))
                };
                let is_bad = |value: &Value| is_error_text(value) || is_http_error(value);
                let is_good = |value: &Value| {
                    let is_other = self.values.iter().any(is_bad) && self.class != Class::Failure;
                    !is_bad(value)
                        && (is_other || is_zero(value) || is_success_text(value) || *value == Value::Int(200))
                };
                let fail =
                    listed(&|value| !is_good(value) && !is_open(value) && !matches!(value, Value::Int(404 | 412)));
                format!(
                    "{} and `words = {{ ok = {:?}, fail = {fail:?}, info = {:?} }}` if it says how an operation ended and `fail` has \
                     those that certainly had no effect",
                    role("outcome"),
                    listed(&is_good),
                    listed(&|value| !is_good(value) && is_open(value))
                )
            }
        }
    }
}
