//! The unique keys, views and triggers that a dump or a series of migrations leaves.
//!
//! Real schemas are full of types and options that a parser of SQL lacks, and none of them matters here. So `definitions`
//! reads only the clauses about keys, from tokens.

mod cursor;
mod definitions;
mod directions;
mod routines;

use super::lexer::{Flavor, lex};
use super::{RowCondition, TableUse};
use cursor::Cursor;
use directions::lines_going_up;
use routines::Routines;
use sqlparser::tokenizer::Token;
use std::collections::{BTreeMap, BTreeSet};

/// What a database enforces and does, beyond the statements that it gets.
#[derive(Clone, Debug, Default)]
pub struct DatabaseSchema {
    /// The primary keys, unique constraints and unique indexes of each table.
    keys: BTreeMap<Name, Vec<Key>>,
    routines: Routines,
}

/// The name of a table or an index.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Name {
    own: String,
    /// `None` for the default schema.
    schema: Option<String>,
}

impl Name {
    fn new(schema: Option<String>, own: String) -> Self {
        Self { own, schema: schema.filter(|schema| schema != super::DEFAULT_SCHEMA) }
    }
}

#[derive(Clone, Debug, Default)]
struct Key {
    /// The name that it was given, or those that the servers would give it.
    names: Vec<String>,
    columns: Vec<KeyColumn>,
    /// The columns in the predicate of a partial index.
    restricted_by: BTreeSet<String>,
}

#[derive(Clone, Debug)]
struct KeyColumn {
    name: String,
    ignores_case: bool,
}

impl KeyColumn {
    /// A check that ignores case also rejects rows that a key with case admits.
    fn is_fixed_by(&self, condition: &RowCondition) -> bool {
        condition.column == self.name && (self.ignores_case || !condition.ignores_case)
    }
}

impl DatabaseSchema {
    /// Applies a dump or a migration. Returns the lines, from 1, of the statements that may concern a key and were skipped.
    pub fn apply(&mut self, script: &str) -> Vec<usize> {
        // With the semicolon, a first `DO` block stays one statement.
        let text = format!(";{}", statements_of(script));
        self.routines.apply(&text);

        let flavor = match () {
            () if text.contains("ENGINE=") || text.contains("TABLE `") => Flavor::MySql,
            () if text.contains("TABLE [") => Flavor::Sqlite,
            () => Flavor::Postgres,
        };
        let line_ends: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();

        let mut skipped = Vec::new();
        for lexemes in lex(&text, flavor).split(|lexeme| lexeme.is(";")) {
            let Some(last) = lexemes.last() else { continue };
            if last.token == Token::EOF || self.define(Cursor(lexemes)).is_none() {
                skipped.push(1 + line_ends.partition_point(|end| *end < lexemes[0].range.start));
            }
        }
        skipped
    }

    /// Whether it defines nothing.
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty() && self.routines.is_empty()
    }

    /// Whether it has the table of a statement.
    pub fn has_table(&self, used: &TableUse) -> bool {
        self.keys.contains_key(&self.resolved(Name::new(used.schema.clone(), used.table.clone())))
    }

    /// Whether one of two tables is a view of the other, or has a trigger that names it.
    pub fn connects(&self, one: &str, other: &str) -> bool {
        one != other && (self.routines.reaches(one, other) || self.routines.reaches(other, one))
    }

    /// Whether the database admits at most one row that meets the conditions of a read.
    pub fn admit_one_row(&self, read: &TableUse) -> bool {
        let table = self.resolved(Name::new(read.schema.clone(), read.table.clone()));
        let mut keys = self.keys.get(&table).into_iter().flatten();
        keys.any(|key| {
            key.restricted_by.is_subset(&read.tested)
                && key.columns.iter().all(|column| read.equalities().any(|condition| column.is_fixed_by(condition)))
        })
    }

    /// The search path is unknown, so a missing qualifier matches if only one table has the name.
    fn resolved(&self, name: Name) -> Name {
        let later = self.keys.range(Name::new(None, name.own.clone())..).map(|(table, _)| table);
        match Vec::from_iter(later.take_while(|table| table.own == name.own))[..] {
            [only] if only.schema.is_none() || name.schema.is_none() => only.clone(),
            _ => name,
        }
    }
}

/// A script with an empty line in place of each that is no SQL: commands of the client, and the data of `COPY`.
fn statements_of(script: &str) -> String {
    let script = script.replace("\r\n", "\n").replace('\r', "\n");

    let mut text = String::new();
    let mut is_data = false;
    for line in lines_going_up(&script) {
        if !is_data && !line.starts_with(['\\', '#']) {
            text += line;
        }
        text.push('\n');
        is_data = if is_data { line != "\\." } else { line.ends_with("FROM stdin;") };
    }
    text
}
