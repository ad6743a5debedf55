//! Which spans failed.

use crate::store::{Any, SpanStore, StatusCode, StoredSpan, Sym};

/// The attributes and events that tell failures, as symbols of a store.
pub struct Failures {
    http: Vec<Sym>,
    grpc: Vec<Sym>,
    exception: Option<Sym>,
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
            grpc: find(&["rpc.grpc.status_code", "rpc.response.status_code"]),
            exception: store.event_name("exception"),
        }
    }

    /// The attributes with codes of HTTP and gRPC.
    pub fn codes(&self) -> impl Iterator<Item = Sym> {
        self.http.iter().chain(&self.grpc).copied()
    }

    /// By the status; where none was set, by the codes that semantic conventions call errors of a server, a rate
    /// limit (HTTP 429), or a recorded exception.
    pub fn has_failed(&self, store: &SpanStore, span: StoredSpan<'_>) -> bool {
        let number = |key: &Sym| span.attribute(*key).and_then(|code| store.integer(code));
        match span.status() {
            StatusCode::Error => true,
            StatusCode::Ok => false,
            StatusCode::Unset => {
                self.http.iter().any(|key| number(key).is_some_and(|code| code >= 500 || code == 429))
                    || self.grpc.iter().any(|key| is_grpc_error(store, span.attribute(*key)))
                    || self.exception.is_some_and(|name| span.events().any(|event| event.name == name))
            }
        }
    }
}

fn is_grpc_error(store: &SpanStore, code: Option<Any>) -> bool {
    let number = code.and_then(|code| store.integer(code));
    let name = match code {
        Some(Any::Str(name)) => store.text(name),
        _ => "",
    };
    GRPC_ERRORS.iter().any(|(code, text)| number == Some(*code) || name == *text)
}
