//! The conditions that all rows of a statement must meet, in conjunctive normal form and without their values.
//!
//! ```text
//! WHERE (org = 1 AND owner = 2) OR (org = 1 AND shared)     org, and owner or shared
//! WHERE org = $1 OR $1 IS NULL                              nothing
//! … WHERE org = 1 AND a = 2 UNION … WHERE a = 3             a
//! ```

use super::expressions::{Mentions, Qualified, bare, chain, lower};
use sqlparser::ast::{
    BinaryOperator, ConflictTarget, Expr, FromTable, GroupByExpr, InTarget, Insert, JoinConstraint, JoinOperator,
    OnConflictAction, OnInsert, Query, Select, SelectItem, SetExpr, SetOperator, Statement, TableFactor, TableObject,
    TableWithJoins, UnaryOperator, UpdateTableFromKind,
};
use std::collections::{BTreeMap, BTreeSet};

/// The normal form of a disjunction can be exponential. Beyond this size, a weaker one stands for it.
const MAX_CLAUSES: usize = 64;

/// A column, with the name of its table in place of an alias.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TableColumn {
    /// The table.
    pub table: String,
    /// The column.
    pub name: String,
}

impl TableColumn {
    /// The table of an unqualified column in a join, and the column of a test that a row exists.
    pub const ANY: &str = "*";
    /// Follows the name of the statement's first table where a join or a subquery reads it again.
    pub const AGAIN: char = '~';
}

/// What a condition asks of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColumnTest {
    /// `=`, `IN`, `LIKE`, and all tests without a variant of their own.
    Matches,
    /// The negation of that.
    Differs,
    /// `<` or `<=`.
    Below,
    /// `>` or `>=`.
    Above,
    /// `IS NULL`.
    Null,
    /// `IS NOT NULL`.
    NotNull,
}

impl ColumnTest {
    fn negated_if(self, is_negated: bool) -> Self {
        match self {
            _ if !is_negated => self,
            Self::Matches => Self::Differs,
            Self::Differs => Self::Matches,
            Self::Below => Self::Above,
            Self::Above => Self::Below,
            Self::Null => Self::NotNull,
            Self::NotNull => Self::Null,
        }
    }
}

/// One test of one column.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Predicate {
    /// The column.
    pub column: TableColumn,
    /// The test.
    pub test: ColumnTest,
}

/// A row must meet one of these.
pub type Disjunction = BTreeSet<Predicate>;
type Clauses = BTreeSet<Disjunction>;

/// What selects the rows of a statement.
#[derive(Debug, Default)]
pub struct RequiredConditions {
    /// Each row meets all of them.
    pub clauses: Clauses,
    /// Those of outer joins and of subqueries in the result, which only select what is attached to a row.
    pub attached: Clauses,
    /// The columns of two tables that are equal.
    pub joins: BTreeSet<[TableColumn; 2]>,
    /// The columns that it groups by or compares with a list, as a statement does that replaces a loop.
    pub batch_keys: BTreeSet<TableColumn>,
    /// The first column of the result, unless that is computed.
    pub first_result: Option<String>,
}

impl RequiredConditions {
    pub(super) fn add(&mut self, statement: &Statement) {
        let mut walk = Walk { found: self, scopes: Vec::new(), common_tables: BTreeMap::new() };
        let rows = walk.statement(statement);

        self.clauses = simplified(&(&self.clauses | &rows.clauses));
        self.first_result = rows.first_output.map(|column| column.name);
    }
}

/// A table, or the result of a query.
#[derive(Clone, Default)]
struct Rows {
    table: String,
    clauses: Clauses,
    /// By their names in the result.
    outputs: BTreeMap<String, TableColumn>,
    first_output: Option<TableColumn>,
}

struct Relation {
    alias: String,
    rows: Rows,
}

impl Relation {
    fn column(&self, name: &str) -> TableColumn {
        let output = self.rows.outputs.get(name).cloned();
        output.unwrap_or_else(|| TableColumn { table: self.rows.table.clone(), name: name.to_owned() })
    }
}

/// Where a term is in its condition.
#[derive(Clone, Copy, Default)]
struct Position {
    is_negated: bool,
    is_alternative: bool,
}

struct Walk<'a> {
    found: &'a mut RequiredConditions,
    /// The relations of each enclosing query, the outermost first.
    scopes: Vec<Vec<Relation>>,
    common_tables: BTreeMap<String, Rows>,
}

impl Walk<'_> {
    fn statement(&mut self, statement: &Statement) -> Rows {
        match statement {
            Statement::Query(query) => self.query(query),
            Statement::Insert(insert) => self.insert(insert),
            Statement::Update(update) => {
                let joined = match &update.from {
                    Some(UpdateTableFromKind::BeforeSet(tables) | UpdateTableFromKind::AfterSet(tables)) => &tables[..],
                    None => &[],
                };
                let rows = self.enter([&update.table].into_iter().chain(joined), update.selection.as_ref());
                self.scopes.pop();
                rows
            }
            Statement::Delete(delete) => {
                let (FromTable::WithFromKeyword(from) | FromTable::WithoutKeyword(from)) = &delete.from;
                let rows = self.enter(from.iter().chain(delete.using.iter().flatten()), delete.selection.as_ref());
                self.scopes.pop();
                rows
            }
            _ => Rows::default(),
        }
    }

    /// An upsert updates the row that its conflict target and its guard select.
    fn insert(&mut self, insert: &Insert) -> Rows {
        let mut clauses = insert.source.as_ref().map(|source| self.query(source).clauses).unwrap_or_default();
        let TableObject::TableName(name) = &insert.table else { return Rows::default() };
        let rows = Rows { table: Qualified::of(name).name, ..Rows::default() };

        if let Some(OnInsert::OnConflict(conflict)) = &insert.on
            && let OnConflictAction::DoUpdate(update) = &conflict.action
        {
            let target = Relation { alias: rows.table.clone(), rows: rows.clone() };
            if let Some(ConflictTarget::Columns { columns: key, .. }) = &conflict.conflict_target {
                clauses.extend(key.iter().flat_map(|name| one_of([target.column(&lower(name))], ColumnTest::Matches)));
            }
            self.scopes.push(vec![target]);
            clauses.extend(update.selection.iter().flat_map(|guard| self.condition(guard, Position::default())));
            self.scopes.pop();
        }
        Rows { clauses, ..rows }
    }

    fn query(&mut self, query: &Query) -> Rows {
        for common in query.with.iter().flat_map(|with| &with.cte_tables) {
            let rows = self.query(&common.query);
            self.common_tables.insert(lower(&common.alias.name), rows);
        }
        self.body(&query.body)
    }

    fn body(&mut self, mut body: &SetExpr) -> Rows {
        // A chain of unions nests to the left without a limit.
        let mut operations = Vec::new();
        while let SetExpr::SetOperation { left, op, right, .. } = body {
            operations.push((op, right));
            body = left;
        }

        let mut rows = match body {
            SetExpr::Select(select) => self.select(select),
            SetExpr::Query(query) => self.query(query),
            SetExpr::Insert(write) | SetExpr::Update(write) | SetExpr::Delete(write) => {
                // A write takes effect even if nothing reads its result.
                let rows = self.statement(write);
                self.found.clauses.extend(rows.clauses.iter().cloned());
                rows
            }
            _ => Rows::default(),
        };
        for (operator, right) in operations.into_iter().rev() {
            let other = self.body(right).clauses;
            if *operator == SetOperator::Union {
                self.found.attached.extend(&rows.clauses ^ &other);
                rows.clauses = either(&rows.clauses, &other);
            } else {
                rows.clauses.extend(other);
            }
        }
        rows
    }

    fn select(&mut self, select: &Select) -> Rows {
        let mut rows = self.enter(select.from.iter(), select.selection.as_ref());
        rows.clauses.extend(select.having.iter().flat_map(|having| self.condition(having, Position::default())));
        if let GroupByExpr::Expressions(groups, _) = &select.group_by {
            let keys: Vec<_> = groups.iter().filter_map(|group| self.column(group)).collect();
            self.found.batch_keys.extend(keys);
        }

        for (position, item) in select.projection.iter().enumerate() {
            let (expression, alias) = match item {
                SelectItem::UnnamedExpr(expr) => (expr, None),
                SelectItem::ExprWithAlias { expr, alias } => (expr, Some(lower(alias))),
                _ if position == 0 => {
                    rows.first_output = Some(any_column_of(&rows));
                    continue;
                }
                _ => continue,
            };
            if let Some(column) = self.column(expression) {
                if position == 0 {
                    rows.first_output = Some(column.clone());
                }
                rows.outputs.insert(alias.unwrap_or_else(|| column.name.clone()), column);
            }

            for subquery in &Mentions::of(expression).subqueries {
                // In `SELECT EXISTS (…)`, the subquery is all there is.
                let clauses = self.query(subquery).clauses;
                if select.from.is_empty() { rows.clauses.extend(clauses) } else { self.found.attached.extend(clauses) }
            }
        }
        self.scopes.pop();
        rows
    }

    /// Opens the scope of a `FROM` clause, which the caller closes.
    fn enter<'t>(&mut self, from: impl Iterator<Item = &'t TableWithJoins>, selection: Option<&Expr>) -> Rows {
        self.scopes.push(Vec::new());
        let mut clauses: Clauses = from.flat_map(|tables| self.joined(tables)).collect();
        clauses.extend(selection.into_iter().flat_map(|selection| self.condition(selection, Position::default())));

        let table = self.relations().first().map(|first| first.rows.table.clone()).unwrap_or_default();
        Rows { table, clauses, ..Rows::default() }
    }

    fn relations(&self) -> &[Relation] {
        self.scopes.last().map_or(&[], Vec::as_slice)
    }

    fn joined(&mut self, tables: &TableWithJoins) -> Clauses {
        use JoinOperator::{FullOuter, Inner, Join, Left, LeftOuter, Right, RightOuter, StraightJoin};

        let mut required = self.relation(&tables.relation);
        for join in &tables.joins {
            let mut clauses = self.relation(&join.relation);
            match &join.join_operator {
                Join(on) | Inner(on) | StraightJoin(on) => clauses.extend(self.constraint(on)),
                Left(on) | LeftOuter(on) | Right(on) | RightOuter(on) | FullOuter(on) => {
                    clauses.extend(self.constraint(on));
                    self.found.attached.append(&mut clauses);
                }
                _ => {}
            }
            required.extend(clauses);
        }
        required
    }

    fn constraint(&mut self, constraint: &JoinConstraint) -> Clauses {
        match (constraint, self.relations()) {
            (JoinConstraint::On(on), _) => return self.condition(on, Position::default()),
            (JoinConstraint::Using(names) | JoinConstraint::UsingAlias(names, _), [first, .., last]) => {
                let names = names.iter().map(|name| Qualified::of(name).name);
                let joins: Vec<_> = names.map(|name| [first.column(&name), last.column(&name)]).collect();
                joins.into_iter().for_each(|columns| self.join(columns));
            }
            _ => {}
        }
        Clauses::new()
    }

    fn join(&mut self, mut columns: [TableColumn; 2]) {
        columns.sort();
        self.found.joins.insert(columns);
    }

    /// Adds a relation to the scope, and returns the conditions that it brings along.
    fn relation(&mut self, factor: &TableFactor) -> Clauses {
        let (mut rows, alias) = match factor {
            TableFactor::NestedJoin { table_with_joins, .. } => return self.joined(table_with_joins),
            TableFactor::Derived { subquery, alias, .. } => {
                (self.query(subquery), alias.as_ref().map(|alias| lower(&alias.name)).unwrap_or_default())
            }
            TableFactor::Table { name, alias, .. } => {
                let name = Qualified::of(name).name;
                (self.table(&name), alias.as_ref().map_or(name, |alias| lower(&alias.name)))
            }
            _ => return Clauses::new(),
        };

        let clauses = std::mem::take(&mut rows.clauses);
        if let Some(scope) = self.scopes.last_mut() {
            scope.push(Relation { alias, rows });
        }
        clauses
    }

    fn table(&self, name: &str) -> Rows {
        let is_again = self.scopes.iter().flatten().next().is_some_and(|first| first.rows.table == name);
        let table = name.chars().chain(is_again.then_some(TableColumn::AGAIN)).collect();
        self.common_tables.get(name).cloned().unwrap_or(Rows { table, ..Rows::default() })
    }

    /// `None` if it belongs to no table, as `EXCLUDED.a` does.
    fn resolve(&self, column: &Qualified) -> Option<TableColumn> {
        let owner = match (&column.qualifier, self.relations()) {
            (Some(alias), _) => self.scopes.iter().flatten().rfind(|relation| relation.alias == *alias),
            (None, [only]) => Some(only),
            (None, _) => None,
        };
        let unowned = || TableColumn { table: TableColumn::ANY.to_owned(), name: column.name.clone() };
        let is_proposed = column.qualifier.as_deref() == Some("excluded");
        (!is_proposed).then(|| owner.map_or_else(unowned, |owner| owner.column(&column.name)))
    }

    fn column(&self, expression: &Expr) -> Option<TableColumn> {
        self.resolve(&Qualified::column(bare(expression).expression)?)
    }

    fn columns(&self, expression: &Expr) -> BTreeSet<TableColumn> {
        Mentions::of(expression).columns.iter().filter_map(|column| self.resolve(column)).collect()
    }

    fn condition(&mut self, condition: &Expr, position: Position) -> Clauses {
        match condition {
            Expr::Nested(inner) => self.condition(inner, position),
            Expr::UnaryOp { op: UnaryOperator::Not, expr } => {
                self.condition(expr, Position { is_negated: !position.is_negated, ..position })
            }
            Expr::BinaryOp { op: op @ (BinaryOperator::And | BinaryOperator::Or), .. } => {
                let terms = chain(condition, op).into_iter();
                if (*op == BinaryOperator::And) != position.is_negated {
                    return terms.flat_map(|term| self.condition(term, position)).collect();
                }
                let sides = terms.map(|term| self.condition(term, Position { is_alternative: true, ..position }));
                sides.reduce(|one, other| either(&one, &other)).unwrap_or_default()
            }
            Expr::Exists { subquery, negated } => self.semi_join(None, subquery, *negated != position.is_negated),
            Expr::In { expr, target: InTarget::Subquery(subquery), negated, .. } => {
                self.semi_join(self.column(expr), subquery, *negated != position.is_negated)
            }
            term => {
                let mut clauses = self.comparison(term, position);
                clauses.extend(Mentions::of(term).subqueries.iter().flat_map(|subquery| self.query(subquery).clauses));
                clauses
            }
        }
    }

    fn semi_join(&mut self, column: Option<TableColumn>, subquery: &Query, is_negated: bool) -> Clauses {
        let mut rows = self.query(subquery);
        let test = ColumnTest::Matches.negated_if(is_negated);
        match (column, rows.first_output.take()) {
            (Some(outer), Some(inner)) if !is_negated => self.join([outer, inner]),
            (column, None) => rows.clauses.extend(one_of(column, test)),
            _ => {}
        }

        if !rows.table.is_empty() && (is_negated || rows.clauses.is_empty()) {
            rows.clauses.extend(one_of([any_column_of(&rows)], test));
        }
        rows.clauses
    }

    fn comparison(&mut self, term: &Expr, position: Position) -> Clauses {
        let test = test_of(term).negated_if(position.is_negated);
        let columns = self.columns(term);
        if matches!(term, Expr::In { target: InTarget::List(_), .. } | Expr::AnyOp { .. }) {
            self.found.batch_keys.extend(columns.iter().cloned());
        }

        match term {
            // `NOT done` is `done = false`, and values are not compared.
            Expr::Identifier(_) | Expr::CompoundIdentifier(_) => one_of(columns, ColumnTest::Matches),
            Expr::Between { .. } if test == ColumnTest::Matches => {
                &one_of(columns.clone(), ColumnTest::Above) | &one_of(columns, ColumnTest::Below)
            }
            Expr::In { target: InTarget::List(_), expr: left, .. } | Expr::BinaryOp { left, .. }
                if matches!(**left, Expr::Tuple(_)) && test == ColumnTest::Matches =>
            {
                columns.into_iter().flat_map(|column| one_of([column], test)).collect()
            }
            Expr::BinaryOp { left, right, .. } => {
                if test == ColumnTest::Matches
                    && !position.is_alternative
                    && let Some((one, other)) = self.column(left).zip(self.column(right))
                    && (one.table != other.table || one.table == TableColumn::ANY)
                {
                    self.join([one, other]);
                    return Clauses::new();
                }

                // `org = COALESCE($1, org)` may hold for each row.
                let on_left = self.columns(left);
                let is_mirrored = on_left.is_empty() && matches!(test, ColumnTest::Below | ColumnTest::Above);
                one_of(&on_left ^ &self.columns(right), test.negated_if(is_mirrored))
            }
            _ => one_of(columns, test),
        }
    }
}

fn test_of(term: &Expr) -> ColumnTest {
    match term {
        Expr::IsNull(_) => ColumnTest::Null,
        Expr::IsNotNull(_) => ColumnTest::NotNull,
        Expr::IsDistinctFrom(..)
        | Expr::BinaryOp { op: BinaryOperator::NotEq | BinaryOperator::IsNot, .. }
        | Expr::AllOp { compare_op: BinaryOperator::NotEq, .. } => ColumnTest::Differs,
        Expr::BinaryOp { op: BinaryOperator::Lt | BinaryOperator::LtEq, .. } => ColumnTest::Below,
        Expr::BinaryOp { op: BinaryOperator::Gt | BinaryOperator::GtEq, .. } => ColumnTest::Above,
        Expr::In { negated, .. }
        | Expr::Between { negated, .. }
        | Expr::Like { negated, .. }
        | Expr::ILike { negated, .. } => ColumnTest::Matches.negated_if(*negated),
        _ => ColumnTest::Matches,
    }
}

fn any_column_of(rows: &Rows) -> TableColumn {
    TableColumn { table: rows.table.clone(), name: TableColumn::ANY.to_owned() }
}

/// A term without columns, such as `1 = 1`, requires nothing.
fn one_of(columns: impl IntoIterator<Item = TableColumn>, test: ColumnTest) -> Clauses {
    let clause: Disjunction = columns.into_iter().map(|column| Predicate { column, test }).collect();
    (!clause.is_empty()).then_some(clause).into_iter().collect()
}

/// Distributes `OR` over `AND`.
fn either(one: &Clauses, other: &Clauses) -> Clauses {
    let mut clauses = one & other;
    let (one, other) = (one - &clauses, other - &clauses);
    if one.len() * other.len() > MAX_CLAUSES {
        clauses.insert(one.into_iter().chain(other).flatten().collect());
    } else {
        clauses.extend(one.iter().flat_map(|left| other.iter().map(move |right| left | right)));
    }
    simplified(&clauses)
}

/// Without the clauses that follow from others.
fn simplified(clauses: &Clauses) -> Clauses {
    let follows =
        |clause: &Disjunction| clauses.iter().any(|other| other.len() < clause.len() && other.is_subset(clause));
    clauses.iter().filter(|clause| !follows(clause)).cloned().collect()
}
