//! The map and reduce tasks of jobs on files. Programs read and write lines, whose key ends at the first tab, as in Hadoop
//! Streaming. A task holds its data in memory.

use crate::algorithms::mapreduce::external::Order;
use crate::node::{codec, guarded};
use causet_checkers::beginning;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Component, Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;

/// In place of the name of a file: the task failed, for the reason that follows.
pub(super) const FAILED: &str = "\u{1}";

/// What a job computes. A task may be executed several times, and any of the results counts.
pub trait MapReduceProgram: Send + Sync {
    /// Turns some whole lines of the input into lines `key<TAB>value`.
    ///
    /// # Errors
    /// The job fails with this error.
    fn map(&self, lines: &[u8]) -> io::Result<Vec<u8>>;

    /// Turns all such lines of some keys, sorted by key, into a part of the output.
    ///
    /// # Errors
    /// The job fails with this error.
    fn reduce(&self, lines: &[u8]) -> io::Result<Vec<u8>>;
}

/// Counts words: everything between other characters than letters, in lower case.
#[derive(Clone, Copy, Debug)]
pub struct WordCount;

fn counts(words: impl IntoIterator<Item = (impl std::fmt::Display, u64)>) -> Vec<u8> {
    let mut text = String::new();
    words.into_iter().for_each(|(word, count)| put!(text, "{word}\t{count}"));
    text.into_bytes()
}

impl MapReduceProgram for WordCount {
    fn map(&self, lines: &[u8]) -> io::Result<Vec<u8>> {
        let (text, mut words) = (String::from_utf8_lossy(lines), foldhash::HashMap::<&str, u64>::default());
        for word in text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()) {
            *words.entry(word).or_default() += 1;
        }
        Ok(counts(words.into_iter().map(|(word, count)| (word.to_lowercase(), count))))
    }

    fn reduce(&self, lines: &[u8]) -> io::Result<Vec<u8>> {
        let (text, mut words) = (String::from_utf8_lossy(lines), BTreeMap::<&str, u64>::new());
        for (word, count) in text.lines().filter_map(|line| line.split_once('\t')) {
            *words.entry(word).or_default() += count.parse::<u64>().map_err(io::Error::other)?;
        }
        Ok(counts(words))
    }
}

/// Two commands of the shell, which read standard input and write standard output.
#[derive(Clone, Debug)]
pub struct ShellProgram {
    map: String,
    reduce: String,
}

impl ShellProgram {
    /// A program of these commands.
    pub fn new(map: impl Into<String>, reduce: impl Into<String>) -> Self {
        Self { map: map.into(), reduce: reduce.into() }
    }
}

fn filter(command: &str, input: &[u8]) -> io::Result<Vec<u8>> {
    let (shell, flag) = if cfg!(windows) { ("cmd", "/C") } else { ("sh", "-c") };
    let mut child = Command::new(shell)
        .args([flag, command])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let stdin = child.stdin.take();
    let output = std::thread::scope(|scope| {
        // A command need not read everything.
        scope.spawn(|| stdin.map(|mut stdin| stdin.write_all(input)));
        child.wait_with_output()
    })?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    let said = beginning(errors.lines().last().unwrap_or_default(), 500);
    let colon = if said.is_empty() { "" } else { ": " };
    Err(io::Error::other(format!("`{command}` ended with {}{colon}{said}", output.status)))
}

impl MapReduceProgram for ShellProgram {
    fn map(&self, lines: &[u8]) -> io::Result<Vec<u8>> {
        filter(&self.map, lines)
    }

    fn reduce(&self, lines: &[u8]) -> io::Result<Vec<u8>> {
        filter(&self.reduce, lines)
    }
}

/// The input of a map task: the lines that begin in a range of a file. Its output goes into `folder`.
#[derive(Serialize, Deserialize)]
pub(super) struct Split {
    pub(super) file: String,
    pub(super) start: u64,
    pub(super) end: u64,
    pub(super) folder: String,
}

/// The path of a name in the shared folder. Neither the name nor a link may lead out of it.
pub(super) fn inside(root: &Path, name: &str) -> io::Result<PathBuf> {
    let path = root.join(name);
    let is_plain = Path::new(name).components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir));
    let real = path.ancestors().find_map(|part| part.canonicalize().ok());
    if !is_plain
        || name.starts_with(FAILED)
        || !real.is_some_and(|real| root.canonicalize().is_ok_and(|root| real.starts_with(root)))
    {
        return Err(io::Error::other("it is outside the shared directory"));
    }
    Ok(path)
}

fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n').map(|line| line.strip_suffix(b"\n").unwrap_or(line))
}

fn key(line: &[u8]) -> &[u8] {
    &line[..memchr::memchr(b'\t', line).unwrap_or(line.len())]
}

/// What a worker needs to execute tasks.
#[derive(Clone)]
pub(super) struct Workshop {
    pub(super) files: Option<PathBuf>,
    pub(super) program: Arc<dyn MapReduceProgram>,
}

/// Names of files with their sizes.
type Files = Vec<(String, u64)>;

impl Workshop {
    /// Executes a task, and returns its result as the worker expects it.
    pub(super) fn execute(&self, order: &Order) -> Vec<u8> {
        let result = guarded(|| match order {
            Order::Map { attempt, line, partitions } => {
                self.map(*attempt, &serde_json::from_str(line)?, *partitions as usize)
            }
            Order::Reduce { attempt, partition, inputs } => self.reduce(*attempt, *partition, inputs),
        });
        let files = result.and_then(|result| result.map_err(|error| error.to_string())).unwrap_or_else(|why| {
            let results = if let Order::Map { partitions, .. } = order { *partitions as usize } else { 1 };
            vec![(format!("{FAILED}{why}"), 0); results]
        });
        codec::encode(&files)
    }

    fn path(&self, name: &str) -> io::Result<PathBuf> {
        inside(self.files.as_ref().ok_or_else(|| io::Error::other("a worker was started without --files"))?, name)
    }

    fn save(&self, name: String, bytes: &[u8]) -> io::Result<(String, u64)> {
        let mut file = File::create(self.path(&name)?)?;
        file.write_all(bytes)?;
        file.sync_data()?;
        Ok((name, bytes.len() as u64))
    }

    fn map(&self, attempt: u64, split: &Split, partitions: usize) -> io::Result<Files> {
        let (mut file, mut input) = (BufReader::new(File::open(self.path(&split.file)?)?), Vec::new());
        let mut start = split.start;
        if start > 0 {
            file.seek(SeekFrom::Start(start - 1))?;
            start += (file.skip_until(b'\n')? as u64).saturating_sub(1);
        }
        file.by_ref().take(split.end.saturating_sub(start)).read_to_end(&mut input)?;
        if input.last().is_some_and(|last| *last != b'\n') {
            file.read_until(b'\n', &mut input)?;
        }
        let mut parts = vec![Vec::new(); partitions];
        for line in lines(&self.program.map(&input)?) {
            let part = &mut parts[crc32c::crc32c(key(line)) as usize % partitions];
            part.extend(line);
            part.push(b'\n');
        }
        parts
            .iter()
            .enumerate()
            .map(|(at, part)| self.save(format!("{}/map-{attempt}-{at}", split.folder), part))
            .collect()
    }

    fn reduce(&self, attempt: u64, partition: u64, inputs: &Files) -> io::Result<Files> {
        let mut all = Vec::new();
        for (name, size) in inputs {
            if let Some(why) = name.strip_prefix(FAILED) {
                return Err(io::Error::other(why));
            }
            let bytes = fs::read(self.path(name)?)?;
            if bytes.len() as u64 != *size {
                return Err(io::Error::other(format!("{name} has {} bytes instead of {size}", bytes.len())));
            }
            all.extend(bytes);
        }
        let mut sorted: Vec<(&[u8], &[u8])> = lines(&all).map(|line| (key(line), line)).collect();
        sorted.sort_unstable();
        let input: Vec<u8> = sorted.into_iter().flat_map(|(_, line)| [line, b"\n"]).flatten().copied().collect();
        let folder = inputs.first().and_then(|(name, _)| name.rsplit_once('/')).map_or("", |(folder, _)| folder);
        Ok(vec![self.save(format!("{folder}/part-{partition:05}.{attempt}"), &self.program.reduce(&input)?)?])
    }
}
