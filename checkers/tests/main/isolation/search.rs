//! The search for an order of writes: on histories that need decisions, compared with oracles, and on long ones.

use super::generate::history;
use super::oracle::{self, End, State, Step, Txn};
use crate::agree::cases;
use crate::generate::Random;
use causet_checkers::budget::Budget;
use causet_checkers::isolation::{Anomaly, IsolationAnalysis, LEVELS, Level};
use causet_checkers::verdict::{CauseKind, Verdict};
use std::collections::BTreeSet;

/// A database that commits one transaction after the other. Most writes are blind, so no read shows their order.
#[derive(Clone, Copy, Debug)]
struct Database {
    txns: usize,
    keys: usize,
    /// The number of different values; 0: each write has its own.
    values: usize,
    /// How many commits a snapshot may lag behind: that of a transaction that only reads, and that of any other.
    lag: [usize; 2],
    /// Whether a transaction fails if a key that it writes has changed since its snapshot.
    first_committer_wins: bool,
    /// By how many transactions its recorded time may be off.
    jitter: usize,
}

const SERIAL: Database = Database { txns: 0, keys: 3, values: 0, lag: [0, 0], first_committer_wins: true, jitter: 0 };

impl Database {
    fn run(self, random: &mut Random) -> Vec<Txn> {
        let (mut states, mut txns) = (vec![State::new()], Vec::new());
        let mut written_at = vec![0; self.keys];
        for at in 0..self.txns {
            let mut steps = Vec::new();
            for step in 0..2 + random.below(2) {
                let key = random.below(self.keys);
                let value = if self.values == 0 { 4 * at + step } else { random.below(self.values) };
                steps.push(if random.chance(55) {
                    Step::Write(key, value as i64)
                } else {
                    Step::Read(key, Vec::new())
                });
            }
            let mut txn = Txn { session: at % 6, call: 0, ret: 0, end: End::Ok, steps };
            let keys: Vec<usize> = (0..self.keys).filter(|&key| txn.writes(key)).collect();
            let snapshot = (states.len() - 1).saturating_sub(random.below(1 + self.lag[usize::from(!keys.is_empty())]));
            let (mut own, mut next) = (states[snapshot].clone(), states[states.len() - 1].clone());
            for step in &mut txn.steps {
                step.apply(&mut own);
                step.apply(&mut next);
                if let Step::Read(key, seen) = step {
                    *seen = own.get(key).cloned().unwrap_or_default();
                }
            }
            let is_late = self.first_committer_wins && keys.iter().any(|&key| written_at[key] > snapshot);
            let commits = !is_late && !random.chance(8);
            if commits {
                keys.iter().for_each(|&key| written_at[key] = states.len());
                states.push(next);
            }
            txn.end = match (random.chance(8), commits) {
                (true, _) => End::Info,
                (false, true) => End::Ok,
                (false, false) => End::Fail,
            };
            let time = 10 * (at + 3 + random.below(1 + self.jitter)) as i64;
            (txn.call, txn.ret) = (time - 1 - random.below(28) as i64, time + 1 + random.below(28) as i64);
            txns.push(txn);
        }
        txns
    }
}

/// An oracle for longer histories than [`oracle::holds`] can take: it tries all executions, but each state only once.
struct Executions<'a> {
    txns: &'a [Txn],
    level: &'a Level,
    failed: BTreeSet<(u32, u32, State)>,
}

impl Executions<'_> {
    fn exist(txns: &[Txn], level: &Level) -> bool {
        Executions { txns, level, failed: BTreeSet::new() }.extend(0, 0, &State::new())
    }

    fn extend(&mut self, running: u32, done: u32, state: &State) -> bool {
        let txns = self.txns;
        if (0..txns.len()).all(|at| txns[at].end != End::Ok || done >> at & 1 != 0) {
            return true;
        }
        if !self.failed.insert((running, done, state.clone())) {
            return false;
        }
        (0..txns.len()).filter(|&at| txns[at].end != End::Fail && done >> at & 1 == 0).any(|at| {
            if running >> at & 1 == 0 {
                return self.may_start(at, running, done, state) && self.extend(running | 1 << at, done, state);
            }
            let mut after = state.clone();
            txns[at].steps.iter().for_each(|step| step.apply(&mut after));
            self.extend(running & !(1 << at), done | 1 << at, &after)
        })
    }

    fn may_start(&self, at: usize, running: u32, done: u32, state: &State) -> bool {
        let txn = &self.txns[at];
        let blocks = |(place, other): (usize, &Txn)| {
            let clashes = || txn.steps.iter().any(|step| matches!(step, Step::Write(key, _) if other.writes(*key)));
            done >> place & 1 == 0 && other.precedes(txn, self.level.scope) || running >> place & 1 != 0 && clashes()
        };
        (running == 0 || !self.level.forbids.has(Anomaly::G2Item))
            && !self.txns.iter().enumerate().any(blocks)
            && txn.run(&mut state.clone())
    }
}

fn judge(txns: &[Txn], level: &Level, budget: &Budget) -> Verdict {
    IsolationAnalysis::new(&history(txns, |_| false), None).unwrap().judge(level, budget)
}

fn level(id: &str) -> &'static Level {
    Level::find(id).unwrap()
}

/// Compares the verdicts at the levels that forbid an anomaly.
fn agree(txns: usize, seeds: usize, forbidden: Anomaly, oracle: impl Fn(&[Txn], &Level) -> bool) {
    // Valid histories, and violations that only the search finds.
    let mut counts = [0; 2];
    for seed in 0..seeds {
        let mut random = Random(seed as u64);
        let database = Database {
            txns,
            keys: 2 + random.below(3),
            values: [0, 0, 3][seed % 3],
            lag: [3, 1 + random.below(4)],
            first_committer_wins: random.chance(30),
            jitter: [0, 3, 30][random.below(3)],
        };
        let txns = database.run(&mut random);
        for level in LEVELS.iter().filter(|level| level.forbids.has(forbidden) && level.id != "repeatable-read") {
            let verdict = judge(&txns, level, &Budget::default());
            let expected = if oracle(&txns, level) { "holds" } else { "violated" };
            let shown = || txns.iter().map(|txn| format!("{txn}\n")).collect::<String>();
            assert_eq!(verdict.id(), expected, "seed {seed}, {}: {verdict:#?} for\n{}", level.id, shown());
            match verdict {
                Verdict::Violated(found) => counts[1] += usize::from(found[0].because[0].text.contains("no order")),
                _ => counts[0] += 1,
            }
        }
    }
    assert!(counts.iter().all(|&count| count > seeds / 50), "{counts:?}");
}

#[test]
fn blind_writes_are_judged_as_by_enumeration() {
    agree(5, (cases() / 300).max(30), Anomaly::LostUpdate, |txns, level| {
        if !level.forbids.has(Anomaly::GNonadjacent) {
            return oracle::holds(txns, level) || is_held_by_another_twin(txns, level);
        }
        let expected = oracle::holds(txns, level);
        assert_eq!(Executions::exist(txns, level), expected, "the oracles differ");
        expected
    });
}

/// At the weaker levels, the enumeration takes the first writer of a value; the axioms try all.
fn is_held_by_another_twin(txns: &[Txn], level: &Level) -> bool {
    let expected = super::axioms::holds(txns, 4, |_| vec![Vec::new()]);
    LEVELS.iter().zip(expected).any(|(other, holds)| other.id == level.id && holds)
}

#[test]
fn a_dozen_transactions_are_judged_as_by_trying_all_executions() {
    agree(9, (cases() / 1000).max(20), Anomaly::GNonadjacent, Executions::exist);
    agree(13, (cases() / 300).max(30), Anomaly::G2Item, Executions::exist);
}

#[test]
fn long_valid_histories_need_linear_steps_and_memory() {
    let long = Database { txns: 3000, keys: 8, ..SERIAL };
    for (database, id) in [
        (long, "strict-serializable"),
        (Database { values: 20, ..long }, "strict-serializable"),
        (Database { lag: [8, 0], jitter: 6, ..long }, "serializable"),
        (Database { lag: [8, 4], ..long }, "snapshot-isolation"),
        (Database { lag: [8, 4], ..long }, "parallel-snapshot-isolation"),
        (Database { lag: [8, 4], ..long }, "cursor-stability"),
    ] {
        let txns = database.run(&mut Random(1));
        let budget = Budget { steps: Some(8000 * 3000), bytes: Some(1500 * 3000), ..Budget::default() };
        let verdict = judge(&txns, level(id), &budget);
        assert_eq!(verdict.id(), "holds", "{id}, {database:?}: {verdict:?}");
    }
}

#[test]
fn times_that_say_nothing_do_not_hide_an_order() {
    for seed in 0..(cases() as u64 / 20_000).max(1) {
        let database = Database { txns: 150, keys: 6, jitter: 10_000, ..SERIAL };
        for (lag, id) in [([0, 0], "serializable"), ([3, 3], "snapshot-isolation")] {
            let txns = Database { lag, ..database }.run(&mut Random(seed));
            assert_eq!(judge(&txns, level(id), &Budget::default()).id(), "holds", "seed {seed}, {id}");
        }
    }
}

#[test]
fn a_violation_in_a_long_history_has_a_minimal_counterexample() {
    let mut txns = Database { txns: 2000, keys: 8, lag: [8, 0], ..SERIAL }.run(&mut Random(2));
    // Whichever of the two writers was last, the reader missed one of its writes.
    let write = |value| vec![Step::Write(0, value), Step::Write(1, value)];
    let steps = [write(-1), write(-2), vec![Step::Read(0, vec![-1]), Step::Read(1, vec![-2])]];
    txns.extend((0..).zip(steps).map(|(session, steps)| Txn { session, call: 9000, ret: 9001, end: End::Ok, steps }));
    let history = history(&txns, |_| false);
    let analysis = IsolationAnalysis::new(&history, None).unwrap();
    for id in ["serializable", "snapshot-isolation", "parallel-snapshot-isolation"] {
        let Verdict::Violated(found) = analysis.judge(level(id), &Budget::default()) else { panic!("{id}") };
        let returns: Vec<i64> = found[0].operations.iter().map(|&at| history.operation(at).ret).collect();
        assert_eq!((returns, found[0].minimal), (vec![9001; 3], true), "{id}");
    }
}

#[test]
fn a_counterexample_is_violated_by_itself() {
    let mut searched = 0;
    for seed in 0..(cases() as u64 / 2000).max(10) {
        let database =
            Database { txns: 60, keys: 5, lag: [3, 2], values: [0, 12][seed as usize % 2], jitter: 3, ..SERIAL };
        let txns = database.run(&mut Random(seed));
        let (level, history) = (level("serializable"), history(&txns, |_| false));
        let verdict = IsolationAnalysis::new(&history, None).unwrap().judge(level, &Budget::default());
        let Verdict::Violated(found) = verdict else { continue };
        let is_shown = |txn: &&Txn| {
            let mut shown = found[0].operations.iter().map(|&at| history.operation(at).call);
            txn.end != End::Fail && shown.any(|call| call == txn.call)
        };
        let mut shown: Vec<Txn> = txns.iter().filter(is_shown).cloned().collect();
        // A read counts only if all that may have written its value are shown.
        let hidden: Vec<&Txn> = txns.iter().filter(|txn| txn.end != End::Fail && !is_shown(txn)).collect();
        let is_hidden = |key, value| hidden.iter().any(|txn| txn.steps.contains(&Step::Write(key, value)));
        for txn in &mut shown {
            txn.steps.retain(
                |step| !matches!(step, Step::Read(key, seen) if seen.iter().any(|&value| is_hidden(*key, value))),
            );
        }
        let is_seeded = found[0].because.iter().any(|step| step.kind == "context");
        if (is_seeded || found[0].because[0].text.contains("no order")) && shown.len() <= 16 {
            searched += 1;
            assert!(!Executions::exist(&shown, level), "seed {seed}: {found:#?}");
        }
    }
    assert!(searched > cases() / 20_000, "{searched}");
}

#[test]
fn a_search_ends_at_its_limits() {
    let txns = Database { txns: 500, ..SERIAL }.run(&mut Random(3));
    let steps = Budget { steps: Some(1000), ..Budget::default() };
    let bytes = Budget { bytes: Some(1000), ..Budget::default() };
    for (budget, kind) in [(steps, CauseKind::Steps), (bytes, CauseKind::Memory)] {
        let verdict = judge(&txns, level("serializable"), &budget);
        assert!(matches!(&verdict, Verdict::Unknown(cause) if cause.kind == kind), "{verdict:?}");
    }
}
