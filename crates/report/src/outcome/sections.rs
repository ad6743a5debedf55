//! Lists the problems in all sections of a report, and decides which of them fail the run. The verdict, baselines, suppressions and
//! report formats use this list.
//!
//! Races and changed tests that count also have an entry in `gate.expectations`. That entry decides whether they count.
//! Here each entry is joined with its details, so that nothing is listed twice.

use super::{
    Answer, CallChange, CheckResult, Expectation, ExpectationKind, Finding, LabReport, PairOutcome, Problem,
    ProvokedPair, Race, Report, Severity, Source, TestChange, Weight,
};

/// The entries of `gate.expectations` that no other section has claimed yet.
struct Entries<'a>(Vec<&'a Expectation>);

impl<'a> Entries<'a> {
    fn claim(&mut self, is_wanted: impl Fn(&Expectation) -> bool) -> Option<&'a Expectation> {
        let position = self.0.iter().position(|entry| is_wanted(entry))?;
        Some(self.0.remove(position))
    }

    fn claim_race(&mut self, fingerprint: &str, answer: Answer) -> Option<&'a Expectation> {
        self.claim(|entry| entry.is_race() && entry.answer == answer && entry.fingerprint == fingerprint)
    }
}

impl Problem<'_> {
    /// Whether it only sums up races or tests of which none counts.
    pub fn is_total(&self) -> bool {
        let Source::Expectation(entry) = self.source else { return false };
        self.answer == Answer::Holds && (entry.is_race() || entry.kind == ExpectationKind::Tests)
    }
}

impl Report {
    /// Everything that is wrong or undecided, whether it fails the run or not. What a judge has omitted is in its coverage.
    pub fn problems(&self) -> impl Iterator<Item = Problem<'_>> {
        self.problems_and_passes().into_iter().filter(|problem| problem.answer != Answer::Holds)
    }

    /// The problems, and between them what holds, for formats that list both.
    pub fn problems_and_passes(&self) -> Vec<Problem<'_>> {
        // Without `..`, so that a new section can't be forgotten.
        let Self {
            results,
            races,
            pairs,
            test_changes,
            gate,
            analysis,
            diff,
            fail_on,
            lab,
            errors,
            cause,

            // What was run, and on what.
            command: _,
            inputs: _,
            filtered: _,
            order: _,
            next: _,
            run: _,

            // What qualifies the verdict.
            remarks: _,
            unread_fields: _,
            race_coverage: _,
            pair_coverage: _,
            has_overlapping_writes: _,
            incident_news: _,

            // What is only shown.
            exhibits: _,
            glance: _,
            by: _,
            measures: _,
            rows: _,
            traces: _,
            selection_values: _,
            repairs: _,
            span_events: _,
            span_nodes: _,
            vector_clocks: _,
            span_attributes: _,

            // Explanations.
            why: _,
            why_invariants: _,
        } = self;

        let mut all: Vec<Problem<'_>> = results.iter().flat_map(|result| self.parts_of(result)).collect();

        let mut entries = Entries(self.expectations().iter().collect());
        all.extend(races.iter().flatten().map(|race| self.weigh_race(race, &mut entries)));
        if let Some(pairs) = pairs {
            all.extend(pairs.iter().map(|pair| self.weigh_pair(pair, &mut entries)));
            // The pairs say in detail what the entry of a search without races sums up.
            entries.claim(|entry| entry.is_race() && entry.answer == Answer::Holds);
        }
        if let Some(changes) = test_changes {
            let worst = changes.iter().map(|change| change.answer).max().filter(|worst| *worst != Answer::Holds);
            let entry = entries.claim(|entry| entry.kind == ExpectationKind::Tests && Some(entry.answer) == worst);
            all.extend(changes.iter().map(|change| self.weigh_test_change(change, entry)));
        }
        all.extend(entries.0.into_iter().map(|entry| self.weigh_expectation(entry)));

        all.extend(analysis.findings.iter().map(|finding| self.weigh_finding(finding)));
        all.extend(diff.iter().flat_map(|diff| &diff.calls).filter_map(|call| weigh_call(call, *fail_on)));
        // With a reference, `analyze` fails only because of its findings.
        all.extend(
            analysis.changes.iter().flat_map(|changes| &changes.calls).filter_map(|call| weigh_call(call, None)),
        );

        // The other simulated runs have results.
        if let Some(LabReport::Sweep(sweep)) = lab {
            let failed = sweep.rows.iter().filter(|row| row.failed > 0);
            all.extend(failed.map(|row| Problem::new(Source::FailedRuns(sweep, row), Answer::Violated, true)));
        }

        all.extend(gate.iter().flat_map(|gate| &gate.gaps).map(|gap| Problem::new(Source::Gap(gap), gap.answer, true)));
        all.extend(errors.iter().map(|error| Problem::new(Source::Error(error), Answer::Error, true)));
        all.extend(cause.iter().map(|cause| Problem::new(Source::Incomplete(cause), Answer::Unknown, true)));
        all
    }

    /// Whether the race of a pair fails the run, unless it is accepted. By default, only those of high severity do.
    pub fn counts_pair(&self, pair: &ProvokedPair) -> bool {
        self.weigh_pair(pair, &mut Entries(self.expectations().iter().collect())).entry.is_some()
    }

    /// The entries that say how many tests were compared.
    pub fn test_totals(&self) -> impl Iterator<Item = &Expectation> {
        self.expectations().iter().filter(|entry| entry.kind == ExpectationKind::Tests)
    }

    /// A check as a whole, or by key if it is violated.
    pub(super) fn parts_of<'a>(&'a self, result: &'a CheckResult) -> Vec<Problem<'a>> {
        if !result.is_violated_as_recorded() {
            let counts = result.counts || result.answer == Answer::Error;
            return vec![Problem::new(Source::Check(result), result.answer, counts)];
        }

        let examples = &result.counterexamples;
        let whole = examples.is_empty().then_some(Source::Check(result));
        let violations = examples.iter().map(|example| Source::Violation(result, example)).chain(whole);
        let answer = |source: Source<'_>| if source.suspects_skew() { Answer::Unknown } else { Answer::Violated };
        let mut parts: Vec<Problem<'a>> =
            violations.map(|source| self.excused(Problem::new(source, answer(source), result.counts))).collect();

        // Even if the violated keys are excused, undecided keys leave the result unknown.
        if result.undecided > 0 {
            let counts = result.counts && result.undecided_counts;
            parts.push(Problem::new(Source::UndecidedKeys(result), Answer::Unknown, counts));
        }
        let violated_keys = examples.chunk_by(|a, b| a.partition == b.partition).count() as u64;
        if violated_keys > 0 && result.partitions > violated_keys + result.undecided {
            parts.push(Problem::new(Source::OtherKeys(result), Answer::Holds, true));
        }
        parts
    }

    fn weigh_race<'a>(&'a self, race: &'a Race, entries: &mut Entries<'a>) -> Problem<'a> {
        let entry = race.answer().and_then(|answer| entries.claim_race(&race.fingerprint, answer));
        let answer = race.answer().unwrap_or(Answer::Unknown);
        self.excused(Problem { entry, ..Problem::new(Source::Race(race), answer, entry.is_some()) })
    }

    fn weigh_pair<'a>(&'a self, pair: &'a ProvokedPair, entries: &mut Entries<'a>) -> Problem<'a> {
        let answer = match pair.outcome {
            _ if pair.race.is_some() => Answer::Violated,
            PairOutcome::Serializable => Answer::Holds,
            _ => Answer::Unknown,
        };
        let entry = entries.claim_race(&pair.fingerprint, answer);
        let counts = entry.is_some() || answer == Answer::Holds;
        self.excused(Problem { entry, ..Problem::new(Source::Pair(pair), answer, counts) })
    }

    /// All changes share one entry.
    fn weigh_test_change<'a>(&'a self, change: &'a TestChange, entry: Option<&'a Expectation>) -> Problem<'a> {
        let source = Source::TestChange(change);
        match (change.answer, entry) {
            (Answer::Holds, _) if change.kind.severity().is_none() => Problem::new(source, Answer::Holds, true),
            (Answer::Holds, _) => Problem::new(source, Answer::Violated, false),
            (answer, Some(entry)) => Problem { source, answer, ..self.weigh_expectation(entry) },
            (answer, None) => Problem::new(source, answer, false),
        }
    }

    pub(super) fn weigh_expectation<'a>(&'a self, entry: &'a Expectation) -> Problem<'a> {
        let problem = Problem { entry: Some(entry), ..Problem::new(Source::Expectation(entry), entry.answer, true) };
        if entry.is_excusable() { self.excused(problem) } else { problem }
    }

    fn weigh_finding<'a>(&'a self, finding: &'a Finding) -> Problem<'a> {
        let weight = match self.fail_on {
            Some(limit) if finding.reaches(limit) => Weight::Counts,
            None if self.gate.is_none() && !finding.is_informational => Weight::Found,
            _ => Weight::Tolerated,
        };
        self.excused(Problem { source: Source::Finding(finding), answer: Answer::Violated, weight, entry: None })
    }

    /// Applies the baseline and the suppressions.
    fn excused<'a>(&'a self, problem: Problem<'a>) -> Problem<'a> {
        let excuse = self.gate.as_ref().and_then(|gate| gate.excuse(&problem.fingerprint()));
        Problem { weight: excuse.map_or(problem.weight, Weight::Excused), ..problem }
    }
}

/// `None` unless the call became worse.
fn weigh_call(call: &CallChange, fail_on: Option<Severity>) -> Option<Problem<'_>> {
    let severity = call.severity?;
    let weight = if fail_on.is_some_and(|limit| severity >= limit) { Weight::Counts } else { Weight::Found };
    Some(Problem { source: Source::Call(call), answer: Answer::Violated, weight, entry: None })
}
