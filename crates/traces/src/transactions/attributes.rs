//! The attributes of statements, by their names in OpenTelemetry's conventions, their older names, and ours.

use super::digest;
use super::layers::Layers;
use super::transaction::DatabaseEngine;
use crate::semconv;
use crate::statements::{DEFAULT_SCHEMA, SqlIsolation, SqlVerb};
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use std::borrow::Cow;

/// The names of one attribute, as symbols of a store.
pub struct AttributeNames(Vec<Sym>);

impl AttributeNames {
    /// Those that occur in the store.
    pub fn new(store: &SpanStore, names: &[&str]) -> Self {
        Self(store.keys(names))
    }

    /// Whether no span has the attribute.
    pub fn is_absent(&self) -> bool {
        self.0.is_empty()
    }

    /// The value under the first name that a span has.
    pub fn value(&self, span: StoredSpan<'_>) -> Option<Any> {
        self.0.iter().find_map(|key| span.attribute(*key))
    }

    /// The first value that is not empty, as text.
    pub fn text<'a>(&self, span: StoredSpan<'a>) -> Option<Cow<'a, str>> {
        self.0.iter().find_map(|key| as_text(span.store(), span.attribute(*key)?).filter(|text| !text.is_empty()))
    }

    /// The text in the innermost span of a statement that has one.
    pub fn in_layers<'a>(&self, layers: &Layers<'a>) -> Option<Cow<'a, str>> {
        layers.spans.iter().find_map(|span| self.text(*span))
    }
}

/// A value as text. Of a list, as for a header, the first item.
pub fn as_text(store: &SpanStore, value: Any) -> Option<Cow<'_, str>> {
    match value {
        Any::Str(text) => Some(store.text(text).into()),
        Any::Int(number) => Some(number.to_string().into()),
        Any::Double(number) => Some(number.to_string().into()),
        Any::Bool(value) => Some(value.to_string().into()),
        Any::List(rows) => as_text(store, store.attributes().pairs(rows).next()?.1),
        _ => None,
    }
}

/// Where in the source code spans were made.
pub struct CodePlaces {
    file: AttributeNames,
    line: AttributeNames,
}

impl CodePlaces {
    /// Finds the attributes in a store.
    pub fn new(store: &SpanStore) -> Self {
        Self {
            file: AttributeNames::new(store, semconv::CODE_FILE),
            line: AttributeNames::new(store, semconv::CODE_LINE),
        }
    }

    /// `file:line` of the first span that has it.
    pub fn first<'a>(&self, mut spans: impl Iterator<Item = StoredSpan<'a>>) -> Option<String> {
        spans.find_map(|span| {
            let file = self.file.text(span)?;
            Some(self.line.text(span).map_or_else(|| file.to_string(), |line| format!("{file}:{line}")))
        })
    }
}

/// The transaction that a span says it belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Declared {
    Nothing,
    Autocommit,
    Transaction(u64),
}

/// Where a connection looks for tables. For PostgreSQL, the conventions write it as `database|schema`.
pub(super) struct Namespace {
    /// A hash of the database's name.
    pub database: u64,
    /// `None` for the default schema.
    pub schema: Option<String>,
}

pub(super) struct Attributes {
    system: AttributeNames,
    host: AttributeNames,
    port: AttributeNames,
    database: AttributeNames,
    row_count: AttributeNames,
    affected_rows: AttributeNames,
    transaction: AttributeNames,
    isolation: AttributeNames,
    rolled_back: AttributeNames,
    node_values: AttributeNames,
}

impl Attributes {
    pub(super) fn new(store: &SpanStore) -> Self {
        let names = |names: &[&str]| AttributeNames::new(store, names);
        Self {
            system: names(semconv::DB_SYSTEM),
            host: names(semconv::REMOTE_ADDRESS),
            port: names(semconv::REMOTE_PORT),
            database: names(semconv::DB_NAMESPACE),
            row_count: names(&["db.response.returned_rows"]),
            affected_rows: names(&["db.rows_affected", "pgx.rows_affected"]),
            transaction: names(&["causet.db.transaction"]),
            isolation: names(&["causet.db.isolation"]),
            rolled_back: names(&["causet.db.rolled_back"]),
            node_values: names(&["db.postgresql.values", "db.mysql.values"]),
        }
    }

    pub(super) fn engine(&self, layers: &Layers<'_>) -> DatabaseEngine {
        match self.system.in_layers(layers).as_deref() {
            Some(system) if system.starts_with("postgres") => DatabaseEngine::Postgres,
            Some("mysql" | "mysql2" | "mariadb") => DatabaseEngine::InnoDb,
            Some(system) if system.contains("sqlite") => DatabaseEngine::Sqlite,
            _ => DatabaseEngine::Other,
        }
    }

    pub(super) fn namespace(&self, layers: &Layers<'_>) -> Namespace {
        let name = self.database.in_layers(layers).filter(|name| name != "0");
        let parts = name.as_deref().and_then(|name| name.split_once('|'));
        let parts = parts.filter(|_| self.engine(layers) == DatabaseEngine::Postgres);

        let database = parts.map(|(database, _)| database).or(name.as_deref());
        Namespace {
            database: digest((database, layers.statement.template.is_key_value)),
            schema: parts.map(|(_, schema)| schema.to_lowercase()).filter(|schema| schema != DEFAULT_SCHEMA),
        }
    }

    /// A hash of the server's address. Without an address, only one service is known to mean one server.
    pub(super) fn server(&self, layers: &Layers<'_>) -> u64 {
        let host = self.host.in_layers(layers);
        let host = match host.as_deref() {
            Some("127.0.0.1" | "::1") => "localhost",
            host => host.unwrap_or(layers.driver().service_text()),
        };
        let port = self.port.in_layers(layers).filter(|port| !["5432", "3306", "6379"].contains(&&**port));
        digest((host, port))
    }

    /// Whether `BEGIN` would have a span. Drivers for Node.js have no implicit transactions, while those of most other
    /// languages begin and commit without a statement.
    pub(super) fn shows_transactions(&self, layers: &Layers<'_>) -> bool {
        layers.spans.iter().any(|span| {
            let library = span.store().text(span.scope().name).strip_prefix("@opentelemetry/instrumentation-");
            matches!(library, Some("pg" | "mysql" | "mysql2")) || self.node_values.value(*span).is_some()
        })
    }

    pub(super) fn transaction(&self, layers: &Layers<'_>) -> Declared {
        match self.transaction.in_layers(layers).as_deref() {
            None => Declared::Nothing,
            Some("autocommit") => Declared::Autocommit,
            Some(id) => Declared::Transaction(digest(id)),
        }
    }

    pub(super) fn isolation(&self, layers: &Layers<'_>) -> Option<SqlIsolation> {
        match &*self.isolation.in_layers(layers)?.to_lowercase() {
            "serializable" => Some(SqlIsolation::Serializable),
            "read committed" | "read uncommitted" => Some(SqlIsolation::ReadCommitted),
            "repeatable read" => Some(SqlIsolation::RepeatableRead),
            _ => None,
        }
    }

    pub(super) fn is_rolled_back(&self, layers: &Layers<'_>) -> bool {
        self.rolled_back.in_layers(layers).is_some_and(|value| value == "true")
    }

    /// Whether a statement returned or changed a row, if its count says so.
    pub(super) fn has_rows(&self, layers: &Layers<'_>, verb: SqlVerb) -> Option<bool> {
        let affected = self.affected_rows.in_layers(layers);
        // The conventions count returned rows; beside our own attributes, the count is that of the changed ones.
        let counts_changes = affected.is_some() || self.transaction(layers) != Declared::Nothing;
        let count: u64 = affected.or_else(|| self.row_count.in_layers(layers))?.parse().ok()?;

        // MySQL may not count a row that has the new values already, which is just what a lost increment looks like.
        let may_be_unchanged = verb == SqlVerb::Update && self.engine(layers) == DatabaseEngine::InnoDb;
        (count > 0 || verb == SqlVerb::Select || counts_changes && !may_be_unchanged).then_some(count > 0)
    }
}
