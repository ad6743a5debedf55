//! The gate from a user's view: mistakes in causet.toml, suppressions, the baseline.

use crate::kit::{Desk, MS, Ran, Sketch, run, run_in};
use std::fs;
use std::path::Path;

/// A separate folder for a test, with the traces and the history that the tests use.
fn project() -> Desk {
    let folder = Desk::new();
    folder.copy("testdata/gate/good.jsonl", "traces/good.jsonl");
    folder.copy("testdata/cli/input/keys.jsonl", "histories/keys.jsonl");
    folder
}

/// Runs a gate with a configuration.
fn gate(folder: &Desk, config: &str) -> Ran {
    folder.write("causet.toml", config);
    folder.run("gate")
}

const TRACES: &str = "[traces]\ninputs = [\"traces\"]\n";

/// Configurations with a mistake, and the expected message.
const SLIPS: [(&str, &str); 19] = [
    ("[[check]]\nmodle = \"kv\"\n", "causet.toml, line 2, column 1: unknown key `modle`; did you mean `model`?"),
    (
        "[[check]]\ninputs = [\"histories\"]\nmodel = \"registre\"\n",
        "line 3, column 9: no model `registre`; did you mean `register`?",
    ),
    (
        "[[check]]\ninputs = [\"histories\"]\nproperty = [\"linearisable\"]\n",
        "line 3, column 13: no property `linearisable`; did you mean `linearizable`?",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[[expect]]\nthat = \"errors.rte < 1\"\n",
        "line 4, column 9: no metric or claim `errors.rte`; did you mean `errors.rate`?",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[[expect]]\nthat = 'latency.p99(\"frontent\") < \"1s\"'\n",
        "line 4, column 21: no service or operation `frontent` in the traces; did you mean `frontend`?",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[analyze.detectors.error-state]\nseverity = \"low\"\n",
        "line 3, column 20: no detector `error-state`; did you mean `error-status`?",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[[expect]]\nthat = \"errors.rate < 0.01\"\n[[expect]]\nthat = \"errors.rate > 0.5\"\n",
        "line 6, column 8: this contradicts the expectation on line 4",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[analyze]\n[[suppress]]\nrule = \"error-status\"\n",
        "line 4, column 1: missing field `reason`",
    ),
    ("[traces]\ninputs = [\"traces\"]\n", "nothing to check; add [[check]], [[expect]] or [analyze]"),
    ("[extract]\nrule-sets = [\"databse\"]\n[[check]]\n", "no rule set `databse`; did you mean `database`?"),
    (
        "[[check]]\ninputs = [\"hist[ories\"]\n",
        "line 2, column 11: `hist[ories` is not a glob: unclosed character class",
    ),
    (
        "[[check]]\ninputs = [\"histories\"]\nmodel = \"register\"\nmodel-option = { intial = 0 }\n",
        "line 4, column 27: model `register` has no option `intial`; did you mean `initial`?",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[analyze.detectors.n-plus-one.thresholds]\nrepeats = 3\n",
        "line 4, column 1: `n-plus-one` has no threshold `repeats`; there are least-calls",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[analyze]\n[[suppress]]\nrule = \"error-status\"\nreason = \"x\"\nuntil = \"soon\"\n",
        "line 7, column 9: expected a date, such as 2030-03-31",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[[expect]]\nthat = 'latency.p99 < \"2s\" and latency.p99 > \"3s\"'\n",
        "line 4, column 8: this contradicts itself: latency.p99 can't be > 3s and < 2s",
    ),
    (
        "[traces]\ninputs = [\"traces\"]\n[[expect]]\nthat = 'latency.p99 < 500'\n",
        "line 4, column 23: expected a duration with a unit, such as 500ms or \"2s\"",
    ),
    (
        "[[extract.rule]]\nspan = \"GET *\"\nf = \"{unclosed\"\n[[check]]\n",
        "line 1, column 1: `f`: `{` without `}` in \"{unclosed\"",
    ),
    ("[check]\n[check]\n", "line 2, column 2: duplicate section; to repeat it, write it in double brackets"),
    ("[traces]\n[traces]\n", "line 2, column 2: duplicate key"),
];

#[test]
fn slips_in_the_configuration_say_what_to_do() {
    let folder = project();
    for (config, message) in SLIPS {
        gate(&folder, config).says(message).assert_exit(&[2], config);
    }
}

#[test]
fn a_glob_that_matches_nothing_is_never_a_pass() {
    let folder = project();
    let config = "[[check]]\ninputs = [\"histories\"]\nfail-on = \"never\"\n[[check]]\ninputs = [\"store/*.edn\"]\n";
    gate(&folder, config).exits(4).says("causet.toml, line 5, column 11: `store/*.edn`: no such directory: store");
}

#[test]
fn an_unreadable_file_among_readable_ones_is_an_error_and_the_rest_is_judged() {
    let folder = project();
    folder.write("traces/bad.jsonl", "{\"resourceSpans\": 7}\nnot json\n");
    gate(&folder, &format!("{TRACES}[[expect]]\nthat = \"errors.rate == 0\"\n"))
        .exits(2)
        .says("traces/bad.jsonl, line 1, byte 19: nothing could be read: damaged JSON")
        .says("✓ holds    errors.rate == 0");
    // If good files have damaged parts, the verdict is unknown: the damaged part may contain the error.
    let good = folder.read("traces/good.jsonl");
    folder.write("traces/bad.jsonl", good + "{\"resourceSpans\": 7}\n");
    gate(&folder, &format!("{TRACES}[[expect]]\nthat = \"errors.rate == 0\"\n")).exits(3);
}

#[test]
fn init_writes_a_file_that_works() {
    let folder = project();
    folder.run("init").exits(0);
    assert_eq!(folder.run("init").code, 2, "it never overwrites");
    folder.run("config show").exits(0);
    // The good traces pass, but the history of keys does not.
    folder
        .run("gate")
        .exits(1)
        .says("✓ holds    every request is one unbroken trace")
        .says("✗ violated histories/keys.jsonl");
    // `config show` prints an equivalent configuration.
    let shown = folder.run("config show").text;
    folder.write("causet.toml", &shown);
    assert_eq!(folder.run("config show").text, shown);
}

const ERRORS: &str = "[traces]\ninputs = [\"traces\"]\n[analyze]\nfail-on = \"low\"\n";

#[test]
fn a_suppression_hides_for_a_reason_until_a_day() {
    let folder = project();
    folder.copy("testdata/gate/bad.jsonl", "traces/bad.jsonl");
    fs::remove_file(folder.join("traces/good.jsonl")).unwrap();
    gate(&folder, ERRORS).exits(1);
    let suppress = |lines: &str| format!("{ERRORS}[[suppress]]\nrule = \"error-status\"\nreason = \"known\"\n{lines}");
    gate(&folder, &suppress("service = \"pay*\"\nuntil = 2999-12-31\n"))
        .exits(0)
        .says("1 suppressed")
        .omits("card declined");
    // An expired suppression hides nothing and causes a warning.
    gate(&folder, &suppress("until = 2020-01-31\n"))
        .exits(1)
        .says("causet.toml, line 6, column 8: the suppression of `error-status` expired on 2020-01-31");
    // A suppression that matches nothing causes a warning.
    gate(&folder, &suppress("service = \"cart\"\n"))
        .exits(1)
        .says("the suppression of `error-status` matches nothing; remove it");
    gate(&folder, &format!("{ERRORS}[[suppress]]\nrule = \"error-status\"\nreason = \" \"\n"))
        .exits(2)
        .says("a suppression needs a reason");
}

#[test]
fn the_baseline_keeps_what_is_known_and_never_takes_what_is_new() {
    let folder = project();
    folder.copy("testdata/gate/bad.jsonl", "traces/bad.jsonl");
    fs::remove_file(folder.join("traces/good.jsonl")).unwrap();
    gate(&folder, ERRORS).exits(1);
    assert_eq!(folder.run("baseline update").code, 2, "there is none yet");
    folder.run("baseline write").exits(0);
    let written = folder.read("causet-baseline.json");
    assert_eq!(folder.run("baseline write").code, 2, "there is one already");
    let mut names = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    assert!(names.all(|name| !name.contains(".new")), "what was written beside it is in its place");
    // Known problems are still shown, but do not fail the gate.
    gate(&folder, ERRORS).exits(0).says("card declined").says("known problem");
    // New problems fail the gate and are not added automatically.
    let more = format!("{ERRORS}[[check]]\ninputs = [\"histories\"]\n");
    gate(&folder, &more).exits(1);
    folder.run("baseline update").exits(1).says("new: violation linearizable");
    assert_eq!(folder.read("causet-baseline.json"), written);
    folder.run("baseline update --accept-new").exits(0);
    gate(&folder, &more).exits(0);
    // Fixed problems are reported, and removed on request.
    folder.copy("testdata/gate/good.jsonl", "traces/bad.jsonl");
    gate(&folder, &more).exits(0).says("no longer occurs; `causet baseline prune` removes the entry");
    folder.run("baseline prune").exits(0);
    gate(&folder, &more).exits(0).omits("no longer occurs");
    // A damaged baseline is an error with a position.
    folder.write("causet-baseline.json", "{\"schema_version\": \"1\",\n \"entries\": [7]}");
    gate(&folder, ERRORS).exits(2).says("causet-baseline.json, line 2, column");
}

#[test]
fn a_suppression_for_one_input_excuses_no_other() {
    let folder = project();
    folder.copy("testdata/cli/input/register.jsonl", "histories/keys.jsonl");
    let config = "[[check]]\ninputs = [\"histories\"]\n[[suppress]]\nrule = \"linearizable\"\ninput = \"**/keys.jsonl\"\nreason = \"known\"\n";
    gate(&folder, config).exits(0).omits("keys.jsonl");
    folder.copy("testdata/cli/input/register.jsonl", "histories/other.jsonl");
    gate(&folder, config).exits(1);
}

#[test]
fn missing_data_never_passes() {
    let folder = project();
    let line = "{\"process\":\"a\",\"f\":\"write\",\"input\":1,\"call\":0,\"return\":1,\"status\":\"ok\"}\n";
    folder.write("histories/keys.jsonl", format!("{line}{line}{{\"process\":\"a\",\"f\":\"wr"));
    gate(&folder, "[[check]]\ninputs = [\"histories\"]\nfail-on = \"violated\"\n").exits(3);
}

#[test]
fn no_time_at_all_is_over_at_once() {
    let folder = project();
    for _ in 0..5 {
        gate(&folder, "[[check]]\ninputs = [\"histories\"]\ntimeout = \"0s\"\n")
            .exits(3)
            .says("timeout: the limit of 0ns was reached");
    }
}

#[test]
fn the_same_run_says_the_same() {
    let folder = project();
    folder.copy("testdata/gate/bad.jsonl", "traces/bad.jsonl");
    let config = format!("{ERRORS}[[check]]\ninputs = [\"histories\"]\n[[expect]]\nthat = \"errors.rate == 0\"\n");
    let first = gate(&folder, &config);
    for _ in 0..5 {
        let again = gate(&folder, &config);
        assert_eq!((again.code, &again.text), (first.code, &first.text));
    }
}

/// A history of registers in which each of these keys has a stale read.
fn stale(keys: &[&str]) -> String {
    let line = |key: &&str, f: &str, value: &str, call: u32| {
        format!(
            "{{\"process\":\"p\",\"f\":\"{f}\",\"key\":\"{key}\",{value},\"call\":{call},\"return\":{},\"status\":\"ok\"}}\n",
            call + 1
        )
    };
    let lines = |key| [line(key, "write", "\"input\":1", 1), line(key, "read", "\"output\":null", 3)].concat();
    keys.iter().map(lines).collect()
}

const HISTORIES: &str = "[[check]]\ninputs = [\"histories\"]\nmodel = \"register\"\n";

fn fingerprints(folder: &Path, arguments: &[&str]) -> Vec<String> {
    let report = run_in(folder, &[arguments, &["--report", "json"]].concat()).json();
    let results = report["results"].as_array().unwrap().iter();
    let examples = results.flat_map(|result| result["counterexamples"].as_array().unwrap());
    examples.map(|example| example["fingerprint"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_known_violation_is_known_by_its_input_and_key_wherever_the_checkout_is() {
    let folder = project();
    folder.write("histories/keys.jsonl", stale(&["x"]));
    gate(&folder, HISTORIES).exits(1);
    folder.run("baseline write").exits(0);
    gate(&folder, HISTORIES).exits(0);
    let known = fingerprints(&folder, &["gate"]);
    // The fingerprints are the same in another folder, with another path of the input, and in a copy of the checkout.
    assert_eq!(fingerprints(Path::new("."), &["gate", "--config", &folder.path("causet.toml")]), known);
    assert_eq!(fingerprints(&folder.join("traces"), &["gate", "../histories/keys.jsonl"]), known);
    let moved = Desk::vacant("moved checkout");
    fs::rename(&folder, &moved).unwrap();
    moved.run("gate").exits(0);
    assert_eq!(fingerprints(&moved, &["gate"]), known);
    // They do not depend on earlier lines, processes and times, the name of the check, or checks before it.
    let shifted = "\n".repeat(3)
        + stale(&["other"]).lines().next().unwrap()
        + "\n"
        + &stale(&["x"])
            .replace("\"p\"", "\"q\"")
            .replace("\"call\":3", "\"call\":3000")
            .replace("\"return\":4", "\"return\":4000");
    moved.write("histories/keys.jsonl", shifted);
    let more =
        format!("[[check]]\ninputs = [\"traces/good.jsonl\"]\nfail-on = \"never\"\n{HISTORIES}name = \"named\"\n");
    gate(&moved, &more).exits(0).omits("no longer occurs");
    // Another key, another input or another model option is a new violation.
    moved.write("histories/keys.jsonl", stale(&["x", "y"]));
    let text = gate(&moved, HISTORIES).exits(1).says("~ lost write to \"x\"").says("✗ lost write to \"y\"").text;
    assert_eq!(text.matches("  baseline\n").count(), 1, "{text}");
    moved.write("histories/keys.jsonl", stale(&["x"]));
    moved.write("histories/other.jsonl", stale(&["x"]));
    gate(&moved, HISTORIES).exits(1).says("~ violated histories/keys.jsonl").says("✗ violated histories/other.jsonl");
    fs::remove_file(moved.join("histories/other.jsonl")).unwrap();
    gate(&moved, &format!("{HISTORIES}model-option = {{ initial = 0 }}\n")).exits(1);
    // If one key is fixed, the others stay known.
    moved.write("histories/keys.jsonl", stale(&["x", "y"]));
    gate(&moved, HISTORIES).exits(1);
    moved.run("baseline update --accept-new").exits(0);
    moved.write("histories/keys.jsonl", stale(&["y"]));
    gate(&moved, HISTORIES)
        .exits(0)
        .says("violation linearizable: register in histories/keys.jsonl, key \"x\" (lost-write) no longer occurs");
}

#[test]
fn what_is_known_of_some_keys_excuses_none_that_could_not_be_decided() {
    let folder = project();
    // A key with many concurrent operations needs many steps; the stale one needs none.
    let mut text = stale(&["x"]);
    for client in 0..12 {
        for value in 0..3 {
            let op = |f: &str, value: String, call: u32| {
                format!(
                    "{{\"process\":\"c{client}\",\"f\":\"{f}\",\"key\":\"hard\",{value},\"call\":{call},\"return\":{},\"status\":\"ok\"}}\n",
                    call + 90
                )
            };
            text += &op("write", format!("\"input\":{}", value % 2), 100 + client + value * 200);
            text += &op("read", format!("\"output\":{}", (client + value) % 2), 200 + client + value * 200);
        }
    }
    folder.write("histories/keys.jsonl", text);
    let config = format!("{HISTORIES}max-steps = 1\n");
    gate(&folder, &config).exits(1).says("2 keys, 1 undecided").says("undecided keys: \"hard\" (once");
    // An incomplete report does not become a baseline.
    folder.run("baseline write").exits(3).says("1 undecided");
    gate(&folder, HISTORIES).exits(1);
    folder.run("baseline write").exits(0);
    let text = gate(&folder, &config).exits(3).stdout;
    assert!(text.lines().last().unwrap().starts_with("? unknown"), "{text}");
    folder
        .run("gate --report junit")
        .says("tests=\"1\" failures=\"0\" errors=\"1\"")
        .says("1 key could not be decided: &quot;hard&quot;");
    gate(&folder, &format!("{config}fail-on = \"violated\"\n")).exits(0);
}

#[test]
fn operations_that_no_check_judges_are_told() {
    let folder = project();
    folder.copy("testdata/cli/input/operations.json", "traces/good.jsonl");
    gate(&folder, &format!("{TRACES}[analyze]\n"))
        .says("spans carry operations that no check uses; add a [[check]] without inputs");
    gate(&folder, &format!("{TRACES}[analyze]\n[[check]]\n")).omits("no check uses");
    // If no span carries an operation, the message says how to extract some.
    folder.copy("testdata/gate/good.jsonl", "traces/good.jsonl");
    gate(&folder, &format!("{TRACES}[[check]]\n"))
        .exits(4)
        .says("no span carries an operation (`causet.op.f`); [extract]");
}

#[test]
fn a_history_among_the_traces_never_passes() {
    let folder = Desk::new();
    folder.copy("testdata/traces/otlp/sample.jsonl", "a.jsonl");
    folder.copy("testdata/cli/input/register.jsonl", "h.jsonl");
    let text = "[traces]\ninputs = [\"*.jsonl\"]\nincomplete = \"warn\"\n[[expect]]\nthat = \"spans.count > 0\"\n";
    run(&["gate", "--config", &folder.write("causet.toml", text)]).exits(3).prints("[[check]]");
}

/// A request whose handler, a span inside the process, makes many calls at once.
fn fanning_out() -> String {
    let span =
        |id, parent, name, kind| Sketch { trace: 1, parent, ..Sketch::new(id, name, 0, 1000 * MS).of("shop", kind) };
    let mut spans = vec![span(1, 0, "GET /shelf", 2), span(2, 1, "handler", 1), span(300, 1, "other handler", 1)];
    spans.extend((3..300).map(|id| span(id, 2, "GET /book", 3)));
    spans.iter().map(Sketch::line).collect()
}

#[test]
fn a_baseline_or_suppression_may_name_the_span_inside_a_process() {
    let folder = project();
    folder.write("traces/good.jsonl", fanning_out());
    let config =
        format!("{TRACES}[analyze]\nfail-on = \"critical\"\n[analyze.detectors.fan-out]\nseverity = \"critical\"\n");
    gate(&folder, &config).exits(1).says("GET /shelf");
    let names = [("GET /shelf", 0), ("handler", 0), ("other handler", 1)];
    for (name, expected) in names {
        let suppression = format!("[[suppress]]\nrule = \"fan-out\"\nreason = \"known\"\noperation = \"{name}\"\n");
        assert_eq!(gate(&folder, &(config.clone() + &suppression)).code, expected, "{name}");
    }
    folder.run("baseline write").exits(0);
    let path = folder.join("causet-baseline.json");
    let written = fs::read_to_string(&path).unwrap();
    let fingerprint = |name| causet_report::outcome::fingerprint(&["fan-out", "shop", name]);
    for (name, expected) in names {
        fs::write(&path, written.replace(&fingerprint("GET /shelf"), &fingerprint(name))).unwrap();
        assert_eq!(gate(&folder, &config).code, expected, "{name}");
    }
}

#[test]
fn joining_close_numbers_moves_no_percentile_across_the_limit() {
    use causet_gate::{coarsened, statistic};
    use causet_report::statistics::{mixed, sorted};

    for seed in 0..20 {
        let numbers = sorted((0..5000).map(|at| 1_000_000 + mixed(seed << 32 | at) % 50_000));
        let exact: Vec<(f64, f64)> = numbers.into_iter().map(|number| (number as f64, 1.0)).collect();
        for name in ["min", "p50", "p90", "p99", "max"] {
            let value = statistic(name, &exact);
            for limit in [value - 1.0, value, value + 1.0] {
                let fewer = coarsened(&exact, limit);
                let found = statistic(name, &fewer);
                assert!(fewer.len() < 200 && (found / value - 1.0).abs() < 1e-3, "seed {seed}, {name}");
                assert_eq!(found.partial_cmp(&limit), value.partial_cmp(&limit), "seed {seed}, {name}");
                assert!((statistic("mean", &fewer) - statistic("mean", &exact)).abs() < 1e-3);
            }
        }
    }
}
