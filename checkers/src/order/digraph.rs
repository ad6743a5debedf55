//! A compact, immutable directed graph whose edges have up to eight kinds.

use super::PackedLists;

/// The edges of a [`Digraph`] to be built.
#[derive(Clone, Debug, Default)]
pub(crate) struct Edges(Vec<(u32, u32, u8)>);

impl Edges {
    /// No edges, with memory for this many.
    pub(crate) fn with_capacity(count: usize) -> Self {
        Self(Vec::with_capacity(count))
    }

    /// Adds an edge; `kinds` is a bit set.
    #[inline]
    pub(crate) fn push(&mut self, from: u32, to: u32, kinds: u8) {
        self.0.push((from, to, kinds));
    }

    /// The same edges in the other direction.
    pub(crate) fn reversed(mut self) -> Self {
        self.0.iter_mut().for_each(|(from, to, _)| std::mem::swap(from, to));
        self
    }
}

/// An edge in the adjacency list of its tail. Packed, because graphs of transactions have millions.
#[derive(Clone, Copy, Debug)]
#[repr(C, packed)]
struct Outgoing {
    to: u32,
    kinds: u8,
}

/// A graph whose nodes are numbered from 0. Two nodes may have several edges.
#[derive(Clone, Debug)]
pub(crate) struct Digraph(PackedLists<Outgoing>);

impl Digraph {
    /// Builds a graph with this number of nodes.
    pub(crate) fn new(nodes: usize, edges: &Edges) -> Self {
        Self(PackedLists::grouped(nodes, edges.0.iter().map(|&(from, to, kinds)| (from, Outgoing { to, kinds }))))
    }

    /// Builds a graph whose edges all have the kind 1.
    pub(crate) fn of_pairs(nodes: usize, pairs: impl Iterator<Item = (u32, u32)>) -> Self {
        Self::new(nodes, &Edges(pairs.map(|(from, to)| (from, to, 1)).collect()))
    }

    /// The number of nodes.
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// The number of edges.
    pub(crate) fn edges(&self) -> usize {
        self.0.items().len()
    }

    /// A graph with at least the same nodes, the edges of some kinds, and additional edges.
    pub(crate) fn with(&self, kinds: u8, mut others: Edges, nodes: usize) -> Self {
        for node in 0..self.len() as u32 {
            others.0.extend(self.next(node, kinds).map(|(to, own)| (node, to, own)));
        }
        Self::new(nodes, &others)
    }

    /// A shortest path that uses only edges of these kinds, including both ends.
    pub(crate) fn path(&self, from: u32, to: u32, kinds: u8) -> Option<Vec<u32>> {
        const NEW: u32 = u32::MAX;
        let mut parents = vec![NEW; self.len()];
        parents[from as usize] = from;
        let (mut queue, mut done) = (vec![from], 0);
        while parents[to as usize] == NEW {
            let node = *queue.get(done)?;
            done += 1;
            for (next, _) in self.next(node, kinds) {
                if parents[next as usize] == NEW {
                    parents[next as usize] = node;
                    queue.push(next);
                }
            }
        }
        let mut path = vec![to];
        while path[path.len() - 1] != from {
            path.push(parents[path[path.len() - 1] as usize]);
        }
        path.reverse();
        Some(path)
    }

    /// By node: whether a path leads to it from `from`, which includes the empty path.
    pub(crate) fn reachable(&self, from: u32) -> Vec<bool> {
        let (mut reached, mut todo) = (vec![false; self.len()], vec![from]);
        reached[from as usize] = true;
        while let Some(node) = todo.pop() {
            let heads = self.0.get(node).iter().map(|edge| edge.to);
            todo.extend(heads.filter(|&to| !std::mem::replace(&mut reached[to as usize], true)));
        }
        reached
    }

    /// The outgoing edges of a node that have some of these kinds.
    #[inline]
    pub(crate) fn next(&self, node: u32, kinds: u8) -> impl Iterator<Item = (u32, u8)> {
        self.0.get(node).iter().map(move |edge| (edge.to, edge.kinds & kinds)).filter(|edge| edge.1 != 0)
    }

    /// By node: the number of incoming edges of these kinds.
    pub(crate) fn in_degrees(&self, kinds: u8) -> Vec<u32> {
        let mut degrees = vec![0; self.len()];
        self.0.items().iter().for_each(|edge| degrees[edge.to as usize] += u32::from(edge.kinds & kinds != 0));
        degrees
    }

    /// A topological order by the edges of these kinds. Nodes on cycles, and those after them, are missing.
    pub(crate) fn topological(&self, kinds: u8) -> Vec<u32> {
        let mut before = self.in_degrees(kinds);
        let mut order = Vec::with_capacity(self.len());
        order.extend((0..self.len() as u32).filter(|&node| before[node as usize] == 0));
        let mut done = 0;
        while done < order.len() {
            let node = order[done];
            for (to, _) in self.next(node, kinds) {
                before[to as usize] -= 1;
                if before[to as usize] == 0 {
                    order.push(to);
                }
            }
            done += 1;
        }
        order
    }

    /// The strongly connected components with more than one node, by edges of these kinds among `nodes` (R. Tarjan
    /// 1972, without recursion). Self-loops are ignored.
    pub(crate) fn components(&self, nodes: &[u32], kinds: u8) -> Vec<Vec<u32>> {
        const NEW: u32 = u32::MAX;
        const OUTSIDE: u32 = u32::MAX - 1;
        let mut low = vec![OUTSIDE; self.len()];
        nodes.iter().for_each(|&node| low[node as usize] = NEW);
        let (mut found, mut stack, mut path) = (Vec::new(), Vec::new(), Vec::new());
        let mut count = 0;
        for &root in nodes {
            if low[root as usize] != NEW {
                continue;
            }
            path.push((root, count, self.0.get(root).iter()));
            (low[root as usize], count) = (count, count + 1);
            stack.push(root);
            while let Some((node, index, edges)) = path.last_mut() {
                let (node, index) = (*node, *index);
                if let Some(&Outgoing { to, kinds: own }) = edges.next() {
                    if own & kinds == 0 || low[to as usize] == OUTSIDE {
                        continue;
                    }
                    if low[to as usize] == NEW {
                        path.push((to, count, self.0.get(to).iter()));
                        (low[to as usize], count) = (count, count + 1);
                        stack.push(to);
                    } else {
                        low[node as usize] = low[node as usize].min(low[to as usize]);
                    }
                    continue;
                }
                path.pop();
                if let Some((parent, ..)) = path.last() {
                    low[*parent as usize] = low[*parent as usize].min(low[node as usize]);
                }
                if low[node as usize] == index {
                    let start = stack.iter().rposition(|&other| other == node).expect("it is on the stack");
                    stack[start..].iter().for_each(|&member| low[member as usize] = OUTSIDE);
                    let component = stack.split_off(start);
                    if component.len() > 1 {
                        found.push(component);
                    }
                }
            }
        }
        found
    }
}

/// By node: one node of its strongly connected component. An edge is on a cycle if its ends have the same.
pub fn component_roots(nodes: usize, edges: impl Iterator<Item = (u32, u32)>) -> Vec<u32> {
    let mut roots: Vec<u32> = (0..nodes as u32).collect();
    for members in Digraph::of_pairs(nodes, edges).components(&roots, 1) {
        members.iter().for_each(|member| roots[*member as usize] = members[0]);
    }
    roots
}

/// One cycle of each strongly connected component: the shortest through one of its edges. O(edges · log nodes).
pub fn short_cycles(nodes: usize, edges: impl Iterator<Item = (u32, u32)>) -> Vec<Vec<u32>> {
    let graph = Digraph::of_pairs(nodes, edges);
    let all: Vec<u32> = (0..nodes as u32).collect();

    let cycles = graph.components(&all, 1).into_iter().filter_map(|mut members| {
        // A search allocates for all nodes of its graph, so each component gets its own.
        members.sort_unstable();
        let edges = (0..).zip(&members).flat_map(|(from, &node)| graph.next(node, 1).map(move |(to, _)| (from, to)));
        let inner = edges.filter_map(|(from, to)| Some((from, members.binary_search(&to).ok()? as u32)));
        let component = Digraph::of_pairs(members.len(), inner);

        let (second, _) = component.next(0, 1).find(|(to, _)| *to != 0)?;
        Some(component.path(second, 0, 1)?.into_iter().map(|at| members[at as usize]).collect())
    });
    cycles.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn graph(nodes: usize, edges: &[(u32, u32, u8)]) -> Digraph {
        Digraph::new(nodes, &Edges(edges.to_vec()))
    }

    #[test]
    fn orders_stop_at_cycles() {
        let chain = graph(4, &[(2, 0, 1), (0, 3, 1), (3, 1, 1)]);
        assert_eq!(chain.topological(1), [2, 0, 3, 1]);
        let cycle = graph(5, &[(2, 0, 1), (0, 3, 1), (3, 0, 2), (3, 1, 1), (4, 2, 1)]);
        assert_eq!(cycle.topological(3), [4, 2]);
        assert_eq!(cycle.topological(1), [4, 2, 0, 3, 1]);
    }

    #[test]
    fn components_are_of_the_kinds_asked_for() {
        let edges = [(0, 1, 1), (1, 2, 1), (2, 0, 2), (2, 3, 1), (3, 4, 1), (4, 3, 1), (5, 5, 1)];
        let graph = graph(6, &edges);
        let sorted = |kinds, nodes: &[u32]| {
            let mut found = graph.components(nodes, kinds);
            found.iter_mut().for_each(|component| component.sort_unstable());
            found.sort();
            found
        };
        let all = [0, 1, 2, 3, 4, 5];
        assert_eq!(sorted(3, &all), [vec![0, 1, 2], vec![3, 4]]);
        assert_eq!(sorted(1, &all), [vec![3, 4]]);
        assert_eq!(sorted(3, &[0, 1, 3, 4]), [vec![3, 4]]);
    }
}
