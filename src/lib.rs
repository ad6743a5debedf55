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

/// Appends a formatted line to a text, which can't fail.
macro_rules! put {
    ($text:expr $(, $($line:tt)*)?) => {{
        use std::fmt::Write as _;
        let _ = writeln!($text $(, $($line)*)?);
    }};
}

/// Gives an enum a list of its variants, and a word for each one in reports and files.
macro_rules! words {
    ($enum:ident: $($variant:ident = $word:literal),+ $(,)?) => {
        impl $enum {
            /// All of them, in this order.
            #[allow(dead_code, reason = "most are only written")]
            pub const ALL: [Self; [$($word),+].len()] = [$(Self::$variant),+];

            /// The word used in reports and files.
            pub fn id(self) -> &'static str {
                match self { $(Self::$variant => $word),+ }
            }
        }
    };
}

pub mod algorithms;
pub mod calls;
pub mod causal;
pub mod cli;
#[cfg(feature = "collect")]
pub mod collect;
pub mod compare;
pub mod config;
mod deprecated;
pub mod detect;
#[cfg(any(feature = "collect", feature = "serve"))]
mod durable;
pub mod external;
pub mod extract;
pub mod formats;
pub mod gate;
pub mod harness;
pub mod lab;
pub mod latency;
pub mod maelstrom;
pub mod node;
pub mod outcome;
pub mod overview;
pub mod pipeline;
#[cfg(feature = "probe")]
pub mod probe;
pub mod query;
pub mod registry;
pub mod report;
pub mod root_cause;
#[cfg(feature = "serve")]
pub mod runtime;
#[cfg(feature = "serve")]
pub mod served;
pub mod sim;
pub mod statistics;
pub mod store;
pub mod trace_context;
pub mod units;
pub mod why;

/// The version of petgraph whose graphs this crate returns.
pub use petgraph;

/// Runs the examples of the manual as documentation tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/library.md")]
struct Manual;
