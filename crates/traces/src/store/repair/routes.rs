//! Replaces the concrete path in the name of a span by its declared route: `GET /articles/winter` becomes `GET /articles/{slug}`.
//!
//! The span's own `http.route` or `url.template` comes first, and then the user's list. A route applies only if it matches the path
//! segment by segment. So `/api/*` of a servlet, or the relative route of a mounted router, merges nothing. Neither does a route
//! without parameters, since some libraries record the concrete path as the route.

use crate::semconv;
use crate::store::spans::SpanTraits;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashSet};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// The text before and after the parameter in a segment: `{id}`, `:id`, `<int:id>`, `[id]` or `{name}.json`.
fn around_parameter(segment: &str) -> Option<[&str; 2]> {
    if segment.starts_with(':') {
        return Some(["", ""]);
    }
    let start = segment.find(['{', '<', '['])?;
    let end = segment.rfind(['}', '>', ']']).filter(|end| *end > start)?;
    Some([&segment[..start], &segment[end + 1..]])
}

fn has_parameter(path: &str) -> bool {
    path.split('/').any(|segment| around_parameter(segment).is_some())
}

/// Django's routes have no leading slash, and many routers ignore a trailing one.
fn matches(route: &str, path: &str) -> bool {
    let [route, path] = [route, path].map(|text| text.trim_matches('/').split('/'));
    let fits = |(pattern, segment): (&str, &str)| match around_parameter(pattern) {
        Some([before, after]) => {
            segment.strip_prefix(before).and_then(|rest| rest.strip_suffix(after)).is_some_and(|id| !id.is_empty())
        }
        None => pattern == segment,
    };
    route.clone().count() == path.clone().count() && route.zip(path).all(fits)
}

/// The word of a name that is a concrete path, and that path without its query.
fn concrete_path(name: &str) -> Option<(&str, &str)> {
    let word = name.split(' ').find(|word| word.starts_with('/'))?;
    let path = word.split(['?', '#']).next()?;
    (!has_parameter(path)).then_some((word, path))
}

/// The name with the first of some routes that matches its path. One without parameters keeps the name.
pub(super) fn routed<'a>(name: &str, mut routes: impl Iterator<Item = &'a str>) -> Option<String> {
    let (word, path) = concrete_path(name)?;
    let route = routes.find(|route| matches(route, path)).filter(|route| has_parameter(route))?;
    let route = format!("/{}", route.trim_start_matches('/'));
    Some(Vec::from_iter(name.split(' ').map(|other| if other == word { &*route } else { other })).join(" "))
}

/// The names that routes give to the spans of a store.
pub(super) struct RoutedNames {
    keys: Vec<Sym>,
    /// The names that have a concrete path.
    concrete: HashSet<Sym>,
    /// By name and the span's own route.
    names: HashMap<(Sym, Sym), Option<String>>,
}

impl RoutedNames {
    /// O(names) unless some have a concrete path and routes are declared; then O(spans).
    pub(super) fn new(store: &SpanStore, listed: &[String]) -> Self {
        let keys = store.keys(semconv::ROUTE);
        let mut found = Self { keys, concrete: HashSet::default(), names: HashMap::default() };
        if !found.keys.is_empty() || !listed.is_empty() {
            let names = store.traits.iter().map(|traits| traits.name);
            found.concrete.extend(names.filter(|name| concrete_path(store.text(*name)).is_some()));
        }
        if found.concrete.is_empty() {
            return found;
        }

        for span in store.iter() {
            let Some((name, route)) = found.key(span) else { continue };
            let own = Some(store.text(route)).filter(|route| !route.is_empty());
            // A concrete path in the place of a route must not hide the user's list.
            let routes = own.into_iter().filter(|route| has_parameter(route)).chain(listed.iter().map(String::as_str));
            found.names.entry((name, route)).or_insert_with(|| routed(store.text(name), routes));
        }
        found.names.retain(|_, name| name.is_some());
        found
    }

    fn key(&self, span: StoredSpan<'_>) -> Option<(Sym, Sym)> {
        self.concrete.contains(&span.name()).then(|| match self.keys.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Str(route)) => (span.name(), route),
            _ => (span.name(), Sym::EMPTY),
        })
    }

    pub(super) fn of(&self, span: StoredSpan<'_>) -> Option<&str> {
        if self.names.is_empty() { None } else { self.names.get(&self.key(span)?)?.as_deref() }
    }

    pub(super) fn all(&self) -> BTreeSet<&str> {
        self.names.values().flatten().map(String::as_str).collect()
    }

    /// Renames the spans of the store that this was made of, and returns their number.
    pub(super) fn apply(&self, store: &mut Cow<'_, SpanStore>) -> usize {
        let renamed: Vec<(usize, &str)> =
            store.iter().filter_map(|span| Some((span.index(), self.of(span)?))).collect();
        if renamed.is_empty() {
            return 0;
        }

        let store = store.to_mut();
        let names = Vec::from_iter(self.all());
        let symbols: HashMap<&str, Sym> = names.iter().copied().zip(store.strings.intern_all(&names)).collect();

        // Spans of one name may have different routes, so they can't keep sharing their traits.
        let mut added: HashMap<SpanTraits, u32> = HashMap::default();
        for &(span, name) in &renamed {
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

#[cfg(test)]
mod tests {
    use super::routed;

    #[test]
    fn a_route_replaces_only_a_concrete_path_that_it_matches() {
        let named = |name, route| routed(name, [route].into_iter());
        for route in ["/a/{slug}", "/a/:slug", "/a/<str:slug>/", "/a/[slug]", "/a/w{rest}"] {
            assert_eq!(named("GET /a/winter?page=2 ok", route), Some(format!("GET {route} ok")));
        }
        assert_eq!(named("/a/winter", "a/<slug>").as_deref(), Some("/a/<slug>"));

        for route in ["/a/*", "/{slug}", "/b/{slug}", "/a/{slug}/c", "/a/{name}.json", "/a/winter"] {
            assert_eq!(named("GET /a/winter", route), None, "{route}");
        }
        assert_eq!(["GET", "GET /a/", "GET /a/{id}"].map(|name| named(name, "/a/{slug}")), [None, None, None]);
    }
}
