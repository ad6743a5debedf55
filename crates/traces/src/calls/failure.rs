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
    exception: Option<Sym>,
    escaped: Option<Sym>,
    echo: Option<Sym>,
    /// The type and the message of an exception.
    descriptions: Vec<Sym>,
    logs: LogKeys,
}

/// The gRPC codes that semantic conventions call errors of a server, as numbers and names.
const GRPC_ERRORS: [(i64, &str); 6] = [
    (2, "UNKNOWN"),
    (4, "DEADLINE_EXCEEDED"),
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
    /// (HTTP 429), `error=true`, or an exception that was not handled.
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
        let store = span.store();
        let has = |keys: &[Sym], code: i64, name: &str| {
            let mut values = keys.iter().filter_map(|key| span.attribute(*key));
            values.any(|value| {
                store.integer(value) == Some(code) || matches!(value, Any::Str(text) if store.text(text) == name)
            })
        };
        has(&self.http, 504, "504") || has(&self.grpc, 4, "DEADLINE_EXCEEDED")
    }

    /// Why a span failed: the message of its status, and unless that says the same, its last exception or else the error
    /// that it logged. May be empty.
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
        let http = self.http.iter().filter_map(|key| store.integer(span.attribute(*key)?));
        let grpc = self.grpc.iter().filter_map(|key| span.attribute(*key));
        let codes = http.map(|code| code >= 500 || code == 429).chain(grpc.map(|code| is_grpc_error(store, code)));
        let by_code = codes.reduce(|one, other| one || other);
        let by_flag = || self.flag.and_then(|key| truth(store, span.attribute(key)?)) == Some(true);
        // Unless the event says otherwise, an exception was handled if a response without an error code followed.
        let by_exception = |name: Sym| {
            let escaped = |attributes| truth(store, store.attributes().find(attributes, self.escaped?)?);
            span.events().any(|event| event.name == name && escaped(event.attributes).unwrap_or(by_code.is_none()))
        };
        by_code == Some(true) || by_flag() || self.exception.is_some_and(by_exception)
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

fn is_grpc_error(store: &SpanStore, code: Any) -> bool {
    let number = store.integer(code);
    let name = if let Any::Str(name) = code { store.text(name) } else { "" };
    GRPC_ERRORS.iter().any(|(code, text)| number == Some(*code) || name == *text)
}

/// A boolean, also as text: Python's SDK writes `False`.
fn truth(store: &SpanStore, value: Any) -> Option<bool> {
    match value {
        Any::Bool(value) => Some(value),
        Any::Str(text) => store.text(text).to_ascii_lowercase().parse().ok(),
        _ => None,
    }
}
