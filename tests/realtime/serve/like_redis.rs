//! `raft` and `cache` reply as a real Redis does: to random commands, to Django and to redis-py.

use super::{Client, cluster};
use crate::kit::{Desk, Draws, Launch, Random, isolated, skip_without};
use crate::probe::servers::Redis;
use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Read};
use std::net::TcpStream;
use std::time::Duration;

/// Words in lowercase are placeholders; see [`fill`].
const COMMANDS: &[&str] = &[
    "GET key",
    "MGET key key key",
    "STRLEN key",
    "EXISTS key",
    "EXISTS key key key",
    "SET key value",
    "SET key value condition",
    "SET key value EX seconds",
    "SET key value PX milliseconds",
    "SET key value condition EX seconds",
    "SET key value PX milliseconds condition",
    "SET key value condition condition",
    "SET key value EX seconds PX milliseconds",
    "SET key value KEEPTTL",
    "SET key value condition GET",
    "SET key value EXAT seconds",
    "SET key value GET PXAT milliseconds",
    "SETEX key seconds value",
    "PSETEX key milliseconds value",
    "SET key value IFEQ value",
    "CAS key value value",
    "SETNX key value",
    "MSET key value key value",
    "APPEND key value",
    "DEL key",
    "DEL key key key",
    "INCR key",
    "DECR key",
    "INCRBY key value",
    "DECRBY key value",
    "EXPIRE key seconds",
    "EXPIRE key seconds comparison",
    "PEXPIRE key milliseconds",
    "PEXPIRE key milliseconds comparison comparison",
    "TTL key",
    "PTTL key",
    "PERSIST key",
    "DBSIZE",
    "FLUSHDB",
    "PING",
    "PING value",
    "ECHO value",
    "SELECT 0",
];

const KEYS: [&str; 4] = ["a", "b", "", "ü\0\r\n"];
const LARGEST: &str = "9223372036854775807";
const SMALLEST: &str = "-9223372036854775808";

/// Times to live are multiples of this, and are compared in this unit, so the speed of the machine does not matter.
const TTL_UNIT_SECONDS: i64 = 10_000;

type Words = Vec<&'static str>;

fn fill(word: &'static str, random: &mut Random) -> &'static str {
    match word {
        "key" => random.choose(&KEYS),
        "value" if random.one_in(2) => random.choose(&["0", "1", "-7"]),
        "value" => random.choose(&["", "text", "ÿ\0\r\n", "01", "+1", " 1", "-0", "1.5", LARGEST, SMALLEST]),
        "condition" => random.choose(&["NX", "XX", "nx", "xx"]),
        "seconds" | "milliseconds" if random.one_in(4) => random.choose(&["0", "-1", "soon", "1.5", LARGEST, SMALLEST]),
        "comparison" => random.choose(&["NX", "XX", "GT", "LT"]),
        // Far in the future even as a date, and all different: a millisecond would decide a tie in `GT` or `LT`.
        "seconds" => (random.between(1 << 20, 1 << 28) as i64 * TTL_UNIT_SECONDS).to_string().leak(),
        "milliseconds" => (random.between(1 << 20, 1 << 28) as i64 * TTL_UNIT_SECONDS * 1000).to_string().leak(),
        literal => literal,
    }
}

/// A command, which sometimes has a word too few or too many.
fn command(random: &mut Random) -> Words {
    let template = random.choose(COMMANDS);
    let mut words: Words = template.split(' ').map(|word| fill(word, random)).collect();
    if for_redis(&words) == words {
        match random.below(40) {
            0 if words.len() > 1 => words.truncate(words.len() - 1),
            1 => words.push("a"),
            _ => {}
        }
    }
    words
}

/// A command or a transaction.
fn request(random: &mut Random) -> Vec<Words> {
    if random.one_in(40) {
        return vec![vec![random.choose(&["EXEC", "DISCARD", "NONSENSE"])]];
    }
    if !random.one_in(4) {
        return vec![command(random)];
    }

    let mut commands = vec![vec!["MULTI"]];
    for _ in 0..random.below(7) {
        commands.push(if random.one_in(30) { vec![random.choose(&["MULTI", "NONSENSE"])] } else { command(random) });
    }
    commands.push(vec![if random.one_in(8) { "DISCARD" } else { "EXEC" }]);
    commands
}

/// Redis 7 needs a script to compare and set.
fn for_redis(words: &[&'static str]) -> Words {
    const IFEQ: &str = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[1], ARGV[2])";
    const CAS: &str = "return redis.call('GET', KEYS[1]) == ARGV[1] \
        and redis.call('SET', KEYS[1], ARGV[2], 'KEEPTTL') and 1 or 0";
    match *words {
        ["SET", key, new, "IFEQ", old] => vec!["EVAL", IFEQ, "1", key, old, new],
        ["CAS", key, old, new] => vec!["EVAL", CAS, "1", key, old, new],
        _ => words.to_vec(),
    }
}

/// The next reply with its types. `queued` names the commands whose replies are in that of an `EXEC`.
fn typed_reply(client: &mut Client, name: &str, queued: &[&str]) -> String {
    let mut line = String::new();
    assert!(client.0.read_line(&mut line).unwrap() > 0, "{name} closed the connection");
    let line = line.trim_end();

    match (&line[..1], line[1..].parse::<i64>()) {
        ("$", Ok(length @ 0..)) => {
            let mut bytes = vec![0; length as usize + 2];
            client.0.read_exact(&mut bytes).unwrap();
            format!("${}", bytes.escape_ascii())
        }
        ("*", Ok(length @ 0..)) => {
            let names = (0..length as usize).map(|at| queued.get(at).copied().unwrap_or(name));
            format!("[{}]", names.map(|name| typed_reply(client, name, &[])).collect::<Vec<_>>().join(", "))
        }
        ("%", Ok(pairs)) => (0..2 * pairs).map(|_| typed_reply(client, name, &[])).collect(),
        (":", Ok(time @ 0..)) if name.ends_with("TTL") => {
            let unit = TTL_UNIT_SECONDS * if name == "PTTL" { 1000 } else { 1 };
            format!("{} units", time.saturating_add(unit / 2) / unit)
        }
        // Clients tell errors apart by the first word.
        ("-", _) => line.split(' ').next().unwrap().to_owned(),
        _ => line.to_owned(),
    }
}

/// Sends the commands as one pipeline.
fn replies(client: &mut Client, commands: &[Words]) -> Vec<String> {
    for words in commands {
        client.send(&words.iter().map(|word| word.as_bytes()).collect::<Vec<_>>());
    }

    let mut replies = Vec::new();
    let mut queued = Vec::new();
    for words in commands {
        let reply = typed_reply(client, words[0], &queued);
        if reply == "+QUEUED" {
            queued.push(words[0]);
        } else if matches!(words[0], "EXEC" | "DISCARD") {
            queued.clear();
        }
        replies.push(reply);
    }
    replies
}

/// Returns the first difference in a random session, which begins without keys and changes between the servers.
fn difference(seed: u64, redis: &mut Client, servers: &mut [Client]) -> Option<String> {
    let mut random = Random::stream(seed, "commands");
    let start = [vec!["HELLO", random.choose(&["2", "3"])], vec!["FLUSHDB"]];
    for client in servers.iter_mut().chain([&mut *redis]) {
        assert_eq!(replies(client, &start)[1], "+OK");
    }

    for _ in 0..20 {
        if random.one_in(6) {
            let key = random.choose(&KEYS);
            let option = random.choose(&["PX", "PX", "PXAT", "EXAT"]);
            for client in [&mut *redis, &mut servers[0]] {
                assert_eq!(replies(client, &[vec!["SET", key, "1", option, "1"]]), ["+OK"]);
            }
            std::thread::sleep(Duration::from_millis(3));
            // Redis counts an expired key in `DBSIZE` until it comes across it.
            replies(redis, &[vec!["GET", key]]);
        }

        let mut commands = request(&mut random);
        let key = commands.iter().flatten().copied().find(|word| KEYS.contains(word)).unwrap_or("a");
        commands.extend([vec!["GET", key], vec!["TTL", key], [&["MGET"][..], &KEYS[..]].concat()]);

        let expected = replies(redis, &commands.iter().map(|words| for_redis(words)).collect::<Vec<_>>());
        let found = replies(&mut servers[random.index(servers.len())], &commands);
        if found != expected {
            return Some(format!("seed {seed}: {commands:?}\n  Redis: {expected:?}\n  found: {found:?}"));
        }
    }
    None
}

fn compare_random_sessions(system: &str) {
    let Some(redis) = Redis::with("") else { return };
    let mut reference = Client(BufReader::new(TcpStream::connect(("127.0.0.1", redis.server.port)).unwrap()));
    let data = Desk::new();
    let servers = cluster(system, &data, &[]);
    let mut clients: Vec<Client> = servers.iter().map(|server| server.connect().ready()).collect();
    for client in clients.iter().chain([&reference]) {
        client.0.get_ref().set_nodelay(true).unwrap();
    }

    let seeds = crate::sized(10, 100);
    let differences: Vec<String> =
        (0..seeds).filter_map(|seed| difference(seed, &mut reference, &mut clients)).collect();
    assert!(differences.is_empty(), "{} of {seeds} sessions differ:\n{}", differences.len(), differences.join("\n"));

    let statistics = reference.say("INFO commandstats").to_uppercase();
    let mut unused: BTreeSet<&str> = COMMANDS.iter().filter_map(|template| template.split(' ').next()).collect();
    unused.retain(|name| !statistics.contains(&format!("CMDSTAT_{}:", name.replace("CAS", "EVAL"))));
    assert!(unused.is_empty(), "no session had {unused:?}");
}

#[test]
fn raft_replies_to_random_commands_as_redis_does() {
    compare_random_sessions("raft");
}

#[test]
fn cache_replies_to_random_commands_as_redis_does() {
    compare_random_sessions("cache");
}

#[test]
#[ignore = "slow"]
fn django_and_pipelines_get_the_same_results_before_and_after_a_failover() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        return crate::public_data::skipped("a test that installs packages: CAUSET_PYPI=1 runs it");
    }
    skip_without!(&["python3"]);
    let Some(redis) = Redis::with("") else { return };

    let desk = Desk::new();
    let python = desk.join("venv/bin/python");
    let install = "-m pip install --quiet --no-compile --constraint tests/races/requirements.txt Django redis";
    isolated("python3").args(["-m", "venv"]).arg(desk.join("venv")).ran().exits(0);
    isolated(&python).args(install.split(' ')).ran().exits(0);

    let servers = cluster("cache", &desk, &[]);
    let mut comparison = isolated(&python);
    comparison.arg("tests/clients/cache/compare.py").arg(redis.url());
    for server in &servers {
        server.connect().ready();
        comparison.arg(format!("redis://{}={}", server.address, server.child.id()));
    }
    print!("{}", comparison.ran().exits(0).says("after the kill: 0 of").stdout);
}
