//! A server that has lost its disk returns under its id. It answers no read until it has all that it may have acknowledged.
//!
//! It asks all other servers in two rounds. In the first, they give up their jobs, which may count its lost acknowledgments.
//! Every write that was completed with one is then on the disk of another replica, and the second round copies that. A
//! server that is being rebuilt itself does not respond: the two may have had the only copies.
//!
//! The question is a `Copy` with a nonce that is no ring's number, and that is odd in the second round. `Joined` for the
//! first ring, which no other server writes, records the end.

use super::{Message, Out, Record, Server};
use crate::algorithms::common::rebuild::REBUILT;
use crate::node::{MILLISECOND, NodeId, Timer};
use std::collections::BTreeSet;

const FIRST_NONCE: u64 = 1 << 63;
/// The question is repeated less and less often, since a response may be large and slow.
const FIRST_PAUSE: u64 = 200 * MILLISECOND;
const MAX_PAUSE: u64 = 10_000 * MILLISECOND;

/// A round of questions.
pub struct Rebuild {
    nonce: u64,
    silent: BTreeSet<NodeId>,
    pause: u64,
}

impl Server {
    /// Called with the records on the disk.
    pub(super) fn resume_rebuild(&mut self, records: &[Record], out: &mut Out<'_>) {
        if self.setup.has_lost_disk() && !records.contains(&Record::Joined { number: 0 }) {
            self.begin_round(FIRST_NONCE | out.random().next() << 1, out);
        }
    }

    fn begin_round(&mut self, nonce: u64, out: &mut Out<'_>) {
        let silent = self.setup.cluster.servers().filter(|peer| *peer != self.setup.me).collect();
        self.rebuild = Some(Rebuild { nonce, silent, pause: FIRST_PAUSE });
        self.ask_for_data(out);
    }

    pub(super) fn ask_for_data(&mut self, out: &mut Out<'_>) {
        let Some(Rebuild { nonce, silent, pause }) = &mut self.rebuild else { return };
        for peer in silent.iter() {
            out.send(*peer, Message::Copy { ring: *nonce });
        }
        out.set_timer(Timer::new("rebuild"), *pause);
        *pause = (2 * *pause).min(MAX_PAUSE);
    }

    /// Handles the questions and responses, and drops reads during a rebuild. Returns whether it took the message.
    pub(super) fn intercept(&mut self, from: NodeId, message: &Message, out: &mut Out<'_>) -> bool {
        match *message {
            Message::Fetch { .. } | Message::Copy { .. } if self.rebuild.is_some() => {}
            Message::Copy { ring: nonce @ FIRST_NONCE.. } => {
                self.stop_jobs(out);
                let versions = if nonce % 2 == 1 { self.data_of(from) } else { Vec::new() };
                out.send_after(out.last_barrier(), from, Message::Copied { ring: nonce, versions });
            }
            Message::Copied { ring: nonce @ FIRST_NONCE.., ref versions } => {
                let Some(round) = self.rebuild.as_mut().filter(|round| round.nonce == nonce) else { return true };
                round.silent.remove(&from);
                for (key, versions) in versions {
                    self.replica.keep(key, versions, None, &mut self.step, out);
                }
                if round.silent.is_empty() {
                    self.end_round(nonce, out);
                }
            }
            _ => return false,
        }
        true
    }

    fn end_round(&mut self, nonce: u64, out: &mut Out<'_>) {
        if nonce.is_multiple_of(2) {
            return self.begin_round(nonce + 1, out);
        }
        self.rebuild = None;
        self.replica.log_ring(Record::Joined { number: 0 }, out);
        out.note(REBUILT, [("keys", (self.replica.data.len() as u64).into())]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{
        Barrier, Cluster, Effect, Effects, Hand, NodeInput, Process, Random, Recovered, Setup, SpanToken,
    };

    #[test]
    fn a_server_answers_no_read_until_all_others_have_responded_twice() {
        let options = vec![(Setup::LOST_DISK.to_owned(), "1".to_owned())];
        let mut server = Server::new(&Setup { cluster: Cluster::new(3, 0), options, ..Setup::default() });
        let (mut random, mut barrier) = (Random::new(1), Barrier(0));
        let mut step = |input: NodeInput<Message, Record>| -> Vec<Message> {
            let (random, next_barrier) = (&mut random, &mut barrier);
            let mut out =
                Effects::new(Hand { now: 0, elapsed: 0, uncertainty: 0, span: SpanToken(0), random, next_barrier });
            server.step(input, &mut out);
            let effects = out.into_list().into_iter();
            effects
                .filter_map(|effect| if let Effect::Send { message, .. } = effect { Some(message) } else { None })
                .collect()
        };
        let from = |peer: u16, message: Message| NodeInput::Message { from: NodeId(peer), message };
        let read = || from(1, Message::Fetch { job: 1, key: "k".to_owned(), ring: Some(0) });
        let mut sent = step(NodeInput::Start(Recovered::default()));
        let mut earlier = u64::MAX;
        for _ in 0..2 {
            let Some(&Message::Copy { ring }) = sent.first() else { panic!("{sent:?}") };
            // A repeated response and one of an earlier round do not count.
            for (peer, ring) in [(1, ring), (1, ring), (2, earlier), (2, ring)] {
                assert!(step(read()).is_empty());
                sent = step(from(peer, Message::Copied { ring, versions: Vec::new() }));
            }
            earlier = ring;
        }
        assert!(matches!(step(read())[..], [Message::Fetched { .. }]));
    }
}
