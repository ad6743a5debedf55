//! Breaks up workflow commands: CI systems execute what looks like one in a log, wherever it comes from.
//!
//! GitHub Actions, Azure Pipelines and TeamCity execute `##[…]`, `##vso[…]` and `##teamcity[…]` anywhere in a line, and
//! GitHub also a line that begins with `::`. The replacement keeps the meaning in JSON and markup.

use super::printable::is_wild;
use std::borrow::Cow;

/// How a text can express a character that must not be there as itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    /// Not at all: a space breaks up the command.
    Text,
    /// By an escape sequence in a string.
    Json,
    /// HTML, XML and SVG.
    Markup,
    /// Text whose lines may begin with commands, because the renderer made them.
    Commands,
}

/// The text without workflow commands; in JSON, characters that control a terminal are escaped too.
pub fn inert(text: &str, syntax: Syntax) -> Cow<'_, str> {
    // JSON escapes those of ASCII by itself.
    let is_raw = |c: char| !c.is_ascii() && is_wild(c);
    if syntax == Syntax::Json && text.lines().any(|line| !line.is_ascii() && line.contains(is_raw)) {
        let escaped = |c: char| if is_raw(c) { format!("\\u{:04x}", u32::from(c)) } else { c.to_string() };
        return Cow::Owned(harmless(&text.chars().map(escaped).collect::<String>(), syntax).into_owned());
    }
    harmless(text, syntax)
}

fn harmless(text: &str, syntax: Syntax) -> Cow<'_, str> {
    let (hash, colon) = match syntax {
        Syntax::Text | Syntax::Commands => (" #", ": "),
        Syntax::Json => ("\\u0023", ":"),
        Syntax::Markup => ("&#35;", "&#58;"),
    };
    let mut out = String::new();
    let mut copied = 0;
    for at in commands(text, syntax) {
        let is_hash = text.as_bytes()[at] == b'#';
        out.push_str(&text[copied..at]);
        out.push_str(if is_hash { hash } else { colon });
        copied = at + 1;
    }
    if copied == 0 {
        return Cow::Borrowed(text);
    }
    out.push_str(&text[copied..]);
    Cow::Owned(out)
}

/// The byte offsets to replace: the second `#` of a command in brackets, the first `:` of a line that begins with `::`.
fn commands(text: &str, syntax: Syntax) -> Vec<usize> {
    let mut found = Vec::new();
    let runs_lines = matches!(syntax, Syntax::Text | Syntax::Markup);
    if !(text.contains("##") || runs_lines && text.contains("::")) {
        return found;
    }

    for line in text.split_inclusive(['\n', '\r']) {
        let begin = line.as_ptr() as usize - text.as_ptr() as usize;
        let trimmed = line.trim_start();
        if runs_lines && trimmed.starts_with("::") {
            found.push(begin + line.len() - trimmed.len());
        }
        let bracketed = line.match_indices('#').filter(|(at, _)| {
            let rest = line[at + 1..].strip_prefix('#');
            rest.is_some_and(|rest| rest.trim_start_matches(|c: char| c.is_ascii_alphanumeric()).starts_with('['))
        });
        found.extend(bracketed.map(|(at, _)| begin + at + 1));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_broken_up_and_nothing_else() {
        for (text, syntax, expected) in [
            ("a ##[set-output name=x]y", Syntax::Text, "a # #[set-output name=x]y"),
            ("###[error]", Syntax::Text, "## #[error]"),
            ("##vso[task] ##teamcity[x]", Syntax::Text, "# #vso[task] # #teamcity[x]"),
            ("a\n  ::add-mask::x\n", Syntax::Text, "a\n  : :add-mask::x\n"),
            ("a\r::stop", Syntax::Text, "a\r: :stop"),
            ("::error title=a::b ##[c]", Syntax::Commands, "::error title=a::b # #[c]"),
            ("\"##[a]\"", Syntax::Json, "\"#\\u0023[a]\""),
            ("\"\u{9b}31m\"", Syntax::Json, "\"\\u009b31m\""),
            ("<p>\n::a ##[b]", Syntax::Markup, "<p>\n&#58;:a #&#35;[b]"),
            ("## Title\n[link] a::b #1 [x] ## [y]", Syntax::Text, "## Title\n[link] a::b #1 [x] ## [y]"),
        ] {
            assert_eq!(inert(text, syntax), expected);
        }
    }
}
