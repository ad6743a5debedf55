//! An output replaces only that of an earlier run. `src/cli/paths.rs` tests that each option is guarded.

use crate::kit::Desk;
use crate::kit::secrets::traces;
use causet_formats::Writes;

const HISTORY: &str = r#"{"process":"a","f":"put","key":"x","input":1,"call":1,"return":2}
{"process":"b","f":"get","key":"x","output":1,"call":3,"return":4}
"#;

fn project() -> Desk {
    let desk = Desk::with(&[("a.jsonl", HISTORY), ("b.jsonl", HISTORY), ("runs/c.jsonl", HISTORY)]);
    desk.write("traces.json", traces(1, 2, 2));
    desk.write("custom.jsonl", r#"{"who":"a","what":"put","began":1}"#);
    desk.write("model.py", "def initial(): return 0\n");
    desk.write("causet.toml", "[[check]]\nname = 'all'\ninputs = ['runs']\n");
    desk.write("causet-baseline.json", r#"{"schema_version":"1","entries":[]}"#);
    desk
}

#[test]
fn inputs_and_recorded_data_stay() {
    let desk = project();
    for (command, file) in [
        ("check --witness a.jsonl b.jsonl", "a.jsonl"),
        ("check --witness custom.jsonl b.jsonl", "custom.jsonl"),
        ("check runs --witness runs/c.jsonl", "runs/c.jsonl"),
        ("why a.jsonl --witness traces.json", "traces.json"),
        ("check custom.jsonl --report json=./custom.jsonl", "custom.jsonl"),
        ("check a.jsonl --model model.py --report text=model.py", "model.py"),
        ("gate --report json=causet.toml", "causet.toml"),
        ("gate --report json=causet-baseline.json", "causet-baseline.json"),
        ("gate --report json=runs/c.jsonl", "runs/c.jsonl"),
        ("convert traces.json --to otlp-json=a.jsonl", "a.jsonl"),
        ("convert a.jsonl --to jsonl=traces.json", "traces.json"),
        ("convert *.jsonl --to jsonl=a.jsonl", "a.jsonl"),
    ] {
        let before = desk.read(file);
        desk.run(command).exits(2).says("would overwrite data");
        assert_eq!(desk.read(file), before, "{command}");
    }
}

#[cfg(unix)]
#[test]
fn another_name_of_an_input_is_an_input() {
    let desk = project();
    std::fs::hard_link(desk.join("a.jsonl"), desk.join("hard")).unwrap();
    std::os::unix::fs::symlink("a.jsonl", desk.join("soft")).unwrap();
    for name in ["hard", "soft"] {
        desk.run(&format!("convert a.jsonl --to jsonl={name}")).exits(2).says("is an input");
    }
}

#[test]
fn each_command_can_run_twice() {
    let desk = project();
    let mut commands = vec!["check a.jsonl --witness witness.jsonl".to_owned()];
    for id in causet_render::ALL.iter().map(|renderer| renderer.entry.id) {
        let verbs: &[&str] = match id {
            "csv" => &["query traces.json", "query traces.json --by service"],
            _ => &["check a.jsonl", "analyze traces.json"],
        };
        commands.extend(verbs.iter().map(|verb| format!("{verb} --report {id}=report.{id}")));
    }
    for format in causet_formats::ALL.iter().filter(|format| format.is_written()) {
        let input = if matches!(format.writes, Writes::History(_)) { "a.jsonl" } else { "traces.json" };
        commands.push(format!("convert {input} --to {0}=converted.{0}", format.entry.id));
    }

    for command in commands {
        for _ in 0..2 {
            desk.run(&command).assert_exit(&[0], &command);
        }
    }
}
