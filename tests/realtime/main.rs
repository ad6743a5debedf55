//! The integration tests that start servers or race against a real clock. They need an otherwise idle machine, so a plain
//! `cargo test` omits them: run `cargo test --workspace --test realtime`.

#[cfg(feature = "collect")]
mod collect;
mod field;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate_histories;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate_run;
mod hidden_evidence;
#[path = "../kit/mod.rs"]
mod kit;
#[cfg(unix)]
mod own_models;
#[cfg(unix)]
mod processes;
#[cfg(all(unix, feature = "provoke"))]
mod provoke;
#[cfg(all(unix, feature = "serve"))]
mod serving;
#[cfg(all(unix, feature = "collect", feature = "probe"))]
mod tutorials;

use kit::environment::{is_required, lacks, signal, sized, stride};
use kit::{public_data, sample};
