//! The layers around the lines of any text format.

use super::{STALE, content, read};
use causet_systems::node::Random;
use std::fs;

/// A clean file of each text format.
fn clean_files() -> Vec<String> {
    let files = [
        "testdata/histories/isolation/write-skew/jepsen.edn",
        "testdata/histories/recorders/porcupine-operations.json",
        "testdata/histories/recorders/pandas.csv",
        "testdata/gate/bad.jsonl",
        "testdata/traces/exporters/tempo-v1.json",
        "testdata/traces/exporters/go.json",
        "testdata/traces/exporters/clickhouse.tsv",
        "testdata/cases/inputs/as-saved/t-python-console.json",
        "testdata/cases/inputs/as-saved/node-console.txt",
        "testdata/cases/inputs/as-saved/dotnet-console.txt",
        "testdata/cases/inputs/as-saved/collector-debug.txt",
    ];
    files.iter().map(|path| fs::read_to_string(path).unwrap()).chain([STALE.to_owned()]).collect()
}

const PREFIXES: [&str; 8] = [
    "",
    "2026-03-01T10:00:00.1234567Z ",
    "test\tRun tests\t2026-03-01T10:00:00.1234567Z ",
    "\x1b[36mweb-1  |\x1b[0m ",
    "web_1  | 2026-03-01T10:00:00.123456789Z ",
    "[pod/web-7d4/app] ",
    "Mar  1 10:00:00 host web[812]: ",
    "2026-03-01T10:00:00.1+01:00 stdout F ",
];

/// The text as some chain of tools might pass it on.
fn dressed(text: &str, random: &mut Random) -> Vec<u8> {
    let mut pick = |count: usize| random.below(count as u64) as usize;
    let title = ["", "# run 17, seed 4\n", "Export of March\n\n", "```\n", "Building [3/9] {release}\nok\n"][pick(5)];
    let (prefix, end, is_colored) = (PREFIXES[pick(8)], ["\n", "\r\n", "\r"][pick(3)], pick(4) == 0);
    let is_docker = prefix.is_empty() && pick(2) == 0;
    let line = |line: &str| {
        let line = if is_colored { format!("\x1b[1;32m{line}\x1b[0m") } else { line.to_owned() };
        if !is_docker {
            return format!("{prefix}{line}{end}");
        }
        let (first, rest) = line.split_at(line.floor_char_boundary(line.len() / 2));
        [first, &format!("{rest}\n")]
            .map(|log| format!("{}{end}", serde_json::json!({"log": log, "stream": "stdout"})))
            .concat()
    };
    let text: String = title.lines().chain(text.lines()).map(line).collect();
    match pick(6) {
        0 => [0xfeff].into_iter().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect(),
        1 => format!("\u{feff}{text}").into_bytes(),
        2 => [vec![0; 70_000], text.into_bytes()].concat(),
        _ => text.into_bytes(),
    }
}

#[test]
fn no_layer_changes_what_is_read() {
    for (file, clean) in clean_files().iter().enumerate() {
        let expected = content(&read(clean));
        assert!(expected.as_ref().is_ok_and(|text| !text.is_empty()), "{clean}: {expected:?}");
        for seed in crate::sample::seeds(5, 25) {
            let bytes = dressed(clean, &mut Random::stream(seed, &file.to_string()));
            let shown = String::from_utf8_lossy(&bytes).trim_matches('\0').chars().take(400).collect::<String>();
            assert_eq!(content(&read(&bytes)), expected, "file {file}, seed {seed}: {shown:?}");
        }
    }
}

#[test]
fn records_are_found_among_the_other_lines_of_a_log() {
    let build = "   Compiling shop v1.0 (with {features})\n".repeat(10_000);
    let logged: String = STALE
        .lines()
        .map(|line| format!("10:00:00{{GMT}} INFO [main] recorder - {line} took=3ms\n{{\"level\":\"info\"}}\n"))
        .collect();
    let data = read(format!("{build}{logged}test result: ok\n"));
    assert_eq!((content(&data), data.inputs[0].ignored.logs), (content(&read(STALE)), 10_004));
}

#[test]
fn a_damaged_record_in_a_log_is_reported_at_its_line() {
    let lines: Vec<&str> = STALE.lines().collect();
    let length = lines[1].len();
    let torn = (12..length)
        .map(|cut| lines[1][..cut].to_owned())
        .chain((1..length - 24).map(|cut| lines[1][cut..].to_owned()));
    for torn in torn {
        for second in [format!("INFO {torn}\nINFO "), format!("INFO {torn}")] {
            let problem = content(&read(format!("starting\nINFO {}\n{second}{}\n", lines[0], lines[2])));
            assert!(problem.as_ref().is_err_and(|problem| problem.starts_with("line 3,")), "{second}: {problem:?}");
        }
    }
}

#[test]
fn in_a_file_of_records_only_comments_are_passed_over() {
    let with = |line: &str| content(&read(STALE.replacen('\n', &format!("\n{line}\n"), 1)));
    assert_eq!([with("# a pause"), with("// a pause")], [with(""), with("")]);
    assert!(with("... 2 lines truncated ...").unwrap_err().starts_with("line 2,"));
}
