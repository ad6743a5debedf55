//! How the file spells conditions, and which conditions follow from those of a statement.
//!
//! `owner|teams.closed:null` is `owner = … OR teams.closed IS NULL`. A column names its table, unless that is the statement's own.

use super::behavior::Query;
use causet_traces::ids::without_id_words;
use causet_traces::statements::{ColumnTest, Disjunction, Predicate, TableColumn};

/// Without the schema, this column is taken for the primary key.
pub(super) const KEY: &str = "id";

const SUFFIXES: [(ColumnTest, &str); 5] = [
    (ColumnTest::Differs, ":not"),
    (ColumnTest::Below, ":below"),
    (ColumnTest::Above, ":above"),
    (ColumnTest::Null, ":null"),
    (ColumnTest::NotNull, ":not-null"),
];

/// A name without the characters that have a meaning in the file.
pub(super) fn spell_name(name: &str) -> String {
    name.replace(|letter: char| letter.is_whitespace() || letter.is_control() || ";,|:=./".contains(letter), "_")
}

pub(super) fn spell_column(column: &TableColumn, own_table: &str) -> String {
    let name = spell_name(&column.name);
    if column.table == own_table { name } else { format!("{}.{name}", spell_name(&without_id_words(&column.table))) }
}

pub(super) fn spell_clause(clause: &Disjunction, own_table: &str) -> String {
    let predicates = clause.iter().map(|predicate| {
        let suffix = SUFFIXES.iter().find(|(test, _)| *test == predicate.test).map_or("", |(_, suffix)| suffix);
        spell_column(&predicate.column, own_table) + suffix
    });
    Vec::from_iter(predicates).join("|")
}

fn column(text: &str, own_table: &str) -> TableColumn {
    let (table, name) = text.rsplit_once('.').unwrap_or((own_table, text));
    TableColumn { table: table.to_owned(), name: name.to_owned() }
}

fn clause(text: &str, own_table: &str) -> Disjunction {
    let predicates = text.split('|').map(|text| {
        let suffixed = SUFFIXES.iter().find_map(|(test, suffix)| Some((text.strip_suffix(suffix)?, *test)));
        let (name, test) = suffixed.unwrap_or((text, ColumnTest::Matches));
        Predicate { column: column(name, own_table), test }
    });
    predicates.collect()
}

/// The column of a clause that is a single equality.
pub(super) fn matched_column(clause: &Disjunction) -> Option<&TableColumn> {
    clause.first().filter(|only| clause.len() == 1 && only.test == ColumnTest::Matches).map(|only| &only.column)
}

/// What selects the rows of a statement.
pub(super) struct Selection<'a> {
    pub table: &'a str,
    pub clauses: Vec<Disjunction>,
    pub attached: Vec<Disjunction>,
    pub joins: Vec<[TableColumn; 2]>,
    pub batch_keys: Vec<TableColumn>,
}

impl<'a> Selection<'a> {
    pub(super) fn of(query: &'a Query) -> Self {
        Self::on(query.statement.table(), query)
    }

    /// The selection of a statement if its table had this name.
    pub(super) fn on(table: &'a str, query: &Query) -> Self {
        let joins = query.details.joins.iter().filter_map(|join| join.split_once('='));
        Self {
            table,
            clauses: query.statement.filters.iter().map(|text| clause(text, table)).collect(),
            attached: query.details.attached.iter().map(|text| clause(text, table)).collect(),
            joins: joins.map(|(one, other)| [column(one, table), column(other, table)]).collect(),
            batch_keys: query.details.batch_keys.iter().map(|text| column(text, table)).collect(),
        }
    }

    /// Whether all its rows meet a clause.
    pub(super) fn implies(&self, clause: &Disjunction) -> bool {
        let only_exists = matched_column(clause).filter(|column| column.name == TableColumn::ANY);
        only_exists.is_some_and(|column| self.joins_table(&column.table))
            || self
                .clauses
                .iter()
                .any(|own| own.iter().all(|given| clause.iter().any(|asked| self.proves(given, asked))))
    }

    /// Its clauses that the rows of another statement need not meet.
    pub(super) fn beyond(&self, other: &Selection<'_>) -> Vec<&Disjunction> {
        self.clauses.iter().filter(|clause| !other.implies(clause)).collect()
    }

    /// The columns that a join makes equal to this one.
    pub(super) fn partners(&self, column: &TableColumn) -> impl Iterator<Item = &TableColumn> {
        let directed = self.joins.iter().flat_map(|[one, other]| [[one, other], [other, one]]);
        directed.filter(move |[from, _]| may_be_same(from, column)).map(|[_, to]| to)
    }

    /// Whether a chain of joins makes two columns equal.
    pub(super) fn equates(&self, one: &TableColumn, other: &TableColumn) -> bool {
        let mut reached = vec![one];
        let mut next = vec![one];
        while let Some(column) = next.pop() {
            for partner in self.partners(column) {
                if !reached.contains(&partner) {
                    reached.push(partner);
                    next.push(partner);
                }
            }
        }
        reached.iter().any(|column| may_be_same(column, other))
    }

    pub(super) fn joins_table(&self, table: &str) -> bool {
        self.joins.iter().flatten().any(|column| column.table == table || column.table == TableColumn::ANY)
    }

    pub(super) fn reads(&self, table: &str) -> bool {
        table == self.table || table == TableColumn::ANY || self.joins_table(table)
    }

    fn proves(&self, given: &Predicate, asked: &Predicate) -> bool {
        // No comparison holds for NULL.
        let is_as_strict =
            given.test == asked.test || asked.test == ColumnTest::NotNull && given.test != ColumnTest::Null;
        is_as_strict && self.are_equal(&given.column, &asked.column)
    }

    fn are_equal(&self, given: &TableColumn, asked: &TableColumn) -> bool {
        if given.name == asked.name && asked.table.strip_suffix(TableColumn::AGAIN) == Some(&given.table) {
            // A subquery on the same table has been inlined.
            let mut columns = self.clauses.iter().flatten().map(|predicate| &predicate.column);
            return !self.joins_table(&asked.table) && columns.all(|column| column.table != asked.table);
        }

        // As in `id IN (SELECT id FROM the same table WHERE …)`.
        let is_same_row = given.name == asked.name
            && given.table.strip_suffix(TableColumn::AGAIN) == Some(&asked.table)
            && self.joins.contains(&[column(KEY, &asked.table), column(KEY, &given.table)]);
        is_same_row || may_be_same(given, asked) || self.partners(given).any(|partner| may_be_same(partner, asked))
    }
}

fn may_be_same(one: &TableColumn, other: &TableColumn) -> bool {
    one.name == other.name && (one.table == other.table || [&*one.table, &*other.table].contains(&TableColumn::ANY))
}
