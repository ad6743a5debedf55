//! Histories with the names, words and packaging of any recorder.

use super::{STALE, content, read};
use crate::kit::{Desk, listing, run_in};
use std::fs;

const RECORDERS: &str = "testdata/histories/recorders";

#[test]
fn other_names_words_and_packagings_are_the_same_history() {
    let renamed =
        |pairs: &[(&str, &str)]| pairs.iter().fold(STALE.to_owned(), |text, (from, to)| text.replace(from, to));
    let list = STALE.trim_end().replace('\n', ",\n");
    let variants = [
        renamed(&[("process", "ClientID"), ("\"f\"", "\"op\""), ("input", "arg"), ("output", "result"), ("call", "start_ns"), ("return", "end")]),
        renamed(&[("input", "value"), ("output", "value"), ("}", ",\"outcome\":\"Success\",\"error\":null}")]),
        renamed(&[("\"f\"", "\"type\""), ("\"return\":150", "\"latency\":50"), ("\"return\":250", "\"latency\":50"), ("\"return\":350", "\"latency\":50")]),
        renamed(&[("call\":", "call\":0.000000"), ("return\":", "return\":0.000000")]),
        renamed(&[("call\":", "call\":\"1970-01-01T00:00:00.000000"), (",\"return\":", "Z\",\"return\":\"1970-01-01 01:00:00.000000"), ("}", "+01:00\"}")]),
        format!("[{list},]"),
        format!("{{\"seed\": 4,\n \"operations\": [{list}]}}"),
        "sep=;\nProcess ;F;Key;Input;Output;Call (µs);Return (µs);\nann;write;x;1,0;;0,1;0,15;\n;;;;;;;\nann;write;x;2;;0,2;0,25;\nbob; \"read\" ;x;;1;0,3;0,35;\n".to_owned(),
    ];
    let saved =
        ["pandas.csv", "pandas.parquet", "duckdb.parquet"].map(|name| fs::read(format!("{RECORDERS}/{name}")).unwrap());
    for bytes in variants.map(String::into_bytes).into_iter().chain(saved) {
        assert_eq!(content(&read(&bytes)), content(&read(STALE)), "{}", String::from_utf8_lossy(&bytes));
    }
}

#[test]
fn known_recorders_show_their_stale_read() {
    run_in(RECORDERS, "check scylladb.jsonl").exits(1).says("4 operations");
    run_in(RECORDERS, "check porcupine-operations.json").exits(1).says("\"xy\"");
    run_in(RECORDERS, "check porcupine-events.jsonl").exits(1).says("false for a call");
    run_in(RECORDERS, "check porcupine-register.jsonl").exits(2).says("[history.operations]");
    run_in(RECORDERS, "check porcupine-register.jsonl --config porcupine-register.toml").exits(1).says("cas");
    run_in(RECORDERS, "check s2.jsonl").exits(2).says("causet init --from");
    run_in(RECORDERS, "check s2.jsonl --config s2.toml").exits(1).says("counter").omits("warning");
    // With the value that the read should have had, each of them holds.
    for (file, config, from, to) in [
        ("scylladb.jsonl", "", "\"value\":1,\"status", "\"value\":4,\"status"),
        ("porcupine-events.jsonl", "", "\"Value\":{\"Value\":\"\"},\"Id\":1", "\"Value\":{\"Value\":\"x\"},\"Id\":1"),
        ("porcupine-register.jsonl", "porcupine-register.toml", "false,\"Value\":3", "false,\"Value\":9"),
        ("s2.jsonl", "s2.toml", "\"tail\":5", "\"tail\":3"),
    ] {
        let text = |name: &str| fs::read_to_string(format!("{RECORDERS}/{name}")).unwrap_or_default();
        assert!(fs::read_to_string("docs/reference/mapping.md").unwrap().contains(&format!("{RECORDERS}/{config}")));
        let (history, config) = (text(file).replace(from, to), text(config));
        Desk::with(&[("h", history.as_bytes()), ("causet.toml", config.as_bytes())]).run("check h").exits(0);
    }
}

#[test]
fn init_proposes_a_mapping_that_reads_the_file() {
    let s2 = fs::read(format!("{RECORDERS}/s2.jsonl")).unwrap();
    let folder = Desk::with(&[("h.jsonl", s2.as_slice()), ("own.jsonl", STALE.as_bytes())]);
    folder.run("init --from h.jsonl").exits(0).says_all(&[
        "f = \"event.Start\"",
        "fail = [\"AppendDefiniteFailure\"]",
        "id = \"op_id\"",
    ]);
    let config = folder.read("causet.toml");
    let config = config.replace("\"append\"", "\"add-and-get\"").replace("\"checktail\"", "\"read\"");
    folder.write("causet.toml", config.replace("# words.", "words."));
    folder.run("gate").exits(3).says("`event.Start.Append.record_hashes`");
    folder.write("causet.toml", config.replace("# words.", "words.").replace("# ignore = [\"e", "ignore = [\"e"));
    folder.run("gate").exits(1);
    folder.run("convert h.jsonl --to jsonl").exits(0).says(r#""f":"add-and-get","input":2,"output":2"#);
    folder.run("config show").exits(0).says("[history.words]");
    folder.run("check own.jsonl").exits(1);
    folder.run("init --from own.jsonl").exits(0).says("exists").says("call = \"call\"");
}

#[test]
fn a_field_that_could_change_the_verdict_is_named() {
    let check = |pairs: &[(&str, &str)], code: i32, texts: &[&str]| {
        let text = pairs.iter().fold(STALE.to_owned(), |text, (from, to)| text.replace(from, to));
        Desk::with(&[("h", text.as_bytes())]).run("check h --unknown-fields warn").exits(code).says_all(texts).text
    };
    check(&[("input", "payload"), ("output", "payload")], 3, &["`payload` is unrecognized"]);
    check(&[("\"key\"", "\"slot\"")], 1, &["if `slot` does not matter"]);
    check(&[("\"key\"", "\"table\":1,\"status\":\"ok\",\"key\"")], 1, &["if `table` does not matter"]);
    check(&[(",\"return\":250", ",\"retrun\":250")], 3, &["line 2", "found `retrun`"]);
    check(&[("\"input\":2", "\"input\":2,\"error\":\"timeout\"")], 0, &["may have happened"]);
    check(&[("\"return\":350", "\"return\":350,\"status\":\"meh\"")], 3, &["[history.words]"]);
    check(&[("\"key\"", "\"status\":\"ok\",\"node\":\"n1\",\"key\"")], 1, &["if `node` does not matter"]);
}

#[test]
fn a_file_for_each_client_is_one_history_on_request() {
    let event = |kind: &str, f: &str, value: &str, time: u32| {
        format!("{{\"type\":\"{kind}\",\"f\":\"{f}\",\"value\":{value},\"time\":{time}}}\n")
    };
    let writes = [(1, 10), (2, 30)].map(|(value, time)| {
        event("invoke", "write", &value.to_string(), time) + &event("ok", "write", "null", time + 5)
    });
    for (time, code) in [(20, 0), (40, 1)] {
        let read = event("invoke", "read", "null", time) + &event("ok", "read", "1", time + 5);
        let config = "[[check]]\ninputs = \"*.jsonl\"\nmerge = true\nmodel = \"Register\"\n";
        let utf_16: Vec<u8> =
            format!("\u{feff}{config}").replace('\n', "\r").encode_utf16().flat_map(u16::to_le_bytes).collect();
        let folder = Desk::with(&[
            ("a.jsonl", writes.concat().as_bytes()),
            ("b.jsonl", read.as_bytes()),
            ("causet.toml", utf_16.as_slice()),
        ]);
        folder.run("check a.jsonl b.jsonl --merge").exits(code).says("3 operations");
        folder.run("gate").exits(code);
        folder.run("gate a.jsonl b.jsonl").exits(code);
        folder.write("c.jsonl", read.replace(",\"time\"", ",\"index\""));
        folder.run("gate").exits(3).says("c.jsonl has events without a time");
    }
}

#[test]
fn outcomes_and_units_are_found_wherever_a_recorder_has_them() {
    let write = |at: u32| format!(r#"{{"client":"a","op":"write","value":1,"result":"ok","start":{at},"end":{at}}}"#);
    let writes = (1..400).map(write).collect::<Vec<_>>().join("\n");
    let late = writes + "\n" + r#"{"client":"b","op":"read","err":"timeout","start":500,"end":501}"#;
    let result = write(1)
        + r#"
{"client":"a","op":"write","value":2,"result":"timeout","start":500,"end":501}
{"client":"b","op":"read","result":1,"start":502,"end":503}
{"client":"b","op":"read","result":"timeout","start":504,"end":505}"#;
    let zero = r#"{"ClientId":0,"Input":{"Op":"add-and-get","Value":0},"Call":1,"Output":{"Value":0},"Return":2}"#;
    let table = |times: &str, write: &str, read: &str| {
        format!("process,f,input,output,{times}\na,write,1,,{write}\nb,read,,null,{read}\n")
    };
    for (text, code, said) in [
        (late, 3, "1 pending"),
        (result, 0, "the result `timeout`"),
        (zero.to_owned(), 3, "every read found nothing"),
        (table("start_ms,latency", "100,50", "110,10"), 0, "holds"),
        (table("start_ms,end", "100,150", "160,170"), 1, "violated"),
        (table("start,duration_ms", "1772366400000,10", "1772366400500,10"), 2, "`start` has no unit"),
        (table("start,duration", "100,5000", "200,5000").replace("\nb,", "\na,"), 3, "`duration-unit`"),
        (table("start,end,err", "1,2,<nil>", "3,4,-"), 1, "violated"),
        (table("start,end,status,err", "1,2,failed,deadline exceeded", "3,4,ok,").replace("null", "1"), 0, "1 pending"),
        (table("start,end", "1,2", "3,4").replace("input,output", "value,seen").replace("null", "1"), 3, "`seen`"),
        (table("start,end,success", "1,2,0", "3,4,1"), 3, "1 pending"),
        (table("start,end,success", "1,2,1", "3,4,1"), 1, "violated"),
        (table("start,end", "00:00:00,00:00:00.5", "00:00:01.000,00:00:02"), 1, "violated"),
        (table("start,end", "23:59:58,23:59:59", "00:00:01,00:00:02"), 3, "midnight"),
        (table("start,end", "08:00:00+02:00,08:00:01+02:00", "07:00:00Z,07:00:01Z"), 2, "expected a time"),
        (table("start,end", "1 Jan,2 Jan", "3 Jan,4 Jan"), 2, "expected a time as `start`"),
        (table("start,end", "{nanos: 1},{seconds: 1}", "\"{seconds: 1, nanos: 1}\",{seconds: 2}"), 1, "violated"),
        (
            table("start,duration", "2026-03-01 12:00:00,0 days 00:00:02", "2026-03-01 12:00:01,0 days 00:00:02"),
            0,
            "holds",
        ),
        (table("start,end,id", "1,2,x", "3,4,x"), 3, "if `id` does not matter"),
        (table("start,latency", "1700000000.1,50", "1700000005.1,10"), 2, "`latency` has no unit"),
    ] {
        Desk::with(&[("x", text.as_bytes())]).run("check x").exits(code).says(said);
    }
    let (seconds, whole) = (
        table("call,return", "1700000001.5,1700000002.5", "1700000001.5,1700000001.7"),
        table("call,return", "1700000005,1700000006", "1700000005,1700000006"),
    );
    let folder = Desk::with(&[("a.csv", seconds.as_bytes()), ("b.csv", whole.as_bytes())]);
    folder.run("check . --merge").exits(3).says("over 500 times those of b.csv");
}

#[test]
fn different_values_never_become_one_without_a_word() {
    let stale = |old: &str, new: &str| {
        format!("process,f,value,call,return\na,write,{old},1,2\na,write,{new},3,4\nb,read,{old},5,6\n")
    };
    let rounded = "1.152921504606847e+18";
    let json =
        format!(r#"{{"process":0,"f":"write","input":[0,{rounded}],"call":1.7723664e+18,"return":1.7723665e+18}}"#);
    for (text, config, code, said) in [
        (stale(rounded, rounded), "", 2, "lost the last digits"),
        (json.clone(), "", 2, "lost the last digits"),
        (json.replace(rounded, "1"), "", 3, "1 operation"),
        (stale("1152921504606846977", "1152921504606846978"), "", 1, "violated"),
        (json.replace(&format!("[0,{rounded}]"), &format!(r#"{{"id":{rounded}}}"#)), "", 2, "lost the last digits"),
        (stale("1200.5", "1.2005E+03"), "", 0, "holds"),
        (stale("1.0", "1.00"), "", 3, "`fractions`"),
        (stale("1.1", "1.10"), "", 3, "`fractions`"),
        (stale("1.1", "1.10"), "fractions = 'text'", 1, "violated"),
        (stale("1.1", "1.10"), "fractions = 'numbers'", 0, "holds"),
    ] {
        let config = format!("[history]\n{config}");
        Desk::with(&[("x", text.as_bytes()), ("causet.toml", config.as_bytes())]).run("check x").exits(code).says(said);
    }
}

#[test]
fn the_styles_of_many_clients_have_their_verdicts_and_none_is_wrong_without_its_mapping() {
    for style in crate::sample::one_in(5, listing("testdata/histories/styles")) {
        let options = fs::read_to_string(style.join("options")).unwrap();
        for (code, verdict) in [(0, "holds"), (1, "violated")] {
            let mut files =
                fs::read_dir(&style).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
            let file = files.find(|name| name.starts_with(verdict)).unwrap();
            run_in(&style, &format!("check {file} {options}")).exits(code);
            let bare = run_in(&style, &["check", &file, "--no-config", "--unknown-fields", "deny"]);
            assert_ne!(bare.code, 1 - code, "{bare}");
        }
    }
}
