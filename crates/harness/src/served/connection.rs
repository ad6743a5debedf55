//! A client of a run: it calls operations at one server, in RESP.

use crate::formats::{json_text, json_value};
use crate::runner::{CallError, ClientConnection, OperationCall};
use crate::runtime::resp::Frame;
use causet_checkers::history::Value;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

const CONNECTING: Duration = Duration::from_secs(1);

pub(super) struct Connection {
    stream: BufReader<TcpStream>,
    node: usize,
    /// The level of operations that name none, if the system has several.
    strongest: Option<&'static str>,
}

impl Connection {
    pub(super) fn open(address: SocketAddr, node: usize, strongest: Option<&'static str>) -> io::Result<Self> {
        let stream = TcpStream::connect_timeout(&address, CONNECTING)?;
        stream.set_nodelay(true)?;
        Ok(Self { stream: BufReader::new(stream), node, strongest })
    }

    /// Sends commands together. Returns the text of the last reply, or of the first error.
    pub(super) fn exchange(&mut self, commands: &[Vec<&str>], timeout: Duration) -> io::Result<Result<String, String>> {
        let mut request = Vec::new();
        for words in commands {
            Frame::List(words.iter().map(|word| Frame::text(word)).collect()).write(2, &mut request);
        }
        self.stream.get_ref().set_read_timeout(Some(timeout))?;
        self.stream.get_ref().set_write_timeout(Some(timeout))?;
        self.stream.get_mut().write_all(&request)?;
        let mut text = String::new();
        for _ in commands {
            text.clear();
            if self.stream.read_line(&mut text)? == 0 || !text.ends_with('\n') {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            if let Some(error) = text.strip_prefix('-') {
                return Ok(Err(error.trim_end().to_owned()));
            }
            if let Some(length) = text.strip_prefix('$').and_then(|length| length.trim_end().parse::<usize>().ok()) {
                let mut bytes = vec![0; length + 2];
                self.stream.read_exact(&mut bytes)?;
                text = String::from_utf8_lossy(&bytes).into_owned();
            }
        }
        Ok(Ok(text))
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
            Ok(Ok(text)) => json_value(&text).ok_or_else(|| CallError::Fatal(format!("the reply is not JSON: {text}"))),
            Ok(Err(error)) if error.starts_with("FAILED") => Err(CallError::Failed(error)),
            Ok(Err(error)) if error.starts_with("UNKNOWN") => Err(CallError::Unknown(error)),
            Ok(Err(error)) => Err(CallError::Fatal(error)),
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                Err(CallError::Unknown(format!("no response within {:?}", call.timeout)))
            }
            Err(_) => Err(CallError::Unknown("the connection was closed".to_owned())),
        }
    }
}
