//! What a trial in a test adds to a pair of the report: the test, the two lines of code, and the identity of its race.

use super::catalog::Tables;
use super::finding::{Finding, Standing};
use super::holds::Footprint;
use super::identity::{Check, Identity};
use super::pair::ForkedPair;
use super::plan::Seen;
use super::protocol::{Play, PlayedStep, Site};
use super::rank::{Gravity, gravity};
use super::released::{ReleasedRace, stand_ins};
use super::remedy::{is_in_transaction, remedy};
use super::window::{Access, Window};
use crate::compare::{Harm, Knowledge, Order, Role};
use crate::results::{Describer, Party};
use crate::rows::{ColumnId, RowChange};
use crate::stage::{Halt, Staged};
use crate::trial::{Race, Trial, TrialResult};
use crate::undecided::Undecided;
use crate::verdict::TriedPair;
use causet_report::outcome::{PairOutcome, ProvokedLine, RowDifferenceKind};
use std::collections::BTreeSet;

/// The requests of a pair.
pub(super) struct Names<'a> {
    pub first: &'a Seen,
    pub second: Option<&'a Seen>,
    pub shows_values: bool,
}

impl Names<'_> {
    fn describer<'k>(&self, knowledge: &'k Knowledge) -> Describer<'k> {
        let [first, second] = [self.first, self.second.unwrap_or(self.first)].map(|seen| Party {
            name: seen.route(),
            line: seen.route(),
            position: seen.position,
            has_written: seen.is_writer(),
            is_reader: false,
            has_safe_method: seen.is_safe(),
        });
        Describer { first, second, knowledge, shows_values: self.shows_values }
    }

    fn with_tests(&self, mut tried: TriedPair) -> TriedPair {
        let test = &self.first.real.test;
        tried.pair.test.clone_from(test);
        tried.pair.other_test =
            self.second.and_then(|seen| seen.real.test.clone()).filter(|own| Some(own) != test.as_ref());
        tried.released_forms.clear();
        tried
    }

    /// For a pair that has had no trial.
    pub(super) fn untried(&self, reason: &Undecided) -> Finding {
        Finding {
            tried: self.with_tests(self.describer(&Knowledge::default()).undecided(reason)),
            standing: Standing::Untried,
        }
    }
}

/// One finding for each race of a trial, or else one for its result.
pub(super) fn describe(
    pair: &mut ForkedPair<'_>,
    mut trial: Trial,
    result: TrialResult,
    names: &Names<'_>,
) -> Staged<Vec<Finding>> {
    let (mut races, mut doubt) = match result {
        TrialResult::Race(race) => (vec![*race], trial.take_doubt()),
        TrialResult::Serializable => (Vec::new(), None),
        TrialResult::Undecided(reason) => (Vec::new(), Some(reason)),
    };
    races.append(&mut trial.further_races);
    races.retain(|race| !depends_on_empty_lock(pair, race) && !is_same_page(pair, &trial, race, names));

    // Several holds lead to one error, and the first one follows the read that causes it.
    let mut failures = BTreeSet::new();
    races.retain(|race| Failure::of(pair, race).is_none_or(|failure| failures.insert(failure.place())));

    let is_dropped =
        matches!(pair.doubt, Some(Halt::Undecided(Undecided::InTest { outcome: PairOutcome::NotTried, .. })));
    match pair.doubt.take() {
        Some(Halt::Error(error)) => return Err(error.into()),
        Some(Halt::Undecided(reason)) => doubt = doubt.or(Some(reason)),
        None => doubt = doubt.or_else(|| untested_lock(pair)),
    }

    let describer = names.describer(&pair.tables.knowledge);
    let tried = |result| {
        let mut tried = names.with_tests(describer.tried(&trial, result));
        tried.pair.masks.extend(pair.tables.uncompared.iter().map(|table| format!("{table}: sessions")));
        tried
    };
    let mut findings = Vec::new();
    for (at, race) in races.iter().enumerate() {
        let tried = tried(TrialResult::Race(Box::new(race.clone())));
        findings.push(with_lines(tried, pair, &trial, race, &races[..at]));
    }
    add_stand_ins(&mut findings, &races);
    if !findings.is_empty() && doubt.is_none() || findings.iter().any(Finding::is_major) && !is_dropped {
        return Ok(findings);
    }

    // The schedule in doubt may have another race, which would pass if this one is minor or accepted.
    findings.iter_mut().for_each(|race| race.tried.routes.clear());
    let standing = match &doubt {
        None => Standing::Passed,
        Some(Undecided::InTest { outcome: PairOutcome::NotRepeatable, .. }) if trial.steps.is_empty() => {
            Standing::Untried
        }
        Some(_) => Standing::Doubtful,
    };
    let mut tried = tried(doubt.map_or(TrialResult::Serializable, TrialResult::Undecided));
    if matches!(standing, Standing::Passed) && plays_alone(pair).any(|play| play.uses_dummy_cache) {
        let assumption = "assumes that production has a working cache, where the tests have DummyCache".to_owned();
        tried.pair.reason = Some(Vec::from_iter(tried.pair.reason.take().into_iter().chain([assumption])).join("; "));
    }
    findings.push(Finding { tried, standing });
    Ok(findings)
}

/// Where the error of a race is raised: in a statement, or else in the project's code.
#[derive(Clone, Copy, Default)]
struct Failure<'a> {
    step: Option<&'a PlayedStep>,
    raised: Option<&'a Site>,
}

/// Many projects run all statements from one line, so the calls that lead there count too.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FailurePlace {
    sites: Vec<Site>,
    tables: Vec<String>,
}

impl<'a> Failure<'a> {
    /// `None` if the race does other harm.
    fn of(pair: &'a ForkedPair<'_>, race: &Race) -> Option<Self> {
        let failed = pair.plays_in(race.schedule).iter().find(|play| play.status >= 500);
        let step = failed.and_then(|play| play.steps.iter().rfind(|step| step.has_failed));
        let raised = failed.and_then(|play| play.error_site.as_ref()).filter(|_| step.is_none());
        (race.harm == Harm::Error).then_some(Self { step, raised })
    }

    fn place(self) -> FailurePlace {
        let calls = self.step.iter().flat_map(|step| &step.stack).map(|frame| &frame.site);
        FailurePlace {
            sites: calls.chain(self.raised).cloned().collect(),
            tables: self.step.map(|step| step.tables.clone()).unwrap_or_default(),
        }
    }
}

/// An old baseline accepts a race also by the entries of those that hid it.
fn add_stand_ins(findings: &mut [Finding], races: &[Race]) {
    let own = findings.iter().map(|finding| match &finding.standing {
        Standing::Race { released, .. } => released.clone(),
        _ => Vec::new(),
    });
    let own: Vec<Vec<ReleasedRace>> = own.collect();

    for (finding, stand_ins) in findings.iter_mut().zip(stand_ins(races)) {
        if let Standing::Race { released, .. } = &mut finding.standing {
            released.extend(stand_ins.into_iter().flat_map(|at| own[at].clone()));
        }
    }
}

/// A page that is shown twice is no double success, although only its first visit has an effect. A link that logs in is one.
fn is_same_page(pair: &ForkedPair<'_>, trial: &Trial, race: &Race, names: &Names<'_>) -> bool {
    names.first.is_safe() && crate::results::is_same_page(trial, race, &pair.tables.knowledge.catalog)
}

/// The locks that took no row when their request ran alone, with their positions.
fn empty_locks(play: &Play) -> impl Iterator<Item = (usize, &PlayedStep)> {
    play.steps.iter().enumerate().filter(|(_, step)| step.is_lock && step.locked.is_empty())
}

fn plays_alone<'p>(pair: &'p ForkedPair<'_>) -> impl Iterator<Item = &'p Play> {
    Role::BOTH.into_iter().filter_map(|role| pair.plays(role).first())
}

/// In production, the row may be there, and prevent the race. Not so if the request then inserts it: that is the check.
fn depends_on_empty_lock(pair: &ForkedPair<'_>, race: &Race) -> bool {
    let Some(play) = pair.plays(race.schedule.held).first() else { return false };
    let is_inserted = |lock: &PlayedStep| {
        play.steps.iter().any(|step| step.verb == "INSERT" && step.tables.first() == lock.tables.first())
    };
    empty_locks(play).any(|(at, lock)| 2 * (at as i64) < race.schedule.step && !is_inserted(lock))
}

/// A pass says little about production if a lock takes no row here.
fn untested_lock(pair: &ForkedPair<'_>) -> Option<Undecided> {
    let (_, lock) = plays_alone(pair).flat_map(empty_locks).next()?;
    let reason = format!("a lock of {} takes no row in this test, so it is untested", lock.tables.join(" and "));
    Some(Undecided::InTest { outcome: PairOutcome::NotTried, reason })
}

/// The race begins after the last step before the hold that conflicts, since the hold before that step was harmless. It ends with
/// the write that would have changed the result of that step, or else with the next write.
fn window<'a>(steps: &'a [PlayedStep], hold: usize, other: &Footprint<'_>, tables: &Tables) -> Option<Window<'a>> {
    let (before, after) = steps.split_at_checked(hold)?;
    // A commit only publishes the steps before it.
    let mut statements = before.iter().rev().filter(|step| !matches!(&*step.verb, "BEGIN" | "COMMIT"));
    let read = statements.find_map(|step| Some(Access { step, table: other.conflict(step)? }));
    let read = read.or(before.last().map(Access::of))?;

    let is_harmful =
        |step: &&PlayedStep| step.is_write() && step.changed.iter().any(|table| !tables.uncompared.contains(table));
    let mut writes = after.iter().filter(is_harmful);
    let closing =
        writes.clone().find(|step| !read.step.is_write() && step.changed.iter().any(|table| table == read.table));
    let write = closing.or_else(|| writes.next()).or(after.first())?;
    Some(Window { read, write: Access::of(write), steps, is_atomic: is_in_transaction(steps, write) })
}

/// `earlier` are the races that earlier holds of the trial have shown.
fn with_lines(mut tried: TriedPair, pair: &ForkedPair<'_>, trial: &Trial, race: &Race, earlier: &[Race]) -> Finding {
    let held = race.schedule.held;
    let alone = pair.plays(held).first().map_or(&[][..], |play| &play.steps);
    let window = window(alone, race.schedule.step as usize / 2, &Footprint::of(pair.plays(held.other())), &pair.tables);
    let (Some(mut window), Some(reported)) = (window, &mut tried.pair.race) else {
        return Finding { tried, standing: Standing::Doubtful };
    };

    // An error is shown where it is raised.
    let Failure { step: failed_step, raised } = Failure::of(pair, race).unwrap_or_default();
    window.write = failed_step.map_or(window.write, Access::of);

    let Window { read, write, .. } = window;
    let view = pair.participant(held).real.view.as_ref();
    let check = Check::of(&window, view);
    let line = |site: Option<&Site>, action| ProvokedLine {
        path: site.map(|site| site.path.clone()),
        line: site.map_or(0, |site| site.line),
        action,
    };
    let last_action = if raised.is_some() { "raises an exception".to_owned() } else { write.action() };
    reported.lines = vec![line(check.read.or(view), read.action()), line(raised.or(check.write).or(view), last_action)];

    reported.bypasses_refusal = race.harm.is_in_rows() && trial.serial.has_bypassed_refusal(&race.concurrent.run);
    for difference in &mut reported.differences {
        let is_extra = difference.kind == RowDifferenceKind::ExtraRow;
        difference.was_deleted = is_extra && is_revived(pair, race, &difference.table);
        if pair.tables.effects.keys().any(|effect| pair.tables.name(*effect) == difference.table) {
            difference.kind = if is_extra { RowDifferenceKind::ExtraEffect } else { RowDifferenceKind::MissingEffect };
        }
    }
    let revives_row = reported.differences.iter().any(|difference| difference.was_deleted);
    reported.remedy = remedy(race, &window, revives_row, pair).or(reported.remedy.take());

    let (route, bypasses_refusal) = (&reported.held.request, reported.bypasses_refusal);
    let gain = trial.serial.gain(&race.concurrent.run, &pair.tables.knowledge.catalog);
    let mut harms = BTreeSet::from_iter(gain.map(|gain| gain.noun().to_owned()));
    if revives_row {
        harms.insert("a deleted row".to_owned());
    } else {
        harms.extend(harmed_places(pair, trial, race, earlier, read.table));
        harms.extend(check.inserted.iter().copied().cloned());
    }

    let writing_site = raised.or(write.step.site.as_ref()).or(view);
    let standing = Standing::Race {
        gravity: if gain.is_some() { Gravity::Major } else { gravity(pair, race, bypasses_refusal) },
        identity: Identity {
            code: check.function.unwrap_or_else(|| route.clone()),
            table: read.object().to_owned(),
            harms,
        },
        released: vec![ReleasedRace::new(pair, race, bypasses_refusal, route, writing_site, write.table)],
    };
    tried.spends = write.step.verb != "INSERT";
    Finding { tried, standing }
}

/// Whether the held request inserts a row only because the other has deleted it, as `save()` does when its update finds no row.
fn is_revived(pair: &ForkedPair<'_>, race: &Race, table: &str) -> bool {
    let has = |play: &Play, verb: &str| {
        play.steps.iter().any(|step| step.verb == verb && step.changed.iter().any(|changed| changed == table))
    };
    let ([held, other], Some(alone)) = (pair.plays_in(race.schedule), pair.plays(race.schedule.held).first()) else {
        return false;
    };
    has(other, "DELETE") && has(held, "INSERT") && !has(alone, "INSERT")
}

/// The columns with wrong values and the tables with wrong rows, apart from those that an earlier hold explains.
///
/// Selling the last item twice leaves the right stock and an extra sale, while with more items only the stock is wrong. To make that one
/// race, the columns that the request changes in the table of its check stand in if no value is wrong, and the inserts of the
/// checking function always count.
fn harmed_places(pair: &ForkedPair<'_>, trial: &Trial, race: &Race, earlier: &[Race], table: &str) -> BTreeSet<String> {
    let kinds_of = |race: &Race| Vec::from_iter(race.harm.differences().iter().map(|difference| difference.kind));
    let explained: BTreeSet<_> = earlier.iter().flat_map(kinds_of).collect();
    let mut kinds = kinds_of(race);
    kinds.retain(|kind| !explained.contains(kind));
    let mut columns: Vec<ColumnId> = kinds.iter().filter_map(|kind| kind.column()).collect();

    let knowledge = &pair.tables.knowledge;
    let alone = trial.serial.by_order.get(&Order::Alone(race.schedule.held)).and_then(|runs| runs.first());
    if let Some(alone) = alone.filter(|_| columns.is_empty()) {
        for change in knowledge.foreground(&alone.delta).changes(&knowledge.catalog) {
            if let RowChange::Updated { before, after, .. } = change
                && pair.tables.name(after.table) == table
            {
                columns.extend(before.differences(after).map(|position| ColumnId { table: after.table, position }));
            }
        }
    }

    let of_rows = kinds.iter().filter(|kind| kind.column().is_none());
    let tables = of_rows.map(|kind| pair.tables.name(kind.table()).to_owned());
    columns.into_iter().map(|column| knowledge.catalog.column_name(column)).chain(tables).collect()
}
