//! Errors that begin somewhere more often than they should: in an operation, in a service, or on an instance.

use crate::change::{CHANCE, MEDIUM_SLOWDOWN, MIN_RISE};
use crate::root_cause::clue::{Change, Clue, Scope, weight_of_rise};
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::measures::error_origin::Failing;
use crate::root_cause::rules::Rule;
use crate::root_cause::share::Share;
use crate::root_cause::significance::{Test, discoveries};
use causet_traces::calls::Operation;
use std::collections::BTreeMap;

/// Such errors weigh at least as much as a slowdown by a third.
pub(super) const MIN_WEIGHT: f64 = 0.3;

/// A clue if its test is a discovery.
struct Candidate<'a> {
    test: Test,
    clue: Clue<'a>,
    failing: &'a Failing<String>,
}

impl<'a> Candidate<'a> {
    /// `tested` are the failures that the hypothesis is about; `shown` are those of the operation that stands for them.
    fn new(service: &'a str, (of, failing): Entry<'a>, tested: [Share; 2], shown: [Share; 2]) -> Self {
        let [before, now] = tested.map(Share::by_request);
        let weight = weight_of_rise(now.rise(before)).max(MIN_WEIGHT);
        let matters = now.value() - before.value() >= MIN_RISE && now.value() > MEDIUM_SLOWDOWN * before.value();
        let clue = Clue {
            is_proven: matters,
            is_survived: failing.is_tolerated(),
            ..Clue::proven(service, weight, Change::Failures(of, shown))
        };
        Self { test: now.test(before), clue, failing }
    }
}

type Entry<'a> = (&'a Operation<String>, &'a Failing<String>);

pub(crate) fn clues(contrast: Contrast<'_>) -> Vec<Clue<'_>> {
    let families = match contrast.baseline {
        Baseline::Reference | Baseline::Incident | Baseline::Period => [of_services(contrast), of_instances(contrast)],
        Baseline::Successes => [of_services(contrast), Vec::new()],
        Baseline::Peers => [of_instances(contrast), Vec::new()],
        // Requests are also slow because of the pauses after refused attempts.
        Baseline::FastRequests => {
            let is_delay = |of: &Candidate<'_>| of.failing.retry_ns().is_some() && !of.failing.is_tolerated();
            [of_services(contrast).into_iter().filter(is_delay).collect(), Vec::new()]
        }
    };
    let mut found = Vec::new();
    for family in families {
        let are_real = discoveries(family.iter().map(|candidate| candidate.test));
        found.extend(
            family.into_iter().zip(are_real).filter(|(of, is_real)| *is_real && of.clue.is_proven).map(|(of, _)| of),
        );
    }
    found.into_iter().filter(|candidate| !is_departure(contrast, candidate)).map(|candidate| candidate.clue).collect()
}

/// Users also leave because a service is slow, and a deadline is a fault for a call that usually succeeds.
fn is_departure(contrast: Contrast<'_>, Candidate { clue, failing, .. }: &Candidate<'_>) -> bool {
    let Change::Failures(of, [before, now]) = clue.change else { return false };
    let is_late =
        contrast.usual_durations(of).is_some() && contrast.is_longer_than_usual(of, failing.mean_failure_ns());
    let has_succeeded = 2 * before.some < before.all || 2 * now.some < now.all;

    let departures = failing.cancelled + if has_succeeded { 0 } else { failing.expired };
    2 * departures > failing.share.some && !is_late && Rule::Departure.applies_to(clue.service)
}

/// Each known operation, and all operations of each service together. The latter finds errors that are spread thinly, and those
/// of new operations; a call that fails as often as before under a new name is no change.
fn of_services<'a>(contrast @ Contrast { normal, now, baseline }: Contrast<'a>) -> Vec<Candidate<'a>> {
    let mut candidates = Vec::new();
    let mut worst: BTreeMap<&str, (f64, Entry<'a>, [Share; 2])> = BTreeMap::new();
    for (operation, failing) in &now.failures {
        let known = known(contrast, operation);
        let service = failing.worker(known).unwrap_or(&operation.service);
        let shares = [known.map_or_else(Share::default, |known| known.share), failing.share];
        if let Some(caller) = caller_at_fault(contrast, (operation, failing)) {
            let of_all = [(shares[0], normal), (shares[1], now)];
            let tested =
                of_all.map(|(share, traffic)| Share::of(share.affected_requests, traffic.all_failures.requests));
            let mut candidate = Candidate::new(caller, (operation, failing), tested, shares);
            candidate.clue.weight = weight_of_rise(shares[1].rise(tested[0])).max(MIN_WEIGHT);
            candidates.push(candidate);
            continue;
        }
        let tested = match baseline {
            // If too few requests of this kind succeed, nothing should fail.
            Baseline::Successes if shares[0].requests < shares[1].requests && shares[0].some == 0 => {
                [Share::of(0, shares[1].requests), shares[1]]
            }
            _ => shares,
        };
        candidates.push(Candidate::new(service, (operation, failing), tested, shares));
        let excess = failing.share.some as f64 - shares[0].value() * failing.share.all as f64;
        if excess > worst.get(service).map_or(0.0, |(most, ..)| *most) {
            worst.insert(service, (excess, (operation, failing), shares));
        }
    }
    for (service, (_, entry, shown)) in worst {
        let tested = match [normal, now].map(|traffic| traffic.service_failures.get(service)) {
            [Some(before), Some(after)] => [*before, *after],
            // A new service is judged by the errors of the whole system, if it has a good part in them.
            [_, Some(after)] if 2 * after.affected_requests > now.all_failures.affected_requests => {
                [normal.all_failures, now.all_failures]
            }
            _ => continue,
        };
        // With only one failing operation that is known, this would be the same hypothesis again.
        if shown[0].all == 0 || tested[1].some > shown[1].some {
            candidates.push(Candidate::new(service, entry, tested, shown));
        }
    }
    candidates
}

/// An operation in normal traffic.
fn known<'a>(contrast: Contrast<'a>, operation: &Operation<String>) -> Option<&'a Failing<String>> {
    contrast.counterpart(operation).map(|(_, failing)| failing)
}

/// The caller, if a failure says nothing against the callee: a statement that has never worked is wrong, unless known ones
/// fail too, and so is a timeout for a callee that is as fast as ever.
fn caller_at_fault<'a>(contrast: Contrast<'_>, (operation, failing): Entry<'a>) -> Option<&'a str> {
    let has_worked = |operation: &Operation<String>| {
        known(contrast, operation).is_some_and(|known| known.share.some < known.share.all)
    };
    let broke_too = |(other, now): Entry<'_>| {
        let is_alike = (&other.service, &other.peer) == (&operation.service, &operation.peer);
        is_alike && now.share.value() > 0.5 && has_worked(other)
    };
    let is_wrong = contrast.is_over_time() && failing.is_of_request() && !has_worked(operation);
    if is_wrong
        && !contrast.now.operations_of(&operation.service).any(broke_too)
        && Rule::WrongStatement.applies_to(&operation.service)
    {
        return Some(&operation.service);
    }
    failing.waiter().filter(|_| contrast.is_impatience(operation, failing))
}

/// The spans of an operation, with all peers together, that the instances of one service are responsible for.
#[derive(Default)]
struct Instances<'a> {
    /// By instance: its spans, and the operation with most of its failures.
    each: BTreeMap<String, (Share, Option<Entry<'a>>)>,
    all: Share,
}

/// Service and name of the operation, the responsible service, and whether that is the caller.
type Responsibility<'a> = ([&'a str; 3], bool);

fn by_instance<'a>(operations: impl Iterator<Item = Entry<'a>> + Clone) -> BTreeMap<Responsibility<'a>, Instances<'a>> {
    let mut all: BTreeMap<Responsibility<'_>, Instances<'_>> = BTreeMap::new();
    for entry @ (of, failing) in operations.clone() {
        let workers = failing.workers.iter().map(|(worker, share)| (&worker.service, &worker.instance, false, share));
        let callers = failing.callers.iter().map(|(instance, share)| (&of.service, instance, true, share));
        for (service, instance, is_caller, share) in workers.chain(callers) {
            let instances = all.entry(([&of.service, &of.name, service], is_caller)).or_default();
            instances.all.merge(*share);
            if !instance.is_empty() {
                let (sum, worst) = instances.each.entry(instance.clone()).or_default();
                *worst = if 2 * share.some > sum.some { Some(entry) } else { worst.or(Some(entry)) };
                sum.merge(*share);
            }
        }
    }
    for entry @ (of, failing) in operations {
        for ((service, address), failed) in &failing.addresses {
            let Some(instances) = all.get_mut(&([&of.service, &of.name, service], false)) else { continue };
            // Calls that succeed have no message. The address is taken to get as many calls as an average instance.
            let usual = instances.all.requests / (instances.each.len() as u64 + 1);
            let succeeded = usual.saturating_sub(failed.requests);
            let share = failed.plus(Share::of(0, succeeded));
            instances.each.entry(address.to_string()).or_insert((share, Some(entry)));
        }
    }
    all
}

/// The shares of an operation's calls that fail on one instance.
pub(crate) struct InstanceFailures {
    /// Unknown if there is no normal traffic.
    pub usual: Option<f64>,
    pub now: f64,
}

impl InstanceFailures {
    /// The greatest rise among the suspect's instances that fail more often than their peers, beyond chance. It is measured from the past,
    /// and not from the peers: a dead replica is no less severe because the others have begun to fail too.
    pub(crate) fn worst(contrast: Contrast<'_>, clue: &Clue<'_>, operation: &Operation<String>) -> Option<Self> {
        // All failures are on one side of a comparison by outcome.
        if !contrast.is_over_time() && contrast.baseline != Baseline::Peers {
            return None;
        }

        let past = by_instance(contrast.normal.namesakes(operation));
        let mut outliers = Vec::new();
        for (key @ ([.., service], _), instances) in by_instance(contrast.now.namesakes(operation)) {
            for (name, (share, _)) in &instances.each {
                let is_suspect = service == clue.service && clue.scope.instance().is_none_or(|only| only == name);
                if is_suspect && share.test(instances.all.minus(*share)).p_value < CHANCE / instances.each.len() as f64
                {
                    let usual = past.get(&key).map(|past| past.each.get(name).map_or(past.all, |(own, _)| *own));
                    outliers.push(Self { usual: usual.map(Share::value), now: share.value() });
                }
            }
        }
        outliers.into_iter().max_by(|a, b| a.rise().total_cmp(&b.rise()))
    }

    pub(crate) fn rise(&self) -> f64 {
        self.now - self.usual.unwrap_or(0.0)
    }
}

/// Each instance that fails more often than its peers, and than it did before.
fn of_instances(contrast: Contrast<'_>) -> Vec<Candidate<'_>> {
    let (Contrast { normal, now, baseline }, peerless) = (contrast, contrast.peerless());
    let (past, mut candidates) = (by_instance(normal.failures.iter()), Vec::new());
    for (key @ ([.., service], _), instances) in
        by_instance(now.failures.iter()).into_iter().filter(|(_, of)| of.all.some > 0)
    {
        for (instance, (share, entry)) in instances.each {
            let (Some(entry), peers) = (entry, instances.all.minus(share)) else { continue };
            if caller_at_fault(contrast, entry).is_some() {
                continue;
            }
            // A node that fails early does other work than the rest. But no role explains failing in what all others can do.
            if peerless.contains(&[service, &instance]) && (share.value() < 0.5 || peers.value() >= MIN_RISE) {
                continue;
            }
            let mut candidate = Candidate::new(service, entry, [peers, share], [peers, share]);
            // If its peers fail half as often, the fault is not its own.
            candidate.clue.is_proven &= share.by_request().value() > 2.0 * peers.by_request().value();
            // A single error only matters among few requests.
            candidate.clue.is_proven &=
                share.affected_requests > 1 || MIN_RISE * now.all_failures.requests as f64 <= 1.0;
            if baseline != Baseline::Peers {
                let Some(past) = past.get(&key) else { continue };
                let before = past.each.get(&instance).map(|(before, _)| *before).filter(|before| before.some > 0);
                candidate.test = candidate.test.and(share.by_request().test(before.unwrap_or(past.all).by_request()));
            }
            candidate.clue.scope = Scope::Only(instance);
            candidates.push(candidate);
        }
    }
    candidates
}
