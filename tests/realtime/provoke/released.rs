//! The files that `provoke` of 0.1.4 and 0.1.5 left behind, and its verdicts.

use super::application::{Application, Incoming, Reply, Sql, Workers};
use super::{Database, Ending, Recorder, causet};
use crate::kit::Desk;
use crate::kit::released::{RELEASE_0_1_4, RELEASE_0_1_5, assert_report_is_kept, stored_by};
use crate::kit::verdicts::{assert_kept, listed_facts};
use crate::probe::servers::program;
use causet_platform::database::connection::SqlFailure;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Mutex;

const BOOK: &str = "POST /kilns/2/book";
const JOIN: &str = "POST /potters/olaf";
const LEAVE: &str = "DELETE /potters/ida";
const BOOK_WITH_LOCK: &str = "POST /kilns/2/book-with-lock";
/// The requests of the release's `visit.py`.
const VISIT: [&str; 3] = [BOOK, JOIN, LEAVE];

/// The statements of the release's `kiln.py`, which would need Flask and SQLAlchemy.
fn kiln(sql: &mut Sql, request: &Incoming) -> Result<Reply, SqlFailure> {
    sql.rows("BEGIN")?;
    let status = match &*request.line {
        line @ (BOOK | BOOK_WITH_LOCK) => {
            let lock = if line == BOOK { "" } else { " FOR UPDATE" };
            let free = sql.number(&format!("SELECT free FROM kilns WHERE id = 2{lock}"))?;
            if free < 1 {
                return Ok(Reply::Status(409));
            }
            sql.rows(&format!("UPDATE kilns SET free = {} WHERE id = 2", free - 1))?;
            sql.rows("INSERT INTO bookings (kiln) VALUES (2)").map(|_| 201)?
        }
        JOIN if sql.number("SELECT 1 FROM potters WHERE name = 'olaf'")? == 1 => 409,
        JOIN => sql.rows("INSERT INTO potters (name) VALUES ('olaf')").map(|_| 201)?,
        LEAVE => sql.rows("DELETE FROM potters WHERE name = 'ida'").map(|_| 200)?,
        _ => 404,
    };
    Ok(Reply::Status(status))
}

/// The application on its database.
struct Studio {
    application: Application,
    database_url: String,
}

impl Studio {
    fn open(database: &Database) -> Self {
        let application = Application::start(database, Workers::Many, |sql, request, _| kiln(sql, request));
        Self { application, database_url: database.url.clone() }
    }

    fn provoke(&self, folder: &Path, options: &[&str], requests: &[&str]) -> Ending {
        let mut command = causet(&["--app", &self.application.url(), "--database", &self.database_url]);
        command.args(["--scratch", "postgres", "--json"]).args(options).current_dir(folder);

        let recorder = Recorder::start(&mut command);
        for request in requests {
            assert!(recorder.send(request, "").starts_with("HTTP/1.1 20"), "{request}");
        }
        recorder.finish()
    }
}

#[test]
fn a_killed_run_is_undone_and_accepted_races_stay_accepted() {
    let Some(database) = Database::postgres() else { return };
    let Some(psql) = program("postgres", "psql") else { return };
    let folder = &stored_by(&[RELEASE_0_1_4]);
    let restore = ["-X", "-v", "ON_ERROR_STOP=1", "-f", "provoke/killed.sql", &database.url];
    Ending::of(Command::new(psql).args(restore).current_dir(folder)).expect(0, "CREATE EVENT TRIGGER");

    let state = "SELECT free, (SELECT count(*) FROM bookings), name, to_regnamespace('causet_provoke') FROM kilns, potters WHERE id = 2";
    assert_eq!(database.connect().run(state), ["0|1|olaf|causet_provoke"]);
    Ending::of(&mut causet(&["--database", &database.url, "--scratch", database.name, "--clean"])).expect(0, "");
    assert_eq!(database.connect().run(state), ["1|0|ida|NULL"]);

    let studio = Studio::open(&database);
    let options = ["--config", "provoke/causet.toml", "--nearby", "1", "--fail-on", "medium"];
    studio.provoke(folder, &options, &VISIT).expect(0, "3d25cc94626996e0").expect(0, "7fdb97676a1a6245");
    studio
        .provoke(folder, &["--config", "suppressed/causet.toml", "--pair", BOOK], &VISIT)
        .expect(0, "3d25cc94626996e0");

    // It is the baseline that lets the run pass.
    fs::remove_file(folder.join("provoke/causet-baseline.json")).unwrap();
    let failed = studio.provoke(folder, &options, &VISIT).expect(1, "3d25cc94626996e0");
    assert_report_is_kept(&folder.join("reports/provoke.json"), &failed.out);
}

#[test]
fn the_checksums_in_an_undo_log_of_0_1_5_are_compared() {
    let Some(database) = Database::postgres() else { return };
    let Some(psql) = program("postgres", "psql") else { return };
    let dump = format!("{RELEASE_0_1_5}/stored/provoke/killed.sql");
    let restore = ["-X", "-v", "ON_ERROR_STOP=1", "-f", &dump, &database.url];
    let clean = ["--database", &database.url, "--scratch", database.name, "--clean"];

    Ending::of(Command::new(&psql).args(restore)).expect(0, "");
    Ending::of(&mut causet(&clean)).expect(0, "");
    let state = "SELECT seats, (SELECT count(*) FROM hires), name, to_regnamespace('causet_provoke') FROM canoes, paddlers WHERE id = 2";
    assert_eq!(database.connect().run(state), ["1|0|ida|NULL"]);

    database.connect().run("DROP TABLE hires, canoes, docks, paddlers");
    Ending::of(Command::new(&psql).args(restore)).expect(0, "");
    database.connect().run("UPDATE causet_provoke.checksums SET checksum = 1 WHERE root = 'public.docks'::regclass");
    Ending::of(&mut causet(&clean)).expect(2, "docks");
}

#[test]
fn routes_keep_their_released_verdicts() {
    let Some(database) = Database::postgres() else { return };
    let folder = &Path::new(RELEASE_0_1_4).join("stored/provoke");
    database.connect().run(&fs::read_to_string(folder.join("schema.sql")).unwrap());

    // A database has one run at a time.
    let studio = Mutex::new(Studio::open(&database));
    let commands = [BOOK, BOOK_WITH_LOCK, JOIN, LEAVE].map(|request| format!("provoke {request}"));
    assert_kept("provoke.txt", commands, 1, |command| {
        let request = command.strip_prefix("provoke ").unwrap();
        let ending = studio.lock().unwrap().provoke(&Desk::new(), &["--no-config"], &[request]);
        listed_facts(ending.code, &ending.pairs(), "outcome")
    });
}
