//! Services that their callers no longer call: a circuit breaker is open, or service discovery finds no instance.
//!
//! The callers seem to stop early, or to fail on their own. If one caller omits a call, the fault may be its own. If several
//! services omit the calls to the same service, and none still makes them as usual, that service is the common cause.

use super::repertoire::Repertoires;
use super::share::Share;
use super::weigh::{Clue, SYMPTOM, WITNESSES, Weighed, broken};
use std::collections::BTreeMap;

/// By callee and caller: how many runs of the calling operations made no such call, normally and now.
type Omissions<'a> = BTreeMap<&'a str, BTreeMap<&'a str, [Share; 2]>>;

/// Adds such services to the clues about failures and early ends, and ranks their callers below them.
pub(super) fn blame<'a>(
    repertoires: &Repertoires<'a>,
    is_service: impl Fn(&str) -> bool,
    clues: &mut Vec<Weighed<'a>>,
) {
    let omissions = omissions(repertoires);
    for (&callee, callers) in omissions.iter().filter(|(callee, callers)| callers.len() > 1 && is_service(callee)) {
        let is_called_by_all = |other: &str| {
            omissions.get(other).is_some_and(|theirs| callers.keys().all(|caller| theirs.contains_key(caller)))
        };
        // Callers also omit a call if an earlier one fails.
        let is_explained = clues.iter().any(|(party, ..)| is_called_by_all(party));
        if is_explained || callers.values().any(|[before, now]| now.rise(*before) == 0.0) {
            continue;
        }
        let shares = [0, 1].map(|side| callers.values().fold(Share::default(), |sum, of| sum.plus(of[side])));
        let weight = broken(shares[1].rise(shares[0]));
        let symptoms = clues.iter_mut().filter(|(party, ..)| callers.contains_key(party));
        symptoms.for_each(|(_, theirs, _)| *theirs = theirs.min(SYMPTOM * weight));
        clues.push((callee, weight, Clue::Vanished(callee, callers.keys().copied().collect(), shares)));
    }
}

fn omissions<'a>(repertoires: &Repertoires<'a>) -> Omissions<'a> {
    let mut omissions = Omissions::new();
    for (operation, of) in repertoires.iter().filter(|(_, of)| of.runs[1].traces.number >= WITNESSES) {
        let mut calls: BTreeMap<&str, [u64; 2]> = BTreeMap::new();
        for (point, [before, now]) in of.calls.iter().filter(|(point, _)| point.after[0] != operation.service) {
            let sum = calls.entry(&point.after[0]).or_default();
            *sum = [sum[0] + before, sum[1] + now];
        }
        for (callee, calls) in calls.into_iter().filter(|(_, [before, _])| *before >= WITNESSES) {
            let shares = omissions.entry(callee).or_default().entry(&operation.service).or_default();
            for ((share, runs), calls) in shares.iter_mut().zip(of.runs).zip(calls) {
                share.merge(Share { some: runs.all.saturating_sub(calls), ..runs });
            }
        }
    }
    omissions
}
