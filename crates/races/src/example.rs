//! A cycle for the report: its requests with their statements, and its edges in words.

use crate::cycle::{Cycle, Edge, Event, Relation, Sent};
use crate::request::{Fate, Request, Step};
use causet_report::outcome::{RaceExample, RaceRequest, RaceStep, Reason, SpanRef};
use causet_traces::statements::IfPresent;

pub(crate) fn example(cycle: &Cycle<'_>) -> RaceExample {
    let requests = cycle.requests();
    RaceExample {
        requests: requests.iter().map(|request| lane(cycle, request)).collect(),
        because: cycle.edges.iter().map(|edge| reason(*edge, &requests)).collect(),
    }
}

fn lane(cycle: &Cycle<'_>, request: &Request) -> RaceRequest {
    let mut events: Vec<Event<'_>> = cycle.events().filter(|event| event.request().key == request.key).collect();
    events.sort_by_key(|event| if let Event::Access(step) = event { step.index } else { usize::MAX });

    let commits = events.iter().filter_map(|event| if let Event::Access(step) = event { commit(*step) } else { None });
    let mut steps: Vec<RaceStep> = events.iter().map(|event| event.shown()).chain(commits).collect();
    steps.sort_by_key(|step| step.start_ns);
    steps.dedup();

    RaceRequest { span: span_of(request), steps }
}

pub(crate) fn span_of(request: &Request) -> SpanRef {
    SpanRef {
        trace_id: format!("{:032x}", request.key.trace_id),
        span_id: format!("{:016x}", request.key.span_id),
        service: request.handler.service.clone(),
        operation: request.handler.route.clone(),
        place: None,
    }
}

fn commit(write: Step<'_>) -> Option<RaceStep> {
    let is_explicit = write.is_write() && write.fate == Fate::Committed && write.horizon > write.start;
    is_explicit.then(|| RaceStep {
        verb: "COMMIT".to_owned(),
        start_ns: write.horizon,
        end_ns: write.horizon,
        ..RaceStep::default()
    })
}

impl Event<'_> {
    pub(crate) fn is_command(self) -> bool {
        matches!(self, Self::Access(step) if step.is_key_value())
    }

    fn verb(self) -> String {
        let verb = match self {
            Self::Access(step) if step.is_key_value() => &step.access().site.template.shape,
            Self::Access(step) if step.used().is_embedded() => "subquery",
            Self::Access(step) if step.used().if_present == IfPresent::Update => "INSERT",
            Self::Access(step) => step.verb().keyword(),
            Self::Call(sent) if sent.call.message.is_some() => "send",
            Self::Call(_) => "call",
            Self::Whole(_) => "handler",
        };
        verb.to_owned()
    }

    fn shown(self) -> RaceStep {
        let timed = |span_id: u64, start_ns, end_ns| RaceStep {
            verb: self.verb(),
            span_id: Some(format!("{span_id:016x}")),
            start_ns,
            end_ns,
            ..RaceStep::default()
        };
        match self {
            Self::Whole(request) => timed(request.key.span_id, request.start, request.end),
            Self::Call(Sent { call, .. }) => RaceStep {
                statement: call.message.as_ref().map(|message| format!("send to {}", message.destination)),
                ..timed(call.span_id, call.start, call.end)
            },
            Self::Access(step) => {
                let key = if step.is_key_value() { &*step.site.object } else { "" };
                RaceStep {
                    statement: Some(format!("{} {key}", step.site.template.shape).trim_end().to_owned()),
                    values: step.details.iter().flat_map(|details| details.shown_values.to_vec()).collect(),
                    code: step.site.code.clone(),
                    ..timed(step.span_id, step.start, step.end)
                }
            }
        }
    }
}

/// The kinds are those of the isolation checker's edges, where it has one.
fn reason(edge: Edge<'_>, requests: &[&Request]) -> Reason {
    let [from, to] = [edge.from, edge.to]
        .map(|event| requests.iter().position(|request| request.key == event.request().key).unwrap_or(0));
    let first = format!("{}'s {}", RaceExample::label(from), edge.from.verb());
    let second = format!("{}'s {}", RaceExample::label(to), edge.to.verb());

    let (kind, text) = match edge.relation {
        Relation::Missed => ("rw", format!("{first} did not see {second}")),
        Relation::Overwritten => ("ww", format!("{second} came after {first}")),
        Relation::Seen => ("wr", format!("{second} saw {first}")),
        Relation::Blocked => ("lock", format!("{second} waited for the rows of {first}")),
        Relation::Refused => ("unique", format!("{second} failed because of {first}")),
        Relation::Preceded => ("realtime", format!("{first} ended before {second} began")),
        Relation::Caused => ("cause", format!("{first} led to {second}")),
        Relation::Repeated => ("repeat", format!("{second} repeated {first}")),
        Relation::Informed => ("unprotected", format!("no lock or guard covers {first} and {second}")),
    };
    Reason { kind: kind.to_owned(), from: from as u64, to: (from != to).then_some(to as u64), text }
}
