//! The proposer: gets a value chosen for each key, its own or another one.

use super::{Ballot, Choice, Key, Message, Out, Record, allowance, mutants};
use crate::algorithms::common::enough;
use crate::node::{NodeId, Quorum, Setup, SpanToken, Timer};
use std::collections::{BTreeMap, BTreeSet};

/// A round that takes longer than this is given up for a higher one.
const PATIENCE: u64 = 20_000_000;
const MAX_DOUBLINGS: u32 = 5;

/// A client that waits for a decision.
#[derive(Debug)]
struct Waiting {
    client: NodeId,
    request: u64,
    /// The value that it proposes; none for a learn.
    value: Option<Choice>,
    /// The ballot of the instance when the request arrived: promises of that ballot may be older than the request.
    joined: Ballot,
    span: SpanToken,
}

#[derive(Debug)]
enum Phase {
    Idle,
    Preparing { promises: BTreeSet<NodeId>, best: Option<(Ballot, Choice)> },
    Accepting { value: Choice, accepted: BTreeSet<NodeId> },
}

#[derive(Debug)]
struct Instance {
    ballot: Ballot,
    phase: Phase,
    waiting: Vec<Waiting>,
    /// How many rounds have failed in a row.
    failures: u32,
}

/// The proposer of a server, for all keys.
#[derive(Debug)]
pub struct Proposer {
    setup: Setup,
    quorum: Quorum,
    /// The highest round that it has used or seen.
    round: u64,
    of: BTreeMap<Key, Instance>,
}

impl Proposer {
    pub(super) fn new(setup: &Setup, quorum: Quorum) -> Self {
        Self { setup: setup.clone(), quorum, round: 0, of: BTreeMap::new() }
    }

    pub(super) fn recover(&mut self, record: &Record) {
        match record {
            Record::Round(round) if !self.setup.has(&mutants::BALLOT_REUSE) => self.round = self.round.max(*round),
            Record::Floor(floor) => self.round = self.round.max(*floor),
            _ => {}
        }
    }

    /// The highest round that it has used or seen.
    pub(super) fn round(&self) -> u64 {
        self.round
    }

    /// The record from which it recovers its present round.
    pub(super) fn record(&self) -> Record {
        Record::Round(self.round)
    }

    /// Whether these servers are a majority.
    fn enough(&self, nodes: &BTreeSet<NodeId>) -> bool {
        enough(&self.quorum, self.setup.has(&mutants::HALF_MAJORITY), |node| nodes.contains(&node))
    }

    /// A client's request.
    pub(super) fn request(
        &mut self,
        key: Key,
        (client, request, value): (NodeId, u64, Option<Choice>),
        out: &mut Out<'_>,
    ) {
        let idle = Instance { ballot: Ballot::default(), phase: Phase::Idle, waiting: Vec::new(), failures: 0 };
        let instance = self.of.entry(key).or_insert(idle);
        instance.waiting.retain(|waiting| waiting.client != client);
        instance.waiting.push(Waiting { client, request, value, joined: instance.ballot, span: out.keep() });
        if matches!(instance.phase, Phase::Idle) {
            self.begin(key, out);
        }
    }

    /// P1a: starts a round with a new number, which is durable before it is sent.
    fn begin(&mut self, key: Key, out: &mut Out<'_>) {
        self.round += 1;
        let ballot = Ballot { round: self.round, proposer: self.setup.me.0 };
        let Some(instance) = self.of.get_mut(&key) else { return };
        assert!(ballot > instance.ballot, "each round of a proposer has a higher ballot");
        instance.ballot = ballot;
        instance.phase = Phase::Preparing { promises: BTreeSet::new(), best: None };
        out.note("prepare", [("key", key.into()), ("round", ballot.round.into())]);
        let barrier = out.persist(vec![Record::Round(self.round)]);
        for peer in self.quorum.members() {
            out.send_after(barrier, peer, Message::Prepare { key, ballot });
        }
        // The timeout doubles with each failure, up to 32 times, and is random. Otherwise two proposers could interrupt
        // each other forever.
        let longest = PATIENCE << instance.failures.min(MAX_DOUBLINGS);
        let patience = PATIENCE + out.random().below(longest);
        out.set_timer(Timer::keyed("round", key), patience);
    }

    /// P1b. With a majority of promises, the proposer has to propose the value with the highest ballot among them.
    pub(super) fn promised(
        &mut self,
        from: NodeId,
        key: Key,
        ballot: Ballot,
        accepted: Option<(Ballot, Choice)>,
        out: &mut Out<'_>,
    ) {
        let Some(instance) = self.of.get_mut(&key).filter(|instance| instance.ballot == ballot) else { return };
        let Phase::Preparing { promises, best } = &mut instance.phase else { return };
        let earlier = accepted.as_ref().is_none_or(|(of, _)| *of < ballot);
        self.setup.assert(earlier, "a promise contains only earlier ballots");
        promises.insert(from);
        if let Some((_, value)) = &accepted {
            extend_round(key, value, out);
        }
        *best = if self.setup.has(&mutants::LOWEST_ACCEPTED) {
            match (best.take(), accepted) {
                (Some(old), Some(new)) => Some(old.min(new)),
                (old, new) => old.or(new),
            }
        } else {
            best.take().max(accepted)
        };
        let (promises, best) = (promises.clone(), best.clone());
        if !self.enough(&promises) {
            return;
        }
        let Some(instance) = self.of.get_mut(&key) else { return };
        let found = best.map(|(_, value)| value);
        if found.is_some()
            && self.setup.has(&mutants::READ_NOT_COMPLETED)
            && instance.waiting.iter().all(|of| of.value.is_none())
        {
            // The known bug: an accepted value is considered chosen.
            answer(instance, found.as_ref(), |_| true, out);
            instance.phase = Phase::Idle;
            return out.cancel_timer(Timer::keyed("round", key));
        }
        let own = instance.waiting.iter().find_map(|waiting| waiting.value.clone());
        let value = if self.setup.has(&mutants::IGNORE_ACCEPTED) { own.or(found) } else { found.or(own) };
        match value {
            Some(value) => {
                extend_round(key, &value, out);
                instance.phase = Phase::Accepting { value: value.clone(), accepted: BTreeSet::new() };
                for peer in self.quorum.members() {
                    out.send(peer, Message::Accept { key, ballot, value: value.clone() });
                }
            }
            None => {
                // A majority had accepted nothing when it promised, so nothing was chosen before this ballot began. A
                // learn that arrived later is not answered by that: a value may have been chosen in between.
                let any = self.setup.has(&mutants::LEARN_JOINS_ROUND);
                answer(instance, None, |waiting| any || waiting.joined < ballot, out);
                instance.phase = Phase::Idle;
                if instance.waiting.is_empty() {
                    out.cancel_timer(Timer::keyed("round", key));
                } else {
                    self.begin(key, out);
                }
            }
        }
    }

    /// P2b. Returns the value if it is now chosen.
    pub(super) fn accepted(&mut self, from: NodeId, key: Key, ballot: Ballot) -> Option<Choice> {
        let stale = self.setup.has(&mutants::STALE_ACCEPTED);
        let instance = self.of.get_mut(&key).filter(|instance| instance.ballot == ballot || stale)?;
        let Phase::Accepting { value, accepted } = &mut instance.phase else { return None };
        accepted.insert(from);
        let (value, accepted) = (value.clone(), accepted.clone());
        self.enough(&accepted).then_some(value)
    }

    /// An acceptor has promised a higher ballot. The proposer tries again later with an even higher one.
    pub(super) fn refused(&mut self, key: Key, ballot: Ballot, promised: Ballot, out: &mut Out<'_>) {
        self.round = self.round.max(promised.round);
        let Some(instance) = self.of.get_mut(&key).filter(|instance| instance.ballot == ballot) else { return };
        if !matches!(instance.phase, Phase::Idle) {
            instance.phase = Phase::Idle;
            instance.failures += 1;
            let pause = out.random().below(PATIENCE << instance.failures.min(MAX_DOUBLINGS));
            out.set_timer(Timer::keyed("round", key), pause);
        }
    }

    /// A round has timed out, or a pause is over.
    pub(super) fn timer(&mut self, key: Key, out: &mut Out<'_>) {
        let Some(instance) = self.of.get_mut(&key) else { return };
        if instance.waiting.is_empty() {
            instance.phase = Phase::Idle;
        } else {
            instance.failures += 1;
            self.begin(key, out);
        }
    }

    /// A value was chosen: answers the clients that wait.
    pub(super) fn decided(&mut self, key: Key, value: &Choice, out: &mut Out<'_>) {
        if let Some(mut instance) = self.of.remove(&key) {
            answer(&mut instance, Some(value), |_| true, out);
            out.cancel_timer(Timer::keyed("round", key));
        }
    }
}

/// Gives a round more time if it carries a large value.
fn extend_round(key: Key, value: &Choice, out: &mut Out<'_>) {
    let allowance = allowance(value);
    if allowance > 0 {
        out.set_timer(Timer::keyed("round", key), (PATIENCE << MAX_DOUBLINGS) + allowance);
    }
}

/// Answers some of the clients that wait.
fn answer(instance: &mut Instance, chosen: Option<&Choice>, whom: impl Fn(&Waiting) -> bool, out: &mut Out<'_>) {
    for waiting in instance.waiting.extract_if(.., |waiting| whom(waiting)) {
        out.resume(waiting.span);
        out.send(waiting.client, Message::Reply { request: waiting.request, chosen: chosen.cloned() });
    }
}
