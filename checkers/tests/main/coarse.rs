//! Histories as people record them: on a coarse clock, with values that repeat, and with timeouts.

use crate::generate::Random;
use crate::oracle;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::{CasRegister, Counter, FifoQueue, Kv, Model, Register, Set, Stack};
use causet_checkers::properties::linearizability::{Engine, decide_with, verify};
use causet_checkers::verdict::Verdict;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

const REGISTER: &[&str] = &["read", "write"];
const CAS: &[&str] = &["read", "write", "cas"];
const APPENDS: &[&str] = &["get", "get", "append", "append", "put"];
const SET: &[&str] = &["members", "members", "contains", "add", "add", "remove", "remove"];
const COUNTER: &[&str] = &["sum", "sum", "increment", "increment", "add-and-get"];
const QUEUE: &[&str] = &["enqueue", "dequeue"];
const STACK: &[&str] = &["push", "pop"];

#[derive(Clone, Copy)]
struct Workload {
    actions: &'static [&'static str],
    /// `None`: all differ.
    values: Option<usize>,
    operations: usize,
    clients: usize,
    /// The resolution of the clock. An operation takes about 100.
    tick: usize,
    /// In percent.
    timeouts: u64,
    /// An operation takes effect up to so much too late.
    lag: usize,
}

/// The states of all kinds of objects.
#[derive(Default)]
struct Server {
    value: Value,
    sum: i64,
    members: BTreeSet<Value>,
    list: VecDeque<Value>,
}

impl Server {
    /// The function, the input and the output.
    fn serve(&mut self, action: &'static str, new: Value, old: Value, coin: bool) -> (&'static str, Value, Value) {
        let told = |has_changed| if coin { Value::Bool(has_changed) } else { Value::Nil };
        match action {
            "read" | "get" => (action, Value::Nil, self.value.clone()),
            "write" => {
                self.value = new.clone();
                (action, new, Value::Nil)
            }
            "cas" => {
                let old = if coin { self.value.clone() } else { old };
                let is_done = old == self.value;
                if is_done {
                    self.value = new.clone();
                }
                (action, Value::list([old, new]), Value::Bool(is_done))
            }
            "put" | "append" => {
                let kept = self.value.as_str().filter(|_| action == "append").unwrap_or_default();
                self.value = Value::str(&format!("{kept}{new};"));
                (action, Value::str(&format!("{new};")), Value::Nil)
            }
            "members" => ("read", Value::Nil, Value::list(self.members.iter().cloned())),
            "contains" => (action, new.clone(), Value::Bool(self.members.contains(&new))),
            "add" => (action, new.clone(), told(self.members.insert(new))),
            "remove" => (action, new.clone(), told(self.members.remove(&new))),
            "sum" => ("read", Value::Nil, Value::Int(self.sum)),
            "increment" => {
                self.sum += 1;
                ("add", Value::Int(1), Value::Nil)
            }
            "add-and-get" => {
                self.sum += 1;
                (action, Value::Int(1), Value::Int(self.sum))
            }
            "enqueue" | "push" => {
                self.list.push_back(new.clone());
                (action, new, Value::Nil)
            }
            "dequeue" => (action, Value::Nil, self.list.pop_front().unwrap_or_default()),
            _ => (action, Value::Nil, self.list.pop_back().unwrap_or_default()),
        }
    }
}

impl Workload {
    fn record(self, random: &mut Random) -> History {
        let names: Vec<String> = (0..self.clients).map(|client| client.to_string()).collect();
        let (mut free, mut schedule) = (vec![0; self.clients], Vec::new());
        for number in 0..self.operations {
            let client = (0..self.clients).min_by_key(|&client| free[client]).unwrap();
            let longest = if random.chance(10) { 600 } else { 150 };
            let (call, took) = (free[client], 1 + random.below(longest));
            free[client] += took + 1;
            schedule.push((call + random.below(took + self.lag), number, client, call..call + took));
        }
        schedule.sort_by_key(|entry| entry.0);

        let (mut server, mut rows) = (Server::default(), BTreeMap::new());
        for (_, number, client, time) in schedule {
            let action = self.actions[random.below(self.actions.len())];
            let new = Value::Int(self.values.map_or(number, |values| random.below(values)) as i64);
            let old = Value::Int(random.below(self.values.unwrap_or(number + 1)) as i64);
            let is_lost = random.chance(self.timeouts);
            let target = if is_lost && random.chance(50) { &mut Server::default() } else { &mut server };
            let (function, input, output) = target.serve(action, new, old, random.chance(30));

            let (call, ret) = ((time.start / self.tick) as i64, (!is_lost).then_some((time.end / self.tick) as i64));
            let completion = if is_lost { Completion::Info } else { Completion::Ok(output) };
            let (process, key) = (&names[client], Value::Nil);
            rows.insert(number, Complete { process, function, key, input, call, ret, completion });
        }

        let mut builder = HistoryBuilder::new();
        rows.into_values().for_each(|row| builder.operation(row).unwrap());
        builder.finish()
    }
}

fn decide<M: Model>(model: &M, history: &History, engine: Engine, steps: u64) -> Verdict {
    let every: Vec<u32> = (0..history.len() as u32).collect();
    let budget = Budget { steps: Some(steps), ..Budget::default() };
    let verdict = decide_with(model, history, &Value::Nil, &every, engine, &budget);
    if let Verdict::Holds(witness) = &verdict
        && !witness.order.is_empty()
    {
        assert_eq!(verify(model, history, &every, &witness.order), Ok(()), "{}", witness.engine);
    }
    verdict
}

fn agree<M: Model>(model: &M, actions: &'static [&'static str], values: Option<usize>, method: &str) {
    let mut counts: BTreeMap<(&str, bool), usize> = BTreeMap::new();
    for seed in 0..crate::agree::cases() / 10 {
        let random = &mut Random(seed as u64);
        let (operations, clients, tick) = (6 + random.below(5), 2 + random.below(3), 100 << random.below(3));
        let (timeouts, lag) = (15 * random.below(3) as u64, tick * random.below(4));
        let history = Workload { actions, values, operations, clients, tick, timeouts, lag }.record(random);

        let (engine, holds) = match decide(model, &history, Engine::Auto, u64::MAX) {
            Verdict::Holds(witness) => (witness.engine, true),
            Verdict::Violated(found) => {
                let is_shown = |index: usize| found[0].operations.contains(&(index as u32));
                let is_core = found[0].because.first().is_some_and(|step| step.kind == "core");
                assert!(!is_core || !oracle::holds_for(&history, model, &is_shown), "{actions:?} {seed}: {found:?}");
                if seed.is_multiple_of(8) {
                    crate::agree::judge_counterexample(actions[0], model, &history, seed as u64);
                }
                (found[0].engine, false)
            }
            Verdict::Unknown(cause) => panic!("{actions:?} {seed}: {cause:?}"),
        };
        assert_eq!(holds, oracle::holds(&history, model), "{actions:?} {seed}, by {engine}: {history:?}");
        *counts.entry((engine, holds)).or_default() += 1;
    }

    println!("{actions:?} {values:?}: {counts:?}");
    assert!([true, false].iter().all(|&holds| counts.contains_key(&(method, holds))), "{actions:?}: {counts:?}");
}

#[test]
fn small_histories_agree_with_all_orders() {
    agree(&Register::default(), REGISTER, Some(3), "repair");
    agree(&CasRegister::default(), CAS, None, "swap-chains");
    agree(&CasRegister::default(), CAS, Some(2), "repair");
    agree(&CasRegister::default(), CAS, Some(5), "repair");
    agree(&Kv::default(), APPENDS, None, "append-chains");
    agree(&Set::default(), SET, Some(2), "repair");
    agree(&Set::default(), SET, Some(4), "repair");
    agree(&Counter::default(), COUNTER, None, "counting");
    agree(&FifoQueue, QUEUE, None, "repair");
    agree(&Stack, STACK, None, "repair");
}

/// Each element alone has a valid order, in which its `contains` comes first.
#[test]
fn processes_tie_the_elements_of_a_set_together() {
    let history = crate::registry::read(
        r#"{"process":"a","f":"add","input":1,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"add","input":2,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"contains","input":2,"output":false,"call":1,"return":2,"status":"ok"}
{"process":"b","f":"contains","input":1,"output":false,"call":1,"return":2,"status":"ok"}"#,
    );
    assert_eq!(decide(&Set::default(), &history, Engine::Auto, u64::MAX).id(), "violated");
}

const CROWDED: Workload =
    Workload { actions: CAS, values: Some(5), operations: 1500, clients: 30, tick: 100, timeouts: 2, lag: 0 };

#[test]
fn many_clients_take_few_steps() {
    fn holds<M: Model>(model: &M, actions: &'static [&'static str], values: Option<usize>) {
        for (tick, timeouts) in [(1, 0), (100, 0), (100, 2)] {
            let history = Workload { actions, values, tick, timeouts, ..CROWDED }.record(&mut Random(1));
            let verdict = decide(model, &history, Engine::Auto, 1 << 22);
            assert_eq!(verdict.id(), "holds", "{actions:?} {values:?} {tick} {timeouts}: {verdict:?}");
        }
    }

    for values in [None, Some(5), Some(100)] {
        holds(&Register::default(), REGISTER, values);
        holds(&CasRegister::default(), CAS, values);
    }
    holds(&Kv::default(), APPENDS, None);
    holds(&Set::default(), SET, Some(20));
    holds(&Counter::default(), COUNTER, None);
    holds(&FifoQueue, QUEUE, None);
    holds(&Stack, STACK, None);
}

#[test]
fn an_undecided_search_says_what_to_record_instead() {
    let advice = |workload: Workload| {
        let verdict = decide(&CasRegister::default(), &workload.record(&mut Random(1)), Engine::Frontier, 100);
        let Verdict::Unknown(cause) = verdict else { panic!("{verdict:?}") };
        ["finer times", "unique values", "wait longer", "fewer clients"].map(|remedy| cause.detail.contains(remedy))
    };

    assert_eq!(advice(CROWDED), [true; 4]);
    assert_eq!(advice(Workload { values: None, clients: 3, tick: 1, timeouts: 0, ..CROWDED }), [false; 4]);
}
