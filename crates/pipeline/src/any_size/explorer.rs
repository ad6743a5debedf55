//! The questions that a server answers about its inputs: which names exist, which traces match, one trace, and their analysis.
//!
//! The page and the MCP server both ask here. Each question reads the inputs anew, as far as their index requires, so a store
//! may grow meanwhile. Every report is free of private values.

use crate::context::memory;
use crate::inputs::pushdown::Catalog;
use crate::inputs::read::{can_be_read_only_once, scan_places};
use crate::traces::query::QueryTally;
use crate::{
    AnalyzeOptions, CheckOptions, Context, Data, Filter, Inputs, Limits, QueryOptions, Scale, TraceOrder, TracePrefix,
    TraceSort, analyze_paths, check_each, query_inputs, read, read_selected,
};
use causet_formats::input;
use causet_formats::query::split_fields;
use causet_render::search::SearchTerms;
use causet_report::outcome::{InputError, RemarkKind, Report};
use causet_traces::store::Synopsis;
use serde_json::Value;
use std::sync::Arc;
use std::time::Duration;

/// A shorter beginning of an id might select a good part of a store.
pub const MIN_ID_DIGITS: usize = 8;
/// With more spans than this, a search reads only what the index selects.
const SMALL_SPANS: u64 = 10_000;

/// The traces that a question is about.
#[derive(Clone, Default)]
pub struct Scope {
    pub filter: Filter,
}

impl Scope {
    /// An empty text sets no restriction.
    pub fn parse(condition: &str, since: &str, until: &str) -> Result<Self, String> {
        let mut scope = Self::default();
        scope.filter.conditions.extend((!condition.trim().is_empty()).then(|| condition.to_owned()));

        for (name, text, moment) in
            [("since", since, &mut scope.filter.since), ("until", until, &mut scope.filter.until)]
        {
            if !text.trim().is_empty() {
                *moment = Some(text.trim().parse().map_err(|message| format!("{name}: {message}"))?);
            }
        }
        Ok(scope)
    }

    pub fn query(&self) -> QueryOptions {
        QueryOptions { filter: self.filter.clone(), ..QueryOptions::default() }
    }
}

/// Refuses inputs that do not exist, or that a second question would find empty.
pub fn check_inputs(inputs: &Inputs) -> Result<(), String> {
    let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &|| true);
    if let Some(error) = errors.first() {
        return Err(error.to_string());
    }

    match places.iter().find(|place| place.backend().is_none() && can_be_read_only_once(place)) {
        Some(place) => {
            Err(format!("{}: expected a file or a directory, because each request reads it again", place.name()))
        }
        None => Ok(()),
    }
}

/// Answers one request. Its limits, its cancellation and its stand-ins for private values are its own.
pub struct Explorer {
    /// Without any path, there are only the recent spans.
    pub inputs: Inputs,
    /// The spans that a collector has in memory.
    pub recent: Arc<Data>,
    pub context: Context,
}

impl Explorer {
    /// The request may add `max_bytes` to the memory of the process.
    pub fn new(inputs: Inputs, server: &Context, max_bytes: Option<u64>) -> Self {
        memory::release_freed();
        let machine = memory::available_memory();
        let memory = max_bytes
            .map(|bytes| bytes.saturating_add(memory::resident().unwrap_or(0)).min(machine.unwrap_or(u64::MAX)));

        // With any limit, a part of the work can be stopped alone.
        let context = server.silent().within(Limits { timeout: Some(Duration::MAX), memory, machine });
        let context = context.with_privacy(Arc::new(server.privacy().for_another_report()));
        Self { inputs, recent: Arc::default(), context }
    }

    fn recent(&self) -> &Data {
        self.context.privacy().learn(&self.recent.spans);
        &self.recent
    }

    fn scale(&self) -> Scale {
        Scale { small_spans: SMALL_SPANS, ..Scale::of(&self.context) }
    }

    /// About how many spans the files have, without reading them.
    pub fn estimated_spans(&self) -> u64 {
        Catalog::of(&self.inputs, &[], &self.context).map_or(0, |all| all.indexed_spans() + all.other_spans())
    }

    /// The services and the keys of attributes. Files with an index are not read.
    pub fn terms(&self) -> Result<SearchTerms, String> {
        let Self { inputs, context, .. } = self;
        let mut all = Synopsis::of(&self.recent().spans);

        let errors = if let Some(catalog) = Catalog::of(inputs, &[], context) {
            let (data, _) = scan_places(&catalog.others, inputs, context, self.scale().piece_spans, |piece| {
                all.merge(Synopsis::of(&piece));
            });
            all.merge(catalog.synopsis);
            [catalog.errors, data.errors].concat()
        } else {
            let data = read(inputs, context);
            all.merge(Synopsis::of(&data.spans));
            data.errors
        };
        self.check_complete(&errors)?;

        let services = all.names.iter().map(|[service, ..]| context.privacy().attribute("service.name", service, None));
        let attributes = all.keys.iter().map(|key| context.privacy().message(key));
        Ok(SearchTerms { services: services.collect(), attributes: attributes.collect() })
    }

    /// The first `limit` traces with a span in the scope.
    pub fn search(&self, scope: &Scope, sort: Option<&str>, limit: usize) -> Result<Report, String> {
        // The error of the query would name a flag, which pages and tools do not have.
        sort.map(TraceSort::parse).transpose()?;

        let sort = sort.map(str::to_owned);
        self.query(QueryOptions { traces: Some(TraceOrder::default()), sort, limit: Some(limit), ..scope.query() })
    }

    /// The latest `limit` traces with a span in the scope, if the end of a large store has more than that. The report counts only
    /// the traces of that end. Otherwise [`Self::search`] has to read everything.
    pub fn latest(&self, scope: &Scope, limit: usize) -> Option<Report> {
        let catalog = Catalog::of(&self.inputs, &[], &self.context)?;
        if catalog.indexed_spans() < SMALL_SPANS || scope.filter.has_relative_times() {
            return None;
        }

        // A period selects traces by their start, so those outside of a window are earlier than all in it.
        for start in catalog.final_windows(&scope.filter.period(0), limit as u64) {
            let mut options = QueryOptions { traces: Some(TraceOrder::Latest), limit: Some(limit), ..scope.query() };
            options.filter.since = Some(crate::Moment::At(start));
            let report = self.query(options).ok().filter(|report| report.errors.is_empty())?;
            if report.filtered.as_ref()?.matching.traces > limit as u64 {
                return Some(report);
            }
        }
        None
    }

    /// The first `limit` groups of the spans in the scope. `by` has fields with commas between them.
    pub fn groups(&self, scope: &Scope, by: Option<&str>, sort: Option<&str>, limit: usize) -> Result<Report, String> {
        let mut report = self.recorded_groups(scope, by, sort, limit)?;
        self.conceal_groups(&mut report);
        Ok(report)
    }

    /// The same with the values as recorded, which must not leave the server.
    pub(super) fn recorded_groups(
        &self,
        scope: &Scope,
        by: Option<&str>,
        sort: Option<&str>,
        limit: usize,
    ) -> Result<Report, String> {
        self.query(QueryOptions {
            by: by.map(split_fields).unwrap_or_default(),
            sort: sort.map(str::to_owned),
            limit: Some(limit),
            conceals_groups: by.is_some() && !self.context.privacy().shows_values(),
            ..scope.query()
        })
    }

    /// On the command line, the owner of the data has asked for the groups by name. Here anyone may have.
    pub(super) fn conceal_groups(&self, report: &mut Report) {
        let privacy = self.context.privacy();
        for value in report.rows.iter_mut().flatten().flat_map(|row| row.fields.values_mut()) {
            match value {
                Value::String(text) => *text = privacy.text(text),
                Value::Array(_) | Value::Object(_) => *value = privacy.stand_in(&value.to_string()).into(),
                _ => {}
            }
        }
    }

    pub(super) fn query(&self, mut options: QueryOptions) -> Result<Report, String> {
        self.check_public(&options)?;
        let context = self.context.clone().searching(&mut options.filter, &self.inputs.paths);

        let report = match self.inputs.paths.is_empty() {
            true => crate::query(self.recent(), &options, &context).map_err(String::from),
            false => query_inputs(&self.inputs, &options, self.scale(), &|_| {}, &context),
        };
        self.concealed(report, &context)
    }

    /// One trace, with its spans and their attributes in the exhibits; `None` if there is no such trace.
    pub fn trace(&self, id: &str) -> Result<Option<Report>, String> {
        let prefix: TracePrefix = id.trim().parse().map_err(|message| format!("trace id: {message}"))?;
        let is_short = prefix.digits().len() < MIN_ID_DIGITS;
        let mut options = AnalyzeOptions::default();
        options.filter.trace = Some(prefix);
        let context = self.context.clone().searching(&mut options.filter, &self.inputs.paths);

        let mut report = self.waterfall(self.recent(), &options)?;
        let has_files = !self.inputs.paths.is_empty();
        if has_files && is_short && report.analysis.trace.is_none() {
            return Err(format!("a search of the store needs {MIN_ID_DIGITS} digits of the id"));
        }

        // Memory may have only the end of a trace, and the files only its beginning.
        if has_files && !is_short {
            let scale = Scale { small_spans: 0, fitting_spans: 0, ..self.scale() };
            let stored =
                self.waterfall(&read_selected(&self.inputs, &options.filter, true, scale, &context), &options)?;
            if report.analysis.trace.is_none() || stored.analysis.spans() > report.analysis.spans() {
                report = stored;
                report.inputs.retain(|input| !input.skipped.is_empty());
            }
        }

        if report.exhibits.traces.is_empty() {
            return self.check_complete(&report.errors).map(|()| None);
        }
        Ok(Some(report))
    }

    fn waterfall(&self, data: &Data, options: &AnalyzeOptions) -> Result<Report, String> {
        let context = self.context.with_exhibits();
        self.concealed(crate::analyze(data, options, &context).map_err(String::from), &context)
    }

    /// The overview, findings and causes of the traces in the scope, compared with those in the paths of `reference`, if any.
    pub fn analyze(&self, scope: &Scope, reference: &[String]) -> Result<Report, String> {
        self.check_public(&scope.query())?;
        let context = self.context.clone();
        let options = AnalyzeOptions { filter: scope.filter.clone(), search: true, ..AnalyzeOptions::default() };

        let report = match self.inputs.paths.is_empty() {
            true => crate::analyze(self.recent(), &options, &context).map_err(String::from),
            false => analyze_paths(&self.inputs, reference, &options, &|_| {}, &context),
        };
        let mut report = self.concealed(report, &context)?;

        // Only a query looks at what a condition can't decide, or names in vain. An analysis keeps the traces that may match.
        if !scope.filter.conditions.is_empty() && context.stopped().is_none() {
            let warnings = self.search(scope, None, 1)?.remarks.into_iter().filter(|remark| remark.input == "--where");
            let texts = warnings.map(|remark| remark.text.trim_start_matches("not counted: ").to_owned());
            report.remark("--where", RemarkKind::Warning, texts);
        }
        Ok(report)
    }

    /// The verdicts on the operations in all files.
    pub fn check(&self, options: &CheckOptions) -> Report {
        let context = self.context.with_exhibits();
        self.conceal(check_each(&self.inputs, options, &context, |_| {}), &context)
    }

    /// Groups would show a hidden value, and a series of conditions would reveal it letter by letter.
    pub fn check_public(&self, options: &QueryOptions) -> Result<(), String> {
        match QueryTally::new(options)?.keys().into_iter().find(|key| !self.context.privacy().is_public(key)) {
            Some(key) => Err(format!(
                "`{key}` may have private values, and this search reads it; to search it, start the server with --show-values"
            )),
            None => Ok(()),
        }
    }

    /// The result of a verb that ran in `context`, as it may leave the server.
    pub fn concealed(&self, result: Result<Report, String>, context: &Context) -> Result<Report, String> {
        Ok(self.conceal(result.map_err(|message| self.context.privacy().text(&message))?, context))
    }

    fn conceal(&self, mut report: Report, context: &Context) -> Report {
        (report.exhibits, report.glance) = context.take_exhibits();
        self.context.privacy().conceal(&mut report);
        report
    }

    /// That something does not exist is known only if everything was read.
    fn check_complete(&self, errors: &[InputError]) -> Result<(), String> {
        match (self.context.stopped(), errors.first()) {
            (Some(cause), _) => Err(format!("{}: {}", cause.kind, cause.detail)),
            (None, Some(error)) => Err(self.context.privacy().text(&error.to_string())),
            (None, None) => Ok(()),
        }
    }
}
