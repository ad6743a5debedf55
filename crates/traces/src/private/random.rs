//! Finds long words that look random, and that nothing marks as ids.
//!
//! ```text
//! rejected q8Zt3LmX0vKd7RbW2nYc5HsJ               a secret
//! request id q8Zt3LmX0vKd7RbW2nYc5HsJ             an id, by the word before it
//! AbstractSingletonProxyFactoryBean               mostly words
//! 4bf92f3577b34da6a3ce929d0e0e4736                hexadecimal, like ids of traces, commits and digests
//! checkout-7d9f8b6c5-x2x4z                        of one case, like pods, hosts and ULIDs
//! ```
//!
//! Secret scanners measure entropy, which is as high in a commit hash or a long class name as in a short token. The share of
//! letters that form words tells them apart.

use super::scan::runs;
use std::ops::Range;

/// Longer than Nano IDs and the ids of Firestore.
const MIN_BYTES: usize = 24;
/// Longer than ULIDs and CUIDs.
const MIN_BYTES_OF_ONE_CASE: usize = 32;
/// Of the longest part between two signs of base64.
const MIN_PART_BYTES: usize = 10;
/// How far before a word its label may begin.
const MAX_LABEL_BYTES: usize = 40;

/// As the last word of a label or of an attribute's name, these announce something that is random and public.
#[rustfmt::skip]
const ID_WORDS: &[&str] = &[
    "checksum", "cid", "commit", "correlation", "cursor", "digest", "etag", "fingerprint", "guid", "hash", "host", "hostname", "id", "ids",
    "integrity", "ksuid", "match", "md", "pod", "request", "requestid", "revision", "sha", "span", "trace", "traceid", "uid", "ulid",
    "uuid", "version",
];

/// What the ids of Stripe, OpenAI and others have before a `_` or a `-`.
#[rustfmt::skip]
const ID_PREFIXES: &[&str] = &[
    "acct", "asst", "batch", "call", "ch", "chatcmpl", "cmpl", "cs", "cus", "evt", "file", "in", "inv", "job", "msg", "ord", "order",
    "org", "pi", "pm", "price", "prod", "proj", "req", "resp", "run", "seti", "sub", "task", "thread", "toolu", "txn", "user", "usr",
];

/// In a path, the segment after one of these is an id. After `reset` or `invites`, it is a credential.
#[rustfmt::skip]
const COLLECTIONS: &[&str] = &[
    "accounts", "articles", "carts", "customers", "documents", "events", "items", "jobs", "messages", "orders", "payments", "posts",
    "products", "projects", "requests", "tasks", "traces", "users",
];

/// Shorter words are too often there by chance to count without a list.
#[rustfmt::skip]
const SHORT_WORDS: &[&str] = &[
    "Add", "All", "And", "Api", "App", "By", "For", "Get", "Id", "Ids", "In", "Is", "Job", "Key", "Log", "Map", "New", "Not", "Of",
    "On", "Or", "Put", "Run", "Set", "Sql", "To", "Url", "Http", "Html", "Xml", "Jdbc", "Grpc",
];

/// The random words in a text, in order. O(bytes).
pub(super) fn random_words(text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let of_base64 = runs(text, |byte| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'_' | b'-'));
    for run in of_base64.filter(|run| run.len() >= MIN_BYTES) {
        for word in candidates(text, run.clone()) {
            if is_random(&text[word.clone()]) && !is_id(text, run.start, &word) {
                let padding = text[word.end..].bytes().take(2).take_while(|byte| *byte == b'=').count();
                found.push(word.start..word.end + padding);
            }
        }
    }
    found
}

/// Whether a label or the name of an attribute says that its value is an id.
pub(super) fn announces_id(label: &str) -> bool {
    let words = super::credentials::words_of(label);
    words.last().is_some_and(|last| ID_WORDS.contains(&last.as_str())) || words.iter().any(|word| word == "idempotency")
}

/// Whether letters are one word, or several in camel case.
fn is_words(part: &str) -> bool {
    part.bytes().all(|byte| byte.is_ascii_lowercase()) || 10 * letters_in_words(part) >= 9 * part.len()
}

/// Whether a word has both cases, and at most half of it can be read.
pub(super) fn is_noise(word: &str) -> bool {
    has_both_cases(word) && 2 * letters_in_words(word) <= word.len()
}

/// The signs of base64 also divide paths and names. So parts are joined from one with noise to the last before a word or an id.
fn candidates(text: &str, run: Range<usize>) -> Vec<Range<usize>> {
    let mut all = Vec::new();
    let mut joined: Option<Range<usize>> = None;
    for part in runs(&text[run.clone()], |byte| byte.is_ascii_alphanumeric()) {
        let range = run.start + part.start..run.start + part.end;
        let part = &text[range.clone()];

        if has_both_cases(part) && !is_words(part) {
            joined.get_or_insert(range.clone()).end = range.end;
        } else if part.len() >= 8 || part.len() >= 5 && is_words(part) {
            all.extend(joined.take());
            all.push(range);
        }
    }
    all.extend(joined);
    all
}

fn is_random(word: &str) -> bool {
    if word.len() < MIN_BYTES {
        return false;
    }
    if has_both_cases(word) {
        let has_long_part = runs(word, |byte| byte.is_ascii_alphanumeric()).any(|part| part.len() >= MIN_PART_BYTES);
        return has_long_part && !is_hexadecimal(word) && is_noise(word);
    }

    let numbers = runs(word, |byte| byte.is_ascii_digit()).count();
    word.len() >= MIN_BYTES_OF_ONE_CASE && numbers >= 3 && !is_hexadecimal(word)
}

/// Allows a short prefix, as in `0x…` and `r…`.
fn is_hexadecimal(word: &str) -> bool {
    word.bytes().skip(4).all(|byte| byte.is_ascii_hexdigit())
}

fn has_both_cases(word: &str) -> bool {
    word.bytes().any(|byte| byte.is_ascii_lowercase()) && word.bytes().any(|byte| byte.is_ascii_uppercase())
}

/// How many letters are in words that can be pronounced. In base62, that is about one of eight.
fn letters_in_words(text: &str) -> usize {
    let mut letters = 0;
    for small in runs(text, |byte| byte.is_ascii_lowercase()) {
        let has_capital = text.as_bytes()[..small.start].last().is_some_and(u8::is_ascii_uppercase);
        let word = &text[small.start - usize::from(has_capital)..small.end];

        let mut consonants = runs(word, |byte| !b"aeiouyAEIOU".contains(&byte));
        let is_pronounceable = consonants.all(|run| run.len() <= 4 && run.len() < word.len());
        if small.len() >= 3 && is_pronounceable || SHORT_WORDS.contains(&word) {
            letters += word.len();
        }
    }
    letters
}

/// Whether the surroundings of a word make it an id, an ETag, a symbol or a part of a host's name.
fn is_id(text: &str, run_start: usize, word: &Range<usize>) -> bool {
    let (before, after) = (&text[..word.start], &text[word.end..]);
    let is_host = !has_both_cases(&text[word.clone()])
        && after.strip_prefix('.').is_some_and(|rest| rest.starts_with(|letter: char| letter.is_ascii_lowercase()));
    let is_weak_etag =
        text[..run_start].strip_suffix('"').is_some_and(|rest| rest.trim_end_matches('\\').ends_with("W/"));
    let is_mangled_symbol = ["_ZN", "__ZN", "_ZSt", "_RN"].iter().any(|start| text[run_start..].starts_with(start));
    if is_host || is_weak_etag || is_mangled_symbol || before.ends_with("/nix/store/") {
        return true;
    }

    let prefix = last_word(before.strip_suffix(['_', '-']).unwrap_or_default());
    let collection = last_word(before.strip_suffix('/').unwrap_or_default());
    ID_PREFIXES.contains(&prefix)
        || COLLECTIONS.contains(&collection)
        || announces_id(label_before(before))
        || announces_id(label_before(&text[..run_start]))
}

/// The label at the end of a text, without what joins it to its value.
fn label_before(text: &str) -> &str {
    let near = &text[text.ceil_char_boundary(text.len().saturating_sub(MAX_LABEL_BYTES))..];
    let label = near.trim_end_matches([' ', ':', '=', '"', '\'', '`', '\\', '[', '(', '-', '_', '/']);
    label.rsplit(|letter: char| !letter.is_ascii_alphanumeric() && !"-_".contains(letter)).next().unwrap_or_default()
}

fn last_word(text: &str) -> &str {
    &text[text.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric()).len()..]
}
