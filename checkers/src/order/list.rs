//! A list whose nodes can be moved, and compared in constant time (P. Dietz and D. Sleator, *Two Algorithms for
//! Maintaining Order in a List*, 1987).

/// The distance between the labels of neighbors in a new list.
const SPACING: u64 = 1 << 24;

/// The nodes 0, 1, 2 … in an order. Each has a label, and labels ascend along the list.
pub(crate) struct OrderedList {
    /// By node; two more entries stand for the head and the tail.
    labels: Vec<u64>,
    previous: Vec<u32>,
    next: Vec<u32>,
    /// The nodes that got a new label since [`OrderedList::take_relabeled`].
    relabeled: Vec<u32>,
    is_relabeled: Vec<bool>,
}

impl OrderedList {
    /// `order` has each node once.
    pub(crate) fn new(order: &[u32]) -> Self {
        let count = order.len();
        let (head, tail) = (count as u32, count as u32 + 1);
        let mut list = Self {
            labels: vec![0; count + 2],
            previous: vec![head; count + 2],
            next: vec![tail; count + 2],
            relabeled: Vec::new(),
            is_relabeled: vec![false; count],
        };
        list.labels[tail as usize] = u64::MAX;
        let mut last = head;
        for (rank, &node) in order.iter().enumerate() {
            list.labels[node as usize] = Self::first_label(rank);
            list.link(last, node);
            last = node;
        }
        list.link(last, tail);
        list
    }

    /// The label of the node with this rank in a new list. A node that moves gets a label close to its new neighbors'.
    pub(crate) fn first_label(rank: usize) -> u64 {
        (rank as u64 + 1) * SPACING
    }

    #[inline]
    pub(crate) fn label(&self, node: u32) -> u64 {
        self.labels[node as usize]
    }

    /// The node before this one, or the head, which is valid only as an anchor.
    pub(crate) fn previous(&self, node: u32) -> u32 {
        self.previous[node as usize]
    }

    /// All nodes, in order.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = u32> {
        let count = self.is_relabeled.len();
        std::iter::successors(Some(self.next[count]), |&node| Some(self.next[node as usize])).take(count)
    }

    /// Puts a node right after another one, and leaves room for `more` nodes that will follow it.
    pub(crate) fn move_after(&mut self, node: u32, anchor: u32, more: usize) {
        self.link(self.previous[node as usize], self.next[node as usize]);
        let after = self.next[anchor as usize];
        self.link(anchor, node);
        self.link(node, after);
        // The nodes from the new one up to `end` get new labels: as few as leave enough room between them.
        let base = self.label(anchor);
        let (mut end, mut count) = (after, 1);
        while self.label(end) - base < 16 * (count * count + more as u64) {
            end = self.next[end as usize];
            count += 1;
        }
        let gap = ((self.label(end) - base) / (count + 1 + more as u64)).min(SPACING);
        let mut node = node;
        for place in 1..=count {
            self.labels[node as usize] = base + place * gap;
            if !std::mem::replace(&mut self.is_relabeled[node as usize], true) {
                self.relabeled.push(node);
            }
            node = self.next[node as usize];
        }
    }

    /// The nodes that got a new label since the last call; these include all that were moved.
    pub(crate) fn take_relabeled(&mut self) -> Vec<u32> {
        self.relabeled.iter().for_each(|&node| self.is_relabeled[node as usize] = false);
        std::mem::take(&mut self.relabeled)
    }

    fn link(&mut self, first: u32, second: u32) {
        self.next[first as usize] = second;
        self.previous[second as usize] = first;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_ascend_however_often_nodes_move_to_one_place() {
        let mut expected: Vec<u32> = (0..50).collect();
        let mut list = OrderedList::new(&expected);
        for turn in 0..2000 {
            let before: Vec<u64> = (0..50).map(|node| list.label(node)).collect();
            let node = expected.remove(10 + turn * 7 % 40);
            let place = [0, 5, 49][turn / 100 % 3];
            let anchor = if place == 0 { list.previous(expected[0]) } else { expected[place - 1] };
            expected.insert(place, node);
            list.move_after(node, anchor, turn % 3);
            assert!(list.nodes().eq(expected.iter().copied()));
            assert!(expected.is_sorted_by(|&a, &b| list.label(a) < list.label(b)));
            let relabeled = list.take_relabeled();
            assert!((0..50).all(|node| relabeled.contains(&node) || list.label(node) == before[node as usize]));
        }
    }
}
