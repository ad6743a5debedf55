//! Finds what disturbed a run: crashes, pauses, slow disks, changed clocks, and lost, late and duplicated messages.
//!
//! Crashes, pauses and slow disks are those of `outages` and `work`, and `faults` says which server is behind a lasting trouble. This
//! module adds what is too slight for a fault.
//!
//! Messages with the same fate form one disturbance if they are close in time, and if no message on any of their links
//! had another fate meanwhile.

use super::execution::{Act, Event, EventId, Execution, MILLISECOND, Party};
use super::fault::{Ailment, Extent, InferredFault};
use super::messages::Messages;
use super::work::{Task, Tasks};
use super::{faults, go_on, outages};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::{FaultWindow, WhyBasis};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum time between two messages of one disturbance on different links.
const CLOSE: i64 = 250 * MILLISECOND;
/// Fewer messages between servers that are only presumed lost are as likely exceptions to a habit.
const MIN_PRESUMED: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trouble {
    Crash,
    Pause,
    Loss,
    Delay,
    Duplicate,
    SlowDisk,
    Clock,
}

#[derive(Clone, Debug)]
pub struct Disturbance {
    pub trouble: Trouble,
    /// As few nodes as take part in all its messages between servers.
    pub nodes: Vec<Party>,
    pub start: i64,
    /// `None` if it lasts until the records end.
    pub end: Option<i64>,
    /// The sends that it affected, in order.
    pub messages: Vec<EventId>,
    /// The event that shows it best.
    pub event: EventId,
    /// How late the latest message was, or how far the clock went forwards.
    pub amount: i64,
}

impl Disturbance {
    pub fn overlaps(&self, from: i64, until: i64) -> bool {
        self.start <= until && self.end.is_none_or(|end| end >= from)
    }

    /// Whether it is of a node, or affected one of its messages.
    pub fn involves(&self, execution: &Execution<'_>, node: Party) -> bool {
        let has = |send: &EventId| execution.events[*send].node == node || execution.events[*send].to == Some(node);
        let is_of_messages = matches!(self.trouble, Trouble::Loss | Trouble::Delay | Trouble::Duplicate);
        self.nodes.contains(&node) || is_of_messages && self.messages.iter().any(has)
    }

    pub fn window(&self, execution: &Execution<'_>) -> FaultWindow {
        let kind = match self.trouble {
            Trouble::Crash => "crash",
            Trouble::Pause => "pause",
            Trouble::Loss if self.messages.len() > 3 => "partition",
            Trouble::Loss => "drop",
            Trouble::Delay => "delay",
            Trouble::Duplicate => "duplicate",
            Trouble::SlowDisk => "slow-disk",
            Trouble::Clock => "clock-jump",
        };
        let nodes = self.nodes.iter().map(|node| execution.name(*node).to_owned()).collect();
        FaultWindow { kind: kind.to_owned(), nodes, start_ns: self.start, end_ns: self.end }
    }
}

/// All disturbances of a run, by their start.
#[derive(Default)]
pub struct Disturbances(pub Vec<Disturbance>);

/// Consecutive messages of a link with the same trouble.
struct Streak {
    trouble: Trouble,
    messages: Vec<EventId>,
    /// When its first and its last message were sent.
    inner: (i64, i64),
    /// When the messages before and after it were sent.
    outer: (i64, i64),
}

impl Disturbances {
    pub fn of(execution: &Execution<'_>, stop: &Stop) -> Option<Self> {
        let patience = 5 * execution.latency + 3 * MILLISECOND;
        let faults = faults::faults(execution, stop)?;
        let pauses = outages::pauses(execution, &Messages::of(execution), patience);
        let all_pauses = pauses.iter().chain(faults.iter().filter(|fault| fault.ailment == Ailment::Paused));
        let waited_for = all_pauses.flat_map(|pause| pause.affected.iter().map(|send| (*send, pause.server))).collect();
        let finder = Finder { execution, faults, waited_for, patience };

        let mut all = finder.crashes();
        let streaks = finder.streaks(&mut all, stop)?;
        let is_guess = |send: &EventId| execution.events[*send].is_presumed && execution.is_between_servers(*send);
        let is_credible =
            |streak: &Streak| streak.messages.len() >= MIN_PRESUMED || !streak.messages.iter().all(is_guess);
        all.extend(merged(streaks).into_iter().filter(is_credible).map(|streak| finder.of_messages(streak)));
        all.extend(finder.slow_disks());
        all.extend(execution.clock_changes.iter().map(|change| {
            let time = execution.time(change.event);
            Disturbance { amount: change.by, ..finder.of_node(Trouble::Clock, change.event, time, Some(time)) }
        }));
        all.order_by_number(|disturbance| disturbance.start);
        Some(Self(all))
    }
}

struct Finder<'e, 'a> {
    execution: &'e Execution<'a>,
    faults: Vec<InferredFault>,
    /// By send: the paused server that the message waited for.
    waited_for: BTreeMap<EventId, Party>,
    /// A message that takes longer is late.
    patience: i64,
}

impl Finder<'_, '_> {
    fn of_node(&self, trouble: Trouble, event: EventId, start: i64, end: Option<i64>) -> Disturbance {
        let nodes = vec![self.execution.events[event].node];
        Disturbance { trouble, nodes, start, end, messages: Vec::new(), event, amount: 0 }
    }

    fn crashes(&self) -> Vec<Disturbance> {
        let downtimes = outages::downtimes(self.execution, &[]).into_iter();
        downtimes.map(|down| self.of_node(Trouble::Crash, down.event, down.start, down.end)).collect()
    }

    /// The streaks of all links. A message to a node that is down goes to its crash instead.
    fn streaks(&self, crashes: &mut [Disturbance], stop: &Stop) -> Option<Vec<Streak>> {
        let execution = self.execution;
        let crash_before: BTreeMap<Result<EventId, Party>, usize> = crashes
            .iter()
            .enumerate()
            .map(|(at, crash)| (crash.end.map(|_| crash.event).ok_or(crash.nodes[0]), at))
            .collect();
        let mut streaks: Vec<Streak> = Vec::new();
        // By link: when its last message was sent, and the streak that it is in.
        let mut links: BTreeMap<(Party, Party), (i64, Option<usize>)> = BTreeMap::new();
        let end = execution.events.last().map_or(0, |event| event.time);
        for (id, event) in execution.events.iter().enumerate() {
            let Event { act: Act::Send, to: Some(to), node, time, .. } = *event else { continue };
            go_on(stop)?;
            let trouble = self.trouble(id);
            if trouble == Some(Trouble::Loss) {
                let (before, after) = execution.around(to, time + self.patience);
                // The records of the receiver may be incomplete, or end before the message arrived.
                let next = execution.around(to, time).1;
                let is_unclear = [next, after].into_iter().flatten().any(|event| execution.events[event].follows_gap);
                let restart =
                    [next, after].into_iter().flatten().find_map(|event| crash_before.get(&Ok(event)).copied());
                if let Some(at) = restart {
                    crashes[at].messages.push(id);
                    continue;
                }
                if execution.nodes[to].is_opaque || is_unclear || time + self.patience > end {
                    continue;
                }
                if before.is_some_and(|last| after.is_none() && self.has_stopped(last, end)) {
                    if let Some(at) = crash_before.get(&Err(to)) {
                        crashes[*at].messages.push(id);
                    }
                    continue;
                }
            }
            let (last, open) = links.entry((node, to)).or_insert((i64::MIN, None));
            match open.map(|at| &mut streaks[at]) {
                Some(streak) if Some(streak.trouble) == trouble && time - streak.inner.1 <= 4 * CLOSE => {
                    streak.messages.push(id);
                    streak.inner.1 = time;
                }
                ended => {
                    ended.into_iter().for_each(|streak| streak.outer.1 = time);
                    *open = trouble.map(|_| streaks.len());
                    let streak =
                        |trouble| Streak { trouble, messages: vec![id], inner: (time, time), outer: (*last, i64::MAX) };
                    streaks.extend(trouble.map(streak));
                }
            }
            *last = time;
        }
        Some(streaks)
    }

    /// Whether a server's last event is long before the end of the records. In a journal, it may only be cut off.
    fn has_stopped(&self, last: EventId, end: i64) -> bool {
        let Event { node, time, .. } = self.execution.events[last];
        self.execution.is_server(node) && end - time > 2 * CLOSE && self.execution.basis != WhyBasis::Messages
    }

    fn trouble(&self, send: EventId) -> Option<Trouble> {
        let mut receipts = self.execution.receipts(send);
        match (receipts.next(), receipts.next()) {
            (None, _) => Some(Trouble::Loss),
            (Some(_), Some(_)) => Some(Trouble::Duplicate),
            // Nobody recorded when one of its ends happened.
            (Some(receive), _) if [send, receive].iter().any(|end| self.execution.events[*end].is_presumed) => None,
            // The span of a client goes on after the reply, if it pauses or waits for another one.
            (Some(receive), _)
                if self.execution.basis == WhyBasis::Spans
                    && !self.execution.is_server(self.execution.events[receive].node) =>
            {
                None
            }
            _ => (self.lateness(send) > self.patience).then_some(Trouble::Delay),
        }
    }

    fn lateness(&self, send: EventId) -> i64 {
        self.execution
            .receipts(send)
            .next()
            .map_or(0, |receive| self.execution.time(receive) - self.execution.time(send))
    }

    fn of_messages(&self, Streak { trouble, mut messages, inner: (start, last), .. }: Streak) -> Disturbance {
        let execution = self.execution;
        messages.sort_unstable();
        let arrived =
            messages.iter().flat_map(|send| execution.receipts(*send)).map(|receive| execution.time(receive)).max();
        let amount = messages.iter().map(|send| self.lateness(*send)).max().unwrap_or(0);
        let (event, end) = (messages[0], arrived.unwrap_or(last));

        // The backlog of a pause delays some later messages too.
        let waiting = Vec::from_iter(messages.iter().filter_map(|send| self.waited_for.get(send).copied()));
        let is_pause = trouble == Trouble::Delay && 2 * waiting.len() > messages.len();
        let explains = |fault: &&InferredFault| {
            fault.extent == Extent::Server && messages.iter().all(|send| fault.affected.binary_search(send).is_ok())
        };
        let (trouble, nodes) = match self.faults.iter().find(explains) {
            _ if is_pause => (Trouble::Pause, BTreeSet::from_iter(waiting).into_iter().collect()),
            Some(fault) if !execution.is_service(fault.server) => (trouble, vec![fault.server]),
            _ => (trouble, self.cover(&messages)),
        };
        Disturbance { trouble, nodes, start, end: Some(end), messages, event, amount }
    }

    /// Few nodes that take part in all messages between servers; both ends if there is only one link. A service has no faults.
    fn cover(&self, messages: &[EventId]) -> Vec<Party> {
        let ends = |send: &EventId| {
            let Event { node, to, .. } = self.execution.events[*send];
            let to = to.unwrap_or(node);
            [node.min(to), node.max(to)]
        };
        let mut links: BTreeSet<[Party; 2]> = messages.iter().map(ends).collect();
        // Clients are on either side of a partition.
        let is_inner = |link: &[Party; 2]| link.iter().all(|node| self.execution.is_server(*node));
        if links.iter().any(is_inner) {
            links.retain(is_inner);
        }
        let mut nodes: Vec<Party> = links.first().filter(|_| links.len() == 1).into_iter().flatten().copied().collect();
        links.retain(|_| nodes.is_empty());
        while !links.is_empty() {
            let mut counts: BTreeMap<Party, usize> = BTreeMap::new();
            links.iter().flatten().for_each(|node| *counts.entry(*node).or_default() += 1);
            let busiest = counts.into_iter().filter(|(node, _)| !self.execution.is_service(*node));
            let busiest = busiest.max_by_key(|(node, count)| (*count, self.execution.is_server(*node)));
            let Some((node, _)) = busiest else { break };
            links.retain(|link| !link.contains(&node));
            nodes.push(node);
        }
        nodes.retain(|node| !self.execution.is_service(*node));
        nodes.order_by_key(|node| (!self.execution.is_server(*node), self.execution.name(*node)));
        nodes.dedup();
        nodes
    }

    /// A single write can disturb a run, so it must stand out more than those of a fault.
    fn slow_disks(&self) -> Vec<Disturbance> {
        let disturbance = |series: Vec<Task>| {
            let (first, end) = (series.first()?, series.iter().map(|write| write.end).max());
            let amount = series.iter().map(Task::duration).max()?;
            Some(Disturbance { amount, ..self.of_node(Trouble::SlowDisk, first.event, first.start, end) })
        };
        Tasks::writes(self.execution).slow_series(10).into_iter().filter_map(disturbance).collect()
    }
}

/// Joins the streaks that one fault can explain. They are in the order of their first messages.
fn merged(streaks: Vec<Streak>) -> Vec<Streak> {
    let mut groups: Vec<Streak> = Vec::new();
    for streak in streaks {
        let fits = |group: &&mut Streak| {
            let inner = (group.inner.0, group.inner.1.max(streak.inner.1));
            let outer = (group.outer.0.max(streak.outer.0), group.outer.1.min(streak.outer.1));
            // Clocks are aligned only so well.
            let is_inside =
                outer.0.saturating_sub(MILLISECOND) <= inner.0 && inner.1 <= outer.1.saturating_add(MILLISECOND);
            group.trouble == streak.trouble && streak.inner.0 - group.inner.1 <= CLOSE && is_inside
        };
        match groups.iter_mut().rev().take(32).find(fits) {
            Some(group) => {
                group.inner.1 = group.inner.1.max(streak.inner.1);
                group.outer = (group.outer.0.max(streak.outer.0), group.outer.1.min(streak.outer.1));
                group.messages.extend(streak.messages);
            }
            None => groups.push(streak),
        }
    }
    groups
}
