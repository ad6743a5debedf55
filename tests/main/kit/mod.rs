//! The test kit: the one way to launch the binary, make a temporary directory, write spans and draw random numbers.
//!
//! ```text
//! let desk = Desk::new();
//! desk.record(&[Sketch::new(1, "GET /", 0, 5 * MS).of("shop", SERVER)]);
//! desk.run("query spans.jsonl").exits(0).says("GET /");
//! let report = desk.run("analyze spans.jsonl --report json").exits(0).json();
//! ```

mod desk;
mod launch;
mod random;
mod sketch;

pub use desk::Desk;
pub use launch::{Launch, Ran, Words, binary, causet, isolated, run, run_in};
pub use random::{Draws, Random};
pub use sketch::{CLIENT, CONSUMER, MS, SERVER, Sketch, attributes, otlp_line};
