//! The spans that a rule by key is about, reduced to what outlives their store.

use super::packed::{KeySightings, PackedSightings, Sighting, SpanKey};
use super::rule::{Demand, KeyedRule};
use crate::matches::Matches;
use crate::replaced::answer_of_all;
use crate::subject::Observed;
use crate::tally::Count;
use causet_checkers::history::Value;
use causet_formats::json_value;
use causet_traces::calls::Family;
use causet_traces::calls::{RequestForest, TreeOrigin};
use causet_traces::causal::before::{ClockEvidence, Moment, SpanTimes};
use causet_traces::causal::lags::LagEvidence;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use causet_traces::conditions::{Attribute, Condition, Names, condition};
use causet_traces::statements::Statements;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use causet_traces::transactions::StatementSpans;
use foldhash::HashMap;
use std::sync::Arc;

/// The spans that meet one condition.
#[derive(Default)]
pub(super) struct Side {
    pub by_key: PackedSightings,
    /// Those that lack a key, a number or a time, and those that may or may not meet it.
    pub unplaced: Count,
    /// Those that may belong to any request.
    pub in_strays: usize,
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
    pub(crate) fn gather(
        rule: &KeyedRule<'_>,
        observed: &Observed<'_>,
        names: &Names<'_>,
    ) -> Result<Self, SyntaxError> {
        let (store, family) = (observed.store, observed.family);
        let mut found = Self::default();
        let subject = condition(rule.subject, names)?;
        let partner = rule.partner.map(|node| partner_condition(node, names, &mut found.absent_name)).transpose()?;

        let mut reader = Reader {
            rule,
            store,
            family,
            forest: observed.forest(),
            times: SpanTimes::new(store, family),
            statements: Statements::new(store),
            transactions: StatementSpans::new(store, family),
            attributes: HashMap::default(),
            texts: HashMap::default(),
            has_columns: false,
            needs_commit: false,
        };
        let is_before = matches!(rule.demand, Demand::Before);
        let mut subjects = reader.select(&subject, partner.as_ref().filter(|_| is_before));
        reader.needs_commit = true;
        let partners = partner.as_ref().map(|partner| reader.select(partner, (!is_before).then_some(&subject)));
        let mut partners = partners.unwrap_or_default();

        if rule.is_by_request() {
            found.partners.in_strays = reader.place_in_requests(&mut subjects, &mut partners, observed);
        } else if is_before {
            // The request of a shared or stray job may be a cause that is still running.
            for selected in &mut subjects.spans {
                let tree = reader.forest.trees()[reader.forest.tree_of(selected.span)];
                selected.sighting.lacks_relatives = reader.forest.sources(reader.forest.tree_of(selected.span)).len()
                    > 0
                    || tree.is_stray && observed.counts_gaps();
            }
        }
        for (side, selection) in [(&mut found.subjects, subjects), (&mut found.partners, partners)] {
            selection.spans.iter().for_each(|selected| side.by_key.add(&selected.key, &selected.sighting));
            side.unplaced = Count::of(store, &selection.unplaced, 0, 0);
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
        found.last.earliest = found.last.earliest.min(observed.until_ns);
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
            ours.in_strays += theirs.in_strays;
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

/// The spans of a store that meet one condition.
#[derive(Default)]
struct Selection {
    spans: Vec<Selected>,
    unplaced: Vec<usize>,
    /// If these are the spans B, by span: its nearest ancestor that is an A.
    ancestors: Vec<Option<u32>>,
}

struct Selected {
    span: usize,
    key: Vec<String>,
    sighting: Sighting,
}

struct Reader<'a> {
    rule: &'a KeyedRule<'a>,
    store: &'a SpanStore,
    family: &'a Family,
    forest: &'a RequestForest,
    times: SpanTimes<'a>,
    statements: Statements,
    transactions: StatementSpans<'a>,
    /// A write that may have had no effect can demand a partner, but can't be one.
    needs_commit: bool,
    attributes: HashMap<&'a str, Option<Attribute>>,
    texts: HashMap<Sym, Arc<str>>,
    has_columns: bool,
}

impl<'a> Reader<'a> {
    /// `earlier`: the condition A, if these are the spans B.
    fn select(&mut self, condition: &Condition, earlier: Option<&Condition>) -> Selection {
        let store = self.store;
        let ancestors = earlier.map(|earlier| self.nearest_ancestors(earlier)).unwrap_or_default();
        let mut selection = Selection { ancestors, ..Selection::default() };

        let summaries = self.family.summaries(store);
        for span in store.iter() {
            // The keys and the times of the spans that a summary has replaced are lost.
            if summaries.of(span.index()).is_some() && answer_of_all(condition, span) != Some(false) {
                selection.unplaced.push(span.index());
                continue;
            }

            let answer = condition.answer(store, span);
            if answer == Some(false) || self.transactions.is_rolled_back(span) || self.is_inner_layer(span, condition) {
                continue;
            }
            let answer = answer.filter(|_| !(self.needs_commit && self.transactions.is_uncommitted(span)));
            match answer.and(self.key(span)).zip(self.sighting(span, &selection.ancestors)) {
                Some((key, sighting)) => selection.spans.push(Selected { span: span.index(), key, sighting }),
                None => selection.unplaced.push(span.index()),
            }
        }
        selection
    }

    /// Gives each request the partners that the trees directly below it have for it, and marks the subjects that may have others.
    /// Returns how many partners may belong to any request.
    fn place_in_requests(&self, subjects: &mut Selection, partners: &mut Selection, observed: &Observed<'_>) -> usize {
        let forest = self.forest;
        let spans = Vec::from_iter(partners.spans.iter().map(|partner| partner.span));
        // The verdict allows for missing spans by their number.
        let matches = Matches::among(&spans, &Observed { missing: observed.missing.map(|_| 0), ..*observed });

        // By tree: its partners, with those of the jobs that it passes its messages on to.
        let mut steps: Vec<Vec<&Selected>> = vec![Vec::new(); forest.trees().len()];
        for partner in &partners.spans {
            let tree = forest.tree_of(partner.span);
            let is_passed_on = forest.trees()[tree].origin == TreeOrigin::OneOfBatch;
            steps[forest.sources(tree).next().filter(|_| is_passed_on).unwrap_or(tree)].push(partner);
        }

        let mut shared = Vec::new();
        let mut listed_below = vec![0_usize; forest.trees().len()];
        for (at, tree) in forest.trees().iter().enumerate().filter(|(at, _)| !steps[*at].is_empty()) {
            let (sightings, count) = self.share_of_each_message(at, &steps[at], &matches);
            let mut senders = Vec::from_iter(forest.above(tree.root as usize).iter().map(|sender| *sender as usize));
            senders.retain(|sender| forest.tree_of(*sender) != at);
            senders.sort_unstable_by_key(|sender| forest.tree_of(*sender));

            for senders in senders.chunk_by(|a, b| forest.tree_of(*a) == forest.tree_of(*b)) {
                let above = senders.iter().flat_map(|sender| [Some(*sender as u32), partners.ancestors[*sender]]);
                let causes = self.span_keys(above.flatten());
                let (span, source) = (senders[0], forest.tree_of(senders[0]));
                listed_below[source] += count;
                for sighting in &sightings {
                    let sighting = Sighting { causes: causes.clone(), ..sighting.clone() };
                    shared.push(Selected { span, key: self.request_key(source), sighting });
                }
            }
        }

        for subject in &mut subjects.spans {
            let tree = forest.tree_of(subject.span);
            let is_unrecorded = forest.trees()[tree].has_unrecorded_sender && forest.sources(tree).len() == 0;
            let may_be_above = matches.most_above(tree) > 0 && (!is_unrecorded || forest.trees()[tree].is_stray);
            subject.sighting.lacks_relatives =
                may_be_above || matches.is_met_by_receive(tree) || matches.most_below(tree) > listed_below[tree];
            subject.sighting.is_pooled = forest.trees()[tree].is_batch();
        }
        for partner in &mut partners.spans {
            let tree = forest.tree_of(partner.span);
            let is_bulk_step = matches.own(tree).len() == 1 && !observed.counts_gaps();
            let tree = forest.trees()[tree];
            partner.sighting.is_pooled = tree.is_batch() && !is_bulk_step;
            partner.sighting.is_optional =
                tree.is_batch() && partner.span != tree.root as usize && observed.counts_gaps();
        }
        partners.spans.append(&mut shared);
        matches.in_strays
    }

    /// What each sender has of the partners of a tree, and how many of them that accounts for. The steps of a batch
    /// become one sighting that starts at any time from the first to the last, so that none is copied for each sender.
    fn share_of_each_message(
        &self,
        at: usize,
        partners: &[&Selected],
        matches: &Matches<'_>,
    ) -> (Vec<Sighting>, usize) {
        let tree = self.forest.trees()[at];
        let is_whole = |partner: &&&Selected| !tree.is_batch() || partner.span == tree.root as usize;
        let bare = |partner: &Selected| Sighting { causes: Box::default(), ..partner.sighting.clone() };
        let mut sightings = Vec::from_iter(partners.iter().filter(is_whole).map(|partner| bare(partner)));
        let mut count = sightings.len();

        let steps = Vec::from_iter(partners.iter().filter(|partner| !is_whole(partner)));
        let starts = || steps.iter().map(|step| step.sighting.moments.start);
        if let Some(first) = steps.iter().min_by_key(|step| step.sighting.moments.start.earliest)
            && starts().all(|start| start.clock == first.sighting.moments.start.clock)
        {
            let mut any = Sighting {
                is_pooled: steps.len() > 1,
                is_optional: !matches.has_step_for_each_message(at),
                ..bare(first)
            };
            any.moments.start.latest = starts().map(|start| start.latest).fold(0, u64::max);
            sightings.push(any);
            count += steps.len();
        }
        (sightings, count)
    }

    /// The key of a rule without `by`.
    fn request_key(&self, tree: usize) -> Vec<String> {
        let tree = self.forest.trees()[tree];
        let root = self.store.span(tree.root as usize);
        let trace = format!("{:032x}", root.trace_id());
        vec![if tree.begins_trace { trace } else { format!("{trace}, span {:016x}", root.id()) }]
    }

    /// Sorted, and each once.
    fn span_keys(&self, spans: impl Iterator<Item = u32>) -> Box<[SpanKey]> {
        let spans = spans.map(|span| self.store.span(span as usize));
        let mut keys = Vec::from_iter(spans.map(|span| SpanKey { trace_id: span.trace_id(), span_id: span.id() }));
        keys.sort_unstable();
        keys.dedup();
        keys.into()
    }

    /// By span: its nearest ancestor that meets a condition. A batch has none, since it has one for each message.
    fn nearest_ancestors(&self, condition: &Condition) -> Vec<Option<u32>> {
        let mut nearest = vec![None; self.store.len()];
        // By span: itself if it matches, or else its nearest ancestor that does.
        let mut inherited: Vec<Option<u32>> = vec![None; self.store.len()];
        for at in self.forest.top_down() {
            let (span, tree) = (self.store.span(at), self.forest.trees()[self.forest.tree_of(at)]);
            if !(tree.is_batch() && tree.root as usize == at) {
                nearest[at] = self.forest.above(at).iter().find_map(|above| inherited[*above as usize]);
            }

            let is_layer =
                || self.is_wrapped(span) && nearest[at].map(|above| above as usize) == self.family.parent(at);
            inherited[at] =
                if condition.meets(self.store, span) && !is_layer() { Some(at as u32) } else { nearest[at] };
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
            return Some(self.request_key(self.forest.tree_of(span.index())));
        }
        rule.by.iter().map(|part| self.field(span, part)).collect()
    }

    /// The first of some attributes or columns that a span has. It is text, so that 7 and "7" are one key.
    fn field(&mut self, span: StoredSpan<'_>, names: &'a str) -> Option<String> {
        let store = self.store;
        names.split('|').map(str::trim).find_map(|name| {
            let attribute = self.attributes.entry(name).or_insert_with(|| Attribute::new(store, name));
            let value = attribute.as_ref().and_then(|attribute| attribute.value(span));
            match value.and_then(|value| value.text(store)) {
                Some(text) if causet_traces::store::before_cut(&text).is_some() => None,
                Some(text) if !text.is_empty() => Some(text.into_owned()),
                _ => self.statements.column_value(span, name).inspect(|_| self.has_columns = true),
            }
        })
    }

    fn sighting(&mut self, span: StoredSpan<'_>, ancestors: &[Option<u32>]) -> Option<Sighting> {
        let demand = self.rule.demand;
        if span.start() == 0 && !matches!(demand, Demand::Unique) {
            return None;
        }
        let value = match demand {
            Demand::Increasing { field } => json_value(&self.field(span, field)?)
                .filter(|value| matches!(value, Value::Int(_) | Value::Float(_) | Value::BigInt(_)))?,
            _ => Value::Nil,
        };

        // A span that handles a message starts after its sender.
        let is_effect = !ancestors.is_empty() && matches!(demand, Demand::LeadsTo { .. });
        let above = if is_effect { self.forest.above(span.index()) } else { &[] };
        let senders = above.iter().copied().filter(|above| self.family.parent(span.index()) != Some(*above as usize));
        let causes = self.span_keys(senders.chain(ancestors.get(span.index()).copied().flatten()));

        Some(Sighting {
            span_id: span.id(),
            service: self.text(span.service()),
            operation: self.text(span.name()),
            moments: self.times.of(span),
            value,
            causes,
            is_pooled: false,
            is_optional: false,
            lacks_relatives: false,
        })
    }

    fn text(&mut self, sym: Sym) -> Arc<str> {
        Arc::clone(self.texts.entry(sym).or_insert_with(|| self.store.text(sym).into()))
    }
}
