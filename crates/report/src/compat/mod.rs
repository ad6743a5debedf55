//! The report as programs know it from the releases.
//!
//! All fields of these structs are public, so another one would break programs that construct or destructure them. The crates
//! work with their namesakes in [`crate::outcome`], which are free to grow, and a released function converts at its edge. A type
//! has two forms only if it, or a part of it, has outgrown the released one. Both read the same JSON.

/// Converts between the two forms of a struct. Fields in `nested` have two forms themselves. `complete` fills the fields that only
/// the inner form has.
macro_rules! mirror {
    ($name:ident { $($same:ident),* } $(, nested { $($nested:ident),* })? $(, complete $complete:path)? $(, release $release:path)?) => {
        impl From<crate::outcome::$name> for $name {
            fn from(inner: crate::outcome::$name) -> Self {
                $($release)?(Self { $($same: inner.$same,)* $($($nested: super::Convert::convert(inner.$nested),)*)? })
            }
        }

        impl From<$name> for crate::outcome::$name {
            #[allow(clippy::needless_update, reason = "some inner forms differ only in their parts")]
            fn from(released: $name) -> Self {
                $($complete)?(Self {
                    $($same: released.$same,)*
                    $($($nested: super::Convert::convert(released.$nested),)*)?
                    ..Self::default()
                })
            }
        }
    };
}

mod analysis;
mod gate;
mod labels;
mod report;
mod waterfall;

pub use analysis::{Analysis, Bottleneck, Finding, Tables, quoted_key};
pub use gate::{Expectation, Gap, Gate, detail_with_timeline};
pub use report::{FullReport, Report};
pub use waterfall::{Waterfall, WaterfallRow};

/// `Into` for the containers of the types that have two forms.
pub trait Convert<T> {
    /// The other form.
    fn convert(self) -> T;
}

impl<A: Into<B>, B> Convert<Vec<B>> for Vec<A> {
    fn convert(self) -> Vec<B> {
        self.into_iter().map(Into::into).collect()
    }
}

impl<A: Into<B>, B> Convert<Option<B>> for Option<A> {
    fn convert(self) -> Option<B> {
        self.map(Into::into)
    }
}

/// Lets a function of the inner form edit a released value.
pub fn edit<Released: Default + From<Inner>, Inner: From<Released>, T>(
    released: &mut Released,
    edit: impl FnOnce(&mut Inner) -> T,
) -> T {
    let mut inner = std::mem::take(released).into();
    let result = edit(&mut inner);
    *released = inner.into();
    result
}
