//! Root causes without a reference: the traces are compared with each other.
//!
//! A period with an incident is compared with the rest, and instances with their peers. In the traces of normal periods, failed
//! requests are then compared with successful ones, and very slow requests with the others of their kind. Last, the errors
//! that successful requests hide are examined.

use super::calls::Calls;
use super::census::{Census, Compared, Period, Poll, Sides};
use super::change_point;
use super::clue::{Change, Clue};
use super::conclusion::Conclusion;
use super::contrast::{Baseline, Contrast};
use super::evidence::release;
use super::suspect::Reach;
use crate::change::MIN_RISE;
use causet_report::outcome::Analysis;
use serde::{Deserialize, Serialize};

/// If a smaller share of the requests fails, or is very slow, it is nothing unusual.
const MIN_BAD_SHARE: f64 = 0.02;
/// Errors that requests survive are a cause if this share of the requests has any, and if so many calls of one operation fail.
const MIN_MASKED_SHARE: f64 = 0.1;
const MIN_MASKED_FAILURES: f64 = 0.5;

/// The comparisons that the traces offer by themselves, the most reliable first.
#[derive(Serialize, Deserialize)]
pub(super) struct Search {
    comparisons: Vec<Compared>,
    has_enough_traces: bool,
}

fn period(incident: Option<&Compared>) -> Option<Period> {
    incident?.sides.period().cloned()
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
    let (mut incidents, mut timed) = (change_point::find(&all, poll)?, all.timed());
    let mut usual = beside(incidents.first(), poll)?;
    let mut failed = (period(incidents.first()), usual.as_ref().unwrap_or(&all).outcomes);
    if bad_share(failed.1) > 0.5 {
        // What seemed normal is not. Perhaps something else happened to the other requests.
        failed = (None, all.outcomes);
        let others = poll.survey(None, true)?;
        (incidents, timed) = (change_point::find(&others, poll)?, others.timed());
        usual = beside(incidents.first(), poll)?;
    }
    let medians = usual.as_ref().unwrap_or(&all).slow_tails(MIN_BAD_SHARE);
    let others = [
        all.has_peers.then(|| Sides::Peers(all.thinning())),
        (bad_share(failed.1) >= MIN_BAD_SHARE).then_some(Sides::Failed { beside: failed.0 }),
        (!medians.is_empty()).then(|| Sides::Slow { beside: period(incidents.first()), medians }),
        (all.masked >= MIN_MASKED_SHARE * all.outcomes[0].max(1.0)).then_some(Sides::Masked),
    ];
    let others = poll.compared(others.into_iter().flatten().collect())?;
    let comparisons = incidents.into_iter().chain(others).collect();
    Ok(Search { comparisons, has_enough_traces: change_point::is_enough(timed) })
}

/// Adds the causes that a search shows. The census may have only a sample of the traces that were counted.
pub(super) fn add_causes(search: &Search, calls: &Calls<'_>, census: &Census<'_>, analysis: &mut Analysis) {
    let mut conclusion = Conclusion::default();
    for Compared { sides, counted } in search.comparisons.iter().filter(|of| !of.counted.lacks_reference()) {
        let ([normal, now], baseline) = (&counted.traffic, sides.baseline());
        let share = bad_share(counted.requests);
        let reach = match sides {
            Sides::All | Sides::Peers(_) => Reach::All,
            Sides::Period(_) => change_point::reach(now, &search.comparisons),
            _ if share < MIN_BAD_SHARE => continue,
            Sides::Failed { .. } | Sides::Slow { .. } => Reach::BadRequests(share),
            Sides::Masked => Reach::MaskedErrors(share),
        };
        let (contrast, is_now) = (Contrast { normal, now, baseline }, sides.of_traces(census));
        let is_wanted = |clue: &Clue<'_>| match (sides, &clue.change) {
            (Sides::Masked, Change::Failures(_, [before, now])) => before.plus(*now).value() >= MIN_MASKED_FAILURES,
            // The rare errors of many operations add up to some failed requests, but none of them is a cause.
            (Sides::Failed { .. }, Change::Failures(_, [before, now])) => {
                let requests = (normal.traces.traces + contrast.now.traces.traces) as f64;
                before.plus(*now).value() >= MIN_RISE || now.affected_requests as f64 >= MIN_BAD_SHARE * requests
            }
            _ => true,
        };
        let release = release::find(normal, now).filter(|_| baseline == Baseline::Period);
        conclusion.add(calls, (contrast, reach), release, |trace| is_now[trace] == Some(true), is_wanted);
    }
    conclusion.write(analysis);
    let has_compared_all = search.comparisons.iter().all(|of| !of.counted.lacks_reference());
    analysis.steady = analysis.compared.is_none() && search.has_enough_traces && has_compared_all;
}
