//! The verb, the gate and the reports.

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};
use std::fs;
use std::path::Path;

/// A directory with recordings.
fn project() -> Desk {
    let folder = Desk::new();
    for (name, recording) in [
        ("observed", "recordings/races/tutorial/racy.otlp.zst"),
        ("fixed", "recordings/races/tutorial/fixed.otlp.zst"),
        ("possible", "recordings/races/oscar/more-profile.otlp.zst"),
        ("serial", "recordings/races/oscar/serial.otlp.zst"),
        ("redacted", "recordings/races/shop/python-stale-cache-fixed.otlp.zst"),
        ("unrelated", "gate/bad.jsonl"),
    ] {
        folder.copy(Path::new("testdata").join(recording), name);
    }
    folder
}

#[test]
fn a_schema_must_be_utf_8() {
    let project = project();
    std::fs::write(project.join("latin.sql"), b"CREATE TABLE caf\xe9 (id int PRIMARY KEY);").unwrap();
    project.run("races serial --predict --schema latin.sql").exits(2).says("byte 16").says("save the file as UTF-8");
}

#[test]
fn certainty_decides_the_exit_code() {
    let project = project();
    project.run("races observed").exits(1).says("lost update on accounts.balance");
    project.run("races possible").exits(3).says("causet explain recording-races");
    project.run("races redacted").exits(3).says("without the key");
    project.run("races fixed").exits(0).says("examined");
    project.run("races serial --predict --limit 0").exits(0).says("predicted lost update on basket_line");
    project.run("races serial --predict --schema unrelated").exits(2).says("unrelated");
    project.run("races unrelated").exits(4);
    project.run("races observed --report svg").exits(2);
    project.run("explain lost-update").exits(0).says("`lost-update`");

    project.write("causet.toml", "[races]\n");
    project.run("gate observed").exits(1);
    project.run("gate possible").exits(3);
    project.run("gate fixed").exits(0);
    project.run("gate unrelated").exits(0).says("no two requests");
    project.run("analyze observed").exits(0).says("causet races observed");
    project.run("analyze unrelated").exits(0).omits("causet races");
}

#[test]
fn a_serialization_failure_shows_a_rollback_that_has_no_span() {
    let desk = Desk::new();
    for recording in ["oscar/more-signup-serializable", "flaskbb/two-replies-serializable"] {
        desk.copy(format!("testdata/recordings/races/{recording}.otlp.zst"), "spans");
        desk.run("races spans").exits(0).says("taken as rolled back");
    }
}

#[test]
fn an_accepted_race_does_not_count_and_outlives_runs_without_it() {
    let project = project();
    project.write("causet.toml", "[races]\n");
    project.run("baseline write possible").exits(0);
    project.run("gate observed").exits(1);
    project.run("baseline update --accept-new observed").exits(0);
    for line in ["races possible", "gate possible", "races observed", "gate observed", "gate fixed"] {
        project.run(line).exits(0).omits("no longer occurs");
    }

    project.run("baseline prune fixed").exits(0);
    project.run("races observed").exits(1);
    for (filter, code) in [("object = 'acc*'", 0), ("object = 'other'", 1), ("operation = 'GET /other'", 1)] {
        project
            .write("causet.toml", format!("[races]\n[[suppress]]\nrule = 'lost-update'\nreason = 'known'\n{filter}\n"));
        project.run("races observed").exits(code);
        project.run("gate observed").exits(code);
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
    desk.run("races spans.jsonl --limit 1").says("lost update on stock.n: sell with itself");
}

#[test]
fn the_top_of_the_page_says_that_a_race_is_only_possible() {
    let project = project();
    let page = |input: &str| project.run(&format!("analyze {input} --report html")).exits(0).stdout;

    let possible = page("possible");
    let (top, rest) = possible.split_once("</header>").unwrap();
    assert!(top.contains(">1 possible race; ") && !top.contains("1 race"));
    assert!(rest.contains("This race is only possible") && rest.contains("shows how to record that"));

    let observed = page("observed");
    assert!(observed.contains(">1 race; ") && !observed.contains("only possible"));
}

#[test]
fn each_report_has_the_race_and_its_values_only_on_request() {
    let project = project();
    for format in ["text", "json", "ndjson", "junit", "sarif", "html", "markdown"] {
        let report = project.run(&format!("races possible --report {format}")).exits(3).text;
        assert!(report.contains("auth_user") && report.contains("FOR UPDATE"), "{format}");
        assert!(!report.contains("pbkdf2") && !report.contains("@example.com"), "{format}");
        assert!(
            project.run(&format!("races possible --report {format} --show-values")).exits(3).text.contains("pbkdf2"),
            "{format}"
        );
    }

    let schema = serde_json::from_str(&project.run("generate schema").exits(0).text).unwrap();
    let report = serde_json::from_str(&project.run("races observed --report json").exits(1).text).unwrap();
    assert!(jsonschema::is_valid(&schema, &report));
}

#[test]
fn a_report_begins_with_the_level_if_that_decides_it() {
    let project = project();
    for file in [
        "released/c46daca/stored/races/mysql.jsonl",
        "recordings/races/stacks/mysql2-server-read-committed-correct.otlp.zst",
        "recordings/races/stacks/mysql2-snapshot-racy.otlp.zst",
    ] {
        project.copy(Path::new("testdata").join(file), "locked");
        project.write("causet.toml", "[races]\n");
        for command in ["races locked", "gate locked"] {
            let said = project.run(command).exits(3).text;
            assert!(said.starts_with("set `isolation = \"read-committed\"`"), "{file}: {said}");
            assert!(said.contains("to prevent it: READ COMMITTED, or move the existing lock"), "{file}: {said}");
        }

        project.write("causet.toml", "[races]\nisolation = 'read-committed'\n");
        project.run("races locked").exits(0);

        project.write("causet.toml", "[races]\nisolation = 'repeatable-read'\n");
        let said = project.run("races locked").exits(1).text;
        assert!(!said.contains("set `isolation") && said.contains("move the existing lock"), "{file}: {said}");
    }

    // Without a lock, the requests race at any level.
    project.copy("testdata/recordings/races/stacks/pymysql-balance-racy.otlp.zst", "unlocked");
    project.run("races unlocked --no-config").exits(3).omits("set `isolation");
}
