//! Whether the span of a record failed, by its status and by any other field that says so.
//!
//! A lost failure makes a gate pass. So a field is either understood, or reported as a doubt, which makes the input incomplete. Its
//! span is kept in both cases.

use crate::calls::is_grpc_server_error;
use crate::formats::syntax::names::{plain_name, words_of};
use crate::formats::syntax::times::magnitude;
use causet_checkers::history::Value;
use std::collections::BTreeMap;

const HTTP: &str = "http.response.status_code";
const GRPC: &str = "rpc.grpc.status_code";
/// gRPC's names, by code.
const GRPC_CODES: [&str; 17] = [
    "ok",
    "cancelled",
    // Not `unknown`, which more often means that nobody knows.
    "codeunknown",
    "invalidargument",
    "deadlineexceeded",
    "notfound",
    "alreadyexists",
    "permissiondenied",
    "resourceexhausted",
    "failedprecondition",
    "aborted",
    "outofrange",
    "unimplemented",
    "internal",
    "unavailable",
    "dataloss",
    "unauthenticated",
];

const FAILURE_WORDS: &str = "error errors errored err fail fails failed failure failures fault faults faulted exception fatal timeout \
     erroneous ko 5xx crash crashed panic panicked";
const SUCCESS_WORDS: &str = "ok success successful succeeded passed";
/// Names of codes that are 0 after a success.
const EXIT_CODES: &str = "errno rc ret retcode returncode exit exitcode exitstatus";
/// Values of a status that say nothing against a span.
const NEUTRAL_WORDS: &str =
    "unset unspecified none null nan default info pass complete completed done finished 2xx 3xx 4xx";
/// The last words of names that describe failures in general.
const MEASURE_WORDS: &str = "rate ratio percent pct budget threshold limit id time ms us ns s seconds policy";
const STATUS_WORDS: &str = "status outcome result state level severity code";

fn is_in(words: &str, word: &str) -> bool {
    words.split(' ').any(|known| known == word)
}

/// The parts of a word such as `errorcode`: some databases keep no capitals in the names of columns.
fn parted(word: &str) -> Vec<&str> {
    let split = |part: &'static str| {
        let rest_after = word.strip_prefix(part).map(|rest| [part, rest]);
        rest_after
            .or_else(|| Some([word.strip_suffix(part)?, part]))
            .filter(|parts| parts.iter().all(|of| of.len() > 1))
    };
    let parts = ["errors", "error", "exception", "failure", "failed", "status"].into_iter().find_map(split);
    parts.filter(|_| !is_in(FAILURE_WORDS, word)).map_or(vec![word], Vec::from)
}

/// What a field is, by its name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Indicator {
    /// True if the span failed.
    Error,
    /// False if the span failed.
    Success,
    /// A word for how the span ended.
    Outcome,
    /// A code of HTTP or gRPC.
    Code,
    /// The same three, but perhaps about something else than the span.
    MaybeError,
    MaybeSuccess,
    MaybeStatus,
    /// A flag, or else a setting.
    MaybeTimeout,
}

impl Indicator {
    pub(super) fn of(name: &str) -> Option<Self> {
        let plain = plain_name(name);
        let stem = ["has", "is", "was", "span"].iter().find_map(|word| plain.strip_prefix(word)).unwrap_or(&plain);
        let stem = stem.strip_suffix("flag").unwrap_or(stem);
        let codes = "httpstatus httpstatuscode httpcode httpresponsestatuscode httpresponsecode responsestatus \
                     responsestatuscode responsecode resultcode grpcstatus grpcstatuscode grpccode rpcgrpcstatuscode";
        let words = words_of(name);
        let words: Vec<&str> = words.iter().flat_map(|word| parted(word)).collect();
        let has = |known: &str| words.iter().any(|word| is_in(known, word) && *word != "timeout");
        let last = words.last()?;
        Some(match stem {
            "error" | "errored" | "err" | "fail" | "failed" | "failure" | "fault" => Self::Error,
            _ if is_in(SUCCESS_WORDS, stem) => Self::Success,
            "outcome" | "eventoutcome" => Self::Outcome,
            _ if is_in(codes, stem) => Self::Code,
            _ if is_in(MEASURE_WORDS, last) => return None,
            _ if has(FAILURE_WORDS) || is_in(EXIT_CODES, &plain) => Self::MaybeError,
            _ if plain == "istimeout" || is_in("timedout unhealthy", stem) => Self::MaybeError,
            "timeout" => Self::MaybeTimeout,
            _ if has(SUCCESS_WORDS) || stem == "healthy" => Self::MaybeSuccess,
            _ if is_in(STATUS_WORDS, last) => Self::MaybeStatus,
            _ => return None,
        })
    }
}

/// What a value says of its span.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Said {
    Nothing,
    Ok,
    Failed,
    Http(i64),
    Grpc(i64),
    Unclear,
}

/// A whole number, also as `14.0` or in `503 Service Unavailable`.
fn code(value: &Value) -> Option<i64> {
    let leading = || value.as_str()?.split_once(' ')?.0.parse().ok();
    magnitude(value).filter(|number| number.fract() == 0.0).map(|number| number as i64).or_else(leading)
}

fn said(value: &Value) -> Said {
    let words = match (code(value), value) {
        (Some(0), _) | (_, Value::Nil) => return Said::Nothing,
        (Some(code @ 1..=16), _) => return Said::Grpc(code),
        (Some(code @ 100..600), _) => return Said::Http(code),
        // What pandas has for an empty cell.
        (None, Value::Float(number)) if number.get().is_nan() => return Said::Nothing,
        (None, Value::Str(text)) => words_of(text),
        _ => return Said::Unclear,
    };
    // As in `STATUS_CODE_ERROR` and `StatusCode.OK`.
    let own: Vec<&str> =
        words.iter().map(|word| &**word).skip_while(|word| is_in("span status code grpc", word)).collect();
    let whole = own.concat().replace("canceled", "cancelled");
    match GRPC_CODES.iter().position(|name| *name == whole) {
        Some(0) => Said::Ok,
        Some(code) => Said::Grpc(code as i64),
        None if whole.is_empty() || is_in(NEUTRAL_WORDS, &whole) || is_in(SUCCESS_WORDS, &whole) => Said::Nothing,
        None if own.iter().any(|word| is_in("no not non without", word)) => Said::Unclear,
        None if whole == "timedout" || own.iter().any(|word| is_in(FAILURE_WORDS, word)) => Said::Failed,
        None => Said::Unclear,
    }
}

/// Whether a value is a failure if its field is a status. A small number may be any result, unlike the name of gRPC's code.
fn may_be_failure(value: &Value) -> bool {
    match said(value) {
        Said::Failed | Said::Http(500..) => true,
        Said::Grpc(grpc) => code(value).is_none() && is_grpc_server_error(grpc),
        _ => value.as_str().is_some_and(|text| text.eq_ignore_ascii_case("critical")),
    }
}

/// Whether a value is nothing but a word for a failure, so that it is suspect under any name.
fn is_failure_word(value: &Value) -> bool {
    let is_it = |text: &str| text.len() < 10 && FAILURE_WORDS.split(' ').any(|word| word.eq_ignore_ascii_case(text));
    value.as_str().is_some_and(is_it)
}

/// Whether an attribute takes the place of the status in a record that has none, and says that the span failed.
pub(super) fn is_failed_status(key: &str, value: &Value) -> bool {
    match key {
        "success" | "succeeded" => *value == Value::Bool(false) || value.as_str() == Some("false"),
        "status" | "outcome" => is_failure_word(value),
        _ => false,
    }
}

/// Whether a field may say that its span failed.
pub(super) fn may_tell_failure(name: &str, value: &Value) -> bool {
    !is_missing(value) && Indicator::of(name).is_some() && said(value) != Said::Ok
}

/// Whether a status is one that is understood without a mapping.
pub(super) fn is_clear(status: &Value) -> bool {
    said(status) != Said::Unclear
}

/// A flag in any spelling; `None` for other text, such as a message.
pub(super) fn truth(value: &Value) -> Option<bool> {
    match value {
        Value::Nil => Some(false),
        Value::Bool(flag) => Some(*flag),
        Value::Float(number) if number.get().is_nan() => Some(false),
        _ if let Some(number) = magnitude(value) => Some(number != 0.0),
        Value::List(items) => items.is_empty().then_some(false),
        Value::Map(pairs) => pairs.is_empty().then_some(false),
        _ => match &*plain_name(value.as_str()?) {
            "true" | "t" | "yes" | "y" => Some(true),
            "" | "false" | "f" | "no" | "n" | "none" | "null" | "nil" | "nan" | "na" => Some(false),
            _ => None,
        },
    }
}

/// Whether a cell says that it has no value.
pub(super) fn is_missing(value: &Value) -> bool {
    match value {
        Value::Float(number) => number.get().is_nan(),
        Value::Str(text) if text.len() < 5 => matches!(&*plain_name(text), "" | "none" | "null" | "nil" | "nan" | "na"),
        _ => value.is_nil(),
    }
}

/// Whether the value of a field for errors says that there was one.
pub(super) fn is_raised(value: &Value) -> bool {
    truth(value).unwrap_or_else(|| value.as_str().is_none_or(|text| !is_in("ok success noerror", &plain_name(text))))
}

/// How a span ended.
#[derive(Default)]
pub(super) struct Ending {
    pub(super) is_ok: bool,
    pub(super) has_failed: bool,
    pub(super) message: Option<Value>,
    /// Codes, and a status that is not understood.
    attributes: Vec<(String, Value)>,
    /// Fields that may say that it failed, with the key of `[spans]` that would settle it.
    doubts: Vec<(String, Value, &'static str)>,
}

impl Ending {
    fn set(&mut self, said: Said, is_server: bool) {
        match said {
            Said::Ok => self.is_ok = true,
            Said::Failed => self.has_failed = true,
            Said::Http(code) => self.attributes.push((HTTP.to_owned(), code.into())),
            Said::Grpc(code) => {
                self.has_failed |= !is_server || is_grpc_server_error(code);
                self.attributes.push((GRPC.to_owned(), code.into()));
            }
            Said::Nothing | Said::Unclear => {}
        }
    }

    /// Adds its attributes to those of the span. Of two HTTP codes, the first stays, but either can make the span fail.
    pub(super) fn move_attributes(&mut self, pairs: &mut Vec<(String, Value)>) {
        for (key, value) in std::mem::take(&mut self.attributes) {
            let is_same = |known: &str| known == key || known == "http.status_code" && key.starts_with("http.");
            match pairs.iter_mut().find(|(known, _)| is_same(known)) {
                None => pairs.push((key, value)),
                Some((_, known)) if is_missing(known) => *known = value,
                Some((_, known)) => {
                    self.has_failed |= key == HTTP && code(known) != code(&value) && code(&value) >= Some(500);
                }
            }
        }
    }
}

/// Reads the fields about failures in the records of one input.
#[derive(Default)]
pub(super) struct FailureFields {
    /// By name, because the rows of a table have the same.
    indicators: BTreeMap<String, Option<Indicator>>,
    /// The fields that were reported.
    doubted: Vec<String>,
    /// A status that was 1, which is OTLP's OK but gRPC's CANCELLED, and one that was a number which only gRPC has.
    with_one: Option<String>,
    with_grpc: Option<String>,
    /// Whether a field that is just called `status` was 0, 1 and 2. Without a 2, it may be a flag.
    bare_codes: [bool; 3],
}

impl FailureFields {
    /// How a span ended, by the fields that are a status and by the others.
    pub(super) fn read(&mut self, statuses: &[(&str, &Value)], others: &[(String, &Value)], is_server: bool) -> Ending {
        let mut ending = Ending::default();
        for (name, value) in statuses {
            if let Some(code @ 0..=2) = code(value).filter(|_| name.eq_ignore_ascii_case("status")) {
                self.bare_codes[code as usize] = true;
            }
            let said = match (code(value), said(value)) {
                (Some(1), _) => {
                    self.with_one.get_or_insert_with(|| (*name).to_owned());
                    Said::Ok
                }
                (Some(2), _) => Said::Failed,
                (Some(3..=16), said) => {
                    self.with_grpc.get_or_insert_with(|| (*name).to_owned());
                    said
                }
                (_, said) => said,
            };
            if said == Said::Unclear {
                ending.attributes.push(((*name).to_owned(), (*value).clone()));
                ending.doubts.push(((*name).to_owned(), (*value).clone(), "list the value in `failed` or `ok`"));
            }
            ending.set(said, is_server);
        }
        for (name, value) in others.iter().filter(|(_, value)| !is_missing(value)) {
            if !self.indicators.contains_key(name) && self.indicators.len() < 10_000 {
                self.indicators.insert(name.clone(), Indicator::of(name));
            }
            let indicator = self.indicators.get(name).copied().unwrap_or_else(|| Indicator::of(name));
            let advice = match indicator {
                Some(Indicator::Error) if is_raised(value) => {
                    ending.has_failed = true;
                    ending.message = truth(value).is_none().then(|| (*value).clone());
                    continue;
                }
                Some(Indicator::Success) if let Some(has_succeeded) = truth(value) => {
                    ending.has_failed |= !has_succeeded;
                    continue;
                }
                // In OTLP, a status of OK overrules a code. In a table, it may only mean that there was a response.
                Some(Indicator::Code) if ending.is_ok && matches!(said(value), Said::Http(500..)) => {
                    "name the field as `status`"
                }
                // Clients write 0 if no response came. Beside a status, it rather stands for a span that is not of HTTP.
                Some(Indicator::Code)
                    if statuses.is_empty() && code(value) == Some(0) && plain_name(name).contains("http") =>
                {
                    "name the field as `status` with `failed = [\"0\"]`"
                }
                Some(Indicator::Outcome | Indicator::Code | Indicator::Success) if is_clear(value) => {
                    ending.set(Some(said(value)).filter(|said| *said != Said::Ok).unwrap_or(Said::Nothing), is_server);
                    continue;
                }
                Some(Indicator::Outcome | Indicator::Code | Indicator::Success) => "name the field as `status`",
                Some(Indicator::MaybeError) if is_raised(value) => "name the field as `error`",
                Some(Indicator::MaybeSuccess) if truth(value) == Some(false) => "name the field as `success`",
                Some(Indicator::MaybeTimeout) if code(value).is_none() && truth(value) == Some(true) => {
                    "name the field as `error`"
                }
                Some(Indicator::MaybeStatus) if may_be_failure(value) => "name the field as `status`",
                None if is_failure_word(value) => "name the field as `status`",
                _ => continue,
            };
            ending.doubts.push((name.clone(), (*value).clone(), advice));
        }
        ending
    }

    /// The doubts about a span that has not failed, once for each field. A code among its attributes explains the other fields.
    pub(super) fn doubts(&mut self, ending: &Ending, attributes: &[(String, Value)]) -> Vec<String> {
        let is_explained = |(key, value): &(String, Value)| match &**key {
            HTTP | "http.status_code" => code(value) >= Some(400),
            _ => key == GRPC && code(value) > Some(0),
        };
        if ending.has_failed || ending.doubts.is_empty() || !ending.is_ok && attributes.iter().any(is_explained) {
            return Vec::new();
        }
        let new: Vec<_> = ending.doubts.iter().filter(|(name, ..)| !self.doubted.contains(name)).collect();
        self.doubted.extend(new.iter().map(|(name, ..)| name.clone()));
        let tell = |(name, value, advice): &(String, Value, &str)| {
            let value: String = value.to_string().chars().take(60).collect();
            format!(
                "`{name}` is {value}, which may be a failure that is not counted; in [spans] of causet.toml, {advice}, or list \
                 the field in `ignore`"
            )
        };
        new.into_iter().map(tell).collect()
    }

    /// The doubt that only all records together raise.
    pub(super) fn last_doubt(&self) -> Option<String> {
        if self.bare_codes == [true, true, false] && self.with_grpc.is_none() {
            let advice = "in [spans] of causet.toml, list in `ok` the values that are no failure";
            return Some(format!("`status` is 0 or 1, and either may be a failure that is not counted; {advice}"));
        }
        let name = self.with_one.as_ref().filter(|_| self.with_one == self.with_grpc)?;
        Some(format!(
            "`{name}` has codes of gRPC, but 1 was read as OTLP's OK; in [spans] of causet.toml, set `ok = [\"0\"]`"
        ))
    }
}
