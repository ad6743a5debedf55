//! Combines all evidence into a score for each service.
//!
//! The score for slowness is *strength × share × fit*: the strength of the strongest change; the share of all changes
//! that involve the service; and the fit between the changes and a fault of the service, which would slow down all
//! calls to it, all calls from it, or all its own work. The share ranks a caller, which is involved in one slow call,
//! below the callee, which is involved in all of them. Errors, operations that stop early and missing work increase the score.

use super::LEAST;
use super::evidence::early_end::Point;
use super::evidence::idle::idle;
use super::evidence::repertoire::{Repertoires, repertoires};
use super::evidence::timing::{Baselines, Place};
use super::evidence::{direct, error_origin, instance, load, more_calls, stalls, vanished};
use super::share::Share;
use super::shift::{STRONG, Shift};
use super::traffic::Traffic;
use crate::calls::Operation;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A change that is evidence against a service.
#[derive(Clone, Debug)]
pub(super) enum Clue<'a> {
    Timing(&'a Place<String>, Shift),
    EarlyEnd(&'a Point<String>, [Share; 2]),
    /// Without normal spans if there are none of this operation.
    Failures(&'a Operation<String>, [Share; 2]),
    /// A node, with its expected and actual share of the work.
    Idle(&'a str, [Share; 2]),
    /// The point after a call, the number of such calls in each run, and the durations of the calling operation.
    MoreCalls(&'a Point<String>, [f64; 2], Shift),
    /// A service, its callers, and how often they do not call it.
    Vanished(&'a str, Vec<&'a str>, [Share; 2]),
    /// Service and operation of root spans that are more frequent, and their durations.
    Load(&'a [String; 2], Shift),
}

/// A party, and a clue against it with its weight.
pub(super) type Weighed<'a> = (&'a str, f64, Clue<'a>);

/// Minimum sample size: two sets of five traces are completely separated by chance in 1 of 126 cases; smaller sets much
/// more often.
pub(super) const WITNESSES: u64 = 5;
/// Minimum sample size of a change that nothing else confirms: enough for a 95th percentile.
pub(super) const MANY: u64 = 20;
/// Minimum change of such small samples: by half (e^0.4).
pub(super) const NOTABLE: f64 = 0.4;

impl Clue<'_> {
    /// Number of traces with such spans, in the window that has fewer of them.
    fn traces(&self) -> u64 {
        match self {
            Self::Timing(_, shift) | Self::MoreCalls(.., shift) | Self::Load(_, shift) => {
                shift.traces[0].min(shift.traces[1])
            }
            Self::Failures(_, [normal, now]) if normal.all == 0 => now.traces.number,
            Self::EarlyEnd(_, shares)
            | Self::Failures(_, shares)
            | Self::Idle(_, shares)
            | Self::Vanished(.., shares) => shares[0].traces.number.min(shares[1].traces.number),
        }
    }

    /// Whether a party has a part in it.
    fn touches(&self, party: &str) -> bool {
        match self {
            Self::Timing(Place::Own { service, .. }, _) => service == party,
            Self::Timing(Place::Gap { caller, service, .. }, _) => caller == party || service == party,
            Self::EarlyEnd(Point { of, after: [answered, _] }, _)
            | Self::MoreCalls(Point { of, after: [answered, _] }, ..) => of.service == party || answered == party,
            Self::Failures(of, _) => of.service == party || of.peer == party,
            Self::Idle(whose, _) | Self::Vanished(whose, ..) => *whose == party,
            Self::Load([service, _], _) => service == party,
        }
    }

    /// Whether none of these suspects has a part in it, not even as the callee of a direct call.
    fn is_apart_from(&self, suspects: &[(&str, Suspect<'_>)]) -> bool {
        let is_same = |other: &Clue<'_>| matches!((self, other), (Self::Timing(a, _), Clue::Timing(b, _)) if a == b);
        !suspects.iter().any(|(party, of)| self.touches(party) || of.clues.iter().any(|(_, clue)| is_same(clue)))
    }

    /// The share of normal spans that show it too.
    pub(super) fn usual(&self) -> f64 {
        match self {
            Self::Timing(_, shift) | Self::MoreCalls(.., shift) | Self::Load(_, shift) => shift.usual,
            Self::EarlyEnd(_, [normal, _])
            | Self::Failures(_, [normal, _])
            | Self::Idle(_, [normal, _])
            | Self::Vanished(.., [normal, _]) => normal.value(),
        }
    }
}

impl<'a> Suspect<'a> {
    /// The clue that explains best why the service is suspect.
    pub(super) fn telling(&self) -> Option<&Clue<'a>> {
        let clues = || self.clues.iter().filter(|(weight, _)| *weight > 0.0).map(|(_, clue)| clue);
        // Failures and early ends are the reason if they are most of the score.
        let broken = self.broken * 2.0 > self.score;
        // A call that fails also stops early, but the error says more.
        let mut strong = self.clues.iter().filter(|(weight, _)| broken && *weight >= SYMPTOM * self.broken);
        let error = strong.find(|(_, clue)| matches!(clue, Clue::Failures(..))).map(|(_, clue)| clue);
        error.or_else(|| clues().find(|clue| matches!(clue, Clue::Timing(..)) != broken)).or(clues().next())
    }

    /// Whether it became slower or fails more often. A service that became faster is no cause of trouble.
    pub(super) fn is_worse(&self) -> bool {
        self.telling().is_some_and(|clue| match clue {
            Clue::Timing(_, shift) => shift.is_slower(),
            _ => true,
        })
    }

    /// Whether something strong speaks against it that no suspect before it has a part in: it is a cause of its own.
    pub(super) fn is_independent(&self, before: &[(&str, Self)]) -> bool {
        self.clues
            .iter()
            .any(|(weight, clue)| *weight >= STRONG && clue.traces() >= WITNESSES && clue.is_apart_from(before))
    }

    /// Whether it is worth a report whatever its score, which is low if only one of its many operations changed, or if other
    /// services changed too.
    pub(super) fn is_obvious(&self, before: &[(&str, Self)]) -> bool {
        let mut obvious =
            self.clues.iter().filter(|(_, clue)| matches!(clue, Clue::Timing(_, shift) if shift.is_obvious));
        obvious.any(|(_, clue)| clue.is_apart_from(before))
    }

    /// If its calls to a peer without spans changed most: how strong its other changes are in comparison; otherwise 1. A locked
    /// table slows down a single client, and there are no spans to show that the time was spent in the database.
    fn beside_peer(&self, party: &str, peers: &BTreeSet<&str>) -> f64 {
        match self.clues.iter().max_by(|a, b| a.0.total_cmp(&b.0)) {
            Some((most, Clue::Timing(Place::Gap { service, .. }, _)))
                if *most > 0.0 && service != party && peers.contains(&**service) =>
            {
                let others = self.clues.iter().filter(|(_, clue)| !clue.touches(service));
                others.map(|(weight, _)| weight / most).fold(0.0, f64::max)
            }
            _ => 1.0,
        }
    }

    /// Whether the change is larger than chance explains.
    pub(super) fn is_certain(&self) -> bool {
        let certain = |(weight, clue): &(f64, Clue<'_>)| *weight > NOTABLE && clue.traces() >= WITNESSES;
        self.broken > 0.0 || self.clues.iter().any(certain)
    }
}

/// A service and the evidence against it.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspect<'a> {
    pub score: f64,
    /// The evidence with its weight, the strongest first.
    pub clues: Vec<(f64, Clue<'a>)>,
    /// The share of its own operations, of the calls to it, and of the calls from it that changed; from 0 to 1.
    pub fit: [f64; 3],
    /// The contribution of all evidence but `timing` to the score.
    pub broken: f64,
    /// Whether it records spans; databases often do not.
    pub is_recorded: bool,
}

/// Changes beyond e^1.5, or 4.5 times, do not count more: a larger change says no more about the location of the cause.
const FULL: f64 = 1.5;
/// The other side of the only connection of a service that changed: nothing else that either of them does became slower,
/// although both have other connections.
pub(super) fn connection<'a>(party: &str, suspects: &[(&'a str, Suspect<'a>)]) -> Option<&'a str> {
    let suspect = |party: &str| suspects.iter().find(|(other, _)| *other == party).map(|(_, suspect)| suspect);
    let Clue::Timing(Place::Gap { caller, service, .. }, _) = suspect(party)?.telling()? else { return None };
    let is_only = |end: &str| {
        let known = suspect(end).into_iter().flat_map(|suspect| &suspect.clues);
        let mut others =
            known.filter(|(_, clue)| clue.traces() >= WITNESSES && !(clue.touches(caller) && clue.touches(service)));
        let has_other = others.clone().any(|(_, clue)| matches!(clue, Clue::Timing(Place::Gap { .. }, _)));
        has_other && others.all(|(weight, _)| *weight <= NOTABLE)
    };
    let (other, _) = suspects.iter().find(|(other, _)| *other != party && (other == caller || other == service))?;
    (is_only(caller) && is_only(service)).then_some(other)
}

/// Weight of outgoing calls: they all slow down if the service's network does, but also if a service that all of them
/// need does.
const CALLS_OUT: f64 = 0.8;
/// Operations that fail or stop early in half of the calls count as much as the strongest change of a duration.
pub(super) const BROKEN: f64 = 8.0;
pub(super) const MOST: f64 = 4.0;

/// A symptom weighs at most this share of its cause, and so does a failure that requests survive.
pub(super) const SYMPTOM: f64 = 0.5;

/// The weight of a rise of failures or early ends.
pub(super) fn broken(rise: f64) -> f64 {
    (BROKEN * rise).min(MOST)
}

/// The weight of a significant rise of failures. It is worth a report if one more call in a hundred fails.
fn failures([before, now]: [Share; 2], rise: f64) -> f64 {
    let is_notable = now.value() - before.value() >= 0.01;
    broken(rise).max(if is_notable { LEAST } else { 0.0 })
}

/// All services with evidence against them, the highest score first.
pub(super) fn weigh<'a>(normal: &'a Traffic, now: &'a Traffic) -> Vec<(&'a str, Suspect<'a>)> {
    let mut suspects = slow(normal, now);
    let idle = idle(normal, now).into_iter().map(|(node, weight, shares)| (node, weight, Clue::Idle(node, shares)));
    let slowest = suspects.values().map(|suspect| suspect.score).filter(|score| *score >= STRONG).fold(0.0, f64::max);
    let repertoires = repertoires(normal, now);
    let mut clues = failed(normal, now, slowest);
    clues.extend(stopped(normal, now, &repertoires));
    vanished::blame(&repertoires, |party| !normal.nodes.contains_key(party), &mut clues);
    direct::excuse(normal, &repertoires, &mut clues);
    clues.extend(idle.chain(more_calls::clues(normal, now, &repertoires)));
    let slower = suspects.values().filter(|suspect| suspect.fit[0] * FULL > NOTABLE).count();
    if slower > 1 && 2 * slower > suspects.values().filter(|suspect| suspect.is_recorded).count() {
        clues.extend(load::entry(normal, now));
    }
    for (service, weight, clue) in clues {
        let suspect = suspects.entry(service).or_default();
        suspect.broken = suspect.broken.max(weight);
        suspect.clues.push((weight, clue));
    }
    let mut suspects: Vec<_> = suspects.into_iter().collect();
    for (_, suspect) in &mut suspects {
        suspect.score += suspect.broken;
        // Clues of only a few traces come last; of equally strong ones, that of more traces comes first.
        let place = |clue: &Clue<'_>| (clue.traces() < WITNESSES, Reverse(clue.traces()));
        suspect.clues.sort_by(|(a, one), (b, other)| {
            let ((one_few, one_traces), (other_few, other_traces)) = (place(one), place(other));
            one_few.cmp(&other_few).then(b.total_cmp(a)).then(one_traces.cmp(&other_traces))
        });
    }
    suspects.sort_by(|(_, a), (_, b)| b.score.total_cmp(&a.score));
    suspects
}

fn slow<'a>(normal: &'a Traffic, now: &'a Traffic) -> BTreeMap<&'a str, Suspect<'a>> {
    let mut suspects: BTreeMap<&str, Suspect<'_>> = BTreeMap::new();
    // For each service: the weights of its own work, of the calls to it, and of the calls from it.
    let mut weights: BTreeMap<&str, [Vec<f64>; 3]> = BTreeMap::new();
    let (mut total, mut strongest) = (0.0, 0.0f64);
    let (baselines, callees) = (Baselines::new(normal, now), direct::Callees::new(now));
    let stalled = stalls::places(normal, now, &callees);
    for (place, samples) in &now.timings {
        let Some(normal) = baselines.of(place) else { continue };
        let Some(whole) = Shift::knowing(normal, samples, stalled.contains(place)) else { continue };
        let shift = instance::narrowed(whole, normal, samples);
        (total, strongest) = (total + shift.weight, strongest.max(shift.weight));
        let mut blame = |service: &'a str, side: usize, weight: f64| {
            weights.entry(service).or_default()[side].push(weight);
            let suspect = suspects.entry(service).or_default();
            suspect.is_recorded |= side != 1;
            suspect.clues.push((weight, Clue::Timing(place, shift.clone())));
        };
        match place {
            Place::Own { service, .. } => {
                blame(service, 0, shift.weight);
                let callees = callees.of(place).filter(|_| shift.instances.is_empty());
                callees.for_each(|callee| blame(callee, 1, direct::WEIGHT * shift.weight));
            }
            // A message to itself.
            Place::Gap { caller, service, .. } if caller == service => blame(service, 0, shift.weight),
            Place::Gap { caller, service, .. } => {
                blame(service, 1, shift.weight);
                blame(caller, 2, shift.weight);
            }
        }
    }
    let peers: BTreeSet<&str> = suspects.iter().filter(|(_, of)| !of.is_recorded).map(|(peer, _)| *peer).collect();
    for (service, weights) in weights {
        let mean = |side: usize| {
            let full: f64 = weights[side].iter().map(|weight| weight.min(FULL) / FULL).sum();
            full / weights[side].len().max(1) as f64
        };
        // A single slow outgoing call is evidence against the called service instead.
        let out = if weights[2].len() > 1 { CALLS_OUT * mean(2) } else { 0.0 };
        let (fit, share) =
            ([mean(0), mean(1), out], weights.iter().flatten().sum::<f64>() / total.max(f64::MIN_POSITIVE));
        let suspect = suspects.entry(service).or_default();
        suspect.fit = fit;
        suspect.score = strongest * share * fit.into_iter().fold(0.0, f64::max) * suspect.beside_peer(service, &peers);
    }
    suspects
}

/// The service that is responsible for operations that stop early.
fn stopped<'a>(normal: &'a Traffic, now: &'a Traffic, repertoires: &Repertoires<'a>) -> Vec<Weighed<'a>> {
    let rises = now.points.iter().filter_map(|(point, reached)| {
        let (before, share, of) = (normal.points.get(point)?.stops, reached.stops, repertoires.get(&point.of)?);
        // If most operations stopped at this point before, the missing call was an exception: a retry, an error page.
        let rise = if before.value() > 0.5 { 0.0 } else { share.rise(before) };
        // If no call is missing, only their order changed.
        let is_missing = 2.0 * of.loss >= rise * share.all as f64 / of.runs[1].all as f64;
        (rise > 0.0 && is_missing).then_some((point, rise, [before, share]))
    });
    let rises: Vec<(&Point<String>, f64, [Share; 2])> = rises.collect();
    let stopping: BTreeSet<&str> = rises.iter().map(|(point, ..)| &*point.of.service).collect();
    let callers: BTreeSet<&str> = (now.timings.keys())
        .filter_map(|place| match place {
            Place::Gap { caller, is_message: false, .. } => Some(&**caller),
            _ => None,
        })
        .chain(direct::calls(now).map(|(caller, ..)| &*caller.service))
        .collect();
    // If a call gets no response, the called service is responsible.
    let silent = |point: &'a Point<String>| {
        let (before, failing) = (normal.failures.get(&point.of)?, now.failures.get(&point.of)?);
        failing.worker(Some(before))
    };
    let blamed = |point: &'a Point<String>| {
        let [answered, _] = &point.after;
        let others =
            || rises.iter().any(|(other, ..)| other.after == point.after && other.of.service != point.of.service);
        // If the called service still makes all its own calls, and its other callers continue after it, it did its
        // work.
        let did_its_work = callers.contains(&**answered) && !stopping.contains(&**answered) && !others();
        match answered.is_empty() {
            true => silent(point).unwrap_or(&point.of.service),
            false if did_its_work => &*point.of.service,
            false => &**answered,
        }
    };
    let clue = |(point, rise, shares): &(&'a Point<String>, f64, [Share; 2])| {
        (blamed(point), broken(*rise), Clue::EarlyEnd(point, *shares))
    };
    rises.iter().map(clue).collect()
}

/// `slowest` is the score of the service that became slower most strongly, if any did.
fn failed<'a>(normal: &'a Traffic, now: &'a Traffic, slowest: f64) -> Vec<Weighed<'a>> {
    let new =
        NewCalls { traces: [normal, now].map(|traffic| traffic.traces.traces), groups: [normal, now].map(groups) };
    let mut clues = Vec::new();
    let rare = error_origin::rare_rises(normal, now);
    for (operation, failing) in &now.failures {
        let (before, share) = (normal.failures.get(operation), failing.share);
        let rise = before.map_or_else(|| new.rise(operation, share), |before| share.rise(before.share));
        if rise > 0.0 || rare.contains(operation) {
            let blamed = failing.worker(before).unwrap_or(&operation.service);
            let shares = [before.map_or_else(Share::default, |before| before.share), share];
            // The cause of a timeout is what made the callee slow.
            let most = if failing.times_out() && slowest > 0.0 { SYMPTOM * slowest } else { MOST };
            clues.push((
                failing.is_tolerated(),
                (blamed, failures(shares, rise).min(most), Clue::Failures(operation, shares)),
            ));
        }
    }
    // What requests survive does not explain why others fail or take long.
    let fatal = clues.iter().filter(|(tolerated, _)| !tolerated).map(|(_, (_, weight, _))| *weight).fold(0.0, f64::max);
    let most = if fatal.max(slowest) > 0.0 { SYMPTOM * fatal.max(slowest) } else { MOST };
    clues.iter_mut().filter(|(tolerated, _)| *tolerated).for_each(|(_, (_, weight, _))| *weight = weight.min(most));
    clues.into_iter().map(|(_, clue)| clue).collect()
}

/// How often calls fail: those of an operation with all its peers, those of a service, and all.
type Groups<'a> = BTreeMap<[&'a str; 2], Share>;

fn groups(traffic: &Traffic) -> Groups<'_> {
    let mut groups = Groups::new();
    for (Operation { service, name, .. }, failing) in &traffic.failures {
        for group in [[&**service, &**name], [service, ""], ["", ""]] {
            groups.entry(group).or_default().merge(failing.share);
        }
    }
    groups
}

/// Judges calls that normal traffic does not have.
struct NewCalls<'a> {
    /// The number of traces before and now.
    traces: [u64; 2],
    groups: [Groups<'a>; 2],
}

/// A call is new if normal traffic should have it in so many traces, but does not.
const MISSED: f64 = 10.0;

impl NewCalls<'_> {
    /// How much more often a new call fails than the smallest group of calls that it belongs to did before. If the group as a
    /// whole hardly fails more often, the call only replaces others: with another name, or to other peers.
    fn rise(&self, Operation { service, name, .. }: &Operation<String>, share: Share) -> f64 {
        let ([before, now], [usual, present]) = (self.traces, &self.groups);
        if share.traces.number < WITNESSES {
            return 0.0;
        }
        if before == 0 {
            // Without normal traffic, nothing should fail.
            return share.rise(Share { some: 0, ..share });
        }
        let missed = share.traces.number as f64 * before as f64 / now as f64;
        let groups = [[&**service, &**name], [service, ""], ["", ""]];
        let known = groups.iter().find_map(|group| Some([*usual.get(group)?, *present.get(group)?]));
        let worse = known.filter(|[usual, present]| missed >= MISSED && present.value() > 2.0 * usual.value());
        worse.map_or(0.0, |[usual, _]| share.rise(usual))
    }
}
