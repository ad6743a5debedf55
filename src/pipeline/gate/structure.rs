//! `causet-structure.txt`: the gate compares the calls of each handler with it, and `causet baseline structure` writes it.

use super::Run;
use super::plan::beside;
use crate::calls::Family;
use crate::compare::structure::{HandlerDiff, SnapshotError, Structure, StructureFile, StructureSnapshot, TestRuns};
use crate::pipeline::plan::Plan;
use crate::pipeline::{Context, Inputs, by_test};
use crate::store::SpanStore;
use crate::units::counted;
use causet_report::outcome::{Answer, Expectation, InputError, Severity, fingerprint};
use causet_report::outcome::{Completeness, Coverage, ExpectationKind, Judge, OmissionEffect};
use std::io::ErrorKind;
use std::path::PathBuf;

/// The committed file, and what the traces so far show in its terms.
pub(super) enum StructureCheck {
    ByHandler { committed: StructureSnapshot, run: Structure },
    ByTest { committed: TestRuns, run: TestRuns },
}

impl StructureCheck {
    pub(super) fn add(&mut self, store: &SpanStore, family: &Family) {
        match self {
            Self::ByHandler { run, .. } => run.merge(Structure::new(store, family)),
            Self::ByTest { run, .. } => run.merge(TestRuns::new(store, family)),
        }
    }
}

impl Plan {
    pub(crate) fn structure_path(&self) -> PathBuf {
        self.loaded.folder().join(Expectation::STRUCTURE)
    }

    /// The traces in `paths`, or else those in `[traces]`.
    ///
    /// # Errors
    /// If not all of them can be read: the file would lack their calls.
    pub(crate) fn read_whole(&self, paths: &[String], context: &Context) -> Result<SpanStore, Vec<InputError>> {
        let configured =
            self.loaded.config.traces.inputs.iter().map(|input| beside(self.loaded.folder(), input.as_ref()));
        let paths = if paths.is_empty() { configured.collect() } else { paths.to_vec() };
        let inputs = Inputs { ignore: self.ignore.clone(), strict: true, ..Inputs::new(&paths) };
        let context = context.clone().with_reading(|reading| self.loaded.set_mappings(reading));

        let mut data = crate::pipeline::read(&inputs, &context);
        let stopped =
            context.stopped().map(|cause| InputError { path: paths.join(", "), position: None, message: cause.detail });
        data.errors.extend(stopped);
        if !data.errors.is_empty() {
            return Err(data.errors);
        }

        Ok(data.spans)
    }

    /// The committed structure, if there is one.
    pub(crate) fn structure(&self) -> Result<Option<StructureFile>, InputError> {
        let path = self.structure_path().display().to_string();
        match std::fs::read_to_string(self.structure_path()) {
            Ok(text) => text.parse::<StructureFile>().map(Some).map_err(|SnapshotError { line, expected }| {
                InputError { path, position: Some(format!("line {line}")), message: format!("expected {expected}") }
            }),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(InputError { path, position: None, message: error.to_string() }),
        }
    }
}

impl Run<'_> {
    pub(super) fn structure_check(&mut self) -> Option<StructureCheck> {
        Some(match self.plan.structure().map_err(|error| self.report.errors.push(error)).ok()?? {
            StructureFile::ByHandler(committed) => StructureCheck::ByHandler { committed, run: Structure::default() },
            StructureFile::ByTest(committed) => StructureCheck::ByTest { committed, run: TestRuns::default() },
        })
    }

    pub(super) fn compare_structure(&mut self, check: &StructureCheck) {
        let path = self.plan.structure_path().display().to_string();
        match check {
            StructureCheck::ByHandler { committed, run } => self.compare_handlers(committed, run, path),
            StructureCheck::ByTest { committed, run } => {
                by_test::incompleteness(run).into_iter().for_each(|message| self.note_incomplete(&path, message));
                if by_test::compare(committed, run, Some(Severity::Low), &path, &mut self.report) {
                    self.suggest_accepting(path);
                }
            }
        }
    }

    /// Adds an expectation for each handler that has changed, or one that holds.
    fn compare_handlers(&mut self, snapshot: &StructureSnapshot, run: &Structure, path: String) {
        let (incomplete, unvisited): (Vec<&str>, Vec<&str>) =
            snapshot.unvisited(run).into_iter().partition(|handler| run.is_incomplete(handler));
        if !incomplete.is_empty() {
            let message = format!("not checked, because each of their traces lacks a span: {}", incomplete.join(", "));
            self.note_incomplete(&path, message);
        }
        for handler in snapshot.doubtful(run) {
            self.note_incomplete(&path, format!("many visits of {handler} differ, but their traces lack a span"));
        }

        let visited = snapshot.handlers() - unvisited.len() - incomplete.len();
        let unknown = snapshot.unknown(run);
        let handlers = snapshot.handlers() + unknown.len();
        let mut coverage = Coverage::given(Judge::Handlers, handlers as u64).decided(visited as u64);
        coverage.omit(unvisited.len() as u64, "not visited", OmissionEffect::Named);
        coverage.omit(incomplete.len() as u64, "with a missing span", OmissionEffect::Named);
        coverage.omit(unknown.len() as u64, "not in the file", OmissionEffect::Named);
        if visited == 0 {
            coverage.note("the traces visit none of its handlers", OmissionEffect::Empty);
            return self.report.gate.get_or_insert_default().cover(&path, coverage);
        }
        for (names, what) in [(&unvisited, "not visited"), (&unknown, "not in the file")] {
            if !names.is_empty() {
                self.warn(path.clone(), format!("{what}, so not checked: {}", names.join(", ")));
            }
        }

        let diffs = snapshot.compare(run);
        let is_outdated = !diffs.is_empty() || !unknown.is_empty();
        let mut expectations = Vec::new();
        for HandlerDiff { handler, answer, mut lines, origin, example } in diffs {
            let lacks_a_fact = lines.iter().any(|line| line.starts_with('-'));
            let may_be_lost =
                answer == Answer::Violated && lacks_a_fact && self.report.completeness() == Completeness::Partial;
            let answer = if may_be_lost { Answer::Unknown } else { answer };
            if answer == Answer::Holds {
                self.warn(
                    path.clone(),
                    format!("some visits of {handler} differ: {}", lines.join("; ").replace("   ", " ")),
                );
                continue;
            }
            if answer == Answer::Unknown {
                lines.push("the spans of the called service may be missing".to_owned());
            }
            let name = format!("{handler} makes the calls in {}", Expectation::STRUCTURE);
            expectations.push(Expectation { exemplars: vec![example], ..expectation(name, answer, lines, origin) });
        }
        if expectations.is_empty() {
            let name = format!("the handlers make the calls in {}", Expectation::STRUCTURE);
            expectations.push(expectation(
                name,
                Answer::Holds,
                vec![counted(visited as u64, "handler") + " visited"],
                None,
            ));
        }
        let doubtful = expectations.iter().filter(|each| each.answer == Answer::Unknown).count();
        coverage.name(doubtful as u64, "handler", "changed, unless spans are missing");
        let gate = self.report.gate.get_or_insert_default();
        gate.expectations.extend(expectations);
        gate.cover(&path, coverage);

        if is_outdated {
            self.suggest_accepting(path);
        }
    }

    fn suggest_accepting(&mut self, path: String) {
        // The store of `gate --run` has no position in the file, so the command would not find it there.
        let loaded = &self.plan.loaded;
        let stores = loaded.config.traces.inputs.iter().filter(|input| input.span().is_empty());
        let stores: Vec<String> = stores.map(|store| beside(loaded.folder(), store.as_ref())).collect();

        let command = self.baseline_command("structure", &stores);
        self.warn(path, format!("if the changes are intended, {command} accepts them"));
    }
}

/// The `origin` in the code is no part of the fingerprint, since lines move.
fn expectation(name: String, answer: Answer, mut lines: Vec<String>, origin: Option<String>) -> Expectation {
    let fingerprint = fingerprint(&["structure", &name, &lines.join(" | ")]);
    lines.extend(origin);
    Expectation {
        name,
        expression: Expectation::STRUCTURE.to_owned(),
        line: 1,
        fingerprint,
        ..Expectation::explained(ExpectationKind::Handler, answer, lines)
    }
}
