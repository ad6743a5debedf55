//! The functions behind the subcommands of Causet: data and options in, a report out. Nothing here prints or exits.
//! `causet::pipeline` exports the part that is an API.
//!
//! `inputs::spill` repeats a verb in partitions if the measured memory asks for it; `any_size` has such verbs, and `fold_traces` for
//! new ones.

#[macro_use]
extern crate causet_report;

mod any_size;
#[cfg(feature = "backends")]
mod backend;
mod check;
pub mod cluster;
mod context;
mod gate;
mod inputs;
mod output;
mod released;
mod survey;
pub mod systems;
mod traces;

pub use any_size::by_test;
pub use any_size::explorer;
#[doc(hidden)]
pub use any_size::fold_traces;
pub use any_size::{analyze_paths, diff_paths, read_or_convert};

#[doc(hidden)]
pub use check::acknowledgments::early_acknowledgment;
pub use check::clocks::{OperationOrder, clocks_within};
pub use check::journal;
pub use check::request::{CheckOptions, CheckRequest};
pub use check::witness::WitnessFile;

#[doc(hidden)]
pub use cluster::analyze_in_partitions;
#[doc(hidden)]
pub use cluster::convert_pieces::convert_in_pieces;
#[doc(hidden)]
pub use cluster::diff_in_partitions;
#[doc(hidden)]
pub use cluster::query_inputs::query_inputs;

pub use context::filter::{Filter, Moment, TracePrefix};
pub use context::memory::address_space_limit;
pub use context::memory::available_memory;
pub use context::search::has_comparison;
pub use context::shell::{input_again, quoted};
pub use context::{Context, Done, Limits, Progress};

pub use gate::baseline::BaselineUpdate;
#[doc(hidden)]
pub use gate::command::AssertedHistories;
pub use gate::plan::{PlannedExpectation, key_mode};
pub use gate::{plan, presence};

pub use inputs::kept;
pub use inputs::merged::FILES_PER_MERGE;
#[doc(hidden)]
pub use inputs::pushdown::{Scale, fits, read_if_fitting, read_selected};
pub use inputs::read::{Data, Inputs, read, read_bytes, readable_format};

pub use output::converted_file::ConvertedFile;
pub use output::output_file::{OutputFile, discard_unfinished};

#[doc(hidden)]
pub use systems::program::{ProgramOptions, ProgramSimulation};
pub use systems::sealed::explain_sealed;
#[doc(hidden)]
pub use systems::simulate::{RequiredFaults, require_faults};
pub use systems::simulate::{SimulateOptions, describe, traces};
pub use systems::trial::{ClusterTest, Guarantee};

pub use traces::analyze::AnalyzeOptions;
pub use traces::convert::convert;
pub use traces::convert::{convert_with_rules, writable_format};
#[doc(hidden)]
pub use traces::diff::DiffOptions;
#[doc(hidden)]
pub use traces::division::Division;
pub use traces::glance::exhibit_glance;
pub use traces::listing::TraceOrder;
pub use traces::listing::TraceSort;
pub use traces::order::{OrderQuestion, SpanName};
pub use traces::query::QueryOptions;
pub use traces::races::RaceOptions;
pub use traces::races::races_in;

/// The verbs that return the inner form of the report. Their released namesakes above convert it.
#[doc(hidden)]
pub mod verbs {
    pub use super::any_size::races::races;
    pub use super::systems::demo::{DemoError, RaftStory, demonstrate, raft_story};
    pub use super::systems::simulate::{kill_mutants, play_script, simulate, simulate_seeds};
    pub use super::systems::small::{simulate_exhaustively, sweep};
    pub use super::traces::{analyze::analyze, diff::diff, order::order, query::query};
}
