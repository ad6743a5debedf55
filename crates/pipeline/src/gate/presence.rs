//! Which data there is, and which of it the configuration can do without.

use super::Run;
use super::plan::{Plan, beside};
use crate::inputs::pushdown::Scale;
use crate::inputs::read::scan_places;
use crate::{Context, Inputs};
use causet_formats::input::{self, IgnoreRules, InputPlace};
use causet_formats::{HEAD, Source};
use causet_gate::config::DataKind;
use causet_report::outcome::{Coverage, Issue, Judge, OmissionEffect};
use causet_traces::extract;
use causet_traces::store::SpanStore;
use std::path::Path;
use toml::Spanned;

/// Whether there is any data of each kind among the inputs.
#[derive(Clone, Copy)]
pub(super) struct Presence {
    pub traces: bool,
    pub histories: bool,
}

/// Whether there is something to read, or to complain about.
pub fn exists(place: &InputPlace) -> bool {
    match place {
        InputPlace::File { path, .. } => path.exists() || path.is_symlink() || place.backend().is_some(),
        InputPlace::Stdin | InputPlace::Memory { .. } | InputPlace::Ignored { .. } => true,
    }
}

/// The inputs behind some paths and globs that exist and are not ignored.
pub fn existing(paths: &[String], ignore: &IgnoreRules) -> Vec<InputPlace> {
    let (mut places, _) = input::expand(paths, ignore, &|| true);
    places.retain(|place| exists(place) && !matches!(place, InputPlace::Ignored { .. }));
    places
}

/// What a check would find in a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FileContent {
    /// It is in a format of histories, has spans with operations, or is too corrupt to tell.
    History,
    /// Spans without operations.
    Traces,
    /// It has no known format, so only a mapping could tell.
    Unrecognized,
}

impl FileContent {
    /// Reads the file.
    pub fn of(path: &Path, context: &Context) -> Self {
        let is_intact =
            Source::open(path).is_ok_and(|mut source| source.peek(HEAD).is_ok() && source.damage().is_none());
        if !is_intact {
            return Self::History;
        }

        let data = crate::read(&Inputs::new([path.to_string_lossy()]), context);
        let mut formats = data.inputs.iter().filter_map(|input| causet_formats::by_id(&input.format)).peekable();
        if formats.peek().is_none() {
            return Self::Unrecognized;
        }

        let has_operations = formats.any(|format| !format.has_traces())
            || !crate::check::why::operations_of(&data.spans, &[]).is_empty();
        if has_operations { Self::History } else { Self::Traces }
    }
}

/// Where an input of traces has operations, which a gate must check.
#[derive(Default)]
pub struct OperationsInTraces {
    /// Whether any span has `causet.op.f`.
    pub are_in_spans: bool,
    /// The paths of the histories among the traces.
    pub histories: Vec<String>,
}

impl OperationsInTraces {
    /// Reads a path or a glob piece by piece, because it may exceed the memory.
    pub fn in_input(input: &str) -> Self {
        let places = existing(&[input.to_owned()], &IgnoreRules::default());
        let context = Context::default();

        let mut are_in_spans = false;
        let search = |spans: SpanStore| are_in_spans |= extract::count(&spans, |_| true) > 0;
        let (data, _) = scan_places(&places, &Inputs::default(), &context, Scale::of(&context).piece_spans, search);

        let histories = data.histories.iter().filter(|(_, history)| !history.is_empty());
        Self { are_in_spans, histories: histories.map(|(input, _)| data.inputs[*input].path.clone()).collect() }
    }
}

impl Plan {
    /// The inputs of all checks, relative to the working folder.
    pub fn history_paths(&self) -> Vec<String> {
        self.paths(self.loaded.config.checks.iter().flat_map(|check| &check.inputs))
    }

    fn paths<'a>(&self, inputs: impl Iterator<Item = &'a Spanned<String>>) -> Vec<String> {
        inputs.map(|input| beside(self.loaded.folder(), input.as_ref())).collect()
    }
}

impl Run<'_> {
    pub(super) fn configured_presence(&self) -> Presence {
        let plan = self.plan;
        Presence {
            traces: self.has_data(&plan.paths(plan.loaded.config.traces.inputs.iter())),
            histories: self.has_data(&plan.history_paths()),
        }
    }

    fn has_data(&self, paths: &[String]) -> bool {
        let (places, errors) = input::expand(paths, &self.inputs.ignore, &|| self.context.stopped().is_none());
        let mut places = places.iter().filter(|place| !matches!(place, InputPlace::Ignored { .. }));
        let command = &self.plan.command;
        // A folder that can't be read is not absent.
        errors.iter().any(|error| std::path::Path::new(&error.path).exists())
            || places.any(|place| exists(place) && !command.is_leftover(place) && !command.is_other_file(place))
    }

    /// Skips the checks of optional data that is absent, unless there is no data at all. The verdict names what is skipped.
    pub(super) fn waive_absent(&mut self, presence: Presence) {
        let plan = self.plan;
        let has_assertions = !plan.command.asserted.is_empty();
        if !presence.traces && !presence.histories && !has_assertions {
            return;
        }

        // Whoever has set up one of these has had traces.
        let needs_traces = plan.structure_path().exists() || plan.loaded.config.races.is_some() || self.checks_spans();
        for &kind in &plan.loaded.config.optional {
            let reason = match kind {
                DataKind::Traces if !presence.traces && !needs_traces => "no traces, which are optional",
                DataKind::Histories if !presence.histories => "no history files, which are optional",
                _ => continue,
            };
            self.waived.push(kind);
            if kind == DataKind::Traces {
                self.report.fail_on = None;
            }

            let mut coverage = Coverage::given(Judge::Inputs, 0);
            coverage.note(reason, OmissionEffect::Accepted);
            let config = self.config();
            self.report.gate.get_or_insert_default().cover(&config, coverage);
        }
    }

    /// Whether a known problem may be in data that this run has not looked at.
    pub(super) fn may_have_skipped(&self, entry: &Issue) -> bool {
        match entry.kind.as_str() {
            "violation" => self.waived.contains(&DataKind::Histories) || !self.plan.command.leftovers.is_empty(),
            _ => self.waived.contains(&DataKind::Traces),
        }
    }

    pub(super) fn wants_traces(&self) -> bool {
        self.plan.wants_traces() && !self.waived.contains(&DataKind::Traces)
    }
}
