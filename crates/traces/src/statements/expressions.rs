//! Reads expressions of SQL: the columns that they name, and the conditions and values that they spell.

use super::{RowCondition, SlotValue, SqlOperand};
use sqlparser::ast::{
    BinaryOperator, DataType, Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Ident, InTarget,
    ObjectName, Query, UnaryOperator, Value, Visit, Visitor,
};
use std::cmp::Ordering;
use std::ops::ControlFlow;

const AGGREGATES: [&str; 7] = ["count", "sum", "avg", "min", "max", "bool_and", "bool_or"];
/// Functions whose result is a time.
const CLOCKS: [&str; 9] = [
    "to_timestamp",
    "from_unixtime",
    "now",
    "current_timestamp",
    "localtimestamp",
    "clock_timestamp",
    "statement_timestamp",
    "utc_timestamp",
    "current_date",
];

pub(super) fn lower(name: &Ident) -> String {
    name.value.to_lowercase()
}

/// A name, and the part before its last dot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Qualified {
    pub qualifier: Option<String>,
    pub name: String,
}

impl Qualified {
    fn from_parts<'a>(mut parts: impl DoubleEndedIterator<Item = &'a Ident>) -> Self {
        let name = parts.next_back().map(lower).unwrap_or_default();
        Self { qualifier: parts.next_back().map(lower), name }
    }

    pub(super) fn of(name: &ObjectName) -> Self {
        Self::from_parts(name.0.iter().filter_map(|part| part.as_ident()))
    }

    pub(super) fn column(expression: &Expr) -> Option<Self> {
        match expression {
            Expr::Identifier(name) if name.quote_style.is_none() && lower(name) == "default" => None,
            Expr::Identifier(name) => Some(Self { qualifier: None, name: lower(name) }),
            Expr::CompoundIdentifier(parts) => Some(Self::from_parts(parts.iter())),
            _ => None,
        }
    }
}

/// What an expression mentions outside of its subqueries.
#[derive(Default)]
pub(super) struct Mentions {
    pub columns: Vec<Qualified>,
    pub subqueries: Vec<Query>,
    pub has_aggregate: bool,
    has_clock: bool,
    depth: usize,
}

impl Mentions {
    pub(super) fn of(expression: &Expr) -> Self {
        let mut mentions = Self::default();
        _ = expression.visit(&mut mentions);
        mentions
    }
}

impl Visitor for Mentions {
    type Break = ();

    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<()> {
        if self.depth == 0 {
            self.subqueries.push(query.clone());
        }
        self.depth += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &Query) -> ControlFlow<()> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expression: &Expr) -> ControlFlow<()> {
        if self.depth == 0 {
            self.columns.extend(Qualified::column(expression));
            if let Expr::Function(function) = expression {
                let name = Qualified::of(&function.name).name;
                self.has_aggregate |= function.over.is_none() && AGGREGATES.contains(&&*name);
                self.has_clock |= CLOCKS.contains(&&*name);

                if let FunctionArguments::List(list) = &function.args
                    && let [FunctionArg::Unnamed(FunctionArgExpr::QualifiedWildcard(table)), ..] = &list.args[..]
                    && name != "count"
                {
                    self.columns.push(Qualified { qualifier: Some(Qualified::of(table).name), name: "*".to_owned() });
                }
            }
        }
        ControlFlow::Continue(())
    }
}

/// The one argument of a call of one of these functions.
pub(super) fn argument_of<'a>(function: &'a Function, names: &[&str]) -> Option<&'a Expr> {
    let FunctionArguments::List(list) = &function.args else { return None };
    let [FunctionArg::Unnamed(FunctionArgExpr::Expr(argument))] = &list.args[..] else { return None };
    names.contains(&&*Qualified::of(&function.name).name).then_some(argument)
}

/// An expression without its parentheses, casts and changes of case.
pub(super) struct Bare<'a> {
    pub expression: &'a Expr,
    pub ignores_case: bool,
}

pub(super) fn bare(mut expression: &Expr) -> Bare<'_> {
    let mut ignores_case = false;
    loop {
        if let Expr::Nested(inner) | Expr::Cast { expr: inner, .. } | Expr::Collate { expr: inner, .. } = expression {
            expression = inner;
        } else if let Expr::Function(function) = expression
            && let Some(argument) = argument_of(function, &["upper", "lower"])
        {
            expression = argument;
            ignores_case = true;
        } else {
            return Bare { expression, ignores_case };
        }
    }
}

fn boolean(value: bool) -> SqlOperand {
    SqlOperand::Constant(SlotValue::Text(value.to_string()))
}

pub(super) fn operand(expression: &Expr) -> SqlOperand {
    let value = match bare(expression).expression {
        Expr::Value(value) => &value.value,
        Expr::TypedString(typed) => &typed.value.value,
        // A bulk update chooses one of the client's values by the id.
        Expr::Case { conditions, else_result, .. }
            if !conditions
                .iter()
                .map(|when| &when.result)
                .chain(else_result.as_deref())
                .any(|result| operand(result).is_relative()) =>
        {
            return SqlOperand::Opaque;
        }
        computed => {
            let mentions = Mentions::of(computed);
            return match mentions.columns.is_empty() && mentions.subqueries.is_empty() {
                false if matches!(computed, Expr::BinaryOp { .. }) && mentions.subqueries.is_empty() => {
                    SqlOperand::Increment
                }
                false if mentions.columns.is_empty() => SqlOperand::Queried,
                false => SqlOperand::Derived,
                true if mentions.has_clock => SqlOperand::Now,
                true => SqlOperand::Opaque,
            };
        }
    };

    match value {
        Value::Number(slot, _) | Value::SingleQuotedString(slot) => {
            slot.parse().map_or(SqlOperand::Opaque, SqlOperand::Slot)
        }
        Value::Boolean(value) => boolean(*value),
        Value::Null => SqlOperand::Constant(SlotValue::Null),
        _ => SqlOperand::Opaque,
    }
}

/// The operands of a chain of `AND` or of `OR`, from left to right.
pub(super) fn chain<'a>(expression: &'a Expr, operator: &BinaryOperator) -> Vec<&'a Expr> {
    let mut terms = Vec::new();
    let mut pending = vec![expression];
    while let Some(expression) = pending.pop() {
        match expression {
            Expr::Nested(inner) => pending.push(inner),
            Expr::BinaryOp { left, op, right } if op == operator => pending.extend([&**right, &**left]),
            term => terms.push(term),
        }
    }
    terms
}

/// A condition, and the table or alias before its column.
pub(super) struct Comparison {
    pub qualifier: Option<String>,
    pub condition: RowCondition,
}

impl Comparison {
    fn new(column: &Expr, ordering: Ordering, operands: Vec<SqlOperand>) -> Option<Self> {
        // The date of a time is another value.
        if matches!(column, Expr::Cast { data_type: DataType::Date, .. }) {
            return None;
        }

        let Bare { expression, ignores_case } = bare(column);
        let Qualified { qualifier, name } = Qualified::column(expression)?;
        let are_values =
            operands.iter().all(|operand| matches!(operand, SqlOperand::Slot(_) | SqlOperand::Constant(_)));
        let condition = RowCondition { column: name, ordering, operands, is_negated: false, ignores_case };
        are_values.then_some(Self { qualifier, condition })
    }

    fn equal(column: &Expr, operand: SqlOperand) -> Option<Self> {
        Self::new(column, Ordering::Equal, vec![operand])
    }

    fn negated_if(mut self, is_negated: bool) -> Self {
        self.condition.is_negated ^= is_negated;
        self
    }

    /// The comparisons that together are equivalent to a term.
    pub(super) fn all_of(term: &Expr) -> Option<Vec<Self>> {
        let Expr::Between { expr, negated: false, low, high } = term else { return Some(vec![Self::of(term)?]) };
        Some(vec![Self::binary(expr, &BinaryOperator::GtEq, low)?, Self::binary(expr, &BinaryOperator::LtEq, high)?])
    }

    /// The equalities that suffice for a term. ORMs spell an equality without case as `LIKE`.
    pub(super) fn alternatives(term: &Expr) -> impl Iterator<Item = Self> {
        chain(term, &BinaryOperator::Or).into_iter().filter_map(|side| match side {
            Expr::ILike { negated: false, expr, pattern, .. } | Expr::Like { negated: false, expr, pattern, .. } => {
                let mut comparison = Self::equal(expr, operand(pattern))?;
                comparison.condition.ignores_case = true;
                Some(comparison)
            }
            side => Self::of(side),
        })
    }

    fn of(term: &Expr) -> Option<Self> {
        let null = SqlOperand::Constant(SlotValue::Null);
        match term {
            Expr::Nested(inner) => Self::of(inner),
            Expr::UnaryOp { op: UnaryOperator::Not, expr } => Some(Self::of(expr)?.negated_if(true)),
            Expr::IsNull(column) => Self::equal(column, null),
            Expr::IsNotNull(column) => Some(Self::equal(column, null)?.negated_if(true)),
            Expr::IsTrue(column) => Self::equal(column, boolean(true)),
            Expr::IsFalse(column) => Self::equal(column, boolean(false)),
            Expr::In { expr, target: InTarget::List(list), negated, .. } => {
                Some(Self::new(expr, Ordering::Equal, list.iter().map(operand).collect())?.negated_if(*negated))
            }
            Expr::AnyOp { left, compare_op: BinaryOperator::Eq, right, .. } => match bare(right).expression {
                Expr::Array(array) => Self::new(left, Ordering::Equal, array.elem.iter().map(operand).collect()),
                list => Self::equal(left, operand(list)),
            },
            Expr::BinaryOp { op: BinaryOperator::Or, .. } => Self::one_of(term),
            Expr::BinaryOp { left, op, right } => Self::binary(left, op, right),
            column => Self::equal(column, boolean(true)),
        }
    }

    fn binary(left: &Expr, operator: &BinaryOperator, right: &Expr) -> Option<Self> {
        let ordering = match operator {
            BinaryOperator::Eq | BinaryOperator::NotEq => Ordering::Equal,
            BinaryOperator::Lt | BinaryOperator::GtEq => Ordering::Less,
            BinaryOperator::Gt | BinaryOperator::LtEq => Ordering::Greater,
            _ => return None,
        };
        let is_negated = matches!(operator, BinaryOperator::NotEq | BinaryOperator::GtEq | BinaryOperator::LtEq);

        let comparison = Self::new(left, ordering, vec![operand(right)])
            .or_else(|| Self::new(right, ordering.reverse(), vec![operand(left)]))?;
        Some(comparison.negated_if(is_negated))
    }

    /// `a = 1 OR a = 2` is `a IN (1, 2)`.
    fn one_of(term: &Expr) -> Option<Self> {
        let terms = chain(term, &BinaryOperator::Or).into_iter();
        let mut equalities = terms.map(|term| Self::of(term).filter(|found| found.condition.is_equality()));

        let mut all = equalities.next()??;
        for next in equalities {
            let next =
                next.filter(|next| next.qualifier == all.qualifier && next.condition.column == all.condition.column)?;
            all.condition.operands.extend(next.condition.operands);
        }
        Some(all)
    }
}
