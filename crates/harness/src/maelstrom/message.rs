//! A message of the protocol. Its line is passed on unchanged.

use serde_json::{Value, json};

/// How much of a line is shown in errors and traces, in characters.
const EXCERPT_LENGTH: usize = 200;

#[derive(Clone, Debug)]
pub(super) struct Message {
    /// The sender that it names. A node that forwards a request may leave the client here.
    pub src: String,
    pub dest: String,
    pub body: Value,
    pub line: String,
}

impl Message {
    pub(super) fn new(src: &str, dest: &str, body: Value) -> Self {
        let line = json!({"src": src, "dest": dest, "body": body}).to_string();
        Self { src: src.to_owned(), dest: dest.to_owned(), body, line }
    }

    pub(super) fn parse(line: &str) -> Result<Self, String> {
        let mut message: Value = serde_json::from_str(line).map_err(|_| "it is not JSON".to_owned())?;
        let name = |field: &str| message[field].as_str().map(str::to_owned).ok_or(format!("`{field}` is not a string"));
        let (src, dest) = (name("src")?, name("dest")?);
        let body = message.get_mut("body").filter(|body| body.is_object()).ok_or("`body` is not an object")?;
        Ok(Self { src, dest, body: body.take(), line: line.to_owned() })
    }

    /// The response to this request.
    pub(super) fn reply(&self, mut body: Value) -> Self {
        body["in_reply_to"] = self.body["msg_id"].clone();
        Self::new(&self.dest, &self.src, body)
    }

    pub(super) fn kind(&self) -> &str {
        self.body["type"].as_str().unwrap_or("message")
    }

    pub(super) fn id(&self) -> Option<i64> {
        self.body["msg_id"].as_i64()
    }

    pub(super) fn in_reply_to(&self) -> Option<i64> {
        self.body["in_reply_to"].as_i64()
    }
}

pub(super) fn error_body(code: u64, text: &str) -> Value {
    json!({"type": "error", "code": code, "text": text})
}

pub(super) fn excerpt(text: &str) -> String {
    match text.char_indices().nth(EXCERPT_LENGTH) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
