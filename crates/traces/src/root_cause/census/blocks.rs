//! Durations, early ends and failures in each block of a timeline, as sums: all that the search for a period needs.

use super::division::Timeline;
use super::{Census, Moments};
use crate::calls::Operation;
use crate::root_cause::calls::Calls;
use crate::root_cause::draw::Thinning;
use crate::root_cause::evidence::early_end::{self, Point};
use crate::root_cause::evidence::timing::{self, Place};
use crate::root_cause::request::Request;
use crate::root_cause::share::Share;
use crate::root_cause::traffic::add_all;
use crate::store::{StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(crate) const BLOCKS: usize = 64;

/// A value for each block that has any.
pub(crate) type Series<V> = BTreeMap<usize, V>;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Blocks {
    /// By place and instance: the empty one stands for all.
    pub times: BTreeMap<(Place<String>, String), Series<Moments>>,
    /// Whole requests, by service and name. Additional calls only show here.
    pub roots: BTreeMap<[String; 2], Series<Moments>>,
    pub stops: BTreeMap<Point<String>, Series<Share>>,
    pub failures: BTreeMap<Operation<String>, Series<Share>>,
}

/// One block, in tables that are faster while they change.
#[derive(Default)]
struct Block {
    times: HashMap<(Place<Sym>, Sym), MeanTimes>,
    roots: HashMap<[Sym; 2], MeanTimes>,
    stops: HashMap<Point<Sym>, Share>,
    failures: HashMap<Operation, Share>,
}

/// The mean time of the calls of each request. Those of a request must be added one after the other.
#[derive(Default)]
struct MeanTimes {
    earlier: Moments,
    /// The key of the last request, its time, and its calls.
    key: u64,
    ns: u64,
    calls: u32,
}

impl MeanTimes {
    fn add(&mut self, request: Request, ns: u64) {
        if request.key != self.key {
            *self = Self { earlier: self.moments(), key: request.key, ..Self::default() };
        }
        (self.ns, self.calls) = (self.ns.saturating_add(ns), self.calls + 1);
    }

    fn moments(&self) -> Moments {
        match self.calls {
            0 => self.earlier,
            calls => self.earlier.plus(Moments::of_duration(self.ns as f64 / 1e6 / f64::from(calls))),
        }
    }
}

impl Block {
    fn add<'a>(&mut self, calls: &Calls<'a>, request: Request, span: StoredSpan<'a>) {
        let step = calls.step(request, span);
        for time in timing::usual(calls, &step) {
            self.times.entry((time.place, Sym::EMPTY)).or_default().add(request, time.ns);
            if time.worker != Sym::EMPTY {
                self.times.entry((time.place, time.worker)).or_default().add(request, time.ns);
            }
        }
        let has_reason = early_end::has_reason(calls, &step);
        for (point, is_last) in early_end::reached(calls, &step).filter(|(_, is_last)| !(*is_last && has_reason)) {
            self.stops.entry(point).or_default().add(request, span, is_last);
        }
        self.failures.entry(step.operation).or_default().add(request, span, calls.account.is_origin(span));
    }
}

impl Blocks {
    pub(super) fn new(census: &Census<'_>, timeline: &Timeline, thinning: &Thinning, weights: &[f64]) -> Self {
        let (calls, store) = (census.calls, census.calls.store);
        let sample = thinning.sample(calls);
        let mut counted: [Block; BLOCKS] = std::array::from_fn(|_| Block::default());
        for root in calls.family.requests(store).filter(|root| sample[root.trace()] && weights[root.trace()] > 0.0) {
            let Some(block) = timeline.block(census, root.trace()).map(|at| &mut counted[at]) else { continue };
            let request = calls.request(root);
            block.roots.entry([root.service(), root.name()]).or_default().add(request, request.duration_ns);
            calls.visit(root.trace(), |request, span| block.add(calls, request, span));
        }
        let (mut blocks, text) = (Self::default(), |sym: Sym| store.text(sym).to_owned());
        for (at, block) in counted.into_iter().enumerate() {
            let times =
                block.times.into_iter().map(|((place, of), times)| ((place.map(text), text(of)), times.moments()));
            insert(&mut blocks.times, at, times);
            insert(
                &mut blocks.roots,
                at,
                block.roots.into_iter().map(|(root, times)| (root.map(text), times.moments())),
            );
            insert(&mut blocks.stops, at, block.stops.into_iter().map(|(point, share)| (point.map(text), share)));
            insert(&mut blocks.failures, at, block.failures.into_iter().map(|(of, share)| (of.map(text), share)));
        }
        blocks
    }

    pub(super) fn merge(&mut self, other: Self) {
        add_series(&mut self.times, other.times, Moments::plus);
        add_series(&mut self.roots, other.roots, Moments::plus);
        add_series(&mut self.stops, other.stops, Share::plus);
        add_series(&mut self.failures, other.failures, Share::plus);
    }
}

fn insert<K: Ord, V>(all: &mut BTreeMap<K, Series<V>>, block: usize, values: impl Iterator<Item = (K, V)>) {
    for (key, value) in values {
        all.entry(key).or_default().insert(block, value);
    }
}

fn add_series<K: Ord, V: Copy + Default>(
    ours: &mut BTreeMap<K, Series<V>>,
    theirs: BTreeMap<K, Series<V>>,
    plus: fn(V, V) -> V,
) {
    let add = |ours: &mut V, theirs: V| *ours = plus(*ours, theirs);
    add_all(ours, theirs, |key| key, |ours, theirs| add_all(ours, theirs, |block| block, add));
}
