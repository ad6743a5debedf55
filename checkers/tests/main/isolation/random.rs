//! Random histories: every verdict equals that of the oracle, and stronger levels imply weaker ones.

use super::axioms::{self, MOST};
use super::generate::{Shape, garble, history, random};
use super::oracle::{End, State, Step, Txn, holds};
use crate::agree::cases;
use crate::generate::Random;
use causet_checkers::budget::Budget;
use causet_checkers::history::Value;
use causet_checkers::isolation::{IsolationAnalysis, LEVELS};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, prepare};

fn agree(shape: Shape, is_garbled: bool) {
    let seeds = 0..cases() as u64 / if is_garbled { 10 } else { 5 };
    let mut counts = vec![[0; 2]; LEVELS.len()];
    for seed in seeds {
        let mut source = Random(seed);
        let mut txns = random(&mut source, shape);
        if is_garbled {
            garble(&mut txns, &mut source, shape.lists);
        }
        let history = history(&txns, |_| shape.lists);
        // Otherwise, a value that nobody wrote may be the initial one.
        let initial = is_garbled.then_some(&Value::Nil);
        let analysis = IsolationAnalysis::new(&history, initial).unwrap();
        for (level, counts) in LEVELS.iter().zip(&mut counts) {
            let verdict = analysis.judge(level, &Budget::default());
            let expected = match verdict {
                Verdict::Unknown(_) => panic!("seed {seed}, {}: {verdict:?}", level.id),
                _ => holds(&txns, level),
            };
            counts[usize::from(expected)] += 1;
            let shown: String = txns.iter().map(|txn| format!("{txn}\n")).collect();
            if let Verdict::Violated(found) = &verdict {
                assert!(found[0].because.len() > 1, "seed {seed}, {}: no reason in {verdict:?} for\n{shown}", level.id);
            }
            let right = matches!(verdict, Verdict::Holds(_)) == expected;
            assert!(right, "seed {seed}, {}: expected {expected}, got {verdict:#?} for\n{shown}", level.id);
        }
    }
    // Both verdicts must occur; otherwise the agreement means little.
    for (level, counts) in LEVELS.iter().zip(counts) {
        let registers_show_no_order = level.id == "read-uncommitted" && !shape.lists && !is_garbled;
        let enough = cases() / 1000;
        assert!(counts[1] > enough && (counts[0] > enough || registers_show_no_order), "{}: {counts:?}", level.id);
    }
}

#[test]
fn lists_are_judged_as_by_enumeration() {
    agree(Shape { txns: 4, steps: 3, keys: 2, lists: true }, false);
}

#[test]
fn registers_are_judged_as_by_enumeration() {
    agree(Shape { txns: 4, steps: 3, keys: 2, lists: false }, false);
}

#[test]
fn garbled_reads_are_judged_as_by_enumeration() {
    for lists in [true, false] {
        agree(Shape { txns: 3, steps: 5, keys: 2, lists }, true);
    }
}

/// What makes a history harder to judge than those above.
#[derive(Clone, Copy, Debug)]
struct Trouble {
    /// The number of different values; values are then written more than once.
    values: Option<i64>,
    /// The initial value of registers, if the caller states it.
    initial: Option<i64>,
    /// Whether the last key is a register and the others are lists.
    mixed: bool,
}

fn trouble(txns: &mut [Txn], random: &mut Random, shape: Shape, trouble: Trouble) {
    // Some sessions have concurrent transactions.
    if random.chance(30) {
        for txn in txns.iter_mut() {
            (txn.session, txn.ret) = (random.below(2), txn.ret.max(txn.call + 1));
        }
    }
    let rename = |value: &mut i64| {
        if let Some(count) = trouble.values {
            *value = 1 + *value * 7 % count;
        }
    };
    for step in txns.iter_mut().flat_map(|txn| &mut txn.steps) {
        let is_register = |key: usize| !shape.lists || trouble.mixed && key + 1 == shape.keys;
        match step {
            Step::Read(key, seen) => {
                seen.iter_mut().for_each(rename);
                if is_register(*key) {
                    *seen = seen.last().copied().or(trouble.initial).into_iter().collect();
                }
            }
            Step::Append(key, value) if is_register(*key) => {
                rename(value);
                *step = Step::Write(*key, *value);
            }
            Step::Append(_, value) | Step::Write(_, value) => rename(value),
        }
    }
}

/// Most transactions read from one state that was current a little earlier, so that only the stronger levels are violated.
fn old_snapshots(txns: &mut [Txn], random: &mut Random) {
    let mut states = vec![State::new()];
    for txn in txns {
        let age = random.below(3).min(states.len() - 1);
        let mut own = states[states.len() - 1 - age].clone();
        for step in &mut txn.steps {
            match step {
                Step::Read(key, seen) if !random.chance(10) => *seen = own.get(key).cloned().unwrap_or_default(),
                Step::Read(..) => {}
                step => step.apply(&mut own),
            }
        }
        if txn.end != End::Fail {
            let mut next = states[states.len() - 1].clone();
            txn.steps.iter().for_each(|step| step.apply(&mut next));
            states.push(next);
        }
    }
}

/// The initial values that a history allows if it states none: the empty one, and what was read but never written.
fn initials(txns: &[Txn], key: usize) -> Vec<Vec<i64>> {
    let steps = || txns.iter().flat_map(|txn| &txn.steps);
    let is_written = |value: &i64| {
        steps().any(
            |step| matches!(step, Step::Write(other, own) | Step::Append(other, own) if *other == key && own == value),
        )
    };
    let mut found = vec![Vec::new()];
    for step in steps() {
        let Step::Read(other, seen) = step else { continue };
        let known = seen.iter().take_while(|value| !is_written(value)).count();
        if *other == key && known > 0 && !found.contains(&seen[..known].to_vec()) {
            found.push(seen[..known].to_vec());
        }
    }
    found
}

/// No verdict contradicts the axioms; "unknown" is rare, and only where a value has more than one possible writer.
fn agree_in_trouble(shape: Shape, seeds: std::ops::Range<u64>, kind: Trouble) {
    let mut counts = [0; 3];
    for seed in seeds {
        let mut source = Random(seed);
        let mut txns = random(&mut source, shape);
        assert!(txns.len() <= MOST);
        if source.chance(50) {
            old_snapshots(&mut txns, &mut source);
        }
        trouble(&mut txns, &mut source, shape, kind);
        let initial = kind.initial.map(Value::Int);
        let is_list = |key: usize| shape.lists && !(kind.mixed && key + 1 == shape.keys);
        let history = history(&txns, is_list);
        let analysis = IsolationAnalysis::new(&history, initial.as_ref()).unwrap();
        let expected = axioms::holds(&txns, shape.keys, |key| match kind.initial {
            Some(value) if !is_list(key) => vec![vec![value]],
            _ => initials(&txns, key),
        });
        for (level, expected) in LEVELS.iter().zip(expected) {
            let verdict = analysis.judge(level, &Budget::default());
            let right = match &verdict {
                Verdict::Holds(_) => expected,
                Verdict::Violated(_) => !expected,
                Verdict::Unknown(_) => kind.values.is_some(),
            };
            // The axioms have no place for dirty reads; `uncommitted` has the oracle of this level.
            let right = right || level.id == "read-uncommitted" && matches!(verdict, Verdict::Holds(_));
            counts[["holds", "violated", "unknown"].iter().position(|id| *id == verdict.id()).unwrap()] += 1;
            let shown: String = txns.iter().map(|txn| format!("{txn}\n")).collect();
            assert!(right, "seed {seed}, {}, {kind:?}: expected {expected}, got {verdict:#?} for\n{shown}", level.id);
        }
    }
    let enough = cases() / 1000;
    assert!(
        counts[0] > enough && counts[1] > enough && counts[2] * 100 <= counts[0] + counts[1],
        "{kind:?}: {counts:?}"
    );
}

#[test]
fn no_verdict_contradicts_the_axioms() {
    let kinds = [
        Trouble { values: None, initial: None, mixed: false },
        Trouble { values: None, initial: None, mixed: true },
        Trouble { values: None, initial: Some(0), mixed: true },
        Trouble { values: Some(5), initial: Some(3), mixed: true },
        Trouble { values: Some(6), initial: None, mixed: false },
        Trouble { values: Some(12), initial: None, mixed: true },
    ];
    let count = cases() as u64 / 100;
    for kind in kinds {
        for (place, lists) in [(0, true), (1, false)] {
            let shape = Shape { txns: 5, steps: 3, keys: 2, lists };
            agree_in_trouble(shape, place * count..(place + 1) * count, kind);
        }
    }
}

/// A counterexample that is no excerpt stays a violation if the other transactions read nothing, and need not have committed.
#[test]
fn most_counterexamples_are_confirmed_and_stand_alone() {
    let (mut violations, mut excerpts, mut wrong_reads, mut with_evidence) = (0, 0, 0, 0);
    for seed in 0..crate::sized(600, 20_000) {
        let source = &mut Random(seed);
        let shape = Shape { txns: 4, steps: 3, keys: 2, lists: seed % 2 == 0 };
        let mut txns = random(source, shape);
        match seed % 3 {
            0 => garble(&mut txns, source, shape.lists),
            1 => trouble(&mut txns, source, shape, Trouble { values: Some(3), initial: None, mixed: false }),
            _ => old_snapshots(&mut txns, source),
        }
        // As in the history.
        txns.sort_by_key(|txn| txn.end == End::Fail);

        let history = history(&txns, |_| shape.lists);
        let model = if shape.lists { "list-append" } else { "multi-register" };
        let query = Query { model: Some(model), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        for level in LEVELS {
            let Verdict::Violated(found) = prepared.check(level.id).unwrap().verdict else { continue };
            let has = |kind| found[0].because.iter().any(|step| step.kind == kind);
            violations += 1;
            excerpts += usize::from(has("excerpt"));
            if has("excerpt") || has("core") || level.id != "serializable" {
                continue;
            }

            let mut relaxed = txns.clone();
            for (_, other) in (0..).zip(&mut relaxed).filter(|(index, _)| !found[0].operations.contains(index)) {
                other.steps.retain(|step| !matches!(step, Step::Read(..)));
                if other.end == End::Ok {
                    other.end = End::Info;
                }
            }
            assert!(!holds(&relaxed, level), "seed {seed}: {found:#?}");
            wrong_reads += usize::from(["G1a", "G1b", "internal"].into_iter().any(has));
            with_evidence += usize::from(has("evidence"));
        }
    }

    println!("{excerpts} of {violations} are excerpts; {wrong_reads} wrong reads");
    assert!(wrong_reads > 20 && with_evidence > 0 && 10 * excerpts < violations);
}
