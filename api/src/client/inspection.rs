//! Inspection of one node, for operators. The client should have only the endpoint of that node.

use serde_json::Value;

use super::booking::typed;
use super::{Client, ClientError, read};
use crate::backend::{GroupCheck, PaymentRecord};

impl Client {
    /// Checks the node's replica of a group.
    pub async fn check_group(&self, group: u32) -> Result<GroupCheck, ClientError> {
        typed(self.get(&format!("/check/{group}")).await?)
    }

    /// All payments of one side, which is `ledger` or `provider`.
    pub async fn payment_records(&self, side: &str) -> Result<Vec<PaymentRecord>, ClientError> {
        let mut all = Vec::new();
        let mut cursor = String::new();
        loop {
            let mut page = self.get(&format!("/check/payment/{side}?limit=100{cursor}")).await?;
            all.extend(typed::<Vec<PaymentRecord>>(page["data"].take())?);
            let Some(next) = page["next_cursor"].as_str() else { return Ok(all) };
            cursor = format!("&cursor={next}");
        }
    }

    /// A page of a group's log, as the API returns it.
    pub async fn log_page(
        &self,
        group: u32,
        from: u64,
        limit: usize,
    ) -> Result<Value, ClientError> {
        self.get(&format!("/log/{group}?from={from}&limit={limit}")).await
    }

    /// The metrics of a node, in the format of Prometheus. Tries once, at the first endpoint.
    pub async fn metrics(&self) -> Result<String, ClientError> {
        self.with_optional_token(Self::scrape).await
    }

    async fn scrape(self) -> Result<String, ClientError> {
        let mut request = self.http.get(format!("{}/metrics", self.endpoints[0]));
        if let Some(token) = &self.token {
            request = request.bearer_auth(token);
        }
        let response =
            request.send().await.map_err(|error| ClientError::Unavailable(error.to_string()))?;
        if !response.status().is_success() {
            return Err(match read(response).await {
                Err(error) => error,
                Ok(_) => ClientError::Response("neither metrics nor an error".into()),
            });
        }
        response.text().await.map_err(|error| ClientError::Unavailable(error.to_string()))
    }
}
