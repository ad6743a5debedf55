//! `causet explain ID`: the documentation of any registry entry.

use super::Cli;
use crate::cli::ids::Ids;
use crate::cli::output::print;
use crate::cli::registries::{self, Page};
use crate::outcome::RaceKind;
use crate::registry::no_such;
use clap::CommandFactory;

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// Id of a format, model, property, system, mutant, fault, detector, rule set, report or topic; or `gate` or
    /// `collect`. If several entries have the id: systems/kv, zab/no-dedup
    #[arg(value_name = "ID", value_parser = Ids::Of(&[]), hide_possible_values = true)]
    id: String,
}

pub(in crate::cli) fn run(args: &Arguments) -> Result<u8, String> {
    match &*args.id {
        "gate" => return Ok(print(crate::gate::DOCUMENTATION)),
        #[cfg(feature = "collect")]
        "collect" => return Ok(print(crate::collect::DOCUMENTATION)),
        id if RaceKind::ALL.iter().any(|kind| kind.id() == id) => return run(&Arguments { id: "races".to_owned() }),
        _ => {}
    }
    let entries = entries();
    let found: Vec<&(String, Page)> =
        entries.iter().filter(|(path, page)| page.id == args.id || *path == args.id).collect();
    let Some(((_, page), others)) = found.split_first() else {
        let id = &args.id;
        return Err(match Cli::command().find_subcommand(id) {
            Some(_) => format!("`{id}` is a command: see `causet {id} --help`"),
            None => format!("{} (see `causet list`)", no_such("entry", id, entries.iter().map(|(_, page)| page.id))),
        });
    };
    // Further pages would push the first off the screen.
    let mut text = page.text.clone();
    if !others.is_empty() {
        put!(text, "\n## Also named `{}`\n", page.id);
        for (path, other) in others {
            put!(text, "- `causet explain {path}`: {}", other.summary);
        }
    }
    Ok(print(&text))
}

/// All entries in the order of the registries, each with a path that no other has: `models/kv`, or `raft/no-dedup`.
fn entries() -> Vec<(String, Page)> {
    let of = |registry: &registries::Registry| {
        let id = registry.id;
        (registry.pages)().into_iter().map(move |page| match page.path() {
            path if path == page.id => (format!("{id}/{path}"), page),
            path => (path, page),
        })
    };
    registries::ALL.iter().flat_map(of).collect()
}
