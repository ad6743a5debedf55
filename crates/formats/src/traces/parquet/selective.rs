//! Reads only some traces of files with an index: first finds which, then reads the row groups that have them.

use super::index::{IndexedFile, each_piece};
use super::piece::Piece;
use super::rows::{self, Converted};
use crate::Reading;
use crate::options::spans::WantedTraces;
use crate::stream::source::Watch;
use crate::traces::otlp::json_sink::trace_id;
use causet_report::outcome::InputAccount;
use causet_report::statistics::{mixed, sorted};
use causet_traces::store::{StoredSpan, trace_key};
use foldhash::HashSet;
use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// Whether the trace id, or the name of the service, is one that is looked for.
type Test<'a, T> = Option<&'a (dyn Fn(&T) -> bool + Sync)>;

/// Looks for the traces that have a span with any of these properties.
#[derive(Default)]
pub struct TraceSearch<'a> {
    pub starts: &'a [Range<u64>],
    pub trace_id: Test<'a, u128>,
    pub service: Test<'a, str>,
}

impl TraceSearch<'_> {
    pub fn matches(&self, span: StoredSpan<'_>) -> bool {
        self.is_in_time(span.start())
            || self.trace_id.is_some_and(|test| test(&span.trace_id()))
            || self.service.is_some_and(|test| test(span.service_text()))
    }

    fn is_in_time(&self, start: u64) -> bool {
        start > 0 && self.starts.iter().any(|window| window.contains(&start))
    }

    /// Adds the keys of those in a file. It reads two or three columns, and for times only some row groups.
    pub fn find(&self, file: &IndexedFile, keys: &mut HashSet<u64>, go_on: &dyn Fn() -> bool) -> Option<()> {
        const START: &str = "start_time_unix_nano";
        let mut columns = vec!["trace_id"];
        columns.extend((!self.starts.is_empty()).then_some(START));
        columns.extend(self.service.map(|_| "service_name"));
        let needs_all = self.trace_id.is_some() || self.service.is_some();
        let groups = file.groups().filter(|group| needs_all || group.overlaps(self.starts));
        let groups: Vec<_> = groups.map(|group| (group, Some(&columns[..]))).collect();
        if groups.is_empty() {
            return Some(());
        }
        each_piece(&file.reopen()?, &groups, |_, piece, _| {
            let mut traces = Converted::new(piece.texts("trace_id"));
            let starts = if self.starts.is_empty() { &[] } else { piece.numbers(START) };
            let mut services = self.service.map(|test| (test, Converted::new(piece.texts("service_name"))));
            for at in 0..piece.texts("trace_id").codes.len() {
                let (id, mut is_found) = traces.get(at, |text| {
                    let id = trace_id("", text).ok()?;
                    Some((id, self.trace_id.is_some_and(|test| test(&id))))
                })?;
                is_found |= starts.get(at).is_some_and(|start| self.is_in_time(*start));
                if let Some((test, services)) = &mut services {
                    is_found |= services.get(at, |text| Some(test(str::from_utf8(text).ok()?)))?;
                }
                if is_found {
                    keys.insert(trace_key(id));
                }
            }
            go_on().then_some(())
        })
    }
}

impl WantedTraces {
    pub fn new(keys: HashSet<u64>, has_linking_spans: bool, unindexed: BTreeSet<PathBuf>) -> Self {
        Self { hashes: sorted(keys.iter().map(|key| mixed(*key))), keys, has_linking_spans, unindexed }
    }

    #[inline]
    pub fn has(&self, trace_id: u128) -> bool {
        self.keys.contains(&trace_key(trace_id))
    }

    pub fn has_span(&self, span: StoredSpan<'_>) -> bool {
        self.has(span.trace_id())
            || self.has_linking_spans && span.links_with_context().any(|link| self.has(link.trace_id))
    }

    /// Reads at least the wanted spans of a file. `None`: nothing was added, and the file must be read whole.
    pub(crate) fn read(&self, path: &Path, name: &str, watch: &mut Watch, into: &mut Reading) -> Option<InputAccount> {
        let indexed = (!self.unindexed.contains(path)).then(|| IndexedFile::open(path))??;
        // The account of a file with nothing but marks is made by reading it whole.
        let spans = indexed.spans().checked_sub(indexed.directory.marks).filter(|spans| *spans > 0)?;
        let (file, mut groups) = (indexed.reopen()?, Vec::new());
        for part in &indexed.directory.parts {
            groups.extend(part.groups_in(part.groups_with(&self.hashes, &file)?).map(|(_, group)| (group, None)));
        }
        // The name of the input can't be taken back, so the spans wait until all are read.
        let mut read = Reading::default();
        each_piece(&file, &groups, |at, piece, _| {
            let (links, mut traces) = (piece.texts("links"), wanted_rows(piece, |id| self.has(id)));
            let is_wanted = |row: usize| traces(row) || self.has_linking_spans && !links.get(row).is_empty();
            rows::add(groups[at].0.first_row, piece, is_wanted, &mut read);
            watch((indexed.length / groups.len() * at) as u64).then_some(())
        })?;
        into.spans.begin_input(name);
        into.spans.pass_over((indexed.spans() as usize).saturating_sub(read.spans.len()));
        into.append(&mut read);
        let (bytes, skipped) = (indexed.length as u64, std::mem::take(&mut into.skipped));
        into.spans.drain_if_full();
        let format = super::FORMAT.entry.id.to_owned();
        Some(InputAccount { path: name.to_owned(), format, bytes, spans, skipped, ..InputAccount::default() })
    }
}

/// Tests the trace of a row. A malformed id passes, so that it is reported.
pub(super) fn wanted_rows<'a>(piece: &'a Piece<'a>, test: impl Fn(u128) -> bool) -> impl FnMut(usize) -> bool {
    let mut traces = Converted::new(piece.texts("trace_id"));
    move |row| traces.get(row, |text| trace_id("", text).ok().map(&test)).unwrap_or(true)
}
