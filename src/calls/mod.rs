//! What the spans of traces mean: which span calls which, what an operation and a request are, and what has failed.

mod conventions;
mod failure;
mod family;
pub(crate) mod waiting;

pub use conventions::Peers;
pub use failure::Failures;
pub(crate) use family::SpanIndex;
pub use family::{Family, linked_spans};
