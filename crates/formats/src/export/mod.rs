//! Formats that are only written, for other tools: graphs, profiles and the causal order.

pub(super) mod causal_jsonl;
pub(super) mod dot;
pub(super) mod folded;
pub(super) mod perfetto;
pub(super) mod speedscope;
