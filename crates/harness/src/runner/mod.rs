//! Tests real processes: clients call operations while faults come and go, and all of it is recorded.
//!
//! A [`ClusterUnderTest`] says how to start, reach and disturb the servers. [`conduct`] runs a [`TrialPlan`] against it and
//! writes `history.jsonl`, `traces.otlp.jsonl` and `faults.json`; `pipeline::ClusterTest` also checks them.
//!
//! The harness never repeats an operation, and an operation without a response has an unknown outcome. Each client is
//! a thread, and all times come from one monotonic clock.
//!
//! `aim` finds the node that takes the writes, `failover` keeps it away until others take over, and `load` varies the rate.
//! `coverage` decides whether a pass has tested enough.

#![expect(clippy::disallowed_methods, reason = "real processes need a real clock and threads")]

mod aim;
mod amounts;
mod claim;
#[cfg(target_os = "linux")]
pub(crate) mod client_workloads;
mod clients;
mod clock;
mod cluster;
mod coverage;
mod disk_faults;
mod disruption;
mod failover;
mod figures;
mod files;
mod inventory;
mod last_words;
mod lead_in;
mod load;
mod logs;
mod nemesis;
mod out_folder;
mod outdated;
mod partitions;
mod plan;
mod recorded;
mod replay;
mod restarts;
mod roles;
mod schedule;
mod server_logs;
mod spans;
mod stage;
mod trial;
pub mod workloads;

pub use clock::RunClock;
pub use cluster::LeaderTrouble;
pub use cluster::{CallError, ClientConnection, ClusterUnderTest, OperationCall, Surroundings, ViolatedInvariant};
pub use cluster::{ClusterFailure, Role};
pub use disruption::Disruption;
pub use files::{
    HISTORY_FILE, MANIFEST_FILE, PAGE_FILE, RECORDER_FILE, RUN_FILE, RunManifest, SCHEDULE_FILE, SCRIPT_FILE,
    TRACES_FILE, TRUTH_FILE,
};
pub use inventory::NodesFolder;
pub(crate) use last_words::{last_words, quote_log};
pub use out_folder::{NODES_FOLDER, OutFolder};
pub use partitions::links_across;
pub use plan::FailoverPlan;
pub use plan::TrialPlan;
pub use schedule::{RunSchedule, ScheduledFault, ScheduledOperation};
pub use server_logs::ServerLogs;
pub use spans::{LiveEvent, LiveSpan, SpanValue, TraceFile};
pub use trial::{Conducted, conduct};
pub use workloads::{OperationSource, SystemWorkload};

pub(crate) use crate::lock;
