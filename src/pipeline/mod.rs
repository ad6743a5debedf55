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
//! `spill` repeats a verb in partitions if the measured memory asks for it; `any_size` has such verbs, and `fold_traces` for
//! new ones.

mod any_size;
mod attempt;
#[cfg(feature = "backends")]
mod backend;
pub(crate) mod by_test;
mod check;
pub(crate) mod cluster;
mod context;
mod converted_file;
mod exhibit;
#[cfg(any(feature = "collect", feature = "mcp"))]
pub(crate) mod explorer;
mod filter;
mod gate;
mod glance;
mod inputs;
pub(crate) mod kept;
mod memory;
mod output_file;
mod races;
mod released;
mod search;
mod shell;
mod spill;
pub(crate) mod systems;
mod trace_conditions;
mod traces;

#[doc(hidden)]
pub use any_size::fold_traces;
pub use any_size::{analyze_inputs, diff_inputs};
pub(crate) use any_size::{analyze_paths, diff_paths, read_or_convert};
#[doc(hidden)]
pub use check::acknowledgments::early_acknowledgment;
pub use check::clocks::{OperationOrder, clocks_within};
pub use check::request::{CheckOptions, CheckRequest};
#[doc(hidden)]
pub use cluster::analyze_in_partitions;
#[doc(hidden)]
pub use cluster::convert_pieces::convert_in_pieces;
#[doc(hidden)]
pub use cluster::diff::diff_in_partitions;
#[doc(hidden)]
pub use cluster::query_inputs::query_inputs;
pub use context::{Context, Done, Limits, Progress};
pub(crate) use converted_file::ConvertedFile;
pub use filter::{Filter, Moment, TracePrefix};
pub use gate::baseline::{BaselineUpdate, is_conclusive, update_baseline};
pub use gate::plan::{Plan, PlannedExpectation, consensus_names, ignore_rules, key_mode, with_defaults};
#[cfg(feature = "collect")]
pub(crate) use glance::exhibit_glance;
#[cfg(feature = "collect")]
pub(crate) use inputs::merged::FILES_PER_MERGE;
#[doc(hidden)]
pub use inputs::pushdown::{Scale, fits, read_if_fitting, read_selected};
pub use inputs::read::{Data, Inputs, read, read_bytes, readable_format};
pub use memory::available_memory;
pub use output_file::{OutputFile, discard_unfinished};
pub(crate) use races::races_in;
pub use races::{RaceOptions, races};
pub use released::{check, check_each, gate};
pub(crate) use search::has_comparison;
pub(crate) use shell::{input_again, quoted};
pub(crate) use systems::demo::demonstrate_in_full;
pub use systems::demo::{Demonstration, demonstrate};
pub use systems::sealed::explain_sealed;
pub use systems::simulate::{
    SimulateOptions, describe, kill_mutants, play_script, simulate, simulate_and_explain, simulate_seeds, traces,
};
pub use systems::small::{simulate_exhaustively, sweep};
pub use systems::trial::{ClusterTest, Guarantee};
pub(crate) use traces::analyze::full_analysis;
pub use traces::analyze::{AnalyzeOptions, analyze};
pub use traces::convert::convert;
pub(crate) use traces::convert::writable_format;
pub use traces::diff::diff;
#[doc(hidden)]
pub use traces::diff::{DiffOptions, full_diff};
#[doc(hidden)]
pub use traces::division::Division;
pub use traces::listing::TraceOrder;
pub(crate) use traces::listing::TraceSort;
pub use traces::order::{OrderQuestion, SpanName, order};
pub use traces::query::{QueryOptions, query};
