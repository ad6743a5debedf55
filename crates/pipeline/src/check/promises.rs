//! Checks each operation for what its recording promises for it, unless the user has named a property.
//!
//! Histories and spans both come through [`CheckOptions::each_promise`]. [`PromisedHistory`] has the rule, which the simulator
//! and the live check share.

use super::request::{CheckOptions, Source};
use super::why::Checked;
use crate::Context;
use causet_checkers::history::Status;
use causet_checkers::history::{Declaration, History};
use causet_checkers::properties::{self, implies};
use causet_checkers::vocabulary::operations::is_observation;
use causet_checkers::{Caveat, Doubt, PromisedHistory, models};
use causet_harness::runner::RunManifest;
use causet_report::outcome::{Answer, CheckResult, Circumstances, RemarkKind, Report, Unknown};
use causet_report::units::counted;
use causet_systems::algorithms;
use causet_systems::node::{Declared, Promise};
use causet_why::CheckedAs;
use std::collections::BTreeSet;

const NOTHING_TO_CHECK: &str =
    "no operation has a promise that can be checked; `eventual` needs final reads after a pause, marked as `final`";
const ONLY_WEAK_READS: &str = "nothing was tested, because the reads promise too little; \
    `eventual` needs final reads after a pause, marked as `final`";

impl CheckOptions {
    pub(super) fn each_promise(&self, history: &History, source: &Source<'_>, context: &Context) -> Report {
        if !source.follows_promises || !history.declares_promises() || history.is_empty() {
            let mut report = self.each_property(history, source, context);
            let advice = report.results.iter().find_map(|result| weaker_levels(result, history));
            report.remark(source.input, RemarkKind::Warning, advice);
            return report;
        }

        let promised = PromisedHistory::new(history, self.model.as_deref(), &Vec::from_iter(self.property_ids()));
        let (mut parts, mut checks_a_read) = (Vec::new(), false);
        for check in promised.checks() {
            let part = promised.part(check);
            checks_a_read |= has_read(&part);
            if !part.is_empty() {
                // The user's name of a model is kept, since there may be something to say about it.
                let given = self.model.clone().filter(|name| check.model.is_none() || models::find(name).is_some());
                let model = given.or_else(|| check.model.map(str::to_owned));
                let options = Self { model, properties: vec![check.property.to_owned()], ..self.clone() };
                parts.push(options.each_property(&part, &Source { is_part: true, ..source.clone() }, context));
            }
        }

        let has_parts = !parts.is_empty();
        let mut report = joined(parts);
        if has_parts {
            let unchecked = promised.unchecked(|_| true);
            let checked = counted(history.len() as u64 - unchecked, "operation");
            let text = format!("{checked} checked by their own `promise`; a weaker write may take effect late");
            report.remark(source.input, RemarkKind::Assumption, [text]);

            let text = format!("{} at a weak level not checked", counted(unchecked, "operation"));
            let caveat = (unchecked > 0).then_some(Caveat { cause: Doubt::UncheckedLevel, text });
            report.add_caveats(source.input, RemarkKind::Assumption, Vec::from_iter(caveat));

            // Each part sees only its own reads, and would advise to record some although there are others.
            if has_read(history) && !checks_a_read {
                for result in report.results.iter_mut().filter(|result| result.doubt == Some(Doubt::NothingTested)) {
                    result.cause = Some(Unknown::missing_data(ONLY_WEAK_READS));
                }
            }
        } else {
            let about = Circumstances { property: "promise", ..self.circumstances(source) };
            let cause = Some(Unknown::missing_data(NOTHING_TO_CHECK));
            self.add(vec![CheckResult::unchecked(history, Answer::Unknown, cause, &about)], &mut report);
        }

        let checked = Checked { history, carrier: source.spans, how: CheckedAs::from_known_start() };
        context.exhibit_check(&checked, &source.surroundings, None, None, &report);
        report
    }

    /// The history with the Redis commands of `raft` and `cache` as operations of a model, and the options for that model.
    pub(super) fn restated(&self, history: &History, input: &str, report: &mut Report) -> Option<(History, Self)> {
        if self.model.as_deref().is_some_and(|model| model != "kv") {
            return None;
        }
        let (history, promise) = causet_lab::restate_history(history)?;

        let mut options = Self { model: Some(promise.model.to_owned()), ..self.clone() };
        for property in options.properties.iter_mut().filter(|property| *property == "linearizable") {
            promise.property.clone_into(property);
        }
        let text = format!("the Redis commands in `exec` are checked as operations of {}", promise.model);
        report.remark(input, RemarkKind::Assumption, [text]);
        Some((history, options))
    }
}

/// Whether some read has returned.
fn has_read(history: &History) -> bool {
    let mut operations = history.operations().iter().enumerate();
    operations.any(|(index, operation)| operation.status == Status::Ok && is_observation(history.function(index)))
}

/// A random workload may have no response or no read at some level. That is no gap if another level has tested something.
fn joined(mut parts: Vec<Report>) -> Report {
    let is_empty = |part: &Report| part.answer() == Some(Answer::Empty);
    if !parts.iter().all(is_empty) {
        parts.retain(|part| !is_empty(part));
    }

    let is_untested = |result: &CheckResult| result.doubt == Some(Doubt::NothingTested);
    let is_tested = parts.iter().flat_map(|part| &part.results).any(|result| !is_untested(result));
    let mut report = Report::default();
    for mut part in parts {
        part.results.iter_mut().filter(|result| is_tested && is_untested(result)).for_each(CheckResult::settle);
        part.errors.retain(|error| !report.errors.contains(error));
        report.append(part);
    }
    report
}

/// Says so if a counterexample has operations whose level may promise less than the property that was checked.
fn weaker_levels(result: &CheckResult, history: &History) -> Option<String> {
    let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
    let declared: Vec<Declaration<'_>> = operations.map(|it| history.declaration(it.index as usize)).collect();
    declared.iter().find(|declaration| declaration.level.is_some())?;

    // The name of a level says nothing about its strength, unless it is that of a property. A single level is just a label.
    let has_several = (1..history.len()).any(|at| history.declaration(at).level != history.declaration(0).level);
    let may_be_weaker = |declaration: &&Declaration<'_>| {
        let promised = declaration.promise.and_then(|text| text.rsplit([':', ',']).next());
        match promised.or(declaration.level).and_then(properties::find) {
            Some(own) => {
                own.id != "linearizable" && own.id != "strict-serializable" && !implies(own.id, &result.property)
            }
            None => has_several,
        }
    };
    let weaker: Vec<&Declaration<'_>> = declared.iter().filter(may_be_weaker).collect();
    let levels: BTreeSet<String> = weaker.iter().filter_map(|it| Some(format!("`{}`", it.level?))).collect();
    levels.first()?;

    let advice = if weaker.iter().any(|declaration| declaration.promise.is_some()) {
        "without a property in the command or the [[check]], each operation is checked for its own `promise`"
    } else {
        "if that level promises less, give its operations a field such as \"promise\": \"sequential\" (`causet explain levels`)"
    };
    let levels = Vec::from_iter(levels).join(" and ");
    Some(format!(
        "a counterexample has operations of the level {levels}, but all were checked for {}; {advice}",
        result.property
    ))
}

/// What the system of a run promises, if its clients choose among several levels.
pub(super) fn levels_of(run: &RunManifest) -> Option<&'static [Promise]> {
    let about = algorithms::by_id(&run.system).filter(|_| run.model.is_none())?.about();
    let has_valid_options = run.options.iter().all(|(name, value)| about.check_option(name, value).is_ok());
    let promises = has_valid_options.then(|| about.promises(&run.options))?;
    (promises.is_empty() || promises.iter().any(|promise| promise.level.is_some())).then_some(promises)
}

/// The history of a run of 0.1.7 or earlier, which has levels, with what its system promises for them.
pub(super) fn with_promises_of(run: &RunManifest, history: &History) -> Option<History> {
    let promises = levels_of(run).filter(|_| !history.declares_promises())?;
    Some(history.with_fields(|index| {
        let declared = Declared::new(promises, history.function(index), history.declaration(index).level);
        // The clients of such a run keep their names, so the last of these marks is on a final read.
        declared.final_if(!run.lacks_final_reads()).get().to_fields()
    }))
}
