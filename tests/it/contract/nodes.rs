//! The scripted calls of cluster members, on a cluster with a single node that must stay.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::feature_level::FeatureLevel;
use serde_json::{Value, json};

use super::script::Script;

impl Script<'_, '_> {
    /// Invites, joins and removes a node, and transfers leaders.
    pub async fn members(&mut self) {
        let visitor = self.visitor.clone();
        let operator = self.cluster.client(1, Role::Operator);
        let admin = self.cluster.client(1, Role::Admin);
        self.call(&operator, "listMembers", &[], Value::Null).await;
        self.call(&operator, "getClusterStatus", &[], Value::Null).await;
        let new = json!({
            "peer": "127.0.0.2:7580",
            "http": "http://box2.example.net:7480",
            "ttl_s": 600,
        });
        let invited = self.call(&admin, "inviteMember", &[], new).await;
        let node = invited["node"].clone();
        let token = invited["token"].clone();
        self.call(
            &visitor,
            "joinCluster",
            &[],
            json!({"node": node, "token": token, "level": FeatureLevel::newest().0}),
        )
        .await;
        let number = node.to_string();
        self.call(&admin, "removeMember", &[("id", &number)], Value::Null).await;
        self.call(&operator, "moveLeader", &[("group", "0")], json!({"node": 1})).await;
        self.call(&admin, "finalizeUpgrade", &[], json!({"dry_run": false})).await;
        self.call(&operator, "rebalance", &[], Value::Null).await;
        self.call(&operator, "resetTime", &[], Value::Null).await;
    }
}
