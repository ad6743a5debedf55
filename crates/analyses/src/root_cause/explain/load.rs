//! Who brought the load: an operation, or the value of an attribute such as a tenant, that takes much of a suspect's time since
//! the onset, and was rare before.

use crate::change::CHANCE;
use crate::root_cause::calls::Calls;
use crate::root_cause::cause::Remark;
use crate::root_cause::significance::MIN_REQUESTS;
use causet_report::outcome::Quotation;
use causet_report::statistics::chance_of_rise;
use causet_traces::store::{Any, SpanKind, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of traces that are read.
const MAX_TRACES: usize = 4000;

/// Requests, before the onset and since.
#[derive(Clone, Copy, Default)]
struct Load {
    requests: [usize; 2],
    /// At the suspect, since the onset.
    ns: u64,
}

impl Load {
    fn add(&mut self, is_since: bool, ns: u64) {
        self.requests[usize::from(is_since)] += 1;
        self.ns = self.ns.saturating_add(if is_since { ns } else { 0 });
    }

    /// Whether its share of the requests has doubled, not by chance, and it takes a good part of the time.
    fn is_new(self, all: Self) -> bool {
        let [before, since] = [0, 1].map(|side| self.requests[side] as f64 / all.requests[side].max(1) as f64);
        let [earlier, later] = [0, 1].map(|side| (self.requests[side] as u64, all.requests[side] as u64));
        self.requests[1] >= MIN_REQUESTS
            && chance_of_rise(earlier, later) < CHANCE
            && since >= 2.0 * before
            && self.ns > all.ns / 3
    }
}

/// The new load that explains why a service is slow, if there is any. `is_now` selects the traces of the incident.
pub(crate) fn newcomer(
    calls: &Calls<'_>,
    service: &str,
    onset_ns: u64,
    is_now: impl Fn(usize) -> bool,
) -> Option<Remark> {
    let (mut all, mut by_operation, mut by_value) = (Load::default(), BTreeMap::new(), BTreeMap::new());
    let (mut first_ns, mut last_ns) = (onset_ns, onset_ns);
    let mut keys_of_successes = BTreeSet::new();
    let step = calls.store.traces().len().div_ceil(MAX_TRACES).max(1);
    for root in calls.family.requests(calls.store).step_by(step) {
        let is_since = root.start() >= onset_ns;
        let spans = calls.family.by_trace().of(root.trace() as u32).iter().map(|span| calls.store.span(*span as usize));
        let is_there = |span: &StoredSpan<'_>| match span.kind() {
            SpanKind::Client | SpanKind::Producer => {
                calls.names.text(calls.names.peer(*span).name) == service && calls.callee(*span).is_none()
            }
            _ => span.service_text() == service,
        };
        let there: Vec<StoredSpan<'_>> = spans.filter(is_there).collect();
        if there.is_empty() || is_since && !is_now(root.trace()) {
            continue;
        }
        let first_visit =
            there.iter().copied().filter(|span| span.service_text() == service).min_by_key(|span| span.start());
        let ns = there.iter().map(|span| calls.account.busy(*span)).fold(0, u64::saturating_add);
        all.add(is_since, ns);
        first_ns = first_ns.min(root.start());
        last_ns = last_ns.max(root.start());
        by_operation
            .entry(calls.names.text(calls.request_name(first_visit.unwrap_or(root))))
            .or_insert_with(Load::default)
            .add(is_since, ns);
        let visits = there.iter().copied().filter(|span| span.service_text() == service).chain([root]);
        let successes = visits.clone().filter(|visit| !calls.family.has_failed(*visit));
        keys_of_successes.extend(successes.flat_map(|visit| values(calls, visit)).map(|[key, _]| key));
        for value in visits.flat_map(|visit| values(calls, visit)).collect::<BTreeSet<_>>() {
            by_value.entry(value).or_insert_with(Load::default).add(is_since, ns);
        }
    }

    // If traffic has fallen by more than chance, nobody has brought load.
    let expected = all.requests[0] as f64 * (last_ns - onset_ns) as f64 / (onset_ns - first_ns).max(1) as f64;
    if all.requests[0] < MIN_REQUESTS || (all.requests[1] as f64) < expected - 2.0 * expected.sqrt() {
        return None;
    }
    // An attribute that only failures have describes their error.
    by_value.retain(|[key, _], _| keys_of_successes.contains(key));
    // A value that all requests have since the onset only labels the period, unless there are many more of them.
    by_value.retain(|_, load| load.requests[1] < all.requests[1] || load.requests[1] as f64 >= 2.0 * expected);

    let operation = by_operation.into_iter().filter(|(_, load)| load.is_new(all)).max_by_key(|(_, load)| load.ns);
    let values = by_value.into_iter().filter(|(_, load)| load.is_new(all));
    let value = values.map(|(names, load)| (load.ns, names.map(|name| calls.store.text(name)))).max();
    let ns = operation.map(|(_, load)| load.ns).or(value.map(|(ns, _)| ns))?;
    Some(Remark::NewLoad {
        operation: operation.map(|(name, _)| name.to_owned()),
        attribute: value
            .map(|(_, [key, value])| Quotation { attribute: Some(key.to_owned()), value: value.to_owned() }),
        share: ns as f64 / all.ns as f64,
    })
}

/// The attributes of a visit with a text, but for those that only repeat its operation or its outcome.
fn values<'a>(calls: &'a Calls<'_>, visit: StoredSpan<'a>) -> impl Iterator<Item = [Sym; 2]> {
    let name = calls.names.text(calls.names.work(visit));
    let spans = calls.with_inner_spans(visit).into_iter().filter(|span| !calls.databases.is_named_by(*span));
    let pairs = spans.flat_map(|span| calls.store.attributes().pairs(span.attributes()).map(move |pair| (span, pair)));
    pairs.filter_map(move |(span, (key, value))| match value {
        Any::Str(text) => {
            let is_protocol = ["http.", "url.", "net", "server.", "rpc.", "error"]
                .iter()
                .any(|start| calls.store.text(key).starts_with(start));
            let is_in_name = [name, span.name_text()].iter().any(|name| name.contains(calls.store.text(text)));
            (!is_protocol && !is_in_name).then_some([key, text])
        }
        _ => None,
    })
}
