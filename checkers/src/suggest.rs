//! Messages about unknown names, with the name that was probably meant.

/// `no model "regster"; did you mean "register"?`, with backticks. Without a similar name, it lists the known ones.
pub fn no_such<'a>(what: &str, word: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    format!("no {what} `{word}`{}", suggest(word, known))
}

/// The end of a message about an unknown word: the most similar known word, or all known words.
pub fn suggest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    let near = known.iter().map(|known| (strsim::jaro_winkler(word, known), *known));
    match near.filter(|(nearness, _)| *nearness > 0.8).max_by(|a, b| a.0.total_cmp(&b.0)) {
        Some((_, near)) => format!("; did you mean `{near}`?"),
        None if known.is_empty() => String::new(),
        None if known.len() <= 32 => format!("; there are {}", known.join(", ")),
        None => format!("; there are {}, … ({} in all)", known[..24].join(", "), known.len()),
    }
}
