//! The search for races, and its options.

use crate::Context;
use crate::inputs::schema::Schema;
use causet_gate::config::Loaded;
use causet_races::{RaceSearch, RecordedRequests};
use causet_report::outcome::Report;
use causet_traces::calls::Family;
use causet_traces::statements::SqlIsolation;
use causet_traces::store::SpanStore;
use std::path::PathBuf;
use std::time::Duration;

/// In more spans, the search for races would keep the reader of a page waiting.
const MAX_RACE_SPANS: usize = 300_000;

/// The options of `races`.
#[derive(Clone, Debug, Default)]
pub struct RaceOptions {
    /// Whether to also report reads followed by writes that nothing visible protects.
    pub predict: bool,
    /// A dump or a folder of migrations with the unique constraints, which rule out predictions, and with views and triggers.
    pub schema: Option<PathBuf>,
    /// By how much the clocks of any two processes differ at most.
    pub clock_uncertainty: Option<Duration>,
    /// The level of the transactions that record none.
    pub isolation: Option<SqlIsolation>,
}

/// The races among spans that are in memory, without predictions.
pub fn races_in(spans: &SpanStore, context: &Context) -> Report {
    let store = &*spans.repaired().store;
    let mut report = Report::new("races");
    let options = RaceOptions {
        isolation: context.isolation,
        clock_uncertainty: context.clock_uncertainty,
        ..RaceOptions::default()
    };
    options.search(options.record(store, &Family::new(store), context), context, &mut report);
    report
}

/// Shows the races in the `recorded` spans that have an example among the `analyzed` ones. A selection alone might lack the other
/// half of a race.
pub(crate) fn exhibit_races(recorded: &SpanStore, analyzed: &SpanStore, report: &Report, context: &Context) {
    if !context.has_page() || report.analysis.trace.is_some() {
        return;
    }
    let mut glance = context.glance();
    if recorded.len() > MAX_RACE_SPANS {
        glance.omits_races = report.has_overlapping_writes;
        return;
    }

    let mut found = races_in(recorded, context);
    context.privacy().conceal(&mut found);
    let is_analyzed = |id: &str| u128::from_str_radix(id, 16).is_ok_and(|id| analyzed.traces().contains(&id));
    glance.races = found.races.unwrap_or_default();
    glance.races.retain(|race| race.example.requests.iter().any(|request| is_analyzed(&request.span.trace_id)));
}

impl RaceOptions {
    /// What the search needs of some whole traces.
    pub(crate) fn record(&self, store: &SpanStore, family: &Family, context: &Context) -> RecordedRequests {
        RecordedRequests::of(store, family, self.isolation, context.privacy().shows_values(), &|| {
            context.stopped().is_some()
        })
    }

    /// The options in `[races]`, if the configuration has that section.
    pub fn configured(loaded: &Loaded) -> Option<Self> {
        let section = loaded.config.races.as_ref()?;
        Some(Self {
            isolation: section.isolation(),
            predict: section.predict,
            schema: section.schema.as_ref().map(|path| loaded.folder().join(path)),
            clock_uncertainty: section.clock_uncertainty.as_ref().map(|duration| duration.value),
        })
    }

    /// Adds the races of a recording to a report.
    pub(crate) fn search(&self, recording: RecordedRequests, context: &Context, report: &mut Report) {
        let Schema { keys, skipped } = match self.schema.as_deref().map(Schema::read).transpose() {
            Ok(schema) => schema.unwrap_or_default(),
            Err(error) => return report.errors.push(error),
        };
        if context.stopped().is_some() {
            return;
        }

        context.begin("races");
        let search = RaceSearch {
            clock_uncertainty: self.clock_uncertainty,
            schema: &keys,
            predicts: self.predict,
            is_stopped: &|| context.stopped().is_some(),
        };
        let found = search.run(recording);
        report.set_races(found.races, found.coverage);
        report.gate.get_or_insert_default().warnings.extend(skipped);
    }
}
