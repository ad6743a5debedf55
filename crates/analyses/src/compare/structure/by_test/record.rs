//! Turns spans into the visits of tests. Statements outside of a request, such as those of fixtures, are passed over.

use super::behavior::{Fate, Query, Statement, Step, Steps};
use super::describe::{Describer, Version, shared_transactions, tally, word};
use super::{TestRun, TestRuns, Visit, is_of_version_2, shows_boundaries};
use crate::compare::structure::aliases::FileNames;
use crate::compare::structure::earlier::{IN_TEST_TRANSACTION, newly_visible};
use crate::compare::structure::names::{Names, Spelling, incomplete_traces, is_served, one_line, test_without_secrets};
use causet_checkers::order::Sort;
use causet_report::outcome::fingerprint;
use causet_traces::calls::{Databases, Failures, Family};
use causet_traces::causal::span_ref;
use causet_traces::ids::without_id_words;
use causet_traces::private::{strictly_masked_name, without_secrets};
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use causet_traces::transactions::{AttributeNames, CodePlaces, RequestSpans, TransactionReader, requests_of};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The test that each span belongs to: the one that it or an ancestor names.
pub(in crate::compare::structure) struct TestNames<'a> {
    attribute: AttributeNames,
    /// By span: the one with the name. Empty if no span has one.
    naming: Vec<Option<StoredSpan<'a>>>,
}

impl<'a> TestNames<'a> {
    pub(in crate::compare::structure) fn new(store: &'a SpanStore, family: &Family) -> Self {
        let attribute = AttributeNames::new(store, &[TestRuns::NAME_KEY]);
        if attribute.is_absent() {
            return Self { attribute, naming: Vec::new() };
        }

        let mut naming = vec![None; store.len()];
        let mut pending: Vec<_> = store.iter().filter(|span| family.parent(span.index()).is_none()).collect();
        while let Some(span) = pending.pop() {
            let inherited = family.parent(span.index()).and_then(|parent| naming[parent]);
            naming[span.index()] = attribute.text(span).map(|_| span).or(inherited);
            pending.extend(family.children_of(span));
        }
        Self { attribute, naming }
    }

    pub(in crate::compare::structure) fn of(&self, span: StoredSpan<'_>) -> Option<String> {
        let name = self.attribute.text((*self.naming.get(span.index())?)?)?;

        // The cases of one test may differ only in what is masked.
        let is_masked = strictly_masked_name(&name) != name;
        let line =
            if is_masked { format!("{} ({:.6})", one_line(&name), fingerprint(&[&name])) } else { one_line(&name) };
        Some(test_without_secrets(&line))
    }
}

struct Recorder<'a> {
    family: &'a Family,
    transactions: TransactionReader<'a>,
    describer: Describer,
    names: Names<'a>,
    earlier_names: Names<'a>,
    /// The names that the file has for the test of the current request.
    file: FileNames,
    in_test_transaction: AttributeNames,
    unflushed: AttributeNames,
    places: CodePlaces,
    failures: Failures,
    databases: Databases,
}

impl TestRuns {
    /// The attribute with the name of a test.
    pub const NAME_KEY: &str = "test.case.name";

    /// The visits in all traces of a store.
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        Self::default().read_run(store, family)
    }

    /// The visits in all traces of a store, each test in the version in which this file has it.
    pub fn read_run(&self, store: &SpanStore, family: &Family) -> Self {
        let tests = TestNames::new(store, family);
        let is_incomplete = incomplete_traces(store, family);
        let is_newly_visible = newly_visible(store, family);
        let unrecorded_drivers = AttributeNames::new(store, &["causet.unrecorded_drivers"]);
        let mut recorder = Recorder::new(store, family);

        let has_version_2 = self.tests_of_version_2() > 0;
        let mut runs = Self::default();
        let mut previous_test = None;
        let traces = family.by_trace().iter().map(|trace| trace.iter().map(|&span| store.span(span as usize)));
        for mut request in traces.flat_map(|spans| requests_of(spans, family)) {
            let Some(head) = request.head.filter(|head| is_served(*head)) else { continue };
            let drivers = unrecorded_drivers.text(head);
            runs.unrecorded_drivers.extend(drivers.iter().flat_map(|names| names.split(',')).map(one_line));

            let test = tests.of(head);
            if test != previous_test {
                let known = test.as_ref().and_then(|test| self.tests.get(test)).filter(|run| !is_of_version_2(run));
                recorder.file = known.map(names_in).unwrap_or_default();
                previous_test.clone_from(&test);
            }

            let mut visit = recorder.visit(head, &request, Version::Three);
            let handler = recorder.handler(head, Version::Three);
            let mut handler = recorder.file.spelling(&handler, &handler).to_owned();
            let Some(test) = test else {
                runs.unnamed += 1;
                let was_hidden = has_version_2 && request.spans.iter().any(|span| is_newly_visible[span.index()]);
                runs.has_unnamed_sql |= visit.behavior.has_sql() && !was_hidden;
                continue;
            };

            if self.tests.get(&test).is_some_and(is_of_version_2) {
                let earlier_handler = recorder.handler(head, Version::Two);
                if is_newly_visible[head.index()] || earlier_handler != handler {
                    runs.newly_visible.insert(handler);
                }
                if is_newly_visible[head.index()] {
                    continue;
                }

                request.spans.retain(|span| !is_newly_visible[span.index()]);
                let earlier_visit = recorder.visit(head, &request, Version::Two);
                runs.newly_visible.extend(&contents(&visit) - &contents(&earlier_visit));
                visit = earlier_visit;
                handler = earlier_handler;
            } else if visit.behavior.steps().any(Step::shows_boundaries)
                && self.tests.get(&test).is_some_and(|run| !shows_boundaries(run))
            {
                runs.newly_visible.extend(boundaries(&visit));
                visit = recorder.visit(head, &request, Version::WithoutBoundaries);
            }

            visit.is_incomplete = is_incomplete[head.trace()];
            visit.has_unrecorded_driver = drivers.is_some();
            runs.tests.entry(test).or_default().entry(handler).or_default().push(visit);
        }

        runs.tests
            .values_mut()
            .flat_map(BTreeMap::values_mut)
            .for_each(|visits| visits.order_by_key(|visit| visit.start));
        runs
    }
}

/// The names of its handlers and their calls.
fn names_in(run: &TestRun) -> FileNames {
    run.keys().cloned().chain(run.values().flatten().flat_map(contents)).collect()
}

/// The names of its statements and locks.
fn contents(visit: &Visit) -> BTreeSet<String> {
    let locks = visit.behavior.steps().filter(|step| step.guard.lock.is_some());
    let locks = locks.map(|step| format!("the lock of {}", step.statement().name));
    visit.behavior.statements().map(|statement| statement.name.clone()).chain(locks).collect()
}

fn boundaries(visit: &Visit) -> impl Iterator<Item = String> {
    let commits = visit.behavior.steps().any(|step| step.fate != Fate::Unknown).then_some("commits");
    let begin = visit.behavior.steps().any(|step| step.guard.is_immediate).then_some("BEGIN IMMEDIATE");
    commits.into_iter().chain(begin).map(str::to_owned)
}

impl<'a> Recorder<'a> {
    fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        Self {
            family,
            transactions: TransactionReader::new(store, family),
            describer: Describer::new(store),
            names: Names::new(store, family, Spelling::Present),
            earlier_names: Names::new(store, family, Spelling::Earlier),
            file: FileNames::default(),
            in_test_transaction: AttributeNames::new(store, &[IN_TEST_TRANSACTION]),
            unflushed: AttributeNames::new(store, &["causet.db.unflushed"]),
            places: CodePlaces::new(store),
            failures: Failures::new(store),
            databases: Databases::new(store),
        }
    }

    fn handler(&mut self, head: StoredSpan<'_>, version: Version) -> String {
        let names = if version == Version::Two { &mut self.earlier_names } else { &mut self.names };
        without_secrets(&names.of_handler(head).text)
    }

    fn visit(&mut self, head: StoredSpan<'_>, request: &RequestSpans<'_>, version: Version) -> Visit {
        let work = self.transactions.read(request);
        let described = self.describer.describe(&work, &mut self.transactions.statements, version);

        let mut codes = BTreeMap::new();
        for positions in &described.texts {
            // Of a loop after a single statement, the middle one is in the loop.
            let middle = positions[positions.len() / 2];
            let code = self.places.first(work.statements[middle].spans.iter().copied());
            codes.extend(code.map(|code| (Arc::clone(&described.steps[&middle].query.statement), code)));
        }

        let code = self.failures.http_codes(head).find_map(|code| code.try_into().ok());
        let status = code.unwrap_or(if head.has_failed() { 500 } else { 200 });
        let other_calls = self.other_calls(request, version);
        let behavior = match version {
            Version::Three | Version::WithoutBoundaries => described.behavior(status, &work, other_calls),
            Version::Two if self.in_test_transaction.value(head).is_some() && described.steps.len() > 1 => {
                described.behavior_of_version_2(status, &[(0..work.statements.len()).collect()], other_calls)
            }
            Version::Two => described.behavior_of_version_2(status, &shared_transactions(&work), other_calls),
        };

        let unflushed = self.unflushed.text(head);
        let unflushed = unflushed.iter().flat_map(|tables| tables.split(','));
        Visit {
            unflushed: unflushed.map(|table| word(&without_id_words(&table.to_lowercase()))).collect(),
            behavior,
            start: head.start(),
            span: span_ref(head.store(), head.index()),
            code: self.places.first([head].into_iter()),
            codes,
            failed_spans: self.failed_spans(head, request, status),
            ..Visit::default()
        }
    }

    fn other_calls(&mut self, request: &RequestSpans<'_>, version: Version) -> Steps {
        let names = if version == Version::Two { &mut self.earlier_names } else { &mut self.names };
        tally(request.spans.iter().filter_map(|&span| {
            if !names.is_call(span) || self.databases.is_named_by(span) {
                return None;
            }
            let name = word(&names.of_call(span).text);
            let statement =
                Arc::new(Statement { name: self.file.spelling(&name, &name).to_owned(), ..Statement::default() });
            let fails = span.has_failed() && version != Version::Two;
            Some(Step { query: Query { statement, ..Query::default() }, fails, ..Step::default() })
        }))
    }

    /// A 5xx is also an error of the test's own client.
    fn failed_spans(&self, head: StoredSpan<'_>, request: &RequestSpans<'_>, status: u16) -> Vec<usize> {
        let client = self.family.parent(head.index()).map(|parent| head.store().span(parent));
        let client = client.filter(|client| client.kind() == SpanKind::Client && status >= 500);
        let own = request.spans.iter().copied().filter(|span| status >= 500 || self.names.is_call(*span));
        own.chain(client).filter(|span| span.has_failed()).map(|span| span.index()).collect()
    }
}
