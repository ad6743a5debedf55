//! Merges the linearizations of objects into one of all.
//!
//! Let each operation take effect at its earliest moment: the latest call up to it in the order of its object. Sorting by
//! these moments respects real time and each object. It leaves the ties of the processes open, which a topological sort adds.
//! No edge leads back to an earlier moment, so every cycle lies within a single timestamp.

use crate::history::History;
use crate::intern::{Ids, intern};
use crate::order::{Digraph, Sort, component_roots};
use crate::properties::Object;
use std::collections::BTreeMap;

/// An order that contains all `orders`, and respects real time and the processes; `None` if there is none.
pub(super) fn merge(history: &History, orders: &[Vec<u32>]) -> Option<Vec<u32>> {
    let mut moments = Vec::new();
    let mut edges = Vec::new();
    for order in orders {
        let start = moments.len() as u32;
        edges.extend((start + 1..start + order.len() as u32).map(|node| (node - 1, node)));

        let mut moment = i64::MIN;
        for &index in order {
            moment = moment.max(history.operation(index).call);
            moments.push(moment);
        }
    }

    let operations = orders.concat();
    let count = operations.len() as u32;
    let mut nodes: Vec<u32> = (0..count).collect();
    nodes.order_by_number(|&node| operations[node as usize]);
    let indices: Vec<u32> = nodes.iter().map(|&node| operations[node as usize]).collect();

    // Node `count + n` is the return of operation `n`.
    for tie in history.ties(&indices) {
        let (first, then) = (nodes[tie.first as usize], nodes[tie.then as usize]);
        edges.push((first, count + first));
        edges.push((count + first, if tie.is_call { then } else { count + then }));
    }

    let mut sorted = Digraph::of_pairs(2 * operations.len(), edges.into_iter()).topological(1);
    sorted.retain(|&node| node < count);
    sorted.order_by_number(|&node| moments[node as usize]);
    (sorted.len() == operations.len()).then(|| sorted.into_iter().map(|node| operations[node as usize]).collect())
}

/// The groups of objects whose linearizations may fail to merge, as positions in `objects`. That takes ties of several
/// processes which, at one time, lead from object to object in a cycle.
pub(super) fn tied_groups(history: &History, objects: &[Object]) -> Vec<Vec<usize>> {
    if objects.len() < 2 || !history.has_concurrent_ties() {
        return Vec::new();
    }
    let mut owners = vec![None; history.len()];
    for (object, (_, indices)) in (0u32..).zip(objects) {
        indices.iter().for_each(|&index| owners[index as usize] = Some(object));
    }
    let (indices, owners): (Vec<u32>, Vec<u32>) =
        (0..).zip(owners).filter_map(|(index, it)| Some((index, it?))).unzip();

    // A node is an object at a time.
    let mut ties = history.ties(&indices);
    ties.retain(|tie| owners[tie.first as usize] != owners[tie.then as usize]);
    let (mut nodes, mut ids) = (Vec::new(), Ids::new());
    let mut node = |position: u32, time: i64| intern(&mut nodes, &mut ids, (owners[position as usize], time));
    let edges: Vec<(u32, u32)> = ties.iter().map(|tie| (node(tie.first, tie.time), node(tie.then, tie.time))).collect();
    let roots = component_roots(nodes.len(), edges.iter().copied());

    let mut first_process = vec![None; nodes.len()];
    let mut is_shared = vec![false; nodes.len()];
    for (tie, &(from, to)) in ties.iter().zip(&edges) {
        let root = roots[from as usize];
        let process = history.operation(indices[tie.then as usize]).process;
        if root == roots[to as usize] && *first_process[root as usize].get_or_insert(process) != process {
            is_shared[root as usize] = true;
        }
    }

    let shared = nodes.iter().zip(&roots).filter(|(_, root)| is_shared[**root as usize]);
    let links =
        shared.map(|(&(object, _), &root)| (object, nodes[root as usize].0)).flat_map(|(a, b)| [(a, b), (b, a)]);
    let mut groups: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
    for (object, root) in component_roots(objects.len(), links).into_iter().enumerate() {
        groups.entry(root).or_default().push(object);
    }
    groups.into_values().filter(|group| group.len() > 1).collect()
}
