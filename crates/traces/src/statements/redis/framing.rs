//! Splits the text of a span into commands.
//!
//! Clients join the commands of a pipeline with line feeds or with `; `, and do not quote the values that contain either. So only
//! the other attributes of the span can tell a pipeline from a single command.

use super::line::CommandLine;
use crate::semconv;
use crate::statements::databases::text;
use crate::store::{Any, SpanStore, StoredSpan, Sym};

/// What the attributes of a span say about the structure of its text.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(crate) struct Framing {
    /// Whether the span is a pipeline or a transaction, or a part of one.
    pub is_grouped: bool,
    pub is_in_transaction: bool,
    /// The number of commands.
    pub batch_size: Option<usize>,
    /// The number of words in a single command.
    word_count: Option<usize>,
}

/// The commands in the text of a span.
#[derive(Default)]
pub(crate) struct SpanCommands {
    pub lines: Vec<CommandLine>,
    /// Whether white space inside a value may have been taken for a separator.
    pub is_ambiguous: bool,
}

/// The attributes that determine a [`Framing`], as symbols of a store.
pub(crate) struct FramingKeys {
    operation: Vec<Sym>,
    batch_size: Vec<Sym>,
    word_count: Vec<Sym>,
}

impl FramingKeys {
    pub(crate) fn new(store: &SpanStore) -> Self {
        Self {
            operation: store.keys(semconv::DB_OPERATION),
            batch_size: store.keys(semconv::DB_BATCH_SIZE),
            word_count: store.keys(&["db.redis.args_length"]),
        }
    }

    pub(crate) fn of(&self, span: StoredSpan<'_>) -> Framing {
        let operation = span.store().text(text(span, &self.operation).unwrap_or_default());
        let prefix = operation.split(' ').next().unwrap_or_default();
        let names_group = ["MULTI", "PIPELINE", "BATCH"].iter().any(|word| prefix.eq_ignore_ascii_case(word));

        let batch_size = count(span, &self.batch_size);
        Framing {
            is_grouped: names_group || batch_size.is_some(),
            is_in_transaction: prefix.eq_ignore_ascii_case("MULTI"),
            batch_size,
            word_count: count(span, &self.word_count),
        }
    }
}

fn count(span: StoredSpan<'_>, keys: &[Sym]) -> Option<usize> {
    match keys.iter().find_map(|key| span.attribute(*key))? {
        Any::Double(number) => (number >= 0.0).then_some(number as usize),
        value => usize::try_from(span.store().integer(value)?).ok(),
    }
}

impl Framing {
    pub(crate) fn split(self, text: &str) -> SpanCommands {
        let Some(whole) = CommandLine::parse(text) else { return SpanCommands::default() };
        let has_lines = text.trim().contains('\n');
        let by_line = || -> Vec<CommandLine> { text.lines().filter_map(CommandLine::parse).collect() };

        if self.is_grouped {
            let lines = if has_lines { by_line() } else { CommandLine::parse_batch(text) };
            return SpanCommands { lines, is_ambiguous: false };
        }
        match self.word_count {
            Some(words) => SpanCommands { is_ambiguous: words != whole.length(), lines: vec![whole] },
            // Either a pipeline, or a value with a line feed.
            None if has_lines && whole.name != "EVAL" => SpanCommands { lines: by_line(), is_ambiguous: true },
            None => SpanCommands { lines: vec![whole], is_ambiguous: false },
        }
    }
}
