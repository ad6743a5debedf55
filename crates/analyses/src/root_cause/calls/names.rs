//! The names of operations and peers, as symbols. Their texts are compared across stores.

use super::ladder::{Footing, Rungs, climb};
use super::setting::Setting;
use causet_traces::calls::{Classes, Databases, Family};
use causet_traces::statements::summary;
use causet_traces::store::{MoreStrings, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::fast::RandomState;
use foldhash::{HashMap, HashSet};
use indexmap::IndexSet;
use std::borrow::Cow;

/// The roles of spans.
const INNER_SPANS: &str = "other spans";
const CALLS: &str = "other calls";
const OPERATIONS: &str = "other operations";

/// The other side of a call, as the caller names it; empty if it does not.
#[derive(Clone, Copy, Default)]
pub(crate) struct Peer {
    /// With the port.
    pub address: Sym,
    /// For reports: with the port only if the host does not say enough.
    pub name: Sym,
}

/// What the spans of one class do.
#[derive(Clone, Copy)]
struct Work {
    /// At the finest rung.
    exact: Sym,
    compared: Sym,
    /// The name of the spans, unless these are pooled too.
    span_name: Sym,
    peer: Peer,
}

/// The names of a store.
pub(crate) struct Names<'a> {
    strings: MoreStrings<'a>,
    /// The groups of spans with the same rungs, and their sizes.
    pub groups: Vec<(Rungs<Cow<'a, str>>, u64)>,
    /// By class.
    works: Vec<Work>,
    classes: &'a Classes,
}

/// The last rung.
fn role(calls: &Family, span: StoredSpan<'_>) -> &'static str {
    match span.kind() {
        _ if calls.is_inner(span) => INNER_SPANS,
        SpanKind::Client | SpanKind::Producer => CALLS,
        _ => OPERATIONS,
    }
}

/// Whether a name stands for spans that have only their role in common.
pub(crate) fn is_mixture(name: &str) -> bool {
    let footing = Footing::parse("", name);
    footing.is_pool && [INNER_SPANS, CALLS, OPERATIONS].contains(&footing.name)
}

fn rungs<'a>(family: &'a Family, databases: &Databases, span: StoredSpan<'a>) -> Rungs<Cow<'a, str>> {
    let (name, label) = (span.name_text(), family.works(span.store()).label(span));
    let exact = if label.is_empty() { name } else { label };
    let summary = databases
        .runs_statement(span)
        .then(|| summary(exact, span.store().text(databases.named_system(span))))
        .flatten()
        .map_or(exact.into(), Cow::Owned);
    (span.service_text().into(), [exact.into(), summary, name.into(), role(family.reduced(span.store()), span).into()])
}

impl<'a> Names<'a> {
    /// `familiar` are the operations of the reference. O(spans).
    pub(crate) fn new(
        store: &'a SpanStore,
        family: &'a Family,
        known: Option<&Setting<Sym>>,
        familiar: &HashSet<Footing<'_>>,
    ) -> Self {
        let (labels, calls, databases) = (family.works(store), family.reduced(store), Databases::new(store));
        let classes = family.table(store).classes();
        let mut sizes = vec![0; classes.count()];
        store.iter().for_each(|span| sizes[classes.of(span)] += 1);

        let mut numbers = HashMap::default();
        let mut groups = Vec::new();
        let mut group_of_class = Vec::with_capacity(sizes.len());
        for (span, size) in classes.firsts(store).zip(sizes) {
            let group = *numbers
                .entry((span.service(), span.name(), labels.number(span), role(calls, span)))
                .or_insert(groups.len());
            if group == groups.len() {
                groups.push((rungs(family, &databases, span), 0));
            }
            groups[group].1 += size;
            group_of_class.push(group);
        }

        let own: Vec<_> = groups
            .iter()
            .map(|((service, names), count)| ((&**service, names.each_ref().map(|name| &**name)), *count))
            .collect();
        let footings = match known {
            None => climb(&own, familiar),
            Some(known) => {
                let all: HashMap<_, _> = known.footings().collect();
                own.iter()
                    .map(|(rungs, _)| all.get(rungs).copied().unwrap_or(Footing::parse(rungs.0, rungs.1[0])))
                    .collect()
            }
        };
        let pools: IndexSet<Footing<'_>, RandomState> = footings.iter().copied().filter(|of| of.is_pool).collect();
        let pool_texts: Vec<String> = pools.iter().map(|pool| pool.text()).collect();

        let addresses = family.addresses(store);
        let elsewhere = known.iter().flat_map(|known| known.reached.keys()).map(|call| store.text(call.peer));
        let of_peers =
            addresses.texts().iter().zip(addresses.names(elsewhere)).flat_map(|(address, name)| [&**address, name]);
        let texts: Vec<&str> = labels.labels().iter().chain(&pool_texts).map(String::as_str).chain(of_peers).collect();
        let (strings, symbols) = MoreStrings::new(store.strings(), &texts);
        let (of_labels, rest) = symbols.split_at(labels.labels().len());
        let (of_pools, of_peers) = rest.split_at(pools.len());

        let works = classes.firsts(store).zip(group_of_class).map(|(span, group)| {
            let (label, address, footing) = (labels.number(span), addresses.number(span), footings[group]);
            let exact = if label == 0 { span.name() } else { of_labels[label] };
            let compared = pools.get_index_of(&footing).map_or(exact, |pool| of_pools[pool]);
            let span_name = if footing.name == role(calls, span) { compared } else { span.name() };
            Work {
                exact,
                compared,
                span_name,
                peer: Peer { address: of_peers[2 * address], name: of_peers[2 * address + 1] },
            }
        });
        let works = works.collect();
        Self { strings, groups, works, classes }
    }

    /// The text of one of these symbols, or of one of the store.
    pub(crate) fn text(&self, sym: Sym) -> &str {
        self.strings.get(sym)
    }

    /// The symbol of some work, if a span does it.
    pub(crate) fn find(&self, work: &str) -> Option<Sym> {
        self.works.iter().map(|of| of.compared).find(|sym| self.text(*sym) == work)
    }

    #[inline]
    fn of(&self, span: StoredSpan<'_>) -> Work {
        self.works[self.classes.of(span)]
    }

    /// What a span does, at the rung at which it is compared.
    #[inline]
    pub(crate) fn work(&self, span: StoredSpan<'_>) -> Sym {
        self.of(span).compared
    }

    /// What a span does, whatever other spans there are.
    pub(crate) fn exact(&self, span: StoredSpan<'_>) -> Sym {
        self.of(span).exact
    }

    pub(crate) fn span_name(&self, span: StoredSpan<'_>) -> Sym {
        self.of(span).span_name
    }

    #[inline]
    pub(crate) fn peer(&self, span: StoredSpan<'_>) -> Peer {
        self.of(span).peer
    }
}
