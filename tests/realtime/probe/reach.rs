//! `causet probe` finds the servers that have the data, and does not pass those that it has not reached.

use super::servers::{Redis, certificate, free_port};
use crate::kit::{Desk, until};
use crate::run::{finish, trial};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

fn probe(options: &str, code: i32) -> Value {
    let options = format!("--duration 300ms --settle 30s --op-timeout 20s {options}");
    finish(&mut trial("probe", &Desk::new(), &options), code)
}

#[track_caller]
fn assert_says(report: &Value, text: &str) {
    assert!([&report["cause"], &report["errors"]].iter().any(|part| part.to_string().contains(text)), "{report}");
}

/// The servers at which operations have succeeded.
fn covered(report: &Value) -> Vec<String> {
    let servers = report["run"]["coverage"]["servers"].as_array().unwrap().iter().filter(|server| server["ok"] != 0);
    servers.map(|server| format!("redis://{}", server["name"].as_str().unwrap())).collect()
}

#[test]
fn too_little_is_inconclusive() {
    let Some(redis) = Redis::start(None) else { return };
    let (url, gone) = (redis.url(), format!("redis://127.0.0.1:{}", free_port()));
    assert_says(&probe(&format!("{url} {gone} --clients 1"), 3), "1 of 2 servers were never reached");
    assert_says(&probe(&format!("{url} --workload g-counter --rate 30 --seed 1"), 3), "too few operations");
    let pause = format!("kill -s STOP {0}; sleep 2; kill -s CONT {0}", redis.server.process.id());
    let out = Desk::new();
    let mut paused = trial("probe", &out, &format!("{url} --duration 2s --fault-interval 200ms"));
    assert_says(&finish(paused.args(["--fault-command", &pause]), 3), "% of --duration");
}

#[test]
fn a_server_counts_once_under_any_name() {
    let Some(redis) = Redis::with("--tls-auth-clients no") else { return };
    let (url, alias) = (redis.url(), redis.url().replace("127.0.0.1", "localhost"));
    // Only the server can tell that both ports are its own.
    let other_port = format!("rediss://127.0.0.1:{}?sslrootcert={}", redis.tls_port, certificate("issuer.pem"));
    let report = probe(&format!("{url} {url} {other_port}"), 0);
    assert_eq!((covered(&report), report["run"]["nodes"].as_array().unwrap().len()), (vec![url.clone()], 1));
    assert_eq!(report["remarks"].to_string().matches("is the same server as").count(), 2, "{report}");
    assert_says(&probe(&format!("{url} --read-from {other_port}"), 2), "not a replica");
    // If it does not say who it is, its address decides.
    redis.ask("acl setuser default -info").unwrap();
    assert_says(&probe(&format!("{url} --read-from {alias}"), 2), "not a replica");
}

#[test]
#[ignore = "slow"]
fn a_cluster_redirects_and_its_replicas_are_read() {
    let start = || {
        let bus = free_port();
        Some((Redis::with(&format!("--cluster-enabled yes --cluster-port {bus}"))?, bus))
    };
    let Some((first, bus)) = start() else { return };
    let [second, replica] = [(); 2].map(|()| start().unwrap().0);
    first.ask("cluster addslotsrange 0 8191").unwrap();
    second.ask("cluster addslotsrange 8192 16383").unwrap();
    for other in [&second, &replica] {
        other.ask(&format!("cluster meet 127.0.0.1 {} {bus}", first.server.port)).unwrap();
    }
    let [first_id, second_id] = [&first, &second].map(|server| server.ask("cluster myid").unwrap());
    until("the replica follows", || replica.ask(&format!("cluster replicate {second_id}")).unwrap() == "OK");
    for server in [&first, &second, &replica] {
        until("the cluster is up", || server.ask("cluster info").unwrap().contains("cluster_state:ok"));
    }
    assert_eq!(covered(&probe(&format!("{} {}", first.url(), second.url()), 0)), [first.url()]);
    assert_eq!(covered(&probe(&replica.url(), 0)), [second.url()]);
    until("the replica has the data", || replica.ask("info replication").unwrap().contains("master_link_status:up"));
    let report = probe(&format!("{} --read-from {}", first.url(), replica.url()), 0);
    assert_eq!(covered(&report), [second.url(), replica.url()]);

    // While its slots migrate, the first server answers ASK for every new key.
    for (server, state, id) in [(&second, "importing", &first_id), (&first, "migrating", &second_id)] {
        let commands = format!("seq -f 'cluster setslot %g {state} {id}' 0 8191 | {} >/dev/null", server.cli(""));
        server.ask(&format!("ping; {commands}")).unwrap();
    }
    let before = second.ask("info commandstats").unwrap();
    probe(&first.url(), 0);
    assert!(!before.contains("asking") && second.ask("info commandstats").unwrap().contains("asking"));
    assert!([first, second].iter().all(|server| server.ask("dbsize").unwrap() == "0"));
}

#[test]
fn a_sentinel_names_the_primary() {
    let Some(primary) = Redis::with("--requirepass s3cr") else { return };
    let sentinel = Redis::with("--sentinel").unwrap();
    let url = sentinel.url().replace("//", "//s3cr@");
    assert_says(&probe(&url, 2), "watches no primary");
    let watch = |name: &str| sentinel.ask(&format!("sentinel monitor {name} 127.0.0.1 {} 1", primary.server.port));
    watch("one").unwrap();
    assert_eq!(covered(&probe(&url, 0)), [primary.url()]);
    let alias = primary.url().replace("127.0.0.1", "s3cr@localhost");
    assert_eq!(covered(&probe(&format!("{url} {alias}"), 0)), [primary.url()]);
    watch("two").unwrap();
    assert_says(&probe(&url, 2), "choose one with `?master=NAME`");
    probe(&format!("{url}/1?master=two"), 0);
}

#[test]
fn a_self_signed_certificate_is_trusted_only_if_it_is_named() {
    let (own, key) = (certificate("self-signed.pem"), certificate("self-signed.key"));
    let options = format!("--tls-cert-file {own} --tls-key-file {key} --tls-auth-clients no");
    let Some(redis) = Redis::with(&options) else { return };
    let url = |host: &str, parameters: &str| format!("rediss://{host}:{}?{parameters}", redis.tls_port);
    probe(&url("127.0.0.1", &format!("sslrootcert={own}")), 0);
    probe(&url("localhost", &format!("sslrootcert={own}&sslmode=verify-full")), 0);
    for (parameters, problem) in [
        (format!("{own}&sslmode=verify-full"), "not valid for name"),
        (certificate("issuer.pem"), "UnknownIssuer"),
        ("system".to_owned(), "UnknownIssuer"),
    ] {
        let report = probe(&url("127.0.0.1", &format!("sslrootcert={parameters}")), 2);
        assert_says(&report, problem);
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the server is a thread")]
fn the_reason_of_etcd_is_shown() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("etcd://{}", listener.local_addr().unwrap());
    let server = std::thread::spawn(move || {
        let mut stream = BufReader::new(listener.accept().unwrap().0);
        stream.read_until(b'}', &mut Vec::new()).unwrap();
        stream.get_mut().write_all(b"HTTP/1.1 400 Bad Request\r\ncontent-length: 11\r\n\r\nits reason\n").unwrap();
    });
    assert_says(&probe(&url, 2), "its reason (HTTP status 400)");
    server.join().unwrap();
}
