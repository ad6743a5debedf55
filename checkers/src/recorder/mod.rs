//! Records the history of a test's clients, in threads or in async tasks, and asserts that a property holds.
//!
//! ```
//! use causet_checkers::recorder::HistoryRecorder;
//! use std::sync::atomic::{AtomicU64, Ordering};
//!
//! let (recorder, ids) = (HistoryRecorder::new(), AtomicU64::new(0));
//! std::thread::scope(|scope| {
//!     for name in ["ann", "bob"] {
//!         let (client, ids) = (recorder.client(name), &ids);
//!         scope.spawn(move || {
//!             let call = client.invoke("generate", (), ());
//!             call.ok(ids.fetch_add(1, Ordering::SeqCst));
//!         });
//!     }
//! });
//! recorder.assert_holds("unique-ids", "linearizable");
//! ```
//!
//! The clock is the position in one log: it is monotonic, and no two events have the same time. An operation lasts from
//! [`RecordingClient::invoke`] until its [`OpenCall`] ends, so it includes the request. A call that is dropped (by `?`, a
//! panic, or a future that is cancelled) has an unknown outcome and may take effect at any later time. Its client stays
//! one session, whose completed operations keep their order, until [`RecordingClient::new_session`].

mod json;
mod judge;
mod values;

pub use values::ToValue;

use crate::history::{Completion, Declaration, History, HistoryBuilder, MarkedFault, Value};
use crate::query::{Promised, Query};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Separates the name of a client from the number of its session.
const SESSION_MARK: char = '#';

/// The fields of a call, beside its promise.
const SERVER: &str = "server";
const ERROR: &str = "error";

/// By name.
type Fields = BTreeMap<&'static str, Value>;

#[derive(Debug)]
enum Event {
    Invoke {
        client: usize,
        function: &'static str,
        key: Value,
        input: Value,
        fields: Fields,
    },
    Complete {
        client: usize,
        function: &'static str,
        completion: Completion,
    },
    NewSession {
        client: usize,
    },
    BeginFault {
        name: String,
    },
    /// `begin` is the position of the event that began it.
    EndFault {
        begin: usize,
    },
}

#[derive(Debug)]
struct ClientState {
    name: String,
    has_open_call: bool,
}

#[derive(Debug, Default)]
struct Log {
    events: Vec<Event>,
    clients: Vec<ClientState>,
    client_by_name: BTreeMap<String, usize>,
    /// The first misuse. It is kept because a runtime may swallow the panic of a task.
    misuse: Option<String>,
}

impl Log {
    /// Returns the position of the event.
    fn add(&mut self, event: Event) -> usize {
        self.events.push(event);
        self.events.len() - 1
    }
}

/// Collects the operations of all clients. Clones share one history.
#[derive(Clone, Debug, Default)]
pub struct HistoryRecorder {
    log: Arc<Mutex<Log>>,
}

impl HistoryRecorder {
    /// Creates a recorder without operations.
    pub fn new() -> Self {
        Self::default()
    }

    /// The client with this name: a session that makes one call at a time. Give each thread or task its own.
    ///
    /// # Panics
    /// If the name contains `#`, which is reserved for its later sessions.
    #[track_caller]
    pub fn client(&self, name: impl Display) -> RecordingClient {
        let name = format!("{name}");
        let mut log = self.lock();
        if name.contains(SESSION_MARK) {
            refuse(log, &format!("the name of the client {name} contains `{SESSION_MARK}`"));
        }
        let next = log.clients.len();
        let index = *log.client_by_name.entry(name.clone()).or_insert(next);
        if index == next {
            log.clients.push(ClientState { name, has_open_call: false });
        }
        RecordingClient { recorder: self.clone(), index }
    }

    /// Marks a fault, such as `kill the primary`, which lasts until the guard is dropped. An assertion then fails unless
    /// enough operations succeeded during or after it.
    pub fn fault(&self, name: impl Display) -> ActiveFault {
        let event = Event::BeginFault { name: name.to_string() };
        ActiveFault { recorder: self.clone(), begin: self.lock().add(event) }
    }

    /// The history so far. Calls that are still open have an unknown outcome in it.
    ///
    /// # Panics
    /// If a client was misused, since operations are then missing.
    #[track_caller]
    pub fn history(&self) -> History {
        let log = self.lock();
        if let Some(misuse) = &log.misuse {
            panic!("the recording is incomplete: {misuse}");
        }
        let mut builder = HistoryBuilder::new();
        let mut processes: Vec<String> = log.clients.iter().map(|client| client.name.clone()).collect();
        let mut sessions = vec![1_u64; processes.len()];
        let mut faults: BTreeMap<usize, MarkedFault> = BTreeMap::new();
        for (position, event) in log.events.iter().enumerate() {
            match event {
                Event::Invoke { client, function, key, input, fields } => {
                    builder.set_fields(Value::map(fields.iter().map(|(name, value)| ((*name).into(), value.clone()))));
                    let added = builder.invoke(&processes[*client], function, key.clone(), input.clone(), None);
                    added.expect("a client calls only after its last call has ended");
                }
                Event::Complete { client, function, completion } => {
                    let added = builder.complete(&processes[*client], function, completion.clone(), None);
                    added.expect("only an open call ends");
                }
                Event::NewSession { client } => {
                    sessions[*client] += 1;
                    processes[*client] = format!("{}{SESSION_MARK}{}", log.clients[*client].name, sessions[*client]);
                }
                Event::BeginFault { name } => {
                    faults.insert(position, MarkedFault { name: name.clone(), start: builder.moment(), end: None });
                }
                Event::EndFault { begin } => {
                    faults.get_mut(begin).expect("a fault ends after it began").end = Some(builder.moment());
                }
            }
        }

        faults.into_values().for_each(|fault| builder.mark_fault(fault));
        builder.set_whole_values(true);
        builder.finish()
    }

    /// The history so far as JSON lines, which `causet check` and `causet gate` read.
    ///
    /// # Panics
    /// As [`HistoryRecorder::history`]. Also if a client is named `nemesis`, if a number is not finite, or if the keys of a map
    /// are neither all text nor all integers.
    #[track_caller]
    pub fn json_lines(&self) -> String {
        json::lines(&self.history())
    }

    /// Asserts that the history so far has a property, such as `linearizable`, with a model, such as `kv`. A call with a
    /// [promise](OpenCall::promise) is checked for that instead. The warnings of `causet check`, such as that `durable` allows
    /// a repeated element, go to the crate `log`.
    ///
    /// # Panics
    /// As [`HistoryRecorder::assert_query`].
    #[track_caller]
    pub fn assert_holds(&self, model: &str, property: &str) {
        self.assert_query(&Query { model: Some(model), property, ..Query::default() });
    }

    /// The same with options of the model, or with limits.
    ///
    /// # Panics
    /// With the counterexample, if the property is violated. Also if the verdict is unknown, if the query is invalid, or
    /// if the history tests nothing: no read returned, no write succeeded and every read found nothing, or too few operations
    /// succeeded during or after a [fault](HistoryRecorder::fault).
    #[track_caller]
    pub fn assert_query(&self, query: &Query<'_>) {
        if let Err(message) = judge::judge(&self.history(), query) {
            panic!("{message}");
        }
    }

    fn lock(&self) -> MutexGuard<'_, Log> {
        // No panic leaves the log half changed, and a call must be able to end while its thread unwinds.
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[track_caller]
fn refuse(mut log: MutexGuard<'_, Log>, misuse: &str) -> ! {
    log.misuse.get_or_insert_with(|| misuse.to_owned());
    drop(log);
    panic!("{misuse}");
}

/// A fault that lasts until this is dropped; see [`HistoryRecorder::fault`].
#[derive(Debug)]
#[must_use = "the fault ends when this is dropped"]
pub struct ActiveFault {
    recorder: HistoryRecorder,
    begin: usize,
}

impl Drop for ActiveFault {
    fn drop(&mut self) {
        self.recorder.lock().add(Event::EndFault { begin: self.begin });
    }
}

/// A session that makes one call at a time; see [`HistoryRecorder::client`].
#[derive(Debug)]
pub struct RecordingClient {
    recorder: HistoryRecorder,
    index: usize,
}

impl RecordingClient {
    /// Records a call; send the request afterwards. `()` stands for no key or no input.
    ///
    /// # Panics
    /// If the previous call of this client is still open.
    #[track_caller]
    pub fn invoke(&self, function: &'static str, key: impl ToValue, input: impl ToValue) -> OpenCall {
        let (key, input) = (key.to_value(), input.to_value());
        let event = Event::Invoke { client: self.index, function, key, input, fields: Fields::new() };
        let mut log = self.recorder.lock();
        let client = &mut log.clients[self.index];
        if std::mem::replace(&mut client.has_open_call, true) {
            let misuse = format!(
                "client {} calls `{function}` while its previous call is open; give each thread or task its own client",
                client.name
            );
            refuse(log, &misuse);
        }
        let invoke = log.add(event);
        drop(log);
        OpenCall { recorder: self.recorder.clone(), client: self.index, invoke, function, completion: Completion::Info }
    }

    /// Goes on as another session, `ann#2`, which holds none of the earlier locks and need not see the earlier writes. Call it
    /// when the client has reconnected, or its session has expired.
    ///
    /// # Panics
    /// If a call of this client is open.
    #[track_caller]
    pub fn new_session(&self) {
        let mut log = self.recorder.lock();
        let client = &log.clients[self.index];
        if client.has_open_call {
            let misuse = format!("client {} begins a new session while its call is open", client.name);
            refuse(log, &misuse);
        }
        log.add(Event::NewSession { client: self.index });
    }
}

/// A call that has not returned. If it is dropped, its outcome is unknown. It holds no lock, so it may live across an
/// `.await` and move to another thread.
#[derive(Debug)]
#[must_use = "end the call with `ok` or `fail` when the response has arrived; a dropped call has an unknown outcome"]
pub struct OpenCall {
    recorder: HistoryRecorder,
    client: usize,
    /// The position of its call in the log.
    invoke: usize,
    function: &'static str,
    /// What dropping it records.
    completion: Completion,
}

impl OpenCall {
    /// States the property that the system promises for this call, such as `sequential` for a read from a follower.
    ///
    /// # Panics
    /// If there is no such property.
    #[track_caller]
    pub fn promise(self, property: &str) -> Self {
        if let Err(error) = Promised::parse(property) {
            refuse(self.recorder.lock(), &error.to_string());
        }
        self.set(Declaration::PROMISE, property);
        self
    }

    /// Names the server that answered.
    pub fn served_by(&mut self, server: impl Display) {
        self.set(SERVER, &server.to_string());
    }

    /// Says why the call failed, or why its outcome is unknown.
    pub fn error(&mut self, error: impl Display) {
        self.set(ERROR, &error.to_string());
    }

    fn set(&self, name: &'static str, text: &str) {
        if let Event::Invoke { fields, .. } = &mut self.recorder.lock().events[self.invoke] {
            fields.insert(name, Value::str(text));
        }
    }

    /// The operation happened and returned this; `()` if it has no result.
    pub fn ok(mut self, output: impl ToValue) {
        self.completion = Completion::Ok(output.to_value());
    }

    /// The operation certainly did not happen and never will, as when the server refused it. A timeout is no failure.
    pub fn fail(mut self) {
        self.completion = Completion::Fail;
    }

    /// The operation may have happened, or may still happen. The same as dropping the call.
    pub fn unknown(self) {}
}

impl Drop for OpenCall {
    fn drop(&mut self) {
        let completion = std::mem::replace(&mut self.completion, Completion::Info);
        let mut log = self.recorder.lock();
        log.clients[self.client].has_open_call = false;
        log.add(Event::Complete { client: self.client, function: self.function, completion });
    }
}
