//! A subcommand that writes into a folder replaces its own files there, and no others.

use crate::kit::Desk;
use std::fs;

const SIMULATE: &str = "simulate raft --ops 20 --duration 1s --faults none --out .";
const SIMULATED: [&str; 4] = ["history.jsonl", "traces.otlp.jsonl", "truth.json", "run.toml"];
const MINE: &str = "{\"mine\": true}\n";

#[test]
fn a_foreign_file_stays_before_and_after_a_run() {
    let search = "simulate raft --mutant local-read --ops 100 --seeds 1..5 --out .";
    let exhaustive = "simulate paxos --exhaustive --workload watch --seed 5 --mutant learn-joins-round --out .";
    let eval = "eval why raft/follower-read@1 --truth . --out .";

    for (command, code) in [(SIMULATE, 0), (search, 1), (exhaustive, 1), (eval, 0)] {
        let used = Desk::new();
        used.run(command).exits(code);
        let names = visible_files(&used);
        assert!(!names.is_empty(), "{command}");

        for name in names {
            let fresh = Desk::with(&[(&name, MINE)]);
            let own = used.read(&name);
            used.write(&name, MINE);
            for desk in [&fresh, &used] {
                desk.run(command).exits(2).says("is not from an earlier run");
                assert_eq!(desk.read(&name), MINE, "{command}");
            }
            used.write(&name, own);
        }
        used.run(command).exits(code);
    }
}

/// The files of a folder and of its subfolders.
fn visible_files(desk: &Desk) -> Vec<String> {
    let (mut names, mut folders) = (Vec::new(), vec![String::new()]);
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(desk.join(&folder)).unwrap().map(Result::unwrap) {
            let name = entry.file_name().into_string().unwrap();
            if entry.path().is_dir() {
                folders.push(format!("{folder}{name}/"));
            } else if !name.starts_with('.') {
                names.push(format!("{folder}{name}"));
            }
        }
    }
    names
}

#[test]
fn a_refusal_writes_nothing() {
    let desk = Desk::with(&[("run.toml", MINE)]);
    desk.run(SIMULATE).exits(2);
    assert_eq!(fs::read_dir(desk.join(".")).unwrap().count(), 1);
}

#[test]
fn a_folder_without_a_ledger_and_an_edited_run_file_are_replaced() {
    let desk = Desk::with(&[("notes.txt", MINE)]);
    desk.run(SIMULATE).exits(0);
    let first = SIMULATED.map(|name| desk.read(name));

    fs::remove_file(desk.join(".causet-files.json")).unwrap();
    desk.write("run.toml", desk.read("run.toml").replace("seed = 1", "seed = 2"));
    desk.run("simulate --replay run.toml --out .").exits(0);

    assert!(SIMULATED.iter().zip(first).all(|(name, earlier)| desk.read(name) != earlier));
    assert_eq!(desk.read("notes.txt"), MINE);
}

#[test]
fn an_edited_run_file_is_replaced_only_by_its_own_replay() {
    let desk = Desk::new();
    desk.run(SIMULATE).exits(0);
    desk.write("copy.toml", desk.read("run.toml"));
    let edited = desk.read("run.toml").replace("seed = 1", "seed = 2");
    desk.write("run.toml", &edited);

    for command in [SIMULATE, "simulate --replay copy.toml --out ."] {
        assert!(!desk.run(command).exits(2).says("`run.toml` is not from").stdout.contains("linearizable"));
        assert_eq!(desk.read("run.toml"), edited);
    }
    desk.run("simulate --replay run.toml --out .").exits(0);
    desk.run(SIMULATE).exits(0);
}

#[test]
fn a_broken_or_missing_ledger_does_not_give_a_history_away() {
    let mine = "{\"process\":\"a\",\"f\":\"get\",\"call\":1,\"return\":2,\"status\":\"ok\"}\n";
    let desk = Desk::new();
    desk.run(SIMULATE).exits(0);
    desk.write("history.jsonl", mine);

    desk.write(".causet-files.json", "{");
    desk.run(SIMULATE).exits(2).says("`.causet-files.json` can't be read");
    fs::remove_file(desk.join(".causet-files.json")).unwrap();
    desk.run(SIMULATE).exits(2).says("`history.jsonl` is not from");
    assert_eq!(desk.read("history.jsonl"), mine);
}

#[cfg(unix)]
#[test]
fn the_folder_of_a_gate_keeps_foreign_files_with_and_without_a_ledger() {
    let gate = "gate --run -- true";
    for name in ["traces/my.jsonl", "traces/.notes", "lost.txt", ".tests.jsonl"] {
        let desk = Desk::new();
        desk.run(gate).exits(4);
        let path = format!("causet-gate/{name}");
        desk.write(&path, MINE);

        desk.run(gate).exits(2).says(name);
        fs::remove_file(desk.join("causet-gate/.causet-files.json")).unwrap();
        desk.run(gate).exits(2).says(name);
        assert_eq!(desk.read(&path), MINE);

        fs::remove_file(desk.join(&path)).unwrap();
        desk.run(gate).exits(4);
    }
}
