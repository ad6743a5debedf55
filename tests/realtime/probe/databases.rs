//! `causet probe` finds the known anomalies of real databases, and none where they have none.

use super::servers::{self, ENCODED_PASSWORD, Mysql, PASSWORD, Postgres, Redis, certificate, etcdctl};
use crate::kit::{Desk, Launch, Ran, until};
use crate::run::{finish, trial, verdicts};
use crate::signal;
use serde_json::Value;
use std::path::Path;
use std::process::Command;

fn probe(out: &Path, url: &str, options: &str) -> Command {
    let mut command = trial("probe", out, &format!("--clients 8 --settle 30s {options}"));
    command.arg(url);
    command
}

/// The property that was checked, and found to hold.
#[track_caller]
fn holds(command: &mut Command) -> String {
    verdicts(&finish(command, 0)).concat().strip_suffix(" holds").unwrap().to_owned()
}

/// An anomaly needs the right timing, so a slow machine may need several runs.
#[track_caller]
fn violation(command: &mut Command) -> Value {
    let mut runs = (0..10).map(|_| command.ran());
    runs.find(|ran| !matches!(ran.code, 0 | 3)).expect("an anomaly in ten runs").exits(1).json()
}

fn error(command: &mut Command) -> String {
    command.ran().omits("s3cr").exits(2).json()["errors"][0]["message"].as_str().unwrap().to_owned()
}

fn with_tls(url: &str) -> String {
    format!("{url}?sslrootcert={}", certificate("issuer.pem"))
}

#[test]
#[ignore = "slow"]
fn postgres_keeps_its_promises_and_no_more() {
    let Some(postgres) = Postgres::start() else { return };
    let (out, url) = (Desk::new(), postgres.url());
    let run = |options: &str| probe(&out, &url, &format!("--duration 1s {options}"));
    assert_eq!(holds(&mut run("")), "read-committed");
    assert_eq!(holds(&mut run("--isolation repeatable-read")), "snapshot-isolation");
    assert_eq!(holds(&mut run("--workload lin-kv")), "linearizable");
    assert_eq!(holds(&mut run("--workload g-counter")), "counter-bounds");
    violation(&mut run("--property snapshot-isolation"));
    violation(&mut run("--isolation repeatable-read --property serializable"));

    // Sessions end at any point of their transactions, also during the commit. Unoptimized clients may need over a second
    // to log in again.
    let end_sessions = postgres.psql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
    let mut disturbed = probe(&out, &with_tls(&url), "--isolation serializable --duration 12s --fault-interval 3s");
    let report = finish(disturbed.args(["--fault-command", &end_sessions]), 0);
    assert_eq!(verdicts(&report), ["serializable holds"]);
    assert_eq!(report["run"]["faults"][0]["kind"], "command");
    for text in ["history.jsonl", "traces.otlp.jsonl", "faults.json"].map(|name| out.read(name)) {
        assert!(!text.contains("s3cr") && !report.to_string().contains("s3cr"));
    }

    assert!(error(&mut probe(&out, &url.replace(ENCODED_PASSWORD, "s3cr"), "")).contains("28P01"));
    assert!(error(&mut probe(&out, &format!("{url}?sslmode=verify-full"), "")).contains("UnknownIssuer"));

    let tables = || postgres.query("SELECT count(*) FROM pg_tables WHERE tableowner = 'app'").unwrap();
    assert_eq!(tables(), "0");
    for (name, code) in [("INT", 130), ("TERM", 3)] {
        let mut command = probe(&out, &url.replace(&format!(":{ENCODED_PASSWORD}"), ""), "--duration 10m");
        let running = command.env("CAUSET_PASSWORD", PASSWORD).spawn().unwrap();
        until("the table exists", || tables() == "1");
        signal(name, running.id());
        assert_eq!(Ran::wait_for(running).exits(code).json()["cause"]["kind"], "cancelled");
        assert_eq!(tables(), "0");
    }
}

#[test]
fn one_redis_is_linearizable_and_keeps_other_keys() {
    let Some(redis) = Redis::start(None) else { return };
    let out = Desk::new();
    redis.ask("set mine 1").unwrap();
    let identity = format!("&sslcert={}&sslkey={}", certificate("client.pem"), certificate("client.key"));
    let url = with_tls(&format!("rediss://127.0.0.1:{}", redis.tls_port)) + &identity;
    for (workload, property) in
        [("lin-kv", "linearizable"), ("txn-list-append", "strict-serializable"), ("g-counter", "counter-bounds")]
    {
        assert_eq!(holds(&mut probe(&out, &url, &format!("--duration 700ms --workload {workload}"))), property);
    }
    // Writes are refused for a while; if one of them took effect, a read would return a value that nobody wrote.
    let refuse = format!("{}; sleep 0.3; {}", redis.cli("config set maxmemory 1"), redis.cli("config set maxmemory 0"));
    let report = finish(
        probe(&out, &redis.url(), "--duration 1500ms --fault-interval 300ms").args(["--fault-command", &refuse]),
        0,
    );
    assert!(report["run"]["failed"].as_u64() > Some(0), "{report}");
    let limited = finish(&mut probe(&out, &redis.url(), "--duration 1s --rate 200"), 0);
    assert!(limited["run"]["ok"].as_u64() < Some(300), "{limited}");
    let stranger = Redis::start(None).unwrap();
    for workload in ["lin-kv", "txn-list-append"] {
        let other_database =
            format!("--duration 1s --settle 200ms --workload {workload} --read-from {}", stranger.url());
        assert!(error(trial("probe", &out, &other_database).arg(redis.url())).contains("is it a replica"));
    }
    assert_eq!(redis.ask("keys '*'").unwrap(), "mine");
}

#[test]
fn a_redis_replica_lags_and_a_failover_loses_writes() {
    let Some(primary) = Redis::start(None) else { return };
    let replica = Redis::start(Some(&primary)).unwrap();
    let out = Desk::new();
    let pause = replica.cli("client pause 300 write") + "; sleep 0.3";
    let lagging = |options: &str| {
        let mut command =
            probe(&out, &primary.url(), &format!("--duration 1s --read-from {} {options}", replica.url()));
        command.args(["--fault-command", &pause]);
        command
    };
    assert_eq!(holds(&mut lagging("")), "bounded-staleness");
    let lists = finish(&mut lagging("--workload txn-list-append"), 0);
    assert!(!lists.to_string().contains("may remain"), "{lists}");
    violation(&mut lagging("--property linearizable"));

    let (promote, primary_id) = (replica.cli("replicaof no one"), primary.server.process.id());
    let failover = format!("[ $CAUSET_FAULT_ROUND != 1 ] || {{ {promote}; sleep 0.5; kill -s KILL {primary_id}; }}");
    let mut command = probe(
        &out,
        &primary.url(),
        &format!("{} --workload g-counter --duration 2s --fault-interval 500ms", replica.url()),
    );
    assert_eq!(verdicts(&finish(command.args(["--fault-command", &failover]), 1)), ["counter-bounds violated"]);
    assert_eq!(replica.ask("dbsize").unwrap(), "0");
}

#[test]
fn final_reads_notice_a_replica_that_has_stopped_following() {
    let Some(primary) = Redis::start(None) else { return };
    let out = Desk::new();
    for workload in ["lin-kv", "txn-list-append"] {
        let replica = Redis::start(Some(&primary)).unwrap();
        let options = format!("--workload {workload} --duration 2s --settle 300ms --rate 100 --keys 10");
        let mut command = trial("probe", &out, &format!("{options} {} --read-from {}", primary.url(), replica.url()));
        let report = finish(command.args(["--fault-command", &replica.cli("replicaof no one")]), 3);
        assert!(report["cause"]["detail"].as_str().unwrap().contains("did not show all acknowledged"), "{report}");
    }
}

#[test]
fn data_that_one_server_keeps_is_named() {
    let Some(keeper) = Redis::start(None) else { return };
    let other = Redis::start(None).unwrap();
    let options =
        format!("--workload g-counter --clients 1 --duration 1s --op-timeout 20s {} {}", keeper.url(), other.url());
    let out = Desk::new();
    let mut command = trial("probe", &out, &options);
    let report = finish(command.args(["--fault-command", &keeper.cli("config set min-replicas-to-write 1")]), 0);
    let expected = format!("may remain at 127.0.0.1:{}: NOREPLICAS", keeper.server.port);
    assert!(report.to_string().contains(&expected), "{report}");
}

#[test]
fn mysql_has_no_snapshot_isolation_at_repeatable_read() {
    let Some(mysql) = Mysql::start() else { return };
    let (out, url) = (Desk::new(), mysql.url());
    // MariaDB has this switch, and with it, snapshot isolation.
    mysql.query("SET GLOBAL innodb_snapshot_isolation = OFF");
    let run = |options: &str| probe(&out, &with_tls(&url), &format!("--duration 2s {options}"));
    assert_eq!(holds(&mut run("")), "read-committed");
    assert_eq!(holds(&mut run("--isolation serializable")), "serializable");
    assert_eq!(holds(&mut run("--isolation read-uncommitted")), "read-uncommitted");
    assert_eq!(holds(&mut run("--workload lin-kv")), "linearizable");
    assert_eq!(holds(&mut probe(&out, &url, "--duration 2s --workload g-counter")), "counter-bounds");
    violation(&mut run("--property snapshot-isolation"));
    let alias = format!("--read-from {}", with_tls(&url.replace("127.0.0.1", "localhost")));
    assert!(error(&mut run(&alias)).contains("is the same server"));
    assert!(error(&mut probe(&out, &url.replace(ENCODED_PASSWORD, "s3cr"), "")).contains("1045"));
    assert!(error(&mut probe(&out, &format!("{url}?sslmode=require"), "")).contains("UnknownIssuer"));
    assert_eq!(mysql.query("SHOW TABLES FROM test").unwrap(), "");
}

#[test]
fn etcd_is_linearizable_unless_reads_are_serializable() {
    let home = Desk::new();
    let Some(members) = servers::etcd(&home) else { return };
    let out = Desk::new();
    etcdctl(&members[0], "put mine 1").unwrap();
    let run = |login: &str, options: &str| {
        let mut command = trial("probe", &out, &format!("--clients 6 --settle 30s {options}"));
        command.args(members.iter().map(|member| with_tls(&format!("etcds://{login}127.0.0.1:{}", member.port))));
        command
    };
    let alias = format!("--read-from {}", with_tls(&format!("etcds://localhost:{}", members[1].port)));
    assert!(error(&mut run("", &alias)).contains(&format!("is the same server as 127.0.0.1:{}", members[1].port)));
    violation(&mut run("", "--duration 2s --isolation serializable --property linearizable"));
    // Each member is stopped in turn, so the leader is too.
    let ids: Vec<String> = members.iter().map(|member| member.process.id().to_string()).collect();
    let stop = format!(
        "set -- {}; shift $((CAUSET_FAULT_ROUND % 3)); kill -s STOP $1; sleep 1.5; kill -s CONT $1",
        ids.join(" ")
    );
    for (workload, property) in
        [("lin-kv", "linearizable"), ("txn-list-append", "strict-serializable"), ("g-counter", "counter-bounds")]
    {
        let mut command = run("", &format!("--duration 8s --op-timeout 250ms --workload {workload}"));
        let report = finish(command.args(["--fault-command", &stop]), 0);
        assert_eq!(verdicts(&report), [format!("{property} holds")]);
        assert!(report["run"]["unknown"].as_u64() > Some(0), "{report}");
    }
    assert_eq!(etcdctl(&members[0], "get  --prefix --keys-only").unwrap(), "mine");
    for words in [&format!("user add root:{PASSWORD}"), "user grant-role root root", "auth enable"] {
        etcdctl(&members[0], words).unwrap();
    }
    assert_eq!(holds(&mut run(&format!("root:{ENCODED_PASSWORD}@"), "--duration 5s --op-timeout 10s")), "linearizable");
    assert!(error(&mut run("root:s3cr@", "")).contains("authentication failed"));
}

#[test]
fn wrong_urls_are_explained_without_their_passwords() {
    let out = Desk::new();
    for (url, options, expected) in [
        ("app:s3cr@127.0.0.1", "", "begins with postgres://"),
        ("postgres://app:s3cr/et@127.0.0.1/x", "", "%2F"),
        ("postgres://127.0.0.1:1/s3cr@127.0.0.1/x", "", "%2F"),
        ("postgres://app:1?s3cr=t@127.0.0.1/x", "", "%2F"),
        ("mysql://127.0.0.1/x?password=s3cr", "", "no URL parameter `password`"),
        ("mysql://app:s3cr@127.0.0.1/x?sslmode=prefer", "", "verify-full or disable"),
        ("password=my s3cr host=127.0.0.1", "", "setting 2 is not KEYWORD=VALUE"),
        ("postgres://app:s3cr@/x", "", "name a host"),
        ("rediss://:s3cr@127.0.0.1?sslmode=disable", "", "asks for TLS"),
        ("rediss://:s3cr@127.0.0.1?sslrootcert=Cargo.toml", "", "PEM"),
        ("mysql://app:s3cr@127.0.0.1", "", "name a database"),
        ("redis://:s3cr@127.0.0.1", "etcd://127.0.0.1", "one database"),
        ("redis://:s3cr@127.0.0.1", "--isolation read-committed", "only linearizable"),
    ] {
        let message = error(&mut probe(&out, url, options));
        assert!(message.contains(expected), "{url}: {message}");
    }
}
