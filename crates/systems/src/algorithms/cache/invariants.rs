//! The invariants of the cache.

use super::{ABOUT, Server, Table};
use crate::algorithms::common::{ExactlyOnce, Index};
use crate::algorithms::raft;
use crate::node::{Broken, NodeId, Note, Precedents, Setup, Watch, broken};
use std::collections::BTreeMap;

/// Checks all servers.
pub struct Invariants {
    raft: raft::Invariants<Table>,
    most_uncommitted: usize,
    /// The last index that any server has applied.
    applied: Index,
    /// Reads by server, client and number: what was applied when they arrived. If a client sends a read several times,
    /// the first time counts, even once it is answered: an answer may be to any of the copies.
    reads: BTreeMap<(NodeId, u16, u64), Index>,
    executed: ExactlyOnce,
    precedents: Precedents,
}

impl Invariants {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            raft: raft::Invariants::new(setup),
            most_uncommitted: setup.number(&ABOUT, "most-uncommitted") as usize,
            applied: 0,
            reads: BTreeMap::new(),
            executed: ExactlyOnce::default(),
            precedents: Precedents::default(),
        }
    }

    fn reads(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        if let Some((client, sequence)) = server.step.asked {
            self.reads.entry((node, client, sequence)).or_insert(self.applied);
        }
        let index = server.raft.applied_index();
        for (client, sequence) in &server.step.answered {
            let Some(applied) = self.reads.get(&(node, *client, *sequence)).copied() else { continue };
            if index < applied {
                let detail = format!(
                    "server {node} answered a read as of entry {index}, after entry {applied} had been applied elsewhere"
                );
                self.precedents.cite(("applied", applied));
                return broken("fresh-reads", detail);
            }
        }
        self.applied = self.applied.max(index);
        self.precedents.first(("applied", index), format_args!("applied entry {index}"));
        Ok(())
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        self.raft.after(node, &server.raft).map_err(raft::of_the_log)?;
        let state = server.raft.state();
        if let Some((key, value)) = server.hot.values().find(|(key, value)| state.get(key) != **value) {
            let detail = format!("server {node} has {value:?} of key {key} in its cache, not {:?}", state.get(key));
            return broken("coherent", detail);
        }
        self.reads(node, server)?;
        self.executed.check(&server.step.executed)?;
        if server.queued() > self.most_uncommitted {
            let detail =
                format!("{} bytes wait for the next batch, {} are allowed", server.queued(), self.most_uncommitted);
            return broken("bounded-writes", detail);
        }
        Ok(())
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        note.nested(super::LOG).map_or(Ok(()), |note| self.raft.noted(node, &note)).map_err(raft::of_the_log)
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        visit(&mut self.executed.precedents);
        self.raft.precedents(visit);
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        let logs: Vec<_> = live.iter().map(|(node, server)| (*node, &server.raft)).collect();
        self.raft.unsettled(&logs)
    }
}
