//! Trials as the pairs of a report.

use crate::compare::{
    DifferenceKind, Disagreement, Gain, Gravity, Harm, Knowledge, Oddity, Order, Response, Role, Specification,
    WrongResponse,
};
use crate::database::{Timing, Verb};
use crate::http::MAX_BODY_BYTES;
use crate::names::{released_name, released_route_of, route_of, without_secrets};
use crate::recording::MAX_RECORDED_BYTES;
use crate::rows::{Catalog, TableId};
use crate::stage::Meanwhile;
use crate::trial::{Race, Trial, TrialResult};
use crate::undecided::{Deviation, Undecided};
use crate::verdict::{TriedPair, expectation};
use causet_checkers::order::Sort;
use causet_report::outcome::{
    Expectation, PairOutcome, ProvokedPair, ProvokedRace, ProvokedRequest, Severity, fingerprint,
};
use causet_report::units::show_size;
use std::collections::BTreeSet;

/// How much of a response a report shows with `--show-values`.
const MAX_VALUE_CHARS: usize = 200;

/// One request of a pair. Its names may have secrets.
pub(crate) struct Party {
    pub name: String,
    /// The name without an operation, by which 0.1.4 knew it.
    pub line: String,
    pub position: u64,
    pub has_written: bool,
    pub is_reader: bool,
    pub has_safe_method: bool,
}

/// Whether a race of a GET only shows a page twice, whose first visit has an effect. A link that logs in is more than that.
pub(crate) fn is_same_page(trial: &Trial, race: &Race, catalog: &Catalog) -> bool {
    let statuses: BTreeSet<_> =
        trial.serial.runs().flat_map(|run| run.responses.values()).map(|response| response.status).collect();
    race.harm == Harm::WrongResponse(WrongResponse::DoubleSuccess)
        && statuses.len() == 1
        && trial.serial.gain(&race.concurrent.run, catalog) != Some(Gain::Session)
}

/// Whether two deletions both succeed. The row is gone either way.
fn is_repeated_deletion(race: &Race) -> bool {
    race.harm == Harm::WrongResponse(WrongResponse::DoubleSuccess)
        && race.concurrent.run.responses.values().all(Response::is_of_deletion)
}

/// Describes one pair.
pub(crate) struct Describer<'a> {
    pub first: Party,
    pub second: Party,
    pub knowledge: &'a Knowledge,
    pub shows_values: bool,
}

impl Describer<'_> {
    pub(crate) fn tried(&self, trial: &Trial, result: TrialResult) -> TriedPair {
        let specification = Specification::learn(&trial.serial, self.knowledge).ok();
        let noise: Vec<String> = specification.iter().flat_map(Specification::noisy_names).collect();

        let mut tried = match result {
            TrialResult::Race(race) => self.race(trial, &race),
            TrialResult::Serializable => self.with_routes(ProvokedPair {
                reason: self.reservation(trial, &noise),
                ..self.pair(PairOutcome::Serializable, "")
            }),
            TrialResult::Undecided(why) => self.undecided(&why),
        };

        tried.pair.schedules = trial.schedules;
        tried.pair.masks = specification.map(|specification| specification.describe_masks()).unwrap_or_default();
        tried.noise = noise;
        tried.has_unheld_steps = trial.has_unheld_steps && tried.pair.outcome == PairOutcome::Serializable;
        tried
    }

    pub(crate) fn undecided(&self, why: &Undecided) -> TriedPair {
        use Undecided::*;
        let outcome = match why {
            NotTheRecorded(_) | ControlFailed(_) | SecondHasNoEffect => PairOutcome::NotRepeatable,
            NothingToRead | OnlyMaskedWrites | BodyTooLarge | NeverHeld | SearchEnded => PairOutcome::NotTried,
            InTest { outcome, .. } => *outcome,
            OneWorker => PairOutcome::NotOverlapping,
            ApplicationGone | SerialRunsDisagree(_) | NotRepeated | OnlyInJobs | AmbiguousRefusal(_) => {
                PairOutcome::Unstable
            }
        };
        self.with_routes(ProvokedPair { reason: Some(self.reason(why)), ..self.pair(outcome, "") })
    }

    fn reason(&self, why: &Undecided) -> String {
        let catalog = &self.knowledge.catalog;

        match why {
            Undecided::NotTheRecorded(deviation) => format!("the replay {}", self.deviation(deviation)),
            Undecided::ControlFailed(deviation) => {
                format!("it worked at first, but a later serial replay {}", self.deviation(deviation))
            }
            Undecided::NothingToRead => {
                "the first request has only one write, or the second one is always refused".to_owned()
            }
            Undecided::SecondHasNoEffect => "the second request writes nothing at the moment of the first".to_owned(),
            Undecided::BodyTooLarge => format!(
                "its body was not kept; the limits are {} for one body and {} for all",
                show_size(MAX_BODY_BYTES as u64),
                show_size(MAX_RECORDED_BYTES as u64)
            ),
            Undecided::OnlyMaskedWrites => {
                "it changes only times that follow the clock, which are not compared".to_owned()
            }
            Undecided::InTest { reason, .. } => reason.clone(),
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
            Undecided::AmbiguousRefusal(left) => match left.column() {
                Some(column) => format!(
                    "a rejected request added 1 to {} as a success does; that is a race unless the column counts calls",
                    catalog.column_name(column)
                ),
                None => format!(
                    "a refused request inserted the same row into {} as a success; that is a race unless the table is a log",
                    catalog.tables[left.table()].name
                ),
            },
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

    fn deviation(&self, deviation: &Deviation) -> String {
        let mut got = deviation.status.map_or("no response".to_owned(), |status| status.to_string());
        if deviation.status != Some(deviation.expected_status) {
            got += &format!(" instead of {}", deviation.expected_status);
        }
        if let Some(path) = deviation.redirect.as_deref().and_then(path_of) {
            got += &format!(" with a redirect to {}", self.shown(&path));
        }

        let wrote = match deviation.has_effect {
            false => ", and wrote nothing".to_owned(),
            true if deviation.missed.is_empty() => String::new(),
            true => format!(", and did not write {} as the recording did", self.table_names(&deviation.missed)),
        };
        let cause = match deviation.status {
            Some(429) => "switch off the rate limit, or rewind it with --redis",
            Some(300..=399 | 401 | 403) if !deviation.has_effect => {
                "its session may have ended; do not log out, or rewind sessions with --redis"
            }
            _ => "it may depend on files, the memory of the application, or a cache that --redis can rewind",
        };
        format!("got {got}{wrote}; {cause}")
    }

    fn party(&self, role: Role) -> &Party {
        if role == Role::First { &self.first } else { &self.second }
    }

    fn shown(&self, name: &str) -> String {
        if self.shows_values { name.to_owned() } else { without_secrets(name) }
    }

    fn name(&self, role: Role) -> String {
        self.shown(&self.party(role).name)
    }

    fn is_twice(&self) -> bool {
        self.first.position == self.second.position
    }

    /// `star, user`.
    fn table_names(&self, tables: &BTreeSet<TableId>) -> String {
        let names: BTreeSet<&str> = tables.iter().map(|table| &*self.knowledge.catalog.tables[*table].name).collect();
        Vec::from_iter(names).join(", ")
    }

    /// `harmed` names the tables with wrong data.
    fn fingerprint(&self, outcome: PairOutcome, mut routes: [String; 2], harmed: &str) -> String {
        routes.sort();
        fingerprint(&["pair", outcome.id(), &routes[0], if self.is_twice() { "" } else { &routes[1] }, harmed])
    }

    fn pair(&self, outcome: PairOutcome, harmed: &str) -> ProvokedPair {
        ProvokedPair {
            requests: Role::BOTH.map(|role| self.name(role)),
            positions: [self.first.position, self.second.position],
            is_twice: self.is_twice(),
            outcome,
            fingerprint: self.fingerprint(outcome, Role::BOTH.map(|role| route_of(&self.party(role).name)), harmed),
            ..ProvokedPair::default()
        }
    }

    fn with_routes(&self, pair: ProvokedPair) -> TriedPair {
        let writers = [&self.first, &self.second].into_iter().filter(|party| party.has_written);
        let routes = writers.map(|party| route_of(&party.name)).collect();
        TriedPair {
            pair,
            routes,
            noise: Vec::new(),
            has_unheld_steps: false,
            released_forms: Vec::new(),
            spends: false,
        }
    }

    /// The race as 0.1.4 may have reported it: without operations, and with the harm of an earlier schedule.
    fn released_forms(&self, trial: &Trial, pair: &ProvokedPair) -> Vec<Expectation> {
        let harms = match pair.outcome {
            PairOutcome::WrongData => trial.harmed.iter().map(|tables| self.table_names(tables)).collect(),
            PairOutcome::Error => vec![String::new()],
            _ => Vec::new(),
        };

        let lines = [&*self.first.line, &*self.second.line];
        let forms = harms.into_iter().map(|harmed| {
            let mut released = pair.clone();
            released.requests = lines.map(if self.shows_values { str::to_owned } else { released_name });
            released.fingerprint = self.fingerprint(pair.outcome, lines.map(released_route_of), &harmed);
            expectation(&released, harmed)
        });
        forms.collect()
    }

    fn race(&self, trial: &Trial, race: &Race) -> TriedPair {
        let catalog = &self.knowledge.catalog;
        let held = race.schedule.held;

        // A request writes its main table first. Entries in logs come after the harm that they record.
        let mut differences: Vec<_> = race.harm.differences().iter().collect();
        differences.order_by_key(|difference| {
            let table = difference.kind.table();
            let first_write = trial.steps[&held].values().position(|step| step.table == table);
            let is_repeat = matches!(difference.kind, DifferenceKind::ExtraRow(_));
            (self.is_log(table) && is_repeat, first_write.unwrap_or(usize::MAX), difference.kind)
        });
        let differences =
            differences.iter().map(|difference| difference.reported(catalog, self.shows_values)).collect();

        let steps_before_hold = trial.steps[&held].range(..=race.schedule.step);
        let reported = ProvokedRace {
            held: self.request(trial, race, held),
            other: self.request(trial, race, held.other()),
            writes_before_hold: steps_before_hold.filter(|(_, step)| step.completes_write()).count() as u64,
            other_waited: race.concurrent.meanwhile != Meanwhile::Ended,
            replays: race.replays as u64,
            repeated: race.repeated as u64,
            only_repeats_log: self.only_repeats_log(trial, race),
            differences,
            wrong_response: self.wrong_response(trial, race),
            lasting_failure: race.lasting_failure.map(|role| self.name(role)),
            remedy: Some(self.remedy(trial, race).to_owned()),
            ..ProvokedRace::default()
        };

        let outcome = race.harm.outcome();
        let pair = self.pair(outcome, &self.table_names(&race.harm.tables()));
        let released_forms = self.released_forms(trial, &pair);
        let has_gain = trial.serial.gain(&race.concurrent.run, catalog).is_some()
            && !(self.first.has_safe_method && is_same_page(trial, race, catalog));
        let severity = Some(if outcome == PairOutcome::WrongData || has_gain {
            Severity::High
        } else if is_repeated_deletion(race) {
            Severity::Low
        } else {
            Severity::Medium
        });
        TriedPair { released_forms, ..self.with_routes(ProvokedPair { race: Some(reported), severity, ..pair }) }
    }

    fn wrong_response(&self, trial: &Trial, race: &Race) -> Option<String> {
        if let Some(gain) = trial.serial.gain(&race.concurrent.run, &self.knowledge.catalog) {
            return Some(format!("both requests get {}; one after the other, one is refused", gain.noun()));
        }

        let Harm::WrongResponse(wrong) = &race.harm else { return None };
        Some(match wrong {
            WrongResponse::DoubleSuccess => "both requests succeed; one after the other, one is refused".to_owned(),
            WrongResponse::Origin { role, place } => {
                format!("{} is not the one that is stored for this client", self.field(*role, place))
            }
            WrongResponse::Value { role, place, concurrent, serial } if self.shows_values => format!(
                "{} is `{:.MAX_VALUE_CHARS$}`; one after the other it is `{:.MAX_VALUE_CHARS$}`",
                self.field(*role, place),
                concurrent.join(", ").replace(char::is_control, " "),
                serial.join(", ").replace(char::is_control, " "),
            ),
            WrongResponse::Value { role, place, .. } => {
                format!("{} is that of no serial order; --show-values shows both", self.field(*role, place))
            }
        })
    }

    /// The keys of a map may be private, so only a plain last one is named.
    fn field(&self, role: Role, place: &str) -> String {
        let key = place.rsplit('/').next().unwrap_or_default();
        let is_plain = !key.is_empty() && key.chars().all(|letter| letter.is_ascii_alphabetic() || letter == '_');
        let field = if is_plain { format!("`{key}`") } else { "a value".to_owned() };
        format!("{field} in the response to {}", self.name(role))
    }

    fn remedy(&self, trial: &Trial, race: &Race) -> &'static str {
        const CLAIM: &str = "put the check into the WHERE of the write, and go on only if it has changed a row";
        let is_unchecked = trial.serial.is_exceeded_by(&race.concurrent.run);
        let mut pending = trial.steps[&race.schedule.held].range(race.schedule.step..).map(|(_, step)| step);
        let first_write = pending.find(|step| !self.is_log(step.table) || race.harm == Harm::Error);
        let hold = trial.steps[&race.schedule.held].get(&race.schedule.step);
        let is_one_route = route_of(&self.first.name) == route_of(&self.second.name);
        let inserts = first_write.is_none_or(|step| step.verb == Verb::Insert);

        match &race.harm {
            _ if self.second.is_reader => "make the writes in one transaction",
            Harm::WrongResponse(WrongResponse::DoubleSuccess) => CLAIM,
            Harm::WrongResponse(_) if is_unchecked => CLAIM,
            Harm::WrongResponse(_) => "respond with what the write returns (RETURNING), or read it under the same lock",
            // The hold after the last write came first and was harmless, so a later read matters.
            Harm::WrongData(_) if hold.is_some_and(|step| step.timing == Timing::Commit) => {
                "before the write, lock a row that both requests use; a later check can't see uncommitted rows"
            }
            Harm::Error if race.concurrent.meanwhile == Meanwhile::Blocked && !self.is_twice() => {
                "take locks in one order, and retry a transaction that the database aborts"
            }
            Harm::Error if inserts => {
                "handle the violated constraint: use an upsert, or catch the error and read again"
            }
            Harm::WrongData(_) if race.harm.gravity() == Gravity::RepeatedRows && inserts && is_one_route => {
                "add a unique constraint and handle its violation, or lock the parent row before the check"
            }
            Harm::WrongData(_) if race.harm.gravity() == Gravity::Corruption && !is_unchecked => {
                "compute the value in the UPDATE, or lock the rows that it depends on before reading them (FOR UPDATE)"
            }
            _ => "lock the rows that the check reads (SELECT … FOR UPDATE), in one transaction with the writes",
        }
    }

    fn request(&self, trial: &Trial, race: &Race, role: Role) -> ProvokedRequest {
        let steps = trial.steps.get(&role).unwrap_or(&trial.steps[&Role::First]);
        let writes = steps.values().filter(|step| step.completes_write());
        let serial = &trial.serial.by_order[&Order::BeginningWith(race.schedule.held)][0];

        ProvokedRequest {
            request: self.name(role),
            position: self.party(role).position,
            writes: writes
                .map(|step| format!("{} {}", step.verb.id(), self.knowledge.catalog.tables[step.table].name))
                .collect(),
            status: race.concurrent.run.responses[&role].status,
            serial_status: serial.responses[&role].status,
        }
    }

    /// Whether the requests had their right effect, and only noted it once more in a log.
    fn only_repeats_log(&self, trial: &Trial, race: &Race) -> bool {
        let written = self.knowledge.compared(&race.concurrent.run.delta, &trial.serial.times).tables();
        let is_entry = |kind| matches!(kind, DifferenceKind::ExtraRow(table) if self.is_log(table));

        race.harm.is_in_rows()
            && race.harm.differences().iter().all(|difference| is_entry(difference.kind))
            && written.iter().any(|table| !self.is_log(*table))
    }

    fn is_log(&self, table: TableId) -> bool {
        self.knowledge.logs.contains(&table)
    }

    /// What limits the verdict `serializable`.
    fn reservation(&self, trial: &Trial, noise: &[String]) -> Option<String> {
        let mut parts: Vec<String> = trial.oddities.iter().map(|oddity| self.oddity(oddity)).collect();
        parts.dedup();
        if !noise.is_empty() {
            parts.push(format!("not compared, because serial runs disagree: {}", noise.join(", ")));
        }
        if trial.schedules < trial.points {
            parts.push(format!("held at {} of {} points", trial.schedules, trial.points));
        }
        (!parts.is_empty()).then(|| parts.join("; "))
    }

    fn oddity(&self, oddity: &Oddity) -> String {
        match *oddity {
            Oddity::RefusalNoted { status, ref tables } => format!(
                "one request is refused with status {status}; what it wrote to {} is taken for a note of that",
                self.table_names(tables)
            ),
            Oddity::UnsteadyResponse => {
                "a response matched no serial order, but replays did not repeat that".to_owned()
            }
            Oddity::RefusedOnlyAtOnce { role, status } => {
                let request = if self.is_twice() { "one request".to_owned() } else { self.name(role) };
                let how = if status < 400 { "is refused in a response with status" } else { "fails with" };
                format!("{request} {how} {status} only if the two overlap; it changes nothing, so the rows are right")
            }
        }
    }
}

/// The target of a redirect without its host and its query, which may be private.
fn path_of(target: &str) -> Option<String> {
    let url = url::Url::parse("http://localhost").ok()?.join(target).ok()?;
    url.path().split(';').next().filter(|path| path.starts_with('/')).map(str::to_owned)
}
