//! Where the way of a value ended among servers that each keep a copy.
//!
//! A server is named only for something that it is seen to do: it answered or acknowledged alone, or spoke before its disk had
//! the value. That a server lacked a value, or restarted nearby, is as often the consequence of another one's mistake.
//!
//! If no server acted alone and writes to disk are recorded, this module looks at the servers that took part in both
//! the write and the result. The write had too few (`early-ack`), they restarted (`lost-in-restart`), a new leader
//! passed them over (`lost-in-handover`), the server that answered was behind them (`unconfirmed-read`), or they had
//! the value (`wrong-local-state`). These answers have low confidence and no node.

use super::clues::Clues;
use super::place::{Ending, Place, at};
use super::route::Route;
use super::succession::Succession;
use super::trail::{Holding, Trail};
use super::values::shows;
use causet_checkers::history::Status;
use causet_execution::disturbances::Disturbance;
use causet_execution::execution::{EventId, Party};
use causet_report::outcome::Confidence::{self, High, Low, Medium};
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The maximum number of reads without a value that are searched for one at a server that had it.
const MAX_READS: usize = 200;

/// The way of a value that the wrong result lacks.
struct Way<'c> {
    clues: &'c Clues<'c>,
    /// The operation that wrote or decided the value.
    write: &'c Route,
    /// The server that gave the wrong result.
    answering: Party,
}

pub(super) fn ending<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    let (anomaly, answering) = (&clues.anomaly, clues.wrong.server?);
    let is_about_a_value = anomaly.missed.or(anomaly.halved).is_some() || clues.is_rival();
    let Some(write) = clues.write.as_ref().filter(|_| is_about_a_value) else { return without_value(clues, answering) };
    let way = Way { clues, write, answering };
    // The write is in the way of a result that has its value, so that value has not gone astray.
    let is_shown = anomaly.value.as_ref().is_some_and(|value| shows(clues.history, anomaly.wrong, value));
    if is_shown && !anomaly.is_skipped && !anomaly.is_transactional {
        return way.at_acknowledgment().or_else(|| without_value(clues, answering));
    }
    if let Some(crash) = way.before_the_disk().or_else(|| way.in_restart()) {
        return Some(crash);
    }
    if anomaly.is_convergent || clues.are_servers_apart() {
        return way.on_the_network();
    }
    if anomaly.is_transactional {
        return way.in_commit().or_else(|| way.in_transaction()).or_else(|| way.at_lagging_copy());
    }
    way.at_acknowledgment()
        .or_else(|| way.at_answer())
        .or_else(|| way.at_lagging_copy())
        .or_else(|| way.between_quorums())
}

/// No single write is missing.
fn without_value<'c>(clues: &'c Clues<'c>, answering: Party) -> Option<Ending<'c>> {
    let (anomaly, execution) = (&clues.anomaly, clues.execution);
    let alone = |place, node, confidence| Some(Ending { place, node, confidence, write: None });
    if anomaly.is_wrong_alone {
        return alone(Place::Held, clues.wrong.is_local().then_some(answering), Medium);
    }
    if anomaly.is_transactional {
        let torn = at(clues, Place::Torn, None, Low);
        return Some(Ending { write: torn.write.filter(|_| anomaly.has_steps), ..torn });
    }
    let is_alone = !execution.lanes[answering].iter().any(|event| execution.is_between_servers(*event));
    if let Some(crash) = clues.restarts(i64::MIN).rfind(|crash| is_alone && crash.nodes[0] == answering) {
        return alone(Place::Crash(crash, None), Some(answering), Medium);
    }
    if let Some(ending) = super::sums::ending(clues, answering) {
        return Some(ending);
    }
    // An addition can't be followed, but it can't be in a sum if no message led from it to there.
    let routes = anomaly.others.iter().filter_map(|other| Route::of(clues.history, execution, *other, false));
    let is_due = |route: &Route| anomaly.is_sum && clues.has_input(route) && clues.is_earlier(route);
    if let Some(write) = routes.filter(is_due).find(|write| clues.is_cut_off(write)) {
        return Some(Ending {
            place: Place::Undelivered(None),
            node: write.server,
            confidence: Medium,
            write: Some(write),
        });
    }
    // The result is one that no write and no order of writes explains, so some server made it up, perhaps not the one
    // that answered.
    let is_made_up = anomaly.is_examined && !anomaly.is_sum && clues.tracker.is_some();
    alone(Place::Held, None, Low).filter(|_| is_made_up)
}

impl<'c> Way<'c> {
    fn at(&self, place: Place<'c>, node: impl Into<Option<Party>>, confidence: Confidence) -> Ending<'c> {
        at(self.clues, place, node.into(), confidence)
    }

    /// Whether a server had the value when the wrong result was decided; `None` if the records do not tell.
    fn had(&self, node: Party) -> Option<bool> {
        let (execution, until) = (self.clues.execution, self.clues.wrong.decision());
        if Some(node) == self.write.server && self.write.decision() <= until && self.write.reply.is_some() {
            return Some(true);
        }
        let trail = self.clues.trail.as_ref()?;
        if trail.keepers(until).contains(&node) {
            return Some(true);
        }
        let is_unclear = |receive: &EventId| *receive <= until && execution.events[*receive].node == node;
        (trail.has_disks() || !trail.unclear.iter().any(is_unclear)).then_some(false)
    }

    /// The other servers that had the value, and took part in the wrong result.
    fn keepers_asked(&self) -> Vec<Party> {
        let (clues, Some(trail)) = (self.clues, &self.clues.trail) else { return Vec::new() };
        let is_asked = |node: &Party| *node != self.answering && clues.wrong.witnesses.contains(node);
        trail.keepers(clues.wrong.decision()).into_iter().filter(is_asked).collect()
    }

    /// The restarts of a server between the call of the write and the wrong result.
    fn restarts(&self, node: Party) -> impl DoubleEndedIterator<Item = &'c Disturbance> + use<'c> {
        let since = self.clues.execution.time(self.write.begin);
        self.clues.restarts(since).filter(move |crash| crash.nodes[0] == node)
    }

    /// The last restart of a server that had the value before it, and showed no sign of it afterwards.
    fn forgetting(&self, node: Party) -> Option<&'c Disturbance> {
        let until = self.clues.wrong.decision();
        let holdings = self.clues.trail.as_ref().map_or(&[][..], |trail| &trail.holdings[..]);
        let last = holdings.iter().rfind(|of| of.node == node && of.got <= until).map(|of| of.got);
        let since = last.or(self.write.reply.filter(|_| Some(node) == self.write.server))?;
        self.restarts(node).rfind(|crash| since < crash.event)
    }

    /// A server spoke of the value, and crashed before that was on its disk.
    fn before_the_disk(&self) -> Option<Ending<'c>> {
        let (clues, execution) = (self.clues, self.clues.execution);
        let is_gone = clues.anomaly.is_lasting != Some(false);
        let spoke = |crash: &'c Disturbance| {
            let send = clues.spoke_too_early(crash, self.write)?;
            (is_gone || crash.nodes[0] == self.answering).then_some((crash, send))
        };
        let (crash, send) = clues.restarts(execution.time(self.write.begin)).find_map(spoke)?;
        let is_of_value = |of: &Holding| of.node == crash.nodes[0] && of.persist.is_some() && of.durable.is_none();
        // Another server that had the value and restarted may have lost it as well.
        let is_clear = |of: &Holding| of.node == crash.nodes[0] || self.restarts(of.node).next().is_none();
        let holdings = clues.trail.as_ref().map_or(&[][..], |trail| &trail.holdings[..]);
        let node = holdings.iter().all(is_clear).then_some(crash.nodes[0]);
        let is_sure = is_gone && holdings.iter().any(is_of_value) && node.is_some();
        Some(self.at(Place::Crash(crash, Some(send)), node, if is_sure { High } else { Medium }))
    }

    /// The server that answered alone had the value, and has restarted since.
    fn in_restart(&self) -> Option<Ending<'c>> {
        let (clues, anomaly) = (self.clues, &self.clues.anomaly);
        let has_disks = clues.trail.as_ref().is_none_or(|trail| trail.has_disks());
        // A value on its disk is not forgotten if the server only has to catch up.
        let is_lost = anomaly.is_lasting == Some(true) || !has_disks || anomaly.is_convergent || clues.servers() <= 1;
        let crash = self.forgetting(self.answering).filter(|_| is_lost && clues.wrong.is_local())?;
        Some(self.at(Place::Crash(crash, None), self.answering, Medium))
    }

    /// The servers may acknowledge at once, and must pass the value on.
    fn on_the_network(&self) -> Option<Ending<'c>> {
        let (clues, execution) = (self.clues, self.clues.execution);
        let is_complete = clues.wrong.is_fully_recorded(execution);
        let confidence = if is_complete { High } else { Medium };
        let Some(had) = self.had(self.answering) else {
            return clues.is_cut_off(self.write).then(|| self.at(Place::Undelivered(None), self.write.server, Medium));
        };
        // A server that asks others for their copies has the value if one of them does.
        let asked = self.keepers_asked();
        if had || !asked.is_empty() && clues.trail.as_ref().is_some_and(|trail| trail.has_disks()) {
            return Some(self.at(
                Place::Held,
                (asked.is_empty() && clues.trail.is_some()).then_some(self.answering),
                Medium,
            ));
        }
        let trail = clues.trail.as_ref()?;
        if trail.at(self.answering, EventId::MAX).is_some() || !clues.shared.is_empty() && trail.source.is_some() {
            return Some(self.at(Place::Behind, self.answering, Medium));
        }
        let (to, hops) = (|send: &&EventId| execution.events[**send].to, self.hops_to_answering());
        let is_final = |send: &&EventId| to(send).is_some_and(|to| trail.at(to, EventId::MAX).is_none());
        let distance = |send: &&EventId| to(send).and_then(|to| hops.get(&to)).copied().unwrap_or(usize::MAX);
        let last = trail.lost.iter().rev().filter(is_final).min_by_key(distance);
        if let Some(read) = last.is_none().then(|| self.read_without(trail)).flatten() {
            return Some(self.at(Place::Dropped(read.operation), read.server, Medium));
        }
        // A server that went on sending without the value may no longer have had it.
        let mut sequel = self.write.server.into_iter().flat_map(|node| &execution.lanes[node]);
        let has_sent = sequel.any(|id| *id > self.write.begin && execution.events[*id].to == Some(self.answering));
        Some(match last {
            // It was still being repeated.
            Some(send) if *send > clues.wrong.decision() => return None,
            Some(send) => self.at(Place::Undelivered(Some(*send)), execution.events[*send].node, confidence),
            None if trail.holdings.len() == 1 => {
                self.at(Place::Undelivered(None), self.write.server, if has_sent { Medium } else { confidence })
            }
            // Any of those that had it may have been the one to pass it on.
            None => self.at(Place::Undelivered(None), None, Medium),
        })
    }

    /// By server: over how many links its messages can reach the one that answered.
    fn hops_to_answering(&self) -> BTreeMap<Party, usize> {
        let execution = self.clues.execution;
        let sends = (0..execution.events.len()).filter(|id| execution.is_between_servers(*id));
        let links: BTreeSet<(Party, Party)> =
            sends.filter_map(|id| Some((execution.events[id].to?, execution.events[id].node))).collect();
        let (mut hops, mut next) = (BTreeMap::from([(self.answering, 0)]), VecDeque::from([(self.answering, 0)]));
        while let Some((node, distance)) = next.pop_front() {
            for &(_, sender) in links.range((node, 0)..=(node, Party::MAX)) {
                if let Entry::Vacant(unknown) = hops.entry(sender) {
                    next.push_back((sender, *unknown.insert(distance + 1)));
                }
            }
        }
        hops
    }

    /// A read like the wrong one that a server answered alone and without the value, after it had got that in the same life.
    fn read_without(&self, trail: &Trail) -> Option<Route> {
        let (history, execution) = (self.clues.history, self.clues.execution);
        let [wrong, write] = [&self.clues.wrong, self.write].map(|route| history.operation(route.operation as u32));
        let lacks_it = |id: &usize| {
            let read = history.operation(*id as u32);
            (read.status, read.function, &read.key, &read.input)
                == (Status::Ok, wrong.function, &wrong.key, &wrong.input)
                && read.call > write.ret
                && !shows(history, *id, &trail.written)
        };
        let is_of_holder = |read: &Route| {
            let reply = &execution.events[read.decision()];
            let had_it =
                |of: &Holding| (of.node, of.incarnation) == (reply.node, reply.incarnation) && of.got < read.begin;
            read.is_local() && trail.holdings.iter().any(had_it)
        };
        let reads = (0..history.len()).filter(|_| trail.written.accumulates).filter(lacks_it).take(MAX_READS);
        reads.filter_map(|id| Route::of(history, execution, id, true)).find(is_of_holder)
    }

    /// A transaction happened in part, and one of its servers crashed before its outcome can have reached all of them.
    fn in_commit(&self) -> Option<Ending<'c>> {
        let clues = self.clues;
        let trail = clues.trail.as_ref().filter(|_| clues.anomaly.halved.is_some())?;
        let crash = clues
            .restarts(clues.execution.time(self.write.begin))
            .find(|crash| trail.at(crash.nodes[0], crash.event).is_some() && clues.is_fresh(self.write, crash.start))?;
        Some(self.at(Place::Crash(crash, None), None, Low))
    }

    /// One server answered a session or a transaction alone, from an older state. The client may have asked for that state, so no
    /// node is named.
    fn at_lagging_copy(&self) -> Option<Ending<'c>> {
        let clues = self.clues;
        let is_old =
            clues.anomaly.is_read && clues.anomaly.obstacle.is_some() && clues.anomaly.is_lasting != Some(true);
        (is_old && clues.wrong.is_local() && clues.servers() > 1).then(|| self.at(Place::Behind, None, Low))
    }

    /// No server acted alone. Replication rests on a server that takes part in both the write and the result, so this asks what
    /// became of that overlap: there was none, it restarted, a successor passed it over, or it had the value and did not use it.
    ///
    /// The servers' decisions carry no value, so the answer has low confidence and names no node. It needs recorded writes to disk,
    /// since a server may have rejected a value that it only received.
    fn between_quorums(&self) -> Option<Ending<'c>> {
        let clues = self.clues;
        let trail =
            clues.trail.as_ref().filter(|trail| trail.has_disks() && clues.shared.is_empty() && clues.servers() > 1)?;
        let found = |place| Some(self.at(place, None, Low));
        let replicas = clues.replicas();
        let keepers = trail.keepers(clues.wrong.decision());
        let overlap: Vec<Party> = clues.wrong.witnesses.iter().copied().filter(|node| keepers.contains(node)).collect();

        if overlap.is_empty() && clues.anomaly.is_of_own_order {
            return found(Place::Behind);
        }
        let confirmed = clues.confirmers(self.write).len();
        if 2 * confirmed <= replicas && clues.is_earlier(self.write) && !clues.anomaly.is_of_own_order {
            return found(Place::TooFew(confirmed, replicas));
        }

        let Succession { has_leader, successor } = Succession::of(clues, trail);
        let has_survived = clues.anomaly.shown_again.is_some();
        let intact: Vec<Party> = keepers.iter().copied().filter(|node| self.forgetting(*node).is_none()).collect();
        let is_forgotten = if has_leader && !clues.is_rival() {
            // A restart does not explain why a server with the value on its disk followed a leader without it.
            let is_passed_over = !keepers.contains(&self.answering)
                && trail.holdings.iter().any(|of| of.durable.is_some() && overlap.contains(&of.node));
            !has_survived && !is_passed_over && overlap.iter().all(|node| !intact.contains(node))
        } else {
            2 * intact.len() <= replicas
        };
        if is_forgotten && let Some(crash) = overlap.iter().find_map(|node| self.forgetting(*node)) {
            return found(Place::Crash(crash, None));
        }

        let has_kept = keepers.contains(&self.answering);
        let never_got_it = trail.at(self.answering, EventId::MAX).is_none();
        let is_other = self.write.server != Some(self.answering);
        // A result with a hole in it is no earlier state.
        let is_only_old = has_survived && clues.anomaly.obstacle.is_some();
        match successor {
            Some(next) if !has_survived => found(Place::Handover(next)),
            _ if clues.is_rival() && is_other => found(Place::Handover(self.answering)),
            _ if clues.is_rival() => None,
            _ if has_leader && is_other && !has_kept && (never_got_it || !has_survived) => {
                found(Place::Handover(self.answering))
            }
            _ if has_leader && is_only_old && (!has_kept || successor == Some(self.answering)) => found(Place::Behind),
            _ if overlap.is_empty() => None,
            _ => found(Place::Held),
        }
    }

    /// A result that is only old may come from an early acknowledgment as well as from an old snapshot.
    fn in_transaction(&self) -> Option<Ending<'c>> {
        let anomaly = &self.clues.anomaly;
        let is_only_old =
            anomaly.obstacle.is_some() && self.clues.is_earlier(self.write) && anomaly.shown_again.is_some();
        (anomaly.halved.is_some() || !is_only_old).then(|| self.at(Place::Torn, None, Low))
    }

    /// The value became due before enough servers had it. That is no mistake if only the order of a session is promised.
    fn at_acknowledgment(&self) -> Option<Ending<'c>> {
        let (clues, write) = (self.clues, self.write);
        // An operation that reports the value of an unfinished write acknowledges nothing.
        let operation = |id: usize| clues.history.operation(id as u32);
        let is_report = clues.anomaly.value.as_ref().is_some_and(|value| {
            let own = operation(write.operation);
            own.input.is_nil()
                && own.ret < operation(value.operation).ret
                && shows(clues.history, write.operation, value)
        });
        let shown = clues.shown.as_ref().filter(|_| !clues.is_earlier(write)).or(is_report.then_some(write));
        let due = shown.unwrap_or(write);
        let is_unshared =
            shown.is_none() && clues.trail.is_some() && clues.has_input(write) && !clues.shared.has_changed(write);
        if clues.anomaly.is_of_own_order || due.witnesses.is_empty() || !clues.shared.is_empty() && !is_unshared {
            return None;
        }
        let (confirmed, replicas) = (clues.confirmers(due).len(), clues.replicas());
        if shown.is_some() {
            return (2 * confirmed <= replicas && clues.trail.is_some())
                .then(|| self.at(Place::ShownEarly, None, Medium));
        }
        // An early acknowledgment did no harm if most replicas, and the one that answered, have long stored the value. One
        // that only received it may have rejected it.
        let keepers = clues.trail.as_ref().map(|trail| trail.keepers(clues.wrong.begin)).unwrap_or_default();
        let has_arrived = write.server != Some(self.answering) && keepers.contains(&self.answering);
        let is_settled = has_arrived
            && clues.trail.as_ref().is_some_and(|trail| trail.has_disks())
            && 2 * keepers.len() > replicas
            && !clues.is_fresh(write, clues.execution.time(clues.wrong.begin));
        if 2 * confirmed >= replicas.max(3) || replicas <= 1 || is_settled {
            return None;
        }
        let own = clues.trail.as_ref().zip(write.server).and_then(|(trail, node)| trail.at(node, write.decision()));
        let is_unstored = own.is_some_and(|of| of.durable.is_none_or(|durable| durable > write.decision()));
        let is_certain = is_unstored || write.server == Some(self.answering);
        // If the value had reached the other server in time all the same, something else went wrong too.
        let is_sure = is_certain && !has_arrived && confirmed == 1 && write.is_fully_recorded(clues.execution);
        let confidence = if is_sure { High } else { Medium };
        // Two servers that each act alone make the same mistake. Where values are recorded, they must leave no doubt.
        let is_shown = if clues.trail.is_some() { is_sure } else { is_certain || !clues.wrong.is_local() };
        let node = write.server.filter(|_| is_shown);
        Some(self.at(Place::TooFew(confirmed, replicas), node, confidence))
    }

    /// Enough servers had the value, and one answered alone with an older result. The order of a session is also kept by its
    /// client, and by the server that it came from.
    fn at_answer(&self) -> Option<Ending<'c>> {
        let (clues, anomaly, answering) = (self.clues, &self.clues.anomaly, self.answering);
        let is_old = anomaly.is_read && anomaly.obstacle.is_some() && anomaly.is_lasting != Some(true);
        if !is_old || anomaly.is_of_own_order || !clues.wrong.is_local() || clues.servers() <= 1 {
            return None;
        }
        let is_sure = Some(answering) != self.write.server && clues.trail.is_some() && anomaly.shown_again.is_some();
        // After a restart, it may as well have lost the value.
        let is_sure = is_sure && self.restarts(answering).next().is_none();
        let is_sure = is_sure && clues.wrong.is_fully_recorded(clues.execution);
        Some(self.at(Place::Behind, answering, if is_sure { High } else { Medium }))
    }
}
