//! The words for how an operation ended.

use super::Words;
use crate::history::Value;

/// An event is a call.
pub const INVOKE: Words = &["invoke", "invoked", "invocation", "call", "start", "started", "begin", "request"];
/// An event is a return, whose outcome is in another field.
pub const RETURN: Words =
    &["return", "returned", "ret", "finish", "finished", "end", "response", "complete", "completion"];
/// It succeeded.
pub const OK: Words = &["ok", "success", "succeeded", "successful", "committed", "true"];
/// It had no effect. Only the first word is certain to exclude a timeout.
pub const FAIL: Words = &["fail", "failed", "failure", "aborted", "rejected"];
/// It may have happened.
pub const INFO: Words = &[
    "info",
    "unknown",
    "timeout",
    "timedout",
    "indeterminate",
    "errmaybe",
    "pending",
    "crashed",
    "cancelled",
    "canceled",
];
/// It did not succeed, which does not say whether it happened.
pub const NOT_OK: Words = &["error", "err", "false"];
/// Its condition did not hold.
pub const MISMATCH: Words = &["errversion", "versionmismatch", "preconditionfailed", "badversion"];
/// Its key was absent.
pub const NO_KEY: Words = &["errnokey", "nosuchkey"];
/// A delete has found its key.
pub const DELETED: Words = &["deleted", "removed"];
/// In the field for errors, as it is written: there was none.
pub const NO_ERROR: Words = &["<nil>", "nil", "null", "none", "-", "na", "n/a", "ok", "success"];
const ERROR_PARTS: &str = "err fail conflict mismatch reject refus denied timeout timed unknown maybe abort exists";

/// Whether an error says that no response came in time, so that the operation may have happened.
pub fn is_timeout(message: &str) -> bool {
    let letters = message.to_lowercase().replace([' ', '_', '-'], "");
    ["timeout", "timedout", "deadline"].iter().any(|word| letters.contains(word))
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
    match output {
        Value::Bool(is_done) => !is_done,
        Value::Int(code) => *code < 0 || is_http_status(output) && *code >= 400,
        // A long run of letters and digits is a tag, which may have any letters.
        Value::Str(text) => text.split(|letter: char| !letter.is_alphanumeric()).any(|part| {
            let is_tag = part.len() > 12 && part.contains(|letter: char| letter.is_ascii_digit());
            let part = part.to_lowercase();
            let is_denial = part.contains("not") && !["note", "noth", "noti"].iter().any(|other| part.contains(other));
            !is_tag && (is_denial || ERROR_PARTS.split(' ').any(|word| part.contains(word)))
        }),
        Value::Map(pairs) => pairs.iter().any(|(_, part)| looks_like_error(part)),
        _ => false,
    }
}

/// Whether a result is one of the status codes that stores commonly return.
pub fn is_http_status(output: &Value) -> bool {
    matches!(output, Value::Int(200..=202 | 204 | 304 | 400 | 403 | 404 | 408 | 409 | 412 | 429 | 500 | 502..=504))
}
