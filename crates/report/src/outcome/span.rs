//! References to spans, and positions in inputs.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A reference to a span.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct SpanRef {
    /// The trace id: 32 hexadecimal digits.
    pub trace_id: String,
    /// The span id: 16 hexadecimal digits.
    pub span_id: String,
    /// The service; empty, like `operation`, if the span is not in the data.
    pub service: String,
    /// The name of the span.
    pub operation: String,
    /// Position of the span in the input, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
}

/// A position in an input.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Place {
    /// Path of the input.
    pub input: String,
    /// The position.
    #[serde(flatten)]
    pub position: Position,
}

/// A position in an input, counted after decompression.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Position {
    /// The line, from 1.
    Line(u64),
    /// The byte, from 0.
    Byte(u64),
    /// The row of a table, from 0.
    Row(u64),
}

impl Place {
    /// The line number; 1 if it is unknown.
    pub fn line(&self) -> u64 {
        match self.position {
            Position::Line(line) => line,
            Position::Byte(_) | Position::Row(_) => 1,
        }
    }
}
