//! The syntaxes that formats are written in: JSON and EDN.

pub(super) mod edn;
mod edn_atoms;
pub(super) mod edn_forms;
pub(super) mod json;
pub(super) mod json_cursor;
pub(super) mod strings;
pub(super) mod values;
