//! A cluster file: its keys, and the placeholders in their values.

use super::network::node_name;
use super::roles::{Commands, DeclaredRole, RoleTable, assign_nodes};
use crate::addresses;
use crate::runner::FailoverPlan;
use causet_checkers::no_such;
use causet_formats::edited::{TextFileError, parse_toml, read_text};
use causet_report::units::duration;
use globset::{Glob, GlobMatcher};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;
use toml::Spanned;

const DEFAULT_NODES: usize = 3;
const MAX_NODES: usize = 64;
const DEFAULT_START_TIMEOUT: Duration = Duration::from_secs(30);
const MAX_START_TIMEOUT: Duration = Duration::from_secs(24 * 60 * 60);
/// How long a fault waits for a failover that the file implies, and for one that the cluster may not have at all.
const EXPECTED_FAILOVER_TIMEOUT: Duration = Duration::from_secs(30);
const POSSIBLE_FAILOVER_TIMEOUT: Duration = Duration::from_secs(10);
const PLACEHOLDERS: [&str; 6] = ["name", "number", "ip", "data", "peers", "role"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Tables {
    #[serde(default)]
    cluster: ClusterTable,
    #[serde(default)]
    role: BTreeMap<Spanned<String>, RoleTable>,
    #[serde(default)]
    node: BTreeMap<String, NodeTable>,
    client: ClientTable,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct ClusterTable {
    nodes: Option<usize>,
    setup: Option<String>,
    start: Option<Commands>,
    upgrade: Option<Commands>,
    peer: Option<String>,
    peer_separator: Option<String>,
    port: Option<NonZeroU16>,
    pub init: Option<String>,
    pub ready: Option<String>,
    pub leader: Option<String>,
    start_timeout: Option<String>,
    failover_timeout: Option<String>,
    pub total_crash: Option<bool>,
    damaged_files: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NodeTable {
    setup: Option<String>,
    start: Option<Commands>,
    upgrade: Option<Commands>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct ClientTable {
    pub url: Option<String>,
    pub isolation: Option<String>,
    pub replica_reads: Option<bool>,
    pub file: Option<PathBuf>,
    pub command: Option<String>,
}

/// A file that is valid for a number of nodes.
pub(super) struct ClusterFile {
    pub name: String,
    /// Absolute. Paths count from it, and all commands start in it.
    pub folder: PathBuf,
    pub nodes: usize,
    pub start_timeout: Duration,
    pub cluster: ClusterTable,
    pub client: ClientTable,
    /// The absolute folder of the run's nodes, once it has begun.
    pub nodes_folder: PathBuf,
    pub roles: Vec<DeclaredRole>,
    damaged_files: Option<GlobMatcher>,
    overrides: BTreeMap<String, NodeTable>,
}

impl ClusterFile {
    /// `nodes` replaces the number in the file.
    pub(super) fn read(path: &Path, nodes: Option<usize>) -> Result<Self, String> {
        let text = read_text(path).map_err(|error| match error {
            TextFileError::Io(error) => super::namespaces::explained(&error),
            TextFileError::Encoding { .. } => error.to_string(),
        })?;
        Self::parse(&text, &std::path::absolute(path).map_err(|error| error.to_string())?, nodes)
    }

    fn parse(text: &str, path: &Path, nodes: Option<usize>) -> Result<Self, String> {
        let Tables { cluster, role, node: overrides, mut client } =
            parse_toml(text).map_err(|error| error.to_string())?;
        client.isolation = client.isolation.map(|level| level.trim().to_lowercase());

        let roles = assign_nodes(role)?;
        if !roles.is_empty() && nodes.or(cluster.nodes).is_some() {
            return Err("each role has its own `nodes`; remove --nodes, or `nodes` in [cluster]".to_owned());
        }
        let nodes = roles.last().map(|last| last.role.nodes.end).or(nodes);

        let damaged_files = cluster.damaged_files.as_deref().map(Glob::new).transpose();
        let damaged_files = damaged_files.map_err(|error| format!("damaged-files: {error}"))?;
        let start_timeout = cluster.start_timeout.as_deref().map_or(Ok(DEFAULT_START_TIMEOUT), duration);
        let file = Self {
            name: path.file_stem().unwrap_or_default().to_string_lossy().into_owned(),
            folder: path.parent().unwrap_or(path).to_owned(),
            nodes: nodes.or(cluster.nodes).unwrap_or(DEFAULT_NODES),
            start_timeout: start_timeout.map_err(|error| format!("start-timeout: {error}"))?.min(MAX_START_TIMEOUT),
            cluster,
            client,
            nodes_folder: PathBuf::new(),
            roles,
            damaged_files: damaged_files.map(|glob| glob.compile_matcher()),
            overrides,
        };
        file.check_nodes()?;
        file.check_client()?;
        Ok(file)
    }

    fn check_nodes(&self) -> Result<(), String> {
        if !(1..=MAX_NODES).contains(&self.nodes) {
            return Err(format!("nodes = {}: expected 1 to {MAX_NODES}", self.nodes));
        }
        if let Some(name) = self.overrides.keys().find(|name| self.node_named(name).is_none()) {
            return Err(format!("[node.{name}]: the nodes are n1 to n{}", self.nodes));
        }
        (0..self.nodes).try_for_each(|node| self.check_node(node))?;
        let ClusterTable { init, ready, leader, .. } = &self.cluster;
        let commands = [("init", init), ("ready", ready), ("leader", leader), ("url", &self.client.url)];
        commands.iter().try_for_each(|(key, text)| self.filled(key, text.as_deref().unwrap_or_default(), 0).map(drop))
    }

    pub(super) fn failover(&self) -> Result<Option<FailoverPlan>, String> {
        let given = self.cluster.failover_timeout.as_deref().map(duration).transpose();
        let plan = match given.map_err(|error| format!("failover-timeout: {error}"))? {
            Some(timeout) => FailoverPlan { timeout: timeout.min(MAX_START_TIMEOUT), is_required: true },
            // Of two nodes, the other one is no majority.
            None if self.cluster.leader.is_some() && (0..self.nodes).any(|node| self.peers(node).len() > 2) => {
                FailoverPlan { timeout: EXPECTED_FAILOVER_TIMEOUT, is_required: true }
            }
            None => FailoverPlan { timeout: POSSIBLE_FAILOVER_TIMEOUT, is_required: false },
        };
        Ok(Some(plan).filter(|plan| !plan.timeout.is_zero()))
    }

    fn check_node(&self, node: usize) -> Result<(), String> {
        let role = self.role_of(node).map(|declared| format!("[role.{}]", declared.role.name));
        if self.has_clients(node)
            && self.port(node).is_none()
            && self.ready_of_role(node).is_none()
            && self.cluster.ready.is_none()
        {
            let table = role.as_deref().unwrap_or("[cluster]");
            return Err(format!("{table} needs `port` or `ready`, which tell when a node has started"));
        }

        for (key, commands) in [("start", self.start(node)?), ("upgrade", self.upgrade(node)?)] {
            if commands.is_empty() || commands.iter().any(|command| command.trim().is_empty()) {
                return Err(format!("{} has no command in `{key}`", role.unwrap_or_else(|| node_name(node))));
            }
        }
        self.setup(node)?;
        self.filled("ready", self.ready_of_role(node).unwrap_or_default(), node).map(drop)
    }

    fn check_client(&self) -> Result<(), String> {
        let ClientTable { url, isolation, replica_reads, file, command } = &self.client;
        if [url.is_some(), file.is_some(), command.is_some()].into_iter().filter(|is_given| *is_given).count() != 1 {
            return Err("[client] needs exactly one of `url`, `file` and `command`".to_owned());
        }
        match url.is_none() && (isolation.is_some() || replica_reads.is_some()) {
            true => Err("`isolation` and `replica-reads` are for a client with a `url`".to_owned()),
            false => Ok(()),
        }
    }

    fn node_named(&self, name: &str) -> Option<usize> {
        (0..self.nodes).find(|node| node_name(*node) == name)
    }

    fn first_node_of(&self, role: &str) -> Option<usize> {
        self.roles.iter().find(|declared| declared.role.name == role).map(|declared| declared.role.nodes.start)
    }

    pub(super) fn role_of(&self, node: usize) -> Option<&DeclaredRole> {
        self.roles.iter().find(|declared| declared.role.nodes.contains(&node))
    }

    /// The nodes that have the role of this one; without roles, all.
    pub(super) fn peers(&self, node: usize) -> Range<usize> {
        self.role_of(node).map_or(0..self.nodes, |declared| declared.role.nodes.clone())
    }

    pub(super) fn has_clients(&self, node: usize) -> bool {
        self.role_of(node).is_none_or(|declared| declared.role.has_clients)
    }

    /// There is at least one.
    pub(super) fn nodes_with_clients(&self) -> Vec<usize> {
        (0..self.nodes).filter(|node| self.has_clients(*node)).collect()
    }

    pub(super) fn port(&self, node: usize) -> Option<NonZeroU16> {
        self.role_of(node).and_then(|role| role.table.port).or(self.cluster.port)
    }

    /// It is a part of each start, unlike `ready` in `[cluster]`, which follows `init`.
    pub(super) fn ready_of_role(&self, node: usize) -> Option<&str> {
        self.role_of(node).and_then(|role| role.table.ready.as_deref())
    }

    pub(super) fn may_damage(&self, path: &Path) -> bool {
        self.damaged_files.as_ref().is_none_or(|glob| glob.is_match(path))
    }

    pub(super) fn data(&self, node: usize) -> PathBuf {
        self.nodes_folder.join(node_name(node))
    }

    /// The first key whose command runs beside the nodes, and uses the folder of one.
    pub(super) fn data_outside_nodes(&self) -> Option<&'static str> {
        let ClusterTable { init, ready, leader, .. } = &self.cluster;
        let uses_data = |text: &String| text.contains("{data}") || text.contains(".data}");
        let commands = [("init", init), ("ready", ready), ("leader", leader)];
        let of_roles = self.roles.iter().map(|role| ("ready", &role.table.ready));
        commands.into_iter().chain(of_roles).find(|(_, text)| text.as_ref().is_some_and(uses_data)).map(|(key, _)| key)
    }

    pub(super) fn setup(&self, node: usize) -> Result<Option<String>, String> {
        let own = self.overrides.get(&node_name(node)).and_then(|table| table.setup.as_ref());
        let own = own.or_else(|| self.role_of(node)?.table.setup.as_ref());
        own.or(self.cluster.setup.as_ref()).map(|text| self.filled("setup", text, node)).transpose()
    }

    pub(super) fn start(&self, node: usize) -> Result<Vec<String>, String> {
        let own = self.overrides.get(&node_name(node)).and_then(|table| table.start.as_ref());
        let own = own.or_else(|| self.role_of(node)?.table.start.as_ref());
        self.filled_commands("start", own.or(self.cluster.start.as_ref()), node)
    }

    /// What a node runs from its first graceful restart on.
    pub(super) fn upgrade(&self, node: usize) -> Result<Vec<String>, String> {
        let own = self.overrides.get(&node_name(node)).and_then(|table| table.upgrade.as_ref());
        match own.or_else(|| self.role_of(node)?.table.upgrade.as_ref()).or(self.cluster.upgrade.as_ref()) {
            None => self.start(node),
            commands => self.filled_commands("upgrade", commands, node),
        }
    }

    fn filled_commands(&self, key: &str, commands: Option<&Commands>, node: usize) -> Result<Vec<String>, String> {
        let commands = match commands {
            Some(Commands::One(command)) => std::slice::from_ref(command),
            Some(Commands::Several(commands)) => commands,
            None => &[],
        };
        commands.iter().map(|text| self.filled(key, text, node)).collect()
    }

    /// The value of a key for a node. Braces around anything but a lower-case word are left to the shell, as is `${word}`.
    pub(super) fn filled(&self, key: &str, text: &str, node: usize) -> Result<String, String> {
        let is_word = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '.' | '-' | '_');
        // A variable that is not set makes `$VARIABLE/*` the root of the file system.
        let has_variables = matches!(key, "setup" | "start" | "upgrade");
        if text.contains("${data}") && !text.contains("data=") || text.contains("CAUSET_DATA") && !has_variables {
            return Err(format!("{key}: the variable for the directory is not set there; write {{data}}"));
        }
        let (mut filled, mut rest) = (String::new(), text);
        while let Some((before, inside)) = rest.split_once('{') {
            filled += before;
            let (word, after) = inside.split_at(inside.find(|c| !is_word(c)).unwrap_or(inside.len()));
            let is_placeholder = word.starts_with(|c: char| c.is_ascii_lowercase()) && !filled.ends_with('$');
            rest = match after.strip_prefix('}').filter(|_| is_placeholder) {
                Some(after) if filled.ends_with('{') && after.starts_with('}') => {
                    filled += word;
                    after
                }
                Some(after) => {
                    filled += &self.value(key, word, node).map_err(|error| format!("{key}: {error}"))?;
                    after
                }
                None => {
                    filled.push('{');
                    inside
                }
            };
        }
        Ok(filled + rest)
    }

    fn value(&self, key: &str, placeholder: &str, node: usize) -> Result<String, String> {
        if let Some((name, placeholder)) = placeholder.split_once('.')
            && let Some(other) = self.node_named(name).or_else(|| self.first_node_of(name))
        {
            return self.value(key, placeholder, other);
        }
        Ok(match placeholder {
            "name" => node_name(node),
            "number" => (node + 1).to_string(),
            "ip" => addresses::address(node).to_string(),
            "data" => shell_word(&self.data(node).to_string_lossy())?,
            "role" => self.role_of(node).ok_or("{role} needs tables such as [role.app]")?.role.name.clone(),
            "peers" if key == "peer" => return Err("{peers} is made of `peer`, and can't be in it".to_owned()),
            "peers" => {
                let own = self.role_of(node).and_then(|role| role.table.peer.as_deref());
                let peer = own.or(self.cluster.peer.as_deref()).unwrap_or("{ip}");
                let peers: Vec<String> =
                    self.peers(node).map(|other| self.filled("peer", peer, other)).collect::<Result<_, _>>()?;
                peers.join(self.cluster.peer_separator.as_deref().unwrap_or(","))
            }
            _ => {
                let unknown = no_such("placeholder", placeholder, PLACEHOLDERS);
                return Err(format!("{unknown}; for the text itself, write {{{{{placeholder}}}}}"));
            }
        })
    }
}

/// A placeholder may stand inside any quotes, so no way of quoting it is safe: `rm -r '{data}'` would delete another folder.
fn shell_word(path: &str) -> Result<String, String> {
    match path.chars().all(|c| c.is_alphanumeric() || "/._-+@:,=".contains(c)) {
        true => Ok(path.to_owned()),
        false => Err(format!("the shell would take {path:?} apart; write \"$CAUSET_DATA\", or choose another --out")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(cluster: &str, rest: &str) -> Result<ClusterFile, String> {
        let text = format!("[cluster]\n{cluster}\n[client]\ncommand = 'client'\n{rest}");
        ClusterFile::parse(&text, Path::new("/tests/store.toml"), None)
    }

    #[test]
    fn placeholders_are_filled_and_the_braces_of_the_shell_stay() {
        let mut file =
            parsed("port = 1\nstart = 'a'\npeer = '{name}={ip}'", "[node.n2]\nstart = ['b', '{name}']").unwrap();
        file.nodes_folder = "/it's here".into();
        assert!(file.filled("start", "rm -r '{data}'", 1).is_err_and(|error| error.contains("another --out")));
        file.nodes_folder = "/here".into();
        for (text, expected) in [
            ("{name} {number} {ip} {n1.ip}", "n2 2 10.77.0.2 10.77.0.1"),
            ("{peers}", "n1=10.77.0.1,n2=10.77.0.2,n3=10.77.0.3"),
            ("{data}/log", "/here/n2/log"),
            ("${home} {a,b} { x; } {} {1..3} {é", "${home} {a,b} { x; } {} {1..3} {é"),
            (r#"{"a":{"id":{number}}} awk {{print}}"#, r#"{"a":{"id":2}} awk {print}"#),
        ] {
            assert_eq!(file.filled("start", text, 1).as_deref(), Ok(expected));
        }
        assert_eq!([file.start(0).unwrap(), file.start(1).unwrap()], [vec!["a"], vec!["b", "n2"]]);
    }

    #[test]
    fn roles_get_their_nodes_in_the_order_of_the_file() {
        let roles = "[role.db]\nnodes = 2\nclients = false\npeer = '{name}'\nport = 2\n\
                     [role.app]\nupgrade = '{db.peers} {db.ip}'";
        let file = parsed("port = 1\nstart = '{role} {peers}'", roles).unwrap();

        assert_eq!([1, 2].map(|node| file.start(node).unwrap().concat()), ["db n1,n2", "app 10.77.0.3"]);
        assert_eq!([1, 2].map(|node| file.upgrade(node).unwrap().concat()), ["db n1,n2", "n1,n2 10.77.0.1"]);
        assert_eq!([1, 2].map(|node| file.port(node).unwrap().get()), [2, 1]);
        assert_eq!(file.nodes_with_clients(), [2]);
    }

    #[test]
    fn each_mistake_is_named() {
        for (cluster, rest, expected) in [
            ("port = 1\nstrat = 'a'", "", "line 3, column 1: unknown key `strat`; did you mean `start`?"),
            ("port = 0\nstart = 'a'", "", "line 2, column 8: "),
            ("port = 1\nstart = 5", "", "line 3, column 9: expected a command, or a list"),
            ("port = 1\nstart = []", "", "n1 has no command"),
            ("port = 1", "[node.n1]\nstart = 'a'", "n2 has no command"),
            ("start = 'a'", "", "needs `port` or `ready`"),
            ("port = 1\nstart = 'a {adress}'", "", "write {{adress}}"),
            ("port = 1\nstart = 'a'\nleader = '{n4.ip}'", "", "leader: "),
            ("port = 1\nstart = '{peers}'\npeer = '{n1.peers}'", "", "can't be in it"),
            ("port = 1\nstart = 'ls ${data}/*'", "", "start: the variable"),
            ("port = 1\nstart = 'a'\ninit = 'ls $CAUSET_DATA/*'", "", "init: the variable"),
            ("port = 1\nstart = 'a'\nnodes = 65", "", "expected 1 to 64"),
            ("port = 1\nstart = 'a'\nstart-timeout = 'soon'", "", "start-timeout: "),
            ("port = 1\nstart = 'a'\nnodes = 2", "[role.a]", "each role has its own `nodes`"),
            ("port = 1\nstart = 'a'", "[role.n1]", "not the name of a node"),
            ("port = 1\nstart = 'a'", "[role.a]\nclients = false", "nothing can be tested"),
            ("start = 'a'", "[role.a]", "[role.a] needs `port` or `ready`"),
            ("port = 1\nstart = 'a'\nupgrade = ''", "[role.a]", "[role.a] has no command in `upgrade`"),
            ("port = 1\nstart = 'a'\ndamaged-files = '['", "", "damaged-files: "),
            ("port = 1\nstart = 'a'", "[node.n4]", "the nodes are n1 to n3"),
            ("port = 1\nstart = 'a'", "file = 'client.py'", "exactly one of"),
            ("port = 1\nstart = 'a'", "replica-reads = true", "with a `url`"),
        ] {
            let error = parsed(cluster, rest).err().unwrap_or_default();
            assert!(error.contains(expected), "{cluster} {rest}: {error}");
        }
    }
}
