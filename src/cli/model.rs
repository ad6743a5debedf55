//! The options that choose a model: a built-in one, or a program.

use super::args::{Reporting, words};
use super::ids::Ids;
use causet_checkers::history::Value;
use causet_formats::json_value;
use causet_pipeline::CheckOptions;
use causet_platform::external::ModelProgram;
use causet_report::units::duration;
use std::time::Duration;

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct ModelArguments {
    /// Sequential model of the objects (see `causet list models`), or a Python file with a custom model: `initial()`
    /// and `step(state, op)` [default: inferred from the operations]
    #[arg(long, value_name = "ID|FILE.py", value_parser = Ids::Of(&["models"]), hide_possible_values = true)]
    pub model: Option<String>,
    /// Shell command that runs a custom model over the model protocol; `-` speaks the protocol on standard input and
    /// output
    #[arg(long, value_name = "COMMAND", conflicts_with = "model")]
    pub model_command: Option<String>,
    /// Model option, such as initial=0; the value is JSON; repeatable
    #[arg(long, value_name = "NAME=VALUE")]
    model_option: Vec<String>,
    /// Timeout for each response of a custom model [default: 10s]
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    model_timeout: Option<Duration>,
}

impl ModelArguments {
    pub(in crate::cli) fn names_model(&self) -> bool {
        self.model.is_some() || self.model_command.is_some()
    }

    /// Whether any of these options is given.
    pub(in crate::cli) fn is_given(&self) -> bool {
        self.names_model() || !self.model_option.is_empty() || self.model_timeout.is_some()
    }

    /// These options with a model and its options, unless they name a model.
    #[cfg(target_os = "linux")]
    pub(in crate::cli) fn or(&self, model: &str, options: &[String]) -> Self {
        if self.names_model() {
            return self.clone();
        }

        let given: Vec<_> = self.model_option.iter().map(|option| option.split('=').next()).collect();
        let kept = options.iter().filter(|option| !given.contains(&option.split('=').next()));
        Self {
            model: Some(model.to_owned()),
            model_option: kept.chain(&self.model_option).cloned().collect(),
            ..self.clone()
        }
    }

    /// The options as words of a command line.
    pub(in crate::cli) fn words(&self) -> impl Iterator<Item = String> {
        let timeout = self.model_timeout.map(|timeout| format!("{timeout:?}"));
        let single =
            [("model", self.model.clone()), ("model-command", self.model_command.clone()), ("model-timeout", timeout)];
        words(single.into_iter().chain(self.model_option.iter().map(|option| ("model-option", Some(option.clone())))))
    }

    /// The request with the model and its options. What is not given here stays as it is in the request.
    pub(in crate::cli) fn apply(
        &self,
        mut request: CheckOptions,
        reporting: &Reporting,
    ) -> Result<CheckOptions, String> {
        let given: Vec<_> = self.model_option.iter().map(|text| option(text)).collect::<Result<_, _>>()?;
        request.model_options.retain(|(name, _)| given.iter().all(|(own, _)| own != name));
        request.model_options.extend(given);

        let mut program = match (self.model.as_deref(), self.model_command.as_deref()) {
            (Some(path), _) if ModelProgram::is_python(path) => ModelProgram::python(path),
            (_, Some("-")) if reporting.uses_standard_output() => {
                return Err("--model-command - needs standard output; write each report to a file, such as \
                            --report json=report.json"
                    .to_owned());
            }
            (_, Some("-")) => ModelProgram::parent(),
            (_, Some(command)) => ModelProgram::command(command, ""),
            _ if self.model_timeout.is_some() => {
                return Err("--model-timeout is for --model FILE.py and --model-command".to_owned());
            }
            (Some(path), None) if path.contains(['.', '/']) => {
                return Err(format!(
                    "--model {path}: expected an id or a Python file; for other programs, use --model-command"
                ));
            }
            (id, None) => {
                request.model = id.map(str::to_owned).or(request.model);
                return request.validate().map(|()| request);
            }
        };
        program.timeout = self.model_timeout.unwrap_or(program.timeout);
        let request = request.with_program(program);
        request.validate().map(|()| request)
    }
}

impl Reporting {
    fn uses_standard_output(&self) -> bool {
        let has_path = |report: &String| report.split_once('=').is_some_and(|(_, path)| path != "-");
        self.json || self.report.is_empty() || !self.report.iter().all(has_path)
    }
}

pub(super) fn option(text: &str) -> Result<(String, Value), String> {
    let expected = || format!("--model-option {text}: expected NAME=VALUE, such as initial=0");
    let (name, value) = text.split_once('=').ok_or_else(expected)?;
    Ok((name.to_owned(), json_value(value).unwrap_or_else(|| Value::str(value))))
}
