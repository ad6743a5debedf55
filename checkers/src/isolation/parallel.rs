//! What parallel snapshot isolation asks of an order beyond cursor stability: no transaction depends on a write that it
//! missed. Snapshots need not agree on one order here, so this is about paths, not about places.

use super::arrange::{Arrangement, Stop};
use super::constraints::{Constraint, Source};
use super::points::VISIT_STEPS;
use super::solver::Before;
use super::transactions::{NONE, Read};
use crate::budget::Meter;
use std::collections::{BTreeMap, VecDeque};

impl Arrangement<'_, '_> {
    /// Excludes each such path by a clause, until the order has none.
    pub(super) fn avoid_paths_from_missed_writes(&mut self, meter: &mut Meter<'_>) -> Result<(), Stop> {
        let transactions = self.transactions;
        loop {
            let before = self.constraints.all.len();
            for reader in 0..transactions.len() as u32 {
                for read in transactions.reads.get(reader) {
                    while let Some(clause) = self.against_missed(reader, read, meter)? {
                        self.constraints.all.push(clause);
                        self.satisfy_all(meter)?;
                    }
                }
            }
            if self.constraints.all.len() == before {
                return Ok(());
            }
        }
    }

    /// If a reader depends on the write after the one that it read: the clause that one of the orders of writes that lead
    /// to this is reversed.
    fn against_missed(&self, reader: u32, read: &Read, meter: &mut Meter<'_>) -> Result<Option<Constraint>, Stop> {
        let transactions = self.transactions;
        let writer_after = |write| self.write_after(read.key, write).map(|next| self.write(next).writer);
        let source = self.constraints.source(transactions, read.version);
        let missed = match source {
            Some(Source::Write(write)) => writer_after(Some(write)),
            Some(_) => writer_after(None),
            None => {
                let mut after =
                    transactions.order().after(read.version).iter().chain(transactions.chains_after(read.version));
                after.find_map(|&later| transactions.writer(later))
            }
        };
        meter.step(8 * VISIT_STEPS)?;
        let Some(missed) = missed.filter(|&missed| self.solver.dag.is_before(missed, reader)) else { return Ok(None) };
        let parents = self.descendants(missed, reader, meter)?;
        if !parents.contains_key(&reader) {
            return Ok(None);
        }
        let mut literals: Vec<Before> = Vec::new();
        literals.extend(matches!(source, Some(Source::Write(_))).then_some((missed, read.writer)));
        let (mut points, mut point) = (vec![reader], reader);
        while point != missed {
            let (parent, is_known) = parents[&point];
            literals.extend((!is_known).then_some((point, parent)));
            points.push(parent);
            point = parent;
        }
        Ok(Some(Constraint::Clause(literals, points)))
    }

    /// The points that depend on a transaction, up to another one. Each has the point that it was reached from, and
    /// whether that edge is known or only follows from the current order of writes.
    fn descendants(&self, from: u32, to: u32, meter: &mut Meter<'_>) -> Result<BTreeMap<u32, (u32, bool)>, Stop> {
        let mut parents = BTreeMap::new();
        // Known edges go first, which gives the path with the fewest literals.
        let mut queue = VecDeque::from([(from, NONE, true)]);
        while let Some((point, parent, is_known)) = queue.pop_front() {
            meter.step(8 * VISIT_STEPS)?;
            if self.solver.dag.is_before(to, point) || parents.contains_key(&point) {
                continue;
            }
            parents.insert(point, (parent, is_known));
            if point == to {
                break;
            }
            self.points.known.next(point, 1).for_each(|(next, _)| queue.push_front((next, point, true)));
            for &write in self.points.transaction(point).map_or(&[][..], |writer| self.writes_of.get(writer)) {
                let next = self.write_after(self.write(write).key, Some(write));
                queue.extend(next.map(|next| (self.write(next).writer, point, false)));
            }
        }
        Ok(parents)
    }
}
