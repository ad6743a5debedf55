//! Interned text and bytes: in a finished store, equal strings have the same [`Sym`].

use super::bloom::Again;
use super::chunks::{in_chunks, joined};
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use serde::{Deserialize, Serialize};
use std::hash::{BuildHasher, Hasher};
use std::ops::Range;
use std::sync::LazyLock;

/// Identifies an interned string. `Sym::EMPTY` is the empty string in every store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Sym(pub(super) u32);

impl Sym {
    /// The empty string.
    pub const EMPTY: Sym = Sym(0);

    /// The index: dense from 0, in order of first appearance.
    #[inline]
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The strings of a store in one buffer. A fast lookup by text needs the builder's index.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Strings {
    text: String,
    ends: Vec<usize>,
    /// Copies of other strings that nothing uses, in order.
    unused: Vec<Sym>,
}

/// The strings of a store that is only borrowed, and further ones.
pub struct MoreStrings<'a> {
    known: &'a Strings,
    more: Vec<String>,
}

impl<'a> MoreStrings<'a> {
    /// Also returns the symbols of the texts. O(size of the table).
    pub fn new(known: &'a Strings, texts: &[&str]) -> (Self, Vec<Sym>) {
        let (mut symbols, mut more) = (known.find_all(texts), Vec::new());
        let mut add = |text: &str| {
            more.push(text.to_owned());
            Sym((known.len() + more.len() - 1) as u32)
        };
        let symbols =
            texts.iter().map(|text| *symbols.entry(text).or_default().get_or_insert_with(|| add(text))).collect();
        (Self { known, more }, symbols)
    }

    /// The text of a symbol.
    pub fn get(&self, sym: Sym) -> &str {
        sym.index().checked_sub(self.known.len()).map_or_else(|| self.known.get(sym), |at| &self.more[at])
    }
}

impl Default for Strings {
    fn default() -> Self {
        Self { text: String::new(), ends: vec![0], unused: Vec::new() }
    }
}

impl Strings {
    /// The table of some symbols, of which the first is the empty one.
    pub(super) fn pick(&self, symbols: &[u32]) -> Self {
        let mut text = String::new();
        let append = |symbol: &u32| {
            text += self.get(Sym(*symbol));
            text.len()
        };
        Self { ends: symbols.iter().map(append).collect(), text, unused: Vec::new() }
    }

    /// The text of a symbol of this table.
    #[inline]
    pub fn get(&self, sym: Sym) -> &str {
        &self.text[self.range(sym)]
    }

    #[inline]
    pub(super) fn bytes(&self, sym: Sym) -> &[u8] {
        &self.text.as_bytes()[self.range(sym)]
    }

    #[inline]
    fn range(&self, sym: Sym) -> Range<usize> {
        self.start(sym.index())..self.ends[sym.index()]
    }

    #[inline]
    fn start(&self, at: usize) -> usize {
        if at == 0 { 0 } else { self.ends[at - 1] }
    }

    /// The number of strings. The index of every symbol is less.
    #[inline]
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    /// Whether the table contains only the empty string.
    pub fn is_empty(&self) -> bool {
        self.ends.len() == 1
    }

    /// All strings with their symbols.
    pub fn iter(&self) -> impl Iterator<Item = (Sym, &str)> {
        (0..self.ends.len() as u32).map(|at| (Sym(at), self.get(Sym(at))))
    }

    /// Finds a string by linear search; meant for a handful of lookups per run.
    pub fn find(&self, text: &str) -> Option<Sym> {
        let mut start = 0;
        let is_same = |&(_, &end): &(Sym, &usize)| {
            let range = std::mem::replace(&mut start, end)..end;
            range.len() == text.len() && self.text.as_bytes()[range] == *text.as_bytes()
        };
        let mut same = (0..).map(Sym).zip(&self.ends).filter(is_same).map(|(sym, _)| sym);
        same.find(|sym| self.unused.binary_search(sym).is_err())
    }

    /// The symbols of some texts, which are added if they are new. O(size of the table).
    pub(super) fn intern_all(&mut self, texts: &[&str]) -> Vec<Sym> {
        let mut symbols = self.find_all(texts);
        texts.iter().map(|text| *symbols.entry(text).or_default().get_or_insert_with(|| self.push(text))).collect()
    }

    fn find_all<'a>(&self, texts: &[&'a str]) -> foldhash::HashMap<&'a str, Option<Sym>> {
        let mut symbols: foldhash::HashMap<&str, Option<Sym>> = texts.iter().map(|text| (*text, None)).collect();
        // Its length and its first byte rule out most strings, faster than their hashes would.
        let slot = |text: &str| text.len() % 64 * 256 + usize::from(text.bytes().next().unwrap_or(0));
        let slots: fixedbitset::FixedBitSet = texts.iter().map(|text| slot(text)).collect();
        for (sym, text) in self.iter().filter(|(_, text)| slots.contains(slot(text))) {
            if let Some(found) = symbols.get_mut(text).filter(|_| self.unused.binary_search(&sym).is_err()) {
                *found = Some(sym);
            }
        }
        symbols
    }

    fn push(&mut self, text: &str) -> Sym {
        let sym = Sym(u32::try_from(self.ends.len()).expect("fewer than 2^32 strings"));
        self.text.push_str(text);
        self.ends.push(self.text.len());
        sym
    }

    /// Copies strings of another table; returns their symbols.
    fn extend_from(&mut self, other: &Strings, range: Range<usize>) -> Range<u32> {
        let (from, to) = (other.start(range.start), other.start(range.end));
        let (first, begin) = (self.ends.len() as u32, self.text.len());
        self.text.push_str(&other.text[from..to]);
        self.ends.extend(other.ends[range].iter().map(|end| end - from + begin));
        first..u32::try_from(self.ends.len()).expect("fewer than 2^32 strings")
    }

    /// The size in memory, in bytes.
    pub(super) fn size(&self) -> usize {
        self.text.len() + 8 * self.ends.len()
    }

    pub(super) fn shrink(&mut self) {
        self.text.shrink_to_fit();
        self.ends.shrink_to_fit();
    }
}

/// The hash index used to intern [`Strings`]; dropped when the store is finished. Its random seed prevents inputs
/// crafted to cause hash collisions; nothing depends on its order.
///
/// Each entry keeps half of the string's hash, so that the table can grow, and be merged, without reading the strings.
///
/// Some attributes have another value in every span, such as a request's id. To look each one up in a large table means to
/// wait for memory. So they are only *collected*, and [`StringIndex::finish`] finds the few equal ones.
#[derive(Clone, Debug)]
pub(super) struct StringIndex {
    table: HashTable<(u32, Sym)>,
    collected: Vec<(u32, Sym)>,
    /// By key (several keys can share a place): the number of new values, less the bytes of the known ones.
    new_values: [i64; 64],
}

/// A collected string, and a known one with the same hash.
struct Candidate {
    hash: u32,
    sym: Sym,
    known: Sym,
}

/// A copy of a known value wastes its bytes. So as many values must be new before the next ones are only collected, up to this number.
const DOUBT: i64 = 256;
/// At the beginning, fewer are enough.
const TRIAL: i64 = 32;
/// One of so many values is looked up nevertheless.
const SAMPLE: i64 = 32;
/// Collected strings are looked up in batches of this size, which bounds the memory for it.
const BATCH_STRINGS: usize = 1 << 18;

impl Default for StringIndex {
    fn default() -> Self {
        Self { table: HashTable::new(), collected: Vec::new(), new_values: [-TRIAL; 64] }
    }
}

/// The place of a string in the table: hashbrown uses both ends of the hash.
#[inline]
fn spread(hash: u32) -> u64 {
    u64::from(hash) << 32 | u64::from(hash)
}

impl StringIndex {
    /// Interns a text and returns its symbol. Amortized O(length).
    pub(super) fn intern(&mut self, strings: &mut Strings, text: &str) -> Sym {
        let hash = hash_text(text.as_bytes());
        self.find(strings, hash, text.as_bytes()).unwrap_or_else(|| self.insert(strings, hash, text))
    }

    /// The symbol of a text that was interned.
    pub(super) fn known(&self, strings: &Strings, text: &str) -> Option<Sym> {
        self.find(strings, hash_text(text.as_bytes()), text.as_bytes())
    }

    /// Interns a text that may not be UTF-8; then the result is `None`. Only the first of equal texts is validated.
    pub(super) fn intern_bytes(&mut self, strings: &mut Strings, text: &[u8]) -> Option<Sym> {
        let hash = hash_text(text);
        match self.find(strings, hash, text) {
            None => Some(self.insert(strings, hash, std::str::from_utf8(text).ok()?)),
            known => known,
        }
    }

    /// Like [`StringIndex::intern_bytes`], for the value of an attribute. Until [`StringIndex::finish`], an equal text may have
    /// another symbol.
    #[inline]
    pub(super) fn intern_value(&mut self, strings: &mut Strings, key: Sym, text: &[u8]) -> Option<Sym> {
        if text.is_empty() {
            return Some(Sym::EMPTY);
        }
        let place = key.index() % self.new_values.len();
        let new = &mut self.new_values[place];
        *new += 1;
        if *new > 0 && *new % SAMPLE != 0 {
            let sym = strings.push(std::str::from_utf8(text).ok()?);
            self.collected.push((hash_text(text), sym));
            return Some(sym);
        }
        let count = strings.len();
        let sym = self.intern_bytes(strings, text)?;
        if sym.index() < count {
            // A copy also has an entry in `ends`.
            let wasted = (text.len() + size_of::<usize>()) as i64;
            self.new_values[place] = (self.new_values[place].min(0) - wasted).max(-DOUBT);
        }
        Some(sym)
    }

    fn find(&self, strings: &Strings, hash: u32, text: &[u8]) -> Option<Sym> {
        if text.is_empty() {
            return Some(Sym::EMPTY);
        }
        let is_same = |entry: &(u32, Sym)| entry.0 == hash && strings.bytes(entry.1) == text;
        self.table.find(spread(hash), is_same).map(|entry| entry.1)
    }

    fn insert(&mut self, strings: &mut Strings, hash: u32, text: &str) -> Sym {
        let sym = strings.push(text);
        self.index(hash, sym);
        sym
    }

    #[inline]
    fn index(&mut self, hash: u32, sym: Sym) {
        self.table.insert_unique(spread(hash), (hash, sym), |entry| spread(entry.0));
    }

    /// Interns all strings of another table; returns their new symbols by old symbol.
    pub(super) fn merge(&mut self, strings: &mut Strings, other: &Strings, index: Option<&StringIndex>) -> Vec<Sym> {
        let mut hashes = vec![0; other.len()];
        match index {
            Some(index) => index.table.iter().for_each(|(hash, sym)| hashes[sym.index()] = *hash),
            None => other.iter().for_each(|(sym, text)| hashes[sym.index()] = hash_text(text.as_bytes())),
        }
        let mut symbols = Vec::with_capacity(other.len());
        let collected = index.map_or(&[][..], |index| &index.collected);
        // Strings that were only collected are copied in runs.
        for run in collected.chunk_by(|a, b| a.1.0 + 1 == b.1.0).chain([&[][..]]) {
            let first = run.first().map_or(other.len(), |(_, sym)| sym.index());
            for old in (symbols.len() as u32..first as u32).map(Sym) {
                let (hash, text) = (hashes[old.index()], other.get(old));
                let known = self.find(strings, hash, text.as_bytes());
                symbols.push(known.unwrap_or_else(|| self.insert(strings, hash, text)));
            }
            let new = strings.extend_from(other, first..first + run.len());
            self.collected.extend(run.iter().map(|run| run.0).zip(new.clone().map(Sym)));
            symbols.extend(new.map(Sym));
        }
        symbols
    }

    /// Looks up the strings that were only collected. If some are equal to others, returns all symbols to be used from now
    /// on, by old symbol.
    pub(super) fn finish(mut self, strings: &mut Strings) -> Option<Vec<Sym>> {
        let collected = std::mem::take(&mut self.collected);
        let hashes = self.table.iter().chain(&collected).map(|(hash, _)| spread(*hash));
        let again = match collected.len() {
            0 => return None,
            count => Again::among(self.table.len() + count, hashes),
        };

        let mut symbols = Vec::new();
        for batch in collected.chunks(BATCH_STRINGS) {
            self.look_up(strings, batch.iter().copied().filter(|(hash, _)| again.has(spread(*hash))), &mut symbols);
        }
        (!symbols.is_empty()).then_some(symbols)
    }

    /// Indexes the new ones of some collected strings, and enters the others in `symbols`.
    fn look_up(&mut self, strings: &mut Strings, batch: impl Iterator<Item = (u32, Sym)>, symbols: &mut Vec<Sym>) {
        // Equal hashes nearly always mean equal texts. In a loop of their own, the comparisons wait for memory together.
        let mut candidates = Vec::new();
        for (hash, sym) in batch {
            match self.table.find(spread(hash), |entry| entry.0 == hash) {
                Some(&(_, known)) => candidates.push(Candidate { hash, sym, known }),
                None => self.index(hash, sym),
            }
        }
        let are_equal = joined(in_chunks(candidates.len(), |chunk| {
            let originals: Vec<&[u8]> = candidates[chunk.clone()].iter().map(|of| strings.bytes(of.known)).collect();
            candidates[chunk].iter().zip(originals).map(|(of, original)| strings.bytes(of.sym) == original).collect()
        }));

        for (Candidate { hash, sym, known }, is_equal) in candidates.into_iter().zip(are_equal) {
            let Some(known) = is_equal.then_some(known).or_else(|| self.find(strings, hash, strings.bytes(sym))) else {
                self.index(hash, sym);
                continue;
            };
            if symbols.is_empty() {
                symbols.extend((0..strings.len() as u32).map(Sym));
            }
            symbols[sym.index()] = known;
            strings.unused.push(sym);
        }
    }

    /// Removes all strings but the empty one, without looking them up.
    pub(super) fn clear(&mut self, strings: &mut Strings) {
        self.table.clear();
        self.collected.clear();
        self.new_values = Self::default().new_values;
        strings.ends.truncate(1);
        strings.text.clear();
    }

    /// Removes all strings but the first `count`.
    pub(super) fn truncate(&mut self, strings: &mut Strings, count: usize) {
        for at in count..strings.len() {
            let sym = Sym(at as u32);
            let hash = hash_text(strings.bytes(sym));
            if let Ok(entry) = self.table.find_entry(spread(hash), |entry| entry.1 == sym) {
                entry.remove();
            }
        }
        self.collected.truncate(self.collected.partition_point(|(_, sym)| sym.index() < count));
        strings.ends.truncate(count);
        strings.text.truncate(strings.ends.last().copied().unwrap_or(0));
    }
}

/// Half of the hash of a text: the same in all stores of this process, so that they can be merged without hashing again.
#[inline]
fn hash_text(text: &[u8]) -> u32 {
    static SEED: LazyLock<RandomState> = LazyLock::new(RandomState::default);
    let mut state = SEED.build_hasher();
    state.write(text);
    (state.finish() >> 32) as u32
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{Any, NewSpan, StoreBuilder};

    #[test]
    fn equal_strings_get_one_symbol() {
        let (mut strings, mut index) = (Strings::default(), StringIndex::default());
        let a = index.intern(&mut strings, "checkout");
        let b = index.intern(&mut strings, "cart");
        assert_ne!(a, b);
        assert_eq!(index.intern(&mut strings, "checkout"), a);
        assert_eq!(index.intern(&mut strings, ""), Sym::EMPTY);
        assert_eq!(strings.get(b), "cart");
        assert_eq!(strings.find("cart"), Some(b));
        assert_eq!(strings.len(), 3);
    }

    #[test]
    fn collected_strings_with_one_hash_are_told_apart() {
        let (mut strings, mut index) = (Strings::default(), StringIndex::default());
        index.collected.extend(["a", "b", "a", "b"].map(|text| (7, strings.push(text))));
        assert_eq!(index.finish(&mut strings), Some([0, 1, 2, 1, 2].map(Sym).to_vec()));
    }

    /// A builder with an attribute `id` in each of many spans: mostly new values, but every hundredth is an old one.
    fn with_ids(count: u64) -> StoreBuilder {
        let mut builder = StoreBuilder::new();
        let key = builder.string("id");
        for id in 1..=count {
            let text = if id % 100 == 0 { format!("request {}", id / 2) } else { format!("request {id}") };
            let value = builder.value_from_utf8(key, text.as_bytes()).unwrap();
            let attributes = builder.rows(&[(key, Any::Str(value))]);
            builder.span(NewSpan { trace_id: 1, id, attributes, ..NewSpan::default() });
        }
        builder
    }

    #[test]
    fn in_a_finished_store_equal_values_have_one_symbol() {
        let mut builder = with_ids(5000);
        let mark = builder.mark();
        assert!(builder.strings.collected.len() > 3000, "most are not looked up");
        let key = builder.string("id");
        assert_eq!(builder.value_from_utf8(key, b""), Some(Sym::EMPTY));
        builder.value_from_utf8(key, b"request that is forgotten").unwrap();
        builder.reset(&mark);
        builder.append(&with_ids(2000));
        // A name that equals a value.
        let name = builder.string("request 4999");
        let store = builder.finish();
        let mut symbols = std::collections::BTreeMap::new();
        for span in store.iter() {
            let Some(Any::Str(value)) = span.attribute(key) else { panic!("a text") };
            assert_eq!(*symbols.entry(store.text(value)).or_insert(value), value);
            let id = span.id();
            let expected = if id % 100 == 0 { id / 2 } else { id };
            assert_eq!(store.text(value), format!("request {expected}"));
        }
        assert_eq!(symbols["request 4999"], name);
        assert!(symbols.iter().all(|(text, symbol)| store.strings().find(text) == Some(*symbol)));
        assert_eq!(store.strings().find("request that is forgotten"), None);
    }
}
