//! `causet-structure.txt`: the gate compares the calls of each handler with it, and `causet baseline structure` writes it.

use super::Run;
use super::plan::beside;
use crate::plan::Plan;
use crate::{Context, Inputs, by_test};
use causet_analyses::compare::structure::{
    HandlerDiff, SnapshotError, Structure, StructureFile, StructureSnapshot, TestRuns,
};
use causet_analyses::compare::structure::{HandlerRun, MergedFile, newly_visible};
use causet_formats::edited::read_text;
use causet_report::outcome::{Answer, Expectation, InputError, Severity, fingerprint};
use causet_report::outcome::{Completeness, Coverage, ExpectationKind, Judge, OmissionEffect};
use causet_report::units::counted;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use std::path::PathBuf;

/// The committed file, and what the traces so far show in its terms.
pub(super) enum StructureCheck {
    ByHandler { committed: StructureSnapshot, run: Box<HandlerRun> },
    ByTest { committed: TestRuns, run: TestRuns },
}

/// What the file takes out of the judgment of detectors and expectations.
pub(super) struct Excused {
    /// The spans with errors that their tests have had before.
    known_errors: Vec<usize>,
    /// By span, if the file is from a recorder that saw less. Unchanged code must not fail because of these.
    is_newly_visible: Vec<bool>,
}

impl Excused {
    pub(super) fn omitted_spans(&self) -> u64 {
        self.is_newly_visible.iter().filter(|is_new| **is_new).count() as u64
    }

    /// `None` if nothing changes.
    pub(super) fn removed_from(&self, store: &SpanStore) -> Option<SpanStore> {
        let cleared = store.without_errors_of(&self.known_errors);
        if self.omitted_spans() == 0 {
            return cleared;
        }

        // A selection decides anew which spans have failed.
        let whole = cleared.as_ref().unwrap_or(store);
        let kept = Vec::from_iter((0..whole.len()).filter(|span| !self.is_newly_visible[*span]));
        let successes = Vec::from_iter((0..kept.len()).filter(|span| !whole.span(kept[*span]).has_failed()));
        let visible = whole.in_order(&kept);
        visible.without_errors_of(&successes).or(Some(visible))
    }
}

impl StructureCheck {
    pub(super) fn add(&mut self, store: &SpanStore, family: &Family) -> Excused {
        let mut known_errors = Vec::new();
        let is_earlier = match self {
            Self::ByHandler { run, .. } => {
                run.add(store, family);
                true
            }
            Self::ByTest { committed, run } => {
                let part = committed.read_run(store, family);
                let is_earlier = part.tests_of_version_2() > 0;
                known_errors = committed.known_errors(&part);
                run.merge(part);
                is_earlier
            }
        };

        // A recorder that would have seen nothing has not made the file.
        let is_new = is_earlier.then(|| newly_visible(store, family)).filter(|is_new| is_new.contains(&false));
        Excused { known_errors, is_newly_visible: is_new.unwrap_or_default() }
    }
}

impl Plan {
    pub fn structure_path(&self) -> PathBuf {
        self.loaded.folder().join(Expectation::STRUCTURE)
    }

    /// The traces in `paths`, or else those in `[traces]`.
    ///
    /// # Errors
    /// If not all of them can be read: the file would lack their calls.
    pub fn read_whole(&self, paths: &[String], context: &Context) -> Result<SpanStore, Vec<InputError>> {
        let configured =
            self.loaded.config.traces.inputs.iter().map(|input| beside(self.loaded.folder(), input.as_ref()));
        let mut paths = if paths.is_empty() { configured.collect() } else { paths.to_vec() };
        if !self.structure_path().exists() {
            paths = paths.into_iter().map(crate::kept::for_new_snapshot).collect();
        }
        let inputs = Inputs { ignore: self.ignore.clone(), strict: true, ..Inputs::new(&paths) };
        let context = context.clone().with_reading(|reading| self.loaded.set_mappings(reading));

        let mut data = crate::read(&inputs, &context);
        let stopped =
            context.stopped().map(|cause| InputError { path: paths.join(", "), position: None, message: cause.detail });
        data.errors.extend(stopped);
        if !data.errors.is_empty() {
            return Err(data.errors);
        }

        Ok(data.spans)
    }

    /// The committed structure, if there is one.
    pub fn structure(&self) -> Result<Option<MergedFile>, InputError> {
        let path = self.structure_path().display().to_string();
        match read_text(&self.structure_path()) {
            Ok(text) => text.parse::<MergedFile>().map(Some).map_err(|SnapshotError { line, expected }| InputError {
                path,
                position: Some(format!("line {line}")),
                message: format!("expected {expected}"),
            }),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error.in_file(path)),
        }
    }
}

impl Run<'_> {
    pub(super) fn structure_check(&mut self) -> Option<StructureCheck> {
        let MergedFile { file, conflicts } =
            self.plan.structure().map_err(|error| self.report.errors.push(error)).ok()??;
        if let Some(line) = conflicts.line {
            let subject = conflicts.names.first().map(|name| format!(" about {name}")).unwrap_or_default();
            self.report.errors.push(InputError {
                path: self.plan.structure_path().display().to_string(),
                position: Some(format!("line {line}")),
                message: format!("a merge has left a conflict{subject}; {} mends it", self.accepting_command()),
            });
            return None;
        }

        Some(match file {
            StructureFile::ByHandler(committed) => {
                let run = Box::new(HandlerRun::new(&committed, self.context.routes()));
                StructureCheck::ByHandler { committed, run }
            }
            StructureFile::ByTest(committed) => StructureCheck::ByTest { committed, run: TestRuns::default() },
        })
    }

    pub(super) fn compare_structure(&mut self, check: &StructureCheck, omitted_spans: u64) {
        let path = self.plan.structure_path().display().to_string();
        if omitted_spans > 0 {
            let mut coverage = Coverage::given(Judge::Inputs, 0);
            coverage.name(omitted_spans, "newly visible span", "not examined");
            self.report.gate.get_or_insert_default().cover(&path, coverage);
        }

        match check {
            StructureCheck::ByHandler { committed, run } => {
                let mut visible = run.named_as_in(committed);
                run.stand_in_for_paths(&mut visible);
                let reduced = run.omit_newly_visible(&mut visible, committed);
                if !reduced.is_empty() {
                    self.warn(path.clone(), format!("newly visible, so not compared: calls of {}", some_of(&reduced)));
                }
                if visible.names_tests() {
                    let advice = format!(
                        "to compare each test with itself, delete the file and run {}",
                        self.accepting_command()
                    );
                    self.warn(path.clone(), format!("version 1 has only handlers; {advice}"));
                }
                self.compare_handlers(&committed.with_routed_calls(&visible), &visible, path);
            }
            StructureCheck::ByTest { committed, run } => self.compare_tests(committed, run, path),
        }
    }

    fn compare_tests(&mut self, committed: &TestRuns, run: &TestRuns, path: String) {
        by_test::incompleteness(run).into_iter().for_each(|message| self.note_incomplete(&path, message));
        if !run.newly_visible().is_empty() {
            let names = Vec::from_iter(run.newly_visible().iter().cloned());
            let advice = format!("{} adds them", self.accepting_command());
            self.warn(path.clone(), format!("newly visible, so not compared: {}; {advice}", some_of(&names)));
        }
        if run.tests_of_version_2() > 0 {
            let advice = format!("{} records version 3", self.accepting_command());
            self.warn(path.clone(), format!("version 2 does not say what protects each statement; {advice}"));
        }

        let accepts_unrecorded_sql = self.plan.loaded.config.run.accept_unrecorded_sql;
        let policy = by_test::Policy { fail_on: Some(Severity::Low), accepts_unrecorded_sql };
        if by_test::compare(committed, run, policy, &path, &mut self.report) {
            self.suggest_accepting(path);
        }
    }

    /// For a run whose tests have errors that the file lacks.
    pub(super) fn suggest_accepting_errors(&mut self) {
        if self.report.reaches_threshold() {
            let message = format!("if the tests intend their errors, {} accepts them", self.accepting_command());
            self.warn("traces".to_owned(), message);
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
        let mistyped = snapshot.mistyped(run);
        let checks_all_lines = mistyped.is_empty();
        for message in mistyped {
            self.gap(Answer::Unknown, path.clone(), message);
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
        if expectations.is_empty() && checks_all_lines {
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
        self.warn(path, format!("if the changes are intended, {} accepts them", self.accepting_command()));
    }

    fn accepting_command(&self) -> String {
        // The store of `gate --run` has no position in the file, so the command would not find it there.
        let loaded = &self.plan.loaded;
        let stores = loaded.config.traces.inputs.iter().filter(|input| input.span().is_empty());
        let stores: Vec<String> = stores.map(|store| beside(loaded.folder(), store.as_ref())).collect();

        self.baseline_command("structure", &stores)
    }
}

fn some_of(names: &[String]) -> String {
    const MAX_NAMES: usize = 10;

    match names.split_at_checked(MAX_NAMES) {
        Some((shown, rest @ [_, ..])) => format!("{} and {} more", shown.join(", "), rest.len()),
        _ => names.join(", "),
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
