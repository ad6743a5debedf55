//! A lane for each server, with its role and its faults, above the latencies of the clients.

use super::chart::{Series, chart_below};
use crate::markup::escape;
use crate::numbers::clock;
use causet_report::outcome::{Incident, ServerAccount, ServerFault, ServerLane};
use causet_report::units::show_duration as duration;

const TICKS: u64 = 4;

/// `card_of` gives the id of the card that states a fault.
pub(super) fn section(
    out: &mut String,
    account: &ServerAccount,
    incidents: &[Incident],
    most: usize,
    card_of: impl Fn(&ServerFault) -> Option<String>,
) {
    let faults = &account.faults[..account.faults.len().min(most)];
    let lanes = account.lanes.iter().take(most).map(|server| lane(account, incidents, server, faults, most));
    let lanes: String = lanes.collect();

    let values: Vec<Option<f64>> = account.slowest_ns.iter().map(|time| Some(*time as f64)).collect();
    let top = account.slowest_ns.iter().copied().max().unwrap_or(0);
    let label = duration(top);
    let latencies =
        Series { name: "slowest operation of the clients", values: &values, top: (top as f64, &label), class: "waits" };

    let length = account.end_ns.saturating_sub(account.start_ns);
    let ticks: Vec<String> = (0..=TICKS).map(|tick| clock(account.start_ns + length / TICKS * tick)).collect();
    out.push_str(&chart_below(
        &lanes,
        "Roles and faults of the servers",
        (top > 0).then_some(latencies).as_slice(),
        &ticks,
        None,
    ));

    let has_leader = account.lanes.iter().take(most).any(|server| !server.leads.is_empty());
    let legend = [
        has_leader.then_some("A blue line marks the leader."),
        (!faults.is_empty()).then_some("A fault is red if it harmed clients, and yellow if not."),
    ];
    let legend: Vec<&str> = legend.into_iter().flatten().collect();
    if !legend.is_empty() {
        put!(out, "<p class=\"note\">{}</p>", legend.join(" "));
    }

    for (fault, number) in faults.iter().zip(1..) {
        put!(out, "<p id=\"fault-{number}\">{}.</p>", caption(fault, card_of(fault)));
    }
}

/// When a fault began and what followed. It links to the fault's card, and states the fault only if there is none.
fn caption(fault: &ServerFault, card: Option<String>) -> String {
    let since = clock(fault.start_ns);
    let start = match card {
        Some(id) => {
            let servers = fault.instance.clone().unwrap_or_else(|| fault.peers.join(", "));
            format!("<a href=\"#{id}\">{} ({})</a>, since {since}", escape(&servers), escape(&fault.fault))
        }
        None => format!("<b>{}</b>, since {since}: {}", escape(&fault.title), escape(&fault.observation)),
    };
    if fault.consequence.is_empty() { start } else { format!("{start}; {}", escape(&fault.consequence)) }
}

/// Without operations of clients, a fault has no count of its own, and the incidents of its service tell its harm.
fn is_harmful(account: &ServerAccount, incidents: &[Incident], fault: &ServerFault) -> bool {
    let is_its_incident = |incident: &Incident| {
        incident.cause.as_ref().is_some_and(|cause| cause.service == fault.service)
            && incident.start_ns.unwrap_or(0) < fault.end_ns.unwrap_or(u64::MAX)
            && fault.start_ns < incident.end_ns.unwrap_or(u64::MAX)
    };
    let mut harmful = incidents.iter().filter(|incident| incident.harm.is_some());
    fault.harmed > 0 || account.slowest_ns.is_empty() && harmful.any(is_its_incident)
}

fn lane(
    account: &ServerAccount,
    incidents: &[Incident],
    server: &ServerLane,
    faults: &[ServerFault],
    most: usize,
) -> String {
    let length = account.end_ns.saturating_sub(account.start_ns).max(1) as f64;
    let extent = |start: u64, end: u64| {
        let [x, width] = [start.saturating_sub(account.start_ns), end.saturating_sub(start)]
            .map(|time| time as f64 / length * 100.0);
        format!("x=\"{:.1}%\" width=\"{:.1}%\"", x, width.max(0.2))
    };

    let mut marks = String::new();
    for lead in server.leads.iter().take(most) {
        put!(
            marks,
            "<rect class=\"leads\" {} y=\"80%\" height=\"20%\"><title>leader</title></rect>",
            extent(lead.start_ns, lead.end_ns)
        );
    }

    let is_own = |fault: &&ServerFault| {
        fault.instance.as_ref().map_or(fault.peers.contains(&server.instance), |name| *name == server.instance)
    };
    for fault in faults.iter().filter(is_own) {
        // A drawing of its own cuts off a label that is longer than the fault.
        put!(
            marks,
            "<svg {} height=\"75%\"><title>{}</title><rect class=\"{}\" width=\"100%\" height=\"100%\"/><text x=\"4\" y=\"72%\">{}</text></svg>",
            extent(fault.start_ns, fault.end_ns.unwrap_or(account.end_ns)),
            escape(&fault.title),
            if is_harmful(account, incidents, fault) { "harmful" } else { "masked" },
            escape(&fault.fault)
        );
    }
    format!("<span>{}</span><svg class=\"server\">{marks}</svg>", escape(&server.instance))
}
