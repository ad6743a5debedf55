//! Causet: did the distributed system do the right thing, and if not, why?
//!
//! It reads OpenTelemetry traces and histories of operations, rebuilds their causal order, checks them against
//! consistency models, and finds what went wrong. The program `causet` is described in the README; this page is for tests and
//! services that call the library, which does the same without a terminal.
//!
//! # Read, analyze, check
//!
//! ```
//! use causet::outcome::Answer;
//! use causet::pipeline::{AnalyzeOptions, CheckOptions, Context, Inputs, analyze, check, read};
//!
//! let context = Context::default(); // no limits, no progress
//! let traces = read(&Inputs::new(["testdata/normal/rides.jsonl.zst"]), &context);
//! let report = analyze(&traces, &AnalyzeOptions::default(), &context)?;
//! assert!(report.analysis.findings.is_empty());
//!
//! let history = read(&Inputs::new(["testdata/cli/input/register.jsonl"]), &context);
//! let report = check(&history, &CheckOptions::default(), &context);
//! assert_eq!(report.answer(), Some(Answer::Violated));
//! for reason in &report.results[0].counterexamples[0].because {
//!     println!("{}", reason.text); // such as: `read → 2` returned before `read → 1` was called
//! }
//! # Ok::<(), String>(())
//! ```
//!
//! Every function returns a [`Report`](outcome::Report): plain data that can be serialized, or rendered as text, HTML or
//! JUnit by [`report`]. `examples/in_a_test.rs` checks a service in its own test.
//!
//! Start with [`pipeline`]. The consistency models and properties are in [`causet_checkers`], a crate without traces or files.

#[macro_use]
extern crate causet_report;

#[doc(hidden)]
pub mod cli;

/// The functions behind the subcommands. Each takes data and options, and returns a [`Report`](outcome::Report). They never
/// print or exit; a [`Context`](pipeline::Context) carries limits, progress and cancellation.
///
/// ```
/// use causet::pipeline::{Context, Inputs, QueryOptions, query, read};
///
/// let context = Context::default();
/// let data = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &context);
/// let mut options = QueryOptions::default();
/// options.filter.conditions.push("status == 'error'".into());
/// options.by.push("service".into());
/// let rows = query(&data, &options, &context)?.rows.unwrap_or_default();
/// assert!(rows[0].fields["service"].is_string() && rows[0].errors == rows[0].count);
/// # Ok::<(), String>(())
/// ```
pub mod pipeline {
    pub use causet_pipeline::{
        AnalyzeOptions, CheckOptions, Context, Data, Done, Error, Filter, Inputs, Limits, Moment, OperationOrder, Plan,
        Progress, QueryOptions, SimulateOptions, analyze, check, diff, gate, query, read, read_bytes, simulate,
    };
}

/// Reads `causet.toml`.
pub mod config {
    pub use causet_gate::config::{Loaded, load};
}

/// Renders a report.
pub mod report {
    pub use causet_render::{Look, Renderer, by_id};
}

/// The graph of services.
pub mod calls {
    pub use causet_traces::calls::{Family, ServiceGraph};
}

/// Happens-before between spans, and vector clocks.
///
/// ```
/// # use causet::causal::VectorClock;
/// let (mut shop, mut bank) = (VectorClock::new(), VectorClock::new());
/// shop.tick("shop");
/// bank.tick("bank");
/// assert_eq!(shop.partial_cmp(&bank), None);
///
/// // The bank receives a message from the shop.
/// bank.merge(&shop);
/// bank.tick("bank");
/// assert!(shop < bank);
/// assert_eq!(bank.get("bank"), 2);
/// ```
pub mod causal {
    pub use causet_traces::causal::{CausalGraph, EdgeKind, Relation, VectorClock};
}

/// The spans that were read.
pub mod store {
    pub use causet_traces::store::{SpanStore, StoredSpan};
}

/// Spans as a polars `DataFrame`.
///
/// ```
/// use causet::pipeline::{Context, Inputs, read};
/// use causet::query::{polars::prelude::*, span_frame};
///
/// let data = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &Context::default());
/// let spans = span_frame(&data.spans, &["http.route"])?;
/// assert_eq!(spans.height(), data.spans.len());
///
/// let failed = spans.filter(spans.column("failed")?.bool()?)?;
/// let slowest_first = failed.sort(["duration_ns"], SortMultipleOptions::new().with_order_descending(true))?;
/// assert_eq!(slowest_first.column("status")?.str()?.get(0), Some("error"));
/// # Ok::<(), PolarsError>(())
/// ```
pub mod query {
    pub use causet_formats::query::{polars, span_frame};
}

/// The included systems.
pub mod algorithms {
    pub use causet_systems::algorithms::{ALL, ResolvingKv, by_id};

    /// What several systems share.
    pub mod common {
        pub use causet_systems::algorithms::common::Datum;
    }

    /// Raft.
    pub mod raft {
        pub use causet_systems::algorithms::raft::SYSTEM;
    }
}

/// Runs an algorithm in the simulator, and checks the result.
pub mod lab {
    pub use causet_lab::{Experiment, Judgement, perform};
}

/// The deterministic simulator.
pub mod sim {
    pub use causet_systems::sim::{Recording, Run};
}

/// Runs an algorithm as a real server.
#[cfg(feature = "serve")]
pub mod runtime {
    pub use causet_systems::runtime::{MapReduceProgram, ServeOptions, ServerNews, serve};
}

/// Describes a model, a system or a format.
pub mod registry {
    pub use causet_report::registry::Entry;
}

pub use causet_report::outcome;
pub use causet_systems::node;

/// The version of petgraph whose graphs this crate returns.
pub use petgraph;

/// Runs the examples of the manual as documentation tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/library.md")]
struct Manual;
