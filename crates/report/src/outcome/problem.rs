//! One problem of a report, whichever section contains it.

use super::{
    Answer, CallChange, CheckResult, Excuse, ExcuseKind, Expectation, ExpectationKind, Finding, Gap, InputError,
    PairOutcome, ProvokedPair, Race, Severity, Sweep, SweepRow, TestChange, Unknown, Violation, fingerprint,
};

/// Something that is wrong or undecided, with its effect on the run.
#[derive(Clone, Copy, Debug)]
pub struct Problem<'a> {
    /// The details.
    pub source: Source<'a>,
    /// Its own verdict.
    pub answer: Answer,
    /// Whether that verdict counts.
    pub weight: Weight<'a>,
    /// Its entry in `gate.expectations`, which has the names that baselines and suppressions use.
    pub entry: Option<&'a Expectation>,
}

/// The part of a report that a problem comes from.
#[derive(Clone, Copy, Debug)]
pub enum Source<'a> {
    /// A check without counterexamples.
    Check(&'a CheckResult),
    /// One counterexample of a check.
    Violation(&'a CheckResult, &'a Violation),
    /// The keys of a violated check that have no verdict.
    UndecidedKeys(&'a CheckResult),
    /// The keys of a violated check that hold.
    OtherKeys(&'a CheckResult),
    /// A race in traces.
    Race(&'a Race),
    /// Two requests that `provoke` has tried.
    Pair(&'a ProvokedPair),
    /// A change in the requests of tests.
    TestChange(&'a TestChange),
    /// An expectation that no other section describes.
    Expectation(&'a Expectation),
    /// A detector's finding.
    Finding(&'a Finding),
    /// A call that became worse.
    Call(&'a CallChange),
    /// The failed runs with one value of a swept option.
    FailedRuns(&'a Sweep, &'a SweepRow),
    /// Missing data.
    Gap(&'a Gap),
    /// An unusable input or argument.
    Error(&'a InputError),
    /// Why the whole run is incomplete.
    Incomplete(&'a Unknown),
}

impl Source<'_> {
    /// Whether it is a violation unless clocks differ. Only what accepts the violation pardons that.
    pub fn suspects_skew(self) -> bool {
        matches!(self, Self::Violation(_, example) if example.suspects_skew())
    }
}

/// How a problem affects the verdict of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight<'a> {
    /// It fails the run.
    Counts,
    /// It fails nothing but deserves attention, as a finding does without a severity threshold.
    Found,
    /// It is below the threshold, or the configuration tolerates it.
    Tolerated,
    /// The baseline or a suppression accepts it.
    Excused(&'a Excuse),
}

impl Weight<'_> {
    /// Whether a `[[suppress]]` hides the problem.
    pub fn is_suppressed(self) -> bool {
        matches!(self, Self::Excused(excuse) if excuse.kind == ExcuseKind::Suppressed)
    }
}

impl<'a> Problem<'a> {
    /// A problem that counts, or else is tolerated.
    pub fn new(source: Source<'a>, answer: Answer, counts: bool) -> Self {
        Self { source, answer, weight: if counts { Weight::Counts } else { Weight::Tolerated }, entry: None }
    }

    /// What it contributes to the verdict of the run.
    pub fn effect(&self) -> Answer {
        if self.weight == Weight::Counts { self.answer } else { Answer::Holds }
    }

    /// Whether the run fails because of it.
    pub fn fails(&self) -> bool {
        self.effect() != Answer::Holds
    }

    /// The check that it is a part of.
    pub fn result(&self) -> Option<&'a CheckResult> {
        match self.source {
            Source::Check(result)
            | Source::Violation(result, _)
            | Source::UndecidedKeys(result)
            | Source::OtherKeys(result) => Some(result),
            _ => None,
        }
    }

    /// The id of the property, detector or kind of problem, or the name of the expectation.
    pub fn rule(&self) -> &'a str {
        match self.source {
            Source::Check(result)
            | Source::Violation(result, _)
            | Source::UndecidedKeys(result)
            | Source::OtherKeys(result) => &result.property,
            Source::Race(race) => race.kind.id(),
            Source::Pair(pair) => pair.outcome.id(),
            Source::Expectation(expectation) => &expectation.name,
            Source::Finding(finding) => &finding.rule,
            Source::TestChange(_) | Source::Call(_) => "change",
            Source::FailedRuns(..) => "sweep",
            Source::Gap(_) | Source::Incomplete(_) => "completeness",
            Source::Error(_) => "input",
        }
    }

    /// Where it is, in words that are the same in each run. Baselines store them.
    pub fn place(&self) -> String {
        match self.source {
            Source::Violation(result, example) if let Some(keys) = example.keys_in_words() => {
                format!("{} in {}, {keys}", result.model, result.known_as)
            }
            Source::Check(result)
            | Source::Violation(result, _)
            | Source::UndecidedKeys(result)
            | Source::OtherKeys(result) => format!("{} in {}", result.model, result.known_as),
            // Unlike the details, an entry does not depend on `--show-values`.
            Source::Race(race) => self.entry.map_or(&race.object, |entry| &entry.expression).clone(),
            Source::Pair(pair) => self.entry.map_or_else(|| pair.title(), Expectation::summary),
            Source::Expectation(entry) if entry.kind == ExpectationKind::Provoked => entry.summary(),
            Source::Expectation(entry) => entry.expression.clone(),
            Source::TestChange(change) => change.title.clone(),
            Source::Finding(Finding { span, .. }) => format!("{} {}", span.service, span.operation).trim().to_owned(),
            Source::Call(call) => {
                let caller = call.caller.as_ref().map(|caller| format!("{caller} → ")).unwrap_or_default();
                format!("{caller}{} {}", call.service, call.title())
            }
            Source::FailedRuns(sweep, row) => {
                let fault = row.fault.as_ref().map(|fault| format!(" under {fault}")).unwrap_or_default();
                format!("{} with {}={}{fault}", sweep.system, sweep.option, row.value)
            }
            Source::Gap(gap) => gap.place.clone(),
            Source::Error(error) => error.path.clone(),
            Source::Incomplete(cause) => cause.kind.clone(),
        }
    }

    /// How severe it is.
    pub fn severity(&self) -> Severity {
        match self.source {
            Source::Check(_)
            | Source::Violation(..)
            | Source::UndecidedKeys(_)
            | Source::OtherKeys(_)
            | Source::FailedRuns(..) => Severity::Critical,
            Source::Pair(pair) if pair.outcome == PairOutcome::WrongData => pair.severity.unwrap_or(Severity::High),
            Source::Pair(pair) => pair.severity.unwrap_or(Severity::Medium),
            Source::TestChange(change) => change.kind.severity().unwrap_or_default(),
            Source::Finding(finding) => finding.severity,
            Source::Call(call) => call.severity.unwrap_or_default(),
            Source::Race(_) | Source::Expectation(_) | Source::Gap(_) | Source::Error(_) | Source::Incomplete(_) => {
                Severity::High
            }
        }
    }

    /// Identifies it across runs; empty if it is only about this run.
    pub fn fingerprint(&self) -> String {
        match self.source {
            Source::Check(result) | Source::OtherKeys(result) => result.fingerprint.clone(),
            Source::Violation(_, example) => example.fingerprint.clone(),
            Source::Race(race) => race.fingerprint.clone(),
            Source::Pair(pair) => pair.fingerprint.clone(),
            Source::TestChange(change) => change.fingerprint.clone(),
            Source::Expectation(expectation) => expectation.fingerprint.clone(),
            Source::Finding(finding) => finding.fingerprint.clone(),
            Source::Call(_) | Source::FailedRuns(..) => fingerprint(&[self.rule(), &self.place()]),
            Source::UndecidedKeys(_) | Source::Gap(_) | Source::Error(_) | Source::Incomplete(_) => String::new(),
        }
    }
}
