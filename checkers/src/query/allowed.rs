//! Which gaps of a recording a check allows for.

use super::surroundings::Surroundings;

#[derive(Clone, Copy)]
pub(super) enum Allowed<'s> {
    All(Option<&'s dyn Surroundings>),
    /// The caller trusts the clocks, or has allowed for them.
    AllButSkew(Option<&'s dyn Surroundings>),
    /// For histories that we have made up, and which therefore lack nothing.
    Retries,
    /// For a period of a recording, whose gaps the caller allows for.
    OldStates,
}
