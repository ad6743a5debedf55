//! The text that stands for a binary key or value. Checks only compare them, so a digest will do.

use causet_checkers::history::commands::DIGEST_PREFIX;
use sha2::{Digest, Sha256};

/// Causet's hooks keep half of the hash.
const DIGEST_BYTES: usize = 16;

/// The digest as Causet's hooks record it.
pub(crate) fn digest(bytes: &[u8]) -> String {
    format!("{DIGEST_PREFIX}{}", hex::encode(&Sha256::digest(bytes)[..DIGEST_BYTES]))
}

pub(crate) fn text_or_digest(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).unwrap_or_else(|invalid| digest(invalid.as_bytes()))
}
