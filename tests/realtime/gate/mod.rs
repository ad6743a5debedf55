//! `causet gate --run`, and the histories of a project.

pub(crate) mod commands;
mod histories;
