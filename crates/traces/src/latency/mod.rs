//! Where the time of a trace goes: self times, critical paths, and what a faster operation would change.
//!
//! Two libraries may record one call. For the gain of a faster operation, two spans without children count as one call
//! if they come from different libraries of one process, name no different peers, and one lies within the other and
//! takes at least 90 % of its time.

mod bottlenecks;
mod critical_path;
mod profile;
mod requests;
mod self_time;
mod trace_path;
mod what_if;

pub use bottlenecks::Bottlenecks;
pub use critical_path::{PathSegment, critical_path};
pub use profile::CriticalPaths;
pub use requests::costliest_requests;
pub use self_time::self_times;
pub use trace_path::{PathDelay, TracePath};
