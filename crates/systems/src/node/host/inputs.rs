//! Records the event that begins a step, and opens or resumes its span.

use super::super::envelope::MessageContext;
use super::*;

impl Host<'_> {
    /// Returns the span of the step. Returns `None` if the step is obsolete: its timer is not set any more.
    pub(super) fn take(
        &mut self,
        env: &mut impl Environment,
        node: NodeId,
        process: &dyn AnyNode,
        input: &HostInput,
    ) -> Option<SpanToken> {
        let span = match input {
            HostInput::Start(found) => self.take_start(node, found),
            HostInput::Message(parcel) => self.take_message(node, parcel),
            HostInput::Timer { number, .. } => {
                let timers = &mut self.nodes[node.index()].timers;
                let at = timers.iter().position(|set| set.number == *number)?;
                let set = timers.swap_remove(at);
                self.take_timer(node, set)
            }
            HostInput::Invoke { operation, process } => self.take_invoke(node, operation, process),
            HostInput::Durable(barrier) => self.take_durable(env, node, *barrier, process),
            HostInput::DiskFailed(_) => self.take_disk(node, "disk failure", "disk-failed"),
            HostInput::Blob { .. } => self.take_disk(node, "read back", "read-back"),
        };
        self.events += 1;
        Some(span.unwrap_or_else(|| env.span()))
    }

    fn take_timer(&mut self, node: NodeId, Pending { timer, set, .. }: Pending) -> Option<SpanToken> {
        let server = self.setup.cluster.role(node) == Role::Server;
        let recorder = self.recorder.as_mut()?;
        let (spans, local) = recorder.spans_mut();
        let name = || format!("timer {}", timer.name).into();
        let span = if server { spans.internal(node, name(), local) } else { spans.of_client(node) };
        recorder.event(node, RecordedKind::TimerFire, set, EventDetail::Timer(timer.name), span);
        Some(span)
    }

    fn take_disk(&mut self, node: NodeId, span: &'static str, note: &'static str) -> Option<SpanToken> {
        let recorder = self.recorder.as_mut()?;
        let (spans, local) = recorder.spans_mut();
        let span = spans.internal(node, span.into(), local);
        let note = EventDetail::Note(Box::new(Note::new(note, Vec::new())));
        recorder.event(node, RecordedKind::Local, 0, note, span);
        Some(span)
    }

    fn take_message(&mut self, node: NodeId, parcel: &Parcel) -> Option<SpanToken> {
        let cluster = self.setup.cluster;
        let recorder = self.recorder.as_mut()?;
        let (spans, local) = recorder.spans_mut();
        // The node learns the sender's span and clocks only from the bytes of the message.
        let context = MessageContext::decode(&parcel.context, spans.state()).ok();
        let span = match cluster.role(node) {
            Role::Server => spans.message(node, parcel.name, cluster.role(parcel.from), context.as_ref(), local),
            Role::Client | Role::Admin => spans.of_client(node),
        };
        recorder.learn(node, &context.map(|context| context.stamp).unwrap_or_default());
        let about = EventDetail::Message(parcel.name, parcel.from);
        recorder.event(node, RecordedKind::Receive, parcel.sent, about, span);
        Some(span)
    }

    fn take_start(&mut self, node: NodeId, found: &DiskContents) -> Option<SpanToken> {
        let event = found.persist.checked_sub(1).map_or(0, |at| self.persisted[at as usize]);
        let incarnation = self.nodes[node.index()].incarnation;
        let recorder = self.recorder.as_mut()?;
        Some(recorder.start(node, incarnation, event, found.stamp.as_deref()))
    }

    fn take_invoke(&mut self, node: NodeId, operation: &ClientOperation, process: &str) -> Option<SpanToken> {
        let client = self.setup.cluster.role(node) == Role::Client;
        let recorder = self.recorder.as_mut()?;
        let (spans, local) = recorder.spans_mut();
        let span = if client { spans.operation(node, operation, process, local) } else { spans.of_client(node) };
        recorder.event(node, RecordedKind::Invoke, 0, EventDetail::Nothing, span);
        let id = recorder.span_id(span);
        if client {
            self.operations.set_span(node, id);
        }
        Some(span)
    }

    /// Data became durable: sends the messages that waited for it.
    fn take_durable(
        &mut self,
        env: &mut impl Environment,
        node: NodeId,
        barrier: Barrier,
        process: &dyn AnyNode,
    ) -> Option<SpanToken> {
        let of = &mut self.nodes[node.index()];
        of.durable = of.durable.max(barrier);
        let mut event = 0;
        while let Some((_, began)) = of.persists.pop_front_if(|(of, _)| *of <= barrier) {
            event = began;
        }
        let mut span = SpanToken(0);
        if let Some(recorder) = &mut self.recorder {
            span = recorder.span_of(event);
            recorder.spans_mut().0.hold(node, span);
            recorder.event(node, RecordedKind::Durable, event, EventDetail::Nothing, span);
        }
        while let Some(held) = self.nodes[node.index()].held.pop_front_if(|held| held.barrier <= barrier) {
            env.use_span(held.span, SpanUse::Resume);
            self.send(env, node, process, held.to, held.frame, held.span);
            if let Some(recorder) = &mut self.recorder {
                let (spans, local) = recorder.spans_mut();
                spans.done(node, held.span, local);
            }
        }
        if self.recorder.is_none() {
            env.use_span(env.span(), SpanUse::Keep);
            env.use_span(env.span(), SpanUse::Resume);
        }
        self.recorder.is_some().then_some(span)
    }
}
