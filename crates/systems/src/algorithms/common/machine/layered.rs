//! An ordered map whose older part may be on disk.
//!
//! ```text
//! changes   b → 5, c deleted    written since the last commit began
//! frozen    a → 4               the changes of the commits that are still being written
//! table     a → 1, b → 2, c → 3
//! ```
//!
//! A read takes the uppermost layer that knows its key. Without a database, `changes` is the whole map. Each layer is persistent
//! or immutable, so a clone takes constant time.

use super::super::stream::bytes_of;
use crate::node::codec;
use crate::node::database::{Committed, RowChange, TableVersion};
use rpds::RedBlackTreeMapSync;
use serde::de::DeserializeOwned;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::ops::Bound;
use std::sync::Arc;

/// What a change costs in memory besides its key and value.
const NODE_BYTES: usize = 128;

/// `None` hides a key of a lower layer.
type Changes<V> = RedBlackTreeMapSync<String, Option<V>>;
type Rows<'a, V> = Box<dyn Iterator<Item = (Cow<'a, str>, Option<Cow<'a, V>>)> + 'a>;

#[derive(Clone)]
struct Frozen<V> {
    changes: Changes<V>,
    committed: Committed,
}

/// Several maps share a table, in which the keys of this one begin with `SECTION`.
#[derive(Clone, Default)]
pub(super) struct Layered<V, const SECTION: char> {
    changes: Changes<V>,
    /// The oldest come first.
    frozen: Vec<Frozen<V>>,
    table: Option<Arc<dyn TableVersion>>,
    len: usize,
    /// At least the memory that `changes` needs.
    changed_bytes: usize,
}

impl<V: Clone + Serialize + DeserializeOwned + Send + Sync + 'static, const SECTION: char> Layered<V, SECTION> {
    /// The map that earlier commits have left in a table.
    pub(super) fn stored_in(table: &Arc<dyn TableVersion>) -> Self {
        let len = table.get(&Self::key_of_len()).map_or(0, |bytes| decode(&bytes));
        Self { changes: Changes::default(), frozen: Vec::new(), table: Some(table.clone()), len, changed_bytes: 0 }
    }

    /// It comes before all sections, which are letters.
    fn key_of_len() -> String {
        format!("#{SECTION}")
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn changed_bytes(&self) -> usize {
        self.changed_bytes
    }

    pub(super) fn is_committing(&self) -> bool {
        !self.frozen.is_empty()
    }

    pub(super) fn get(&self, key: &str) -> Option<Cow<'_, V>> {
        match self.changes.get(key) {
            Some(change) => change.as_ref().map(Cow::Borrowed),
            None if self.len == 0 => None,
            None => self.get_below(key),
        }
    }

    fn get_below(&self, key: &str) -> Option<Cow<'_, V>> {
        match self.frozen.iter().rev().find_map(|frozen| frozen.changes.get(key)) {
            Some(change) => change.as_ref().map(Cow::Borrowed),
            None => self.table.as_ref()?.get(&format!("{SECTION}{key}")).map(|bytes| Cow::Owned(decode(&bytes))),
        }
    }

    fn has_lower_layers(&self) -> bool {
        self.table.is_some() || !self.frozen.is_empty()
    }

    pub(super) fn insert(&mut self, key: String, value: V) {
        self.changed_bytes += NODE_BYTES + key.len() + codec::size(&value);
        if self.has_lower_layers() {
            self.len += usize::from(self.get(&key).is_none());
            self.changes.insert_mut(key, Some(value));
        } else {
            self.changes.insert_mut(key, Some(value));
            self.len = self.changes.size();
        }
    }

    /// The value of a key, to be made longer by this many bytes.
    pub(super) fn get_to_extend(&mut self, key: &str, bytes: usize) -> Option<&mut V> {
        if !self.changes.contains_key(key) {
            let value = self.get_below(key)?.into_owned();
            self.insert(key.to_owned(), value);
        }
        self.changed_bytes += bytes;
        self.changes.get_mut(key)?.as_mut()
    }

    pub(super) fn remove(&mut self, key: &str) {
        let is_below = self.get_below(key).is_some();
        self.len -= usize::from(self.changes.get(key).map_or(is_below, Option::is_some));

        if is_below {
            self.changed_bytes += NODE_BYTES + key.len();
            self.changes.insert_mut(key.to_owned(), None);
        } else {
            self.changes.remove_mut(key);
        }
    }

    /// The rows from a key on, in order of their keys.
    pub(super) fn rows<'a>(
        &'a self,
        start: Bound<&'a str>,
    ) -> impl Iterator<Item = (Cow<'a, str>, Cow<'a, V>)> + use<'a, V, SECTION> {
        let in_memory = self.frozen.iter().map(|frozen| &frozen.changes).chain([&self.changes]);
        let in_memory = in_memory.map(|changes| {
            let rows = changes.range::<str, _>((start, Bound::Unbounded));
            Box::new(rows.map(|(key, value)| (Cow::from(key), value.as_ref().map(Cow::Borrowed)))) as Rows<'a, V>
        });

        let layers = self.table.iter().map(|table| Self::stored_rows(&**table, start)).chain(in_memory);
        layers.reduce(overlay).into_iter().flatten().filter_map(|(key, value)| Some((key, value?)))
    }

    fn stored_rows<'a>(table: &'a dyn TableVersion, start: Bound<&str>) -> Rows<'a, V> {
        let start = if start == Bound::Unbounded { Bound::Included("") } else { start };
        let start = start.map(|key| format!("{SECTION}{key}"));
        Box::new(table.rows(start.as_ref().map(String::as_str)).map_while(|(key, bytes)| {
            Some((key.strip_prefix(SECTION)?.to_owned().into(), Some(Cow::Owned(decode(&bytes)))))
        }))
    }

    /// Sets the changes aside until a commit has written them. The result adds them to that commit.
    pub(super) fn freeze(
        &mut self,
        committed: &Committed,
    ) -> impl FnOnce(&mut Vec<RowChange>) + Send + Sync + use<V, SECTION> {
        let changes = std::mem::take(&mut self.changes);
        self.frozen.push(Frozen { changes: changes.clone(), committed: committed.clone() });
        self.changed_bytes = 0;

        let len = self.len;
        move |commit| {
            commit.push((Self::key_of_len(), Some(bytes_of(&len))));
            commit.extend(changes.iter().map(|(key, value)| (format!("{SECTION}{key}"), value.as_ref().map(bytes_of))));
        }
    }

    /// Frees the changes that are on disk by now.
    pub(super) fn release_committed(&mut self) {
        while let Some(table) = self.frozen.first().and_then(|frozen| frozen.committed.get()) {
            self.table = Some(table.clone());
            self.frozen.remove(0);
        }
    }
}

pub(super) fn decode<V: DeserializeOwned>(bytes: &[u8]) -> V {
    postcard::from_bytes(bytes).expect("a table verifies the checksum of each row")
}

/// Merges two layers. Of equal keys, the upper one counts.
fn overlay<'a, V: Clone>(lower: Rows<'a, V>, upper: Rows<'a, V>) -> Rows<'a, V> {
    let (mut lower, mut upper) = (lower.peekable(), upper.peekable());
    Box::new(std::iter::from_fn(move || {
        let Some((upper_key, _)) = upper.peek() else { return lower.next() };
        lower.next_if(|(key, _)| key == upper_key);
        lower.next_if(|(key, _)| key < upper_key).or_else(|| upper.next())
    }))
}

/// Like the encoding and the `Debug` text, equality does not depend on the layers.
impl<V, const SECTION: char> PartialEq for Layered<V, SECTION>
where
    V: Clone + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static,
{
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.rows(Bound::Unbounded).eq(other.rows(Bound::Unbounded))
    }
}

impl<V, const SECTION: char> fmt::Debug for Layered<V, SECTION>
where
    V: Clone + fmt::Debug + Serialize + DeserializeOwned + Send + Sync + 'static,
{
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.rows(Bound::Unbounded)).finish()
    }
}

impl<V, const SECTION: char> Serialize for Layered<V, SECTION>
where
    V: Clone + Serialize + DeserializeOwned + Send + Sync + 'static,
{
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.len))?;
        self.rows(Bound::Unbounded).try_for_each(|(key, value)| map.serialize_entry(&key, &value))?;
        map.end()
    }
}
