//! `causet mutants`: which check finds which known bug, and how fast.

use super::simulate::system;
use crate::cli::args::{Global, Reporting};
use crate::cli::ids::Ids;
use crate::cli::limits;
use causet_checkers::no_such;
use causet_pipeline as pipeline;
use causet_systems::algorithms;
use causet_systems::node::{Mutant, System};

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet mutants
  causet mutants raft --mutant local-read
  causet mutants raft --seeds 2000 --timeout 10m")]
pub(in crate::cli) struct Arguments {
    /// Only this system
    #[arg(value_name = "SYSTEM", value_parser = Ids::Of(&["systems"]), hide_possible_values = true)]
    system: Option<String>,
    /// Only this seeded bug; repeatable
    #[arg(long, value_name = "ID", value_parser = Ids::Of(&["mutants"]), hide_possible_values = true)]
    mutant: Vec<String>,
    /// Maximum number of seeds for each bug
    #[arg(long, default_value_t = 400, value_name = "N")]
    seeds: u64,
    #[command(flatten)]
    reporting: Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("mutants", &args.reporting, global, |context, _| {
        Ok(pipeline::kill_mutants(&chosen(args)?, args.seeds, context))
    })
}

fn chosen(args: &Arguments) -> Result<Vec<(&'static dyn System, &'static Mutant)>, String> {
    let systems = match &args.system {
        Some(id) => vec![system(id)?],
        None => algorithms::ALL.to_vec(),
    };
    let all = systems.iter().flat_map(|system| system.about().mutants.iter().map(|mutant| (*system, *mutant)));
    let mut all: Vec<_> = all.collect();
    for id in &args.mutant {
        if all.iter().all(|(_, mutant)| mutant.id != id) {
            return Err(no_such("seeded bug", id, all.iter().map(|(_, mutant)| mutant.id)));
        }
    }
    all.retain(|(_, mutant)| args.mutant.is_empty() || args.mutant.iter().any(|id| id == mutant.id));
    Ok(all)
}
