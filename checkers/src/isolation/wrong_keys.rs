//! The keys that an anomaly of transactions is about. A baseline accepts it on these alone.

use super::findings::{Link, Oddity, Relation};
use super::transactions::Transactions;
use crate::history::Value;
use std::collections::BTreeSet;

impl Transactions<'_> {
    pub(super) fn key_of_oddity(&self, oddity: &Oddity) -> u32 {
        match *oddity {
            Oddity::Internal { key, .. }
            | Oddity::Unwritten { key, .. }
            | Oddity::Duplicate { key, .. }
            | Oddity::Incompatible { key, .. } => key,
            Oddity::Future { version }
            | Oddity::Unrepeatable { first: version, .. }
            | Oddity::Aborted { version }
            | Oddity::Intermediate { version }
            | Oddity::Torn { version, .. }
            | Oddity::DirtyUpdate { version, .. }
            | Oddity::LostUpdate { version, .. } => self.version(version).key,
        }
    }

    /// The order of time or of a session has no key.
    pub(super) fn key_of_link(&self, link: &Link) -> Option<u32> {
        match link.relation {
            Relation::Ww { first: version, .. }
            | Relation::Wr { version }
            | Relation::Rw { read: version, .. }
            | Relation::Seen { first: version, .. } => Some(self.version(version).key),
            Relation::Session | Relation::Time => None,
        }
    }

    /// The names of some keys, each once and in ascending order.
    pub(super) fn key_names(&self, keys: impl IntoIterator<Item = u32>) -> Vec<Value> {
        let names = BTreeSet::from_iter(keys.into_iter().map(|key| self.keys[key as usize].name));
        names.into_iter().cloned().collect()
    }
}
