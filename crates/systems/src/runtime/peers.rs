//! The connections between servers: one for each direction, opened by the sender, and again whenever it breaks.
//!
//! After the [handshake](super::handshake), a message is its sender and receiver (u16), the lengths of its context and its
//! frame (u32), and these two. Messages are lost while there is no connection or too much waits for it: all systems expect
//! that of a network. Servers up to 0.1.9 begin with a message without a frame, which has no meaning here.

use super::handshake::{Handshake, refused};
use super::input::Input;
use super::options::Layout;
use super::{ServeOptions, ServerNews, Tell};
use crate::node::host::Parcel;
use crate::node::{Bytes, NodeId};
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::AbortHandle;
use tokio::time::{sleep, timeout};

const HEADER: usize = 12;
const LARGEST_MESSAGE: usize = 256 << 20;
/// While this many bytes wait for a connection, further messages are lost.
const MOST_WAITING: usize = 128 << 20;
/// How many connections may be in their greeting at a time, and for how long.
const MOST_STRANGERS: usize = 128;
const GREETING: Duration = Duration::from_secs(2);
const RECONNECT: Duration = Duration::from_millis(20);
/// A connection that takes no mebibyte for this time is given up.
const STUCK: Duration = Duration::from_secs(10);
const READ: usize = 64 << 10;

struct Shared {
    layout: Layout,
    handshake: Arc<Handshake>,
    tell: Tell,
    /// The last warnings, so that they are not repeated with each attempt.
    warned: Mutex<Vec<String>>,
    /// By server: the task that reads from it. A new connection replaces the old one.
    readers: Mutex<Vec<Option<AbortHandle>>>,
}

/// The way to another server.
pub(super) struct Link {
    /// The messages since the last flush.
    buffer: Vec<u8>,
    waiting: Arc<AtomicUsize>,
    writer: mpsc::UnboundedSender<Vec<u8>>,
}

impl Link {
    pub(super) fn push(&mut self, Parcel { from, to, context, frame, .. }: &Parcel) {
        if self.waiting.load(Ordering::Relaxed) + self.buffer.len() > MOST_WAITING
            || context.len() + frame.len() > LARGEST_MESSAGE
        {
            return;
        }
        self.buffer.extend(from.0.to_le_bytes());
        self.buffer.extend(to.0.to_le_bytes());
        self.buffer.extend((context.len() as u32).to_le_bytes());
        self.buffer.extend((frame.len() as u32).to_le_bytes());
        self.buffer.extend_from_slice(context);
        self.buffer.extend_from_slice(frame);
    }

    pub(super) fn flush(&mut self) {
        if !self.buffer.is_empty() {
            self.waiting.fetch_add(self.buffer.len(), Ordering::Relaxed);
            let _ = self.writer.send(std::mem::replace(&mut self.buffer, Vec::with_capacity(1024)));
        }
    }
}

/// Accepts the other servers and connects to them. Returns the links by server; this one has none. `tried` gets a
/// permit when the first attempt to reach a server has ended.
pub(super) fn connect(
    listener: TcpListener,
    options: &ServeOptions,
    layout: Layout,
    handshake: &Arc<Handshake>,
    tried: &Arc<Semaphore>,
    inbox: &mpsc::Sender<Input>,
    tell: &Tell,
) -> Vec<Option<Link>> {
    let shared = Arc::new(Shared {
        layout,
        handshake: handshake.clone(),
        tell: tell.clone(),
        warned: Mutex::default(),
        readers: Mutex::new(vec![None; options.cluster.len()]),
    });
    tokio::spawn(accept(listener, shared.clone(), inbox.clone()));
    let link = |(peer, address): (NodeId, &String)| {
        (peer != layout.me).then(|| {
            let (waiting, (writer, buffers)) = (Arc::new(AtomicUsize::new(0)), mpsc::unbounded_channel());
            tokio::spawn(keep_writing(
                shared.clone(),
                (peer, address.clone()),
                buffers,
                waiting.clone(),
                tried.clone(),
            ));
            Link { buffer: Vec::new(), waiting, writer }
        })
    };
    layout.cluster().servers().zip(&options.cluster).map(link).collect()
}

impl Shared {
    async fn greet(&self, stream: &mut TcpStream, callee: Option<NodeId>) -> io::Result<NodeId> {
        stream.set_nodelay(true)?;
        self.handshake.perform(stream, callee).await
    }

    /// Warns of what trying again does not mend. A connection that breaks is nothing special.
    fn warn(&self, about: &str, error: &io::Error) {
        let text = format!("{about}: {error}");
        let mut warned = self.warned.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if error.kind() == io::ErrorKind::InvalidData && !warned.contains(&text) && warned.len() < 100 {
            warned.push(text.clone());
            (self.tell)(ServerNews::Warning(text));
        }
    }
}

async fn accept(listener: TcpListener, shared: Arc<Shared>, inbox: mpsc::Sender<Input>) {
    let strangers = Arc::new(Semaphore::new(MOST_STRANGERS));
    while let Ok(permit) = strangers.clone().acquire_owned().await {
        let Ok((mut stream, address)) = listener.accept().await else {
            sleep(RECONNECT).await;
            continue;
        };
        let (shared, inbox) = (shared.clone(), inbox.clone());
        tokio::spawn(async move {
            let peer = match timeout(GREETING, shared.greet(&mut stream, None)).await {
                Ok(Ok(peer)) => peer,
                Ok(Err(error)) => return shared.warn(&format!("refused a connection from {}", address.ip()), &error),
                Err(_) => return,
            };
            drop(permit);
            let of_reader = shared.clone();
            let reader = tokio::spawn(async move {
                if let Err(error) = read(stream, peer, &of_reader, &inbox).await {
                    of_reader.warn(&format!("closed the connection from n{peer}"), &error);
                }
            });
            let mut readers = shared.readers.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
            if let Some(old) = readers[peer.index()].replace(reader.abort_handle()) {
                old.abort();
            }
        });
    }
}

/// The message at the start of these bytes, and its length; `None` if it has not arrived completely.
pub(super) fn parcel(bytes: &[u8], peer: NodeId, layout: Layout) -> io::Result<Option<(Parcel, usize)>> {
    let Some(&[f0, f1, t0, t1, c0, c1, c2, c3, l0, l1, l2, l3]) = bytes.first_chunk::<HEADER>() else {
        return Ok(None);
    };
    let (from, to) = (NodeId(u16::from_le_bytes([f0, f1])), NodeId(u16::from_le_bytes([t0, t1])));
    let (context, frame) =
        (u32::from_le_bytes([c0, c1, c2, c3]) as usize, u32::from_le_bytes([l0, l1, l2, l3]) as usize);
    if context.saturating_add(frame) > LARGEST_MESSAGE
        || (layout.home(from), layout.home(to)) != (Some(peer), Some(layout.me))
    {
        return Err(refused("a message is malformed"));
    }
    let Some(both) = bytes.get(HEADER..HEADER + context + frame) else { return Ok(None) };
    let (context, frame) = both.split_at(context);
    let context = if context.is_empty() { Bytes::default() } else { context.into() };
    Ok(Some((Parcel { from, to, name: "", context, frame: frame.into(), sent_ns: 0, sent: 0 }, HEADER + both.len())))
}

async fn read(mut stream: TcpStream, peer: NodeId, shared: &Shared, inbox: &mpsc::Sender<Input>) -> io::Result<()> {
    let mut buffer = Vec::new();
    loop {
        buffer.reserve(READ);
        if stream.read_buf(&mut buffer).await? == 0 {
            return Ok(());
        }
        let (mut parcels, mut used) = (Vec::new(), 0);
        while let Some((parcel, length)) = parcel(&buffer[used..], peer, shared.layout)? {
            if !parcel.frame.is_empty() {
                parcels.push(parcel);
            }
            used += length;
        }
        if used > 0 {
            buffer.drain(..used);
            buffer.shrink_to(16 * READ);
            inbox.send(Input::Parcels(parcels)).await.map_err(io::Error::other)?;
        }
    }
}

async fn keep_writing(
    shared: Arc<Shared>,
    (peer, address): (NodeId, String),
    mut buffers: mpsc::UnboundedReceiver<Vec<u8>>,
    waiting: Arc<AtomicUsize>,
    tried: Arc<Semaphore>,
) {
    let (mut pause, mut tried) = (RECONNECT, Some(tried));
    while !buffers.is_closed() {
        let connected = timeout(GREETING, async {
            let mut stream = TcpStream::connect(&address).await?;
            shared.greet(&mut stream, Some(peer)).await.map(|_| stream)
        })
        .await;
        if let Some(tried) = tried.take() {
            tried.add_permits(1);
        }
        match connected {
            Ok(Ok(stream)) => {
                pause = RECONNECT;
                write(stream, &mut buffers, &waiting).await;
            }
            Ok(Err(error)) => shared.warn(&format!("can't talk to n{peer} at {address}"), &error),
            Err(_) => {}
        }
        // What is sent from now on waits for the next attempt: the server may be back by then, and expect an answer.
        while let Ok(lost) = buffers.try_recv() {
            waiting.fetch_sub(lost.len(), Ordering::Relaxed);
        }
        sleep(pause).await;
        pause = (pause + RECONNECT / 4).min(5 * RECONNECT);
    }
}

/// Writes until the connection breaks. The other side sends nothing, so a read returns only then.
async fn write(
    mut stream: TcpStream,
    buffers: &mut mpsc::UnboundedReceiver<Vec<u8>>,
    waiting: &AtomicUsize,
) -> Option<()> {
    loop {
        let buffer = tokio::select! {
            biased;
            buffer = buffers.recv() => buffer?,
            _ = stream.read_u8() => return None,
        };
        waiting.fetch_sub(buffer.len(), Ordering::Relaxed);
        for part in buffer.chunks(1 << 20) {
            timeout(STUCK, stream.write_all(part)).await.ok()?.ok()?;
        }
    }
}
