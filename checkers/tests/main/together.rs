//! Keys that equal timestamps connect, and the limits of certificates.

use crate::generate::{Random, Shape, Use, history};
use crate::oracle;
use crate::registry::read;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Status, Value};
use causet_checkers::models::{Call, Model, Register, Unsupported};
use causet_checkers::properties::linearizability::{PER_KEY, verify};
use causet_checkers::verdict::Verdict;
use causet_checkers::{CustomModel, Query, check, check_model, prepare};

fn linearization<M: Model + Clone>(model: &M, history: &History) -> Result<Vec<u32>, Verdict> {
    CustomModel::new(model.clone()).prepare(history, &Query::default()).linearization(&Budget::default())
}

/// A linearizable history of one object has a witness, whichever method decides it.
pub fn assert_witness<M: Model + Clone>(model: &M, history: &History) {
    let order = linearization(model, history).unwrap_or_else(|verdict| panic!("{verdict:?}: {history:?}"));
    assert_eq!(verify(model, history, &Vec::from_iter(0..history.len() as u32), &order), Ok(()));
}

/// Two objects as one, for the oracle. An input is a pair of the object's number and its own input.
struct Both<M>(M);

impl<M: Model> Model for Both<M> {
    type State = [M::State; 2];
    type Op = (usize, M::Op);

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        let (object, input) = call.input.as_pair().unwrap();
        Ok((object.as_int().unwrap() as usize, self.0.parse(&Call { input, ..*call })?))
    }

    fn initial(&self) -> Self::State {
        [self.0.initial(), self.0.initial()]
    }

    fn step(&self, state: &Self::State, (object, op): &Self::Op, next: &mut Vec<Self::State>) {
        let mut successors = Vec::new();
        self.0.step(&state[*object], op, &mut successors);
        for own in successors {
            let mut both = state.clone();
            both[*object] = own;
            next.push(both);
        }
    }
}

/// Gives the operations of two objects to two processes, whose own operations may overlap, and compares with the oracle.
pub fn agree_on_two_keys<M: Model + Clone>(random: &mut Random, model: &M, domain: &dyn Fn(usize, usize) -> Vec<Use>) {
    let shape = Shape { operations: 4, moments: 2 + random.below(2), crash: 10, open: 0, wrong: 0 };
    let objects = [history(random, model, shape, domain), history(random, model, shape, domain)];
    let mut rows: Vec<(usize, usize)> =
        (0..2).flat_map(|key| (0..objects[key].len()).map(move |at| (key, at))).collect();
    rows.sort_by_cached_key(|_| random.next());

    let (mut keyed, mut joined) = (HistoryBuilder::new(), HistoryBuilder::new());
    for (key, at) in rows {
        let op = objects[key].operation(at as u32).clone();
        let row = Complete {
            process: ["a", "b"][random.below(2)],
            function: objects[key].function(at),
            key: Value::Int(key as i64),
            input: op.input,
            call: op.call,
            ret: (op.ret != OPEN).then_some(op.ret),
            completion: if op.status == Status::Ok { Completion::Ok(op.output) } else { Completion::Info },
        };
        keyed.operation(row.clone()).unwrap();
        joined.operation(Complete { key: Value::Nil, input: Value::list([row.key, row.input]), ..row }).unwrap();
    }

    let (keyed, joined, both) = (keyed.finish(), joined.finish(), Both(model.clone()));
    match check_model(&keyed, model, &Budget::default()) {
        Verdict::Holds(witness) => {
            assert!(oracle::holds(&joined, &both) && witness.measures.is_empty(), "{keyed:?}");
            let order = linearization(model, &keyed).unwrap();
            assert_eq!(verify(&both, &joined, &Vec::from_iter(0..keyed.len() as u32), &order), Ok(()));
        }
        Verdict::Violated(found) => {
            let is_shown = |index: usize| found[0].operations.contains(&(index as u32));
            assert!(!oracle::holds_for(&joined, &both, &is_shown), "{found:?}\n{keyed:?}");
        }
        Verdict::Unknown(cause) => {
            assert!(keyed.len() == keyed.pending() && oracle::holds(&joined, &both), "{cause}: {keyed:?}");
        }
    }
}

#[test]
fn a_custom_model_gives_no_pass_unless_an_operation_succeeded() {
    for (completion, verdict) in
        [(Completion::Fail, "unknown"), (Completion::Info, "unknown"), (Completion::Ok(Value::Nil), "holds")]
    {
        let mut history = HistoryBuilder::new();
        history.invoke("ann", "write", Value::Nil, Value::Int(1), None).unwrap();
        history.complete("ann", "write", completion, None).unwrap();
        assert_eq!(check_model(&history.finish(), &Register::default(), &Budget::default()).id(), verdict);
    }
}

/// Each of two clients writes a key, and at the time of that return begins a read that misses the other's write.
fn crossed() -> History {
    read(
        r#"{"process":"a","f":"put","key":"x","input":1,"call":1,"return":2,"status":"ok"}
{"process":"b","f":"put","key":"y","input":2,"call":1,"return":2,"status":"ok"}
{"process":"a","f":"get","key":"y","output":null,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"get","key":"x","output":null,"call":2,"return":3,"status":"ok"}"#,
    )
}

#[test]
fn at_a_limit_the_verdict_is_per_key_and_implies_no_level_that_joins_keys() {
    let history = crossed();
    let mut verdicts = Vec::new();
    for steps in (0..40).chain([u64::MAX]) {
        let query = Query { budget: Budget { steps: Some(steps), ..Budget::default() }, ..Query::default() };
        let prepared = prepare(&history, &query).unwrap();
        for property in ["linearizable", "strict-serializable"] {
            let verdict = prepared.check(property).unwrap().verdict;
            if let Verdict::Holds(witness) = &verdict {
                assert_eq!(Vec::from_iter(witness.measures.iter().map(|it| (it.name, it.value))), [(PER_KEY, 2)]);
            }
            verdicts.push(verdict.id());
        }

        for property in ["sequential", "strong-session-serializable"] {
            assert_ne!(prepared.check(property).unwrap().verdict.id(), "holds", "{property} {steps}");
        }
        assert!(prepared.levels().iter().all(|it| it.level != "sequential" || it.holds != Some(true)), "{steps}");
        assert!(prepared.linearization(&query.budget).is_err());
    }
    assert!(verdicts.contains(&"holds") && verdicts.ends_with(&["violated"; 2]), "{verdicts:?}");
}

#[test]
fn inferred_processes_order_no_ties_but_are_still_sessions() {
    let history = crossed().with_inferred_processes(|name| name == "a");
    let verdict = |property| check(&history, &Query { property, ..Query::default() }).unwrap().verdict.id();
    assert_eq!(["linearizable", "sequential"].map(verdict), ["holds", "violated"]);
}

#[test]
fn the_validator_names_each_kind_of_flaw() {
    let history = read(
        r#"{"process":"a","f":"write","input":1,"call":1,"return":2,"status":"ok"}
{"process":"a","f":"write","input":2,"call":2,"return":5,"status":"ok"}
{"process":"b","f":"read","output":2,"call":3,"return":4,"status":"ok"}"#,
    );
    let flaw = |order: &[u32]| verify(&Register::default(), &history, &[0, 1, 2], order).err().unwrap_or_default();

    assert_eq!(flaw(&[0, 1, 2]), "");
    assert!(flaw(&[0, 1]).contains("2 is missing"));
    assert!(flaw(&[0, 1, 2, 2]).contains("placed already"));
    assert!(flaw(&[0, 1, 2, 9]).contains("9 is not to be placed"));
    assert!(flaw(&[1, 0, 2]).contains("a later one of its process"));
    assert!(flaw(&[1, 2, 0]).contains("0 returned before"));
    assert!(flaw(&[0, 2, 1]).contains("does not allow operation 2"));
}
