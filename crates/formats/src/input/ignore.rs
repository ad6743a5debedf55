//! Files that are not inputs, although they are in a folder of inputs. Each is listed in the report with the rule that
//! ignores it.

use globset::GlobMatcher;
use std::path::Path;

/// The rule for hidden files and folders.
pub const HIDDEN: &str = "hidden";

/// The rule for the files that `causet simulate` writes beside a history.
const SIMULATION: &str = "simulated run";

/// The rule for what `causet run` and `causet probe` write beside a history.
pub(super) const RECORDED_RUN: &str = "recorded run";

/// Whether a path is the list of faults of such a run, or the folder with the logs and data of its nodes.
pub(super) fn is_of_recorded_run(path: &Path, exists: &dyn Fn(&Path) -> bool) -> bool {
    let beside = |name: &str| exists(&path.with_file_name(name));
    let has = |name: &str| ["", ".gz", ".zst"].iter().any(|end| beside(&format!("{name}{end}")));
    let is_named = path.file_name().is_some_and(|name| name == "faults.json" || name == "nodes");
    let is_run = beside("faults.json") || beside("truth.json") && beside("run.toml");
    is_named && is_run && has("history.jsonl") && has("traces.otlp.jsonl")
}

fn is_of_simulation(path: &Path, exists: &dyn Fn(&Path) -> bool) -> bool {
    let files = ["truth.json", "run.toml"].map(|name| path.with_file_name(name));
    files.iter().any(|file| file == path) && files.iter().all(|file| exists(file))
}

/// The rule that ignores a member of an archive as a part of a run of Causet.
pub(super) fn of_archived_run(path: &Path, exists: &dyn Fn(&Path) -> bool) -> Option<&'static str> {
    let recorded = path.ancestors().any(|above| is_of_recorded_run(above, exists)).then_some(RECORDED_RUN);
    recorded.or_else(|| is_of_simulation(path, exists).then_some(SIMULATION))
}

/// The rule for reports in JSON and NDJSON.
const REPORT: &str = "causet report";

/// Names of files that are common beside traces and histories: documentation, pages, pictures, configuration, source code.
/// They are ignored only if no format recognizes their content.
const COMMON: &str = "LICENSE* README* Makefile Dockerfile *.md *.rst *.pdf *.html *.css *.svg *.png *.jpg *.gif \
    *.toml *.yaml *.yml *.ini *.lock *.xml *.xsd *.sarif *.sh *.py *.js *.ts *.go *.rs *.java *.clj causet-baseline.json \
    causet-structure.txt";

/// Globs for files and folders to ignore, from `--ignore` and causet.toml.
#[derive(Clone, Debug, Default)]
pub struct IgnoreRules(Vec<IgnoreRule>);

#[derive(Clone, Debug)]
struct IgnoreRule {
    glob: String,
    matcher: GlobMatcher,
    /// Whether it also applies to files that are named as inputs. Those of a configuration don't: who names a file wants
    /// it to be read.
    of_named: bool,
}

impl IgnoreRules {
    /// A glob without `/` matches the name of a file or folder; one with `/` matches the end of a path.
    pub fn add(&mut self, glob: &str) -> Result<(), String> {
        let trimmed = glob.trim_start_matches("./").trim_end_matches('/');
        let pattern = if trimmed.starts_with('/') { trimmed.to_owned() } else { format!("**/{trimmed}") };
        self.0.push(IgnoreRule { glob: glob.to_owned(), matcher: matcher(&pattern)?, of_named: true });
        Ok(())
    }

    /// The same rules, except for files that are named as inputs.
    #[must_use]
    pub fn except_named(mut self) -> Self {
        self.0.iter_mut().for_each(|rule| rule.of_named = false);
        self
    }

    /// All rules of both.
    #[must_use]
    pub fn and(&self, other: &Self) -> Self {
        Self([&self.0[..], &other.0].concat())
    }

    /// The glob that ignores a file or folder. `named`: the path itself is an input, not a folder or glob that leads to it.
    pub fn rule(&self, path: &Path, named: bool) -> Option<&str> {
        let rule = self.0.iter().find(|rule| (rule.of_named || !named) && rule.matcher.is_match(path));
        rule.map(|rule| &*rule.glob)
    }
}

/// The rule that ignores a file of unknown format, if its name or its first bytes show that it is no input.
pub(super) fn unless_recognized(path: &Path, head: &[u8]) -> Option<&'static str> {
    let name = path.file_name()?.to_string_lossy().to_lowercase();
    let fits = |glob: &&str| match glob.to_lowercase().split_once('*') {
        Some((start, end)) => name.starts_with(start) && name.ends_with(end),
        None => name == glob.to_lowercase(),
    };
    if is_of_simulation(path, &Path::is_file) {
        return Some(SIMULATION);
    }
    let start = &head[..head.len().min(2000)];
    let has = |text: &[u8]| memchr::memmem::find(start, text).is_some();
    let is_document = has(b"\"schema_version\"") && has(b"\"causet\"");
    if is_document || (has(b"\"skipped_total\":") && has(b"\"type\":\"input\"")) {
        return Some(REPORT);
    }
    COMMON.split(' ').find(fits)
}

pub(super) fn matcher(pattern: &str) -> Result<globset::GlobMatcher, String> {
    let glob = globset::GlobBuilder::new(pattern).literal_separator(true).build();
    glob.map(|glob| glob.compile_matcher()).map_err(|error| format!("not a glob: {}", error.kind()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_matches_a_name_or_the_end_of_a_path() {
        for (glob, path, expected) in [
            ("*.csv", "a/b/c.csv", true),
            ("*.csv", "c.csv", true),
            ("*.csv", "c.csv.gz", false),
            ("tmp", "a/tmp", true),
            ("tmp/", "tmp", true),
            ("b/*", "a/b/c", true),
            ("a/*", "a/b/c", false),
            ("/a/*", "b/a/c", false),
            ("./a/*", "./a/c", true),
        ] {
            let mut rules = IgnoreRules::default();
            rules.add(glob).unwrap();
            assert_eq!(rules.rule(Path::new(path), false).is_some(), expected, "{glob} {path}");
        }
        assert!(IgnoreRules::default().add("a[").is_err());
    }

    #[test]
    fn common_files_are_ignored_but_none_that_could_be_data() {
        for name in ["README", "readme.md", "a/LICENSE-MIT", "chart.PNG", "causet.toml"] {
            assert!(unless_recognized(Path::new(name), b"").is_some(), "{name}");
        }
        for name in ["history.edn", "a.txt", "b.json", "c.jsonl", "d.log", "e.csv", "f.gz", "g", "h.parquet", "i.bin"] {
            assert_eq!(unless_recognized(Path::new(name), b"{}"), None, "{name}");
        }
        let line = r#"{"path":"a","skipped":[],"skipped_total":0,"type":"input"}"#;
        for report in [r#"{"schema_version":"1","tool":{"name":"causet"}}"#, line] {
            assert_eq!(unless_recognized(Path::new("report.json"), report.as_bytes()), Some(REPORT));
        }
    }
}
