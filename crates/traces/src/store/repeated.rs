//! Remembers lists of attributes by the bytes that they were read from: most attributes of a span are the same as in the
//! last span with that name, and to compare bytes is much cheaper than to parse them and to look up their strings.

use super::attributes::{Attributes, AttributesMark, Packed, Rows};
use super::strings::Sym;

/// The number of lists that are remembered.
const SLOTS: usize = 256;
/// If more attributes of a list differ from the known ones, the rest is only collected.
const CHANGES: usize = 64;
/// An attribute is looked for among so many known ones.
const AHEAD: usize = 16;

/// The lists that were read last, by the name of what has them.
#[derive(Debug, Default)]
pub struct Repeated {
    lists: Vec<List>,
    /// How the list that is being read differs from the known one.
    changes: Vec<Change>,
    /// The attributes of a list with too many changes.
    all: Vec<(Sym, Packed)>,
    /// Memory for the next new list.
    spare: Vec<Part>,
}

#[derive(Debug, Default)]
struct List {
    /// The byte with which each part begins.
    field: u8,
    text: Vec<u8>,
    parts: Vec<Part>,
    rows: Rows,
}

impl List {
    fn clear(&mut self) {
        self.text.clear();
        self.parts.clear();
        self.rows = Rows::default();
    }
}

/// An attribute in the text of a list, with what separates it from the next one.
#[derive(Clone, Copy, Debug)]
pub struct Part {
    pub attribute: (Sym, Packed),
    pub length: usize,
    /// Where the bytes begin and end that precede the value; they end at 0 if another value can't be read from there.
    pub head: [usize; 2],
}

/// A part that is not known, between the first `before` known ones and those from `next` on.
#[derive(Debug)]
struct Change {
    before: usize,
    part: Part,
    next: usize,
}

/// How far a list was read, in comparison with the known one.
pub struct Progress {
    slot: usize,
    /// The known part that is expected next, and its place in the known text.
    next: usize,
    start: usize,
}

impl Repeated {
    /// Forgets what was read after the store had this size.
    pub(super) fn truncate(&mut self, mark: &AttributesMark) {
        self.lists.iter_mut().filter(|list| !mark.has(list.rows)).for_each(List::clear);
    }

    /// Begins to read the attributes of something with this name, and of this kind. Each attribute begins with `field`.
    #[inline]
    pub fn begin(&mut self, field: u8, (name, kind): (Sym, i32)) -> Progress {
        if self.lists.is_empty() {
            self.lists.resize_with(SLOTS, List::default);
        }
        self.changes.clear();
        self.all = Vec::new();
        let slot = name.index().wrapping_mul(7).wrapping_add(kind as usize) % SLOTS;
        if self.lists[slot].field != field {
            self.lists[slot] = List { field, ..List::default() };
        }
        Progress { slot, next: 0, start: 0 }
    }

    /// The length of the known parts with which the text continues; they count as read.
    #[inline]
    pub fn pass(&self, progress: &mut Progress, text: &[u8]) -> usize {
        let list = &self.lists[progress.slot];
        let (same, mut passed) = (common_length(text, &list.text[progress.start..]), 0);
        while let Some(part) = list.parts.get(progress.next)
            && passed + part.length <= same
        {
            passed += part.length;
            progress.next += 1;
        }
        progress.start += passed;
        passed
    }

    /// The part that is expected next, if the text begins with the bytes that precede its value; and their number.
    #[inline(always)]
    pub fn head(&self, progress: &Progress, text: &[u8]) -> Option<((Sym, Packed), usize)> {
        let list = &self.lists[progress.slot];
        let part = list.parts.get(progress.next)?;
        let [from, to] = part.head;
        let is_next = to > 0 && text.starts_with(&list.text[progress.start + from..progress.start + to]);
        is_next.then_some((part.attribute, to - from))
    }

    /// Notes a part that is not known.
    #[inline(always)]
    pub fn add(&mut self, progress: &mut Progress, part: Part) {
        if !self.all.is_empty() {
            return self.all.push(part.attribute);
        }
        let list = &self.lists[progress.slot];
        let (rest, before) = (&list.parts[progress.next..], progress.next);
        if let Some(at) = rest.iter().take(AHEAD).position(|known| known.attribute.0 == part.attribute.0) {
            progress.next += at + 1;
            progress.start += rest[..=at].iter().map(|part| part.length).sum::<usize>();
        }
        self.changes.push(Change { before, part, next: progress.next });
        if self.changes.len() > CHANGES {
            self.all = parts(&list.parts, &self.changes, progress.next).map(|part| part.attribute).collect();
            // Nothing more is known.
            (progress.next, progress.start) = (list.parts.len(), list.text.len());
        }
    }

    /// Stores the list, which was read from this text.
    pub(super) fn finish(&mut self, progress: &Progress, text: &[u8], store: &mut Attributes) -> Rows {
        if !self.all.is_empty() {
            return store.push_rows(std::mem::take(&mut self.all).into_iter());
        }
        let list = &mut self.lists[progress.slot];
        let has_same_keys =
            progress.next == list.parts.len() && self.changes.iter().all(|change| change.next == change.before + 1);
        let values = self.changes.iter().map(|change| (change.before, change.part.attribute.1));
        if has_same_keys && let Some(rows) = store.push_like(list.rows, values) {
            return rows;
        }
        self.spare.clear();
        parts(&list.parts, &self.changes, progress.next).for_each(|part| self.spare.push(*part));
        std::mem::swap(&mut list.parts, &mut self.spare);
        list.rows = store.push_rows(list.parts.iter().map(|part| part.attribute));
        list.text.clear();
        list.text.extend_from_slice(text);
        list.rows
    }
}

/// The parts of a list that was read up to a known part.
fn parts<'a>(known: &'a [Part], changes: &'a [Change], end: usize) -> impl Iterator<Item = &'a Part> {
    let begins = std::iter::once(0).chain(changes.iter().map(|change| change.next));
    let ends = changes.iter().map(|change| (change.before, Some(&change.part))).chain([(end, None)]);
    begins.zip(ends).flat_map(|(begin, (end, new))| known[begin..end].iter().chain(new))
}

/// How many bytes two texts have in common at their start.
#[inline]
fn common_length(a: &[u8], b: &[u8]) -> usize {
    const STEP: usize = 32;
    let most = a.len().min(b.len());
    let (a, b, mut at) = (&a[..most], &b[..most], 0);
    while at + STEP <= most && a[at..at + STEP] == b[at..at + STEP] {
        at += STEP;
    }
    while let (Some(a), Some(b)) = (a[at..].first_chunk::<8>(), b[at..].first_chunk::<8>()) {
        let difference = u64::from_le_bytes(*a) ^ u64::from_le_bytes(*b);
        if difference != 0 {
            return at + difference.trailing_zeros() as usize / 8;
        }
        at += 8;
    }
    at + a[at..].iter().zip(&b[at..]).take_while(|(a, b)| a == b).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_compared_to_the_byte() {
        let text: Vec<u8> = (0..100).collect();
        for length in 0..=100 {
            let mut other = text.clone();
            other.truncate(length + 5);
            if let Some(byte) = other.get_mut(length) {
                *byte ^= 0x80;
            }
            assert_eq!(common_length(&text, &other), length);
        }
    }
}
