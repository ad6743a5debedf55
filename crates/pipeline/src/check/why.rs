//! Finds the records that can explain the violations of a history, and adds the explanations to the report.

use crate::inputs::read::read_places;
use crate::{Context, Inputs};
use causet_checkers::budget::Stop;
use causet_checkers::history::History;
use causet_checkers::order::Sort;
use causet_formats::input::again::Rereading;
use causet_formats::input::jepsen_run::JepsenRun;
use causet_formats::input::{self, InputPlace};
use causet_formats::journal::{self, JournalEvent};
use causet_formats::sidenotes::{Sidenotes, WantedNotes};
use causet_formats::{self as formats, Source, json_value};
use causet_harness::runner::RunManifest;
use causet_lab as lab;
use causet_report::outcome::{CheckResult, Mechanism, RemarkKind, Report, Violation, Why, WhyBasis};
use causet_systems::node::System;
use causet_systems::node::host::Observed;
use causet_traces::extract::{self, Rule};
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;
use causet_why::{CheckedAs, Inquiry, RunRecords, unreadable_values};
use std::collections::BTreeSet;
use std::path::Path;

/// The maximum number of counterexamples of a history that are examined, the earliest ones; and of different explanations.
const MAX_EXAMINED: usize = 8;
const MAX_EXPLAINED: usize = 3;

/// Where to look for the run behind a history.
#[derive(Clone, Copy, Default)]
pub(crate) struct Surroundings<'a> {
    /// The file of the history, and the id of its format.
    pub file: Option<(&'a Path, &'a str)>,
    /// The Jepsen or Maelstrom run that it belongs to.
    pub run: Option<&'a JepsenRun>,
    /// Spans that were read with it.
    pub spans: Option<&'a SpanStore>,
    /// Further inputs, among which may be traces.
    pub paths: &'a [String],
    /// Whether to explain also if there is nothing but the history.
    pub is_always: bool,
    /// The file whose spans carry the operations, if there is only one.
    pub only_traces: Option<&'a Path>,
}

/// A history that was checked. The report beside it has only its results.
pub(crate) struct Checked<'a> {
    pub history: &'a History,
    /// The spans that carry it, if it is not from a file of its own.
    pub carrier: Option<&'a SpanStore>,
    /// How it was checked; each result has its model and property.
    pub how: CheckedAs<'a>,
}

impl Surroundings<'_> {
    /// An explanation rests on what reads and writes mean, which a model of the user's does not say.
    pub(crate) fn decline(&self, report: &mut Report) {
        let violated = report.results.iter().find(|result| !result.counterexamples.is_empty());
        if let Some(input) = violated.filter(|_| self.is_always).map(|result| result.input.clone()) {
            let text = "mechanisms are named only for built-in models; the counterexample is all that is known";
            report.remark(&input, RemarkKind::Warning, [text.to_owned()]);
        }
    }

    pub(crate) fn explain(&self, checked: &Checked<'_>, rules: &[Rule], context: &Context, report: &mut Report) {
        let examples = examples_of(&report.results);
        let Some(input) = examples.first().map(|(result, _)| result.input.clone()) else {
            return self.explain_invariant(checked, context, report);
        };
        if context.stopped().is_some() {
            return warn(&input, Vec::new(), self.is_always, context, report);
        }
        let mut problems = Vec::new();
        let given = checked.carrier.or(self.spans).filter(|spans| !spans.is_empty());
        let found = given.is_none().then(|| self.read_traces(context, &mut problems)).flatten();
        let spans = given.or(found.as_ref());
        let journal = spans.is_none().then(|| self.read_journal(context, &mut problems)).flatten();
        let is_needed = checked.carrier.is_none() && context.stopped().is_none();
        let extracted = spans.filter(|_| is_needed).map(|spans| operations_of(spans, rules));
        let records = match (spans, &journal) {
            (Some(spans), _) => RunRecords::Spans(spans, extracted.as_ref().unwrap_or(checked.history)),
            (None, Some(events)) => RunRecords::Journal(events),
            (None, None) => RunRecords::Nothing,
        };
        let file = self.file.map(|(path, _)| path).or(self.only_traces);
        let injected = file.map_or(Ok(None), |file| super::faults::injected(file, checked.history, checked.carrier));
        let injected = injected.map_err(|problem| problems.push(problem)).unwrap_or_default();
        let is_of_run = injected.is_some();
        let is_wanted = self.is_always || is_of_run || !matches!(records, RunRecords::Nothing);
        if is_wanted {
            context.begin("explaining");
            let mut notes = self.sidenotes(context, WantedNotes::All, &mut problems);
            if let Some(faults) = injected {
                (notes.faults, notes.has_all_faults) = (faults, true);
            }
            if !checked.history.marked_faults().is_empty() {
                notes.faults = super::faults::marked(checked.history);
            }
            let inquiry = Inquiry::new(checked.history, &notes, records, context.stop());
            let has_refusals = examples.iter().any(|(_, example)| causet_why::is_about_availability(example));
            let mut found = explanations(&inquiry, examples, &checked.how, context.privacy());
            if self.is_always && has_refusals {
                let text = "no mechanism is named for availability: a call that did not succeed has no wrong result";
                report.remark(&input, RemarkKind::Warning, [text.to_owned()]);
            }
            problems.extend(spans.and_then(|spans| unreadable_values(spans, context.stop())));
            if !self.is_always {
                found.retain(|why| is_of_run && why.answered_by.is_some() || !is_about_clients_only(why));
            } else if !matches!(records, RunRecords::Nothing) && found.iter().any(|why| why.basis == WhyBasis::History)
            {
                problems.push("the traces or the journal do not have the operation with the wrong result".to_owned());
            }
            if let Some((path, _)) = self.file.filter(|_| self.is_always) {
                problems.extend(super::replays::add_needed_faults(path, checked.history, &mut found, context).err());
                super::replays::add_breaches(path, checked.history, &mut found, context);
            }
            report.add_why(found);
            spans.filter(|_| given.is_none()).into_iter().for_each(|spans| context.exhibit_traces(spans, report));
        }
        warn(&input, problems, is_wanted, context, report);
    }

    /// A simulated run may violate an invariant although no client saw a wrong result. The verdict stays that of the history.
    fn explain_invariant(&self, checked: &Checked<'_>, context: &Context, report: &mut Report) {
        if let Some((path, _)) = self.file.filter(|_| self.is_always)
            && let Some(result) = report.results.first()
            && let Some(mut why) = super::replays::add_breaches(path, checked.history, &mut [], context)
        {
            why.input.clone_from(&result.input);
            report.why_invariants.push(why);
        }
    }

    /// The journal in the folder of the history. An archive is read again only if it is known to have a Maelstrom run.
    fn read_journal(&self, context: &Context, problems: &mut Vec<String>) -> Option<Vec<JournalEvent>> {
        let is_of_maelstrom = self.run.is_some_and(|run| run.has_maelstrom_files);
        let (path, _) = self.file.filter(|(path, _)| is_of_maelstrom || path.is_file())?;
        let events = journal::read(path.parent()?, &rereading(context));
        events.map_err(|problem| problems.push(problem)).ok().filter(|events| !events.is_empty())
    }

    /// The traces in the folder of the history; if it has none, all that were named.
    fn read_traces(&self, context: &Context, problems: &mut Vec<String>) -> Option<SpanStore> {
        let file = self.file.map(|(path, _)| path);
        let is_run =
            file.and_then(Path::file_name).is_some_and(|name| name.to_string_lossy().starts_with("history.jsonl"));
        let beside = ["", ".gz", ".zst"]
            .into_iter()
            .filter_map(|end| Some(file?.with_file_name(format!("traces.otlp.jsonl{end}"))));
        let beside = beside.filter(|path| is_run && path.is_file()).take(1).map(|path| path.display().to_string());
        let mut paths: Vec<String> = beside.chain(self.paths.iter().filter(|path| *path != "-").cloned()).collect();
        paths.dedup();
        let (mut places, _) = input::expand(&paths, &Default::default(), &|| context.stopped().is_none());
        let folder = |place: &InputPlace| match place {
            InputPlace::File { path, .. } => has_traces(path).then(|| path.parent().map(Path::to_owned)),
            _ => None,
        };
        places.retain(|place| folder(place).is_some());
        let is_beside = |place: &InputPlace| folder(place).flatten().as_deref() == file.and_then(Path::parent);
        if places.iter().any(is_beside) {
            places.retain(is_beside);
        }
        let mut seen = BTreeSet::new();
        places.retain(|place| seen.insert(place.name()));
        let data = (!places.is_empty()).then(|| read_places(&places, &Inputs::default(), context))?;
        problems.extend(data.errors.iter().map(ToString::to_string));
        Some(data.spans).filter(|spans| !spans.is_empty())
    }

    pub(crate) fn sidenotes(&self, context: &Context, wanted: WantedNotes, problems: &mut Vec<String>) -> Sidenotes {
        let has_notes = |(_, format): &(&Path, &str)| matches!(*format, "jepsen-edn" | "jepsen-json" | "jsonl");
        let Some((path, format)) = self.file.filter(has_notes) else { return Sidenotes::default() };
        let mut notes = Sidenotes::default();
        let mut read = |_: &Path, source: &mut Source| {
            notes = Sidenotes::read(source, format == "jepsen-edn", wanted).map_err(|error| error.to_string())?;
            Ok(())
        };
        problems.extend(rereading(context).each(&[path.to_owned()], &mut read).err());
        if let Some(run) =
            RunManifest::beside(path).and_then(|read| read.map_err(|message| problems.push(message)).ok())
        {
            (notes.faults, notes.has_all_faults) = (run.faults, true);
        } else if format != "jsonl" {
            notes.has_all_faults = self.run.is_some_and(|run| run.has_maelstrom_files);
            let is_node = |word: &&String| word.contains(|letter: char| letter.is_ascii_digit());
            let nodes = |words: &[String]| words.iter().take_while(is_node).cloned().collect::<Vec<_>>();
            let named = self.run.into_iter().flat_map(|run| run.after("nodes")).map(nodes);
            notes.presume_servers(named.filter(|nodes| !nodes.is_empty()).last().unwrap_or_default());
        }
        notes
    }
}

/// Whether the records add nothing to the counterexample: no server is in them.
fn is_about_clients_only(why: &Why) -> bool {
    let has_no_server = why
        .excerpt
        .events
        .iter()
        .all(|event| why.excerpt.nodes[event.node as usize].is_client || event.span_id.is_none());
    why.basis == WhyBasis::History
        || why.basis == WhyBasis::Spans && why.mechanism == Mechanism::Unknown && why.fault.is_none() && has_no_server
}

/// The files with traces among several inputs.
pub(crate) fn files_with_traces(places: &[InputPlace]) -> impl Iterator<Item = String> {
    let is_wanted =
        |place: &&InputPlace| places.len() > 1 && matches!(place, InputPlace::File { path, .. } if has_traces(path));
    places.iter().filter(is_wanted).map(InputPlace::name)
}

pub(super) fn has_traces(path: &Path) -> bool {
    if path.to_str().is_some_and(input::is_backend) {
        return true;
    }
    let head =
        path.is_file().then(|| Source::open(path).and_then(|mut source| source.peek(formats::HEAD)).ok()).flatten();
    head.and_then(|head| formats::recognise(&head)).is_some_and(formats::Format::has_traces)
}

pub(crate) fn operations_of(spans: &SpanStore, rules: &[Rule]) -> History {
    extract::extract(spans, rules, json_value).history
}

/// A counterexample, and its result.
type Example<'a> = (&'a CheckResult, &'a Violation);

fn examples_of(results: &[CheckResult]) -> Vec<Example<'_>> {
    results.iter().flat_map(|result| result.counterexamples.iter().map(move |example| (result, example))).collect()
}

/// What counterexamples with one explanation have in common. Without a culprit, the server that answered tells them apart.
fn parties(why: &Why) -> impl PartialEq + use<'_> {
    (
        why.mechanism,
        &why.node,
        why.node.as_ref().or(why.answered_by.as_ref()),
        why.fault.as_ref().or(why.fault_between.as_ref()),
    )
}

/// Explains the earliest of some counterexamples.
fn explanations(
    inquiry: &Inquiry<'_>,
    mut examples: Vec<Example<'_>>,
    how: &CheckedAs<'_>,
    privacy: &Privacy,
) -> Vec<Why> {
    examples.retain(|(_, example)| !causet_why::is_about_availability(example));
    examples.order_by_number(|(_, example)| {
        example.operations.iter().map(|operation| operation.ret.unwrap_or(operation.call)).max()
    });
    let explain = |(result, example): (&CheckResult, &Violation)| {
        let mut why = inquiry.explain_redacted(example, &how.of(result), privacy)?;
        why.input.clone_from(&result.input);
        Some(why)
    };
    let mut found: Vec<Why> = Vec::new();
    for why in examples.into_iter().take(MAX_EXAMINED).filter_map(explain) {
        let is_same = |known: &&mut Why| parties(known) == parties(&why);
        match found.iter_mut().find(is_same) {
            Some(known) => known.keys.extend(why.keys.iter().find(|key| !known.keys.contains(key)).cloned()),
            None => found.push(why),
        }
    }
    found.truncate(MAX_EXPLAINED);
    found
}

/// Explains the violations of the promises of an included system by the spans of the run.
pub(crate) fn explain_promises(
    system: &dyn System,
    observed: &Observed,
    (spans, notes): (&SpanStore, &Sidenotes),
    stop: &Stop,
    report: &mut Report,
) {
    let carried = operations_of(spans, &[]);
    for at in 0..report.results.len() {
        if report.results[at].counterexamples.is_empty() {
            continue;
        }
        let Some(history) = lab::judged_history(system, observed, &report.results[at]) else { continue };
        let inquiry = Inquiry::new(&history, notes, RunRecords::Spans(spans, &carried), stop);

        // The included systems have no private names.
        let examples = examples_of(&report.results[at..=at]);
        let found = explanations(&inquiry, examples, &CheckedAs::from_known_start(), &Privacy::new(true));
        report.add_why(found);
    }
}

fn rereading(context: &Context) -> Rereading<'_> {
    let stop = context.stop().clone();
    Rereading { options: context.reading(), go_on: std::sync::Arc::new(move || stop.raised().is_none()) }
}

/// Says what was not used; or that a limit cut off an explanation, after which all files seem damaged.
fn warn(input: &str, problems: Vec<String>, is_wanted: bool, context: &Context, report: &mut Report) {
    let texts: Vec<String> = match context.stopped() {
        Some(cause) => is_wanted.then(|| format!("not fully explained: {}", cause.detail)).into_iter().collect(),
        None => problems.into_iter().map(|problem| format!("not used to explain: {problem}")).collect(),
    };
    report.remark(input, RemarkKind::Warning, texts);
}
