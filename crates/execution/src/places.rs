//! Tells from the resources of spans which node, and which life of it, recorded them.
//!
//! A node is an instance, else a host, else a service. Processes of one of these that follow each other are lives of one
//! node. Those that run at the same time are nodes of their own, since each has its own memory and order of events.

use super::draft::Draft;
use super::execution::Party;
use causet_checkers::order::Sort;
use causet_traces::calls::Family;
use causet_traces::store::{Resource, SpanKind, SpanStore};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// The process that recorded a span.
#[derive(Clone, Copy, Default)]
pub(super) struct Place {
    pub node: Party,
    pub incarnation: u64,
    /// The same for all services of a process, which count their events together.
    pub counter: usize,
}

/// A process, as far as a resource tells it from the others of its instance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Process<'a> {
    /// The host and the id.
    id: Option<(&'a str, i64)>,
    incarnation: Option<u64>,
}

/// A resource that has spans.
struct Origin<'a> {
    at: usize,
    service: &'a str,
    /// The instance, else the host; may be empty.
    home: &'a str,
    /// Whether the host and the process stand in for an instance.
    is_anonymous: bool,
    process: Process<'a>,
    /// From the start of its first span to the end of its last one.
    life: (u64, u64),
    /// Whether it does more than call.
    serves: bool,
}

/// By resource: its place. The nodes are added to the draft.
pub(super) fn places(spans: &SpanStore, calls: &Family, draft: &mut Draft<'_>) -> Vec<Place> {
    let origins = origins(spans, calls);
    let mut homes: BTreeMap<(&str, &str), Vec<&Origin<'_>>> = BTreeMap::new();
    origins.iter().for_each(|origin| homes.entry((origin.service, origin.home)).or_default().push(origin));
    let mut instances = vec![(String::new(), 0); spans.resources().len()];
    homes.values().for_each(|group| name_instances(group, &mut instances));
    let mut services: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for origin in origins.iter().filter(|origin| origin.serves) {
        services.entry(&instances[origin.at].0).or_default().insert(origin.service);
    }
    let (mut places, mut counters) = (vec![Place::default(); instances.len()], BTreeMap::new());
    for Origin { at, service, home, process, .. } in &origins {
        let (instance, incarnation) = &instances[*at];
        let node = match &**instance {
            "" => draft.node(service),
            // Of several services in one instance, the only one that does more than call has its plain name.
            instance if services.get(instance).is_none_or(|all| all.iter().eq([service])) => draft.node(instance),
            instance => draft.node(&format!("{service} {instance}")),
        };
        let next = counters.len();
        let counter = *counters.entry((if home.is_empty() { service } else { home }, process)).or_insert(next);
        places[*at] = Place { node, incarnation: *incarnation, counter };
    }

    let mut replicas: BTreeMap<&str, BTreeSet<Party>> = BTreeMap::new();
    for origin in origins.iter().filter(|origin| origin.serves) {
        replicas.entry(origin.service).or_default().insert(places[origin.at].node);
    }
    for (group, nodes) in (1..).zip(replicas.values().filter(|nodes| nodes.len() > 1)) {
        nodes.iter().for_each(|node| draft.nodes[*node].group = group);
    }
    places
}

/// In the order of their first spans.
fn origins<'a>(spans: &'a SpanStore, calls: &Family) -> Vec<Origin<'a>> {
    let origin = |(at, resource): (usize, &Resource)| {
        let identity = &spans.process_identities()[at];
        let (host, instance) = (spans.text(resource.host), spans.text(resource.process().1));
        let id = identity.pid.map(|pid| (host, pid));
        let is_anonymous = id.is_some_and(|(host, pid)| instance == format!("{host}:{pid}"));
        Origin {
            at,
            service: spans.text(resource.service),
            home: if is_anonymous { host } else { instance },
            is_anonymous,
            process: Process { id, incarnation: identity.incarnation.map(i64::unsigned_abs) },
            life: (u64::MAX, 0),
            serves: false,
        }
    };
    let mut origins: Vec<Origin<'_>> = spans.resources().iter().enumerate().map(origin).collect();
    for span in spans.iter() {
        let Origin { life, serves, .. } = &mut origins[span.process_id().index()];
        *life = (life.0.min(span.start()), life.1.max(span.end()).max(span.start()));
        *serves |= span.kind() != SpanKind::Client && !calls.is_inner(span);
    }
    origins.retain(|origin| origin.life.0 <= origin.life.1);
    origins.order_by_number(|origin| origin.life.0);
    origins
}

/// Gives each resource of one service and home the name of its instance, and its incarnation.
fn name_instances(group: &[&Origin<'_>], instances: &mut [(String, u64)]) {
    let mut lives: BTreeMap<Process<'_>, (u64, u64)> = BTreeMap::new();
    for origin in group.iter().filter(|origin| origin.process.id.is_some()) {
        let life = lives.entry(origin.process).or_insert(origin.life);
        life.1 = life.1.max(origin.life.1);
    }
    let lines = successions(&lives);
    let is_one = lines.values().all(|(first, _)| Some(first) == lines.values().next().map(|(first, _)| first));
    let hosts: BTreeSet<&str> = lives.keys().filter_map(|process| Some(process.id?.0)).collect();
    for Origin { at, service, home, is_anonymous, process, .. } in group {
        let (first, position) = lines.get(process).copied().unwrap_or((*process, 0));
        let stem = if home.is_empty() { service } else { home };
        let name = match first.id.filter(|_| !is_one || *is_anonymous && lives.len() == 1) {
            Some((host, pid)) if hosts.len() > 1 => format!("{stem}@{host}:{pid}"),
            Some((_, pid)) => format!("{stem}:{pid}"),
            None => (*home).to_owned(),
        };
        instances[*at] = (name, process.incarnation.unwrap_or(position));
    }
}

/// By process: the first one of its node, and how many came before it. A process follows another one if that alone has
/// ended before it began, or if all are numbered.
fn successions<'a>(lives: &BTreeMap<Process<'a>, (u64, u64)>) -> BTreeMap<Process<'a>, (Process<'a>, u64)> {
    let numbers: BTreeSet<u64> = lives.keys().filter_map(|process| process.incarnation).collect();
    let mut order: Vec<(u64, u64, Process<'a>)> = lives.iter().map(|(of, life)| (life.0, life.1, *of)).collect();
    order.sort_unstable();
    let mut running: BinaryHeap<Reverse<(u64, Process<'a>)>> = BinaryHeap::new();
    let mut lines: BTreeMap<Process<'a>, (Process<'a>, u64)> = BTreeMap::new();
    for (start, end, process) in order {
        let mut ended = Vec::new();
        while running.peek().is_some_and(|Reverse((end, _))| *end < start || numbers.len() == lives.len()) {
            ended.extend(running.pop().map(|Reverse((_, earlier))| lines[&earlier]));
        }
        lines.insert(process, if let [(first, before)] = ended[..] { (first, before + 1) } else { (process, 0) });
        running.push(Reverse((end, process)));
    }
    lines
}
