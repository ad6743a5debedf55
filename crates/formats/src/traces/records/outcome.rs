//! Whether the span of a record failed, succeeded, or is undecided.
//!
//! Success needs a field that says so. A value that is not known here leaves a span undecided, and a field that is not known is
//! unread: the verdict is unknown, or names it as a condition with `unknown-fields = "warn"`.

use super::mapping::Declared;
use super::values::{is_missing, is_raised, truth};
use crate::text::names::{plain_name, words_of};
use crate::text::times::magnitude;
use causet_checkers::beginning;
use causet_checkers::history::Value;
use causet_traces::calls::undecided::{CONTRADICTION_KEY, STATED_UNIT_KEY, UNDECIDED_KEY, UNREAD_KEY, is_outcome_key};
use causet_traces::calls::{grpc_code_named, is_grpc_server_error};

const HTTP: &str = "http.response.status_code";
const GRPC: &str = "rpc.grpc.status_code";
const FAILURE_WORDS: [&str; 7] = ["error", "fail", "failed", "failure", "fault", "exception", "fatal"];

/// A documented field about the outcome, beside the status.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Indicator {
    /// True, or a message, if the span failed.
    Error,
    /// False if the span failed.
    Success,
    /// Like a status.
    Outcome,
    /// The code for this attribute.
    Code(&'static str),
}

impl Indicator {
    pub(super) fn of(name: &str) -> Option<Self> {
        Some(match &*plain_name(name) {
            "error" | "haserror" | "iserror" | "failed" => Self::Error,
            "success" | "ok" => Self::Success,
            "outcome" | "eventoutcome" => Self::Outcome,
            "httpstatus" | "httpstatuscode" | "httpresponsestatuscode" => Self::Code(HTTP),
            "grpcstatus" | "grpcstatuscode" | "rpcgrpcstatuscode" => Self::Code(GRPC),
            _ => return None,
        })
    }
}

/// Whether a name suggests a field for errors. It is a guess, for proposals and doubts.
pub(super) fn is_error_like(name: &str) -> bool {
    words_of(name).iter().any(|word| FAILURE_WORDS.iter().any(|known| word.starts_with(known)))
}

/// Whether a key is one of the outcome by the conventions, or Causet's own.
pub(super) fn is_defined(key: &str) -> bool {
    is_outcome_key(key) || key.starts_with("causet.")
}

fn may_be_failure(name: &str, value: &Value) -> bool {
    value.as_str().is_some_and(|text| FAILURE_WORDS.iter().any(|word| word.eq_ignore_ascii_case(text)))
        || is_raised(value) && is_error_like(name)
}

fn suspicion(name: &str, value: &Value) -> String {
    let advice = "in [spans] of causet.toml, name it as `status` or `error`, or list it in `ignore`";
    format!("{}, which may be a failure; {advice}", quoted(name, value))
}

/// A whole number, also as `14.0` or in `503 Service Unavailable`.
fn code(value: &Value) -> Option<i64> {
    let leading = || value.as_str()?.split_once(' ')?.0.parse().ok();
    magnitude(value).filter(|number| number.fract() == 0.0).map(|number| number as i64).or_else(leading)
}

/// A status in lower case, without the prefix of `STATUS_CODE_ERROR` and `StatusCode.OK`.
fn status_word(value: &Value) -> Option<String> {
    let word =
        plain_name(value.as_str().filter(|text| text.chars().all(|c| c.is_alphanumeric() || "_. ".contains(c)))?);
    Some(word.trim_start_matches("span").trim_start_matches("status").trim_start_matches("code").to_owned())
}

fn quoted(name: &str, value: &Value) -> String {
    format!("`{name}` is {}", beginning(&value.to_string(), 60))
}

/// Whether a status is a success or a failure without a list of values.
pub(super) fn is_clear(status: &Value) -> bool {
    let mut said = OutcomeFields::default();
    said.status("status", status);
    said.denies_failure || said.failure.is_some()
}

/// What the fields of one record say.
#[derive(Default)]
pub(super) struct OutcomeFields {
    pub(super) is_server: bool,
    /// Whether the record is of an SDK or a vendor whose schema defines the outcome.
    pub(super) has_schema: bool,
    /// Whether a status that is a number is OTLP's.
    pub(super) has_otlp_codes: bool,
    /// Whether the record states the unit of its duration, or has an end instead.
    pub(super) states_unit: bool,
    /// Whether a field would show a failure, and does not.
    pub(super) denies_failure: bool,
    /// The fields that state a success and a failure, with their values.
    success: Option<String>,
    failure: Option<String>,
    has_ok_status: bool,
    pub(super) message: Option<Value>,
    doubt: Option<String>,
    /// Codes, and a status that is not understood.
    attributes: Vec<(String, Value)>,
    unread: Vec<String>,
}

impl OutcomeFields {
    pub(super) fn status(&mut self, name: &str, value: &Value) {
        if is_missing(value) {
            return;
        }
        // Other numbers are a vendor's own as often as not.
        let is_code = plain_name(name).ends_with("code");
        let word = status_word(value).unwrap_or_default();
        let named = grpc_code_named(&word).filter(|_| word != "unknown");
        match (code(value), &*word) {
            (Some(0), _) if self.has_otlp_codes => self.denies_failure = true,
            (Some(1), _) if self.has_otlp_codes => self.states_success(name, value, true),
            (None, "unset") => self.denies_failure = true,
            (None, "ok" | "success") => self.states_success(name, value, word == "ok"),
            (None, word) if word == "timeout" || FAILURE_WORDS.contains(&word) => {
                self.failure = Some(quoted(name, value));
            }
            // Each is a success in OTLP, but 1 is not in gRPC, and HTTP clients write 0 if no response came.
            (Some(0 | 1), _) if is_code => {}
            (Some(2), _) if is_code => self.failure = Some(quoted(name, value)),
            (Some(http @ 100..600), _) => {
                // A column whose 500 is a failure also says that its 200 is none.
                self.denies_failure |= (200..400).contains(&http);
                self.response(name, HTTP, http);
            }
            (number, _) => match number.filter(|number| is_code && (3..=16).contains(number)).or(named) {
                Some(grpc) if is_grpc_server_error(grpc) || is_code && !self.is_server => {
                    self.failure = Some(quoted(name, value));
                    self.response(name, GRPC, grpc);
                }
                _ => {
                    self.attributes.push((name.to_owned(), value.clone()));
                    self.doubt = Some(format!(
                        "{}; in [spans] of causet.toml, list it in `ok` or `failed`",
                        quoted(name, value)
                    ));
                }
            },
        }
    }

    fn states_success(&mut self, name: &str, value: &Value, is_ok_status: bool) {
        self.denies_failure = true;
        self.has_ok_status |= is_ok_status;
        self.success = Some(quoted(name, value));
    }

    fn response(&mut self, name: &str, key: &str, code: i64) {
        if key == HTTP && code >= 500 {
            self.failure = Some(quoted(name, &code.into()));
        }
        self.attributes.push((key.to_owned(), code.into()));
    }

    /// Reads a field that has no role, and that neither the record nor `[spans]` declares to be an attribute.
    pub(super) fn other(&mut self, name: &str, value: &Value) {
        match Indicator::of(name) {
            Some(Indicator::Error) if is_raised(value) => {
                self.failure = Some(quoted(name, value));
                self.message = truth(value).is_none().then(|| value.clone());
            }
            Some(Indicator::Error) => self.denies_failure = true,
            Some(_) if is_missing(value) => {}
            Some(Indicator::Success) if truth(value) == Some(true) => self.states_success(name, value, false),
            Some(Indicator::Success) if truth(value) == Some(false) => self.failure = Some(quoted(name, value)),
            Some(Indicator::Success | Indicator::Outcome) => self.status(name, value),
            Some(Indicator::Code(key)) => match code(value).or_else(|| grpc_code_named(value.as_str()?)) {
                // No response came, or the span is not of HTTP.
                Some(0) if key == HTTP => {}
                Some(code) => {
                    self.denies_failure = true;
                    self.response(name, key, code);
                }
                None => self.status(name, value),
            },
            None if is_defined(name) => {}
            None => self.unread(name, value),
        }
    }

    pub(super) fn unread(&mut self, name: &str, value: &Value) {
        self.unread.push(name.to_owned());
        if may_be_failure(name, value) {
            self.doubt.get_or_insert_with(|| suspicion(name, value));
        }
    }

    /// Why a span that has not failed is not known to have succeeded.
    fn reason(&mut self, declared: &Declared) -> Option<String> {
        let declare = "in [spans] of causet.toml, name the field as `status` and list its values in `ok`, or as `error` or `success`";
        if self.doubt.is_some() {
            self.doubt.take()
        } else if !self.denies_failure && !declared.denies_failure {
            Some(format!("no field says that it succeeded; {declare}"))
        } else {
            None
        }
    }

    /// Adds the attributes that keep the outcome to those of the span, and returns the code of its status in OTLP.
    pub(super) fn finish(&mut self, declared: &Declared, pairs: &mut Vec<(String, Value)>) -> usize {
        for (key, value) in std::mem::take(&mut self.attributes) {
            let is_same = |known: &str| known == key || known == "http.status_code" && key == HTTP;
            match pairs.iter_mut().find(|(known, _)| is_same(known)) {
                None => pairs.push((key, value)),
                Some((_, known)) if is_missing(known) => *known = value,
                Some(_) => {}
            }
        }
        if !self.unread.is_empty() {
            pairs.push((UNREAD_KEY.to_owned(), Value::str(&self.unread.join(", "))));
            pairs.push((STATED_UNIT_KEY.to_owned(), Value::Bool(self.states_unit)));
        }

        let mut add = |key: &str, text: &str| pairs.push((key.to_owned(), Value::str(text)));
        if let Some(error) = &declared.failure {
            self.message = truth(error).is_none().then(|| error.clone());
            return 2;
        }
        match (&self.failure, &self.success) {
            (Some(failure), Some(success)) => add(CONTRADICTION_KEY, &format!("{success}, but {failure}")),
            (Some(_), None) => return 2,
            (None, _) => self.reason(declared).iter().for_each(|reason| add(UNDECIDED_KEY, reason)),
        }
        usize::from(self.has_ok_status)
    }
}
