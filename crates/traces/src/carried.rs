//! The attribute `causet.values`: which values of clients a message or a write to disk carries.
//!
//! Its text is a list of words, or JSON. In both, `3..7` stands for the integers from 3 to 7.

/// The name of the attribute.
pub const ATTRIBUTE: &str = "causet.values";
/// The word for content that can't be read, or is too large: it may carry any value.
pub const ANY: &str = "*";
/// A longer text is replaced by [`ANY`].
pub const MAX_BYTES: usize = 8192;

/// The runs of consecutive numbers, each as its first and last one.
pub fn runs(mut numbers: Vec<i64>) -> Vec<(i64, i64)> {
    numbers.sort_unstable();
    numbers.dedup();
    numbers.chunk_by(|one, next| one + 1 == *next).map(|run| (run[0], run[run.len() - 1])).collect()
}

/// The first and the last integer that a word stands for.
pub fn range(word: &str) -> Option<(i64, i64)> {
    let (first, last) = word.split_once("..").unwrap_or((word, word));
    Some((first.parse().ok()?, last.parse().ok()?))
}
