//! Tells what the records show, in at most seven steps. Each step is an observation that its span or event confirms; only
//! the summary is a judgment.
//!
//! Records may be sampled, and lose their end in a crash. So a step says that something did not happen only where they are
//! provably complete, and otherwise that they do not show it.

use super::anomaly::OperationId;
use super::blame::Blame;
use super::clues::Clues;
use super::disturbances::{Disturbance, Trouble};
use super::excerpt;
use super::execution::{Act, EventId, Execution, Party};
use super::from_history::interval;
use super::route::Route;
use super::rules::Ruling;
use crate::formats::sidenotes::Sidenotes;
use crate::outcome::{FaultWindow, Mechanism, Why, WhyBasis, WhyStep};
use crate::units::{counted, show_duration};
use causet_checkers::explain::etcd_words;
use causet_checkers::history::Status;
use causet_checkers::order::Sort;

/// The maximum length of a value in a step, in characters.
const MAX_VALUE: usize = 32;

/// A step, and the event that shows it.
struct Line {
    text: String,
    event: Option<EventId>,
    time: i64,
}

struct Teller<'c> {
    clues: &'c Clues<'c>,
    execution: &'c Execution<'c>,
    notes: &'c Sidenotes,
}

pub(super) fn tell<'c>(clues: &'c Clues<'c>, ruling: &Ruling<'c>, blame: &Blame<'c>, notes: &'c Sidenotes) -> Why {
    let (execution, teller) = (clues.execution, Teller { clues, execution: clues.execution, notes });
    let has_times = execution.basis > WhyBasis::History || clues.history.time_ns(clues.wrong.operation).is_some();
    let mut lines = teller.lines(ruling, blame);
    lines.truncate(Why::MAX_STEPS - 1);
    lines.order_by_number(|line| (line.time, line.event));
    lines.extend(teller.conclusion(ruling));
    let marked: Vec<EventId> = lines.iter().filter_map(|line| line.event).collect();
    let (excerpt, places) = excerpt::cut(&teller.labels(ruling), clues, ruling, blame, &marked, &notes.faults);
    let step = |Line { text, event, time }| {
        let (trace_id, span_id) = event.and_then(|event| teller.span(event)).unzip();
        filled!(WhyStep {
            text,
            node: event.map(|event| teller.node_of(event).to_owned()),
            time_ns: has_times.then_some(time),
            span_id,
            trace_id,
            event: event.and_then(|event| places.get(&event).copied()),
        })
    };
    filled!(Why {
        mechanism: ruling.mechanism,
        node: ruling.node.map(|node| execution.name(node).to_owned()),
        fault: blame.recorded.cloned().or(blame.disturbance.map(|disturbance| disturbance.window(execution))),
        undisturbed: blame.is_undisturbed,
        confidence: ruling.confidence,
        basis: execution.basis,
        summary: teller.summary(ruling),
        steps: lines.into_iter().map(step).collect(),
        excerpt
    })
}

fn time_span(nanos: i64) -> String {
    show_duration(nanos.unsigned_abs())
}

/// Shortens a value at its beginning, since the latest data is mostly at the end.
fn short(value: &dyn std::fmt::Display) -> String {
    let text = value.to_string();
    match text.chars().count().checked_sub(MAX_VALUE) {
        Some(excess @ 1..) => ['…'].into_iter().chain(text.chars().skip(excess + 1)).collect(),
        _ => text,
    }
}

fn listed(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [only] => (*only).to_owned(),
        [first @ .., last] if names.len() <= 6 => format!("{} and {last}", first.join(", ")),
        _ => format!("{} and {} more", names[..5].join(", "), names.len() - 5),
    }
}

impl Teller<'_> {
    /// The steps but the last, the most important first.
    fn lines(&self, ruling: &Ruling<'_>, blame: &Blame<'_>) -> Vec<Line> {
        let clues = self.clues;
        let write = ruling.write.filter(|write| write.operation != clues.wrong.operation);
        let shown = clues.shown.as_ref().filter(|_| ruling.mechanism != Mechanism::AppliedTwice);
        let mut lines: Vec<Line> =
            [Some(&clues.wrong), write, shown].into_iter().flatten().map(|route| self.outcome(route)).collect();
        lines.extend(blame.disturbance.map(|disturbance| self.disturbance(disturbance, blame)));
        match (ruling.mechanism, ruling.write) {
            (Mechanism::AppliedTwice, Some(write)) => lines.extend(self.attempts(write)),
            (Mechanism::LostInRestart, _) => lines.extend(ruling.restart.and_then(|crash| self.before_crash(crash))),
            _ => {}
        }
        let arrival = write.zip(ruling.node).filter(|_| ruling.mechanism != Mechanism::AppliedTwice);
        lines.extend(arrival.and_then(|(write, node)| self.arrival(write, node)));
        let (since, until) = blame.period;
        let is_active =
            |window: &&FaultWindow| window.start_ns <= until && window.end_ns.is_none_or(|end| end >= since);
        let others = self.notes.faults.iter().filter(is_active).filter(|window| Some(*window) != blame.recorded);
        lines.extend(blame.recorded.into_iter().chain(others).map(Self::recorded));
        lines
    }

    fn at(&self, event: EventId, text: String) -> Line {
        Line { text, event: Some(event), time: self.execution.time(event) }
    }

    fn node_of(&self, event: EventId) -> &str {
        self.execution.name(self.execution.events[event].node)
    }

    fn names(&self, nodes: &[Party]) -> String {
        let mut names: Vec<&str> = nodes.iter().map(|node| self.execution.name(*node)).collect();
        names.sort_unstable();
        listed(&names)
    }

    /// The span of an event; for one that only a client implies, that of the client.
    fn span(&self, event: EventId) -> Option<(String, String)> {
        let other_end = || self.execution.receipts(event).next().or(self.execution.events[event].peer);
        self.execution.span(event).or_else(|| self.execution.span(other_end()?))
    }

    /// The reservation for a claim that something did not happen.
    fn as_recorded(&self) -> &'static str {
        match self.execution.basis {
            WhyBasis::Messages => "as far as the journal shows",
            _ => "as far as the traces show",
        }
    }

    /// An operation as in a timeline: `put 4`, `get → 3`.
    fn label(&self, id: OperationId) -> String {
        let (operation, mut text) =
            (self.clues.history.operation(id as u32), self.clues.history.function(id).to_owned());
        if let Some(words) = etcd_words(&text, &operation.input, operation.status, &operation.output) {
            return words;
        }
        if !(operation.input.is_nil() || operation.input.as_list().is_some() && operation.output.as_list().is_some()) {
            text += &format!(" {}", short(&operation.input));
        }
        if operation.status == Status::Ok
            && (operation.input.is_nil() || !operation.output.is_nil())
            && (operation.input != operation.output || operation.input.is_nil())
        {
            text += &format!(" → {}", short(&operation.output));
        } else if operation.status == Status::Ok && operation.output.as_list().is_some() {
            text += &format!(" {}", short(&operation.output));
        }
        text
    }

    /// The labels of the first and last events of the operations.
    fn labels(&self, ruling: &Ruling<'_>) -> Vec<(EventId, String)> {
        let routes = [Some(&self.clues.wrong), ruling.write, self.clues.shown.as_ref()].into_iter().flatten();
        let ends = |route: &Route| {
            let (function, label) = (self.clues.history.function(route.operation), self.label(route.operation));
            [Some((route.begin, format!("call {function}"))), route.end.map(|end| (end, label))]
        };
        routes.flat_map(ends).flatten().collect()
    }

    /// Who answered an operation, or how far it got.
    fn outcome(&self, route: &Route) -> Line {
        let (history, execution, id) = (self.clues.history, self.execution, route.operation);
        let operation = format!("`{}` of process {}", self.label(id), history.process(id));
        let guess = if self.notes.servers_are_presumed && execution.basis == WhyBasis::History {
            ", by Jepsen's rule for assigning clients,"
        } else {
            ""
        };
        let status = history.operation(id as u32).status;
        if let Some((reply, end)) = route.reply.zip(route.end).filter(|_| status == Status::Ok) {
            // A span does not tell whether its server, or another one, sent the reply.
            let verb = if execution.basis == WhyBasis::Spans { "handled" } else { "answered" };
            let part = if route.is_reply_final(execution) { "" } else { " a request for" };
            let text = format!("{}{guess} {verb}{part} {operation}{}", self.node_of(reply), self.support(route));
            // Of a server that recorded nothing, only the arrival of the reply has a time.
            let time = execution.time(if execution.events[reply].is_presumed { end } else { reply });
            return Line { text, event: Some(reply), time };
        }
        let mut deliveries =
            route.attempts_at_work(execution).into_iter().rev().chain(route.deliveries.iter().rev().copied());
        let delivery = deliveries.find(|delivery| !execution.events[*delivery].is_presumed);
        let asked = route.requests.last().and_then(|request| Some((*request, execution.events[*request].to?)));
        let fate = match status {
            Status::Ok => "succeeded",
            Status::Fail => "failed",
            Status::Info => "has no known outcome",
        };
        match (delivery, asked) {
            (Some(delivery), _) => {
                let sequel = self.sequel(route, delivery);
                self.at(delivery, format!("{} received {operation}, which {fate}{sequel}", self.node_of(delivery)))
            }
            (None, Some((request, server))) => {
                let server = execution.name(server);
                self.at(request, format!("{operation}{guess} was addressed to {server}, and {fate}"))
            }
            (None, None) => match route.end.filter(|_| status != Status::Info) {
                Some(end) => self.at(end, format!("{operation} {fate}")),
                None => self.at(route.begin, format!("{operation} was called, and {fate}")),
            },
        }
    }

    /// Which other servers can have heard of a request and got word to its server before the reply, and which replied too.
    fn support(&self, route: &Route) -> String {
        let (execution, servers) = (self.execution, self.clues.servers());
        let others = route.confirmers(execution);
        let mut replied: Vec<Party> = route.replies.iter().map(|reply| execution.events[*reply].node).collect();
        replied.retain(|node| Some(*node) != route.server);
        replied.sort_unstable();
        replied.dedup();
        let too = if replied.is_empty() { String::new() } else { format!("; {} replied too", self.names(&replied)) };
        let hedge =
            if route.is_fully_recorded(execution) { String::new() } else { format!("{}, ", self.as_recorded()) };
        match others.len() {
            _ if route.witnesses.is_empty() => too,
            0 if servers <= 1 => too,
            0 if replied.is_empty() => format!("; {hedge}no other server confirmed it"),
            0 => too,
            count if count + 1 >= servers || !replied.is_empty() => {
                format!("; {} may have confirmed it{too}", self.names(&others))
            }
            count => format!(
                "; {hedge}only {} may have confirmed it ({} of {servers} active servers)",
                self.names(&others),
                count + 1
            ),
        }
    }

    /// A message that followed a request without a known reply: one to the client if there is any, and a late one.
    fn sequel(&self, route: &Route, delivery: EventId) -> String {
        let (events, client) = (&self.execution.events, self.execution.events[route.begin].node);
        let later = || route.flow.iter().filter(|send| **send > delivery && !events[**send].is_presumed);
        let last = later().rfind(|send| events[**send].to == Some(client)).or(later().next_back());
        match last {
            _ if self.execution.basis <= WhyBasis::Spans => String::new(),
            Some(send) => format!("; {} followed", self.message(*send)),
            None => format!("; {}, it led to no message", self.as_recorded()),
        }
    }

    /// A message in words.
    fn message(&self, send: EventId) -> String {
        let event = &self.execution.events[send];
        let name = if event.label.is_empty() { "a message".to_owned() } else { format!("`{}`", short(&event.label)) };
        let to = event.to.map_or_else(String::new, |to| format!(" to {}", self.execution.name(to)));
        format!("{name} from {}{to}", self.node_of(send))
    }

    /// What a server did after a request.
    fn work(&self, delivery: EventId) -> String {
        let work = self.execution.work_after(delivery).map(|work| &self.execution.events[work]);
        match work.filter(|work| !work.is_presumed).map(|work| (work.act, work.to)) {
            Some((Act::Persist, _)) => ", and then began to write to its disk".to_owned(),
            Some((_, Some(to))) => format!(", and then sent a message to {}", self.execution.name(to)),
            _ => String::new(),
        }
    }

    /// When the messages of a write reached a node.
    fn arrival(&self, write: &Route, node: Party) -> Option<Line> {
        if write.witnesses.is_empty() || Some(node) == write.server {
            return None;
        }
        let execution = self.execution;
        let receive = write.arrival_at(execution, node).filter(|receive| !execution.events[*receive].is_presumed)?;
        let (label, name) = (self.label(write.operation), self.node_of(receive));
        if write.deliveries.contains(&receive) {
            return Some(self.at(receive, format!("{name} received `{label}`{}", self.work(receive))));
        }
        let message = self.message(execution.events[receive].peer?);
        // Only on one node is the order certain.
        let when = match self.clues.wrong.reply.filter(|reply| execution.events[*reply].node == node) {
            Some(reply) if reply < receive => " after it had given the wrong result",
            Some(_) => " before it gave the wrong result",
            None => "",
        };
        Some(self.at(receive, format!("`{label}` was followed by {message}, which {name} received{when}")))
    }

    /// The first and the last time that a server worked on a write.
    fn attempts(&self, write: &Route) -> Vec<Line> {
        let (label, events) = (self.label(write.operation), &self.execution.events);
        let mut attempts = write.attempts_at_work(self.execution);
        attempts.retain(|attempt| *attempt <= self.clues.wrong.decision());
        let [first, .., last] = attempts[..] else { return Vec::new() };
        let again = if events[first].peer == events[last].peer { "a copy of that request" } else { "another request" };
        vec![
            self.at(first, format!("{} received `{label}`{}", self.node_of(first), self.work(first))),
            self.at(last, format!("{} received `{label}` in {again}{}", self.node_of(last), self.work(last))),
        ]
    }

    fn before_crash(&self, crash: &Disturbance) -> Option<Line> {
        if let Some(send) = self.clues.sent_before_durable(crash) {
            let (message, hedge) = (self.message(send), self.as_recorded());
            return Some(self.at(send, format!("{message} left during a write to disk that, {hedge}, never finished")));
        }
        let receive = self.clues.last_word(crash)?;
        let (label, from) = (short(&self.execution.events[receive].label), self.names(&crash.nodes));
        let text = format!("{} received `{label}` from {from}, whose own traces do not have it", self.node_of(receive));
        Some(self.at(receive, text))
    }

    /// The messages of a disturbance as the subject of a sentence, with its verb.
    fn subject(&self, disturbance: &Disturbance) -> String {
        let Disturbance { nodes, start, end, messages, .. } = disturbance;
        if let [only] = messages[..] {
            return format!("{} was", self.message(only));
        }
        let ends = messages.iter().map(|send| &self.execution.events[*send]).map(|send| [Some(send.node), send.to]);
        let theirs = ends.filter(|ends| ends.iter().flatten().any(|end| nodes.contains(end))).count();
        let share = if theirs == messages.len() { "all".to_owned() } else { format!("{theirs} of them") };
        let (lasted, count) = (time_span(end.map_or(0, |end| end - start)), counted(messages.len() as u64, "message"));
        format!("within {lasted}, {count}, {share} to or from {}, were", self.names(nodes).replace(" and ", " or "))
    }

    fn disturbance(&self, disturbance: &Disturbance, blame: &Blame<'_>) -> Line {
        let Disturbance { trouble, nodes, start, end, messages, amount, .. } = disturbance;
        let (nodes, subject, most) = (self.names(nodes), self.subject(disturbance), time_span(*amount));
        let is_presumed = messages.iter().any(|send| self.execution.events[*send].is_presumed);
        let among = match blame.message {
            Some(send) if messages.len() > 1 => format!("; among them was {}", self.message(send)),
            _ => String::new(),
        };
        let hedge = self.as_recorded();
        let text = match (trouble, end) {
            (Trouble::Crash, None) => format!("this is the last that the traces have of {nodes}"),
            (Trouble::Crash, Some(end)) => format!(
                "{nodes} went on as a new process, {} after the last record of the old one",
                time_span(end - start)
            ),
            (Trouble::Pause, _) => format!(
                "{hedge}, {nodes} did nothing while {} were sent to it, which took up to {most} to arrive",
                counted(messages.len() as u64, "message")
            ),
            (Trouble::Loss, _) if is_presumed => {
                format!("{subject} to be expected from other spans, but not received {hedge}{among}")
            }
            (Trouble::Loss, _) => format!("{subject} not received, {hedge}{among}"),
            (Trouble::Delay, _) => {
                format!(
                    "{subject} late, taking up to {most} where {} is usual{among}",
                    time_span(self.execution.latency)
                )
            }
            (Trouble::Duplicate, _) if self.execution.basis == WhyBasis::Spans => {
                format!("{subject} handled by more than one span{among}")
            }
            (Trouble::Duplicate, _) => format!("{subject} received more than once{among}"),
            (Trouble::SlowDisk, _) => format!("writes to the disk of {nodes} took up to {most}"),
            (Trouble::Clock, _) => format!(
                "by the times of its messages, the clock of {nodes} moved about {most} {} against the others",
                if *amount > 0 { "forwards" } else { "backwards" }
            ),
        };
        let is_of_messages = matches!(trouble, Trouble::Loss | Trouble::Delay | Trouble::Duplicate);
        self.at(blame.message.filter(|_| is_of_messages).unwrap_or(disturbance.event), text)
    }

    fn recorded(window: &FaultWindow) -> Line {
        let nodes: Vec<&str> = window.nodes.iter().map(String::as_str).collect();
        let on = if nodes.is_empty() { String::new() } else { format!(" on {}", listed(&nodes)) };
        let lasted = window.end_ns.map_or("with no recorded end".to_owned(), |end| {
            format!("for {}", time_span(end.saturating_sub(window.start_ns)))
        });
        Line {
            text: format!("the test injected the fault `{}`{on}, {lasted}", window.kind),
            event: None,
            time: window.start_ns,
        }
    }

    /// What is wrong with the result, as the checker has confirmed it.
    fn conclusion(&self, ruling: &Ruling<'_>) -> Option<Line> {
        let (anomaly, history) = (&self.clues.anomaly, self.clues.history);
        let wrong = self.label(anomaly.wrong);
        let text = match (ruling.write, anomaly.halved, anomaly.obstacle, anomaly.missed) {
            (Some(write), ..) if Some(write.operation) == anomaly.doubled => {
                format!("`{wrong}` has the value of `{}` twice", self.label(write.operation))
            }
            (Some(write), ..) if ruling.mechanism == Mechanism::AppliedTwice => {
                format!("`{wrong}` would be right if `{}` had taken effect twice", self.label(write.operation))
            }
            (Some(write), ..) if self.clues.has_failed(write) && anomaly.repeatable.contains(&write.operation) => {
                format!(
                    "`{wrong}` would be right if `{}` had taken effect although it failed",
                    self.label(write.operation)
                )
            }
            (_, Some(half), ..) => {
                let ((total, earlier), half) = (anomaly.totals, self.label(half));
                match earlier {
                    Some(earlier) => format!(
                        "`{wrong}` adds up to {total} and an earlier result to {earlier}; `{half}` has the difference in its input"
                    ),
                    None => format!("`{wrong}` adds up to {total}, an amount that `{half}` has in its input"),
                }
            }
            (_, _, Some(obstacle), _) => {
                let ret = interval(history, obstacle).1.filter(|_| history.time_ns(obstacle).is_some());
                let gap = ret.map(|ret| interval(history, anomaly.wrong).0 - ret).filter(|gap| *gap > 0);
                let gap = gap.map_or_else(String::new, |gap| format!(" {}", time_span(gap)));
                let verdict =
                    if anomaly.is_of_own_order { "would be right for a new process" } else { "is out of date" };
                format!("`{wrong}` {verdict}: `{}` had returned{gap} before it was called", self.label(obstacle))
            }
            (.., Some(missed)) if anomaly.is_skipped => {
                format!("`{wrong}` lacks the value of `{}`, which had returned before", self.label(missed))
            }
            (.., Some(missed)) => {
                format!("`{wrong}` would be right, other reads aside, if `{}` had not returned yet", self.label(missed))
            }
            _ if anomaly.is_incomplete => format!("`{wrong}` lacks fields that other results have"),
            _ if anomaly.is_examined => format!("`{wrong}` and the other results together violate the property"),
            _ => return None,
        };
        Some(self.at(self.clues.wrong.end?, text))
    }

    fn summary(&self, ruling: &Ruling<'_>) -> String {
        let node = ruling.node.map_or("a server", |node| self.execution.name(node));
        let write = ruling.write.map_or("a write".to_owned(), |write| format!("`{}`", self.label(write.operation)));
        match ruling.mechanism {
            Mechanism::UnconfirmedRead => {
                format!("{node} answered from its own copy without making sure that it was current")
            }
            Mechanism::UncommittedRead => format!("{node} showed {write} before it was settled"),
            Mechanism::EarlyAck => format!("{node} acknowledged {write} before enough servers had it"),
            Mechanism::AppliedTwice => format!("{write} took effect twice"),
            Mechanism::LostInRestart => format!("{node} forgot something when it restarted"),
            Mechanism::LostInHandover => format!("{write} was lost when another server took over"),
            Mechanism::BrokenTransaction => "a transaction took effect in part, or was not isolated".to_owned(),
            Mechanism::WrongLocalState => format!("{node} gave a wrong answer from its own state"),
            Mechanism::Unknown if self.execution.basis == WhyBasis::History => {
                "a history alone does not show what the servers did".to_owned()
            }
            _ => "the records do not show a mechanism".to_owned(),
        }
    }
}
