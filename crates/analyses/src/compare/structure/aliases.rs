//! Finds a handler or a call in a snapshot that has it under another name.
//!
//! The name of a request depends on its instrumentation. `web GET /articles/{slug}` may be in the file as `web GET`,
//! `web GET /articles/winter` or `web GET /articles/{id}`, and with the route after either path.

use causet_traces::ids::ID_PLACEHOLDER;
use causet_traces::store::repair::{fits_route, has_parameter, is_same_route};
use std::collections::BTreeSet;

/// The parts of a name that ends in a path or a route.
#[derive(Clone, Copy)]
struct RequestName<'a> {
    /// The service and the method.
    start: &'a str,
    /// The path before the route, if the name has both.
    path: Option<&'a str>,
    /// The last word.
    route: &'a str,
    without_route: &'a str,
}

impl<'a> RequestName<'a> {
    fn parse(name: &'a str) -> Option<Self> {
        let (without_route, route) = name.rsplit_once(' ').filter(|(_, route)| route.contains('/'))?;
        let path = without_route.rsplit_once(' ').filter(|(_, path)| path.starts_with('/'));
        let (start, path) = path.map_or((without_route, None), |(start, path)| (start, Some(path)));
        Some(Self { start, path, route, without_route })
    }

    /// Whether this name in a file stands for all requests of another one's route.
    fn covers(self, other: Self) -> bool {
        let is_guess = || self.path.is_none() && !has_parameter(&self.route.replace(ID_PLACEHOLDER, "0"));
        let is_equal = self.route.trim_matches('/') == other.route.trim_matches('/');
        self.start == other.start
            && self.path.is_none_or(has_parameter)
            && is_same_route(self.route, other.route)
            && (is_equal || is_guess())
    }
}

/// Whether a name has this concrete path.
pub(super) fn has_path(name: &str, path: &str) -> bool {
    RequestName::parse(name).is_some_and(|name| name.path.unwrap_or(name.route) == path)
}

/// The names of the handlers and calls in a file, or in one of its tests.
#[derive(Default)]
pub(super) struct FileNames(BTreeSet<String>);

impl FromIterator<String> for FileNames {
    fn from_iter<T: IntoIterator<Item = String>>(names: T) -> Self {
        Self(names.into_iter().collect())
    }
}

impl FileNames {
    /// The most specific alias of a request that the file has; otherwise its name by its route.
    pub(super) fn spelling<'a>(&'a self, recorded: &'a str, routed: &'a str) -> &'a str {
        let known = |name: &str| self.0.get(name).map(String::as_str);
        let without_route = RequestName::parse(recorded).and_then(|name| known(name.without_route));

        known(recorded)
            .or(without_route.filter(|name| name.contains('/') && !has_parameter(name)))
            .or_else(|| known(routed))
            .or_else(|| self.covering(RequestName::parse(routed).filter(|name| has_parameter(name.route))?))
            .or(without_route.filter(|name| !self.tells_routes_of(name)))
            .unwrap_or(routed)
    }

    fn requests(&self) -> impl Iterator<Item = (&str, RequestName<'_>)> {
        self.0.iter().filter_map(|text| Some((text.as_str(), RequestName::parse(text)?)))
    }

    /// A name with the route itself is preferred to a guess.
    fn covering(&self, request: RequestName<'_>) -> Option<&str> {
        let covering = self.requests().filter(|(_, known)| known.covers(request));
        covering.min_by_key(|(_, known)| known.path.is_none()).map(|(text, _)| text)
    }

    /// If the file has routes beside `web GET`, a further route is new, and was no part of it.
    fn tells_routes_of(&self, name: &str) -> bool {
        self.requests().any(|(_, known)| known.without_route == name)
    }

    /// The names that have paths of a route which the file lacks: those that state the route, or else those that fit it.
    pub(super) fn paths_of(&self, name: &str) -> Vec<&str> {
        let is_new_route = |request: &RequestName<'_>| has_parameter(request.route) && !self.0.contains(name);
        let Some(request) = RequestName::parse(name).filter(is_new_route) else { return Vec::new() };

        let fits = |known: &RequestName<'_>| match known.path {
            Some(_) => is_same_route(request.route, known.route),
            None => fits_route(request.route, known.route),
        };
        let mut paths =
            Vec::from_iter(self.requests().filter(|(_, known)| known.start == request.start && fits(known)));
        if paths.iter().any(|(_, known)| known.path.is_some()) {
            paths.retain(|(_, known)| known.path.is_some());
        }
        paths.into_iter().map(|(text, _)| text).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::FileNames;

    fn file(names: &[&str]) -> FileNames {
        names.iter().map(|name| format!("web {name}")).collect()
    }

    #[test]
    fn a_request_takes_the_most_specific_name_in_the_file() {
        let (recorded, routed) = ("web GET /a/winter /a/{slug}", "web GET /a/{slug}");
        let aliases =
            ["GET /a/winter /a/{slug}", "GET /a/winter", "GET /a/{slug}", "GET /a/{id} /a/{slug}", "GET /a/{id}"];
        for first in 0..aliases.len() {
            assert_eq!(file(&aliases[first..]).spelling(recorded, routed), format!("web {}", aliases[first]));
        }

        assert_eq!(file(&["GET"]).spelling(routed, routed), "web GET");
        for others in [&["GET", "GET /b"][..], &["POST /a/{id}"], &["GET /a/<int:id>"], &["GET /a/spring /a/{slug}"]] {
            assert_eq!(file(others).spelling(routed, routed), routed, "{others:?}");
        }
    }

    #[test]
    fn paths_that_state_a_route_exclude_those_that_only_fit_it() {
        assert_eq!(file(&["GET /a/new", "GET /b/x"]).paths_of("web GET /a/{slug}"), ["web GET /a/new"]);
        assert_eq!(
            file(&["GET /a/new", "GET /a/x /a/{slug}"]).paths_of("web GET /a/{slug}"),
            ["web GET /a/x /a/{slug}"]
        );
    }
}
