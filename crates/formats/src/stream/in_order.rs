//! Decodes the parts of an input in parallel and stores the results in order.
//!
//! The calling thread reads, and stores what the others decoded. If the next parts have not been decoded yet, it decodes
//! them directly into the result, which is cheaper than to merge them. So a single thread merges nothing.

use crate::Reading;
use std::collections::VecDeque;
use std::io;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Parts with at least this many bytes together are decoded by one task.
const TASK: usize = 1 << 20;
/// No further parts are read while so many bytes wait.
const WAITING: usize = 64 << 20;

/// What is to be stored next.
pub(crate) enum Next<'a, T, D> {
    /// No other thread has begun with these.
    Parts(&'a [T]),
    /// It must be emptied. Tasks use it again, because growing a new one takes a tenth of their time.
    Decoded(&'a mut D),
}

pub(crate) fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// What a task decodes, and where the result goes; empty once a thread has begun with it.
struct Task<T, D>(Mutex<Option<(Vec<T>, SyncSender<D>)>>);

impl<T, D: Default> Task<T, D> {
    /// Takes the parts, if nobody has begun with them.
    fn begin(&self) -> Option<(Vec<T>, SyncSender<D>)> {
        locked(&self.0).take()
    }

    /// Decodes the parts, if nobody has begun with them.
    fn run(&self, decode: &impl Fn(&T, &mut D), spare: &Mutex<Vec<D>>) -> bool {
        let Some((parts, result)) = self.begin() else { return false };
        let mut decoded = locked(spare).pop().unwrap_or_default();
        parts.iter().for_each(|part| decode(part, &mut decoded));
        result.send(decoded).is_ok()
    }
}

/// A task whose result has not been stored yet.
struct Queued<T, D> {
    task: Arc<Task<T, D>>,
    result: Receiver<D>,
    bytes: usize,
}

/// Decodes all parts that `next` returns; `size` is the number of bytes of a part.
///
/// # Errors
/// The first error of `next`, after everything before it was decoded.
pub(crate) fn decode<T: Send>(
    next: impl FnMut() -> io::Result<Option<T>> + Send,
    size: impl Fn(&T) -> usize + Sync,
    decode: impl Fn(&T, &mut Reading) + Sync,
    into: &mut Reading,
) -> io::Result<()> {
    into.spans.drain_if_full();
    overlap(next, size, &decode, |next| {
        match next {
            Next::Parts(parts) => parts.iter().for_each(|part| decode(part, into)),
            Next::Decoded(reading) => into.append(reading),
        }
        into.spans.drain_if_full();
    })
}

/// Decodes parts that are already in memory, each in a task of its own.
pub(crate) fn decode_each<T: Send, D: Default + Send>(
    mut parts: impl Iterator<Item = T> + Send,
    decode: impl Fn(&T, &mut D) + Sync,
    store: impl FnMut(Next<'_, T, D>) + Send,
) {
    overlap(|| Ok(parts.next()), |_| TASK, &decode, store).expect("only reading can fail");
}

fn overlap<T: Send, D: Default + Send>(
    mut next: impl FnMut() -> io::Result<Option<T>> + Send,
    size: impl Fn(&T) -> usize + Sync,
    decode: &(impl Fn(&T, &mut D) + Sync),
    mut store: impl FnMut(Next<'_, T, D>) + Send,
) -> io::Result<()> {
    let threads = rayon::current_num_threads();
    let ahead = if threads == 1 { 1 } else { 2 * threads };
    let spare = &Mutex::default();
    rayon::scope(|scope| {
        let mut tasks: VecDeque<Queued<T, D>> = VecDeque::new();
        let mut end = None;
        loop {
            while end.is_none()
                && tasks.len() < ahead
                && tasks.iter().map(|queued| queued.bytes).sum::<usize>() < WAITING
            {
                let (mut parts, mut bytes) = (Vec::new(), 0);
                while end.is_none() && bytes < TASK {
                    match next() {
                        Ok(Some(part)) => {
                            // Also if parts are empty, memory has a limit.
                            bytes += size(&part) + size_of::<T>();
                            parts.push(part);
                        }
                        Ok(None) => end = Some(Ok(())),
                        Err(error) => end = Some(Err(error)),
                    }
                }
                if parts.is_empty() {
                    break;
                }
                let (sender, result) = sync_channel(1);
                let task = Arc::new(Task(Mutex::new(Some((parts, sender)))));
                tasks.push_back(Queued { task: task.clone(), result, bytes });
                scope.spawn(move |_| {
                    task.run(decode, spare);
                });
            }
            let Some(Queued { task: first, result, .. }) = tasks.pop_front() else { return end.unwrap_or(Ok(())) };
            if let Some((parts, _)) = first.begin() {
                store(Next::Parts(&parts));
                continue;
            }
            // Another thread decodes them. Until it is done, this one decodes later parts.
            let mut decoded = result.try_recv();
            while decoded.is_err() && tasks.iter().any(|later| later.task.run(decode, spare)) {
                decoded = result.try_recv();
            }
            let mut decoded = decoded.or_else(|_| result.recv()).expect("the decoder does not panic");
            store(Next::Decoded(&mut decoded));
            locked(spare).push(decoded);
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_traces::store::NewSpan;

    #[test]
    fn all_parts_before_an_error_are_stored_in_order() {
        for threads in [1, 2, 7] {
            let mut ids = 1..=2000u64;
            let next = || ids.next().map(Some).ok_or_else(|| io::Error::other("the disk is gone"));
            let size = |id: &u64| if id.is_multiple_of(100) { WAITING } else { TASK / (1 + *id as usize % 7) };
            let add = |&id: &u64, into: &mut Reading| {
                std::thread::yield_now();
                into.spans.span(NewSpan { trace_id: 1, id, ..NewSpan::default() });
            };
            let (pool, mut into) = (rayon::ThreadPoolBuilder::new().num_threads(threads), Reading::default());
            let result = pool.build().unwrap().install(|| decode(next, size, add, &mut into));
            assert_eq!(result.unwrap_err().to_string(), "the disk is gone");
            assert!(into.spans.store().iter().map(|span| span.id()).eq(1..=2000), "{threads} threads");
        }
    }
}
