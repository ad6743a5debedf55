//! Write skew: each request of a cycle wrote after a read that missed the next one's write, and all wrote different rows.
//!
//! The nodes of the graph are such misses. An edge leads to each miss that the missed write can be based on.

use crate::conflicts::{Conflicts, NEIGHBORS, effect, is_serialized, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::harm;
use crate::request::{Request, SpanKey, Step};
use crate::rows::Overlap;
use causet_checkers::order::short_cycles;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::SqlVerb;
use std::collections::{BTreeMap, BTreeSet};

/// An anti-dependency.
#[derive(Clone, Copy)]
struct Miss<'a> {
    read: Step<'a>,
    write: Step<'a>,
    /// The position in the reader's request of the next read that covers the row.
    superseded_at: usize,
    /// Whether the read asks for just what the write changes. Otherwise it may have loaded the row for other columns.
    is_decisive: bool,
    doubts: Doubts,
}

impl Miss<'_> {
    /// Whether the write of another miss comes from this one's reader, and can be based on the read.
    fn informs(&self, other: &Self) -> bool {
        other.write.request.key == self.read.request.key
            && (self.read.index..self.superseded_at).contains(&other.write.index)
            && !is_serialized(self.read, other.write, self.write)
    }

    /// Whether the reader loaded its own row and the other's with one statement, and both changed the same columns.
    fn is_mirrored_by(&self, other: &Self) -> bool {
        self.write.is_like(&other.write)
            && !self.read.used().has_limit
            && self.read.meets(&other.write) != Overlap::Apart
    }
}

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let misses: Vec<Miss<'a>> = conflicts.requests().flat_map(|request| misses_of(conflicts, request)).collect();
    let mut by_reader: BTreeMap<SpanKey, Vec<u32>> = BTreeMap::new();
    for (number, miss) in (0..).zip(&misses) {
        by_reader.entry(miss.read.request.key).or_default().push(number);
    }

    // Cycles of two are found directly. Longer ones only count if each read is decisive.
    let mut edges = Vec::new();
    for (number, miss) in (0..).zip(&misses) {
        let next = by_reader.get(&miss.write.request.key).into_iter().flatten().take(NEIGHBORS * NEIGHBORS);
        let next = next.map(|&at| (at, &misses[at as usize])).filter(|(_, next)| next.informs(miss));

        let pairs = next.clone().filter(|(_, next)| miss.informs(next) && is_skew(miss, next));
        match Cycle::best(pairs.map(|(_, next)| cycle(&[*miss, *next]))) {
            None if miss.is_decisive => {
                edges.extend(next.filter(|(_, next)| next.is_decisive).map(|(at, _)| (number, at)));
            }
            pair => findings.add(pair),
        }
    }

    for nodes in short_cycles(misses.len(), edges.into_iter()) {
        findings.add(Some(cycle(&nodes.iter().map(|&node| misses[node as usize]).collect::<Vec<_>>())));
    }
}

fn is_skew(one: &Miss<'_>, other: &Miss<'_>) -> bool {
    one.is_decisive || other.is_decisive || one.is_mirrored_by(other) && other.is_mirrored_by(one)
}

fn cycle<'a>(misses: &[Miss<'a>]) -> Cycle<'a> {
    let objects: BTreeSet<&str> = misses.iter().map(|miss| &*miss.write.site.object).collect();
    let edges = misses.iter().map(|miss| Edge::new(miss.read, Relation::Missed, miss.write)).collect();
    let doubts = misses.iter().fold(Doubts::NONE, |all, miss| {
        let stale = misses.iter().find(|other| miss.informs(other));
        all | miss.doubts | stale.map_or(Doubts::NONE, |stale| harm(miss.read, stale.write, miss.write.request))
    });
    Cycle::new(RaceKind::WriteSkew, &Vec::from_iter(objects).join(" and "), edges, doubts)
}

fn misses_of<'a>(conflicts: &Conflicts<'a>, request: &'a Request) -> Vec<Miss<'a>> {
    let last_write = request.writes().next_back().map_or(0, |write| write.index);
    let mut misses = Vec::new();
    for read in request.reads().take_while(|read| read.index < last_write).filter(|read| !read.is_watched) {
        // The other shapes judge a read of rows that the request then writes itself.
        let is_written_back = read.later().any(|own| own.verb() == SqlVerb::Update && own.selects_all_of(&read));
        if !is_written_back {
            misses
                .extend(conflicts.rivals(read, read.end).into_iter().filter_map(|write| miss(conflicts, read, write)));
        }
    }
    misses
}

fn miss<'a>(conflicts: &Conflicts<'a>, read: Step<'a>, write: Step<'a>) -> Option<Miss<'a>> {
    let order = conflicts.missed(read, write)?;

    let overlap = read.covers(write);
    // A locking read that missed an update has skipped the row, as the workers of a queue do.
    let has_skipped = read.used().locks && write.verb() != SqlVerb::Insert;
    if !read.is_affected_by(&write)
        || overlap < Overlap::Likely
        || has_skipped
        || write.may_be_void() && !read.used().is_summary
    {
        return None;
    }

    let mut own_writes = read.later().filter(|own| own.is_write());
    let has_other_shape = own_writes.any(|own| match own.verb() {
        SqlVerb::Insert => write.verb() == SqlVerb::Insert && read.selects(&own) >= Overlap::Likely,
        _ => own.meets(&write) >= Overlap::Likely,
    });
    let is_fill = write
        .earlier_reads()
        .any(|miss| write.is_key_value() && miss.meets(&write) == Overlap::Certain && write.fills_cache(miss));
    if has_other_shape || is_fill {
        return None;
    }

    let again = read.later().find(|again| {
        !again.is_write() && again.covers(write) >= Overlap::Likely && conflicts.missed(*again, write).is_none()
    });
    let is_decisive = read.is_decided_by(&write);
    let doubts = order | effect(write) | same_row(read, overlap) | Doubts::unless(is_decisive, MissingFact::Use);
    Some(Miss { read, write, superseded_at: again.map_or(usize::MAX, |again| again.index), is_decisive, doubts })
}
