//! The methods for registers, counters and banks with many timeouts, and for many clients. They are compared with the oracle on
//! small histories and with the general search on longer ones, and they decide long ones in a linear number of steps.

use crate::agree::{NIL, Use, answers, balances, bank_uses, calls, cases, int, judge, or_nil, pair, values};
use crate::generate::{Random, Shape};
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::*;
use causet_checkers::properties::linearizability::{Engine, decide_with, verify};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check, prepare};
use std::collections::BTreeMap;

fn engine(verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Holds(witness) => witness.engine,
        Verdict::Violated(found) => found[0].engine,
        Verdict::Unknown(_) => "none",
    }
}

fn decide<M: Model>(model: &M, history: &History, engine: Engine, steps: u64) -> Verdict {
    let every: Vec<u32> = (0..history.len() as u32).collect();
    let budget = Budget { steps: Some(steps), ..Budget::default() };
    let verdict = decide_with(model, history, &NIL, &every, engine, &budget);
    if let Verdict::Holds(witness) = &verdict
        && !witness.order.is_empty()
    {
        assert_eq!(verify(model, history, &every, &witness.order), Ok(()), "{}", witness.engine);
    }
    verdict
}

/// Small histories agree with the oracle, and each method finds some of them valid and some violated.
fn small<M: Model + Clone>(name: &str, methods: &[&str], model: &M, domain: &dyn Fn(usize, usize) -> Vec<Use>) {
    let (count, mut found) = ((cases() / 50).max(300), BTreeMap::<(&str, bool), usize>::new());
    for seed in 0..count {
        let shape = Shape { wrong: [15, 30, 45][seed % 3], ..crate::agree::SHAPES[[1, 2, 2, 0][seed % 4]] };
        let history = crate::generate::history(&mut Random(seed as u64 ^ 0x71AE_0075), model, shape, domain);
        let holds = judge(name, model, &history, seed as u64);
        *found.entry((engine(&decide(model, &history, Engine::Auto, u64::MAX)), holds)).or_default() += 1;
    }
    for key in methods.iter().flat_map(|&method| [(method, true), (method, false)]) {
        assert!(found.get(&key).is_some_and(|&used| used > count / 200), "{name} tests too little: {found:?}");
    }
}

/// Operation `i` writes `i % distinct`.
fn swaps(i: usize, n: usize, distinct: usize, refusals: bool) -> Vec<Use> {
    let (new, n) = ((i % distinct) as i64, n.min(distinct));
    let cas = |done: bool| (0..n as i64).map(move |old| ("cas", pair(old, new), Value::Bool(done)));
    let mut uses = Vec::new();
    // The next use that fits is picked, so the kinds alternate.
    for (old, (swap, refusal)) in cas(true).zip(cas(false)).enumerate() {
        uses.extend([swap, ("read", NIL, int(old as i64))]);
        uses.extend((refusals && old % 2 == 0).then_some(refusal));
        uses.extend((old % 4 == 0).then(|| ("write", int(new), NIL)));
    }
    uses.push(("read", NIL, NIL));
    uses
}

#[test]
fn swaps_agree_with_the_oracle() {
    let (chains, sources) = (["swap-chains"], ["likely-sources"]);
    small("distinct", &chains, &CasRegister { initial: int(7) }, &|i, n| swaps(i, n, 99, false));
    small("refusals", &chains, &CasRegister::default(), &|i, n| swaps(i, n, 99, true));
    small("the initial value again", &chains, &CasRegister { initial: int(2) }, &|i, n| swaps(i, n, 99, true));
    small("repeated", &sources, &CasRegister { initial: int(0) }, &|i, n| swaps(i, n, 3, true));
    // The value is usually that of one of the last operations, so these refusals are often wrong.
    small("wrong refusals", &sources, &CasRegister { initial: int(-1) }, &|i, _| {
        let new = i as i64;
        let (write, cas) = (("write", int(new), NIL), |old, done: bool| ("cas", pair(old, new), Value::Bool(done)));
        let refused = [new - 1, new - 1, new - 2].map(|old| [cas(old, false), write.clone()]);
        refused.into_iter().flatten().chain([cas(new - 1, true), ("read", NIL, int(new - 1))]).collect()
    });
}

#[test]
fn appends_agree_with_the_oracle() {
    // With the second list, a text may consist of other ones.
    for texts in [["a", "b", "c", "d", "e", "f", "g", "h"], ["a", "b", "c", "abc", "bc", "ab", "d", "ca"]] {
        small("appends", &["append-chains"], &Kv::default(), &|i, _| {
            let longer = |text: &str| texts[..i].iter().map(|tail| format!("{text}{tail}")).collect::<Vec<_>>();
            let two: Vec<String> = longer("").iter().flat_map(|text| longer(text)).collect();
            let three = two.iter().step_by(2).flat_map(|text| longer(text));
            let seen: Vec<String> = longer("").into_iter().chain(two.clone()).chain(three).collect();
            let own = || Value::str(texts[i]);
            let changes = (0..1 + seen.len() / 4).map(|at| (if at % 4 == 3 { "put" } else { "append" }, own(), NIL));
            answers("get", or_nil(seen.iter().map(|text| Value::str(text)).collect())).chain(changes).collect()
        });
    }
}

#[test]
fn pairs_of_texts_refute_only_what_the_oracle_does() {
    let texts = ["", "a", "b", "ab", "aa", "ba", "aab"].map(Value::str);
    let changes = || calls("put", texts[..3].to_vec()).chain(calls("append", texts[1..3].to_vec()));
    let domain = |_, _| answers("get", or_nil(texts.to_vec())).chain(changes()).chain(calls("delete", [NIL])).collect();
    let (model, mut refuted) = (Kv::default(), 0);
    for seed in 0..cases() as u64 / 25 {
        let shape = Shape { wrong: 50, ..crate::agree::SHAPES[seed as usize % 4] };
        let history = crate::generate::history(&mut Random(seed ^ 0x7E87), &model, shape, &domain);
        judge("texts", &model, &history, seed);
        refuted += usize::from(engine(&decide(&model, &history, Engine::Auto, u64::MAX)) == "text-pairs");
    }
    assert!(refuted > cases() / 2500, "only {refuted} were refuted");
}

#[test]
fn sums_agree_with_the_oracle() {
    let method = ["subset-sums"];
    small("growing", &method, &Counter { initial: 1 }, &|_, _| {
        answers("read", values(12)).chain(calls("add", [1, 2, 3, 1, 2, 3].map(int))).collect()
    });
    small("up and down", &method, &Counter::default(), &|_, _| {
        let get = (-4..5).flat_map(|sum| [-2, 0, 3].map(|amount| ("add-and-get", int(amount), int(sum))));
        answers("read", (-6..7).map(int)).chain(get).chain(calls("add", (-3..4).chain(-3..4).map(int))).collect()
    });
    for negative in [true, false] {
        small("two accounts", &method, &Bank { balances: balances(), negative }, &bank_uses);
    }
}

#[derive(Clone, Copy, Debug)]
enum Object {
    /// The number of values, or 0 if all differ; and whether a `cas` that fails is recorded as refused.
    Register(usize, bool),
    /// The least amount.
    Counter(i64),
    /// The number of accounts, the first balance of each, and whether they may be overdrawn.
    Bank(usize, i64, bool),
    /// The number of keys.
    Store(usize),
}

/// Clients that take turns at random. An operation that times out took effect or not, and its client gets a new name.
#[derive(Clone, Copy, Debug)]
struct Workload {
    object: Object,
    operations: usize,
    clients: usize,
    timeouts: u64,
}

struct Row {
    process: usize,
    function: &'static str,
    key: usize,
    input: Value,
    call: i64,
    ret: Option<i64>,
    /// `None` if it timed out, or has not taken effect yet.
    completion: Option<Completion>,
}

impl Object {
    fn initial(self) -> Vec<i64> {
        match self {
            Self::Register(..) | Self::Counter(_) => vec![0],
            Self::Bank(accounts, balance, _) => vec![balance; accounts],
            Self::Store(keys) => vec![0; keys],
        }
    }

    fn invoke(self, random: &mut Random, number: usize, state: &[i64]) -> (&'static str, usize, Value) {
        let mut below = |end: usize| random.below(end) as i64;
        let (fresh, kind) = (1 + number as i64, below(6));
        match self {
            Self::Store(keys) if kind < 3 => ("get", below(keys) as usize, NIL),
            Self::Store(keys) => ("put", below(keys) as usize, int(fresh)),
            Self::Register(..) if kind < 2 => ("read", 0, NIL),
            Self::Register(0, _) if kind < 4 => ("write", 0, int(fresh)),
            Self::Register(0, _) => ("cas", 0, pair(state[0], fresh)),
            Self::Register(values, _) if kind < 4 => ("write", 0, int(below(values))),
            Self::Register(values, _) => ("cas", 0, pair(state[0], below(values))),
            _ if kind < 3 => ("read", 0, NIL),
            Self::Counter(least) => ("add", 0, int(least + below((6 - least) as usize))),
            Self::Bank(accounts, ..) => {
                let fields = [("from", below(accounts)), ("to", below(accounts)), ("amount", 1 + below(5))];
                ("transfer", 0, Value::map(fields.map(|(name, number)| (Value::str(name), int(number)))))
            }
        }
    }

    fn apply(self, row: &Row, state: &mut [i64]) -> Completion {
        let number = |value: &Value| value.as_int().expect("a number");
        match (self, row.function, &row.input) {
            (Self::Bank(..), "read", _) => return Completion::Ok(Value::list(state.iter().copied().map(int))),
            (_, "read" | "get", _) => return Completion::Ok(int(state[row.key])),
            (_, "write" | "put", value) => state[row.key] = number(value),
            (_, "add", amount) => state[0] += number(amount),
            (Self::Bank(.., may_overdraw), _, Value::Map(fields)) => {
                let field = |name| number(&fields.iter().find(|field| field.0 == Value::str(name)).expect(name).1);
                let (from, to, amount) = (field("from") as usize, field("to") as usize, field("amount"));
                if !may_overdraw && state[from] < amount {
                    return Completion::Fail;
                }
                state[from] -= amount;
                state[to] += amount;
            }
            (object, _, input) => match input.as_pair().expect("a cas") {
                (old, new) if number(old) == state[0] => {
                    state[0] = number(new);
                    return Completion::Ok(true.into());
                }
                _ if matches!(object, Self::Register(_, true)) => return Completion::Ok(false.into()),
                _ => return Completion::Fail,
            },
        }
        Completion::Ok(NIL)
    }

    fn decide(self, history: &History, engine: Engine, steps: u64) -> Verdict {
        match self {
            Self::Register(..) | Self::Store(_) => decide(&CasRegister { initial: int(0) }, history, engine, steps),
            Self::Counter(_) => decide(&Counter::default(), history, engine, steps),
            Self::Bank(accounts, balance, negative) => {
                let balances = (0..accounts).map(|account| (account.to_string(), balance.into())).collect();
                decide(&Bank { balances, negative }, history, engine, steps)
            }
        }
    }
}

impl Workload {
    fn rows(self, seed: u64) -> Vec<Row> {
        let (mut random, mut state, mut rows) = (Random(seed), self.object.initial(), Vec::<Row>::new());
        let mut names: Vec<usize> = (0..self.clients).collect();
        let mut running: Vec<Option<usize>> = vec![None; self.clients];
        let mut now = 0;
        while rows.len() < self.operations || running.iter().any(Option::is_some) {
            now += 1;
            let client = random.below(self.clients);
            match running[client].map(|at| &mut rows[at]) {
                Some(row) if row.completion.is_some() => {
                    row.ret = Some(now);
                    running[client] = None;
                }
                Some(row) if random.chance(self.timeouts) => {
                    if random.chance(50) {
                        self.object.apply(row, &mut state);
                    }
                    names[client] += self.clients;
                    running[client] = None;
                }
                Some(row) => row.completion = Some(self.object.apply(row, &mut state)),
                None => {
                    if rows.len() < self.operations {
                        let (function, key, input) = self.object.invoke(&mut random, rows.len(), &state);
                        running[client] = Some(rows.len());
                        let (process, call) = (names[client], now);
                        rows.push(Row { process, function, key, input, call, ret: None, completion: None });
                    }
                }
            }
        }
        rows
    }
}

/// Lets a late read return what the read of its key so many before it did; returns its call.
fn make_stale(rows: &mut [Row], back: usize) -> Option<i64> {
    let is_read = |row: &Row| matches!(row.function, "read" | "get") && row.key == 0 && row.ret.is_some();
    let reads: Vec<usize> = (0..rows.len()).filter(|&at| is_read(&rows[at])).collect();
    let late = reads.len() * 3 / 4;
    let (stale, earlier) = (*reads.get(late)?, reads[late.saturating_sub(back)]);
    rows[stale].completion = rows[earlier].completion.clone();
    Some(rows[stale].call)
}

fn history(rows: &[Row]) -> History {
    let mut builder = HistoryBuilder::new();
    for row in rows {
        let (process, key, input) = (&row.process.to_string(), int(row.key as i64), row.input.clone());
        let completion = row.completion.clone().unwrap_or(Completion::Info);
        let (function, call, ret) = (row.function, row.call, row.ret);
        builder.operation(Complete { process, function, key, input, call, ret, completion }).expect("it is in order");
    }
    builder.finish()
}

const OBJECTS: [Object; 8] = [
    Object::Register(0, false),
    Object::Register(0, true),
    Object::Register(40, true),
    Object::Counter(1),
    Object::Counter(-5),
    Object::Bank(8, 100, true),
    Object::Bank(3, 4, true),
    Object::Bank(4, 6, false),
];

#[test]
fn longer_histories_agree_with_the_general_search() {
    for object in OBJECTS {
        let (count, mut verdicts) = ((cases() as u64 / 1000).max(12), BTreeMap::<&str, u64>::new());
        for seed in 0..count {
            let (clients, timeouts) = (2 + seed as usize % 4, [0, 5, 20][seed as usize % 3]);
            let mut rows = Workload { object, operations: 20 + seed as usize % 40, clients, timeouts }.rows(seed);
            make_stale(&mut rows, seed as usize % 5);
            let history = history(&rows);
            let [ours, general] = [Engine::Auto, Engine::Frontier].map(|one| object.decide(&history, one, 1 << 17));
            if ![ours.id(), general.id()].contains(&"unknown") {
                assert_eq!(ours.id(), general.id(), "{object:?}, case {seed}: {ours:?}\n{general:?}");
                *verdicts.entry(ours.id()).or_default() += 1;
            }
        }
        let is_tested = |verdict| verdicts.get(verdict).is_some_and(|&found| found > count / 10);
        assert!(is_tested("holds") && is_tested("violated"), "{object:?} tests too little: {verdicts:?}");
    }
}

#[test]
fn long_histories_with_timeouts_take_a_linear_number_of_steps() {
    const OPERATIONS: usize = 3_000;
    const STEPS: u64 = 1_000 * OPERATIONS as u64;
    for (seed, object) in (1..).zip(OBJECTS) {
        let timeouts = if matches!(object, Object::Register(..)) { 10 } else { 1 };
        let mut rows = Workload { object, operations: OPERATIONS, clients: 10, timeouts }.rows(seed);
        assert_eq!(object.decide(&history(&rows), Engine::Auto, STEPS).id(), "holds", "{object:?}");
        // Where few states recur, an old one may be right again.
        if let Object::Register(0, _) | Object::Counter(1) | Object::Bank(8, ..) = object {
            let stale = make_stale(&mut rows, 100);
            let history = history(&rows);
            let Verdict::Violated(found) = object.decide(&history, Engine::Auto, STEPS) else { panic!("{object:?}") };
            let shown = &found[0].operations;
            assert!(shown.len() <= 12, "{object:?}: {found:?}");
            assert!(shown.iter().any(|&op| Some(history.operation(op).call) == stale), "{object:?}: {found:?}");
        }
    }
}

#[test]
fn few_values_with_many_clients_and_timeouts_take_a_linear_number_of_steps() {
    for (seed, has_refusals) in [(1, false), (2, false), (3, true)] {
        let object = Object::Register(5, has_refusals);
        let rows = Workload { object, operations: 3_000, clients: 30, timeouts: 5 }.rows(seed);
        let verdict = object.decide(&history(&rows), Engine::Auto, 1_000_000);
        assert_eq!((verdict.id(), engine(&verdict)), ("holds", "repair"), "seed {seed}");
    }
}

#[test]
fn few_values_agree_with_the_general_search() {
    let (count, mut verdicts) = ((cases() as u64 / 1000).max(10), BTreeMap::<(&str, &str), u64>::new());
    for seed in 0..count {
        let object = Object::Register(5, seed % 3 == 0);
        let mut rows = Workload { object, operations: 600, clients: 2 + seed as usize % 2, timeouts: 1 }.rows(seed);
        make_stale(&mut rows, seed as usize % 5);
        let history = history(&rows);
        let [ours, general] = [Engine::Auto, Engine::Frontier].map(|one| object.decide(&history, one, 1 << 19));
        if ![ours.id(), general.id()].contains(&"unknown") {
            assert_eq!(ours.id(), general.id(), "case {seed}: {ours:?}\n{general:?}");
            *verdicts.entry((ours.id(), engine(&ours))).or_default() += 1;
        }
    }
    let is_tested = |verdict| verdicts.get(&(verdict, "likely-sources")).is_some_and(|&found| found > count / 20);
    assert!(is_tested("holds") && is_tested("violated"), "it tests too little: {verdicts:?}");
}

#[test]
#[ignore = "slow"]
fn many_clients_with_timeouts_take_a_linear_number_of_steps() {
    let counter = Object::Counter(1);
    let mut undecided = Vec::new();
    for (object, clients, timeouts) in [
        (counter, 20, 1),
        (counter, 20, 10),
        (Object::Bank(8, 100, true), 20, 1),
        (Object::Register(0, true), 20, 10),
        (Object::Register(0, true), 20, 1),
    ] {
        let workload = Workload { object, operations: 10_000, clients, timeouts };
        for seed in 1..=3 {
            let verdict = object.decide(&history(&workload.rows(seed)), Engine::Auto, 10_000_000);
            undecided.extend((verdict.id() != "holds").then(|| format!("{workload:?}, seed {seed}: {}", verdict.id())));
        }
    }
    assert_eq!(undecided, Vec::<String>::new());
}

/// A swap that was refused although nothing else happened meanwhile, after many timeouts that could not have helped it.
#[test]
fn a_wrong_refusal_is_found_late_in_a_long_history() {
    let object = Object::Register(0, true);
    let mut rows = Workload { object, operations: 3_000, clients: 10, timeouts: 10 }.rows(1);
    let end = rows.iter().filter_map(|row| row.ret).max().expect("some returned") + 100;
    let last = [("write", int(-1), NIL), ("cas", pair(-1, -2), false.into()), ("read", NIL, int(-1))];
    for (call, (function, input, output)) in (end..).step_by(2).zip(last) {
        let completion = Some(Completion::Ok(output));
        rows.push(Row { process: 1 << 20, function, key: 0, input, call, ret: Some(call + 1), completion });
    }
    let history = history(&rows);
    let Verdict::Violated(found) = object.decide(&history, Engine::Auto, 3_000_000) else { panic!("-1 was there") };
    assert_eq!(found[0].operations, (history.len() as u32 - 3..history.len() as u32).collect::<Vec<_>>());
}

/// A clock for each operation, with a counter for each of 200 clients, would take 4 MB.
#[test]
fn many_clients_need_no_vector_clocks() {
    let options = [("initial".to_owned(), int(0))];
    let budget = Budget { bytes: Some(1 << 20), steps: Some(1 << 20), ..Budget::default() };
    let query = Query { model: Some("kv"), options: &options, budget, ..Query::default() };
    for seed in 1..=crate::sized(1, 3) {
        let mut rows = Workload { object: Object::Store(10), operations: 5_000, clients: 200, timeouts: 0 }.rows(seed);
        make_stale(&mut rows, 25);
        let stale = history(&rows);
        let end = rows.iter().filter_map(|row| row.ret).max().expect("some returned") + 1;
        let own = [("put", int(-1), NIL), ("put", int(-2), NIL), ("get", NIL, int(-1))];
        for (call, (function, input, output)) in (end..).step_by(2).zip(own) {
            let completion = Some(Completion::Ok(output));
            rows.push(Row { process: 7, function, key: 3, input, call, ret: Some(call + 1), completion });
        }
        let own = history(&rows);
        let verdicts = |history: &History, levels: &[&str]| {
            let prepared = prepare(history, &query).expect("the model exists");
            levels.iter().map(|level| prepared.check(level).expect(level).verdict.id()).collect::<Vec<_>>().join(" ")
        };
        let found = verdicts(&stale, &["linearizable", "sequential", "causal-memory", "causal"]);
        assert_eq!(found, "violated holds holds holds", "seed {seed}");
        let found = verdicts(&own, &["sequential", "causal-convergence", "causal", "pram"]);
        assert_eq!(found, "violated violated violated violated", "seed {seed}");
        let Verdict::Violated(found) = check(&own, &Query { property: "causal", ..query.clone() }).unwrap().verdict
        else {
            panic!("it was violated before")
        };
        assert_eq!(found[0].operations, [5_000, 5_001, 5_002]);
    }
}
