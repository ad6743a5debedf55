//! The engine for one machine: runs the tasks one after the other, and keeps their blocks in temporary files.
//!
//! A file loses its name as soon as it is created, so the system removes it however the process ends.

use super::{Engine, Reply, Round, Source, Task, Worker};
use crate::inputs::logs::WaitingLogs;
use crate::inputs::pushdown::Scale;
use crate::{Context, Done, Inputs};
use std::cell::Cell;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tempfile::NamedTempFile;

/// What a task needs to read inputs of any size.
#[derive(Clone, Copy)]
pub struct Spill<'a> {
    shuffle: &'a Mutex<Shuffle>,
    pub(crate) logs: &'a Mutex<WaitingLogs>,
    pub(super) piece_spans: usize,
}

impl Spill<'_> {
    pub(super) fn send(&self, blocks: Vec<(usize, Vec<u8>)>) -> Result<(), String> {
        self.shuffle.lock().unwrap_or_else(PoisonError::into_inner).send(blocks)
    }

    pub(super) fn logs(&self) -> MutexGuard<'_, WaitingLogs> {
        self.logs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The compressed blocks that the tasks of a round have sent.
pub(super) struct Shuffle {
    file: File,
    /// For messages.
    folder: String,
    /// By partition: the position and the length of each block.
    blocks: Vec<Vec<(u64, usize)>>,
}

impl Shuffle {
    pub(super) fn create(folder: &Path, partitions: usize) -> Result<Self, String> {
        let file = NamedTempFile::with_prefix_in(".causet-", folder).map(NamedTempFile::into_file);
        let folder = folder.display().to_string();
        Ok(Self { file: file.map_err(|error| failure(&folder, &error))?, folder, blocks: vec![Vec::new(); partitions] })
    }

    pub(super) fn partitions(&self) -> usize {
        self.blocks.len()
    }

    /// The size of all blocks in the file.
    pub(super) fn bytes(&self) -> usize {
        self.blocks.iter().flatten().map(|(_, length)| length).sum()
    }

    /// Merges the partitions into at most this many.
    pub(super) fn coalesce(&mut self, count: usize) {
        let count = count.clamp(1, self.blocks.len());
        for (number, blocks) in self.blocks.split_off(count).into_iter().enumerate() {
            self.blocks[number % count].extend(blocks);
        }
    }

    pub(super) fn send(&mut self, blocks: Vec<(usize, Vec<u8>)>) -> Result<(), String> {
        blocks.into_iter().try_for_each(|(to, block)| self.write(to, &block)).map_err(|error| self.failure(&error))
    }

    fn write(&mut self, partition: usize, block: &[u8]) -> io::Result<()> {
        let compressed = lz4::block::compress(block, None, true)?;
        self.blocks[partition].push((self.file.seek(SeekFrom::End(0))?, compressed.len()));
        self.file.write_all(&compressed)
    }

    pub(super) fn read(&self, partition: usize) -> Result<Vec<Vec<u8>>, String> {
        let read = |&(position, length): &(u64, usize)| {
            let (mut file, mut compressed) = (&self.file, vec![0; length]);
            file.seek(SeekFrom::Start(position))?;
            file.read_exact(&mut compressed)?;
            lz4::block::decompress(&compressed, None)
        };
        self.blocks[partition].iter().map(read).collect::<io::Result<_>>().map_err(|error| self.failure(&error))
    }

    fn failure(&self, error: &io::Error) -> String {
        failure(&self.folder, error)
    }
}

fn failure(folder: &str, error: &io::Error) -> String {
    format!("temporary files in {folder}: {error}; set TMPDIR to a directory with more space, or raise --max-memory")
}

pub struct LocalEngine<'a> {
    pub(super) worker: Worker<'a>,
    pub(super) inputs: &'a Inputs,
    pub(super) context: &'a Context,
    pub(super) folder: &'a Path,
    pub(super) scale: Scale,
    pub(super) shuffles: Vec<Shuffle>,
    pub(super) logs: Mutex<WaitingLogs>,
    pub(super) rounds: Cell<usize>,
}

impl LocalEngine<'_> {
    /// Lets `work` do each task of a round, so that what they share need not be serialized. Returns the blocks that they have sent.
    pub(super) fn each_task(
        &self,
        round: &Round,
        mut work: impl FnMut(&Task<'_>) -> Result<(), String>,
    ) -> Result<Shuffle, String> {
        let shuffle = Mutex::new(Shuffle::create(self.folder, round.partitions)?);
        let spill =
            Some(Spill { shuffle: &shuffle, logs: &self.logs, piece_spans: self.scale.partition_spans as usize });
        let tasks = match &round.source {
            Source::Blocks(blocks) => blocks.len(),
            Source::Shuffle(number) => self.shuffles[*number].blocks.len(),
        };
        self.rounds.update(|rounds| rounds + 1);
        let stage = format!("partitions, round {}", self.rounds.get());
        for number in 0..tasks {
            self.context.at(&stage, Done::Items(number as u64, tasks as u64));
            let blocks = match &round.source {
                Source::Blocks(blocks) => vec![blocks[number].clone()],
                Source::Shuffle(shuffle) => self.shuffles[*shuffle].read(number)?,
            };
            work(&Task {
                number,
                order: &round.order,
                blocks: &blocks,
                inputs: self.inputs,
                context: self.context,
                spill,
            })?;
        }
        Ok(shuffle.into_inner().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Engine for LocalEngine<'_> {
    fn run(&mut self, round: &Round, reply: Reply<'_>) -> Result<(), String> {
        let shuffle = self.each_task(round, |task| {
            let output = self.worker.run(task)?;
            task.spill.map_or(Ok(()), |spill| spill.send(output.blocks))?;
            reply(&output.reply)
        })?;
        self.shuffles.extend((round.partitions > 0).then_some(shuffle));
        Ok(())
    }

    fn local(&self) -> Option<&LocalEngine<'_>> {
        Some(self)
    }
}
