//! `causet list REGISTRY`: lists the entries of a registry.

use crate::cli::output::print;
use crate::cli::registries;
use causet_render::SCHEMA_VERSION;
use clap::ValueEnum;
use clap::builder::PossibleValuesParser;
use serde_json::json;

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// What to list
    #[arg(value_name = "REGISTRY", value_parser = PossibleValuesParser::new(registries::ALL.map(|registry| registry.id)))]
    registry: String,
    /// Output format
    #[arg(long, value_enum, default_value_t = How::Text, value_name = "FORMAT")]
    report: How,
    /// Short for --report json
    #[arg(long, conflicts_with = "report")]
    json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum How {
    Text,
    Json,
}

pub(in crate::cli) fn run(args: &Arguments) -> Result<u8, String> {
    let found = registries::ALL.into_iter().find(|registry| registry.id == args.registry);
    let registry = found.ok_or_else(|| format!("no registry `{}`", args.registry))?;
    let pages = (registry.pages)();
    let format = if args.json { How::Json } else { args.report };
    Ok(match format {
        How::Text => {
            let width = pages.iter().map(|page| page.path().len()).max().unwrap_or(0);
            let bold = anstyle::Style::new().bold();
            let mut text = String::new();
            for page in &pages {
                put!(text, "{bold}{:width$}{bold:#}  {}", page.path(), page.summary);
            }
            print(&text)
        }
        How::Json => {
            let entry = |page: &registries::Page| {
                let mut entry = json!({"id": page.id, "summary": page.summary});
                page.more.iter().for_each(|(name, text)| entry[*name] = json!(text));
                entry
            };
            let entries: Vec<_> = pages.iter().map(entry).collect();
            let object = json!({"schema_version": SCHEMA_VERSION, "registry": registry.id, "entries": entries});
            print(&format!("{object:#}\n"))
        }
    })
}
