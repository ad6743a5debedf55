//! Stress tests: experiments in which the seed chooses everything.

use super::experiment::{Experiment, FaultChoice, FaultStyle, RARE, swarm};
use super::witness;
use causet_systems::node::{Mutant, Random, System, SystemOption};
use causet_systems::sim::SECOND;
use causet_systems::sim::faults::{self, Fault};

/// The options that make algorithms behave as on real servers. A third of the seeds have all of them, as users do. The others
/// have none, and reach rare bugs sooner.
const OF_REAL_SERVERS: [&str; 6] = ["transfer", "flush", "rows", "colocated", "large-log", "attempt-timeout"];

impl Experiment {
    /// A stress test: the seed chooses the size of the cluster, the load, the workload, the options and many faults.
    /// Every second run has the options and the workload without which the known bug may have no effect.
    pub fn hard(system: &'static dyn System, seed: u64, mutant: Option<&'static Mutant>) -> Self {
        let about = system.about();
        let mut random = Random::stream(seed, "hard");
        let mut kinds = swarm(system, seed);
        for (fault, amount) in kinds.clone() {
            (0..random.below(3)).for_each(|_| kinds.push((fault, amount)));
        }
        // One third of the seeds each: a swarm of faults, ambushes with few other faults, or both.
        let style = random.below(3);
        if style == 1 {
            kinds.truncate(random.below(2) as usize);
        }
        if style > 0
            && random.chance(0.2)
            && about.tolerates.contains(&"membership")
            && let Some(fault) = faults::by_id("membership")
        {
            kinds.push((fault, fault.knob.default));
        }
        let mut rare = Random::stream(seed, "rare faults");
        let others: Vec<&&'static Fault> = faults::ALL
            .iter()
            .filter(|fault| RARE.contains(&fault.entry.id) && about.tolerates.contains(&fault.entry.id))
            .collect();
        if rare.chance(0.3)
            && let Some(fault) = rare.pick(&others)
        {
            kinds.push((**fault, fault.knob.default));
        }
        let options = about.options.iter().filter_map(|option| draw(option, seed)).collect();
        let burst = *random.pick(&[1, 1, 10, 40]).unwrap_or(&1);
        let faults = if style == 0 { FaultStyle::Plain } else { FaultStyle::Ambushes };
        let mut experiment = Self {
            mutant,
            servers: *random.pick(&[3, 3, 4, about.servers]).unwrap_or(&3),
            clients: random.between(2, if burst > 1 { 5 } else { 8 }) as u16,
            // Many concurrent operations are expensive for the checker too.
            operations: random.between(100, 500) / if burst > 1 { 3 } else { 1 },
            burst,
            keys: random.between(1, 3),
            workload: random.pick(about.workloads).unwrap_or(&about.workloads[0]),
            active_ns: random.between(2, 10) * SECOND / 2,
            faults: FaultChoice::Drawn(kinds, faults),
            options,
            ..Self::new(system, seed)
        };
        if let Some(mutant) = mutant
            && seed.is_multiple_of(2)
        {
            let needed = witness::options(mutant);
            experiment.options.retain(|(name, _)| needed.iter().all(|(other, _)| other != name));
            experiment.options.extend(needed);
            experiment.workload = witness::workload(mutant).unwrap_or(experiment.workload);
        }
        let mut random = Random::stream(seed, "dense style");
        if random.chance(0.3) { experiment.dense(&mut random) } else { experiment }
    }

    /// Replaces the faults by many short ones, and uses bursts of operations, so that some operations are concurrent.
    fn dense(self, random: &mut Random) -> Self {
        Self {
            clients: random.between(4, 10) as u16,
            operations: random.between(200, 500),
            burst: *random.pick(&[1, 10, 10, 40]).unwrap_or(&1),
            keys: random.between(2, 5),
            active_ns: random.between(4, 8) * SECOND / 2,
            faults: FaultChoice::Drawn(Vec::new(), FaultStyle::Dense),
            ..self
        }
    }
}

/// The name and the value of an option, unless a seed keeps its default. Each option has random numbers of its own, so that a
/// new one changes no other choice of a seed.
fn draw(option: &SystemOption, seed: u64) -> Option<(String, String)> {
    let mut random = Random::stream(seed, option.name);
    let value = random.pick(option.tries)?;

    let is_drawn = if OF_REAL_SERVERS.contains(&option.name) {
        Random::stream(seed, "like real servers").below(3) == 0
    } else {
        random.chance(0.6)
    };
    is_drawn.then(|| (option.name.to_owned(), (*value).to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_systems::algorithms;

    #[test]
    fn each_option_of_real_servers_has_values_to_draw() {
        for name in OF_REAL_SERVERS {
            let mut options = algorithms::ALL.iter().flat_map(|system| system.about().options);
            assert!(options.any(|option| option.name == name && !option.tries.is_empty()), "{name}");
        }
    }
}
