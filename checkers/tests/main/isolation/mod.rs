//! Isolation levels, compared with an enumeration of all orders and with histories whose verdict is known.

mod anomalies;
mod axioms;
mod generate;
mod oracle;
mod predicates;
mod random;
mod search;
mod uncommitted;

use causet_checkers::isolation::{IsolationAnalysis, LEVELS};
pub use generate::{Shape, history, random};
use oracle::{End, Step, Txn};

#[test]
fn a_value_that_no_transaction_wrote_is_never_accepted() {
    let txn = |session, call, steps| Txn { session, call, ret: call + 1, end: End::Ok, steps };
    let register = [txn(0, 0, vec![Step::Write(0, 1)]), txn(1, 2, vec![Step::Read(0, vec![7])])];
    let list = [txn(0, 0, vec![Step::Append(0, 1)]), txn(1, 2, vec![Step::Read(0, vec![7, 1])])];
    for (txns, lists) in [(register, false), (list, true)] {
        let history = generate::history(&txns, |_| lists);
        let analysis = IsolationAnalysis::new(&history, None).unwrap();
        for level in LEVELS {
            let verdict = analysis.judge(level, &Default::default());
            assert_ne!(verdict.id(), "holds", "{}, lists: {lists}", level.id);
        }
    }
}

#[test]
fn long_transactions_are_judged_like_short_ones() {
    let txn = |session, call, steps| Txn { session, call, ret: call + 1, end: End::Ok, steps };
    let write = |value| vec![Step::Write(0, value), Step::Write(1, value)];
    for (seen, expected) in [(2, "holds"), (1, "violated")] {
        let reads = (0..40).map(|at| Step::Read(at % 2, vec![if at % 2 == 0 { 2 } else { seen }])).collect();
        let history = generate::history(&[txn(0, 0, write(1)), txn(1, 2, write(2)), txn(2, 4, reads)], |_| false);
        let analysis = IsolationAnalysis::new(&history, None).unwrap();
        for id in ["strong-session-read-atomic", "read-atomic", "transactional-causal"] {
            let level = LEVELS.iter().find(|level| level.id == id).unwrap();
            assert_eq!(analysis.judge(level, &Default::default()).id(), expected, "{id}");
        }
    }
}

/// Transactions that ran one after the other in another order than that of their times, and wrote only three values.
fn serial_with_few_values(seed: u64, lists: bool) -> Vec<Txn> {
    let (mut random, mut state) = (crate::generate::Random(seed), oracle::State::new());
    let mut txn = |at: usize| {
        let step = |_| {
            let (key, value) = (random.below(4), 1 + random.below(3) as i64);
            let step = match random.chance(50) {
                true => Step::Read(key, state.get(&key).cloned().unwrap_or_default()),
                false if lists => Step::Append(key, value),
                false => Step::Write(key, value),
            };
            step.apply(&mut state);
            step
        };
        let steps = (0..3).map(step).collect();
        let call = (2 * at + random.below(12)) as i64;
        Txn { session: at % 6, call, ret: call + 1, end: End::Ok, steps }
    };
    (0..20).map(&mut txn).collect()
}

#[test]
fn twenty_transactions_with_three_values_are_decided() {
    let level = LEVELS.iter().find(|level| level.id == "serializable").unwrap();
    for (seed, lists) in (0..crate::sized(4, 20)).flat_map(|seed| [(seed, false), (seed, true)]) {
        let mut txns = serial_with_few_values(seed, lists);
        let verdict = |txns: &[Txn]| {
            let history = generate::history(txns, |key| lists && key < 4);
            IsolationAnalysis::new(&history, None).unwrap().judge(level, &Default::default()).id()
        };
        assert_eq!(verdict(&txns), "holds", "seed {seed}, lists: {lists}");
        // Whichever write of 1 the last one read, it missed the other half of that transaction.
        let both = || vec![Step::Write(4, 1), Step::Write(5, 1)];
        let steps = [both(), both(), vec![Step::Read(4, vec![1]), Step::Read(5, vec![])]];
        txns.extend((0..).zip(steps).map(|(session, steps)| Txn { session, call: 99, ret: 100, end: End::Ok, steps }));
        assert_eq!(verdict(&txns), "violated", "seed {seed}, lists: {lists}");
    }
}

#[test]
fn a_second_copy_of_an_element_is_that_of_an_aborted_append() {
    let txn = |session, end, step| Txn {
        session,
        call: 2 * session as i64,
        ret: 2 * session as i64 + 1,
        end,
        steps: vec![step],
    };
    for ends in [[End::Fail, End::Ok], [End::Ok, End::Fail]] {
        let verdicts = |copies: usize| {
            let [first, second] = [0, 1].map(|at| txn(at, ends[at], Step::Append(0, 1)));
            let history =
                generate::history(&[first, second, txn(2, End::Ok, Step::Read(0, vec![1; copies]))], |_| true);
            let analysis = IsolationAnalysis::new(&history, None).unwrap();
            let level = |id| LEVELS.iter().find(|level| level.id == id).unwrap();
            ["read-uncommitted", "read-committed"].map(|id| analysis.judge(level(id), &Default::default()).id())
        };
        assert_eq!([1, 2, 3].map(verdicts), [["holds", "holds"], ["holds", "violated"], ["violated", "violated"]]);
    }
}
