//! The event queue, ordered by time and then by insertion.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A priority queue of events.
#[derive(Debug)]
pub struct Queue<T> {
    heap: BinaryHeap<Reverse<Entry>>,
    /// The events are stored outside the heap, so that the heap moves only small entries.
    slots: Vec<Option<T>>,
    free: Vec<u32>,
    inserted: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    time: u64,
    inserted: u64,
    slot: u32,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self { heap: BinaryHeap::new(), slots: Vec::new(), free: Vec::new(), inserted: 0 }
    }
}

impl<T> Queue<T> {
    /// Adds an event. O(log n).
    pub fn push(&mut self, time: u64, happening: T) {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() as u32 - 1
        });
        self.slots[slot as usize] = Some(happening);
        self.inserted += 1;
        self.heap.push(Reverse(Entry { time, inserted: self.inserted, slot }));
    }

    /// Removes the next event and returns it with its time. O(log n).
    pub fn pop(&mut self) -> Option<(u64, T)> {
        let Reverse(Entry { time, slot, .. }) = self.heap.pop()?;
        self.free.push(slot);
        self.slots[slot as usize].take().map(|happening| (time, happening))
    }

    /// The first later time that has no event. O(n).
    pub fn free_time_after(&self, time: u64) -> u64 {
        let mut free = time + 1;
        while self.heap.iter().any(|Reverse(entry)| entry.time == free) {
            free += 1;
        }
        free
    }

    /// Removes the events that meet a condition, and returns them in no particular order. O(n).
    pub fn extract(&mut self, is_extracted: impl Fn(&T) -> bool) -> Vec<T> {
        let mut extracted = Vec::new();
        self.heap.retain(|Reverse(entry)| {
            let Some(happening) = self.slots[entry.slot as usize].take_if(|happening| is_extracted(happening)) else {
                return true;
            };
            extracted.push(happening);
            self.free.push(entry.slot);
            false
        });
        extracted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_times_come_in_the_order_of_insertion() {
        let mut queue = Queue::default();
        for (time, name) in [(2, 'c'), (1, 'a'), (2, 'd'), (1, 'b')] {
            queue.push(time, name);
        }
        let mut order = String::new();
        while let Some((_, name)) = queue.pop() {
            order.push(name);
            if name == 'a' {
                queue.push(2, 'e');
            }
        }
        assert_eq!(order, "abcde");
    }
}
