//! The parser of causet.toml and its JSON Schema agree: they know the same keys and values, and accept the same files.
//! The parser says where a mistake is.

use crate::kit::{Desk, run};
use causet_gate::config::{Config, parse};
use serde_json::{Map, Value, json};
use std::path::Path;

fn schema() -> Value {
    serde_json::from_str(causet_gate::config::SCHEMA).unwrap()
}

/// The parser's message about a file, if it rejects the file.
fn refusal(text: &str) -> Option<String> {
    parse(Path::new("causet.toml"), text.to_owned()).err().map(|error| error.message)
}

/// The valid words according to the parser's message about an unknown word.
fn known(text: &str) -> Vec<String> {
    let message = refusal(text).unwrap_or_else(|| panic!("taken: {text}"));
    let (_, known) = message.split_once("; there are ").unwrap_or_else(|| panic!("{text}: {message}"));
    let mut known: Vec<String> = known.split(", ").map(str::to_owned).collect();
    known.sort_unstable();
    known
}

/// A word that is not similar to any valid one.
const NO_WORD: &str = "zqxzqxzq";

/// A file with one line in the section at this path; `is_list`: the last section is in a list of tables.
fn file(path: &[&str], is_list: bool, line: &str) -> String {
    let path = path.join(".");
    match (&*path, is_list) {
        ("", _) => format!("{line}\n"),
        (path, true) => format!("[[{path}]]\n{line}\n"),
        (path, false) => format!("[{path}]\n{line}\n"),
    }
}

/// Compares a section of the schema, and its subsections, with the parser. Returns the number of compared words.
fn compare(path: &[&str], is_list: bool, section: &Value) -> usize {
    assert_eq!(section["additionalProperties"], false, "{path:?} takes any key");
    let properties: &Map<String, Value> = section["properties"].as_object().unwrap();
    let mut keys: Vec<&String> = properties.keys().collect();
    keys.sort_unstable();
    assert_eq!(known(&file(path, is_list, &format!("{NO_WORD} = 1"))).iter().collect::<Vec<_>>(), keys, "{path:?}");
    let mut compared = keys.len();
    for (key, property) in properties {
        let below = [path, &[key.as_str()]].concat();
        let items = &property["items"];
        if let Some(words) = property["enum"].as_array() {
            let mut words: Vec<&str> = words.iter().filter_map(Value::as_str).collect();
            words.sort_unstable();
            assert_eq!(known(&file(path, is_list, &format!("{key} = \"{NO_WORD}\""))), words, "{below:?}");
            compared += words.len();
        } else if items["properties"].is_object() {
            compared += compare(&below, true, items);
        } else if key == "collect" {
            // Its keys are options of the command line, which are compared there.
            continue;
        } else if property["properties"].is_object() {
            compared += compare(&below, false, property);
        } else if property["additionalProperties"]["properties"].is_object() {
            compared += compare(&[&below[..], &["any"]].concat(), false, &property["additionalProperties"]);
        }
        // The required keys are the same.
        let required = section["required"].as_array().is_some_and(|all| all.contains(&json!(key)));
        let others = section["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let without: Vec<String> =
            others.filter(|other| other != key).map(|other| format!("{other} = \"x\"")).collect();
        let refused = refusal(&file(path, is_list, &without.join("\n")));
        assert_eq!(refused.is_some_and(|message| message == format!("missing field `{key}`")), required, "{below:?}");
    }
    compared
}

#[test]
fn the_schema_and_the_reader_know_the_same_words() {
    let compared = compare(&[], false, &schema());
    assert!(compared > 60, "{compared} words are not all of them");
}

/// Valid files.
const GOOD: [&str; 26] = [
    "[analyze]\n",
    "[traces]\ninputs = \"a\"\n[analyze]\n",
    "[[check]]\nproperty = \"linearizable\"\ninputs = \"a\"\n[extract]\nrule-sets = \"database\"\n",
    "[traces]\ninputs = [\"a\", \"b/*.jsonl\"]\nincomplete = \"warn\"\n[analyze]\nfail-on = \"critical\"\n",
    "[analyze.detectors.error-status]\nenabled = false\nseverity = \"low\"\n",
    "[analyze.detectors.n-plus-one.thresholds]\nleast-calls = 3\nhigh-share = 0.5\n",
    "[[check]]\n",
    "[[check]]\nname = \"a\"\ninputs = [\"h\"]\nmodel = \"register\"\nmodel-option = { initial = [1, \"x\"] }\n",
    "[[check]]\nproperty = [\"linearizable\"]\nkey = \"tuple\"\nshrink = \"full\"\nlenient = true\n",
    "[[check]]\ntimeout = \"30s\"\nmax-memory = \"512MiB\"\nmax-steps = 0\n",
    "[[check]]\ntimeout = \"1.5d\"\nmax-memory = \"2 gb\"\nfail-on = \"never\"\n",
    "[[check]]\ntimeout = \"250 µs\"\nmax-memory = \"1024\"\n",
    "[[check]]\ntimeout = \"5min\"\nmax-memory = \"1k\"\nclock-uncertainty = \"5ms\"\n",
    "[[check]]\ntimeout = \".5s\"\nmax-memory = \"1.KB\"\n",
    "[[expect]]\nthat = \"unbroken()\"\n",
    "[[expect]]\nname = \"a\"\nthat = 'latency.p99 < \"1s\"'\n[[expect]]\nthat = \"errors.count == 0\"\n",
    "[extract]\nrule-sets = [\"database\", \"messaging\"]\n[[check]]\n",
    "[[extract.rule]]\nspan = \"GET *\"\nf = \"get\"\nkey = \"{k}\"\n[[check]]\n",
    "[[extract.rule]]\nname = \"r\"\noptional = true\nservice = \"s\"\nkind = \"client\"\nattributes = { \"a.b\" = \"c\" }\nf = \"put\"\ninput = \"{i}\"\n\
     output = \"{o}\"\nstatus = \"ok\"\nprocess = \"{p}\"\nroles = { v = \"if-version\" }\nwords = { mismatch = \"x\" }\n\
     first-version = 0\n[[check]]\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \"x\"\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \"x\"\nuntil = 2030-03-31\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \"x\"\nuntil = \"2030-03-31\"\nservice = \"a*\"\noperation = \"b\"\n",
    "[[check]]\n[[suppress]]\nrule = \"linearizable\"\nreason = \"x\"\ninput = \"**/a\"\n",
    "expect = [{ that = \"unbroken()\" }]\n",
    "[check]\nmodel = \"kv\"\n[suppress]\nrule = \"linearizable\"\nreason = \"x\"\n",
    "[expect]\nthat = \"unbroken()\"\n[extract.rule]\nspan = \"GET *\"\nf = \"get\"\n",
];

/// Invalid files.
const BAD: [&str; 38] = [
    "checks = []\n",
    "check = \"a\"\n",
    "[[traces]]\n",
    "traces = \"a\"\n",
    "[traces]\ninput = [\"a\"]\n",
    "[traces]\ninputs = [1]\n",
    "[traces]\nincomplete = \"ignore\"\n",
    "[traces]\nincomplete = true\n",
    "[analyze]\nfail-on = \"none\"\n",
    "[analyze]\ndetectors = [\"error-status\"]\n",
    "[analyze.detectors.error-status]\nenabled = \"no\"\n",
    "[analyze.detectors.error-status]\nseverity = 3\n",
    "[analyze.detectors.error-status]\nlevel = \"low\"\n",
    "[analyze.detectors.n-plus-one.thresholds]\nleast-calls = \"3\"\n",
    "[analyze.detectors.n-plus-one.thresholds]\nleast-calls = -3\n",
    "[[check]]\nmodle = \"kv\"\n",
    "[[check]]\nname = 7\n",
    "[[check]]\nmodel = [\"kv\"]\n",
    "[[check]]\nmodel = \"register\"\nmodel-option = \"initial=0\"\n",
    "[[check]]\nkey = \"pair\"\n",
    "[[check]]\nshrink = true\n",
    "[[check]]\nlenient = 1\n",
    "[[check]]\ntimeout = 30\n",
    "[[check]]\ntimeout = \"30\"\n",
    "[[check]]\ntimeout = \"1..5s\"\n",
    "[[check]]\ntimeout = \"-1s\"\n",
    "[[check]]\nmax-memory = \"many\"\n",
    "[[check]]\nmax-memory = \"5Ki\"\n",
    "[[check]]\nmax-steps = -1\n",
    "[[check]]\nmax-steps = 1.5\n",
    "[[check]]\nfail-on = \"always\"\n",
    "[[expect]]\nname = \"a\"\n",
    "[[expect]]\nthat = true\n",
    "[[extract.rule]]\nspan = \"GET *\"\n[[check]]\n",
    "[[extract.rule]]\nf = \"get\"\nattributes = { a = 1 }\n[[check]]\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \" \"\n",
    "[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \"x\"\nuntil = 2030-03-31T10:00:00\n",
];

/// A file as editors pass it to the schema: dates are strings.
fn as_json(value: &toml::Value) -> Value {
    match value {
        toml::Value::Datetime(moment) => json!(moment.to_string()),
        toml::Value::Array(items) => items.iter().map(as_json).collect(),
        toml::Value::Table(table) => table.iter().map(|(key, value)| (key.clone(), as_json(value))).collect(),
        plain => serde_json::to_value(plain).unwrap(),
    }
}

#[test]
fn the_schema_and_the_reader_take_and_refuse_the_same_files() {
    let schema = jsonschema::validator_for(&schema()).unwrap();
    let folder = Desk::new();
    let template = causet_gate::config::TEMPLATE;
    let recorded = std::fs::read_dir("testdata/gate").unwrap().map(|entry| entry.unwrap().path());
    let recorded = recorded.filter(|path| path.extension().is_some_and(|extension| extension == "toml"));
    let recorded: Vec<String> = recorded.map(|path| std::fs::read_to_string(path).unwrap()).collect();
    assert!(recorded.len() >= 4);
    let good = GOOD.into_iter().chain([template]).chain(recorded.iter().map(String::as_str)).map(|text| (text, true));
    for (text, wanted) in good.chain(BAD.into_iter().map(|text| (text, false))) {
        let value: toml::Value = toml::from_str(text).unwrap();
        let errors: Vec<String> = schema.iter_errors(&as_json(&value)).map(|error| error.to_string()).collect();
        assert_eq!(errors.is_empty(), wanted, "the schema on\n{text}{errors:?}");
        let path = folder.write("causet.toml", text);
        // The parser with all later checks, as in the command line.
        let shown = run(&["config", "show", "--config", &path]);
        assert_eq!(shown.code == 0, wanted, "the reader on\n{text}{}", shown.stderr);
    }
}

fn refused(text: &str) -> String {
    let error = parse(Path::new("causet.toml"), text.to_owned()).unwrap_err();
    format!("{}: {}", error.position.unwrap_or_default(), error.message)
}

#[test]
fn errors_have_a_position_and_a_suggestion() {
    for (text, expected) in [
        ("[[check]]\nmodle = \"kv\"\n", "line 2, column 1: unknown key `modle`; did you mean `model`?"),
        ("unknown-fields = \"denny\"\n", "line 1, column 18: unknown value `denny`; did you mean `deny`?"),
        ("unknown-field = 1\n", "line 1, column 1: unknown key `unknown-field`; did you mean `unknown-fields`?"),
        ("[checks]\n", "line 1, column 2: unknown key `checks`; did you mean `check`?"),
        ("[analyze]\nfail-on = \"hihg\"\n", "line 2, column 11: unknown value `hihg`; did you mean `high`?"),
        ("[[check]]\ntimeout = \"soon\"\n", "line 2, column 11: expected a duration such as 500ms, 30s, 5m or 1h"),
        ("[[expect]]\nname = \"x\"\n", "line 1, column 1: missing field `that`"),
        (
            "[traces]\ninputs = 1\n",
            "line 2, column 10: expected a text in quotes, or a list such as [\"traces\"], found integer `1`",
        ),
        ("[[check]]\nproperty = [\"a\", 1]\n", "line 2, column 18: expected a text in quotes, found integer `1`"),
        (
            "[check]\n[check]\n",
            "line 2, column 2: duplicate section; to repeat it, write it in double brackets, such as [[check]]",
        ),
        ("[check]\nmodle = \"kv\"\n", "line 2, column 1: unknown key `modle`; did you mean `model`?"),
        ("[expect]\nname = \"x\"\n", "line 1, column 1: missing field `that`"),
        ("[expect]\nthat = 1\n", "line 2, column 8: expected a text in quotes, found integer `1`"),
        ("check = 1\n", "line 1, column 9: expected a table, or a list of tables such as [[check]], found integer `1`"),
        ("check = \"a\"\n", "line 1, column 9: expected a table, such as { name = 1 }, found string \"a\""),
        ("[[traces]]\ninputs = []\n", "line 1, column 1: this section can't be repeated; write it in single brackets"),
        ("[[check]]\nmax-steps = -3\n", "line 2, column 13: expected a whole number, 0 or more, found integer `-3`"),
        ("[[check]]\nlenient = \"yes\"\n", "line 2, column 11: expected true or false, found string \"yes\""),
        ("[[expect]]\nthat = 1\n", "line 2, column 8: expected a text in quotes, found integer `1`"),
    ] {
        assert_eq!(refused(text), expected, "{text}");
    }
    assert!(refused("[[check]\n").starts_with("line 1, column "));
    assert!(refused("[[check]]\nqwertz = 1\n").contains("there are name, inputs, model"));
}

#[test]
fn a_single_text_is_a_list_of_one() {
    let text = "[[check]]\nproperty = \"linearizable\"\n";
    let loaded = parse(Path::new("causet.toml"), text.to_owned()).unwrap();
    let [property] = &loaded.config.checks[0].property[..] else { panic!("expected one") };
    assert_eq!(
        (property.as_ref().as_str(), loaded.position(&property.span())),
        ("linearizable", "line 2, column 12".to_owned())
    );
}

#[test]
fn a_single_table_is_a_list_of_one() {
    let text = "[check]\nmodel = \"kv\"\n[expect]\nthat = \"unbroken()\"\n[extract.rule]\nf = \"get\"\n\
                [suppress]\nrule = \"a\"\nreason = \"b\"\n";
    let loaded = parse(Path::new("causet.toml"), text.to_owned()).unwrap();
    let Config { checks, expectations, extract, suppressions, .. } = &loaded.config;
    assert_eq!((checks.len(), expectations.len(), extract.rules.len(), suppressions.len()), (1, 1, 1, 1));
    assert_eq!(checks[0].model.as_ref().map(|model| loaded.position(&model.span())).unwrap(), "line 2, column 9");
    assert_eq!(loaded.position(&extract.rules[0].span()), "line 5, column 1");
}

#[test]
fn positions_reach_into_texts() {
    let text = "[[expect]]\nthat = 'errors.rte < 1'\n";
    let loaded = parse(Path::new("causet.toml"), text.to_owned()).unwrap();
    let that = &loaded.config.expectations[0].that;
    assert_eq!(loaded.error_within(that, 7, "no").position.as_deref(), Some("line 2, column 16"));
}

#[test]
fn a_plan_has_the_changes_of_a_program_and_the_keys_without_a_public_field() {
    let text = "[[check]]\nwhere = 'failed'\n[[suppress]]\nrule = 'lost-update'\nobject = 'a'\nreason = 'b'\n";
    let mut loaded = parse(Path::new("causet.toml"), text.to_owned()).unwrap();
    loaded.config.checks.push(Default::default());
    let plan = causet_pipeline::Plan::new(loaded).unwrap();
    assert_eq!(plan.checks.len(), 2);

    // Each change contradicts a key that only the file has.
    let mut loaded = plan.loaded;
    loaded.path = "other.toml".into();
    loaded.config.checks[0].inputs.push(toml::Spanned::new(0..0, "history.jsonl".to_owned()));
    *loaded.config.suppressions[0].rule.get_mut() = "linearizable".to_owned();
    let errors = causet_pipeline::Plan::new(loaded).err().unwrap();
    let [selection, object] = &errors[..] else { panic!("{errors:?}") };
    assert_eq!((&*selection.path, selection.position.as_deref()), ("other.toml", Some("line 2, column 9")));
    assert!(object.message.starts_with("only a race has an `object`"), "{object}");
}
