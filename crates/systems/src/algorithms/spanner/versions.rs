//! The versions of a key: its appends and overwrites, each with the timestamp of its transaction.
//!
//! After `append 1` at 10, `w ["a"]` at 20 and `append "b"` at 30, a read at 15 returns `[1]`, and a read at 30 returns
//! `["a", "b"]`. The first version can be removed once nobody reads before 20.

use crate::algorithms::common::Item;
use crate::node::MILLISECOND;
use causet_checkers::history::Value;
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// Nanoseconds of true time, as far as the clocks know it.
pub type Timestamp = u64;

/// An overwritten version stays readable for this time, which is longer than a client waits for a read.
const RETENTION: u64 = 10_000 * MILLISECOND;

/// A change of a key. An append has the bytes and the `Debug` text of its element, for the reasons in [`Item`]'s module.
#[derive(Clone, PartialEq, Eq)]
pub enum Edit {
    Append(Item),
    Overwrite(Item),
}

impl Edit {
    /// The approximate size in bytes, for limits.
    pub fn size(&self) -> usize {
        let (Self::Append(item) | Self::Overwrite(item)) = self;
        item.size()
    }
}

/// The value after these edits. An append can't fail: null counts as an empty list, and any other value as a list of itself.
pub fn value_after(edits: &[Edit]) -> Value {
    if let Some(Edit::Overwrite(value)) = edits.last() {
        return value.to_value();
    }

    let mut list = Vec::new();
    for edit in edits {
        match edit {
            Edit::Append(element) => list.push(element.to_value()),
            Edit::Overwrite(value) => {
                list = match value.to_value() {
                    Value::Nil => Vec::new(),
                    Value::List(elements) => elements.to_vec(),
                    other => vec![other],
                };
            }
        }
    }
    Value::list(list)
}

/// The edits of a key, ordered by timestamp.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions(Vec<(Timestamp, Edit)>);

impl Versions {
    /// The edits that make up the value at a timestamp.
    pub fn read(&self, at: Timestamp) -> Vec<Edit> {
        self.0[self.base(at)..self.end(at)].iter().map(|(_, edit)| edit.clone()).collect()
    }

    /// Whether the value at a timestamp may have been removed.
    pub fn may_have_dropped(&self, at: Timestamp) -> bool {
        let [(first, Edit::Overwrite(_)), .., (last, _)] = &self.0[..] else { return false };
        at < *first && last - first >= RETENTION
    }

    /// Adds an edit. An overwrite also removes the versions whose retention is over.
    pub fn insert(&mut self, at: Timestamp, edit: Edit) {
        if let (Edit::Overwrite(_), Some(horizon)) = (&edit, at.checked_sub(RETENTION)) {
            self.0.drain(..self.base(horizon));
        }
        self.0.insert(self.end(at), (at, edit));
    }

    /// The position of the last overwrite up to a timestamp, or 0.
    fn base(&self, at: Timestamp) -> usize {
        self.0[..self.end(at)].iter().rposition(|(_, edit)| matches!(edit, Edit::Overwrite(_))).unwrap_or(0)
    }

    fn end(&self, at: Timestamp) -> usize {
        self.0.partition_point(|(time, _)| *time <= at)
    }
}

impl fmt::Debug for Versions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(element) => write!(f, "{element}"),
            Self::Overwrite(value) => write!(f, "Overwrite({value})"),
        }
    }
}

impl Serialize for Edit {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Append(element) => element.serialize(serializer),
            Self::Overwrite(value) => (Item::UNUSED_HEAD, value).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Edit {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_tuple(2, EditVisitor)
    }
}

struct EditVisitor;

impl<'de> Visitor<'de> for EditVisitor {
    type Value = Edit;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an element, or a marker and a value")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut parts: A) -> Result<Edit, A::Error> {
        match parts.next_element()? {
            Some(Item::UNUSED_HEAD) => {
                parts.next_element()?.map(Edit::Overwrite).ok_or_else(|| A::Error::custom("malformed overwrite"))
            }
            head => Item::after_head(head, parts).map(Edit::Append),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Random;

    #[test]
    fn a_read_is_exact_or_known_to_be_too_old() {
        for seed in 0..20 {
            let mut random = Random::new(seed);
            let (mut versions, mut all, mut now) = (Versions::default(), Vec::new(), 0);
            for number in 0..200 {
                now += random.below(3) * RETENTION / 4;
                let item = Item::Int(number);
                let edit = if random.chance(0.5) { Edit::Overwrite(item) } else { Edit::Append(item) };
                versions.insert(now, edit.clone());
                all.push((now, edit));

                let at = now.saturating_sub(random.below(12) * RETENTION / 4);
                if versions.may_have_dropped(at) {
                    assert!(at + RETENTION < now, "seed {seed}");
                } else {
                    let edits: Vec<Edit> =
                        all.iter().filter(|(time, _)| *time <= at).map(|(_, edit)| edit.clone()).collect();
                    assert_eq!(value_after(&versions.read(at)), value_after(&edits), "seed {seed}");
                }
            }
            assert!(versions.0.len() < 40, "seed {seed}");
        }
    }
}
