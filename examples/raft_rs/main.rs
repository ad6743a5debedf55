//! Tests the crate [`raft`](https://docs.rs/raft/0.7.0) in Causet's simulator: a key-value store on `RawNode`, with
//! asynchronous writes, snapshots and reads by `read_index`.
//!
//! ```text
//! cargo build --example raft_rs
//! causet simulate --bin target/debug/examples/raft_rs --seeds 1..20 --shrink
//! causet simulate --bin target/debug/examples/raft_rs --seeds 1..20 --shrink -- --vote-not-stored
//! ```
//!
//! The program does not link to Causet. It speaks the lockstep protocol (`causet explain lockstep`) on standard input
//! and output, and needs only `raft`, `protobuf`, `slog`, `serde`, `serde_json`, `base64` and `clap`.
//!
//! | file | contents | to test another library |
//! |---|---|---|
//! | `lockstep.rs` | messages, timers and the disk | copy it |
//! | `kv.rs` | the state machine for the workload `lin-kv` | copy it |
//! | `invariants.rs` | what a node reports to Causet, and why | start here, and adapt it |
//! | `node.rs`, `storage.rs` | the `Ready` loop and the `Storage` | replace them |
//! | `switches.rs` | deliberate mistakes, which show that the test can fail | replace them |
//!
//! `election-panic.toml` is a shrunk run in which raft 0.7.0 itself panics; `Node::is_installing_snapshot` explains it.
//!
//! Errors are panics throughout: Causet reports a node's exit as a violation, and shrinks the run that led to it.

mod invariants;
mod kv;
mod lockstep;
mod node;
mod storage;
mod switches;

use clap::Parser;
use lockstep::{Host, Input};
use node::Node;
use std::io;
use switches::Switches;

fn main() -> io::Result<()> {
    let switches = Switches::parse();
    let mut node = None;

    for line in io::stdin().lines() {
        let node = match Input::parse(&line?)? {
            // All state is in the node, so one process can serve many incarnations and seeds.
            Input::Init(init) => node.insert(Node::recover(Host::start(&init), &init, switches)),
            Input::Event(event) => {
                let node = node.as_mut().expect("the first message is `init`");
                node.handle(event);
                node
            }
        };
        node.finish_step()?;
    }
    Ok(())
}
