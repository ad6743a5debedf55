//! What a browser needs of the recording proxy.

use super::application::{Application, Reply, Workers};
use super::{Database, Recorder};
use crate::kit::until;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

fn read_until(stream: &mut TcpStream, end: &str) -> String {
    let mut text = String::new();
    while !text.ends_with(end) {
        let mut byte = [0];
        stream.read_exact(&mut byte).unwrap_or_else(|error| panic!("{error} after {text:?}"));
        text.push(byte[0].into());
    }
    text
}

#[test]
fn a_beacon_is_not_credited_with_the_writes_of_a_page() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run("CREATE TABLE visit (n int)");

    let pairs = (0..10).find_map(|_| pairs_of_a_page_and_a_beacon(&database)).expect("the machine is too busy");
    let [pair] = &pairs[..] else { panic!("{pairs:#?}") };
    assert_eq!([&pair["requests"][1], &pair["outcome"]], ["GET /page", "serializable"]);
}

/// `None` if the page was so slow that the proxy may have taken it for a long poll.
#[expect(clippy::disallowed_methods, reason = "the proxy's wait has a limit")]
fn pairs_of_a_page_and_a_beacon(database: &Database) -> Option<Vec<serde_json::Value>> {
    let application = Application::start(database, Workers::Many, |sql, request, _| {
        let statement = if request.line == "GET /page" { "INSERT INTO visit VALUES (1)" } else { "SELECT" };
        sql.rows("SELECT pg_sleep(0.1)").and(sql.rows(statement)).and(Ok(Reply::Status(200)))
    });

    let recorder = Recorder::start(database.provoke(&application).arg("--json"));
    let mut page = recorder.connect();
    page.write_all(b"GET /page HTTP/1.1\r\nHost: shop\r\n\r\n").unwrap();
    until("the page is loading", || !application.seen().is_empty());

    let sent = Instant::now();
    recorder.send("POST /beacon", "");
    let has_stopped_waiting = sent.elapsed() >= Duration::from_millis(500);
    read_until(&mut page, "\r\n\r\n");

    let pairs = recorder.finish().pairs();
    (!has_stopped_waiting).then_some(pairs)
}

#[test]
fn redirects_uploads_streams_and_websockets_pass() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run("CREATE TABLE upload (bytes int)");

    let application = Application::start(&database, Workers::Many, |sql, request, stream| {
        let own_address = stream.local_addr().unwrap();
        let mut write = |text: &str| stream.write_all(text.as_bytes()).unwrap();
        match request.line.as_str() {
            "POST /form" | "POST /large" => {
                sql.rows(&format!("INSERT INTO upload VALUES ({})", request.body.len()))?;
                write(&format!(
                    "HTTP/1.1 303 See\r\nLocation: http://{own_address}/next\r\nSet-Cookie: a=b\r\nContent-Length: 0\r\n\r\n"
                ));
            }
            "GET /events" => {
                write("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: first\n\n");
                // The stream stays open for as long as the client does.
                let _ = stream.read(&mut [0]);
            }
            "GET /socket" => {
                write("HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
                let _ = std::io::copy(&mut stream.try_clone().unwrap(), stream);
            }
            _ => return Ok(Reply::Status(404)),
        }
        Ok(Reply::Sent)
    });
    let recorder = Recorder::start(database.provoke(&application).args(["--json", "--nearby=0"]));
    let open = |request: &str| {
        let mut stream = recorder.connect();
        stream.write_all(request.as_bytes()).unwrap();
        stream
    };

    let mut events = open("GET /events HTTP/1.1\r\nHost: shop\r\n\r\n");
    read_until(&mut events, "data: first\n\n");
    let mut socket = open("GET /socket HTTP/1.1\r\nHost: shop\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
    assert!(read_until(&mut socket, "\r\n\r\n").starts_with("HTTP/1.1 101"));
    socket.write_all(b"echo.").unwrap();
    assert_eq!(read_until(&mut socket, "."), "echo.");

    // The host in a request is ignored, and one connection serves several requests.
    let mut form = open(
        "POST http://elsewhere.invalid/form HTTP/1.1\r\nHost: shop\r\nCookie: csrf=1\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
    );
    let redirect = read_until(&mut form, "\r\n\r\n").to_lowercase();
    assert!(
        redirect.contains(&format!("location: http://{}/next", recorder.address))
            && redirect.contains("set-cookie: a=b"),
        "{redirect}"
    );
    form.write_all(b"GET /missing HTTP/1.1\r\nHost: shop\r\n\r\n").unwrap();
    assert!(read_until(&mut form, "\r\n\r\n").starts_with("HTTP/1.1 404"));

    assert!(recorder.send("POST /large", &"x".repeat(17 << 20)).starts_with("HTTP/1.1 303"));
    let pairs = recorder.finish().expect(3, "1 of 2 routes decided").pairs();
    let outcomes: Vec<_> = pairs.iter().map(|pair| [&pair["requests"][0], &pair["outcome"]]).collect();
    assert_eq!(outcomes, [["POST /form", "serializable"], ["POST /large", "not-tried"]]);

    // Only the form was sent again, as it was, and its redirect was not followed.
    let seen = application.seen();
    let (forms, others): (Vec<_>, Vec<_>) = seen.iter().partition(|request| request.line == "POST /form");
    assert!(forms.len() > 5 && forms.iter().all(|form| form.body == "abc" && form.headers.contains("cookie: csrf=1")));
    let others: Vec<_> = others.iter().map(|request| (request.line.as_str(), request.body.len())).collect();
    assert_eq!(others, [("GET /events", 0), ("GET /socket", 0), ("GET /missing", 0), ("POST /large", 17 << 20)]);
}
