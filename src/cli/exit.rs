//! Exit codes. They are part of the contract: see `causet --help`.

use super::args::{Inconclusive, Reporting};
use causet_report::outcome::{Leniency, Report};

/// Usage, configuration or input error.
pub(super) const USAGE: u8 = 2;
/// The verdict is unknown: a limit was reached, or data is missing.
pub(super) const INCONCLUSIVE: u8 = 3;
pub(super) const BUG: u8 = 70;
pub(super) const INTERRUPTED: u8 = 130;

/// The exit code of a run: the worst result determines it.
pub(super) fn code(report: &Report, asked: &Reporting) -> u8 {
    let suspects_skew = report.problems().any(|problem| problem.fails() && problem.source.suspects_skew());
    report.ruling().exit_code(Leniency {
        violated: asked.exit_zero,
        unknown: asked.exit_zero || asked.inconclusive == Inconclusive::Pass && !suspects_skew,
        empty: asked.exit_zero || asked.allow_empty,
    })
}

/// The section about exit codes in `--help`.
pub(super) const HELP: &str = "\
Exit codes:
  0    no violation, and no finding at or above --fail-on
  1    a violation, or a finding at or above --fail-on
  2    usage, configuration or input error
  3    unknown: a limit was reached, or data is missing
  4    nothing to check
  70   a bug in causet
  130  interrupted";
