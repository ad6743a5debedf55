//! Names the step at which the way of a value ended, and the earlier step that it contradicts.
//!
//! For a stale read, these are "n3, handling `get`, answered `get → null`" and "n1, handling `put`, answered `put 4`".

use crate::excerpt::short_name;
use crate::place::{Ending, Place};
use crate::route::Route;
use crate::story::Teller;
use causet_execution::execution::{Act, EventId};
use causet_report::outcome::{HandlerStep, Misstep, WhyBasis};

impl Teller<'_> {
    /// `None` if the place is no step of a server, as with a lost message, or if that server recorded nothing.
    pub(super) fn misstep(&self, ending: &Ending<'_>) -> Option<Misstep> {
        let clues = self.clues;
        let write = ending.write.as_ref();

        let (step, against) = match ending.place {
            Place::TooFew(confirmed, replicas) => {
                let mut step = self.answer(write?)?;
                step.text += &format!(" with at most {confirmed} of {replicas} copies confirmed");
                (step, None)
            }
            Place::ShownEarly => (self.answer(clues.shown.as_ref().or(write)?)?, None),
            Place::Repeated => {
                let mut attempts = write?.attempts_at_work(self.execution);
                attempts.retain(|attempt| *attempt <= clues.wrong.decision());
                let [first, .., last] = attempts[..] else { return None };
                let text = format!("worked on `{}`", self.label(write?.operation));
                (self.step(last, format!("{text} again"))?, self.step(first, text))
            }
            Place::Crash(_, Some(send)) if self.execution.events[send].act == Act::Send => {
                (self.step(send, format!("sent {} before its write to disk had finished", self.message(send)))?, None)
            }
            Place::Overwritten(found) => {
                let key = self.stored(found.write);
                (
                    self.step(found.write.sent, format!("overwrote {key}"))?,
                    self.step(found.lost.sent, format!("wrote {key}")),
                )
            }
            Place::Refused(access) => (self.answer(write?)?, self.step(access.reply, "refused the change".to_owned())),
            Place::Behind
            | Place::Held
            | Place::Handover(_)
            | Place::Crash(..)
            | Place::HandedOutTwice
            | Place::OrderedApart
            | Place::ReadTooEarly(..)
            | Place::Invented => {
                let earlier =
                    write.into_iter().chain(&clues.shown).find(|route| route.decision() < clues.wrong.decision());
                (self.answer(&clues.wrong)?, earlier.and_then(|route| self.answer(route)))
            }
            Place::Shortfall(..)
            | Place::Surplus(..)
            | Place::Undelivered(_)
            | Place::Dropped(_)
            | Place::Torn
            | Place::Unseen => return None,
        };

        let against = against.filter(|earlier| earlier.time_ns <= step.time_ns);
        Some(Misstep { step, against, ..Misstep::default() })
    }

    fn answer(&self, route: &Route) -> Option<HandlerStep> {
        // A span does not tell whether its server, or another one, sent the reply.
        let verb = if self.execution.basis == WhyBasis::Spans { "served" } else { "answered" };
        self.step(route.reply?, format!("{verb} `{}`", self.label(route.operation)))
    }

    fn step(&self, id: EventId, text: String) -> Option<HandlerStep> {
        let execution = self.execution;
        let event = &execution.events[id];
        if execution.basis == WhyBasis::History || execution.nodes[event.node].is_opaque {
            return None;
        }

        let input = execution.within(event.activity).next().map(|first| &execution.events[first]);
        let handler = input
            .filter(|input| input.act == Act::Receive && !input.label.is_empty())
            .map(|input| short_name(self.clues, input.label));
        let (trace_id, span_id) = execution.span(id).unzip();
        Some(HandlerStep { node: self.node_of(id).to_owned(), handler, text, time_ns: event.time, span_id, trace_id })
    }
}
