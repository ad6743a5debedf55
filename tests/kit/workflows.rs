//! Runs the scripts of CI files.

use super::{Launch, Ran, shell};
use std::path::Path;

/// Runs a script with the tested binary on the PATH.
pub fn bash(folder: &Path, script: &str, environment: &[(&str, &str)]) -> Ran {
    let mut bash = shell("bash");
    // Use the shell options of the runners of GitHub and GitLab.
    bash.args(["--noprofile", "--norc", "-eo", "pipefail", "-c", script]);
    bash.current_dir(folder).envs(environment.iter().copied()).ran()
}

/// The scripts of the `run: |` blocks of a workflow file.
pub fn run_blocks(text: &str) -> Vec<String> {
    let mut blocks = Vec::new();
    let mut inside: Option<(usize, String)> = None;
    for line in text.lines().chain(["end"]) {
        let indent = line.len() - line.trim_start().len();
        match &mut inside {
            Some((start, script)) if line.is_empty() || indent > *start => {
                script.push_str(line.trim_start_matches(&" ".repeat(*start + 2)));
                script.push('\n');
            }
            _ => {
                blocks.extend(inside.take().map(|(_, script)| script));
                if line.trim() == "run: |" {
                    inside = Some((indent, String::new()));
                }
            }
        }
    }
    blocks
}
