//! The effect of races on the verdict of a report.
//!
//! The verdict comes from the [`Report`](super::Report), which can get no further field. So each race that counts is also an
//! [`Expectation`] of the gate, and the baseline, suppressions and the formats for CI treat it as one.

use super::{
    Answer, Expectation, FullReport, Gap, PairOutcome, Race, RaceCoverage, UnexaminedStatement, Warning, fingerprint,
};
use crate::units::{counted, show_count as count};
use std::collections::BTreeSet;

/// A part of the name of an instrumentation scope, and what makes that library record parameters. The first match counts.
const PARAMETER_OPTIONS: [[&str; 2]; 12] = [
    ["instrumentation.psycopg", "pass `capture_parameters=True` to `instrument`"],
    ["instrumentation.asyncpg", "use `AsyncPGInstrumentor(capture_parameters=True)`"],
    ["instrumentation.sqlalchemy", "also instrument the driver, with `capture_parameters=True`"],
    ["opentelemetry.instrumentation.", "use `dbapi.trace_integration(…, capture_parameters=True)`"],
    ["instrumentation-mysql2", "disable and enable the instrumentation after `require(\"mysql2\")`"],
    ["@opentelemetry/", "set `enhancedDatabaseReporting: true` in the driver's instrumentation"],
    ["prisma", "instrument pg with `enhancedDatabaseReporting: true`"],
    ["io.opentelemetry.", "set `otel.instrumentation.jdbc.experimental.capture-query-parameters=true`"],
    ["OpenTelemetry::", "set `db_statement: :include` and `prepared_statements: false`"],
    ["EntityFrameworkCore", "set OTEL_DOTNET_EXPERIMENTAL_EFCORE_ENABLE_TRACE_DB_QUERY_PARAMETERS=true"],
    ["otelpgx", "use `otelpgx.WithIncludeQueryParameters()`"],
    ["gorm.io", "remove `WithoutQueryVariables()`"],
];

impl Race {
    fn expectation(&self) -> Option<Expectation> {
        let requests = self.example.requests.iter().map(|request| &request.span).chain(&self.other_requests);
        Some(Expectation {
            name: self.kind.id().to_owned(),
            expression: self.object.clone(),
            line: 0,
            answer: self.answer()?,
            detail: self.title(),
            exemplars: requests.cloned().collect(),
            fingerprint: self.fingerprint.clone(),
        })
    }
}

impl Expectation {
    /// Whether it stands for a race, or for the search. Its name is then the kind, and its expression the object.
    #[doc(hidden)]
    pub fn is_race(&self) -> bool {
        self.is_provoked() || self.line == 0 && self.fingerprint == fingerprint(&["race", &self.name, &self.expression])
    }

    /// Whether it stands for a race that `provoke` has found. Its name is then the outcome, and its expression lists the tables.
    #[doc(hidden)]
    pub fn is_provoked(&self) -> bool {
        self.line == 0 && PairOutcome::RACES.iter().any(|outcome| outcome.id() == self.name)
    }

    /// Whether the baseline or a suppression can accept it. A possible race can be judged by reading the code.
    #[doc(hidden)]
    pub fn is_excusable(&self) -> bool {
        self.answer == Answer::Violated || self.answer == Answer::Unknown && self.is_race()
    }
}

impl RaceCoverage {
    #[doc(hidden)]
    pub fn sentence(&self) -> String {
        format!(
            "examined {} of {} on {}; {} of the requests overlapped",
            counted(self.statements, "statement"),
            counted(self.requests, "request"),
            counted(self.shared_objects, "shared object"),
            count(self.overlapping_requests),
        )
    }

    /// What could not be examined. Each makes the result inconclusive.
    fn gaps(&self) -> Vec<String> {
        let options = self.scopes_without_parameters.iter().map(|scope| {
            PARAMETER_OPTIONS
                .iter()
                .find(|[part, _]| scope.contains(part))
                .map_or("switch them on in the driver's instrumentation", |[_, option]| *option)
        });
        let without_parameters = format!(
            "without parameters, so that the rows are unknown; {} (`causet explain recording-races`)",
            Vec::from_iter(BTreeSet::from_iter(options)).join(", and ")
        );

        let gaps = [
            (self.writes_without_parameters, &*without_parameters),
            (
                self.writes_without_keys,
                "to Redis without the key; `causet explain recording-races` shows how to record it",
            ),
            (self.unparsed_writes, "could not be parsed"),
        ];
        gaps.into_iter()
            .filter(|(number, _)| *number > 0)
            .map(|(number, text)| format!("{} {text}", counted(number, "write")))
            .chain(
                self.is_sampled
                    .then(|| "the traces are sampled, and a race only shows if all its requests were kept".to_owned()),
            )
            .collect()
    }

    fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for UnexaminedStatement { statement, count } in &self.unparsed {
            warnings.push(format!("not parsed ({}): {statement:.120}", counted(*count, "time")));
        }
        if self.writes_without_request > 0 {
            let writes = counted(self.writes_without_request, "write");
            warnings.push(format!(
                "{writes} outside of any request; instrument the web framework or the job that makes them"
            ));
        }
        if self.writes_presumed_rolled_back > 0 {
            let writes = counted(self.writes_presumed_rolled_back, "write");
            warnings.push(format!(
                "{writes} before an error or a retry taken as rolled back, because no commit is recorded"
            ));
        }
        warnings
    }
}

impl FullReport {
    /// Adds the result of a search for races, with its effect on the verdict.
    #[doc(hidden)]
    pub fn set_races(&mut self, races: Vec<Race>, coverage: RaceCoverage) {
        const PLACE: &str = "races";
        let is_own_verb = self.command == PLACE;
        let gate = self.report.gate.get_or_insert_default();

        let mut warnings = coverage.warnings();
        let mut gaps: Vec<Gap> = coverage
            .gaps()
            .into_iter()
            .map(|message| Gap { answer: Answer::Unknown, place: PLACE.to_owned(), message })
            .collect();
        let mut expectations: Vec<Expectation> = races.iter().filter_map(Race::expectation).collect();
        if expectations.is_empty() && gaps.is_empty() {
            let nothing = "no two requests touched the same table, key or queue".to_owned();
            match coverage.shared_objects {
                0 if is_own_verb => gaps.push(Gap { answer: Answer::Empty, place: PLACE.to_owned(), message: nothing }),
                0 => warnings.push(nothing),
                _ => expectations.push(Expectation {
                    name: PLACE.to_owned(),
                    expression: PLACE.to_owned(),
                    line: 0,
                    answer: Answer::Holds,
                    detail: coverage.sentence(),
                    exemplars: Vec::new(),
                    fingerprint: fingerprint(&["race", PLACE, PLACE]),
                }),
            }
        }

        gate.expectations.extend(expectations);
        gate.gaps.extend(gaps);
        gate.warnings.extend(warnings.into_iter().map(|message| Warning { place: PLACE.to_owned(), message }));
        self.races = Some(races);
        self.race_coverage = Some(coverage);
    }
}
