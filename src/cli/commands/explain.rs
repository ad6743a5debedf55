//! `causet explain ID`: the documentation of any registry entry, and the meaning of any id in a report.

use super::Cli;
use crate::cli::definitions::{self, Definition};
use crate::cli::ids::Ids;
use crate::cli::output::print;
use crate::cli::registries::{self, Page};
use causet_checkers::{no_such, properties};
use causet_render::OWN_RULES;
use causet_report::outcome::Doubt;
use clap::CommandFactory;

#[derive(Clone, Debug, clap::Args)]
#[command(arg_required_else_help = true)]
#[command(before_help = "Examples:
  causet explain concepts      # the terms that reports use
  causet explain stale-read    # an id from a report
  causet explain kv            # a model, with its operations
  causet explain causet.toml   # every key of the configuration
  causet list topics           # the pages that it can print")]
pub(in crate::cli) struct Arguments {
    /// A term, an id from a report, or an id from `causet list`. Qualify an ambiguous id: systems/kv, zab/no-dedup
    #[arg(value_name = "ID", value_parser = Ids::Of(&[]), hide_possible_values = true)]
    id: String,
}

pub(in crate::cli) fn run(args: &Arguments) -> Result<u8, String> {
    match &*args.id {
        "gate" => return Ok(print(causet_gate::DOCUMENTATION)),
        #[cfg(feature = "collect")]
        "collect" => return Ok(print(causet_collect::DOCUMENTATION)),

        _ => {}
    }
    let entries = entries();
    let is_finding = args.id.strip_prefix("F-").is_some_and(|number| number.parse::<u64>().is_ok());
    let definitions = definitions::of(&match &args.id {
        _ if is_finding => "F-1".to_owned(),
        stand_in if stand_in.starts_with('‹') => "‹1›".to_owned(),
        id => id.replace(' ', "-"),
    });
    let named = |id: &str| Vec::from_iter(entries.iter().filter(|(path, page)| page.id == id || path == id));
    let mut found = named(&args.id);
    if let Some(property) = properties::find(&args.id).filter(|_| found.is_empty() && definitions.is_empty()) {
        found = named(property.id);
    }
    let Some(((_, page), others)) = found.split_first() else {
        let rows =
            own_rule(&args.id).into_iter().chain(doubt(&args.id)).chain(definitions.iter().map(Definition::text));
        let rows = rows.collect::<Vec<_>>().join("\n");
        let command = format!("`{0}` is a command: see `causet {0} --help`", args.id);
        return match Cli::command().find_subcommand(&args.id) {
            Some(_) if definitions.iter().any(Definition::is_in_glossary) => Ok(print(&format!("{command}\n\n{rows}"))),
            Some(_) => Err(command),
            None if rows.is_empty() => {
                invariant(&args.id).map(|text| print(&text)).ok_or_else(|| unknown(&args.id, &entries))
            }
            None => Ok(print(&rows)),
        };
    };
    // Further pages would push the first off the screen.
    let mut text = page.text.clone();
    if !others.is_empty() {
        put!(text, "\n## Also named `{}`\n", page.id);
        for (path, other) in others {
            put!(text, "- `causet explain {path}`: {}", other.summary);
        }
    }
    for definition in definitions.iter().filter(|definition| definition.is_in_glossary()) {
        text += &format!("\n#{}", definition.text());
    }
    Ok(print(&text))
}

/// What a rule of the reports for CI means, if no registry has it.
fn own_rule(id: &str) -> Option<String> {
    let rule = OWN_RULES.iter().find(|rule| rule.id == id)?;
    Some(format!("# `{id}` (rule in reports for CI)\n\n- what holds if it passes: {}\n\n{}\n", rule.summary, rule.help))
}

/// What a doubt means, and what answers it.
fn doubt(id: &str) -> Option<String> {
    let doubt = Doubt::find(id)?;
    let effect = match doubt.answer() {
        Some(answer) => format!("If the verdict depends on that, it is unknown; {answer}."),
        None => "That is a limit of such recordings, and does not change the verdict.".to_owned(),
    };
    Some(format!("# `{id}` (doubt)\n\n{} {effect}\n", doubt.sentence()))
}

/// What an invariant means in each system that has it.
fn invariant(id: &str) -> Option<String> {
    let mut meanings = String::new();
    for system in causet_systems::algorithms::ALL.iter().map(|system| system.about()) {
        for (_, meaning) in system.invariants.iter().filter(|(name, _)| *name == id) {
            put!(meanings, "- in `{}`: {meaning}", system.entry.id);
        }
    }
    (!meanings.is_empty()).then(|| format!("# `{id}` (invariant)\n\n{meanings}"))
}

fn unknown(id: &str, entries: &[(String, Page)]) -> String {
    let glossary = definitions::all().into_iter().filter(Definition::is_in_glossary);
    let known: Vec<&str> = entries.iter().map(|(_, page)| page.id).chain(glossary.flat_map(|row| row.ids())).collect();
    format!("{} (`causet list` shows what has an entry)", no_such("entry", id, known.iter().copied()))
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
