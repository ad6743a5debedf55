//! `[collect]` in causet.toml: options of `causet collect` that need not be repeated on the command line.
//!
//! The section has the names and values of the options. They are put before those of the command line and parsed with them,
//! so that each option is defined once. An option on the command line replaces the setting of the same name.

use super::Arguments;
use crate::cli::commands::{Cli, Command};
use causet_checkers::suggest;
use causet_gate::config::Loaded;
use clap::{Arg, CommandFactory, FromArgMatches};
use std::ffi::OsString;
use toml::{Spanned, Value};

/// The options that can be settings: those of the verb alone, but not those that choose the file, nor a shorthand.
fn options() -> Vec<Arg> {
    let command = Cli::command();
    let command = command.find_subcommand("collect").expect("the verb exists");
    let is_setting = |option: &&Arg| !matches!(option.get_long(), Some("config" | "no-config" | "json"));
    command.get_arguments().filter(is_setting).cloned().collect()
}

/// Stored files may have these keys. Each comes with the option that it sets.
const EARLIER_KEYS: [(&str, &str); 4] =
    [("check", "property"), ("own-address", "id"), ("peers", "cluster"), ("token-file", "secret-file")];

/// The keys that set an option; the first is its name.
fn names(option: &Arg) -> Vec<&str> {
    let name = option.get_long();
    let earlier = EARLIER_KEYS.iter().filter(|(_, current)| Some(*current) == name).map(|(earlier, _)| *earlier);
    name.into_iter().chain(earlier).collect()
}

/// The values of a setting, as text.
fn texts(value: &Value) -> Option<Vec<String>> {
    match value {
        Value::String(text) => Some(vec![text.clone()]),
        Value::Integer(_) | Value::Float(_) => Some(vec![value.to_string()]),
        Value::Array(items) => items.iter().map(texts).collect::<Option<Vec<_>>>().map(|items| items.concat()),
        _ => None,
    }
}

/// The arguments of the process (`given`, after the verb), completed by the settings.
pub(super) fn complete(loaded: &Loaded, given: &[OsString]) -> Result<Arguments, String> {
    let settings = &loaded.config.collect;
    let fail = |key: &Spanned<String>, message: &str| loaded.error(&key.span(), message).to_string();
    let options = options();
    let mut words: Vec<OsString> = vec!["causet".into(), "collect".into()];
    for (key, value) in settings {
        let name = key.as_ref();
        let Some(option) = options.iter().find(|option| names(option).contains(&name.as_str())) else {
            let known = options.iter().filter_map(Arg::get_long);
            return Err(fail(key, &format!("unknown key `{name}`{}", suggest(name, known))));
        };
        let flag = format!("--{}", names(option)[0]);
        let is_flag = |word: &OsString| word.to_string_lossy().split('=').next() == Some(&flag);
        if given.iter().any(is_flag) {
            continue;
        }
        if !option.get_action().takes_values() {
            match value.as_ref() {
                Value::Boolean(true) => words.push(flag.into()),
                Value::Boolean(false) => {}
                _ => return Err(fail(key, "expected true or false")),
            }
            continue;
        }
        let Some(texts) = texts(value.as_ref()) else {
            return Err(fail(key, "expected a text in quotes, a number, or a list"));
        };
        let is_path = option.get_value_names().is_some_and(|names| names == ["PATH"] || names == ["DIR"]);
        for text in texts {
            let text = if is_path { loaded.folder().join(text).into_os_string() } else { text.into() };
            words.extend([flag.clone().into(), text]);
        }
    }
    words.extend_from_slice(given);
    let parsed = Cli::command().try_get_matches_from(words).and_then(|matches| Cli::from_arg_matches(&matches));
    match parsed.map(|cli| cli.command) {
        Ok(Command::Collect(arguments)) => Ok(arguments),
        Ok(_) => Err("the arguments of `causet collect` were not recognized".to_owned()),
        Err(error) => {
            let text = error.to_string();
            let message = text.lines().next().unwrap_or_default().trim_start_matches("error: ");
            let option = options.iter().find(|option| message.contains(&format!("--{} ", names(option)[0])));
            let key =
                option.and_then(|option| settings.keys().find(|key| names(option).contains(&key.as_ref().as_str())));
            Err(key.map_or_else(|| message.to_owned(), |key| fail(key, message)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_gate::config::{SCHEMA, parse};
    use std::path::Path;

    fn completed(text: &str, given: &[&str]) -> Result<Arguments, String> {
        let loaded = parse(Path::new("project/causet.toml"), format!("[collect]\n{text}")).unwrap();
        complete(&loaded, &given.iter().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn options_replace_settings_of_the_same_name() {
        let text = "store = \"data\"\nkeep = \"7d\"\nreplicas = 2\npeers = [\"a:1\", \"b:1\"]\nown-address = \"a:1\"";
        let found = format!("{:?}", completed(text, &["--keep=1h", "--quiet"]).unwrap());
        for part in ["store: Some(\"project/data\")", "keep: Some(3600s)", "replicas: 2", "peers: [\"a:1\", \"b:1\"]"] {
            assert!(found.contains(part), "{part}: {found}");
        }
    }

    #[test]
    fn json_replaces_the_setting_for_reports() {
        assert!(completed("report = 'text'", &["--json"]).unwrap().live.json);
    }

    #[test]
    fn a_switch_is_true_or_false() {
        assert!(completed("trusted-network = true", &[]).unwrap().trusted_network);
        assert!(!completed("trusted-network = false", &[]).unwrap().trusted_network);
        assert!(completed("trusted-network = 'no'", &[]).unwrap_err().contains("expected true or false"));
    }

    #[test]
    fn errors_have_a_position() {
        for (text, expected) in [
            ("stroe = \"data\"", "project/causet.toml, line 2, column 1: unknown key `stroe`; did you mean `store`?"),
            (
                "keep = \"soon\"",
                "project/causet.toml, line 2, column 1: invalid value 'soon' for '--keep <DURATION>': expected a duration",
            ),
            ("store = true", "project/causet.toml, line 2, column 1: expected a text in quotes, a number, or a list"),
        ] {
            let error = completed(text, &[]).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn the_schema_knows_every_setting() {
        let schema: serde_json::Value = serde_json::from_str(SCHEMA).unwrap();
        let described = &schema["properties"]["collect"]["properties"];
        let mut described: Vec<&String> = described.as_object().unwrap().keys().collect();
        let options = options();
        let mut known: Vec<&str> = options.iter().flat_map(names).collect();
        known.sort_unstable();
        described.sort_unstable();
        assert_eq!(described, known);
    }
}
