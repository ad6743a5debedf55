//! A server that has lost its disk leaves the chain, and joins it again like any server without data.
//!
//! Until it has left, it behaves in the chain as if it had crashed. The configuration service, which Raft rebuilds,
//! replays old configurations, so only one that a read has confirmed shows that it has left. The server writes no record
//! of its own before that, so a restart begins again.

use super::super::common::rebuild::REBUILT;
use super::super::common::redirect;
use super::{Message, Out, Record, SERVICE, Server};
use crate::node::NodeId;

const LAST_MEMBER: &str = "the chain consisted of this server alone when it lost its data, so no other server is known to \
                           have the latest writes; stop all servers, and restore all directories from one backup or empty them";

/// How far a server has come that has lost its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rebuild {
    /// It may not know the latest configuration.
    Unconfirmed,
    Leaving,
    Joining,
}

impl Server {
    /// Whether the chain may still rely on updates that this server has lost.
    pub(super) fn is_lost(&self) -> bool {
        matches!(self.rebuild, Some(Rebuild::Unconfirmed | Rebuild::Leaving))
    }

    fn is_serving(&self) -> bool {
        self.is_complete() && self.config.members.contains(&self.setup.me)
    }

    /// Called when the disk has been read.
    pub(super) fn resume_rebuild(&mut self) {
        if self.setup.has_lost_disk() && self.records == 0 {
            self.complete = None;
            self.rebuild = Some(Rebuild::Unconfirmed);
        } else if self.setup.has_lost_disk() && !self.is_serving() {
            self.rebuild = Some(Rebuild::Joining);
        }
    }

    /// Takes the messages that a lost server must not act on. Returns whether it did.
    pub(super) fn intercept(&self, from: NodeId, message: &Message, out: &mut Out<'_>) -> bool {
        match message {
            _ if !self.is_lost() => return false,
            Message::Alive { .. } | Message::Lost { .. } => return false,
            Message::Ask(ask) => redirect(from, ask.sequence, None, out),
            _ => {}
        }
        true
    }

    /// The heartbeat of a lost server.
    pub(super) fn ask_to_leave(&mut self, out: &mut Out<'_>) {
        let (me, epoch) = (self.setup.me, self.config.epoch);
        if self.rebuild == Some(Rebuild::Unconfirmed) {
            let id = out.random().next();
            out.nested(SERVICE, |out| self.service.await_read(id, out));
            self.follow_service(out);
        } else if self.config.members[..] == [me] {
            // A server that has copied the data becomes a member, and this one can leave then.
            let may_have_data = self.config.joining.is_some_and(|(server, since)| {
                self.heard.get(&server).is_none_or(|heard| heard.epoch < epoch || heard.complete == Some(since))
            });
            if may_have_data { self.supervise(out) } else { out.halt(LAST_MEMBER) }
        } else if let Some(leader) = self.service.leader() {
            out.send(leader, Message::Lost { epoch });
        }
    }

    /// A server says that it has lost its disk. The leader of the service removes it, unless it is the last member.
    pub(super) fn remove_lost(&mut self, server: NodeId, epoch: u64, out: &mut Out<'_>) {
        let config = &self.config;
        if epoch == config.epoch && config.path().any(|other| other == server) && config.members[..] != [server] {
            let next = config.without(server);
            out.nested(SERVICE, |out| self.service.submit(next, out));
            self.follow_service(out);
        }
    }

    /// Takes over a lost server's configuration from the service, without acting on it.
    pub(super) fn follow_while_lost(&mut self, out: &mut Out<'_>) {
        if self.service.state().epoch > self.config.epoch {
            self.config = self.service.state().clone();
        }
        if !self.service.readable().is_empty() {
            self.rebuild = Some(Rebuild::Leaving);
        }
        if self.rebuild == Some(Rebuild::Leaving) && self.config.path().all(|server| server != self.setup.me) {
            self.rebuild = Some(Rebuild::Joining);
            self.write(Record::Configured(self.config.clone(), None), out);
        }
    }

    /// Called after each step.
    pub(super) fn finish_rebuild(&mut self, out: &mut Out<'_>) {
        if self.rebuild == Some(Rebuild::Joining) && self.is_serving() && !self.service.is_rebuilding() {
            self.rebuild = None;
            out.note(REBUILT, [("epoch", self.config.epoch.into())]);
        }
    }
}
