//! A duration means the same wherever it is written: in an option of a system, in a script, and in an expectation.

use crate::kit::{Desk, MS, Sketch, run};
use causet_lab::Script;
use serde_json::Value;

fn sweep(values: &str, code: i32) -> Value {
    let simulate = "simulate raft --seeds 1..2 --ops 40 --faults crash --report json";
    run(&format!("{simulate} --sweep election-timeout={values}")).exits(code).json()
}

#[test]
fn an_option_of_a_system_takes_any_unit() {
    let mut report = sweep("1000ms,1s,150ms", 0);
    let rows = report["sweep"]["rows"].as_array_mut().unwrap();
    let values: Vec<Value> = rows.iter_mut().map(|row| row["value"].take()).collect();
    // Each value has a row without faults, and one with crashes.
    assert_eq!(values, ["1000ms", "1000ms", "1s", "1s", "150ms", "150ms"]);
    assert_eq!(rows[..2], rows[2..4]);
    assert_ne!(rows[..2], rows[4..]);
    for refused in ["2min", "1.5ms", "1000"] {
        sweep(refused, 2);
    }
}

#[test]
fn a_script_waits_in_any_unit() {
    // Exactly the 100 days that a script may wait.
    let waits = ["99d", "23h", "59min", "59.5s", "+499ms", "1000us"].map(|time| format!("wait {time}\n")).concat();
    let read =
        |more: &str| Script::read(&format!("system raft\n{waits}{more}"), causet_systems::algorithms::by_id).err();
    assert_eq!(read(""), None);
    assert_eq!(read("wait 1ns").as_deref(), Some("line 8: the script waits for more than 100 days"));
}

#[test]
fn a_limit_of_an_expectation_is_exact() {
    let desk = Desk::new();
    desk.record(&[Sketch::new(1, "a", 0, 9 * MS)]);
    for (that, code) in [("< 9ms", 1), ("== 9_000us", 0), ("== \"0.009 s\"", 0)] {
        desk.expect(&format!("latency.max {that}")).assert_exit(&[code], that);
    }
}
