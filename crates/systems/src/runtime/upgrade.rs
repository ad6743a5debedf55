//! Rolling upgrades: whether all members of the cluster can read what only this release writes.
//!
//! Until they can, operations that [need it](crate::algorithms::needs_upgrade) are rejected, so messages, log entries and
//! snapshots keep the encodings of the previous release. Each handshake shows the other server's release. A server that has
//! seen this release on all members completes the upgrade, tells the others, and leaves a marker in its data directory.
//! That is final: servers of the previous release are rejected from then on.

use crate::node::NodeId;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;

/// An empty file. A server that loses it learns of the upgrade again from the others.
const MARKER: &str = "upgraded";
/// How long an operation waits for servers that are starting or connecting.
const PATIENCE: Duration = Duration::from_secs(1);

/// What another server runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Release {
    Previous,
    /// This release, which still writes the encodings of the previous one.
    Upgrading,
    Upgraded,
}

struct Servers {
    /// Those that ran this release at their last handshake.
    current: BTreeSet<NodeId>,
    /// The members that are not among them.
    awaited: Vec<NodeId>,
    has_any_upgraded: bool,
}

pub(super) struct Upgrade {
    directory: PathBuf,
    is_complete: AtomicBool,
    completed: Notify,
    servers: Mutex<Servers>,
}

impl Upgrade {
    pub(super) fn new(directory: &Path, me: NodeId) -> Self {
        Self {
            directory: directory.to_owned(),
            is_complete: directory.join(MARKER).is_file().into(),
            completed: Notify::new(),
            servers: Mutex::new(Servers { current: [me].into(), awaited: Vec::new(), has_any_upgraded: false }),
        }
    }

    fn servers(&self) -> MutexGuard<'_, Servers> {
        self.servers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn is_complete(&self) -> bool {
        self.is_complete.load(Ordering::Relaxed)
    }

    /// Notes what a server of this cluster runs.
    pub(super) fn meet(&self, peer: NodeId, release: Release) {
        let mut servers = self.servers();
        servers.has_any_upgraded |= release == Release::Upgraded;
        if release == Release::Previous {
            servers.current.remove(&peer);
        } else {
            servers.current.insert(peer);
        }
    }

    /// Whether a connected server was left behind by the upgrade. It was no member, and must not become one.
    pub(super) fn excludes(&self, peer: NodeId) -> bool {
        self.is_complete() && !self.servers().current.contains(&peer)
    }

    /// Completes the upgrade if all these servers run this release, or another server has found that. It does so even if
    /// the marker can't be saved.
    pub(super) fn review(&self, mut members: Vec<NodeId>) -> io::Result<()> {
        let mut servers = self.servers();
        members.retain(|member| !servers.current.contains(member));
        if !members.is_empty() && !servers.has_any_upgraded {
            servers.awaited = members;
            return Ok(());
        }

        // The marker comes first: a command that worked must also work after a restart, while a member is down.
        let saved = self.save_marker();
        self.is_complete.store(true, Ordering::Relaxed);
        self.completed.notify_waiters();
        saved
    }

    fn save_marker(&self) -> io::Result<()> {
        match File::create_new(self.directory.join(MARKER)) {
            Ok(_) => crate::durable::sync_folder(&self.directory),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Returns the error for a client unless the upgrade is complete, or completes in a moment.
    pub(super) async fn require(&self) -> Result<(), String> {
        let completed = self.completed.notified();
        if self.is_complete() || tokio::time::timeout(PATIENCE, completed).await.is_ok() {
            return Ok(());
        }

        let names: Vec<String> = self.servers().awaited.iter().map(|node| format!("n{node}")).collect();
        let version = env!("CARGO_PKG_VERSION");
        Err(format!("ERR this command needs causet {version} on all members; upgrade or start {}", names.join(", ")))
    }
}
