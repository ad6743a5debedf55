//! Evaluates the detectors on recorded traffic: the false positive rate in normal operation, and the recorded faults
//! that they find.
//!
//!     cargo bench --bench detectors -- DIR            # all of it
//!     cargo bench --bench detectors -- DIR ob-08-23   # cases whose name contains a text
//!
//! DIR contains recorded faults as OTLP files, `cases.json` and `labels.json`. `cases.json` has for each case the
//! `file`, the `system`, and two windows in nanoseconds since 1970: `baseline_window_ns` of normal traffic and
//! `window_ns` of the fault. `labels.json` has for each case the faulty `service`, and whether it is a `core` service,
//! whose faults are visible in traces. A window contains the traces that start in it.

use causet_analyses::detect::{Settings, Tallies, View};
use causet_formats::{Reading, Source, recognise};
use causet_report::outcome::Finding;
use causet_traces::calls::Family;
use causet_traces::causal::CausalGraph;
use causet_traces::store::SpanStore;
use serde_json::Value;
use std::collections::BTreeSet;
use std::error::Error;
use std::fs;
use std::path::Path;

/// Start and end (excluded), in nanoseconds since 1970.
type Window = (u64, u64);

/// A recorded fault.
struct Case {
    name: String,
    file: String,
    system: String,
    normal: Window,
    faulty: Window,
    /// The faulty service.
    service: String,
    /// Whether the fault is visible in traces.
    core: bool,
}

fn main() -> Result<(), Box<dyn Error>> {
    let words: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    let Some(folder) = words.first() else {
        println!(
            "cargo bench --bench detectors -- DIR: a folder with cases.json, labels.json and the traces they name"
        );
        return Ok(());
    };
    let all = cases(Path::new(folder)).map_err(|error| format!("{folder}: {error}"))?;
    let only = words.get(1).map_or("", String::as_str);
    let chosen = || all.iter().filter(|case| case.name.contains(only));
    let read = |case: &Case| Recording::read(&Path::new(folder).join(&case.file));
    let mut files: Vec<(&Case, Tallies)> = Vec::new();
    for case in chosen() {
        let store = read(case)?.store;
        files.push((case, Tallies::reference(&store, &Family::new(&store), |_| true)));
    }
    let mut table = Table::default();
    let mut seen = BTreeSet::new();
    for case in chosen() {
        let recording = read(case)?;
        table.fault(case, &recording, &all);
        if seen.insert((&case.system, case.normal)) {
            let others = files.iter().filter(|(other, _)| other.system == case.system && other.normal != case.normal);
            let others: Vec<&Tallies> = others.map(|(_, reference)| reference).collect();
            table.window(case, &recording, &all, &others);
        }
    }
    table.print();
    Ok(())
}

fn cases(folder: &Path) -> Result<Vec<Case>, Box<dyn Error>> {
    let read = |name: &str| -> Result<Value, Box<dyn Error>> {
        let text = fs::read(folder.join(name)).map_err(|error| format!("{name}: {error}"))?;
        Ok(serde_json::from_slice(&text).map_err(|error| format!("{name}: {error}"))?)
    };
    let (cases, labels) = (read("cases.json")?, read("labels.json")?);
    let case = |(name, about): (&String, &Value)| {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        // Both ends belong to the window.
        let window = |value: &Value| Some((value[0].as_u64()?, value[1].as_u64()?.checked_add(1)?));
        Some(Case {
            name: name.clone(),
            file: text(&about["file"])?,
            system: text(&about["system"])?,
            normal: window(&about["baseline_window_ns"])?,
            faulty: window(&about["window_ns"])?,
            service: text(&labels[name]["service"])?,
            core: labels[name]["core"].as_bool()?,
        })
    };
    let cases = cases.as_object().ok_or("cases.json: expected an object by case")?;
    let case = |entry: (&String, &Value)| case(entry).ok_or_else(|| format!("{}: a field is missing", entry.0).into());
    cases.iter().map(case).collect()
}

/// The normal window of a case without the times at which the same system had a fault.
fn stretches(case: &Case, all: &[Case]) -> Vec<Window> {
    let mut rest = vec![case.normal];
    for (from, to) in all.iter().filter(|other| other.system == case.system).map(|other| other.faulty) {
        let without = |(start, end): Window| [(start, end.min(from)), (start.max(to), end)];
        rest = rest.into_iter().flat_map(without).filter(|(start, end)| start < end).collect();
    }
    rest
}

/// The traces of a file.
struct Recording {
    store: SpanStore,
    /// The start time of each trace.
    starts: Vec<Option<u64>>,
}

impl Recording {
    fn read(path: &Path) -> Result<Self, Box<dyn Error>> {
        let of_file = |error: String| format!("{}: {error}", path.display());
        let mut source = Source::open(path).map_err(|error| of_file(error.to_string()))?;
        let head = source.peek(causet_formats::HEAD)?;
        let format = recognise(&head).ok_or_else(|| of_file("no known format".to_owned()))?;
        let mut reading = Reading::default();
        format.read(&mut source, &mut reading).map_err(|error| of_file(error.to_string()))?;
        if let Some(skip) = reading.skipped.first().first() {
            return Err(of_file(format!("{}: {}", skip.position, skip.reason)).into());
        }
        let store = reading.spans.finish();
        Ok(Self { starts: store.trace_starts(), store })
    }

    /// For each span, whether its trace starts in one of these windows.
    fn within(&self, windows: &[Window]) -> Vec<bool> {
        let starts = |start: u64| windows.iter().any(|(from, to)| (*from..*to).contains(&start));
        self.store.iter().map(|span| self.starts[span.trace()].is_some_and(starts)).collect()
    }

    /// The tallies of some windows, if they contain a trace.
    fn reference(&self, windows: &[Window]) -> Option<Tallies> {
        let within = self.within(windows);
        within.contains(&true).then(|| Tallies::reference(&self.store, &Family::new(&self.store), |span| within[span]))
    }

    /// The number of spans in a window, and its findings.
    fn look(&self, window: Window, reference: Option<&Tallies>) -> (usize, Vec<Finding>) {
        let store = self.store.clone().select(&self.within(&[window]));
        let graph = CausalGraph::new(&store);
        (
            store.len(),
            Tallies::new(
                &View::until(&store, &graph, &Settings::default(), &Default::default()).of_all_traces(true),
                &Settings::default(),
            )
            .judge(reference, &Settings::default()),
        )
    }
}

/// A row of the table: the number of windows, of spans, and of windows with findings.
#[derive(Default)]
struct Row {
    times: usize,
    spans: usize,
    with_findings: usize,
}

#[derive(Default)]
struct Table {
    /// Normal windows, and normal windows that overlap with a fault.
    windows: [usize; 2],
    /// Indexed like [`ROWS`].
    rows: [Row; 6],
    /// All faults, and those in core services.
    faults: [usize; 2],
    found: [usize; 2],
    /// The number of found faults with a finding about the faulty service.
    at_service: usize,
    /// Findings in normal windows: false positives.
    wrong: Vec<String>,
}

impl Table {
    fn window(&mut self, case: &Case, recording: &Recording, all: &[Case], others: &[&Tallies]) {
        let stretches = stretches(case, all);
        self.windows[0] += 1;
        self.windows[1] += usize::from(stretches != [case.normal]);
        for stretch in stretches {
            self.look(0, case, recording, stretch, None);
            self.halves([1, 2], case, recording, stretch);
            others.iter().for_each(|other| self.look(3, case, recording, stretch, Some(*other)));
        }
        self.halves([4, 5], case, recording, case.normal);
    }

    /// Compares the second half with the first and vice versa, if the reference half contains traces.
    fn halves(&mut self, rows: [usize; 2], case: &Case, recording: &Recording, (from, to): Window) {
        let (first, second) = ((from, from.midpoint(to)), (from.midpoint(to), to));
        for (row, half, reference) in [(rows[0], second, first), (rows[1], first, second)] {
            if let Some(reference) = recording.reference(&[reference]) {
                self.look(row, case, recording, half, Some(&reference));
            }
        }
    }

    fn look(&mut self, row: usize, case: &Case, recording: &Recording, window: Window, reference: Option<&Tallies>) {
        let (spans, findings) = recording.look(window, reference);
        let Row { times, spans: all, with_findings } = &mut self.rows[row];
        *times += 1;
        *all += spans;
        *with_findings += usize::from(!findings.is_empty());
        let place = format!("{} {}..{}, {}", case.name, window.0, window.1, ROWS[row]);
        self.wrong.extend(findings.iter().map(|finding| format!("{place}: {}", told(finding))));
    }

    /// A fault counts as found if there is any finding, because a slow service is often visible only in its callers.
    fn fault(&mut self, case: &Case, recording: &Recording, all: &[Case]) {
        let reference = recording.reference(&stretches(case, all));
        let (_, findings) = recording.look(case.faulty, reference.as_ref());
        let found = !findings.is_empty();
        self.at_service += usize::from(findings.iter().any(|finding| finding.span.service == case.service));
        for (at, counts) in [true, case.core].into_iter().enumerate() {
            self.faults[at] += usize::from(counts);
            self.found[at] += usize::from(counts && found);
        }
    }

    fn print(&self) {
        let [windows, overlapping] = self.windows;
        println!("{windows} windows of normal traffic, {overlapping} overlapping with a fault\n");
        println!("| window of normal traffic | looked at | with findings |\n|---|---|---|");
        for (name, Row { times, spans, with_findings }) in ROWS.iter().zip(&self.rows) {
            println!("| {name} | {times} times, {spans} spans | {with_findings} |");
        }
        let ([faults, core], [found, found_core]) = (self.faults, self.found);
        println!("\nfaults with findings: {found} of {faults}, {} of them of the very service", self.at_service);
        println!("faults that show in traces: {found_core} of {core}");
        self.wrong.iter().for_each(|line| println!("{line}"));
    }
}

const ROWS: [&str; 6] = [
    "by itself",
    "its second half, with the first as reference",
    "its first half, with the second as reference",
    "with the file of each other window as reference",
    "its second half, with the first as reference, faults not left out",
    "its first half, with the second as reference, faults not left out",
];

fn told(finding: &Finding) -> String {
    format!("{} {} {}: {}", finding.rule, finding.span.service, finding.span.operation, finding.title)
}
