//! Names of handlers and calls that stay the same from run to run: they have no ids, ports or values.
//!
//! A handler is a service with a route, a consumed message or a job. A call is named after the handler that answered,
//! a statement's verb and first table, or else the host and the span name. So two paths of an untraced host are one
//! call, unless the spans have `url.template`. A statement that both an ORM and its driver record counts once.

use super::aliases::{FileNames, has_path};
use super::{Access, Target};
use causet_report::outcome::fingerprint;
use causet_traces::calls::{Databases, Family};
use causet_traces::ids::without_id_words;
use causet_traces::private::{is_route_pattern, masked_name, strictly_masked_name, without_secrets};
use causet_traces::semconv;
use causet_traces::statements::{shape, summary};
use causet_traces::store::repair::Renaming;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use causet_traces::transactions::AttributeNames;
use foldhash::HashMap;
use std::borrow::Cow;
use std::rc::Rc;

/// The route as the recorders of release 0.1.4 named it, if that differs.
pub(super) const EARLIER_ROUTE: &str = "causet.earlier_route";

/// Libraries wrap each other's client spans, but not deeper than this.
const MAX_WRAPPERS: usize = 8;

#[derive(Clone)]
pub(super) struct Name {
    pub text: Rc<str>,
    pub target: Target,
    /// Of an answered request: the text that it would have without the span of its handler.
    pub unanswered: Option<Rc<str>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Role {
    Handler,
    Statement,
    Message,
    Request,
}

#[derive(PartialEq, Eq, Hash)]
struct Key {
    role: Role,
    service: Sym,
    party: Sym,
    name: Sym,
    work: usize,
}

/// How routes are named.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Spelling {
    Present,
    /// As in release 0.1.4, which knew fewer routers, and masked parts of regular expressions.
    Earlier,
}

/// How the recorded names of requests become those of a snapshot.
#[derive(Clone, Copy)]
pub(super) struct Vocabulary<'a> {
    pub renaming: &'a Renaming,
    pub file: &'a FileNames,
}

pub(super) struct Names<'a> {
    vocabulary: Option<Vocabulary<'a>>,
    spelling: Spelling,
    earlier_route: AttributeNames,
    url_path: AttributeNames,
    store: &'a SpanStore,
    family: &'a Family,
    databases: Databases,
    known: HashMap<Key, Name>,
}

impl<'a> Names<'a> {
    pub(super) fn new(store: &'a SpanStore, family: &'a Family, spelling: Spelling) -> Self {
        let earlier_route = AttributeNames::new(store, &[EARLIER_ROUTE]);
        let url_path = AttributeNames::new(store, semconv::URL_PATH);
        let databases = Databases::new(store);
        Self {
            vocabulary: None,
            spelling,
            earlier_route,
            url_path,
            store,
            family,
            databases,
            known: HashMap::default(),
        }
    }

    pub(super) fn with_vocabulary(self, vocabulary: Option<Vocabulary<'a>>) -> Self {
        Self { vocabulary, ..self }
    }

    /// Whether a span is the caller's end of a call.
    pub(super) fn is_call(&self, span: StoredSpan<'_>) -> bool {
        match span.kind() {
            SpanKind::Client | SpanKind::Producer => true,
            SpanKind::Server | SpanKind::Consumer => false,
            SpanKind::Internal | SpanKind::Unspecified => self.databases.is_named_by(span),
        }
    }

    pub(super) fn of_handler(&mut self, visit: StoredSpan<'_>) -> Name {
        let name = self.name(Role::Handler, visit.service(), visit);
        let Some(route) = self.earlier_route(visit) else { return name };

        let method = visit.name_text().split(' ').next().unwrap_or_default();
        let text = one_line(&format!("{} {method} {}", visit.service_text(), without_id_words(&route)));
        Name { text: as_in_file(text, self.vocabulary).into(), ..name }
    }

    /// The names in the file that have paths of a handler's route, which it lacks.
    pub(super) fn paths_in_file(&self, handler: &str) -> Vec<&'a str> {
        self.vocabulary.map(|Vocabulary { file, .. }| file.paths_of(handler)).unwrap_or_default()
    }

    /// The name with the path that a visit has requested.
    pub(super) fn requested(&self, visit: StoredSpan<'_>, names: &[&'a str]) -> Option<&'a str> {
        let target = self.url_path.text(visit)?;
        let path = target.split('?').next()?;
        names.iter().copied().find(|name| has_path(name, path))
    }

    /// The recorded name of a visit without its ids, if a route has replaced it.
    pub(super) fn replaced_name(&self, visit: StoredSpan<'_>) -> Option<String> {
        let routed = self.vocabulary?.renaming.routed_name(visit)?;
        (routed != visit.name_text()).then(|| without_id_words(visit.name_text()))
    }

    pub(super) fn earlier_route<'s>(&self, visit: StoredSpan<'s>) -> Option<Cow<'s, str>> {
        self.earlier_route.text(visit).filter(|_| self.spelling == Spelling::Earlier)
    }

    /// A call has the name of the handler that answered it, if one did.
    pub(super) fn of_call(&mut self, call: StoredSpan<'_>) -> Name {
        if !self.is_call(call) {
            return self.of_handler(call);
        }

        let addresses = self.family.addresses(self.store);
        let host = addresses.host(addresses.number(call));
        if self.databases.is_named_by(call) {
            let role = if self.databases.runs_statement(call) { Role::Statement } else { Role::Message };
            return self.name(role, self.databases.named_system(call), call);
        }
        // A message may be handled after the recording has ended.
        if call.kind() == SpanKind::Producer {
            return self.name(Role::Message, Sym::EMPTY, call);
        }

        let calls = self.family.reduced(self.store);
        let below = std::iter::successors(Some(call), |span| {
            calls.children_of(*span).filter(|child| !calls.is_inside(*child)).max_by_key(|child| child.start())
        });
        match below.take(MAX_WRAPPERS).find(|span| !self.is_call(*span)) {
            Some(visit) => {
                Name { unanswered: Some(self.name(Role::Request, host, call).text), ..self.of_handler(visit) }
            }
            None => self.name(Role::Request, host, call),
        }
    }

    fn name(&mut self, role: Role, party: Sym, span: StoredSpan<'_>) -> Name {
        let works = self.family.works(self.store);
        let key = Key { role, service: span.service(), party, name: span.name(), work: works.number(span) };
        let name = self.known.entry(key).or_insert_with(|| {
            let label = Some(works.label(span)).filter(|label| !label.is_empty());
            let operation = match role {
                // The name of the span may be the statement, with its values.
                Role::Statement => {
                    let system = self.store.text(party);
                    label.and_then(|label| summary(label, system)).or_else(|| Some(shape(span.name_text(), system)))
                }
                _ => label.map(str::to_owned),
            };
            let operation = operation.as_deref().unwrap_or(span.name_text());
            let keeps_patterns = role == Role::Handler && self.spelling == Spelling::Present;
            let masked = |operation: &str| match keeps_patterns && operation.split(' ').any(is_route_pattern) {
                true => masked_name(operation),
                false => strictly_masked_name(&without_id_words(operation)),
            };

            let party = self.store.text(party);
            let party = if role == Role::Handler { party.to_owned() } else { host_name(party) };
            let text = |operation: &str| {
                as_in_file(
                    without_separators(&format!("{} {}", masked_name(&party), masked(operation))),
                    self.vocabulary,
                )
            };

            let recorded = text(operation);
            let text = match self.vocabulary.filter(|_| matches!(role, Role::Handler | Role::Request)) {
                Some(Vocabulary { renaming, file }) => {
                    let routed = routed_label(span, operation, renaming).map(|label| text(&label));
                    file.spelling(&recorded, routed.as_ref().unwrap_or(&recorded)).into()
                }
                None => recorded.into(),
            };
            let target = Target { is_unanswered: role == Role::Request, access: access(&masked(operation)) };
            Name { text, target, unanswered: None }
        });
        name.clone()
    }
}

/// Only a snapshot masks secrets. In a comparison of two runs, they are a part of fingerprints, and the report redacts them.
fn as_in_file(name: String, vocabulary: Option<Vocabulary<'_>>) -> String {
    if vocabulary.is_some() { without_secrets(&name) } else { name }
}

/// The name of a test in a snapshot. The cases of one test may differ only in what is masked, so these get a suffix.
pub(super) fn test_without_secrets(name: &str) -> String {
    let is_suffix = |word: &str| {
        word.strip_suffix(')').is_some_and(|digits| digits.len() == 6 && u32::from_str_radix(digits, 16).is_ok())
    };
    if let Some((name, suffix)) = name.rsplit_once(" (").filter(|(_, suffix)| is_suffix(suffix)) {
        return format!("{} ({suffix}", without_secrets(name));
    }

    let masked = without_secrets(name);
    if masked == name { masked } else { format!("{masked} ({:.6})", fingerprint(&[name])) }
}

/// The label that a span would have if it were named after its route.
fn routed_label(span: StoredSpan<'_>, label: &str, renaming: &Renaming) -> Option<String> {
    let routed = renaming.routed_name(span)?;
    let work = label.strip_prefix(span.name_text())?.trim_start();
    Some(if routed.contains(work) { routed } else { format!("{routed} {work}") })
}

pub(super) fn is_served(span: StoredSpan<'_>) -> bool {
    matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
}

/// By trace: whether a span has lost its parent. A call would then be missing from its visit.
pub(super) fn incomplete_traces(store: &SpanStore, family: &Family) -> Vec<bool> {
    let mut is_incomplete = vec![false; store.traces().len()];
    for orphan in family.orphans(store).filter(|span| !is_served(*span)) {
        is_incomplete[orphan.trace()] |= family.roots()[orphan.trace()] != Some(orphan.index() as u32);
    }
    is_incomplete
}

/// What all spellings of a statement's name have in common.
pub(super) fn canonical(name: &str) -> String {
    name.to_lowercase().replace(&format!(" {}.", causet_traces::statements::DEFAULT_SCHEMA), " ")
}

/// What SQL and HTTP define a verb to do. A `POST` may do anything.
fn access(operation: &str) -> Access {
    match operation.split(' ').next() {
        Some("SELECT" | "GET" | "HEAD") => Access::Read,
        Some("INSERT" | "UPDATE" | "DELETE" | "MERGE" | "PUT" | "PATCH") => Access::Write,
        _ => Access::Unknown,
    }
}

/// A host without its port. Addresses differ between machines, so they all have one name.
fn host_name(address: &str) -> String {
    let host = address.split(':').next().unwrap_or_default();
    let is_address = address.matches(':').count() > 1 || host.parse::<std::net::Ipv4Addr>().is_ok();
    if is_address || host == "localhost" { "{host}".to_owned() } else { without_id_words(host) }
}

/// Without the private parts of URLs, and without what has a meaning in a snapshot: line ends, and the separators of names.
pub(super) fn one_line(name: &str) -> String {
    without_separators(&strictly_masked_name(name))
}

fn without_separators(name: &str) -> String {
    let words = name.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let words: Vec<&str> = words.filter(|word| !["", "->", "&", "|"].contains(word)).collect();
    if words.is_empty() { "{unnamed}".to_owned() } else { words.join(" ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_have_no_ids_ports_or_queries() {
        let name = "GET /v2/größe/17/0b9e6f3c-1a2b-4c5d-8e9f-0a1b2c3d4e5f/oauth2?token=abc";
        assert_eq!(without_id_words(name), "GET /v2/größe/{id}/{id}/oauth2");
        assert_eq!(["10.0.0.7:80", "[::1]:80", "pay.example:443"].map(host_name), ["{host}", "{host}", "pay.example"]);
    }
}
