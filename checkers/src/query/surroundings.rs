//! What the spans around some operations show. Finding that out takes time, so a check asks only after a violation.

use crate::history::History;

/// The spans that carry a history. Its positions are those of the spans.
#[doc(hidden)]
pub trait Surroundings {
    /// By process: the least and the greatest correction that its clock may need, if that of the operation `reference` needs none.
    /// `None` if no calls connect that clock with another process's.
    fn corrections(&self, history: &History, reference: u32) -> Option<Vec<(i64, i64)>>;

    /// The instances that fell silent while others went on.
    fn silent_instances(&self, history: &History) -> Vec<SilentInstance>;
}

/// An instance of a service that may have been killed.
#[doc(hidden)]
pub struct SilentInstance {
    pub name: String,
    /// The end of its last span.
    pub since: i64,
    /// By then, it would have exported another batch.
    pub until: i64,
    pub operations: Vec<u32>,
}
