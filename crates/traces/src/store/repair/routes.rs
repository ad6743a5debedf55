//! Replaces the concrete path in the name of a span by its declared route: `GET /articles/winter` becomes `GET /articles/{slug}`.
//!
//! The user lists the routes. One applies only if it matches the path segment by segment.

use crate::store::spans::SpanTraits;
use crate::store::{SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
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

/// The name with the first of some routes that matches its path. One without parameters leaves the name to the guesses.
pub(super) fn routed<'a>(name: &str, mut routes: impl Iterator<Item = &'a str>) -> Option<String> {
    let (word, path) = concrete_path(name)?;
    let route = routes.find(|route| matches(route, path)).filter(|route| has_parameter(route))?;
    let route = format!("/{}", route.trim_start_matches('/'));
    Some(Vec::from_iter(name.split(' ').map(|other| if other == word { &*route } else { other })).join(" "))
}

/// The names that routes give to the spans of a store.
pub(super) struct RoutedNames {
    names: HashMap<Sym, String>,
}

impl RoutedNames {
    pub(super) fn new(store: &SpanStore, listed: &[String]) -> Self {
        let names = store.traits.iter().map(|traits| traits.name).filter(|_| !listed.is_empty());
        let routed = |name| Some((name, routed(store.text(name), listed.iter().map(String::as_str))?));
        Self { names: names.filter_map(routed).collect() }
    }

    fn of(&self, span: StoredSpan<'_>) -> Option<&str> {
        self.names.get(&span.name()).map(String::as_str)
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
        let names = Vec::from_iter(self.all());
        let symbols: HashMap<&str, Sym> = names.iter().copied().zip(store.strings.intern_all(&names)).collect();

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
