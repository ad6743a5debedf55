//! Replaces the credentials, the query and the fragment of URLs (RFC 3986, section 3).
//!
//! Recorded URLs are often relative, cut off or not escaped, so a parser would refuse just those that matter.

use super::labels::{is_plain_word, is_random};
use super::scan::{MASK, Secret};
use std::ops::Range;

type StandIn<'a> = &'a dyn Fn(&str) -> String;

/// For a text that is one URL, or a path with its query.
pub(super) fn conceal_url(url: &str, stand_in: StandIn<'_>) -> String {
    let url = without_credentials(url, stand_in);
    match url.find(['?', '#']) {
        Some(at) => format!("{}{}", &url[..=at], stand_in(&url[at + 1..])),
        None => url,
    }
}

/// For a name or a sentence that may have URLs among its words.
pub(super) fn conceal_urls_in(text: &str, stand_in: StandIn<'_>) -> String {
    if !text.contains(['?', '#', '@']) {
        return text.to_owned();
    }

    let pieces = text.split_inclusive(char::is_whitespace);
    pieces
        .map(|piece| if is_route_pattern(piece.trim_end()) { piece.to_owned() } else { conceal_words(piece, stand_in) })
        .collect()
}

/// Whether a word is a route with the syntax of a regular expression, in which `?` begins no query.
pub fn is_route_pattern(word: &str) -> bool {
    let (path, rest) = word.split_once('?').unwrap_or((word, ""));
    let has_syntax = path.contains(['^', '\\'])
        || path.ends_with([')', ']']) && rest.contains('/')
        || ["(?:", "(?P<", "(?<", "(?=", "(?!"].iter().any(|group| word.contains(group))
        || ["/$", "?$"].iter().any(|end| word.ends_with(end));

    let mut names = word.split(['?', '&', '#']).skip(1).filter_map(|parameter| Some(parameter.split_once('=')?.0));
    let has_parameter = names.any(|name| !name.is_empty() && !name.contains(['<', '(', ':']));
    has_syntax && word.contains('/') && !has_parameter && !word.contains("://") && !word.contains(['"', '\''])
}

/// Takes a regular expression for a URL too.
pub(super) fn conceal_words(text: &str, stand_in: StandIn<'_>) -> String {
    replace_words(
        text,
        |word| if has_query(word) { conceal_url(word, stand_in) } else { without_credentials(word, stand_in) },
    )
}

/// The logins of the URLs in a text, also of one that is cut off before its host. O(bytes).
pub(super) fn logins_in(text: &str) -> Vec<Secret> {
    let mut found = Vec::new();
    if !text.contains('@') && !text.contains("://") {
        return found;
    }

    let mut start = 0;
    for piece in text.split_inclusive(|letter| ends_word(letter) || letter == '…') {
        let word = piece.trim_end_matches(|letter| ends_word(letter) || "….,:;')]\\".contains(letter));
        // Messages about the user's own URLs keep the name of the account, with a mask if it has a password.
        if let Some(login) = login_of(word).or_else(|| cut_login(word))
            && (word[login.clone()].contains(':') || is_random(&word[login.clone()]))
            && !word[login.clone()].ends_with(MASK)
        {
            found.push(Secret::after(start, start + login.start..start + login.end));
        }
        start += piece.len();
    }
    found
}

fn replace_words(text: &str, replace: impl Fn(&str) -> String) -> String {
    let mut shown = String::with_capacity(text.len());
    for piece in text.split_inclusive(ends_word) {
        let word = piece.trim_end_matches(|letter| ends_word(letter) || ".,:;')]".contains(letter));
        shown += &replace(word);
        shown += &piece[word.len()..];
    }
    shown
}

/// A stand-in ends a word too, so that it is not replaced again.
fn ends_word(letter: char) -> bool {
    letter.is_whitespace() || "`\"<>‹".contains(letter)
}

/// Routes have question marks too: `/users/:id?` and `^users/(?P<id>\d+)/?$`. So have placeholders: `total/?`.
fn has_query(word: &str) -> bool {
    let Some(at) = word.find(['?', '#']) else { return false };
    let (path, query) = (&word[..at], &word[at + 1..]);

    let is_bare_value = word[at..].starts_with('?') && query.starts_with(char::is_alphanumeric);
    path.contains('/') && !path.ends_with('(') && (is_bare_value || query.contains('='))
}

fn without_credentials(url: &str, stand_in: StandIn<'_>) -> String {
    match login_of(url) {
        Some(login) => [&url[..login.start], &stand_in(&url[login.clone()]), &url[login.end..]].concat(),
        None => url.to_owned(),
    }
}

/// It includes the name of the user, which is often a token.
fn login_of(url: &str) -> Option<Range<usize>> {
    let Some((_, rest)) = url.split_once("://") else { return login_of_dsn(url) };
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();

    // A port that is no number is the beginning of a password with a slash.
    let port = authority.rsplit_once(':').filter(|_| !authority.ends_with(']')).map_or("", |(_, port)| port);
    let is_cut = !port.bytes().all(|byte| byte.is_ascii_digit());
    let length = authority.rfind('@').or_else(|| rest.find('@').filter(|_| is_cut))?;

    let start = url.len() - rest.len();
    Some(start..start + length)
}

/// Go's driver for MySQL has no scheme: `app:password@tcp(db:3306)/shop`.
fn login_of_dsn(word: &str) -> Option<Range<usize>> {
    let address = ["@tcp(", "@tcp6(", "@unix("].iter().find_map(|network| word.rfind(network))?;
    word[..address].contains(':').then_some(0..address)
}

/// What is left of `postgres://app:hunter2@db` if a message quotes only its beginning.
fn cut_login(url: &str) -> Option<Range<usize>> {
    let (_, login) = url.split_once("://")?;
    let (user, password) = login.split_once(':')?;

    let is_port = password.starts_with(|letter: char| letter.is_ascii_digit() || "{$%".contains(letter))
        && !password.trim_start_matches(|letter: char| letter.is_ascii_digit()).starts_with(char::is_alphabetic);
    let is_name = is_plain_word(&password.to_ascii_lowercase()) && password.len() <= "https".len();
    let is_address = user.contains(['/', '[', '.']) || password.contains(['/', '\\', ':']);
    (!password.is_empty() && !is_port && !is_name && !is_address).then(|| url.len() - login.len()..url.len())
}
