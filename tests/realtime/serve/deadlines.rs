//! Deadlines survive snapshots and restarts, transactions have limits, and both need only a majority.

use super::team::Team;
use super::{Server, serve};
use crate::kit::Desk;
use std::io::Read;
use std::net::TcpListener;
use std::thread::sleep;
use std::time::Duration;

const SYSTEMS: [&str; 2] = ["raft", "cache"];

#[test]
fn the_first_read_after_a_restart_misses_what_expired_meanwhile() {
    for (system, snapshots) in [("raft", "1000"), ("raft", "5"), ("cache", "1000"), ("cache", "5")] {
        let data = Desk::new();
        let mut command = serve(system, &data, &["--option", &format!("snapshot-after={snapshots}")]);
        let server = Server::start(&mut command);
        let mut client = server.connect().ready();
        assert_eq!(client.say("SET long 0 EX 1000"), "+OK");
        for count in 1..=10 {
            assert_eq!(client.say("INCR long"), format!(":{count}"));
        }
        assert_eq!(client.say("SET short v PX 50"), "+OK");
        drop(server);
        sleep(Duration::from_millis(55));

        let server = Server::start(&mut command);
        server.connect().converse(&[("MGET short long", "$-1 10"), ("DBSIZE", ":1"), ("PERSIST long", ":1")]);
    }
}

#[test]
fn no_server_reads_a_key_after_its_deadline() {
    for system in SYSTEMS {
        let team = Team::with_value(system, "v");
        for server in 1..=3 {
            let mut client = team.client(server).ready();
            client.converse(&[("SET key v", "+OK"), ("GET key", "v"), ("PEXPIRE key 5", ":1")]);
            sleep(Duration::from_millis(7));
            assert_eq!(client.say("GET key"), "$-1", "{system} n{server}");
        }
    }
}

#[test]
fn recording_a_history_changes_no_deadline() {
    for sample in ["0.5", "1"] {
        let data = Desk::new();
        let spans = data.join("spans.jsonl");
        let server = Server::start(serve("cache", &data.join("n1"), &["--sample", sample, "--traces"]).arg(&spans));
        let mut client = server.connect().ready();

        let keeping = ["INCR k", "APPEND k 1", "CAS k 1 2", "SET k 2 NX", "SET k 2 IFEQ 3"];
        for command in keeping.into_iter().chain(["SET k 2", "MSET k 2", "SET k 2 IFEQ 1", "DEL k"]) {
            assert_eq!(client.say("SET k 1 EX 1000"), "+OK");
            assert!(!client.say(command).starts_with('-'));
            assert_eq!(client.say("PERSIST k") == ":1", keeping.contains(&command), "{command}, sample {sample}");
        }
    }
}

#[test]
fn a_transaction_is_limited_in_both_directions() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let mut client = server.connect().ready();
    let set = format!("SET k {}", "v".repeat(1 << 20));

    client.converse(&[("MULTI", "+OK"), (&set, "+QUEUED"), (&set, "-ERR a transaction has at most 2097152 bytes")]);
    assert!(client.say("EXEC").starts_with("-EXECABORT"));
    client.converse(&[("DBSIZE", ":0"), (&set, "+OK")]);

    client.converse(&[("MULTI", "+OK"), ("MGET k k k k k", "+QUEUED"), ("DEL k", "+QUEUED")]);
    assert_eq!(client.say("EXEC"), "-ERR a transaction returns at most 4194304 bytes of values :1");
}

#[test]
fn a_new_cluster_with_a_member_down_has_deadlines_and_transactions() {
    let mut team = Team::new("cache");
    (1..=2).for_each(|server| team.start(server, &[]));
    let mut client = team.client(1).ready();
    client.converse(&[("SET n 1 EX 100", "+OK"), ("MULTI", "+OK"), ("INCR n", "+QUEUED"), ("EXEC", ":2")]);
    client.converse(&[("INCR n", ":3"), ("MSET a 1 b 2", "+OK"), ("DEL a", ":1")]);

    team.start(3, &[]);
    assert_eq!(client.say("EXPIRE n 1000"), ":1");

    (1..=3).for_each(|server| team.kill(server));
    (1..=2).for_each(|server| team.start(server, &[]));
    assert_eq!(team.client(2).ready().say("PERSIST n"), ":1");
}

#[test]
fn spare_servers_do_not_hold_back_a_transaction() {
    let mut team = Team::new("raft");
    team.listed = 4;
    (1..=3).for_each(|server| team.start(server, &["--initial-members", "3"]));
    (1..=3).for_each(|server| assert_eq!(team.client(server).ready().say("DBSIZE"), ":0"));
}

#[test]
fn a_server_greets_as_0_1_9_does_once_its_cluster_is_upgraded() {
    // A data directory of 0.1.9 has this marker if its server has seen all members.
    for has_marker in [false, true] {
        let data = Desk::new();
        if has_marker {
            std::fs::write(data.join("upgraded"), "").unwrap();
        }
        let peer = TcpListener::bind("127.0.0.1:0").unwrap();
        let cluster = format!("n1=127.0.0.1:0,n2={}", peer.local_addr().unwrap());
        let _server = Server::start(&mut serve("raft", &data, &["--id", "n1", "--cluster", &cluster]));

        let (mut stream, _) = peer.accept().unwrap();
        let mut length = [0; 2];
        stream.read_exact(&mut length).unwrap();
        let mut greeting = vec![0; u16::from_le_bytes(length).into()];
        stream.read_exact(&mut greeting).unwrap();

        // The name is in the greeting, and again after it.
        let (greeting, program) = (String::from_utf8_lossy(&greeting), "causet 0.1.6, handshake 2");
        assert!(greeting.matches(program).count() == 2 && greeting.ends_with(program), "{greeting}");
    }
}
