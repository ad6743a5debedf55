//! `durable` bounds every read of a counter or a set, and decides final sums with many timed-out additions.

use causet_checkers::history::{Complete, Completion, HistoryBuilder, Value};
use causet_checkers::{Query, check};
use causet_harness::runner::{CallError, workloads};
use causet_systems::node::Random;

struct Step {
    function: &'static str,
    input: Value,
    completion: Completion,
}

fn add(amount: i64, has_returned: bool) -> Step {
    let completion = if has_returned { Completion::Ok(Value::Nil) } else { Completion::Info };
    Step { function: "add", input: Value::Int(amount), completion }
}

fn read(output: impl Into<Value>) -> Step {
    Step { function: "read", input: Value::Nil, completion: Completion::Ok(output.into()) }
}

/// The verdict on operations that are called one after the other.
fn durable(model: &str, steps: impl IntoIterator<Item = Step>) -> &'static str {
    let mut builder = HistoryBuilder::new();
    for (call, Step { function, input, completion }) in (0..).step_by(2).zip(steps) {
        let process = &format!("p{call}");
        let operation = Complete { process, function, key: Value::Nil, input, call, ret: Some(call + 1), completion };
        builder.operation(operation).unwrap();
    }

    let query = Query { model: Some(model), property: "durable", start_is_known: true, ..Query::default() };
    check(&builder.finish(), &query).unwrap().verdict.id()
}

#[test]
fn an_early_read_of_a_counter_may_be_stale_but_not_ahead() {
    for early in -5..12_i64 {
        let steps = [add(5, true), add(-2, true), add(3, false), read(early), add(20, true), read(23_i64)];
        assert_eq!(durable("counter", steps), if (-2..=8).contains(&early) { "holds" } else { "violated" }, "{early}");
    }
}

#[test]
fn a_read_of_a_set_has_no_element_that_is_added_only_later() {
    let both = || read(Value::list([1, 2].map(Value::Int)));
    assert_eq!(durable("g-set", [add(1, true), both(), add(2, true), both()]), "violated");
    assert_eq!(durable("g-set", [add(1, true), add(2, false), both(), add(2, true), both()]), "holds");
}

#[test]
fn final_sums_agree_with_an_enumeration_of_subsets() {
    let mut random = Random::new(1);
    for _ in 0..500 {
        let amounts: Vec<i64> = (0..6).map(|_| random.below(30) as i64 - 10).collect();
        let sum = random.below(60) as i64 - 10;
        let mut sums = (0..64).map(|set| (0..6).filter(|at| set >> at & 1 == 1).map(|at| amounts[at]).sum::<i64>());
        let expected = if sums.any(|possible| possible == sum) { "holds" } else { "violated" };

        let steps = amounts.iter().map(|amount| add(*amount, false)).chain([read(sum)]);
        assert_eq!(durable("counter", steps), expected, "{amounts:?} {sum}");
    }
}

#[test]
fn any_number_of_large_timed_out_amounts_is_decided() {
    let mut random = Random::new(1);
    for count in [18, 22, 300] {
        let amounts: Vec<i64> = (0..count).map(|_| random.between(2, 1 << 16) as i64).collect();
        for (sum, expected) in [(amounts.iter().step_by(3).sum(), "holds"), (1_i64, "violated")] {
            let steps = amounts.iter().map(|amount| add(*amount, false)).chain([read(sum)]);
            assert_eq!(durable("counter", steps), expected);
        }
    }
}

/// The workload `g-counter` on a server that has an outage in each 200 operations. Additions time out then, and have no
/// effect; but the first one of the outage `doubling` takes effect twice.
fn payments(seed: u64, outages: usize, doubling: Option<usize>) -> Vec<Step> {
    let mut source = workloads::by_id("g-counter").unwrap().source(None, false).unwrap();
    let mut random = Random::new(seed);
    let mut doubling = doubling;
    let mut steps = Vec::new();
    let mut sum = 0_i64;

    for turn in 0..200 * outages {
        let operation = source.next(turn % 5, &mut random);
        let is_down = (100..140).contains(&(turn % 200));
        match operation.input.as_int() {
            Some(amount) if is_down => {
                sum += doubling.take_if(|outage| *outage == turn / 200).map_or(0, |_| 2 * amount);
                steps.push(add(amount, false));
            }
            Some(amount) => {
                sum += amount;
                steps.push(add(amount, true));
            }
            // A read that hangs tells the workload nothing yet.
            None if is_down => continue,
            None => steps.push(read(sum)),
        }
        let result = if is_down { Err(CallError::Unknown(String::new())) } else { Ok(Value::Nil) };
        drop(source.response(turn % 5, &operation, result));
    }

    assert!(i32::try_from(sum).is_ok());
    steps.push(read(sum));
    steps
}

#[test]
fn a_hundred_timeouts_seldom_hide_one_double_payment() {
    // A third of the outages begin while only small amounts are added.
    let found = (0..40).filter(|seed| durable("counter", payments(*seed, 8, Some(6))) == "violated").count();
    assert!(found >= 20, "{found}");
    for outages in [8, 60] {
        assert_eq!(durable("counter", payments(1, outages, None)), "holds");
    }
}
