//! The command `STAT`: the size, checksum, version and replicas of a file.

use super::clients::Session;
use super::commands::Replied;
use super::resp::Frame;
use crate::algorithms::common::text_of;
use crate::algorithms::filestore::stat::STAT;
use crate::node::ClientOperation;
use causet_checkers::history::Value;

impl Session {
    pub(super) async fn stat(&mut self, arguments: &[&[u8]]) -> Replied {
        let [name] = arguments else { return Err("ERR wrong arguments: expected STAT file".to_owned()) };
        self.check_sizes("STAT", arguments)?;

        let operation = ClientOperation::new(STAT, Value::str(&text_of(name)), Value::Nil);
        Ok(frame(&self.perform(operation).await?))
    }
}

fn frame(value: &Value) -> Frame {
    match value {
        Value::Int(number) => Frame::Int(*number),
        Value::Str(text) => Frame::text(text),
        Value::List(elements) => Frame::List(elements.iter().map(frame).collect()),
        Value::Map(fields) => Frame::Map(fields.iter().map(|(name, value)| (frame(name), frame(value))).collect()),
        _ => Frame::Nil,
    }
}
