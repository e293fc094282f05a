//! The network between the nodes: TCP proxies, which need no privileges, or network namespaces,
//! which need root and also reach clients.

use clap::ValueEnum;

use crate::links::{Link, Links};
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

    /// Removes all faults.
    pub fn heal(&self) {
        match self {
            Self::Links(links) => links.heal(),
            Self::Namespaces(namespaces) => namespaces.heal(),
        }
    }

    /// The number of chunks or packets that faults have affected. It proves that faults took
    /// effect.
    pub fn affected_count(&self) -> u64 {
        match self {
            Self::Links(links) => links.affected_count(),
            Self::Namespaces(namespaces) => namespaces.affected_count(),
        }
    }
}
