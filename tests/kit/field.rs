//! Runs the cases in `testdata/field/TOPIC/cases.json`.

use super::Desk;
use serde::Deserialize;
use std::fs;

#[derive(Deserialize)]
struct Case {
    name: String,
    args: Vec<String>,
    exit: Vec<i32>,
    contains: Vec<String>,
    absent: Vec<String>,
    why: String,
}

pub fn run(topic: &str) {
    // Some cases write files.
    let folder = Desk::vacant(topic);
    folder.copy(format!("testdata/field/{topic}"), "");
    let cases: Vec<Case> = serde_json::from_slice(&fs::read(folder.join("cases.json")).unwrap()).unwrap();
    assert!(!cases.is_empty());
    let mut failures = Vec::new();
    let needs_python = |case: &Case| case.args.iter().any(|arg| arg == "python3" || arg.ends_with(".py"));
    let lacks_python = cases.iter().any(needs_python) && crate::lacks(&["python3"]);
    for mut case in cases.into_iter().filter(|case| !(lacks_python && needs_python(case))) {
        // The time limits are for optimized builds on an idle machine. A search that should not begin ends at the memory limit.
        if let Some(at) = case.args.iter().position(|arg| arg == "--timeout") {
            case.args[at + 1] = "10m".to_owned();
        }
        let ran = folder.run(&case.args);
        let is_right = case.exit.contains(&ran.code)
            && case.contains.iter().all(|part| ran.text.contains(part))
            && !case.absent.iter().any(|part| ran.text.contains(part));
        if !is_right {
            failures.push(format!("{}: {}\n{ran}", case.name, case.why));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
