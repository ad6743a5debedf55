//! `causet generate`: man page, shell completions and JSON Schemas.

use super::Cli;
use crate::cli::exit;
use crate::cli::output::{complain, print};
use clap::{CommandFactory, Subcommand};
use clap_complete::Shell;

#[derive(Clone, Debug, Subcommand)]
pub(in crate::cli) enum What {
    /// Print the man page
    #[command(before_help = "Examples:
  causet generate man > causet.1")]
    Man,
    /// Print completions for a shell
    #[command(before_help = "Examples:
  causet generate completions bash > causet.bash")]
    Completions { shell: Shell },
    /// Print the JSON Schema of the JSON report
    #[command(before_help = "Examples:
  causet generate schema > report.schema.json")]
    Schema,
    /// Print the JSON Schema of causet.toml, for editors
    #[command(before_help = "Examples:
  causet generate config-schema > causet.schema.json")]
    ConfigSchema,
}

pub(in crate::cli) fn run(what: &What) -> u8 {
    let mut bytes = Vec::new();
    match what {
        What::Man => {
            if let Err(error) = clap_mangen::Man::new(Cli::command()).render(&mut bytes) {
                complain(&error.to_string());
                return exit::BUG;
            }
        }
        What::Completions { shell } => {
            clap_complete::generate(*shell, &mut Cli::command(), "causet", &mut bytes);
        }
        What::ConfigSchema => bytes.extend_from_slice(causet_gate::config::SCHEMA.as_bytes()),
        What::Schema => bytes.extend_from_slice(causet_render::schema().as_bytes()),
    }
    print(&String::from_utf8_lossy(&bytes))
}
