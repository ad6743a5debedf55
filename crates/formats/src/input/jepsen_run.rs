//! The folder that Jepsen or Maelstrom writes for one run, `store/NAME/TIME/`: which of its files is the history, and
//! what the run was asked to do.
//!
//! `results.edn` only marks such a folder. It is never opened, so no verdict comes from it.
//!
//! A directory is a run if it contains `test.jepsen` or `test.fressian`, or a history next to `results.edn`,
//! `jepsen.log` or `node-logs`. Its history is the first of `history.edn`, `history.json`, `history.txt` and
//! `jepsen.log`. The isolation level comes from the option `consistency-models`, `expected-consistency-model` or
//! `isolation`, or else from the test's name.

use super::recorded;
use crate::Source;
use jiff::civil::DateTime;
use std::path::{Path, PathBuf};

/// The rule that ignores the other files of a run, and the links to runs.
pub(crate) const RULE: &str = "jepsen run";

/// The files that have the history, the most complete one first. The log of a run that was aborted has it too.
const HISTORIES: [&str; 4] = ["history.edn", "history.json", "history.txt", LOG];
const LOG: &str = "jepsen.log";
/// The files in which Jepsen serializes a test, beginning with its options.
const TESTS: [&str; 2] = ["test.jepsen", "test.fressian"];
/// The files that begin with the options of a run.
const SETTINGS: [&str; 3] = [LOG, TESTS[0], TESTS[1]];
const RESULTS: &str = "results.edn";
const COMPRESSED: [&str; 5] = [".gz", ".zst", ".xz", ".bz2", ".lz4"];

/// What only Maelstrom writes.
const MAELSTROM_FILES: [&str; 3] = ["net-journal", "node-logs", "messages.svg"];

/// What Jepsen logs before it checks a run, and the keys of a result that can come before a model.
const RESULT_MARKS: [&str; 5] = ["Analyzing", "Analyzing...", "valid", "configs", "final-paths"];

const FRESSIAN_TRUE: u8 = 0xf5;

/// How much of a log or a serialized test is searched for options, in bytes.
const HEAD_BYTES: usize = 64 * 1024;

/// The name of a file without the suffix of its compression.
pub(super) fn plain_name(path: &Path) -> &str {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    COMPRESSED.iter().find_map(|suffix| name.strip_suffix(suffix)).unwrap_or(name)
}

/// The entries of a folder.
#[derive(Clone, Copy)]
pub(crate) struct RunFiles<'a> {
    entries: &'a [PathBuf],
    /// Whether a file has traces or a history.
    is_recorded: &'a dyn Fn(&Path) -> bool,
}

impl<'a> RunFiles<'a> {
    /// `None` if the entries are not those of a run.
    pub(crate) fn of(entries: &'a [PathBuf]) -> Option<Self> {
        Self::with(entries, &|path| recorded(path).is_some())
    }

    /// The same for entries that are not on the disk.
    pub(crate) fn with(entries: &'a [PathBuf], is_recorded: &'a dyn Fn(&Path) -> bool) -> Option<Self> {
        let files = Self { entries, is_recorded };
        let has_any = |names: &[&str]| names.iter().any(|name| files.named(name).is_some());
        let has_history = has_any(&HISTORIES[..HISTORIES.len() - 1]);
        let is_marked = has_any(&[RESULTS, LOG]) || has_any(&MAELSTROM_FILES);
        let is_run = has_any(&TESTS) || (has_history && is_marked) || (has_any(&[LOG]) && has_any(&MAELSTROM_FILES));
        (is_run || files.log_of_failed_setup().is_some()).then_some(files)
    }

    /// A run that crashes during its setup leaves a log without operations, and at most the logs of its nodes.
    pub(crate) fn log_of_failed_setup(self) -> Option<&'a PathBuf> {
        let log = self.named(LOG)?;
        let folder = log.parent().map_or("", plain_name);
        let is_start_time = folder.get(..15).is_some_and(|time| DateTime::strptime("%Y%m%dT%H%M%S", time).is_ok());
        let is_of_run = self.entries.len() == 1 || is_start_time || is_link(Path::new(folder));
        (is_of_run && !self.entries.iter().any(|path| (self.is_recorded)(path))).then_some(log)
    }

    fn named(self, name: &str) -> Option<&'a PathBuf> {
        self.entries.iter().filter(|path| plain_name(path) == name).min()
    }

    /// The file with the history; `None` if the run ended before its first operation.
    pub(crate) fn history(self) -> Option<&'a PathBuf> {
        let usable = |name: &&str| self.named(name).filter(|path| *name != LOG || (self.is_recorded)(path));
        HISTORIES.iter().find_map(usable)
    }

    /// Whether an entry is read: the history, and data that Jepsen did not write, such as traces.
    pub(crate) fn is_input(self, path: &Path) -> bool {
        // Its pages and logs quote operations.
        let name = plain_name(path);
        let is_own = HISTORIES.contains(&name)
            || name == RESULTS
            || [".html", ".svg", ".log", ".txt"].iter().any(|end| name.ends_with(end));
        self.history().is_some_and(|history| history == path) || (!is_own && (self.is_recorded)(path))
    }
}

/// Whether a path has the name of the links that Jepsen keeps to its last runs.
pub(crate) fn is_link(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name == "latest" || name == "current")
}

/// Whether such a link leads nowhere: the run was deleted, or a checkout turned the link into a file with its target.
pub(crate) fn is_dead_link(path: &Path) -> bool {
    let is_target = |about: std::fs::Metadata| about.is_file() && about.len() < 1024 && recorded(path).is_none();
    is_link(path) && path.metadata().map_or(true, is_target)
}

/// What a run says about itself.
#[derive(Clone, Debug, Default)]
pub struct JepsenRun {
    /// The names of the run's folder and of the one above it, which is the name of the test.
    pub folders: String,
    pub has_maelstrom_files: bool,
    /// The words at the beginning of the log, and then of the serialized test. Depending on the version of Jepsen, each has
    /// the command line, all options, or both.
    words: Vec<String>,
}

impl JepsenRun {
    /// The run whose history a file is, if any.
    pub fn of(history: &Path) -> Option<Self> {
        if !HISTORIES.contains(&plain_name(history)) {
            return None;
        }
        let folder = history.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
        let entries: Vec<PathBuf> = folder.read_dir().ok()?.flatten().map(|entry| entry.path()).collect();
        let files = RunFiles::of(&entries)?;
        // `latest` does not say which test it leads to.
        let real = folder.canonicalize().ok()?;
        Some(Self::new(&real, files, |path| words(&mut path.is_file().then(|| Source::open(path).ok())??)))
    }

    /// The run in a folder. `words` gives those at the beginning of a file.
    pub(super) fn new(folder: &Path, files: RunFiles<'_>, words: impl Fn(&Path) -> Option<Vec<String>>) -> Self {
        let names: Vec<_> = folder.iter().rev().take(2).map(|name| name.to_string_lossy()).collect();
        Self {
            folders: names.join("/"),
            has_maelstrom_files: MAELSTROM_FILES.iter().any(|name| files.named(name).is_some()),
            words: SETTINGS.into_iter().filter_map(|name| words(files.named(name)?)).flatten().collect(),
        }
    }

    /// For each mention of an option, as `--name`, `-n` or `:name`, the words that follow it.
    pub fn after<'r>(&'r self, option: &'r str) -> impl Iterator<Item = &'r [String]> {
        (0..self.words.len())
            .filter(move |&at| self.words[at].trim_start_matches('-') == option)
            .map(|at| &self.words[at + 1..])
    }

    /// Whether a switch was on the command line, or is logged as true.
    pub fn is_on(&self, option: &str) -> bool {
        self.value(option) == Some("true") || self.words.iter().any(|word| word.strip_prefix("--") == Some(option))
    }

    /// The value at the first mention of an option.
    pub fn value<'r>(&'r self, option: &'r str) -> Option<&'r str> {
        self.after(option).find_map(<[String]>::first).map(String::as_str)
    }
}

/// Whether a run states its options in a file of this name.
pub(super) fn has_settings(path: &Path) -> bool {
    SETTINGS.contains(&plain_name(path))
}

/// The words at the beginning of a file. Fressian, the format of a serialized test, stores
/// names and keywords as plain text between bytes that are no letters.
pub(super) fn words(source: &mut Source) -> Option<Vec<String>> {
    let head = source.peek(HEAD_BYTES).ok()?;
    let head: Vec<u8> = head
        .iter()
        .flat_map(|byte| if *byte == FRESSIAN_TRUE { b" true " } else { std::slice::from_ref(byte) })
        .copied()
        .collect();
    let words = head.split(|byte| !byte.is_ascii_alphanumeric() && !b"-_.+".contains(byte));
    let words = words.map(|word| String::from_utf8_lossy(word).trim_start_matches(['.', '+']).to_owned());
    Some(without_reached_models(words.filter(|word| !word.is_empty())))
}

/// In the results of Knossos, `:model` is a state that its search reached, and no option of the run.
fn without_reached_models(words: impl Iterator<Item = String>) -> Vec<String> {
    let mut is_result = false;
    let is_kept = |word: &String| {
        is_result |= RESULT_MARKS.contains(&word.as_str());
        !is_result || word != "model"
    };
    words.filter(is_kept).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_model_before_the_results_is_an_option() {
        let log = "model value 0 valid true configs model value 2 workload register";
        let words = without_reached_models(log.split(' ').map(str::to_owned));
        let run = JepsenRun { words, ..JepsenRun::default() };

        assert_eq!(run.after("model").map(|words| words[1].as_str()).collect::<Vec<_>>(), ["0"]);
        assert_eq!(run.value("workload"), Some("register"));
    }
}
