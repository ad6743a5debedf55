//! Opens and closes fault windows, and applies their conditions and actions.

use super::*;
use crate::node::Field;
use crate::sim::conditions::Act;

impl Surroundings<'_> {
    /// Triggers the windows that wait for this note: they open after the step, or after their lag.
    pub(super) fn trigger(&mut self, node: NodeId, note: &Note) {
        let cluster = self.config.cluster;
        let is_server = |node: NodeId| cluster.role(node) == Role::Server;
        for (window, seen) in &mut self.waiting {
            let When::On(cue) = &self.windows[*window].when else { continue };
            let begun = cue.after.is_none_or(|after| self.records[after].start_ns.is_some());
            if !begun || cue.note != note.name || cue.node.is_some_and(|whose| whose != node) {
                continue;
            }
            *seen += 1;
            if *seen != cue.count || self.healed {
                continue;
            }
            match cue.lag_ns {
                0 => self.due.push(*window),
                lag => self.queue.push(self.now + lag, Happening::Open(*window)),
            }
            let other = note.fields.iter().find_map(|(_, field)| match field {
                Field::Node(other) if *other != node && is_server(*other) => Some(*other),
                _ => None,
            });
            let whom = other.filter(|_| cue.named).unwrap_or(node);
            let window = &mut self.windows[*window];
            if window.nodes.is_empty() && window.role.is_none() {
                window.nodes.push(whom);
            }
        }
    }
}

impl World<'_> {
    /// Opens a window.
    pub(super) fn open(&mut self, id: WindowId) {
        if self.env.healed || self.env.records[id].start_ns.is_some() {
            return;
        }
        if let Some(role) = &self.env.windows[id].role {
            let having = self.host.with_role(role);
            if having.is_empty() {
                return self.env.queue.push(self.env.now + LOOK_EVERY, Happening::Open(id));
            }
            self.env.windows[id].nodes = having;
        }
        let fault = faults::by_id(self.env.windows[id].fault);
        let window = &mut self.env.windows[id];
        if matches!(&window.when, When::On(cue) if cue.latest_ns == Some(self.env.now)) && window.nodes.is_empty() {
            // The note that determines the affected node has not occurred.
            window.nodes.push(NodeId(id as u16 % self.config.cluster.servers));
        }
        let record = &mut self.env.records[id];
        record.start_ns = Some(self.env.now);
        record.nodes.clone_from(&window.nodes);
        let close = (self.env.now + window.duration_ns).min(self.env.active_ns);
        self.env.open.push(id);
        self.recovering_since = None;
        self.env.queue.push(close, Happening::Close(id));
        let acts = fault.map(|fault| (fault.begin)(window)).unwrap_or_default();
        self.conform();
        self.act(id, acts);
    }

    /// Closes a window.
    pub(super) fn close(&mut self, id: WindowId) {
        let Some(at) = self.env.open.iter().position(|open| *open == id) else { return };
        let window = &self.env.windows[id];
        let acts = faults::by_id(window.fault).map(|fault| (fault.end)(window)).unwrap_or_default();
        // The final actions, such as a power failure, take place while the window's conditions still hold.
        self.act(id, acts);
        self.env.open.remove(at);
        self.env.records[id].end_ns = self.env.now;
        if self.config.measures_recovery && self.env.open.is_empty() {
            self.recovering_since = self.recovering_since.or(Some(self.env.now));
        }
        self.conform();
    }

    /// Ends all faults permanently and restarts the nodes that are down.
    pub(super) fn heal(&mut self) {
        self.host.end_faults();
        self.storm = None;
        if self.config.storm.as_ref().is_some_and(|storm| storm.adds_operations) {
            self.env.clients.drop_overdue();
        }

        while let Some(id) = self.env.open.last().copied() {
            self.close(id);
        }
        self.env.healed = true;
        for node in self.config.cluster.nodes() {
            let up = self.host.is_up(node);
            let of = &mut self.env.machines[node.index()];
            if !up && !of.hopeless {
                self.start(node);
            } else if of.busy_until > self.env.now {
                // A step that takes minutes would outlast the run.
                of.busy_until = self.env.now;
                self.env.queue.push(self.env.now, Happening::Wake(node));
            }
        }
        if !self.env.clients.heal(5 * MILLISECOND) {
            return;
        }
        for client in self.config.cluster.clients() {
            // Leave time for elections. A busy client calls its next operation when the current one ends.
            if let Some(time) = self.env.clients.next_call(client, self.env.now + SECOND) {
                self.env.queue.push(time, Happening::Invoke(client));
            }
        }
    }

    fn act(&mut self, id: WindowId, acts: Vec<Act>) {
        for act in acts {
            let acted = match act {
                Act::Wipe(node) => !self.host.is_up(node) && self.env.machines[node.index()].disk.wipe(),
                Act::Jump(node, by) => {
                    self.env.machines[node.index()].clock.jump(by);
                    true
                }
                Act::LoseSent(node) => {
                    self.env.machines[node.index()].lost_until = Some((self.env.now, id));
                    false
                }
                Act::RotBlob(node) => self.env.machines[node.index()].disk.rot_blob(&mut self.faulty),
                Act::Rot(node) => self.env.machines[node.index()].disk.rot(&mut self.faulty),
                Act::Restart(node) => {
                    if self.host.is_up(node) {
                        self.crash(node, Some(id));
                        self.start(node);
                    }
                    false
                }
                Act::Reconfigure => {
                    self.reconfigurations += 1;
                    let change =
                        (self.env.about.reconfigure)(self.config.cluster, self.reconfigurations, &mut self.faulty);
                    let any = change.is_some();
                    if let Some(operation) = change {
                        self.env.queue.push(self.env.now, Happening::Reconfigure(operation));
                    }
                    any
                }
            };
            self.env.records[id].activations += u64::from(acted);
        }
    }

    /// Recomputes the conditions from the open windows, and applies the consequences of the changes.
    fn conform(&mut self) {
        self.env.conditions.clear();
        for &id in &self.env.open {
            if let Some(fault) = faults::by_id(self.env.windows[id].fault) {
                (fault.hold)(id, &self.env.windows[id], &mut self.env.conditions);
            }
        }
        if !self.system.recognizes_repeated_requests() {
            let clients: Vec<NodeId> = self.config.cluster.clients().collect();
            self.env.conditions.links_of(&clients, |link| link.duplicate = None);
        }
        self.keep_local_messages_single();
        if self.has_fifo_links {
            self.keep_links_in_order();
            // Otherwise the first messages of a node that restarts below would overtake those that have waited.
            self.release_clogged();
        }
        self.begin_outages();

        for node in self.config.cluster.nodes() {
            let condition = *self.env.conditions.node(node);
            let of = &mut self.env.machines[node.index()];
            of.clock.set_rate(self.env.now, condition.clock_rate.map_or(1.0, |(_, rate)| rate));
            of.clock.offset = condition.clock_offset.map_or(0, |(_, offset)| offset);
            of.clock.error = condition.clock_error.map_or(0, |(_, error)| error);
            let (up, hopeless) = (self.host.is_up(node), of.hopeless);
            match condition.down {
                Some(window) if up => {
                    self.env.records[window].activations += 1;
                    self.crash(node, Some(window));
                }
                None if !up && !hopeless => self.start(node),
                _ => {}
            }

            if condition.paused.is_none() && !self.env.machines[node.index()].backlog.is_empty() {
                self.env.queue.push(self.env.now, Happening::Wake(node));
            }
        }
        self.release_clogged();
    }

    /// Stops nodes for good. A majority remains, even if a role, a shrunk cluster or an edited file names more nodes.
    fn begin_outages(&mut self) {
        let cluster = self.config.cluster;
        for (window, node) in std::mem::take(&mut self.env.conditions.outages) {
            let stopped = self.env.machines.iter().filter(|machine| machine.stopped_by.is_some()).count();
            let machine = &mut self.env.machines[node.index()];
            if stopped == faults::minority(cluster)
                || machine.stopped_by.is_some()
                || cluster.role(node) != Role::Server
            {
                continue;
            }

            machine.stopped_by = Some(window);
            self.env.records[window].activations += 1;
            if self.host.is_up(node) {
                self.crash(node, Some(window));
            }
        }
    }

    /// Sends the messages that have waited on links which deliver again.
    fn release_clogged(&mut self) {
        let (free, clogged): (Vec<Parcel>, Vec<Parcel>) = std::mem::take(&mut self.env.clogged)
            .into_iter()
            .partition(|parcel| self.env.conditions.link(parcel.from, parcel.to).clogged.is_none());
        self.env.clogged = clogged;
        for parcel in free {
            self.env.deck.cue(User::Link(parcel.from, parcel.to), self.env.now, &mut self.env.network.random);
            let time = self.env.network.release(self.env.now, parcel.from, parcel.to);
            self.env.queue.push(time, Happening::Deliver(parcel));
        }
    }
}
