//! Clients that run one transaction after the other. A process with concurrent transactions is split into several.

use super::transactions::{NONE, Transactions};
use crate::history::OPEN;
use crate::order::PackedLists;
use crate::order::Sort;

/// The committed transactions of each client.
pub(super) struct Clients {
    /// By transaction: its client, and its place among the client's.
    pub(super) place: Vec<(u32, u32)>,
    /// By client: its transactions, in order.
    pub(super) members: PackedLists<u32>,
    /// By process: its clients.
    pub(super) of_process: PackedLists<u32>,
}

impl Clients {
    pub(super) fn new(made: &Transactions<'_>) -> Self {
        let by_call = made.by_call();
        let mut place = vec![(NONE, 0); made.len()];
        // By process: its clients, each with its last transaction.
        let mut open: Vec<Vec<(u32, u32)>> = vec![Vec::new(); made.history.processes().len()];
        let mut processes = Vec::new();
        for &one in &by_call {
            let session = made.span(one).session;
            let clients = &mut open[session as usize];
            let free = clients.iter_mut().find(|(_, last)| made.span(*last).ret != OPEN && made.is_before(*last, one));
            if let Some((client, last)) = free {
                place[one as usize] = (*client, place[*last as usize].1 + 1);
                *last = one;
                continue;
            }
            let client = processes.len() as u32;
            clients.push((client, one));
            processes.push((session, client));
            place[one as usize] = (client, 0);
        }
        let members: Vec<(u32, u32)> = by_call.iter().map(|&one| (place[one as usize].0, one)).collect();
        let members = PackedLists::of_pairs(processes.len(), &members);
        Self { place, members, of_process: PackedLists::of_pairs(open.len(), &processes) }
    }

    /// The transactions of all clients of a process, in order of their calls.
    pub(super) fn of(&self, process: u32, made: &Transactions<'_>) -> Vec<u32> {
        let clients = self.of_process.get(process);
        let mut all: Vec<u32> = clients.iter().flat_map(|&client| self.members.get(client)).copied().collect();
        if clients.len() > 1 {
            all.order_by_number(|&one| (made.span(one).call, one));
        }
        all
    }
}
