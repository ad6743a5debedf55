//! One file per verb: its arguments and what it does.

pub(super) mod analyze;
pub(super) mod baseline;
pub(super) mod check;
pub(super) mod cluster;
#[cfg(feature = "collect")]
pub(super) mod collect;
pub(super) mod config;
pub(super) mod convert;
pub(super) mod demo;
pub(super) mod diff;
pub(super) mod eval;
mod eval_why;
pub(super) mod explain;
pub(super) mod gate;
#[cfg(feature = "collect")]
mod gate_run;
pub(super) mod generate;
pub(super) mod init;
pub(super) mod list;
pub(super) mod maelstrom;
#[cfg(feature = "mcp")]
pub(super) mod mcp;
pub(super) mod mutants;
pub(super) mod order;
pub(super) mod play;
pub(super) mod probe;
#[cfg(feature = "provoke")]
pub(super) mod provoke;
pub(super) mod query;
pub(super) mod races;
pub(super) mod run;
#[cfg(feature = "serve")]
pub(super) mod serve;
pub(super) mod simulate;
mod trial;
#[cfg(feature = "collect")]
pub(super) mod view;

use super::args::Global;
use clap::{Parser, Subcommand};

/// The version, and the commit that `build.rs` has found.
const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("CAUSET_BUILT_FROM"), ")");

/// What Causet does. The README and the manual begin with the same sentence.
const ABOUT: &str = "Causet is a trace-analysis and linearizability-checking toolkit for distributed systems.";

#[derive(Debug, Parser)]
#[command(name = "causet", version = VERSION, about = ABOUT, after_help = super::exit::HELP)]
#[command(max_term_width = 100)]
pub(super) struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Trace a Raft bug from its spans to a failed CI gate, on built-in data
    #[command(before_help = "Examples:
  causet demo")]
    Demo,
    /// Find anomalies, root causes and critical paths in traces
    Analyze(analyze::Arguments),
    /// Find race conditions in traces: lost updates, double inserts, stale caches
    Races(races::Arguments),
    /// Provoke race conditions between a test's requests, and show the corrupted rows
    #[cfg(feature = "provoke")]
    Provoke(provoke::Arguments),
    /// Search traces, or aggregate spans: counts, error rates and percentiles
    Query(query::Arguments),
    /// Search and compare traces in a browser (web UI)
    #[cfg(feature = "collect")]
    View(view::Arguments),
    /// Serve traces, root causes and verdicts to a coding agent (MCP)
    #[cfg(feature = "mcp")]
    Mcp(mcp::Arguments),
    /// Compare two sets of traces: latency regressions, new errors, changed calls
    #[command(alias = "compare")]
    Diff(diff::Arguments),
    /// Check operation histories for linearizability, isolation levels and more
    Check(check::Arguments),
    /// Check histories, and explain each violation: its mechanism, server and fault
    #[command(before_help = "Examples:
  causet why history.jsonl traces.otlp.jsonl
  causet why store/latest
  causet why history.edn --report json | jq .why")]
    Why(check::Arguments),
    /// Show how two spans are related in the causal graph, with their vector clocks
    Order(order::Arguments),
    /// Receive OpenTelemetry traces over OTLP, then store and check them
    #[cfg(feature = "collect")]
    Collect(collect::Arguments),
    /// Simulate your own program or a built-in algorithm under faults, with exact replay
    Simulate(simulate::Arguments),
    /// Start a cluster of real processes, inject faults, and check its history
    Run(run::Arguments),
    /// Test your nodes with Maelstrom's command line, as in the Gossip Glomers challenges
    #[command(subcommand)]
    #[command(before_help = "Examples:
  causet maelstrom test -w echo --bin ./echo --node-count 1 --time-limit 10
  causet maelstrom serve")]
    Maelstrom(maelstrom::What),
    /// Test the consistency of a running PostgreSQL, MySQL, Redis or etcd
    Probe(probe::Arguments),
    /// Run one server of a built-in algorithm, on real sockets and disks
    #[cfg(feature = "serve")]
    Serve(serve::Arguments),
    /// Replay a seeded bug or a script of a built-in algorithm, message by message
    Play(play::Arguments),
    /// Test the checkers: which check finds which seeded bug, and how fast
    Mutants(mutants::Arguments),
    /// Measure root cause accuracy on labeled incidents
    #[command(subcommand)]
    #[command(before_help = "Examples:
  causet eval rca incidents/
  causet eval sim raft --seeds 10")]
    Eval(eval::What),
    /// Run the checks in causet.toml; the exit code is the verdict (for CI)
    Gate(gate::Arguments),
    /// Write a commented causet.toml
    Init(init::Arguments),
    /// Show the configuration with all defaults
    #[command(subcommand)]
    #[command(before_help = "Examples:
  causet config show")]
    Config(config::What),
    /// Manage the baseline of known violations and findings
    #[command(subcommand)]
    #[command(before_help = "Examples:
  causet baseline write      # accept the problems that the gate finds today
  causet baseline prune      # forget those that are fixed
  causet baseline structure  # save the queries and calls of each test")]
    Baseline(baseline::What),
    /// Convert traces or a history to another format
    Convert(convert::Arguments),
    /// List formats, models, properties, systems, detectors …
    List(list::Arguments),
    /// Explain a term or an id from a report, or print a page of the manual
    Explain(explain::Arguments),
    /// Generate the man page, shell completions and JSON Schemas
    #[command(subcommand)]
    #[command(before_help = "Examples:
  causet generate completions bash > causet.bash
  causet generate config-schema > causet.schema.json")]
    Generate(generate::What),
    /// Drive a cluster, for `python -m causet.spark`
    #[command(hide = true)]
    Cluster(cluster::Arguments),
    /// Run a task of a cluster from standard input
    #[command(hide = true)]
    Worker,
}

#[cfg(test)]
mod tests {
    use super::Cli;

    #[test]
    fn the_command_line_is_consistent() {
        use clap::CommandFactory;
        Cli::command().debug_assert();
    }
}
