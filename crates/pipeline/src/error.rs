//! Why a question about traces could not be answered.

use std::fmt;

/// An error of [`analyze`](crate::analyze) or [`query`](crate::query).
#[derive(Debug)]
pub enum Error {
    /// The filter is invalid, or names a service, an operation or a trace that no span has.
    Filter(String),
    /// A condition, or a field that is grouped by or measured, is invalid.
    Condition(String),
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Filter(message) | Self::Condition(message)) = self;
        formatter.write_str(message)
    }
}

impl std::error::Error for Error {}

impl From<Error> for String {
    fn from(error: Error) -> Self {
        error.to_string()
    }
}
