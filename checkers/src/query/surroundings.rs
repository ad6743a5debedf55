//! What the spans around some operations show. Finding that out takes time, so a check asks only after a violation.

use crate::history::History;
use std::sync::Arc;

/// The spans that carry a history. Its positions are those of the spans.
#[doc(hidden)]
pub trait Surroundings {
    /// By process: the least and the greatest correction that its clock may need, if that of the operation `reference` needs none.
    /// `None` if no calls connect that clock with another process's.
    fn corrections(&self, history: &History, reference: u32) -> Option<Vec<(i64, i64)>>;

    /// By process: a host that stands for all whose clocks calls compare with its own. `None` if its host is not recorded.
    fn compared_hosts(&self, history: &History) -> Vec<Option<Arc<str>>>;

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
