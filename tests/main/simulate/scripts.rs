//! The scripts of `crates/systems/scripts` have the results that they contain; `UPDATE=1` writes the current results. A
//! script with a mutant shows its bug to a client, and no violation without it. A script with a fault that its system does
//! not tolerate ends in a violation.

use crate::kit::{Desk, files_of_type, run};
use causet_checkers::Shrink;
use causet_checkers::budget::Stop;
use causet_lab::{self as lab, Experiment, JudgedBy, Played, Script, files, play};
use causet_pipeline::{self as pipeline, Context, SimulateOptions};
use causet_report::outcome::Answer;
use causet_systems::algorithms;
use causet_systems::node::{Mutant, System};
use std::path::{Path, PathBuf};

/// The text of a script says this if only an invariant breaks.
const INVISIBLE: &str = "No client sees this bug";

/// Whether the responses that clients got show that something is wrong.
fn is_visible(played: &Played) -> bool {
    played.judgement.found(JudgedBy::History) || played.judgement.found(JudgedBy::Liveness)
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("crates/systems/scripts")
}

#[test]
fn scripts_go_as_written() {
    let update = std::env::var_os("UPDATE").is_some();
    let mut wrong = Vec::new();
    for path in files_of_type(folder(), "txt") {
        let text = std::fs::read_to_string(&path).unwrap();
        let name = format!("{}", path.strip_prefix(env!("CARGO_MANIFEST_DIR")).unwrap().display());
        let script = match Script::read(&text, algorithms::by_id) {
            Ok(script) => script,
            Err(message) => {
                wrong.push(format!("{name}: {message}"));
                continue;
            }
        };
        let played = play(&script, true, Shrink::Off);
        if script.beyond.is_some() {
            if played.judgement.answer() != Answer::Violated {
                wrong.push(format!("{name}: the fault does no harm, although the system does not tolerate it"));
            }
        } else if script.mutant.is_none() {
            if played.judgement.answer() != Answer::Holds {
                wrong.push(format!("{name}: {:?}", played.judgement.wrong));
            }
        } else {
            let right = play(&script, false, Shrink::Off);
            if played.judgement.answer() != Answer::Violated {
                wrong.push(format!("{name}: the witness does not reveal the bug"));
            } else if is_visible(&played) == text.contains(INVISIBLE) {
                wrong.push(format!("{name}: end it with an operation that shows the damage, or say `{INVISIBLE}`"));
            }
            if right.judgement.answer() != Answer::Holds {
                wrong.push(format!("{name}: {:?} without the bug", right.judgement.wrong));
            }
        }
        if !played.idle.is_empty() {
            wrong.push(format!("{name}: nothing came of {:?}", played.idle));
        }
        if update {
            std::fs::write(&path, played.text()).unwrap();
        } else if played.text() != text {
            wrong.push(format!(
                "{name}: differs from what is written; UPDATE=1 writes it anew, then look at the difference"
            ));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The scripts and runs that an earlier release came with, as it wrote them.
const RELEASED: &str = "testdata/released/f940198/algorithms";

/// In these, a leader changes the members without having heard from them, which it no longer does.
const CHANGE_MEMBERS_UNASKED: [&str; 2] = ["raft/config-at-commit.txt", "raft/single-change-without-commit.txt"];

/// The responses to clients in the text of a script.
fn responses(text: &str) -> Vec<&str> {
    let is_client = |name: &str| name == "admin" || name.strip_prefix('c').is_some_and(|n| n.parse::<u16>().is_ok());
    let events = text.lines().filter_map(|line| line.strip_prefix("    "));
    events.filter(|event| event.split_once(": ").is_some_and(|(name, _)| is_client(name))).collect()
}

/// Messages and wording may differ, and more invariants may be reported; what clients see and the verdict may not.
#[test]
fn released_scripts_play_with_the_same_result() {
    let paths = files_of_type(RELEASED, "txt");
    assert_eq!(paths.len(), 83);
    for path in paths {
        let (name, text) = (path.display(), std::fs::read_to_string(&path).unwrap());
        if CHANGE_MEMBERS_UNASKED.iter().any(|script| path.ends_with(script)) {
            run(&format!("play {name}")).says("another version of Causet recorded it");
            continue;
        }

        let played = play(&Script::read(&text, algorithms::by_id).unwrap(), true, Shrink::Off);
        assert_eq!(played.idle, Vec::<String>::new(), "{name}");
        let mut expected = responses(&text);
        if path.ends_with("raft/lease-during-transfer.txt") {
            // That release confirmed a transfer of leadership before the election, which can still fail.
            expected.retain(|response| *response != "admin: null");
        }
        assert_eq!(responses(&played.text()), expected, "{name}");
        let judged = text.split_once("\njudge\n").unwrap().1.lines();
        let violated: Vec<&str> = judged.filter_map(|line| line.strip_prefix("    ✗ ")?.split(':').next()).collect();
        let expected = if violated.is_empty() { Answer::Holds } else { Answer::Violated };
        assert_eq!(played.judgement.answer(), expected, "{name}");
        for property in violated.iter().map(|property| property.trim_start_matches("not ")) {
            assert!(played.judgement.wrong.iter().any(|(_, found, _)| *found == property), "{name}: {property}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn released_runs_show_their_bugs() {
    let paths = files_of_type(RELEASED, "toml");
    assert_eq!(paths.len(), 15);
    for path in paths {
        // The steps of Paxos have changed since, so that these faults come at other ones.
        if path.ends_with("paxos/read-not-completed.toml") {
            let desk = Desk::new();
            desk.write("run.toml", std::fs::read_to_string(&path).unwrap());
            desk.run("simulate --replay run.toml --out out").exits(0).says("another version of Causet recorded it");
            continue;
        }

        let experiment = files::read_run_file(&std::fs::read_to_string(&path).unwrap(), algorithms::by_id).unwrap();
        let report = pipeline::simulate(&experiment, &SimulateOptions::default(), &Context::default());
        assert_eq!(report.answer(), Some(Answer::Violated), "{}", path.display());
    }
}

#[test]
fn a_run_of_another_version_says_so_if_it_misses_its_bug() {
    let desk = Desk::new();
    desk.run("simulate raft --mutant local-read --faults none --ops 20 --out out");
    let note = "another version of Causet recorded it";
    desk.run("simulate --replay out/run.toml --out again").omits(note);

    let version = concat!("version = \"", env!("CARGO_PKG_VERSION"), "\"\n");
    desk.write("old.toml", desk.read("out/run.toml").replace(version, ""));
    desk.run("simulate --replay old.toml --out old").says_all(&[note, "--mutant local-read --hard"]);
}

#[test]
fn only_the_administrator_may_abandon_a_pending_operation() {
    for (call, refused) in [("admin@n1 members - [0,1]", 0), ("c1@n1 put k0 1", 1)] {
        let script = Script::read(&format!("system raft\ninvoke {call}\ninvoke {call}\n"), algorithms::by_id);
        assert_eq!(play(&script.unwrap(), false, Shrink::Off).idle.len(), refused, "{call}");
    }
}

/// Invalid scripts are rejected with the line.
#[test]
fn impossible_scripts_are_refused() {
    let head = "system raft\nnodes 3\nspare 1\n";
    for (line, expected) in [
        ("invoke admin@n1 members - [0,4]", "line 4: unknown server 4: expected 0 to 3"),
        ("invoke admin@n1 members - [0,65537]", "line 4: unknown server 65537: expected 0 to 3"),
        ("invoke admin@n1 members - 2", "line 4: expected invoke CLIENT members - [SERVER,…]"),
        ("invoke admin@n1 transfer - -1", "line 4: unknown server -1: expected 0 to 3"),
        ("invoke admin@n1 transfer", "line 4: unknown server null: expected 0 to 3"),
        ("invoke admin@n9 transfer - 1", "line 4: unknown node `n9`"),
        (
            "invoke c1@n1 frobnicate k0 1",
            "`invoke c1@n1 frobnicate k0 1`: no operation `frobnicate`; there are get, put, append, delete, cas, members, transfer",
        ),
        ("nodes 0", "line 4: expected at least one server"),
        ("wait 18446744073709ms", "line 4: the script waits for more than 100 days"),
        ("wait 18446744073710ms", "line 4: the script waits for more than 100 days"),
        ("wait 5", "line 4: expected a duration such as 500ms, 30s, 5m or 1h"),
    ] {
        let refused = Script::read(&format!("{head}{line}\n"), algorithms::by_id).err();
        assert_eq!(refused.as_deref(), Some(expected), "{line}");
    }
    let possible = Script::read(&format!("{head}invoke admin@n1 members - [0,3]\nflush\n"), algorithms::by_id);
    assert_eq!(play(&possible.unwrap(), false, Shrink::Off).idle, Vec::<String>::new());
}

/// Every known bug has a witness, which shows a violation with the bug and none without it. `UPDATE=1` searches for a
/// new run if one does not show its bug any more; compile again to use it.
#[test]
fn every_mutant_has_a_witness() {
    let mut wrong = Vec::new();
    for system in algorithms::ALL {
        let id = system.about().entry.id;
        for mutant in system.about().mutants {
            if let Err(message) = lab::witness(mutant) {
                wrong.push(format!("{id} {}: {message}", mutant.id));
                let path = folder().join(id).join(mutant.id).with_extension("toml");
                if path.exists() && std::env::var_os("UPDATE").is_some() {
                    let text = look_for_witness(*system, mutant).expect("no seed shows it");
                    std::fs::write(path, text).unwrap();
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn look_for_witness(system: &'static dyn System, mutant: &'static Mutant) -> Option<String> {
    let hard = |seed| Experiment::hard(system, seed, Some(mutant));
    let seed = (0..200u64).find_map(|chunk| {
        let found = lab::search(hard, chunk * 50 + 1..=chunk * 50 + 50, &Stop::new(), || {}).0;
        found.failures.first().map(|failure| failure.seed)
    })?;
    Some(files::run_file(&lab::shrink_while(&hard(seed), &|| true)))
}
