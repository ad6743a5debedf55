//! `causet --help`: a description, first commands to try, the verbs by job, and the options.

use super::commands::Cli;
use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, CommandFactory, Error};
use std::ffi::OsString;

const HEAD: &str = "\
{about-with-newline}
It reads OpenTelemetry traces and histories of operations (Jepsen, Porcupine, JSON lines),
rebuilds their causal order, checks them against consistency models, and shows what went wrong.

{usage-heading} {usage}

Examples:
  causet demo                               see it find a bug, on built-in data
  causet analyze traces.jsonl               errors, slow operations and their causes in a trace file
  causet check history.edn                  is this history linearizable, and if not, why?
  causet query traces.jsonl --traces        search traces, and find the slowest
  causet analyze traces/ --trace-id ID      show one trace
  causet simulate raft --faults partition   run Raft in a simulated network that fails
  causet gate                               run the checks in causet.toml; for CI
";

/// Each job with its verbs. A build may lack some of them, depending on its features.
const JOBS: [(&str, &[&str]); 8] = [
    ("Get started", &["demo", "list", "explain"]),
    ("Find causes in traces", &["collect", "analyze", "races", "diff", "order"]),
    ("Search traces", &["query", "view", "mcp"]),
    ("Check recorded operations", &["check", "why"]),
    ("Test your own node or database", &["run", "maelstrom", "probe"]),
    ("Gate a CI job", &["init", "gate", "baseline", "config"]),
    ("Study the included algorithms", &["simulate", "play", "serve", "mutants", "eval"]),
    ("Convert and generate files", &["convert", "generate"]),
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
    command.help_template(format!("{template}\n{heading}Options:{heading:#}\n{{options}}{{after-help}}"))
}

/// Adds examples to the error for an unknown verb or option. They lead further than the usage does, and
/// those that have the unknown word come first.
pub(super) fn with_examples(mut error: Error, words: &[OsString]) -> Error {
    const MAX_EXAMPLES: usize = 3;

    let command = Cli::command();
    let verb = words.iter().skip(1).find_map(|word| command.find_subcommand(word));
    let help = match (error.kind(), verb) {
        (ErrorKind::InvalidSubcommand, None) => HEAD.to_owned(),
        (ErrorKind::UnknownArgument, Some(verb)) => verb.get_after_help().map(ToString::to_string).unwrap_or_default(),
        _ => return error,
    };

    let name_in = |kind| Some(error.get(kind)?.to_string().trim_start_matches('-').to_owned());
    let typed = name_in(ContextKind::InvalidArg).or(name_in(ContextKind::InvalidSubcommand)).unwrap_or_default();
    let is_far_fetched = name_in(ContextKind::SuggestedArg).is_some_and(|option| !is_similar(&typed, &option));
    if let Some(mut verb) = verb.filter(|_| is_far_fetched).cloned() {
        // clap has put its suggestion into the usage too.
        verb.set_bin_name(format!("causet {}", verb.get_name()));
        error.remove(ContextKind::SuggestedArg);
        error.insert(ContextKind::Usage, ContextValue::StyledStr(verb.render_usage()));
    }

    let mut examples: Vec<&str> = help.lines().filter(|line| line.starts_with("  causet ")).collect();
    let is_typed = |word: &str| !word.is_empty() && typed.split('-').any(|own| own == word);
    examples.sort_by_key(|example| !example.split([' ', '-', ',']).any(is_typed));
    let tips: Vec<StyledStr> =
        examples.iter().take(MAX_EXAMPLES).map(|example| example.trim().to_owned().into()).collect();
    if !tips.is_empty() {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    }
    error
}

/// Whether one name is a typo or a part of the other. clap asks for less: it takes `--slowest` for `--allow-empty`.
fn is_similar(typed: &str, option: &str) -> bool {
    let few_edits = (typed.len() / 3).max(2);
    strsim::osa_distance(typed, option) <= few_edits || option.contains(typed) || typed.contains(option)
}
