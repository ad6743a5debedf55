//! A partition of the spans of a store into classes, so that a question is asked once for each class.
//!
//! A million spans of twenty services have about 700 classes. To find the failed ones, the rules for response codes run
//! 700 times, and each span costs one look-up in an array. `calls` defines what the spans of a class have in common.

use super::chunks::joined;
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use std::hash::BuildHasher;

/// The class of each span. Classes are numbered in order of first appearance.
#[derive(Clone, Debug, Default)]
pub struct Classes {
    pub(crate) by_span: Vec<u32>,
    /// By class: the position of its first span, which stands for all.
    pub(crate) first: Vec<u32>,
}

/// Finds the classes of consecutive spans. Spans with equal keys get the same class.
#[derive(Default)]
pub(crate) struct Classifier {
    classes: Classes,
    /// The keys of all classes, and the end of each.
    words: Vec<u32>,
    ends: Vec<usize>,
    index: HashTable<u32>,
    hasher: RandomState,
}

#[inline]
fn key_of<'a>(words: &'a [u32], ends: &[usize], class: u32) -> &'a [u32] {
    let start = if class == 0 { 0 } else { ends[class as usize - 1] };
    &words[start..ends[class as usize]]
}

impl Classifier {
    /// Adds the next span.
    #[inline]
    pub(crate) fn add(&mut self, span: usize, key: &[u32]) {
        let class = self.class(span as u32, key);
        self.classes.by_span.push(class);
    }

    #[inline]
    fn class(&mut self, span: u32, key: &[u32]) -> u32 {
        let Self { classes, words, ends, index, hasher } = self;
        let hash = hasher.hash_one(key);
        if let Some(known) = index.find(hash, |known| key_of(words, ends, *known) == key) {
            return *known;
        }

        let class = ends.len() as u32;
        classes.first.push(span);
        words.extend_from_slice(key);
        ends.push(words.len());
        index.insert_unique(hash, class, |known| hasher.hash_one(key_of(words, ends, *known)));
        class
    }

    /// The classes of all spans, from those of their chunks.
    pub(crate) fn merge(chunks: Vec<Self>) -> Classes {
        let mut chunks = chunks.into_iter();
        let mut all = chunks.next().unwrap_or_default();
        let mut columns = vec![std::mem::take(&mut all.classes.by_span)];

        for Self { mut classes, words, ends, .. } in chunks {
            let local = (0..).zip(classes.first);
            let numbers: Vec<u32> = local.map(|(class, span)| all.class(span, key_of(&words, &ends, class))).collect();
            classes.by_span.iter_mut().for_each(|class| *class = numbers[*class as usize]);
            columns.push(classes.by_span);
        }
        Classes { by_span: joined(columns), first: all.classes.first }
    }
}
