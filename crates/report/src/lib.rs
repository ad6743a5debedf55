//! The report of Causet as data, and the units, statistics and registries that all other crates share.
//!
//! Invariant: it knows no span store, no file and no system.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

/// Appends a formatted line to a text, which can't fail.
#[macro_export]
macro_rules! put {
    ($text:expr $(, $($line:tt)*)?) => {{
        use std::fmt::Write as _;
        let _ = writeln!($text $(, $($line)*)?);
    }};
}

/// Gives an enum a list of its variants, and a word for each one in reports and files.
#[macro_export]
macro_rules! words {
    ($enum:ident: $($variant:ident = $word:literal),+ $(,)?) => {
        impl $enum {
            /// All of them, in this order.
            #[allow(dead_code, reason = "most are only written")]
            pub const ALL: [Self; [$($word),+].len()] = [$(Self::$variant),+];

            /// The word used in reports and files.
            pub fn id(self) -> &'static str {
                match self { $(Self::$variant => $word),+ }
            }
        }
    };
}

pub mod outcome;
pub mod registry;
pub mod stacks;
pub mod statistics;
pub mod units;
