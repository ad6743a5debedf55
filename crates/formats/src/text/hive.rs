//! Hive partitions: columns that are in the names of folders, and not in the files.
//!
//! Spark, DuckDB and pyarrow write the rows whose `status_code` is 2 to `spans/status_code=2/part-0.parquet`, without that column.

use super::names::fields;
use causet_checkers::history::Value;
use percent_encoding::percent_decode_str;
use std::path::Path;

/// The cells that all rows of a file share.
#[derive(Clone, Default)]
pub(crate) struct HivePartition(Vec<(String, Value)>);

impl HivePartition {
    /// Of the folders directly above a file, as far up as they are named `column=value`.
    pub(crate) fn of(file: &Path) -> Self {
        let file = std::path::absolute(file).unwrap_or_else(|_| file.to_owned());
        let pairs = file.ancestors().skip(1).map_while(|folder| folder.file_name()?.to_str()?.split_once('='));
        Self(pairs.map(|(column, value)| (decoded(column), cell(&decoded(value)))).collect())
    }

    pub(crate) fn without(mut self, is_omitted: impl Fn(&str) -> bool) -> Self {
        self.0.retain(|(column, _)| !is_omitted(column));
        self
    }

    /// A row or a header with the columns that it lacks.
    pub(crate) fn complete(&self, record: &Value) -> Value {
        match record {
            Value::Map(cells) if !self.0.is_empty() => {
                let missing = self.0.iter().filter(|(column, _)| fields(record).all(|(name, _)| name != column));
                let missing = missing.map(|(column, value)| (Value::str(column), value.clone()));
                Value::Map(cells.iter().cloned().chain(missing).collect())
            }
            _ => record.clone(),
        }
    }
}

fn decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

fn cell(text: &str) -> Value {
    match text {
        "__HIVE_DEFAULT_PARTITION__" | "NULL" => Value::Nil,
        "true" | "false" => Value::Bool(text == "true"),
        // An id keeps its leading zeros.
        _ => text
            .parse()
            .ok()
            .filter(|number: &i64| number.to_string() == text)
            .map_or_else(|| Value::str(text), Value::Int),
    }
}
