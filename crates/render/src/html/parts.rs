//! What pages are made of: sections, tables, names from the input, and links to spans.

use crate::markup::escape;
use causet_checkers::shorten;
use causet_report::outcome::SpanRef;
use causet_report::units::show_count as count;

/// Maximum length of a name in characters.
pub(super) const NAME: usize = 300;

/// The sections of a page, and the links to them.
#[derive(Default)]
pub(super) struct Page {
    links: String,
    sections: String,
}

/// Whether a section can be folded, and how it begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fold {
    Never,
    Open,
    Closed,
}

impl Page {
    /// Adds a section, unless it is empty. Closed ones have no link.
    pub(super) fn part(&mut self, id: &str, title: &str, fold: Fold, write: impl FnOnce(&mut String)) {
        let mut body = String::new();
        write(&mut body);
        if body.is_empty() {
            return;
        }
        if fold != Fold::Closed {
            put!(self.links, "<a href=\"#{id}\">{title}</a>");
        }
        let open = if fold == Fold::Open { " open" } else { "" };
        match fold {
            Fold::Never => put!(self.sections, "<section id=\"{id}\">\n<h2>{title}</h2>\n{body}</section>"),
            _ => {
                put!(self.sections, "<details id=\"{id}\"{open}><summary><h2>{title}</h2></summary>\n{body}</details>");
            }
        }
    }

    /// Adds a section that the script draws if it has data for it. `plain` writes what is there otherwise.
    pub(super) fn view(&mut self, id: &str, title: &str, has_data: bool, plain: impl FnOnce(&mut String)) {
        self.part(id, title, Fold::Never, |out| {
            plain(out);
            if has_data && out.is_empty() {
                out.push_str("<p class=\"dim\">This view needs scripts.</p>\n");
            }
            if !out.is_empty() {
                *out = format!("<div class=\"plain\">\n{out}</div>\n");
            }
        });
    }

    pub(super) fn finish(self, top: &str) -> String {
        let Self { links, sections } = self;
        format!(
            "<nav id=\"contents\" aria-label=\"sections\">\n{links}</nav>\n<header id=\"top\">\n{top}</header>\n{sections}"
        )
    }
}

/// Makes links to spans. The script leads them to the traces in the page.
#[derive(Clone, Copy, Default)]
pub(crate) struct Links<'a> {
    /// Whether the server of the page has a trace at `/trace/ID`. For an empty id: whether it can look for the trace of a span.
    pub served: Option<&'a dyn Fn(&str) -> bool>,
}

impl Links<'_> {
    /// `trace` may be empty, if only the span is known. The label is markup.
    pub(crate) fn to(self, trace: &str, span: &str, label: &str) -> String {
        let is_served = self.served.is_some_and(|served| served(trace));
        let (trace, span) = (escape(trace), escape(span));
        let href = match is_served {
            true if !trace.is_empty() => format!(" href=\"/trace/{trace}#trace={trace}&amp;span={span}\""),
            true if !span.is_empty() => format!(" href=\"/trace?span={span}\""),
            _ => String::new(),
        };
        format!("<a{href} data-trace=\"{trace}\" data-span=\"{span}\">{label}</a>")
    }

    /// A line with the first examples.
    pub(super) fn examples(self, out: &mut String, spans: &[SpanRef]) {
        let link = |(at, SpanRef { trace_id, span_id, .. }): (usize, &SpanRef)| {
            let label = if at == 0 { format!("span {span_id} of trace {trace_id}") } else { span_id.clone() };
            self.to(trace_id, span_id, &escape(&label))
        };
        let links: Vec<String> = spans.iter().take(3).enumerate().map(link).collect();
        if !links.is_empty() {
            put!(out, "<p class=\"examples\">for example {}</p>", links.join(", "));
        }
    }
}

/// Says how many items are omitted.
pub(super) fn omitted(out: &mut String, shown: usize, all: usize) {
    if all > shown {
        put!(out, "<p class=\"dim\">showing {} of {}</p>", count(shown as u64), count(all as u64));
    }
}

/// Escapes a name or message from the input, and allows line breaks in long words.
pub(crate) fn name(text: &str) -> String {
    let word = |word: &str| match word.len() {
        0..24 => escape(word),
        _ => word.split_inclusive(['/', '.', '_', '-', ':', ',']).map(escape).collect::<Vec<_>>().join("<wbr>"),
    };
    shorten(text, NAME).split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// A value that the script makes a link to the search for `key=value`.
pub(super) fn term(key: &str, value: &str) -> String {
    if value.is_empty() || value.len() > NAME {
        return name(value);
    }
    format!("<a data-key=\"{}\">{}</a>", escape(key), name(value))
}

/// A sentence in which the parts between backticks are shown as code. Each long part loses its middle, so that a long value
/// does not take the rest of the sentence with it.
pub(super) fn prose(text: &str) -> String {
    const MAX_PARTS: usize = 41;

    let parts: Vec<&str> = text.split('`').collect();
    // An unpaired backtick is shown as it is.
    if parts.len().is_multiple_of(2) || parts.len() > MAX_PARTS {
        return escape(&without_middle(text, NAME * 2));
    }

    let mark = |(at, part): (usize, &&str)| match at % 2 {
        0 => escape(&without_middle(part, NAME * 2)),
        _ => format!("<code>{}</code>", escape(&without_middle(part, NAME))),
    };
    parts.iter().enumerate().map(mark).collect()
}

/// Long values tend to differ at their end, so that is kept.
fn without_middle(text: &str, most: usize) -> String {
    if text.chars().nth(most).is_none() {
        return text.to_owned();
    }
    let end = text.char_indices().nth_back(most / 2).map_or(0, |(at, _)| at);
    shorten(text, most / 2) + &text[end..]
}

/// A table with a maximum number of rows, without its empty columns. The first `texts` columns are text, the others
/// numbers. Cells contain markup.
pub(crate) fn table(out: &mut String, columns: &[&str], texts: usize, most: usize, rows: Vec<Vec<String>>) {
    table_with_heads(out, columns, str::to_owned, texts, most, rows);
}

/// The same, with the markup that `head_of` makes of the name of each column.
pub(super) fn table_with_heads(
    out: &mut String,
    columns: &[&str],
    head_of: impl Fn(&str) -> String,
    texts: usize,
    most: usize,
    rows: Vec<Vec<String>>,
) {
    if rows.is_empty() {
        return;
    }
    let class = |at: usize| if at < texts { "" } else { " class=\"num\"" };
    let used: Vec<bool> = (0..columns.len()).map(|at| rows.iter().any(|row| !row[at].is_empty())).collect();
    let head = columns.iter().enumerate().filter(|(at, _)| used[*at]);
    let head: String = head.map(|(at, name)| format!("<th{}>{}</th>", class(at), head_of(name))).collect();
    put!(out, "<div class=\"scroll\"><table class=\"rows\">\n<thead><tr>{head}</tr></thead>");
    let all = rows.len();
    for row in rows.into_iter().take(most) {
        let cell = |(at, cell): (usize, String)| match at < texts {
            true => format!("<td>{cell}</td>"),
            false => format!("<td class=\"num\" data-l=\"{}\">{cell}</td>", columns[at]),
        };
        put!(out, "<tr>{}</tr>", row.into_iter().enumerate().filter(|(at, _)| used[*at]).map(cell).collect::<String>());
    }
    out.push_str("</table></div>\n");
    omitted(out, all.min(most), all);
}
