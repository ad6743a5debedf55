//! A temporary directory, in which a test writes files and runs the binary.

use super::{Ran, Sketch, Words, encoded, run_in};
use causet_traces::store::SpanStore;
use std::ffi::OsStr;
use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// A temporary directory, which can be used as its path. It is removed on drop, so bind it to a variable for as long as a
/// path or a process refers to it. A failing test keeps it, and prints where it is.
#[derive(Debug)]
pub struct Desk {
    path: PathBuf,
    root: TempDir,
}

impl Desk {
    pub fn new() -> Self {
        Self::below(Path::new(env!("CARGO_TARGET_TMPDIR")))
    }

    pub fn below(parent: &Path) -> Self {
        // Causet skips hidden directories, and the default prefix begins with a dot.
        let root = TempDir::with_prefix_in("desk-", parent).unwrap();
        Self { path: root.path().to_owned(), root }
    }

    /// A path that does not exist yet, for Causet to create. Its siblings are removed with it.
    pub fn vacant(name: &str) -> Self {
        let mut desk = Self::new();
        desk.enter(name);
        desk
    }

    /// Lets the desk stand for a path below its present one.
    pub fn enter(&mut self, name: &str) {
        self.path.push(name);
    }

    pub fn with(files: &[(impl AsRef<Path>, impl AsRef<[u8]>)]) -> Self {
        let desk = Self::new();
        for (name, content) in files {
            desk.write(name, content);
        }
        desk
    }

    /// Keeps the files, for a failure that the test reports later.
    pub fn keep(mut self) -> PathBuf {
        self.root.disable_cleanup(true);
        self.path.clone()
    }

    /// The absolute path of a file, as an argument or an input.
    pub fn path(&self, name: impl AsRef<Path>) -> String {
        self.join(name).to_str().unwrap().to_owned()
    }

    /// Writes a file and the directories above it, and returns its absolute path.
    pub fn write(&self, name: impl AsRef<Path>, content: impl AsRef<[u8]>) -> String {
        let path = self.join(&name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
        self.path(name)
    }

    #[track_caller]
    pub fn read(&self, name: impl AsRef<Path>) -> String {
        fs::read_to_string(self.join(name)).unwrap()
    }

    /// Copies a file or a whole directory to `name`, which is empty for the desk itself.
    pub fn copy(&self, source: impl AsRef<Path>, name: impl AsRef<Path>) {
        let target = self.join(name);
        if source.as_ref().is_dir() {
            fs::create_dir_all(&target).unwrap();
            for entry in fs::read_dir(source).unwrap().map(Result::unwrap) {
                self.copy(entry.path(), target.join(entry.file_name()));
            }
        } else {
            fs::create_dir_all(target.parent().unwrap()).unwrap();
            fs::copy(source, target).unwrap();
        }
    }

    /// Writes spans in a format such as `parquet`, and returns the file's absolute path.
    pub fn save(&self, name: &str, format: &str, spans: &SpanStore) -> String {
        self.write(name, encoded(format, spans))
    }

    /// Writes `spans.jsonl`.
    pub fn record(&self, spans: &[Sketch]) {
        self.write("spans.jsonl", spans.iter().map(Sketch::line).collect::<String>());
    }

    /// Runs the binary in this directory.
    pub fn run(&self, arguments: &(impl Words + ?Sized)) -> Ran {
        run_in(self, arguments)
    }

    /// Runs a gate on `spans.jsonl`. The configuration continues its section `[traces]`.
    pub fn gate(&self, configuration: &str) -> Ran {
        self.write("gate.toml", format!("[traces]\ninputs = ['spans.jsonl']\n{configuration}\n"));
        self.run("gate --config gate.toml")
    }

    /// Runs a gate with one expectation on `spans.jsonl`.
    pub fn expect(&self, expectation: &str) -> Ran {
        self.gate(&format!("[[expect]]\nthat = '{expectation}'"))
    }
}

impl Drop for Desk {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.root.disable_cleanup(true);
            eprintln!("the test's files are kept in {}", self.path.display());
        }
    }
}

impl Deref for Desk {
    type Target = Path;

    fn deref(&self) -> &Path {
        &self.path
    }
}

impl AsRef<Path> for Desk {
    fn as_ref(&self) -> &Path {
        &self.path
    }
}

impl AsRef<OsStr> for Desk {
    fn as_ref(&self) -> &OsStr {
        self.path.as_os_str()
    }
}
