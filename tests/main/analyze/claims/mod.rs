//! "Rose", "since", "is over", a rate and a gain are claims about spans. A computation that shares no code with the product
//! confirms each, on recordings and on steady random traffic.

mod calibration;
mod gains;
mod oracle;
mod processes;
mod spans;
mod traffic;

use crate::kit::{Desk, Sketch};
use crate::sample::{one_in, seeds};
use causet_report::outcome::{Comparison, RootCause};
use oracle::{Claim, Hearing};
use serde_json::Value;
use spans::{Spans, items, quantile};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use traffic::{BACKENDS, Site};

/// The recordings of applications, each with the reference of its folder if that has one.
fn recordings() -> Vec<(PathBuf, Option<PathBuf>)> {
    let mut all = Vec::new();
    for (folder, reference) in [
        ("recordings/bookshop", Some("recordings/bookshop/reference.otlp.zst")),
        ("recordings/clinic", Some("recordings/clinic/reference.otlp.zst")),
        ("recordings/forum", Some("recordings/forum/base.otlp.zst")),
        ("recordings/incidents", Some("normal/rides.jsonl.zst")),
        ("rides", None),
    ] {
        let testdata = Path::new("testdata");
        let files = fs::read_dir(testdata.join(folder)).unwrap().map(|entry| entry.unwrap().path());
        let files: BTreeSet<PathBuf> = files.filter(|file| file.extension().is_some_and(|it| it == "zst")).collect();
        all.extend(files.into_iter().map(|file| (file, reference.map(|file| testdata.join(file)))));
    }
    all
}

/// Puts a recording on the desk as OTLP/JSON, and returns that.
fn import(desk: &Desk, recording: &Path, name: &str) -> String {
    desk.copy(recording, "recording.zst");
    let _ = fs::remove_file(desk.join(name));
    desk.run(&format!("convert recording.zst --to otlp-json={name}")).assert_exit(&[0], recording);
    desk.read(name)
}

fn write(desk: &Desk, spans: &[Sketch], name: &str) -> Spans {
    let lines: String = spans.iter().map(Sketch::line).collect();
    desk.write(name, &lines);
    Spans::parse(&lines)
}

fn analyze(desk: &Desk, arguments: &str) -> Value {
    desk.run(&format!("analyze {arguments} --no-config --report json=report.json")).assert_exit(&[0], arguments);
    serde_json::from_slice(&fs::read(desk.join("report.json")).unwrap()).unwrap()
}

fn first_cause(report: &Value) -> Option<RootCause> {
    items(report, "root_causes").next().map(|cause| serde_json::from_value(cause.clone()).unwrap())
}

/// The claims that were checked.
#[derive(Default)]
struct Record {
    confirmed: BTreeMap<Claim, usize>,
    refuted: Vec<String>,
}

impl Record {
    fn hear(&mut self, case: &str, report: &Value, input: &Spans, reference: Option<&Spans>) {
        let Some(cause) = &first_cause(report) else { return };
        let compared: Comparison = serde_json::from_value(report["compared"].clone()).unwrap();
        for judgment in (Hearing { cause, compared: &compared, input, reference }).judge() {
            println!("{case}: {judgment:?}");
            if judgment.holds {
                *self.confirmed.entry(judgment.claim).or_default() += 1;
            } else {
                let (claim, numbers) = (judgment.claim, judgment.numbers);
                self.refuted.push(format!("{case}: {claim:?}: {numbers}\n  {}: {}", cause.service, cause.reason));
            }
        }
    }

    /// Selects the slowest tenth of the traces in `spans.jsonl`.
    fn hear_selection(&mut self, case: &str, desk: &Desk, input: &Spans) {
        let roots = input.all.iter().filter(|span| span.parent.is_empty());
        let limit_ms = quantile(roots.map(spans::Span::ms), 0.9).ceil();
        let slow: BTreeSet<&String> = input.all.iter().filter(|it| it.ms() > limit_ms).map(|it| &it.trace).collect();
        if slow.is_empty() {
            return;
        }
        let [selected, others] = [true, false].map(|side| input.only(|span| slow.contains(&span.trace) == side));

        let case = &format!("{case} >{limit_ms}ms");
        let report = analyze(desk, &format!("spans.jsonl --where >{limit_ms}ms"));
        // The selected traces may have an incident of their own.
        if report["compared"]["searched"] == true {
            return self.hear(case, &report, &selected, None);
        }
        assert_is_a_difference(&report, case);
        assert!(items(&report, "root_causes").all(|cause| cause["confidence"] != "high"), "{case}");
        self.hear(case, &report, &selected, Some(&others));
    }

    fn assert_confirmed(&self, claims: &[Claim]) {
        assert!(self.refuted.is_empty(), "{}", self.refuted.join("\n"));
        assert!(claims.iter().all(|claim| self.confirmed.contains_key(claim)), "{:?}", self.confirmed);
    }
}

fn assert_is_a_difference(report: &Value, case: &str) {
    for cause in items(report, "root_causes") {
        let words = ["rose from", "fell from", "is over", "lasted", "grows", "per second", "new load", "began with"];
        let reason = cause["reason"].as_str().unwrap();
        assert!(cause["onset_ns"].is_null() && !words.iter().any(|word| reason.contains(word)), "{case}: {cause}");
    }
}

#[test]
fn sentences_that_were_wrong() {
    crate::kit::cases::run("analyze/steady-traffic");
}

#[test]
fn the_spans_of_recordings_confirm_the_first_cause() {
    let (desk, mut record) = (Desk::new(), Record::default());
    // One recording always has something to confirm.
    let sure = (PathBuf::from("testdata/rides/locked-table.jsonl.zst"), None);
    for (recording, reference) in BTreeSet::from_iter(one_in(30, recordings()).into_iter().chain([sure])) {
        let case = recording.display().to_string();
        let input = Spans::parse(&import(&desk, &recording, "spans.jsonl"));
        record.hear(&case, &analyze(&desk, "spans.jsonl"), &input, None);
        record.hear_selection(&case, &desk, &input);

        if let Some(reference) = reference {
            let reference = Spans::parse(&import(&desk, &reference, "normal.jsonl"));
            let report = analyze(&desk, "spans.jsonl --reference normal.jsonl");
            record.hear(&format!("{case} with a reference"), &report, &input, Some(&reference));
        }
    }
    record.assert_confirmed(&[Claim::Rose, Claim::Since, Claim::Differs]);
}

#[test]
fn the_slow_traces_of_steady_traffic_only_differ_from_the_others() {
    let (desk, mut record) = (Desk::new(), Record::default());
    for system in seeds(3, 30) {
        let (site, case) = (Site::new(system), &format!("system {system}"));
        let input = write(&desk, &site.record(1), "spans.jsonl");
        record.hear(case, &analyze(&desk, "spans.jsonl"), &input, None);
        record.hear_selection(case, &desk, &input);

        write(&desk, &site.record(2), "normal.jsonl");
        let roots = || input.all.iter().filter(|span| span.parent.is_empty()).map(spans::Span::ms);
        let limit_ms = quantile(roots(), 0.9).ceil();
        let report = analyze(&desk, &format!("spans.jsonl --where >{limit_ms}ms --reference normal.jsonl"));
        assert_is_a_difference(&report, case);

        let median_ms = quantile(roots().filter(|ms| *ms > limit_ms), 0.5);
        for cause in items(&report, "root_causes") {
            let stated = items(cause, "evidence").find(|number| number["name"] == "request-median").unwrap();
            assert!((stated["value"].as_f64().unwrap() - median_ms).abs() < 0.01, "{case}: {stated}, not {median_ms}");
        }
    }
    record.assert_confirmed(&[Claim::Differs]);
}

#[test]
fn steady_higher_load_neither_begins_nor_ends() {
    let (desk, mut record) = (Desk::new(), Record::default());
    for system in seeds(3, 60) {
        let (quiet, case) = (Site::new(system), &format!("system {system}"));
        let factor = [1.8, 2.5, 4.0][system as usize / 3 % 3];
        let busy = Site { per_second: 40.0, changed: (BACKENDS[0], factor), ..quiet };
        let reference = write(&desk, &quiet.record(1), "normal.jsonl");
        let input = write(&desk, &busy.record(2), "spans.jsonl");

        let report = analyze(&desk, "spans.jsonl --reference normal.jsonl");
        record.hear(case, &report, &input, Some(&reference));
        let early_ns = input.all[input.all.len() / 10].start_ns;
        if let Some(cause) = first_cause(&report)
            && (cause.reason.contains("is over") || cause.onset_ns > Some(early_ns))
        {
            record.refuted.push(format!("{case}: nothing began or ended: {:?}, {}", cause.onset_ns, cause.reason));
        }
    }
    record.assert_confirmed(&[Claim::Rose, Claim::Rate]);
}

#[test]
fn a_slowdown_is_only_over_if_the_slowest_spans_are_normal_too() {
    let (desk, mut record) = (Desk::new(), Record::default());
    // In these systems, half of the calls of the first backend hit a cache.
    for system in seeds(1, 10).map(|seed| 3 * seed) {
        let quiet = Site::new(system);
        let reference = write(&desk, &quiet.record(1), "normal.jsonl");
        for is_over in [true, false] {
            // In the first half, all calls miss the cache. Misses are slow then, and perhaps later as well.
            let mut spans = Site { requests: 800, changed: (BACKENDS[0], 6.0), ..quiet }.record(2);
            let hits = spans.iter().filter(|it| it.service == BACKENDS[0] && it.end - it.start < crate::kit::MS);
            let hits: BTreeSet<u64> = hits.map(|span| span.trace).collect();
            spans.retain(|span| !hits.contains(&span.trace));

            let end = spans.iter().map(|span| span.end).max().unwrap();
            let later = Site { changed: (BACKENDS[0], if is_over { 1.0 } else { 6.0 }), ..quiet }.record(3);
            spans.extend(later.into_iter().map(|it| Sketch { start: end + it.start, end: end + it.end, ..it }));

            let input = write(&desk, &spans, "spans.jsonl");
            let report = analyze(&desk, "spans.jsonl --reference normal.jsonl");
            record.hear(&format!("system {system}"), &report, &input, Some(&reference));
            let reason = first_cause(&report).unwrap().reason;
            assert_eq!(reason.contains("is over"), is_over, "system {system}: {reason}");
        }
    }
    record.assert_confirmed(&[Claim::Over]);
}
