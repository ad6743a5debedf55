//! Checks a history against a model in another process. A verdict counts only if the model made no mistake on the way to it.

use super::request::{CheckOptions, Source};
use super::unread::obstacle;
use crate::Context;
use causet_checkers::budget::Budget;
use causet_checkers::explain::words;
use causet_checkers::history::History;
use causet_platform::external::{Failure, ModelProcess, ModelProgram, ModelSession, Needs, Supervision};
use causet_report::outcome::{Answer, CheckResult, Circumstances, InputError, RemarkKind, Report, Unknown};
use causet_traces::causal::span_ref;
use causet_traces::store::ReadPosition;

/// Ends a message about operations that no model knows.
pub(crate) const ADVICE: &str = "for a rule of your own, give --model FILE.py (docs/reference/custom-models.md)";

/// The most operations that an error names.
const MAX_NAMED: usize = 8;

impl CheckOptions {
    /// The same request for a model in another process, which is then run.
    #[must_use]
    pub fn with_program(mut self, program: ModelProgram) -> Self {
        self.model = Some(program.name());
        Self { program: Some(program), follows_workload: false, ..self }
    }

    /// The context in which the histories of this request are read.
    pub fn reading(&self, context: &Context) -> Context {
        context.clone().with_reading(|reading| reading.is_literal = self.program.is_some())
    }
}

impl Source<'_> {
    /// The name in reports of the model that the checkers know by this id.
    pub(crate) fn model_name(&self, id: &str) -> String {
        self.program.map_or_else(|| id.to_owned(), ModelProgram::name)
    }
}

impl CheckOptions {
    /// Starts a model without any operations, so that a broken one is found before other work begins. Returns whether it
    /// splits histories in its own way.
    pub(crate) fn try_out(&self, program: &ModelProgram, context: &Context) -> Result<bool, String> {
        let (history, given) = (History::default(), (&self.model_options[..], Needs::default()));
        let process = ModelProcess::start(program, self.supervision(program, context));
        match process.and_then(|process| process.session(&history, given, &mut Vec::new())) {
            Ok(session) => Ok(session.has_partitions()),
            Err(Failure::Error { message, .. }) => Err(indented(&format!("{} {message}", program.described()))),
            Err(_) => Err(format!("{} did not start within the limits", program.described())),
        }
    }

    /// Checks each property. The check begins again if the model turns out to need more of the operations.
    pub(crate) fn with_own_model(
        &self,
        program: &ModelProgram,
        history: &History,
        source: &Source<'_>,
        context: &Context,
    ) -> Report {
        let (mut ids, mut needs) = (Vec::new(), Needs::default());
        let checked = ModelProcess::start(program, self.supervision(program, context)).and_then(|process| {
            loop {
                let attempt = process.session(history, (&self.model_options, needs), &mut ids).and_then(|session| {
                    needs = session.needs;
                    self.in_session(&session, history, source, context)
                });
                match attempt {
                    Err(Failure::Needs(more)) if needs.and(more) != needs => needs = needs.and(more),
                    attempt => return attempt,
                }
            }
        });
        let cause = match checked {
            Ok(report) => return report,
            Err(Failure::Stopped) => context.stopped(),
            Err(Failure::Memory(limit)) => Some(Unknown::new(
                "memory",
                format!("{} used more than {limit}; --max-memory sets another limit", program.described()),
            )),
            Err(Failure::Needs(_)) => {
                let message = format!("{} broke the protocol: it asked for what it was given", program.described());
                return Report { errors: vec![error(&message, &[], history, source)], ..Report::default() };
            }
            Err(Failure::Error { message, operations }) => {
                let first = |id: &u32| ids.iter().position(|known| known == id);
                let indices: Vec<usize> = operations.iter().filter_map(first).take(MAX_NAMED).collect();
                let message = format!("{} {message}", program.described());
                return Report { errors: vec![error(&message, &indices, history, source)], ..Report::default() };
            }
        };
        self.unknown(cause.as_ref(), history, source)
    }

    fn unknown(&self, cause: Option<&Unknown>, history: &History, source: &Source<'_>) -> Report {
        let unknown = |property| {
            let about = Circumstances { property, model: &source.model_name(""), ..self.circumstances(source) };
            CheckResult::unchecked(history, Answer::Unknown, cause.cloned(), &about)
        };
        let mut report = Report::default();
        self.add(self.property_ids().map(unknown).collect(), &mut report);
        report
    }

    fn in_session(
        &self,
        session: &ModelSession,
        history: &History,
        source: &Source<'_>,
        context: &Context,
    ) -> Result<Report, Failure> {
        let mut part = self.with_model(Some(session), history, source, context);
        let is_violated = part.results.iter().any(|result| result.answer == Answer::Violated);
        let hint = is_violated.then(|| session.refused_unknown(history)).flatten().map(|index| {
            let example = words(history, index);
            format!("the model allowed no operation that timed out, such as `{example}`; does it test `op.unknown`?")
        });
        part.remark(source.input, RemarkKind::Warning, hint);
        let fields = source.unread_in(session);
        if let Some(question) = obstacle(&fields, context) {
            let mut cause = question.cause();
            if source.spans.is_none() {
                cause.detail += ", or let the model read `op.fields`";
            }
            part = self.unknown(Some(&cause), history, source);
            part.results.iter_mut().for_each(|result| result.doubt = Some(causet_checkers::Doubt::UnreadField));
        }
        self.note_unread(source.input, fields, context, &mut part);
        session.failure().map_or(Ok(part), Err)
    }

    fn supervision(&self, program: &ModelProgram, context: &Context) -> Supervision {
        let limits = context.limits();
        let max_bytes = Budget { bytes: self.bytes.or(limits.memory), ..Budget::default() }.bytes();
        let (name, logged) = (program.name(), context.clone());
        Supervision {
            stop: context.stop().clone(),
            max_bytes: limits.machine.filter(|_| limits.memory.is_none()).map_or(max_bytes, |most| most.min(max_bytes)),
            log: Box::new(move |line| logged.warn(&format!("{name}: {line}"))),
        }
    }
}

/// An error of the model on one of these operations.
fn error(message: &str, indices: &[usize], history: &History, source: &Source<'_>) -> InputError {
    let position = |index: usize| {
        let position = history.position(index)?;
        if let Some(spans) = source.spans {
            return Some(format!("span {}", span_ref(spans, position as usize).span_id));
        }
        let position = Some(ReadPosition::from_bits(position)).filter(|position| position.get().is_some())?;
        let file = position.input().and_then(|at| source.files.get(at));
        Some(file.map_or_else(|| position.to_string(), |file| format!("{file}, {position}")))
    };
    let named = |&index: &usize| {
        let key = &history.operation(index as u32).key;
        let key = if key.is_nil() { String::new() } else { format!(" on key {key}") };
        format!("`{}` of process {}{key}", words(history, index as u32), history.process(index))
    };
    let message = match indices {
        [] => message.to_owned(),
        [only] => format!("at {}, {message}", named(only)),
        [first, others @ ..] => {
            let others: Vec<String> = others.iter().map(named).collect();
            format!("at {}, {message}\nThe same request had {}.", named(first), others.join(", "))
        }
    };
    let position = indices.first().and_then(|&index| position(index));
    InputError { path: source.input.to_owned(), position, message: indented(&message) }
}

/// The further lines of a message are indented; only such lines are printed as lines.
fn indented(message: &str) -> String {
    message.trim_end().replace('\n', "\n    ")
}
