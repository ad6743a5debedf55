//! Values that Tempo has cut. It leaves no mark, so the reader of its responses appends one to each text that has exactly
//! the length of its limit. As a part of the text, the mark shows in reports and survives every conversion.

use super::attributes::{Any, Attribute, Rows};
use super::builder::StoreBuilder;
use super::spans::Resource;
use std::ops::Range;

/// The default of Tempo's `max_attribute_bytes`.
const LIMIT_BYTES: usize = 2048;
const MARK: &str = "…[cut by Tempo]";

/// What is known of a value that was cut; `None` for a whole value.
pub fn before_cut(text: &str) -> Option<&str> {
    Some(text.strip_suffix(MARK)?.trim_end_matches(char::REPLACEMENT_CHARACTER))
}

/// Tempo cuts also within a character. In its JSON, each byte that is left of it is U+FFFD, which takes two bytes more.
fn ends_at_limit(text: &str) -> bool {
    let Some(excess) = text.len().checked_sub(LIMIT_BYTES) else { return false };
    let replaced = text.chars().rev().take(3).take_while(|last| *last == char::REPLACEMENT_CHARACTER).count();
    excess.is_multiple_of(2) && excess / 2 <= replaced
}

impl StoreBuilder {
    /// Marks the values that Tempo may have cut in some spans, in their events and links, and in the resource that they share.
    pub fn mark_cut_values(&mut self, spans: Range<usize>) {
        if spans.is_empty() {
            return;
        }

        let owned = |ends: &[u32]| {
            let first = spans.start.checked_sub(1).map_or(0, |before| ends[before]);
            first as usize..ends[spans.end - 1] as usize
        };
        for at in spans.clone() {
            self.store.spans.attributes[at] = self.marked(self.store.spans.attributes[at]);
        }
        for at in owned(&self.store.spans.events_end) {
            self.store.events[at].attributes = self.marked(self.store.events[at].attributes);
        }
        for at in owned(&self.store.spans.links_end) {
            self.store.links[at].attributes = self.marked(self.store.links[at].attributes);
        }

        let resource = self.store.resources[self.store.spans.resource[spans.start] as usize];
        let attributes = self.marked(resource.attributes);
        if attributes != resource.attributes {
            let marked = self.resource(Resource { attributes, ..resource });
            self.set_resource(spans, marked);
        }
    }

    /// Tempo does not cut the texts in lists and maps.
    fn marked(&mut self, rows: Rows) -> Rows {
        let is_cut = |(_, value): Attribute| matches!(value, Any::Str(text) if ends_at_limit(self.store.text(text)));
        if !self.store.attributes.pairs(rows).any(is_cut) {
            return rows;
        }

        let mut pairs: Vec<Attribute> = self.store.attributes.pairs(rows).collect();
        for (_, value) in &mut pairs {
            if let Any::Str(text) = value
                && ends_at_limit(self.store.text(*text))
            {
                let marked = format!("{}{MARK}", self.store.text(*text));
                *text = self.string(&marked);
            }
        }
        self.rows(&pairs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_text_of_the_limit_is_cut() {
        let is_cut = |letters: usize, end: &str| ends_at_limit(&("x".repeat(letters) + end));
        assert!(is_cut(2048, "") && is_cut(2046, "é") && is_cut(2047, "\u{fffd}") && is_cut(2046, "\u{fffd}\u{fffd}"));
        assert!(!is_cut(2047, "") && !is_cut(2049, "") && !is_cut(2050, "") && !is_cut(2048, "\u{fffd}"));
    }
}
