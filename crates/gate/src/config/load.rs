//! Finds and reads causet.toml, and gives the position of each error.

use super::Config;
use super::document::{self, Document, LATER_KEYS, LaterCheckKeys};
use super::private::PrivateSection;
use crate::external::ModelProgram;
use crate::formats::{HistoryMapping, ReadOptions, Source, SpanMapping, UnknownFields};
use crate::outcome::InputError;
use std::io::Read;
use std::ops::Range;
use std::path::{Path, PathBuf};
use toml::Spanned;

/// The file's name.
pub const FILE_NAME: &str = "causet.toml";

/// A configuration, with its text to find the positions of errors.
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The file's name in messages.
    pub path: PathBuf,
    text: String,
    /// The content of the file.
    pub config: Config,
    /// `[private]`.
    #[doc(hidden)]
    pub private: PrivateSection,
    /// `[history]`.
    pub history: HistoryMapping,
    /// `[spans]`.
    pub spans: SpanMapping,
    /// `unknown-fields`, or the option that replaces it.
    #[doc(hidden)]
    pub unknown_fields: UnknownFields,
    /// `--ignore-field`.
    #[doc(hidden)]
    pub ignored_fields: Vec<String>,
    /// `[races]`.
    #[doc(hidden)]
    pub races: Option<super::races::RacesSection>,
    /// `[run]`.
    #[doc(hidden)]
    pub run: super::run::RunSection,
    /// By suppression: its `object`.
    #[doc(hidden)]
    pub suppressed_objects: Vec<Option<String>>,
    /// By check.
    #[doc(hidden)]
    pub later: Vec<LaterCheckKeys>,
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
    let fail = |position, message| InputError { path: path.display().to_string(), position, message };
    let mut bytes = Vec::new();
    // It may be UTF-16, which PowerShell writes.
    let read = Source::open(path).and_then(|mut source| source.read_to_end(&mut bytes));
    read.map_err(|error| fail(None, error.to_string()))?;
    let text = String::from_utf8(bytes).map_err(|error| {
        let at = error.utf8_error().valid_up_to();
        fail(Some(format!("byte {at}")), "invalid UTF-8; save the file as UTF-8".to_owned())
    })?;
    parse(path, text)
}

/// Parses the text of a configuration.
pub fn parse(path: &Path, text: String) -> Result<Loaded, InputError> {
    let text = if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text };
    let loaded = Loaded { path: path.to_owned(), text, ..Loaded::default() };
    match document::parse(&loaded.text) {
        Ok(Document { config, private, races, run, suppressed_objects, history, spans, unknown_fields, later }) => {
            Ok(Loaded {
                config,
                private,
                races,
                run,
                suppressed_objects,
                history,
                spans,
                unknown_fields,
                later,
                ..loaded
            })
        }
        Err(error) => {
            let span = error.span().unwrap_or(0..0);
            let at = loaded.text.get(span.start..).unwrap_or_default();
            let line = loaded.text.lines().nth(loaded.line(&span) as usize - 1).unwrap_or_default();
            let pasted =
                PASTED.iter().find(|(chars, _)| line.contains(*chars)).map(|(_, advice)| format!("; {advice}"));
            Err(loaded.error(&span, explain(error.message(), at) + &pasted.unwrap_or_default()))
        }
    }
}

/// Characters that come with text from a web page or a chat, and are hard to see.
const PASTED: [(&[char], &str); 3] = [
    (&['\u{a0}', '\u{202f}', '\u{3000}'], "the line has a no-break or wide space, which is no space in TOML"),
    (&['“', '”', '‘', '’'], "the line has curly quotes; use straight ones"),
    (&['`'], "if this is a fence of Markdown, remove it"),
];

/// What the TOML library says it expects, and the terms that users of TOML know.
const EXPECTED: [(&str, &str); 9] = [
    ("a string or a list", "a text in quotes, or a list such as [\"traces\"]"),
    ("a table or a list of tables", "a table, or a list of tables such as [[check]]"),
    ("struct ", "a table, such as { name = 1 }"),
    ("a sequence", "a list in brackets, such as [\"traces\"]"),
    ("a string", "a text in quotes"),
    ("a boolean", "true or false"),
    ("u64", "a whole number, 0 or more"),
    ("f64", "a number"),
    ("a map", "a table, such as { name = 1 }"),
];

/// The sections that can be repeated, as they end in the file.
const REPEATABLE: [&str; 5] = ["check]", "expect]", "suppress]", "extract.rule]", "rule]"];

/// Rewrites a message of the TOML library about the text `at` a position, with a suggestion for a misspelled word.
fn explain(message: &str, at: &str) -> String {
    if message.trim() == "duplicate key" && REPEATABLE.iter().any(|section| at.starts_with(section)) {
        return "duplicate section; to repeat it, write it in double brackets, such as [[check]]".to_owned();
    }
    let wrong = message.strip_prefix("invalid type: ").or_else(|| message.strip_prefix("invalid value: "));
    if let Some((found, expected)) = wrong.and_then(|wrong| wrong.rsplit_once(", expected "))
        && let Some((_, known)) = EXPECTED.iter().find(|(theirs, _)| expected.trim().starts_with(theirs))
    {
        return match (found, *known) {
            ("map", _) if at.starts_with("[[") => {
                "this section can't be repeated; write it in single brackets".to_owned()
            }
            (found, known) => {
                format!("expected {known}, found {}", found.replace("map", "a table").replace("sequence", "a list"))
            }
        };
    }
    let quoted: Vec<&str> = message.split('`').skip(1).step_by(2).collect();
    let is_unknown = message.starts_with("unknown field") || message.starts_with("unknown variant");
    match quoted.split_first() {
        Some((word, known)) if is_unknown => {
            let what = if message.starts_with("unknown field") { "key" } else { "value" };
            let later = LATER_KEYS.iter().filter(|(beside, _)| known.contains(beside)).map(|(_, key)| *key);
            format!("unknown {what} `{word}`{}", crate::registry::suggest(word, known.iter().copied().chain(later)))
        }
        _ => message.trim().replace('\n', "; "),
    }
}

impl Loaded {
    /// Whether the gate has anything to check.
    #[doc(hidden)]
    pub fn asks_for_verdict(&self) -> bool {
        let Config { checks, expectations, analyze, .. } = &self.config;
        !checks.is_empty()
            || !expectations.is_empty()
            || analyze.is_some()
            || self.races.is_some()
            || self.folder().join(crate::outcome::Expectation::STRUCTURE).exists()
    }

    /// Makes inputs be read with `[history]`, `[spans]` and `unknown-fields`.
    #[doc(hidden)]
    pub fn set_mappings(&self, reading: &mut ReadOptions) {
        reading.mapping = self.history.clone();
        reading.spans = self.spans.clone();
        reading.unknown_fields = self.unknown_fields;
        reading.ignored_fields.clone_from(&self.ignored_fields);
    }

    /// Whether the inputs of the `[[check]]` with this index are one history.
    pub fn merges(&self, check: usize) -> bool {
        self.later.get(check).is_some_and(|later| later.merge == Some(true))
    }

    /// The program that is the model of the `[[check]]` with this index, if it has one.
    #[doc(hidden)]
    pub fn program(&self, check: usize) -> Option<ModelProgram> {
        let (later, model) = (self.later.get(check), self.config.checks.get(check)?.model.as_ref());
        let mut program = match later.and_then(|later| later.model_command.as_ref()) {
            Some(command) => ModelProgram::command(command.as_ref(), self.folder()),
            None => ModelProgram::python(
                self.folder().join(model.map(Spanned::as_ref).filter(|model| ModelProgram::is_python(model))?),
            ),
        };
        let timeout = later.and_then(|later| later.model_timeout.as_ref());
        program.timeout = timeout.map_or(program.timeout, |timeout| timeout.as_ref().value);
        Some(program)
    }

    /// The folder that inputs are relative to; empty if it is the working folder.
    pub fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new(""))
    }

    /// The start of a byte range of the file, as `line 3, column 9`.
    pub fn position(&self, span: &Range<usize>) -> String {
        let before = &self.text[..self.text.floor_char_boundary(span.start)];
        let line = before.matches('\n').count() + 1;
        let column = before[before.rfind('\n').map_or(0, |at| at + 1)..].chars().count() + 1;
        format!("line {line}, column {column}")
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
