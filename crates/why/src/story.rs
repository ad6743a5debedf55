//! Tells what the records show, in at most seven steps. Each step is an observation that its span or event confirms; only
//! the summary is a judgment.
//!
//! Records may be sampled, and lose their end in a crash. So a step says that something did not happen only where they are
//! provably complete, and otherwise that they do not show it.

use super::blame::Blame;
use super::clues::Clues;
use super::content::word;
use super::excerpt::{self, MAX_VALUE, short, short_name};
use super::from_history::interval;
use super::place::{Ending, Place};
use super::route::Route;
use super::trail::Holding;
use causet_checkers::explain::etcd_words;
use causet_checkers::history::{Status, Value};
use causet_checkers::order::Sort;
use causet_execution::disturbances::{Disturbance, Trouble};
use causet_execution::execution::OperationId;
use causet_execution::execution::{Act, EventId, Execution, Party};
use causet_formats::sidenotes::Sidenotes;
use causet_report::outcome::{FaultWindow, ValueHolder, Why, WhyBasis, WhyStep};
use causet_report::units::{counted, show_duration};

/// The maximum number of parts of a long transaction in a step.
const MAX_PARTS: usize = 3;

/// A step, and the event that shows it.
pub(super) struct Line {
    text: String,
    event: Option<EventId>,
    time: i64,
}

pub(super) struct Teller<'c> {
    pub clues: &'c Clues<'c>,
    pub execution: &'c Execution<'c>,
    notes: &'c Sidenotes,
}

pub(super) fn tell<'c>(clues: &'c Clues<'c>, ending: &Ending<'c>, blame: &Blame<'c>, notes: &'c Sidenotes) -> Why {
    let (execution, teller) = (clues.execution, Teller { clues, execution: clues.execution, notes });
    let has_times =
        execution.basis > WhyBasis::History || clues.history.stated_time_ns(clues.wrong.operation).is_some();
    let mut lines = teller.lines(ending, blame);
    lines.truncate(Why::MAX_STEPS - 1);
    lines.order_by_number(|line| (line.time, line.event));
    if let Some(conclusion) = teller.conclusion(ending) {
        // Only a result that contradicts the wrong one, or shows the same mistake, can be later.
        lines.insert(lines.partition_point(|line| line.time <= conclusion.time), conclusion);
    }
    let marked: Vec<EventId> = lines.iter().filter_map(|line| line.event).collect();
    let (excerpt, places) = excerpt::cut(&teller.labels(ending), clues, ending, blame, &marked, &notes.faults);
    let step = |Line { text, event, time }| {
        let (trace_id, span_id) = event.and_then(|event| teller.span(event)).unzip();
        WhyStep {
            text,
            node: event.map(|event| teller.node_of(event).to_owned()),
            time_ns: has_times.then_some(time),
            span_id,
            trace_id,
            event: event.and_then(|event| places.get(&event).copied()),
        }
    };
    let trail = ending.trail(clues);
    let holder = |holding: &Holding| {
        let lives = trail.into_iter().flat_map(|trail| &trail.holdings).filter(|of| of.node == holding.node);
        ValueHolder {
            node: execution.name(holding.node).to_owned(),
            since_ns: execution.time(holding.got),
            durable_ns: lives.filter_map(|of| of.durable).next().map(|event| execution.time(event)),
        }
    };
    let server = |route: &Route| Some(execution.name(route.server.filter(|_| !teller.presumes_servers())?).to_owned());
    let mut summary = teller.summary(ending);
    if clues.are_values_unreadable {
        summary.push_str(" (the values in the servers' messages could not be read; they seem to be encoded)");
    }
    Why {
        value: trail.map(|trail| trail.written.value.to_string()),
        holders: trail.into_iter().flat_map(|trail| clues.holders(trail)).map(holder).collect(),
        mechanism: ending.place.mechanism(),
        node: ending.node.map(|node| execution.name(node).to_owned()),
        fault: blame.recorded.cloned().or(blame.inferred.clone()),
        answered_by: server(&clues.wrong).filter(|_| clues.wrong.end.is_some()),
        written_at: ending
            .write
            .as_ref()
            .filter(|write| clues.anomaly.writes.contains(&write.operation))
            .and_then(server),
        fault_between: blame.between.filter(|_| server(&clues.wrong).is_some()).cloned(),
        undisturbed: blame.is_undisturbed,
        confidence: ending.confidence,
        basis: execution.basis,
        summary,
        misstep: teller.misstep(ending),
        steps: lines.into_iter().map(step).collect(),
        excerpt,
        ..Why::default()
    }
}

pub(super) fn time_span(nanos: i64) -> String {
    show_duration(nanos.unsigned_abs())
}

/// The same, but the cut keeps a value that is in it.
pub(super) fn short_around(whole: &Value, part: &Value) -> String {
    let (text, wanted) = (whole.to_string(), word(part));
    let is_whole_word = |at: &usize| {
        !text[..*at].ends_with(char::is_alphanumeric) && !text[at + wanted.len()..].starts_with(char::is_alphanumeric)
    };
    let found = text.rmatch_indices(wanted.as_str()).map(|(at, _)| at).find(is_whole_word);
    match found.filter(|at| text[*at..].chars().count() >= MAX_VALUE) {
        Some(at) => short(&format!("{} …", &text[..at + wanted.len()])),
        None => short(&text),
    }
}

pub(super) fn listed(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [only] => (*only).to_owned(),
        [first @ .., last] if names.len() <= 6 => format!("{} and {last}", first.join(", ")),
        _ => format!("{} and {} more", names[..5].join(", "), names.len() - 5),
    }
}

impl Teller<'_> {
    /// The steps but the conclusion, the most important first.
    fn lines(&self, ending: &Ending<'_>, blame: &Blame<'_>) -> Vec<Line> {
        let mut lines: Vec<Line> = ending.routes(self.clues).map(|route| self.outcome(route, ending)).collect();
        lines.extend(self.way(ending));
        // A single lost message has been told with its value.
        let is_told = |found: &&Disturbance| matches!(found.messages[..], [only] if found.trouble == Trouble::Loss && lines.iter().any(|line| line.event == Some(only)));
        // The messages that a sum lacks have been counted, and a second count would be of other ones.
        let disturbance =
            blame.disturbance.filter(|found| !is_told(found) && !matches!(ending.place, Place::Shortfall(..)));
        lines.extend(disturbance.map(|disturbance| self.disturbance(disturbance, blame)));
        let (since, until) = blame.period;
        // Whatever is blamed, the server that answered may have forgotten something.
        let restart = self.clues.restarts(since).rfind(|crash| Some(crash.nodes[0]) == self.clues.wrong.server);
        let restart = restart.filter(|crash| lines.iter().all(|line| line.event != Some(crash.event)));
        lines.extend(restart.map(|crash| self.disturbance(crash, &Blame::default())));
        let is_active =
            |window: &&FaultWindow| window.start_ns <= until && window.end_ns.is_none_or(|end| end >= since);
        let others = self.notes.faults.iter().filter(is_active).filter(|_| blame.recorded.is_none());
        let between = blame.between.filter(|_| blame.between != blame.recorded);
        let others = others.filter(|window| Some(*window) != between);
        lines.extend(blame.recorded.into_iter().chain(between).chain(others).map(Self::recorded));
        lines
    }

    pub(super) fn at(&self, event: EventId, text: String) -> Line {
        Line { text, event: Some(event), time: self.execution.time(event) }
    }

    /// Whether the servers of the operations follow from Jepsen's rule, and are not recorded.
    pub(super) fn presumes_servers(&self) -> bool {
        self.notes.servers_are_presumed && self.execution.basis == WhyBasis::History
    }

    /// Whether an event is not after the wrong result.
    fn is_in_time(&self, event: EventId) -> bool {
        self.execution.time(event) <= self.clues.until()
    }

    pub(super) fn node_of(&self, event: EventId) -> &str {
        self.execution.name(self.execution.events[event].node)
    }

    pub(super) fn names(&self, nodes: &[Party]) -> String {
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
    pub(super) fn as_recorded(&self) -> &'static str {
        match self.execution.basis {
            WhyBasis::Messages => "as far as the journal shows",
            _ => "as far as the traces show",
        }
    }

    /// An operation as in a timeline: `put 4`, `get → 3`.
    pub(super) fn label(&self, id: OperationId) -> String {
        let (operation, mut text) =
            (self.clues.history.operation(id as u32), self.clues.history.function(id).to_owned());
        if let Some(words) = etcd_words(&text, &operation.input, operation.status, &operation.output) {
            return words;
        }
        if let Some(steps) = self.steps_about_the_value(id) {
            return format!("{text} {steps}");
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

    /// Of a transaction that is too long for a step: what it did to the object of the value.
    fn steps_about_the_value(&self, id: OperationId) -> Option<String> {
        let (anomaly, operation) = (&self.clues.anomaly, self.clues.history.operation(id as u32));
        let object = &anomaly.clash.as_ref().map(|(_, values)| &values[0]).or(anomaly.value.as_ref())?.object;
        let all = if operation.output.as_list().is_some() { &operation.output } else { &operation.input };
        let steps = all.as_list().filter(|_| operation.key.is_nil() && all.to_string().len() > MAX_VALUE)?;
        let about = |step: &Value| match step.as_list()? {
            [function, key, value] if key == object => {
                Some(format!("{} {} {}", short(&word(function)), short(&word(key)), short(value)))
            }
            _ => None,
        };
        let shown: Vec<String> = steps.iter().filter_map(about).take(MAX_PARTS).collect();
        let rest = if shown.len() < steps.len() { "; …" } else { "" };
        (!shown.is_empty()).then(|| format!("({}{rest})", shown.join("; ")))
    }

    /// The labels of the first and last events of the operations.
    fn labels(&self, ending: &Ending<'_>) -> Vec<(EventId, String)> {
        let routes = ending.routes(self.clues);
        let ends = |route: &Route| {
            let (function, label) = (self.clues.history.function(route.operation), self.label(route.operation));
            [Some((route.begin, format!("call {function}"))), route.end.map(|end| (end, label))]
        };
        routes.flat_map(ends).flatten().collect()
    }

    /// Who answered an operation, or how far it got.
    fn outcome(&self, route: &Route, ending: &Ending<'_>) -> Line {
        let (history, execution, id) = (self.clues.history, self.execution, route.operation);
        let operation = format!("`{}` of process {}", self.label(id), history.process(id));
        let guess = if self.presumes_servers() { ", by Jepsen's rule for assigning clients," } else { "" };
        let status = history.operation(id as u32).status;
        // Of a write that was still under way at the wrong result, the arrival counts and not the reply.
        let is_pending = self.clues.missed().is_some_and(|missed| missed.operation == id)
            && route
                .deliveries
                .iter()
                .any(|delivery| self.is_in_time(*delivery) && !execution.events[*delivery].is_presumed)
            && route.reply.is_some_and(|reply| !self.is_in_time(reply));
        if let Some((reply, end)) = route.reply.zip(route.end).filter(|_| status == Status::Ok && !is_pending) {
            // A span does not tell whether its server, or another one, sent the reply.
            let verb = if execution.basis == WhyBasis::Spans { "handled" } else { "answered" };
            let part = if route.is_reply_final(execution) { "" } else { " a request for" };
            let support = match ending.place {
                // A service confirms nothing, and where replicas may lag, nobody has to.
                _ if !self.clues.shared.is_empty() && !route.is_local() => String::new(),
                _ if self.clues.anomaly.is_convergent && route.operation != self.clues.wrong.operation => String::new(),
                _ if route.operation != self.clues.wrong.operation && ending.trail(self.clues).is_some() => {
                    self.copies(route)
                }
                _ => self.support(route),
            };
            let text = format!("{}{guess} {verb}{part} {operation}{support}", self.node_of(reply));
            // Of a server that recorded nothing, only the arrival of the reply has a time.
            let time = execution.time(if execution.events[reply].is_presumed { end } else { reply });
            return Line { text, event: Some(reply), time };
        }
        let deliveries =
            route.attempts_at_work(execution).into_iter().rev().chain(route.deliveries.iter().rev().copied());
        let recorded = deliveries.filter(|delivery| !execution.events[*delivery].is_presumed);
        let delivery = recorded.min_by_key(|delivery| !self.is_in_time(*delivery));
        let asked = route.requests.last().and_then(|request| Some((*request, execution.events[*request].to?)));
        let fate = match status {
            Status::Ok if is_pending => "succeeded only after the wrong result",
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

    /// Which other servers had the value, and can have got word to the server of an operation before its reply.
    fn copies(&self, route: &Route) -> String {
        let others: Vec<Party> =
            self.clues.confirmers(route).into_iter().filter(|node| Some(*node) != route.server).collect();
        match others.is_empty() {
            true if self.clues.servers() <= 1 => String::new(),
            true => format!("; {}, it had heard from no other server that had the value", self.as_recorded()),
            false => format!("; the traces do not show whether it knew that {} had the value", self.names(&others)),
        }
    }

    /// Which other servers can have heard of a request and got word to its server before the reply, and which replied too.
    fn support(&self, route: &Route) -> String {
        let (execution, servers) = (self.execution, self.clues.servers());
        let others = route.informants(execution);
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
                format!("; it heard from {} before it answered{too}", self.names(&others))
            }
            count => format!(
                "; {hedge}it heard only from {} before it answered ({} of {servers} active servers)",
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
    pub(super) fn message(&self, send: EventId) -> String {
        let event = &self.execution.events[send];
        let name = if event.label.is_empty() {
            "a message".to_owned()
        } else {
            format!("`{}`", short_name(self.clues, event.label))
        };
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

    /// The first and the last time that a server worked on a write.
    pub(super) fn attempts(&self, write: &Route) -> Vec<Line> {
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
        // Faults that overlap or follow each other leave one series of losses.
        let is_inferred = blame.inferred.is_some() && messages.len() > 1;
        let caveat = if is_inferred { "; this suggests one or more faults in that period" } else { "" };
        let text = match (trouble, end) {
            (Trouble::Crash, None) => format!("this is the last that the traces have of {nodes}"),
            (Trouble::Crash, Some(end)) if !self.is_in_time(disturbance.event) => {
                let lane = &self.execution.lanes[disturbance.nodes[0]];
                let last = lane[lane.partition_point(|id| *id < disturbance.event).saturating_sub(1)];
                let silence = time_span(end - start);
                return self
                    .at(last, format!("this is the last record of {nodes} before its restart, {silence} later"));
            }
            (Trouble::Crash, Some(end)) => format!(
                "{nodes} went on as a new process, {} after the last record of the old one",
                time_span(end - start)
            ),
            (Trouble::Pause, _) => format!(
                "{hedge}, {nodes} did nothing while {} were sent to it, which took up to {most} to arrive",
                counted(messages.len() as u64, "message")
            ),
            (Trouble::Loss, _) if is_presumed => {
                format!("{subject} to be expected from other spans, but not received {hedge}{among}{caveat}")
            }
            (Trouble::Loss, _) => format!("{subject} not received, {hedge}{among}{caveat}"),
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
        self.at(
            blame.message.filter(|send| is_of_messages && self.is_in_time(*send)).unwrap_or(disturbance.event),
            text,
        )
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

    /// What can be said about a wrong result that no single write explains.
    fn rejection(&self, wrong: &str) -> String {
        let others: Vec<String> =
            self.clues.anomaly.others.iter().take(2).map(|id| format!("`{}`", self.label(*id))).collect();
        match super::sums::missed_bounds(self.clues) {
            Some([least, most]) if least == most => {
                format!("`{wrong}` is not {least}, the sum of the additions before it")
            }
            Some([least, most]) => {
                format!("`{wrong}` is outside of {least} to {most}, the sums that the additions allow")
            }
            None if others.is_empty() => format!("the check rejects `{wrong}`"),
            None => format!("the check rejects `{wrong}`, in a counterexample with {}", others.join(" and ")),
        }
    }

    /// What is wrong with the result, as the checker has confirmed it.
    fn conclusion(&self, ending: &Ending<'_>) -> Option<Line> {
        let (anomaly, history) = (&self.clues.anomaly, self.clues.history);
        let wrong = self.label(anomaly.wrong);
        let is_due =
            |write: OperationId| history.operation(write as u32).ret <= history.operation(anomaly.wrong as u32).call;
        let text = match (ending.write.as_ref(), anomaly.halved, anomaly.obstacle, anomaly.missed) {
            (Some(first), ..) if anomaly.twin.is_some() => {
                let what = anomaly.twin.as_ref().map(|(.., what)| short(what)).unwrap_or_default();
                format!(
                    "`{wrong}` was given {what}, and so was `{}` of process {}",
                    self.label(first.operation),
                    history.process(first.operation)
                )
            }
            _ if matches!(ending.place, Place::OrderedApart) => {
                let (other, values) = anomaly.clash.as_ref()?;
                let [own, theirs] = values.each_ref().map(|written| short(&written.value));
                format!("`{wrong}` has {own} where `{}` has {theirs}", self.label(*other))
            }
            (Some(write), ..) if Some(write.operation) == anomaly.doubled => {
                format!("`{wrong}` has the value of `{}` twice", self.label(write.operation))
            }
            (Some(write), ..) if matches!(ending.place, Place::Repeated) => {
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
                let has_unit = self.execution.basis > WhyBasis::History || !history.unstated().time_unit;
                let ret = interval(history, obstacle).1.filter(|_| has_unit && history.time_ns(obstacle).is_some());
                let gap = ret.map(|ret| interval(history, anomaly.wrong).0 - ret).filter(|gap| *gap > 0);
                let gap = gap.map_or_else(String::new, |gap| format!(" {}", time_span(gap)));
                let verdict =
                    if anomaly.is_of_own_order { "would be right for a new process" } else { "is out of date" };
                format!("`{wrong}` {verdict}: `{}` had returned{gap} before it was called", self.label(obstacle))
            }
            (.., Some(missed)) if anomaly.is_skipped => {
                let value = anomaly.value.as_ref().map_or("the value".to_owned(), |written| short(&written.value));
                let when = if is_due(missed) { ", which had returned before" } else { "" };
                format!("`{wrong}` lacks {value} of `{}`{when}", self.label(missed))
            }
            (.., Some(missed)) if is_due(missed) => {
                format!("`{wrong}` would be right, other reads aside, if `{}` had not returned yet", self.label(missed))
            }
            _ if anomaly.is_incomplete => format!("`{wrong}` lacks fields that other results have"),
            _ if anomaly.is_examined => self.rejection(&wrong),
            _ => return None,
        };
        Some(self.at(self.clues.wrong.end?, text))
    }
}
