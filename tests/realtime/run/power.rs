//! `power-loss`, the other shapes of network faults, and the evidence that a fault took effect.

use super::{finish, signal, trial, verdicts};
#[cfg(feature = "serve")]
use crate::kit::causet;
use crate::kit::{Desk, skip_without, until};
use serde_json::Value;
use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

const POWER_LOSS: &str = "--nodes 1 --faults power-loss --duration 2s --op-timeout 1s --settle 30s";

fn durable(out: &Path, way: &str, options: &str) -> Command {
    let mut command = trial("run", out, &format!("--bin python3 --workload lin-kv --seed 1 {options}"));
    command.args(["--", "testdata/programs/nodes/durable.py", way]);
    command
}

/// Whether this machine can mount FUSE. If not, the run must be refused for the right reason.
pub(super) fn has_fuse() -> bool {
    if crate::lacks(&["python3"]) || cfg!(target_os = "linux") && crate::lacks(&["unshare", "mount"]) {
        return false;
    }
    let can_mount = || {
        let mounts = |flags| Command::new("unshare").args([flags, "mount", "-t", "tmpfs", "none", "/dev"]).output();
        ["-m", "-Urm"].into_iter().any(|flags| mounts(flags).is_ok_and(|output| output.status.success()))
    };
    let missing = match () {
        () if !cfg!(target_os = "linux") => "needs Linux",
        () if !cfg!(feature = "power-loss") => "needs a build with the feature",
        () if File::options().read(true).write(true).open("/dev/fuse").is_err() => "/dev/fuse can't be opened",
        () if !can_mount() => "needs a mount in a user namespace",
        () => return true,
    };
    let refused = finish(&mut durable(&Desk::new(), "fsync", POWER_LOSS), 2);
    assert!(refused["errors"].to_string().contains(missing), "{refused}");
    crate::public_data::skipped(&format!("power-loss: {missing}"));
    false
}

fn effects(report: &Value) -> Vec<(&str, bool)> {
    let faults = report["run"]["coverage"]["faults"].as_array().unwrap().iter();
    faults.map(|of| (of["kind"].as_str().unwrap(), of["effects"].as_u64() > Some(0))).collect()
}

#[test]
fn a_power_loss_keeps_what_was_synced_in_any_way_and_nothing_else() {
    if !has_fuse() {
        return;
    }
    std::thread::scope(|scope| {
        for way in ["fsync", "dsync", "msync", "rename"].into_iter().step_by(crate::sized(3, 1)) {
            scope.spawn(move || {
                let out = Desk::new();
                let held = finish(&mut durable(&out, way, POWER_LOSS), 0);
                assert_eq!(effects(&held), [("power-loss", true)]);
                let remarks = held["remarks"].to_string();
                assert!(
                    remarks.contains("tested torn and reordered writes") && !remarks.contains("only 0"),
                    "{remarks}"
                );
                assert!(fs::read(out.join("nodes/n1/wal/log")).unwrap().starts_with(b"["));
                let lost = finish(&mut durable(&out, &format!("forgetful-{way}"), POWER_LOSS), 1);
                assert_eq!(verdicts(&lost), ["linearizable violated"]);
            });
        }
    });
}

#[test]
fn a_crash_keeps_what_was_not_synced_and_a_disk_that_nobody_wrote_tests_nothing() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let crashed = finish(&mut durable(&out, "forgetful-msync", &POWER_LOSS.replace("power-loss", "crash")), 0);
    assert_eq!(effects(&crashed), [("crash", true)]);
    if has_fuse() {
        let options = "--bin python3 --workload lin-kv --nodes 1 --faults power-loss --duration 2s --settle 2s";
        let run =
            finish(trial("run", &out, options).args(["--", "testdata/programs/nodes/node.py", "lin-kv", "lin-kv"]), 3);
        assert_eq!(effects(&run), [("power-loss", false)]);
    }
}

#[test]
fn only_the_node_sees_its_mount_and_it_ends_with_a_killed_run() {
    if !has_fuse() {
        return;
    }
    let out = Desk::new();
    let script = r#"grep -c ' - fuse causet ' /proc/self/mountinfo >&2; echo $$ >&2; exec python3 "$0" fsync"#;
    let mut command = trial("run", &out, "--bin sh --workload lin-kv --nodes 1 --faults power-loss --duration 10m");
    let mut run = command.args(["--", "-c", script, "testdata/programs/nodes/durable.py"]).spawn().unwrap();
    let log = || fs::read_to_string(out.join("nodes/n1.log")).unwrap_or_default();
    until("the node has restarted", || log().lines().count() >= 4);
    let has_mount = |process: &str| {
        fs::read_to_string(format!("/proc/{process}/mountinfo")).is_ok_and(|mounts| mounts.contains(" - fuse causet "))
    };
    assert!(log().starts_with("1\n") && !has_mount("self") && !has_mount(&run.id().to_string()));
    signal("KILL", run.id());
    run.wait().unwrap();
    until("no node has a mount", || !log().lines().skip(1).step_by(2).any(has_mount));
    assert_eq!(fs::read_dir(out.join("nodes/n1")).unwrap().count(), 0);
}

#[test]
#[cfg(feature = "serve")]
fn a_vote_before_its_sync_is_a_violation_although_no_client_sees_it() {
    if has_fuse() {
        let options = "raft --faults power-loss --duration 2s --rate 50 --settle 30s --op-timeout 2s";
        let out = Desk::new();
        assert_eq!(effects(&finish(&mut trial("run", &out, options), 0)), [("power-loss", true)]);
        let run = finish(trial("run", &out, options).args(["--mutant", "vote-before-fsync"]), 1);
        for report in [run, finish(causet("check --report json").arg(&out), 1)] {
            assert_eq!(verdicts(&report).iter().filter(|of| *of == "synced-before-ack violated").count(), 1);
            assert!(report["results"].to_string().contains(" sent `voted` to n"), "{report}");
        }
    }
}

#[test]
#[cfg(feature = "serve")]
fn a_power_loss_counts_although_most_proposals_store_nothing() {
    if has_fuse() {
        let run = finish(&mut trial("run", &Desk::new(), &format!("paxos --clients 2 {POWER_LOSS}")), 0);
        assert_eq!(effects(&run), [("power-loss", true)]);
    }
}

/// Replays six rounds of a write, a power loss and a read on a node of `crash_safety.py`.
fn replay_losses(arguments: &[&str], has_seeds: bool, code: i32) -> Value {
    let system = [&["--bin=python3", "--", "testdata/programs/nodes/crash_safety.py"], arguments].concat();
    let options = ["--workload=lin-kv", "--nodes=1", "--op-timeout=20s"];
    let mut schedule = format!("format = 1\nruns = 1\nsystem = {system:?}\noptions = {options:?}\n");
    for round in 1..=6 {
        let seed = if has_seeds { format!("seed = {round}") } else { String::new() };
        let operation = "[[operation]]\nclient = 'c1'\nkey = '0'";
        schedule += &format!(
            "{operation}\nat-ns = {round}0\nreturn-ns = {round}1\nf = 'write'\ninput = '{round}'
            [[fault]]\nkind = 'power-loss'\nnodes = ['n1']\nstart-ns = {round}2\nduration-ns = 1\n{seed}
            {operation}\nat-ns = {round}4\nreturn-ns = {round}5\nf = 'read'\n"
        );
    }

    let out = Desk::new();
    out.write("replay.toml", schedule);
    finish(trial("run", &out, "--replay").arg(out.join("replay.toml")), code)
}

/// `tests/clusters/power.py` has all five mistakes; the others show only if the power fails during a write.
#[test]
#[ignore = "slow"]
fn a_seeded_power_loss_takes_what_another_sync_would_save_and_a_released_schedule_does_not() {
    if !has_fuse() {
        return;
    }
    std::thread::scope(|scope| {
        for (mistake, loss) in [("dsync", "lost its unsynced changes"), ("folder", "its directory was not synced")] {
            scope.spawn(move || {
                let report = replay_losses(&[mistake], true, 1);
                assert!(report["run"]["disk_changes"].to_string().contains(loss), "{report}");
                assert!(report["run"]["around_violation"]["logs"].to_string().contains("loaded "), "{report}");
                assert!(report["remarks"].to_string().contains("`syncfs`"), "{report}");

                replay_losses(&[mistake], false, 0);
                replay_losses(&[mistake, "fixed"], true, 0);
            });
        }
    });
}

/// The sync of any other write would save it too.
#[test]
fn a_power_loss_takes_the_one_kind_of_write_that_is_not_synced() {
    for function in ["cas", "write"].into_iter().filter(|_| has_fuse()) {
        let out = Desk::new();
        let mut command = durable(&out, "fsync", POWER_LOSS);
        assert_eq!(verdicts(&finish(command.arg(function), 1)), ["linearizable violated"], "{function}");
    }
}

#[test]
fn each_fault_of_the_network_is_seen_to_hit_messages() {
    skip_without!(&["python3"]);
    let options = "--bin python3 --workload broadcast --topology total --faults one-way,bridge,drop,delay,pause \
                   --duration 2s --settle 2s --rate 50 --op-timeout 20s";
    let out = Desk::new();
    let mut command = trial("run", &out, options);
    let report = finish(command.args(["--", "testdata/programs/nodes/node.py", "broadcast", "gossip"]), 0);
    assert_eq!(effects(&report), ["pause", "delay", "one-way", "bridge", "drop"].map(|kind| (kind, true)));
}

#[test]
fn a_fault_that_a_cluster_can_not_have_is_refused() {
    for (options, expected) in [
        ("--faults clock-jump", "can't be given the fault clock-jump"),
        ("--faults bridge --nodes 2", "needs at least three nodes"),
        ("--faults bit-rot", "needs a cluster file"),
    ] {
        let refused = finish(&mut durable(&Desk::new(), "fsync", options), 2);
        assert!(refused["errors"].to_string().contains(expected), "{refused}");
    }
}
