//! Requests wait for a connection or a worker, while calls that are usually quick hold all of these.
//!
//! If a lock blocks the 2 workers of `cart` in `SELECT carts` for 10 s, 200 requests queue in front of `cart`, but only 2 statements
//! are slow. They are too rare to be a cause by themselves, so only their times show that the queue is their doing.

use super::quotes::prevailing;
use super::sightings::evenly_spaced;
use crate::change::{CRITICAL_SLOWDOWN, Slowdown};
use crate::root_cause::calls::Calls;
use crate::root_cause::cause::{BlameShift, Scarce};
use crate::root_cause::contrast::Contrast;
use causet_report::statistics::{covered, grouped};
use causet_traces::store::{SpanKind, StoredSpan};

/// So many waits are looked at, since each is held against all blocked calls.
const MAX_WAITS: usize = 100;

/// A wait for a process, by its clock.
pub(super) struct Wait<'a> {
    /// A span of that process.
    pub span: StoredSpan<'a>,
    pub ns: u64,
    pub end: u64,
}

impl Wait<'_> {
    /// Whether some spans keep its process busy for most of it.
    fn is_filled_by<'a>(&self, spans: impl Iterator<Item = StoredSpan<'a>>) -> bool {
        let start = self.end.saturating_sub(self.ns);
        let own = spans.filter(|span| span.process_id() == self.span.process_id());
        let overlaps = own.map(|span| (span.start().max(start), span.end().min(self.end)));
        covered(&mut overlaps.filter(|(from, to)| from < to).collect::<Vec<_>>()) > self.ns / 2
    }
}

/// A call to a peer without spans that took far longer than usual.
struct Blocked<'a> {
    span: StoredSpan<'a>,
    usual_ns: u64,
}

/// The peer that others wait for.
pub(super) struct Holder {
    pub peer: String,
    pub shift: BlameShift,
}

/// The peer whose blocked calls fill most of the `long` waits, and not most of the `usual` ones too, as calls do that hold up
/// nobody. All waits are for one service.
pub(super) fn find(
    calls: &Calls<'_>,
    contrast: Contrast<'_>,
    scarce: Scarce,
    [long, usual]: [&[Wait<'_>]; 2],
) -> Option<Holder> {
    let first = long.first()?.span;
    let blocked = blocked_calls(calls, contrast, scarce, first);
    let by_peer = grouped(blocked.iter().map(|call| (calls.names.text(calls.names.peer(call.span).name), call)));

    let holder_of = |wait: &Wait<'_>| {
        let mut peers = by_peer.iter();
        peers.find(|(_, blocked)| wait.is_filled_by(blocked.iter().map(|call| call.span))).map(|(peer, _)| *peer)
    };
    let [peer, bystander] =
        [long, usual].map(|waits| prevailing(evenly_spaced(waits.iter(), MAX_WAITS).map(|wait| (holder_of(wait), 1))));
    let peer = peer.filter(|peer| bystander != Some(peer))?;
    if matches!(scarce, Scarce::Workers) && is_stalled(calls, long) {
        return None;
    }

    let (_, blocked) = by_peer.iter().find(|(name, _)| *name == peer)?;
    let longest = blocked.iter().max_by_key(|call| call.span.duration())?;
    let shift = BlameShift::Holds {
        scarce,
        owner: first.service_text().to_owned(),
        call: calls.names.text(calls.names.work(longest.span)).to_owned(),
        longest_ns: longest.span.duration(),
        usual_ns: longest.usual_ns,
    };
    Some(Holder { peer: peer.to_owned(), shift })
}

/// Whether the own work of a service fills most waits too. To a process that is stalled itself, every call seems blocked.
fn is_stalled(calls: &Calls<'_>, waits: &[Wait<'_>]) -> bool {
    let Some(shortest) = waits.iter().min_by_key(|wait| wait.ns) else { return false };
    let visits = calls.classes.select(calls.store, |span| {
        span.service() == shortest.span.service() && matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
    });
    let slow: Vec<StoredSpan<'_>> = visits.filter(|visit| calls.own_time(*visit) > shortest.ns / 2).collect();

    let is_own =
        |wait: &&Wait<'_>| wait.is_filled_by(slow.iter().copied().filter(|visit| calls.own_time(*visit) > wait.ns / 2));
    let sample = || evenly_spaced(waits.iter(), MAX_WAITS);
    2 * sample().filter(is_own).count() > sample().count()
}

/// Those that can hold what the service of a span waits for.
fn blocked_calls<'a>(
    calls: &Calls<'a>,
    contrast: Contrast<'_>,
    scarce: Scarce,
    of: StoredSpan<'_>,
) -> Vec<Blocked<'a>> {
    let databases = &calls.databases;
    let can_hold = |span: StoredSpan<'_>| match scarce {
        Scarce::Connections => {
            databases.runs_statement(span) && databases.named_system(span) == databases.named_system(of)
        }
        Scarce::Workers => {
            let peer = calls.names.peer(span);
            let is_untraced = calls.callee(span).is_none() && !calls.targets.is_traced(peer.address);
            let is_call = span.kind() == SpanKind::Client && !calls.names.text(peer.name).is_empty();
            is_call && is_untraced && !calls.account.is_idle(span) && !databases.gets_connection(span)
        }
    };
    let candidates = calls.store.iter().filter(|span| span.service() == of.service() && can_hold(*span));

    let mut blocked = Vec::new();
    for (operation, spans) in grouped(candidates.map(|span| (calls.operation(span), span))) {
        let Some(runs) = contrast.usual_durations(&operation.map(|sym| calls.names.text(sym).to_owned())) else {
            continue;
        };
        let usual_ns = runs.quantile(0.5);
        let is_blocked =
            |span: &StoredSpan<'_>| Slowdown::of_ns([usual_ns, span.duration()]).reaches(CRITICAL_SLOWDOWN);
        blocked.extend(spans.into_iter().filter(is_blocked).map(|span| Blocked { span, usual_ns }));
    }
    blocked
}
