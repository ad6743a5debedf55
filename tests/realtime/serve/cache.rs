//! Operating a cache: stale reads in a minority, membership changes and hit counters.

use super::team::Team;
use super::{Server, cluster, serve};
use crate::kit::{Desk, until};

#[test]
fn a_minority_answers_only_reads_that_may_be_stale() {
    let mut team = Team::with_value("cache", "old");
    let [mut stale, mut strict, mut writer] = [(); 3].map(|()| team.connect(3).ready());
    assert_eq!([stale.say("LEVEL eventual"), writer.say("LEVEL eventual")], ["+OK", "+OK"]);
    assert_eq!([strict.say("SET brief 1 EX 2"), strict.say("GET key")], ["+OK", "old"]);
    (1..=2).for_each(|server| team.kill(server));

    assert_eq!([strict.say("LEVEL eventual"), strict.say("LEVEL linearizable")], ["+OK", "+OK"]);
    strict.send(&[b"GET", b"key"]);
    // The majority may have this key, so a stale read must not decide that there is nothing to delete.
    writer.send(&[b"DEL", b"absent"]);
    for (command, reply) in
        [("GET key", "old"), ("MGET key absent", "old $-1"), ("EXISTS key absent", ":1"), ("STRLEN key", ":3")]
    {
        assert_eq!(stale.say(command), reply);
    }
    until("the key expires", || stale.say("GET brief") == "$-1");
    assert!(strict.reply().starts_with(b"-FAILED"));
    assert!(writer.reply().starts_with(b"-"));
}

#[test]
fn a_cache_replaces_a_member_and_rebuilds_another_without_it() {
    let (mut team, arguments) = (Team::new("cache"), ["--initial-members", "3"]);
    team.listed = 4;
    (1..=4).for_each(|server| team.start(server, &arguments));
    assert_eq!(team.client(1).say("SET key a"), "+OK");
    (1..=3).for_each(|server| assert_eq!(team.client(server).say("GET key"), "a"));

    let mut spare = team.client(4);
    assert_eq!([spare.say("LEVEL eventual"), spare.say("GET key")], ["+OK", "a"]);
    assert_eq!(team.client(2).ready().say("MEMBERS n2 n3 n4"), "+OK");
    team.kill(1);
    team.rebuild(2, &arguments);
    team.kill(3);

    let mut client = team.client(4);
    assert_eq!([client.say("APPEND key b"), client.say("GET key"), client.say("MEMBERS")], [":2", "ab", "n2 n3 n4"]);
}

#[test]
fn each_key_of_a_read_is_a_hit_or_a_miss() {
    let data = Desk::new();
    let server = Server::start(&mut serve("cache", &data, &[]));
    let mut client = server.connect();
    assert_eq!(client.say("SET a 1"), "+OK");
    assert!(!client.say("INFO").contains("hit_rate"));

    assert_eq!([client.say("GET a"), client.say("GET a"), client.say("MGET a b")], ["1", "1", "1 $-1"]);
    let info = client.say("INFO");
    for field in ["keyspace_hits:3", "keyspace_misses:1", "hot_hits:2", "hot_misses:2", "hit_rate:0.7500"] {
        assert!(info.lines().any(|line| line == field), "{info}");
    }
}

#[test]
fn a_server_that_restarts_in_a_minority_does_not_deny_its_keys() {
    let mut team = Team::with_value("cache", "on");
    (1..=3).for_each(|server| team.kill(server));
    team.start(1, &[]);
    let mut client = team.connect(1);
    assert_eq!(client.say("LEVEL eventual"), "+OK");
    assert!(client.say("GET key").starts_with('-'));

    team.start(2, &[]);
    until("it has applied its log", || client.say("GET key") == "on");
}

#[test]
fn the_timing_options_reach_the_log() {
    let data = Desk::new();
    let servers = cluster("cache", &data, &["--option=election-timeout=1000ms", "--option=heartbeat=100ms"]);
    assert_eq!(servers[0].connect().ready().say("SET k v"), "+OK");

    // In simulated time, a slower heartbeat or election changes the run, and the defaults don't.
    let history = |name: &str, options: &str| {
        data.run(&format!("simulate cache --seed 1 --faults none --ops 50 --out {name} {options}")).exits(0);
        data.read(format!("{name}/history.jsonl"))
    };
    let plain = history("plain", "");
    assert!(plain == history("same", "--option heartbeat=50ms --option election-timeout=150ms"));
    assert!(plain != history("heartbeat", "--option heartbeat=70ms"));
    assert!(plain != history("election", "--option election-timeout=400ms"));
}
