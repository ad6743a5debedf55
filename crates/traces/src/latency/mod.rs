//! Where the time of a trace goes: self times, critical paths, and what a faster operation would change.

mod bottlenecks;
mod critical_path;
mod profile;
mod requests;
mod self_time;
mod what_if;

#[doc(hidden)]
pub use bottlenecks::Bottlenecks;
pub use critical_path::{PathSegment, critical_path};
pub use profile::CriticalPaths;
pub use self_time::self_times;
