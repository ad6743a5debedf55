//! The colors and marks of a terminal.

use anstyle::{AnsiColor, Style};
use causet_report::outcome::Answer;

pub(super) const DIM: Style = Style::new().dimmed();

pub(super) const GOOD: Style = AnsiColor::Green.on_default();

pub(super) const BAD: Style = AnsiColor::Red.on_default().bold();

pub(super) const ODD: Style = AnsiColor::Yellow.on_default();

pub(super) const HEAD: Style = Style::new().bold();

pub(super) fn mark(answer: Answer) -> (Style, char) {
    match answer {
        Answer::Holds => (GOOD, '✓'),
        Answer::Violated | Answer::Error => (BAD, '✗'),
        Answer::Unknown => (ODD, '?'),
        Answer::Empty => (DIM, '∅'),
    }
}
