//! Trials as the pairs of a report, and their effect on its verdict.

use crate::compare::{DifferenceKind, Disagreement, Harm, Knowledge, Order, Role, Specification};
use crate::http::MAX_BODY_BYTES;
use crate::recording::{MAX_RECORDED_BYTES, Recorded, Recording};
use crate::rows::TableId;
use crate::stage::Meanwhile;
use crate::trial::{REPLAYS, Race, Trial, TrialResult, Undecided};
use causet_checkers::order::Sort;
use causet_report::outcome::{
    Answer, Coverage, Expectation, ExpectationKind, Judge, OmissionEffect, PairOutcome, ProvokedPair, ProvokedRace,
    ProvokedRequest, Report, Severity, SpanRef, fingerprint,
};
use causet_report::units::{counted, show_size};
use std::collections::BTreeSet;

/// Describes one pair.
pub(crate) struct Describer<'a> {
    pub first: &'a Recorded,
    pub second: &'a Recorded,
    pub recording: &'a Recording,
    pub knowledge: &'a Knowledge,
    pub shows_values: bool,
}

impl Describer<'_> {
    pub(crate) fn tried(&self, trial: &Trial<'_>, result: TrialResult) -> ProvokedPair {
        let mut pair = match result {
            TrialResult::Race(race) => self.race(trial, &race),
            TrialResult::Serializable => {
                filled!(ProvokedPair { reason: reservation(trial), ..self.pair(PairOutcome::Serializable, "") })
            }
            TrialResult::Undecided(why) => self.undecided(&why),
        };

        pair.schedules = trial.schedules;
        if let Ok(specification) = Specification::learn(&trial.serial, self.knowledge) {
            pair.masks = specification.describe_masks();
        }
        pair
    }

    pub(crate) fn undecided(&self, why: &Undecided) -> ProvokedPair {
        use Undecided::*;
        let outcome = match why {
            OtherStatus { .. } | NoEffect | SecondHasNoEffect => PairOutcome::NotRepeatable,
            OnlyMaskedWrites | BodyTooLarge | NeverHeld | SearchEnded => PairOutcome::NotTried,
            OneWorker => PairOutcome::NotOverlapping,
            ApplicationGone | SerialRunsDisagree(_) | NotRepeated | OnlyInJobs => PairOutcome::Unstable,
        };
        filled!(ProvokedPair { reason: Some(self.reason(why)), ..self.pair(outcome, "") })
    }

    fn reason(&self, why: &Undecided) -> String {
        const OUTSIDE: &str = "it may depend on files, a cache or the memory of the application";
        let catalog = &self.knowledge.catalog;

        match why {
            Undecided::OtherStatus { recorded, replayed } => {
                let replayed = replayed.map_or("no response".to_owned(), |status| status.to_string());
                format!("the recording got {recorded}, and the replay {replayed}; {OUTSIDE}")
            }
            Undecided::NoEffect => format!("the replay wrote nothing; {OUTSIDE}"),
            Undecided::SecondHasNoEffect => "the second request writes nothing at the moment of the first".to_owned(),
            Undecided::BodyTooLarge => format!(
                "its body was not kept; the limits are {} for one body and {} for all",
                show_size(MAX_BODY_BYTES as u64),
                show_size(MAX_RECORDED_BYTES as u64)
            ),
            Undecided::OnlyMaskedWrites => {
                "it changes only times that follow the clock, which are not compared".to_owned()
            }
            Undecided::NeverHeld => "no request could be held at a write".to_owned(),
            Undecided::SearchEnded => "the search ended before this pair".to_owned(),
            Undecided::OneWorker => {
                "the application answered nothing else during a hold; give it several workers and connections"
                    .to_owned()
            }
            Undecided::ApplicationGone => "the application stopped answering during this pair; see its log".to_owned(),
            Undecided::NotRepeated => {
                "a schedule matched no serial order, but its replays did not repeat that".to_owned()
            }
            Undecided::OnlyInJobs => {
                "a schedule matched no serial order, but only in what background jobs write".to_owned()
            }
            Undecided::SerialRunsDisagree(disagreement) => {
                let what = match disagreement {
                    Disagreement::Statuses => "the statuses".to_owned(),
                    Disagreement::Column(column) => format!("the values of {}", catalog.column_name(*column)),
                    Disagreement::Rows(table) => format!("the rows of {}", catalog.tables[*table].name),
                };
                format!("{what} differ between runs of one serial order")
            }
        }
    }

    /// `harmed` names the tables with wrong data.
    fn pair(&self, outcome: PairOutcome, harmed: &str) -> ProvokedPair {
        let is_twice = std::ptr::eq(self.first, self.second);
        let routes = (&self.first.route, &self.second.route);
        let partner = if is_twice { "" } else { routes.0.max(routes.1) };

        filled!(ProvokedPair {
            requests: [self.first, self.second].map(|recorded| recorded.request.name(self.shows_values)),
            positions: [self.first.number, self.second.number],
            is_twice,
            outcome,
            fingerprint: fingerprint(&["pair", outcome.id(), routes.0.min(routes.1), partner, harmed]),
        })
    }

    fn race(&self, trial: &Trial<'_>, race: &Race) -> ProvokedPair {
        let catalog = &self.knowledge.catalog;
        let held = race.schedule.held;

        // Entries in logs come after the harm that they record.
        let mut differences: Vec<_> = race.harm.differences().iter().collect();
        differences.order_by_key(|difference| (self.is_log(difference.kind.table()), difference.kind));
        let differences =
            differences.iter().map(|difference| difference.reported(catalog, self.shows_values)).collect();

        let steps_before_hold = trial.steps[&held].range(..=race.schedule.step);
        let reported = filled!(ProvokedRace {
            held: self.request(trial, race, held),
            other: self.request(trial, race, held.other()),
            writes_before_hold: steps_before_hold.filter(|(_, step)| step.is_after).count() as u64,
            other_waited: race.concurrent.meanwhile != Meanwhile::Ended,
            replays: REPLAYS as u64,
            repeated: race.repeated as u64,
            only_repeats_log: self.only_repeats_log(trial, race),
            differences,
        });

        let outcome = if race.harm == Harm::Error { PairOutcome::Error } else { PairOutcome::WrongData };
        let pair = self.pair(outcome, &harmed_tables(&reported));
        filled!(ProvokedPair { race: Some(reported), ..pair })
    }

    fn request(&self, trial: &Trial<'_>, race: &Race, role: Role) -> ProvokedRequest {
        let recorded = if role == Role::First { self.first } else { self.second };
        let steps = trial.steps.get(&role).unwrap_or(&trial.steps[&Role::First]);
        let writes = steps.values().filter(|step| step.is_after);
        let serial = &trial.serial.by_order[&Order::BeginningWith(race.schedule.held)][0];

        filled!(ProvokedRequest {
            request: recorded.request.name(self.shows_values),
            position: recorded.number,
            writes: writes
                .map(|step| format!("{} {}", step.verb.id(), self.knowledge.catalog.tables[step.table].name))
                .collect(),
            status: race.concurrent.run.responses[&role].status,
            serial_status: serial.responses[&role].status,
        })
    }

    /// Whether the requests had their right effect, and only noted it once more in a log.
    fn only_repeats_log(&self, trial: &Trial<'_>, race: &Race) -> bool {
        let written = self.knowledge.compared(&race.concurrent.run.delta, &trial.serial.times).tables();
        let is_entry = |kind| matches!(kind, DifferenceKind::ExtraRow(table) if self.is_log(table));

        race.harm != Harm::Error
            && race.harm.differences().iter().all(|difference| is_entry(difference.kind))
            && written.iter().any(|table| !self.is_log(*table))
    }

    /// Whether several routes insert into a table, and none updates or deletes.
    fn is_log(&self, table: TableId) -> bool {
        let writers = self.recording.requests.iter().filter(|writer| writer.delta.tables().contains(&table));
        let routes: BTreeSet<&str> = writers.clone().map(|writer| writer.route.as_str()).collect();
        routes.len() > 1 && !writers.flat_map(|writer| writer.delta.removed()).any(|row| row.table == table)
    }
}

/// What limits the verdict `serializable`.
fn reservation(trial: &Trial<'_>) -> Option<String> {
    let double_success =
        "both requests succeeded at once, although one after the other one is refused; the rows are right";
    let partly_held = || format!("held at {} of {} points", trial.schedules, trial.all_steps());

    let parts = [
        trial.has_double_success.then(|| double_success.to_owned()),
        (trial.schedules < trial.all_steps()).then(partly_held),
    ];
    parts.into_iter().flatten().reduce(|one, other| format!("{one}; {other}"))
}

/// `star, user`.
fn harmed_tables(race: &ProvokedRace) -> String {
    let tables: BTreeSet<&str> = race.differences.iter().map(|difference| difference.table.as_str()).collect();
    Vec::from_iter(tables).join(", ")
}

/// Puts the pairs into a report, the worst first. Those of one outcome stay in the order of the search.
///
/// As with races in traces, each race that counts is also an expectation of the gate, so that the verdict, the baseline and
/// suppressions know it. Errors count if `fail_on` is medium or less.
pub fn add_pairs(report: &mut Report, mut pairs: Vec<ProvokedPair>, fail_on: Severity) {
    const PLACE: &str = "provoke";
    pairs.order_by_key(|pair| {
        (pair.race.as_ref().is_none(), pair.race.as_ref().is_some_and(|race| race.only_repeats_log), pair.outcome)
    });

    let gate = report.gate.get_or_insert_default();
    let counts = |pair: &&ProvokedPair| pair.outcome == PairOutcome::WrongData || fail_on <= Severity::Medium;
    for (pair, race) in pairs.iter().filter(counts).filter_map(|pair| Some((pair, pair.race.as_ref()?))) {
        let request = |name: &String| SpanRef { operation: name.clone(), ..SpanRef::default() };
        gate.expectations.push(Expectation {
            name: pair.outcome.id().to_owned(),
            expression: harmed_tables(race),
            exemplars: pair.requests.iter().map(request).collect(),
            fingerprint: pair.fingerprint.clone(),
            ..Expectation::explained(ExpectationKind::Provoked, Answer::Violated, vec![pair.title()])
        });
    }

    let (decided, undecided): (Vec<_>, Vec<_>) =
        pairs.iter().partition(|pair| pair.race.is_some() || pair.outcome == PairOutcome::Serializable);
    let mut coverage = Coverage::given(Judge::Pairs, pairs.len() as u64).decided(decided.len() as u64);
    for outcome in PairOutcome::ALL {
        let count = undecided.iter().filter(|pair| pair.outcome == outcome).count();
        coverage.omit(count as u64, &outcome.id().replace('-', " "), OmissionEffect::Named);
    }

    if coverage.is_sufficient() && gate.expectations.is_empty() {
        let summary = format!("no wrong data in {}", counted(decided.len() as u64, "pair"));
        gate.expectations.push(Expectation::without_race(PLACE, summary));
    }
    // Without a pair, the caller knows the reason.
    if !pairs.is_empty() {
        gate.cover(PLACE, coverage);
    }
    report.pairs = Some(pairs);
}
