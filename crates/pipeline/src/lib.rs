//! The functions behind the subcommands of Causet: data and options in, a report out. Nothing here prints or exits.
//! `causet::pipeline` exports the part that is an API.
//!
//! `inputs::spill` repeats a verb in partitions if the measured memory asks for it; `any_size` has such verbs, and `fold_traces` for
//! new ones.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

mod any_size;
#[cfg(feature = "backends")]
mod backend;
mod check;
pub mod cluster;
mod context;
mod error;
mod gate;
mod inputs;
mod output;
mod survey;
pub mod systems;
mod traces;

pub use any_size::races::races;
pub use any_size::{analyze_paths, by_test, diff_paths, explorer, fold_traces, read_or_convert};

pub use check::acknowledgments::early_acknowledgment;
pub use check::clocks::{OperationOrder, clocks_within};
pub use check::histories::{check, check_each};
pub use check::journal;
pub use check::request::CheckOptions;
pub use check::unread::attribute_doubt;
pub use check::witness::WitnessFile;
pub use check::workload::availability_shortfall;

pub use cluster::convert_pieces::convert_in_pieces;
pub use cluster::query_inputs::query_inputs;
pub use cluster::{analyze_in_partitions, diff_in_partitions};

pub use context::filter::{Filter, Moment, TracePrefix};
pub use context::memory::{address_space_limit, available_memory};
pub use context::search::has_comparison;
pub use context::shell::{input_again, quoted};
pub use context::{Context, Done, Limits, Progress};

pub use error::Error;

pub use gate::baseline::BaselineUpdate;
pub use gate::command::AssertedHistories;
pub use gate::plan::{Plan, PlannedExpectation, key_mode};
pub use gate::{for_check, gate, plan, presence};

pub use inputs::kept;
pub use inputs::merged::FILES_PER_MERGE;
pub use inputs::pushdown::{Scale, fits, read_if_fitting, read_selected};
pub use inputs::read::{Data, Inputs, read, read_bytes, readable_format};

pub use output::converted_file::ConvertedFile;
pub use output::guard::{OutputKind, WouldReplace, places_read};
pub use output::output_file::{OutputFile, discard_unfinished};

pub use systems::demo::{DemoError, RaftStory, raft_story};
pub use systems::program::{ProgramOptions, ProgramSimulation};
pub use systems::sealed::explain_sealed;
pub use systems::simulate::{
    RequiredFaults, SimulateOptions, describe, kill_mutants, play_script, require_faults, simulate, simulate_seeds,
    traces,
};
pub use systems::small::{simulate_exhaustively, sweep};
pub use systems::trial::{ClusterTest, Guarantee};

pub use traces::analyze::{AnalyzeOptions, analyze};
pub use traces::convert::{convert, writable_format};
pub use traces::diff::{DiffOptions, diff, diff_selected};
pub use traces::division::Division;
pub use traces::glance::exhibit_glance;
pub use traces::listing::{TraceOrder, TraceSort};
pub use traces::order::{OrderQuestion, SpanName, order};
pub use traces::query::{QueryOptions, query};
pub use traces::races::{RaceOptions, races_in};
