//! The shapes of partitions, and the targets of Jepsen's `nemesis.combined`, which Maelstrom uses.
//!
//! A shape lists, for each node, the nodes whose messages it does not get.

use causet_systems::node::Random;

/// A partition.
pub(super) struct Grudge {
    /// The smaller side; in a ring, all nodes.
    pub victims: Vec<usize>,
    /// By node: those whose messages it does not get.
    pub unheard: Vec<Vec<usize>>,
}

fn shape(count: usize, is_cut: impl Fn(usize, usize) -> bool) -> Vec<Vec<usize>> {
    (0..count).map(|to| (0..count).filter(|&from| is_cut(from, to)).collect()).collect()
}

/// The argument of [`super::ClusterUnderTest::cut_links`] for that of `partition`, in a cluster of this size.
pub fn links_across(side: &[usize], count: usize) -> Vec<Vec<usize>> {
    shape(count, |from, to| side.contains(&from) != side.contains(&to))
}

pub(super) fn one_way(muted: &[usize], count: usize) -> Vec<Vec<usize>> {
    shape(count, |from, to| muted.contains(&from) && !muted.contains(&to))
}

/// The first half of `banks` is cut off from the second one.
pub(super) fn bridge(banks: &[usize], count: usize) -> Vec<Vec<usize>> {
    let (left, right) = banks.split_at(banks.len() / 2);
    let crosses = |from, to| left.contains(&from) && right.contains(&to);
    shape(count, |from, to| crosses(from, to) || crosses(to, from))
}

/// One node, a minority, a majority, or all of them.
pub(super) fn targets(count: usize, random: &mut Random) -> Vec<usize> {
    let mut nodes: Vec<usize> = (0..count).collect();
    random.shuffle(&mut nodes);
    nodes.truncate([1, ((count - 1) / 2).max(1), count / 2 + 1, count][random.below(4) as usize]);
    nodes.sort_unstable();
    nodes
}

/// One node, less than a third, or up to half of them apart from the others; or a ring in which each node hears another
/// majority. Unlike Jepsen, this never chooses a shape that cuts nothing in so small a cluster.
pub(super) fn grudge(count: usize, random: &mut Random) -> Grudge {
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
    fn a_bridge_hears_both_banks_and_a_muted_node_hears_all() {
        let lists = |of: &[&[usize]]| of.iter().map(|list| list.to_vec()).collect::<Vec<_>>();
        assert_eq!(bridge(&[4, 0, 1, 3], 5), lists(&[&[1, 3], &[0, 4], &[], &[0, 4], &[1, 3]]));
        assert_eq!(one_way(&[1], 3), lists(&[&[1], &[], &[1]]));
        assert_eq!(links_across(&[1], 3), lists(&[&[1], &[0, 2], &[1]]));
    }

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
