//! The names of processes and operations in Jepsen's events, which may be keywords.

use super::cells::brief;
use crate::syntax::strings::Strings;
use causet_checkers::history::Value;
use foldhash::HashMap;
use std::sync::Arc;

/// Shares the names that many events have.
#[derive(Default)]
pub(super) struct Names {
    pub(super) texts: Strings,
    numbers: HashMap<i64, Arc<str>>,
}

impl Names {
    pub(super) fn process(&mut self, process: Value) -> Result<Option<Arc<str>>, String> {
        match process {
            Value::Int(number) => {
                Ok(Some(self.numbers.entry(number).or_insert_with(|| number.to_string().into()).clone()))
            }
            other => process_name(other),
        }
    }

    pub(super) fn function(&mut self, name: &Value) -> Result<Arc<str>, String> {
        match name.as_str().and_then(|name| name.strip_prefix(':')) {
            Some(keyword) => Ok(self.texts.get(keyword)),
            None => function_name(name),
        }
    }
}

/// The name of a process; `None` for the nemesis. The reader of events decides about other processes that are named by keywords.
pub(crate) fn process_name(process: Value) -> Result<Option<Arc<str>>, String> {
    match process {
        Value::Str(name) if name.starts_with(':') && name.contains("nemesis") => Ok(None),
        Value::Str(name) => Ok(Some(name)),
        Value::Int(number) => Ok(Some(number.to_string().into())),
        Value::BigInt(number) => Ok(Some(number)),
        // Examples in papers and tests omit the process; all operations then belong to one process.
        Value::Nil => Ok(Some("nil".into())),
        other => Err(format!("expected a number or a keyword as process, found {}", brief(&other))),
    }
}

/// The name of an operation: a keyword, a symbol or text.
pub(crate) fn function_name(name: &Value) -> Result<Arc<str>, String> {
    match name {
        Value::Str(text) => Ok(text.strip_prefix([':', '\'']).map_or_else(|| text.clone(), Into::into)),
        other => Err(format!("expected a keyword or text as the name of the operation, found {}", brief(other))),
    }
}
