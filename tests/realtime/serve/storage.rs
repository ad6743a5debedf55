//! The state on disk, and states that are too large for one message.

use super::team::Team;
use super::{Client, Server, refusal, serve};
use crate::kit::{Desk, until};
use std::path::Path;
use std::process::Command;

const ON_DISK: [&str; 4] = ["--storage", "disk", "--option", "snapshot-after=5"];

fn value(key: usize) -> String {
    format!("{key:09}-").repeat(20_000)
}

fn write(client: &mut Client, keys: std::ops::Range<usize>) {
    for key in keys {
        until("the write succeeds", || client.say(&format!("SET k{key} {}", value(key))) == "+OK");
    }
}

fn has(client: &mut Client, mut keys: std::ops::Range<usize>) -> bool {
    keys.all(|key| client.say(&format!("GET k{key}")) == value(key))
}

/// The returning server then has the only copy among the running ones of what was written last.
#[test]
#[ignore = "slow"]
fn a_returning_server_gets_a_large_snapshot_and_keeps_it() {
    for (system, storage, keys) in [
        ("raft", "disk", 50),
        ("cache", "disk", 50),
        ("cache", "memory", 20),
        ("zab", "memory", 20),
        ("multi-paxos", "memory", 20),
    ] {
        let mut team = Team::new(system);
        let arguments = ["--storage", storage, "--option", "snapshot-after=9", "--option", "piece=65536"];
        (1..=3).for_each(|server| team.start(server, &arguments));
        let mut client = team.client(1);
        team.kill(3);
        write(&mut client, 0..keys);
        until("the log is trimmed", || (0..150).all(|_| client.say("SET filler 1") == "+OK"));

        team.start(3, &arguments);
        team.await_line(3, "installed");
        team.kill(2);
        write(&mut team.client(1), keys..keys + 1);

        team.kill(1);
        team.kill(3);
        (2..=3).for_each(|server| team.start(server, &arguments[2..]));
        assert!(has(&mut team.client(3), 0..keys + 1), "{system} in {storage}");
    }
}

#[test]
fn a_server_rejoins_a_chain_with_much_data() {
    let mut team = Team::new("chain");
    let arguments = ["--option", "silence=1s"];
    (1..=3).for_each(|server| team.start(server, &arguments));
    let mut client = team.client(1);
    team.kill(3);
    write(&mut client, 0..20);
    team.await_line(1, "length=2");

    team.start(3, &arguments);
    team.await_line(1, "length=3");
    assert!(has(&mut team.client(3), 0..20));
}

fn filled(system: &str, data: &Path) -> Server {
    let server = Server::start(&mut serve(system, data, &ON_DISK));
    write(&mut server.connect().ready(), 0..12);
    server
}

#[test]
fn a_directory_keeps_its_storage_and_its_keys() {
    for system in ["raft", "cache"] {
        let data = Desk::new();
        let server = filled(system, &data);
        server.connect().converse(&[("SET brief 1 EX 1000", "+OK"), ("DEL k11", ":1")]);
        drop(server);
        assert!(refusal(&mut serve(system, &data, &["--storage", "memory"])).contains("created with --storage disk"));

        let server = Server::start(&mut serve(system, &data, &ON_DISK[2..]));
        let mut client = server.connect().ready();
        assert!(has(&mut client, 0..11));
        client.converse(&[("DBSIZE", ":12"), ("PERSIST brief", ":1"), ("FLUSHDB", "+OK"), ("GET k1", "$-1")]);
        write(&mut client, 20..26);
        server.terminate();
        assert!(data.join("log").metadata().unwrap().len() < 6 * value(0).len() as u64);

        let server = Server::start(&mut serve(system, &data, &[]));
        assert_eq!(server.connect().ready().say("DBSIZE"), ":6");
    }

    assert!(refusal(&mut serve("zab", &Desk::new(), &ON_DISK)).contains("only raft and cache"));
}

#[test]
fn a_database_that_is_corrupt_foreign_outdated_or_missing_is_rejected() {
    let (data, other) = (Desk::new(), Desk::new());
    let database = data.join("state.redb");
    filled("raft", &other).terminate();
    filled("raft", &data).terminate();
    let outdated = std::fs::read(&database).unwrap();
    filled("raft", &data).terminate();

    let mut corrupt = std::fs::read(&database).unwrap();
    for at in (5000..corrupt.len()).step_by(100_000) {
        corrupt[at] ^= 1;
    }
    let foreign = std::fs::read(other.join("state.redb")).unwrap();
    for (bytes, why) in
        [(corrupt, "state.redb: it is corrupt"), (foreign, "of another directory"), (outdated, "older than the log")]
    {
        std::fs::write(&database, bytes).unwrap();
        let said = refusal(&mut serve("raft", &data, &[]));
        assert!(said.contains(why), "{said}");
    }

    std::fs::remove_file(&database).unwrap();
    assert!(refusal(&mut serve("raft", &data, &[])).contains("state.redb is missing"));
}

/// A commit of many rows takes several transactions. Counters show if a restart applies a part of it twice.
#[test]
fn a_kill_during_a_large_commit_applies_each_write_once() {
    const KEYS: usize = 5000;
    let data = Desk::new();
    let arguments = ["--storage", "disk", "--option", "snapshot-after=50"];
    let increment = |client: &mut Client, keys: std::ops::Range<usize>| {
        assert_eq!(client.say("MULTI"), "+OK");
        keys.for_each(|key| assert_eq!(client.say(&format!("INCR k{key}")), "+QUEUED"));
        client.say("EXEC");
    };

    for round in 1..=4 {
        let server = Server::start(&mut serve("raft", &data, &arguments));
        let mut client = server.connect().ready();
        (0..KEYS).step_by(100).for_each(|first| increment(&mut client, first..first + 100));
        for key in (0..KEYS).step_by(KEYS / (10 * round)) {
            assert_eq!(client.say(&format!("GET k{key}")), round.to_string(), "k{key}");
        }
    }
}

/// The keys are more than one step deletes. The cache has some of them in memory when they expire.
#[test]
#[ignore = "slow"]
fn keys_that_expire_together_are_gone_at_once_and_after_a_restart() {
    const KEYS: usize = 3000;
    for system in ["raft", "cache"] {
        let data = Desk::new();
        let server = filled(system, &data);
        let mut client = server.connect().ready();
        let pairs = Vec::from_iter((0..KEYS).map(|key| format!("e{key} 1")));
        client.converse(&[(&format!("MSET {}", pairs.join(" ")), "+OK"), ("GET e999", "1"), ("MULTI", "+OK")]);
        (0..KEYS).for_each(|key| assert_eq!(client.say(&format!("PEXPIRE e{key} 1")), "+QUEUED"));
        client.say("EXEC");

        until("a key expires", || client.say("GET e0") == "$-1");
        client.converse(&[("GET e999", "$-1"), ("INCR e998", ":1"), ("PERSIST e997", ":0"), ("DBSIZE", ":13")]);
        drop(server);

        let server = Server::start(&mut serve(system, &data, &[]));
        server.connect().ready().converse(&[("MGET e997 e998 e999", "$-1 1 $-1"), ("DBSIZE", ":13")]);
    }
}

/// A limit on the size of files makes writes fail as a full disk does. The log stays below it.
#[test]
fn a_full_database_halts_the_server_and_loses_nothing() {
    // With many rows, the disk fills between the transactions of one commit.
    for rows in [1, 1000] {
        let data = Desk::new();
        let plain = serve("raft", &data, &ON_DISK);
        let mut limited = Command::new("sh");
        limited.args(["-c", "ulimit -f 20000; exec \"$@\"", "sh"]).arg(plain.get_program()).args(plain.get_args());
        let part = |key: usize| value(key)[..value(key).len() / rows].to_owned();
        let pairs = |key: usize| {
            let part = part(key);
            Vec::from_iter((0..rows).map(|row| format!("k{key}.{row} {part}"))).join(" ")
        };

        let server = Server::start(&mut limited);
        let mut client = server.connect().ready();
        let acknowledged = (0..200).take_while(|&key| client.say(&format!("MSET {}", pairs(key))) == "+OK").count();
        let (code, said) = server.ended();
        assert!(code == Some(2) && said.contains("can't write to") && said.contains("state.redb"), "{said}");
        assert!(said.contains("file size limit"), "{said}");

        let server = Server::start(&mut serve("raft", &data, &[]));
        let mut client = server.connect().ready();
        assert!(acknowledged > 5);
        for key in 0..acknowledged {
            assert!([0, rows - 1].iter().all(|row| client.say(&format!("GET k{key}.{row}")) == part(key)), "k{key}");
        }
    }
}
