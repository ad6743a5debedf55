//! Digests that stand for long texts in the spans of the included servers.
//!
//! Two digests are equal exactly if their texts are, which is all that reads, writes and `cas` need.

/// A text of more bytes is recorded as its digest.
pub const MAX_TEXT_BYTES: usize = 64 << 10;

/// The ellipsis is outside ISO 8859-1, so no value of a Redis client begins like this.
const PREFIX: &str = "…sha256:";
const HASH_BYTES: usize = 32;

/// The digest of a text with this SHA-256 hash.
pub fn digest(hash: &[u8]) -> String {
    let mut text = PREFIX.to_owned();
    text.extend(hash.iter().map(|byte| format!("{byte:02x}")));
    text
}

/// Whether a text has the form of a digest.
pub fn is_digest(text: &str) -> bool {
    text.len() == PREFIX.len() + 2 * HASH_BYTES && text.starts_with(PREFIX)
}
