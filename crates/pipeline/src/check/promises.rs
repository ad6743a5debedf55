//! Checks the history of a run of real servers against what their system promises, for each of its levels.

use super::recorded_run::{withhold_passes, without_final_reads};
use super::request::CheckRequest;
use crate::{Context, Data, Inputs};
use causet_checkers::Shrink;
use causet_checkers::history::{History, OPEN, Status, Value};
use causet_formats::input::again;
use causet_harness::runner::RunManifest;
use causet_lab as lab;
use causet_report::outcome::{Answer, FaultWindow, InputError, RemarkKind, Report};
use causet_systems::algorithms;
use causet_systems::node::host::Observed;
use causet_systems::node::{ClientOperation, NodeId, Performed, Response, System};
use std::path::Path;

/// What is known of a run, from the harness or from its files.
pub(crate) struct SystemRun<'a> {
    pub system: &'static dyn System,
    pub options: &'a [(String, String)],
    pub faults: &'a [FaultWindow],
    pub has_final_reads: bool,
}

impl SystemRun<'_> {
    /// `history` is the path of the file that has the operations.
    pub(crate) fn check(&self, performed: Vec<Performed>, history: &str, context: &Context) -> Report {
        context.begin("checking");
        let (broken, options) = (Vec::new(), self.options.to_vec());
        let observed = Observed { options, performed, broken, liveness: None, record: None };
        let mut results = lab::judge(self.system, &observed, Shrink::Auto).results;
        // These are about the state inside the servers, which nobody has seen.
        results.retain(|result| result.property != "invariants");
        for result in &mut results {
            history.clone_into(&mut result.input);
            if let Some(cause) = without_final_reads(&result.property).filter(|_| !self.has_final_reads) {
                result.answer = Answer::Unknown;
                result.cause = Some(cause);
                result.counterexamples.clear();
                result.fingerprint.clear();
                result.measures.clear();
            }
            for example in &mut result.counterexamples {
                example.note_faults(self.faults, |of| Some((of.call_ns?, of.return_ns)));
            }
        }
        context.exhibit_run(|| read_history(history, context), &results, self.faults);
        let mut report = Report { results, ..Report::new("check") };
        super::why::explain_recorded_run(self.system, &observed, Path::new(history), context, &mut report);
        report
    }

    /// The same for the operations in the file.
    fn check_file(&self, history: &str, context: &Context) -> Report {
        // The level of an operation is among its other fields.
        let literal = context.clone().with_reading(|reading| reading.is_literal = true);
        let data = read_history(history, &literal);
        if !data.errors.is_empty() {
            return Report { errors: data.errors, ..Report::new("check") };
        }
        let performed = data.histories.iter().flat_map(|(_, history)| performed(history)).collect();
        self.check(performed, history, context)
    }
}

impl CheckRequest {
    /// The run, if its system has several levels and the user has left the check to it. No one property describes such a
    /// history: a read at a weak level may be stale.
    pub(crate) fn run_with_levels<'a>(&self, run: Option<&'a RunManifest>) -> Option<SystemRun<'a>> {
        let run = run.filter(|run| self.follows_workload && self.options.model.is_none() && run.model.is_none())?;
        let (system, has_final_reads) = (algorithms::by_id(&run.system)?, !run.lacks_final_reads());
        let are_valid = run.options.iter().all(|(name, value)| system.about().check_option(name, value).is_ok());
        are_valid.then_some(SystemRun { system, options: &run.options, faults: &run.faults, has_final_reads })
    }

    /// Checks the history of such a run. Its results count as those of this request do.
    pub(crate) fn levels(
        &self,
        run: &SystemRun<'_>,
        history: &str,
        is_inconclusive: bool,
        context: &Context,
        report: &mut Report,
    ) {
        let mut part = run.check_file(history, context);
        let mut results = std::mem::take(&mut part.results);
        results.iter_mut().for_each(|result| result.check.clone_from(&self.options.name));
        self.options.add(results, &mut part);
        if is_inconclusive {
            withhold_passes(&mut part.results);
        }
        let has_options = !self.options.model_options.is_empty() || !self.options.order.trusts_times();
        let unused =
            "the levels of a run are checked as in that run; options of the model and of clocks need --property";
        part.remark(history, RemarkKind::Warning, has_options.then(|| unused.to_owned()));
        report.append(part);
    }
}

/// Reads a file that may be a member of an archive.
fn read_history(path: &str, context: &Context) -> Data {
    match (!Path::new(path).is_file()).then(|| again::content(Path::new(path))).flatten() {
        Some(Ok(bytes)) => crate::read_bytes(path, &bytes, context),
        Some(Err(message)) => {
            Data { errors: vec![InputError { path: path.to_owned(), position: None, message }], ..Data::default() }
        }
        None => crate::read(&Inputs::new([path]), context),
    }
}

fn performed(history: &History) -> impl Iterator<Item = Performed> {
    history.by_call().map(|index| {
        let operation = history.operation(index as u32);
        let field = |name: &str| match history.fields(index) {
            Value::Map(fields) => fields.iter().find(|(known, _)| known.as_str() == Some(name))?.1.as_str(),
            _ => None,
        };
        Performed {
            client: NodeId(0),
            process: history.process(index).to_owned(),
            operation: ClientOperation {
                function: history.function(index).to_owned().into(),
                key: Some(operation.key.clone()).filter(|key| !key.is_nil()),
                input: operation.input.clone(),
                level: field("level").map(|level| level.to_owned().into()),
            },
            call_ns: operation.call as u64,
            return_ns: (operation.ret != OPEN).then_some(operation.ret as u64),
            outcome: match operation.status {
                Status::Ok => Response::Ok(operation.output.clone()),
                Status::Fail => Response::Fail,
                Status::Info => Response::Unknown,
            },
            attempts: Vec::new(),
            span_id: field("span_id").and_then(|id| u64::from_str_radix(id, 16).ok()).unwrap_or(0),
        }
    })
}
