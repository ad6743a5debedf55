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
//! panic, or a future that is cancelled) has an unknown outcome and may take effect at any later time. Its client goes
//! on as a new process, `ann#2`, as in Jepsen.

mod json;
mod values;

pub use values::ToValue;

use crate::explain::{Style, text};
use crate::history::{Completion, History, HistoryBuilder, Value};
use crate::query::names::renamed;
use crate::query::{Query, prepare};
use crate::verdict::Verdict;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Separates the name of a client from the number of its process.
const INCARNATION_MARK: char = '#';

#[derive(Debug)]
enum Event {
    Invoke { client: usize, function: &'static str, key: Value, input: Value },
    Complete { client: usize, function: &'static str, completion: Completion },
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
    /// If the name contains `#`, which is reserved for the processes that follow an unknown outcome.
    #[track_caller]
    pub fn client(&self, name: impl Display) -> RecordingClient {
        let name = format!("{name}");
        let mut log = self.lock();
        if name.contains(INCARNATION_MARK) {
            refuse(log, &format!("the name of the client {name} contains `{INCARNATION_MARK}`"));
        }
        let next = log.clients.len();
        let index = *log.client_by_name.entry(name.clone()).or_insert(next);
        if index == next {
            log.clients.push(ClientState { name, has_open_call: false });
        }
        RecordingClient { recorder: self.clone(), index }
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
        let mut incarnations = vec![1_u64; processes.len()];
        for event in &log.events {
            let added = match event {
                Event::Invoke { client, function, key, input } => {
                    builder.invoke(&processes[*client], function, key.clone(), input.clone(), None)
                }
                Event::Complete { client, completion: Completion::Info, .. } => {
                    incarnations[*client] += 1;
                    let name = &log.clients[*client].name;
                    processes[*client] = format!("{name}{INCARNATION_MARK}{}", incarnations[*client]);
                    Ok(())
                }
                Event::Complete { client, function, completion } => {
                    builder.complete(&processes[*client], function, completion.clone(), None)
                }
            };
            added.expect("the calls and returns of a client alternate");
        }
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

    /// Asserts that the history so far has a property, such as `linearizable`, with a model, such as `kv`. The warnings of
    /// `causet check`, such as that `durable` allows a repeated element, go to the crate `log`.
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
    /// if the history tests nothing: no read returned, or no write succeeded and every read found nothing.
    #[track_caller]
    pub fn assert_query(&self, query: &Query<'_>) {
        if let Err(message) = judge(&self.history(), query) {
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

/// Why a test must not pass with this history, if there is a reason.
fn judge(history: &History, query: &Query<'_>) -> Result<(), String> {
    if history.len() == history.pending() {
        return Err("no operation succeeded, so nothing was tested".to_owned());
    }

    // The names are those that `causet check` accepts.
    let renamed = renamed(history, query.model);
    let history = renamed.as_ref().map_or(history, |(renamed, _)| renamed);

    let prepared = prepare(history, query).map_err(|error| error.to_string())?;
    let outcome = prepared.check(query.property).map_err(|error| error.to_string())?;
    let subject = format!("{} {}", outcome.property, outcome.model);

    // Some warnings need a search of their own.
    if log::log_enabled!(log::Level::Warn) {
        for caveat in prepared.warnings(query.property) {
            log::warn!("{subject}: {}", caveat.text);
        }
    }

    match outcome.verdict {
        Verdict::Holds(_) => prepared.open_question(query.property).map_or(Ok(()), |question| Err(question.text)),
        Verdict::Unknown(cause) => Err(format!("unknown: {subject}: {cause}")),
        Verdict::Violated(counterexamples) => {
            let mut message = format!("violated: {subject}");
            if let Some((_, assumption)) = &renamed {
                message += &format!("\nassumed: {assumption}");
            }
            for counterexample in &counterexamples {
                message += &format!("\n{}", text(history, counterexample, Style::default()));
            }
            Err(message)
        }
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
        let event = Event::Invoke { client: self.index, function, key: key.to_value(), input: input.to_value() };
        let mut log = self.recorder.lock();
        let client = &mut log.clients[self.index];
        if std::mem::replace(&mut client.has_open_call, true) {
            let misuse = format!(
                "client {} calls `{function}` while its previous call is open; give each thread or task its own client",
                client.name
            );
            refuse(log, &misuse);
        }
        log.events.push(event);
        drop(log);
        OpenCall { recorder: self.recorder.clone(), client: self.index, function, completion: Completion::Info }
    }
}

/// A call that has not returned. If it is dropped, its outcome is unknown. It holds no lock, so it may live across an
/// `.await` and move to another thread.
#[derive(Debug)]
#[must_use = "end the call with `ok` or `fail` when the response has arrived; a dropped call has an unknown outcome"]
pub struct OpenCall {
    recorder: HistoryRecorder,
    client: usize,
    function: &'static str,
    /// What dropping it records.
    completion: Completion,
}

impl OpenCall {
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
        log.events.push(Event::Complete { client: self.client, function: self.function, completion });
    }
}
