//! The state machine of a shard: its data with their timestamps, and everything about transactions that must survive the
//! loss of a leader: locks, prepared transactions, and decisions.

use super::transaction::{Lists, Locks, Outcome, Part, Step, Timestamp, Tx, excludes, size_of_lists};
use super::versions::Versions;
use crate::algorithms::common::StateMachine;
use crate::node::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A command in the log of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Locks the keys of a transaction, and promises to commit it if its coordinator does so, not before this time.
    Prepare(Tx, Part, Timestamp),
    /// Commits or aborts a prepared transaction, and releases its locks.
    Finish(Tx, Outcome),
    /// The coordinator commits a transaction, or aborts it (`None`). The first decision counts.
    Decide(Tx, Option<Commit>),
    /// A participant has applied the commit.
    Acknowledge(Tx, u8),
    /// Later transactions get later timestamps, so that the data at this one does not change any more.
    Close(Timestamp),
}

/// What a change is about. Of several changes with one subject that wait in a log together, only the first matters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Prepare(Tx),
    Finish(Tx),
    Decide(Tx),
    Acknowledge(Tx, u8),
    Close(Timestamp),
}

impl Change {
    pub fn subject(&self) -> Subject {
        match self {
            Self::Prepare(tx, ..) => Subject::Prepare(*tx),
            Self::Finish(tx, _) => Subject::Finish(*tx),
            Self::Decide(tx, _) => Subject::Decide(*tx),
            Self::Acknowledge(tx, shard) => Subject::Acknowledge(*tx, *shard),
            Self::Close(at) => Subject::Close(*at),
        }
    }
}

/// The coordinator's record of a committed transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    /// The timestamp of its writes.
    pub at: Timestamp,
    /// The lists that it read, without its own writes.
    pub lists: Lists,
    /// The shards that have not acknowledged the commit.
    pub participants: BTreeSet<u8>,
}

/// A transaction that has its locks and waits for the decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prepared {
    /// What it does here.
    pub part: Part,
    /// Its commit timestamp will not be lower.
    pub at: Timestamp,
}

/// The state of a shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tablet {
    lists: BTreeMap<String, Versions>,
    /// No transaction that is prepared from now on gets a timestamp up to this one.
    closed: Timestamp,
    prepared: BTreeMap<Tx, Prepared>,
    /// By client: the number of its last transaction that was finished here.
    finished: BTreeMap<NodeId, u64>,
    /// By client: its last transaction that was decided here, in case that it asks again.
    decided: BTreeMap<NodeId, (u64, Option<Commit>)>,
    /// The commits that some participants have not acknowledged.
    commits: BTreeMap<Tx, Commit>,
}

impl Tablet {
    /// The lists of these keys as of a timestamp.
    pub fn read<'a>(&self, keys: impl IntoIterator<Item = &'a String>, at: Timestamp) -> Lists {
        let edits = |key| self.lists.get(key).map(|versions| versions.read(at)).unwrap_or_default();
        keys.into_iter().map(|key| (key.clone(), edits(key))).collect()
    }

    /// Whether a read at this timestamp is too old for one of its keys.
    pub fn may_have_dropped(&self, keys: &BTreeSet<String>, at: Timestamp) -> bool {
        keys.iter().filter_map(|key| self.lists.get(key)).any(|versions| versions.may_have_dropped(at))
    }

    /// See [`Change::Close`].
    pub fn closed(&self) -> Timestamp {
        self.closed
    }

    /// The transactions that wait for the decision.
    pub fn prepared(&self) -> &BTreeMap<Tx, Prepared> {
        &self.prepared
    }

    /// The prepared transactions that may write one of these keys at or before a timestamp.
    pub fn pending<'a>(&'a self, keys: &'a BTreeSet<String>, at: Timestamp) -> impl Iterator<Item = Tx> + 'a {
        let writes = |step: &Step| step.writes() && keys.contains(step.key());
        let pending = self.prepared.iter().filter(move |(_, of)| of.at <= at && of.part.steps.iter().any(writes));
        pending.map(|(tx, _)| *tx)
    }

    /// The prepared transactions whose locks exclude these.
    pub fn holders<'a>(&'a self, locks: &'a Locks) -> impl Iterator<Item = (Tx, &'a Prepared)> {
        self.prepared.iter().filter(|(_, of)| excludes(&of.part.locks, locks)).map(|(tx, of)| (*tx, of))
    }

    /// Whether a transaction, or a later one of its client, was finished here. It must not be prepared any more.
    pub fn has_finished(&self, tx: Tx) -> bool {
        self.finished.get(&tx.client).is_some_and(|last| *last >= tx.number) && !self.prepared.contains_key(&tx)
    }

    /// The commits that some participants have not acknowledged.
    pub fn commits(&self) -> &BTreeMap<Tx, Commit> {
        &self.commits
    }

    /// The decision about a transaction, unless there is none yet. Once a client's next transaction is decided, nobody
    /// asks about one that all participants have committed.
    pub fn outcome(&self, tx: Tx) -> Option<Outcome> {
        if let Some(commit) = self.commits.get(&tx) {
            return Some(Outcome::Committed(commit.at));
        }
        match self.decided.get(&tx.client)? {
            (last, Some(commit)) if *last == tx.number => Some(Outcome::Committed(commit.at)),
            (last, _) if *last >= tx.number => Some(Outcome::Aborted),
            _ => None,
        }
    }

    /// What a committed transaction read, if it is the last one of its client.
    pub fn result(&self, tx: Tx) -> Option<&Lists> {
        let (last, commit) = self.decided.get(&tx.client)?;
        commit.as_ref().filter(|_| *last == tx.number).map(|commit| &commit.lists)
    }

    fn commit(&mut self, part: &Part, at: Timestamp) {
        for step in &part.steps {
            if let Some(edit) = step.edit() {
                self.lists.entry(step.key().clone()).or_default().insert(at, edit);
            }
        }
        self.closed = self.closed.max(at);
    }
}

impl StateMachine for Tablet {
    type Command = Change;
    type Query = ();
    /// Whether the command had an effect.
    type Answer = bool;

    fn apply(&mut self, change: &Change) -> bool {
        match change {
            Change::Prepare(tx, part, at) => {
                let known = self.prepared.contains_key(tx) || self.has_finished(*tx);
                if known || self.holders(&part.locks).next().is_some() {
                    return false;
                }
                self.closed = (*at).max(self.closed + 1);
                self.prepared.insert(*tx, Prepared { part: part.clone(), at: self.closed });
            }
            Change::Finish(tx, outcome) => {
                let Some(Prepared { part, .. }) = self.prepared.remove(tx) else { return false };
                let last = self.finished.entry(tx.client).or_default();
                *last = tx.number.max(*last);
                if let Outcome::Committed(at) = outcome {
                    self.commit(&part, *at);
                }
            }
            Change::Decide(tx, commit) => {
                if self.outcome(*tx).is_some() {
                    return false;
                }
                self.commits.extend(commit.clone().map(|commit| (*tx, commit)));
                self.decided.insert(tx.client, (tx.number, commit.clone()));
            }
            Change::Acknowledge(tx, shard) => {
                let Some(commit) = self.commits.get_mut(tx) else { return false };
                commit.participants.remove(shard);
                if commit.participants.is_empty() {
                    self.commits.remove(tx);
                }
            }
            Change::Close(at) => self.closed = self.closed.max(*at),
        }
        true
    }

    fn size(change: &Change) -> usize {
        let size = |step: &Step| 24 + step.edit().map_or(8, |edit| edit.size());
        match change {
            Change::Prepare(_, part, _) => 32 + part.steps.iter().map(size).sum::<usize>(),
            Change::Decide(_, Some(commit)) => 32 + size_of_lists(&commit.lists),
            _ => 32,
        }
    }
}
