//! A recorded value that a sentence quotes.
//!
//! Analyses do not know what the user wants redacted, and may run in another process. So a sentence contains the quotation as it
//! displays, and the report carries the quotation beside it. Redaction then does not depend on the wording.

use serde::{Deserialize, Serialize};
use std::fmt;

/// A value that may be sensitive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quotation {
    /// The attribute, whose name decides what is redacted. Without one, all of the value is.
    pub attribute: Option<String>,
    /// The value as it was recorded.
    pub value: String,
}

impl fmt::Display for Quotation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.attribute {
            Some(attribute) => write!(f, "{attribute}={}", self.value),
            None => write!(f, "`{}`", self.value),
        }
    }
}
