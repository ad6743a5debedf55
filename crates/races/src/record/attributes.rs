//! The attributes that races depend on, by their names in OpenTelemetry's conventions, their older names, and ours.

use crate::request::{Http, Message, Refusal, ReturnedIds};
use crate::value::Scalar;
use causet_traces::calls::{Databases, Failures};
use causet_traces::ids::without_numeric_ids;
use causet_traces::semconv;
use causet_traces::statements::TableUse;
use causet_traces::store::{Any, SpanKind, SpanStore, StoredSpan};
use causet_traces::transactions::digest;
use causet_traces::transactions::{AttributeNames, CodePlaces, Layers, as_text};
use std::borrow::Cow;

pub(super) struct Attributes {
    pub places: CodePlaces,
    databases: Databases,
    failures: Failures,
    system: AttributeNames,
    namespace: AttributeNames,
    ids: AttributeNames,
    id_column: AttributeNames,
    route: AttributeNames,
    method: AttributeNames,
    status: AttributeNames,
    url: AttributeNames,
    location: AttributeNames,
    destination: AttributeNames,
    routing_key: AttributeNames,
    partition: AttributeNames,
    message_id: AttributeNames,
    offset: AttributeNames,
    group: AttributeNames,
}

impl Attributes {
    pub(super) fn new(store: &SpanStore) -> Self {
        let names = |names: &[&str]| AttributeNames::new(store, names);
        Self {
            places: CodePlaces::new(store),
            databases: Databases::new(store),
            failures: Failures::new(store),
            system: names(semconv::DB_SYSTEM),
            namespace: names(semconv::DB_NAMESPACE),
            ids: names(&["causet.db.ids"]),
            id_column: names(&["causet.db.id_column"]),
            route: names(&["graphql.operation.name", "http.route"]),
            method: names(semconv::HTTP_METHOD),
            status: names(semconv::HTTP_STATUS),
            url: names(&[semconv::URL, semconv::URL_PATH].concat()),
            location: names(&["http.response.header.location"]),
            destination: names(semconv::DESTINATION),
            routing_key: names(semconv::ROUTING_KEY),
            partition: names(semconv::PARTITION),
            message_id: names(semconv::MESSAGE_ID),
            offset: names(semconv::MESSAGE_OFFSET),
            group: names(semconv::CONSUMER_GROUP),
        }
    }

    pub(super) fn is_of_database(&self, span: StoredSpan<'_>) -> bool {
        self.system.text(span).is_some()
    }

    pub(super) fn namespace<'a>(&self, layers: &Layers<'a>) -> Cow<'a, str> {
        self.namespace.in_layers(layers).unwrap_or_default()
    }

    pub(super) fn refusal(&self, layers: &Layers<'_>) -> Option<Refusal> {
        layers.spans.iter().filter(|span| span.has_failed()).find_map(|&span| {
            let message = self.failures.reason(span);
            if self.databases.is_unique_violation(span, &message) {
                return Some(Refusal::UniqueViolation);
            }
            self.databases.is_deadlock(span, &message).then_some(Refusal::Deadlock)
        })
    }

    pub(super) fn is_serialization_failure(&self, span: StoredSpan<'_>) -> bool {
        span.has_failed() && self.databases.is_serialization_failure(span, &self.failures.reason(span))
    }

    pub(super) fn is_get(&self, span: StoredSpan<'_>) -> bool {
        self.method.text(span).is_some_and(|method| method == "GET")
    }

    pub(super) fn returned_ids(&self, layers: &Layers<'_>, used: &TableUse) -> Option<ReturnedIds> {
        let store = layers.driver().store();
        let Any::List(rows) = layers.spans.iter().find_map(|span| self.ids.value(*span))? else {
            return None;
        };

        let values = store.attributes().pairs(rows).map(|(_, id)| Some(Scalar::of(&as_text(store, id)?)));
        // The attribute has the name in the result, where SQLAlchemy calls `accounts.id` `accounts_id`.
        let name = self.id_column.in_layers(layers).map(|column| column.to_lowercase());
        let is_alias = |name: &String| !used.projected.contains(name) && used.projected.contains("id");
        let column = name.filter(|name| !is_alias(name)).unwrap_or_else(|| "id".to_owned());
        Some(ReturnedIds { column, values: values.collect::<Option<_>>()? })
    }

    pub(super) fn route(&self, span: StoredSpan<'_>) -> String {
        let name = span.name_text();
        match self.route.text(span) {
            Some(route) if !name.contains(&*route) => format!("{name} {route}"),
            Some(_) => name.to_owned(),
            None => {
                let name = name.split('?').next().unwrap_or_default();
                without_numeric_ids(name)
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
