//! `causet gate --run` with scripts as commands. `tests/clients/gate/run.sh` tests it with the real SDKs.

use crate::kit::workflows::{bash, run_blocks};
use crate::kit::{Desk, Launch, Ran, causet, export, shell, skip_without, span_of, until};
use crate::signal;
use serde_json::json;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

/// Exports the file that its argument names.
const SEND: &str = r#"#!/usr/bin/env bash
set -eu
exec 3<>"/dev/tcp/127.0.0.1/${OTEL_EXPORTER_OTLP_ENDPOINT##*:}"
printf 'POST /v1/traces HTTP/1.1\r\ncontent-type: application/json\r\ncontent-length: %d\r\n\r\n' "$(wc -c <"$1")" >&3
cat "$1" >&3
read -r _ <&3
"#;

/// A folder with `send`, and with a request that is `good` and one that is `bad`.
pub(crate) fn project() -> Desk {
    let folder = Desk::new();
    folder.write("send", SEND);
    fs::set_permissions(folder.join("send"), fs::Permissions::from_mode(0o755)).unwrap();

    for (name, status) in [("good", 1), ("bad", 2)] {
        let span = json!({
            "traceId": format!("{status:032x}"), "spanId": format!("{status:016x}"), "name": "GET /", "kind": 2,
            "startTimeUnixNano": "1700000000000000000", "endTimeUnixNano": "1700000000001000000", "status": {"code": status},
        });
        folder.write(name, export(&[("service.name", json!("shop"))], &[span]).to_string());
    }
    folder
}

fn gate(folder: &Path, options: &[&str], script: &str) -> Command {
    let mut command = causet("gate --run");
    command.args(options).args(["--", "bash", "-c", script]).current_dir(folder);
    command
}

pub(crate) fn gate_script(folder: &Path, options: &[&str], script: &str) -> Ran {
    gate(folder, options, script).ran()
}

/// The line that a script writes to a file.
fn written(folder: &Path, name: &str) -> String {
    let read = || fs::read_to_string(folder.join(name)).unwrap_or_default();
    until("the script has written its file", || read().ends_with('\n'));
    read().trim().to_owned()
}

fn is_running(id: &str) -> bool {
    fs::read_to_string(format!("/proc/{id}/stat")).is_ok_and(|stat| !stat.contains(") Z "))
}

#[test]
fn each_run_is_gated_alone_and_keeps_its_traces() {
    skip_without!(&["bash"]);
    let folder = project();
    gate_script(&folder, &[], "./send bad").exits(1).says("violated requests.error_rate");

    let text = gate_script(&folder, &[], "echo to-out; echo to-err >&2; ./send good").exits(0).text;
    assert!(
        text.starts_with("to-out\n") && text.contains("to-err\n") && text.contains("no causet.toml; using"),
        "{text}"
    );
    assert!(!folder.join("causet.toml").exists());
    folder.run("analyze causet-gate/traces --strict").exits(0);
}

#[test]
fn a_run_that_shows_nothing_does_not_pass() {
    skip_without!(&["bash"]);
    let folder = project();
    gate_script(&folder, &["--exit-zero"], "./send good; exit 7").exits(1).says("the command failed (exit status: 7)");
    gate_script(&folder, &[], "true").exits(4).says("opentelemetry-instrument");
    gate_script(&folder, &[], "./send good; ./send send").exits(3).says("refused 1 export request");
    let misdirected = "./send good; sed 's,/v1/traces,/,' send > astray; bash astray good";
    gate_script(&folder, &[], misdirected).exits(3).says("refused 1 export request");
    folder.run("analyze causet-gate/traces --fail-on high").exits(3);
    gate_script(&folder, &["--timeout", "1s"], "./send good; sleep 600").exits(3);
    folder.run("gate --run -- ./missing").exits(2);
    folder.run("gate --run").exits(2);

    folder.write("causet.toml", "[expect]\nthat = 'latency.p99(\"cart\") < 1s'");
    gate_script(&folder, &[], "./send good; false").exits(1);
    gate_script(&folder, &[], "true").exits(4);

    folder.write("causet.toml", "[expcet]");
    gate_script(&folder, &[], "touch ran").exits(2);
    assert!(!folder.join("ran").exists());
}

#[test]
fn histories_of_the_configuration_are_checked_too() {
    skip_without!(&["bash"]);
    let folder = project();
    fs::create_dir(folder.join("ci")).unwrap();
    folder.write("ci/causet.toml", "[expect]\nthat = 'none(failed)'\n[check]\ninputs = 'history.jsonl'");
    folder.copy("testdata/cli/input/register.jsonl", "stale");

    gate_script(&folder, &["--config", "ci/causet.toml"], "./send good; cp stale ci/history.jsonl")
        .exits(1)
        .says("violated ci/history.jsonl")
        .says("holds    none(failed)");
}

#[test]
fn a_changed_call_is_in_the_markdown_with_the_command_that_accepts_it() {
    skip_without!(&["bash"]);
    let folder = project();
    for name in ["base", "dropped-call"] {
        let recording =
            fs::File::open(format!("testdata/cases/diff/pairs-of-runs/production-test-{name}.json.zst")).unwrap();
        let lines = causet("convert -q - --to otlp-json").stdin(recording).ran().exits(0).text;
        let requests = lines.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        let groups: Vec<_> =
            requests.flat_map(|request| request["resourceSpans"].as_array().unwrap().clone()).collect();
        folder.write(name, json!({"resourceSpans": groups}).to_string());
    }
    let accepting = "baseline structure causet-gate/traces";

    gate_script(&folder, &["--exit-zero"], "./send base").exits(0);
    folder.run(accepting).exits(0);
    let parts = ["### Changed calls", "```diff\n  -   calls 1x policy POST /permit", accepting];
    gate_script(&folder, &["--report", "markdown"], "./send dropped-call").exits(1).says_all(&parts);

    folder.run(accepting).exits(0);
    gate_script(&folder, &["--exit-zero", "--report", "markdown"], "./send dropped-call")
        .exits(0)
        .omits("Changed calls");
}

#[test]
fn settings_that_would_lose_spans_are_replaced() {
    skip_without!(&["bash"]);
    let script =
        "echo $OTEL_TRACES_SAMPLER ${OTEL_EXPORTER_OTLP_TRACES_ENDPOINT-unset} $OTEL_EXPORTER_OTLP_PROTOCOL $no_proxy";
    let folder = project();
    let mut command = gate(&folder, &[], script);
    command.env("OTEL_TRACES_SAMPLER", "always_off").env("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "elsewhere");
    command.env("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc").env_remove("no_proxy").env("NO_PROXY", "db");
    assert!(command.ran().exits(4).text.starts_with("parentbased_always_on unset grpc db,127.0.0.1\n"));
}

#[test]
fn the_limit_on_links_is_raised_unless_it_is_set() {
    skip_without!(&["bash"]);
    let (folder, name) = (project(), "OTEL_SPAN_LINK_COUNT_LIMIT");
    let script = format!("echo limit ${name}; ./send good");
    gate(&folder, &[], &script).env_remove(name).ran().exits(0).says("limit 65536\n");
    gate(&folder, &[], &script).env(name, "7").ran().exits(0).says("limit 7\n");
}

#[test]
fn late_spans_count_and_nothing_is_left_running() {
    skip_without!(&["bash", "setsid"]);
    let folder = project();
    let script =
        "./send good; (sleep 2; ./send bad; exec sleep 600) & echo $! >server; setsid sleep 600 & echo $! >daemon";
    gate_script(&folder, &[], script).exits(1).says("over 2 requests");
    assert!(!is_running(&written(&folder, "server")) && !is_running(&written(&folder, "daemon")));
}

#[test]
fn a_service_that_was_started_earlier_is_waited_for_and_stays() {
    skip_without!(&["bash"]);
    let folder = project();
    let script = r#"(until [ -s endpoint ]; do sleep 0.1; done; sleep 2; OTEL_EXPORTER_OTLP_ENDPOINT=$(cat endpoint) ./send bad; exec sleep 60) &>log &
        echo $! >service
        exec causet gate --run --listen 0 -- bash -c './send good; echo $OTEL_EXPORTER_OTLP_ENDPOINT >endpoint' 2>&1"#;
    shell("bash").args(["-c", script]).current_dir(&folder).ran().exits(1).prints("over 2 requests");

    let service = written(&folder, "service");
    assert!(is_running(&service));
    signal("KILL", &service);
}

#[test]
fn signals_reach_the_command() {
    skip_without!(&["bash"]);
    for name in ["INT", "TERM", "KILL"] {
        let folder = project();
        let script = "for s in INT TERM; do trap \"./send good; echo got $s; exit\" $s; done; echo $$ >id; while :; do sleep 0.1; done";
        let mut process = gate(&folder, &["--inconclusive", "pass"], script).piped();
        let command = written(&folder, "id");
        gate_script(&folder, &[], "true").exits(2).says("another run is using this directory");

        signal(name, process.id());
        if name == "KILL" {
            process.wait().unwrap();
        } else {
            Ran::wait_for(process).exits(130).says(&format!("got {name}")).says("kept 1 span");
        }
        until("the command has ended", || !is_running(&command));
    }
}

#[test]
fn a_port_or_a_folder_of_others_is_refused() {
    skip_without!(&["bash"]);
    let folder = project();
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    gate_script(&folder, &["--listen", &port], "true").exits(2).says(&port);

    fs::create_dir(folder.join("traces")).unwrap();
    folder.write("traces/mine", "");
    gate_script(&folder, &["--out", "."], "true").exits(2);
    folder.write(".gitignore", "*\n");
    gate_script(&folder, &["--out", "."], "true").exits(2);
    assert!(folder.join("traces/mine").exists());

    gate_script(&folder, &[], "true").exits(4);
    folder.write("causet-gate/traces/mine", "");
    gate_script(&folder, &[], "true").exits(2).says("`traces/mine` is not from an earlier run");
    assert!(folder.join("causet-gate/traces/mine").exists());
}

#[test]
fn the_recorder_counts_only_where_it_is_wanted_and_never_twice() {
    let folder = project();
    let own = crate::kit::by_test::request(10, 1, "200;SELECT a FROM t");
    let mut doubled = crate::kit::by_test::request(11, 2, "200;SELECT a FROM t");
    span_of(&mut doubled, 0)["links"] = json!([{"traceId": format!("{:032x}", 1), "spanId": format!("{:016x}", 1)}]);
    folder.write("recorded", format!("{own}\n{doubled}\n"));
    let record = r#"cp recorded "$CAUSET_RECORDER_DIR/1.jsonl""#;
    let both = format!("{record}; ./send good");

    gate_script(&folder, &[], record).exits(0).says("kept 4 spans");
    for verb in [&["analyze"][..], &["races"], &["baseline", "write"], &["baseline", "structure"]] {
        folder.run(verb).exits(0);
    }
    gate_script(&folder, &[], record).exits(0).says("2 statements in 2 requests compared");
    let lossy = format!(r#"{record}; echo no hook >"$CAUSET_RECORDER_DIR/1.lost""#);
    gate_script(&folder, &[], &lossy).exits(3).says("no hook");
    folder.run("baseline structure").exits(2).says("no hook");
    fs::remove_file(folder.join("causet-structure.txt")).unwrap();

    gate_script(&folder, &[], &both).exits(0).says("kept 1 span;");
    // This SDK has neither tests nor statements, so a snapshot takes them from the recorder.
    folder.run("baseline structure").exits(0);
    gate_script(&folder, &[], &both).exits(0).says("2 statements in 2 requests compared");
    fs::remove_file(folder.join("causet-structure.txt")).unwrap();

    folder.run("init").exits(0);
    gate_script(&folder, &[], &both).exits(0).says("kept 3 spans");

    folder.write("causet.toml", "[analyze]");
    gate_script(&folder, &[], r#"test -z "$CAUSET_RECORDER_DIR" && ./send good"#).exits(0);
}

#[test]
fn the_action_runs_a_command_without_a_configuration() {
    skip_without!(&["bash"]);
    let blocks = run_blocks(&fs::read_to_string("action.yml").unwrap());
    let folder = project();
    folder.copy("testdata/cli/input/register.jsonl", "stale");
    for (command, inputs, code) in [
        ("mkdir histories; head -6 stale > histories/a.jsonl", "", 0),
        ("true", "", 4),
        ("cp stale histories/a.jsonl", "", 1),
        ("./send good", "", 0),
        ("./send good\n./send 'bad'", "", 1),
        ("false | ./send good", "", 1),
        ("true", "a", 2),
    ] {
        let environment = [
            ("CAUSET_RUN", command),
            ("CAUSET_INPUTS", inputs),
            ("CAUSET_REPORTS", "out"),
            ("GITHUB_OUTPUT", "output"),
        ];
        bash(&folder, &blocks[2], &environment).exits(code);
    }
    assert!(folder.read("out/causet.md").contains("the command failed"));
}
