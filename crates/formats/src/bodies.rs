//! The body of a message of Maelstrom's protocol, as the text of the attribute `causet.values`.

use causet_traces::carried::{ANY, MAX_BYTES, runs};
use serde_json::Value;
use std::fmt::Write;

/// A list of this many integers is written as its runs, in ascending order.
const LONG_LIST: usize = 16;

/// The body as JSON, without the fields of the protocol; empty if it has no others, or is an error.
pub fn carried(body: &Value) -> String {
    let is_own = |(name, _): &(&String, &Value)| !matches!(name.as_str(), "type" | "msg_id" | "in_reply_to");
    let mut fields =
        body.as_object().filter(|_| body["type"] != "error").into_iter().flatten().filter(is_own).peekable();
    let mut text = String::new();
    match fields.peek().is_none() || write_object(&mut fields, &mut text).is_some() {
        true => text,
        false => ANY.to_owned(),
    }
}

/// `None` once the text is too long.
fn write_object(fields: &mut dyn Iterator<Item = (&String, &Value)>, text: &mut String) -> Option<()> {
    text.push('{');
    for (at, (name, value)) in fields.enumerate() {
        write!(text, "{}{}:", if at > 0 { "," } else { "" }, Value::from(name.as_str())).ok()?;
        write_value(value, text)?;
    }
    text.push('}');
    Some(())
}

fn write_value(value: &Value, text: &mut String) -> Option<()> {
    match value {
        Value::Object(fields) => write_object(&mut fields.iter(), text)?,
        Value::Array(items) => {
            let numbers =
                (items.len() >= LONG_LIST).then(|| items.iter().map(Value::as_i64).collect::<Option<Vec<_>>>());
            let item = |(first, last): (i64, i64)| -> Value {
                if first == last { first.into() } else { format!("{first}..{last}").into() }
            };
            let shorter: Option<Vec<Value>> = numbers.flatten().map(|all| runs(all).into_iter().map(item).collect());
            text.push('[');
            for (at, item) in shorter.as_ref().unwrap_or(items).iter().enumerate() {
                text.push_str(if at > 0 { "," } else { "" });
                write_value(item, text)?;
            }
            text.push(']');
        }
        plain => write!(text, "{plain}").ok()?,
    }
    (text.len() <= MAX_BYTES).then_some(())
}
