//! The laws that every verdict obeys, each as a seeded test across the verbs.

mod any_memory;
mod before;
mod cases;
mod every_operation;
mod lost_data;
mod monotonic;
mod one_name;
mod partial;
pub(crate) mod partitions;
mod problems;
#[cfg(target_os = "linux")]
mod resources;
mod ruling;
mod spelling;
mod transactions;
mod waiting;
mod whole_inputs;
