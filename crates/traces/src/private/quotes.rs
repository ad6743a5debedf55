//! Finds known private texts in sentences. The set grows between searches, which rules out an automaton.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Bound;

/// What a private text is.
#[derive(Serialize, Deserialize)]
pub(super) enum Quote {
    Statement {
        system: String,
    },
    Value,
    /// One spelling of this secret in an operation.
    Secret(String),
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Quotes(BTreeMap<String, Quote>);

/// A text that was shortened with `…` is recognized if this much of it is left.
const MIN_SHORTENED_BYTES: usize = 16;

impl Quotes {
    pub(super) fn insert(&mut self, text: &str, quote: Quote) {
        if !self.0.contains_key(text) {
            self.0.insert(text.to_owned(), quote);
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    /// Replaces each known text that is not a part of a longer word.
    pub(super) fn replace(&self, text: &str, replacement: impl Fn(&str, &Quote) -> String) -> String {
        if self.0.is_empty() {
            return text.to_owned();
        }

        let mut shown = String::new();
        let mut copied = 0;
        let mut ellipses = text.match_indices('…').map(|(at, _)| at).peekable();
        for (at, _) in text.char_indices() {
            ellipses.next_if(|ellipsis| *ellipsis < at);
            if at < copied || splits_word(text, at) {
                continue;
            }

            let rest = &text[at..];
            let head = ellipses.peek().map(|ellipsis| &text[at..*ellipsis.max(&at)]);
            if let Some(head) = head
                && let Some(quote) = self.shortened_secret(head)
            {
                shown += &text[copied..at];
                shown += &replacement(head, quote);
                copied = at + head.len();
                continue;
            }

            let shortened = head.and_then(|head| self.shortened_prefix(rest, head.len()));
            if let Some((length, known)) = shortened.or_else(|| self.longest_prefix(rest)) {
                shown += &text[copied..at];
                shown.push_str(&replacement(known, &self.0[known]));
                copied = at + length;
            }
        }
        shown + &text[copied..]
    }

    /// The longest known text with which a text begins, after its length.
    fn longest_prefix(&self, text: &str) -> Option<(usize, &str)> {
        let mut limit = text;
        while !limit.is_empty() {
            let (known, _) = self.0.range::<str, _>((Bound::Unbounded, Bound::Included(limit))).next_back()?;
            if limit.starts_with(known) && !splits_word(text, known.len()) {
                return Some((known.len(), known.as_str()));
            }

            // Any shorter match is also a prefix of the text that sorts just before.
            let common = known.bytes().zip(limit.bytes()).take_while(|(a, b)| a == b).count();
            limit = &text[..text.floor_char_boundary(common.min(known.len().saturating_sub(1)))];
        }
        None
    }

    /// The secret of which only this head is left. If several have it, as JWTs do, it is a value of its own: to name one of
    /// them could make a proof wrong.
    fn shortened_secret(&self, head: &str) -> Option<&Quote> {
        if head.len() < MIN_SHORTENED_BYTES {
            return None;
        }

        let later = self.0.range::<str, _>((Bound::Included(head), Bound::Unbounded));
        let mut candidates = later.take_while(|(known, _)| known.starts_with(head)).map(|(_, quote)| quote);
        let first = candidates.next().filter(|quote| matches!(quote, Quote::Secret(_)))?;
        Some(if candidates.next().is_none() { first } else { &Quote::Value })
    }

    /// The known text with which a text begins if an ellipsis stands for its middle or its end, after the length of what is left.
    fn shortened_prefix(&self, text: &str, ellipsis: usize) -> Option<(usize, &str)> {
        let head = Some(&text[..ellipsis]).filter(|head| head.len() >= MIN_SHORTENED_BYTES)?;
        let tail = &text[ellipsis + '…'.len_utf8()..];

        let candidates = self.0.range::<str, _>((Bound::Included(head), Bound::Unbounded)).map(|(known, _)| known);
        let candidates = candidates.take_while(|known| known.starts_with(head));
        candidates.map(|known| (text.len() - tail.len() + overlap(&known[head.len()..], tail), known.as_str())).max()
    }
}

/// The length of the longest end of `first` with which `second` begins.
fn overlap(first: &str, second: &str) -> usize {
    first.char_indices().map(|(at, _)| &first[at..]).find(|end| second.starts_with(end)).map_or(0, str::len)
}

fn splits_word(text: &str, at: usize) -> bool {
    text[..at].ends_with(char::is_alphanumeric) && text[at..].starts_with(char::is_alphanumeric)
}
