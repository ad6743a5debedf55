//! The addresses in the network of a cluster file.

use std::net::Ipv4Addr;

/// The address of this process: of the clients, and of the receiver of spans.
pub(super) const HARNESS_ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 77, 0, 254);

pub(crate) fn address(node: usize) -> Ipv4Addr {
    let [a, b, c, _] = HARNESS_ADDRESS.octets();
    Ipv4Addr::new(a, b, c, node as u8 + 1)
}
