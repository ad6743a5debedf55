//! Sends spans to `causet collect` over gRPC, as many SDKs would, and measures what it costs.
//!
//!     cargo bench --bench collect                                          # 10 s at full speed
//!     cargo bench --bench collect -- --seconds 600 --rate 75000 --violations
//!     cargo bench --bench collect -- --peer 'PROGRAM … ADDRESS …'          # the same load for another receiver
//!     cargo bench --bench collect -- --compare OLD NEW                     # two builds of causet, side by side
//!
//! The senders and the collector share the machine. "Per core" is therefore spans per second of the collector's CPU time.
//! With `--violations`, operations that no register allows are sent as well, and the time until each is reported is
//! measured.

#![allow(clippy::disallowed_methods, reason = "senders wait in wall-clock time")]

mod compare;
mod load;
mod receiver;
mod stored;

use http_body_util::{BodyExt, Full};
use hyper::Request;
use hyper::body::Bytes;
use hyper::client::conn::http2::{SendRequest, handshake};
use hyper_util::rt::{TokioExecutor, TokioIo};
use load::{BATCH, OPERATIONS, Template, now, operation};
use receiver::Receiver;
use std::time::{Duration, Instant};

const CONNECTIONS: u64 = 8;
/// Time between two violations.
const BETWEEN: Duration = Duration::from_millis(500);

fn argument(name: &str, default: &str) -> String {
    let mut words = std::env::args().skip_while(|word| word != name).skip(1);
    words.next().unwrap_or_else(|| default.to_owned())
}

fn main() {
    if let [first, second, ..] =
        &std::env::args().skip_while(|word| word != "--compare").skip(1).collect::<Vec<_>>()[..]
    {
        return compare::run([first, second]);
    }
    let seconds: u64 = argument("--seconds", "10").parse().unwrap();
    let rate: u64 = argument("--rate", "0").parse().unwrap();
    let has_violations = std::env::args().any(|word| word == "--violations");
    let receiver = match &*argument("--peer", "") {
        "" => Receiver::causet(env!("CARGO_BIN_EXE_causet"), has_violations),
        command => Receiver::peer(command),
    };

    let runtime = tokio::runtime::Runtime::new().unwrap();
    let begin = Instant::now();
    let end = begin + Duration::from_secs(seconds);
    let send = |sender| send(receiver.address.clone(), sender, rate, end, u64::MAX);
    let senders: Vec<_> = (0..CONNECTIONS).map(|sender| runtime.spawn(send(sender))).collect();
    let violating = has_violations.then(|| runtime.spawn(violate(receiver.address.clone(), end)));
    let mut memory = Vec::new();
    while Instant::now() < end {
        std::thread::sleep(Duration::from_secs(seconds.div_ceil(10)).min(end - Instant::now()));
        memory.push(receiver.memory("VmRSS:"));
    }
    let (mut waits, mut acknowledged, mut refused) = (Vec::new(), Vec::new(), 0);
    for sender in senders {
        let sent = runtime.block_on(sender).unwrap();
        waits.extend(sent.waits);
        acknowledged.extend(sent.acknowledged);
        refused += sent.refused;
    }
    let (took, cpu, most) = (begin.elapsed().as_secs_f64(), receiver.cpu(), receiver.memory("VmHWM:"));
    let spans = (acknowledged.len() as u64 * BATCH) as f64;
    println!("{spans} spans in {took:.1} s: {:.0} per second, {:.0} per second and core", spans / took, spans / cpu);
    println!("acknowledged after {}; {refused} requests refused", percentiles(&mut waits));
    println!("memory in MB: {memory:?}, at most {most}");
    let violations = violating.map(|violating| runtime.block_on(violating).unwrap()).unwrap_or_default();
    let all = receiver.stop(&acknowledged, &violations);
    println!("{:.0} spans per second and core, including the conversion to Parquet", spans / all);
}

fn percentiles(times: &mut [Duration]) -> String {
    times.sort();
    let at = |share: f64| times[((times.len() - 1) as f64 * share) as usize].as_secs_f64() * 1e3;
    format!("{:.1} ms (median), {:.1} ms (p99), {:.1} ms (longest)", at(0.5), at(0.99), at(1.0))
}

async fn connect(address: &str) -> SendRequest<Full<Bytes>> {
    let stream = tokio::net::TcpStream::connect(address).await.unwrap();
    stream.set_nodelay(true).unwrap();
    let (client, connection) = handshake(TokioExecutor::new(), TokioIo::new(stream)).await.unwrap();
    tokio::spawn(connection);
    client
}

/// Sends a request; returns whether it was accepted.
async fn export(client: &mut SendRequest<Full<Bytes>>, address: &str, message: &[u8]) -> bool {
    let body = [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat();
    let request = Request::post(format!("http://{address}/opentelemetry.proto.collector.trace.v1.TraceService/Export"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(Full::new(Bytes::from(body)))
        .unwrap();
    let response = client.send_request(request).await.unwrap().into_body().collect().await.unwrap();
    response.trailers().and_then(|trailers| trailers.get("grpc-status")).is_some_and(|status| status == "0")
}

/// What a sender did.
#[derive(Default)]
struct Sent {
    /// How long each acknowledged request took.
    waits: Vec<Duration>,
    /// The numbers of these requests: the id of their first span by the size of a request.
    acknowledged: Vec<u64>,
    refused: u64,
}

/// Sends requests one after the other; all senders together send at most `rate` spans per second, and `requests`
/// in all.
async fn send(address: String, sender: u64, rate: u64, end: Instant, requests: u64) -> Sent {
    let (mut client, template) = (connect(&address).await, Template::new());
    let (mut sent, begin) = (Sent::default(), Instant::now());
    for request in (sender..requests).step_by(CONNECTIONS as usize) {
        let mut start = Instant::now();
        if rate > 0 {
            // A request that has to wait for the one before it has waited, too.
            start = begin + Duration::from_secs_f64((request * BATCH) as f64 / rate as f64);
            tokio::time::sleep_until(start.into()).await;
        }
        if Instant::now() >= end {
            break;
        }
        // No id is 0.
        let request = request + 1;
        let message = template.request(request * BATCH);
        if export(&mut client, &address, &message).await {
            sent.waits.push(start.elapsed());
            sent.acknowledged.push(request);
        } else {
            sent.refused += 1;
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
    sent
}

/// Reads values that were overwritten before; returns when each of these reads was sent.
async fn violate(address: String, end: Instant) -> Vec<Instant> {
    let (mut client, mut violations) = (connect(&address).await, Vec::new());
    while Instant::now() + BETWEEN < end {
        let (key, time) = (format!("register {}", violations.len()), now());
        let operations = [("write", 1), ("write", 2), ("read", 1)].into_iter().zip(0..);
        let mut sent = Instant::now();
        for ((function, value), at) in operations {
            let id = OPERATIONS + 3 * violations.len() as u64 + at;
            let message = operation(id, &key, function, value, time + at * 10_000);
            sent = Instant::now();
            assert!(export(&mut client, &address, &message).await, "the collector is busy");
        }
        violations.push(sent);
        tokio::time::sleep(BETWEEN).await;
    }
    violations
}
