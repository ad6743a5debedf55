//! Recorded traces for the tests of detectors and root causes: our own, and samples of the incidents that the authors of
//! Nezha recorded (`rca` in the public data).

use crate::public_data;
use causet_formats::{Reading, Source, by_id};
use causet_lab::incidents::{Label, RecordedIncident};
use causet_traces::store::SpanStore;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::sync::OnceLock;

/// An incident, its known cause and its traces.
pub type Recording = (RecordedIncident, Label, SpanStore);

/// The periods of a recording, each from its start to its end.
#[derive(Deserialize)]
struct Windows {
    baseline_window_ns: [u64; 2],
    window_ns: [u64; 2],
}

fn is_within([from, to]: [u64; 2], time: u64) -> bool {
    (from..to).contains(&time)
}

fn by_incident<T: DeserializeOwned>(folder: &Path, file: &str) -> BTreeMap<String, T> {
    serde_json::from_slice(&fs::read(folder.join(file)).unwrap()).unwrap()
}

fn read(mut source: Source) -> SpanStore {
    let mut reading = Reading::default();
    by_id("otlp-json").unwrap().read(&mut source, &mut reading).unwrap();
    assert!(reading.skipped.is_empty(), "{:?}", reading.skipped.first());
    reading.spans.finish()
}

fn select_traces(store: &SpanStore, is_taken: &[bool]) -> SpanStore {
    store.select(&store.iter().map(|span| is_taken[span.trace()]).collect::<Vec<_>>())
}

/// Which traces to take: the first so many that start at a time that the function accepts.
type Quota<'a> = (usize, &'a dyn Fn(u64) -> bool);

/// A sample of a public recording. A debug build is slow to parse a whole one, so only the lines that are needed
/// are parsed: each has 40 whole traces, which started within a few seconds.
fn sample(file: &Path, quotas: &[Quota<'_>]) -> SpanStore {
    const TRACES_PER_LINE: usize = 40;
    let mut missing_lines: Vec<usize> = quotas.iter().map(|(traces, _)| traces.div_ceil(TRACES_PER_LINE)).collect();
    let mut lines = BufReader::new(zstd::Decoder::new(fs::File::open(file).unwrap()).unwrap()).lines();
    let mut text = String::new();
    while missing_lines.iter().any(|missing| *missing > 0)
        && let Some(line) = lines.next()
    {
        let line = line.unwrap() + "\n";
        let start = line.split_once(r#""startTimeUnixNano":""#).unwrap().1.split('"').next().unwrap().parse().unwrap();
        if let Some(quota) = (0..quotas.len()).find(|&quota| missing_lines[quota] > 0 && quotas[quota].1(start)) {
            missing_lines[quota] -= 1;
            text += &line;
        }
    }
    let store = read(Source::memory(text));
    let starts = store.trace_starts();
    let mut is_taken = vec![false; starts.len()];
    for (traces, accepts) in quotas {
        let accepted = (0..starts.len()).filter(|trace| starts[*trace].is_some_and(accepts));
        accepted.take(*traces).for_each(|trace| is_taken[trace] = true);
    }
    select_traces(&store, &is_taken)
}

/// Traces that were recorded while no fault was injected, by the name of their system.
pub fn normal_traffic() -> Vec<(&'static str, &'static SpanStore)> {
    static OURS: OnceLock<SpanStore> = OnceLock::new();
    static PUBLIC: OnceLock<[SpanStore; 2]> = OnceLock::new();
    let ours = OURS.get_or_init(|| read(Source::open(Path::new("testdata/normal/rides.jsonl.zst")).unwrap()));
    let Some(folder) = public_data::path("rca") else { return vec![("rides", ours)] };
    let [boutique, tickets] = PUBLIC.get_or_init(|| {
        let all: BTreeMap<String, Windows> = by_incident(&folder, "cases.json");
        ["ob-08-22-0427-04", "tt-01-29-0912-04"].map(|id| {
            // A baseline can begin before a fault and end after it.
            let is_normal = |start| {
                is_within(all[id].baseline_window_ns, start)
                    && !all.values().any(|windows| is_within(windows.window_ns, start))
            };
            let store = sample(&folder.join(format!("{id}.jsonl.zst")), &[(80, &is_normal)]);
            assert!(store.traces().len() >= 60, "{id}: {} traces", store.traces().len());
            store
        })
    });
    vec![("rides", ours), ("Online Boutique", boutique), ("Train Ticket", tickets)]
}

/// All incidents in a folder of `testdata`.
pub fn incidents(folder: &str) -> Vec<Recording> {
    let folder = Path::new("testdata").join(folder);
    let mut labels: BTreeMap<String, Label> = by_incident(&folder, "labels.json");
    let recording = |(id, incident): (String, RecordedIncident)| {
        let store = read(Source::open(&folder.join(&incident.file)).unwrap());
        (incident, labels.remove(&id).unwrap(), store)
    };
    by_incident(&folder, "cases.json").into_iter().map(recording).collect()
}

/// The traces of a recording that pass through a service, and every 64th of the others.
fn sample_through(file: &Path, service: &str) -> SpanStore {
    let store = read(Source::open(file).unwrap());
    let mut is_taken: Vec<bool> = (0..store.traces().len()).map(|trace| trace % 64 == 0).collect();
    store.iter().filter(|span| span.service_text() == service).for_each(|span| is_taken[span.trace()] = true);
    select_traces(&store, &is_taken)
}

/// A delayed network, a busy CPU and an early return in Online Boutique, each with about 20 traces of the fault and 20
/// normal ones.
pub fn public_incidents() -> &'static [Recording] {
    static PUBLIC: OnceLock<[Recording; 3]> = OnceLock::new();
    let Some(folder) = public_data::path("rca") else { return &[] };
    PUBLIC.get_or_init(|| {
        let mut incidents: BTreeMap<String, RecordedIncident> = by_incident(&folder, "cases.json");
        let mut labels: BTreeMap<String, Label> = by_incident(&folder, "labels.json");
        ["ob-08-22-0427-04", "ob-08-22-0635-16", "ob-08-23-1310-08"].map(|id| {
            let (incident, label) = (incidents.remove(id).unwrap(), labels.remove(id).unwrap());
            let file = folder.join(&incident.file);
            let is_faulty = |start| is_within(incident.window_ns, start);
            let store = match &*label.service {
                // Only 3 % of the requests reach it.
                "checkoutservice" => sample_through(&file, &label.service),
                _ => sample(&file, &[(24, &is_faulty), (24, &|start| !is_faulty(start))]),
            };
            (incident, label, store)
        })
    })
}
