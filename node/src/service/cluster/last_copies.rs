//! Data outside the groups, which Raft does not move to new nodes: images, join lists, archive
//! files, and the changes that webhooks wait for. A node is not removed while only it has some of
//! that.

use std::collections::BTreeSet;

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::ids::MediaHash;
use futures::future::try_join_all;

use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::changes::webhooks_worker::waiting_for_others;

impl Service {
    /// What no other node that responds has, unless this node is known to lack it too; for people.
    pub(super) async fn last_copies(
        &self,
        cx: Context,
        node: NodeId,
    ) -> BackendResult<BTreeSet<String>> {
        let groups: Vec<GroupId> = self
            .followable_groups()
            .filter(|group| self.settled_replicas(*group).contains(&node))
            .collect();
        let found = try_join_all(
            groups.into_iter().map(|group| self.last_copies_of(linearizable(cx), node, group)),
        )
        .await?;
        Ok(found.into_iter().flatten().collect())
    }

    async fn last_copies_of(
        &self,
        cx: Context,
        node: NodeId,
        group: GroupId,
    ) -> BackendResult<BTreeSet<String>> {
        // An image may be uploaded long before its event is created.
        let stored = if group == CATALOG {
            self.ask_node(with_half_the_time(cx), group, node).images().await.ok()
        } else {
            None
        };
        let images = &stored.map(|read| read.value).unwrap_or_default();
        let missing_on = |node| async move {
            Some(BTreeSet::from_iter(
                self.ask_node(cx, group, node).missing_copies(images.clone()).await.ok()?.value,
            ))
        };
        let others: Vec<NodeId> =
            self.settled_replicas(group).into_iter().filter(|other| *other != node).collect();

        // The catalog refuses to remove the only replica.
        let mut nowhere = others.is_empty().then(BTreeSet::new);
        for other in others {
            let Some(missing) = missing_on(other).await else { continue };
            let left = nowhere.map(|before| &before & &missing).unwrap_or(missing);
            if left.is_empty() {
                return Ok(left);
            }
            nowhere = Some(left);
        }
        Ok(&nowhere.ok_or(Failure::NoQuorum(1000))? - &missing_on(node).await.unwrap_or_default())
    }

    /// What a group needs and this node lacks. Images are fetched first, as far as time allows.
    pub async fn missing_copies(
        &self,
        cx: Context,
        group: GroupId,
        images: Vec<MediaHash>,
    ) -> BackendResult<Vec<String>> {
        let webhooks = waiting_for_others(self, cx, group).await?;
        let mut missing: Vec<String> = webhooks
            .iter()
            .map(|webhook| format!("changes that webhook {webhook} has not received"))
            .collect();
        if group == CATALOG {
            let images = self.missing_images(images, with_half_the_time(cx).deadline).await;
            missing.extend(images.iter().map(|image| format!("image {image}")));
            return Ok(missing);
        }

        let files = self
            .missing_files()
            .into_iter()
            .filter(|file| file.is_needed && self.event_group(file.event) == group);
        missing.extend(files.map(|file| format!("the archive file of {}", file.event)));
        missing.extend(
            self.incomplete_lists(group)?.iter().map(|event| format!("the join list of {event}")),
        );
        Ok(missing)
    }
}
