//! The layout of the help. `-h` fits a screen: examples, and the main subcommands or options. `--help` lists everything.
//!
//! A subcommand declares its examples as `before_help`, and further notes as `after_long_help`.

use super::commands::Cli;
use super::short_help;
use clap::{Arg, Command, CommandFactory};

pub(super) const MAIN_EXAMPLES: &str = "\
Examples:
  causet demo                              # follow a Raft bug from its traces to a CI verdict
  causet check history.jsonl               # a history of operations: is it linearizable?
  causet analyze traces.jsonl              # OpenTelemetry traces: why were requests slow?
  causet gate --run -- pytest              # fail CI if a request loses a lock or repeats a query
  causet simulate --bin ./raft             # your own Raft: does it survive faults?";

pub(super) const MORE_EXAMPLES: &str = "\
More examples:
  causet query traces.jsonl --traces       # search traces, and find the slowest
  causet analyze traces/ --trace-id ID     # show one trace
  causet order traces/ --from A --to B     # compare two spans in the causal graph
  causet convert traces/ --to dot=a.dot    # export the causal graph for Graphviz
  causet simulate raft --faults partition  # run Raft under simulated network partitions
  causet provoke -- pytest                 # find race conditions with a test suite";

/// The subcommands that `causet -h` lists.
const MAIN_SUBCOMMANDS: [&str; 13] = [
    "demo", "check", "analyze", "query", "diff", "collect", "init", "gate", "simulate", "run", "probe", "provoke",
    "explain",
];

/// Each job with its subcommands, in the order of the guide. A build may lack some of them, depending on its features.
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

/// The command line with its help.
pub(super) fn command() -> Command {
    let command = Cli::command();
    let heading = *command.get_styles().get_header();

    // clap has no headings for subcommands, so these lists replace its own.
    let main = subcommand_list(&command, "Main subcommands (--help lists all)", &MAIN_SUBCOMMANDS);
    let jobs = JOBS.map(|(job, names)| subcommand_list(&command, job, names));
    let template = format!(
        "{{about-with-newline}}\n{MAIN_EXAMPLES}\n\n{{usage-heading}} {{usage}}\n\n\
         {{before-help}}{heading}Options:{heading:#}\n{{options}}{{after-help}}"
    );

    let globals: Vec<Arg> = command.get_arguments().filter(|argument| argument.is_global_set()).cloned().collect();
    command
        .mut_subcommands(|subcommand| lay_out(subcommand, "", &globals))
        .mut_args(|argument| short_help::shorten("causet", argument))
        .before_help(main)
        .before_long_help(format!("{}\n\n{MORE_EXAMPLES}", jobs.join("\n\n")))
        .help_template(template)
}

pub(super) fn own_examples(subcommand: &Command) -> String {
    subcommand.get_before_help().map(ToString::to_string).unwrap_or_default()
}

fn subcommand_list(command: &Command, title: &str, names: &[&str]) -> String {
    let (heading, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());
    let width = command.get_subcommands().map(|subcommand| subcommand.get_name().len()).max().unwrap_or(0);

    let mut list = format!("{heading}{title}:{heading:#}");
    for subcommand in names.iter().filter_map(|name| command.find_subcommand(name)) {
        let about = subcommand.get_about().map(ToString::to_string).unwrap_or_default();
        list += &format!("\n  {literal}{:width$}{literal:#}  {about}", subcommand.get_name());
    }
    list
}

/// Puts the examples of a subcommand first, and shortens its `-h`. `parent` is empty, or the name of the subcommand above it.
fn lay_out(subcommand: Command, parent: &str, globals: &[Arg]) -> Command {
    let name = format!("{parent} {}", subcommand.get_name()).trim_start().to_owned();

    // clap wraps `before_help`, but not the template, and a wrapped command can't be pasted.
    let examples = own_examples(&subcommand);
    let template =
        format!("{{about-with-newline}}\n{examples}\n\n{{usage-heading}} {{usage}}\n\n{{all-args}}{{after-help}}");

    // clap passes a global option down only if the subcommand has no copy, so hiding a copy affects no other help.
    subcommand
        .args(globals)
        .mut_args(|argument| short_help::shorten(&name, argument))
        .mut_subcommands(|inner| lay_out(inner, &name, globals))
        .help_template(template)
}
