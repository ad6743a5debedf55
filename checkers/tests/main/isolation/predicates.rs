//! Deletes, predicate reads, initial rows and commit versions, against an oracle that tries every order of commits and every
//! state that a read may have seen.

use crate::generate::Random;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, check};

/// The value of each key; 0 is absent.
type Rows = [i64; 3];

#[derive(Clone, Copy, Debug)]
enum Step {
    Read(usize, i64),
    /// 0 deletes.
    Write(usize, i64),
    /// The rows whose value has this parity, or all; the others are 0.
    Select(Option<i64>, Rows),
}

#[derive(Clone, Debug)]
struct Txn {
    steps: Vec<Step>,
    version: Option<i64>,
}

fn selected(parity: Option<i64>, rows: Rows) -> Rows {
    rows.map(|value| if parity.is_none_or(|parity| value % 2 == parity) { value } else { 0 })
}

impl Txn {
    fn written(&self, key: usize) -> Option<i64> {
        written(&self.steps, key)
    }

    /// Whether each read fits `snapshot`. `is_free` says which may instead have seen any of the `states`: it gets whether the
    /// read is the absence of a row from a result.
    fn fits(&self, snapshot: Rows, states: &[Rows], is_free: fn(bool) -> bool) -> bool {
        self.steps.iter().enumerate().all(|(at, step)| {
            let may_see =
                |key: usize, is_absence: bool, fits: &dyn Fn(i64) -> bool| match written(&self.steps[..at], key) {
                    Some(own) => fits(own),
                    None if is_free(is_absence) => states.iter().any(|state| fits(state[key])),
                    None => fits(snapshot[key]),
                };
            match *step {
                Step::Write(..) => true,
                Step::Read(key, seen) => may_see(key, false, &|value| value == seen),
                Step::Select(parity, seen) => (0..3)
                    .all(|key| may_see(key, seen[key] == 0, &|value| selected(parity, [value; 3])[0] == seen[key])),
            }
        })
    }
}

fn written(steps: &[Step], key: usize) -> Option<i64> {
    steps
        .iter()
        .rev()
        .find_map(|step| if let Step::Write(own, value) = *step { (own == key).then_some(value) } else { None })
}

/// Whether the transactions that are `left` can commit after those that are `done`, which have led through `states`.
fn holds(level: &str, done: &[&Txn], left: &[&Txn], states: &[Rows]) -> bool {
    left.is_empty()
        || (0..left.len()).any(|at| {
            let (txn, last) = (left[at], states[states.len() - 1]);
            let clashes = |other: &&Txn| (0..3).any(|key| txn.written(key).and(other.written(key)).is_some());
            let is_late =
                done.iter().any(|other| clashes(other) && txn.version.is_some() && other.version > txn.version);
            let fits = match level {
                "serializable" => txn.fits(last, states, |_| false),
                "repeatable-read" => txn.fits(last, states, |is_absence| is_absence),
                "read-committed" => txn.fits(last, states, |_| true),
                _ => (0..states.len())
                    .any(|start| !done[start..].iter().any(clashes) && txn.fits(states[start], states, |_| false)),
            };
            let after = std::array::from_fn(|key| txn.written(key).unwrap_or(last[key]));
            let left = [&left[..at], &left[at + 1..]].concat();
            !is_late && fits && holds(level, &[done, &[txn]].concat(), &left, &[states, &[after]].concat())
        })
}

fn generate(random: &mut Random) -> (Rows, Vec<Txn>) {
    let mut states = vec![[(); 3].map(|()| random.below(3) as i64)];
    let (mut txns, mut fresh, has_versions) = (Vec::new(), 2, random.chance(40));
    for place in 0..2 + random.below(4) {
        let mut after = states[place];
        let mut seen = states[if random.chance(50) { place } else { random.below(place + 1) }];
        let mut steps = Vec::new();
        for _ in 0..1 + random.below(3) {
            if random.chance(15) {
                seen = states[random.below(place + 1)];
            }
            seen = std::array::from_fn(|key| written(&steps, key).unwrap_or(seen[key]));
            let (key, parity) = (random.below(3), [None, Some(0), Some(1)][random.below(3)]);
            fresh += 1 + random.below(2) as i64;
            steps.push(match random.below(7) {
                0 => Step::Read(key, seen[key]),
                1..4 => Step::Select(parity, selected(parity, seen)),
                choice => {
                    after[key] = if choice == 4 { 0 } else { fresh };
                    Step::Write(key, after[key])
                }
            });
        }
        let version = if random.chance(70) { place } else { random.below(5) } as i64;
        txns.push(Txn { steps, version: (has_versions && random.chance(90)).then_some(version) });
        states.push(after);
    }
    (states[0], txns)
}

fn history(initial: Rows, txns: &[Txn]) -> History {
    let value = |value: i64| if value == 0 { Value::Nil } else { Value::Int(value) };
    let rows =
        |rows: Rows| Value::map((0..).zip(rows).filter(|row| row.1 != 0).map(|(key, it)| (Value::Int(key), value(it))));
    let step = |step: &Step| match *step {
        Step::Read(key, seen) => Value::list(["r".into(), Value::Int(key as i64), value(seen)]),
        Step::Write(key, 0) => Value::list(["delete".into(), Value::Int(key as i64)]),
        Step::Write(key, new) => Value::list(["insert".into(), Value::Int(key as i64), value(new)]),
        Step::Select(parity, seen) => {
            let predicate = parity.map_or(true.into(), |it| Value::list(["mod".into(), 2.into(), it.into()]));
            Value::list(["rp".into(), predicate, rows(seen)])
        }
    };
    let recorded = |txn: &Txn| {
        let commit = txn.version.map(|version| Value::list(["commit-version".into(), version.into()]));
        ("txn", Value::list(txn.steps.iter().map(step).chain(commit)))
    };
    let mut builder = HistoryBuilder::new();
    for ((function, input), at) in [("init", rows(initial))].into_iter().chain(txns.iter().map(recorded)).zip(0..) {
        let (process, completion) = (&*format!("p{at}"), Completion::Ok(input.clone()));
        let (call, ret) = if at == 0 { (0, Some(1)) } else { (1 + at, Some(20)) };
        builder.operation(Complete { process, function, key: Value::Nil, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

#[test]
fn predicate_reads_and_commit_versions_agree_with_the_enumeration() {
    let seeds = crate::agree::cases() as u64 * 3 / 100;
    for level in ["serializable", "snapshot-isolation", "repeatable-read", "read-committed"] {
        let mut violated = 0;
        let mut excerpts = 0;
        for seed in 0..seeds {
            let (initial, txns) = generate(&mut Random(seed));
            let verdict =
                check(&history(initial, &txns), &Query { property: level, ..Query::default() }).unwrap().verdict;
            let is_valid = holds(level, &[], &Vec::from_iter(&txns), &[initial]);
            let expected = if is_valid { "holds" } else { "violated" };
            assert_eq!(verdict.id(), expected, "{level}, seed {seed}: {initial:?} {txns:?}\n{verdict:?}");
            violated += u64::from(!is_valid);
            if let Verdict::Violated(found) = verdict {
                excerpts += u64::from(found[0].because.iter().any(|step| step.kind == "excerpt"));
            }
        }
        assert!(10 * excerpts <= violated, "{level}: the recheck does not confirm {excerpts} of {violated}");
        assert!((1..seeds / 2).contains(&violated), "{level}: {violated} of {seeds} are violated");
    }
}

#[test]
fn a_phantom_is_g2_and_repeatable_read_allows_it() {
    let txn = |key, value| Txn { steps: vec![Step::Select(None, [5, 0, 0]), Step::Write(key, value)], version: None };
    let history = history([5, 0, 0], &[txn(1, 6), txn(2, 7)]);
    let query = Query::default();
    let prepared = causet_checkers::prepare(&history, &query).unwrap();
    let Verdict::Violated(examples) = prepared.check("serializable").unwrap().verdict else { panic!() };
    assert!(examples[0].because[0].text.starts_with("G2: "), "{examples:?}");
    let levels = prepared.levels();
    let holds = |id: &str| levels.iter().find(|standing| standing.level == id).unwrap().holds;
    assert_eq!(
        ["serializable", "repeatable-read", "snapshot-isolation"].map(holds),
        [Some(false), Some(true), Some(true)]
    );
}
