//! The incidents on the live page: a card for each that is going on, above a timeline of the earlier ones.

use super::chart::chart_below;
use super::form::SearchForm;
use super::incidents::lane;
use super::parts::{name, omitted, prose};
use crate::markup::escape;
use crate::numbers::moment;
use crate::opening::{harm, live_name, live_period};
use causet_report::outcome::{IncidentStatus, LiveIncident};
use causet_report::units::show_duration as duration;

const MAX_LANES: usize = 10;
/// The analysis of an incident includes this much before and after it, as the normal traffic to compare with.
const MARGIN_NS: u64 = 60_000_000_000;

/// The incidents that a collector has followed.
#[derive(Clone, Copy, Default)]
pub struct IncidentLog<'a> {
    /// The latest first.
    pub incidents: &'a [LiveIncident],
    /// Without a store, their traces and the normal ones before them are soon gone, and an analysis would find nothing.
    pub has_store: bool,
}

pub(super) fn section(out: &mut String, IncidentLog { incidents, has_store }: IncidentLog<'_>) {
    let (earlier, current): (Vec<_>, Vec<_>) = incidents.iter().partition(|incident| incident.end_ns.is_some());
    for incident in &current {
        card(out, incident, has_store);
    }
    if earlier.is_empty() {
        return;
    }

    if current.is_empty() {
        put!(out, "<p>No incident is open.</p>");
    }
    put!(out, "<h3>Earlier incidents</h3>");
    timeline(out, &earlier[..earlier.len().min(MAX_LANES)]);
    omitted(out, MAX_LANES, earlier.len());
    for incident in earlier {
        caption(out, incident, has_store);
    }
}

fn card(out: &mut String, incident: &LiveIncident, has_store: bool) {
    let is_open = incident.status == IncidentStatus::Open;
    let (class, word) = if is_open { ("error", "open") } else { ("warning", "unconfirmed") };
    put!(
        out,
        "<div class=\"card {class}\" id=\"incident-{id}\"><h3><span>{word}</span> {} <small>{}, {}, incident {id}</small></h3>",
        name(&live_name(&incident.suspect)),
        incident.severity.id(),
        live_period(incident, moment),
        id = escape(&incident.id),
    );

    if !is_open {
        put!(out, "<p>It was open when the collector stopped. The next traces will show whether it still is.</p>");
    }
    put!(out, "<p>{}</p></div>", account(incident, has_store));
}

fn timeline(out: &mut String, incidents: &[&LiveIncident]) {
    let period = |incident: &LiveIncident| incident.start_ns..incident.end_ns.unwrap_or(0).max(incident.start_ns);
    let start = incidents.iter().map(|incident| incident.start_ns).min().unwrap_or(0);
    let end = incidents.iter().map(|incident| period(incident).end).max().unwrap_or(0);

    let mut lanes = String::new();
    for incident in incidents {
        lanes += &lane(&incident.id, &live_name(&incident.suspect), &period(incident), true, &(start..end));
    }
    out.push_str(&chart_below(&lanes, "earlier incidents", &[], &[start, end].map(moment), None));
}

fn caption(out: &mut String, incident: &LiveIncident, has_store: bool) {
    let length = duration(incident.end_ns.unwrap_or(0).saturating_sub(incident.start_ns));
    let outcome = match incident.status {
        IncidentStatus::Lasting => format!("was accepted as lasting after {length}"),
        _ => format!("was resolved after {length}"),
    };
    put!(
        out,
        "<p id=\"incident-{id}\">Incident {id} in <b>{}</b>, {}, {outcome}. {}</p>",
        name(&live_name(&incident.suspect)),
        live_period(incident, moment),
        account(incident, has_store),
        id = escape(&incident.id),
    );
}

/// The cause, the harm, and the way to the traces.
fn account(incident: &LiveIncident, has_store: bool) -> String {
    let cause = incident.suspect.reason.as_deref().map_or_else(|| "the spans don't show it".to_owned(), prose);
    let harm = incident.harm.as_ref().map_or_default(|of| format!(" In its worst window, {}.", prose(&harm(of))));
    let link = if has_store { link(incident) } else { String::new() };
    format!("Cause: {cause}.{harm} {link}")
}

fn link(incident: &LiveIncident) -> String {
    let time = |ns: u64| moment(ns).replace(' ', "T");
    let since = time(incident.start_ns.saturating_sub(MARGIN_NS));
    let until = incident.end_ns.map_or_default(|end_ns| time(end_ns.saturating_add(MARGIN_NS)));
    SearchForm { since, until, ..SearchForm::default() }.link("/analysis", &[], "Analyze its traces")
}
