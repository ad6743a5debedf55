//! The configuration service: its leader watches the servers and changes the chain; all servers follow.

use super::configuration::Configuration;
use super::{HEARTBEAT, Message, Out, Record, SERVICE, Server, mutants};
use crate::node::{NodeId, Timer};

/// The last heartbeat of a server.
#[derive(Clone, Copy, Debug)]
pub struct Heard {
    pub at: u64,
    pub epoch: u64,
    pub complete: Option<u64>,
}

impl Server {
    /// Whether the server has all committed updates of its chain.
    pub(super) fn is_complete(&self) -> bool {
        let me = self.setup.me;
        match self.config.joining {
            Some((server, since)) if server == me => self.complete == Some(since),
            _ => self.complete.is_some() && self.config.members.contains(&me),
        }
    }

    pub(super) fn heartbeat(&mut self, out: &mut Out<'_>) {
        if self.is_lost() {
            self.ask_to_leave(out);
        } else {
            self.ask_for_pieces(out);
            self.report(out);
            self.supervise(out);
        }
        out.set_timer(Timer::new("alive"), HEARTBEAT);
    }

    fn report(&self, out: &mut Out<'_>) {
        let (epoch, complete) = (self.config.epoch, self.complete);
        let (last, committed) = (self.history.last(), self.history.committed());
        for server in self.setup.cluster.members().filter(|server| *server != self.setup.me) {
            if self.saving_copy.is_some() {
                // Writing a large copy takes longer than a server may be silent. A heartbeat of an outdated epoch neither
                // claims the data nor denies it.
                out.send(server, Message::Alive { epoch: 0, last: 0, committed: 0, complete: None });
            } else {
                out.send_after(out.last_barrier(), server, Message::Alive { epoch, last, committed, complete });
            }
        }
    }

    /// The leader of the service proposes the change that is due.
    pub(super) fn supervise(&mut self, out: &mut Out<'_>) {
        if self.service.leads().is_some()
            && let Some(next) = self.next_configuration(out.elapsed())
        {
            out.nested(SERVICE, |out| self.service.submit(next, out));
            self.follow_service(out);
        }
    }

    /// The change of the chain that is due, if any. The last member is never removed: only it has the data.
    fn next_configuration(&self, now: u64) -> Option<Configuration> {
        let config = &self.config;
        let me = self.setup.me;
        let silent_for = |server: &NodeId| now - self.heard.get(server).map_or(self.started, |heard| heard.at);
        // A last member that has lost its disk waits for the joining server, which may have the only copy.
        if let Some(silent) = config.path().find(|server| *server != me && silent_for(server) > self.silence)
            && !self.is_lost()
            && (config.members.len() > 1 || config.members[..] != [silent])
        {
            return Some(config.without(silent));
        }
        if let Some((server, since)) = config.joining {
            let heard = self.heard.get(&server).filter(|heard| heard.epoch == config.epoch);
            let durable = self.complete.filter(|_| self.saving_copy.is_none());
            let complete = if server == me { durable } else { heard.and_then(|heard| heard.complete) };
            let copied = complete == Some(since);
            return (copied || self.setup.has(&mutants::JOIN_WITHOUT_DATA)).then(|| config.joined());
        }
        let alive = |server: &NodeId| *server == me || silent_for(server) < 2 * HEARTBEAT;
        let mut outside = self.setup.cluster.members().filter(|server| !config.members.contains(server));
        outside.find(alive).map(|server| config.with(server))
    }

    /// Takes over what the configuration service has decided.
    pub(super) fn follow_service(&mut self, out: &mut Out<'_>) {
        if self.is_lost() {
            return self.follow_while_lost(out);
        }
        if self.service.state().epoch > self.config.epoch {
            self.config = self.service.state().clone();
            self.configure(out);
        }
        for read in self.service.readable().to_vec() {
            self.confirmed(read, out);
        }
    }

    /// A new epoch: the server ignores the messages of earlier ones from now on.
    fn configure(&mut self, out: &mut Out<'_>) {
        self.join = Default::default();
        let config = &self.config;
        let me = self.setup.me;
        match config.joining {
            Some((server, since)) if server == me && self.complete != Some(since) => self.complete = None,
            _ if config.path().all(|server| server != me) => self.complete = None,
            _ if self.setup.has(&mutants::JOIN_WITHOUT_DATA) => self.complete = self.complete.or(Some(0)),
            _ => {}
        }
        let (head, tail) = (config.head().unwrap_or(me), config.tail().unwrap_or(me));
        let length = config.members.len() as u64;
        out.note(
            "configure",
            [("epoch", config.epoch.into()), ("head", head.into()), ("tail", tail.into()), ("length", length.into())],
        );
        if self.setup.has(&mutants::IN_FLIGHT_DROPPED) {
            self.history.drop_pending();
            self.checkpoint(out);
        } else {
            self.write(Record::Configured(self.config.clone(), self.complete), out);
        }
        self.settle(out);
    }
}
