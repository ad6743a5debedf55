//! The statement that a call to a database runs, without its values.

use crate::store::{Any, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashSet};
use regex::Regex;
use std::sync::{Arc, LazyLock};

/// The attributes with statements, as symbols of a store.
pub(crate) struct Statements(Vec<Sym>);

impl Statements {
    pub(crate) fn new(store: &SpanStore) -> Self {
        Self(["db.query.text", "db.statement", "sql.query"].iter().filter_map(|name| store.key(name)).collect())
    }

    /// The statement of a span on one line, with `?` for numbers and quoted texts.
    pub(crate) fn of(&self, span: StoredSpan<'_>) -> Option<String> {
        Some(without_values(span.store().text(self.recorded(span)))).filter(|statement| !statement.is_empty())
    }

    /// The statement as it was recorded; empty if there is none.
    pub(crate) fn recorded(&self, span: StoredSpan<'_>) -> Sym {
        match self.0.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Str(text)) => text,
            _ => Sym::EMPTY,
        }
    }
}

/// The statements of all spans of a store, without their values.
pub(crate) struct Shapes {
    statements: Statements,
    by_recorded: HashMap<Sym, Arc<str>>,
}

impl Shapes {
    /// O(spans), if any has a statement.
    pub(crate) fn new(store: &SpanStore) -> Self {
        let (statements, mut by_recorded) = (Statements::new(store), HashMap::default());
        let mut shapes: HashSet<Arc<str>> = HashSet::default();
        let mut shape = |recorded: Sym| {
            let shape: Arc<str> = without_values(store.text(recorded)).into();
            shapes.insert(shape.clone());
            shapes.get(&shape).cloned().unwrap_or(shape)
        };
        let recorded = store.iter().take_while(|_| !statements.0.is_empty()).map(|span| statements.recorded(span));
        for recorded in recorded.filter(|recorded| *recorded != Sym::EMPTY) {
            by_recorded.entry(recorded).or_insert_with(|| shape(recorded));
        }
        Self { statements, by_recorded }
    }

    #[inline]
    pub(crate) fn of(&self, span: StoredSpan<'_>) -> Option<&Arc<str>> {
        self.by_recorded.get(&Some(self.statements.recorded(span)).filter(|recorded| *recorded != Sym::EMPTY)?)
    }
}

fn without_values(statement: &str) -> String {
    // Elsewhere, double quotes surround a name.
    static COMPARED: LazyLock<Regex> = LazyLock::new(|| Regex::new(r#"([=:] ?)"[^"]*"($|[^.])"#).expect("it is valid"));
    let statement = COMPARED.replace_all(statement, "$1?$2");
    let mut shape = String::with_capacity(statement.len());
    for (at, part) in statement.split('\'').enumerate() {
        if at % 2 == 1 {
            shape.push('?');
            continue;
        }
        let is_separator = |letter: char| !letter.is_alphanumeric() && !"_$".contains(letter);
        for piece in part.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            shape += if word.starts_with(|letter: char| letter.is_ascii_digit()) { "?" } else { word };
            shape += &piece[word.len()..];
        }
    }
    shape.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    #[test]
    fn values_are_removed_and_names_kept() {
        let shape = super::without_values("SELECT a1\n  FROM t2 WHERE id = 17 AND name = 'Ann 3' AND x = $1");
        assert_eq!(shape, "SELECT a1 FROM t2 WHERE id = ? AND name = ? AND x = $1");
        assert_eq!(super::without_values(r#"WHERE "n"="u7" AND a = "t"."b""#), r#"WHERE "n"=? AND a = "t"."b""#);
    }
}
