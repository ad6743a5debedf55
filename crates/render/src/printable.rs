//! Makes names and messages from the input safe for a terminal: replaces characters that would break the layout,
//! reverse the text direction, or control the terminal.

use causet_report::outcome::{Report, Why};
use serde_json::Value;
use std::borrow::Cow;

/// Whether a character is unsafe in a line of text.
pub(super) fn is_wild(c: char) -> bool {
    let sets_direction =
        matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c.is_control() || sets_direction || matches!(c, '\u{2028}' | '\u{2029}')
}

/// A text without the escape sequences that set colors (ECMA-48, SGR), which error messages often contain.
fn without_colors(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix('m') {
            Some(rest) => plain += rest,
            None => plain.extend(["\u{1b}[", part]),
        }
    }
    plain
}

/// Removes colors from a text, and replaces other unsafe characters: line ends and tabs by spaces. Returns whether there were any.
pub fn tame(text: &mut String) -> bool {
    let wild = text.contains(is_wild);
    if wild {
        let tamed = |c| match c {
            '\n' | '\r' | '\t' => ' ',
            c if is_wild(c) => '\u{fffd}',
            c => c,
        };
        *text = without_colors(text).chars().map(tamed).collect();
    }
    wild
}

/// The report with all its texts made safe. It works on the serialized report, so that it covers every field.
pub(super) fn printable(report: &Report) -> Cow<'_, Report> {
    // JSON escapes control characters, so that most reports need no second look.
    let json = report.to_pretty_json();
    let has_control = ["\\b", "\\f", "\\n", "\\r", "\\t", "\\u"].iter().any(|escape| json.contains(escape));
    if !has_control && !json.contains(|c| c != '\n' && is_wild(c)) {
        return Cow::Borrowed(report);
    }

    report.with_edited_texts(&tame_all).map_or(Cow::Borrowed(report), Cow::Owned)
}

pub(super) fn printable_why(why: &Why) -> Cow<'_, Why> {
    why.with_edited_texts(&tame_all).map_or(Cow::Borrowed(why), Cow::Owned)
}

fn tame_all(value: &mut Value) -> bool {
    // Visit every item: `any` would stop at the first.
    match value {
        Value::String(text) => tame(text),
        Value::Array(items) => items.iter_mut().fold(false, |wild, item| tame_all(item) | wild),
        Value::Object(fields) => {
            // The values of operations can be maps, whose keys come from the input too.
            let has_wild_name = fields.keys().any(|name| name.contains(is_wild));
            if has_wild_name {
                for (mut name, field) in std::mem::take(fields) {
                    tame(&mut name);
                    fields.insert(name, field);
                }
            }
            fields.values_mut().fold(has_wild_name, |wild, field| tame_all(field) | wild)
        }
        _ => false,
    }
}
