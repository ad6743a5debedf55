//! Logical clocks as processes recorded them: `causet.clock.vector`, an attribute `vc.PROCESS` for each component (as
//! text or number), and `causet.clock.lamport`.

use super::relation::Relation;
use super::vector_clock::VectorClock;
use crate::store::{Any, Rows, SpanStore, Sym};
use foldhash::{HashMap, HashMapExt};
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// A kind of recorded clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClockKind {
    /// `causet.clock.vector`, or an attribute `vc.PROCESS` for each component.
    Vector,
    /// `causet.clock.lamport`.
    Lamport,
}

/// Whether any attribute has the name of a recorded clock.
pub fn has_recorded_clocks(store: &SpanStore) -> bool {
    Reader::new(store).is_some()
}

/// A recorded vector clock, whose processes a [`Reader`] has numbered.
pub(crate) type Vector = VectorClock<u32>;

/// Reads recorded clocks, and numbers the keys of the vectors.
pub(crate) struct Reader<'a> {
    store: &'a SpanStore,
    vector: Option<Sym>,
    lamport: Option<Sym>,
    components: HashMap<Sym, &'a str>,
    keys: HashMap<String, u32>,
}

impl<'a> Reader<'a> {
    /// `None` if no attribute has the name of a clock.
    pub(crate) fn new(store: &'a SpanStore) -> Option<Self> {
        let (vector, lamport) = (store.key("causet.clock.vector"), store.key("causet.clock.lamport"));
        let components: HashMap<Sym, &str> =
            store.attributes().keys().filter_map(|key| Some((key, store.text(key).strip_prefix("vc.")?))).collect();
        let any = vector.is_some() || lamport.is_some() || !components.is_empty();
        any.then(|| Self { store, vector, lamport, components, keys: HashMap::new() })
    }

    /// The Lamport clock among some attributes.
    pub(crate) fn lamport(&self, rows: Rows) -> Option<u64> {
        count(self.store, self.store.attributes().find(rows, self.lamport?)?)
    }

    /// The vector clock among some attributes, without components that are zero.
    pub(crate) fn vector(&mut self, rows: Rows) -> Option<Vector> {
        let store = self.store;
        match self.vector.and_then(|name| store.attributes().find(rows, name)) {
            Some(Any::Str(sym)) => {
                let clock: VectorClock<String> = serde_json::from_str(store.text(sym)).ok()?;
                Some(self.numbered(clock.iter().map(|(key, count)| (key.as_str(), count))))
            }
            Some(Any::Map(rows)) => {
                let pairs = store.attributes().pairs(rows);
                let pairs = pairs.map(|(key, value)| Some((store.text(key), count(store, value)?)));
                let components: BTreeMap<&str, u64> = pairs.collect::<Option<_>>()?;
                Some(self.numbered(components.into_iter()))
            }
            Some(_) => None,
            None if self.components.is_empty() => None,
            None => {
                let pairs = store.attributes().pairs(rows);
                let named = pairs.filter_map(|(key, value)| Some((*self.components.get(&key)?, count(store, value)?)));
                let components: BTreeMap<&str, u64> = named.collect();
                (!components.is_empty()).then(|| self.numbered(components.into_iter()))
            }
        }
    }

    /// The malformed clocks among some attributes: the attribute's name, the expected type, and the actual value.
    pub(crate) fn unreadable(&mut self, rows: Rows) -> impl Iterator<Item = (&'static str, &'static str, Any)> + use<> {
        let found = |name: Option<Sym>| name.and_then(|name| self.store.attributes().find(rows, name));
        let (vector, lamport) = (found(self.vector), found(self.lamport));
        let vector = vector.filter(|_| self.vector(rows).is_none());
        let lamport = lamport.filter(|_| self.lamport(rows).is_none());
        let vector = vector.map(|value| ("causet.clock.vector", "map of counts", value));
        vector.into_iter().chain(lamport.map(|value| ("causet.clock.lamport", "count", value)))
    }

    /// The number of a key of vectors.
    pub(crate) fn key(&self, name: &str) -> Option<u32> {
        self.keys.get(name).copied()
    }

    /// How many keys there are.
    pub(crate) fn keys(&self) -> usize {
        self.keys.len()
    }

    /// The keys, by their numbers.
    pub(super) fn into_names(self) -> BTreeMap<u32, String> {
        self.keys.into_iter().map(|(name, number)| (number, name)).collect()
    }

    fn numbered<'k>(&mut self, components: impl Iterator<Item = (&'k str, u64)>) -> Vector {
        let numbered = components.filter(|(_, count)| *count > 0).map(|(key, count)| {
            let next = self.keys.len() as u32;
            let number = self.keys.get(key).copied();
            (number.unwrap_or_else(|| *self.keys.entry(key.to_owned()).or_insert(next)), count)
        });
        numbered.collect()
    }
}

fn count(store: &SpanStore, value: Any) -> Option<u64> {
    match value {
        Any::Int(number) => u64::try_from(number).ok(),
        Any::Str(sym) => store.text(sym).trim().parse().ok(),
        _ => None,
    }
}

/// How two events are related by their vector clocks.
pub(crate) fn of_vectors(a: &Vector, b: &Vector) -> Relation {
    match a.partial_cmp(b) {
        Some(Ordering::Equal) => Relation::Equal,
        Some(Ordering::Less) => Relation::Before,
        Some(Ordering::Greater) => Relation::After,
        None => Relation::Concurrent,
    }
}

/// The relation that two Lamport clocks do not exclude.
pub(crate) fn of_lamports(a: u64, b: u64) -> Relation {
    match a.cmp(&b) {
        Ordering::Less => Relation::Before,
        Ordering::Equal => Relation::Concurrent,
        Ordering::Greater => Relation::After,
    }
}
