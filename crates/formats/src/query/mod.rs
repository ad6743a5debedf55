//! Spans as tables: a polars `DataFrame` for programs, and the grouping behind `pipeline::query`.
//!
//! [`polars`] is the version that the frames belong to. Its lazy and SQL features are off; a program that needs them
//! enables them in its own dependency on the same version.

mod field;
mod frame;
mod group;
mod order;

pub use field::{SpanField, split_fields, text_of};
pub use frame::{polars, span_frame};
pub use group::{AttributeMeasure, Groups};
pub use order::GroupOrder;
