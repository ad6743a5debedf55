//! The structure of handlers: which calls each makes, how often, and in which order. It needs few requests and no quiet machine.
//!
//! Six visits of `POST /orders` may give: `POST /permit` once in 6, `SELECT users` once in 2, `INSERT orders` once in 6, and
//! `POST /permit` before `INSERT orders` in 6. `count` makes such counts with the `names` of spans, `changes` compares those of two
//! runs, and `snapshot` keeps them in a file, whose syntax is in `text`. Spans that name their tests are compared `by_test`.

mod aliases;
mod by_test;
mod changes;
mod conflicts;
mod count;
mod earlier;
mod merged;
mod names;
mod routed_calls;
mod snapshot;
mod text;

pub use by_test::{TestComparison, TestRuns};
pub(super) use changes::MIN_VISITS_OF_TEST;
pub use changes::STRUCTURE_CHANGE;
pub use changes::StructureChanges;
pub use conflicts::Conflicts;
pub use earlier::{HandlerRun, newly_visible};
pub use merged::MergedFile;
pub use snapshot::{HandlerDiff, StructureSnapshot};
pub use text::StructureFile;

use crate::change::CHANCE;
use causet_report::outcome::SpanRef;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A line of the file that can't be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotError {
    /// From 1.
    pub line: usize,
    /// What should be there.
    pub expected: &'static str,
}

/// The counts of some whole traces. They can be merged.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Structure {
    /// By service and route.
    handlers: BTreeMap<String, Handler>,
    /// The calls that begin a trace of their own.
    detached: BTreeSet<String>,
    /// The visits whose trace lacks a span. Calls may be missing from them, so they show no change for certain.
    incomplete: BTreeMap<String, Handler>,
    /// If two libraries record one statement: the handlers with both spans counted, as in the files of release 0.1.3.
    doubled: Option<BTreeMap<String, Handler>>,
    names_tests: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Handler {
    /// The successful visits. Others end early, so their calls are not counted.
    visits: u64,
    /// The visits that failed, or rejected the request.
    failures: u64,
    traces: u64,
    /// The visits without a parent.
    roots: u64,
    calls: BTreeMap<String, CallCounts>,
    example: SpanRef,
    /// The name of a test that visits it.
    test: Option<String>,
    /// By the recorded names that a route has replaced, without their ids.
    paths: BTreeMap<String, PathVisits>,
}

/// The successful visits of one path of a route.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct PathVisits {
    visits: u64,
    /// The calls that any of them made.
    calls: BTreeSet<String>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct CallCounts {
    /// By the number of these calls in a visit, from 1: the number of visits.
    times: BTreeMap<u64, u64>,
    /// The visits in which the call failed, and those among them that succeeded nevertheless.
    failed: u64,
    ignored: u64,
    /// By another call: the visits in which this one ended before that one began.
    before: BTreeMap<String, u64>,
    /// The visits in which they overlapped. In both maps, a repeated call also has an entry for itself.
    parallel: BTreeMap<String, u64>,
    /// By its position among the different calls of a visit: the visits, of those with too many calls to order all pairs.
    positions: BTreeMap<u64, u64>,
    /// The failed visits that made it.
    in_failures: u64,
    /// `file:line` of one of these calls.
    code: Option<String>,
    target: Target,
    /// The names that it would have without the span of its handler.
    unanswered_names: BTreeSet<String>,
}

/// What is known about a call beyond its name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
struct Target {
    /// Whether it is a request, and no statement or message, that no span has answered.
    is_unanswered: bool,
    access: Access,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
enum Access {
    #[default]
    Unknown,
    Read,
    Write,
}

/// The visits of which something is true.
#[derive(Clone, Copy, Debug)]
struct Visits {
    some: u64,
    all: u64,
}

impl Visits {
    /// At least 80 %, so that one cold start among five visits is no exception to a rule.
    fn is_usual(self) -> bool {
        self.all > 0 && 5 * self.some >= 4 * self.all
    }

    fn is_rare(self) -> bool {
        self.others().is_usual()
    }

    fn is_minority(self) -> bool {
        2 * self.some < self.all
    }

    /// True of every visit, with enough visits to rule out a true share below one half.
    fn is_unanimous(self) -> bool {
        self.some == self.all && 0.5_f64.powf(self.all as f64) < CHANCE
    }

    fn others(self) -> Self {
        Self { some: self.all - self.some, all: self.all }
    }
}

impl std::fmt::Display for Visits {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} of {}", self.some, self.all)
    }
}

/// How two calls were ordered in the visits that made both.
struct Orders {
    before: Visits,
    after: Visits,
    parallel: Visits,
}

impl Handler {
    /// The visits that make a call more than so many times.
    fn above(&self, call: &str, limit: u64) -> Visits {
        let times = self.calls.get(call).into_iter().flat_map(|call| &call.times);
        Visits { some: times.filter(|(times, _)| **times > limit).map(|(_, visits)| visits).sum(), all: self.visits }
    }

    fn making(&self, call: &str) -> Visits {
        self.above(call, 0)
    }

    /// Whether a path with enough visits never makes a call.
    fn has_path_without(&self, call: &str) -> bool {
        self.paths.values().any(|path| path.visits >= MIN_VISITS_OF_TEST && !path.calls.contains(call))
    }

    fn failing(&self) -> Visits {
        Visits { some: self.failures, all: self.failures + self.visits }
    }

    fn ignoring(&self, call: &str) -> Visits {
        Visits { some: self.calls.get(call).map_or(0, |call| call.ignored), all: self.visits }
    }

    fn orders(&self, one: &str, other: &str) -> Orders {
        let before = self.calls.get(one).and_then(|call| call.before.get(other));
        let after = self.calls.get(other).and_then(|call| call.before.get(one)).filter(|_| one != other);
        let parallel = self.calls.get(one).and_then(|call| call.parallel.get(other));

        let counts = [before, after, parallel].map(|visits| visits.copied().unwrap_or(0));
        let [before, after, parallel] = counts.map(|some| Visits { some, all: counts.iter().sum() });
        Orders { before, after, parallel }
    }

    /// The visits that made `second` before `first`, of those that made both, however many calls are between them.
    fn reversing(&self, first: &str, second: &str) -> Visits {
        let near = self.orders(first, second).after;
        if near.all > 0 {
            return near;
        }

        let positions = |call: &str| self.calls.get(call).map(|counts| &counts.positions);
        let Some((first, second)) = positions(first).zip(positions(second)) else { return near };
        let is_reversed = second.keys().next_back().zip(first.keys().next()).is_some_and(|(last, next)| last < next);

        // At least so many visits made both.
        let both = first.values().chain(second.values()).sum::<u64>().saturating_sub(self.visits).min(self.visits);
        if is_reversed { Visits { some: both, all: both } } else { near }
    }

    fn merge(&mut self, other: Self) {
        self.visits += other.visits;
        self.failures += other.failures;
        self.traces += other.traces;
        self.roots += other.roots;
        self.test = self.test.take().max(other.test);
        self.offer_example(other.example);

        for (name, theirs) in other.paths {
            let ours = self.paths.entry(name).or_default();
            ours.visits += theirs.visits;
            ours.calls.extend(theirs.calls);
        }
        for (name, theirs) in other.calls {
            let ours = self.calls.entry(name).or_default();
            ours.failed += theirs.failed;
            ours.ignored += theirs.ignored;
            ours.in_failures += theirs.in_failures;
            ours.code = ours.code.take().max(theirs.code);
            ours.target = ours.target.max(theirs.target);
            ours.unanswered_names.extend(theirs.unanswered_names);
            add_counts(&mut ours.times, theirs.times);
            add_counts(&mut ours.positions, theirs.positions);
            add_counts(&mut ours.before, theirs.before);
            add_counts(&mut ours.parallel, theirs.parallel);
        }
    }

    /// The example does not depend on the order of the traces.
    fn offer_example(&mut self, other: SpanRef) {
        let own = &self.example;
        if own.trace_id.is_empty() || (&other.trace_id, &other.span_id) < (&own.trace_id, &own.span_id) {
            self.example = other;
        }
    }
}

impl Structure {
    /// Adds the counts of other traces.
    pub fn merge(&mut self, other: Self) {
        self.detached.extend(other.detached);
        self.names_tests |= other.names_tests;
        if self.doubled.is_some() || other.doubled.is_some() {
            let doubled = self.doubled.get_or_insert_with(|| self.handlers.clone());
            add_handlers(doubled, other.doubled.unwrap_or_else(|| other.handlers.clone()));
        }
        add_handlers(&mut self.handlers, other.handlers);
        add_handlers(&mut self.incomplete, other.incomplete);
    }

    /// Whether spans have the names of their tests.
    pub fn names_tests(&self) -> bool {
        self.names_tests
    }

    /// The handlers that had a successful visit.
    fn visited(&self) -> impl Iterator<Item = (&String, &Handler)> {
        self.handlers.iter().filter(|(_, handler)| handler.visits > 0)
    }

    /// Whether a visit of a handler was not counted, because its trace lacks a span.
    pub fn is_incomplete(&self, handler: &str) -> bool {
        self.incomplete.contains_key(handler)
    }

    fn begins_traces(&self, name: &str) -> bool {
        self.detached.contains(name) || self.handlers.get(name).is_some_and(|handler| handler.roots > 0)
    }
}

fn add_handlers(ours: &mut BTreeMap<String, Handler>, theirs: BTreeMap<String, Handler>) {
    for (name, handler) in theirs {
        ours.entry(name).or_default().merge(handler);
    }
}

fn add_counts<K: Ord>(ours: &mut BTreeMap<K, u64>, theirs: BTreeMap<K, u64>) {
    for (key, count) in theirs {
        *ours.entry(key).or_default() += count;
    }
}
