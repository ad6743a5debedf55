//! Reads only the traces that a filter may select.
//!
//! A first pass finds the keys of all traces that have a span in the window, of the service or with the id; a second one reads those
//! traces whole, wherever their spans are. Parquet files answer from their index, and other inputs are read in pieces, of which only
//! the wanted spans stay. The result is an excerpt with more than the filter selects, and the filter is applied to it as usual.

use super::read::{can_be_read_only_once, read_places, scan_places, scan_until_failure};
use crate::context::filter::{Filter, id_begins_with};
use crate::{Context, Data, Inputs};
use causet_analyses::overview::with_linked_jobs;
use causet_formats::input::{self, InputPlace};
use causet_formats::traces::otlp::logs_index::IndexedLogs;
use causet_formats::traces::parquet::{IndexedFile, TraceSearch, WantedTraces};
use causet_report::units::show_count;
use causet_traces::store::{SpanLogs, SpanStore, StoreBuilder, Synopsis, trace_key};
use foldhash::HashSet;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Each further job that a page shows below a trace takes another search of the files.
const MAX_SHOWN_JOBS_IN_A_ROW: usize = 32;

/// The sizes at which reading changes its method.
#[derive(Clone, Copy, Debug)]
pub struct Scale {
    /// Fewer spans are read whole, so that the report says how many traces there are.
    pub small_spans: u64,
    /// Inputs without an index are read in pieces of this many spans.
    pub piece_spans: usize,
    /// As many fit into memory. Inputs without an index are read several times only if they have more.
    pub fitting_spans: u64,
    /// A query that is answered in batches keeps this many durations; with more, percentiles come from histograms.
    pub exact_durations: usize,
    /// An analysis of more than fit has partitions of this size.
    pub partition_spans: u64,
    /// It computes what can't be merged from a sample of this size.
    pub sample_spans: u64,
    /// The merged samples of one question for root causes take at most this much.
    pub answer_bytes: u64,
}

impl Scale {
    pub fn of(context: &Context) -> Self {
        /// In an analysis, with all that is derived from it.
        const BYTES_PER_SPAN: u64 = 450;
        let memory = context.limits().memory.or(context.limits().machine).unwrap_or(u64::MAX);
        let fitting_spans = memory / BYTES_PER_SPAN;
        // A task has its spans as blocks, as a store, and as a repaired copy.
        let in_a_task = (fitting_spans / 6).clamp(10_000, 1_000_000);
        Self {
            small_spans: 100_000,
            piece_spans: 1 << 16,
            fitting_spans,
            exact_durations: 1 << 24,
            partition_spans: in_a_task,
            sample_spans: in_a_task,
            answer_bytes: memory / 8,
        }
    }

    fn fits(self, spans: u64) -> bool {
        spans <= self.fitting_spans.max(self.small_spans)
    }

    /// For one of so many groups of inputs that are in memory together.
    pub(crate) fn shared_by(self, groups: usize) -> Self {
        Self { fitting_spans: self.fitting_spans / groups as u64, ..self }
    }

    /// For work that can't be done in partitions.
    pub(crate) fn unlimited(self) -> Self {
        Self { fitting_spans: u64::MAX, ..self }
    }
}

/// The inputs, by whether they have an index.
pub(crate) struct Catalog {
    pub places: Vec<InputPlace>,
    pub indexed: Vec<IndexedFile>,
    pub others: Vec<InputPlace>,
    /// Of the files with an index.
    pub synopsis: Synopsis,
    pub errors: Vec<causet_report::outcome::InputError>,
    /// The paths of the others.
    unindexed: BTreeSet<PathBuf>,
    /// About how many spans a search by time has ruled out.
    excluded_spans: u64,
}

impl Catalog {
    /// `None` if an input can be read only once. The index of a `damaged` file is not used.
    pub(crate) fn of(inputs: &Inputs, damaged: &[PathBuf], context: &Context) -> Option<Self> {
        let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &|| context.stopped().is_none());
        let Some(catalog) = Self::of_places(places, inputs, damaged) else {
            context.forbid_repetition();
            return None;
        };
        Some(Self { errors, ..catalog })
    }

    /// The same for inputs that are resolved already.
    pub(crate) fn of_places(places: Vec<InputPlace>, inputs: &Inputs, damaged: &[PathBuf]) -> Option<Self> {
        let (indexed, others, synopsis, errors) = Default::default();
        let mut catalog =
            Self { places, indexed, others, synopsis, errors, unindexed: BTreeSet::new(), excluded_spans: 0 };
        let may_be_parquet = inputs.format.is_none_or(|format| format.entry.id == "parquet");
        for place in &catalog.places {
            let path = match place {
                InputPlace::Ignored { .. } => continue,
                InputPlace::File { path, .. } if !can_be_read_only_once(place) => path,
                _ => return None,
            };
            let file = (may_be_parquet && !damaged.contains(path)).then(|| IndexedFile::open(path)).flatten();
            match file.and_then(|file| Some((file.synopsis()?, file))) {
                Some((synopsis, file)) => {
                    catalog.synopsis.merge(synopsis);
                    catalog.indexed.push(file);
                }
                // No search for spans needs to read it.
                None if IndexedLogs::open(path).is_some() => {}
                None => {
                    catalog.unindexed.insert(path.clone());
                    catalog.others.push(place.clone());
                }
            }
        }
        Some(catalog)
    }

    pub(crate) fn indexed_spans(&self) -> u64 {
        self.indexed.iter().map(IndexedFile::spans).sum()
    }

    /// An estimate of the spans in the files without an index.
    pub(crate) fn other_spans(&self) -> u64 {
        self.others.iter().map(estimated_spans).sum()
    }

    /// The starts of ever longer windows at the end of a period, the first with about so many spans. Reading all of them costs
    /// less than half as much as reading the period.
    pub(crate) fn final_windows(&self, period: &Range<u64>, mut spans: u64) -> Vec<u64> {
        const GROWTH: u64 = 8;
        let spans_since = |start: u64| -> u64 {
            self.indexed.iter().map(|file| file.spans_near(std::slice::from_ref(&(start..period.end)))).sum()
        };
        let starts = self.indexed.iter().flat_map(IndexedFile::group_starts).filter(|start| period.contains(start));
        let starts = causet_report::statistics::sorted(starts);

        let unindexed = self.other_spans();
        let mut budget = u64::midpoint(spans_since(period.start), unindexed);
        let mut windows = Vec::new();
        while let Some(&start) = starts[..starts.partition_point(|start| spans_since(*start) >= spans)].last()
            && let Some(rest) = budget.checked_sub(spans_since(start) + unindexed)
        {
            windows.push(start);
            budget = rest;
            spans = GROWTH * spans_since(start).max(1);
        }
        windows
    }

    /// About how many spans there are, if they do not fit into memory.
    pub(crate) fn excess(&self, (inputs, scale, context): (&Inputs, Scale, &Context)) -> Option<u64> {
        context.allow_repetition();
        let others = match self.counted_others((inputs, scale, context)) {
            Some(spans) => spans,
            None if scale.fits(self.indexed_spans() + self.other_spans()) => return None,
            None => sampled_spans(&self.others, inputs, scale, context),
        };
        Some(self.indexed_spans().saturating_add(others)).filter(|spans| !scale.fits(*spans))
    }

    /// The exact number of spans in the files without an index, if an earlier attempt has shown that estimates are wrong.
    fn counted_others(&self, (inputs, scale, context): (&Inputs, Scale, &Context)) -> Option<u64> {
        let names: Vec<String> = self.others.iter().map(InputPlace::name).collect();
        if let Some(spans) = context.attempt()?.counts.as_ref()?.get(&names) {
            return Some(*spans);
        }

        context.begin("counting spans");
        let spans = scan_places(&self.others, inputs, &context.silent(), scale.piece_spans, drop).1.seen() as u64;
        if context.stopped().is_none() {
            context.attempt()?.counts.as_mut()?.insert(names, spans);
        }
        Some(spans)
    }

    /// The number of partitions if the spans do not fit into memory, with a note that they go to this folder.
    pub(crate) fn partitions(&self, how: (&Inputs, Scale, &Context), folder: &Path) -> Option<usize> {
        let ((_, scale, context), spans) = (how, self.excess(how)?.saturating_sub(self.excluded_spans).max(1));
        let partitions = spans.div_ceil(scale.partition_spans.max(1));
        let (spans, folder) = (show_count(spans), folder.display());
        context.note(&format!(
            "about {spans} spans do not fit into memory; they go to {partitions} partitions in {folder}"
        ));
        Some(partitions as usize)
    }

    /// Passes the spans of the files without an index to `take`. What is wrong with them is reported by [`Self::read`].
    pub(crate) fn scan_others(&self, how: (&Inputs, Scale, &Context), take: impl FnMut(SpanStore) + Send) {
        let (inputs, scale, context) = how;
        scan_places(&self.others, inputs, context, scale.piece_spans, take);
    }

    /// The log records of all inputs.
    pub(crate) fn logs(&self, (inputs, scale, context): (&Inputs, Scale, &Context)) -> SpanLogs {
        let is_indexed =
            |place: &&InputPlace| matches!(place, InputPlace::File { path, .. } if IndexedLogs::open(path).is_some());
        let places = Vec::from_iter(self.places.iter().filter(is_indexed).chain(&self.others).cloned());
        let (_, mut rest) = scan_places(&places, inputs, &context.silent(), scale.piece_spans, drop);
        std::mem::take(&mut rest.logs)
    }

    /// Reads the traces with these keys, and perhaps the spans that link to them. `None` if they do not fit into memory.
    pub(crate) fn read(
        &self,
        keys: HashSet<u64>,
        has_linking_spans: bool,
        how: (&Inputs, Scale, &Context),
    ) -> Option<Data> {
        let (inputs, scale, context) = how;
        let wanted = Arc::new(WantedTraces::new(keys, has_linking_spans, self.unindexed.clone()));
        let selective = context.clone().with_reading(|reading| reading.traces = Some(Arc::clone(&wanted)));
        let (mut kept, mut synopsis) = (StoreBuilder::new(), self.synopsis.clone());
        let (mut data, mut rest) = scan_until_failure(&self.places, inputs, &selective, scale.piece_spans, |piece| {
            kept.copy(&piece, |span| wanted.has_span(span));
            synopsis.merge(Synopsis::of(&piece));
            scale.fits(kept.len() as u64).then_some(()).ok_or(())
        })
        .ok()?;
        rest.store().inputs().iter().for_each(|name| kept.begin_input(name));
        kept.logs = std::mem::take(&mut rest.logs);
        kept.logs.retain_traces(|trace| wanted.has(trace));
        data.join(kept, context);
        data.spans.set_synopsis(&Arc::new(synopsis));
        data.errors.splice(0..0, self.errors.iter().cloned());
        Some(data)
    }

    pub(crate) fn read_whole(self, inputs: &Inputs, context: &Context) -> Data {
        let mut data = read_places(&self.places, inputs, context);
        data.errors.splice(0..0, self.errors);
        data
    }

    /// The start of the latest span, if the filter has a relative time.
    fn latest_for(&self, filter: &Filter, how: (&Inputs, Scale, &Context)) -> u64 {
        let mut latest = self.synopsis.latest;
        if filter.has_relative_times() {
            self.scan_others(how, |piece| latest = latest.max(piece.latest_start()));
        }
        latest
    }

    /// The keys of the traces that a search finds; `None` if they are more than the spans that fit into memory.
    fn find(&mut self, search: &TraceSearch<'_>, how: (&Inputs, Scale, &Context)) -> Option<HashSet<u64>> {
        let (mut keys, go_on) = (HashSet::default(), || how.2.stopped().is_none());
        for file in self.indexed.iter().take_while(|_| go_on()) {
            if search.find(file, &mut keys, &go_on).is_none() {
                self.unindexed.insert(file.path().to_owned());
            }
            how.1.fits(keys.len() as u64).then_some(())?;
        }
        let is_unindexed =
            |place: &&InputPlace| matches!(place, InputPlace::File { path, .. } if self.unindexed.contains(path));
        self.others = self.places.iter().filter(is_unindexed).cloned().collect();
        let add = |piece: SpanStore| {
            keys.extend(piece.iter().filter(|span| search.matches(*span)).map(|span| trace_key(span.trace_id())));
            how.1.fits(keys.len() as u64).then_some(()).ok_or(())
        };
        scan_until_failure(&self.others, how.0, how.2, how.1.piece_spans, add).ok().map(|_| keys)
    }

    /// The same for the traces that a filter may select, with the time from which it counts.
    fn candidates(&mut self, filter: &Filter, how: (&Inputs, Scale, &Context)) -> Option<(HashSet<u64>, Option<u64>)> {
        how.2.begin("searching");
        let digits = filter.trace.as_ref().map(crate::TracePrefix::digits);
        let mut starts: Vec<Range<u64>> = Vec::new();
        let is_by_time = digits.is_none() && filter.has_period();
        let mut latest = None;
        if is_by_time || filter.reference.is_some() {
            let latest = *latest.insert(self.latest_for(filter, how));
            starts.extend(is_by_time.then(|| filter.period(latest)));
            starts.extend(filter.reference.map(|(from, to)| from.counted_from(latest)..to.counted_from(latest)));
        }
        let begins = |id: &u128| digits.is_some_and(|digits| id_begins_with(*id, digits));
        let is_asked = |service: &str| filter.may_mean_service(service);
        let mut search = TraceSearch { starts: &starts, ..TraceSearch::default() };
        match digits {
            Some(digits) if digits.len() < ID_DIGITS => search.trace_id = Some(&begins),
            None if !is_by_time => search.service = Some(&is_asked),
            _ => {}
        }
        let is_known = starts.is_empty() && search.trace_id.is_none() && search.service.is_none();
        let mut keys = if is_known { HashSet::default() } else { self.find(&search, how)? };
        keys.extend(digits.and_then(|digits| u128::from_str_radix(digits, 16).ok()).map(trace_key));
        Some((keys, latest))
    }

    /// A context in which partitions get only the traces that the filter may select, unless those are too many to list.
    pub(crate) fn narrowed(&mut self, filter: &mut Filter, how: (&Inputs, Scale, &Context)) -> Context {
        let Some((keys, latest)) = filter.narrows().then(|| self.candidates(filter, how)).flatten() else {
            return how.2.clone();
        };
        latest.into_iter().for_each(|latest| filter.count_from(latest));
        if filter.has_period() {
            let periods: Vec<_> =
                filter.of_window().iter().chain([&*filter]).map(|absolute| absolute.period(0)).collect();
            let near: u64 = self.indexed.iter().map(|file| file.spans_near(&periods)).sum();
            self.excluded_spans = self.indexed_spans().saturating_sub(near);
        }
        let wanted = Arc::new(WantedTraces::new(keys, false, self.unindexed.clone()));
        how.2.clone().with_reading(|reading| reading.traces = Some(wanted))
    }

    /// Reads what the filter may select, with the traces that those link to if `follows_links`. `None` if they do not fit.
    pub(crate) fn read_selected(
        &mut self,
        filter: &Filter,
        follows_links: bool,
        how: (&Inputs, Scale, &Context),
    ) -> Option<Data> {
        how.2.allow_repetition();
        let (context, (mut keys, latest)) = (how.2, self.candidates(filter, how)?);
        let has_linking_spans = follows_links && filter.trace.is_some();
        let selected = keys.clone();
        let mut data = self.read(keys.clone(), has_linking_spans, how)?;
        let own = data.spans.iter().filter(|span| follows_links && keys.contains(&trace_key(span.trace_id())));
        let linked = own.flat_map(|span| span.links_with_context()).map(|link| trace_key(link.trace_id));
        let linked: Vec<u64> = linked.filter(|key| !keys.contains(key)).collect();
        if !linked.is_empty() && context.stopped().is_none() {
            keys.extend(linked);
            drop(data);
            // The notes about the inputs were given.
            data = self.read(keys.clone(), has_linking_spans, (how.0, how.1, &context.silent()))?;
        }
        if has_linking_spans && context.has_page() {
            data = self.with_whole_jobs(data, &selected, keys, how);
        }
        // A segment may have grown since, and the times must count from where the search did.
        if let Some((latest, all)) = latest.filter(|_| filter.has_relative_times()).zip(data.spans.synopsis().cloned())
        {
            data.spans.set_synopsis(&Arc::new(Synopsis { latest, ..all }));
        }
        let all: u64 = data.accounts().iter().map(|input| input.spans).sum();
        let [kept, all] = [(data.spans.len() - data.spans.marks().count()) as u64, all].map(show_count);
        context.note(&format!("{kept} of {all} spans were loaded; the filters can't select the others"));
        Some(data)
    }

    /// Adds the traces of the jobs that continue the `selected` ones, as far as they fit. `data` has the traces `keys` and the spans
    /// that link to them, so each pass reaches one message further.
    fn with_whole_jobs(
        &self,
        mut data: Data,
        selected: &HashSet<u64>,
        mut keys: HashSet<u64>,
        (inputs, scale, context): (&Inputs, Scale, &Context),
    ) -> Data {
        for _ in 0..MAX_SHOWN_JOBS_IN_A_ROW {
            let own: Vec<bool> = data.spans.iter().map(|span| selected.contains(&trace_key(span.trace_id()))).collect();
            let Some(is_shown) = with_linked_jobs(&data.spans, &own) else { break };

            let known = keys.len();
            keys.extend(data.spans.iter().filter(|span| is_shown[span.index()]).map(|span| trace_key(span.trace_id())));
            if keys.len() == known || context.stopped().is_some() {
                break;
            }
            let Some(more) = self.read(keys.clone(), true, (inputs, scale, &context.silent())) else { break };
            data = more;
        }
        data
    }

    /// Whether it pays to read only what the filter may select.
    pub(crate) fn suits(&self, filter: &Filter, scale: Scale) -> bool {
        let (indexed, others) = (self.indexed_spans(), self.other_spans());
        let is_one_pass =
            filter.reference.is_none() && filter.trace.as_ref().is_some_and(|id| id.digits().len() == ID_DIGITS);
        indexed + others >= scale.small_spans
            && (is_one_pass || indexed > others || indexed + others > scale.fitting_spans)
    }
}

const ID_DIGITS: usize = 32;

/// The spans in some files, estimated from the beginning of the largest. Sizes alone may be wrong by a factor of ten.
fn sampled_spans(places: &[InputPlace], inputs: &Inputs, scale: Scale, context: &Context) -> u64 {
    const SAMPLE_BYTES: u64 = 4 << 20;
    let estimate: u64 = places.iter().map(estimated_spans).sum();
    let corrected = || {
        let largest @ InputPlace::File { path, .. } = places.iter().max_by_key(|place| estimated_spans(place))? else {
            return None;
        };
        let (file, mut bytes) = (File::open(path).ok()?, Vec::new());
        let size = file.metadata().ok()?.len();
        let share = file.take(SAMPLE_BYTES).read_to_end(&mut bytes).ok()? as f64 / size as f64;
        let sample = [InputPlace::Memory { name: String::new(), bytes: bytes.into() }];
        let (data, spans) = scan_places(&sample, inputs, &context.silent(), scale.piece_spans, drop);
        // Some formats can't be read in part.
        (spans.seen() > 0 || !data.histories.is_empty()).then_some(())?;
        Some(spans.seen() as f64 / share / estimated_spans(largest).max(1) as f64 * estimate as f64)
    };
    corrected().map_or(estimate, |spans| spans as u64)
}

/// By the size of a file, and on the high side.
fn estimated_spans(place: &InputPlace) -> u64 {
    const PLAIN_BYTES_PER_SPAN: u64 = 250;
    const COMPRESSED_BYTES_PER_SPAN: u64 = 40;
    let InputPlace::File { path, .. } = place else { return 0 };
    let Some(about) = path.metadata().ok().filter(std::fs::Metadata::is_file) else { return 0 };
    about.len() / if input::is_compressed(path) { COMPRESSED_BYTES_PER_SPAN } else { PLAIN_BYTES_PER_SPAN }
}

/// Like [`read`](crate::read), but of large inputs the data may have only the traces that the filter needs. With `follows_links`, it
/// also has the spans at the other ends of their links.
pub fn read_selected(inputs: &Inputs, filter: &Filter, follows_links: bool, scale: Scale, context: &Context) -> Data {
    let catalog = filter.narrows().then(|| Catalog::of(inputs, &[], context)).flatten();
    let how = (inputs, scale.unlimited(), context);
    let selected = catalog
        .filter(|all| all.suits(filter, scale))
        .and_then(|mut all| all.read_selected(filter, follows_links, how));
    selected.unwrap_or_else(|| crate::read(inputs, context))
}

/// The same, unless the filter leaves more spans than fit into memory, or says nothing about which to read.
pub fn read_if_fitting(
    inputs: &Inputs,
    filter: &Filter,
    follows_links: bool,
    scale: Scale,
    context: &Context,
) -> Option<Data> {
    let mut catalog = filter.narrows().then(|| Catalog::of(inputs, &[], context))??;
    catalog.suits(filter, scale).then(|| catalog.read_selected(filter, follows_links, (inputs, scale, context)))?
}

/// Whether all spans of the inputs fit into memory, or must be read at once anyway.
pub fn fits(inputs: &Inputs, scale: Scale, context: &Context) -> bool {
    Catalog::of(inputs, &[], context).is_none_or(|catalog| catalog.excess((inputs, scale, context)).is_none())
}
