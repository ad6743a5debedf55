//! The laws that every verdict obeys, for the subcommands that need real time.

mod hidden_evidence;
