//! Models in other processes: a Python file, or any program that speaks the protocol in
//! `docs/reference/custom-models.md`.
//!
//! Such a model is one more implementation of [`Model`](causet_checkers::models::Model), so it has the engines of the
//! built-in ones. Its states stay in its process and travel as numbers.
//!
//! A model is code. A [`ModelProgram`] comes from the command line or from the configuration of `gate`, and never from
//! the name of a model in a file of data.
//!
//! Steps are cached, and the `lookahead` fills the cache. `runner.py` is the program for models in Python.

mod connection;
mod lookahead;
mod protocol;
mod session;

pub use connection::{Failure, Supervision};
pub use protocol::Needs;
pub use session::{ModelProcess, ModelSession};

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// The program that speaks the protocol for a model in Python.
const PYTHON_RUNNER: &str = include_str!("runner.py");

/// Runs its first argument. `-c` puts the working folder on the path, where a `json.py` among the data would be imported.
const PYTHON_LOADER: &str =
    "import sys; sys.path[:] = filter(None, sys.path); exec(compile(sys.argv.pop(1), '<causet>', 'exec'))";

const COMMAND_NAME: &str = "custom";

/// The command that runs the text of a Python program, with a file of the user's as its argument.
pub fn python_command(runner: &str, file: &Path) -> Command {
    let python = std::env::var_os("CAUSET_PYTHON").filter(|python| !python.is_empty());
    let mut command = Command::new(python.unwrap_or_else(|| "python3".into()));
    command.args(["-B", "-c", PYTHON_LOADER, runner]).arg(file);
    command
}

/// A program that is a model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModelProgram {
    source: ProgramSource,
    /// How long it may take to answer one request.
    pub timeout: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum ProgramSource {
    Python(PathBuf),
    Shell {
        command: String,
        folder: PathBuf,
    },
    /// The program that started this one, on standard input and output.
    Parent,
}

impl ModelProgram {
    /// The default of [`ModelProgram::timeout`].
    pub const TIMEOUT: Duration = Duration::from_secs(10);

    /// A Python file with `initial()` and `step(state, op)`.
    pub fn python(path: impl Into<PathBuf>) -> Self {
        Self { source: ProgramSource::Python(path.into()), timeout: Self::TIMEOUT }
    }

    /// A shell command that runs in a folder; an empty path is the working folder.
    pub fn command(command: &str, folder: impl Into<PathBuf>) -> Self {
        let source = ProgramSource::Shell { command: command.to_owned(), folder: folder.into() };
        Self { source, timeout: Self::TIMEOUT }
    }

    pub fn parent() -> Self {
        Self { source: ProgramSource::Parent, timeout: Self::TIMEOUT }
    }

    pub fn is_parent(&self) -> bool {
        self.source == ProgramSource::Parent
    }

    /// Whether what was given as the id of a model is the path of a Python file.
    pub fn is_python(model: &str) -> bool {
        Path::new(model).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("py"))
    }

    /// The name in reports and fingerprints. It does not depend on the working folder, and it quotes no command, which may
    /// hold a secret.
    pub fn name(&self) -> String {
        match &self.source {
            ProgramSource::Python(path) => path.file_name().unwrap_or_default().to_string_lossy().into_owned(),
            ProgramSource::Shell { .. } | ProgramSource::Parent => COMMAND_NAME.to_owned(),
        }
    }

    /// Whether a report or a run calls a program by this name.
    pub fn is_name(name: &str) -> bool {
        name == COMMAND_NAME || Self::is_python(name)
    }

    /// How messages call it.
    pub fn described(&self) -> String {
        match &self.source {
            ProgramSource::Python(path) => format!("the model {}", path.display()),
            ProgramSource::Shell { .. } | ProgramSource::Parent => "the model".to_owned(),
        }
    }

    /// Checks what can be checked without running it.
    pub fn validate(&self) -> Result<(), String> {
        match &self.source {
            ProgramSource::Python(path) => match std::fs::metadata(path) {
                Ok(metadata) if metadata.is_dir() => Err(format!("{} is a directory", self.described())),
                Ok(_) => Ok(()),
                Err(error) => Err(format!("{}: {error}", self.described())),
            },
            ProgramSource::Shell { command, .. } if command.trim().is_empty() => {
                Err("the command of the model is empty".to_owned())
            }
            ProgramSource::Shell { .. } | ProgramSource::Parent => Ok(()),
        }
    }

    /// The command that starts it; `None` if it is running already.
    fn to_command(&self) -> Option<Command> {
        match &self.source {
            ProgramSource::Python(path) => {
                let mut command = python_command(PYTHON_RUNNER, path);
                // With a fixed seed, sets have the same order in every run, and so have counterexamples.
                command.env("PYTHONHASHSEED", "0");
                Some(command)
            }
            ProgramSource::Shell { command, folder } => {
                let mut shell = Command::new("/bin/sh");
                shell.args(["-c", command]).current_dir(Path::new(".").join(folder));
                Some(shell)
            }
            ProgramSource::Parent => None,
        }
    }
}
