//! Explains a simulated run by the steps that violated its invariants.
//!
//! A wrong result often comes long after the mistake, and at another server. The invariants see the state of each server after
//! each step, so their first breach is closer to the mistake. Only the breaches and the events are read here: neither the known
//! bug nor the steps in which it acted.

use causet_report::outcome::{
    Confidence, ExcerptEvent, ExcerptMessage, ExcerptNode, HandlerStep, Mechanism, Misstep, Why, WhyBasis, WhyStep,
};
use causet_systems::node::record::{Breach, EventDetail, EventRow, RecordedId, RecordedKind, Recorder};
use causet_systems::node::{NodeId, Role};
use std::collections::{BTreeMap, BTreeSet};

/// Explains the first violation of an invariant. Later ones are mostly its consequences. The caller fills in the input.
pub fn explain_first(record: &Recorder) -> Option<Why> {
    let breach = record.causes().new_breaches.first()?;
    let misstep = misstep(record, breach);
    let mechanism = mechanism(record, breach);

    let mut why = Why {
        mechanism,
        confidence: if mechanism == Mechanism::Unknown { Confidence::Low } else { Confidence::Medium },
        basis: WhyBasis::ExactEvents,
        summary: summary(&misstep),
        misstep: Some(misstep),
        ..Why::default()
    };
    add_steps(record, &story(record, breach), &mut why);
    Some(why)
}

/// Adds to the explanation of a wrong result the breach that happens before it, if there is one. Where the traces have shown no
/// mechanism, the breach may.
pub fn add_breach(record: &Recorder, why: &mut Why) {
    let Some(breach) = breach_behind(record, why) else { return };
    let misstep = misstep(record, breach);

    if why.mechanism == Mechanism::Unknown {
        why.mechanism = mechanism(record, breach);
        why.summary = format!("before the wrong result, {}", summary(&misstep));
    }
    why.misstep = Some(misstep);
}

/// Of the invariant that was violated first, the breach that is closest to the steps of an explanation.
fn breach_behind<'r>(record: &'r Recorder, why: &Why) -> Option<&'r Breach> {
    let spans: BTreeSet<u64> =
        why.steps.iter().filter_map(|step| u64::from_str_radix(step.span_id.as_ref()?, 16).ok()).collect();
    let is_shown = |row: &EventRow| spans.contains(&record.spans()[row.span as usize].id);
    let result = record.events().iter().rfind(|row| row.kind == RecordedKind::Complete && is_shown(row))?;

    let mut breaches: Vec<&Breach> = record.causes().new_breaches.iter().collect();
    breaches.retain(|breach| record.before(event(record, breach.event), result));
    let first = *breaches.first()?;
    breaches.retain(|breach| breach.broken.invariant == first.broken.invariant);

    // A server may make the same mistake many times, and most of these have no part in this result.
    let since = record
        .events()
        .iter()
        .find(|row| row.kind == RecordedKind::Receive && is_shown(row))
        .map_or(0, |row| row.time_ns);
    let shown = breaches.iter().rfind(|breach| is_shown(event(record, breach.event)));
    let meanwhile = breaches.iter().find(|breach| event(record, breach.event).time_ns >= since);
    Some(shown.or(meanwhile).copied().unwrap_or(first))
}

/// The mechanism that an invariant rules out by its definition. Many mistakes can violate the others, such as `agreement`.
fn mechanism(record: &Recorder, breach: &Breach) -> Mechanism {
    match breach.broken.invariant {
        // The invariants of a user's program are a type of report and a name. Only the type has a known meaning.
        name if name.starts_with("recovered ") => Mechanism::LostInRestart,
        name if name.starts_with("agree ") || name.starts_with("progress ") => Mechanism::Unknown,
        _ if breach.against.is_some() && event(record, breach.event).kind == RecordedKind::Start => {
            Mechanism::LostInRestart
        }
        "durable-votes" => Mechanism::LostInRestart,
        "fresh-reads" | "client-order" | "session-token" => Mechanism::UnconfirmedRead,
        "committed-by-quorum"
        | "chosen-by-quorum"
        | "chosen-by-majority"
        | "committed-everywhere"
        | "true-progress" => Mechanism::EarlyAck,
        "leader-completeness" | "primary-integrity" => Mechanism::LostInHandover,
        "exactly-once" => Mechanism::AppliedTwice,
        "atomicity" | "unanimity" | "exclusive-locks" | "repeatable-snapshots" => Mechanism::BrokenTransaction,
        "coherent" | "no-going-back" | "intact-chunks" | "prefix-order" | "exact-output" => Mechanism::WrongLocalState,
        _ => Mechanism::Unknown,
    }
}

fn misstep(record: &Recorder, breach: &Breach) -> Misstep {
    Misstep {
        invariant: Some(breach.broken.invariant.to_owned()),
        step: handler_step(record, breach.event, violation(breach)),
        against: breach.against.as_ref().map(|earlier| handler_step(record, earlier.event, earlier.action.clone())),
    }
}

fn violation(breach: &Breach) -> String {
    format!("violated `{}`: {}", breach.broken.invariant, breach.broken.detail)
}

fn summary(misstep: &Misstep) -> String {
    let sentence = format!("{} violated `{}`", misstep.step.node, misstep.invariant.as_deref().unwrap_or_default());
    match &misstep.against {
        Some(earlier) => format!("{sentence} after {} {}", earlier.node, earlier.text),
        None => sentence,
    }
}

fn handler_step(record: &Recorder, id: RecordedId, text: String) -> HandlerStep {
    let row = event(record, id);
    let span = &record.spans()[row.span as usize];
    let handler = match &row.about {
        EventDetail::Message(name, _) => (*name).to_owned(),
        EventDetail::Timer(name) => format!("timer {name}"),
        EventDetail::Note(note) => note.name.to_owned(),
        EventDetail::Nothing => row.kind.id().to_owned(),
    };

    HandlerStep {
        node: record.cluster().name(row.node).to_string(),
        handler: Some(handler),
        text,
        time_ns: row.time_ns as i64,
        span_id: Some(format!("{:016x}", span.id)),
        trace_id: Some(format!("{:032x}", span.trace)),
    }
}

/// By event, what its node did: the two steps, the messages that began them, and a restart between them.
fn story(record: &Recorder, breach: &Breach) -> BTreeMap<RecordedId, String> {
    let mut story = BTreeMap::from([(breach.event, violation(breach))]);

    if let Some(earlier) = &breach.against {
        story.insert(earlier.event, earlier.action.clone());
        let lane = event(record, breach.event).lane;
        let restart = (earlier.event + 1..breach.event).find(|id| {
            let row = event(record, *id);
            row.kind == RecordedKind::Start && row.lane == lane && record.lanes()[lane as usize].incarnation > 0
        });
        story.extend(restart.map(|id| (id, "restarted".to_owned())));
    }

    let inputs: Vec<&EventRow> = story.keys().map(|id| event(record, *id)).collect();
    for input in inputs {
        if let (EventDetail::Message(name, _), 1..) = (&input.about, input.peer) {
            story.insert(input.peer, format!("sent `{name}` to {}", record.cluster().name(input.node)));
        }
    }
    story
}

/// Adds a story as numbered steps, and as the events and messages of a diagram.
fn add_steps(record: &Recorder, story: &BTreeMap<RecordedId, String>, why: &mut Why) {
    let cluster = record.cluster();
    let nodes: BTreeSet<NodeId> = story.keys().map(|id| event(record, *id).node).collect();
    for node in &nodes {
        let is_client = cluster.role(*node) != Role::Server;
        why.excerpt.nodes.push(ExcerptNode { name: cluster.name(*node).to_string(), is_client });
    }

    for (index, (id, text)) in (0..).zip(story) {
        let row = event(record, *id);
        let lane = nodes.range(..row.node).count() as u32;
        let HandlerStep { node, handler, text, time_ns, span_id, trace_id, .. } =
            handler_step(record, *id, text.clone());
        let label = handler.unwrap_or_default();

        if row.kind == RecordedKind::Receive && story.contains_key(&row.peer) {
            let from = story.range(..row.peer).count() as u32;
            why.excerpt.messages.push(ExcerptMessage { from, to: Some(index), to_node: lane, label: label.clone() });
        }
        why.excerpt.events.push(ExcerptEvent {
            node: lane,
            time_ns,
            label,
            span_id: span_id.clone(),
            trace_id: trace_id.clone(),
            ..ExcerptEvent::default()
        });
        let text = format!("{node} {text}");
        why.steps.push(WhyStep {
            text,
            node: Some(node),
            time_ns: Some(time_ns),
            span_id,
            trace_id,
            event: Some(index),
        });
    }

    let gaps = story.keys().zip(story.keys().skip(1)).map(|(one, next)| u64::from(next - one - 1));
    why.excerpt.omitted_events = gaps.sum();
}

fn event(record: &Recorder, id: RecordedId) -> &EventRow {
    &record.events()[id as usize - 1]
}
