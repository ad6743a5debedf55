//! `causet collect`: receives OTLP traces and their logs over gRPC and HTTP, and stores them.
//!
//! A request is acknowledged when its spans are as durable as asked for. Memory is bounded: above the limit, senders are
//! asked to retry. The store is a folder of files that every verb reads, also while it is written.
//!
//! ```
//! use causet::collect::{CollectOptions, Collector};
//!
//! let mut collector = Collector::new(CollectOptions::default());
//! collector.hosts.push("traces.example".to_owned());
//! ```

pub use causet_collect::{
    Addresses, ClusterConsistency, ClusterOptions, CollectOptions, Collector, DOCUMENTATION, Durability, Publish,
    Route, StoreOptions, TlsOptions, collect,
};
#[doc(hidden)]
pub use causet_collect::{LiveTraces, Snapshot};

// The command line also uses what is no API.
pub(crate) use causet_collect::*;
