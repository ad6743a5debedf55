//! Writes reports to their destinations, with or without color. Everything printed passes through [`printed`], which breaks up
//! what a CI system would execute.

use super::args::{Color, Global, Reporting};
use super::notes::{note, note_formatted, printed, privacy, redacted};
use super::progress::Display;
use super::{browser, exit, paths};
use causet_checkers::no_such;
use causet_pipeline::quoted;
use causet_pipeline::{Done, OutputFile, OutputKind, Progress, places_read};
use causet_render::{self as report, Look, Renderer, Syntax};
use causet_report::outcome::{Answer, InputError, MatchingTrace, RemarkKind, Report, Unknown};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Sets the color mode of the run. NO_COLOR, FORCE_COLOR and CLICOLOR_FORCE apply if `--color` is `auto`.
pub(super) fn choose_color(color: Color) {
    let forced = std::env::var_os("FORCE_COLOR").is_some_and(|value| !value.is_empty() && value != "0");
    match color {
        Color::Always => anstream::ColorChoice::Always.write_global(),
        Color::Never => anstream::ColorChoice::Never.write_global(),
        Color::Auto if forced && std::env::var_os("NO_COLOR").is_none() => anstream::ColorChoice::Always.write_global(),
        Color::Auto => {}
    }
}

/// Writes to standard output and returns the exit code: an error if the text could not be written, success if the
/// reader closed the pipe.
#[must_use]
pub(super) fn print(text: &str) -> u8 {
    print_as(text, Syntax::Text)
}

fn print_as(text: &str, syntax: Syntax) -> u8 {
    let mut out = anstream::stdout().lock();
    let text = printed(text, syntax, out.current_choice());
    // The text has no colors to strip by now.
    if out.current_choice() == anstream::ColorChoice::Never {
        out = anstream::AutoStream::always_ansi(out.into_inner());
    }
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            complain(&format!("standard output: {error}"));
            exit::USAGE
        }
        _ => 0,
    }
}

/// Reports an error of the run on standard error.
pub(super) fn complain(text: &str) {
    use std::fmt::Write as _;
    let red = anstyle::AnsiColor::Red.on_default().bold();
    let mut line = String::new();
    // Indented lines, such as those of a traceback, stay lines.
    let mut lines: Vec<String> = redacted(text).split("\n    ").map(str::to_owned).collect();
    for line in &mut lines {
        report::tame(line);
    }
    let text = lines.join("\n  | ");
    let _ = write!(line, "{red}error{red:#}: {text}");
    note_formatted(&line);
}

/// Prints the warnings of a report on standard error, for runs that do not show its text.
fn warn_of(report: &Report) {
    for remark in report.remarks.iter().filter(|remark| remark.kind == RemarkKind::Warning) {
        note(&format!("warning: {}: {}", remark.input, remark.text));
    }
}

/// Says on standard error why the rows of a query are incomplete or missing, which CSV has no place for.
fn warn_of_missing_rows(report: &Report) {
    let lost = report.inputs.iter().filter_map(|input| Some(format!("{}: {}", input.path, input.lost()?)));
    let cause = report.cause.iter().map(|Unknown { kind, detail }| format!("{kind}: {detail}"));
    let empty = (report.answer() == Some(Answer::Empty)).then(|| "no span matches".to_owned());
    let omitted = report.filtered.as_ref().and_then(|filtered| filtered.rows.get(MatchingTrace::TABLE));
    let omitted = omitted.map(|traces| format!("{traces} more traces match; --limit 0 lists all"));
    for line in lost.chain(cause).chain(empty).chain(omitted) {
        note(&format!("warning: {line}"));
    }
}

/// Names everything that has the same error in one line.
fn complain_of(errors: &[InputError]) {
    const NAMED: usize = 3;
    const KINDS: usize = 50;
    let mut paths: BTreeMap<(&Option<String>, &str), BTreeSet<&str>> = BTreeMap::new();
    for error in errors {
        paths.entry((&error.position, &error.message)).or_default().insert(&error.path);
    }
    let kinds = paths.len();
    // In the order of their first occurrence.
    let first = errors.iter().filter_map(|error| Some((error, paths.remove(&(&error.position, &*error.message))?)));
    for (error, alike) in first.take(KINDS) {
        let mut path = alike.iter().take(NAMED).copied().collect::<Vec<_>>().join(", ");
        if alike.len() > NAMED {
            path = format!("{path} and {} more", alike.len() - NAMED);
        }
        complain(&InputError { path, ..error.clone() }.to_string());
    }
    if kinds > KINDS {
        complain(&format!("{} more errors", kinds - KINDS));
    }
}

/// Writes a report to its file. Only now is it known what the configuration and the directories have contributed as inputs.
fn write_report(path: &Path, text: &str, report: &Report) -> Result<(), String> {
    paths::check(OutputKind::Report, path, || places_read(report))?;

    let written = if privacy().shows_values() {
        OutputFile::write_unredacted(path, text.as_bytes(), report)
    } else {
        OutputFile::write(path, text.as_bytes())
    };
    written.map_err(|error| format!("{}: {error}", path.display()))
}

/// What `FORMAT[=PATH]` names: a format, and a file, or standard output (`None`), to which only one of them can go. `find`
/// gets the id of the format.
pub(super) fn outputs<T>(
    texts: &[String],
    (what, example): (&str, &str),
    find: impl Fn(&str) -> Result<T, String>,
) -> Result<Vec<(T, Option<PathBuf>)>, String> {
    let output = |text: &String| {
        let (id, path) = paths::format_and_path(text);
        Ok((find(id)?, path))
    };
    let found: Vec<_> = texts.iter().map(output).collect::<Result<_, String>>()?;
    if found.iter().filter(|(_, path)| path.is_none()).count() > 1 {
        return Err(format!("only one {what} can go to standard output; give the others a path: {example}"));
    }
    Ok(found)
}

/// Refuses a report that would omit the whole result: a query has only rows, and no other verb has any.
fn check_fit(command: &str, report: &str) -> Result<(), String> {
    match (command, report) {
        (_, "text" | "json" | "ndjson") | ("query", "csv") => Ok(()),
        ("query", _) => Err(format!("--report {report} can't show the rows of a query; use text, json, ndjson or csv")),
        ("races" | "provoke", "svg") => Err("--report svg can't draw races; use html".to_owned()),
        (_, "csv") => Err(format!("only `causet query` writes --report csv; for `causet {command}`, use json")),
        _ => Ok(()),
    }
}

/// The error for an unknown report. If it is the name of a file, the extension tells which report was meant.
fn no_such_report(id: &str) -> String {
    let meant = id.rsplit_once('.').map(|(_, extension)| match extension {
        "md" => "markdown",
        "xml" => "junit",
        "txt" => "text",
        other => other,
    });
    match meant.filter(|meant| report::by_id(meant).is_some()) {
        Some(meant) => format!("no report `{id}`; to write that file, use --report {meant}={}", quoted(id)),
        None => no_such("report", id, report::ALL.iter().map(|renderer| renderer.entry.id)),
    }
}

/// The first file that gets an `html` report.
fn page_file<'a>(reports: &'a [(&Renderer, Option<PathBuf>)]) -> Option<&'a PathBuf> {
    reports.iter().filter(|(renderer, _)| renderer.entry.id == "html").find_map(|(_, path)| path.as_ref())
}

#[derive(Clone)]
pub(super) struct Destinations {
    reports: Vec<(&'static Renderer, Option<PathBuf>)>,
    look: Look,
    asked: Reporting,
}

impl Destinations {
    pub(super) fn new(command: &str, reporting: &Reporting, global: &Global) -> Result<Self, String> {
        let find = |id: &str| {
            let renderer = report::by_id(id).ok_or_else(|| no_such_report(id))?;
            check_fit(command, id).map(|()| renderer)
        };
        let mut reports = outputs(&reporting.reports(), ("report", "--report json=FILE"), find)?;
        if reports.is_empty() {
            reports.extend(report::by_id("text").map(|renderer| (renderer, None)));
        }
        if reporting.open && page_file(&reports).is_none() {
            check_fit(command, "html").map_err(|message| format!("--open: {message}"))?;
            reports.push((find("html")?, Some(browser::PAGE.into())));
        }
        let verbosity = if global.quiet { -1 } else { i8::try_from(global.verbose).unwrap_or(i8::MAX) };
        let rows = |unless_asked: usize| Some(reporting.limit.unwrap_or(unless_asked)).filter(|rows| *rows > 0);
        let (width, height) = screen();
        Ok(Self {
            reports,
            look: Look {
                width,
                height: height.filter(|_| reporting.limit.is_none() && verbosity <= 0),
                // With -q, the cause and the findings fit 24 lines.
                limit: rows(if global.quiet && command == "analyze" { 5 } else { 15 }),
                waterfall: rows(60),
                verbosity,
                rules: crate::cli::registries::rules,
            },
            asked: reporting.clone(),
        })
    }

    /// Whether one of the reports is an `html` page.
    pub(super) fn has_page(&self) -> bool {
        self.reports.iter().any(|(renderer, _)| renderer.entry.id == "html")
    }

    /// Whether one of the reports has the tables of an overview.
    pub(super) fn show_tables(&self, command: &str) -> bool {
        self.reports.iter().any(|(renderer, _)| match renderer.entry.id {
            "text" => command != "gate" && self.look.verbosity >= 0,
            "github" | "markdown" => command == "analyze",
            "junit" | "sarif" => false,
            _ => true,
        })
    }

    /// Writes every report, prints the errors, and returns the exit code.
    pub(super) fn deliver(&self, mut report: Report) -> u8 {
        if let Some(rows) = self.look.limit
            && self.reports.iter().all(|(renderer, _)| renderer.entry.id == "text")
        {
            super::rows::drop_unprinted(&mut report, rows);
        }
        privacy().conceal(&mut report);
        let report = &report;

        let mut code = exit::code(report, &self.asked);
        complain_of(&report.errors);
        if !self.reports.iter().any(|(renderer, path)| renderer.entry.id == "text" && path.is_none()) {
            warn_of(report);
            if self.reports.iter().any(|(renderer, _)| renderer.entry.id == "csv") {
                warn_of_missing_rows(report);
            }
        }
        for (renderer, path) in &self.reports {
            let display = Display::start(self.look.verbosity < 0);
            display.at(&format!("writing {}", renderer.entry.id), Done::Begun);
            let look = match path {
                None => self.look,
                Some(_) => Look { width: usize::MAX, height: None, ..self.look },
            };
            let mut text = renderer.render(report, &look);
            let summary =
                renderer.step_summary(report).map(|summary| report::inert(&summary, Syntax::Text).into_owned());
            let summary = summary.map(super::passwords::hidden);
            let summary = summary.map_or(Ok(()), |summary| put_summary(&summary, &mut text));
            let mut failures: Vec<String> = summary.err().into_iter().collect();
            if let Some(path) = path {
                let plain = printed(&text, renderer.syntax, anstream::ColorChoice::Never);
                failures.extend(write_report(path, &plain, report).err());
            }
            display.finish();
            failures.iter().for_each(|failure| complain(failure));
            let is_written = path.is_some() || print_as(&text, renderer.syntax) == 0;
            if !is_written || !failures.is_empty() {
                code = exit::USAGE;
            } else if let Some(page) =
                page_file(&self.reports).filter(|page| self.asked.open && path.as_ref() == Some(page))
            {
                // The verdict does not depend on a browser.
                browser::open(page).unwrap_or_else(|message| note(&format!("warning: {message}")));
            }
        }
        self.note_verdict(report);
        code
    }

    /// If all reports go to files, the log of a run that does not pass would show nothing but its exit code.
    fn note_verdict(&self, report: &Report) {
        let files = self.reports.iter().map(|(_, path)| Some(path.as_ref()?.display().to_string()));
        let Some(files) = files.collect::<Option<Vec<String>>>().filter(|files| !files.is_empty()) else { return };
        if matches!(report.answer(), Some(Answer::Violated | Answer::Unknown | Answer::Empty)) {
            note(&format!("{}; see {}", report::headline(report), files.join(", ")));
        }
    }

    /// The function that reports the partial result if a limit is reached in code that can't be interrupted.
    pub(super) fn emergency(&self, known: &Known) -> impl FnOnce(&str, &str) -> u8 + Send + use<> {
        let (destinations, known) = (self.clone(), known.clone());
        move |kind, detail| {
            let mut report = known.take();
            report.cause = Some(Unknown::new(kind, detail));
            destinations.deliver(report)
        }
    }

    /// Reports invalid arguments as an error in every requested report.
    pub(super) fn refuse(&self, mut report: Report, message: String) -> u8 {
        report.errors.push(InputError { path: "command line".to_owned(), position: None, message });
        self.deliver(report)
    }
}

/// The partial result of a run, in parts: they are only merged if the run can't end as it should.
#[derive(Clone)]
pub(super) struct Known(Arc<Mutex<Vec<Report>>>);

impl Known {
    pub(super) fn new(report: &Report) -> Self {
        Self(Arc::new(Mutex::new(vec![report.clone()])))
    }

    fn parts(&self) -> MutexGuard<'_, Vec<Report>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn take(&self) -> Report {
        let mut all = Report::default();
        std::mem::take(&mut *self.parts()).into_iter().for_each(|part| all.merge(part));
        all
    }

    /// Keeps this instead of all that was kept before.
    pub(super) fn replace(&self, part: Report) {
        self.parts().truncate(1);
        self.keep(part);
    }

    pub(super) fn keep(&self, part: Report) {
        self.parts().push(part);
    }
}

/// Appends the summary to the file that GITHUB_STEP_SUMMARY names, or else to the report.
fn put_summary(summary: &str, text: &mut String) -> Result<(), String> {
    match std::env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()) {
        None => text.push_str(summary),
        Some(path) => {
            let file = std::fs::OpenOptions::new().create(true).append(true).open(&path);
            file.and_then(|mut file| file.write_all(summary.as_bytes()))
                .map_err(|error| format!("GITHUB_STEP_SUMMARY, {}: {error}", PathBuf::from(path).display()))?;
        }
    }
    Ok(())
}

/// The width of the terminal, and its height, limited to 24 to 50 lines. Without a terminal, there is no limit, also if
/// COLUMNS and LINES are exported.
fn screen() -> (usize, Option<u16>) {
    let Some((width, height)) = terminal_size::terminal_size_of(io::stdout()) else { return (usize::MAX, None) };
    let exported = |name| std::env::var(name).ok().and_then(|text| text.parse().ok());
    let (width, height) = (exported("COLUMNS").unwrap_or(width.0), exported("LINES").unwrap_or(height.0));
    (width.clamp(40, 240).into(), Some(height.clamp(24, 50)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_known_is_reported_in_an_emergency() {
        let part = |path: &str| {
            let error = InputError { path: path.to_owned(), position: None, message: "is broken".to_owned() };
            Report { errors: vec![error], ..Report::new("check") }
        };
        let known = Known::new(&part("a"));
        known.keep(part("b"));
        assert_eq!(known.clone().take().errors, [part("a").errors, part("b").errors].concat());
        known.keep(part("a"));
        let (look, asked) = (Look { width: 80, ..Look::default() }, Reporting::default());
        let destinations = Destinations { reports: Vec::new(), look, asked };
        assert_eq!(destinations.emergency(&known)("timeout", "the limit of 1s was hit"), exit::USAGE);
    }
}
