//! The connections of clients. Each has a client of the system to itself, and its commands take effect in their order.

use super::ServeOptions;
use super::input::{Call, Caller, Input, Standing};
use super::multi::{MAX_QUEUED_BYTES, Multi};
use super::options::Layout;
use super::pipelined;
use super::replies::{Outbox, ReplyBudget};
use super::resp::{self, Frame};
use super::secret::Secret;
use crate::algorithms::cache::{interface::GET_MANY, is_cache};
use crate::algorithms::common::multi_key::SMALL_MULTI_GET;
use crate::algorithms::common::transaction::MAX_VALUE_BYTES;
use crate::algorithms::filestore::stat::STAT;
use crate::algorithms::raft;
use crate::node::{ClientOperation, Response, SystemInfo};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest};
use tokio::net::tcp::ReadHalf;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::{sleep, timeout};

/// The largest part of a file in one request.
const LARGEST_FILE: usize = 64 << 20;
/// What a request may have besides two values, and all that it may have before the secret was given.
pub(super) const SMALL: usize = 16 << 10;
/// How many connections may hold more than a small request at a time.
const MOST_LARGE: usize = 8;
/// How many reads of values, or of files, may be in progress. Their results take memory before they are replies.
const MAX_READS: usize = 128;
const MAX_FILE_READS: usize = 8;
/// The time for giving the secret, and for sending the rest of a large request.
pub(super) const PATIENCE: Duration = Duration::from_secs(30);

/// A client that only closes its side after a command, as `nc` does, gets a reply that takes no longer than this.
const ABANDONED: Duration = Duration::from_secs(1);
/// How often a connection with unread bytes is asked whether it has been closed.
const CLOSE_POLL_PERIOD: Duration = Duration::from_millis(50);

/// What the connections of a process share.
pub(super) struct Gateway {
    pub(super) about: &'static SystemInfo,
    pub(super) layout: Layout,
    pub(super) largest: usize,
    pub(super) files: Option<PathBuf>,
    /// Whether one operation may read several keys. A complete recording is a history, which needs one for each.
    pub(super) joins_reads: bool,
    /// Whether the system reads and writes several keys atomically.
    pub(super) is_multi_key: bool,
    /// Whether all operations are recorded, so that the spans can be checked.
    pub(super) records_history: bool,
    /// One permit for each byte of the commands that wait for `EXEC`.
    pub(super) queued_bytes: Arc<Semaphore>,
    /// One permit for each byte of the joined writes that are under way.
    joined_bytes: Semaphore,
    /// A key of no meaning, and its signature of the secret: so the comparison takes constant time.
    password: Option<(Secret, Vec<u8>)>,
    /// The slots without a connection. The last one is used first, so that servers see few different clients.
    free: Mutex<Vec<u16>>,
    pub(super) large: Semaphore,
    reads: Semaphore,
    /// For the connections that collect a large reply to `MGET`.
    pub(super) collecting: Semaphore,
    replies: ReplyBudget,
    /// By the hash of a key: lets the commands that read and then write it take turns.
    pub(super) turns: [tokio::sync::Mutex<()>; 256],
    inbox: mpsc::Sender<Input>,
}

impl Gateway {
    pub(super) fn new(
        about: &'static SystemInfo,
        options: &ServeOptions,
        layout: Layout,
        inbox: mpsc::Sender<Input>,
    ) -> Self {
        let key = Secret::new(Some(&super::secret::random_bytes::<32>()));
        let records_history = !options.spans.is_empty() && options.sample >= 1.0;
        Self {
            about,
            layout,
            largest: if about.entry.id == "filestore" { LARGEST_FILE } else { MAX_VALUE_BYTES },
            files: options.files.clone(),
            joins_reads: is_cache(about) && !records_history,
            is_multi_key: is_cache(about) || std::ptr::eq(about, raft::SYSTEM.about),
            records_history,
            queued_bytes: Arc::new(Semaphore::new(MAX_QUEUED_BYTES)),
            joined_bytes: Semaphore::new(options.max_joined_bytes(about, layout)),
            password: options.secret.as_ref().map(|secret| (key.clone(), key.sign(secret))),
            free: Mutex::new((0..layout.each).rev().collect()),
            large: Semaphore::new(MOST_LARGE),
            reads: Semaphore::new(if about.entry.id == "filestore" { MAX_FILE_READS } else { MAX_READS }),
            collecting: Semaphore::new(MOST_LARGE),
            replies: ReplyBudget::default(),
            turns: std::array::from_fn(|_| tokio::sync::Mutex::new(())),
            inbox,
        }
    }

    fn free(&self) -> MutexGuard<'_, Vec<u16>> {
        self.free.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn largest_request(&self) -> usize {
        2 * self.largest + SMALL
    }

    /// The roles of this server, and its leader; `None` if it is stopping.
    pub(super) async fn standing(&self) -> Option<Standing> {
        let (reply, standing) = oneshot::channel();
        self.inbox.send(Input::Standing(reply)).await.ok()?;
        standing.await.ok()
    }

    /// Whether this is the secret; `None` if there is none.
    pub(super) fn is_secret(&self, word: &[u8]) -> Option<bool> {
        self.password.as_ref().map(|(key, signature)| key.has_signed(word, signature))
    }
}

pub(super) async fn accept(listener: TcpListener, gateway: Arc<Gateway>) {
    loop {
        let Ok((mut stream, _)) = listener.accept().await else {
            sleep(Duration::from_millis(20)).await;
            continue;
        };
        let Some(mut session) = Session::open(&gateway) else {
            let _ =
                timeout(Duration::from_millis(10), stream.write_all(b"-ERR max number of clients reached\r\n")).await;
            continue;
        };
        tokio::spawn(async move { session.talk(stream).await });
    }
}

/// A connection.
pub(super) struct Session {
    pub(super) gateway: Arc<Gateway>,
    pub(super) slot: u16,
    /// Whether its next operation begins a session of the system.
    pub(super) is_new: bool,
    /// Whether it has given the secret, or needs none.
    pub(super) is_admitted: bool,
    /// The transaction that it has begun.
    pub(super) multi: Option<Multi>,
    /// The version of RESP.
    pub(super) version: u8,
    pub(super) level: Option<&'static str>,
    /// The caller's span for the next command.
    pub(super) parent: Option<Caller>,
    pub(super) ends: bool,
}

impl Drop for Session {
    fn drop(&mut self) {
        self.gateway.free().push(self.slot);
    }
}

impl Session {
    /// `None` if the server has as many connections as it can take.
    pub(super) fn open(gateway: &Arc<Gateway>) -> Option<Self> {
        let slot = gateway.free().pop()?;
        Some(Self {
            gateway: gateway.clone(),
            slot,
            is_new: true,
            is_admitted: gateway.password.is_none(),
            multi: None,
            version: 2,
            level: None,
            parent: None,
            ends: false,
        })
    }

    async fn talk(&mut self, mut stream: TcpStream) -> Option<()> {
        stream.set_nodelay(true).ok()?;
        let gateway = self.gateway.clone();
        let (mut reading, writing) = stream.split();
        let outbox = gateway.replies.outbox(self.slot, writing);
        let serve = async {
            self.serve(&mut reading, &outbox).await;
            outbox.close();
            // A client that is still sending its pipeline must get to the point where it reads.
            let _ = tokio::io::copy(&mut reading, &mut tokio::io::sink()).await;
            std::future::pending::<()>().await;
        };
        tokio::select! {
            biased;
            delivered = outbox.deliver() => delivered?,
            () = serve => {}
        }
        drop(outbox);
        linger(stream).await
    }

    /// Performs commands until the connection ends.
    async fn serve(&mut self, stream: &mut ReadHalf<'_>, outbox: &Outbox<'_>) -> Option<()> {
        let (gateway, mut input, mut output) = (self.gateway.clone(), Vec::new(), Vec::new());
        let (mut large, mut until) = (None, tokio::time::Instant::now() + PATIENCE);
        let mut room = SMALL / 4;
        while !self.ends {
            if input.len() <= 4 * SMALL {
                large = None;
                input.shrink_to(8 * SMALL);
            } else if large.is_none() {
                large = gateway.large.acquire().await.ok();
                until = tokio::time::Instant::now() + PATIENCE;
            }
            input.reserve(if large.is_some() { 64 * SMALL } else { room });
            let read = stream.read_buf(&mut input);
            let read = if self.is_admitted && large.is_none() {
                read.await
            } else {
                tokio::time::timeout_at(until, read).await.ok()?
            };
            read.ok().filter(|length| *length > 0 && outbox.is_open())?;
            // More has probably arrived, and only what is read can be joined.
            if input.len() == input.capacity() {
                room = SMALL;
            }
            let mut used = 0;
            while !self.ends {
                let most = if self.is_admitted { gateway.largest_request() } else { SMALL };
                let began = tokio::time::Instant::now();
                match resp::request(&input[used..], most) {
                    Ok(None) => break,
                    Ok(Some((words, length))) => {
                        used += length;
                        if self.is_admitted {
                            until = began + PATIENCE;
                        }
                        let may_be_abandoned =
                            words.first().is_some_and(|name| !name.eq_ignore_ascii_case(b"MAPREDUCE"));
                        used += tokio::select! {
                            biased;
                            further = self.respond(&words, &input[used..], &mut output) => further,
                            () = abandoned(stream.as_ref()), if may_be_abandoned => return None,
                        };
                    }
                    Err(why) => {
                        self.ends = true;
                        Frame::Error(format!("ERR Protocol error: {why}")).write(self.version, &mut output);
                    }
                }
                // The end of a connection may be stuck behind a long pipeline. A reply makes a closed client reset it.
                if output.len() > SMALL || began.elapsed() > ABANDONED {
                    outbox.send(std::mem::take(&mut output)).await?;
                }
            }
            input.drain(..used);
            outbox.send(std::mem::take(&mut output)).await?;
        }
        Some(())
    }

    /// Appends the reply to a command, and to those in the input after it that share its operation. Returns how many bytes
    /// of that input are done.
    async fn respond(&mut self, words: &[Vec<u8>], after: &[u8], output: &mut Vec<u8>) -> usize {
        // A caller's span is the parent of one command only.
        let may_join = self.is_admitted && self.multi.is_none() && self.parent.is_none();
        if may_join
            && self.gateway.joins_reads
            && let Some(run) = pipelined::gets(words, after)
        {
            let mut done = 0;
            for (reply, get) in self.get_together(&run).await.into_iter().zip(&run) {
                reply.write(self.version, output);
                done = get.end;
            }
            return done;
        }

        let gateway = self.gateway.clone();
        if may_join && let Some(run) = self.write_run(words, after, &gateway.joined_bytes) {
            let done = run.end;
            self.write_together(run, output).await;
            return done;
        }

        if let Some((name, arguments)) = words.split_first() {
            self.command(name, arguments).await.unwrap_or_else(Frame::Error).write(self.version, output);
        }
        0
    }

    /// Has the system's client perform an operation; `None` if it has no such operation.
    pub(super) async fn submit(&mut self, mut operation: ClientOperation) -> Option<Response> {
        let is_read = matches!(&*operation.function, "get" | "read" | STAT | GET_MANY | SMALL_MULTI_GET);
        // The writes of the cache go through the log at any level, and its spans must not promise less.
        if is_read || !is_cache(self.gateway.about) {
            operation.level = self.level.map(Into::into);
        }
        let _permit = if is_read { self.gateway.reads.acquire().await.ok() } else { None };
        let (reply, response) = oneshot::channel();
        let call =
            Call { slot: self.slot, is_new: std::mem::take(&mut self.is_new), operation, parent: self.parent, reply };
        if self.gateway.inbox.send(Input::Call(call)).await.is_err() {
            return Some(Response::Fail);
        }
        response.await.unwrap_or(Some(Response::Unknown))
    }
}

/// Closes a connection. What the client still sends would otherwise reset it before the client has read why.
pub(super) async fn linger(mut stream: TcpStream) -> Option<()> {
    stream.shutdown().await.ok()?;
    let mut discarded = vec![0; SMALL];
    let until = tokio::time::Instant::now() + PATIENCE;
    while timeout(Duration::from_secs(1), stream.read(&mut discarded)).await.ok()?.ok()? > 0 {
        (tokio::time::Instant::now() < until).then_some(())?;
    }
    Some(())
}

/// Returns when a client has closed its connection while a command takes long. Otherwise the commands of clients that
/// time out and connect again would pile up, and keep each other from ending.
async fn abandoned(stream: &TcpStream) {
    sleep(ABANDONED).await;
    // The rest of a pipeline may be unread, so only the socket's state shows the end.
    while stream.ready(Interest::READABLE).await.is_ok_and(|ready| !ready.is_read_closed()) {
        sleep(CLOSE_POLL_PERIOD).await;
    }
}
