//! Turns the statements of a request into accesses.

use super::attributes::{Attributes, is_word};
use crate::coverage::Tally;
use crate::request::{Access, Details, Fate, MAX_DISTANCE, Refusal, Site};
use crate::rows::Overlap;
use crate::value::Value;
use causet_traces::statements::{SlotValue, SqlVerb};
use causet_traces::store::StoredSpan;
use causet_traces::transactions::digest;
use causet_traces::transactions::{DatabaseWork, Layers, TableAccess};
use foldhash::HashMap;
use std::sync::Arc;

/// One execution of a statement.
struct Execution<'a, 'b> {
    head: Option<StoredSpan<'a>>,
    layers: &'b Layers<'a>,
    slots: &'b [SlotValue],
    values: Arc<[Value]>,
    shown_values: Option<Arc<[String]>>,
    shape: u64,
    refusal: Option<Refusal>,
}

pub(super) struct AccessReader<'a> {
    attributes: &'a Attributes,
    shows_values: bool,
    sites: HashMap<u64, Arc<Site>>,
    pub tally: Tally,
}

impl<'a> AccessReader<'a> {
    pub(super) fn new(attributes: &'a Attributes, shows_values: bool) -> Self {
        Self { attributes, shows_values, sites: HashMap::default(), tally: Tally::default() }
    }

    /// The accesses in program order.
    pub(super) fn read(&mut self, head: Option<StoredSpan<'_>>, work: &DatabaseWork<'_>) -> Vec<Access> {
        let head = head.filter(|_| !work.is_outside_request);
        work.statements.iter().for_each(|layers| self.count(layers));

        let mut all: Vec<&TableAccess> = work.accesses.iter().chain(&work.failed).collect();
        all.sort_by_key(|access| access.statement);

        let mut accesses = Vec::with_capacity(all.len());
        for together in all.chunk_by(|one, next| one.statement == next.statement && one.execution == next.execution) {
            let layers = &work.statements[together[0].statement];
            let refusal = self.attributes.refusal(layers);
            if layers.has_failed() && refusal.is_none() {
                continue;
            }

            let slots = &layers.statement.executions[together[0].execution];
            let execution = Execution {
                head,
                layers,
                slots,
                values: slots.iter().map(Value::of).collect(),
                shown_values: self.shows_values.then(|| slots.iter().map(shown).collect()),
                shape: digest(&layers.statement.template.shape),
                refusal,
            };
            accesses.extend(together.iter().map(|access| self.access(access, &execution)));
        }

        roll_back_retried(&mut accesses);
        for write in accesses.iter_mut().filter(|access| access.is_write()) {
            write.is_effective = write.fate.may_survive() && write.has_rows != Some(false);
            self.tally.writes_presumed_rolled_back += u64::from(write.fate == Fate::PresumedRolledBack);
            self.tally.writes_without_request += u64::from(work.is_outside_request && write.is_effective);
        }
        accesses
    }

    fn count(&mut self, layers: &Layers<'_>) {
        let template = &layers.statement.template;
        self.tally.statements += 1;

        let is_timed = layers.driver().is_timed();
        if (template.is_unreadable() || !is_timed) && !layers.has_failed() {
            let note = if is_timed { "" } else { "(without a start or an end) " };
            *self.tally.unparsed.entry(format!("{note}{}", template.shape)).or_default() += 1;
            self.tally.unparsed_writes += u64::from(template.may_write());
        }
    }

    fn access(&mut self, access: &TableAccess, execution: &Execution<'_, '_>) -> Access {
        let span = execution.layers.driver();
        let details = Details {
            returned_ids: access
                .owns_result
                .then(|| self.attributes.returned_ids(execution.layers, &access.used))
                .flatten(),
            shown_values: execution.shown_values.clone().unwrap_or_default(),
        };

        let TableAccess { end, horizon, has_rows, transaction, isolation, fate, is_locked, is_watched, .. } = *access;
        Access {
            site: self.site(access, execution),
            span_id: span.id(),
            start: span.start(),
            values: Arc::clone(&execution.values),
            details: (details.returned_ids.is_some() || self.shows_values).then(|| Box::new(details)),
            end,
            horizon,
            earliest_horizon: access.earliest_horizon,
            visible_by: access.visible_by,
            is_in_transaction: access.is_in_transaction,
            refusal: execution.refusal,
            is_effective: execution.refusal.is_none(),
            has_rows,
            transaction,
            isolation,
            fate,
            is_locked,
            is_watched,
        }
    }

    fn site(&mut self, access: &TableAccess, execution: &Execution<'_, '_>) -> Arc<Site> {
        let Execution { head, layers, slots, shape, .. } = *execution;
        let TableAccess { ref used, table, table_in_namespace, server, engine, .. } = *access;
        let template = &layers.statement.template;

        let key = used.conditions.first().filter(|_| template.is_key_value).and_then(|key| key.operands[0].text(slots));
        let pattern =
            key.map(|key| key_pattern(key, &head.map(|head| self.attributes.route(head)).unwrap_or_default()));
        let code = self.attributes.places.first(layers.spans.iter().copied().chain(head));

        let scope = layers.driver().store().text(layers.driver().scope().name);
        let namespace = self.attributes.namespace(layers);

        let known = self.sites.entry(digest((
            Arc::as_ptr(used),
            table,
            &namespace,
            table_in_namespace,
            server,
            scope,
            &pattern,
            &code,
        )));
        Arc::clone(known.or_insert_with(|| {
            let object = pattern.unwrap_or_else(|| used.table.clone());
            Arc::new(Site {
                template: Arc::clone(template),
                used: Arc::clone(used),
                shape,
                table,
                server,
                recorded_table: table,
                namespace: namespace.into_owned(),
                table_in_namespace,
                engine,
                scope: scope.to_owned(),
                object,
                code,
            })
        }))
    }
}

/// The namespace of a key: `lock:report:17` becomes `lock:report:*`. By convention the part before the first colon is no value.
/// Any other may be private, unless the route of the request has it too.
fn key_pattern(key: &str, route: &str) -> String {
    const MIN_LETTERS: usize = 3;
    let route = route.to_lowercase();

    // Django's cache puts an empty prefix and a version first.
    let parts = key.split_inclusive(':').skip(if key.starts_with(':') { 2 } else { 0 });
    let mut pattern = String::new();
    for part in parts {
        let name = part.trim_end_matches(':');
        let is_in_route = name.len() >= MIN_LETTERS && route.contains(&name.to_lowercase());
        let is_prefix = pattern.is_empty() && part.ends_with(':');
        if !is_word(name) || !(is_prefix || is_in_route) {
            return pattern + "*";
        }
        pattern += part;
    }
    pattern
}

fn shown(value: &SlotValue) -> String {
    match value {
        SlotValue::Unknown => "?".to_owned(),
        SlotValue::Null => "NULL".to_owned(),
        SlotValue::Text(text) => text.clone(),
        SlotValue::List(items) => format!("[{}]", items.iter().map(shown).collect::<Vec<_>>().join(", ")),
    }
}

/// Where commits have no spans, a request that repeats a read and the write right after it has retried a failed commit.
fn roll_back_retried(accesses: &mut [Access]) {
    for at in 1..accesses.len() {
        let [read, write, rest @ ..] = &accesses[at - 1..] else { continue };
        if read.is_write() || !write.is_write() || write.fate != Fate::NotRecorded {
            continue;
        }

        let is_same_row = |again: &Access| {
            write.repeats(again) || write.verb() != SqlVerb::Insert && write.meets(again) == Overlap::Certain
        };
        let mut pairs = rest.windows(2).take(MAX_DISTANCE);
        if pairs.any(|pair| pair[0].repeats(read) && pair[1].is_like(write) && is_same_row(&pair[1])) {
            accesses[at].fate = Fate::PresumedRolledBack;
        }
    }
}
