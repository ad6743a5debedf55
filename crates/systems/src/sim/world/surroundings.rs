//! The simulated clocks, network and disks, as the host uses them.

use super::*;

/// The approximate local time of all nodes at the start.
const LOCAL_BASE: i64 = 1_000 * SECOND as i64;

/// The range of the duration of a write without faults.
const FASTEST_WRITE: u64 = MILLISECOND / 2;
const SLOWEST_WRITE: u64 = 2 * MILLISECOND;

/// The duration of a read.
const READ: u64 = MILLISECOND / 10;

impl Surroundings<'_> {
    /// Counts the faults that affect a step which begins now, and how long the node is busy with it.
    pub(super) fn starts_step(&mut self, node: NodeId) {
        let condition = self.conditions.node(node);
        let clock_faults = [
            condition.clock_offset.map(|(window, _)| window),
            condition.clock_error.map(|(window, _)| window),
            condition.clock_rate.map(|(window, _)| window),
        ];
        for window in clock_faults.into_iter().flatten() {
            self.records[window].activations += 1;
        }
        if let Some((window, each)) = condition.slow {
            self.machines[node.index()].busy_until = self.now + each;
            self.records[window].activations += 1;
        }
    }
}

impl Environment for Surroundings<'_> {
    fn clocks(&self, node: NodeId) -> ClockReading {
        let clock = &self.machines[node.index()].clock;
        let local_ns = clock.read(self.now);
        ClockReading {
            true_ns: self.now,
            local_ns,
            now: (local_ns + LOCAL_BASE).max(0) as u64,
            elapsed: clock.elapsed(self.now),
            uncertainty: clock.uncertainty(self.now),
        }
    }

    fn needs_message_names(&self) -> bool {
        self.config.storm.is_some() && !self.healed
    }

    fn send(&mut self, parcel: Parcel) {
        if let Some(deferred) = &mut self.deferred {
            return deferred.push(Deferred::Send(parcel));
        }

        self.messages += 1;
        self.deck.cue(User::Link(parcel.from, parcel.to), self.now, &mut self.network.random);
        let acted = |window: WindowId| {
            self.records[window].activations += 1;
            self.effects.of_link(self.conditions.link(parcel.from, parcel.to), window, &parcel);
        };
        let path = (parcel.from, parcel.to, parcel.frame.len());
        let (fate, double) = self.network.send(self.now, path, &self.conditions, acted);
        if let Some(time) = double {
            self.queue.push(time, Happening::Deliver(parcel.clone()));
        }
        match fate {
            Fate::Arrives(time) => self.queue.push(time, Happening::Deliver(parcel)),
            Fate::Waits => self.clogged.push(parcel),
            Fate::Lost => {}
        }
    }

    fn set_timer(&mut self, node: NodeId, timer: Timer, number: u64, after: u64) {
        if let Some(deferred) = &mut self.deferred {
            return deferred.push(Deferred::Timer { node, timer, number, after });
        }

        let time = self.now + self.machines[node.index()].clock.true_duration(after);
        self.queue.push(time, Happening::Timer { node, timer, number });
    }

    fn write(&mut self, by: Incarnation, write: NewWrite) {
        if let Some(deferred) = &mut self.deferred {
            return deferred.push(Deferred::Write(by, write));
        }

        self.deck.cue(User::Disk(by.node), self.now, &mut self.disks);
        let takes = self.disks.between(FASTEST_WRITE, SLOWEST_WRITE);
        let (fails, strays) = (self.disks.unit(), self.disks.unit());
        let condition = self.conditions.node(by.node).disk;
        let mut acted = |window: WindowId| self.records[window].activations += 1;
        // Writes can only be scattered if many are in the cache when the server crashes.
        let takes = if condition.scattering.is_some() { takes * 200 } else { takes };
        let takes = condition.slow.map_or(takes, |(window, times)| {
            acted(window);
            (takes as f64 * times) as u64
        });
        let failing = condition.failing.filter(|(_, probability)| fails < *probability).map(|(window, _)| window);
        let misdirected =
            condition.misdirecting.filter(|(_, probability)| strays < *probability).map(|(window, _)| window);
        for window in failing.into_iter().chain(condition.full).chain(misdirected) {
            acted(window);
        }
        let of = &mut self.machines[by.node.index()];
        let broken = of.broken_log;
        let failed = broken || failing.is_some() || condition.full.is_some();
        of.broken_log = failed;
        let barrier = write.barrier;
        if condition.full.is_none() && !broken {
            of.disk.write(write, misdirected.is_some());
        }
        let done = of.disk.busy_until.max(self.now + takes);
        of.disk.busy_until = done;
        self.queue.push(done, Happening::Synced { by, barrier, failed });
    }

    /// What is written while the read takes place is not part of the result.
    fn load_blob(&mut self, by: Incarnation, name: String) {
        if let Some(deferred) = &mut self.deferred {
            return deferred.push(Deferred::LoadBlob(by, name));
        }

        let takes = self.conditions.node(by.node).disk.slow.map_or(READ, |(window, times)| {
            self.records[window].activations += 1;
            (READ as f64 * times) as u64
        });
        let bytes = self.machines[by.node.index()].disk.load_blob(&name).map(<[u8]>::to_vec);
        self.queue.push(self.now + takes, Happening::LoadBlob { by, name, bytes });
    }

    fn noted(&mut self, node: NodeId, note: &Note) {
        if note.name == HALT {
            self.story.push((self.now, node, note.clone()));
        }
        self.trigger(node, note);
        if self.now > self.active_ns + 300 * MILLISECOND && self.about.settles.contains(&note.name) {
            self.unrest += 1;
        }
        if self.about.milestones.contains(&note.name) {
            self.story.push((self.now, node, note.clone()));
        }
    }

    fn completed(&mut self, client: NodeId, _: &Response) {
        if self.config.cluster.role(client) == Role::Client
            && let Some(time) = self.clients.next_call(client, self.now)
        {
            self.queue.push(time, Happening::Invoke(client));
        }
    }
}
