//! `causet config show`: the configuration with all defaults.

use crate::cli::args::Configuration;
use crate::cli::exit;
use crate::cli::output::{complain, print};
use crate::config::{Analyze, Check, Config, Loaded};
use crate::pipeline::{self, Plan};
use clap::Subcommand;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Subcommand)]
pub(in crate::cli) enum What {
    /// Check the configuration and print it with all defaults
    Show {
        #[command(flatten)]
        configuration: Configuration,
    },
}

pub(in crate::cli) fn run(what: &What) -> Result<u8, String> {
    let What::Show { configuration } = what;
    let (origin, config, loaded) = match configuration.load().map_err(|error| error.to_string())? {
        None => {
            let config =
                Config { checks: vec![Check::default()], analyze: Some(Analyze::default()), ..Config::default() };
            ("no causet.toml here or above; these are the defaults".to_owned(), config, Loaded::default())
        }
        Some(loaded) => {
            let (path, config) = (loaded.path.display().to_string(), loaded.config.clone());
            if let Err(errors) = Plan::new(loaded.clone())
                && loaded.asks_for_verdict()
            {
                errors.iter().for_each(|error| complain(&error.to_string()));
                return Ok(exit::USAGE);
            }
            (path, config, loaded)
        }
    };
    Ok(match toml::to_string_pretty(&pipeline::with_defaults(config)) {
        Ok(text) => print(&format!("# {origin}\n{}", with_later_keys(&text, &loaded))),
        Err(error) => {
            complain(&format!("the configuration can't be written: {error}"));
            exit::BUG
        }
    })
}

/// Adds the `object` of each suppression.
fn with_objects(text: &str, loaded: &Loaded) -> String {
    let objects = loaded.suppressed_objects.iter().chain([&None]).map(|object| BTreeMap::from([("object", object)]));
    let parts = text.split_inclusive("[[suppress]]\n").zip(objects);
    parts.map(|(part, object)| part.to_owned() + &toml::to_string(&object).unwrap_or_default()).collect()
}

/// Adds what [`Config`] has no field for.
fn with_later_keys(text: &str, loaded: &Loaded) -> String {
    const CHECK: &str = "[[check]]\n";
    let text = with_objects(text, loaded);
    let mut parts = text.split(CHECK);
    let setting = toml::to_string(&BTreeMap::from([("unknown-fields", loaded.unknown_fields)])).unwrap_or_default();
    let first = setting + parts.next().unwrap_or_default();
    let check = |(at, rest): (usize, &str)| {
        let later = loaded.later.get(at).and_then(|later| toml::to_string(later).ok()).unwrap_or_default();
        format!("{CHECK}{later}{rest}")
    };
    let mappings = [loaded.history.to_toml(), loaded.spans.to_toml(), loaded.private.to_toml()].into_iter();
    let mappings = mappings.chain(loaded.races.as_ref().map(|races| races.to_toml())).chain(loaded.run.to_toml());
    let mappings = mappings.filter(|section| !section.is_empty()).map(|section| format!("\n{section}"));
    std::iter::once(first).chain(parts.enumerate().map(check)).chain(mappings).collect()
}
