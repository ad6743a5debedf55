//! Answers a query while its inputs are read: files with an index are aggregated batch by batch, and only in the needed columns.
//! Other inputs that do not fit into memory are aggregated partition by partition.
//!
//! The index records which spans failed. If the rules for failure have changed since it was written, a query reads all
//! columns, until `causet convert` renews the index.

use crate::inputs::pushdown::{Catalog, Scale};
use crate::inputs::spill::{Demand, within_memory};
use crate::traces::listing::TraceList;
use crate::traces::query::{QueryOptions, QueryTally, query};
use crate::{Context, Done, Inputs};
use causet_analyses::detect::Settings;
use causet_formats::traces::parquet::{Sweep, TraceBatch, WantedTraces};
use causet_report::outcome::Report;
use causet_traces::conditions::follows_links;
use causet_traces::store::{SpanLogs, SpanStore, Synopsis, trace_key};
use foldhash::HashSet;
use std::path::PathBuf;
use std::sync::Arc;

/// With more, the spans of a trace are all over the files, and batches would take quadratic time.
const MAX_READS_PER_GROUP: f64 = 8.0;
/// The listed traces are read again in portions of this size.
const TRACES_AT_ONCE: usize = 20_000;
/// A store that changes this often under a query is read at once.
const MAX_ATTEMPTS: usize = 16;

/// Like [`query`] of what [`read`](crate::read) returns. `known` gets the account of the inputs whenever there is a new one.
///
/// # Errors
/// Those of [`query`].
pub fn query_inputs(
    inputs: &Inputs,
    options: &QueryOptions,
    scale: Scale,
    known: &dyn Fn(Report),
    context: &Context,
) -> Result<Report, String> {
    options.parse()?;
    within_memory(Demand::Analysis, scale, context, |scale, context| query_at(inputs, options, scale, known, context))
}

fn query_at(
    inputs: &Inputs,
    options: &QueryOptions,
    scale: Scale,
    known: &dyn Fn(Report),
    context: &Context,
) -> Result<Report, String> {
    // Batches have a fixed size, so they are no way to use less memory.
    let is_repeated = context.attempt().is_some_and(|attempt| attempt.counts.is_some());
    let (filter, how) = (&options.filter, (inputs, scale, context));
    // Neither batches nor a selection by the index keep linked traces together.
    let needs_links = filter.trace.is_none() && options.parse()?.0.iter().any(follows_links);
    let settings = needs_links.then(Settings::default);
    let mut damaged: Vec<PathBuf> = Vec::new();
    let data = loop {
        let Some(mut catalog) = Catalog::of(inputs, &damaged, context) else {
            break crate::read(inputs, context);
        };
        let is_few = |catalog: &Catalog| {
            let near = catalog.indexed.iter().map(|file| file.spans_near(&[filter.period(catalog.synopsis.latest)]));
            filter.has_period() && near.sum::<u64>() <= 10 * scale.small_spans
        };
        let may_sweep =
            !is_repeated && !needs_links && filter.trace.is_none() && catalog.indexed_spans() > catalog.other_spans();
        let may_select = !needs_links && filter.narrows() && catalog.suits(filter, scale);
        if may_sweep && !(may_select && is_few(&catalog)) && damaged.len() < MAX_ATTEMPTS {
            context.allow_repetition();
            context.attempt().into_iter().for_each(|mut attempt| attempt.has_spans = true);
            match in_batches(&catalog, options, how) {
                Ok(Some(report)) => return report,
                Ok(None) => {}
                Err(file) => {
                    damaged.push(catalog.indexed[file].path().to_owned());
                    continue;
                }
            }
        }
        // Only all candidates together show whether the beginning of an id is ambiguous.
        let selecting = (inputs, if filter.trace.is_some() { scale.unlimited() } else { scale }, context);
        if let Some(data) = may_select.then(|| catalog.read_selected(filter, false, selecting)).flatten() {
            break data;
        }
        let folder = std::env::temp_dir();
        if let Some(partitions) = catalog.partitions(how, &folder) {
            let mut tally = QueryTally::new(options)?;
            let add = |spans: &SpanStore| Ok(tally.add(spans, scale.exact_durations, context)?);
            let (mut partitions, mut data) =
                super::Partitions::new((&catalog, partitions), how, &folder, settings.as_ref())?;
            partitions.each((inputs, context), &mut data.inputs, add)?;
            return Ok(tally.finish(&data, scale.exact_durations, context)?);
        }
        break catalog.read_whole(inputs, context);
    };
    known(data.report("query"));
    Ok(query(&data, options, context)?)
}

/// `None` if batches do not suit the files. An error is the position of a file that is damaged, or has changed.
fn in_batches(
    catalog: &Catalog,
    options: &QueryOptions,
    how: (&Inputs, Scale, &Context),
) -> Result<Option<Result<Report, String>>, usize> {
    let (_, scale, context) = how;
    // The traces of the other files, such as the open segment of a store, are the last batch.
    let (mut keys, mut synopsis) = (HashSet::default(), catalog.synopsis.clone());
    catalog.scan_others(how, |piece| {
        keys.extend(piece.traces().iter().map(|id| trace_key(*id)));
        synopsis.merge(Synopsis::of(&piece));
    });
    let (excluded, synopsis) = (WantedTraces::new(keys.clone(), false, Default::default()), Arc::new(synopsis));
    let sweep = Sweep::new(&catalog.indexed, &excluded)?;
    let Some(mut tally) = QueryTally::new(options).ok().filter(|_| sweep.reads_per_group() <= MAX_READS_PER_GROUP)
    else {
        return Ok(None);
    };
    let (needs, contradiction_fails) =
        (tally.outline_needs(&synopsis, context), context.reading().spans.contradiction_fails());
    let period = [options.filter.period(synopsis.latest)];
    let skips = options.filter.has_period() && catalog.indexed_spans() >= scale.small_spans;
    log::debug!("reading {} batches by the index; only some columns: {}", sweep.batches(), needs.is_some());
    let mut logs = if tally.reads_events(&synopsis) { catalog.logs(how) } else { SpanLogs::default() };
    let mut duplicates = vec![0; catalog.indexed.len()];
    for batch in (0..sweep.batches()).take_while(|_| context.stopped().is_none()) {
        context.at("aggregating", Done::Items(batch as u64, sweep.batches() as u64));
        if skips && !sweep.overlaps(batch, &period) {
            continue;
        }
        let mut spans = match sweep.read(batch, needs.as_ref())? {
            TraceBatch::Outlines(spans) => spans,
            TraceBatch::Whole(spans, files) => {
                let (mut spans, by_input) = spans.distinct();
                files.into_iter().zip(by_input).for_each(|(file, count)| duplicates[file] += count);
                spans.settle_contradictions(contradiction_fails);
                spans.join_logs(&mut logs);
                if options.conceals_groups {
                    context.privacy().learn(&spans);
                }
                spans
            }
        };
        spans.set_synopsis(&synopsis);
        if let Err(error) = tally.add(&spans, scale.exact_durations, context) {
            return Ok(Some(Err(error.into())));
        }
    }
    if let Some(list) = tally.list.as_mut().filter(|_| options.traces.is_some()) {
        read_roots(list, catalog, how);
    }
    let Some(mut data) = catalog.read(keys, false, how) else { return Ok(None) };
    data.spans.set_synopsis(&synopsis);
    for (file, count) in catalog.indexed.iter().zip(duplicates).filter(|(_, count)| *count > 0) {
        let name = file.path().display().to_string();
        data.inputs.iter_mut().filter(|input| input.path == name).for_each(|input| input.ignored.duplicates += count);
        context.note(&format!("{name}: {count} spans are duplicates of earlier ones and count once"));
    }
    Ok(Some(tally.finish(&data, scale.exact_durations, context).map_err(String::from)))
}

/// Reads the listed traces whole. Outlines show neither which span is the root, nor whether its name has a private value.
fn read_roots(list: &mut TraceList, catalog: &Catalog, (inputs, scale, context): (&Inputs, Scale, &Context)) {
    let keys: Vec<u64> = list.ids().map(trace_key).collect();
    for keys in keys.chunks(TRACES_AT_ONCE).take_while(|_| context.stopped().is_none()) {
        if let Some(data) =
            catalog.read(keys.iter().copied().collect(), false, (inputs, scale.unlimited(), &context.silent()))
        {
            list.name_roots(&data.spans.repaired().store);
        }
    }
}
