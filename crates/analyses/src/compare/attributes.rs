//! Attribute values that distinguish slow and failed traces from others, such as `region=eu-west` or `version=1.4.2`.
//!
//! An attribute counts for the service of its span, since many services record the same ones; those of the root span come
//! first. Attributes of other spans often only say which services a trace contains, or how many calls it makes. So traces
//! are only compared with others that have the attribute too, and with a single value.
//!
//! A trace is slow if its root span takes more than twice the median of its kind of request, and failed if its root
//! span did. Traces are compared with others of the same kind, because each kind has attributes
//! of its own (the test of Mantel and Haenszel, 1959).

use crate::change::{CHANCE, Slowdown};
use causet_checkers::order::Sort;
use causet_report::outcome::{Distinction, SelectionValue, TraceGroup};
use causet_report::statistics::{grouped, quantile, sorted, two_sided};
use causet_traces::calls::{Failures, Family, RequestKinds};
use causet_traces::store::{Any, Rows, SpanStore, StoredSpan, Sym};
use foldhash::fast::RandomState;
use foldhash::{HashMap, HashSet, HashSetExt};
use indexmap::IndexMap;

/// Values that are reported for each group of traces.
const MOST: usize = 4;
/// Fewer slow or failed traces have no common cause that could be told from chance.
const LEAST: u64 = 5;
/// The least difference between the share of a value in the group and in the others.
const DIFFERENCE: f64 = 0.25;
/// Traces that are examined; of larger data, evenly spaced ones are.
const TRACES: usize = 50_000;
/// Spans below the roots that are examined; of larger data, those of evenly spaced traces are.
const SPANS: usize = 50_000;
/// Attributes that say that a request failed, not why.
const FAILURES: [&str; 4] = ["error", "error.type", "exception.type", "otel.status_code"];
/// Words of attributes that only say where a span ran.
const PLACES: [&str; 4] = ["instance", "pod", "container.id", "pid"];
/// An attribute with more values than this is an id.
const VALUES: usize = 500;

/// An attribute, and the service of the span; for the root span, no service.
type Key = (Sym, Sym);

/// A value that many spans can share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Value {
    Text(Sym),
    Number(i64),
    Flag(bool),
}

/// Says which of some root spans are in a group.
type Mark<'a> = &'a dyn Fn(&[u32]) -> Vec<(u32, bool)>;

/// The traces of one kind of request.
struct Stratum {
    /// The root spans of the traces that are examined, and whether each is in the group.
    traces: Vec<(u32, bool)>,
    marked: u64,
}

/// The few attribute values that distinguish slow and failed traces best. O(attributes).
pub fn distinctions(store: &SpanStore, family: &Family) -> Vec<Distinction> {
    let step = family.roots().len().div_ceil(TRACES).max(1);
    let polls = family.idle_polls(store);
    let requests = family.requests(store).step_by(step).filter(|root| !polls[root.trace()]);
    let by_kind = grouped(kinds(store, family, requests.collect()).into_iter());
    let slow = |traces: &[u32]| {
        let duration = |root: u32| family.account(store).busy(store.span(root as usize));
        let durations = sorted(traces.iter().map(|root| duration(*root)));
        let usual = quantile(&durations, 0.5).unwrap_or(0);
        traces.iter().map(|root| (*root, Slowdown::of_ns([usual, duration(*root)]).reaches(2.0))).collect()
    };
    let failed = |traces: &[u32]| {
        traces.iter().map(|root| (*root, family.has_failed_request(store.span(*root as usize)))).collect()
    };
    let groups: [(TraceGroup, Mark<'_>); 2] = [(TraceGroup::Slow, &slow), (TraceGroup::Failed, &failed)];
    let mut found = Vec::new();
    for (group, mark) in groups {
        let stratum = |(_, traces): &(_, Vec<u32>)| {
            let traces = mark(traces);
            let marked = traces.iter().filter(|(_, marked)| *marked).count() as u64;
            Stratum { traces, marked }
        };
        // Where all traces or none are in the group, nothing can be compared.
        let strata: Vec<Stratum> = by_kind.iter().map(stratum).collect();
        let strata: Vec<Stratum> =
            strata.into_iter().filter(|of| of.marked > 0 && of.marked < of.traces.len() as u64).collect();
        if strata.iter().map(|stratum| stratum.marked).sum::<u64>() >= LEAST {
            found.extend(distinguish(store, family, group, &strata));
        }
    }
    found
}

/// The values that distinguish some traces from the others: first among requests of the same kind, and then among all, which
/// shows if the selection prefers a route.
pub fn selection_values(store: &SpanStore, family: &Family, is_selected: &[bool]) -> Vec<SelectionValue> {
    let stratum = |roots: &[u32]| {
        let traces: Vec<_> =
            roots.iter().map(|root| (*root, is_selected[store.span(*root as usize).trace()])).collect();
        let marked = traces.iter().filter(|(_, marked)| *marked).count() as u64;
        (marked > 0 && marked < traces.len() as u64).then_some(Stratum { traces, marked })
    };
    let requests = kinds(store, family, family.requests(store).collect());
    let pooled = Vec::from_iter(stratum(&requests.iter().map(|(_, root)| *root).collect::<Vec<_>>()));
    let by_kind: Vec<Stratum> = grouped(requests.into_iter()).iter().filter_map(|(_, roots)| stratum(roots)).collect();

    // As among failed traces, an attribute that only says that a request failed tells nothing new.
    let found =
        [by_kind, pooled].into_iter().flat_map(|strata| distinguish(store, family, TraceGroup::Failed, &strata));
    let mut seen = HashSet::new();
    // Two names of one host say the same, and two flags that are both `true` do not.
    let distinct = found.filter(|found| {
        let is_flag = found.value.parse::<bool>().is_ok() || found.value.parse::<f64>().is_ok();
        seen.insert((is_flag.then(|| found.attribute.clone()), found.value.clone()))
    });
    let value = |Distinction { service, attribute, value, with, of, others_with, others, .. }| SelectionValue {
        service,
        attribute,
        value,
        selected_with: with,
        selected: of,
        others_with,
        others,
    };
    distinct.map(value).collect()
}

/// The service and the kind of each request, and the position of its root. One that a proxy could not forward belongs to those
/// with the same path that it could.
fn kinds(store: &SpanStore, family: &Family, roots: Vec<StoredSpan<'_>>) -> Vec<((Sym, u32), u32)> {
    let kinds = family.kinds(store);
    let mut forwarded: HashMap<_, u32> = HashMap::default();
    for root in roots.iter().filter(|root| kinds.handler(family, **root).index() != root.index()) {
        let kind = kinds.of_request(family, *root);
        forwarded.entry(asked(kinds, *root)).and_modify(|known| *known = kind.min(*known)).or_insert(kind);
    }

    let roots = roots.into_iter().map(|root| {
        let is_stranded = root.has_failed() && kinds.handler(family, root).index() == root.index();
        let intended = is_stranded.then(|| forwarded.get(&asked(kinds, root)).copied()).flatten();
        ((root.service(), intended.unwrap_or_else(|| kinds.of_request(family, root))), root.index() as u32)
    });
    roots.collect()
}

/// The service and the name of a root, and its path without ids.
fn asked<'a>(kinds: &RequestKinds, root: StoredSpan<'a>) -> (Sym, Sym, Vec<&'a str>) {
    let segments = kinds.path(root).unwrap_or_default().split('/');
    (root.service(), root.name(), segments.filter(|segment| !segment.contains(char::is_numeric)).collect())
}

fn distinguish(store: &SpanStore, family: &Family, group: TraceGroup, strata: &[Stratum]) -> Vec<Distinction> {
    let mut values = Values { ignored: Failures::new(store).codes().collect(), ..Values::default() };
    if group == TraceGroup::Failed {
        values.ignored.extend(FAILURES.iter().filter_map(|name| store.key(name)));
    }
    let step = store.len().div_ceil(SPANS).max(1);
    for (number, stratum) in strata.iter().enumerate() {
        for (at, &(root, marked)) in stratum.traces.iter().enumerate() {
            let below = (at % step == 0).then_some(family);
            values.add(store, store.span(root as usize), below, (number as u32, marked));
        }
    }
    let marked: u64 = strata.iter().map(|stratum| stratum.marked).sum();
    let others = strata.iter().map(|stratum| stratum.traces.len() as u64).sum::<u64>() - marked;
    // Values of a few traces could not be significant.
    let all = values.attributes.iter().flat_map(|(key, of)| of.by_value.iter().map(move |value| (key, of, value)));
    let frequent = all.filter(|(.., (_, of_strata))| of_strata.iter().map(|(_, [a, b])| a + b).sum::<u64>() >= LEAST);
    let candidates = frequent.clone().count().max(1) as f64;
    let mut found: Vec<(f64, Distinction)> = Vec::new();
    for (key, occurrences, (value, of_strata)) in frequent {
        let (mut with, mut without, mut expected, mut variance) = (0, 0, 0.0, 0.0);
        let [marked, others] = occurrences.compared().unwrap_or([marked, others]);
        for (number, [inside, outside]) in of_strata {
            let stratum = &strata[*number as usize];
            let all = [stratum.marked, stratum.traces.len() as u64 - stratum.marked];
            let [group, rest] = occurrences.compared_in(*number).unwrap_or(all).map(|traces| traces as f64);
            let all = group + rest;
            let having = (inside + outside) as f64;
            with += inside;
            without += outside;
            expected += group * having / all;
            variance += group * (all - group) * having * (all - having) / (all * all * (all - 1.0).max(1.0));
        }
        let difference = with as f64 / marked.max(1) as f64 - without as f64 / others.max(1) as f64;
        // Continuity correction, since few traces have few possible counts.
        let z = (with as f64 - expected - 0.5) / variance.sqrt().max(f64::MIN_POSITIVE);
        if with >= LEAST && difference >= DIFFERENCE && z > 0.0 && two_sided(z) * candidates < CHANCE {
            let (service, attribute) = key;
            let service = Some(store.text(*service).to_owned()).filter(|service| !service.is_empty());
            let attribute = store.text(*attribute).to_owned();
            let value = match value {
                Value::Text(text) => store.text(*text).to_owned(),
                Value::Number(number) => number.to_string(),
                Value::Flag(flag) => flag.to_string(),
            };
            let distinction =
                Distinction { group, service, attribute, value, with, of: marked, others_with: without, others };
            found.push((difference, distinction));
        }
    }
    // The version of a canary says more than its name.
    let is_place = |of: &Distinction| PLACES.iter().any(|word| of.attribute.contains(word));
    found.order_by(|(a, x), (b, y)| {
        let [x, y] = [x, y].map(|of| (is_place(of), &of.service, &of.attribute, &of.value));
        b.total_cmp(a).then(x.cmp(&y))
    });
    // Values that occur in the same traces say the same, such as a region and its zone.
    let mut seen = HashSet::new();
    found.retain(|(_, found)| seen.insert((found.with, found.others_with)));
    found.into_iter().take(MOST).map(|(_, distinction)| distinction).collect()
}

/// By stratum: how many traces of the group have a value, and how many others.
type OfStrata = Vec<(u32, [u64; 2])>;

/// In how many traces each value occurs.
#[derive(Default)]
struct Values {
    attributes: IndexMap<Key, Occurrences, RandomState>,
    /// Attributes that do not count.
    ignored: Vec<Sym>,
    /// The positions of the attributes in the current trace.
    seen: Vec<usize>,
}

/// The traces that have an attribute.
#[derive(Default)]
struct Occurrences {
    by_value: IndexMap<Value, OfStrata, RandomState>,
    /// For another span than the root: in how many traces it has a single value.
    present: OfStrata,
    /// Its distinct values in the current trace.
    current: Vec<Value>,
}

impl Values {
    /// Adds a trace; with a family, also the spans below its root.
    fn add(&mut self, store: &SpanStore, root: StoredSpan<'_>, below: Option<&Family>, (stratum, marked): (u32, bool)) {
        self.see(store, Sym::EMPTY, root.attributes());
        self.see(store, Sym::EMPTY, root.resource().attributes);
        if let Some(family) = below {
            let mut next = vec![root];
            while let Some(span) = next.pop() {
                next.extend(family.children_of(span));
                // The root stands for its service.
                for child in family.children_of(span).filter(|child| child.service() != root.service()) {
                    self.see(store, child.service(), child.attributes());
                    if child.resource_id() != span.resource_id() {
                        self.see(store, child.service(), child.resource().attributes);
                    }
                }
            }
        }

        for position in self.seen.drain(..) {
            let ((service, _), attribute) = self.attributes.get_index_mut(position).expect("none is removed");
            if *service != Sym::EMPTY {
                match attribute.current.len() {
                    1 => count(&mut attribute.present, stratum, marked),
                    // A trace with several calls has several values, and more of them the longer it takes.
                    _ => attribute.current.clear(),
                }
            }
            for value in attribute.current.drain(..) {
                if let Some(counts) = attribute.by_value.get_mut(&value) {
                    count(counts, stratum, marked);
                } else if attribute.by_value.len() < VALUES {
                    count(attribute.by_value.entry(value).or_default(), stratum, marked);
                }
            }
        }
    }

    fn see(&mut self, store: &SpanStore, service: Sym, rows: Rows) {
        for (key, value) in store.attributes().pairs(rows).filter(|(key, _)| !self.ignored.contains(key)) {
            let value = match value {
                Any::Str(text) => Value::Text(text),
                Any::Int(number) => Value::Number(number),
                Any::Bool(flag) => Value::Flag(flag),
                _ => continue,
            };

            // Nearly all are known, and a look-up is much faster than `entry`.
            let known = self.attributes.get_index_of(&(service, key));
            let position =
                known.unwrap_or_else(|| self.attributes.insert_full((service, key), Occurrences::default()).0);
            let current = &mut self.attributes[position].current;
            if current.is_empty() {
                self.seen.push(position);
            }
            if current.len() < VALUES && !current.contains(&value) {
                current.push(value);
            }
        }
    }
}

impl Occurrences {
    /// The traces that have an attribute of another span than the root, in the group and outside of it.
    fn compared(&self) -> Option<[u64; 2]> {
        self.present.iter().map(|(_, traces)| *traces).reduce(|[a, b], [inside, outside]| [a + inside, b + outside])
    }

    fn compared_in(&self, stratum: u32) -> Option<[u64; 2]> {
        Some(self.present[self.present.binary_search_by_key(&stratum, |(number, _)| *number).ok()?].1)
    }
}

/// Counts a trace. Strata are added one after the other.
fn count(counts: &mut OfStrata, stratum: u32, marked: bool) {
    if counts.last().is_none_or(|(last, _)| *last != stratum) {
        counts.push((stratum, [0; 2]));
    }
    if let Some((_, count)) = counts.last_mut() {
        count[usize::from(!marked)] += 1;
    }
}
