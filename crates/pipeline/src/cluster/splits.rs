//! The first round: divides the inputs among tasks, reads each part, and puts the accounts of the parts together.
//!
//! A *split* is a file, the files of a rotated log, or a range of a plain file whose lines are independent of each other. A line
//! belongs to the range in which it begins.

use super::{Division, Engine, Output, Round, Source, Task, from_json, replies, to_json};
use crate::inputs::read::{read_places, scan_until_failure, unreadable};
use crate::{Context, Data, Done, Inputs, Progress};
use causet_formats::input::{self, InputPlace};
use causet_formats::traces::otlp::segment::StoreName;
use causet_formats::{self as formats, HEAD, HistoryMapping};
use causet_report::outcome::{InputAccount, InputError, InputState, RemarkKind, Skip};
use causet_traces::store::{PositionUnit, ReadPosition, SpanStore};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

/// The reader of histories infers how a file is written from this many lines.
const HEADER_LINES: usize = 20;
const OPERATION_FIELDS: [&str; 8] = ["process", "f", "key", "input", "output", "call", "return", "status"];
/// A longer first line is taken for the whole file.
const MAX_LINE_BYTES: u64 = 64 << 20;
/// What compressed traces and histories usually grow by.
const EXPANSION: u64 = 8;
const BYTES_PER_PARTITION: u64 = 256 << 20;
const MIN_PARTITIONS: u64 = 8;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Split {
    pub number: usize,
    pub is_reference: bool,
    /// Each with whether the user named it.
    files: Vec<(PathBuf, bool)>,
    range: Option<LineRange>,
    /// An estimate of the size after decompression.
    bytes: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct LineRange {
    start: u64,
    end: u64,
    format: String,
    /// The first lines of the file. They are read before the range, so that every range is read in the same way.
    header: String,
}

/// What a task read of one split; `content` depends on the verb.
#[derive(Serialize, Deserialize)]
struct SplitReply<T> {
    inputs: Vec<InputAccount>,
    errors: Vec<InputError>,
    remarks: Vec<(String, RemarkKind, String)>,
    unread: Vec<(String, Skip)>,
    unread_fields: Vec<causet_report::outcome::UnreadField>,
    notes: Vec<String>,
    lines: u64,
    /// For the lines, without those of earlier ranges.
    shift: Shift,
    content: T,
}

/// What turns positions in a split into positions in its file.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Shift {
    lines: i64,
    bytes: i64,
}

impl Shift {
    pub(super) fn position(self, position: ReadPosition) -> ReadPosition {
        let shifted = match position.get() {
            Some((unit @ PositionUnit::Line, line)) => ReadPosition::new(unit, line.saturating_add_signed(self.lines)),
            Some((unit @ PositionUnit::Byte, byte)) => ReadPosition::new(unit, byte.saturating_add_signed(self.bytes)),
            _ => return position,
        };
        position.input().map_or(shifted, |input| shifted.in_input(input))
    }

    /// The same for a text such as `line 3, byte 812`.
    pub(super) fn text(self, position: &str) -> String {
        let shifted = |part: &str| {
            let (unit, number) = part.split_once(' ')?;
            let (_, by) = [("line", self.lines), ("byte", self.bytes)].into_iter().find(|(name, _)| *name == unit)?;
            Some(format!("{unit} {}", number.parse::<u64>().ok()?.saturating_add_signed(by)))
        };
        position.split(", ").map(|part| shifted(part).unwrap_or_else(|| part.to_owned())).collect::<Vec<_>>().join(", ")
    }
}

/// The inputs, divided.
#[derive(Default)]
pub(super) struct Splits {
    all: Vec<Split>,
    ignored: Vec<InputAccount>,
    errors: Vec<InputError>,
}

/// The result of the first round.
pub(super) struct Survey<T> {
    /// The accounts, errors and remarks of the inputs, without their content.
    pub data: Data,
    /// The accounts of the reference, which `data` lacks.
    pub reference: Vec<InputAccount>,
    /// By the number of the split.
    pub contents: Vec<T>,
    pub shifts: Vec<Shift>,
}

impl Splits {
    /// Finds and divides the files. It reads at most the first lines of each.
    pub(super) fn add(
        &mut self,
        inputs: &Inputs,
        is_reference: bool,
        division: Division,
        context: &Context,
    ) -> Result<(), String> {
        let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &|| context.stopped().is_none());
        self.errors.extend(errors);
        // The files of the collector's store are one stream, but each is complete.
        let continues = |_: &InputPlace, next: &InputPlace| matches!(next, InputPlace::File { path, goes_on: true, .. } if StoreName::of(path).is_none());
        for stream in places.chunk_by(continues) {
            let mut files = Vec::new();
            for place in stream {
                match place {
                    _ if place.backend().is_some() => {
                        return Err(
                            "executors don't read backends; save the traces with `causet convert` first".to_owned()
                        );
                    }
                    InputPlace::File { path, named, .. } => files.push((path.clone(), *named)),
                    InputPlace::Ignored { rule, .. } if !is_reference => {
                        self.ignored.push(InputAccount::ignored(place.name(), rule));
                    }
                    InputPlace::Ignored { .. } => {}
                    _ => return Err("executors can't read the standard input; name files that they all see".to_owned()),
                }
            }
            let size = files.iter().map(|(path, _)| path.metadata().map_or(0, |about| about.len())).sum::<u64>();
            let lines = match &files[..] {
                [] => continue,
                [(path, _)] if path.is_file() => independent_lines(path, inputs, context),
                _ => None,
            };
            let whole = Split { number: self.all.len(), is_reference, files, range: None, bytes: size };
            match lines {
                None => self.all.push(Split { bytes: size.saturating_mul(EXPANSION), ..whole }),
                Some(_) if size <= division.split_bytes => self.all.push(whole),
                Some((format, header)) => {
                    for start in (0..size).step_by(division.split_bytes as usize) {
                        let end = size.min(start + division.split_bytes);
                        let header = if start == 0 { String::new() } else { header.clone() };
                        let range = Some(LineRange { start, end, format: format.to_owned(), header });
                        self.all.push(Split { number: self.all.len(), range, bytes: end - start, ..whole.clone() });
                    }
                }
            }
        }
        Ok(())
    }

    pub(super) fn partitions(&self, division: Division) -> usize {
        let bytes = self.all.iter().fold(0, |sum: u64, split| sum.saturating_add(split.bytes));
        division.partitions.unwrap_or((bytes / BYTES_PER_PARTITION).max(MIN_PARTITIONS) as usize)
    }

    /// Runs the first round. Small splits share a task.
    pub(super) fn survey<T: DeserializeOwned>(
        self,
        engine: &mut dyn Engine,
        (order, division): (Vec<u8>, Division),
        strict: bool,
        context: &Context,
    ) -> Result<Survey<T>, String> {
        let mut bytes = self.all.first().map_or(0, |first| first.bytes);
        let tasks = self.all.chunk_by(|_, next| {
            let fits = bytes.saturating_add(next.bytes) <= division.split_bytes;
            bytes = if fits { bytes + next.bytes } else { next.bytes };
            fits
        });
        let blocks: Vec<Vec<u8>> = tasks.map(|splits| to_json(&splits)).collect::<Result<_, _>>()?;
        let (tasks, partitions) = (blocks.len(), self.partitions(division));
        context.begin("reading");
        let read: Vec<Vec<SplitReply<T>>> = match tasks {
            0 => Vec::new(),
            _ => replies(engine, &Round { order, source: Source::Blocks(blocks), partitions }, tasks)?,
        };
        let data = Data { errors: self.errors, ..Data::default() };
        let mut survey = Survey { data, reference: Vec::new(), contents: Vec::new(), shifts: Vec::new() };
        let (mut lines, mut notes) = (0, BTreeSet::new());
        let mut accounts: Vec<(&Split, InputAccount)> = Vec::new();
        for (split, reply) in self.all.iter().zip(read.into_iter().flatten()) {
            let continues = split.range.as_ref().is_some_and(|range| range.start > 0);
            let before = if continues { lines } else { 0 };
            let shift = Shift { lines: reply.shift.lines + before as i64, ..reply.shift };
            lines = before + reply.lines;
            for mut account in reply.inputs {
                account.skipped.map_positions(|position| shift.text(position));
                match accounts.last_mut().filter(|(_, last)| continues && last.path == account.path) {
                    Some((_, whole)) => _ = whole.add(&mut account),
                    None => accounts.push((split, account)),
                }
            }
            survey.data.errors.extend(reply.errors);
            survey.data.notes.extend(reply.remarks);
            let shifted =
                |(path, unread): (String, Skip)| (path, Skip { position: shift.text(&unread.position), ..unread });
            survey.data.unread.extend(reply.unread.into_iter().map(shifted));
            for mut field in reply.unread_fields {
                field.position = shift.text(&field.position);
                survey.data.unread_fields.push(field);
            }
            reply.notes.into_iter().filter(|note| notes.insert(note.clone())).for_each(|note| context.note(&note));
            survey.contents.push(reply.content);
            survey.shifts.push(shift);
        }
        for (split, account) in accounts {
            survey.data.errors.extend(split.range.as_ref().and_then(|_| unreadable(&account, strict)));
            if split.is_reference { &mut survey.reference } else { &mut survey.data.inputs }.push(account);
        }
        survey.data.inputs.extend(self.ignored);
        Ok(survey)
    }
}

/// The format and the header of a file that can be read in ranges: OTLP JSON lines, or complete operations with keys.
fn independent_lines(path: &Path, inputs: &Inputs, context: &Context) -> Option<(&'static str, String)> {
    let mut file = BufReader::new(File::open(path).ok()?);
    let mut head = Vec::new();
    file.by_ref().take(HEAD as u64).read_to_end(&mut head).ok()?;
    let format = inputs.format.or_else(|| formats::recognise(&head))?.entry.id;
    let mut lines = head.split_inclusive(|byte| *byte == b'\n');
    match format {
        "otlp-json" if head.starts_with(b"{\"resource") => {
            let mut first = Vec::new();
            head.as_slice().chain(file).take(MAX_LINE_BYTES).read_until(b'\n', &mut first).ok()?;
            serde_json::from_slice::<IgnoredAny>(&first).is_ok().then(|| (format, String::new()))
        }
        "jsonl" if context.reading().mapping == HistoryMapping::default() => {
            let operation = |line: &[u8]| {
                let fields: serde_json::Map<String, serde_json::Value> = serde_json::from_slice(line).ok()?;
                let is_own = fields.keys().all(|name| OPERATION_FIELDS.contains(&&**name));
                let is_plain = is_own && fields.contains_key("key") && fields.get("call")?.is_i64();
                (is_plain && line.ends_with(b"\n")).then(|| String::from_utf8_lossy(line).into_owned())
            };
            Some((format, (0..HEADER_LINES).map(|_| operation(lines.next()?)).collect::<Option<String>>()?))
        }
        _ => None,
    }
}

/// Collects notes for the driver.
#[derive(Default)]
struct Notes(Mutex<Vec<String>>);

impl Progress for Notes {
    fn at(&self, _: &str, _: Done) {}

    fn note(&self, text: &str) {
        self.0.lock().expect("nothing panics with the lock").push(text.to_owned());
    }
}

/// Runs a task of the first round. `scatter` adds the blocks of a split, and returns what the driver needs to know.
pub(super) fn read<T: Serialize>(
    task: &Task<'_>,
    scatter: impl Fn(&Split, &mut Data, &mut Vec<(usize, Vec<u8>)>) -> T,
) -> Result<Output, String> {
    let [splits] = task.blocks else { return Err("a task that reads needs one list of files".to_owned()) };
    let (mut blocks, mut replies) = (Vec::new(), Vec::new());
    for split in from_json::<Vec<Split>>(splits)? {
        let notes = Arc::new(Notes::default());
        let context = task.context.clone().with_progress(notes.clone());
        let (mut data, lines, shift) = split.read(task.inputs, &context).map_err(|error| {
            format!(
                "{}: {error}; each executor must see the inputs under the driver's paths",
                split.files[0].0.display()
            )
        })?;
        task.unless_stopped()?;
        let content = scatter(&split, &mut data, &mut blocks);
        let notes = std::mem::take(&mut *notes.0.lock().expect("nothing panics with the lock"));
        let inputs = data.accounts();
        let Data { errors, notes: remarks, unread, unread_fields, .. } = data;
        replies.push(SplitReply { inputs, errors, remarks, unread, unread_fields, notes, lines, shift, content });
    }
    task.reply(blocks, &replies)
}

/// Like [`read`] for traces, with splits that are whole files of any size. `scatter` gets their spans in pieces, and adds
/// to what the driver needs to know.
pub(super) fn read_in_pieces<T: Serialize + Default + Send>(
    task: &Task<'_>,
    spill: super::local::Spill<'_>,
    scatter: impl Fn(&Split, SpanStore, &mut T) -> Result<(), String> + Sync,
) -> Result<Output, String> {
    let [splits] = task.blocks else { return Err("a task that reads needs one list of files".to_owned()) };
    let mut replies = Vec::new();
    for split in from_json::<Vec<Split>>(splits)? {
        let (places, mut content) = (split.places(), T::default());
        let take = |piece| scatter(&split, piece, &mut content);
        let (mut data, rest) = scan_until_failure(&places, task.inputs, task.context, spill.piece_spans, take)?;
        spill.logs().add(&rest, task.context);
        task.unless_stopped()?;
        data.note_histories(task.context);
        tolerate_damage(&places, task.inputs, &mut data);
        let inputs = data.accounts();
        let Data { errors, notes: remarks, unread, unread_fields, .. } = data;
        let (notes, lines, shift) = Default::default();
        replies.push(SplitReply { inputs, errors, remarks, unread, unread_fields, notes, lines, shift, content });
    }
    task.reply(Vec::new(), &replies)
}

/// A damaged file of a store is no reason to refuse the others.
fn tolerate_damage(places: &[InputPlace], inputs: &Inputs, data: &mut Data) {
    if !inputs.strict && data.inputs.iter().any(|account| input::is_damaged_part_of_store(&places[0], account)) {
        data.errors.clear();
    }
}

impl Split {
    pub(super) fn is_range(&self) -> bool {
        self.range.is_some()
    }

    /// The number of lines that are read before the range, and are not part of it.
    pub(super) fn header_lines(&self) -> u64 {
        self.range.as_ref().map_or(0, |range| range.header.lines().count() as u64)
    }

    fn places(&self) -> Vec<InputPlace> {
        let place = |(at, (path, named)): (usize, &(PathBuf, bool))| InputPlace::File {
            path: path.clone(),
            named: *named,
            goes_on: at > 0,
        };
        self.files.iter().enumerate().map(place).collect()
    }

    /// The data, and for a range its number of lines and its shift.
    fn read(&self, inputs: &Inputs, context: &Context) -> io::Result<(Data, u64, Shift)> {
        let places = self.places();
        let (path, named) = &self.files[0];
        if let Some(range) = &self.range {
            let (bytes, first_byte) = range.lines(path)?;
            let header = range.header.len();
            let lines = memchr::memchr_iter(b'\n', &bytes[header..]).count() as u64;
            let size = (bytes.len() - header) as u64;
            let memory = InputPlace::Memory { name: places[0].name(), bytes: bytes.into() };
            let how = Inputs { format: formats::by_id(&range.format), ..inputs.clone() };
            let mut data = read_places(&[memory], &how, context);
            // Only the whole file can be unreadable.
            if let [read] = &mut data.inputs[..] {
                (read.state, read.bytes) = (InputState::Read, size);
                read.operations = read.operations.saturating_sub(self.header_lines());
                data.errors.clear();
            }
            let shift = Shift { lines: -(self.header_lines() as i64), bytes: first_byte as i64 - header as i64 };
            return Ok((data, lines, shift));
        }
        // A file that the collector has deleted is passed over, so a folder that is not mounted here must be an error.
        if let Some(folder) = path.parent().filter(|folder| !named && !folder.as_os_str().is_empty()) {
            folder.metadata()?;
        }
        let mut data = read_places(&places, inputs, context);
        // Histories are merged after they are divided by key, so those of an archive are read again, each on its own.
        if data.merged.is_some() {
            drop(data);
            data = read_places(&places, inputs, &context.clone().with_reading(|reading| reading.merges = false));
        }
        tolerate_damage(&places, inputs, &mut data);
        Ok((data, 0, Shift::default()))
    }
}

impl LineRange {
    /// The header and the lines that begin in the range, and the position of the first of these.
    fn lines(&self, path: &Path) -> io::Result<(Vec<u8>, u64)> {
        let mut file = BufReader::new(File::open(path)?);
        if file.get_ref().metadata()?.len() < self.end {
            return Err(io::Error::other("the file is shorter than on the driver"));
        }
        let mut first = self.start;
        if let Some(before) = self.start.checked_sub(1) {
            file.seek(SeekFrom::Start(before))?;
            first = before + file.by_ref().take(self.end - before).skip_until(b'\n')? as u64;
        }
        let mut bytes = self.header.clone().into_bytes();
        if file.by_ref().take(self.end - first).read_to_end(&mut bytes)? > 0 && !bytes.ends_with(b"\n") {
            file.read_until(b'\n', &mut bytes)?;
        }
        Ok((bytes, first))
    }
}
