//! The sources of each event (its peers and recovered persist), as rows of different lengths in one list.

use std::ops::Range;

/// No event.
pub(super) const NONE: u32 = u32::MAX;

/// A source of an event: a peer or a recovered persist.
#[derive(Clone, Copy, Debug)]
pub(super) struct Source {
    /// The source event; [`NONE`] if the edge was removed.
    pub(super) from: u32,
    /// Whether the source is a recovered persist, not a peer.
    pub(super) recovery: bool,
}

/// The sources of each event.
#[derive(Clone, Debug, Default)]
pub(super) struct Sources {
    ends: Vec<u32>,
    all: Vec<Source>,
}

impl Sources {
    /// Adds a source to the current event, which [`Sources::end`] completes.
    pub(super) fn push(&mut self, from: u32, recovery: bool) {
        self.all.push(Source { from, recovery });
    }

    /// Completes the current event and starts the next one.
    pub(super) fn end(&mut self) {
        self.ends.push(u32::try_from(self.all.len()).expect("fewer than 2^32 edges"));
    }

    /// The total number of places for sources, over all events.
    pub(super) fn places(&self) -> usize {
        self.all.len()
    }

    /// The places of an event's sources.
    pub(super) fn places_of(&self, event: u32) -> Range<usize> {
        let start = event.checked_sub(1).map_or(0, |before| self.ends[before as usize]);
        start as usize..self.ends[event as usize] as usize
    }

    /// The source at a place, unless its edge was removed.
    pub(super) fn at(&self, place: usize) -> Option<u32> {
        Some(self.all[place].from).filter(|from| *from != NONE)
    }

    /// Removes the source at a place.
    pub(super) fn cut(&mut self, place: usize) {
        self.all[place].from = NONE;
    }

    /// The sources of an event.
    pub(super) fn of(&self, event: u32) -> impl Iterator<Item = Source> + '_ {
        self.all[self.places_of(event)].iter().copied().filter(|source| source.from != NONE)
    }
}
