//! How much of a span's duration is left without its wait for other servers.
//!
//! Rounds of a protocol are no children of the request that waits for them, so the ranker counts them as its own time.

use super::run::Run;
use causet_execution::execution::{Act, ActivityId, Execution};
use causet_report::outcome::{CoordinatedOperation, WhyBasis};
use std::collections::BTreeMap;

/// The operations that wait for other servers. Only exact events show that.
pub(super) fn coordinated_operations(run: &Run<'_>) -> Vec<CoordinatedOperation> {
    let execution = &run.execution;
    if execution.basis != WhyBasis::ExactEvents {
        return Vec::new();
    }

    let mut by_name: BTreeMap<[&str; 2], Longest> = BTreeMap::new();
    for span in run.store.iter() {
        let wait = wait_for_servers(execution, span.index()).unwrap_or(0);
        let longest = by_name.entry([span.service_text(), span.name_text()]).or_default();
        longest.wait = longest.wait.max(wait);
        longest.work = longest.work.max(span.end().saturating_sub(span.start()).saturating_sub(wait));
    }

    let coordinated = by_name.into_iter().filter(|(_, longest)| longest.wait > 0);
    coordinated
        .map(|([service, operation], longest)| CoordinatedOperation {
            service: service.to_owned(),
            operation: operation.to_owned(),
            longest_work_ns: longest.work,
        })
        .collect()
}

#[derive(Default)]
struct Longest {
    wait: u64,
    work: u64,
}

/// From a span's first message to another server until the last message before its end, if a server sent that.
fn wait_for_servers(execution: &Execution<'_>, span: ActivityId) -> Option<u64> {
    let question = execution.within(span).find(|id| execution.is_between_servers(*id))?;
    let last = execution.within(span).last()?;

    let lane = &execution.lanes[execution.events[question].node];
    let meanwhile = &lane[lane.partition_point(|id| *id <= question)..lane.partition_point(|id| *id <= last)];
    let answer = *meanwhile.iter().rfind(|id| execution.events[**id].act == Act::Receive)?;
    let is_of_server = execution.is_server(execution.sender(answer)?);
    is_of_server.then(|| execution.time(answer).abs_diff(execution.time(question)))
}
