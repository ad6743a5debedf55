//! Every format names every problem that fails the run.
//!
//! The generator gives each problem a unique name, and decides by itself which of them fail, so it does not rely on
//! `Report::problems`.

use crate::kit::{Draws, Random};
use causet_render::{ALL, Look, by_id};
use causet_report::outcome::{
    Answer, Aspect, CallChange, CallStats, Certainty, Changes, CheckResult, Excuse, ExcuseKind, Expectation,
    ExpectationKind, Finding, Gap, Gate, InputError, LabReport, PairOutcome, ProvokedPair, ProvokedRace, Race,
    RaceCoverage, Report, Severity, SpanRef, Summary, Sweep, SweepRow, TestChange, TestChangeKind, Unknown, Value,
    Violation, fingerprint,
};

const THRESHOLD: Severity = Severity::High;

/// Fewer than the annotations that GitHub shows. Beyond their limits, formats only count what they omit.
const MAX_FAILURES: usize = 9;

struct Failure {
    name: String,
    answer: Answer,
}

struct Generator {
    random: Random,
    names: usize,
    report: Report,
    failures: Vec<Failure>,
}

impl Generator {
    fn of(command: &str, seed: u64) -> Self {
        let sections: &[fn(&mut Self)] = match command {
            "gate" => &[Self::check, Self::races, Self::test_changes, Self::expectation, Self::findings, Self::gap],
            "provoke" => &[Self::pair, Self::pair, Self::gap],
            "diff" => &[Self::calls, Self::findings],
            "check" => &[Self::check, Self::check, Self::error, Self::timeout],
            _ => &[Self::sweep],
        };
        let gate = matches!(command, "gate" | "provoke").then(Gate::default);
        let diff = (command == "diff").then(Changes::default);
        let report = Report { gate, diff, ..Report::new(command) };

        let mut generator = Self { random: Random::new(seed), names: 0, report, failures: Vec::new() };
        for section in sections {
            if generator.random.chance(0.6) {
                section(&mut generator);
            }
        }
        generator
    }

    fn name(&mut self) -> String {
        self.names += 1;
        format!("qx{}xq", self.names)
    }

    /// The name of a new problem with this effect on the run.
    fn plant(&mut self, answer: Answer, counts: bool) -> String {
        let name = self.name();
        if counts && answer != Answer::Holds {
            self.failures.push(Failure { name: name.clone(), answer });
        }
        name
    }

    /// The fingerprint of a problem, which a gate accepts with some probability.
    fn excusable(&mut self, name: &str, words: &[&str], probability: f64) -> String {
        let key = fingerprint(&[words, &[name]].concat());
        if let Some(gate) = &mut self.report.gate
            && self.random.chance(probability)
        {
            gate.accept(Excuse {
                key: key.clone(),
                kind: self.random.choose(&ExcuseKind::ALL),
                reason: "known".to_owned(),
            });
            self.failures.retain(|failure| failure.name != name);
        }
        key
    }

    fn gate(&mut self) -> &mut Gate {
        self.report.gate.as_mut().unwrap()
    }

    fn check(&mut self) {
        let answer =
            self.random.choose(&[Answer::Holds, Answer::Empty, Answer::Unknown, Answer::Violated, Answer::Violated]);
        let counts = self.random.chance(0.8);
        let input = self.plant(answer, counts && answer != Answer::Violated);
        let property = "linearizable".to_owned();
        let mut result = CheckResult { input, property, answer, counts, partitions: 5, ..CheckResult::default() };

        if answer == Answer::Violated {
            for _ in 0..=self.random.below(2) {
                let key = self.plant(answer, counts);
                let fingerprint = self.excusable(&key, &[], 0.4);
                let partition = Some(Value::from(key.as_str()).into());
                result.counterexamples.push(Violation { partition, fingerprint, ..Violation::default() });
            }
        }
        if answer == Answer::Violated && self.random.one_in(2) {
            result.undecided = 1;
            result.undecided_counts = counts;
            result.undecided_keys.push(Value::from(self.plant(Answer::Unknown, counts).as_str()).into());
        }
        self.report.results.push(result);
    }

    fn races(&mut self) {
        let mut races = Vec::new();
        for (certainty, answer) in [
            (Certainty::Observed, Answer::Violated),
            (Certainty::Possible, Answer::Unknown),
            (Certainty::Predicted, Answer::Holds),
        ] {
            let object = self.plant(answer, true);
            let fingerprint = self.excusable(&object, &["race", "lost-update"], 0.5);
            races.push(Race { certainty, object, fingerprint, ..Race::default() });
        }
        self.report.set_races(races, RaceCoverage { requests: 2, shared_objects: 3, ..RaceCoverage::default() });
    }

    fn pair(&mut self) {
        let counts = self.random.chance(0.7);
        let request = self.plant(Answer::Violated, counts);
        let fingerprint = self.excusable(&request, &[], 0.3);
        let outcome = self.random.choose(&PairOutcome::RACES);
        let pair = ProvokedPair {
            requests: [request.clone(), request],
            outcome,
            fingerprint: fingerprint.clone(),
            race: Some(ProvokedRace::default()),
            ..ProvokedPair::default()
        };

        if counts {
            let entry = Expectation::explained(ExpectationKind::Provoked, Answer::Violated, vec![pair.title()]);
            self.gate().expectations.push(Expectation { name: outcome.id().to_owned(), fingerprint, ..entry });
        }
        self.report.pairs.get_or_insert_default().push(pair);
    }

    fn test_changes(&mut self) {
        let mut changes = Vec::new();
        for _ in 0..2 {
            let (kind, answer) = self.random.choose(&[
                (TestChangeKind::LostLock, Answer::Violated),
                (TestChangeKind::NotUnderstood, Answer::Unknown),
                (TestChangeKind::Repeated, Answer::Holds),
                (TestChangeKind::Other, Answer::Holds),
            ]);
            changes.push(TestChange { kind, tests: vec![self.plant(answer, true)], ..TestChange::default() });
        }
        self.report.set_test_changes(changes, Some(THRESHOLD), "2 tests compared".to_owned());
    }

    fn expectation(&mut self) {
        let answer = self.random.choose(&[Answer::Holds, Answer::Empty, Answer::Unknown, Answer::Violated]);
        let kind = self.random.choose(&[ExpectationKind::Configured, ExpectationKind::Handler]);
        let name = self.plant(answer, true);
        let fingerprint = self.excusable(&name, &[], if answer == Answer::Violated { 0.3 } else { 0.0 });
        let expression =
            if kind == ExpectationKind::Handler { Expectation::STRUCTURE } else { "none(failed)" }.to_owned();

        let entry = Expectation::explained(kind, answer, Vec::new());
        self.gate().expectations.push(Expectation { name, expression, fingerprint, line: 1, ..entry });
    }

    /// A gate gets more known findings than the text has rows.
    fn findings(&mut self) {
        let is_gate = self.report.gate.is_some();
        self.report.fail_on = Some(THRESHOLD);
        self.report.analysis.summary = is_gate.then(|| Summary { spans: 1, traces: 1, ..Summary::default() });

        for _ in 0..if is_gate { 40 } else { 3 } {
            let severity = self.random.choose(&Severity::ALL);
            let rule =
                if is_gate { "error-status" } else { self.random.choose(&[Finding::STRUCTURE, Finding::PASSING]) };
            let service = self.plant(Answer::Violated, severity >= THRESHOLD);
            let fingerprint = self.excusable(&service, &[], 0.95);
            let span = SpanRef { service, ..SpanRef::default() };
            self.report.analysis.findings.push(Finding {
                rule: rule.to_owned(),
                severity,
                span,
                fingerprint,
                ..Finding::default()
            });
        }
    }

    fn calls(&mut self) {
        let stats = |p50_ns| Some(CallStats { calls: 20, p50_ns, ..CallStats::default() });
        self.report.fail_on = Some(THRESHOLD);

        for _ in 0..3 {
            let severity = self.random.choose(&Severity::ALL);
            let call = CallChange {
                service: self.plant(Answer::Violated, severity >= THRESHOLD),
                severity: Some(severity),
                changed: vec![Aspect::Latency],
                base: stats(1_000),
                head: stats(9_000),
                ..CallChange::default()
            };
            let diff = self.report.diff.as_mut().unwrap();
            diff.calls.push(call);
            diff.significant += 1;
        }
    }

    fn sweep(&mut self) {
        let mut rows = Vec::new();
        for _ in 0..3 {
            let failed = self.random.below(2);
            rows.push(SweepRow {
                value: self.plant(Answer::Violated, failed > 0),
                seeds: 5,
                failed,
                ..SweepRow::default()
            });
        }
        self.report.lab = Some(LabReport::Sweep(Sweep { system: "raft".to_owned(), option: "batch".to_owned(), rows }));
    }

    fn gap(&mut self) {
        let answer = self.random.choose(&[Answer::Empty, Answer::Unknown, Answer::Violated]);
        let message = self.plant(answer, true);
        self.gate().gaps.push(Gap::new(answer, "traces", message));
    }

    fn error(&mut self) {
        let path = self.plant(Answer::Error, true);
        self.report.errors.push(InputError { path, position: None, message: "not found".to_owned() });
    }

    fn timeout(&mut self) {
        self.report.cause = Some(Unknown::new("timeout", self.plant(Answer::Unknown, true)));
    }
}

fn generated() -> impl Iterator<Item = (String, Generator)> {
    let of_seed = |seed| {
        ["gate", "provoke", "diff", "check", "simulate"]
            .map(|command| (format!("{command}, seed {seed}"), Generator::of(command, seed)))
    };
    (0..crate::sized(40, 100)).flat_map(of_seed).filter(|(_, generator)| generator.failures.len() <= MAX_FAILURES)
}

#[test]
fn every_format_names_every_problem_that_fails_the_run() {
    let failing_gates = generated().filter(|(_, each)| each.report.command == "gate" && !each.failures.is_empty());
    assert!(failing_gates.count() >= 20);

    let mut unnamed = Vec::new();
    for (case, Generator { report, failures, .. }) in generated() {
        // The other two are the rows of a query, and a picture of counterexamples.
        for renderer in ALL.iter().filter(|renderer| !["csv", "svg"].contains(&renderer.entry.id)) {
            let format = renderer.entry.id;
            let text = renderer.render(&report, &Look::default());

            // Beside the text, errors go to standard error.
            let expected = failures.iter().filter(|failure| format != "text" || failure.answer != Answer::Error);
            let missing = expected.filter(|failure| !text.contains(&failure.name));
            unnamed.extend(missing.map(|failure| format!("{case}: {format} lacks {}", failure.name)));
        }
    }
    assert!(unnamed.is_empty(), "{unnamed:#?}");
}

#[test]
fn each_failure_is_listed_once_and_reaches_the_verdict() {
    for (case, Generator { report, failures, .. }) in generated() {
        let mut planted: Vec<Answer> = failures.iter().map(|failure| failure.answer).collect();
        let mut listed: Vec<Answer> = report.problems().filter(|each| each.fails()).map(|each| each.answer).collect();
        planted.sort();
        listed.sort();
        assert_eq!(listed, planted, "{case}");
        assert!(report.answer() >= planted.last().copied(), "{case}");

        let is_violated = planted.contains(&Answer::Violated);
        assert_eq!(report.ruling().answers().any(|answer| answer == Answer::Violated), is_violated, "{case}");
        let junit = by_id("junit").unwrap().render(&report, &Look::default());
        assert_eq!(junit.contains("<failure"), is_violated, "{case}");
    }
}
