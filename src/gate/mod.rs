//! The gate: judges traces and histories by the checks and expectations of `causet.toml`.
//!
//! An expectation is parsed ([`syntax`]), its names are resolved in the data (`conditions`), and it is evaluated
//! ([`judge()`], `measure.rs`). [`baseline`] and [`suppress`] excuse known and accepted problems; [`rules`] converts
//! configured extraction rules into those of [`crate::extract`]. Nothing here reads a file or a clock.

mod attributes;
pub mod baseline;
pub mod complete;
pub mod judge;
mod measure;
mod requests;
pub mod rules;
pub mod suppress;

/// The grammar of expectations.
pub mod syntax {
    pub use crate::conditions::syntax::*;

    aliases! {
        Kind = gate::syntax::NodeKind;
        Wrong = gate::syntax::SyntaxError;
    }
}

pub use judge::{Expression, contradictions, judge, parse};

/// The documentation of the expression language and the file, for `causet explain gate`.
pub const DOCUMENTATION: &str = include_str!("documentation.md");

aliases! {
    Expectation = gate::Expression;
}
