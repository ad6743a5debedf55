//! Commands that a report suggests.

/// Quotes an argument for a shell if necessary.
pub fn quoted(argument: &str) -> String {
    let plain = |c: char| c.is_alphanumeric() || "/._-+=:,@%".contains(c);
    if argument.chars().all(plain) { argument.to_owned() } else { format!("'{}'", argument.replace('\'', r"'\''")) }
}

/// An input as a word of a suggested command; `None` if that command could not read it.
pub fn input_again(input: &str) -> Option<String> {
    let is_stream = ["-", "/dev/stdin"].contains(&input)
        || std::fs::metadata(input).is_ok_and(|file| !file.is_file() && !file.is_dir());
    let folder = if input.starts_with('-') { "./" } else { "" };
    (!is_stream).then(|| quoted(&format!("{folder}{input}")))
}
