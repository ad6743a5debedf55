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

/// Emptied results. Tasks use them again, because growing new ones takes a tenth of their time.
type Spare = Mutex<Vec<Reading>>;

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// What a task decodes, and where the result goes; empty once a thread has begun with it.
struct Task<T>(Mutex<Option<(Vec<T>, SyncSender<Reading>)>>);

impl<T> Task<T> {
    /// Takes the parts, if nobody has begun with them.
    fn begin(&self) -> Option<(Vec<T>, SyncSender<Reading>)> {
        locked(&self.0).take()
    }

    /// Decodes the parts, if nobody has begun with them.
    fn run(&self, decode: &impl Fn(&T, &mut Reading), spare: &Spare) -> bool {
        let Some((parts, result)) = self.begin() else { return false };
        let mut reading = locked(spare).pop().unwrap_or_default();
        parts.iter().for_each(|part| decode(part, &mut reading));
        result.send(reading).is_ok()
    }
}

/// Decodes all parts that `next` returns; `size` is the number of bytes of a part.
///
/// # Errors
/// The first error of `next`, after everything before it was decoded.
pub(crate) fn decode<T: Send>(
    mut next: impl FnMut() -> io::Result<Option<T>> + Send,
    size: impl Fn(&T) -> usize + Sync,
    decode: impl Fn(&T, &mut Reading) + Sync,
    into: &mut Reading,
) -> io::Result<()> {
    let threads = rayon::current_num_threads();
    let ahead = if threads == 1 { 1 } else { 2 * threads };
    let (decode, spare) = (&decode, &Spare::default());
    rayon::scope(|scope| {
        let mut tasks: VecDeque<(Arc<Task<T>>, Receiver<Reading>, usize)> = VecDeque::new();
        let mut end = None;
        loop {
            into.spans.drain_if_full();
            while end.is_none() && tasks.len() < ahead && tasks.iter().map(|task| task.2).sum::<usize>() < WAITING {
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
                tasks.push_back((task.clone(), result, bytes));
                scope.spawn(move |_| {
                    task.run(decode, spare);
                });
            }
            let Some((first, result, _)) = tasks.pop_front() else { return end.unwrap_or(Ok(())) };
            if let Some((parts, _)) = first.begin() {
                parts.iter().for_each(|part| decode(part, into));
                continue;
            }
            // Another thread decodes them. Until it is done, this one decodes later parts.
            let mut reading = result.try_recv();
            while reading.is_err() && tasks.iter().any(|(task, ..)| task.run(decode, spare)) {
                reading = result.try_recv();
            }
            let mut reading = reading.or_else(|_| result.recv()).expect("the decoder does not panic");
            into.append(&mut reading);
            locked(spare).push(reading);
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::NewSpan;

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
