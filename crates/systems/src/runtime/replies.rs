//! The replies that clients have not read yet, within one budget for all connections.
//!
//! A client may send a whole pipeline before it reads, so a connection can't simply wait until its replies are taken.
//! When the budget is exceeded, the connection with the largest product of unread bytes and idle time is evicted. So a
//! client that reads does not pay for those that don't.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::net::tcp::WriteHalf;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout, timeout_at};

pub(super) const MAX_UNREAD_BYTES: usize = 256 << 20;
/// What a batch of replies costs besides its bytes.
const BATCH_OVERHEAD_BYTES: usize = 64;
/// With more unread bytes than this, the commands of a client wait for as long as it keeps reading.
const BACKPRESSURE_BYTES: usize = 1 << 20;
/// A client that has taken nothing for this long is not reading.
const IDLE_AFTER: Duration = Duration::from_millis(500);
/// How long a connection that has ended waits for its client to take more.
const LINGER: Duration = Duration::from_secs(30);
const EVICTED: &[u8] = b"-UNKNOWN too many unread replies: this command and later ones may or may not take effect\r\n";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Open,
    /// No further replies come.
    Closed,
    /// Only the batch that was begun and the error are left.
    Evicted,
    /// Not even those.
    Dropped,
}

/// The unread replies of one connection.
struct Backlog {
    /// Each has whole replies.
    batches: VecDeque<Vec<u8>>,
    /// How much of the first batch is written.
    written: usize,
    cost: usize,
    last_progress: Instant,
    state: State,
    changed: Arc<Notify>,
}

/// A file can be larger than the budget, and must still be readable.
fn cost(batch: &[u8]) -> usize {
    (batch.len() + BATCH_OVERHEAD_BYTES).min(MAX_UNREAD_BYTES / 2)
}

impl Backlog {
    /// Writes what the socket takes without waiting.
    fn flush(&mut self, socket: &WriteHalf<'_>) -> io::Result<()> {
        while let Some(batch) = self.batches.front() {
            match socket.try_write(&batch[self.written..]) {
                Ok(length) => self.written += length,
                Err(error) if error.kind() == ErrorKind::WouldBlock => break,
                Err(error) => return Err(error),
            }
            self.last_progress = Instant::now();
            if self.written == batch.len() {
                self.cost -= cost(batch);
                self.written = 0;
                self.batches.pop_front();
            }
        }
        Ok(())
    }

    /// An error can only follow a whole reply, so the batch that was begun stays, unless it is needed too.
    fn evict(&mut self) {
        if self.state == State::Evicted {
            self.state = State::Dropped;
            self.batches.clear();
        } else {
            self.state = State::Evicted;
            self.batches.truncate(usize::from(self.written > 0));
            self.batches.push_back(EVICTED.to_vec());
        }
        self.batches.shrink_to_fit();
        self.cost = self.batches.iter().map(|batch| cost(batch)).sum();
        self.changed.notify_one();
    }
}

#[derive(Default)]
struct Backlogs {
    by_slot: BTreeMap<u16, Backlog>,
    cost: usize,
}

impl Backlogs {
    fn change<T>(&mut self, slot: u16, change: impl FnOnce(&mut Backlog) -> T) -> T {
        let backlog = self.by_slot.get_mut(&slot).expect("a backlog lasts as long as its outbox");
        self.cost -= backlog.cost;
        let result = change(backlog);
        self.cost += backlog.cost;
        result
    }

    fn enforce_budget(&mut self) {
        while self.cost > MAX_UNREAD_BYTES {
            let now = Instant::now();
            let burden = |of: &Backlog| of.cost as u128 * ((now - of.last_progress).as_micros() + 1);
            let Some((&slot, _)) = self.by_slot.iter().max_by_key(|(_, backlog)| burden(backlog)) else { return };
            self.change(slot, Backlog::evict);
        }
    }
}

/// The unread replies of all connections.
#[derive(Default)]
pub(super) struct ReplyBudget(Mutex<Backlogs>);

impl ReplyBudget {
    fn lock(&self) -> MutexGuard<'_, Backlogs> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn outbox<'a>(&'a self, slot: u16, socket: WriteHalf<'a>) -> Outbox<'a> {
        let changed = Arc::new(Notify::new());
        let backlog = Backlog {
            batches: VecDeque::new(),
            written: 0,
            cost: 0,
            last_progress: Instant::now(),
            state: State::Open,
            changed: changed.clone(),
        };
        self.lock().by_slot.insert(slot, backlog);
        Outbox { budget: self, slot, socket, changed }
    }
}

/// Takes the replies of one connection.
pub(super) struct Outbox<'a> {
    budget: &'a ReplyBudget,
    slot: u16,
    socket: WriteHalf<'a>,
    changed: Arc<Notify>,
}

impl Outbox<'_> {
    fn with<T>(&self, change: impl FnOnce(&mut Backlog) -> T) -> T {
        self.budget.lock().change(self.slot, change)
    }

    /// Whether further replies can reach the client.
    pub(super) fn is_open(&self) -> bool {
        self.with(|backlog| backlog.state == State::Open)
    }

    pub(super) fn close(&self) {
        self.with(|backlog| backlog.state = backlog.state.max(State::Closed));
        self.changed.notify_one();
    }

    /// Sends or queues whole replies. `None`: the connection is broken or evicted.
    pub(super) async fn send(&self, mut batch: Vec<u8>) -> Option<()> {
        self.is_open().then_some(())?;
        if batch.is_empty() {
            return Some(());
        }
        batch.shrink_to_fit();
        let is_sent = self.with(|backlog| {
            if backlog.batches.is_empty() {
                backlog.last_progress = Instant::now();
            }
            backlog.cost += cost(&batch);
            backlog.batches.push_back(batch);
            backlog.flush(&self.socket).map(|()| backlog.batches.is_empty())
        });
        if is_sent.ok()? {
            return Some(());
        }
        self.budget.lock().enforce_budget();
        self.changed.notify_one();
        loop {
            let (cost, idle_at) = self.with(|backlog| (backlog.cost, backlog.last_progress + IDLE_AFTER));
            if cost <= BACKPRESSURE_BYTES || idle_at <= Instant::now() {
                return self.is_open().then_some(());
            }
            let _ = timeout_at(idle_at, self.socket.writable()).await;
            self.with(|backlog| backlog.flush(&self.socket)).ok()?;
        }
    }

    /// Writes the queued replies while the client takes them, until no more can come. `None`: some were not written.
    pub(super) async fn deliver(&self) -> Option<()> {
        loop {
            let flush = |of: &mut Backlog| of.flush(&self.socket).map(|()| (of.state, of.batches.is_empty()));
            match self.with(flush).ok()? {
                (State::Dropped, _) => return None,
                (State::Open, true) => self.changed.notified().await,
                (_, true) => return Some(()),
                (state, false) => {
                    let patience = if state == State::Open { Duration::MAX } else { LINGER };
                    tokio::select! {
                        ready = timeout(patience, self.socket.writable()) => ready.ok()?.ok()?,
                        () = self.changed.notified() => {}
                    }
                }
            }
        }
    }
}

impl Drop for Outbox<'_> {
    fn drop(&mut self) {
        let mut backlogs = self.budget.lock();
        backlogs.cost -= backlogs.by_slot.remove(&self.slot).map_or(0, |backlog| backlog.cost);
    }
}
