//! What the response code of a protocol says about its span, by OpenTelemetry's semantic conventions for HTTP, gRPC, Connect, Dubbo,
//! JSON-RPC, MCP and databases.

use crate::semconv::{self, GRPC_NAMES};
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};

const DUBBO_SERVER_ERRORS: [&str; 4] =
    ["SERVER_ERROR", "SERVER_THREADPOOL_EXHAUSTED_ERROR", "SERVER_TIMEOUT", "SERVICE_ERROR"];
/// The codes by which a server of MCP rejects a request: it is malformed, or names no method, tool or resource.
const MCP_REJECTIONS: [i64; 5] = [-32700, -32600, -32601, -32602, -32002];
/// The databases whose conventions define their status code as that of HTTP. Others have errors with such numbers.
const HTTP_DATABASES: [&str; 5] = ["elasticsearch", "opensearch", "couchdb", "azure.cosmosdb", "cosmosdb"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Http,
    /// The one in `rpc.system.name`, or else gRPC.
    Rpc,
    JsonRpc,
    Database,
}

impl Protocol {
    fn name_of_codes(self) -> &'static str {
        match self {
            Self::Http => "HTTP",
            Self::Rpc | Self::JsonRpc => "RPC status",
            Self::Database => "database status",
        }
    }
}

pub(super) const CODE_KEYS: [(&[&str], Protocol); 5] = [
    (semconv::HTTP_STATUS, Protocol::Http),
    (semconv::RPC_STATUS, Protocol::Rpc),
    (&["rpc.connect_rpc.error_code"], Protocol::Rpc),
    (&["rpc.jsonrpc.error_code"], Protocol::JsonRpc),
    (&["db.response.status_code"], Protocol::Database),
];

/// The better first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CodeClass {
    Fine,
    Unknown,
    /// An error for the caller, but not for the server.
    CallerError,
    /// An error on both sides, or a rate limit.
    Error,
}

/// The attributes with response codes, as symbols of a store.
pub(super) struct ResponseCodes {
    pub(super) keys: Vec<(Sym, Protocol)>,
    systems: Vec<Sym>,
    databases: Vec<Sym>,
    mcp_method: Option<Sym>,
}

impl ResponseCodes {
    pub(super) fn new(store: &SpanStore) -> Self {
        Self {
            keys: CODE_KEYS
                .iter()
                .flat_map(|&(names, protocol)| store.keys(names).into_iter().map(move |key| (key, protocol)))
                .collect(),
            databases: store.keys(semconv::DB_SYSTEM),
            systems: store.keys(semconv::RPC_SYSTEM),
            mcp_method: store.key(semconv::MCP_METHOD),
        }
    }

    pub(super) fn of(&self, span: StoredSpan<'_>, protocol: Protocol) -> impl Iterator<Item = Any> {
        self.keys.iter().filter(move |(_, own)| *own == protocol).filter_map(move |(key, _)| span.attribute(*key))
    }

    /// The worst code of a span, with its key.
    pub(super) fn worst(&self, span: StoredSpan<'_>) -> Option<(CodeClass, Sym)> {
        let class = |&(key, protocol): &(Sym, Protocol)| {
            let code = span.attribute(key).filter(|code| !matches!(code, Any::Empty | Any::Str(Sym::EMPTY)))?;
            Some((self.class(span, protocol, code), key))
        };
        self.keys.iter().filter_map(class).max_by_key(|(class, _)| *class)
    }

    /// A code of a span that does not mean success, in words: `HTTP 503`, or gRPC's `UNAVAILABLE`.
    pub(super) fn describe_error(&self, span: StoredSpan<'_>) -> Option<String> {
        self.keys.iter().find_map(|&(key, protocol)| {
            let code = span.attribute(key)?;
            let (number, name) = (number(span.store(), code), protocol.name_of_codes());
            match (protocol, number, code) {
                (Protocol::Http, number, _) => number.filter(|code| *code >= 400).map(|code| format!("{name} {code}")),
                _ if grpc_code(span.store(), code) == Some(0) => None,
                (Protocol::Rpc, ..) if let Some(code) = grpc_code(span.store(), code) => {
                    Some(GRPC_NAMES[code as usize].to_owned())
                }
                (Protocol::Database, ..) if self.class(span, protocol, code) == CodeClass::Fine => None,
                (.., Any::Str(text)) if text != Sym::EMPTY => Some(format!("{name} {}", span.store().text(text))),
                _ => number.map(|code| format!("{name} {code}")),
            }
        })
    }

    fn has_http_database(&self, span: StoredSpan<'_>) -> bool {
        let system = self.databases.iter().find_map(|key| span.attribute(*key));
        matches!(system, Some(Any::Str(name)) if HTTP_DATABASES.contains(&span.store().text(name)))
    }

    fn is_mcp_server(&self, span: StoredSpan<'_>) -> bool {
        span.kind() == SpanKind::Server && self.mcp_method.is_some_and(|key| span.attribute(key).is_some())
    }

    fn class(&self, span: StoredSpan<'_>, protocol: Protocol, code: Any) -> CodeClass {
        let store = span.store();
        let text = |value: Any| if let Any::Str(text) = value { store.text(text) } else { "" };
        let system = || self.systems.iter().find_map(|key| span.attribute(*key)).map_or("grpc", text);
        match (protocol, number(store, code)) {
            // Whether a 4xx is an error for the caller is left to its instrumentation.
            (Protocol::Http, Some(429 | 500..)) => CodeClass::Error,
            (Protocol::Http, Some(100..)) | (Protocol::Database, Some(0)) => CodeClass::Fine,
            (Protocol::Database, Some(200..400)) if self.has_http_database(span) => CodeClass::Fine,
            // The warnings of SQLSTATE.
            (Protocol::Database, _) if text(code).len() == 5 && text(code).starts_with("01") => CodeClass::Fine,
            (Protocol::Http | Protocol::Database, _) => CodeClass::Unknown,
            _ if grpc_code(store, code) == Some(0) => CodeClass::Fine,
            (_, Some(code)) if MCP_REJECTIONS.contains(&code) && self.is_mcp_server(span) => CodeClass::Fine,
            // JSON-RPC has a code only in an error, and reserves this range.
            (Protocol::JsonRpc, _) | (Protocol::Rpc, Some(-32768..=-32000)) => CodeClass::Error,
            (Protocol::Rpc, _) => match (system(), grpc_code(store, code)) {
                ("jsonrpc", _) => CodeClass::Error,
                (_, Some(code)) if is_grpc_server_error(code) => CodeClass::Error,
                _ if DUBBO_SERVER_ERRORS.contains(&text(code)) => CodeClass::Error,
                ("grpc" | "connectrpc" | "connect_rpc", Some(_)) | ("dubbo" | "apache_dubbo", _) => {
                    if span.kind() == SpanKind::Client { CodeClass::CallerError } else { CodeClass::Fine }
                }
                _ => CodeClass::Unknown,
            },
        }
    }
}

/// Some stores keep all numbers as floats.
fn number(store: &SpanStore, code: Any) -> Option<i64> {
    match code {
        Any::Double(number) if number.fract() == 0.0 => Some(number as i64),
        _ => store.integer(code),
    }
}

/// A code of gRPC, as a number or a name.
pub(super) fn grpc_code(store: &SpanStore, code: Any) -> Option<i64> {
    let named = || if let Any::Str(name) = code { grpc_code_named(store.text(name)) } else { None };
    number(store, code).filter(|code| (0..GRPC_NAMES.len() as i64).contains(code)).or_else(named)
}

/// The code of gRPC with this name, in any letter case and with or without underscores.
pub fn grpc_code_named(name: &str) -> Option<i64> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        name.bytes().filter(|byte| *byte != b'_').map(|byte| byte.to_ascii_uppercase())
    }
    let name = if name.eq_ignore_ascii_case("canceled") { GRPC_NAMES[1] } else { name };
    GRPC_NAMES.iter().position(|known| letters(known).eq(letters(name))).map(|code| code as i64)
}

/// Whether a server with this code of gRPC has failed, or has hit a rate limit.
pub fn is_grpc_server_error(code: i64) -> bool {
    matches!(code, 2 | 4 | 8 | 12..=15)
}
