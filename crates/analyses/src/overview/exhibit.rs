//! Chooses the traces that the `html` page shows, and copies them with their attributes, events and critical paths.

use super::extent;
use super::linked::LinkedTrace;
use super::nodes::Nodes;
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{
    Answer, CallChange, ExceptionGroup, Exhibits, Glance, Pairs, Report, ShownSpan, ShownTrace,
};
use causet_report::stacks::raised_at;
use causet_traces::calls::{Failures, Family};
use causet_traces::conditions::ExceptionField;
use causet_traces::latency::{TracePath, self_times};
use causet_traces::private::Privacy;
use causet_traces::store::{Any, Rows, SpanStore, StoredSpan};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of spans of one trace, and the bytes of text after which its spans have no attributes.
const SPANS: usize = 5_000;
const TRACE_BYTES: usize = 3 << 20;
/// Maximum number of attributes, events, links and critical intervals of a span, and of characters of a text.
const ITEMS: usize = 100;
const TEXT: usize = 2_000;
/// Number of traces that are chosen because they are slow, and because they failed.
const OF_A_KIND: usize = 20;
/// Smaller timestamps are not wall-clock times.
const SECOND: u64 = 1_000_000_000;

/// How many traces are shown, and which ones besides those that a report names.
#[derive(Clone, Copy)]
pub struct Choice {
    pub traces: usize,
    /// Approximate size of all of them as text.
    pub bytes: usize,
    /// The latest traces; otherwise, traces from all times.
    pub latest: bool,
}

/// Adds traces of a store: those that the report names, slow ones, failed ones, and a sample. O(n log n).
pub fn exhibit_traces(
    store: &SpanStore,
    report: &Report,
    choice: Choice,
    privacy: &Privacy,
    exhibits: &mut Exhibits,
    glance: &mut Glance,
) {
    let family = Family::new(store);
    let (named, marked) = named(store, report, glance);
    let mut copier = Copier {
        store,
        family: &family,
        privacy,
        failures: Failures::new(store),
        nodes: Nodes::new(store),
        selves: self_times(store, &family),
        marked,
        resources: BTreeMap::new(),
        bytes: exhibits.traces.iter().flat_map(|trace| &trace.spans).map(size).sum(),
    };
    exhibits.stores.insert((store.traces().iter().min().copied(), store.traces().len()));
    let mut known: BTreeSet<String> = exhibits.traces.iter().map(|trace| trace.id.clone()).collect();
    // The traces of an earlier store must not take the room of those that the report names now.
    let (traces, bytes) = (exhibits.traces.len().min(choice.traces / 10), copier.bytes.min(choice.bytes / 10));
    let named = named.into_iter().map(|trace| (trace, choice.traces + traces, choice.bytes + bytes));
    let others = others(store, &family, choice).into_iter().map(|trace| (trace, choice.traces, choice.bytes));
    for ((trace, reason), traces, bytes) in named.chain(others) {
        let has_room = exhibits.traces.len() < traces && copier.bytes < bytes;
        if has_room && known.insert(format!("{:032x}", store.traces()[trace])) {
            let shown = copier.trace(trace, &mut exhibits.resources);
            glance.requests.extend(copier.request(trace).map(|heading| (shown.id.clone(), heading)));
            exhibits.traces.push(ShownTrace { reason, ..shown });
        }
    }
    exhibits.traces.order_by_number(|trace| trace.reason.is_empty());
}

/// The traces that a report names, the most important first, each with the reason; and the ids of the spans that it names.
fn named(store: &SpanStore, report: &Report, glance: &Glance) -> (Vec<(usize, &'static str)>, BTreeSet<u64>) {
    let analysis = &report.analysis;
    // The trace id, if it is known, the span id, and the reason.
    let mut wanted: Vec<(&str, &str, &'static str)> = Vec::new();
    wanted.extend(analysis.trace.iter().map(|trace| (&*trace.trace_id, "", "selected")));
    let steps = report.why.iter().flat_map(|why| &why.steps);
    wanted.extend(steps.filter_map(|step| Some((step.trace_id.as_deref()?, step.span_id.as_deref()?, "explanation"))));
    for result in &report.results {
        let reason = if result.answer == Answer::Violated { "violation" } else { "counterexample" };
        let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
        wanted.extend(operations.filter_map(|operation| Some(("", operation.span_id.as_deref()?, reason))));
    }
    let causes = analysis.root_causes.iter().flat_map(|cause| &cause.exemplars).map(|span| (span, "cause"));
    let expectations = report.gate.iter().flat_map(|gate| &gate.expectations).flat_map(|each| &each.exemplars);
    let changes = report.diff.iter().chain(&analysis.changes).flat_map(|changes| &changes.calls);
    let racing = glance.races.iter().chain(report.races.iter().flatten()).flat_map(|race| &race.example.requests);
    let spans = causes
        .chain(racing.map(|request| (&request.span, "race")))
        .chain(expectations.map(|span| (span, "expectation")))
        .chain(analysis.findings.iter().map(|finding| (&finding.span, "finding")))
        .chain(glance.exceptions.iter().map(|group| (&group.example, "exception")))
        .chain(changes.filter(|call| !call.changed.is_empty()).map(|call| (&call.example, "change")))
        .chain(analysis.findings.iter().flat_map(|finding| &finding.exemplars).map(|span| (span, "finding")));
    wanted.extend(spans.map(|(span, reason)| (&*span.trace_id, &*span.span_id, reason)));
    let marked: BTreeSet<u64> = wanted.iter().filter_map(|(_, span, _)| u64::from_str_radix(span, 16).ok()).collect();
    let by_id: BTreeMap<u128, usize> = store.traces().iter().copied().zip(0..).collect();
    let by_span: BTreeMap<u64, usize> =
        store.iter().filter(|span| marked.contains(&span.id())).map(|span| (span.id(), span.trace())).collect();
    let find = |(trace, span, reason): (&str, &str, &'static str)| match u128::from_str_radix(trace, 16) {
        Ok(trace) => Some((*by_id.get(&trace)?, reason)),
        Err(_) => Some((*by_span.get(&u64::from_str_radix(span, 16).ok()?)?, reason)),
    };
    (wanted.into_iter().filter_map(find).collect(), marked)
}

/// The slowest traces, some that failed, and then the sample.
fn others(store: &SpanStore, family: &Family, choice: Choice) -> Vec<(usize, &'static str)> {
    let mut roots: Vec<StoredSpan<'_>> = family.requests(store).collect();
    roots.order_by_number(|root| Reverse(family.account(store).busy(*root)));
    let slow = roots.len().div_ceil(10).min(OF_A_KIND);
    let mut chosen: Vec<_> = roots[..slow].iter().map(|root| (root.trace(), "slow")).collect();
    roots.order_by_number(|root| Reverse(root.start()));
    let failed: BTreeSet<usize> = store.iter().filter(|span| span.has_failed()).map(StoredSpan::trace).collect();
    let failed = roots.iter().filter(|root| failed.contains(&root.trace()));
    chosen.extend(failed.take(OF_A_KIND).map(|root| (root.trace(), "")));
    let mut places: Vec<usize> = (0..roots.len()).collect();
    if !choice.latest {
        // Each beginning of this order is spread evenly.
        places.order_by_number(|at| at.reverse_bits());
    }
    chosen.extend(places.into_iter().take(choice.traces).map(|at| (roots[at].trace(), "")));
    chosen
}

/// The approximate size of a span as text.
fn size(span: &ShownSpan) -> usize {
    let of = |pairs: &Pairs| pairs.iter().map(|(key, value)| key.len() + value.len() + 8).sum::<usize>();
    let events: usize = span.events.iter().map(|(_, name, pairs)| name.len() + 16 + of(pairs)).sum();
    200 + span.service.len()
        + span.name.len()
        + span.title.as_ref().map_or(0, String::len)
        + of(&span.attributes)
        + of(&span.links)
        + events
}

struct Copier<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    privacy: &'a Privacy,
    failures: Failures,
    nodes: Nodes,
    selves: Vec<u64>,
    /// The ids of the spans that the report names.
    marked: BTreeSet<u64>,
    /// By the index of a resource in the store: its index in the exhibits.
    resources: BTreeMap<usize, usize>,
    /// The size of everything that was copied.
    bytes: usize,
}

impl Copier<'_> {
    /// The service and the title of the span that handles a trace, which may be behind a proxy.
    fn request(&self, trace: usize) -> Option<[String; 2]> {
        let (store, family) = (self.store, self.family);
        let handler = family.kinds(store).handler(family, store.span(family.roots()[trace]? as usize));
        let (name, work) = (handler.name_text(), family.works(store).label(handler));
        let title = if work.is_empty() { name.to_owned() } else { CallChange::title_of(name, work) };
        Some([self.text(handler.service_text()), self.text(&title)])
    }

    fn trace(&mut self, trace: usize, resources: &mut Vec<Pairs>) -> ShownTrace {
        let (store, family) = (self.store, self.family);
        let linked = LinkedTrace::new(store, family, trace, SPANS, &mut foldhash::HashSet::default());
        let all = &linked.spans;
        let (start, end) = extent(all.iter().copied());
        let mut critical: BTreeMap<usize, Vec<(u64, u64)>> = BTreeMap::new();
        let path = family.roots()[trace]
            .map(|root| TracePath::through_links(store, family, store.span(root as usize), all, &linked.senders));
        for segment in path.unwrap_or_default().segments {
            critical.entry(segment.span).or_default().push((segment.from, segment.to));
        }
        let kept = self.telling(&linked, &critical);
        let by_start = |spans: &mut Vec<(usize, u32)>| {
            spans.order_by_number(|&(span, _)| {
                Reverse((store.span(span).start().saturating_add_signed(kept[&span]), span))
            });
        };
        let mut todo: Vec<_> = kept.keys().filter(|span| linked.parent(**span).is_none()).map(|at| (*at, 0)).collect();
        by_start(&mut todo);
        let (mut spans, before) = (Vec::with_capacity(kept.len()), self.bytes);
        while let Some((at, depth)) = todo.pop() {
            let since = |time: u64| time.saturating_add_signed(kept[&at]).saturating_sub(start);
            let mut span = self.span(store.span(at), since, self.bytes - before < TRACE_BYTES);
            let intervals = critical.get(&at).into_iter().flatten();
            span.critical = intervals.take(SPANS).map(|&(from, to)| (since(from), since(to))).collect();
            let all_children = linked.children(store.span(at), trace);
            let children = all_children.iter().map(|child| (*child, depth + 1));
            let mut children: Vec<_> = children.filter(|(child, _)| kept.contains_key(child)).collect();
            span.notes.extend(missing(all_children.len() - children.len(), "children"));
            if linked.senders.contains_key(&at) {
                span.notes.push(format!("it runs in the linked trace {:032x}", store.span(at).trace_id()));
            }
            if linked.cut.contains(&at) {
                span.notes.push("further linked jobs are omitted: the trace is too large".to_owned());
            }
            by_start(&mut children);
            todo.extend(children);
            self.bytes += size(&span);
            spans.push(ShownSpan {
                depth,
                skew: kept[&at],
                resource: self.resource(store.span(at), resources),
                ..span
            });
        }
        ShownTrace {
            id: format!("{:032x}", store.traces()[trace]),
            start: (end >= SECOND).then_some(start / 1_000_000),
            duration: super::trace_duration(store, family, trace),
            extent: end - start,
            total: all.len() as u64,
            errors: all.iter().filter(|(span, _)| span.has_failed()).count() as u64,
            reason: "",
            spans,
        }
    }

    /// The spans to show, with their offsets: those that are named, that failed or take much of the critical path, each
    /// with its ancestors; then those nearest to the root.
    fn telling(&self, linked: &LinkedTrace<'_>, critical: &BTreeMap<usize, Vec<(u64, u64)>>) -> BTreeMap<usize, i64> {
        let all = &linked.spans;
        let time = |span: usize| critical.get(&span).into_iter().flatten().map(|(from, to)| to - from).sum::<u64>();
        let mut spans: Vec<StoredSpan<'_>> = all.iter().map(|(span, _)| *span).collect();
        let is_marked = |span: &StoredSpan<'_>| self.marked.contains(&span.id());
        spans.order_by_key(|span| Reverse((is_marked(span), span.has_failed(), time(span.index()))));
        let mut kept = BTreeSet::new();
        let nearest = all.iter().map(|(span, _)| span.index());
        for span in spans.iter().take(SPANS / 4).map(|span| span.index()).chain(nearest.take(SPANS)) {
            let room = SPANS - kept.len();
            let ancestors = std::iter::successors(Some(span), |at| linked.parent(*at));
            let lacking: Vec<usize> = ancestors.take_while(|at| !kept.contains(at)).take(room + 1).collect();
            if lacking.len() <= room {
                kept.extend(lacking);
            }
        }
        all.iter().map(|(span, offset)| (span.index(), *offset)).filter(|(at, _)| kept.contains(at)).collect()
    }

    fn span(&self, span: StoredSpan<'_>, since: impl Fn(u64) -> u64, has_room: bool) -> ShownSpan {
        let store = self.store;
        let work = self.family.works(store).label(span);
        let mut shown = ShownSpan {
            id: format!("{:016x}", span.id()),
            service: self.text(span.service_text()),
            node: self.nodes.of(span).map(|node| self.text(node)),
            name: self.text(span.name_text()),
            title: (!work.is_empty()).then(|| self.text(&CallChange::title_of(span.name_text(), work))),
            kind: span.kind().id(),
            status: span.status().id(),
            start: (span.start() > 0).then(|| since(span.start())),
            duration: (span.end() > 0).then(|| span.duration()),
            own: self.selves[span.index()],
            error: span.has_failed().then(|| self.text(&self.failures.reason(span))),
            ..ShownSpan::default()
        };
        if span.parent() != 0 && self.family.parent(span.index()).is_none() {
            shown.notes.push(format!("its parent {:016x} is missing, or is its descendant", span.parent()));
        }
        if !has_room && !self.marked.contains(&span.id()) {
            shown.notes.push("attributes, events and links are omitted: the trace is too large".to_owned());
            return shown;
        }
        shown.attributes = self.pairs(span, span.attributes());
        let events = span.events().take(ITEMS);
        shown.events = events
            .map(|event| (since(event.time), self.text(store.text(event.name)), self.pairs(span, event.attributes)))
            .collect();
        let links = span.links_with_context().take(ITEMS);
        shown.links = links.map(|link| (format!("{:032x}", link.trace_id), format!("{:016x}", link.span_id))).collect();
        shown
            .notes
            .extend(missing(span.events().len() - shown.events.len() + span.dropped()[1] as usize, "events and logs"));
        shown.notes.extend(missing(span.links_with_context().count() - shown.links.len(), "links"));
        shown
    }

    fn resource(&mut self, span: StoredSpan<'_>, resources: &mut Vec<Pairs>) -> usize {
        if let Some(known) = self.resources.get(&span.resource_id().index()) {
            return *known;
        }

        let attributes = self.pairs(span, span.resource().attributes);
        self.bytes += attributes.iter().map(|(key, value)| key.len() + value.len()).sum::<usize>();
        self.resources.insert(span.resource_id().index(), resources.len());
        resources.push(attributes);
        resources.len() - 1
    }

    fn text(&self, text: &str) -> String {
        cut(&self.privacy.text(text))
    }

    /// The attributes of a span, of one of its events, or of its resource.
    fn pairs(&self, span: StoredSpan<'_>, rows: Rows) -> Pairs {
        let all = self.store.attributes().pairs(rows).map(|(key, value)| (self.store.text(key), value));
        let more = all.len().saturating_sub(ITEMS);
        let mut shown: Pairs = all
            .take(ITEMS)
            .map(|(name, value)| (cut(&self.privacy.message(name)), self.value(span, name, value, 0)))
            .collect();

        let stack = shown.iter().position(|(name, _)| name == ExceptionField::Stack.name());
        if let Some(at) = stack
            && let Some(place) = raised_at(&shown[at].1)
        {
            shown.insert(at, (ExceptionField::Place.name().to_owned(), place));
        }
        shown.extend((more > 0).then(|| ("…".to_owned(), format!("{more} more"))));
        shown
    }

    fn value(&self, span: StoredSpan<'_>, name: &str, value: Any, depth: usize) -> String {
        let recorded = match value {
            Any::Empty => String::new(),
            Any::Str(text) => self.store.text(text).to_owned(),
            Any::Bool(value) => value.to_string(),
            Any::Int(value) => value.to_string(),
            Any::Double(value) => value.to_string(),
            Any::Bytes(id) => hex::encode(self.store.attributes().bytes(id)),
            Any::List(_) | Any::Map(_) if depth > 3 => return "…".to_owned(),
            Any::List(rows) => {
                let items = self.items(rows, |_, item| self.value(span, name, item, depth + 1));
                return format!("[{}]", self.privacy.list(name, &items));
            }
            Any::Map(rows) => {
                return format!("{{{}}}", self.items(rows, |key, item| self.field(span, name, key, item, depth + 1)));
            }
        };
        let shown = self.privacy.attribute(name, &recorded, Some(span));
        if causet_report::stacks::is_stack_attribute(name) { ExceptionGroup::bounded(shown) } else { cut(&shown) }
    }

    /// A field of a map is as private as the map, or as an attribute with its dotted name.
    fn field(&self, span: StoredSpan<'_>, map: &str, key: &str, value: Any, depth: usize) -> String {
        if self.privacy.hides(map) {
            format!("{}: {}", self.privacy.stand_in(key), self.value(span, map, value, depth))
        } else {
            format!("{}: {}", self.privacy.message(key), self.value(span, &format!("{map}.{key}"), value, depth))
        }
    }

    fn items(&self, rows: Rows, show: impl Fn(&str, Any) -> String) -> String {
        let all = self.store.attributes().pairs(rows);
        let more = (all.len() > ITEMS).then(|| "…".to_owned());
        let shown = all.take(ITEMS).map(|(key, item)| show(self.store.text(key), item));
        cut(&shown.chain(more).collect::<Vec<_>>().join(", "))
    }
}

fn missing(number: usize, what: &str) -> Option<String> {
    (number > 0).then(|| format!("omitted: {number} of its {what}"))
}

fn cut(text: &str) -> String {
    shorten(text, TEXT + 1)
}
