//! Proposes lines of `[history]` for a field that is not understood, the likeliest first. Each says when it is right.

use crate::options::history::Role;
use crate::stream::at::At;
use crate::text::names::word;
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{INPUT, OUTPUT, STORED, VALUE};
use causet_checkers::vocabulary::is_among;
use causet_checkers::vocabulary::operations::DELETES;
use causet_checkers::vocabulary::ranges::SELECTORS;
use causet_checkers::vocabulary::resemblance::{
    Class, class, is_error_text, is_http_error, is_mode, is_permission, is_success_text, is_vague, tells_presence,
};
use causet_report::outcome::{UnreadField, UnreadKind};
use std::collections::BTreeSet;

/// What the records have shown of a field.
pub(super) struct Sighting {
    pub(super) first: At,
    /// The first ones.
    pub(super) values: BTreeSet<Value>,
    /// The operations in which it was 0 or false, in lower case.
    pub(super) unset_in: BTreeSet<String>,
    /// Whether only operations on ranges had it.
    pub(super) is_of_ranges: bool,
    pub(super) guess: Option<Guess>,
    pub(super) advice: Option<String>,
}

pub(super) const FIRST_VERSION: &str = "first-version = 1  # if the version 0 stands for an absent key\n\
    first-version = 0  # if a new key has the version 0, as in ZooKeeper";
const OWN_MODEL: &str = "# if it matters, only a custom model can check it";

/// How a field was read without a setting.
#[derive(Clone)]
pub(super) enum Guess {
    Role(Role),
    /// Its words were taken for failures, or for unknown outcomes.
    Outcome,
    /// As the first of these lines would state it.
    Setting(String),
}

/// A text in the syntax of TOML.
pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

fn list(texts: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", texts.into_iter().map(|text| quoted(&text)).collect::<Vec<_>>().join(", "))
}

fn role(path: &str, role: Role, others: &str) -> String {
    let name = toml::Value::try_from(role).map(|name| name.to_string()).unwrap_or_default();
    format!("roles.{} = {name}  # if it is {}{others}", quoted(path), role.meaning())
}

/// A line of `words`, unless no value fits.
fn words(meaning: &str, sighting: &Sighting, fits: impl Fn(&Value) -> bool) -> Option<String> {
    let when = match meaning {
        "ok" => "those that are answers",
        "fail" => "those that certainly had no effect",
        _ => "those that may have had one",
    };
    let words: Vec<String> = sighting.values.iter().filter(|value| fits(value)).filter_map(word).collect();
    (!words.is_empty()).then(|| format!("words.{meaning} = {}  # {when}", list(words)))
}

pub(super) fn for_jepsen(path: &str) -> Vec<String> {
    let key = format!(
        "key = [{}, \"key\"]  # if it is a part of the key; \"value.0\" is the key in `[key value]`",
        quoted(path)
    );
    vec![key, "# if it matters in another way, only a custom model can check it".to_owned()]
}

/// `key` are the paths of the key.
pub(super) fn settings(path: &str, sighting: &Sighting, key: &[String]) -> Vec<String> {
    if let Some(line) = &sighting.advice {
        return vec![line.clone()];
    }
    let mut lines = meanings(path, sighting, key);
    if sighting.values.contains(&Value::Int(0)) && lines.iter().any(|line| line.contains("= \"if-version\"")) {
        lines.extend(FIRST_VERSION.lines().map(str::to_owned));
    }
    if sighting.values.iter().any(|value| value.as_list().is_some()) {
        lines.push(format!("# each item of a list has a path of its own, such as {}", quoted(&format!("{path}.0"))));
    }
    lines
}

/// Puts `input` and `output` first among the proposals. It is for histories whose operations lack these, so that an unread
/// field probably has them.
pub(super) fn offer_as_value(field: &mut UnreadField) {
    let is_offered = |line: &String| ["input =", "output =", "value ="].iter().any(|start| line.starts_with(start));
    if matches!(field.kind, UnreadKind::Harmless | UnreadKind::Guessed) || field.settings.iter().any(is_offered) {
        return;
    }

    let path = quoted(&field.field);
    let lines = [
        format!("input = {path}  # if it is the argument of the operations"),
        format!("output = {path}  # if it is their result"),
    ];
    field.settings.splice(..0, lines);
}

fn meanings(path: &str, sighting: &Sighting, key: &[String]) -> Vec<String> {
    let values = || sighting.values.iter();
    let are_flags = values().next().is_some() && values().all(|it| matches!(it, Value::Bool(_) | Value::Int(0..=1)));
    match &sighting.guess {
        Some(Guess::Setting(line)) => return line.lines().map(str::to_owned).collect(),
        Some(Guess::Role(guessed)) => return vec![role(path, *guessed, "")],
        Some(Guess::Outcome) => {
            let mut lines = Vec::from_iter(are_flags.then(|| role(path, Role::Applied, "")));
            lines.extend(["fail", "info", "ok"].into_iter().filter_map(|meaning| words(meaning, sighting, |_| true)));
            lines.push(
                "# keep each word in one list, or in `words.mismatch` for a failed condition, or `words.no-key` for an absent key"
                    .to_owned(),
            );
            return lines;
        }
        None if sighting.is_of_ranges => return selectors(path, sighting),
        None => {}
    }
    let class = class(path, values().next().unwrap_or(&Value::Nil));
    let mut lines = roles(path, class, sighting, are_flags);
    // Small numbers only look like flags.
    let lacks_version = !lines.iter().any(|line| line.contains("= \"if-version\""));
    lines.extend(
        (lacks_version && are_flags && values().any(|value| value.as_int().is_some()))
            .then(|| role(path, Role::IfVersion, "")),
    );
    let parts = [path.to_owned()].into_iter().chain(key.iter().cloned());
    let what = if key.is_empty() { "names the object" } else { "is a part of the key" };
    let is_name =
        |value: &Value| value.as_str().is_some() && !(is_error_text(value) || is_success_text(value) || is_mode(value));
    let may_name = key.is_empty() && !are_flags || values().all(is_name);
    let is_likely = class == Class::Object || may_name && class >= Class::Other;
    lines.insert(if is_likely { 0 } else { lines.len() }, format!("key = {}  # if it {what}", list(parts)));
    // The outermost name tells the request from the response.
    let is_named = |names| path.split('.').any(|name| is_among(name, names));
    let slots = [("input", INPUT), ("output", OUTPUT), ("value", VALUE), ("value", STORED)];
    let is_value = path.rsplit('.').next().is_some_and(|name| is_among(name, VALUE) || is_among(name, STORED));
    if let Some((slot, _)) = slots.into_iter().find(|(_, names)| is_value && is_named(names)) {
        lines.insert(0, format!("{slot} = {}  # if it is the {slot} of the operations", quoted(path)));
    }
    lines
}

/// For a field of listings or of deletions of ranges.
fn selectors(path: &str, sighting: &Sighting) -> Vec<String> {
    if SELECTORS.iter().any(|names| is_among(path, names)) {
        return vec!["# the input selects the keys already; record all of the selection in one object".to_owned()];
    }
    let fitting: &[Role] = match sighting.values.first() {
        Some(Value::Bool(_)) => &[Role::Reverse],
        Some(Value::Int(_)) => &[Role::Limit, Role::After, Role::From, Role::To],
        _ => &[Role::After, Role::From, Role::To, Role::Prefix],
    };
    let otherwise = "# if it changes the result in another way, only a custom model can check it".to_owned();
    fitting.iter().map(|fitting| role(path, *fitting, "")).chain([otherwise]).collect()
}

fn roles(path: &str, class: Class, sighting: &Sighting, are_flags: bool) -> Vec<String> {
    let values = || sighting.values.iter();
    let is_bad = |value: &Value| is_error_text(value) || is_http_error(value);
    let is_of_deletes = sighting.unset_in.iter().all(|function| DELETES.contains(&&**function));
    let are_booleans = are_flags && values().all(|value| value.as_bool().is_some());
    let flag = match class {
        Class::Lifetime | Class::Past => return vec![OWN_MODEL.to_owned()],
        _ if are_flags && tells_presence(path) && !sighting.unset_in.is_empty() && is_of_deletes => Some(Role::Found),
        Class::Condition if is_permission(path) => {
            return vec![role(path, Role::IfAbsent, ", which false says here")];
        }
        _ if values().any(is_mode) => {
            return vec![role(path, Role::IfAbsent, "; `words.if-present` lists the words for the opposite")];
        }
        Class::Condition | Class::Version if are_booleans => Some(Role::IfAbsent),
        Class::Failure if are_flags => Some(if is_vague(path) { Role::Unknown } else { Role::Refused }),
        Class::Success | Class::Other | Class::Harmless if are_flags => Some(Role::Applied),
        _ => are_booleans.then_some(Role::Applied),
    };
    // Nothing but the user tells these two apart.
    if let Some(first @ (Role::Applied | Role::Refused)) = flag {
        let line = |name: &str, when: &str| format!("roles.{} = \"{name}\"  # if true says that {when}", quoted(path));
        let mut lines = vec![
            line("applied", "a change took effect"),
            line("refused", "a change had no effect, and that its condition, if any, did not hold"),
        ];
        lines.rotate_left(usize::from(first == Role::Refused));
        lines.push(line("dry-run", "a change was only tried; a flag can also be unknown, found or if-absent"));
        return lines;
    }
    if let Some(flag) = flag {
        return vec![role(path, flag, "; flags can be applied, refused, unknown, found or if-absent")];
    }
    let is_outcome = matches!(class, Class::Success | Class::Failure | Class::Outcome)
        || class >= Class::Other && values().any(|value| is_bad(value) || is_success_text(value));
    if !is_outcome {
        return vec![role(path, Role::IfVersion, "; or if-value, if-absent, version, token, outcome")];
    }
    let is_open = |value: &Value| {
        matches!(value, Value::Int(408 | 500..))
            || value.as_str().is_some_and(|text| !text.starts_with("Err") && is_vague(text))
    };
    let is_good = |value: &Value| {
        let is_other = values().any(is_bad) && class != Class::Failure;
        !is_bad(value) && (is_other || is_success_text(value) || matches!(value, Value::Int(0 | 200..=204)))
    };
    let lines = [
        Some(role(path, Role::Outcome, ", with these words")),
        words("ok", sighting, is_good),
        words("fail", sighting, |value| !is_good(value) && !is_open(value) && !matches!(value, Value::Int(404 | 412))),
        words("info", sighting, |value| !is_good(value) && is_open(value)),
        Some(
            "# move each word to the list that is true of it; `words.ok` is also for an error that is an answer, `words.mismatch` for a failed condition, `words.no-key` for an absent key"
                .to_owned(),
        ),
    ];
    lines.into_iter().flatten().collect()
}
