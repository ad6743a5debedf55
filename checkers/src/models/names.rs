//! The names that recorders give to the parts of a structured input or result.

use crate::history::Value;

pub(super) const VALUE: &[&str] =
    &["value", "val", "data", "body", "content", "actual", "previous", "prev", "old", "previousvalue", "oldvalue"];
/// Whether the key was there.
pub(super) const FOUND: &[&str] = &["found", "loaded", "exists", "existed", "present"];
/// Whether a change took effect.
pub(super) const APPLIED: &[&str] =
    &["ok", "applied", "success", "succeeded", "swapped", "stored", "inserted", "deleted", "acquired", "accepted"];

/// Whether a name is one of these, in any letter case and with any separators.
pub(super) fn is_among(name: &str, known: &[&str]) -> bool {
    let letters = || name.bytes().filter(u8::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase());
    known.iter().any(|known| known.bytes().eq(letters()))
}

/// The field of a map that has one of these names.
pub(super) fn named<'v>(map: &'v Value, known: &[&str]) -> Option<&'v Value> {
    let Value::Map(pairs) = map else { return None };
    pairs.iter().find(|(name, _)| name.as_str().is_some_and(|name| is_among(name, known))).map(|(_, value)| value)
}

/// The fields of a map, one for each list of names. `None` if it has any other field, which would be ignored.
pub(super) fn parts<'v, const N: usize>(map: &'v Value, known: [&[&str]; N]) -> Option<[Option<&'v Value>; N]> {
    let Value::Map(pairs) = map else { return None };
    let mut found = [None; N];
    for (name, value) in pairs.iter() {
        let at = known.iter().position(|names| name.as_str().is_some_and(|name| is_among(name, names)))?;
        if found[at].replace(value).is_some() {
            return None;
        }
    }
    Some(found)
}

/// Whether a result only says that the operation succeeded.
pub(crate) fn is_acknowledgment(output: &Value) -> bool {
    match output {
        Value::Nil | Value::Bool(true) => true,
        Value::Str(text) => text.trim_start_matches(':').eq_ignore_ascii_case("ok"),
        _ => false,
    }
}

/// Whether a result, or a part of it, reads like an error.
pub(crate) fn looks_like_error(output: &Value) -> bool {
    const WORDS: [&str; 13] = [
        "err", "fail", "conflict", "mismatch", "reject", "refus", "denied", "timeout", "timed", "unknown", "maybe",
        "abort", "exists",
    ];
    match output {
        Value::Bool(is_done) => !is_done,
        Value::Int(code) => *code < 0 || is_http_status(output) && *code >= 400,
        // A long run of letters and digits is a tag, which may have any letters.
        Value::Str(text) => text.split(|letter: char| !letter.is_alphanumeric()).any(|part| {
            let is_tag = part.len() > 12 && part.contains(|letter: char| letter.is_ascii_digit());
            let part = part.to_lowercase();
            let is_denial = part.contains("not") && !["note", "noth", "noti"].iter().any(|other| part.contains(other));
            !is_tag && (is_denial || WORDS.iter().any(|word| part.contains(word)))
        }),
        Value::Map(pairs) => pairs.iter().any(|(_, part)| looks_like_error(part)),
        _ => false,
    }
}

/// Whether a result is one of the status codes that stores commonly return.
pub(crate) fn is_http_status(output: &Value) -> bool {
    matches!(output, Value::Int(200..=202 | 204 | 304 | 400 | 403 | 404 | 408 | 409 | 412 | 429 | 500 | 502..=504))
}

/// Whether a value is what Go gives a field that was not set.
pub(super) fn is_zero(value: &Value) -> bool {
    matches!(value, Value::Nil | Value::Int(0)) || value.as_str() == Some("")
}
