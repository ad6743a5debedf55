//! The collector as the receiver of the spans that the nodes of a cluster file export.

#![expect(clippy::disallowed_methods, reason = "a server needs a thread")]

use crate::collect::{Addresses, CollectOptions, Publish, StoreOptions, collect};
use crate::formats;
use crate::namespaced::{OTLP_GRPC_PORT, OTLP_HTTP_PORT, SpanReceiver};
use crate::pipeline::{Context, Data, Inputs, read};
use causet_checkers::verdict::CauseKind;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;

#[derive(Default)]
pub(super) struct CollectingThread {
    context: Context,
    store: PathBuf,
    thread: Option<JoinHandle<Result<(), String>>>,
}

impl CollectingThread {
    fn join(&mut self) -> Result<(), String> {
        self.context.stop().raise(CauseKind::Cancelled);
        let ended = self.thread.take().map(JoinHandle::join);
        ended.map_or(Ok(()), |ended| ended.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    }
}

impl SpanReceiver for CollectingThread {
    fn start(&mut self, address: IpAddr, folder: &Path) -> Result<(), String> {
        self.store = folder.join("store");
        let at = |port| SocketAddr::new(address, port);
        let options = CollectOptions {
            addresses: Addresses { grpc: at(OTLP_GRPC_PORT), http: at(OTLP_HTTP_PORT), page: at(0) },
            store: Some(StoreOptions::new(&self.store)),
            ..CollectOptions::default()
        };
        let (context, (tell, started)) = (self.context.clone(), mpsc::channel());
        let publish: Publish = Arc::new(|_| {});
        self.thread =
            Some(std::thread::spawn(move || collect(&options, &context, &publish, move |_| _ = tell.send(()))));
        started.recv().or_else(|_| self.join())
    }

    fn finish(&mut self) -> Result<Option<PathBuf>, String> {
        self.join()?;
        let inputs = Inputs { strict: true, ..Inputs::new([self.store.to_string_lossy()]) };
        let Data { spans, errors, .. } = read(&inputs, &Context::default());
        if let Some(error) = errors.first() {
            return Err(format!("{error}; what was received stays in {}", self.store.display()));
        }
        let path = self.store.with_file_name("received.spans");
        let write = || {
            let mut file = BufWriter::new(File::create(&path)?);
            formats::by_id("otlp-json").expect("it is in the list of formats").write_spans(&spans, &mut file)?;
            file.flush()
        };
        let written = (!spans.is_empty()).then(write).transpose();
        let written = written.map_err(|error| format!("{}: {error}", path.display()))?;
        let _ = std::fs::remove_dir_all(&self.store);
        Ok(written.map(|()| path))
    }
}
