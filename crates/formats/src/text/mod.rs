//! Names, times and brackets, in any syntax.

pub(super) mod brackets;
pub(crate) mod dates;
pub(crate) mod embedded;
pub(crate) mod hive;
pub(super) mod names;
pub(super) mod times;
