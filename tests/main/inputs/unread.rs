//! No verdict rests on a field or a result that was not read, and the advice of an unknown verdict settles it.

use crate::kit::Desk;

/// Operations of different clients on one key, one after the other. Each is given as the rest of its JSON object, with `'`
/// for quotes.
fn history(operations: &[&str]) -> String {
    let line = |(at, rest): (usize, &&str)| {
        let (function, rest) =
            rest.split_once(' ').map_or((*rest, String::new()), |(name, rest)| (name, format!(",{rest}")));
        format!("{{'process':{at},'f':'{function}','key':'k','call':{},'return':{}{rest}}}\n", 2 * at, 2 * at + 1)
    };
    operations.iter().enumerate().map(line).collect::<String>().replace('\'', "\"")
}

/// Checks with `unknown-fields = "warn"`, under which only a field that looks like a condition or an outcome gives unknown.
pub(super) fn check(operations: &[&str], (config, options): (&str, &str), code: i32, texts: &[&str]) -> String {
    let (history, config) = (history(operations), format!("unknown-fields = 'warn'\n[history]\n{config}\n"));
    let folder = Desk::with(&[("h", history.as_bytes()), ("causet.toml", config.as_bytes())]);
    folder.run(&format!("check h {options}")).exits(code).says_all(texts).text
}

pub(super) const PLAIN: (&str, &str) = ("", "");

/// The lines for `[history]` that an output proposes: the first that begins with each of these, and all with `words`.
pub(super) fn proposed(said: &str, starts: &[&str]) -> String {
    let lines = |start: &&str| {
        let all = said.lines().map(str::trim).filter(|line| line.starts_with(start) && line.contains(" = "));
        let all = all.chain(said.split('`').filter(|part| part.starts_with(start) && part.contains(" = ")));
        let found: Vec<&str> = all.take(if *start == "words" { usize::MAX } else { 1 }).collect();
        assert!(!found.is_empty(), "{start}: {said}");
        found.join("\n")
    };
    starts.iter().map(lines).collect::<Vec<_>>().join("\n")
}

/// The history is unknown at this line, and has the verdict `code` with the settings that its message proposes.
fn settled(operations: &[&str], line: u32, settings: &[&str], code: i32) {
    let said = check(operations, PLAIN, 3, &[&format!("line {line}")]);
    check(operations, (&proposed(&said, settings), ""), code, &[]);
}

#[test]
fn the_advice_about_a_field_settles_the_verdict() {
    let (first, read) = ("put 'input':1", "get 'output':1");
    let winners = [
        "put 'input':1,'output':'t1'",
        "put 'input':2,'basis':'t1','output':'t2'",
        "put 'input':3,'basis':'t1','output':'t3'",
    ];
    settled(&winners, 2, &["roles"], 1);
    let swaps = [first, "put 'input':2,'expected':1", "put 'input':3,'expected':1"];
    check(&swaps, PLAIN, 3, &["if-value"]);
    for (length, code) in [(2, 0), (3, 1)] {
        check(&swaps[..length], ("roles.expected = \"if-value\"", ""), code, &[]);
    }
    settled(&["put 'input':1,'output':{'ok':true}", "put 'input':2,'output':{'ok':false}", read], 2, &["roles"], 0);
    settled(&["put 'input':1,'output':1", "put 'input':2,'output':0", "get 'output':2"], 2, &["roles"], 1);
    settled(&["put 'input':1,'output':'done'", "put 'input':2,'output':'ErrBusy'", read], 2, &["roles", "words"], 0);
    settled(
        &["put 'input':1,'grpc':'OK'", "put 'input':2,'grpc':'DEADLINE_EXCEEDED'", read],
        2,
        &["roles", "words"],
        0,
    );
    settled(&["put 'input':1,'nx':true", "put 'input':2,'nx':true"], 1, &["roles"], 1);
    settled(&["put 'input':1,'committed':true", "put 'input':2,'committed':false", read], 2, &["roles"], 0);
    settled(&[first, "put 'input':2,'in_doubt_maybe':true", read], 2, &["roles"], 0);
    settled(&[first, "put 'input':2,'rejected':true", "get 'output':2"], 2, &["roles"], 1);
    settled(
        &["put 'input':1,'http':201", "put 'input':2,'http':409", "get 'output':1,'http':200"],
        2,
        &["roles", "words"],
        0,
    );
    settled(&["put 'input':1,'rc':0", "put 'input':2,'rc':7", read], 2, &["roles", "words"], 0);
    settled(
        &["put 'input':1,'bucket':'a'", "put 'input':2,'bucket':'b'", "get 'output':1,'bucket':'a'"],
        2,
        &["key"],
        0,
    );
    settled(&["put 'input':1,'ttl':5", "get 'output':null"], 1, &["ignore"], 1);
    settled(&[first, "get 'output':{'doc':[1],'age':3}"], 2, &["operations"], 0);
}

#[test]
fn conditions_and_parts_of_keys_are_seen_in_any_spelling() {
    for (condition, none) in [
        ("'overwrite':false", "'overwrite':true"),
        ("'flags':'NX'", "'flags':''"),
        ("'mode':'create'", "'mode':'upsert'"),
    ] {
        let put = |value: u8, rest: &str| format!("put 'input':{value},{rest}");
        settled(&[&put(1, condition), &put(2, condition), "get 'output':2"], 1, &["roles"], 1);
        settled(&[&put(1, condition), &put(2, none), "get 'output':2"], 1, &["roles"], 0);
    }
    for name in ["parent_id", "seq_no", "if_seq_no"] {
        let put = |value: u8| format!("put 'input':'v{value}','{name}':5,'output':{value}");
        settled(&["put 'input':'v','output':5", &put(6), &put(7)], 2, &["roles"], 1);
    }
    for name in ["tenant_id", "docId", "name"] {
        for (seen, code) in [(1, 0), (2, 1)] {
            let with = |operation: &str, object: u8| format!("{operation},'{name}':'t{object}'");
            let read = with(&format!("get 'output':{seen}"), 1);
            settled(&[&with("put 'input':1", 1), &with("put 'input':2", 2), &read], 2, &["key"], code);
        }
    }
    settled(&["put 'input':1", "put 'input':2,'note':'rejected'", "get 'output':2"], 2, &["roles", "words"], 1);
    settled(&["put 'input':1", "put 'input':2", "get 'output':1,'as_of':1"], 3, &["ignore"], 1);
}

#[test]
fn deletes_are_checked_wherever_their_results_are() {
    let shapes = [
        ("'deleted':true", "'deleted':false"),
        ("'deleted_count':1", "'deleted_count':0"),
        ("'rows_affected':1", "'rows_affected':0"),
        ("'output':{'acknowledged':true,'deletedCount':1}", "'output':{'acknowledged':true,'deletedCount':0}"),
        ("'output':'DELETED'", "'output':'NOT_FOUND'"),
    ];
    for (hit, miss) in shapes {
        let (put, found, missed) = ("put 'input':4", &*format!("delete {hit}"), &*format!("delete {miss}"));
        check(&[put, found, put, found], PLAIN, 3, &["nothing was tested"]);
        check(&[put, found, found], PLAIN, 3, &["`deletes=found`"]);
        for (operations, code) in [(&[put, found, missed][..], 0), (&[put, found, missed, found], 1)] {
            if hit.starts_with("'output'") {
                check(operations, PLAIN, code, &[]);
            } else {
                settled(operations, 3, &["roles"], code);
            }
        }
    }
    let rows = ["put 'input':4,'rows':1", "delete 'rows':1", "delete 'rows':1"];
    check(&rows, ("roles.rows = \"applied\"", ""), 3, &["`deletes=found`"]);
    let words = ["put 'input':4", "delete 'output':'DELETED'", "delete 'output':'DELETED'"];
    check(&words, ("roles.output = \"outcome\"\nwords.ok = \"DELETED\"", ""), 3, &["`deletes=found`"]);
}

#[test]
fn a_version_that_never_advances_is_no_constant() {
    let (first, second) = ("put 'input':'a','version':1", "put 'input':'b','version':1");
    settled(&[first, second, "get 'output':'b'"], 1, &["roles"], 1);
    let everywhere = [first, second, "get 'output':'b','version':1"];
    check(&everywhere, ("", "--model versioned-kv"), 3, &["no operation has a version"]);
    check(&everywhere, ("roles.version = \"version\"", "--model versioned-kv"), 1, &[]);
}

#[test]
fn one_field_may_have_the_expected_version_and_the_new_one() {
    let put = |(expected, new): (u8, u8)| {
        let event = |kind: &str| format!(r#"{{"process":1,"type":"{kind}","f":"put","key":"x""#);
        format!(
            "{},\"value\":\"v{new}\",\"version\":{expected}}}\n{},\"version\":{new}}}\n",
            event("invoke"),
            event("ok")
        )
    };
    for (last, role, code) in
        [((2, 3), "if-version", 0), ((1, 3), "if-version", 1), ((2, 1), "if-version", 1), ((1, 3), "version", 3)]
    {
        let (history, config) =
            ([(0, 1), (1, 2), last].map(put).concat(), format!("[history]\nroles.version = \"{role}\""));
        let folder = Desk::with(&[("h", history.as_bytes()), ("causet.toml", config.as_bytes())]);
        folder.run("check h").exits(code);
    }
}

#[test]
fn a_missing_result_is_not_null() {
    let (put, read) = ("put 'input':1", "get 'output':1");
    settled(&[put, "getAndSet 'input':2,'old_value':1", "get 'output':2"], 2, &["operations"], 0);
    settled(&[put, "LoadAndDelete 'removed':2"], 2, &["operations"], 1);
    settled(&["putIfAbsent 'input':1", "putIfAbsent 'input':2", read], 1, &["operations"], 1);
    check(&["putIfAbsent 'input':1", "putIfAbsent 'input':2,'output':1", read], PLAIN, 0, &[]);
    check(&["putIfAbsent 'input':1", "putIfAbsent 'input':2,'status':'fail'", read], PLAIN, 0, &[]);
    let redis = ["putIfAbsent 'input':1,'output':'OK'", "putIfAbsent 'input':2,'output':null", read];
    check(&redis, PLAIN, 3, &["line 2", "`setnx`"]);
    check(&redis, ("operations.putIfAbsent = \"setnx\"", ""), 0, &[]);
    for (stored, refused) in [("'output':'OK'", "'output':null"), ("'status':201", "'status':412")] {
        let put = |value: u8, rest: &str| format!("put 'input':{value},'if_absent':true,{rest}");
        check(&[&put(1, stored), &put(2, refused), read], PLAIN, 0, &[]);
        check(&[&put(2, refused), &put(1, stored), read], PLAIN, 1, &[]);
    }
}

#[test]
fn what_the_model_allows_for_is_no_reason_for_doubt() {
    let grants = ["acquire 'output':1,'ttl_ms':50", "acquire 'output':2,'ttl_ms':50"];
    check(&[grants[0], grants[1], "write 'input':[2,'v'],'output':true"], PLAIN, 0, &[" lease,"]);
    check(&grants, ("", "--model fenced-lock"), 3, &["`ttl_ms`"]);
    let puts = ["put 'input':1,'output':{'host':'a','took':3}", "put 'input':2,'output':{'host':'b','took':4}"];
    check(&[puts[0], puts[1], "get 'output':2"], PLAIN, 0, &[]);
    check(&[puts[0], puts[1], "get 'output':1"], PLAIN, 1, &[]);
    check(&["lock 'fence':5", "unlock", "lock 'fence':6"], PLAIN, 2, &["fenced-lock"]);
    for (token, code) in [(6, 0), (5, 1)] {
        let again = format!("lock 'fence':{token}");
        check(&["lock 'fence':5", "unlock", &again], ("", "--model fenced-lock"), code, &[]);
    }
}

#[test]
fn fields_that_cannot_matter_keep_the_verdict() {
    let fields = [
        "'host':'n@','request_id':'r@','latency_ms':@,'attempt':@,'leader':true",
        "'dc':'eu-@','shard':@,'server_version':'3.5.@','queued_at':@",
        "'version':2,'db':'main','code':200,'timeout':500@,'unknown':false,'consistency':'quorum'",
        "'meta':{'bytes':@,'served_by':'n@'}",
        "'scenario':'leader-failure','expect_faults':true,'mode':'create','tenant_id':7",
        "'parent_id':'s@','seq_no':@,'stream_id':'s@','note':'retried after @ were rejected','overwrite':true",
    ];
    for (fields, (seen, code)) in fields.into_iter().flat_map(|fields| [(fields, (2, 0)), (fields, (1, 1))]) {
        let operations = ["put 'input':1".to_owned(), "put 'input':2".to_owned(), format!("get 'output':{seen}")];
        let with = |(at, operation): (usize, &String)| format!("{operation},{}", fields.replace('@', &at.to_string()));
        let operations: Vec<String> = operations.iter().enumerate().map(with).collect();
        check(&operations.iter().map(String::as_str).collect::<Vec<_>>(), PLAIN, code, &[]);
    }
}

#[test]
fn results_are_checked_or_named() {
    let check = |operations: &[&str], options, code, texts: &[&str]| check(operations, ("", options), code, texts);
    let positions = ["enqueue 'input':1,'output':5", "enqueue 'input':2,'output':4", "dequeue 'output':1"];
    check(&positions, "--model fifo-queue", 3, &["line 1", "`results=unchecked`"]);
    check(&positions, "--model fifo-queue --model-option results=unchecked", 0, &["does not check the results"]);
    check(&["put 'input':1,'output':'STORED'", "put 'input':2,'output':'STORED'", "get 'output':2"], "", 0, &[]);
    let refused = ["put 'input':1,'output':'STORED'", "put 'input':2,'output':'NOT_STORED'", "get 'output':1"];
    check(&refused, "", 3, &["line 2", "roles.output"]);
    let config = "roles.output = \"outcome\"\nwords = { ok = \"STORED\", fail = \"NOT_STORED\" }";
    self::check(&refused, (config, ""), 0, &[]);
    let backwards = ["put 'input':'a','output':18", "put 'input':'b','output':17", "get 'output':'b'"];
    check(&backwards, "", 3, &["--model versioned-kv"]);
    check(&backwards, "--model versioned-kv", 1, &[]);
    let twice = ["put 'input':4", "delete 'output':true", "delete 'output':true"];
    check(&twice, "", 3, &["`deletes=found`"]);
    check(&twice, "--model-option deletes=found", 1, &[]);
    check(&twice, "--model-option deletes=ignored", 3, &["nothing was tested"]);
    check(&["put 'input':4", "delete 'output':false"], "", 1, &[]);
    check(&["put 'input':4", "delete 'output':1", "delete 'output':0"], "", 0, &[]);
    check(&["put 'input':4", "remove 'output':4", "remove 'output':4"], "", 3, &["`deletes=previous`"]);
    check(&["put 'input':4", "get 'output':'4'"], "", 3, &["line 2", "shape"]);
}

#[test]
fn usual_shapes_need_no_flags() {
    let cases: [(&str, [&str; 3], &str); 8] = [
        (
            "versioned-kv",
            [
                "put 'input':'a','etag':'x1'",
                "put 'input':'b','if_match':'x1','etag':'x2'",
                "put 'input':'c','if_match':'x2','etag':'x3'",
            ],
            "put 'input':'c','if_match':'x1','etag':'x3'",
        ),
        (
            "versioned-kv",
            [
                "put 'input':'a','expected_version':0",
                "get 'output':'a','version':1",
                "put 'input':'b','expected_version':0,'error':'ErrVersion'",
            ],
            "put 'input':'b','expected_version':1,'error':'ErrVersion'",
        ),
        (
            "versioned-kv",
            [
                "put 'input':'a','output':{'rev':7}",
                "put 'input':'a','output':{'rev':9}",
                "get 'output':{'value':'a','rev':9}",
            ],
            "get 'output':{'value':'a','rev':7}",
        ),
        (
            "map",
            [
                "LoadOrStore 'input':5,'output':[5,false]",
                "Swap 'input':6,'output':[5,true]",
                "LoadAndDelete 'output':[6,true]",
            ],
            "Load 'output':[0,false]",
        ),
        (
            "map",
            ["putIfAbsent 'input':5,'output':null", "put 'input':6,'output':5", "remove 'output':6"],
            "putIfAbsent 'input':7,'output':null",
        ),
        (
            "map",
            ["SETNX 'input':5,'output':1", "GETSET 'input':6,'output':5", "SETNX 'input':7,'output':0"],
            "SETNX 'input':7,'output':1",
        ),
        (
            "kv",
            ["get 'output':'','found':false", "put 'input':'a'", "get 'output':'a','found':true"],
            "get 'output':'','found':false",
        ),
        (
            "lease",
            ["acquire 'token':3", "acquire 'token':4", "keepAlive 'token':4,'output':true"],
            "keepAlive 'token':3,'output':true",
        ),
    ];
    for (model, [first, second, right], wrong) in cases {
        check(&[first, second, right], PLAIN, 0, &[&format!(" {model},")]);
        check(&[first, second, wrong], PLAIN, 1, &[]);
    }
}

#[test]
fn paths_lead_into_lists() {
    let config =
        "operations.put = { f = \"put\", input = \"args.-1\" }\noperations.get = { f = \"get\", output = \"kvs.0.v\" }";
    for (seen, code) in [(2, 0), (1, 1)] {
        let read = format!("get 'kvs':[{{'v':{seen}}}]");
        check(&["put 'args':[0,1]", "put 'args':[0,2]", &read], (config, ""), code, &[]);
    }
}

#[test]
fn merged_files_and_gates_name_the_field_too() {
    let text = history(&["put 'input':1", "put 'input':2,'applied':false", "get 'output':1"]);
    let (first, rest) = text.split_once('\n').unwrap();
    let config = "[[check]]\ninputs = \"*.jsonl\"\nmerge = true\nfail-on = \"violated\"\nlenient = true\n";
    let files = [("a.jsonl", first.as_bytes()), ("b.jsonl", rest.as_bytes()), ("causet.toml", config.as_bytes())];
    let folder = Desk::with(&files);
    for command in ["check a.jsonl b.jsonl --merge", "gate"] {
        folder.run(command).exits(3).says("b.jsonl, line 1").says("`applied`");
    }
}
