//! The requests of clients: writes at the head, reads at the tail or, with CRAQ, anywhere.

use super::super::common::{Applied, Ask, Datum, Reply, Request, Result, Waiting, redirect};
use super::{Message, Out, SERVICE, Server, mutants, reads_anywhere};
use crate::node::NodeId;

/// A client's read.
#[derive(Debug)]
pub struct Read {
    waiting: Waiting,
    key: String,
}

impl Server {
    pub(super) fn ask(&mut self, client: NodeId, ask: Ask, out: &mut Out<'_>) {
        let sequence = ask.sequence;
        match ask.request {
            Request::Read(key) if self.may_read() => self.read(client, sequence, key, out),
            Request::Read(_) => redirect(client, sequence, self.config.tail(), out),
            Request::Write(_) if self.config.head() != Some(self.setup.me) => {
                redirect(client, sequence, self.config.head(), out);
            }
            Request::Write(_) if self.setup.has(&mutants::NO_DEDUP) => {
                self.append_request(client, sequence, ask.request, out);
            }
            Request::Write(_) => match self.history.known(client.0, sequence) {
                Some(Applied::Before(result)) => self.respond(client, sequence, Result::Done(result), out),
                Some(_) => {}
                None if self.history.is_pending(client.0, sequence) => {}
                None => self.append_request(client, sequence, ask.request, out),
            },
            Request::Members(_) | Request::Transfer(_) => self.respond(client, sequence, Result::Refused, out),
        }
    }

    fn append_request(&mut self, client: NodeId, sequence: u64, request: Request, out: &mut Out<'_>) {
        let Some(command) = request.command(client, sequence) else { return };
        self.append(command, out);
        if self.setup.has(&mutants::ACK_AT_HEAD) {
            self.respond(client, sequence, Result::Done(self.history.preview()), out);
        }
    }

    /// Responds when everything that the result depends on is durable.
    fn respond(&self, client: NodeId, sequence: u64, result: Result, out: &mut Out<'_>) {
        out.send_after(out.last_barrier(), client, Message::Reply(Reply { sequence, result }));
    }

    fn may_read(&self) -> bool {
        let me = self.setup.me;
        self.config.tail() == Some(me) || reads_anywhere(&self.setup) && self.config.members.contains(&me)
    }

    /// Asks the configuration service whether the epoch is the latest: another chain may have replaced this one.
    fn read(&mut self, client: NodeId, sequence: u64, key: String, out: &mut Out<'_>) {
        let read = Read { waiting: Waiting::new(client, sequence, out), key };
        if self.setup.has(&mutants::REMOVED_TAIL_SERVES) {
            let value = self.history.read(&read.key, 0);
            return self.answer(&read, value, out);
        }
        // A client has one operation at a time, so that its earlier attempts are obsolete.
        self.reads.retain(|_, earlier| earlier.waiting.client != client);
        // The number must also be new after a restart. Otherwise the response to an old read would answer this one.
        let id = out.random().next();
        self.reads.insert(id, read);
        out.nested(SERVICE, |out| self.service.await_read(id, out));
        self.follow_service(out);
    }

    fn answer(&self, read: &Read, value: Datum, out: &mut Out<'_>) {
        out.resume(read.waiting.span);
        self.respond(read.waiting.client, read.waiting.sequence, Result::Done(value), out);
    }

    /// This server knows every configuration that was decided before the read arrived.
    pub(super) fn confirmed(&mut self, id: u64, out: &mut Out<'_>) {
        let Some(read) = self.reads.remove(&id) else { return };
        let Waiting { client, sequence, span } = read.waiting;
        let tail = self.config.tail();
        if !self.may_read() {
            return redirect(client, sequence, tail, out);
        }
        let is_tail = tail == Some(self.setup.me);
        if is_tail && !self.knows_committed() {
            out.resume(span);
            return self.respond(client, sequence, Result::Busy, out);
        }
        let newest = self.setup.has(&mutants::DIRTY_READ);
        if is_tail || newest || self.setup.has(&mutants::READ_BEFORE_TAIL) || !self.history.is_dirty(&read.key) {
            let value = self.history.read(&read.key, if newest { u64::MAX } else { 0 });
            return self.answer(&read, value, out);
        }
        // Keep the span open until the tail has responded.
        out.resume(span);
        out.keep();
        let epoch = self.config.epoch;
        tail.into_iter().for_each(|tail| out.send(tail, Message::Version { epoch, read: id }));
        self.reads.insert(id, read);
    }

    /// Whether the tail knows all updates that any tail has committed. It does not if it has just become the tail, or was
    /// restarted, while a server behind it is copying the data: then it has to wait until that server has the updates too.
    fn knows_committed(&self) -> bool {
        self.history.committed() >= self.doubtful || self.setup.has(&mutants::TAIL_FORGETS)
    }

    /// Another server asks which updates are committed.
    pub(super) fn version(&self, from: NodeId, epoch: u64, read: u64, out: &mut Out<'_>) {
        if epoch == self.config.epoch && self.config.tail() == Some(self.setup.me) && self.knows_committed() {
            let latest = Message::Latest { epoch, read, number: self.history.committed() };
            out.send_after(out.last_barrier(), from, latest);
        }
    }

    /// The tail has responded: the server has this version, since it is before the tail.
    pub(super) fn latest(&mut self, epoch: u64, id: u64, number: u64, out: &mut Out<'_>) {
        if epoch == self.config.epoch
            && let Some(read) = self.reads.remove(&id)
        {
            let value = self.history.read(&read.key, number);
            self.answer(&read, value, out);
        }
    }
}
