//! A network namespace for each node, with a virtual cable to the namespace of this process.
//!
//! There the kernel delivers the packets for clients, and forwards none: those between nodes are left to the
//! [`Switch`](super::switch::Switch). All interfaces have one hardware address and no ARP, so that nothing is sent but
//! what the programs send.

use super::namespaces;
use crate::addresses::{HARNESS_ADDRESS, address};
use nix::sched::{CloneFlags, setns, unshare};
use std::fs::{self, File};
use std::io::{self, Write};
use std::process::{Command, Stdio};

const HARDWARE_ADDRESS: &str = "02:00:00:00:00:01";

/// The text of `/etc/hosts`.
pub(super) fn hosts(nodes: usize) -> String {
    let lines = (0..nodes).map(|node| format!("{} {}\n", address(node), node_name(node)));
    ["127.0.0.1 localhost\n".to_owned()].into_iter().chain(lines).collect()
}

/// The namespaces of the nodes. At this end, the cable of a node has its name.
pub(super) struct Network {
    namespaces: Vec<File>,
}

impl Network {
    pub(super) fn create(nodes: usize) -> Result<Self, String> {
        namespaces::entered()?;
        let mut network = Self { namespaces: Vec::new() };
        let mut connect = || {
            for node in 0..nodes {
                network.namespaces.push(on_own_thread(|| plug_in(node))?);
            }
            // A new namespace inherits this from the host.
            if fs::read_to_string("/proc/sys/net/ipv4/ip_forward")?.trim() != "0" {
                fs::write("/proc/sys/net/ipv4/ip_forward", "0")?;
            }
            let ends = (0..nodes).map(|node| {
                let (name, peer) = (node_name(node), address(node));
                format!("{}address add {HARNESS_ADDRESS} peer {peer} dev {name}\n", link_up(&name))
            });
            ip(&format!("link set lo up\n{}", ends.collect::<String>()))
        };
        connect().map_err(|error| format!("can't create the network of the nodes: {error}"))?;
        Ok(network)
    }

    /// Does something on a thread that is in the network of a node, as are the processes that it starts.
    pub(super) fn within<T: Send>(&self, node: usize, work: impl FnOnce() -> io::Result<T> + Send) -> io::Result<T> {
        on_own_thread(|| {
            setns(&self.namespaces[node], CloneFlags::CLONE_NEWNET)?;
            work()
        })
    }
}

impl Drop for Network {
    /// The kernel would remove the cables too, but perhaps not before the next run needs their names.
    fn drop(&mut self) {
        let _ = ip(&(0..self.namespaces.len())
            .map(|node| format!("link delete {}\n", node_name(node)))
            .collect::<String>());
    }
}

/// Moves this thread into a new namespace with the address of a node, and returns that.
fn plug_in(node: usize) -> io::Result<File> {
    unshare(CloneFlags::CLONE_NEWNET)?;
    let (name, harness) = (node_name(node), std::process::id());
    ip(&format!(
        "link set lo up\nlink add eth0 type veth peer name {name} netns {harness}\n{}\
         address add {}/24 broadcast + dev eth0\nroute add 224.0.0.0/4 dev eth0\n",
        link_up("eth0"),
        address(node)
    ))?;
    // Where /proc/sys is read-only, a node can't listen on the ports below 1024, and says so itself.
    let _ = fs::write("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
    File::open("/proc/thread-self/ns/net")
}

fn link_up(name: &str) -> String {
    format!("link set {name} address {HARDWARE_ADDRESS} arp off up\n")
}

fn on_own_thread<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    std::thread::scope(|scope| scope.spawn(work).join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
}

/// Runs commands of iproute2.
fn ip(commands: &str) -> io::Result<()> {
    let mut path = std::env::var_os("PATH").unwrap_or_default();
    path.push(":/usr/sbin:/sbin");
    let mut command = Command::new("ip");
    command.args(["-batch", "-"]).env("PATH", path).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
    let missing = |error| io::Error::other(format!("ip: {error}; it is in the package iproute2"));
    let mut child = command.spawn().map_err(missing)?;
    let written = child.stdin.take().map_or(Ok(()), |mut input| input.write_all(commands.as_bytes()));
    let output = child.wait_with_output()?;
    match output.status.success() {
        true => written,
        false => {
            Err(io::Error::other(format!("ip: {}", String::from_utf8_lossy(&output.stderr).trim().replace('\n', "; "))))
        }
    }
}

pub(super) fn node_name(node: usize) -> String {
    format!("n{}", node + 1)
}
