//! Decodes the parts of an input in parallel and stores the results in order.
//!
//! Threads take turns to read a few parts, a *task*, and decode it while it is still in their cache. As soon as all earlier
//! tasks are stored, a thread decodes directly into the result, which is cheaper than merging. So a single thread merges
//! nothing, and no thread waits for another one's task.

use super::Reading;
use std::collections::BTreeMap;
use std::io;
use std::sync::{Mutex, MutexGuard};

/// Minimum size of a task in bytes. Each task has to learn the strings and attributes of the input again.
const TASK: usize = 8 << 20;
/// To limit memory, nothing more is read while a task of this size is decoded.
const HUGE: usize = 32 << 20;
/// Reading takes about an eighth of the time, so more threads would only wait for their turn.
const THREADS: usize = 8;
/// If this many tasks wait to be stored, there are too many threads, and some stop.
const BACKLOG: usize = 32;

/// Decodes all parts that `next` returns; `size` is the number of bytes of a part.
///
/// # Errors
/// The first error of `next`, after everything before it was decoded.
pub(super) fn decode<T>(
    next: impl FnMut() -> io::Result<Option<T>> + Send,
    size: impl Fn(&T) -> usize + Sync,
    decode: impl Fn(&T, &mut Reading) + Sync,
    into: &mut Reading,
) -> io::Result<()> {
    let threads = rayon::current_num_threads().min(THREADS);
    let tasks = Mutex::new(Tasks { next, least: if threads == 1 { 1 } else { TASK }, count: 0, end: None });
    let relay = Mutex::new(Relay { baton: Some((0, into)), finished: BTreeMap::new() });
    let work = || {
        // The last thread finds no backlog, so that it continues to the end.
        while locked(&relay).finished.len() < BACKLOG {
            let mut tasks = locked(&tasks);
            let Some((number, parts, bytes)) = tasks.take(&size) else { return };
            let _blocks_reading = (bytes >= HUGE).then_some(tasks);
            run(number, parts, &decode, &relay);
        }
    };
    rayon::scope(|scope| {
        (1..threads).for_each(|_| scope.spawn(|_| work()));
        work();
    });
    locked(&tasks).end.take().unwrap_or(Ok(()))
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("readers do not panic")
}

/// The rest of an input.
struct Tasks<N> {
    next: N,
    /// Minimum size of a task in bytes.
    least: usize,
    count: usize,
    end: Option<io::Result<()>>,
}

impl<T, N: FnMut() -> io::Result<Option<T>>> Tasks<N> {
    /// The number, the parts and the size of the next task.
    fn take(&mut self, size: impl Fn(&T) -> usize) -> Option<(usize, Vec<T>, usize)> {
        let (mut parts, mut bytes) = (Vec::new(), 0);
        while self.end.is_none() && bytes < self.least {
            match (self.next)() {
                Ok(Some(part)) => {
                    // Empty parts need memory too.
                    bytes += size(&part) + size_of::<T>();
                    parts.push(part);
                }
                end => self.end = Some(end.map(drop)),
            }
        }
        self.count += 1;
        (!parts.is_empty()).then_some((self.count - 1, parts, bytes))
    }
}

/// Passes the result from task to task.
struct Relay<'r> {
    /// The number of the task to store next, and the result; `None` while a thread writes to it.
    baton: Option<(usize, &'r mut Reading)>,
    /// Tasks that were finished before their turn.
    finished: BTreeMap<usize, Reading>,
}

/// Decodes a task. If its turn comes meanwhile, stores it and the finished tasks after it.
fn run<T>(number: usize, parts: Vec<T>, decode: impl Fn(&T, &mut Reading), relay: &Mutex<Relay<'_>>) {
    let (mut parts, mut early) = (parts.into_iter(), None);
    let into = loop {
        let mut relay = locked(relay);
        if let Some((_, into)) = relay.baton.take_if(|(turn, _)| *turn == number) {
            break into;
        }
        let Some(part) = parts.next() else {
            relay.finished.insert(number, early.unwrap_or_default());
            return;
        };
        drop(relay);
        decode(&part, early.get_or_insert_default());
    };
    early.into_iter().for_each(|early| into.append(early));
    parts.for_each(|part| decode(&part, into));
    for turn in number + 1.. {
        let mut relay = locked(relay);
        let Some(finished) = relay.finished.remove(&turn) else {
            relay.baton = Some((turn, into));
            return;
        };
        drop(relay);
        into.append(finished);
    }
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
            let size = |id: &u64| if id.is_multiple_of(100) { HUGE } else { TASK / (1 + *id as usize % 7) };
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
