//! What the faults of disks have changed, and whether a power loss has tested anything.
//!
//! A server may keep only its pid file or its log in the data folder. Values can't be recognized in files, so times decide: a
//! durable write reaches some disk between its call and its response. So does a log of requests, but nobody reads that after a restart.
//!
//! A power loss counts only if:
//!
//! - the node has written to its disk since the first acknowledged write after its start; and
//! - of the last 200 acknowledged writes, most of those with one function were in progress while a node that the fault
//!   may hit wrote to its disk. This is not required with `total-crash = false`. A `propose` is such a write only if
//!   its own value was decided.
//!
//! A server that only logs each request would meet both conditions. So with `total-crash`, some node must also read,
//! after a power loss, a file that it wrote while it served. With roles, it is enough that one role does so;
//! `power-loss:ROLE` tests one alone. In `unique-ids` and `echo`, any write to the disk will do.

use super::stage::Stage;
use super::{Disruption, lock};
use crate::disk::Disk;
use causet_report::outcome::DiskChange;
use causet_systems::node::Performed;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Instant;

/// The number of the latest acknowledged writes that are compared with the writes to the disks.
const SAMPLED_WRITES: usize = 200;
/// A seeded power loss shows a mistake in the order of writes about one time in six, so fewer than this are worth a warning.
const FEW_SEEDED_LOSSES: usize = 10;
/// The most files that are listed for one fault of one node.
const MAX_LISTED_FILES: usize = 100;

impl Stage<'_> {
    pub(super) fn disks(&self) -> impl Iterator<Item = &Disk> {
        (0..self.nodes.len()).filter_map(|node| self.cluster.disk(node))
    }

    /// The number of power losses that have kept a random part; `None` in a run that can't have any.
    pub(super) fn seeded_losses(&self) -> Option<usize> {
        self.disks().next().filter(|_| self.trial.faults.contains(&Disruption::PowerLoss))?;
        let windows = lock(&self.windows);
        let details = lock(&self.details);
        let losses = windows.iter().zip(&*details).filter(|(window, _)| window.kind == Disruption::PowerLoss.id());
        Some(losses.filter(|(_, details)| details.seed.is_some()).count())
    }

    /// What a pass does not show about disks.
    pub(super) fn disk_caveats(&self) -> Vec<String> {
        let mut caveats = Vec::new();
        if let Some(losses) = self.seeded_losses().filter(|losses| *losses < FEW_SEEDED_LOSSES) {
            caveats.push(format!(
                "only {losses} of the power losses tested torn and reordered writes; a longer --duration has more"
            ));
        }
        if self.cluster.has_abandoned_node() && self.trial.faults.iter().any(|fault| fault.removes_node()) {
            caveats.push("no failover was provoked while a node with damaged files was down".to_owned());
        }
        caveats
    }

    /// Moves the changes that a fault has just made into the report.
    pub(super) fn note_disk_changes(&self, fault: Disruption, victims: &[usize]) {
        let at_ns = self.clock.now_ns();
        for &node in victims {
            let changes = self.cluster.disk(node).map(Disk::take_changes).unwrap_or_default();
            lock(&self.disk_changes).extend(changes.into_iter().take(MAX_LISTED_FILES).map(|change| DiskChange {
                fault: fault.id().to_owned(),
                node: self.nodes[node].clone(),
                at_ns,
                file: change.path.display().to_string(),
                description: change.description,
            }));
        }
    }

    /// How many of these nodes had the clients' writes on their disks; `None` if that can't be told.
    pub(super) fn disks_with_writes(&self, victims: &[usize]) -> Option<u64> {
        // The workloads `unique-ids` and `echo` need not store each operation.
        let is_stateless =
            lock(&self.operations).iter().all(|of| matches!(&*of.performed.operation.function, "generate" | "echo"));
        if self.disks().next().is_none() || is_stateless {
            return None;
        }

        // A store that relies on its replicas may write later.
        if self.cluster.survives_total_crash() && !self.latest_writes().values().any(|writes| self.are_stored(writes)) {
            return Some(0);
        }
        let mut hit = 0;
        for &node in victims {
            if let Some((disk, since)) = self.cluster.disk(node).zip(self.serving_since(node)) {
                hit += u64::from(disk.await_recovery(since));
            }
        }
        Some(hit)
    }

    /// Why the power losses prove nothing, if the servers have recovered without their disks. Some read only on demand, so this
    /// is asked after the final reads.
    pub(super) fn recovery_without_disks(&self) -> Option<String> {
        let was_read_back = self.disks().filter_map(Disk::was_read_back).max()?;
        (!was_read_back && self.cluster.survives_total_crash()).then(|| {
            "after a power loss no node read what it had written to its data directory; is the data elsewhere?"
                .to_owned()
        })
    }

    /// By function, since some functions store nothing: the times from call to response.
    fn latest_writes(&self) -> BTreeMap<String, Vec<Range<Instant>>> {
        let operations = lock(&self.operations);
        let latest = operations.iter().rev().filter(|of| of.has_written() && !of.is_lost_proposal());

        let mut writes: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for write in latest.take(SAMPLED_WRITES) {
            let Performed { operation, call_ns, return_ns, .. } = &write.performed;
            let period = return_ns.map(|return_ns| self.clock.instant(*call_ns)..self.clock.instant(return_ns));
            writes.entry(operation.function.to_string()).or_default().extend(period);
        }
        writes
    }

    /// Some writes change nothing, so most of them suffice. A single one may meet a write to the disk by chance.
    fn are_stored(&self, writes: &[Range<Instant>]) -> bool {
        let disks: Vec<&Disk> =
            self.candidates(Disruption::PowerLoss).into_iter().filter_map(|node| self.cluster.disk(node)).collect();
        let stored = writes.iter().filter(|write| disks.iter().any(|disk| disk.was_written_during(write))).count();
        stored > 1 && 2 * stored > writes.len()
    }

    /// The call of the first acknowledged write after the last start of a node.
    fn serving_since(&self, node: usize) -> Option<Instant> {
        let start_ns = self.restarts_of(node).iter().filter_map(|window| window.end_ns).max().unwrap_or(0) as u64;
        let operations = lock(&self.operations);
        let writes = operations.iter().filter(|of| of.has_written());
        let first_ns = writes.map(|of| of.performed.call_ns).find(|call_ns| *call_ns >= start_ns);
        first_ns.map(|first_ns| self.clock.instant(first_ns))
    }
}
