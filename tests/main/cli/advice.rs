//! Advice leads somewhere: what people obviously mean is accepted, and another guess gets a command that works.

use crate::kit::{Desk, run};

const HISTORY: &str = "examples/history.jsonl";

fn desk() -> Desk {
    let desk = Desk::new();
    desk.copy(HISTORY, "history.jsonl");
    desk.copy("testdata/gate/good.jsonl", "traces.jsonl");
    desk
}

#[test]
fn the_noun_of_a_property_is_that_property() {
    let fingerprint = |property: &str| {
        run(&format!("check {HISTORY} --json --property {property}")).exits(1).json()["results"][0]["fingerprint"]
            .clone()
    };
    assert_eq!(fingerprint("linearizability"), fingerprint("linearizable"));
    assert_eq!(run("explain linearizability").exits(0).text, run("explain linearizable").exits(0).text);
}

#[test]
fn a_guess_gets_the_command_that_was_meant() {
    let desk = desk();
    for (guess, advice, code) in [
        ("check history.jsonl --report out.html", "--report html=out.html", 1),
        ("check history.jsonl --report out.xml", "--report junit=out.xml", 1),
    ] {
        desk.run(guess).exits(2).warns(advice);
        desk.run(&format!("check history.jsonl {advice}")).exits(code);
    }

    for (guess, command) in [
        ("convert traces.jsonl out.parquet", "convert traces.jsonl --to parquet=out.parquet"),
        ("convert history.jsonl out.jsonl", "convert history.jsonl --to jsonl=out.jsonl"),
    ] {
        desk.run(guess).exits(2).warns(&format!("tip: causet {command} "));
        desk.run(command).exits(0);
    }
    desk.run("convert history.jsonl out.edn").exits(2).warns("causet list formats").omits("=out.edn");
    // The second file exists, so it may be another input.
    desk.run("convert traces.jsonl history.jsonl").exits(2).omits("=history.jsonl");

    desk.run("visualize history.jsonl").exits(2).warns("tip: causet check history.jsonl --open ");
    desk.run("visualize traces.jsonl").exits(2).warns("tip: causet analyze traces.jsonl --open ");
    desk.run("analyze traces.jsonl --since 1h").exits(2).warns("-1h");
    desk.run("simulate raft --seeds 10").exits(2).warns("--seeds 1..10").warns("--seed 10");
    desk.run("simulate raft.py").exits(2).warns("causet simulate --bin python3 --workload lin-kv -- raft.py");
    desk.run("run ./node").exits(2).warns("causet run --bin ./node --workload lin-kv");
    for no_program in ["raft/local-read", "etcd.toml"] {
        desk.run(&format!("simulate {no_program}")).exits(2).omits("--bin");
    }
    assert_eq!(desk.run("verify history.jsonl").exits(2).text.matches("causet check history.jsonl").count(), 1);
}

#[test]
fn final_reads_are_advised_only_if_there_are_weak_reads() {
    let put = |promise: &str| {
        format!(r#"{{"process":"a","f":"put","key":"x","input":1,"call":0,"return":1,"promise":"{promise}"}}"#)
    };
    let desk = Desk::with(&[(
        "writes.jsonl",
        format!("{}\n{}\n", put("linearizable"), put("eventual").replace("\"a\"", "\"b\"")),
    )]);
    desk.run("check writes.jsonl").exits(3).says("no read returned").omits("final reads");
}

#[test]
fn list_and_explain_help_without_an_argument() {
    let overview = run("list").exits(0).stdout;
    assert!(overview.contains("causet list models "), "{overview}");
    for line in overview.lines() {
        run(line.strip_prefix("causet ").unwrap().split('#').next().unwrap().trim()).exits(0);
    }
    run("explain").exits(2).warns("causet explain concepts");
}

#[test]
fn explain_knows_the_terms_of_the_guide_and_the_configuration() {
    assert!(run("explain history").exits(0).stdout.starts_with("# history (term)"));
    run("explain storm").exits(0).says("short faults");
    run("explain causet.toml").exits(0).says_all(&["`[[check]]`", "`clock-uncertainty`"]);
}

#[test]
fn a_report_begins_with_its_verdict() {
    let desk = desk();
    desk.write("runs/a.jsonl", desk.read("history.jsonl").lines().take(3).collect::<Vec<_>>().join("\n"));
    desk.copy(HISTORY, "runs/b.jsonl");
    desk.write("runs/notes.md", "# Notes");

    // The first result holds, and a file is ignored.
    let report = desk.run("check runs").exits(1).says("1 file ignored").stdout;
    assert!(report.starts_with("✗ violated: 1 of 2 checks failed"), "{report}");
    assert_eq!(report.lines().next(), report.lines().last());

    // A single result is the verdict already.
    let report = desk.run("check runs --ignore a.jsonl").exits(1).says("2 files ignored").stdout;
    assert!(report.starts_with("✗ violated runs/b.jsonl"), "{report}");

    let report = desk.run("simulate raft --seed 1 --ops 20").exits(0).stdout;
    assert!(report.starts_with("✓ holds: "), "{report}");
}
