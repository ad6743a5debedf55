//! Finds the credentials in a text, by their labels and by their shapes. Whatever redacts or shortens recorded text asks here.
//!
//! | found by | example | module |
//! |---|---|---|
//! | a label | `password=hunter2` | `labels` |
//! | the form of a token | `ghp_…`, a JWT, the URL of a webhook | `tokens` |
//! | its place in a login | `postgres://app:hunter2@db`, `curl -u app:hunter2` | `urls`, `logins` |
//! | its randomness | 24 letters and digits that are neither words nor an id | `random` |
//!
//! Each of them reads the text once.

use super::scan::{Secret, Source};
use super::{labels, logins, random, tokens, urls};
use causet_checkers::order::Sort;
use std::ops::Range;

/// A secret and its label are looked for this far around a cut. A private key of 4,096 bits fits.
const MAX_SECRET_BYTES: usize = 4096;

/// The secrets in a text, in order and without overlaps.
pub(super) fn secrets_in(text: &str, source: Source) -> Vec<Secret> {
    let mut found = labels::labelled_values(text, source);
    found.extend(tokens::tokens_in(text, source));
    found.extend(tokens::webhooks_in(text));
    found.extend(urls::logins_in(text));
    found.extend(logins::passwords_in(text));
    if source == Source::Prose {
        let words = random::random_words(text).into_iter();
        found.extend(words.map(|value| Secret { start: value.start, value, is_guess: true }));
    }
    found.order_by_number(|secret| secret.value.start);

    let mut merged: Vec<Secret> = Vec::with_capacity(found.len());
    for secret in found {
        match merged.last_mut() {
            Some(last) if secret.value.start < last.value.end => {
                last.start = last.start.min(secret.start);
                last.value.end = last.value.end.max(secret.value.end);
                last.is_guess &= secret.is_guess;
            }
            _ => merged.push(secret),
        }
    }
    merged
}

/// The text in which each secret is what `replacement` makes of it.
pub(super) fn replace(text: &str, secrets: &[Secret], replacement: impl Fn(&Secret) -> String) -> String {
    let mut shown = String::with_capacity(text.len());
    let mut copied = 0;
    for secret in secrets {
        shown += &text[copied..secret.value.start];
        shown += &replacement(secret);
        copied = secret.value.end;
    }
    shown + &text[copied..]
}

/// The secret, with its label, that a cut at this byte would split.
///
/// Redaction comes after the analyses, and can't recognize the end of a secret that has lost its beginning. So code that omits
/// the beginning or the middle of a recorded text moves the cut out of this range.
pub fn secret_around(text: &str, cut: usize) -> Option<Range<usize>> {
    let start = text.floor_char_boundary(cut.saturating_sub(MAX_SECRET_BYTES));
    let end = text.floor_char_boundary(cut.saturating_add(MAX_SECRET_BYTES));

    let secrets = secrets_in(&text[start..end], Source::Prose).into_iter();
    let mut ranges = secrets.map(|secret| start + secret.start..start + secret.value.end);
    ranges.find(|range| range.start < cut && cut < range.end)
}

/// The text with `ellipsis` in place of a part, and of the secrets that reach into that part.
pub fn omitting(text: &str, omitted: Range<usize>, ellipsis: &str) -> String {
    let start = secret_around(text, omitted.start).map_or(omitted.start, |secret| secret.start);
    let end = secret_around(text, omitted.end).map_or(omitted.end, |secret| secret.end);
    [&text[..start], ellipsis, &text[end..]].concat()
}
