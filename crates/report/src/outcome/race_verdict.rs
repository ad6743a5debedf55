//! The effect of races on the verdict of a report.
//!
//! Each race that counts is also an [`Expectation`] of the gate, so that the baseline and suppressions treat it as one.

use super::{
    Answer, Certainty, Coverage, Doubt, Expectation, ExpectationKind, Judge, OmissionEffect, Race, RaceCoverage,
    Report, UnexaminedStatement, Warning, fingerprint,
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
            exemplars: requests.cloned().collect(),
            fingerprint: self.fingerprint.clone(),
            ..Expectation::explained(ExpectationKind::Race, self.answer()?, vec![self.title()])
        })
    }
}

impl Expectation {
    /// The entry of a search that has found no race.
    pub fn without_race(search: &str, summary: String) -> Self {
        Self {
            name: search.to_owned(),
            expression: search.to_owned(),
            fingerprint: fingerprint(&["race", search, search]),
            ..Self::explained(ExpectationKind::Race, Answer::Holds, vec![summary])
        }
    }
}

impl RaceCoverage {
    pub fn sentence(&self) -> String {
        format!(
            "examined {} of {} on {}; {} of the requests overlapped",
            counted(self.statements, "statement"),
            counted(self.requests, "request"),
            counted(self.shared_objects, "shared object"),
            count(self.overlapping_requests),
        )
    }

    /// A statement that could not be examined may be one half of a race.
    fn ground(&self) -> Coverage {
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

        let without_keys = "to Redis without the key; `causet explain recording-races` shows how to record it";

        let mut coverage = Coverage::given(Judge::Races, self.requests)
            .decided(self.requests)
            .with_extent(counted(self.statements, "statement"));
        let unparsed_reads = self.unparsed_statements.saturating_sub(self.unparsed_writes);
        for (number, noun, state, detail) in [
            (self.writes_without_parameters, "write", "without parameters", &*without_parameters),
            (self.writes_without_keys, "write", "without a key", without_keys),
            (self.unparsed_writes, "write", "not parsed", "could not be parsed"),
            (unparsed_reads, "read", "not parsed", "could not be parsed; record whole statements with their times"),
        ] {
            if number > 0 {
                let statements = counted(number, noun);
                coverage.doubt(format!("{statements} {state}"), format!("{statements} {detail}"));
            }
        }
        if self.is_sampled {
            let reason = "the traces are sampled";
            coverage.doubt(reason, format!("{reason}, and a race only shows if all its requests were kept"));
        }
        if !self.racing_if_committed.is_empty() {
            let objects = self.racing_if_committed.join(", ");
            coverage.ask(Doubt::PresumedRollback, 0, &format!("a race on {objects} unless writes were rolled back"));
        }
        if let Some(route) = self.too_long.first() {
            coverage.ask(Doubt::LongRequest, 0, &format!("{route} has too many statements"));
        }

        coverage.name(self.writes_without_request, "write", "outside of any request");
        coverage.name(self.writes_presumed_rolled_back, "write", "taken as rolled back");
        if self.shared_objects > 0 && self.overlapping_requests == 0 {
            coverage.note("no two requests overlapped", OmissionEffect::Named);
        }
        coverage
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

impl Report {
    /// Adds the proven races of a search that nobody has asked for. What it could not examine withholds no pass.
    pub fn add_observed_races(&mut self, mut races: Vec<Race>) {
        races.retain(|race| race.certainty == Certainty::Observed);
        if !races.is_empty() {
            self.gate.get_or_insert_default().expectations.extend(races.iter().filter_map(Race::expectation));
            self.races = Some(races);
        }
    }

    /// Adds the result of a search for races, with its effect on the verdict.
    pub fn set_races(&mut self, races: Vec<Race>, examined: RaceCoverage) {
        const PLACE: &str = "races";
        let is_own_verb = self.command == PLACE;
        let gate = self.gate.get_or_insert_default();

        let mut warnings = examined.warnings();
        let mut coverage = examined.ground();
        let mut expectations: Vec<Expectation> = races.iter().filter_map(Race::expectation).collect();
        let possible = expectations.iter().filter(|race| race.answer == Answer::Unknown).count();
        coverage.name(possible as u64, "race", "possible, but not proven");

        let has_doubts = coverage.omissions().iter().any(|omission| omission.effect == OmissionEffect::Unknown);
        if expectations.is_empty() && !has_doubts {
            let nothing = "no two requests touched the same table, key or queue";
            match examined.shared_objects {
                0 if is_own_verb => coverage.note(nothing, OmissionEffect::Empty),
                0 => {
                    coverage.note(nothing, OmissionEffect::Accepted);
                    warnings.push(nothing.to_owned());
                }
                _ => expectations.push(Expectation::without_race(PLACE, examined.sentence())),
            }
        }

        gate.expectations.extend(expectations);
        gate.cover(PLACE, coverage);
        gate.warnings.extend(warnings.into_iter().map(|message| Warning { place: PLACE.to_owned(), message }));
        self.races = Some(races);
        self.race_coverage = Some(examined);
    }
}

#[cfg(test)]
mod tests {
    use super::{Answer, RaceCoverage};
    use crate::outcome::Ruling;

    #[test]
    fn a_read_that_was_not_parsed_withholds_the_pass() {
        for (unparsed_statements, answer) in [(0, Answer::Holds), (1, Answer::Unknown)] {
            let examined = RaceCoverage { requests: 2, statements: 4, unparsed_statements, ..RaceCoverage::default() };
            assert_eq!(Ruling::new([Answer::Holds], vec![examined.ground()]).answer(), Some(answer));
        }
    }
}
