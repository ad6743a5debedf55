//! The clients of a cluster file: those of `probe`, or a program.

use super::file::ClusterFile;
use super::program::{ClientProgram, PartialWorkload};
use crate::harness::workloads::{self, StandardWorkload};
use crate::harness::{ClientConnection, OperationSource};
use crate::node::Random;
#[cfg(feature = "probe")]
use crate::probe::nodes::NodeDatabase;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

/// A workload has no function that is not among this many of its operations.
const SAMPLED_OPERATIONS: usize = 2000;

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

    pub(super) fn workload(&self, id: Option<&str>) -> Result<&'static StandardWorkload, String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.workload(id),
            Self::Program(_) => workloads::by_id(id.unwrap_or("lin-kv")),
        }
    }

    pub(super) fn promises(&self, workload: &StandardWorkload) -> Vec<&'static str> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => vec![database.promise(workload)],
            Self::Program(_) => workload.properties.to_vec(),
        }
    }

    pub(super) fn reads_lag(&self) -> bool {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.reads_lag(),
            Self::Program(_) => false,
        }
    }

    pub(super) fn source(
        &self,
        workload: &'static StandardWorkload,
        keys: Option<u64>,
    ) -> Result<Box<dyn OperationSource>, String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => workload.source(keys, database.reads_lag()),
            Self::Program(program) => {
                let whole = workload.source(keys, true)?;
                let Some(functions) = program.functions()? else { return Ok(whole) };
                check_functions(&functions, workload)?;
                Ok(Box::new(PartialWorkload { whole, functions }))
            }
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

    /// Prepares the data, once all nodes can be used.
    #[cfg_attr(not(feature = "probe"), expect(unused_variables, reason = "only databases have tables"))]
    pub(super) fn begin(&self, timeout: Duration) -> Result<(), String> {
        match self {
            #[cfg(feature = "probe")]
            Self::Database(database) => database.create(timeout),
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

/// A client may leave out some writes of a workload, but not all, and not the reads with which it ends.
fn check_functions(functions: &[String], workload: &'static StandardWorkload) -> Result<(), String> {
    let (mut sample, mut random) = (workload.source(None, true)?, Random::new(0));
    let drawn: BTreeSet<String> =
        (0..SAMPLED_OPERATIONS).map(|_| sample.next(0, &mut random).function.to_string()).collect();
    let reads: BTreeSet<String> = sample.final_reads().iter().map(|read| read.function.to_string()).collect();
    let has = |function: &String| functions.contains(function);
    let has_write = drawn == reads || drawn.difference(&reads).any(has);
    if has_write && reads.iter().all(has) {
        return Ok(());
    }
    let (own, all) = (functions.join(", "), Vec::from_iter(drawn).join(", "));
    Err(format!("the client has the functions [{own}], too few for the workload {}, which has {all}", workload.id))
}
