//! Files that people edit: causet.toml, cluster files, schedules, snapshots and baselines.
//!
//! All of them are read here, so that they accept the same encodings and line endings, and report mistakes in the same words.

mod messages;

use crate::Source;
use crate::stream::encoding::{WRONG_ENCODING, is_utf_16_without_mark};
use causet_report::outcome::InputError;
use serde::de::DeserializeOwned;
use std::fmt;
use std::io::{self, Read};
use std::path::Path;
use toml::de::{DeTable, Deserializer};

/// Why a file can't be read as text.
#[derive(Debug)]
pub enum TextFileError {
    Io(io::Error),
    Encoding { byte: usize },
}

impl TextFileError {
    pub fn is_not_found(&self) -> bool {
        matches!(self, Self::Io(error) if error.kind() == io::ErrorKind::NotFound)
    }

    pub fn in_file(&self, path: String) -> InputError {
        match self {
            Self::Io(error) => InputError { path, position: None, message: error.to_string() },
            Self::Encoding { byte } => {
                InputError { path, position: Some(format!("byte {byte}")), message: WRONG_ENCODING.to_owned() }
            }
        }
    }
}

impl fmt::Display for TextFileError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Io(error) => write!(out, "{error}"),
            Self::Encoding { byte } => write!(out, "byte {byte}: {WRONG_ENCODING}"),
        }
    }
}

/// The [normalized] text of a file in UTF-8, or in the UTF-16 that PowerShell writes.
pub fn read_text(path: &Path) -> Result<String, TextFileError> {
    let mut source = Source::open(path).map_err(TextFileError::Io)?;
    let (start, mut bytes) = (source.offset() as usize, Vec::new());
    source.read_to_end(&mut bytes).map_err(TextFileError::Io)?;
    // The first part of such a file may well be valid, and demand less than the whole.
    if let Some((_, reason)) = source.damage() {
        return Err(TextFileError::Io(io::Error::other(reason.clone())));
    }

    if is_utf_16_without_mark(&bytes) {
        return Err(TextFileError::Encoding { byte: 0 });
    }

    let text = String::from_utf8(bytes);
    text.map(normalized).map_err(|error| TextFileError::Encoding { byte: start + error.utf8_error().valid_up_to() })
}

/// A text with line feeds as its line endings.
pub fn normalized(text: String) -> String {
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text }
}

/// A byte offset in a text, as `line 3, column 9`.
pub fn position(text: &str, offset: usize) -> String {
    let before = &text[..text.floor_char_boundary(offset)];
    let line = before.matches('\n').count() + 1;
    let column = before[before.rfind('\n').map_or(0, |at| at + 1)..].chars().count() + 1;
    format!("line {line}, column {column}")
}

/// A mistake in a TOML file. Unlike the parser's own error it does not quote the line, which may contain a password.
#[derive(Debug)]
pub struct TomlError {
    pub position: String,
    pub message: String,
}

impl fmt::Display for TomlError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {}", self.position, self.message)
    }
}

/// What is particular to one kind of TOML file.
pub struct TomlDialect {
    /// The sections that may be written several times, in double brackets.
    pub repeatable: &'static [&'static str],
    /// Rewrites the document before it is deserialized.
    pub normalize: fn(&mut DeTable<'_>),
}

impl TomlDialect {
    pub fn parse<T: DeserializeOwned>(&self, text: &str) -> Result<T, TomlError> {
        let mut document = DeTable::parse(text).map_err(|error| self.explained(&error, text))?;
        (self.normalize)(document.get_mut());
        T::deserialize(Deserializer::from(document)).map_err(|error| self.explained(&error, text))
    }

    fn explained(&self, error: &toml::de::Error, text: &str) -> TomlError {
        let offset = text.floor_char_boundary(error.span().map_or(0, |span| span.start));
        let (before, rest) = text.split_at(offset);
        let line = text.lines().nth(before.matches('\n').count()).unwrap_or_default();

        TomlError {
            position: position(text, offset),
            message: messages::explain(error.message(), line, rest, self.repeatable),
        }
    }
}

/// Parses a TOML file that needs no [`TomlDialect`].
pub fn parse_toml<T: DeserializeOwned>(text: &str) -> Result<T, TomlError> {
    TomlDialect { repeatable: &[], normalize: |_| {} }.parse(text)
}
