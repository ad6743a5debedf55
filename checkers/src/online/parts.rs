//! Splits an operation on several keys into one for each key.
//!
//! If a history is right, so is that of the parts. The reverse does not hold, since the parts need not be atomic.

use super::operation::LiveOperation;
use crate::history::Value;
use std::collections::BTreeMap;

/// The parts by key. `None` for other functions, and for shapes whose meaning depends on the rest of the history.
pub(super) fn parts(whole: &LiveOperation) -> Option<BTreeMap<Value, LiveOperation>> {
    let part = |function: &str, input: &Value, output: &Value| LiveOperation {
        process: whole.process.clone(),
        function: function.to_owned(),
        input: input.clone(),
        output: output.clone(),
        fields: Value::Nil,
        host: None,
        ..*whole
    };

    let inputs = whole.input.as_list()?;
    match &*whole.function {
        "multi-put" if whole.output != Value::Bool(false) => {
            let put = |pair: &Value| pair.as_pair().map(|(key, value)| (key.clone(), part("put", value, &Value::Nil)));
            inputs.iter().map(put).collect()
        }
        "multi-get" => {
            let values = whole.output.as_list().filter(|values| values.len() == inputs.len())?;
            let may_have_rows = values.iter().any(|value| matches!(value, Value::List(_) | Value::Map(_)));
            let gets = values.iter().map(|value| part("get", &Value::Nil, value));
            (!may_have_rows).then(|| inputs.iter().cloned().zip(gets).collect())
        }
        _ => None,
    }
}
