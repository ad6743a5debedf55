//! A doubt is never a pass: whatever stands beside exit code 0 is a settled question or a limit.

use crate::kit::Desk;
use crate::kit::cases::{Case, cases};
use causet_checkers::Doubt;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;

/// `testdata/cases/remarks.toml`. An entry is the id of a doubt, or a part of a remark that has none.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Allowed {
    settled: Vec<String>,
    limits: Vec<String>,
}

/// The remarks of a report and the warnings of its gate, each by the id of its doubt or else by its text.
fn remarks(report: &Value) -> Vec<&str> {
    let remarks = report["remarks"].as_array().into_iter().flatten();
    let warnings = report["gate"]["warnings"].as_array().into_iter().flatten();
    let remarks = remarks.map(|remark| remark["cause"].as_str().or(remark["text"].as_str()));
    remarks.chain(warnings.map(|warning| warning["message"].as_str())).map(Option::unwrap).collect()
}

/// Whether a case may pass by its verdict, and not because a flag lets any verdict pass.
fn may_pass(case: &Case) -> bool {
    let is_lenient = |arg: &String| matches!(&**arg, "--exit-zero" | "--inconclusive" | "--allow-empty" | "--help");
    matches!(&*case.args[0], "check" | "gate") && case.exit.contains(&0) && !case.args.iter().any(is_lenient)
}

#[test]
fn each_remark_beside_a_pass_is_settled_or_a_limit() {
    let allowed: Allowed = toml::from_str(&fs::read_to_string("testdata/cases/remarks.toml").unwrap()).unwrap();
    let entries = || allowed.settled.iter().chain(&allowed.limits);
    for doubt in allowed.limits.iter().filter_map(|entry| Doubt::find(entry)) {
        assert_eq!(doubt.answer(), None, "{} is a question", doubt.id());
    }

    let lists = crate::kit::files_of_type("testdata/cases", "json").into_iter().filter(|of| of.ends_with("cases.json"));
    let folders = lists.map(|list| list.parent().unwrap().strip_prefix("testdata/cases").unwrap().to_owned());
    // The inputs of `memory-limit` are large, and say the same as small ones.
    let topics = folders.filter(|topic| !topic.ends_with("memory-limit"));
    let (mut passes, mut unlisted) = (0, BTreeSet::new());
    for topic in topics.map(|path| path.to_str().unwrap().replace('\\', "/")) {
        let (folder, cases) = cases(&topic);
        for mut case in cases.into_iter().filter(may_pass) {
            case.args.splice(1..1, ["--report".to_owned(), "json=remarks.json".to_owned()]);
            if folder.run(&case.args).code != 0 {
                continue;
            }

            passes += 1;
            let report: Value = serde_json::from_slice(&fs::read(folder.join("remarks.json")).unwrap()).unwrap();
            let is_listed = |remark: &&str| entries().any(|entry| remark.contains(&**entry));
            let others = remarks(&report).into_iter().filter(|remark| !is_listed(remark));
            unlisted.extend(others.map(|remark| format!("{topic}/{}: {remark}", case.name)));
        }
    }

    assert!(passes > 50, "only {passes} cases pass");
    let unlisted = Vec::from_iter(unlisted).join("\n");
    assert!(unlisted.is_empty(), "if an answer to these could change the verdict, they are doubts:\n{unlisted}");
}

#[test]
fn each_doubt_is_explained() {
    let desk = Desk::new();
    for doubt in Doubt::ALL {
        desk.run(format!("explain {}", doubt.id()).as_str()).exits(0).says(doubt.sentence());
    }
}

/// Stale reads of one key, each a wrong result of its own. After them, a `cas` may fail although its condition is met.
fn stale_reads(count: usize, has_wrong_cas: bool) -> String {
    let line = |process: &str, rest: String, at: usize| {
        format!(r#"{{"process":"{process}","key":"k",{rest},"call":{at},"return":{}}}"#, at + 10) + "\n"
    };
    let mut history = line("a", r#""f":"put","input":0"#.to_owned(), 0);
    for n in 1..=count {
        history += &line("a", format!(r#""f":"put","input":{n}"#), n * 100);
        history += &line("b", format!(r#""f":"get","output":{}"#, n - 1), n * 100 + 20);
    }
    if has_wrong_cas {
        history += &line("b", format!(r#""f":"cas","input":[{count},-1],"output":false"#), count * 100 + 40);
    }
    history
}

#[test]
fn a_baseline_does_not_accept_what_its_search_has_not_reached() {
    let desk = Desk::new();
    desk.write("causet.toml", "[[check]]\ninputs = 'history.jsonl'\n");
    desk.write("history.jsonl", stale_reads(3, false));
    desk.run("baseline write").exits(0);
    desk.run("gate").exits(0);

    desk.write("history.jsonl", stale_reads(3, true));
    desk.run("gate").exits(1);
    desk.write("history.jsonl", stale_reads(1_010, true));
    desk.run("gate").exits(3).says("hidden-anomalies");
}

#[test]
fn the_files_of_a_run_have_the_verdict_of_its_invariants() {
    let desk = Desk::new();
    let run = "simulate raft --mutant vote-not-persisted --nodes 3 --ops 60 --faults crash,partition --out run";
    desk.run(run).exits(1).says("vote-kept");
    desk.write("causet.toml", "[[check]]\ninputs = 'run'\n");
    for command in ["check run", "check run/history.jsonl", "check run/traces.otlp.jsonl", "gate"] {
        desk.run(command).exits(1).says("vote-kept");
    }

    desk.write("run/truth.json", "{\"nodes\": [");
    desk.run("check run/history.jsonl").exits(3).says("truth.json");
}

#[test]
fn a_file_of_another_system_does_not_hide_that_clients_may_be_one_run() {
    let line = |process: &str, rest: &str, at: u32| {
        format!(r#"{{"process":"{process}",{rest},"call":{at},"return":{}}}"#, at + 5) + "\n"
    };
    let client = |process: &str, value: u32, put: u32, get: u32| {
        line(process, &format!(r#""key":"k","f":"put","input":{value}"#), put)
            + &line(process, &format!(r#""key":"k","f":"get","output":{value}"#), get)
    };
    let queue = line("q", r#""f":"enqueue","input":1"#, 10) + &line("q", r#""f":"dequeue","output":1"#, 20);

    // Alone, each client reads its own write. Together, `a` reads what `b` has overwritten.
    let desk =
        Desk::with(&[("a.jsonl", client("a", 1, 10, 70)), ("b.jsonl", client("b", 2, 30, 50)), ("q.jsonl", queue)]);
    for files in ["a.jsonl b.jsonl", "a.jsonl b.jsonl q.jsonl"] {
        desk.run(&format!("check {files}")).exits(3).says("unmerged-clients");
    }
}

#[test]
fn a_simulation_that_tests_nothing_is_unknown() {
    let desk = Desk::new();
    desk.run("simulate raft --ops 1 --clients 1 --faults none").exits(3).says("nothing-tested");
    desk.run("simulate raft --ops 1 --clients 1 --faults none --seeds 1..3").exits(3).says("nothing-tested");
    desk.run("simulate raft --ops 3 --keys 1 --faults none --seeds 1..20").exits(0);
}

#[test]
fn unchecked_results_pass_only_if_they_are_constant_or_the_user_accepts_them() {
    let history = |results: [&str; 2]| {
        let line = |at: usize, rest: String| format!(r#"{{"process":"a",{rest},"call":{at}0,"return":{at}5}}"#) + "\n";
        let enqueue = |at: usize| line(at, format!(r#""f":"enqueue","input":{at},"output":"{}""#, results[at - 1]));
        enqueue(1) + &enqueue(2) + &line(3, r#""f":"dequeue","output":1"#.to_owned())
    };
    let desk =
        Desk::with(&[("same.jsonl", history(["taken", "taken"])), ("varied.jsonl", history(["taken", "parked"]))]);

    for (arguments, code) in
        [("same.jsonl", 0), ("varied.jsonl", 3), ("varied.jsonl --model-option results=unchecked", 0)]
    {
        desk.run(&format!("check --model fifo-queue {arguments}")).exits(code);
    }
}
