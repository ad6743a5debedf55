//! The operations of clients and their responses.

use causet_checkers::history::Value;
use std::borrow::Cow;

/// An operation for a client to call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientOperation {
    /// The operation's name in the model: `put`, `cas`, …
    pub function: Cow<'static, str>,
    /// The key of the object; `None` if there is only one object.
    pub key: Option<Value>,
    /// The input; nil if there is none.
    pub input: Value,
    /// The consistency level that the client requests, if the system has several; see [`Promise::level`].
    ///
    /// [`Promise::level`]: super::Promise::level
    pub level: Option<Cow<'static, str>>,
}

impl ClientOperation {
    /// An operation by its name.
    pub fn new(function: impl Into<Cow<'static, str>>, key: impl Into<Option<Value>>, input: Value) -> Self {
        Self { function: function.into(), key: key.into(), input, level: None }
    }

    /// The same operation at a consistency level.
    pub fn at(self, level: impl Into<Cow<'static, str>>) -> Self {
        Self { level: Some(level.into()), ..self }
    }
}

/// The outcome of an operation as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The operation took effect and returned this value.
    Ok(Value),
    /// The operation did not take effect, and never will.
    Fail,
    /// The outcome is unknown: the operation stays pending and may take effect at any time, or never.
    Unknown,
}
