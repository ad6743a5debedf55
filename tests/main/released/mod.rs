//! What earlier releases stored and promised still works.

mod cases;
mod stored_files;
mod stored_reports;
pub(crate) mod verdicts;
