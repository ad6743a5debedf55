//! A message of the protocol. Its line is passed on unchanged, except for the `id` of the envelope.

use causet_checkers::shorten;
use serde_json::{Value, json};

/// How much of a line is shown in errors and traces, in characters.
const EXCERPT_LENGTH: usize = 200;
/// How many characters before a difference are shown.
const CONTEXT_LENGTH: usize = 120;

#[derive(Clone, Debug)]
pub(super) struct Message {
    /// The sender that it names. A node that forwards a request may leave the client here.
    pub src: String,
    pub dest: String,
    pub body: Value,
    /// A JSON object without `id`.
    pub line: String,
}

impl Message {
    pub(super) fn new(src: &str, dest: &str, body: Value) -> Self {
        let line = json!({"src": src, "dest": dest, "body": body}).to_string();
        Self { src: src.to_owned(), dest: dest.to_owned(), body, line }
    }

    pub(super) fn parse(line: &str) -> Result<Self, String> {
        let mut message: Value = serde_json::from_str(line).map_err(|_| {
            let values = serde_json::Deserializer::from_str(line).into_iter::<serde_json::Map<String, Value>>();
            let has_two = values.take(2).filter(Result::is_ok).count() == 2;
            if has_two { "it has two objects without a newline between them" } else { "it is not JSON" }
        })?;
        // A node that forwards a message may leave its `id` in it.
        let had_id = message.as_object_mut().and_then(|fields| fields.shift_remove("id")).is_some();
        let line = if had_id { message.to_string() } else { line.to_owned() };
        let name = |field: &str| {
            message[field].as_str().map(str::to_owned).ok_or_else(|| format!("`{field}` is not a string"))
        };
        let (src, dest) = (name("src")?, name("dest")?);
        let body = message.get_mut("body").filter(|body| body.is_object()).ok_or("`body` is not an object")?;
        Ok(Self { src, dest, body: body.take(), line })
    }

    /// What its receiver reads.
    pub(super) fn line_with_id(&self, id: u64) -> String {
        format!("{{\"id\":{id},{}\n", &self.line[1..])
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

/// Excerpts of two texts that show their first difference.
pub(super) fn contrast(first: &str, second: &str) -> [String; 2] {
    let common = first.chars().zip(second.chars()).take_while(|(one, other)| one == other).count();
    [first, second].map(|text| match common.saturating_sub(CONTEXT_LENGTH) {
        0 => excerpt(text),
        skipped => format!("…{}", excerpt(&String::from_iter(text.chars().skip(skipped)))),
    })
}

pub(super) fn excerpt(text: &str) -> String {
    shorten(text, EXCERPT_LENGTH + 1)
}
