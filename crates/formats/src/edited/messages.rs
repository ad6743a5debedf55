//! The messages of the TOML library, in the terms of those who write the file.
//!
//! Its errors have only a position and a text, so the text is the one source of what was expected.

/// Characters that come with text from a web page or a chat, and are hard to see.
const PASTED: [(&[char], &str); 3] = [
    (&['\u{a0}', '\u{202f}', '\u{3000}'], "the line has a no-break or wide space, which is no space in TOML"),
    (&['“', '”', '‘', '’'], "the line has curly quotes; use straight ones"),
    (&['`'], "if this is a fence of Markdown, remove it"),
];

/// What the TOML library says it expects, and the terms that users of TOML know.
const EXPECTED: [(&str, &str); 11] = [
    ("a string or a list", "a text in quotes, or a list such as [\"traces\"]"),
    ("a table or a list of tables", "a table, or a list of tables such as [[check]]"),
    ("struct ", "a table, such as { name = 1 }"),
    ("a sequence", "a list in brackets, such as [\"traces\"]"),
    ("a string", "a text in quotes"),
    ("a boolean", "true or false"),
    ("u64", "a whole number, 0 or more"),
    ("u32", "a whole number, 0 or more"),
    ("usize", "a whole number, 0 or more"),
    ("f64", "a number"),
    ("a map", "a table, such as { name = 1 }"),
];

/// Explains an error in a `line`. `at` is the text from its position on.
pub(super) fn explain(message: &str, line: &str, at: &str, repeatable: &[&str]) -> String {
    let message = reworded(message, at, repeatable);
    match PASTED.iter().find(|(chars, _)| line.contains(*chars)) {
        Some((_, advice)) => format!("{message}; {advice}"),
        None => message,
    }
}

/// Rewrites a message of the TOML library about the text `at` a position, with a suggestion for a misspelled word.
fn reworded(message: &str, at: &str, repeatable: &[&str]) -> String {
    if message.trim() == "duplicate key" && at.split_once(']').is_some_and(|(section, _)| repeatable.contains(&section))
    {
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
            format!("unknown {what} `{word}`{}", causet_checkers::suggest(word, known.iter().copied()))
        }
        _ => message.trim().replace('\n', "; "),
    }
}
