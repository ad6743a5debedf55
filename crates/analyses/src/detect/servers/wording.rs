//! The sentences about a fault.

use super::harm::Harm;
use super::roles::Role;
use super::unsigned;
use causet_execution::execution::{Execution, Party};
use causet_execution::fault::{Ailment, Extent, Flow, InferredFault};
use causet_report::outcome::{ServerFault, WhyBasis};
use causet_report::units::{counted, show_count, show_duration};
use std::collections::BTreeSet;

/// The maximum number of items in an abridged list.
const MAX_LISTED: usize = 4;

pub(super) fn id(ailment: Ailment) -> &'static str {
    match ailment {
        Ailment::Down => "down",
        Ailment::Paused => "paused",
        Ailment::CutOff => "cut-off",
        Ailment::LossyLink => "lossy-link",
        Ailment::Slow | Ailment::SlowHandler => "slow",
        Ailment::SlowLink => "slow-link",
        Ailment::SlowDisk => "slow-disk",
    }
}

fn duration(time: i64) -> String {
    show_duration(unsigned(time))
}

/// "a, b and c"; `None` without items.
fn listed(items: &[String]) -> Option<String> {
    let (last, others) = items.split_last()?;
    Some(if others.is_empty() { last.clone() } else { format!("{} and {last}", others.join(", ")) })
}

/// "a, b, c, d and 7 more"; `None` without items.
pub(super) fn some_of(items: impl IntoIterator<Item = String>) -> Option<String> {
    let mut items = Vec::from_iter(BTreeSet::from_iter(items));
    if items.len() > MAX_LISTED + 1 {
        let rest = items.split_off(MAX_LISTED);
        items.push(format!("{} more", rest.len()));
    }
    listed(&items)
}

/// "the links n1–n3 and n2–n3". Those of clients are named only if there are no others.
fn links(execution: &Execution<'_>, links: &[[Party; 2]]) -> String {
    let is_inner = |link: &[Party; 2]| link.iter().all(|node| execution.is_server(*node));
    let has_inner = links.iter().any(is_inner);
    let ends =
        links.iter().filter(|link| is_inner(link) == has_inner).map(|link| link.map(|node| execution.name(node)));
    let names: BTreeSet<String> = ends.map(|[from, to]| format!("{}–{}", from.min(to), from.max(to))).collect();

    let noun = if names.len() == 1 { "link" } else { "links" };
    format!("the {noun} {}", some_of(names).unwrap_or_default())
}

/// The servers at the other ends of the affected links; at both ends if either may be at fault.
pub(super) fn peers(execution: &Execution<'_>, fault: &InferredFault) -> Vec<String> {
    let nodes = fault.peers.iter().copied().chain(fault.is_ambiguous().then_some(fault.server));
    let names: BTreeSet<&str> =
        nodes.filter(|node| execution.is_server(*node)).map(|node| execution.name(node)).collect();
    names.into_iter().map(str::to_owned).collect()
}

/// "n2 was cut off from n1 and n3 for 3.7 s". `last` is the time at which the records end.
pub(super) fn title(execution: &Execution<'_>, fault: &InferredFault, last: i64) -> String {
    let name = |node: &Party| execution.name(*node).to_owned();
    let server = match &fault.extent {
        Extent::Server => name(&fault.server),
        Extent::Side(others) => {
            format!("{}, along with {},", name(&fault.server), some_of(others.iter().map(name)).unwrap_or_default())
        }
        Extent::Links(affected) => links(execution, affected),
        Extent::Network => "the whole network".to_owned(),
    };
    let peers = listed(&peers(execution, fault)).unwrap_or_else(|| "its clients".to_owned());

    let what = match fault.ailment {
        Ailment::SlowLink if fault.is_ambiguous() => format!("{server} delayed messages"),
        _ if fault.is_ambiguous() => format!("{server} lost messages"),
        Ailment::Down => format!("{server} was down"),
        Ailment::Paused => format!("{server} was paused"),
        Ailment::CutOff if fault.flow == Flow::Both => format!("{server} was cut off from {peers}"),
        Ailment::CutOff => format!("{server} was cut off from {peers} in one direction"),
        Ailment::LossyLink => format!("{server} was behind a lossy link"),
        Ailment::Slow | Ailment::SlowHandler => format!("{server} was slow"),
        Ailment::SlowLink => format!("{server} was behind a slow link"),
        Ailment::SlowDisk => format!("{server} had a slow disk"),
    };
    match fault.end {
        // The clocks do not show how long it lasted.
        Some(end) if end <= fault.start => what,
        Some(end) => format!("{what} for {}", duration(end - fault.start)),
        None => format!("{what} for the last {}", duration(last - fault.start)),
    }
}

pub(super) fn observation(execution: &Execution<'_>, fault: &InferredFault) -> String {
    let count = fault.affected.len() as u64;
    let whose = match fault.flow {
        _ if fault.is_ambiguous() => "on the affected links",
        _ if fault.extent != Extent::Server => "between the two sides",
        Flow::Both => "to or from it",
        Flow::Incoming => "to it",
        Flow::Outgoing => "from it",
    };
    let messages = counted(count, "message");
    let some = format!("{} of {} {whose}", show_count(count), counted(count + fault.spared as u64, "message"));
    let times = format!("{} (median), normally {}", duration(fault.time), duration(fault.usual_time));
    let lost = if execution.basis == WhyBasis::Spans { "presumably got lost" } else { "got lost" };

    match fault.ailment {
        Ailment::Down if execution.nodes[fault.server].is_opaque => {
            format!("it has no spans, and {messages} to it got no answer; it may never have started")
        }
        Ailment::Down if fault.end.is_none() => format!("its records end, and {messages} to it got no answer"),
        Ailment::Down if count == 0 => "it started again as a new process".to_owned(),
        Ailment::Down => format!("{messages} to it {lost}, and it started again as a new process"),
        Ailment::Paused => format!("it took no step while {messages} waited for it, and then handled them"),
        Ailment::CutOff if !fault.is_ambiguous() => format!("{some} {lost}, and it kept running"),
        Ailment::CutOff | Ailment::LossyLink => format!("{some} {lost}"),
        Ailment::Slow => format!("{some} queued for {times}, while its own were on time"),
        Ailment::SlowHandler => format!("its own work on {} took {times}", counted(count, "call")),
        Ailment::SlowLink => format!("{some} took {times}"),
        Ailment::SlowDisk => format!("{} became durable after {times}", counted(count, "write")),
    }
}

/// "it was the leader; n3 took over after 310 ms; of 80 operations meanwhile, 9 failed".
pub(super) fn consequence(execution: &Execution<'_>, role: Option<Role>, harm: Option<Harm>) -> String {
    let role = role.map(|role| match role {
        Role::Follower => "it was not the leader".to_owned(),
        Role::Leader => "it was the leader".to_owned(),
        Role::Replaced { by, after } => {
            format!("it was the leader, and {} took over after {}", execution.name(by), duration(after))
        }
    });

    let harm = harm.map(|Harm { all, failed, slow }| {
        let all = counted(all, "operation");
        let were_slow = format!("{} {} slow", show_count(slow), if slow == 1 { "was" } else { "were" });
        match (failed, slow) {
            (0, 0) => format!("the {all} in that time went about as usual"),
            (0, _) => format!("of {all} in that time, {were_slow}"),
            (_, 0) => format!("of {all} in that time, {} failed", show_count(failed)),
            _ => format!("of {all} in that time, {} failed and {were_slow}", show_count(failed)),
        }
    });
    role.into_iter().chain(harm).collect::<Vec<_>>().join("; ")
}

/// Replaces the sentences of a downtime that several groups of traces show, since the numbers in them are those of one group.
pub(super) fn restate_downtime(fault: &mut ServerFault, lasted_ns: u64) {
    let server = fault.instance.as_deref().unwrap_or(&fault.service);
    let lasted = show_duration(lasted_ns);
    if fault.end_ns.is_some() {
        fault.title = format!("{server} was down for {lasted}");
        "it started again as a new process".clone_into(&mut fault.observation);
    } else {
        fault.title = format!("{server} was down for the last {lasted}");
        "its records end, and messages to it got no answer".clone_into(&mut fault.observation);
    }
    fault.consequence.clear();
}
