//! `causet init`: a commented causet.toml.

use crate::cli::notes::redacted;
use crate::cli::output::print;
use causet_formats::input::IgnoreRules;
use causet_formats::{has_standard_traces, proposed_mapping};
use causet_gate::config::{self, FILE_NAME, TEMPLATE};
use causet_pipeline::plan::Plan;
use causet_pipeline::presence::OperationsInTraces;
use causet_pipeline::{kept, presence};
use causet_report::outcome::{Gate, InputError};
use std::io::{ErrorKind, Write};
use std::path::Path;

/// The kinds of data, which are also their default folders.
const TRACES: &str = "traces";
const HISTORIES: &str = "histories";

const CHECK_OF_TRACES: &str =
    "# The operations in the traces. Each is checked for the property that it promises, by default `linearizable`.";
const REVIEW: &str =
    "# Proposed from the first records. Review it: `causet convert FILE --to jsonl` shows the operations.";
const REVIEW_SPANS: &str = "# Proposed from the first records. Review it: `causet analyze FILE` shows the spans.";
const STANDARD_TRACES: &str = "# These traces need no mapping.\n";
const NO_OPERATIONS: &str = "\
# No span has `causet.op.f`, so consistency is unchecked unless a rule says which spans are operations:
# add an [[extract.rule]] and a [[check]]. `causet explain extract` describes rules.
";

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet init && causet gate --run -- pytest
  causet init --traces 'target/traces/*.jsonl' && causet gate
  causet init --histories store/ && causet gate
  causet init --from recorded.jsonl && causet check recorded.jsonl")]
pub(in crate::cli) struct Arguments {
    /// Trace file, directory or glob, whose operations get a check; without --histories, the history sections are commented out
    #[arg(long, value_name = "INPUT")]
    traces: Option<String>,
    /// History file, directory or glob; without --traces, the trace sections are commented out
    #[arg(long, value_name = "INPUT")]
    histories: Option<String>,
    /// Propose a [history] or [spans] mapping for a file with custom field names; if causet.toml exists, only print
    /// that section
    #[arg(long, value_name = "FILE")]
    from: Option<String>,
}

pub(in crate::cli) fn run(args: &Arguments) -> Result<u8, String> {
    if args.from.as_deref().is_some_and(causet_formats::input::is_backend) {
        return Err("a backend needs no mapping; name it with --traces".to_owned());
    }
    if let Some(traces) = args.from.as_deref().filter(|path| has_standard_traces(Path::new(path))) {
        let advice = if OperationsInTraces::in_input(traces).are_in_spans { "" } else { NO_OPERATIONS };
        let note = format!("\n{STANDARD_TRACES}{advice}");
        if Path::new(FILE_NAME).exists() {
            return Ok(print(&format!("# {FILE_NAME} exists.{note}")));
        }
        return write(&text(args, true), &note);
    }

    let propose = |path: &String| proposed_mapping(Path::new(path)).map_err(|message| format!("{path}: {message}"));
    let mapping = args.from.as_ref().map(propose).transpose()?.as_deref().map(without_secrets);
    let has_spans = mapping.as_ref().is_some_and(|section| section.lines().any(|line| line == "[spans]"));
    let mapping = mapping.map(|section| format!("\n{}\n{section}", if has_spans { REVIEW_SPANS } else { REVIEW }));
    if let Some(section) = mapping.as_ref().filter(|_| Path::new(FILE_NAME).exists()) {
        return Ok(print(&format!(
            "# {FILE_NAME} exists; add this to it, and `unknown-fields = \"deny\"` at its top.{section}"
        )));
    }
    write(&text(args, has_spans), &mapping.unwrap_or_default())
}

/// A proposal quotes values of the input, and is committed. The names of its settings are no labels.
fn without_secrets(section: &str) -> String {
    let mut shown = String::new();
    for line in section.split_inclusive('\n') {
        let setting = if line.starts_with('#') { 0 } else { line.find(" = ").unwrap_or(0) };
        shown += &line[..setting];
        shown += &redacted(&line[setting..]);
    }
    shown
}

/// Writes the configuration, and prints its end.
fn write(template: &str, mapping: &str) -> Result<u8, String> {
    let file = std::fs::OpenOptions::new().write(true).create_new(true).open(FILE_NAME);
    let written = file.and_then(|mut file| file.write_all([template, mapping].concat().as_bytes()));
    written.map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => format!("{FILE_NAME} already exists; edit it, or delete it first"),
        _ => format!("{FILE_NAME}: {error}"),
    })?;
    Ok(print(&format!("wrote {FILE_NAME}; `causet gate` runs its checks\n{mapping}")))
}

/// What the template is filled with.
#[derive(Default)]
struct Layout<'a> {
    /// Without an input, the sections for that kind of data are commented out.
    traces: Option<&'a str>,
    histories: Option<&'a str>,
    optional: Vec<&'a str>,
    /// A `[[check]]` for the operations in the traces, or nothing.
    check_of_traces: String,
}

/// The check for the operations that the traces have already. A backend is not contacted.
fn check_of(traces: &str) -> String {
    if traces == "-" || causet_formats::input::is_backend(traces) {
        return String::new();
    }

    let OperationsInTraces { are_in_spans, histories } = OperationsInTraces::in_input(traces);
    let inputs = match (are_in_spans, &histories[..]) {
        (false, []) => return String::new(),
        (true, []) => String::new(),
        // In the directory of a run, both have the same operations, which the gate then checks once.
        (true, _) => format!("inputs = [{}]\n", quoted(traces)),
        (false, _) => format!("inputs = {}\n", toml::Value::from(histories)),
    };
    format!("{CHECK_OF_TRACES}\n[[check]]\nname = \"operations\"\n{inputs}\n")
}

fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}

fn text(args: &Arguments, has_spans: bool) -> String {
    let traces = args.traces.as_deref().or(args.from.as_deref().filter(|_| has_spans));
    let histories = args.histories.as_deref().or(args.from.as_deref().filter(|_| !has_spans));
    if traces.is_some() || histories.is_some() {
        let check_of_traces = traces.map(check_of).unwrap_or_default();
        return template(&Layout { traces, histories, check_of_traces, ..Layout::default() });
    }

    // The tests may not have run yet, so only the data that is already there is required.
    let last_run = kept::last_run().filter(|store| has_files(store));
    let traces = last_run.as_deref().unwrap_or(TRACES);
    let optional = [traces, HISTORIES].into_iter().filter(|path| !has_files(path)).collect();
    template(&Layout { traces: Some(traces), histories: Some(HISTORIES), optional, check_of_traces: check_of(traces) })
}

fn has_files(path: &str) -> bool {
    !presence::existing(&[path.to_owned()], &IgnoreRules::default()).is_empty()
}

/// The plan of a gate for these traces without a configuration.
pub(super) fn default_plan(traces: &str) -> Result<Plan, Vec<InputError>> {
    plan(&Layout { traces: Some(traces), ..Layout::default() })
}

/// The plan for a command without a configuration, which may produce either kind of data.
#[cfg(feature = "collect")]
pub(super) fn plan_for_any_data() -> Result<Plan, Vec<InputError>> {
    let optional = vec![TRACES, HISTORIES];
    plan(&Layout { traces: Some(TRACES), histories: Some(HISTORIES), optional, ..Layout::default() })
}

fn plan(layout: &Layout<'_>) -> Result<Plan, Vec<InputError>> {
    Plan::new(config::parse(Path::new(Gate::DEFAULTS), template(layout)).map_err(|error| vec![error])?)
}

fn template(Layout { traces, histories, optional, check_of_traces }: &Layout<'_>) -> String {
    let mut out = String::new();
    let mut wanted = true;
    for line in TEMPLATE.lines() {
        if line.starts_with("# ---- Histories") {
            out.push_str(check_of_traces);
        }
        if line.starts_with("# ----") {
            wanted = match line {
                _ if line.contains("Traces") => traces.is_some(),
                _ if line.contains("Histories") => histories.is_some(),
                _ => true,
            };
        }
        let line = match line {
            r#"inputs = ["traces"]"# => format!("inputs = [{}]", quoted(traces.unwrap_or(TRACES))),
            r#"inputs = ["histories"]"# => format!("inputs = [{}]", quoted(histories.unwrap_or(HISTORIES))),
            _ if line.starts_with("# optional = [") && !optional.is_empty() => format!("optional = {optional:?}"),
            _ => line.to_owned(),
        };
        if !wanted && !line.is_empty() && !line.starts_with('#') {
            out.push_str("# ");
        }
        out.push_str(&line);
        out.push('\n');
    }
    out
}
