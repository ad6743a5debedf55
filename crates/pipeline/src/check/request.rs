//! What a check is asked, and about which input.

use super::why::Surroundings;
use super::witness::WitnessFile;
use crate::{Moment, OperationOrder};
use causet_checkers::Shrink;
use causet_checkers::guesses::Guessing;
use causet_checkers::history::{Loss, Period, Value};
use causet_gate::config::FailOn;
use causet_platform::external::ModelProgram;
use causet_report::outcome::{UnreadField, path_from};
use causet_traces::extract::Rule;
use causet_traces::store::SpanStore;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

/// Options of a check. The default infers the model and checks for linearizability.
#[derive(Clone, Debug)]
pub struct CheckOptions {
    /// Id of the model; `None`: inferred from the operations.
    pub model: Option<String>,
    /// Options of the model by name, such as `initial`.
    pub model_options: Vec<(String, Value)>,
    /// Whether the store was empty when the recording began.
    pub starts_empty: bool,
    /// Ids of the properties.
    pub properties: Vec<String>,
    /// How long to look for a minimal counterexample.
    pub shrink: Shrink,
    /// Whether to stop at the first key that violates a property.
    pub fail_fast: bool,
    /// Whether to check a history although some of its lines are unreadable.
    pub lenient: bool,
    /// Maximum number of search steps for each key.
    pub steps: Option<u64>,
    /// Maximum memory of the search for each key, in bytes.
    pub bytes: Option<u64>,
    /// How to find out which operations came before others.
    pub order: OperationOrder,
    /// Time limit for each history.
    pub timeout: Option<Duration>,
    /// Rules that turn spans without `causet.op.…` attributes into operations.
    pub rules: Arc<Vec<Rule>>,
    /// Which verdicts fail the gate.
    pub fail_on: FailOn,
    /// The name of the `[[check]]`; empty outside of a gate.
    pub name: String,
    /// The name of all inputs in fingerprints, for spans that a gate will know by another name.
    pub known_as: Option<String>,
    /// The folder to which inputs in fingerprints are relative.
    pub folder: PathBuf,
    /// Whether what a workload promises replaces `properties`: for the folder of a Jepsen or Maelstrom run, for
    /// operations that only one workload has, and for operations that declare their promise.
    pub follows_workload: bool,
    /// Whether only the promises of operations replace `properties`.
    pub follows_promises: bool,
    /// Whether violations are explained also if there are neither traces nor a journal of messages.
    pub always_explains: bool,
    /// Further files, folders and globs whose traces may explain a violation. They are read only if there is one.
    pub traces: Vec<String>,
    /// The start of the period of traces that is checked.
    pub since: Option<Moment>,
    /// The end of that period.
    pub until: Option<Moment>,
    /// The model, if it is in another process; see [`CheckOptions::with_program`].
    pub program: Option<ModelProgram>,
    /// Takes the linearization, if one is asked for.
    pub witness: Option<Arc<WitnessFile>>,
    /// Whether to look past the first violation of a key, because its anomaly may be accepted.
    pub seeks_all_anomalies: bool,
    /// Whether the histories are of separate runs, even if they are of different clients.
    pub are_separate: bool,
    /// Whether each history is only a segment of one, so that it need not test anything by itself.
    pub is_segment: bool,
}

#[derive(Clone, Default)]
pub(crate) struct Source<'a> {
    pub input: &'a str,
    /// The input's name in fingerprints.
    pub known_as: &'a str,
    /// The files that positions in the history refer to, if it is not `input`.
    pub files: &'a [String],
    /// The spans that carry the operations; `None` for a history.
    pub spans: Option<&'a SpanStore>,
    /// By span: whether its operations are checked; `None` for all.
    pub selected: Option<&'a [bool]>,
    /// The only property to check; `None` for all.
    pub property: Option<&'a str>,
    /// Whether what the operations declare replaces the properties.
    pub follows_promises: bool,
    /// Whether the history is the part for one promise, so that the HTML report gets the whole instead.
    pub is_part: bool,
    /// The period whose operations are checked.
    pub period: Period,
    /// The losses that neither the spans nor their store show.
    pub losses: &'a [Loss],
    /// See [`CheckOptions::seeks_all_anomalies`].
    pub seeks_all_anomalies: bool,
    /// Why operations may be missing, if so.
    pub lost: Option<String>,
    /// The run of real processes that has recorded it.
    pub(crate) run: Option<causet_harness::runner::RunManifest>,
    /// A result that can't be checked, with its position and what settles it.
    pub unread: Option<String>,
    /// A read without a result, which is taken for null although it may mean something else.
    pub omitted_result: Option<&'a causet_formats::OmittedResult>,
    /// The fields that the reader did not understand; `None` if the input defines all that it has.
    pub fields: Option<&'a [UnreadField]>,
    /// Where to look for an explanation of a violation.
    pub surroundings: Surroundings<'a>,
    /// The model, if it is in another process.
    pub program: Option<&'a ModelProgram>,
    /// Takes the linearization, if one is asked for.
    pub witness: Option<&'a WitnessFile>,
    /// Options of the model that the input implies. Unlike those of the user, they are not part of fingerprints.
    pub model_options: &'a [(String, Value)],
    /// Whether the model's initial state is the one that the input began with.
    pub start_is_known: bool,
    /// In a partition, the driver of the cluster chooses the guesses.
    pub guessing: Guessing,
    /// Whether nothing says if the lines or the times have the order of its events.
    pub has_open_order: bool,
}

impl Source<'_> {
    /// The same for a reading of which only the verdict is wanted.
    pub(super) fn for_verdict(&self) -> Self {
        let surroundings = Surroundings { file: self.surroundings.file, ..Surroundings::default() };
        Self { witness: None, seeks_all_anomalies: false, surroundings, ..self.clone() }
    }
}

/// An absolute path, made without access to the file system.
pub(crate) fn absolute(path: &Path) -> PathBuf {
    // `folder` may be empty: the working folder.
    let named = if path.as_os_str().is_empty() { Path::new(".") } else { path };
    std::path::absolute(named).unwrap_or_else(|_| path.to_owned())
}

/// The name of an input in fingerprints.
pub(crate) fn known_as(folder: &Path, input: &str) -> String {
    if input == "-" { input.to_owned() } else { path_from(folder, &absolute(Path::new(input))) }
}

impl CheckOptions {
    /// The same for a reading of which only the verdict is wanted.
    pub(super) fn for_verdict(&self) -> Self {
        Self {
            shrink: Shrink::Off,
            fail_fast: false,
            traces: Vec::new(),
            witness: None,
            always_explains: false,
            seeks_all_anomalies: false,
            ..self.clone()
        }
    }

    pub(crate) fn period_in(&self, spans: &SpanStore) -> Period {
        let time = |moment: Moment| {
            let latest = spans.iter().map(|span| span.start()).max().unwrap_or(0);
            i64::try_from(moment.counted_from(latest)).unwrap_or(i64::MAX)
        };
        Period { since: self.since.map(time), until: self.until.map(time) }
    }
}

impl Default for CheckOptions {
    fn default() -> Self {
        Self {
            model: None,
            model_options: Vec::new(),
            properties: vec!["linearizable".to_owned()],
            shrink: Shrink::Auto,
            fail_fast: false,
            lenient: false,
            starts_empty: false,
            known_as: None,
            steps: None,
            bytes: None,
            order: OperationOrder::default(),
            timeout: None,
            rules: Arc::default(),
            fail_on: FailOn::Unknown,
            name: String::new(),
            folder: absolute(Path::new("")),
            follows_workload: false,
            follows_promises: false,
            always_explains: false,
            traces: Vec::new(),
            since: None,
            until: None,
            program: None,
            witness: None,
            seeks_all_anomalies: false,
            are_separate: false,
            is_segment: false,
        }
    }
}
