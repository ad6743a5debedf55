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
//! # Where things are
//!
//! | module | what it does |
//! |---|---|
//! | [`pipeline`] | **start here**: read, analyze, query, check, order, convert, gate, simulate |
//! | [`outcome`] | the report that all of these return |
//! | [`report`] | renders a report: text, JSON, HTML, JUnit, SARIF … |
//! | [`formats`], [`store`] | file formats, and the spans that were read |
//! | [`calls`] | what spans mean: calls, operations, requests, failures, and the graph of services |
//! | [`latency`], [`overview`] | self times and critical paths, and the tables that `analyze` shows |
//! | [`causal`], [`extract`] | the causal order of spans, and the operations that they carry |
//! | [`detect`] | detectors: what is wrong in traces |
//! | [`compare`], [`root_cause`] | what changed between two groups of traces, and the likely cause |
//! | [`why`] | the mechanism, the node and the fault behind a violated history |
//! | [`query`] | the spans as a polars `DataFrame` |
//! | `collect` | receives OTLP traces and stores them (feature `collect`) |
//! | [`config`], [`gate`] | `causet.toml`, and its expectations, baseline and suppressions |
//! | [`algorithms`], [`sim`], [`lab`], [`node`] | Raft, Paxos and others, the simulator, and what a node may do |
//! | [`harness`], [`maelstrom`] | tests of real processes under faults, and nodes that speak Maelstrom's protocol |
//! | `probe` | such tests of PostgreSQL, MySQL, Redis and etcd (feature `probe`) |
//! | [`registry`], [`statistics`], [`trace_context`], [`units`] | what several modules share |
//! | [`cli`] | the program `causet` |
//! | [`causet_checkers`] | consistency models and properties: a crate of its own, without traces or files |
//!
//! Models, properties, formats, detectors, faults and reports are registries: one file and one line for each entry.

#[macro_use]
extern crate causet_report;

/// Defines deprecated aliases: `Old<T> = path::to::New<T>`, with the path from the root of the crate.
macro_rules! aliases {
    ($($old:ident $(<$($parameter:tt),+>)? = $module:ident $(:: $segment:ident)+ $(<$($argument:tt),+>)?;)+) => {$(
        #[doc = concat!("An earlier name of [`crate::", stringify!($module) $(, "::", stringify!($segment))+, "`].")]
        #[deprecated = concat!("use `causet::", stringify!($module) $(, "::", stringify!($segment))+, "`")]
        pub type $old $(<$($parameter),+>)? = crate::$module $(:: $segment)+ $(<$($argument),+>)?;
    )+};
}

pub mod cli;
#[cfg(feature = "collect")]
pub mod collect;
mod compat;
pub mod pipeline;

#[doc(inline)]
pub use causet_analyses::compare;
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
#[doc(inline)]
pub use causet_formats::query;
#[cfg(target_os = "linux")]
use causet_harness::namespaced;
#[cfg(feature = "probe")]
#[doc(inline)]
pub use causet_harness::probe;
#[cfg(feature = "serve")]
#[doc(inline)]
pub use causet_harness::served;
#[doc(inline)]
pub use causet_harness::{maelstrom, runner as harness};
#[doc(inline)]
pub use causet_platform::external;
#[doc(inline)]
pub use causet_render as report;
#[doc(inline)]
pub use causet_report::{registry, statistics, units};
#[cfg(feature = "serve")]
#[doc(inline)]
pub use causet_systems::runtime;
use causet_traces::conditions;
#[doc(inline)]
pub use causet_traces::{calls, extract, latency};
#[doc(inline)]
pub use causet_why as why;
pub use compat::{
    algorithms, causal, config, detect, formats, gate, lab, node, outcome, overview, root_cause, sim, store,
    trace_context,
};

/// The version of petgraph whose graphs this crate returns.
pub use petgraph;

/// Runs the examples of the manual as documentation tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/library.md")]
struct Manual;
