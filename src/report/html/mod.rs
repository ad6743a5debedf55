//! `html`: a self-contained page without scripts and network requests, for light and dark mode and any screen width.

pub(super) mod svg;
mod waterfall;

use super::cases::{Case, Level, cases, meanwhile};
use super::headline::headline;
use super::markup::{escape, shorten};
use super::numbers::{count, duration, moment, share};
use super::text::{overview, root_causes};
use super::{Look, Renderer, Syntax, changes, course, filtered, lattice};
use crate::outcome::{
    Analysis, Answer, Bottleneck, Confidence, FullReport, RemarkKind, Report, Severity, Summary, Violation,
};

pub(super) const RENDERER: Renderer = Renderer::new("html", include_str!("../docs/html.md"), Syntax::Markup, render);

const LIMIT: usize = 5_000_000;
/// Maximum length of a name in characters.
pub(super) const NAME: usize = 300;

/// Maximum number of items of each kind.
#[derive(Clone, Copy)]
struct Most {
    cases: usize,
    rows: usize,
    text: usize,
}

/// Maximum number of root causes.
const SUSPECTS: usize = 3;

const STYLE: &str = include_str!("../assets/report.css");

fn render(report: &FullReport, _: &Look) -> String {
    let mut most = Most { cases: 50, rows: 200, text: 10_000 };
    loop {
        let page = page(report, most);
        if page.len() < LIMIT || most.cases == 0 {
            return page;
        }
        most = Most { cases: most.cases / 2, rows: most.rows / 2, text: most.text / 2 };
    }
}

fn page(report: &FullReport, most: Most) -> String {
    let all = cases(report);
    let (command, headline) = (&report.command, escape(&headline(report)));
    let mut out = format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n\
             <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; img-src data:\">\n\
             <link rel=\"icon\" href=\"data:,\">\n<title>causet {command}: {headline}</title>\n<style>\n{STYLE}{}</style>\n</head>\n<body>\n<main>\n",
        svg::STYLE
    );
    let config = report.gate.as_ref().map_or_else(String::new, |gate| format!("{} · ", gate.config));
    let class = match (report.answer(), all.iter().map(Case::level).max()) {
        (Some(Answer::Holds), _) if lattice::is_only_partial(report) => "unknown",
        (Some(answer), _) => answer.id(),
        (None, Some(Level::Error)) => "error",
        (None, Some(Level::Warning)) => "unknown",
        (None, _) => "dim",
    };
    put!(out, "<p class=\"dim\">{}causet {command} {}</p>", escape(&config), env!("CARGO_PKG_VERSION"));
    put!(out, "<h1 class=\"{class}\">{headline}</h1>");
    counts(&mut out, report);
    causes(&mut out, report);
    open(&mut out, &all, most);
    if let Some(diff) = report.diff.as_ref().or(report.analysis.changes.as_ref()) {
        changes::page(&mut out, diff, most.rows);
    }
    lattice::page(&mut out, report);
    story(&mut out, report, most.rows);
    if let Some(trace) = &report.analysis.trace {
        waterfall::waterfall(&mut out, report, trace, most.rows);
    }
    if report.answer().is_some() {
        judged(&mut out, &all, most.rows);
    }
    warnings(&mut out, report, most.rows);
    inputs(&mut out, report, most.rows);
    if let Some(text) = report.filtered.as_ref().and_then(filtered::sentence) {
        put!(out, "<p class=\"dim\">{}</p>", escape(&shorten(&text, NAME * 2)));
    }
    course::page(&mut out, report);
    distinctions(&mut out, report, most.rows);
    critical_path(&mut out, &report.analysis, most.cases);
    operations(&mut out, &report.analysis, most.cases);
    out.push_str("</main>\n</body>\n</html>\n");
    out
}

/// Attribute values that distinguish slow and failed traces.
fn distinctions(out: &mut String, report: &Report, most: usize) {
    let analyzed = report.analysis.tables.iter().flat_map(|tables| &tables.distinctions);
    let all = analyzed.chain(report.diff.iter().flat_map(|diff| &diff.distinctions));
    let rows = all.map(|each| overview::distinction(each).map(|text| name(&text)).to_vec()).collect();
    titled(out, overview::IN_COMMON, &["attribute", "traces"], 2, most, rows);
}

/// Says how many items are omitted.
pub(super) fn omitted(out: &mut String, shown: usize, all: usize) {
    if all > shown {
        put!(out, "<p class=\"dim\">showing {} of {}</p>", count(shown as u64), count(all as u64));
    }
}

/// Escapes a name or message from the input, and allows line breaks in long words.
pub(super) fn name(text: &str) -> String {
    let word = |word: &str| match word.len() {
        0..24 => escape(word),
        _ => word.split_inclusive(['/', '.', '_', '-', ':', ',']).map(escape).collect::<Vec<_>>().join("<wbr>"),
    };
    shorten(text, NAME).split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// A table with a maximum number of rows, without its empty columns. The first `texts` columns are text, the others
/// numbers. Cells contain markup.
pub(super) fn table(out: &mut String, columns: &[&str], texts: usize, most: usize, rows: Vec<Vec<String>>) {
    if rows.is_empty() {
        return;
    }
    let class = |at: usize| if at < texts { "" } else { " class=\"num\"" };
    let used: Vec<bool> = (0..columns.len()).map(|at| rows.iter().any(|row| !row[at].is_empty())).collect();
    let head = columns.iter().enumerate().filter(|(at, _)| used[*at]);
    let head: String = head.map(|(at, name)| format!("<th{}>{name}</th>", class(at))).collect();
    put!(out, "<table class=\"rows\">\n<tr>{head}</tr>");
    let all = rows.len();
    for row in rows.into_iter().take(most) {
        let cell = |(at, cell): (usize, String)| match at < texts {
            true => format!("<td>{cell}</td>"),
            false => format!("<td class=\"num\" data-l=\"{}\">{cell}</td>", columns[at]),
        };
        put!(out, "<tr>{}</tr>", row.into_iter().enumerate().filter(|(at, _)| used[*at]).map(cell).collect::<String>());
    }
    out.push_str("</table>\n");
    omitted(out, all.min(most), all);
}

/// A table with a heading, unless it is empty.
fn titled(out: &mut String, title: &str, columns: &[&str], texts: usize, most: usize, rows: Vec<Vec<String>>) {
    if !rows.is_empty() {
        put!(out, "<h2>{title}</h2>");
        table(out, columns, texts, most, rows);
    }
}

/// The most important numbers, the worst first.
fn counts(out: &mut String, report: &Report) {
    // `*` marks the place of a plural s.
    let mut tiles: Vec<(u64, String, &str)> = Vec::new();
    for severity in Severity::ALL.into_iter().rev() {
        let findings = report.analysis.findings.iter().filter(|finding| finding.severity == severity);
        let number = findings.filter(|finding| report.excuse(&finding.fingerprint).is_none()).count();
        tiles.push((number as u64, format!("{severity} finding*"), severity.id()));
    }
    if let Some(Summary { spans, traces, services, errors, .. }) = report.analysis.summary {
        tiles.push((errors, format!("failed span* ({})", share(errors, spans)), "error"));
        tiles.extend(
            [(spans, "span*"), (traces, "trace*"), (services, "service*")].map(|(n, of)| (n, of.to_owned(), "")),
        );
    }
    tiles.push((report.results.iter().map(|result| result.operations).sum(), "operation* checked".to_owned(), ""));
    let tile = |(number, noun, class): (u64, String, &str)| {
        let noun = noun.replace('*', if number == 1 { "" } else { "s" });
        format!("<li><b class=\"{class}\">{}</b>{noun}</li>", count(number))
    };
    let tiles: String = tiles.into_iter().filter(|(number, ..)| *number > 0).map(tile).collect();
    if !tiles.is_empty() {
        put!(out, "<ul class=\"counts\">{tiles}</ul>");
    }
}

/// Suspected root causes, the most likely first.
fn causes(out: &mut String, report: &Report) {
    for cause in report.analysis.root_causes.iter().take(SUSPECTS) {
        let (class, likely) = match cause.confidence {
            Confidence::High => ("error", "likely"),
            Confidence::Medium | Confidence::Low => ("warning", "possible"),
        };
        let (suspect, confidence, reason) =
            (root_causes::name(cause), cause.confidence.id(), prose(&shorten(&cause.reason, NAME)));
        let service = name(&suspect);
        let effects: String =
            root_causes::effects(cause).map(|effect| format!("<p>{}</p>\n", prose(&effect))).collect();
        put!(
            out,
            "<section class=\"{class}\">\n<h3>{service} is the {likely} cause</h3>\n<p>{reason}</p>\n{effects}\
             <p class=\"dim\">confidence {confidence}</p>\n</section>"
        );
    }
}

/// Cards for failures, and for findings in a report without a severity threshold; the worst first.
fn open(out: &mut String, all: &[Case<'_>], most: Most) {
    let mut open: Vec<&Case<'_>> = all.iter().filter(|case| case.is_open()).collect();
    open.sort_by_key(|case| std::cmp::Reverse((case.level(), case.answer, case.severity)));
    out.push_str("<div class=\"cards\">\n");
    let mut pictures = 0;
    for case in open.iter().take(most.cases) {
        let (class, word) = (case.level().id(), case.word());
        put!(out, "<section class=\"{class}\">\n<h3><span class=\"{word}\">{word}</span> {}</h3>", name(&case.name));
        match case.counterexample {
            Some(example) => {
                steps(out, example, most.cases);
                if pictures < svg::PICTURES.min(most.cases) {
                    pictures += 1;
                    picture(out, &case.name, example);
                }
            }
            None => {
                put!(out, "<p>{}</p>", prose(&shorten(&case.why, NAME * 2)));
                let lines = shorten(case.text.trim_end(), most.text);
                // The heading already shows the severity.
                let lines = lines.lines().filter(|line| !line.starts_with("severity: "));
                let lines = lines.map(|line| format!("<li>{}</li>", name(line))).collect::<String>();
                put!(out, "<ul class=\"facts\">{lines}</ul>");
            }
        }
        out.push_str("</section>\n");
    }
    out.push_str("</div>\n");
    omitted(out, open.len().min(most.cases), open.len());
}

/// The events of a simulated run.
fn story(out: &mut String, report: &Report, most: usize) {
    let lines = report.simulation().into_iter().flat_map(|simulation| &simulation.story);
    let rows = lines.map(|line| vec![duration(line.time_ns), name(&line.node), name(&line.text)]).collect();
    titled(out, "Events of the run", &["time", "node", "event"], 3, most, rows);
}

pub(super) fn steps(out: &mut String, example: &Violation, most: usize) {
    out.push_str("<ul>\n");
    for (step, depth) in example.steps().take(most) {
        let indent = if depth > 0 { format!(" style=\"margin-left:{}em\"", 2 * depth) } else { String::new() };
        put!(out, "<li{indent}>{}</li>", prose(&shorten(&step.text, NAME)));
    }
    for line in meanwhile(example) {
        put!(out, "<li>{}</li>", escape(&shorten(&line, NAME)));
    }
    out.push_str("</ul>\n");
}

/// A sentence in which the parts between backticks are shown as code.
fn prose(text: &str) -> String {
    let parts: Vec<String> = text.split('`').map(escape).collect();
    // An unpaired backtick is shown as it is.
    if parts.len().is_multiple_of(2) {
        return escape(text);
    }
    let mark = |(at, part): (usize, &String)| if at % 2 == 1 { format!("<code>{part}</code>") } else { part.clone() };
    parts.iter().enumerate().map(mark).collect()
}

pub(super) fn picture(out: &mut String, title: &str, example: &Violation) {
    let svg::Picture { height, body, .. } = svg::draw("", example);
    let title = escape(&shorten(title, NAME));
    put!(out, "<svg width=\"100%\" height=\"{height}\" role=\"img\" aria-label=\"timeline of {title}\">{body}</svg>");
}

/// A table of all cases, unless the cards already show all of them.
fn judged(out: &mut String, all: &[Case<'_>], most: usize) {
    let shown: Vec<&Case<'_>> = all.iter().filter(|case| !case.is_suppressed()).collect();
    if shown.iter().any(|case| !case.is_open()) {
        let row = |case: &&Case<'_>| {
            // If a check has no name, the group is the property, which the name of the case already contains.
            let group = if case.group == case.rule { "" } else { &case.group };
            let (word, group, note) = (case.word(), name(group), name(&case.note()));
            vec![format!("<span class=\"{word}\">{word}</span>"), name(&case.name), group, note]
        };
        titled(out, "All checks", &["verdict", "what", "by", "note"], 4, most, shown.iter().map(row).collect());
    }
    let hidden = all.len() - shown.len();
    if hidden > 0 {
        put!(out, "<p class=\"dim\">{hidden} suppressed</p>");
    }
}

fn warnings(out: &mut String, report: &FullReport, most: usize) {
    let remarks = |kind: RemarkKind| {
        let remarks = report.remarks.iter().filter(move |remark| remark.kind == kind);
        remarks.map(|remark| format!("{}: {}", remark.input, remark.text))
    };
    let of_gate = report.gate.iter().flat_map(|gate| &gate.warnings);
    let warnings =
        of_gate.map(|warning| format!("{}: {}", warning.place, warning.message)).chain(remarks(RemarkKind::Warning));
    let lists: [(_, Vec<String>); 3] = [
        ("Warnings", warnings.collect()),
        ("Assumptions", remarks(RemarkKind::Assumption).collect()),
        ("Repairs", super::headline::repairs(report).collect()),
    ];
    for (title, texts) in lists.iter().filter(|(_, texts)| !texts.is_empty()) {
        put!(out, "<h2>{title}</h2>\n<ul>");
        for text in texts.iter().take(most) {
            put!(out, "<li>{}</li>", escape(&shorten(text, NAME * 2)));
        }
        out.push_str("</ul>\n");
        omitted(out, texts.len().min(most), texts.len());
    }
}

fn inputs(out: &mut String, report: &Report, most: usize) {
    let row = |input: &crate::outcome::InputAccount| {
        let first = input.skipped.first().first();
        let first =
            first.map_or_else(String::new, |skip| format!("first skipped at {}: {}", skip.position, skip.reason));
        let numbers = [input.bytes, input.spans, input.operations, input.skipped.total()].map(count);
        [name(&input.path), name(&input.format), name(&first)].into_iter().chain(numbers).collect()
    };
    let columns = ["file", "format", "", "bytes", "spans", "operations", "skipped"];
    titled(out, "Inputs", &columns, 3, most, report.inputs.iter().map(row).collect());
}

/// What all traces waited for, and what it would bring to make it faster.
fn critical_path(out: &mut String, analysis: &Analysis, most: usize) {
    // The waterfall of a single trace shows its critical path.
    let is_timed = analysis.summary.is_some_and(|summary| summary.timed) && analysis.trace.is_none();
    let Some(tables) = analysis.tables.as_ref().filter(|_| is_timed) else { return };
    let row = |row: &Bottleneck| {
        let slack = row.slack_ns.filter(|slack| *slack > 0).map_or_else(String::new, duration);
        let effect = row.twice_as_fast.as_ref().map(|effect| {
            let root = format!("{} {}", effect.root_service, effect.root_operation);
            [name(&root), duration(effect.p95_ns), duration(effect.faster_p95_ns)]
        });
        let [root, p95, faster] = effect.unwrap_or_default();
        let share = format!("{:.1} %", row.share * 100.0);
        vec![name(&row.service), name(&row.operation), root, share, slack, p95, faster]
    };
    let columns = ["service", "operation", "root span", "share", "slack", "root p95", "if 2× as fast"];
    titled(out, "Critical path of all traces", &columns, 3, most, tables.critical_path.iter().map(row).collect());
}

fn operations(out: &mut String, analysis: &Analysis, most: usize) {
    let (Some(summary), Some(tables)) = (analysis.summary.filter(|summary| summary.spans > 0), &analysis.tables) else {
        return;
    };
    out.push_str("<h2>Operations</h2>\n");
    if summary.timed {
        put!(out, "<p class=\"dim\">{} to {} UTC</p>", moment(summary.start_ns), moment(summary.end_ns));
    }
    let row = |row: &crate::outcome::OperationStats| {
        let times = [row.p50_ns, row.p99_ns, row.max_ns].map(duration);
        let texts = [name(&row.service), name(&row.operation), count(row.count), count(row.errors)];
        texts.into_iter().chain(times).collect()
    };
    let columns = ["service", "operation", "calls", "errors", "p50", "p99", "max"];
    table(out, &columns, 2, most, tables.operations.iter().map(row).collect());
}
