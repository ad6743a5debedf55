//! The changes in a server's [log](super::wal), and the index that they add up to.

use super::roster::Roster;
use crate::node::Stamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;

/// The head of a change in a batch. Its bytes follow it. Stored logs depend on the order of the variants.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Change<'a> {
    /// The first change of a file, and of each incarnation.
    Start(Life),
    /// Frames of a log.
    Log {
        log: u32,
        replace: bool,
        length: u64,
    },
    Blob {
        name: &'a str,
        length: u64,
    },
    /// Only version 1 makes such files.
    BlobInFile {
        name: &'a str,
        file: u64,
    },
    NoBlob {
        name: &'a str,
    },
    /// See [`Life::traced`].
    Traced(u64, Stamp),
    BlobInCheckedFile {
        name: &'a str,
        file: u64,
        checksum: u32,
    },
    Label(Label),
    Roster(Roster),
    /// Replaces [`Index::starts`].
    Starts(Vec<u64>),
}

/// What a folder says about its server's incarnation.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Life {
    /// The server, its system and the number of initial members.
    pub(super) owner: String,
    /// The number of starts before this one.
    pub(super) incarnation: u32,
    /// Above all numbers that the clients of earlier incarnations gave to requests.
    pub(super) last_number: u64,
    /// How far that was ahead of the clock. The numbers of this incarnation stay so far ahead.
    pub(super) lead: u64,
    /// The event and the clocks of the last persist, if spans were made.
    pub(super) traced: Option<(u64, Stamp)>,
}

impl Life {
    /// The next incarnation, which begins at this time.
    pub(super) fn next(self, now: u64) -> Self {
        // Numbers grow with the clock. The step is for a clock that was set back; it varies, so that two copies of a
        // folder get different numbers.
        let step = (1 << 32) + now % (1 << 24);
        let last_number = now.saturating_add(self.lead).max(self.last_number.saturating_add(step));
        Self { incarnation: self.incarnation.saturating_add(1), last_number, lead: last_number - now, ..self }
    }
}

/// What a folder says about itself.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Label {
    /// Random, and 0 in a log of version 1. The end mark and the names of the blobs' files have it, too.
    pub(super) folder: u64,
    /// How often the log was copied.
    pub(super) generation: u64,
    /// The options that decide where data is, with their values.
    pub(super) layout: Vec<(String, String)>,
    /// Whether the log had version 1, which has no layout, so that it is that of the first start after the upgrade.
    pub(super) is_converted: bool,
    /// The number of servers, spare ones included.
    pub(super) servers: u16,
    /// Whether the folder replaces a lost one.
    pub(super) is_rebuilt: bool,
}

/// A position in the log, and a length.
pub(super) type Extent = (u64, u64);

/// A file in `blobs/`.
#[derive(Clone, Copy, Debug)]
pub(super) struct BlobFile {
    pub(super) number: u64,
    /// The CRC-32C of its content; `None` if version 1 wrote it.
    pub(super) checksum: Option<u32>,
}

impl BlobFile {
    /// The change that gives a blob this file.
    pub(super) fn change(self, name: &str) -> Change<'_> {
        match self.checksum {
            Some(checksum) => Change::BlobInCheckedFile { name, file: self.number, checksum },
            None => Change::BlobInFile { name, file: self.number },
        }
    }
}

#[derive(Clone, Copy)]
pub(super) enum Place {
    Log(Extent),
    File(BlobFile),
}

/// Where the data is that counts.
#[derive(Default)]
pub(super) struct Index {
    pub(super) life: Life,
    pub(super) label: Label,
    pub(super) roster: Roster,
    /// [`Life::last_number`] of each incarnation, which identifies it.
    pub(super) starts: Vec<u64>,
    pub(super) logs: BTreeMap<u32, Vec<Extent>>,
    pub(super) blobs: BTreeMap<String, Place>,
    /// The bytes that a new log would need.
    pub(super) live: u64,
    /// Files of blobs that are outdated once the present batch is durable.
    pub(super) unused: Vec<BlobFile>,
}

impl Index {
    /// Applies the batch whose content is at this position.
    pub(super) fn add(&mut self, at: u64, batch: &[u8]) -> io::Result<()> {
        let malformed = || io::Error::new(io::ErrorKind::InvalidData, format!("the batch at byte {at} is malformed"));
        let mut rest = batch;
        while !rest.is_empty() {
            let (change, after) = postcard::take_from_bytes(rest).map_err(|_| malformed())?;
            let length = if let Change::Log { length, .. } | Change::Blob { length, .. } = change { length } else { 0 };
            rest = after.get(length as usize..).ok_or_else(malformed)?;
            self.apply(change, (at + (batch.len() - after.len()) as u64, length));
        }
        Ok(())
    }

    fn apply(&mut self, change: Change<'_>, extent: Extent) {
        self.live += extent.1;
        match change {
            Change::Start(life) => {
                self.starts.push(life.last_number);
                self.live += 8;
                self.life = life;
            }
            Change::Starts(starts) => {
                self.live = self.live + 8 * starts.len() as u64 - 8 * self.starts.len() as u64;
                self.starts = starts;
            }
            Change::Label(label) => self.label = label,
            Change::Roster(roster) => self.roster = roster,
            Change::Traced(event, stamp) => self.life.traced = Some((event, stamp)),
            Change::Log { log, replace, .. } => {
                let extents = self.logs.entry(log).or_default();
                if replace {
                    self.live -= extents.drain(..).map(|(_, length)| length).sum::<u64>();
                }
                extents.push(extent);
            }
            Change::Blob { name, .. } => self.set(name, Some(Place::Log(extent))),
            Change::BlobInFile { name, file } => {
                self.set(name, Some(Place::File(BlobFile { number: file, checksum: None })));
            }
            Change::BlobInCheckedFile { name, file, checksum } => {
                self.set(name, Some(Place::File(BlobFile { number: file, checksum: Some(checksum) })));
            }
            Change::NoBlob { name } => self.set(name, None),
        }
    }

    fn set(&mut self, name: &str, place: Option<Place>) {
        let head = name.len() as u64 + 8;
        match self.blobs.remove(name) {
            Some(Place::Log((_, length))) => self.live -= head + length,
            Some(Place::File(file)) => {
                self.live -= head;
                self.unused.push(file);
            }
            None => {}
        }
        if let Some(place) = place {
            self.live += head;
            self.blobs.insert(name.to_owned(), place);
        }
    }

    /// The files of all blobs.
    pub(super) fn files(&self) -> impl Iterator<Item = BlobFile> + '_ {
        self.blobs.values().filter_map(|place| if let Place::File(file) = place { Some(*file) } else { None })
    }
}

/// Appends a change and its bytes to a batch.
pub(super) fn put(batch: &mut Vec<u8>, change: &Change<'_>, bytes: &[u8]) {
    postcard::serialize_with_flavor(change, &mut *batch).expect("writing to memory does not fail");
    batch.extend(bytes);
}
