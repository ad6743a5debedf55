//! Finds the server whose response ended a client's operation.
//!
//! A client that retries leaves requests at several servers, and a paused server may handle its copy long after the client has
//! finished. Exact events name the send of the last message that the client received. Without them, a request counts only if
//! `calls` says that its reply arrived, or if no other reply can have.

use crate::detect::prelude::*;
use causet_execution::execution::{Act, Event};
use causet_traces::calls::Reply;
use causet_traces::store::{SpanKind, StoredSpan};

/// The request that was answered, at the end of any forwarding. `None` if the spans leave that open.
pub(super) fn responder<'a>(view: &View<'a>, operation: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
    let mut answered = first_responder(view, operation)?;

    // A server that is not the leader may have passed the request on.
    for _ in 0..HIGHEST {
        let is_passed_on = |child: &StoredSpan<'_>| {
            child.kind() == SpanKind::Server
                && child.service() == answered.service()
                && is_timely(view, *child, answered)
        };
        let requests: Vec<_> = children(view, answered).filter(is_passed_on).collect();
        if requests.is_empty() {
            break;
        }
        answered = match last_response(view, &[answered]) {
            Some(response) => sender(view, response, &requests)?,
            None => only_responder(view, &requests)?,
        };
    }
    Some(answered)
}

fn first_responder<'a>(view: &View<'a>, operation: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
    // The response to an earlier attempt may end a later one, so the events of all attempts count.
    let mut attempts = vec![operation];
    let mut requests = Vec::new();
    let mut visited = 0;
    while let Some(&attempt) = attempts.get(visited) {
        let (own, remote): (Vec<_>, Vec<_>) =
            children(view, attempt).partition(|child| child.service() == operation.service());
        attempts.extend(own);
        requests.extend(remote);
        visited += 1;
    }
    if let Some(response) = last_response(view, &attempts) {
        // With several kinds of requests, the last server may only have delivered what another one had looked up.
        let is_one_kind = requests.iter().all(|request| request.name() == requests[0].name());
        return if is_one_kind { sender(view, response, &requests) } else { None };
    }

    let call = std::iter::successors(Some(operation), |span| last_call(view, *span)).take(HIGHEST).last()?;
    let is_request = |child: &StoredSpan<'_>| child.service() != call.service() && is_timely(view, *child, call);
    only_responder(view, &children(view, call).filter(is_request).collect::<Vec<_>>())
}

/// The last call of its own service that a span has seen succeed.
fn last_call<'a>(view: &View<'a>, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
    let is_call = |child: &StoredSpan<'a>| child.kind() == SpanKind::Client || children(view, *child).next().is_some();
    let calls = children(view, span).filter(|child| child.service() == span.service()).filter(is_call);
    let successful = calls.filter(|call| !call.has_failed() && call.is_timed() && call.end() <= span.end());
    successful.max_by_key(|call| (call.end(), call.start()))
}

fn children<'a>(view: &View<'a>, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
    let store = view.store;
    view.graph.family().children(span.index()).iter().map(move |child| store.span(*child as usize))
}

/// Whether a request arrived before its caller had ended.
fn is_timely(view: &View<'_>, request: StoredSpan<'_>, caller: StoredSpan<'_>) -> bool {
    view.aligned(request.index() as u32, request.start()) <= view.aligned(caller.index() as u32, caller.end())
}

/// The last exact event in some spans of one process that receives a message after they have sent one, and before they complete.
fn last_response<'v, 'a>(view: &'v View<'a>, spans: &[StoredSpan<'a>]) -> Option<&'v Event<'a>> {
    let execution = &view.run.as_ref()?.execution;
    let own_events = |span: &StoredSpan<'_>| {
        let span = span.index();
        execution.within(span).map(|id| &execution.events[id]).filter(move |event| event.activity == span)
    };
    let events: Vec<&Event<'_>> = spans.iter().flat_map(own_events).filter(|event| event.seq > 0).collect();

    let first = |act: Act| events.iter().filter(|event| event.act == act).map(|event| event.seq).min();
    let waiting = first(Act::Send)?..first(Act::Return).unwrap_or(u64::MAX);
    let responses = events.iter().filter(|event| event.act == Act::Receive && waiting.contains(&event.seq));
    responses.max_by_key(|event| event.seq).copied()
}

/// The request that a response answers. If it was sent from another span, that is the server's last request before it.
fn sender<'a>(view: &View<'a>, response: &Event<'_>, requests: &[StoredSpan<'a>]) -> Option<StoredSpan<'a>> {
    let send = &view.run.as_ref()?.execution.events[response.peer?];
    let process = view.store.span(send.activity).process_id();
    let sent = u64::try_from(send.time - send.correction).ok()?;

    let earlier = requests.iter().filter(|request| request.process_id() == process && request.start() <= sent);
    earlier.max_by_key(|request| (request.index() == send.activity, request.start())).copied()
}

/// Without exact events: the request whose reply arrived, or else the only one whose reply may have.
fn only_responder<'a>(view: &View<'a>, requests: &[StoredSpan<'a>]) -> Option<StoredSpan<'a>> {
    let with_reply = |is_wanted: fn(Option<Reply>) -> bool| {
        let mut found = requests.iter().filter(|request| is_wanted(view.graph.family().reply(**request)));
        match (found.next(), found.next()) {
            (Some(only), None) => Some(*only),
            _ => None,
        }
    };
    with_reply(|reply| reply == Some(Reply::Received)).or_else(|| with_reply(|reply| reply != Some(Reply::Missed)))
}
