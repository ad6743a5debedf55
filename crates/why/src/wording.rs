//! The sentences about the way of a value: its steps, and the summary.
//!
//! The summary says only what its place shows. What it says about results is checked against the history.
//!
//! A summary says "it was lost" only if no later result has the value and the later results need the write to be gone.
//! Reads while the system takes no writes don't count, since they may just be old. If a later result has the value, the
//! summary says that.

use super::accesses::{Access, Kind};
use super::content::word;
use super::excerpt::{short, short_name};
use super::place::{Ending, Place};
use super::route::Route;
use super::shared_state::Overwrite;
use super::story::{Line, Teller, listed, short_around, time_span};
use super::trail::{Holding, Trail};
use super::values::{Written, shows};
use causet_checkers::history::Value;
use causet_execution::execution::{Act, EventId, Party};
use causet_report::outcome::WhyBasis;
use causet_report::units::counted;
use std::collections::BTreeSet;

/// The maximum number of servers that a step gives with their times.
const MAX_TIMED: usize = 4;

/// A state of a service. A long one is cut down to the object of a value, and to that value if it is there.
fn state(stored: &Value, about: Option<&Written>) -> String {
    let whole = short(stored);
    let Some(written) = about.filter(|_| whole.starts_with('…')) else { return whole };
    let fields: &[(Value, Value)] = if let Value::Map(fields) = stored { fields } else { &[] };
    match fields.iter().find(|(name, _)| word(name) == word(&written.object)) {
        Some((name, part)) => format!("{{… {}: {} …}}", short(name), short_around(part, &written.value)),
        None => short_around(stored, &written.value),
    }
}

impl Teller<'_> {
    /// The steps at the place, the most important first.
    pub(super) fn way(&self, ending: &Ending<'_>) -> Vec<Line> {
        let (trail, hedge) = (ending.trail(self.clues), self.as_recorded());
        let mut lines = Vec::new();
        match ending.place {
            Place::Repeated => lines.extend(ending.write.iter().flat_map(|write| self.attempts(write))),
            Place::Overwritten(found) => return self.overwrite(found, trail),
            Place::Refused(access) => return vec![self.access(access, None, "")],
            Place::ReadTooEarly(read, write) => {
                let remark = if read.kind == Kind::Read {
                    ", an earlier state"
                } else {
                    ", although the key had the expected value"
                };
                return vec![self.access(write, None, ""), self.access(read, None, remark)];
            }
            Place::Shortfall([first, last], count) => {
                let lost = |send: EventId, which: &str| {
                    let rank =
                        if count > 1 { format!("; it is the {which} of {count} such losses") } else { String::new() };
                    self.at(send, format!("{} was not received, {hedge}{rank}", self.message(send)))
                };
                lines.push(lost(last, "last"));
                lines.extend((count > 1).then(|| lost(first, "first")));
            }
            Place::Dropped(read) => {
                let route = Route::of(self.clues.history, self.execution, read, true);
                lines.extend(route.map(|route| {
                    let (node, value) = (self.server(route.server), trail.map(|trail| short(&trail.written.value)));
                    let text = format!("{node} answered `{}`, without {}", self.label(read), value.unwrap_or_default());
                    self.at(route.decision(), text)
                }));
            }
            Place::Surplus(receive, count, _) => {
                let (node, label) =
                    (self.node_of(receive), short_name(self.clues, self.execution.events[receive].label));
                lines.push(self.at(receive, format!("{node} received the last of {count} messages `{label}`")));
            }
            Place::Crash(_, Some(event)) if self.execution.events[event].act == Act::Send => {
                let message = self.message(event);
                lines.push(
                    self.at(event, format!("{message} left during a write to disk that, {hedge}, never finished")),
                );
            }
            Place::Crash(crash, Some(receive)) => {
                let (label, from) =
                    (short_name(self.clues, self.execution.events[receive].label), self.names(&crash.nodes));
                let text = format!(
                    "{} received `{label}` from {from}, whose own traces do not have it",
                    self.node_of(receive)
                );
                lines.push(self.at(receive, text));
            }
            _ => {}
        }
        if let Some(trail) = trail {
            lines.extend(self.last_attempt(ending, trail));
            lines.extend(self.spread(ending, trail));
        }
        lines
    }

    /// Which servers had the value before the wrong result, since when, and whether on disk.
    fn spread(&self, ending: &Ending<'_>, trail: &Trail) -> Option<Line> {
        let (execution, until) = (self.execution, self.clues.wrong.decision());
        let holdings = self.clues.holders(trail);
        let start = execution.time(holdings.first()?.got);
        let timed = |(at, holding): (usize, &&Holding)| {
            let after = if at == 0 {
                String::new()
            } else {
                format!(" after {}", time_span(execution.time(holding.got) - start))
            };
            let is_durable =
                trail.holdings.iter().any(|of| of.node == holding.node && of.durable.is_some_and(|at| at <= until));
            let disk = if is_durable { " (on disk)" } else { "" };
            format!("{}{after}{disk}", execution.name(holding.node))
        };
        let mut names: Vec<String> = holdings.iter().enumerate().take(MAX_TIMED).map(timed).collect();
        names.extend((holdings.len() > MAX_TIMED).then(|| format!("{} more", holdings.len() - MAX_TIMED)));
        let is_unclear =
            |node: Party| trail.unclear.iter().any(|id| *id <= until && execution.events[*id].node == node);
        let without = self.clues.wrong.server.filter(|node| trail.at(*node, until).is_none() && !is_unclear(*node));
        let but = without.map_or_else(
            || self.uncommitted(ending, trail).unwrap_or_default(),
            |node| format!("; {}, not {} before it answered", self.as_recorded(), execution.name(node)),
        );
        let names = listed(&names.iter().map(String::as_str).collect::<Vec<_>>());
        Some(self.at(holdings[0].got, format!("the value {} reached {names}{but}", short(&trail.written.value))))
    }

    /// Says why a server that had the value first could answer without it: it got no message after a second server had the value.
    fn uncommitted(&self, ending: &Ending<'_>, trail: &Trail) -> Option<String> {
        let (execution, until) = (self.execution, self.clues.wrong.decision());
        let holders = self.clues.holders(trail);
        let server = holders.first()?.node;
        if !matches!(ending.place, Place::Behind) || self.clues.wrong.server != Some(server) {
            return None;
        }

        let second_copy = holders.iter().find(|holding| holding.node != server)?.got;
        let mut receives = execution
            .events
            .get(second_copy..=until)?
            .iter()
            .filter(|event| event.node == server && event.act == Act::Receive);
        if receives.any(|event| event.peer.is_none_or(|send| execution.is_between_servers(send))) {
            return None;
        }

        Some(format!(
            "; {}, {} learned of no other copy, so the value was not committed there by a quorum",
            self.as_recorded(),
            execution.name(server)
        ))
    }

    /// The last message that carried the value towards the server that answered, and was lost.
    fn last_attempt(&self, ending: &Ending<'_>, trail: &Trail) -> Option<Line> {
        let (events, until) = (&self.execution.events, self.clues.wrong.decision());
        let to = match ending.place {
            Place::Undelivered(Some(send)) => events[send].to,
            Place::Undelivered(None) | Place::Crash(..) => None,
            _ => self.clues.wrong.server.filter(|node| trail.at(*node, until).is_none()),
        }?;
        let lost: Vec<EventId> =
            trail.lost.iter().copied().filter(|id| *id < until && events[*id].to == Some(to)).collect();
        let (last, value) = (*lost.last()?, short(&trail.written.value));
        let others = match lost.len() {
            1 => String::new(),
            2 => ", nor was an earlier one".to_owned(),
            count => format!(", nor were {} earlier ones", count - 1),
        };
        let sequel = if matches!(ending.place, Place::Undelivered(_)) { "; none followed" } else { "" };
        let (message, hedge) = (self.message(last), self.as_recorded());
        Some(self.at(last, format!("{message} carried {value} and, {hedge}, was not received{others}{sequel}")))
    }

    fn overwrite(&self, found: Overwrite<'_>, trail: Option<&Trail>) -> Vec<Line> {
        let Overwrite { read, lost, write, is_of_value } = found;
        let about = trail.filter(|_| is_of_value).map(|trail| &trail.written);
        let value = about.map(|written| short(&written.value));
        let [with, without] = ["with", "without"]
            .map(|word| value.as_ref().map_or_else(String::new, |value| format!(", {word} {value}")));
        let read = read.map(|read| self.access(read, about, &without));
        [self.access(write, about, &without), self.access(lost, about, &with)].into_iter().chain(read).collect()
    }

    fn access(&self, access: &Access, about: Option<&Written>, remark: &str) -> Line {
        let (node, place, value) = (self.execution.name(access.by), self.stored(access), state(&access.value, about));
        let text = match access.kind {
            Kind::Read => format!("{node} read {value} from {place}{remark}"),
            Kind::Write => format!("{node} wrote {value} to {place}{remark}"),
            Kind::Swap => format!("{node} changed {place} to {value}{remark}"),
            Kind::Refused => format!("the change of {place} by {node} was refused{remark}"),
        };
        self.at(access.request, text)
    }

    pub(super) fn stored(&self, access: &Access) -> String {
        format!("key {} of {}", short(&access.key), self.execution.name(access.service))
    }

    pub(super) fn summary(&self, ending: &Ending<'_>) -> String {
        let (clues, anomaly) = (self.clues, &self.clues.anomaly);
        let write =
            ending.write.as_ref().map_or("a write".to_owned(), |write| format!("`{}`", self.label(write.operation)));
        let trail = ending.trail(clues);
        let value = trail.map_or_else(|| write.clone(), |trail| format!("the value {}", short(&trail.written.value)));
        // A value that was written twice tells nothing about one of these writes.
        let fate = match (anomaly.shown_again, anomaly.is_lasting) {
            _ if ending.write.is_none() || anomaly.value.as_ref().is_some_and(|value| !value.is_unique) => "",
            (Some(_), _) => "; a later result has it",
            (None, Some(true)) => "; it was lost",
            _ => "",
        };
        let with_fate = |sentence: String| sentence + fate;
        self.twice(ending)
            .or_else(|| self.in_service(ending, &write, &value))
            .or_else(|| self.of_result(ending, &write, &value))
            .or_else(|| self.on_the_network(ending, &value))
            .or_else(|| self.in_restart(ending, &value).map(with_fate))
            .or_else(|| self.at_server(ending, &write, &value).map(with_fate))
            .unwrap_or_else(|| {
                match clues.wrong.server.filter(|_| clues.wrong.end.is_some() && !self.presumes_servers()) {
                    Some(node) if self.lacks_the_write(ending) => {
                        format!("{} answered without {value}{fate}; {}", self.execution.name(node), self.advice())
                    }
                    Some(node) => format!("{} gave the wrong result; {}", self.execution.name(node), self.advice()),
                    None => self.advice(),
                }
            })
    }

    /// Whether the wrong result has missed the write that the steps are about.
    fn lacks_the_write(&self, ending: &Ending<'_>) -> bool {
        let (history, anomaly) = (self.clues.history, &self.clues.anomaly);
        self.clues.missed().is_some_and(|missed| ending.is_about(missed))
            && !anomaly.value.as_ref().is_some_and(|value| shows(history, anomaly.wrong, value))
    }

    fn server(&self, node: Option<Party>) -> &str {
        node.map_or("a server", |node| self.execution.name(node))
    }

    /// The summary if the result has too much, a part, or a wrong order.
    fn of_result(&self, ending: &Ending<'_>, write: &str, value: &str) -> Option<String> {
        let (anomaly, answering) = (&self.clues.anomaly, self.server(self.clues.wrong.server));
        let operation = ending.write.as_ref().map(|write| write.operation);
        let is_half = operation.is_some() && operation == anomaly.halved;
        Some(match ending.place {
            Place::Repeated if operation == anomaly.doubled => format!("{write} took effect twice"),
            Place::Repeated => format!("the result is as if {write} had taken effect twice"),
            Place::Invented => {
                let denying = ending.write.as_ref()?.server.map(|node| format!(" at {}", self.execution.name(node)));
                format!("{answering} showed {write}, which failed{}", denying.unwrap_or_default())
            }
            Place::OrderedApart => {
                let other = self.server(ending.write.as_ref()?.server);
                let key = short(&anomaly.clash.as_ref()?.1[0].object);
                format!(
                    "{other} and {answering} each answered from its own copy of key {key}, and these differ in order"
                )
            }
            Place::ShownEarly => {
                let showing =
                    self.server(self.clues.shown.as_ref().or(ending.write.as_ref()).and_then(|shown| shown.server));
                format!(
                    "{showing} showed {value} before its write had returned, and {answering} then answered without it"
                )
            }
            Place::Held if operation.is_none() && anomaly.is_examined => {
                format!("no order of the writes explains the result of {answering}")
            }
            Place::Torn if is_half => format!("the result is as if {write} had happened in part"),
            Place::Torn if anomaly.is_incomplete => format!("{answering} answered with only a part of the result"),
            Place::Torn => "no valid order of whole transactions explains the result".to_owned(),
            _ => return None,
        })
    }

    /// The summary if messages were lost, repeated or never sent.
    fn on_the_network(&self, ending: &Ending<'_>, value: &str) -> Option<String> {
        let (events, answering) = (&self.execution.events, self.server(self.clues.wrong.server));
        let adds = |event: EventId| {
            let label = short_name(self.clues, events[event].label);
            format!(
                "the result of {answering} is the sum of its own additions and of the messages `{label}` that it got"
            )
        };
        let sentence = match ending.place {
            Place::Undelivered(Some(send)) => {
                let (to, from) = (self.server(events[send].to), self.node_of(send));
                format!("the last message that carried {value} to {to}, from {from}, was lost, and none followed")
            }
            Place::Undelivered(None) => format!("no message carried {value} to {answering} before it answered"),
            Place::Shortfall([_, send], count) => format!("{}; {count} more never arrived", adds(send)),
            Place::Dropped(_) => {
                let node = self.server(ending.node);
                format!("{node} had got {value} and then answered without it, and no message carried it to {answering}")
            }
            Place::Surplus(receive, count, due) => {
                format!("{}: {count}, for {} at other servers", adds(receive), counted(due as u64, "addition"))
            }
            _ => return None,
        };
        let is_proven = self.execution.basis > WhyBasis::Spans;
        Some(if is_proven { sentence } else { format!("{}, {sentence}", self.as_recorded()) })
    }

    /// The summary if the way ended in a crash.
    fn in_restart(&self, ending: &Ending<'_>, value: &str) -> Option<String> {
        let Place::Crash(crash, _) = ending.place else { return None };
        let (node, answering) = (self.names(&crash.nodes), self.server(self.clues.wrong.server));
        let is_missed = self.clues.missed().is_some_and(|missed| ending.is_about(missed));
        let sequel = match is_missed {
            true => format!("{answering} then answered without {value}"),
            false => format!("{answering} then gave the wrong result"),
        };
        Some(match ending.place {
            Place::Crash(_, Some(event)) if self.execution.events[event].act == Act::Send => {
                format!("{node} spoke of {value} before its write to disk had finished, and restarted")
            }
            Place::Crash(_, Some(_)) => {
                format!("{node} was sent {value}, answered, and restarted before any record of a write to its disk")
            }
            _ if ending.write.is_none() => format!("{node} gave the wrong result after a restart"),
            _ if is_missed && node == answering => format!("{node} had {value}, restarted, and answered without it"),
            _ => format!("{node} had {value} and restarted; {sequel}"),
        })
    }

    /// The summary if a server acknowledged too early, or answered without the value.
    fn at_server(&self, ending: &Ending<'_>, write: &str, value: &str) -> Option<String> {
        let (clues, until) = (self.clues, self.clues.wrong.decision());
        let (trail, answering) = (ending.trail(clues), self.server(clues.wrong.server));
        let writing = self.server(ending.write.as_ref().and_then(|write| write.server));
        let was_told = trail.zip(clues.wrong.server).is_none_or(|(trail, node)| trail.at(node, until).is_some());
        Some(match ending.place {
            Place::TooFew(confirmed, replicas) => {
                format!(
                    "{writing} acknowledged {write} when it can have known of only {confirmed} of {replicas} copies"
                )
            }
            Place::Handover(next) => format!("{} took over, and went on without {value}", self.execution.name(next)),
            Place::Behind if clues.wrong.is_local() => {
                format!("{answering} answered from its own copy, without {value}")
            }
            Place::Behind => format!("{answering} answered from a state before {value}"),
            Place::Held if !self.lacks_the_write(ending) => format!("{answering} gave the wrong result by itself"),
            Place::Held if !was_told => {
                format!("{answering} answered without {value}, although it may have asked a server that had got it")
            }
            Place::Held if trail.is_none() => format!("{answering} knew of {write}, and answered without it"),
            Place::Held => format!("{answering} had got {value}, and answered without it"),
            _ => return None,
        })
    }

    /// The summary if the same was handed out twice.
    fn twice(&self, ending: &Ending<'_>) -> Option<String> {
        let (_, object, what) = self.clues.anomaly.twin.as_ref()?;
        let what = if object.is_nil() { short(what) } else { format!("{} for key {}", short(what), short(object)) };
        let servers: BTreeSet<Party> = ending.routes(self.clues).filter_map(|route| route.server).collect();
        let servers = self.names(&Vec::from_iter(servers));
        match ending.place {
            Place::HandedOutTwice if self.clues.are_servers_apart() => {
                Some(format!("{servers} each handed out {what}, and no message passed between them"))
            }
            Place::HandedOutTwice => Some(format!("{servers} each handed out {what}")),
            Place::Crash(..) => Some(format!("{servers} handed out {what} again after a restart")),
            Place::Held => Some(format!("{servers} handed out {what} twice")),
            _ => None,
        }
    }

    /// The summary if the way ended in a service.
    fn in_service(&self, ending: &Ending<'_>, write: &str, value: &str) -> Option<String> {
        let name = |node: Party| self.execution.name(node);
        Some(match ending.place {
            Place::Overwritten(Overwrite { write, is_of_value: true, .. }) => {
                format!("{} replaced {} with a copy that lacked {value}", name(write.by), self.stored(write))
            }
            Place::Overwritten(Overwrite { lost, write, .. }) if lost.by == write.by => {
                format!("{} wrote {} twice without a read in between", name(write.by), self.stored(write))
            }
            Place::Overwritten(Overwrite { lost, write, .. }) => {
                format!(
                    "{} overwrote {} without having read what {} had written",
                    name(write.by),
                    self.stored(write),
                    name(lost.by)
                )
            }
            Place::Refused(access) => {
                format!(
                    "{} acknowledged {write}, although {} had refused its change",
                    name(access.by),
                    name(access.service)
                )
            }
            Place::ReadTooEarly(read, _) => {
                format!(
                    "{} relied on an answer about {} that was older than the last write",
                    name(read.by),
                    self.stored(read)
                )
            }
            _ => return None,
        })
    }

    /// What is missing from the records.
    fn advice(&self) -> String {
        let text = match self.execution.basis {
            WhyBasis::History => "a history alone does not show what the servers did; record their traces",
            _ if self.clues.wrong.server.is_none() => {
                "the records do not show which server answered; trace the servers too"
            }
            _ if self.clues.wrong.witnesses.is_empty() => "only traces of the servers can show the cause",
            _ if self.clues.are_values_unreadable => "send values as plain JSON to let them be followed",
            _ if self.clues.tracker.is_none() => {
                "the traces do not say which values the messages carry; record `causet.values`"
            }
            _ if self.clues.anomaly.is_sum => {
                "a sum does not show which addition it lacks or has twice; test with a set, whose values can be followed"
            }
            _ if self.clues.anomaly.value.is_some() && self.clues.trail.is_none() => {
                "the value is in no message; record it in `causet.values` as the client wrote it"
            }
            _ => "the records do not show the cause",
        };
        text.to_owned()
    }
}
