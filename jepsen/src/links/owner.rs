//! Finds the process that opened a connection on this machine, in `/proc`.

use std::fs;
use std::path::Path;

/// The first of these nodes whose process owns the connection from port `from` to port `to`. `None`
/// if it is closed already.
pub fn owner(processes: &[(u64, u32)], from: u16, to: u16) -> Option<u64> {
    let local = format!(":{from:04X}");
    let remote = format!(":{to:04X}");
    let table = fs::read_to_string("/proc/net/tcp").ok()?;
    let inode =
        table.lines().find_map(|line| match line.split_whitespace().collect::<Vec<_>>()[..] {
            [_, near, far, _, _, _, _, _, _, inode, ..]
                if near.ends_with(&local) && far.ends_with(&remote) && inode != "0" =>
            {
                Some(inode)
            }
            _ => None,
        })?;
    let socket = format!("socket:[{inode}]");
    let has_socket = |pid: u32| {
        let mut descriptors =
            fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        descriptors.any(|descriptor| {
            fs::read_link(descriptor.path()).is_ok_and(|target| target == Path::new(&socket))
        })
    };
    processes.iter().find(|(_, pid)| has_socket(*pid)).map(|(node, _)| *node)
}
