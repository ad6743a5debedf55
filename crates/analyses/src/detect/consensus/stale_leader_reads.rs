//! `stale-leader-reads`: reads that a node answered as the leader although another node had been elected.

use super::responder::responder;
use super::{Act, Cluster, Deed, log_of};
use crate::detect::prelude::*;
use causet_checkers::order::Sort;
use causet_report::statistics::grouped;
use causet_traces::store::{Any, StoredSpan, Sym};
use std::collections::BTreeSet;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("stale-leader-reads", include_str!("../docs/stale-leader-reads.md")),
    thresholds: &[
        threshold("least-reads", 1.0, "reads", "Minimum number of such reads"),
        threshold("least-time", 100.0, "ms", "Minimum time between the election of the other node and the read"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let least = (thresholds.get("least-time") * 1e6) as u64;
    let mut tally = Tally::default();
    let Some(function) = view.store.key("causet.op.f") else { return tally };
    for cluster in &view.clusters {
        let stale = stale_leads(view, cluster, least);
        if stale.is_empty() {
            continue;
        }
        let answers = view.store.iter().filter_map(|span| answer(view, span, function));
        let answers: Vec<StoredSpan<'_>> = answers.filter(|answer| answer.service() == cluster.service).collect();
        let for_any_server = answered_by_followers(view, cluster, &answers);

        let seen = |answer: StoredSpan<'_>| {
            let (node, time) = (answer.resource().instance, view.aligned(answer.index() as u32, answer.start()));
            let mut leads = stale.iter().filter(|lead| lead.node == node && (lead.from..lead.to).contains(&time));
            let lead = leads.find(|lead| uses_log(view, answer, lead.log))?;
            Some((node, (answer.index() as u32, time - lead.from + least)))
        };
        let for_leaders = answers.into_iter().filter(|answer| !for_any_server.contains(&answer.name()));
        for (node, reads) in grouped(for_leaders.filter_map(seen)) {
            let found = Examples::new(view.store, reads.iter().map(|(span, _)| (0, *span)));
            let latest = reads.iter().map(|(_, late)| *late as i64).max();
            let counts = Counts { calls: found.count, found, peaks: [latest, None, None, None], ..Counts::default() };
            tally.add(named(view.store, &[cluster.service, node]), counts);
        }
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let stale = |([service, node, ..], counts): (&[String; 4], &Counts)| {
        let late = u64::try_from(counts.peaks[0]?).ok()?;
        let title = format!(
            "{node} answered {} as the leader up to {} after another node had been elected",
            counted(counts.calls, "read"),
            duration(late)
        );
        let evidence =
            vec![evidence("reads", counts.calls as f64, "spans"), evidence("latest", late as f64 / 1e6, "ms")];
        (counts.calls as f64 >= thresholds.get("least-reads"))
            .then(|| of_service(&DETECTOR, service, counts, (Severity::High, title, evidence)))
    };
    tally.0.iter().filter_map(stale).collect()
}

/// The time in which a node still acted as the leader although another one had been elected.
struct StaleLead {
    node: Sym,
    log: Sym,
    from: u64,
    to: u64,
}

fn stale_leads(view: &View<'_>, cluster: &Cluster, least: u64) -> Vec<StaleLead> {
    // By the clocks of the nodes, a read may seem to follow an election that it happened before.
    let lacks_terms = cluster.of(Deed::Elected).any(|act| act.term.is_none());
    let is_needed = |act: &&Act| match act.deed {
        Deed::Elected | Deed::Deposed => true,
        Deed::Committed => lacks_terms,
        Deed::Candidate | Deed::Acknowledged => false,
    };
    let needed = cluster.acts.iter().filter(is_needed);
    let mut acts: Vec<Act> = needed.map(|act| Act { time: view.aligned(act.span, act.time), ..*act }).collect();
    acts.order_by_number(|act| act.time);
    let has_commits = acts.iter().any(|act| act.deed == Deed::Committed);

    let mut stale = Vec::new();
    let elections = || acts.iter().enumerate().filter(|(_, act)| act.deed == Deed::Elected);
    for (at, act) in elections() {
        let end = next_acts(&acts, at).find(|end| end.deed != Deed::Committed);

        // Votes that were delayed can elect a node for a term that is over. Without terms, only a commit shows that they did not.
        let supersedes = |(later, next): &(usize, &Act)| match next.term.zip(act.term) {
            Some((theirs, ours)) => theirs >= ours,
            None => !has_commits || next_acts(&acts, *later).next().is_some_and(|it| it.deed == Deed::Committed),
        };
        let mut rivals =
            elections().filter(|(later, next)| *later > at && next.node != act.node && next.concerns(act.log));
        let successor = rivals.find(supersedes).map(|(_, next)| next);

        let from = successor.map_or(u64::MAX, |next| next.time.saturating_add(least));
        let to = end.map_or(u64::MAX, |end| end.time);
        if from < to {
            stale.push(StaleLead { node: act.node, log: act.log, from, to });
        }
    }
    stale
}

/// Whether a server consulted a log for a request. The leader of a shard or of a nested protocol leads only that part of its
/// server: the tail of a chain serves its reads whoever leads the masters.
fn uses_log(view: &View<'_>, request: StoredSpan<'_>, log: Sym) -> bool {
    log == Sym::EMPTY || request.events().any(|event| log_of(view.store, event) == log)
}

/// The names of the requests that a follower has answered by itself. A leader does not answer those as the leader.
fn answered_by_followers(view: &View<'_>, cluster: &Cluster, answers: &[StoredSpan<'_>]) -> BTreeSet<Sym> {
    let changes = cluster.acts.iter().filter(|act| matches!(act.deed, Deed::Elected | Deed::Deposed));
    let changes: Vec<&Act> = changes.collect();

    let is_follower = |answer: &StoredSpan<'_>| {
        let own = || changes.iter().filter(|act| act.node == answer.resource().instance);
        let is_deposed = own().rfind(|act| act.time <= answer.start()).is_some_and(|act| act.deed == Deed::Deposed);
        is_deposed && !own().any(|act| (answer.start()..=answer.end()).contains(&act.time))
    };
    let is_alone = |answer: &StoredSpan<'_>| view.graph.family().children(answer.index()).is_empty();
    answers.iter().filter(|answer| is_alone(answer) && is_follower(answer)).map(|answer| answer.name()).collect()
}

/// What the node of an act does afterwards with the same log.
fn next_acts(acts: &[Act], at: usize) -> impl Iterator<Item = &Act> {
    let Act { node, log, .. } = acts[at];
    acts[at + 1..].iter().filter(move |later| later.node == node && later.concerns(log))
}

/// The functions of operations that only read.
const READS: [&str; 2] = ["get", "read"];

/// The span in which a server answered a successful read.
fn answer<'a>(view: &View<'a>, read: StoredSpan<'a>, function: Sym) -> Option<StoredSpan<'a>> {
    let Some(Any::Str(function)) = read.attribute(function) else { return None };
    if !READS.contains(&view.store.text(function)) || read.has_failed() || read.end() == 0 {
        return None;
    }
    responder(view, read)
}
