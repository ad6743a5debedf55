//! Renderers: convert a [`Report`] to text. Each renderer is one file and one line in [`ALL`].
//!
//! A renderer returns one string, which may contain ANSI colors; the caller removes them if they are not wanted. It sees the
//! report and nothing else.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

#[macro_use]
extern crate causet_report;

mod cases;
mod changes;
mod ci;
mod columns;
mod course;
mod csv;
mod filtered;
mod grouping;
mod headline;
mod html;
mod inert;
mod json;
mod lattice;
mod markdown;
mod markup;
mod ndjson;
mod numbers;
mod onsets;
mod opening;
mod pairs;
mod printable;
mod races;
mod servers;
mod style;
mod text;
mod timeline;

pub use cases::{OWN_RULES, OwnRule};
pub use headline::headline;
pub use inert::{Syntax, inert};
pub use json::{SCHEMA_VERSION, schema};
pub use printable::tame;
pub use {
    headline::findings as findings_in_words,
    html::{live, search},
    numbers::moment,
    onsets::{CommonOnset, Onset, announced_summaries},
    text::live::{news, news_as_json},
    text::ruling::last_line,
};

use causet_report::outcome::Report;
use causet_report::registry::Entry;

/// All renderers.
pub static ALL: &[Renderer] = &[
    text::RENDERER,
    json::RENDERER,
    ndjson::RENDERER,
    csv::RENDERER,
    ci::junit::RENDERER,
    ci::sarif::RENDERER,
    ci::github::RENDERER,
    markdown::RENDERER,
    html::RENDERER,
    html::svg::RENDERER,
];

/// Renders reports in one format.
pub struct Renderer {
    /// The renderer's registry entry.
    pub entry: Entry,
    render: fn(&Report, &Look) -> String,
    /// How its text can express a character that must not be there as itself.
    pub syntax: Syntax,
    /// The summary for a CI step in Markdown, if the CI system shows it separately.
    summary: Option<fn(&Report) -> String>,
}

impl Renderer {
    const fn new(id: &'static str, about: &'static str, syntax: Syntax, render: fn(&Report, &Look) -> String) -> Self {
        Self { entry: Entry::documented(id, about), render, syntax, summary: None }
    }

    /// Renders the whole report. The text ends with a line feed.
    pub fn render(&self, report: &Report, look: &Look) -> String {
        (self.render)(report, look)
    }

    /// The summary for a CI step, if this format has one.
    pub fn step_summary(&self, report: &Report) -> Option<String> {
        self.summary.map(|summary| summary(report))
    }
}

/// Display options: how much to show, and the available space.
#[derive(Clone, Copy, Debug)]
pub struct Look {
    /// Width of the terminal in columns; [`usize::MAX`] without a terminal, so that nothing is shortened.
    pub width: usize,
    /// Height of the terminal in lines, to which an overview is fitted; `None`: no limit.
    pub height: Option<u16>,
    /// Maximum number of rows in each table; `None`: all.
    pub limit: Option<usize>,
    /// Maximum number of spans of a trace; `None`: all.
    pub waterfall: Option<usize>,
    /// -1 is quiet, 0 is normal, 1 and more is verbose.
    pub verbosity: i8,
    /// The registries of detectors and properties, for formats that include their descriptions.
    pub rules: fn() -> Vec<Entry>,
}

impl Default for Look {
    fn default() -> Self {
        Self { width: usize::MAX, height: None, limit: Some(15), waterfall: Some(60), verbosity: 0, rules: Vec::new }
    }
}

impl Look {
    /// Whether an analysis is cut down to its first screen: the user has asked for neither details nor a number of rows.
    fn is_brief(&self, report: &Report) -> bool {
        let usual = Self::default();
        report.command == "analyze"
            && report.analysis.trace.is_none()
            && self.verbosity == 0
            && self.limit == usual.limit
            && self.waterfall == usual.waterfall
    }

    /// Whether names are shortened to fit a line.
    fn is_terminal(&self) -> bool {
        self.width < usize::MAX
    }
}

/// An explanation as in the text report, without colors.
pub fn explanation(why: &causet_report::outcome::Why, look: &Look) -> String {
    let mut out = String::new();
    text::why::text(&mut out, &printable::printable_why(why), None, look);
    anstream::adapter::strip_str(&out).to_string()
}

/// The renderer with this id.
pub fn by_id(id: &str) -> Option<&'static Renderer> {
    ALL.iter().find(|renderer| renderer.entry.id == id)
}
