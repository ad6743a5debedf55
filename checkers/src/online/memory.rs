//! Estimates the memory that the allocator hands out. For a key with few operations, its overhead and the spare capacity of
//! collections are several times the data.

use crate::history::Value;

/// The bytes that an allocation occupies, with its header and alignment, as in glibc.
pub(super) fn allocation(bytes: usize) -> usize {
    if bytes == 0 { 0 } else { (bytes + size_of::<usize>()).next_multiple_of(16).max(32) }
}

/// The bytes of a value beyond its own size. What several values share counts for each.
pub(super) fn heap_size(value: &Value) -> usize {
    let with_counts = |bytes| allocation(2 * size_of::<usize>() + bytes);
    match value {
        Value::Str(text) | Value::BigInt(text) => with_counts(text.len()),
        Value::List(items) => with_counts(size_of_val(&items[..])) + items.iter().map(heap_size).sum::<usize>(),
        Value::Map(pairs) => {
            let contents: usize = pairs.iter().map(|(key, value)| heap_size(key) + heap_size(value)).sum();
            with_counts(size_of_val(&pairs[..])) + contents
        }
        Value::Nil | Value::Bool(_) | Value::Int(_) | Value::Float(_) => 0,
    }
}

/// The bytes of a vector's buffer that its elements don't fill.
pub(super) fn spare<T>(items: &Vec<T>) -> usize {
    allocation(items.capacity() * size_of::<T>()) - size_of_val(&items[..])
}

/// The bytes of a B-tree whose nodes are half full. Even one entry takes a whole node.
pub(super) fn tree_size<T>(entries: usize) -> usize {
    const NODE_CAPACITY: usize = 11;

    entries.div_ceil(NODE_CAPACITY / 2) * allocation(2 * size_of::<usize>() + NODE_CAPACITY * size_of::<T>())
}

/// Frees the spare capacity of a vector that is at most half full. One that keeps growing is not copied more often.
pub(super) fn trim<T>(items: &mut Vec<T>) {
    if 2 * items.len() <= items.capacity() {
        items.shrink_to_fit();
    }
}
