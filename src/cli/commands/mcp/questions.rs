//! The answers of the tools. Most are the text report of a verb.

use super::arguments::ToolArguments;
use super::spans;
use crate::cli::{args, passwords};
use causet_checkers::no_such;
use causet_formats::input::{self, InputPlace};
use causet_gate::config::Loaded;
use causet_gate::extraction::rules;
use causet_pipeline::explorer::{Explorer, Scope};
use causet_pipeline::{self as pipeline, CheckOptions, DiffOptions, Inputs, RaceOptions};
use causet_render::{self as report, Look};
use causet_report::outcome::Report;
use std::sync::Arc;

const DEFAULT_ROWS: usize = 15;
const MAX_ROWS: usize = 1000;
const MAX_LISTED_FILES: usize = 20;

/// A call whose arguments are valid.
pub(super) struct Question<'a> {
    /// Has the inputs that the call is about, without the base.
    explorer: Explorer,
    base: Option<String>,
    scope: Scope,
    limit: usize,
    arguments: &'a ToolArguments,
    configuration: &'a Loaded,
}

impl<'a> Question<'a> {
    pub(super) fn new(
        mut explorer: Explorer,
        arguments: &'a ToolArguments,
        configuration: &'a Loaded,
    ) -> Result<Self, String> {
        let inputs = &explorer.inputs;
        let base = arguments.base.as_ref().map(|name| named_input(inputs, name)).transpose()?;
        explorer.inputs.paths = match &arguments.input {
            Some(name) => vec![named_input(inputs, name)?],
            None => inputs.paths.clone(),
        };
        if let Some(base) = &base {
            // The folder that has the base stands for its other files.
            let inputs = &explorer.inputs;
            let parts = |path: &String| Some(files_in(inputs, path)).filter(|files| files.contains(base));
            explorer.inputs.paths =
                inputs.paths.iter().flat_map(|path| parts(path).unwrap_or_else(|| vec![path.clone()])).collect();
        }

        let paths = &mut explorer.inputs.paths;
        paths.retain(|path| Some(path) != base.as_ref());
        if paths.is_empty() {
            return Err("there is no other input to compare with `base`; `base_window` compares within one".to_owned());
        }

        let mut scope = Scope::parse(&arguments.condition, &arguments.since, &arguments.until)?;
        if let Some(window) = &arguments.base_window {
            if base.is_some() {
                return Err("give either `base` or `base_window`".to_owned());
            }
            scope.filter.reference = Some(args::window(window).map_err(|message| format!("base_window: {message}"))?);
        }

        let limit = arguments.limit.unwrap_or(DEFAULT_ROWS);
        if !(1..=MAX_ROWS).contains(&limit) {
            return Err(format!("limit: expected 1 to {MAX_ROWS}"));
        }
        Ok(Self { explorer, base, scope, limit, arguments, configuration })
    }

    /// The text of a report, after its verdict.
    fn text(&self, report: &Report, verbosity: i8) -> Result<String, String> {
        if !report.errors.is_empty() {
            return Err(report.errors.iter().map(|error| format!("{error}\n")).collect());
        }

        let look = Look { limit: Some(self.limit), verbosity, ..Look::default() };
        let text = report::by_id("text").ok_or("there is no text report")?.render(report, &look);
        let text = text.replace("(--limit 0 shows all)", "(a higher `limit` shows more)");
        Ok(format!("{}\n{text}", report::headline(report)))
    }

    fn trace(&self) -> Result<Report, String> {
        let id = &self.arguments.trace_id;
        self.explorer.trace(id)?.ok_or_else(|| format!("no trace has the id {id}; search_traces lists ids"))
    }
}

/// The files that are read for a folder or a glob.
fn files_in(inputs: &Inputs, path: &str) -> Vec<String> {
    let (places, _) = input::expand(&[path.to_owned()], &inputs.ignore, &|| true);
    let files = places.iter().filter_map(|place| match place {
        InputPlace::File { path, .. } => Some(path.display().to_string()),
        _ => None,
    });
    files.filter(|file| file != path).collect()
}

/// The input of the command line that an agent means, or a file in one. The agent knows it without its password.
fn named_input(inputs: &Inputs, name: &str) -> Result<String, String> {
    let files = inputs.paths.iter().flat_map(|path| files_in(inputs, path));
    let known: Vec<String> = inputs.paths.iter().cloned().chain(files).collect();
    let found = known.iter().find(|path| passwords::hidden((*path).clone()) == name);
    found.cloned().ok_or_else(|| no_such("input", name, known.iter().map(String::as_str)))
}

pub(super) fn list_attributes(question: &Question<'_>) -> Result<String, String> {
    let explorer = &question.explorer;
    let terms = explorer.terms()?;

    let mut lines = vec!["inputs:".to_owned()];
    for path in &explorer.inputs.paths {
        let files = files_in(&explorer.inputs, path);
        lines.push(format!("  {path}"));
        lines.extend(files.iter().take(MAX_LISTED_FILES).map(|file| format!("    {file}")));
        lines.extend(
            (files.len() > MAX_LISTED_FILES).then(|| format!("    … and {} more", files.len() - MAX_LISTED_FILES)),
        );
    }
    lines.push("services:".to_owned());
    lines.extend(terms.services.iter().map(|service| format!("  {service}")));
    lines.push("attributes:".to_owned());
    for key in &terms.attributes {
        let remark = if explorer.context.privacy().is_public(key) { "" } else { " (private: not for conditions)" };
        lines.push(format!("  {key}{remark}"));
    }
    Ok(spans::joined(lines))
}

pub(super) fn search_traces(question: &Question<'_>) -> Result<String, String> {
    let sort = question.arguments.sort.as_deref();
    question.text(&question.explorer.search(&question.scope, sort, question.limit)?, 0)
}

pub(super) fn group_spans(question: &Question<'_>) -> Result<String, String> {
    let ToolArguments { by, sort, .. } = question.arguments;
    let report = question.explorer.groups(&question.scope, by.as_deref(), sort.as_deref(), question.limit)?;
    question.text(&report, 0)
}

pub(super) fn get_trace(question: &Question<'_>) -> Result<String, String> {
    Ok(spans::trace(&question.trace()?))
}

pub(super) fn get_span(question: &Question<'_>) -> Result<String, String> {
    let id = &question.arguments.span_id;
    spans::span(&question.trace()?.exhibits, id).ok_or_else(|| format!("get_trace lists no span {id} in this trace"))
}

pub(super) fn find_causes(question: &Question<'_>) -> Result<String, String> {
    let report = question.explorer.analyze(&question.scope, question.base.as_slice())?;
    Ok(question.text(&report, -1)? + &spans::examples(&report))
}

pub(super) fn find_races(question: &Question<'_>) -> Result<String, String> {
    let Explorer { inputs, context, .. } = &question.explorer;
    let mut options = RaceOptions::configured(question.configuration).unwrap_or_default();
    options.predict |= question.arguments.predict;

    let report = pipeline::races(inputs, &options, context);
    question.text(&question.explorer.concealed(Ok(report), context)?, 0)
}

pub(super) fn find_differences(question: &Question<'_>) -> Result<String, String> {
    let Question { explorer, base, scope, .. } = question;
    if base.is_none() && scope.filter.reference.is_none() {
        return Err("give `base` or `base_window`: the traces to compare with".to_owned());
    }

    let mut options = DiffOptions { filter: scope.filter.clone(), ..DiffOptions::default() };
    explorer.check_public(&scope.query())?;
    let context = explorer.context.clone().searching(&mut options.filter, &explorer.inputs.paths);
    let report = pipeline::diff_paths(base.as_slice(), &explorer.inputs, &options, &|_| {}, &context);

    let report = explorer.concealed(report, &context)?;
    Ok(question.text(&report, 0)? + &spans::examples(&report))
}

pub(super) fn check_history(question: &Question<'_>) -> Result<String, String> {
    let Explorer { inputs, context, .. } = &question.explorer;
    let ToolArguments { model, property, .. } = question.arguments;

    // The request has no program, so the name of a model can only be that of a built-in one.
    let mut request = CheckOptions { follows_workload: property.is_none(), ..CheckOptions::default() };
    request.model.clone_from(model);
    if let Some(property) = property {
        request.properties = vec![property.clone()];
    }

    let rules = rules(question.configuration)
        .map_err(|errors| errors.iter().map(|error| format!("{error}\n")).collect::<String>())?;
    let takes_private_values = !rules.is_empty() && !context.privacy().shows_values();
    request.rules = Arc::new(rules);

    let report = causet_pipeline::check_each(inputs, &request, context, |_| {});
    if takes_private_values && report.errors.is_empty() && report.inputs.iter().any(|input| input.spans > 0) {
        let reason = "[extract] may take keys and values from private attributes, so the details need --show-values";
        return Ok(format!("{}\n{reason}\n", report::headline(&report)));
    }
    question.text(&question.explorer.concealed(Ok(report), context)?, 0)
}
