//! The bytes of an input: unpacked, within limits, and cut into lines or blocks.

pub(super) mod archive;
pub(super) mod at;
pub(super) mod blocks;
pub(super) mod compression;
pub(crate) mod encoding;
pub(super) mod filter;
pub(super) mod guard;
pub(super) mod hits;
pub(super) mod in_order;
pub(super) mod lines;
pub(super) mod source;
mod utf_16;
pub(super) mod window;
