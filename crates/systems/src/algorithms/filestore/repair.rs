//! The master has chunks copied that have too few copies on live servers (§4.3).
//!
//! It needs no messages of its own to notice a death, since all servers answer the heartbeats of the replicated names. A
//! mistake costs only a further copy: nothing is deleted, and a server that returns reports its chunks again.

use super::{Change, Chunk, Message, NAMES, Out, Server};
use crate::node::NodeId;

/// After this many rounds without a message, the master takes a server for dead. A restart takes less.
/// Counting rounds, not time, keeps a pause of the master itself from condemning the others.
const DEAD_AFTER_ROUNDS: u32 = 10;
/// A server deals with this many chunks in a round, so that the copies of a whole disk don't crowd out the heartbeats.
pub(super) const CHUNKS_PER_ROUND: usize = 64;

impl Server {
    /// One round of the master's work.
    pub(super) fn repair(&mut self, out: &mut Out<'_>) {
        if self.names.leads().is_none() {
            return self.silent_rounds.clear();
        }

        for server in self.setup.cluster.members().filter(|server| *server != self.setup.me) {
            let rounds = self.silent_rounds.entry(server).or_default();
            *rounds = rounds.saturating_add(1);
        }
        self.forget_dead_copies(out);
        self.request_copies(out);
    }

    fn is_dead(&self, server: NodeId) -> bool {
        self.silent_rounds.get(&server).is_some_and(|rounds| *rounds > DEAD_AFTER_ROUNDS)
    }

    /// A chunk without any live copy keeps its servers: they are where to look when one returns.
    fn forget_dead_copies(&mut self, out: &mut Out<'_>) {
        let mut changes = Vec::new();
        let has_live_copy = |chunk: &&Chunk| chunk.servers.iter().any(|server| !self.is_dead(*server));
        for chunk in self.names.state().chunks().filter(has_live_copy) {
            let dead = chunk.servers.iter().filter(|server| self.is_dead(**server));
            changes.extend(dead.map(|server| Change::Copy { id: chunk.id, server: *server, present: false }));
        }
        for change in changes.into_iter().take(CHUNKS_PER_ROUND) {
            out.nested(NAMES, |out| self.names.submit(change, out));
        }
    }

    /// If the master knows no copy of a chunk at all, it tries every server.
    fn request_copies(&self, out: &mut Out<'_>) {
        let live: Vec<NodeId> = self.setup.cluster.members().filter(|server| !self.is_dead(*server)).collect();
        let mut lacking: Vec<&Chunk> =
            self.names.state().chunks().filter(|chunk| chunk.servers.len() < self.copies).collect();
        // A random choice keeps chunks that can't be copied from blocking the others.
        lacking.retain(|chunk| live.iter().any(|server| !chunk.servers.contains(server)));
        out.random().shuffle(&mut lacking);
        lacking.truncate(CHUNKS_PER_ROUND);

        for chunk in lacking {
            let sources = if chunk.servers.is_empty() { &live } else { &chunk.servers };
            let targets: Vec<NodeId> = live.iter().copied().filter(|server| !chunk.servers.contains(server)).collect();
            if let Some(from) = out.random().pick(sources).copied()
                && let Some(to) = out.random().pick(&targets).copied()
            {
                out.note("repair", [("from", from.into()), ("to", to.into())]);
                out.send_after(out.last_barrier(), to, Message::Copy { id: chunk.id, from });
            }
        }
    }
}
