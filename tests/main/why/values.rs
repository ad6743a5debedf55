//! The way of a value: through journals, through the spans of users, and through simulated runs.

use super::claims::{attributes, node, span};
use super::scripted::{MILLISECOND, Run, verdict};
use super::{texts, violated};
use crate::kit::Desk;
use causet_report::outcome::{Confidence, Mechanism, Report, Why};
use serde_json::{Value, json};
use std::fs;

/// n0 adds 3 and n1 adds 4 to a counter in a service, and then n0 reads the sum.
fn counter(work: fn(&mut Run), sum: i64) -> Why {
    let mut run = Run::default();
    let (first, second) = (run.call(0, "add", &[("delta", 3)]), run.call(1, "add", &[("delta", 4)]));
    work(&mut run);
    run.answer(0, "add", first, "3");
    run.answer(1, "add", second, "4");
    let read = run.call(0, "read", &[]);
    run.load("n0", sum);
    run.answer(0, "read", read, &sum.to_string());
    run.why("counter --property durable")
}

#[test]
fn a_wrong_sum_is_the_mistake_of_a_node_and_never_of_the_service() {
    let interleaved = |run: &mut Run| {
        run.load("n0", 0);
        run.load("n1", 0);
        run.save("n0", 3);
        run.save("n1", 4);
    };
    let why = counter(interleaved, 4);
    assert_eq!(verdict(&why), (Mechanism::LostUpdate, Some("n1")), "{}", texts(&why));
    let steps = "n1 read 0 from key 0 of seq-kv\nn0 wrote 3 to key 0 of seq-kv\nn1 wrote 4 to key 0 of seq-kv\n";
    assert!(texts(&why).starts_with(steps), "{}", texts(&why));

    let in_turn = |run: &mut Run| {
        run.load("n0", 0);
        run.save("n0", 3);
        run.load("n1", 3);
        run.save("n1", 7);
    };
    let why = counter(in_turn, 3);
    assert_eq!(why.summary, "n0 relied on an answer about key 0 of seq-kv that was older than the last write");
    assert_eq!(verdict(&why), (Mechanism::UnconfirmedRead, Some("n0")), "{}", texts(&why));

    let refused = |run: &mut Run| {
        run.store("n0", ["cas", "cas_ok"], &[("from", 0), ("to", 3)], &[]);
        run.store("n1", ["cas", "error"], &[("from", 0), ("to", 4)], &[("code", 22)]);
    };
    let why = counter(refused, 3);
    assert_eq!(verdict(&why), (Mechanism::EarlyAck, Some("n1")), "{}", texts(&why));
}

#[test]
fn a_refusal_from_an_earlier_state_is_an_unconfirmed_read() {
    let mut run = Run::default();
    run.perform(0, "add", ["3", "3"], |run| run.save("n0", 3));
    run.perform(1, "read", ["nil", "0"], |run| {
        run.store("n1", ["cas", "error"], &[("from", 3), ("to", 3)], &[("code", 20)]);
    });
    let why = run.why("counter --property durable");
    assert_eq!(verdict(&why), (Mechanism::UnconfirmedRead, Some("n1")), "{}", texts(&why));
    assert!(texts(&why).contains("was refused, although the key had the expected value"), "{}", texts(&why));
}

/// n0 takes the additions 3 and 4, and sends the second one to n1 so often, with so many events each.
fn passed_on([sends, events]: [usize; 2], sum: &str) -> Why {
    let mut run = Run::default();
    run.perform(0, "add", ["3", "3"], |run| run.post(["n0", "n1", "more"], &[("amount", 3), ("round", 1)], 2));
    run.perform(0, "add", ["4", "4"], |run| {
        (0..sends).for_each(|_| run.post(["n0", "n1", "more"], &[("amount", 4), ("round", 2)], events));
    });
    run.perform(1, "add", ["10", "10"], |_| {});
    run.perform(1, "read", ["nil", sum], |_| {});
    run.why("counter --property durable")
}

#[test]
fn messages_are_counted_only_if_they_add_up_to_the_result() {
    assert_eq!(verdict(&passed_on([1, 1], "13")), (Mechanism::NeverDelivered, Some("n0")));
    let why = passed_on([2, 2], "21");
    assert_eq!(verdict(&why), (Mechanism::AppliedTwice, Some("n1")));
    assert!(why.summary.ends_with("`more` that it got: 3, for 2 additions at other servers"), "{}", why.summary);
    assert_eq!(verdict(&passed_on([1, 2], "12")), (Mechanism::Unknown, None));
}

#[test]
fn the_first_and_the_last_loss_of_a_sum_are_told() {
    let mut run = Run::default();
    for (amount, events) in [(3, 1), (4, 2), (5, 1)] {
        let text = amount.to_string();
        run.perform(0, "add", [&text, &text], |run| run.post(["n0", "n1", "more"], &[("amount", amount)], events));
    }
    run.perform(1, "read", ["nil", "4"], |_| {});
    let told = texts(&run.why("counter --property durable"));
    assert!(told.contains("the first of 2 such losses") && told.contains("the last of 2 such losses"), "{told}");
    assert!(told.contains("`read → 4` is not 12, the sum of the additions before it"), "{told}");
}

/// Three calls get the same id from n0, and the first one returns last, so it is not in the counterexample.
#[test]
fn overlapping_calls_with_the_same_id_are_both_told() {
    let explained = |work: fn(&mut Run)| {
        let mut run = Run::default();
        let call = |process: u8| {
            run.time += 5;
            run.log("invoke", process, "generate", "nil");
            run.request([&format!("c{process}"), "n0", "generate"], &[])
        };
        let requests = [0, 1, 2].map(call);
        work(&mut run);
        for process in [1, 2, 0] {
            run.time += 5;
            let request = requests[usize::from(process)];
            run.post(["n0", &format!("c{process}"), "generate_ok"], &[("in_reply_to", request)], 2);
            run.log("ok", process, "generate", "1");
        }
        let why = run.why("unique-ids");
        assert_eq!(texts(&why).matches("n0 answered `generate → 1`").count(), 2, "{}", texts(&why));
        assert!(texts(&why).contains("was given 1, and so was"), "{}", texts(&why));
        why
    };
    assert_eq!(explained(|_| {}).summary, "n0 handed out 1 twice");
    let why = explained(|run| {
        (0..3).for_each(|_| run.load("n0", 0));
        (0..3).for_each(|_| run.save("n0", 1));
    });
    assert_eq!(verdict(&why), (Mechanism::LostUpdate, Some("n0")), "{}", texts(&why));
}

/// n0 does a compare-and-set as a read and a write, and in between passes on a client's plain write.
#[test]
fn a_read_belongs_to_the_compare_and_set_and_not_to_a_plain_write() {
    let mut run = Run::default();
    run.perform(0, "write", ["8"; 2], |run| run.save("n0", 8));
    run.perform(0, "cas", ["[8 9]"; 2], |run| {
        run.load("n0", 8);
        run.perform(1, "write", ["10"; 2], |run| run.save("n1", 10));
        run.log("invoke", 3, "write", "11");
        let request = run.request(["c3", "n0", "write"], &[("value", 11)]);
        run.save("n0", 11);
        run.post(["n0", "c3", "write_ok"], &[("in_reply_to", request)], 2);
        run.log("ok", 3, "write", "11");
        run.save("n0", 9);
    });
    run.perform(1, "read", ["nil", "9"], |run| run.load("n1", 9));
    let why = run.why("cas-register");
    assert_eq!(verdict(&why), (Mechanism::LostUpdate, Some("n0")), "{}", texts(&why));
    assert!(texts(&why).contains("n0 read 8 from") && texts(&why).contains("n0 wrote 9 to"), "{}", texts(&why));
}

/// n0 takes 7, and sends n1 a state without it.
#[test]
fn a_value_that_its_own_server_dropped_was_not_lost_on_the_way() {
    let explained = |own: &str| {
        let mut run = Run::default();
        for value in [5, 6, 7] {
            let write = run.call(0, "add", &[("element", value)]);
            run.answer(0, "add", write, &value.to_string());
            run.post(["n0", "n1", "state"], &[("element", value.min(6))], 2);
        }
        run.perform(0, "read", ["nil", own], |_| {});
        run.perform(0, "read", ["nil", "[5 6 7]"], |_| {});
        run.perform(1, "read", ["nil", "[5 6]"], |_| {});
        run.why("g-set --property durable")
    };
    let why = explained("[5 6]");
    assert_eq!(verdict(&why), (Mechanism::WrongLocalState, Some("n0")), "{}", texts(&why));
    assert!(texts(&why).contains("n0 answered `read → [5, 6]`, without 7"), "{}", texts(&why));
    let why = explained("[5 6 7]");
    assert_eq!((verdict(&why), why.confidence), ((Mechanism::NeverDelivered, Some("n0")), Confidence::Medium));
}

/// n0 appends 6 and n1 appends 7 to the same list, and then each reads it.
fn appended(lists: [&str; 2]) -> Why {
    let mut run = Run::default();
    for (process, value) in [(0, 6), (1, 7)] {
        let step = format!("[[:append 0 {value}]]");
        run.log("invoke", process, "txn", &step);
        let request = run.request([&format!("c{process}"), &format!("n{process}"), "txn"], &[("value", value)]);
        run.answer(process, "txn", request, &step);
    }
    for (process, list) in (0..).zip(lists) {
        run.perform(process, "txn", ["[[:r 0 nil]]", &format!("[[:r 0 {list}]]")], |_| {});
    }
    run.why("list-append --property serializable")
}

#[test]
fn lists_that_differ_are_explained_by_their_values() {
    let why = appended(["[6 7]", "[7 6]"]);
    assert_eq!(verdict(&why), (Mechanism::Uncoordinated, None), "{}", texts(&why));
    assert!(texts(&why).contains("has 7 where"), "{}", texts(&why));
    assert_eq!(appended(["[6]", "[7]"]).mechanism, Mechanism::NeverDelivered);
    assert_eq!(verdict(&appended(["[6 7]", "[6 7 8]"])), (Mechanism::WrongLocalState, Some("n1")));
}

#[test]
fn a_refusal_counts_although_the_node_stored_another_value_meanwhile() {
    let mut run = Run::default();
    let request = run.call(0, "add", &[("element", 3)]);
    run.store("n0", ["cas", "cas_ok"], &[("from", 0), ("to", 4)], &[]);
    run.store("n0", ["cas", "error"], &[("from", 0), ("to", 3)], &[("code", 22)]);
    run.answer(0, "add", request, "3");
    run.perform(1, "read", ["nil", "[]"], |run| run.load("n1", 4));
    assert_eq!(verdict(&run.why("g-set --property durable")), (Mechanism::EarlyAck, Some("n0")));
}

/// The second reader also lacks 5, but the counterexample is about key 0.
#[test]
fn a_transaction_is_not_explained_by_a_write_outside_of_its_counterexample() {
    let mut run = Run::default();
    run.perform(0, "txn", ["[[:append 2 5]]"; 2], |_| {});
    run.perform(0, "txn", ["[[:r 0 nil] [:append 0 7]]"; 2], |_| {});
    run.perform(1, "txn", ["[[:append 0 19] [:r 2 nil]]"; 2], |_| {});
    run.perform(1, "txn", ["[[:r 0 nil]]", "[[:r 0 [19]]]"], |_| {});
    let why = run.why("list-append --property strict-serializable");
    assert!(texts(&why).contains("7") && !texts(&why).contains('5'), "{}", texts(&why));
}

/// The key has only a pointer to the set, so no access shows the value.
#[test]
fn a_write_that_replaced_a_pointer_is_not_said_to_lack_the_value() {
    let mut run = Run::default();
    let (first, second) = (run.call(0, "add", &[("element", 3)]), run.call(1, "add", &[("element", 4)]));
    run.load("n1", 100);
    run.save("n0", 101);
    run.answer(0, "add", first, "3");
    run.save("n1", 102);
    run.answer(1, "add", second, "4");
    run.perform(0, "read", ["nil", "[4]"], |run| run.load("n0", 102));
    let why = run.why("g-set --property durable");
    assert_eq!((verdict(&why), why.confidence), ((Mechanism::LostUpdate, Some("n1")), Confidence::Medium));
    assert_eq!(why.summary, "n1 overwrote key 0 of seq-kv without having read what n0 had written");
    assert!(!texts(&why).contains("without 3"), "{}", texts(&why));
}

/// n0 takes the value 7, and the last read at n2 lacks it.
fn broadcast(work: fn(&mut Run)) -> Why {
    let mut run = Run::default();
    // The rounds are no values, since they are there before any client names them.
    (5..7).for_each(|round| run.post(["n0", "n2", "beat"], &[("round", round)], 2));
    let write = run.call(0, "broadcast", &[("message", 7)]);
    run.answer(0, "broadcast", write, "7");
    run.post(["n0", "n1", "spread"], &[("message", 7)], 2);
    work(&mut run);
    run.post(["n0", "n2", "beat"], &[("round", 7)], 2);
    let read = run.call(2, "read", &[]);
    run.answer(2, "read", read, "[]");
    run.why("broadcast --property durable")
}

#[test]
fn only_a_message_that_carries_the_value_delivers_it() {
    let why = broadcast(|run| run.post(["n1", "n2", "spread"], &[("message", 7)], 1));
    assert_eq!((verdict(&why), why.confidence), ((Mechanism::NeverDelivered, Some("n1")), Confidence::High));
    let holders: Vec<&str> = why.holders.iter().map(|holder| &*holder.node).collect();
    assert_eq!((why.value.as_deref(), holders), (Some("7"), vec!["n0", "n1"]));
    let lost = why.excerpt.messages.iter().find(|message| message.to.is_none()).unwrap();
    assert_eq!(why.excerpt.events[lost.from as usize].label, "send spread with 7");

    assert_eq!(verdict(&broadcast(|_| {})), (Mechanism::NeverDelivered, None));
    let why = broadcast(|run| run.post(["n1", "n2", "spread"], &[("message", 7)], 2));
    assert_eq!(verdict(&why), (Mechanism::WrongLocalState, Some("n2")));
}

/// Ordinary spans: n1 takes `add 7` and passes a message on to n2, whose read lacks the value.
fn with_attribute(carried: Option<Value>) -> Why {
    let mut spans = vec![
        span(&node("c"), [1, 1, 0], 3, [10, 20], &[]),
        span(&node("n1"), [1, 11, 1], 2, [11, 19], &[]),
        span(&node("n2"), [1, 12, 11], 5, [25, 26], &[]),
        span(&node("c"), [2, 2, 0], 3, [100, 110], &[]),
        span(&node("n2"), [2, 21, 2], 2, [101, 109], &[]),
    ];
    if let Some(value) = carried {
        let [first, second] = [1, 2].map(|at| format!("/{at}/resourceSpans/0/scopeSpans/0/spans/0"));
        let mut all = Value::from(spans);
        all.pointer_mut(&first).unwrap()["attributes"] = attributes(&json!({"causet.values": 7})).into();
        all.pointer_mut(&second).unwrap()["attributes"] = json!([{"key": "causet.values", "value": value}]);
        spans = all.as_array().unwrap().clone();
    }
    let line = |id: i64, function: &str, value: Value, call: i64| {
        let (call, ret, span) = (call * MILLISECOND, (call + 10) * MILLISECOND, format!("{id:016x}"));
        json!({"process": id, "f": function, "value": value, "call": call, "return": ret, "span_id": span})
    };
    let folder = Desk::new();
    let lines = |lines: &[Value]| lines.iter().map(|line| format!("{line}\n")).collect::<String>();
    folder.write("history.jsonl", lines(&[line(1, "add", json!(7), 10), line(2, "read", json!([]), 100)]));
    folder.write("traces.otlp.jsonl", lines(&spans));
    violated(&folder, "why history.jsonl --model g-set --property durable").why.remove(0)
}

#[test]
fn spans_say_what_they_carry_in_any_form() {
    let texts = ["7", "k 3..9", r#"{"elements": [2, 7]}"#].map(|text| json!({"stringValue": text}));
    let others = [json!({"intValue": 7}), json!({"arrayValue": {"values": [{"intValue": 2}, {"intValue": 7}]}})];
    for value in texts.into_iter().chain(others) {
        let why = with_attribute(Some(value.clone()));
        assert_eq!(verdict(&why), (Mechanism::WrongLocalState, Some("n2")), "{value}");
    }
    let why = with_attribute(Some(json!({"stringValue": "17 8..9"})));
    assert_eq!((verdict(&why), why.confidence), ((Mechanism::NeverDelivered, Some("n1")), Confidence::Medium));
    assert_eq!(with_attribute(Some(json!({"stringValue": "*"}))).mechanism, Mechanism::Unknown);
    let why = with_attribute(None);
    assert!(why.mechanism == Mechanism::Unknown && why.summary.ends_with("record `causet.values`"), "{why:?}");
}

fn simulated(options: &str) -> (Desk, Report) {
    let folder = Desk::new();
    let report = violated(&folder, &format!("simulate {options} --out run"));
    (folder, report)
}

/// Against the history: the value is one of the counterexample, and it is lost only if no later result has it.
#[test]
fn an_explanation_is_about_its_counterexample_and_agrees_with_the_history() {
    let (folder, report) =
        simulated("raft --mutant follower-read --faults none --ops 200 --keys 3 --duration 1s --workload append");
    let history = folder.read("run/history.jsonl");
    let operations: Vec<Value> = history.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let examples: Vec<_> = report.results.iter().flat_map(|result| &result.counterexamples).collect();
    for why in &report.why {
        let value = why.value.as_ref().unwrap().trim_matches('"');
        let has = |text: &str| text.split(|letter: char| !letter.is_alphanumeric()).any(|word| word == value);
        let example = examples.iter().find(|example| example.fingerprint == why.fingerprint).unwrap();
        let mut named = example.operations.iter().map(|of| serde_json::to_value(of).unwrap());
        assert!(named.any(|of| has(&format!("{} {}", of["input"], of["output"]))), "{why:?}");
        let is_later = |of: &&Value| of["call"].as_i64() > why.steps.last().unwrap().time_ns;
        let is_shown = operations.iter().filter(is_later).any(|of| has(&of["output"].to_string()));
        assert!(is_shown && why.summary.ends_with("; a later result has it"), "{}", why.summary);
    }
    let keys: usize = report.why.iter().map(|why| why.keys.len()).sum();
    assert!(keys == examples.len() && report.why.len() < keys, "{:?}", report.why);
}

#[test]
fn a_restart_is_told_in_its_place() {
    let options = "--faults partition,crash,drop --nodes 3 --clients 4 --ops 80 --keys 2 --duration 3s";
    let told =
        |bug: &str| simulated(&format!("raft --mutant {bug} {options}")).1.why.iter().map(texts).collect::<String>();
    let steps = told("half-majority --seed 5");
    assert!(steps.contains("this is the last record of n1 before its restart"), "{steps}");
    let steps = told("follower-read --seed 3");
    assert!(steps.contains("n1 went on as a new process") && !steps.contains("suggests one or more faults"), "{steps}");
}

#[test]
fn replays_find_the_faults_that_a_simulated_violation_needs() {
    let options =
        "raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed 13";
    let (folder, report) = simulated(options);
    assert_eq!(report.why[0].needed_faults, None);
    let needed = violated(&folder, "why run").why.remove(0).needed_faults.unwrap();
    let needed: Vec<_> = needed.iter().map(|fault| (&*fault.kind, fault.start_ns / MILLISECOND)).collect();
    assert!(matches!(needed[..], [("partition", 595..=596)]), "{needed:?}");

    let path = folder.join("run/run.toml");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("local-read", "no-dedup")).unwrap();
    let report = violated(&folder, "why run");
    assert_eq!(report.why[0].needed_faults, None);
    assert!(report.remarks.iter().any(|remark| remark.text.ends_with("its replay does not have this violation")));
}

#[test]
fn an_element_that_nobody_added_is_named() {
    let folder = Desk::new();
    let write = r#"{"process":0,"f":"broadcast","input":0,"call":0,"return":1,"status":"ok"}"#;
    let read = r#"{"process":0,"f":"read","output":["0"],"call":2,"return":3,"status":"ok"}"#;
    folder.write("h.jsonl", format!("{write}\n{read}\n"));
    folder
        .run("check h.jsonl --model broadcast --property eventual")
        .prints(r#"returned the element "0", which was never written"#);
}

#[test]
fn of_two_divergent_reads_the_one_that_lacks_a_pending_append_is_not_blamed() {
    let mut run = Run::default();
    // The key of the service points to the current version of the database.
    run.perform(0, "txn", ["[[:append 1 11]]"; 2], |run| run.save("n0", 100));
    run.perform(0, "txn", ["[[:append 0 15]]"; 2], |run| run.save("n0", 101));
    run.perform(1, "txn", ["[[:append 0 21]]"; 2], |run| {
        run.load("n1", 101);
        run.perform(0, "txn", ["[[:append 0 16]]"; 2], |run| {
            run.load("n0", 101);
            run.save("n0", 102);
        });
        // This is the first wrong result, but only because of key 1, which has no part in the counterexample.
        run.perform(2, "txn", ["[[:r 1 nil] [:r 0 nil]]", "[[:r 1 []] [:r 0 [15 16]]]"], |run| run.load("n2", 102));
        run.save("n1", 103);
    });
    run.perform(2, "txn", ["[[:r 0 nil]]", "[[:r 0 [15 21]]]"], |run| run.load("n2", 103));

    let why = run.why("list-append --property strict-serializable");
    assert_eq!(verdict(&why), (Mechanism::LostUpdate, Some("n1")), "{}", texts(&why));
    assert!(texts(&why).contains("lacks 16"), "{}", texts(&why));
}

#[test]
fn a_list_that_never_shows_two_elements_is_no_register() {
    let mut run = Run::default();
    run.perform(0, "txn", ["[[:append 1 11]]"; 2], |run| run.save("n0", 101));
    run.perform(1, "txn", ["[[:append 0 21]]"; 2], |run| {
        run.load("n1", 101);
        run.perform(0, "txn", ["[[:append 0 16]]"; 2], |run| {
            run.load("n0", 101);
            run.save("n0", 102);
        });
        run.perform(2, "txn", ["[[:r 0 nil]]", "[[:r 0 [16]]]"], |run| run.load("n2", 102));
        run.save("n1", 103);
    });
    run.perform(2, "txn", ["[[:r 0 nil]]", "[[:r 0 [21]]]"], |run| run.load("n2", 103));

    let why = run.why("list-append --property strict-serializable");
    assert_eq!(verdict(&why), (Mechanism::LostUpdate, Some("n1")), "{}", texts(&why));
}
