//! Which spans failed, and which succeeded.

use super::protocols::{CodeClass, Protocol, ResponseCodes, grpc_code};
use crate::store::{Any, LogKeys, SpanKind, SpanStore, StatusCode, StoredSpan, Sym};
use fixedbitset::FixedBitSet;
use std::borrow::Cow;

/// The fields of which one says that the span failed, and another that it did not.
pub const CONTRADICTION_KEY: &str = "causet.outcome.contradiction";

/// Why nothing shows that the span succeeded.
pub const UNDECIDED_KEY: &str = "causet.outcome.undecided";

/// The fields of its record that nothing has read, separated by `, `.
pub const UNREAD_KEY: &str = "causet.unread";
/// The attribute in which the reader of a table says that it has kept the values of the unread fields. It is true if the unit of
/// the span's duration is stated, so that none of them can be that unit.
pub const STATED_UNIT_KEY: &str = "causet.unit_is_stated";

/// The attributes and events that tell failures, as symbols of a store.
pub struct Failures {
    codes: ResponseCodes,
    /// What the readers of tables write.
    undecided: Option<Sym>,
    contradiction: Option<Sym>,
    unread: Option<Sym>,
    /// OpenTracing's `error`.
    flag: Option<Sym>,
    error_type: Option<Sym>,
    /// Where Node's gRPC instrumentation has the message of a status.
    grpc_message: Option<Sym>,
    exception: Option<Sym>,
    escaped: Option<Sym>,
    echo: Option<Sym>,
    /// The type and the message of an exception.
    descriptions: Vec<Sym>,
    logs: LogKeys,
}

/// The outcome of a span. An undecided one has the key of the attribute that is in the way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SpanOutcome {
    Succeeded,
    Failed,
    Undecided(Sym),
    Contradictory(Sym),
}

/// How a span with an error ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    Error,
    /// Its caller no longer wanted the result.
    Cancelled,
    /// A deadline passed, which its callers may share.
    Deadline,
    TimedOut,
    /// It does not say why, but its callee was still working.
    GaveUp,
}

/// What errors say in these cases, in lower case. Timeouts come first: PostgreSQL is "canceling statement due to statement timeout".
const ENDINGS: [(Ending, &[&str]); 3] = [
    (Ending::Deadline, &["deadline"]),
    (Ending::TimedOut, &["timeout", "timed out", "timedout", "time-out"]),
    (
        Ending::Cancelled,
        &[
            "canceled",
            "cancelled",
            "cancellation",
            "canceling statement",
            "aborterror",
            "was aborted",
            "request aborted",
            "interruptedexception",
        ],
    ),
];

impl Failures {
    /// Those that occur in a store.
    pub fn new(store: &SpanStore) -> Self {
        let find = |names: &[&str]| names.iter().filter_map(|name| store.key(name)).collect();
        Self {
            codes: ResponseCodes::new(store),
            undecided: store.key(UNDECIDED_KEY),
            contradiction: store.key(CONTRADICTION_KEY),
            unread: store.key(UNREAD_KEY),
            flag: store.key("error"),
            error_type: store.key("error.type"),
            grpc_message: store.key("grpc.error_message"),
            exception: store.event_name("exception"),
            escaped: store.key("exception.escaped"),
            echo: store.key("asgi.event.type"),
            descriptions: find(&["exception.type", "exception.message"]),
            logs: LogKeys::new(store),
        }
    }

    /// The attributes that only describe the outcome, such as the codes of HTTP and gRPC.
    pub fn codes(&self) -> impl Iterator<Item = Sym> {
        self.codes
            .keys
            .iter()
            .map(|(key, _)| *key)
            .chain([self.undecided, self.contradiction, self.unread].into_iter().flatten())
    }

    /// The response code of a span in words, unless it means success.
    pub fn error_code(&self, span: StoredSpan<'_>) -> Option<String> {
        self.codes.describe_error(span)
    }

    /// By the status. Where none was set: by the codes that semantic conventions call errors of a server, a rate limit
    /// (HTTP 429, gRPC's `RESOURCE_EXHAUSTED`), `error=true`, an `error.type`, or an exception that was not handled.
    /// A span whose outcome is undecided has not failed.
    pub fn has_failed(&self, _: &SpanStore, span: StoredSpan<'_>) -> bool {
        self.outcome(span) == SpanOutcome::Failed
    }

    pub(super) fn outcome(&self, span: StoredSpan<'_>) -> SpanOutcome {
        let has = |key: &Sym| span.attribute(*key).is_some();
        let stated = match span.status() {
            _ if self.is_echo(span) => SpanOutcome::Succeeded,
            StatusCode::Error => SpanOutcome::Failed,
            _ if let Some(key) = self.contradiction.filter(has) => SpanOutcome::Contradictory(key),
            _ => self.by_attributes(span),
        };
        match (stated, span.store().contradiction_fails) {
            (SpanOutcome::Contradictory(_), Some(true)) => SpanOutcome::Failed,
            (SpanOutcome::Contradictory(_), Some(false)) | (SpanOutcome::Succeeded, _) => {
                self.undecided.filter(has).map_or(SpanOutcome::Succeeded, SpanOutcome::Undecided)
            }
            _ => stated,
        }
    }

    /// Whether the code of a span says that it ran out of time: HTTP 504, or gRPC's `DEADLINE_EXCEEDED`.
    pub fn is_deadline(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 504, 4)
    }

    /// Whether it says that the caller left: nginx's 499, or gRPC's `CANCELLED`.
    pub(super) fn has_cancel_code(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 499, 1)
    }

    pub fn has_http_code(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| code >= 100)
    }

    pub fn is_http_not_found(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| code == 404)
    }

    /// HTTP 404, or gRPC's `NOT_FOUND`.
    pub fn is_not_found(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 404, 5)
    }

    /// HTTP 400, or gRPC's `INVALID_ARGUMENT`: the request is wrong whatever the state of the server is.
    pub fn is_invalid_request(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 400, 3)
    }

    /// Whether the response has an HTTP status of 4xx, which is no failure of a server.
    pub fn is_client_error(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| (400..500).contains(&code))
    }

    /// Whether an error shows that the server works: it has refused a request that was wrong, or that conflicted with another.
    pub fn is_refusal(&self, span: StoredSpan<'_>) -> bool {
        // The classes of SQLSTATE for bad data, constraints, rollbacks and syntax.
        let is_of_statement = |code: Any| {
            let state = if let Any::Str(code) = code { span.store().text(code) } else { "" };
            state.len() == 5 && ["22", "23", "40", "42"].iter().any(|class| state.starts_with(class))
        };
        self.is_rejection(span)
            || self.http_codes(span).any(|code| code == 409)
            || self.grpc_codes(span).any(|code| code > 1 && !super::is_grpc_server_error(code))
            || self.codes.of(span, Protocol::Database).any(is_of_statement)
    }

    /// Whether the error is a proper response to a wrong request, which no retry would change.
    pub fn is_rejection(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| (400..500).contains(&code) && ![408, 409, 423, 425, 429, 499].contains(&code))
            || self.is_not_found(span)
            || ["not found", "redis: nil", "cache miss"].iter().any(|text| self.reason(span).contains(text))
    }

    /// By its codes, or else by its message.
    pub(super) fn ending(&self, span: StoredSpan<'_>) -> Ending {
        if self.is_deadline(span) {
            return Ending::Deadline;
        }
        if self.has_cancel_code(span) {
            return Ending::Cancelled;
        }
        let text = format!("{} {}", self.reason(span), self.error_type(span)).to_ascii_lowercase();
        let said = ENDINGS.iter().find(|(_, words)| words.iter().any(|word| text.contains(word)));
        said.map_or(Ending::Error, |(ending, _)| *ending)
    }

    /// The HTTP status of a span, under each name that it has.
    pub fn http_codes(&self, span: StoredSpan<'_>) -> impl Iterator<Item = i64> {
        self.codes.of(span, Protocol::Http).filter_map(move |code| span.store().integer(code))
    }

    pub(super) fn grpc_codes(&self, span: StoredSpan<'_>) -> impl Iterator<Item = i64> {
        self.codes.of(span, Protocol::Rpc).filter_map(move |code| grpc_code(span.store(), code))
    }

    fn has_code(&self, span: StoredSpan<'_>, http: i64, grpc: i64) -> bool {
        self.http_codes(span).any(|code| code == http) || self.grpc_codes(span).any(|code| code == grpc)
    }

    /// Empty if the span has none.
    fn error_type<'a>(&self, span: StoredSpan<'a>) -> &'a str {
        match self.error_type.and_then(|key| span.attribute(key)) {
            Some(Any::Str(name)) => span.store().text(name),
            _ => "",
        }
    }

    /// Why a span failed: the message of its status, and unless that says the same, its last exception or else the error
    /// that it logged; without any of these, its `error.type`. May be empty.
    pub fn reason<'a>(&self, span: StoredSpan<'a>) -> Cow<'a, str> {
        let store = span.store();
        let status = match (span.status_message(), self.grpc_message.and_then(|key| span.attribute(key))) {
            (Sym::EMPTY, Some(Any::Str(message))) | (message, _) => store.text(message),
        };
        let event = span.events().filter(|event| Some(event.name) == self.exception).last();
        let text = |key: &Sym| match store.attributes().find(event?.attributes, *key) {
            Some(Any::Str(text)) if text != Sym::EMPTY => Some(store.text(text)),
            _ => None,
        };
        let mut parts: Vec<&str> = self.descriptions.iter().filter_map(text).collect();
        if parts.is_empty() {
            parts.extend(self.logs.error(span));
        }
        if parts.is_empty() && status.is_empty() {
            parts.extend(Some(self.error_type(span)).filter(|name| name.parse::<u16>().is_err()));
        }
        match parts.join(": ") {
            _ if parts.last().is_none_or(|message| status.contains(message)) => status.into(),
            exception if exception.contains(status) => exception.into(),
            exception => format!("{status} ({exception})").into(),
        }
    }

    /// Whether a span only records that its parent read the request or sent the response, as in Python's ASGI servers. It
    /// repeats the outcome of its parent, so that it is no failure of its own.
    pub fn is_echo(&self, span: StoredSpan<'_>) -> bool {
        self.echo.is_some_and(|key| span.kind() == SpanKind::Internal && span.attribute(key).is_some())
    }

    /// The outcome of a span whose status is not an error.
    fn by_attributes(&self, span: StoredSpan<'_>) -> SpanOutcome {
        let (store, code, is_ok) = (span.store(), self.codes.worst(span), span.status() == StatusCode::Ok);
        let by_code = code.filter(|(class, _)| *class == CodeClass::Error).map(|(_, key)| key);
        let by_flag = || self.flag.filter(|key| span.attribute(*key).and_then(|flag| truth(store, flag)) == Some(true));
        // Some servers give the 4xx of a wrong request as the type, although the conventions say that they have not failed.
        let is_wrong_request = |name: &str| {
            span.kind() == SpanKind::Server && name.parse::<u16>().is_ok_and(|code| code < 500 && code != 429)
        };
        let by_type = || {
            self.error_type.filter(|_| !self.error_type(span).is_empty() && !is_wrong_request(self.error_type(span)))
        };
        // Unless the event says otherwise, an exception was handled if a response or the status `ok` followed.
        let by_exception = || {
            let escaped = |attributes| truth(store, store.attributes().find(attributes, self.escaped?)?);
            let mut exceptions =
                self.exception.iter().flat_map(|name| span.events().filter(|event| event.name == *name));
            let has_escaped = exceptions.any(|event| escaped(event.attributes).unwrap_or(code.is_none() && !is_ok));
            self.escaped.or(self.exception).filter(|_| has_escaped)
        };
        match (by_code.or_else(by_flag).or_else(by_type).or_else(by_exception), code) {
            (Some(key), _) if is_ok => SpanOutcome::Contradictory(key),
            (Some(_), _) => SpanOutcome::Failed,
            // The conventions require the status `error`, unless the program has decided that it is none.
            (None, Some((CodeClass::CallerError, key))) if !is_ok => SpanOutcome::Contradictory(key),
            (None, Some((CodeClass::Unknown, key))) if !is_ok => SpanOutcome::Undecided(key),
            (None, _) => SpanOutcome::Succeeded,
        }
    }
}

impl StoredSpan<'_> {
    /// [`Failures::has_failed`], which is computed once for all spans of the store.
    #[inline]
    pub fn has_failed(self) -> bool {
        self.store().failed_spans().contains(self.index())
    }
}

impl SpanStore {
    /// The positions of the spans that failed.
    #[inline]
    pub fn failed_spans(&self) -> &FixedBitSet {
        self.failed.get_or_init(|| {
            let failures = Failures::new(self);
            self.classes().select(self, |span| failures.has_failed(self, span)).map(StoredSpan::index).collect()
        })
    }
}

/// A boolean, also as text: Python's SDK writes `False`.
fn truth(store: &SpanStore, value: Any) -> Option<bool> {
    match value {
        Any::Bool(value) => Some(value),
        Any::Str(text) => store.text(text).to_ascii_lowercase().parse().ok(),
        _ => None,
    }
}
