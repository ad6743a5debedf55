//! The two forms of a connection string of libpq, as keywords with values: "Connection Strings" in PostgreSQL's manual.
//!
//! The `url` crate does not do, because a URI may have several hosts or none, and `+` in it is no space.

use percent_encoding::percent_decode_str;

/// Keywords with their values. Of several with one name, the last counts.
pub(super) type Keywords = Vec<(String, String)>;

/// Whether a text begins like `host=db dbname=test`.
pub(super) fn is_list(text: &str) -> bool {
    let keyword = text.split_once('=').map_or("", |(keyword, _)| keyword.trim());
    !keyword.is_empty() && keyword.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
}

/// `KEYWORD=VALUE …`. A value may be in single quotes, and a backslash escapes the next character.
pub(super) fn of_list(text: &str) -> Result<Keywords, String> {
    let (mut keywords, mut rest) = (Keywords::new(), text.trim_start());
    while !rest.is_empty() {
        let number = keywords.len() + 1;
        let Some((keyword, after)) = rest.split_once('=').filter(|_| is_list(rest)) else {
            return Err(format!("setting {number} is not KEYWORD=VALUE; put a value with spaces in single quotes"));
        };
        let after = after.trim_start();
        let is_quoted = after.starts_with('\'');
        let (mut letters, mut value) = (after[usize::from(is_quoted)..].chars(), String::new());
        loop {
            match letters.next() {
                None if is_quoted => return Err(format!("the quote in setting {number} is not closed")),
                None => break,
                Some('\\') => value.extend(letters.next()),
                Some('\'') if is_quoted => break,
                Some(letter) if !is_quoted && letter.is_whitespace() => break,
                Some(letter) => value.push(letter),
            }
        }
        keywords.push((keyword.trim().to_owned(), value));
        rest = letters.as_str().trim_start();
    }
    Ok(keywords)
}

/// `[USER[:PASSWORD]@][HOST[:PORT],…][/DATABASE][?KEYWORD=VALUE&…]`, which follows `postgres://`.
pub(super) fn of_uri(text: &str) -> Result<Keywords, String> {
    let (place, query) = text.split_once('?').unwrap_or((text, ""));
    let (authority, database) = place.split_once('/').unwrap_or((place, ""));
    // Otherwise a part of a password would be taken for the host or a keyword, and be shown.
    let is_doubtful = |parameter: &str| {
        parameter.contains('@') && !["user=", "password="].iter().any(|login| parameter.starts_with(login))
    };
    if database.contains('@') || query.split('&').any(is_doubtful) {
        return Err(ENCODE_PASSWORD.to_owned());
    }
    let (login, servers) = authority.rsplit_once('@').unwrap_or(("", authority));
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    let (hosts, ports): (Vec<&str>, Vec<&str>) = servers.split(',').map(host_and_port).unzip();
    let (hosts, ports) = (hosts.join(","), ports.join(","));
    let parts = [("user", user), ("password", password), ("host", &*hosts), ("port", &*ports), ("dbname", database)];
    let parts = parts.into_iter().filter_map(|(keyword, value)| Some((keyword.to_owned(), decoded(value)?)));
    let mut keywords: Keywords = parts.collect();
    for (number, parameter) in (1..).zip(query.split('&').filter(|parameter| !parameter.is_empty())) {
        // libpq accepts JDBC's spelling.
        let parameter = if parameter == "ssl=true" { "sslmode=require" } else { parameter };
        let (keyword, value) =
            parameter.split_once('=').ok_or_else(|| format!("parameter {number} is not KEYWORD=VALUE"))?;
        keywords.push((decoded(keyword).unwrap_or_default(), decoded(value).unwrap_or_default()));
    }
    Ok(keywords)
}

fn host_and_port(server: &str) -> (&str, &str) {
    match server.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((address, rest)) => (address, rest.strip_prefix(':').unwrap_or(rest)),
        None => server.split_once(':').unwrap_or((server, "")),
    }
}

pub(super) const ENCODE_PASSWORD: &str = "in a password, write `/`, `?`, `#` and `@` as %2F, %3F, %23 and %40";

/// The text without percent-encoding; `None` if it is empty.
pub(super) fn decoded(text: &str) -> Option<String> {
    Some(percent_decode_str(text).decode_utf8_lossy().into_owned()).filter(|text| !text.is_empty())
}
