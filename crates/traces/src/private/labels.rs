//! Finds the values that a text labels as credentials.
//!
//! ```text
//! refused: user=app password=hunter2          refused: user=app password=‹1›
//! 401 for {"apiKey": "k 1"} with Bearer e7J   401 for {"apiKey": "‹2›"} with Bearer ‹3›
//! can't get token: connection refused         unchanged
//! ```
//!
//! Errors and logs have no grammar, and are often cut off. So a value without a clear end reaches to the next space, or to the end
//! of the text if its quote is never closed. A colon also joins clauses, hosts and keys, so it labels less than `=` does.
//! An ellipsis ends a value, since the sentence that quotes it goes on from there.

use super::credentials::{Credential, announced_by, words_of};
use super::random::is_noise;
use super::scan::{MASK, Secret, Source};
use std::ops::Range;

/// What precedes the credential in an `Authorization` header.
const SCHEMES: &[&str] = &["apikey", "basic", "bearer", "bot", "dpop", "key", "negotiate", "ntlm", "oauth", "token"];

/// Words that say why there is no value.
const NO_VALUES: &[&str] = &[
    "empty",
    "expired",
    "false",
    "invalid",
    "missing",
    "nil",
    "no",
    "none",
    "not",
    "null",
    "required",
    "true",
    "undefined",
];

/// What follows `Bearer` in prose.
const ABOUT_BEARERS: &[&str] =
    &["auth", "authentication", "authorization", "credentials", "header", "or", "prefix", "scheme", "token", "tokens"];

/// These may stand between a label and its value, as in `API key provided: …`.
const VERBS: &[&str] = &[" is", " provided", " was"];

/// Longer runs of letters are rare in prose.
const MAX_WORD_BYTES: usize = 15;
/// Shorter mixes of letters and digits are mostly names, such as `sha256`.
const MIN_RANDOM_BYTES: usize = 8;
/// Of a port, a line or a count.
const MAX_NUMBER_DIGITS: usize = 5;

/// In operations, a shorter value of `session` or `signature` is that of a test.
const MIN_AMBIGUOUS_BYTES: usize = 16;

/// The second is PGP's.
const PEM_LABELS: &[&str] = &["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----"];

/// What joins a label and its value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Joint {
    /// `a=b`, `"a": b`, `a => b` or `--a b`.
    Assignment,
    /// `a = b`, as also in statements and source lines.
    Equation,
    /// `a: b` or `a:b`.
    Colon,
    /// `a b`.
    Space,
}

/// The credentials in a text, in order. O(bytes).
pub(super) fn labelled_values(text: &str, source: Source) -> Vec<Secret> {
    let mut found = Vec::new();
    let mut previous = 0..0;
    let mut at = 0;
    while let Some(offset) = text[at..].find(is_of_label) {
        let start = at + offset;
        let end = end_of(text, start, |letter| !is_of_label(letter));

        // A label may have two words, as in `API key: …`.
        let is_second_word = &text[previous.end..start] == " "
            && ["code", "id", "key", "number"].iter().any(|word| text[start..end].eq_ignore_ascii_case(word));
        let label = if is_second_word { previous.start..end } else { start..end };

        at = end;
        previous = start..end;
        if let Some(value) = private_key(text, start).or_else(|| value_after(text, label.clone(), source)) {
            at = value.end;
            previous = at..at;
            if source != Source::Operations || !is_ordinary(text, &label, &value) {
                found.push(Secret::after(label.start, value));
            }
        }
    }
    found
}

/// Whether a value with this label is a secret even in a history, where the token of a lock or the id of a session is a part
/// of the proof.
pub(super) fn is_secret_in_operations(label: &str, value: &str) -> bool {
    let after_number = value.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '-');
    if is_placeholder(value) || after_number.is_empty() || after_number.starts_with([',', '}', ']']) {
        return false;
    }

    match announced_by(label) {
        Some(Credential::Ambiguous) if !is_short_for_password(label) => {
            value.len() >= MIN_AMBIGUOUS_BYTES && !names_session(label)
        }
        Some(Credential::Generated) => value.len() >= MIN_RANDOM_BYTES,
        _ => true,
    }
}

/// Whether a labelled value in an operation is no secret after all. In `token:7f3a9c21`, the label is the namespace of a key.
fn is_ordinary(text: &str, label: &Range<usize>, value: &Range<usize>) -> bool {
    let name = &text[label.clone()];
    let is_password = announced_by(name) == Some(Credential::Password) || is_short_for_password(name);
    let is_key = &text[label.end..value.start] == ":" && !is_password;
    is_key || !is_secret_in_operations(name, &text[value.clone()])
}

fn is_short_for_password(label: &str) -> bool {
    words_of(label).last().is_some_and(|word| word == "pass" || word == "pw")
}

fn names_session(label: &str) -> bool {
    words_of(label).last().is_some_and(|word| word == "session" || word == "sid")
}

/// The body of a key in PEM format.
fn private_key(text: &str, at: usize) -> Option<Range<usize>> {
    let body = PEM_LABELS.iter().find_map(|label| text[at..].strip_prefix(label))?;
    let is_header = text[..at].rsplit('-').next().is_some_and(|words| words.starts_with("BEGIN "));
    if !is_header || body.starts_with('‹') {
        return None;
    }

    let start = text.len() - body.len();
    let mut ends = body.match_indices(['-', '…']).map(|(at, _)| at);
    let length = ends.find(|at| body[*at..].starts_with("-----END") || body[*at..].starts_with('…'));
    Some(start..start + length.unwrap_or(body.len()))
}

fn value_after(text: &str, label: Range<usize>, source: Source) -> Option<Range<usize>> {
    let (before, name, after) = (&text[..label.start], &text[label.clone()], &text[label.end..]);

    // An element of XML, unlike the parameter in the route `/reset/<token>`, is closed.
    if before.ends_with('<') && after.starts_with('>') {
        let value = label.end + 1..end_of(text, label.end, |letter| letter == '<');
        let is_element = text[value.end..].starts_with("</") && announced_by(name).is_some();
        return (is_element && !is_placeholder(&text[value.clone()])).then_some(value);
    }

    // Python prints headers as pairs. In double quotes, these would be the columns of a statement.
    if before.ends_with("('") && after.starts_with("', ") {
        announced_by(name)?;
        return enclosed(text, label.end + "', ".len()).filter(|value| !is_placeholder(&text[value.clone()]));
    }

    let after_verb = VERBS.iter().find_map(|verb| after.strip_prefix(verb).filter(|rest| rest.starts_with([' ', ':'])));
    let (joint, rest) = joint_of_value_field(after).or_else(|| joint_of(name, after_verb.unwrap_or(after)))?;
    let start = text.len() - rest.len();
    if joint == Joint::Space {
        return value_after_space(text, name, start);
    }

    let credential = announced_by(name)?;
    let is_path = before.ends_with('/');
    if rest.starts_with('‹') || joint == Joint::Colon && is_path {
        return None;
    }
    if joint == Joint::Colon && credential == Credential::Ambiguous {
        return ambiguous_value(text, &label, start);
    }
    // The items of a structured value speak for themselves.
    if source == Source::Operations && rest.starts_with(['[', '{']) {
        return None;
    }
    if let Some(value) = enclosed(text, start) {
        return (!is_placeholder(&text[value.clone()])).then_some(value);
    }

    let mut value = word_at(text, start);
    let has_scheme = is_among(SCHEMES, &text[value.clone()]) && text[value.end..].starts_with(' ');
    if has_scheme {
        value = enclosed(text, value.end + 1).unwrap_or_else(|| word_at(text, value.end + 1));
    }
    if name.to_ascii_lowercase().ends_with("cookie") {
        while text[value.end..].starts_with("; ") {
            value.end = word_at(text, value.end + 2).end;
        }
    }

    let word = &text[value.clone()];
    let is_harmless = match joint {
        Joint::Colon if credential == Credential::Generated && !has_scheme => is_prose(word, &text[value.end..]),
        Joint::Equation => credential != Credential::Password && is_code(word),
        _ => false,
    };
    (!is_harmless && !is_placeholder(word) && !is_among(NO_VALUES, word)).then_some(value)
}

/// After `auth:` or `pass:`, a port or a clause is more likely than a credential. But Go prints a struct as `{User:app Pass:hunter2}`.
fn ambiguous_value(text: &str, label: &Range<usize>, start: usize) -> Option<Range<usize>> {
    let name = &text[label.clone()];
    let is_field = start == label.end + 1 && is_short_for_password(name);
    if !is_field && (start == label.end + 1 || names_session(name)) {
        return None;
    }

    let quoted = if is_field { enclosed(text, start) } else { None };
    let value = quoted.unwrap_or_else(|| word_at(text, start));
    let word = &text[value.clone()];
    let is_credential = if is_field { !is_small_number(word) && !is_among(NO_VALUES, word) } else { is_random(word) };
    (is_credential && !is_placeholder(word)).then_some(value)
}

/// The joint in a pair of a name and a value, as in Kubernetes's `{"name": "DB_PASSWORD", "value": "…"}`.
fn joint_of_value_field(after: &str) -> Option<(Joint, &str)> {
    let field = after.trim_start_matches(['\\', '"', '\'', ',', ' ', '\n']);
    let rest = field.strip_prefix("value").or_else(|| field.strip_prefix("Value"))?;
    match joint_of("value", rest)? {
        (Joint::Space, _) => None,
        (_, rest) => Some((Joint::Assignment, rest)),
    }
}

/// Also returns the text from where the value begins.
fn joint_of<'a>(label: &str, after: &'a str) -> Option<(Joint, &'a str)> {
    let unquoted = after.trim_start_matches(['\\', '"', '\'']);
    let is_quoted = unquoted.len() < after.len();
    let sign = unquoted.trim_start_matches(' ');
    let is_spaced = sign.len() < unquoted.len();

    if sign.starts_with("::") || is_spaced && sign.starts_with("==") {
        return None;
    }
    let (joint, rest) = if let Some(rest) = sign.strip_prefix("=>").or_else(|| sign.strip_prefix("%3D")) {
        (Joint::Assignment, rest)
    } else if let Some(rest) = sign.strip_prefix('=') {
        // In `password= user=ann`, the value is empty.
        if !is_spaced {
            return Some((Joint::Assignment, rest));
        }
        (Joint::Equation, rest)
    } else if let Some(rest) = sign.strip_prefix(':') {
        (if is_quoted { Joint::Assignment } else { Joint::Colon }, rest)
    } else if is_quoted || !is_spaced {
        return None;
    } else if label.starts_with("--") && !sign.starts_with('-') {
        (Joint::Assignment, sign)
    } else {
        (Joint::Space, sign)
    };
    Some((joint, rest.trim_start_matches([' ', '\t'])))
}

/// Most words after `token` or `password` are prose, so here the value must stand out: by quotes, or by its letters.
fn value_after_space(text: &str, label: &str, start: usize) -> Option<Range<usize>> {
    let is_quoted = text[start..].trim_start_matches('\\').starts_with(['"', '\'']);
    if is_quoted {
        announced_by(label).filter(|credential| *credential != Credential::Ambiguous)?;
        return enclosed(text, start).filter(|value| !is_placeholder(&text[value.clone()]));
    }

    let value = word_at(text, start);
    let word = &text[value.clone()];
    let is_credential = if label.eq_ignore_ascii_case("bearer") {
        // A challenge has parameters such as `realm="shop"`, whereas a token has `=` only at its end.
        let is_label =
            word.trim_end_matches('=').contains('=') || is_plain_word(word) && text[value.end..].starts_with(':');
        let is_prose =
            is_among(ABOUT_BEARERS, word) || is_among(NO_VALUES, word) || label == "bearer" && is_plain_word(word);
        !is_label && !is_prose
    } else if label.eq_ignore_ascii_case("basic") {
        let is_base64 = word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte));
        is_base64 && word.len() >= 8 && word.len().is_multiple_of(4) && !is_plain_word(word)
    } else {
        // `AUTH` is the command of Redis.
        is_random(word)
            && (label == "AUTH" || announced_by(label).is_some_and(|credential| credential != Credential::Ambiguous))
    };
    (is_credential && !is_placeholder(word)).then_some(value)
}

/// Whether a word stands out from prose: by its digits, or by capitals that begin no words.
pub(super) fn is_random(word: &str) -> bool {
    if word.len() < MIN_RANDOM_BYTES {
        return false;
    }

    let has_digits = word.contains(|letter: char| letter.is_ascii_digit());
    let is_mixed = has_digits && word.contains(|letter: char| letter.is_ascii_alphabetic()) || is_noise(word);
    is_mixed && word.trim_end_matches('=').chars().all(is_of_label)
}

/// The inside of the quotes or brackets that begin here, also after a prefix as in `b'…'` and `Some("…")`.
pub(super) fn enclosed(text: &str, start: usize) -> Option<Range<usize>> {
    let rest = &text[start..];
    let opening = ["b'", "b\"", "Some(\"", "\\\"", "\\'", "\"", "'", "[", "{"];
    let opening = opening.into_iter().find(|opening| rest.starts_with(opening))?;
    let inside = &rest[opening.len()..];

    let length = match opening {
        "[" | "{" => closing_bracket(inside),
        "\\\"" | "\\'" => position_or_ellipsis(inside, |rest| rest.starts_with(opening.as_bytes())),
        _ => closing_quote(inside, opening.as_bytes()[opening.len() - 1]),
    };
    let length = length.unwrap_or(inside.len());

    let value = start + opening.len()..start + opening.len() + length;

    // If the word goes on, the brackets were characters of a password.
    let goes_on = inside[length..].chars().nth(1).is_some_and(char::is_alphanumeric);
    if matches!(opening, "[" | "{") && goes_on {
        return Some(start..word_at(text, value.end).end);
    }
    let is_parameter = opening == "{" && is_plain_word(&inside[..length]);
    (!is_parameter).then_some(value)
}

/// The first position at which the rest of the text is an end, or begins with an ellipsis.
fn position_or_ellipsis(text: &str, mut is_end: impl FnMut(&[u8]) -> bool) -> Option<usize> {
    let bytes = text.as_bytes();
    (0..bytes.len()).find(|at| bytes[*at..].starts_with("…".as_bytes()) || is_end(&bytes[*at..]))
}

fn closing_quote(inside: &str, quote: u8) -> Option<usize> {
    let mut is_escaped = false;
    position_or_ellipsis(inside, |rest| {
        let closes = rest[0] == quote && !is_escaped;
        is_escaped = rest[0] == b'\\' && !is_escaped;
        closes
    })
}

fn closing_bracket(inside: &str) -> Option<usize> {
    let mut depth = 1;
    inside.bytes().position(|byte| {
        match byte {
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth -= 1,
            _ => {}
        }
        depth == 0
    })
}

/// Up to the next space, without the punctuation of the sentence around it.
fn word_at(text: &str, start: usize) -> Range<usize> {
    let word = &text[start..end_of(text, start, |letter| letter.is_whitespace() || letter == '…')];
    start..start + word.trim_end_matches([',', ';', ':', '.', ')', ']', '}', '"', '\'', '`']).len()
}

fn end_of(text: &str, start: usize, ends: impl Fn(char) -> bool) -> usize {
    text[start..].find(ends).map_or(text.len(), |length| start + length)
}

fn is_of_label(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-' | '.')
}

fn is_among(words: &[&str], word: &str) -> bool {
    words.iter().any(|known| known.eq_ignore_ascii_case(word))
}

pub(super) fn is_plain_word(word: &str) -> bool {
    let rest = word.strip_prefix(|letter: char| letter.is_ascii_uppercase()).unwrap_or(word);
    (1..=MAX_WORD_BYTES).contains(&word.len()) && rest.bytes().all(|byte| byte.is_ascii_lowercase())
}

fn is_small_number(word: &str) -> bool {
    word.len() <= MAX_NUMBER_DIGITS && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether the word after a colon is a port or a count, or begins a clause.
fn is_prose(word: &str, after: &str) -> bool {
    let next_word = after.strip_prefix([' ', ':']).unwrap_or_default().split_whitespace().next();
    is_small_number(word) || is_plain_word(word) && next_word.is_some_and(|next| !next.contains('='))
}

/// A column such as `s.token`, a named parameter or a call. People choose passwords that look like these.
fn is_code(word: &str) -> bool {
    let name = word.split('(').next().unwrap_or_default();
    let is_parameter = word.strip_prefix([':', '@']).is_some_and(is_identifier) || word.starts_with("%(");
    let is_name = name.bytes().all(|byte| byte.is_ascii_alphabetic() || b"._".contains(&byte));
    is_parameter
        || is_name && word.contains(['.', '(']) && name.split(['.', '_']).all(|part| part.len() <= MAX_WORD_BYTES)
}

fn is_identifier(word: &str) -> bool {
    word.starts_with(|letter: char| letter.is_ascii_alphabetic() || letter == '_')
        && word.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// A stand-in, a mask, or the parameter of a statement or a route.
pub(super) fn is_placeholder(value: &str) -> bool {
    !value.contains(char::is_alphanumeric)
        || is_stand_in(value)
        || value.strip_suffix(MASK).is_some_and(|scheme| is_among(SCHEMES, scheme.trim_end()))
        || value.strip_prefix('$').is_some_and(is_small_number)
        || value.strip_prefix('{').is_some_and(is_plain_word)
        || value == "%s"
}

pub(super) fn is_stand_in(value: &str) -> bool {
    let number = value.strip_prefix('‹').and_then(|rest| rest.strip_suffix('›'));
    number.is_some_and(|number| number.parse::<usize>().is_ok())
}
