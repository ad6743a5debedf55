//! Plays a script: runs the nodes without randomness, and only the events in the script occur.

use super::{Line, Script, ScriptCommand};
use crate::judge::{Judgement, judge};
use causet_checkers::Shrink;
use causet_checkers::history::Value;
use causet_report::outcome::{Answer, ScriptStep};
use causet_systems::node::host::{ClockReading, Environment, HALT, Host, HostInput, NewWrite, Parcel, Stepped};
use causet_systems::node::record::{Incarnation, Recording, note_text};
use causet_systems::node::{
    ClientOperation, Cluster, Field, NodeId, Note, Response, Role, Setup, System, Timer, never_successful,
};
use causet_systems::sim::Disk;

/// The result of a script.
#[derive(Debug)]
pub struct Played {
    /// The lines of the script, with the events that each caused.
    pub steps: Vec<ScriptStep>,
    /// The results of the checks.
    pub judgement: Judgement,
    /// The lines that could not be executed, for example because a timer is not set or a message does not exist.
    pub idle: Vec<String>,
}

impl Played {
    /// The script, with the events indented below each line.
    pub fn text(&self) -> String {
        let step = |ScriptStep { line, events }: &ScriptStep| {
            let events: String = events.iter().map(|event| format!("    {event}\n")).collect();
            format!("{line}\n{events}")
        };
        self.steps.iter().map(step).collect()
    }
}

/// The maximum number of messages that one `flush` delivers, since a system may send messages without end.
const MOST: usize = 10_000;

/// How far the clocks of nodes may differ from the true time, unless a script waits on only some of them.
const UNCERTAINTY: u64 = 5_000_000;

/// A node's clock and disk.
#[derive(Default)]
struct Machine {
    clock: u64,
    disk: Disk,
    /// The blobs that are being read, with their content at the begin.
    loads: Vec<(String, Option<Vec<u8>>)>,
    holds: bool,
}

/// The environment of the nodes: nothing moves unless the script says so.
struct Stage {
    cluster: Cluster,
    machines: Vec<Machine>,
    /// Messages in transit, oldest first.
    flying: Vec<Parcel>,
    /// Messages of the current step go to this server instead.
    redirect: Option<NodeId>,
    now: u64,
    steps: Vec<ScriptStep>,
}

impl Stage {
    fn line(&mut self, text: &str) {
        self.steps.push(ScriptStep { line: text.to_owned(), events: Vec::new() });
    }

    fn say(&mut self, what: impl FnOnce() -> String) {
        // What happens before the first line, when all nodes start, is not part of the script.
        if let Some(step) = self.steps.last_mut() {
            step.events.push(what());
        }
    }
}

impl Environment for Stage {
    fn clocks(&self, node: NodeId) -> ClockReading {
        let now = self.machines[node.index()].clock;
        ClockReading { true_ns: self.now, local_ns: now as i64, now, elapsed: now, uncertainty: UNCERTAINTY }
    }

    fn send(&mut self, parcel: Parcel) {
        let to = self.redirect.unwrap_or(parcel.to);
        self.flying.push(Parcel { to, ..parcel });
    }

    /// Timers expire when the script says so, whatever their deadline is.
    fn set_timer(&mut self, _: NodeId, _: Timer, _: u64, _: u64) {}

    fn write(&mut self, by: Incarnation, write: NewWrite) {
        self.machines[by.node.index()].disk.write(write, false);
    }

    fn load_blob(&mut self, by: Incarnation, name: String) {
        let of = &mut self.machines[by.node.index()];
        let bytes = of.disk.load_blob(&name).map(<[u8]>::to_vec);
        of.loads.push((name, bytes));
    }

    fn noted(&mut self, node: NodeId, note: &Note) {
        let name = self.cluster.name(node);
        if let (HALT, [(_, Field::Word(why))]) = (note.name, &note.fields[..]) {
            self.say(|| format!("{name} halts: {why}"));
        } else if self.cluster.role(node) == Role::Server {
            let cluster = self.cluster;
            self.say(|| format!("  {name}: {}", note_text(cluster, note)));
        }
    }

    fn completed(&mut self, client: NodeId, outcome: &Response) {
        let name = self.cluster.name(client);
        self.say(|| match outcome {
            Response::Ok(value) => format!("{name}: {value}"),
            Response::Fail => format!("{name}: failed"),
            Response::Unknown => format!("{name}: unknown"),
        });
    }
}

/// Runs nodes step by step.
struct Player<'a> {
    host: Host<'a>,
    stage: Stage,
    arrived: Vec<Parcel>,
    /// The number of violated invariants that the script shows.
    shown: usize,
}

/// Plays a script with or without its known bug, and then checks the history and the invariants.
pub fn play(script: &Script, with_mutant: bool, shrink: Shrink) -> Played {
    let mutant = script.mutant.filter(|_| with_mutant);
    let setup = Setup { me: NodeId(0), cluster: script.cluster, mutant, options: script.options.clone() };
    let mut player = Player::new(script.system, setup);
    let mut idle = Vec::new();
    for line in &script.lines {
        match line {
            Line::Text(text) => player.stage.line(text),
            Line::Do { text, command } => {
                player.stage.line(text);
                if let Err(why) = player.act(command) {
                    player.stage.say(|| format!("nothing: {why}"));
                    idle.push(format!("{text}: {why}"));
                }
            }
        }
    }
    let Player { host, mut stage, .. } = player;
    let judgement = judged(script, &mut stage, host, shrink);
    Played { steps: stage.steps, judgement, idle }
}

/// Checks the whole run and lists the violations.
fn judged(script: &Script, stage: &mut Stage, host: Host<'_>, shrink: Shrink) -> Judgement {
    let failing = || never_successful(host.operations().performed(), 0, script.cluster);
    let liveness = script.progress.then(|| failing().map_or(Ok(()), Err));
    let observed = host.finish(stage, liveness);
    let mut judgement = judge(script.system, &observed, shrink);
    // Without operations of clients, a script shows only how the servers behave.
    judgement.results.retain(|result| result.answer != Answer::Empty);
    stage.line("judge");
    if judgement.wrong.is_empty() {
        stage.say(|| "✓ nothing is wrong".to_owned());
    }
    for (_, property, detail) in &judgement.wrong {
        stage.say(|| format!("✗ {property}: {detail}"));
    }
    judgement
}

impl<'a> Player<'a> {
    /// Starts all nodes.
    fn new(system: &'a dyn System, setup: Setup) -> Self {
        let cluster = setup.cluster;
        let stage = Stage {
            cluster,
            machines: cluster.nodes().map(|_| Machine::default()).collect(),
            flying: Vec::new(),
            redirect: None,
            now: 1_000_000,
            steps: Vec::new(),
        };
        let host = Host::new(system, setup, 1, Recording::Full);
        let mut player = Self { host, stage, arrived: Vec::new(), shown: 0 };
        for node in cluster.nodes() {
            player.start(node);
        }
        player
    }

    fn machine(&mut self, node: NodeId) -> &mut Machine {
        &mut self.stage.machines[node.index()]
    }

    fn start(&mut self, node: NodeId) {
        let found = self.machine(node).disk.found();
        self.tick(node);
        let stepped = self.host.start(&mut self.stage, node, found);
        self.after(node, stepped);
    }

    fn crash(&mut self, node: NodeId) {
        self.host.crash(&self.stage, node);
        let Machine { clock, mut disk, .. } = std::mem::take(self.machine(node));
        disk.lose_cache();
        *self.machine(node) = Machine { clock, disk, ..Machine::default() };
    }

    fn act(&mut self, command: &ScriptCommand) -> Result<(), String> {
        match command {
            ScriptCommand::Fire { node, at, timer } => {
                let set = self.host.timers(*node).into_iter().find(|(set, _)| set.name == timer);
                let (timer, number) = set.ok_or("the timer is not set")?;
                self.step(*node, *at, &HostInput::Timer { timer, number });
            }
            ScriptCommand::Deliver { from, to, name, count } => {
                let wanted = |message: &Parcel| {
                    message.from == *from && message.to == *to && name.as_ref().is_none_or(|name| name == message.name)
                };
                // Deliver only the messages that are in transit now, not their consequences.
                let there = self.stage.flying.iter().filter(|message| wanted(message)).count();
                if there == 0 {
                    return Err("no such message is in transit".to_owned());
                }
                for _ in 0..there.min(*count) {
                    if let Some(at) = self.stage.flying.iter().position(wanted) {
                        self.deliver(at);
                    }
                }
            }
            ScriptCommand::Flush(nodes) => {
                let among = |node: &NodeId| nodes.is_empty() || nodes.contains(node);
                for _ in 0..MOST {
                    let next = self.stage.flying.iter().position(|message| among(&message.from) && among(&message.to));
                    let Some(at) = next else { return Ok(()) };
                    self.deliver(at);
                }
            }
            ScriptCommand::Drop { from, to, name } => self.stage.flying.retain(|message| {
                from.is_some_and(|from| from != message.from)
                    || to.is_some_and(|to| to != message.to)
                    || name.as_ref().is_some_and(|name| name != message.name)
            }),
            ScriptCommand::Again { from, to, name, back } => {
                let same = |message: &&Parcel| (message.from, message.to, message.name) == (*from, *to, &**name);
                let last = self.arrived.iter().rev().filter(same).nth(*back);
                let message = last.ok_or("no such message has arrived before")?.clone();
                self.arrive(message);
            }
            ScriptCommand::Invoke { client, at, function, level, key, input } => {
                let key = key.as_deref().map(Value::str);
                let operation = ClientOperation::new(function.clone(), key, value(input));
                self.invoke(*client, *at, ClientOperation { level: level.clone().map(Into::into), ..operation })?;
            }
            ScriptCommand::Hold(node) => self.machine(*node).holds = true,
            ScriptCommand::Sync { node, count } => {
                self.machine(*node).holds = *count < usize::MAX;
                self.sync(*node, *count);
                self.load(*node);
            }
            ScriptCommand::Crash(node) => self.crash(*node),
            ScriptCommand::Start(node) if self.host.is_up(*node) => {
                return Err("the node is already running".to_owned());
            }
            ScriptCommand::Start(node) => self.start(*node),
            ScriptCommand::Wipe(node) if self.host.is_up(*node) => return Err("the node is running".to_owned()),
            ScriptCommand::Wipe(node) => drop(self.machine(*node).disk.wipe()),
            ScriptCommand::Rot(node) => {
                let rots = self.machine(*node).disk.rot_blobs();
                return if rots { Ok(()) } else { Err("the disk has no blobs".to_owned()) };
            }
            ScriptCommand::Wait { ns, nodes } => self.wait(*ns, nodes),
        }
        Ok(())
    }

    /// Time passes on the clocks of these nodes, or of all if there are none.
    fn wait(&mut self, ns: u64, nodes: &[NodeId]) {
        self.stage.now += ns;
        for node in self.stage.cluster.nodes().filter(|node| nodes.is_empty() || nodes.contains(node)) {
            self.machine(node).clock += ns;
        }
    }

    fn deliver(&mut self, at: usize) {
        let message = self.stage.flying.remove(at);
        self.arrive(message);
    }

    fn arrive(&mut self, message: Parcel) {
        let cluster = self.stage.cluster;
        let (from, to) = (message.from, message.to);
        let down = if self.host.is_up(to) { "" } else { " (down)" };
        self.stage.say(|| format!("{} → {} {}{down}", cluster.name(from), cluster.name(to), message.name));
        if self.host.is_up(to) {
            self.step(to, None, &HostInput::Message(message.clone()));
            self.arrived.push(message);
        }
    }

    fn invoke(&mut self, client: NodeId, at: Option<NodeId>, operation: ClientOperation) -> Result<(), String> {
        self.stage.now += 1_000;
        let cluster = self.stage.cluster;
        let call = if !self.host.operations().is_busy(client) {
            self.host.call(client, operation, self.stage.now)
        } else if cluster.role(client) == Role::Admin {
            // The administrator is not a process of the history, so it may abandon a request for a new one.
            HostInput::Invoke { operation, process: cluster.name(client).to_string() }
        } else {
            return Err("the client's previous operation is still pending".to_owned());
        };
        self.step(client, at, &call);
        Ok(())
    }

    /// Completes the oldest writes of a node.
    fn sync(&mut self, node: NodeId, count: usize) {
        for _ in 0..count {
            let disk = &mut self.machine(node).disk;
            let Some(barrier) = disk.next_write() else { return };
            disk.sync(barrier, None);
            self.step(node, None, &HostInput::Durable(barrier));
        }
    }

    fn tick(&mut self, node: NodeId) {
        self.stage.now += 1_000;
        self.machine(node).clock += 1_000;
    }

    /// Runs one step. Messages of a client go to `to` if it is set.
    fn step(&mut self, node: NodeId, to: Option<NodeId>, input: &HostInput) {
        self.tick(node);
        self.stage.redirect = to;
        let stepped = self.host.step(&mut self.stage, node, input);
        self.stage.redirect = None;
        self.after(node, stepped);
    }

    /// Shows the invariants that the step has violated, and completes its writes and reads unless the disk is stopped.
    fn after(&mut self, node: NodeId, stepped: Stepped) {
        for (broken, ..) in &self.host.broken()[self.shown..] {
            self.stage.say(|| format!("✗ {}: {}", broken.invariant, broken.detail));
        }
        self.shown = self.host.broken().len();
        match stepped {
            Stepped::Ignored => return,
            Stepped::Halted => return self.crash(node),
            Stepped::Done => {}
        }
        if !self.machine(node).holds && self.machine(node).disk.next_write().is_some() {
            self.sync(node, usize::MAX);
        }
        self.load(node);
    }

    /// Completes the reads of blobs, unless the disk is stopped.
    fn load(&mut self, node: NodeId) {
        if self.machine(node).holds {
            return;
        }
        for (name, bytes) in std::mem::take(&mut self.machine(node).loads) {
            self.step(node, None, &HostInput::Blob { name, bytes });
        }
    }
}

fn value(json: &serde_json::Value) -> Value {
    match json {
        serde_json::Value::Bool(truth) => Value::Bool(*truth),
        serde_json::Value::Number(number) => number.as_i64().map_or(Value::Nil, Value::Int),
        serde_json::Value::String(text) => Value::str(text),
        serde_json::Value::Array(items) => Value::list(items.iter().map(value)),
        serde_json::Value::Object(fields) => {
            Value::map(fields.iter().map(|(name, field)| (Value::str(name), value(field))))
        }
        serde_json::Value::Null => Value::Nil,
    }
}
