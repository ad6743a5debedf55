//! Performs the writes that follow each other in the input of a connection as [one operation](joined).
//!
//! Only those that have already arrived are joined. A command that may behave differently beside others ends the run, and is
//! performed alone. So does one for which the server's budget has no room.

use super::clients::Session;
use super::commands::value;
use super::pipelined::LOOKAHEAD;
use super::resp::{self, Frame};
use super::transactions::frame;
use crate::algorithms::common::joined::{self, JOINED_WRITES};
use crate::algorithms::common::syntax::parse_step;
use crate::algorithms::common::text_of;
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use tokio::sync::{Semaphore, SemaphorePermit};

/// What a word may need in a log entry besides its text.
const WORD_OVERHEAD_BYTES: usize = 8;

/// The most bytes that a command needs in a log entry, where a byte above 127 takes two.
fn cost(words: &[Vec<u8>]) -> usize {
    words.iter().map(|word| WORD_OVERHEAD_BYTES + 2 * word.len()).sum()
}

/// Two or more writes.
pub(super) struct WriteRun<'a> {
    commands: Vec<Value>,
    /// Where the last command ends, counted from the end of the first one.
    pub(super) end: usize,
    permit: SemaphorePermit<'a>,
}

impl Session {
    /// The run that begins with the command `first`, and continues in the input after it.
    pub(super) fn write_run<'a>(&self, first: &[Vec<u8>], after: &[u8], budget: &'a Semaphore) -> Option<WriteRun<'a>> {
        // The spans of joined writes overlap, so a history would lose their order.
        if after.is_empty() || !self.gateway.is_multi_key || self.gateway.records_history {
            return None;
        }

        let permit = self.reserve(first, budget)?;
        let mut run = WriteRun { commands: vec![command(first)], end: 0, permit };
        let after = &after[..after.len().min(LOOKAHEAD)];
        while let Ok(Some((words, length))) = resp::request(&after[run.end..], LOOKAHEAD)
            && let Some(permit) = self.reserve(&words, budget)
        {
            run.commands.push(command(&words));
            run.end += length;
            run.permit.merge(permit);
        }
        (run.commands.len() > 1).then_some(run)
    }

    /// Takes a command's share of the budget, if it may be joined.
    fn reserve<'a>(&self, words: &[Vec<u8>], budget: &'a Semaphore) -> Option<SemaphorePermit<'a>> {
        if !self.is_joinable(words) {
            return None;
        }
        budget.try_acquire_many(cost(words).try_into().ok()?).ok()
    }

    /// Whether a command is a valid write, and a single operation when it is alone.
    fn is_joinable(&self, words: &[Vec<u8>]) -> bool {
        let Some((name, arguments)) = words.split_first() else { return false };
        if words.iter().map(Vec::len).sum::<usize>() > LOOKAHEAD {
            return false;
        }
        if let [key, value] = arguments
            && name.eq_ignore_ascii_case(b"SET")
        {
            return self.check_sizes("SET", &[key, value]).is_ok();
        }

        let name = text_of(name).to_ascii_uppercase();
        let arguments: Vec<&[u8]> = arguments.iter().map(Vec::as_slice).collect();
        if !self.is_transactional(&name, &arguments) {
            return false;
        }

        let texts: Vec<String> = words.iter().map(|word| text_of(word).into_owned()).collect();
        parse_step(&texts).is_ok_and(|step| step.is_joinable()) && self.check_sizes(&name, &arguments).is_ok()
    }

    /// Appends a reply for each write of a run.
    pub(super) async fn write_together(&mut self, run: WriteRun<'_>, replies: &mut Vec<u8>) {
        let count = run.commands.len();
        let output = self.perform(ClientOperation::new(JOINED_WRITES, None, Value::list(run.commands))).await;
        drop(run.permit);

        for position in 0..count {
            let reply = match &output {
                Ok(output) => frame(&joined::result(output, position)),
                Err(why) => Frame::Error(why.clone()),
            };
            reply.write(self.version, replies);
        }
    }
}

/// The words of a command as a transaction has them, with the name in capitals.
fn command(words: &[Vec<u8>]) -> Value {
    let name = value(&words[0].to_ascii_uppercase());
    Value::list(std::iter::once(name).chain(words[1..].iter().map(|word| value(word))))
}
