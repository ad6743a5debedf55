//! Finds an order of the chains of all keys that a level allows, or shows that none exists.
//!
//! For any two chains of a key, one comes first. Each choice adds edges to the graph of transactions: from the last
//! writer of the earlier chain, and from the readers of its last version, to the first writer of the later chain. If
//! one order would close a cycle, the other order is forced, which decides nearly all pairs (C. Tan et al., *Cobra*,
//! OSDI 2020). The remaining pairs are guessed, but only where a [likely order](likely) of all transactions does not
//! fit, and the search backtracks on a contradiction.

use super::chains::{Block, Part, Rule, kinds};
use super::cycles::Map;
use super::dependencies::RW;
use super::levels::LevelScope;
use super::likely;
use super::trace::{Edge, Trace};
use super::transactions::{NONE, Transactions};
use crate::budget::Meter;
use crate::order::Sort;
use crate::order::{Closure, Digraph, PackedLists};
use crate::verdict::CauseKind;
use std::ops::Range;

/// No valid order exists. The reasons are paths, each with its ends, within a prefix of the edges; there are none if
/// the search had to guess.
type Contradiction = Vec<(u32, u32, u32)>;

/// What is known about the order of one part of a history.
pub(super) struct Arrangement<'a, 'b> {
    rule: Rule,
    blocks: Vec<Block>,
    /// By key: its blocks.
    keys: Vec<Range<u32>>,
    /// By point: the blocks that start with it.
    starts: PackedLists<u32>,
    /// Where a level has no edges for them: reads, and the writes that they missed.
    missed: Vec<(u32, u32)>,
    edges: Vec<Edge>,
    closure: Closure,
    /// The same paths backwards, while guesses are made.
    back: Closure,
    /// By point: when it probably took effect.
    times: Vec<i64>,
    guesses: Vec<Guess>,
    /// The edges that follow from guesses.
    guessed: Vec<(u32, u32)>,
    /// The rows of both closures before guesses changed them, and which rows they are. The number of those that were
    /// dropped, because they needed more memory than the closures.
    saved: Vec<u64>,
    trail: Vec<(Direction, u32)>,
    dropped: usize,
    /// Blocks whose first writer reaches more nodes than before.
    changed: Vec<u32>,
    meter: &'a mut Meter<'b>,
}

/// One of the two closures.
#[derive(Clone, Copy)]
enum Direction {
    Forward,
    Back,
}

/// An assumption that one block is before another.
struct Guess {
    earlier: u32,
    later: u32,
    trail: usize,
    guessed: usize,
}

/// Looks for an order of the chains of a part. If none exists, returns the transactions that the proof depends on;
/// these are many if the search had to guess. `places` is as long as the graph and contains only [`NONE`].
///
/// # Errors
/// The limit that was reached.
pub(super) fn contradiction(
    map: Map<'_, '_>,
    readers: &PackedLists<u32>,
    (rule, scope): (Rule, LevelScope),
    part: &Part,
    places: &mut [u32],
    meter: &mut Meter<'_>,
) -> Result<Option<Vec<u32>>, CauseKind> {
    (0..).zip(&part.nodes).for_each(|(place, &node)| places[node as usize] = place);
    let arrangement = Arrangement::new(map, readers, (rule, scope), part, places, meter);
    part.nodes.iter().for_each(|&node| places[node as usize] = NONE);
    let mut arrangement = arrangement?;
    let paths = match arrangement.settle()? {
        Err(paths) => paths,
        Ok(()) if arrangement.search()? => return Ok(None),
        Ok(()) => Vec::new(),
    };
    let mut core: Vec<u32> = match arrangement.traced(paths) {
        None => part.nodes.clone(),
        Some((points, blocks)) => {
            let split = u32::from(rule == Rule::Snapshot);
            let nodes = points.iter().map(|&point| part.nodes[(point >> split) as usize]);
            nodes
                .chain(blocks.iter().flat_map(|&block| map.transactions.members(&part.chains[block as usize])))
                .collect()
        }
    };
    core.retain(|&node| (node as usize) < map.transactions.len());
    core.sort_unstable();
    core.dedup();
    Ok(Some(core))
}

impl<'a, 'b> Arrangement<'a, 'b> {
    fn new(
        map: Map<'_, '_>,
        readers: &PackedLists<u32>,
        (rule, scope): (Rule, LevelScope),
        part: &Part,
        places: &[u32],
        meter: &'a mut Meter<'b>,
    ) -> Result<Self, CauseKind> {
        let made = map.transactions;
        let count = made.len() as u32;
        let split = u32::from(rule == Rule::Snapshot);
        let points = part.nodes.len() << split;
        meter.hold(Closure::bytes(points))?;
        let start = |node: u32| places[node as usize] << split;
        // Additional nodes have one point.
        let commit = |node: u32| start(node) + if node < count { split } else { 0 };
        let (mut edges, mut missed) = (Vec::new(), Vec::new());
        let known = |from, to| Edge { from, to, pair: None, limit: 0 };
        let anti = matches!(rule, Rule::Snapshot | Rule::Serial);
        let kinds = if anti { kinds(rule, scope) } else { kinds(rule, scope) & !RW };
        for &node in &part.nodes {
            for (to, own) in map.graph.next(node, kinds).filter(|&(to, _)| places[to as usize] != NONE) {
                match own & RW {
                    0 => edges.push(known(commit(node), start(to))),
                    _ => edges.push(known(start(node), commit(to))),
                }
            }
            if node < count && split == 1 {
                edges.push(known(start(node), commit(node)));
            }
            if node < count && rule == Rule::Parallel {
                made.missed(node, usize::MAX, |writer| {
                    if places[writer as usize] != NONE {
                        missed.push((start(node), start(writer)));
                    }
                });
            }
        }
        let (blocks, keys, leading) = blocks(part, places, start, commit, |version| match rule {
            Rule::Cursor => &[],
            _ => readers.get(version),
        });
        edges.extend(leading);
        let starts: Vec<(u32, u32)> = (0..)
            .zip(&blocks)
            .flat_map(|(at, block): (u32, &Block)| [(block.first.0, at), (block.first.1, at)])
            .collect();
        Ok(Self {
            rule,
            blocks,
            keys,
            starts: PackedLists::of_pairs(points, &starts),
            missed,
            edges,
            closure: Closure::new(points),
            back: Closure::new(0),
            saved: Vec::new(),
            times: times(made, &part.nodes, split),
            guesses: Vec::new(),
            guessed: Vec::new(),
            trail: Vec::new(),
            dropped: 0,
            changed: Vec::new(),
            meter,
        })
    }

    /// Whether one block may come before another one.
    fn fits(&self, earlier: u32, later: u32) -> bool {
        let (a, b) = (&self.blocks[earlier as usize], &self.blocks[later as usize]);
        let closes = |reader: &u32| *reader != b.first.0 && self.closure.leads(b.first.1, *reader);
        !self.closure.leads(b.first.0, a.last) && !a.readers.iter().any(closes)
    }

    /// The edges that follow if one block is before another.
    fn between(&self, earlier: u32, later: u32) -> impl Iterator<Item = (u32, u32)> {
        let (a, b) = (&self.blocks[earlier as usize], &self.blocks[later as usize]);
        let anti = if self.rule == Rule::Parallel { &[] } else { &a.readers[..] };
        let anti = anti.iter().filter(|&&reader| reader != b.first.0).map(|&reader| (reader, b.first.1));
        std::iter::once((a.last, b.first.0)).chain(anti)
    }

    /// All edges.
    fn graph(&self) -> Digraph {
        let edges = self.edges.iter().map(|edge| (edge.from, edge.to));
        Digraph::of_pairs(self.times.len(), edges.chain(self.guessed.iter().copied()))
    }

    /// Adds everything that follows without a guess, one round at a time.
    fn settle(&mut self) -> Result<Result<(), Contradiction>, CauseKind> {
        loop {
            let graph = self.graph();
            let order = graph.topological(1);
            let limit = self.edges.len() as u32;
            if order.len() < self.times.len() {
                return Ok(Err(self.cycle(&graph)));
            }
            self.closure.fill(&order, |node, to| graph.next(node, 1).for_each(|(next, _)| to(next)));
            self.meter.step((graph.edges() * self.times.len() / 64) as u64)?;
            if let Some(&(read, write)) = self.missed.iter().find(|missed| self.closure.leads(missed.1, missed.0)) {
                return Ok(Err(vec![(write, read, limit)]));
            }
            for key in 0..self.keys.len() {
                if let Err((a, b)) = self.settle_key(key, limit)? {
                    let mut trace = self.trace();
                    return Ok(Err([(a, b), (b, a)]
                        .into_iter()
                        .filter_map(|(a, b)| trace.blocked(a, b, limit))
                        .collect()));
                }
            }
            if self.edges.len() as u32 == limit {
                return Ok(Ok(()));
            }
        }
    }

    /// Adds the edges of all pairs of a key that have only one possible order left; fails if a pair has none.
    fn settle_key(&mut self, key: usize, limit: u32) -> Result<Result<(), (u32, u32)>, CauseKind> {
        let blocks = self.keys[key].clone();
        self.meter.step(blocks.len() as u64 * blocks.len() as u64)?;
        for a in blocks.clone() {
            for b in a + 1..blocks.end {
                let pair = match (self.fits(a, b), self.fits(b, a)) {
                    (false, false) => return Ok(Err((a, b))),
                    (true, true) => continue,
                    (true, false) => (a, b),
                    (false, true) => (b, a),
                };
                let new = self.between(pair.0, pair.1).filter(|&(from, to)| !self.closure.leads(from, to));
                let new: Vec<Edge> = new.map(|(from, to)| Edge { from, to, pair: Some(pair), limit }).collect();
                self.edges.extend(new);
            }
        }
        Ok(Ok(()))
    }

    fn trace(&self) -> Trace<'_> {
        Trace::new(self.times.len(), &self.blocks, &self.edges)
    }

    fn traced(&self, paths: Contradiction) -> Option<(Vec<u32>, Vec<u32>)> {
        if paths.is_empty() { None } else { self.trace().back(paths) }
    }

    /// A cycle, as an edge and the path back.
    fn cycle(&self, graph: &Digraph) -> Contradiction {
        let all: Vec<u32> = (0..self.times.len() as u32).collect();
        let component = graph.components(&all, 1).swap_remove(0);
        let (from, limit) = (component[0], self.edges.len() as u32);
        let next = graph.next(from, 1).map(|(next, _)| next).find(|next| component.contains(next));
        next.map_or(Vec::new(), |next| vec![(from, next, limit), (next, from, limit)])
    }

    /// Whether a transaction missed a write that has a path to it.
    fn has_missed(&self) -> bool {
        self.missed.iter().any(|&(read, write)| self.closure.leads(write, read))
    }

    /// Guesses until every pair has an order.
    fn search(&mut self) -> Result<bool, CauseKind> {
        self.meter.hold(4 * Closure::bytes(self.times.len()))?;
        self.back = self.closure.reversed();
        loop {
            let doubtful = self.doubtful();
            if doubtful.is_empty() {
                return Ok(true);
            }
            for (earlier, later) in doubtful {
                // Earlier guesses may have decided this pair.
                if !self.fits(earlier, later) || !self.fits(later, earlier) {
                    continue;
                }
                self.guesses.push(Guess {
                    earlier,
                    later,
                    trail: self.dropped + self.trail.len(),
                    guessed: self.guessed.len(),
                });
                let mut tried = self.put(earlier, later).and_then(|()| self.follow());
                while let Err(stop) = tried {
                    if let Some(kind) = stop {
                        return Err(kind);
                    }
                    let Some(guess) = self.guesses.pop() else { return Ok(false) };
                    self.guessed.truncate(guess.guessed);
                    self.restore(guess.trail);
                    self.changed.clear();
                    tried = self.put(guess.later, guess.earlier).and_then(|()| self.follow());
                }
            }
        }
    }

    /// Undecided pairs of blocks that do not fit a likely order; in each pair, the likely first block comes first.
    fn doubtful(&self) -> Vec<(u32, u32)> {
        let places = likely::places(&self.graph(), &self.blocks, &self.starts, &self.times);
        let before = |(from, to): (u32, u32)| places[from as usize] < places[to as usize];
        let mut found = Vec::new();
        for key in &self.keys {
            let mut blocks: Vec<u32> = key.clone().collect();
            blocks.order_by_number(|&block| places[self.blocks[block as usize].first.0 as usize]);
            for pair in blocks.windows(2).filter(|pair| self.fits(pair[1], pair[0])) {
                if !self.between(pair[0], pair[1]).all(before) {
                    // Something prevented this order.
                    found.push((pair[1], pair[0]));
                } else if self.rule == Rule::Parallel {
                    // Missed writes are not edges, so an order shows only what is already decided.
                    found.push((pair[0], pair[1]));
                }
            }
        }
        found
    }

    /// Puts a block before another one. Fails without a reason if that closes a cycle.
    fn put(&mut self, earlier: u32, later: u32) -> Result<(), Option<CauseKind>> {
        if !self.fits(earlier, later) {
            return Err(None);
        }
        let edges: Vec<(u32, u32)> = self.between(earlier, later).collect();
        for (from, to) in edges {
            if self.closure.leads(to, from) {
                return Err(None);
            }
            if !self.closure.leads(from, to) {
                self.insert(from, to)?;
            }
        }
        Ok(())
    }

    /// Adds an edge to both closures.
    fn insert(&mut self, from: u32, to: u32) -> Result<(), Option<CauseKind>> {
        self.guessed.push((from, to));
        let sources: Vec<u32> = self.back.beyond(from, to).chain([from]).collect();
        let targets: Vec<u32> = self.closure.beyond(to, from).chain([to]).collect();
        self.meter.step((sources.len() + targets.len()) as u64 * (1 + self.times.len() as u64 / 64)).map_err(Some)?;
        for &point in &sources {
            self.save(Direction::Forward, point);
            self.closure.join(point, to);
            self.changed.extend(self.starts.get(point));
        }
        for &point in &targets {
            self.save(Direction::Back, point);
            self.back.join(point, from);
        }
        Ok(())
    }

    fn save(&mut self, direction: Direction, row: u32) {
        if !self.guesses.is_empty() {
            let closure = if matches!(direction, Direction::Forward) { &self.closure } else { &self.back };
            if self.saved.len() > 2 * closure.words() {
                self.dropped += self.trail.len();
                self.trail.clear();
                self.saved.clear();
            }
            self.saved.extend_from_slice(closure.row(row));
            self.trail.push((direction, row));
        }
    }

    /// Undoes all changes of the closures after the first `kept` ones.
    fn restore(&mut self, kept: usize) {
        if kept < self.dropped {
            let graph = self.graph();
            self.closure.fill(&graph.topological(1), |node, to| graph.next(node, 1).for_each(|(next, _)| to(next)));
            self.back = self.closure.reversed();
            self.trail.clear();
            self.saved.clear();
            self.dropped = kept;
            return;
        }
        let width = self.saved.len().checked_div(self.trail.len()).unwrap_or(0);
        for (direction, row) in self.trail.drain(kept - self.dropped..).rev() {
            let closure = if matches!(direction, Direction::Forward) { &mut self.closure } else { &mut self.back };
            let start = self.saved.len() - width;
            closure.restore(row, &self.saved[start..]);
            self.saved.truncate(start);
        }
    }

    /// Decides the pairs for which one order has become impossible.
    fn follow(&mut self) -> Result<(), Option<CauseKind>> {
        while let Some(block) = self.changed.pop() {
            let key = self.keys[self.blocks[block as usize].key as usize].clone();
            self.meter.step(key.len() as u64).map_err(Some)?;
            for other in key.filter(|&other| other != block) {
                match (self.fits(block, other), self.fits(other, block)) {
                    (true, true) => {}
                    (true, false) => self.put(block, other)?,
                    (false, true) => self.put(other, block)?,
                    (false, false) => return Err(None),
                }
            }
        }
        if self.has_missed() { Err(None) } else { Ok(()) }
    }
}

/// By point: when it probably took effect. Additional nodes come as early as they can.
fn times(made: &Transactions<'_>, nodes: &[u32], split: u32) -> Vec<i64> {
    let of = |&node: &u32| match ((node as usize) < made.len()).then(|| made.span(node)) {
        None => [i64::MIN; 2],
        Some(span) if split == 1 => [span.call, span.ret],
        Some(span) => [span.call.midpoint(span.ret); 2],
    };
    nodes.iter().flat_map(|node| of(node).into_iter().take(1 << split)).collect()
}

/// The blocks of a part's chains, by key, and the edges from the first chain of a key to the others.
fn blocks<'r>(
    part: &Part,
    places: &[u32],
    start: impl Fn(u32) -> u32,
    commit: impl Fn(u32) -> u32,
    readers: impl Fn(u32) -> &'r [u32],
) -> (Vec<Block>, Vec<Range<u32>>, Vec<Edge>) {
    let (mut blocks, mut keys, mut edges) = (Vec::new(), Vec::new(), Vec::new());
    for chains in part.chains.chunk_by(|a, b| a.key == b.key) {
        let from = blocks.len() as u32;
        for chain in chains {
            let inside = readers(chain.version).iter().filter(|&&reader| places[reader as usize] != NONE);
            blocks.push(Block {
                first: (start(chain.first), commit(chain.first)),
                last: commit(chain.last),
                readers: inside.map(|&reader| start(reader)).collect(),
                key: keys.len() as u32,
            });
        }
        if let Some(first) = (from..).zip(chains).find(|(_, chain)| chain.leads) {
            for (place, other) in (from..).zip(chains).filter(|(_, chain)| !chain.leads) {
                let pair = Some((first.0, place));
                edges.push(Edge { from: commit(first.1.last), to: start(other.first), pair, limit: 0 });
            }
        }
        keys.push(from..blocks.len() as u32);
    }
    (blocks, keys, edges)
}
