//! The nodes of the cluster, for the command line.

use reqwest::Method;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Client, ClientError, List};

/// A node of the cluster.
#[derive(Clone, Debug, Deserialize)]
pub struct Member {
    pub node: u64,
    pub peer: String,
    pub http: String,
    pub state: String,
    pub since: String,
    pub expires_at: Option<String>,
    pub reachable: bool,
    pub leads: u32,
    pub votes: u32,
    pub learns: u32,
    pub note: Option<String>,
}

/// The information about the cluster that a new node needs.
#[derive(Clone, Debug, Deserialize)]
pub struct Membership {
    pub cluster: String,
    pub node: u64,
    pub event_groups: u32,
    pub user_groups: u32,
    pub revision: u64,
    pub members: Vec<Address>,
    pub removed: Vec<u64>,
    pub level: u32,
}

/// The address of a node for other nodes.
#[derive(Clone, Debug, Deserialize)]
pub struct Address {
    pub node: u64,
    pub peer: String,
}

impl Client {
    /// The nodes of the cluster, as the answering node knows them.
    pub async fn members(&self) -> Result<Vec<Member>, ClientError> {
        let list: List<Member> = understood(self.get("/cluster/member").await?)?;
        Ok(list.data)
    }

    /// Joins the cluster with the token of an invitation. `level` is the newest feature level that the build knows.
    pub async fn join(&self, node: u64, level: u32, token: &str, key: &str) -> Result<Membership, ClientError> {
        understood(self.post("/cluster/join", &json!({"node": node, "level": level, "token": token}), key).await?)
    }

    /// Removes a node permanently.
    pub async fn remove_member(&self, node: u64, key: &str) -> Result<(), ClientError> {
        self.call(Method::DELETE, &format!("/cluster/member/{node}"), None, Some(key)).await.map(drop)
    }
}

fn understood<T: for<'a> Deserialize<'a>>(value: Value) -> Result<T, ClientError> {
    serde_json::from_value(value).map_err(|error| ClientError::Answer(error.to_string()))
}
