//! Generates the references of commands, of `causet.toml` and of the JSON report, for `docs.rs`.

use super::docs::row;
use crate::kit::{run, subcommands};
use serde_json::Value;

/// The `--help` of Causet and of each subcommand. The global options are shown once.
pub(super) fn commands() -> String {
    let mut page = format!("## causet\n\n```text\n{}\n```\n", run("--help").exits(0).stdout.trim_end());
    for name in subcommands() {
        let help = run(&format!("{name} --help")).exits(0).stdout;

        // A section begins with a line that is not indented.
        let mut is_global = false;
        let mut lines = Vec::new();
        for line in help.lines().filter(|line| !line.is_empty()) {
            if !line.starts_with(' ') {
                is_global = line == "Global options:";
                let follows_list = lines.last().is_some_and(|last: &&str| last.starts_with(' '));
                let is_heading = line.ends_with(':') || line.starts_with("Usage:");
                lines.extend((!is_global && (follows_list || is_heading)).then_some(""));
            }
            lines.extend((!is_global && !line.trim().is_empty()).then_some(line));
        }
        page += &format!("\n## causet {name}\n\n```text\n{}\n```\n", lines.join("\n"));
    }
    page
}

pub(super) fn configuration_keys() -> String {
    let schema: Value = run("generate config-schema").exits(0).json();
    let mut page = String::from("## At the top of the file\n");
    add_table(&mut page, "", &schema);
    page
}

/// Adds the keys of a table, and then a section for each table in it.
fn add_table(page: &mut String, path: &str, table: &Value) {
    let keys = table["properties"].as_object().unwrap();
    let (tables, plain): (Vec<_>, Vec<_>) = keys.iter().partition(|(_, key)| inner_table(key).is_some());

    *page += "\n| key | value | default | meaning |\n|---|---|---|---|\n";
    for (name, key) in plain {
        let default = key.get("default").map_or_else(String::new, |default| format!("`{default}`"));
        let meaning = key["description"].as_str().unwrap_or_else(|| panic!("{path}.{name} has no description"));
        *page += &row(&[&format!("`{name}`"), &kind_of_value(key), &default, meaning]);
    }

    for (name, key) in tables {
        let mut path = format!("{path}.{name}").trim_start_matches('.').to_owned();
        if key["additionalProperties"].is_object() {
            path += ".ID";
        }
        let heading = if key["items"].is_object() { format!("[[{path}]]") } else { format!("[{path}]") };
        *page += &format!("\n## `{heading}`\n\n{}\n", key["description"].as_str().unwrap());
        add_table(page, &path, inner_table(key).unwrap());
    }
}

/// The schema of a key's table, whether it is one table, a list of them, or one for each id.
fn inner_table(key: &Value) -> Option<&Value> {
    [key, &key["items"], &key["additionalProperties"]].into_iter().find(|schema| schema["properties"].is_object())
}

fn kind_of_value(key: &Value) -> String {
    if let Some(values) = key["enum"].as_array() {
        return Vec::from_iter(values.iter().map(|value| format!("`{value}`"))).join(", ");
    }

    let types = key["type"].as_array().map_or(std::slice::from_ref(&key["type"]), Vec::as_slice);
    let name = |kind: &Value| match kind.as_str().unwrap() {
        "array" => "list",
        "object" => "table",
        "string" => "string",
        "boolean" => "boolean",
        _ => "number",
    };
    let mut names = Vec::from_iter(types.iter().map(name));
    names.sort_by_key(|name| *name != "string");
    names.join(" or ")
}

pub(super) fn report_fields() -> String {
    let schema: Value = run("generate schema").exits(0).json();
    let mut table = String::from("| field | content |\n|---|---|\n");
    for (name, field) in schema["properties"].as_object().unwrap() {
        let content = field["description"].as_str().unwrap_or_else(|| panic!("{name} has no description"));
        table += &row(&[&format!("`{name}`"), &content.replace('\n', " ")]);
    }
    table
}

pub(super) fn json_report(command: &str) -> String {
    let mut block = String::from("```json\n");
    for line in run(&format!("{command} --json")).stdout.lines() {
        match line.split_once("\"elapsed_ms\":") {
            Some((indentation, _)) => block += &format!("{indentation}\"elapsed_ms\": 0,\n"),
            None => block += &format!("{line}\n"),
        }
    }
    block + "```\n"
}
