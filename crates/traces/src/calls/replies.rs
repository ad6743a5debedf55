//! Which replies reached their callers, and which spans are missing. The causal order, clock offsets, the detectors and the
//! reconstruction of a cluster's run all read this account.
//!
//! ```text
//! worker  |-- call write: timed out --|  |- call unlock -|
//! locks                                     |- unlock -|
//! store                                                       |- write -|
//! ```
//!
//! Had `call write` succeeded, `write` would precede `unlock`, and the store's clock would be ahead. But no reply arrived, so
//! `write` may have run at any time after the call began, and shows nothing of the kind.
//!
//! A reply is decided in three steps, from its own trace alone, so that partitions of an input agree:
//!
//! 1. The two ends must have recorded compatible responses (`responses.rs`).
//! 2. Unless the client states a success, the trace must not suggest that it had stopped waiting.
//! 3. A client span with several attempts needed only one reply, so the others must be ruled out.
//!
//! A reply that is not stated, and that only clock skew would make possible, is then *presumed*, unless other calls of the store
//! corroborate the skew (`leads.rs`). Only questions of order tell these two apart.
//!
//! A call with neither a status nor a code is taken for a timeout if a similar call recorded its success, only the
//! server has an HTTP status, another call or a shared machine shows that the server started too late, the server
//! outlasted a call of a round duration, or the client retried after a long wait.

use super::leads::{Exchange, Leads, TRUNCATION_NS};
use super::responses::{Code, Response, Responses};
use super::timeouts::is_timer;
use super::waiting::nearly_fits;
use super::{Family, in_chunks};
use crate::store::{Lists, ResourceId, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::cell::OnceCell;
use std::sync::OnceLock;

/// A client that states no outcome, waits this much longer than its server works, and then asks again, did not get the reply.
const GIVEN_UP_NS: u64 = 50_000_000;

/// Whether a caller got a reply; the weakest answer first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reply {
    /// The caller stopped waiting, or a proxy did.
    Missed,
    /// The call may as well have ended with another attempt's reply, or with an error on the way.
    Unknown,
    /// The best guess, which suffices to align spans and to divide time. An order that depends on it is unknown.
    Presumed,
    /// A result or an error response. Only this orders events and bounds the offset of two clocks.
    Received,
}

/// The spans that a span refers to, and that are not in the data.
#[derive(Clone, Copy, Debug)]
pub struct Missing {
    pub parent: bool,
    pub links: usize,
}

impl Missing {
    /// `linked` is the result of [`linked_spans`](super::linked_spans).
    #[inline]
    pub fn of(span: StoredSpan<'_>, family: &Family, linked: &Lists<u32>) -> Self {
        Self {
            parent: span.parent() != 0 && family.parent(span.index()).is_none(),
            links: span.links().len() - linked.of(span.index() as u32).len(),
        }
    }
}

/// Two columns by span, which all families of a store share. Few analyses need the second.
#[derive(Debug, Default)]
pub(super) struct Replies {
    of_callees: OnceLock<Vec<Option<Reply>>>,
    of_unserved_calls: OnceLock<Vec<Option<Reply>>>,
}

impl Family {
    /// Whether the parent of a span got its reply. `None` if the span serves no call. The first use takes O(spans).
    #[inline]
    pub fn reply(&self, callee: StoredSpan<'_>) -> Option<Reply> {
        let decide = || self.decide_traces(callee.store(), |trace, decided| trace.decide_callees(decided));
        self.replies.of_callees.get_or_init(decide)[callee.index()]
    }

    /// The reply for a reconstruction that must say what became of each message: an unknown one is resolved to its likelier
    /// outcome. It stays unknown for a rival attempt that started after the call.
    pub fn likely_reply(&self, callee: StoredSpan<'_>) -> Option<Reply> {
        let call = callee.store().span(self.parent(callee.index())?);
        let is_rival = |other: StoredSpan<'_>| ![call.process_id(), callee.process_id()].contains(&other.process_id());
        Some(match self.reply(callee)? {
            Reply::Unknown if call.has_failed() && !callee.has_failed() => Reply::Missed,
            Reply::Unknown if callee.start() <= call.end() || !self.children_of(call).any(is_rival) => Reply::Presumed,
            reply => reply,
        })
    }

    /// Whether a client span got a reply from a server that it called, even if no server recorded a span.
    pub fn response(&self, call: StoredSpan<'_>) -> Reply {
        let decide = || self.decide_traces(call.store(), |trace, decided| trace.decide_unserved_calls(decided));
        let served = self.children_of(call).filter_map(|callee| self.reply(callee)).max();
        served.or_else(|| self.replies.of_unserved_calls.get_or_init(decide)[call.index()]).unwrap_or(Reply::Unknown)
    }

    /// Whether a span serves a call, and its reply is not even presumed.
    #[inline]
    pub(super) fn lacks_reply(&self, callee: StoredSpan<'_>) -> bool {
        self.reply(callee).is_some_and(|reply| reply < Reply::Presumed)
    }

    /// The client span that ended with the reply of this span, or is presumed to have.
    #[inline]
    pub(crate) fn answered_client<'a>(&self, callee: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        let caller = callee.store().span(self.parent(callee.index())?);
        (caller.kind() == SpanKind::Client && self.reply(callee) >= Some(Reply::Presumed)).then_some(caller)
    }

    fn decide_traces(&self, store: &SpanStore, decide: fn(&Trace<'_>, &mut Vec<Decision>)) -> Vec<Option<Reply>> {
        // The answers must not depend on which family is asked first.
        let stated = (self.waiters.is_some() || self.omits_spans()).then(|| Self::new(store));
        let family = stated.as_ref().unwrap_or(self);
        let responses = &Responses::new(store);

        let chunks = in_chunks(family.by_trace().len(), |traces| {
            let mut decided = Vec::new();
            for spans in traces.map(|trace| family.by_trace().of(trace as u32)) {
                let trace = Trace { store, family, responses, spans, leads: OnceCell::new(), alike: OnceCell::new() };
                decide(&trace, &mut decided);
            }
            decided
        });

        let mut column = vec![None; store.len()];
        for Decision { span, reply } in chunks.into_iter().flatten() {
            column[span as usize] = Some(reply);
        }
        if column.contains(&Some(Reply::Presumed)) {
            confirm_presumed(store, family, responses, &mut column);
        }
        column
    }
}

/// Accepts the presumed replies whose clock skew other calls corroborate.
fn confirm_presumed(store: &SpanStore, family: &Family, responses: &Responses<'_>, replies: &mut [Option<Reply>]) {
    let calls: Vec<Exchange<'_>> = store
        .iter()
        .filter(|server| replies[server.index()].is_some() && server.start() != 0)
        .filter_map(|server| Some(Exchange { client: store.span(family.parent(server.index())?), server }))
        .filter(|call| call.client.kind() == SpanKind::Client && call.client.start() != 0)
        .collect();
    let leads = Leads::new(&calls, |call| {
        replies[call.server.index()] >= Some(Reply::Presumed) && !looks_like_timeout(responses, call)
    });

    for call in calls {
        let reply = &mut replies[call.server.index()];
        if *reply == Some(Reply::Presumed)
            && leads.corroborate(call, needed_lead(responses, call), looks_like_timeout(responses, call))
        {
            *reply = Some(Reply::Received);
        }
    }
}

fn looks_like_timeout(responses: &Responses<'_>, call: Exchange<'_>) -> bool {
    match responses.of(call.client) {
        Response::Unstated => is_timer(call.client) && !explains_wait(call.client, call.server),
        response => response.code().is_some_and(Code::is_timeout),
    }
}

/// How far the server's clock must be ahead for its reply to have arrived. A server span may end after its reply, but that does
/// not excuse one whose call may have reached a deadline.
fn needed_lead(responses: &Responses<'_>, call: Exchange<'_>) -> i128 {
    if is_timer(call.client) || looks_like_timeout(responses, call) { call.lead_to_end() } else { call.lead_to_start() }
}

struct Decision {
    span: u32,
    reply: Reply,
}

/// One trace. Its indexes are only built if a call states no success.
struct Trace<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    responses: &'a Responses<'a>,
    spans: &'a [u32],
    /// By the processes of a client and a server: how far the server's clock is ahead, at most.
    leads: OnceCell<HashMap<[ResourceId; 2], i128>>,
    /// By process and name.
    alike: OnceCell<HashMap<(ResourceId, Sym), AlikeCalls>>,
}

/// Client spans that may be attempts of one request.
#[derive(Clone, Copy, Default)]
struct AlikeCalls {
    /// The end of the one that ended second to last, or 0.
    previous_end: u64,
    last_end: u64,
    states_success: bool,
    /// The earliest end of one that seems to have timed out, without saying so.
    first_timeout: Option<u64>,
}

impl<'a> Trace<'a> {
    fn spans(&self) -> impl Iterator<Item = StoredSpan<'a>> {
        self.spans.iter().map(|span| self.store.span(*span as usize))
    }

    fn calls(&self) -> impl Iterator<Item = StoredSpan<'a>> {
        self.spans().filter(|span| span.kind() == SpanKind::Client)
    }

    /// The children that serve a call. A process may also call itself.
    fn callees(&self, caller: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
        self.family.children_of(caller).filter(move |child| match child.kind() {
            SpanKind::Consumer => false,
            SpanKind::Server if caller.kind() == SpanKind::Client => true,
            _ => child.process_id() != caller.process_id(),
        })
    }

    fn decide_callees(&self, decided: &mut Vec<Decision>) {
        for caller in self.spans() {
            let is_client = caller.kind() == SpanKind::Client;
            let first = decided.len();
            for callee in self.callees(caller) {
                let reply =
                    if is_client { self.reply_to_client(caller, callee) } else { self.reply_to_other(caller, callee) };
                decided.push(Decision { span: callee.index() as u32, reply });
            }

            if is_client && decided.len() > first + 1 {
                self.choose_attempt(caller, &mut decided[first..]);
            }
        }
    }

    fn decide_unserved_calls(&self, decided: &mut Vec<Decision>) {
        for call in self.calls().filter(|call| self.callees(*call).next().is_none()) {
            let reply = match self.responses.of(call) {
                _ if !call.is_timed() => Reply::Missed,
                Response::Abandoned | Response::ErrorCode(Code::Http(504)) => Reply::Missed,
                Response::Error => Reply::Unknown,
                Response::ErrorCode(code) if code.may_replace_reply() => Reply::Unknown,
                Response::Unstated if self.may_have_given_up(call) => Reply::Unknown,
                Response::Success(_) | Response::ErrorCode(_) | Response::Unstated => Reply::Received,
            };
            decided.push(Decision { span: call.index() as u32, reply });
        }
    }

    /// The reply to a client span, if this were its only attempt.
    fn reply_to_client(&self, client: StoredSpan<'a>, server: StoredSpan<'a>) -> Reply {
        let sent = self.responses.of(server);
        match self.responses.of(client) {
            _ if !client.is_timed() => Reply::Missed,
            Response::Abandoned => Reply::Missed,
            // A proxy without spans may have turned to another server. A client without a code may accept an error response.
            Response::Success(code) => {
                received_if(code.is_none() || !matches!(sent, Response::ErrorCode(_) | Response::Abandoned))
            }
            _ if self.starts_too_late(client, server) => Reply::Missed,
            Response::Unstated => self.without_outcome(client, server),
            Response::ErrorCode(code) => self.with_error_code(code, client, server),
            Response::Error if !nearly_fits(client, server) => Reply::Missed,
            // A client that got a response code would have recorded it.
            Response::Error if sent.code().is_some() || !sent.is_error() => Reply::Unknown,
            Response::Error => match self.responses.have_same_reason(client, server) {
                Some(is_same) => received_if(is_same),
                None if self.may_have_given_up(client) && !explains_wait(client, server) => Reply::Missed,
                None => received_if(lies_inside(client, server)),
            },
        }
    }

    fn with_error_code(&self, code: Code, client: StoredSpan<'a>, server: StoredSpan<'a>) -> Reply {
        let sent = self.responses.of(server);
        let is_same = sent.code() == Some(code);
        match sent {
            _ if is_same && !code.may_replace_reply() => Reply::Received,
            _ if !nearly_fits(client, server) => Reply::Missed,
            _ if is_same && code.is_timeout() => self.by_clocks(Exchange { client, server }),
            _ if is_same => Reply::Received,
            // Some servers record that they failed, but not with which code.
            Response::Error if lies_inside(client, server) => Reply::Received,
            _ if code == Code::Http(504) => Reply::Missed,
            _ if sent.code().is_some() || code.may_replace_reply() => Reply::Unknown,
            // A proxy without spans may report its timeout with any code.
            _ => received_if(lies_inside(client, server) || !self.responses.names_abandonment(client)),
        }
    }

    /// Most clients that state no outcome got their reply. But a cancellation is no error, and custom spans often omit a timeout.
    fn without_outcome(&self, client: StoredSpan<'a>, server: StoredSpan<'a>) -> Reply {
        let may_be_timeout = client.duration() > GIVEN_UP_NS && self.may_have_given_up(client);
        if may_be_timeout && !explains_wait(client, server) {
            return Reply::Missed;
        }

        let sent = self.responses.of(server);
        let alike = self.alike(client);
        if alike.states_success || (sent.code().is_some() && self.responses.is_http(client)) {
            // This client would have recorded a reply.
            return Reply::Unknown;
        }

        // A retry may end with the late reply to an earlier attempt.
        let follows_timeout = alike.first_timeout.is_some_and(|end| end <= client.start());
        // Unlike a late start, a longer duration is nothing that clock skew could explain.
        let has_run_out = is_timer(client) && (may_be_timeout || !nearly_fits(client, server));
        let may_be_cut_off = follows_timeout || has_run_out || sent == Response::Abandoned;
        if may_be_cut_off {
            received_if(lies_inside(client, server))
        } else {
            self.by_clocks(Exchange { client, server })
        }
    }

    /// A reply that nothing states or refutes.
    fn by_clocks(&self, call: Exchange<'a>) -> Reply {
        let is_late = needed_lead(self.responses, call) > TRUNCATION_NS;
        // A clock that is behind may hide any delay.
        let may_be_late = call.max_lead() < -TRUNCATION_NS && looks_like_timeout(self.responses, call);
        if is_late || may_be_late { Reply::Presumed } else { Reply::Received }
    }

    /// Without a client span, only timestamps suggest that the caller waited.
    fn reply_to_other(&self, caller: StoredSpan<'a>, callee: StoredSpan<'a>) -> Reply {
        let may_have_left = match self.responses.of(caller) {
            Response::Abandoned => true,
            Response::ErrorCode(code) => code.may_replace_reply() && self.responses.of(callee).code() != Some(code),
            Response::Success(_) | Response::Error | Response::Unstated => false,
        };
        received_if(!may_have_left && lies_inside(caller, callee))
    }

    /// Withdraws the replies that the client span may have ended without.
    fn choose_attempt(&self, client: StoredSpan<'a>, attempts: &mut [Decision]) {
        let span = |attempt: &Decision| self.store.span(attempt.span as usize);
        for attempt in attempts.iter_mut().filter(|attempt| self.starts_too_late(client, span(attempt))) {
            attempt.reply = Reply::Missed;
        }

        // An attempt that was redirected or refused did not end a call that succeeded.
        let received = self.responses.of(client);
        let could_end_call = |server: &StoredSpan<'_>| {
            let sent = self.responses.of(*server);
            match (received.code(), sent.code()) {
                (Some(received), Some(sent)) => received == sent,
                _ => !(matches!(received, Response::Success(_)) && sent.is_error()),
            }
        };
        let possible = attempts.iter().filter(|attempt| attempt.reply != Reply::Missed);
        let candidates: Vec<_> = possible.map(span).filter(could_end_call).collect();

        // Whichever of a process's attempts replied, the one that both started and ended first was over by then.
        let first =
            candidates.iter().min_by_key(|server| (server.start(), server.end(), server.id())).filter(|first| {
                let is_no_earlier =
                    |other: &StoredSpan<'_>| other.process_id() == first.process_id() && other.end() >= first.end();
                first.is_timed() && candidates.iter().all(is_no_earlier)
            });
        for attempt in attempts {
            if first.is_none_or(|first| first.index() != attempt.span as usize) {
                attempt.reply = attempt.reply.min(Reply::Unknown);
            }
        }
    }

    /// Whether the server started after the call had ended. No request arrives before it is sent, so the other requests of the
    /// trace limit how much of the delay the clocks can explain.
    fn starts_too_late(&self, client: StoredSpan<'a>, server: StoredSpan<'a>) -> bool {
        let machine = client.process_identity().machine;
        let is_one_machine = machine != Sym::EMPTY && machine == server.process_identity().machine;
        let lead = match [client.process_id(), server.process_id()] {
            [from, to] if from == to || is_one_machine => Some(0),
            processes => self.leads.get_or_init(|| self.measure_leads()).get(&processes).copied(),
        };
        lead.is_some_and(|lead| i128::from(server.start()) - lead > i128::from(client.end()) + TRUNCATION_NS)
    }

    fn measure_leads(&self) -> HashMap<[ResourceId; 2], i128> {
        let mut leads: HashMap<_, i128> = HashMap::default();
        for client in self.calls().filter(|client| client.start() != 0) {
            for server in self.callees(client).filter(|server| server.start() != 0) {
                let lead = Exchange { client, server }.max_lead();
                let known = leads.entry([client.process_id(), server.process_id()]).or_insert(lead);
                *known = lead.min(*known);
            }
        }
        leads
    }

    /// Whether the span that made a call failed, or another attempt ran during or after it.
    fn may_have_given_up(&self, call: StoredSpan<'a>) -> bool {
        let alike = self.alike(call);
        let other_end = if call.end() == alike.last_end { alike.previous_end } else { alike.last_end };
        other_end > call.start() || self.family.upwards(call).nth(1).is_some_and(StoredSpan::has_failed)
    }

    fn alike(&self, call: StoredSpan<'a>) -> AlikeCalls {
        let groups = self.alike.get_or_init(|| {
            let mut groups: HashMap<_, AlikeCalls> = HashMap::default();
            for call in self.calls().filter(|call| !self.wraps_call(*call)) {
                let group = groups.entry((call.process_id(), call.name())).or_default();
                group.previous_end = group.previous_end.max(call.end().min(group.last_end));
                group.last_end = group.last_end.max(call.end());
                group.states_success |= matches!(self.responses.of(call), Response::Success(_));
                if self.is_unstated_timeout(call) && group.first_timeout.is_none_or(|end| call.end() < end) {
                    group.first_timeout = Some(call.end());
                }
            }
            groups
        });
        groups.get(&(call.process_id(), call.name())).copied().unwrap_or_default()
    }

    fn is_unstated_timeout(&self, call: StoredSpan<'a>) -> bool {
        call.duration() > GIVEN_UP_NS
            && is_timer(call)
            && self.responses.of(call) == Response::Unstated
            && !self.callees(call).any(|server| explains_wait(call, server))
    }

    /// Two layers of instrumentation may record the same attempt.
    fn wraps_call(&self, call: StoredSpan<'a>) -> bool {
        self.family
            .children_of(call)
            .any(|child| child.kind() == SpanKind::Client && child.process_id() == call.process_id())
    }
}

fn received_if(is_shown: bool) -> Reply {
    if is_shown { Reply::Received } else { Reply::Unknown }
}

/// Whether a server worked for about as long as its client waited.
fn explains_wait(client: StoredSpan<'_>, server: StoredSpan<'_>) -> bool {
    client.duration().saturating_sub(server.duration()) <= GIVEN_UP_NS && nearly_fits(client, server)
}

/// By the recorded times, as if the clocks agreed.
fn lies_inside(caller: StoredSpan<'_>, callee: StoredSpan<'_>) -> bool {
    caller.start() <= callee.start() && callee.start() <= callee.end() && callee.end() <= caller.end()
}
