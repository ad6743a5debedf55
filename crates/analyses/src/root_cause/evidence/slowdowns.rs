//! Places that became slower: as a whole, or on some instances.
//!
//! Three families of hypotheses are tested: each place; all places of a service together, which finds calls that stall too
//! rarely for any one caller to be sure; and each instance at each place, because one slow pod of fifty hardly changes the
//! durations of its service.

use super::direct::Callees;
use crate::change;
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::measures::timing::{End, Place, Side, Times};
use crate::root_cause::rules::Rule;
use crate::root_cause::samples::{Observation, Samples, ascending};
use crate::root_cause::shift::{MIN_EFFECT, Shift, rough_effect};
use crate::root_cause::significance::{MIN_REQUESTS, Test, discoveries, weighted_discoveries};
use crate::root_cause::stratified::{self, Stratum};
use causet_checkers::order::Sort;
use causet_report::statistics::grouped;
use rayon::prelude::*;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

/// An instance is compared with at most this many requests of its peers.
const MAX_PEER_REQUESTS: usize = 400;

/// To save time, an instance with a smaller share of a place is only compared if it has an effect beside the whole place.
const MAX_SHARE_OF_MANY: f64 = 0.1;

/// The change of a place.
pub(crate) struct Slowdown<'a> {
    pub place: &'a Place<String>,
    pub shift: Shift,
    pub is_proven: bool,
    /// The instances whose change is proven.
    pub sites: Vec<Site<'a>>,
}

/// An instance that is slow at a place.
pub(crate) struct Site<'a> {
    pub end: End,
    pub instance: &'a str,
    /// Compared with its past; without one, with its peers.
    pub shift: Shift,
    /// Whether its peers are not slow, or much less.
    pub stands_out: bool,
    /// Its share of the spans at the place.
    pub share: f64,
}

/// The changes of all places that can be compared.
pub(crate) fn find<'a>(contrast: Contrast<'a>, callees: &Callees<'a>) -> Vec<Slowdown<'a>> {
    let (former, nothing) = (former_peers(contrast), Times::default());
    let normal = |place: &'a Place<String>| match (contrast.normal.timings.get(place), place) {
        _ if contrast.baseline == Baseline::Peers => Some(&nothing),
        (None, Place::Gap { caller, operation, .. }) => {
            Rule::FormerPeer.finds(caller, former.get(&[&**caller, &**operation]).copied())
        }
        (known, _) => known,
    };
    let compared = contrast.now.timings.iter().filter_map(|(place, now)| Some((place, [normal(place)?, now])));
    let compared: Vec<(&Place<String>, [&Times<String>; 2])> = compared.collect();
    let typical_ms = contrast.normal.typical_request_ms();
    let shift = |(place, [normal, now]): &(&Place<String>, [&Times<String>; 2])| {
        let shift = Shift::between(&normal.all, &now.all);
        // A call that is a whole trace, such as a worker's poll, matters only by what it could add to a request.
        let is_alone = normal.all.spans > 0 && now.all.request_times().are_alone;
        let is_chore =
            is_alone && matches!(place, Place::Gap { .. }) && Rule::Chore.applies_to(place.service(End::Worker));
        let least_ms = match place {
            _ if is_chore => typical_ms,
            // The wait of a message delays its job, which may take far longer than the request that sent it.
            Place::Gap { is_message: true, .. } if !normal.all.kept().is_empty() => normal.all.median_span_ms(),
            _ => 0.0,
        };
        Shift { request_ms: shift.request_ms.max(least_ms), ..shift }
    };
    let shifts: Vec<Shift> = compared.par_iter().map(shift).collect();
    let are_real = weighted_discoveries(shifts.iter().map(|shift| (shift.test, shift.potential)));
    let is_any_open = shifts.iter().zip(&are_real).any(|(shift, is_real)| !is_real && contrast.matters(shift));
    let are_confirmed = if is_any_open { confirmed(&compared, &shifts, &are_real, callees) } else { are_real.clone() };
    let matters = |at: usize, shift: &Shift| {
        let (place, sides) = compared[at];
        contrast.matters(shift)
            && !(is_chance_wait(place, sides, shift) && Rule::ChanceWait.applies_to(place.service(End::Worker)))
    };
    let slowdown = |(at, shift): (usize, Shift)| {
        let is_pooled = || are_confirmed[at] && Rule::PooledPlaces.applies_to(compared[at].0.service(End::Worker));
        let is_proven = matters(at, &shift) && (are_real[at] || is_pooled());
        Slowdown { place: compared[at].0, shift, is_proven, sites: Vec::new() }
    };
    let mut slowdowns: Vec<Slowdown<'a>> = shifts.into_iter().enumerate().map(slowdown).collect();

    let peerless = contrast.peerless();
    let sites = compared.par_iter().enumerate().flat_map_iter(|(at, (place, [normal, _]))| {
        let sites =
            [End::Worker, End::Caller].map(|end| compare_sites(contrast, place, normal, end)).into_iter().flatten();
        sites
            .filter(|(site, _)| !peerless.contains(&[&**place.service(site.end), site.instance]))
            .map(move |site| (at, site))
    });
    let sites: Vec<_> = sites.collect();
    let stand_out = discoveries(sites.iter().map(|(_, (_, test))| *test));
    let changed = discoveries(sites.iter().map(|(_, (site, _))| site.shift.test));
    for (((at, (mut site, _)), stands_out), has_changed) in sites.into_iter().zip(stand_out).zip(changed) {
        site.stands_out &= stands_out;
        let is_node = contrast.is_over_time() && contrast.is_cluster(slowdowns[at].place.service(site.end));
        if matters(at, &site.shift) && (site.stands_out || is_node && has_changed && slowdowns[at].is_proven) {
            slowdowns[at].sites.push(site);
        }
    }
    slowdowns
}

/// Whether messages only wait as they do whenever their consumers happen to be busy. In a backlog, most wait longer than
/// such a wait and its job take together, or the slowest wait several times as long.
fn is_chance_wait(place: &Place<String>, [normal, now]: [&Times<String>; 2], shift: &Shift) -> bool {
    if !matches!(place, Place::Gap { is_message: true, .. }) {
        return false;
    }

    let jobs = if normal.all.kept().is_empty() { &now.all } else { &normal.all };
    let [usual_ms, wait_ms] = shift.calls.p95;
    let by_chance_ms = usual_ms + jobs.median_span_ms();
    let longest_ms = wait_ms.max(shift.calls.telling.1[1]);
    shift.calls.medians[1] < by_chance_ms && longest_ms < change::HIGH_SLOWDOWN * by_chance_ms
}

/// By caller and operation: the slowest peer without spans that is no longer called. Such peers are often known only by an
/// address, which changes with a restart.
fn former_peers<'a>(Contrast { normal, now, .. }: Contrast<'a>) -> BTreeMap<[&'a str; 2], &'a Times<String>> {
    let recorded: BTreeSet<&String> = normal.failures.keys().map(|operation| &operation.service).collect();
    let mut gone: Vec<_> = normal.timings.iter().filter(|(place, _)| !now.timings.contains_key(place)).collect();
    gone.order_by_number(|(_, times)| times.all.quantile(0.5));
    let former = gone.into_iter().filter_map(|(place, times)| match place {
        Place::Gap { caller, service, operation, .. } if !recorded.contains(service) && is_enough(&times.all) => {
            Some(([&**caller, &**operation], times))
        }
        _ => None,
    });
    former.collect()
}

fn is_enough(samples: &Samples) -> bool {
    samples.requests() >= MIN_REQUESTS
}

/// By place: whether it is on a side of a service whose places are slower together.
fn confirmed<'a>(
    compared: &[(&'a Place<String>, [&Times<String>; 2])],
    shifts: &[Shift],
    are_real: &[bool],
    callees: &Callees<'a>,
) -> Vec<bool> {
    let mut pools: BTreeMap<(&str, Side), Vec<usize>> = BTreeMap::new();
    for (at, (place, [normal, _])) in compared.iter().enumerate() {
        // A place that is proven alone would vouch for all others, and one with hardly any past would only be vouched for.
        if are_real[at] || !is_enough(&normal.all) {
            continue;
        }

        let side = if matches!(place, Place::Own { .. }) { Side::Own } else { Side::Outgoing };
        let called = callees.of(place).map(|callee| (callee, Side::Incoming));
        called.chain([(&**place.service(End::Caller), side)]).for_each(|pool| pools.entry(pool).or_default().push(at));
    }
    let pools: Vec<Vec<usize>> = pools.into_values().collect();
    let test = |members: &Vec<usize>| {
        let places: Vec<_> = members.iter().map(|at| compared[*at].1.map(|times| &times.all)).collect();
        (pooled_test(&places), members.iter().map(|at| shifts[*at].potential).sum::<f64>())
    };
    let tests: Vec<_> = pools.par_iter().map(test).collect();
    let mut confirmed = vec![false; compared.len()];
    for (members, _) in pools.iter().zip(weighted_discoveries(tests.into_iter())).filter(|(_, is_real)| *is_real) {
        members.iter().for_each(|at| confirmed[*at] = true);
    }
    confirmed
}

/// How much longer than usual the calls of a request take at one place of a pool, on average.
struct Excess {
    request: u64,
    place: usize,
    ms: f64,
}

/// Whether requests spend more time than usual at some places, in sum. Durations vary more at some places than at others, so a
/// request is only compared with those that pass the same ones.
fn pooled_test(places: &[[&Samples; 2]]) -> Test {
    let complete = places.iter().flatten().map(|samples| samples.complete_up_to()).min().unwrap_or(0);
    let mut sides: [Vec<Excess>; 2] = Default::default();
    for (place, samples) in places.iter().enumerate() {
        // Both sides define what is usual, so that they stay exchangeable.
        let mut both = samples.map(Samples::ascending_ms).concat();
        let middle = (both.len() - 1) / 2;
        let usual = *both.select_nth_unstable_by(middle, f64::total_cmp).1;
        for (side, samples) in sides.iter_mut().zip(samples) {
            let stays = samples.stays().into_iter().take_while(|stay| stay.key <= complete);
            side.extend(stays.map(|stay| Excess { request: stay.key, place, ms: stay.ms() - usual }));
        }
    }

    let mut strata: BTreeMap<Vec<usize>, Stratum> = BTreeMap::new();
    for (mut side, is_now) in sides.into_iter().zip([false, true]) {
        side.order_by_number(|excess| excess.request);
        for request in side.chunk_by(|a, b| a.request == b.request) {
            let stratum = strata.entry(request.iter().map(|excess| excess.place).collect()).or_default();
            let values = if is_now { &mut stratum.now } else { &mut stratum.before };
            values.push(request.iter().map(|excess| excess.ms).sum());
        }
    }
    stratified::tail_test(strata.into_values().collect())
}

/// Some requests, without the kinds that their peers do not get: nobody knows how long those would take there.
fn comparable(own: &[Observation], peers: &[Observation]) -> Vec<Observation> {
    let shared: BTreeSet<u32> = peers.iter().map(|request| request.kind).collect();
    // With the same mix, the peers would have had several of them.
    let is_routed = |count: usize| count >= MIN_REQUESTS && count * peers.len() >= MIN_REQUESTS * own.len();
    let kinds = grouped(own.iter().map(|request| (request.kind, *request)));
    let kinds = kinds.into_iter().filter(|(kind, requests)| shared.contains(kind) || !is_routed(requests.len()));
    kinds.flat_map(|(_, requests)| requests).collect()
}

/// The instances at one end of a place, each with the test that it is slower than both its peers and its past.
fn compare_sites<'a>(
    contrast: Contrast<'a>,
    place: &Place<String>,
    normal: &Times<String>,
    end: End,
) -> Vec<(Site<'a>, Test)> {
    let now = &contrast.now.timings[place];
    let everyone = LazyCell::new(|| {
        let firsts = now.at(end).flat_map(|(instance, of)| {
            of.kept().iter().take(MAX_PEER_REQUESTS).map(move |request| (request, instance))
        });
        let mut everyone: Vec<(&Observation, &str)> = firsts.collect();
        everyone.order_by_number(|(request, _)| request.key);
        everyone
    });
    // An instance that was always slow is no news, not even under a new name.
    let gone = normal.at(end).filter(|(name, of)| is_enough(of) && !now.sites.contains_key(&(end, (*name).to_owned())));
    let replaced = gone.map(|(_, samples)| samples).max_by_key(|samples| samples.quantile(0.5)).unwrap_or(&normal.all);
    let usual = LazyCell::new(|| ascending(everyone.iter().take(MAX_PEER_REQUESTS).map(|(request, _)| request.ms())));
    let least_effect = contrast.least_factors().map_or(f64::INFINITY, |(factor, _)| factor.ln());

    let compare = |(instance, samples): (&'a str, &Samples)| {
        let share = samples.spans as f64 / now.all.spans as f64;
        let is_like_peers = if share < MAX_SHARE_OF_MANY {
            change::Slowdown::of_quantiles(&usual, samples.ascending_ms()).0.ln() < MIN_EFFECT
        } else {
            // The tests of small samples are cheap, and may be too weak to count as hypotheses.
            normal.all.spans + now.all.spans >= MAX_PEER_REQUESTS as u64
                && !contrast.is_cluster(place.service(end))
                && now.at(end).all(|(peer, of)| {
                    peer == instance || rough_effect(of.ascending_ms(), samples.ascending_ms()) < least_effect
                })
        };
        if is_like_peers {
            return (Site { end, instance, shift: Shift::default(), stands_out: false, share }, Test::SKIPPED);
        }
        let peers = everyone.iter().filter(|(_, other)| *other != instance).map(|(request, _)| **request);
        let peers: Vec<Observation> = peers.take(MAX_PEER_REQUESTS).collect();
        let own = Samples::of(comparable(samples.kept(), &peers));
        let beside_peers = Shift::between(&Samples::of(peers), &own);
        let past = normal
            .sites
            .get(&(end, instance.to_owned()))
            .map_or(replaced, |past| if is_enough(past) { past } else { &normal.all });
        let shift = match contrast.baseline {
            Baseline::Peers => beside_peers.clone(),
            _ => Shift::between(past, samples),
        };
        let stands_out = 2.0 * beside_peers.effect.ln() >= shift.effect.ln() && contrast.matters(&beside_peers);
        let test = shift.test.and(beside_peers.test);
        (Site { end, instance, shift, stands_out, share }, test)
    };
    now.at(end).filter(|(_, samples)| is_enough(samples)).map(compare).collect()
}
