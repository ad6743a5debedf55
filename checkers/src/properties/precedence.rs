//! Derives which operations came before which others from the order of each session and from what reads returned, and
//! finds contradictions.
//!
//! If a read returned the value of a write, then every other write of the place that came before the read came before
//! that write too, and every one that came after the write came after the read. The consistency models differ in the
//! reads that have to fit one order ([`Demand`]). A. Bouajjani et al., "On Verifying Causal Consistency" (POPL 2017);
//! P. Gibbons and E. Korach, "Testing Shared Memories" (1997).
//!
//! Every session is a *lane*. What came before an operation is a prefix of each lane, so it is a vector clock.
//! O(operations · lanes) for each round; a contradiction usually shows in the first few.

use super::sessions::{Sessions, Touch};
use crate::budget::Meter;
use crate::order::Sort;
use crate::order::{Digraph, PackedLists};
use crate::verdict::CauseKind;
use std::collections::BTreeMap;

/// Marks the absence of a lane.
const NONE: u32 = u32::MAX;

/// The node that precedes all others: it wrote the initial values.
pub(super) const START: u32 = 0;

/// Why one operation came before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Why {
    /// Nothing comes before the initial values.
    Start,
    /// A process called the second one after the first one.
    Session,
    /// The second one read the value of the first one.
    Reads,
    /// Both are writes. The first one came before this read, which returned the value of the second one.
    Missed { read: u32 },
    /// The first one is a read. It returned the value of this write, which the second one replaced.
    Replaced { write: u32 },
}

/// One operation before another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Step {
    /// Steps from the same number on were derived later.
    limit: u32,
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) why: Why,
}

/// What a consistency model demands of reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Demand {
    /// Each read fits an order of what happened before it.
    Each,
    /// There is one order of all writes that decides what each read returns, among the writes that happened before it.
    Converge,
    /// The reads of each session fit one order of what happened before them.
    SessionCausal,
    /// The reads of each session fit one order of the writes, in which the writes of each session keep their order.
    Session,
    /// All reads fit one order.
    All,
}

struct Node {
    op: u32,
    lane: u32,
    place_in_lane: u32,
}

/// A read whose write is known.
struct Read {
    node: u32,
    place: u32,
    source: u32,
    session: u32,
    returned: bool,
}

/// The operations of a history as nodes of a graph.
pub(super) struct Precedence {
    nodes: Vec<Node>,
    lanes: usize,
    reads: Vec<Read>,
    /// The nodes that write, in order: a list for each place and lane.
    writes: PackedLists<u32>,
    /// By place: the numbers of its lists.
    writers: PackedLists<u32>,
    steps: Vec<Step>,
}

impl Precedence {
    /// With one node for each operation if they are `atomic`, else one for each read and write.
    pub(super) fn new(sessions: &Sessions, atomic: bool) -> Self {
        let touches = &sessions.touches;
        let mut observed = vec![false; sessions.writes.len()];
        touches.iter().filter(|touch| !touch.is_write).for_each(|touch| observed[touch.version as usize] = true);
        let mut made = Self {
            nodes: vec![Node { op: NONE, lane: NONE, place_in_lane: 0 }],
            lanes: 0,
            reads: Vec::new(),
            writes: PackedLists::default(),
            writers: PackedLists::default(),
            steps: Vec::new(),
        };
        let mut node_of = Vec::with_capacity(touches.len());
        for session in touches.chunk_by(|a, b| a.session == b.session) {
            let (mut last, mut main, mut length) = (START, NONE, 0);
            for operation in session.chunk_by(|a, b| a.op == b.op) {
                let mut before = last;
                let needed = operation.iter().any(|touch| !touch.is_write || observed[touch.version as usize]);
                let lane = match operation[0].returned {
                    true if main == NONE => {
                        main = made.lane();
                        main
                    }
                    true => main,
                    false if needed => made.lane(),
                    false => NONE,
                };
                let mut place_in_lane = if lane == main { length } else { 0 };
                for (at, touch) in operation.iter().enumerate() {
                    if at == 0 || !atomic {
                        let node = made.nodes.len() as u32;
                        made.nodes.push(Node { op: touch.op, lane, place_in_lane });
                        let why = if before == START { Why::Start } else { Why::Session };
                        made.steps.push(Step { limit: 0, from: before, to: node, why });
                        (before, place_in_lane) = (node, place_in_lane + 1);
                    }
                    node_of.push(made.nodes.len() as u32 - 1);
                }
                if operation[0].returned {
                    (last, length) = (before, place_in_lane);
                }
            }
        }
        made.connect(sessions, &node_of);
        made
    }

    fn lane(&mut self) -> u32 {
        self.lanes += 1;
        self.lanes as u32 - 1
    }

    fn connect(&mut self, sessions: &Sessions, node_of: &[u32]) {
        let mut writes: Vec<(u32, (u32, u32, u32))> = Vec::new();
        for (touch, &node) in sessions.touches.iter().zip(node_of) {
            let Node { lane, place_in_lane, .. } = self.nodes[node as usize];
            if touch.is_write {
                if lane != NONE {
                    writes.push((touch.place, (lane, place_in_lane, node)));
                }
                continue;
            }
            let source = sessions.writes[touch.version as usize].map_or(START, |write| node_of[write as usize]);
            if source != node {
                let &Touch { place, session, returned, .. } = touch;
                self.reads.push(Read { node, place, source, session, returned });
            }
        }
        writes.sort_unstable();
        writes.dedup();
        let mut lists = Vec::new();
        for list in writes.chunk_by(|(a, (a_lane, ..)), (b, (b_lane, ..))| (a, a_lane) == (b, b_lane)) {
            lists.push((list[0].0, self.writes.len() as u32));
            list.iter().for_each(|&(_, (.., node))| self.writes.push(node));
            self.writes.close();
        }
        self.writers = PackedLists::of_pairs(sessions.objects.len(), &lists);
    }

    /// The operation of a node.
    pub(super) fn op(&self, node: u32) -> u32 {
        self.nodes[node as usize].op
    }

    /// A proof that no order is as demanded: steps that together form a cycle, and the steps that they follow from.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn contradiction(&self, demand: Demand, meter: &mut Meter<'_>) -> Result<Option<Vec<Step>>, CauseKind> {
        let all: Vec<&Read> = self.reads.iter().collect();
        if !matches!(demand, Demand::SessionCausal | Demand::Session) {
            return self.cycle(&all, demand, meter);
        }
        for session in all.chunk_by(|a, b| a.session == b.session) {
            let (returned, pending): (Vec<&Read>, Vec<&Read>) = session.iter().partition(|read| read.returned);
            if let Some(found) = self.cycle(&returned, demand, meter)? {
                return Ok(Some(found));
            }
            // Nothing comes after an operation that never returned, so each of them ends the session.
            for last in pending.chunk_by(|a, b| self.op(a.node) == self.op(b.node)) {
                let before = returned.iter().filter(|read| read.node < last[0].node);
                let reads: Vec<&Read> = before.chain(last).copied().collect();
                if let Some(found) = self.cycle(&reads, demand, meter)? {
                    return Ok(Some(found));
                }
            }
        }
        Ok(None)
    }

    /// Pairs of operations of which the first precedes the second in any one order that fits the reads of some operations; nothing if there is no
    /// such order.
    pub(super) fn necessary(
        &self,
        counts: impl Fn(u32) -> bool,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Vec<(u32, u32)>>, CauseKind> {
        let reads: Vec<&Read> = self.reads.iter().filter(|read| counts(self.op(read.node))).collect();
        let (steps, cyclic) = self.derive(&reads, Demand::All, meter)?;
        let derived = steps.iter().filter(|step| step.from != START && step.why != Why::Session);
        Ok(cyclic.is_none().then(|| derived.map(|step| (self.op(step.from), self.op(step.to))).collect()))
    }

    /// A contradiction between these reads.
    fn cycle(&self, reads: &[&Read], demand: Demand, meter: &mut Meter<'_>) -> Result<Option<Vec<Step>>, CauseKind> {
        let (steps, cyclic) = self.derive(reads, demand, meter)?;
        Ok(cyclic.map(|graph| Proof::new(self.nodes.len(), steps).shortest(&graph)))
    }

    /// All steps that follow from these reads; or those up to the first cycle, with their graph.
    fn derive(
        &self,
        reads: &[&Read],
        demand: Demand,
        meter: &mut Meter<'_>,
    ) -> Result<(Vec<Step>, Option<Digraph>), CauseKind> {
        let mut steps = self.steps.clone();
        let sources = if demand == Demand::Session { reads } else { &self.reads.iter().collect::<Vec<_>>()[..] };
        let seen = sources.iter().filter(|read| read.source != START);
        steps.extend(seen.map(|read| Step { limit: 0, from: read.source, to: read.node, why: Why::Reads }));
        let mut round = 0;
        loop {
            let graph = Digraph::of_pairs(self.nodes.len(), steps.iter().map(|step| (step.from, step.to)));
            let order = graph.topological(1);
            meter.step((self.nodes.len() + steps.len()) as u64)?;
            if order.len() < self.nodes.len() {
                return Ok((steps, Some(graph)));
            }
            if demand == Demand::Converge && round == 1 {
                return Ok((steps, None));
            }
            let clocks = self.clocks(&graph, &order, meter)?;
            let known = steps.len();
            for read in reads {
                self.follow(read, demand, &clocks, &mut steps);
                meter.step(self.lanes as u64)?;
            }
            if steps.len() == known {
                return Ok((steps, None));
            }
            round += 1;
        }
    }

    /// What came before each node.
    fn clocks(&self, graph: &Digraph, order: &[u32], meter: &mut Meter<'_>) -> Result<Clocks, CauseKind> {
        let cells = self.nodes.len() * self.lanes;
        meter.hold(cells as u64 * 4)?;
        meter.step(cells as u64 / 8)?;
        let mut clocks = Clocks { lanes: self.lanes, counts: vec![0; cells] };
        let mut own = vec![0; self.lanes];
        for &node in order {
            own.copy_from_slice(clocks.of(node));
            let Node { lane, place_in_lane, .. } = self.nodes[node as usize];
            if lane != NONE {
                own[lane as usize] = own[lane as usize].max(place_in_lane + 1);
            }
            for (next, _) in graph.next(node, 1) {
                let next = &mut clocks.counts[next as usize * self.lanes..][..self.lanes];
                next.iter_mut().zip(&own).for_each(|(next, own)| *next = (*next).max(*own));
            }
        }
        Ok(clocks)
    }

    /// Whether one node came before another one.
    fn precedes(&self, clocks: &Clocks, first: u32, second: u32) -> bool {
        let Node { lane, place_in_lane, .. } = self.nodes[first as usize];
        first == START || lane != NONE && clocks.of(second)[lane as usize] > place_in_lane
    }

    /// Adds the steps that follow from a read and are not known yet.
    fn follow(&self, read: &Read, demand: Demand, clocks: &Clocks, steps: &mut Vec<Step>) {
        let limit = steps.len() as u32;
        let &Read { node, source, .. } = read;
        for writes in self.writers.get(read.place).iter().map(|&list| self.writes.get(list)) {
            let before = writes.partition_point(|&write| self.precedes(clocks, write, node));
            let latest = writes[..before].iter().rev().copied().find(|&write| write != source);
            if let Some(write) = latest.filter(|&write| write != node) {
                let wanted = match demand {
                    Demand::Each => self.precedes(clocks, source, write),
                    _ => source == START || !self.precedes(clocks, write, source),
                };
                if wanted {
                    steps.push(Step { limit, from: write, to: source, why: Why::Missed { read: node } });
                }
            }
            if demand == Demand::All {
                let after = writes.partition_point(|&write| !self.precedes(clocks, source, write));
                let next = writes[after..].iter().copied().find(|&write| write != node && write != source);
                if let Some(write) = next.filter(|&write| !self.precedes(clocks, node, write)) {
                    steps.push(Step { limit, from: node, to: write, why: Why::Replaced { write: source } });
                }
            }
        }
    }
}

/// By node: how many nodes of each lane came before it.
struct Clocks {
    lanes: usize,
    counts: Vec<u32>,
}

impl Clocks {
    fn of(&self, node: u32) -> &[u32] {
        &self.counts[node as usize * self.lanes..][..self.lanes]
    }
}

/// Finds the steps that a contradiction consists of.
struct Proof {
    nodes: usize,
    steps: Vec<Step>,
    /// Steps by their ends and their number.
    by_ends: Vec<(u32, u32, u32)>,
    /// By limit: the graph of the steps before it.
    graphs: BTreeMap<u32, Digraph>,
}

impl Proof {
    fn new(nodes: usize, steps: Vec<Step>) -> Self {
        let mut by_ends: Vec<_> = (0..).zip(&steps).map(|(at, step)| (step.from, step.to, at)).collect();
        by_ends.sort_unstable();
        Self { nodes, steps, by_ends, graphs: BTreeMap::new() }
    }

    /// A short cycle of all steps, and what it follows from.
    fn shortest(mut self, graph: &Digraph) -> Vec<Step> {
        /// The maximum number of steps to search from.
        const TRIED: usize = 16;
        let every: Vec<u32> = (0..self.nodes as u32).collect();
        let mut component = vec![false; self.nodes];
        graph.components(&every, 1).swap_remove(0).iter().for_each(|&node| component[node as usize] = true);
        let inside = |step: &&Step| component[step.from as usize] && component[step.to as usize];
        // Every cycle has a step that is not from the order of a session.
        let tried =
            self.steps.iter().rev().filter(inside).filter(|step| !matches!(step.why, Why::Session | Why::Start));
        let cycles = tried.take(TRIED).filter_map(|step| Some((graph.path(step.to, step.from, 1)?, *step)));
        let (path, step) = cycles.min_by_key(|(path, _)| path.len()).expect("a component has a cycle");
        let mut found = vec![step];
        let limit = self.steps.len() as u32;
        self.add(&path, limit, &mut found);
        let mut at = 0;
        while let Some(&Step { limit, from, to, why }) = found.get(at) {
            match why {
                Why::Missed { read } => {
                    self.path(from, read, limit, &mut found);
                    if to != START {
                        self.path(to, read, limit, &mut found);
                    }
                }
                Why::Replaced { write } => {
                    if write != START {
                        self.path(write, from, limit, &mut found);
                    }
                    self.path(write, to, limit, &mut found);
                }
                _ => {}
            }
            at += 1;
        }
        found.order_by_key(|step| (step.limit, step.from, step.to));
        found
    }

    /// Adds a shortest path of the steps before a limit.
    fn path(&mut self, from: u32, to: u32, limit: u32, found: &mut Vec<Step>) {
        let graph = self.graphs.entry(limit).or_insert_with(|| {
            Digraph::of_pairs(self.nodes, self.steps[..limit as usize].iter().map(|step| (step.from, step.to)))
        });
        if let Some(path) = graph.path(from, to, 1) {
            self.add(&path, limit, found);
        }
    }

    /// Adds the steps of a path; consecutive operations of one session are one step.
    fn add(&self, path: &[u32], limit: u32, found: &mut Vec<Step>) {
        let mut steps: Vec<Step> = Vec::new();
        for pair in path.windows(2) {
            let at = self.by_ends.partition_point(|&step| step < (pair[0], pair[1], 0));
            let step = self.steps[self.by_ends[at].2 as usize];
            debug_assert!((step.from, step.to) == (pair[0], pair[1]) && self.by_ends[at].2 < limit);
            match steps.last_mut() {
                Some(last) if step.why == Why::Session && matches!(last.why, Why::Session | Why::Start) => {
                    last.to = step.to;
                }
                _ => steps.push(step),
            }
        }
        for step in steps {
            if !found.contains(&step) {
                found.push(step);
            }
        }
    }
}
