//! Interprets the effects that a node requested in a step.

use super::*;

impl Host<'_> {
    /// Applies all effects in order. Returns whether the node halted.
    pub(super) fn apply(
        &mut self,
        env: &mut impl Environment,
        node: NodeId,
        process: &dyn AnyNode,
        span: SpanToken,
        effects: &mut Vec<Effect<Bytes, Bytes>>,
    ) -> bool {
        let by = Incarnation { node, incarnation: self.nodes[node.index()].incarnation };
        let mut current = span;
        let mut resumed = Vec::new();
        let mut halted = false;
        for effect in effects.drain(..) {
            match effect {
                Effect::Send { to, message, after } => match after {
                    Some(barrier) if barrier > self.nodes[node.index()].durable => {
                        self.hold(env, node, current);
                        let held = Held { barrier, to, frame: message, span: current };
                        self.nodes[node.index()].held.push_back(held);
                    }
                    _ => self.send(env, node, process, to, message, current),
                },
                Effect::SetTimer { timer, after } => self.set_timer(env, node, timer, after, current),
                Effect::CancelTimer(timer) => self.nodes[node.index()].timers.retain(|set| set.timer != timer),
                Effect::Persist { barrier, log, records, replace } => {
                    let data = DiskWrite::Log { log, frames: records, replace };
                    self.persist(env, (by, process), barrier, data, current);
                }
                Effect::StoreBlob { barrier, name, bytes } => {
                    self.persist(env, (by, process), barrier, DiskWrite::Blob { name, bytes }, current);
                }
                Effect::LoadBlob(name) => env.load_blob(by, name),
                Effect::Attempt(server) => current = self.attempt(node, server, current),
                Effect::Complete(outcome) => self.complete(env, node, &outcome),
                Effect::Note(note) => self.note(env, node, note, current),
                Effect::Keep(span) => self.hold(env, node, span),
                Effect::Resume(span) if self.recorder.is_none() => {
                    env.use_span(span, SpanUse::Resume);
                    current = span;
                }
                Effect::Resume(span) => {
                    if let Some(recorder) = &mut self.recorder
                        && recorder.spans_mut().0.is_open(node, span)
                    {
                        current = span;
                        resumed.push(span);
                    }
                }
                Effect::Halt(why) => {
                    self.note(env, node, Note::new(HALT, vec![("why", why.into())]), current);
                    halted = true;
                }
            }
        }
        if let Some(recorder) = &mut self.recorder
            && self.setup.cluster.role(node) == Role::Server
        {
            let (spans, local) = recorder.spans_mut();
            resumed.push(span);
            resumed.into_iter().for_each(|span| spans.done(node, span, local));
        }
        halted
    }

    /// Keeps a span open until the activity that begins now has finished.
    fn hold(&mut self, env: &mut impl Environment, node: NodeId, span: SpanToken) {
        env.use_span(span, SpanUse::Keep);
        if let Some(recorder) = &mut self.recorder {
            recorder.spans_mut().0.hold(node, span);
        }
    }

    /// Sends a message.
    pub(super) fn send(
        &mut self,
        env: &mut impl Environment,
        from: NodeId,
        process: &dyn AnyNode,
        to: NodeId,
        frame: Bytes,
        span: SpanToken,
    ) {
        self.events += 1;
        let (name, sent, context) = match &mut self.recorder {
            Some(recorder) => {
                let name = process.describe(&frame, false).0;
                let sent = recorder.event(from, RecordedKind::Send, 0, EventDetail::Message(name, to), span);
                recorder.carries(sent, Values::of_message(process, &frame));
                (name, sent, recorder.context(from, span))
            }
            None if env.needs_message_names() => (process.describe(&frame, false).0, 0, Bytes::default()),
            None => ("", 0, Bytes::default()),
        };
        env.send(Parcel { from, to, name, context, frame, sent_ns: self.now, sent });
    }

    fn set_timer(&mut self, env: &mut impl Environment, node: NodeId, timer: Timer, after: u64, span: SpanToken) {
        self.events += 1;
        let set = self.recorder.as_mut().map_or(0, |recorder| {
            recorder.event(node, RecordedKind::TimerSet, 0, EventDetail::Timer(timer.name), span)
        });
        self.timers_set += 1;
        let pending = Pending { timer, number: self.timers_set, set };
        let timers = &mut self.nodes[node.index()].timers;
        match timers.iter_mut().find(|known| known.timer == timer) {
            Some(slot) => *slot = pending,
            None => timers.push(pending),
        }
        env.set_timer(node, timer, pending.number, after);
    }

    fn persist(
        &mut self,
        env: &mut impl Environment,
        (by, process): (Incarnation, &dyn AnyNode),
        barrier: Barrier,
        data: DiskWrite,
        span: SpanToken,
    ) {
        self.events += 1;
        let mut stamp = None;
        let event = self.recorder.as_mut().map_or(0, |recorder| {
            let event = recorder.event(by.node, RecordedKind::Persist, 0, EventDetail::Nothing, span);
            recorder.carries(event, Values::of_write(process, &data));
            stamp = Some(recorder.stamp(by.node).into());
            event
        });
        self.persisted.push(event);
        let persist = self.persisted.len() as PersistId;
        let of = &mut self.nodes[by.node.index()];
        of.persists.push_back((barrier, event));
        env.write(by, NewWrite { barrier, persist, data, stamp });
    }

    fn attempt(&mut self, node: NodeId, server: NodeId, current: SpanToken) -> SpanToken {
        if self.setup.cluster.role(node) != Role::Client {
            return current;
        }
        self.operations.attempt(node, server, self.now);
        self.recorder.as_mut().map_or(current, |recorder| {
            let (spans, local) = recorder.spans_mut();
            spans.attempt(node, server, local)
        })
    }

    fn complete(&mut self, env: &mut impl Environment, node: NodeId, outcome: &Response) {
        self.events += 1;
        let client = self.setup.cluster.role(node) == Role::Client;
        if let Some(recorder) = &mut self.recorder {
            let (spans, local) = recorder.spans_mut();
            let span = if client { spans.operation_of(node) } else { spans.of_client(node) };
            if client {
                spans.complete(node, outcome, local);
            }
            recorder.event(node, RecordedKind::Complete, 0, EventDetail::Nothing, span);
        }
        self.operations.complete(node, outcome.clone(), self.now);
        env.completed(node, outcome);
    }

    fn note(&mut self, env: &mut impl Environment, node: NodeId, note: Note, span: SpanToken) {
        self.events += 1;
        env.noted(node, &note);
        if let Some(recorder) = &mut self.recorder {
            recorder.event(node, RecordedKind::Local, 0, EventDetail::Note(Box::new(note)), span);
        }
    }
}
