//! Messages and nodes that are near a mistake, and have no part in it.

use super::scripted::{Run, verdict};
use super::texts;
use causet_report::outcome::Mechanism;

/// A whole operation whose request has its value.
fn add(run: &mut Run, process: u8, value: i64, work: impl FnOnce(&mut Run)) {
    let request = run.call(process, "add", &[("element", value)]);
    work(run);
    run.answer(process, "add", request, &value.to_string());
}

/// n0 puts its values into an inbox. n1 takes each from there, and drops the last.
#[test]
fn a_node_that_empties_an_inbox_loses_no_update() {
    let mut run = Run::default();
    for value in [5, 6, 7] {
        add(&mut run, 0, value, |run| run.save("n0", value));
        run.load("n1", value);
        run.store("n1", ["cas", "cas_ok"], &[("from", value), ("to", 0)], &[]);
    }
    run.perform(1, "read", ["nil", "[5 6]"], |_| {});
    let why = run.why("g-set --property durable");
    assert_eq!(verdict(&why), (Mechanism::WrongLocalState, Some("n1")), "{}", texts(&why));
}

#[test]
fn a_refusal_does_not_explain_a_sum_that_is_too_high() {
    let mut run = Run::default();
    run.perform(0, "add", ["3"; 2], |run| run.store("n0", ["cas", "error"], &[("from", 9), ("to", 12)], &[]));
    run.save("n0", 6);
    run.perform(1, "read", ["nil", "6"], |run| run.load("n1", 6));
    assert_eq!(verdict(&run.why("counter --property durable")), (Mechanism::Unknown, None));
}

/// n0 acknowledges 23 and tells nobody but a compare-and-set that fails.
#[test]
fn a_service_has_only_what_it_stored() {
    let mut run = Run::default();
    run.perform(0, "write", ["21"; 2], |run| run.save("n0", 21));
    let request = run.call(0, "write", &[("value", 23)]);
    run.answer(0, "write", request, "23");
    run.log("invoke", 0, "cas", "[23 24]");
    run.store("n0", ["cas", "error"], &[("from", 23), ("to", 24)], &[("code", 22)]);
    run.log("info", 0, "cas", "[23 24]");
    run.perform(1, "read", ["nil", "21"], |run| run.load("n1", 21));
    let why = run.why("cas-register");
    assert_eq!(verdict(&why), (Mechanism::EarlyAck, Some("n0")), "{}", texts(&why));
    assert_eq!(why.holders.iter().map(|holder| &*holder.node).collect::<Vec<_>>(), ["n0"]);
}

#[test]
fn of_two_nodes_with_the_same_id_the_one_that_was_refused_is_named() {
    let mut run = Run::default();
    for (process, reply) in [(0, "error"), (1, "cas_ok")] {
        let node = format!("n{process}");
        run.perform(process, "generate", ["nil", "1"], |run| {
            run.store(&node, ["cas", reply], &[("from", 0), ("to", 1)], &[]);
        });
    }
    let why = run.why("unique-ids");
    assert_eq!(verdict(&why), (Mechanism::EarlyAck, Some("n0")), "{}", texts(&why));
}

/// n0 sends all its values to n1 with 1000 added, and n1 drops the last.
#[test]
fn values_that_are_encoded_are_not_said_to_be_undelivered() {
    let mut run = Run::default();
    for value in [5, 6, 7] {
        add(&mut run, 0, value, |run| run.post(["n0", "n1", "spread"], &[("code", value + 1000)], 2));
    }
    run.perform(1, "read", ["nil", "[5 6]"], |_| {});
    assert_eq!(verdict(&run.why("g-set --property durable")), (Mechanism::Unknown, None));
}

/// In the line n0, n1, n2, n3, both messages of n2 with the value are lost.
#[test]
fn of_two_losses_the_one_on_the_way_to_the_result_is_told() {
    let mut run = Run::default();
    [["n1", "n0"], ["n2", "n1"], ["n3", "n2"]].into_iter().for_each(|[from, to]| run.post([from, to, "beat"], &[], 2));
    add(&mut run, 2, 7, |run| {
        ["n1", "n3"].into_iter().for_each(|to| run.post(["n2", to, "spread"], &[("element", 7)], 1));
    });
    run.perform(0, "read", ["nil", "[]"], |_| {});
    let why = run.why("g-set --property durable");
    assert!(why.summary.contains("the value 7 to n1, from n2"), "{}", why.summary);
}

#[test]
fn the_value_of_a_transaction_is_its_last_one() {
    let mut run = Run::default();
    let steps = "[[:w 0 7] [:w 0 8]]";
    run.log("invoke", 0, "txn", steps);
    let request = run.request(["c0", "n0", "txn"], &[("first", 7), ("second", 8)]);
    run.answer(0, "txn", request, steps);
    run.perform(1, "txn", ["[[:r 0 nil]]"; 2], |_| {});
    let why = run.why("multi-register --property strict-serializable");
    assert_eq!(why.value.as_deref(), Some("8"), "{}", texts(&why));
}

/// n0 repeats a message while n1 is paused, and n1 later adds up both.
#[test]
fn a_pause_that_made_no_message_late_is_not_ruled_out() {
    for is_paused in [false, true] {
        let mut run = Run::default();
        run.nemesis(is_paused.then_some("pause"));
        run.perform(0, "add", ["4"; 2], |run| (0..2).for_each(|_| run.post(["n0", "n1", "more"], &[("amount", 4)], 2)));
        run.nemesis(is_paused.then_some("resume"));
        run.time += 1000;
        run.perform(1, "read", ["nil", "8"], |_| {});
        let why = run.why("counter --property durable");
        assert_eq!((why.mechanism, why.undisturbed), (Mechanism::AppliedTwice, !is_paused), "{}", texts(&why));
    }
}
