//! The program of the nodes, and the network that they get.

use super::{LatencyDistribution, Topology, services};
use crate::runner::workloads::StandardWorkload;
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// A program, and how its nodes are connected.
#[derive(Clone, Debug)]
pub struct NodeProgram {
    /// The executable.
    pub path: PathBuf,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// The workload whose requests it answers.
    pub workload: &'static StandardWorkload,
    /// The number of nodes.
    pub nodes: usize,
    /// The mean time that a message takes, unless it is from or to a client.
    pub latency: Duration,
    /// The neighbors in the workload `broadcast`.
    pub topology: Topology,
    pub latency_distribution: LatencyDistribution,
    /// How long a node may take to answer `init` or `topology`.
    pub setup_timeout: Duration,
    /// Whether each client counts its `msg_id` from 1. Otherwise no two requests have the same.
    pub numbers_requests_by_client: bool,
    /// The names of the nodes, if they are not `n1`, `n2` and so on.
    pub names: Option<Vec<String>>,
}

impl NodeProgram {
    /// Three nodes of a program without arguments.
    pub fn new(path: PathBuf, workload: &'static StandardWorkload) -> Self {
        Self {
            path,
            arguments: Vec::new(),
            workload,
            nodes: 3,
            latency: Duration::ZERO,
            topology: Topology::Grid,
            latency_distribution: LatencyDistribution::Uniform,
            setup_timeout: Duration::from_secs(20),
            numbers_requests_by_client: false,
            names: None,
        }
    }

    /// The name in reports. Of `python3 raft.py`, the script says more.
    pub(super) fn name(&self) -> String {
        let script = self.arguments.iter().map(Path::new).find(|argument| argument.is_file());
        let stem = script.unwrap_or(&self.path).file_stem();
        stem.map_or_else(|| "node".to_owned(), |stem| stem.to_string_lossy().into_owned())
    }

    pub(super) fn command(&self) -> Command {
        // As in Maelstrom, a bare name means the file in the working folder, if there is one.
        let path = &self.path;
        let mut command = Command::new(if path.is_file() { Path::new(".").join(path) } else { path.clone() });
        command.args(&self.arguments);
        command
    }

    /// Why a program did not start, and what usually helps.
    pub(super) fn not_started(&self, error: &io::Error) -> String {
        const ENOEXEC: i32 = 8;
        let program = self.path.display().to_string();
        let hint = match error.kind() {
            io::ErrorKind::PermissionDenied => "; `chmod +x` makes it executable",
            io::ErrorKind::NotFound if program.contains(' ') => {
                "; --bin takes only the program, and its arguments follow `--`"
            }
            _ if cfg!(unix) && error.raw_os_error() == Some(ENOEXEC) => {
                "; a script needs a first line such as `#!/usr/bin/env python3`"
            }
            _ => "",
        };
        format!("{program}: {error}{hint}")
    }

    /// The same with these nodes. A name must suit a file, and must not be that of a client or a service.
    pub fn with_names(self, names: Vec<String>) -> Result<Self, String> {
        for (at, name) in names.iter().enumerate() {
            let is_plain = name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
            let is_client = name.strip_prefix('c').is_some_and(|number| number.parse::<u64>().is_ok());
            if !is_plain || !name.starts_with(char::is_alphanumeric) {
                return Err(format!("{name:?} is no name; use letters and digits"));
            } else if is_client || services::NAMES.contains(&&**name) || names[..at].contains(name) {
                return Err(format!("{name} is the name of a client, a service or another node"));
            }
        }
        Ok(Self { nodes: names.len(), names: Some(names), ..self })
    }
}
