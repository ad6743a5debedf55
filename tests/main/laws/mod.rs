//! The laws that every verdict obeys, each as a seeded test across the verbs.

mod before;
mod monotonic;
#[cfg(target_os = "linux")]
mod resources;
mod whole_inputs;
