//! What the paths on the command line are for. Before a subcommand starts, no file that it will write may be one that it reads, or
//! have recorded data.
//!
//! The arguments are found in the parsed command line, so no subcommand has a guard of its own, and none can lack one.

use causet_formats::input::{self, IgnoreRules, InputPlace, is_backend};
use causet_gate::{baseline, config};
use causet_pipeline::{OutputKind, writable_format};
use causet_report::outcome::Expectation;
use clap::ArgMatches;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// What a subcommand does with the value of an argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    /// It reads the files of this path or glob.
    Inputs,
    /// It reads or runs this file.
    Reads,
    /// It keeps files in this directory, and has a ledger or stamps by which it replaces only its own.
    Directory,
    Report,
    Witness,
    Conversion,
    AppendedSpans,
}

/// By the id of an argument, which is the name of its field. A test demands a role for each argument that takes a path.
fn role(subcommand: &str, id: &str) -> Option<Role> {
    Some(match id {
        "report" => Role::Report,
        "witness" => Role::Witness,
        "to" if subcommand == "convert" => Role::Conversion,
        "traces" if subcommand == "serve" => Role::AppendedSpans,
        "traces" | "histories" if subcommand == "init" => Role::Inputs,
        "inputs" | "reference" | "schema" | "folder" => Role::Inputs,
        "bin" | "config" | "from" | "model" | "nodes_file" | "replay" | "secret_file" | "system" | "token_file"
        | "what" => Role::Reads,
        "tls_cert" | "tls_client_ca" | "tls_key" | "tls_peer_ca" | "tls_peer_cert" | "tls_peer_key" => Role::Reads,
        "data" | "files" | "out" | "store" | "truth" => Role::Directory,
        _ => return None,
    })
}

/// A value of an argument that has a role.
struct Argument<'a> {
    role: Role,
    value: &'a OsStr,
}

impl Argument<'_> {
    /// What it writes, and where. An unknown format is reported by its subcommand.
    fn output(&self) -> Option<(OutputKind, PathBuf)> {
        match self.role {
            Role::Report => Some((OutputKind::Report, format_and_path(self.value.to_str()?).1?)),
            Role::Conversion => {
                let (format, path) = format_and_path(self.value.to_str()?);
                Some((OutputKind::Converted(writable_format(format).ok()?), path?))
            }
            Role::Witness => Some((OutputKind::Witness, self.value.into())),
            Role::AppendedSpans => Some((OutputKind::AppendedSpans, self.value.into())),
            Role::Inputs | Role::Reads | Role::Directory => None,
        }
    }
}

/// The parts of `FORMAT[=PATH]`. Without a path, it means standard output.
pub(super) fn format_and_path(text: &str) -> (&str, Option<PathBuf>) {
    let (id, path) = text.split_once('=').unwrap_or((text, "-"));
    (id, (path != "-").then(|| PathBuf::from(path)))
}

/// Checks all output files of a command line.
pub(super) fn check_outputs(matches: &ArgMatches) -> Result<(), String> {
    let mut arguments = Vec::new();
    for (subcommand, matches) in std::iter::successors(matches.subcommand(), |(_, matches)| matches.subcommand()) {
        for id in matches.ids().map(clap::Id::as_str) {
            let Some(role) = role(subcommand, id) else { continue };
            let values = matches.try_get_raw(id).ok().flatten().into_iter().flatten();
            arguments.extend(values.map(|value| Argument { role, value }));
        }
    }

    for (kind, path) in arguments.iter().filter_map(Argument::output) {
        check(kind, &path, || places_of(&arguments))?;
    }
    Ok(())
}

/// Checks one output file.
pub(super) fn check(kind: OutputKind, path: &Path, inputs: impl FnOnce() -> Vec<InputPlace>) -> Result<(), String> {
    let what = match kind {
        OutputKind::Report => "a report would overwrite data",
        OutputKind::Witness => "--witness would overwrite data",
        OutputKind::Converted(_) => "the conversion would overwrite data",
        OutputKind::AppendedSpans => "--traces would corrupt data",
    };
    kind.check(path, inputs).map_err(|loss| format!("{what}: {loss}; choose another file"))
}

/// All files that a command may read, with the configuration and the files beside it.
fn places_of(arguments: &[Argument<'_>]) -> Vec<InputPlace> {
    let with_role = |role: Role| arguments.iter().filter(move |argument| argument.role == role);
    let named = |path: PathBuf| InputPlace::File { path, named: true, goes_on: false };

    // Standard input and backends can be read only by the subcommand.
    let mut paths = Vec::from_iter(with_role(Role::Inputs).map(|input| input.value.to_string_lossy().into_owned()));
    paths.retain(|path| path != "-" && !is_backend(path));
    let (mut places, _) = input::expand(&paths, &IgnoreRules::default(), &|| true);
    places.push(InputPlace::Stdin);

    let nearest = std::env::current_dir().ok().and_then(|folder| config::find(&folder));
    for file in with_role(Role::Reads).map(|file| PathBuf::from(file.value)).chain(nearest) {
        if file.extension().is_some_and(|extension| extension == "toml") {
            places.extend([baseline::FILE_NAME, Expectation::STRUCTURE].map(|name| named(file.with_file_name(name))));
        }
        places.push(named(file));
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::commands::Cli;
    use clap::{Arg, Command, CommandFactory};
    use std::any::TypeId;

    fn takes_path(argument: &Arg) -> bool {
        let mut names = argument.get_value_names().into_iter().flatten();
        argument.get_value_parser().type_id() == TypeId::of::<PathBuf>()
            || names.any(|name| ["PATH", "FILE", "DIR", "INPUT"].iter().any(|word| name.contains(word)))
    }

    /// Each argument that takes a path, with the words of its subcommand.
    fn path_arguments(command: &Command, words: &str) -> Vec<(String, Arg)> {
        let own = command.get_arguments().filter(|argument| takes_path(argument));
        let mut all = Vec::from_iter(own.map(|argument| (words.to_owned(), argument.clone())));
        for subcommand in command.get_subcommands() {
            all.extend(path_arguments(subcommand, &format!("{words} {}", subcommand.get_name())));
        }
        all
    }

    #[test]
    fn each_path_has_a_role_and_no_output_replaces_a_history() {
        let history = "testdata/cli/input/register.jsonl";
        let mut outputs = 0;
        for (words, argument) in path_arguments(&Cli::command(), "causet") {
            let id = argument.get_id().as_str();
            let subcommand = words.rsplit(' ').next().unwrap();
            let role =
                role(subcommand, id).unwrap_or_else(|| panic!("`{id}` of `{words}` takes a path; give it a role"));

            let names = format!("{:?}", argument.get_value_names());
            assert!(role != Role::Directory || names.contains("DIR"), "`{id}` of `{words}` is no directory");
            let value = match role {
                Role::Inputs | Role::Reads | Role::Directory => {
                    let help = argument.get_help().map(ToString::to_string).unwrap_or_default();
                    let writes = ["Write ", "Append ", "Save "].iter().any(|verb| help.starts_with(verb));
                    assert!(!writes, "`{id}` of `{words}` is an output");
                    continue;
                }
                Role::Report => format!("json={history}"),
                Role::Conversion => format!("parquet={history}"),
                Role::Witness | Role::AppendedSpans => history.to_owned(),
            };

            // The other arguments are missing, which the guard does not mind.
            let line = format!("{words} --{}={value}", argument.get_long().unwrap());
            let matches = Cli::command().ignore_errors(true).get_matches_from(line.split(' '));
            let refusal = check_outputs(&matches).expect_err(&line);
            assert!(refusal.contains("has recorded data"), "{line}: {refusal}");
            outputs += 1;
        }
        assert!(outputs > 10, "{outputs}");
    }
}
