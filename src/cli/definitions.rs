//! The ids that have a row in a table of the reference instead of a page, such as `G1c` and `missing-data`.

use super::topics::{self, Topic};

/// A row whose first cell has the ids that it defines, in backticks, or a term.
pub(super) struct Definition {
    topic: &'static str,
    header: &'static str,
    row: &'static str,
}

/// The topics with the ids that no other page has.
const GLOSSARIES: [&str; 3] = ["concepts", "report-ids", "json-ids"];

fn cells(row: &'static str) -> impl Iterator<Item = &'static str> {
    row.trim_matches('|').split(" |").map(str::trim)
}

impl Definition {
    pub(super) fn ids(&self) -> impl Iterator<Item = &'static str> + use<> {
        let cell = cells(self.row).next().unwrap_or_default();
        cell.split('`').skip(1).step_by(2).chain((!cell.contains('`')).then_some(cell))
    }

    pub(super) fn is_in_glossary(&self) -> bool {
        GLOSSARIES.contains(&self.topic)
    }

    /// The row as a section of Markdown.
    pub(super) fn text(&self) -> String {
        let mut text = String::new();
        for (column, (heading, cell)) in cells(self.header).zip(cells(self.row)).enumerate() {
            if column == 0 {
                put!(text, "# {cell} ({heading})\n");
            } else if !cell.is_empty() {
                put!(text, "- {heading}: {cell}");
            }
        }

        put!(text, "\nSee `causet explain {}`.", self.topic);
        text
    }
}

/// The rows of all tables, those of the glossaries first.
pub(super) fn all() -> Vec<Definition> {
    let mut topics: Vec<&Topic> = topics::ALL.iter().collect();
    topics.sort_by_key(|topic| GLOSSARIES.iter().position(|id| *id == topic.id).unwrap_or(GLOSSARIES.len()));
    let mut definitions = Vec::new();

    for topic in topics {
        let mut table_header = None;
        for row in topic.own_lines() {
            match table_header {
                _ if !row.starts_with('|') => table_header = None,
                None => table_header = Some(row),
                Some(header) if row.starts_with("| `") || header.starts_with("| term |") && row.starts_with("| ") => {
                    definitions.push(Definition { topic: topic.id, header, row });
                }
                Some(_) => {}
            }
        }
    }
    definitions
}

/// The definitions of an id. That of `G1c-realtime` is those of `G1c` and of the suffix `-realtime`.
pub(super) fn of(id: &str) -> Vec<Definition> {
    let whole = exactly(id);
    if whole.is_empty()
        && let Some(at) = id.rfind('-')
    {
        let [mut stem, suffix] = [&id[..at], &id[at..]].map(exactly);
        stem.retain(|row| suffix.iter().any(|suffix| suffix.topic == row.topic));
        if !stem.is_empty() {
            return stem.into_iter().chain(suffix).collect();
        }
    }
    whole
}

fn exactly(id: &str) -> Vec<Definition> {
    all()
        .into_iter()
        .filter(|definition| {
            definition.ids().any(|known| known.replace(' ', "-").eq_ignore_ascii_case(&id.replace(' ', "-")))
        })
        .collect()
}
