//! The chunks on a server's disk, each with its checksum.
//!
//! A chunk is a blob: the checksum that the client has computed, then the bytes. The server verifies the checksum when it
//! stores a chunk and when it reads one: for a client, for a copy, or in turn, so that it finds damage in chunks that
//! nobody reads (§5.2). It deletes a damaged chunk, and the master has another one copied.

use super::repair::CHUNKS_PER_ROUND;
use super::{Checksum, Chunk, ChunkId, Event, Message, Out, Server, mutants};
use crate::node::{Field, NodeId, Timer};
use std::collections::{BTreeMap, BTreeSet};

const TIMER: Timer = Timer::new("tend");
const PREFIX: &str = "chunk/";

/// What a server knows about the chunks on its disk.
#[derive(Debug, Default)]
pub struct Chunks {
    /// All chunks, durable or not.
    stored: BTreeSet<ChunkId>,
    /// The nodes that wait for a chunk to be read from disk.
    readers: BTreeMap<ChunkId, Vec<NodeId>>,
    /// The chunks that the disk is reading.
    loading: BTreeMap<ChunkId, Loading>,
    /// The last chunk that was verified in turn.
    verified: ChunkId,
}

/// The pending disk reads of a chunk.
#[derive(Debug, Default)]
struct Loading {
    reads: usize,
    /// Whether the chunk was written again since one of them began. Damage that they find may then be gone.
    is_rewritten: bool,
}

impl Chunks {
    fn load(&mut self, id: ChunkId, out: &mut Out<'_>) {
        self.loading.entry(id).or_default().reads += 1;
        out.load_blob(blob(id));
    }

    /// Ends a disk read. Returns whether it has certainly seen the present copy.
    fn end_load(&mut self, id: ChunkId) -> bool {
        let Some(loading) = self.loading.get_mut(&id) else { return true };
        let is_current = !loading.is_rewritten;
        loading.reads -= 1;
        if loading.reads == 0 {
            self.loading.remove(&id);
        }
        is_current
    }
}

fn blob(ChunkId(client, number): ChunkId) -> String {
    format!("{PREFIX}{client}/{number}")
}

fn id_of(blob: &str) -> Option<ChunkId> {
    let (client, number) = blob.strip_prefix(PREFIX)?.split_once('/')?;
    Some(ChunkId(client.parse().ok()?, number.parse().ok()?))
}

/// A chunk in a note.
fn fields(ChunkId(client, number): ChunkId) -> [(&'static str, Field); 2] {
    [("client", NodeId(client).into()), ("chunk", number.into())]
}

impl Server {
    pub(super) fn start(&mut self, blobs: &[String], out: &mut Out<'_>) {
        self.chunks.stored = blobs.iter().filter_map(|name| id_of(name)).collect();
        self.tend_later(out);
    }

    fn tend_later(&self, out: &mut Out<'_>) {
        out.set_timer(TIMER, self.setup.time(&super::ABOUT, "tend"));
    }

    /// A client writes a chunk.
    pub(super) fn store(&mut self, client: NodeId, id: ChunkId, checksum: Checksum, bytes: &[u8], out: &mut Out<'_>) {
        if self.keep(id, checksum, bytes, out) {
            let stored = Message::Stored { id };
            out.send_after(self.setup.after(out.last_barrier(), &mutants::ACK_BEFORE_FSYNC), client, stored);
        }
    }

    /// Writes a chunk to disk if its checksum is right.
    fn keep(&mut self, id: ChunkId, checksum: Checksum, bytes: &[u8], out: &mut Out<'_>) -> bool {
        if !checksum.fits(bytes) {
            return false;
        }
        let barrier = out.store_blob(blob(id), [&checksum.to_bytes(), bytes].concat());
        out.note("store", fields(id));
        self.chunks.stored.insert(id);
        self.chunks.loading.entry(id).and_modify(|loading| loading.is_rewritten = true);
        self.writing.push_back((barrier, id, Checksum::of(bytes)));
        true
    }

    /// Removes a chunk from the disk. Returns whether it was there.
    fn remove(&mut self, id: ChunkId, out: &mut Out<'_>) -> bool {
        let was = self.chunks.stored.remove(&id);
        if was {
            out.remove_blob(blob(id));
            self.writing.retain(|(_, written, _)| *written != id);
        }
        was
    }

    /// A client or another server reads a chunk.
    pub(super) fn read(&mut self, reader: NodeId, id: ChunkId, out: &mut Out<'_>) {
        // While the disk is asked, a copy could arrive, which would then seem to be damaged.
        if !self.chunks.stored.contains(&id) {
            return out.send(reader, Message::Bytes { id, found: None });
        }
        let readers = self.chunks.readers.entry(id).or_default();
        readers.push(reader);
        if readers.len() == 1 {
            self.chunks.load(id, out);
        }
    }

    /// A blob was read from disk: for its readers, or only to verify it.
    pub(super) fn loaded(&mut self, name: &str, found: Option<&[u8]>, out: &mut Out<'_>) {
        let Some(id) = id_of(name) else { return };
        let found = found.and_then(Checksum::split).map(|(checksum, bytes)| (checksum, bytes.to_vec()));
        let readers = self.chunks.readers.remove(&id).unwrap_or_default();
        let copies = readers.iter().any(|reader| self.setup.cluster.servers().any(|server| server == *reader));
        let intact = match found {
            Some((_, bytes)) if copies && self.setup.has(&mutants::COPY_UNVERIFIED) => {
                Some((Checksum::of(&bytes), bytes))
            }
            found => {
                found.filter(|(checksum, bytes)| checksum.fits(bytes) || self.setup.has(&mutants::CHECKSUM_IGNORED))
            }
        };
        let is_current = self.chunks.end_load(id);
        if intact.is_none() && is_current && self.remove(id, out) {
            out.note("damaged", fields(id));
        }
        if let Some((_, bytes)) = &intact
            && !readers.is_empty()
        {
            self.step.push(Event::Sent(id, Checksum::of(bytes)));
        }
        for reader in readers {
            out.send(reader, Message::Bytes { id, found: intact.clone() });
        }
    }

    /// Another server has sent a chunk, because the master wants a copy of it here.
    pub(super) fn copied(&mut self, id: ChunkId, found: Option<(Checksum, Vec<u8>)>, out: &mut Out<'_>) {
        if let Some((checksum, bytes)) = found
            && self.keep(id, checksum, &bytes, out)
        {
            self.tell_master(Message::Has { id, present: true }, out);
        }
    }

    fn tell_master(&self, message: Message, out: &mut Out<'_>) {
        if let Some(master) = self.names.leader() {
            out.send_after(out.last_barrier(), master, message);
        }
    }

    /// Verifies the next chunk. Compares the chunks with those in the names that this server knows: the master may have been
    /// told about a loss by a message that did not arrive.
    pub(super) fn tend(&mut self, out: &mut Out<'_>) {
        self.tend_later(out);
        let names = self.names.state();
        let lost = |chunk: &&Chunk| chunk.servers.contains(&self.setup.me) && !self.chunks.stored.contains(&chunk.id);
        for chunk in names.chunks().filter(lost) {
            self.tell_master(Message::Has { id: chunk.id, present: false }, out);
        }

        // The master stops counting the copies of a server that it takes for dead.
        let unlisted =
            |chunk: &&Chunk| !chunk.servers.contains(&self.setup.me) && self.chunks.stored.contains(&chunk.id);
        for chunk in names.chunks().filter(unlisted).take(CHUNKS_PER_ROUND) {
            self.tell_master(Message::Has { id: chunk.id, present: true }, out);
        }

        for id in names.garbage(&self.chunks.stored, !self.setup.has(&mutants::COLLECTED_EARLY)) {
            self.remove(id, out);
            out.note("collect", fields(id));
            self.step.push(Event::Collected(id));
        }
        let ChunkId(client, number) = self.chunks.verified;
        let later = self.chunks.stored.range(ChunkId(client, number + 1)..).next();
        if let Some(next) = later.or(self.chunks.stored.first()).copied() {
            self.chunks.verified = next;
            self.chunks.load(next, out);
        }
        self.repair(out);
    }
}

#[cfg(test)]
mod tests {
    use super::super::SYSTEM;
    use super::*;
    use crate::node::{Barrier, Cluster, Effects, Hand, Random, Setup, SpanToken};

    #[test]
    fn damage_that_was_read_before_a_rewrite_does_not_delete_the_new_copy() {
        let setup = Setup { me: NodeId(0), cluster: Cluster::new(3, 1), mutant: None, options: Vec::new() };
        let mut server = (SYSTEM.server)(&setup);
        let (random, next_barrier) = (&mut Random::new(1), &mut Barrier(0));
        let hand = Hand { now: 0, elapsed: 0, uncertainty: 0, span: SpanToken(0), random, next_barrier };
        let out = &mut Effects::new(hand);
        let (client, id) = (NodeId(3), ChunkId(3, 1));

        server.start(&[blob(id)], out);
        server.read(client, id, out);
        server.store(client, id, Checksum::of(b"whole"), b"whole", out);
        server.loaded(&blob(id), Some(b"torn"), out);
        assert!(server.chunks.stored.contains(&id));

        server.read(client, id, out);
        server.loaded(&blob(id), Some(b"rotten"), out);
        assert!(!server.chunks.stored.contains(&id));
    }
}
