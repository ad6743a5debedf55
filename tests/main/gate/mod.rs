//! `causet gate`: its configuration, its rules, and what a baseline accepts.

mod baselines;
mod cases;
mod configuration;
mod coverage;
mod doubts;
mod known_bugs;
mod lost_updates;
mod renamed_attributes;
mod request_forest;
mod rules_by_key;
