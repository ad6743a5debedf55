//! `MULTI` … `EXEC`, and the single commands that `raft` and `cache` perform as transactions of one step.
//!
//! A transaction is one log entry. As in Redis, an unknown command or a wrong number of arguments aborts it, while a
//! command that fails does not undo the others. Commands other than plain reads and writes, such as `TTL` and `DBSIZE`,
//! therefore cost a write and need a majority.
//!
//! In spans, a transaction is the operation `exec`, which the `kv` model lacks. So a server that records all spans uses
//! `get`, `cas` and `multi-put` where they suffice.

use super::clients::Session;
use super::commands::{OK, Replied, bytes};
use super::multi::{Multi, Queue, Queued};
use super::resp::Frame;
use crate::algorithms::common::multi_key::EXEC;
use crate::algorithms::common::syntax::{SyntaxError, parse_step};
use crate::algorithms::common::text_of;
use crate::node::ClientOperation;
use causet_checkers::history::Value;

const NO_TRANSACTIONS: &str = "ERR there are no transactions: all commands from MULTI to EXEC or DISCARD are refused";
const ABORTED: &str = "EXECABORT Transaction discarded because of previous errors.";

/// The reply for the result of a step.
pub(super) fn frame(result: &Value) -> Frame {
    match result {
        Value::Bool(true) => OK,
        Value::Int(number) => Frame::Int(*number),
        Value::List(values) => Frame::List(values.iter().map(frame).collect()),
        Value::Map(error) => Frame::Error(error.iter().filter_map(|(_, text)| text.as_str()).collect()),
        value => bytes(value).map_or(Frame::Nil, Frame::Bytes),
    }
}

impl Session {
    /// Whether a command outside `MULTI` is performed as a transaction.
    pub(super) fn is_transactional(&self, name: &str, arguments: &[&[u8]]) -> bool {
        let gateway = &self.gateway;
        if !gateway.is_multi_key {
            return false;
        }

        // Some commands can also be made of operations that the model `kv` knows.
        let is_preferred = !gateway.records_history;
        match (name, arguments) {
            ("SET", [_, _]) => false,
            ("SET", [_, _, option]) if option.eq_ignore_ascii_case(b"NX") => is_preferred,
            ("SET", [_, _, option, _]) if option.eq_ignore_ascii_case(b"IFEQ") => is_preferred,
            ("SETNX" | "CAS" | "MSET" | "DEL" | "APPEND" | "INCR" | "DECR" | "INCRBY" | "DECRBY", _) => is_preferred,
            ("SET" | "SETEX" | "PSETEX" | "DBSIZE" | "FLUSHDB", _) => true,
            ("EXPIRE" | "PEXPIRE" | "TTL" | "PTTL" | "PERSIST", _) => true,
            _ => false,
        }
    }

    /// Performs one command as a transaction.
    pub(super) async fn transact(&mut self, name: &str, arguments: &[&[u8]]) -> Replied {
        let command = self.prepare(name, arguments)?;
        Ok(self.execute(vec![command]).await?.remove(0))
    }

    /// The command `MULTI`.
    pub(super) fn begin(&mut self) -> Replied {
        if !self.gateway.is_multi_key {
            self.multi = Some(Multi::Refused);
            return Err(NO_TRANSACTIONS.to_owned());
        }

        self.multi = Some(Multi::Open(Queue::default()));
        Ok(OK)
    }

    /// A command after `MULTI`.
    pub(super) async fn in_multi(&mut self, name: &str, arguments: &[&[u8]]) -> Replied {
        match (name, arguments, &self.multi) {
            ("DISCARD", [], _) => {
                self.multi = None;
                Ok(OK)
            }
            ("EXEC", ..) => match self.multi.take() {
                Some(Multi::Open(queue)) if arguments.is_empty() => self.execute(queue.commands).await.map(Frame::List),
                _ => Err(ABORTED.to_owned()),
            },
            (_, _, Some(Multi::Refused)) => Err(NO_TRANSACTIONS.to_owned()),
            ("MULTI", [], _) => Err("ERR MULTI calls can not be nested".to_owned()),
            _ => {
                let queued = self.enqueue(name, arguments);
                if queued.is_err() {
                    self.multi = Some(Multi::Aborted);
                }
                queued.map(|()| Frame::Status("QUEUED"))
            }
        }
    }

    fn enqueue(&mut self, name: &str, arguments: &[&[u8]]) -> Result<(), String> {
        let command = match name {
            // Redis counts the arguments of this command only when it executes it.
            "PING" => Queued::Answered(self.of_connection(name, arguments).unwrap_or_else(Frame::Error)),
            "ECHO" | "SELECT" => Queued::Answered(self.of_connection(name, arguments)?),
            "CALL" | "CLIENT" | "CONFIG" | "INFO" | "LEVEL" | "MAPREDUCE" | "MEMBERS" | "TRACEPARENT" => {
                return Err(format!("ERR {name} is not allowed inside a transaction"));
            }
            _ => self.prepare(name, arguments)?,
        };
        let Some(Multi::Open(queue)) = &mut self.multi else { return Ok(()) };
        queue.push(command, arguments, self.gateway.queued_bytes.clone())
    }

    /// Validates a command. As in Redis, an invalid argument fails only that command, and not its transaction.
    fn prepare(&self, name: &str, arguments: &[&[u8]]) -> Result<Queued, String> {
        let mut words = vec![name.to_owned()];
        words.extend(arguments.iter().map(|word| text_of(word).into_owned()));

        match parse_step(&words) {
            Ok(_) => {
                self.check_sizes(name, arguments)?;
                Ok(Queued::Step(Value::list(words.iter().map(|word| Value::str(word)))))
            }
            Err(SyntaxError::Usage) => Err(self.misused(name)),
            Err(error) => Ok(Queued::Answered(Frame::Error(error.to_string()))),
        }
    }

    /// Returns one reply for each command.
    async fn execute(&mut self, commands: Vec<Queued>) -> Result<Vec<Frame>, String> {
        let mut steps = Vec::new();
        for command in &commands {
            if let Queued::Step(words) = command {
                steps.push(words.clone());
            }
        }

        let output = if steps.is_empty() {
            Value::Nil
        } else {
            self.perform(ClientOperation::new(EXEC, None, Value::list(steps))).await?
        };

        let mut results = output.as_list().unwrap_or_default().iter();
        let replies = commands.into_iter().map(|command| match command {
            Queued::Step(_) => frame(results.next().expect("each step has a result")),
            Queued::Answered(reply) => reply,
        });
        Ok(replies.collect())
    }
}
