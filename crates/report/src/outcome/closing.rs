//! What follows the verdict in the last line of a report, and what stands above that line instead.

use super::{
    Answer, Coverage, ExcuseKind, ExpectationKind, Judge, LabReport, Omission, Problem, Report, Ruling, Source,
};
use crate::units::{counted, show_count};
use std::collections::BTreeSet;

/// The length up to which a sentence takes minor caveats. With its verdict, it then fits in 100 columns.
const ROOM: usize = 88;

/// The ground of a verdict, arranged for a reader. Each of its parts is in one of the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closing {
    /// What was decided, as far as the sentence does not say it.
    pub covered: Option<String>,
    /// The caveats for which the sentence has no room.
    pub caveats: Vec<String>,
    /// The result, and the caveats that matter most.
    pub sentence: String,
}

/// A part of the result, such as `3 of 10 runs failed`.
struct Clause {
    text: String,
    /// The words for what a judge has decided, if they would add nothing to it.
    sums_up: Option<String>,
}

impl Clause {
    fn plain(text: String) -> Self {
        Self { text, sums_up: None }
    }

    fn decided_by(coverage: &Coverage) -> Option<Self> {
        let text = coverage.what_was_decided()?;
        Some(Self { sums_up: Some(text.clone()), text })
    }
}

impl Report {
    /// The end of the text report; `None` if the verdict has no ground. `addition` follows the result.
    pub fn closing(&self, addition: Option<String>) -> Option<Closing> {
        let ruling = self.ruling();
        let failures = if ruling.answer()? == Answer::Violated { self.failures(&ruling) } else { Vec::new() };

        // What was found wrong, but does not fail the run.
        let mut pardoned = Vec::from_iter(addition);
        for (kind, noun) in [(ExcuseKind::Baseline, "known problem"), (ExcuseKind::Suppressed, "suppressed problem")] {
            let excused = self.gate.iter().flat_map(|gate| &gate.excuses).filter(|excuse| excuse.kind == kind).count();
            pardoned.extend((excused > 0).then(|| counted(excused as u64, noun)));
        }
        ruling.arrange(failures, pardoned)
    }

    /// What makes the verdict `violated`.
    fn failures(&self, ruling: &Ruling) -> Vec<Clause> {
        let failing: Vec<Problem<'_>> = self.problems().filter(|it| it.effect() == Answer::Violated).collect();
        let number = |is_meant: fn(Source<'_>) -> bool| failing.iter().filter(|it| is_meant(it.source)).count() as u64;

        let checks = self.results.iter().filter(|result| self.effect_of(result) == Answer::Violated).count() as u64;
        let runs = match &self.lab {
            Some(LabReport::Search(search)) => search.failed,
            Some(LabReport::Sweep(sweep)) => sweep.rows.iter().map(|row| row.failed).sum(),
            _ => 0,
        };
        let configured = number(|it| matches!(it, Source::Expectation(it) if it.kind == ExpectationKind::Configured));
        let shares = ruling.coverage().iter().filter_map(|coverage| match coverage.judge() {
            Judge::Checks => share(coverage, checks),
            Judge::Runs => share(coverage, runs),
            Judge::Expectations => share(coverage, configured),
            _ => None,
        });

        let handlers = number(|it| matches!(it, Source::Expectation(it) if it.kind == ExpectationKind::Handler));
        let severe = self.fail_on.map_or("reported".to_owned(), |least| format!("reached severity {least}"));
        let others = [
            (handlers, "handler", "changed"),
            (number(|it| matches!(it, Source::TestChange(_))), "change", "found in the requests of tests"),
            (number(|it| matches!(it, Source::Race(_) | Source::Pair(_))), "race", "found"),
            (number(|it| matches!(it, Source::Finding(_))), "finding", severe.as_str()),
            (number(|it| matches!(it, Source::Call(_))), "call", "became worse"),
            (number(|it| matches!(it, Source::Gap(gap) if gap.judge.is_none())), "command", "failed"),
        ];
        let others = others.iter().filter(|(number, ..)| *number > 0);
        let others = others.map(|(number, noun, state)| Clause::plain(format!("{} {state}", counted(*number, noun))));
        shares.chain(others).collect()
    }
}

/// How many units of a judge have failed; `None` if none has.
fn share(coverage: &Coverage, failed: u64) -> Option<Clause> {
    let all = counted(coverage.given, coverage.unit());
    let text = match failed {
        0 => return None,
        _ if failed == 1 && coverage.given == 1 => format!("{all} failed"),
        _ => format!("{} of {all} failed", show_count(failed)),
    };

    let sums_up = Some(coverage.what_was_decided()?);
    Some(match &coverage.extent {
        _ if coverage.decided != coverage.given => Clause::plain(text),
        None => Clause { text, sums_up },
        Some(extent) if coverage.judge() == Judge::Checks => Clause { text: format!("{text} on {extent}"), sums_up },
        Some(_) => Clause::plain(text),
    })
}

impl Ruling {
    /// Like [`Report::closing`], for a verdict without a report.
    pub fn closing(&self) -> Option<Closing> {
        self.arrange(Vec::new(), Vec::new())
    }

    fn arrange(&self, failures: Vec<Clause>, pardoned: Vec<String>) -> Option<Closing> {
        self.ground()?;
        let mut caveats = self.caveats();
        let result = if failures.is_empty() { self.result(&caveats)? } else { failures };
        caveats.retain(|(_, caveat)| result.iter().all(|clause| clause.text != caveat.reason));

        let decided = self.coverage().iter().filter_map(Coverage::what_was_decided);
        let unsaid = decided.filter(|words| result.iter().all(|clause| clause.sums_up.as_ref() != Some(words)));
        let covered = enumeration(unsaid.collect());
        let result = enumeration(result.into_iter().map(|clause| clause.text).collect())?;

        // The first caveat and the stressed ones have their place. The others get what room is left.
        let length = |part: &String| part.chars().count() + "; ".len();
        let is_due = |at: usize, caveat: &Omission| at == 0 || self.coverage().iter().any(|it| it.stresses(caveat));
        let due = caveats.iter().enumerate().filter(|(at, (_, caveat))| is_due(*at, caveat));
        let due = due.map(|(_, (_, caveat))| &caveat.reason);
        let mut used = result.chars().count() + due.chain(&pardoned).map(length).sum::<usize>();

        let (mut parts, mut above) = (vec![result], Vec::new());
        for (at, (_, caveat)) in caveats.into_iter().enumerate() {
            if is_due(at, &caveat) {
                parts.push(caveat.reason);
            } else if used + length(&caveat.reason) <= ROOM {
                used += length(&caveat.reason);
                parts.push(caveat.reason);
            } else {
                above.push(caveat.reason);
            }
        }
        parts.extend(pardoned);
        parts.extend((!above.is_empty()).then(|| format!("{} above", counted(above.len() as u64, "more caveat"))));
        Some(Closing { covered, caveats: above, sentence: parts.join("; ") })
    }

    /// The omissions with their judges, the most important first.
    fn caveats(&self) -> Vec<(&Coverage, Omission)> {
        let all = self.coverage().iter().flat_map(|judge| judge.omissions().into_iter().map(move |it| (judge, it)));
        let mut all: Vec<(&Coverage, Omission)> = all.collect();
        all.sort_by_key(|(judge, caveat)| {
            let withheld = caveat.effect.answer();
            (
                withheld != self.answer(),
                withheld.is_none(),
                !judge.lacks_history(),
                !judge.stresses(caveat),
                caveat.effect,
            )
        });

        let mut known = BTreeSet::new();
        all.retain(|(_, caveat)| known.insert(caveat.reason.clone()));
        all
    }

    /// The result, as far as the ruling alone knows it.
    fn result(&self, caveats: &[(&Coverage, Omission)]) -> Option<Vec<Clause>> {
        let decided = || self.coverage().iter().filter_map(Clause::decided_by).collect::<Vec<Clause>>();
        let answer = self.answer()?;
        let found = self.found(answer);

        let clause = match (answer, caveats.first()) {
            (Answer::Violated, _) => Clause::plain(format!("{} found", counted(found, "violation"))),
            (Answer::Error, _) => Clause::plain(format!("no verdict because of {}", counted(found, "error"))),
            // A number of undecided units follows that of the decided ones. Any other reason speaks for itself.
            (_, Some((judge, reason))) if reason.effect.answer() == Some(answer) => Clause::decided_by(judge)
                .filter(|_| reason.count > 0)
                .unwrap_or_else(|| Clause::plain(reason.reason.clone())),
            (_, Some((_, caveat))) if decided().is_empty() => Clause::plain(caveat.reason.clone()),
            _ => return Some(decided()),
        };
        Some(vec![clause])
    }
}

/// `a, b and c`; `None` without a part.
fn enumeration(mut parts: Vec<String>) -> Option<String> {
    let last = parts.pop()?;
    Some(if parts.is_empty() { last } else { format!("{} and {last}", parts.join(", ")) })
}

#[cfg(test)]
mod tests {
    use super::super::OmissionEffect::{Named, Unknown};
    use super::*;

    fn checks(decided: u64) -> Coverage {
        Coverage::given(Judge::Checks, 2).decided(decided)
    }

    #[test]
    fn minor_caveats_yield_to_stressed_ones_and_none_is_lost() {
        let minor = ["a", "b"].map(|letter| letter.repeat(ROOM));
        let mut coverage = checks(2);
        minor.iter().for_each(|reason| coverage.note(reason, Named));
        coverage.stress(|coverage| coverage.name(1, "command", "missing"));

        let closing = Ruling::new([], vec![coverage]).closing().unwrap();
        assert_eq!(closing.sentence, "2 checks decided; 1 command missing; 2 more caveats above");
        assert_eq!((closing.covered, closing.caveats), (None, minor.to_vec()));
    }

    #[test]
    fn what_withholds_the_pass_comes_first() {
        let mut coverage = checks(1);
        coverage.name(3, "operation", "pending");
        coverage.omit(1, "timed out", Unknown);
        let traces = Coverage::given(Judge::Traces, 4).decided(4);

        let closing = Ruling::new([], vec![traces, coverage]).closing().unwrap();
        assert_eq!(closing.sentence, "1 of 2 checks decided; 1 check timed out; 3 operations pending");
        assert_eq!(closing.covered.unwrap(), "4 traces read");
    }

    #[test]
    fn a_violation_is_the_result_and_the_coverage_stands_above() {
        let closing = Ruling::new([Answer::Violated; 2], vec![checks(2)]).closing().unwrap();
        assert_eq!(closing.sentence, "2 violations found");
        assert_eq!(closing.covered.unwrap(), "2 checks decided");
    }
}
