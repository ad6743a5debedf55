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

use super::credentials::{Credential, announced_by};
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

const PEM_LABEL: &str = "PRIVATE KEY-----";

/// A credential in a text, by its bytes.
pub struct LabelledValue {
    /// Where its label begins.
    pub start: usize,
    /// Without its quotes.
    pub value: Range<usize>,
}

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
pub fn labelled_values(text: &str) -> Vec<LabelledValue> {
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
        if let Some(value) = private_key(text, start).or_else(|| value_after(text, label.clone())) {
            at = value.end;
            previous = at..at;
            found.push(LabelledValue { start: label.start, value });
        }
    }
    found
}

pub(super) fn conceal_labelled_values(text: &str, stand_in: &dyn Fn(&str) -> String) -> String {
    let mut shown = String::with_capacity(text.len());
    let mut copied = 0;
    for LabelledValue { value, .. } in labelled_values(text) {
        shown += &text[copied..value.start];
        copied = value.end;
        shown += &stand_in(&text[value]);
    }
    shown + &text[copied..]
}

/// The body of a key in PEM format.
fn private_key(text: &str, at: usize) -> Option<Range<usize>> {
    let body = text[at..].strip_prefix(PEM_LABEL)?;
    let is_header = text[..at].rsplit('-').next().is_some_and(|words| words.starts_with("BEGIN "));
    if !is_header || body.starts_with('‹') {
        return None;
    }

    let start = text.len() - body.len();
    Some(start..start + body.find("-----END").unwrap_or(body.len()))
}

fn value_after(text: &str, label: Range<usize>) -> Option<Range<usize>> {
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
    let (joint, rest) = joint_of(name, after_verb.unwrap_or(after))?;
    let start = text.len() - rest.len();
    if joint == Joint::Space {
        return value_after_space(text, name, start);
    }

    let credential = announced_by(name)?;
    let is_path = before.ends_with('/');
    if rest.starts_with('‹') || joint == Joint::Colon && (is_path || credential == Credential::Ambiguous) {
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
        let is_random = word.len() >= MIN_RANDOM_BYTES
            && word.contains(|letter: char| letter.is_ascii_digit())
            && word.contains(|letter: char| letter.is_ascii_alphabetic())
            && word.trim_end_matches('=').chars().all(is_of_label);
        // `AUTH` is the command of Redis.
        is_random
            && (label == "AUTH" || announced_by(label).is_some_and(|credential| credential != Credential::Ambiguous))
    };
    (is_credential && !is_placeholder(word)).then_some(value)
}

/// The inside of the quotes or brackets that begin here, also after a prefix as in `b'…'` and `Some("…")`.
fn enclosed(text: &str, start: usize) -> Option<Range<usize>> {
    let rest = &text[start..];
    let opening = ["b'", "b\"", "Some(\"", "\\\"", "\\'", "\"", "'", "[", "{"];
    let opening = opening.into_iter().find(|opening| rest.starts_with(opening))?;
    let inside = &rest[opening.len()..];

    let length = match opening {
        "[" | "{" => closing_bracket(inside),
        "\\\"" | "\\'" => inside.find(opening),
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

fn closing_quote(inside: &str, quote: u8) -> Option<usize> {
    let mut is_escaped = false;
    inside.bytes().position(|byte| {
        let closes = byte == quote && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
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
    let word = &text[start..end_of(text, start, char::is_whitespace)];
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

fn is_plain_word(word: &str) -> bool {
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
fn is_placeholder(value: &str) -> bool {
    !value.contains(char::is_alphanumeric)
        || is_stand_in(value)
        || value.strip_prefix('$').is_some_and(is_small_number)
        || value.strip_prefix('{').is_some_and(is_plain_word)
        || value == "%s"
}

pub(super) fn is_stand_in(value: &str) -> bool {
    let number = value.strip_prefix('‹').and_then(|rest| rest.strip_suffix('›'));
    number.is_some_and(|number| number.parse::<usize>().is_ok())
}
