//! Beam search for a valid order that is close to the order of the calls. A failure proves nothing.
//!
//! Requests that are sent one after the other are usually executed one after the other, even if their clients see the
//! responses much later. So an order is cheap if it consists of few runs of neighboring calls. A run may go backward, because
//! a server may answer a batch in reverse. Of the orders of each length, only the cheapest are continued. Where all of them
//! fail, the search goes back and continues more.
//!
//! A stack shows a wrong order of two pushes only when they are popped, long after the beam has dropped the right one. So
//! orders that differ only below the top are continued as one, and a pop separates them again (L. Huang and K. Sagae,
//! "Dynamic programming for linear-time incremental parsing", ACL 2010).

use super::best_first::mix;
use super::problem::{Item, NEVER};
use crate::budget::Meter;
use crate::intern::HASHER;
use crate::order::Sort;
use crate::verdict::CauseKind;
use hashbrown::HashMap;

/// The number of orders that are continued where none has failed.
const WIDTH: usize = 16;
/// How often the width may be doubled.
const MAX_DOUBLINGS: u32 = 9;
/// The number of operations between two points to which the search can go back.
const STRETCH: usize = 16;
/// The number of stretches to go back for each doubling.
const RETREAT: usize = 4;
/// The least cost of starting a new run.
const JUMP_COST: u32 = 3;
/// The cost of a blind write. Without it, the beam fills with orders that put off every result that they cannot explain.
const BLIND_COST: u32 = 4;

/// What an operation reveals about the state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// It changes nothing, so it takes effect as soon as it can.
    Read,
    /// A change whose result depends on the state.
    Update,
    BlindWrite,
}

/// What an operation does to the state, which is 0 at first.
#[derive(Clone, Copy)]
pub(crate) enum Effect {
    Replace(u32),
    /// Saves the state, and continues with this one.
    Push(u32),
    /// Restores the state that was saved last.
    Pop,
}

/// The object whose operations are ordered.
pub(crate) trait Automaton {
    /// `None` if the operation is impossible in this state.
    fn effect(&mut self, state: u32, item: &Item) -> Option<Effect>;

    fn role(&self, item: &Item) -> Role;

    /// The memory use in bytes.
    fn bytes(&self) -> u64;
}

/// A valid order of items, which are sorted by call and ordered only by their ranks, as indices into the history.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn search(
    items: &[Item],
    automaton: &mut dyn Automaton,
    meter: &mut Meter<'_>,
) -> Result<Option<Vec<u32>>, CauseKind> {
    let mut beam = Beam { items, automaton, nodes: vec![Node::default()], frames: vec![Vec::new()], bytes: 0 };
    let mut checkpoints = vec![beam.checkpoint(vec![Path::default().with_calls(items)])];
    let mut furthest = 0;
    let mut doublings = 0;
    while doublings <= MAX_DOUBLINGS {
        let mut paths = beam.resume(&checkpoints[checkpoints.len() - 1]);
        for _ in 0..STRETCH {
            if let Some(path) = paths.iter().find(|path| path.deadline == NEVER) {
                return Ok(Some(beam.order(path.node)));
            }
            let candidates = beam.candidates(&paths, meter)?;
            paths = beam.select(&paths, candidates, WIDTH << doublings);
        }

        if paths.is_empty() {
            doublings += 1;
            checkpoints.truncate(checkpoints.len().saturating_sub(RETREAT * doublings as usize).max(1));
        } else {
            checkpoints.push(beam.checkpoint(paths));
            if checkpoints.len() > furthest {
                furthest = checkpoints.len();
                doublings = doublings.saturating_sub(1);
            }
        }
    }
    Ok(None)
}

/// The last step of an order, and the cost of that whole order.
#[derive(Clone, Copy, Default)]
struct Step {
    /// The node before it.
    from: u32,
    item: u32,
    cost: u32,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum StepKind {
    #[default]
    Replace,
    Push,
    /// It undoes the push at this position in the frame.
    Pop(u32),
}

/// The frame of a push, until the pushes that share it are known.
const NEW_FRAME: u32 = u32::MAX;

#[derive(Clone, Copy, Default)]
struct Node {
    step: Step,
    kind: StepKind,
    state: u32,
    frame: u32,
}

/// An order in the beam.
#[derive(Clone, Default)]
struct Path {
    node: u32,
    /// A hash of the set of its items.
    fingerprint: u64,
    /// The earliest return of the other items, and how many items were called before it.
    deadline: u32,
    called: u32,
    /// The items that can come next, by call, and the position that its last change had among them.
    open: Vec<u32>,
    cursor: usize,
}

impl Path {
    /// Opens the items that are called before the deadline.
    fn with_calls(mut self, items: &[Item]) -> Self {
        self.deadline = self.open.iter().map(|&item| items[item as usize].ret).min().unwrap_or(NEVER);
        while let Some(item) = items.get(self.called as usize).filter(|item| item.call < self.deadline) {
            self.open.push(self.called);
            self.called += 1;
            self.deadline = self.deadline.min(item.ret);
        }
        self
    }

    /// Of the open items that do the same as this one, the first to return. It can always take the other's place.
    fn most_urgent(&self, items: &[Item], item: u32) -> u32 {
        let Item { class, must, .. } = items[item as usize];
        let open = self.open.iter().map(|&other| (other, &items[other as usize]));
        let equal = open.filter(|(_, other)| other.class == class && other.must == must);
        equal.min_by_key(|(_, other)| other.ret).map_or(item, |(other, _)| other)
    }

    /// Removes an item, after swapping it with the equal one at a position.
    fn remove(&mut self, position: usize, item: u32) {
        let equal = self.open.remove(position);
        if let Some(place) = self.open.iter_mut().find(|other| **other == item) {
            *place = equal;
        }
    }

    /// The cost of continuing with an open item: about the bits that say how far its call is from the last one.
    fn cost(&self, position: usize) -> u32 {
        let distance = position.checked_sub(self.cursor).unwrap_or_else(|| self.cursor - 1 - position);
        let base = match distance.min(position + 1) {
            0 => 0,
            distance => JUMP_COST + distance.ilog2(),
        };
        let overtakes = position >= self.cursor && position > 0;
        base + u32::from(overtakes)
    }
}

/// An order that may enter the beam: a path, and the position of one of its open items.
#[derive(Clone, Copy)]
struct Candidate {
    node: Node,
    path: usize,
    position: usize,
    fingerprint: u64,
}

/// The paths of some length, and the sizes of the [`Beam`] at that time.
struct Checkpoint {
    paths: Vec<Path>,
    nodes: usize,
    frames: usize,
    bytes: usize,
}

struct Beam<'a> {
    items: &'a [Item],
    automaton: &'a mut dyn Automaton,
    /// The first is the empty order.
    nodes: Vec<Node>,
    /// By frame: the pushes that lead to it, the cheapest first.
    frames: Vec<Vec<Step>>,
    /// The memory use of frames and checkpoints.
    bytes: usize,
}

impl Beam<'_> {
    fn checkpoint(&mut self, paths: Vec<Path>) -> Checkpoint {
        self.bytes += paths.iter().map(|path| size_of::<Path>() + 4 * path.open.capacity()).sum::<usize>();
        Checkpoint { paths, nodes: self.nodes.len(), frames: self.frames.len(), bytes: self.bytes }
    }

    fn resume(&mut self, checkpoint: &Checkpoint) -> Vec<Path> {
        self.nodes.truncate(checkpoint.nodes);
        self.frames.truncate(checkpoint.frames);
        self.bytes = checkpoint.bytes;
        checkpoint.paths.clone()
    }

    /// All ways to continue the paths by one item.
    fn candidates(&mut self, paths: &[Path], meter: &mut Meter<'_>) -> Result<Vec<Candidate>, CauseKind> {
        let mut candidates = Vec::new();
        for (at, path) in paths.iter().enumerate() {
            let known = candidates.len();
            let Node { state, step: last, .. } = self.nodes[path.node as usize];
            let read = path.open.iter().position(|&item| {
                let item = &self.items[item as usize];
                self.automaton.role(item) == Role::Read && self.automaton.effect(state, item).is_some()
            });

            for position in read.map_or(0..path.open.len(), |read| read..read + 1) {
                let listed = &self.items[path.open[position] as usize];
                let Some(effect) = self.automaton.effect(state, listed) else { continue };
                let cost = match self.automaton.role(listed) {
                    Role::Read => 0,
                    Role::Update => path.cost(position),
                    Role::BlindWrite => path.cost(position) + BLIND_COST,
                };

                let item = path.most_urgent(self.items, path.open[position]);
                let fingerprint = path.fingerprint ^ mix(item.into()) as u64;
                let step = Step { from: path.node, item, cost: last.cost + cost };
                self.take(step, effect, |node| candidates.push(Candidate { node, path: at, position, fingerprint }));
            }

            meter.step((path.open.len() + candidates.len() - known) as u64)?;
            let bytes = self.bytes + size_of_val(&self.nodes[..]) + size_of_val(&candidates[..]);
            meter.hold(bytes as u64 + self.automaton.bytes())?;
        }
        Ok(candidates)
    }

    /// Calls `add` with each node that a step leads to.
    fn take(&self, step: Step, effect: Effect, mut add: impl FnMut(Node)) {
        let frame = self.nodes[step.from as usize].frame;
        match effect {
            Effect::Replace(state) => add(Node { step, kind: StepKind::Replace, state, frame }),
            Effect::Push(state) => add(Node { step, kind: StepKind::Push, state, frame: NEW_FRAME }),
            Effect::Pop => {
                let pushes = &self.frames[frame as usize];
                for (position, push) in (0..).zip(pushes) {
                    let step = Step { cost: step.cost + push.cost - pushes[0].cost, ..step };
                    add(Node { step, kind: StepKind::Pop(position), ..self.nodes[push.from as usize] });
                }
            }
        }
    }

    /// Merges candidates with the same future, and keeps the cheapest.
    fn select(&mut self, paths: &[Path], mut candidates: Vec<Candidate>, width: usize) -> Vec<Path> {
        candidates.order_by_number(|candidate| candidate.node.step.cost);
        let mut selected: Vec<Path> = Vec::with_capacity(width);
        // Only for lookups: the order of the paths is that of the candidates.
        let mut frames = HashMap::with_capacity_and_hasher(width, HASHER);
        for Candidate { mut node, path, position, fingerprint } in candidates {
            let future = (fingerprint, node.state, node.frame);
            if let Some(&frame) = frames.get(&future) {
                if node.kind == StepKind::Push {
                    self.frames[frame as usize].push(node.step);
                    self.bytes += size_of::<Step>();
                }
            } else if selected.len() < width {
                if node.kind == StepKind::Push {
                    node.frame = self.frames.len() as u32;
                    self.frames.push(vec![node.step]);
                    self.bytes += size_of::<Vec<Step>>() + size_of::<Step>();
                }
                frames.insert(future, node.frame);

                let mut path = Path { node: self.nodes.len() as u32, fingerprint, ..paths[path].clone() };
                path.cursor = match self.automaton.role(&self.items[node.step.item as usize]) {
                    Role::Read => path.cursor - usize::from(position < path.cursor),
                    Role::Update | Role::BlindWrite => position,
                };
                path.remove(position, node.step.item);
                selected.push(path.with_calls(self.items));
                self.nodes.push(node);
            }
        }
        selected
    }

    /// The order that ends in a node. Going backward, each pop says which push of its frame to follow.
    fn order(&self, mut last: u32) -> Vec<u32> {
        let mut order = Vec::new();
        let mut chosen = Vec::new();
        while last != 0 {
            let Node { mut step, kind, frame, .. } = self.nodes[last as usize];
            match kind {
                StepKind::Replace => {}
                StepKind::Push => step = self.frames[frame as usize][chosen.pop().unwrap_or(0) as usize],
                StepKind::Pop(position) => chosen.push(position),
            }
            order.push(self.items[step.item as usize].index);
            last = step.from;
        }
        order.reverse();
        order
    }
}
