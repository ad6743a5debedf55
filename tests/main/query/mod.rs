//! `causet query`: conditions, groups, and the shortcuts that files allow.

mod conditions;
mod parquet_columns;
mod pushdown;
mod tables;
