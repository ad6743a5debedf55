//! Repairs of the names of spans and services.
//!
//! These guesses are for the names without a declared route; see [`super::routes`].
//! Only path segments count as ids, so `process order 17` keeps its name. A segment is an id if it is a UUID or a long
//! number, or if enough names differ only there. A comparison reveals more ids; see [`super::regenerated`].

use super::regenerated;
use super::routes::{Owner, RecordedRoute, RoutedName, Routes, names_in, recorded_routes};
use crate::ids::{self, ID_PLACEHOLDER, IdStyles, MANY_NAMES, NameTemplate, SEVERAL_NAMES};
use crate::semconv;
use crate::store::synopsis::{Name, Synopsis};
use crate::store::urls::SERVERS;
use crate::store::{Any, NewSpan, Resource, SpanStore, StoreBuilder, StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// These begin the last part of a [`Name`] that has a route in the place of a server, whose name can't contain a slash.
const SERVED_ROUTE: &str = "served/";
const CALLED_ROUTE: &str = "called/";

/// By the length of the longest id: how many names must differ only in it. Small numbers are often versions, shards or
/// status codes.
fn min_names(id_length: usize) -> usize {
    match id_length {
        0..=2 => MANY_NAMES,
        3..=5 => SEVERAL_NAMES,
        _ => 1,
    }
}

/// Which names are rewritten. Traces that are compared need the same.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Renaming {
    pub(super) routes: Routes,
    pub(super) templates: Templates,
    /// The services that are told apart by their namespace.
    pub(super) services: BTreeSet<String>,
    /// Service and name of operations whose URLs name no peers, because other stores have many more of them.
    pub(super) scattered: BTreeSet<[String; 2]>,
}

/// What becomes of a recorded span name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Renamed {
    /// If no route were declared.
    pub guessed: String,
    pub shown: String,
}

/// The templates that replace span names. `/orders/{id}` may stand for numbers, and still leave `/orders/export2024` alone.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Templates {
    numeric: BTreeSet<String>,
    any_style: BTreeSet<String>,
    /// By name, with its numeric template applied: the result of [`regenerated::templates`].
    regenerated: BTreeMap<String, String>,
}

impl Templates {
    fn of(&self, name: &str) -> Option<&String> {
        self.in_style(IdStyles::Any, name).or_else(|| {
            let numeric = self.in_style(IdStyles::Numeric, name);
            self.regenerated.get(numeric.map_or(name, String::as_str)).or(numeric)
        })
    }

    fn in_style(&self, styles: IdStyles, name: &str) -> Option<&String> {
        let templates = if styles == IdStyles::Numeric { &self.numeric } else { &self.any_style };
        Some(templates).filter(|templates| !templates.is_empty())?.get(&ids::template(name, styles)?.text)
    }

    /// Adds the templates that a comparison reveals.
    fn add_regenerated(&mut self, stores: [&SpanStore; 2]) {
        let recorded = stores.map(|store| {
            let unread = store.synopsis().into_iter().flat_map(|all| &all.names).map(|[_, _, name, _]| name.as_str());
            BTreeSet::from_iter(names(store).into_iter().map(|name| store.text(name)).chain(unread))
        });

        // Names with many numbers appear as their template, because a synopsis keeps only some of them.
        let sides = recorded.each_ref().map(|names| {
            names.iter().map(|&name| self.in_style(IdStyles::Numeric, name).map_or(name, String::as_str)).collect()
        });
        let mut regenerated = regenerated::templates(&sides);

        // A name that both sides recorded with a placeholder is compared as it is. Other calls would dilute its regression.
        regenerated.retain(|name, template| {
            let is_recorded = recorded.iter().all(|names| names.contains(template.as_str()));
            !is_recorded && self.in_style(IdStyles::Any, name).is_none()
        });
        self.regenerated = regenerated;
    }

    /// Adopts the templates among the names of a reference, and drops those that it did not apply.
    fn follow<'a>(&mut self, names: impl Iterator<Item = &'a str> + Clone) {
        // These stand for certain names only, and must not take in the ones that both sides have.
        let regenerated: BTreeSet<&str> = self.regenerated.values().map(String::as_str).collect();
        let is_applied = |name: &&str| name.contains(ID_PLACEHOLDER) && !regenerated.contains(name);
        let applied = names.clone().filter(is_applied).map(str::to_owned);
        self.any_style.extend(applied.clone());
        for name in names {
            if let Some(template) = ids::template(name, IdStyles::Any) {
                self.any_style.remove(&template.text);
            }
            if let Some(template) = ids::template(name, IdStyles::Numeric) {
                self.numeric.remove(&template.text);
            }
        }
        self.numeric.extend(applied);
    }
}

impl Renaming {
    /// For the spans of some stores together.
    pub fn of(stores: &[&SpanStore]) -> Self {
        let unread = Vec::from_iter(stores.iter().map(|store| unread_names(store)));
        let sides = stores.iter().zip(&unread).map(|(store, unread)| [*store, unread]);
        let compared = Vec::from_iter(sides.clone().filter(|[store, _]| !store.has_empty_inputs()));
        let mut routes = Routes::recorded_in(&compared);
        if compared.len() == 1 {
            routes.adopt_many_paths();
        }

        let stores = &Vec::from_iter(sides.flatten());
        let mut namespaces: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (store, of) in stores.iter().flat_map(|store| store.resources.iter().map(move |of| (store, of))) {
            namespaces.entry(store.text(of.service)).or_default().extend(namespace(store, of));
        }
        let services = namespaces.into_iter().filter(|(_, namespaces)| namespaces.len() > 1);
        let services = services.map(|(name, _)| name.to_owned()).collect();
        Self { routes, templates: name_templates(stores), services, scattered: BTreeSet::new() }
    }

    /// Only by the routes that the spans declare or the user has listed, without any guess. The names for which `keeps` is
    /// true stay as they were recorded.
    pub fn declared(store: &SpanStore, listed: &[String], keeps: impl Fn(RoutedName<'_>) -> bool) -> Self {
        let side = [store, &unread_names(store)];
        let mut renaming = Self { routes: Routes::recorded_in(&[side]), ..Self::default() }.with_routes(listed);
        if !renaming.routes.is_empty() {
            renaming.routes.keep(side, keeps);
        }
        renaming
    }

    /// The name of a recorded span, if its route is declared.
    pub fn routed_name(&self, span: StoredSpan<'_>) -> Option<String> {
        self.routes.name(Owner::of(span), span.name_text())
    }

    /// The name of a recorded span, if it seems to have an id.
    pub(crate) fn guessed_name(&self, span: StoredSpan<'_>) -> Option<&String> {
        self.templates.of(span.name_text())
    }

    /// For the two sides of a comparison, which together reveal more ids than each one alone.
    pub fn between(base: &SpanStore, head: &SpanStore) -> Self {
        let mut renaming = Self::of(&[base, head]);
        renaming.templates.add_regenerated([base, head]);
        renaming
    }

    /// With the routes that the user has listed.
    pub fn with_routes(mut self, routes: &[String]) -> Self {
        self.routes.listed = routes.iter().cloned().collect();
        self
    }

    /// What becomes of the names of a store, unless no route is declared.
    pub fn routed_names(&self, store: &SpanStore) -> BTreeSet<Renamed> {
        if self.routes.is_empty() {
            return BTreeSet::new();
        }

        let unread = unread_names(store);
        let renamed = |(owner, name): (Owner<'_>, &str)| {
            let guessed = self.templates.of(name).map_or(name, String::as_str).to_owned();
            Renamed { shown: self.routes.name(owner, name).unwrap_or_else(|| guessed.clone()), guessed }
        };
        names_in(store).chain(names_in(&unread)).map(renamed).collect()
    }

    /// The same span names with the services of one side alone, since a reference may come from another namespace.
    pub fn for_side(&self, side: &SpanStore) -> Self {
        Self { routes: self.routes.clone(), templates: self.templates.clone(), ..Self::of(&[side]) }
    }

    /// For the parts of some traces, given the [`store_of_names`] of all parts.
    pub fn for_parts(self, names: &SpanStore) -> Self {
        Self { scattered: names.repaired().with_names(&self).store.scattered(), ..self }
    }

    /// Follows a reference that is already counted, given its services and operations: what is rewritten there is rewritten,
    /// and what is kept there is kept.
    pub fn like<'a>(mut self, reference: impl Iterator<Item = [&'a str; 2]> + Clone) -> Self {
        self.routes.follow(reference.clone());
        self.templates.follow(reference.clone().map(|[_, name]| name));
        for [service, _] in reference.clone() {
            self.services.remove(service);
        }
        let plain: BTreeSet<&str> = reference.clone().map(|[service, _]| service).collect();
        for [service, _] in reference {
            let qualified = service.split_once('/').map(|(_, service)| service);
            self.services.extend(qualified.filter(|service| !plain.contains(service)).map(str::to_owned));
        }
        self
    }
}

fn namespace<'a>(store: &'a SpanStore, resource: &Resource) -> Option<&'a str> {
    match store.attributes.pairs(resource.attributes).find(|(key, _)| store.text(*key) == "service.namespace")?.1 {
        Any::Str(namespace) if namespace != Sym::EMPTY => Some(store.text(namespace)),
        _ => None,
    }
}

/// Enough names of a store to decide a [`Renaming`], also together with those of other stores.
pub fn telling_names(store: &SpanStore) -> BTreeSet<Name> {
    let server = |span| store.url_server_text(span).unwrap_or_default();
    let mut seen = foldhash::HashSet::default();
    let used = store.iter().map(|span| (span.resource_id(), span.name(), server(span))).filter(|it| seen.insert(*it));
    let mut by_template: BTreeMap<_, BTreeMap<(usize, &str), BTreeSet<&str>>> = BTreeMap::new();
    for (resource, name, server) in used {
        let (of, name) = (&store.resources[resource.index()], store.text(name));
        let NameTemplate { text: template, id_length } = ids::template(name, IdStyles::Numeric)
            .unwrap_or_else(|| NameTemplate { text: name.to_owned(), id_length: 0 });
        let key = (store.text(of.service), namespace(store, of).unwrap_or_default(), template);
        by_template.entry(key).or_default().entry((id_length, name)).or_default().insert(server);
    }
    // One more than allowed, and the empty one.
    let enough = SERVERS + 2;
    let mut telling = BTreeSet::new();
    for ((service, namespace, _), names) in &by_template {
        let calls = |most_names: usize, most_servers: usize| {
            let longest = names.iter().rev().take(most_names);
            longest.flat_map(move |((_, name), servers)| servers.iter().take(most_servers).map(move |to| (*to, *name)))
        };
        // The names may all become the template.
        let of_template: BTreeMap<&str, &str> = calls(usize::MAX, usize::MAX).collect();
        let calls = calls(min_names(0), enough).chain(of_template.into_iter().take(enough));
        telling.extend(calls.map(|(server, name)| [*service, *namespace, name, server].map(str::to_owned)));
    }

    for RecordedRoute { span, route } in recorded_routes(store) {
        let namespace = namespace(store, &store.resources[span.resource_id().index()]).unwrap_or_default();
        let route = format!("{}{route}", if Owner::of(span).is_client { CALLED_ROUTE } else { SERVED_ROUTE });
        telling.insert([span.service_text(), namespace, span.name_text(), &route].map(str::to_owned));
    }
    telling
}

/// A store with a span for each name in the synopsis of an excerpt.
pub(crate) fn unread_names(store: &SpanStore) -> SpanStore {
    store_of_names(store.synopsis().into_iter().flat_map(|all| &all.names))
}

impl Synopsis {
    /// Whether a span declares a route for the concrete path in its name.
    pub(crate) fn has_routes(&self) -> bool {
        self.names.iter().any(|[.., route]| route.starts_with(SERVED_ROUTE) || route.starts_with(CALLED_ROUTE))
    }
}

/// A store with a span for each name.
pub fn store_of_names<'a>(names: impl Iterator<Item = &'a Name>) -> SpanStore {
    const UNSPECIFIED: i32 = 0;
    const CLIENT: i32 = 3;
    let mut builder = StoreBuilder::new();
    for (id, [service, namespace, name, server]) in (1..).zip(names.collect::<BTreeSet<_>>()) {
        let resource = builder.resource_of(&[("service.name", service), ("service.namespace", namespace)]);
        let name = builder.string(name);
        let (kind, key, value) = match (server.strip_prefix(SERVED_ROUTE), server.strip_prefix(CALLED_ROUTE)) {
            (Some(route), _) => (UNSPECIFIED, semconv::ROUTE[0], route.to_owned()),
            (_, Some(route)) => (CLIENT, semconv::ROUTE[0], route.to_owned()),
            _ => (if server.is_empty() { UNSPECIFIED } else { CLIENT }, "url.full", format!("http://{server}")),
        };
        let attribute = (builder.string(key), Any::Str(builder.string(&value)));
        let attributes = builder.rows(&[attribute]);
        builder.span(NewSpan { trace_id: 1, id, name, resource, kind, attributes, ..NewSpan::default() });
    }
    builder.finish()
}

/// The templates of the span names with ids in some stores, such as `GET /users/{id}`.
fn name_templates(stores: &[&SpanStore]) -> Templates {
    let names: BTreeSet<&str> =
        stores.iter().flat_map(|store| names(store).into_iter().map(|name| store.text(name))).collect();

    // By template: the number of names, and the length of their longest id.
    let mut numeric: BTreeMap<String, (usize, usize)> = BTreeMap::new();
    // By template: the names that remain distinct without their numeric ids.
    let mut random: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for name in names {
        let Some(general) = ids::template(name, IdStyles::Any) else { continue };
        let specific = ids::template(name, IdStyles::Numeric);

        let variants = random.entry(general.text).or_default();
        if variants.len() < SEVERAL_NAMES {
            variants.insert(specific.as_ref().map_or(name, |template| template.text.as_str()).to_owned());
        }
        if let Some(NameTemplate { text, id_length }) = specific {
            let (count, longest) = numeric.entry(text).or_default();
            *count += 1;
            *longest = id_length.max(*longest);
        }
    }

    numeric.retain(|_, (count, longest)| *count >= min_names(*longest));
    random.retain(|_, variants| {
        let codes = variants.iter().map(|name| ids::long_codes(name)).filter(|codes| !codes.is_empty());
        variants.len() >= SEVERAL_NAMES || codes.collect::<BTreeSet<_>>().len() > 1
    });
    Templates {
        numeric: numeric.into_keys().collect(),
        any_style: random.into_keys().collect(),
        regenerated: BTreeMap::new(),
    }
}

fn names(store: &SpanStore) -> BTreeSet<Sym> {
    store.traits.iter().map(|traits| traits.name).collect()
}

fn names_with_statements(store: &SpanStore) -> BTreeSet<Sym> {
    let statements = store.attributes().projection(&store.keys(semconv::DB_STATEMENT));
    store.iter().filter(|span| statements.has_any(span.attributes())).map(|span| span.name()).collect()
}

/// The `declared` names stay as they are.
pub(super) fn apply_templates(
    store: &mut Cow<'_, SpanStore>,
    templates: &Templates,
    declared: &BTreeSet<&str>,
) -> usize {
    if templates.numeric.is_empty() && templates.any_style.is_empty() && templates.regenerated.is_empty() {
        return 0;
    }

    // Redaction recognizes a statement in a name only by the templates that its form suggests.
    let statements = if templates.regenerated.is_empty() { BTreeSet::new() } else { names_with_statements(store) };
    let template = |name: Sym| {
        let template = templates.of(store.text(name)).filter(|_| !declared.contains(store.text(name)))?;
        let is_safe = !statements.contains(&name) || ids::templates(store.text(name)).any(|known| known == *template);
        is_safe.then_some((name, template.as_str()))
    };
    let (old, new): (Vec<Sym>, Vec<&str>) = names(store).into_iter().filter_map(template).unzip();
    if old.is_empty() {
        return 0;
    }
    let store = store.to_mut();
    let renamed: HashMap<Sym, Sym> = old.into_iter().zip(store.strings.intern_all(&new)).collect();
    let spans = store.iter().filter(|span| renamed.contains_key(&span.name())).count();
    store.traits.iter_mut().for_each(|traits| traits.name = *renamed.get(&traits.name).unwrap_or(&traits.name));
    store.index_urls_again();
    spans
}

/// A service's name is only unique within its `service.namespace`. Where one name is in several, it becomes `namespace/name`.
pub(super) fn qualify_services(store: &mut Cow<'_, SpanStore>, services: &BTreeSet<String>) -> usize {
    let qualified = |of: &Resource| {
        let service = services.get(store.text(of.service))?;
        Some(format!("{}/{service}", namespace(store, of)?))
    };
    let names: Vec<Option<String>> = store.resources.iter().map(qualified).collect();
    if names.iter().all(Option::is_none) {
        return 0;
    }
    let store = store.to_mut();
    let symbols = store.strings.intern_all(&names.iter().flatten().map(String::as_str).collect::<Vec<_>>());
    let renamed = store.resources.iter_mut().zip(&names).filter(|(_, name)| name.is_some());
    renamed.zip(symbols).for_each(|((resource, _), symbol)| resource.service = symbol);
    store.processes.take();
    store.index_urls_again();
    store.iter().filter(|span| names[span.resource_id().index()].is_some()).count()
}
