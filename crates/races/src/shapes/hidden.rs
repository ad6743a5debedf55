//! A read and a write between which the database hides the connection: a stored function as in `SELECT set_balance(7, 90)`,
//! a block of PL/pgSQL, a script of Redis, a view or a trigger.
//!
//! Their rows can't be compared. So the two steps must share a value, and the other request must make the same two steps with
//! that value, or write the same row between them.
//!
//! Only a schema shows triggers, and which tables a view reads. A table that it lacks is taken for a view if nothing
//! writes it, and if a request reads from it the column that it then sets in another table, by the same key.

use crate::conflicts::{Conflicts, NEIGHBORS, is_serialized};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::is_claim_against;
use crate::request::{Request, Step};
use crate::rows::Overlap;
use crate::value::Value;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::SqlVerb;
use causet_traces::transactions::digest;
use foldhash::{HashMap, HashSet};

#[derive(Clone, Copy)]
struct ReadAndWrite<'a> {
    read: Step<'a>,
    write: Step<'a>,
}

impl<'a> ReadAndWrite<'a> {
    fn object(self) -> &'a str {
        let [read, write] = [self.read, self.write].map(|step| &step.access().site);
        [&read.object, &write.object].into_iter().find(|object| !object.is_empty()).unwrap_or(&write.template.shape)
    }

    /// The values that may name the object. A block has both steps, and begins with its test.
    fn shared_values(self) -> Vec<u64> {
        let Self { read, write } = self;
        let shared = values(read).filter(|value| values(write).any(|other| other == *value));
        shared.take(if read.span_id == write.span_id { 1 } else { NEIGHBORS }).collect()
    }
}

/// Tells which pairs of steps may concern one object, although their statements don't say so.
struct Connections<'a, 'b> {
    conflicts: &'b Conflicts<'a>,
    written_tables: HashSet<u64>,
    /// What the schema says about a pair of tables.
    declared: HashMap<[u64; 2], bool>,
}

impl Connections<'_, '_> {
    fn has(&mut self, ReadAndWrite { read, write }: ReadAndWrite<'_>) -> bool {
        if read.is_key_value() || write.is_key_value() {
            return write.is_script() && read.is_key_value() && write.is_key_value();
        }
        if is_function(read) || is_function(write) {
            return true;
        }

        let schema = self.conflicts.schema;
        let is_table = || self.written_tables.contains(&read.site.table) || schema.has_table(read.used());
        if looks_like_view(read, write) && !is_table() {
            return true;
        }
        let known = self.declared.entry([read.site.table, write.site.table]);
        *known.or_insert_with(|| schema.connects(&read.used().table, &write.used().table))
    }
}

/// Whether a read asks for a column of the name that an update then sets, by the same key.
fn looks_like_view(read: Step<'_>, write: Step<'_>) -> bool {
    write.verb() == SqlVerb::Update
        && write.used().assignments.iter().any(|set| read.asks_for(&set.column) && !write.is_timestamp(set))
        && write.shares_equalities_with(&read)
}

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let written_tables = conflicts.requests().flat_map(Request::writes).map(|write| write.site.table).collect();
    let mut connections = Connections { conflicts, written_tables, declared: HashMap::default() };

    let mut latest = HashMap::default();
    for write in conflicts.requests().flat_map(Request::steps).filter(|step| step.is_write() || is_function(*step)) {
        let of_block = write.earlier().take(NEIGHBORS).find(|test| test.span_id == write.span_id && is_function(*test));
        let reads = write.earlier_reads().take(NEIGHBORS).chain(of_block);
        let pairs =
            reads.filter(|read| !read.is_locked && !read.is_like(&write)).map(|read| ReadAndWrite { read, write });

        for own in pairs.filter(|pair| connections.has(*pair)) {
            let shared = own.shared_values();
            let steps = digest((own.read.site.shape, write.site.shape, write.site.table, &shared));
            if let Some(other) = latest.insert(steps, own).filter(|_| !shared.is_empty()) {
                findings.add(cycle(conflicts, other, own));
            }
            if write.is_write() && !shared.is_empty() && !findings.has_table_of(write) {
                let mut rivals = conflicts.rivals(write, write.start).into_iter();
                findings.add(rivals.find_map(|rival| overwrite(conflicts, own, rival)));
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
    let is_claim = one.read.span_id != one.write.span_id && is_claim_against(one.write, other.write.request);
    let is_protected = is_claim || is_serialized(one.read, one.write, other.write);
    if is_protected || !one.read.request.overlaps(other.read.request) {
        return None;
    }

    let order = conflicts.missed(one.read, other.write)? | conflicts.missed(other.read, one.write)?;
    let edges =
        vec![Edge::new(one.read, Relation::Missed, other.write), Edge::new(other.read, Relation::Missed, one.write)];
    Some(Cycle::new(RaceKind::StaleRead, one.object(), edges, order | Doubts::about(MissingFact::Statement)))
}

/// The cycle with a write of the same row that came after the read, and not after the write.
fn overwrite<'a>(conflicts: &Conflicts<'a>, own: ReadAndWrite<'a>, rival: Step<'a>) -> Option<Cycle<'a>> {
    let ReadAndWrite { read, write } = own;
    let is_same_row = write.verb() != SqlVerb::Insert && write.meets(&rival) >= Overlap::Likely;
    let is_protected = is_serialized(read, write, rival) || is_claim_against(write, rival.request);
    if !is_same_row || is_protected || conflicts.overwritten(write, rival).is_some() {
        return None;
    }

    let doubts = conflicts.missed(read, rival)? | Doubts::about(MissingFact::Statement);
    let edges = vec![Edge::new(read, Relation::Missed, rival), Edge::new(rival, Relation::Overwritten, write)];
    Some(Cycle::new(RaceKind::StaleRead, own.object(), edges, doubts))
}
