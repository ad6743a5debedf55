//! Tells a slower machine from a slower service.
//!
//! A *step* is the own time of a visit, or the time of a call outside its callee. Steps do not contain each other, so a fault
//! changes few of them. If most are slower, also beside those of the most affected service, they share a cause that no span shows.
//!
//! Only steps of at least 1 ms count. The slowdown is general if all of this is true:
//!
//! - Most steps, and at least 4, take 1.25 times as long.
//! - Without the most affected service, half of the steps, or 4, still do.
//! - No step takes twice as long as the median factor and the upper quartile of the delays explain. The step with the longest
//!   delay is judged by the others alone: of a few steps, it would be that quartile itself.

use super::number::severity_of_number;
use crate::change::{NOTICEABLE_SLOWDOWN, severity_of_failures};
use causet_checkers::order::Sort;
use causet_report::outcome::{Aspect, CallChange, Changes, Confidence, RootCause, Severity};
use causet_report::statistics::{Histogram, grouped, nearest_rank};
use causet_traces::calls::Family;
use causet_traces::ids::{self, IdStyles};
use causet_traces::store::{SpanStore, StoredSpan, Sym};
use foldhash::fast::RandomState;
use indexmap::IndexSet;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A shorter step usually fits into one time slice of the scheduler, so it is as fast on a busy machine.
const MIN_STEP_NS: f64 = 1e6;
/// Fewer slower steps may well be faults of their own.
const MIN_SLOWER_STEPS: usize = 4;
/// A step stands out if it takes this many times as long as the general slowdown explains.
const OUTSTANDING: f64 = 2.0;

/// A quantile, and the number of durations that it needs.
#[derive(Clone, Copy)]
struct Quantile {
    q: f64,
    min_count: u64,
}

const MEDIAN: Quantile = Quantile { q: 0.5, min_count: 3 };
const TAIL: Quantile = Quantile { q: 0.95, min_count: 40 };

/// The durations of the steps of some traces. They can be merged.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Pace {
    /// By the service or peer that does the work, and the step.
    steps: BTreeMap<String, BTreeMap<String, Histogram>>,
}

/// Most steps are slower, and none stands out.
#[derive(Clone, Copy, Debug)]
pub struct GeneralSlowdown {
    slower: usize,
    steps: usize,
    factor: f64,
}

/// A step in both runs.
#[derive(Clone, Copy)]
struct Step<'a> {
    party: &'a str,
    name: &'a str,
    base_ns: f64,
    head_ns: f64,
}

impl Step<'_> {
    fn is_slower(&self) -> bool {
        self.head_ns >= NOTICEABLE_SLOWDOWN * self.base_ns
    }
}

/// What a busy machine does to a step: its work takes longer, and it waits for a core.
struct Drift {
    factor: f64,
    delay_ns: f64,
}

impl Drift {
    fn of(steps: &[Step<'_>]) -> Self {
        let slower = steps.iter().filter(|step| step.is_slower());
        Self {
            factor: quantile_of(0.5, slower.clone().map(|step| step.head_ns / step.base_ns)).unwrap_or(1.0),
            // Waits for a core vary widely, so a step must exceed the long ones.
            delay_ns: quantile_of(0.75, slower.map(|step| step.head_ns - step.base_ns)).unwrap_or(0.0),
        }
    }

    /// Whether the drift of the other steps explains the one with the longest delay.
    fn explains_worst(steps: &[Step<'_>]) -> bool {
        let mut others = steps.to_vec();
        others.order_by(|a, b| (a.head_ns - a.base_ns).total_cmp(&(b.head_ns - b.base_ns)));
        others.pop().is_none_or(|worst| !others.iter().any(Step::is_slower) || Self::of(&others).explains(&[worst]))
    }

    fn explains(&self, steps: &[Step<'_>]) -> bool {
        steps.iter().all(|step| step.head_ns < OUTSTANDING * (step.base_ns * self.factor + self.delay_ns))
    }
}

fn quantile_of(q: f64, values: impl Iterator<Item = f64>) -> Option<f64> {
    let mut values: Vec<f64> = values.collect();
    values.order_by(f64::total_cmp);
    values.get(nearest_rank(q, values.len().max(1) as u64) as usize).copied()
}

impl Pace {
    /// Measures all traces of a store. O(n log n).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let calls = family.reduced(store);
        let account = family.account(store);
        let works = family.works(store);
        let table = family.table(store);
        let mut identities = IndexSet::<_, RandomState>::default();
        let numbers = table.classes().decide(store, |span| identities.insert_full(family.identity(span)).0 as u32);
        let measured = store.iter().filter(|span| {
            span.is_timed() && !calls.is_inner(*span) && !account.is_idle(*span) && !account.carries_error(*span)
        });
        // Client spans are often named after the protocol, so the callee tells them apart.
        let keyed = measured.map(|span| {
            let callee = calls.answer(span).map_or(Sym::EMPTY, StoredSpan::name);
            ((numbers[span], callee), table.own_ns(span))
        });

        let mut pace = Self::default();
        for ((number, callee), durations) in grouped(keyed) {
            let identity = identities[number as usize];
            let (peer, _) = family.addresses(store).describe(identity.peer);
            let party = store.text(if peer == Sym::EMPTY { identity.service } else { peer });
            let [service, name, callee] = [identity.service, identity.name, callee].map(|name| store.text(name));
            let step = format!("{service} {name} {} {callee}", works.labels()[identity.work]);
            pace.add(party, step, &Histogram::of(durations.into_iter().map(|ns| (ns, 0))));
        }
        pace
    }

    fn add(&mut self, party: &str, step: String, durations: &Histogram) {
        self.steps.entry(party.to_owned()).or_default().entry(step).or_default().merge(durations);
    }

    /// Adds the steps of other traces.
    pub fn merge(&mut self, other: Self) {
        for (party, steps) in other.steps {
            for (step, durations) in steps {
                self.add(&party, step, &durations);
            }
        }
    }

    /// The slowdown from these traces to `head`, if everything is slower alike.
    pub fn general_slowdown(&self, head: &Self) -> Option<GeneralSlowdown> {
        let medians = self.common_steps(head, MEDIAN);
        let steps = one_for_each_route(&medians);
        let slower = count_slower(&steps);
        let most_affected = steps.chunk_by(|a, b| a.party == b.party).max_by_key(|steps| count_slower(steps))?;
        let elsewhere = slower - count_slower(most_affected);
        let is_widespread = elsewhere >= MIN_SLOWER_STEPS || 2 * elsewhere >= steps.len() - most_affected.len();
        let is_general = slower >= MIN_SLOWER_STEPS && 2 * slower > steps.len() && is_widespread;

        let drift = Drift::of(&steps);
        let tails = self.common_steps(head, TAIL);
        let is_alike = drift.explains(&medians)
            && Drift::of(&tails).explains(&tails)
            && Drift::explains_worst(&steps)
            && Drift::explains_worst(&tails);
        (is_general && is_alike).then_some(GeneralSlowdown { slower, steps: steps.len(), factor: drift.factor })
    }

    /// The steps that can be compared, by party.
    fn common_steps(&self, head: &Self, quantile: Quantile) -> Vec<Step<'_>> {
        let mut common = Vec::new();
        for (party, steps) in &self.steps {
            for (step, before) in steps {
                let Some(now) = head.steps.get(party).and_then(|steps| steps.get(step)) else { continue };
                let [base_ns, head_ns] = [before, now].map(|of| of.quantile(quantile.q).unwrap_or(0).max(1) as f64);
                if before.count().min(now.count()) >= quantile.min_count && base_ns.max(head_ns) >= MIN_STEP_NS {
                    common.push(Step { party, name: step, base_ns, head_ns });
                }
            }
        }
        common
    }
}

/// The ids of one slow route must not pass for many slow steps.
fn one_for_each_route<'a>(steps: &[Step<'a>]) -> Vec<Step<'a>> {
    let route =
        |name: &str| ids::template(name, IdStyles::Possible).map_or_else(|| name.to_owned(), |route| route.text);
    BTreeMap::from_iter(steps.iter().map(|step| ((step.party, route(step.name)), *step))).into_values().collect()
}

fn count_slower(steps: &[Step<'_>]) -> usize {
    steps.iter().filter(|step| step.is_slower()).count()
}

impl GeneralSlowdown {
    /// Whether a cause shows in the spans why everything is slower: more requests, or one bad host.
    pub fn is_explained_by(cause: &RootCause) -> bool {
        cause.host.is_some() || cause.is_zone || cause.fault.as_deref() == Some("load")
    }

    /// Takes the blame for durations off calls and services. Errors and numbers of calls keep their severity.
    pub fn acquit(changes: &mut Changes, causes: &mut Vec<RootCause>) {
        for call in changes.calls.iter_mut().filter(|call| call.changed.contains(&Aspect::Latency)) {
            call.severity = call.severity.min(severity_without_latency(call));
        }
        changes.calls.order_by_key(|call| Reverse(call.severity.is_some()));

        causes.retain(|cause| !matches!(cause.fault.as_deref(), Some("cpu" | "network" | "dependency")));
        // More work is a fact that is worth showing, but its severity would come from durations.
        for cause in causes.iter_mut().filter(|cause| cause.fault.as_deref() == Some(RootCause::MORE_WORK)) {
            cause.confidence = Confidence::Low;
        }
        causes.order_by_key(|cause| cause.confidence == Confidence::Low);
        for (cause, rank) in causes.iter_mut().zip(1..) {
            cause.rank = rank;
        }
    }
}

fn severity_without_latency(call: &CallChange) -> Option<Severity> {
    let rise = call.head?.error_rate() - call.base?.error_rate();
    let errors = (call.changed.contains(&Aspect::Errors) && rise > 0.0).then(|| severity_of_failures(rise));
    errors.max(call.changed.contains(&Aspect::Calls).then(|| severity_of_number(call.calls_ratio.ln())))
}

impl std::fmt::Display for GeneralSlowdown {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { slower, steps, factor } = self;
        write!(f, "{slower} of {steps} steps are slower alike (median ×{factor:.1}), as on a busy machine")
    }
}
