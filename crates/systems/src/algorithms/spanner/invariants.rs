//! The invariants of the transactions.

use super::tablet::{Change, Prepared, Tablet};
use super::transaction::{Outcome, Step, Timestamp, Tx, excludes, locks};
use super::{Server, shards};
use crate::algorithms::common::Item;
use crate::algorithms::raft;
use crate::node::{Broken, NodeId, Note, Precedents, Setup, Watch, broken};
use std::collections::BTreeMap;

pub(super) static ALL: &[(&str, &str)] = &[
    ("atomicity", "no transaction is committed by one shard and aborted by another, or with two timestamps"),
    ("unanimity", "a transaction is committed only after all its shards have it in their logs"),
    ("exclusive-locks", "no two transactions that exclude each other are prepared in a shard at the same time"),
    ("repeatable-snapshots", "after a read at a timestamp, no transaction changes the data at this timestamp"),
    ("exactly-once", "no element is appended twice"),
    ("replicated-logs", "the invariants of `raft` hold for the log of each shard"),
];

/// Checks all servers.
pub struct Invariants {
    logs: Vec<raft::Invariants<Tablet>>,
    /// By transaction: the first shard that finished it, and the decision.
    outcomes: BTreeMap<Tx, (u8, Outcome)>,
    /// By transaction and shard that has prepared it: the steps there, until it is finished.
    prepared: BTreeMap<(Tx, u8), Option<Vec<Step>>>,
    /// By key: the latest timestamp at which it was read.
    reads: BTreeMap<String, Timestamp>,
    /// By key and element: the transaction that appended it.
    appended: BTreeMap<(String, Item), Tx>,
    precedents: Precedents,
}

impl Invariants {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            logs: (0..shards(setup)).map(|_| raft::Invariants::new(setup)).collect(),
            outcomes: BTreeMap::new(),
            prepared: BTreeMap::new(),
            reads: BTreeMap::new(),
            appended: BTreeMap::new(),
            precedents: Precedents::default(),
        }
    }

    fn check(&mut self, shard: u8, change: &Change, tablet: &Tablet) -> Result<(), Broken> {
        match change {
            Change::Prepare(tx, part, _) => {
                self.prepared.entry((*tx, shard)).or_insert_with(|| Some(part.steps.clone()));
                self.precedents.first(("prepared", tx, shard), format_args!("prepared {tx} in shard {shard}"));
                let mine = locks(&part.steps);
                let excluded = |of: &Prepared| excludes(&locks(&of.part.steps), &mine);
                let other = tablet.prepared().iter().find(|(other, of)| *other != tx && excluded(of));
                if let Some((other, _)) = other.filter(|_| tablet.prepared().contains_key(tx)) {
                    self.precedents.cite(("prepared", other, shard));
                    return broken("exclusive-locks", format!("{other} and {tx} are prepared in shard {shard}"));
                }
            }
            Change::Decide(tx, Some(commit)) => {
                let missing = commit.participants.iter().find(|shard| !self.prepared.contains_key(&(*tx, **shard)));
                if let Some(missing) = missing {
                    return broken("unanimity", format!("{tx} is committed, but shard {missing} has not prepared it"));
                }
            }
            Change::Finish(tx, outcome) => {
                let (first, decision) = *self.outcomes.entry(*tx).or_insert((shard, *outcome));
                self.precedents.first(("finished", tx), format_args!("finished {tx} in shard {shard}"));
                if decision != *outcome {
                    let detail = format!("{tx}: {decision:?} in shard {first}, {outcome:?} in shard {shard}");
                    self.precedents.cite(("finished", tx));
                    return broken("atomicity", detail);
                }
                // The other replicas apply it later, perhaps after reads.
                let steps = self.prepared.get_mut(&(*tx, shard)).and_then(Option::take);
                if let (Outcome::Committed(at), Some(steps)) = (outcome, steps) {
                    self.committed(*tx, *at, &steps)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// A transaction was committed in a shard.
    fn committed(&mut self, tx: Tx, at: Timestamp, steps: &[Step]) -> Result<(), Broken> {
        for step in steps.iter().filter(|step| step.writes()) {
            let key = step.key();
            if let Some(read) = self.reads.get(key).filter(|read| **read >= at) {
                let detail = format!("{tx} changes {key} at {at}, after a read at {read}");
                self.precedents.cite(("read", key, read));
                return broken("repeatable-snapshots", detail);
            }
            let Step::Append(_, element) = step else { continue };
            let first = *self.appended.entry((key.clone(), element.clone())).or_insert(tx);
            self.precedents.first(("append", key, element), format_args!("appended {element} to {key} in {tx}"));
            if first != tx {
                self.precedents.cite(("append", key, element));
                return broken("exactly-once", format!("{first} and {tx} append {element} to {key}"));
            }
        }
        Ok(())
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        for (shard, replica) in (1..).zip(&server.replicas) {
            let log = &mut self.logs[usize::from(shard) - 1];
            log.after(node, &replica.raft).map_err(|broken| of_the_log(shard, broken))?;
            for (_, change, _) in replica.raft.applied().iter().filter(|(_, _, effective)| *effective) {
                self.check(shard, change, replica.raft.state())?;
            }
        }
        for read in &server.read {
            for key in &read.keys {
                let last = self.reads.entry(key.clone()).or_default();
                *last = read.at.max(*last);
                self.precedents.first(("read", key, read.at), format_args!("read {key} at {}", read.at));
            }
        }
        Ok(())
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        for (shard, log) in (1..).zip(&mut self.logs) {
            if let Some(note) = note.nested(shard) {
                log.noted(node, &note).map_err(|broken| of_the_log(shard, broken))?;
            }
        }
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        self.logs.iter_mut().for_each(|log| log.precedents(visit));
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        let log = |(at, log): (usize, &raft::Invariants<Tablet>)| {
            let replicas: Vec<_> = live.iter().map(|(node, server)| (*node, &server.replicas[at].raft)).collect();
            log.unsettled(&replicas).map(|what| format!("shard {}: {what}", at + 1))
        };
        self.logs.iter().enumerate().find_map(log).or_else(|| {
            let tablets = live.iter().flat_map(|(_, server)| &server.replicas).map(|replica| replica.raft.state());
            let mut waiting = tablets.flat_map(|tablet| tablet.prepared().keys().chain(tablet.commits().keys()));
            waiting.next().map(|tx| format!("{tx} is not finished"))
        })
    }
}

/// The violation of an invariant of a shard's log.
fn of_the_log(shard: u8, Broken { invariant, detail }: Broken) -> Broken {
    Broken { invariant: "replicated-logs", detail: format!("shard {shard}, {invariant}: {detail}") }
}
