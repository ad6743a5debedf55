//! Measures how a system performs under a fault: latencies, outages, and how fast servers catch up.

use super::{Experiment, judge};
use causet_checkers::Shrink;
use causet_checkers::budget::Stop;
use causet_report::statistics::quantile;
use causet_systems::node::{Performed, Response};
use causet_systems::sim::{Recording, SimConfig, simulate};
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The measurements of the runs of some seeds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Performance {
    /// The number of seeds.
    pub seeds: u64,
    /// The number of seeds with a violation.
    pub failed: u64,
    /// The 99th percentile of the latency of successful operations.
    pub p99_ns: Option<u64>,
    /// The mean, over the seeds, of the longest time in which clients waited and no operation succeeded.
    pub outage_ns: Option<u64>,
    /// The mean time from the end of a fault until all servers have settled.
    pub caught_up_ns: Option<u64>,
}

/// Runs the experiment of each seed and measures all runs together. The result does not depend on the number of threads.
pub fn measure(of: impl Fn(u64) -> Experiment + Sync, seeds: RangeInclusive<u64>, stop: &Stop) -> Performance {
    let one = |seed: u64| {
        if stop.raised().is_some() {
            return None;
        }
        let experiment = of(seed);
        let config = SimConfig { measures_recovery: true, ..experiment.config(Recording::History) };
        let run = simulate(experiment.system, &config);
        let judgement = judge(experiment.system, &run.observed, Shrink::Off);
        let performed = &run.observed.performed;
        let latencies: Vec<u64> = performed.iter().filter_map(latency).collect();
        Some((latencies, longest_outage(performed), run.recoveries, !judgement.wrong.is_empty()))
    };
    let runs: Vec<_> = seeds.into_par_iter().filter_map(one).collect();
    let mut latencies: Vec<u64> = runs.iter().flat_map(|(latencies, ..)| latencies).copied().collect();
    latencies.sort_unstable();
    Performance {
        seeds: runs.len() as u64,
        failed: runs.iter().filter(|(.., failed)| *failed).count() as u64,
        p99_ns: quantile(&latencies, 0.99),
        outage_ns: mean(runs.iter().map(|(_, outage, ..)| *outage)),
        caught_up_ns: mean(runs.iter().flat_map(|(_, _, recoveries, _)| recoveries).copied()),
    }
}

fn mean(values: impl Iterator<Item = u64>) -> Option<u64> {
    let (sum, count) = values.fold((0, 0), |(sum, count), value| (sum + value, count + 1));
    (count > 0).then(|| sum / count)
}

fn latency(of: &Performed) -> Option<u64> {
    matches!(of.outcome, Response::Ok(_)).then_some(of.return_ns? - of.call_ns)
}

/// The longest time in which a client waits and none succeeds. A client whose operation did not succeed still waits.
fn longest_outage(performed: &[Performed]) -> u64 {
    let calls = performed.iter().map(|of| (of.call_ns, true, of.client));
    let successes = performed.iter().filter(|of| latency(of).is_some());
    let successes = successes.filter_map(|of| Some((of.return_ns?, false, of.client)));
    let mut moments: Vec<_> = calls.chain(successes).collect();
    moments.sort_unstable();
    let end = moments.last().map_or(0, |(time, ..)| *time);
    let (mut waiting, mut since, mut longest) = (BTreeSet::new(), None, 0);
    for (time, calls, client) in moments {
        if calls {
            waiting.insert(client);
            since = since.or(Some(time));
        } else {
            longest = longest.max(time - since.unwrap_or(time));
            waiting.remove(&client);
            since = (!waiting.is_empty()).then_some(time);
        }
    }
    longest.max(since.map_or(0, |since| end - since))
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::history::Value;
    use causet_systems::node::{ClientOperation, Cluster, NodeId, Operations};

    #[test]
    fn an_outage_lasts_from_a_call_to_the_next_success() {
        let mut operations = Operations::new(Cluster::new(1, 2));
        let mut perform = |client: u16, call: u64, ret: u64, outcome: Response| {
            operations.begin(NodeId(client), &ClientOperation::new("get", None, Value::Nil), call);
            operations.complete(NodeId(client), outcome, ret);
        };
        let ok = || Response::Ok(Value::Nil);
        perform(1, 10, 12, ok());
        // Nobody waits until 100.
        perform(1, 100, 140, Response::Fail);
        perform(1, 150, 160, ok());
        perform(1, 170, 175, ok());
        assert_eq!(longest_outage(operations.performed()), 60);
    }
}
