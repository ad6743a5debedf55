//! What `[history]` states about operations, roles and units gives the right verdict, and drops nothing unnamed.

use super::denied::{DENY, report};
use super::unread::check;
use causet_formats::UnknownFields;
use causet_report::outcome::Answer;
use serde_json::json;

#[test]
fn operations_are_brought_into_the_shape_of_their_model() {
    let cases: [(&str, &str, &[&str], [&str; 2]); 5] = [
        (
            "set",
            "operations.SADD = { f = 'add', true = '1', false = '0' }",
            &["SADD 'input':1,'output':1"],
            ["SADD 'input':1,'output':0", "SADD 'input':1,'output':1"],
        ),
        (
            "fifo-queue",
            "operations.take = { f = 'dequeue', null = ['-1', ''] }",
            &["take 'output':-1", "enqueue 'input':4"],
            ["take 'output':4", "take 'output':''"],
        ),
        (
            "counter",
            "operations.DECR = { f = 'add', input = '=-1' }\noutput = '+output'",
            &["add 'input':3", "DECR"],
            ["read 'output':'2'", "read 'output':'3'"],
        ),
        (
            "kv",
            "f = ['f', 'mode']\noperations.'put tail' = 'append'",
            &["put 'input':'a'", "put 'mode':'tail','input':'b'"],
            ["get 'output':'ab'", "get 'output':'b'"],
        ),
        (
            "priority-queue",
            "operations.push = { f = 'insert', input = ['-rank', 'job'] }\noperations.top = 'delete-min'",
            &["push 'rank':1,'job':'a'", "push 'rank':2,'job':'b'"],
            ["top 'output':'b'", "top 'output':'a'"],
        ),
    ];
    for (model, section, first, lasts) in cases {
        for (code, last) in (0..).zip(lasts) {
            check(&[first, &[last]].concat(), (section, &format!("{DENY} --model {model}")), code, &[]);
        }
    }
    check(&["put 'mode':'tail','input':'b'"], ("f = ['f', 'mode']", DENY), 2, &["operations.\"put tail\""]);
}

#[test]
fn a_stored_list_does_not_vouch_for_arguments() {
    let stored = ["put 'input':[1,2]", "get 'output':[1,2]"];
    check(&[&stored[..], &["put 'input':[3]"]].concat(), ("", DENY), 0, &[]);
    check(&[&stored[..], &["put 'input':'a'", "put 'input':['b','NX']"]].concat(), ("", DENY), 3, &["put.input"]);
}

#[test]
fn a_role_drops_no_output_unnamed() {
    let roles = "roles.nx = 'if-absent'\nroles.done = 'applied'\nroles.tag = 'version'";
    let first = "put 'input':5,'nx':true,'done':true,'tag':1";
    let refused = [first, "put 'input':6,'nx':true,'done':false,'output':[9]"];
    check(&refused, (roles, DENY), 3, &["put.output"]);
    check(&refused, (&format!("{roles}\nignore = ['put.output']"), DENY), 0, &[]);
    let variant = "roles.output = 'outcome'\nwords.fail = 'Err'";
    check(&["put 'input':5,'output':{'Err':9}"], (variant, DENY), 3, &["output.Err"]);
    let part = "roles.'output.done' = 'applied'";
    check(&["put 'input':5,'output':{'done':true,'was':9}"], (part, DENY), 3, &["output.was"]);
    check(&[first, "get 'tag':1"], (roles, DENY), 3, &["a version but no value"]);
    check(&[first, "get 'tag':1,'output':null"], (roles, DENY), 1, &[]);
}

#[test]
fn a_sign_belongs_to_its_alternative_and_a_missing_output_is_null() {
    for section in ["input = 'up|-down'", "input = '-down|up'"] {
        for (code, read) in [(0, "read 'output':3"), (1, "read 'output':7")] {
            check(&["read 'output':0", "add 'up':5", "add 'down':2", read], (section, DENY), code, &[]);
        }
    }
    let section = "operations.nx = { f = 'put-if-absent', true = 'OK', false = 'null' }";
    check(&["nx 'input':5,'output':'OK'", "nx 'input':6", "get 'output':5"], (section, DENY), 0, &[]);
    check(&["nx 'input':5,'output':'OK'", "nx 'input':6,'output':'timeout'"], (section, DENY), 0, &[]);
    check(&["on", "get 'output':'on'"], ("operations.on = { f = 'put', input = '=on' }", DENY), 0, &[]);
}

#[test]
fn the_unit_of_a_small_time_is_stated_or_a_guess() {
    let answer = |[start, end]: [&str; 2], section: &str| {
        let line = |(f, value, at): (&str, u8, f64)| {
            json!({"process": 0, "f": f, "value": value, start: at, end: if end == "t1" { at + 1.0 } else { 1.0 }})
                .to_string()
                + "\n"
        };
        report(
            &[("write", 1, 0.5), ("write", 2, 2.5), ("read", 1, 4.5)].map(line).concat(),
            section,
            UnknownFields::Deny,
        )
        .answer()
    };
    assert_eq!(answer(["start_ms", "t1"], "return = 't1'"), Some(Answer::Violated));
    assert_eq!(answer(["start", "latency_ms"], ""), Some(Answer::Unknown));
    assert_eq!(answer(["start", "latency_ms"], "time-unit = 'ms'"), Some(Answer::Violated));
}

#[test]
fn an_unknown_outcome_overrides_every_way_to_fail_and_a_dry_run_tests_no_condition() {
    let roles = "roles = { doubt = 'unknown', code = 'outcome', done = 'applied', no = 'refused' }\nwords = { fail = '9', mismatch = '3' }\nignore = ['put.output']";
    for failure in ["'code':9", "'code':3", "'done':false", "'no':true", "'status':'fail'"] {
        for (code, doubt) in [(0, true), (1, false)] {
            let put = format!("put 'input':5,{failure},'doubt':{doubt}");
            check(&["put 'input':4", &put, "get 'output':5"], (roles, DENY), code, &[]);
        }
    }
    for (code, read) in [(0, "get 'output':4"), (1, "get 'output':5")] {
        let operations = ["put 'input':4", "put 'input':5,'old':4,'dry':['All']", read];
        check(&operations, ("roles = { old = 'if-value', dry = 'dry-run' }", DENY), code, &[]);
    }
}

#[test]
fn objects_and_lists_are_built_from_the_parts_that_are_named() {
    let scan = "key = 'id'\nignore = ['key']\noperations.scan = { f = 'list', output = ['rows[].id', 'rows[].body'] }";
    for (code, rows) in
        [(0, "{'id':'k','body':5}"), (1, "{'id':'k','body':4}"), (1, ""), (3, "{'id':'k','body':5,'gone':1}")]
    {
        check(
            &["put 'id':'k','input':4", "put 'id':'k','input':5", &format!("scan 'rows':[{rows}]")],
            (scan, DENY),
            code,
            &[],
        );
    }
    check(&["put 'id':'k','input':5", "scan 'rows':{'id':'k','body':5}"], (scan, DENY), 0, &[]);
    let pay = "operations.pay = { f = 'transfer', input = { from = 'payer', to = 'payee', amount = 'cents' } }";
    for (code, read) in [(0, "read 'output':{'a':3,'b':7}"), (1, "read 'output':{'a':7,'b':3}")] {
        let operations = ["read 'output':{'a':5,'b':5}", "pay 'payer':'a','payee':'b','cents':2", read];
        check(&operations, (pay, &format!(r#"{DENY} --model-option balances={{"a":5,"b":5}}"#)), code, &[]);
    }
}

#[test]
fn a_put_of_null_may_be_a_delete() {
    let operations = ["put 'input':4", "put 'input':null", "contains 'output':false"];
    let options = &format!("{DENY} --model map");
    check(&operations, ("", options), 3, &["If that deletes the key"]);
    check(&operations, ("ignore = ['put.input']", options), 1, &[]);
    let section = "f = ['f', 'input']\ninput = 'input'\noperations = { put = 'delete', 'put *' = 'put' }";
    check(&operations, (section, options), 0, &[]);
}

#[test]
fn what_a_role_says_is_checked_or_named() {
    check(&["put 'input':4", "put 'input':5,'was':false"], ("roles.was = 'found'", DENY), 3, &["put.output"]);
    let section = "roles = { rev = 'if-version', new = 'version' }\nwords.mismatch = '409'";
    let (first, refused) = ("put 'input':4,'new':'a'", "put 'input':5,'status':409");
    check(&[first, refused], (section, DENY), 3, &["put.output"]);
    let creates = &format!("{section}\nwords.if-absent = 'missing'");
    check(&[first, refused], (creates, DENY), 0, &[]);
    check(&[first, "put 'input':5,'new':'b'"], (creates, DENY), 1, &[]);
    let lock = "operations.try = { f = 'acquire', false = 'BUSY' }";
    check(&["try 'output':'BUSY'"], (lock, &format!("{DENY} --model mutex")), 3, &["acquire.output"]);
    let tried = ["put 'input':4", "put 'input':5,'dry':true,'status':'info'", "get 'output':5,'dry':true"];
    check(&tried, ("roles.dry = 'dry-run'", DENY), 1, &[]);
}

#[test]
fn data_is_taken_neither_for_fewer_arguments_nor_for_a_list_of_items() {
    let both = |paths: &str| {
        format!("operations = {{ put = {{ f = 'put', input = {paths} }}, get = {{ f = 'get', output = {paths} }} }}")
    };
    check(&["put 'a':[3]", "get 'a':[3]"], (&both("['a.0', 'a.1']"), DENY), 0, &[]);
    check(&["put 'v[]':3", "put 'v[]':4", "get 'v[]':3"], (&both("'v[]'"), DENY), 1, &[]);
}

#[test]
fn a_dry_run_has_no_effect_however_it_ends() {
    let ends = [None, Some(("ok", None)), Some(("ok", Some(false))), Some(("info", None)), Some(("info", Some(true)))];
    for section in ["roles.dry = 'dry-run'", "roles-in.put.dry = 'dry-run'\norder = 'time'"] {
        for (end, (read, answer)) in
            ends.iter().flat_map(|end| [(4, Answer::Holds), (5, Answer::Violated)].map(|it| (end, it)))
        {
            let mut events = vec![
                (0, "invoke", "put", Some(4), None),
                (0, "ok", "put", None, None),
                (1, "invoke", "put", Some(5), Some(true)),
            ];
            events.extend(end.map(|(kind, dry)| (1, kind, "put", None, dry)));
            events.extend([(0, "invoke", "get", None, None), (0, "ok", "get", Some(read), None)]);
            let lines = events.into_iter().zip(1..).map(|((process, kind, f, value, dry), time)| {
                let mut line =
                    json!({"process": process, "type": kind, "f": f, "key": "k", "value": value, "time": time});
                dry.into_iter().for_each(|dry| line["dry"] = json!(dry));
                line.to_string() + "\n"
            });
            let found = report(&lines.collect::<String>(), section, UnknownFields::Deny).answer();
            assert_eq!(found, Some(answer), "{section} {end:?}");
        }
    }
}

#[test]
fn a_value_that_an_operation_takes_from_elsewhere_leaves_the_usual_one_unread() {
    for (own, down, read, field) in [
        ("down = { f = 'add', input = '=-1' }", "down 'input':2", "read 'output':2", "input"),
        ("down = { f = 'add', input = '-by' }", "down 'input':2,'by':1", "read 'output':2", "input"),
        (
            "down = { f = 'add', input = '=-1' }\ninput = 'input'\noutput = 'input'",
            "down 'input':2",
            "read 'input':2",
            "input",
        ),
        (
            "down = { f = 'add', input = '=-1' }\ninput = 'input'\noutput = 'sum|input'",
            "down 'input':2",
            "read 'input':2",
            "input",
        ),
        ("read = { f = 'read', output = 'sum' }", "add 'input':-1", "read 'output':1,'sum':2", "output"),
    ] {
        let (operations, options) = (["add 'input':3", down, read], &format!("{DENY} --model counter"));
        check(&operations, (&format!("operations.{own}"), options), 3, &[&format!("`{field}`")]);
        check(&operations, (&format!("operations.{own}\nignore = ['{field}']"), options), 0, &[]);
    }
}

#[test]
fn a_role_that_can_have_no_effect_is_named() {
    let operations = ["put 'input':4", "get 'output':4"];
    for roles in ["roles", "roles-in.put"] {
        check(&operations, (&format!("{roles}.'rev|=0' = 'if-version'"), DENY), 2, &["takes no constant"]);
    }
    check(&operations, ("roles-in.PUT.rev = 'if-version'", DENY), 0, &["no operation is called `PUT`"]);
}

#[test]
fn a_condition_makes_no_put_of_another_operation() {
    for (name, role, condition) in
        [("append", "if-value", 4), ("setnx", "if-value", 4), ("setBit", "if-version", 1), ("updateTtl", "if-value", 4)]
    {
        let operations = ["put 'input':4", &format!("{name} 'input':5,'when':{condition}"), "get 'output':5"];
        let (role, line) = (format!("roles.when = '{role}'"), format!("operations.\"{name}\" = \"put\""));
        check(&operations, (&role, DENY), 3, &[&line]);
        check(&operations, (&format!("{role}\n{line}"), DENY), 0, &[]);
    }
}

#[test]
fn each_process_may_number_its_own_calls() {
    let answer = |read: u8, returner: Option<u8>| {
        let lines = [
            json!({"process": 0, "type": "invoke", "n": 0, "f": "write", "value": 3}),
            json!({"process": 0, "type": "ok", "n": 0}),
            json!({"process": 0, "type": "invoke", "n": 1, "f": "write", "value": 4}),
            json!({"process": 1, "type": "invoke", "n": 1, "f": "read"}),
            json!({"process": returner, "type": "ok", "n": 1, "value": read}),
            json!({"process": 0, "type": "ok", "n": 1}),
        ];
        report(&lines.map(|line| line.to_string() + "\n").concat(), "id = 'n'", UnknownFields::Deny).answer()
    };
    assert_eq!([answer(4, Some(1)), answer(5, Some(1))], [Some(Answer::Holds), Some(Answer::Violated)]);
    assert_eq!(answer(5, None), Some(Answer::Unknown));
}

#[test]
fn a_return_ends_the_call_of_another_process_only_if_that_is_declared() {
    let answer = |first_id: u8, section: &str| {
        let lines = [
            json!({"process": 0, "type": "invoke", "n": first_id, "f": "write", "value": 3}),
            json!({"process": 1, "type": "invoke", "n": 1, "f": "write", "value": 4}),
            json!({"process": 0, "type": "ok", "n": first_id}),
            json!({"process": 0, "type": "fail", "n": 1}),
            json!({"process": 2, "type": "invoke", "n": 2, "f": "read"}),
            json!({"process": 2, "type": "ok", "n": 2, "value": 4}),
        ];
        report(&lines.map(|line| line.to_string() + "\n").concat(), section, UnknownFields::Deny).answer().unwrap()
    };
    let declared = "id = 'n'\nignore = ['return.process']";
    assert_eq!(
        [answer(0, "id = 'n'"), answer(0, declared), answer(1, declared)],
        [Answer::Unknown, Answer::Violated, Answer::Unknown]
    );
}

#[test]
fn compare_and_delete_takes_its_value_from_a_role() {
    for (code, expected) in [(0, 4), (1, 5)] {
        let operations =
            ["put 'input':4", &format!("compareAndDelete 'when':{expected},'output':true"), "get 'output':null"];
        check(&operations, ("roles.when = 'if-value'", &format!("{DENY} --model map")), code, &[]);
    }
}
