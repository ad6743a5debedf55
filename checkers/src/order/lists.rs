//! Lists of different lengths in one allocation.

/// A sequence of lists, addressed by index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PackedLists<T> {
    /// The start of each list, and the end of the last one.
    starts: Vec<u32>,
    items: Vec<T>,
}

impl<T> Default for PackedLists<T> {
    fn default() -> Self {
        Self { starts: vec![0], items: Vec::new() }
    }
}

impl<T: Copy> PackedLists<T> {
    /// No lists, with memory for this many lists and items.
    pub(crate) fn with_capacity(lists: usize, items: usize) -> Self {
        let mut starts = Vec::with_capacity(lists + 1);
        starts.push(0);
        Self { starts, items: Vec::with_capacity(items) }
    }

    /// Adds an item to the current list, which [`PackedLists::close`] ends.
    #[inline]
    pub(crate) fn push(&mut self, item: T) {
        self.items.push(item);
    }

    /// Ends the current list.
    pub(crate) fn close(&mut self) {
        self.starts.push(self.items.len() as u32);
    }

    /// The items of the current list.
    pub(crate) fn open(&self) -> &[T] {
        &self.items[self.starts[self.starts.len() - 1] as usize..]
    }

    /// Builds this number of lists from pairs of a list's index and an item; items keep their order.
    pub(crate) fn of_pairs(count: usize, pairs: &[(u32, T)]) -> Self {
        Self::grouped(count, pairs.iter().copied())
    }

    /// The same from an iterator, which is run twice (a counting sort).
    pub fn grouped(count: usize, pairs: impl Iterator<Item = (u32, T)> + Clone) -> Self {
        let mut starts = vec![0u32; count + 2];
        pairs.clone().for_each(|(row, _)| starts[row as usize + 2] += 1);
        for row in 2..starts.len() {
            starts[row] += starts[row - 1];
        }
        let mut items = pairs.clone().next().map_or_else(Vec::new, |(_, any)| vec![any; starts[count + 1] as usize]);
        for (row, item) in pairs {
            let place = &mut starts[row as usize + 1];
            items[*place as usize] = item;
            *place += 1;
        }
        starts.pop();
        Self { starts, items }
    }

    /// The items of all lists.
    pub fn items(&self) -> &[T] {
        &self.items
    }

    /// The list at an index.
    #[inline]
    pub fn get(&self, row: u32) -> &[T] {
        &self.items[self.starts[row as usize] as usize..self.starts[row as usize + 1] as usize]
    }

    /// Changes the items of each list.
    pub(crate) fn each_mut(&mut self, mut change: impl FnMut(&mut [T])) {
        for ends in self.starts.windows(2) {
            change(&mut self.items[ends[0] as usize..ends[1] as usize]);
        }
    }

    /// All lists, in order.
    pub fn lists(&self) -> impl ExactSizeIterator<Item = &[T]> {
        self.starts.windows(2).map(|ends| &self.items[ends[0] as usize..ends[1] as usize])
    }

    /// The number of lists.
    pub(crate) fn len(&self) -> usize {
        self.starts.len() - 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_are_sorted_into_rows() {
        let rows = PackedLists::of_pairs(4, &[(2, 'a'), (0, 'b'), (2, 'c')]);
        assert_eq!((0..4).map(|row| rows.get(row)).collect::<Vec<_>>(), [&['b'][..], &[], &['a', 'c'], &[]]);
        assert_eq!(rows.len(), 4);
        assert_eq!(PackedLists::<u8>::of_pairs(2, &[]).get(1), []);
    }
}
