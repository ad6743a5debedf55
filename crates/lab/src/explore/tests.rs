//! Compares the search with one that continues every run, and with the script player.

use super::*;
use crate::{Script, play};
use causet_systems::algorithms;
use causet_systems::node::host::HostInput;
use causet_systems::node::{Effect, Hand, SystemInfo};
use std::any::Any;
use std::collections::BTreeSet;
use std::fmt;

/// A system whose nodes do not write their states, so that only equal inputs lead to equal states.
struct Silent(&'static dyn System);

struct SilentNode(Box<dyn AnyNode>);

impl System for Silent {
    fn about(&self) -> &'static SystemInfo {
        self.0.about()
    }

    fn server(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new(SilentNode(self.0.server(setup)))
    }

    fn client(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new(SilentNode(self.0.client(setup)))
    }

    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch> {
        self.0.watch(setup)
    }
}

impl AnyNode for SilentNode {
    fn step(
        &mut self,
        input: &HostInput,
        hand: Hand<'_>,
        out: &mut Vec<Effect<causet_systems::node::Bytes, causet_systems::node::Bytes>>,
    ) -> bool {
        self.0.step(input, hand, out)
    }

    fn process(&self) -> &dyn Any {
        self.0.process()
    }

    fn roles(&self) -> Vec<String> {
        self.0.roles()
    }

    fn write_state(&self, _: &mut dyn fmt::Write) -> Option<fmt::Result> {
        None
    }

    fn describe(&self, frame: &[u8], whole: bool) -> (&'static str, String) {
        self.0.describe(frame, whole)
    }
}

/// A configuration: `paxos duel learn-joins-round`, without a known bug if its name is missing.
fn small(text: &str, clients: u16, steps: usize) -> Exploration {
    let mut words = text.split(' ');
    let system = algorithms::by_id(words.next().unwrap()).unwrap();
    let workload = words.next().unwrap();
    Exploration {
        system,
        workload: system.about().workloads.iter().find(|of| of.id == workload).unwrap(),
        mutant: words.next().map(|id| system.about().mutants.iter().copied().find(|of| of.id == id).unwrap()),
        options: Vec::new(),
        cluster: Cluster::new(3, clients),
        operations: 3,
        seed: 1,
        steps,
        crashes: 0,
        losses: 0,
    }
}

/// The histories that were seen, with their verdicts.
fn histories(search: &Search<'_>) -> BTreeSet<String> {
    let response = |called: &Called| called.response.checked_sub(1).map(|at| &search.nodes.responses[at as usize]);
    let judged = search.judged.iter().map(|(operations, correct)| {
        let operations: Vec<_> = operations.iter().map(|of| (of.call, of.end, response(of))).collect();
        format!("{correct} {operations:?}")
    });
    judged.collect()
}

/// Continues every run. Returns the smallest number of steps with which a run is wrong.
fn every_run(search: &mut Search<'_>, run: &Run, steps: usize, most: usize) -> Option<usize> {
    if steps == most {
        return None;
    }
    let mut first = None;
    for choice in search.choices(&run.state) {
        let longer = search.take(run, choice);
        search.judge(&longer.state.operations);
        let wrong = if search.is_wrong(&longer) {
            Some(steps + 1)
        } else {
            every_run(search, &longer, steps + 1, first.unwrap_or(most))
        };
        first = wrong.or(first);
    }
    first
}

#[test]
fn equal_states_are_equal() {
    for (text, clients, steps) in [
        ("paxos duel", 1, 6),
        ("paxos duel half-majority", 2, 5),
        ("raft mixed", 2, 4),
        ("raft append half-majority", 2, 4),
        ("two-phase transfers", 2, 4),
        ("two-phase transfers timeout-is-yes", 2, 4),
        ("chain mixed", 1, 4),
    ] {
        let of = small(text, clients, steps);
        let (mut search, start) = Search::new(&of).unwrap();
        let explored = search.explore(start, &Stop::new(), |_| {});
        let silent: &'static Silent = Box::leak(Box::new(Silent(of.system)));
        let all = Exploration { system: silent, ..of.clone() };
        let (mut every, start) = Search::new(&all).unwrap();
        let wrong = every_run(&mut every, &start, 0, steps);
        assert_eq!(explored.found.as_ref().map(|_| explored.steps + 1), wrong, "{text}");
        if wrong.is_none() {
            assert_eq!(histories(&search), histories(&every), "{text}");
        }
    }
}

/// The script player runs all nodes together, with clocks that advance. It comes to the same responses.
#[test]
fn scripts_repeat_runs() {
    for text in ["paxos duel", "raft mixed", "two-phase transfers", "kv levels"] {
        let of = small(text, 2, 6);
        let (mut search, start) = Search::new(&of).unwrap();
        for seed in 0..20 {
            let (mut random, mut run) = (Random::new(seed), start.clone());
            for _ in 0..of.steps {
                let Some(choice) = random.pick(&search.choices(&run.state)).copied() else { break };
                run = search.take(&run, choice);
            }
            let script = Script::read(&search.script(&run, of.steps), algorithms::by_id).unwrap();
            let played = play(&script, true, Shrink::Off);
            assert_eq!(played.idle, Vec::<String>::new(), "{text}, {seed}: {}", played.text());
            let mut ours: Vec<String> = Vec::new();
            for ((client, _), called) in search.nodes.plan.iter().zip(&run.state.operations) {
                if let Some(at) = called.response.checked_sub(1) {
                    let response = match &search.nodes.responses[at as usize] {
                        Response::Ok(value) => value.to_string(),
                        Response::Fail => "failed".to_owned(),
                        Response::Unknown => "unknown".to_owned(),
                    };
                    ours.push(format!("{}: {response}", of.cluster.name(*client)));
                }
            }
            let events = played.steps.iter().flat_map(|step| &step.events);
            let mut theirs: Vec<String> = events.filter(|event| event.starts_with('c')).cloned().collect();
            ours.sort_unstable();
            theirs.sort_unstable();
            let arrived = |event: &String| !event.contains('→');
            theirs.retain(arrived);
            assert_eq!(ours, theirs, "{text}, {seed}: {}", played.text());
        }
    }
}
