//! A collector in a thread of its own that only stores spans, for verbs that record them while something else runs.

use super::counters::Counters;
use super::{Addresses, CollectOptions, Publish, StoreOptions};
use causet_checkers::verdict::CauseKind;
use causet_pipeline::Context;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;

/// A running collector. Dropping it stops it.
pub struct BackgroundCollector {
    /// Where it listens.
    pub addresses: Addresses,
    counters: Arc<Counters>,
    context: Context,
    thread: Option<JoinHandle<Result<(), String>>>,
}

/// What has arrived so far.
#[derive(Clone, Copy)]
pub struct Arrivals {
    pub spans: u64,
    pub rejected_spans: u64,
    pub refused_exports: u64,
}

impl BackgroundCollector {
    /// Returns when the ports are open. The context gets the warnings, and is cancelled in the end.
    pub fn start(addresses: Addresses, store: &Path, context: Context) -> Result<Self, String> {
        let store = Some(StoreOptions::new(store));
        // The programs under test have no token, and may be in containers.
        let collector =
            CollectOptions { addresses, store, is_judging: false, trusts_network: true, ..CollectOptions::default() };
        let counters = Arc::new(Counters::default());
        let mut running = Self { addresses, counters: Arc::clone(&counters), context: context.clone(), thread: None };

        let (sender, started) = mpsc::channel();
        running.thread = Some(std::thread::spawn(move || {
            let publish: Publish = Arc::new(|_| {});
            collector.run_counting(counters, &context, &publish, move |addresses| _ = sender.send(*addresses)).map(drop)
        }));
        match started.recv() {
            Ok(addresses) => running.addresses = addresses,
            Err(_) => running.stop()?,
        }
        Ok(running)
    }

    pub fn arrivals(&self) -> Arrivals {
        Arrivals {
            spans: self.counters.spans.load(Ordering::Relaxed),
            rejected_spans: self.counters.rejected_spans.load(Ordering::Relaxed),
            refused_exports: self.counters.refused_exports(),
        }
    }

    /// Finishes the requests in progress, and closes the store.
    pub fn stop(&mut self) -> Result<(), String> {
        self.context.stop().raise(CauseKind::Cancelled);
        let ended = self.thread.take().map(JoinHandle::join);
        ended.map_or(Ok(()), |ended| ended.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    }
}

impl Drop for BackgroundCollector {
    fn drop(&mut self) {
        let _ = self.stop();
    }
}
