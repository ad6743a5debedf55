//! Which spans failed.

use crate::store::{Any, LogKeys, SpanKind, SpanStore, StatusCode, StoredSpan, Sym};
use fixedbitset::FixedBitSet;
use std::borrow::Cow;

/// The attributes and events that tell failures, as symbols of a store.
pub struct Failures {
    http: Vec<Sym>,
    grpc: Vec<Sym>,
    /// OpenTracing's `error`.
    flag: Option<Sym>,
    error_type: Option<Sym>,
    exception: Option<Sym>,
    escaped: Option<Sym>,
    echo: Option<Sym>,
    /// The type and the message of an exception.
    descriptions: Vec<Sym>,
    logs: LogKeys,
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

/// The gRPC codes that semantic conventions call errors of a server, and that of a rate limit, as numbers and names.
const GRPC_ERRORS: [(i64, &str); 7] = [
    (2, "UNKNOWN"),
    (4, "DEADLINE_EXCEEDED"),
    (8, "RESOURCE_EXHAUSTED"),
    (12, "UNIMPLEMENTED"),
    (13, "INTERNAL"),
    (14, "UNAVAILABLE"),
    (15, "DATA_LOSS"),
];

impl Failures {
    /// Those that occur in a store.
    pub fn new(store: &SpanStore) -> Self {
        let find = |names: &[&str]| names.iter().filter_map(|name| store.key(name)).collect();
        Self {
            http: find(&["http.response.status_code", "http.status_code"]),
            grpc: find(&["rpc.grpc.status_code", "rpc.response.status_code", "rpc.status_code"]),
            flag: store.key("error"),
            error_type: store.key("error.type"),
            exception: store.event_name("exception"),
            escaped: store.key("exception.escaped"),
            echo: store.key("asgi.event.type"),
            descriptions: find(&["exception.type", "exception.message"]),
            logs: LogKeys::new(store),
        }
    }

    /// The attributes with codes of HTTP and gRPC.
    pub fn codes(&self) -> impl Iterator<Item = Sym> {
        self.http.iter().chain(&self.grpc).copied()
    }

    /// By the status. Where none was set: by the codes that semantic conventions call errors of a server, a rate limit
    /// (HTTP 429, gRPC's `RESOURCE_EXHAUSTED`), `error=true`, an `error.type`, or an exception that was not handled.
    pub fn has_failed(&self, store: &SpanStore, span: StoredSpan<'_>) -> bool {
        let is_error = match span.status() {
            StatusCode::Error => true,
            StatusCode::Ok => false,
            StatusCode::Unset => self.shows_failure(store, span),
        };
        is_error && !self.is_echo(span)
    }

    /// Whether the code of a span says that it ran out of time: HTTP 504, or gRPC's `DEADLINE_EXCEEDED`.
    pub(crate) fn is_deadline(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 504, (4, "DEADLINE_EXCEEDED"))
    }

    /// Whether it says that the caller left: nginx's 499, or gRPC's `CANCELLED`.
    pub(super) fn has_cancel_code(&self, span: StoredSpan<'_>) -> bool {
        self.has_code(span, 499, (1, "CANCELLED"))
    }

    pub(super) fn has_http_code(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| code >= 100)
    }

    /// Whether the error is a proper response to a wrong request, which no retry would change.
    pub(crate) fn is_rejection(&self, span: StoredSpan<'_>) -> bool {
        self.http_codes(span).any(|code| (400..500).contains(&code) && ![408, 409, 423, 425, 429, 499].contains(&code))
            || self.has_code(span, 404, (5, "NOT_FOUND"))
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

    fn http_codes(&self, span: StoredSpan<'_>) -> impl Iterator<Item = i64> {
        self.http.iter().filter_map(move |key| span.store().integer(span.attribute(*key)?))
    }

    fn has_code(&self, span: StoredSpan<'_>, http: i64, (grpc, name): (i64, &str)) -> bool {
        let store = span.store();
        let is_it =
            |value| store.integer(value) == Some(grpc) || matches!(value, Any::Str(of) if store.text(of) == name);
        self.http_codes(span).any(|code| code == http)
            || self.grpc.iter().filter_map(|key| span.attribute(*key)).any(is_it)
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
    pub(crate) fn reason<'a>(&self, span: StoredSpan<'a>) -> Cow<'a, str> {
        let store = span.store();
        let status = store.text(span.status_message());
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
    pub(crate) fn is_echo(&self, span: StoredSpan<'_>) -> bool {
        self.echo.is_some_and(|key| span.kind() == SpanKind::Internal && span.attribute(key).is_some())
    }

    fn shows_failure(&self, store: &SpanStore, span: StoredSpan<'_>) -> bool {
        let http = self.http_codes(span);
        let grpc = self.grpc.iter().filter_map(|key| span.attribute(*key));
        let codes = http.map(|code| code >= 500 || code == 429).chain(grpc.map(|code| is_grpc_error(store, code)));
        let by_code = codes.reduce(|one, other| one || other);
        let by_flag = || self.flag.and_then(|key| truth(store, span.attribute(key)?)) == Some(true);
        // Unless the event says otherwise, an exception was handled if a response without an error code followed.
        let by_exception = |name: Sym| {
            let escaped = |attributes| truth(store, store.attributes().find(attributes, self.escaped?)?);
            span.events().any(|event| event.name == name && escaped(event.attributes).unwrap_or(by_code.is_none()))
        };
        // Some servers give the 4xx of a wrong request as the type, although the conventions say that they have not failed.
        let is_wrong_request = |name: &str| {
            span.kind() == SpanKind::Server && name.parse::<u16>().is_ok_and(|code| code < 500 && code != 429)
        };
        let by_type = || Some(self.error_type(span)).is_some_and(|name| !name.is_empty() && !is_wrong_request(name));
        by_code == Some(true) || by_flag() || by_type() || self.exception.is_some_and(by_exception)
    }
}

impl StoredSpan<'_> {
    /// [`Failures::has_failed`], which is computed once for all spans of the store.
    #[inline]
    #[doc(hidden)]
    pub fn has_failed(self) -> bool {
        self.store().failed_spans().contains(self.index())
    }
}

impl SpanStore {
    /// The positions of the spans that failed.
    #[inline]
    #[doc(hidden)]
    pub fn failed_spans(&self) -> &FixedBitSet {
        self.failed.get_or_init(|| {
            let failures = Failures::new(self);
            self.iter().filter(|span| failures.has_failed(self, *span)).map(StoredSpan::index).collect()
        })
    }
}

/// Whether a server with this code of gRPC has failed.
#[doc(hidden)]
pub fn is_grpc_server_error(code: i64) -> bool {
    GRPC_ERRORS.iter().any(|(error, _)| *error == code)
}

fn is_grpc_error(store: &SpanStore, code: Any) -> bool {
    let name = if let Any::Str(name) = code { store.text(name) } else { "" };
    store.integer(code).is_some_and(is_grpc_server_error) || GRPC_ERRORS.iter().any(|(_, text)| name == *text)
}

/// A boolean, also as text: Python's SDK writes `False`.
fn truth(store: &SpanStore, value: Any) -> Option<bool> {
    match value {
        Any::Bool(value) => Some(value),
        Any::Str(text) => store.text(text).to_ascii_lowercase().parse().ok(),
        _ => None,
    }
}
