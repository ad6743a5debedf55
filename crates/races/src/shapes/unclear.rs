//! Cycles through a step that is not understood: a read that can't be parsed or lacks its parameters, or an unknown command.
//!
//! Such a read may have covered any row, and such a command may read or write its key.

use crate::conflicts::{Conflicts, NEIGHBORS, is_serialized};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::is_claim_against;
use crate::request::{Request, Step};
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{KEY_COLUMN, SqlVerb};

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    if !conflicts.requests().flat_map(Request::steps).any(|step| step.is_unclear()) {
        return;
    }

    // Writes without parameters make the verdict unknown anyway.
    let writes =
        conflicts.requests().flat_map(Request::steps).filter(|step| step.may_write() && !step.lacks_parameters());
    for write in writes.filter(|write| !write.is_watched && !write.is_script()) {
        let may_be_unclear = write.is_key_value() || write.inputs().any(|read| read.is_unclear());
        if may_be_unclear && !findings.has_table_of(write) {
            let mut rivals = conflicts.neighbors(write).into_iter().filter(|rival| rival.may_write());
            findings.add(rivals.find_map(|rival| cycle(conflicts, write, rival)));
        }
    }
}

fn cycle<'a>(conflicts: &Conflicts<'a>, write: Step<'a>, rival: Step<'a>) -> Option<Cycle<'a>> {
    let read = unclear_input(write, rival)?;
    let stale = conflicts.missed(read, rival)?;
    if is_serialized(read, write, rival) || is_claim_against(write, rival.request) {
        return None;
    }

    let is_same_row = write.verb() != SqlVerb::Insert && write.meets(&rival) >= Overlap::Likely;
    let back = if is_same_row && conflicts.overwritten(write, rival).is_none() {
        Edge::new(rival, Relation::Overwritten, write)
    } else {
        let theirs = unclear_input(rival, write).filter(|theirs| conflicts.missed(*theirs, write).is_some())?;
        Edge::new(theirs, Relation::Missed, write)
    };

    let edges = vec![Edge::new(read, Relation::Missed, rival), back];
    Some(Cycle::new(RaceKind::StaleRead, &write.site.object, edges, stale | Doubts::about(MissingFact::Statement)))
}

/// The last read before a write that may cover the row of a rival, if one of the three is not understood.
fn unclear_input<'a>(write: Step<'a>, rival: Step<'a>) -> Option<Step<'a>> {
    let mut reads = write.inputs().filter(|read| read.is_key_value() == write.is_key_value());
    if !write.is_key_value() {
        let may_cover = |read: &Step<'_>| match read.is_unclear() {
            true => read.site.object.is_empty() || read.meets(&rival) != Overlap::Apart,
            false => read.meets(&rival) == Overlap::Certain && read.is_affected_by(&rival),
        };
        return reads.find(may_cover).filter(|read| read.is_unclear());
    }

    // A command that is only repeated is taken to be atomic.
    let key = |step: Step<'_>| Some(step.selected(KEY_COLUMN)?.first()?.folded);
    let read = reads.take(NEIGHBORS).find(|read| read.meets(&rival) != Overlap::Apart && !read.is_like(&write))?;
    let is_unclear = [read, write, rival].iter().any(|step| step.is_unclear());
    (is_unclear && key(write) == key(rival) && !read.is_like(&rival)).then_some(read)
}
