//! Pairs the calls of each process with their responses.
//!
//! ```text
//! call 1   call 2   response              1 timed out, and the response is that of 2
//! call 1   call 2   response   response   either response may be that of either call
//! ```
//!
//! Both are reported as damage, so only `--lenient` checks them. No call is dropped, since it may have taken effect.

use super::events::brief;
use causet_checkers::history::{HistoryBuilder, Malformed, Value};
use foldhash::HashMap;
use std::sync::Arc;

/// The calls of each process. A response may omit the name and the key of its call, but must not contradict them.
#[derive(Default)]
pub(super) struct Calls(HashMap<Arc<str>, Client>);

#[derive(Default)]
struct Client {
    pending: Option<Call>,
    /// For each call without a response: the operations that have ended since, up to the next such call.
    after_unanswered: Vec<Vec<usize>>,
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
        let client = match self.0.get_mut(process) {
            Some(client) => client,
            None => self.0.entry(process.into()).or_default(),
        };
        if client.pending.replace(Call { index: history.len(), key: key.clone() }).is_none() {
            return history.invoke(process, function, key, input, time);
        }

        client.after_unanswered.push(Vec::new());
        history.abandon(process);
        history.invoke(process, function, key, input, time)?;
        Err(Malformed::StillOpen { process: process.into(), function: function.into() })
    }

    /// Removes the process's pending call.
    pub(super) fn completed(&mut self, process: &str) {
        if let Some(client) = self.0.get_mut(process)
            && let Some(call) = client.pending.take()
            && let Some(ended) = client.after_unanswered.last_mut()
        {
            ended.push(call.index);
        }
    }

    /// Notes a response that fits no pending call. The last unanswered call did not time out, then, and any response since may be its own.
    pub(super) fn surplus_response(&mut self, process: &str, history: &mut HistoryBuilder) {
        let overlapping = self.0.get_mut(process).and_then(|client| client.after_unanswered.pop());
        for index in overlapping.unwrap_or_default() {
            history.forget_outcome(index);
        }
    }

    /// Checks that a completion has the same key as its call; most completions have no key.
    pub(super) fn check_key(&self, process: &str, key: Option<&Value>) -> Result<(), String> {
        match (self.0.get(process).and_then(|client| client.pending.as_ref()), key) {
            (Some(call), Some(key)) if *key != call.key => {
                Err(format!("expected the key of the call, {}, found {}", brief(&call.key), brief(key)))
            }
            _ => Ok(()),
        }
    }
}
