//! `causet gate --run`, and the histories of a project.

mod cases;
pub(crate) mod commands;
mod histories;
