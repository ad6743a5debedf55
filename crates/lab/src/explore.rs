//! Exhaustive exploration: runs a small configuration in every order of its messages and calls.
//!
//! Random schedules rarely produce an order that needs several rare events in a row. A configuration with three servers,
//! two clients and a few operations has few enough orders to try them all. The search goes from short runs to long ones,
//! so the first violation that it finds is a shortest one. It comes as a script.
//!
//! A run is continued only if it leads to a new state. Two states are equal if all nodes are in the same state, the same
//! messages are on the way, and the clients have called the same operations with the same responses. Everything that can
//! follow is then the same, since a node's step depends only on its state, its clock and its input. A node can write its
//! state ([`Process::write_state`](causet_systems::node::Process::write_state)); otherwise, all inputs that it has processed identify it.
//! That distinguishes more states than there are. Of two operations, the state contains whether one ended before the other
//! began, as a history does, and not how many steps were between them.
//!
//! What is left out: at most one timer expires after the start, and otherwise no time passes. Clients call only as many of
//! the servers as there are clients. An invariant that compares with earlier steps may miss what happened before two runs became
//! equal. Messages between two servers arrive in the order in which they were sent. Messages between clients and servers, and
//! those of a server to itself, arrive at once: a delay would only make more operations concurrent. Writes are durable at the
//! end of the step. These are the rules of a network and of disks that work; `--seeds` with faults tries the others.

mod nodes;
#[cfg(test)]
mod tests;

use super::judge::judge;
use causet_checkers::Shrink;
use causet_checkers::budget::Stop;
use causet_formats::json_text;
use causet_systems::node::host::Observed;
use causet_systems::node::{
    AnyNode, AnyWatch, ClientOperation, ClockRules, Cluster, Draw, Mutant, NodeId, Note, Performed, Random, Response,
    Role, Setup, System, Workload,
};
use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};
use nodes::{Done, Id, Input, Nodes, Step, hash};
use std::fmt::Write as _;

/// How many timers of servers and clients may expire in a run.
const TIMERS: u8 = 1;
/// The maximum number of messages that arrive at once after a step.
const MOST_AT_ONCE: usize = 1000;
/// The time on all clocks at the start.
const START: u64 = 1_000_000;
/// The maximum number of timers that expire until the servers have settled.
const MOST_BEFORE: usize = 60;

/// A small configuration, and which runs of it to try.
#[derive(Clone)]
pub struct Exploration {
    /// The system.
    pub system: &'static dyn System,
    /// The enabled known bug, if any.
    pub mutant: Option<&'static Mutant>,
    /// The options of the system, as names and values.
    pub options: Vec<(String, String)>,
    /// The nodes.
    pub cluster: Cluster,
    /// The operations that the clients call, in turns.
    pub workload: &'static Workload,
    /// The total number of operations.
    pub operations: u64,
    /// The seed of the operations.
    pub seed: u64,
    /// The maximum number of steps. A step is a message that arrives at another server, a call, an expired timer, or a
    /// fault.
    pub steps: usize,
    /// How many servers may crash and restart.
    pub crashes: u8,
    /// How often all messages on the way from one server to another may be lost.
    pub losses: u8,
}

/// The result of an exploration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explored {
    /// The number of steps up to which all runs were tried.
    pub steps: usize,
    /// The number of different states.
    pub states: u64,
    /// The number of runs; each leads to a state, some to a known one.
    pub runs: u64,
    /// Whether any operation has returned. Otherwise only invariants were checked.
    pub returned: bool,
    /// Whether no run can be continued.
    pub complete: bool,
    /// A shortest run that violates a property, as a script.
    pub found: Option<String>,
}

/// A step of a run.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Choice {
    /// The message at this position among those on the way arrives.
    Deliver(usize),
    /// A client calls its next operation, and sends it to this server first.
    Call(NodeId, Id, NodeId),
    /// A timer expires at its deadline.
    Expire(NodeId, &'static str, u64),
    Restart(NodeId),
    Lose(NodeId, NodeId),
}

/// What happened in a run.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// A step of a node, by its position among all that were performed.
    Step(Id),
    Lost(NodeId, NodeId),
}

/// An operation in a run. Time counts how often a call has followed a return, from 1: nothing else about the order of
/// calls and returns matters. 0 means not yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Called {
    call: u16,
    end: u16,
    /// The position of the response, from 1.
    response: Id,
}

/// The state of the cluster and its clients.
#[derive(Clone, Hash)]
struct State {
    nodes: Box<[Id]>,
    /// The messages on the way, by link; those of a link in the order in which they were sent.
    flying: Vec<Id>,
    operations: Box<[Called]>,
    clock: u64,
    timers: u8,
    crashes: u8,
    losses: u8,
}

/// A run, and the state that it leads to.
#[derive(Clone)]
struct Run {
    state: State,
    events: Vec<Event>,
}

/// Tries all runs, from short ones to long ones. Calls `progress` with the number of steps up to which all runs were
/// tried. Ends early when `stop` is set.
///
/// # Errors
/// The servers do not settle before the first operation.
pub fn explore(of: &Exploration, stop: &Stop, progress: impl Fn(u64)) -> Result<Explored, String> {
    if (of.system.about().clock_rules)(of.mutant) != ClockRules::default() {
        return Err("the exhaustive search does not check logical clocks; use --seeds".to_owned());
    }
    let (mut search, start) = Search::new(of)?;
    Ok(search.explore(start, stop, progress))
}

/// What is known during a search.
struct Search<'a> {
    of: &'a Exploration,
    setup: Setup,
    nodes: Nodes<'a>,
    /// What happens until the servers have settled.
    before: Vec<Event>,
    /// The histories that were checked, and whether they are correct.
    judged: HashMap<Box<[Called]>, bool>,
}

impl<'a> Search<'a> {
    /// Starts the nodes, and lets the servers settle: elect a leader, for example.
    fn new(of: &'a Exploration) -> Result<(Self, Run), String> {
        let setup = Setup { me: NodeId(0), cluster: of.cluster, mutant: of.mutant, options: of.options.clone() };
        let mut random = Random::stream(of.seed, "workload");
        let operation = |unique| {
            let client = ((unique - 1) % u64::from(of.cluster.clients.max(1))) as u16;
            let mut draw = Draw { random: &mut random, client, unique, keys: 1 };
            (NodeId(of.cluster.servers + client), (of.workload.next)(&mut draw))
        };
        let plan: Vec<(NodeId, ClientOperation)> = (1..=of.operations).map(operation).collect();
        let state = State {
            nodes: of.cluster.nodes().map(|node| node.0.into()).collect(),
            flying: Vec::new(),
            operations: vec![Called::default(); plan.len()].into(),
            clock: START,
            timers: TIMERS,
            crashes: of.crashes,
            losses: of.losses,
        };
        let mut run = Run { state, events: Vec::new() };
        let nodes = Nodes::new(of, setup.clone(), plan);
        let mut search = Self { of, setup, nodes, before: Vec::new(), judged: HashMap::new() };
        for node in of.cluster.nodes() {
            search.input(&mut run, node, Input::Start);
        }
        for _ in 0..MOST_BEFORE {
            search.arrive(&mut run, |_| true);
            if search.unsettled(&run).is_none() {
                search.before = std::mem::take(&mut run.events);
                return Ok((search, run));
            }
            // Only the timers of the first server expire, so it becomes the leader.
            let timers = search.nodes.states[run.state.nodes[0] as usize].timers.clone();
            let Some((name, deadline)) = timers.into_iter().min_by_key(|(_, deadline)| *deadline) else { break };
            search.expire(&mut run, NodeId(0), name, deadline);
        }
        Err(format!("the servers do not settle: {}", search.unsettled(&run).unwrap_or_default()))
    }

    /// What the servers still have to do before they have settled.
    fn unsettled(&self, run: &Run) -> Option<String> {
        let last = |server: NodeId| {
            let of_server = self.servers(run).filter(|(node, ..)| *node == server);
            of_server.last().map(|(node, process, _)| (node, process))
        };
        let live: Vec<_> = self.of.cluster.servers().filter_map(last).collect();
        self.watch(run).0.unsettled(&live)
    }

    fn explore(&mut self, start: Run, stop: &Stop, progress: impl Fn(u64)) -> Explored {
        let mut explored = Explored::default();
        let mut known: HashSet<u64> = HashSet::new();
        let mut level = vec![start];
        while explored.steps < self.of.steps && !level.is_empty() {
            progress(explored.steps as u64);
            let mut next = Vec::new();
            for run in level {
                if stop.raised().is_some() {
                    return explored;
                }
                for choice in self.choices(&run.state) {
                    explored.runs += 1;
                    let longer = self.take(&run, choice);
                    if known.insert(hash(&longer.state)) {
                        self.judge(&longer.state.operations);
                        next.push(longer);
                    }
                }
            }
            explored.states += next.len() as u64;
            explored.returned |= next.iter().any(|run| run.state.operations.iter().any(|of| of.end > 0));
            let wrong = next.iter().find(|run| stop.raised().is_some() || self.is_wrong(run));
            if stop.raised().is_some() {
                return explored;
            }
            if let Some(run) = wrong {
                explored.found = Some(self.script(run, explored.steps + 1));
                return explored;
            }
            explored.steps += 1;
            level = next;
        }
        explored.complete = level.iter().all(|run| self.choices(&run.state).is_empty());
        explored
    }

    /// All steps that are possible in a state.
    fn choices(&self, state: &State) -> Vec<Choice> {
        let cluster = self.of.cluster;
        let link = |at: usize| self.nodes.messages[state.flying[at] as usize].link();
        let links: Vec<usize> = (0..state.flying.len()).filter(|at| *at == 0 || link(*at) != link(*at - 1)).collect();
        let mut choices: Vec<Choice> = links.iter().map(|at| Choice::Deliver(*at)).collect();
        for client in cluster.clients() {
            if let Some((operation, Called { call: 0, .. })) = self.current(state, client) {
                // Servers are alike, apart from the leader: as many as there are clients are enough.
                let servers = cluster.servers().take(cluster.clients.into());
                choices.extend(servers.map(|server| Choice::Call(client, operation, server)));
            }
        }
        if state.timers > 0 {
            for node in cluster.nodes() {
                let timers = &self.nodes.states[state.nodes[node.index()] as usize].timers;
                choices.extend(timers.iter().map(|(name, deadline)| Choice::Expire(node, name, *deadline)));
            }
        }
        if state.crashes > 0 {
            choices.extend(cluster.servers().map(Choice::Restart));
        }
        if state.losses > 0 {
            choices.extend(links.into_iter().map(link).map(|(from, to)| Choice::Lose(from, to)));
        }
        choices
    }

    /// The first operation of a client that has not ended.
    fn current(&self, state: &State, client: NodeId) -> Option<(Id, Called)> {
        let all = self.nodes.plan.iter().zip(&state.operations).zip(0..);
        all.filter(|(((of, _), _), _)| *of == client)
            .map(|((_, called), number)| (number, *called))
            .find(|(_, called)| called.response == 0)
    }

    /// Continues a run by a step and everything that follows at once.
    fn take(&mut self, run: &Run, choice: Choice) -> Run {
        let mut run = run.clone();
        match choice {
            Choice::Deliver(at) => self.deliver(&mut run, at),
            Choice::Call(client, operation, server) => {
                let now = run.state.now();
                let ended = run.state.operations.iter().any(|of| of.end == now);
                run.state.operations[operation as usize].call = now + u16::from(ended);
                self.input(&mut run, client, Input::Call(operation, server));
            }
            Choice::Expire(node, name, deadline) => {
                run.state.timers -= 1;
                self.expire(&mut run, node, name, deadline);
            }
            Choice::Restart(node) => {
                run.state.crashes -= 1;
                self.input(&mut run, node, Input::Start);
            }
            Choice::Lose(from, to) => {
                run.state.losses -= 1;
                run.state.flying.retain(|id| self.nodes.messages[*id as usize].link() != (from, to));
                run.events.push(Event::Lost(from, to));
            }
        }
        let cluster = self.of.cluster;
        let server = |node| cluster.role(node) == Role::Server;
        self.arrive(&mut run, |(from, to)| from == to || !server(from) || !server(to));
        // The sort is stable: the order of the messages on a link counts.
        run.state.flying.sort_by_key(|id| self.nodes.messages[*id as usize].link());
        run
    }

    /// A node processes an input, and its disk completes what it writes and reads.
    fn input(&mut self, run: &mut Run, node: NodeId, input: Input) {
        let state = &mut run.state;
        let mut input = Some(input);
        while let Some(next) = input {
            let id = self.nodes.step(Step { before: state.nodes[node.index()], clock: state.clock, input: next });
            run.events.push(Event::Step(id));
            let done = &self.nodes.done[id as usize];
            let after = &self.nodes.states[done.after as usize];
            // If no timer may expire any more, it does not matter which are set.
            state.nodes[node.index()] = if state.timers > 0 { done.after } else { after.untimed };
            state.flying.extend(&done.sent);
            input = after.disk.then_some(Input::Disk);
            if let Some(response) = done.response
                && let Some((operation, Called { call: 1.., .. })) = self.current(state, node)
            {
                let unknown = self.nodes.responses[response as usize] == Response::Unknown;
                let now = state.now();
                let called = &mut state.operations[operation as usize];
                (called.response, called.end) = (response + 1, if unknown { 0 } else { now });
            }
        }
    }

    /// The message at this position arrives.
    fn deliver(&mut self, run: &mut Run, at: usize) {
        let message = run.state.flying.remove(at);
        let (_, to) = self.nodes.messages[message as usize].link();
        self.input(run, to, Input::Message(message));
    }

    /// The messages on some links arrive, also those that are sent meanwhile, oldest first.
    fn arrive(&mut self, run: &mut Run, which: impl Fn((NodeId, NodeId)) -> bool) {
        for _ in 0..MOST_AT_ONCE {
            let mut links = run.state.flying.iter().map(|id| self.nodes.messages[*id as usize].link());
            let Some(at) = links.position(&which) else { break };
            self.deliver(run, at);
        }
    }

    /// The clocks reach the deadline of a timer, and it expires.
    fn expire(&mut self, run: &mut Run, node: NodeId, name: &'static str, deadline: u64) {
        // Scripts wait for whole milliseconds.
        run.state.clock += deadline.saturating_sub(run.state.clock).next_multiple_of(1_000_000);
        self.input(run, node, Input::Timer(name));
    }

    /// The steps of the servers in a run, from the start on.
    fn servers<'b>(&'b self, run: &'b Run) -> impl Iterator<Item = (NodeId, &'b dyn AnyNode, &'b [Note])> {
        self.before.iter().chain(&run.events).filter_map(|event| {
            let Event::Step(id) = event else { return None };
            let done = &self.nodes.done[*id as usize];
            let (process, notes) = done.server.as_ref()?;
            Some((self.nodes.states[done.after as usize].node, &**process, &**notes))
        })
    }

    /// Checks the invariants. Returns whether one is violated.
    fn watch(&self, run: &Run) -> (Box<dyn AnyWatch>, bool) {
        let mut watch = self.of.system.watch(&self.setup);
        let mut broken = false;
        for (node, process, notes) in self.servers(run) {
            broken |= watch.after(node, process, &notes.iter().collect::<Vec<_>>()).is_err();
        }
        (watch, broken)
    }

    /// Whether a run violates a property. Its history has been judged.
    fn is_wrong(&self, run: &Run) -> bool {
        let panicked = |event: &Event| matches!(event, Event::Step(id) if self.nodes.done[*id as usize].panicked);
        self.judged.get(&run.state.operations) == Some(&false) || run.events.iter().any(panicked) || self.watch(run).1
    }

    /// Checks a history, unless it is known.
    fn judge(&mut self, operations: &[Called]) {
        if self.judged.contains_key(operations) {
            return;
        }
        let mut performed: Vec<Performed> = Vec::new();
        let called = self.nodes.plan.iter().zip(operations).filter(|(_, called)| called.call > 0);
        for ((client, operation), called) in called {
            let response = called.response.checked_sub(1).map(|at| self.nodes.responses[at as usize].clone());
            let pending = performed.iter().filter(|of| of.client == *client && of.return_ns.is_none()).count();
            performed.push(Performed {
                client: *client,
                // A client whose operation stays pending continues as a new process.
                process: format!("{}/{pending}", self.of.cluster.name(*client)),
                operation: operation.clone(),
                call_ns: 10 * u64::from(called.call),
                return_ns: (called.end > 0).then_some(10 * u64::from(called.end) + 5),
                outcome: response.unwrap_or(Response::Unknown),
                attempts: Vec::new(),
                span_id: 0,
            });
        }
        performed.sort_by_key(|of| of.call_ns);
        let options = self.of.options.clone();
        let observed = Observed { options, performed, broken: Vec::new(), liveness: None, record: None };
        let correct = judge(self.of.system, &observed, Shrink::Off).wrong.is_empty();
        self.judged.insert(operations.into(), correct);
    }

    /// The script of a run.
    fn script(&self, run: &Run, steps: usize) -> String {
        let of = self.of;
        let mut text = "# Found by trying all orders of messages and calls; the shortest wrong run, ".to_owned();
        let _ = writeln!(text, "steps after the start: {steps}.\nsystem {}", of.system.about().entry.id);
        if let Some(mutant) = of.mutant {
            let _ = writeln!(text, "mutant {}", mutant.id);
        }
        let _ = writeln!(text, "nodes {}\nclients {}", of.cluster.servers, of.cluster.clients);
        for (name, value) in &of.options {
            let _ = writeln!(text, "option {name}={value}");
        }
        let mut clock = START;
        let mut lines = |events: &[Event]| -> Vec<String> {
            events.iter().map(|event| self.lines(*event, &mut clock)).filter(|line| !line.is_empty()).collect()
        };
        let mut before = lines(&self.before);
        // Until the servers have settled, all messages arrive in the order in which they were sent.
        before.iter_mut().filter(|line| line.starts_with("deliver")).for_each(|line| "flush\n".clone_into(line));
        before.dedup();
        for part in [before, lines(&run.events)].iter().filter(|part| !part.is_empty()) {
            text.push('\n');
            text.push_str(&part.concat());
        }
        text
    }

    /// The lines of a script that make an event happen; none if it follows from the others.
    fn lines(&self, event: Event, clock: &mut u64) -> String {
        let name = |node| self.of.cluster.name(node);
        let Done { step, sent, .. } = match event {
            Event::Step(id) => &self.nodes.done[id as usize],
            Event::Lost(from, to) => return format!("drop {} {}\n", name(from), name(to)),
        };
        let before = &self.nodes.states[step.before as usize];
        let node = name(before.node);
        match step.input {
            Input::Start if before.by.is_some() => format!("crash {node}\nstart {node}\n"),
            Input::Start | Input::Disk => String::new(),
            Input::Message(id) => {
                let (from, to) = self.nodes.messages[id as usize].link();
                format!("deliver {} {}\n", name(from), name(to))
            }
            Input::Timer(timer) => {
                let passed = (step.clock - *clock) / 1_000_000;
                *clock = step.clock;
                let wait = if passed > 0 { format!("wait {passed}ms\n") } else { String::new() };
                let to = sent.first().filter(|_| self.of.cluster.role(before.node) == Role::Client);
                let to = to.map(|id| format!("@{}", name(self.nodes.messages[*id as usize].link().1)));
                format!("{wait}fire {node}{} {timer}\n", to.unwrap_or_default())
            }
            Input::Call(operation, server) => {
                let of = &self.nodes.plan[operation as usize].1;
                let level = of.level.as_ref().map_or_else(String::new, |level| format!(":{level}"));
                let key = of.key.as_ref().and_then(|key| key.as_str()).unwrap_or("-");
                // A script separates words by spaces; in compact JSON, they are only within strings.
                let input = json_text(&of.input).replace(' ', "\\u0020");
                format!("invoke {node}@{} {}{level} {key} {input}\n", name(server), of.function)
            }
        }
    }
}

impl State {
    /// The time of the last call.
    fn now(&self) -> u16 {
        self.operations.iter().map(|of| of.call).max().unwrap_or(0).max(1)
    }
}
