//! Keeps the passwords of URLs on the command line and in causet.toml out of everything that is printed, whichever verb got them.

use causet_checkers::order::Sort;
use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};

/// Each password with the characters around it, and what is shown instead.
fn known() -> MutexGuard<'static, Vec<(String, String)>> {
    static REPLACEMENTS: LazyLock<Mutex<Vec<(String, String)>>> = LazyLock::new(|| {
        Mutex::new(std::env::args_os().flat_map(|argument| replacements(&argument.to_string_lossy())).collect())
    });
    REPLACEMENTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds the passwords in all texts of a configuration.
pub(super) fn learn(value: &toml::Value) {
    match value {
        toml::Value::String(text) => known().extend(replacements(text)),
        toml::Value::Array(items) => items.iter().for_each(learn),
        toml::Value::Table(table) => table.values().for_each(learn),
        _ => {}
    }
}

pub(super) fn are_given() -> bool {
    !known().is_empty()
}

pub(super) fn hidden(text: String) -> String {
    let mut known = known().clone();
    // One password may be a part of another.
    known.order_by_number(|(secret, _)| std::cmp::Reverse(secret.len()));
    known.iter().fold(text, |text, (secret, shown)| text.replace(secret, shown))
}

fn replacements(argument: &str) -> Vec<(String, String)> {
    let mut secrets = Vec::new();
    for (at, _) in argument.match_indices("://") {
        // A URL in a shell command ends at a space. One that is the whole argument may have spaces in its password.
        let rest = &argument[at + 3..];
        let is_in_command = argument[..at].contains(char::is_whitespace);
        let url = if is_in_command { rest.split(char::is_whitespace).next().unwrap_or(rest) } else { rest };
        let login = url.rsplit_once('@').map(|(login, _)| login);
        match login.map(|login| login.split_once(':').ok_or(login)) {
            Some(Ok((_, password))) => secrets.push((":", password, "@")),
            Some(Err(password)) if ["redis", "rediss"].iter().any(|scheme| argument[..at].ends_with(scheme)) => {
                secrets.push(("/", password, "@"));
            }
            _ => {}
        }
        let parameters = url.split(['?', '&']).skip(1).filter_map(|parameter| parameter.split_once("password="));
        secrets.extend(parameters.map(|(_, password)| ("password=", password, "")));
        // A backend refuses it, but other messages repeat the command line.
        let tokens = url.split(['?', '&']).skip(1).filter_map(|parameter| parameter.strip_prefix("token="));
        secrets.extend(tokens.map(|token| ("token=", token, "")));
    }
    // In a connection string of libpq, a value has quotes or ends at a space.
    for (at, keyword) in argument.match_indices("password").filter(|(at, _)| !argument[..*at].contains("://")) {
        let Some(value) = argument[at + keyword.len()..].trim_start().strip_prefix('=').map(str::trim_start) else {
            continue;
        };
        let is_quoted = value.starts_with('\'');
        let is_end = |&(end, letter): &(usize, char)| {
            !value[..end].ends_with('\\') && if is_quoted { letter == '\'' } else { letter.is_whitespace() }
        };
        let end = value.char_indices().skip(1).find(is_end).map_or(value.len(), |(end, _)| end);
        let before = &argument[at..argument.len() - value.len() + usize::from(is_quoted)];
        secrets.push((before, &value[usize::from(is_quoted)..end], ""));
    }
    secrets.retain(|(_, password, _)| !password.is_empty());
    let forms = secrets.into_iter().flat_map(|(before, password, after)| {
        spellings(password).map(|password| (format!("{before}{password}{after}"), format!("{before}***{after}")))
    });
    forms.collect()
}

/// A text as it is, in a string of JSON, and in XML.
fn spellings(text: &str) -> [String; 3] {
    let json = serde_json::Value::from(text).to_string();
    let xml = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
    [text.to_owned(), json[1..json.len() - 1].to_owned(), xml]
}
