//! The incidents of a collector, in a hidden file of its store, so that the next one can continue them.

use super::inventory::Temporary;
use causet_formats::durable::open_regular;
use causet_pipeline::{Context, Filter, Inputs, Moment, Scale, read_selected};
use causet_report::outcome::{LiveIncident, LiveSuspect};
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};
use std::io::{self, BufReader};
use std::ops::Range;
use std::path::Path;

const FILE: &str = ".causet-incidents";

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct IncidentLog {
    /// The latest first.
    pub incidents: Vec<LiveIncident>,
    /// The period of the normal traces that the open incidents are compared with. The store has those traces.
    pub reference: Option<Range<u64>>,
    /// Whether the incidents have private values, because of `--show-values`.
    pub shows_values: bool,
}

/// What a collector takes over from the last one.
#[derive(Default)]
pub(crate) struct EarlierIncidents {
    pub log: IncidentLog,
    /// The traces of its reference, and perhaps others.
    pub normal: SpanStore,
}

impl IncidentLog {
    pub(crate) fn write(&self, folder: &Path) -> io::Result<()> {
        let temporary = Temporary::create(folder, ".causet-incidents-new")?;
        temporary.replace(&serde_json::to_vec(self)?, &folder.join(FILE))
    }
}

impl EarlierIncidents {
    pub(crate) fn read(folder: &Path, context: &Context) -> Self {
        let path = folder.join(FILE);
        let Some(file) = open_regular(&path) else { return Self::default() };
        let mut log: IncidentLog = match serde_json::from_reader(BufReader::new(file)) {
            Ok(log) => log,
            Err(error) => {
                context.warn(&format!("{}: {error}; starting without the earlier incidents", path.display()));
                return Self::default();
            }
        };

        if log.shows_values && !context.privacy().shows_values() {
            log.incidents.iter_mut().for_each(|incident| remove_values(incident, context.privacy()));
        }

        let is_open = log.incidents.iter().any(|incident| incident.end_ns.is_none());
        let normal = log.reference.as_ref().filter(|_| is_open).map_or_default(|period| traces_in(folder, period));
        Self { log, normal }
    }
}

/// Without their spans, nothing tells which parts of its texts are private.
fn remove_values(incident: &mut LiveIncident, privacy: &Privacy) {
    let LiveSuspect { service, operation, instance, reason, .. } = &mut incident.suspect;
    *service = privacy.message(service);
    *operation = None;
    *instance = None;
    *reason = Some("omitted, because it was recorded with `--show-values`".to_owned());
    incident.harm = None;
}

fn traces_in(folder: &Path, period: &Range<u64>) -> SpanStore {
    let filter =
        Filter { since: Some(Moment::At(period.start)), until: Some(Moment::At(period.end)), ..Filter::default() };
    let (inputs, context) = (Inputs::new([folder.display().to_string()]), Context::default());

    let scale = Scale { small_spans: 0, fitting_spans: 0, ..Scale::of(&context) };
    read_selected(&inputs, &filter, false, scale, &context).spans
}
