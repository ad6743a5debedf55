//! The formats of histories.

pub(super) mod awdit;
pub(super) mod cobra;
pub(super) mod dbcop;
mod events;
pub(super) mod jepsen_edn;
pub(super) mod jepsen_json;
pub(super) mod jepsen_log;
pub(super) mod jsonl;
pub(super) mod jsonl_line;
pub(super) mod plume;
pub(super) mod porcupine_kv;
mod untimed;
