//! The errors that a response of Jaeger lists beside the traces that it could read. Other traces are then missing.

use serde_json::Value;

/// A reason for each error in the field `errors` of the UI's API, or in the field `error` of version 3.
pub(super) fn reported_errors(errors: &Value) -> Vec<String> {
    let errors = match errors {
        Value::Null => &[],
        Value::Array(errors) => errors.as_slice(),
        error => std::slice::from_ref(error),
    };
    let reason = |error: &Value| match error["msg"].as_str().or(error["message"].as_str()).or(error.as_str()) {
        Some(message) => format!("Jaeger reports: {message}"),
        None => format!("Jaeger reports: {error}"),
    };
    errors.iter().map(reason).collect()
}
