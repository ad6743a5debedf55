//! Judges the traces of a gate by detectors and expectations, and applies suppressions and the baseline.

use super::observations::Observations;
use super::paths::{RoutedPaths, is_accepted_path};
use super::ragged_end::Settled;
use super::rules::ConfiguredRules;
use super::selection;
use super::structure::StructureCheck;
use super::{Run, spill_error};
use crate::check::request::{Source, absolute, known_as};
use crate::inputs::blind_spots::BlindSpots;
use crate::inputs::proviso::Proviso;
use crate::inputs::repair::{defects_of, repairs_of};
use crate::survey::{Baseline, Policy, Purpose, Scope, Survey};
use crate::traces::races::RaceOptions;
use crate::{CheckOptions, Data, Filter, kept};
use causet_analyses::compare::structure::TestRuns;
use causet_formats::json_value;
use causet_gate::config::Incomplete;
use causet_gate::judge::Evaluation;
use causet_gate::{self as gate, RecordedTimes, Results, TimeEvidence, baseline};
use causet_races::RecordedRequests;
use causet_report::outcome::detail_with_timeline;
use causet_report::outcome::{
    Answer, Certainty, Expectation, ExpectationKind, Finding, InputAccount, InputError, Report, Severity, fingerprint,
};
use causet_traces::calls::Family;
use causet_traces::calls::undecided::is_outcome_key;
use causet_traces::causal::CausalOutline;
use causet_traces::conditions::syntax::SyntaxError;
use causet_traces::extract;
use causet_traces::store::SpanStore;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeSet;

impl Run<'_> {
    /// Judges the traces: operations, findings and expectations, without known and suppressed problems.
    pub(super) fn traces(&mut self, data: &Data) {
        self.context.begin("detectors and expectations");
        let (context, mut carriers) = (self.context, 0);
        let plan = self.plan;
        let is_divided = self.partitions.is_some();
        let policy = &Policy {
            purpose: Purpose::Gate,
            scope: if is_divided { Scope::Part } else { Scope::Whole },
            thresholds: &plan.thresholds,
            filter: &Filter::default(),
            fail_on: plan.fail_on,
            finds_causes: false,
            requires_complete_traces: plan.loaded.config.traces.incomplete == Incomplete::Fail,
        };

        let period = plan.period.period(data.spans.latest_start());
        if period.is_empty() && plan.period.since.is_some() && !data.spans.has_empty_inputs() {
            let message = "--since must be earlier than --until".to_owned();
            return self.report.errors.push(InputError { path: "command line".to_owned(), position: None, message });
        }
        let times = match self.recorded_times(data) {
            Ok(times) => times,
            Err(message) => return self.report.errors.push(spill_error(message)),
        };

        let mut survey = Survey::default();
        let mut paths = RoutedPaths::default();
        let mut observations = Observations::until(period.end, &times);
        let (mut overview, mut repairs, mut shown) = (None, Vec::new(), None);
        let mut structure = self.structure_check();
        let mut unseen = BlindSpots::default();
        let mut omitted_spans = 0;
        let mut tests_have_errors = false;
        let is_of_run = data.inputs.iter().all(|input| kept::is_of_run(&input.path));
        let race_options = RaceOptions::configured(&self.plan.loaded);
        let mut recording = RecordedRequests::default();
        let fails_on_races = plan.fail_on.is_some_and(|limit| limit <= Severity::High);
        let mut may_have_races = false;
        let is_whole = self.each_group(data, |run, read| {
            let repaired = read.repaired();
            let judged = (is_of_run && run.plan.loaded.config.run.intended_4xx)
                .then(|| repaired.store.without_intended_errors())
                .flatten();
            let store = judged.as_ref().unwrap_or(&repaired.store);
            let graph = &CausalOutline::new(store);

            // A statement that failed has had no effect, intended or not.
            let recorded_family = judged.is_some().then(|| Family::new(&repaired.store));
            let family = recorded_family.as_ref().unwrap_or(graph.family());
            let excused = structure.as_mut().and_then(|structure| {
                unseen.add_calls(&repaired.store, family);
                let excused = structure.add(&repaired.store, family);
                omitted_spans += excused.omitted_spans();
                excused.removed_from(store)
            });
            let excused_graph = excused.as_ref().map(CausalOutline::new);
            let store = excused.as_ref().unwrap_or(store);
            let graph = excused_graph.as_ref().unwrap_or(graph);
            tests_have_errors |= store.key(TestRuns::NAME_KEY).is_some() && store.iter().any(|span| span.has_failed());

            // Expectations and the snapshot find their aliases from the recorded names.
            observations.add(plan, store, graph.family());
            let routed = store.routed(context.routes(), is_accepted_path(plan));
            let routed_graph = matches!(routed.store, Cow::Owned(_)).then(|| CausalOutline::new(&routed.store));
            let as_recorded = routed_graph.is_some().then(|| {
                paths.add(store, &routed.store);
                Survey::of(store, graph, policy, context.stop())
            });
            let store = &*routed.store;
            let graph = routed_graph.as_ref().unwrap_or(graph);

            if run.wants_traces() {
                repairs.extend(repairs_of(&repaired).into_iter().chain(defects_of(&routed)));
                overview = (!is_divided).then(|| match context.shows_tables() {
                    true => causet_analyses::overview::overview(store, graph),
                    false => causet_analyses::overview::totals(store),
                });
            }

            // A search that nobody has asked for must not take the memory that the gate is short of.
            if race_options.is_some()
                || (fails_on_races || !is_divided) && causet_races::can_show_races(&repaired.store)
            {
                recording.merge(race_options.clone().unwrap_or_default().record(&repaired.store, family, context));
            } else if is_divided && !fails_on_races && !may_have_races {
                may_have_races = causet_races::has_overlapping_writes(store);
            }

            carriers += run.unchecked_carriers(read);
            let mut group = Survey::of(store, graph, policy, context.stop());
            if let Some(recorded) = as_recorded {
                group.add_recorded(recorded);
            }
            survey.merge(group);
            observations.add_inner_names(plan, store, graph.family());
            if is_divided && context.has_page() {
                shown.get_or_insert_with(|| store.clone());
            }
        });
        if !is_whole {
            return;
        }

        if plan.period.has_period() && survey.extent.traces == 0 && !data.spans.has_empty_inputs() {
            let message = "no request began between --since and --until".to_owned();
            self.gap(Answer::Empty, "command line".to_owned(), message);
        }

        if self.wants_traces() {
            match overview {
                Some(exact) => self.report.analysis = exact,
                None => survey.move_totals_to(&mut self.report.analysis),
            }
            self.report.add_repairs(repairs);
            for message in observations.incomplete.describe().into_iter().chain(self.report.unknown_weights()) {
                self.note_incomplete("traces", message);
            }
        }
        self.unchecked_operations(carriers);
        self.operations(data);
        if let Some(options) = race_options {
            options.search(recording, context, &mut self.report);
        } else if may_have_races {
            let message = "requests that write overlap, and the traces exceed the memory; `causet races` examines them";
            self.warn("races".to_owned(), message.to_owned());
        } else {
            self.observed_races(recording, fails_on_races);
        }
        if context.stopped().is_some() {
            return;
        }

        let rules = ConfiguredRules { plan, inner_names: &observations.inner_names, paths: &paths, context };
        let worst = survey.conclude(Baseline::default(), policy, &rules, context, &mut self.report);
        // Expectations only count findings that are neither known nor suppressed; they can be known or suppressed
        // themselves.
        self.excuse(false);
        let settled = OnceCell::new();
        self.expectations(&survey, &observations, data, worst.as_deref(), &settled);
        if self.fails_on_absence()
            && let Some(settled) = settled.get_or_init(|| self.settled(data, &observations))
        {
            self.qualify_findings(settled);
        }
        self.excuse(true);
        self.plan.doubt_broad_entries(&mut self.report);
        if let Some(structure) = &structure {
            self.compare_structure(structure, omitted_spans);
            unseen.name_in(&mut self.report);
        }
        if tests_have_errors && !matches!(structure, Some(StructureCheck::ByHandler { .. })) {
            self.suggest_accepting_errors();
        }
        if context.has_page() {
            context.exhibit_traces(&shown.as_ref().unwrap_or(&data.spans).repaired().store, &self.report);
        }
    }

    /// Any trace may prove an offset that changes the duration of any other, so this takes a pass of its own.
    fn recorded_times(&self, data: &Data) -> Result<RecordedTimes, String> {
        if !self.plan.expectations.iter().any(|planned| planned.that.needs_clocks()) {
            return Ok(RecordedTimes::default());
        }

        let mut evidence = TimeEvidence::default();
        let mut add = |spans: &SpanStore| {
            let repaired = spans.repaired();
            evidence.add(&repaired.store, &Family::new(&repaired.store));
        };
        match &self.partitions {
            Some(partitions) => partitions.preview((self.inputs, self.context), add)?,
            None => add(&data.spans),
        }
        Ok(evidence.finish())
    }

    /// Checks the operations in the traces. `incomplete` does not apply to them: a lost operation changes a verdict.
    fn operations(&mut self, data: &Data) {
        let config = &self.plan.loaded.config;
        let sources: Vec<&str> = config.traces.inputs.iter().map(|input| input.as_ref().as_str()).collect();
        let input = match self.report.inputs.iter().filter(|input| input.spans > 0).collect::<Vec<_>>()[..] {
            [only] => only.path.clone(),
            _ => sources.join(", "),
        };
        let known_as = self.traces_are_known_as();
        let Filter { since, until, .. } = self.plan.period;
        let period = match data.spans.is_empty() {
            true => Default::default(),
            false => CheckOptions { since, until, ..CheckOptions::default() }.period_in(&data.spans),
        };
        for (at, (_, request)) in self.plan.requests().enumerate().filter(|(_, (check, _))| check.inputs.is_empty()) {
            let selected = match selection::selected(&self.plan.loaded, at, &data.spans) {
                Ok(selected) => selected,
                Err(error) => {
                    self.report.errors.push(error);
                    continue;
                }
            };
            let lost = data.traces.iter().find_map(InputAccount::lost);
            let source = Source {
                input: &input,
                known_as: &known_as,
                lost,
                program: request.program.as_ref(),
                selected: selected.as_deref(),
                follows_promises: request.follows_workload,
                seeks_all_anomalies: request.seeks_all_anomalies,
                period,
                ..Source::default()
            };
            request.spans(&data.spans, source, self.context, &mut self.report);
        }
    }

    /// The name of the traces in fingerprints: the configured inputs, or else the files. It does not depend on the
    /// number of files.
    fn traces_are_known_as(&self) -> String {
        if self.inputs.paths.is_empty() {
            return self.plan.traces_are_known_as();
        }
        let folder = absolute(self.plan.loaded.folder());
        let files = self.report.inputs.iter().filter(|input| input.spans > 0);
        Vec::from_iter(files.map(|input| known_as(&folder, &input.path))).join(", ")
    }

    /// Without `[races]`, an observed race counts like a finding of severity high.
    fn observed_races(&mut self, recording: RecordedRequests, counts: bool) {
        if recording.is_empty() {
            return;
        }
        let mut found = Report::new("races");
        RaceOptions::default().search(recording, self.context, &mut found);
        if counts {
            return self.report.add_observed_races(found.races.unwrap_or_default());
        }
        self.plan.excuse(&mut found, self.context);

        let observed = found.races.iter().flatten().filter(|race| race.certainty == Certainty::Observed);
        for race in observed.filter(|race| found.excuse(&race.fingerprint).is_none()) {
            let advice = "`causet races` explains it, and with [races] in causet.toml it fails the gate";
            self.warn("races".to_owned(), format!("{}; {advice}", race.title()));
        }
    }

    /// The number of spans with operations that no check covers.
    pub(super) fn unchecked_carriers(&self, store: &SpanStore) -> usize {
        let Some(is_selected) = selection::selected_by_any(&self.plan.loaded, store) else { return 0 };
        let rules = causet_gate::extraction::rules(&self.plan.loaded).unwrap_or_default();
        let extracted = extract::extract(store, &rules, json_value);
        let is_checked: Vec<bool> = store.inputs().iter().map(|path| self.is_checked(path)).collect();
        let is_unchecked = |span: &usize| store.span(*span).position().input().is_none_or(|input| !is_checked[input]);
        let carriers = extracted.spans.iter().map(|&span| span as usize);
        let carriers = carriers.chain(extracted.refused.iter().map(|(span, _)| *span));
        carriers.filter(|span| !is_selected[*span]).filter(is_unchecked).collect::<BTreeSet<usize>>().len()
    }

    /// Such spans make the gate inconclusive.
    pub(super) fn unchecked_operations(&mut self, carriers: usize) {
        let carry = match carriers {
            0 => return,
            1 => "1 span carries an operation".to_owned(),
            spans => format!("{spans} spans carry operations"),
        };
        let advice = "add a [[check]] without inputs (with `fail-on = \"never\"`, it only reports)";
        self.gap(Answer::Unknown, self.config(), format!("{carry} that no check uses; {advice}"));
    }

    /// An answer with what it rests on: fields that nothing has read, and attributes that no span has.
    fn qualified(
        &self,
        mut judged: Evaluation,
        that: &gate::Expression,
        store: &SpanStore,
        unread: Option<&Proviso>,
    ) -> Evaluation {
        let absent = if judged.answer == Answer::Holds { that.absent_attributes(store) } else { Vec::new() };
        let is_denied = absent.iter().any(|key| !is_outcome_key(key));
        let supposed = ["is rightly absent from all spans", "are rightly absent from all spans"];
        let absent = Proviso::new(absent, supposed, self.context.reading());
        let absent = absent.map(|proviso| Proviso { is_denied: proviso.is_denied && is_denied, ..proviso });
        let provisos: Vec<&Proviso> = unread.filter(|_| that.concerns_spans()).into_iter().chain(&absent).collect();
        if !provisos.is_empty() && matches!(judged.answer, Answer::Holds | Answer::Violated) {
            let condition = provisos.iter().map(|proviso| &*proviso.condition).collect::<Vec<_>>().join(", and ");
            judged.detail += &format!("; {} {condition}", judged.answer.id());
            if provisos.iter().any(|proviso| proviso.is_denied) {
                judged.answer = Answer::Unknown;
                absent.iter().for_each(|proviso| judged.detail += &format!("; {}", proviso.advice));
            } else {
                judged.condition = Some(condition);
            }
        }
        judged
    }

    /// Applies suppressions and the baseline. With `last`, entries that match nothing cause a warning.
    fn excuse(&mut self, last: bool) {
        let warnings = self.report.gate.as_ref().map_or(0, |gate| gate.warnings.len());
        let mut stale = self.plan.excuse(&mut self.report, self.context);
        // A problem may only be missing because something was not checked.
        let is_conclusive = self.report.is_conclusive();
        stale.retain(|entry| is_conclusive && !self.may_have_skipped(entry));
        let prune = self.baseline_command("prune", &[]);

        let Some(gate) = &mut self.report.gate else { return };
        if last {
            let path = self.plan.baseline_path().display().to_string();
            gate.warnings.extend(baseline::stale_warnings(&path, &stale, &prune));
        } else {
            gate.warnings.truncate(warnings);
        }
    }

    /// `settled` is filled if a violation may rest on spans that are yet to come.
    fn expectations<'a>(
        &mut self,
        survey: &Survey,
        observations: &Observations<'a>,
        data: &Data,
        worst: Option<&[Finding]>,
        settled: &OnceCell<Option<Settled<'a>>>,
    ) {
        // Only the keys of its attributes are used, which the store of partitions has too.
        let store = &data.spans;
        let counts = |finding: &&Finding| self.report.excuse(&finding.fingerprint).is_none();
        let findings: Vec<Finding> = self.report.analysis.findings.iter().filter(counts).cloned().collect();
        let violated = self.report.results.iter().filter(|result| result.answer == Answer::Violated);
        let violations = violated.filter(|result| self.report.excuse_of(result).is_none()).count() as u64;
        let violations = (!self.plan.checks.is_empty()).then_some(violations);
        if self.plan.loaded.config.traces.incomplete == Incomplete::Warn && survey.missing_spans > 0 {
            let message = format!("the parents of some spans are missing: {} in all", survey.missing_spans);
            self.note_incomplete("traces", message);
        }
        let mut expressions = self.plan.loaded.config.expectations.iter().map(|expect| expect.that.as_ref());
        if observations.hidden_failures > 0 && expressions.any(|that| that.contains("requests.error_rate")) {
            let message = format!(
                "`requests.error_rate` takes a root span without a status for a success, although its call failed in {}; \
                 use `errors.rate` of the called service",
                causet_report::units::counted(observations.hidden_failures as u64, "trace"),
            );
            self.warn("traces".to_owned(), message);
        }
        let death = self.report.analysis.findings.iter().find(|finding| finding.is_downtime());
        let death = death.map(|finding| finding.title.clone());
        let all = self.plan.expectations.iter().zip(&self.plan.loaded.config.expectations).zip(&observations.evidence);
        for (at, ((planned, expect), evidence)) in all.enumerate() {
            let judge = |evidence: &Result<gate::Evidence, SyntaxError>, findings: &[Finding]| {
                planned.that.judged(
                    evidence.as_ref().map_err(Clone::clone)?,
                    Results {
                        findings,
                        violations,
                        completeness: self.report.completeness(),
                        death: death.as_deref(),
                        stand_in: &|value| self.context.privacy().stand_in(value),
                        is_private: &|name| !self.context.privacy().is_public(name),
                    },
                )
            };
            match judge(evidence, &findings) {
                Ok(judged) if judged.answer == Answer::Empty && !self.wants_traces() => {}
                Ok(mut judged) => {
                    let worst = worst.and_then(|findings| judge(evidence, findings).ok());
                    if worst.is_some_and(|worst| worst.answer != judged.answer) {
                        judged.answer = Answer::Unknown;
                        judged.detail += &format!("; {}", survey.undecided.describe().unwrap_or_default());
                    }
                    if judged.answer == Answer::Violated
                        && planned.that.rests_on_absence()
                        && let Some(settled) = settled.get_or_init(|| self.settled(data, observations))
                        && let Some(earlier) = settled.observations.evidence.get(at)
                        && !judge(earlier, &findings).is_ok_and(|earlier| earlier.answer == Answer::Violated)
                    {
                        settled.qualify(&mut judged);
                    }
                    let unread = survey.unread_for(&planned.that, self.context);
                    let judged = self.qualified(judged, &planned.that, store, unread.as_ref());
                    let expectation = Expectation {
                        name: planned.name.clone(),
                        expression: expect.that.as_ref().clone(),
                        line: planned.line,
                        answer: judged.answer,
                        kind: ExpectationKind::Configured,
                        detail: detail_with_timeline(&judged.detail, &judged.timeline),
                        lines: vec![judged.detail],
                        timeline: judged.timeline,
                        condition: judged.condition,
                        values: judged.values,
                        exemplars: judged.exemplars,
                        fingerprint: fingerprint(&["expect", expect.that.as_ref()]),
                    };
                    self.report.gate.get_or_insert_default().expectations.push(expectation);
                }
                Err((at, message)) => {
                    self.report.errors.push(self.plan.loaded.error_within(&expect.that, at, &message));
                }
            }
        }
    }
}
