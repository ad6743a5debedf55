//! The definition of a system: an [`Algorithm`] and its [`SystemInfo`].

use super::{Barrier, ClientOperation, ClockRules, Cluster, NodeId, Note, Performed, Random};
use causet_checkers::history::Value;
use causet_checkers::suggest;
use causet_report::registry::Entry;
use causet_report::units::duration;

/// What a system promises, for each kind of operation.
pub type Promises = &'static [Promise];

/// The static description of a system.
#[derive(Clone, Copy, Debug)]
pub struct SystemInfo {
    /// The registry entry.
    pub entry: Entry,
    /// The paper or specification that the system follows.
    pub paper: &'static str,
    /// The default number of servers.
    pub servers: u16,
    /// What the system promises to its clients, the strongest level first; empty if only invariants are checked.
    pub promises: Promises,
    /// The options, for `--option name=value`.
    pub options: &'static [SystemOption],
    /// The workloads; the first one is the default.
    pub workloads: &'static [Workload],
    /// The name and meaning of each invariant that the system's [`Watch`] checks.
    pub invariants: &'static [(&'static str, &'static str)],
    /// The known bugs, which can be enabled by name.
    pub mutants: &'static [&'static Mutant],
    /// The name and meaning of each role that a server can have (`Process::roles`).
    pub roles: &'static [(&'static str, &'static str)],
    /// The ids of the faults that the system tolerates: its promise and its invariants hold under them.
    pub tolerates: &'static [&'static str],
    /// The names of notes after which a fault is most likely to reveal a bug. Fault schedules use them as triggers.
    pub triggers: &'static [&'static str],
    /// The names of notes that must stop once all faults have healed, such as elections.
    pub settles: &'static [&'static str],
    /// The names of notes that reports show as milestones: elections, membership changes, snapshots.
    pub milestones: &'static [&'static str],
    /// What the system promises with these options, if it is not [`SystemInfo::promises`].
    pub promises_with: fn(&[(String, String)]) -> Option<Promises>,
    /// The read of a key with which all clients end a run, once the servers have settled. It shows whether replicas that
    /// may diverge have converged.
    pub last_read: fn(&Value) -> Option<ClientOperation>,
    /// For systems whose clients retry nothing: the operation to call after those reads, until there is none. It exercises what
    /// has only failed so far, by chance.
    pub last_attempt: fn(&[Performed]) -> Option<ClientOperation>,
    /// How the nodes maintain their logical clocks; only known bugs change this.
    pub clock_rules: fn(Option<&'static Mutant>) -> ClockRules,
    /// The `n`-th membership change of a run for the administrator to request, if the system supports such changes.
    pub reconfigure: fn(Cluster, u64, &mut Random) -> Option<ClientOperation>,
}

impl SystemInfo {
    /// A system of three servers without anything optional, for `..SystemInfo::EMPTY`.
    pub const EMPTY: Self = Self {
        entry: Entry { id: "", summary: "", documentation: "", example: "" },
        paper: "",
        servers: 3,
        promises: &[],
        options: &[],
        workloads: &[],
        invariants: &[],
        mutants: &[],
        roles: &[],
        tolerates: &[],
        triggers: &[],
        settles: &[],
        milestones: &[],
        promises_with: |_| None,
        last_read: |_| None,
        last_attempt: |_| None,
        clock_rules: |_| ClockRules::default(),
        reconfigure: |_, _, _| None,
    };

    /// What the system promises to its clients with these options.
    pub fn promises(&self, options: &[(String, String)]) -> Promises {
        (self.promises_with)(options).unwrap_or(self.promises)
    }
}

/// A consistency property and the model that it refers to.
///
/// If clients choose a consistency level for each operation, each level has one or more promises, which are checked on
/// the operations that matter to it: those of the level, and all writes of the others, whose values its reads may
/// return. See [`Promise::at`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promise {
    /// The id of the model.
    pub model: &'static str,
    /// The id of the property.
    pub property: &'static str,
    /// The level ([`ClientOperation::level`]) whose operations have the property; `None`: all operations together.
    pub level: Option<&'static str>,
}

impl Promise {
    /// All operations together have the property.
    pub const fn new(model: &'static str, property: &'static str) -> Self {
        Self { model, property, level: None }
    }

    /// The operations of this level have the property.
    pub const fn at(level: &'static str, model: &'static str, property: &'static str) -> Self {
        Self { model, property, level: Some(level) }
    }
}

/// An option of a system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SystemOption {
    /// The name.
    pub name: &'static str,
    /// What it sets, in one line.
    pub summary: &'static str,
    /// The default value.
    pub default: &'static str,
    /// The valid values.
    pub allowed: Allowed,
    /// Other values that reveal bugs which the default hides.
    pub tries: &'static [&'static str],
}

/// The valid values of an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allowed {
    /// One of these.
    Words(&'static [&'static str]),
    /// A whole number in this range, both ends included.
    Number(u64, u64),
    /// A time in milliseconds in this range, written as `50ms` or `1s`.
    Time(u64, u64),
}

impl SystemInfo {
    /// Whether real servers of this system can join and leave.
    pub fn serves_membership_changes(&self) -> bool {
        matches!(self.entry.id, "raft" | "cache")
    }

    /// Checks that servers can have this role: `leader`, or `shard 2` if `shard` is one.
    ///
    /// # Errors
    /// A message with the valid roles.
    pub fn check_role(&self, role: &str) -> Result<(), String> {
        let names: Vec<&str> = self.roles.iter().map(|(name, _)| *name).collect();
        if names.contains(&ANY_ROLE) || names.contains(&role.split(' ').next().unwrap_or_default()) {
            return Ok(());
        }
        Err(format!("{} has no role `{role}`{}", self.entry.id, suggest(role, names)))
    }

    /// Checks that the option exists and accepts this value.
    ///
    /// # Errors
    /// A message with the problem and the valid alternatives.
    pub fn check_option(&self, name: &str, value: &str) -> Result<(), String> {
        let Some(knob) = self.options.iter().find(|knob| knob.name == name) else {
            let names = self.options.iter().map(|knob| knob.name);
            return Err(format!("{} has no option `{name}`{}", self.entry.id, suggest(name, names)));
        };
        match knob.allowed {
            Allowed::Words(words) if !words.contains(&value) => {
                Err(format!("option {name}={value}: expected one of {}", words.join(", ")))
            }
            Allowed::Number(low, high) if !value.parse().is_ok_and(|number: u64| (low..=high).contains(&number)) => {
                Err(format!("option {name}={value}: expected a whole number from {low} to {high}"))
            }
            Allowed::Time(low, high) if !milliseconds(value).is_some_and(|number| (low..=high).contains(&number)) => {
                Err(format!("option {name}={value}: expected a time from {low}ms to {high}ms, in whole milliseconds"))
            }
            _ => Ok(()),
        }
    }
}

/// Only whole milliseconds are valid, because the script of a failure states its times in them.
fn milliseconds(text: &str) -> Option<u64> {
    let time = duration(text).ok().filter(|time| time.subsec_nanos() % 1_000_000 == 0)?;
    time.as_millis().try_into().ok()
}

/// A stream of operations for clients.
#[derive(Clone, Copy, Debug)]
pub struct Workload {
    /// Kebab-case, unique in its system.
    pub id: &'static str,
    /// What the clients do, in one line.
    pub summary: &'static str,
    /// The next operation of a client.
    pub next: fn(&mut Draw<'_>) -> ClientOperation,
}

/// The input of a workload when it chooses an operation.
#[derive(Debug)]
pub struct Draw<'a> {
    /// The random numbers of the workload.
    pub random: &'a mut Random,
    /// The client, from 0.
    pub client: u16,
    /// A number that is unique in the run (1, 2, …), so that every written value is distinct.
    pub unique: u64,
    /// The number of keys.
    pub keys: u64,
}

impl Draw<'_> {
    /// A random key: `k0`, `k1`, …
    pub fn key(&mut self) -> String {
        format!("k{}", self.random.below(self.keys))
    }
}

/// A known bug that can be enabled with `--mutant`.
#[derive(Debug, PartialEq, Eq)]
pub struct Mutant {
    /// Kebab-case, unique in its system.
    pub id: &'static str,
    /// What the code does wrong, in one line.
    pub summary: &'static str,
    /// The rule of the protocol that the bug violates.
    pub rule: &'static str,
    /// The consequence of the bug.
    pub anomaly: &'static str,
    /// Where the bug was found or described.
    pub source: &'static str,
    /// A script or a `run.toml` that demonstrates the bug.
    pub witness: &'static str,
}

/// The configuration of a node.
#[derive(Clone, Debug, Default)]
pub struct Setup {
    /// The id of the node.
    pub me: NodeId,
    /// All nodes of the run.
    pub cluster: Cluster,
    /// The enabled known bug, if any.
    pub mutant: Option<&'static Mutant>,
    /// The chosen values of [`SystemInfo::options`]. Their names and values have been validated.
    pub options: Vec<(String, String)>,
}

impl Setup {
    /// The option that a real process sets for a client; see [`Setup::last_number`].
    pub(crate) const LAST_NUMBER: &'static str = "@last-number";
    /// The option that a real process sets for a server; see [`Setup::has_lost_disk`].
    pub(crate) const LOST_DISK: &'static str = "@lost-disk";

    fn reserved(&self, name: &str) -> Option<u64> {
        self.options.iter().find(|(known, _)| known == name)?.1.parse().ok()
    }

    /// The server in whose process this node runs; `None` unless the option `colocated` is on.
    pub fn home(&self) -> Option<NodeId> {
        self.home_of(self.me)
    }

    pub(crate) fn home_of(&self, node: NodeId) -> Option<NodeId> {
        (self.value_of(&COLOCATED) == "on").then(|| NodeId(node.0 % self.cluster.servers))
    }

    /// Whether the server's disk replaces one that was lost, so that an empty log does not mean that it is new.
    pub(crate) fn has_lost_disk(&self) -> bool {
        self.reserved(Self::LOST_DISK).is_some()
    }

    /// A client numbers its requests from above this number. Real clients take turns with an id, and servers would take
    /// a request with the number of an earlier client's for a repetition. 0 in a simulation.
    pub fn last_number(&self) -> u64 {
        self.reserved(Self::LAST_NUMBER).unwrap_or(0)
    }

    /// Whether a known bug is enabled.
    pub fn has(&self, mutant: &'static Mutant) -> bool {
        self.mutant.is_some_and(|chosen| std::ptr::eq(chosen, mutant)) && super::bug_switch::acts()
    }

    /// What has to be durable before a message is sent. With this known bug, the message does not wait.
    pub fn after(&self, barrier: Barrier, bug: &'static Mutant) -> Barrier {
        if self.has(bug) { Barrier(0) } else { barrier }
    }

    /// Asserts a rule that the protocol relies on. Does nothing if a known bug is enabled: the bug violates rules on
    /// purpose, and the checks must find it by its effects.
    #[track_caller]
    pub fn assert(&self, holds: bool, rule: &'static str) {
        assert!(holds || self.mutant.is_some(), "{rule}");
    }

    /// The value of an option, or its default; empty if the option does not exist.
    pub fn option(&self, about: &SystemInfo, name: &str) -> String {
        let default = || about.options.iter().find(|knob| knob.name == name).map(|knob| knob.default);
        self.chosen(name).or_else(default).unwrap_or_default().to_owned()
    }

    /// The value of an option that several systems share, or its default.
    pub(crate) fn value_of(&self, option: &SystemOption) -> &str {
        self.chosen(option.name).unwrap_or(option.default)
    }

    fn chosen(&self, name: &str) -> Option<&str> {
        self.options.iter().rfind(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// The value of an option that is a time, in nanoseconds.
    pub fn time(&self, about: &SystemInfo, name: &str) -> u64 {
        milliseconds(&self.option(about, name)).unwrap_or(1) * 1_000_000
    }

    /// Like [`Setup::time`], for an option that several systems share.
    pub(crate) fn time_of(&self, option: &SystemOption) -> u64 {
        milliseconds(self.value_of(option)).unwrap_or(1) * 1_000_000
    }

    /// The value of a numeric option.
    pub fn number(&self, about: &SystemInfo, name: &str) -> u64 {
        self.option(about, name).parse().unwrap_or(1)
    }
}

/// A system: its description, and the functions that create the state machines of its servers and clients, and the checks
/// of its invariants.
pub struct Algorithm<S, C, W> {
    /// The static description.
    pub about: &'static SystemInfo,
    /// Creates a server.
    pub server: fn(&Setup) -> S,
    /// Creates a client, or the administrator.
    pub client: fn(&Setup) -> C,
    /// Creates the invariant checks of a run.
    pub watch: fn(&Setup) -> W,
}

/// A violated invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken {
    /// The name in [`SystemInfo::invariants`], or [`PANIC`].
    pub invariant: &'static str,
    /// The observation that violates the invariant.
    pub detail: String,
}

/// Reports a violated invariant and the observation that violates it.
///
/// # Errors
/// Always returns the violation as an error.
pub fn broken(invariant: &'static str, detail: String) -> Result<(), Broken> {
    Err(Broken { invariant, detail })
}

/// In [`SystemInfo::roles`]: the servers name their roles only when they run.
pub const ANY_ROLE: &str = "*";

/// The invariant that every system has: no step panics.
pub const PANIC: &str = "panic";

/// A user's program does not start, hangs, or breaks its protocol. This travels among the broken invariants, but is no violation.
pub const PROTOCOL_ERROR: &str = "node-protocol-error";

/// The option of a system that may rely on connections; see `System::has_fifo_links`.
pub const LINKS: SystemOption = SystemOption {
    name: "links",
    summary: "whether messages between nodes may be reordered, be duplicated, and reach a later incarnation",
    default: "unordered",
    allowed: Allowed::Words(&["unordered", "fifo"]),
    tries: &[],
};

/// The option that says where clients run. Between a client and the server in its process, no message is duplicated.
pub(crate) const COLOCATED: SystemOption = SystemOption {
    name: "colocated",
    summary: "whether each client runs in the process of a server, and asks that one first, as on real servers",
    default: "off",
    allowed: Allowed::Words(&["off", "on"]),
    tries: &["on"],
};

/// Checks the invariants after each step of a server, and keeps the state that this needs. It must be cheap if nothing
/// has changed, since it runs after every step of every server.
pub trait Watch<S>: Send + 'static {
    /// Called after each step of a server.
    fn after(&mut self, node: NodeId, server: &S) -> Result<(), Broken>;

    /// Called for each note of a server, before [`Watch::after`] of the same step.
    fn noted(&mut self, _node: NodeId, _note: &Note) -> Result<(), Broken> {
        Ok(())
    }

    /// Visits the earlier steps that this check, and each one inside it, can cite in a violation.
    fn precedents(&mut self, _visit: &mut dyn FnMut(&mut super::Precedents)) {}

    /// What the running servers still have to do before they have settled, for example a server that has not caught up.
    /// Called when all faults have healed and no operation is pending. If it never returns `None`, the run violates
    /// liveness.
    fn unsettled(&self, _live: &[(NodeId, &S)]) -> Option<String> {
        None
    }
}

/// For systems without invariants.
#[derive(Clone, Copy, Debug)]
pub struct NoWatch;

impl<S> Watch<S> for NoWatch {
    fn after(&mut self, _node: NodeId, _server: &S) -> Result<(), Broken> {
        Ok(())
    }
}
