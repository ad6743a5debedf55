//! The integration tests that need no server and do not depend on timing. `tests/realtime` has the others.

mod analyze;
mod check;
mod cli;
mod diff;
mod explore;
mod gate;
mod inputs;
#[path = "../kit/mod.rs"]
mod kit;
mod laws;
mod order;
mod privacy;
mod project;
mod query;
mod races;
mod released;
mod reports;
mod simulate;
mod why;

use kit::environment::{is_required, lacks, signal, sized, stride};
use kit::{public_data, sample};
