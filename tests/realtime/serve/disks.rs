//! Kills, torn writes, damage and full disks.

use super::*;
use crate::kit::Desk;

#[test]
fn what_was_acknowledged_survives_the_kill_of_all_servers() {
    let data = Desk::new();
    for round in 0..3 {
        let servers = cluster("raft", &data, &["--option", "snapshot-after=7"]);
        let mut client = servers[round].connect().ready();
        assert_eq!(client.say("GET k").trim_start_matches("$-1"), "x".repeat(10 * round));
        (1..=10).for_each(|more| assert_eq!(client.say("APPEND k x"), format!(":{}", 10 * round + more)));
    }
}

#[test]
fn a_torn_tail_is_cut_off_and_lost_data_is_noticed() {
    let data = Desk::new();
    let (log, start) = (data.join("log"), || serve("raft", &data, &[]));
    let server = Server::start(&mut start());
    assert_eq!(server.connect().ready().say("SET key precious"), "+OK");
    assert!(refusal(&mut start()).contains("another server uses it"));
    server.terminate();
    assert!(refusal(&mut serve("zab", &data, &[])).contains("it has the data of n1 of 1 servers of raft"));
    let intact = std::fs::read(&log).unwrap();
    let changed = |at: usize, bytes: &[u8]| {
        std::fs::write(&log, [&intact[..at], bytes, &intact[at + bytes.len()..]].concat()).unwrap();
    };
    changed(intact.windows(8).position(|bytes| bytes == b"precious").unwrap(), b"P");
    assert!(refusal(&mut start()).contains("data that was durable is lost"));
    changed(10, &[9]);
    assert!(refusal(&mut start()).contains("its format has version 9"));
    // After the last batch comes the beginning of another.
    std::fs::write(&log, [&intact[..], &intact[16..50]].concat()).unwrap();
    assert_eq!(Server::start(&mut start()).connect().ready().say("APPEND key !"), ":9");
    assert_eq!(Server::start(&mut start()).connect().ready().say("GET key"), "precious!");
}

/// A limit on the size of files makes writes fail as a full disk does.
#[test]
fn a_full_disk_halts_the_server_and_loses_nothing() {
    let (data, value) = (Desk::new(), "v".repeat(50_000));
    let (plain, mut limited) = (serve("raft", &data, &[]), Command::new("sh"));
    limited.args(["-c", "ulimit -f 2048; exec \"$@\"", "sh"]).arg(plain.get_program()).args(plain.get_args());
    let server = Server::start(&mut limited);
    let mut client = server.connect().ready();
    let acknowledged = (0..100).take_while(|key| client.say(&format!("SET {key} {value}")) == "+OK").count();
    let (code, said) = server.ended();
    assert!(code == Some(2) && said.contains("n1 halts: can't write to") && acknowledged > 10, "{acknowledged} {said}");
    assert!(said.contains("file size limit"), "{said}");
    // As if the disk had filled up while the log was copied.
    data.write("log.new", format!("causet-wal{value}"));
    let server = Server::start(&mut serve("raft", &data, &[]));
    assert!(!data.join("log.new").exists());
    let mut client = server.connect().ready();
    assert!((0..acknowledged).all(|key| client.say(&format!("GET {key}")) == value));
}

#[test]
fn the_log_stays_small_while_the_same_key_is_written() {
    for system in ["raft", "multi-paxos", "zab", "chain"].into_iter().step_by(crate::stride()) {
        let (data, value) = (Desk::new(), "v".repeat(500_000));
        let server = Server::start(&mut serve(system, &data, &[]));
        let mut client = server.connect().ready();
        (0..40).for_each(|round| assert_eq!(client.say(&format!("SET k {value}{round}")), "+OK"));
        drop(server);
        assert!(std::fs::metadata(data.join("log")).unwrap().len() < 10_000_000, "{system}");
        assert!(Server::start(&mut serve(system, &data, &[])).connect().ready().say("GET k").ends_with("v39"));
    }
}
