//! Pipelined writes share a log entry, and behave as they do alone.

use super::pipelines::pipeline;
use super::spans::spans;
use super::team::Team;
use super::{Client, Server, serve};
use crate::kit::{Desk, Random, until};
use serde_json::{Value, json};
use std::io::Write;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

const SYSTEMS: [&str; 2] = ["raft", "cache"];

fn commit_index(client: &mut Client) -> usize {
    let info = client.say("INFO");
    info.lines().find_map(|line| line.strip_prefix("commit_index:")).unwrap().parse().unwrap()
}

fn leader(team: &Team) -> usize {
    let mut found = None;
    until("a server leads", || {
        found = (1..=3).find(|server| team.connect(*server).say("INFO").contains("roles:leader"));
        found.is_some()
    });
    found.unwrap()
}

/// Mostly writes, of which some fail, between everything that must end a run of them.
fn random_command(random: &mut Random) -> String {
    let (key, number) = (random.below(4), random.below(1000));
    match random.below(60) {
        0..8 => format!("INCR k{key}"),
        8..11 => format!("APPEND k{key} é{number}"),
        11..14 => format!("del k{key} k0"),
        14..16 => format!("SETNX k{key} {number}"),
        16..18 => format!("SET k{key} {number} XX EX 1000"),
        18..20 => format!("MSET k{key} {number} k1 one"),
        20..22 => format!("PERSIST k{key}"),
        22 => format!("EXPIRE k{key} 0"),
        23 => format!("SET k{key} {number} GET"),
        24 => format!("INCRBY k{key} many"),
        25 => format!("SET {} 1", "k".repeat(4097)),
        26 => "SET too".to_owned(),
        27 => "MULTI".to_owned(),
        28..32 => "DISCARD".to_owned(),
        32..37 => "MGET k0 k1 k2 k3".to_owned(),
        _ => format!("set k{key} {number}"),
    }
}

#[test]
fn the_replies_are_those_of_single_commands() {
    let mut random = Random::new(1);
    let commands: Vec<String> = (0..400).map(|_| random_command(&mut random)).collect();

    for system in SYSTEMS {
        let data = Desk::new();
        let start = |name: &str, arguments: &[&str]| Server::start(&mut serve(system, &data.join(name), arguments));
        let single = start("single", &[]);
        let mut client = single.connect().ready();
        let expected: Vec<String> = commands.iter().map(|command| client.say(command)).collect();
        let entries_alone = commit_index(&mut client);

        // A leader with these limits accepts each of the writes, but few or none together.
        let variants: [&[&str]; 4] = [
            &[],
            &["--option", "most-uncommitted=400"],
            &["--option", "most-uncommitted=60"],
            &["--traces", &data.path("spans.jsonl"), "--sample", "0.5"],
        ];
        for (number, arguments) in variants.into_iter().enumerate() {
            let server = start(&number.to_string(), arguments);
            let mut client = server.connect().ready();
            assert_eq!(pipeline(&mut client, &commands), expected, "{system} {arguments:?}");
            if arguments.is_empty() {
                assert!(2 * commit_index(&mut client) < entries_alone, "{system}");
            }
        }
    }
}

#[test]
fn writes_that_return_values_do_not_share_the_limit_of_a_transaction() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let mut client = server.connect().ready();
    let large = "v".repeat(1 << 20);
    for key in 0..5 {
        assert_eq!(client.say(&format!("SET k{key} {large}")), "+OK");
    }

    let swaps: Vec<String> = (0..5).map(|key| format!("SET k{key} small GET")).collect();
    assert!(pipeline(&mut client, &swaps).iter().all(|old| *old == large));
    assert!(client.say(r#"CALL joined-writes null [["SET","a","1"]]"#).starts_with("-ERR"));
}

#[test]
fn they_outlast_an_outage_that_is_shorter_than_the_patience_for_one_write() {
    let mut team = Team::with_value("cache", "old");
    let mut client = team.client(1);
    (2..=3).for_each(|server| team.kill(server));

    let writes: String = (1..=20).map(|number| format!("SET key {number}\r\n")).collect();
    client.0.get_mut().write_all(writes.as_bytes()).unwrap();
    std::thread::sleep(Duration::from_millis(500));
    team.start(2, &[]);

    assert!((1..=20).all(|_| client.reply() == b"+OK"));
    assert_eq!(client.ready().say("GET key"), "20");
}

/// The server can't always see whether a client has closed its connection.
#[test]
fn a_pipeline_has_the_patience_of_one_write() {
    let mut team = Team::with_value("cache", "old");
    let clients = [team.client(1), team.client(1)];
    (2..=3).for_each(|server| team.kill(server));

    for (mut client, writes) in clients.into_iter().zip([100, 4000]) {
        client.0.get_mut().write_all("SET key new\r\n".repeat(writes).as_bytes()).unwrap();
        let reply = String::from_utf8(client.reply()).unwrap();
        assert!(reply.contains("UNKNOWN"), "{reply}");
    }
}

/// An attribute of each span of an operation, in the order of their starts.
fn recorded(spans: &[Value], attribute: &str) -> Vec<String> {
    let mut found = Vec::new();
    for span in spans {
        let pair = span["attributes"].as_array().into_iter().flatten().find(|pair| pair["key"] == attribute);
        if let Some(text) = pair.and_then(|pair| pair["value"]["stringValue"].as_str()) {
            let start: u64 = span["startTimeUnixNano"].as_str().unwrap().parse().unwrap();
            found.push((start, text.to_owned()));
        }
    }
    found.sort_by_key(|(start, _)| *start);
    found.into_iter().map(|(_, text)| text).collect()
}

#[test]
fn the_spans_have_the_operations_of_single_commands() {
    let commands = ["SET a 1", "set b 2", "SET a 3 EX 1000", "PERSIST b", "SET b 4", "GET b"].map(str::to_owned);
    let [(pipelined, pipelined_entries), (single, single_entries)] = [true, false].map(|is_pipelined| {
        let data = Desk::new();
        let server = Server::start(&mut serve("cache", &data.join("n1"), &["--traces", &data.path("spans.jsonl")]));
        let mut client = server.connect().ready();
        for part in commands.chunks(if is_pipelined { commands.len() } else { 1 }) {
            pipeline(&mut client, part);
        }
        let entries = commit_index(&mut client);
        server.terminate();
        (spans(&[data.join("spans.jsonl")]), entries)
    });

    assert_eq!(pipelined_entries, single_entries);
    for attribute in ["f", "key", "input", "output", "status", "process"].map(|name| format!("causet.op.{name}")) {
        let expected = recorded(&single, &attribute);
        assert!(!expected.is_empty());
        assert_eq!(recorded(&pipelined, &attribute), expected);
    }
}

#[test]
fn a_sample_has_a_span_for_each_joined_write() {
    let data = Desk::new();
    let arguments = ["--traces", &data.path("spans.jsonl"), "--sample", "0.999999999"];
    let server = Server::start(&mut serve("cache", &data.join("n1"), &arguments));
    let mut client = server.connect().ready();
    let before = commit_index(&mut client);
    assert_eq!(pipeline(&mut client, &["SET a 1", "SET b 2", "SET a 3"].map(str::to_owned)), ["+OK"; 3]);
    assert_eq!(commit_index(&mut client), before + 1);
    server.terminate();

    let mut puts = spans(&[data.join("spans.jsonl")]);
    puts.retain(|span| span["name"] == "put");
    assert_eq!(puts.len(), 3);
    assert_eq!(puts.iter().filter(|span| span["links"][0].is_object()).count(), 2);
}

#[test]
fn a_recorded_connection_stays_a_session() {
    for (system, first) in [("raft", "SET b 1"), ("cache", "SET b 1"), ("cache", "LEVEL linearizable")] {
        let data = Desk::new();
        let server = Server::start(&mut serve(system, &data.join("n1"), &["--traces", &data.path("spans.jsonl")]));
        let commands = [first, "SET a 1", "SET a 2", "GET a"].map(str::to_owned);
        assert_eq!(pipeline(&mut server.connect().ready(), &commands), ["+OK", "+OK", "+OK", "2"]);
        server.terminate();

        for property in ["sequential", "causal", "read-your-writes", "monotonic-writes"] {
            data.run(&format!("check --property {property} spans.jsonl")).exits(0);
        }
    }
}

/// Clients that send pipelines, and record what they see.
#[derive(Default)]
struct Clients {
    /// The lines of a history.
    events: Mutex<Vec<Value>>,
    /// The number of pipelines whose commands all succeeded.
    successes: AtomicUsize,
    should_stop: AtomicBool,
}

const KEYS: usize = 4;
const WRITES_IN_A_PIPELINE: usize = 6;

impl Clients {
    /// Sends pipelines until it is stopped or its server dies. `name` makes its values unique.
    fn work(&self, name: &str, mut client: Client) {
        for round in 0.. {
            // Commands of a pipeline overlap, so each needs a process of its own.
            let invocations: Vec<Value> = (0..WRITES_IN_A_PIPELINE + 2)
                .map(|at| {
                    let (id, key) = (format!("{name}.{round}.{at}"), format!("k{}", (round + at) % KEYS));
                    match at {
                        ..WRITES_IN_A_PIPELINE => {
                            json!({"process": id, "type": "invoke", "f": "put", "key": key, "value": id})
                        }
                        _ => json!({"process": id, "type": "invoke", "f": "get", "key": key}),
                    }
                })
                .collect();
            if self.should_stop.load(SeqCst) || !self.call(&mut client, invocations) {
                return;
            }
        }
    }

    /// Returns whether the connection is still open.
    fn call(&self, client: &mut Client, invocations: Vec<Value>) -> bool {
        let command = |event: &Value| match event["value"].as_str() {
            Some(value) => format!("SET {} {value}\r\n", event["key"]),
            None => format!("GET {}\r\n", event["key"]),
        };
        let commands: String = invocations.iter().map(command).collect();
        self.events.lock().unwrap().extend(invocations.clone());
        let _ = client.0.get_mut().write_all(commands.as_bytes());

        let (mut is_open, mut is_complete) = (true, true);
        for mut event in invocations {
            let reply = String::from_utf8(client.reply()).unwrap();
            let status = match reply.split(' ').next().unwrap() {
                "" | "-UNKNOWN" => "info",
                "-FAILED" => "fail",
                _ => "ok",
            };
            if event["f"] == "get" && status == "ok" {
                event["value"] = if reply == "$-1" { Value::Null } else { json!(reply) };
            }
            event["type"] = json!(status);
            self.events.lock().unwrap().push(event);
            is_open &= !reply.is_empty();
            is_complete &= status == "ok";
        }
        self.successes.fetch_add(is_complete.into(), SeqCst);
        is_open
    }

    fn await_progress(&self) {
        let goal = self.successes.load(SeqCst) + 15;
        until("pipelines succeed", || self.successes.load(SeqCst) >= goal);
    }

    /// Kills a server while a client of each of the others, or of all, is at work. Then it starts it again.
    fn survive(&self, team: &mut Team, victim: usize, gateways: &[usize], life: usize) {
        self.should_stop.store(false, SeqCst);
        std::thread::scope(|scope| {
            for (number, gateway) in gateways.iter().enumerate() {
                let client = team.client(*gateway);
                scope.spawn(move || self.work(&format!("{life}.{number}"), client));
            }
            self.await_progress();
            team.kill(victim);
            self.await_progress();
            team.start(victim, &[]);
            self.should_stop.store(true, SeqCst);
        });
    }
}

#[test]
fn what_clients_see_is_linearizable_while_leaders_crash() {
    for system in SYSTEMS {
        let mut team = Team::new(system);
        (1..=3).for_each(|server| team.start(server, &[]));
        let clients = Clients::default();
        for life in 0..crate::sized(3, 30) as usize {
            let victim = leader(&team);
            clients.survive(&mut team, victim, &[1, 2, 3], life);
        }

        let events = clients.events.into_inner().unwrap();
        let writes = events.iter().filter(|event| event["f"] == "put" && event["type"] == "ok").count();
        assert!(2 * commit_index(&mut team.client(1)) < writes, "{system}");
        assert!(events.iter().any(|event| event["type"] == "info"), "{system}");
        team.data.write("history.jsonl", events.iter().map(|event| format!("{event}\n")).collect::<String>());
        team.data.run("check --model kv --property linearizable history.jsonl").exits(0);
    }
}

#[test]
fn the_spans_are_linearizable_while_a_leader_crashes() {
    for system in SYSTEMS {
        // The traced server starts last, so it follows. It must survive, or its last spans would be lost.
        let mut team = Team::new(system);
        (1..=2).for_each(|server| team.start(server, &[]));
        drop(team.client(1));
        let traced = team.data.path("spans.jsonl");
        team.start(3, &["--traces", &traced]);

        let clients = Clients::default();
        let victim = if leader(&team) == 2 { 2 } else { 1 };
        clients.survive(&mut team, victim, &[3, 3, 3], 0);
        team.terminate(3);

        let events = clients.events.into_inner().unwrap();
        let sent = events.iter().filter(|event| event["f"] == "put" && event["type"] == "invoke").count();
        let functions = recorded(&spans(&[traced.into()]), "causet.op.f");
        assert_eq!(functions.iter().filter(|function| *function == "put").count(), sent);
        team.data.run("check spans.jsonl").exits(0).says("linearizable kv");
    }
}
