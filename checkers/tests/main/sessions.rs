//! Session guarantees agree with an oracle that tries every version order, and linearizable histories satisfy all of
//! them.

use crate::agree::{NIL, SHAPES, Use, answers, calls, cases, int, or_nil, pair, puts_and_takes, values};
use crate::generate::{Random, history};
use crate::weak::{Act, acts, judge_legal_results};
use causet_checkers::explain::{Style, text};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::*;
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, prepare};

const GUARANTEES: [&str; 4] = ["read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"];

/// Whether some choice of returned writes and some version order satisfy the guarantee.
fn holds(acts: &[Act], guarantee: &str, saw: &mut Vec<usize>) -> bool {
    let at = saw.len();
    if at == acts.len() {
        let mut keys: Vec<&Value> = acts.iter().map(|act| &act.key).collect();
        keys.sort();
        keys.dedup();
        return keys.into_iter().all(|key| has_order(acts, guarantee, saw, key));
    }
    let act = &acts[at];
    let sources: Vec<usize> = match act.is_write {
        true => vec![at + 1],
        false => {
            let writes =
                acts.iter().enumerate().filter(|(_, w)| w.is_write && w.key == act.key && w.value == act.value);
            let initial = act.value.is_nil().then_some(0);
            initial.into_iter().chain(writes.map(|(write, _)| write + 1)).collect()
        }
    };
    sources.into_iter().any(|version| {
        saw.push(version);
        let holds = holds(acts, guarantee, saw);
        saw.pop();
        holds
    })
}

/// Whether the versions of a key have an order.
fn has_order(acts: &[Act], guarantee: &str, saw: &[usize], key: &Value) -> bool {
    let before = |a: usize, b: usize| a < b && acts[a].process == acts[b].process && acts[a].returned;
    let here = |a: usize| acts[a].key == *key;
    // Pairs of versions; the second one is newer than the first or the same.
    let mut asked: Vec<(usize, usize)> = Vec::new();
    for b in (0..acts.len()).filter(|&b| here(b)) {
        for a in 0..acts.len() {
            if acts[b].is_write {
                if before(a, b) && here(a) {
                    if saw[a] == saw[b] {
                        return false;
                    }
                    asked.push((saw[a], saw[b]));
                }
                continue;
            }
            let own = before(a, b) && here(a);
            match guarantee {
                "read-your-writes" if own && acts[a].is_write => asked.push((saw[a], saw[b])),
                "monotonic-reads" if own && !acts[a].is_write => asked.push((saw[a], saw[b])),
                "monotonic-writes" | "writes-follow-reads" if before(a, b) && !acts[a].is_write && saw[a] > 0 => {
                    let write = saw[a] - 1;
                    let wanted = |c: usize| acts[c].is_write == (guarantee == "monotonic-writes");
                    let seen = (0..acts.len()).filter(|&c| before(c, write) && here(c) && wanted(c));
                    asked.extend(seen.map(|c| (saw[c], saw[b])));
                }
                _ => {}
            }
        }
    }
    let versions: Vec<usize> = (0..acts.len()).filter(|&a| here(a) && acts[a].is_write).map(|a| a + 1).collect();
    permuted(&mut vec![0], &versions, &|order| {
        let place = |version: usize| order.iter().position(|&other| other == version);
        asked.iter().all(|&(old, new)| place(old) <= place(new))
    })
}

fn permuted(order: &mut Vec<usize>, versions: &[usize], fits: &dyn Fn(&[usize]) -> bool) -> bool {
    if order.len() == versions.len() + 1 {
        return fits(order);
    }
    versions.iter().any(|&version| {
        !order.contains(&version) && {
            order.push(version);
            let found = permuted(order, versions, fits);
            order.pop();
            found
        }
    })
}

/// Typical behavior of clients (process, key, whether it is a write): one client replies to another, and a third reads
/// the reply and then the question; one writes two keys, and another reads them in reverse; one writes, and another
/// reads.
const SCENES: [&[(usize, usize, bool)]; 3] = [
    &[(0, 0, true), (1, 0, false), (1, 1, true), (2, 1, false), (2, 0, false)],
    &[(0, 0, true), (0, 1, true), (1, 1, false), (1, 0, false)],
    &[(0, 0, true), (0, 0, true), (1, 0, false), (1, 0, false)],
];

/// Clients of replicas that lag behind; some replicas also lose or reorder writes.
fn weak(mut builder: HistoryBuilder, random: &mut Random, distinct: bool) -> History {
    let mut written = vec![vec![NIL]; 2];
    let scene = SCENES[random.below(SCENES.len())];
    for i in 0..3 + random.below(5) {
        let any = (random.below(3), random.below(2), random.chance(45));
        let (process, key, is_write) = if random.chance(85) { scene[i % scene.len()] } else { any };
        let process = ["a", "b", "c"][process];
        let value = match is_write {
            true => int(if distinct { i as i64 } else { random.below(2) as i64 }),
            false => written[key][random.below(written[key].len())].clone(),
        };
        let (function, input, output) =
            if is_write { ("put", value.clone(), NIL) } else { ("get", NIL, value.clone()) };
        if is_write {
            written[key].push(value);
        }
        let call = 2 * i as i64;
        let (ret, completion) = match random.below(12) {
            0 => (None, Completion::Info),
            1 => (None, Completion::Ok(output)),
            _ => (Some(call + 1), Completion::Ok(output)),
        };
        let key = Value::str(["x", "y"][key]);
        builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

#[test]
fn legal_results_agree_with_every_version_order() {
    // The scenes leave most reads with only one legal result.
    let with_another_write = || {
        let mut builder = HistoryBuilder::new();
        let (key, input, completion) = (Value::str("x"), int(9), Completion::Ok(NIL));
        let put = Complete { process: "d", function: "put", key, input, call: 0, ret: Some(1), completion };
        builder.operation(put).unwrap();
        builder
    };
    for guarantee in GUARANTEES {
        let histories = (0..crate::sized(2_000, 40_000))
            .map(|seed| weak(with_another_write(), &mut Random(seed ^ 0x1E6A1), seed % 4 > 0));
        let is_allowed = |acts: &[Act]| holds(acts, guarantee, &mut Vec::new());
        let listed = histories.filter(|history| judge_legal_results(history, guarantee, &is_allowed)).count();
        assert!(listed > 5, "{guarantee}: {listed}");
    }
}

#[test]
fn guarantees_agree_with_every_version_order() {
    let mut counts = [[0; 2]; 4];
    for seed in 0..(cases() as u64 / 10).max(1_500) {
        let distinct = seed % 4 > 0;
        let history = weak(HistoryBuilder::new(), &mut Random(seed ^ 0x5E55), distinct);
        let query = Query { model: Some("kv"), ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        for (at, guarantee) in GUARANTEES.into_iter().enumerate() {
            let outcome = prepared.check(guarantee).unwrap();
            let expected = holds(&acts(&history), guarantee, &mut Vec::new());
            let context = || format!("{guarantee}, case {seed}: {expected}, {:?}\n{history:#?}", outcome.verdict);
            match &outcome.verdict {
                Verdict::Holds(_) => assert!(expected, "{}", context()),
                Verdict::Violated(_) => assert!(!expected, "{}", context()),
                Verdict::Unknown(_) => panic!("{}", context()),
            }
            counts[at][usize::from(expected)] += 1;
        }
    }
    assert!(
        counts.iter().flatten().all(|&count| count > cases().max(15_000) / 2000),
        "too little is tested: {counts:?}"
    );
}

/// Linearizable histories of a model, and the share of them on which all four guarantees are decided.
fn implied<M: Model>(id: &str, options: &[(String, Value)], model: &M, domain: &dyn Fn(usize, usize) -> Vec<Use>) {
    let (mut linearizable, mut decided) = (0, 0);
    for seed in 0..cases() as u64 / 50 {
        let history = history(&mut Random(seed ^ 0x1312), model, SHAPES[seed as usize % SHAPES.len()], domain);
        let query = Query { model: Some(id), options, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        if !matches!(prepared.check("linearizable").unwrap().verdict, Verdict::Holds(_)) {
            continue;
        }
        linearizable += 1;
        for guarantee in GUARANTEES {
            match prepared.check(guarantee).unwrap().verdict {
                Verdict::Holds(_) => decided += 1,
                Verdict::Unknown(_) => {}
                Verdict::Violated(found) => panic!("{id}, {guarantee}, case {seed}: {found:#?}\n{history:#?}"),
            }
        }
    }
    assert!(decided > linearizable / 10, "{id}: {decided} of 4 · {linearizable} decided");
}

#[test]
fn linearizable_histories_have_all_guarantees() {
    implied("register", &[], &Register::default(), &|i, n| {
        answers("read", or_nil(values(n))).chain([("write", int(i as i64), NIL)]).collect()
    });
    let initial = [("initial".to_owned(), int(0))];
    implied("cas-register", &initial, &CasRegister { initial: int(0) }, &|i, n| {
        let cas = values(n).into_iter().map(|old| ("cas", Value::list([old, int(i as i64 + 1)]), true.into()));
        answers("read", values(n)).chain(cas).collect()
    });
    implied("multi-register", &[], &MultiRegister::default(), &|i, n| {
        let part = |f: &str, key: &str, value: Value| Value::list([Value::str(f), Value::str(key), value]);
        let mut uses = Vec::new();
        for (a, b) in or_nil(values(n)).into_iter().flat_map(|a| [(a.clone(), NIL), (NIL, a.clone()), (a.clone(), a)]) {
            let look = |a, b| Value::list([part("r", "x", a), part("r", "y", b)]);
            let change = |a| Value::list([part("r", "x", a), part("w", "y", int(i as i64))]);
            uses.push(("txn", look(NIL, NIL), look(a.clone(), b)));
            uses.push(("txn", change(NIL), change(a)));
        }
        let both = Value::list([part("w", "x", int(i as i64)), part("w", "y", int(i as i64))]);
        uses.push(("txn", both.clone(), both));
        uses
    });
    implied("g-set", &[], &Set { grow_only: true }, &|i, n| {
        let lists = (0..=i as i64).map(|end| ("read", NIL, Value::list((0..end).map(int))));
        let contains =
            values(n).into_iter().flat_map(|v| [true, false].map(|there| ("contains", v.clone(), there.into())));
        lists.chain(contains).chain(calls("add", [int(i as i64)])).collect()
    });
    implied("append-log", &[], &AppendLog::default(), &|i, _| {
        let log = |end: i64| Value::list((0..end).map(|v| pair(v, v)));
        (0..=i as i64).map(|end| ("read", NIL, log(end))).chain([("append", int(i as i64), NIL)]).collect()
    });
    implied("fifo-queue", &[], &FifoQueue, &|i, n| puts_and_takes("enqueue", "dequeue", i, n, true));
}

/// Sequential operations: process, function, key, value.
fn told(rows: &[(&str, &str, &str, i64)], guarantee: &str) -> String {
    let mut builder = HistoryBuilder::new();
    for &(process, function, key, value) in rows {
        let value = if value == 0 { NIL } else { int(value) };
        let (input, output) = if function == "put" { (value, NIL) } else { (NIL, value) };
        builder.invoke(process, function, Value::str(key), input, None).unwrap();
        builder.complete(process, function, Completion::Ok(output), None).unwrap();
    }
    let history = builder.finish();
    let query = Query { model: Some("kv"), start_is_known: true, ..Query::default() };
    match prepare(&history, &query).unwrap().check(guarantee).unwrap().verdict {
        Verdict::Violated(found) => text(&history, &found[0], Style { width: 100, ascii: true }),
        other => other.id().to_owned(),
    }
}

#[test]
fn violations_are_explained() {
    let own = told(&[("a", "put", "x", 1), ("a", "put", "x", 2), ("a", "get", "x", 1)], "read-your-writes");
    let expected = "\
stale read of \"x\": get returned 1, but put 2 had completed earlier
- no order of the writes fits these 3 operations
- process a called `put 2` after `put 1`, so its value is newer
- process a called `get → 1` after `put 2`, so it had to see that value or a newer one
x  a  |- put 1 -|
   a              |- put 2 -|
   a                          |- get -> 1 -|   X no valid order has this operation
";
    assert_eq!(own, expected, "\n{own}");
    let back = [("a", "put", "x", 1), ("a", "put", "x", 2), ("b", "get", "x", 2), ("b", "get", "x", 1)];
    assert_eq!(told(&back, "read-your-writes"), "holds");
    assert!(told(&back, "monotonic-reads").contains("process b called `get → 1` after `get → 2`"));
    // The reply is visible, but the question is not.
    let reply =
        [("a", "put", "x", 1), ("b", "get", "x", 1), ("b", "put", "y", 2), ("c", "get", "y", 2), ("c", "get", "x", 0)];
    assert_eq!(["read-your-writes", "monotonic-reads", "monotonic-writes"].map(|id| told(&reply, id)), ["holds"; 3]);
    let text = told(&reply, "writes-follow-reads");
    assert!(
        text.contains("process c saw `put 2` by `get → 2`, and process b had called `get → 1` before that"),
        "{text}"
    );
    let order = [("a", "put", "x", 1), ("a", "put", "y", 2), ("c", "get", "y", 2), ("c", "get", "x", 0)];
    assert!(told(&order, "monotonic-writes").contains("process a had called `put 1` before that"));
}

#[test]
fn processes_that_read_each_others_later_writes_are_no_surprise() {
    let circle = [("a", "get", "x", 2), ("b", "get", "x", 1), ("a", "put", "x", 1), ("b", "put", "x", 2)];
    assert!(GUARANTEES.iter().all(|guarantee| told(&circle, guarantee).contains("no order of the writes fits")));
}

/// An aborted read: it returned the value of a failed operation.
#[test]
fn values_of_failed_operations_are_recognised() {
    let mut builder = HistoryBuilder::new();
    builder.invoke("a", "put", NIL, int(1), None).unwrap();
    builder.complete("a", "put", Completion::Fail, None).unwrap();
    builder.invoke("b", "get", NIL, NIL, None).unwrap();
    builder.complete("b", "get", Completion::Ok(int(1)), None).unwrap();
    let history = builder.finish();
    let query = Query { model: Some("kv"), ..Query::default() };
    let verdict = prepare(&history, &query).unwrap().check("monotonic-reads").unwrap().verdict;
    let Verdict::Violated(found) = verdict else { panic!("{verdict:?}") };
    assert_eq!((found[0].because[0].kind, &found[0].operations[..]), ("aborted-read", &[1, 0][..]));
}
