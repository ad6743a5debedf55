//! Files as spreadsheets, editors and searches save them, and what `init --from` makes of tables.

use crate::kit::Desk;
use jiff::civil::{DateTime, date};
use jiff::{SignedDuration, ToSpan};

const ISO: &str = "%Y-%m-%dT%H:%M:%S%.3fZ";

/// Four intervals of 250 ms, of which the second passes midnight.
fn intervals(day: i8) -> impl Iterator<Item = [DateTime; 2]> {
    let first = date(2026, 3, day).at(23, 59, 58, 875_000_000);
    (0..4_i64).map(move |row| [0, 250].map(|millis| first + (1000 * row + millis).milliseconds()))
}

fn spans(day: i8, spell: &dyn Fn(DateTime) -> String) -> String {
    let mut text = "trace_id;span_id;name;start;end;status\n".to_owned();
    for (id, [start, end]) in intervals(day).enumerate() {
        text += &format!("a{id:031x};b{id:015x};GET /;{};{};ok\n", spell(start), spell(end));
    }
    text
}

fn history(day: i8, spell: &dyn Fn(DateTime) -> String) -> String {
    let mut text = "process;f;value;start;end\n".to_owned();
    for (value, [start, end]) in intervals(day).enumerate() {
        text += &format!("ann;write;{value};{};{}\n", spell(start), spell(end));
    }
    text
}

fn formatted(format: &'static str) -> impl Fn(DateTime) -> String {
    move |time| time.strftime(format).to_string()
}

fn serial(time: DateTime) -> String {
    let since = time.duration_since(date(1899, 12, 30).at(0, 0, 0, 0));
    format!("{:.10}", since.div_duration_f64(SignedDuration::from_hours(24)))
}

fn converted(desk: &Desk, table: &str) -> String {
    desk.write("table", table);
    let format = if table.starts_with("process") { "jsonl" } else { "otlp-json" };
    let text = desk.run(&format!("convert table --to {format}")).exits(0).says("{").text;
    text.lines().filter(|line| line.starts_with('{')).collect()
}

#[test]
fn local_dates_are_the_same_times() {
    let desk = Desk::new();
    for table in [spans, history] {
        // Only the last rows, on the 13th, show the order.
        let expected = converted(&desk, &table(12, &formatted(ISO)));
        for format in
            ["%d/%m/%Y %T%.f", "%-m/%-d/%Y, %-I:%M:%S%.f %p", "%d.%m.%Y %T,%3f", "%d-%b-%Y %T%.f", "%B %d, %Y %T%.f"]
        {
            assert_eq!(converted(&desk, &table(12, &formatted(format))), expected, "{format}");
        }
    }
}

#[test]
fn ambiguous_dates_name_the_setting_that_reads_them() {
    for (index, table) in [spans, history].into_iter().enumerate() {
        let (desk, section) = (Desk::new(), ["[spans]", "[history]"][index]);
        let expected = converted(&desk, &table(4, &formatted(ISO)));

        desk.write("table", table(4, &formatted("%d/%m/%Y %T%.f")));
        desk.run(["analyze table", "check table"][index]).exits(2).says(&format!("set `dates` in {section}"));

        for (style, text) in [
            ("day-first", table(4, &formatted("%d/%m/%Y %T%.f"))),
            ("month-first", table(4, &formatted("%m/%d/%Y %T%.f"))),
            ("serial", table(4, &serial)),
        ] {
            desk.write("causet.toml", format!("{section}\ndates = '{style}'"));
            assert_eq!(converted(&desk, &text), expected, "{style}");
        }
    }
}

#[test]
fn serial_dates_are_told_from_seconds_since_boot() {
    let desk = Desk::new();
    assert_eq!(converted(&desk, &spans(4, &formatted(ISO))), converted(&desk, &spans(4, &serial)));
    desk.run("analyze table").exits(0).says("serial dates");

    let boot = date(2026, 3, 4).at(11, 0, 0, 0);
    desk.write("table", spans(4, &|time| time.duration_since(boot).as_secs_f64().to_string()));
    desk.run("analyze table").exits(2).says("set `time-unit`");
}

/// Two spans with these further columns.
fn table_of(columns: &[(&str, &str)]) -> String {
    let (names, cells): (Vec<&str>, Vec<&str>) = columns.iter().copied().unzip();
    let rows = [1, 2].map(|id| format!("{},a{id:031x},b{id:015x},GET /\n", cells.join(",")));
    format!("{},trace_id,span_id,SpanName\n{}", names.join(","), rows.concat())
}

#[test]
fn init_does_not_change_how_a_table_is_read() {
    let lengths = [("end_time_ns", "1777896000163000000"), ("durationms", "40"), ("Duration", "40000000")];
    for length in lengths {
        let mut columns = [
            ("timestamp", "2026-05-04T08:00:00"),
            ("id", "7"),
            ("operation", "other"),
            ("end_user", "1777896999"),
            ("status", "unset"),
            ("status_code", "503"),
            ("start_time_ns", "1777896000123000000"),
            length,
        ];
        for _ in 0..2 {
            columns.reverse();
            let desk = Desk::with(&[("table", table_of(&columns))]);
            let read = || {
                let spans = desk.run("convert table --to zipkin-json -q").exits(0).json();
                ["/0/id", "/0/name", "/0/timestamp", "/0/duration", "/0/tags/error"]
                    .map(|path| spans.pointer(path).unwrap().clone())
            };

            let before = read();
            desk.run("init --from table").exits(0).says("start = \"start_time_ns\"");
            assert_eq!(read(), before, "{columns:?}");
        }
    }
}

#[test]
fn init_keeps_grpc_codes_and_leaves_no_second_start_unread() {
    let columns = [("time", "14:13"), ("start_ms", "1777896000123"), ("duration_ms", "40"), ("statusCode", "14")];
    let desk = Desk::with(&[("table", table_of(&columns))]);

    desk.run("init --from table").exits(0);
    desk.run("convert table --to zipkin-json").exits(0).says("\"ERROR\"").omits("causet.unread");
}

#[test]
fn init_checks_start_and_duration_against_the_end() {
    for (start, expected) in [
        ("1777896000123", "duration-unit = \"us\""),
        ("1777892400123", "is not \"end\" in most rows; \"entered\" fits as `start`"),
        ("1777899600123", "\"end\" is before \"time\""),
    ] {
        let columns = [("time", start), ("entered", "1777896000123"), ("end", "1777896000163"), ("duration", "40020")];
        Desk::with(&[("table", table_of(&columns))]).run("init --from table").exits(0).says(expected);
    }
}

#[test]
fn init_checks_the_dates_of_spreadsheets_too() {
    for [start, end] in [["3/4/2026 23:59:58", "3/5/2026 0:00:02"], ["46146.5", "46146.5000462963"]] {
        let init = |duration| {
            let columns = [("start", start), ("end", end), ("duration", duration)];
            Desk::with(&[("table", table_of(&columns))]).run("init --from table")
        };
        init("4000").exits(0).says("duration-unit = \"ms\"");
        init("9000").says("is not \"end\" in most rows");
    }
}

#[test]
fn init_names_the_columns_of_spans_in_any_order() {
    let trace = "5b8efff798038103d269b633813fc60c";
    let mut rows = [
        ["trace_id", "span_id", "parent_span_id", "service", "name", "kind", "start", "duration", "status"],
        [trace, "eee19b7ec3c1b174", "", "shop", "GET /", "Server", "1777896000123", "40", "Ok"],
        [trace, "aee19b7ec3c1b175", "eee19b7ec3c1b174", "shop", "query", "Client", "1777896000124", "7", "Error"],
    ];
    for _ in 0..rows[0].len() {
        rows.iter_mut().for_each(|row| row.rotate_left(1));
        let desk = Desk::with(&[("table", format!("{}\n{}\n", rows[1].join(","), rows[2].join(",")))]);

        desk.run("init --from table").exits(0).says(&format!("\ncolumns = {:?}", rows[0]));
        desk.run("convert table --to zipkin-json").exits(0).says("\"duration\":7000");
    }
}

#[test]
fn guessed_columns_of_a_history_need_confirming() {
    let desk = Desk::with(&[("table", "# run 1\n1,put,k,1,10,15\n1,put,k,2,20,25\n2,get,k,1,30,35\n")]);
    desk.run("init --from table").exits(0);
    desk.run("check table").exits(2).says("no header");

    desk.write("causet.toml", desk.read("causet.toml").replace("# columns = ", "columns = "));
    desk.run("check table").exits(1);
}

#[test]
fn an_empty_export_is_empty_and_a_failed_one_is_not() {
    for (text, code) in [
        (r#"{"data":[],"total":0,"limit":20,"offset":0,"errors":null}"#, 4),
        (r#"{"Traces":[],"UnprocessedTraceIds":[]}"#, 4),
        (r#"{"took":3,"timed_out":false,"hits":{"total":{"value":0},"hits":[]}}"#, 4),
        ("[]", 4),
        ("[[]]", 4),
        (r#"{"took":3,"timed_out":true,"hits":{"total":{"value":0},"hits":[]}}"#, 2),
        (r#"{"data":[],"errors":[{"code":500}]}"#, 2),
        (r#"{"data":[],"success":false}"#, 2),
        (r#"{"data":[],"total":7}"#, 2),
    ] {
        Desk::with(&[("export", text)]).run("analyze export").assert_exit(&[code], text);
    }
}

fn as_editors_save(text: &str) -> [Vec<u8>; 3] {
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [
        windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        windows.into_bytes(),
        text.replace('\n', "\r").into_bytes(),
    ]
}

#[test]
fn snapshots_are_read_in_any_encoding() {
    let desk = Desk::with(&[("table", spans(4, &formatted(ISO)))]);
    desk.write("causet.toml", "[traces]\ninputs = ['table']\n[analyze]");
    desk.run("baseline structure").exits(0);

    for bytes in as_editors_save(&desk.read("causet-structure.txt")) {
        desk.write("causet-structure.txt", bytes);
        desk.run("gate").exits(0);
    }
}

#[test]
#[cfg(all(target_os = "linux", feature = "probe", feature = "serve"))]
fn cluster_files_get_the_advice_of_the_configuration() {
    for (line, advice) in [("nodes\u{a0}= 1", "no-break"), ("strat = 'a'", "did you mean `start`?")] {
        for bytes in as_editors_save(&format!("[cluster]\n{line}\n")) {
            Desk::with(&[("cluster.toml", bytes)]).run("run cluster.toml").exits(2).says("line 2").says(advice);
        }
    }
}

#[test]
fn of_many_unread_fields_three_get_hints() {
    let desk =
        Desk::with(&[("history", super::STALE.replace('}', r#","aa":"p","bb":"q","cc":"r","dd":"s","ee":"t"}"#))]);
    let text = desk.run("check history --unknown-fields deny").exits(3).says("also `dd` and `ee`").text;

    assert_eq!(text.matches("# `").count(), 3, "{text}");
    assert!(text.contains(r#"ignore = ["aa", "bb", "cc", "dd", "ee"]"#), "{text}");
}

#[test]
fn dates_that_a_spreadsheet_has_shortened_get_advice() {
    for (format, reason) in [("%-m/%d/%y %H:%M", "no seconds"), ("%-m/%d/%y %H:%M:%S", "year of two digits")] {
        let desk = Desk::with(&[("table", spans(25, &formatted(format)))]);
        desk.run("analyze table").exits(2).warns(reason).warns("yyyy-mm-dd");
    }
}

#[test]
fn a_duration_that_contradicts_the_end_is_noted() {
    let gate = |millis: u32| {
        let header = "trace_id,span_id,parent_id,name,start,end,duration_ms,status";
        let desk = Desk::with(&[("table", format!("{header}\na1,b1,,GET,1780000000000,1780000000900,{millis},ok\n"))]);
        desk.write("causet.toml", "[traces]\ninputs = ['table']\n[[expect]]\nthat = 'unbroken()'");
        desk.run("gate")
    };
    gate(900_000).warns("`start` plus `duration_ms` is not `end`");
    gate(900).exits(0).omits("is not `end`");
}

#[test]
fn a_table_without_outcomes_says_so_briefly() {
    let table =
        "trace_id,span_id,parent_id,name,start,duration_ms,aa,bb,cc,dd,ee\na1,b1,,GET,1780000000000,9,v,w,x,y,z\n";
    let ran = Desk::with(&[("table", table)]).run("analyze table");
    ran.says("all outcomes undecided").omits("%) failed").warns("5 fields are only read as attributes");
}

#[test]
fn ids_of_any_spelling_are_proposed_and_an_uneven_first_row_is_named() {
    let trace = |id: u32| {
        format!(
            "t{id},s{id}a,,web,GET /,178000000{id}000,178000000{id}900,ok\nt{id},s{id}b,s{id}a,db,Q,178000000{id}100,178000000{id}700,ok\n"
        )
    };
    let rows: String = (0..6).map(trace).collect();
    let desk = Desk::with(&[("table.csv", &rows)]);
    desk.run("init --from table.csv").exits(0);
    desk.run("analyze table.csv").exits(0).says("12 spans in 6 traces of 2 services");

    desk.write("table.csv", rows.replacen("ok", "error,boom", 1));
    desk.run("analyze table.csv").exits(2).warns("the first row has 9 columns");
}

#[test]
fn truncated_utf_16_is_an_error_at_its_end() {
    let [mut text, ..] = as_editors_save("[traces]\ninputs = []");
    text.pop();
    Desk::with(&[("causet.toml", text)]).run("gate").exits(2).warns("byte 20: invalid UTF-8");
}

#[test]
fn other_encodings_get_the_advice_to_save_as_utf_8() {
    let advice = "invalid UTF-8; save the file as UTF-8";
    let unmarked = |text: &str| Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
    let table = "process,f,value,call,return\na,write,1,0,5\n";

    Desk::with(&[("causet.toml", unmarked("[traces]\n"))]).run("gate").exits(2).warns(&format!("byte 0: {advice}"));
    let config = b"\xef\xbb\xbf# caf\xe9".to_vec();
    Desk::with(&[("causet.toml", config)]).run("gate").exits(2).warns(&format!("byte 8: {advice}"));
    Desk::with(&[("h.csv", unmarked(table))]).run("check h.csv").exits(2).warns(advice);
    Desk::with(&[("h.csv", unmarked(table))]).run("check h.csv --input-format history-csv").exits(2).warns(advice);
}
