//! The network between the nodes: TCP proxies, which need no privileges, or network namespaces,
//! which need root and also reach clients.

use clap::ValueEnum;

use crate::links::{Link, Links, Shape};
use crate::namespaces::Namespaces;

/// The kind of network.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Net {
    /// Each node reaches each other one through a TCP proxy.
    #[default]
    Links,
    /// Each node has a network namespace. Packets are dropped by nftables.
    Namespaces,
}

/// The network of a running cluster.
pub enum Network {
    /// See [`Net::Links`].
    Links(Links),
    /// See [`Net::Namespaces`].
    Namespaces(Namespaces),
}

impl Network {
    /// Sets the faults from one node to another.
    pub fn set(&self, from: u64, to: u64, link: Link) {
        match self {
            Self::Links(links) => links.set(from, to, link),
            Self::Namespaces(namespaces) => namespaces.set(from, to, link),
        }
    }

    /// Removes the faults of all links. The shapes of the nodes stay.
    pub fn heal(&self) {
        match self {
            Self::Links(links) => links.heal(),
            Self::Namespaces(namespaces) => namespaces.heal(),
        }
    }

    /// Changes the shape of a node.
    pub fn reshape(&self, node: u64, change: impl FnOnce(&mut Shape)) -> anyhow::Result<()> {
        match self {
            Self::Links(links) => links.reshape(node, change),
            Self::Namespaces(namespaces) => namespaces.reshape(node, change)?,
        }
        Ok(())
    }

    /// The bytes that a node has received so far. In a namespace, those of clients count too.
    pub fn received_bytes(&self, node: u64) -> u64 {
        match self {
            Self::Links(links) => links.received_bytes(node),
            Self::Namespaces(namespaces) => namespaces.received_bytes(node),
        }
    }

    /// The number of chunks or packets that the faults of links have affected. It proves that they
    /// took effect.
    pub fn affected_count(&self) -> u64 {
        match self {
            Self::Links(links) => links.affected_count(),
            Self::Namespaces(namespaces) => namespaces.affected_count(),
        }
    }
}
