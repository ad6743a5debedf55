//! This project's Raft beside the `raft` crate (tikv/raft-rs): the same seeds, network, disks, clients, faults and checks.
//!
//!     cargo bench --bench peers                   # 20 seeds for each fault
//!     cargo bench --bench peers -- --seeds 100 --only crash

mod raft_rs;

use causet_checkers::budget::Stop;
use causet_lab::{Experiment, FaultChoice, Performance, measure};
use causet_systems::algorithms::common::TOLERATED;
use causet_systems::algorithms::raft;
use causet_systems::node::System;
use causet_systems::sim::faults::{self, Fault};

static SYSTEMS: [&dyn System; 2] = [&raft::SYSTEM, &raft_rs::SYSTEM];

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    if !arguments.iter().any(|argument| argument == "--bench") {
        return;
    }
    let value = |name: &str| arguments.iter().skip_while(|argument| *argument != name).nth(1);
    let only = value("--only");
    let seeds = value("--seeds").map_or(20, |seeds| seeds.parse().expect("--seeds needs a number"));
    // The crate draws random numbers of its own; the results must not depend on them.
    assert_eq!(performance(SYSTEMS[1], None, 1), performance(SYSTEMS[1], None, 1), "the same seed gives the same run");
    println!("| fault | system | seeds | with a violation | unavailable, ms | p99, ms | time to catch up, ms |");
    println!("|---|---|---|---|---|---|---|");
    // Which messages are large depends on their encoding, which differs.
    let fair = |fault: &&&Fault| fault.entry.id != "drop-large" && TOLERATED.contains(&fault.entry.id);
    for fault in std::iter::once(None).chain(faults::ALL.iter().filter(fair).map(|fault| Some(*fault))) {
        let name = fault.map_or("none", |fault| fault.entry.id);
        if only.is_some_and(|only| only != name) {
            continue;
        }
        for system in SYSTEMS {
            let of = performance(system, fault, seeds);
            let time = |ns: Option<u64>| ns.map_or_else(|| "–".to_owned(), |ns| format!("{:.1}", ns as f64 / 1e6));
            println!(
                "| {name} | {} | {} | {} | {} | {} | {} |",
                system.about().entry.id,
                of.seeds,
                of.failed,
                time(of.outage_ns),
                time(of.p99_ns),
                time(of.caught_up_ns)
            );
        }
    }
}

/// Measures a system under a kind of fault.
fn performance(system: &'static dyn System, fault: Option<&'static Fault>, seeds: u64) -> Performance {
    let kinds: Vec<_> = fault.map(|fault| (fault, fault.knob.default)).into_iter().collect();
    let of = |seed| {
        // Notes of this project's Raft can trigger faults. Those of the crate can't, so its faults begin at fixed times.
        let planned = Experiment { faults: FaultChoice::Kinds(kinds.clone()), ..Experiment::new(SYSTEMS[1], seed) };
        let faults = FaultChoice::Windows(planned.schedule(), false);
        Experiment { faults, ..Experiment::new(system, seed) }
    };
    measure(of, 1..=seeds, &Stop::new())
}
