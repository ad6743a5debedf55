//! Clients that each wait for a response before their next request, spread over all servers.

use crate::cluster::Cluster;
use http_body_util::{BodyExt, Full};
use hyper::body::Bytes;
use hyper::client::conn::http2::{SendRequest, handshake};
use hyper_util::rt::{TokioExecutor, TokioIo};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

pub const VALUE: [u8; 100] = [b'v'; 100];

/// One of a thousand keys.
pub fn key(number: u64) -> String {
    format!("key{:04}", number.wrapping_mul(7919) % 1000)
}

/// A key and a value, which have fewer than 124 bytes together.
pub struct Put {
    pub key: String,
    pub value: &'static [u8],
}

#[derive(Clone, Copy)]
pub enum Requests {
    /// The words of the command with a number.
    Resp(fn(u64) -> Vec<String>),
    /// Puts in etcd's gRPC, over one connection to each server, as its own client does.
    EtcdPuts(fn(u64) -> Put),
}

enum Client {
    Resp(BufReader<TcpStream>, fn(u64) -> Vec<String>),
    Etcd(SendRequest<Full<Bytes>>, fn(u64) -> Put),
}

async fn connect(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).await.unwrap();
    stream.set_nodelay(true).unwrap();
    stream
}

impl Client {
    /// Returns whether the request succeeded.
    async fn call(&mut self, number: u64) -> bool {
        match self {
            Self::Resp(stream, words) => {
                let words = words(number);
                let strings: String = words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len())).collect();
                stream.write_all(format!("*{}\r\n{strings}", words.len()).as_bytes()).await.unwrap();
                let mut line = String::new();
                assert!(stream.read_line(&mut line).await.unwrap() > 0, "a server has ended");
                if let Some(length) = line.strip_prefix('$').and_then(|length| length.trim().parse::<usize>().ok()) {
                    stream.read_exact(&mut vec![0; length + 2]).await.unwrap();
                }
                !line.starts_with('-')
            }
            Self::Etcd(sender, put) => {
                let Put { key, value } = put(number);
                let put = [&[0x0a, key.len() as u8], key.as_bytes(), &[0x12, value.len() as u8], value].concat();
                let body = [&[0, 0, 0, 0, put.len() as u8], &put[..]].concat();
                let request = hyper::Request::post("http://127.0.0.1/etcdserverpb.KV/Put");
                let request = request.header("content-type", "application/grpc").header("te", "trailers");
                let response = sender.send_request(request.body(Full::new(body.into())).unwrap()).await.unwrap();
                let body = response.into_body().collect().await.unwrap();
                body.trailers().is_some_and(|trailers| trailers["grpc-status"] == "0")
            }
        }
    }
}

/// The successful requests of some time.
#[derive(Default)]
pub struct Measured {
    latencies: Vec<Duration>,
    pub errors: usize,
    seconds: f64,
    cpu: f64,
}

impl Measured {
    pub fn count(&self) -> usize {
        self.latencies.len()
    }

    pub fn per_second(&self) -> f64 {
        self.count() as f64 / self.seconds
    }

    pub fn per_cpu_second(&self) -> f64 {
        self.count() as f64 / self.cpu
    }

    /// A quantile of the latency, in milliseconds.
    pub fn ms(&self, share: f64) -> f64 {
        self.latencies.get((self.count() as f64 * share) as usize).map_or(f64::NAN, |time| time.as_secs_f64() * 1e3)
    }

    pub fn add(&mut self, other: Self) {
        self.latencies.extend(other.latencies);
        self.latencies.sort();
        (self.errors, self.seconds, self.cpu) =
            (self.errors + other.errors, self.seconds + other.seconds, self.cpu + other.cpu);
    }
}

async fn clients(addresses: &[SocketAddr], requests: Requests, count: usize) -> Vec<Client> {
    let mut clients: Vec<Client> = Vec::new();
    for (at, address) in addresses.iter().cycle().take(count).enumerate() {
        clients.push(match (requests, clients.get(at % addresses.len())) {
            (Requests::Resp(words), _) => Client::Resp(BufReader::new(connect(*address).await), words),
            (Requests::EtcdPuts(put), Some(Client::Etcd(sender, _))) => Client::Etcd(sender.clone(), put),
            (Requests::EtcdPuts(put), _) => {
                let (sender, connection) =
                    handshake(TokioExecutor::new(), TokioIo::new(connect(*address).await)).await.unwrap();
                tokio::spawn(connection);
                Client::Etcd(sender, put)
            }
        });
    }
    clients
}

pub fn measure(cluster: &Cluster, requests: Requests, count: usize, time: Duration) -> Measured {
    measure_at(cluster, &cluster.addresses, requests, count, time)
}

/// The clients connect only to these servers of the cluster.
pub fn measure_at(
    cluster: &Cluster,
    addresses: &[SocketAddr],
    requests: Requests,
    count: usize,
    time: Duration,
) -> Measured {
    static NUMBER: AtomicU64 = AtomicU64::new(1);
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
        let clients = clients(addresses, requests, count).await;
        let (start, cpu) = (Instant::now(), cluster.cpu());
        let work = |mut client: Client| {
            tokio::spawn(async move {
                let mut own = Measured::default();
                while start.elapsed() < time {
                    let called = Instant::now();
                    match client.call(NUMBER.fetch_add(1, Ordering::Relaxed)).await {
                        true => own.latencies.push(called.elapsed()),
                        false => own.errors += 1,
                    }
                }
                own
            })
        };
        let mut results = Vec::new();
        for task in clients.into_iter().map(work).collect::<Vec<_>>() {
            results.push(task.await.unwrap());
        }
        let mut all =
            Measured { seconds: start.elapsed().as_secs_f64(), cpu: cluster.cpu() - cpu, ..Measured::default() };
        results.into_iter().for_each(|own| all.add(own));
        all
    })
}
