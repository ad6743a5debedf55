//! `causet analyze`: the overview, detectors, incidents and their root causes.

mod acknowledgments;
pub(crate) mod blame;
mod calls;
mod cases;
mod claims;
mod critical_paths;
mod detectors;
mod faulty_servers;
mod incidents;
mod linked_jobs;
mod log_records;
mod overlapping_faults;
pub(crate) mod overview;
mod rare_recordings;
pub(crate) mod recordings;
mod root_cause;
mod running_systems;
mod shortcuts;
mod stale_leaders;
mod traffic_mixes;
