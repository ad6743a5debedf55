//! The syntax of routes, and a list that finds the routes of a path without comparing it with each of them.

use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::OnceLock;

/// The text before and after the parameter in a segment: `{id}`, `:id`, `<int:id>`, `[id]` or `{name}.json`.
fn around_parameter(segment: &str) -> Option<[&str; 2]> {
    if segment.starts_with(':') {
        return Some(["", ""]);
    }
    let start = segment.find(['{', '<', '['])?;
    let end = segment.rfind(['}', '>', ']']).filter(|end| *end > start)?;
    Some([&segment[..start], &segment[end + 1..]])
}

/// Whether a segment is a parameter.
pub fn has_parameter(path: &str) -> bool {
    path.split('/').any(|segment| around_parameter(segment).is_some())
}

/// Whether a path fits a route. Django's routes have no leading slash, and many routers ignore a trailing one.
pub fn matches(route: &str, path: &str) -> bool {
    let [route, path] = [route, path].map(|text| text.trim_matches('/').split('/'));
    let fits = |(pattern, segment): (&str, &str)| match around_parameter(pattern) {
        Some([before, after]) => {
            segment.strip_prefix(before).and_then(|rest| rest.strip_suffix(after)).is_some_and(|id| !id.is_empty())
        }
        None => pattern == segment,
    };
    route.clone().count() == path.clone().count() && route.zip(path).all(fits)
}

/// Whether two routes differ at most in how they spell their parameters.
pub fn is_same_route(one: &str, other: &str) -> bool {
    has_parameter(one) && matches(one, other) && matches(other, one)
}

/// Whether a text consists of literal segments and parameters, without a method or a wildcard.
pub fn is_route(text: &str) -> bool {
    let is_literal = |part: &str| !part.contains([' ', '*', '{', '}', '<', '>']);
    text.split('/').all(|segment| around_parameter(segment).unwrap_or([segment, ""]).into_iter().all(is_literal))
}

fn segments(text: &str) -> impl Iterator<Item = &str> {
    text.trim_matches('/').split('/')
}

/// By segment of a route: whether it is a parameter.
type Shape = Vec<bool>;

/// A route or a path with a slash, which no segment has, for each segment that is a parameter in a shape.
fn literal_part(text: &str, shape: &[bool]) -> String {
    let literals = segments(text).zip(shape).map(|(segment, is_parameter)| if *is_parameter { "/" } else { segment });
    Vec::from_iter(literals).join("/.")
}

/// Routes in an order. A lookup takes time for each of their shapes, of which thousands of routes have only a few.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct RouteList {
    routes: Vec<String>,
    #[serde(skip)]
    index: OnceLock<Index>,
}

#[derive(Clone, Default)]
struct Index {
    /// A literal segment sorts before a parameter.
    shapes: BTreeSet<Shape>,
    /// The ascending positions of the routes with each [`literal_part`].
    positions: HashMap<String, Vec<usize>>,
}

impl FromIterator<String> for RouteList {
    fn from_iter<Routes: IntoIterator<Item = String>>(routes: Routes) -> Self {
        Self { routes: Vec::from_iter(routes), index: OnceLock::new() }
    }
}

impl RouteList {
    pub(super) fn is_empty(&self) -> bool {
        self.routes.is_empty()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &String> {
        self.routes.iter()
    }

    /// The route of a path as most routers choose it: they prefer a literal segment to a parameter.
    pub(super) fn most_specific(&self, path: &str) -> Option<&String> {
        self.matching(path).next().map(|position| &self.routes[position])
    }

    /// The first route in the list that a path fits.
    pub(super) fn first(&self, path: &str) -> Option<&String> {
        self.matching(path).min().map(|position| &self.routes[position])
    }

    /// The first route in the list that [is the same](is_same_route) as another.
    pub(super) fn same_as(&self, route: &str) -> Option<&String> {
        let same = self.matching(route).filter(|position| is_same_route(route, &self.routes[*position]));
        same.min().map(|position| &self.routes[position])
    }

    /// The positions of the routes that a path fits, the most specific first.
    fn matching(&self, path: &str) -> impl Iterator<Item = usize> {
        let index = self.index.get_or_init(|| Index::new(&self.routes));
        let length = segments(path).count();
        let shapes = index.shapes.iter().filter(move |shape| shape.len() == length);
        let candidates = shapes.filter_map(move |shape| index.positions.get(&literal_part(path, shape))).flatten();
        candidates.copied().filter(move |position| matches(&self.routes[*position], path))
    }
}

impl Index {
    fn new(routes: &[String]) -> Self {
        let mut index = Self::default();
        for (position, route) in routes.iter().enumerate() {
            let shape: Shape = segments(route).map(has_parameter).collect();
            index.positions.entry(literal_part(route, &shape)).or_default().push(position);
            index.shapes.insert(shape);
        }
        index
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All texts of up to three of these segments.
    fn texts(parts: &[&str]) -> Vec<String> {
        let longer = |texts: &Vec<String>| {
            Some(texts.iter().flat_map(|text| parts.iter().map(move |part| format!("{text}/{part}"))).collect())
        };
        std::iter::successors(Some(vec![String::new()]), longer).take(4).flatten().collect()
    }

    #[test]
    fn a_lookup_agrees_with_a_comparison_of_all_routes() {
        let all = texts(&["{id}", "a", "{name}.json", "b", ":id", "*"]);
        for step in 1..8 {
            let list: RouteList = all.iter().step_by(step).cloned().collect();
            for path in texts(&["a", "b", "c.json", "*", "", "{key}"]) {
                let fitting = || list.iter().filter(|route| matches(route, &path));
                let shape = |route: &&String| Shape::from_iter(segments(route).map(has_parameter));
                assert_eq!(list.first(&path), fitting().next(), "{path}");
                assert_eq!(list.most_specific(&path), fitting().min_by_key(shape), "{path}");
                assert_eq!(list.same_as(&path), list.iter().find(|route| is_same_route(&path, route)), "{path}");
            }
        }
    }
}
