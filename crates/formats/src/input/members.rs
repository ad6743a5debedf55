//! Loads the members of an archive as if they were the files of a folder.
//!
//! A tar archive tells its names only one by one. So every member is read, and the rules that depend on the other files of a
//! folder, for Jepsen runs, etcd's reports and rotated logs, are applied at the end.

use super::etcd_report::{self, Clients};
use super::jepsen_run::{self, JepsenRun, RunFiles};
use super::{HIDDEN, InputPlace, Loaded, Loading, Naming, ignore, load_source, rotation};
use crate::histories::etcd;
use crate::stream::archive::Members;
use crate::{Reading, Source};
use causet_checkers::order::Sort;
use causet_report::outcome::{EMPTY_FOLDER, InputAccount, InputError, InputState};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

/// Archives in archives, such as a tarball in a CI artifact.
pub(super) const MAX_DEPTH: usize = 4;

/// After so many members, those of a file are counted before any more are read. Counting costs far less than reading, but
/// it unpacks the archive again, which a few large members should not pay for.
const COUNT_AFTER_MEMBERS: usize = 1000;

/// What stays the same for all members.
struct Unpacking<'a> {
    how: &'a Loading<'a>,
    /// Has the options, and counts the expansion.
    model: Source,
    watch: Arc<Mutex<Option<crate::stream::source::Watch>>>,
    loaded: Vec<Loaded>,
    errors: Vec<InputError>,
    /// By path: the words of the files in which a Jepsen run states its options.
    settings: BTreeMap<PathBuf, Vec<String>>,
    /// By folder: the reports of etcd's tests.
    reports: BTreeMap<PathBuf, Clients>,
    /// The number of members that went into those.
    clients: usize,
    /// The file of the archive, until its members have been counted. A pipe can't be opened again.
    uncounted: Option<&'a Path>,
    has_too_many_members: bool,
}

/// Loads the archive that was opened at a place.
pub(super) fn load(
    place: &InputPlace,
    members: Members,
    mut model: Source,
    how: &Loading<'_>,
    reading: &mut Reading,
) -> (Vec<Loaded>, Vec<InputError>) {
    let name = &*place.name();
    let uncounted = match place {
        InputPlace::File { path, .. } if path.is_file() => Some(path.as_path()),
        _ => None,
    };
    let watch = Arc::new(Mutex::new(model.take_watch()));
    let (loaded, errors, settings, reports) = Default::default();
    let mut all = Unpacking {
        how,
        model,
        watch,
        loaded,
        errors,
        settings,
        reports,
        clients: 0,
        uncounted,
        has_too_many_members: false,
    };
    let unpacked = all.archive(name, members, 1, reading);
    etcd_report::add_all(std::mem::take(&mut all.reports), (&mut all.loaded, &all.errors), reading);
    if all.has_too_many_members {
        // The spans are in the store already, so they keep their accounts.
        all.loaded.retain(|loaded| loaded.account.spans > 0);
        all.errors.clear();
    }
    if let Err(message) = unpacked {
        // A checksum at the end of a compressed stream does not say which member is damaged.
        for loaded in all.loaded.iter_mut().filter(|loaded| loaded.account.operations > 0) {
            loaded.account.skipped.push("the whole archive", &message);
        }
        all.errors.push(InputError { path: name.to_owned(), position: None, message });
    } else if all.loaded.is_empty() && all.errors.is_empty() {
        all.loaded.push(InputAccount::ignored(name.to_owned(), EMPTY_FOLDER).into());
    }
    // The manifest of a real run is read again for its check, which a pipe does not allow.
    if all.apply_own_runs() && !Path::new(name).is_file() {
        let message = "a run of real processes can't be checked from a pipe; name the archive as a file".to_owned();
        all.errors.push(InputError { path: name.to_owned(), position: None, message });
    }
    all.apply_runs();
    all.report_parts();
    all.loaded.order_by(|a, b| a.account.path.cmp(&b.account.path));
    (all.loaded, all.errors)
}

impl Unpacking<'_> {
    fn archive(&mut self, name: &str, members: Members, depth: usize, reading: &mut Reading) -> Result<(), String> {
        for member in members {
            let member = member?;
            let most = self.model.options().limits.members;
            self.has_too_many_members = self.exceeds(most);
            if self.has_too_many_members {
                return Err(format!(
                    "the archive has more than {most} members; --input-limit members=N raises the limit"
                ));
            }
            if !may_go_on(&self.watch, 0) {
                break;
            }
            let path = format!("{name}/{}", member.name);
            let rule = self.rule(&path, &member.name).map(str::to_owned);
            let (None, Some(content)) = (&rule, member.content) else {
                self.loaded.push(InputAccount::ignored(path, rule.as_deref().unwrap_or("a link")).into());
                continue;
            };
            let watch = Arc::clone(&self.watch);
            let opened = self.model.member(content).and_then(|mut source| {
                source.watch(Box::new(move |bytes| may_go_on(&watch, bytes)));
                Ok((source.open_archive()?, source))
            });
            match opened {
                Err(error) => self.errors.push(InputError { path, position: None, message: error.to_string() }),
                Ok((Some(_), _)) if depth == MAX_DEPTH => {
                    return Err(format!("archives are nested deeper than {MAX_DEPTH}"));
                }
                Ok((Some(members), _)) => self.archive(&path, members, depth + 1, reading)?,
                Ok((None, mut source)) => self.file(&path, &mut source, reading),
            }
        }
        Ok(())
    }

    /// Whether the archive is known to have more members than `most`, given that a further one has begun.
    fn exceeds(&mut self, most: u64) -> bool {
        let seen = self.loaded.len() + self.errors.len() + self.clients;
        if seen as u64 >= most {
            return true;
        }

        let Some(path) = self.uncounted.take_if(|_| seen >= COUNT_AFTER_MEMBERS) else { return false };
        // Errors are reported when the reading reaches them.
        let opened = Source::open(path).and_then(|file| file.with_options(Arc::clone(self.how.options)).open_archive());
        let Ok(Some(members)) = opened else { return false };
        members.map_while(Result::ok).take_while(|_| may_go_on(&self.watch, 0)).nth(most as usize).is_some()
    }

    /// The rule that ignores a member, or a folder that it is in.
    fn rule(&self, path: &str, member: &str) -> Option<&str> {
        let is_hidden = |part: &str| part.starts_with('.') && part != ".." || part == "__MACOSX";
        let mut folders = Path::new(path).ancestors().take(member.split('/').count());
        member
            .split('/')
            .any(is_hidden)
            .then_some(HIDDEN)
            .or_else(|| folders.find_map(|at| self.how.ignore.rule(at, false)))
            .or_else(|| etcd_report::is_server_data(Path::new(path)).then_some(etcd_report::RULE))
    }

    fn file(&mut self, path: &str, source: &mut Source, reading: &mut Reading) {
        if let Some(folder) = etcd_report::folder_of(Path::new(path))
            && self.how.may_be(&etcd::FORMAT)
            && (self.reports.contains_key(&folder) || Clients::fits(source))
        {
            self.clients += 1;
            return self.reports.entry(folder).or_default().read(Path::new(path), source, reading);
        }
        if jepsen_run::has_settings(Path::new(path)) {
            self.settings.extend(jepsen_run::words(source).map(|words| (PathBuf::from(path), words)));
        }
        let naming = Naming { name: path, path: Some(Path::new(path)), is_named: false, presumed: None };
        match load_source(source, &naming, self.how.format, &[], reading) {
            Ok(loaded) => self.loaded.push(loaded.with_history(reading)),
            Err(error) => self.errors.push(error),
        }
    }

    /// Of the folder of a run of Causet, only the history and the traces count. Returns whether one had real processes.
    fn apply_own_runs(&mut self) -> bool {
        let paths = self.loaded.iter().map(|loaded| &loaded.account.path).chain(self.errors.iter().map(|of| &of.path));
        let paths: BTreeSet<PathBuf> = paths.map(PathBuf::from).collect();
        let rule = |path: &str| ignore::of_archived_run(Path::new(path), &|path| paths.contains(path));
        let ignored = |path: &str| Some(Loaded::from(InputAccount::ignored(path.to_owned(), rule(path)?)));
        for loaded in self.loaded.iter_mut().filter(|loaded| loaded.account.spans == 0) {
            *loaded = ignored(&loaded.account.path).unwrap_or_else(|| std::mem::take(loaded));
        }
        self.loaded.extend(self.errors.iter().filter_map(|error| ignored(&error.path)));
        self.errors.retain(|error| rule(&error.path).is_none());
        paths.iter().any(|path| rule(&path.to_string_lossy()) == Some(ignore::RECORDED_RUN))
    }

    /// Of the folder of a Jepsen run, only the history counts.
    fn apply_runs(&mut self) {
        let paths: Vec<PathBuf> = self.loaded.iter().map(|loaded| PathBuf::from(&loaded.account.path)).collect();
        let mut folders: BTreeMap<&Path, BTreeSet<&Path>> = BTreeMap::new();
        for (entry, folder) in paths.iter().flat_map(|path| path.ancestors().zip(path.ancestors().skip(1))) {
            folders.entry(folder).or_default().insert(entry);
        }
        let known = self.loaded.iter().zip(&paths).filter(|(loaded, _)| !loaded.account.format.is_empty());
        let known: BTreeSet<&Path> = known.map(|(_, path)| &**path).collect();
        let is_recorded = |path: &Path| known.contains(path);
        let folders: BTreeMap<&Path, Vec<PathBuf>> = folders
            .into_iter()
            .map(|(folder, entries)| (folder, entries.into_iter().map(Path::to_owned).collect()))
            .collect();
        let run = |entries| RunFiles::with(entries, &is_recorded);
        let runs: BTreeMap<&Path, RunFiles<'_>> =
            folders.iter().filter_map(|(folder, entries)| Some((*folder, run(entries)?))).collect();
        for (loaded, path) in self.loaded.iter_mut().zip(&paths) {
            // The outermost: a run has folders that look like runs, with the history of each key.
            let levels = path.ancestors().zip(path.ancestors().skip(1));
            let runs = levels.filter_map(|(entry, folder)| Some((entry, folder, runs.get(folder)?)));
            let Some((entry, folder, run)) = runs.last() else {
                continue;
            };
            if run.history() == Some(path) {
                loaded.run = Some(JepsenRun::new(folder, *run, |path| self.settings.get(path).cloned()));
            } else if !run.is_input(entry) && loaded.account.spans == 0 {
                let rule = if run.history().is_some() { jepsen_run::RULE } else { causet_report::outcome::EMPTY_RUN };
                *loaded = InputAccount::ignored(loaded.account.path.clone(), rule).into();
            }
        }
    }

    /// A part of a history can hold although the whole does not.
    fn report_parts(&mut self) {
        let is_history = |loaded: &&mut Loaded| loaded.account.state == InputState::Read && loaded.history.is_some();
        let mut histories: Vec<&mut Loaded> = self.loaded.iter_mut().filter(is_history).collect();
        let paths: Vec<PathBuf> = histories.iter().map(|loaded| PathBuf::from(&loaded.account.path)).collect();
        let order = rotation::in_order(&paths.iter().map(|path| &**path).collect::<Vec<_>>());
        for (place, (at, goes_on)) in order.iter().enumerate() {
            let account = &mut histories[*at].account;
            let is_session = crate::by_id(&account.format).is_some_and(|format| format.has_sessions_in_files);
            if *goes_on || is_session || order.get(place + 1).is_some_and(|(_, goes_on)| *goes_on) {
                account
                    .skipped
                    .push("the whole history", "it continues in other members of the archive; unpack it first");
            }
        }
    }
}

fn may_go_on(watch: &Mutex<Option<crate::stream::source::Watch>>, bytes: u64) -> bool {
    watch.lock().unwrap_or_else(PoisonError::into_inner).as_mut().is_none_or(|watch| watch(bytes))
}
