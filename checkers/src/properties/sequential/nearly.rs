//! Finds an order for a history that is linearizable but for some stale reads.
//!
//! Without these reads, each object has a linearization, and together they are an order of all other operations. It says which
//! write each read returned. What follows from that, and from the stale reads, moves a few operations; the search follows the
//! linearization everywhere else. It checks the order like any other, so a wrong guess can only make it fail.

use super::super::linearizability::{Engine, decide_with};
use super::super::precedence::Precedence;
use super::super::sessions::{Coverage, Sessions, Version, in_order};
use super::super::{Object, Subject};
use super::search::{Guide, Problem, Search};
use crate::budget::Budget;
use crate::history::Status;
use crate::intern::HASHER;
use crate::order::PackedLists;
use crate::verdict::Verdict;
use hashbrown::HashMap;

/// So many stale reads of one object are singled out. If it has more, all of its reads are in doubt.
const MOST_STALE: usize = 8;
/// So many writes of the same value are tried as the one that a stale read returned.
const GUESSES: usize = 6;
/// What follows from reads is derived in stretches of so many operations around stale ones: over a whole history, that would take
/// ever more rounds.
const STRETCH: usize = 256;
/// Steps for each operation, and in any case.
const STEPS: u64 = 1 << 8;
const STEPS_AT_LEAST: u64 = 1 << 19;

/// An order of all operations, if one is found in a time that grows linearly.
pub(super) fn order(subject: &Subject<'_>, budget: &Budget) -> Option<Vec<u32>> {
    let short = |operations: usize| {
        let steps = (STEPS * operations as u64 + STEPS_AT_LEAST).min(budget.steps.unwrap_or(u64::MAX));
        Budget { steps: Some(steps), ..budget.clone() }
    };
    let history = subject.history;
    let (mut objects, mut moments, mut is_stale) = (Vec::new(), Vec::new(), vec![false; history.len()]);
    for object in subject.objects {
        let (order, stale) = linearized(subject, object, &short(object.1.len()))?;
        let mut time = i64::MIN;
        for (place, &op) in order.iter().enumerate() {
            time = time.max(history.operation(op).call);
            moments.push((time, place, op));
        }
        moments.extend(stale.iter().map(|&op| (history.operation(op).call, usize::MAX, op)));
        stale.iter().for_each(|&op| is_stale[op as usize] = true);
        // Pending operations that are not needed did not happen.
        let mut kept = [order, stale].concat();
        kept.sort_unstable();
        objects.push((object.0.clone(), kept));
    }
    moments.sort_unstable();
    let mut ranks = vec![0; history.len()];
    (1..).zip(moments).for_each(|(rank, (.., op))| ranks[op as usize] = rank);
    let (subject, budget) = (&Subject { objects: &objects, ..*subject }, &short(history.len()));
    let (ops, sessions) = (in_order(subject, budget).ok()?, Sessions::new(subject, Coverage::Clear, budget).ok()?);
    let has_choice = sessions.unclear.iter().any(|unclear| is_stale[unclear.read.op as usize]);
    (0..if has_choice { GUESSES } else { 1 }).find_map(|guess| {
        let sessions = sessions.choose(&sources(&sessions, &ranks, &is_stale, guess));
        let is_near = near_stale_reads(&sessions, &ranks, &is_stale);
        let is_near = |op: u32| is_near[ranks[op as usize] as usize / STRETCH];
        let pairs = Precedence::new(&sessions, true).necessary(is_near, &mut budget.meter()).ok()??;
        let before = PackedLists::grouped(history.len(), pairs.iter().map(|&(first, second)| (second, first)));
        let problem = Problem::new(subject, &ops, &sessions, budget).ok()?;
        Search::new(&problem, &|_| true, false).guided(Guide { ranks: &ranks, before }).run(&mut budget.meter()).ok()?
    })
}

/// By stretch: whether it is between a stale read and its write, or next to such a one.
fn near_stale_reads(sessions: &Sessions, ranks: &[u32], is_stale: &[bool]) -> Vec<bool> {
    let mut is_near = vec![false; ranks.len() / STRETCH + 2];
    let stretch = |op: u32| ranks[op as usize] as usize / STRETCH;
    for read in sessions.touches.iter().filter(|touch| is_stale[touch.op as usize]) {
        let write =
            sessions.writes[read.version as usize].map_or(0, |write| stretch(sessions.touches[write as usize].op));
        is_near[write.min(stretch(read.op)).saturating_sub(1)..=write.max(stretch(read.op)) + 1].fill(true);
    }
    is_near
}

/// A linearization of an object without some reads, and these reads.
fn linearized(subject: &Subject<'_>, (key, indices): &Object, budget: &Budget) -> Option<(Vec<u32>, Vec<u32>)> {
    let Subject { history, model, .. } = *subject;
    let only_reads = |op: &u32| model.only_reads(history, *op).unwrap_or(false);
    let matters = |op: &u32| history.operation(*op).status == Status::Ok || !only_reads(op);
    let (mut rest, mut stale): (Vec<u32>, Vec<u32>) = (indices.iter().copied().filter(matters).collect(), Vec::new());
    loop {
        match decide_with(model, history, key, &rest, Engine::DepthFirst, budget) {
            Verdict::Holds(witness) => return Some((witness.order, stale)),
            Verdict::Violated(found) => {
                let failed = found.first()?.failed_at.filter(|op| only_reads(op) && stale.len() < MOST_STALE);
                let known = stale.len();
                stale.extend(rest.extract_if(.., |op| failed.map_or_else(|| only_reads(op), |failed| failed == *op)));
                (stale.len() > known).then_some(())?;
            }
            Verdict::Unknown(_) => return None,
        }
    }
}

/// For each read of a value that several operations wrote: the last of them before it. For a stale read, it is the nearest
/// one, or the next nearest with each further guess.
fn sources(sessions: &Sessions, ranks: &[u32], is_stale: &[bool], guess: usize) -> Vec<Version> {
    let rank = |version: &Version| {
        sessions.writes[*version as usize].map_or(0, |write| ranks[sessions.touches[write as usize].op as usize])
    };
    let mut by_value = HashMap::with_hasher(HASHER);
    let sources = sessions.unclear.iter().map(|unclear| {
        let versions: &Vec<Version> = by_value.entry(unclear.versions[0]).or_insert_with(|| {
            let mut versions = unclear.versions.to_vec();
            versions.sort_unstable_by_key(rank);
            versions
        });
        let own = ranks[unclear.read.op as usize];
        let later = versions.partition_point(|version| rank(version) < own);
        if !is_stale[unclear.read.op as usize] {
            return versions[later.saturating_sub(1)];
        }
        let mut near = versions[later.saturating_sub(GUESSES)..versions.len().min(later + GUESSES)].to_vec();
        near.sort_unstable_by_key(|version| rank(version).abs_diff(own));
        near[guess % near.len()]
    });
    sources.collect()
}
