//! The data of a server: its own keys, and hints, which it keeps for replicas that did not respond.

use super::version::{Seen, Version, Versions};
use super::{Event, Out, Record, mutants};
use crate::algorithms::common::Datum;
use crate::node::{Barrier, NodeId, Setup};
use std::collections::{BTreeMap, VecDeque};

/// The log is rewritten when it has this many records more than twice the number of keys.
const SPARE_RECORDS: usize = 200;

/// The data of a server.
#[derive(Default)]
pub struct Replica {
    setup: Setup,
    pub(super) data: BTreeMap<String, Versions>,
    /// By the replica that they are for, and key.
    pub(super) hints: BTreeMap<(NodeId, String), Versions>,
    /// Writes that are not durable yet, for the invariants.
    writing: VecDeque<(Barrier, String, bool, Seen)>,
    /// Records about rings, which stay in the log.
    rings: Vec<Record>,
    /// The number of records in the log.
    logged: usize,
}

impl Replica {
    pub(super) fn new(setup: &Setup) -> Self {
        Self { setup: setup.clone(), ..Self::default() }
    }

    pub(super) fn recover(&mut self, record: Record) {
        self.logged += 1;
        match record {
            Record::Data { key, versions } if versions.0.is_empty() => {
                self.data.remove(&key);
            }
            Record::Data { key, versions } => {
                self.data.insert(key, versions);
            }
            Record::Hint { home, key, versions } => {
                self.hints.insert((home, key), versions);
            }
            Record::HandedOff { home, key } => {
                self.hints.remove(&(home, key));
            }
            Record::Moved { key, homes, versions } => {
                self.data.remove(&key);
                self.keep_for(&key, &homes, &versions);
            }
            Record::Ring { .. } | Record::Joined { .. } => self.rings.push(record),
            Record::Rings(_) => {}
        }
    }

    /// Everything that this server has of a key.
    pub(super) fn read(&self, key: &str) -> Versions {
        let mut versions = self.data.get(key).cloned().unwrap_or_default();
        for ((_, of), hint) in &self.hints {
            if of == key {
                versions.merge(hint);
            }
        }
        versions
    }

    /// Merges versions into what the server has: of its own keys, or for another replica. An acknowledgment has to wait
    /// for the returned barrier.
    pub(super) fn keep(
        &mut self,
        key: &str,
        versions: &Versions,
        home: Option<NodeId>,
        step: &mut Vec<Event>,
        out: &mut Out<'_>,
    ) -> Barrier {
        let place = match home {
            Some(home) => self.hints.entry((home, key.to_owned())).or_default(),
            None => self.data.entry(key.to_owned()).or_default(),
        };
        let before = place.seen();
        let changed = place.merge(versions);
        if self.setup.has(&mutants::LAST_CART_WINS)
            && let Some(last) = place.0.pop()
        {
            // The known bug: the vector clocks are merged, but not the items.
            let mut all = place.seen();
            all.join(&Seen { stamp: last.stamp, vector: last.vector.clone() });
            place.0 = vec![Version { vector: all.vector, ..last }];
        }
        if !changed {
            return out.last_barrier();
        }
        let seen = place.seen();
        self.setup.assert(seen.covers(&before), "a replica never goes back to an older version");
        step.push(Event::Changed { key: key.to_owned(), hint: home.is_some(), now: place.clone() });
        let mut versions = place.clone();
        if self.setup.has(&mutants::NO_TOMBSTONE) && place.register() == Datum::Nil && place.items().is_empty() {
            self.data.remove(key);
            versions = Versions::default();
        }
        self.write(key.to_owned(), versions, seen, home, out)
    }

    fn write(
        &mut self,
        key: String,
        versions: Versions,
        seen: Seen,
        home: Option<NodeId>,
        out: &mut Out<'_>,
    ) -> Barrier {
        self.logged += 1;
        let barrier = if self.logged > 2 * (self.data.len() + self.hints.len()) + self.rings.len() + SPARE_RECORDS {
            let records = self.records();
            self.logged = records.len();
            out.rewrite(records)
        } else {
            let key = key.clone();
            out.persist(vec![match home {
                Some(home) => Record::Hint { home, key, versions },
                None => Record::Data { key, versions },
            }])
        };
        self.writing.push_back((barrier, key, home.is_some(), seen));
        barrier
    }

    fn records(&self) -> Vec<Record> {
        let data =
            self.data.iter().map(|(key, versions)| Record::Data { key: key.clone(), versions: versions.clone() });
        let hints = self.hints.iter().map(|((home, key), versions)| Record::Hint {
            home: *home,
            key: key.clone(),
            versions: versions.clone(),
        });
        self.rings.iter().cloned().chain(data).chain(hints).collect()
    }

    /// Logs something about rings.
    pub(super) fn log_ring(&mut self, record: Record, out: &mut Out<'_>) {
        self.logged += 1;
        self.rings.push(record.clone());
        out.persist(vec![record]);
    }

    /// A replica has taken over the hints that this server kept for it. What arrived since then stays.
    pub(super) fn handed_off(&mut self, home: NodeId, key: &str, seen: &Seen, out: &mut Out<'_>) {
        let place = (home, key.to_owned());
        if self.hints.get(&place).is_some_and(|hint| seen.covers(&hint.seen())) {
            self.hints.remove(&place);
            self.logged += 1;
            out.persist(vec![Record::HandedOff { home, key: key.to_owned() }]);
        }
    }

    /// The key has other replicas now: keeps its data as hints for them.
    pub(super) fn move_out(&mut self, key: &str, homes: &[NodeId], out: &mut Out<'_>) {
        let Some(versions) = self.data.remove(key) else { return };
        self.keep_for(key, homes, &versions);
        self.logged += 1;
        out.persist(vec![Record::Moved { key: key.to_owned(), homes: homes.to_vec(), versions }]);
    }

    fn keep_for(&mut self, key: &str, homes: &[NodeId], versions: &Versions) {
        for home in homes {
            self.hints.entry((*home, key.to_owned())).or_default().merge(versions);
        }
    }

    /// Everything up to a barrier is durable.
    pub(super) fn durable(&mut self, barrier: Barrier, step: &mut Vec<Event>) {
        while let Some((_, key, hint, seen)) = self.writing.pop_front_if(|(of, ..)| *of <= barrier) {
            step.push(Event::Durable { key, hint, seen });
        }
    }
}
