//! Names, times and brackets, in any syntax.

pub(super) mod brackets;
pub(super) mod names;
pub(super) mod times;
