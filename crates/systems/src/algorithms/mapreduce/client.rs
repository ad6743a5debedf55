//! The client: submits a job and waits for its result.

use super::external::MARK;
use super::{COORDINATOR, Message, Out, Record, Server};
use crate::node::{NodeInput, Process, Response, Setup, Timer};
use causet_checkers::history::Value;

/// The interval at which a client repeats its request.
const AGAIN: u64 = 200_000_000;
/// After this many attempts, the client gives up.
const ATTEMPTS: u32 = 25;
/// For a job on files, it waits an hour.
const ATTEMPTS_FOR_FILES: u32 = 18_000;
const TIMER: Timer = Timer::new("attempt");

/// A client.
pub struct Client {
    request: u64,
    text: Option<String>,
    attempts: u32,
}

impl Client {
    pub(super) fn new(setup: &Setup) -> Self {
        Self { request: setup.last_number(), text: None, attempts: 0 }
    }

    fn attempt(&mut self, text: String, out: &mut Out<'_>) {
        self.attempts += 1;
        out.attempt(COORDINATOR);
        out.send(COORDINATOR, Message::Submit { request: self.request, text });
        out.set_timer(TIMER, AGAIN);
    }
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        match input {
            NodeInput::Invoke(operation) => {
                let Some(text) = operation.input.as_str().map(str::to_owned) else {
                    return out.complete(Response::Fail);
                };
                self.request += 1;
                self.text = Some(text.clone());
                self.attempts = 0;
                self.attempt(text, out);
            }
            NodeInput::Message { message: Message::Result { request, words }, .. }
                if request == self.request && self.text.take().is_some() =>
            {
                out.cancel_timer(TIMER);
                let counts = words.iter().map(|(word, count)| (Value::str(word), Value::Int(*count as i64)));
                out.complete(Response::Ok(Value::map(counts)));
            }
            NodeInput::Timer(_) => match self.text.clone() {
                Some(text) if self.attempts < if text.starts_with(MARK) { ATTEMPTS_FOR_FILES } else { ATTEMPTS } => {
                    self.attempt(text, out);
                }
                Some(_) => {
                    // A job changes nothing, so it does not matter whether it is still executed.
                    self.text = None;
                    out.complete(Response::Fail);
                }
                None => {}
            },
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        Server::message_name(message)
    }
}
