//! Ranks the faults of servers above the suspects of the ranker.
//!
//! The ranker compares requests. In a cluster it sees who waits for a faulty server, and which server has the work of a leader.
//! Neither is a cause.

use super::KnownLeaders;
use causet_report::outcome::{
    Analysis, CallChange, ChangeKind, Changes, Confidence, Finding, Footprint, HarmEffect, HarmUnit, Incident,
    IncidentHarm, RootCause, ServerAccount, ServerFault, Severity,
};

/// The maximum number of faults that are causes. All of them are findings.
const MAX_CAUSES: usize = 5;
/// A change that begins within so many nanoseconds of a fault may follow from it.
const NEAR: u64 = 5_000_000_000;

/// Makes the faults that harmed clients the first causes. The analysis has the ranker's causes with their findings.
/// `reference` has the leaders of the traces that it compared with.
pub fn blame_servers(analysis: &mut Analysis, reference: Option<&KnownLeaders>) {
    let Some(account) = analysis.servers.take() else { return };

    let is_usual_for_clients =
        reference.is_none() || analysis.changes.as_ref().is_some_and(|changes| spares_clients(&account, changes));

    // A symptom that has failed a job still does, in the name of its cause.
    let mut severities = vec![None; account.faults.len()];
    let mut suspects = Vec::new();
    for suspect in std::mem::take(&mut analysis.root_causes) {
        let is_beyond = |fault: &ServerFault| is_beyond(&account, fault, &suspect);
        let fault = fault_behind(&account, &suspect.service, suspect.onset_ns, is_beyond);
        let is_ordinary = is_role_or_clock(&account, &suspect, reference)
            || is_background(&account, &suspect)
            || (reference.is_none()
                && (is_callers_own_wait(&account, &suspect) || is_coordination(&account, &suspect)));
        if fault.is_none() && !is_ordinary {
            suspects.push(suspect);
            continue;
        }

        let severity = analysis.finding_of(&suspect).map(|at| analysis.findings.remove(at).severity);
        if let Some(fault) = fault {
            let is_masked = is_usual_for_clients && is_masked(&account, &account.faults[fault], &suspect);
            let severity = if is_masked { severity.min(Some(Severity::Medium)) } else { severity };
            severities[fault] = severity.max(severities[fault]);
            suspects.push(RootCause { confidence: Confidence::Low, ..suspect });
        }
    }
    analysis.findings.retain(|finding| {
        let is_beyond = |fault: &ServerFault| is_elsewhere(fault, finding.instance.as_deref());
        let fault = fault_behind(&account, &finding.span.service, None, is_beyond);
        let Some(fault) = fault.filter(|_| finding.rule == Finding::PASSING) else { return true };
        severities[fault] = severities[fault].max(Some(finding.severity));
        false
    });

    let score = suspects.iter().map(|suspect| suspect.score).fold(1.0, f64::max) * 2.0;
    for (fault, severity) in account.faults.iter().zip(severities) {
        let cause = cause(fault, score);
        let fingerprint = cause.fingerprint(Finding::CAUSE);
        match (severity, analysis.findings.iter_mut().find(|known| known.fingerprint == fingerprint)) {
            (Some(severity), Some(known)) => known.severity = severity.max(known.severity),
            (Some(severity), None) => {
                analysis.findings.push(Finding {
                    rule: Finding::CAUSE.to_owned(),
                    severity,
                    fingerprint,
                    ..super::finding(fault)
                });
            }
            (None, _) if fault.harmed == 0 || analysis.root_causes.len() >= MAX_CAUSES => continue,
            (None, _) => {}
        }
        analysis.root_causes.push(cause);
    }

    analysis.steady &= analysis.root_causes.is_empty();
    analysis.root_causes.extend(suspects);
    (1..).zip(&mut analysis.root_causes).for_each(|(rank, cause)| cause.rank = rank);
    analysis.servers = Some(account);
}

/// The position of the most harmful fault that can explain a change in a service. One that no client noticed does not explain a
/// change that `is_beyond` it.
fn fault_behind(
    account: &ServerAccount,
    service: &str,
    onset: Option<u64>,
    is_beyond: impl Fn(&ServerFault) -> bool,
) -> Option<usize> {
    let is_peer = |fault: &ServerFault| {
        account.lanes.iter().any(|lane| lane.service == service && fault.peers.contains(&lane.instance))
    };
    // The ranker names a server that does not answer by its address.
    let is_client_or_address = account.clients.iter().any(|client| client == service)
        || account.lanes.iter().any(|lane| lane.instance == service);

    account.faults.iter().position(|fault| {
        let near = fault.start_ns.saturating_sub(NEAR)..=fault.end_ns.map_or(u64::MAX, |end| end.saturating_add(NEAR));
        (fault.service == service || is_client_or_address || is_peer(fault))
            && (fault.harmed > 0 || !is_beyond(fault))
            && onset.is_none_or(|onset| near.contains(&onset))
    })
}

fn is_elsewhere(fault: &ServerFault, accused: Option<&str>) -> bool {
    fault.instance.as_ref().zip(accused).is_some_and(|(server, names)| !is_named(server, names))
}

/// Whether a change is that of other servers than the faulty one: their own work is slower, or the change mostly lasts while that
/// server is sound.
fn is_beyond(account: &ServerAccount, fault: &ServerFault, change: &RootCause) -> bool {
    let start = change.onset_ns.unwrap_or(account.start_ns);
    let end = change.end_ns.unwrap_or(account.end_ns);

    let own = account.faults.iter().filter(|other| other.instance == fault.instance);
    let overlaps =
        own.map(|own| own.end_ns.map_or(end, |until| until.min(end)).saturating_sub(own.start_ns.max(start)));
    let is_brief = overlaps.fold(0, u64::saturating_add) < end.saturating_sub(start) / 2;
    is_elsewhere(fault, change.instance.as_deref()) && (is_brief || change.fault.as_deref() == Some("cpu"))
}

/// Whether the cluster kept a fault and its symptom from the clients. IncidentHarm is measured against the rest of the same run, so it
/// says nothing about a change since a reference, or about requests that fail at other times too.
fn is_masked(account: &ServerAccount, fault: &ServerFault, symptom: &RootCause) -> bool {
    let has_clients = !account.slowest_ns.is_empty();
    let is_own =
        fault.instance.as_ref().zip(symptom.instance.as_ref()).is_some_and(|(server, names)| is_named(server, names));
    let is_harmless = match symptom.fault.as_deref() {
        Some("error") => symptom.impact.is_none(),
        Some("cpu" | "network" | "unavailable") => is_own || symptom.impact.is_none(),
        // The ranker does not measure the impact of all other changes.
        _ => is_own,
    };
    has_clients && fault.harmed == 0 && is_harmless
}

/// Whether the calls of the clients were compared with the reference, and none became worse.
fn spares_clients(account: &ServerAccount, changes: &Changes) -> bool {
    let is_of_client = |call: &&CallChange| account.clients.contains(call.caller.as_ref().unwrap_or(&call.service));
    let calls = || changes.calls.iter().filter(is_of_client);
    let is_compared = |call: &CallChange| {
        [call.base, call.head].iter().all(|side| side.is_some_and(|side| side.traces >= Changes::MIN_TRACES))
    };
    calls().any(is_compared) && calls().all(|call| call.severity.is_none() && call.kind != ChangeKind::New)
}

fn is_named(server: &str, names: &str) -> bool {
    names.split([',', ' ']).any(|name| name == server)
}

/// Whether a server differs from its peers, or from itself in the reference, only by its clock or by its role. The role decides
/// which messages it gets, and whether it waits for others before it replies. Errors are never a matter of roles.
fn is_role_or_clock(account: &ServerAccount, suspect: &RootCause, reference: Option<&KnownLeaders>) -> bool {
    let peers = || account.lanes.iter().filter(|lane| lane.service == suspect.service);
    let Some(names) = suspect.instance.as_ref().filter(|_| peers().count() > 1) else { return false };
    let accused = || peers().filter(|lane| is_named(&lane.instance, names));
    if accused().next().is_none() || suspect.fault.as_deref() == Some("error") {
        return false;
    }
    let is_among_peers = reference.is_none() && suspect.onset_ns.is_none();

    // The ranker measures the time between two spans by two clocks.
    if let Some(gap) = suspect.evidence.iter().find(|number| number.name == "call-gap-median") {
        if accused().any(|lane| lane.transit_ns as f64 / 1e6 >= gap.value / 2.0) {
            return false;
        }
        let rise = gap.value - gap.baseline.unwrap_or(0.0);
        if is_among_peers || account.clock_spread_ns as f64 / 1e6 >= rise / 2.0 {
            return true;
        }
    }

    // Not every role comes with an election. The tail of a chain consults its peers before it replies, while they only redirect.
    // That takes at most a round trip to each.
    let own_time = suspect.evidence.iter().find(|number| number.name == "own-time-median");
    let round_trips_ms: f64 = peers().map(|lane| 2.0 * lane.transit_ns as f64 / 1e6).sum();
    if is_among_peers
        && own_time.is_some_and(|time| time.value <= round_trips_ms && time.baseline < Some(time.value / 2.0))
    {
        return true;
    }

    // Roles explain a change only if they have changed too.
    let leaders = || peers().filter(|lane| !lane.leads.is_empty());
    let roles_differ = match reference {
        Some(known) => peers().any(|lane| known.contains(lane) == lane.leads.is_empty()),
        None => is_among_peers,
    };
    let is_of_role = match suspect.fault.as_deref() {
        Some("cpu") => accused().any(|lane| !lane.leads.is_empty()),
        _ => leaders().next().is_some(),
    };
    is_of_role && (roles_differ || leaders().count() > 1)
}

/// Whether the network is blamed for more than the slowest round trip took. A client that backs off inside its call looks like that.
fn is_callers_own_wait(account: &ServerAccount, suspect: &RootCause) -> bool {
    let Some(transit_ns) = account.longest_transit_ns else { return false };
    let round_trip_ms = 2.0 * transit_ns as f64 / 1e6;

    // The ranker may take the address of a server for a proxy.
    let is_of_cluster = account.clients.contains(&suspect.service)
        || account.lanes.iter().any(|lane| [&lane.service, &lane.instance].contains(&&suspect.service));
    let mut gaps = suspect.evidence.iter().filter(|number| number.name.starts_with("call-gap-"));
    is_of_cluster && suspect.fault.as_deref() == Some("network") && gaps.any(|gap| round_trip_ms < gap.value / 2.0)
}

/// Whether the slowest requests of a steady run only waited for more rounds of a protocol, as when two proposers compete.
fn is_coordination(account: &ServerAccount, suspect: &RootCause) -> bool {
    let Some(own_time) = suspect.evidence.iter().find(|number| number.name == "own-time-median") else { return false };
    let is_steady = suspect.onset_ns.is_none() && suspect.instance.is_none();

    is_steady
        && suspect.fault.as_deref() == Some("cpu")
        && account.coordinated.iter().any(|known| {
            known.service == suspect.service
                && Some(&known.operation) == suspect.operation.as_ref()
                && known.longest_work_ns as f64 / 1e6 < own_time.value / 2.0
        })
}

/// Whether only work that no client waits for became slower, such as a heartbeat.
fn is_background(account: &ServerAccount, suspect: &RootCause) -> bool {
    let root = suspect.impact.as_ref().map(|impact| &impact.operation).or(suspect.operation.as_ref());
    root.is_some_and(|root| account.background.contains(root)) && suspect.fault.as_deref() != Some("error")
}

fn cause(fault: &ServerFault, score: f64) -> RootCause {
    let harm = (fault.harmed > 0).then(|| IncidentHarm {
        service: fault.service.clone(),
        operation: None,
        unit: HarmUnit::Request,
        effect: HarmEffect::SlowOrFailed,
        harmed: fault.harmed,
        of: None,
    });
    let incident = Incident { start_ns: Some(fault.start_ns), end_ns: fault.end_ns, harm, ..Incident::default() };

    RootCause {
        service: fault.service.clone(),
        instance: fault.instance.clone(),
        score,
        confidence: fault.confidence,
        fault: Some(fault.fault.clone()),
        reason: fault.statement(),
        onset_ns: Some(fault.start_ns),
        end_ns: fault.end_ns,
        footprint: Footprint { episodes: vec![incident], ..Footprint::default() },
        exemplars: vec![fault.example.clone()],
        evidence: fault.evidence.clone(),
        ..RootCause::default()
    }
}
