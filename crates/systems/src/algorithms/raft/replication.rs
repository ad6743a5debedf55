//! Replication: the leader copies its log to the followers (§5.3) and commits what a majority has (§5.4.2).

use super::expiry::PendingExpiry;
use super::reads::Reader;
use super::trail::{Trail, TrailGap};
use super::{Entry, Index, Log, Message, Out, Payload, Record, Result, Role, Server, Waiting, mutants};
use crate::algorithms::common::{Outgoing, Pacing, Proposals, StateMachine, answer};
use crate::node::{MILLISECOND, NodeId, Timer};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// A membership change that a client requested.
#[derive(Debug)]
pub struct Change {
    pub waiting: Waiting,
    pub to: BTreeSet<NodeId>,
    /// The new servers are catching up as learners.
    pub learning: bool,
    /// The last round of heartbeats before the request.
    pub round: u64,
}

/// A leadership transfer in progress.
#[derive(Debug)]
pub struct Transfer {
    pub waiting: Waiting,
    pub to: NodeId,
    /// The other server was asked to start an election.
    pub told: bool,
}

/// The highest number of entries in a message.
const BATCH: usize = 64;
/// With paced transfers, a message takes no further entry once it has this size.
const BATCH_BYTES: usize = 256 << 10;
/// How many messages with entries may be in flight to a follower.
const WINDOW: usize = 8;

/// The state of a leader. It is lost when the leadership ends.
#[derive(Debug, Default)]
pub struct Leader<S: StateMachine> {
    /// The index of its first entry.
    pub first: Index,
    pub progress: BTreeMap<NodeId, Progress>,
    pub proposals: Proposals,
    /// Rounds of heartbeats: the last one that began, the last one that a quorum answered, and when each was sent.
    pub round: u64,
    pub confirmed: u64,
    pub rounds: VecDeque<(u64, u64)>,
    /// When the last round that a quorum answered was sent.
    pub lease_from: Option<u64>,
    /// It has told another server to start an election. Voters ignore leases in that election.
    pub lease_off: bool,
    /// Pending reads, each with the round that must be answered and the index that must be applied.
    pub reads: Vec<(u64, Index, Reader<S>)>,
    pub change: Option<Change>,
    pub transfer: Option<Transfer>,
    pub expiry: Option<PendingExpiry>,
    pub trail: Trail,
}

/// What the leader knows about a follower.
#[derive(Debug)]
pub struct Progress {
    /// The next entry to send.
    pub next: Index,
    /// The follower's log equals the leader's up to here, and is durable.
    pub matched: Index,
    pub mode: Mode,
    /// The last round of heartbeats that it answered.
    pub round: u64,
    /// It has answered since the last check of the quorum.
    pub active: bool,
}

/// How entries are sent to a follower.
#[derive(Debug)]
pub enum Mode {
    /// The end of the common log is not known: one message at a time.
    Probe { sent: bool },
    /// Messages are pipelined: the last index of each message in flight.
    Replicate { sent: VecDeque<Index> },
    /// The next entry is not in the log any more.
    Snapshot(Outgoing),
}

impl Progress {
    pub(super) fn new(next: Index) -> Self {
        Self { next, matched: 0, mode: Mode::Probe { sent: false }, round: 0, active: true }
    }
}

/// The entries of one message, from an index on.
fn batch<S: StateMachine>(log: &Log<S>, first: Index, pacing: Pacing) -> Vec<Entry<S>> {
    let mut bytes = 0;
    let entries = (first..).map_while(|index| log.get(index)).take(BATCH).take_while(|entry| {
        let has_room = bytes < BATCH_BYTES || pacing == Pacing::Eager;
        if let Payload::Command(command) = &entry.payload {
            bytes += command.size();
        }
        has_room
    });
    entries.cloned().collect()
}

impl<S: StateMachine> Server<S> {
    /// A client's command: it is appended, unless it was executed before or there are too many uncommitted ones.
    pub(super) fn propose_command(&mut self, waiting: Waiting, request: super::Request<S>, out: &mut Out<'_, S>) {
        let once = !self.setup.has(&mutants::NO_DEDUP);
        let limited = !self.setup.has(&mutants::UNLIMITED_PROPOSALS);
        let most = if limited { self.options.most_uncommitted } else { usize::MAX };
        self.expire(out);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(mut command) = leader.proposals.admit(&self.store, waiting, request, (once, most), out) else {
            return;
        };
        if leader.transfer.is_some() {
            return answer(waiting, Result::Busy, out);
        }
        let index = self.log.last().0 + 1;
        S::stamp(&mut command.change, out.now() / MILLISECOND);
        leader.proposals.add(index, &command);
        if self.setup.has(&mutants::ACK_BEFORE_COMMIT) {
            answer(waiting, Result::Done(self.store.clone().perform(&command)), out);
        } else {
            leader.proposals.wait(index, waiting);
        }
        self.propose(Payload::Command(command), out);
    }

    /// Appends an entry to the leader's log and sends it to all followers.
    pub(super) fn propose(&mut self, payload: Payload<S>, out: &mut Out<'_, S>) {
        let index = self.log.last().0 + 1;
        let members = matches!(payload, Payload::Members(_));
        let entry = Entry { term: self.term, index, payload };
        self.log.push(entry.clone());
        self.step.appended_from = self.step.appended_from.or(Some(index));
        let barrier = out.persist(vec![Record::Entries(vec![entry])]);
        self.log.written(barrier);
        if members {
            self.follow_members();
        }
        self.send_all(out);
    }

    /// Sends each follower the entries that it lacks.
    pub(super) fn send_all(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let peers: Vec<NodeId> = leader.progress.keys().copied().collect();
        for peer in peers {
            self.send_entries(peer, out);
        }
    }

    /// Sends a follower the next entries, if it may get some now.
    pub(super) fn send_entries(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        let (base, last) = (self.log.base().0, self.log.last().0);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&to) else { return };
        if of.next < leader.trail.first().unwrap_or(base + 1) {
            if !matches!(of.mode, Mode::Snapshot(_)) {
                of.mode = Mode::Snapshot(Outgoing::streaming(
                    self.snapshot.index,
                    self.snapshot.clone(),
                    self.options.pacing,
                ));
                self.send_pieces(to, out);
            }
            return;
        }
        match &of.mode {
            Mode::Probe { sent: true } | Mode::Snapshot(_) => return,
            Mode::Replicate { sent } if of.next > last || sent.len() >= WINDOW => return,
            Mode::Probe { .. } | Mode::Replicate { .. } => {}
        }

        let entries = if of.next > base {
            batch(&self.log, of.next, self.options.pacing)
        } else {
            match leader.trail.read(of.next) {
                Ok(entries) => entries,
                // The next heartbeat tries again.
                Err(TrailGap::NotWrittenYet) => return,
                Err(TrailGap::Lost) => {
                    leader.trail.forget_before(Index::MAX);
                    return self.send_entries(to, out);
                }
            }
        };

        let prev = of.next - 1;
        if let Mode::Replicate { sent } = &mut of.mode {
            of.next += entries.len() as Index;
            sent.push_back(of.next - 1);
        } else {
            of.mode = Mode::Probe { sent: true };
        }
        let known = self.log.term(prev).or_else(|| leader.trail.term(prev));
        self.setup.assert(known.is_some(), "a follower is sent what follows an entry that is known here");
        self.setup.assert(self.commit <= last, "what is committed is in the leader's log");
        let prev = (prev, known.unwrap_or(0));
        out.send(to, Message::Append { term: self.term, prev, entries, commit: self.commit });
        if self.setup.has(&mutants::UNREPLICATED_PROGRESS) {
            self.advance_commit(out);
        }
    }

    /// Sends signs of life, and repeats messages that may have been lost.
    pub(super) fn heartbeat(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        out.set_timer(Timer::new("heartbeat"), self.options.heartbeat);
        let peers: Vec<NodeId> = leader.progress.keys().copied().collect();
        for peer in peers {
            let Role::Leader(leader) = &mut self.role else { return };
            let Some(of) = leader.progress.get_mut(&peer) else { continue };
            match &mut of.mode {
                // A follower that returns answers the heartbeat first.
                Mode::Probe { .. } if !of.active && self.options.pacing == Pacing::Paced => {}
                Mode::Probe { sent } => {
                    *sent = false;
                    self.send_entries(peer, out);
                }
                Mode::Snapshot(outgoing) => {
                    outgoing.repeat_if_due(out.elapsed());
                    self.send_pieces(peer, out);
                }
                // A follower that lacks entries will reject this message.
                Mode::Replicate { .. } if of.matched + 1 < of.next => {
                    let prev = of.next - 1;
                    let prev = (prev, self.log.term(prev).or_else(|| leader.trail.term(prev)).unwrap_or(0));
                    let (term, commit) = (self.term, self.commit);
                    out.send(peer, Message::Append { term, prev, entries: Vec::new(), commit });
                }
                Mode::Replicate { .. } if self.is_on_disk && of.next <= self.log.base().0 => {
                    self.send_entries(peer, out);
                }
                Mode::Replicate { .. } => {}
            }
        }
        self.expire(out);
        self.begin_round(out);
    }

    /// Sends a heartbeat with a new round number to each follower.
    pub(super) fn begin_round(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        leader.round += 1;
        leader.rounds.push_back((leader.round, out.elapsed()));
        for (peer, of) in &leader.progress {
            self.setup.assert(of.matched < of.next, "what a follower has is not sent again");
            // Beyond `matched` the follower's log may differ.
            let known = if self.setup.has(&mutants::COMMIT_TO_LEADER_INDEX) { self.commit } else { of.matched };
            let message = Message::Heartbeat { term: self.term, commit: self.commit.min(known), round: leader.round };
            out.send(*peer, message);
        }
        self.confirm(out);
    }

    pub(super) fn heard_beat(&mut self, from: NodeId, commit: Index, round: u64, out: &mut Out<'_, S>) {
        self.commit_to(commit.min(self.log.last().0), out);
        out.send_after(self.vote_saved, from, Message::Heartbeaten { term: self.term, round });
    }

    pub(super) fn heartbeaten(&mut self, from: NodeId, round: u64, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&from) else { return };
        of.active = true;
        of.round = of.round.max(round);
        self.confirm(out);
        self.go_on_with_change(out);
    }

    /// A follower accepts entries if it has the entry before them: then by induction its log equals the leader's up to
    /// there (log matching).
    pub(super) fn append(
        &mut self,
        from: NodeId,
        prev: (Index, super::Term),
        entries: Vec<Entry<S>>,
        commit: Index,
        out: &mut Out<'_, S>,
    ) {
        let term = self.term;
        if prev.0 < self.log.base().0 {
            // Forgotten entries are committed, so the leader has them too.
            let reply = Message::Appended { term, matched: self.commit };
            return self.tell(from, reply, out);
        }
        let known = self.log.term(prev.0);
        if known.is_none_or(|known| known != prev.1 && !self.setup.has(&mutants::IGNORE_PREV_TERM)) {
            let mut hint = self.log.last().0.min(prev.0.saturating_sub(1));
            while hint > self.log.base().0 && self.log.term(hint).is_some_and(|known| known > prev.1) {
                hint -= 1;
            }
            return self.tell(from, Message::Rejected { term, prev: prev.0, hint }, out);
        }
        if self.setup.has(&mutants::TRUNCATE_ALWAYS) {
            self.log.truncate(prev.0 + 1);
        }
        let matched = prev.0 + entries.len() as Index;
        self.setup
            .assert(entries.iter().all(|entry| entry.term <= term), "no entry is of a later term than its leader");
        let news: Vec<Entry<S>> = entries
            .into_iter()
            .skip_while(|entry| entry.index <= self.log.base().0 || self.log.term(entry.index) == Some(entry.term))
            .collect();
        if let Some(first) = news.first().map(|entry| entry.index) {
            self.setup.assert(first > self.commit, "a committed entry is never replaced");
            self.log.truncate(first);
            news.iter().cloned().for_each(|entry| self.log.push(entry));
            self.step.appended_from = Some(first);
            out.note("append", [("from", first.into()), ("to", matched.into())]);
            let barrier = out.persist(vec![Record::Entries(news)]);
            self.log.written(barrier);
        }
        // The follower's entries after the last new one may still be replaced.
        let known = if self.setup.has(&mutants::COMMIT_TO_LEADER_INDEX) { self.log.last().0 } else { matched };
        self.commit_to(commit.min(known), out);
        let reply = Message::Appended { term, matched };
        if self.setup.has(&mutants::ACK_BEFORE_FSYNC) {
            out.send(from, reply);
        } else {
            self.tell(from, reply, out);
        }
    }

    pub(super) fn appended(&mut self, from: NodeId, matched: Index, out: &mut Out<'_, S>) {
        let (base, last) = (self.log.base().0, self.log.last().0);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&from) else { return };
        self.setup.assert(matched <= last, "a follower agrees with the leader no further than its log goes");
        of.active = true;
        of.matched = of.matched.max(matched);
        self.step.acknowledged = Some(from);
        match &mut of.mode {
            Mode::Probe { .. } => {
                of.next = of.matched + 1;
                of.mode = Mode::Replicate { sent: VecDeque::new() };
            }
            Mode::Replicate { sent } => {
                sent.retain(|last| *last > matched);
                of.next = of.next.max(of.matched + 1);
            }
            // The follower had more entries than the leader knew.
            Mode::Snapshot(_) if of.matched >= base => {
                of.next = of.matched + 1;
                of.mode = Mode::Probe { sent: false };
            }
            // It still needs the snapshot.
            Mode::Snapshot(_) => of.next = of.next.max(of.matched + 1),
        }
        out.note("ack", [("from", from.into()), ("index", matched.into())]);
        self.advance_commit(out);
        self.go_on_with_change(out);
        self.go_on_with_transfer(out);
        self.send_entries(from, out);
    }

    pub(super) fn rejected(&mut self, from: NodeId, prev: Index, hint: Index, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&from) else { return };
        of.active = true;
        // An outdated response: the follower has acknowledged more since.
        if prev > of.matched {
            match &mut of.mode {
                Mode::Replicate { .. } => {
                    of.next = of.matched + 1;
                    of.mode = Mode::Probe { sent: false };
                }
                Mode::Probe { sent } if prev + 1 == of.next => {
                    of.next = prev.min(hint + 1).max(of.matched + 1);
                    *sent = false;
                }
                _ => {}
            }
        }
        self.send_entries(from, out);
    }

    /// Commits entries of the leader's term that a quorum has on disk, and all entries before them. An entry of an
    /// earlier term can still be overwritten, even if a majority has it (figure 8 of the paper).
    pub(super) fn advance_commit(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let optimistic = self.setup.has(&mutants::UNREPLICATED_PROGRESS);
        let has = |node: NodeId| match leader.progress.get(&node) {
            _ if node == self.setup.me => self.log.durable(),
            Some(of) if optimistic => of.next - 1,
            Some(of) => of.matched,
            None => 0,
        };
        let agreed = self.agreed(has);
        let of_this_term = self.log.term(agreed) == Some(self.term) || self.setup.has(&mutants::COMMIT_EARLIER_TERM);
        self.setup.assert(agreed <= self.log.last().0, "a quorum has no more than the leader");
        if agreed > self.commit && of_this_term {
            self.commit_to(agreed, out);
            self.members_committed(out);
        }
    }
}
