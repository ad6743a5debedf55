//! Partitions with the timing and the shapes of Jepsen's `nemesis.combined`, which Maelstrom uses.

use super::nemesis::{Disruption, close_window, open_window};
use super::trial::Stage;
use crate::node::Random;
use std::time::Duration;

/// A partition.
struct Grudge {
    /// The smaller side; in a ring, all nodes.
    victims: Vec<usize>,
    /// By node: those whose messages it does not get.
    unheard: Vec<Vec<usize>>,
}

/// Begins a partition at once. Each one, and each time between two, lasts up to twice the interval.
pub(super) fn alternate(stage: &Stage<'_>, end: Duration) -> Result<(), String> {
    let Stage { trial, clock, stop, cluster, .. } = stage;
    let mut random = Random::stream(trial.seed, Disruption::Partition.id());
    let pass_time = |random: &mut Random| {
        clock.sleep_until((clock.elapsed() + trial.fault_interval.mul_f64(2.0 * random.unit())).min(end), stop)
    };
    while clock.elapsed() < end {
        let Grudge { victims, unheard } = grudge(stage.nodes.len(), &mut random);
        let window = open_window(stage, Disruption::Partition.id(), &victims);
        cluster.cut_links(&unheard)?;
        if !pass_time(&mut random) {
            break;
        }
        cluster.cut_links(&[])?;
        close_window(stage, window);
        if !pass_time(&mut random) {
            break;
        }
    }
    Ok(())
}

/// One node, less than a third, or up to half of them apart from the others; or a ring in which each node hears another
/// majority. Unlike Jepsen, this never chooses a shape that cuts nothing in so small a cluster.
fn grudge(count: usize, random: &mut Random) -> Grudge {
    let mut nodes: Vec<usize> = (0..count).collect();
    random.shuffle(&mut nodes);
    let sides = [1, (count - 1) / 3, count / 2].into_iter().filter(|side| *side > 0).map(Some);
    let shapes: Vec<Option<usize>> = sides.chain((count > 2).then_some(None)).collect();
    let (side, majority) = (shapes[random.below(shapes.len() as u64) as usize], count / 2 + 1);
    let hears = |at: usize, other: usize| match side {
        Some(side) => (at < side) == (other < side),
        None => (other + count + majority / 2 - at) % count < majority,
    };
    let mut unheard = vec![Vec::new(); count];
    for (at, &node) in nodes.iter().enumerate() {
        unheard[node] = (0..count).filter(|&other| !hears(at, other)).map(|other| nodes[other]).collect();
    }
    nodes.truncate(side.unwrap_or(count));
    nodes.sort_unstable();
    Grudge { victims: nodes, unheard }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_shape_cuts_something_and_a_ring_leaves_each_node_a_majority() {
        let mut random = Random::new(1);
        for (count, expected) in [(2, &[1][..]), (3, &[1, 3]), (5, &[1, 2, 5]), (25, &[1, 8, 12, 25])] {
            let mut sizes = BTreeSet::new();
            for Grudge { victims, unheard } in (0..60).map(|_| grudge(count, &mut random)) {
                sizes.insert(victims.len());
                for (node, unheard) in unheard.iter().enumerate() {
                    let side = (0..count).filter(|other| victims.contains(other) == victims.contains(&node)).count();
                    assert!(!unheard.is_empty() && !unheard.contains(&node));
                    assert_eq!(count - unheard.len(), if side == count { count / 2 + 1 } else { side });
                }
            }
            assert_eq!(sizes.into_iter().collect::<Vec<_>>(), expected);
        }
    }
}
