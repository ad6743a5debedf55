//! Reports say what a file shows, and name what had to be assumed.

use super::archives::{tarball, zip};
use super::{STALE, content, read};
use crate::kit::Desk;

const COLUMNS: &str = r#"[history]
columns = ["time", "type", "process", "f", "key", "value"]
"#;

/// A lost write. Events without a value have no cell for it.
const RAGGED: &str = "\
5,invoke,2,get,k1
8,ok,2,get,k1
10,invoke,1,put,k1,old
20,ok,1,put,k1
30,invoke,2,get,k1
40,ok,2,get,k1
";

#[test]
fn a_row_of_a_history_may_omit_its_last_cells_unless_it_may_be_cut_off() {
    for separator in [",", ";", "\t", "|", "   "] {
        for ending in ["\n", "\r\n"] {
            let rows = RAGGED.replace(',', separator).replace('\n', ending);
            let header = ["time", "type", "process", "f", "key", "value"].join(separator) + ending;
            let spaces = if separator == "   " { "separator = \"spaces\"\n" } else { "" };

            for (mapping, table) in [(COLUMNS, rows.clone()), ("[history]\n", header + &rows)] {
                let desk = Desk::with(&[("causet.toml", mapping.to_owned() + spaces), ("log.txt", table.clone())]);
                desk.run("check log.txt").exits(1).says("lost write");

                desk.write("log.txt", table.trim_end());
                desk.run("check log.txt").exits(3).says("expected 6 cells");
            }
        }
    }
}

#[test]
fn a_short_first_row_is_no_title() {
    let table = "client a,invoke,get,k1\nclient a,ok,get,k1\nclient b,invoke,put,k1,7\nclient b,ok,put,k1\n";
    let mapping = "[history]\ncolumns = [\"process\", \"type\", \"f\", \"key\", \"value\"]\n";
    Desk::with(&[("causet.toml", mapping), ("log.txt", table)]).run("check log.txt").exits(0).says("2 operations");
}

#[test]
fn a_short_row_of_spans_is_damage() {
    let table = "trace_id,span_id,name,start_ms,end_ms,status\na1,b1,GET /,1000,1200,ok\na2,b2,GET /,2000,2200\n";
    assert!(content(&read(table)).unwrap_err().contains("expected 6 cells"));
}

#[test]
fn init_takes_no_row_of_data_for_a_header() {
    let without_numbers = "ann,invoke,put,x,a\nann,ok,put,x\nbob,invoke,get,x\nbob,ok,get,x,a\n";
    for table in [RAGGED, &format!("Run of Monday\n{RAGGED}"), &RAGGED.replace(',', "  "), without_numbers] {
        let desk = Desk::with(&[("log.txt", table)]);
        desk.run("init --from log.txt").exits(0);
        let proposed = desk.read("causet.toml");
        assert!(proposed.contains("the table has no header"), "{proposed}");

        desk.write("causet.toml", proposed.replace("# columns =", "columns ="));
        desk.run("check log.txt").exits(if table == without_numbers { 0 } else { 1 });
    }
}

/// A history in EDN of one client. Each operation has its function, key, input and output.
fn edn(operations: &[[&str; 4]]) -> Desk {
    let mut text = String::new();
    for [function, key, input, output] in operations {
        for (kind, value) in [("invoke", input), ("ok", output)] {
            text += &format!("{{:process 0, :type :{kind}, :f :{function}, :key \"{key}\", :value {value}}}\n");
        }
    }
    Desk::with(&[("kv.edn", text)])
}

const EMPTY: &str = "\"\"";

#[test]
fn the_value_of_an_absent_key_is_an_assumption() {
    let created_by_cas = edn(&[["put", "b", "1", "1"], ["cas", "a", "[nil 1]", "[nil 1]"], ["get", "a", "nil", "1"]]);
    let holds_empty_text = edn(&[["get", "a", "nil", "nil"], ["put", "b", EMPTY, EMPTY], ["get", "b", "nil", EMPTY]]);
    for desk in [created_by_cas, holds_empty_text] {
        desk.run("check kv.edn").exits(0).says("an absent key reads as null");
        desk.run("check kv.edn --model-option initial=null").exits(0).omits("an absent key");
    }
}

#[test]
fn a_violation_that_depends_on_the_absent_value_is_unknown() {
    let desk = edn(&[
        ["get", "a", "nil", EMPTY],
        ["put", "b", EMPTY, EMPTY],
        ["put", "c", "nil", "nil"],
        ["get", "c", "nil", "nil"],
    ]);
    for route in ["check kv.edn", "check kv.edn --property sequential"] {
        desk.run(route).exits(3).says("`initial=null` or `initial=\"\"`");
    }
    desk.run("check kv.edn --model-option initial=null").exits(1);
    desk.run(&["check", "kv.edn", "--model-option", "initial=\"\""]).exits(0);

    let lost_put = edn(&[["put", "b", "1", "1"], ["get", "b", "nil", "nil"]]);
    let both_values = edn(&[["get", "a", "nil", "nil"], ["get", "b", "nil", EMPTY]]);
    for desk in [lost_put, both_values] {
        desk.run("check kv.edn").exits(1);
    }
}

#[test]
fn a_unit_of_time_is_printed_only_if_it_is_stated() {
    let desk = Desk::with(&[
        ("bare.jsonl", STALE.to_owned()),
        ("fraction.jsonl", STALE.replace("0,\"return", "0.5,\"return")),
        ("named.jsonl", STALE.replace("\"call", "\"start_ms").replace("\"return", "\"end_ms")),
        ("us.toml", "[history]\ntime-unit = \"us\"\n".to_owned()),
    ]);
    desk.run("check bare.jsonl").exits(1).says("had completed earlier");
    desk.run("check fraction.jsonl").exits(1).says("had completed earlier");
    desk.run("check bare.jsonl --property bounded-staleness").exits(0).says("delta = 50 ticks");
    desk.run("check bare.jsonl --clock-uncertainty auto").says("more than 49 ticks");
    desk.run("check named.jsonl").exits(1).says("had completed 50 ms earlier");
    desk.run("check bare.jsonl --config us.toml").exits(1).says("had completed 50 µs earlier");
}

#[test]
fn a_recorder_states_nanoseconds_in_its_first_line() {
    let stating = |unit: &str| STALE.replacen('{', &format!("{{\"time_unit\":\"{unit}\","), 1);
    let desk = Desk::with(&[
        ("ns.jsonl", stating("ns")),
        ("ms.jsonl", stating("ms")),
        ("mapped.toml", "[history]\nprocess = \"process\"\n".to_owned()),
    ]);
    desk.run("check ns.jsonl --unknown-fields deny").exits(1).says("had completed 50 ns earlier");
    desk.run("check ns.jsonl --unknown-fields deny --config mapped.toml").exits(1).says("had completed 50 ns earlier");
    desk.run("check ms.jsonl --unknown-fields warn")
        .exits(1)
        .says("had completed earlier")
        .says("if `time_unit` does not matter");
}

#[test]
fn a_history_of_timeouts_has_operations() {
    let text = "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :info, :f :write, :value 1, :process 0}\n";
    Desk::with(&[("h.edn", text)]).run("check h.edn").exits(4).says("every operation timed out");
}

#[test]
fn a_parent_of_zero_bytes_is_none() {
    let ids = r#""traceId":"00000000000000000000000000000007""#;
    let forms = [
        format!(
            r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{{{ids},"spanId":"0000000000000001","parentSpanId":"PARENT","name":"a"}}]}}]}}]}}"#
        ),
        format!(r#"[{{{ids},"id":"0000000000000001","parentId":"PARENT","name":"a","timestamp":1,"duration":1}}]"#),
        "trace_id,span_id,parent_span_id,name,start_ms,end_ms\na7,b1,PARENT,a,1000,1200\n".to_owned(),
    ];
    for form in forms {
        let with = |parent: &str| content(&read(form.replace("PARENT", parent)));
        let root = with("").unwrap();
        for zero in ["0000000000000000", "AAAAAAAAAAA=", "AAAAAAAAAAA"] {
            assert_eq!(with(zero).as_ref(), Ok(&root), "{zero} in {form}");
        }
        assert_ne!(with("AAAAAAAAAAAAAAAA").unwrap(), root, "these are hexadecimal digits");
    }
}

#[test]
fn too_many_members_are_counted_and_not_checked() {
    let names = Vec::from_iter((0..1200).map(|number| format!("{number}.jsonl")));
    // Empty members are quick to read.
    let mut files = Vec::from_iter(names.iter().map(|name| (name.as_str(), &b""[..])));
    files[0].1 = STALE.as_bytes();

    for archive in [zip(&files), tarball(&files)] {
        let desk = Desk::with(&[("many", archive)]);
        desk.run("check many --input-limit members=1199").exits(2).says("more than 1199 members").omits("0.jsonl");
        desk.run("check many --input-limit members=1200").exits(1);
    }
}
