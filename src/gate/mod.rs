//! The gate: judges traces and histories by the checks and expectations of `causet.toml`.
//!
//! An expectation is parsed ([`syntax`]), the traces give evidence for it (`evidence.rs`), which merges across
//! partitions, and it is evaluated ([`judge()`]). [`baseline`] and [`suppress`] excuse known and accepted problems; [`rules`] converts
//! configured extraction rules into those of [`crate::extract`]. Nothing here reads a file or a clock.

mod attributes;
pub mod baseline;
mod claims;
pub mod complete;
mod evidence;
pub mod judge;
mod keyed;
mod limit;
mod measure;
mod metrics;
mod per_trace;
mod precedence;
mod requests;
pub mod rules;
mod subject;
pub mod suppress;
mod tally;

/// The grammar of expectations.
pub mod syntax {
    pub use crate::conditions::syntax::*;

    aliases! {
        Kind = gate::syntax::NodeKind;
        Wrong = gate::syntax::SyntaxError;
    }
}

pub(crate) use evidence::Evidence;
pub use judge::{Expression, contradictions, judge, parse};
pub(crate) use metrics::Results;

/// The documentation of the expression language and the file, for `causet explain gate`.
pub const DOCUMENTATION: &str = include_str!("documentation.md");

aliases! {
    Expectation = gate::Expression;
}
