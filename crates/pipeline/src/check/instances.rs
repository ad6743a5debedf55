//! Finds the trace files that are one run: each instance of a service may export to its own file.
//!
//! Two files belong together if they have no process in common, and their periods overlap. Files that repeat a process, or
//! follow each other, are separate runs unless a third file joins them.

use super::request::CheckOptions;
use super::why::has_traces;
use crate::inputs::pushdown::Scale;
use crate::inputs::read::scan_places;
use crate::{Context, Inputs};
use causet_formats::input::InputPlace;
use causet_harness::runner::TRACES_FILE;
use causet_traces::extract;
use causet_traces::store::SpanStore;
use std::collections::BTreeSet;

/// Who recorded the spans of a file or a rotated stream, and when.
struct Exporters {
    /// Each with its service, and its instance or host.
    processes: BTreeSet<(String, String)>,
    start: u64,
    end: u64,
    has_operations: bool,
}

impl Exporters {
    /// Reads the stream piece by piece.
    fn of(stream: &[InputPlace], how: &Inputs, context: &Context) -> Self {
        let mut exporters = Self { processes: BTreeSet::new(), start: u64::MAX, end: 0, has_operations: false };
        scan_places(stream, how, context, Scale::of(context).piece_spans, |spans| exporters.add(&spans));
        exporters
    }

    fn add(&mut self, spans: &SpanStore) {
        let mut processes = BTreeSet::new();
        for span in spans.iter().filter(|span| span.start() > 0) {
            processes.insert(span.process());
            self.start = self.start.min(span.start());
            self.end = self.end.max(span.start()).max(span.end());
        }

        for (service, instance) in processes {
            self.processes.insert((spans.text(service).to_owned(), spans.text(instance).to_owned()));
        }
        self.has_operations = self.has_operations || extract::count(spans, |_| true) > 0;
    }

    fn ran_beside(&self, other: &Self) -> bool {
        self.start.max(other.start) <= self.end.min(other.end) && self.processes.is_disjoint(&other.processes)
    }
}

/// Whether a stream has traces that can be read twice. Those that the simulator or the harness has recorded are a whole run.
fn may_be_part(stream: &[InputPlace]) -> bool {
    let Some(InputPlace::File { path, .. }) = stream.first() else { return false };
    let is_whole_run = super::faults::is_of_run(path, TRACES_FILE, &std::path::Path::is_file);
    path.is_file() && !is_whole_run && has_traces(path)
}

impl CheckOptions {
    /// The inputs in the groups that are checked together, in the order of their first files.
    pub(super) fn runs_among(&self, places: &[InputPlace], how: &Inputs, context: &Context) -> Vec<Vec<InputPlace>> {
        let continues =
            |next: &InputPlace| context.reading().merges || matches!(next, InputPlace::File { goes_on: true, .. });
        let mut runs = Vec::from_iter(places.chunk_by(|_, next| continues(next)).map(<[InputPlace]>::to_vec));
        if self.are_separate || runs.len() < 2 {
            return runs;
        }
        let candidates = Vec::from_iter((0..runs.len()).filter(|&at| may_be_part(&runs[at])));
        if candidates.len() < 2 {
            return runs;
        }

        let silent = context.silent();
        let mut left = Vec::from_iter(candidates.into_iter().map(|at| (at, Exporters::of(&runs[at], how, &silent))));
        while !left.is_empty() {
            // The connected component of the first stream that is left.
            let mut members = vec![left.remove(0)];
            let mut visited = 0;
            while let Some((_, member)) = members.get(visited) {
                let joined = Vec::from_iter(left.extract_if(.., |(_, other)| member.ran_beside(other)));
                members.extend(joined);
                visited += 1;
            }

            if !self.rules.is_empty() || members.iter().any(|(_, member)| member.has_operations) {
                let positions = BTreeSet::from_iter(members.iter().map(|(at, _)| *at));
                let run = Vec::from_iter(positions.iter().flat_map(|&at| std::mem::take(&mut runs[at])));
                runs[members[0].0] = run;
            }
        }
        runs.retain(|run| !run.is_empty());
        runs
    }
}
