//! The functions behind the verbs of the command line. Each takes data and options and returns a
//! [`Report`](crate::outcome::Report).
//!
//! [`read`] turns paths into [`Data`], which [`analyze`], [`query`], [`check`], [`order`], [`diff`] and [`convert`] take. [`gate`] runs a
//! `causet.toml`, and [`simulate`] runs an included algorithm. Each takes a [`Context`] with limits, progress and
//! cancellation. Nothing here prints, exits, reads arguments or uses a terminal, so that tests, services and the
//! command line can call the same functions.
//!
//! [`analyze_inputs`], [`diff_inputs`] and the gate read their inputs themselves, so these may be larger than the memory limit.
//!
//! [`CheckRequest`] and [`Plan::run`] return a [`FullReport`](crate::outcome::FullReport), which also has assumptions and
//! warnings.
//!
//! `inputs::spill` repeats a verb in partitions if the measured memory asks for it; `any_size` has such verbs, and `fold_traces` for
//! new ones.

mod any_size;
#[cfg(feature = "backends")]
mod backend;
mod check;
pub(crate) mod cluster;
mod context;
mod gate;
mod inputs;
mod output;
pub(crate) mod systems;
mod traces;

pub use crate::compat::plan::{Plan, consensus_names, ignore_rules, update_baseline, with_defaults};
pub use crate::compat::verbs::{
    Demonstration, analyze, analyze_inputs, check, check_each, demonstrate, diff, diff_inputs, gate, is_conclusive,
    kill_mutants, order, play_script, query, races, simulate, simulate_and_explain, simulate_exhaustively,
    simulate_seeds, sweep,
};
pub(crate) use any_size::by_test;
#[cfg(any(feature = "collect", feature = "mcp"))]
pub(crate) use any_size::explorer;
#[doc(hidden)]
pub use any_size::fold_traces;
pub(crate) use any_size::{analyze_paths, diff_paths, read_or_convert};
#[doc(hidden)]
pub use check::acknowledgments::early_acknowledgment;
pub use check::clocks::{OperationOrder, clocks_within};
#[cfg(feature = "collect")]
pub(crate) use check::journal;
pub use check::request::{CheckOptions, CheckRequest};
pub(crate) use check::witness::WitnessFile;
#[doc(hidden)]
pub use cluster::analyze_in_partitions;
#[doc(hidden)]
pub use cluster::convert_pieces::convert_in_pieces;
#[doc(hidden)]
pub use cluster::diff::diff_in_partitions;
#[doc(hidden)]
pub use cluster::query_inputs::query_inputs;
pub use context::filter::{Filter, Moment, TracePrefix};
pub(crate) use context::memory::address_space_limit;
pub use context::memory::available_memory;
pub(crate) use context::search::has_comparison;
pub(crate) use context::shell::{input_again, quoted};
pub use context::{Context, Done, Limits, Progress};
pub use gate::baseline::BaselineUpdate;
pub use gate::plan::{PlannedExpectation, key_mode};
pub(crate) use gate::{plan, presence};
pub(crate) use inputs::kept;
#[cfg(feature = "collect")]
pub(crate) use inputs::merged::FILES_PER_MERGE;
#[doc(hidden)]
pub use inputs::pushdown::{Scale, fits, read_if_fitting, read_selected};
pub use inputs::read::{Data, Inputs, read, read_bytes, readable_format};
pub(crate) use output::converted_file::ConvertedFile;
pub use output::output_file::{OutputFile, discard_unfinished};
pub use systems::sealed::explain_sealed;
pub use systems::simulate::{SimulateOptions, describe, traces};
pub use systems::trial::{ClusterTest, Guarantee};
pub use traces::analyze::AnalyzeOptions;
pub use traces::convert::convert;
pub(crate) use traces::convert::{convert_with_rules, writable_format};
#[doc(hidden)]
pub use traces::diff::DiffOptions;
#[doc(hidden)]
pub use traces::division::Division;
#[cfg(feature = "collect")]
pub(crate) use traces::glance::exhibit_glance;
pub use traces::listing::TraceOrder;
#[cfg(any(feature = "collect", feature = "mcp"))]
pub(crate) use traces::listing::TraceSort;
pub use traces::order::{OrderQuestion, SpanName};
pub use traces::query::QueryOptions;
pub use traces::races::RaceOptions;
pub(crate) use traces::races::races_in;

/// The verbs that return the inner form of the report. Their released namesakes above convert it.
#[doc(hidden)]
pub mod verbs {
    pub use super::any_size::races::races;
    pub use super::systems::demo::demonstrate;
    pub use super::systems::simulate::{kill_mutants, play_script, simulate, simulate_seeds};
    pub use super::systems::small::{simulate_exhaustively, sweep};
    pub use super::traces::{analyze::analyze, diff::diff, order::order, query::query};
}
