//! The collector as the receiver of the spans that the nodes of a cluster file export.

use causet_collect::{Addresses, BackgroundCollector};
use causet_formats as formats;
use causet_harness::namespaced::{OTLP_GRPC_PORT, OTLP_HTTP_PORT, SpanReceiver};
use causet_pipeline::{Context, Data, Inputs, read};
use std::fs::File;
use std::io::{BufWriter, Write};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

#[derive(Default)]
pub(super) struct CollectingThread {
    store: PathBuf,
    collector: Option<BackgroundCollector>,
}

impl SpanReceiver for CollectingThread {
    fn start(&mut self, address: IpAddr, folder: &Path) -> Result<(), String> {
        self.store = folder.join("store");
        let at = |port| SocketAddr::new(address, port);
        let addresses = Addresses { grpc: at(OTLP_GRPC_PORT), http: at(OTLP_HTTP_PORT), page: at(0) };
        self.collector = Some(BackgroundCollector::start(addresses, &self.store, Context::default())?);
        Ok(())
    }

    fn finish(&mut self) -> Result<Option<PathBuf>, String> {
        self.collector.iter_mut().try_for_each(BackgroundCollector::stop)?;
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
