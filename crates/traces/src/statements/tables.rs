//! Finds the tables in a parsed statement, and which of their rows and columns it uses.

use super::expressions::{Comparison, Mentions, Qualified, argument_of, bare, chain, lower, operand};
use super::{ColumnAssignment, IfPresent, RowCondition, SqlOperand, SqlVerb, TableUse, UseRole};
use sqlparser::ast::{
    Assignment, AssignmentTarget, BinaryOperator, ConflictTarget, Delete, Expr, FromTable, Insert, JoinConstraint,
    JoinOperator, ObjectName, OnConflict, OnConflictAction, OnInsert, Query, Select, SelectItem,
    SelectItemQualifiedWildcardKind, SetExpr, SqliteOnConflict, Statement, TableFactor, TableObject, TableWithJoins,
    Update, UpdateTableFromKind,
};
use std::collections::BTreeSet;

/// The reads and writes of a statement, subqueries first. `None` if it has a form that is not supported.
pub(super) fn uses(statement: &Statement) -> Option<Vec<TableUse>> {
    let mut walk = Walk::default();
    walk.statement(statement, Context { is_result: true, ..Context::default() })?;

    let last_write = walk.uses.iter().rposition(|used| used.verb != SqlVerb::Select).unwrap_or(0);
    for used in &mut walk.uses[..last_write] {
        if used.verb == SqlVerb::Select && used.role == UseRole::Main {
            used.role = UseRole::Condition;
        }
    }
    Some(walk.uses)
}

/// What the enclosing clauses do with the rows of a query.
#[derive(Clone, Copy, Default)]
struct Context {
    is_result: bool,
    is_summary: bool,
    has_limit: bool,
    locks: bool,
}

/// An item of a `FROM` clause. A subquery or a function has no table's name.
struct Relation {
    alias: String,
    used: TableUse,
    is_outer_joined: bool,
    /// Whether nothing relates it to the first relation, so that a condition on it narrows nothing.
    is_cross_joined: bool,
}

/// The relations that the columns of one query can belong to.
#[derive(Default)]
struct Scope<'a> {
    relations: Vec<Relation>,
    /// The `WHERE` clause and the conditions of inner joins.
    filters: Vec<&'a Expr>,
    /// The conditions of outer joins, which restrict only the joined relation.
    outer_filters: Vec<&'a Expr>,
}

impl Scope<'_> {
    /// The relations that a column with this qualifier may belong to.
    fn owners(&mut self, qualifier: Option<&str>) -> impl Iterator<Item = &mut Relation> {
        self.relations.iter_mut().filter(move |relation| qualifier.is_none_or(|alias| alias == relation.alias))
    }

    /// Adds the conditions of a term to their relation. Returns whether they are equivalent to the term.
    fn restrict(&mut self, term: &Expr) -> bool {
        let Some(comparisons) = Comparison::all_of(term) else {
            for Comparison { qualifier, condition } in Comparison::alternatives(term) {
                if let Some(owner) = self.owners(qualifier.as_deref()).next() {
                    owner.used.alternatives.push(condition);
                }
            }
            return false;
        };

        comparisons.into_iter().all(|Comparison { qualifier, condition }| {
            // Without the schema, an unqualified column of a join is taken for one of the first table.
            let owner = self.owners(qualifier.as_deref()).next();
            owner.map(|owner| owner.used.conditions.push(condition)).is_some()
        })
    }

    /// Notes a term as a filter of the relation of its first column, unless it is a join.
    fn note_filter(&mut self, term: &Expr, columns: &[Qualified]) {
        let Some(first) = columns.first() else { return };
        if columns.iter().any(|column| column.qualifier.is_none() || column.qualifier != first.qualifier) {
            for column in columns {
                self.owners(column.qualifier.as_deref()).for_each(|owner| owner.is_cross_joined = false);
            }
        }

        let is_join = columns.len() == 2 && matches!(term, Expr::BinaryOp { op: BinaryOperator::Eq, .. });
        if !is_join && let Some(owner) = self.owners(first.qualifier.as_deref()).next() {
            let names: BTreeSet<&str> = columns.iter().map(|column| &*column.name).collect();
            owner.used.filters.insert(Vec::from_iter(names).join("|"));
        }
    }

    /// With `a.id = 7` and the term `a.id = b.a_id`, also `b.a_id = 7`.
    fn propagate(&mut self, term: &Expr, is_outer: bool) -> Option<()> {
        let Expr::BinaryOp { left, op: BinaryOperator::Eq, right } = term else { return None };
        let (left, right) = (Qualified::column(left)?, Qualified::column(right)?);

        for (from, to) in [(&left, &right), (&right, &left)] {
            let source = self.owners(from.qualifier.as_deref()).next()?;
            let known = source.used.equalities().find(|condition| condition.column == from.name).cloned();
            let target = self.owners(to.qualifier.as_deref()).next()?;
            if let Some(known) = known.filter(|_| !is_outer || target.is_outer_joined) {
                target.used.conditions.push(RowCondition { column: to.name.clone(), ..known });
                break;
            }
        }
        Some(())
    }
}

#[derive(Default)]
struct Walk {
    uses: Vec<TableUse>,
    /// The names that `WITH` defines.
    common_tables: Vec<String>,
}

impl Walk {
    fn statement(&mut self, statement: &Statement, context: Context) -> Option<()> {
        match statement {
            Statement::Query(query) => self.query(query, context),
            Statement::Insert(insert) => self.insert(insert, context),
            Statement::Update(update) => self.update(update, context),
            Statement::Delete(delete) => self.delete(delete, context),
            _ => None,
        }
    }

    fn query(&mut self, query: &Query, mut context: Context) -> Option<()> {
        for common in query.with.iter().flat_map(|with| &with.cte_tables) {
            self.query(&common.query, Context::default())?;
            self.common_tables.push(lower(&common.alias.name));
        }
        context.has_limit |= query.limit_clause.is_some() || query.fetch.is_some();
        context.locks |= !query.locks.is_empty();

        let mut bodies = vec![&*query.body];
        while let Some(body) = bodies.pop() {
            match body {
                SetExpr::Select(select) => self.select(select, context)?,
                SetExpr::Query(query) => self.query(query, context)?,
                SetExpr::SetOperation { left, right, .. } => {
                    context.is_result = false;
                    bodies.extend([&**right, &**left]);
                }
                SetExpr::Insert(write) | SetExpr::Update(write) | SetExpr::Delete(write) => {
                    self.statement(write, context)?;
                }
                SetExpr::Values(values) => self.stored_values(values.rows.iter().flat_map(|row| &row.content))?,
                SetExpr::Merge(_) | SetExpr::Table(_) => return None,
            }
        }
        Some(())
    }

    /// Walks the subqueries of an expression, and returns what it mentions itself.
    fn expression(&mut self, expression: &Expr) -> Option<Mentions> {
        let mentions = Mentions::of(expression);
        let is_summary = matches!(bare(expression).expression, Expr::Exists { .. });
        for subquery in &mentions.subqueries {
            self.query(subquery, Context { is_summary, ..Context::default() })?;
        }
        Some(mentions)
    }

    /// Walks the subqueries of the values that a write stores.
    fn stored_values<'a>(&mut self, values: impl Iterator<Item = &'a Expr>) -> Option<()> {
        let known_uses = self.uses.len();
        for value in values {
            self.expression(value)?;
        }
        self.forget_filters(known_uses);
        self.uses[known_uses..].iter_mut().for_each(|used| used.role = UseRole::Value);
        Some(())
    }

    fn select(&mut self, select: &Select, mut context: Context) -> Option<()> {
        let known_uses = self.uses.len();
        let mut projected = Vec::new();
        for item in &select.projection {
            let all_of = |qualifier| Qualified { qualifier, name: "*".to_owned() };
            match item {
                SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => {
                    let mentions = self.expression(expr)?;
                    context.is_summary |= mentions.has_aggregate;
                    context.is_result &= !mentions.has_aggregate;
                    projected.extend(mentions.columns);
                }
                SelectItem::QualifiedWildcard(SelectItemQualifiedWildcardKind::ObjectName(name), _) => {
                    projected.push(all_of(Some(Qualified::of(name).name)));
                }
                _ => projected.push(all_of(None)),
            }
        }
        // Columns without a table show that the text was cut off.
        let has_columns = projected.len() > 1 || projected.iter().any(|column| column.qualifier.is_some());
        if has_columns && select.from.is_empty() && context.is_result {
            return None;
        }
        context.is_summary |= projected.is_empty();
        self.forget_filters(known_uses);

        let mut scope = self.scope(select.from.iter(), select.selection.as_ref(), context)?;
        for Qualified { qualifier, name } in &projected {
            for owner in scope.owners(qualifier.as_deref()) {
                // As in `row_to_json(accounts)`.
                owner.used.projected.is_all |= qualifier.is_none() && *name == owner.alias;
                match &**name {
                    "*" => owner.used.projected.is_all = true,
                    _ => _ = owner.used.projected.names.insert(name.clone()),
                }
            }
        }

        let identifying =
            projected.iter().find(|column| column.name == "id" || column.name == "*").or(projected.first());
        if let Some(first) = scope.owners(identifying.and_then(|column| column.qualifier.as_deref())).next() {
            first.used.is_result = context.is_result;
        }
        self.finish(scope);
        Some(())
    }

    /// For the subqueries from this position on, which only add columns to the result.
    fn forget_filters(&mut self, first_use: usize) {
        self.uses[first_use..].iter_mut().for_each(|used| used.filters.clear());
    }

    fn finish(&mut self, mut scope: Scope<'_>) {
        scope.relations.sort_by_key(|relation| relation.used.verb != SqlVerb::Select);
        let uses = scope.relations.into_iter().map(|relation| relation.used);
        self.uses.extend(uses.filter(|used| !used.table.is_empty()));
    }

    /// The relations of a `FROM` clause, each with the conditions on its rows.
    fn scope<'a>(
        &mut self,
        from: impl Iterator<Item = &'a TableWithJoins>,
        selection: Option<&'a Expr>,
        context: Context,
    ) -> Option<Scope<'a>> {
        let mut scope = Scope { filters: selection.into_iter().collect(), ..Scope::default() };
        for tables in from {
            let first = scope.relations.len();
            self.add_joins(&mut scope, tables, context)?;
            scope.relations[first].is_cross_joined = first > 0;
        }
        let [terms, outer_terms] = [&scope.filters, &scope.outer_filters]
            .map(|filters| filters.iter().flat_map(|filter| chain(filter, &BinaryOperator::And)).collect::<Vec<_>>());

        let mut is_exact = scope.relations.iter().filter(|relation| !relation.is_outer_joined).count() == 1;
        let mut has_subquery = false;
        for term in &terms {
            let mentions = self.expression(term)?;
            has_subquery |= !mentions.subqueries.is_empty();
            scope.note_filter(term, &mentions.columns);
            // Query builders add terms such as `1 = 1`.
            is_exact &= scope.restrict(term) || mentions.columns.is_empty() && mentions.subqueries.is_empty();
            for Qualified { qualifier, name } in mentions.columns {
                for owner in scope.owners(qualifier.as_deref()) {
                    owner.used.tested.insert(name.clone());
                    is_exact &= !owner.is_outer_joined;
                }
            }
        }

        for term in terms {
            scope.propagate(term, false);
        }
        for term in outer_terms {
            scope.propagate(term, true);
        }
        for relation in &mut scope.relations {
            relation.used.has_other_conditions = !is_exact || relation.is_outer_joined;
            relation.used.has_subquery = has_subquery;
            if relation.is_cross_joined {
                relation.used.filters.clear();
            }
        }
        Some(scope)
    }

    fn add_joins<'a>(&mut self, scope: &mut Scope<'a>, tables: &'a TableWithJoins, context: Context) -> Option<()> {
        self.add_relation(scope, &tables.relation, context)?;

        for join in &tables.joins {
            let first = scope.relations.len();
            let known_uses = self.uses.len();
            self.add_relation(scope, &join.relation, context)?;
            match &join.join_operator {
                JoinOperator::Join(JoinConstraint::On(on)) | JoinOperator::Inner(JoinConstraint::On(on)) => {
                    scope.filters.push(on);
                }
                JoinOperator::Left(JoinConstraint::On(on)) | JoinOperator::LeftOuter(JoinConstraint::On(on)) => {
                    self.forget_filters(known_uses);
                    scope.outer_filters.push(on);
                    scope.relations[first..].iter_mut().for_each(|relation| relation.is_outer_joined = true);
                }
                _ => {}
            }
        }
        Some(())
    }

    fn add_relation<'a>(&mut self, scope: &mut Scope<'a>, factor: &'a TableFactor, context: Context) -> Option<()> {
        let mut used = TableUse::default();
        let alias = match factor {
            TableFactor::NestedJoin { table_with_joins, .. } => {
                return self.add_joins(scope, table_with_joins, context);
            }
            TableFactor::Table { name, alias, args: None, .. } => {
                let Context { is_summary, has_limit, locks, .. } = context;
                used = TableUse { is_summary, has_limit, locks, ..table(name) };
                alias
            }
            TableFactor::Derived { subquery, alias, .. } => {
                self.query(subquery, Context { is_result: false, ..context })?;
                alias
            }
            _ => &None,
        };

        let alias = alias.as_ref().map_or_else(|| used.table.clone(), |alias| lower(&alias.name));
        if self.common_tables.contains(&used.table) {
            used.table.clear();
        }
        scope.relations.push(Relation { alias, used, is_outer_joined: false, is_cross_joined: false });
        Some(())
    }

    fn update(&mut self, update: &Update, context: Context) -> Option<()> {
        let joined = match &update.from {
            Some(UpdateTableFromKind::BeforeSet(tables) | UpdateTableFromKind::AfterSet(tables)) => &tables[..],
            None => &[],
        };
        let mut scope =
            self.scope([&update.table].into_iter().chain(joined), update.selection.as_ref(), Context::default())?;
        self.stored_values(update.assignments.iter().map(|assignment| &assignment.value))?;

        // MySQL updates any table of a join. Without the schema, a column without a qualifier may belong to each.
        let has_join = !update.table.joins.is_empty();
        for assignment in &update.assignments {
            let qualifier = assigned_columns(assignment).first().and_then(|column| Qualified::of(column).qualifier);
            let owners = scope.owners(qualifier.as_deref().filter(|_| has_join));
            for Relation { used: target, .. } in owners.take(if has_join { usize::MAX } else { 1 }) {
                target.verb = SqlVerb::Update;
                target.is_result = context.is_result;
                target.has_other_conditions |= update.limit.is_some();
                target.assignments.extend(assignments(std::slice::from_ref(assignment), operand));
            }

            // The other tables supply values, as in `SET total = sums.total`.
            for Qualified { qualifier, name } in Mentions::of(&assignment.value).columns {
                let sources = scope.owners(qualifier.as_deref()).filter(|source| source.used.verb == SqlVerb::Select);
                sources.for_each(|source| _ = source.used.projected.names.insert(name.clone()));
            }
        }

        scope
            .relations
            .iter()
            .find(|relation| relation.used.verb == SqlVerb::Update && !relation.used.table.is_empty())?;
        self.finish(scope);
        Some(())
    }

    fn delete(&mut self, delete: &Delete, context: Context) -> Option<()> {
        let (FromTable::WithFromKeyword(from) | FromTable::WithoutKeyword(from)) = &delete.from;
        let tables = from.iter().chain(delete.using.iter().flatten());
        let mut scope = self.scope(tables, delete.selection.as_ref(), Context::default())?;

        for at in 0..delete.tables.len().max(1) {
            let alias = delete.tables.get(at).map(|name| Qualified::of(name).name);
            let target = &mut scope.owners(alias.as_deref()).next()?.used;
            target.verb = SqlVerb::Delete;
            target.is_result = context.is_result;
            target.has_other_conditions |= delete.limit.is_some();
        }
        self.finish(scope);
        Some(())
    }

    fn insert(&mut self, insert: &Insert, context: Context) -> Option<()> {
        let TableObject::TableName(name) = &insert.table else { return None };

        let known_uses = self.uses.len();
        let rows = match &insert.source {
            Some(source) => {
                self.query(source, Context { is_summary: true, ..Context::default() })?;
                inserted_rows(&insert.columns, &source.body)
            }
            None => vec![assignments(&insert.assignments, operand)],
        };
        let has_subquery = self.uses[known_uses..].iter().any(|used| used.role != UseRole::Value);

        let is_result = context.is_result && rows.len() == 1;
        for assignments in rows {
            let row = TableUse { verb: SqlVerb::Insert, assignments, has_subquery, is_result, ..table(name) };
            self.uses.push(with_conflict_clause(row, insert));
        }
        Some(())
    }
}

fn table(name: &ObjectName) -> TableUse {
    let Qualified { qualifier, name } = Qualified::of(name);
    TableUse { schema: qualifier, table: name, ..TableUse::default() }
}

fn assignments(list: &[Assignment], value_of: impl Fn(&Expr) -> SqlOperand) -> Vec<ColumnAssignment> {
    list.iter().flat_map(|each| assign(assigned_columns(each), std::iter::repeat(value_of(&each.value)))).collect()
}

fn assigned_columns(assignment: &Assignment) -> &[ObjectName] {
    match &assignment.target {
        AssignmentTarget::ColumnName(column) => std::slice::from_ref(column),
        AssignmentTarget::Tuple(columns) => columns,
    }
}

fn assign(columns: &[ObjectName], values: impl Iterator<Item = SqlOperand>) -> Vec<ColumnAssignment> {
    columns
        .iter()
        .zip(values)
        .map(|(column, value)| ColumnAssignment { column: Qualified::of(column).name, value })
        .collect()
}

fn inserted_rows(columns: &[ObjectName], source: &SetExpr) -> Vec<Vec<ColumnAssignment>> {
    match source {
        SetExpr::Values(values) => {
            values.rows.iter().map(|row| assign(columns, row.content.iter().map(operand))).collect()
        }
        SetExpr::Select(select) => {
            let values = select.projection.iter().map_while(|item| match item {
                SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => Some(operand(expr)),
                _ => None,
            });
            vec![assign(columns, values)]
        }
        _ => vec![Vec::new()],
    }
}

/// Applies what an `INSERT` does if its row exists. The conflict target becomes the conditions.
fn with_conflict_clause(mut row: TableUse, insert: &Insert) -> TableUse {
    if let Some(OnInsert::OnConflict(OnConflict {
        conflict_target: Some(ConflictTarget::Columns { columns: key, .. }),
        ..
    })) = &insert.on
    {
        let conditions =
            key.iter().map(lower).map(|column| Some(RowCondition::equal(&column, row.assigned(&column)?.clone())));
        row.conditions = conditions.collect::<Option<_>>().unwrap_or_default();
    }

    let updates = match &insert.on {
        Some(OnInsert::DuplicateKeyUpdate(updates)) => updates,
        Some(OnInsert::OnConflict(OnConflict { action: OnConflictAction::DoUpdate(update), .. })) => {
            let tested = update.selection.iter().flat_map(|guard| Mentions::of(guard).columns);
            row.tested = tested.map(|column| column.name).collect();
            &update.assignments
        }
        clause => {
            if insert.replace_into || insert.or == Some(SqliteOnConflict::Replace) {
                row.verb = SqlVerb::Update;
                row.if_present = IfPresent::Update;
            } else if clause.is_some() || insert.ignore || insert.or == Some(SqliteOnConflict::Ignore) {
                row.if_present = IfPresent::Skip;
            }
            return row;
        }
    };

    let assignments = assignments(updates, |value| match proposed_column(value) {
        Some(column) => row.assigned(&column.name).cloned().unwrap_or(SqlOperand::Opaque),
        None => operand(value),
    });
    TableUse { verb: SqlVerb::Update, if_present: IfPresent::Update, assignments, ..row }
}

/// The column in `EXCLUDED.a` or `VALUES(a)`.
fn proposed_column(value: &Expr) -> Option<Qualified> {
    match bare(value).expression {
        Expr::Function(function) => Qualified::column(argument_of(function, &["values"])?),
        column => Qualified::column(column).filter(|column| column.qualifier.as_deref() == Some("excluded")),
    }
}
