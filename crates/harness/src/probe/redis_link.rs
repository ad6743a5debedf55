//! A connection to one server of Redis. It is not the library's, which can't trust a self-signed certificate.

use super::address::DatabaseUrl;
use super::session::{message, timed_out};
use super::transport;
use crate::runner::CallError;
use causet_platform::database::deadline::Deadline;
use redis::{Cmd, Parser, RedisError, Value as Reply, cmd};
use std::io::{self, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::Arc;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConnection, StreamOwned};

/// Errors with which the server rejects a command before it runs it.
const REJECTIONS: [&str; 8] = ["BUSY", "EXECABORT", "LOADING", "MISCONF", "NOPERM", "NOREPLICAS", "OOM", "TRYAGAIN"];
/// The same, but another server may accept it.
const WRONG_SERVER: [&str; 6] = ["ASK", "CLUSTERDOWN", "MASTERDOWN", "MOVED", "NOAUTH", "READONLY"];
/// How a Sentinel rejects the commands for data.
pub(super) const UNKNOWN_COMMAND: &str = "ERR unknown command";

trait Stream: Read + Write {}

impl<T: Read + Write> Stream for T {}

pub(super) struct RedisLink {
    stream: Box<dyn Stream>,
    /// The socket under `stream`, for its timeouts.
    socket: TcpStream,
    parser: Parser,
}

fn connect(url: &DatabaseUrl, deadline: Deadline) -> io::Result<TcpStream> {
    let mut result = Err(io::Error::other("the name has no address"));
    for address in (&*url.host, url.port).to_socket_addrs()? {
        result = result.or_else(|_| TcpStream::connect_timeout(&address, deadline.left()));
    }
    result.and_then(|socket| socket.set_nodelay(true).map(|()| socket))
}

impl RedisLink {
    /// Connects, logs in and selects the database.
    pub(super) fn open(url: &DatabaseUrl, deadline: Deadline) -> Result<Self, String> {
        let socket = connect(url, deadline).map_err(|error| error.to_string())?;
        let plain = socket.try_clone().map_err(|error| error.to_string())?;
        let stream: Box<dyn Stream> = match &url.tls {
            None => Box::new(plain),
            Some(certificates) => {
                let name = ServerName::try_from(url.host.clone()).map_err(|error| error.to_string())?;
                let session = ClientConnection::new(Arc::new(transport::configuration(certificates)?), name);
                Box::new(StreamOwned::new(session.map_err(|error| format!("TLS: {error}"))?, plain))
            }
        };
        let mut link = Self { stream, socket, parser: Parser::new() };
        // A Sentinel has no databases, and often no password although the servers that it watches have one.
        let login = url.password.as_ref().map(|password| cmd("AUTH").arg(&url.user).arg(password).clone());
        let select =
            url.database.as_ref().filter(|number| *number != "0").map(|number| cmd("SELECT").arg(number).clone());
        for (command, excuse) in [(login, "without any password configured"), (select, UNKNOWN_COMMAND)] {
            match command.map(|command| link.ask(&command, deadline)) {
                Some(Err(error)) if !message(&error).contains(excuse) => return Err(message(&error).to_owned()),
                _ => {}
            }
        }
        Ok(link)
    }

    pub(super) fn ask(&mut self, command: &Cmd, deadline: Deadline) -> Result<Reply, CallError> {
        match self.exchange(command, deadline)? {
            Reply::ServerError(error) => Err(classify(&error.into())),
            reply => Ok(reply),
        }
    }

    /// The reply, which may be an error of the server.
    pub(super) fn exchange(&mut self, command: &Cmd, deadline: Deadline) -> Result<Reply, CallError> {
        let mut exchange = || {
            self.socket.set_write_timeout(Some(deadline.left()))?;
            self.socket.set_read_timeout(Some(deadline.left()))?;
            self.stream.write_all(&command.get_packed_command())?;
            self.stream.flush()?;
            self.parser.parse_value(&mut self.stream)
        };
        exchange().map_err(|error| classify(&error))
    }
}

pub(super) fn classify(error: &RedisError) -> CallError {
    let text = match error.code() {
        Some(code) => format!("{code} {}", error.detail().unwrap_or_default()),
        None => error.to_string(),
    };
    match error.code() {
        Some(code) if REJECTIONS.contains(&code) => CallError::Failed(text),
        Some(code) if WRONG_SERVER.contains(&code) => CallError::Disconnected(text),
        _ if error.is_timeout() => timed_out(),
        _ => CallError::Unknown(text),
    }
}
