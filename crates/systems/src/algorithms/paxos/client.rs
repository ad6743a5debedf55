//! The client: sends a request to a server, and to another one if there is no response.

use super::{Choice, Message, Record, allowance};
use crate::node::{Effects, NodeId, NodeInput, Process, Response, Setup, Timer};
use causet_checkers::history::Value;
use std::fmt::{self, Write};

/// After this time without a response, the client asks another server.
const ATTEMPT: u64 = 200_000_000;
/// After this many attempts, the client gives up.
const ATTEMPTS: u32 = 8;
const TIMER: Timer = Timer::new("attempt");

/// A client.
pub struct Client {
    setup: Setup,
    /// The number of the present attempt.
    request: u64,
    current: Option<(u64, Option<Choice>)>,
    attempts: u32,
}

impl Client {
    pub(super) fn new(setup: &Setup) -> Self {
        Self { setup: setup.clone(), request: setup.last_number(), current: None, attempts: 0 }
    }

    fn attempt(&mut self, effects: &mut Effects<'_, Message, Record>) {
        let Some((key, value)) = self.current.clone() else { return };
        let timeout = ATTEMPT + value.as_ref().map_or(0, allowance);
        self.attempts += 1;
        self.request += 1;
        let server = NodeId(effects.random().below(self.setup.cluster.members.into()) as u16);
        effects.attempt(server);
        effects.send(server, Message::Request { request: self.request, key, value });
        effects.set_timer(TIMER, timeout);
    }

    /// The reply to any attempt of this operation counts: a large value may take longer than each attempt.
    fn awaits(&self, request: u64) -> bool {
        self.request.checked_sub(request).is_some_and(|age| age < self.attempts.into())
    }
}

/// The instance of a key is the number in its name.
fn instance(key: &Value) -> u64 {
    if let Some(number) = key.as_int() {
        return number as u64;
    }
    key.as_str().unwrap_or_default().trim_start_matches(|c: char| !c.is_ascii_digit()).parse().unwrap_or(0)
}

/// Whether a key is like `7` or `"k7"`. Other keys share instances, so that `"color"` would return the value of `"size"`. A
/// server rejects them; the simulator takes them for integers, since a script may call its only key `x`.
pub(crate) fn is_instance(key: &Value) -> bool {
    match key {
        Value::Int(number) => *number >= 0,
        Value::Str(name) => name.strip_prefix('k').unwrap_or(name) == instance(key).to_string(),
        _ => false,
    }
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, effects: &mut Effects<'_, Message, Record>) {
        match input {
            NodeInput::Invoke(operation) => {
                let value = match (&*operation.function, &operation.input) {
                    ("propose", Value::Int(number)) => Some(Choice::Int(*number)),
                    // Null is the result if nothing is chosen.
                    ("propose", value) if !value.is_nil() && operation.key.as_ref().is_none_or(is_instance) => {
                        Some(Choice::of(value))
                    }
                    ("learn", _) => None,
                    _ => return effects.complete(Response::Fail),
                };
                self.current = Some((operation.key.as_ref().map_or(0, instance), value));
                self.attempts = 0;
                self.attempt(effects);
            }
            NodeInput::Message { message: Message::Reply { request, chosen }, .. }
                if self.awaits(request) && self.current.take().is_some() =>
            {
                effects.cancel_timer(TIMER);
                effects.complete(Response::Ok(chosen.map_or(Value::Nil, |value| value.to_value())));
            }
            NodeInput::Timer(_) if self.attempts < ATTEMPTS => self.attempt(effects),
            NodeInput::Timer(_) => {
                // A proposed value may still be chosen; a learn has no effect.
                if let Some((_, value)) = self.current.take() {
                    effects.complete(if value.is_some() { Response::Unknown } else { Response::Fail });
                }
            }
            _ => {}
        }
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        Some(write!(to, "{:?}", (self.request, &self.current, self.attempts)))
    }

    fn message_name(message: &Message) -> &'static str {
        super::Server::message_name(message)
    }
}
