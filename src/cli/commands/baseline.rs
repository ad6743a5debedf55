//! `causet baseline`: manages the known violations and findings, so that only new ones fail the gate.

use crate::cli::args::{Configuration, Fields, Global, Reporting};
use crate::cli::notes::note_formatted;
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use crate::config;
use crate::outcome::InputError;
use crate::pipeline::{self, Inputs, OutputFile, Plan};
use crate::report::{self, Look};
use clap::Subcommand;

#[derive(Clone, Debug, Subcommand)]
pub(in crate::cli) enum What {
    /// Create causet-baseline.json with all current violations and findings
    Write(Common),
    /// Remove entries that are fixed; with --accept-new, add new violations and findings
    Update {
        #[command(flatten)]
        common: Common,
        /// Add new violations and findings
        #[arg(long)]
        accept_new: bool,
    },
    /// Remove entries that are fixed
    Prune(Common),
    /// Write the calls of each handler to causet-structure.txt, or accept their changes
    Structure {
        #[command(flatten)]
        common: Common,
        /// Remove the handlers that these traces do not visit
        #[arg(long)]
        prune: bool,
    },
}

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct Common {
    /// Traces and histories to use instead of the inputs in causet.toml
    #[arg(value_name = "INPUT")]
    inputs: Vec<String>,
    #[command(flatten)]
    configuration: Configuration,
    #[command(flatten)]
    fields: Fields,
}

pub(in crate::cli) fn run(what: &What, global: &Global) -> Result<u8, String> {
    let (common, accept) = match what {
        What::Write(common) => (common, true),
        What::Update { common, accept_new } => (common, *accept_new),
        What::Prune(common) => (common, false),
        What::Structure { common, prune } => {
            return Ok(accept_structure(common, *prune, global).unwrap_or_else(|errors| {
                errors.iter().for_each(|error| complain(&error.to_string()));
                exit::USAGE
            }));
        }
    };
    let mut plan = match common.configuration.plan() {
        Ok(plan) => plan,
        Err(errors) => {
            errors.iter().for_each(|error| complain(&error.to_string()));
            return Ok(exit::USAGE);
        }
    };
    common.fields.apply(&mut plan.loaded);
    let path = plan.baseline_path().display().to_string();
    match (what, &plan.baseline) {
        (What::Write(_), Some(_)) => return Err(format!("{path} already exists; use `causet baseline update`")),
        (What::Update { .. } | What::Prune(_), None) => {
            return Err(format!("{path} does not exist; `causet baseline write` creates it"));
        }
        _ => {}
    }
    let inputs = Inputs::new(&common.inputs);
    let report = limits::within(global, emergency, |context| {
        let mut report = plan.run(&inputs, context);
        context.privacy().conceal(&mut report);
        report
    });
    if !pipeline::is_conclusive(&report) {
        report.errors.iter().for_each(|error| complain(&error.to_string()));
        let text = report::by_id("text").map(|text| text.render(&report, &Look::default()));
        note_formatted(&text.unwrap_or_default());
        complain("the baseline is unchanged, because not everything could be checked");
        let code = exit::code(&report, &Reporting::default());
        return Ok(if code == 1 { 3 } else { code });
    }
    let update = pipeline::update_baseline(&plan, &report, accept).map_err(|error| format!("{path}: {error}"))?;
    let (mut text, mut code) = (String::new(), 0);
    if !matches!(what, What::Prune(_)) {
        for entry in &update.new {
            put!(text, "{} {}", if accept { "+" } else { "! new:" }, entry.show());
        }
        if !accept && !update.new.is_empty() {
            put!(text, "fix what is new, or add it with --accept-new");
            code = 1;
        }
    }
    update.gone.iter().for_each(|entry| {
        put!(text, "- {}", entry.show());
    });
    put!(text, "{path}: {} known", update.entries);
    Ok(code.max(print(&text)))
}

fn emergency(_kind: &str, detail: &str) -> u8 {
    complain(detail);
    exit::INCONCLUSIVE
}

fn accept_structure(common: &Common, prunes: bool, global: &Global) -> Result<u8, Vec<InputError>> {
    // `gate --run` needs no configuration either.
    let mut plan = match common.configuration.load() {
        Ok(None) if !common.inputs.is_empty() => Plan::new(
            config::parse(config::FILE_NAME.as_ref(), config::TEMPLATE.to_owned()).map_err(|error| vec![error])?,
        )?,
        _ => common.configuration.plan()?,
    };
    common.fields.apply(&mut plan.loaded);
    let path = plan.structure_path().display().to_string();

    let mut snapshot = plan.structure().map_err(|error| vec![error])?.unwrap_or_default();
    let run = limits::within(global, emergency, |context| plan.count_structure(&common.inputs, context))?;
    let lines = snapshot.accept(&run, prunes);
    let unvisited = snapshot.unvisited(&run);
    if unvisited.len() == snapshot.handlers() {
        complain(&format!("{path} is unchanged, because the traces have no successful request"));
        return Ok(4);
    }
    if let Err(error) = OutputFile::write(&plan.structure_path(), snapshot.to_string().as_bytes()) {
        return Err(vec![InputError { path, position: None, message: error.to_string() }]);
    }

    let mut text = String::new();
    for line in lines {
        put!(text, "{line}");
    }
    if !unvisited.is_empty() {
        put!(text, "not visited, and kept without --prune: {}", unvisited.join(", "));
    }
    put!(text, "{path}: {}", crate::units::counted(snapshot.handlers() as u64, "handler"));
    Ok(print(&text))
}
