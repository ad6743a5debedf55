//! Read uncommitted has two oracles of its own: an enumeration of all orders of the committed transactions, and a small
//! database that interleaves their steps and knows in which order it wrote.

use super::generate::{Shape, garble, history, random};
use super::oracle::{End, Step, Txn, orders};
use crate::agree::cases;
use crate::generate::Random;
use causet_checkers::history::Value;
use causet_checkers::isolation::{IsolationAnalysis, Level, LevelScope};

fn written(step: &Step) -> Option<(usize, i64)> {
    match *step {
        Step::Write(key, value) | Step::Append(key, value) => Some((key, value)),
        Step::Read(..) => None,
    }
}

fn wrote(txn: &Txn, key: usize, value: i64) -> bool {
    txn.steps.iter().any(|step| written(step) == Some((key, value)))
}

/// Whether some order of the committed transactions explains all reads. Keys begin empty; no element is appended twice.
pub fn holds(all: &[Txn]) -> bool {
    let committed: Vec<&Txn> = all.iter().filter(|txn| txn.end == End::Ok).collect();
    let is_plausible = |step: &Step| match step {
        Step::Read(key, seen) => (0..seen.len())
            .all(|at| !seen[..at].contains(&seen[at]) && all.iter().any(|txn| wrote(txn, *key, seen[at]))),
        _ => true,
    };
    committed.iter().flat_map(|txn| &txn.steps).all(is_plausible)
        && orders(&committed, LevelScope::Plain, &mut Vec::new(), &|order| {
            let txns: Vec<&Txn> = order.iter().map(|&at| committed[at]).collect();
            (0..4).all(|key| explains_list(&txns, key) && explains_register(all, &txns, key))
        })
}

fn explains_list(txns: &[&Txn], key: usize) -> bool {
    // The final list, with the position of each element's writer.
    let list: Vec<(usize, i64)> = (0..txns.len())
        .flat_map(|at| txns[at].steps.iter().map(move |step| (at, step)))
        .filter_map(|(at, step)| match *step {
            Step::Append(other, value) if other == key => Some((at, value)),
            _ => None,
        })
        .collect();
    let writer = |value: &i64| list.iter().find(|element| element.1 == *value).map(|element| element.0);
    let mut shown: Vec<i64> = Vec::new();
    for (reader, txn) in txns.iter().enumerate() {
        for step in &txn.steps {
            let Step::Read(other, seen) = step else { continue };
            if *other != key {
                continue;
            }
            if !seen.iter().filter_map(writer).is_sorted() {
                return false;
            }
            shown.extend(seen.iter().rev().skip_while(|value| writer(value) == Some(reader)));
        }
    }
    let last = shown.iter().filter_map(writer).max();
    list.iter().all(|(at, value)| shown.contains(value) || Some(*at) >= last)
}

fn explains_register(all: &[Txn], txns: &[&Txn], key: usize) -> bool {
    let writes = |steps: &[Step]| steps.iter().any(|step| matches!(step, Step::Write(other, _) if *other == key));
    txns.iter().enumerate().all(|(reader, txn)| {
        txn.steps.iter().enumerate().all(|(at, step)| match step {
            Step::Read(other, seen) if *other == key && !seen.is_empty() => {
                let first = if writes(&txn.steps[..at]) { reader } else { 0 };
                let last = if writes(&txn.steps[at..]) { reader } else { txns.len() - 1 };
                let uncommitted = all.iter().filter(|txn| txn.end != End::Ok);
                uncommitted.chain(txns[first..=last].iter().copied()).any(|writer| wrote(writer, key, seen[0]))
            }
            _ => true,
        })
    })
}

fn verdict(txns: &[Txn], lists: bool) -> &'static str {
    let history = history(txns, |_| lists);
    let analysis = IsolationAnalysis::new(&history, Some(&Value::Nil)).unwrap();
    analysis.judge(Level::find("read-uncommitted").unwrap(), &Default::default()).id()
}

fn shown(txns: &[Txn]) -> String {
    txns.iter().map(|txn| format!("{txn}\n")).collect()
}

#[test]
fn registers_with_repeated_values_are_judged_as_by_enumeration() {
    let mut violated = 0;
    for seed in 0..cases() as u64 / 20 {
        let mut source = Random(seed);
        let mut txns = random(&mut source, Shape { txns: 4, steps: 6, keys: 2, lists: false });
        garble(&mut txns, &mut source, false);
        for step in txns.iter_mut().flat_map(|txn| &mut txn.steps) {
            match step {
                Step::Read(_, seen) => seen.iter_mut().for_each(|value| *value %= 7),
                Step::Write(_, value) | Step::Append(_, value) => *value %= 7,
            }
        }
        let expected = if holds(&txns) { "holds" } else { "violated" };
        assert_eq!(verdict(&txns, false), expected, "seed {seed}:\n{}", shown(&txns));
        violated += usize::from(expected == "violated");
    }
    assert!(violated > cases() / 1000, "{violated}");
}

/// Runs the steps in a random interleaving on one copy of the data, without locks, and fills in the reads. A transaction that
/// does not commit takes its writes back when it ends. Returns the writes that remain, with their transactions.
fn execute(txns: &mut [Txn], random: &mut Random, lists: bool) -> Vec<(usize, usize, i64)> {
    let mut log: Vec<(usize, usize, i64)> = Vec::new();
    let mut done = vec![0; txns.len()];
    let mut running: Vec<usize> = (0..txns.len()).collect();
    let mut current = 0;
    while !running.is_empty() {
        if !running.contains(&current) || random.chance(40) {
            current = running[random.below(running.len())];
        }
        let txn = &mut txns[current];
        match txn.steps.get_mut(done[current]) {
            Some(Step::Read(key, seen)) => {
                *seen = log.iter().filter(|write| write.1 == *key).map(|write| write.2).collect();
                seen.drain(..if lists { 0 } else { seen.len().saturating_sub(1) });
            }
            Some(Step::Write(key, value) | Step::Append(key, value)) => log.push((current, *key, *value)),
            None => {
                running.retain(|&other| other != current);
                if txn.end == End::Fail || txn.end == End::Info && random.chance(50) {
                    log.retain(|write| write.0 != current);
                }
            }
        }
        done[current] += 1;
    }
    log
}

/// No alarm unless the database did write in a cycle; and an alarm whenever it did, if all lists are read at the end.
#[test]
fn verdicts_agree_with_what_a_database_did() {
    let mut alarms = [0; 2];
    for (seed, lists) in (0..cases() as u64 / 20).flat_map(|seed| [(seed, false), (seed, true)]) {
        let mut source = Random(seed);
        let mut txns = random(&mut source, Shape { txns: 4, steps: 6, keys: 2, lists });
        let log = execute(&mut txns, &mut source, lists);
        let of_key = |key: usize| log.iter().filter(move |write| write.1 == key);
        let has_order = orders(&Vec::from_iter(&txns), LevelScope::Plain, &mut Vec::new(), &|order| {
            let place = |txn: usize| order.iter().position(|other| *other == txn);
            (0..2).all(|key| {
                of_key(key).filter(|write| txns[write.0].end == End::Ok).map(|write| place(write.0)).is_sorted()
            })
        });
        let expected = if has_order { "holds" } else { "violated" };
        let found = verdict(&txns, lists);
        assert!(found == "holds" || found == expected, "seed {seed}: {found}\n{}", shown(&txns));
        alarms[usize::from(lists)] += usize::from(found == "violated");
        if lists {
            let steps = (0..2).map(|key| Step::Read(key, of_key(key).map(|write| write.2).collect())).collect();
            txns.push(Txn { session: 5, call: 99, ret: 100, end: End::Ok, steps });
            assert_eq!(verdict(&txns, lists), expected, "seed {seed}:\n{}", shown(&txns));
        }
    }
    assert!(alarms.iter().all(|count| *count > cases() / 10_000), "{alarms:?}");
}

/// The reader of `[1 2]` may have seen the failed append of 1, which orders nothing.
#[test]
fn a_value_of_a_failed_and_a_committed_write_may_be_either() {
    let txn = |session, end, steps| Txn { session, call: 0, ret: 1, end, steps };
    let mut txns = vec![
        txn(0, End::Ok, vec![Step::Append(0, 1), Step::Append(1, 4)]),
        txn(1, End::Ok, vec![Step::Append(0, 2), Step::Append(1, 3)]),
        txn(2, End::Ok, vec![Step::Read(0, vec![1, 2]), Step::Read(1, vec![3, 4])]),
    ];
    assert_eq!(verdict(&txns, true), "violated");
    txns.push(txn(3, End::Fail, vec![Step::Append(0, 1)]));
    assert_eq!(verdict(&txns, true), "holds");
}
