//! The common part of all registry entries.
//!
//! Formats, models, detectors and others are lists whose items have an [`Entry`]. `causet list`, `causet explain`, the
//! manual's tables and the tests are derived from these lists.

/// Describes an entry of a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its name on the command line and in reports: kebab-case, unique in its registry.
    pub id: &'static str,
    /// One line, without a full stop.
    pub summary: &'static str,
    /// The whole documentation, in Markdown.
    pub documentation: &'static str,
    /// A small example: a snippet of input, or a command line.
    pub example: &'static str,
}

impl Entry {
    /// An entry whose file has a line with the summary, the lines of the example, an empty line, and the documentation.
    pub const fn documented(id: &'static str, file: &'static str) -> Self {
        let (summary, rest) = after(1, file);
        let (example, documentation) = after(2, rest);
        let (example, _) = example.split_at(example.len() - 1);
        Self { id, summary: summary.trim_ascii_end(), documentation, example }
    }
}

/// Splits a text after the first line feeds of this number in a row.
const fn after(feeds: usize, text: &str) -> (&str, &str) {
    let (mut at, mut found) = (0, 0);
    while found < feeds {
        found = if text.as_bytes()[at] == b'\n' { found + 1 } else { 0 };
        at += 1;
    }
    text.split_at(at)
}
