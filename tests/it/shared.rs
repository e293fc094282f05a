//! The cluster that tests share if they do not harm its nodes.

use std::sync::OnceLock;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::Client;

/// Three nodes that no test kills.
pub fn cluster() -> &'static Cluster {
    static CLUSTER: OnceLock<Cluster> = OnceLock::new();
    boxoffice_tests::budget::start_stopwatch();
    CLUSTER.get_or_init(|| {
        let options = Options {
            environment: vec![
                ("BOXOFFICE_LOG", "info,boxoffice::requests=debug".into()),
                ("BOXOFFICE_SITE__CONTACT_EMAIL", "help@example.net".into()),
            ],
            is_shared: true,
            ..Options::default()
        };
        Cluster::start(options).expect("the cluster starts")
    })
}

/// A client of node 1 of the shared cluster that can create events.
pub fn coordinator() -> Client {
    cluster().client(1, Role::Coordinator)
}

/// A buyer's client of a node of the shared cluster.
pub fn buyer(node: u64) -> Client {
    cluster().client(node, Role::Customer)
}

/// A separate cluster, for tests that kill or pause nodes.
pub fn own_cluster() -> Cluster {
    Cluster::start(Options::default()).expect("the cluster starts")
}
