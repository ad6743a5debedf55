//! One file per verb: its arguments and what it does.

pub(super) mod analyze;
pub(super) mod baseline;
pub(super) mod check;
pub(super) mod cluster;
#[cfg(feature = "collect")]
pub(super) mod collect;
pub(super) mod config;
pub(super) mod convert;
pub(super) mod demo;
pub(super) mod diff;
pub(super) mod eval;
mod eval_why;
pub(super) mod explain;
pub(super) mod gate;
pub(super) mod generate;
pub(super) mod init;
pub(super) mod list;
pub(super) mod maelstrom;
pub(super) mod mutants;
pub(super) mod order;
pub(super) mod play;
pub(super) mod probe;
pub(super) mod query;
pub(super) mod registries;
pub(super) mod run;
#[cfg(feature = "serve")]
pub(super) mod serve;
pub(super) mod simulate;
mod topics;
mod trial;

pub(super) use registries::rules;
