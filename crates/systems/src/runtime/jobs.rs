//! The command `MAPREDUCE`: divides files into the tasks of a job, and puts the job's output in its place.

use super::clients::Session;
use super::commands::Replied;
use super::resp::Frame;
use super::tasks::{FAILED, Split, inside};
use crate::algorithms::mapreduce::external::MARK;
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// A map task reads at least this many bytes of a file, and more if there would be more tasks than this.
const SMALLEST_SPLIT: u64 = 8 << 20;
const MOST_SPLITS: u64 = 512;
const MOST_FILES: usize = 10_000;

impl Session {
    /// Runs a job on a file or on the files of a folder. Returns the names of the output files.
    pub(super) async fn map_reduce(&mut self, input: &[u8], folder: &[u8]) -> Replied {
        let root =
            self.gateway.files.clone().ok_or("ERR jobs on files need `causet serve mapreduce --files FOLDER`")?;
        let name = |word: &[u8]| String::from_utf8(word.to_vec()).map_err(|_| "ERR a name is not UTF-8".to_owned());
        let job = Job { root, input: name(input)?, output: name(folder)? };
        let (job, text) = blocking(move || job.plan().map(|text| (job, text))).await?;
        let result = self.perform(ClientOperation::new("count", None, Value::str(&text))).await;
        let parts = blocking(move || job.finish(result)).await?;
        Ok(Frame::List(parts.iter().map(|part| Frame::text(part)).collect()))
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> Result<T, String> {
    let result = tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| Err(io::Error::other(error)));
    result.map_err(|error| format!("ERR {error}"))
}

/// The shared folder, and the names in it that a client gave.
struct Job {
    root: PathBuf,
    input: String,
    output: String,
}

fn named(name: &str) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::other(format!("{name}: {error}"))
}

impl Job {
    fn temporary(&self) -> String {
        format!("{}/_temporary", self.output)
    }

    /// The input files with their sizes. As in Hadoop, those of a folder whose names begin with `_` or `.` are left out.
    fn files(&self) -> io::Result<Vec<(String, u64)>> {
        let path = inside(&self.root, &self.input)?;
        if !path.is_dir() {
            return Ok(vec![(self.input.clone(), fs::metadata(path)?.len())]);
        }
        let mut files = Vec::new();
        for entry in fs::read_dir(path)? {
            let name = entry?.file_name().into_string().map_err(|_| io::Error::other("a name is not UTF-8"))?;
            if !name.starts_with(['_', '.']) {
                let file = format!("{}/{name}", self.input);
                let about = fs::metadata(inside(&self.root, &file)?)?;
                if !about.is_file() {
                    return Err(io::Error::other(format!("{name} is not a file")));
                }
                files.push((file, about.len()));
            }
        }
        if !(1..=MOST_FILES).contains(&files.len()) {
            return Err(io::Error::other(format!("expected 1 to {MOST_FILES} files")));
        }
        files.sort();
        Ok(files)
    }

    /// Creates the output folder, which must be new, and returns the text of the job.
    fn plan(&self) -> io::Result<String> {
        let files = self.files().map_err(named(&self.input))?;
        let folder = inside(&self.root, &self.output).map_err(named(&self.output))?;
        fs::create_dir(&folder)
            .and_then(|()| fs::create_dir(folder.join("_temporary")))
            .map_err(named(&self.output))?;
        let size = SMALLEST_SPLIT.max(files.iter().map(|(_, size)| size).sum::<u64>() / MOST_SPLITS);
        let mut text = MARK.to_owned();
        for (file, length) in files {
            for start in (0..length.max(1)).step_by(size as usize) {
                let split =
                    Split { file: file.clone(), start, end: length.min(start + size), folder: self.temporary() };
                put!(text, "{}", serde_json::to_string(&split)?);
            }
        }
        Ok(text)
    }

    /// Keeps the output of the attempts that count, and removes everything else.
    fn finish(&self, result: Result<Value, String>) -> io::Result<Vec<String>> {
        let folder = inside(&self.root, &self.output)?;
        let parts = result.map_err(io::Error::other).and_then(|files| self.keep(&files, &folder));
        // Attempts that still run lose their folder first, so that they can't add to it.
        let _ = fs::rename(folder.join("_temporary"), folder.join("_removed"));
        let _ = fs::remove_dir_all(folder.join("_removed"));
        if parts.is_err() {
            let _ = fs::remove_dir(&folder);
        }
        parts
    }

    fn keep(&self, files: &Value, folder: &Path) -> io::Result<Vec<String>> {
        let Value::Map(files) = files else { return Err(io::Error::other("the job has no output")) };
        let files = || files.iter().filter_map(|(file, _)| file.as_str());
        if let Some(why) = files().find_map(|file| file.strip_prefix(FAILED)) {
            return Err(io::Error::other(format!("the job failed: {why}")));
        }
        let mut parts = Vec::new();
        for file in files() {
            let part = Path::new(file).file_stem().unwrap_or_default();
            fs::rename(inside(&self.root, file)?, folder.join(part))?;
            parts.push(format!("{}/{}", self.output.trim_end_matches('/'), part.display()));
        }
        fs::File::create(folder.join("_SUCCESS"))?;
        causet_formats::durable::sync_folder(folder).map(|()| parts)
    }
}
