//! Decides whether an output may replace the file of its name. An output replaces neither an input, nor recorded data of another
//! kind than its own: `--witness *.jsonl` would otherwise destroy the first history.

use causet_formats::Format;
use causet_formats::input::{self, InputPlace};
use causet_report::outcome::Report;
use std::fmt;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// What is to be written to a file.
#[derive(Clone, Copy)]
pub enum OutputKind {
    /// A report in any format.
    Report,
    /// The linearization of a history.
    Witness,
    /// Traces or a history in this format.
    Converted(&'static Format),
    /// Lines of OTLP/JSON, which are appended.
    AppendedSpans,
}

/// Why a file must not be written.
#[derive(Debug, PartialEq, Eq)]
pub enum WouldReplace {
    /// The same command reads it.
    Input(PathBuf),
    /// It has traces or a history in the format with this id.
    Data(PathBuf, &'static str),
    /// It is no witness, and may be a history with custom field names.
    Unrecognized(PathBuf),
}

impl fmt::Display for WouldReplace {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Input(path) => write!(to, "{} is an input", path.display()),
            Self::Data(path, format) => write!(to, "{} has recorded data ({format})", path.display()),
            Self::Unrecognized(path) => write!(to, "{} is not a witness", path.display()),
        }
    }
}

impl std::error::Error for WouldReplace {}

impl OutputKind {
    /// Checks that writing to `path` loses nothing but the output of an earlier run. `inputs` is only called if the file exists.
    ///
    /// # Errors
    /// What would be lost.
    pub fn check(self, path: &Path, inputs: impl FnOnce() -> Vec<InputPlace>) -> Result<(), WouldReplace> {
        // Devices and pipes have no content.
        if !path.metadata().is_ok_and(|about| about.is_file() && about.len() > 0) {
            return Ok(());
        }

        let format = input::recorded(path);
        let is_input = |place: &InputPlace| match place {
            // A report in a directory of inputs is skipped when that is read again.
            InputPlace::File { named: false, .. } if matches!(self, Self::Report) && format.is_none() => false,
            InputPlace::File { path: input, .. } => is_same_file(input, path),
            InputPlace::Stdin => is_same_file(Path::new("/dev/stdin"), path),
            _ => false,
        };
        if inputs().iter().any(is_input) {
            return Err(WouldReplace::Input(path.to_owned()));
        }

        match (self, format) {
            (Self::Witness, _) if is_witness(path) => Ok(()),
            (Self::Witness, None) => Err(WouldReplace::Unrecognized(path.to_owned())),
            (Self::Converted(own), Some(format)) if own.entry.id == format => Ok(()),
            (Self::AppendedSpans, Some("otlp-json")) if !input::is_compressed(path) => Ok(()),
            (_, Some(format)) => Err(WouldReplace::Data(path.to_owned(), format)),
            (_, None) => Ok(()),
        }
    }
}

/// The inputs from which a report has spans or operations. One in an archive or a backend has the path of no file.
pub fn places_read(report: &Report) -> Vec<InputPlace> {
    let read = report.inputs.iter().filter(|input| input.spans > 0 || input.operations > 0);
    read.map(|input| InputPlace::File { path: PathBuf::from(&input.path), named: true, goes_on: false }).collect()
}

/// A witness can be read as a history, but only it has these fields, in this order.
fn is_witness(path: &Path) -> bool {
    // The values of the first operation lie between them.
    const MAX_HEAD_BYTES: u64 = 1 << 20;

    let mut head = Vec::new();
    if File::open(path).and_then(|file| file.take(MAX_HEAD_BYTES).read_to_end(&mut head)).is_err() {
        return false;
    }

    let head = String::from_utf8_lossy(&head);
    let line = head.lines().next().unwrap_or_default();
    let is_cut = line.len() as u64 >= MAX_HEAD_BYTES;
    let has_end = [",\"call_ns\":", ",\"return_ns\":", ",\"span_id\":"].iter().all(|field| line.contains(field));
    line.starts_with("{\"index\":") && line.contains(",\"process\":") && (has_end || is_cut)
}

#[cfg(unix)]
fn is_same_file(one: &Path, other: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    let identity = |path: &Path| path.metadata().ok().map(|about| (about.dev(), about.ino()));
    identity(one).is_some_and(|one| Some(one) == identity(other))
}

#[cfg(not(unix))]
fn is_same_file(one: &Path, other: &Path) -> bool {
    one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}
