//! Carries the IPv4 packets between nodes, and drops or delays some of them.
//!
//! It has a packet socket at the cable of each node. So it needs no module of the kernel beyond veth, such as netem or
//! nftables, treats TCP and UDP alike, and knows exactly what a fault has done.

use super::network::node_name;
use crate::addresses::address;
use crate::runner::lock;
use causet_systems::node::Random;
use nix::sys::socket::{self, AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, sockopt};
use nix::sys::time::TimeVal;
use nix::{getsockopt_impl, libc, setsockopt_impl, sockopt_impl};
use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Where the IP header begins: after the headers of virtio and of Ethernet.
const IP_OFFSET: usize = 10 + 14;
const MAX_FRAME_BYTES: usize = IP_OFFSET + (1 << 16);
/// The kernel lowers this to its own limit.
const SOCKET_BUFFER_BYTES: usize = 8 << 20;
const POLL_MICROSECONDS: libc::suseconds_t = 50_000;

sockopt_impl!(
    /// Puts a header before each frame that says which checksums and segmentation are still to be done. A veth does neither.
    VirtioHeader,
    Both,
    libc::SOL_PACKET,
    libc::PACKET_VNET_HDR,
    bool
);

/// What happens to packets at present.
#[derive(Default)]
pub(super) struct Conditions {
    /// By receiver: the senders whose packets it does not get.
    pub unheard: Vec<Vec<usize>>,
    /// The nodes whose packets, in both directions, are lost with this probability.
    pub lossy: (Vec<usize>, f64),
    /// The nodes whose packets, in both directions, are late by up to this time.
    pub slow: (Vec<usize>, Duration),
    /// The number of packets so far that any of this has dropped or delayed.
    pub disturbed: u64,
}

impl Conditions {
    /// How long a packet takes; `None` if it is dropped.
    fn fate(&mut self, (from, to): (usize, usize), random: &mut Random) -> Option<Duration> {
        let is_hit = |nodes: &[usize]| nodes.contains(&from) || nodes.contains(&to);
        let is_cut = self.unheard.get(to).is_some_and(|senders| senders.contains(&from));
        let fate = match is_cut || is_hit(&self.lossy.0) && random.chance(self.lossy.1) {
            true => None,
            false if is_hit(&self.slow.0) => Some(self.slow.1.mul_f64(random.unit())),
            false => Some(Duration::ZERO),
        };
        self.disturbed += u64::from(fate != Some(Duration::ZERO));
        fate
    }
}

struct Ports {
    sockets: Vec<OwnedFd>,
    conditions: Mutex<Conditions>,
    is_closed: AtomicBool,
}

struct LatePacket {
    due: Instant,
    to: usize,
    frame: Vec<u8>,
}

pub(super) struct Switch {
    ports: Arc<Ports>,
    threads: Vec<JoinHandle<()>>,
}

impl Switch {
    pub(super) fn start(nodes: usize, seed: u64) -> io::Result<Self> {
        let sockets = (0..nodes).map(open_port).collect::<io::Result<_>>()?;
        let ports = Arc::new(Ports { sockets, conditions: Mutex::default(), is_closed: AtomicBool::new(false) });
        let (hold, held) = mpsc::channel();
        let start_port = |from: usize| {
            let (ports, hold, random) = (ports.clone(), hold.clone(), Random::stream(seed, &node_name(from)));
            std::thread::spawn(move || ports.forward(from, &hold, random))
        };
        let mut threads: Vec<_> = (0..nodes).map(start_port).collect();
        let releasing = ports.clone();
        threads.push(std::thread::spawn(move || releasing.release(&held)));
        Ok(Self { ports, threads })
    }

    pub(super) fn with_conditions<T>(&self, work: impl FnOnce(&mut Conditions) -> T) -> T {
        work(&mut lock(&self.ports.conditions))
    }
}

impl Drop for Switch {
    fn drop(&mut self) {
        self.ports.is_closed.store(true, Ordering::Release);
        self.threads.drain(..).for_each(|thread| drop(thread.join()));
    }
}

fn open_port(node: usize) -> io::Result<OwnedFd> {
    let cables = nix::ifaddrs::getifaddrs()?.filter(|interface| interface.interface_name == node_name(node));
    let cable = cables.filter_map(|interface| interface.address?.as_link_addr().copied()).next();
    let port = socket::socket(AddressFamily::Packet, SockType::Raw, SockFlag::SOCK_CLOEXEC, SockProtocol::EthIp)?;
    socket::setsockopt(&port, VirtioHeader, &true)?;
    socket::setsockopt(&port, sockopt::RcvBuf, &SOCKET_BUFFER_BYTES)?;
    socket::setsockopt(&port, sockopt::ReceiveTimeout, &TimeVal::new(0, POLL_MICROSECONDS))?;
    socket::bind(port.as_raw_fd(), &cable.ok_or(io::ErrorKind::NotFound)?)?;
    Ok(port)
}

/// Whether a frame is for a node. What the kernel says about multicast groups is for nobody, and must not count as traffic.
fn is_for(frame: &[u8], node: usize) -> bool {
    let Some(header) = frame.get(IP_OFFSET..IP_OFFSET + 20) else { return false };
    let destination = Ipv4Addr::new(header[16], header[17], header[18], header[19]);
    let is_for_all = destination.is_multicast() || header[19] == u8::MAX;
    i32::from(header[9]) != libc::IPPROTO_IGMP && (is_for_all || destination == address(node))
}

impl Ports {
    /// Passes on what a node sends. Packets between two nodes keep their order.
    fn forward(&self, from: usize, hold: &Sender<LatePacket>, mut random: Random) {
        let mut buffer = vec![0; MAX_FRAME_BYTES];
        let mut last_due = vec![Instant::now(); self.sockets.len()];
        while !self.is_closed.load(Ordering::Acquire) {
            let Ok(length) = socket::recv(self.sockets[from].as_raw_fd(), &mut buffer, MsgFlags::empty()) else {
                continue;
            };
            let frame = &buffer[..length];
            for to in (0..self.sockets.len()).filter(|to| *to != from && is_for(frame, *to)) {
                let Some(delay) = lock(&self.conditions).fate((from, to), &mut random) else { continue };
                let now = Instant::now();
                last_due[to] = last_due[to].max(now + delay);
                match last_due[to] > now {
                    true => drop(hold.send(LatePacket { due: last_due[to], to, frame: frame.to_vec() })),
                    false => self.send(to, frame),
                }
            }
        }
    }

    /// Sends late packets when they are due, until all ports are closed.
    fn release(&self, held: &Receiver<LatePacket>) {
        let mut waiting: BTreeMap<(Instant, u64), LatePacket> = BTreeMap::new();
        for arrival in 0.. {
            while let Some(first) = waiting.first_entry().filter(|first| first.get().due <= Instant::now()) {
                let packet = first.remove();
                self.send(packet.to, &packet.frame);
            }
            let next = waiting.values().next().map(|next| next.due.saturating_duration_since(Instant::now()));
            match held.recv_timeout(next.unwrap_or(Duration::MAX)) {
                Ok(packet) => drop(waiting.insert((packet.due, arrival), packet)),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    /// Like any switch, this one drops what does not fit into its buffers.
    fn send(&self, to: usize, frame: &[u8]) {
        let _ = socket::send(self.sockets[to].as_raw_fd(), frame, MsgFlags::MSG_DONTWAIT);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_links_of_a_fault_are_disturbed_and_counted() {
        let mut random = Random::new(1);
        let mut conditions = Conditions { unheard: vec![vec![1]], lossy: (vec![2], 0.25), ..Conditions::default() };
        let mut dropped = |link| (0..1000).filter(|_| conditions.fate(link, &mut random).is_none()).count() as u64;
        let [cut, way_back, lossy] = [(1, 0), (0, 1), (2, 0)].map(&mut dropped);
        assert_eq!((cut, way_back), (1000, 0));
        assert!((200..300).contains(&lossy), "{lossy}");
        assert_eq!(conditions.disturbed, cut + lossy);
    }
}
