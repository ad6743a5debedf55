//! Reports of etcd's robustness tests: the folder is one history, in every generation of the format.

use crate::kit::{Desk, run_in};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

fn request(time: i64, input: &Value, output: &Value) -> Value {
    json!({"ClientId": time, "Input": input, "Call": time, "Output": output, "Return": time + 5})
}

fn put(time: i64, value: &str, revision: i64) -> Value {
    let step = json!({"Type": "put-operation", "Put": {"Key": "lamp", "Value": {"Value": value}, "LeaseID": 0}});
    let input = json!({"Type": "txn", "LeaseGrant": null, "Txn": {"Conditions": null, "OperationsOnSuccess": [step]}});
    let output = match revision {
        0 => json!({"Txn": null, "Revision": 0, "Error": "context deadline exceeded"}),
        _ => json!({"Txn": {"Failure": false, "Results": [{"KVs": null}]}, "Revision": revision, "member-id": "a1"}),
    };
    request(time, &input, &output)
}

fn get(time: i64, value: &Value, modified: i64, revision: i64) -> Value {
    let input = json!({"Type": "range", "LeaseGrant": null, "Range": {"Start": "lamp", "End": "", "Revision": 0}});
    let found = json!({"KVs": [{"Key": "lamp", "Value": value, "ModRevision": modified}], "Count": 1});
    request(time, &input, &json!({"Range": found, "Revision": revision, "PartialResponse": false, "Error": ""}))
}

/// A watch in the oldest format, with a response for each event.
fn watch(events: &[(&str, i64)]) -> Value {
    let response = |(value, revision): &(&str, i64)| {
        let event = json!({"Type": "put-operation", "Key": "lamp", "Value": {"Value": value}, "Revision": revision});
        json!({"Events": [event], "IsProgressNotify": false, "Revision": revision, "Time": 900})
    };
    let responses: Vec<Value> = events.iter().map(response).collect();
    json!({"Request": {"Key": "la", "Revision": 1, "WithPrefix": true}, "Responses": responses})
}

/// The second put times out, and takes effect after the third one.
fn writes() -> Vec<Value> {
    vec![put(10, "on", 2), put(20, "dim", 0), put(30, "off", 3)]
}

fn right_watch() -> Value {
    watch(&[("on", 2), ("off", 3), ("dim", 4)])
}

/// A directory with the report `run`, in which `writes` is one client.
fn report(requests: &[Value], watch: &Value) -> Desk {
    let lines: String = writes().iter().map(|record| format!("{record}\n")).collect();
    let indented: String = requests.iter().map(|record| format!("{record:#}\n")).collect();
    Desk::with(&[
        ("run/client-1/watch.json", &*format!("{watch:#}\n")),
        ("run/client-2/operations.json", &*lines),
        ("run/client-10/operations.json", &*indented),
        ("run/server-a/member/wal/0.wal", "\0\x01"),
        ("run/history.html", "<html>"),
        ("run/traffic.json", "{\"expectuniquerevision\":true}"),
    ])
}

#[track_caller]
fn expect(folder: &Path, input: &str, code: i32, says: &[&str]) -> Value {
    let report = run_in(folder, &["check", input, "--report", "json"]).exits(code).json();
    says.iter().for_each(|says| assert!(report.to_string().contains(says), "{says} in {report:#}"));
    report
}

#[test]
fn a_report_is_one_history_and_its_other_files_are_ignored() {
    let folder = report(&[get(40, &json!({"Value": "dim"}), 4, 4)], &right_watch());
    let report = expect(&folder, "run", 0, &[r#""model":"etcd""#]);
    let inputs = report["inputs"].as_array().unwrap();
    let read = (inputs[0]["path"].as_str(), inputs[0]["format"].as_str(), inputs[0]["operations"].as_u64());
    assert_eq!(read, (Some("run"), Some("etcd-report"), Some(7)));
    assert_eq!(
        inputs[1..].iter().map(|input| input["ignored_by"].as_str()).collect::<Vec<_>>(),
        [Some("etcd report"); 3]
    );
    expect(&folder.join("run"), ".", 0, &[]);
    expect(&folder, "run/client-*/operations.json", 0, &[]);
    expect(&folder, "run/client-10/operations.json", 3, &["client-2/operations.json", "was not read"]);
    expect(&folder.join("run/client-10"), "operations.json", 3, &["was not read"]);
}

#[test]
fn a_stale_read_is_shown_in_words_with_its_file() {
    let folder = report(&[get(40, &json!({"Value": "on"}), 2, 3)], &right_watch());
    let says = "shows lamp unchanged from revision 2 to 3, but revision 3 changed it";
    expect(
        &folder,
        "run",
        1,
        &[says, r#"`put lamp=\"off\" → rev 3` of process 30"#, r#""input":"run/client-10/operations.json""#],
    );
}

#[test]
fn each_broken_guarantee_of_a_watch_is_named() {
    let mut newest = watch(&[("on", 2)]);
    newest["Request"]["WithPrevKV"] = true.into();
    newest["Responses"][0].as_object_mut().unwrap().remove("IsProgressNotify");
    let with = |change: &dyn Fn(&mut Value)| {
        let mut watch = right_watch();
        change(&mut watch["Responses"]);
        watch
    };
    let progress = json!({"IsProgressNotify": true, "Revision": 3, "Time": 900});
    let previous = json!({"Value": {"Value": "on"}, "ModRevision": 2, "Version": 7});
    for (watch, kind) in [
        (watch(&[("on", 2), ("dim", 4)]), "watch-gap"),
        (watch(&[("off", 3)]), "watch-gap"),
        (watch(&[("on", 2), ("dim", 4), ("off", 3)]), "watch-order"),
        (watch(&[("on", 2), ("on", 2)]), "watch-duplicate"),
        (watch(&[("on", 2), ("off", 3), ("red", 4)]), "unwritten"),
        (with(&|responses| *responses = json!([responses[0], progress])), "watch-gap"),
        (with(&|responses| responses[1]["Events"][0]["PrevValue"] = previous.clone()), "watch-previous"),
        (with(&|responses| responses[0]["Time"] = 1.into()), "revision-reused"),
        (newest, "watch-previous"),
    ] {
        expect(&report(&[], &watch), "run", 1, &[&format!(r#""kind":"{kind}""#)]);
    }
}

#[test]
fn a_long_value_equals_its_hash() {
    let requests =
        |hash: u32| [put(40, "The quick brown fox jumps over the lazy dog", 4), get(50, &json!({"Hash": hash}), 4, 4)];
    expect(&report(&requests(0x048f_ff90), &watch(&[])), "run", 0, &[]);
    expect(&report(&requests(0x048f_ff91), &watch(&[])), "run", 1, &[]);
}

#[test]
fn what_is_not_understood_makes_the_verdict_unknown() {
    for (pointer, field, value, says) in [
        ("/Input/Range", "Serializable", json!(true), "`Serializable`"),
        ("/Input", "Type", json!("leaseKeepAlive"), "leaseKeepAlive"),
        ("/Output", "Persisted", json!(true), "`Persisted`"),
        ("/Output", "ClientError", json!("no space"), "no space"),
        ("/Output", "Revision", json!("4"), "must be an integer"),
    ] {
        // Neither the right read nor the stale one gets a verdict.
        for mut read in [get(40, &json!({"Value": "dim"}), 4, 4), get(40, &json!({"Value": "on"}), 2, 2)] {
            read.pointer_mut(pointer).unwrap()[field] = value.clone();
            expect(&report(&[read], &right_watch()), "run", 3, &[says, "client-10/operations.json, line 1"]);
        }
    }
    let folder = report(&[], &right_watch());
    folder.write("run/client-2/leases.json", "{}");
    expect(&folder, "run", 3, &["leases.json"]);
}

#[test]
fn several_reports_and_archives_of_them_get_the_verdicts_of_the_folders() {
    let folder = report(&[], &right_watch());
    fs::rename(report(&[], &watch(&[("off", 3)])).join("run"), folder.join("wrong")).unwrap();
    let verdicts = |input: &str, code| {
        let report = expect(&folder, input, code, &[]);
        let verdict =
            |result: &Value| format!("{} {}", result["input"].as_str().unwrap(), result["verdict"].as_str().unwrap());
        report["results"].as_array().unwrap().iter().map(verdict).collect::<Vec<_>>()
    };
    assert_eq!(verdicts(".", 1), ["./run holds", "./wrong violated"]);
    let pack = || {
        let mut archive = tar::Builder::new(fs::File::create(folder.join("a.tar")).unwrap());
        ["run", "wrong"].iter().for_each(|name| archive.append_dir_all(name, folder.join(name)).unwrap());
        archive.finish().unwrap();
    };
    pack();
    assert_eq!(verdicts("a.tar", 1), ["a.tar/run holds", "a.tar/wrong violated"]);
    folder.write("run/client-1/watch.json", "damaged");
    pack();
    assert_eq!(verdicts("run", 3), ["run unknown"]);
    assert_eq!(verdicts("a.tar", 1), ["a.tar/run unknown", "a.tar/wrong violated"]);
}
