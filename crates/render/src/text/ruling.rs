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
    let (Some(answer), Some(closing)) = (report.answer(), report.closing(headline::stronger_level(report))) else {
        return;
    };
    let (mark, word) = match lattice::is_only_partial(report) {
        true => ((ODD, '≈'), lattice::PARTIAL),
        false => (mark(answer), answer.id()),
    };
    put!(out, "{}", lines(&closing, mark, word));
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
