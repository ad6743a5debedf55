//! The clients of a cluster file: those of `probe`, or a program.

use super::file::ClusterFile;
use super::program::ClientProgram;
use super::workload::{ChosenWorkload, WorkloadRequest};
#[cfg(feature = "probe")]
use crate::probe::nodes::NodeDatabase;
use crate::runner::ClientConnection;
use std::path::PathBuf;
use std::time::Duration;

pub(super) enum Clients {
    #[cfg(feature = "probe")]
    Database(NodeDatabase),
    Program(ClientProgram),
}

impl Clients {
    pub(super) fn of(file: &ClusterFile) -> Result<Self, String> {
        match &file.client.url {
            None => Ok(Self::Program(ClientProgram::of(file))),
            #[cfg(feature = "probe")]
            Some(url) => {
                let urls: Vec<_> =
                    (0..file.nodes).map(|node| file.filled("url", url, node)).collect::<Result<_, _>>()?;
                let has_replica_reads = file.client.replica_reads.unwrap_or_default();
                NodeDatabase::new(&urls, file.client.isolation.as_deref(), has_replica_reads).map(Self::Database)
            }
            #[cfg(not(feature = "probe"))]
            Some(_) => Err("url: this program was built without the cargo feature `probe`".to_owned()),
        }
    }

    pub(super) fn workload(&self, request: &WorkloadRequest<'_>) -> Result<ChosenWorkload, String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => {
                let workload = database.workload(request.id)?;
                let source = workload.source(request.keys_of(workload), database.reads_lag())?;
                Ok(ChosenWorkload::new(workload.id, workload.model, &[database.promise(workload)], source))
            }
            Self::Program(program) => ChosenWorkload::of_program(program, request),
        }
    }

    pub(super) fn reads_lag(&self) -> bool {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.reads_lag(),
            Self::Program(_) => false,
        }
    }

    pub(super) fn log_to(&mut self, log: PathBuf) {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(_) => {}
            Self::Program(program) => program.log = Some(log),
        }
    }

    /// `is_standby` is called if the node answers, but leaves the operations to another one.
    #[cfg_attr(not(feature = "probe"), expect(unused_variables, reason = "only databases have standbys"))]
    pub(super) fn connect(
        &self,
        node: usize,
        timeout: Duration,
        is_standby: &dyn Fn(),
    ) -> Result<Box<dyn ClientConnection + '_>, String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.connect(node, timeout, is_standby),
            Self::Program(program) => Ok(Box::new(program.connect(node, timeout)?)),
        }
    }

    /// Prepares the data through this node, once all nodes can be used.
    #[cfg_attr(not(feature = "probe"), expect(unused_variables, reason = "only databases have tables"))]
    pub(super) fn begin(&self, node: usize, timeout: Duration) -> Result<(), String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.create(node, timeout),
            Self::Program(_) => Ok(()),
        }
    }

    pub(super) fn end(&self) {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(_) => {}
            Self::Program(program) => program.end_processes(),
        }
    }
}
