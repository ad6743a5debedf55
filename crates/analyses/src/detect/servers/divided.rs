//! The crashes in a cluster whose traces are divided among several groups.
//!
//! Most faults show only in all messages together: in a part of them, a slow link looks like a pause. But a server that is down
//! is silent in every group. If one group has no record of n2 from 10.0 s to 11.2 s, and the other none from 10.3 s to 11.5 s,
//! then n2 was down from 10.3 s to 11.2 s. A group that has records of the server but no such downtime overrules the others,
//! because it may contain the span of an orderly shutdown.

use super::{FAULTY_SERVER, wording};
use crate::detect::unexamined::Unexamined;
use causet_checkers::order::Sort;
use causet_execution::fault::Ailment;
use causet_report::outcome::{RootCause, ServerAccount, ServerFault};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// An account of servers whose only faults are the downtimes on which all groups agree.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::detect) struct DividedCluster {
    pub account: Option<ServerAccount>,
}

impl DividedCluster {
    pub(in crate::detect) fn of_group(mut account: Option<ServerAccount>) -> Self {
        if let Some(account) = &mut account {
            account.faults.retain(|fault| fault.fault == wording::id(Ailment::Down));
        }
        Self { account }
    }

    /// What such an account lacks.
    pub(in crate::detect) fn unexamined() -> Unexamined {
        let suspicion = "`faulty-server` needs all traces at once, and they exceed the memory; raise --max-memory";
        Unexamined {
            rule: FAULTY_SERVER.id.to_owned(),
            part: "server faults other than crashes that every partition shows".to_owned(),
            suspicion: Some(suspicion.to_owned()),
        }
    }

    pub(in crate::detect) fn merge(&mut self, other: Self) {
        self.account = self.account.take().into_iter().chain(other.account).reduce(merged);
    }
}

fn merged(mut ours: ServerAccount, mut theirs: ServerAccount) -> ServerAccount {
    ours.start_ns = ours.start_ns.min(theirs.start_ns);
    ours.end_ns = ours.end_ns.max(theirs.end_ns);
    ours.longest_transit_ns = None;
    ours.coordinated.clear();
    ours.clock_spread_ns = ours.clock_spread_ns.max(theirs.clock_spread_ns);

    // The downtimes of one server are disjoint, so this also orders their ends.
    theirs.faults.order_by_key(|fault| (fault.instance.clone(), fault.start_ns));
    let mut faults = Vec::from_iter(theirs.faults.iter().filter(|fault| !knows_server(&ours, fault)).cloned());
    for fault in &ours.faults {
        let first =
            theirs.faults.partition_point(|other| (&other.instance, end(other)) < (&fault.instance, fault.start_ns));
        let overlapping = theirs.faults[first..]
            .iter()
            .take_while(|other| other.instance == fault.instance && other.start_ns <= end(fault));
        faults.extend(overlapping.map(|other| intersection(fault, other, ours.end_ns)));
        faults.extend((!knows_server(&theirs, fault)).then(|| fault.clone()));
    }
    faults.order_by_key(|fault| Reverse((fault.harmed, fault.affected)));
    ours.faults = faults;

    ours.lanes.append(&mut theirs.lanes);
    ours.lanes.order_by_key(|lane| (lane.instance.len(), lane.instance.clone()));
    ours.lanes.dedup_by(|later, first| later.instance == first.instance);
    theirs.clients.retain(|client| !ours.clients.contains(client));
    ours.clients.append(&mut theirs.clients);
    ours.background.retain(|name| theirs.background.contains(name));
    for (own, other) in ours.slowest_ns.iter_mut().zip(theirs.slowest_ns) {
        *own = other.max(*own);
    }
    ours
}

fn knows_server(account: &ServerAccount, fault: &ServerFault) -> bool {
    account.lanes.iter().any(|lane| Some(&lane.instance) == fault.instance.as_ref())
        || account.faults.iter().any(|own| own.instance == fault.instance)
}

fn end(fault: &ServerFault) -> u64 {
    fault.end_ns.unwrap_or(u64::MAX)
}

/// One downtime as two groups have seen it. Their records end at `last_ns`.
fn intersection(ours: &ServerFault, theirs: &ServerFault, last_ns: u64) -> ServerFault {
    // The example is the first span after the restart, or else the last one before the crash.
    let closest = std::cmp::min_by_key(ours, theirs, |fault| (end(fault), Reverse(fault.start_ns)));
    let mut fault = ServerFault {
        start_ns: ours.start_ns.max(theirs.start_ns),
        harmed: ours.harmed + theirs.harmed,
        affected: ours.affected + theirs.affected,
        ..closest.clone()
    };

    let lasted_ns = fault.end_ns.unwrap_or(last_ns).saturating_sub(fault.start_ns);
    for number in fault.evidence.iter_mut().filter(|number| number.name == RootCause::LASTED) {
        number.value = lasted_ns as f64 / 1e9;
    }
    wording::restate_downtime(&mut fault, lasted_ns);
    fault
}
