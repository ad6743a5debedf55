//! Decides by its name and its values whether a field that nothing reads may change a verdict.
//!
//! A name is a list of words, of which the last says most: `server_version` and `failed_attempts` describe the recording,
//! `expected_version` and `write_failed` the operation. A field whose name says nothing matters only if its values behave like a
//! condition or an outcome.

use super::events::is_observation;
use super::roles::{DELETES, is_acquire, is_put};
use crate::formats::input::lines::At;
use crate::formats::syntax::names::{plain_name, word};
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
/// Switches that put a condition on a change when they are off.
const PERMISSIONS: &str = "overwrite clobber";
/// Values that say that the key must be absent.
const CREATIONS: &str = "nx create excl exclusive absent";
const VERSIONS: &str = "version ver revision rev etag generation token fence old prev previous upsert exclusive";
/// What a delete says of its key.
const REMOVALS: &str = "deleted removed affected rows rowcount matched existed";
const SUCCESSES: &str = "ok success succeeded successful applied committed acked ack acknowledged accepted stored written \
    done swapped acquired granted affected matched modified changed updated inserted rows";
const FAILURES: &str = "err error errno exception fail failed failure rejected refused denied aborted conflict dropped \
    skipped unknown timeout timedout timed indeterminate maybe ambiguous uncertain missing";
const OUTCOMES: &str = "status code rc exit sqlstate result outcome state reason reply response found exists existed loaded present hit deleted";
const OBJECTS: &str = "db database table keyspace namespace ns bucket collection queue topic stream partition lock account \
    name path resource tenant column field slot row doc document entity customer org project";
/// How the words of errors begin.
const ERRORS: &str = "err fail conflict mismatch reject refus denied abort timeout timed deadline unknown maybe unavailable \
    exception cancel invalid dropped notfound precondition";
const MAX_FIELDS: usize = 1000;
const MAX_FUNCTIONS: usize = 64;
const MAX_VALUES: usize = 8;
const MAX_KEYS: usize = 100_000;
const MAX_RESULTS: usize = 256;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    Condition,
    Lifetime,
    /// The moment that a read asks for.
    Past,
    Version,
    /// The id of what a change builds on, or of the span around it.
    Parent,
    /// The number of a request, or a version.
    Sequence,
    /// An outcome for which `true` is success, one for which it is failure, and any other.
    Success,
    Failure,
    Outcome,
    Object,
    Other,
    Note,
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

fn is_in(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}

fn name_has(path: &str, list: &str) -> bool {
    words(path.rsplit('.').next().unwrap_or(path)).iter().any(|word| is_in(list, word))
}

/// Whether a value is a few words, such as flags, with one of these among them.
fn text_has(value: &Value, list: &str) -> bool {
    let has = |text: &str| {
        let words = words(text);
        words.len() <= 3 && words.iter().any(|word| is_in(list, word))
    };
    value.as_str().is_some_and(|text| text.len() < 40 && has(text))
        || value.as_list().is_some_and(|flags| flags.iter().any(|flag| text_has(flag, list)))
}

/// Whether a flag or a count beside a delete says by its name that the key was there.
pub(super) fn tells_presence(path: &str) -> bool {
    name_has(path, REMOVALS)
}

/// Whether a field with the role `if-absent` demands that; `None` if it may demand something else.
pub(super) fn demands_absence(path: &str, value: &Value) -> Option<bool> {
    let is_on = match value {
        Value::Bool(is_on) => *is_on,
        Value::Int(number) => *number != 0,
        _ if text_has(value, "true yes on") => true,
        _ if text_has(value, "false no off") => false,
        _ if value.as_str() == Some("*") || text_has(value, CREATIONS) || text_has(value, "insert add") => {
            return Some(true);
        }
        _ if value.as_str() == Some("") || value.as_list().is_some_and(<[Value]>::is_empty) => return Some(false),
        _ => return text_has(value, "upsert overwrite set put default none").then_some(false),
    };
    Some(is_on != is_permission(path))
}

fn is_permission(path: &str) -> bool {
    name_has(path, PERMISSIONS) && !name_has(path, "no not never forbid prevent")
}

fn class(path: &str, value: &Value) -> Class {
    let words = words(path.rsplit('.').next().unwrap_or(path));
    let has = |list: &str| words.iter().any(|word| is_in(list, word));
    let ends = |list: &str| words.last().is_some_and(|word| is_in(list, word));
    let is_past = has("asof")
        || has("as") && has("of")
        || has("read snapshot") && ends("ts timestamp")
        || words.first().is_some_and(|first| first == "at") && ends(VERSIONS);
    match () {
        () if words.is_empty() && !path.contains('.') => Class::Harmless,
        () if has(LIFETIMES) => Class::Lifetime,
        () if has("read") && ends("only") => Class::Harmless,
        () if has(CONDITIONS)
            && (is_in("if expected", &words[0]) || !ends(HARMLESS) || ends("index id seq num hash")) =>
        {
            Class::Condition
        }
        () if has(PERMISSIONS) => Class::Condition,
        () if is_past && value.as_bool().is_none() => Class::Past,
        () if has("prev previous") && ends("index hash") => Class::Version,
        () if has("parent base prev previous") && ends("id uuid hash") && !has("span trace") => Class::Parent,
        () if has("seq seqno sequence") && ends("seq seqno sequence no num number") => Class::Sequence,
        () if words.len() == 1 && ends(OBJECTS) => Class::Object,
        () if words.len() == 2 && ends("id uuid") && is_in(OBJECTS, &words[0]) => Class::Object,
        () if has("err error exception failure") && ends("msg message description") => Class::Failure,
        () if ends("note notes comment comments remark remarks annotation msg message") => Class::Note,
        () if ends("count") && has(REMOVALS) || ends("rowcount removed") => Class::Success,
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

/// Whether a name or a value says that an operation may have happened.
fn is_vague(text: &str) -> bool {
    let parts = "unknown time indeterminate maybe ambiguous uncertain err deadline unavailable cancel";
    parts.split_whitespace().any(|part| text.to_lowercase().contains(part))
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
    /// Whether it is that of a delete and seems to say if the key was there, and whether another change has had 0 or false.
    shows_presence: bool,
    refuses_others: bool,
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
            let is_failure = suspect.is_failure(path, value, is_read);
            let is_mode = suspect.class == Class::Other
                && (text_has(value, CREATIONS) || text_has(value, "xx"))
                && is_put(&plain_name(group.0));
            suspect.has_mode |= is_mode;
            if is_failure && !is_read && is_zero(value) {
                let is_delete = DELETES.contains(&&*plain_name(group.0));
                suspect.shows_presence |= is_delete && tells_presence(path);
                suspect.refuses_others |= !is_delete;
            }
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
        let is_grant = |name: &str| is_acquire(name) || is_in("renew keepalive refresh extend", name);
        names.iter().any(|name| is_acquire(name))
            && names.iter().any(|name| !is_acquire(name) && !is_in("release unlock", name))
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

    /// The first field that may change the verdict: where it shows that, and what settles it. `key` are the paths of the key.
    pub(super) fn doubt(&self, key: &[String]) -> Option<(At, String)> {
        let doubtful = self.fields.iter().filter(|(path, suspect)| self.matters(path, suspect));
        let (path, suspect) = doubtful.min_by_key(|(_, suspect)| suspect.class)?;
        let advice = match suspect.class {
            Class::Lifetime => "Only a model of your own can check times; in [history], set".to_owned(),
            Class::Past => "Only a model of your own can check reads of the past; in [history], set".to_owned(),
            _ => format!("In [history], set {}; or", suspect.advice(path, key)),
        };
        let text = format!(
            "the field `{path}` is not understood, and may change the verdict. {advice} `ignore = [\"{path}\"]` if it \
             does not matter"
        );
        Some((suspect.remarkable.unwrap_or(suspect.first), text))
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
    fn new(class: Class, first: At) -> Self {
        let (values, groups, by_key, seen, used, echoes) = Default::default();
        let (recurs, has_mode, shows_presence, refuses_others) = Default::default();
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
            recurs,
            used,
            echoes,
            is_in_reads,
            is_in_changes,
            has_failure,
            has_mode,
            shows_presence,
            refuses_others,
        }
    }

    /// Whether a value says that its operation failed, or had a condition.
    fn is_failure(&self, path: &str, value: &Value, is_read: bool) -> bool {
        // Go's structs have every field in every operation.
        let is_set = !is_zero(value) || !path.contains('.');
        match self.class {
            Class::Success => is_zero(value) && !is_read && (is_set || !path.to_lowercase().ends_with(".ok")),
            Class::Failure => {
                !is_zero(value) && word(value).is_none_or(|word| !is_in("ok none <nil> nil null", &word.to_lowercase()))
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
                let is_refusal = |text: &str| is_in("rejected refused denied aborted failed", &text.to_lowercase());
                !is_read && value.as_str().is_some_and(is_refusal)
            }
            _ => false,
        }
    }

    fn advice(&self, path: &str, key: &[String]) -> String {
        let role = |name: &str| format!("`roles.\"{path}\" = \"{name}\"`");
        let are_flags = self.values.iter().all(|value| value.as_bool().is_some())
            || self.class == Class::Success && self.values.iter().all(|value| matches!(value, Value::Int(0..=1)));
        let are_outcomes = self.has_failure || self.values.iter().any(|it| is_http_error(it) || is_success_text(it));
        match self.class {
            Class::Object => format!("`key = {:?}` if it is part of the key", [&[path.to_owned()][..], key].concat()),
            _ if self.shows_presence && !self.refuses_others => {
                format!("{} if it says whether the key of a delete was there", role("found"))
            }
            Class::Condition if is_permission(path) => {
                format!("{} if false means that the key must be absent", role("if-absent"))
            }
            Class::Other if self.has_mode => format!("{} if it says that the key must be absent", role("if-absent")),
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
            Class::Condition | Class::Parent | Class::Sequence => format!(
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

/// Whether a field is part of what was asked for, so that it matters also if no response came.
pub(super) fn is_of_call((path, value): &(String, &Value)) -> bool {
    matches!(class(path, value), Class::Condition | Class::Lifetime | Class::Object)
}
