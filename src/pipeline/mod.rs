//! The functions behind the verbs of the command line. Each takes data and options and returns a
//! [`Report`](crate::outcome::Report).
//!
//! [`read`] turns paths into [`Data`], which [`analyze`], [`query`], [`check`], [`order`], [`diff`] and [`convert`] take. [`gate`] runs a
//! `causet.toml`, and [`simulate`] runs an included algorithm. Each takes a [`Context`] with limits, progress and
//! cancellation. Nothing here prints, exits, reads arguments or uses a terminal, so that tests, services and the
//! command line can call the same functions.
//!
//! [`CheckRequest`] and [`Plan::run`] return a [`FullReport`](crate::outcome::FullReport), which also has assumptions and
//! warnings.

mod acknowledgments;
mod analyze;
#[cfg(feature = "backends")]
mod backend;
mod baseline;
mod check;
mod check_results;
mod check_spans;
mod clocks;
pub(crate) mod cluster;
mod context;
mod convert;
mod convert_pieces;
mod demo;
mod diff;
mod division;
mod exhibit;
mod faults;
mod filter;
mod gate;
mod logs;
mod memory;
mod merge;
mod once;
mod order;
mod output_file;
mod own_model;
mod plan;
mod promises;
mod pushdown;
mod query;
mod query_inputs;
mod read;
mod released;
mod repair;
mod replays;
mod sealed;
pub(crate) mod shrink_run;
mod simulate;
mod small;
mod suggest;
mod trial;
mod undecided;
mod unread;
mod why;
mod workload;

#[doc(hidden)]
pub use acknowledgments::early_acknowledgment;
pub(crate) use analyze::full_analysis;
pub use analyze::{AnalyzeOptions, analyze};
pub use baseline::{BaselineUpdate, is_conclusive, update_baseline};
pub use check::{CheckOptions, CheckRequest};
pub use clocks::{OperationOrder, clocks_within};
#[doc(hidden)]
pub use cluster::analyze_in_partitions;
pub use context::{Context, Done, Limits, Progress};
pub use convert::convert;
#[doc(hidden)]
pub use convert_pieces::convert_in_pieces;
pub(crate) use demo::demonstrate_in_full;
pub use demo::{Demonstration, demonstrate};
pub use diff::diff;
#[doc(hidden)]
pub use diff::{DiffOptions, diff_in_partitions, full_diff};
#[doc(hidden)]
pub use division::Division;
pub use filter::{Filter, Moment, TracePrefix};
pub use memory::available_memory;
pub use order::{OrderQuestion, SpanName, order};
pub use output_file::{OutputFile, discard_unfinished};
pub use plan::{Plan, PlannedExpectation, consensus_names, ignore_rules, key_mode, with_defaults};
#[doc(hidden)]
pub use pushdown::{Scale, fits, read_if_fitting, read_selected};
pub use query::{QueryOptions, query};
#[doc(hidden)]
pub use query_inputs::query_inputs;
pub use read::{Data, Inputs, read, read_bytes, readable_format};
pub use released::{check, check_each, gate};
pub use sealed::explain_sealed;
pub use simulate::{
    SimulateOptions, describe, kill_mutants, play_script, simulate, simulate_and_explain, simulate_seeds, traces,
};
pub use small::{simulate_exhaustively, sweep};
pub use trial::{ClusterTest, Guarantee};
