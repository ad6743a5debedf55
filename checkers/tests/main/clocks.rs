//! Verdicts with uncertain clocks agree with checks for each possible setting of the clocks.

use crate::agree::{NIL, answers, calls, int, or_nil, values};
use crate::generate::{Random, Shape, history};
use crate::isolation;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Status, Value};
use causet_checkers::models::Register;
use causet_checkers::{ClockBounds, Clocks, Query, QueryError, prepare};

/// The same history if each clock needs a correction.
fn corrected(history: &History, corrections: &[i64]) -> History {
    let mut builder = HistoryBuilder::new();
    for index in history.by_call() {
        let op = history.operation(index as u32);
        let (call, ret) = history.time_ns(index).unwrap();
        let own = corrections[op.process as usize];
        let completion = match op.status {
            Status::Ok => Completion::Ok(op.output.clone()),
            Status::Info => Completion::Info,
            Status::Fail => Completion::Fail,
        };
        let ret = (ret != i64::MAX).then(|| ret + own);
        let (process, function) = (history.process(index), history.function(index));
        let (key, input, call) = (op.key.clone(), op.input.clone(), call + own);
        builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

/// The settings of clocks that are possible.
struct Settings {
    ranges: Vec<(i64, i64)>,
    /// By pair of processes: how much the correction of the first one may exceed that of the second one.
    most: Vec<Vec<i64>>,
}

impl Settings {
    /// Whether one of them satisfies the property.
    fn allow(&self, history: &History, query: &Query<'_>, property: &str, chosen: &mut Vec<i64>) -> bool {
        let Some(&(least, greatest)) = self.ranges.get(chosen.len()) else {
            let history = corrected(history, chosen);
            return prepare(&history, query).unwrap().check(property).unwrap().verdict.id() == "holds";
        };
        (least..=greatest).any(|own| {
            let (at, fits) =
                (chosen.len(), |a: usize, b: usize, by: i64| self.most.is_empty() || by <= self.most[a][b]);
            if !chosen.iter().enumerate().all(|(b, other)| fits(at, b, own - other) && fits(b, at, other - own)) {
                return false;
            }
            chosen.push(own);
            let found = self.allow(history, query, property, chosen);
            chosen.pop();
            found
        })
    }

    /// Bounds for each pair, as calls show them.
    fn measured(random: &mut Random, count: usize) -> Self {
        let offsets: Vec<i64> = (0..count).map(|_| random.below(4) as i64).collect();
        let mut most: Vec<Vec<i64>> =
            offsets.iter().map(|a| offsets.iter().map(|b| a - b + random.below(4) as i64).collect()).collect();
        (0..count).for_each(|own| most[own][own] = 0);
        for middle in 0..count {
            for a in 0..count {
                for b in 0..count {
                    most[a][b] = most[a][b].min(most[a][middle] + most[middle][b]);
                }
            }
        }
        Self { ranges: (0..count).map(|own| (-most[0][own], most[own][0])).collect(), most }
    }
}

/// Compares the verdicts on many histories; few of them may be unknown.
fn agree(cases: u64, properties: &[&str], query: &Query<'_>, make: impl Fn(&mut Random) -> History) {
    // By verdict: how often some clocks allow the property, and how often none do.
    let mut counts = [[0, 0]; 3];
    for seed in 0..cases {
        let mut random = Random(seed ^ 0xC10C);
        let history = make(&mut random);
        let difference = random.below(4) as i64;
        let mut settings = Settings { ranges: vec![(0, difference); history.processes().len()], most: Vec::new() };
        let mut processes = Vec::new();
        if random.chance(30) {
            settings.ranges[0] = (difference - 4, 4);
            processes.push((history.processes().get(0).to_owned(), 4));
        }
        let mut clocks = Clocks::Within(ClockBounds { difference, processes });
        if random.chance(30) {
            settings = Settings::measured(&mut random, history.processes().len());
            clocks = Clocks::Measured(settings.most.clone());
        }
        let prepared = prepare(&history, query).unwrap();
        for property in properties {
            if settings.most.is_empty() && prepared.check(property).unwrap().verdict.id() != "violated" {
                continue;
            }
            let verdict = prepared.check_with_clocks(property, &clocks).unwrap().verdict;
            let is_allowed = settings.allow(&history, query, property, &mut Vec::new());
            let expected = if is_allowed { "holds" } else { "violated" };
            let place = ["holds", "violated", "unknown"].iter().position(|id| *id == verdict.id()).unwrap();
            counts[place][usize::from(expected == "violated")] += 1;
            let right = [expected, "unknown"].contains(&verdict.id());
            assert!(right, "{property}, case {seed}, {clocks:?}: not {expected}: {verdict:#?}\n{history:#?}");
        }
    }
    assert!(counts[0][0] > 20 && counts[1][1] > 20 && counts[2][0] + counts[2][1] <= cases / 100, "{counts:?}");
}

#[test]
fn registers_hold_if_some_clocks_allow_it() {
    let shape = Shape { operations: 7, moments: 12, crash: 5, open: 0, wrong: 30 };
    let domain = |_: usize, _: usize| answers("read", or_nil(values(3))).chain(calls("write", values(3))).collect();
    let query = Query { model: Some("register"), start_is_known: true, ..Query::default() };
    let make = |random: &mut Random| history(random, &Register::default(), shape, &domain);
    agree(crate::sized(200, 800), &["linearizable", "regular", "safe"], &query, make);
}

#[test]
fn transactions_hold_if_some_clocks_allow_it() {
    let shape = isolation::Shape { txns: 5, steps: 2, keys: 2, lists: true };
    let make = |random: &mut Random| isolation::history(&isolation::random(random, shape), |_| true);
    agree(crate::sized(200, 800), &["strict-serializable", "strong-snapshot-isolation"], &Query::default(), make);
}

/// However much clocks differ, a process has done one operation after the other.
#[test]
fn uncertain_clocks_keep_the_order_of_each_process() {
    let verdict = |process: &str, clocks: Clocks, property: &str| {
        let mut builder = HistoryBuilder::new();
        for (process, function, value, call) in
            [("b", "write", int(1), 0), ("b", "write", int(2), 20), (process, "read", int(1), 40)]
        {
            let (input, output) = if function == "read" { (NIL, value) } else { (value, NIL) };
            let (ret, completion) = (Some(call + 10), Completion::Ok(output));
            let row = Complete { process, function, key: Value::Nil, input, call, ret, completion };
            builder.operation(row).unwrap();
        }
        let history = builder.finish();
        let query = Query { model: Some("register"), start_is_known: true, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        prepared.check_with_clocks(property, &clocks).map(|outcome| outcome.verdict.id())
    };
    let within = |difference, processes: &[(&str, i64)]| {
        let processes = processes.iter().map(|&(name, most)| (name.to_owned(), most)).collect();
        Clocks::Within(ClockBounds { difference, processes })
    };
    for property in ["linearizable", "regular", "safe"] {
        let all = |process| [0, 9, 10, i64::MAX].map(|nanos| verdict(process, within(nanos, &[]), property).unwrap());
        assert_eq!(all("b"), ["violated"; 4], "{property}");
        assert_eq!(all("c"), ["violated", "violated", "holds", "holds"], "{property}");
        let own = |name, most| verdict("c", within(0, &[(name, most)]), property);
        assert_eq!([own("c", 9), own("c", 10), own("b", 10)], [Ok("violated"), Ok("holds"), Ok("holds")]);
        assert!(matches!(own("d", 10), Err(QueryError::UnknownProcess { .. })));
    }
}
