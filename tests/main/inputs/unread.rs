//! No verdict rests on a field or a result that was not read, and the advice of an unknown verdict settles it.

use super::{expect, folder};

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

fn check(name: &str, operations: &[&str], (config, options): (&str, &str), code: i32, texts: &[&str]) -> String {
    let (history, config) = (history(operations), format!("[history]\n{config}\n"));
    let folder = folder(name, &[("h", history.as_bytes()), ("causet.toml", config.as_bytes())]);
    expect(folder, format!("check h {options}").trim_end(), code, texts)
}

const PLAIN: (&str, &str) = ("", "");

/// The history is unknown at this line, and has the verdict `code` with the settings that its message quotes.
fn settled(operations: &[&str], line: u32, settings: &[&str], code: i32) {
    let said = check("unread-fields", operations, PLAIN, 3, &[&format!("line {line}")]);
    let quoted = |start: &&str| {
        said.split('`').find(|part| part.starts_with(start)).unwrap_or_else(|| panic!("{start}: {said}"))
    };
    let config: Vec<&str> = settings.iter().map(quoted).collect();
    check("unread-fields", operations, (&config.join("\n"), ""), code, &[]);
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
    check("unread-fields", &swaps, PLAIN, 3, &["\"if-value\""]);
    for (length, code) in [(2, 0), (3, 1)] {
        check("unread-fields", &swaps[..length], ("roles.expected = \"if-value\"", ""), code, &[]);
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
fn fields_that_cannot_matter_keep_the_verdict() {
    let fields = [
        "'host':'n@','request_id':'r@','latency_ms':@,'attempt':@,'leader':true",
        "'dc':'eu-@','shard':@,'server_version':'3.5.@','queued_at':@",
        "'version':2,'db':'main','code':200,'timeout':500@,'unknown':false,'consistency':'quorum'",
        "'meta':{'bytes':@,'served_by':'n@'}",
    ];
    for (fields, (seen, code)) in fields.into_iter().flat_map(|fields| [(fields, (2, 0)), (fields, (1, 1))]) {
        let operations = ["put 'input':1".to_owned(), "put 'input':2".to_owned(), format!("get 'output':{seen}")];
        let with = |(at, operation): (usize, &String)| format!("{operation},{}", fields.replace('@', &at.to_string()));
        let operations: Vec<String> = operations.iter().enumerate().map(with).collect();
        check("harmless-fields", &operations.iter().map(String::as_str).collect::<Vec<_>>(), PLAIN, code, &[]);
    }
}

#[test]
fn results_are_checked_or_named() {
    let check =
        |operations: &[&str], options, code, texts: &[&str]| check("results", operations, ("", options), code, texts);
    let positions = ["enqueue 'input':1,'output':5", "enqueue 'input':2,'output':4", "dequeue 'output':1"];
    check(&positions, "--model fifo-queue", 3, &["line 1", "`results=unchecked`"]);
    check(&positions, "--model fifo-queue --model-option results=unchecked", 0, &["does not check the results"]);
    check(&["put 'input':1,'output':'STORED'", "put 'input':2,'output':'STORED'", "get 'output':2"], "", 0, &[]);
    let refused = ["put 'input':1,'output':'STORED'", "put 'input':2,'output':'NOT_STORED'", "get 'output':1"];
    check(&refused, "", 3, &["line 2", "roles.output"]);
    let config = "roles.output = \"outcome\"\nwords = { ok = \"STORED\", fail = \"NOT_STORED\" }";
    self::check("results", &refused, (config, ""), 0, &[]);
    let backwards = ["put 'input':'a','output':18", "put 'input':'b','output':17", "get 'output':'b'"];
    check(&backwards, "", 3, &["--model versioned-kv"]);
    check(&backwards, "--model versioned-kv", 1, &[]);
    let twice = ["put 'input':4", "delete 'output':true", "delete 'output':true"];
    check(&twice, "", 3, &["`deletes=found`"]);
    check(&twice, "--model-option deletes=found", 1, &[]);
    check(&twice, "--model-option deletes=ignored", 0, &[]);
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
        check("shapes", &[first, second, right], PLAIN, 0, &[&format!(" {model},")]);
        check("shapes", &[first, second, wrong], PLAIN, 1, &[]);
    }
}

#[test]
fn paths_lead_into_lists() {
    let config =
        "operations.put = { f = \"put\", input = \"args.-1\" }\noperations.get = { f = \"get\", output = \"kvs.0.v\" }";
    for (seen, code) in [(2, 0), (1, 1)] {
        let read = format!("get 'kvs':[{{'v':{seen}}}]");
        check("lists", &["put 'args':[0,1]", "put 'args':[0,2]", &read], (config, ""), code, &[]);
    }
}

#[test]
fn merged_files_and_gates_name_the_field_too() {
    let text = history(&["put 'input':1", "put 'input':2,'applied':false", "get 'output':1"]);
    let (first, rest) = text.split_once('\n').unwrap();
    let config = "[[check]]\ninputs = \"*.jsonl\"\nmerge = true\nfail-on = \"violated\"\nlenient = true\n";
    let files = [("a.jsonl", first.as_bytes()), ("b.jsonl", rest.as_bytes()), ("causet.toml", config.as_bytes())];
    let folder = folder("unread-merged", &files);
    for command in ["check a.jsonl b.jsonl --merge", "gate"] {
        expect(&folder, command, 3, &["b.jsonl, line 1", "`applied`"]);
    }
}
