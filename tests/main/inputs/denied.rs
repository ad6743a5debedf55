//! With `unknown-fields = "deny"`, no field and no guess gives a wrong verdict, and the proposed lines give the right one.

use super::STALE;
use super::unread::{check, proposed};
use crate::kit::{Desk, Draws, Random};
use causet_formats::UnknownFields;
use causet_gate::config;
use causet_pipeline::{CheckOptions, Context, read_bytes};
use causet_report::outcome::{Answer, Report};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

pub(super) const DENY: &str = "--unknown-fields deny";

/// Random letters, or a name that sounds harmless; sometimes in an object.
fn field_name(random: &mut Random) -> String {
    let plain =
        ["node", "host", "index", "level", "id", "seq", "note", "trace_id", "attempts", "span_id", "n", "thread"];
    let letters: String = (0..4 + random.index(5)).map(|_| char::from(b'a' + random.index(26) as u8)).collect();
    let name = if random.one_in(2) { letters } else { random.choose(&plain).to_owned() };
    format!("{}{name}", ["", "", "", "metadata.", "options."][random.index(5)])
}

/// What the further field of a history means.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Meaning {
    PartOfKey,
    Refused,
    Applied,
}

/// Puts and gets, one after the other. If `is_wrong`, the last get returns what it would if the field meant nothing.
fn records(random: &mut Random, (path, meaning): (&str, Meaning), is_wrong: bool) -> Vec<Value> {
    let flags = [[json!(false), json!(true)], [json!(0), json!(1)]];
    let parts = [[json!("a"), json!("b")], [json!(3), json!(4)], [json!(0), json!(1)]];
    let values =
        if meaning == Meaning::PartOfKey { parts[random.index(3)].clone() } else { flags[random.index(2)].clone() };
    let mut steps: Vec<(bool, bool)> = (0..random.index(8)).map(|_| (random.one_in(2), random.one_in(2))).collect();
    steps.extend([(true, false), (true, true), (false, false)]);
    let (mut stored, last) = (BTreeMap::new(), steps.len() - 1);
    let record = |(at, (is_put, is_marked)): (usize, (bool, bool))| {
        let object = meaning == Meaning::PartOfKey && is_marked;
        let is_refused = meaning != Meaning::PartOfKey && is_marked && is_put;
        stored.extend((is_put && !is_refused).then_some((object, at)));
        let mut record = json!({"process": at % 2, "f": if is_put { "put" } else { "get" }, "key": "k"});
        let seen = if is_wrong && at == last { Some(at - 1) } else { stored.get(&object).copied() };
        record["value"] = if is_put { json!(at) } else { json!(seen) };
        let slot = path.split('.').fold(&mut record, |record, name| &mut record[name]);
        *slot = values[usize::from((object || is_refused) != (meaning == Meaning::Applied))].clone();
        record
    };
    steps.into_iter().enumerate().map(record).collect()
}

/// As complete operations with causet's names, or with others, or as events whose returns have the further field or lack it.
fn written(records: &[Value], style: usize) -> String {
    let line = |(at, record): (usize, &Value)| {
        let with = |more: Value| {
            let mut record = record.clone();
            record.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            record.to_string() + "\n"
        };
        let is_put = record["f"] == "put";
        match style {
            0 => with(json!({"call": 2 * at, "return": 2 * at + 1}))
                .replace("\"value\"", if is_put { "\"input\"" } else { "\"output\"" }),
            1 => with(json!({"start": 2 * at, "end": 2 * at + 1})).replace("\"f\"", "\"op\""),
            3 if is_put => {
                let end = json!({"process": record["process"], "type": "ok", "f": "put", "value": record["value"]});
                with(json!({"type": "invoke"})) + &end.to_string() + "\n"
            }
            _ if is_put => with(json!({"type": "invoke"})) + &with(json!({"type": "ok"})),
            _ => with(json!({"type": "invoke", "value": null})) + &with(json!({"type": "ok"})),
        }
    };
    records.iter().enumerate().map(line).collect()
}

pub(super) fn report(history: &str, section: &str, unknown_fields: UnknownFields) -> Report {
    let loaded = config::parse(Path::new("causet.toml"), format!("[history]\n{section}")).unwrap();
    let context = Context::default().with_reading(|reading| {
        reading.mapping = loaded.config.history;
        reading.unknown_fields = unknown_fields;
    });
    causet_pipeline::check(&read_bytes("h", history.as_bytes(), &context), &CheckOptions::default(), &context)
}

#[test]
fn a_field_of_any_name_gives_no_wrong_verdict_and_one_line_gives_the_right_one() {
    for seed in crate::sample::seeds(60, 600) {
        let mut random = Random::new(seed);
        let (path, is_wrong) = (field_name(&mut random), random.one_in(2));
        let meaning = [Meaning::PartOfKey, Meaning::Refused, Meaning::Applied][random.index(3)];
        let history = written(&records(&mut random, (&path, meaning), is_wrong), random.index(4));
        let denied = report(&history, "", UnknownFields::Deny);
        assert_eq!(denied.answer(), Some(Answer::Unknown), "seed {seed}:\n{history}");
        let [field] = &denied.unread_fields[..] else { panic!("seed {seed}: {:?}\n{history}", denied.unread_fields) };
        assert_eq!(field.field, path, "seed {seed}");
        let warned = report(&history, "", UnknownFields::Warn);
        let condition = warned.condition(&warned.results);
        let is_named = condition == Some(format!("if `{path}` does not matter"));
        assert!(is_named || warned.answer() == Some(Answer::Unknown), "seed {seed}:\n{history}");
        let line = match meaning {
            Meaning::PartOfKey => proposed(&field.settings.join("\n"), &["key"]),
            Meaning::Refused => format!("roles.{path:?} = \"refused\""),
            Meaning::Applied => format!("roles.{path:?} = \"applied\""),
        };
        let (settled, right) = (report(&history, &line, UnknownFields::Deny), [Answer::Holds, Answer::Violated]);
        assert_eq!(settled.answer(), Some(right[usize::from(is_wrong)]), "seed {seed}: {line}\n{history}{settled:?}");
    }
}

#[test]
fn neither_an_empty_value_nor_a_failure_excuses_a_field() {
    for (rest, field) in [
        ("'expected':null", "expected"),
        ("'filter':{}", "filter"),
        ("'mode':''", "mode"),
        ("'time':7", "time"),
        ("'status':'fail','later':true", "later"),
    ] {
        let operations = ["put 'input':1", &format!("put 'input':1,{rest}"), "get 'output':1"];
        check(&operations, ("", DENY), 3, &[&format!("line 2: the field `{field}`")]);
        check(&operations, ("", &format!("{DENY} --ignore-field {field}")), 0, &[]);
    }
    check(&["put 'input':1,'output':{'dryRun':true}", "get 'output':1"], ("", DENY), 3, &["`put.output`"]);
    check(&["put 'input':1", "get 'input':'stale','output':null"], ("", DENY), 3, &["`get.input`"]);
    check(&["put 'input':1,'row':1", "get 'output':1,'row':1"], ("key = 'row'", DENY), 3, &["field `key`"]);
    let swap = "operations.swap = { f = 'cas', input = ['old', 'input'] }";
    check(&["put 'input':1,'old':5", "get 'output':1"], (swap, DENY), 3, &["field `old`"]);
    let null = ["put 'input':1", "put 'input':2,'old':null"];
    check(&null, ("roles.old = 'if-value'", DENY), 3, &["field `old`"]);
}

#[test]
fn a_stated_flag_counts_for_reads_and_failures_too() {
    let refused = ("roles.wrongLeader = 'refused'", DENY);
    for (flag, code) in [(true, 0), (false, 1)] {
        let read = format!("get 'output':null,'wrongLeader':{flag}");
        check(&["put 'input':1", &read, "get 'output':1"], refused, code, &[]);
        let write = format!("put 'input':2,'status':'fail','timedOut':{flag}");
        check(&["put 'input':1", &write, "get 'output':2"], ("roles.timedOut = 'unknown'", DENY), code, &[]);
    }
}

#[test]
fn names_that_differ_only_in_separators_keep_their_own_roles() {
    let roles = ("roles.rev = 'version'\nroles._rev = 'if-version'", DENY);
    for (expected, code) in [("2-b", 0), ("1-a", 1)] {
        let third = format!("put 'input':3,'_rev':'{expected}','rev':'3-c'");
        check(&["put 'input':1,'rev':'1-a'", "put 'input':2,'_rev':'1-a','rev':'2-b'", &third], roles, code, &[]);
    }
}

#[test]
fn a_field_of_other_operations_is_not_excused_by_its_role_or_by_zero() {
    let operations = ["put 'input':1", "put 'input':2", "get 'output':1,'at':1"];
    check(&operations, ("roles.at = 'if-version'", DENY), 3, &["`at`"]);
    check(&operations, ("roles.at = 'if-version'\nignore = ['at']", DENY), 1, &[]);
    let cas = "operations.cas = { f = 'cas', input = ['old', 'input'] }";
    check(&["put 'input':1", "put 'input':2,'old':0", "get 'output':1"], (cas, DENY), 3, &["`old`"]);
}

#[test]
fn a_flag_of_unknown_meaning_is_proposed_both_ways() {
    let operations = ["put 'input':1,'undone':false", "put 'input':2,'undone':true", "get 'output':2"];
    check(&operations, ("", DENY), 3, &["\"applied\"  # if true says", "\"refused\"  # if true says"]);
}

#[test]
fn a_guess_needs_its_line() {
    for (second, start, code) in [
        ("put 'input':2,'error':'not the leader'", "words.fail", 1),
        ("put 'input':2,'status':'error'", "words.fail", 1),
        ("put 'input':2,'status':'failed','error':'connection reset'", "words.info", 0),
        ("put 'input':2,'status':'fail','error':'connection reset'", "words.info", 0),
        ("put 'input':2,'success':false", "roles", 1),
        ("put 'input':2,'if_absent':true", "roles", 1),
    ] {
        let operations = ["put 'input':1", second, "get 'output':2"];
        let said = check(&operations, ("", DENY), 3, &["unrecognized"]);
        check(&operations, (&proposed(&said, &[start]), DENY), code, &[]);
    }
    for error in ["read timeout", "read ETIMEDOUT"] {
        let failed = format!("put 'input':2,'status':'failed','error':'{error}'");
        check(&["put 'input':1", &failed, "get 'output':2"], ("", DENY), 0, &[]);
    }
}

#[test]
fn a_further_convention_is_a_line_of_configuration() {
    let create = |value: u8| format!("put 'input':{value},'condition':'attribute_not_exists(pk)'");
    let section = "roles.condition = 'if-absent'\nwords.if-absent = 'attribute_not_exists*'";
    check(&[&create(1), "get 'output':1"], (section, DENY), 0, &[]);
    check(&[&create(1), &create(2)], (section, DENY), 1, &[]);
    for (took, answer) in [(900, Answer::Holds), (100, Answer::Violated)] {
        let line = |(f, value, ts, took)| {
            json!({"client": f, "op": f, "value": value, "ts": ts, "elapsed": took}).to_string() + "\n"
        };
        let history = [("write", 1, 1000, 10), ("write", 2, 2000, 10), ("read", 1, 2500, took)].map(line).concat();
        assert_eq!(report(&history, "", UnknownFields::Deny).answer(), Some(Answer::Unknown));
        assert_eq!(report(&history, "return = 'ts'\ntime-unit = 'ms'", UnknownFields::Deny).answer(), Some(answer));
    }
    // Only the calls have the whole key.
    for (slot, answer) in [(1, Answer::Holds), (0, Answer::Violated)] {
        let events = |(f, value, slot): (&str, u8, u8)| {
            let call = json!({"process": 0, "type": "invoke", "f": f, "key": "k", "slot": slot, "value": value});
            format!("{call}\n{}\n", json!({"process": 0, "type": "ok", "f": f, "key": "k", "value": value}))
        };
        let history = [("put", 1, 0), ("put", 2, slot), ("get", 1, 0)].map(events).concat();
        assert_eq!(report(&history, "key = ['slot', 'key']", UnknownFields::Deny).answer(), Some(answer));
    }
}

#[test]
fn every_report_has_the_condition() {
    let history = STALE.replace("\"key\"", "\"cf\":1,\"key\"");
    for (history, code) in [(history.replace("\"output\":1", "\"output\":2"), 0), (history, 1)] {
        let folder = Desk::with(&[("h", history.as_bytes()), ("causet.toml", b"[check]\ninputs = 'h'".as_slice())]);
        for report in ["text", "json", "ndjson", "junit", "sarif", "github", "html"] {
            for command in ["check h", "gate"] {
                let command = format!("{command} --unknown-fields warn --report {report}=out");
                folder.run(&command).exits(code);
                let written = folder.read("out");
                assert!(written.contains("if `cf` does not matter"), "{command}: {written}");
            }
        }
    }
}

#[test]
fn the_fields_of_jepsen_and_of_our_recorders_need_no_entry() {
    let event = |index: u8, kind: &str, rest: &str| {
        format!("{{:index {index} :process 0 :type :{kind} :f :write :value 1 {rest}}}\n")
    };
    let edn =
        [event(0, "invoke", ""), event(1, "fail", ":error :busy"), event(2, "invoke", ""), event(3, "ok", "")].concat();
    let edn = edn + &[event(4, "invoke", ""), event(5, "ok", "")].concat().replace(":write", ":read");
    let nemesis = format!("{edn}{{:process :nemesis :type :info :f :kill :targets [1]}}");
    let further = edn.replace(":index 2", ":index 2 :cf 1");
    let files = [("a.edn", nemesis.as_bytes()), ("b.edn", further.as_bytes()), ("run/history.edn", further.as_bytes())];
    let folder = Desk::with(&files[..2]);
    folder.run(&format!("check a.edn {DENY}")).exits(0);
    folder.run(&format!("check b.edn {DENY}")).exits(3).says("line 3: the field `cf`");
    folder.write(files[2].0, files[2].1);
    folder.write("run/results.edn", "{:valid? true}");
    folder.run(&format!("check run {DENY}")).exits(0).says("as in Jepsen, `cf` does not matter");
    folder.run("simulate raft --ops 40 --seed 1 --out simulated").exits(0);
    folder.copy(folder.join("simulated/history.jsonl"), "copy.jsonl");
    folder.run(&format!("check copy.jsonl {DENY}")).exits(0);
}

#[test]
fn init_shows_each_field_and_sets_no_guess() {
    let history = STALE.replace("\"key\"", "\"cf\":\"lock\",\"if_absent\":false,\"key\"");
    let folder = Desk::with(&[("h", history.as_bytes())]);
    let shown = [
        "# \"ann\", \"bob\"",
        "## \"cf\": \"lock\"",
        "# key = [\"cf\", \"key\"]",
        "# roles.\"if_absent\" = \"if-absent\"",
    ];
    folder.run("init --from h").exits(0).says_all(&shown);
    folder.run("convert h --to jsonl").exits(3).says("not converted: `cf`");
    folder.run("convert h --to jsonl --lenient").exits(0).says("not converted: `cf`");
    let table = Desk::with(&[("t", b"client,op,key,value,start,end,cf\n1,put,k,1,0,5,a\n2,get,k,,6,9,a\n")]);
    table.run("init --from t").exits(0).says("# ignore = [\"cf\"]");
    folder.run("gate").exits(3).says("`cf` and `if_absent`");
    let config = folder.read("causet.toml");
    let config = config.replace(shown[2], &shown[2][2..]).replace(shown[3], &shown[3][2..]);
    folder.write("causet.toml", config);
    folder.run("gate").exits(1);
}

#[test]
fn a_word_that_nobody_wrote_may_be_the_recorders() {
    for [element, marker] in [["1", "'timeout'"], ["1", "'drained'"], ["'a'", "'ErrClosed'"]] {
        let (put, take) = (format!("enqueue 'input':{element}"), |output: &str| format!("dequeue 'output':{output}"));
        let operations = [put, take(element), take(marker)];
        let operations = operations.each_ref().map(String::as_str);
        let said = check(&operations, ("", DENY), 3, &["line 3", "nobody wrote that"]);
        check(&operations, (&proposed(&said, &["status", "output", "words"]), DENY), 0, &[]);
        check(&operations, ("", "--model-option results=unchecked"), 1, &[]);
    }
}

#[test]
fn any_field_can_select_the_keys_of_a_listing() {
    let line = |(at, mut record): (usize, Value)| {
        (record["process"], record["call"], record["return"]) = (json!(0), json!(2 * at), json!(2 * at + 1));
        format!("{record}\n")
    };
    for (role, value, listed) in [
        ("after", json!("a"), json!(["b", "c"])),
        ("from", json!("c"), json!(["c"])),
        ("to", json!("b"), json!(["a"])),
        ("prefix", json!("b"), json!(["b"])),
        ("limit", json!(2), json!(["a", "b"])),
    ] {
        for (output, answer) in [(listed, Answer::Holds), (json!(["a", "c"]), Answer::Violated)] {
            let puts = ["a", "b", "c"].map(|key| json!({"f": "put", "key": key, "input": 1}));
            let records = puts.into_iter().chain([json!({"f": "list", "cursor": value, "output": output})]);
            let history: String = records.enumerate().map(line).collect();
            let denied = report(&history, "", UnknownFields::Deny);
            let setting =
                proposed(&denied.unread_fields[0].settings.join("\n"), &[&format!("roles.\"cursor\" = \"{role}\"")]);
            assert_eq!(report(&history, &setting, UnknownFields::Deny).answer(), Some(answer), "{setting}\n{history}");
        }
    }
    let of_get = ["put 'input':1", "get 'output':1,'cursor':'a'"];
    check(&of_get, ("roles.cursor = 'after'", DENY), 3, &["field `cursor`"]);
}

#[test]
fn the_entries_of_a_listing_can_be_taken_out_of_its_reply() {
    let history = r#"{"process":0,"f":"put","key":"p/1","input":1,"call":0,"return":1}
        {"process":0,"f":"list","prefix":"p/","output":{"Contents":[],"Count":7},"call":2,"return":3}"#;
    let setting = r#"{ f = "list", output = "output.Contents" }"#;
    let folder = Desk::with(&[("h", history.as_bytes())]);
    folder.run("check h").exits(3).says(setting);
    let with = |more: &str| report(history, &format!("operations.list = {setting}\n{more}"), UnknownFields::Deny);
    assert_eq!(with("").unread_fields[0].field, "output.Count");
    assert_eq!(with("ignore = ['output.Count']").answer(), Some(Answer::Violated));
}

#[test]
fn any_word_can_say_why_a_change_was_refused() {
    for (field, setting) in [("status", ""), ("error", ""), ("rc", "roles.rc = 'outcome'")] {
        let section = format!("roles.nx = 'if-absent'\nwords = {{ mismatch = 'Nope', no-key = 'Gone' }}\n{setting}");
        let (refused, missed) = (format!("put 'input':2,'nx':true,'{field}':'Nope'"), format!("get '{field}':'Gone'"));
        for (operations, code) in [
            (["get 'output':null", "put 'input':1", &refused], 0),
            ([&refused, "put 'input':1", "get 'output':1"], 1),
            ([&missed, "put 'input':1,'nx':true", "get 'output':1"], 0),
            (["put 'input':1,'nx':true", "get 'output':1", &missed], 1),
        ] {
            check(&operations, (&section, DENY), code, &[]);
        }
    }
}

#[test]
fn the_version_zero_means_what_a_line_says() {
    let roles = "roles.new = 'version'\nroles.old = 'if-version'";
    let put = |value: u8, old: u8| format!("put 'input':{value},'old':{old},'new':{}", value - 1);
    for (old, code) in [(1, 0), (0, 1)] {
        let operations = ["put 'input':1,'new':0", &put(2, 0), &put(3, old), "get 'output':3"];
        check(&operations, (roles, ""), 3, &["first-version = 0"]);
        let said = check(&operations, (roles, DENY), 3, &["first-version = 1"]);
        let section = format!("{roles}\n{}", proposed(&said, &["first-version = 0"]));
        check(&operations, (&section, DENY), code, &["shown plus 1"]);
    }
    let unshifted = ["put 'input':1,'new':0", "get 'output':{'value':1,'version':0}"];
    check(&unshifted, ("roles.new = 'version'\nfirst-version = 0", DENY), 3, &["needs an entry in `roles`"]);
    for (first, code) in [(0, 1), (1, 0)] {
        check(&[&put(2, 0), "get 'output':2"], (&format!("{roles}\nfirst-version = {first}"), DENY), code, &[]);
    }
}

#[test]
fn a_condition_of_any_name_inside_the_input_gives_no_wrong_verdict() {
    for seed in 0..100 {
        let mut random = Random::new(seed);
        let (name, is_wrong, is_list) = (field_name(&mut random).replace('.', "_"), random.one_in(2), random.one_in(2));
        let create = if is_list { json!([2, true]) } else { json!({"data": 2, &name: true}) };
        let mut records = vec![
            json!({"process": 0, "f": "put", "key": "a", "value": 1}),
            json!({"process": 0, "f": "get", "key": "a", "value": 1}),
            json!({"process": 0, "f": "put", "key": if is_wrong { "a" } else { "b" }, "value": create}),
        ];
        records
            .extend(random.one_in(2).then(|| json!({"process": 0, "f": "get", "key": records[2]["key"], "value": 2})));
        let history = written(&records, 0);
        assert_eq!(report(&history, "", UnknownFields::Deny).answer(), Some(Answer::Unknown), "{history}");
        let [value, flag] = if is_list { ["0", "1"] } else { ["data", &name] };
        let section = format!("input = 'input.{value}|input'\nroles.'input.{flag}' = 'if-absent'");
        let right = if is_wrong { Answer::Violated } else { Answer::Holds };
        assert_eq!(report(&history, &section, UnknownFields::Deny).answer(), Some(right), "{history}");
    }
    let documents = ["put 'input':{'a':1}", "get 'output':{'a':1}", "put 'input':{'a':2}", "get 'output':{'a':1}"];
    check(&documents, ("", DENY), 1, &[]);
    check(&[documents[0], "get 'output':null"], ("ignore = ['put.input']", DENY), 1, &[]);
}

#[test]
fn the_hint_for_a_condition_that_does_not_fit_settles_it() {
    let read = ["put 'input':1", "get 'output':1,'at':7"];
    for (operations, role, start, code) in [
        ([read[0], read[1], "put 'input':2,'at':7"], "if-version", "roles-in", 0),
        ([read[0], read[1], "put 'input':2,'at':6"], "if-version", "roles-in", 1),
        (["put 'input':1,'at':null", "put 'input':2", "get 'output':2"], "if-value", "words", 0),
        (["put 'input':1", "put 'input':2,'at':null", "get 'output':2"], "if-value", "words", 1),
    ] {
        let section = format!("roles.at = '{role}'\n");
        let said = check(&operations, (&section, DENY), 3, &["`at`"]);
        check(&operations, (&(section + &proposed(&said, &[start])), DENY), code, &[]);
    }
    let columns = ["put 'input':1,'at':null", "delete 'at':null", "get 'output':null,'at':null"];
    check(&columns, ("roles.at = 'if-version'\nwords.if-absent = 'null'", DENY), 0, &[]);
    let modes = ("roles.mode = 'if-absent'\nwords.if-present = 'XX'", DENY);
    for (first, code) in [("put 'input':1,'mode':'NX'", 0), ("get 'output':null", 1)] {
        check(&[first, "put 'input':2,'mode':'XX'", "get 'output':2"], modes, code, &[]);
    }
}

#[test]
fn an_operation_that_the_model_lacks_may_explain_any_read() {
    for (model, seen) in [("pn-counter", "3"), ("counter", "7"), ("set", "[2,5]"), ("g-set", "[]")] {
        let operations = ["add 'input':5", "tweak 'input':2", &format!("read 'output':{seen}")];
        check(&operations, ("", &format!("--model {model}")), 3, &["tweak"]);
    }
    for (sum, code) in [(3, 0), (7, 1)] {
        let operations = ["read 'output':0", "add 'input':5", "decr 'input':2", &format!("read 'output':{sum}")];
        check(&operations, ("operations.decr = { f = 'add', input = '-input' }", DENY), code, &[]);
    }
}

#[test]
fn a_field_of_jepsens_maps_can_be_a_part_of_the_key() {
    for (key, value) in [("key", ":key 7 :value #"), ("value.0", ":value [7 #]")] {
        for (table, answer) in [(1, Answer::Holds), (0, Answer::Violated)] {
            let events = |(f, called, returned, table): (&str, &str, &str, u8)| {
                let event = |(kind, it)| {
                    format!("{{:process 0 :type :{kind} :f :{f} :table {table} {}}}\n", value.replace('#', it))
                };
                [("invoke", called), ("ok", returned)].map(event).concat()
            };
            let history =
                [("write", "1", "1", 0), ("write", "2", "2", table), ("read", "nil", "1", 0)].map(events).concat();
            assert_eq!(
                report(&history, &format!("key = ['table', '{key}']"), UnknownFields::Deny).answer(),
                Some(answer),
                "{history}"
            );
        }
    }
}

#[test]
fn what_the_mapping_names_needs_no_further_line() {
    let dry = ["put 'input':1,'options':{}", "put 'input':2,'options':{'dry':true}", "get 'output':2"];
    check(&dry, ("roles.'options.dry' = 'refused'", DENY), 1, &[]);
    let stored = "operations.add = 'put-if-absent'\nroles.said = 'outcome'\nwords = { ok = 'Y', mismatch = 'N' }";
    let swap = "value = 'item'\noperations.swap = { f = 'cas', input = ['old', 'item'], output = 'won' }";
    for (said, old, code) in [("N", 1, 0), ("Y", 5, 1)] {
        check(
            &["add 'input':1,'said':'Y'", &format!("add 'input':2,'said':'{said}'"), "get 'output':1"],
            (stored, DENY),
            code,
            &[],
        );
        check(&["put 'item':1", &format!("swap 'item':2,'old':{old},'won':true")], (swap, DENY), code, &[]);
    }
    let folder = Desk::with(&[("h", br#"{"who":"ann","op":"put","value":1,"start":0,"end":1}"#)]);
    folder.run("init --from h").exits(0).says("no field looks like `process`").says("## \"who\": \"ann\"");
}

#[test]
fn a_completion_may_lack_a_part_of_the_key_but_a_call_may_not() {
    for (events, answer) in [
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 0", "[1 5]"], Answer::Holds),
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 0", "[1 nil]"], Answer::Violated),
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 1", "[1 nil]"], Answer::Holds),
        // The parts that a completion does state contradict its call.
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 0", "[2 5]"], Answer::Unknown),
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 0", "5 :table 1"], Answer::Unknown),
        // The other table may have had that value from the start.
        (["[1 5] :table 0", "[1 5]", "[1 nil] :table 1", "[1 5]"], Answer::Unknown),
        (["5 :table 0", "5 :table 0", "nil :table 1", "5 :table 1"], Answer::Unknown),
    ] {
        let heads = [":invoke :f :write", ":ok :f :write", ":invoke :f :read", ":ok :f :read"];
        let history =
            [0, 1, 2, 3].map(|at| format!("{{:process 0 :type {} :value {}}}\n", heads[at], events[at])).concat();
        assert_eq!(
            report(&history, "key = ['table', 'value.0']", UnknownFields::Deny).answer(),
            Some(answer),
            "{history}"
        );
    }
}
