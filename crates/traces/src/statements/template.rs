//! What a statement does, independent of its values and its dialect. All names are in lower case.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A statement, or several in one text.
#[derive(Debug)]
pub struct Template {
    /// The text on one line, without values.
    pub shape: String,
    /// Whether it consists of commands of a key-value store, and not of SQL.
    pub is_key_value: bool,
    /// What it does, in order.
    pub steps: Vec<StatementStep>,
}

impl Template {
    /// Whether some of its effects are unknown.
    pub fn is_unreadable(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, StatementStep::Unreadable { .. }))
    }

    /// Whether it may change rows.
    pub fn may_write(&self) -> bool {
        self.table_uses().any(|used| used.verb != SqlVerb::Select)
            || self.steps.iter().any(|step| matches!(step, StatementStep::Unreadable { may_write: true }))
    }

    /// Its reads and writes.
    pub fn table_uses(&self) -> impl Iterator<Item = &TableUse> {
        self.steps.iter().filter_map(|step| match step {
            StatementStep::Use(used) => Some(&**used),
            _ => None,
        })
    }
}

/// One effect of a statement.
#[derive(Debug)]
pub enum StatementStep {
    /// Reads or writes rows.
    Use(Arc<TableUse>),

    /// Begins a transaction.
    Begin,
    /// Sets the isolation of the transaction.
    Isolate(SqlIsolation),
    /// Commits the transaction.
    Commit,
    /// Rolls back the transaction.
    Rollback,
    /// Sets a savepoint.
    Savepoint(String),
    /// Releases a savepoint.
    Release(String),
    /// Rolls back to a savepoint.
    RollbackTo(String),

    /// Takes an advisory lock or locks a table.
    Lock {
        /// Whether the lock outlives the transaction.
        is_of_session: bool,
        /// Whether a function takes it. Unlike `LOCK TABLE`, its query has a snapshot.
        is_in_query: bool,
    },
    /// Releases a lock of the session.
    Unlock,
    /// Makes the next transaction of Redis conditional.
    Watch,
    /// Ends that.
    Unwatch,

    /// Chooses the schema or database of unqualified names.
    UseSchema(SqlOperand),
    /// Creates a table that only this session sees.
    CreateTemporary(String),
    /// Sets a variable of the application, by which row-level security may select a tenant.
    SetVariable(SqlOperand),

    /// Names no table, but passes values to a function that may read or write any.
    CallFunction,
    /// Could not be parsed, or has effects that its text does not show.
    Unreadable {
        /// Whether it may change rows.
        may_write: bool,
    },
}

/// The isolation of a transaction, weakest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SqlIsolation {
    /// Each statement has its own snapshot.
    #[default]
    ReadCommitted,
    /// The transaction has one snapshot.
    RepeatableRead,
    /// The database aborts transactions that would form a cycle.
    Serializable,
}

/// What a statement does to the rows of a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SqlVerb {
    /// Reads them.
    #[default]
    Select,
    /// Adds one.
    Insert,
    /// Changes them.
    Update,
    /// Removes them.
    Delete,
}

impl SqlVerb {
    /// The word of SQL.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Select => "SELECT",
            Self::Insert => "INSERT",
            Self::Update => "UPDATE",
            Self::Delete => "DELETE",
        }
    }
}

/// What a use of a table is to its statement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum UseRole {
    /// It is a write, or part of a statement that only reads.
    #[default]
    Main,
    /// A write of the same statement selects its rows by this read.
    Condition,
    /// A write of the same statement stores the result of this read.
    Value,
    /// It is a key of a script of Redis.
    Script,
    /// It stands for a read that can't be parsed, or for a command whose rows are not modeled.
    NotUnderstood,
}

/// What happens if the row or key of a write exists already.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IfPresent {
    /// The statement does not say.
    #[default]
    Unspecified,
    /// Nothing is written, as with `ON CONFLICT DO NOTHING` or `NX`.
    Skip,
    /// The statement may be skipped: it has an option that is redacted, or a handler of exceptions.
    MaybeSkip,
    /// The row is updated. An upsert is an update of the row that its conflict target selects.
    Update,
}

/// Some columns of a table.
#[derive(Clone, Debug, Default)]
pub struct ColumnSet {
    /// Whether it has all, as `*` does.
    pub is_all: bool,
    /// Those that are named.
    pub names: BTreeSet<String>,
}

impl ColumnSet {
    /// Whether it has a column.
    pub fn contains(&self, column: &str) -> bool {
        self.is_all || self.names.contains(column)
    }
}

/// One mention of a table in a statement. Each row of an `INSERT` is one, and so is each key of a command.
#[derive(Clone, Debug, Default)]
pub struct TableUse {
    /// What it does.
    pub verb: SqlVerb,
    /// What it is to its statement.
    pub role: UseRole,
    /// Whether it stands for a command that is not understood, and is not known to be read-only.
    pub may_write: bool,
    /// The qualifier of the table's name.
    pub schema: Option<String>,
    /// Empty for a key-value store.
    pub table: String,
    /// The columns that the result is made of.
    pub projected: ColumnSet,
    /// The columns that select the rows.
    pub tested: BTreeSet<String>,
    /// The terms that narrow the result of the whole statement, apart from joins. Each is named by its columns: `owner|shared`.
    pub filters: BTreeSet<String>,
    /// Conditions that each selected row meets.
    pub conditions: Vec<RowCondition>,
    /// Whether something else also selects the rows, such as a join, a disjunction or a function.
    pub has_other_conditions: bool,
    /// The equalities among those other conditions: the sides of an `OR`, and `LIKE`.
    pub alternatives: Vec<RowCondition>,
    /// Whether a write depends on a subquery.
    pub has_subquery: bool,
    /// The columns that a write sets.
    pub assignments: Vec<ColumnAssignment>,
    /// What a write does if its row exists.
    pub if_present: IfPresent,
    /// Whether the rows of the result, and so their count and their ids, are rows of this table.
    pub is_result: bool,
    /// Whether the result only says how many rows there are, or aggregates them.
    pub is_summary: bool,
    /// Whether the number of rows is limited.
    pub has_limit: bool,
    /// Whether a read locks its rows.
    pub locks: bool,
    /// Whether a key is written with a lifetime.
    pub expires: bool,
}

impl TableUse {
    /// Whether it is a read inside of a statement that writes.
    pub fn is_embedded(&self) -> bool {
        matches!(self.role, UseRole::Condition | UseRole::Value)
    }

    /// Whether it waits for the locks of its rows, and then sees their latest versions.
    pub fn locks_rows(&self) -> bool {
        self.locks || self.verb != SqlVerb::Select
    }

    /// What a write assigns to a column.
    pub fn assigned(&self, column: &str) -> Option<&SqlOperand> {
        self.assignments.iter().find(|assignment| assignment.column == column).map(|assignment| &assignment.value)
    }

    /// The conditions that list the values of a column.
    pub fn equalities(&self) -> impl Iterator<Item = &RowCondition> {
        self.conditions.iter().filter(|condition| condition.is_equality())
    }

    /// What is assigned to a column, or else what it must be equal to.
    pub(super) fn operands_of(&self, column: &str) -> &[SqlOperand] {
        let compared = self.equalities().find(|condition| condition.column == column);
        let assigned = self.assigned(column).map(std::slice::from_ref);
        assigned.or(compared.map(|condition| &*condition.operands)).unwrap_or_default()
    }
}

/// A column compared with values. `a >= 3` is the negation of `a < 3`, and `a IN (1, 2)` is an equality with two operands.
#[derive(Clone, Debug)]
pub struct RowCondition {
    /// The column.
    pub column: String,
    /// How the column relates to at least one operand.
    pub ordering: Ordering,
    /// The values.
    pub operands: Vec<SqlOperand>,
    /// Whether the opposite is required.
    pub is_negated: bool,
    /// Whether upper and lower case are equal.
    pub ignores_case: bool,
}

impl RowCondition {
    pub(super) fn equal(column: &str, operand: SqlOperand) -> Self {
        Self {
            column: column.to_owned(),
            ordering: Ordering::Equal,
            operands: vec![operand],
            is_negated: false,
            ignores_case: false,
        }
    }

    /// Whether the column has one of the values.
    pub fn is_equality(&self) -> bool {
        self.ordering.is_eq() && !self.is_negated
    }
}

/// A column and its new value.
#[derive(Clone, Debug)]
pub struct ColumnAssignment {
    /// The column.
    pub column: String,
    /// The value.
    pub value: SqlOperand,
}

/// The value of a literal or a parameter. Drivers send numbers and their text alike, so both are text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SlotValue {
    /// It is not recorded.
    Unknown,
    /// `NULL`.
    Null,
    /// A string, a number, `true`, `false` or a time.
    Text(String),
    /// An array, or the list of `IN`.
    List(Vec<SlotValue>),
}

/// Where a value comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SqlOperand {
    /// A literal or a parameter, by its position among those of the text.
    Slot(usize),
    /// A keyword such as `NULL`, or a name.
    Constant(SlotValue),
    /// The time of the server.
    Now,
    /// Arithmetic on the stored data, as in `balance + 1`.
    Increment,
    /// Otherwise computed from the stored data, as in `GREATEST(bid, 5)`.
    Derived,
    /// The result of a subquery, which reads a snapshot.
    Queried,
    /// Computed from values of the client, or a default.
    Opaque,
}

impl SqlOperand {
    /// Whether the server computes it from the current data.
    pub fn is_relative(&self) -> bool {
        matches!(self, Self::Increment | Self::Derived)
    }

    /// The value, if it is recorded and neither null nor a list.
    pub fn text<'a>(&'a self, slots: &'a [SlotValue]) -> Option<&'a str> {
        let value = match self {
            Self::Slot(slot) => slots.get(*slot)?,
            Self::Constant(value) => value,
            _ => return None,
        };
        match value {
            SlotValue::Text(text) => Some(text),
            _ => None,
        }
    }
}
