//! The ports of a local cluster.

use std::net::TcpListener;

use anyhow::bail;
use boxoffice_node::process::stderr;

/// `count` free ports: the block that starts at `first`, or the next free one; any for 0.
pub fn free_block(first: u16, count: u16) -> anyhow::Result<Vec<u16>> {
    let bind = |port: u16| TcpListener::bind(("127.0.0.1", port)).ok();
    if first == 0 {
        let held: Vec<TcpListener> = (0..count).filter_map(|_| bind(0)).collect();
        return held.iter().map(|listener| Ok(listener.local_addr()?.port())).collect();
    }

    for block in 0..50_u16 {
        let Some(base) = first
            .checked_add(block * count.next_multiple_of(10))
            .filter(|base| *base < u16::MAX - count)
        else {
            break;
        };
        let held: Vec<TcpListener> = (base..base + count).filter_map(bind).collect();
        if held.len() == usize::from(count) {
            if block > 0 {
                stderr::print(&format!(
                    "ports {first} to {} are in use; using {base} to {}",
                    first + count - 1,
                    base + count - 1
                ));
            }
            return Ok((base..base + count).collect());
        }
    }
    bail!("no block of {count} free ports at or after {first}; choose another start with --port")
}
