//! Clients of the cache that send many commands before they read a reply.

use super::{Client, Server, cluster, serve};
use crate::kit::{Desk, Random};
use std::io::Write;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

/// Sends the commands in one write, so that they arrive together, and returns their replies.
pub(super) fn pipeline(client: &mut Client, commands: &[String]) -> Vec<String> {
    client.0.get_mut().write_all((commands.join("\r\n") + "\r\n").as_bytes()).unwrap();
    commands.iter().map(|_| String::from_utf8(client.reply()).unwrap()).collect()
}

/// Mostly `GET`s, between everything that must end a run of them.
fn random_command(random: &mut Random) -> String {
    let key = random.below(6);
    match random.below(40) {
        0..3 => format!("SET k{key} {}", random.below(1000)),
        3 => format!("DEL k{key}"),
        4 => format!("MGET k{key} large k0 large large k1"),
        5 => "GET too many".to_owned(),
        6 => format!("GET {}", "k".repeat(4097)),
        7 => "MULTI".to_owned(),
        8..12 => "DISCARD".to_owned(),
        12..18 => "get large".to_owned(),
        _ => format!("GET k{key}"),
    }
}

/// Raft performs each read by itself.
#[test]
fn the_replies_are_those_of_single_commands() {
    let data = Desk::new();
    let secret = data.join("secret");
    std::fs::write(&secret, "sixteen-bytes-or-more").unwrap();

    let mut commands = ["GET k0", "GET k1", "AUTH sixteen-bytes-or-more"].map(str::to_owned).to_vec();
    commands.push(format!("SET large {}", "v".repeat(40_000)));
    commands.extend((0..300).map(|at| format!("GET k{}", at % 6)));
    let mut random = Random::new(1);
    commands.extend((0..600).map(|_| random_command(&mut random)));

    let [joined, single] = ["cache", "raft"].map(|system| {
        let server = Server::start(serve(system, &data.join(system), &["--secret-file"]).arg(&secret));
        let mut first = server.connect();
        assert_eq!(first.say("AUTH sixteen-bytes-or-more"), "+OK");
        first.ready();
        pipeline(&mut server.connect(), &commands)
    });
    assert!(joined[1].starts_with("-NOAUTH"));
    assert_eq!(joined.iter().zip(&single).position(|(joined, single)| joined != single), None);
}

#[test]
fn reads_are_joined_unless_the_spans_are_a_history() {
    for (sample, is_joined) in [("0.999999", true), ("1", false)] {
        let data = Desk::new();
        let spans = data.join("spans.jsonl");
        let server = Server::start(serve("cache", &data.join("n1"), &["--sample", sample, "--traces"]).arg(&spans));

        let mut client = server.connect().ready();
        assert_eq!(pipeline(&mut client, &vec!["GET k".to_owned(); 32]), ["$-1"; 32]);
        assert!(client.say(r#"CALL get-many null ["k"]"#).starts_with("-ERR"));
        server.terminate();

        assert_eq!(std::fs::read_to_string(spans).unwrap().contains("get-many"), is_joined);
    }
}

const KEYS: u64 = 4;

/// One writer puts each number n into the key n % `KEYS`. So the last number is the state of the whole store, and the reads
/// are linearizable and in order if none needs an older state than one that was seen before it.
struct Count {
    /// The highest number that any client has seen written.
    seen: AtomicU64,
}

impl Count {
    /// Unlike a `SET`, a `CAS` with an unknown outcome can be repeated: a late one changes nothing.
    fn write(&self, client: &mut Client, number: u64) {
        let command = format!("CAS k{} {} {number}", number % KEYS, number - KEYS);
        assert!((0..20).any(|_| client.say(&command).starts_with(':')));
        self.seen.fetch_max(number, SeqCst);
    }

    /// Sends a pipeline, and returns the oldest state that it may show.
    fn ask(&self, client: &mut Client) -> u64 {
        let oldest = self.seen.load(SeqCst);
        let commands: Vec<String> = Self::keys().map(|key| format!("GET k{key}\r\n")).collect();
        client.0.get_mut().write_all(commands.concat().as_bytes()).unwrap();
        oldest
    }

    fn keys() -> impl Iterator<Item = u64> {
        (0..32).rev().map(|at| at % KEYS)
    }

    /// Checks the replies to a pipeline, and returns whether all have a value.
    fn check(&self, client: &mut Client, mut oldest: u64) -> bool {
        let mut is_complete = true;
        for key in Self::keys() {
            let reply = String::from_utf8(client.reply()).unwrap();
            if reply.starts_with("-FAILED") {
                is_complete = false;
                continue;
            }

            let number: u64 = reply.parse().expect(&reply);
            assert!(number % KEYS == key && number + KEYS > oldest, "k{key} is {number} after {oldest} was seen");
            oldest = oldest.max(number);
        }
        self.seen.fetch_max(oldest, SeqCst);
        is_complete
    }

    fn read(&self, client: &mut Client) -> bool {
        let oldest = self.ask(client);
        self.check(client, oldest)
    }

    /// Writes further numbers, while a client of each server reads.
    fn advance(&self, servers: &[&Server]) {
        let first = self.seen.load(SeqCst) + 1;
        let mut client = servers[0].connect();
        let mut readers: Vec<Client> = servers.iter().map(|server| server.connect()).collect();

        std::thread::scope(|scope| {
            let writer = scope.spawn(|| (first..first + 30).for_each(|number| self.write(&mut client, number)));
            while !writer.is_finished() {
                let asked: Vec<u64> = readers.iter_mut().map(|reader| self.ask(reader)).collect();
                for (reader, oldest) in readers.iter_mut().zip(asked) {
                    self.check(reader, oldest);
                }
            }
        });
        assert!(readers.iter_mut().all(|reader| (0..20).any(|_| self.read(reader))));
    }
}

#[test]
fn reads_are_linearizable_and_in_order_while_servers_pause_and_die() {
    let data = Desk::new();
    let mut servers = cluster("cache", &data, &["--option", "capacity=3"]);
    let mut client = servers[0].connect().ready();
    for key in 0..KEYS {
        assert!((0..20).any(|_| client.say(&format!("SETNX k{key} {key}")).starts_with(':')));
    }
    let count = Count { seen: AtomicU64::new(KEYS - 1) };

    // Each wakes up with old values in its memory, and a pipeline in its socket.
    for (at, paused) in servers.iter().enumerate() {
        count.advance(&servers.iter().collect::<Vec<_>>());
        let mut client = paused.connect().ready();

        crate::signal("STOP", paused.child.id());
        count.advance(&[&servers[(at + 1) % 3], &servers[(at + 2) % 3]]);
        let oldest = count.ask(&mut client);
        crate::signal("CONT", paused.child.id());
        count.check(&mut client, oldest);
    }

    let leads = |at: &usize| servers[*at].connect().ready().say("INFO").contains("roles:leader");
    let leader = (0..3).cycle().take(60).find(leads).unwrap();
    drop(servers.remove(leader));
    count.advance(&[&servers[0], &servers[1]]);
}
