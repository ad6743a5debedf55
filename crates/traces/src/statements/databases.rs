//! The attributes that make a span a call to a database.

use crate::semconv;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};

/// The statements of these systems are a command and its keys, which can't be told from names.
pub(super) const KEY_VALUE_STORES: [&str; 3] = ["redis", "valkey", "memcached"];

/// These end the names of the spans in which drivers get a connection, such as `pg-pool.connect` or `HikariDataSource.getConnection`.
const CONNECTING: [&str; 4] = ["connect", "connection", "acquire", "checkout"];

fn is_connecting(span_name: &str) -> bool {
    // The conventions name a query after its operation and its table or database, as in `SELECT checkout`.
    let is_query =
        span_name.split_once(' ').is_some_and(|(verb, _)| verb.bytes().all(|byte| byte.is_ascii_uppercase()));
    let name = span_name.to_ascii_lowercase();
    !is_query && CONNECTING.iter().any(|word| name.ends_with(word))
}

/// How PostgreSQL, MongoDB, SQL Server, SQLite, Oracle and MySQL report a unique violation, in lower case.
const DUPLICATES: [&str; 3] = ["duplicate key", "unique constraint", "duplicate entry"];

/// The attributes with statements, as symbols of a store.
struct TextKeys(Vec<Sym>);

impl TextKeys {
    fn new(store: &SpanStore) -> Self {
        Self(store.keys(semconv::DB_STATEMENT))
    }

    /// The statement as it was recorded; empty if there is none.
    fn recorded(&self, span: StoredSpan<'_>) -> Sym {
        match self.0.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Str(text)) => text,
            _ => Sym::EMPTY,
        }
    }
}

/// The attributes of calls to databases, as symbols of a store.
pub struct Databases {
    systems: Vec<Sym>,
    operations: Vec<Sym>,
    subjects: Vec<Sym>,
    codes: Vec<Sym>,
    statements: TextKeys,
}

/// The first of some attributes that has a text.
pub(crate) fn text(span: StoredSpan<'_>, keys: &[Sym]) -> Option<Sym> {
    keys.iter().find_map(|key| match span.attribute(*key)? {
        Any::Str(text) if text != Sym::EMPTY => Some(text),
        _ => None,
    })
}

impl Databases {
    /// Finds the attributes in a store.
    pub fn new(store: &SpanStore) -> Self {
        Self {
            systems: store.keys(semconv::DB_SYSTEM),
            operations: store.keys(semconv::DB_OPERATION),
            subjects: store.keys(&[&["db.query.summary"][..], semconv::DB_COLLECTION].concat()),
            codes: store.keys(&["db.response.status_code", "error.type"]),
            statements: TextKeys::new(store),
        }
    }

    /// Whether any span has the text of a statement.
    pub fn has_statements(&self) -> bool {
        !self.statements.0.is_empty()
    }

    pub(crate) fn system(&self, span: StoredSpan<'_>) -> Option<Sym> {
        text(span, &self.systems).filter(|_| span.kind() == SpanKind::Client)
    }

    /// The system that a span of any kind names; empty if there is none.
    pub fn named_system(&self, span: StoredSpan<'_>) -> Sym {
        text(span, &self.systems).unwrap_or(Sym::EMPTY)
    }

    /// The statement as it was recorded; empty if there is none.
    pub(crate) fn statement(&self, span: StoredSpan<'_>) -> Sym {
        self.statements.recorded(span)
    }

    pub(super) fn operation(&self, span: StoredSpan<'_>) -> Option<Sym> {
        text(span, &self.operations)
    }

    /// Whether a span of any kind names a database or a statement.
    pub fn is_named_by(&self, span: StoredSpan<'_>) -> bool {
        text(span, &self.systems).is_some() || self.runs_statement(span)
    }

    /// The command with its keys, if a span calls a key-value store.
    pub fn command<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        self.is_key_value_store(span).then(|| span.store().text(self.statements.recorded(span)))
    }

    /// Whether a span has the text of a statement.
    pub fn runs_statement(&self, span: StoredSpan<'_>) -> bool {
        self.statements.recorded(span) != Sym::EMPTY
    }

    /// Whether a span says that it gets a connection to a database. That it lacks a statement is not enough: many are not recorded.
    pub fn gets_connection(&self, span: StoredSpan<'_>) -> bool {
        self.system(span).is_some()
            && !self.runs_statement(span)
            && text(span, &self.operations).is_none()
            && text(span, &self.subjects).is_none()
            && is_connecting(span.name_text())
    }

    /// Whether a call failed because its row exists: SQLSTATE 23505. Many drivers record only a message.
    pub fn is_unique_violation(&self, span: StoredSpan<'_>, message: &str) -> bool {
        let code = span.store().text(text(span, &self.codes).unwrap_or(Sym::EMPTY));
        let message = message.to_ascii_lowercase();
        code == "23505" || DUPLICATES.iter().any(|words| message.contains(words))
    }

    /// Whether a call was the victim of a deadlock: SQLSTATE 40P01, or the error 1213 of MySQL.
    pub fn is_deadlock(&self, span: StoredSpan<'_>, message: &str) -> bool {
        let code = span.store().text(text(span, &self.codes).unwrap_or(Sym::EMPTY));
        matches!(code, "40P01" | "1213") || message.to_ascii_lowercase().contains("deadlock")
    }

    /// Whether the database aborted a transaction to keep its isolation level: SQLSTATE 40001.
    pub fn is_serialization_failure(&self, span: StoredSpan<'_>, message: &str) -> bool {
        let code = span.store().text(text(span, &self.codes).unwrap_or(Sym::EMPTY));
        code == "40001" || message.to_ascii_lowercase().contains("could not serialize access")
    }

    /// Whether the statements of a span's system are commands with keys.
    pub fn is_key_value_store(&self, span: StoredSpan<'_>) -> bool {
        text(span, &self.systems).is_some_and(|system| KEY_VALUE_STORES.contains(&span.store().text(system)))
    }
}
