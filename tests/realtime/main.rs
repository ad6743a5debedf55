//! The integration tests that start servers or race against a real clock. They need an otherwise idle machine, so a plain
//! `cargo test` omits them: run `cargo test --workspace --test realtime`.

mod check;
#[cfg(feature = "collect")]
mod collect;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate;
#[path = "../kit/mod.rs"]
mod kit;
mod laws;
#[cfg(all(unix, feature = "probe"))]
mod probe;
#[cfg(all(unix, feature = "provoke"))]
mod provoke;
#[cfg(unix)]
mod run;
#[cfg(all(unix, feature = "serve"))]
mod serve;
#[cfg(unix)]
mod simulate;
#[cfg(all(unix, feature = "collect", feature = "probe"))]
mod tutorials;

use kit::environment::{is_required, lacks, signal, sized, stride};
use kit::{public_data, sample};
