//! A connection to one database of Redis, which also learns which keys other clients change.
//!
//! That is the broadcasting mode of "client-side caching" in the manual of Redis. A server without it leaves all keys in doubt.

use super::{Key, RedisFailure};
use causet_platform::database::DatabaseUrl;
use causet_platform::database::deadline::Deadline;
use causet_platform::database::transport::{self, Driver};
use causet_platform::net::Duplex;
use redis::{Cmd, FromRedisValue, Parser, PushKind, Value, cmd};
use std::collections::BTreeSet;
use std::io;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

type Result<T> = std::result::Result<T, RedisFailure>;

/// For the connection, and for each read and write.
const TIMEOUT: Duration = Duration::from_secs(30);
/// By this name, runs see each other in the list of clients.
pub(super) const CLIENT_NAME: &str = "causet-provoke";

pub(super) struct Link {
    socket: Socket,
    parser: Parser,
    is_tracking: bool,
    /// `None` if any key may have changed.
    changed: Option<BTreeSet<Key>>,
}

struct Socket {
    stream: Box<dyn Duplex>,
    driver: Driver,
}

impl Socket {
    fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        let sent = self.driver.run(Deadline::after(TIMEOUT), async {
            self.stream.write_all(bytes).await?;
            self.stream.flush().await
        });
        sent.ok_or(io::ErrorKind::TimedOut)?
    }
}

impl io::Read for Socket {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.driver.run(Deadline::after(TIMEOUT), self.stream.read(buffer)).ok_or(io::ErrorKind::TimedOut)?
    }
}

impl Link {
    pub(super) fn open(url: &DatabaseUrl) -> Result<Self> {
        let driver = Driver::new().map_err(RedisFailure::Connection)?;
        let connecting = async { transport::secure(transport::connect(url).await?, url).await };
        let stream = driver.run(url.deadline(TIMEOUT), connecting).unwrap_or_else(|| Err("timeout".to_owned()));
        let socket = Socket { stream: stream.map_err(RedisFailure::Connection)?, driver };
        let mut link = Self { socket, parser: Parser::new(), is_tracking: false, changed: None };

        if let Some(password) = &url.password {
            link.ask::<()>(cmd("AUTH").arg(&url.user).arg(password))?;
        }
        link.ask::<()>(cmd("SELECT").arg(url.database.as_deref().unwrap_or("0")))?;
        link.accepts(cmd("CLIENT").arg("SETNAME").arg(CLIENT_NAME))?;
        link.is_tracking = link.accepts(cmd("HELLO").arg(3))?
            && link.accepts(cmd("CLIENT").arg(&["TRACKING", "ON", "BCAST", "NOLOOP"]))?;
        Ok(link)
    }

    /// Sends commands at once, and returns their replies, of which some may be errors.
    pub(super) fn exchange(&mut self, commands: &[Cmd]) -> Result<Vec<Value>> {
        let packed: Vec<Vec<u8>> = commands.iter().map(Cmd::get_packed_command).collect();
        self.socket.send(&packed.concat()).map_err(|error| RedisFailure::Connection(error.to_string()))?;

        let mut replies = Vec::new();
        while replies.len() < commands.len() {
            match self.parser.parse_value(&mut self.socket) {
                Ok(Value::Push { kind: PushKind::Invalidate, data }) => self.note_invalidation(data),
                Ok(reply) => replies.push(reply),
                Err(error) if error.is_io_error() => return Err(RedisFailure::Connection(error.to_string())),
                Err(_) => return Err(RedisFailure::Protocol),
            }
        }
        Ok(replies)
    }

    /// After `FLUSHDB`, the message has no list of keys.
    fn note_invalidation(&mut self, mut data: Vec<Value>) {
        let keys = data.pop().and_then(|keys| parse::<Option<Vec<Key>>>(keys).ok().flatten());
        match (keys, &mut self.changed) {
            (Some(keys), Some(changed)) => changed.extend(keys),
            _ => self.changed = None,
        }
    }

    pub(super) fn ask<T: FromRedisValue>(&mut self, command: &Cmd) -> Result<T> {
        parse(self.exchange(std::slice::from_ref(command))?.remove(0))
    }

    /// Runs a command that the server may lack or forbid.
    pub(super) fn accepts(&mut self, command: &Cmd) -> Result<bool> {
        match self.ask::<Value>(command) {
            Err(RedisFailure::Refused(_)) => Ok(false),
            reply => reply.map(|_| true),
        }
    }

    /// The keys that others have changed between the last call and the last reply; `None` if that is not known.
    /// The server also names those of its other databases.
    pub(super) fn take_changed_keys(&mut self) -> Option<BTreeSet<Key>> {
        std::mem::replace(&mut self.changed, self.is_tracking.then(BTreeSet::new))
    }
}

/// Of an error, only the code is kept: its text may quote keys and values.
pub(super) fn parse<T: FromRedisValue>(reply: Value) -> Result<T> {
    let reply =
        reply.extract_error().map_err(|error| RedisFailure::Refused(error.code().unwrap_or("ERR").to_owned()))?;
    T::from_redis_value(reply).map_err(|_| RedisFailure::Protocol)
}
