//! etcd's key-value store with its revisions, leases, compaction and watches.
//!
//! The rules are those of etcd's API guarantees (<https://etcd.io/docs/v3.6/learning/api_guarantees/>), for the requests
//! that its robustness tests record. The state has the changes of all revisions, so a read at an older revision and a response
//! of a watch are operations like any other.

mod operation;
mod store;

pub(crate) use operation::{Condition, Event, Found, Op, Range, Request, Response, Step, Stored, Text, Watch};
pub(crate) use store::{Change, Disorder, Effect, Live, Mismatch, Store, Undo};

use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};

/// One etcd cluster that starts empty, at revision 1.
#[derive(Clone, Copy, Debug, Default)]
pub struct Etcd;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "etcd",
    summary: "etcd: revisions, ranges, transactions, leases, compaction and watches",
    documentation: "The operations in a report of etcd's robustness tests (the format `etcd-report`). The store starts \
        empty at revision 1, and each request that changes keys makes the next revision. A range returns the keys of the \
        current revision, or of an older one that is not compacted. Revoking a lease deletes its keys; leases do not expire. \
        A request with an unknown outcome may take effect at any time after its call, or never. Each response of a watch is \
        an operation, so `linearizable` includes the guarantees of watches: a response has exactly the changes of its keys \
        from where the previous response ended (`after`), in order, in whole revisions, and with the right previous values; \
        a progress notification says that there were none. The time of a response is when it arrived. A violation that a \
        store with earlier content may explain is unknown.",
    example: Example {
        history: r#"{"process":"a","f":"etcd-txn","input":{"then":[{"put":"k","value":"1"}]},"output":{"revision":2,"results":[{}]},"call":0,"return":1,"status":"ok"}
{"process":"a","f":"etcd-txn","input":{"then":[{"put":"k","value":"2"}]},"output":{"revision":3,"results":[{}]},"call":2,"return":3,"status":"ok"}
{"process":"w","f":"etcd-watch","input":{"key":"k","from":2},"output":{"events":[{"put":"k","value":"2","revision":3}]},"call":4,"return":4,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc {
            name: "etcd-range",
            shape: "{key, end, limit, revision, keys-only} → {revision, count, found: [{key, value, modified, version}]}",
        },
        FunctionDoc {
            name: "etcd-txn",
            shape: "{if: [{key, modified or version}], then, else: [{get: range} or {put, value, lease} or {delete}]} → \
                {revision, succeeded, results: [{count, found} or {} or {deleted}]}",
        },
        FunctionDoc { name: "etcd-grant", shape: "{lease} → {revision}" },
        FunctionDoc { name: "etcd-revoke", shape: "{lease} → {revision}" },
        FunctionDoc { name: "etcd-compact", shape: "{revision} → {}, or {error: \"compacted\" or \"future\"}" },
        FunctionDoc { name: "etcd-defragment", shape: "{} → {}" },
        FunctionDoc {
            name: "etcd-watch",
            shape: "{key, prefix, from, after} → {progress}, or {events: [{put or delete, value, revision, created, previous}]}",
        },
    ],
    options: &[],
    per_key: false,
    family: "etcd",
    build: |_| Ok(erase(Etcd)),
};

impl Model for Etcd {
    type State = Store;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        Op::parse(call)
    }

    fn initial(&self) -> Store {
        Store::new()
    }

    fn step(&self, store: &Store, op: &Op, next: &mut Vec<Store>) {
        if let Ok(effect) = store.effect(op)
            && store.has_shown(op)
        {
            let mut store = store.clone();
            store.commit(effect);
            next.push(store);
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        op.is_pure()
    }

    fn noun(&self) -> &'static str {
        "store"
    }

    fn describe(&self, store: &Store) -> String {
        format!("at revision {}", store.revision())
    }
}
