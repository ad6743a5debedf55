//! Shortens texts for messages and reports.

/// At most the first `most` characters of a text.
pub fn beginning(text: &str, most: usize) -> &str {
    text.char_indices().nth(most).map_or(text, |(end, _)| &text[..end])
}

/// A text in at most `most` characters. If it is longer, the last is `…`, by which redaction recognizes a part of a private value.
pub fn shorten(text: &str, most: usize) -> String {
    if beginning(text, most).len() == text.len() {
        return text.to_owned();
    }
    format!("{}…", beginning(text, most.saturating_sub(1)))
}
