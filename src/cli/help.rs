//! `causet --help`: a description, first commands to try, the subcommands by job, and the options.

use super::commands::Cli;
use clap::{Arg, Command, CommandFactory};

pub(super) const HEAD: &str = "\
{about-with-newline}
{usage-heading} {usage}

To try it:
  causet demo                              # follow a Raft bug from its traces to a CI verdict

Main uses, each with a line of its result:
  causet check history.jsonl               # a history of operations: is it linearizable?
      ✗ stale read of \"x\": get returned 1 (line 4), but put 2 (line 3) had completed earlier
  causet analyze traces.jsonl              # OpenTelemetry traces: why were requests slow?
      postgresql is the possible cause (confidence medium): `SELECT * FROM rides WHERE …
  causet gate                              # run the checks of a CI job
      ✓ holds    every order is one unbroken trace through all services
  causet simulate --bin ./raft --seeds 1..10  # your own Raft: does it survive faults?
      ✗ 8 of 10 seeds failed

More examples:
  causet query traces.jsonl --traces       # search traces, and find the slowest
  causet analyze traces/ --trace-id ID     # show one trace
  causet order traces/ --from A --to B     # compare two spans in the causal graph
  causet convert traces/ --to dot=a.dot    # export the causal graph for Graphviz
  causet simulate raft --faults partition  # run Raft under simulated network partitions
  causet gate --run -- pytest              # fail if a request loses a lock or repeats a query
  causet provoke -- pytest                 # find race conditions with a test suite
";

/// Each job with its subcommands, in the order of the README. A build may lack some of them, depending on its features.
const JOBS: [(&str, &[&str]); 8] = [
    ("Get started", &["demo", "list", "explain"]),
    ("Check a history", &["check", "why"]),
    ("Analyze traces", &["analyze", "collect", "diff", "order", "query", "view", "mcp"]),
    ("Gate CI", &["init", "gate", "baseline", "config"]),
    ("Test your own cluster or database", &["simulate", "run", "maelstrom", "probe"]),
    ("Find race conditions", &["provoke", "races"]),
    ("Study the built-in algorithms", &["play", "serve", "mutants", "eval"]),
    ("Convert and generate files", &["convert", "generate"]),
];

/// The arguments that `check -h` and `why -h` show, by id, each with a text that fits on one line.
const CHECK_SUMMARY: [(&str, &str); 8] = [
    ("inputs", "Histories or traces: files, directories, archives, globs, backends, or -"),
    ("model", "Built-in model (`causet list models`) or a custom one"),
    ("model_option", "Model option, such as initial=0"),
    ("property", "Property (`causet list properties`) [default: linearizable]"),
    ("at_least", "Check all consistency levels; fail unless this one holds"),
    ("report", "Write a report, such as html=report.html or json"),
    ("open", "Open the HTML report in a browser"),
    ("timeout", "Stop after this time, such as 30s; the verdict is then unknown"),
];

/// The command line with its help. clap has no headings for subcommands, so the template lists them.
pub(super) fn command() -> Command {
    let command = Cli::command();
    let (heading, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());
    let width = command.get_subcommands().map(|verb| verb.get_name().len()).max().unwrap_or(0);
    let mut template = HEAD.to_owned();
    for (job, verbs) in JOBS {
        put!(template, "\n{heading}{job}:{heading:#}");
        for verb in verbs.iter().filter_map(|verb| command.find_subcommand(verb)) {
            let about = verb.get_about().map(ToString::to_string).unwrap_or_default();
            put!(template, "  {literal}{:width$}{literal:#}  {about}", verb.get_name());
        }
    }

    let globals: Vec<Arg> = command.get_arguments().filter(|argument| argument.is_global_set()).cloned().collect();
    // clap passes a global option down only if the subcommand has no copy, so hiding a copy affects no other help.
    let summarized = |subcommand: Command| subcommand.args(&globals).mut_args(summarize);
    command
        .mut_subcommand("check", summarized)
        .mut_subcommand("why", summarized)
        .help_template(format!("{template}\n{heading}Options:{heading:#}\n{{options}}{{after-help}}"))
}

/// Shortens an argument's text in `-h`, or hides it there. `--help` keeps the full text.
fn summarize(argument: Arg) -> Arg {
    let summary = CHECK_SUMMARY.iter().find(|(id, _)| argument.get_id() == id);
    match summary.zip(argument.get_help().cloned()) {
        Some(((_, short), full)) => argument.long_help(full).help(*short),
        None => argument.hide_short_help(true),
    }
}
