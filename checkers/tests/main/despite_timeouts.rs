//! Logs, collections and sets with many timeouts. Their methods are compared with the oracle on small histories and with the
//! general search on longer ones, and they decide long ones in a linear number of steps. A limit that is reached while a
//! violation is explained does not cost the verdict.

use crate::agree::{NIL, cases, int, judge, pair};
use crate::explanations;
use crate::generate::Random;
use causet_checkers::budget::{Budget, Shrink, Stop};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::*;
use causet_checkers::properties::linearizability::{Engine, decide_with};
use causet_checkers::verdict::{CauseKind, Verdict};
use causet_checkers::{Query, check};
use std::collections::BTreeMap;

/// Clients that take turns at random; probabilities in percent.
#[derive(Clone, Copy, Debug)]
struct Workload {
    model: &'static str,
    operations: usize,
    clients: usize,
    timeouts: u64,
    /// How many of the operations that time out take effect, at some later turn.
    effective: u64,
    /// The number of elements of a set.
    elements: usize,
}

struct Row {
    process: usize,
    function: &'static str,
    input: Value,
    call: i64,
    ret: Option<i64>,
    output: Option<Value>,
}

impl Workload {
    fn invoke(self, random: &mut Random, number: usize, content: &[i64]) -> (&'static str, Value) {
        let (is_put, new) = (random.chance(50), int((random.below(1000) * 100_000 + number) as i64));
        match (self.model, is_put) {
            ("stack", true) => ("push", new),
            ("stack", false) => ("pop", NIL),
            ("priority-queue", true) => ("insert", new),
            ("priority-queue", false) => ("delete-min", NIL),
            ("unordered-queue", true) => ("enqueue", new),
            ("unordered-queue", false) => ("dequeue", NIL),
            ("append-log", true) => ("append", new),
            ("append-log", false) => ("read", int(content.len().saturating_sub(random.below(2)) as i64)),
            _ if random.below(3 + self.elements / 2) == 0 => ("read", NIL),
            _ => (["add", "remove", "contains"][random.below(3)], int(random.below(self.elements) as i64)),
        }
    }

    fn apply(self, random: &mut Random, row: &Row, content: &mut Vec<i64>) -> Value {
        let input = row.input.as_int().unwrap_or_default();
        let place = content.iter().position(|&value| value == input);
        // Some changes of short histories return nothing.
        let mut or_nil = |output| if self.operations < 100 && random.chance(25) { NIL } else { output };
        match row.function {
            "push" | "insert" | "enqueue" | "append" => {
                content.push(input);
                if row.function == "append" { or_nil(int(content.len() as i64 - 1)) } else { NIL }
            }
            "read" if self.model == "set" => Value::list(content.iter().copied().map(int)),
            "read" => Value::list((0..).zip(&*content).skip(input as usize).map(|(at, &value)| pair(at, value))),
            "contains" => place.is_some().into(),
            "add" => {
                content.extend(place.is_none().then_some(input));
                or_nil(place.is_none().into())
            }
            "remove" => or_nil(place.map(|at| content.remove(at)).is_some().into()),
            _ if content.is_empty() => NIL,
            "pop" => int(content.remove(content.len() - 1)),
            "dequeue" => int(content.remove(random.below(content.len()))),
            _ => int(content.remove((0..content.len()).min_by_key(|&at| content[at]).expect("is not empty"))),
        }
    }

    fn rows(self, random: &mut Random) -> Vec<Row> {
        let (mut content, mut rows, mut delayed) = (Vec::new(), Vec::<Row>::new(), Vec::<usize>::new());
        let mut names: Vec<usize> = (0..self.clients).collect();
        let mut running: Vec<Option<usize>> = vec![None; self.clients];
        let mut now = 0;
        while rows.len() < self.operations || running.iter().any(Option::is_some) {
            now += 1;
            if !delayed.is_empty() && random.chance(50) {
                self.apply(random, &rows[delayed.remove(0)], &mut content);
            }
            let client = random.below(self.clients);
            match running[client] {
                Some(at) if rows[at].output.is_some() => (rows[at].ret, running[client]) = (Some(now), None),
                Some(at) if random.chance(self.timeouts) => {
                    delayed.extend(random.chance(self.effective).then_some(at));
                    names[client] += self.clients;
                    running[client] = None;
                }
                Some(at) => rows[at].output = Some(self.apply(random, &rows[at], &mut content)),
                None if rows.len() < self.operations => {
                    let (function, input) = self.invoke(random, rows.len(), &content);
                    running[client] = Some(rows.len());
                    rows.push(Row { process: names[client], function, input, call: now, ret: None, output: None });
                }
                None => {}
            }
        }
        rows
    }

    /// A history in which some operations were called later than they were, or returned earlier.
    fn disturbed(self, seed: u64) -> History {
        let mut random = Random(seed);
        let mut rows = self.rows(&mut random);
        for _ in 0..random.below(2 * self.operations) {
            let row = &mut rows[random.below(self.operations)];
            match row.ret {
                None => row.call += random.below(16) as i64,
                Some(ret) if random.chance(50) => row.call = ret,
                Some(_) => row.ret = Some(row.call),
            }
        }
        history(&rows)
    }
}

fn history(rows: &[Row]) -> History {
    let mut builder = HistoryBuilder::new();
    for &Row { process, function, ref input, call, ret, ref output } in rows {
        let (process, input) = (&process.to_string(), input.clone());
        let completion = output.clone().map_or(Completion::Info, Completion::Ok);
        builder.operation(Complete { process, function, key: NIL, input, call, ret, completion }).expect("is in order");
    }
    builder.finish()
}

fn small(model: &'static str, seed: u64) -> Workload {
    let (clients, timeouts) = (1 + seed as usize % 3, [20, 35][seed as usize / 3 % 2]);
    Workload { model, operations: 8, clients, timeouts, effective: 90, elements: 2 }
}

fn engine(verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Holds(witness) => witness.engine,
        Verdict::Violated(found) => found[0].engine,
        Verdict::Unknown(_) => "none",
    }
}

/// The method must find some histories valid and some violated.
fn compare<M: Model + Clone>(name: &'static str, method: &str, model: &M, decide: &dyn Fn(&History) -> Verdict) {
    let (count, mut found) = (cases() as u64 / 40, BTreeMap::<(&str, bool), u64>::new());
    for seed in 0..count {
        let is_long = seed % 5 > 2;
        let operations = if is_long { 12 + seed as usize % 19 } else { 8 };
        let clients = if is_long { 2 + seed as usize % 4 } else { small(name, seed).clients };
        let history = Workload { operations, clients, ..small(name, seed) }.disturbed(seed);
        let expected = if is_long {
            let every: Vec<u32> = (0..history.len() as u32).collect();
            let budget = Budget { steps: Some(1 << 15), ..Budget::default() };
            match decide_with(model, &history, &NIL, &every, Engine::DepthFirst, &budget) {
                Verdict::Unknown(_) => continue,
                verdict => verdict.id() == "holds",
            }
        } else {
            judge(name, model, &history, seed)
        };
        let verdict = decide(&history);
        let id = if expected { "holds" } else { "violated" };
        assert_eq!(verdict.id(), id, "{name}, case {seed}: {verdict:?}\n{history:#?}");
        if let (Verdict::Violated(found), false) = (&verdict, is_long) {
            let shown = |at: usize| found[0].operations.contains(&(at as u32));
            assert!(!crate::oracle::holds_for(&history, model, &shown), "{name}, case {seed}: {found:?}");
        }
        *found.entry((engine(&verdict), expected)).or_default() += 1;
    }
    for key in [(method, true), (method, false)] {
        assert!(found.get(&key).is_some_and(|&used| used > count / 50), "{name} tests too little: {found:?}");
    }
}

fn compare_model<M: Model + Clone>(name: &'static str, method: &str, model: &M) {
    compare(name, method, model, &|history| {
        let every: Vec<u32> = (0..history.len() as u32).collect();
        decide_with(model, history, &NIL, &every, Engine::Auto, &Budget::default())
    });
}

#[test]
fn timed_out_appends_fill_gaps() {
    compare_model("append-log", "log-offsets", &AppendLog::default());
}

#[test]
fn timed_out_pops_are_wildcards() {
    compare_model("stack", "stack-peeling", &Stack);
}

#[test]
fn timed_out_removals_of_a_priority_queue_are_wildcards() {
    compare_model("priority-queue", "earliest-departures", &PriorityQueue);
}

#[test]
fn sets_follow_their_differences() {
    compare_model("set", "set-differences", &Set::default());
}

/// An unordered queue of which the engines know only its rule.
#[derive(Clone)]
struct Bag;

impl Model for Bag {
    type State = Vec<Value>;
    type Op = (bool, Option<Value>);

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        let is_put = call.function == "enqueue";
        Ok((is_put, if is_put { Some(call.input.clone()) } else { call.output.cloned() }))
    }

    fn initial(&self) -> Vec<Value> {
        Vec::new()
    }

    fn step(&self, bag: &Vec<Value>, op: &Self::Op, next: &mut Vec<Vec<Value>>) {
        match op {
            (true, value) => next.push(bag.iter().chain(value).cloned().collect()),
            (false, Some(Value::Nil)) => next.extend(bag.is_empty().then(Vec::new)),
            (false, taken) => {
                let places = (0..bag.len()).filter(|&at| taken.as_ref().is_none_or(|taken| *taken == bag[at]));
                next.extend(places.map(|at| [&bag[..at], &bag[at + 1..]].concat()));
            }
        }
    }
}

fn ask(model: &str, history: &History, shrink: Shrink, budget: Budget) -> Verdict {
    check(history, &Query { model: Some(model), shrink, budget, ..Query::default() }).expect("is a model").verdict
}

#[test]
fn unordered_queues_match_removals_to_values() {
    let name = "unordered-queue";
    compare(name, "queue-patterns", &Bag, &|history| ask(name, history, Shrink::Off, Budget::default()));
}

#[test]
fn long_histories_take_a_linear_number_of_steps() {
    for model in ["append-log", "unordered-queue", "stack", "priority-queue", "set"] {
        for effective in [50, 100] {
            let timeouts = if model == "set" { 1 } else { 10 };
            let workload = Workload { model, operations: 3_000, clients: 10, timeouts, effective, elements: 100 };
            let budget = Budget { steps: Some(3_000_000), ..Budget::default() };
            let verdict = ask(model, &history(&workload.rows(&mut Random(1))), Shrink::Auto, budget);
            assert_eq!(verdict.id(), "holds", "{workload:?}: {verdict:?}");
        }
    }
}

/// One addition that timed out cannot explain two removals, however far they are apart.
#[test]
fn a_timed_out_change_of_a_set_counts_once() {
    let workload = Workload { model: "set", operations: 2_000, clients: 10, timeouts: 1, effective: 50, elements: 100 };
    let mut rows = workload.rows(&mut Random(1));
    let end = rows.iter().filter_map(|row| row.ret).max().expect("some returned");
    for (function, call) in [("add", 0), ("remove", end / 4), ("remove", end / 2)] {
        let (ret, output) = (function == "remove").then_some((call, true.into())).unzip();
        rows.push(Row { process: (1 << 20) + call as usize, function, input: int(-1), call, ret, output });
    }
    let budget = Budget { steps: Some(3_000_000), ..Budget::default() };
    assert_eq!(ask("set", &history(&rows), Shrink::Off, budget).id(), "violated");
}

/// Stops a check at random points from the first one at which it has its verdict without any minimizing.
fn cut_off<M: Model>(name: &'static str, model: &M) {
    let mut shortened = 0;
    for seed in 0..(cases() as u64 / 250).max(60) {
        let (history, mut random) = (small(name, seed).disturbed(seed), Random(seed));
        let whole = ask(name, &history, Shrink::Auto, Budget::default());
        if whole.id() != "violated" {
            continue;
        }
        let stopped =
            |polls, shrink| ask(name, &history, shrink, Budget { stop: Stop::after_polls(polls), ..Budget::default() });
        let is_decided = |&polls: &u32| match stopped(polls, Shrink::Off) {
            Verdict::Unknown(cause) => {
                assert_eq!(cause.kind, CauseKind::Timeout, "{name}, case {seed}: {cause}");
                false
            }
            _ => true,
        };
        let first = (0..).find(is_decided).expect("it ends");
        for _ in 0..8 {
            let range = 1 << random.below(9);
            let polls = first + random.below(range) as u32;
            let verdict = stopped(polls, [Shrink::Auto, Shrink::Full][random.below(2)]);
            let Verdict::Violated(found) = &verdict else { panic!("{name}, case {seed}, {polls} polls: {verdict:?}") };
            if found[0].engine != "invariants" && found[0].because[0].kind != "initial-value" {
                let judged = explanations::judge(model, &history, &found[0]);
                assert_eq!(judged, Ok(()), "{name}, case {seed}, {polls} polls: {found:#?}\n{history:#?}");
            }
            shortened += usize::from(verdict != whole);
        }
    }
    assert!(shortened > 20, "{name}: only {shortened} explanations were cut off");
}

#[test]
fn a_violation_survives_every_limit_after_it() {
    cut_off("append-log", &AppendLog::default());
    cut_off("stack", &Stack);
    cut_off("priority-queue", &PriorityQueue);
    cut_off("set", &Set::default());
}

/// The first read suggests another initial value, which does not explain the second one.
#[test]
fn a_violation_survives_a_limit_before_other_initial_values_are_tried() {
    let read = |call, value| Row {
        process: 0,
        function: "read",
        input: NIL,
        call,
        ret: Some(call + 1),
        output: Some(int(value)),
    };
    let history = history(&[read(0, 7), read(2, 8)]);
    let stopped = |polls, start_is_known| {
        let budget = Budget { stop: Stop::after_polls(polls), ..Budget::default() };
        let query = Query { model: Some("register"), start_is_known, budget, ..Query::default() };
        check(&history, &query).expect("is a model").verdict.id()
    };
    assert_eq!((stopped(0, true), stopped(200, true)), ("unknown", "violated"));
    (0..200).for_each(|polls| assert_eq!(stopped(polls, false), stopped(polls, true), "{polls} polls"));
}
