//! Operations as requests, and responses as outcomes.

use super::message::{Message, excerpt};
use crate::runner::CallError;
use causet_checkers::history::Value;
use causet_formats::{json_text, json_value};
use causet_systems::node::ClientOperation;
use serde_json::{Value as Json, json};

const NOT_SUPPORTED: u64 = 10;
const TEMPORARILY_UNAVAILABLE: u64 = 11;
const KEY_DOES_NOT_EXIST: u64 = 20;
const PRECONDITION_FAILED: u64 = 22;
/// The codes that the protocol calls definite. All others, also those of the user, leave the outcome open.
const DEFINITE_ERRORS: [u64; 9] =
    [1, NOT_SUPPORTED, TEMPORARILY_UNAVAILABLE, 12, 14, KEY_DOES_NOT_EXIST, 21, PRECONDITION_FAILED, 30];

pub(super) fn to_json(value: &Value) -> Json {
    serde_json::from_str(&json_text(value)).unwrap_or_default()
}

/// The body of the request for an operation of a workload.
pub(super) fn request(workload: &str, operation: &ClientOperation) -> Json {
    let mut body = json!({"type": operation.function});
    let input = to_json(&operation.input);
    if let Some(key) = &operation.key {
        body["key"] = to_json(key);
    }
    match &*operation.function {
        "write" => body["value"] = input,
        "cas" => {
            body["from"] = input[0].clone();
            body["to"] = input[1].clone();
        }
        "broadcast" => body["message"] = input,
        "add" if workload == "g-set" => body["element"] = input,
        "add" => body["delta"] = input,
        field @ ("txn" | "echo") => body[field] = input,
        _ => {}
    }
    body
}

/// A response, with the type of its request.
pub(super) struct RawResponse {
    pub request: String,
    pub message: Message,
}

impl RawResponse {
    fn wrong(&self, expected: &str) -> CallError {
        let (request, body) = (&self.request, excerpt(&self.message.body.to_string()));
        CallError::Fatal(format!("expected {expected} in the response to `{request}`: {body}"))
    }

    /// Whether the node can't serve requests now, as a follower can't.
    pub(super) fn is_unavailable(&self) -> bool {
        self.message.kind() == "error" && self.message.body["code"] == TEMPORARILY_UNAVAILABLE
    }

    /// Whether the node does not implement this type of request.
    pub(super) fn is_unsupported(&self) -> bool {
        self.message.kind() == "error" && self.message.body["code"] == NOT_SUPPORTED
    }

    /// The response itself, if it says that the request has succeeded.
    pub(super) fn accepted(self) -> Result<Self, CallError> {
        let (request, body) = (&self.request, &self.message.body);
        if body["type"] == "error" {
            let text = body["text"].as_str().unwrap_or("no text");
            if body["code"].is_null() {
                return Err(CallError::Unknown(format!("error without a code: {text}")));
            }
            let code = body["code"].as_u64().ok_or_else(|| self.wrong("a number as `code`"))?;
            let text = format!("error {code}: {text}");
            return Err(if DEFINITE_ERRORS.contains(&code) {
                CallError::Failed(text)
            } else {
                CallError::Unknown(text)
            });
        }
        match self.message.kind().strip_suffix("_ok") == Some(request) {
            true => Ok(self),
            false => Err(self.wrong(&format!("the type `{request}_ok` or `error`"))),
        }
    }

    /// A field of the body. It is read from the line, because the router's copy has rounded integers beyond 64 bits.
    pub(super) fn field(&self, name: &str, what: &str, fits: impl Fn(&Value) -> bool) -> Result<Value, CallError> {
        let member = |object: Value, name: &str| match object {
            Value::Map(fields) => {
                fields.iter().find(|(key, _)| key.as_str() == Some(name)).map(|field| field.1.clone())
            }
            _ => None,
        };
        let value = json_value(&self.message.line).and_then(|message| member(member(message, "body")?, name));
        value.filter(fits).ok_or_else(|| self.wrong(&format!("{what} as `{name}`")))
    }
}

/// The output of an operation that got this response.
pub(super) fn outcome(workload: &str, operation: &ClientOperation, response: RawResponse) -> Result<Value, CallError> {
    let function = &*operation.function;
    match (function, response.message.body["code"].as_u64().filter(|_| response.message.kind() == "error")) {
        // These two tell what the register held, and so must be linearizable like any read.
        ("read", Some(KEY_DOES_NOT_EXIST)) if workload == "lin-kv" => return Ok(Value::Nil),
        ("cas", Some(KEY_DOES_NOT_EXIST | PRECONDITION_FAILED)) => return Ok(Value::Bool(false)),
        _ => {}
    }
    let response = response.accepted()?;
    let field = |name: &str, what: &str, fits: &dyn Fn(&Value) -> bool| response.field(name, what, fits);
    // Go writes an empty list as null.
    let is_list = |value: &Value| value.is_nil() || value.as_list().is_some();
    match (function, workload) {
        ("read", "broadcast") => field("messages", "a list", &is_list),
        ("read", "g-set") => field("value", "a list", &is_list),
        ("read", "lin-kv") => field("value", "a value", &|_| true),
        ("read", _) => field("value", "an integer", &|value| value.as_int().is_some()),
        ("txn", _) => field("txn", "the steps of the request", &|steps| has_same_steps(&operation.input, steps)),
        ("generate", _) => field("id", "a value", &|id| !id.is_nil()),
        ("echo", _) => field("echo", "a value", &|_| true),
        ("cas", _) => Ok(Value::Bool(true)),
        _ => Ok(Value::Nil),
    }
}

/// Whether a transaction came back with nothing changed but the values of its reads.
fn has_same_steps(request: &Value, response: &Value) -> bool {
    let is_same = |(asked, answered): (&Value, &Value)| match (asked.as_list(), answered.as_list()) {
        (Some([function, key, _]), Some([same_function, same_key, _])) if function.as_str() == Some("r") => {
            (function, key) == (same_function, same_key)
        }
        _ => asked == answered,
    };
    let (asked, answered) = (request.as_list().unwrap_or_default(), response.as_list().unwrap_or_default());
    asked.len() == answered.len() && asked.iter().zip(answered).all(is_same)
}
