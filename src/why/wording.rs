//! The sentences about the way of a value: its steps, and the summary.
//!
//! The summary says only what its place shows. What it says about results is checked against the history.

use super::ending::{Ending, Place};
use super::execution::{Act, EventId, Party};
use super::shared_state::{Access, Kind, Overwrite};
use super::story::{Line, Teller, listed, short, time_span};
use super::trail::{Holding, Trail};
use crate::outcome::WhyBasis;
use std::collections::BTreeSet;

/// The maximum number of servers that a step gives with their times.
const MAX_TIMED: usize = 4;

impl Teller<'_> {
    /// The steps at the place, the most important first.
    pub(super) fn way(&self, ending: &Ending<'_>) -> Vec<Line> {
        let (trail, hedge) = (ending.trail(self.clues), self.as_recorded());
        let mut lines = Vec::new();
        match ending.place {
            Place::Repeated => lines.extend(ending.write.iter().flat_map(|write| self.attempts(write))),
            Place::Overwritten(found) => return self.overwrite(found, trail),
            Place::Refused(access) => return vec![self.access(access, "")],
            Place::ReadTooEarly(read, write) => {
                return vec![self.access(write, ""), self.access(read, ", an earlier state")];
            }
            Place::Crash(_, Some(event)) if self.execution.events[event].act == Act::Send => {
                let message = self.message(event);
                lines.push(
                    self.at(event, format!("{message} left during a write to disk that, {hedge}, never finished")),
                );
            }
            Place::Crash(crash, Some(receive)) => {
                let (label, from) = (short(&self.execution.events[receive].label), self.names(&crash.nodes));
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
            lines.extend(self.spread(trail));
        }
        lines
    }

    /// Which servers had the value before the wrong result, since when, and whether on disk.
    fn spread(&self, trail: &Trail) -> Option<Line> {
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
        let but = without.map_or_else(String::new, |node| {
            format!("; {}, not {} before it answered", self.as_recorded(), execution.name(node))
        });
        let names = listed(&names.iter().map(String::as_str).collect::<Vec<_>>());
        Some(self.at(holdings[0].got, format!("the value {} reached {names}{but}", short(&trail.written.value))))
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

    fn overwrite(&self, Overwrite { read, lost, write }: Overwrite<'_>, trail: Option<&Trail>) -> Vec<Line> {
        let value = trail.map(|trail| short(&trail.written.value));
        let [with, without] = ["with", "without"]
            .map(|word| value.as_ref().map_or_else(String::new, |value| format!(", {word} {value}")));
        let read = read.map(|read| self.access(read, &without));
        [self.access(write, &without), self.access(lost, &with)].into_iter().chain(read).collect()
    }

    fn access(&self, access: &Access, remark: &str) -> Line {
        let (node, place, value) = (self.execution.name(access.by), self.stored(access), short(&access.value));
        let text = match access.kind {
            Kind::Read => format!("{node} read {value} from {place}{remark}"),
            Kind::Write => format!("{node} wrote {value} to {place}{remark}"),
            Kind::Swap => format!("{node} changed {place} to {value}{remark}"),
            Kind::Refused => format!("the change of {place} by {node} was refused"),
        };
        self.at(access.request, text)
    }

    fn stored(&self, access: &Access) -> String {
        format!("{} of {}", short(&access.key), self.execution.name(access.service))
    }

    pub(super) fn summary(&self, ending: &Ending<'_>) -> String {
        let (clues, anomaly) = (self.clues, &self.clues.anomaly);
        let name = |node: Option<Party>| node.map_or("a server", |node| self.execution.name(node));
        let (node, answering) = (name(ending.node), name(clues.wrong.server));
        let write =
            ending.write.as_ref().map_or("a write".to_owned(), |write| format!("`{}`", self.label(write.operation)));
        let writing = name(ending.write.as_ref().and_then(|write| write.server));
        let trail = ending.trail(clues);
        let value = trail.map_or_else(|| write.clone(), |trail| format!("the value {}", short(&trail.written.value)));
        if let Some(sentence) = self.twice(ending).or_else(|| self.in_service(ending, &write, &value)) {
            return sentence;
        }
        let fate = match (anomaly.shown_again, anomaly.is_lasting) {
            (Some(_), _) => "; a later result has it",
            (None, Some(true)) => "; it was lost",
            _ => "",
        };
        match ending.place {
            Place::Repeated if ending.write.as_ref().map(|write| write.operation) == anomaly.doubled => {
                format!("{write} took effect twice")
            }
            Place::Repeated => format!("the result is as if {write} had taken effect twice"),
            Place::Invented => format!("{node} showed {write}, which failed"),
            Place::Crash(_, Some(_)) => {
                format!("{node} spoke of {value} before it was on its disk, and restarted{fate}")
            }
            Place::Crash(..) if ending.write.is_none() => format!("{node} gave the wrong result after a restart"),
            Place::Crash(crash, _) if anomaly.halved.is_some() => {
                format!(
                    "{} had stored its part of {write} and restarted, and the result shows only a part",
                    self.names(&crash.nodes)
                )
            }
            Place::Crash(crash, _) => {
                format!(
                    "{} took part in {write} and restarted, and the result of {answering} lacks it{fate}",
                    self.names(&crash.nodes)
                )
            }
            Place::Undelivered(Some(send)) => {
                let to = name(self.execution.events[send].to);
                format!("the last message that carried {value} to {to}, from {node}, was lost, and none followed")
            }
            Place::Undelivered(None) => {
                format!("no message carried {value} to {answering} before it answered")
            }
            Place::TooFew(confirmed, replicas) => {
                format!(
                    "{writing} acknowledged {write} when it can have known of only {confirmed} of {replicas} copies{fate}"
                )
            }
            Place::NotYetVisible => {
                format!("{writing} acknowledged {write} before later transactions were sure to see it{fate}")
            }
            Place::ShownEarly => {
                format!("{node} showed {value} before it was settled, and {answering} then answered without it")
            }
            Place::Behind if clues.wrong.is_local() => {
                format!("{answering} answered from its own copy, without {value}{fate}")
            }
            Place::Behind => format!("{answering} answered from a state before {value}{fate}"),
            Place::Superseded => format!("{answering} went on without {value}, which others had accepted{fate}"),
            Place::Held if ending.write.is_none() => format!("no write explains the result of {answering}"),
            Place::Held
                if trail.is_some_and(|trail| {
                    clues.wrong.server.is_some_and(|at| trail.at(at, clues.wrong.decision()).is_none())
                }) =>
            {
                format!(
                    "{answering} answered without {value}, although it may have asked a server that had got it{fate}"
                )
            }
            Place::Held => format!("{answering} had {value}, and answered without it{fate}"),
            Place::Torn => "a transaction took effect in part, or was not isolated".to_owned(),
            _ => self.advice(),
        }
    }

    /// The summary if the same was handed out twice.
    fn twice(&self, ending: &Ending<'_>) -> Option<String> {
        let what = short(&self.clues.anomaly.twin.as_ref()?.1);
        let servers: BTreeSet<Party> = ending.routes(self.clues).filter_map(|route| route.server).collect();
        let servers = self.names(&Vec::from_iter(servers));
        match ending.place {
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
            Place::Overwritten(Overwrite { write, .. }) if ending.trail(self.clues).is_some() => {
                format!("{} replaced {} with a copy that lacked {value}", name(write.by), self.stored(write))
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
                    "{} relied on a read of {}, which may return an earlier state, and did",
                    name(read.by),
                    name(read.service)
                )
            }
            _ => return None,
        })
    }

    /// What is missing from the records.
    fn advice(&self) -> String {
        let text = match self.execution.basis {
            WhyBasis::History => "a history alone does not show what the servers did; record their traces",
            _ if self.clues.wrong.witnesses.is_empty() => {
                "the records do not show which server answered; trace the servers too"
            }
            _ if self.clues.tracker.is_none() => {
                "the traces do not say which values the messages carry; record `causet.values`"
            }
            _ if self.clues.anomaly.is_sum => {
                "a sum does not show which addition it lacks; test with a set, whose values can be followed"
            }
            _ if self.clues.anomaly.value.is_some() && self.clues.trail.is_none() => {
                "the value is in no message; record it in `causet.values` as the client wrote it"
            }
            _ => "the records do not show where a value went astray",
        };
        text.to_owned()
    }
}
