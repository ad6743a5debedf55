//! The workloads that only a client program has, because neither Maelstrom's protocol nor `probe` has their operations.

mod bank;
mod lock;
mod queue;
mod watch;

use super::OperationSource;

/// A workload for a client program.
pub(crate) struct ClientWorkload {
    pub id: &'static str,
    pub model: &'static str,
    pub property: &'static str,
    /// The client must have all of them.
    pub functions: [&'static str; 2],
    /// The number of keys, unless the user chooses it; 0 if it has no keys.
    pub keys: u64,
    pub source: fn(u64) -> Box<dyn OperationSource>,
}

pub(crate) static ALL: [ClientWorkload; 4] = [
    ClientWorkload {
        id: "lock",
        model: "owner-mutex",
        property: "linearizable",
        functions: ["acquire", "release"],
        keys: 3,
        source: |keys| Box::new(lock::Locks::new(keys)),
    },
    ClientWorkload {
        id: "queue",
        model: "unordered-queue",
        property: "durable",
        functions: ["enqueue", "dequeue"],
        keys: 0,
        source: |_| Box::<queue::Queue>::default(),
    },
    ClientWorkload {
        id: "bank",
        model: "bank",
        property: "constant-total",
        functions: ["transfer", "read"],
        keys: 5,
        source: |accounts| Box::new(bank::Transfers::new(accounts)),
    },
    ClientWorkload {
        id: "watch",
        model: "kafka",
        property: "ordered-delivery",
        functions: ["append", "watch"],
        keys: 0,
        source: |_| Box::<watch::WatchedLog>::default(),
    },
];
