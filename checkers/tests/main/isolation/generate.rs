//! Small random histories of transactions, and their conversion to a [`History`].

use super::oracle::{End, Step, Txn};
use crate::generate::Random;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};

const SESSIONS: usize = 4;
const NAMES: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

/// The shape of the histories.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    pub txns: usize,
    pub steps: usize,
    pub keys: usize,
    pub lists: bool,
}

/// A history whose reads return any written value, usually a likely one.
pub fn random(random: &mut Random, shape: Shape) -> Vec<Txn> {
    let count = 1 + random.below(shape.txns);
    let mut now = 0;
    let mut free = [0; SESSIONS];
    let mut txns: Vec<Txn> = Vec::new();
    // For each key, the written values in a likely order.
    let mut written: Vec<Vec<i64>> = vec![Vec::new(); shape.keys];
    for value in 1..=count as i64 {
        let session = random.below(SESSIONS);
        now = free[session].max(now + random.below(3) as i64);
        let ret = now + random.below(5) as i64;
        free[session] = ret + 1;
        let end = match random.below(12) {
            0 => End::Info,
            1 => End::Fail,
            _ => End::Ok,
        };
        let mut steps = Vec::new();
        for step in 0..=random.below(shape.steps) as i64 {
            let key = random.below(shape.keys);
            if random.chance(50) {
                let value = 10 * value + step;
                let place = written[key].len() - random.below(2).min(written[key].len());
                written[key].insert(place, value);
                steps.push(if shape.lists { Step::Append(key, value) } else { Step::Write(key, value) });
            } else {
                steps.push(Step::Read(key, Vec::new()));
            }
        }
        txns.push(Txn { session, call: now, ret, end, steps });
    }
    for txn in &mut txns {
        for at in 0..txn.steps.len() {
            let (before, rest) = txn.steps.split_at_mut(at);
            let Step::Read(key, seen) = &mut rest[0] else { continue };
            let end = random.below(written[*key].len() + 1);
            *seen = written[*key][..end].to_vec();
            let own: Vec<i64> = before.iter().filter_map(|step| own_write(step, *key)).collect();
            if !own.is_empty() && random.chance(90) {
                seen.retain(|value| !own.contains(value));
                seen.extend(own);
            }
            if !shape.lists {
                *seen = seen.last().copied().into_iter().collect();
            }
        }
    }
    txns
}

/// Damages some reads: an element is moved, lost or repeated, or becomes one that another step or nobody wrote.
pub fn garble(txns: &mut [Txn], random: &mut Random, lists: bool) {
    let all: Vec<Step> = txns.iter().flat_map(|txn| txn.steps.clone()).collect();
    for step in txns.iter_mut().flat_map(|txn| &mut txn.steps) {
        let Step::Read(key, seen) = step else { continue };
        let written: Vec<i64> = all.iter().filter_map(|step| own_write(step, *key)).collect();
        if written.is_empty() || !random.chance(30) {
            continue;
        }
        let value = if random.chance(10) { 999 } else { written[random.below(written.len())] };
        if random.chance(85) {
            seen.retain(|other| lists && *other != value);
        }
        if random.chance(80) {
            seen.insert(random.below(seen.len() + 1), value);
        }
        if !lists {
            seen.truncate(1);
        }
    }
}

fn own_write(step: &Step, key: usize) -> Option<i64> {
    match step {
        Step::Write(other, value) | Step::Append(other, value) if *other == key => Some(*value),
        _ => None,
    }
}

/// Converts the history for the checkers.
pub fn history(txns: &[Txn], is_list: impl Fn(usize) -> bool) -> History {
    let mut builder = HistoryBuilder::new();
    for txn in txns {
        let steps = |filled: bool| {
            Value::list(txn.steps.iter().map(|step| match step {
                Step::Read(key, seen) => {
                    let seen = match (filled, is_list(*key)) {
                        (false, _) => Value::Nil,
                        (true, true) => Value::list(seen.iter().copied().map(Value::Int)),
                        (true, false) => seen.first().copied().map_or(Value::Nil, Value::Int),
                    };
                    Value::list(["r".into(), Value::Int(*key as i64), seen])
                }
                Step::Write(key, value) => Value::list(["w".into(), Value::Int(*key as i64), Value::Int(*value)]),
                Step::Append(key, value) => Value::list(["append".into(), Value::Int(*key as i64), Value::Int(*value)]),
            }))
        };
        let completion = match txn.end {
            End::Ok => Completion::Ok(steps(true)),
            End::Info => Completion::Info,
            End::Fail => Completion::Fail,
        };
        let ret = (txn.end != End::Info).then_some(txn.ret);
        let (process, input, call) = (NAMES[txn.session], steps(false), txn.call);
        let complete = Complete { process, function: "txn", key: Value::Nil, input, call, ret, completion };
        builder.operation(complete).unwrap();
    }
    builder.finish()
}
