//! A row as text: "Composite Type Input and Output Syntax" in PostgreSQL's manual.

/// The values of `(1,,"a ""b""")`.
pub(super) fn parse(image: &str) -> Option<Vec<Option<String>>> {
    let mut letters = image.strip_prefix('(')?.strip_suffix(')')?.chars().peekable();
    let mut values = Vec::new();
    let mut value: Option<String> = None;
    let mut is_quoted = false;

    while let Some(letter) = letters.next() {
        match letter {
            ',' if !is_quoted => values.push(value.take()),
            '\\' => value.get_or_insert_default().push(letters.next()?),
            '"' if is_quoted && letters.next_if_eq(&'"').is_some() => value.get_or_insert_default().push('"'),
            '"' => {
                is_quoted = !is_quoted;
                value.get_or_insert_default();
            }
            _ => value.get_or_insert_default().push(letter),
        }
    }
    values.push(value);
    Some(values)
}

/// Exactly the text that the server writes, since entries of the log cancel each other by their text.
pub(super) fn image(values: &[Option<String>]) -> String {
    let is_special = |letter: char| "\"\\(), \t\n\r\u{b}\u{c}".contains(letter);
    let field = |value: &Option<String>| match value {
        None => String::new(),
        Some(text) if text.is_empty() || text.contains(is_special) => {
            format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\"\""))
        }
        Some(text) => text.clone(),
    };
    format!("({})", values.iter().map(field).collect::<Vec<_>>().join(","))
}
