//! Reads the explanations in a report, and checks their form.

use super::run_in;
use causet_report::outcome::{Mechanism, Report, RunExcerpt, Why, WhyBasis};
use std::path::Path;

/// The report of a command that finds a violation.
pub fn violated(folder: &Path, arguments: &str) -> Report {
    let report: Report = run_in(folder, &arguments.replacen(' ', " --report json ", 1)).exits(1).parse();
    report.why.iter().for_each(assert_well_formed);
    report
}

pub fn texts(why: &Why) -> String {
    why.steps.iter().map(|step| format!("{}\n", step.text)).collect()
}

pub fn assert_well_formed(why: &Why) {
    let RunExcerpt { nodes, events, messages, faults, .. } = &why.excerpt;
    assert!((1..=Why::MAX_STEPS).contains(&why.steps.len()), "{why:?}");
    assert!(events.len() <= RunExcerpt::MAX_EVENTS && faults.len() <= RunExcerpt::MAX_FAULTS);
    assert!(events.is_sorted_by_key(|event| event.time_ns));
    assert!(why.steps.is_sorted_by_key(|step| step.time_ns), "{}", texts(why));
    assert!(why.fault.as_ref().is_none_or(|fault| faults.contains(fault) && !why.undisturbed));
    for step in &why.steps {
        let event = step.event.map(|event| &events[event as usize]);
        assert_eq!(event.map(|event| &nodes[event.node as usize].name), step.node.as_ref(), "{step:?}");
        assert_eq!(step.span_id.is_some(), step.trace_id.is_some(), "{step:?}");
    }
    for message in messages {
        assert!((message.from as usize) < events.len() && (message.to_node as usize) < nodes.len());
        assert!(message.to.is_none_or(|to| to > message.from && events[to as usize].node == message.to_node));
    }
}
