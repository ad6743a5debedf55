//! The roles and words of a rule. They mean what they mean in `[history]`, so the readers of histories implement them.

use causet_checkers::history::{Status, Value};
use std::fmt::Debug;

/// What the templates of a rule have made of a span.
#[derive(Clone, Debug)]
pub struct RuledOperation {
    /// The name of the operation.
    pub function: String,
    /// `None` if the span has no input.
    pub input: Option<Value>,
    /// `None` if the span has no output.
    pub output: Option<Value>,
    /// At first, the status of the span.
    pub status: Status,
    /// The result of the template `status`.
    pub status_word: Option<String>,
    /// Whether the span has an end.
    pub has_ended: bool,
    /// Whether the store refused it for a reason that models check, so that it needs no output.
    pub is_refused: bool,
}

/// An attribute that has a role.
#[derive(Clone, Debug)]
pub struct RoleAttribute {
    /// Its key, or several that are separated by `|`.
    pub key: String,
    /// Whether it is a condition or a version. If no span has it, its key is probably misspelled.
    pub is_expected: bool,
}

/// Gives a meaning to the status of an operation, and to attributes beside its input and output.
pub trait RuleRoles: Debug + Send + Sync {
    /// The attributes that it reads.
    fn attributes(&self) -> &[RoleAttribute];

    /// Makes the status word and these attributes, which are a map by key, part of the operation.
    ///
    /// # Errors
    /// Which value does not fit its role.
    fn apply(&self, operation: &mut RuledOperation, attributes: &Value) -> Result<(), String>;
}
