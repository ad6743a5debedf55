//! `causet gate --run` with scripts as commands. `tests/clients/gate/run.sh` tests it with the real SDKs.

use crate::processes::until;
use crate::signal;
use serde_json::json;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// Exports the file that its argument names.
const SEND: &str = r#"#!/usr/bin/env bash
set -eu
exec 3<>"/dev/tcp/127.0.0.1/${OTEL_EXPORTER_OTLP_ENDPOINT##*:}"
printf 'POST /v1/traces HTTP/1.1\r\ncontent-type: application/json\r\ncontent-length: %d\r\n\r\n' "$(wc -c <"$1")" >&3
cat "$1" >&3
read -r _ <&3
"#;

/// A folder with `send`, and with a request that is `good` and one that is `bad`.
pub(crate) fn project(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("gate-run").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("send"), SEND).unwrap();
    fs::set_permissions(folder.join("send"), fs::Permissions::from_mode(0o755)).unwrap();

    for (name, status) in [("good", 1), ("bad", 2)] {
        let span = json!({
            "traceId": format!("{status:032x}"), "spanId": format!("{status:016x}"), "name": "GET /", "kind": 2,
            "startTimeUnixNano": "1700000000000000000", "endTimeUnixNano": "1700000000001000000", "status": {"code": status},
        });
        let resource = json!({"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]});
        let request = json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]});
        fs::write(folder.join(name), request.to_string()).unwrap();
    }
    folder
}

pub(crate) fn causet(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
    command.current_dir(folder).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

fn gate(folder: &Path, options: &[&str], script: &str) -> Command {
    let mut command = causet(folder);
    command.args(["gate", "--run"]).args(options).args(["--", "bash", "-c", script]);
    command
}

/// Asserts the exit code, and returns all that was printed.
#[track_caller]
pub(crate) fn ends_with(code: i32, process: Child) -> String {
    let output = process.wait_with_output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

#[track_caller]
pub(crate) fn expect(code: i32, folder: &Path, options: &[&str], script: &str) -> String {
    ends_with(code, gate(folder, options, script).spawn().unwrap())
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
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("alone");
    assert!(expect(1, &folder, &[], "./send bad").contains("violated requests.error_rate"));

    let text = expect(0, &folder, &[], "echo to-out; echo to-err >&2; ./send good");
    assert!(
        text.starts_with("to-out\n") && text.contains("to-err\n") && text.contains("no causet.toml; using"),
        "{text}"
    );
    assert!(!folder.join("causet.toml").exists());
    ends_with(0, causet(&folder).args(["analyze", "causet-gate/traces", "--strict"]).spawn().unwrap());
}

#[test]
fn a_run_that_shows_nothing_does_not_pass() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("nothing");
    assert!(
        expect(1, &folder, &["--exit-zero"], "./send good; exit 7").contains("the command failed (exit status: 7)")
    );
    assert!(expect(4, &folder, &[], "true").contains("opentelemetry-instrument"));
    assert!(expect(3, &folder, &[], "./send good; ./send send").contains("refused 1 export request"));
    let misdirected = "./send good; sed 's,/v1/traces,/,' send > astray; bash astray good";
    assert!(expect(3, &folder, &[], misdirected).contains("refused 1 export request"));
    ends_with(3, causet(&folder).args(["analyze", "causet-gate/traces", "--fail-on", "high"]).spawn().unwrap());
    expect(3, &folder, &["--timeout", "1s"], "./send good; sleep 600");
    ends_with(2, causet(&folder).args(["gate", "--run", "--", "./missing"]).spawn().unwrap());
    ends_with(2, causet(&folder).args(["gate", "--run"]).spawn().unwrap());

    fs::write(folder.join("causet.toml"), "[expect]\nthat = 'latency.p99(\"cart\") < 1s'").unwrap();
    expect(1, &folder, &[], "./send good; false");
    expect(4, &folder, &[], "true");

    fs::write(folder.join("causet.toml"), "[expcet]").unwrap();
    expect(2, &folder, &[], "touch ran");
    assert!(!folder.join("ran").exists());
}

#[test]
fn histories_of_the_configuration_are_checked_too() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("histories");
    fs::create_dir(folder.join("ci")).unwrap();
    fs::write(folder.join("ci/causet.toml"), "[expect]\nthat = 'none(failed)'\n[check]\ninputs = 'history.jsonl'")
        .unwrap();
    fs::copy("testdata/cli/input/register.jsonl", folder.join("stale")).unwrap();

    let text = expect(1, &folder, &["--config", "ci/causet.toml"], "./send good; cp stale ci/history.jsonl");
    assert!(text.contains("violated ci/history.jsonl") && text.contains("holds    none(failed)"), "{text}");
}

#[test]
fn a_changed_call_is_in_the_markdown_with_the_command_that_accepts_it() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("structure");
    for name in ["base", "dropped-call"] {
        let recording = fs::File::open(format!("testdata/field/comparisons/production-test-{name}.json.zst")).unwrap();
        let lines = ends_with(
            0,
            causet(&folder).args(["convert", "-q", "-", "--to", "otlp-json"]).stdin(recording).spawn().unwrap(),
        );
        let requests = lines.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        let groups: Vec<_> =
            requests.flat_map(|request| request["resourceSpans"].as_array().unwrap().clone()).collect();
        fs::write(folder.join(name), json!({"resourceSpans": groups}).to_string()).unwrap();
    }
    let accepting = "baseline structure causet-gate/traces";

    expect(0, &folder, &["--exit-zero"], "./send base");
    ends_with(0, causet(&folder).args(accepting.split(' ')).spawn().unwrap());
    let text = expect(1, &folder, &["--report", "markdown"], "./send dropped-call");
    assert!(
        ["### Changed calls", "```diff\n  -   calls 1x policy POST /permit", accepting]
            .iter()
            .all(|part| text.contains(part)),
        "{text}"
    );

    ends_with(0, causet(&folder).args(accepting.split(' ')).spawn().unwrap());
    assert!(
        !expect(0, &folder, &["--exit-zero", "--report", "markdown"], "./send dropped-call").contains("Changed calls")
    );
}

#[test]
fn settings_that_would_lose_spans_are_replaced() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let script =
        "echo $OTEL_TRACES_SAMPLER ${OTEL_EXPORTER_OTLP_TRACES_ENDPOINT-unset} $OTEL_EXPORTER_OTLP_PROTOCOL $no_proxy";
    let mut command = gate(&project("settings"), &[], script);
    command.env("OTEL_TRACES_SAMPLER", "always_off").env("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "elsewhere");
    command.env("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc").env_remove("no_proxy").env("NO_PROXY", "db");
    assert!(ends_with(4, command.spawn().unwrap()).starts_with("parentbased_always_on unset grpc db,127.0.0.1\n"));
}

#[test]
fn late_spans_count_and_nothing_is_left_running() {
    if crate::lacks(&["bash", "setsid"]) {
        return;
    }
    let folder = project("late");
    let script =
        "./send good; (sleep 2; ./send bad; exec sleep 600) & echo $! >server; setsid sleep 600 & echo $! >daemon";
    assert!(expect(1, &folder, &[], script).contains("over 2 requests"));
    assert!(!is_running(&written(&folder, "server")) && !is_running(&written(&folder, "daemon")));
}

#[test]
fn a_service_that_was_started_earlier_is_waited_for_and_stays() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("earlier");
    let script = r#"(until [ -s endpoint ]; do sleep 0.1; done; sleep 2; OTEL_EXPORTER_OTLP_ENDPOINT=$(cat endpoint) ./send bad; exec sleep 60) &>log &
        echo $! >service
        exec "$0" gate --run --listen 0 -- bash -c './send good; echo $OTEL_EXPORTER_OTLP_ENDPOINT >endpoint' 2>&1"#;
    let mut shell = Command::new("bash");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_causet")]).current_dir(&folder).stdout(Stdio::piped());
    assert!(ends_with(1, shell.spawn().unwrap()).contains("over 2 requests"));

    let service = written(&folder, "service");
    assert!(is_running(&service));
    signal("KILL", &service);
}

#[test]
fn signals_reach_the_command() {
    if crate::lacks(&["bash"]) {
        return;
    }
    for name in ["INT", "TERM", "KILL"] {
        let folder = project(name);
        let script = "for s in INT TERM; do trap \"./send good; echo got $s; exit\" $s; done; echo $$ >id; while :; do sleep 0.1; done";
        let mut process = gate(&folder, &["--inconclusive", "pass"], script).spawn().unwrap();
        let command = written(&folder, "id");
        assert!(expect(2, &folder, &[], "true").contains("another run is using this folder"));

        signal(name, process.id());
        if name == "KILL" {
            process.wait().unwrap();
        } else {
            let text = ends_with(130, process);
            assert!(text.contains(&format!("got {name}")) && text.contains("kept 1 span"), "{text}");
        }
        until("the command has ended", || !is_running(&command));
    }
}

#[test]
fn a_port_or_a_folder_of_others_is_refused() {
    if crate::lacks(&["bash"]) {
        return;
    }
    let folder = project("taken");
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    assert!(expect(2, &folder, &["--listen", &port], "true").contains(&port));

    fs::create_dir(folder.join("traces")).unwrap();
    fs::write(folder.join("traces/mine"), "").unwrap();
    expect(2, &folder, &["--out", "."], "true");
    fs::write(folder.join(".gitignore"), "*\n").unwrap();
    expect(2, &folder, &["--out", "."], "true");
    assert!(folder.join("traces/mine").exists());
}

#[test]
fn the_recorder_counts_only_where_it_is_wanted_and_never_twice() {
    let folder = project("recorder");
    let own = crate::by_test::request(10, 1, "200;SELECT a FROM t");
    let mut doubled = crate::by_test::request(11, 2, "200;SELECT a FROM t");
    doubled["resourceSpans"][0]["scopeSpans"][0]["spans"][0]["links"] =
        json!([{"traceId": format!("{:032x}", 1), "spanId": format!("{:016x}", 1)}]);
    fs::write(folder.join("recorded"), format!("{own}\n{doubled}\n")).unwrap();
    let record = r#"cp recorded "$CAUSET_RECORDER_DIR/1.jsonl""#;
    let both = format!("{record}; ./send good");

    assert!(expect(0, &folder, &[], record).contains("kept 4 spans"));
    for verb in [&["analyze"][..], &["races"], &["baseline", "write"], &["baseline", "structure"]] {
        ends_with(0, causet(&folder).args(verb).spawn().unwrap());
    }
    assert!(expect(0, &folder, &[], record).contains("2 statements in 2 requests compared"));
    let lossy = format!(r#"{record}; echo no hook >"$CAUSET_RECORDER_DIR/1.lost""#);
    assert!(expect(3, &folder, &[], &lossy).contains("no hook"));
    assert!(ends_with(2, causet(&folder).args(["baseline", "structure"]).spawn().unwrap()).contains("no hook"));
    fs::remove_file(folder.join("causet-structure.txt")).unwrap();

    assert!(expect(0, &folder, &[], &both).contains("kept 1 span;"));
    // This SDK has neither tests nor statements, so a snapshot takes them from the recorder.
    ends_with(0, causet(&folder).args(["baseline", "structure"]).spawn().unwrap());
    assert!(expect(0, &folder, &[], &both).contains("2 statements in 2 requests compared"));
    fs::remove_file(folder.join("causet-structure.txt")).unwrap();

    ends_with(0, causet(&folder).arg("init").spawn().unwrap());
    assert!(expect(0, &folder, &[], &both).contains("kept 3 spans"));

    fs::write(folder.join("causet.toml"), "[analyze]").unwrap();
    expect(0, &folder, &[], r#"test -z "$CAUSET_RECORDER_DIR" && ./send good"#);
}
