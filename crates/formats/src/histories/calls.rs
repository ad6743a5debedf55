//! Pairs the calls of each process with their responses.
//!
//! ```text
//! call 1   call 2   response              1 timed out, and the response is that of 2
//! call 1   call 2   response   response   either response may be that of either call
//! ```
//!
//! Both are reported as damage, so only `--lenient` checks them. No call is dropped, since it may have taken effect.

use super::cells::brief;
use causet_checkers::history::{HistoryBuilder, Malformed, Value};
use foldhash::{HashMap, HashSet};
use std::sync::Arc;

/// The calls of each process. A response may omit the name and the key of its call, but must not contradict them.
#[derive(Default)]
pub(super) struct Calls {
    clients: HashMap<Arc<str>, Client>,
    /// Saves a lookup for each response of a well-formed history.
    has_unanswered: bool,
}

#[derive(Default)]
struct Client {
    pending: Option<Call>,
    /// The number of earlier calls without a response, and their inputs.
    unanswered: usize,
    unanswered_inputs: HashSet<Value>,
    /// The operations that have ended since the first of them.
    overlapping: Vec<usize>,
}

struct Call {
    index: usize,
    key: Value,
}

/// An event that begins an operation.
pub(super) struct Invocation<'a> {
    pub process: &'a str,
    pub function: &'a str,
    pub key: Value,
    pub input: Value,
    pub time: Option<i64>,
}

impl Calls {
    /// Adds a call to the history, even if it returns the error that the previous one is still pending.
    pub(super) fn invoke(&mut self, call: Invocation<'_>, history: &mut HistoryBuilder) -> Result<(), Malformed> {
        let Invocation { process, function, key, input, time } = call;
        let client = match self.clients.get_mut(process) {
            Some(client) => client,
            None => self.clients.entry(process.into()).or_default(),
        };
        if client.pending.replace(Call { index: history.len(), key: key.clone() }).is_none() {
            return history.invoke(process, function, key, input, time);
        }

        client.unanswered += 1;
        client.unanswered_inputs.extend(history.open_input(process).filter(|input| !input.is_nil()).cloned());
        self.has_unanswered = true;
        history.abandon(process);
        history.invoke(process, function, key, input, time)?;
        Err(Malformed::StillOpen { process: process.into(), function: function.into() })
    }

    /// Removes the process's pending call.
    pub(super) fn completed(&mut self, process: &str) {
        if let Some(client) = self.clients.get_mut(process)
            && let Some(call) = client.pending.take()
            && client.unanswered > 0
        {
            client.overlapping.push(call.index);
        }
    }

    /// Notes a response that fits no pending call. An unanswered call did not time out, then, and any response since may be its own.
    pub(super) fn surplus_response(&mut self, process: &str, history: &mut HistoryBuilder) {
        let Some(client) = self.clients.get_mut(process) else { return };
        client.unanswered = client.unanswered.saturating_sub(1);
        for index in client.overlapping.drain(..) {
            history.forget_outcome(index);
        }
    }

    /// Checks that a response does not repeat the input of an unanswered call, in place of that of the pending one.
    pub(super) fn check_echo(&self, process: &str, value: &Value, history: &HistoryBuilder) -> Result<(), String> {
        let is_late = self.has_unanswered
            && self
                .clients
                .get(process)
                .is_some_and(|client| client.unanswered > 0 && client.unanswered_inputs.contains(value))
            && history.open_input(process).is_some_and(|input| !input.is_nil() && input != value);
        if is_late { Err(format!("this responds to an earlier call, with the input {}", brief(value))) } else { Ok(()) }
    }

    /// Checks that a completion has the same key as its call; most completions have no key.
    pub(super) fn check_key(&self, process: &str, key: Option<&Value>) -> Result<(), String> {
        match (self.clients.get(process).and_then(|client| client.pending.as_ref()), key) {
            (Some(call), Some(key)) if *key != call.key => {
                Err(format!("expected the key of the call, {}, found {}", brief(&call.key), brief(key)))
            }
            _ => Ok(()),
        }
    }
}
