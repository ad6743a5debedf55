//! What a field that nothing reads resembles. This is a guess: it may make a verdict unknown or propose a setting, and never
//! excuses a field.
//!
//! A name is a list of words, of which the last says most: `server_version` and `failed_attempts` describe the recording,
//! `expected_version` and `write_failed` the operation.

use super::outcomes::is_http_status;
use crate::history::Value;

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

/// What the name of a field resembles, the most alarming first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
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
    #[default]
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

/// Whether the last part of a path has one of these words, which spaces separate.
pub fn name_has(path: &str, list: &str) -> bool {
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
pub fn tells_presence(path: &str) -> bool {
    name_has(path, REMOVALS)
}

/// Whether a field with the role `if-absent` demands that; `None` if it may demand something else.
pub fn demands_absence(path: &str, value: &Value) -> Option<bool> {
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

/// Whether a flag puts a condition on a change when it is off.
pub fn is_permission(path: &str) -> bool {
    name_has(path, PERMISSIONS) && !name_has(path, "no not never forbid prevent")
}

/// The classifier of fields.
pub fn class(path: &str, value: &Value) -> Class {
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

/// Whether a text reads like an error.
pub fn is_error_text(value: &Value) -> bool {
    let is_error = |word: &String| word == "not" || ERRORS.split_whitespace().any(|start| word.starts_with(start));
    value.as_str().is_some_and(|text| text.len() < 200 && words(text).iter().any(is_error))
}

/// Whether a name or a value says that an operation may have happened.
pub fn is_vague(text: &str) -> bool {
    let parts = "unknown time indeterminate maybe ambiguous uncertain err deadline unavailable cancel";
    parts.split_whitespace().any(|part| text.to_lowercase().contains(part))
}

/// Whether a text is a word for success.
pub fn is_success_text(value: &Value) -> bool {
    value.as_str().is_some_and(|text| SUCCESSES.split_whitespace().any(|word| word.eq_ignore_ascii_case(text)))
}

/// Whether a value is a mode of a put, such as `NX`.
pub fn is_mode(value: &Value) -> bool {
    text_has(value, CREATIONS) || text_has(value, "xx")
}

/// Whether a value is a status of HTTP that stores commonly return for an error.
pub fn is_http_error(value: &Value) -> bool {
    is_http_status(value) && value.as_int() >= Some(400)
}
