//! `causet convert`: converts traces or a history into another format.

use crate::cli::args::{self, Global};
use crate::cli::harmless::Harmless;
use crate::cli::ids::Ids;
use crate::cli::notes::note;
use crate::cli::output::{complain, outputs};
use crate::cli::{exit, limits};
use causet_formats::input;
use causet_formats::{Format, Writes};
use causet_gate::config::KeyOption;
use causet_pipeline::{self as pipeline, Context, ConvertedFile, Data, Filter, Inputs};
use causet_report::outcome::{Skip, UnreadField, UnreadKind};
use causet_traces::extract::Rule;
use std::io::{self, Write};
use std::path::PathBuf;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet convert traces.jsonl.zst --to parquet=traces.parquet
  causet convert store/ --service checkout --since -1h --to otlp-json=checkout.jsonl
  causet convert jaeger+http://localhost:16686 --since -1h --to parquet=hour.parquet
  causet convert history.edn --to jsonl
  causet convert traces.jsonl --to causal-jsonl=order.jsonl
  causet convert traces.jsonl --to perfetto=trace.json --to dot=order.dot")]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Write this format to a file, or to standard output (without a path, or with -); repeatable
    #[arg(long, required = true, value_name = "FORMAT[=PATH]", value_parser = Ids::Formats(Format::is_written), hide_possible_values = true)]
    to: Vec<String>,
    /// Treat Jepsen values that are pairs as [key value]
    #[arg(long, value_enum, default_value_t = KeyOption::Auto, value_name = "WHEN")]
    key: KeyOption,
    /// Exit with 0 if there is nothing to convert
    #[arg(long)]
    allow_empty: bool,
    /// Exit with 0 even if unreadable parts of the input are missing from the output
    #[arg(long)]
    lenient: bool,
    #[command(flatten)]
    filters: args::Filters,
    #[command(flatten)]
    configuration: args::Configuration,
}

/// An output: its format, and its path (`None`: standard output).
type Target = (&'static Format, Option<PathBuf>);

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let targets = outputs(&args.to, ("format", "--to parquet=FILE"), |id| {
        pipeline::writable_format(id).map_err(|message| format!("--to FORMAT[=PATH]: {message}"))
    })?;
    let inputs = args.inputs.inputs(pipeline::key_mode(args.key))?;
    limits::within(global, limits::stopped, |context| {
        let mut filter = args.filters.filter(None);
        let context = args.configuration.reading(context)?.searching(&mut filter, &inputs.paths);
        filter.parse_conditions()?;
        convert(args, (&inputs, &filter), &targets, &context).map_err(|message| context.privacy().text(&message))
    })
}

fn convert(
    args: &Arguments,
    (inputs, filter): (&Inputs, &Filter),
    targets: &[Target],
    context: &Context,
) -> Result<u8, String> {
    let (places, _) = &input::expand(&inputs.paths, &inputs.ignore, &|| context.stopped().is_none());
    let converted =
        pipeline::read_or_convert(inputs, filter, targets, &mut Harmless::new(io::stdout(), false), context)?;
    let lost_logs = (converted.written_spans > 0).then_some(converted.lost_logs);
    let mut data = converted.data;
    tell(&data);
    if let Some(cause) = context.stopped() {
        let what = if lost_logs.is_some() { "no file" } else { "nothing" };
        complain(&format!("{}: {}; {what} was written", cause.kind, cause.detail));
        return Ok(3);
    }
    let mut code = if data.errors.is_empty() { 0 } else { exit::USAGE };
    if let Some(logs) = lost_logs {
        if logs > 0 {
            note(&format!("warning: {logs} log records are not converted, because the spans do not fit into memory"));
        }
        return Ok(with_losses(code, "the output", logs > 0, (args, &data)));
    }
    let (read, has_spans) = (data.spans.traces().len(), !data.spans.has_empty_inputs());
    if !filter.is_empty() {
        data.check_filterable()?;
        let selected = filter.selected_traces(&data.spans, context)?;
        data.spans = filter.whole_traces(&data.spans, context.routes(), |id| selected.contains(id))?;
        context.note(&format!("the filters select {} of {read} traces", data.spans.traces().len()));
    }
    if data.spans.is_empty() && data.histories.is_empty() {
        if code == 0 {
            let reason = if has_spans { "no trace matches the filters" } else { "no span and no operation" };
            complain(&format!("nothing to convert: {reason}"));
            code = if args.allow_empty { 0 } else { 4 };
        }
        return Ok(code);
    }
    let extracts =
        data.histories.is_empty() && targets.iter().any(|(format, _)| matches!(format.writes, Writes::History(_)));
    let rules = if extracts { extraction_rules(args)? } else { Vec::new() };
    for (format, path) in targets {
        let name = path.as_ref().map_or_else(|| "standard output".to_owned(), |path| path.display().to_string());
        let mut file = None;
        let slot = &mut file;
        let open = move || -> io::Result<Box<dyn Write + Send + '_>> {
            // The writer that is returned borrows it.
            let slot = slot;
            Ok(match path {
                Some(path) => Box::new(slot.insert(ConvertedFile::create(path, places)?)),
                None => {
                    Box::new(Harmless::new(io::stdout(), matches!(format.writes, Writes::Graph(_) | Writes::Flames(_))))
                }
            })
        };
        let refused =
            pipeline::convert(&data, format, &rules, open, context).map_err(|message| format!("{name}: {message}"))?;
        file.map_or(Ok(()), ConvertedFile::finish).map_err(|error| format!("{name}: {error}"))?;
        let drops_fields = matches!(format.writes, Writes::History(_)) && data.has_doubtful_fields(context);
        code = with_losses(code, &name, refused > 0 || drops_fields, (args, &data));
    }
    Ok(code)
}

/// The rules of `[extract]`. A configuration that can't be loaded was reported before the inputs were read.
fn extraction_rules(args: &Arguments) -> Result<Vec<Rule>, String> {
    let Ok(Some(loaded)) = args.configuration.load() else { return Ok(Vec::new()) };
    causet_gate::extraction::rules(&loaded)
        .map_err(|errors| errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))
}

/// The exit code after an output was written that lacks what was skipped in the inputs, and perhaps more.
fn with_losses(code: u8, name: &str, lacks_more: bool, (args, data): (&Arguments, &Data)) -> u8 {
    let is_incomplete = lacks_more || data.inputs.iter().any(|input| !input.skipped.is_empty());
    if is_incomplete && args.inputs.strict {
        return exit::USAGE;
    }
    if is_incomplete && !args.lenient && code == 0 {
        // Whoever reads the result can't see what is missing, and a lost operation or failure changes a verdict.
        complain(&format!("{name}: what could not be read is missing; --lenient accepts that"));
        return 3;
    }
    code
}

fn tell(data: &Data) {
    data.errors.iter().for_each(|error| complain(&error.to_string()));
    data.notes.iter().for_each(|(path, _, text)| note(&format!("note: {path}: {text}")));
    let lost = || data.unread_fields.iter().filter(|field| field.kind != UnreadKind::Guessed);
    if lost().next().is_some() {
        let mut line = format!("warning: unrecognized, and not converted: {}", UnreadField::names(lost()));
        causet_render::tame(&mut line);
        note(&line);
    }
    for input in data.inputs.iter().filter(|input| !input.skipped.is_empty()) {
        note(&format!("warning: {}: {} skipped", input.path, input.skipped.total()));
        for Skip { position, reason } in input.skipped.first().iter().take(5) {
            note(&format!("  {position}: {reason}"));
        }
    }
}
