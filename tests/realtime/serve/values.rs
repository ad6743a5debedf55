//! Servers take names and values that their workloads don't have.

use super::{Server, serve};
use crate::kit::{Desk, Draws, Random};

fn json(random: &mut Random, depth: u32) -> String {
    match random.below(if depth == 0 { 2 } else { 4 }) {
        0 => (random.next() as i64 >> random.below(64)).to_string(),
        1 => random
            .choose(&[
                r#""blue""#,
                r#""日本""#,
                r#""7""#,
                r#""""#,
                "true",
                "-1.5",
                "9223372036854775808",
                "[null]",
                "[]",
                "{}",
            ])
            .to_owned(),
        2 => format!("[{},{}]", json(random, depth - 1), json(random, depth - 1)),
        _ => format!(r#"{{"a":{},"b":{}}}"#, json(random, depth - 1), json(random, depth - 1)),
    }
}

#[test]
fn any_value_survives_a_crash() {
    let mut random = Random::new(1);
    let values: Vec<String> = (0..20).map(|_| json(&mut random, 3)).collect();
    for (system, write, read, expected) in [
        ("paxos", "CALL propose # $", r#"CALL propose # "late""#, "$"),
        ("kv", r#"CALL add "tags#" $"#, r#"CALL read "tags#""#, "[$]"),
        (
            "spanner",
            r#"CALL txn null [["w","x#",$],["append","y#",$]]"#,
            r#"CALL txn null [["r","x#"],["r","y#"]]"#,
            r#"[["r","x#",$],["r","y#",[$]]]"#,
        ),
    ] {
        let fill = |text: &str, key: usize| text.replace('#', &key.to_string()).replace('$', &values[key]);
        let data = Desk::new();
        let server = Server::start(&mut serve(system, &data, &[]));
        let mut client = server.connect();
        for key in 0..values.len() {
            assert!(!client.say(&fill(write, key)).starts_with("-ERR"), "{}", fill(write, key));
        }
        drop(server);

        let server = Server::start(&mut serve(system, &data, &[]));
        let mut client = server.connect();
        for key in 0..values.len() {
            assert_eq!(client.say(&fill(read, key)), fill(expected, key), "{system}");
        }
    }
}

#[test]
fn paxos_rejects_null_and_names_that_share_an_instance() {
    let data = Desk::new();
    let server = Server::start(&mut serve("paxos", &data, &[]));
    let mut client = server.connect();
    for command in ["CALL propose 7 null", r#"CALL propose "color" "blue""#] {
        assert!(client.say(command).starts_with("-ERR"), "{command}");
    }
    client.converse(&[(r#"CALL propose "k7" true"#, "true"), ("CALL learn 7", "true")]);

    for name in [r#""color""#, r#""lock7""#, r#""k07""#, r#""""#, "[7]", "-1", "null"] {
        for command in [format!("CALL propose {name} 11"), format!("CALL learn {name}")] {
            assert_eq!(client.say(&command), r#"-ERR the key must be an instance number, such as 7 or "k7""#);
        }
    }
    client.converse(&[("CALL propose 0 22", "22")]);
}

#[test]
fn a_transaction_mixes_overwrites_and_appends() {
    let data = Desk::new();
    let server = Server::start(&mut serve("spanner", &data, &[]));
    let mut client = server.connect();
    for steps in [
        r#"[["r","x",[]],["append","x",1],["w","x","a"],["r","x","a"]]"#,
        r#"[["r","x","a"],["append","x","b"],["r","x",["a","b"]],["w","x",[1]]]"#,
        r#"[["append","x",2],["r","x",[1,2]],["w","x",null]]"#,
        r#"[["r","x",null]]"#,
        r#"[["append","x",3],["r","x",[3]]]"#,
    ] {
        assert_eq!(client.say(&format!("CALL txn null {steps}")), steps);
    }
}

#[test]
fn a_name_can_be_a_register_and_a_set() {
    let data = Desk::new();
    let server = Server::start(&mut serve("kv", &data, &[]));
    let mut client = server.connect().ready();
    for name in ["cartoon", "oon", "cpu", "u"] {
        client.converse(&[
            (&format!(r#"CALL read "{name}""#), "[]"),
            (&format!("SET {name} 1"), "+OK"),
            (&format!(r#"CALL add "{name}" 2"#), "null"),
            (&format!("GET {name}"), "1"),
            (&format!("DEL {name}"), ":1"),
            (&format!(r#"CALL read "{name}""#), "[2]"),
        ]);
    }
    assert!(client.say("CALL read \"cart\u{10ffff}oon\"").starts_with("-ERR"));
}

#[test]
fn stat_describes_a_file_across_its_chunks() {
    let data = Desk::new();
    let server = Server::start(&mut serve("filestore", &data, &["--option=chunk=4"]));
    server.connect().ready().converse(&[
        ("STAT f", "$-1"),
        ("SET f ", "+OK"),
        (r#"CALL stat "f""#, r#"{"copies":null,"crc32c":"00000000","replicas":[],"size":0,"version":1}"#),
        ("APPEND f 12345", ":5"),
        ("APPEND f 6789", ":9"),
        // The check value of CRC-32C.
        ("STAT f", "copies :1 crc32c e3069283 replicas n1 size :9 version :3"),
    ]);
}
