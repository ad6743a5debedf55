//! Generated clusters whose faults overlap, hit no server in particular, or hit one that records little.

use crate::kit::{Desk, attributes, otlp_line};
use causet_systems::node::Random;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::ops::Range;

const SERVERS: u64 = 5;
const RUN_MS: u64 = 6_000;
const FAULTY_MS: Range<u64> = 2_000..5_000;
const SERVER: u8 = 2;
const CLIENT: u8 = 3;
const CONSUMER: u8 = 5;

fn nanoseconds(ms: u64) -> u64 {
    (1_800_000_000_000 + ms) * 1_000_000
}

fn span(trace: u64, id: u64, kind: u8, ms: Range<u64>) -> Value {
    json!({
        "traceId": format!("{trace:032x}"),
        "spanId": format!("{id:016x}"),
        "name": "sync",
        "kind": kind,
        "startTimeUnixNano": nanoseconds(ms.start),
        "endTimeUnixNano": nanoseconds(ms.end),
    })
}

fn export(service: &str, server: u64, spans: &[Value]) -> String {
    otlp_line(&[("service.name", json!(service)), ("service.instance.id", json!(format!("n{server}")))], spans)
}

#[derive(Clone, Copy)]
struct Message {
    from: u64,
    to: u64,
    ms: u64,
}

impl Message {
    fn crosses(self, side: &[u64]) -> bool {
        side.contains(&self.from) != side.contains(&self.to)
    }
}

/// By server: its exact events. The leader n0 exchanges messages with all others; with `gossip`, these also talk now and then.
fn heartbeats(gossip: bool, mut is_lost: impl FnMut(Message) -> bool) -> Vec<String> {
    let mut lanes = vec![Vec::new(); SERVERS as usize];
    let mut record = |server: u64, id: u64, ms: u64, mut pairs: Vec<(&str, Value)>| {
        let lane = &mut lanes[server as usize];
        pairs.extend([("causet.event.id", json!(id)), ("causet.seq", json!(lane.len() + 1))]);
        let mut step = span(id, id, CONSUMER, ms..ms);
        step["events"] = json!([{"name": "step", "timeUnixNano": nanoseconds(ms), "attributes": attributes(&pairs)}]);
        lane.push(step);
    };

    for (tick, ms) in (0..).zip((0..RUN_MS).step_by(4)) {
        let (from, to, round) = (tick % SERVERS, tick / SERVERS % SERVERS, tick / SERVERS / SERVERS);
        if from == to || from != 0 && to != 0 && !(gossip && round % 3 == 0) {
            continue;
        }
        let kind = |kind: &str| ("causet.event.kind", json!(kind));
        record(from, ms, ms, vec![kind("send"), ("to", json!(format!("n{to}")))]);
        if !is_lost(Message { from, to, ms }) {
            record(
                to,
                ms + 1,
                ms + 1,
                vec![kind("receive"), ("causet.peer", json!(ms)), ("from", json!(format!("n{from}")))],
            );
        }
    }
    (0..).zip(&lanes).map(|(server, spans)| export("store", server, spans)).collect()
}

/// Such as `n2 cut-off`; `-` stands for no server.
fn claims(traces: &str) -> BTreeSet<String> {
    let report = Desk::with(&[("t.jsonl", traces)]).run("analyze t.jsonl --json").exits(0).json();
    let faults = report["servers"]["faults"].as_array().into_iter().flatten();
    faults
        .map(|fault| format!("{} {}", fault["instance"].as_str().unwrap_or("-"), fault["fault"].as_str().unwrap()))
        .collect()
}

fn only(claim: &str) -> BTreeSet<String> {
    BTreeSet::from([claim.to_owned()])
}

fn gate(traces: &str, severity: &str) -> crate::kit::Ran {
    let configuration = format!(
        "[traces]\ninputs = ['t.jsonl']\n[analyze]\nfail-on = 'critical'\n[analyze.detectors.faulty-server]\nseverity = '{severity}'"
    );
    Desk::with(&[("t.jsonl", traces), ("causet.toml", &*configuration)]).run("gate")
}

#[test]
fn overlapping_partitions_amid_random_loss_accuse_exactly_their_smaller_sides() {
    for seed in 0..crate::sized(4, 60) {
        let mut random = Random::new(seed);
        let [first, second] = [(); 2].map(|()| [random.next() % SERVERS, random.next() % SERVERS]);
        let traces = heartbeats(true, |message| {
            (1_000..3_500).contains(&message.ms) && message.crosses(&first)
                || (2_500..5_000).contains(&message.ms) && message.crosses(&second)
                || seed % 2 == 1 && random.chance(0.05)
        });

        let mut found = claims(&traces.concat());
        found.remove("- lossy-link");
        let expected: BTreeSet<String> =
            first.iter().chain(&second).map(|server| format!("n{server} cut-off")).collect();
        assert_eq!(found, expected, "seed {seed}: {first:?}, then {second:?}");
    }
}

#[test]
fn a_leader_is_blamed_for_random_loss_only_if_other_links_are_seen_to_work() {
    for seed in 0..crate::sized(1, 10) {
        let mut random = Random::new(seed);
        for (gossip, is_everywhere, claim) in
            [(true, true, "- lossy-link"), (false, false, "- lossy-link"), (true, false, "n0 lossy-link")]
        {
            let traces = heartbeats(gossip, |message| {
                FAULTY_MS.contains(&message.ms) && (is_everywhere || message.crosses(&[0])) && random.chance(0.25)
            });
            assert_eq!(claims(&traces.concat()), only(claim), "seed {seed}, gossip: {gossip}");
        }
    }
}

#[test]
fn one_broken_link_accuses_neither_end() {
    let traces = heartbeats(true, |message| FAULTY_MS.contains(&message.ms) && message.from + message.to == 1).concat();
    assert_eq!(claims(&traces), only("- cut-off"));
    gate(&traces, "critical").exits(1).says("the link n0–n1 lost messages");
}

#[test]
fn replies_tell_whether_a_server_without_spans_runs() {
    let silent_from = |ms: u64| heartbeats(false, |message| message.from == 4 && message.ms >= ms)[..4].concat();
    gate(&silent_from(0), "critical").exits(1).says("n4 was down");
    gate(&silent_from(RUN_MS / 2), "critical").exits(3).says("messages to n4 went unanswered");
    gate(&silent_from(RUN_MS), "critical").exits(0).says("not examined: faults of n4");
}

#[derive(Clone, Copy, PartialEq)]
enum Fate {
    Healthy,
    Retired,
    Killed,
    CutOff,
    Slow,
}

/// An instance of `caller` calls three members of a store in turn, and something happens to n3.
fn calls(caller: &str, fate: Fate) -> String {
    let mut traces = String::new();
    for (trace, ms) in (1..).zip((0..RUN_MS).step_by(30)) {
        let server = trace % 3 + 1;
        let is_final = matches!(fate, Fate::Retired | Fate::Killed) && ms >= FAULTY_MS.start;
        let fate = if server == 3 && (is_final || FAULTY_MS.contains(&ms)) { fate } else { Fate::Healthy };
        let end = ms + if fate == Fate::Slow { 80 } else { 4 };

        let mut call = span(trace, 2 * trace, CLIENT, ms..end);
        call["attributes"] = attributes(&[("server.address", json!(format!("host{server}")))]);
        match fate {
            Fate::Retired => continue,
            Fate::Killed | Fate::CutOff => call["status"] = json!({"code": 2, "message": "connection refused"}),
            Fate::Healthy | Fate::Slow => {
                let mut handler = span(trace, 2 * trace + 1, SERVER, ms + 1..end - 1);
                handler["parentSpanId"] = call["spanId"].clone();
                traces += &export("store", server, &[handler]);
            }
        }

        let request = span(trace, RUN_MS + trace, SERVER, ms..ms + 3);
        call["parentSpanId"] = request["spanId"].clone();
        traces += &export(caller, 0, &[request, call]);
    }
    traces
}

#[test]
fn a_primary_shows_the_faults_of_its_backups() {
    for (fate, claim) in [(Fate::Killed, "n3 down"), (Fate::CutOff, "n3 cut-off"), (Fate::Slow, "n3 slow")] {
        assert_eq!(claims(&calls("store", fate)), only(claim));
    }
    assert!(claims(&calls("store", Fate::Healthy)).is_empty());
}

#[test]
fn a_fault_that_harms_no_client_is_listed_once_and_is_not_severe() {
    let ran = crate::kit::run("analyze testdata/cases/analyze/faulty-servers/backup-killed.json.zst -q --fail-on high")
        .exits(0);
    assert_eq!(ran.text.matches("kv-3 was down").count(), 1, "{ran}");
    ran.says("low faulty-server");
}

#[test]
fn the_page_has_the_evidence_of_each_fault_once() {
    let ran = crate::kit::run("analyze testdata/cases/analyze/faulty-servers/backup-killed.json.zst --report html");
    // The first fault has a card, and the second has none.
    for words in ["80 messages to it got no answer", "5 of 5 messages on the affected links"] {
        assert_eq!(ran.stdout.matches(words).count(), 1, "{words}");
    }
    ran.says(r##"<p id="fault-1"><a href="#cause-1">kv-3 (down)</a>"##);
}

#[test]
fn a_fault_that_is_a_cause_is_printed_once_with_its_rule() {
    for format in ["text", "markdown", "sarif"] {
        let ran = crate::kit::run(&format!("analyze testdata/runs/stale-read/traces.otlp.jsonl.zst --report {format}"));
        for words in ["n3 was cut off", "94 of 94 messages", "n2 was cut off", "29 of 29 messages"] {
            assert_eq!(ran.text.matches(words).count(), 1, "{words}: {ran}");
        }
        ran.says("faulty-server");
    }
}

#[test]
fn a_member_is_down_only_if_calls_to_it_fail() {
    gate(&calls("app", Fate::Killed), "critical").exits(1).says("n3 was down").omits("missing data");
    gate(&calls("app", Fate::Retired), "critical").exits(3).says("scale-down").omits("was down");
    gate(&calls("app", Fate::CutOff), "critical").exits(3).omits("was down");
    gate(&calls("app", Fate::Retired), "high").exits(0).says("not examined");
    gate(&calls("app", Fate::Healthy), "critical").exits(0).says("not examined");
}

#[test]
fn a_healthy_cluster_hides_no_member_of_another_service() {
    let cluster = heartbeats(false, |_| false).concat();
    gate(&cluster, "critical").exits(0).omits("not examined");

    for services in [["db", "db"], ["primary", "backup"]] {
        let mut traces = cluster.clone();
        for ((server, service), end) in (7..).zip(services).zip([RUN_MS, RUN_MS / 2]) {
            let requests = (0..end).step_by(50).map(|ms| span(server * RUN_MS + ms, 1, SERVER, ms..ms + 2));
            traces += &export(service, server, &Vec::from_iter(requests));
        }
        gate(&traces, "critical").exits(3).says("n8 stop");
    }
}

#[test]
#[ignore = "slow"]
fn a_client_that_backs_off_shows_no_slow_network() {
    for run in ["three-phase --seed 7001", "two-phase --seed 812"] {
        let desk = Desk::new();
        desk.run(&format!("simulate {run} --ops 300 --faults none --out run")).exits(0);
        desk.run("analyze run/traces.otlp.jsonl").exits(0).omits("network and queue time");
    }
}
