//! A run is checked once. Its traces have the operations of its history again, so they only explain it.

use super::faults::is_of_run;
use super::request::{CheckOptions, absolute};
use crate::{Data, OperationOrder};
use causet_formats::input::InputPlace;
use causet_harness::runner::TRACES_FILE;
use causet_harness::runner::{HISTORY_FILE, MANIFEST_FILE};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

impl Data {
    /// False for a member of an archive without the manifest of a run, which saves a search through the archive.
    pub(crate) fn may_be_of_run(&self, history: &str) -> bool {
        let manifest = Path::new(history).with_file_name(MANIFEST_FILE);
        manifest.is_file() || self.run_records.contains(&manifest)
    }
}

impl CheckOptions {
    /// Those of some files that are the traces of a run whose history is among them. Rules and an order from spans are about
    /// the traces, though.
    fn repetitions<'a>(&self, files: &[&'a Path], exists: &dyn Fn(&Path) -> bool) -> BTreeSet<&'a Path> {
        let needs_spans = !self.rules.is_empty() || !matches!(self.order, OperationOrder::Times(_));
        let folder_of = |path: &Path, name| path.parent().filter(|_| is_of_run(path, name, exists)).map(absolute);
        let runs: BTreeSet<PathBuf> = files.iter().filter_map(|path| folder_of(path, HISTORY_FILE)).collect();
        let repeats =
            |path: &&Path| !needs_spans && folder_of(path, TRACES_FILE).is_some_and(|run| runs.contains(&run));
        files.iter().copied().filter(repeats).collect()
    }

    /// Ignores these traces before they are read.
    pub(crate) fn once_for_each_run(&self, places: &[InputPlace]) -> Vec<InputPlace> {
        let files = places.iter().filter_map(|place| match place {
            InputPlace::File { path, .. } => Some(path.as_path()),
            _ => None,
        });
        let repetitions = self.repetitions(&files.collect::<Vec<_>>(), &Path::is_file);
        let once = |place: &InputPlace| match place {
            InputPlace::File { path, .. } if repetitions.contains(path.as_path()) => {
                InputPlace::Ignored { path: path.clone(), rule: "the run is checked in its history".to_owned() }
            }
            _ => place.clone(),
        };
        places.iter().map(once).collect()
    }

    /// The other traces, if the data has such ones: the members of an archive are known only when they have been read.
    pub(crate) fn without_traces_of_runs(&self, data: &Data) -> Option<Data> {
        let members = data.inputs.iter().map(|input| Path::new(&input.path)).filter(|path| !path.is_file());
        let members: BTreeSet<&Path> = members.collect();
        let repetitions = self.repetitions(&Vec::from_iter(members.iter().copied()), &|path| members.contains(path));
        // The servers of an included system leave the same spans in their folder.
        let repeats = |path: &Path, traces: &Path| path == traces || path.starts_with(traces.with_file_name("nodes"));
        let is_other = |path: &str| !repetitions.iter().any(|traces| repeats(Path::new(path), traces));
        (!repetitions.is_empty()).then(|| {
            let are_kept: Vec<bool> = data.spans.inputs().iter().map(|path| is_other(path)).collect();
            let is_kept = |input: Option<usize>| input.and_then(|input| are_kept.get(input)) != Some(&false);
            let keep: Vec<bool> = data.spans.iter().map(|span| is_kept(span.position().input())).collect();
            let traces = data.traces.iter().filter(|traces| is_other(&traces.path)).cloned().collect();
            Data { spans: data.spans.select(&keep), traces, ..Data::default() }
        })
    }
}
