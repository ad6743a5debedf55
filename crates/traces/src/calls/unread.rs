//! The fields of tables that their reader has not understood, and what each could still tell.
//!
//! Such a field is an open question, which blocks only the verdicts that its answer could change. Its name proves nothing, so
//! its values decide: a column of words such as `eu-west` can't hold a parent or a duration, whatever it is called.

use super::failure::{STATED_UNIT_KEY, UNREAD_KEY};
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What a field can tell about a span. Each includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FieldContent {
    /// An outcome or an attribute.
    Words,
    /// A time, a weight, the kind of the span, or a unit or a name that it lacks.
    Measures,
    /// A parent or a link.
    Ids,
}

/// The unread fields of some spans, by name.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct UnreadFields(BTreeMap<String, FieldContent>);

/// An id of 64 random bits almost never has fewer hexadecimal digits.
const ID_DIGITS: usize = 12;

impl UnreadFields {
    /// O(spans) if a reader has left fields unread, and otherwise O(1).
    pub fn of(store: &SpanStore) -> Self {
        let mut unread = Self::default();
        let Some(key) = store.key(UNREAD_KEY) else { return unread };

        let mut spans_by_list: BTreeMap<Sym, Vec<StoredSpan<'_>>> = BTreeMap::new();
        for span in store.iter() {
            if let Some(Any::Str(list)) = span.attribute(key) {
                spans_by_list.entry(list).or_default().push(span);
            }
        }

        for (list, spans) in spans_by_list {
            for name in store.text(list).split(", ") {
                unread.add(name.to_owned(), content_of_field(store, name, &spans));
            }
        }
        unread
    }

    /// Adds those of other spans.
    pub fn merge(&mut self, other: Self) {
        for (name, content) in other.0 {
            self.add(name, content);
        }
    }

    /// The names of the fields that may have at least this content.
    pub fn with(&self, least: FieldContent) -> impl Iterator<Item = &str> {
        let fields = self.0.iter().filter(move |(_, content)| **content >= least);
        fields.map(|(name, _)| name.as_str())
    }

    /// The names of all.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    fn add(&mut self, name: String, content: FieldContent) {
        let known = self.0.entry(name).or_insert(content);
        *known = content.max(*known);
    }
}

fn content_of_field(store: &SpanStore, name: &str, spans: &[StoredSpan<'_>]) -> FieldContent {
    // The name of a field inside `attributes` or `tags` begins with that of its list.
    let inner = name.split_once('.').map(|(_, inner)| inner);
    let keys = [Some(name), inner].map(|key| store.key(key?));
    let stated_unit_key = store.key(STATED_UNIT_KEY);

    let mut reader = ContentReader { store, texts: HashMap::default() };
    let mut found = FieldContent::Words;
    for &span in spans {
        let stated_unit = stated_unit_key.and_then(|key| span.attribute(key));
        let Some(value) = keys.into_iter().flatten().find_map(|key| span.attribute(key)) else {
            // The cell of a table was empty. Another reader, such as that of Zipkin, has dropped the value.
            if stated_unit.is_none() {
                return FieldContent::Ids;
            }
            continue;
        };

        // A table may number its spans from 1.
        let own_digits = span.id().checked_ilog(16).unwrap_or(0) as usize + 1;
        found = found.max(reader.content(value, own_digits.min(ID_DIGITS)));

        // Any word may be the unit or the name that a span lacks.
        if !matches!(stated_unit, Some(Any::Bool(true))) || span.service() == Sym::EMPTY || span.name() == Sym::EMPTY {
            found = found.max(FieldContent::Measures);
        }
    }
    found
}

struct ContentReader<'a> {
    store: &'a SpanStore,
    texts: HashMap<Sym, TextContent>,
}

impl ContentReader<'_> {
    /// A word of `id_digits` hexadecimal digits may be an id.
    fn content(&mut self, value: Any, id_digits: usize) -> FieldContent {
        let store = self.store;
        let text = match value {
            Any::Empty | Any::Bool(_) => return FieldContent::Words,
            Any::Bytes(_) => return FieldContent::Ids,
            Any::List(rows) | Any::Map(rows) => {
                let parts = store.attributes().pairs(rows).map(|(_, part)| self.content(part, id_digits));
                return parts.max().unwrap_or(FieldContent::Words);
            }
            Any::Int(number) => TextContent::of(&number.to_string()),
            Any::Double(number) => TextContent::of(&number.to_string()),
            Any::Str(text) => *self.texts.entry(text).or_insert_with(|| TextContent::of(store.text(text))),
        };

        if text.longest_hexadecimal >= id_digits {
            FieldContent::Ids
        } else if text.has_measure {
            FieldContent::Measures
        } else {
            FieldContent::Words
        }
    }
}

#[derive(Clone, Copy, Default)]
struct TextContent {
    /// The length of the longest word that is a hexadecimal number.
    longest_hexadecimal: usize,
    has_measure: bool,
}

impl TextContent {
    fn of(text: &str) -> Self {
        let mut content = Self::default();
        // The ids of spans and traces in base64.
        if text.ends_with('=') && [12, 24].contains(&text.len()) {
            content.longest_hexadecimal = ID_DIGITS;
        }

        for word in text.to_lowercase().split(|c: char| !c.is_alphanumeric()) {
            let digits = word.strip_prefix("0x").unwrap_or(word);
            if digits.bytes().all(|byte| byte.is_ascii_hexdigit()) {
                content.longest_hexadecimal = content.longest_hexadecimal.max(digits.len());
            }

            content.has_measure |= word.contains(|c: char| c.is_ascii_digit()) || SpanKind::of_word(word).is_some();
        }
        content
    }
}
