//! `causet list REGISTRY`: lists the entries of a registry.

use crate::cli::output::print;
use crate::cli::registries;
use causet_render::SCHEMA_VERSION;
use clap::ValueEnum;
use clap::builder::PossibleValuesParser;
use serde_json::json;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet list
  causet list models
  causet list detectors --json")]
pub(in crate::cli) struct Arguments {
    /// What to list [default: the registries themselves]
    #[arg(value_name = "REGISTRY", value_parser = PossibleValuesParser::new(registries::ALL.map(|registry| registry.id)))]
    registry: Option<String>,
    /// Output format
    #[arg(long, value_enum, default_value_t = How::Text, value_name = "FORMAT", requires = "registry")]
    report: How,
    /// Short for --report json
    #[arg(long, conflicts_with = "report", requires = "registry")]
    json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum How {
    Text,
    Json,
}

pub(in crate::cli) fn run(args: &Arguments) -> Result<u8, String> {
    let Some(id) = &args.registry else {
        let lines =
            registries::ALL.map(|registry| format!("causet list {:<10}  # {}\n", registry.id, registry.summary));
        return Ok(print(&lines.concat()));
    };

    let found = registries::ALL.into_iter().find(|registry| registry.id == id);
    let registry = found.ok_or_else(|| format!("no registry `{id}`"))?;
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
