//! Reads paths: returns spans, histories, and an account of each input.

use super::merged;
use super::runs::{FAULT_FILES, is_of_run};
#[cfg(feature = "backends")]
use crate::backend::load as load_backend;
use crate::context::{Context, Done, Limits};
use causet_checkers::history::{History, Unstated};
use causet_checkers::order::Sort;
use causet_checkers::verdict::CauseKind;
use causet_formats::input::HitsPage;
use causet_formats::input::jepsen_run::JepsenRun;
use causet_formats::input::{self, IgnoreRules, InputPlace, Loaded, Loading, RotatedStream};
use causet_formats::{self as formats, Format, KeyMode, Reading};
use causet_harness::runner::HISTORY_FILE;
use causet_report::outcome::{
    InputAccount, InputError, InputState, RemarkKind, Report, Skip, Skipped, UnreadField, UnreadKind,
};
use causet_traces::store::{Outlet, SpanStore, StoreBuilder};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// Where a history comes from.
#[derive(Clone, Debug)]
pub(crate) struct Origin {
    pub(crate) run: JepsenRun,
    /// Whether the input was the run's folder, and not its history alone.
    pub(crate) is_whole_run: bool,
}

/// What to read, and how.
#[derive(Clone, Default)]
pub struct Inputs {
    /// Files, folders, globs, or `-` for standard input.
    pub paths: Vec<String>,
    /// The format; `None`: recognized by content.
    pub format: Option<&'static Format>,
    /// How keys are encoded in Jepsen histories.
    pub keys: KeyMode,
    /// A regular expression for logs with vector clocks; `None`: ShiViz's default.
    pub log_regex: Option<regex::Regex>,
    /// Whether any unreadable part is an error. Otherwise only an input that is entirely unreadable is.
    pub strict: bool,
    /// Files and folders to pass over.
    pub ignore: IgnoreRules,
}

impl Inputs {
    /// Inputs with these paths, whose format is recognized by content.
    pub fn new(paths: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self { paths: paths.into_iter().map(Into::into).collect(), ..Self::default() }
    }
}

/// The data that was read.
#[derive(Default)]
pub struct Data {
    /// The spans of all inputs.
    pub spans: SpanStore,
    /// The histories, each with the index of its input in `inputs`.
    pub histories: Vec<(usize, History)>,
    /// What was read from each input.
    pub inputs: Vec<InputAccount>,
    /// Inputs that could not be read at all.
    pub errors: Vec<InputError>,
    /// One account for each stream of traces. Rotated files count as one stream, which has the name of the last file.
    pub traces: Vec<InputAccount>,
    /// By the path of a history: the Jepsen run that it belongs to.
    pub(crate) origins: BTreeMap<String, Origin>,
    /// What the readers of histories assumed and warn about, each with the path of its input.
    pub notes: Vec<(String, RemarkKind, String)>,
    /// For the path of a history: a result that was not recorded, and would be taken for null.
    pub(crate) unread: Vec<(String, Skip)>,
    /// By the path of a history: a read without a result, which is taken for null although it may mean something else.
    pub(crate) omitted_results: BTreeMap<String, causet_formats::OmittedResult>,
    /// The fields of all histories that their readers did not understand.
    pub unread_fields: Vec<UnreadField>,
    /// The account of the only history, if it was merged from several.
    pub(crate) merged: Option<InputAccount>,
    /// The paths of the inputs whose spans are all marks of the Redis hooks. They are traces, but a report counts no span.
    pub(crate) only_marks: BTreeSet<String>,
    /// The paths of the inputs that are named like the record of a run's faults.
    pub(crate) run_records: BTreeSet<PathBuf>,
}

impl From<SpanStore> for Data {
    /// Spans that come from no input.
    fn from(spans: SpanStore) -> Self {
        Self { spans, ..Self::default() }
    }
}

impl Data {
    /// A report for a command that contains only the account of the inputs.
    pub fn report(&self, command: &str) -> Report {
        Report { inputs: self.accounts(), errors: self.errors.clone(), ..Report::new(command) }
    }

    /// The inputs as a report lists them.
    pub(crate) fn accounts(&self) -> Vec<InputAccount> {
        let mut accounts = self.inputs.clone();
        for account in accounts.iter_mut().filter(|account| self.only_marks.contains(&account.path)) {
            account.spans = 0;
        }
        accounts
    }

    /// Why no verdict on a history is certain, if a result was not recorded. A Jepsen run is read as Jepsen reads it.
    pub(crate) fn unread_in(&self, path: &str) -> Option<String> {
        let (_, Skip { position, reason }) = self.unread.iter().find(|(input, _)| input == path)?;
        (!self.origins.contains_key(path)).then(|| format!("{position}: {reason}"))
    }

    /// Whether Jepsen defines what a history means.
    pub(crate) fn is_of_jepsen(&self, input: &InputAccount) -> bool {
        input.format.starts_with("jepsen") || self.origins.contains_key(&input.path)
    }

    /// The unread fields of a history. If several files or parts of it have one, the most alarming counts.
    pub(crate) fn unread_fields_in(&self, path: &str) -> Vec<UnreadField> {
        let mut fields: Vec<UnreadField> = self.unread_fields.iter().filter(|it| it.input == path).cloned().collect();
        fields.order_by_key(|field| {
            (field.kind != UnreadKind::Suspect, field.kind != UnreadKind::Plain, field.kind == UnreadKind::Guessed)
        });
        let mut seen = BTreeSet::new();
        fields.retain(|field| seen.insert(field.field.clone()));
        fields
    }

    /// Adds an input of a known format.
    fn add(&mut self, place: &InputPlace, loaded: Loaded, context: &Context) {
        let Loaded { account, history, run, notes, unread, omitted_result, mut unread_fields, .. } = loaded;
        let path = &account.path;
        self.only_marks.extend(loaded.has_only_marks.then(|| path.clone()));
        if let Some(history) = history {
            let origin = run.map(|run| Origin { run, is_whole_run: true }).or_else(|| origin(place));
            self.origins.extend(origin.map(|origin| (path.clone(), origin)));
            self.notes.extend(notes.into_iter().map(|(kind, text)| (path.clone(), kind, text)));
            self.unread.extend(unread.map(|unread| (path.clone(), unread)));
            self.omitted_results.extend(omitted_result.map(|read| (path.clone(), read)));
            unread_fields.iter_mut().for_each(|field| field.input.clone_from(path));
            self.unread_fields.append(&mut unread_fields);
            self.histories.push((self.inputs.len(), history));
        } else {
            notes.into_iter().for_each(|(_, text)| context.note(&format!("{path}: {text}")));
            let goes_on = matches!(place, InputPlace::File { goes_on: true, .. });
            let mut skipped = self.traces.pop_if(|_| goes_on).unwrap_or_default().skipped;
            skipped.append(account.skipped.clone());
            self.traces.push(InputAccount { skipped, ..account.clone() });
        }
        self.inputs.push(account);
    }

    /// Finds the histories of our own runs, also in archives. Their recorders write nanoseconds.
    fn note_runs(&mut self) {
        let paths = self.inputs.iter().map(|input| Path::new(&input.path));
        let records = paths.filter(|path| FAULT_FILES.iter().any(|name| path.ends_with(name)));
        self.run_records = records.map(Path::to_owned).collect();

        let exists = |path: &Path| self.run_records.contains(path) || path.is_file();
        for (input, history) in &mut self.histories {
            if is_of_run(Path::new(&self.inputs[*input].path), HISTORY_FILE, &exists) {
                let unstated = Unstated { time_unit: false, ..history.unstated() };
                *history = std::mem::take(history).with_unstated(unstated);
            }
        }
    }

    /// The pages of an export may be several inputs, each with whether it names a further one. The last page names none.
    fn note_missing_page(&mut self, pages: &[(String, bool)]) {
        let Some((path, _)) = pages.last().filter(|_| pages.iter().all(|(_, has_next)| *has_next)) else { return };
        self.note_missing_end(path, "the response has a token for a further page, but no input is the last page");
    }

    fn note_missing_end(&mut self, path: &str, reason: &str) {
        for account in self.inputs.iter_mut().chain(&mut self.traces).filter(|account| account.path == path) {
            account.skipped.push("the end", reason);
        }
    }

    /// Says which inputs are histories, where traces are expected.
    pub(crate) fn note_histories(&self, context: &Context) {
        let paths: Vec<&str> = self.histories.iter().map(|(input, _)| &*self.inputs[*input].path).collect();
        if !paths.is_empty() {
            context.note(&format!("operation histories, not traces: {}; use `causet check`", paths.join(", ")));
        }
    }
}

/// Reads all inputs. All traces go into one store; each history stays separate.
pub fn read(inputs: &Inputs, context: &Context) -> Data {
    let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &|| context.stopped().is_none());
    let mut data = read_places(&places, inputs, context);
    data.errors.splice(0..0, errors);
    data
}

/// Reads bytes in memory, compressed or not, such as the exported spans of a test. `name` identifies them in reports.
pub fn read_bytes(name: &str, bytes: &[u8], context: &Context) -> Data {
    let place = InputPlace::Memory { name: name.to_owned(), bytes: bytes.into() };
    read_places(&[place], &Inputs::default(), context)
}

/// Reads several files together.
pub(crate) fn read_places(places: &[InputPlace], how: &Inputs, context: &Context) -> Data {
    let (mut data, spans) = load_places(places, how, context, None);
    data.join(spans, context);
    data
}

/// Reads several files, and passes their spans to `take` in pieces instead of keeping them. OTLP and Parquet give pieces of about
/// so many `spans`, other formats at least a file. The builder has the names of the inputs and the log records.
pub(crate) fn scan_places(
    places: &[InputPlace],
    how: &Inputs,
    context: &Context,
    spans: usize,
    take: impl FnMut(SpanStore) + Send,
) -> (Data, StoreBuilder) {
    let (pieces, received) = std::sync::mpsc::sync_channel(0);
    std::thread::scope(|scope| {
        scope.spawn(move || received.into_iter().for_each(take));
        let (data, mut rest) = load_places(places, how, context, Some(Outlet { pieces, spans }));
        rest.drain();
        rest.outlet = None;
        (data, rest)
    })
}

/// Like [`scan_places`], but a failure of `take`, such as a full disk, ends the reading.
pub(crate) fn scan_until_failure<E: Send>(
    places: &[InputPlace],
    inputs: &Inputs,
    context: &Context,
    piece_spans: usize,
    mut take: impl FnMut(SpanStore) -> Result<(), E> + Send,
) -> Result<(Data, StoreBuilder), E> {
    // With any limit, a part can be stopped alone.
    let (part, mut failure) = (context.within(Limits { timeout: Some(Duration::MAX), ..Limits::default() }), None);
    let scanned = scan_places(places, inputs, &part, piece_spans, |piece| {
        if let Some(Err(message)) = failure.is_none().then(|| take(piece)) {
            failure = Some(message);
            part.stop().raise(CauseKind::Cancelled);
        }
    });
    // The part may have noticed the limit of memory first.
    part.stop().raised().filter(|_| failure.is_none()).into_iter().for_each(|kind| context.stop().raise(kind));
    failure.map_or(Ok(scanned), Err)
}

/// The accounts and histories of several files, and their spans as they were read.
fn load_places(places: &[InputPlace], how: &Inputs, context: &Context, outlet: Option<Outlet>) -> (Data, StoreBuilder) {
    let mut data = Data::default();
    let mut reading = Reading { key_mode: how.keys, log_regex: how.log_regex.clone(), ..Reading::default() };
    reading.spans.outlet = outlet;
    let (mut stream, mut pages) = (RotatedStream::default(), Vec::new());
    let mut hits = Vec::new();
    let mut last_part_of_search = None;
    let files = places.iter().filter(|place| !matches!(place, InputPlace::Ignored { .. })).count();
    let loading = Loading { format: how.format, ignore: &how.ignore, options: context.reading() };
    if places.iter().any(can_be_read_only_once) {
        context.forbid_repetition();
    }
    let mut runs = BTreeSet::new();
    let mut unread = Vec::from(places).into_iter();
    while let Some(place) = &unread.next() {
        let cut = Arc::new(AtomicBool::new(false));
        let (watch, rest) = (watch(place, cut.clone(), context.clone()), input::continuation(unread.as_slice()));
        let (loaded, errors) = match place.backend().map(|url| load_backend(url, context, &mut reading)) {
            Some(Ok(loaded)) => (vec![loaded], Vec::new()),
            Some(Err(error)) => (Vec::new(), Vec::from_iter(context.stopped().is_none().then_some(error))),
            None => input::load_all(place, &rest, &mut stream, &loading, &mut reading, watch),
        };
        // A listed file of a store is ignored only if it is gone.
        if matches!(&loaded[..], [only] if only.account.state == InputState::Ignored) && merged::is_in_store(place) {
            let mut places = unread.collect();
            merged::follow(place, &mut places, &how.ignore);
            unread = places.into_iter();
        }
        // If a limit ended the reading, the incomplete end of the input is not damage, and its format may be unknown.
        let cut = cut.load(Ordering::Relaxed);
        data.errors.extend(errors.into_iter().filter(|_| !cut));
        for mut loaded in loaded {
            let account = &mut loaded.account;
            pages.extend(loaded.has_next_page.map(|has_next| (account.path.clone(), has_next)));
            if loaded.hits.iter().any(HitsPage::is_part) && account.spans + account.operations > 0 {
                last_part_of_search = Some(account.path.clone());
            }
            hits.append(&mut loaded.hits);
            if cut && account.state == InputState::Read {
                account.skipped = Skipped::default();
            }
            crate::kept::account_for_losses(account, &mut runs);
            let is_tolerated = cut || !how.strict && files > 1 && input::is_damaged_part_of_store(place, account);
            let error = match account.state {
                InputState::Read => unreadable(account, how.strict),
                state => (state == InputState::Unreadable).then(|| unrecognized(account)),
            };
            log_account(account);
            let is_read = account.state == InputState::Read;
            if let Some(error) = error.filter(|_| !is_tolerated) {
                account.state = if account.is_barren() { InputState::Unreadable } else { account.state };
                data.errors.push(error);
            }
            if is_read { data.add(place, loaded, context) } else { data.inputs.push(loaded.account) }
        }
    }
    data.note_runs();
    data.note_missing_page(&pages);
    if let Some((path, reason)) = last_part_of_search.zip(HitsPage::shortfall(&hits)) {
        data.note_missing_end(&path, &reason);
    }
    if let Some(mut attempt) = context.attempt() {
        attempt.has_spans |= reading.spans.seen() > 0;
    }
    (data, reading.spans)
}

fn log_account(account: &InputAccount) {
    let InputAccount { path, format, bytes, spans, operations, skipped, .. } = account;
    match &account.ignored_by {
        Some(rule) => log::debug!("ignored {path}: {rule}"),
        None => log::debug!(
            "read {path} as `{format}`: {bytes} bytes, {spans} spans, {operations} operations, {} skipped",
            skipped.total()
        ),
    }
}

pub(crate) fn can_be_read_only_once(place: &InputPlace) -> bool {
    match place {
        InputPlace::Stdin => true,
        // The collector may have deleted a file since its folder was searched.
        InputPlace::File { path, named, .. } => *named && !path.is_file(),
        InputPlace::Memory { .. } | InputPlace::Ignored { .. } => false,
    }
}

impl Data {
    /// Takes the spans of the inputs, without duplicates and with their logs, and puts the histories in order.
    pub(crate) fn join(&mut self, mut spans: StoreBuilder, context: &Context) {
        let is_at_limit = context.stop().raised() == Some(CauseKind::Memory);
        if context.attempt().is_some_and(|mut attempt| attempt.gives_up_after(spans.len() as u64, is_at_limit)) {
            return context.stop().raise(CauseKind::Memory);
        }
        if !spans.is_empty() {
            context.begin("joining");
        }
        let logs = std::mem::take(&mut spans.logs);
        let (spans, duplicates) = spans.finish().distinct();
        for (name, count) in spans.inputs().iter().zip(duplicates).filter(|(_, count)| *count > 0) {
            if let Some(account) = self.inputs.iter_mut().find(|account| account.path == *name) {
                account.ignored.duplicates += count;
            }
        }
        note_duplicates(&self.inputs, context);
        self.spans = spans;
        self.spans.settle_contradictions(context.reading().spans.contradiction_fails());
        if !context.reading().omits_logs {
            self.join_logs(logs, context);
        }
        context.privacy().learn(&self.spans);
        self.order_histories(context);
    }

    pub(crate) fn order_histories(&mut self, context: &Context) {
        if context.reading().merges && self.histories.len() > 1 {
            self.merge_histories();
        } else if context.reading().mapping.orders_by_time() {
            self.order_by_time();
        }
    }
}

#[cfg(not(feature = "backends"))]
fn load_backend(url: &str, _: &Context, _: &mut Reading) -> Result<Loaded, InputError> {
    let message = "this build of causet reads no backends; it needs the cargo feature `backends`".to_owned();
    // The rest may have a password.
    Err(InputError { path: url.split(':').next().unwrap_or_default().to_owned(), position: None, message })
}

/// One note for all inputs: traces that were saved for each service overlap in many files.
fn note_duplicates(inputs: &[InputAccount], context: &Context) {
    let repeating: Vec<&InputAccount> = inputs.iter().filter(|input| input.ignored.duplicates > 0).collect();
    let count: u64 = repeating.iter().map(|input| input.ignored.duplicates).sum();
    let place = match repeating[..] {
        [] => return,
        [only] => only.path.clone(),
        _ => format!("{} inputs", repeating.len()),
    };
    context.note(&format!("{place}: {count} spans are duplicates of earlier ones and count once"));
}

fn origin(place: &InputPlace) -> Option<Origin> {
    let InputPlace::File { path, named, .. } = place else { return None };
    Some(Origin { run: JepsenRun::of(path)?, is_whole_run: !named })
}

/// Reports progress of reading, and ends the input if the work is stopped.
fn watch(place: &InputPlace, cut: Arc<AtomicBool>, context: Context) -> Box<dyn FnMut(u64) -> bool + Send> {
    let total = match place {
        InputPlace::File { path, .. } => std::fs::metadata(path).ok().map(|metadata| metadata.len()),
        InputPlace::Stdin | InputPlace::Ignored { .. } => None,
        InputPlace::Memory { bytes, .. } => Some(bytes.len() as u64),
    };
    let stage = format!("reading {}", place.name());
    Box::new(move |bytes| {
        context.at(&stage, Done::Bytes(bytes, total));
        let stopped = context.stop().raised().is_some();
        cut.fetch_or(stopped, Ordering::Relaxed);
        !stopped
    })
}

/// A file of unknown format may be the history or the trace that shows a violation. The message is the same for all such
/// files, so that they are reported in one line; the account has the details.
fn unrecognized(input: &InputAccount) -> InputError {
    let message = "unknown format; --ignore GLOB omits files that are not inputs".to_owned();
    InputError { path: input.path.clone(), position: None, message }
}

/// Returns an error if nothing could be read; if `strict`, also if any part was unreadable.
pub(crate) fn unreadable(input: &InputAccount, strict: bool) -> Option<InputError> {
    let Skip { position, reason } = input.skipped.first().first()?;
    let message = match (input.is_barren(), strict) {
        (true, _) => format!("nothing could be read: {reason}"),
        (false, true) => format!("{} unreadable; the first: {reason}", input.skipped.total()),
        (false, false) => return None,
    };
    Some(InputError { path: input.path.clone(), position: Some(position.clone()), message })
}

/// The input format with this id.
///
/// # Errors
/// If there is none with this id.
pub fn readable_format(id: &str) -> Result<&'static Format, String> {
    // The most similar name may be that of a wrong format, and the content tells the right one.
    formats::by_id(id).filter(|format| format.is_read()).ok_or_else(|| {
        format!(
            "no input format `{id}`; omit --input-format to have the format recognized, or see `causet list formats`"
        )
    })
}
