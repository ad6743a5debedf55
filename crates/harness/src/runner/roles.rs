//! The nodes that a fault may hit, where they are not all alike: by their roles, in a rolling restart, and with damaged files.

use super::stage::Stage;
use super::{ClusterUnderTest, Disruption, TrialPlan, lock};
use causet_systems::node::Random;
use std::ops::Range;

/// The nodes of each role that a fault may hit. Without roles, all nodes form one group.
pub(super) fn groups(cluster: &dyn ClusterUnderTest, trial: &TrialPlan, fault: Disruption) -> Vec<Range<usize>> {
    let roles = cluster.roles();
    if roles.is_empty() || fault == Disruption::Bridge {
        return std::iter::once(0..cluster.nodes().len()).collect();
    }

    let named = trial.fault_roles.get(&fault);
    roles
        .into_iter()
        .filter(|role| named.is_none_or(|names| names.contains(&role.name)))
        .map(|role| role.nodes)
        .collect()
}

/// The nodes whose files a fault may damage: a minority of each role, and the same for the whole run. Damage may lie unnoticed,
/// so on changing nodes it would reach all copies of a record.
pub(super) fn damageable_nodes(cluster: &dyn ClusterUnderTest, trial: &TrialPlan, fault: Disruption) -> Vec<usize> {
    let mut minorities = Vec::new();
    for group in groups(cluster, trial, fault) {
        let mut nodes = Vec::from_iter(group);
        Random::stream(trial.seed, "damage").shuffle(&mut nodes);
        minorities.extend_from_slice(&nodes[..nodes.len().saturating_sub(1) / 2]);
    }
    minorities.sort_unstable();
    minorities
}

impl Stage<'_> {
    fn turn_of(&self, fault: Disruption) -> usize {
        lock(&self.windows).iter().filter(|window| window.kind == fault.id()).count()
    }

    /// All nodes that a fault may hit.
    pub(super) fn candidates(&self, fault: Disruption) -> Vec<usize> {
        groups(self.cluster, self.trial, fault).into_iter().flatten().collect()
    }

    /// The nodes of the role whose turn it is.
    pub(super) fn next_group(&self, fault: Disruption) -> Range<usize> {
        let groups = groups(self.cluster, self.trial, fault);
        groups[self.turn_of(fault) % groups.len()].clone()
    }

    /// The victims of the faults that leave no choice.
    pub(super) fn fixed_victims(&self, fault: Disruption) -> Option<Vec<usize>> {
        if fault == Disruption::Restart {
            let nodes = self.candidates(fault);
            return Some(vec![nodes[self.turn_of(fault) % nodes.len()]]);
        }
        fault.damage().map(|_| damageable_nodes(self.cluster, self.trial, fault))
    }

    /// The first node or role that a fault must still reach: a restart goes to each node, other faults to each role.
    pub(super) fn unreached_by(&self, fault: Disruption) -> Option<String> {
        if fault == Disruption::Restart {
            return self.candidates(fault).get(self.turn_of(fault)).map(|node| self.nodes[*node].clone());
        }
        if fault == Disruption::Bridge || fault.damage().is_some() {
            return None;
        }

        let candidates = self.candidates(fault);
        let windows = lock(&self.windows);
        let victims = windows.iter().filter(|window| window.kind == fault.id()).flat_map(|window| &window.nodes);
        let mut roles = self.cluster.roles().into_iter().filter(|role| candidates.contains(&role.nodes.start));
        let unreached =
            roles.find(|role| !victims.clone().any(|node| self.nodes[role.nodes.clone()].contains(node)))?;
        Some(format!("the role {}", unreached.name))
    }
}
