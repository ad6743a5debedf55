//! `github`: annotations for GitHub Actions, and a step summary in Markdown.

use crate::outcome::{Answer, FullReport};
use crate::report::cases::{Case, Level, cases};
use crate::report::headline::{condition, coverage, headline, ignored_files, warnings};
use crate::report::markup::{escape, shorten};
use crate::report::printable::{is_wild, printable};
use crate::report::{Look, Renderer, Syntax};
use causet_checkers::order::Sort;
use std::fmt::Write;

pub(crate) const RENDERER: Renderer = Renderer {
    summary: Some(|report| summary(&report.clone().into())),
    ..Renderer::new("github", include_str!("../docs/github.md"), Syntax::Commands, render)
};

/// GitHub silently drops further annotations of the same level in a step.
const ANNOTATIONS: usize = 10;
/// Maximum number of rows in the summary, whose size is limited to 1 MiB.
const ROWS: usize = 50;
const DETAILS: usize = 10;
const DETAIL_LENGTH: usize = 20_000;

fn render(report: &FullReport, _: &Look) -> String {
    let all = cases(report);
    let mut out = String::new();
    for level in [Level::Error, Level::Warning] {
        let of_level = by_severity(all.iter().filter(|case| case.level() == level));
        for case in of_level.iter().take(ANNOTATIONS) {
            annotation(&mut out, case);
        }
        if of_level.len() > ANNOTATIONS {
            put!(out, "{ANNOTATIONS} of {} {} annotations; all are in the summary's table", of_level.len(), level.id());
        }
    }
    let covered = coverage(report).map(|text| format!("covered: {text}"));
    for notice in covered.into_iter().chain(warnings(report)).take(ANNOTATIONS) {
        put!(out, "::notice title=causet::{}", data(&notice));
    }
    out
}

/// The end of the summary of a test of real processes.
pub(crate) fn summary_of_run(report: &FullReport) -> String {
    let paragraph = |text: String| format!("\nCovered: {}\n", markdown(&shorten(&text, DETAIL_LENGTH)));
    coverage(report).map(paragraph).unwrap_or_default()
}

/// Cases, the most severe first.
fn by_severity<'a, 'b>(cases: impl Iterator<Item = &'a Case<'b>>) -> Vec<&'a Case<'b>> {
    let mut cases: Vec<&Case<'_>> = cases.collect();
    cases.order_by_key(|case| std::cmp::Reverse((case.answer, case.severity)));
    cases
}

fn annotation(out: &mut String, case: &Case<'_>) {
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let file = match case.path.as_str() {
        "" | "-" => String::new(),
        path => format!("file={},line={},", property(path), case.line),
    };
    let text = case.story(4000);
    let title = property(&format!("causet: {}", case.rule));
    put!(out, "::{} {file}title={title}::{}", case.level().id(), data(text.trim_end()));
}

fn data(text: &str) -> String {
    let text = text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
    text.replace(is_wild, "\u{fffd}")
}

pub(crate) fn summary(report: &FullReport) -> String {
    let report = &printable(report);
    let all = cases(report);
    let open = by_severity(all.iter().filter(|case| case.is_open()));
    let headline = markdown(&headline(report));
    let mut out = match report.answer() {
        None => format!("## causet {}: {headline}\n\n", report.command),
        Some(answer) => {
            let sign = if answer == Answer::Holds { "✅" } else { "❌" };
            format!(
                "## {sign} causet {}: {}{}\n\n{headline}\n\n",
                report.command,
                answer.id(),
                markdown(&condition(report))
            )
        }
    };
    let known = all.iter().filter(|case| case.level() == Level::Note && !case.is_open() && !case.is_suppressed());
    for text in
        report.filtered.as_ref().and_then(crate::report::filtered::sentence).into_iter().chain(ignored_files(report))
    {
        put!(out, "{}\n", markdown(&shorten(&text, 600)));
    }
    if !open.is_empty() {
        out.push_str("| | what | why |\n|---|---|---|\n");
        open.iter().take(ROWS).for_each(|case| row(&mut out, case));
    }
    if open.len() > ROWS {
        put!(out, "\nshowing {ROWS} of {}", open.len());
    }
    for case in open.iter().take(DETAILS).filter(|case| !case.text.is_empty()) {
        let fence = "`".repeat(longest_run(&case.text).max(2) + 1);
        let text = shorten(case.text.trim_end(), DETAIL_LENGTH);
        // Markdown is not interpreted inside a block of HTML.
        let name = escape(&shorten(&case.name, 300));
        let _ = write!(out, "\n<details><summary>{name}</summary>\n\n{fence}text\n{text}\n{fence}\n\n</details>\n");
    }
    let known: Vec<_> = known.collect();
    if !known.is_empty() {
        out.push_str("\n<details><summary>known or tolerated</summary>\n\n| | what | why |\n|---|---|---|\n");
        known.iter().take(ROWS).for_each(|case| row(&mut out, case));
        out.push_str("\n</details>\n");
    }
    out
}

fn row(out: &mut String, case: &Case<'_>) {
    let (name, why) = (cell(&case.name), cell(&case.why));
    let note = Some(cell(&case.note())).filter(|note| !note.is_empty());
    let note = note.map_or_else(String::new, |note| format!(" ({note})"));
    put!(out, "| {} | {name} | {why}{note} |", case.word());
}

fn cell(text: &str) -> String {
    markdown(&shorten(text, 300))
}

/// Escapes a text for one line of Markdown; only code in backticks keeps its markup.
fn markdown(text: &str) -> String {
    let text = text.replace('\n', " ");
    let mut out = String::new();
    let mut rest = &*text;
    while let Some((before, code, after)) = code_span(rest) {
        out.push_str(&literal(before));
        // Entities are not decoded in a code span, and renderers disagree about `|` and `\` in one inside a table.
        match code.contains(['|', '\\']) {
            true => out.push_str(&format!("<code>{}</code>", literal(code))),
            false => out.push_str(&format!("`{code}`")),
        }
        rest = after;
    }
    out + &literal(rest)
}

/// The text before, inside and after the first pair of single backticks.
fn code_span(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once('`')?;
    let (code, after) = rest.split_once('`')?;
    (!code.is_empty() && !after.starts_with('`')).then_some((before, code, after))
}

fn literal(text: &str) -> String {
    let entity = |c: char| if "|[*_`\\~$".contains(c) { format!("&#{};", u32::from(c)) } else { c.to_string() };
    escape(text).chars().map(entity).collect()
}

/// Length of the longest run of backticks in a text.
fn longest_run(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outcome::{InputError, Report};

    #[test]
    fn annotations_are_escaped_and_limited() {
        let error =
            |at: u32| InputError { path: format!("a,{at}"), position: None, message: "50%\n::error::no".to_owned() };
        let report = Report { errors: (0..12).map(error).collect(), ..Report::default() };
        let text = RENDERER.render(&report, &Look::default());
        assert_eq!(text.lines().filter(|line| line.starts_with("::error file=a%2C")).count(), 10);
        assert!(text.contains("50%25%0A::error::no"));
        assert!(text.contains("10 of 12 error annotations"));
        assert!(summary(&report.into()).contains("## ❌"));
    }

    #[test]
    fn annotations_have_no_control_characters() {
        let message = "a\u{1b}[31m\u{9b}\u{200f}b".to_owned();
        let errors = vec![InputError { path: "x\u{202e}".to_owned(), position: None, message }];
        let text = RENDERER.render(&Report { errors, ..Report::default() }, &Look::default());
        assert!(!text.trim_end().contains(is_wild) && text.contains("file=x\u{fffd},"), "{text:?}");
    }

    #[test]
    fn code_spans_are_literal_and_all_other_markup_is_escaped() {
        for (text, expected) in [
            ("`a_b <c> & *d*` e_f", "`a_b <c> & *d*` e&#95;f"),
            ("`a|b\\`", "<code>a&#124;b&#92;</code>"),
            ("\\`<b>` ~~x~~", "&#92;`<b>` &#126;&#126;x&#126;&#126;"),
            ("`open <b>", "&#96;open &lt;b&gt;"),
            ("`a``<b>`", "&#96;a&#96;&#96;&lt;b&gt;&#96;"),
            ("![x](y)\n|", "!&#91;x](y) &#124;"),
        ] {
            assert_eq!(markdown(text), expected);
        }
    }
}
