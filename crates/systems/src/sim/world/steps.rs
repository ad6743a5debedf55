//! The steps of a node: it starts, processes an input, or crashes.

use super::*;

/// The delay after which a halted node restarts while there are faults.
const REVIVED_AFTER: u64 = SECOND / 2;

impl World<'_> {
    /// Passes an input to a node: now, or later if the node is busy or paused, or never if it is down.
    pub(super) fn give(&mut self, node: NodeId, input: HostInput) {
        if !self.host.is_up(node) {
            debug_assert!(!matches!(input, HostInput::Invoke { .. }), "clients don't go down");
            if let HostInput::Message(parcel) = &input {
                self.env.effects.of_message(Harm::Lost, self.env.machines[node.index()].crashed_by, parcel);
            }
            return;
        }
        let condition = self.env.conditions.node(node);
        let (paused, slow) = (condition.paused, condition.slow);
        let of = &mut self.env.machines[node.index()];
        let busy = of.busy_until > self.env.now;
        if paused.is_some() || busy || !of.backlog.is_empty() {
            if of.backlog.is_empty() && busy {
                self.env.queue.push(of.busy_until, Happening::Wake(node));
            }
            for window in paused.into_iter().chain(slow.map(|(window, _)| window)) {
                self.env.records[window].activations += 1;
                if let HostInput::Message(parcel) = &input {
                    self.env.effects.of_message(Harm::Delayed, Some(window), parcel);
                }
            }
            of.backlog.push_back(input);
            return;
        }
        self.step(node, &input);
    }

    /// A node processes the inputs that have waited.
    pub(super) fn wake(&mut self, node: NodeId) {
        loop {
            if self.env.conditions.node(node).paused.is_some() {
                return;
            }
            let of = &mut self.env.machines[node.index()];
            if of.backlog.is_empty() {
                return;
            }
            if of.busy_until > self.env.now {
                self.env.queue.push(of.busy_until, Happening::Wake(node));
                return;
            }
            let Some(input) = of.backlog.pop_front() else { return };
            self.step(node, &input);
        }
    }

    /// Starts a node with the data on its disk, unless an outage has stopped it.
    pub(super) fn start(&mut self, node: NodeId) {
        let machine = &mut self.env.machines[node.index()];
        if machine.stopped_by.is_some() {
            return;
        }
        if std::mem::take(&mut machine.disk.has_destroyed_data) {
            self.host.note_destroyed_data(node);
        }
        if self.has_fifo_links && self.host.incarnation(node) > 0 {
            self.reset_links_to(node);
        }

        self.env.starts_step(node);
        let found = self.env.machines[node.index()].disk.found();
        self.env.deck.cue(User::Node(node), self.env.now, self.host.random(node));
        let halted = self.host.start(&mut self.env, node, found) == Stepped::Halted;
        if halted {
            self.crash(node, None);
        }
        self.env.machines[node.index()].hopeless = halted;
    }

    /// Crashes a node: it loses all state that is not on its disk.
    pub(super) fn crash(&mut self, node: NodeId, by: Option<WindowId>) {
        self.host.crash(&self.env, node);
        let of = &mut self.env.machines[node.index()];
        of.broken_log = false;
        of.crashed_by = by;
        for input in of.backlog.drain(..) {
            if let HostInput::Message(parcel) = &input {
                self.env.effects.of_message(Harm::Lost, by, parcel);
            }
        }
        of.busy_until = 0;
        self.env.deck.cue(User::Disk(node), self.env.now, &mut self.env.disks);
        for window in of.disk.crash(&self.env.conditions.node(node).disk, &mut self.env.disks) {
            self.env.records[window].activations += 1;
        }
        self.env.effects.of_crash(node, by, self.env.now, &of.disk);
    }

    fn step(&mut self, node: NodeId, input: &HostInput) {
        if !self.host.is_up(node) {
            return;
        }
        self.env.starts_step(node);
        self.env.deck.cue(User::Node(node), self.env.now, self.host.random(node));
        let stepped = if self.storm.is_some() && self.config.cluster.role(node) == Role::Server {
            self.step_in_storm(node, input)
        } else {
            self.host.step(&mut self.env, node, input)
        };
        self.is_start_of_nanosecond = false;

        if stepped == Stepped::Halted {
            let disk = self.env.conditions.node(node).disk;
            self.crash(node, disk.failing.map(|(window, _)| window).or(disk.full));
            let by = Incarnation { node, incarnation: self.host.incarnation(node) };
            // A node that was paused learns late that its disk had failed. That must not look like a fault after healing.
            let delay = if self.env.healed { MILLISECOND } else { REVIVED_AFTER };
            self.env.queue.push(self.env.now + delay, Happening::Revive(by));
        }
    }
}
