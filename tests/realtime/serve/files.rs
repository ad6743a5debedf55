//! Real files in the file store and in MapReduce.

use super::*;
use crate::kit::{Desk, Random};
use std::collections::BTreeMap;
use std::fs;

#[test]
fn a_binary_file_comes_back_although_one_disk_has_damaged_it() {
    let data = Desk::new();
    let mut random = Random::new(1);
    let file: Vec<u8> = (0..700_000).map(|_| random.next() as u8).collect();
    let servers = cluster("filestore", &data, &[]);
    let mut client = servers[0].connect().ready();
    assert_eq!(client.ask(&[b"SET", b"photo", &file[..600_000]]), b"+OK");
    assert_eq!(client.ask(&[b"APPEND", b"photo", &file[600_000..]]), b":700000");
    drop(servers);
    for chunk in fs::read_dir(data.join("n2/blobs")).unwrap().map(|entry| entry.unwrap().path()) {
        let mut bytes = fs::read(&chunk).unwrap();
        bytes.last_mut().into_iter().for_each(|byte| *byte ^= 1);
        fs::write(chunk, bytes).unwrap();
    }
    let servers = cluster("filestore", &data, &[]);
    assert!(servers[1].connect().ready().ask(&[b"GET", b"photo"]) == file);
}

#[test]
fn a_file_of_many_chunks_is_read_although_a_server_is_down() {
    let data = Desk::new();
    let mut servers = cluster("filestore", &data, &["--option", "chunk=8"]);
    let (mut client, file) = (servers[0].connect().ready(), "0123456789".repeat(40));
    assert_eq!(client.say(&format!("SET file {file}")), "+OK");
    servers.pop();
    assert_eq!(client.ready().say("GET file"), file);
}

#[test]
#[cfg(unix)]
fn the_copies_of_a_silent_server_are_replaced_and_count_again_when_it_returns() {
    let data = Desk::new();
    let servers = cluster("filestore", &data, &["--option", "copies=2"]);
    let mut client = servers[0].connect().ready();
    assert_eq!(client.say("SET file content"), "+OK");
    let holders = |client: &mut Client| {
        let stat = client.say("STAT file");
        ["n1", "n2", "n3"].map(|name| stat.split(' ').any(|word| word == name))
    };
    let silent = holders(&mut client).iter().position(|holds| *holds).unwrap();

    crate::signal("STOP", servers[silent].child.id());
    let mut client = servers[(silent + 1) % 3].connect();
    until("both others have a copy", || holders(&mut client) == [0, 1, 2].map(|at| at != silent));
    assert_eq!(client.say("GET file"), "content");

    crate::signal("CONT", servers[silent].child.id());
    until("all three copies count", || holders(&mut client) == [true; 3]);
}

/// The lines of all output files of a job, as a map.
fn output(shared: &Path, parts: &str) -> BTreeMap<String, String> {
    let text: String = parts.split(' ').map(|part| fs::read_to_string(shared.join(part)).expect(parts)).collect();
    text.lines()
        .map(|line| line.split_once('\t').map(|(key, value)| (key.to_owned(), value.to_owned())).unwrap())
        .collect()
}

#[test]
fn jobs_on_files_run_the_commands_of_the_servers() {
    let shared = Desk::vacant("files");
    let data = shared.with_file_name("mapreduce");
    // A line lies across the border between two map tasks, and the last one has no end.
    shared.write("in/large", format!("a {}\n", "-".repeat(9_997)).repeat(900) + "b");
    shared.write("in/small", "b\na\nc\n");
    shared.write("poison", "x\n");
    let map = r#"awk '$1 == "x" { print "poisoned" > "/dev/stderr"; exit 3 } { print $1 "\t" length($0) }'"#;
    let reduce = r#"awk '{ sum[$1] += $2 } END { for (key in sum) print key "\t" sum[key] }'"#;
    let servers = cluster("mapreduce", &data, &["--files", shared.to_str().unwrap(), "--map", map, "--reduce", reduce]);
    let mut client = servers[1].connect();
    let parts = client.say("MAPREDUCE in out");
    let expected = [("a", "8999101"), ("b", "2"), ("c", "1")].map(|(key, sum)| (key.to_owned(), sum.to_owned()));
    assert_eq!(output(&shared, &parts), BTreeMap::from(expected));
    assert!(shared.join("out/_SUCCESS").exists() && !shared.join("out/_temporary").exists());
    for (command, why) in [
        ("MAPREDUCE poison failed", "exit status: 3: poisoned"),
        ("MAPREDUCE in out", "out: File exists"),
        ("MAPREDUCE ../mapreduce other", "outside the shared directory"),
        ("MAPREDUCE missing other", "missing: No such file"),
    ] {
        let reply = client.say(command);
        assert!(reply.starts_with("-ERR") && reply.contains(why), "{reply}");
    }
}

#[test]
fn without_commands_words_are_counted() {
    let shared = Desk::new();
    shared.write("text", "To be, or not\nto BE");
    let server = Server::start(&mut serve("mapreduce", &shared.join("data"), &["--files", shared.to_str().unwrap()]));
    let counts = output(&shared, &server.connect().say("MAPREDUCE text counts"));
    assert_eq!(format!("{counts:?}"), r#"{"be": "2", "not": "1", "or": "1", "to": "2"}"#);
}
