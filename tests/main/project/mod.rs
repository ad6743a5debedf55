//! The repository itself: its layers, manual, licenses and scripts.

mod ci;
mod docs;
mod house_rules;
mod import_cycles;
#[cfg(target_os = "linux")]
mod install;
mod licenses;
mod reference;
