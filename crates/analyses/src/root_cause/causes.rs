//! From the suspects of a comparison to the causes that are reported: services, instances, nodes of clusters, and hosts.

use super::calls::parties::Column;
use super::cause::{Cause, Location, Remark, Story};
use super::clue::{Change, Clue, Scope};
use super::contrast::Contrast;
use super::evidence::{host, load, silent_callee, work};
use super::measures::timing::{End, Place};
use super::rules::Rule;
use super::shift::MIN_EFFECT;
use super::significance::{MIN_REQUESTS, Test};
use super::suspect::{Facts, Suspect};
use super::{MAX_CAUSES, confidence, score};
use crate::change::{HIGH_SLOWDOWN, MAX_WEIGHT, Slowdown};
use causet_checkers::order::Sort;
use causet_report::outcome::Confidence;
use std::collections::BTreeMap;

/// A node of a cluster is the cause if its clues weigh this many times as much as those of the others, on average.
const NODE_LEAD: f64 = 1.5;

/// Outliers are not mentioned if the reference is so small that it would lack them with a higher probability.
const MAX_OUTLIER_P_VALUE: f64 = 0.05;

/// The causes that a comparison proves, the most likely first.
pub(super) fn find(contrast: Contrast<'_>) -> Vec<Cause<'_>> {
    among(contrast, &score::weigh(contrast))
}

/// Each change that would be a cause if nothing else had changed.
pub(super) fn unranked<'a>(contrast: Contrast<'a>, all: &[Suspect<'a>]) -> Vec<Cause<'a>> {
    let clues = all.iter().flat_map(|suspect| suspect.proven().map(move |clue| (suspect, clue)));
    let own = clues.filter(|(_, clue)| clue.symptom_of.is_none() && confidence::is_noticed(clue));
    own.map(|(suspect, clue)| Cause::new(contrast, suspect, clue)).collect()
}

/// The causes among the suspects of a comparison, the most likely first.
pub(super) fn among<'a>(contrast: Contrast<'a>, all: &[Suspect<'a>]) -> Vec<Cause<'a>> {
    let proven: Vec<Suspect<'_>> = all.iter().filter(|suspect| suspect.is_proven()).cloned().collect();
    let mut causes: Vec<Cause<'a>> = Vec::new();
    for (at, suspect) in proven.iter().enumerate().take(2 * MAX_CAUSES) {
        for (instance, clue, share) in parts(contrast, suspect) {
            let mut cause = Cause {
                instance,
                confidence: confidence::of_suspect(contrast, at, &proven, clue),
                connection: confidence::connection(clue, all).map(str::to_owned),
                facts: Facts { share_of_worst_node: share, ..suspect.facts },
                second: second_change(contrast, suspect, clue),
                ..Cause::new(contrast, suspect, clue)
            };

            if let Change::Timing(place, _) = clue.change
                && let Some(work) = Rule::MoreWork.finds(suspect.service, work::explaining(contrast, place))
            {
                if causes.iter().any(|known| matches!(known.change(), Change::Timing(at, _) if *at == place)) {
                    continue;
                }
                blame_work(&mut cause, place, work);
            } else if let Change::Timing(place, shift) = &clue.change
                && contrast.is_over_time()
                && shift.is_of_most_calls()
                && let Some(silent) = silent_callee::at(contrast, place)
            {
                if causes.iter().any(|known| matches!(known.change(), Change::Timing(at, _) if at == place)) {
                    continue;
                }
                blame_both(&mut cause, silent);
            } else if contrast.is_over_time() && matches!(clue.change, Change::Timing(..) | Change::Load(..)) {
                cause.story.rates = load::surge(suspect.service, contrast.normal, contrast.now);
            }
            causes.push(cause);
        }
    }

    blame_hosts(contrast, &proven, &mut causes);
    causes.order_by(|a, b| b.facts.rounded_score().total_cmp(&a.facts.rounded_score()));
    causes.truncate(MAX_CAUSES);
    // Without a reference, what is normal is an assumption.
    for cause in causes.iter_mut().skip(usize::from(contrast.has_reference())) {
        cause.confidence = cause.confidence.min(Confidence::Medium);
    }
    causes
}

/// A place with a few calls that are far slower than any normal one. That proves nothing, but is no good news either.
pub(super) fn outliers<'a>(contrast: Contrast<'a>, all: &[Suspect<'a>]) -> Option<Cause<'a>> {
    let mut clues = all.iter().flat_map(|suspect| suspect.clues.iter().map(move |clue| (suspect, clue)));
    clues.find_map(|(suspect, clue)| {
        let Change::Timing(place, shift) = &clue.change else { return None };
        let before = contrast.normal.timings.get(place)?.all.ascending_ms();
        let now = contrast.now.timings.get(place)?.all.ascending_ms();

        let slowest_ms = *before.last()?;
        let is_far = |ms: &&f64| Slowdown::of_ms([slowest_ms.max(shift.request_ms), **ms]).reaches(HIGH_SLOWDOWN);
        let calls = now.iter().rev().take_while(is_far).count();
        let test = Test::of_counts((0, before.len() as u64), (calls as u64, now.len() as u64));
        let is_notable = calls >= MIN_REQUESTS && test.p_value <= MAX_OUTLIER_P_VALUE;

        (is_notable && !clue.is_proven && shift.effect.ln() > MIN_EFFECT).then(|| {
            let mut cause = Cause { confidence: Confidence::Low, ..Cause::new(contrast, suspect, clue) };
            cause.story.remarks.push(Remark::Outliers(calls));
            cause
        })
    })
}

/// Both ends of a call are suspects, but only the caller decides how much it asks for.
fn blame_work<'a>(cause: &mut Cause<'a>, place: &Place<String>, work: work::MoreWork<'a>) {
    let (Place::Own { operation, .. } | Place::Gap { operation, .. }) = place;
    cause.service.clone_from(place.service(End::Caller));
    cause.operation = Some(operation.clone());
    cause.instance = None;
    cause.connection = None;
    cause.confidence = cause.confidence.min(Confidence::Medium);
    cause.facts.has_more_work = true;
    cause.story.work = Some(work);
}

/// The caller stands for itself and its callee without spans.
fn blame_both<'a>(cause: &mut Cause<'a>, silent: silent_callee::SilentCallee<'a>) {
    if cause.service != silent.caller.service {
        cause.service.clone_from(&silent.caller.service);
        cause.instance = None;
    }
    cause.operation = Some(silent.caller.name.clone());
    cause.connection = None;
    cause.confidence = cause.confidence.min(Confidence::Medium);
    cause.story.silent = Some(silent);
}

/// The errors of a suspect whose clue is about its own time, or its own time if the clue is about errors. A timeout is no other change.
fn second_change<'a>(contrast: Contrast<'a>, suspect: &Suspect<'a>, clue: &Clue<'_>) -> Option<Story<'a>> {
    let is_pair = |other: &&Clue<'_>| match (&clue.change, &other.change) {
        (Change::Failures(of, _), Change::Timing(Place::Own { service, .. }, _))
        | (Change::Timing(Place::Own { service, .. }, _), Change::Failures(of, _)) => {
            service == suspect.service && contrast.now.failures.get(*of).is_some_and(|of| !of.times_out())
        }
        _ => false,
    };
    let other = suspect.proven().filter(|other| other.scope == clue.scope).find(is_pair)?;
    Some(Story::new(contrast, suspect, other))
}

/// Adds the hosts on which several of the proven suspects are affected.
fn blame_hosts<'a>(contrast: Contrast<'a>, proven: &[Suspect<'a>], causes: &mut Vec<Cause<'a>>) {
    let hosts = host::find(contrast, proven.iter().flat_map(Suspect::proven));
    for host in hosts.iter().filter(|host| Rule::BadHost.applies_to(host.name)) {
        let Some(suspect) = proven.iter().find(|suspect| suspect.service == host.clues[0].service) else { continue };
        let Some(clue) = suspect.clues.iter().find(|clue| std::ptr::eq(*clue, host.clues[0])) else { continue };

        // The host takes the place of its services and of the calls to them, unless they have another kind of problem.
        let is_there = |cause: &Cause<'_>| {
            let own = &cause.story.clue;
            let mut alike = host.clues.iter().filter(|clue| clue.is_timing() == own.is_timing());
            alike.any(|clue| [Some(own.service), own.callee(contrast.now)].contains(&Some(clue.service)))
        };
        let weight: f64 = host.clues.iter().map(|clue| clue.weight).sum();
        let replaced = causes.iter().filter(|cause| is_there(cause)).map(|cause| cause.facts.score());
        let facts = Facts { explains: replaced.fold(weight.min(MAX_WEIGHT), f64::max), ..Facts::default() };
        causes.retain(|cause| cause.location.is_some() || !is_there(cause));

        let residents = host.clues.iter().map(|clue| clue.service.to_owned()).collect();
        let cause = Cause {
            instance: Some([if host.column == Column::Zone { "zone " } else { "" }, host.name].concat()),
            location: Some(Location { column: host.column, name: host.name.to_owned(), residents }),
            confidence: confidence::of_host(contrast, &host.clues, proven),
            facts,
            ..Cause::new(contrast, suspect, clue)
        };
        causes.insert(0, cause);
    }
}

/// What to report of a suspect: its affected instances if the others are not, and the clue that explains it. Each node
/// of a cluster is a cause of its own, and has its share of the worst one's clues.
fn parts<'a, 'b>(contrast: Contrast<'a>, suspect: &'b Suspect<'a>) -> Vec<(Option<String>, &'b Clue<'a>, Option<f64>)> {
    let Some(telling) = suspect.telling(suspect.proven()) else { return Vec::new() };
    let is_cluster = contrast.is_cluster(suspect.service);
    let mut instances: BTreeMap<&str, Vec<&Clue<'a>>> = BTreeMap::new();
    for clue in suspect.proven().filter(|clue| is_cluster || clue.is_timing() == telling.is_timing()) {
        clue.scope.instance().into_iter().for_each(|instance| instances.entry(instance).or_default().push(clue));
    }
    let mut weighed: Vec<(&str, f64, Vec<&Clue<'a>>)> =
        instances.into_iter().map(|(name, clues)| (name, clues.iter().map(|clue| clue.weight).sum(), clues)).collect();
    // A node that is missing has a name; the errors of the calls to it may only have its address.
    let is_idle = |clues: &[&Clue<'_>]| clues.iter().any(|clue| matches!(clue.change, Change::Idle(..)));
    let is_address =
        |(name, _, clues): &(&str, f64, Vec<&Clue<'_>>)| name.parse::<std::net::IpAddr>().is_ok() && !is_idle(clues);
    if weighed.iter().any(|(.., clues)| is_idle(clues)) {
        weighed.retain(|instance| !(is_address(instance) && Rule::NamedNode.applies_to(suspect.service)));
    }
    // A node that is down, or does not respond, makes the others wait.
    let is_broken = |clues: &[&Clue<'_>]| clues.iter().any(|clue| !clue.is_timing());
    weighed.order_by(|a, b| is_broken(&b.2).cmp(&is_broken(&a.2)).then(b.1.total_cmp(&a.1)));
    let Some((_, most, clues)) = weighed.first() else { return vec![(None, telling, None)] };
    if !is_cluster {
        let mut names: Vec<&str> = weighed.iter().map(|(name, ..)| *name).collect();
        names.sort_unstable();
        return vec![(Some(names.join(", ")), clues[0], None)];
    }
    let others = weighed[1..].iter().map(|(_, weight, _)| weight).sum::<f64>() / (weighed.len() - 1).max(1) as f64;
    let stands_out = |clues: &[&Clue<'_>]| clues.iter().any(|clue| matches!(clue.scope, Scope::Only(_)));
    let nodes = weighed
        .iter()
        .enumerate()
        .filter(|(at, (.., clues))| stands_out(clues) || *at == 0 && *most >= NODE_LEAD * others);
    let node = |(_, (name, weight, clues)): (usize, &(&str, f64, Vec<&'b Clue<'a>>))| {
        Some((Some((*name).to_owned()), suspect.telling(clues.iter().copied())?, Some((weight / most).min(1.0))))
    };
    let nodes: Vec<_> = nodes.filter_map(node).take(MAX_CAUSES).collect();
    if nodes.is_empty() { vec![(None, telling, None)] } else { nodes }
}
