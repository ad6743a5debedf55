//! Typed attributes in columns.
//!
//! Most spans of an operation have attributes with the same keys and types. This is their *shape*, which is stored once; a
//! run of attributes consists of the number of its shape, and a word for each value. Lists and maps are runs too ([`Rows`]);
//! a nested run is stored before the run that holds it, so that every run is contiguous and nothing needs a pointer.

use super::lists::Lists;
use super::strings::Sym;
use causet_checkers::order::Sort;
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use serde::{Deserialize, Serialize};
use std::hash::BuildHasher;
use std::ops::Range;

/// A run of attributes: the position of its shape in `words`; 0 for none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Rows(u32);

impl Rows {
    /// Whether there are no attributes.
    #[inline]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The same run in a store to which `by` words were added before it.
    pub(super) fn shifted(self, by: u32) -> Rows {
        Rows(if self.is_empty() { 0 } else { self.0 + by })
    }
}

/// The index of a byte string in a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct BytesId(pub(super) u32);

/// An attribute's value; corresponds to OTLP's `AnyValue`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Any {
    /// No value was set.
    Empty,
    /// A string.
    Str(Sym),
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A floating-point number.
    Double(f64),
    /// A byte string.
    Bytes(BytesId),
    /// A list: its rows have no meaningful keys.
    List(Rows),
    /// A map.
    Map(Rows),
}

/// A key and its value.
pub type Attribute = (Sym, Any);

/// A value as it is stored: its type, and its bits. Two registers hold it, so readers pass it on faster than an [`Any`].
#[derive(Clone, Copy, Debug)]
pub struct Packed {
    kind: Kind,
    bits: u64,
}

/// The type of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[repr(u8)]
enum Kind {
    Empty,
    Str,
    Bool,
    Int,
    Double,
    Bytes,
    List,
    Map,
}

impl Packed {
    /// Whether this is an integer.
    pub fn is_int(self) -> bool {
        self.kind == Kind::Int
    }
}

impl From<Any> for Packed {
    #[inline]
    fn from(value: Any) -> Self {
        let (kind, bits) = match value {
            Any::Empty => (Kind::Empty, 0),
            Any::Str(sym) => (Kind::Str, u64::from(sym.0)),
            Any::Bool(value) => (Kind::Bool, u64::from(value)),
            Any::Int(value) => (Kind::Int, value as u64),
            Any::Double(value) => (Kind::Double, value.to_bits()),
            Any::Bytes(id) => (Kind::Bytes, u64::from(id.0)),
            Any::List(rows) => (Kind::List, u64::from(rows.0)),
            Any::Map(rows) => (Kind::Map, u64::from(rows.0)),
        };
        Packed { kind, bits }
    }
}

impl From<Packed> for Any {
    #[inline]
    fn from(Packed { kind, bits }: Packed) -> Self {
        match kind {
            Kind::Empty => Any::Empty,
            Kind::Str => Any::Str(Sym(bits as u32)),
            Kind::Bool => Any::Bool(bits != 0),
            Kind::Int => Any::Int(bits as i64),
            Kind::Double => Any::Double(f64::from_bits(bits)),
            Kind::Bytes => Any::Bytes(BytesId(bits as u32)),
            Kind::List => Any::List(Rows(bits as u32)),
            Kind::Map => Any::Map(Rows(bits as u32)),
        }
    }
}

/// All attributes of a store.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Attributes {
    shapes: Shapes,
    /// Runs: the number of a shape, and then a word for each value. The first word is no run.
    words: Vec<u32>,
    /// Values that do not fit into a word, which has their index.
    wide: Vec<u64>,
    bytes: Vec<u8>,
    byte_ends: Vec<usize>,
}

impl Default for Attributes {
    fn default() -> Self {
        Self { shapes: Shapes::default(), words: vec![0], wide: Vec::new(), bytes: Vec::new(), byte_ends: Vec::new() }
    }
}

/// The key of an attribute, and what its word means: the value's type, and whether the value is in `wide` because it does
/// not fit into a word.
type Column = (Sym, Kind, bool);

/// The distinct shapes of runs.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Shapes {
    columns: Vec<Column>,
    /// By shape: the end of its columns.
    ends: Vec<u32>,
    /// The distinct keys of the first `indexed` columns.
    #[serde(skip)]
    keys: Vec<Sym>,
    #[serde(skip)]
    indexed: usize,
    #[serde(skip)]
    index: HashTable<u32>,
    /// A random seed prevents inputs crafted to cause hash collisions; nothing depends on the order of the index.
    #[serde(skip)]
    hasher: RandomState,
}

impl Shapes {
    #[inline]
    fn range(ends: &[u32], shape: u32) -> Range<usize> {
        let start = if shape == 0 { 0 } else { ends[shape as usize - 1] };
        start as usize..ends[shape as usize] as usize
    }

    #[inline]
    fn get(&self, shape: u32) -> &[Column] {
        &self.columns[Self::range(&self.ends, shape)]
    }

    /// The number of the shape whose columns were added last: a new one, or that of an equal one, and then they are removed.
    fn intern_from(&mut self, start: usize) -> u32 {
        let Self { columns, ends, index, hasher, .. } = self;
        let hash = hasher.hash_one(&columns[start..]);
        if let Some(&shape) = index.find(hash, |&shape| columns[Self::range(ends, shape)] == columns[start..]) {
            columns.truncate(start);
            return shape;
        }
        let shape = ends.len() as u32;
        ends.push(u32::try_from(columns.len()).expect("fewer than 2^32 attributes"));
        index.insert_unique(hash, shape, |&shape| hasher.hash_one(&columns[Self::range(ends, shape)]));
        shape
    }

    fn truncate(&mut self, count: usize) {
        for shape in count as u32..self.ends.len() as u32 {
            let hash = self.hasher.hash_one(self.get(shape));
            if let Ok(entry) = self.index.find_entry(hash, |known| *known == shape) {
                entry.remove();
            }
        }
        self.ends.truncate(count);
        self.columns.truncate(self.ends.last().copied().unwrap_or(0) as usize);
    }
}

/// Where the runs of each shape have the values of some keys.
pub(crate) struct Projection<'a> {
    attributes: &'a Attributes,
    /// By shape: the position and the column of each value, in the order of the keys.
    places: Lists<(u32, Column)>,
    /// By shape: a number for the keys that it has, with their types; 0 for none.
    layouts: Vec<u32>,
}

impl Projection<'_> {
    /// Whether a run has one of the keys.
    #[inline]
    pub(crate) fn has_any(&self, rows: Rows) -> bool {
        !rows.is_empty() && self.layouts[self.attributes.words[rows.0 as usize] as usize] != 0
    }

    /// The attributes of a run that have these keys.
    #[inline(always)]
    pub(crate) fn pairs(&self, rows: Rows) -> impl Iterator<Item = Attribute> {
        let run = &self.attributes.words[rows.0 as usize..];
        let places = if rows.is_empty() { &[] } else { self.places.of(run[0]) };
        places.iter().map(|(at, column)| (column.0, self.attributes.value(column, run[1 + *at as usize])))
    }

    /// Appends words that two runs only share if they have the same values, in whatever order.
    #[inline]
    pub(crate) fn encode(&self, rows: Rows, to: &mut Vec<u32>) {
        if rows.is_empty() {
            return to.push(0);
        }

        let run = &self.attributes.words[rows.0 as usize..];
        to.push(self.layouts[run[0] as usize]);
        for &(at, (_, _, is_wide)) in self.places.of(run[0]) {
            let word = run[1 + at as usize];
            if is_wide {
                let bits = self.attributes.wide[word as usize];
                to.extend([bits as u32, (bits >> u32::BITS) as u32]);
            } else {
                to.push(word);
            }
        }
    }
}

/// The current sizes.
#[derive(Clone, Copy, Debug)]
pub(super) struct AttributesMark {
    shapes: usize,
    words: usize,
    wide: usize,
    bytes: usize,
}

impl AttributesMark {
    /// Whether a run is older.
    pub(super) fn has(&self, rows: Rows) -> bool {
        (rows.0 as usize) < self.words
    }
}

impl Attributes {
    #[inline]
    fn columns(&self, rows: Rows) -> &[Column] {
        if rows.is_empty() { &[] } else { self.shapes.get(self.words[rows.0 as usize]) }
    }

    /// The pairs of a run.
    #[inline]
    pub fn pairs(&self, rows: Rows) -> impl ExactSizeIterator<Item = Attribute> + '_ {
        let words = &self.words[rows.0 as usize + 1..];
        self.columns(rows).iter().zip(words).map(|(column, &word)| (column.0, self.value(column, word)))
    }

    /// The value of a key; the first one if the key is repeated.
    #[inline]
    pub fn find(&self, rows: Rows, key: Sym) -> Option<Any> {
        let columns = self.columns(rows);
        let at = columns.iter().position(|column| column.0 == key)?;
        Some(self.value(&columns[at], self.words[rows.0 as usize + 1 + at]))
    }

    /// All keys, some of them several times.
    pub fn keys(&self) -> impl Iterator<Item = Sym> + '_ {
        let Shapes { keys, columns, indexed, .. } = &self.shapes;
        keys.iter().copied().chain(columns[*indexed..].iter().map(|column| column.0))
    }

    /// Lists each key once, when nothing will be removed any more. Attributes that come in any order have many shapes.
    pub(super) fn index_keys(&mut self) {
        let mut seen = foldhash::HashSet::default();
        self.shapes.keys = self.keys().filter(|key| seen.insert(*key)).collect();
        self.shapes.indexed = self.shapes.columns.len();
    }

    /// Finds some keys in all shapes.
    pub(crate) fn projection(&self, keys: &[Sym]) -> Projection<'_> {
        let keys: foldhash::HashSet<Sym> = keys.iter().copied().collect();
        let mut places = Vec::new();
        let mut layouts = Vec::new();
        let mut numbers = foldhash::HashMap::from_iter([(Vec::new(), 0)]);
        for shape in 0..self.shapes.ends.len() as u32 {
            let columns = (0..).zip(self.shapes.get(shape).iter().copied());
            let mut found: Vec<(u32, Column)> = columns.filter(|(_, (key, ..))| keys.contains(key)).collect();
            found.order_by_key(|(_, (key, ..))| *key);
            found.dedup_by_key(|(_, (key, ..))| *key);
            places.extend(found.iter().map(|place| (shape, *place)));

            let layout: Vec<Column> = found.into_iter().map(|(_, column)| column).collect();
            let next = numbers.len() as u32;
            layouts.push(*numbers.entry(layout).or_insert(next));
        }
        Projection { attributes: self, places: Lists::new(layouts.len(), places.into_iter()), layouts }
    }

    #[inline]
    fn value(&self, &(_, kind, is_wide): &Column, word: u32) -> Any {
        Packed { kind, bits: if is_wide { self.wide[word as usize] } else { u64::from(word) } }.into()
    }

    /// A byte string.
    pub fn bytes(&self, id: BytesId) -> &[u8] {
        let at = id.0 as usize;
        let start = if at == 0 { 0 } else { self.byte_ends[at - 1] };
        &self.bytes[start..self.byte_ends[at]]
    }

    /// Whether two runs are equal, including nested runs. Uses an explicit stack instead of recursion.
    pub fn same(&self, a: Rows, b: Rows) -> bool {
        let mut todo = vec![(a, b)];
        while let Some((a, b)) = todo.pop() {
            if a == b {
                continue;
            }
            if self.columns(a) != self.columns(b) {
                return false;
            }
            for ((_, value_a), (_, value_b)) in self.pairs(a).zip(self.pairs(b)) {
                let same = match (value_a, value_b) {
                    (Any::List(a), Any::List(b)) | (Any::Map(a), Any::Map(b)) => {
                        todo.push((a, b));
                        true
                    }
                    (Any::Bytes(a), Any::Bytes(b)) => self.bytes(a) == self.bytes(b),
                    (Any::Double(a), Any::Double(b)) => a.to_bits() == b.to_bits(),
                    (a, b) => a == b,
                };
                if !same {
                    return false;
                }
            }
        }
        true
    }

    /// The size in memory, in bytes.
    pub(super) fn size(&self) -> usize {
        4 * self.words.len()
            + 8 * (self.shapes.columns.len() + self.wide.len() + self.byte_ends.len())
            + self.bytes.len()
    }

    pub(super) fn push_rows(&mut self, pairs: impl ExactSizeIterator<Item = (Sym, Packed)>) -> Rows {
        if pairs.len() == 0 {
            return Rows::default();
        }
        let (start, first) = (self.words.len(), self.shapes.columns.len());
        let rows = Rows(u32::try_from(start).expect("fewer than 2^32 attributes"));
        self.words.push(0);
        for (key, value) in pairs {
            let (kind, is_wide, word) = self.word(value);
            self.shapes.columns.push((key, kind, is_wide));
            self.words.push(word);
        }
        self.words[start] = self.shapes.intern_from(first);
        rows
    }

    /// Adds a run like a known one, with other values at some places; `None` if one is of another type.
    pub(super) fn push_like(&mut self, known: Rows, values: impl Iterator<Item = (usize, Packed)>) -> Option<Rows> {
        if known.is_empty() {
            return Some(known);
        }
        let (from, start) = (known.0 as usize, self.words.len());
        let shape = self.words[from];
        self.words.extend_from_within(from..=from + self.shapes.get(shape).len());
        for (at, value) in values {
            let (kind, is_wide, word) = self.word(value);
            let column = &self.shapes.get(shape)[at];
            if (column.1, column.2) != (kind, is_wide) {
                self.words.truncate(start);
                return None;
            }
            self.words[start + 1 + at] = word;
        }
        Some(Rows(u32::try_from(start).expect("fewer than 2^32 attributes")))
    }

    /// A value's type, whether it is in `wide`, and its word.
    #[inline]
    fn word(&mut self, value: Packed) -> (Kind, bool, u32) {
        match u32::try_from(value.bits) {
            Ok(word) if value.kind != Kind::Double => (value.kind, false, word),
            _ => {
                self.wide.push(value.bits);
                (value.kind, true, self.wide.len() as u32 - 1)
            }
        }
    }

    /// Removes a run that turned out to be a duplicate, if it is the last one.
    pub(super) fn forget_last(&mut self, rows: Rows) {
        let start = rows.0 as usize;
        if !rows.is_empty() && start + 1 + self.columns(rows).len() == self.words.len() {
            self.words.truncate(start);
        }
    }

    /// The current sizes.
    #[inline]
    pub(super) fn mark(&self) -> AttributesMark {
        AttributesMark {
            shapes: self.shapes.ends.len(),
            words: self.words.len(),
            wide: self.wide.len(),
            bytes: self.byte_ends.len(),
        }
    }

    /// Removes everything that was added since `mark`.
    pub(super) fn truncate(&mut self, mark: AttributesMark) {
        self.shapes.truncate(mark.shapes);
        self.words.truncate(mark.words);
        self.wide.truncate(mark.wide);
        self.byte_ends.truncate(mark.bytes);
        self.bytes.truncate(self.byte_ends.last().copied().unwrap_or(0));
    }

    pub(super) fn push_bytes(&mut self, bytes: &[u8]) -> BytesId {
        self.bytes.extend_from_slice(bytes);
        self.byte_ends.push(self.bytes.len());
        BytesId((self.byte_ends.len() - 1) as u32)
    }

    /// Appends all attributes of another store and translates their symbols. Returns by how much its runs move
    /// ([`Rows::shifted`]).
    pub(super) fn append(&mut self, other: &Attributes, rename: &[Sym]) -> u32 {
        let offset = self.words.len() as u32 - 1;
        u32::try_from(self.words.len() + other.words.len()).expect("fewer than 2^32 attributes");
        let (byte_offset, wide_offset) = (self.byte_ends.len() as u32, self.wide.len() as u32);
        let renamed = |shape: usize| {
            let first = self.shapes.columns.len();
            let columns =
                other.shapes.get(shape as u32).iter().map(|column| (rename[column.0.index()], column.1, column.2));
            self.shapes.columns.extend(columns);
            self.shapes.intern_from(first)
        };
        let shapes: Vec<u32> = (0..other.shapes.ends.len()).map(renamed).collect();
        let mut rest = &other.words[1..];
        while let [shape, words @ ..] = rest {
            self.words.push(shapes[*shape as usize]);
            let columns = other.shapes.get(*shape);
            let (words, next) = words.split_at(columns.len());
            self.words.extend(columns.iter().zip(words).map(|((_, kind, is_wide), &word)| match kind {
                Kind::Str => rename[word as usize].0,
                Kind::Bytes => word + byte_offset,
                Kind::List | Kind::Map => Rows(word).shifted(offset).0,
                _ if *is_wide => word + wide_offset,
                _ => word,
            }));
            rest = next;
        }
        self.wide.extend_from_slice(&other.wide);
        let base = self.bytes.len();
        self.bytes.extend_from_slice(&other.bytes);
        self.byte_ends.extend(other.byte_ends.iter().map(|end| end + base));
        offset
    }

    /// Replaces the texts of all values; `symbols` has the new ones by old one.
    pub(super) fn rename_values(&mut self, symbols: &[Sym]) {
        let mut rest = &mut self.words[1..];
        while let [shape, words @ ..] = rest {
            let columns = self.shapes.get(*shape);
            let (words, next) = words.split_at_mut(columns.len());
            let texts = columns.iter().zip(words).filter(|(column, _)| column.1 == Kind::Str);
            texts.for_each(|(_, word)| *word = symbols[*word as usize].0);
            rest = next;
        }
    }

    pub(super) fn shrink(&mut self) {
        self.words.shrink_to_fit();
        self.wide.shrink_to_fit();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_value_survives_packing() {
        let rows = Rows(1);
        let values = [
            Any::Empty,
            Any::Str(Sym(u32::MAX)),
            Any::Bool(true),
            Any::Int(i64::MIN),
            Any::Int(7),
            Any::Double(-0.0),
            Any::Double(0.0),
            Any::Bytes(BytesId(3)),
            Any::List(rows),
            Any::Map(rows),
        ];
        let mut attributes = Attributes::default();
        let pairs = values.map(|value| (Sym::EMPTY, value));
        let packed = pairs.map(|(key, value)| (key, value.into()));
        let first = attributes.push_rows(packed.into_iter());
        assert!(attributes.pairs(first).eq(pairs));
        let second = attributes.push_rows(packed.into_iter());
        attributes.forget_last(second);
        let last = attributes.push_rows(packed[3..].iter().copied());
        assert_eq!(last, second, "its place was free");
        assert!(attributes.pairs(last).eq(pairs[3..].iter().copied()));
        assert!(attributes.pairs(first).eq(pairs));
    }
}
