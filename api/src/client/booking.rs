//! Typed calls for buyers and operators.

use std::time::Duration;

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::types::{Event, Hold, List, Paid, SeatMap, Session};
use super::{Client, ClientError, without_nulls};
use crate::backend::{Digest, NodeView};

/// How long a node may take to return its status.
const STATUS_MAX: Duration = Duration::from_secs(5);

impl Client {
    /// Logs in. The access token is for [`Client::with_token`].
    ///
    /// # Errors
    /// `bad_credentials` among others; see [`ClientError`].
    pub async fn log_in(
        &self,
        email: &str,
        password: &str,
        code: Option<&str>,
    ) -> Result<Session, ClientError> {
        typed(
            self.post(
                "/session",
                &without_nulls(json!({"email": email, "password": password, "code": code})),
                "log in",
            )
            .await?,
        )
    }

    /// Events that match these words.
    pub async fn search(&self, words: &str) -> Result<List<Event>, ClientError> {
        typed(self.get(&format!("/event/search/{}", percent(words))).await?)
    }

    /// One event.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn event(&self, event: &str) -> Result<Event, ClientError> {
        typed(self.get(&format!("/event/{event}")).await?)
    }

    /// The seats of an event.
    pub async fn seats(&self, event: &str) -> Result<SeatMap, ClientError> {
        typed(self.get(&format!("/event/{event}/seat")).await?)
    }

    /// Holds these seats, by index.
    ///
    /// # Errors
    /// `seat_unavailable` among others; see [`ClientError`].
    pub async fn hold(&self, event: &str, seats: &[u32], key: &str) -> Result<Hold, ClientError> {
        typed(self.post(&format!("/event/{event}/hold"), &json!({"seats": seats}), key).await?)
    }

    /// Releases a hold.
    ///
    /// # Errors
    /// `hold_ended` among others; see [`ClientError`].
    pub async fn release(&self, event: &str, hold: &str, key: &str) -> Result<(), ClientError> {
        let path = format!("/event/{event}/hold/{hold}");
        self.call(reqwest::Method::DELETE, &path, None, Some(key)).await.map(drop)
    }

    /// Pays a hold with a token of the payment provider.
    ///
    /// # Errors
    /// `payment_declined` among others; see [`ClientError`].
    pub async fn pay(
        &self,
        event: &str,
        hold: &str,
        method: &str,
        key: &str,
    ) -> Result<Paid, ClientError> {
        typed(
            self.post(
                &format!("/event/{event}/hold/{hold}/pay"),
                &json!({"payment_method": method}),
                key,
            )
            .await?,
        )
    }

    /// The digest of a node's replica of a group. For operators. The client should have only the
    /// endpoint of that node.
    ///
    /// # Errors
    /// `not_found` if the node no longer has the digest at that index, among others; see
    /// [`ClientError`].
    pub async fn digest(&self, group: u32, index: Option<u64>) -> Result<Digest, ClientError> {
        let query = index.map(|index| format!("?index={index}")).unwrap_or_default();
        typed(self.get(&format!("/digest/{group}{query}")).await?)
    }

    /// The state of a node. For operators. The client should have only the endpoint of that node. A
    /// node that hangs accepts connections but does not respond. It counts as unavailable after 5
    /// s.
    pub async fn status(&self) -> Result<NodeView, ClientError> {
        let response = tokio::time::timeout(STATUS_MAX, self.get("/status")).await;
        typed(
            response.unwrap_or_else(|_| {
                Err(ClientError::Unavailable("no response within 5 s".into()))
            })?,
        )
    }
}

pub(super) fn typed<T: DeserializeOwned>(response: Value) -> Result<T, ClientError> {
    serde_json::from_value(response).map_err(|error| ClientError::Response(error.to_string()))
}

/// Percent-encodes a path segment.
pub(super) fn percent(text: &str) -> String {
    text.bytes()
        .map(|byte| match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' => {
                char::from(byte).to_string()
            }
            other => format!("%{other:02X}"),
        })
        .collect()
}
