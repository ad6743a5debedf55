//! Root causes without a reference: the traces are compared with each other.
//!
//! A period with an incident is compared with the rest, and instances with their peers. In the traces of normal periods, failed
//! requests are then compared with successful ones, and very slow requests with the others of their kind.

use super::census::{Census, Compared, Period, Poll, Sides};
use super::change_point;
use super::contrast::{Baseline, Contrast};
use super::{MAX_CAUSES, comparison, explain, explained};
use crate::outcome::{Analysis, RootCause};
use causet_checkers::order::Sort;
use serde::{Deserialize, Serialize};

/// If a smaller share of the requests fails, or is very slow, it is nothing unusual.
const MIN_BAD_SHARE: f64 = 0.02;

/// The comparisons that the traces offer by themselves, the most reliable first.
#[derive(Serialize, Deserialize)]
pub(super) struct Search {
    comparisons: Vec<Compared>,
    has_enough_traces: bool,
}

fn period(incident: Option<&Compared>) -> Option<Period> {
    if let Sides::Period(period) = &incident?.sides { Some(period.clone()) } else { None }
}

fn bad_share([good, bad]: [f64; 2]) -> f64 {
    bad / (good + bad).max(f64::MIN_POSITIVE)
}

/// Chooses and counts the comparisons.
pub(super) fn search<E>(poll: &mut Poll<'_, E>) -> Result<Search, E> {
    let all = poll.survey(None, false)?;
    let beside = |incident: Option<&Compared>, poll: &mut Poll<'_, E>| {
        period(incident).map(|period| poll.survey(Some(period), false)).transpose()
    };
    let (mut incident, mut timed) = (change_point::find(&all, poll)?, all.timed());
    let mut usual = beside(incident.as_ref(), poll)?;
    let mut failed = (period(incident.as_ref()), usual.as_ref().unwrap_or(&all).outcomes);
    if bad_share(failed.1) > 0.5 {
        // What seemed normal is not. Perhaps something else happened to the other requests.
        failed = (None, all.outcomes);
        let others = poll.survey(None, true)?;
        (incident, timed) = (change_point::find(&others, poll)?, others.timed());
        usual = beside(incident.as_ref(), poll)?;
    }
    let medians = usual.as_ref().unwrap_or(&all).slow_tails(MIN_BAD_SHARE);
    let others = [
        all.has_peers.then(|| Sides::Peers(all.thinning())),
        (bad_share(failed.1) >= MIN_BAD_SHARE).then_some(Sides::Failed { beside: failed.0 }),
        (!medians.is_empty()).then(|| Sides::Slow { beside: period(incident.as_ref()), medians }),
    ];
    let others = poll.compared(others.into_iter().flatten().collect())?;
    let comparisons = incident.into_iter().chain(others).collect();
    Ok(Search { comparisons, has_enough_traces: change_point::is_enough(timed) })
}

/// Adds the causes that a search shows. The census may have only a sample of the traces that were counted.
pub(super) fn add_causes(search: &Search, census: &Census<'_>, analysis: &mut Analysis) {
    for Compared { sides, counted } in &search.comparisons {
        let ([normal, now], baseline) = (&counted.traffic, sides.baseline());
        let is_outcome = matches!(baseline, Baseline::Successes | Baseline::FastRequests);
        let share = if is_outcome { bad_share(counted.requests) } else { 1.0 };
        if share < MIN_BAD_SHARE {
            continue;
        }
        let (contrast, is_now) = (Contrast { normal, now, baseline }, sides.of_traces(census));
        let mut causes = explained(census.calls, contrast, |trace| is_now[trace] == Some(true));
        // If half of all requests are bad, that is as important as an incident.
        causes.iter_mut().for_each(|cause| cause.score = explain::rounded(cause.score * (2.0 * share).min(1.0)));
        add(analysis, contrast, causes);
    }
    analysis.steady = analysis.compared.is_none() && search.has_enough_traces;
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
    causes.order_by(|a, b| b.score.total_cmp(&a.score));
    causes.truncate(MAX_CAUSES);
    (1..).zip(causes).for_each(|(rank, cause)| cause.rank = rank);
}
