//! Launches the binary, and asserts on its exit code and output.

use serde::de::DeserializeOwned;
use serde_json::Value;
use std::ffi::OsStr;
use std::fmt::{self, Debug, Display};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

/// Arguments: a line that is split at whitespace, or a list. Absolute paths belong in a list, because they may contain spaces.
pub trait Words {
    fn words(&self) -> Vec<&str>;
}

impl Words for str {
    fn words(&self) -> Vec<&str> {
        self.split_whitespace().collect()
    }
}

impl<T: Words + ?Sized> Words for &T {
    fn words(&self) -> Vec<&str> {
        T::words(self)
    }
}

impl Words for String {
    fn words(&self) -> Vec<&str> {
        self.as_str().words()
    }
}

impl Words for [&str] {
    fn words(&self) -> Vec<&str> {
        self.to_vec()
    }
}

impl<const N: usize> Words for [&str; N] {
    fn words(&self) -> Vec<&str> {
        self.to_vec()
    }
}

impl<T: AsRef<str>> Words for Vec<T> {
    fn words(&self) -> Vec<&str> {
        self.iter().map(AsRef::as_ref).collect()
    }
}

/// The binary under test. `CAUSET_UNDER_TEST` names another one, such as a release on which a test should fail.
pub fn binary() -> PathBuf {
    std::env::var_os("CAUSET_UNDER_TEST").unwrap_or_else(|| env!("CARGO_BIN_EXE_causet").into()).into()
}

/// A program that runs the binary, which then neither prints colors nor writes to the summary of a CI job.
pub fn isolated(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.env_remove("FORCE_COLOR").env_remove("CLICOLOR_FORCE").env_remove("GITHUB_STEP_SUMMARY");
    command
}

/// A shell that has the binary on its `PATH`.
pub fn shell(program: &str) -> Command {
    let mut directories = vec![binary().parent().unwrap().to_owned()];
    directories.extend(std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()));

    let mut command = isolated(program);
    command.env("PATH", std::env::join_paths(directories).unwrap());
    command
}

/// The binary with its first arguments, for a test that adds more, sets a variable, or spawns it.
pub fn causet(arguments: &(impl Words + ?Sized)) -> Command {
    let mut command = isolated(binary());
    command.args(arguments.words());
    command
}

/// Runs the binary in the root of the repository.
pub fn run(arguments: &(impl Words + ?Sized)) -> Ran {
    causet(arguments).ran()
}

pub fn run_in(directory: impl AsRef<Path>, arguments: &(impl Words + ?Sized)) -> Ran {
    causet(arguments).current_dir(directory.as_ref()).ran()
}

/// The report of a command in a format such as `html`, whatever its exit code.
pub fn report(arguments: &[&str], format: &str) -> String {
    causet(arguments).args(["--report", format]).ran().stdout
}

/// Ways to run a command. It must exit by itself, and print UTF-8.
pub trait Launch {
    /// Standard input is empty unless the command sets it.
    fn ran(&mut self) -> Ran;

    /// Standard input is a pipe with this content.
    fn fed(&mut self, input: impl AsRef<[u8]>) -> Ran;

    /// Starts it with pipes for all three streams. [`Ran::wait_for`] collects its output.
    fn piped(&mut self) -> Child;
}

impl Launch for Command {
    fn ran(&mut self) -> Ran {
        Ran::new(format!("{self:?}"), self.output().unwrap())
    }

    fn fed(&mut self, input: impl AsRef<[u8]>) -> Ran {
        let mut child = self.piped();
        let mut pipe = child.stdin.take().unwrap();
        let input = input.as_ref();
        let output = std::thread::scope(|scope| {
            // The write may fail, because a usage error ends the program before it reads.
            scope.spawn(move || pipe.write_all(input));
            child.wait_with_output().unwrap()
        });
        Ran::new(format!("{self:?}"), output)
    }

    fn piped(&mut self) -> Child {
        self.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }
}

/// A finished command. Its assertions can be chained, and print the command and its output when they fail.
#[derive(Debug)]
pub struct Ran {
    command: String,
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
    /// Standard output, followed by standard error.
    pub text: String,
}

impl Ran {
    fn new(command: String, output: Output) -> Self {
        let stdout = String::from_utf8(output.stdout).unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        let text = format!("{stdout}{stderr}");
        let code = output.status.code().unwrap_or_else(|| panic!("{command}: {}\n{text}", output.status));
        Self { command, code, stdout, stderr, text }
    }

    pub fn wait_for(child: Child) -> Self {
        child.wait_with_output().unwrap().into()
    }

    #[track_caller]
    pub fn exits(self, code: i32) -> Self {
        assert!(self.code == code, "expected exit {code} from {self}");
        self
    }

    /// Asserts one of several exit codes. `case` tells which round of a loop failed.
    #[track_caller]
    pub fn assert_exit(&self, codes: &[i32], case: impl Debug) {
        assert!(codes.contains(&self.code), "{case:?}: expected exit {codes:?} from {self}");
    }

    /// Asserts that standard output or standard error contains this text.
    #[track_caller]
    pub fn says(self, part: &str) -> Self {
        assert!(self.text.contains(part), "expected {part:?} from {self}");
        self
    }

    #[track_caller]
    pub fn says_all(mut self, parts: &[&str]) -> Self {
        for part in parts {
            self = self.says(part);
        }
        self
    }

    /// Asserts that neither stream contains this text.
    #[track_caller]
    pub fn omits(self, part: &str) -> Self {
        assert!(!self.text.contains(part), "expected no {part:?} from {self}");
        self
    }

    /// Asserts that standard output contains this text.
    #[track_caller]
    pub fn prints(self, part: &str) -> Self {
        assert!(self.stdout.contains(part), "expected {part:?} on standard output from {self}");
        self
    }

    /// Asserts that standard error contains this text.
    #[track_caller]
    pub fn warns(self, part: &str) -> Self {
        assert!(self.stderr.contains(part), "expected {part:?} on standard error from {self}");
        self
    }

    /// Standard output as JSON.
    #[track_caller]
    pub fn json(&self) -> Value {
        self.parse()
    }

    /// Standard output as the JSON of a type.
    #[track_caller]
    pub fn parse<T: DeserializeOwned>(&self) -> T {
        match serde_json::from_str(&self.stdout) {
            Ok(value) => value,
            Err(error) => panic!("{error} in the output of {self}"),
        }
    }
}

impl From<Output> for Ran {
    fn from(output: Output) -> Self {
        Self::new("a spawned process".to_owned(), output)
    }
}

impl Display for Ran {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}\nexit {}\n{}", self.command, self.code, self.text)
    }
}

/// All subcommands in alphabetical order, with those below them, such as `baseline write`.
pub fn subcommands() -> Vec<String> {
    let manual = run("generate man").exits(0).stdout;
    let names = manual.lines().filter_map(|line| line.strip_prefix("causet\\-")?.strip_suffix("(1)"));

    let mut all = Vec::new();
    for name in names.filter(|name| *name != "help") {
        all.push(name.to_owned());
        let help = run(&[name, "--help"]).exits(0).stdout;
        let list = help.lines().skip_while(|line| *line != "Commands:").skip(1).take_while(|line| !line.is_empty());
        let inner = list.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
        all.extend(inner.filter(|inner| !["", "help"].contains(inner)).map(|inner| format!("{name} {inner}")));
    }
    all.sort();
    all
}
