//! Finds the earlier visit of each visit of a test.

use super::causes::{Sighting, changes};
use super::routes::Renamed;
use super::rules::{CacheFills, Difference, Pair};
use super::{Behavior, Statement, TestRun, TestRuns, Visit, is_incomplete, unmatched};
use causet_report::outcome::TestChange;
use std::collections::{BTreeMap, BTreeSet};

/// How the tests of a run differ from earlier ones.
#[derive(Default)]
pub struct TestComparison {
    /// The worst first.
    pub changes: Vec<TestChange>,
    /// The numbers of tests and requests that were compared.
    pub tests: u64,
    pub requests: u64,
    /// The SQL statements of those requests, apart from those that control a transaction.
    pub statements: u64,
    /// A handler that no longer shows its SQL, or, if it uses a driver that is not recorded, a part of it.
    pub lost_sql: Option<String>,
    /// The numbers of tests that only this run has, and only the earlier one.
    pub new_tests: u64,
    pub absent_tests: u64,
    /// The numbers of requests that only this run has, and only the earlier one.
    pub new_requests: u64,
    pub absent_requests: u64,
    /// The number of requests of the tests with a trace that lacks a span.
    pub incomplete_requests: u64,
    /// The number of known requests that follow a new one. Only their protections are compared.
    pub later_requests: u64,
    /// The tests that make further requests, so that their later requests may rightly differ.
    pub edited_tests: Vec<String>,
    /// The number of requests that belong to no test.
    pub unnamed_requests: u64,
}

/// A comparison in progress.
struct Comparer<'a> {
    counts: TestComparison,
    sightings: Vec<Sighting<'a>>,
    cache_fills: &'a CacheFills<'a>,
}

impl<'a> Comparer<'a> {
    fn add_test(&mut self, test: &'a String, before: &'a Renamed, now: &'a TestRun) {
        let divergence = first_further_request(&before.run, now);
        self.counts.edited_tests.extend(divergence.map(|_| test.clone()));
        for (handler, earlier) in &before.run {
            self.counts.absent_requests += earlier.len().saturating_sub(now.get(handler).map_or(0, Vec::len)) as u64;
        }

        let known_requests = self.counts.requests;
        for (handler, visits) in now {
            let earlier = before.run.get(handler).map_or(&[][..], Vec::as_slice);
            let known = visits.partition_point(|visit| divergence.is_none_or(|start| visit.start < start));
            let (visits, later_visits) = visits.split_at(known);
            let (earlier, later_before) = divergence.and(earlier.split_at_checked(known)).unwrap_or((earlier, &[]));

            let is_guess = before.guessed.contains(handler);
            let mut found = self.compare_visits(handler, earlier, visits);
            found.extend(self.compare_later_visits(handler, later_before, later_visits));
            self.sightings.extend(found.into_iter().map(|(visit, difference)| Sighting {
                test,
                handler,
                visit,
                difference: difference.doubtful_if(is_guess),
            }));
        }
        self.counts.tests += u64::from(self.counts.requests > known_requests);
    }

    fn compare_visits(
        &mut self,
        handler: &str,
        earlier: &'a [Visit],
        visits: &'a [Visit],
    ) -> Vec<(&'a Visit, Difference<'a>)> {
        self.counts.requests += visits.len() as u64;
        self.counts.statements += visits.iter().map(|visit| visit.behavior.times(Statement::is_sql)).sum::<u64>();

        let is_get = handler.split(' ').any(|word| word == "GET");
        let mut found = Vec::new();
        for Changed { visit, candidates } in changed_visits(earlier, visits) {
            if candidates.iter().all(|before| self.has_lost_sql(before, visit)) {
                self.counts.lost_sql.get_or_insert_with(|| handler.to_owned());
            }
            let pairs = candidates.iter().map(|before| Pair {
                before,
                now: &visit.behavior,
                unflushed: &visit.unflushed,
                is_get,
                cache_fills: self.cache_fills,
            });
            let mildest = pairs.map(|pair| pair.differences()).min_by_key(|found| gravity(found));
            found.extend(mildest.into_iter().flatten().map(|difference| (visit, difference)));
        }
        found
    }

    /// A new request may have added rows or logged in. That explains more statements or another status, but rarely fewer
    /// protections: each earlier visit should have an heir with all of them.
    fn compare_later_visits(
        &mut self,
        handler: &str,
        earlier: &'a [Visit],
        visits: &'a [Visit],
    ) -> Vec<(&'a Visit, Difference<'a>)> {
        self.counts.later_requests += visits.len().min(earlier.len()) as u64;
        self.counts.new_requests += visits.len().saturating_sub(earlier.len()) as u64;

        let changed: BTreeMap<&Behavior, &Visit> =
            unmatched(visits, earlier).map(|visit| (&visit.behavior, visit)).collect();
        let mut found = Vec::new();
        for before in BTreeSet::from_iter(unmatched(earlier, visits).map(|visit| &visit.behavior)) {
            let heirs = closest(changed.keys().copied(), before).into_iter().map(|now| {
                let visit = changed[now];
                let pair =
                    Pair { before, now, unflushed: &visit.unflushed, is_get: false, cache_fills: self.cache_fills };
                (visit, pair.lost_protections())
            });
            let mildest = heirs.min_by_key(|(_, losses)| losses.len());
            if let Some((visit, losses)) = mildest {
                if self.has_lost_sql(before, visit) {
                    self.counts.lost_sql.get_or_insert_with(|| handler.to_owned());
                }
                found.extend(losses.into_iter().map(|loss| (visit, loss.doubtful_if(true))));
            }
        }
        found
    }

    fn has_lost_sql(&self, before: &Behavior, visit: &Visit) -> bool {
        let mut gone =
            before.statements().filter(|old| old.is_sql() && visit.behavior.times(|new| new.name == old.name) == 0);
        gone.any(|old| !visit.behavior.has_sql() || visit.has_unrecorded_driver && !self.cache_fills.contains_key(old))
    }
}

impl TestRuns {
    /// Compares the tests of a later run with these.
    pub fn compare(&self, head: &Self) -> TestComparison {
        let absent = self.tests.iter().filter(|(test, _)| !head.has_test(test)).map(|(_, run)| requests(run));
        let counts = TestComparison {
            absent_tests: absent.clone().count() as u64,
            absent_requests: absent.sum(),
            unnamed_requests: head.unnamed,
            ..TestComparison::default()
        };
        let cache_fills = &self.cache_fills(head);
        let both = head.tests.iter().filter_map(|(test, now)| Some((test, Renamed::new(self.tests.get(test)?, now))));
        let earlier_runs: BTreeMap<&String, Renamed> = both.collect();

        let mut comparer = Comparer { counts, sightings: Vec::new(), cache_fills };
        for (test, now) in &head.tests {
            match earlier_runs.get(test) {
                None => {
                    comparer.counts.new_tests += 1;
                    comparer.counts.new_requests += requests(now);
                }
                Some(before) if is_incomplete(&before.run) || is_incomplete(now) => {
                    comparer.counts.incomplete_requests += requests(now);
                }
                Some(before) => comparer.add_test(test, before, now),
            }
        }
        TestComparison { changes: changes(comparer.sightings), ..comparer.counts }
    }

    /// The reads that neither a handler nor the application makes as a rule, and that the known tests make no more often in
    /// all. They may only have moved to the test that now comes first.
    ///
    /// Each has the number of reads in one visit that this explains. Tests that did not run can't show that they now read
    /// less, so they only explain as many as one visit has made.
    fn cache_fills(&self, head: &Self) -> CacheFills<'_> {
        let mut by_handler: BTreeMap<&String, Vec<&Visit>> = BTreeMap::new();
        for (handler, visits) in self.tests.values().flatten() {
            by_handler.entry(handler).or_default().extend(visits);
        }
        let all: Vec<&Visit> = by_handler.values().flatten().copied().collect();
        let usual: BTreeSet<&Statement> = by_handler.values().chain([&all]).flat_map(|visits| usual(visits)).collect();

        let before = totals(self.tests.values());
        let before_in_present = totals(head.tests.keys().filter_map(|test| self.tests.get(test)));
        let now = totals(self.tests.keys().filter_map(|test| head.tests.get(test)));

        let has_new_tests = head.tests.keys().any(|test| !self.has_test(test));
        let mut fills = BTreeMap::new();
        for call in all.iter().flat_map(|visit| &visit.behavior.calls) {
            let read = &*call.statement;
            // A read that no test makes any longer has not moved.
            let is_gone = !now.contains_key(read) && before_in_present.get(read) == before.get(read) && !has_new_tests;
            if !read.is_write() && !is_gone && !usual.contains(read) && now.get(read) <= before.get(read) {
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
/// are paired in their order. Otherwise any of the closest earlier visits may be the partner.
fn changed_visits<'a>(before: &'a [Visit], now: &'a [Visit]) -> Vec<Changed<'a>> {
    let changed = unmatched(now, before);
    if before.len() == now.len() {
        let pairs = changed.zip(unmatched(before, now));
        return pairs.map(|(visit, earlier)| Changed { visit, candidates: vec![&earlier.behavior] }).collect();
    }

    let known = behaviors(before);
    let changed = changed.filter(|visit| !known.contains(&visit.behavior));
    changed.map(|visit| Changed { visit, candidates: closest(known.iter().copied(), &visit.behavior) }).collect()
}

fn gravity(differences: &[Difference<'_>]) -> impl Ord + use<> {
    (differences.iter().map(|difference| difference.kind.severity()).max(), differences.len())
}

/// Those with the same status, and with most of the same statements. Against a request that was refused early, nothing is lost.
fn closest<'a>(candidates: impl Iterator<Item = &'a Behavior> + Clone, wanted: &Behavior) -> Vec<&'a Behavior> {
    let distance = |candidate: &Behavior| {
        let lacking = wanted.statements().filter(|own| candidate.times(|other| other.name == own.name) == 0);
        (candidate.status != wanted.status, lacking.count())
    };
    let least = candidates.clone().map(distance).min();
    candidates.filter(|candidate| Some(distance(candidate)) == least).collect()
}

fn requests(run: &TestRun) -> u64 {
    run.values().map(|visits| visits.len() as u64).sum()
}
