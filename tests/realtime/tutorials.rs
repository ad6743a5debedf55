//! Follows the tutorials of the guide as a reader would, each in an empty directory.
//!
//! | in a page | what happens |
//! |---|---|
//! | `<!-- file PATH -->` | the file is saved under its own name; `tests/main/project/docs.rs` keeps the page's copy current |
//! | a `diff` block | its `-` lines in that file, or else in the script that a command has copied, become its `+` lines |
//! | a `console` block | each `$` line runs in a shell, and must have the output below it; see `tests/kit/pages.rs` |
//! | a `text` block | nothing: it is a sample of output that differs in each run |

use crate::kit::pages::{Output, ShownCommand, sections};
use crate::kit::{Desk, shell, skip_without};
use crate::probe::servers::Postgres;
use std::fs;
use std::io::Write;
use std::path::PathBuf;
use std::process::Command;

enum Step {
    Save(PathBuf),
    Edit { old: String, new: String },
    Run(ShownCommand),
}

fn steps(tutorial: &[&str]) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut lines = tutorial.iter().copied();
    while let Some(line) = lines.next() {
        if let Some(path) = line.strip_prefix("<!-- file ").and_then(|rest| rest.strip_suffix(" -->")) {
            assert!(lines.any(|line| line.starts_with("<!-- /file ")), "{line} has no end");
            steps.push(Step::Save(path.into()));
        } else if let Some(language) = line.strip_prefix("```") {
            let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
            let marked =
                |sign| block.iter().filter_map(|line| Some(format!("{}\n", line.strip_prefix(sign)?))).collect();
            match language {
                "console" => steps.extend(ShownCommand::all_in(&block).into_iter().map(Step::Run)),
                "diff" => steps.push(Step::Edit { old: marked('-'), new: marked('+') }),
                "text" => {}
                _ => panic!("no test would run a block of `{language}`"),
            }
        }
    }
    steps
}

/// The reader's folder.
struct Folder(Desk);

impl Folder {
    /// The script that a command has copied. A package that was copied with it lies deeper.
    fn script(&self) -> PathBuf {
        let files = crate::kit::files_of_type(&self.0, "py");
        files.into_iter().min_by_key(|path| path.components().count()).expect("a command has copied a script")
    }

    /// A shell for a command line, which has the `causet` under test on its `PATH`.
    fn shell(&self, line: &str) -> Command {
        let line = line.replace("../causet/", "\"$CHECKOUT\"/");
        let mut shell = shell("sh");
        shell.args(["-c", &format!("exec 2>&1; {line}")]).current_dir(&self.0);
        shell.env("CHECKOUT", std::env::current_dir().unwrap()).env("PYTHONDONTWRITEBYTECODE", "1");
        let names = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
        for name in names.filter(|name| name.starts_with("CAUSET_") || name.starts_with("OTEL_")) {
            shell.env_remove(name);
        }
        shell
    }
}

/// Takes the steps of a tutorial, and leaves each command to `execute`.
fn follow(chapter: &str, title: &str, mut execute: impl FnMut(&Folder, &ShownCommand)) {
    let folder = Folder(Desk::vacant(chapter));
    fs::create_dir(&folder.0).unwrap();
    let page = fs::read_to_string(format!("docs/guide/{chapter}.md")).unwrap();
    let tutorial = sections(&page).into_iter().find(|section| section.heading == format!("Tutorial: {title}"));
    let steps = steps(&tutorial.unwrap_or_else(|| panic!("{chapter} has no tutorial `{title}`")).lines);
    assert!(steps.iter().any(|step| matches!(step, Step::Run(_))), "`{title}` has no commands");

    let mut saved = None;
    for step in steps {
        match step {
            Step::Save(source) => {
                fs::copy(&source, saved.insert(folder.0.join(source.file_name().unwrap()))).unwrap();
            }
            Step::Edit { old, new } => {
                let path = saved.get_or_insert_with(|| folder.script()).as_path();
                let text = fs::read_to_string(path).unwrap();
                assert_eq!(text.matches(&old).count(), 1, "how often {} has:\n{old}", path.display());
                fs::write(path, text.replace(&old, &new)).unwrap();
            }
            Step::Run(command) => execute(&folder, &command),
        }
    }
}

fn as_written(folder: &Folder, command: &ShownCommand) {
    command.assert_result(&Output::of(&mut folder.shell(&command.line)));
}

#[test]
fn from_a_log_to_its_mapping() {
    follow("own-format", "map a log", as_written);
}

#[test]
fn from_traces_to_an_incident() {
    follow("slow-requests", "explain an incident", as_written);
}

#[test]
#[ignore = "slow"]
fn from_live_traffic_to_an_incident_and_its_end() {
    skip_without!(&["python3"]);

    // The default port may belong to another collector.
    let address = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let collect = format!("causet collect --listen grpc=127.0.0.1:0 --listen http={address} --listen page=127.0.0.1:0");
    follow("running-system", "watch an incident", |folder, command| {
        let mut shell = folder.shell(&command.line.replace("causet collect", &collect));
        shell.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{address}")).env("no_proxy", "127.0.0.1");
        command.assert_result(&Output::of(&mut shell));
    });
}

#[test]
#[ignore = "slow"]
fn from_an_app_to_a_cause_and_a_gate() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        // Unlike `eprintln!`, this is not captured.
        let _ = writeln!(std::io::stderr(), "skipped a tutorial that installs packages: CAUSET_PYPI=1 runs it");
        return;
    }
    follow("ci", "gate your tests", |folder, command| {
        let mut shell = folder.shell(&command.line);
        // A new release of the SDK must not fail the gate.
        shell.env("PIP_CONSTRAINT", std::path::absolute("tests/clients/requirements.txt").unwrap());
        // `gate --run` switches it on. No other command may send spans to the default port.
        shell.env("OTEL_SDK_DISABLED", "true");
        command.assert_result(&Output::of(&mut shell));
    });
}

#[test]
#[ignore = "slow"]
fn from_a_raft_to_its_bug_and_a_regression_test() {
    skip_without!(&["python3"]);
    follow("raft", "find and fix a bug", as_written);
}

#[test]
#[ignore = "slow"]
fn from_a_raft_to_the_bug_of_figure_8() {
    skip_without!(&["python3"]);
    follow("raft", "find a rare bug", as_written);
}

#[test]
#[ignore = "slow"]
fn from_an_app_to_a_race_and_its_fix() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        return crate::public_data::skipped("a tutorial that installs packages: CAUSET_PYPI=1 runs it");
    }
    let Some(postgres) = Postgres::start() else { return };
    follow("races", "find a race condition in traces", |folder, command| {
        let line = command.line.replace("postgres://app@localhost/test", &format!("'{}'", postgres.url()));
        command.assert_result(&Output::of(&mut folder.shell(&line)));
    });
}

#[test]
#[ignore = "slow"]
#[cfg(feature = "provoke")]
fn from_a_serial_test_to_a_race_and_its_harm() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        return crate::public_data::skipped("a tutorial that installs packages: CAUSET_PYPI=1 runs it");
    }
    if crate::probe::servers::program("postgres", "initdb").is_some() {
        follow("races", "provoke a race condition", as_written);
    }
}

#[test]
fn from_a_test_of_a_store_to_a_counterexample() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        return crate::public_data::skipped("a tutorial that installs packages: CAUSET_PYPI=1 runs it");
    }
    skip_without!(&["python3"]);
    follow("histories", "test a store", as_written);
}

#[test]
fn from_the_spans_of_a_versioned_store_to_a_lost_update() {
    follow("own-format", "check a store from its spans", as_written);
}

#[test]
fn from_history_files_to_a_gate_and_a_baseline() {
    skip_without!(&["python3"]);
    follow("ci", "gate a history", as_written);
}

#[test]
#[ignore = "slow"]
fn from_a_database_to_its_isolation_level() {
    const URL: &str = "postgres://app@localhost/test";
    let Some(postgres) = Postgres::start() else { return };
    follow("clusters", "probe a database", |folder, command| {
        assert!(command.line.contains(URL), "{} would not reach the test's server", command.line);
        let mut shell = folder.shell(&command.line.replace(URL, &postgres.url()));
        // A slow machine may miss an anomaly, or cover too little for a verdict. A violation is never tried again.
        let needs_another_run = |output: &Output| match output.code {
            Some(0) => !command.shows(&output.text),
            code => code == Some(3),
        };
        let result = (0..9).map(|_| Output::of(&mut shell)).find(|result| !needs_another_run(result));
        command.assert_result(&result.unwrap_or_else(|| Output::of(&mut shell)));
    });
}

#[test]
#[ignore = "slow"]
fn from_a_cluster_file_to_a_stale_read() {
    if crate::probe::servers::program("etcd", "etcd").is_some() {
        follow("clusters", "partition an etcd cluster", as_written);
    }
}

#[test]
#[ignore = "slow"]
fn from_servers_to_their_fault_and_a_gate() {
    if !crate::lacks(&["redis-cli"]) {
        follow("running-system", "find a faulty server", as_written);
    }
}

#[test]
#[ignore = "slow"]
fn from_a_failover_to_its_lost_writes() {
    if std::env::var_os("CAUSET_PYPI").is_none() {
        return crate::public_data::skipped("a tutorial that installs packages: CAUSET_PYPI=1 runs it");
    }
    skip_without!(&["redis-server", "redis-cli"]);

    // The default port may belong to another collector.
    let address = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let collect = format!("causet collect --listen grpc={address} --listen http=127.0.0.1:0 --listen page=127.0.0.1:0");
    follow("running-system", "a failover drill for Redis", |folder, command| {
        // If a step fails, the servers still end.
        let line = command.line.replace("causet collect", &collect).replace("redis-server", "timeout 400 redis-server");
        let mut shell = folder.shell(&line);
        shell.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{address}")).env("no_proxy", "127.0.0.1");
        command.assert_result(&Output::of(&mut shell));
    });
}

#[test]
fn each_tutorial_has_a_test() {
    let source = fs::read_to_string(file!()).unwrap();
    for path in fs::read_dir("docs/guide").unwrap().map(|entry| entry.unwrap().path()) {
        let page = fs::read_to_string(&path).unwrap();
        for tutorial in sections(&page).iter().filter(|section| section.is_tutorial()) {
            let title = tutorial.heading.trim_start_matches("Tutorial: ");
            let call = format!("follow(\"{}\", \"{title}\"", path.file_stem().unwrap().display());
            assert!(source.contains(&call), "no test follows `{title}` in {}", path.display());
        }
    }
}

#[test]
fn output_may_differ_only_where_the_page_omits_it() {
    let [shown] = &ShownCommand::all_in(&["$ causet", "a … c", "…", "✓ d"])[..] else { panic!("one command") };
    for output in ["a b c\n✓ d\n", "a ✗ c c\nx\ny\n✓ d\n\n"] {
        assert!(shown.shows(output), "{output}");
    }
    for output in ["", "a b c\n", "x\na b c\n✓ d\n", "a b cc\n✓ d\n", "a b\nb c\n✓ d\n", "a b c\n✓ d\ne\n"] {
        assert!(!shown.shows(output), "{output}");
    }
}

#[test]
fn the_last_verdict_that_a_page_shows_is_the_exit_code() {
    let block =
        ["$ a", "text", "$ b", "✓ holds", "✗ violated", "    ✓ part", "$ c", "✗ violated", "? unknown: 1 check"];
    let codes = Vec::from_iter(ShownCommand::all_in(&block).iter().map(ShownCommand::code));
    assert_eq!(codes, [0, 1, 3]);
}
