//! The spans that a rule by key is about, reduced to what outlives their store.

use super::packed::{KeySightings, PackedSightings, Sighting, SpanKey};
use super::rule::{Demand, KeyedRule};
use crate::calls::{Family, JobOrigins};
use crate::causal::before::{ClockEvidence, Moment, SpanTimes};
use crate::causal::lags::LagEvidence;
use crate::conditions::syntax::{Node, NodeKind, SyntaxError};
use crate::conditions::{Condition, Names, attribute, condition};
use crate::formats::json_value;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use crate::tally::Count;
use causet_checkers::history::Value;
use causet_traces::statements::Statements;
use causet_traces::transactions::StatementSpans;
use foldhash::{HashMap, HashSet};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The spans that meet one condition.
#[derive(Default)]
pub(super) struct Side {
    pub by_key: PackedSightings,
    /// Those that lack a key, a number or a time, and those that may or may not meet it.
    pub unplaced: Count,
    /// Whether some are at the end of a chain of jobs that is too long to follow.
    pub has_long_chain: bool,
}

#[derive(Default)]
pub(crate) struct Sightings {
    pub(super) subjects: Side,
    pub(super) partners: Side,
    pub(super) clocks: ClockEvidence,
    /// Only for a deadline.
    pub(super) lags: LagEvidence,
    /// The first start of any span.
    first_ns: Option<u64>,
    /// The last moment of any span.
    pub(super) last: Moment,
    /// Whether values come from statements, which makes them private.
    pub(super) has_columns: bool,
    /// The error for a name of partners that no span has.
    pub(super) absent_name: Option<SyntaxError>,
}

impl Sightings {
    /// O(spans + sightings · log keys).
    pub(crate) fn gather(rule: &KeyedRule<'_>, family: &Family, names: &Names<'_>) -> Result<Self, SyntaxError> {
        let store = names.store;
        let mut found = Self::default();
        let subject = condition(rule.subject, names)?;
        let partner = rule.partner.map(|node| partner_condition(node, names, &mut found.absent_name)).transpose()?;

        let mut reader = Reader {
            rule,
            store,
            family,
            times: SpanTimes::new(store, family),
            statements: Statements::new(store),
            transactions: StatementSpans::new(store, family),
            attributes: HashMap::default(),
            texts: HashMap::default(),
            has_columns: false,
            needs_commit: false,
        };
        let is_before = matches!(rule.demand, Demand::Before);
        found.subjects = reader.side(&subject, partner.as_ref().filter(|_| is_before));
        if let Some(partner) = &partner {
            reader.needs_commit = true;
            found.partners = reader.side(partner, Some(&subject).filter(|_| !is_before));
        }

        found.has_columns = reader.has_columns;
        found.clocks = reader.times.evidence();
        if matches!(rule.demand, Demand::LeadsTo { .. }) {
            found.lags = LagEvidence::of(store, family, &reader.times);
        }
        found.first_ns = store.iter().map(StoredSpan::start).filter(|start| *start > 0).min();
        found.last = store
            .iter()
            .map(|span| reader.times.end(span))
            .max_by_key(|end| (end.earliest, end.clock))
            .unwrap_or_default();
        Ok(found)
    }

    /// Until this time, the partner that precedes a subject may be older than the recording: for another key it came that long before.
    pub(super) fn lead_in_end_ns(&self) -> u64 {
        let leads = self.subjects.by_key.each_key().filter_map(|KeySightings { key, spans: subjects }| {
            let subject = subjects.iter().map(|span| span.moments.start.earliest).min()?;
            subject.checked_sub(self.partners.by_key.of_key(&key).iter().map(|span| span.moments.start.earliest).min()?)
        });
        self.first_ns.unwrap_or(0).saturating_add(leads.max().unwrap_or(0))
    }

    pub(crate) fn merge(&mut self, other: Self) {
        for (ours, theirs) in [(&mut self.subjects, other.subjects), (&mut self.partners, other.partners)] {
            ours.unplaced.merge(theirs.unplaced);
            ours.has_long_chain |= theirs.has_long_chain;
            ours.by_key.merge(theirs.by_key);
        }
        self.clocks.merge(other.clocks);
        self.lags.merge(other.lags);
        self.first_ns = self.first_ns.into_iter().chain(other.first_ns).min();
        self.last = std::cmp::max_by_key(self.last, other.last, |end| (end.earliest, end.clock));
        self.has_columns |= other.has_columns;
        self.absent_name = self.absent_name.take().or(other.absent_name);
    }
}

/// The key of a rule without `by`.
fn trace_key(trace_id: u128) -> Vec<String> {
    vec![format!("{trace_id:032x}")]
}

/// Elsewhere an unknown name is an error. But a compensation that never runs is the very fault that a rule looks for.
fn partner_condition(
    node: &Node,
    names: &Names<'_>,
    absent: &mut Option<SyntaxError>,
) -> Result<Condition, SyntaxError> {
    match &node.kind {
        NodeKind::Or(parts) => parts
            .iter()
            .map(|part| partner_condition(part, names, absent))
            .collect::<Result<_, _>>()
            .map(Condition::Any),
        NodeKind::Text(name) if names.operation(name, node.at).is_err() && names.service(name, node.at).is_err() => {
            *absent = names.either(name, node.at).err();
            Ok(Condition::Any(Vec::new()))
        }
        _ => condition(node, names),
    }
}

struct Reader<'a> {
    rule: &'a KeyedRule<'a>,
    store: &'a SpanStore,
    family: &'a Family,
    times: SpanTimes<'a>,
    statements: Statements,
    transactions: StatementSpans<'a>,
    /// A write that may have had no effect can demand a partner, but can't be one.
    needs_commit: bool,
    attributes: HashMap<&'a str, Option<Sym>>,
    texts: HashMap<Sym, Arc<str>>,
    has_columns: bool,
}

impl<'a> Reader<'a> {
    /// `earlier`: the condition A, if these are the spans B.
    fn side(&mut self, condition: &Condition, earlier: Option<&Condition>) -> Side {
        let store = self.store;
        let ancestors = earlier.map(|earlier| self.nearest_ancestors(earlier));
        let mut side = Side::default();
        let mut unplaced = Vec::new();

        for span in store.iter() {
            let answer = condition.answer(store, span);
            if answer == Some(false) || self.transactions.is_rolled_back(span) || self.is_inner_layer(span, condition) {
                continue;
            }
            let answer = answer.filter(|_| !(self.needs_commit && self.transactions.is_uncommitted(span)));
            match answer.and(self.key(span)).zip(self.sighting(span, ancestors.as_deref())) {
                Some((key, sighting)) => {
                    side.by_key.add(&key, &sighting);
                    if let Some(ancestors) = ancestors.as_deref().filter(|_| self.rule.follows_messages()) {
                        self.add_to_origins(span, &sighting, ancestors, &mut side);
                    }
                }
                None => unplaced.push(span.index()),
            }
        }
        side.unplaced = Count::of(store, &unplaced, 0, 0);
        side
    }

    /// A B in a linked job also counts for each trace that led to that job.
    fn add_to_origins(&self, span: StoredSpan<'_>, sighting: &Sighting, ancestors: &[u64], side: &mut Side) {
        let Some(jobs) = self.family.continuations(self.store) else { return };
        let Some(job) = jobs.job_of(span.index() as u32) else { return };
        let origins = jobs.preceding(job, JobOrigins::MAX_MESSAGES, &mut HashSet::default());
        side.has_long_chain |= origins.is_cut;

        let mut causes: BTreeMap<u128, Vec<SpanKey>> = BTreeMap::new();
        let senders = origins.senders.iter().map(|sender| self.store.span(*sender as usize));
        for sender in senders.filter(|sender| sender.trace() != span.trace()) {
            let trace_id = sender.trace_id();
            let ids = [sender.id(), ancestors[sender.index()]].into_iter().filter(|id| *id != 0);
            causes.entry(trace_id).or_default().extend(ids.map(|span_id| SpanKey { trace_id, span_id }));
        }

        let bare = Sighting { causes: Box::default(), ..sighting.clone() };
        for (trace_id, mut causes) in causes {
            causes.sort_unstable();
            causes.dedup();
            side.by_key.add(&trace_key(trace_id), &Sighting { causes: causes.into(), ..bare.clone() });
        }
    }

    /// By span: the id of its nearest ancestor that meets a condition, or 0.
    fn nearest_ancestors(&self, condition: &Condition) -> Vec<u64> {
        let mut nearest = vec![0; self.store.len()];
        let mut todo: Vec<usize> = (0..self.store.len()).filter(|span| self.family.parent(*span).is_none()).collect();
        while let Some(parent) = todo.pop() {
            let span = self.store.span(parent);
            let is_match =
                condition.meets(self.store, span) && !(self.is_wrapped(span) && nearest[parent] == span.parent());
            let inherited = if is_match { span.id() } else { nearest[parent] };
            for &child in self.family.children(parent) {
                nearest[child as usize] = inherited;
                todo.push(child as usize);
            }
        }
        nearest
    }

    /// Whether a span records the same call as its parent, as a driver does below its library, and a server below its client.
    fn is_wrapped(&self, span: StoredSpan<'_>) -> bool {
        let Some(parent) = self.family.parent(span.index()).map(|parent| self.store.span(parent)) else { return false };
        let siblings = self.family.children(parent.index()).iter().map(|&child| self.store.span(child as usize));
        let is_layer = matches!(span.kind(), SpanKind::Client | SpanKind::Producer)
            && parent.kind() == span.kind()
            && parent.process() == span.process();
        let is_other_end = span.kind() == SpanKind::Server && parent.kind() == SpanKind::Client;
        (is_layer || is_other_end) && siblings.filter(|sibling| sibling.kind() == span.kind()).nth(1).is_none()
    }

    /// Whether another span of the same call counts in its place.
    fn is_inner_layer(&mut self, span: StoredSpan<'_>, condition: &Condition) -> bool {
        let store = self.store;
        let parent =
            self.family.parent(span.index()).filter(|_| self.is_wrapped(span)).map(|parent| store.span(parent));
        let outer = parent.or_else(|| self.transactions.outer_sibling(span));
        outer.is_some_and(|outer| condition.meets(store, outer) && self.key(outer) == self.key(span))
    }

    fn key(&mut self, span: StoredSpan<'_>) -> Option<Vec<String>> {
        let rule = self.rule;
        if rule.by.is_empty() {
            return Some(trace_key(span.trace_id()));
        }
        rule.by.iter().map(|part| self.field(span, part)).collect()
    }

    /// The first of some attributes or columns that a span has. It is text, so that 7 and "7" are one key.
    fn field(&mut self, span: StoredSpan<'_>, names: &'a str) -> Option<String> {
        let store = self.store;
        names.split('|').map(str::trim).find_map(|name| {
            let key = *self.attributes.entry(name).or_insert_with(|| store.key(name));
            match key.and_then(|key| attribute(store, span, key)) {
                Some(Any::Str(text)) if text != Sym::EMPTY => Some(store.text(text).to_owned()),
                Some(Any::Int(number)) => Some(number.to_string()),
                Some(Any::Double(number)) => Some(number.to_string()),
                Some(Any::Bool(flag)) => Some(flag.to_string()),
                _ => self.statements.column_value(span, name).inspect(|_| self.has_columns = true),
            }
        })
    }

    fn sighting(&mut self, span: StoredSpan<'_>, ancestors: Option<&[u64]>) -> Option<Sighting> {
        let demand = self.rule.demand;
        if span.start() == 0 && !matches!(demand, Demand::Unique) {
            return None;
        }
        let value = match demand {
            Demand::Increasing { field } => json_value(&self.field(span, field)?)
                .filter(|value| matches!(value, Value::Int(_) | Value::Float(_) | Value::BigInt(_)))?,
            _ => Value::Nil,
        };

        let ancestor = ancestors.map(|ancestors| ancestors[span.index()]).filter(|id| *id != 0);
        let ancestor = ancestor.map(|span_id| SpanKey { trace_id: span.trace_id(), span_id });
        let links = span.links().filter(|_| ancestors.is_some() && matches!(demand, Demand::LeadsTo { .. }));
        let mut causes: Vec<SpanKey> =
            links.map(|link| SpanKey { trace_id: link.trace_id, span_id: link.span_id }).chain(ancestor).collect();
        causes.sort_unstable();
        causes.dedup();

        Some(Sighting {
            span_id: span.id(),
            service: self.text(span.service()),
            operation: self.text(span.name()),
            moments: self.times.of(span),
            value,
            causes: causes.into(),
        })
    }

    fn text(&mut self, sym: Sym) -> Arc<str> {
        Arc::clone(self.texts.entry(sym).or_insert_with(|| self.store.text(sym).into()))
    }
}
