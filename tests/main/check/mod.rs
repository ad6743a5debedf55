//! `causet check`: from histories and spans to verdicts and counterexamples.

mod bounded_reads;
mod cases;
mod certificates;
mod conclusions;
mod conventions;
mod doubts;
mod etcd;
mod false_passes;
mod gaps_between_spans;
mod isolation;
mod jepsen_runs;
mod killed_servers;
mod known_results;
mod levels;
mod onsets;
mod queues;
mod rust_recorder;
mod silent_clients;
mod span_operations;
pub(crate) mod spellings;
mod split_histories;
