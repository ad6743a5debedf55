//! Finds the earlier name of each handler of a test. A request without a route is named by its path, which may change.

use super::{TestRun, Visit, unmatched};
use std::collections::BTreeSet;

/// An earlier run of a test, with the names that its handlers have now.
pub(super) struct Renamed {
    pub run: TestRun,
    /// The handlers that only resemble the earlier one.
    pub guessed: BTreeSet<String>,
}

impl Renamed {
    pub(super) fn new(before: &TestRun, now: &TestRun) -> Self {
        let mut run = with_routes_of(now, before);
        let mut guessed = BTreeSet::new();

        for (name, visits) in now {
            if run.contains_key(name) {
                continue;
            }
            let gone = run.iter().filter(|(old, _)| !now.contains_key(*old));
            let alike = gone.filter_map(|(old, earlier)| Some((distance(old, earlier, name, visits)?, old)));
            let Some(old) = alike.min().map(|(_, old)| old.clone()) else { continue };

            let earlier = run.remove(&old).unwrap_or_default();
            run.insert(name.clone(), earlier);
            guessed.insert(name.clone());
        }
        Self { run, guessed }
    }
}

/// `None` unless a path differs in one generated name, or a renamed route still has all its statements.
fn distance(old: &str, earlier: &[Visit], new: &str, visits: &[Visit]) -> Option<impl Ord + use<>> {
    let [old, new] = [old, new].map(|name| Vec::from_iter(name.split('/')));
    let differing = old.iter().zip(&new).filter(|(one, other)| one != other).count();
    let has_generated_name = old.len() == new.len() && old.len() > 2 && differing == 1;

    let (before, now) = (statement_names(earlier), statement_names(visits));
    let has_same_work = !before.is_empty() && before.is_subset(&now);

    // The first part has the service and the method.
    (old[0] == new[0] && (has_generated_name || has_same_work))
        .then(|| (unmatched(visits, earlier).count(), (&before ^ &now).len(), differing))
}

fn statement_names(visits: &[Visit]) -> BTreeSet<&str> {
    visits.iter().flat_map(|visit| visit.behavior.statements()).map(|statement| &*statement.name).collect()
}

/// A request that middleware refuses has reached no route, and is named by its path. If such requests are gone, and a route
/// for their path has gained visits, they are the earlier visits of that route.
fn with_routes_of(now: &TestRun, before: &TestRun) -> TestRun {
    let visits_of = |run: &TestRun, handler: &str| run.get(handler).map_or(0, Vec::len);

    let mut routed = before.clone();
    for (path, visits) in before {
        let mut gaining = now.keys().filter(|route| visits_of(now, route) > visits_of(&routed, route));
        let Some(route) = gaining.find(|route| *route != path && is_route_of(route, path)) else { continue };

        let gone = unmatched(visits, now.get(path).map_or(&[], Vec::as_slice));
        let refused = gone.filter(|visit| (300..500).contains(&visit.behavior.status));
        refused.for_each(|visit| routed.entry(route.clone()).or_default().push(visit.clone()));
    }
    routed
}

/// Whether a path fits a route such as `GET /loans/:id`, `/loans/<id>` or `/files/*`.
fn is_route_of(route: &str, path: &str) -> bool {
    let [patterns, mut segments] = [route, path].map(|name| name.split([' ', '/']).filter(|part| !part.is_empty()));
    for pattern in patterns {
        if pattern.contains('*') {
            return true;
        }
        let Some(segment) = segments.next() else { return pattern.ends_with('?') };
        if segment != pattern && !pattern.contains([':', '<', '{', '(']) {
            return false;
        }
    }
    segments.next().is_none()
}
