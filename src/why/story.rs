//! Tells what the records show, in at most seven steps. Each step is an observation that its span or event confirms; only
//! the summary is a judgment.

use super::anomaly::OperationId;
use super::blame::Blame;
use super::clues::Clues;
use super::disturbances::{Disturbance, Trouble};
use super::excerpt;
use super::execution::{EventId, Execution, Party};
use super::from_history::interval;
use super::route::Route;
use super::rules::Ruling;
use crate::formats::sidenotes::Sidenotes;
use crate::outcome::{FaultWindow, Mechanism, Why, WhyBasis, WhyStep};
use crate::units::{counted, show_duration};
use causet_checkers::history::Status;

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
    lines.sort_by_key(|line| (line.time, line.event));
    lines.extend(teller.conclusion(ruling));
    let marked: Vec<EventId> = lines.iter().filter_map(|line| line.event).collect();
    let (excerpt, places) = excerpt::cut(&teller.labels(ruling), clues, ruling, blame, &marked, &notes.faults);
    let step = |Line { text, event, time }| WhyStep {
        text,
        node: event.map(|event| execution.name(execution.events[event].node).to_owned()),
        time_ns: has_times.then_some(time),
        span_id: event.and_then(|event| teller.span_id(event)),
        event: event.and_then(|event| places.get(&event).copied()),
    };
    Why {
        mechanism: ruling.mechanism,
        node: ruling.node.map(|node| execution.name(node).to_owned()),
        fault: blame.recorded.cloned().or(blame.disturbance.map(|disturbance| disturbance.window(execution))),
        undisturbed: blame.is_undisturbed,
        confidence: ruling.confidence,
        basis: execution.basis,
        summary: teller.summary(ruling),
        steps: lines.into_iter().map(step).collect(),
        excerpt,
        ..Why::default()
    }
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
    fn span_id(&self, event: EventId) -> Option<String> {
        let other_end = || self.execution.receipts(event).next().or(self.execution.events[event].peer);
        self.execution.span_id(event).or_else(|| self.execution.span_id(other_end()?))
    }

    /// An operation as in a timeline: `put 4`, `get → 3`.
    fn label(&self, id: OperationId) -> String {
        let (operation, mut text) =
            (self.clues.history.operation(id as u32), self.clues.history.function(id).to_owned());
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

    /// Who answered an operation, and who can have taken part.
    fn outcome(&self, route: &Route) -> Line {
        let (history, id) = (self.clues.history, route.operation);
        let operation = format!("`{}` of process {}", self.label(id), history.process(id));
        let server = route.server.map(|server| self.execution.name(server));
        let status = history.operation(id as u32).status;
        let others: Vec<Party> = route.witnesses.iter().copied().filter(|node| Some(*node) != route.server).collect();
        let how = match (route.witnesses.len(), self.clues.servers()) {
            (0, _) => String::new(),
            (1, ..=1) => String::new(),
            (1, _) => " without waiting for any other server".to_owned(),
            (_, servers) if route.witnesses.len() >= servers => format!(" after messages with {}", self.names(&others)),
            (_, servers) => {
                format!(
                    " after messages with {} only ({} of {servers} servers)",
                    self.names(&others),
                    route.witnesses.len()
                )
            }
        };
        let guess = if self.notes.servers_are_presumed && self.execution.basis == WhyBasis::History {
            ", by Jepsen's rule for assigning clients,"
        } else {
            ""
        };
        let text = match (status, server) {
            (Status::Ok, Some(server)) if route.reply.is_some() => format!("{server}{guess} answered {operation}{how}"),
            (Status::Ok, _) => format!("{operation} returned"),
            (Status::Fail, Some(server)) => {
                format!("{operation}{guess} went to {server}, and failed{}", self.sequel(route))
            }
            (Status::Fail, None) => format!("{operation} failed"),
            (Status::Info, Some(server)) if route.deliveries.is_empty() => {
                format!("{operation}{guess} was sent to {server}, and its outcome is unknown")
            }
            (Status::Info, Some(server)) => {
                format!("{server} received {operation}, whose outcome is unknown{}", self.sequel(route))
            }
            (Status::Info, None) => format!("{operation} was called, and its outcome is unknown"),
        };
        let at_work = route.attempts_at_work(self.execution).last().copied().filter(|_| route.reply.is_none());
        self.at(at_work.unwrap_or(route.decision()), text)
    }

    /// What a server did with a request that did not succeed.
    fn sequel(&self, route: &Route) -> String {
        let client = Some(self.execution.events[route.begin].node);
        let last = route.flow.iter().rfind(|send| self.execution.events[**send].to == client).or(route.flow.last());
        match last.filter(|_| self.execution.basis > WhyBasis::Spans) {
            Some(send) => format!("; the last that followed was {}", self.message(*send)),
            None if self.execution.basis > WhyBasis::Spans => "; it sent nothing in response".to_owned(),
            None => String::new(),
        }
    }

    /// A message in words.
    fn message(&self, send: EventId) -> String {
        let event = &self.execution.events[send];
        let name = if event.label.is_empty() { "a message".to_owned() } else { format!("`{}`", short(&event.label)) };
        let to = event.to.map_or_else(String::new, |to| format!(" to {}", self.execution.name(to)));
        format!("{name} from {}{to}", self.node_of(send))
    }

    /// Whether the messages of a write had reached a node in time for the wrong result.
    fn arrival(&self, write: &Route, node: Party) -> Option<Line> {
        if write.witnesses.is_empty() || Some(node) == write.server {
            return None;
        }
        let receive = write.arrival_at(self.execution, node)?;
        let (label, name) = (self.label(write.operation), self.node_of(receive));
        if write.deliveries.contains(&receive) {
            return Some(self.at(receive, format!("{name} received `{label}` and began to work on it")));
        }
        let message = self.message(self.execution.events[receive].peer?);
        let when = if receive > self.clues.wrong.decision() { "only after" } else { "before" };
        Some(self.at(receive, format!("`{label}` led to {message}, which arrived {when} the wrong result")))
    }

    /// The first and the last time that a server worked on a write.
    fn attempts(&self, write: &Route) -> Vec<Line> {
        let label = self.label(write.operation);
        let mut attempts = write.attempts_at_work(self.execution);
        attempts.retain(|attempt| *attempt <= self.clues.wrong.decision());
        let [first, .., last] = attempts[..] else { return Vec::new() };
        let is_copy = self.execution.events[first].peer == self.execution.events[last].peer;
        let again = if is_copy { "a copy of the same request" } else { "a repeated request" };
        vec![
            self.at(first, format!("{} received `{label}` and began to work on it", self.node_of(first))),
            self.at(last, format!("{} received {again}, and worked on it again", self.node_of(last))),
        ]
    }

    fn before_crash(&self, crash: &Disturbance) -> Option<Line> {
        if let Some(send) = self.clues.sent_before_durable(crash) {
            let text = format!("{} left before the write to disk had finished, which it never did", self.message(send));
            return Some(self.at(send, text));
        }
        let receive = self.clues.last_word(crash)?;
        let (label, from) = (short(&self.execution.events[receive].label), self.names(&crash.nodes));
        let text = format!(
            "{} received `{label}` from {from}, whose own record of it was lost in the crash",
            self.node_of(receive)
        );
        Some(self.at(receive, text))
    }

    fn disturbance(&self, disturbance: &Disturbance, blame: &Blame<'_>) -> Line {
        let Disturbance { trouble, nodes, start, end, messages, amount, .. } = disturbance;
        let (nodes, lasted) = (self.names(nodes), end.map(|end| time_span(end - start)).unwrap_or_default());
        let example = blame.message.or(messages.first().copied());
        let is_presumed = messages.iter().any(|send| self.execution.events[*send].is_presumed);
        let subject = match (messages.len(), example) {
            (1, Some(only)) => format!("{} was", self.message(only)),
            (count, _) => format!("within {lasted}, {}, mainly of {nodes}, were", counted(count as u64, "message")),
        };
        let among = match blame.message {
            Some(send) if messages.len() > 1 || *trouble == Trouble::Crash => {
                format!("; among the messages was {}", self.message(send))
            }
            _ => String::new(),
        };
        let text = match trouble {
            Trouble::Crash if end.is_none() => format!("{nodes} recorded nothing more, and received no more messages"),
            Trouble::Crash => format!("{nodes} restarted, {lasted} after its last event"),
            Trouble::Pause => format!(
                "{nodes} did nothing while {} waited for it, up to {}",
                counted(messages.len() as u64, "message"),
                time_span(*amount)
            ),
            Trouble::Loss if is_presumed => {
                format!("{subject} expected, by what such spans usually cause, but not received{among}")
            }
            Trouble::Loss => format!("{subject} never received{among}"),
            Trouble::Delay => format!(
                "{subject} late, taking up to {} where {} is usual{among}",
                time_span(*amount),
                time_span(self.execution.latency)
            ),
            Trouble::Duplicate if self.execution.basis == WhyBasis::Spans => {
                format!("{subject} handled by two spans{among}")
            }
            Trouble::Duplicate => format!("{subject} received twice{among}"),
            Trouble::SlowDisk => format!("writes to the disk of {nodes} took up to {}", time_span(*amount)),
            Trouble::Clock => format!(
                "the clock of {nodes} moved {} {} against the others",
                time_span(*amount),
                if *amount > 0 { "forwards" } else { "backwards" }
            ),
        };
        let is_of_messages = matches!(trouble, Trouble::Loss | Trouble::Delay | Trouble::Duplicate);
        self.at(example.filter(|_| is_of_messages).unwrap_or(disturbance.event), text)
    }

    fn recorded(window: &FaultWindow) -> Line {
        let nodes: Vec<&str> = window.nodes.iter().map(String::as_str).collect();
        let on = if nodes.is_empty() { String::new() } else { format!(" on {}", listed(&nodes)) };
        let lasted = window.end_ns.map_or("until the end".to_owned(), |end| {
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
            (_, Some(half), ..) => format!("the total of `{wrong}` is off by the amount of `{}`", self.label(half)),
            (_, _, Some(obstacle), _) => {
                let gap = interval(history, obstacle).1.filter(|_| history.time_ns(obstacle).is_some());
                let gap = gap.map_or_else(String::new, |ret| {
                    format!(" {}", time_span(interval(history, anomaly.wrong).0 - ret))
                });
                format!("`{wrong}` is out of date: `{}` had returned{gap} before it was called", self.label(obstacle))
            }
            (.., Some(missed)) if anomaly.is_skipped => {
                format!("`{wrong}` lacks the value of `{}`, which had returned before", self.label(missed))
            }
            (.., Some(missed)) => {
                format!("`{wrong}` would be right, other reads aside, if `{}` had not returned yet", self.label(missed))
            }
            _ if anomaly.is_incomplete => format!("`{wrong}` lacks fields that other results have"),
            _ if anomaly.is_examined => format!("`{wrong}` is the first result that no valid order explains"),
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
            Mechanism::Unknown => "the records do not show a mechanism".to_owned(),
        }
    }
}
