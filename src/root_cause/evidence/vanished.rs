//! Services that their callers no longer call: a circuit breaker is open, or service discovery finds no instance.
//!
//! The callers seem to stop early, or to fail on their own. If one caller omits a call, the fault may be its own. If several
//! services omit the calls to the same service, and none still makes them as usual, that service is the common cause.

use super::repertoire::Repertoires;
use crate::root_cause::score::{Clue, SYMPTOM, WITNESSES, Weighed, broken};
use crate::root_cause::share::Share;
use std::collections::{BTreeMap, BTreeSet};

/// By callee and caller: how many runs of the calling operations made no such call, normally and now.
type Omissions<'a> = BTreeMap<&'a str, BTreeMap<&'a str, [Share; 2]>>;

/// Adds such services to the clues about failures and early ends, and ranks their callers below them.
pub(crate) fn blame<'a>(
    repertoires: &Repertoires<'a>,
    is_service: impl Fn(&str) -> bool,
    clues: &mut Vec<Weighed<'a>>,
) {
    let omissions = omissions(repertoires);
    let broke: BTreeSet<&str> = clues.iter().map(|(party, ..)| *party).collect();
    // Callers also omit a call if an earlier one fails, or if all of them get bad responses from the same service.
    let failing = clues.iter().filter(|(.., clue)| matches!(clue, Clue::Failures(..))).map(|(party, ..)| *party);
    let failing: BTreeSet<&str> = failing.collect();
    let interrupted: BTreeSet<_> = failing.iter().filter_map(|of| omissions.get(of)).flat_map(BTreeMap::keys).collect();
    // By caller: its callees that fail or stop early.
    let mut excuses: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (callee, callers) in omissions.iter().filter(|(callee, _)| broke.contains(*callee)) {
        callers.keys().for_each(|caller| excuses.entry(caller).or_default().push(callee));
    }
    let (mut found, mut symptoms) = (Vec::new(), BTreeMap::new());
    for (&callee, callers) in omissions.iter().filter(|(callee, _)| is_service(callee)) {
        let witnesses = callers.keys().filter(|caller| !interrupted.contains(caller)).count();
        let is_common = |other: &&str| callers.keys().all(|caller| omissions[other].contains_key(caller));
        let mut excuses = callers.keys().next().and_then(|first| excuses.get(first)).into_iter().flatten();
        if witnesses < 2 || callers.values().any(|[before, now]| now.rise(*before) == 0.0) || excuses.any(is_common) {
            continue;
        }
        let shares = [0, 1].map(|side| callers.values().fold(Share::default(), |sum, of| sum.plus(of[side])));
        let weight = broken(shares[1].rise(shares[0]));
        symptoms.extend(callers.keys().map(|caller| (*caller, SYMPTOM * weight)));
        found.push((callee, weight, Clue::Vanished(callee, callers.keys().copied().collect(), shares)));
    }
    for (party, weight, clue) in clues.iter_mut() {
        let caller = if let Clue::EarlyEnd(point, _) = clue { &*point.of.service } else { party };
        *weight = symptoms.get(caller).map_or(*weight, |most| weight.min(*most));
    }
    clues.extend(found);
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
