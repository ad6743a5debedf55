//! Expands input arguments to files: handles folders, globs and standard input, and groups rotated log files.

use super::ignore::{HIDDEN, IgnoreRules, RECORDED_RUN, is_of_recorded_run, matcher};
use super::jepsen_run::{self, RunFiles};
use super::{InputPlace, etcd_report, rotation, sessions};
use crate::traces::otlp::segment::{FileKind, Stamp, StoreName, stamp};
use crate::traces::parquet;
use causet_checkers::order::Sort;
use causet_report::outcome::{EMPTY_FOLDER, EMPTY_RUN, InputError};
use std::collections::{BTreeSet, VecDeque};
use std::fs::File;
use std::path::{Component, Path, PathBuf};

/// Returns the inputs in the order of the arguments. Files from folders and globs are sorted by path, without hidden
/// files; files of a rotated stream are in the order in which they were written. An argument that matches nothing
/// yields an error and does not affect the others. Backends follow the files, and ignored files and folders come last. The search stops when `go_on`
/// returns `false`.
pub fn expand(
    arguments: &[String],
    ignore: &IgnoreRules,
    go_on: &dyn Fn() -> bool,
) -> (Vec<InputPlace>, Vec<InputError>) {
    let (mut places, mut errors, mut ignored) = (Vec::new(), Vec::new(), Vec::new());
    let mut seen = BTreeSet::new();
    let (backends, arguments): (Vec<&String>, Vec<&String>) =
        arguments.iter().partition(|argument| is_backend(argument));
    for argument in arguments {
        let path = Path::new(argument);
        let mut search =
            Search { ignore, go_on, files: vec![], ignored: vec![], errors: vec![], entered: BTreeSet::new() };
        let named = !path.is_dir();
        if !named {
            search.folder(path, usize::MAX, true);
            let is_explained = search.ignored.iter().any(|(_, rule)| rule == EMPTY_RUN);
            if search.files.is_empty() && search.errors.is_empty() && !is_explained && go_on() {
                search.ignored.push((path.to_owned(), EMPTY_FOLDER.to_owned()));
            }
        } else if path.exists() || !is_glob(argument) {
            search.file(path.to_owned(), true);
        } else {
            search.glob(argument);
        }
        let new = search.files.into_iter().filter(|path| seen.insert(path.clone()));
        places.extend(new.map(|path| (path, named)));
        ignored.extend(search.ignored.into_iter().filter(|(path, _)| seen.insert(path.clone())));
        let error = |(path, message): (Option<PathBuf>, String)| {
            let path = path.map_or_else(|| argument.clone(), |path| path.display().to_string());
            InputError { path, position: None, message }
        };
        errors.extend(search.errors.into_iter().map(error));
    }
    // `causet collect` deletes a segment after it has converted it.
    places.retain(|(path, _)| {
        !is_segment(path) || !seen.contains(&path.with_extension("parquet")) || !is_converted(path)
    });
    let files: Vec<&Path> = places.iter().map(|(path, _)| &**path).collect();
    let place = |(at, goes_on): (usize, bool)| match &places[at] {
        (path, _) if path == Path::new("-") => super::spool::copy(go_on)
            .map_or(InputPlace::Stdin, |path| InputPlace::File { path, named: true, goes_on: false }),
        (path, named) => InputPlace::File { path: path.clone(), named: *named, goes_on },
    };
    let ignored = ignored.into_iter().map(|(path, rule)| InputPlace::Ignored { path, rule });
    let found = rotation::in_order(&files).into_iter().map(place).collect();
    let mut named = BTreeSet::new();
    let backends = backends.into_iter().filter(|url| named.insert(*url));
    let backends = backends.map(|url| InputPlace::File { path: url.into(), named: true, goes_on: false });
    (etcd_report::join(sessions::join_sessions(found)).into_iter().chain(backends).chain(ignored).collect(), errors)
}

/// Whether an input is a server such as `jaeger+http://localhost:16686`, and no path.
pub fn is_backend(input: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_alphabetic());
    let is_web = |scheme: &str| scheme == "http" || scheme == "https";
    input.split_once("://").is_some_and(|(scheme, _)| {
        is_web(scheme) || scheme.split_once('+').is_some_and(|(product, rest)| is_word(product) && is_word(rest))
    })
}

/// Whether a file is a segment in the store of `causet collect`, by its name.
pub(super) fn is_segment(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().as_encoded_bytes();
    name.starts_with(b"traces-") && name.ends_with(b".otlp")
}

/// The error in a malformed glob; `None` if the argument is a valid glob, an existing file, or not a glob.
pub fn not_a_glob(argument: &str) -> Option<String> {
    if !is_glob(argument) || is_backend(argument) || Path::new(argument).exists() {
        return None;
    }
    matcher(argument).err()
}

fn is_glob(text: &str) -> bool {
    text.contains(['*', '?', '[', '{'])
}

/// The search for one argument.
struct Search<'a> {
    ignore: &'a IgnoreRules,
    files: Vec<PathBuf>,
    /// Ignored files and folders, and the rule that ignores each.
    ignored: Vec<(PathBuf, String)>,
    /// What could not be read, if it is not the argument itself, and why.
    errors: Vec<(Option<PathBuf>, String)>,
    /// Canonical paths of visited folders, because symbolic links can create duplicates and cycles.
    entered: BTreeSet<PathBuf>,
    go_on: &'a dyn Fn() -> bool,
}

impl Search<'_> {
    /// Adds a file. If the user named it, only rules for named files can ignore it.
    fn file(&mut self, path: PathBuf, named: bool) {
        match self.ignore.rule(&path, named) {
            Some(rule) => self.ignored.push((path, rule.to_owned())),
            None => self.files.push(path),
        }
    }

    /// Adds the files in a folder, up to `depth` levels deep, sorted by path. With `knows_runs`, the folder of a Jepsen
    /// run counts as its history; a glob says by itself which files it means.
    fn folder(&mut self, folder: &Path, depth: usize, knows_runs: bool) {
        let mut todo = VecDeque::from([(folder.to_owned(), depth)]);
        while let Some((folder, depth)) = todo.pop_back()
            && (self.go_on)()
        {
            let entries = folder.canonicalize().and_then(|real| match self.entered.insert(real) {
                true => folder.read_dir()?.map(|entry| Ok(entry?.path())).collect(),
                false => Ok(Vec::new()),
            });
            let mut entries: Vec<PathBuf> = entries.unwrap_or_else(|error| self.fail(&folder, &error));
            // Reverse order, because the stack visits the last folder first.
            entries.order_by(|a, b| b.cmp(a));
            let run = RunFiles::of(&entries).filter(|_| knows_runs);
            let is_ignored = |log: &PathBuf| self.ignore.rule(log, false).is_some();
            if run.is_some_and(|run| run.history().is_none() && !run.log_of_failed_setup().is_some_and(is_ignored)) {
                self.ignored.push((folder, EMPTY_RUN.to_owned()));
            }
            let is_report = knows_runs && etcd_report::is_report(&entries);
            for path in entries.iter().cloned() {
                let is_of_report = is_report && !etcd_report::is_input(&path) || etcd_report::is_stray(&path);
                let is_of_run = run.is_some_and(|run| !run.is_input(&path)) || jepsen_run::is_dead_link(&path);
                let is_hidden = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
                match path.metadata() {
                    _ if is_hidden => self.ignored.push((path, HIDDEN.to_owned())),
                    _ if is_of_run => self.ignored.push((path, jepsen_run::RULE.to_owned())),
                    _ if is_of_report => self.ignored.push((path, etcd_report::RULE.to_owned())),
                    _ if is_of_recorded_run(&path, &Path::exists) => self.ignored.push((path, RECORDED_RUN.to_owned())),
                    Ok(about) if about.is_dir() => match self.ignore.rule(&path, false) {
                        Some(rule) => self.ignored.push((path, rule.to_owned())),
                        // Last of all, so that a run is known by its own name.
                        None if depth > 1 && jepsen_run::is_link(&path) => todo.push_front((path, depth - 1)),
                        None if depth > 1 => todo.push_back((path, depth - 1)),
                        None => {}
                    },
                    Ok(about) if about.is_file() => self.file(path, false),
                    Ok(_) => self.ignored.push((path, "not a regular file".to_owned())),
                    // The collector has just converted or deleted it; that becomes clear when it is opened.
                    Err(_) if is_segment(&path.with_extension("otlp")) => self.file(path, false),
                    Err(error) => self.fail(&path, &error),
                }
            }
        }
        self.files.sort();
        self.ignored.sort();
    }

    fn fail<T: Default>(&mut self, path: &Path, error: &std::io::Error) -> T {
        self.errors.push((Some(path.to_owned()), error.to_string()));
        T::default()
    }

    fn glob(&mut self, pattern: &str) {
        let matcher = match matcher(pattern) {
            Ok(matcher) => matcher,
            Err(message) => return self.errors.push((None, message)),
        };
        let is_fixed = |part: &Component<'_>| !is_glob(&part.as_os_str().to_string_lossy());
        let parts: Vec<Component<'_>> = Path::new(pattern).components().collect();
        let fixed: PathBuf = parts.iter().take_while(|part| is_fixed(part)).collect();
        let from = if fixed.as_os_str().is_empty() { Path::new(".") } else { &fixed };
        if !from.is_dir() {
            return self.errors.push((None, format!("no such directory: {}", from.display())));
        }
        // Braces may contain a path separator.
        let is_deep = pattern.contains("**") || pattern.contains('{');
        let depth = if is_deep { usize::MAX } else { parts.len() - fixed.components().count() };
        self.folder(from, depth, false);
        let relative = |path: PathBuf| path.strip_prefix("./").map(Path::to_owned).unwrap_or(path);
        let fits = |path: &Path| matcher.is_match(path) || matcher.is_match(Path::new(".").join(path));
        self.files = std::mem::take(&mut self.files).into_iter().map(relative).filter(|path| fits(path)).collect();
        let ignored = std::mem::take(&mut self.ignored).into_iter().map(|(path, rule)| (relative(path), rule));
        self.ignored = ignored.filter(|(path, _)| fits(path)).collect();
        if self.files.is_empty() && self.ignored.is_empty() && (self.go_on)() {
            self.errors.push((None, "the glob matches no file".to_owned()));
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use std::cell::Cell;
    use std::ffi::OsStr;
    use std::fs;
    use std::os::unix::{ffi::OsStrExt, fs::symlink};

    /// The files found in a new folder that `fill` fills, relative to it. The search stops after this number of
    /// folders.
    fn found(name: &str, glob: &str, folders: u32, fill: impl Fn(&Path)) -> Vec<String> {
        let folder = std::env::temp_dir().join(format!("causet-search-{}-{name}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fill(&folder);
        let left = Cell::new(folders);
        let go_on = || left.replace(left.get().saturating_sub(1)) > 0;
        let arguments = [folder.join(glob).to_str().unwrap().to_owned()];
        let (places, errors) = expand(&arguments, &IgnoreRules::default(), &go_on);
        let start = format!("{}/", folder.display());
        fs::remove_dir_all(&folder).unwrap();
        assert!(errors.is_empty(), "{errors:?}");
        places.iter().map(|place| place.name().replace(&start, "")).collect()
    }

    #[test]
    fn names_that_are_not_utf_8_are_different_names() {
        let files = found("bytes", "", 9, |folder| {
            for name in [b"\xe4.jsonl", b"\xf6.jsonl"] {
                fs::write(folder.join(OsStr::from_bytes(name)), "").unwrap();
            }
        });
        assert_eq!(files, ["\\xe4.jsonl", "\\xf6.jsonl"]);
    }

    #[test]
    fn a_folder_is_entered_once_however_many_links_lead_to_it() {
        let links = |folder: &Path| {
            for at in 0..30 {
                fs::create_dir_all(folder.join(at.to_string())).unwrap();
                for name in ["a", "b"] {
                    symlink(format!("../{}", at + 1), folder.join(format!("{at}/{name}"))).unwrap();
                }
            }
            fs::create_dir_all(folder.join("30")).unwrap();
            symlink("..", folder.join("30/up")).unwrap();
            fs::write(folder.join("30/x"), "").unwrap();
        };
        assert_eq!(found("links", "0", 100, links), [format!("0/{}x", "a/".repeat(30))]);
        assert_eq!(found("stop", "0", 5, links), [""; 0]);
    }

    #[test]
    fn a_segment_that_was_converted_is_read_once() {
        let [converted, archive] = ["traces-2024-01-02T03-04-05.678.otlp", "traces-2024-01-02T03-04-05.678.parquet"];
        let files = found("segments", "", 9, |folder| {
            for name in [converted, archive, "traces-a.otlp", "traces-a.parquet"] {
                fs::write(folder.join(name), "").unwrap();
            }
        });
        assert_eq!(files, [archive, "traces-a.otlp", "traces-a.parquet"]);
    }

    #[test]
    fn a_glob_looks_no_deeper_than_it_matches() {
        let files = found("glob", "*/?", 3, |folder| {
            for name in ["a/b/c", "d/e/f"] {
                fs::create_dir_all(folder.join(name)).unwrap();
            }
            fs::write(folder.join("a/x"), "").unwrap();
            fs::write(folder.join("a/b/y"), "").unwrap();
        });
        assert_eq!(files, ["a/x"]);
    }
}

/// Whether the Parquet file beside a segment has its spans, and not just its name or their beginning.
pub(crate) fn is_converted(path: &Path) -> bool {
    let Some(name) = StoreName::of(path).filter(|name| name.kind == FileKind::Segment) else { return false };
    match File::open(path.with_extension("parquet")).and_then(parquet::final_stamp) {
        // Version 0 has nothing but names.
        Ok(Stamp { version: 0, .. }) => !matches!(File::open(path).and_then(stamp), Ok(Some(_))),
        Ok(Stamp { time, .. }) => time == name.time,
        Err(_) => false,
    }
}
