//! The kinds of faults of real processes.

use crate::disk::DamageKind;
use causet_checkers::no_such;
use std::time::Duration;

pub(super) const COMMAND: &str = "command";

/// The time before a power loss in which the disks stall, one after another. Without it, the power would have to fail in the
/// microseconds between an early acknowledgment and its sync.
pub(super) const STALL: Duration = Duration::from_millis(300);

/// What a schedule needs to know of a fault beside its window.
#[derive(Clone, Copy, Debug)]
pub(super) struct WindowDetails {
    /// The leader at its start.
    pub leader: Option<usize>,
    pub offset_ms: Option<i64>,
    pub seed: Option<u32>,
    pub zero_tails: bool,
}

/// A fault that real processes can be given without privileges.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Disruption {
    /// SIGKILL, then a restart.
    Crash,
    /// SIGSTOP, then SIGCONT.
    Pause,
    /// No messages between a minority and the other servers.
    Partition,
    /// Late messages between servers.
    Delay,
    /// Servers leave the cluster, and then join it again.
    Membership,
    /// A crash that also loses what was not synced to disk.
    PowerLoss,
    /// No messages from a minority to the other servers; those to it arrive.
    OneWay,
    /// No messages between two halves of the servers, but one more server reaches both.
    Bridge,
    /// A share of the messages between a minority and any other server is lost.
    Drop,
    /// The wall clock of a minority jumps forward or backward, and later returns.
    ClockJump,
    /// SIGTERM, then a restart, for one node after another.
    Restart,
    /// A crash of a minority, after which a bit of a file is flipped.
    BitRot,
    /// A crash of a minority, after which a file has lost its end.
    Truncate,
}

impl Disruption {
    /// Those that any cluster of processes can be given.
    pub const ALL: [Self; 4] = [Self::Crash, Self::Pause, Self::Partition, Self::Delay];

    /// Those that [`super::ClusterUnderTest::prepare`] refuses by default.
    pub(super) const OPTIONAL: [Self; 8] = [
        Self::PowerLoss,
        Self::OneWay,
        Self::Bridge,
        Self::Drop,
        Self::ClockJump,
        Self::Restart,
        Self::BitRot,
        Self::Truncate,
    ];

    /// The word used in reports and files.
    pub fn id(self) -> &'static str {
        match self {
            Self::Crash => "crash",
            Self::Pause => "pause",
            Self::Partition => "partition",
            Self::Delay => "delay",
            Self::Membership => "membership",
            Self::PowerLoss => "power-loss",
            Self::OneWay => "one-way",
            Self::Bridge => "bridge",
            Self::Drop => "drop",
            Self::ClockJump => "clock-jump",
            Self::Restart => "restart",
            Self::BitRot => "bit-rot",
            Self::Truncate => "truncate",
        }
    }

    /// The fault of the simulator that a system must tolerate to tolerate this one.
    pub fn simulated_id(self) -> &'static str {
        causet_report::outcome::FaultWindow::simulated_kind(self.id())
    }

    /// Parses ids with commas between them, `all` or `none`.
    ///
    /// # Errors
    /// The unknown id, and those that exist.
    pub fn parse_list(text: &str) -> Result<Vec<Self>, String> {
        let mut faults = match text {
            "all" => Self::ALL.to_vec(),
            "none" => Vec::new(),
            list => list.split(',').map(Self::by_id).collect::<Result<_, _>>()?,
        };
        faults.sort_unstable();
        faults.dedup();
        Ok(faults)
    }

    pub fn by_id(id: &str) -> Result<Self, String> {
        let known = [&Self::ALL[..], &Self::OPTIONAL, &[Self::Membership]].concat();
        let found = known.iter().copied().find(|fault| fault.id() == id.trim());
        found.ok_or_else(|| no_such("fault of real processes", id, known.iter().map(|fault| fault.id())))
    }

    pub(super) fn is_of_network(self) -> bool {
        matches!(self, Self::Partition | Self::Delay | Self::OneWay | Self::Bridge | Self::Drop)
    }

    /// Whether the other nodes must take over the work of a node that has it.
    pub(super) fn removes_node(self) -> bool {
        matches!(self, Self::Crash | Self::Pause | Self::Partition)
    }

    /// Whether it ends with a restart.
    pub(crate) fn kills(self) -> bool {
        matches!(self, Self::Crash | Self::Restart) || self.is_of_disk()
    }

    pub(crate) fn is_of_disk(self) -> bool {
        self == Self::PowerLoss || self.damage().is_some()
    }

    pub(crate) fn damage(self) -> Option<DamageKind> {
        match self {
            Self::BitRot => Some(DamageKind::BitFlip),
            Self::Truncate => Some(DamageKind::Truncation),
            _ => None,
        }
    }

    /// An error for the faults that only a cluster file can have.
    pub(crate) fn works_without_cluster_file(self) -> Result<(), String> {
        match self == Self::Restart || self.damage().is_some() {
            true => Err(format!("the fault {} needs a cluster file (`causet explain cluster-file`)", self.id())),
            false => Ok(()),
        }
    }

    /// An error if a cluster of this size is too small for it.
    pub fn fits(self, nodes: usize) -> Result<(), String> {
        match self {
            Self::Bridge if nodes < 3 => Err("the fault bridge needs at least three nodes".to_owned()),
            _ if self.is_of_network() && nodes < 2 => Err(format!("the fault {} needs at least two nodes", self.id())),
            _ => Ok(()),
        }
    }

    /// What it means that a cluster has seen no effect of it.
    pub(super) fn without_effect(self) -> String {
        let (id, no_messages) = (self.id(), "the nodes send each other none, or not through Causet's network");
        match self {
            Self::Delay => format!("the fault {id} delayed no message: {no_messages}"),
            _ if self.is_of_network() => format!("the fault {id} cut no message: {no_messages}"),
            Self::PowerLoss => format!("the fault {id} hit no node that had the clients' writes in its data directory"),
            Self::BitRot | Self::Truncate => format!("the fault {id} found no file to damage in the data directories"),
            Self::Crash | Self::Restart => format!("the fault {id} ended no process"),
            Self::Pause => format!("the fault {id} stopped no process; did the node leave its process group?"),
            _ => format!("the fault {id} had no effect on any node"),
        }
    }
}
