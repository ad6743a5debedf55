//! The oracle: a history satisfies a level if some order of its transactions shows it. It tries all orders.
//!
//! Each level is written as in its definition, on values and not on graphs. For serializable and snapshot isolation,
//! the oracle executes the transactions; for weaker levels, it computes what each read may return, given an order of
//! commits.

use causet_checkers::isolation::{Level, LevelScope};
use std::collections::BTreeMap;

/// A step of a transaction on one key.
#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    /// The value of a register, or the elements of a list. The initial value of both is empty.
    Read(usize, Vec<i64>),
    Write(usize, i64),
    Append(usize, i64),
}

impl Step {
    /// Changes a state if it is a write.
    pub fn apply(&self, state: &mut State) {
        match self {
            Self::Read(..) => {}
            Self::Write(key, value) => {
                state.insert(*key, vec![*value]);
            }
            Self::Append(key, value) => state.entry(*key).or_default().push(*value),
        }
    }
}

/// How a transaction ended.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum End {
    Ok,
    Info,
    Fail,
}

/// A transaction of a small history.
#[derive(Clone, Debug)]
pub struct Txn {
    pub session: usize,
    pub call: i64,
    pub ret: i64,
    pub end: End,
    pub steps: Vec<Step>,
}

impl std::fmt::Display for Txn {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "session {} {}..{} {:?}:", self.session, self.call, self.ret, self.end)?;
        self.steps.iter().try_for_each(|step| match step {
            Step::Read(key, seen) => write!(f, " r{key}={seen:?}"),
            Step::Write(key, value) => write!(f, " w{key}={value}"),
            Step::Append(key, value) => write!(f, " a{key}+{value}"),
        })
    }
}

/// By key: its value.
pub type State = BTreeMap<usize, Vec<i64>>;

impl Txn {
    /// Executes the transaction on a state; returns whether its reads fit, if they are known.
    pub fn run(&self, state: &mut State) -> bool {
        self.steps.iter().all(|step| {
            step.apply(state);
            match step {
                Step::Read(key, seen) => self.end != End::Ok || state.get(key).cloned().unwrap_or_default() == *seen,
                _ => true,
            }
        })
    }

    pub fn writes(&self, key: usize) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Write(other, _) | Step::Append(other, _) if *other == key))
    }

    /// Whether this transaction is before another one in a scope.
    pub fn precedes(&self, other: &Txn, scope: LevelScope) -> bool {
        let session = self.session == other.session && self.ret <= other.call;
        let time = self.ret < other.call;
        self.end == End::Ok && (scope >= LevelScope::Session && session || scope == LevelScope::Time && time)
    }
}

/// Whether a history satisfies a level.
pub fn holds(history: &[Txn], level: &Level) -> bool {
    if level.id == "read-uncommitted" {
        return super::uncommitted::holds(history);
    }
    let infos: Vec<usize> = (0..history.len()).filter(|&i| history[i].end == End::Info).collect();
    (0..1 << infos.len()).any(|chosen: u32| {
        let happened = |&i: &usize| match history[i].end {
            End::Ok => true,
            End::Info => chosen >> infos.iter().position(|&info| info == i).unwrap() & 1 != 0,
            End::Fail => false,
        };
        let txns: Vec<&Txn> = (0..history.len()).filter(happened).map(|i| &history[i]).collect();
        if level.id.contains("snapshot") && !level.id.contains("parallel") {
            return Snapshots { txns: &txns, scope: level.scope }.extend(&mut Vec::new(), &State::new());
        }
        orders(&txns, level.scope, &mut Vec::new(), &|order| allows(&txns, order, level))
    })
}

/// Tries every order that agrees with the scope.
pub fn orders(txns: &[&Txn], scope: LevelScope, order: &mut Vec<usize>, allows: &dyn Fn(&[usize]) -> bool) -> bool {
    if order.len() == txns.len() {
        return allows(order);
    }
    (0..txns.len()).any(|next| {
        let late = order.contains(&next)
            || (0..txns.len()).any(|i| i != next && !order.contains(&i) && txns[i].precedes(txns[next], scope));
        if late {
            return false;
        }
        order.push(next);
        let found = orders(txns, scope, order, allows);
        order.pop();
        found
    })
}

/// Transactions that take a snapshot at their start and write at their commit.
struct Snapshots<'a> {
    txns: &'a [&'a Txn],
    scope: LevelScope,
}

impl Snapshots<'_> {
    /// `points` contains each transaction twice: for its start, with its snapshot, and for its commit.
    fn extend(&self, points: &mut Vec<(usize, State)>, state: &State) -> bool {
        if points.len() == 2 * self.txns.len() {
            return true;
        }
        (0..self.txns.len()).any(|next| {
            let count = |i: usize| points.iter().filter(|point| point.0 == i).count();
            let (txn, mut after) = (self.txns[next], state.clone());
            match count(next) {
                0 => {
                    let waits = |i: usize| i != next && count(i) < 2 && self.txns[i].precedes(txn, self.scope);
                    if (0..self.txns.len()).any(waits) {
                        return false;
                    }
                }
                1 => {
                    let start = points.iter().position(|point| point.0 == next).unwrap();
                    let mut own = points[start].1.clone();
                    let clash = |i: usize| {
                        let committed =
                            points[..start].iter().filter(|point| point.0 == i).count() < 2 && count(i) == 2;
                        committed && (0..9).any(|key| txn.writes(key) && self.txns[i].writes(key))
                    };
                    if !txn.run(&mut own) || (0..self.txns.len()).any(|i| i != next && clash(i)) {
                        return false;
                    }
                    own.into_iter().filter(|(key, _)| txn.writes(*key)).for_each(|(key, value)| {
                        after.insert(key, value);
                    });
                }
                _ => return false,
            }
            points.push((next, state.clone()));
            let found = self.extend(points, &after);
            points.pop();
            found
        })
    }
}

/// A read of another transaction's write. Transactions are positions in the order; `None` is the initial version.
struct Source {
    reader: usize,
    /// The index of the step.
    at: usize,
    key: usize,
    writer: Option<usize>,
}

fn allows(txns: &[&Txn], order: &[usize], level: &Level) -> bool {
    let txns: Vec<&Txn> = order.iter().map(|&i| txns[i]).collect();
    let base = level.id.trim_start_matches("strong-session-").trim_start_matches("strict-");
    if base == "serializable" || base == "repeatable-read" {
        let mut state = State::new();
        return txns.iter().all(|txn| txn.run(&mut state));
    }
    let Some(sources) = sources(&txns) else { return false };
    let own = |a: usize, b: usize| a < b && txns[a].precedes(txns[b], level.scope);
    let read = |a: usize, b: usize| sources.iter().any(|source| source.reader == b && source.writer == Some(a));
    // Among the writers of a key, the reader must return the last one that it has seen.
    let latest = |seen: &dyn Fn(usize, &Source, usize) -> bool| {
        sources.iter().enumerate().all(|(at, source)| {
            let later = |&i: &usize| source.writer.is_none_or(|writer| writer < i) && i != source.reader;
            !(0..txns.len()).filter(later).any(|i| txns[i].writes(source.key) && seen(i, source, at))
        })
    };
    match base {
        "read-committed" => true,
        "cursor-stability" => sources.iter().all(|source| {
            let start = source.writer.map_or(0, |writer| writer + 1);
            let between = (start..source.reader).any(|i| txns[i].writes(source.key));
            !between || !updates(txns[source.reader], source)
        }),
        "monotonic-atomic-view" => latest(&|i, source, at| {
            sources[..at].iter().any(|before| before.reader == source.reader && before.writer == Some(i))
        }),
        "read-atomic" => latest(&|i, source, _| read(i, source.reader) || own(i, source.reader)),
        "transactional-causal" => {
            let leads = closure(txns.len(), &|a, b| read(a, b) || own(a, b));
            latest(&|i, source, _| leads[i][source.reader])
        }
        "parallel-snapshot-isolation" => {
            let both = |a: usize, b: usize| a < b && (0..9).any(|key| txns[a].writes(key) && txns[b].writes(key));
            let leads = closure(txns.len(), &|a, b| read(a, b) || own(a, b) || both(a, b));
            latest(&|i, source, _| leads[i][source.reader])
        }
        other => panic!("no definition of {other}"),
    }
}

/// Whether a read is the last one of its key before the transaction writes the key.
fn updates(txn: &Txn, source: &Source) -> bool {
    let own = |step: &&Step| match step {
        Step::Read(key, _) | Step::Write(key, _) | Step::Append(key, _) => *key == source.key,
    };
    let next = txn.steps[source.at + 1..].iter().find(own);
    let before = txn.steps[..source.at].iter().filter(own).all(|step| matches!(step, Step::Read(..)));
    before && matches!(next, Some(Step::Write(..) | Step::Append(..)))
}

fn closure(count: usize, edge: &dyn Fn(usize, usize) -> bool) -> Vec<Vec<bool>> {
    let mut leads: Vec<Vec<bool>> = (0..count).map(|a| (0..count).map(|b| edge(a, b)).collect()).collect();
    for middle in 0..count {
        for a in 0..count {
            for b in 0..count {
                leads[a][b] |= leads[a][middle] && leads[middle][b];
            }
        }
    }
    leads
}

/// The writer of a version, and the resulting value.
type Installed = (Option<usize>, Vec<i64>);

/// The writer of each read version, if each read returned a value that some earlier transaction wrote, changed by the
/// reader's own writes.
fn sources(txns: &[&Txn]) -> Option<Vec<Source>> {
    // For each key, the values that transactions wrote, in order.
    let mut installed: BTreeMap<usize, Vec<Installed>> = BTreeMap::new();
    let mut state = State::new();
    for (place, txn) in txns.iter().enumerate() {
        let blind = Txn { end: End::Info, ..(*txn).clone() };
        blind.run(&mut state);
        for key in (0..9).filter(|&key| txn.writes(key)) {
            installed.entry(key).or_default().push((Some(place), state[&key].clone()));
        }
    }
    let mut sources = Vec::new();
    for (reader, txn) in txns.iter().enumerate().filter(|(_, txn)| txn.end == End::Ok) {
        for (at, step) in txn.steps.iter().enumerate() {
            let Step::Read(key, seen) = step else { continue };
            let mut versions = vec![(None, Vec::new())];
            versions
                .extend(installed.get(key).into_iter().flatten().filter(|version| version.0 < Some(reader)).cloned());
            let own = Txn {
                end: End::Info,
                steps: txn.steps[..at].iter().filter(|step| !matches!(step, Step::Read(..))).cloned().collect(),
                ..(*txn).clone()
            };
            let fits = |(_, value): &&Installed| {
                let mut state = State::from([(*key, value.clone())]);
                own.run(&mut state);
                state[key] == *seen
            };
            let found = versions.iter().find(fits)?;
            let overwritten = own.steps.iter().any(|step| matches!(step, Step::Write(other, _) if other == key));
            if !overwritten {
                sources.push(Source { reader, at, key: *key, writer: found.0 });
            }
        }
    }
    Some(sources)
}
