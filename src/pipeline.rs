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

pub use crate::compat::plan::{Plan, consensus_names, ignore_rules, update_baseline, with_defaults};
pub use crate::compat::verbs::{
    Demonstration, analyze, analyze_inputs, check, check_each, demonstrate, diff, diff_inputs, gate, is_conclusive,
    kill_mutants, order, play_script, query, races, simulate, simulate_and_explain, simulate_exhaustively,
    simulate_seeds, sweep,
};
pub use causet_pipeline::{
    AnalyzeOptions, BaselineUpdate, CheckOptions, CheckRequest, ClusterTest, Context, Data, Done, Filter, Guarantee,
    Inputs, Limits, Moment, OperationOrder, OrderQuestion, OutputFile, PlannedExpectation, Progress, QueryOptions,
    RaceOptions, SimulateOptions, SpanName, TraceOrder, TracePrefix, available_memory, clocks_within, convert,
    describe, discard_unfinished, explain_sealed, key_mode, read, read_bytes, readable_format, traces,
};
#[doc(hidden)]
pub use causet_pipeline::{
    DiffOptions, Division, Scale, analyze_in_partitions, convert_in_pieces, diff_in_partitions, early_acknowledgment,
    fits, fold_traces, query_inputs, read_if_fitting, read_selected, verbs,
};

// The command line also uses what is no API.
pub(crate) use causet_pipeline::*;
