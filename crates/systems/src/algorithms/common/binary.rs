//! Any bytes as a text, for keys and values: each byte is the character with its number, as in ISO 8859-1. ASCII stays
//! what it is, and appending texts appends their bytes.

use std::borrow::Cow;

/// The text that stands for these bytes.
pub(crate) fn text_of(bytes: &[u8]) -> Cow<'_, str> {
    if bytes.is_ascii() { String::from_utf8_lossy(bytes) } else { bytes.iter().map(|byte| char::from(*byte)).collect() }
}

/// The bytes that a text stands for; `None` if it has a character above 255.
pub(crate) fn bytes_of(text: &str) -> Option<Cow<'_, [u8]>> {
    if text.is_ascii() {
        return Some(text.as_bytes().into());
    }
    text.chars().map(|character| u8::try_from(character).ok()).collect::<Option<Vec<u8>>>().map(Cow::Owned)
}
