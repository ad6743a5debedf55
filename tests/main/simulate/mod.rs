//! `causet simulate` and `causet play`: the built-in algorithms under faults.

mod cases;
mod commands;
mod scripts;
mod storms;
mod systems;
mod values;
mod whole_path;
