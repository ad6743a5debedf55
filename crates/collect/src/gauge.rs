//! The gauge of open incidents in `/metrics`.

use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{IncidentStatus, LiveIncident};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write;

const NAME: &str = "causet_open_incidents";
/// The names of services come from the senders. Beyond the worst incidents, all are counted under [`OTHERS`].
const MAX_LABELED: usize = 20;
const OTHERS: &str = "other";
const MAX_LABEL_CHARS: usize = 200;

/// In the Prometheus text format. A series exists only while it has an incident. A restart is no recovery, so an interrupted one counts.
pub(crate) fn open_incidents(incidents: &[LiveIncident]) -> String {
    let mut open = Vec::from_iter(
        incidents
            .iter()
            .filter(|incident| matches!(incident.status, IncidentStatus::Open | IncidentStatus::Interrupted)),
    );
    open.order_by_key(|incident| (Reverse(incident.severity), incident.start_ns));

    let mut series: BTreeMap<[String; 3], u64> = BTreeMap::new();
    for (at, LiveIncident { suspect, severity, .. }) in open.into_iter().enumerate() {
        let [service, fault] = if at < MAX_LABELED { [&*suspect.service, &*suspect.fault] } else { [OTHERS; 2] };
        *series.entry([service, fault, severity.id()].map(label)).or_default() += 1;
    }

    let mut text = format!("# HELP {NAME} Incidents that are going on, by their cause\n# TYPE {NAME} gauge\n");
    for ([service, fault, severity], count) in series {
        let _ = writeln!(text, "{NAME}{{service=\"{service}\",fault=\"{fault}\",severity=\"{severity}\"}} {count}");
    }
    text
}

fn label(value: &str) -> String {
    shorten(value, MAX_LABEL_CHARS).replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::{LiveSuspect, Severity};

    fn incident(service: &str, severity: Severity, status: IncidentStatus) -> LiveIncident {
        let (service, fault) = (service.to_owned(), "error".to_owned());
        let suspect = LiveSuspect { service, operation: None, instance: None, fault, reason: None };
        let id = String::new();
        LiveIncident { id, status, start_ns: 1, is_start_known: true, end_ns: None, severity, suspect, harm: None }
    }

    fn series(incidents: &[LiveIncident]) -> Vec<String> {
        open_incidents(incidents).lines().filter(|line| !line.starts_with('#')).map(str::to_owned).collect()
    }

    #[test]
    fn only_open_incidents_count_and_names_stay_labels() {
        let statuses = [IncidentStatus::Open, IncidentStatus::Interrupted, IncidentStatus::Resolved];
        let incidents = statuses.map(|status| incident("a\"} 9\n\\", Severity::High, status));
        let expected = r#"causet_open_incidents{service="a\"} 9\n\\",fault="error",severity="high"} 2"#;
        assert_eq!(series(&incidents), [expected]);
    }

    #[test]
    fn the_worst_incidents_keep_their_names_in_a_storm() {
        let minor = (0..150).map(|number| incident(&format!("s{number}"), Severity::Medium, IncidentStatus::Open));
        let all = Vec::from_iter(minor.chain([incident("db", Severity::Critical, IncidentStatus::Open)]));

        let series = series(&all);
        assert_eq!(series.len(), MAX_LABELED + 1);
        assert!(series[0].contains("\"db\"") && series[1].ends_with("fault=\"other\",severity=\"medium\"} 131"));
    }
}
