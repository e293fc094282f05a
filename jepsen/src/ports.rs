//! Ports for the processes of clusters that run side by side.

use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use std::net::{Ipv4Addr, TcpListener};
use std::sync::{Mutex, PoisonError};

use anyhow::ensure;

/// A port can be unbound although it has an owner: before its node starts, and while it is down.
static GIVEN: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());

/// Free ports that this process has not returned before. They are below the range that the kernel
/// uses for outgoing connections, so that a node's port is still free when it restarts.
///
/// # Errors
/// When there are not enough of them.
pub fn free_ports(count: usize) -> anyhow::Result<Vec<u16>> {
    let range =
        std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range").unwrap_or_default();
    let lowest = range
        .split_whitespace()
        .next()
        .and_then(|low| low.parse::<u64>().ok())
        .filter(|low| *low >= 20_000)
        .unwrap_or(32_768);
    let random = RandomState::new();
    let mut given = GIVEN.lock().unwrap_or_else(PoisonError::into_inner);
    let drawn =
        (0..100_000).map(|draw| (10_000 + random.hash_one(draw) % (lowest - 10_000)) as u16);
    let is_free =
        |port: &u16| given.insert(*port) && TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok();
    let ports: Vec<u16> = drawn.filter(is_free).take(count).collect();
    ensure!(ports.len() == count, "no {count} free ports");
    Ok(ports)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_port_is_given_twice() {
        let ports: BTreeSet<u16> = (0..100).flat_map(|_| free_ports(10).unwrap()).collect();
        assert_eq!(ports.len(), 1_000);
    }
}
