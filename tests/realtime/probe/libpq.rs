//! `causet probe` takes the connection strings of `psql`: both reach the same real server in the same way, or neither does.

use super::servers::{ENCODED_PASSWORD, PASSWORD, Postgres, certificate, free_port};
use crate::kit::Desk;
use crate::run::{finish, trial};
use causet_harness::probe::ProbedDatabase;
use causet_platform::database::DatabaseUrl;
use std::process::Command;
use std::time::Duration;

/// Logs each connection. `secure` needs TLS, `plain` must not have it, and `app` may choose.
fn server() -> Option<Postgres> {
    let postgres = Postgres::start()?;
    postgres.query("CREATE USER secure; CREATE USER plain").unwrap();
    postgres.query("ALTER SYSTEM SET log_connections = on").unwrap();
    postgres.allow(
        "hostssl all secure 127.0.0.1/32 trust\nhostnossl all plain 127.0.0.1/32 trust\nlocal all plain trust\n",
    );
    Some(postgres)
}

/// What the server has logged about the last login: the user, the database, the application, and whether it had TLS.
fn last_login(postgres: &Postgres) -> String {
    let log = postgres.log();
    let line = log.lines().rev().find_map(|line| Some(line.split_once("connection authorized: ")?.1)).unwrap();
    let login = line.split(" (protocol").next().unwrap();
    login.replace("application_name=psql", "application_name=causet")
}

fn open(text: &str) -> Result<ProbedDatabase, String> {
    ProbedDatabase::open(DatabaseUrl::parse_all(text, None, &|_| None)?, None, None, Duration::from_secs(20))
}

#[test]
fn probe_and_psql_agree_on_a_connection_string() {
    let Some(postgres) = server() else { return };
    let (port, socket) = (postgres.server.port, postgres.home().display().to_string());
    let (issuer, stranger) = (certificate("issuer.pem"), certificate("self-signed.pem"));
    let app = |parameters: &str| format!("{}?{parameters}", postgres.url());
    let misnamed = |parameters: &str| app(&format!("host=elsewhere.invalid&hostaddr=127.0.0.1&{parameters}"));
    let mut texts = vec![
        postgres.url(),
        app("ssl=true&connect_timeout=5&application_name=a+b%20c&fallback_application_name=d"),
        app("client_encoding=utf8&gssencmode=disable&channel_binding=prefer&keepalives=0&sslcompression=0"),
        app("user=plain&dbname=nothing&dbname=template1"),
        app("options=-c%20no_such_setting%3D1"),
        app("connect_timeout=soon"),
        app("sslmode=sometimes"),
        app("sslmod=disable"),
        app("port=1,2"),
        app(&format!("sslmode=require&sslrootcert={stranger}")),
        app(&format!("sslmode=prefer&sslrootcert={stranger}")),
        app(&format!("sslmode=disable&sslrootcert={issuer}")),
        app(&format!("sslmode=verify-full&sslrootcert={issuer}")),
        misnamed(&format!("sslmode=verify-ca&sslrootcert={issuer}")),
        misnamed(&format!("sslmode=verify-full&sslrootcert={issuer}")),
        format!("postgresql://?host=127.0.0.1&port={port}&user=app&password={ENCODED_PASSWORD}&dbname=postgres"),
        format!("postgres://plain@127.0.0.1:{},127.0.0.1:{port}/postgres", free_port()),
        format!("postgres://plain@{}:{port}/postgres?sslmode=require", socket.replace('/', "%2F")),
        format!("postgres:///postgres?host={socket}&port={port}&user=plain"),
        format!(
            "host=127.0.0.1 port = {port} user=app password='{PASSWORD}' dbname=postgres application_name='it\\'s me'"
        ),
        format!("host=127.0.0.1 port={port} user=plain dbname='postgres"),
    ];
    for user in ["secure", "plain", &format!("app:{ENCODED_PASSWORD}")] {
        let url = |mode| format!("postgres://{user}@127.0.0.1:{port}/postgres?sslmode={mode}");
        texts.extend(["disable", "allow", "prefer", "require"].map(url));
    }
    let targets = ["any", "read-write", "read-only", "primary", "standby"];
    texts.extend(targets.map(|target| app(&format!("user=plain&target_session_attrs={target}"))));
    let mut logins = std::collections::BTreeSet::new();
    for text in &texts {
        let mut psql = Command::new(postgres.program("psql"));
        let psql = psql.env_clear().env("HOME", postgres.home()).args(["-Xw", "-c", "", text]).output().unwrap();
        let expected = psql.status.success().then(|| last_login(&postgres));
        let found = open(text).map(|_| last_login(&postgres));
        assert_eq!(found.as_ref().ok(), expected.as_ref(), "{text}: {found:?}, {psql:?}");
        logins.insert(expected);
    }
    assert!(logins.len() > 6 && logins.contains(&None), "{logins:?}");
    let level = open(&app("options=-c%20default_transaction_isolation%3Dserializable")).unwrap().level();
    assert_eq!(level.id(), "serializable");
    // Only `localhost` and loopback addresses are known to be this machine.
    let warnings = |parameters: &str| open(&app(parameters)).unwrap().warnings().concat();
    assert!(warnings("host=LOCALHOST&sslmode=prefer").contains("is not verified"));
    for verified in ["host=LOCALHOST", "host=LOCALHOST&sslmode=require"] {
        assert!(open(&app(verified)).err().is_some_and(|error| error.contains("UnknownIssuer")), "{verified}");
    }
    assert_eq!(warnings(&format!("host=LOCALHOST&sslmode=verify-full&sslrootcert={issuer}")) + &warnings(""), "");

    // The environment fills in what the string lacks, and one server under two names counts once.
    let out = Desk::new();
    let mut command = trial("probe", &out, "--duration 300ms --op-timeout 20s --settle 30s");
    command.args(["postgres://127.0.0.1", "hostaddr=127.0.0.1 host=alias.invalid"]);
    command.env("PGPORT", port.to_string()).envs([("PGUSER", "app"), ("PGDATABASE", "postgres")]);
    let report = finish(command.envs([("PGPASSWORD", PASSWORD), ("PGSSLMODE", "disable")]), 0);
    assert_eq!(last_login(&postgres), "user=app database=postgres application_name=causet");
    assert_eq!(report["run"]["nodes"], serde_json::json!([format!("127.0.0.1:{port}")]));
}

#[test]
fn what_the_client_can_not_do_is_refused_by_name() {
    let refusal = |parameters: &str, variable: &str| {
        let lookup = |name: &str| (name == variable).then(|| "x".to_owned());
        DatabaseUrl::parse_all(&format!("postgres://db.invalid/x?{parameters}"), None, &lookup).unwrap_err()
    };
    for parameter in ["channel_binding=require", "gssencmode=require", "keepalives_idle=5", "sslcrl=x", "service=x"] {
        let keyword = parameter.split('=').next().unwrap();
        assert!(refusal(parameter, "").starts_with(&format!("`{keyword}` is ")), "{parameter}");
    }
    assert!(refusal("", "PGSERVICE").starts_with("`PGSERVICE` is not supported"));
    assert!(refusal("sslmod=require", "").ends_with("did you mean `sslmode`?"));
    assert!(refusal("sslrootcert=system&sslmode=require", "").contains("needs sslmode=verify-full"));
}

#[test]
fn connect_timeout_ends_the_wait_for_a_silent_server() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("postgres://app@{}/x?connect_timeout=2", listener.local_addr().unwrap());
    // Without the keyword, the wait is longer than this limit.
    let report = finish(&mut trial("probe", &Desk::new(), &format!("--timeout 9s {url}")), 2);
    assert!(report["errors"].to_string().contains("timeout"), "{report}");
}
