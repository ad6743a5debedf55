//! Correct deployments of Redis that look wrong at first: clusters, redirections, and servers on local addresses.

use super::*;
use crate::kit::Desk;

#[test]
fn recorded_deployments() {
    crate::kit::cases::run("check/redis-deployments");
}

#[test]
fn a_redirected_command_has_no_effect() {
    for (error, expected) in [("MOVED 7 b:1", Violated), ("ASK 7 b:1", Violated), ("timeout", Holds)] {
        let text = format!("SET k 0 | INCR k @error={error} | INCR k -> 1 | GET k -> 2");
        expect("database", command, &[(expected, &text)]);
    }
}

#[test]
fn clients_that_know_a_common_node_use_one_cluster() {
    let on = |server: &str, nodes: &str| format!("@server={server} @causet.redis.nodes={nodes}");
    let (old, moved) = (on("a", "a:6379 b:6379"), on("a", "c:6379 d:6379"));
    let (promoted, new) = (on("b", "b:6379 e:6379"), on("c", "c:6379 d:6379"));

    expect(
        "database",
        command,
        &[
            (Holds, &format!("SET k 1 {old} | DEL k -> 1 {promoted} | GET k -> null {old}")),
            (Violated, &format!("SET k 1 {old} | SET k 2 {promoted} | GET k -> 1 {old}")),
            (Violated, &format!("SET k 1 {old} | SET k 2 {new} | GET k -> 1 {moved}")),
            (Holds, &format!("SET k 1 {old} | SET k 2 {new} | GET k -> 1 {old}")),
        ],
    );
}

/// Each letter of `hosts` is the host of one step.
fn on_hosts(text: &str, hosts: &str, address: &str) -> Vec<Span> {
    let mut spans = script(text, |text| command(text).with(&format!("server={address}")));
    for (span, host) in spans.iter_mut().zip(hosts.chars()) {
        let host = if host == 'a' { "a" } else { "b" };
        span.resource = vec![("host.name", host), ("service.name", "app"), ("k8s.node.name", "node")];
    }
    spans
}

#[test]
fn a_local_address_may_be_another_server_on_each_host() {
    let stale = "SET k 1 | SET k 2 | GET k -> 1";
    for (text, hosts, expected) in [
        (stale, "aba", Unknown),
        ("SET k 1 | GET k -> null", "ab", Unknown),
        ("SET k 1 | GET k -> 1 | FLUSHALL | GET k -> 1", "aaba", Unknown),
        ("SET k 1 | SET k 2 | GET k -> 2", "abb", Holds),
        // Within one host, before and after the other one uses the key.
        (&format!("{stale} | SET k 3"), "aaab", Violated),
        (&format!("SET k 3 | {stale}"), "baaa", Violated),
        // Only a value that the reader can't have from elsewhere shows a shared server.
        (&format!("{stale} | SET j 1 | GET j -> 1"), "abaab", Violated),
        (&format!("{stale} | SET j 1 | SET j 1 | GET j -> 1"), "ababab", Unknown),
        (&format!("{stale} | GET j -> 1 | SET j 1 | GET j -> 1"), "ababab", Unknown),
    ] {
        for address in ["127.0.0.1", "localhost", "::1", "127.0.1.1", "/run/redis/redis.sock"] {
            assert_eq!(
                result(&on_hosts(text, hosts, address), &set("database")).answer,
                expected,
                "{text} at {address}"
            );
        }
    }

    assert_eq!(result(&on_hosts(stale, "aba", "cache"), &set("database")).answer, Violated);
    assert_eq!(result(&on_hosts(stale, "aba", "localhost"), &set("database-replicated")).answer, Violated);
}

#[test]
fn a_counter_that_reaches_the_value_of_another_host_shows_no_shared_server() {
    let steps = "SET n 1 | DEL n -> 0 | INCR n -> 1 | GET n -> 1 | SET k 5 | GET k -> null";
    assert_eq!(result(&on_hosts(steps, "abbbab", "localhost"), &set("database")).answer, Unknown);
}

#[test]
fn no_traffic_on_two_sidecars_is_violated() {
    for seed in 0..crate::sized(40, 1000) {
        let mut random = Random::new(seed);
        let mut values: [Option<u64>; 2] = [None; 2];
        let (mut steps, mut hosts) = (Vec::new(), String::new());
        for now in 0..20 {
            let host = random.below(2) as usize;
            let value = &mut values[host];
            hosts.push(['a', 'b'][host]);
            steps.push(match random.below(5) {
                0 => format!("DEL k -> {}", u8::from(value.take().is_some())),
                1 => format!("SET k {}", value.insert(now * 100)),
                2 => format!("INCR k -> {}", value.insert(value.unwrap_or(0) + 1)),
                _ => format!("GET k -> {}", json!(value)),
            });
        }

        let found = result(&on_hosts(&steps.join(" | "), &hosts, "localhost"), &set("database"));
        assert_ne!(found.answer, Violated, "seed {seed}: {found:?}");
    }
}

fn desk_of(text: &str) -> Desk {
    let lines: String = (1..).zip(script(text, command)).map(|(id, span)| span.line(id)).collect();
    Desk::with(&[("spans.jsonl", &*lines), ("rules.toml", "[extract]\nrule-sets = [\"database\"]\n")])
}

#[test]
fn commands_without_rules_name_their_rule_set() {
    desk_of("SET ? ? | GET ?").run("check spans.jsonl").exits(4).says("rule-sets = [\"database\"]");
    desk_of("SET k 1 | GET k -> 1").run("check spans.jsonl").exits(3).says("rule-sets = [\"database\"]");
}

#[test]
fn a_weaker_level_does_not_offer_to_rename_a_command() {
    let desk = desk_of("SET k 1 | DEL k -> 1 | GET k -> null | SET k 1 | DEL k -> 1 | GET k -> 1");
    for level in ["causal", "sequential", "monotonic-reads", "regular"] {
        desk.run(&*format!("check spans.jsonl --config rules.toml --model kv --property {level}"))
            .omits("did you mean");
    }
}
