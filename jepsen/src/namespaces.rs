//! A network with one namespace per node, each with its own address, connected by a bridge. Packets
//! are dropped at the receiver, so the sender gets no error. Clients can be cut off, too. Needs
//! root, `ip`, `tc`, `nft` and `nsenter`.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::net::{Ipv4Addr, SocketAddr};
use std::num::NonZeroU64;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::{Context, bail, ensure};

use crate::cluster::run;
use crate::links::{Link, Shape};

/// The number of the clients in links. They are outside all namespaces.
pub const CLIENTS: u64 = 0;
/// The number of possible networks. Each differs in the third byte of its addresses.
const NETWORKS: u32 = 250;
/// The ports of each node: for clients, and for other nodes.
const PORTS: [u16; 2] = [7480, 7580];
/// The port of the payment provider, at the address of the clients.
const PROVIDER_PORT: u16 = 7999;
/// The burst and the queue of a limited bandwidth, as options of `tc`.
const TOKEN_BUCKET: &str = "burst 16kb latency 50ms";

/// The namespaces of one cluster. They are deleted on drop; no process may run in them by then.
pub struct Namespaces {
    number: u32,
    nodes: u64,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    links: BTreeMap<(u64, u64), Link>,
    shapes: BTreeMap<u64, Shape>,
    /// Packets that earlier rules have dropped.
    dropped: u64,
}

/// Why namespaces are not available here; `None` when they are.
pub fn why_unavailable() -> Option<String> {
    let is_root = std::fs::metadata("/proc/self")
        .is_ok_and(|of| std::os::unix::fs::MetadataExt::uid(&of) == 0);
    let folders = ["/usr/sbin", "/sbin", "/usr/bin", "/bin"].map(Path::new);
    let missing = ["ip", "tc", "nft", "nsenter"]
        .into_iter()
        .find(|tool| !folders.iter().any(|folder| folder.join(tool).exists()));
    match (is_root, missing) {
        (false, _) => Some("network namespaces need root".into()),
        (true, Some(tool)) => {
            Some(format!("network namespaces need {tool}, which is not installed"))
        }
        (true, None) => None,
    }
}

impl Namespaces {
    /// Creates namespaces for this number of nodes.
    pub fn create(nodes: u64) -> anyhow::Result<Self> {
        for attempt in 0..NETWORKS {
            let number = (std::process::id() + attempt) % NETWORKS + 1;
            if run(Command::new("ip").args(["link", "add", &bridge(number), "type", "bridge"]))
                .is_ok()
            {
                let made = Self { number, nodes, state: Mutex::default() };
                made.fill().context("cannot create network namespaces")?;
                return Ok(made);
            }
        }
        bail!("cannot create a network bridge")
    }

    fn fill(&self) -> anyhow::Result<()> {
        let ip = |line: &str| run(Command::new("ip").args(line.split_whitespace())).map(drop);
        let bridge = bridge(self.number);
        ip(&format!("address add {}/24 dev {bridge}", self.address(CLIENTS)))?;
        ip(&format!("link set {bridge} up"))?;
        for node in 1..=self.nodes {
            let name = self.name(node);
            let cable = self.cable(node);
            ip(&format!("netns add {name}"))?;
            ip(&format!("link add {cable} type veth peer name eth0 netns {name}"))?;
            ip(&format!("link set {cable} master {bridge} up"))?;
            ip(&format!("-n {name} address add {}/24 dev eth0", self.address(node)))?;
            ip(&format!("-n {name} link set eth0 up"))?;
            ip(&format!("-n {name} link set lo up"))?;
            self.rules(
                node,
                "add table inet jepsen\nadd chain inet jepsen in { type filter hook input \
                 priority 0; }\n",
            )?;
        }
        Ok(())
    }

    fn name(&self, node: u64) -> String {
        format!("{}n{node}", bridge(self.number))
    }

    /// The device at the bridge that leads to a node.
    fn cable(&self, node: u64) -> String {
        format!("{}v{node}", bridge(self.number))
    }

    fn address(&self, node: u64) -> Ipv4Addr {
        let last = if node == CLIENTS { 254 } else { node as u8 };
        Ipv4Addr::new(10, 77, self.number as u8, last)
    }

    /// The addresses of a node: for clients, and for other nodes.
    pub fn addresses(&self, node: u64) -> [SocketAddr; 2] {
        PORTS.map(|port| SocketAddr::from((self.address(node), port)))
    }

    /// The address of the payment provider.
    pub fn provider(&self) -> SocketAddr {
        SocketAddr::from((self.address(CLIENTS), PROVIDER_PORT))
    }

    /// A command that runs a program in a node's namespace. The program keeps the process id.
    pub fn command(&self, node: u64, program: &Path) -> Command {
        let mut command = Command::new("nsenter");
        command.arg(format!("--net=/run/netns/{}", self.name(node))).arg(program);
        command
    }

    /// Sets the faults of packets from one node to another. Only cuts are supported.
    pub fn set(&self, from: u64, to: u64, link: Link) {
        if to == CLIENTS || from == to {
            return;
        }
        self.state().links.insert((from, to), link);
        self.apply(to);
    }

    /// Changes the loss and the bandwidth of a node. Its clients share the bandwidth, but lose
    /// nothing. A round trip is not supported, because it needs the kernel module netem.
    pub fn reshape(&self, node: u64, change: impl FnOnce(&mut Shape)) -> anyhow::Result<()> {
        let before = self.state().shapes.get(&node).copied().unwrap_or_default();
        let mut shape = before;
        change(&mut shape);
        self.state().shapes.insert(node, shape);

        if shape.loss_ppm != before.loss_ppm {
            (1..=self.nodes).try_for_each(|receiver| self.filter(receiver))?;
        }
        if shape.bits_per_s != before.bits_per_s {
            self.limit(node, shape.bits_per_s)?;
        }
        Ok(())
    }

    /// The bytes that have passed the cable to a node so far.
    pub fn received_bytes(&self, node: u64) -> u64 {
        let counter = format!("/sys/class/net/{}/statistics/tx_bytes", self.cable(node));
        std::fs::read_to_string(counter).ok().and_then(|text| text.trim().parse().ok()).unwrap_or(0)
    }

    /// Removes all cuts.
    pub fn heal(&self) {
        let changed: Vec<u64> = self
            .state()
            .links
            .iter()
            .filter(|(_, link)| **link != Link::default())
            .map(|((_, to), _)| *to)
            .collect();
        self.state().links.clear();
        changed
            .into_iter()
            .collect::<std::collections::BTreeSet<u64>>()
            .into_iter()
            .for_each(|node| self.apply(node));
    }

    /// The number of packets that cuts have dropped so far.
    pub fn affected_count(&self) -> u64 {
        self.state().dropped + (1..=self.nodes).map(|node| self.dropped_at(node)).sum::<u64>()
    }

    /// Sets the rules for the packets to a node, after a link has changed.
    fn apply(&self, node: u64) {
        if let Err(error) = self.filter(node) {
            // The fault then has no effect, which makes the run void.
            eprintln!("nft: {error:#}");
        }
    }

    fn filter(&self, node: u64) -> anyhow::Result<()> {
        let before = self.dropped_at(node);
        let mut text = "flush chain inet jepsen in\n".to_owned();
        let mut state = self.state();
        state.dropped += before;
        let loss_ppm = |node| state.shapes.get(&node).map_or(0, |shape| shape.loss_ppm);
        for from in CLIENTS..=self.nodes {
            let rule = format!("add rule inet jepsen in ip saddr {}", self.address(from));
            let ppm = loss_ppm(from).max(loss_ppm(node));
            if state.links.get(&(from, node)).is_some_and(|link| link.is_cut) {
                text.push_str(&format!("{rule} counter drop\n"));
            } else if ppm > 0 && from != CLIENTS && from != node {
                text.push_str(&format!("{rule} numgen random mod 1000000 < {ppm} drop\n"));
            }
        }
        self.rules(node, &text)
    }

    /// Limits both ends of a node's cable, or removes the limit.
    fn limit(&self, node: u64, bits_per_s: Option<NonZeroU64>) -> anyhow::Result<()> {
        let outside = (Command::new("tc"), self.cable(node));
        let inside = (self.command(node, Path::new("tc")), "eth0".to_owned());
        for (mut tc, device) in [outside, inside] {
            let line = match bits_per_s {
                Some(rate) => {
                    format!("qdisc replace dev {device} root tbf rate {rate}bit {TOKEN_BUCKET}")
                }
                None => format!("qdisc delete dev {device} root"),
            };
            run(tc.args(line.split_whitespace()))?;
        }
        Ok(())
    }

    fn rules(&self, node: u64, text: &str) -> anyhow::Result<()> {
        let mut nft = self.command(node, Path::new("nft"));
        let mut nft = nft
            .args(["-f", "-"])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .spawn()
            .context("cannot start nft")?;
        nft.stdin.take().context("nft has no standard input")?.write_all(text.as_bytes())?;
        let status = nft.wait()?;
        ensure!(status.success(), "nft: {status}");
        Ok(())
    }

    fn dropped_at(&self, node: u64) -> u64 {
        let listed = run(self
            .command(node, Path::new("nft"))
            .args(["list", "chain", "inet", "jepsen", "in"]))
        .unwrap_or_default();
        packets(&listed)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Namespaces {
    fn drop(&mut self) {
        let quietly = |line: &str| {
            Command::new("ip").args(line.split_whitespace()).stderr(Stdio::null()).status()
        };
        for node in 1..=self.nodes {
            let _ = quietly(&format!("netns delete {}", self.name(node)));
        }
        let _ = quietly(&format!("link delete {}", bridge(self.number)));
    }
}

fn bridge(number: u32) -> String {
    format!("jp{number}")
}

/// The sum of all packet counters in the rules.
fn packets(listed: &str) -> u64 {
    let words: Vec<&str> = listed.split_whitespace().collect();
    words
        .windows(2)
        .filter(|pair| pair[0] == "packets")
        .filter_map(|pair| pair[1].parse::<u64>().ok())
        .sum()
}

#[cfg(test)]
mod tests {
    #[test]
    fn counters_are_summed() {
        let listed = "ip saddr 10.77.1.2 counter packets 3 bytes 180 drop\n ip saddr 10.77.1.3 \
                      counter packets 4 bytes 9 drop";
        assert_eq!(super::packets(listed), 7);
    }
}
