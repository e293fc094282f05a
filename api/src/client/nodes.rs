//! The nodes of the cluster, for the command line.

use reqwest::Method;
use serde_json::json;

use super::booking::typed;
use super::{Client, ClientError, List};
use crate::backend::{Bootstrapped, Joined, MemberView};

impl Client {
    /// A DELETE request whose response has no body.
    pub async fn delete(&self, path: &str, key: &str) -> Result<(), ClientError> {
        self.call(Method::DELETE, path, None, Some(key)).await.map(drop)
    }

    /// Creates the cluster. Refused with 409 if a node already belongs to one, and with 503 while
    /// one does not respond.
    pub async fn bootstrap(&self) -> Result<Bootstrapped, ClientError> {
        typed(self.call(Method::POST, "/cluster/bootstrap", None, None).await?)
    }

    /// The nodes of the cluster, as the responding node knows them.
    pub async fn members(&self) -> Result<Vec<MemberView>, ClientError> {
        let list: List<MemberView> = typed(self.get("/cluster/member").await?)?;
        Ok(list.data)
    }

    /// Joins the cluster with the token of an invitation. `level` is the newest feature level that
    /// the build knows.
    pub async fn join(
        &self,
        node: u64,
        level: u32,
        token: &str,
        key: &str,
    ) -> Result<Joined, ClientError> {
        typed(
            self.post("/cluster/join", &json!({"node": node, "level": level, "token": token}), key)
                .await?,
        )
    }

    /// Removes a node permanently.
    pub async fn remove_member(
        &self,
        node: u64,
        force: bool,
        key: &str,
    ) -> Result<(), ClientError> {
        self.call(Method::DELETE, &format!("/cluster/member/{node}?force={force}"), None, Some(key))
            .await
            .map(drop)
    }
}
