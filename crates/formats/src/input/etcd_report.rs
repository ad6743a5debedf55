//! The folder that etcd's robustness tests write for one run: the files of all its clients are one history.

use super::jepsen_run::plain_name;
use super::{HIDDEN, InputPlace, Loaded, recorded, shown};
use crate::histories::etcd;
use crate::stream::source::Watch;
use crate::{HEAD, ReadOptions, Reading, Source};
use causet_checkers::history::HistoryBuilder;
use causet_report::outcome::{InputAccount, InputError};
use causet_traces::store::ReadPosition;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The rule that ignores the other files of a report.
pub(super) const RULE: &str = "etcd report";

const OPERATIONS: &str = "operations.json";
const WATCHES: &str = "watch.json";

const NOT_READ: &str = "this file of a client was not read, and a report is one history";

fn is_client(folder: &Path) -> bool {
    let number = plain_name(folder).strip_prefix("client-");
    number.is_some_and(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()))
}

fn is_server(folder: &Path) -> bool {
    plain_name(folder).starts_with("server-")
}

/// The folder above that of a client, if a path is in one.
fn above_client(path: &Path) -> Option<PathBuf> {
    let above = |path: &Path| path.parent().filter(|client| is_client(client))?.parent().map(Path::to_owned);
    let folder = above(path).or_else(|| above(&std::path::absolute(path).ok()?))?;
    Some(if folder.as_os_str().is_empty() { ".".into() } else { folder })
}

/// The folder of the report, if a path has the name of a client's file.
pub(super) fn folder_of(path: &Path) -> Option<PathBuf> {
    [OPERATIONS, WATCHES].contains(&plain_name(path)).then(|| above_client(path))?
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut entries: Vec<PathBuf> =
        folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    entries.sort();
    entries
}

/// The files of the clients among the entries of a folder.
fn client_files(folder: &[PathBuf]) -> impl Iterator<Item = PathBuf> {
    let files = folder.iter().filter(|entry| is_client(entry)).flat_map(|client| entries(client));
    files.filter(|file| !plain_name(file).starts_with('.'))
}

/// Whether the entries of a folder are those of a report. Other tools may use the same names.
pub(super) fn is_report(folder: &[PathBuf]) -> bool {
    client_files(folder).any(|file| folder_of(&file).is_some() && recorded(&file) == Some(etcd::FORMAT.entry.id))
}

/// Whether an entry of a report is read: the clients, and data that etcd did not write, such as traces.
pub(super) fn is_input(entry: &Path) -> bool {
    if entry.is_dir() { !is_server(entry) } else { !plain_name(entry).ends_with(".html") && recorded(entry).is_some() }
}

/// Whether a file is in the folder of a client, but has none of the known names. The report is unknown then.
pub(super) fn is_stray(path: &Path) -> bool {
    folder_of(path).is_none() && above_client(path).is_some_and(|folder| is_report(&entries(&folder)))
}

/// Whether a member of an archive is a file in the data folder of a server.
pub(super) fn is_server_data(member: &Path) -> bool {
    member.ancestors().skip(1).any(|folder| folder.ends_with("member") && folder.parent().is_some_and(is_server))
}

/// Makes the files of each report one stream.
pub(super) fn join(places: Vec<InputPlace>) -> Vec<InputPlace> {
    // By folder: the number of its stream, if it is a report. Its first file begins that stream.
    let (mut streams, mut reports) = (Vec::<Vec<InputPlace>>::new(), BTreeMap::new());
    for mut place in places {
        if let InputPlace::File { path, goes_on, .. } = &mut place
            && let Some(folder) = folder_of(path)
            && let Some(stream) =
                *reports.entry(folder).or_insert_with_key(|folder| is_report(&entries(folder)).then_some(streams.len()))
            && let Some(stream) = streams.get_mut(stream)
        {
            *goes_on = true;
            stream.push(place);
        } else {
            streams.push(vec![place]);
        }
    }
    streams.concat()
}

/// The folder of the report that a file on the disk belongs to.
pub(super) fn of_file(path: &Path) -> Option<PathBuf> {
    folder_of(path).filter(|folder| is_report(&entries(folder)))
}

/// Reads some files of the report in a folder on the disk.
pub(super) fn load(
    folder: &Path,
    files: &[&Path],
    (options, watch): (&Arc<ReadOptions>, Watch),
    reading: &mut Reading,
) -> Loaded {
    let (mut clients, mut watch) = (Clients::default(), Some(watch));
    for path in files {
        let read = Source::open(path).map(|source| {
            let mut source = source.with_options(Arc::clone(options));
            watch.take().into_iter().for_each(|watch| source.watch(watch));
            clients.read(path, &mut source, reading);
            watch = source.take_watch();
        });
        read.unwrap_or_else(|error| clients.account.skipped.push(shown(path), error.to_string()));
    }
    let is_read = |file: &Path| files.iter().any(|read| end(read) == end(file));
    let is_empty = |file: &Path| file.metadata().is_ok_and(|about| about.len() == 0);
    client_files(&entries(folder))
        .filter(|file| !is_read(file) && !is_empty(file))
        .for_each(|file| clients.lacks(&file));
    clients.finish(folder, reading)
}

/// The names of a file and its folder.
fn end(path: &Path) -> Vec<std::ffi::OsString> {
    std::path::absolute(path).unwrap_or_default().iter().rev().take(2).map(Into::into).collect()
}

/// What was read of the clients of one report. In an archive, other files may lie between theirs.
#[derive(Default)]
pub(super) struct Clients {
    history: HistoryBuilder,
    account: InputAccount,
}

impl Clients {
    /// Whether a source begins as the file of a client does.
    pub(super) fn fits(source: &mut Source) -> bool {
        source.peek(HEAD).is_ok_and(|head| etcd::recognises(&head))
    }

    pub(super) fn read(&mut self, path: &Path, source: &mut Source, reading: &mut Reading) {
        let (name, input) = (shown(path), reading.spans.store().inputs().len());
        reading.spans.begin_input(&name);
        let mut own = Reading { history: std::mem::take(&mut self.history), ..Reading::default() };
        if let Err(error) = etcd::read(&format!("{}/", path.parent().map_or("", plain_name)), source, &mut own) {
            own.skipped.push(format!("byte {}", source.offset()), error.to_string());
        }
        // Earlier files have their positions already.
        own.history.map_positions(|bits| match ReadPosition::from_bits(bits) {
            position if position.input().is_none() => position.in_input(input).to_bits(),
            _ => bits,
        });
        if let Some(reason) = source.refusal().or(source.damage().map(|(_, reason)| reason)) {
            own.skipped.push(format!("byte {}", source.offset()), format!("nothing more could be read: {reason}"));
        }
        own.skipped.map_positions(|position| format!("{name}, {position}"));
        self.history = own.history;
        self.account.skipped.append(own.skipped);
        self.account.bytes += source.offset();
    }

    /// Notes a file that was not read, if it is one of a client. Without some watches, the rest is still a whole history.
    fn lacks(&mut self, file: &Path) {
        if plain_name(file) != WATCHES {
            self.account.skipped.push(shown(file), NOT_READ);
        }
    }

    /// Leaves the history in `reading`.
    fn finish(self, folder: &Path, reading: &mut Reading) -> Loaded {
        let (format, operations) = (etcd::FORMAT.entry.id.to_owned(), self.history.len() as u64);
        reading.history = self.history;
        InputAccount { path: shown(folder), format, operations, ..self.account }.into()
    }
}

/// Adds the reports of an archive, by their folders, to its other members, and applies their rules to those.
pub(super) fn add_all(
    reports: BTreeMap<PathBuf, Clients>,
    (members, errors): (&mut Vec<Loaded>, &[InputError]),
    reading: &mut Reading,
) {
    for (folder, mut clients) in reports {
        let is_of_client = |path: &Path| above_client(path).is_some_and(|above| above == folder);
        for error in errors.iter().filter(|error| is_of_client(Path::new(&error.path))) {
            clients.account.skipped.push(&error.path, NOT_READ);
        }
        for member in &mut *members {
            let path = PathBuf::from(&member.account.path);
            let entry = path.strip_prefix(&folder).ok().and_then(|within| within.iter().next()).map(Path::new);
            let is_own = path.parent() == Some(&folder) || entry.is_some_and(is_server);
            match &member.account.ignored_by {
                Some(rule) if rule != HIDDEN && is_of_client(&path) => clients.lacks(&path),
                Some(_) => {}
                None if is_of_client(&path) && member.account.bytes == 0 => {}
                None if is_of_client(&path) => {
                    clients.account.skipped.push(shown(&path), NOT_READ);
                    *member = InputAccount::ignored(shown(&path), RULE).into();
                }
                None if is_own && member.account.spans == 0 && member.history.is_none() => {
                    *member = InputAccount::ignored(shown(&path), RULE).into();
                }
                None => {}
            }
        }
        members.push(clients.finish(&folder, reading).with_history(reading));
    }
}
