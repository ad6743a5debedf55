//! Runs the cases in `testdata/cases/GROUP/TOPIC/cases.json`.

use super::Desk;
use serde::Deserialize;
use std::fs;

#[derive(Deserialize)]
pub struct Case {
    pub name: String,
    pub args: Vec<String>,
    pub exit: Vec<i32>,
    contains: Vec<String>,
    absent: Vec<String>,
    why: String,
}

/// A copy of the files of a topic, since some cases write files, and the cases that can run here.
pub fn cases(topic: &str) -> (Desk, Vec<Case>) {
    let folder = Desk::vacant(topic.rsplit('/').next().unwrap());
    folder.copy(format!("testdata/cases/{topic}"), "");
    let mut cases: Vec<Case> = serde_json::from_slice(&fs::read(folder.join("cases.json")).unwrap()).unwrap();
    assert!(!cases.is_empty());

    let needs_python = |case: &Case| case.args.iter().any(|arg| arg == "python3" || arg.ends_with(".py"));
    if cases.iter().any(needs_python) && crate::lacks(&["python3"]) {
        cases.retain(|case| !needs_python(case));
    }
    for case in &mut cases {
        // The time limits are for optimized builds on an idle machine. A search that should not begin ends at the memory limit.
        if let Some(at) = case.args.iter().position(|arg| arg == "--timeout") {
            case.args[at + 1] = "10m".to_owned();
        }
    }
    (folder, cases)
}

pub fn run(topic: &str) {
    let (folder, cases) = cases(topic);
    let mut failures = Vec::new();
    for case in cases {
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
