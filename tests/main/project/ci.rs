//! Tests the CI files: each test runs the commands that the files contain.

use crate::kit::workflows::{bash, run_blocks};
use crate::kit::{Desk, skip_without};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

// `cargo run --example` would compile the dependencies again, with other features.
#[allow(dead_code, reason = "its `main` only reads the arguments")]
#[path = "../../../examples/ci/main.rs"]
mod example;

/// A folder with the example's configuration and the traces of one scenario.
fn project(scenario: &str) -> Desk {
    let folder = Desk::new();
    folder.copy("examples/ci/causet.toml", "causet.toml");
    example::run_test(scenario, &folder.join("traces")).unwrap();
    folder
}

#[test]
fn the_action_fails_the_job_for_the_right_reason() {
    skip_without!(&["bash"]);
    let blocks = run_blocks(&fs::read_to_string("action.yml").unwrap());
    assert_eq!(blocks.len(), 3);
    for (scenario, code) in [("fresh", 0), ("stale", 1)] {
        let folder = project(scenario);
        let summary = folder.join("summary.md");
        for (block, code) in [(&blocks[0], 0), (&blocks[2], code)] {
            let environment = [
                ("CAUSET_ACTION", "."),
                ("CAUSET_CONFIG", "causet.toml"),
                ("CAUSET_INPUTS", ""),
                ("CAUSET_REPORTS", "out/reports"),
                ("GITHUB_OUTPUT", "github-output"),
                ("GITHUB_STEP_SUMMARY", summary.to_str().unwrap()),
            ];
            let text = bash(&folder, block, &environment).exits(code).text;
            assert_eq!(text.contains("::error "), code == 1, "{text}");
        }
        assert_eq!(folder.read("github-output"), format!("exit-code={code}\n"));
        for name in ["causet.xml", "causet.sarif", "causet.html", "causet.json"] {
            assert!(folder.join("out/reports").join(name).is_file(), "{name}");
        }
        assert!(fs::read_to_string(summary).unwrap().contains("causet gate"));
    }
    // Separate inputs, with spaces in a name.
    let folder = project("stale");
    fs::rename(folder.join("traces"), folder.join("my traces")).unwrap();
    let environment = [
        ("CAUSET_CONFIG", "causet.toml"),
        ("CAUSET_INPUTS", "my traces\n"),
        ("CAUSET_REPORTS", "out"),
        ("GITHUB_OUTPUT", "github-output"),
    ];
    bash(&folder, &blocks[2], &environment).exits(1);
}

#[test]
fn the_gitlab_job_runs() {
    skip_without!(&["bash"]);
    let text = fs::read_to_string("examples/ci/gitlab-ci.yml").unwrap();
    let script = text.split_once("  script:\n").unwrap().1.split_once("  artifacts:").unwrap().0;
    let script = script.lines().map(|line| line.trim_start().trim_start_matches("- ")).collect::<Vec<_>>().join("\n");
    for (scenario, code) in [("fresh", 0), ("stale", 1)] {
        let folder = project(scenario);
        bash(&folder, &script, &[]).exits(code);
        for name in ["causet.html", "causet.json", "causet.xml"] {
            assert!(text.contains(name) && folder.join(name).is_file(), "{name}");
        }
    }
}

#[test]
fn the_pre_commit_hook_runs() {
    skip_without!(&["bash"]);
    let text = fs::read_to_string(".pre-commit-hooks.yaml").unwrap();
    let entry = text.lines().find_map(|line| line.trim().strip_prefix("entry: ")).unwrap();
    for (scenario, code) in [("fresh", 0), ("stale", 1)] {
        let script = format!("'{}/{entry}'", env!("CARGO_MANIFEST_DIR"));
        let text = bash(&project(scenario), &script, &[("CAUSET_BIN", "causet")]).exits(code).stdout;
        assert!(scenario == "fresh" || text.contains("carts: linearizable kv"), "{text}");
    }
}

#[test]
fn the_gate_runs_the_test_command_of_the_readme() {
    let readme = fs::read_to_string("README.md").unwrap();
    let command = readme.split(['`', '\n']).find(|text| text.starts_with("cargo test")).unwrap();
    let command = command.split('#').next().unwrap().trim();
    assert!(fs::read_to_string(".ci/run").unwrap().lines().any(|line| line == command), "{command}");
}

#[test]
fn a_misspelled_part_of_the_full_run_is_refused_before_any_part_runs() {
    skip_without!(&["bash"]);
    let ran = bash(Path::new("."), ".ci/full docs boko", &[]).exits(2);
    assert_eq!(ran.stdout, "");
    assert!(ran.stderr.starts_with("unknown part \"boko\"; there are: gate docs book"));
}

#[test]
fn the_weekly_workflow_gets_every_part_of_the_full_run() {
    skip_without!(&["bash"]);
    let script = fs::read_to_string(".ci/full").unwrap();
    let functions = script.lines().filter_map(|line| Some(line.strip_prefix("part_")?.split_once("()")?.0));
    let listed = bash(Path::new("."), ".ci/full --list", &[]).stdout;
    assert_eq!(listed.lines().collect::<BTreeSet<_>>(), functions.collect::<BTreeSet<_>>());

    let workflow = fs::read_to_string(".github/workflows/full.yml").unwrap();
    assert!(workflow.contains(".ci/full --list") && workflow.contains("fromJSON(needs.list.outputs.parts)"));
}
