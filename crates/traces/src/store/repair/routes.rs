//! Replaces the concrete path in the name of a span by its declared route: `GET /articles/winter` becomes `GET /articles/{slug}`.
//!
//! A route that one span declares in `http.route` or `url.template` applies to all spans of its [`Owner`], on both sides of a
//! comparison. Otherwise adding the attribute would look like a change of traffic. The user's list comes second.
//! The exception is a path that all sides have, and for which no span declares a route: `/login` may be no `/{page}` at all.
//!
//! A route applies only if it matches the path segment by segment. So `/api/*` of a servlet, or the relative route of a mounted
//! router, merges nothing.

use super::route_list::{RouteList, has_parameter, is_same_route, matches};
use crate::ids::{self, ID_PLACEHOLDER, IdStyles, MANY_NAMES};
use crate::semconv;
use crate::store::spans::SpanTraits;
use crate::store::{Any, Attribute, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// The word of a name that is a concrete path, and that path without its query.
fn concrete_path(name: &str) -> Option<(&str, &str)> {
    let word = name.split(' ').find(|word| word.starts_with('/'))?;
    let path = word.split(['?', '#']).next()?;
    (!has_parameter(path)).then_some((word, path))
}

/// The concrete path of a name without its numeric ids. A synopsis has a name for each of these, but not for each path.
fn path_template(name: &str) -> Option<String> {
    concrete_path(name).map(|(_, path)| ids::without_numeric_ids(path))
}

/// The name with a route in the place of its path. A route without parameters keeps the name.
fn routed(name: &str, route: &str) -> String {
    let Some((word, _)) = concrete_path(name).filter(|_| has_parameter(route)) else { return name.to_owned() };
    let route = format!("/{}", route.trim_start_matches('/'));
    Vec::from_iter(name.split(' ').map(|other| if other == word { &*route } else { other })).join(" ")
}

/// The calls that a service makes, or else its other spans. A server's `/{owner}/{repo}` says nothing about its call to `/v1/rates`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Owner<'a> {
    pub service: &'a str,
    pub is_client: bool,
}

impl<'a> Owner<'a> {
    pub(super) fn of(span: StoredSpan<'a>) -> Self {
        Self { service: span.service_text(), is_client: span.kind() == SpanKind::Client }
    }
}

/// The distinct names of a store, each after its owner.
pub(super) fn names_in(store: &SpanStore) -> impl Iterator<Item = (Owner<'_>, &str)> {
    let mut seen = HashSet::default();
    let spans = store.iter().filter(move |span| seen.insert(RoutedNames::key(*span)));
    spans.map(|span| (Owner::of(span), span.name_text()))
}

/// A recorded name, and the name that its route gives it.
#[derive(Clone, Copy)]
pub struct RoutedName<'a> {
    pub service: &'a str,
    pub recorded: &'a str,
    pub routed: &'a str,
}

/// A span that declares a route for the concrete path in its name.
pub(super) struct RecordedRoute<'a> {
    pub span: StoredSpan<'a>,
    pub route: &'a str,
}

/// One for each owner, route and [`path_template`]: that with the least name. O(names) if there are none; otherwise O(spans).
pub(super) fn recorded_routes(store: &SpanStore) -> Vec<RecordedRoute<'_>> {
    let keys = store.keys(semconv::ROUTE);
    let names = store.traits.iter().map(|traits| traits.name).filter(|_| !keys.is_empty());
    let paths: HashMap<Sym, &str> = names.filter_map(|name| Some((name, concrete_path(store.text(name))?.1))).collect();

    let (mut seen, mut examples) = (HashSet::default(), BTreeMap::new());
    for span in store.iter().take_while(|_| !paths.is_empty()) {
        if let Some(&path) = paths.get(&span.name())
            && let Some(Any::Str(route)) = keys.iter().find_map(|key| span.attribute(*key))
            && seen.insert((RoutedNames::key(span), route))
            && matches(store.text(route), path)
        {
            let route = if has_parameter(store.text(route)) { store.text(route) } else { path };
            // Some libraries record the concrete path as the route.
            if has_parameter(route) || ids::template(route, IdStyles::Numeric).is_none() {
                let key = (Owner::of(span), route, ids::without_numeric_ids(path));
                let example: &mut StoredSpan<'_> = examples.entry(key).or_insert(span);
                *example = std::cmp::min_by_key(*example, span, |span| span.name_text());
            }
        }
    }
    examples.into_iter().map(|((_, route, _), span)| RecordedRoute { span, route }).collect()
}

/// The routes that the spans of one owner declare.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Recorded {
    /// Ascending.
    with_parameters: RouteList,
    /// The paths that are their own route, such as `/articles/new` beside `/articles/{slug}`.
    literal: BTreeSet<String>,
}

impl Recorded {
    fn route(&self, path: &str) -> Option<&String> {
        self.with_parameters.most_specific(path).filter(|_| !self.literal.contains(path))
    }
}

/// The declared routes.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Routes {
    /// By service, and then by [`Owner::is_client`].
    recorded: BTreeMap<String, [Recorded; 2]>,
    pub listed: RouteList,
    /// By service: the [`path_template`]s that fit a recorded route, but for which no span declares one.
    undeclared: BTreeMap<String, BTreeSet<String>>,
    /// By service: the recorded names that no route replaces.
    kept: BTreeMap<String, BTreeSet<String>>,
}

/// A group of traces, and a store with the names of its unread spans.
pub(super) type NamedSide<'a> = [&'a SpanStore; 2];

impl Routes {
    pub(super) fn recorded_in(sides: &[NamedSide<'_>]) -> Self {
        let mut routes = Self::default();
        let mut declared = BTreeSet::new();
        let mut by_owner: BTreeMap<Owner<'_>, BTreeSet<&str>> = BTreeMap::new();
        for RecordedRoute { span, route } in sides.iter().flatten().flat_map(|store| recorded_routes(store)) {
            declared.extend(path_template(span.name_text()).map(|path| (span.service_text(), path)));
            by_owner.entry(Owner::of(span)).or_default().insert(route);
        }
        for (Owner { service, is_client }, own) in by_owner {
            let own = || own.iter().map(|route| (*route).to_owned());
            routes.recorded.entry(service.to_owned()).or_default()[usize::from(is_client)] = Recorded {
                with_parameters: own().filter(|route| has_parameter(route)).collect(),
                literal: own().filter(|route| !has_parameter(route)).collect(),
            };
        }
        routes.recorded.retain(|_, owners| owners.iter().any(|own| !own.with_parameters.is_empty()));
        if routes.is_empty() {
            return routes;
        }

        let paths = sides.iter().map(|side| routes.paths_in(*side));
        let shared = paths.reduce(|all, paths| &all & &paths).unwrap_or_default();
        for (service, path) in &shared - &declared {
            routes.undeclared.entry(service.to_owned()).or_default().insert(path);
        }
        routes
    }

    /// The [`path_template`]s in the services that declare routes, each after its service.
    fn paths_in<'a>(&self, side: NamedSide<'a>) -> BTreeSet<(&'a str, String)> {
        let names = side.into_iter().flat_map(names_in).filter(|(owner, _)| self.recorded.contains_key(owner.service));
        names.filter_map(|(owner, name)| Some((owner.service, path_template(name)?))).collect()
    }

    /// Guesses that many undeclared paths of one route are its ids. A single group of traces can't show which of them recur,
    /// and the attribute may have been added halfway through it.
    pub(super) fn adopt_many_paths(&mut self) {
        for (service, paths) in &mut self.undeclared {
            for owner in &self.recorded[service] {
                let mut by_route: BTreeMap<&String, usize> = BTreeMap::new();
                paths
                    .iter()
                    .filter_map(|path| owner.route(path))
                    .for_each(|route| *by_route.entry(route).or_default() += 1);
                paths.retain(|path| owner.route(path).is_none_or(|route| by_route[route] < MANY_NAMES));
            }
        }
    }

    /// Exempts the names of a side for which `keeps` is true.
    pub(super) fn keep(&mut self, side: NamedSide<'_>, keeps: impl Fn(RoutedName<'_>) -> bool) {
        for (owner, recorded) in side.into_iter().flat_map(names_in) {
            let routed = self.name(owner, recorded).filter(|routed| routed != recorded);
            if routed.is_some_and(|routed| keeps(RoutedName { service: owner.service, recorded, routed: &routed })) {
                self.kept.entry(owner.service.to_owned()).or_default().insert(recorded.to_owned());
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.recorded.is_empty() && self.listed.is_empty()
    }

    fn route(&self, owner: Owner<'_>, name: &str) -> Option<&String> {
        let (_, path) = concrete_path(name)?;
        if self.kept.get(owner.service).is_some_and(|names| names.contains(name)) {
            return None;
        }

        let undeclared = self.undeclared.get(owner.service);
        let recorded = self.recorded.get(owner.service).and_then(|all| all[usize::from(owner.is_client)].route(path));
        let recorded =
            recorded.filter(|_| undeclared.is_none_or(|paths| !paths.contains(&ids::without_numeric_ids(path))));
        recorded.or_else(|| self.listed.first(path))
    }

    /// The name of a span, if its route is declared.
    pub(super) fn name(&self, owner: Owner<'_>, name: &str) -> Option<String> {
        self.route(owner, name).map(|route| routed(name, route))
    }

    /// Drops the routes that a reference has paths for, but no name with, given its services and operations. The others are
    /// spelled as they are there.
    pub(super) fn follow<'a>(&mut self, reference: impl Iterator<Item = [&'a str; 2]> + Clone) {
        let words = reference.clone().flat_map(|[_, name]| name.split(' '));
        let applied: BTreeSet<&str> = words.map(|word| word.trim_start_matches('/')).collect();

        let mut unapplied = BTreeSet::new();
        for [service, name] in reference {
            // The reference may have a guessed id, and the namespace in the name of its service.
            let name = name.replace(ID_PLACEHOLDER, "0");
            for service in [Some(service), service.split_once('/').map(|(_, plain)| plain)].into_iter().flatten() {
                let routes = [false, true].map(|is_client| self.route(Owner { service, is_client }, &name));
                let routes = routes.into_iter().flatten();
                unapplied.extend(routes.filter(|route| !applied.contains(route.trim_start_matches('/'))).cloned());
            }
        }

        let spellings: RouteList = applied.iter().map(|word| (*word).to_owned()).collect();
        let as_in_reference = |route: &String| match spellings.same_as(route) {
            Some(other) if !applied.contains(route.trim_start_matches('/')) => format!("/{other}"),
            _ => route.clone(),
        };
        self.listed = self.listed.iter().filter(|route| !unapplied.contains(*route)).cloned().collect();
        for own in self.recorded.values_mut().flatten() {
            let kept = own.with_parameters.iter().filter(|route| !unapplied.contains(*route));
            own.with_parameters = BTreeSet::from_iter(kept.map(as_in_reference)).into_iter().collect();
        }
    }
}

/// The names that routes give to the spans of a store.
pub(super) struct RoutedNames {
    /// By service, kind and recorded name.
    names: HashMap<(Sym, SpanKind, Sym), String>,
}

impl RoutedNames {
    pub(super) fn new(store: &SpanStore, routes: &Routes) -> Self {
        let mut seen = HashSet::default();
        let spans = store.iter().take_while(|_| !routes.is_empty()).filter(|span| seen.insert(Self::key(*span)));
        let routed = |span| Some((Self::key(span), routes.name(Owner::of(span), span.name_text())?));
        Self { names: spans.filter_map(routed).collect() }
    }

    fn key(span: StoredSpan<'_>) -> (Sym, SpanKind, Sym) {
        (span.service(), span.kind(), span.name())
    }

    fn of(&self, span: StoredSpan<'_>) -> Option<&str> {
        self.names.get(&Self::key(span)).map(String::as_str).filter(|name| *name != span.name_text())
    }

    pub(super) fn all(&self) -> BTreeSet<&str> {
        self.names.values().map(String::as_str).collect()
    }

    /// Renames the spans of the store that this was made of, and returns their number.
    pub(super) fn apply(&self, store: &mut Cow<'_, SpanStore>) -> usize {
        if self.names.is_empty() {
            return 0;
        }

        let renamed: Vec<(usize, &str)> =
            store.iter().filter_map(|span| Some((span.index(), self.of(span)?))).collect();
        if renamed.is_empty() {
            return 0;
        }

        let store = store.to_mut();
        let texts = Vec::from_iter(self.all().into_iter().flat_map(|name| name.split(' ').chain([name])));
        let symbols: HashMap<&str, Sym> = texts.iter().copied().zip(store.strings.intern_all(&texts)).collect();

        // Spans of one name may be in different services, so they can't keep sharing their traits.
        let mut added: HashMap<SpanTraits, u32> = HashMap::default();
        let keys = store.keys(semconv::ROUTE);
        for &(span, name) in &renamed {
            respell_route(store, span, name, &keys, &symbols);
            let traits = SpanTraits { name: symbols[name], ..store.traits[store.spans.traits[span] as usize] };
            store.spans.traits[span] = *added.entry(traits).or_insert_with(|| {
                store.traits.push(traits);
                store.traits.len() as u32 - 1
            });
        }
        store.index_urls_again();
        renamed.len()
    }
}

/// Makes the route that a span declares read like the one in its new name. Comparisons tell requests apart by that attribute
/// too, so a renamed parameter would leave each side with an operation of its own.
fn respell_route(store: &mut SpanStore, span: usize, name: &str, keys: &[Sym], symbols: &HashMap<&str, Sym>) {
    let rows = store.spans.attributes[span];
    let declared = keys.iter().find_map(|key| Some((*key, store.attributes.find(rows, *key)?)));
    let Some((key, Any::Str(route))) = declared else { return };
    let route = store.text(route);
    let Some(spelling) = name.split(' ').find(|word| !word.contains(route) && is_same_route(route, word)) else {
        return;
    };

    let spelling = Any::Str(symbols[spelling]);
    let respelled = |(own, value): Attribute| (own, if own == key { spelling } else { value }.into());
    let attributes = Vec::from_iter(store.attributes.pairs(rows).map(respelled));
    store.spans.attributes[span] = store.attributes.push_rows(attributes.into_iter());
}

#[cfg(test)]
mod tests {
    use super::{Owner, Routes};

    #[test]
    fn a_route_replaces_only_a_concrete_path_that_it_matches() {
        let owner = Owner { service: "web", is_client: false };
        let named = |name, route: &str| {
            Routes { listed: [route.to_owned()].into_iter().collect(), ..Routes::default() }.name(owner, name)
        };
        for route in ["/a/{slug}", "/a/:slug", "/a/<str:slug>/", "/a/[slug]", "/a/w{rest}"] {
            assert_eq!(named("GET /a/winter?page=2 ok", route), Some(format!("GET {route} ok")));
        }
        assert_eq!(named("/a/winter", "a/<slug>").as_deref(), Some("/a/<slug>"));

        for route in ["/a/*", "/{slug}", "/b/{slug}", "/a/{slug}/c", "/a/{name}.json"] {
            assert_eq!(named("GET /a/winter", route), None, "{route}");
        }
        assert_eq!(named("GET /a/winter", "/a/winter").as_deref(), Some("GET /a/winter"));
        assert_eq!(["GET", "GET /a/", "GET /a/{id}"].map(|name| named(name, "/a/{slug}")), [None, None, None]);
    }

    #[test]
    fn a_declared_route_is_spelled_as_in_the_reference() {
        let owner = Owner { service: "web", is_client: false };
        let mut routes = Routes::default();
        let [served, _] = routes.recorded.entry("web".to_owned()).or_default();
        served.with_parameters = ["/a/{id}".to_owned()].into_iter().collect();

        routes.follow([["web", "GET /a/{slug}"]].into_iter());
        assert_eq!(routes.name(owner, "GET /a/winter").as_deref(), Some("GET /a/{slug}"));
    }
}
