//! The formats of histories.
//!
//! `mapper` turns records into operations, with `[history]` and what `infer` proposes; `roles` and `operation` read conditions
//! and outcomes. Records that need none of that are read by their `columns`. `inventory` lists the fields that remain, which can stand in the way of a verdict.

mod advice;
mod assemble;
pub(super) mod awdit;
mod calls;
mod cells;
mod clock;
pub(super) mod cobra;
mod columns;
pub(super) mod csv;
pub(super) mod dbcop;
pub(super) mod etcd;
mod event_names;
mod events;
mod evidence;
mod flat;
mod infer;
mod inventory;
pub(super) mod jepsen_edn;
pub(super) mod jepsen_json;
pub(super) mod jepsen_log;
pub(super) mod jsonl;
mod kind;
mod mapper;
mod omitted;
mod operation;
mod pending;
pub(super) mod plume;
pub(super) mod porcupine_kv;
pub(super) mod propose;
mod recorders;
mod refusal;
mod roles;
pub(super) mod rule_roles;
mod says;
mod seeks;
mod selectors;
mod suspects;
#[cfg(test)]
mod testing;
mod untimed;
mod unused;
mod values;

pub(super) use assemble::Assembly;
pub(super) use infer::is_operation;
pub use mapper::UNNAMED as UNNAMED_PROCESS;
