//! A read and a write of which a stored function hides one, as in `SELECT balance_of(7)` or `SELECT set_balance(7, 90)`.
//!
//! A function names no table. So two requests are only compared if they make the same two steps with the same value in both.

use crate::conflicts::{Conflicts, NEIGHBORS, is_serialized};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::is_claim_against;
use crate::request::Step;
use crate::value::{Value, digest};
use causet_report::outcome::{MissingFact, RaceKind};
use foldhash::HashMap;

#[derive(Clone, Copy)]
struct ReadAndWrite<'a> {
    read: Step<'a>,
    write: Step<'a>,
}

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let mut latest = HashMap::default();
    for request in conflicts.requests().filter(|request| request.steps().any(is_function)) {
        for write in request.steps().filter(|step| step.is_write() || is_function(*step)) {
            let reads = write.earlier_reads().take(NEIGHBORS).filter(|read| !read.is_locked && !read.is_like(&write));
            for read in reads.filter(|read| is_function(*read) || is_function(write)) {
                let shared: Vec<u64> =
                    values(read).filter(|value| values(write).any(|other| other == *value)).collect();
                let steps = digest((&read.site.template.shape, &write.site.template.shape, &shared));
                let own = ReadAndWrite { read, write };
                if let Some(other) = latest.insert(steps, own).filter(|_| !shared.is_empty()) {
                    findings.add(cycle(conflicts, other, own));
                }
            }
        }
    }
}

fn is_function(step: Step<'_>) -> bool {
    step.is_script() && !step.is_key_value()
}

fn values(step: Step<'_>) -> impl Iterator<Item = u64> {
    step.access()
        .values
        .iter()
        .take(NEIGHBORS)
        .filter_map(|value| if let Value::One(value) = value { Some(value.folded) } else { None })
}

fn cycle<'a>(conflicts: &Conflicts<'a>, one: ReadAndWrite<'a>, other: ReadAndWrite<'a>) -> Option<Cycle<'a>> {
    let is_protected =
        is_serialized(one.read, one.write, other.write) || is_claim_against(one.write, other.write.request);
    if is_protected || !one.read.request.overlaps(other.read.request) {
        return None;
    }

    let order = conflicts.missed(one.read, other.write)? | conflicts.missed(other.read, one.write)?;
    let edges =
        vec![Edge::new(one.read, Relation::Missed, other.write), Edge::new(other.read, Relation::Missed, one.write)];
    let object = [&one.read.site.object, &one.write.site.object].into_iter().find(|object| !object.is_empty());
    let object = object.unwrap_or(&one.write.site.template.shape);
    Some(Cycle::new(RaceKind::StaleRead, object, edges, order | Doubts::about(MissingFact::Statement)))
}
