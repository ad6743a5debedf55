//! `faulty-server`: what happened to the servers of a cluster.
//!
//! `causet_execution` infers the faults, for `causet why` too. Here, `run` decides whether the traces are those of a cluster,
//! `roles` and `harm` add who led and what the clients noticed, `wording` makes the sentences, and `causes` ranks the faults
//! above their symptoms. `divided` merges what partitions show of a cluster that does not fit into memory.
//! If the traces are not those of a cluster, `members` finds the dead instances of services.

mod causes;
mod coordination;
mod divided;
mod harm;
mod members;
mod roles;
mod run;
mod timeline;
mod wording;

pub use causes::blame_servers;
pub(super) use divided::DividedCluster;
pub(super) use members::Members;
pub use roles::KnownLeaders;
pub(super) use run::Run;

use super::Settings;
use super::consensus::Cluster;
use super::group::evidence;
use super::unexamined::Unexamined;
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_execution::execution::{Act, EventId, Party};
use causet_execution::fault::InferredFault;
use causet_execution::faults::faults;
use causet_execution::{percentile, unrecorded};
use causet_report::outcome::{
    Confidence, Evidence, Finding, RootCause, ServerAccount, ServerFault, ServerLane, SpanRef, WhyBasis, fingerprint,
};
use causet_report::registry::Entry;
use causet_traces::causal::span_ref;
use harm::Operations;
use roles::Leaders;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The rule of these findings.
pub const FAULTY_SERVER: Entry = Entry::documented(Finding::FAULTY_SERVER, include_str!("../docs/faulty-server.md"));

fn unsigned(time: i64) -> u64 {
    time.max(0).unsigned_abs()
}

fn unexamined(part: String, suspicion: Option<String>) -> Unexamined {
    Unexamined { rule: FAULTY_SERVER.id.to_owned(), part, suspicion }
}

/// The servers of a run that have no spans, unless they are known to be down.
pub(super) fn unrecorded_servers(run: &Run<'_>, faults: &[ServerFault]) -> Option<Unexamined> {
    let name = |server: &Party| run.execution.name(*server).to_owned();
    let mut contacts = unrecorded::contacts(&run.execution);
    contacts.retain(|server, _| faults.iter().all(|fault| fault.instance != Some(name(server))));

    let all = wording::some_of(contacts.keys().map(name))?;
    contacts.retain(|_, contact| contact.has_fallen_silent);
    let suspicion = wording::some_of(contacts.keys().map(name)).map(|names| {
        format!("messages to {names} went unanswered, and `faulty-server` needs a server's spans to tell why")
    });
    Some(unexamined(format!("faults of {all}, which exported no spans"), suspicion))
}

/// `None` for a run without events, or if the work was stopped.
pub(super) fn account(run: &Run<'_>, clusters: &[Cluster], stop: &Stop) -> Option<ServerAccount> {
    let execution = &run.execution;
    let (start, end) = (execution.events.first()?.time, execution.events.last()?.time);

    let inferred = faults(execution, stop)?;
    let leaders = Leaders::of(run, clusters, &inferred, end);
    let operations = Operations::of(run, &inferred);

    let reported = |fault: &InferredFault| {
        let harm = operations.harm(fault);
        let is_certain = execution.basis == WhyBasis::ExactEvents && !fault.is_ambiguous();
        ServerFault {
            instance: (!fault.is_ambiguous()).then(|| execution.name(fault.server).to_owned()),
            peers: wording::peers(execution, fault),
            fault: wording::id(fault.ailment).to_owned(),
            start_ns: unsigned(fault.start),
            end_ns: fault.end.map(unsigned),
            confidence: if is_certain { Confidence::High } else { Confidence::Medium },
            title: wording::title(execution, fault, end),
            observation: wording::observation(execution, fault),
            consequence: wording::consequence(execution, leaders.role(fault), harm),
            harmed: harm.map_or(0, |harm| harm.failed + harm.slow),
            affected: fault.affected.len() as u64,
            service: run
                .service(fault.server)
                .or_else(|| run.service(execution.events[fault.event].node))
                .unwrap_or_default()
                .to_owned(),
            example: span_ref(run.store, execution.events[fault.event].activity),
            evidence: numbers(fault),
        }
    };
    let mut faults: Vec<ServerFault> = inferred.iter().map(reported).collect();
    faults.order_by_key(|fault| Reverse((fault.instance.is_some(), fault.harmed, fault.affected)));

    let (servers, clients): (Vec<Party>, Vec<Party>) =
        (0..execution.nodes.len()).partition(|node| execution.is_server(*node));
    let lane = |node: Party| {
        // A server without spans gets a lane only to show its fault.
        let own_fault = || faults.iter().find(|fault| fault.instance.as_deref() == Some(execution.name(node)));
        let service = run.service(node).or_else(|| own_fault().map(|fault| &*fault.service))?.to_owned();
        let transit = |id: &EventId| {
            execution.sender(*id).and(execution.events[*id].peer).map(|send| execution.time(*id) - execution.time(send))
        };
        let transit_ns = percentile(execution.lanes[node].iter().filter_map(transit), 50).map_or(0, unsigned);
        Some(ServerLane {
            service,
            transit_ns,
            instance: execution.name(node).to_owned(),
            leads: leaders.tenures(node),
        })
    };
    let mut lanes: Vec<ServerLane> = servers.into_iter().filter_map(lane).collect();
    lanes.order_by_key(|lane| (lane.instance.len(), lane.instance.clone()));
    let clients: BTreeSet<&str> = clients.into_iter().filter_map(|node| run.service(node)).collect();

    let corrections = || execution.events.iter().map(|event| event.correction);

    Some(ServerAccount {
        clock_spread_ns: corrections().max()?.abs_diff(corrections().min()?),
        longest_transit_ns: longest_transit(run, end),
        start_ns: unsigned(start),
        end_ns: unsigned(end),
        lanes,
        faults,
        clients: clients.into_iter().map(str::to_owned).collect(),
        background: run.background(),
        coordinated: coordination::coordinated_operations(run),
        slowest_ns: operations.slowest(start, end),
    })
}

/// See [`ServerAccount::longest_transit_ns`].
fn longest_transit(run: &Run<'_>, end: i64) -> Option<u64> {
    let events = &run.execution.events;
    if run.execution.basis != WhyBasis::ExactEvents {
        return None;
    }

    let mut arrivals = vec![end; events.len()];
    for receive in events.iter().filter(|event| event.act == Act::Receive) {
        let arrival = &mut arrivals[receive.peer?];
        *arrival = receive.time.min(*arrival);
    }
    let sends = events.iter().zip(arrivals).filter(|(event, _)| event.act == Act::Send);
    sends.map(|(send, arrival)| arrival.abs_diff(send.time)).max()
}

fn numbers(fault: &InferredFault) -> Vec<Evidence> {
    let lasted = fault.end.map(|end| evidence(RootCause::LASTED, (end - fault.start) as f64 / 1e9, "s"));
    let time = Evidence {
        baseline: Some(fault.usual_time as f64 / 1e6),
        ..evidence("delay-median", fault.time as f64 / 1e6, "ms")
    };
    lasted.into_iter().chain((fault.time > 0).then_some(time)).collect()
}

/// The finding of a fault. Faults of one kind on one server share a fingerprint, since their times differ in each run.
fn finding(fault: &ServerFault) -> Finding {
    let server = fault.instance.clone().unwrap_or_else(|| fault.peers.join(" "));
    Finding {
        rule: FAULTY_SERVER.id.to_owned(),
        title: fault.statement(),
        span: SpanRef { service: fault.service.clone(), operation: String::new(), ..fault.example.clone() },
        instance: fault.instance.clone(),
        fault: Some(fault.fault.clone()),
        count: fault.affected.max(1),
        since_ns: Some(fault.start_ns),
        exemplars: vec![fault.example.clone()],
        evidence: fault.evidence.clone(),
        fingerprint: fingerprint(&[FAULTY_SERVER.id, &fault.service, &server, &fault.fault]),
        ..Finding::default()
    }
}

/// Adds a finding for each fault, before the others of its severity. Informational findings count if the settings give them a severity.
pub fn add_server_findings(account: Option<&ServerAccount>, settings: &Settings, findings: &mut Vec<Finding>) {
    let faults = account.iter().flat_map(|account| &account.faults);
    let mut added = Vec::from_iter(faults.map(|fault| Finding { is_informational: true, ..finding(fault) }));
    added.extend(findings.extract_if(.., |finding| finding.is_informational));

    for mut finding in added.into_iter().rev() {
        if let Some(severity) = settings.fault_severity() {
            finding.severity = severity;
            finding.is_informational = false;
        }
        let place = findings.iter().rposition(|other| other.severity > finding.severity).map_or(0, |last| last + 1);
        findings.insert(place, finding);
    }
}
