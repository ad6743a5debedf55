//! The return of an acceptor that has lost its disk, for protocols with numbered ballots or epochs.
//!
//! As in the recovery of Viewstamped Replication (Liskov and Cowling 2012, §4.3), the server takes part in nothing until
//! the others have answered a question with a nonce. It asks twice:
//!
//! 1. Each server says the highest number that it has used or seen. The *floor* is above all of them, and so above every
//!    lost promise: its proposer has answered, or has lost its disk too and can't use the promise any more.
//! 2. Each server promises the floor, and then sends a copy of what it has accepted. A quorum with a lost acceptance
//!    includes one of these servers, which either has the value in its copy or will never accept it.
//!
//! The server then starts from the floor and the latest of the copied values, as if it had found them on its disk. Both
//! rounds need an answer from all other servers, and a majority that is not being rebuilt. Nothing is written before the
//! end, so a restart begins again.

use super::transfer::{Incoming, Outgoing, Piece, Reassembled};
use crate::node::{
    Barrier, Cluster, Effects, MILLISECOND, NodeId, NodeInput, Process, Recovered, Setup, Timer, majority,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The note of a server that has lost its disk, and counts as a replica again.
pub const REBUILT: &str = "rebuilt";

const REPEAT: Timer = Timer::new("rebuild");
const REPEAT_AFTER: u64 = 200 * MILLISECOND;
/// The timer that discards a copy which its receiver no longer asks for.
const DISCARD: &str = "discard-copy";
const DISCARD_AFTER: u64 = 10_000 * MILLISECOND;

/// A message of a rebuild.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RebuildMessage {
    /// The first question.
    Survey { nonce: u64 },
    /// Its answer.
    Highest { nonce: u64, number: u64 },
    /// The second question. It also acknowledges pieces: `received` has the name of a copy and a number of its bytes.
    Fence { nonce: u64, floor: u64, received: (u64, u64), has_timed_out: bool },
    /// Its answer.
    Copy { nonce: u64, piece: Piece },
    /// The answer to both questions of a server that is being rebuilt itself.
    Blank { nonce: u64 },
}

type Out<'a, P> = Effects<'a, <P as Process>::Message, <P as Process>::Record>;

/// A server that can be rebuilt. Its [`Process::step`] calls [`step`].
pub trait Rebuildable: Process {
    /// How far the floor is above the highest number. If messages name a ballot only by its number, this must exceed the
    /// ballots that the lost server has used in messages which nobody has received yet.
    const GAP: u64;

    fn rebuild(&mut self) -> &mut Rebuild<Self::Record>;
    fn wrap(message: RebuildMessage) -> Self::Message;
    fn unwrap(message: &Self::Message) -> Option<&RebuildMessage>;
    /// Processes an input of the protocol itself.
    fn run(&mut self, input: NodeInput<Self::Message, Self::Record>, out: &mut Out<'_, Self>);
    /// The highest round or epoch that the server has used or promised.
    fn highest(&self) -> u64;
    /// Durably promises to accept nothing below this round or epoch.
    fn fence(&mut self, floor: u64, out: &mut Out<'_, Self>);
    /// The records of all that the server has accepted.
    fn copy(&self) -> Vec<Self::Record>;
    /// The disk of a server that has promised the floor and accepted the latest values of these copies. It is not empty.
    fn merge(floor: u64, copies: Vec<Vec<Self::Record>>) -> Vec<Self::Record>;
}

/// A server's part in its own rebuild and in those of others.
pub struct Rebuild<R> {
    me: NodeId,
    cluster: Cluster,
    has_lost_disk: bool,
    piece_bytes: usize,
    /// Identifies the present round.
    nonce: u64,
    /// The servers that have answered in this round that they are being rebuilt.
    blank: BTreeSet<NodeId>,
    stage: Stage<R>,
    /// The copies for other servers, each with the nonce of its question.
    outgoing: BTreeMap<NodeId, (u64, Outgoing)>,
}

enum Stage<R> {
    Intact,
    Surveying(BTreeMap<NodeId, u64>),
    Copying { floor: u64, arriving: BTreeMap<NodeId, Download>, copies: BTreeMap<NodeId, Vec<R>> },
    Writing(Barrier, Vec<R>),
}

#[derive(Default)]
struct Download {
    pieces: Incoming<u64>,
    received: (u64, u64),
}

impl<R> Rebuild<R> {
    /// With `has_lost_disk`, a start without records begins a rebuild.
    pub fn new(setup: &Setup, has_lost_disk: bool, piece_bytes: usize) -> Self {
        Self {
            me: setup.me,
            cluster: setup.cluster,
            has_lost_disk,
            piece_bytes,
            nonce: 0,
            blank: BTreeSet::new(),
            stage: Stage::Intact,
            outgoing: BTreeMap::new(),
        }
    }

    /// Whether the server is being rebuilt.
    pub fn is_running(&self) -> bool {
        !matches!(self.stage, Stage::Intact)
    }

    /// The other servers whose number or copy is missing in this round.
    fn missing(&self) -> Vec<NodeId> {
        let has_answered = |peer: &NodeId| match &self.stage {
            Stage::Surveying(numbers) => numbers.contains_key(peer),
            Stage::Copying { copies, .. } => copies.contains_key(peer),
            Stage::Intact | Stage::Writing(..) => true,
        };
        self.cluster.servers().filter(|peer| *peer != self.me && !has_answered(peer)).collect()
    }

    fn is_round_complete(&self) -> bool {
        let (missing, servers) = (self.missing(), usize::from(self.cluster.servers));
        missing.iter().all(|peer| self.blank.contains(peer)) && servers - 1 - missing.len() >= majority(servers)
    }

    fn question(&self, peer: NodeId, has_timed_out: bool) -> RebuildMessage {
        let nonce = self.nonce;
        let Stage::Copying { floor, arriving, .. } = &self.stage else { return RebuildMessage::Survey { nonce } };
        let received = arriving.get(&peer).map_or((0, 0), |download| download.received);
        RebuildMessage::Fence { nonce, floor: *floor, received, has_timed_out }
    }
}

/// Processes an input, or passes it to the protocol if the server is intact.
pub fn step<P: Rebuildable>(server: &mut P, input: NodeInput<P::Message, P::Record>, out: &mut Out<'_, P>) {
    if let NodeInput::Message { from, message } = &input
        && let Some(message) = P::unwrap(message)
    {
        return match server.rebuild().is_running() {
            true => collect::<P>(server.rebuild(), *from, message, out),
            false => answer(server, *from, message, out),
        };
    }
    let rebuild = server.rebuild();
    match (input, &mut rebuild.stage) {
        (NodeInput::Start(found), _) if rebuild.has_lost_disk && found.records.is_empty() => {
            begin_round::<P>(rebuild, Stage::Surveying(BTreeMap::new()), out);
        }
        (NodeInput::Timer(REPEAT), _) => ask::<P>(rebuild, out),
        (NodeInput::Timer(Timer { name: DISCARD, key, .. }), _) => drop(rebuild.outgoing.remove(&NodeId(key as u16))),
        (NodeInput::Durable(durable), Stage::Writing(barrier, records)) if durable >= *barrier => {
            let records = std::mem::take(records);
            rebuild.stage = Stage::Intact;
            out.note(REBUILT, [("records", (records.len() as u64).into())]);
            server.run(NodeInput::Start(Recovered { records, blobs: Vec::new() }), out);
            server.run(NodeInput::Durable(durable), out);
        }
        (input, Stage::Intact) => server.run(input, out),
        _ => {}
    }
}

fn begin_round<P: Rebuildable>(rebuild: &mut Rebuild<P::Record>, stage: Stage<P::Record>, out: &mut Out<'_, P>) {
    rebuild.nonce = out.random().next();
    rebuild.blank.clear();
    rebuild.stage = stage;
    ask::<P>(rebuild, out);
}

fn ask<P: Rebuildable>(rebuild: &Rebuild<P::Record>, out: &mut Out<'_, P>) {
    for peer in rebuild.missing() {
        out.send(peer, P::wrap(rebuild.question(peer, true)));
    }
    out.set_timer(REPEAT, REPEAT_AFTER);
}

/// A message for a server that is being rebuilt.
fn collect<P: Rebuildable>(
    rebuild: &mut Rebuild<P::Record>,
    from: NodeId,
    message: &RebuildMessage,
    out: &mut Out<'_, P>,
) {
    match (message, &mut rebuild.stage) {
        (&(RebuildMessage::Survey { nonce } | RebuildMessage::Fence { nonce, .. }), _) => {
            return out.send(from, P::wrap(RebuildMessage::Blank { nonce }));
        }
        (RebuildMessage::Blank { nonce }, _) if *nonce == rebuild.nonce => drop(rebuild.blank.insert(from)),
        (RebuildMessage::Highest { nonce, number }, Stage::Surveying(numbers)) if *nonce == rebuild.nonce => {
            numbers.insert(from, *number);
        }
        (RebuildMessage::Copy { nonce, piece }, Stage::Copying { arriving, copies, .. })
            if *nonce == rebuild.nonce && !copies.contains_key(&from) =>
        {
            let download = arriving.entry(from).or_default();
            match download.pieces.take(piece.of, piece) {
                Reassembled::Whole(records, _) => drop(copies.insert(from, records)),
                Reassembled::Damaged => download.received = (piece.of, 0),
                Reassembled::Part(bytes) => {
                    download.received = (piece.of, bytes);
                    return out.send(from, P::wrap(rebuild.question(from, false)));
                }
            }
        }
        _ => return,
    }
    if !rebuild.is_round_complete() {
        return;
    }
    match &mut rebuild.stage {
        Stage::Surveying(numbers) => {
            // The random part keeps two rebuilds that hear the same numbers from using the same ballots.
            let floor = numbers.values().max().unwrap_or(&0) + P::GAP + out.random().below(P::GAP);
            let copying = Stage::Copying { floor, arriving: BTreeMap::new(), copies: BTreeMap::new() };
            begin_round::<P>(rebuild, copying, out);
        }
        Stage::Copying { floor, copies, .. } => {
            let records = P::merge(*floor, std::mem::take(copies).into_values().collect());
            out.cancel_timer(REPEAT);
            rebuild.stage = Stage::Writing(out.rewrite(records.clone()), records);
        }
        Stage::Intact | Stage::Writing(..) => {}
    }
}

/// A message for an intact server.
fn answer<P: Rebuildable>(server: &mut P, to: NodeId, message: &RebuildMessage, out: &mut Out<'_, P>) {
    match *message {
        RebuildMessage::Survey { nonce } => {
            out.send(to, P::wrap(RebuildMessage::Highest { nonce, number: server.highest() }));
        }
        RebuildMessage::Fence { nonce, floor, received: (of, bytes), has_timed_out } => {
            if server.rebuild().outgoing.get(&to).is_none_or(|(known, _)| *known != nonce) {
                server.fence(floor, out);
                let copy = Outgoing::new(out.random().next(), &server.copy());
                server.rebuild().outgoing.insert(to, (nonce, copy));
            }
            let Rebuild { outgoing, piece_bytes, .. } = server.rebuild();
            let Some((_, copy)) = outgoing.get_mut(&to) else { return };
            copy.received(if copy.of() == of { bytes } else { 0 });
            if has_timed_out {
                copy.repeat();
            }
            for piece in copy.pieces(*piece_bytes) {
                out.send_after(out.last_barrier(), to, P::wrap(RebuildMessage::Copy { nonce, piece }));
            }
            out.set_timer(Timer::keyed(DISCARD, to.0.into()), DISCARD_AFTER);
        }
        RebuildMessage::Highest { .. } | RebuildMessage::Copy { .. } | RebuildMessage::Blank { .. } => {}
    }
}
