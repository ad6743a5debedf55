//! A client of a run: it calls operations at one server, in RESP.

use crate::runner::{CallError, ClientConnection, OperationCall};
use causet_checkers::history::Value;
use causet_formats::{json_text, json_value};
use causet_systems::runtime::resp::Frame;
use redis::{Parser, RedisResult, Value as Reply};
use std::io::{self, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

const CONNECTING: Duration = Duration::from_secs(1);

pub(super) struct Connection {
    stream: TcpStream,
    parser: Parser,
    node: usize,
    /// The level of operations that name none, if the system has several.
    strongest: Option<&'static str>,
}

impl Connection {
    pub(super) fn open(address: SocketAddr, node: usize, strongest: Option<&'static str>) -> io::Result<Self> {
        let stream = TcpStream::connect_timeout(&address, CONNECTING)?;
        stream.set_nodelay(true)?;
        Ok(Self { stream, parser: Parser::new(), node, strongest })
    }

    /// Sends commands together. Returns the last reply, or the text of the first error.
    pub(super) fn exchange(&mut self, commands: &[Vec<&str>], timeout: Duration) -> RedisResult<Result<Reply, String>> {
        let mut request = Vec::new();
        for words in commands {
            Frame::List(words.iter().map(|word| Frame::text(word)).collect()).write(2, &mut request);
        }
        self.stream.set_read_timeout(Some(timeout))?;
        self.stream.set_write_timeout(Some(timeout))?;
        self.stream.write_all(&request)?;

        let mut reply = Reply::Nil;
        for _ in commands {
            reply = self.parser.parse_value(&mut self.stream)?;
            if let Reply::ServerError(error) = &reply {
                let text = format!("{} {}", error.code(), error.details().unwrap_or_default());
                return Ok(Err(text.trim_end().to_owned()));
            }
        }
        Ok(Ok(reply))
    }
}

impl ClientConnection for Connection {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let (operation, parent) = (call.operation, call.attempt(self.node).format());
        let (key, input) = (json_text(operation.key.as_ref().unwrap_or(&Value::Nil)), json_text(&operation.input));
        let mut commands: Vec<_> =
            operation.level.as_deref().or(self.strongest).map(|level| vec!["LEVEL", level]).into_iter().collect();
        commands.push(vec!["TRACEPARENT", std::str::from_utf8(&parent).unwrap_or_default()]);
        commands.push(vec!["CALL", &operation.function, &key, &input]);
        match self.exchange(&commands, call.timeout) {
            Ok(Ok(reply)) => {
                output(&reply).ok_or_else(|| CallError::Fatal(format!("the reply is not JSON: {reply:?}")))
            }
            Ok(Err(error)) if error.starts_with("FAILED") => Err(CallError::Failed(error)),
            Ok(Err(error)) if error.starts_with("UNKNOWN") => Err(CallError::Unknown(error)),
            Ok(Err(error)) => Err(CallError::Fatal(error)),
            Err(error) if error.is_timeout() => {
                Err(CallError::Unknown(format!("no response within {:?}", call.timeout)))
            }
            Err(_) => Err(CallError::Unknown("the connection was closed".to_owned())),
        }
    }
}

fn output(reply: &Reply) -> Option<Value> {
    let Reply::BulkString(bytes) = reply else { return None };
    json_value(str::from_utf8(bytes).ok()?)
}
