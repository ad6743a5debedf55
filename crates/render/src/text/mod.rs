//! `text`: the report for a terminal.

mod clocks;
mod diff;
pub(super) mod distinctions;
mod findings;
mod gate;
mod laboratory;
pub(super) mod live;
pub(super) mod live_run;
mod order;
pub(super) mod overview;
mod pairs;
mod query;
mod races;
pub(super) mod root_causes;
pub(super) mod ruling;
mod test_changes;
pub(super) mod waterfall;
pub(super) mod why;

use super::cases::{KEYS, meanwhile, some_keys};
pub(super) use super::columns::shortened;
use super::printable::printable;
use super::style::{BAD, DIM, HEAD, ODD, mark};
use super::timeline::{MAX_OPERATIONS, sources, timeline};
use super::{Look, Renderer, Syntax, headline, lattice};
use crate::opening;
use causet_checkers::order::Sort;
use causet_report::outcome::{
    Answer, CheckResult, Doubt, ExcuseKind, Gate, InputAccount, InputState, LabReport, RemarkKind, Report, Severity,
    Skip, Summary, Unknown, Violation,
};
use causet_report::units::{counted, show_count as count};
use std::collections::BTreeSet;

pub(super) const RENDERER: Renderer = Renderer::new("text", include_str!("../docs/text.md"), Syntax::Text, render);

/// Maximum number of explained counterexamples; for the others, only the key is shown.
const TOLD: usize = 3;

fn render(report: &Report, look: &Look) -> String {
    let report = &printable(report);
    let mut out = match report.gate.as_ref().filter(|_| report.run.is_none()) {
        Some(gate) => of_gate(report, gate, look),
        None => sections(report, look),
    };

    // An analysis begins with what it found. If only a setting can decide a race, asking for it is the answer.
    let lists_results = !report.results.is_empty() || report.gate.is_some() || report.lab.is_some();
    if lists_results && crate::races::deciding_setting(report).is_none() {
        ruling::begin_with_verdict(&mut out, report);
    }
    ruling::text(&mut out, report);
    out
}

fn of_gate(report: &Report, gate: &Gate, look: &Look) -> String {
    let mut out = String::new();
    if !report.results.is_empty() {
        results(&mut out, report, look);
    }
    races::text(&mut out, report, look);
    pairs::text(&mut out, report, look);
    test_changes::text(&mut out, report, look);
    gate::gate(&mut out, report, gate, look);
    repairs(&mut out, report, look);
    unread_input(&mut out, report, look);
    out
}

/// The report of any other subcommand, without its last line.
fn sections(report: &Report, look: &Look) -> String {
    let mut out = String::new();
    let summary = report.analysis.summary.filter(|summary| summary.traces > 0);
    if let Some(summary) = &summary {
        analysis(&mut out, report, summary, look);
    }
    query::text(&mut out, report, look);
    if let Some(diff) = &report.diff {
        headline::warnings(report).for_each(|warning| put!(out, "{ODD}warning: {warning}{ODD:#}"));
        diff::text(&mut out, report, diff, look);
    }
    if let Some(order) = &report.order {
        order::text(&mut out, report, order, look);
        remarks(&mut out, report, &report.command, look);
    }
    if let Some(run) = &report.run {
        live_run::text(&mut out, run, look);
    }
    match &report.lab {
        Some(LabReport::Simulation(simulation)) => laboratory::simulation(&mut out, simulation, look),
        Some(LabReport::Search(search)) => laboratory::search(&mut out, search, !report.results.is_empty(), look),
        Some(LabReport::Mutants(rows)) => laboratory::mutants(&mut out, rows),
        Some(LabReport::Script(script)) => laboratory::script(&mut out, script, look),
        Some(LabReport::Exhaustive(run)) => laboratory::exhaustive(&mut out, run, look),
        Some(LabReport::Sweep(sweep)) => laboratory::sweep(&mut out, sweep),
        None => {}
    }
    if !report.results.is_empty() {
        results(&mut out, report, look);
    }
    if let Some(run) = &report.run {
        races::text(&mut out, report, look);
        live_run::servers(&mut out, run, look);
    }
    let files = match &report.lab {
        Some(LabReport::Simulation(simulation)) => &simulation.files[..],
        Some(LabReport::Search(search)) => &search.files,
        Some(LabReport::Exhaustive(run)) => &run.files,
        Some(LabReport::Mutants(_) | LabReport::Script(_) | LabReport::Sweep(_)) => &[],
        None => report.run.as_ref().map_or(&[][..], |run| &run.files),
    };
    if summary.is_none() {
        unread_input(&mut out, report, look);
    }
    if report.analysis.summary.is_none() {
        repairs(&mut out, report, look);
        laboratory::afterwards(&mut out, files, &report.next, look);
    }
    if report.results.is_empty() && report.answer() == Some(Answer::Empty) {
        overview::account(&mut out, report, look);
    }
    out
}

/// The opening and the findings in brief, then one trace or the overview.
fn analysis(out: &mut String, report: &Report, summary: &Summary, look: &Look) {
    let is_secondary = opening::is_secondary(report);
    if !is_secondary {
        time_spent(out, report, look);
    }
    root_causes::text(out, report, look);
    distinctions::of_selection(out, report, look);
    if let Some(worst) = report.analysis.findings.iter().map(|finding| finding.severity).max() {
        let style = if worst >= Severity::High { BAD } else { ODD };
        put!(out, "{style}{}{style:#}", headline::findings(report).unwrap_or_default());
    }
    if is_secondary {
        time_spent(out, report, look);
    }

    root_causes::not_searched(out, report, look);
    root_causes::ragged_end(out, report, look);
    if report.results.is_empty() && report.diff.is_none() {
        headline::warnings(report).for_each(|warning| put!(out, "{ODD}warning: {warning}{ODD:#}"));
    }
    unread_input(out, report, look);
    repairs(out, report, look);

    let is_brief = look.is_brief(report);
    match opening::waterfall(&report.analysis).filter(|_| is_brief || report.analysis.trace.is_some()) {
        Some(trace) => {
            if is_brief {
                overview::totals(out, report, summary);
                overview::checkable(out, summary);
            }
            let mut below = String::new();
            overview::beside(&mut below, report, look);
            let room = overview::room(report, look, out.lines().count() + below.lines().count());
            waterfall::text(out, report, trace, look, room);
            out.push_str(&below);
        }
        None => overview::overview(out, report, summary, look),
    }
    // The command that shows the first suspect stands beside it.
    let closer = root_causes::closer(report);
    let next: Vec<String> = report.next.iter().filter(|command| Some(*command) != closer).cloned().collect();
    laboratory::afterwards(out, &[], &next, look);
}

/// The opening of one trace or of steady traffic. That of an incident is printed with its evidence.
fn time_spent(out: &mut String, report: &Report, look: &Look) {
    let shown = match look.height {
        _ if look.verbosity < 0 => usize::from(!opening::is_secondary(report)),
        // On a small screen, the opening would displace the spans that `--trace-id` asks for.
        Some(..overview::TALL) if report.analysis.trace.is_some() => 0,
        Some(..overview::TALL) => 1,
        _ => usize::MAX,
    };
    for sentence in opening::sentences(report).iter().take(shown) {
        // A name may be a whole statement, and a message a stack trace.
        let sentence = super::columns::truncated(sentence, look.width.saturating_mul(3));
        root_causes::headline(out, (anstyle::Style::new(), ""), &sentence, look);
    }
}

fn repairs(out: &mut String, report: &Report, look: &Look) {
    for repair in headline::repairs(report).filter(|_| look.verbosity >= 0) {
        put!(out, "{DIM}{}{DIM:#}", shortened(&format!("repaired {repair}"), look.width));
    }
}

fn unread_input(out: &mut String, report: &Report, look: &Look) {
    ignored(out, report, look);
    skipped(out, report, look);
}

/// Files that rules pass over. Hidden ones have their own line, since no one chose to ignore them; the tool's own are
/// shown only on request.
fn ignored(out: &mut String, report: &Report, look: &Look) {
    let files = report.inputs.iter().filter(|input| look.verbosity > 0 || input.is_passed_over());
    let files = files.filter_map(|input| Some((&*input.path, input.ignored_by.as_deref()?)));
    let groups: (Vec<_>, Vec<_>) = files.partition(|(_, rule)| look.verbosity > 0 || *rule != "hidden");
    for files in [groups.0, groups.1].into_iter().filter(|files| look.verbosity >= 0 && !files.is_empty()) {
        let most = if look.verbosity > 0 { usize::MAX } else { 3 };
        let named: Vec<String> = files.iter().take(most).map(|(path, rule)| format!("{path} ({rule})")).collect();
        let more = if files.len() > named.len() { ", …" } else { "" };
        put!(out, "{DIM}{} ignored: {}{more}{DIM:#}", counted(files.len() as u64, "file"), named.join(", "));
    }
}

fn skipped(out: &mut String, report: &Report, look: &Look) {
    // Beside an overview, there is little room for skipped input.
    let height = look.height.filter(|_| report.analysis.summary.is_some());
    // An unknown format is an error, which says all there is to say.
    let is_known = |input: &&InputAccount| input.state == InputState::Read || !input.format.is_empty();
    let inputs = report.inputs.iter().filter(is_known);
    let inputs: Vec<_> = inputs.filter(|input| !input.skipped.is_empty()).collect();
    let (told, shown) = match height {
        Some(height) if inputs.len() == 1 => (usize::from(height / 12).min(3), 1),
        Some(_) => (0, 3),
        None => (if look.verbosity > 0 { usize::MAX } else { 3 }, usize::MAX),
    };
    for input in inputs.iter().take(shown) {
        put!(out, "{ODD}! {}{ODD:#}: {} skipped", input.path, counted(input.skipped.total(), "piece"));
        if look.verbosity < 0 {
            continue;
        }
        for Skip { position, reason } in input.skipped.first().iter().take(told) {
            let line = format!("    {position}: {reason}");
            let width = if height.is_some() { look.width } else { usize::MAX };
            put!(out, "{}", shortened(&line, width));
        }
        let rest = input.skipped.total() - (input.skipped.first().len().min(told) as u64);
        if rest > 0 && told > 0 {
            put!(out, "    {DIM}… and {} more (-v shows the first 1,000){DIM:#}", count(rest));
        }
    }
    if inputs.len() > shown {
        let more = counted((inputs.len() - shown) as u64, "more input");
        put!(out, "{ODD}!{ODD:#} {more} with pieces skipped {DIM}(-v shows which){DIM:#}");
    }
}

// ---- check -----------------------------------------------------------------------------------------------------

fn results(out: &mut String, report: &Report, look: &Look) {
    let width = report.results.iter().map(|result| result.input.chars().count()).max().unwrap_or(0);
    let (mut told, mut remarked, mut advised) = (0, BTreeSet::new(), BTreeSet::new());
    for result in &report.results {
        let excuse = report.excuse_of(result);
        // Suppressed results are only counted in the last line, unless their undecided keys fail the run.
        let passes = report.effect_of(result) == Answer::Holds;
        if look.verbosity <= 0 && passes && excuse.is_some_and(|excuse| excuse.kind == ExcuseKind::Suppressed) {
            continue;
        }
        let (style, sign, word) = match mark(result.answer) {
            _ if excuse.is_some() || !result.counts => (DIM, '~', result.answer.id()),
            _ if lattice::is_partial(result) => (ODD, '≈', lattice::PARTIAL),
            (style, sign) => (style, sign, result.answer.id()),
        };
        let check = if result.check.is_empty() { String::new() } else { format!("{}: ", result.check) };
        let known = excuse.map_or_else(String::new, |excuse| format!(", {}: {}", excuse.kind.id(), excuse.reason));
        let pending = if result.pending > 0 { format!(", {} pending", count(result.pending)) } else { String::new() };
        let partitions =
            if result.partitions > 1 { format!(", {}", counted(result.partitions, "key")) } else { String::new() };
        let took = if look.verbosity > 0 { format!(", {:.1} ms", result.elapsed_ms) } else { String::new() };
        let question = lattice::guarantees(report, result).unwrap_or_else(|| lattice::question(result));
        let about = match result.operations {
            0 if result.model.is_empty() && result.answer != Answer::Empty => result.property.clone(),
            number => format!("{question}, {}", counted(number, "operation")),
        };
        let undecided =
            if result.undecided > 0 { format!(", {} undecided", count(result.undecided)) } else { String::new() };
        let limits = report.condition([result]).into_iter().chain(headline::stronger_level(report));
        let condition = limits.map(|text| format!(", {ODD}{text}{ODD:#}")).collect::<Vec<_>>().concat();
        put!(
            out,
            "{style}{sign} {:<8}{style:#} {:<width$}  {DIM}{check}{about}{pending}{partitions}{undecided}{took}{known}{DIM:#}{condition}",
            word,
            result.input,
        );
        if remarked.insert(&result.input) {
            remarks(out, report, &result.input, look);
        }
        if let Some(Unknown { kind, detail }) = &result.cause {
            put!(out, "    {kind}: {detail}");
        }
        if advised.insert((&result.check, &result.input)) && look.verbosity >= 0 {
            report.choices(result).iter().for_each(|line| put!(out, "        {line}"));
        }
        undecided_keys(out, result, look);
        if !result.measures.is_empty() {
            put!(out, "    {}", lattice::measures(&result.measures));
        }
        lattice::text(out, &result.levels);
        if look.verbosity >= 0 && result.answer == Answer::Empty {
            why_empty(out, report, result);
        }
        why::of_invariant(out, report, result, look);
        if look.verbosity < 0 || result.counterexamples.is_empty() || look.verbosity == 0 && result.suspects_skew() {
            continue;
        }
        if told < TOLD || look.verbosity > 0 || lattice::is_explanation(report, result) {
            told += 1;
            explain(out, report, result, look);
        } else if let Some(new) = result.counterexamples.iter().find(|each| report.excuse(&each.fingerprint).is_none())
        {
            put!(out, "    {style}{sign}{style:#} {}", new.headline().text);
        }
    }
    totals(out, report, look, told);
}

/// Says why an input that has content has no operations.
fn why_empty(out: &mut String, report: &Report, result: &CheckResult) {
    let mut remarks = report.remarks.iter().filter(|remark| remark.input == result.input);
    if is_of_traces(report, result) && !remarks.any(|remark| remark.cause == Some(Doubt::MissingCommands)) {
        put!(
            out,
            "    no span carries an operation (`causet.op.f`); [extract] in causet.toml derives operations from other spans"
        );
    }

    let input = report.inputs.iter().find(|input| input.path == result.input && input.operations == 0);
    if let Some(events) = input.map(|input| input.ignored.nemesis).filter(|events| *events > 0) {
        put!(out, "    it has {} of the nemesis, which injects faults, but none of a client", counted(events, "event"));
    }
}

/// What was assumed about an input, and what its verdicts do not say.
fn remarks(out: &mut String, report: &Report, input: &str, look: &Look) {
    for remark in report.remarks.iter().filter(|remark| remark.input == input) {
        match remark.kind {
            RemarkKind::Warning => put!(out, "    {ODD}warning{ODD:#}: {}", remark.text),
            RemarkKind::Note if look.verbosity >= 0 => put!(out, "    {}", remark.text),
            RemarkKind::Assumption if look.verbosity >= 0 => put!(out, "    {DIM}assumed: {}{DIM:#}", remark.text),
            _ => {}
        }
    }
}

/// Names the keys without a verdict.
fn undecided_keys(out: &mut String, result: &CheckResult, look: &Look) {
    let keys = &result.undecided_keys;
    if look.verbosity >= 0 && !keys.is_empty() {
        let most = if look.verbosity > 0 { usize::MAX } else { KEYS };
        let why = match result.answer {
            Answer::Violated => {
                " (once a key is violated, the search ends after about a second; some may also lack data)"
            }
            _ => "",
        };
        put!(out, "    undecided keys: {}{why}", some_keys(keys, most));
    }
}

/// Whether a result is about operations in spans: those of one file, or of all traces of a gate.
fn is_of_traces(report: &Report, result: &CheckResult) -> bool {
    let input = report.inputs.iter().find(|input| input.path == result.input);
    input.map_or(report.analysis.summary.is_some(), |input| input.spans > 0)
}

fn totals(out: &mut String, report: &Report, look: &Look, told: usize) {
    let results = || report.results.iter().filter(|result| !lattice::is_explanation(report, result));
    let number = |answer| results().filter(|result| result.answer == answer && !lattice::is_partial(result)).count();
    let partial = results().filter(|result| lattice::is_partial(result)).count();
    // Some violations, such as those of invariants, have no counterexample to explain.
    let violated =
        report.results.iter().filter(|result| !result.counterexamples.is_empty() && !result.suspects_skew()).count();
    if violated > told && look.verbosity >= 0 {
        put!(out, "{DIM}{} of {violated} violations explained; -v explains all{DIM:#}", told);
    }
    if results().count() > 1 {
        let words = [Answer::Holds, Answer::Violated, Answer::Unknown, Answer::Empty, Answer::Error];
        let parts: Vec<String> = (words.into_iter())
            .filter(|answer| number(*answer) > 0)
            .map(|answer| {
                let (style, _) = mark(answer);
                format!("{style}{} {}{style:#}", number(answer), answer.id())
            })
            .chain((partial > 0).then(|| format!("{ODD}{partial} {}{ODD:#}", lattice::PARTIAL)))
            .collect();
        put!(out, "{HEAD}{}{HEAD:#}: {}", counted(results().count() as u64, "result"), parts.join(", "));
    }
    for summary in crate::onsets::summaries(report) {
        put!(out, "{BAD}{summary}{BAD:#}");
    }
}

fn explain(out: &mut String, report: &Report, result: &CheckResult, look: &Look) {
    let limit = if look.verbosity > 0 { usize::MAX } else { TOLD };
    // New violations come before known ones and those that skew may explain; suppressed ones are hidden.
    let excuse = |example: &Violation| report.excuse(&example.fingerprint).map(|excuse| excuse.kind);
    let hidden = |kind: Option<ExcuseKind>| look.verbosity <= 0 && kind == Some(ExcuseKind::Suppressed);
    let mut shown: Vec<&Violation> = result.counterexamples.iter().filter(|example| !hidden(excuse(example))).collect();
    let why = |example: &Violation| {
        report.why.iter().find(|why| why.input == result.input && why.fingerprint == example.fingerprint)
    };
    shown.order_by_number(|example| (excuse(example).is_some() || example.suspects_skew(), why(example).is_none()));
    for example in shown.iter().take(limit) {
        explain_one(out, report, example, report.excuse_of(result).is_some(), look);
        why(example).into_iter().for_each(|why| why::text(out, why, report.run.as_ref(), look));
    }
    if shown.len() > limit {
        let keys: Vec<String> = (shown[limit..].iter())
            .take(10)
            .filter_map(|example| example.named_key().map(ToString::to_string))
            .collect();
        let more = shown.len() - limit;
        put!(out, "    {DIM}… and {more} more keys: {}{DIM:#}", keys.join(", "));
    }
}

/// Explains the violation of one key. `whole`: the line of the result already says why it does not fail the gate.
fn explain_one(out: &mut String, report: &Report, example: &Violation, whole: bool, look: &Look) {
    let excuse = report.excuse(&example.fingerprint);
    let answer = if example.suspects_skew() { Answer::Unknown } else { Answer::Violated };
    let (style, sign) = if excuse.is_some() { (DIM, '~') } else { mark(answer) };
    let known = excuse.filter(|_| !whole).map(|excuse| format!("  {DIM}{}{DIM:#}", excuse.kind.id()));
    put!(out, "    {style}{sign}{style:#} {}{}", example.headline().text, known.unwrap_or_default());

    for (step, depth) in example.steps() {
        put!(out, "    {}• {}", "  ".repeat(depth), step.text);
    }
    // The events of a simulated run already show its faults.
    for line in meanwhile(example).iter().filter(|_| report.simulation().is_none()) {
        put!(out, "    {ODD}⚡{ODD:#} {line}");
    }
    if example.operations.len() <= MAX_OPERATIONS {
        out.push_str(&timeline(example, look.width));
    }
    for source in sources(example, if look.verbosity > 0 { usize::MAX } else { MAX_OPERATIONS }) {
        put!(out, "    {DIM}{source}{DIM:#}");
    }
}

/// Says how many rows are omitted.
pub(crate) fn more(out: &mut String, rows: u64) {
    if rows > 0 {
        put!(out, " {DIM}… and {} more (--limit 0 shows all){DIM:#}", count(rows));
    }
}
