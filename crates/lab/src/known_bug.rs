//! What a run of real servers needs to show a known bug, as far as its witness tells.

use super::files::{is_run_file, read_run_file};
use super::script::{Line, Script, ScriptCommand};
use causet_systems::algorithms;
use causet_systems::node::Mutant;

/// The warning for a run that has not found the bug that it had enabled.
pub fn missed_bug_hint(system: &str, mutant: &Mutant) -> String {
    let (mut faults, mut options, mut beyond) = (Vec::new(), Vec::new(), None);
    let mut holds_writes = false;
    if is_run_file(mutant.witness) {
        options = read_run_file(mutant.witness, algorithms::by_id).map(|run| run.options).unwrap_or_default();
    } else if let Ok(script) = Script::read(mutant.witness, algorithms::by_id) {
        for line in &script.lines {
            let Line::Do { command, .. } = line else { continue };
            match command {
                ScriptCommand::Crash(_) => faults.push("crash"),
                ScriptCommand::Drop { .. } => faults.push("partition"),
                ScriptCommand::Flush(nodes) if !nodes.is_empty() => faults.extend(["partition", "delay"]),
                ScriptCommand::Deliver { .. } | ScriptCommand::Again { .. } => faults.push("delay"),
                ScriptCommand::Hold(_) => holds_writes = true,
                ScriptCommand::Wipe(_) | ScriptCommand::Rot(_) => beyond = Some("a disk"),
                ScriptCommand::Wait { nodes, .. } if !nodes.is_empty() => beyond = Some("a clock"),
                _ => {}
            }
        }
        options = script.options;
    }
    let tolerated = algorithms::by_id(system).map_or(&[][..], |system| system.about().tolerates);
    faults.retain(|fault| tolerated.contains(fault));
    // A write that is held back and then lost in a crash is one that was not synced.
    if holds_writes && faults.contains(&"crash") {
        faults = vec!["power-loss"];
    } else if holds_writes {
        beyond = beyond.or(Some("a disk"));
    }
    faults.sort_unstable();
    faults.dedup();
    let faults = if faults.is_empty() { "all".to_owned() } else { faults.join(",") };
    let options: String = options.iter().map(|(name, value)| format!(" --option {name}={value}")).collect();
    let beyond =
        beyond.map(|what| format!("; its witness also has a fault of {what}, which only the simulator injects"));
    format!(
        "the seeded bug {id} was enabled, but did not show; try `--faults {faults}{options}` and a longer --duration, or \
         `causet simulate {system} --mutant {id}{options}`{}",
        beyond.unwrap_or_default(),
        id = mutant.id
    )
}
