//! The models of versioned stores, concurrent maps and leases: against the oracle, and against simulated stores that share no
//! code with them. Those histories are checked without naming a model.

use crate::agree::{NIL, Use, agree, answers, calls, int, or_nil, pair, values};
use crate::generate::Random;
use causet_checkers::history::{Completion, History, HistoryBuilder, Value};
use causet_checkers::models::{ConcurrentMap, Lease, Options, VersionedKv};
use causet_checkers::{Query, check};

fn fields(pairs: &[(&str, Value)]) -> Value {
    Value::map(pairs.iter().map(|(name, value)| (Value::str(name), value.clone())))
}

#[test]
fn versioned_stores_agree_with_the_oracle() {
    for scheme in ["counted", "increasing", "opaque"] {
        let model = VersionedKv::new(&Options(&[("versions".to_owned(), scheme.into())])).unwrap();
        agree(scheme, 80, &model, &|_, _| {
            let mut uses: Vec<Use> = answers("get", or_nil(values(2))).chain(calls("delete", [NIL])).collect();
            for (value, version) in (0..2).flat_map(|value| (1..4).map(move |version| (int(value), int(version)))) {
                uses.push(("get", NIL, fields(&[("value", value.clone()), ("version", version.clone())])));
                uses.push(("put", value.clone(), fields(&[("version", version.clone())])));
                let conditional = fields(&[("value", value), ("if-version", int(version.as_int().unwrap() - 1))]);
                uses.extend([true.into(), false.into(), version].map(|output| ("put", conditional.clone(), output)));
            }
            uses
        });
    }
}

#[test]
fn maps_agree_with_the_oracle() {
    let model = ConcurrentMap::default();
    agree("map", 40, &model, &|_, _| {
        let mut uses: Vec<Use> =
            answers("get", or_nil(values(2))).chain(answers("load-and-delete", or_nil(values(2)))).collect();
        for flag in [true, false].map(Value::Bool) {
            uses.extend([
                ("delete", NIL, flag.clone()),
                ("contains", NIL, flag.clone()),
                ("cas", pair(0, 1), flag.clone()),
            ]);
            uses.extend(["put-if-absent", "replace", "compare-and-delete"].map(|name| (name, int(1), flag.clone())));
        }
        for (value, seen) in
            values(2).into_iter().flat_map(|value| or_nil(values(2)).into_iter().map(move |seen| (value.clone(), seen)))
        {
            uses.extend(["put-if-absent", "swap", "load-or-store"].map(|name| (name, value.clone(), seen.clone())));
        }
        uses
    });
}

#[test]
fn leases_agree_with_the_oracle() {
    agree("lease", 40, &Lease::default(), &|_, _| {
        let mut uses: Vec<Use> =
            answers("acquire", or_nil(values(5))).chain(answers("read", or_nil(values(2)))).collect();
        for (token, flag) in (0..3).flat_map(|token| [true, false].map(|flag| (token, Value::Bool(flag)))) {
            uses.extend(["renew", "release"].map(|name| (name, int(token), flag.clone())));
            uses.push(("write", pair(token, token % 2), flag));
        }
        uses
    });
}

/// A store with one key, and what its clients remember.
trait Store {
    fn request(&mut self, random: &mut Random, client: usize, fresh: Value) -> (&'static str, Value);
    /// With `is_faulty`, the store has its bug in this step.
    fn execute(&mut self, random: &mut Random, function: &str, input: &Value, is_faulty: bool) -> Value;
    fn learn(&mut self, _client: usize, _function: &str, _output: &Value) {}
}

/// Three clients whose calls, effects and returns interleave. Some requests and responses are lost.
fn simulate(mut store: impl Store, seed: u64, has_bug: bool) -> History {
    let (mut random, mut builder) = (Random(seed), HistoryBuilder::new());
    let mut pending: [Option<(&str, Value, Option<Value>)>; 3] = Default::default();
    let mut names = [0, 1, 2];
    for step in 0..240 {
        let client = random.below(3);
        let process = names[client].to_string();
        match pending[client].take() {
            None => {
                let (function, input) = store.request(&mut random, client, int(1000 + step));
                builder.invoke(&process, function, "k".into(), input.clone(), None).unwrap();
                pending[client] = Some((function, input, None));
            }
            Some((function, ..)) if random.chance(2) => {
                builder.complete(&process, function, Completion::Info, None).unwrap();
                names[client] += 3;
            }
            Some((function, input, None)) => {
                let is_faulty = has_bug && random.chance(50);
                let output = store.execute(&mut random, function, &input, is_faulty);
                pending[client] = Some((function, input, Some(output)));
            }
            Some((function, _, Some(output))) => {
                store.learn(client, function, &output);
                builder.complete(&process, function, Completion::Ok(output), None).unwrap();
            }
        }
    }
    builder.finish()
}

/// A right store always holds, and one with the bug is nearly always violated.
fn judge<S: Store>(model: &str, new: impl Fn() -> S) {
    let verdict = |seed, has_bug| {
        let outcome = check(&simulate(new(), seed, has_bug), &Query::default()).unwrap();
        assert_eq!(outcome.model, model);
        outcome.verdict
    };
    for seed in 0..crate::sized(4, 40) {
        assert_eq!(verdict(seed, false).id(), "holds", "{model} {seed}: {:?}", verdict(seed, false));
    }
    let runs = crate::sized(10, 20);
    let found = (0..runs).filter(|seed| verdict(*seed, true).id() == "violated").count() as u64;
    assert!(10 * found >= 9 * runs, "{model}: the bug was found in {found} of {runs} runs");
}

fn part<'v>(map: &'v Value, name: &str) -> Option<&'v Value> {
    let Value::Map(pairs) = map else { return None };
    pairs.iter().find(|pair| pair.0.as_str() == Some(name)).map(|pair| &pair.1)
}

/// Its bug is that it does not compare the version.
struct Versions {
    /// The names of the condition and of the version.
    names: (&'static str, &'static str),
    version_of: fn(u64, &Value) -> Value,
    puts_report: bool,
    changes: u64,
    current: Option<(Value, Value)>,
    known: [Option<Value>; 3],
}

impl Store for Versions {
    fn request(&mut self, random: &mut Random, client: usize, fresh: Value) -> (&'static str, Value) {
        // Few values make etags that are hashes of the content repeat.
        let value = if self.names.1 == "etag" { int(1 + random.below(4) as i64) } else { fresh };
        let expected = self.known[client].clone().unwrap_or(int(0));
        if random.chance(45) { ("get", NIL) } else { ("put", fields(&[("value", value), (self.names.0, expected)])) }
    }

    fn execute(&mut self, _: &mut Random, function: &str, input: &Value, is_faulty: bool) -> Value {
        if function == "get" {
            return self
                .current
                .clone()
                .map_or(NIL, |(value, version)| fields(&[("value", value), (self.names.1, version)]));
        }
        let own = self.current.as_ref().map_or(int(0), |current| current.1.clone());
        if part(input, self.names.0) != Some(&own) && !is_faulty {
            return false.into();
        }
        self.changes += 1;
        let value = part(input, "value").unwrap().clone();
        let version = (self.version_of)(self.changes, &value);
        self.current = Some((value, version.clone()));
        if self.puts_report { fields(&[(self.names.1, version)]) } else { true.into() }
    }

    fn learn(&mut self, client: usize, _: &str, output: &Value) {
        self.known[client] = part(output, self.names.1).cloned().or(self.known[client].take());
    }
}

#[test]
fn a_store_that_ignores_its_conditions_is_found() {
    type Kind = ((&'static str, &'static str), fn(u64, &Value) -> Value);
    let kinds: [Kind; 4] = [
        (("if-version", "version"), |changes, _| int(changes as i64)),
        (("expected_revision", "revision"), |changes, _| int((changes * changes + 7) as i64)),
        (("if_match", "etag"), |changes, _| Value::str(&format!("e{:x}", Random(changes).next()))),
        (("if_match", "etag"), |_, value| Value::str(&format!("hash-{value}"))),
    ];
    for ((names, version_of), puts_report) in kinds.into_iter().flat_map(|kind| [(kind, true), (kind, false)]) {
        let known = || [None, None, None];
        judge("versioned-kv", || Versions {
            names,
            version_of,
            puts_report,
            changes: 0,
            current: None,
            known: known(),
        });
    }
}

/// Its bug is that it decides by the value before the last change.
#[derive(Default)]
struct Map {
    /// Whether results are those of Go, and not those of Java.
    has_flags: bool,
    value: Option<Value>,
    earlier: Option<Value>,
}

impl Store for Map {
    fn request(&mut self, random: &mut Random, _: usize, fresh: Value) -> (&'static str, Value) {
        let go = ["get", "load-and-delete", "load-or-store", "swap"];
        let java = ["get", "delete", "put-if-absent", "put", "replace"];
        let names = if self.has_flags { &go[..] } else { &java[..] };
        let at = random.below(names.len());
        (names[at], if at < 2 { NIL } else { fresh })
    }

    fn execute(&mut self, _: &mut Random, function: &str, input: &Value, is_faulty: bool) -> Value {
        let is_stale = is_faulty && matches!(function, "load-or-store" | "put-if-absent");
        let seen = if is_stale { self.earlier.clone() } else { self.value.clone() };
        let next = match (function, &seen) {
            ("delete" | "load-and-delete", _) => None,
            ("swap" | "put", _) | ("load-or-store" | "put-if-absent", None) | ("replace", Some(_)) => {
                Some(input.clone())
            }
            _ => self.value.clone(),
        };
        if next != self.value {
            self.earlier = std::mem::replace(&mut self.value, next);
        }
        let otherwise = if function == "load-or-store" { input.clone() } else { int(0) };
        match self.has_flags {
            true => Value::list([seen.clone().unwrap_or(otherwise), seen.is_some().into()]),
            false => seen.unwrap_or_default(),
        }
    }
}

#[test]
fn a_map_whose_insertions_are_not_atomic_is_found() {
    for has_flags in [false, true] {
        judge("map", || Map { has_flags, ..Map::default() });
    }
}

/// Its bug is that it accepts any token for one function.
#[derive(Default)]
struct Leases {
    careless: &'static str,
    last: i64,
    holder: Option<i64>,
    value: Value,
    tokens: [Option<i64>; 3],
}

impl Store for Leases {
    fn request(&mut self, random: &mut Random, client: usize, fresh: Value) -> (&'static str, Value) {
        match (self.tokens[client], random.below(10)) {
            (None, _) | (_, 0..3) => ("acquire", NIL),
            (Some(token), 3..6) => ("write", Value::list([int(token), fresh])),
            (Some(token), 6..8) => ("renew", int(token)),
            (Some(token), 8) => ("release", int(token)),
            _ => ("read", NIL),
        }
    }

    fn execute(&mut self, random: &mut Random, function: &str, input: &Value, is_faulty: bool) -> Value {
        self.holder = self.holder.filter(|_| !random.chance(15));
        let token = input.as_pair().map_or(input, |pair| pair.0).as_int();
        let is_valid = token == self.holder || is_faulty && function == self.careless;
        match function {
            "acquire" if self.holder.is_some() => return false.into(),
            "acquire" => {
                self.last += 1 + random.below(3) as i64;
                self.holder = Some(self.last);
                return int(self.last);
            }
            "read" => return self.value.clone(),
            "write" if is_valid => self.value = input.as_pair().unwrap().1.clone(),
            "release" if is_valid => self.holder = None,
            _ => {}
        }
        is_valid.into()
    }

    fn learn(&mut self, client: usize, function: &str, output: &Value) {
        self.tokens[client] = output.as_int().filter(|_| function == "acquire").or(self.tokens[client]);
    }
}

#[test]
fn a_lease_that_accepts_an_old_token_is_found() {
    for careless in ["write", "renew"] {
        judge("lease", || Leases { careless, ..Leases::default() });
    }
}
