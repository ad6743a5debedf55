//! Links that behave like connections; see [`System::has_fifo_links`].
//!
//! Without faults, every link keeps the order of its messages. So it is enough to keep two faults away, and to discard
//! what is on its way to a server that restarts.

use super::*;

impl World<'_> {
    /// Takes back what the open windows would do to the order of messages between servers.
    pub(super) fn keep_links_in_order(&mut self) {
        for from in self.config.cluster.servers() {
            for to in self.config.cluster.servers() {
                let link = self.env.conditions.link_mut(from, to);
                link.duplicate = None;
                link.reorder = None;
            }
        }
    }

    /// Takes back the duplication of messages within a process: those between a colocated client and its server.
    pub(super) fn keep_local_messages_single(&mut self) {
        for client in self.config.cluster.clients() {
            if let Some(home) = self.host.home(client) {
                self.env.conditions.link_mut(client, home).duplicate = None;
                self.env.conditions.link_mut(home, client).duplicate = None;
            }
        }
    }

    /// Discards the messages that servers have sent to a node before its restart.
    pub(super) fn reset_links_to(&mut self, node: NodeId) {
        let cluster = self.config.cluster;
        let is_stale = |parcel: &Parcel| parcel.to == node && cluster.role(parcel.from) == Role::Server;

        let mut stale: Vec<Parcel> = self.env.clogged.extract_if(.., |parcel| is_stale(parcel)).collect();
        let is_stale_delivery = |happening: &Happening| matches!(happening, Happening::Deliver(of) if is_stale(of));
        for happening in self.env.queue.extract(is_stale_delivery) {
            if let Happening::Deliver(parcel) = happening {
                stale.push(parcel);
            }
        }

        for parcel in &stale {
            self.env.effects.of_message(Harm::Lost, self.env.machines[node.index()].crashed_by, parcel);
        }
    }
}
