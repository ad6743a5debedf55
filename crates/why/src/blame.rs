//! Chooses the fault that brought a mistake out: the disturbance that is closest to the data, and the recorded fault
//! behind it. Where a test has recorded all its faults, no other one is named.
//!
//! Crashes and losses rank before delays, above all those that hit the node that took the write, at the time of the write. The
//! fault is unknown after a server's call that failed or has no span at its receiver, and after fewer than four losses that are
//! only presumed. If a sum lacks several messages, the fault is that of the last one, and the steps begin at the first.
//!
//! A fault is "injected in between" if it was active at some time from the call of the write to the wrong result, hit
//! one of the servers in the steps or names no node, and can lose or delay messages. Among several, a fault that loses
//! messages comes first, then one that hit only some of these servers. If several lose messages, the steps list them,
//! and the fault is unknown.

use super::clues::Clues;
use super::place::{Ending, Place};
use super::route::Route;
use causet_execution::disturbances::{Disturbance, Trouble};
use causet_execution::execution::{Act, EventId, Execution, MILLISECOND, Party};
use causet_formats::sidenotes::Sidenotes;
use causet_report::outcome::{FaultWindow, WhyBasis};

/// A fault acts some time after the nemesis has asked for it.
const LAG: i64 = 50 * MILLISECOND;
/// A disturbance that begins within this time after an event may still hit its consequences.
const SOON: i64 = 20 * MILLISECOND;
/// A delay, a duplicate, a slow disk or a changed clock with at most this weight is what any system has all the time.
const JITTER: i32 = 3;

#[derive(Default)]
pub(super) struct Blame<'c> {
    pub disturbance: Option<&'c Disturbance>,
    pub recorded: Option<&'c FaultWindow>,
    /// The fault that the disturbance suggests, if the records may lack one.
    pub inferred: Option<FaultWindow>,
    /// The recorded fault on the servers of the operations, between the first call and the wrong result.
    pub between: Option<&'c FaultWindow>,
    /// A message of the write that the disturbance affected.
    pub message: Option<EventId>,
    /// Whether nothing but jitter disturbed the nodes of the operations from the first call to the wrong result.
    pub is_undisturbed: bool,
    /// That time, from the first loss on if messages are counted.
    pub period: (i64, i64),
}

pub(super) fn blame<'c>(clues: &'c Clues<'c>, ending: &Ending<'c>, notes: &'c Sidenotes) -> Blame<'c> {
    let (execution, recorded) = (clues.execution, &notes.faults);
    let routes = || ending.routes(clues);
    // Any of the messages in a sum may be the one too many.
    let counted = matches!(ending.place, Place::Surplus(..)).then_some(0);
    let first = routes().map(|route| route.begin).chain(counted).min();
    let (since, until) = (first.map_or(0, |first| execution.time(first)), clues.until());
    let nodes: Vec<Party> = routes().flat_map(|route| route.witnesses.iter().copied().chain(route.server)).collect();
    let write = ending.write.as_ref().unwrap_or(&clues.wrong);
    let is_near = |disturbance: &&Disturbance| {
        let is_involved = nodes.iter().any(|node| disturbance.involves(execution, *node));
        let is_grave = matches!(disturbance.trouble, Trouble::Crash | Trouble::Loss | Trouble::Pause);
        disturbance.overlaps(since, until)
            && (may_be_injected(disturbance, clues, notes) || is_lost_among_servers(disturbance, execution))
            && (hit(disturbance, write).is_some()
                || is_involved && (is_grave || weight(disturbance, clues, ending) > JITTER))
    };
    let near = clues.disturbances.iter().filter(is_near);
    let is_quiet = near.clone().next().is_none();
    // These happen whatever the network does.
    let is_of_shared_state =
        matches!(ending.place, Place::Overwritten(_) | Place::Refused(_) | Place::ReadTooEarly(..));
    let disturbance = match ending.place {
        Place::Crash(crash, _) => Some(crash),
        Place::Undelivered(Some(send)) | Place::Shortfall([_, send], _) => {
            clues.disturbances.iter().find(|found| found.messages.contains(&send))
        }
        _ if is_of_shared_state => None,
        Place::HandedOutTwice if clues.are_servers_apart() => None,
        _ => near.max_by_key(|found| {
            (may_be_injected(found, clues, notes), weight(found, clues, ending), found.messages.len())
        }),
    };
    let is_blind =
        clues.wrong.witnesses.is_empty() && (execution.basis == WhyBasis::History || clues.wrong.end.is_some());
    let has_gap = has_gap(execution, &nodes, (since, until));
    let servers: Vec<Party> = routes().filter_map(|route| route.server).collect();
    let (between, is_only) = between(recorded, execution, &servers, (since, until)).unzip();
    // A paused process may take its messages all the same, so that none seems late.
    let was_paused = recorded.iter().any(|window| {
        window.kind == "pause" && named(window, execution, &nodes) > 0 && overlap(window, since, until) >= 0
    });
    // Where the records prove that nothing was disturbed, a fault at that time is a coincidence.
    let may_be_unseen = is_blind || has_gap || execution.basis == WhyBasis::Spans;
    let unseen = between.filter(|_| may_be_unseen && is_only == Some(true));
    let recorded = disturbance.and_then(|found| behind(recorded, clues, found)).or(unseen);
    let inferred = disturbance.filter(|_| recorded.is_none() && !notes.has_all_faults);
    Blame {
        disturbance,
        recorded,
        inferred: inferred.map(|found| found.window(execution)),
        between,
        message: disturbance.and_then(|found| hit(found, write)),
        is_undisturbed: disturbance.is_none()
            && is_quiet
            && recorded.is_none()
            && (between.is_none() || !may_be_unseen)
            && (!was_paused || is_of_shared_state)
            && !is_blind
            && !has_gap
            && !write.witnesses.is_empty()
            && !matches!(ending.place, Place::Unseen),
        period: (first_loss(clues, ending).map_or(since, |first| first.min(since)), until),
    }
}

/// The recorded fault that can have caused a disturbance; if possible, one on its nodes and of its kind.
fn behind<'f>(recorded: &'f [FaultWindow], clues: &Clues<'_>, found: &Disturbance) -> Option<&'f FaultWindow> {
    let (execution, until) = (clues.execution, clues.until());
    let overlap =
        |window: &FaultWindow| overlap(window, found.start, found.end.unwrap_or(until).min(until).max(found.start));
    let kind = found.window(execution).kind;
    let fits = |window: &&FaultWindow| {
        window.start_ns <= until && overlap(window) >= 0 && can_cause(&window.kind, found.trouble)
    };
    let rank =
        |window: &&FaultWindow| (named(window, execution, &found.nodes) > 0, window.kind == kind, overlap(window));
    recorded.iter().filter(fits).max_by_key(rank)
}

/// How many of some nodes a recorded fault was on.
fn named(window: &FaultWindow, execution: &Execution<'_>, nodes: &[Party]) -> usize {
    nodes.iter().filter(|node| window.nodes.iter().any(|name| name == execution.name(**node))).count()
}

/// The fault in a period that can have kept a value from some servers. One that tells them apart comes first, and one that
/// names no node last. With it, whether no other one is as likely.
fn between<'f>(
    recorded: &'f [FaultWindow],
    execution: &Execution<'_>,
    servers: &[Party],
    (since, until): (i64, i64),
) -> Option<(&'f FaultWindow, bool)> {
    let named = |window: &FaultWindow| named(window, execution, servers);
    let fits = |window: &&FaultWindow| {
        window.start_ns <= until
            && window.end_ns.is_none_or(|end| end >= since)
            && (named(window) > 0 || window.nodes.is_empty())
            && [Trouble::Loss, Trouble::Delay].into_iter().any(|trouble| can_cause(&window.kind, trouble))
    };
    let class = |window: &FaultWindow| (named(window) > 0, can_cause(&window.kind, Trouble::Loss));
    let best = recorded.iter().filter(fits).max_by_key(|window| {
        (class(window), (1..servers.len()).contains(&named(window)), overlap(window, since, until))
    })?;
    Some((best, recorded.iter().filter(fits).filter(|window| class(window) == class(best)).count() == 1))
}

/// Whether it is more than a reply that its client no longer waited for, or a message that a busy machine held up.
fn is_lost_among_servers(disturbance: &Disturbance, execution: &Execution<'_>) -> bool {
    disturbance.trouble == Trouble::Crash
        || disturbance.trouble == Trouble::Loss
            && disturbance.messages.iter().any(|send| execution.is_between_servers(*send))
}

/// Whether the records of some nodes may be incomplete in a period. A presumed message that never arrived is too little for a fault,
/// and too much to rule one out.
fn has_gap(execution: &Execution<'_>, nodes: &[Party], (since, until): (i64, i64)) -> bool {
    execution.during(since, until).any(|id| {
        let event = &execution.events[id];
        let may_be_lost = event.is_presumed && event.act == Act::Send && execution.receipts(id).next().is_none();
        (event.follows_gap || may_be_lost) && nodes.contains(&event.node)
    })
}

/// For how long a recorded fault may have acted in a period; negative if not at all.
fn overlap(window: &FaultWindow, from: i64, to: i64) -> i64 {
    let end = window.end_ns.unwrap_or(i64::MAX).saturating_add(LAG);
    end.min(to).saturating_sub(window.start_ns.saturating_sub(LAG).max(from))
}

/// When the first of the messages that a sum lacks was sent.
fn first_loss(clues: &Clues<'_>, ending: &Ending<'_>) -> Option<i64> {
    let Place::Shortfall([first, _], _) = ending.place else { return None };
    Some(clues.execution.time(first))
}

/// Whether a fault can be behind a disturbance: a recorded one, or any if the records may lack some.
fn may_be_injected(disturbance: &Disturbance, clues: &Clues<'_>, notes: &Sidenotes) -> bool {
    let is_behind = |window: &FaultWindow| {
        let (from, until) =
            (window.start_ns.saturating_sub(LAG), window.end_ns.unwrap_or(i64::MAX).saturating_add(LAG));
        window.start_ns <= clues.until()
            && disturbance.overlaps(from, until)
            && can_cause(&window.kind, disturbance.trouble)
    };
    !notes.has_all_faults || notes.faults.iter().any(is_behind)
}

/// Whether a recorded fault can be behind a trouble. One of real processes counts as its twin in the simulator, and one of an
/// unknown kind can be behind any.
fn can_cause(kind: &str, trouble: Trouble) -> bool {
    match FaultWindow::simulated_kind(kind.trim()) {
        "crash" | "wipe" | "crash-sending" | "power-failure" => matches!(trouble, Trouble::Crash | Trouble::Loss),
        "partition" | "pause" => !matches!(trouble, Trouble::Duplicate | Trouble::Clock),
        "drop" | "drop-large" | "one-way" | "ring" => trouble == Trouble::Loss,
        "delay" | "reorder" | "slow" => matches!(trouble, Trouble::Delay | Trouble::Pause),
        "duplicate" => trouble == Trouble::Duplicate,
        "slow-disk" => matches!(trouble, Trouble::SlowDisk | Trouble::Delay),
        _ if kind.starts_with("clock") => trouble == Trouble::Clock,
        _ => true,
    }
}

/// The first message of an operation that a disturbance affected.
fn hit(disturbance: &Disturbance, route: &Route) -> Option<EventId> {
    let messages = route.requests.iter().chain(&route.flow).copied();
    messages.filter(|send| disturbance.messages.binary_search(send).is_ok()).min()
}

/// How likely a disturbance is the cause. The weights are rounded from a fit to the bugs that are not held out.
fn weight(disturbance: &Disturbance, clues: &Clues<'_>, ending: &Ending<'_>) -> i32 {
    let (execution, write) = (clues.execution, ending.write.as_ref().unwrap_or(&clues.wrong));
    let is_at = |event: EventId| disturbance.overlaps(execution.time(event), execution.time(event) + SOON);
    let first = write.attempts_at_work(execution).first().copied();
    let by_kind = match disturbance.trouble {
        Trouble::Duplicate if matches!(ending.place, Place::Repeated) => 3,
        Trouble::Crash => 3,
        Trouble::Loss | Trouble::Pause => 2,
        Trouble::Delay | Trouble::Duplicate => 0,
        Trouble::SlowDisk | Trouble::Clock => -2,
    };
    let signs = [
        (3, first.is_some_and(|first| is_at(first) && disturbance.nodes.contains(&execution.events[first].node))),
        (2, is_at(write.decision())),
        (2, disturbance.overlaps(clues.until() - SOON, clues.until())),
        (1, hit(disturbance, write).is_some()),
        (1, disturbance.messages.len() > 3),
    ];
    by_kind + signs.into_iter().filter(|(_, applies)| *applies).map(|(weight, _)| weight).sum::<i32>()
}
