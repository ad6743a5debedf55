//! The files that verbs write.

pub(super) mod converted_file;
pub(super) mod guard;
pub(super) mod output_file;
pub(super) mod readers;
