//! How a run ends if its clients retry nothing, as those of a user's program.
//!
//! Each key is read until that succeeds, and liveness means that it does. The servers then have the settling time to catch up,
//! without clients.

use super::*;

/// The pause before each round of reads.
const ROUND_PAUSE: u64 = 100 * MILLISECOND;

impl World<'_> {
    /// Shares the reads that have not succeeded yet among the clients. Returns whether there are any.
    pub(super) fn read_remaining_keys(&mut self) -> bool {
        let begin = self.env.now + ROUND_PAUSE;
        self.ending_ns.get_or_insert(begin);
        let reads = self.remaining_reads();

        for (client, read) in self.config.cluster.clients().cycle().zip(&reads) {
            self.env.clients.plan(client, read.clone(), begin);
        }
        for client in self.config.cluster.clients() {
            self.env.queue.push(begin, Happening::Invoke(client));
        }
        !reads.is_empty()
    }

    /// Lets the client that was last successful call the system's last attempt. Returns whether there is one.
    pub(super) fn make_last_attempt(&mut self) -> bool {
        let performed = self.host.operations().performed();
        let finals = performed.iter().filter(|of| self.ending_ns.is_some_and(|ending| of.call_ns >= ending));
        // One for each server is enough, since a client moves on if its own is unavailable.
        let attempts = finals.filter(|of| !self.is_last_read(&of.operation)).count();
        let Some(attempt) = (self.env.about.last_attempt)(performed) else { return false };
        if attempts >= self.config.cluster.servers.into() && !self.is_last_read(&attempt) {
            return false;
        }

        let Some(success) = performed.iter().rfind(|of| matches!(of.outcome, Response::Ok(_))) else { return false };
        let (client, begin) = (success.client, self.env.now + MILLISECOND);
        self.env.clients.plan(client, attempt, begin);
        self.env.queue.push(begin, Happening::Invoke(client));
        true
    }

    fn is_last_read(&self, operation: &ClientOperation) -> bool {
        keys_of(operation).any(|key| (self.env.about.last_read)(key).as_ref() == Some(operation))
    }

    /// When the settling time begins: at the end of the workload, and again with each final read that succeeds.
    pub(super) fn last_progress(&self) -> u64 {
        let mut latest_first = self.host.operations().performed().iter().rev();
        let last = latest_first.find(|of| self.ending_ns.is_none() || matches!(of.outcome, Response::Ok(_)));
        last.map(|of| of.call_ns).max(self.ending_ns).unwrap_or(0)
    }

    /// Why the run violates liveness, if it does.
    pub(super) fn unreadable_keys(&self) -> Option<String> {
        let (keys, seconds) = (self.remaining_reads().len(), self.config.settle_ns / SECOND);
        let cluster = self.config.cluster;
        let stopped = cluster.servers().filter(|node| self.env.machines[node.index()].stopped_by.is_some());
        let stopped: Vec<String> = stopped.map(|node| cluster.name(node).to_string()).collect();

        let condition = match &stopped[..] {
            [] => "all faults had healed".to_owned(),
            stopped => format!("all faults had healed, except for the outage of {}", stopped.join(" and ")),
        };
        (keys > 0).then(|| format!("{keys} of the keys could not be read within {seconds} s after {condition}"))
    }

    fn remaining_reads(&self) -> Vec<ClientOperation> {
        let performed = self.host.operations().performed();
        let mut keys = BTreeSet::new();
        for of in performed {
            let is_final = self.ending_ns.is_some_and(|ending| of.call_ns >= ending);
            for key in keys_of(&of.operation) {
                if !is_final {
                    keys.insert(key);
                } else if matches!(of.outcome, Response::Ok(_)) {
                    keys.remove(key);
                }
            }
        }
        keys.into_iter().filter_map(self.env.about.last_read).collect()
    }
}

/// The key of an operation, or those in the steps of a transaction.
fn keys_of(operation: &ClientOperation) -> impl Iterator<Item = &Value> {
    let steps = operation.input.as_list().filter(|_| operation.key.is_none()).unwrap_or_default();
    operation.key.iter().chain(steps.iter().filter_map(|step| step.as_list()?.get(1)))
}
