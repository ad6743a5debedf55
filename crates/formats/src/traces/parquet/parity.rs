//! Checksums and parity for Parquet files, in a section before the footer that other readers never look at.
//!
//! ```text
//! file    = row groups, parity blocks, CRC-32C of each block, trailer, footer
//! trailer = length of the row groups (8) and of the footer (8), segment time (8), version (4),
//!           CRC-32C of the checksums (4), CRC-32C of these 32 bytes (4), magic (8)
//! ```
//!
//! A damaged byte in a compressed column would cost thousands of spans, and one in the footer all of them. So row groups
//! and footer are cut into blocks, and each stripe of blocks has their XOR, as in RAID 4: one damaged block per stripe is
//! restored. Stripes are interleaved, so that neighboring blocks are restored together. Later versions keep the trailer.

use crate::traces::otlp::segment::Stamp;
use crc32c::crc32c;
use memchr::memmem;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::ops::Range;

const MAGIC: &[u8; 8] = b"\x89parity\n";
pub(super) const TRAILER: usize = 44;
/// The size of a disk sector.
pub(super) const BLOCK: usize = 4096;
const BLOCKS_PER_STRIPE: usize = 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Trailer {
    data_length: usize,
    footer_length: usize,
    stamp: Stamp,
    checksum: u32,
}

impl Trailer {
    fn parse(bytes: &[u8]) -> Option<Self> {
        let bytes = bytes.get(..TRAILER).filter(|bytes| bytes.ends_with(MAGIC))?;
        let number = |range: Range<usize>| bytes[range].iter().fold(0, |all, byte| all << 8 | u64::from(*byte));
        (u64::from(crc32c(&bytes[..32])) == number(32..36)).then(|| Self {
            data_length: number(0..8) as usize,
            footer_length: number(8..16) as usize,
            stamp: Stamp { time: number(16..24) as i64, version: number(24..28) as u32 },
            checksum: number(28..32) as u32,
        })
    }
}

/// The stamp in the trailer at the start of `bytes`, if it is intact.
pub(super) fn stamp(bytes: &[u8]) -> Option<Stamp> {
    Trailer::parse(bytes).map(|trailer| trailer.stamp)
}

/// The length of the footer of a Parquet file that ends with these bytes, including its own length and the magic number.
pub(super) fn footer_length(end: &[u8]) -> Option<usize> {
    let length = end.strip_suffix(b"PAR1")?.last_chunk()?;
    Some(u32::from_le_bytes(*length) as usize + 8)
}

fn xor(into: &mut [u8], block: &[u8]) {
    into.iter_mut().zip(block).for_each(|(into, byte)| *into ^= byte);
}

/// Adds the section to a complete Parquet file.
pub(super) fn protect(file: &mut Vec<u8>, stamp: Stamp) {
    let footer_length = footer_length(file).expect("the writer ends a file with its footer");
    let data_length = file.len() - footer_length;
    let stripes = file.len().div_ceil(BLOCK).div_ceil(BLOCKS_PER_STRIPE);
    let mut section = vec![0; stripes * BLOCK];
    for (at, block) in file.chunks(BLOCK).enumerate() {
        xor(&mut section[at % stripes * BLOCK..], block);
        section.extend(crc32c(block).to_be_bytes());
    }
    let (trailer, checksum) = (section.len(), crc32c(&section[stripes * BLOCK..]));
    section.extend((data_length as u64).to_be_bytes());
    section.extend((footer_length as u64).to_be_bytes());
    section.extend(stamp.time.to_be_bytes());
    section.extend(stamp.version.to_be_bytes());
    section.extend(checksum.to_be_bytes());
    section.extend(crc32c(&section[trailer..]).to_be_bytes());
    section.extend(MAGIC);
    file.splice(data_length..data_length, section);
}

/// Reads parts of a file, and verifies the blocks that they are in. Any fault gives `None`: [`verify`] reports and repairs it.
pub(super) struct VerifiedFile {
    file: File,
    pub trailer: Trailer,
    pub length: usize,
    /// The position of the checksums.
    checksums: usize,
}

impl VerifiedFile {
    pub(super) fn new(file: File, version: u32) -> Option<Self> {
        let length = usize::try_from(file.metadata().ok()?.len()).ok()?;
        let footer = footer_length(&read_at(&file, length.checked_sub(8)?..length)?)?;
        let at = length.checked_sub(footer + TRAILER)?;
        let trailer = Trailer::parse(&read_at(&file, at..at + TRAILER)?)?;
        (trailer.stamp.version == version && trailer.footer_length == footer && trailer.data_length <= at)
            .then_some(())?;
        let blocks = (trailer.data_length + footer).div_ceil(BLOCK);
        let checksums = trailer.data_length + blocks.div_ceil(BLOCKS_PER_STRIPE) * BLOCK;
        (checksums + 4 * blocks == at).then_some(Self { file, trailer, length, checksums })
    }

    /// The length of everything before the parity.
    pub(super) fn data_length(&self) -> usize {
        self.trailer.data_length
    }

    /// Bytes before the parity.
    pub(super) fn read(&self, range: Range<usize>) -> Option<Vec<u8>> {
        let Trailer { data_length, footer_length, .. } = self.trailer;
        (range.start <= range.end && range.end <= data_length).then_some(())?;
        if range.is_empty() {
            return Some(Vec::new());
        }
        let (first, after) = (range.start / BLOCK, range.end.div_ceil(BLOCK));
        let mut bytes = read_at(&self.file, first * BLOCK..data_length.min(after * BLOCK))?;
        // The last block goes on in the footer.
        let (footer, rest) = (self.length - footer_length, (after * BLOCK).saturating_sub(data_length));
        bytes.extend(read_at(&self.file, footer..footer + rest.min(footer_length))?);
        let checksums = read_at(&self.file, self.checksums + 4 * first..self.checksums + 4 * after)?;
        let mut blocks = bytes.chunks(BLOCK).zip(checksums.chunks(4));
        blocks.all(|(block, checksum)| crc32c(block).to_be_bytes() == checksum).then_some(())?;
        bytes.truncate(range.end - first * BLOCK);
        bytes.drain(..range.start - first * BLOCK);
        Some(bytes)
    }
}

fn read_at(mut file: &File, range: Range<usize>) -> Option<Vec<u8>> {
    let mut bytes = vec![0; range.len()];
    if !bytes.is_empty() {
        file.seek(SeekFrom::Start(range.start as u64)).and_then(|_| file.read_exact(&mut bytes)).ok()?;
    }
    Some(bytes)
}

/// What the section of a file showed.
#[derive(Default)]
pub(super) struct Verified {
    /// `None` if there is no section: an earlier release or another program wrote the file.
    pub stamp: Option<Stamp>,
    /// Positions in the file, and what is wrong there.
    pub faults: Vec<(usize, String)>,
    /// Whether a damaged block could not be restored.
    pub is_damaged: bool,
}

fn find_trailer(file: &[u8]) -> Option<(usize, Trailer)> {
    memmem::rfind_iter(file, MAGIC).find_map(|magic| {
        let start = (magic + MAGIC.len()).checked_sub(TRAILER)?;
        Some((start, Trailer::parse(&file[start..])?))
    })
}

/// Removes the section from a file, and restores the damaged blocks that it can. A file of a version after `supported`
/// is not changed.
pub(super) fn verify(file: &mut Vec<u8>, supported: u32) -> Verified {
    let Some((at, Trailer { data_length, footer_length, stamp, checksum })) = find_trailer(file) else {
        return Verified::default();
    };
    let mut verified = Verified { stamp: Some(stamp), ..Verified::default() };
    if stamp.version > supported {
        return verified;
    }
    let blocks = data_length.saturating_add(footer_length).div_ceil(BLOCK);
    let stripes = blocks.div_ceil(BLOCKS_PER_STRIPE);
    let start = at.checked_sub(stripes * BLOCK + 4 * blocks);
    let Some(start) = start.filter(|start| crc32c(&file[start + stripes * BLOCK..at]) == checksum) else {
        verified.faults.push((at, "the checksums of the parity are damaged".to_owned()));
        return verified;
    };
    let (found, expected) = (file.len(), data_length + (at + TRAILER - start) + footer_length);
    let missing = footer_length.saturating_sub(found - (at + TRAILER));
    if found != expected {
        let what = if missing > 0 { "the file is cut: it" } else { "the file" };
        verified.faults.push((found.min(expected), format!("{what} has {found} bytes instead of {expected}")));
    }
    let mut footer = file.split_off(at + TRAILER);
    let section = file.split_off(start);
    footer.resize(footer_length, 0);
    file.resize(data_length, 0);
    file.append(&mut footer);
    let (parity, checksums) = section.split_at(stripes * BLOCK);
    let length = file.len();
    let range = |block: usize| block * BLOCK..length.min((block + 1) * BLOCK);
    let matches = |block: usize, bytes: &[u8]| crc32c(bytes).to_be_bytes() == checksums[4 * block..4 * block + 4];
    let mut last_lost = None;
    for block in 0..blocks {
        if matches(block, &file[range(block)]) {
            continue;
        }
        let stripe = block % stripes;
        let mut restored = parity[stripe * BLOCK..][..range(block).len()].to_vec();
        let others = (stripe..blocks).step_by(stripes).filter(|other| *other != block);
        others.for_each(|other| xor(&mut restored, &file[range(other)]));
        let position = range(block).start + if range(block).start < data_length { 0 } else { section.len() };
        let is_restored = matches(block, &restored);
        if is_restored {
            file[range(block)].copy_from_slice(&restored);
        }
        verified.is_damaged |= !is_restored;
        let continues = !is_restored && last_lost.replace(block).is_some_and(|last| last + 1 == block);
        // A run of lost blocks is one fault, and those that were cut off are already reported.
        if !continues && range(block).end <= length - missing {
            let reason = if is_restored { "; it was restored from parity" } else { ": it does not match its checksum" };
            verified.faults.push((position.min(found), format!("damaged block{reason}")));
        }
    }
    verified
}
