//! Scripts: text files that define the events of a run step by step, and also contain the results.
//!
//! A script describes a scenario from a textbook, or a rare interleaving that reveals a bug:
//!
//! ```text
//! system raft                    the system to run
//! mutant vote-not-persisted      enables a known bug
//! nodes 3                        the number of servers (also: clients 2, spare 0, option NAME=VALUE)
//! progress                       by the end, an operation of each client and of each kind must have succeeded
//! beyond partition               the script needs a fault that the system does not tolerate, so that it ends in a violation
//!
//! fire n1 election               a timer expires now, whatever its deadline is
//! deliver n1 n2 [NAME] [COUNT]   the oldest message from n1 to n2 (of this name) arrives; COUNT of them, or `all`
//! flush [n1 n2 …]                messages between these (or all) nodes arrive, oldest first, until none are left
//! drop n1 n2 [NAME]              all messages from n1 to n2 (of this name) are lost; `*` means any node
//! again n1 n2 NAME [BACK]        the last message of this name from n1 to n2 (or the BACK-th before it) arrives again
//! invoke c1@n2 put k0 5          a client calls an operation, and sends it to this server first (also: `get:LEVEL`)
//! hold n1 · sync n1 [COUNT]      the disk of n1 stops · completes all writes, then reads of blobs (or COUNT writes)
//! crash n1 · start n1            n1 loses all data that is not on disk · restarts
//! wipe n1                        n1, which is down, loses its disk
//! rot n1                         the last byte of each blob on the disk of n1 changes
//! wait 200ms [n1 …]              time passes on the clocks of these (or all) nodes
//! ```
//!
//! A client has one operation at a time. Only `admin` may invoke while its request is pending, which abandons that request.
//!
//! The indented lines below each command are its results: notes of the nodes, delivered messages and responses to
//! clients. Comments begin with `#`. The script ends with the result of checking the system's promise and invariants.

mod play;

pub use play::{Played, play};

use causet_checkers::models;
use causet_checkers::no_such;
use causet_report::outcome::Answer;
use causet_report::units::duration;
use causet_systems::node::{Cluster, Mutant, NodeId, Role, System};
use causet_systems::sim::{LONGEST, faults};

/// The operations of an administrator, which are not part of the history.
const ADMINISTRATION: [&str; 2] = ["members", "transfer"];

/// A parsed script.
#[derive(Clone)]
pub struct Script {
    /// The system to run.
    pub system: &'static dyn System,
    /// The enabled known bug.
    pub mutant: Option<&'static Mutant>,
    /// The nodes.
    pub cluster: Cluster,
    /// The options of the system, as names and values.
    pub options: Vec<(String, String)>,
    /// By the end, an operation of each client and of each kind must have succeeded.
    pub progress: bool,
    /// A kind of fault that occurs in the script and that the system does not tolerate: a violation is expected.
    pub beyond: Option<String>,
    /// The verdict of an earlier run, if the text has its results.
    pub recorded: Option<Answer>,
    /// The lines of the text.
    pub lines: Vec<Line>,
}

/// A line of a script.
#[derive(Clone, Debug, PartialEq)]
pub enum Line {
    /// A comment, an empty line or a line of the header, which stays unchanged.
    Text(String),
    Do {
        text: String,
        command: ScriptCommand,
    },
}

/// A command of a script. `None` instead of a node means any node.
#[derive(Clone, Debug, PartialEq)]
pub enum ScriptCommand {
    /// A timer of a node expires. If a client then sends a request, it goes to the server `at`.
    Fire { node: NodeId, at: Option<NodeId>, timer: String },
    /// Messages of a link arrive, in their order.
    Deliver { from: NodeId, to: NodeId, name: Option<String>, count: usize },
    /// All messages between these nodes arrive, until there are none.
    Flush(Vec<NodeId>),
    /// Messages are lost.
    Drop { from: Option<NodeId>, to: Option<NodeId>, name: Option<String> },
    /// A message that has arrived before arrives once more.
    Again { from: NodeId, to: NodeId, name: String, back: usize },
    /// A client calls an operation.
    Invoke {
        client: NodeId,
        at: Option<NodeId>,
        function: String,
        level: Option<String>,
        key: Option<String>,
        input: serde_json::Value,
    },
    /// The disk of a node does not complete writes any more.
    Hold(NodeId),
    /// The disk completes the oldest writes.
    Sync { node: NodeId, count: usize },
    /// A node loses what is not on its disk.
    Crash(NodeId),
    /// It starts again.
    Start(NodeId),
    /// It loses its disk.
    Wipe(NodeId),
    /// Flips a bit of each blob.
    Rot(NodeId),
    /// Time passes.
    Wait { ns: u64, nodes: Vec<NodeId> },
}

impl Script {
    /// Parses a script. Ignores indented lines, which are the results of an earlier run.
    ///
    /// # Errors
    /// A message with the line number and the problem.
    pub fn read(text: &str, system: impl Fn(&str) -> Option<&'static dyn System>) -> Result<Self, String> {
        let mut head = Head::default();
        let mut lines = Vec::new();
        let mut waited = 0u64;
        for (at, line) in text.lines().enumerate().filter(|(_, line)| !line.starts_with("    ")) {
            let wrong = |message: String| format!("line {}: {message}", at + 1);
            let words: Vec<&str> = line.split_whitespace().collect();
            if words == ["judge"] {
                continue;
            }
            let comment = words.first().is_none_or(|word| word.starts_with('#'));
            if comment || head.take(&words, &system).map_err(wrong)? {
                lines.push(Line::Text(line.to_owned()));
                continue;
            }
            let command = command(&words, head.cluster()).map_err(wrong)?;
            if let ScriptCommand::Wait { ns, .. } = command {
                waited = waited.saturating_add(ns);
                if waited > LONGEST {
                    return Err(wrong("the script waits for more than 100 days".to_owned()));
                }
            }
            lines.push(Line::Do { text: line.to_owned(), command });
        }
        let cluster = head.cluster();
        let system = head.system.ok_or("the line `system ID` is missing")?;
        let mutant = head.mutant.map(|id| super::files::mutant_of(system, &id)).transpose()?;
        for (name, value) in &head.options {
            system.about().check_option(name, value)?;
        }
        check_operations(system, &head.options, &lines)?;
        if let Some(fault) = head.beyond.as_deref().filter(|fault| system.about().tolerates.contains(fault)) {
            return Err(format!("beyond {fault}: {} tolerates it", system.about().entry.id));
        }
        let Head { options, progress, beyond, .. } = head;
        Ok(Self { system, mutant, cluster, options, progress, beyond, recorded: recorded_verdict(text), lines })
    }
}

fn recorded_verdict(text: &str) -> Option<Answer> {
    let mut results = text.lines().skip_while(|line| line.trim_end() != "judge").skip(1).peekable();
    results.peek()?;
    Some(if results.any(|line| line.starts_with("    ✗")) { Answer::Violated } else { Answer::Holds })
}

struct Head {
    system: Option<&'static dyn System>,
    mutant: Option<String>,
    options: Vec<(String, String)>,
    progress: bool,
    beyond: Option<String>,
    nodes: u16,
    clients: u16,
    spare: u16,
}

impl Default for Head {
    fn default() -> Self {
        let (nodes, clients, spare) = (3, 2, 0);
        Self { system: None, mutant: None, options: Vec::new(), progress: false, beyond: None, nodes, clients, spare }
    }
}

impl Head {
    fn cluster(&self) -> Cluster {
        Cluster { members: self.nodes, servers: self.nodes + self.spare, clients: self.clients }
    }

    /// Parses a line of the header. Returns whether it was one.
    fn take(&mut self, words: &[&str], find: impl Fn(&str) -> Option<&'static dyn System>) -> Result<bool, String> {
        let number = |text: &str| match text.parse::<u16>() {
            Ok(number) if number <= 64 => Ok(number),
            _ => Err(format!("expected a number up to 64, found `{text}`")),
        };
        match *words {
            ["system", id] => self.system = Some(find(id).ok_or_else(|| format!("unknown system `{id}`"))?),
            ["mutant", id] => self.mutant = Some(id.to_owned()),
            ["progress"] => self.progress = true,
            ["beyond", id] => {
                let fault = faults::by_id(id).ok_or_else(|| format!("unknown fault `{id}`"))?;
                self.beyond = Some(fault.entry.id.to_owned());
            }
            ["nodes", "0"] => return Err("expected at least one server".to_owned()),
            ["nodes", count] => self.nodes = number(count)?,
            ["clients", count] => self.clients = number(count)?,
            ["spare", count] => self.spare = number(count)?,
            ["option", option] => {
                let (name, value) = option.split_once('=').ok_or("expected option NAME=VALUE")?;
                self.options.push((name.to_owned(), value.to_owned()));
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}

fn command(words: &[&str], cluster: Cluster) -> Result<ScriptCommand, String> {
    let node = |name: &str| cluster.find(name).ok_or_else(|| format!("unknown node `{name}`"));
    let any = |name: &str| if name == "*" { Ok(None) } else { node(name).map(Some) };
    let nodes = |names: &[&str]| names.iter().map(|name| node(name)).collect::<Result<Vec<_>, _>>();
    let at = |name: &str| match name.split_once('@') {
        Some((name, at)) => Ok::<_, String>((node(name)?, Some(node(at)?))),
        None => Ok((node(name)?, None)),
    };
    let count = |text: &str| if text == "all" { Some(usize::MAX) } else { text.parse().ok() };
    Ok(match *words {
        ["fire", who, timer] => {
            let (node, at) = at(who)?;
            ScriptCommand::Fire { node, at, timer: timer.to_owned() }
        }
        ["deliver", from, to, ref rest @ ..] => {
            let (name, times) = match *rest {
                [] => (None, 1),
                [one] => count(one).map_or((Some(one), 1), |times| (None, times)),
                [name, times] => (Some(name), count(times).ok_or_else(|| format!("`{times}` is not a number"))?),
                _ => return Err("expected deliver FROM TO [NAME] [COUNT]".to_owned()),
            };
            ScriptCommand::Deliver { from: node(from)?, to: node(to)?, name: name.map(str::to_owned), count: times }
        }
        ["flush", ref names @ ..] => ScriptCommand::Flush(nodes(names)?),
        ["drop", from, to, ref rest @ ..] if rest.len() < 2 => {
            ScriptCommand::Drop { from: any(from)?, to: any(to)?, name: rest.first().map(|name| (*name).to_owned()) }
        }
        ["again", from, to, name, ref rest @ ..] if rest.len() < 2 => {
            let back = rest.first().map_or(Some(0), |text| text.parse().ok()).ok_or("expected a number")?;
            ScriptCommand::Again { from: node(from)?, to: node(to)?, name: name.to_owned(), back }
        }
        ["invoke", who, function, ref rest @ ..] => {
            let (client, at) = at(who)?;
            let (key, input) = match *rest {
                [] => (None, None),
                [key] => (Some(key), None),
                [key, input] => (Some(key), Some(input)),
                _ => return Err("expected invoke CLIENT FUNCTION [KEY] [INPUT], INPUT without spaces".to_owned()),
            };
            let key = key.filter(|key| *key != "-").map(str::to_owned);
            let input = input.map_or(Ok(serde_json::Value::Null), serde_json::from_str);
            let input = input.map_err(|error| format!("the input is not JSON: {error}"))?;
            if cluster.role(client) == Role::Admin {
                check_servers(function, &input, cluster)?;
            }
            let (function, level) = function.split_once(':').map_or((function, None), |(f, level)| (f, Some(level)));
            let (function, level) = (function.to_owned(), level.map(str::to_owned));
            ScriptCommand::Invoke { client, at, function, level, key, input }
        }
        ["hold", name] => ScriptCommand::Hold(node(name)?),
        ["sync", name] => ScriptCommand::Sync { node: node(name)?, count: usize::MAX },
        ["sync", name, times] => {
            let count = count(times).ok_or_else(|| format!("`{times}` is not a number"))?;
            ScriptCommand::Sync { node: node(name)?, count }
        }
        ["crash", name] => ScriptCommand::Crash(node(name)?),
        ["start", name] => ScriptCommand::Start(node(name)?),
        ["wipe", name] => ScriptCommand::Wipe(node(name)?),
        ["rot", name] => ScriptCommand::Rot(node(name)?),
        ["wait", time, ref names @ ..] => {
            let ns = u64::try_from(duration(time)?.as_nanos()).unwrap_or(u64::MAX);
            ScriptCommand::Wait { ns, nodes: nodes(names)? }
        }
        _ => return Err(format!("unknown command `{}`", words.join(" "))),
    })
}

/// Checks that the system has the operations that clients call.
fn check_operations(system: &dyn System, options: &[(String, String)], lines: &[Line]) -> Result<(), String> {
    let promises = system.about().promises(options);
    let models = promises.iter().filter_map(|promise| models::find(promise.model));
    let mut known: Vec<&str> = models.flat_map(|model| model.functions.iter().map(|function| function.name)).collect();
    // The included stores work on one key at a time.
    known.retain(|function| !causet_checkers::history::is_joint(function));
    if known.is_empty() {
        return Ok(());
    }
    known.extend(ADMINISTRATION);
    known.dedup();
    let levels: Vec<&str> = promises.iter().filter_map(|promise| promise.level).collect();
    for line in lines {
        let Line::Do { text, command: ScriptCommand::Invoke { function, level, .. } } = line else { continue };
        if !known.contains(&function.as_str()) {
            return Err(format!("`{text}`: {}", no_such("operation", function, known)));
        }
        if let Some(level) = level.as_deref().filter(|level| !levels.contains(level)) {
            return Err(format!("`{text}`: {}", no_such("consistency level", level, levels)));
        }
    }
    Ok(())
}

/// Checks that an administrator's operation names existing servers (spare ones included), numbered from 0.
fn check_servers(function: &str, input: &serde_json::Value, cluster: Cluster) -> Result<(), String> {
    let named = match (function, input) {
        ("members", serde_json::Value::Array(servers)) => &servers[..],
        ("members", _) => return Err("expected invoke CLIENT members - [SERVER,…]".to_owned()),
        ("transfer", server) => std::slice::from_ref(server),
        _ => return Ok(()),
    };
    let there = |server: &serde_json::Value| server.as_u64().is_some_and(|number| number < cluster.servers.into());
    match named.iter().find(|server| !there(server)) {
        Some(server) => Err(format!("unknown server {server}: expected 0 to {}", cluster.servers - 1)),
        None => Ok(()),
    }
}
