//! Turns spans into the visits of tests. Statements outside of a request, such as those of fixtures, are passed over.

use super::{Behavior, Extent, Repeats, Statement, TestRuns, Visit};
use crate::calls::{Databases, Failures, Family};
use crate::causal::span_ref;
use crate::compare::structure::Visits;
use crate::compare::structure::names::{Names, incomplete_traces, is_served, one_line, without_ids};
use crate::outcome::fingerprint;
use crate::statements::{SqlVerb, StatementStep, Template, summary};
use crate::store::{SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_traces::private::masked_name;
use causet_traces::transactions::{
    AttributeNames, CodePlaces, DatabaseWork, RequestSpans, TransactionReader, requests_of,
};
use foldhash::HashMap;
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
        let is_masked = masked_name(&name) != name;
        Some(if is_masked { format!("{} ({:.6})", one_line(&name), fingerprint(&[&name])) } else { one_line(&name) })
    }
}

struct Recorder<'a> {
    transactions: TransactionReader<'a>,
    names: Names<'a>,
    places: CodePlaces,
    failures: Failures,
    databases: Databases,
    /// The reader keeps its templates, so their addresses stay unique.
    described: HashMap<*const Template, Option<Arc<Statement>>>,
}

impl TestRuns {
    /// The attribute with the name of a test.
    pub const NAME_KEY: &str = "test.case.name";

    /// The visits in all traces of a store.
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let tests = TestNames::new(store, family);
        let is_incomplete = incomplete_traces(store, family);
        let mut recorder = Recorder {
            transactions: TransactionReader::new(store, family),
            names: Names::new(store, family),
            places: CodePlaces::new(store),
            failures: Failures::new(store),
            databases: Databases::new(store),
            described: HashMap::default(),
        };

        let mut runs = Self::default();
        let traces = family.by_trace().iter().map(|trace| trace.iter().map(|&span| store.span(span as usize)));
        for request in traces.flat_map(|spans| requests_of(spans, family)) {
            let Some(head) = request.head.filter(|head| is_served(*head)) else { continue };
            let Some(test) = tests.of(head) else {
                runs.unnamed += 1;
                continue;
            };

            let visit = Visit { is_incomplete: is_incomplete[head.trace()], ..recorder.visit(head, &request) };
            let handler = recorder.names.of_handler(head).text.to_string();
            runs.tests.entry(test).or_default().entry(handler).or_default().push(visit);
        }

        runs.tests
            .values_mut()
            .flat_map(BTreeMap::values_mut)
            .for_each(|visits| visits.order_by_key(|visit| visit.start));
        runs
    }
}

impl Recorder<'_> {
    fn visit(&mut self, head: StoredSpan<'_>, request: &RequestSpans<'_>) -> Visit {
        let work = self.transactions.read(request);
        let mut calls = Vec::new();
        let mut codes = BTreeMap::new();

        let mut by_text: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for layers in &work.statements {
            by_text.entry(&layers.statement.template.shape).or_default().push(layers);
        }
        let mut repeats: Vec<_> = by_text.into_values().collect();
        repeats.order_by_key(Vec::len);
        for repeated in repeats {
            // Of a loop after a single statement, the middle one is in the loop.
            let layers = repeated[repeated.len() / 2];
            let Some(mut statement) = self.describe(&layers.statement.template) else { continue };
            if !statement.sets.is_empty() {
                statement = Arc::new(Statement { extent: extent(&statement, &work), ..(*statement).clone() });
            }
            codes.extend(self.places.first(layers.spans.iter().copied()).map(|code| (Arc::clone(&statement), code)));
            calls.push(Repeats { statement, times: repeated.len() as u64 });
        }

        let mut other_calls: BTreeMap<String, u64> = BTreeMap::new();
        for &span in &request.spans {
            if self.names.is_call(span) && !self.databases.is_named_by(span) {
                *other_calls.entry(word(&self.names.of_call(span).text)).or_default() += 1;
            }
        }
        for (name, times) in other_calls {
            calls.push(Repeats { statement: Arc::new(Statement { name, ..Statement::default() }), times });
        }
        calls.order_by_key(Repeats::clone);

        let code = self.failures.http_codes(head).find_map(|code| code.try_into().ok());
        let status = code.unwrap_or(if head.has_failed() { 500 } else { 200 });
        Visit {
            behavior: Behavior { status, calls, transactions: self.transactions_of(&work) },
            start: head.start(),
            span: span_ref(head.store(), head.index()),
            code: self.places.first([head].into_iter()),
            codes,
            is_incomplete: false,
        }
    }

    /// A transaction of one statement does what that statement would do alone.
    fn transactions_of(&mut self, work: &DatabaseWork<'_>) -> BTreeSet<BTreeSet<String>> {
        let mut members: BTreeMap<u32, BTreeSet<usize>> = BTreeMap::new();
        for access in work.accesses.iter().filter(|access| access.is_in_transaction) {
            members.entry(access.transaction).or_default().insert(access.statement);
        }

        let mut transactions = BTreeSet::new();
        for positions in members.values().filter(|positions| positions.len() > 1) {
            let statements = positions.iter().filter_map(|at| self.describe(&work.statements[*at].statement.template));
            let protected = statements.filter(|statement| statement.is_write() || statement.locks);
            transactions.insert(protected.map(|statement| statement.name.clone()).collect());
        }
        transactions.remove(&BTreeSet::new());
        transactions
    }

    fn describe(&mut self, template: &Arc<Template>) -> Option<Arc<Statement>> {
        self.described.entry(Arc::as_ptr(template)).or_insert_with(|| described(template).map(Arc::new)).clone()
    }
}

/// `None` if it only controls the transaction or the session.
fn described(template: &Template) -> Option<Statement> {
    let takes_lock =
        template.steps.iter().any(|step| matches!(step, StatementStep::Lock { .. } | StatementStep::Watch));
    let locks = takes_lock || template.table_uses().any(|used| used.locks);
    let by_tokens = word(&summary(&template.shape, "").unwrap_or_default());
    if template.is_unreadable() || template.is_key_value {
        let unparsed = (!template.is_key_value).then(|| fingerprint(&[&template.shape]));
        return Some(Statement { name: by_tokens, locks, unparsed, ..Statement::default() });
    }

    // The tokens name the first table of the outermost query, unless that is a common table expression.
    let named = by_tokens.rsplit([' ', '.']).next().unwrap_or_default().to_lowercase();
    let Some(main) = template.table_uses().min_by_key(|used| (used.verb == SqlVerb::Select, used.table != named))
    else {
        return takes_lock.then(|| Statement { name: "LOCK".to_owned(), locks, ..Statement::default() });
    };

    let mut filters = BTreeSet::new();
    for used in template.table_uses() {
        let table = if used.table == main.table { String::new() } else { format!("{}.", used.table) };
        filters.extend(used.filters.iter().map(|filter| word(&format!("{table}{filter}"))));
    }
    let assignments = main.assignments.iter().filter(|_| main.verb == SqlVerb::Update);
    Some(Statement {
        name: format!("{} {}", main.verb.keyword(), word(&without_ids(&main.table))),
        filters,
        is_atomic: assignments.clone().any(|assignment| assignment.value.is_relative()),
        sets: assignments.map(|assignment| word(&assignment.column)).collect(),
        locks,
        ..Statement::default()
    })
}

/// Compares an update with the widest read of its table. An ORM omits a few columns, such as generated ones.
fn extent(update: &Statement, work: &DatabaseWork<'_>) -> Extent {
    let reads = work.accesses.iter().filter(|access| access.used.table == update.table());
    let loads = reads.map(|read| &read.used.projected.names).filter(|columns| update.sets.is_subset(columns));
    let Some(loaded) =
        loads.filter(|columns| !columns.is_disjoint(&update.filters)).max_by_key(|columns| columns.len())
    else {
        return Extent::Unknown;
    };

    let written = loaded.iter().filter(|column| update.sets.contains(*column) || update.filters.contains(*column));
    if (Visits { some: written.count() as u64, all: loaded.len() as u64 }).is_usual() {
        Extent::Whole
    } else {
        Extent::Part
    }
}

/// A name without the separators of the file.
fn word(name: &str) -> String {
    one_line(&name.replace([';', ','], " "))
}
