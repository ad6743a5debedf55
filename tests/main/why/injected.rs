//! Runs whose harness has recorded all its faults.

use super::scripted::MILLISECOND;
use super::{texts, violated};
use crate::inputs::archives::{tarball, zip};
use crate::kit::{Desk, Random};
use causet_report::outcome::{FaultWindow, Mechanism, Report, Why};
use serde_json::{Value, json};
use std::fs;

fn window(kind: &str, nodes: &[&str], [start, end]: [i64; 2]) -> FaultWindow {
    let nodes = nodes.iter().map(|node| (*node).to_owned()).collect();
    FaultWindow { kind: kind.to_owned(), nodes, start_ns: start * MILLISECOND, end_ns: Some(end * MILLISECOND) }
}

/// A run of servers that record nothing: n1 takes a write at 1,500 ms, and n3 misses it at 1,700 ms.
fn stale_read(faults: &[FaultWindow]) -> Desk {
    let line = |(server, function, value, call): (&str, &str, i64, i64)| {
        let (call, ret) = (call * MILLISECOND, (call + 10) * MILLISECOND);
        let attempts = json!([{"server": server, "start": call, "end": ret}]);
        let process = format!("client of {server}");
        json!({"process": process, "f": function, "value": value, "call": call, "return": ret, "attempts": attempts})
    };
    let history = [("n1", "write", 1, 100), ("n1", "write", 2, 1500), ("n3", "read", 1, 1700), ("n3", "read", 2, 3500)];
    let manifest = json!({
        "system": "store", "workload": "lin-kv", "model": "register", "properties": ["linearizable"], "seed": 1,
        "epoch_ns": 0, "nodes": ["n1", "n2", "n3"], "faults": faults,
    });
    let folder = Desk::new();
    folder.write("history.jsonl", history.map(|of| format!("{}\n", line(of))).concat());
    folder.write("faults.json", manifest.to_string());
    folder
}

fn assert_only(injected: &[FaultWindow], why: &Why, case: &str) {
    for named in why.fault.iter().chain(&why.fault_between).chain(&why.excerpt.faults) {
        assert!(injected.contains(named), "{case}: {named:?} is not in {injected:?}");
    }
    assert!(!texts(why).contains("inferred"), "{case}: {}", texts(why));
}

#[test]
fn a_history_with_servers_and_faults_shows_who_answered_and_what_separated_them() {
    let partition = window("partition", &["n3"], [1400, 1600]);
    let others = [
        window("pause", &["n2"], [1000, 3000]),
        window("clock-jump", &["n3"], [1000, 3000]),
        window("delay", &["n1", "n3"], [1000, 3000]),
        window("crash", &["n3"], [200, 900]),
    ];
    let folder = stale_read(&[&others[..], std::slice::from_ref(&partition)].concat());
    let why = violated(&folder, "check history.jsonl").why.remove(0);
    assert_eq!((why.answered_by.as_deref(), why.written_at.as_deref()), (Some("n3"), Some("n1")));
    assert_eq!([why.fault, why.fault_between], [Some(partition.clone()), Some(partition)]);
    assert_eq!((why.mechanism, why.node), (Mechanism::Unknown, None));
    let text = folder.run("check history.jsonl").stdout;
    let recorded = "the write went to n1; served by n3; injected in between: partition of n3, 1.400 s to 1.600 s";
    assert!(text.contains(recorded) && text.contains("serving node: n3"), "{text}");

    let why = violated(&stale_read(&others[..2]), "check history.jsonl").why.remove(0);
    assert_eq!((why.fault, why.fault_between, why.undisturbed), (None, None, false));
}

#[test]
fn of_two_faults_that_may_each_have_lost_the_write_none_is_blamed() {
    let faults = [window("crash", &["n3"], [1520, 1560]), window("power-loss", &["n1", "n2", "n3"], [1600, 1650])];
    let why = violated(&stale_read(&faults), "check history.jsonl").why.remove(0);
    assert_eq!((&why.fault, why.fault_between.is_some(), why.undisturbed), (&None, true, false));
    assert!(texts(&why).contains("`crash` on n3") && texts(&why).contains("`power-loss` on"), "{}", texts(&why));
}

#[test]
fn a_list_of_faults_that_can_not_be_read_is_named() {
    for list in ["faults.json", "truth.json"] {
        let folder = stale_read(&[]);
        fs::rename(folder.join("faults.json"), folder.join(list)).unwrap();
        folder.write(list, "{");
        let report = violated(&folder, "why history.jsonl");
        let expected = format!("not used to explain: {list}: EOF");
        assert!(report.remarks.iter().any(|remark| remark.text.starts_with(&expected)), "{:?}", report.remarks);
    }
}

#[test]
#[ignore = "slow"]
fn a_run_in_an_archive_is_checked_once_and_as_in_its_folder() {
    let folder = Desk::new();
    let simulate = "simulate raft --mutant local-read --faults partition --clients 3 --ops 40 --keys 1 --duration 2s";
    let simulated = violated(&folder, &format!("{simulate} --nodes 3 --seed 13 --out run")).why.remove(0);
    let files = ["truth.json", "traces.otlp.jsonl", "run.toml", "history.jsonl"]
        .map(|name| (format!("run/{name}"), fs::read(folder.join("run").join(name)).unwrap()));
    let files: Vec<(&str, &[u8])> = files.iter().map(|(name, bytes)| (&**name, &bytes[..])).collect();
    let other = [&files[..], &[("other.jsonl", files[1].1)]].concat();
    // The run has violated an invariant too.
    for (archive, results) in
        [(zip(&files), 2), (tarball(&files), 2), (zip(&[other[4], other[0], other[2], other[3], other[1]]), 3)]
    {
        folder.write("x", archive);
        let report = violated(&folder, "check x");
        assert_eq!((report.results.len(), &*report.results[0].input), (results, "x/run/history.jsonl"));
        assert_eq!((texts(&report.why[0]), &report.why[0].fault), (texts(&simulated), &simulated.fault));
    }
    let piped = |files: &[(&str, &[u8])]| {
        let context = causet_pipeline::Context::default();
        causet_pipeline::check(
            &causet_pipeline::read_bytes("pipe", &tarball(files), &context),
            &Default::default(),
            &context,
        )
    };
    let report = piped(&files);
    assert_eq!((report.results.len(), &report.errors[..]), (1, &[][..]));

    // A real run that has tested too little is no pass there either, whatever its nodes have stored.
    let manifest = json!({
        "system": "store", "workload": "lin-kv", "model": "register", "properties": ["sequential"], "seed": 1, "epoch_ns": 0,
        "nodes": ["n1"], "faults": [], "inconclusive": {"kind": "missing-data", "detail": "n1 answered no operation"},
    })
    .to_string();
    let history = br#"{"process":0,"f":"write","value":1,"call":0,"return":1}"#;
    let files: [(&str, &[u8]); 5] = [
        ("nodes/n1-0.spans", files[1].1),
        ("nodes/n1/log", b"\0\x01"),
        ("history.jsonl", history),
        ("traces.otlp.jsonl", files[1].1),
        ("faults.json", manifest.as_bytes()),
    ];
    assert!(piped(&files).errors[0].message.contains("name the archive as a file"));
    folder.write("x", tarball(&files));
    folder
        .run("check x")
        .exits(3)
        .prints("sequential register")
        .prints("n1 answered no")
        .omits("n1-0.spans")
        .omits("holds");
}

#[test]
fn the_fault_between_two_servers_is_on_one_of_them_and_in_time() {
    for seed in 0..25 {
        let mut random = Random::new(seed);
        let mut draw = |_| {
            let kind = ["partition", "crash", "pause", "power-loss"][random.below(4) as usize];
            let start = random.below(2500) as i64;
            window(kind, &[["n1", "n2", "n3"][random.below(3) as usize]], [start, start + random.below(900) as i64])
        };
        let faults: Vec<FaultWindow> = (0..seed % 5).map(&mut draw).collect();
        let why = violated(&stale_read(&faults), "check history.jsonl").why.remove(0);
        assert_only(&faults, &why, &format!("seed {seed}"));
        let is_between = |fault: &FaultWindow| {
            fault.nodes != ["n2"] && fault.start_ns <= 1710 * MILLISECOND && fault.end_ns >= Some(1500 * MILLISECOND)
        };
        assert_eq!(why.fault_between.as_ref().map(is_between), faults.iter().any(is_between).then_some(true), "{seed}");
    }
}

/// Lost, late and repeated messages suggest faults of other kinds, nodes and times than the injected ones.
#[test]
fn no_other_fault_than_an_injected_one_is_named_in_a_simulation() {
    let folder = Desk::new();
    let (mut explained, mut blamed) = (0, 0);
    for seed in 1..=10 {
        let command =
            format!("simulate raft --mutant follower-read --ops 60 --keys 1 --duration 1s --seed {seed} --out run");
        let report: Report = folder.run(&format!("{command} --report json")).parse();
        let truth: Value = serde_json::from_slice(&fs::read(folder.join("run/truth.json")).unwrap()).unwrap();
        let injected: Vec<FaultWindow> = serde_json::from_value(truth["faults"].clone()).unwrap();
        for why in &report.why {
            assert_only(&injected, why, &command);
            explained += 1;
            blamed += usize::from(why.fault.is_some());
        }
    }
    assert!(explained >= 5 && blamed >= 2, "{explained} explanations, {blamed} with a fault");
}

/// The earliest violation is that of the last key.
#[test]
fn the_page_begins_its_explanations_and_its_problems_with_the_same_violation() {
    let folder = Desk::new();
    let operations = |(at, key): (i64, &str)| {
        let line = |(step, (function, value)): (i64, (&str, i64))| {
            let call = 100 * at + 10 * step;
            format!(
                "{}\n",
                json!({"process": 0, "f": function, "key": key, "value": value, "call": call, "return": call + 1})
            )
        };
        (0..).zip([("write", 1), ("write", 2), ("read", 1)]).map(line).collect::<String>()
    };
    let first = r#"{"process":0,"f":"write","key":"a","value":7,"call":0,"return":1}"#;
    let history: String = (1..).zip(["z", "a"]).map(operations).collect();
    folder.write("h.jsonl", format!("{first}\n{history}"));
    let report = violated(&folder, "why h.jsonl");
    assert_ne!(report.why[0].fingerprint, report.results[0].counterexamples[0].fingerprint);
    let page = folder.run("why h.jsonl --report html").stdout;
    let after = |mark: &str| page.split_once(mark).unwrap().1.split('"').next().unwrap().to_owned();
    assert_eq!([after("href=\"#f-"), after(" id=\"f-")], [(); 2].map(|()| report.why[0].fingerprint.clone()));
}
