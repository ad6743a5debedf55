//! Repeats a run with a small change, and keeps the rest of it as it was.
//!
//! All links draw from one stream of random numbers, so one message more would change every later latency. A [`Tape`]
//! records the state of the stream at each use, apart for each link, disk and node. A replay gives each of them the state
//! that it had at about the same time.

use crate::node::{NodeId, Random};
use std::ops::Range;

/// The maximum distance in time at which a recorded state is used again.
const NEAR: u64 = 2 * super::MILLISECOND;

/// How a run differs from what its configuration says.
#[derive(Clone, Debug, Default)]
pub struct Variation<'a> {
    /// The known bug is off in the steps whose first event is in this range.
    pub bug_off: Range<u64>,
    /// The run stops at this time.
    pub until_ns: Option<u64>,
    /// The random numbers of an earlier run; without them, the run records its own.
    pub tape: Option<&'a Tape>,
}

/// The random numbers of a run.
#[derive(Clone, Debug, Default)]
pub struct Tape {
    /// By user: when it drew, and the state of the stream before.
    tracks: Vec<Vec<(u64, Random)>>,
}

/// Who draws random numbers.
#[derive(Clone, Copy)]
pub(super) enum User {
    Link(NodeId, NodeId),
    Disk(NodeId),
    Node(NodeId),
}

/// Records or replays a tape.
pub(super) enum Deck<'a> {
    Off,
    Recording { nodes: usize, tape: Tape },
    Playing { nodes: usize, tape: &'a Tape, next: Vec<usize> },
}

impl<'a> Deck<'a> {
    pub(super) fn new(nodes: usize, tape: Option<&'a Tape>) -> Self {
        match tape {
            Some(tape) => Self::Playing { nodes, tape, next: vec![0; tape.tracks.len()] },
            None => Self::Recording { nodes, tape: Tape { tracks: vec![Vec::new(); nodes * (nodes + 2)] } },
        }
    }

    /// Call this before a user draws from a stream.
    pub(super) fn cue(&mut self, user: User, now: u64, random: &mut Random) {
        let track = |nodes: usize| match user {
            User::Link(from, to) => from.index() * nodes + to.index(),
            User::Disk(node) => nodes * nodes + node.index(),
            User::Node(node) => nodes * (nodes + 1) + node.index(),
        };
        match self {
            Self::Off => {}
            Self::Recording { nodes, tape } => tape.tracks[track(*nodes)].push((now, random.clone())),
            Self::Playing { nodes, tape, next } => {
                let track = track(*nodes);
                let (Some(states), Some(next)) = (tape.tracks.get(track), next.get_mut(track)) else { return };
                while let [(time, _), (later, _), ..] = states[*next..]
                    && time < now
                    && later.abs_diff(now) <= now - time
                {
                    *next += 1;
                }
                if let Some((_, state)) = states.get(*next).filter(|(time, _)| time.abs_diff(now) <= NEAR) {
                    random.clone_from(state);
                    *next += 1;
                }
            }
        }
    }

    /// What was recorded; empty after a replay.
    pub(super) fn into_tape(self) -> Tape {
        match self {
            Self::Recording { tape, .. } => tape,
            Self::Off | Self::Playing { .. } => Tape::default(),
        }
    }
}
