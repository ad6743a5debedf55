//! The attributes that races depend on, by their names in OpenTelemetry's conventions, their older names, and ours.

use super::layers::Layers;
use crate::request::{Http, Message, ReturnedIds};
use crate::value::{Scalar, digest};
use causet_traces::statements::{SqlIsolation, TableUse};
use causet_traces::store::repair::without_ids;
use causet_traces::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use std::borrow::Cow;

/// The names of one attribute, as symbols of a store.
struct Names(Vec<Sym>);

impl Names {
    fn new(store: &SpanStore, names: &[&str]) -> Self {
        Self(names.iter().filter_map(|name| store.key(name)).collect())
    }

    fn text<'a>(&self, span: StoredSpan<'a>) -> Option<Cow<'a, str>> {
        self.0.iter().find_map(|key| as_text(span.store(), span.attribute(*key)?).filter(|text| !text.is_empty()))
    }

    fn in_layers<'a>(&self, layers: &Layers<'a>) -> Option<Cow<'a, str>> {
        layers.spans.iter().find_map(|span| self.text(*span))
    }
}

/// Of a list, as for a header, the first item.
fn as_text(store: &SpanStore, value: Any) -> Option<Cow<'_, str>> {
    match value {
        Any::Str(text) => Some(store.text(text).into()),
        Any::Int(number) => Some(number.to_string().into()),
        Any::Double(number) => Some(number.to_string().into()),
        Any::Bool(value) => Some(value.to_string().into()),
        Any::List(rows) => as_text(store, store.attributes().pairs(rows).next()?.1),
        _ => None,
    }
}

/// The transaction that a span says it belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Declared {
    Nothing,
    Autocommit,
    Transaction(u64),
}

pub(super) struct Attributes {
    system: Names,
    host: Names,
    port: Names,
    database: Names,
    row_count: Names,
    ids: Names,
    id_column: Names,
    transaction: Names,
    isolation: Names,
    rolled_back: Names,
    node_values: Names,
    file: Names,
    line: Names,
    route: Names,
    method: Names,
    status: Names,
    url: Names,
    location: Names,
    destination: Names,
    routing_key: Names,
    partition: Names,
    message_id: Names,
    offset: Names,
    group: Names,
}

impl Attributes {
    pub(super) fn new(store: &SpanStore) -> Self {
        let names = |names: &[&str]| Names::new(store, names);
        Self {
            system: names(&["db.system.name", "db.system"]),
            host: names(&["server.address", "net.peer.name", "network.peer.address", "net.peer.ip"]),
            port: names(&["server.port", "net.peer.port", "network.peer.port"]),
            database: names(&["db.namespace", "db.name", "db.redis.database_index"]),
            row_count: names(&["db.response.returned_rows"]),
            ids: names(&["causet.db.ids"]),
            id_column: names(&["causet.db.id_column"]),
            transaction: names(&["causet.db.transaction"]),
            isolation: names(&["causet.db.isolation"]),
            rolled_back: names(&["causet.db.rolled_back"]),
            node_values: names(&["db.postgresql.values", "db.mysql.values"]),
            file: names(&["code.file.path", "code.filepath"]),
            line: names(&["code.line.number", "code.lineno"]),
            route: names(&["graphql.operation.name", "http.route"]),
            method: names(&["http.request.method", "http.method"]),
            status: names(&["http.response.status_code", "http.status_code"]),
            url: names(&["url.full", "http.url", "url.path", "http.target"]),
            location: names(&["http.response.header.location"]),
            destination: names(&["messaging.destination.name", "messaging.source.name", "messaging.destination"]),
            routing_key: names(&["messaging.rabbitmq.destination.routing_key", "messaging.rabbitmq.routing_key"]),
            partition: names(&[
                "messaging.destination.partition.id",
                "messaging.kafka.destination.partition",
                "messaging.kafka.partition",
            ]),
            message_id: names(&["messaging.message.id", "messaging.message_id"]),
            offset: names(&["messaging.kafka.offset", "messaging.kafka.message.offset"]),
            group: names(&[
                "messaging.consumer.group.name",
                "messaging.destination.subscription.name",
                "messaging.kafka.consumer.group",
            ]),
        }
    }

    pub(super) fn is_of_database(&self, span: StoredSpan<'_>) -> bool {
        self.system.text(span).is_some()
    }

    /// Whether an error aborts the whole transaction, and not only the statement.
    pub(super) fn is_postgres(&self, layers: &Layers<'_>) -> bool {
        self.system.in_layers(layers).is_some_and(|system| system.starts_with("postgres"))
    }

    /// A hash of the server and the database. Without an address, only one service is known to mean one server.
    pub(super) fn database(&self, layers: &Layers<'_>) -> u64 {
        let host = self.host.in_layers(layers);
        let host = match host.as_deref() {
            Some("127.0.0.1" | "::1") => "localhost",
            host => host.unwrap_or(layers.driver().service_text()),
        };
        let port = self.port.in_layers(layers).filter(|port| !["5432", "3306", "6379"].contains(&&**port));
        digest((
            host,
            port,
            self.database.in_layers(layers).filter(|name| name != "0"),
            layers.statement.template.is_key_value,
        ))
    }

    /// Whether `BEGIN` would have a span. Drivers for Node.js have no implicit transactions, while those of most other
    /// languages begin and commit without a statement.
    pub(super) fn shows_transactions(&self, layers: &Layers<'_>) -> bool {
        layers.spans.iter().any(|span| {
            let library = span.store().text(span.scope().name).strip_prefix("@opentelemetry/instrumentation-");
            matches!(library, Some("pg" | "mysql" | "mysql2"))
                || self.node_values.0.iter().any(|key| span.attribute(*key).is_some())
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
            "repeatable read" => Some(SqlIsolation::RepeatableRead),
            _ => None,
        }
    }

    pub(super) fn is_rolled_back(&self, layers: &Layers<'_>) -> bool {
        self.rolled_back.in_layers(layers).is_some_and(|value| value == "true")
    }

    pub(super) fn row_count(&self, layers: &Layers<'_>) -> Option<u64> {
        self.row_count.in_layers(layers)?.parse().ok()
    }

    pub(super) fn returned_ids(&self, layers: &Layers<'_>, used: &TableUse) -> Option<ReturnedIds> {
        let store = layers.driver().store();
        let Any::List(rows) = layers.spans.iter().find_map(|span| span.attribute(*self.ids.0.first()?))? else {
            return None;
        };

        let values = store.attributes().pairs(rows).map(|(_, id)| Some(Scalar::of(&as_text(store, id)?)));
        // The attribute has the name in the result, where SQLAlchemy calls `accounts.id` `accounts_id`.
        let name = self.id_column.in_layers(layers).map(|column| column.to_lowercase());
        let is_alias = |name: &String| !used.projected.contains(name) && used.projected.contains("id");
        let column = name.filter(|name| !is_alias(name)).unwrap_or_else(|| "id".to_owned());
        Some(ReturnedIds { column, values: values.collect::<Option<_>>()? })
    }

    /// `file:line` of the first span that has it.
    pub(super) fn code<'a>(&self, mut spans: impl Iterator<Item = StoredSpan<'a>>) -> Option<String> {
        spans.find_map(|span| {
            let file = self.file.text(span)?;
            Some(self.line.text(span).map_or_else(|| file.to_string(), |line| format!("{file}:{line}")))
        })
    }

    pub(super) fn route(&self, span: StoredSpan<'_>) -> String {
        let name = span.name_text();
        match self.route.text(span) {
            Some(route) if !name.contains(&*route) => format!("{name} {route}"),
            Some(_) => name.to_owned(),
            None => {
                let name = name.split('?').next().unwrap_or_default();
                without_ids(name).map_or_else(|| name.to_owned(), |(pattern, _)| pattern)
            }
        }
    }

    /// Whether a request's path has a segment that its route does not have.
    fn has_path_parameter(&self, span: StoredSpan<'_>) -> bool {
        let known = self.url.text(span).zip(self.route.text(span));
        known.is_some_and(|(url, route)| path(&url).split('/').any(|segment| !route.contains(segment)))
    }

    pub(super) fn http(&self, span: StoredSpan<'_>) -> Option<Http> {
        let method = self.method.text(span).filter(|_| span.kind() == SpanKind::Server)?;
        let status = self.status.text(span)?.parse().ok()?;
        let location = self.location.text(span).filter(|_| status == 201);

        // Without a location, a POST is taken to have added something to a collection.
        let has_created = location.is_some() || status == 201 && method == "PUT";
        let resource = digest((span.service_text(), path(&location.or_else(|| self.url.text(span))?)));
        Some(Http { resource, status, is_get: method == "GET", has_created, names_one: self.has_path_parameter(span) })
    }

    /// Whether an HTTP call was abandoned, which some instrumentations do not mark as an error.
    pub(super) fn lacks_response(&self, span: StoredSpan<'_>) -> bool {
        self.method.text(span).is_some() && self.status.text(span).is_none()
    }

    pub(super) fn target(&self, span: StoredSpan<'_>) -> u64 {
        self.url.text(span).map_or(0, digest)
    }

    pub(super) fn message(&self, span: StoredSpan<'_>) -> Message {
        let destination = self.destination.text(span);
        let routing_key = self.routing_key.text(span);
        let channel = digest((&destination, &routing_key, self.partition.text(span)));

        let name = destination.or(routing_key).unwrap_or(span.name_text().into());
        let parts = name.split('.').map(|part| if is_word(part) { part } else { "*" });
        let id = self.message_id.text(span).map(digest).or_else(|| Some(digest((channel, self.offset.text(span)?))));
        Message { destination: parts.collect::<Vec<_>>().join("."), channel, id, group: digest(self.group.text(span)) }
    }
}

/// Whether a part of a name looks as if a programmer wrote it.
pub(super) fn is_word(part: &str) -> bool {
    const MAX_LETTERS: usize = 20;
    part.split(['_', '-', ' '])
        .all(|word| word.len() <= MAX_LETTERS && word.bytes().all(|byte| byte.is_ascii_alphabetic()))
}

/// The path of an absolute or relative URL.
fn path(url: &str) -> &str {
    let url = url.split(['?', '#']).next().unwrap_or_default();
    url.split_once("://").map_or(url, |(_, rest)| rest.find('/').map_or("", |start| &rest[start..]))
}
