//! Parses the command line of the verbs that tests and scripts run many times, without building the arguments of all others,
//! which takes longer than a small check. Help and mistakes are left to the whole parser.

use super::args::Global;
use super::commands::{Cli, Command};
use clap::{ArgMatches, Args, FromArgMatches};
use std::ffi::OsString;

pub(super) fn parse(words: &[OsString]) -> Option<(Cli, ArgMatches)> {
    match words.get(1)?.to_str()? {
        "analyze" => only("analyze", Command::Analyze, words),
        "check" => only("check", Command::Check, words),
        "gate" => only("gate", Command::Gate, words),
        "query" => only("query", Command::Query, words),
        "why" => only("why", Command::Why, words),
        _ => None,
    }
}

fn only<A: Args>(verb: &'static str, command: fn(A) -> Command, words: &[OsString]) -> Option<(Cli, ArgMatches)> {
    let parser =
        Global::augment_args(clap::Command::new("causet")).subcommand(A::augment_args(clap::Command::new(verb)));
    let matches = parser.try_get_matches_from(words).ok()?;
    let arguments = A::from_arg_matches(matches.subcommand_matches(verb)?).ok()?;
    Some((Cli { global: Global::from_arg_matches(&matches).ok()?, command: command(arguments) }, matches))
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[test]
    fn the_result_is_that_of_the_whole_parser() {
        let words = |line: &str| line.split(' ').map(OsString::from).collect::<Vec<_>>();
        for verb in ["analyze a --since -1h", "check a b --model kv", "gate", "query a --by kind", "why a"] {
            let words = words(&format!("causet {verb} -vv --threads 1 --report json"));
            assert_eq!(
                format!("{:?}", parse(&words).map(|(cli, _)| cli)),
                format!("{:?}", Some(Cli::parse_from(&words)))
            );
        }
        assert!(
            ["causet check", "causet check --help", "causet check a -q -v"]
                .iter()
                .all(|line| parse(&words(line)).is_none())
        );
    }
}
