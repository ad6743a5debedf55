//! A duration means the same wherever it is written: in an option of a system, in a script, and in an expectation.

use causet::lab::Script;
use serde_json::Value;
use std::process::Command;

fn sweep(values: &str) -> (Option<i32>, Value) {
    let output = Command::new(env!("CARGO_BIN_EXE_causet"))
        .args(["simulate", "raft", "--seeds", "1..2", "--ops", "40", "--faults", "crash", "--report", "json"])
        .args(["--sweep", &format!("election-timeout={values}")])
        .output()
        .unwrap();
    (output.status.code(), serde_json::from_slice(&output.stdout).unwrap())
}

#[test]
fn an_option_of_a_system_takes_any_unit() {
    let (code, mut report) = sweep("1000ms,1s,150ms");
    assert_eq!(code, Some(0), "{report}");
    let rows = report["sweep"]["rows"].as_array_mut().unwrap();
    let values: Vec<Value> = rows.iter_mut().map(|row| row["value"].take()).collect();
    // Each value has a row without faults, and one with crashes.
    assert_eq!(values, ["1000ms", "1000ms", "1s", "1s", "150ms", "150ms"]);
    assert_eq!(rows[..2], rows[2..4]);
    assert_ne!(rows[..2], rows[4..]);
    for refused in ["2min", "1.5ms", "1000"] {
        assert_eq!(sweep(refused).0, Some(2), "{refused}");
    }
}

#[test]
fn a_script_waits_in_any_unit() {
    // Exactly the 100 days that a script may wait.
    let waits = ["99d", "23h", "59min", "59.5s", "+499ms", "1000us"].map(|time| format!("wait {time}\n")).concat();
    let read = |more: &str| Script::read(&format!("system raft\n{waits}{more}"), causet::algorithms::by_id).err();
    assert_eq!(read(""), None);
    assert_eq!(read("wait 1ns").as_deref(), Some("line 8: the script waits for more than 100 days"));
}

#[test]
fn a_limit_of_an_expectation_is_exact() {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("units-gate");
    std::fs::create_dir_all(&folder).unwrap();
    let span = r#"{"traceId":"00000000000000000000000000000001","spanId":"0000000000000001","name":"a",
        "startTimeUnixNano":"1700000000000000000","endTimeUnixNano":"1700000000009000000"}"#;
    let traces = format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{span}]}}]}}]}}"#);
    std::fs::write(folder.join("traces.json"), traces).unwrap();
    for (that, code) in [("< 9ms", 1), ("== 9_000us", 0), ("== \"0.009 s\"", 0)] {
        let config = format!("[traces]\ninputs = [\"traces.json\"]\n[[expect]]\nthat = 'latency.max {that}'\n");
        std::fs::write(folder.join("causet.toml"), config).unwrap();
        let output = Command::new(env!("CARGO_BIN_EXE_causet")).arg("gate").current_dir(&folder).output().unwrap();
        assert_eq!(output.status.code(), Some(code), "{that}: {output:?}");
    }
}
