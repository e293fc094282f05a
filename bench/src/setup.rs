//! Prepares a run: the tokens of the callers, and the venue and the event that are sold. Tokens are
//! signed with the cluster's secret, so that hashing passwords is not measured.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};
use boxoffice_api::auth::Tokens;
use boxoffice_api::auth::pass::Passes;
use boxoffice_api::backend::Caller;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, UserId};
use serde_json::json;

use super::booking::load::Buyer;
use super::seating_plan;
use boxoffice_node::new_id;
use boxoffice_node::process::secret;

/// The validity of the run's tokens.
const TOKEN_TTL: Duration = Duration::from_secs(24 * 3600);
/// How long a call is retried, and the pause between two tries.
const RETRY_FOR: Duration = Duration::from_secs(30);
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// The addresses of a cluster, and the key to sign tokens for any account.
pub struct Cluster {
    /// `host:port` of each node.
    pub endpoints: Vec<String>,
    /// The configuration of one of them.
    pub config: Config,
    secret: [u8; 32],
    tokens: Tokens,
}

impl Cluster {
    /// Reads a node's configuration file. `endpoints` replaces the members' addresses if it is not
    /// empty.
    ///
    /// # Errors
    /// When the configuration or the secret cannot be read.
    pub fn open(config: &Path, endpoints: &[String]) -> anyhow::Result<Self> {
        let config = boxoffice_node::process::settings::read(config)?;
        let secret = secret::read(&config.secret_file)?;
        let members = config.members.iter().map(|member| member.http.clone());
        let urls: Vec<String> =
            if endpoints.is_empty() { members.collect() } else { endpoints.to_vec() };
        let endpoints = urls.iter().map(|url| host_and_port(url)).collect::<anyhow::Result<_>>()?;
        Ok(Self { endpoints, tokens: Tokens::new(&config.cluster.0, &secret)?, config, secret })
    }

    /// Issues the passes of queues.
    pub fn passes(&self) -> Passes {
        Passes::new(&self.secret)
    }

    /// A token with this role for a new account id. The account does not have to exist to book.
    pub fn buyer(&self, role: Role) -> anyhow::Result<Buyer> {
        let user = UserId::new(new_id::now_ms(), new_id::random_slot(), new_id::entropy());
        self.token(user, role).map(|token| Buyer { user: user.to_string(), token })
    }

    /// A client of the first node, for a new account with this role.
    pub fn client(&self, role: Role) -> anyhow::Result<Client> {
        client(&self.endpoints[0], Some(self.buyer(role)?.token))
    }

    /// A client of each node, all for one new account with this role.
    pub fn clients(&self, role: Role) -> anyhow::Result<Vec<Client>> {
        let token = self.buyer(role)?.token;
        self.endpoints.iter().map(|node| client(node, Some(token.clone()))).collect()
    }

    /// The group of an event, and an operator's client of a node that holds it. Only such a node
    /// has metrics about the event.
    ///
    /// # Errors
    /// When no endpoint holds the group, or a node does not respond.
    pub async fn replica_of(&self, event: &str) -> anyhow::Result<(GroupId, Client)> {
        let group = self.config.groups.of_event_slot(EventId::parse(event)?.slot().number());
        for node in self.clients(Role::Operator)? {
            if node.get("/status").await?["groups"]
                .as_array()
                .into_iter()
                .flatten()
                .any(|known| known["group"] == group.0)
            {
                return Ok((group, node));
            }
        }
        bail!(
            "none of the nodes holds the event's group {group}: name a node of every shard \
             with --endpoint"
        )
    }

    /// A token for an account id.
    pub fn token(&self, user: UserId, role: Role) -> anyhow::Result<String> {
        Ok(self.tokens.issue(Caller { user, role }, TOKEN_TTL, new_id::now_ms() * 1000)?)
    }
}

/// A client of the server at `host:port`. Its retries outlast an election or an overload.
pub fn client(address: &str, token: Option<String>) -> anyhow::Result<Client> {
    Ok(Client::new(vec![format!("http://{address}")], token)?.with_retries(RETRY_FOR, RETRY_PAUSE))
}

/// A new idempotency key.
pub fn new_key() -> String {
    format!("bench-{:032x}", new_id::entropy())
}

/// The start of an event whose sale outlasts every run.
pub fn in_a_year() -> String {
    format!("{:.0}", jiff::Timestamp::now() + jiff::SignedDuration::from_hours(365 * 24))
}

/// Creates a venue with this number of seats and an event there that is on sale. Returns the
/// event's id.
pub async fn put_on_sale(client: &Client, seats: u32, price: u64) -> anyhow::Result<String> {
    put_on_sale_with(client, seats, price, serde_json::Value::Null).await
}

/// Like [`put_on_sale`], with further fields of the event.
pub async fn put_on_sale_with(
    client: &Client,
    seats: u32,
    price: u64,
    more: serde_json::Value,
) -> anyhow::Result<String> {
    let venue = build_venue(client, seats).await?;
    create_event(client, &venue, seats, price, more).await
}

/// Creates a venue with a plan of this number of seats. Returns its id.
pub async fn build_venue(client: &Client, seats: u32) -> anyhow::Result<String> {
    let venue =
        client.create_venue("Bench hall", "Testville", "DE", "Europe/Berlin", &new_key()).await?;
    client.post(&format!("/venue/{venue}/plan"), &seating_plan::plan(seats), &new_key()).await?;
    Ok(venue)
}

/// Creates an event that is on sale, in a venue from [`build_venue`]. `more` has further fields.
/// Returns the event's id.
pub async fn create_event(
    client: &Client,
    venue: &str,
    seats: u32,
    price: u64,
    more: serde_json::Value,
) -> anyhow::Result<String> {
    let mut event = json!({
        "name": format!("Bench, {seats} seats"),
        "category": "bench",
        "venue": venue,
        "starts_at": in_a_year(),
        "allow_overlap": true,
        "currency": "EUR",
        "prices": [price],
        "per_user_limit": 0,
        "abandoned_holds_max": 0,
    });
    for (name, value) in more.as_object().into_iter().flatten() {
        event[name] = value.clone();
    }
    publish(client, &event).await
}

/// Sends this body to `POST /event`. Returns the event's id.
pub async fn publish(client: &Client, event: &serde_json::Value) -> anyhow::Result<String> {
    let event = client.post("/event", event, &new_key()).await?;
    Ok(event["id"].as_str().context("the event has no id")?.to_owned())
}

/// `host:port` of a URL such as `http://host:port/`.
///
/// # Errors
/// When the URL has another scheme.
pub fn host_and_port(url: &str) -> anyhow::Result<String> {
    let address =
        url.strip_prefix("http://").with_context(|| format!("{url}: expected http://HOST:PORT"))?;
    Ok(address.trim_end_matches('/').to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_lose_their_scheme() {
        assert_eq!(host_and_port("http://127.0.0.1:80/").unwrap(), "127.0.0.1:80");
        assert!(host_and_port("127.0.0.1:80").is_err());
    }
}
