//! Root causes without a reference: the traces are compared with each other.
//!
//! A period with an incident is compared with the rest, and instances with their peers. In the traces of normal periods, failed
//! requests are then compared with successful ones, and very slow requests with the others of their kind.

use super::calls::Calls;
use super::change_point::{self, Incident};
use super::contrast::{Baseline, Contrast, SLOW_REQUEST_FACTOR};
use super::traffic::{Purpose, Traffic};
use super::{MAX_CAUSES, comparison, explain, explained};
use crate::outcome::{Analysis, RootCause};
use crate::statistics::grouped;
use crate::store::{StoredSpan, Sym};

/// If a smaller share of the requests fails, or is very slow, it is nothing unusual.
const MIN_BAD_SHARE: f64 = 0.02;
/// Minimum number of requests of a kind to know its median.
const MIN_REQUESTS_OF_KIND: usize = 30;

/// By trace: whether its request is bad; nothing if it is not compared.
type Split = Vec<Option<bool>>;

/// Adds the causes that the traces show by themselves.
pub(super) fn add_causes(calls: &Calls<'_>, analysis: &mut Analysis) {
    let mut starts = calls.store.trace_starts();
    let mut incident = change_point::find(calls, &starts);
    let is_usual = |incident: &Option<Incident>, trace: usize| incident.as_ref().is_none_or(|of| !of.is_now[trace]);
    let mut failed = failed_requests(calls, |trace| is_usual(&incident, trace));
    if bad_share(calls, &failed) > 0.5 {
        // What seemed normal is not. Perhaps something else happened to the other requests.
        failed = failed_requests(calls, |_| true);
        starts.iter_mut().zip(&failed).filter(|(_, fails)| **fails == Some(true)).for_each(|(start, _)| *start = None);
        incident = change_point::find(calls, &starts);
    }
    if let Some(Incident { normal, now, is_now }) = &incident {
        let contrast = Contrast { normal, now, baseline: Baseline::Period };
        add(analysis, contrast, explained(calls, contrast, |trace| is_now[trace]));
    }
    if calls.parties.has_peers() {
        let sample = change_point::sample(calls, 0..starts.len());
        let [now] = Traffic::<Sym>::count(calls, |_| Some(0), Purpose::PeerSearch(&sample));
        let contrast =
            Contrast { normal: &Traffic::default(), now: &now.named(calls.store), baseline: Baseline::Peers };
        add(analysis, contrast, explained(calls, contrast, |_| true));
    }
    let slow = slow_requests(calls, |trace| is_usual(&incident, trace));
    for (split, baseline) in [(failed, Baseline::Successes), (slow, Baseline::FastRequests)] {
        let share = bad_share(calls, &split);
        if share < MIN_BAD_SHARE {
            continue;
        }
        let sides = Traffic::<Sym>::count(calls, |trace| split[trace].map(usize::from), Purpose::Outcomes);
        let [normal, now] = sides.map(|traffic| traffic.named(calls.store));
        let contrast = Contrast { normal: &normal, now: &now, baseline };
        let mut causes = explained(calls, contrast, |trace| split[trace] == Some(true));
        // If half of all requests are bad, that is as important as an incident.
        causes.iter_mut().for_each(|cause| cause.score = explain::rounded(cause.score * (2.0 * share).min(1.0)));
        add(analysis, contrast, causes);
    }
    analysis.steady = analysis.compared.is_none() && change_point::is_enough(starts.iter().flatten().count());
}

/// Adds the causes that are not known from a better comparison. The report describes the comparison of the first cause.
fn add(analysis: &mut Analysis, contrast: Contrast<'_>, mut new: Vec<RootCause>) {
    let causes = &mut analysis.root_causes;
    let is_same = |known: &RootCause, new: &RootCause| match (&known.host, &new.host) {
        (None, None) => known.service == new.service && (new.instance.is_none() || known.instance == new.instance),
        (known, new) => known == new,
    };
    new.retain(|new| !causes.iter().any(|known| is_same(known, new)));
    if new.first().is_some_and(|new| causes.first().is_none_or(|first| new.score > first.score)) {
        analysis.compared = Some(comparison(contrast));
    }
    causes.extend(new);
    causes.sort_by(|a, b| b.score.total_cmp(&a.score));
    causes.truncate(MAX_CAUSES);
    (1..).zip(causes).for_each(|(rank, cause)| cause.rank = rank);
}

/// The share of bad requests, before sampling: samplers often keep those that fail or are slow.
fn bad_share(calls: &Calls<'_>, split: &Split) -> f64 {
    let sampling = &calls.sampling;
    let (mut bad, mut all) = (0.0, f64::MIN_POSITIVE);
    for root in calls.family.requests(calls.store) {
        let Some(is_bad) = split[root.trace()] else { continue };
        all += sampling.weight(root);
        bad += if is_bad { sampling.weight(root) } else { 0.0 };
    }
    bad / all
}

fn failed_requests(calls: &Calls<'_>, is_usual: impl Fn(usize) -> bool) -> Split {
    let mut split = vec![None; calls.store.traces().len()];
    let requests = calls.family.requests(calls.store).filter(|root| is_usual(root.trace()));
    requests.for_each(|root| split[root.trace()] = Some(root.has_failed()));
    split
}

/// The successful requests of the kinds that have a slow tail.
fn slow_requests(calls: &Calls<'_>, is_usual: impl Fn(usize) -> bool) -> Split {
    let mut split = vec![None; calls.store.traces().len()];
    let requests = calls.family.requests(calls.store).filter(|root| is_usual(root.trace()) && !root.has_failed());
    for (_, roots) in grouped(requests.map(|root| ((root.service(), calls.requests.of(root).kind), root))) {
        let [median] =
            calls.sampling.quantiles(calls.store, roots.iter().map(|root| (root.duration(), root.index())), [0.5]);
        let is_slow = |root: &StoredSpan<'_>| root.duration() as f64 > SLOW_REQUEST_FACTOR * median as f64;
        let slow = roots.iter().filter(|root| is_slow(root)).count();
        if roots.len() >= MIN_REQUESTS_OF_KIND && slow as f64 >= MIN_BAD_SHARE * roots.len() as f64 {
            roots.iter().for_each(|root| split[root.trace()] = Some(is_slow(root)));
        }
    }
    split
}
