//! Implements the API: it chooses the group, the consistency and the steps of each call. Each area
//! has a folder with its requests, its workers and its private `State`. The areas form layers above
//! `base` and `views`: ARCHITECTURE.md draws them, and `tests/it/tidy/areas.rs` enforces them.

pub mod accounts;
pub mod archive;
pub mod backup;
pub mod base;
pub mod booking;
pub mod bundles;
pub mod catalog;
pub mod changes;
pub mod cluster;
pub mod mail;
pub mod media;
pub mod payments;
pub mod queue;
pub mod responder;
pub mod tickets;
pub mod views;
pub mod workers;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use boxoffice_api::backend::Backend;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{ClusterName, GroupId, NodeId};
use boxoffice_cluster_config::site::Site;
use boxoffice_raft::group::Group;
use boxoffice_tls::wallet::WalletCertificate;

use crate::accounts::credentials::Credentials;
use crate::archive::Archive;
use crate::feed::Feed;
use crate::media::Library;
use crate::replica::Replicas;
use crate::texts::Languages;
use crate::tickets::keys::Keyring;
use base::items::Items;
use base::links::LinkQueue;

/// Everything that a request may need.
#[boxoffice_macros::send_sync]
pub struct Service {
    /// For work that outlives its request.
    pub this: Weak<Self>,
    pub node: NodeId,
    pub cluster_name: ClusterName,
    /// How many groups of each kind there are.
    pub counts: GroupCounts,
    /// Which of them this node has. `groups` and `replicas` have only those.
    pub shard: Shard,
    pub raft: Arc<boxoffice_raft::node::RaftNode>,
    pub groups: BTreeMap<GroupId, Group>,
    pub replicas: Replicas,
    /// Notifications of applied changes.
    pub feed: Arc<Feed>,
    /// Tokens and keyed hashes from the cluster's secret.
    pub credentials: Credentials,
    /// The items of workers that have failed.
    pub items: Items,
    pub links: LinkQueue,
    /// The section `[site]`. For the house's name, use [`Service::site`].
    pub site_settings: Site,
    /// The start of links in e-mails, without a slash at its end.
    pub base_url: String,
    pub languages: Languages,
    /// Signs and verifies the codes of tickets.
    pub keyring: Keyring,
    /// `None` without the section `[wallet]`.
    pub wallet: Option<Arc<WalletCertificate>>,
    pub images: Arc<Library>,
    /// The files of archived events.
    pub past_events: Arc<Archive>,

    pub base: base::State,
    pub views: views::State,
    pub booking: booking::State,
    pub payments: payments::State,
    pub queue: queue::State,
    pub catalog: catalog::State,
    pub accounts: accounts::State,
    pub mail: mail::State,
    pub changes: changes::State,
    pub archive: archive::State,
    pub backup: backup::State,
    pub cluster: cluster::State,
    pub responder: responder::State,
}

impl Backend for Service {}
