//! The settings of a server, and the ids of the nodes that follow from them.

use super::disk::Claim;
use super::storage::Storage;
use super::{MapReduceProgram, OtlpProtocol, WordCount};
use crate::algorithms::common::MOST_UNCOMMITTED;
use crate::node::{Cluster, Mutant, NodeId, Setup, SystemInfo};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// The options of systems whose defaults fit the simulator, with those for real servers.
const DEFAULTS: &[(&str, &str)] = &[
    ("snapshot-after", "1000000"),
    ("checkpoint-after", "10000"),
    ("most-uncommitted", "16777216"),
    ("most-waiting", "16777216"),
    ("piece", "262144"),
    ("transfer", "paced"),
    ("heartbeat", "25ms"),
    ("election-timeout", "120ms"),
    ("round", "250ms"),
    ("capacity", "100000"),
    ("flush", "idle"),
    ("rows", "lazy"),
    ("chunk", "262144"),
    ("split", "100000"),
];

/// The same for options that no protocol shares, so that a user's algorithm may have its own of that name.
const BUILT_IN_DEFAULTS: &[(&str, &str)] =
    &[("attempt-timeout", "500ms"), ("resend", "1024"), ("tend", "1000ms"), ("patience", "10"), ("task-time", "0ms")];

/// The options that can have only one value on a real server.
const FIXED: &[(&str, &str)] = &[("colocated", "on"), ("append-returns", "length")];

/// By system, the options that decide where data is or which servers have it. A folder keeps their values.
const LAYOUT_OPTIONS: &[(&str, &[&str])] =
    &[("kv", &["replicas", "reads", "writes", "virtual-nodes"]), ("spanner", &["shards"]), ("mapreduce", &["reduces"])];

/// The systems whose servers may start with [`Setup::LOST_DISK`]. MapReduce needs no protocol for that: its coordinator
/// stores only jobs, which clients submit again until they have the result.
const REBUILDABLE: &[&str] =
    &["raft", "cache", "filestore", "spanner", "kv", "paxos", "multi-paxos", "zab", "chain", "mapreduce"];

const MOST_SERVERS: usize = 64;
const MOST_CLIENTS: usize = 4096;
/// Other clients wait behind joined writes, and must not time out.
const MAX_JOINED_BYTES: u64 = 2 << 20;
const SHORTEST_SECRET: usize = 16;

/// Where spans go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SpanTarget {
    /// They are appended to a file, as lines of OTLP JSON.
    File(PathBuf),
    /// They are sent to a receiver of OTLP.
    Otlp {
        /// Such as `http://127.0.0.1:4318`.
        url: String,
        /// Further headers of each request.
        headers: Vec<(String, String)>,
    },
}

/// The settings of a server.
#[derive(Clone)]
pub struct ServeOptions {
    /// This server's position in `cluster`.
    pub index: usize,
    /// Where `n1`, `n2`, … listen for each other, as `HOST:PORT`.
    pub cluster: Vec<String>,
    /// For `raft` and `cache`: how many servers of `cluster`, from the first one, were its members at the beginning. The others can be
    /// added while it runs. `None`: all.
    pub initial_members: Option<usize>,
    /// Whether an empty folder replaces one that was lost, and gets its data from the other servers.
    pub rebuild: bool,
    /// Whether the options that decide where data is replace those that a folder of an earlier release was upgraded with.
    pub correct_layout: bool,
    /// The folder with this server's data.
    pub data: PathBuf,
    /// A folder keeps the storage that it was created with. `None`: that one, or the default for a new folder.
    pub storage: Option<Storage>,
    /// Where it listens for clients.
    pub listen: String,
    /// Where it serves `/metrics` for Prometheus, as `HOST:PORT`.
    pub metrics: Option<String>,
    /// For `cache`: where it serves its HTTP API, as `HOST:PORT`.
    pub http: Option<String>,
    /// Options of the system; the same on all servers.
    pub options: Vec<(String, String)>,
    /// A known bug to enable.
    pub mutant: Option<&'static Mutant>,
    /// What servers and clients must know to connect. It is required for addresses beyond loopback.
    pub secret: Option<Vec<u8>>,
    /// Where spans go; without any target, none are made.
    pub spans: Vec<SpanTarget>,
    /// How spans travel to a receiver of OTLP.
    pub otlp_protocol: OtlpProtocol,
    /// How long one request to that receiver may take.
    pub otlp_timeout: Duration,
    /// Whether those requests are compressed with gzip.
    pub otlp_gzip: bool,
    /// Further attributes of the resource of each span.
    pub resource_attributes: Vec<(String, String)>,
    /// The share of the traces that is kept, above 0 and at most 1.
    pub sample: f64,
    /// How far the clock may be from the true time.
    pub clock_uncertainty: Duration,
    /// For MapReduce: the folder that all servers share, in which jobs read and write files.
    pub files: Option<PathBuf>,
    /// For MapReduce: what jobs on files compute.
    pub program: Arc<dyn MapReduceProgram>,
}

impl ServeOptions {
    /// The settings for the server at a position in a cluster: no secret, no spans, and clients on loopback at port 6379.
    pub fn new(index: usize, cluster: Vec<String>, data: PathBuf) -> Self {
        Self {
            index,
            cluster,
            initial_members: None,
            rebuild: false,
            correct_layout: false,
            data,
            storage: None,
            listen: "127.0.0.1:6379".to_owned(),
            metrics: None,
            http: None,
            options: Vec::new(),
            mutant: None,
            secret: None,
            spans: Vec::new(),
            otlp_protocol: OtlpProtocol::Http,
            otlp_timeout: super::otlp::DEFAULT_TIMEOUT,
            otlp_gzip: false,
            resource_attributes: Vec::new(),
            sample: 1.0,
            clock_uncertainty: Duration::from_millis(7),
            files: None,
            program: Arc::new(WordCount),
        }
    }

    pub(super) fn check(&self, about: &SystemInfo) -> Result<Layout, String> {
        let servers = self.cluster.len();
        if servers > MOST_SERVERS {
            return Err(format!("a cluster has at most {MOST_SERVERS} servers"));
        }
        if self.index >= servers {
            return Err(format!("n{} is not in the cluster of {servers}", self.index + 1));
        }
        let has_port =
            |address: &&String| address.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        if let Some(address) = self
            .cluster
            .iter()
            .chain([&self.listen])
            .chain(&self.metrics)
            .chain(&self.http)
            .find(|address| !has_port(address))
        {
            return Err(format!("address `{address}`: expected HOST:PORT"));
        }
        if self.secret.as_ref().is_some_and(|secret| secret.len() < SHORTEST_SECRET) {
            return Err(format!("the secret has fewer than {SHORTEST_SECRET} bytes"));
        }
        if !(self.sample > 0.0 && self.sample <= 1.0) {
            return Err("the share of sampled traces must be above 0 and at most 1".to_owned());
        }
        if self.http.is_some() && about.entry.id != "cache" {
            return Err("--http: only cache has an HTTP API".to_owned());
        }
        if self.files.is_some() && about.entry.id != "mapreduce" {
            return Err("only mapreduce runs jobs on files".to_owned());
        }
        if let Some(files) = self.files.as_ref().filter(|files| !files.is_dir()) {
            return Err(format!("{} is not a directory", files.display()));
        }
        self.options.iter().try_for_each(|(name, value)| about.check_option(name, value))?;
        for (name, value) in &self.options {
            if let Some((_, fixed)) = FIXED.iter().find(|(of, fixed)| of == name && fixed != value) {
                return Err(format!("--option {name}={value}: a real server always uses {name}={fixed}"));
            }
        }
        if self.initial_members.is_some() && !about.serves_membership_changes() {
            return Err("--initial-members: only raft and cache can change their members".to_owned());
        }
        self.storage.unwrap_or_default().check(about, self.mutant)?;
        let members = self.initial_members.unwrap_or(servers);
        if !(1..=servers).contains(&members) {
            return Err(format!("--initial-members {members}: expected 1 to {servers}, the size of --cluster"));
        }
        if self.rebuild && self.obstacle_to_rebuild(about).is_some() {
            return Err(format!("--rebuild: {}", self.remedy(about)));
        }
        let each = MOST_CLIENTS.min(60_000 / servers);
        Ok(Layout {
            me: NodeId(self.index as u16),
            servers: servers as u16,
            members: members as u16,
            each: each as u16,
        })
    }

    /// Why the other servers can't replace this one's data, if that is so.
    fn obstacle_to_rebuild(&self, about: &SystemInfo) -> Option<&'static str> {
        let setup = Setup { options: self.options.clone(), ..Setup::default() };
        match about.entry.id {
            "two-phase" | "three-phase" => {
                Some("each account and each decision of a coordinator is on one server, so no other has the lost data")
            }
            "kv" if ["replicas", "writes"].iter().any(|name| setup.number(about, name) < 2) => {
                Some("with replicas=1 or writes=1, an acknowledged write may be on no other server")
            }
            "clocks" => Some("only its sender keeps a message, so no other server has the lost data"),
            id if !REBUILDABLE.contains(&id) => Some("this system has no protocol that restores a server's data"),
            _ if self.cluster.len() < 3 => Some("the other servers must be a majority, which takes a cluster of three"),
            _ => None,
        }
    }

    /// What an operator can do about a folder that has lost data.
    pub(super) fn remedy(&self, about: &SystemInfo) -> String {
        match self.obstacle_to_rebuild(about) {
            _ if self.cluster.len() == 1 => "restore the directory from a backup, or use an empty one".to_owned(),
            None => "start with --rebuild and an empty directory, which the other servers fill".to_owned(),
            Some(obstacle) => format!(
                "this server can't be rebuilt: {obstacle}; stop all servers, and restore all directories from a backup made \
                 while all were stopped, or empty them all"
            ),
        }
    }

    /// What the folder must agree with.
    pub(super) fn claim(&self, about: &SystemInfo, layout: Layout) -> Claim {
        let (system, setup) = (about.entry.id, self.setup(about, layout));
        let names = LAYOUT_OPTIONS.iter().filter(|(id, _)| *id == system).flat_map(|(_, names)| *names);
        Claim {
            me: layout.me,
            owner: format!("n{} of {} servers of {system}", layout.me, layout.members),
            layout: names.map(|name| ((*name).to_owned(), setup.number(about, name).to_string())).collect(),
            corrects_layout: self.correct_layout,
            servers: layout.servers,
            storage: self.storage,
            remedy: self.remedy(about),
        }
    }

    /// The configuration of the nodes. Options that a system lacks reach the protocols inside it.
    pub(super) fn setup(&self, about: &SystemInfo, layout: Layout) -> Setup {
        // Some seeded bugs show only while a row is loaded, which a lazy row seldom is.
        let defaults = defaults(about).filter(|(name, _)| *name != "rows" || self.mutant.is_none());
        let defaults = defaults.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let options = defaults.chain(self.options.iter().cloned()).collect();
        Setup { me: layout.me, cluster: layout.cluster(), mutant: self.mutant, options }
    }

    /// How many bytes of joined writes a server may have under way. Those of all servers take at most half of what a leader
    /// accepts, so it never refuses them for their size.
    pub(super) fn max_joined_bytes(&self, about: &SystemInfo, layout: Layout) -> usize {
        let share = self.setup(about, layout).number(about, MOST_UNCOMMITTED.name) / (2 * u64::from(layout.servers));
        share.min(MAX_JOINED_BYTES) as usize
    }

    /// What all servers of a cluster must agree on.
    pub(super) fn identity(&self, about: &SystemInfo) -> String {
        let mut chosen: std::collections::BTreeMap<_, _> = self.options.iter().cloned().collect();
        let of_system = about.options.iter().map(|option| (option.name, option.default));
        let defaults: std::collections::BTreeMap<_, _> = of_system.chain(defaults(about)).collect();
        chosen.retain(|name, value| defaults.get(&**name) != Some(&&**value));
        let options: String = chosen.iter().map(|(name, value)| format!(", {name}={value}")).collect();
        let bug = self.mutant.map(|mutant| format!(", seeded bug {}", mutant.id)).unwrap_or_default();
        let members = self.initial_members.filter(|members| *members != self.cluster.len());
        let members = members.map(|members| format!(", {members} initial members")).unwrap_or_default();
        format!("{} with {} servers{members}{options}{bug}", about.entry.id, self.cluster.len())
    }
}

/// The values of a system's options on a real server, where they are not those in a simulation.
fn defaults(about: &SystemInfo) -> impl Iterator<Item = (&'static str, &'static str)> {
    let built_in = if crate::algorithms::by_id(about.entry.id).is_some() { BUILT_IN_DEFAULTS } else { &[] };
    DEFAULTS.iter().chain(built_in).chain(FIXED).copied()
}

/// Which nodes run in which process: each has its server and the same number of ids for clients. So servers remember a
/// bounded number of sessions, however many connections come and go.
#[derive(Clone, Copy, Debug)]
pub(super) struct Layout {
    pub(super) me: NodeId,
    pub(super) servers: u16,
    /// The number of initial members.
    pub(super) members: u16,
    /// The number of clients in each process.
    pub(super) each: u16,
}

impl Layout {
    pub(super) fn cluster(self) -> Cluster {
        Cluster { members: self.members, ..Cluster::new(self.servers, self.servers * self.each) }
    }

    /// Added to the numbers of requests. When the list of servers grows, the ids of clients move to other processes, whose
    /// numbers must be above all earlier ones. A step is 35 years of microseconds.
    pub(super) fn number_offset(self) -> u64 {
        u64::from(self.servers - self.members) << 50
    }

    /// The id of a client in this process. Processes take turns, so that few clients have small ids.
    pub(super) fn client(self, slot: u16) -> NodeId {
        NodeId(self.servers * (slot + 1) + self.me.0)
    }

    /// The position of a client in its process.
    pub(super) fn slot(self, client: NodeId) -> usize {
        usize::from(client.0 / self.servers).saturating_sub(1)
    }

    /// The server in whose process a node runs; `None` if there is no such node.
    pub(super) fn home(self, node: NodeId) -> Option<NodeId> {
        (node.0 < self.servers * (self.each + 1)).then_some(NodeId(node.0 % self.servers))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_agree_if_one_spells_out_a_default() {
        let identity = |given: &[(&str, &str)]| {
            let mut options = ServeOptions::new(0, Vec::new(), PathBuf::new());
            options.options = given.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
            options.identity(crate::algorithms::by_id("raft").unwrap().about())
        };
        assert_eq!(identity(&[("heartbeat", "25ms"), ("reads", "read-index")]), identity(&[]));
        // The default of the simulator.
        assert_ne!(identity(&[("heartbeat", "50ms")]), identity(&[]));
    }
}
