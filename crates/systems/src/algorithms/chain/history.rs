//! The updates of a server, in the order of the chain.

use super::super::common::{
    Applied, Command, Datum, Decoder, Encoder, Interruption, StateMachine, Store, Streamed, Write,
};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// The committed updates as a store, and those that the tail may not have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    store: Store,
    committed: u64,
    pending: VecDeque<Command>,
}

/// A committed update: its number, and its result.
pub type CommittedUpdate = (u64, Command, Applied<Datum>);

impl Streamed for History {
    fn encode(&self, out: &mut Encoder) {
        self.store.encode(out);
        out.field(&(self.committed, &self.pending));
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        self.store.decode(input)?;
        input.field(&mut self.committed)?;
        input.field(&mut self.pending)
    }
}

impl History {
    /// The number of the last update.
    pub fn last(&self) -> u64 {
        self.committed + self.pending.len() as u64
    }

    /// The number of the last committed update.
    pub fn committed(&self) -> u64 {
        self.committed
    }

    /// Adds the next update.
    pub fn push(&mut self, update: Command) {
        self.pending.push_back(update);
    }

    /// The updates after a number, with their numbers. Committed ones are not available any more.
    pub fn after(&self, number: u64) -> impl Iterator<Item = (u64, &Command)> {
        let first = self.committed + 1;
        (first..).zip(&self.pending).skip(number.saturating_sub(self.committed) as usize)
    }

    /// Commits the updates up to a number. Without `once`, repeated requests are performed again, which is a known bug.
    pub fn commit(&mut self, to: u64, once: bool) -> Vec<CommittedUpdate> {
        let mut done = Vec::new();
        while self.committed < to
            && let Some(update) = self.pending.pop_front()
        {
            self.committed += 1;
            let applied = if once { self.store.apply(&update) } else { Applied::Now(self.store.perform(&update)) };
            done.push((self.committed, update, applied));
        }
        done
    }

    /// Removes the updates that are not committed, which is a known bug.
    pub fn drop_pending(&mut self) {
        self.pending.clear();
    }

    /// The result of a client's request if it is committed.
    pub fn known(&self, client: u16, sequence: u64) -> Option<Applied<Datum>> {
        self.store.known(client, sequence)
    }

    /// Whether a client's request is on its way.
    pub fn is_pending(&self, client: u16, sequence: u64) -> bool {
        self.pending.iter().any(|update| (update.client, update.sequence) == (client, sequence))
    }

    /// Whether a key has an update that is not committed.
    pub fn is_dirty(&self, key: &str) -> bool {
        self.pending.iter().any(|update| update.change.0 == key)
    }

    /// The value of a key after the update with this number, or after the last committed one if that is later.
    pub fn read(&self, key: &String, number: u64) -> Datum {
        if number <= self.committed || !self.is_dirty(key) {
            return self.store.read(key);
        }
        // Only this key and the sessions of these updates are copied.
        let updates = self.pending.iter().take((number - self.committed) as usize);
        let session = |update: &Command| Some((update.client, self.store.sessions.get(&update.client)?.clone()));
        let mut store: Store = Store { sessions: updates.clone().filter_map(session).collect(), ..Store::default() };
        store.data.apply(&(key.clone(), Write::Put(self.store.read(key))));
        for update in updates {
            store.apply(update);
        }
        store.read(key)
    }

    /// The result that the last update will have.
    pub fn preview(&self) -> Datum {
        let mut store = self.store.clone();
        let applied = self.pending.iter().map(|update| store.apply(update)).last();
        match applied {
            Some(Applied::Now(result) | Applied::Before(result)) => result,
            _ => Datum::Nil,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_sees_the_version_that_the_tail_has() {
        let put =
            |sequence, value| Command { client: 1, sequence, change: ("k".to_owned(), Write::Put(Datum::Int(value))) };
        let key = "k".to_owned();
        let mut history = History::default();
        for (sequence, value) in [(1, 10), (2, 20), (3, 30)] {
            history.push(put(sequence, value));
        }
        assert_eq!(history.commit(1, true).len(), 1);
        assert_eq!((history.last(), history.committed()), (3, 1));
        let read = |number| history.read(&key, number);
        assert_eq!([read(0), read(1), read(2), read(3)], [10, 10, 20, 30].map(Datum::Int));
        assert_eq!(history.after(0).map(|(number, _)| number).collect::<Vec<_>>(), [2, 3]);
        assert_eq!(history.after(2).map(|(number, _)| number).collect::<Vec<_>>(), [3]);
    }
}
