//! Typed calls for buyers and operators.

use std::time::Duration;

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::types::{Event, Hold, List, Order, Paid, SeatMap, Session, Ticket, User, WaitlistEntry};
use super::{Client, ClientError, without_nulls};
use crate::backend::{Digest, NodeView};

/// How long a node may take to return its status.
const STATUS_MAX: Duration = Duration::from_secs(5);

impl Client {
    /// Creates an account.
    ///
    /// # Errors
    /// `email_taken` among others; see [`ClientError`].
    pub async fn register(
        &self,
        email: &str,
        name: &str,
        password: &str,
        key: &str,
    ) -> Result<User, ClientError> {
        typed(
            self.post("/user", &json!({"email": email, "name": name, "password": password}), key)
                .await?,
        )
    }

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

    /// Events, most popular first. `query` is a query such as `city=Berlin&limit=10`, or empty.
    pub async fn events(&self, query: &str) -> Result<List<Event>, ClientError> {
        typed(self.get(&format!("/event?{query}")).await?)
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

    /// Holds the best free seats.
    ///
    /// # Errors
    /// `no_matching_seats` among others; see [`ClientError`].
    pub async fn hold_best(
        &self,
        event: &str,
        quantity: u32,
        key: &str,
    ) -> Result<Hold, ClientError> {
        typed(
            self.post(
                &format!("/event/{event}/hold"),
                &json!({"best": {"quantity": quantity}}),
                key,
            )
            .await?,
        )
    }

    /// A hold.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn get_hold(&self, event: &str, hold: &str) -> Result<Hold, ClientError> {
        typed(self.get(&format!("/event/{event}/hold/{hold}")).await?)
    }

    /// Extends a hold.
    ///
    /// # Errors
    /// `too_soon` among others; see [`ClientError`].
    pub async fn extend(&self, event: &str, hold: &str, key: &str) -> Result<Hold, ClientError> {
        typed(self.post(&format!("/event/{event}/hold/{hold}/extend"), &json!({}), key).await?)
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

    /// Joins the waiting list of an event, or changes the number of seats or their highest price.
    ///
    /// # Errors
    /// `wrong_state` if seats are on sale, among others; see [`ClientError`].
    pub async fn join_waitlist(
        &self,
        event: &str,
        quantity: u32,
        max_price: Option<u64>,
        key: &str,
    ) -> Result<WaitlistEntry, ClientError> {
        let mut body = json!({"quantity": quantity});
        if let Some(price) = max_price {
            body["max_price"] = price.into();
        }
        typed(self.post(&format!("/event/{event}/waitlist"), &body, key).await?)
    }

    /// The caller's entry in the waiting list of an event.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn waitlist_entry(&self, event: &str) -> Result<WaitlistEntry, ClientError> {
        typed(self.get(&format!("/event/{event}/waitlist")).await?)
    }

    /// Leaves the waiting list of an event.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn leave_waitlist(&self, event: &str, key: &str) -> Result<(), ClientError> {
        self.call(reqwest::Method::DELETE, &format!("/event/{event}/waitlist"), None, Some(key))
            .await
            .map(drop)
    }

    /// An order.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn order(&self, order: &str) -> Result<Order, ClientError> {
        typed(self.get(&format!("/order/{order}")).await?)
    }

    /// The caller's tickets. `query` is a query such as `limit=100&cursor=...`, or empty.
    pub async fn tickets(&self, query: &str) -> Result<List<Ticket>, ClientError> {
        typed(self.get(&format!("/user/ticket?{query}")).await?)
    }

    /// One ticket.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn ticket(&self, ticket: &str) -> Result<Ticket, ClientError> {
        typed(self.get(&format!("/user/ticket/{ticket}")).await?)
    }

    /// Changes an account's role. For admins.
    ///
    /// # Errors
    /// `forbidden` among others; see [`ClientError`].
    pub async fn set_role(&self, user: &str, role: &str, key: &str) -> Result<User, ClientError> {
        typed(self.post(&format!("/user/{user}/role"), &json!({"role": role}), key).await?)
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
