//! Finds and reads causet.toml, and gives the position of each error.

use super::{Check, Config, words};
use causet_formats::ReadOptions;
use causet_formats::edited::{self, TomlDialect, TomlError};
use causet_report::outcome::InputError;
use std::ops::Range;
use std::path::{Path, PathBuf};
use toml::Spanned;

/// The file's name.
pub const FILE_NAME: &str = "causet.toml";

/// Where shells name standard input and `<(…)`.
const DESCRIPTOR_FOLDERS: [&str; 3] = ["/dev", "/dev/fd", "/proc/self/fd"];

const DIALECT: TomlDialect =
    TomlDialect { repeatable: &["check", "expect", "suppress", "extract.rule", "rule"], normalize: words::normalize };

/// A configuration, with its text to find the positions of errors.
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The file's name in messages.
    pub path: PathBuf,
    text: String,
    /// The content of the file.
    pub config: Config,
    /// `--ignore-field`.
    pub ignored_fields: Vec<String>,
}

/// The file in this folder or the nearest folder above it, with a relative path (`../causet.toml`).
pub fn find(folder: &Path) -> Option<PathBuf> {
    let mut up = PathBuf::new();
    for ancestor in folder.ancestors() {
        if ancestor.join(FILE_NAME).is_file() {
            return Some(up.join(FILE_NAME));
        }
        up.push("..");
    }
    None
}

/// Reads the file.
pub fn load(path: &Path) -> Result<Loaded, InputError> {
    let text = edited::read_text(path).map_err(|error| error.in_file(path.display().to_string()))?;
    parse(path, text)
}

/// Parses the text of a configuration.
pub fn parse(path: &Path, text: String) -> Result<Loaded, InputError> {
    let text = edited::normalized(text);
    let mut config: Config = DIALECT.parse(&text).map_err(|TomlError { position, message }| InputError {
        path: path.display().to_string(),
        position: Some(position),
        message,
    })?;

    config.checks.iter_mut().for_each(Check::move_level_to_properties);
    Ok(Loaded { path: path.to_owned(), text, config, ..Loaded::default() })
}

impl Loaded {
    /// Whether the gate has anything to check.
    pub fn asks_for_verdict(&self) -> bool {
        let Config { checks, expectations, analyze, .. } = &self.config;
        !checks.is_empty()
            || !expectations.is_empty()
            || analyze.is_some()
            || self.config.races.is_some()
            || self.folder().join(causet_report::outcome::Expectation::STRUCTURE).exists()
    }

    /// Makes inputs be read with `[history]`, `[spans]` and `unknown-fields`.
    pub fn set_mappings(&self, reading: &mut ReadOptions) {
        reading.mapping = self.config.history.clone();
        reading.spans = self.config.spans.clone();
        reading.unknown_fields = self.config.unknown_fields;
        reading.ignored_fields.clone_from(&self.ignored_fields);
    }

    /// The folder that inputs are relative to; empty if it is the working folder, as for a pipe.
    pub fn folder(&self) -> &Path {
        let has_files = |folder: &&Path| !DESCRIPTOR_FOLDERS.iter().any(|known| *folder == Path::new(known));
        self.path.parent().filter(has_files).unwrap_or(Path::new(""))
    }

    /// The start of a byte range of the file, as `line 3, column 9`.
    pub fn position(&self, span: &Range<usize>) -> String {
        edited::position(&self.text, span.start)
    }

    /// The line of the start of a byte range, from 1.
    pub fn line(&self, span: &Range<usize>) -> u64 {
        self.text[..self.text.floor_char_boundary(span.start)].matches('\n').count() as u64 + 1
    }

    /// An error at a byte range of the file.
    pub fn error(&self, span: &Range<usize>, message: impl Into<String>) -> InputError {
        let position = (!self.text.is_empty()).then(|| self.position(span));
        InputError { path: self.path.display().to_string(), position, message: message.into() }
    }

    /// An error at a byte offset in a string value of the file.
    pub fn error_within(&self, text: &Spanned<String>, at: usize, message: &str) -> InputError {
        let span = text.span();
        // If the string has no escapes, the offset in the string is also an offset in the file.
        let inside = [1, 3].into_iter().find(|&quotes| {
            let body = self.text.get(span.start + quotes..span.end.saturating_sub(quotes));
            body.is_some_and(|body| body == text.as_ref())
        });
        match inside {
            Some(quotes) => self.error(&(span.start + quotes + at..span.end), message),
            None => self.error(&span, format!("{message} (at byte {at} of the text)")),
        }
    }
}
