//! Ports for the processes of a cluster: free ones, or those that it used before.

use std::fs;
use std::path::Path;

use anyhow::Context;
pub use jepsen::ports::free_ports;

/// The ports of the cluster in a folder. Free ports are chosen at its first start, and stored in a file.
pub(crate) fn ports_of(folder: &Path, count: usize) -> anyhow::Result<Vec<u16>> {
    let file = folder.join("ports");
    if let Ok(text) = fs::read_to_string(&file) {
        return text.split_whitespace().map(|port| port.parse().context("the file has an invalid port")).collect();
    }
    let ports = free_ports(count)?;
    fs::write(file, ports.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))?;
    Ok(ports)
}
