//! Loading an input: opens it, recognizes its format, reads it, and reports what was read and skipped.

pub mod again;
mod etcd_report;
mod ignore;
pub mod jepsen_run;
mod joined;
mod layout;
mod members;
mod rotation;
mod search;
mod sessions;
mod spool;
pub(super) mod unknown;

use crate::histories::etcd;
use crate::stream::archive::escaped;
use crate::stream::encoding::is_utf_16_without_mark;
use crate::stream::filter::LineFilter;
pub use crate::stream::hits::HitsPage;
use crate::stream::source::PageShape;
use crate::stream::source::Watch;
use crate::text::hive::HivePartition;
use crate::traces::otlp::logs_index::IndexedLogs;
use crate::traces::otlp::proto_file;
use crate::traces::otlp::segment;
use crate::traces::otlp::segment::{FileKind, StoreName};
use crate::traces::parquet;
use crate::traces::records;
use crate::{Format, HEAD, Layout, ReadOptions, Reading, Source};
use causet_checkers::history::History;
use causet_report::outcome::{InputAccount, InputError, InputState, RemarkKind};
use causet_traces::store::ReadPosition;
pub use ignore::{HIDDEN, IgnoreRules};
use jepsen_run::JepsenRun;
use layout::Detected;
pub use search::is_backend;
use search::is_segment;
pub use search::{expand, not_a_glob};
pub use spool::spool_standard_input;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// One input to read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputPlace {
    /// Standard input.
    Stdin,
    /// Bytes in memory.
    Memory {
        /// The input's name in reports.
        name: String,
        /// The content, compressed or not.
        bytes: std::sync::Arc<[u8]>,
    },
    /// A file.
    File {
        /// The path.
        path: PathBuf,
        /// Whether the user named the file. A file found in a folder may have an unknown format.
        named: bool,
        /// Whether this file continues the previous one, because log rotation split the stream.
        goes_on: bool,
    },
    /// A file or folder that is not read.
    Ignored {
        /// Its path.
        path: PathBuf,
        /// The rule that ignores it.
        rule: String,
    },
}

impl InputPlace {
    /// The URL, if the input is a backend. Only `pipeline::read` reads those.
    pub fn backend(&self) -> Option<&str> {
        let Self::File { path, .. } = self else { return None };
        path.to_str().filter(|path| is_backend(path))
    }

    /// The input's name in reports.
    pub fn name(&self) -> String {
        match self {
            Self::Stdin => "-".to_owned(),
            Self::Memory { name, .. } => name.clone(),
            Self::File { path, .. } | Self::Ignored { path, .. } => shown(path),
        }
    }
}

/// A path as text. Invalid UTF-8 is escaped, so that different files keep different names.
pub(super) fn shown(path: &Path) -> String {
    if spool::is_copy(path) { InputPlace::Stdin.name() } else { escaped(path.as_os_str().as_encoded_bytes()) }
}

/// State carried from one file of a rotated stream to the next.
#[derive(Default)]
pub struct RotatedStream {
    /// The next file, if a message that began in the previous one ends there; the source starts after that message.
    begun: Option<(PathBuf, Source)>,
    format: Option<&'static Format>,
    /// The previous file.
    before: Option<PathBuf>,
    /// Files that were already read with the first one, as one history.
    joined: Vec<PathBuf>,
    /// Whether the stream is a report of etcd's tests, which was read with its first file.
    is_report: bool,
    /// The pages of the latest export, also if they were of another stream.
    pages: Option<PageShape>,
}

/// The files at the beginning of `places` that continue a rotated stream, without empty files.
pub fn continuation(places: &[InputPlace]) -> Vec<PathBuf> {
    let stream = places.iter().map_while(|place| match place {
        InputPlace::File { path, goes_on: true, .. } => Some(path),
        _ => None,
    });
    let is_empty = |path: &Path| std::fs::metadata(path).is_ok_and(|about| about.len() == 0);
    stream.filter(|path| !is_empty(path)).cloned().collect()
}

/// How inputs are loaded.
pub struct Loading<'a> {
    /// The format; `None`: recognized by content.
    pub format: Option<&'static Format>,
    /// For the members of archives.
    pub ignore: &'a IgnoreRules,
    pub options: &'a Arc<ReadOptions>,
}

impl Loading<'_> {
    fn may_be(&self, format: &Format) -> bool {
        self.format.is_none_or(|given| given.entry.id == format.entry.id)
    }
}

/// What was read from a file, apart from its spans.
#[derive(Default)]
pub struct Loaded {
    pub account: InputAccount,
    pub history: Option<History>,
    /// Whether its spans are all marks of the Redis hooks.
    pub has_only_marks: bool,
    /// The Jepsen run in an archive that the history belongs to.
    pub run: Option<JepsenRun>,
    /// What the reader assumed, and what it warns about.
    pub notes: Vec<(RemarkKind, String)>,
    /// For the pages of an export: whether the last one has a token for a further page.
    pub has_next_page: Option<bool>,
    /// See `Source::hits`.
    pub hits: Vec<HitsPage>,
    /// See `Source::omitted_result`.
    pub omitted_result: Option<crate::OmittedResult>,
    /// See `Source::unread`.
    pub unread: Option<causet_report::outcome::Skip>,
    /// See `Source::unread_fields`.
    pub unread_fields: Vec<causet_report::outcome::UnreadField>,
}

impl From<InputAccount> for Loaded {
    fn from(account: InputAccount) -> Self {
        Self { account, ..Self::default() }
    }
}

impl Loaded {
    fn with_history(self, reading: &mut Reading) -> Self {
        let has_history = self.account.spans == 0 && self.account.operations > 0;
        Self { history: has_history.then(|| std::mem::take(&mut reading.history).finish()), ..self }
    }
}

enum Opened {
    /// The file was read with an earlier one.
    Nothing,
    File(Box<Loaded>),
    Archive(crate::stream::archive::Members, Box<Source>),
}

/// Reads a file, or all files of an archive, into `reading`: appends spans, and replaces the history.
///
/// `watch` is called with the number of bytes read so far and can end the input early by returning `false`. `rest`
/// lists the files that continue the same stream ([`continuation`]), and `stream` is the state left by the previous
/// file. All files of a rotated history are read with the first one; for the others, the result is empty. An unknown
/// format is an error if the user named the file; a file found in a folder may be ignored by its name, or else its account
/// says that it is unreadable.
pub fn load_all(
    place: &InputPlace,
    rest: &[PathBuf],
    stream: &mut RotatedStream,
    how: &Loading<'_>,
    reading: &mut Reading,
    watch: Watch,
) -> (Vec<Loaded>, Vec<InputError>) {
    match open_place(place, rest, stream, how, reading, watch) {
        Ok(Opened::Nothing) => Default::default(),
        Ok(Opened::File(loaded)) => (vec![loaded.with_history(reading)], Vec::new()),
        Ok(Opened::Archive(members, source)) => members::load(place, members, *source, how, reading),
        Err(error) => (Vec::new(), vec![error]),
    }
}

fn open_place(
    place: &InputPlace,
    rest: &[PathBuf],
    stream: &mut RotatedStream,
    how: &Loading<'_>,
    reading: &mut Reading,
    mut watch: Watch,
) -> Result<Opened, InputError> {
    let name = place.name();
    let ignored = |rule: &str| Ok(Opened::File(Box::new(InputAccount::ignored(place.name(), rule).into())));
    let io = |error: io::Error| InputError { path: place.name(), position: None, message: error.to_string() };
    if !matches!(place, InputPlace::File { goes_on: true, .. }) {
        *stream = RotatedStream { pages: stream.pages.take(), ..RotatedStream::default() };
    }
    let (path, is_named) = match place {
        InputPlace::Ignored { rule, .. } => return ignored(rule),
        InputPlace::File { path, .. } if stream.is_report || stream.joined.contains(path) => {
            return Ok(Opened::Nothing);
        }
        InputPlace::File { path, named, .. } => (Some(path), *named),
        InputPlace::Stdin | InputPlace::Memory { .. } => (None, true),
    };
    if let Some(first) = path.filter(|_| how.may_be(&etcd::FORMAT))
        && let Some(folder) = etcd_report::of_file(first)
    {
        let files: Vec<&Path> = std::iter::once(first).chain(rest).map(|path| &**path).collect();
        stream.is_report = true;
        return Ok(Opened::File(Box::new(etcd_report::load(&folder, &files, (how.options, watch), reading))));
    }
    if let Some(missing) = path.and_then(|path| rotation::missing(&stream.before.replace(path.clone())?, path)) {
        lose(&missing, reading);
    }
    let wanted = how.options.traces.as_ref().filter(|_| how.may_be(&parquet::FORMAT));
    if let Some((path, wanted)) = path.zip(wanted)
        && let Some(account) = wanted.read(path, &name, &mut watch, reading)
    {
        stream.format = Some(&parquet::FORMAT);
        return Ok(Opened::File(Box::new(account.into())));
    }
    let wanted = how.options.traces.as_ref().filter(|_| how.may_be(&proto_file::FORMAT));
    if let Some((path, wanted)) = path.zip(wanted)
        && let Some(account) = IndexedLogs::open(path).and_then(|logs| logs.read(wanted, &name, &mut watch, reading))
    {
        stream.format = Some(&proto_file::FORMAT);
        return Ok(Opened::File(Box::new(account.into())));
    }
    let Some(source) = open(place, stream).map_err(io)? else {
        return ignored("deleted after the directory was searched");
    };
    let mut source = source.with_options(Arc::clone(how.options));
    source.watch(watch);
    if let Some(members) = source.open_archive().map_err(io)? {
        return Ok(Opened::Archive(members, Box::new(source)));
    }
    if let Some(next) = rest.first() {
        source.set_sequel(next.clone());
    }
    if store_name(place).is_some_and(|name| name.kind == FileKind::Parquet) && source.peek(1).map_err(io)?.is_empty() {
        reading.skipped.push("byte 0", "the file is cut: it is empty");
    }
    if let Some(empty) = empty_page(&name, &mut source, stream).map_err(io)? {
        return Ok(Opened::File(Box::new(empty)));
    }
    let naming =
        Naming { name: &name, path: path.map(|path| &**path), is_named, presumed: presumed(place, stream.format) };
    let loaded = load_source(&mut source, &naming, how.format, rest, reading)?;
    stream.pages = source.pages.take().map(|(shape, _)| shape).or(stream.pages.take());
    if let Some(format) = super::by_id(&loaded.account.format) {
        stream.joined = if format.has_histories { rest.to_vec() } else { Vec::new() };
        stream.begun = rest.first().cloned().zip(source.take_sequel());
        stream.format = Some(format);
    }
    Ok(Opened::File(Box::new(loaded)))
}

/// An empty page of an export has nothing by which its format could be recognized, except the shape of the pages before it.
fn empty_page(name: &str, source: &mut Source, stream: &RotatedStream) -> io::Result<Option<Loaded>> {
    let Some(pages) = &stream.pages else { return Ok(None) };
    let head = source.peek(HEAD)?;
    Ok(pages.empty_page(&head).filter(|_| head.len() < HEAD).map(|has_next| {
        let (path, format, bytes) = (name.to_owned(), records::JSON.entry.id.to_owned(), head.len() as u64);
        let document = str::from_utf8(&head).ok().and_then(crate::json_value);
        Loaded {
            has_next_page: Some(has_next),
            hits: document.iter().filter_map(HitsPage::of).collect(),
            ..InputAccount { path, format, bytes, ..InputAccount::default() }.into()
        }
    }))
}

/// What is known about a source before it is read.
struct Naming<'a> {
    name: &'a str,
    path: Option<&'a Path>,
    /// Whether the user named it. Otherwise, an unknown format is not an error yet.
    is_named: bool,
    /// Its format if none is recognized.
    presumed: Option<&'static Format>,
}

/// Finds the format of a source and reads it, with the `rest` of a rotated history.
fn load_source(
    source: &mut Source,
    naming: &Naming<'_>,
    given: Option<&'static Format>,
    rest: &[PathBuf],
    reading: &mut Reading,
) -> Result<Loaded, InputError> {
    let fail =
        |position: Option<String>, message: String| InputError { path: naming.name.to_owned(), position, message };
    let io = |error: io::Error| fail(None, error.to_string());
    let zeros = source.pass_zeros().map_err(io)?;
    source.pass_blanks().map_err(io)?;
    let head = source.peek(HEAD).map_err(io)?;
    let mut input = InputAccount { path: naming.name.to_owned(), ..InputAccount::default() };
    if head.iter().all(u8::is_ascii_whitespace) && head.len() < HEAD {
        return match source.damage() {
            None => Ok(InputAccount { skipped: std::mem::take(&mut reading.skipped), ..input }.into()),
            Some((offset, reason)) => {
                Err(fail(Some(format!("byte {offset}")), format!("nothing could be read: {reason}")))
            }
        };
    }
    let is_utf_16 = is_utf_16_without_mark(&head);
    // Documentation and source code may quote data, so they are not searched for it.
    let rule = naming
        .path
        .filter(|_| !naming.is_named && given.is_none())
        .and_then(|path| ignore::unless_recognized(path, &head));
    if let Some(rule) = rule.filter(|_| naming.presumed.is_none() && !is_utf_16 && !layout::is_plain(&head)) {
        return Ok(InputAccount::ignored(input.path, rule).into());
    }
    let presumed = naming.presumed.map(|format| Detected { format, filter: LineFilter::default() });
    let detected = if is_utf_16 { None } else { layout::detect(source, &head, given).map_err(io)? };
    let Some(Detected { format, filter }) = detected.or(presumed) else {
        if head.len() < HEAD && source.damage().is_none() && records::is_empty_export(&head) {
            return Ok(InputAccount { skipped: std::mem::take(&mut reading.skipped), ..input }.into());
        }
        let message = source.refusal().cloned().unwrap_or_else(|| unknown::message(&head, source.options()));
        if naming.is_named {
            return Err(fail(Some("byte 0".to_owned()), message));
        }
        input.skipped.push("byte 0", message);
        return Ok(InputAccount { bytes: head.len() as u64, state: InputState::Unreadable, ..input }.into());
    };
    source.partition = naming.path.map(HivePartition::of).unwrap_or_default();
    reading.spans.drain_if_full();
    reading.spans.begin_count();
    // Histories of different inputs are never merged.
    (reading.history, reading.sessions) = Default::default();
    reading.spans.begin_input(&input.path);
    match naming.path.filter(|_| format.has_histories && !rest.is_empty()) {
        Some(path) => input.path = read_rotated(format, filter, source, path, rest, reading).map_err(io)?,
        None => read_filtered(format, filter, source, reading).map_err(io)?,
    }
    if zeros > 0 && rest.is_empty() {
        let text =
            format!("the first {zeros} bytes are zeros, as after a rotation; earlier lines may be in another file");
        if format.has_histories { source.warn(text) } else { source.assume(text) }
    }
    account(&mut input, format, source, reading);
    let has_next_page = source.pages.as_ref().map(|(_, has_next)| *has_next);
    match source.refusal() {
        Some(limit) => Err(fail(Some(format!("byte {}", source.offset())), limit.clone())),
        None => {
            let (unread, unread_fields) = (source.unread.take(), std::mem::take(&mut source.unread_fields));
            Ok(Loaded {
                account: input,
                has_only_marks: reading.spans.has_only_marks(),
                has_next_page,
                hits: std::mem::take(&mut source.hits),
                omitted_result: source.omitted_result.take(),
                notes: source.take_notes(),
                unread,
                unread_fields,
                ..Loaded::default()
            })
        }
    }
}

fn read_filtered(format: &Format, filter: LineFilter, source: &mut Source, reading: &mut Reading) -> io::Result<()> {
    if format.layout != Layout::Binary && crate::stream::filter::is_text(&source.peek(4096)?) {
        source.read_as_text(filter)?;
    }
    format.read(source, reading)?;
    if let (count, Some((line, text))) = source.dropped_lines() {
        reading.ignored.logs += count;
        if format.has_histories {
            let lines = causet_report::units::counted(count, "line");
            source.assume(format!("{lines} without an operation passed over, first line {line}: {text}"));
        } else if format.entry.id == "jaeger-json" && text.starts_with(['{', '<']) {
            reading.skipped.push(format!("line {line}"), format!("expected a response with traces, found {text}"));
        }
    }
    Ok(())
}

/// Fills the account of an input that was read.
fn account(input: &mut InputAccount, format: &Format, source: &Source, reading: &mut Reading) {
    if let Some(doubt) = reading.sessions.doubt() {
        reading.skipped.push("the whole history", doubt);
    }
    if let Some((offset, reason)) = source.damage() {
        reading.skipped.push(format!("byte {offset}"), format!("nothing more could be read: {reason}"));
    }
    input.format = format.entry.id.to_owned();
    input.bytes = source.offset();
    input.spans = reading.spans.counted_spans();
    input.operations = reading.history.len() as u64;
    input.skipped = std::mem::take(&mut reading.skipped);
    input.ignored = std::mem::take(&mut reading.ignored);
}

fn store_name(place: &InputPlace) -> Option<StoreName> {
    let InputPlace::File { path, .. } = place else { return None };
    StoreName::of(path)
}

/// Whether an input is a damaged file that was found in the collector's store. Even if nothing is left of it, that is
/// damage to a part of the store, and no reason to refuse the rest.
pub fn is_damaged_part_of_store(place: &InputPlace, input: &InputAccount) -> bool {
    let is_found = matches!(place, InputPlace::File { named: false, .. });
    is_found
        && store_name(place).is_some()
        && !input.skipped.first().iter().any(|skip| segment::is_too_new(&skip.reason))
}

/// Whether a file of the collector's store no longer exists, because the store exceeded its limits.
fn is_deleted(place: &InputPlace, error: &io::Error) -> bool {
    match place {
        InputPlace::File { path, named: false, .. } => {
            error.kind() == io::ErrorKind::NotFound && is_segment(&path.with_extension("otlp"))
        }
        _ => false,
    }
}

/// The format of a file that has traces or a history.
pub fn recorded(path: &Path) -> Option<&'static str> {
    // Opening a pipe would wait for its other end.
    let mut source = path.is_file().then(|| Source::open(path).ok()).flatten()?;
    let head = source.peek(HEAD).ok()?;
    super::recognise(&head).map(|format| format.entry.id)
}

/// Whether a regular file is compressed, as a whole or by its format.
pub fn is_compressed(path: &Path) -> bool {
    let mut head = Vec::new();
    let read =
        std::fs::File::open(path).and_then(|file| io::Read::read_to_end(&mut io::Read::take(file, 64), &mut head));
    read.is_ok() && (crate::stream::compression::is_packed(&head) || head.starts_with(b"PAR1"))
}

/// Opens an input; `None` if the collector has deleted it.
fn open(place: &InputPlace, stream: &mut RotatedStream) -> io::Result<Option<Source>> {
    let opened = match place {
        InputPlace::Stdin => Source::new(Box::new(io::BufReader::with_capacity(256 * 1024, spool::standard_input()?))),
        InputPlace::Memory { bytes, .. } => Source::new(Box::new(io::Cursor::new(bytes.clone()))),
        // There may be an empty file between the two.
        InputPlace::Ignored { path, .. } => Source::open(path),
        InputPlace::File { path, .. } => match stream.begun.take_if(|(of, _)| of == path) {
            Some((_, begun)) => Ok(begun),
            None if is_segment(path) => segment::open(path),
            None => Source::open(path),
        },
    };
    match opened {
        Err(error) if is_deleted(place, &error) => Ok(None),
        opened => opened.map(Some),
    }
}

/// The format of a file whose beginning is not recognized: that of the previous file of its stream. The collector's store
/// is one stream of two formats.
fn presumed(place: &InputPlace, known: Option<&'static Format>) -> Option<&'static Format> {
    match store_name(place).map(|name| name.kind) {
        None => known,
        Some(FileKind::Parquet) => super::by_id("parquet"),
        Some(_) => known.filter(|known| known.entry.id != "parquet").or(super::by_id("otlp-proto")),
    }
}

/// Reads the files of a rotated history as one; returns the name of the last file.
fn read_rotated(
    format: &Format,
    filter: LineFilter,
    source: &mut Source,
    first: &Path,
    rest: &[PathBuf],
    reading: &mut Reading,
) -> io::Result<String> {
    if format.has_sessions_in_files {
        return read_sessions(format, source, first, rest, reading);
    }
    let files: Vec<&Path> = std::iter::once(first).chain(rest.iter().map(|path| &**path)).collect();
    let missing = files.windows(2).filter_map(|pair| rotation::missing(pair[0], pair[1]));
    missing.for_each(|file| lose(&file, reading));
    let parts = joined::join(source, shown(first), rest);
    read_filtered(format, filter, source, reading)?;
    parts.relocate(reading);
    Ok(files.last().map_or_else(String::new, |last| shown(last)))
}

/// Reads files with one session each as one history; returns the name of their folder.
fn read_sessions(
    format: &Format,
    source: &mut Source,
    first: &Path,
    rest: &[PathBuf],
    reading: &mut Reading,
) -> io::Result<String> {
    let mut read = |path: &Path, source: &mut Source| {
        let (name, before) = (shown(path), std::mem::take(&mut reading.skipped));
        let input = reading.spans.store().inputs().len();
        reading.spans.begin_input(&name);
        format.read(source, reading)?;
        // Earlier files have their positions already.
        reading.history.map_positions(|bits| match ReadPosition::from_bits(bits) {
            position if position.input().is_none() => position.in_input(input).to_bits(),
            _ => bits,
        });
        reading.skipped.map_positions(|position| format!("{name}, {position}"));
        let own = std::mem::replace(&mut reading.skipped, before);
        reading.skipped.append(own);
        Ok::<_, io::Error>(())
    };
    read(first, source)?;
    let (mut watch, mut damaged) = (source.take_watch(), Vec::new());
    for path in rest {
        let mut next = Source::open(path)?;
        watch.into_iter().for_each(|watch| next.watch(watch));
        read(path, &mut next)?;
        damaged
            .extend(next.damage().map(|(offset, reason)| (format!("{}, byte {offset}", shown(path)), reason.clone())));
        watch = next.take_watch();
    }
    damaged.into_iter().for_each(|(position, reason)| reading.skipped.push(position, reason));
    let all: Vec<&Path> = std::iter::once(first).chain(rest.iter().map(|path| &**path)).collect();
    crate::histories::cobra::missing_log(&all).iter().for_each(|missing| lose(missing, reading));
    let folder = first.parent().filter(|folder| !folder.as_os_str().is_empty());
    Ok(folder.map_or_else(|| ".".to_owned(), shown))
}

/// Reports a missing file of a rotated stream, because its data may matter, unless the file exists and is empty.
fn lose(missing: &Path, reading: &mut Reading) {
    if !missing.exists() {
        reading.skipped.push(shown(missing), "this file of a rotated log is missing");
    }
}

/// The first bytes of a text, filtered as for reading.
pub(super) fn first_text(source: &mut Source, length: usize) -> io::Result<Vec<u8>> {
    let head = source.peek(HEAD)?;
    let filter = layout::detect(source, &head, None)?.map_or_else(|| LineFilter::of(&head, true), |found| found.filter);
    source.read_as_text(filter)?;
    source.peek(length)
}
