//! The reader of Redis, Valkey and Memcached commands.
//!
//! `framing` splits the text of a span into commands, `line` splits a command into words, and `catalog` classifies it. Race
//! detection turns the result into uses of a table, and history extraction turns it into operations on strings.

mod binary;
mod catalog;
mod framing;
mod line;

pub(crate) use binary::{digest, text_or_digest};
pub(crate) use catalog::CommandClass;
pub(crate) use framing::{Framing, FramingKeys, SpanCommands};
pub(crate) use line::CommandLine;
