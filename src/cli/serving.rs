//! The arguments that `view` and `mcp` share.

use super::args::{self, Global};
use causet_formats::KeyMode;
use causet_gate::config::Loaded;
use causet_pipeline::plan::ignore_rules;
use causet_pipeline::{Context, Inputs};

/// The help for the inputs of a server, which can't read standard input again.
pub(super) const INPUTS: &str = "Files, directories, archives, globs, or backends: jaeger+URL, tempo+URL, zipkin+URL";

/// What a server reads, and how.
pub(super) struct Served {
    pub inputs: Inputs,
    pub configuration: Loaded,
}

impl Served {
    /// Any mistake in the configuration is an error, because the file may say what is private.
    pub(super) fn new(inputs: &args::Inputs, configuration: &args::Configuration) -> Result<Self, String> {
        let loaded = configuration.load().map_err(|error| error.to_string())?;
        let mut inputs = inputs.inputs(KeyMode::Auto)?;
        if let Some(loaded) = &loaded {
            let ignored = ignore_rules(loaded)
                .map_err(|errors| errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))?;
            inputs.ignore = inputs.ignore.and(&ignored);
        }

        Ok(Self { inputs, configuration: loaded.unwrap_or_default() })
    }

    pub(super) fn context(&self, context: &Context, global: &Global) -> Context {
        context
            .clone()
            .configured(&self.configuration)
            .with_reading(|reading| global.set_input_limits(&mut reading.limits))
    }
}
