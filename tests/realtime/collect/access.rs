//! Who may send and read: bearer tokens, TLS and client certificates, hosts, web pages.

use super::{Collector, PROTOBUF, TRACES, block_on, connect, framed, request, stored};
use crate::kit::{Desk, Launch, causet};
use http_body_util::Full;
use hyper::Request;
use hyper::body::Bytes;
use hyper_util::rt::TokioIo;
use std::io::Write;
use std::sync::Arc;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

/// Sends a request over TLS, with a client certificate or without.
pub(super) async fn send_encrypted(address: &str, has_certificate: bool) -> Result<u16, String> {
    let read = |name: &str| format!("testdata/tls/{name}");
    let mut issuers = RootCertStore::empty();
    issuers.add(CertificateDer::from_pem_file(read("issuer.pem")).unwrap()).unwrap();
    let builder = ClientConfig::builder_with_provider(causet_platform::net::tls::provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(issuers);
    let config = if has_certificate {
        let certificate = CertificateDer::from_pem_file(read("client.pem")).unwrap();
        let key = PrivateKeyDer::from_pem_file(read("client.key")).unwrap();
        builder.with_client_auth_cert(vec![certificate], key).unwrap()
    } else {
        builder.with_no_client_auth()
    };
    let stream = tokio::net::TcpStream::connect(address).await.unwrap();
    let name = ServerName::try_from("localhost").unwrap();
    let stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await.map_err(|error| error.to_string())?;
    let connected = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = connected.map_err(|error| error.to_string())?;
    tokio::spawn(connection);
    let request = Request::post("/v1/traces")
        .header("host", "localhost")
        .header("content-type", "application/x-protobuf")
        .header("authorization", "Bearer secret")
        .body(Full::new(Bytes::from(request([1]))))
        .unwrap();
    sender.send_request(request).await.map(|response| response.status().as_u16()).map_err(|error| error.to_string())
}

#[test]
fn certificates_and_tokens_keep_others_out() {
    let store = Desk::vacant("store");
    std::fs::create_dir_all(&store).unwrap();
    let token = ["--secret-file", &super::token(&store)];
    let plain = Collector::start(&store, &token);
    let headers = "content-type: application/x-protobuf\r\n";
    for (authorization, status) in
        [("", 401), ("authorization: Bearer secre\r\n", 401), ("authorization: Bearer secret\r\n", 200)]
    {
        let (found, ..) = plain.post("/v1/traces", &format!("{headers}{authorization}"), &request([2])).unwrap();
        assert_eq!(found, status, "{authorization}");
    }
    assert_eq!(plain.call(TRACES, "gzip", framed(&request([3]), false)).0, "16");
    plain.stop();
    let tls = ["--tls-cert", "testdata/tls/server.pem", "--tls-key", "testdata/tls/server.key"];
    let clients = ["--tls-client-ca", "testdata/tls/issuer.pem"];
    let encrypted = Collector::start(&store, &[&token[..], &tls, &clients].concat());
    let address = encrypted.http.clone();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    assert_eq!(runtime.block_on(send_encrypted(&address, true)), Ok(200));
    assert!(runtime.block_on(send_encrypted(&address, false)).is_err());
    encrypted.stop();
    assert_eq!(stored(&store), [1, 2]);
}

#[test]
fn only_pages_of_allowed_origins_may_send() {
    let store = Desk::vacant("store");
    let ask = |collector: &Collector, method: &str, origin: &str| {
        let mut stream = std::net::TcpStream::connect(&collector.http).unwrap();
        let question = "access-control-request-method: POST\r\naccess-control-request-headers: content-type\r\n";
        let headers =
            format!("host: localhost\r\nconnection: close\r\norigin: {origin}\r\n{}{question}", super::PROTOBUF);
        write!(stream, "{method} /v1/traces HTTP/1.1\r\n{headers}content-length: 0\r\n\r\n").unwrap();
        let (status, head, _) = super::answer(stream).unwrap();
        let is_allowed = head.contains(&format!("access-control-allow-origin: {origin}\r\n"));
        // `navigator.sendBeacon` needs it.
        assert_eq!(head.contains("access-control-allow-credentials: true\r\n"), is_allowed, "{head}");
        (status, is_allowed)
    };
    let shop = "https://shop.example";
    let closed = Collector::start(&store, &[]);
    assert_eq!(ask(&closed, "OPTIONS", shop), (405, false));
    closed.stop();
    let open = Collector::start(&store, &["--allow-origin", shop, "--allow-origin", "https://cart.example/"]);
    assert_eq!(ask(&open, "OPTIONS", "https://cart.example"), (204, true));
    assert_eq!(ask(&open, "OPTIONS", shop), (204, true));
    assert_eq!(ask(&open, "POST", shop), (200, true));
    assert_eq!(ask(&open, "OPTIONS", "https://other.example"), (405, false));
    open.stop();
}

/// Whether a request for this host is let in: by the page over HTTP/1.1 and HTTP/2, by OTLP/HTTP and by OTLP/gRPC.
fn admitted(collector: &Collector, host: &str, headers: &str) -> [bool; 4] {
    let mut stream = std::net::TcpStream::connect(&collector.http).unwrap();
    let head = format!("host: {host}\r\nconnection: close\r\n{PROTOBUF}content-length: 0\r\n{headers}");
    write!(stream, "POST /v1/traces HTTP/1.1\r\n{head}\r\n").unwrap();
    let (page, grpc) = block_on(async {
        let page = Request::get(format!("http://{host}/")).body(Full::default()).unwrap();
        let call = super::grpc(host, TRACES, "identity", framed(b"", false));
        let page = connect(&collector.page).await.send_request(page).await.unwrap();
        (page, connect(&collector.grpc).await.send_request(call).await.unwrap())
    });
    [
        collector.get("/", &format!("host: {host}\r\n{headers}")).0 != 403,
        page.status() != 403,
        super::answer(stream).unwrap().0 != 403,
        grpc.headers().get("grpc-status").is_none_or(|status| status != "7"),
    ]
}

#[test]
fn the_host_is_checked_on_every_protocol() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    assert_eq!(admitted(&collector, "rebound.example:4319", ""), [false; 4]);
    assert_eq!(admitted(&collector, "localhost:4319", ""), [true; 4]);
    // Containers send to each other by such names, but no browser may.
    assert_eq!(admitted(&collector, "causet:4318", ""), [false, false, true, true]);
    assert!(!admitted(&collector, "causet:4318", "origin: http://causet:4318\r\n")[2]);
    assert_eq!(collector.get("/readyz", "host: probe.example\r\n").0, 200);
    assert!(collector.stop().contains("\"rebound.example\" is not allowed"));
    let collector =
        Collector::start(&store, &["--allow-host", "traces.example", "--secret-file", &super::token(&store)]);
    assert_eq!(admitted(&collector, "traces.example:4319", ""), [true; 4]);
    assert_eq!(admitted(&collector, "other.example", "authorization: Bearer secret\r\n"), [true, false, true, false]);
    collector.stop();
}

/// Tests listen on loopback only: the first port is taken, so the collector ends before it opens the public one.
#[test]
fn a_public_listener_needs_a_token_or_a_trusted_network() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let said = |arguments: &[&str]| {
        let mut command = causet(&format!("collect --quiet --listen grpc={}", taken.local_addr().unwrap()));
        command.args(["--listen", "http=127.0.0.1:0", "--listen", "page=0.0.0.0:0"]).args(arguments);
        command.ran().stderr
    };
    let store = Desk::vacant("store");
    let refusal = "other computers can reach 0.0.0.0:0";
    assert!(said(&["--store", store.to_str().unwrap()]).contains(refusal));
    assert!(!store.exists());

    let trusting = said(&["--trusted-network"]);
    assert!(trusting.contains("warning: 0.0.0.0:0: no token is required") && !trusting.contains(refusal), "{trusting}");
    let protected = said(&["--secret-file", &super::token(&store)]);
    assert!(!protected.contains("warning") && !protected.contains(refusal), "{protected}");
}

#[test]
fn the_store_is_searched_after_a_restart_and_only_with_the_token() {
    let store = Desk::vacant("store");
    let first = Collector::start(&store, &[]);
    assert!(first.send(&request(1..=30)));
    first.stop();

    let secret = store.with_extension("secret");
    std::fs::write(&secret, "open-sesame").unwrap();
    let collector = Collector::start(&store, &["--secret-file", secret.to_str().unwrap()]);
    let authorized = "authorization: Bearer open-sesame\r\n";

    for (path, expected) in [
        ("/search?where=service+%3D%3D+%22cart%22".to_owned(), "showing 20 of 30"),
        ("/attributes".to_owned(), "service.name"),
        ("/analysis".to_owned(), "GET /cart"),
        (format!("/compare?trace={:032x}&trace={:032x}", 1, 2), "calls in B"),
    ] {
        assert_eq!(collector.get(&path, "").0, 401);
        assert_eq!(collector.get(&path, "host: other.example\r\n").0, 403);
        assert_eq!(
            collector.get(&path, &format!("{authorized}sec-fetch-site: cross-site\r\nsec-fetch-dest: image\r\n")).0,
            403
        );

        let (status, page) = collector.get(&path, authorized);
        assert!(status == 200 && page.contains(expected), "{path}: {status}");
    }

    for path in ["/search?limit=0", "/search?since=soon", "/search?service=cart", "/compare?trace=1"] {
        assert_eq!(collector.get(path, authorized).0, 400, "{path}");
    }
}
