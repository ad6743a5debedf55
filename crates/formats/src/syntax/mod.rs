//! The syntaxes that formats are written in, and the records, names and times in them.

pub(super) mod cell;
pub(super) mod edn;
mod edn_atoms;
pub(super) mod edn_forms;
mod edn_lines;
pub(super) mod fressian;
pub(super) mod json;
pub(super) mod json_cursor;
pub(super) mod json_stream;
pub(super) mod json_tokens;
pub(super) mod literal;
pub(super) mod parquet_rows;
pub(super) mod records;
pub(super) mod strings;
pub(super) mod table;
mod table_text;
pub(super) mod values;
