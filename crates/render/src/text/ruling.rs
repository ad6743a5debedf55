//! The last line of each report that has a verdict: `✓ holds    412 statements in 55 requests examined`.

use crate::style::{ODD, mark};
use crate::{headline, lattice};
use causet_report::outcome::{ExcuseKind, Report, Ruling};
use causet_report::units::counted;

/// The line of a verdict without a report.
#[doc(hidden)]
pub fn last_line(ruling: &Ruling) -> Option<String> {
    let answer = ruling.answer()?;
    let (style, sign) = mark(answer);
    Some(format!("{style}{sign} {:<8}{style:#} {}", answer.id(), ruling.ground()?))
}

pub(super) fn text(out: &mut String, report: &Report) {
    let ruling = report.ruling();
    let line = match lattice::is_only_partial(report) {
        true => ruling.ground().map(|ground| format!("{ODD}≈ {:<8}{ODD:#} {ground}", lattice::PARTIAL)),
        false => last_line(&ruling),
    };
    let Some(line) = line else { return };

    // What was found wrong, but does not fail the run.
    let mut parts = vec![line];
    parts.extend(headline::stronger_level(report));
    for (kind, noun) in [(ExcuseKind::Baseline, "known problem"), (ExcuseKind::Suppressed, "suppressed problem")] {
        let excused = report.gate.iter().flat_map(|gate| &gate.excuses).filter(|excuse| excuse.kind == kind).count();
        parts.extend((excused > 0).then(|| counted(excused as u64, noun)));
    }
    put!(out, "{}", parts.join("; "));
}
