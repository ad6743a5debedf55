//! Text inside Base64, hexadecimal digits and compression.
//!
//! A session such as `{"items": 2, "seen": 1798838299}` looks random once it is encoded, and a mask would hide all of it.

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use flate2::read::{GzDecoder, ZlibDecoder};
use regex::{Captures, Regex};
use std::borrow::Cow;
use std::io::Read;
use std::sync::LazyLock;

const MAX_BYTES: usize = 256 << 10;

/// Bytes as PostgreSQL shows them, or Base64. Shorter random words would too often be text by chance.
static ENCODED: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\\x([0-9a-f]{32,})|([A-Za-z0-9+/_-]{22,})=*").expect("it is a valid pattern"));

/// A value in which each encoded text is replaced by that text.
pub(super) fn decoded(value: &str) -> Cow<'_, str> {
    if value.len() > MAX_BYTES {
        return Cow::Borrowed(value);
    }
    ENCODED.replace_all(value, |found: &Captures<'_>| text_of(found).unwrap_or_else(|| found[0].to_owned()))
}

fn text_of(found: &Captures<'_>) -> Option<String> {
    let word = found.get(1).or(found.get(2))?.as_str();
    let bytes = hex::decode(word).or_else(|_| STANDARD_NO_PAD.decode(word.replace('-', "+").replace('_', "/"))).ok()?;

    let text = String::from_utf8(inflated(&bytes).unwrap_or(bytes)).ok()?;
    text.chars().all(|letter| !letter.is_control() || letter.is_whitespace()).then_some(text)
}

/// The content of gzip or zlib, unless it is too large.
pub(super) fn inflated(bytes: &[u8]) -> Option<Vec<u8>> {
    let decoder: Box<dyn Read> = match bytes {
        [0x1f, 0x8b, ..] => Box::new(GzDecoder::new(bytes)),
        [0x78, ..] => Box::new(ZlibDecoder::new(bytes)),
        _ => return None,
    };

    let mut content = Vec::new();
    decoder.take(MAX_BYTES as u64).read_to_end(&mut content).ok()?;
    (1..MAX_BYTES).contains(&content.len()).then_some(content)
}
