//! The invariants of the file store.

use super::{Answer, Change, Checksum, ChunkId, Event, NAMES, Names, Server, copies, fewest, raft};
use crate::algorithms::common::Index;
use crate::node::{Broken, Cluster, NodeId, Note, Precedents, Setup, Watch, broken};
use std::collections::{BTreeMap, BTreeSet};

pub(super) static ALL: &[(&str, &str)] = &[
    ("enough-copies", "when a version of a file is committed, at least two disks have each of its chunks"),
    ("intact-chunks", "a chunk that a server stores or sends has the content that its client wrote"),
    ("replicated-log", "the invariants of `raft` hold for the names"),
];

/// Checks all servers.
pub struct Invariants {
    raft: raft::Invariants<Names>,
    cluster: Cluster,
    copies: usize,
    /// The disks that were given each chunk, and have not deleted it as garbage.
    disks: BTreeMap<ChunkId, BTreeSet<NodeId>>,
    content: BTreeMap<ChunkId, Checksum>,
    /// The last index that any server has applied.
    applied: Index,
    precedents: Precedents,
}

impl Invariants {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            raft: raft::Invariants::new(setup),
            cluster: setup.cluster,
            copies: copies(setup),
            disks: BTreeMap::new(),
            content: BTreeMap::new(),
            applied: 0,
            precedents: Precedents::default(),
        }
    }

    fn event(&mut self, node: NodeId, event: &Event) -> Result<(), Broken> {
        let (id, content) = match event {
            Event::Collected(id) => {
                self.disks.entry(*id).or_default().remove(&node);
                self.precedents.latest(("collected", id), format_args!("deleted chunk {} as garbage", id.1));
                return Ok(());
            }
            Event::Stored(id, content) => {
                self.disks.entry(*id).or_default().insert(node);
                (id, content)
            }
            Event::Sent(id, content) => (id, content),
        };
        self.precedents.first(("content", id), format_args!("stored the first copy of chunk {}", id.1));
        if *self.content.entry(*id).or_insert(*content) != *content {
            let (server, client) = (self.cluster.name(node), self.cluster.name(NodeId(id.0)));
            let detail = format!("{server} has other bytes in chunk {} of {client} than {client} wrote", id.1);
            self.precedents.cite(("content", id));
            return broken("intact-chunks", detail);
        }
        Ok(())
    }

    /// A version of a file is committed when the first server applies it.
    fn committed(&mut self, server: &Server) -> Result<(), Broken> {
        for (index, change, answer) in server.names.applied().iter().filter(|(index, ..)| *index > self.applied) {
            let Change::File { name, chunks: Some(chunks), .. } = change else { continue };
            for id in chunks.iter().map(|chunk| chunk.id).filter(|_| *answer == Answer::Done) {
                let disks = self.disks.get(&id).map_or(0, BTreeSet::len);
                if disks < fewest(self.copies) {
                    let detail =
                        format!("entry {index} commits a version of {name} with a chunk that {disks} disks have");
                    self.precedents.cite(("collected", id));
                    return broken("enough-copies", detail);
                }
            }
        }
        self.applied = self.applied.max(server.names.applied_index());
        Ok(())
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        self.raft.after(node, &server.names).map_err(raft::of_the_log)?;
        server.step.iter().try_for_each(|event| self.event(node, event))?;
        self.committed(server)
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        note.nested(NAMES).map_or(Ok(()), |note| self.raft.noted(node, &note)).map_err(raft::of_the_log)
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        self.raft.precedents(visit);
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        let logs: Vec<_> = live.iter().map(|(node, server)| (*node, &server.names)).collect();
        let lacks = live.iter().find_map(|(_, server)| {
            // If all copies were damaged before the master could have another one made, the chunk is lost (§2.7.1).
            let mut copies = server.names.state().chunks().map(|chunk| chunk.servers.len());
            copies.find(|copies| (1..self.copies).contains(copies))
        });
        let copies = self.copies;
        self.raft.unsettled(&logs).or_else(|| lacks.map(|has| format!("a chunk has {has} copies, not {copies}")))
    }
}
