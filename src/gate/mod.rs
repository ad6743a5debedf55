//! The gate: judges traces and histories by the checks and expectations of `causet.toml`.
//!
//! An expectation is parsed ([`syntax`]), its names are resolved in the data (`condition.rs`), and it is evaluated
//! ([`judge()`], `measure.rs`). [`baseline`] and [`suppress`] excuse known and accepted problems; [`rules`] converts
//! configured extraction rules into those of [`crate::extract`]. Nothing here reads a file or a clock.

pub mod baseline;
pub mod complete;
pub(crate) mod condition;
pub mod judge;
mod measure;
pub mod rules;
pub mod suppress;
pub mod syntax;

pub use crate::deprecated::gate::*;
pub use judge::{Expression, contradictions, judge, parse};

/// The documentation of the expression language and the file, for `causet explain gate`.
pub const DOCUMENTATION: &str = include_str!("documentation.md");
