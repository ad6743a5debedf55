//! The verb, the gate and the reports.

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// An empty folder to run commands in.
struct Project(PathBuf);

impl Project {
    fn new(name: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("races-{name}"));
        _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        for (name, recording) in [
            ("observed", "races/tutorial/racy.otlp.zst"),
            ("fixed", "races/tutorial/fixed.otlp.zst"),
            ("possible", "races/oscar/more-profile.otlp.zst"),
            ("serial", "races/oscar/serial.otlp.zst"),
            ("redacted", "races/shop/python-stale-cache-fixed.otlp.zst"),
            ("unrelated", "gate/bad.jsonl"),
        ] {
            fs::copy(Path::new("testdata").join(recording), folder.join(name)).unwrap();
        }
        Self(folder)
    }

    fn configure(&self, text: &str) {
        fs::write(self.0.join("causet.toml"), text).unwrap();
    }

    #[track_caller]
    fn run(&self, line: &str, code: i32) -> String {
        let output =
            Command::new(env!("CARGO_BIN_EXE_causet")).args(line.split(' ')).current_dir(&self.0).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{line}: {text}");
        text
    }
}

#[test]
fn certainty_decides_the_exit_code() {
    let project = Project::new("codes");
    assert!(project.run("races observed", 1).contains("lost update on accounts.balance"));
    assert!(project.run("races possible", 3).contains("causet explain recording-races"));
    assert!(project.run("races redacted", 3).contains("without the key"));
    assert!(project.run("races fixed", 0).contains("examined"));
    assert!(project.run("races serial --predict --limit 0", 0).contains("predicted lost update on basket_line"));
    assert!(project.run("races serial --predict --schema unrelated", 2).contains("unrelated"));
    project.run("races unrelated", 4);
    project.run("races observed --report svg", 2);
    assert!(project.run("explain lost-update", 0).contains("`lost-update`"));

    project.configure("[races]\n");
    project.run("gate observed", 1);
    project.run("gate possible", 3);
    project.run("gate fixed", 0);
    assert!(project.run("gate unrelated", 0).contains("no two requests"));
    assert!(project.run("analyze observed", 0).contains("causet races observed"));
    assert!(!project.run("analyze unrelated", 0).contains("causet races"));
}

#[test]
fn an_accepted_race_does_not_count_and_outlives_runs_without_it() {
    let project = Project::new("baseline");
    project.configure("[races]\n");
    project.run("baseline write possible", 0);
    project.run("gate observed", 1);
    project.run("baseline update --accept-new observed", 0);
    for line in ["races possible", "gate possible", "races observed", "gate observed", "gate fixed"] {
        assert!(!project.run(line, 0).contains("no longer occurs"));
    }

    project.run("baseline prune fixed", 0);
    project.run("races observed", 1);
    for (filter, code) in [("object = 'acc*'", 0), ("object = 'other'", 1), ("operation = 'GET /other'", 1)] {
        project.configure(&format!("[races]\n[[suppress]]\nrule = 'lost-update'\nreason = 'known'\n{filter}\n"));
        project.run("races observed", code);
        project.run("gate observed", code);
    }
}

/// Each route loses an update of its table to itself.
fn lost_updates(routes: &[(&'static str, &str)]) -> Vec<Sketch> {
    let mut spans = Vec::new();
    for (id, &(route, table)) in (2..).zip(routes.iter().flat_map(|route| [route, route])) {
        let start = (id / 2 * 100 + id % 2 * 5) * MS + 7;
        let request = Sketch::new(10 * id, route, start, start + 40 * MS).of("shop", SERVER);
        for (step, text) in [(1, format!("SELECT n FROM {table}")), (2, format!("UPDATE {table} SET n = 1"))] {
            let start = start + step * 10 * MS;
            let span = Sketch::new(10 * id + step, "query", start, start + MS).of("shop", CLIENT).below(&request);
            spans.push(span.with("db.statement", text + " WHERE id = 1").with("causet.db.transaction", "autocommit"));
        }
        spans.push(request);
    }
    spans
}

#[test]
fn an_accepted_race_hides_no_other() {
    let desk = Desk::new();
    _ = fs::remove_file(desk.join("causet-baseline.json"));
    desk.record(&lost_updates(&[("buy", "accounts"), ("sell", "accounts")]));
    for (operation, code) in [("buy", 1), ("sell", 1), ("{buy,sell}", 0)] {
        let ran = desk
            .gate(&format!("[races]\n[[suppress]]\nrule = 'lost-update'\nreason = 'known'\noperation = '{operation}'"));
        assert!(ran.code == code && !ran.text.contains("buy with sell"), "{ran:?}");
    }

    desk.write("causet.toml", "[races]");
    desk.run("baseline write spans.jsonl").assert_exit(&[0], "baseline");
    desk.record(&lost_updates(&[("buy", "accounts"), ("sell", "stock")]));
    assert!(desk.run("races spans.jsonl --limit 1").text.contains("lost update on stock.n: sell with itself"));
}

#[test]
fn each_report_has_the_race_and_its_values_only_on_request() {
    let project = Project::new("reports");
    for format in ["text", "json", "ndjson", "junit", "sarif", "html", "markdown"] {
        let report = project.run(&format!("races possible --report {format}"), 3);
        assert!(report.contains("auth_user") && report.contains("FOR UPDATE"), "{format}");
        assert!(!report.contains("pbkdf2") && !report.contains("@example.com"), "{format}");
        assert!(
            project.run(&format!("races possible --report {format} --show-values"), 3).contains("pbkdf2"),
            "{format}"
        );
    }

    let schema = serde_json::from_str(&project.run("generate schema", 0)).unwrap();
    let report = serde_json::from_str(&project.run("races observed --report json", 1)).unwrap();
    assert!(jsonschema::is_valid(&schema, &report));
}

#[test]
fn a_report_begins_with_the_level_if_that_decides_it() {
    let project = Project::new("level");
    for file in [
        "released/c46daca/stored/races/mysql.jsonl",
        "races/stacks/mysql2-server-read-committed-correct.otlp.zst",
        "races/stacks/mysql2-snapshot-racy.otlp.zst",
    ] {
        fs::copy(Path::new("testdata").join(file), project.0.join("locked")).unwrap();
        project.configure("[races]\n");
        for command in ["races locked", "gate locked"] {
            let said = project.run(command, 3);
            assert!(said.starts_with("set `isolation = \"read-committed\"`"), "{file}: {said}");
            assert!(said.contains("to prevent it: READ COMMITTED, or move the existing lock"), "{file}: {said}");
        }

        project.configure("[races]\nisolation = 'read-committed'\n");
        project.run("races locked", 0);

        project.configure("[races]\nisolation = 'repeatable-read'\n");
        let said = project.run("races locked", 1);
        assert!(!said.contains("set `isolation") && said.contains("move the existing lock"), "{file}: {said}");
    }

    // Without a lock, the requests race at any level.
    fs::copy("testdata/races/stacks/pymysql-balance-racy.otlp.zst", project.0.join("unlocked")).unwrap();
    assert!(!project.run("races unlocked --no-config", 3).contains("set `isolation"));
}
