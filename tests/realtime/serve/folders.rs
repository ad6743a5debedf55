//! An operator's mistakes with folders, rebuilding a server from the others, and the folders of a release.

use super::team::{Team, copy_folder};
use super::*;
use crate::kit::{Desk, until};
use std::fs;

#[track_caller]
fn assert_refused(command: &mut Command, why: &str) {
    let said = refusal(command);
    assert!(said.contains(why), "{said}");
}

#[test]
fn the_folder_of_another_cluster_is_refused() {
    let mut other = Team::with_value("raft", "theirs");
    // With the longer log, it would win an election.
    (0..20).for_each(|_| assert_eq!(other.client(3).say("SET key theirs"), "+OK"));
    (1..=3).for_each(|server| other.kill(server));
    let mut team = Team::with_value("raft", "ours");
    (1..=3).for_each(|server| team.kill(server));
    copy_folder(&other.folder(3), &team.folder(3));
    // One stranger stops neither itself nor the other.
    [3, 1].into_iter().for_each(|server| team.start(server, &[]));
    team.await_line(1, "the directory of n3 belongs to another cluster");
    team.kill(3);
    team.start(2, &[]);
    assert_refused(&mut team.command(3, &[]), "it belongs to another cluster than n1 and n2");
    (1..=2).for_each(|server| assert_eq!(team.client(server).say("GET key"), "ours"));
}

#[test]
fn an_old_copy_of_a_folder_is_refused() {
    let mut team = Team::with_value("raft", "old");
    team.kill(3);
    copy_folder(&team.folder(3), &team.data.join("backup"));
    team.start(3, &[]);
    assert_eq!(team.client(3).say("SET key new"), "+OK");
    team.kill(3);
    copy_folder(&team.data.join("backup"), &team.folder(3));
    // Starting again does not make it newer.
    (0..3).for_each(|_| assert_refused(&mut team.command(3, &[]), "it is an old copy"));
}

#[test]
fn hearsay_of_an_old_copy_does_not_make_it_the_right_folder() {
    let mut team = Team::with_value("raft", "old");
    [2, 3].into_iter().for_each(|server| team.kill(server));
    copy_folder(&team.folder(3), &team.data.join("backup"));
    team.start(3, &[]);
    assert_eq!(team.client(3).say("SET key new"), "+OK");
    [1, 3].into_iter().for_each(|server| team.kill(server));
    copy_folder(&team.data.join("backup"), &team.folder(3));
    // n2 knows no better, and then tells n1 of the copy's start.
    [2, 3].into_iter().for_each(|server| team.start(server, &[]));
    team.client(3);
    team.kill(3);
    team.start(1, &[]);
    team.client(1);
    team.kill(2);
    assert_refused(&mut team.command(3, &[]), "it is an old copy");
}

#[test]
fn a_layout_that_an_upgrade_has_assumed_can_be_corrected() {
    let mut team = Team::new("kv");
    let archive = fs::File::open("testdata/released/94338fa/stored/serve.tar.gz").unwrap();
    tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
    team.data.enter("serve/kv");
    team.start(1, &["--option", "virtual-nodes=1"]);
    team.kill(1);
    assert_refused(&mut team.command(1, &[]), "--correct-layout");
    (1..=3).for_each(|server| team.start(server, &["--correct-layout"]));
    assert_eq!(team.client(1).say("GET greeting"), "hello");
}

#[test]
fn options_that_decide_where_data_is_can_not_change() {
    for (system, first, second) in [("kv", "replicas=2", "replicas=1"), ("spanner", "shards=2", "shards=3")] {
        let data = Desk::new();
        Server::start(&mut serve(system, &data, &["--option", first])).terminate();
        assert_refused(
            &mut serve(system, &data, &["--option", second, "--correct-layout"]),
            &format!("start with --option {first}"),
        );
        Server::start(&mut serve(system, &data, &["--option", first])).terminate();
    }
}

#[test]
fn a_log_that_lost_its_end_is_refused() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let mut client = server.connect().ready();
    (0..20).for_each(|key| assert_eq!(client.say(&format!("SET {key} value-{key}")), "+OK"));
    server.terminate();
    let log = fs::read(data.join("log")).unwrap();
    let half = log.windows(8).position(|bytes| bytes == b"value-10").unwrap();
    for damaged in [log[..half].to_vec(), [&log[..half], &vec![0; log.len() - half]].concat()] {
        data.write("log", &damaged);
        assert_refused(&mut serve("raft", &data, &[]), "data that was durable is lost");
        assert!(fs::read(data.join("log")).unwrap() == damaged);
    }
    // The way to accept the loss.
    fs::remove_file(data.join("log.end")).unwrap();
    let server = Server::start(&mut serve("raft", &data, &[]));
    assert_eq!(server.connect().ready().say("EXISTS 9 10"), ":1");
    let said = server.terminate();
    assert!(said.contains("log.end is missing") && said.contains("log: cut off"), "{said}");
}

#[test]
fn files_of_others_and_chunks_without_their_log_stay() {
    for name in ["blobs/2024", "log.new", "log.end", "log"] {
        let data = Desk::new();
        fs::create_dir_all(data.join(name).parent().unwrap()).unwrap();
        ["lock", name].iter().for_each(|name| fs::write(data.join(name), "notes").unwrap());
        refusal(&mut serve("filestore", &data, &[]));
        assert!(["lock", name].iter().all(|name| fs::read(data.join(name)).unwrap() == b"notes"), "{name}");
    }
    let data = Desk::new();
    let server = Server::start(&mut serve("filestore", &data, &[]));
    assert_eq!(server.connect().ready().say(&format!("SET file {}", "x".repeat(20_000))), "+OK");
    drop(server);
    ["log", "log.end"].iter().for_each(|name| fs::remove_file(data.join(name)).unwrap());
    assert_refused(&mut serve("filestore", &data, &[]), "it has blobs but no log");
    assert_eq!(fs::read_dir(data.join("blobs")).unwrap().count(), 1);
}

/// Each server loses its folder in turn, so that in the end all data has come from rebuilt servers.
#[test]
fn lost_servers_are_refused_until_they_are_rebuilt() {
    for system in ["raft", "cache", "spanner", "zab", "multi-paxos", "chain"].into_iter().step_by(crate::stride()) {
        let mut team = Team::new(system);
        // On a busy machine, a chain would shrink to the one server that is lost next.
        let options: &[&str] = if system == "chain" { &["--option=silence=10s"] } else { &[] };
        (1..=3).for_each(|server| team.start(server, options));
        let (write, read, expected) = match system {
            "spanner" => (r#"CALL txn null [["append","x",#]]"#, r#"CALL txn null [["r","x",null]]"#, "[0,1,2,3]"),
            _ => ("APPEND x #", "GET x", "0123"),
        };
        let write = |team: &Team, server: usize, value: usize| {
            let mut client = team.connect(server);
            assert!((0..20).any(|_| !client.say(read).starts_with('-')), "{system}");
            let reply = client.say(&write.replace('#', &value.to_string()));
            assert!(!reply.starts_with('-'), "{system}: {reply}");
        };
        // After a restart, the numbers of its requests are ahead of the clock, and the other servers remember them.
        team.kill(1);
        team.start(1, options);
        write(&team, 1, 0);
        for server in 1..=3 {
            team.kill(server);
            fs::remove_dir_all(team.folder(server)).unwrap();
            assert_refused(&mut team.command(server, options), "start with --rebuild and an empty directory");
            team.rebuild(server, options);
            write(&team, server, server);
        }
        team.kill(1);
        let mut client = team.connect(3);
        let reply = (0..20).map(|_| client.say(read)).find(|reply| !reply.starts_with('-')).expect(system);
        assert!(reply.contains(expected), "{system}: {reply}");
    }
}

#[test]
fn all_servers_of_kv_are_rebuilt_in_turn() {
    let mut team = Team::with_value("kv", "value");
    for server in 1..=3 {
        team.kill(server);
        fs::remove_dir_all(team.folder(server)).unwrap();
        team.start(server, &["--rebuild"]);
        team.await_line(server, "rebuilt keys=1");
        assert_eq!(team.client(server).say("GET key"), "value");
    }
    assert_refused(&mut Team::new("kv").command(1, &["--rebuild", "--option=writes=1"]), "on no other");
}

#[test]
fn a_rebuilt_server_of_the_file_store_gets_its_chunks_again() {
    let mut team = Team::with_value("filestore", &"x".repeat(20_000));
    team.kill(2);
    fs::remove_dir_all(team.folder(2)).unwrap();
    team.start(2, &["--rebuild"]);
    until("the chunk is back", || fs::read_dir(team.folder(2).join("blobs")).unwrap().count() == 1);
    assert_eq!(team.client(2).say("STRLEN key"), ":20000");
}

#[test]
fn paxos_keeps_its_choices_when_all_servers_are_rebuilt_in_turn() {
    let mut team = Team::new("paxos");
    (1..=3).for_each(|server| team.start(server, &[]));
    for server in 1..=3 {
        assert_eq!(team.connect(server).say(&format!("CALL propose {server} {server}")), server.to_string());
        team.rebuild(server, &[]);
    }
    // A restart makes n3 forget what it has only learned.
    [1, 3].into_iter().for_each(|server| team.kill(server));
    team.start(3, &[]);
    let mut client = team.connect(3);
    for key in 1..=3 {
        let mut replies = (0..20).map(|_| client.say(&format!("CALL propose {key} 9")));
        assert_eq!(replies.find(|reply| !reply.starts_with('-')), Some(key.to_string()));
    }
}

#[test]
fn the_coordinator_of_mapreduce_is_replaced() {
    let mut team = Team::new("mapreduce");
    (1..=3).for_each(|server| team.start(server, &[]));
    assert_eq!(team.connect(2).say(r#"CALL count null "a,b,a""#), r#"{"a":2,"b":1}"#);
    team.kill(1);
    fs::remove_dir_all(team.folder(1)).unwrap();
    team.start(1, &["--rebuild"]);
    assert_eq!(team.connect(2).say(r#"CALL count null "c,b,c""#), r#"{"b":1,"c":2}"#);
}

#[test]
fn data_that_no_other_server_has_returns_only_from_a_backup_of_all() {
    for system in ["two-phase", "three-phase"] {
        let mut team = Team::new(system);
        let backups = [1, 2, 3].map(|server| (team.folder(server), team.data.join(format!("backup-{server}"))));
        let transfer = r#"CALL transfer null {"from":"a1","to":"a2","amount":5}"#;
        (1..=3).for_each(|server| team.start(server, &[]));
        assert!(!team.connect(1).say(transfer).starts_with('-'));
        let balances = team.connect(3).say("CALL read");
        assert!(balances.contains(r#""a2":5"#), "{balances}");
        (1..=3).for_each(|server| team.kill(server));
        backups.iter().for_each(|(folder, backup)| copy_folder(folder, backup));
        [1, 3].into_iter().for_each(|server| team.start(server, &[]));
        fs::remove_dir_all(team.folder(2)).unwrap();
        for arguments in [&["--rebuild"][..], &[]] {
            assert_refused(&mut team.command(2, arguments), "no other has the lost data; stop all servers");
        }
        (1..=3).for_each(|server| team.kill(server));
        backups.iter().for_each(|(folder, backup)| copy_folder(backup, folder));
        (1..=3).for_each(|server| team.start(server, &[]));
        let mut replies = (0..20).map(|_| team.connect(3).say("CALL read"));
        assert_eq!(replies.find(|reply| !reply.starts_with('-')), Some(balances));
    }
}

#[test]
fn the_folders_of_release_94338fa_open_whole() {
    let large: String = (1..=4000).map(|number| format!("{number}\n")).collect();
    for system in ["raft", "kv", "filestore"] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/94338fa/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        let mut values: Vec<(&str, &[u8])> = vec![("greeting", b"hello"), ("changed", b"new"), ("deleted", b"$-1")];
        values.extend([("empty", &b""[..]), ("binary", b"\0\xff\r\n")]);
        values.extend((system != "kv").then_some(("appended", &b"abcd"[..])));
        values.extend((system == "raft").then_some(("padding", &b"done"[..])));
        values.extend((system == "filestore").then_some(("large", large.as_bytes())));
        // The first start converts the log.
        for written in ["first", "second"] {
            (1..=3).for_each(|server| team.start(server, &[]));
            for mut client in (1..=3).map(|server| team.client(server)) {
                for (key, value) in &values {
                    assert!(client.ask(&[b"GET", key.as_bytes()]) == *value, "{system}: {key}");
                }
            }
            assert_eq!(team.client(1).say(&format!("SET {written} {written}")), "+OK");
            values.push((written, written.as_bytes()));
            (1..=3).for_each(|server| team.kill(server));
        }
    }
}

#[test]
fn the_folders_of_release_c1bfe2f_open_whole() {
    for system in ["raft", "kv", "filestore"] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/c1bfe2f/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        (1..=3).for_each(|server| team.start(server, &[]));
        for mut client in (1..=3).map(|server| team.client(server)) {
            let replies =
                ["GET greeting", "GET changed", "EXISTS gone", "STRLEN big"].map(|command| client.say(command));
            assert_eq!(replies, ["hello", "new", ":0", ":20000"], "{system}");
        }
    }
}

#[test]
fn the_folders_of_release_7dbe6df_open_whole() {
    for system in ["raft", "cache"] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/7dbe6df/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        (1..=3).for_each(|server| team.start(server, &[]));

        for mut client in (1..=3).map(|server| team.client(server)) {
            let keys = ["greeting", "debit", "credit", "empty", "deleted", "appended", "changed", "left", "right"];
            let values = keys.map(|key| client.say(&format!("GET {key}")));
            assert_eq!(values, ["hello", "70", "30", "", "$-1", "abcd", "new", "3", "2"], "{system}");
            assert_eq!(client.ask(&[b"GET", b"binary"]), b"\0\xff\r\n");
            assert_eq!(client.say("STRLEN large6"), ":500000");
        }
    }
}

#[test]
fn the_folders_of_release_4d01376_open_whole() {
    let strings = [
        ("GET lasting", "yes"),
        ("GET brief", "$-1"),
        ("GET kept", "yes"),
        ("TTL kept", ":-1"),
        ("GET count", "42"),
        ("GET debit", "70"),
        ("GET credit", "30"),
    ];
    for (system, dialogue) in [
        ("raft", &strings[..]),
        ("cache", &strings),
        ("paxos", &[(r#"CALL propose 7 "red""#, r#""blue""#)]),
        ("spanner", &[(r#"CALL txn null [["r","x",null]]"#, r#"[["r","x","new"]]"#)]),
        ("kv", &[("GET cartoon", "1"), (r#"CALL read "tags" null"#, r#"["new"]"#)]),
    ] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/4d01376/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        (1..=3).for_each(|server| team.start(server, &[]));

        let mut client = team.connect(2);
        for (command, reply) in dialogue {
            until("the cluster answers", || !client.say(command).starts_with('-'));
            assert_eq!(client.say(command), *reply, "{system}: {command}");
        }
    }
}

/// The servers ran with `--storage disk`, and were killed. `lasting` is only in the database, and `last` only in the log.
#[test]
fn the_folders_of_release_4d7f85c_open_whole() {
    for system in ["raft", "cache"] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/4d7f85c/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        (1..=3).for_each(|server| team.start(server, &[]));

        for mut client in (1..=3).map(|server| team.client(server)) {
            let values = ["lasting", "gone", "timed", "count", "last"].map(|key| client.say(&format!("GET {key}")));
            assert_eq!(values, ["yes", "$-1", "yes", "42", "in the log"], "{system}");
            assert_eq!(client.say("GET filler7"), "f".repeat(1000), "{system}");
        }
    }
}

/// The servers were killed after joined writes, and with expired keys. Those of `paxos` decided the name `"color"` as instance 0.
#[test]
fn the_folders_of_release_c69d76d_open_whole() {
    let strings = [
        ("GET lasting", "yes"),
        ("GET brief7", "$-1"),
        ("GET timed", "yes"),
        ("GET count", "42"),
        ("GET last", "joined"),
    ];
    let decisions = [("CALL propose 7 1", "77"), ("CALL propose 0 1", "11")];

    for (system, dialogue) in [("raft", &strings[..]), ("cache", &strings), ("paxos", &decisions)] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/c69d76d/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{system}"));
        (1..=3).for_each(|server| team.start(server, &[]));

        let mut client = team.connect(2);
        for (command, reply) in dialogue {
            until("the cluster answers", || !client.say(command).starts_with('-'));
            assert_eq!(client.say(command), *reply, "{system}: {command}");
        }
    }
}

/// The servers were killed. The third member of `raft` never started, so its folder is new.
#[test]
fn the_folders_of_release_5a4b482_open_whole() {
    for (system, folder, command, reply) in [
        ("raft", "raft-two-of-three", "GET greeting", "hello!"),
        ("chain", "chain", "GET greeting", "hello!"),
        ("filestore", "filestore", "GET greeting", "hello!"),
        ("spanner", "spanner", r#"CALL txn null [["r","x",null]]"#, r#"[["r","x",[41]]]"#),
        ("two-phase", "two-phase", "CALL read null null", r#"{"a1":-5,"a2":5}"#),
    ] {
        let mut team = Team::new(system);
        let archive = fs::File::open("testdata/released/5a4b482/stored/serve.tar.gz").unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(&team.data).unwrap();
        team.data.enter(&format!("serve/{folder}"));
        (1..=3).for_each(|server| team.start(server, &[]));

        let mut client = team.connect(2);
        until("the cluster answers", || !client.say(command).starts_with('-'));
        assert_eq!(client.say(command), reply, "{system}: {command}");
    }
}
