//! Lists of the results that an operation could have returned.

/// Nobody reads a longer list.
pub(crate) const MAX_LISTED: usize = 64;

/// "1, 2 or 3". A list that is cut off says so.
pub(crate) fn alternatives(mut all: impl Iterator<Item = String>) -> String {
    let mut listed: Vec<String> = all.by_ref().take(MAX_LISTED).collect();
    let last =
        if all.next().is_some() { "others that are not listed".to_owned() } else { listed.pop().unwrap_or_default() };
    if listed.is_empty() { last } else { format!("{} or {last}", listed.join(", ")) }
}

/// Consecutive integers as alternatives: "3" and "4", or "3 to 70".
pub(crate) fn consecutive(first: i128, last: i128) -> Vec<String> {
    match last - first {
        ..2 => (first..=last).map(|number| number.to_string()).collect(),
        _ => vec![format!("{first} to {last}")],
    }
}
