//! What the modules share that search a text for secrets.

use std::ops::Range;

/// What stands for a secret where a number would differ from run to run.
pub(super) const MASK: &str = "***";

/// Where a text comes from, which decides how much evidence makes a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Source {
    /// A name, an attribute, an error or a log.
    Prose,
    /// The value of an attribute such as `request.id`, which is random by design.
    Id,
    /// Keys and values of operations, and the sentences that quote them. Tests draw them at random, and locks have tokens.
    Operations,
}

/// A credential in a text, by its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Secret {
    /// Where the label or the prefix begins by which it is recognized.
    pub start: usize,
    pub value: Range<usize>,
    /// Whether it merely looks random.
    pub is_guess: bool,
}

impl Secret {
    pub(super) fn after(start: usize, value: Range<usize>) -> Self {
        Self { start, value, is_guess: false }
    }
}

/// The ranges of the longest runs of ASCII characters that belong together.
pub(super) fn runs(text: &str, belongs: impl Fn(u8) -> bool) -> impl Iterator<Item = Range<usize>> {
    let bytes = text.as_bytes();
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + bytes[end..].iter().position(|byte| belongs(*byte))?;
        end = start + bytes[start..].iter().take_while(|byte| belongs(**byte)).count();
        Some(start..end)
    })
}
