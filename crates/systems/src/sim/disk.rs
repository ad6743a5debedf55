//! A node's simulated disk: one log of frames for each part of the node, and blobs. The last writes may not be durable
//! yet.

use super::conditions::DiskCondition;
use super::schedule::WindowId;
use crate::node::host::{DiskContents, DiskWrite, NewWrite, PersistId};
use crate::node::{Barrier, Bytes, Part, Random, Stamp};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

#[derive(Clone, Debug)]
struct Frame {
    bytes: Bytes,
    of: PersistId,
    log: Part,
    /// The content is corrupt, so reading stops here.
    spoilt: bool,
    /// Only the first part of the frame was written.
    torn: bool,
}

/// A persist that may not be durable yet.
#[derive(Clone, Debug)]
struct Write {
    barrier: Barrier,
    of: PersistId,
    data: DiskWrite,
    /// The disk reported it as durable although it is not.
    lied: Option<WindowId>,
    misdirected: bool,
    /// The node's own logical clocks at the time of the write.
    stamp: Option<Arc<Stamp>>,
}

/// A simulated disk with a write cache.
#[derive(Debug, Default)]
pub struct Disk {
    /// The frames of all logs, in the order in which they were written.
    safe: Vec<Frame>,
    /// The blobs, each with the persist that wrote it.
    blobs: BTreeMap<String, (PersistId, Vec<u8>)>,
    /// The number of frames that were durable before the last crash. A real system stores this number separately.
    watermark: usize,
    /// The persists whose frames are in `safe`, oldest first, with the node's logical clocks.
    stamps: VecDeque<(PersistId, Arc<Stamp>)>,
    writes: VecDeque<Write>,
    /// The persists that the last crash lost, wholly or in part, each with the window that lied about it.
    pub(super) lost: Vec<(PersistId, Option<WindowId>)>,
    /// Whether a fault has destroyed data that was reported as durable, since the node last started.
    pub(super) has_destroyed_data: bool,
    /// When the most recent write will complete.
    pub busy_until: u64,
}

impl Disk {
    /// Starts a persist: its data goes into the cache.
    pub fn write(&mut self, NewWrite { barrier, persist, data, stamp }: NewWrite, misdirected: bool) {
        self.writes.push_back(Write { barrier, of: persist, data, lied: None, misdirected, stamp });
    }

    /// The barrier of the oldest persist that is not durable.
    pub fn next_write(&self) -> Option<Barrier> {
        self.writes.front().map(|write| write.barrier)
    }

    /// Loses all writes that are not durable.
    pub fn lose_cache(&mut self) {
        self.writes.clear();
    }

    /// Completes a persist, which makes all earlier persists durable too. If the disk loses writes, nothing
    /// becomes durable.
    pub fn sync(&mut self, barrier: Barrier, lying: Option<WindowId>) {
        if let Some(window) = lying {
            for write in self.writes.iter_mut().filter(|write| write.barrier <= barrier) {
                write.lied = Some(window);
            }
            return;
        }
        while self.writes.front().is_some_and(|write| write.barrier <= barrier) {
            if let Some(write) = self.writes.pop_front() {
                self.apply(write, None);
            }
        }
        self.watermark = self.safe.len();
    }

    /// Applies a write; only its first `cut` bytes if the write is torn.
    fn apply(&mut self, write: Write, cut: Option<usize>) {
        let Write { of, data, misdirected, stamp, .. } = write;
        let is_written = match data {
            DiskWrite::Log { log, frames, replace } => self.apply_frames((of, log), frames, replace, misdirected, cut),
            DiskWrite::Blob { name, bytes: None } => {
                self.blobs.remove(&name);
                true
            }
            DiskWrite::Blob { name, bytes: Some(mut bytes) } => {
                bytes.truncate(cut.unwrap_or(usize::MAX));
                // A misdirected write overwrites another blob, and its own stays as it was.
                let other = (of as usize).checked_rem(self.blobs.len()).and_then(|at| self.blobs.keys().nth(at));
                let name = other.filter(|_| misdirected).cloned().unwrap_or(name);
                self.blobs.insert(name, (of, bytes));
                true
            }
        };
        if let Some(stamp) = stamp.filter(|_| is_written) {
            self.stamps.push_back((of, stamp));
        }
    }

    /// Appends frames to a log, or replaces it. Returns whether they are where they belong.
    fn apply_frames(
        &mut self,
        (of, log): (PersistId, Part),
        frames: Vec<Bytes>,
        replace: bool,
        misdirected: bool,
        cut: Option<usize>,
    ) -> bool {
        if replace {
            // Replacing the log is atomic, so a torn replacement has no effect.
            if cut.is_some() {
                return false;
            }
            self.safe.retain(|frame| frame.log != log);
            self.watermark = self.safe.len() + frames.len();
            let blobs = self.blobs.values().map(|(of, _)| *of);
            let kept: BTreeSet<PersistId> = self.safe.iter().map(|frame| frame.of).chain(blobs).collect();
            self.stamps.retain(|(of, _)| kept.contains(of));
        }
        if misdirected && !self.safe.is_empty() {
            // The write overwrites other data, and its own location stays empty.
            let at = of as usize % self.safe.len();
            let bytes = frames.first().cloned().unwrap_or_else(|| Arc::from([]));
            self.safe[at] = Frame { bytes, of, log: self.safe[at].log, spoilt: true, torn: false };
            self.has_destroyed_data = true;
            return false;
        }
        let mut left = cut.unwrap_or(usize::MAX);
        for bytes in frames {
            let whole = bytes.len() <= left;
            let kept = if whole { bytes } else { bytes[..left].into() };
            left = left.saturating_sub(kept.len());
            if kept.is_empty() {
                break;
            }
            self.safe.push(Frame { bytes: kept, of, log, spoilt: !whole, torn: !whole });
            if !whole {
                break;
            }
        }
        true
    }

    /// Crashes the disk: a random prefix of the writes that were not durable survives.
    /// With `scattering`, a random prefix of those to each log and of those to each blob. Returns the fault windows that
    /// damaged data.
    pub fn crash(&mut self, condition: &DiskCondition, random: &mut Random) -> Vec<WindowId> {
        let mut acted = Vec::new();
        let (survive, tear) = (random.next(), random.unit());
        let kept = if self.writes.is_empty() { 0 } else { survive as usize % (self.writes.len() + 1) };
        // Writes to different logs and blobs reach the disk in any order: each has its own last write that survives. Mostly
        // the first one is among the lost ones, and the others are not.
        let mut places: BTreeMap<String, (usize, usize)> = BTreeMap::new();
        let mut draws = Random::new(survive);
        let mut lost = false;
        self.lost.clear();
        for (at, write) in std::mem::take(&mut self.writes).into_iter().enumerate() {
            let keep = match condition.scattering {
                None => at < kept,
                Some(window) => {
                    let place = match &write.data {
                        DiskWrite::Log { log, .. } => log.to_string(),
                        DiskWrite::Blob { name, .. } => format!("blob {name}"),
                    };
                    let whole = if places.is_empty() { 0.25 } else { 0.75 };
                    let (seen, kept) = places
                        .entry(place)
                        .or_insert_with(|| (0, if draws.chance(whole) { usize::MAX } else { draws.below(2) as usize }));
                    *seen += 1;
                    let keep = *seen <= *kept;
                    acted.extend((keep && lost).then_some(window));
                    keep
                }
            };
            lost |= !keep;
            if keep {
                self.apply(write, None);
                continue;
            }
            acted.extend(write.lied);
            self.has_destroyed_data |= write.lied.is_some();
            self.lost.push((write.of, write.lied));
            if at == kept
                && condition.scattering.is_none()
                && let Some(window) = condition.tearing
            {
                let (size, atomic) = match &write.data {
                    DiskWrite::Log { frames, replace, .. } => (frames.iter().map(|frame| frame.len()).sum(), *replace),
                    DiskWrite::Blob { bytes, .. } => (bytes.as_ref().map_or(0, Vec::len), bytes.is_none()),
                };
                let cut = (size as f64 * tear) as usize;
                if atomic {
                    continue;
                }
                if cut > 0 {
                    acted.push(window);
                }
                self.apply(write, Some(cut));
            }
        }
        self.busy_until = 0;
        acted
    }

    /// Erases the disk. Returns whether it held any data.
    pub fn wipe(&mut self) -> bool {
        let was = !self.safe.is_empty() || !self.writes.is_empty() || !self.blobs.is_empty();
        *self = Self { has_destroyed_data: self.has_destroyed_data || was, ..Self::default() };
        was
    }

    /// Flips a bit of a blob. Returns whether there was a blob with content.
    pub fn rot_blob(&mut self, random: &mut Random) -> bool {
        let (which, bit) = (random.next(), random.next());
        let mut blobs: Vec<&mut Vec<u8>> = self.blobs.values_mut().map(|(_, bytes)| bytes).collect();
        blobs.retain(|bytes| !bytes.is_empty());
        let Some(at) = (which as usize).checked_rem(blobs.len()) else { return false };
        let bit = bit as usize % (blobs[at].len() * 8);
        blobs[at][bit / 8] ^= 1 << (bit % 8);
        true
    }

    /// Flips the last bit of each blob. Returns whether there was a blob with content.
    pub fn rot_blobs(&mut self) -> bool {
        let last = self.blobs.values_mut().filter_map(|(_, bytes)| bytes.last_mut());
        last.map(|byte| *byte ^= 1).count() > 0
    }

    /// Flips a bit of a frame. Returns whether there was a frame.
    pub fn rot(&mut self, random: &mut Random) -> bool {
        let (which, bit) = (random.next(), random.next());
        if self.safe.is_empty() {
            return false;
        }
        let at = which as usize % self.safe.len();
        let frame = &mut self.safe[at];
        let mut bytes = frame.bytes.to_vec();
        let bit = bit as usize % (bytes.len() * 8);
        bytes[bit / 8] ^= 1 << (bit % 8);
        (frame.bytes, frame.spoilt) = (bytes.into(), true);
        self.has_destroyed_data = true;
        true
    }

    /// Reads the disk when a node starts; the cache must be empty. Truncates a torn end, as a real log does when it
    /// is opened, so that later writes are readable.
    pub fn found(&mut self) -> DiskContents {
        let log = self.safe.iter().flat_map(|frame| frame.bytes.iter().copied()).collect();
        let durable = self.safe.iter().take(self.watermark).map(|frame| frame.bytes.len()).sum();
        let readable = self.safe.iter().take_while(|frame| !frame.spoilt).last();
        let blobs = self.blobs.values().map(|(of, _)| *of);
        let persist = readable.map(|frame| frame.of).into_iter().chain(blobs).max().unwrap_or(0);
        let stamp = self.stamps.iter().rev().find(|(of, _)| *of == persist).map(|(_, stamp)| stamp.clone());
        if self.safe.last().is_some_and(|frame| frame.torn) {
            self.safe.pop();
        }
        // The node relies on all data that it has read, so this data counts as durable.
        self.watermark = self.safe.len();
        DiskContents { log, durable, blobs: self.blobs.keys().cloned().collect(), persist, stamp }
    }

    /// The present content of a blob, durable or not.
    pub fn load_blob(&self, wanted: &str) -> Option<&[u8]> {
        let cached = self.writes.iter().rev().find_map(|write| match &write.data {
            DiskWrite::Blob { name, bytes } if name == wanted => Some(bytes.as_deref()),
            _ => None,
        });
        cached.unwrap_or_else(|| self.blobs.get(wanted).map(|(_, bytes)| &**bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::codec::encode;

    fn log(log: Part, frames: Vec<Bytes>) -> DiskWrite {
        DiskWrite::Log { log, frames, replace: false }
    }

    fn new(barrier: Barrier, persist: PersistId, data: DiskWrite) -> NewWrite {
        NewWrite { barrier, persist, data, stamp: None }
    }

    fn disk_with(writes: &[(u64, &[u64])]) -> Disk {
        let mut disk = Disk::default();
        for (barrier, values) in writes {
            let frames = values.iter().map(|value| encode(value).into()).collect();
            disk.write(new(Barrier(*barrier), *barrier as u32 + 10, log(Part::OWN, frames)), false);
        }
        disk
    }

    fn values(disk: &mut Disk) -> Vec<u64> {
        let log = disk.found().log;
        let mut at = 0;
        std::iter::from_fn(|| {
            let (value, length) = crate::node::codec::decode(&log[at..]).ok()?;
            at += length;
            Some(value)
        })
        .collect()
    }

    #[test]
    fn what_was_synced_survives_every_crash() {
        for seed in 0..50 {
            let mut disk = disk_with(&[(1, &[1]), (2, &[2, 3]), (3, &[4])]);
            disk.sync(Barrier(2), None);
            assert!(disk.crash(&DiskCondition::default(), &mut Random::new(seed)).is_empty());
            let persist = disk.found().persist;
            let found = values(&mut disk);
            assert!(found == [1, 2, 3] || found == [1, 2, 3, 4], "{found:?}");
            assert_eq!(persist, if found.len() == 3 { 12 } else { 13 });
        }
    }

    #[test]
    fn a_lie_costs_what_was_said_to_be_safe() {
        let lost = (0..20).filter(|seed| {
            let mut disk = disk_with(&[(1, &[1])]);
            disk.sync(Barrier(1), Some(7));
            let acted = disk.crash(&DiskCondition::default(), &mut Random::new(*seed));
            assert_eq!(acted.is_empty(), !values(&mut disk).is_empty());
            values(&mut disk).is_empty()
        });
        assert!(lost.count() > 3);
    }

    #[test]
    fn a_torn_write_leaves_a_beginning() {
        let tearing = DiskCondition { tearing: Some(3), ..DiskCondition::default() };
        let torn = (0..40).filter(|seed| {
            let mut disk = disk_with(&[(1, &[1]), (2, &[2, 3])]);
            disk.sync(Barrier(1), None);
            disk.crash(&tearing, &mut Random::new(*seed)) == [3]
        });
        assert!(torn.count() > 5);
    }

    /// A flipped bit in the last durable frame is not mistaken for a torn write.
    #[test]
    fn the_durable_end_is_remembered() {
        let mut disk = disk_with(&[(1, &[1]), (2, &[2])]);
        disk.sync(Barrier(1), None);
        disk.crash(&DiskCondition::default(), &mut Random::new(1));
        let found = disk.found();
        assert_eq!(found.durable, encode(&1u64).len());
        assert_eq!(disk.found().durable, found.log.len(), "the node relies on what it has read");
    }

    #[test]
    fn rot_and_misdirection_spoil_what_follows() {
        let mut disk = disk_with(&[(1, &[1]), (2, &[2])]);
        disk.sync(Barrier(2), None);
        assert!(disk.rot(&mut Random::new(1)));
        assert!(values(&mut disk).len() < 2);
        let mut disk = disk_with(&[(1, &[1]), (2, &[2])]);
        disk.write(new(Barrier(3), 13, log(Part::OWN, vec![encode(&9u64).into()])), true);
        disk.sync(Barrier(3), None);
        let found = values(&mut disk);
        assert!(found == [9, 2] || found == [1, 9], "{found:?}");
    }

    #[test]
    fn blobs_are_read_as_they_are() {
        let mut disk = Disk::default();
        let blob = |bytes: Option<&[u8]>| DiskWrite::Blob { name: "a".to_owned(), bytes: bytes.map(<[u8]>::to_vec) };
        disk.write(new(Barrier(1), 1, blob(Some(b"one"))), false);
        disk.sync(Barrier(1), None);
        disk.write(new(Barrier(2), 2, blob(Some(b"two"))), false);
        assert_eq!(disk.load_blob("a"), Some(&b"two"[..]), "a write is visible at once");
        disk.lose_cache();
        assert_eq!((disk.load_blob("a"), disk.load_blob("b")), (Some(&b"one"[..]), None));
        assert!(disk.rot_blob(&mut Random::new(1)));
        let rotten = disk.load_blob("a").unwrap();
        assert_eq!(rotten.iter().zip(b"one").map(|(a, b)| (a ^ b).count_ones()).sum::<u32>(), 1);
        assert_eq!(disk.found().blobs, ["a"]);
        disk.write(new(Barrier(3), 3, blob(None)), false);
        disk.sync(Barrier(3), None);
        assert!(disk.found().blobs.is_empty() && !disk.rot_blob(&mut Random::new(1)));
    }
}
