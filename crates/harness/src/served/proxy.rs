//! The network between the servers of a run: a TCP proxy for each ordered pair of them, which can cut, break or delay it.

use causet_systems::node::Random;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

/// How many reads may be under way on a delayed connection.
const UNDER_WAY: usize = 4096;

/// The present state of the network.
#[derive(Clone, Default)]
pub(super) struct Conditions {
    /// By server: where it listens for the others.
    pub(super) targets: Vec<Option<SocketAddr>>,
    /// By server: those whose messages it does not get.
    pub(super) unheard: Vec<Vec<usize>>,
    /// The servers whose messages are lost, and the probability of that.
    pub(super) lossy: (Vec<usize>, f64),
    /// What the present fault has dropped or delayed: connections, and reads from them.
    pub(super) disturbed: Arc<AtomicU64>,
    /// The servers whose messages are late, and the longest delay.
    pub(super) slow: (Vec<usize>, Duration),
}

impl Conditions {
    /// Counts an effect of the present fault, if there is one. Returns whether there is.
    fn counted(&self, is_disturbed: bool) -> bool {
        self.disturbed.fetch_add(u64::from(is_disturbed), Ordering::Relaxed);
        is_disturbed
    }

    /// Where a connection between two servers goes; `None` if there is no way, and then the caller ends it.
    fn target(&self, (from, to): (usize, usize)) -> Option<SocketAddr> {
        self.targets[to].filter(|_| !self.counted(self.unheard.get(to).is_some_and(|cut| cut.contains(&from))))
    }

    fn loses(&self, (from, to): (usize, usize), random: &mut Random) -> bool {
        let (nodes, probability) = &self.lossy;
        self.counted((nodes.contains(&from) || nodes.contains(&to)) && random.chance(*probability))
    }

    fn longest_delay(&self, (from, to): (usize, usize)) -> Duration {
        let (nodes, longest) = &self.slow;
        if self.counted(nodes.contains(&from) || nodes.contains(&to)) { *longest } else { Duration::ZERO }
    }
}

pub(super) struct Network {
    /// By sender and receiver. They stay the same when a server starts again at another port.
    pub(super) addresses: Vec<Vec<SocketAddr>>,
    pub(super) conditions: watch::Sender<Conditions>,
    _threads: Runtime,
}

impl Network {
    pub(super) fn start(servers: usize, seed: u64) -> io::Result<Self> {
        let _ = rlimit::increase_nofile_limit(u64::MAX);
        let threads = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        let conditions = watch::Sender::new(Conditions { targets: vec![None; servers], ..Conditions::default() });
        let mut addresses = vec![Vec::new(); servers];
        for pair in (0..servers).flat_map(|from| (0..servers).map(move |to| (from, to))) {
            let listener = threads.block_on(TcpListener::bind((Ipv4Addr::LOCALHOST, 0)))?;
            addresses[pair.0].push(listener.local_addr()?);
            let (conditions, mut random) = (conditions.subscribe(), Random::stream(seed, &format!("{pair:?}")));
            threads.spawn(async move {
                loop {
                    match listener.accept().await {
                        Ok((stream, _)) => {
                            drop(tokio::spawn(relay(stream, pair, conditions.clone(), Random::new(random.next()))));
                        }
                        Err(_) => tokio::time::sleep(Duration::from_millis(20)).await,
                    }
                }
            });
        }
        Ok(Self { addresses, conditions, _threads: threads })
    }
}

/// Passes a connection on until it ends or is cut; what is under way then is lost. Messages flow only from the caller.
async fn relay(
    mut caller: TcpStream,
    pair: (usize, usize),
    conditions: watch::Receiver<Conditions>,
    mut random: Random,
) -> io::Result<()> {
    let Some(target) = conditions.borrow().target(pair) else { return Ok(()) };
    let mut called = TcpStream::connect(target).await?;
    caller.set_nodelay(true)?;
    called.set_nodelay(true)?;
    let ((mut from_caller, mut to_caller), (mut from_called, mut to_called)) = (caller.split(), called.split());
    let (depart, mut arrive) = mpsc::channel::<(Option<Instant>, Vec<u8>)>(UNDER_WAY);
    let mut changes = conditions.clone();
    let read = async move {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(length @ 1..) = from_caller.read(&mut buffer).await {
            // TCP loses bytes only with the rest of their connection.
            if conditions.borrow().loses(pair, &mut random) {
                break;
            }
            let delay = conditions.borrow().longest_delay(pair).mul_f64(random.unit());
            let due = (!delay.is_zero()).then(|| Instant::now() + delay);
            if depart.send((due, buffer[..length].to_vec())).await.is_err() {
                break;
            }
        }
        // What was sent before a crash still arrives.
        drop(depart);
        std::future::pending::<()>().await;
    };
    let write = async {
        while let Some((due, bytes)) = arrive.recv().await {
            if let Some(due) = due {
                sleep_until(due).await;
            }
            to_called.write_all(&bytes).await?;
        }
        io::Result::Ok(())
    };
    tokio::select! {
        () = read => {}
        _ = write => {}
        _ = tokio::io::copy(&mut from_called, &mut to_caller) => {}
        _ = changes.wait_for(|now| now.target(pair) != Some(target)) => {}
    }
    Ok(())
}
