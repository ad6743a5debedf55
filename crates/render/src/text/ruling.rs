//! The end of each report that has a verdict: `✗ violated: 3 of 10 runs failed`, and above it what that line has no room for.

use crate::style::{DIM, ODD, mark};
use crate::{headline, lattice};
use anstyle::Style;
use causet_report::outcome::{Closing, Report, Ruling};

/// The end for a verdict without a report.
pub fn last_line(ruling: &Ruling) -> Option<String> {
    let answer = ruling.answer()?;
    Some(lines(&ruling.closing()?, mark(answer), answer.id()))
}

pub(super) fn text(out: &mut String, report: &Report) {
    if let Some(end) = end(report) {
        put!(out, "{end}");
    }
}

/// Puts the last line at the top too, unless the text begins with the sign of that verdict anyway, as that of one check does.
pub(super) fn begin_with_verdict(text: &mut String, report: &Report) {
    let Some(end) = end(report) else { return };
    let verdict = end.lines().next_back().unwrap_or_default();

    let sign = |text: &str| anstream::adapter::strip_str(text).next().and_then(|start| start.chars().next());
    if sign(text).is_some_and(|first| Some(first) != sign(verdict)) {
        text.insert_str(0, &format!("{verdict}\n"));
    }
}

fn end(report: &Report) -> Option<String> {
    let (answer, closing) = (report.answer()?, report.closing(headline::stronger_level(report))?);
    let (mark, word) = match lattice::is_only_partial(report) {
        true => ((ODD, '≈'), lattice::PARTIAL),
        false => (mark(answer), answer.id()),
    };
    Some(lines(&closing, mark, word))
}

/// How many rows of a terminal it takes.
pub(super) fn height(report: &Report, width: usize) -> usize {
    let mut out = String::new();
    text(&mut out, report);
    out.lines().map(|line| anstream::adapter::strip_str(line).to_string().chars().count().div_ceil(width)).sum()
}

fn lines(closing: &Closing, (style, sign): (Style, char), word: &str) -> String {
    let covered = closing.covered.iter().map(|covered| format!("{DIM}covered:{DIM:#} {covered}\n"));
    let caveats = closing.caveats.iter().map(|caveat| format!("{ODD}caveat:{ODD:#} {caveat}\n"));
    covered.chain(caveats).chain([format!("{style}{sign} {word}:{style:#} {}", closing.sentence)]).collect()
}
