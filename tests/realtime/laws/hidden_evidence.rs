//! A failing input whose evidence is hidden does not pass, as long as a sign of that is left.
//!
//! Where a release passes partial input on purpose, the last line of the report names the gap.

use crate::kit::{CLIENT, Desk, Launch, MS, SERVER, Sketch, causet};
use Expected::{Names, NoPass, Violated};
use Hiding::*;
use std::collections::BTreeSet;
use std::ops::Range;

/// These give no verdict on a system. `demo`, `view`, `mcp` and `baseline` show or store those of other verbs.
const NOT_JUDGING: &str =
    "demo list explain order query view mcp init baseline config serve mutants eval convert generate";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Hiding {
    Nothing,
    CorruptLines,
    Truncated,
    Emptied,
    Sampled,
    LostParents,
    /// The calls of the database have no text.
    LostStatements,
    PendingResponse,
    SilentNode,
    UnrepeatableRequest,
    /// The application handles one request at a time.
    OneWorker,
    Options(&'static [&'static str]),
}

const IGNORED_FILE: Hiding = Options(&["--ignore", "evidence.jsonl"]);
const FILTER: Hiding = Options(&["--operation", "/look"]);
const LIMIT: Hiding = Options(&["--timeout", "1ns"]);

#[derive(Clone, Copy, Debug)]
enum Expected {
    Violated,
    NoPass,
    /// It may exit with 0 if the last line has these words.
    Names(&'static str),
}

struct Judge {
    command: &'static str,
    /// Runs the command on a failing input. `None` if a server or a feature is missing.
    run: fn(&Trial) -> Option<Ending>,
    rows: &'static [&'static [(Hiding, Expected)]],
}

const ANY_FILE: &[(Hiding, Expected)] =
    &[(CorruptLines, NoPass), (Truncated, NoPass), (LIMIT, NoPass), (IGNORED_FILE, Names("1 file ignored"))];
const HISTORY: &[(Hiding, Expected)] = &[(Emptied, NoPass), (PendingResponse, Names("1 operation pending"))];
const TRACES: &[(Hiding, Expected)] = &[(Emptied, Names("1 input without data")), (Sampled, Names("sampled"))];

const JUDGES: &[Judge] = &[
    Judge { command: "check in --model register", run: wrong_read, rows: &[ANY_FILE, HISTORY] },
    Judge { command: "why in --model register", run: wrong_read, rows: &[ANY_FILE, HISTORY] },
    Judge {
        command: "analyze in --fail-on medium",
        run: failed_requests,
        rows: &[ANY_FILE, TRACES, &[(LostParents, NoPass), (FILTER, Names("not selected"))]],
    },
    Judge {
        command: "diff base.jsonl in --fail-on medium",
        run: failed_requests,
        rows: &[ANY_FILE, TRACES, &[(LostParents, NoPass), (FILTER, Names("not selected"))]],
    },
    Judge {
        command: "diff --by-test base.jsonl in --fail-on medium",
        run: lost_lock,
        rows: &[ANY_FILE, TRACES, &[(LostParents, Names("missing parent")), (LostStatements, Names("without"))]],
    },
    Judge {
        command: "races in",
        run: lost_update,
        rows: &[
            ANY_FILE,
            &[
                (Emptied, Names("1 input without data")),
                (Sampled, NoPass),
                (LostParents, NoPass),
                (LostStatements, Names("without")),
            ],
        ],
    },
    Judge {
        command: "gate --config gate.toml",
        run: failed_requests,
        rows: &[ANY_FILE, TRACES, &[(LostParents, NoPass)]],
    },
    Judge {
        command: "collect --max-delay 1h --property linearizable --model register",
        run: exported_stale_read,
        rows: &[&[(Truncated, Names("refused")), (Sampled, Names("sampled")), (Emptied, Names("no operation"))]],
    },
    Judge {
        command: "provoke --no-config --scratch postgres",
        run: racy_application,
        rows: &[&[
            (UnrepeatableRequest, Names("not repeatable")),
            (OneWorker, NoPass),
            (Options(&["--pair", "POST /atomic"]), Names("not selected")),
        ]],
    },
    Judge {
        command: "run --bin sh --workload unique-ids --nodes 2 --duration 1s --op-timeout 200ms --settle 200ms --seed 1",
        run: repeated_ids,
        rows: &[&[(SilentNode, NoPass), (LIMIT, NoPass)]],
    },
    Judge {
        command: "maelstrom test --bin sh -w unique-ids --node-count 2 --time-limit 1 --rate 50 --settle 200ms --seed 1",
        run: repeated_ids,
        rows: &[&[(SilentNode, Names("n1")), (LIMIT, NoPass)]],
    },
    Judge {
        command: "probe --property serializable --clients 8 --keys 2 --duration 1s",
        run: weak_isolation,
        rows: &[&[(LIMIT, NoPass)]],
    },
    Judge {
        command: "simulate raft --mutant local-read --faults partition --ops 200 --seeds 1..5",
        run: known_bug,
        rows: &[&[(LIMIT, NoPass)]],
    },
    Judge { command: "play vote-not-persisted", run: known_bug, rows: &[&[(LIMIT, NoPass)]] },
];

#[test]
fn every_verb_is_in_the_table() {
    let help = Desk::new().run("--help").text;
    let (groups, _) = help.split_once("\nOptions:").unwrap();
    let entries = groups.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let verbs: BTreeSet<_> = entries.filter(|word| !["", "causet"].contains(word)).collect();

    let judging = JUDGES.iter().map(|judge| judge.command.split(' ').next().unwrap());
    assert_eq!(verbs, judging.chain(NOT_JUDGING.split(' ')).collect::<BTreeSet<_>>());
    assert!(JUDGES.iter().all(|judge| !judge.rows.concat().is_empty()));
}

#[test]
fn hidden_evidence_does_not_pass() {
    let mut failures = Vec::new();
    for judge in JUDGES {
        for (hiding, expected) in [(Nothing, Violated)].into_iter().chain(judge.rows.concat()) {
            let trial = Trial { desk: Desk::new(), command: judge.command, hiding };
            let Some(Ending { code, text }) = (judge.run)(&trial) else { break };

            // A mistake in the command line prints no report, and so fits no row.
            let last = text.lines().last().unwrap_or_default();
            let verdict = last.split_whitespace().nth(1).and_then(|word| word.strip_suffix(':')).unwrap_or_default();
            let is_withheld = matches!((code, verdict), (1, "violated") | (2, "error") | (3, "unknown") | (4, "empty"));
            let is_right = match expected {
                Violated => is_withheld && code == 1,
                NoPass => is_withheld,
                Names(gap) => is_withheld || (code == 0 && last.contains(gap)),
            };
            if !is_right {
                failures.push(format!("{}, {hiding:?}: expected {expected:?}, got exit {code}: {last}", judge.command));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The exit code of a judge, and its report.
struct Ending {
    code: i32,
    text: String,
}

/// One row of one judge.
struct Trial {
    desk: Desk,
    command: &'static str,
    hiding: Hiding,
}

impl Trial {
    fn command(&self) -> std::process::Command {
        let mut command = causet(self.command);
        command.current_dir(&self.desk);
        if let Options(options) = self.hiding {
            command.args(options);
        }
        command
    }

    fn run(&self, arguments: &[&str]) -> Ending {
        let ran = self.command().args(arguments).ran();
        Ending { code: ran.code, text: ran.stdout }
    }

    /// The harmless part stays readable, so that there is something to pass on.
    fn on_files(&self, harmless: &str, evidence: &str) -> Ending {
        self.desk.write("in/harmless.jsonl", harmless);
        match self.hiding {
            CorruptLines => {
                let stumps: Vec<_> = evidence.lines().map(cut).collect();
                self.desk.write("in/harmless.jsonl", format!("{harmless}{}\n", stumps.join("\n")));
            }
            Truncated => _ = self.desk.write("in/evidence.jsonl", cut(evidence)),
            Emptied => _ = self.desk.write("in/evidence.jsonl", ""),
            Sampled => {}
            _ => _ = self.desk.write("in/evidence.jsonl", evidence),
        }
        self.run(&[])
    }

    fn on_traces(&self, mut evidence: Vec<Sketch>) -> Ending {
        let mut harmless = requests(0..20, "/look", 200, &[READ]);
        let correct = requests(20..40, "/buy", 200, &[&format!("{READ} FOR UPDATE"), WRITE]);
        self.desk.write("base.jsonl", lines(&harmless) + &lines(&correct));
        self.desk.write("gate.toml", "[traces]\ninputs = ['in']\n[[expect]]\nthat = 'errors.rate < 1%'\n");

        match self.hiding {
            Sampled => harmless.iter_mut().for_each(|span| span.state = HALF_SAMPLED),
            LostParents => evidence.retain(|span| span.parent != 0),
            LostStatements => {
                evidence.iter_mut().for_each(|span| span.attributes.retain(|(key, _)| *key != "db.statement"));
            }
            _ => {}
        }
        self.on_files(&lines(&harmless), &lines(&evidence))
    }
}

const READ: &str = "SELECT stock FROM items WHERE id = 1";
const WRITE: &str = "UPDATE items SET stock = 4 WHERE id = 1";
const HALF_SAMPLED: &str = "ot=th:8";

fn cut(text: &str) -> &str {
    &text[..30]
}

fn lines(spans: &[Sketch]) -> String {
    spans.iter().map(Sketch::line).collect()
}

/// One request every 100 ms, from a test that is named after the route.
fn requests(numbers: Range<u64>, route: &'static str, status: u16, statements: &[&str]) -> Vec<Sketch> {
    let mut spans = Vec::new();
    for number in numbers {
        let root = Sketch::new(number * 10 + 10, route, number * 100 * MS, (number * 100 + 90) * MS)
            .of("app", SERVER)
            .with("http.request.method", "POST")
            .with("http.route", route)
            .with("http.response.status_code", status)
            .with("test.case.name", route);
        spans.push(root.clone());

        for (at, statement) in (0u64..).zip(statements) {
            let start = root.start + (10 + at * 20) * MS;
            let call = Sketch::new(root.id + 1 + at, "query", start, start + 5 * MS).below(&root).of("app", CLIENT);
            spans.push(call.with("db.system", "postgresql").with("db.statement", *statement));
        }
    }
    spans
}

fn wrong_read(trial: &Trial) -> Option<Ending> {
    let harmless = r#"{"process":"a","f":"write","input":1,"call":0,"return":9}
{"process":"a","f":"read","output":1,"call":10,"return":19}
"#;
    let read = match trial.hiding {
        PendingResponse => r#"{"process":"b","f":"read","call":20}"#,
        _ => r#"{"process":"b","f":"read","output":7,"call":20,"return":29}"#,
    };
    Some(trial.on_files(harmless, &format!("{harmless}{read}\n")))
}

fn failed_requests(trial: &Trial) -> Option<Ending> {
    Some(trial.on_traces(requests(20..40, "/buy", 500, &[READ, WRITE])))
}

fn lost_lock(trial: &Trial) -> Option<Ending> {
    Some(trial.on_traces(requests(20..40, "/buy", 200, &[READ, WRITE])))
}

/// The second request reads before the first commits, and writes after that.
fn lost_update(trial: &Trial) -> Option<Ending> {
    let buy = |numbers| requests(numbers, "/buy", 200, &["BEGIN", READ, WRITE, "COMMIT"]);
    let earlier = |span: Sketch| Sketch { start: span.start - 70 * MS, end: span.end - 70 * MS, ..span };
    Some(trial.on_traces(buy(20..21).into_iter().chain(buy(21..22).into_iter().map(earlier)).collect()))
}

fn known_bug(trial: &Trial) -> Option<Ending> {
    Some(trial.run(&[]))
}

/// The node `n1` always gives the same id.
fn repeated_ids(trial: &Trial) -> Option<Ending> {
    const NODE: &str = r#"
while read -r line; do
    src=${line#*\"src\":}; dest=${line#*\"dest\":}; type=${line#*\"type\":\"}; id=${line#*\"msg_id\":}
    src=${src%%,*}; dest=${dest%%,*}; type=${type%%\"*}; id=${id%%[!0-9]*}
    case $type,$dest,$1 in
        init,*) ;;
        *,\"n1\",silent) continue ;;
        *,\"n1\",*) unique=0 ;;
        *) unique=$((unique + 1)) ;;
    esac
    printf '{"src":%s,"dest":%s,"body":{"type":"%s_ok","in_reply_to":%s,"id":%s}}\n' $dest $src $type $id ${unique:-0}
done
"#;
    let manner = if trial.hiding == SilentNode { "silent" } else { "answering" };
    cfg!(unix).then(|| trial.run(&["--", "-c", NODE, "node", manner]))
}

#[cfg(feature = "collect")]
fn exported_stale_read(trial: &Trial) -> Option<Ending> {
    use crate::collect::Collector;

    let state = if trial.hiding == Sampled { HALF_SAMPLED } else { "" };
    let export = |id: u64, function: &'static str, value: u64| {
        // Decades from now, because a collector lets current operations settle.
        let start = (1_000_000_000_000 + id * 10) * MS;
        let span = Sketch { state, ..Sketch::new(id, function, start, start + 5 * MS) };
        let span = span.with("causet.op.f", function).with("causet.op.key", "x").with("causet.op.process", "a");
        span.with(if function == "read" { "causet.op.output" } else { "causet.op.input" }, value).line()
    };
    let mut exports = vec![export(1, "write", 1), export(2, "write", 2), export(3, "read", 2)];
    let stale = export(4, "read", 1);
    match trial.hiding {
        Truncated => exports.push(cut(&stale).to_owned()),
        Emptied => exports.clear(),
        Sampled => {}
        _ => exports.push(stale),
    }

    // On a busy machine, the time may run out before the exports arrive.
    for timeout in ["1s", "4s", "20s"] {
        let mut command = trial.command();
        command.args(["--timeout", timeout]).stdout(std::process::Stdio::null());
        let mut collector = Collector::run(command);

        let post =
            |export: &String| collector.post("/v1/traces", "content-type: application/json\r\n", export.as_bytes());
        if exports.iter().all(|export| matches!(post(export), Some((200 | 400, ..)))) {
            let text = std::io::read_to_string(&mut collector.notes).unwrap();
            return Some(Ending { code: collector.process.wait().unwrap().code().unwrap(), text });
        }
    }
    panic!("the collector took no exports");
}

#[cfg(not(feature = "collect"))]
fn exported_stale_read(_: &Trial) -> Option<Ending> {
    None
}

#[cfg(all(unix, feature = "provoke"))]
fn racy_application(trial: &Trial) -> Option<Ending> {
    use crate::provoke::application::{Application, Reply, Workers};
    use crate::provoke::{Database, Recorder};
    use std::sync::atomic::{AtomicBool, Ordering};

    let database = Database::postgres()?;
    database.connect().run("CREATE TABLE likes (id int PRIMARY KEY, n int); INSERT INTO likes VALUES (1, 0), (2, 0)");

    let hiding = trial.hiding;
    let was_sent = AtomicBool::new(false);
    let workers = if hiding == OneWorker { Workers::One } else { Workers::Many };
    let application = Application::start(&database, workers, move |sql, request, _| {
        if request.line == "POST /atomic" {
            sql.rows("UPDATE likes SET n = n + 1 WHERE id = 2")?;
        } else if hiding == UnrepeatableRequest && was_sent.swap(true, Ordering::SeqCst) {
            return Ok(Reply::Status(403));
        } else {
            let likes = sql.number("SELECT n FROM likes WHERE id = 1")?;
            sql.rows(&format!("UPDATE likes SET n = {} WHERE id = 1", likes + 1))?;
        }
        Ok(Reply::Status(200))
    });

    let recorder = Recorder::start(trial.command().args(["--app", &application.url(), "--database", &database.url]));
    recorder.send("POST /atomic", "");
    recorder.send("POST /racy", "");
    let ending = recorder.finish();
    Some(Ending { code: ending.code.unwrap(), text: ending.out })
}

#[cfg(not(all(unix, feature = "provoke")))]
fn racy_application(_: &Trial) -> Option<Ending> {
    None
}

/// PostgreSQL is not serializable by default.
#[cfg(all(unix, feature = "provoke"))]
fn weak_isolation(trial: &Trial) -> Option<Ending> {
    let database = crate::provoke::Database::postgres()?;
    let run = || trial.run(&[&database.url]);

    // An anomaly needs the right timing, so a slow machine may need several runs.
    let retries = if trial.hiding == Nothing { 9 } else { 0 };
    Some((0..retries).map(|_| run()).find(|ran| ran.code == 1).unwrap_or_else(run))
}

#[cfg(not(all(unix, feature = "provoke")))]
fn weak_isolation(_: &Trial) -> Option<Ending> {
    None
}
