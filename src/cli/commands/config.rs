//! `causet config show`: the configuration with all defaults.

use crate::cli::args::Configuration;
use crate::cli::exit;
use crate::cli::output::{complain, print};
use causet_gate::config::{Analyze, Check, Config};
use causet_pipeline::plan::{Plan, with_defaults};
use clap::Subcommand;

#[derive(Clone, Debug, Subcommand)]
pub(in crate::cli) enum What {
    /// Validate the configuration and print it with all defaults
    #[command(before_help = "Examples:
  causet config show
  causet config show --config ci/causet.toml")]
    Show {
        #[command(flatten)]
        configuration: Configuration,
    },
}

pub(in crate::cli) fn run(what: &What) -> Result<u8, String> {
    let What::Show { configuration } = what;
    let (origin, config) = match configuration.load().map_err(|error| error.to_string())? {
        None => {
            let config =
                Config { checks: vec![Check::default()], analyze: Some(Analyze::default()), ..Config::default() };
            ("no causet.toml here or above; these are the defaults".to_owned(), config)
        }
        Some(loaded) => {
            let (path, config) = (loaded.path.display().to_string(), loaded.config.clone());
            if let Err(errors) = Plan::new(loaded.clone())
                && loaded.asks_for_verdict()
            {
                errors.iter().for_each(|error| complain(&error.to_string()));
                return Ok(exit::USAGE);
            }
            (path, config)
        }
    };
    Ok(match toml::to_string_pretty(&with_defaults(config)) {
        Ok(text) => print(&format!("# {origin}\n{text}")),
        Err(error) => {
            complain(&format!("the configuration can't be written: {error}"));
            exit::BUG
        }
    })
}
