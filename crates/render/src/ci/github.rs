//! `github`: annotations for GitHub Actions, and a step summary in Markdown.

use crate::cases::{Case, Level, by_severity, cases};
use crate::headline::{coverage, warnings};
use crate::markdown::summary;
use crate::printable::is_wild;
use crate::{Look, Renderer, Syntax};
use causet_report::outcome::{Expectation, Gate, Report};

pub(crate) const RENDERER: Renderer = Renderer {
    summary: Some(summary),
    ..Renderer::new("github", include_str!("../docs/github.md"), Syntax::Commands, render)
};

/// GitHub silently drops further annotations of the same level in a step.
const ANNOTATIONS: usize = 10;

fn render(report: &Report, _: &Look) -> String {
    let all = cases(report);
    let mut out = String::new();
    for level in [Level::Error, Level::Warning] {
        let of_level = by_severity(all.iter().filter(|case| case.level() == level));
        for case in of_level.iter().take(ANNOTATIONS) {
            annotation(&mut out, case, names_file(report, case));
        }
        if of_level.len() > ANNOTATIONS {
            put!(out, "{ANNOTATIONS} of {} {} annotations; the summary has more", of_level.len(), level.id());
        }
    }
    let covered = coverage(report).map(|text| format!("covered: {text}"));
    for notice in crate::onsets::summaries(report).into_iter().chain(covered).chain(warnings(report)).take(ANNOTATIONS)
    {
        put!(out, "::notice title=causet::{}", data(&notice));
    }
    out
}

/// The place of missing data may also be a command, or all traces.
fn names_file(report: &Report, case: &Case<'_>) -> bool {
    let is_known = report.inputs.iter().any(|input| input.path == case.path)
        || report.gate.as_ref().is_some_and(|gate| gate.config == case.path)
        || case.path.ends_with(Expectation::STRUCTURE);
    !["", "-", Gate::DEFAULTS].contains(&&*case.path) && (is_known || case.rule != "completeness")
}

fn annotation(out: &mut String, case: &Case<'_>, names_file: bool) {
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let file = if names_file { format!("file={},line={},", property(&case.path), case.line) } else { String::new() };
    let text = case.story(4000);
    let title = property(&format!("causet: {}", case.rule));
    put!(out, "::{} {file}title={title}::{}", case.level().id(), data(text.trim_end()));
}

fn data(text: &str) -> String {
    let text = text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
    text.replace(is_wild, "\u{fffd}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::{InputError, Report};

    #[test]
    fn annotations_are_escaped_and_limited() {
        let error =
            |at: u32| InputError { path: format!("a,{at}"), position: None, message: "50%\n::error::no".to_owned() };
        let report = Report { errors: (0..12).map(error).collect(), ..Report::default() };
        let text = RENDERER.render(&report, &Look::default());
        assert_eq!(text.lines().filter(|line| line.starts_with("::error file=a%2C")).count(), 10);
        assert!(text.contains("50%25%0A::error::no"));
        assert!(text.contains("10 of 12 error annotations"));
        assert!(summary(&report).contains("## ❌"));
    }

    #[test]
    fn annotations_have_no_control_characters() {
        let message = "a\u{1b}[31m\u{9b}\u{200f}b".to_owned();
        let errors = vec![InputError { path: "x\u{202e}".to_owned(), position: None, message }];
        let text = RENDERER.render(&Report { errors, ..Report::default() }, &Look::default());
        assert!(!text.trim_end().contains(is_wild) && text.contains("file=x\u{fffd},"), "{text:?}");
    }
}
