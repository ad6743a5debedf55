//! Passes over spans or traces on several threads.

use std::ops::Range;

/// For fewer items, to start a thread costs more than it saves.
const MIN_CHUNK_ITEMS: usize = 8192;

/// Divides `0..count` among the threads that the program may use, and returns their results in order.
///
/// These are plain threads. A thread of rayon runs other tasks while it waits, so inside a `OnceLock` it could wait for itself.
pub fn in_chunks<T: Send>(count: usize, work: impl Fn(Range<usize>) -> T + Sync) -> Vec<T> {
    if count < 2 * MIN_CHUNK_ITEMS {
        return vec![work(0..count)];
    }

    let size = count.div_ceil(rayon::current_num_threads()).max(MIN_CHUNK_ITEMS);
    let work = &|start: usize| work(start..count.min(start + size));
    std::thread::scope(|scope| {
        let starts = (size..count).step_by(size);
        let others: Vec<_> =
            starts.clone().map(|start| std::thread::Builder::new().spawn_scoped(scope, move || work(start))).collect();

        let mut results = vec![work(0)];
        for (start, thread) in starts.zip(others) {
            results.push(match thread {
                Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
                Err(_) => work(start),
            });
        }
        results
    })
}

/// The chunks of a column as one, without a copy of the first.
pub(crate) fn joined<T>(chunks: impl IntoIterator<Item = Vec<T>>) -> Vec<T> {
    let mut chunks = chunks.into_iter();
    let mut all = chunks.next().unwrap_or_default();
    chunks.for_each(|chunk| all.extend(chunk));
    all
}
