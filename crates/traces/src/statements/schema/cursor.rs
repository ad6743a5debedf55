//! Takes words, names and lists from the front of a statement.

use super::Name;
use crate::statements::lexer::{Lexeme, parenthesized};

#[derive(Clone, Copy)]
pub(super) struct Cursor<'a>(pub &'a [Lexeme<'a>]);

impl Cursor<'_> {
    pub(super) fn is_at(self, words: &[&str]) -> bool {
        self.0.first().is_some_and(|first| first.is_any(words))
    }

    pub(super) fn has(self, words: &[&str]) -> bool {
        self.0.iter().any(|lexeme| lexeme.is_any(words))
    }

    /// Takes the next word if it is one of these.
    pub(super) fn take(&mut self, words: &[&str]) -> bool {
        let is_there = self.is_at(words);
        self.0 = &self.0[usize::from(is_there)..];
        is_there
    }

    /// Passes over the words that change nothing here.
    pub(super) fn skip_options(&mut self) {
        while self.take(&["IF", "NOT", "EXISTS", "ONLY", "CONCURRENTLY", "NULLS", "DISTINCT"]) {}
    }

    pub(super) fn skip_to(&mut self, word: &str) -> Option<()> {
        self.0 = &self.0[self.0.iter().position(|lexeme| lexeme.is(word))?..];
        Some(())
    }

    pub(super) fn name(&mut self) -> Option<String> {
        self.skip_options();
        let (first, rest) = self.0.split_first()?;
        let name = first.name()?;
        self.0 = rest;
        Some(name)
    }

    pub(super) fn qualified_name(&mut self) -> Option<Name> {
        let mut name = Name::new(None, self.name()?);
        while self.take(&["."]) {
            name = Name::new(Some(name.own), self.name()?);
        }
        Some(name)
    }

    /// Takes what is in parentheses.
    pub(super) fn group(&mut self) -> Option<Self> {
        let inner = parenthesized(self.0)?;
        self.0 = &self.0[inner.len() + 2..];
        Some(Self(inner))
    }

    /// The parts between the commas that are outside of parentheses.
    pub(super) fn items(self) -> impl Iterator<Item = Self> {
        let mut depth = 0;
        let items = self.0.split(move |lexeme| {
            depth += i32::from(lexeme.is_any(&["(", "["])) - i32::from(lexeme.is_any(&[")", "]"]));
            depth == 0 && lexeme.is(",")
        });
        items.map(Self)
    }

    /// The columns in an expression: the words that are no functions, types or operators.
    pub(super) fn columns(self) -> Vec<String> {
        const OPERATORS: [&str; 10] = ["WHERE", "AND", "OR", "NOT", "IS", "IN", "NULL", "TRUE", "FALSE", "ARRAY"];

        let mut columns = Vec::new();
        let mut expects_column = true;
        for (at, lexeme) in self.0.iter().enumerate() {
            let name = lexeme.name().filter(|_| !lexeme.is_any(&OPERATORS));
            let is_column = expects_column && !Self(&self.0[at + 1..]).is_at(&["("]);
            expects_column = name.is_none() && !lexeme.is_any(&["::", ")"]);
            columns.extend(name.filter(|_| is_column));
        }
        columns
    }
}
