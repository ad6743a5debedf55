//! Finds the earlier visit of each visit of a test.

use super::causes::{Sighting, changes};
use super::rules::{Difference, Pair};
use super::{Behavior, Statement, TestRun, TestRuns, Visit, is_incomplete};
use crate::outcome::TestChange;
use std::collections::{BTreeMap, BTreeSet};

/// How the tests of a run differ from earlier ones.
#[derive(Default)]
pub struct TestComparison {
    /// The worst first.
    pub changes: Vec<TestChange>,
    /// The numbers of tests and requests that were compared.
    pub tests: u64,
    pub requests: u64,
    /// The statements and other calls of those requests.
    pub calls: u64,
    /// The numbers of tests that only this run has, and only the earlier one.
    pub new_tests: u64,
    pub absent_tests: u64,
    /// The number of tests with a trace that lacks a span.
    pub incomplete_tests: u64,
    /// The tests that make further requests, so that their later requests may rightly differ.
    pub edited_tests: Vec<String>,
    /// The number of requests that belong to no test.
    pub unnamed_requests: u64,
}

impl TestRuns {
    /// Compares the tests of a later run with these.
    pub fn compare(&self, head: &Self) -> TestComparison {
        let mut comparison = TestComparison {
            absent_tests: self.tests.keys().filter(|test| !head.tests.contains_key(*test)).count() as u64,
            unnamed_requests: head.unnamed,
            ..TestComparison::default()
        };
        let cache_fills = self.cache_fills(head);

        let both = head.tests.iter().filter_map(|(test, now)| Some((test, with_routes_of(now, self.tests.get(test)?))));
        let earlier_runs: BTreeMap<&String, TestRun> = both.collect();

        let mut sightings = Vec::new();
        for (test, now) in &head.tests {
            let Some(before) = earlier_runs.get(test) else {
                comparison.new_tests += 1;
                continue;
            };
            if is_incomplete(before) || is_incomplete(now) {
                comparison.incomplete_tests += 1;
                continue;
            }
            let divergence = first_further_request(before, now);
            comparison.edited_tests.extend(divergence.map(|_| test.clone()));

            let known_requests = comparison.requests;
            for (handler, visits) in now {
                let Some(mut earlier) = before.get(handler).map(Vec::as_slice) else { continue };
                let visits =
                    &visits[..visits.partition_point(|visit| divergence.is_none_or(|start| visit.start < start))];
                if divergence.is_some() {
                    earlier = earlier.get(..visits.len()).unwrap_or(earlier);
                }

                comparison.requests += visits.len() as u64;
                let calls = visits.iter().flat_map(|visit| &visit.behavior.calls);
                comparison.calls += calls.map(|call| call.times).sum::<u64>();
                let is_get = handler.split(' ').any(|word| word == "GET");
                for Changed { visit, candidates } in changed_visits(earlier, visits) {
                    let pairs = candidates.iter().map(|before| Pair {
                        before,
                        now: &visit.behavior,
                        is_get,
                        cache_fills: &cache_fills,
                    });
                    let mildest = pairs.map(|pair| pair.differences()).min_by_key(|found| gravity(found));
                    sightings.extend(mildest.into_iter().flatten().map(|difference| Sighting {
                        test,
                        handler,
                        visit,
                        difference,
                    }));
                }
            }
            comparison.tests += u64::from(comparison.requests > known_requests);
        }

        TestComparison { changes: changes(sightings), ..comparison }
    }

    /// The reads that neither a handler nor the application makes as a rule, and that the known tests make no more often in
    /// all. They may only have moved to the test that now comes first.
    ///
    /// Each has the number of reads in one visit that this explains. Tests that did not run can't show that they now read
    /// less, so they only explain as many as one visit has made.
    fn cache_fills(&self, head: &Self) -> BTreeMap<&Statement, u64> {
        let mut by_handler: BTreeMap<&String, Vec<&Visit>> = BTreeMap::new();
        for (handler, visits) in self.tests.values().flatten() {
            by_handler.entry(handler).or_default().extend(visits);
        }
        let all: Vec<&Visit> = by_handler.values().flatten().copied().collect();
        let usual: BTreeSet<&Statement> = by_handler.values().chain([&all]).flat_map(|visits| usual(visits)).collect();

        let before = totals(self.tests.values());
        let before_in_present = totals(head.tests.keys().filter_map(|test| self.tests.get(test)));
        let now = totals(self.tests.keys().filter_map(|test| head.tests.get(test)));

        let mut fills = BTreeMap::new();
        for call in all.iter().flat_map(|visit| &visit.behavior.calls) {
            let read = &*call.statement;
            if !read.is_write() && !usual.contains(read) && now.get(read) <= before.get(read) {
                let has_moved = now.get(read) <= before_in_present.get(read);
                let explained = fills.entry(read).or_default();
                *explained = if has_moved { u64::MAX } else { call.times.max(*explained) };
            }
        }
        fills
    }
}

/// The statements that several of the visits make, and most of them.
fn usual<'a>(visits: &[&'a Visit]) -> Vec<&'a Statement> {
    let mut making: BTreeMap<&Statement, usize> = BTreeMap::new();
    for statement in visits.iter().flat_map(|visit| BTreeSet::from_iter(visit.behavior.statements())) {
        *making.entry(statement).or_default() += 1;
    }
    making.retain(|_, making| *making > 1 && 2 * *making > visits.len());
    making.into_keys().collect()
}

fn totals<'a>(runs: impl Iterator<Item = &'a TestRun>) -> BTreeMap<&'a Statement, u64> {
    let mut totals = BTreeMap::new();
    for call in runs.flat_map(BTreeMap::values).flatten().flat_map(|visit| &visit.behavior.calls) {
        *totals.entry(&*call.statement).or_default() += call.times;
    }
    totals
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

/// When a test first visits a handler to which it makes further requests. One that polls, or has run twice, only repeats them.
fn first_further_request(before: &TestRun, now: &TestRun) -> Option<u64> {
    let extended = now.iter().filter(|(handler, visits)| {
        let Some(earlier) = before.get(*handler) else { return true };
        visits.len() > earlier.len() && behaviors(visits).len() > behaviors(earlier).len()
    });
    extended.filter_map(|(_, visits)| Some(visits.first()?.start)).min()
}

fn behaviors(visits: &[Visit]) -> BTreeSet<&Behavior> {
    visits.iter().map(|visit| &visit.behavior).collect()
}

/// A visit, and what it may have been before.
struct Changed<'a> {
    visit: &'a Visit,
    candidates: Vec<&'a Behavior>,
}

/// Equal visits cancel each other, since concurrent requests come in any order. If the test makes as many as before, the rest
/// are paired in their order. Otherwise any earlier visit may be the partner.
fn changed_visits<'a>(before: &'a [Visit], now: &'a [Visit]) -> Vec<Changed<'a>> {
    let changed = unmatched(now, before);
    if before.len() == now.len() {
        let pairs = changed.zip(unmatched(before, now));
        return pairs.map(|(visit, earlier)| Changed { visit, candidates: vec![&earlier.behavior] }).collect();
    }

    let known = behaviors(before);
    let changed = changed.filter(|visit| !known.contains(&visit.behavior));
    changed.map(|visit| Changed { visit, candidates: known.iter().copied().collect() }).collect()
}

fn unmatched<'a>(visits: &'a [Visit], others: &'a [Visit]) -> impl Iterator<Item = &'a Visit> {
    let mut available: BTreeMap<&Behavior, isize> = BTreeMap::new();
    for other in others {
        *available.entry(&other.behavior).or_default() += 1;
    }

    visits.iter().filter(move |visit| {
        let left = available.entry(&visit.behavior).or_default();
        *left -= 1;
        *left < 0
    })
}

fn gravity(differences: &[Difference<'_>]) -> impl Ord + use<> {
    (differences.iter().map(|difference| difference.kind.severity()).max(), differences.len())
}
