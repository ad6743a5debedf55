//! The test kit: the one way to launch the binary, make a temporary directory, write spans and draw random numbers.
//!
//! ```text
//! let desk = Desk::new();
//! desk.record(&[Sketch::new(1, "GET /", 0, 5 * MS).of("shop", SERVER)]);
//! desk.run("query spans.jsonl").exits(0).says("GET /");
//! let report = desk.run("analyze spans.jsonl --report json").exits(0).json();
//! ```

#![allow(dead_code, unused_imports, reason = "each of the two test targets uses a part of the kit")]

pub mod by_test;
pub mod cases;
pub mod environment;
pub mod logs;
pub mod pages;
pub mod public_data;
pub mod races;
pub mod released;
pub mod sample;
pub mod secrets;
pub mod verdicts;
pub mod why;
pub mod workflows;

mod desk;
mod files;
mod launch;
mod otlp;
mod random;
mod sketch;

pub use desk::Desk;
pub use files::{decoded, decoded_spans, encoded, files_below, files_of_type, listing};
pub use launch::{Launch, Ran, Words, binary, causet, isolated, report, run, run_in, shell, subcommands};
pub use otlp::{attribute, attributes, export, otlp_line, span_of};
pub use random::{Draws, Random};
pub use sketch::{CLIENT, CONSUMER, MS, SERVER, Sketch};

use std::time::{Duration, Instant};

/// Ends the test if one of these programs is missing; see [`crate::lacks`].
macro_rules! skip_without {
    ($programs:expr) => {
        if $crate::lacks($programs) {
            return;
        }
    };
}
pub(crate) use skip_without;

/// Waits for something that another process does. The limit only ends a test that would hang.
#[track_caller]
#[expect(clippy::disallowed_methods, reason = "waiting for a process needs a clock")]
pub fn until(what: &str, mut is_done: impl FnMut() -> bool) {
    let begin = Instant::now();
    while !is_done() {
        assert!(begin.elapsed() < Duration::from_secs(120), "gave up waiting until {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}
